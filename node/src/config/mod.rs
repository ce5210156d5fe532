//! The configuration of a node: `node.toml`.
//!
//! ```toml
//! node = 1                           # its number; never changes, never reused
//! site = "kyiv"
//! listen = "0.0.0.0:7400"            # where it waits for connections
//! address = "kyiv-1.example:7400"    # where others find it
//! # source = "10.1.0.1"              # where its connections to others come from; absent: the
//!                                    # system chooses
//! data = "."                         # its data folder; relative to this file's folder
//! profile = "metro"                  # or "city", "wan"; or a [timing] of its own
//! # threads = 2                      # absent: by the machine's cores
//!
//! # [timing]                         # instead of a profile
//! # rtt_ms = 20                      # the longest round trip between nodes it is meant for
//! # heartbeat_ms = 60                # at least twice the round trip
//! # election_ms = [300, 450]         # the shortest at least three times the heartbeat
//!
//! # [log]
//! # snapshot_after_bytes = 67108864
//! # kept_entries = 8192
//!
//! # [events]                         # what happened, for watches and the timeline
//! # keep_hours = 72
//! # keep_bytes = 4294967296          # 0: none are kept on disk
//!
//! # [limits]                         # see Limits
//!
//! # [metrics]                        # absent: no metrics are served
//! # listen = "127.0.0.1:9464"        # where they are: plain HTTP, so an address that is private
//! ```
//!
//! Unknown keys are errors, as a misspelt setting would silently have its default.

mod limits;
mod parse;
mod threads;
mod timing;
mod write;

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use acd::ids::{NodeId, SiteId};
use language::tr;
pub use limits::{EventSettings, Limits, LogSettings};
use openraft::SnapshotPolicy;
pub(crate) use parse::{Source, read_file};
pub use parse::{is_address, is_unspecified};
pub use threads::threads;
pub use timing::{Profile, SiteDelays, Timing, TimingError};

use crate::explain::{Explain, Explanation};

/// The longest address, host:port: a host name has at most 253 characters.
pub const ADDRESS_BYTES_MAX: usize = 259;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeConfig {
    pub node: NodeId,
    pub site: SiteId,
    /// The address to listen at: host:port.
    pub listen: String,
    /// The address for other nodes and clients: host:port.
    pub address: String,
    /// The local address for connections to other nodes. None: the system chooses.
    pub source: Option<IpAddr>,
    pub data: PathBuf,
    pub timing: Timing,
    /// The threads for connections, Raft and the state. None: chosen by the number of cores.
    pub threads: Option<usize>,
    pub log: LogSettings,
    pub events: EventSettings,
    pub limits: Limits,
    /// None: no metrics are served.
    pub metrics: Option<MetricsSettings>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsSettings {
    /// The address for scrapes: host:port. Everybody who can connect to it can read the metrics,
    /// without TLS.
    pub listen: String,
}

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum ConfigError {
    File {
        path: PathBuf,
        error: std::io::Error,
    },
    /// The file is not TOML, lacks a key, or has an unknown one.
    Syntax {
        path: PathBuf,
        /// The line, from 1, if known.
        line: Option<usize>,
        what: String,
    },
    Value {
        path: PathBuf,
        /// The line, from 1, if known.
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
                    tr!("{file} cannot be read", file = path.display()),
                    error.to_string(),
                    "save it as UTF-8",
                )
            }
            Self::File { path, error } => Explanation::new(
                "E-CONFIG-FILE",
                tr!("{file} cannot be read", file = path.display()),
                error.to_string(),
                "check the path and who owns the file; `quorumcall-node init`, `join` and `found` make a node's \
                 folder",
            ),
            Self::Syntax { path, line, what: why } => {
                let file = path.display();
                let what = match line {
                    Some(line) => tr!("{file}, line {line} is not understood", file, line),
                    None => tr!("{file} is not understood", file),
                };
                let remedy = "correct the line; docs/node-toml.md lists the keys";
                Explanation::new("E-CONFIG-SYNTAX", what, why.clone(), remedy)
            }
            Self::Value { path, line, key, what: why, remedy } => {
                let file = path.display();
                let what = match line {
                    Some(line) => tr!("{file}, line {line}: `{key}` is refused", file, line, key),
                    None => tr!("{file}: `{key}` is refused", file, key),
                };
                Explanation::new("E-CONFIG-VALUE", what, why.clone(), remedy.clone())
            }
        }
    }
}

impl NodeConfig {
    /// A node at a site with the timing of a profile. All other settings have their defaults, and
    /// it listens at its public address.
    pub fn new(node: NodeId, site: SiteId, address: &str, data: PathBuf, profile: Profile) -> Self {
        Self {
            node,
            site,
            listen: address.to_owned(),
            address: address.to_owned(),
            source: None,
            data,
            timing: profile.timing(),
            threads: None,
            log: LogSettings::default(),
            events: EventSettings::default(),
            limits: Limits::default(),
            metrics: None,
        }
    }

    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(&read_file(path)?, path)
    }

    /// Parses `node.toml`. `path` is for messages, and `data` is relative to its folder.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        parse::parse(text, path)
    }

    /// The text of `node.toml`, without default values.
    pub fn to_toml(&self) -> String {
        write::to_toml(self)
    }

    /// Raft's settings. `cluster` is only for its log lines.
    pub fn to_raft_config(&self, cluster: &str) -> openraft::Config {
        let Timing { heartbeat_ms, election_ms: (shortest, longest), .. } = self.timing;
        openraft::Config {
            cluster_name: cluster.to_owned(),
            heartbeat_interval: heartbeat_ms,
            election_timeout_min: shortest,
            election_timeout_max: longest,
            // A returning node must not raise the term of a healthy leader.
            enable_pre_vote: Some(true),
            // A leader that can send but not receive is replaced after the lease and one election.
            // This is the lowest value that openraft accepts.
            quorum_loss_probe_interval: Some(2 * longest),
            // A restarted leader must ask for votes like any other node. A leader sends entries
            // while it still syncs them. After a power cut, its disk may lack entries that other
            // nodes have, and in its old term it would write different ones under the same log ids.
            // The log would fork silently (`chaos-tests` shows it:
            // `a_leader_that_goes_on_in_its_old_term…`).
            enable_leader_restore: Some(false),
            // A follower whose disk went back gets what it lost again. Otherwise the leader would believe
            // for ever that the follower still has it.
            allow_log_reversion: Some(true),
            // Snapshots depend on bytes, not on entries, as an entry has between one and a thousand
            // commands.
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

/// The timeout for sending a snapshot to a peer, including the records before it. Data that has
/// arrived by then is not sent again.
pub const SNAPSHOT_TIMEOUT_MS: u64 = 600_000;
