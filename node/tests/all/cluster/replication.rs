//! A three-node cluster serving clients and peers.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use crate::common::*;
use acd::command::ContactCommand;
use acd::ids::ContactId;
use node::TokioRuntime;
use node::daemon::Daemon;
use node::environment::TcpAcceptor;
use node::identity::CertificateAuthority;
use node::rpc::{Channel, DialConfig, Timer};
use node::submit::Answer;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_accepts_commands_and_rejects_untrusted_clients() {
    let mut cluster = Cluster::bootstrap("").await;
    for number in 1..=3 {
        let operator = &cluster.bootstrapped.operator;
        let put = submission(ADMIN, put_skill(&format!("over-the-wire-{number}")));
        wait_for("committed", async || match cluster.submit(number, operator, &put).await {
            Answer::Committed { .. } => Some(()),
            // There is no leader yet.
            Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
            refused => panic!("{refused:?}"),
        })
        .await;
        cluster.reply(number, ADMIN, put_skill(&format!("call-{number}"))).await;
    }
    cluster.assert_converged().await;

    // The certificate identifies the caller.
    let answer = cluster
        .submit(1, &cluster.bootstrapped.operator, &submission("petro", put_skill("any")))
        .await;
    let Answer::Rejected { code, message, .. } = answer else { panic!("{answer:?}") };
    assert_eq!(
        (code.as_str(), message.as_str()),
        ("not-yours", "olena may not act on behalf of petro")
    );
    let hang_up = ContactCommand::HangUp { contact: ContactId::new("call-1").unwrap() };
    let answer = cluster.submit(1, &cluster.identity("petro"), &submission("petro", hang_up)).await;
    assert!(matches!(answer, Answer::Rejected { .. }), "{answer:?}");

    // A certificate for another cluster, and one for this cluster from another CA. Such a client
    // does not trust the node; if forced to, it is rejected by the node.
    let name = cluster.bootstrapped.operator.principal();
    for other in [node::identity::ClusterId(77), cluster.bootstrapped.bootstrap.cluster] {
        let other = CertificateAuthority::create(other, validity(), &mut rand::rng()).unwrap();
        let foreign = other.issue_to(name, validity(), &mut rand::rng()).unwrap();
        let answer = cluster.submit(1, &foreign, &submission(ADMIN, put_skill("never"))).await;
        let Answer::Unknown { message } = answer else { panic!("{answer:?}") };
        assert!(message.contains("invalid peer certificate"), "{message}");
        let believer = cluster.with_cluster_ca(&foreign);
        let answer = cluster.submit(1, &believer, &submission(ADMIN, put_skill("never"))).await;
        let Answer::Unknown { message } = answer else { panic!("{answer:?}") };
        assert!(message.contains(" lost: "), "{message}");
    }

    // A stopping node reports its position, and later catches up with the others.
    let last = cluster.stop(2).await;
    assert!(last.applied > 0 && last.leader.is_some(), "{last:?}");
    cluster.reply(1, ADMIN, put_skill("while-it-was-away")).await;
    cluster.start(2).await;
    cluster.assert_converged().await;
    assert!(cluster.node(2).state().last_applied() > last.applied);
    for number in 1..=3 {
        cluster.stop(number).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lagging_node_catches_up_by_snapshot_with_all_records() {
    let settings = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 0\n";
    let mut cluster = Cluster::bootstrap(settings).await;
    let away = 3;
    let last = cluster.stop(away).await;
    // Waits until the leader no longer has the entries that the node lacks.
    let purged = |cluster: &Cluster| {
        let of = |number| {
            use openraft_rt::watch::WatchReceiver;
            let metrics = cluster.node(number).raft().metrics();
            let purged = metrics.borrow_watched().purged;
            purged.map_or(0, |id| id.index)
        };
        of(1).min(of(2))
    };
    let name = "x".repeat(60);
    let mut number = 0;
    while purged(&cluster) <= last.applied {
        number += 1;
        assert!(number < 5_000, "nothing is purged");
        let put = put_skill(&format!("{name}-{}", number % 100));
        cluster.reply(1 + number % 2, ADMIN, put).await;
    }
    cluster.start(away).await;
    cluster.assert_converged().await;
    let missing = || cluster.node(away).records().missing();
    wait_until("all records have come", || missing().is_empty()).await;
    for number in 1..=3 {
        cluster.stop(number).await;
    }
    let records: Vec<_> = (1..=3).map(|number| records(&cluster.data(number))).collect();
    let common = records.iter().map(|(covered, _)| *covered).min().unwrap();
    assert!(common > last.applied, "the records of the node that was down end at {common}");
    let upto = |records: &[(u64, u32)]| {
        records.iter().filter(|(index, _)| *index <= common).copied().collect::<Vec<_>>()
    };
    for (_, others) in &records {
        assert_eq!(upto(others), upto(&records[0].1));
    }
}

/// Returns the last log index covered by a node's records, and the records' log positions. Asserts
/// that there are no gaps.
fn records(data: &Path) -> (u64, Vec<(u64, u32)>) {
    use storage::records::{MemoryIndex, RecordStore};
    let disk = Arc::new(node::environment::RealDisk::new(data));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
    assert_eq!(store.missing(), []);
    assert_eq!(store.segments()[0].from, 0);
    let covered = store.covered_to().unwrap();
    let records = store.records(0..=covered).unwrap();
    (covered, records.into_iter().map(|record| (record.index, record.ordinal)).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn peers_reject_node_with_wiped_disk() {
    let mut cluster = Cluster::bootstrap("").await;
    let wiped = 2;
    cluster.stop(wiped).await;
    cluster.reply(1, ADMIN, put_skill("before")).await;
    let data = cluster.data(wiped);
    fs::remove_dir_all(data.join("log")).unwrap();
    for file in ["marker", "log-mark", "founding.done.toml"] {
        fs::remove_file(data.join(file)).unwrap();
    }
    let setup = cluster.setup(wiped);
    let acceptor = TcpAcceptor::bind("127.0.0.1:0").await.unwrap();
    let refused = Daemon::start(setup, acceptor).await.err().unwrap();
    assert!(refused.to_string().contains("E-NO-MARKER"), "{refused}");

    // The operator re-initialises the disk with a different incarnation, but the peers know the
    // original.
    let mut bootstrap = cluster.bootstrapped.bootstrap.clone();
    bootstrap.members[wiped as usize - 1].incarnation += 1;
    fs::write(data.join("founding.toml"), bootstrap.to_toml()).unwrap();
    cluster.start(wiped).await;
    let impostor = cluster.node(wiped);
    let number = impostor.number();
    let identity = cluster.setup(wiped).identity;
    let headers = [
        ("quorumcall-cluster", format!("{}", cluster.bootstrapped.bootstrap.cluster)),
        ("quorumcall-from", number.to_string()),
        ("quorumcall-from-incarnation", format!("{:032x}", bootstrap.members[1].incarnation)),
        (
            "quorumcall-to-incarnation",
            format!("{:032x}", cluster.bootstrapped.bootstrap.members[0].incarnation),
        ),
    ];
    let headers = headers
        .map(|(name, value)| (hyper::http::HeaderName::from_static(name), value.parse().unwrap()));
    let dial = DialConfig { headers: headers.into(), ..cluster.dial_config(1, &identity) };
    let channel = Channel::<TokioRuntime>::new(dial, Timer::start());
    let mut peer = proto::peer::v1::peer_client::PeerClient::with_origin(channel, origin());
    let status = peer.probe(proto::peer::v1::ProbeRequest::default()).await.unwrap_err();
    assert_eq!(
        status.message(),
        "the disk of node 2 is not the one it joined with: join a replacement node, then \
         remove this node ID"
    );
    // The cluster continues without the node, which never receives an entry.
    cluster.reply(1, ADMIN, put_skill("after")).await;
    assert_eq!(cluster.node(wiped).state().last_applied(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_survives_leadership_transfer_to_down_node() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.reply(1, ADMIN, put_skill("before")).await;
    let leads = wait_for_leader(&cluster).await;
    let gone = leads % 3 + 1;
    cluster.stop(gone).await;
    // The cluster accepts commands again, whether or not a third node led in the meantime.
    cluster.node(leads).transfer_leadership_to(gone).await;
    cluster.reply(leads, ADMIN, put_skill("after")).await;
    cluster.start(gone).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn quickly_restarted_follower_knows_its_staleness() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.reply(1, ADMIN, put_skill("before")).await;
    let follows = wait_for_leader(&cluster).await % 3 + 1;
    cluster.stop(follows).await;
    cluster.start(follows).await;
    let leads = wait_for_leader(&cluster).await;
    cluster.reply(leads, ADMIN, put_skill("after")).await;
    cluster.assert_converged().await;
    let received = || {
        cluster
            .node(follows)
            .freshness()
            .age
            .is_some_and(|age| age < std::time::Duration::from_secs(1))
    };
    wait_until("the leader is heard", received).await;
}
