//! Runs a node on a real machine, providing its directory, sockets, tokio runtime and disk
//! maintenance tasks.
//!
//! ```text
//! NodeSetup (node.toml, identity, bootstrap) → open data directory → Node::start → upkeep → stop
//! ```
//!
//! Simulations assemble a [`Node`] themselves; everything that needs a real machine lives here.

mod backups;
mod error;
mod identity_files;
mod islands;
mod log_erasure;
mod number_metadata;
mod old_index;
mod open;
mod recovery_leftovers;
mod secret_store;
mod upkeep;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use acd::limits::CLUSTER_VERSION_MAX;
use openraft_rt::AsyncRuntime;
use tokio::task::JoinHandle;

pub use self::error::DaemonError;
pub use self::islands::FileIslandDirs;
use self::open::OpenedDataDir;
pub use self::secret_store::FileSecretStore;
use storage::disk_identity::MARKER;
use storage::{DiskIdentity, FileLog, StorageError};

use crate::assemble::Deps;
use crate::config::{MetricsSettings, NodeConfig};
use crate::environment::{
    Connector, RealDisk, SystemClock, TcpAcceptor, TcpConnector, TcpConnectorFrom, WallClock,
};
use crate::identity::Credentials;
use crate::metric_types::Counter;
use crate::metrics::{DaemonInfo, Endpoint, MetricSources, ResilienceGauge};
use crate::node::Node;
use crate::runtime::TokioRuntime;
use crate::setup::NodeSetup;
use crate::ssh_login::LoginSocket;

const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(30);

pub struct Daemon {
    node: Node<TokioRuntime>,
    log: FileLog<TokioRuntime>,
    metrics: Option<Endpoint>,
    background_tasks: Vec<JoinHandle<()>>,
    scheduler: Arc<backups::Scheduler>,
}

/// The final state of a stopped node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FinalState {
    /// The last applied log index.
    pub applied: u64,
    pub state_hash: u128,
    /// The id of the leader when the node stopped, which may be the node itself.
    pub leader: Option<u64>,
}

/// Creates the data directory of a newly joined node. Does nothing if the directory already has
/// this disk identity.
///
/// # Errors
///
/// Fails if the directory cannot be created or has another identity. The call may be retried.
pub async fn create_data_dir(
    config: &NodeConfig,
    marker: &DiskIdentity,
) -> Result<(), DaemonError> {
    let disk = RealDisk::new(&config.data);
    match DiskIdentity::open(&disk) {
        Err(StorageError::NoMarker { .. }) => open::create(&disk, marker).await.map(drop),
        Ok(on_disk) if on_disk == *marker => Ok(()),
        Ok(_) => {
            let what =
                "the data belongs to another node, or to a different disk of this node".to_owned();
            Err(StorageError::ForeignMarker { file: MARKER.into(), what }.into())
        }
        Err(error) => Err(error.into()),
    }
}

impl Daemon {
    /// Opens the data directory and starts the node on `listener`.
    ///
    /// The metrics port is bound first, so that a conflict is detected before anything is opened.
    ///
    /// # Errors
    ///
    /// Returns the reason why the node cannot start, with a remedy.
    pub async fn start(setup: NodeSetup, listener: TcpAcceptor) -> Result<Self, DaemonError> {
        Self::start_at_feature_level(setup, listener, CLUSTER_VERSION_MAX).await
    }

    /// Starts a node that supports feature levels only up to `max_feature_level`. Used to test
    /// upgrades.
    ///
    /// # Errors
    ///
    /// See [`Daemon::start`].
    pub async fn start_at_feature_level(
        setup: NodeSetup,
        listener: TcpAcceptor,
        max_feature_level: u32,
    ) -> Result<Self, DaemonError> {
        let endpoint = match &setup.config.metrics {
            None => None,
            Some(MetricsSettings { listen }) => {
                let bound = Endpoint::bind(listen).await;
                let refused = |error| DaemonError::Metrics { listen: listen.clone(), error };
                Some(bound.map_err(refused)?)
            }
        };
        let OpenedDataDir { disk, disk_identity, log, records, last_timestamp, members } =
            open::open(&setup).await?;
        let NodeSetup { folder: dir, config, identity, bootstrap, .. } = setup;
        let secret_store = Arc::new(FileSecretStore::new(&dir));
        let clock = Arc::new(SystemClock);
        let p256 = secret_store.load_p256(&identity);
        let credentials = Credentials::new(identity, clock.clone())?.with_p256(p256)?;
        let info = DaemonInfo {
            cluster: credentials.current().identity.cluster().to_string(),
            node: config.node.0.to_string(),
            site: config.site.to_string(),
            data: config.data.clone(),
            credentials: credentials.clone(),
            started_ms: clock.now_ms(),
        };
        let connector: Arc<dyn Connector> = match config.source {
            None => Arc::new(TcpConnector),
            Some(source) => Arc::new(TcpConnectorFrom { source }),
        };
        let (data, timing) = (config.data.clone(), config.timing);
        let backups_dir = config.backups_path();
        let islands = Arc::new(FileIslandDirs::of(&data));
        let to_close = bootstrap.as_ref().map(|bootstrap| (dir.clone(), bootstrap.members.len()));
        let listen = listener.address().ok();
        let node = Node::start(Deps {
            config,
            disk_identity,
            members,
            bootstrap,
            credentials: credentials.clone(),
            secret_store: secret_store.clone(),
            log: log.clone(),
            last_timestamp,
            disk: Arc::new(disk),
            records,
            wall_clock: clock,
            connector,
            listener: Box::new(listener),
            local_acceptor: Some(Box::new(LoginSocket::new(&dir))),
            islands: Some(islands),
            checkpoint_interval: CHECKPOINT_INTERVAL,
            max_feature_level,
            observer: None,
        })
        .await?;
        let leader_changes = Arc::new(Counter::default());
        let scheduler = Arc::new(backups::Scheduler::new(
            node.clone(),
            secret_store,
            data.clone(),
            backups_dir,
        ));
        let mut background_tasks = vec![
            TokioRuntime::spawn(backups::run(scheduler.clone())),
            TokioRuntime::spawn(identity_files::maintain(node.clone(), dir, listen)),
            TokioRuntime::spawn(upkeep::log_leader_changes(node.clone(), leader_changes.clone())),
            TokioRuntime::spawn(upkeep::save_durable_position(node.clone(), log.clone())),
            TokioRuntime::spawn(log_erasure::purge_after_erasures(node.clone(), log.clone())),
            TokioRuntime::spawn(number_metadata::preload(node.clone())),
            TokioRuntime::spawn(upkeep::log_process_stalls()),
            TokioRuntime::spawn(upkeep::warn_if_unreachable(node.clone())),
            TokioRuntime::spawn(recovery_leftovers::remove_when_due(&node, data.clone())),
            TokioRuntime::spawn(old_index::remove_when_obsolete(node.clone(), data)),
        ];
        if let Some((dir, founders)) = to_close {
            background_tasks.push(TokioRuntime::spawn(upkeep::finish_bootstrap(
                node.clone(),
                dir,
                founders,
            )));
        }
        if let Some(endpoint) = &endpoint {
            tracing::info!(address = %endpoint.address(), "serving metrics without TLS");
            let (node, log, resilience) = (node.clone(), log.clone(), ResilienceGauge::default());
            let refresh = resilience.clone().refresh(node.clone(), timing);
            background_tasks.push(TokioRuntime::spawn(refresh));
            MetricSources { node, log, leader_changes, resilience, info }.publish(endpoint);
        }
        Ok(Self { node, log, metrics: endpoint, background_tasks, scheduler })
    }

    /// Returns the bound metrics address, including the assigned port if port 0 was configured.
    pub fn metrics_address(&self) -> Option<SocketAddr> {
        self.metrics.as_ref().map(Endpoint::address)
    }

    pub fn node(&self) -> &Node<TokioRuntime> {
        &self.node
    }

    /// Stops the node, saves the durable position of its log, and returns its final state.
    pub async fn stop(self) -> FinalState {
        let leader = self.node.raft().current_leader().await;
        self.node.stop().await;
        drop(self.metrics);
        for task in self.background_tasks {
            task.abort();
        }
        upkeep::store_durable_position(&self.log).await;
        if self.node.peer_probes().is_reported_removed() {
            backups::on_removed(self.scheduler).await;
        }
        let view = self.node.state().view();
        let applied = view.applied().map_or(0, |id| id.index);
        FinalState { applied, state_hash: view.centre().state_hash(), leader }
    }
}
