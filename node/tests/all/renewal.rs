//! Automatic renewal of nodes' certificates, over real sockets and disks.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use crate::common::joining::{Joiner, act, found, invite};
use crate::common::*;
use acd::command::SiteCommand;
use acd::ids::NodeId;
use acd::site::NodeRole;
use node::TokioRuntime;
use node::daemon::Daemon;
use node::founding::{AUTHORITY_FILE, IDENTITY_FILE, NewCluster, P256_FILE};
use node::identity::{Identity, KeyKind, NewKey, Validity, client_config, node_name, principal_of};
use node::peers::Peers;
use node::raft::Member;
use node::seams::{SystemClock, WallClock};
use node::setup::Setup;
use node::storage::DiskIdentity;
use proto::peer::v1::{RenewRequest, RenewResponse};
use rustls::pki_types::CertificateDer;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::{Code, Status};

const MINUTE_MS: u64 = 60_000;

/// Returns a validity period that is more than two thirds elapsed.
fn short() -> Validity {
    let now_ms = SystemClock.now_ms();
    Validity { not_before_ms: now_ms - 120 * MINUTE_MS, not_after_ms: now_ms + 10 * MINUTE_MS }
}

fn on_disk(folder: &Path) -> Identity {
    Identity::load(&folder.join(IDENTITY_FILE)).unwrap()
}

/// Returns whether a node's certificate is still valid in 89 days.
fn is_renewed(folder: &Path) -> bool {
    on_disk(folder).check(SystemClock.now_ms() + 89 * 1_440 * MINUTE_MS).is_ok()
}

/// Returns whether a node has a P-256 certificate, for clients without Ed25519, that is still valid
/// in 89 days.
fn has_p256(folder: &Path) -> bool {
    let late = SystemClock.now_ms() + 89 * 1_440 * MINUTE_MS;
    Identity::load(&folder.join(P256_FILE)).is_ok_and(|second| {
        let own = on_disk(folder);
        assert_eq!((second.key_kind(), second.principal()), (KeyKind::P256, own.principal()));
        second.check(late).is_ok()
    })
}

/// Returns the certificate that a node presents to new connections.
async fn shown(cluster: &Cluster, number: u64) -> CertificateDer<'static> {
    let clock = Arc::new(SystemClock);
    let tls = TlsConnector::from(client_config(&cluster.founded.operator, clock).unwrap());
    let stream = TcpStream::connect(cluster.setup(number).config.address).await.unwrap();
    let name = node_name(cluster.founded.founding.cluster, NodeId(number));
    let stream = tls.connect(name, stream).await.unwrap();
    stream.get_ref().1.peer_certificates().unwrap()[0].clone().into_owned()
}

/// Returns the certificate expiry from a node's metrics, in Unix seconds.
async fn told_s(daemon: &Daemon) -> u64 {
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
    let keep = |founded: &NewCluster, folder: &Path| {
        founded.authority.save(&folder.join(AUTHORITY_FILE)).unwrap();
    };
    let how = How { sites: &["kyiv"], settings, valid: short(), prepare: &keep, ..How::default() };
    let cluster = Cluster::found_as(how).await;
    let folder = cluster.data(1);
    until("both are renewed", || is_renewed(&folder) && has_p256(&folder)).await;
    let renewed = on_disk(&folder);
    let (old, _) = (&cluster.founded.nodes[0].1, ());
    assert_eq!(renewed.principal(), old.principal());
    assert_ne!(renewed.certificate(), old.certificate());
    let is_shown = async || shown(&cluster, 1).await == *renewed.certificate();
    answered("it shows the new one", async || is_shown().await.then_some(())).await;
    let ends = [renewed.clone(), Identity::load(&folder.join(P256_FILE)).unwrap()];
    let first = ends.iter().map(|identity| identity.expires_s().unwrap()).min().unwrap();
    let daemon = cluster.running[0].as_ref().unwrap();
    answered("both are told", async || (told_s(daemon).await == first).then_some(())).await;
    assert_eq!(
        on_disk(&folder).certificate(),
        renewed.certificate(),
        "the certificate is renewed once"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn renewed_certificate_is_served_only_once_persisted() {
    let obstacle = |folder: &Path| folder.join(format!("{IDENTITY_FILE}.new"));
    let prepare = |founded: &NewCluster, folder: &Path| {
        founded.authority.save(&folder.join(AUTHORITY_FILE)).unwrap();
        fs::create_dir(obstacle(folder)).unwrap();
    };
    let how = How { sites: &["kyiv"], valid: short(), prepare: &prepare, ..How::default() };
    let mut cluster = Cluster::found_as(how).await;
    let folder = cluster.data(1);
    let old = cluster.founded.nodes[0].1.certificate().clone();
    until("it serves", || cluster.node(1).serves()).await;
    for _ in 0..50 {
        assert_eq!(shown(&cluster, 1).await, old);
    }
    assert_eq!(*on_disk(&folder).certificate(), old);
    cluster.stop(1).await;
    fs::remove_dir(obstacle(&folder)).unwrap();
    cluster.start(1).await;
    // The certificate being served must always be on disk.
    let seen = async {
        loop {
            let shown = shown(&cluster, 1).await;
            if shown != old {
                return shown;
            }
        }
    };
    let seen = tokio::time::timeout(PATIENCE, seen).await.expect("the certificate is renewed");
    assert_eq!(*on_disk(&folder).certificate(), seen);
    cluster.stop(1).await;
    cluster.start(1).await;
    assert_eq!(shown(&cluster, 1).await, seen);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_certificate_is_renewed_by_voter() {
    let cluster = found(&["kyiv"]).await;
    let token = invite(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let pending = joiner.begin(&token);
    let joined = joiner.ask(&token, &pending).await.unwrap();
    joiner.settle(&token, pending, &joined).await;
    assert!(is_renewed(&joiner.folder), "a joining node gets a 90-day certificate");
    // Simulate the passage of two months.
    let authority = &cluster.founded.authority;
    let old = authority.issue_to_node(NodeId(2), short(), &mut rand::rng()).unwrap();
    old.save(&joiner.folder.join(IDENTITY_FILE)).unwrap();
    let setup = Setup::load(&joiner.folder, SystemClock.now_ms()).unwrap();
    let daemon = Daemon::start(setup, joiner.acceptor).await.unwrap();
    until("it is renewed", || is_renewed(&joiner.folder)).await;
    until("it has a second one", || has_p256(&joiner.folder)).await;
    let renewed = on_disk(&joiner.folder);
    assert_eq!(renewed.node(), Some(NodeId(2)));
    assert_eq!(renewed.authority(), old.authority());
    assert!(!joiner.folder.join(AUTHORITY_FILE).exists(), "the node has no signing key");
    daemon.stop().await;
}

/// A node that requests a certificate from a peer, using the identity in its directory.
struct Asker {
    peers: Peers<TokioRuntime>,
    to: (u64, Member),
}

impl Asker {
    fn new(marker: DiskIdentity, identity: Identity, to: (u64, Member)) -> Self {
        Self { peers: peers_of(marker, identity, &to), to }
    }

    async fn ask(&self, request: Vec<u8>) -> Result<RenewResponse, Status> {
        let (node, member) = &self.to;
        let asked = RenewRequest { signing_request: request.into() };
        let answer = self.peers.urgent(*node, member).renew(asked).await;
        answer.map(tonic::Response::into_inner)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_current_members_can_renew_their_own_certificate() {
    let cluster = found(&["kyiv"]).await;
    let id = cluster.founded.founding.cluster;
    let token = invite(&cluster, 1, "lviv", NodeRole::Learner).await;
    let lviv = Joiner::new(&cluster, "lviv").await.join(&token).await;
    let incarnation = |node| {
        let one = cluster.node(1).directory().get(node);
        one.map(|member: Member| member.incarnation)
    };
    until("it is a member", || incarnation(2).is_some()).await;
    let one = cluster.node(1).directory().get(1).unwrap();
    let two = cluster.node(1).directory().get(2).unwrap();
    let marker =
        |node, incarnation| DiskIdentity { cluster: id.0, node, incarnation, site: "a".into() };
    let own = marker(2, two.incarnation);
    let asker = Asker::new(own.clone(), on_disk(&lviv.folder), (1, one.clone()));
    let request = || NewKey::generate().unwrap().request().unwrap();
    // The membership that includes this node may not be committed yet.
    let given = answered("a certificate", async || match asker.ask(request()).await {
        Ok(given) => Some(given),
        Err(status) => {
            assert_eq!(status.code(), Code::PermissionDenied, "{status}");
            None
        }
    })
    .await;
    let certificate = CertificateDer::from(given.certificate.to_vec());
    assert_eq!(principal_of(&certificate, id).unwrap().as_str(), "node-2");

    let refused = asker.ask(b"no request".to_vec()).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument, "{refused}");
    let wiped = Asker::new(marker(2, 7), on_disk(&lviv.folder), (1, one.clone()));
    let refused = wiped.ask(request()).await.unwrap_err();
    assert!(refused.message().contains("is not the one it joined with"), "{refused}");
    let as_one = Asker::new(marker(1, one.incarnation), on_disk(&lviv.folder), (1, one.clone()));
    assert_eq!(as_one.ask(request()).await.unwrap_err().code(), Code::PermissionDenied);
    // A non-voter does not issue certificates.
    let of_one = Asker::new(marker(1, one.incarnation), on_disk(&cluster.data(1)), (2, two));
    let refused = of_one.ask(request()).await.unwrap_err();
    assert_eq!(refused.code(), Code::FailedPrecondition, "{refused}");

    let identity = on_disk(&lviv.folder);
    let retire = SiteCommand::RetireNode { node: NodeId(2), fewer: false, expected: None };
    act(&cluster, 1, retire).await;
    let gone = || cluster.node(1).state().view().centre().node(NodeId(2)).is_none();
    until("it is removed", gone).await;
    let removed = Asker::new(own, identity, (1, one));
    let refused = removed.ask(request()).await.unwrap_err();
    assert_eq!(refused.code(), Code::PermissionDenied);
    assert!(refused.message().contains("was removed from the cluster"), "{refused}");
    lviv.daemon.stop().await;
}
