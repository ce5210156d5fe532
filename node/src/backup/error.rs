//! Backup and restore errors.

use std::io;
use std::path::PathBuf;

use i18n::tr;
use proto::backup::BadBackup;
use storage::StorageError;

use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::recovery::RecoveryError;

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum BackupError {
    Storage(#[from] StorageError),
    Identity(#[from] IdentityError),
    /// Starting the cluster's new epoch failed.
    Recovery(#[from] RecoveryError),
    /// A file or directory cannot be read or written.
    File {
        path: PathBuf,
        error: io::Error,
    },
    /// The file is not a backup, or is damaged.
    Corrupt {
        path: PathBuf,
        what: String,
    },
    /// The file is not a list of erased customers.
    BadErasureList {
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
    /// The CA key in the backup is encrypted, and the passphrase is missing or wrong.
    Sealed {
        given: bool,
    },
    /// The whole file is encrypted, and the passphrase is missing or wrong.
    Encrypted {
        given: bool,
    },
    /// The principal chosen to receive the admin identity from the new CA is invalid.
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
        Self::Corrupt { path: path.to_owned(), what: what.into() }
    }
}

impl From<BadBackup> for BackupError {
    fn from(bad: BadBackup) -> Self {
        Self::Corrupt { path: PathBuf::new(), what: bad.to_string() }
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
                "check the path, its ownership and the free disk space",
            ),
            Self::Corrupt { path, what } => Explanation::new(
                "E-BACKUP-DAMAGED",
                tr!("restore-bad-backup", file = path.display()),
                what.clone(),
                "use another copy of the backup, or an older backup; nothing was created",
            ),
            Self::BadErasureList { path, what } => Explanation::new(
                "E-ERASED-LIST",
                tr!("restore-bad-erasure-list", file = path.display()),
                what.clone(),
                "specify the most recent file written by `quorumcall customer erased`",
            ),
            Self::NotEmpty { path } => Explanation::new(
                "E-BACKUP-NOT-EMPTY",
                tr!("restore-not-empty", file = path.display()),
                "the directory is not empty and may hold a node's only data",
                "specify a directory that is empty or does not exist",
            ),
            Self::Passphrase { what } => Explanation::new(
                "E-PASSPHRASE",
                "invalid passphrase",
                what.clone(),
                "use a passphrase of 12 to 1,024 bytes: anyone with the file can guess it offline",
            ),
            Self::Sealed { given: false } => Explanation::new(
                "E-PASSPHRASE-MISSING",
                "cannot restore the backup",
                "the CA key in the backup is protected by a passphrase",
                "supply the passphrase with --passphrase-file FILE; if it is lost, use \
                 --new-authority to create a new CA, and reissue all identities",
            ),
            Self::Sealed { given: true } => Explanation::new(
                "E-PASSPHRASE-WRONG",
                "cannot restore the backup",
                "the passphrase for the CA key is incorrect",
                "supply the correct passphrase; if it is lost, use --new-authority to create a \
                 new CA, and reissue all identities",
            ),
            Self::Encrypted { given: false } => Explanation::new(
                "E-PASSPHRASE-MISSING",
                "cannot restore the backup",
                "it is encrypted by a passphrase",
                "supply the passphrase with --passphrase-file FILE",
            ),
            Self::Encrypted { given: true } => Explanation::new(
                "E-PASSPHRASE-WRONG",
                "cannot restore the backup",
                "it is encrypted by another passphrase, or its beginning is damaged",
                "provide the correct passphrase; the backup cannot be read without it",
            ),
            Self::Admin { what } => Explanation::new(
                "E-BACKUP-ADMIN",
                "cannot restore the backup",
                what.clone(),
                "specify an admin of the backed-up cluster with --admin NAME",
            ),
        }
    }
}
