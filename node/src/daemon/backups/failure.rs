//! The error of a backup job.

use std::fmt::Display;
use std::io;

use acd::features::backups::{BackupFailure, FailureKind, clip_detail};
use acd::time::LogTime;
use backup::ErrorKind;
use tonic::{Code, Status};

use crate::backup::{BackupError, DestinationError};
use crate::explain::Explain;

/// Why a job failed, in the form that reports have.
#[derive(Debug)]
pub(super) struct JobFailure {
    pub kind: FailureKind,
    pub detail: String,
    /// Whether the cluster, not the storage, was unavailable, as during an election.
    pub is_cluster_unavailable: bool,
}

impl JobFailure {
    pub fn new(kind: FailureKind, detail: &str) -> Self {
        Self { kind, detail: clip_detail(detail), is_cluster_unavailable: false }
    }

    pub fn other(error: impl Display) -> Self {
        Self::new(FailureKind::Unspecified, &error.to_string())
    }

    /// Returns whether an immediate retry may succeed, as after a leader change or a lost
    /// connection.
    pub fn may_be_transient(&self) -> bool {
        self.kind == FailureKind::Unspecified
    }

    pub fn into_reported(self, at: LogTime) -> BackupFailure {
        BackupFailure { kind: self.kind.into(), at_ms: at.0, detail: self.detail }
    }
}

impl From<backup::Error> for JobFailure {
    fn from(error: backup::Error) -> Self {
        let kind = match error.kind {
            ErrorKind::Write(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded) => {
                FailureKind::NoSpace
            }
            _ => FailureKind::Unspecified,
        };
        Self::new(kind, &error.to_string())
    }
}

impl From<BackupError> for JobFailure {
    fn from(error: BackupError) -> Self {
        match error {
            BackupError::Archive(error) => error.into(),
            error => Self::other(error.line()),
        }
    }
}

impl From<DestinationError> for JobFailure {
    fn from(error: DestinationError) -> Self {
        match error {
            DestinationError::Archive(error) => error.into(),
            DestinationError::NoSecret => Self::new(FailureKind::NoSecret, &error.text().message),
        }
    }
}

impl From<Status> for JobFailure {
    fn from(status: Status) -> Self {
        let is_cluster_unavailable = status.code() == Code::Unavailable;
        Self { is_cluster_unavailable, ..Self::other(status.message()) }
    }
}
