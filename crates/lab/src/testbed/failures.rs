//! Failures to reach or start a cluster.

use std::io;
use std::path::Path;
use std::time::Duration;

use acd::ids::PrincipalId;
use cli::{ErrorCode, Failure};
use client::{ClientError, IdentityError};
use i18n::{localise_received, tr};

use crate::local::LocalError;

/// Converts a client error, such as an unreachable cluster or a rejected request, into a
/// user-facing error.
pub fn cluster_failure(error: &ClientError) -> Failure {
    let why = localise_received(&error.to_string()).into_owned();
    let (code, what, remedy) = match error {
        ClientError::NoEndpoint | ClientError::BadEndpoint { .. } => (
            ErrorCode::NoCluster,
            tr!("testbed-cluster-unreachable"),
            tr!("testbed-no-endpoints-remedy"),
        ),
        ClientError::BadIdentity { .. } => (
            ErrorCode::BadIdentity,
            tr!("testbed-cluster-unreachable"),
            tr!("testbed-reissue-identity-remedy"),
        ),
        ClientError::Unavailable { .. }
        | ClientError::NotYet { .. }
        | ClientError::Unknown { .. } => (
            ErrorCode::NoCluster,
            tr!("client-cluster-unreachable"),
            tr!("testbed-cluster-unreachable-remedy"),
        ),
        ClientError::NotPermitted { .. } | ClientError::KeyNotGood { .. } => (
            ErrorCode::NotPermitted,
            tr!("testbed-permission-denied"),
            tr!("testbed-permission-denied-remedy"),
        ),
        ClientError::Refused { .. } | ClientError::NotFound { .. } => (
            ErrorCode::CentreRefused,
            tr!("testbed-command-rejected"),
            tr!("testbed-command-rejected-remedy"),
        ),
        ClientError::Failed { .. } => (
            ErrorCode::NoCluster,
            tr!("testbed-request-failed"),
            tr!("testbed-request-failed-remedy"),
        ),
    };
    Failure::new(code, what, why, remedy)
}

/// Returns the user-facing error for an unusable identity file.
pub fn identity_failure(path: &Path, error: &IdentityError) -> Failure {
    let remedy = match error {
        IdentityError::File { error } if error.kind() == io::ErrorKind::NotFound => {
            let name = path.file_stem().unwrap_or_default().to_string_lossy();
            tr!("testbed-identity-missing-remedy", name, file = path.display())
        }
        IdentityError::File { .. } => tr!("identity-file-error-remedy").into(),
        IdentityError::Exposed { .. } => tr!("identity-exposed-remedy").into(),
        IdentityError::Malformed { .. } => tr!("identity-corrupt-remedy").into(),
    };
    Failure::new(
        ErrorCode::BadIdentity,
        tr!("identity-unusable", path = path.display()),
        localise_received(&error.to_string()).into_owned(),
        remedy,
    )
}

pub(super) fn identity_mismatch(path: &Path, principal: &PrincipalId) -> Failure {
    Failure::new(
        ErrorCode::BadIdentity,
        tr!("identity-unusable", path = path.display()),
        tr!("testbed-identity-mismatch-cause", principal),
        tr!("testbed-identity-mismatch-remedy", principal),
    )
}

pub(super) fn local_cluster_failure(error: &LocalError) -> Failure {
    let remedy = match error {
        LocalError::CurrentExe(_) => tr!("testbed-binary-not-found-remedy"),
        LocalError::File { .. } | LocalError::Identity { .. } => {
            tr!("testbed-directory-unwritable-remedy")
        }
        LocalError::CommandFailed { .. } => tr!("testbed-command-failed-remedy"),
        LocalError::Node { .. } => tr!("testbed-node-failed-remedy"),
    };
    Failure::new(ErrorCode::LocalCluster, tr!("testbed-start-failed"), error.to_string(), remedy)
}

pub(super) fn dir_in_use(path: &Path) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("testbed-start-failed"),
        tr!("testbed-directory-not-empty", folder = path.display()),
        tr!("testbed-directory-not-empty-remedy"),
    )
}

pub(super) fn dir_unusable(path: &Path, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("testbed-start-failed"),
        format!("{}: {error}", path.display()),
        tr!("testbed-directory-unusable-remedy"),
    )
}

pub(super) fn bootstrap_timeout(within: Duration, last: &str) -> Failure {
    Failure::new(
        ErrorCode::NoCluster,
        tr!("testbed-not-ready"),
        tr!("testbed-not-ready-cause", time = format!("{within:?}"), last),
        tr!("testbed-not-ready-remedy"),
    )
}

pub(super) fn runtime_failure(error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("testbed-runtime-failed"),
        error.to_string(),
        tr!("testbed-runtime-failed-remedy"),
    )
}

/// Adds the location of the nodes' logs to a failure.
pub(super) fn with_logs(failure: Failure, dir: &Path) -> Failure {
    if !dir.is_dir() {
        return failure;
    }
    let logs = tr!("testbed-logs-location", folder = dir.display());
    let remedy = format!("{}; {logs}", failure.remedy);
    Failure { remedy, ..failure }
}
