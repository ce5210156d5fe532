//! Demo failures.

use cli::{ErrorCode, Failure};
use client::ClientError;
use i18n::tr;

use super::dir::DemoDir;
use super::floor::FloorError;
use crate::local::LocalError;

/// Converts a process, file or port error of the local cluster into a demo error.
pub(super) fn local_failure(error: &LocalError) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("demo-cluster-failed"),
        error.to_string(),
        tr!("demo-cluster-failed-remedy"),
    )
}

pub(super) fn floor_failure(error: &FloorError) -> Failure {
    match error {
        FloorError::Local(error) => local_failure(error),
        FloorError::Client { error: ClientError::Refused { .. }, .. } | FloorError::Centre(_) => {
            Failure::new(
                ErrorCode::CentreRefused,
                tr!("demo-centre-rejected"),
                error.to_string(),
                tr!("demo-centre-rejected-remedy"),
            )
        }
        FloorError::Client { .. } | FloorError::SetupTimeout { .. } => Failure::new(
            ErrorCode::NoCluster,
            tr!("demo-request-failed"),
            error.to_string(),
            tr!("demo-request-failed-remedy"),
        ),
    }
}

/// Returns the error reported when the cluster does not respond to the demo's final verification
/// query.
pub(super) fn no_response(error: ClientError) -> Failure {
    floor_failure(&FloorError::Client { what: tr!("demo-final-query-failed"), error })
}

/// Returns the error reported when the user interrupts the demo.
pub(super) fn interrupted() -> Failure {
    Failure::new(
        ErrorCode::Interrupted,
        tr!("demo-interrupted"),
        tr!("demo-interrupted-cause"),
        tr!("remedy-run-again"),
    )
}

/// Adds the location of the logs to a failure.
pub(super) fn with_logs(failure: Failure, dir: &DemoDir) -> Failure {
    let logs = tr!("demo-logs-hint", folder = dir.path().display());
    let remedy = format!("{} ({logs})", failure.remedy);
    Failure { remedy, ..failure }
}
