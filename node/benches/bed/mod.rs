//! A test bed for benchmarks. Nodes run in one process but otherwise as in the daemon, with a real
//! disk, TCP over loopback, mutual TLS and the default `node.toml` settings.
//!
//! Each node has its own runtime with as many workers as the daemon. Threads are named after their
//! node, so that CPU time can be attributed to nodes.

#![allow(dead_code, reason = "each benchmark uses a part of it")]

pub mod client;
#[path = "../../src/program/huge_pages.rs"]
mod huge_pages;
pub mod load;
pub mod machine;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;
pub use huge_pages::without_huge_pages;
pub use node::TokioRuntime as Tokio;
use node::bootstrap::{ClusterPlan, NewCluster, PlannedNode};
use node::config::Profile;
use node::daemon::{FileIslandDirs, FileSecretStore};
use node::environment::{RealDisk, SystemClock, TcpAcceptor, TcpConnector, WallClock};
use node::identity::{Credentials, Identity, Validity};
use node::raft::Payload;
use node::replica::Observer;
use node::{Deps, Node};
use openraft::storage::{RaftLogReader, RaftLogStorage};
use openraft_rt::watch::WatchReceiver;
use storage::records::{RecordStore, SortedIndex};
use storage::{DiskIdentity, FileLog, LogSettings};
use tokio::runtime::Runtime;

/// Number of worker threads, as in the daemon.
const WORKERS: usize = 2;
/// The principal id of the cluster's first administrator.
pub const ADMIN: &str = "admin";
/// The site of each benchmark node.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(10);
const DAY_MS: u64 = 86_400_000;

/// A bootstrapped cluster and its directories, which are deleted on drop.
pub struct TestBed {
    dir: tempfile::TempDir,
    pub cluster: NewCluster,
}

/// A running node.
pub struct RunningNode {
    pub node: Node<Tokio>,
    pub log: FileLog<Tokio>,
    pub startup_times: StartupTimes,
    runtime: Runtime,
}

/// The duration of each startup phase.
#[derive(Clone, Copy, Debug)]
pub struct StartupTimes {
    /// Time spent checking and opening the log, and finding its last timestamp.
    pub log: Duration,
    /// Time spent opening the record store and its index.
    pub records: Duration,
    /// Time spent in `Node::start`, which includes loading the snapshot and replaying the log.
    pub node: Duration,
}

/// Builds a tokio runtime configured as in the daemon.
pub fn runtime(name: &str) -> Runtime {
    tokio::runtime::Builder::new_multi_thread()
        .worker_threads(WORKERS)
        .thread_name(name)
        .enable_all()
        .build()
        .expect("threads can be spawned")
}

fn validity() -> Validity {
    let now = SystemClock.now_ms();
    Validity { not_before_ms: now - DAY_MS, not_after_ms: now + DAY_MS }
}

/// Returns a loopback address with a currently free port.
fn free_address() -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("loopback has free ports");
    listener.local_addr().expect("a bound socket has an address").to_string()
}

impl TestBed {
    /// Bootstraps a cluster of `nodes` nodes under `QUORUMCALL_BENCH_DIR`, or else the system's
    /// temporary directory. For meaningful results, that must be on a real disk.
    pub fn bootstrap(nodes: usize) -> Self {
        let root = std::env::var_os("QUORUMCALL_BENCH_DIR").map(PathBuf::from);
        let root = root.unwrap_or_else(std::env::temp_dir);
        let dir = tempfile::tempdir_in(root).expect("a directory can be created");
        let planned = |site: &&str| {
            let address = free_address();
            let site = SiteId::new(site).expect("a valid site ID");
            PlannedNode { site, listen: address.clone(), address }
        };
        let plan = ClusterPlan {
            cluster: Label::new("bench").expect("a valid name"),
            admin: PrincipalId::new(ADMIN).expect("a valid principal"),
            profile: Profile::City,
            replay: false,
            nodes: SITES[..nodes].iter().map(planned).collect(),
        };
        let mut cluster = NewCluster::from_plan(&plan, validity(), &mut rand::rng())
            .expect("the cluster bootstraps");
        for (config, _) in &mut cluster.nodes {
            config.data = dir.path().join(config.node.0.to_string());
        }
        for (config, _) in &cluster.nodes {
            let disk = RealDisk::new(&config.data);
            std::fs::create_dir_all(&config.data).expect("a directory can be created");
            let log = FileLog::<Tokio>::open_or_create(&disk, LogSettings::default());
            drop(log.expect("an empty log"));
            let member = cluster.bootstrap.member(config.node).expect("a founder");
            let marker = DiskIdentity {
                cluster: cluster.bootstrap.cluster.0,
                node: config.node.0,
                incarnation: member.incarnation,
                site: member.site.to_string(),
            };
            marker.create(&disk).expect("the marker is written to an empty directory");
        }
        Self { dir, cluster }
    }

    /// Returns a node's data directory.
    pub fn data_dir(&self, number: u64) -> RealDisk {
        RealDisk::new(&self.config(number).0.data)
    }

    fn config(&self, number: u64) -> &(node::config::NodeConfig, Identity) {
        let mut nodes = self.cluster.nodes.iter();
        nodes.find(|(config, _)| config.node.0 == number).expect("the node is in the plan")
    }

    /// Issues a client identity for the cluster.
    pub fn identity(&self, principal: &str) -> Identity {
        let principal = PrincipalId::new(principal).expect("a valid principal");
        let ca = &self.cluster.ca;
        ca.issue_to(&principal, validity(), &mut rand::rng()).expect("a certificate")
    }

    /// Starts a node from its data directory.
    pub fn start(&self, number: u64, observer: Option<Arc<dyn Observer>>) -> RunningNode {
        self.start_with(number, observer, |_| {})
    }

    /// Starts a node with modified settings.
    pub fn start_with(
        &self,
        number: u64,
        observer: Option<Arc<dyn Observer>>,
        change: impl FnOnce(&mut node::config::NodeConfig),
    ) -> RunningNode {
        let runtime = runtime(&format!("node-{number}"));
        let (config, identity) = self.config(number);
        let mut config = config.clone();
        change(&mut config);
        let disk = self.data_dir(number);

        let begin = Instant::now();
        let log = FileLog::<Tokio>::open(&disk, LogSettings::default()).expect("a log");
        let last_stamp = runtime.block_on(last_timestamp(log.clone()));
        let log_took = begin.elapsed();

        let begin = Instant::now();
        let index = SortedIndex::open(disk.clone()).expect("an index");
        let records = RecordStore::open(Arc::new(disk.clone()), Box::new(index)).expect("records");
        let records_took = begin.elapsed();

        let islands = Arc::new(FileIslandDirs::of(disk.root()));
        let clock: Arc<dyn WallClock> = Arc::new(SystemClock);
        let listener = runtime.block_on(TcpAcceptor::bind(&config.listen)).expect("a free port");
        let deps = Deps {
            max_feature_level: acd::limits::CLUSTER_VERSION_MAX,
            config,
            disk_identity: DiskIdentity::open(&disk).expect("a marker"),
            members: self.cluster.bootstrap.raft_members(),
            bootstrap: Some(self.cluster.bootstrap.clone()),
            credentials: Credentials::new(identity.clone(), clock.clone()).expect("an identity"),
            secret_store: Arc::new(FileSecretStore::new(disk.root())),
            log: log.clone(),
            last_timestamp: last_stamp,
            disk: Arc::new(disk),
            records,
            wall_clock: clock,
            connector: Arc::new(TcpConnector),
            listener: Box::new(listener),
            checkpoint_interval: CHECKPOINT_INTERVAL,
            local_acceptor: None,
            islands: Some(islands),
            observer,
        };
        let begin = Instant::now();
        let node = runtime.block_on(Node::<Tokio>::start(deps)).expect("a node starts");
        let startup_times =
            StartupTimes { log: log_took, records: records_took, node: begin.elapsed() };
        RunningNode { node, log, startup_times, runtime }
    }
}

/// Returns the log's last timestamp, from which log time continues.
async fn last_timestamp(mut log: FileLog<Tokio>) -> LogTime {
    let state = log.get_log_state().await.expect("the log is open");
    let end = state.last_log_id.map_or(0, |last| last.index + 1);
    // A short tail is enough: apart from a blank entry at the start of its term, the leader writes
    // only commands.
    let entries = log
        .try_get_log_entries(end.saturating_sub(16)..end)
        .await
        .expect("the block is terminated");
    let stamp = entries.into_iter().rev().find_map(|entry| match entry.payload {
        Payload::Normal(bytes) => Some(acd::codec::decode_entry(bytes.0).ok()?.stamp),
        _ => None,
    });
    stamp.unwrap_or_default()
}

impl RunningNode {
    /// Waits until this node accepts commands and either applies or forwards them.
    pub async fn wait_bootstrapped(&self, nodes: usize) {
        let bootstrapped = || {
            let view = self.node.state().view();
            view.centre().cluster().is_some() && view.centre().nodes().count() >= nodes
        };
        while !bootstrapped() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Takes a snapshot and waits until it is written and the log is purged.
    pub async fn snapshot(&self) {
        let mut metrics = self.node.raft().metrics();
        let before = metrics.borrow_watched().snapshot;
        self.node.raft().trigger().snapshot().await.expect("Raft is running");
        while metrics.borrow_watched().snapshot == before {
            metrics.changed().await.expect("Raft is running");
        }
    }

    /// Stops the node and all of its threads.
    pub fn stop(self) {
        let Self { node, log, runtime, .. } = self;
        runtime.block_on(node.stop());
        drop((node, log));
        runtime.shutdown_timeout(Duration::from_secs(10));
    }
}

pub fn leader(nodes: &[RunningNode]) -> &RunningNode {
    loop {
        if let Some(leader) = nodes.iter().find(|node| node.node.raft().as_leader().is_ok()) {
            return leader;
        }
        std::thread::sleep(Duration::from_millis(5));
    }
}
