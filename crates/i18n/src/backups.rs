//! Describes the problems of the automatic backups for the command line, the console and the HTTP API.

use proto::api::v1::BackupProblem;

use crate::{localise_received, tr};

/// States a problem, as in `all backups are on one machine`.
pub fn describe_problem(problem: &BackupProblem) -> String {
    localise_received(&problem.text).into_owned()
}

/// States the first step that removes a problem. [`Advice`](crate::Advice) has the details.
pub fn describe_remedy(problem: &BackupProblem) -> String {
    let remedy = match problem.kind.as_str() {
        "backup-missing" | "backup-old" => tr!("backup-remedy-take"),
        "backup-skipped" => tr!("backup-remedy-free-space"),
        "backup-check-skipped" => tr!("backup-remedy-scratch-space"),
        "backup-former-failed" => tr!("backup-remedy-former"),
        "backup-unrestorable" => tr!("backup-remedy-check-storage"),
        "backup-unchecked" => tr!("backup-remedy-read-log"),
        "backup-one-machine" => tr!("backup-remedy-off-site"),
        "recovery-key-unconfirmed" => tr!("backup-remedy-keep-key"),
        _ => tr!("backup-remedy-fix-error"),
    };
    remedy.to_owned()
}
