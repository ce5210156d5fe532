//! Errors that prevent a node from starting on this machine.

use std::io;

use crate::StartError;
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::recovery::RecoveryError;
use crate::replica::Halt;
use crate::storage::StorageError;
use language::tr;

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum DaemonError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// Neither the log nor a bootstrap configuration lists any members.
    Alone {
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
            StartError::Halted(Halt::VersionUnknown { version, known }) => {
                Self::Storage(StorageError::RulesUnknown { version, known })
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
            Self::Alone { folder } => Explanation::new(
                "E-NO-MEMBERS",
                "the node knows no cluster to be a member of",
                tr!("node-no-members-cause", file = folder),
                "put founding.toml back as `quorumcall-node found` wrote it, if this cluster has \
                 never run; otherwise let the node join anew with an empty data folder",
            ),
            Self::Metrics { listen, error } => {
                let what = tr!("node-metrics-bind-failed", listen);
                match error.kind() {
                    io::ErrorKind::AddrInUse => Explanation::new(
                        "E-METRICS-IN-USE",
                        what,
                        error.to_string(),
                        "stop the program that has it (`ss -ltnp` shows which), or change `listen` \
                         under [metrics] in node.toml",
                    ),
                    _ => Explanation::new(
                        "E-METRICS-LISTEN",
                        what,
                        error.to_string(),
                        "set `listen` under [metrics] in node.toml to an address of this machine \
                         and a port of 1024 or more, or take [metrics] out",
                    ),
                }
            }
            Self::Halted { why } => Explanation::new(
                "E-NODE-ENDED",
                "the node cannot continue",
                why.clone(),
                "do what it says above",
            ),
            Self::Raft { why } => Explanation::new(
                "E-RAFT-START",
                "Raft does not start",
                why.clone(),
                "start the node again; if it stays so, keep a copy of the data folder and report \
                 it",
            ),
        }
    }
}
