//! Node configuration (`node.toml`).
//!
//! ```toml
//! node = 1                           # node id; never changed or reused
//! site = "kyiv"
//! listen = "0.0.0.0:7400"            # bind address
//! address = "kyiv-1.example:7400"    # advertised address
//! # source = "10.1.0.1"              # source address of outbound connections; by default
//!                                    # chosen by the system
//! data = "."                         # data directory, relative to this file
//! # recordings_dir = "recordings"    # makes this node a holder of call recordings
//! # default_holder = false           # the cluster never chooses this node to hold recordings
//! # backups_dir = "/mnt/backups"     # default: `backups` in the data directory
//! profile = "metro"                  # or "city" or "wan"; or use [timing]
//! # threads = 2                      # default: 1
//!
//! # [timing]                         # instead of a profile
//! # rtt_ms = 20                      # maximum expected round trip between nodes
//! # heartbeat_ms = 60                # at least twice the round trip
//! # election_ms = [300, 450]         # the minimum is at least three heartbeats
//!
//! # [log]
//! # snapshot_after_bytes = 67108864
//! # kept_entries = 8192
//!
//! # [events]                         # event retention, for watches and the timeline
//! # keep_hours = 72
//! # keep_bytes = 4294967296          # 0 disables on-disk events
//!
//! # [limits]                         # see Limits
//!
//! # [metrics]                        # metrics are disabled if omitted
//! # listen = "127.0.0.1:9464"        # plain HTTP, so use a private address
//! ```
//!
//! Unknown keys are errors, since a misspelt setting would otherwise silently keep its default.
//! Environment variables such as `QUORUMCALL_NODE__METRICS__LISTEN` override the file.

mod limits;
mod parse;
mod threads;
mod timing;
mod write;

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use acd::ids::{NodeId, SiteId};
use i18n::tr;
pub use limits::{EventSettings, Limits, LogSettings};
use openraft::SnapshotPolicy;
pub(crate) use parse::{ConfigSource, read_file};
pub use proto::address::{is_address, is_unspecified};
use settings::Overlay;
pub use threads::threads;
pub use timing::{Profile, SiteDelays, Timing, TimingError};

use crate::explain::{Explain, Explanation};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeConfig {
    pub node: NodeId,
    pub site: SiteId,
    /// The bind address, as `host:port`.
    pub listen: String,
    /// The address advertised to other nodes and clients, as `host:port`.
    pub address: String,
    /// The source address of connections to other nodes, or `None` to let the system choose.
    pub source: Option<IpAddr>,
    pub data: PathBuf,
    /// The directory for call recordings, which makes this node a holder.
    pub recordings_dir: Option<PathBuf>,
    /// Whether the cluster may choose this node to hold recordings in its data directory.
    pub default_holder: bool,
    /// The directory for automatic backups, or `None` for the [default](Self::backups_path).
    pub backups_dir: Option<PathBuf>,
    pub timing: Timing,
    /// Number of threads for connections, Raft and the state machine, or `None` for the default.
    pub threads: Option<usize>,
    pub log: LogSettings,
    pub events: EventSettings,
    pub limits: Limits,
    /// The settings of the metrics endpoint, or `None` if metrics are disabled.
    pub metrics: Option<MetricsSettings>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsSettings {
    /// The scrape address, as `host:port`. The endpoint has no TLS or authentication.
    pub listen: String,
}

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum ConfigError {
    File {
        path: PathBuf,
        error: std::io::Error,
    },
    /// The file is not valid TOML, or has a missing or unknown key.
    Syntax {
        path: PathBuf,
        /// The 1-based number of the line with the error, if known.
        line: Option<usize>,
        what: String,
    },
    /// An environment variable names an unknown key, or has a value of the wrong type.
    Variable {
        name: String,
        what: String,
    },
    Value {
        /// The file, or the environment variables, that set the value.
        path: PathBuf,
        /// The 1-based number of the line with the error, if known.
        line: Option<usize>,
        key: &'static str,
        what: String,
        remedy: String,
    },
}

impl Explain for ConfigError {
    fn explain(&self) -> Explanation {
        match self {
            Self::File { path, error } if error.kind() == std::io::ErrorKind::InvalidData => {
                Explanation::new(
                    "E-CONFIG-FILE",
                    tr!("file-read-failed", file = path.display()),
                    error.to_string(),
                    "save the file as UTF-8",
                )
            }
            Self::File { path, error } => Explanation::new(
                "E-CONFIG-FILE",
                tr!("file-read-failed", file = path.display()),
                error.to_string(),
                "check the file's path and ownership; a node directory is created by \
                 `quorumcall-node init`, `join` or `bootstrap`",
            ),
            Self::Syntax { path, line, what: why } => {
                let file = path.display();
                let what = match line {
                    Some(line) => tr!("config-parse-error-line", file, line),
                    None => tr!("config-parse-error", file),
                };
                let remedy = "correct the line; see docs/node-toml.md for the valid keys";
                Explanation::new("E-CONFIG-SYNTAX", what, why.clone(), remedy)
            }
            Self::Variable { name, what: why } => Explanation::new(
                "E-CONFIG-SYNTAX",
                tr!("config-parse-error", file = name),
                why.clone(),
                tr!("config-variable-remedy"),
            ),
            Self::Value { path, line, key, what: why, remedy } => {
                let file = path.display();
                let what = match line {
                    Some(line) => tr!("config-invalid-value-line", file, line, key),
                    None => tr!("config-invalid-value", file, key),
                };
                Explanation::new("E-CONFIG-VALUE", what, why.clone(), remedy.clone())
            }
        }
    }
}

impl NodeConfig {
    /// Creates a default configuration with the timing of `profile` that listens on its advertised
    /// address.
    pub fn new(node: NodeId, site: SiteId, address: &str, data: PathBuf, profile: Profile) -> Self {
        Self {
            node,
            site,
            listen: address.to_owned(),
            address: address.to_owned(),
            source: None,
            data,
            recordings_dir: None,
            default_holder: true,
            backups_dir: None,
            timing: profile.timing(),
            threads: None,
            log: LogSettings::default(),
            events: EventSettings::default(),
            limits: Limits::default(),
            metrics: None,
        }
    }

    /// Returns the directory for automatic backups.
    pub fn backups_path(&self) -> PathBuf {
        self.backups_dir.clone().unwrap_or_else(|| self.data.join(crate::dir::BACKUPS))
    }

    /// Loads `node.toml`, and applies the `QUORUMCALL_NODE__*` environment variables.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        parse::parse(&read_file(path)?, path, Self::overlay())
    }

    /// Checks the names and types of the environment's overrides before `node.toml` exists at
    /// `path`. Values are checked later, because their ranges depend on the cluster's profile.
    pub fn check_overrides(path: &Path) -> Result<(), ConfigError> {
        let placeholder =
            "node=1\nsite='a'\nlisten='localhost:7400'\naddress='localhost:7400'\ndata='.'";
        match parse::parse(placeholder, path, Self::overlay()) {
            Err(error @ ConfigError::Variable { .. }) => Err(error),
            _ => Ok(()),
        }
    }

    fn overlay() -> Overlay {
        Overlay::from_env("QUORUMCALL_NODE")
    }

    /// Parses `node.toml`, ignoring the environment. `path` appears in errors and resolves `data`.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        parse::parse(text, path, Overlay::default())
    }

    /// Serialises the configuration as `node.toml`, omitting defaults.
    pub fn to_toml(&self) -> String {
        write::to_toml(self)
    }

    /// Returns the Raft configuration. `cluster` is used only in log messages.
    pub fn to_raft_config(&self, cluster: &str) -> openraft::Config {
        let Timing { heartbeat_ms, election_ms: (shortest, longest), .. } = self.timing;
        openraft::Config {
            cluster_name: cluster.to_owned(),
            heartbeat_interval: heartbeat_ms,
            election_timeout_min: shortest,
            election_timeout_max: longest,
            // `leader::pulse` triggers the heartbeats.
            enable_tick: false,
            // `RollbackTracker` enables elections: after a disk rollback, the node may have
            // forgotten its votes.
            enable_elect: false,
            // The default grows to a second, which delays a returning member.
            backoff: Some("50ms 100ms ...200ms".to_owned()),
            // A rejoining node must not disrupt a healthy leader by raising the term.
            enable_pre_vote: Some(true),
            // A leader that can send but not receive is replaced after the lease and one election.
            // This is the lowest value that openraft accepts.
            quorum_loss_probe_interval: Some(2 * longest),
            // A restarted leader must not campaign before the disk rollback and clock checks.
            enable_leader_restore: Some(false),
            // Resend the entries that a follower lost in a disk rollback. Otherwise the leader
            // would assume forever that the follower still has them.
            allow_log_reversion: Some(true),
            // Snapshots are triggered by bytes rather than entries, since an entry holds between
            // one and a thousand commands.
            snapshot_policy: SnapshotPolicy::Never,
            // 54 MB for 100,000 contacts: 43 s at 10 Mbit/s, 4 min at 2.
            install_snapshot_timeout: SNAPSHOT_TIMEOUT_MS,
            max_in_snapshot_log_to_keep: self.log.kept_entries,
            // Purging scans the log's files, so it is not worthwhile for a few entries.
            purge_batch_size: (self.log.kept_entries / 32).max(1),
            // The log store limits reads by bytes; this limit must not be reached first.
            max_payload_entries: 4_096,
            ..openraft::Config::default()
        }
    }
}

/// Timeout for sending a snapshot and its preceding records to a peer, in milliseconds. Data
/// already received is not resent.
pub const SNAPSHOT_TIMEOUT_MS: u64 = 600_000;
