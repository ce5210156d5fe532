//! Checks that long-running queries do not block other work.

use std::sync::{Arc, mpsc};
use std::time::Duration;

use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use futures::future::join;
use node::TokioRuntime;
use node::api::{ReadsService, Viewer};
use node::bootstrap::{CertificateValidities, ClusterPlan, NewCluster, PlannedNode};
use node::config::Profile;
use node::daemon::Daemon;
use node::environment::{RealDisk, SystemClock, TcpAcceptor, WallClock};
use node::identity::Validity;
use node::setup::NodeSetup;
use openraft_rt::AsyncRuntime;
use storage::records::{MemoryIndex, RecordStore};

/// Timeout for detecting a hung test.
const TEST_TIMEOUT: Duration = Duration::from_secs(120);

/// Checks that a long query does not block nodes that run on one thread, as on a small machine. The
/// query finishes only after a linearizable read, which requires the nodes to respond to each
/// other.
#[tokio::test]
async fn long_query_does_not_block_single_threaded_nodes() {
    let dir = tempfile::tempdir().unwrap();
    let (mut nodes, mut acceptors) = (Vec::new(), Vec::new());
    for site in ["kyiv", "lviv", "dnipro"] {
        let acceptor = TcpAcceptor::bind("127.0.0.1:0").await.unwrap();
        let address = acceptor.address().unwrap().to_string();
        let site = SiteId::new(site).unwrap();
        nodes.push(PlannedNode { site, address: address.clone(), listen: address });
        acceptors.push(acceptor);
    }
    let plan = ClusterPlan {
        cluster: Label::new("Test").unwrap(),
        admin: PrincipalId::new("olena").unwrap(),
        profile: Profile::Wan,
        replay: false,
        nodes,
    };
    let now_ms = SystemClock.now_ms();
    let terms = CertificateValidities {
        nodes: Validity::for_node(now_ms),
        long_lived: Validity::long_lived(now_ms),
    };
    let new_cluster = NewCluster::from_plan(&plan, terms, &mut TokioRuntime::thread_rng()).unwrap();
    let all = dir.path().join("all");
    new_cluster.write(&all).unwrap();
    let mut daemons = Vec::new();
    for (number, acceptor) in (1..).zip(acceptors) {
        let setup = NodeSetup::load(&all.join(format!("node-{number}")), now_ms).unwrap();
        daemons.push(Daemon::start(setup, acceptor).await.unwrap());
    }
    let node = daemons[0].node();
    let disk = Arc::new(RealDisk::new(dir.path().join("records")));
    let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
    let reads = ReadsService::<TokioRuntime>::new(node.clone(), Arc::new(records));

    let (go_on, may_end) = mpsc::channel();
    let answer = reads.scan(
        Viewer::Unscoped,
        false,
        |_, _| Ok(()),
        move |_, _, ()| may_end.recv_timeout(TEST_TIMEOUT).is_ok(),
    );
    let others = async {
        // Fails until there is a leader.
        while node.catch_up().await.is_err() {
            TokioRuntime::sleep(Duration::from_millis(10)).await;
        }
        go_on.send(()).unwrap();
    };
    let (answer, ()) = join(answer, others).await;
    assert!(answer.unwrap().1);
    for daemon in daemons {
        daemon.stop().await;
    }
}
