//! Helpers for joining nodes to a test cluster.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::command::SiteCommand;
use acd::site::NodeRole;
use acd::time::Millis;
use data_encoding::BASE64URL_NOPAD;
use node::TokioRuntime;
use node::bootstrap::{CA_FILE, NewCluster};
use node::daemon::{Daemon, create_data_dir};
use node::environment::{SystemClock, TcpAcceptor, TcpConnector, WallClock};
use node::identity::{CertificateAuthority, ClusterId, sha256};
use node::joining::{JoinError, JoinGrant, PendingJoin, Token, TokenKey, request_join};
use node::setup::NodeSetup;
use openraft_rt::watch::WatchReceiver;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1::NodeRole as StoredRole;
use storage::DiskIdentity;

use super::*;

pub const HOUR: Millis = Millis::hours(1);

/// Bootstraps a cluster with the CA key on node 1.
pub async fn bootstrap(sites: &[&str]) -> Cluster {
    bootstrap_with(sites, "").await
}

/// Bootstraps a cluster with the CA key on node 1, appending `settings` to each `node.toml`.
pub async fn bootstrap_with(sites: &[&str], settings: &str) -> Cluster {
    let keep = |new_cluster: &NewCluster, dir: &Path| {
        if dir.ends_with("node-1") {
            new_cluster.ca.save(&dir.join(CA_FILE)).unwrap();
        }
    };
    let cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites,
        settings,
        prepare: &keep,
        ..ClusterOptions::default()
    })
    .await;
    wait_until("somebody leads", || cluster.node(1).is_serving()).await;
    cluster
}

pub fn secret(number: u8) -> [u8; 32] {
    [number; 32]
}

pub async fn submit_site_command(cluster: &Cluster, node: u64, command: SiteCommand) {
    cluster.reply(node, ADMIN, command).await;
}

/// Issues a join token that lets one node join `site` in the given role.
pub async fn issue_join_token(cluster: &Cluster, number: u8, site: &str, role: NodeRole) -> Token {
    let (hash, site) = (TokenKey::from_secret(&secret(number)).hash(), super::site(site));
    submit_site_command(cluster, 1, SiteCommand::IssueToken { hash, site, role, ttl: HOUR }).await;
    token(cluster, number)
}

/// Builds a join token for this cluster without registering it with the cluster.
pub fn token(cluster: &Cluster, number: u8) -> Token {
    let (id, ca) = (cluster.bootstrapped.bootstrap.cluster, &cluster.bootstrapped.ca);
    token_of(id, ca, number, &cluster.setup(1).config.address)
}

pub fn token_of(cluster: ClusterId, ca: &CertificateAuthority, number: u8, address: &str) -> Token {
    let ca = sha256(&[ca.certificate()]);
    Token::parse(&token_text(cluster, &ca, number, address, "lviv")).unwrap()
}

/// Formats a join token as `cluster join-token` prints it. `ca` is the SHA-256 of the CA
/// certificate.
pub fn token_text(cluster: ClusterId, ca: &[u8], number: u8, address: &str, site: &str) -> String {
    let token = api::JoinToken {
        cluster: cluster.0.to_be_bytes().to_vec().into(),
        authority: ca.to_vec().into(),
        secret: secret(number).to_vec().into(),
        addresses: vec![address.to_owned()],
        site: site.into(),
        role: StoredRole::Voter.into(),
        ..Default::default()
    };
    let mut bytes = token.encode_to_vec();
    let check = sha256(&[&bytes]);
    bytes.extend(&check[..4]);
    format!("qcj2.{}", BASE64URL_NOPAD.encode(&bytes))
}

/// A machine that is about to join the cluster.
pub struct Joiner {
    pub dir: PathBuf,
    pub acceptor: TcpAcceptor,
    pub address: String,
}

impl Joiner {
    pub async fn new(cluster: &Cluster, name: &str) -> Self {
        let listen = cluster.setup(1).config.listen;
        let host = listen.rsplit_once(':').unwrap().0;
        let acceptor = TcpAcceptor::bind(&format!("{host}:0")).await.unwrap();
        let address = acceptor.address().unwrap().to_string();
        Self { dir: cluster.dir.path().join(name), acceptor, address }
    }

    pub fn begin(&self, token: &Token) -> PendingJoin {
        PendingJoin::resume_or_start(&self.dir, token, rand::random(), &self.address)
            .unwrap()
            .unwrap()
    }

    pub async fn request_join(
        &self,
        token: &Token,
        pending: &PendingJoin,
    ) -> Result<JoinGrant, JoinError> {
        let (connector, clock) = (Arc::new(TcpConnector), Arc::new(SystemClock));
        request_join::<TokioRuntime>(connector, clock, token, pending, &self.address).await
    }

    /// Attempts to join, and asserts that the attempt is rejected and leaves no files.
    pub async fn refused(&self, token: &Token) -> JoinError {
        let pending = self.begin(token);
        let error = self.request_join(token, &pending).await.unwrap_err();
        pending.undo().unwrap();
        assert!(!self.dir.exists(), "the directory was not cleaned up");
        error
    }

    pub async fn write_dir(&self, token: &Token, pending: PendingJoin, joined: &JoinGrant) {
        let mut config = pending.write_node_files(joined, &self.address, &self.address).unwrap();
        config.data.clone_from(&self.dir);
        let marker = DiskIdentity {
            cluster: token.cluster.0,
            node: joined.node.0,
            incarnation: pending.incarnation,
            site: joined.site.to_string(),
        };
        create_data_dir(&config, &marker).await.unwrap();
        pending.finish().unwrap();
    }

    /// Joins the cluster and starts the node.
    pub async fn join(self, token: &Token) -> JoinedNode {
        let pending = self.begin(token);
        let joined = self.request_join(token, &pending).await.unwrap();
        self.write_dir(token, pending, &joined).await;
        let setup = NodeSetup::load(&self.dir, SystemClock.now_ms()).unwrap();
        let daemon = Daemon::start(setup, self.acceptor).await.unwrap();
        JoinedNode { dir: self.dir, daemon }
    }
}

/// A running node that has joined the test cluster.
pub struct JoinedNode {
    pub dir: PathBuf,
    pub daemon: Daemon,
}

pub fn voters(daemon: &Daemon) -> Vec<u64> {
    let metrics = daemon.node().raft().metrics();
    let metrics = metrics.borrow_watched();
    metrics.membership_config.membership().voter_ids().collect()
}

pub fn first_node(cluster: &Cluster) -> &Daemon {
    cluster.running[0].as_ref().unwrap()
}

pub async fn grow_to_three(cluster: &Cluster) -> (JoinedNode, JoinedNode) {
    let lviv = issue_join_token(cluster, 1, "lviv", NodeRole::Voter).await;
    let lviv = Joiner::new(cluster, "lviv").await.join(&lviv).await;
    let dnipro = issue_join_token(cluster, 2, "dnipro", NodeRole::Voter).await;
    let dnipro = Joiner::new(cluster, "dnipro").await.join(&dnipro).await;
    for daemon in [first_node(cluster), &lviv.daemon, &dnipro.daemon] {
        wait_until("three vote", || voters(daemon) == [1, 2, 3]).await;
    }
    (lviv, dnipro)
}

/// Returns node 1's state hash after the leader's last command of a bootstrap, which assigns the
/// backup uploader.
pub async fn settled_state_hash(cluster: &Cluster) -> u128 {
    let state = cluster.node(1).state();
    wait_until("the backup uploader", || state.view().centre().backup_uploader().is_some()).await;
    state.view().centre().state_hash()
}
