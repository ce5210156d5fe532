//! Recovery errors.

use std::io;
use std::path::PathBuf;

use i18n::tr;
use storage::StorageError;

use super::report::{Finding, LogPosition};
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;

/// An error that prevents a cluster from being recovered.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum RecoveryError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// A directory or file is inaccessible.
    Dir {
        path: PathBuf,
        error: io::Error,
    },
    /// An earlier recovery of this directory is unfinished.
    Unfinished {
        folder: PathBuf,
    },
    /// The node's data is too unreliable to recover the cluster from.
    UnreliableData {
        folder: String,
        finding: Box<Finding>,
    },
    /// The directory lacks data that recovery needs.
    MissingData {
        what: String,
    },
    /// A command-line argument, or the data on disk, does not match the cluster being recovered.
    Inconsistent {
        what: String,
    },
    /// Another surviving node has a more recent log.
    Behind {
        own: Option<LogPosition>,
        node: u64,
        other: LogPosition,
    },
    /// The survivors form a quorum, so no recovery is needed.
    HasQuorum {
        nodes: Vec<u64>,
        voters: usize,
    },
    /// The data directory report from another surviving node is malformed.
    MalformedReport {
        path: PathBuf,
        what: String,
    },
}

impl RecoveryError {
    /// Returns whether the cause is a resource that may become available later.
    pub fn is_unavailable(&self) -> bool {
        matches!(
            self,
            Self::Storage(StorageError::Io { .. } | StorageError::LogInUse { .. })
                | Self::Dir { .. }
                | Self::Identity(IdentityError::File { .. })
        )
    }
}

impl Explain for RecoveryError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Storage(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::Dir { path, error } => Explanation::new(
                "E-RECOVER-FOLDER",
                tr!("file-unusable", file = path.display()),
                error.to_string(),
                "check the disk, its free space and the directory's owner; then run the same \
                 command to resume",
            ),
            Self::Unfinished { folder: dir } => Explanation::new(
                "E-RECOVER-UNFINISHED",
                "the node cannot start from this data directory",
                tr!("recover-unfinished-cause", file = dir.display()),
                "run the same `quorumcall-node recover … --yes` command to complete it",
            ),
            Self::UnreliableData { folder: dir, finding } => Explanation::new(
                "E-RECOVER-DOUBTFUL",
                tr!("recover-directory-damaged", file = dir),
                format!("{} ({}): {}", finding.part, finding.code, finding.why),
                "recover from another surviving node's data directory, or restore a backup",
            ),
            Self::MissingData { what } => Explanation::new(
                "E-RECOVER-NOTHING",
                "no data to recover the cluster from",
                what.clone(),
                "specify the data directory of a cluster member, or restore a backup",
            ),
            Self::Inconsistent { what } => Explanation::new(
                "E-RECOVER-UNSUITABLE",
                "cannot recover the cluster",
                what.clone(),
                "fix the problem and try again: nothing was changed",
            ),
            Self::Behind { own, node, other } => Explanation::new(
                "E-RECOVER-BEHIND",
                "another surviving node has a more recent log",
                tr!(
                    "recover-behind-cause",
                    node,
                    what = other,
                    own = own.map_or(tr!("value-nothing").to_owned(), |own| own.to_string())
                ),
                tr!("recover-behind-remedy", node),
            ),
            Self::HasQuorum { nodes, voters } => Explanation::new(
                "E-RECOVER-QUORUM",
                "the surviving nodes still form a quorum",
                tr!("recover-has-quorum-cause", text = format!("{nodes:?}"), voters),
                "start them: they will elect a leader without data loss",
            ),
            Self::MalformedReport { path, what } => Explanation::new(
                "E-RECOVER-SURVIVOR",
                tr!("recover-report-invalid", file = path.display()),
                what.clone(),
                "specify a node's data directory, or its `quorumcall-node check -o json` output",
            ),
        }
    }
}
