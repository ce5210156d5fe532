//! Storage errors and their remedies.

use std::io;

/// A storage error, with the affected file and a remedy.
///
/// Paths are relative to the data directory. Each error is listed in `docs/errors.md` under its
/// [`code`](Self::code).
#[derive(Debug, thiserror::Error)]
#[error("{}; {}", self.what(), self.remedy())]
#[non_exhaustive]
pub enum StorageError {
    Io {
        action: &'static str,
        file: String,
        source: io::Error,
    },
    /// The file's format is newer than this release supports.
    NewerVersion {
        file: String,
        version: u32,
        known: String,
    },
    /// The file's format is no longer supported by this release.
    OlderVersion {
        file: String,
        version: u32,
        known: String,
    },
    /// The directory chosen for a new node already belongs to another node.
    MarkerExists {
        file: String,
    },
    /// The data directory has no marker file to identify its node.
    NoMarker {
        file: String,
    },
    MarkerDamaged {
        file: String,
        what: String,
    },
    /// The log is corrupt in a way that a crash cannot explain. Acknowledged entries may be lost,
    /// so the node must not participate as if it still had them.
    LogDamaged {
        file: String,
        /// The byte offset of the corruption in the file.
        at: u64,
        what: String,
    },
    /// The log directory contains an unexpected, possibly misnamed file.
    UnexpectedFile {
        file: String,
    },
    /// Another process has the log open.
    LogInUse {
        file: String,
    },
    /// The Raft log store rejected an operation that is inconsistent with its contents.
    LogRejected {
        file: String,
        action: &'static str,
        what: String,
    },
    SnapshotDamaged {
        file: String,
        what: String,
    },
    /// A snapshot uses a feature level that this release does not support.
    UnknownFeatureLevel {
        /// The cluster's feature level.
        version: u32,
        /// The highest feature level that this release supports.
        known: u32,
    },
    /// A peer sent an invalid snapshot.
    SnapshotRejected {
        file: String,
        what: String,
    },
    SegmentDamaged {
        file: String,
        what: String,
    },
    /// Records of a log range are missing.
    SegmentMissing {
        folder: String,
        from: u64,
        to: u64,
    },
    /// A new record segment's log range does not follow that of the last segment.
    SegmentOutOfOrder {
        folder: String,
        from: u64,
        to: u64,
        covered_to: u64,
    },
    /// Part of the record index is corrupt.
    IndexDamaged {
        file: String,
        what: String,
    },
    /// Records cannot be searched until the index has been built.
    Unindexed {
        /// The number of record segments that have not been indexed yet.
        segments: usize,
    },
    /// A pagination cursor for records is invalid.
    BadCursor {
        what: String,
    },
    /// The data directory belongs to another node.
    ForeignMarker {
        file: String,
        /// A description of the actual and the expected disk identity.
        what: String,
    },
}

impl StorageError {
    pub fn what(&self) -> String {
        match self {
            Self::Io { action, file, source } => format!("cannot {action} {file}: {source}"),
            Self::NewerVersion { file, version, known } => format!(
                "{file} was written by a newer release in format version {version}; this release \
                 supports {known}"
            ),
            Self::OlderVersion { file, version, known } => format!(
                "{file} was written by an older release in format version {version}; this \
                 release supports {known}"
            ),
            Self::MarkerExists { file } => {
                format!("{file} already exists: the directory belongs to a node")
            }
            Self::NoMarker { file } => {
                format!("{file} is missing: the directory is empty, wiped or not mounted")
            }
            Self::MarkerDamaged { file, what } => format!("{file} is corrupt: {what}"),
            Self::LogDamaged { file, at, what } => {
                format!("{file} is corrupt at byte {at}: {what}")
            }
            Self::UnexpectedFile { file } => format!("{file} is not part of the log"),
            Self::LogInUse { file } => format!("{file} is locked by another process"),
            Self::LogRejected { file, action, what } => {
                format!("the log in {file} failed to {action}: {what}")
            }
            Self::SnapshotDamaged { file, what } => format!("{file} is corrupt: {what}"),
            Self::UnknownFeatureLevel { version, known } => format!(
                "the cluster is at feature level {version}, but this binary supports level {known}"
            ),
            Self::SnapshotRejected { file, what } => {
                format!("the snapshot received as {file} was rejected: {what}")
            }
            Self::SegmentDamaged { file, what } => format!("{file} is corrupt: {what}"),
            Self::SegmentMissing { folder: dir, from, to } => {
                format!("{dir} has no records for log entries {from} to {to}")
            }
            Self::SegmentOutOfOrder { folder: dir, from, to, covered_to } => format!(
                "cannot write the records of log entries {from} to {to} to {dir}, which \
                 covers entries up to {covered_to}"
            ),
            Self::IndexDamaged { file, what } => format!("the index in {file} failed: {what}"),
            Self::Unindexed { segments } => {
                format!("this node is still indexing its records ({segments} files remaining)")
            }
            Self::BadCursor { what } => format!("{what} is not a valid page cursor"),
            Self::ForeignMarker { file, what } => format!("{file} belongs to another node: {what}"),
        }
    }

    pub fn remedy(&self) -> &'static str {
        match self {
            Self::Io { .. } => {
                "check the disk, its free space and the owner of the data directory, then \
                 restart the node"
            }
            Self::NewerVersion { .. } => "run the newer release again",
            Self::OlderVersion { .. } => "upgrade one release at a time",
            Self::MarkerExists { .. } => {
                "start that node, or choose an empty directory for a new one"
            }
            Self::NoMarker { .. } => "mount the correct disk, or rejoin the cluster as a new node",
            Self::MarkerDamaged { .. } => {
                "stop using this disk: copy only `island`, `backups` and `recording-store` to a data directory on \
                 another disk, and rejoin the cluster there"
            }
            Self::LogDamaged { .. } => {
                "acknowledged entries may be lost, so this node must not run: keep a copy of its \
                 data directory, empty it except for `island`, `backups` and `recording-store`, rejoin the cluster \
                 with a different address, then remove the old node"
            }
            Self::UnexpectedFile { .. } => {
                "if it is a renamed log file, restore its original name; otherwise move it out \
                 of the directory"
            }
            Self::LogInUse { .. } => "stop the other node that is using this data directory",
            Self::LogRejected { .. } => {
                "this is a bug: keep a copy of the data directory, report the bug and restart \
                 the node"
            }
            Self::SnapshotDamaged { .. } => {
                "do not use this snapshot: check the disk, empty the data directory except for \
                 `island`, `backups` and `recording-store`, and rejoin the cluster"
            }
            Self::UnknownFeatureLevel { .. } => {
                "upgrade this node and restart it; it will resume where it stopped"
            }
            Self::SnapshotRejected { .. } => {
                "the snapshot is resent automatically; if the error persists, check the sending \
                 node's disk"
            }
            Self::SegmentDamaged { .. } => {
                "stop the node and move the file elsewhere so that the node fetches it from a \
                 peer, or restore it from a backup"
            }
            Self::SegmentMissing { .. } => "fetch them from a peer, or restore them from a backup",
            Self::SegmentOutOfOrder { .. } => "this is a bug: please report it",
            Self::IndexDamaged { .. } => {
                "check the disk and its free space; the node rebuilds the index from the records"
            }
            Self::Unindexed { .. } => "try another node, or retry in a minute",
            Self::BadCursor { .. } => "request the first page again",
            Self::ForeignMarker { .. } => {
                "mount this node's disk, or move node.toml and node.identity to their own node's \
                 data directory"
            }
        }
    }

    /// Returns the stable error code, as used by clients and the documentation.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Io { .. } => "E-DISK",
            Self::NewerVersion { .. } => "E-NEWER-FORMAT",
            Self::OlderVersion { .. } => "E-OLDER-FORMAT",
            Self::MarkerExists { .. } => "E-MARKER-EXISTS",
            Self::NoMarker { .. } => "E-NO-MARKER",
            Self::MarkerDamaged { .. } => "E-MARKER-DAMAGED",
            Self::ForeignMarker { .. } => "E-MARKER-OF-ANOTHER",
            Self::LogDamaged { .. } => "E-LOG-DAMAGED",
            Self::UnexpectedFile { .. } => "E-STRANGE-FILE",
            Self::LogInUse { .. } => "E-LOG-IN-USE",
            Self::LogRejected { .. } => "E-LOG-REFUSED",
            Self::SnapshotDamaged { .. } => "E-SNAPSHOT-DAMAGED",
            Self::UnknownFeatureLevel { .. } => "E-RULES-UNKNOWN",
            Self::SnapshotRejected { .. } => "E-SNAPSHOT-REFUSED",
            Self::SegmentDamaged { .. } => "E-SEGMENT-DAMAGED",
            Self::SegmentMissing { .. } => "E-SEGMENT-MISSING",
            Self::SegmentOutOfOrder { .. } => "E-SEGMENT-OUT-OF-ORDER",
            Self::IndexDamaged { .. } => "E-INDEX",
            Self::Unindexed { .. } => "E-UNINDEXED",
            Self::BadCursor { .. } => "E-BAD-CURSOR",
        }
    }

    /// Returns a `map_err` adapter for an I/O error during `action` on `file`.
    pub fn io(action: &'static str, file: &str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { action, file: file.into(), source }
    }
}

impl From<StorageError> for io::Error {
    fn from(error: StorageError) -> Self {
        let kind = match &error {
            StorageError::Io { source, .. } => source.kind(),
            StorageError::NoMarker { .. } | StorageError::SegmentMissing { .. } => {
                io::ErrorKind::NotFound
            }
            StorageError::MarkerExists { .. } => io::ErrorKind::AlreadyExists,
            StorageError::LogInUse { .. } => io::ErrorKind::ResourceBusy,
            StorageError::BadCursor { .. } => io::ErrorKind::InvalidInput,
            _ => io::ErrorKind::InvalidData,
        };
        Self::new(kind, error)
    }
}
