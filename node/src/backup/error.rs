//! Backup and restore errors.

use std::io;
use std::path::PathBuf;

use language::tr;
use proto::backup::BadBackup;

use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::recovery::RecoveryError;
use crate::storage::StorageError;

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum BackupError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// Starting the cluster's new epoch failed.
    Recovery(#[from] RecoveryError),
    /// A file or directory is inaccessible.
    File {
        path: PathBuf,
        error: io::Error,
    },
    /// The file is not a backup, or is damaged.
    Bad {
        path: PathBuf,
        what: String,
    },
    /// The file is not a list of erased customers.
    List {
        path: PathBuf,
        what: String,
    },
    /// The target directory is not empty.
    NotEmpty {
        path: PathBuf,
    },
    /// The passphrase is too short or too long.
    Passphrase {
        what: String,
    },
    /// The CA key in the backup is sealed, and the passphrase is missing or wrong.
    Sealed {
        given: bool,
    },
    /// The whole file is encrypted, and the passphrase is missing or wrong.
    Encrypted {
        given: bool,
    },
    /// The admin chosen for the new CA is invalid.
    Admin {
        what: String,
    },
}

impl BackupError {
    /// Returns whether a retry may succeed.
    pub fn is_unavailable(&self) -> bool {
        match self {
            Self::File { .. } => true,
            Self::Storage(error) => matches!(error, StorageError::Io { .. }),
            Self::Recovery(error) => error.is_unavailable(),
            Self::Identity(error) => matches!(error, IdentityError::File { .. }),
            _ => false,
        }
    }

    pub(super) fn bad(path: &std::path::Path, what: impl Into<String>) -> Self {
        Self::Bad { path: path.to_owned(), what: what.into() }
    }
}

impl From<BadBackup> for BackupError {
    fn from(bad: BadBackup) -> Self {
        Self::Bad { path: PathBuf::new(), what: bad.to_string() }
    }
}

impl Explain for BackupError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Storage(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::Recovery(error) => error.explain(),
            Self::File { path, error } => Explanation::new(
                "E-BACKUP-FILE",
                tr!("file-unusable", file = path.display()),
                error.to_string(),
                "check the path, its owner and the room on the disk",
            ),
            Self::Bad { path, what } => Explanation::new(
                "E-BACKUP-DAMAGED",
                tr!("restore-bad-backup", file = path.display()),
                what.clone(),
                "take another copy of the backup, or an older backup; nothing was made",
            ),
            Self::List { path, what } => Explanation::new(
                "E-ERASED-LIST",
                tr!("restore-bad-erasure-list", file = path.display()),
                what.clone(),
                "name the file that `quorumcall customer erased` wrote last",
            ),
            Self::NotEmpty { path } => Explanation::new(
                "E-BACKUP-NOT-EMPTY",
                tr!("restore-not-empty", file = path.display()),
                "there is something in it, perhaps a node's only disk",
                "name a folder that is empty or not there",
            ),
            Self::Passphrase { what } => Explanation::new(
                "E-PASSPHRASE",
                "the passphrase cannot be used",
                what.clone(),
                "choose 12 to 1,024 bytes: who has the file can try as long as they like",
            ),
            Self::Sealed { given: false } => Explanation::new(
                "E-PASSPHRASE-MISSING",
                "the backup is not restored",
                "the key of the cluster's authority in it is sealed by a passphrase",
                "name a file that has it: --passphrase-file FILE; if nobody knows it, --new-authority \
                 makes a new authority, and everybody gets a new identity",
            ),
            Self::Sealed { given: true } => Explanation::new(
                "E-PASSPHRASE-WRONG",
                "the backup is not restored",
                "the passphrase is not the one the authority's key was sealed by",
                "give the right one; if nobody knows it, --new-authority makes a new authority, and \
                 everybody gets a new identity",
            ),
            Self::Encrypted { given: false } => Explanation::new(
                "E-PASSPHRASE-MISSING",
                "the backup is not restored",
                "it is encrypted by a passphrase",
                "name a file that has it: --passphrase-file FILE",
            ),
            Self::Encrypted { given: true } => Explanation::new(
                "E-PASSPHRASE-WRONG",
                "the backup is not restored",
                "it is encrypted by another passphrase, or its beginning is damaged",
                "give the right one: without it nobody can read the backup",
            ),
            Self::Admin { what } => Explanation::new(
                "E-BACKUP-ADMIN",
                "the backup is not restored",
                what.clone(),
                "name somebody with the role admin in that cluster: --admin NAME",
            ),
        }
    }
}
