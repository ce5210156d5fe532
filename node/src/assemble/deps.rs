//! A node's external dependencies and startup errors.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::time::LogTime;
use storage::records::RecordStore;
use storage::{DiskIdentity, StorageError};

use crate::bootstrap::BootstrapConfig;
use crate::config::NodeConfig;
use crate::environment::{Connector, Disk, Listener, WallClock};
use crate::identity::{Credentials, SecretStore};
use crate::raft::{Member, NodeId};
use crate::replica::{HaltReason, Observer};
use crate::ssh_login::LocalAcceptor;

/// The external dependencies of a node.
pub struct Deps<L> {
    pub config: NodeConfig,
    pub disk_identity: DiskIdentity,
    /// The members known before a leader is contacted, including this node. With an empty log and
    /// `bootstrap` set, these form the initial membership.
    pub members: BTreeMap<NodeId, Member>,
    /// The cluster to bootstrap. Set only on the initial members.
    pub bootstrap: Option<BootstrapConfig>,
    pub credentials: Credentials,
    pub secret_store: Arc<dyn SecretStore>,
    pub log: L,
    /// The last timestamp in the log, from which log time resumes. 0 if the log is empty.
    pub last_timestamp: LogTime,
    pub disk: Arc<dyn Disk>,
    pub records: RecordStore,
    pub wall_clock: Arc<dyn WallClock>,
    /// Connects to other nodes.
    pub connector: Arc<dyn Connector>,
    pub listener: Box<dyn Listener>,
    /// Accepts local logins, if enabled.
    pub local_acceptor: Option<Box<dyn LocalAcceptor>>,
    /// Storage for this site's islands. `None` if island mode is unavailable, as on an island node
    /// itself.
    pub islands: Option<Arc<dyn IslandDirs<L>>>,
    pub checkpoint_interval: Duration,
    /// The highest supported feature level: [`acd::limits::CLUSTER_VERSION_MAX`], or a lower level
    /// in tests.
    pub max_feature_level: u32,
    /// Instrumentation hook for tests.
    pub observer: Option<Arc<dyn Observer>>,
}

/// Manages island directories, each laid out like a node's data directory. All methods block.
pub trait IslandDirs<L>: Send + Sync + 'static {
    /// Returns the epochs of the islands that have a directory.
    fn epochs(&self) -> Result<Vec<u64>, StorageError>;

    /// Creates an empty staging directory, deleting any leftover one.
    fn create_staging(&self) -> Result<IslandDir<L>, StorageError>;

    /// Durably renames the staging directory to the directory of the island with this `epoch`. All
    /// files in it must be closed.
    fn commit_staging(&self, epoch: u64) -> Result<(), StorageError>;

    /// Opens an island's directory.
    fn open(&self, epoch: u64) -> Result<IslandDir<L>, StorageError>;

    /// Deletes an island's directory.
    fn delete(&self, epoch: u64) -> Result<(), StorageError>;
}

/// An open island directory.
pub struct IslandDir<L> {
    pub disk: Arc<dyn Disk>,
    pub log: L,
    pub records: RecordStore,
    /// Instrumentation hook for tests.
    pub observer: Option<Arc<dyn Observer>>,
}

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Storage(#[from] StorageError),
    /// The Raft configuration is inconsistent.
    #[error("invalid Raft settings: {0}")]
    Config(#[from] openraft::ConfigError),
    #[error("Raft failed to start: {0}")]
    Raft(String),
    /// Applying the log halted this node.
    #[error(transparent)]
    Halted(HaltReason),
    /// The node id does not form a valid principal.
    #[error(transparent)]
    Principal(#[from] acd::rejection::Rejection),
}
