//! An in-process cluster with real sockets, TLS, disks and logs.

pub mod joining;

use std::collections::BTreeMap;
use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use acd::codec::encode_submission;
use acd::command::{Command, ConfigCommand, Request, Submission};
use acd::ids::{NodeId, RequestId, SiteId, SkillId};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::time::LogTime;
use futures::stream;
use node::TokioRuntime;
use node::bootstrap::{CONFIG_FILE, CertificateValidities, ClusterPlan, NewCluster, PlannedNode};
use node::config::Profile;
use node::daemon::Daemon;
use node::drill::Fence;
use node::environment::{SystemClock, TcpAcceptor, TcpConnector, WallClock};
use node::identity::{Credentials, Identity, Validity, client_config, node_name};
use node::peers::{MemberDirectory, PeerTimeouts, Peers};
use node::raft::Member;
use node::rpc::{Channel, DialConfig, Timer};
use node::setup::NodeSetup;
use node::submit::{Answer, outcome_from_wire};
use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::{SubmitRequest, submit_request};
use proto::stored::v1 as stored;
use storage::DiskIdentity;
use test_support::ClusterPermit;
pub use test_support::{label, principal};

pub type TestChannel = Channel<TokioRuntime>;

pub const ADMIN: &str = "olena";
/// The sites of nodes 1, 2 and 3.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// Timeout for detecting a hung test. No passing test takes this long, even on a loaded machine.
pub const TEST_TIMEOUT: Duration = Duration::from_secs(120);
pub const POLL_INTERVAL: Duration = Duration::from_millis(20);
const YEAR_MS: u64 = 365 * 86_400_000;

pub fn origin() -> hyper::Uri {
    hyper::Uri::from_static("https://quorumcall")
}

pub fn site(id: &str) -> SiteId {
    SiteId::new(id).unwrap()
}

/// Creates request metadata with a fresh id for an administrative command.
pub fn request() -> stored::Request {
    let id = rand::random::<u128>().to_be_bytes().to_vec().into();
    stored::Request { id, issued_at_ms: SystemClock.now_ms(), elevation: None }
}

pub fn validity() -> Validity {
    let now_ms = SystemClock.now_ms();
    Validity { not_before_ms: now_ms - YEAR_MS, not_after_ms: now_ms + YEAR_MS }
}

/// Calls `poll` repeatedly until it returns `Some`.
pub async fn wait_for<T>(what: &str, mut poll: impl AsyncFnMut() -> Option<T>) -> T {
    let asking = async {
        loop {
            if let Some(answer) = poll().await {
                return answer;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    tokio::time::timeout(TEST_TIMEOUT, asking).await.unwrap_or_else(|_| panic!("timed out: {what}"))
}

/// Waits until a condition is true.
pub async fn wait_until(what: &str, mut condition: impl FnMut() -> bool) {
    wait_for(what, async || condition().then_some(())).await;
}

/// Returns a unique loopback address, so that no other process takes a node's ports while it is
/// down.
pub fn allocate_loopback_address() -> Ipv4Addr {
    static CLUSTERS_CREATED: AtomicU8 = AtomicU8::new(0);
    if !cfg!(target_os = "linux") {
        return Ipv4Addr::LOCALHOST;
    }
    let [_, _, high, low] = std::process::id().to_be_bytes();
    // 127.128 to 127.191; processes of other tests use lower addresses.
    Ipv4Addr::new(127, 128 | CLUSTERS_CREATED.fetch_add(1, Ordering::Relaxed) & 63, high, low)
}

thread_local! {
    /// Limits the concurrent tests with clusters, however many test threads there are. The permit
    /// belongs to the test's thread, so a test with two clusters cannot deadlock.
    static PERMIT: ClusterPermit = ClusterPermit::acquire_one_of(8);
}

pub struct Cluster {
    pub dir: tempfile::TempDir,
    pub bootstrapped: NewCluster,
    pub running: Vec<Option<Daemon>>,
}

/// Binds the address of a stopped node, retrying until the port is free.
pub async fn bind(listen: &str) -> TcpAcceptor {
    wait_for("the port is free", async || TcpAcceptor::bind(listen).await.ok()).await
}

/// Options for bootstrapping a cluster.
pub struct ClusterOptions<'a> {
    /// The sites of nodes 1, 2, 3 …
    pub sites: &'a [&'a str],
    /// The timing profile. Profiles for distant sites have longer timeouts, so a brief stall on a
    /// loaded machine does not change the leader.
    pub profile: Profile,
    /// Extra settings to append to each `node.toml`.
    pub settings: &'a str,
    /// The validity of the nodes' certificates.
    pub validity: Validity,
    /// The highest feature level that the nodes support.
    pub feature_level: u32,
    /// Hook that prepares each node's directory before it starts.
    pub prepare: &'a dyn Fn(&NewCluster, &Path),
}

impl Default for ClusterOptions<'_> {
    fn default() -> Self {
        Self {
            sites: &SITES,
            profile: Profile::Wan,
            settings: "",
            validity: validity(),
            feature_level: CLUSTER_VERSION_MAX,
            prepare: &|_, _| {},
        }
    }
}

impl Cluster {
    /// Bootstraps a three-node cluster.
    pub async fn bootstrap(settings: &str) -> Self {
        Self::bootstrap_with_options(ClusterOptions { settings, ..ClusterOptions::default() }).await
    }

    pub async fn bootstrap_with_options(how: ClusterOptions<'_>) -> Self {
        PERMIT.with(|_| ());
        let ClusterOptions { sites, profile, settings, validity: valid, feature_level, prepare } =
            how;
        let host = allocate_loopback_address();
        let mut acceptors = Vec::new();
        let mut nodes = Vec::new();
        for site in sites {
            let acceptor = TcpAcceptor::bind(&format!("{host}:0")).await.unwrap();
            let address = acceptor.address().unwrap().to_string();
            nodes.push(PlannedNode {
                site: self::site(site),
                address: address.clone(),
                listen: address,
            });
            acceptors.push(acceptor);
        }
        let plan = ClusterPlan {
            cluster: label("Test"),
            admin: principal(ADMIN),
            profile,
            replay: false,
            nodes,
        };
        let terms = CertificateValidities { nodes: valid, long_lived: validity() };
        let bootstrapped = NewCluster::from_plan(&plan, terms, &mut rand::rng()).unwrap();
        let dir = tempfile::tempdir().unwrap();
        let mut cluster = Self { dir, bootstrapped, running: Vec::new() };
        cluster.bootstrapped.write(&cluster.dir.path().join("all")).unwrap();
        for (number, acceptor) in (1..).zip(acceptors) {
            let path = cluster.data(number).join(CONFIG_FILE);
            let text = fs::read_to_string(&path).unwrap();
            fs::write(&path, format!("{text}{settings}")).unwrap();
            prepare(&cluster.bootstrapped, &cluster.data(number));
            let setup = cluster.setup(number);
            let daemon =
                Daemon::start_at_feature_level(setup, acceptor, feature_level).await.unwrap();
            cluster.running.push(Some(daemon));
        }
        for number in 1..=sites.len() as u64 {
            let done = cluster.data(number).join("founding.done.toml");
            wait_until("founded", || done.exists()).await;
        }
        cluster
    }

    pub fn data(&self, number: u64) -> std::path::PathBuf {
        self.dir.path().join(format!("all/node-{number}"))
    }

    pub fn setup(&self, number: u64) -> NodeSetup {
        NodeSetup::load(&self.data(number), SystemClock.now_ms()).unwrap()
    }

    pub fn node(&self, number: u64) -> &node::Node<TokioRuntime> {
        self.running[number as usize - 1].as_ref().unwrap().node()
    }

    pub async fn start(&mut self, number: u64) {
        self.start_at_level(number, CLUSTER_VERSION_MAX).await.unwrap();
    }

    /// Starts a node that supports feature levels only up to `feature_level`.
    pub async fn start_at_level(
        &mut self,
        number: u64,
        feature_level: u32,
    ) -> Result<(), node::daemon::DaemonError> {
        let setup = self.setup(number);
        let acceptor = bind(&setup.config.listen).await;
        let daemon = Daemon::start_at_feature_level(setup, acceptor, feature_level).await?;
        self.running[number as usize - 1] = Some(daemon);
        Ok(())
    }

    pub async fn stop(&mut self, number: u64) -> node::daemon::FinalState {
        let daemon = self.running[number as usize - 1].take().unwrap();
        stop_for_restart(daemon, &self.data(number)).await
    }

    /// Returns a certificate and key for a principal.
    pub fn identity(&self, who: &str) -> Identity {
        if who == ADMIN {
            return self.bootstrapped.operator.clone();
        }
        self.bootstrapped.ca.issue_to(&principal(who), validity(), &mut rand::rng()).unwrap()
    }

    /// Returns the settings for connecting to a node as `identity`.
    pub fn dial_config(&self, number: u64, identity: &Identity) -> DialConfig {
        DialConfig {
            connector: Arc::new(TcpConnector),
            address: self.setup(number).config.address,
            server_name: node_name(self.bootstrapped.bootstrap.cluster, NodeId(number)),
            tls: client_config(identity, Arc::new(SystemClock)).unwrap().into(),
            headers: Vec::new(),
            connect_timeout: TEST_TIMEOUT,
            keep_alive: TEST_TIMEOUT,
        }
    }

    /// Opens a separate connection to a node as `identity`.
    pub fn channel(&self, number: u64, identity: &Identity) -> TestChannel {
        Channel::new(self.dial_config(number, identity), Timer::start())
    }

    pub fn administration(
        &self,
        number: u64,
        identity: &Identity,
    ) -> AdministrationClient<TestChannel> {
        AdministrationClient::with_origin(self.channel(number, identity), origin())
    }

    /// Submits a command to a node over the network as `identity`.
    pub async fn submit(
        &self,
        number: u64,
        identity: &Identity,
        submission: &Submission,
    ) -> Answer {
        self.submit_encoded(number, identity, encode_submission(submission)).await
    }

    /// Like [`submit`](Self::submit), but takes raw bytes, which need not be a valid command.
    pub async fn submit_encoded(
        &self,
        number: u64,
        identity: &Identity,
        submission: Vec<u8>,
    ) -> Answer {
        let channel = self.channel(number, identity);
        let mut client = CommandsClient::with_origin(channel, origin());
        let submission = submission.into();
        let command = submit_request::Command { tag: 7, submission, arrival: false, leads: false };
        let once = stream::iter([SubmitRequest { commands: vec![command] }]);
        let responses = match client.submit(once).await {
            Ok(responses) => responses,
            Err(status) => return Answer::unknown(&status.to_string()),
        };
        let response = responses.into_inner().message().await.unwrap().unwrap();
        let (tag, answer) = outcome_from_wire(response.outcomes.into_iter().next().unwrap());
        assert_eq!(tag, 7);
        answer
    }

    /// Returns the certificate and key of `foreign`, an identity from another cluster, combined
    /// with this cluster's CA for verifying nodes.
    pub fn with_cluster_ca(&self, foreign: &Identity) -> Identity {
        let parts = |name: &str, identity: &Identity| {
            let path = self.dir.path().join(name);
            identity.save(&path).unwrap();
            let text = fs::read_to_string(&path).unwrap();
            fs::remove_file(&path).unwrap();
            let begin = "-----BEGIN";
            text.split(begin).skip(1).map(|part| format!("{begin}{part}")).collect::<Vec<_>>()
        };
        let (foreign_parts, own_parts) =
            (parts("theirs", foreign), parts("ours", &self.bootstrapped.operator));
        let path = self.dir.path().join("mixed");
        let mixed = [&*foreign_parts[0], &*own_parts[1], &*foreign_parts[2]].concat();
        node::identity::write_private(&path, mixed.as_bytes()).unwrap();
        let mixed = Identity::load(&path).unwrap();
        fs::remove_file(&path).unwrap();
        mixed
    }

    /// Waits until a node is serving. On start-up a node ends all of its sessions and streams,
    /// including any that a test opens too early.
    pub async fn wait_serving(&self, number: u64) {
        wait_until("the node serves", || self.node(number).is_serving()).await;
    }

    /// Submits a command as `who`, retrying until there is a leader, and returns the reply.
    pub async fn reply(&self, number: u64, who: &str, command: impl Into<Command>) -> Reply {
        submit_with_retry(self.node(number), who, command).await
    }

    /// Grants roles to a principal.
    pub async fn grant(&self, who: &str, roles: &[Role], site_name: Option<&str>) {
        let (principal, roles, site) = (principal(who), Roles::of(roles), site_name.map(site));
        let put = ConfigCommand::PutPrincipal { principal, roles, site, expected: None };
        self.reply(1, ADMIN, put).await;
    }

    /// Waits until all running nodes have applied the same entries, and compares their states.
    pub async fn assert_converged(&self) {
        let state = |daemon: &Daemon| {
            let view = daemon.node().state().view();
            (view.applied(), view.centre().state_hash())
        };
        let states = || self.running.iter().flatten().map(state).collect::<Vec<_>>();
        // Sample all nodes together, since the leader may append an entry at any time.
        let mut agreed = Vec::new();
        wait_until("all have applied the same", || {
            agreed = states();
            agreed.windows(2).all(|two| two[0].0 == two[1].0)
        })
        .await;
        assert!(agreed.windows(2).all(|two| two[0] == two[1]), "{agreed:?}");
    }
}

/// Creates peer connections to the node `target`, using the given identity and disk incarnation.
pub fn peers_of(
    disk_identity: DiskIdentity,
    identity: Identity,
    target: &(u64, Member),
) -> Peers<TokioRuntime> {
    let own = Member {
        address: target.1.address.clone(),
        site: disk_identity.site.clone(),
        incarnation: disk_identity.incarnation,
    };
    let members = BTreeMap::from([(disk_identity.node, own), target.clone()]);
    let credentials = Credentials::new(identity, Arc::new(SystemClock)).unwrap();
    let heartbeat = Duration::from_millis(250);
    let timeouts = PeerTimeouts { connect: TEST_TIMEOUT, keep_alive: TEST_TIMEOUT, heartbeat };
    let directory = MemberDirectory::new(disk_identity, members);
    let connector = Arc::new(TcpConnector);
    let (timer, fence) = (Timer::start(), Fence::new(Arc::new(|| Duration::ZERO)));
    Peers::new(directory, connector, credentials, timer, timeouts, fence)
}

/// Submits a command to a node, retrying until there is a leader, and returns the reply. The node
/// need not belong to a [`Cluster`].
pub async fn submit_with_retry(
    target: &node::Node<TokioRuntime>,
    who: &str,
    command: impl Into<Command>,
) -> Reply {
    let mut submission = submission(who, command);
    // The request id makes a retry after a lost reply idempotent.
    let (id, issued_at) = (RequestId(rand::random()), LogTime(SystemClock.now_ms()));
    submission.request = Some(Request { id, issued_at, elevation: None });
    wait_for("a reply", async || match target.call(&submission).await {
        Answer::Committed { reply, .. } => Some(reply),
        // There is no leader yet.
        Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
        refused => panic!("{submission:?}: {refused:?}"),
    })
    .await
}

pub fn submission(who: &str, command: impl Into<Command>) -> Submission {
    Submission::new(principal(who), command.into())
}

pub fn put_skill(name: &str) -> ConfigCommand {
    let skill = SkillId::new(name).unwrap();
    ConfigCommand::PutSkill { skill, name: label(name), expected: None }
}

/// Waits until all running nodes agree on a leader and returns it.
pub async fn wait_for_leader(cluster: &Cluster) -> u64 {
    use openraft_rt::watch::WatchReceiver;
    let found = std::cell::Cell::new(0);
    wait_until("one leads and knows it", || {
        let mut running = cluster.running.iter().flatten().map(Daemon::node);
        let leads = running.find(|node| node.raft().metrics().borrow_watched().state.is_leader());
        found.set(leads.map_or(0, |node| node.number()));
        found.get() != 0
    })
    .await;
    found.get()
}

/// Stops a node and waits until its last task has released the log in `data`.
pub async fn stop_for_restart(daemon: Daemon, data: &Path) -> node::daemon::FinalState {
    let stopped = daemon.stop().await;
    let log = node::environment::RealDisk::new(data);
    let free = || storage::FileLog::<TokioRuntime>::verify(&log).is_ok();
    wait_until("the log is let go", free).await;
    stopped
}
