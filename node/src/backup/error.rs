//! Backup and restore errors.

use std::io;
use std::path::{Path, PathBuf};

use backup::ErrorKind;
use i18n::tr;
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
    /// The backup cannot be found, read or decrypted.
    Archive(#[from] backup::Error),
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
    /// No list of erasures, objections and revocations was found.
    ListMissing {
        /// The off-site destination, if it was not searched.
        destination: Option<String>,
    },
    /// The only lists are at a location that the cluster had stopped updating.
    ListFinal {
        location: String,
    },
    /// The latest list is damaged, or has an unknown passphrase.
    ListUnreadable {
        why: String,
    },
    /// The newest backup of a location lacks the CA key.
    NoCa {
        backup: String,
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
    /// The backup is encrypted, and the passphrase is missing.
    Encrypted,
    /// The operator pressed Ctrl-C at a prompt.
    Interrupted,
    /// The principal chosen to receive the admin identity is invalid.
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

    pub(crate) fn file(path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |error| Self::File { path: path.to_owned(), error }
    }

    pub(super) fn bad(path: &Path, what: impl Into<String>) -> Self {
        Self::Corrupt { path: path.to_owned(), what: what.into() }
    }
}

impl Explain for BackupError {
    fn explain(&self) -> Explanation {
        let explanation = self.explain_variant();
        // Any step can fill the disk, and the steps' own remedies are about owners and restarts.
        let disk_full = io::Error::from(rustix::io::Errno::NOSPC).to_string();
        match explanation.why.contains(&disk_full) {
            true => Explanation { remedy: tr!("backup-disk-full-remedy").into(), ..explanation },
            false => explanation,
        }
    }
}

impl BackupError {
    fn explain_variant(&self) -> Explanation {
        match self {
            Self::Storage(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::Recovery(error) => error.explain(),
            Self::Archive(backup::Error { kind, what, why, remedy }) => {
                let code = match kind {
                    ErrorKind::InvalidArgument => "E-INVALID-ARGUMENT",
                    ErrorKind::NotFound => "E-NOT-FOUND",
                    ErrorKind::S3 | ErrorKind::Archived => "E-OBJECT-STORAGE",
                    ErrorKind::Damaged => "E-BACKUP-DAMAGED",
                    ErrorKind::Passphrase => "E-PASSPHRASE-WRONG",
                    _ => "E-BACKUP-FILE",
                };
                Explanation::new(code, what, why, remedy)
            }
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
            Self::ListMissing { destination } => Explanation::new(
                "E-ERASED-MISSING",
                tr!("restore-list-needed"),
                tr!("restore-list-missing"),
                match destination {
                    Some(destination) => tr!("restore-list-destination-remedy", destination),
                    None => tr!("restore-list-missing-remedy").to_owned(),
                },
            ),
            Self::ListFinal { location } => Explanation::new(
                "E-ERASED-MISSING",
                tr!("restore-list-needed"),
                tr!("restore-list-final", location),
                tr!("restore-list-final-remedy", location),
            ),
            Self::ListUnreadable { why } => Explanation::new(
                "E-ERASED-MISSING",
                tr!("restore-list-needed"),
                why,
                tr!("restore-list-unreadable-remedy"),
            ),
            Self::NoCa { backup } => Explanation::new(
                "E-BACKUP-NO-CA",
                tr!("restore-bad-backup", file = backup),
                tr!("restore-no-ca"),
                tr!("restore-no-ca-remedy"),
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
            Self::Encrypted => Explanation::new(
                "E-PASSPHRASE-MISSING",
                "cannot restore the backup",
                "it is encrypted by a passphrase",
                tr!("restore-key-remedy"),
            ),
            Self::Interrupted => Explanation::new(
                "E-INTERRUPTED",
                tr!("error-nothing-done"),
                tr!("passphrase-prompt-interrupted"),
                tr!("remedy-run-again"),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_disk_asks_for_free_space() {
        let error = std::fs::write("/dev/full", "x").unwrap_err();
        let remedy = BackupError::file(Path::new("restoring"))(error).explain().remedy;
        assert!(remedy.starts_with("free some disk space"), "{remedy}");
    }
}
