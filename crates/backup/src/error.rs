//! The crate's error: what failed, why, and the remedy.

use std::fmt::{self, Display};
use std::io;

use i18n::{localise_received, tr};

/// The class of an [`Error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    /// A URL is invalid, or does not identify one backup.
    InvalidArgument,
    /// The location has no backup.
    NotFound,
    /// The S3 storage is misconfigured or unreachable, or rejected a request.
    S3,
    /// An object is in a storage class that must be retrieved before it can be read.
    Archived,
    /// A backup or a list is corrupt or incomplete.
    Damaged,
    /// The passphrase is missing, wrong or mistyped.
    Passphrase,
    /// A local file cannot be read.
    Read(io::ErrorKind),
    /// A local file cannot be written.
    Write(io::ErrorKind),
    /// The caller stopped the operation.
    Cancelled,
    /// The sender of a backup failed.
    Source,
}

/// A failed operation. The texts are in the current language, and may quote a server's response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    pub kind: ErrorKind,
    pub what: String,
    pub why: String,
    pub remedy: String,
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.what, self.why)
    }
}

impl std::error::Error for Error {}

impl Error {
    pub fn new(
        kind: ErrorKind,
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self { kind, what: what.into(), why: why.into(), remedy: remedy.into() }
    }

    /// Creates the error with which a [`Progress`](crate::Progress) stops an operation.
    pub fn cancelled(why: impl Into<String>) -> Self {
        Self::new(ErrorKind::Cancelled, tr!("backup-not-created"), why, tr!("remedy-try-again"))
    }

    /// Creates the error of a [`Source`](crate::Source) or a [`MirrorSource`](crate::MirrorSource).
    pub fn source_failed(why: impl Into<String>) -> Self {
        Self::new(ErrorKind::Source, tr!("backup-not-created"), why, tr!("remedy-try-again"))
    }

    /// Creates the error for a file that is damaged or not a backup.
    pub fn damaged(file: impl Display, why: impl Display) -> Self {
        Self::new(
            ErrorKind::Damaged,
            tr!("backup-damaged", file),
            localise_received(&why.to_string()).into_owned(),
            tr!("backup-damaged-remedy"),
        )
    }

    /// Creates the error for a failed read. Invalid data means that decryption found damage.
    pub(crate) fn read_failed(file: impl Display, error: &io::Error) -> Self {
        if error.kind() == io::ErrorKind::InvalidData {
            return Self::damaged(file, error);
        }
        let (kind, what) = (ErrorKind::Read(error.kind()), tr!("file-read-failed", file));
        Self::new(kind, what, error.to_string(), tr!("file-check-disk-remedy"))
    }

    pub(crate) fn write_failed(file: impl Display, error: &io::Error) -> Self {
        let (kind, what) = (ErrorKind::Write(error.kind()), tr!("file-write-failed", file));
        Self::new(kind, what, error.to_string(), tr!("backup-directory-remedy"))
    }

    /// Creates the error for a temporary file or directory that cannot be written.
    pub fn temporary_failed(error: io::Error) -> Self {
        Self::write_failed(std::env::temp_dir().display(), &error)
    }

    /// Creates the error for a cipher that failed because the system has no entropy source.
    pub(crate) fn encryption_failed(error: impl Display) -> Self {
        Self::source_failed(error.to_string())
    }

    pub(crate) fn with_remedy(self, remedy: &str) -> Self {
        Self { remedy: remedy.into(), ..self }
    }
}
