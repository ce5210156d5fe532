//! Recovery errors.

use std::io;
use std::path::PathBuf;

use super::report::{Finding, LogPosition};
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::storage::StorageError;
use language::tr;

/// An error that prevents a cluster from being recovered.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum RecoveryError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// A directory or file is inaccessible.
    Folder {
        path: PathBuf,
        error: io::Error,
    },
    /// An earlier recovery of this directory is unfinished.
    Unfinished {
        folder: PathBuf,
    },
    /// The data is unreliable.
    UnreliableData {
        folder: String,
        finding: Box<Finding>,
    },
    /// The directory lacks data that recovery needs.
    Nothing {
        what: String,
    },
    /// An argument or the data found is inconsistent with the cluster.
    Inconsistent {
        what: String,
    },
    /// Another survivor has a more recent log.
    Behind {
        own: Option<LogPosition>,
        node: u64,
        other: LogPosition,
    },
    /// The survivors form a quorum, so no recovery is needed.
    Quorum {
        nodes: Vec<u64>,
        voters: usize,
    },
    /// Another survivor's report is malformed.
    Survivor {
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
                | Self::Folder { .. }
                | Self::Identity(IdentityError::File { .. })
        )
    }
}

impl Explain for RecoveryError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Storage(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::Folder { path, error } => Explanation::new(
                "E-RECOVER-FOLDER",
                tr!("file-unusable", file = path.display()),
                error.to_string(),
                "look at the disk, its free space and the owner of the folder; run the same command \
                 again: it goes on where it was",
            ),
            Self::Unfinished { folder } => Explanation::new(
                "E-RECOVER-UNFINISHED",
                "the node does not start on this folder",
                tr!("recover-unfinished-cause", file = folder.display()),
                "run the same `quorumcall-node recover … --yes` again: it finishes what was begun",
            ),
            Self::UnreliableData { folder, finding } => Explanation::new(
                "E-RECOVER-DOUBTFUL",
                tr!("recover-directory-damaged", file = folder),
                format!("{} ({}): {}", finding.part, finding.code, finding.why),
                "recover from another survivor's folder, or restore a backup",
            ),
            Self::Nothing { what } => Explanation::new(
                "E-RECOVER-NOTHING",
                "there is nothing to recover the cluster from",
                what.clone(),
                "name the folder of a node that was a member; or restore a backup",
            ),
            Self::Inconsistent { what } => Explanation::new(
                "E-RECOVER-UNSUITABLE",
                "the cluster does not start again",
                what.clone(),
                "correct that, and try again: nothing was changed",
            ),
            Self::Behind { own, node, other } => Explanation::new(
                "E-RECOVER-BEHIND",
                "another survivor has more",
                tr!(
                    "recover-behind-cause",
                    node,
                    what = other,
                    own = own.map_or(tr!("value-nothing").to_owned(), |own| own.to_string())
                ),
                tr!("recover-behind-remedy", node),
            ),
            Self::Quorum { nodes, voters } => Explanation::new(
                "E-RECOVER-QUORUM",
                "those who are left can decide",
                tr!("recover-has-quorum-cause", text = format!("{nodes:?}"), voters),
                "start them: they elect a leader, and nothing is lost",
            ),
            Self::Survivor { path, what } => Explanation::new(
                "E-RECOVER-SURVIVOR",
                tr!("recover-report-invalid", file = path.display()),
                what.clone(),
                "name a node's folder, or what `quorumcall-node check -o json` printed for one",
            ),
        }
    }
}
