//! Demo failures.

use admin_tui::{ErrorCode, Failure};
use client::ClientError;
use language::tr;

use super::floor::FloorError;
use super::folder::Folder;
use crate::local::LocalError;

/// Returns the failure for a process, file or port error.
pub(super) fn local(error: &LocalError) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("the cluster on this machine does not work"),
        error.to_string(),
        tr!(
            "look at its words; a port that was taken meanwhile or a full disk is cured by running \
             it again after making room"
        ),
    )
}

pub(super) fn floor(error: &FloorError) -> Failure {
    match error {
        FloorError::Local(error) => local(error),
        FloorError::Client { error: ClientError::Refused { .. }, .. } | FloorError::Centre(_) => {
            Failure::new(
                ErrorCode::CentreRefused,
                tr!("the cluster refuses the contact centre of the demonstration"),
                error.to_string(),
                tr!("report this with the version of both programs"),
            )
        }
        FloorError::Client { .. } | FloorError::SetupTimeout { .. } => Failure::new(
            ErrorCode::NoCluster,
            tr!("the cluster does not do what it is asked to"),
            error.to_string(),
            tr!(
                "if cities were killed, leave more than half of the nodes alive; else look into the \
                 logs of the nodes, and at how busy this machine is"
            ),
        ),
    }
}

/// Returns the failure for a final query that the cluster did not answer.
pub(super) fn silent(error: ClientError) -> Failure {
    floor(&FloorError::Client { what: tr!("the cluster cannot be asked at the end"), error })
}

/// Returns the failure for a run interrupted by the user.
pub(super) fn interrupted() -> Failure {
    Failure::new(
        ErrorCode::Interrupted,
        tr!("the demonstration was ended before its time"),
        tr!("Ctrl-C or SIGTERM"),
        tr!("run the command again"),
    )
}

/// Adds the location of the logs to a failure.
pub(super) fn with_logs(failure: Failure, folder: &Folder) -> Failure {
    let logs = tr!("logs: {folder}/node-*.log", folder = folder.path().display());
    let remedy = format!("{} ({logs})", failure.remedy);
    Failure { remedy, ..failure }
}
