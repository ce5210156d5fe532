//! Automatic renewal of nodes' certificates, over real sockets and disks.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use crate::common::joining::{Joiner, bootstrap, issue_join_token, submit_site_command};
use crate::common::*;
use acd::command::SiteCommand;
use acd::ids::NodeId;
use acd::site::NodeRole;
use node::TokioRuntime;
use node::bootstrap::{CA_FILE, IDENTITY_FILE, NewCluster, P256_FILE};
use node::daemon::Daemon;
use node::environment::{SystemClock, WallClock};
use node::identity::{Identity, KeyKind, NewKey, Validity, client_config, node_name, principal_of};
use node::peers::Peers;
use node::raft::Member;
use node::setup::NodeSetup;
use proto::peer::v1::{RenewRequest, RenewResponse};
use rustls::pki_types::CertificateDer;
use storage::DiskIdentity;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::{Code, Status};

const MINUTE_MS: u64 = 60_000;

/// Returns a validity period that is more than two thirds elapsed.
fn renewable_validity() -> Validity {
    let now_ms = SystemClock.now_ms();
    Validity { not_before_ms: now_ms - 120 * MINUTE_MS, not_after_ms: now_ms + 10 * MINUTE_MS }
}

fn on_disk(dir: &Path) -> Identity {
    Identity::load(&dir.join(IDENTITY_FILE)).unwrap()
}

/// Returns whether a node's certificate is still valid in 89 days.
fn is_renewed(dir: &Path) -> bool {
    on_disk(dir).check(SystemClock.now_ms() + 89 * 1_440 * MINUTE_MS).is_ok()
}

/// Returns whether a node has a P-256 certificate, for clients without Ed25519, that is still valid
/// in 89 days.
fn has_p256(dir: &Path) -> bool {
    let late = SystemClock.now_ms() + 89 * 1_440 * MINUTE_MS;
    Identity::load(&dir.join(P256_FILE)).is_ok_and(|second| {
        let own = on_disk(dir);
        assert_eq!((second.key_kind(), second.principal()), (KeyKind::P256, own.principal()));
        second.check(late).is_ok()
    })
}

/// Returns the certificate that a node presents to new connections.
async fn presented_certificate(cluster: &Cluster, number: u64) -> CertificateDer<'static> {
    let clock = Arc::new(SystemClock);
    let tls = TlsConnector::from(client_config(&cluster.bootstrapped.operator, clock).unwrap());
    let stream = TcpStream::connect(cluster.setup(number).config.address).await.unwrap();
    let name = node_name(cluster.bootstrapped.bootstrap.cluster, NodeId(number));
    let stream = tls.connect(name, stream).await.unwrap();
    stream.get_ref().1.peer_certificates().unwrap()[0].clone().into_owned()
}

/// Returns the certificate expiry from a node's metrics, in Unix seconds.
async fn reported_expiry_s(daemon: &Daemon) -> u64 {
    let mut stream = TcpStream::connect(daemon.metrics_address().unwrap()).await.unwrap();
    stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n").await.unwrap();
    let mut page = String::new();
    stream.read_to_string(&mut page).await.unwrap();
    let name = "quorumcall_certificate_expiry_timestamp_seconds ";
    let line = page.lines().find_map(|line| line.strip_prefix(name)).unwrap();
    line.parse::<f64>().unwrap() as u64
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voter_renews_its_own_certificate() {
    let settings = "\n[metrics]\nlisten = \"127.0.0.1:0\"\n";
    let keep = |new_cluster: &NewCluster, dir: &Path| {
        new_cluster.ca.save(&dir.join(CA_FILE)).unwrap();
    };
    let how = ClusterOptions {
        sites: &["kyiv"],
        settings,
        validity: renewable_validity(),
        prepare: &keep,
        ..ClusterOptions::default()
    };
    let cluster = Cluster::bootstrap_with_options(how).await;
    let dir = cluster.data(1);
    wait_until("both are renewed", || is_renewed(&dir) && has_p256(&dir)).await;
    let renewed = on_disk(&dir);
    let (old, _) = (&cluster.bootstrapped.nodes[0].1, ());
    assert_eq!(renewed.principal(), old.principal());
    assert_ne!(renewed.certificate(), old.certificate());
    let is_shown = async || presented_certificate(&cluster, 1).await == *renewed.certificate();
    wait_for("it shows the new one", async || is_shown().await.then_some(())).await;
    let ends = [renewed.clone(), Identity::load(&dir.join(P256_FILE)).unwrap()];
    let first = ends.iter().map(|identity| identity.expires_s().unwrap()).min().unwrap();
    let daemon = cluster.running[0].as_ref().unwrap();
    wait_for("both are told", async || (reported_expiry_s(daemon).await == first).then_some(()))
        .await;
    assert_eq!(
        on_disk(&dir).certificate(),
        renewed.certificate(),
        "the certificate is renewed once"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn renewed_certificate_is_served_only_once_persisted() {
    let obstacle = |dir: &Path| dir.join(format!("{IDENTITY_FILE}.new"));
    let prepare = |new_cluster: &NewCluster, dir: &Path| {
        new_cluster.ca.save(&dir.join(CA_FILE)).unwrap();
        fs::create_dir(obstacle(dir)).unwrap();
    };
    let how = ClusterOptions {
        sites: &["kyiv"],
        validity: renewable_validity(),
        prepare: &prepare,
        ..ClusterOptions::default()
    };
    let mut cluster = Cluster::bootstrap_with_options(how).await;
    let dir = cluster.data(1);
    let old = cluster.bootstrapped.nodes[0].1.certificate().clone();
    wait_until("it serves", || cluster.node(1).is_serving()).await;
    for _ in 0..50 {
        assert_eq!(presented_certificate(&cluster, 1).await, old);
    }
    assert_eq!(*on_disk(&dir).certificate(), old);
    cluster.stop(1).await;
    fs::remove_dir(obstacle(&dir)).unwrap();
    cluster.start(1).await;
    // The certificate being served must always be on disk.
    let seen = async {
        loop {
            let shown = presented_certificate(&cluster, 1).await;
            if shown != old {
                return shown;
            }
        }
    };
    let seen = tokio::time::timeout(TEST_TIMEOUT, seen).await.expect("the certificate is renewed");
    assert_eq!(*on_disk(&dir).certificate(), seen);
    cluster.stop(1).await;
    cluster.start(1).await;
    assert_eq!(presented_certificate(&cluster, 1).await, seen);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_certificate_is_renewed_by_voter() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let pending = joiner.begin(&token);
    let joined = joiner.request_join(&token, &pending).await.unwrap();
    joiner.write_dir(&token, pending, &joined).await;
    assert!(is_renewed(&joiner.dir), "a joining node gets a 90-day certificate");
    // Simulate the passage of two months.
    let ca = &cluster.bootstrapped.ca;
    let old = ca.issue_to_node(NodeId(2), renewable_validity(), &mut rand::rng()).unwrap();
    old.save(&joiner.dir.join(IDENTITY_FILE)).unwrap();
    let setup = NodeSetup::load(&joiner.dir, SystemClock.now_ms()).unwrap();
    let daemon = Daemon::start(setup, joiner.acceptor).await.unwrap();
    wait_until("it is renewed", || is_renewed(&joiner.dir)).await;
    wait_until("it has a second one", || has_p256(&joiner.dir)).await;
    let renewed = on_disk(&joiner.dir);
    assert_eq!(renewed.node(), Some(NodeId(2)));
    assert_eq!(renewed.authority(), old.authority());
    assert!(!joiner.dir.join(CA_FILE).exists(), "the node has no signing key");
    daemon.stop().await;
}

/// A node that requests a certificate from a peer, using the identity in its directory.
struct RenewalClient {
    peers: Peers<TokioRuntime>,
    to: (u64, Member),
}

impl RenewalClient {
    fn new(marker: DiskIdentity, identity: Identity, to: (u64, Member)) -> Self {
        Self { peers: peers_of(marker, identity, &to), to }
    }

    async fn renew(&self, request: Vec<u8>) -> Result<RenewResponse, Status> {
        let (node, member) = &self.to;
        let renew_request = RenewRequest { signing_request: request.into() };
        let answer = self.peers.urgent_client(*node, member).renew(renew_request).await;
        answer.map(tonic::Response::into_inner)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_current_members_can_renew_their_own_certificate() {
    let cluster = bootstrap(&["kyiv"]).await;
    let id = cluster.bootstrapped.bootstrap.cluster;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let lviv = Joiner::new(&cluster, "lviv").await.join(&token).await;
    let incarnation = |node| {
        let one = cluster.node(1).directory().get(node);
        one.map(|member: Member| member.incarnation)
    };
    wait_until("it is a member", || incarnation(2).is_some()).await;
    let one = cluster.node(1).directory().get(1).unwrap();
    let two = cluster.node(1).directory().get(2).unwrap();
    let marker =
        |node, incarnation| DiskIdentity { cluster: id.0, node, incarnation, site: "a".into() };
    let own = marker(2, two.incarnation);
    let client = RenewalClient::new(own.clone(), on_disk(&lviv.dir), (1, one.clone()));
    let request = || NewKey::generate().unwrap().request().unwrap();
    // The membership that includes this node may not be committed yet.
    let given = wait_for("a certificate", async || match client.renew(request()).await {
        Ok(given) => Some(given),
        Err(status) => {
            assert_eq!(status.code(), Code::PermissionDenied, "{status}");
            None
        }
    })
    .await;
    let certificate = CertificateDer::from(given.certificate.to_vec());
    assert_eq!(principal_of(&certificate, id).unwrap().as_str(), "node-2");

    let refused = client.renew(b"no request".to_vec()).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument, "{refused}");
    let wiped = RenewalClient::new(marker(2, 7), on_disk(&lviv.dir), (1, one.clone()));
    let refused = wiped.renew(request()).await.unwrap_err();
    assert!(refused.message().contains("is not the one it joined with"), "{refused}");
    let as_one =
        RenewalClient::new(marker(1, one.incarnation), on_disk(&lviv.dir), (1, one.clone()));
    assert_eq!(as_one.renew(request()).await.unwrap_err().code(), Code::PermissionDenied);
    // A non-voter does not issue certificates.
    let of_one =
        RenewalClient::new(marker(1, one.incarnation), on_disk(&cluster.data(1)), (2, two));
    let refused = of_one.renew(request()).await.unwrap_err();
    assert_eq!(refused.code(), Code::FailedPrecondition, "{refused}");

    let identity = on_disk(&lviv.dir);
    let retire = SiteCommand::RetireNode { node: NodeId(2), fewer: false, expected: None };
    submit_site_command(&cluster, 1, retire).await;
    let gone = || cluster.node(1).state().view().centre().node(NodeId(2)).is_none();
    wait_until("it is removed", gone).await;
    let removed = RenewalClient::new(own, identity, (1, one));
    let refused = removed.renew(request()).await.unwrap_err();
    assert_eq!(refused.code(), Code::PermissionDenied);
    assert!(refused.message().contains("was removed from the cluster"), "{refused}");
    lviv.daemon.stop().await;
}
