//! Errors that prevent a node from starting on this machine.

use std::io;

use i18n::tr;
use storage::StorageError;

use crate::assemble::StartError;
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::recovery::RecoveryError;
use crate::replica::HaltReason;

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum DaemonError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// Neither the log nor a bootstrap configuration lists any members.
    NoMembers {
        folder: String,
    },
    /// The metrics address cannot be bound.
    Metrics {
        listen: String,
        error: io::Error,
    },
    /// Applying the log halted the node.
    Halted {
        why: String,
    },
    /// A recovery of the data directory was started but not completed.
    Recovery(#[from] RecoveryError),
    Raft {
        why: String,
    },
}

impl From<StartError> for DaemonError {
    fn from(error: StartError) -> Self {
        match error {
            StartError::Storage(error) => Self::Storage(error),
            StartError::Halted(HaltReason::VersionUnknown { version, known }) => {
                Self::Storage(StorageError::UnknownFeatureLevel { version, known })
            }
            StartError::Halted(halt) => Self::Halted { why: halt.to_string() },
            other => Self::Raft { why: other.to_string() },
        }
    }
}

impl Explain for DaemonError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Storage(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::Recovery(error) => error.explain(),
            Self::NoMembers { folder: dir } => Explanation::new(
                "E-NO-MEMBERS",
                "the node has no cluster membership",
                tr!("node-no-members-cause", file = dir),
                "if this cluster has never run, restore founding.toml as written by \
                 `quorumcall-node bootstrap`; otherwise empty the data directory except for \
                 `island`, `backups` and `recording-store`, and rejoin the node",
            ),
            Self::Metrics { listen, error } => {
                let what = tr!("node-metrics-bind-failed", listen);
                match error.kind() {
                    io::ErrorKind::AddrInUse => Explanation::new(
                        "E-METRICS-IN-USE",
                        what,
                        error.to_string(),
                        "stop the process that is using the port (find it with `ss -ltnp`), or \
                         change `listen` under [metrics] in node.toml",
                    ),
                    _ => Explanation::new(
                        "E-METRICS-LISTEN",
                        what,
                        error.to_string(),
                        "set `listen` under [metrics] in node.toml to a local address with a \
                         port of 1024 or higher, or remove [metrics]",
                    ),
                }
            }
            Self::Halted { why } => Explanation::new(
                "E-NODE-ENDED",
                "the node cannot continue",
                why.clone(),
                "follow the instructions above",
            ),
            Self::Raft { why } => Explanation::new(
                "E-RAFT-START",
                "Raft failed to start",
                why.clone(),
                "restart the node; if the error persists, keep a copy of the data directory and \
                 report the problem",
            ),
        }
    }
}
