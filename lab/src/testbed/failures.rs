//! Failures to reach or start a cluster.

use std::io;
use std::path::Path;
use std::time::Duration;

use acd::ids::PrincipalId;
use admin_tui::{ErrorCode, Failure};
use client::{ClientError, IdentityError};
use language::{received, tr};

use crate::local::LocalError;

/// Returns the failure for an unreachable cluster or a rejected request.
pub fn cluster_failure(error: &ClientError) -> Failure {
    let why = received(&error.to_string()).into_owned();
    let (code, what, remedy) = match error {
        ClientError::NoEndpoint | ClientError::BadEndpoint { .. } => (
            ErrorCode::NoCluster,
            tr!("no cluster was reached"),
            tr!("name its nodes: --endpoint HOST:PORT for each"),
        ),
        ClientError::BadIdentity { .. } => (
            ErrorCode::BadIdentity,
            tr!("no cluster was reached"),
            tr!("have the identity issued again with `quorumcall node issue`"),
        ),
        ClientError::Unavailable { .. }
        | ClientError::NotYet { .. }
        | ClientError::Unknown { .. } => (
            ErrorCode::NoCluster,
            tr!("the cluster does not answer"),
            tr!(
                "see whether its nodes run and a majority of them reach each other, then try again"
            ),
        ),
        ClientError::NotPermitted { .. } | ClientError::KeyNotGood { .. } => (
            ErrorCode::NotPermitted,
            tr!("the cluster does not let these identities do it"),
            tr!("use the identity of an admin of this very cluster, such as its operator.identity"),
        ),
        ClientError::Refused { .. } | ClientError::NotFound { .. } => (
            ErrorCode::CentreRefused,
            tr!("the contact centre refused a command"),
            tr!("`quorumcall explain CODE` explains the code of the refusal"),
        ),
        ClientError::Failed { .. } => (
            ErrorCode::NoCluster,
            tr!("a node could not do what it was asked to"),
            tr!("look at the node's log; it and this program should be of one release"),
        ),
    };
    Failure::new(code, what, why, remedy)
}

/// Returns the failure for an unusable identity file.
pub fn no_identity(path: &Path, error: &IdentityError) -> Failure {
    let remedy = match error {
        IdentityError::File { error } if error.kind() == io::ErrorKind::NotFound => {
            let name = path.file_stem().unwrap_or_default().to_string_lossy();
            tr!(
                "make it where the cluster's ca.pem is: quorumcall node issue --authority ca.pem \
                 --principal {name} --out {file}",
                name,
                file = path.display()
            )
        }
        IdentityError::File { .. } => tr!("check the file's owner and the disk").into(),
        IdentityError::Exposed { .. } => {
            tr!("chmod 600 it; who could read it may have the key, so have a new one issued").into()
        }
        IdentityError::Malformed { .. } => {
            tr!("restore it as it was issued, or have a new one issued").into()
        }
    };
    Failure::new(
        ErrorCode::BadIdentity,
        tr!("the identity {path} cannot be used", path = path.display()),
        received(&error.to_string()).into_owned(),
        remedy,
    )
}

pub(super) fn identity_mismatch(path: &Path, principal: &PrincipalId) -> Failure {
    Failure::new(
        ErrorCode::BadIdentity,
        tr!("the identity {path} cannot be used", path = path.display()),
        tr!("it is of somebody else than {principal}, or of another cluster", principal),
        tr!("have one issued for {principal} with `quorumcall node issue`", principal),
    )
}

pub(super) fn local_cluster_failure(error: &LocalError) -> Failure {
    let remedy = match error {
        LocalError::CurrentExe(_) => tr!("run it by its full path"),
        LocalError::File { .. } | LocalError::Identity { .. } => {
            tr!(
                "see that the disk has room and the folder can be written to, or name another with \
                 --folder"
            )
        }
        LocalError::Refused { .. } => tr!("do what the message says"),
        LocalError::Node { .. } => tr!("do what the end of the node's log says, then try again"),
    };
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("no cluster could be started on this machine"),
        error.to_string(),
        remedy,
    )
}

pub(super) fn dir_in_use(path: &Path) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("no cluster could be started on this machine"),
        tr!("{folder} is not empty", folder = path.display()),
        tr!("name a folder that is empty or not there yet"),
    )
}

pub(super) fn dir_unusable(path: &Path, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("no cluster could be started on this machine"),
        format!("{}: {error}", path.display()),
        tr!("name another folder with --folder"),
    )
}

pub(super) fn bootstrap_timeout(within: Duration, last: &str) -> Failure {
    Failure::new(
        ErrorCode::NoCluster,
        tr!("the cluster is not ready"),
        tr!("after {time}: {last}", time = format!("{within:?}"), last),
        tr!("see the logs of its nodes; a busy machine may need a second try"),
    )
}

pub(super) fn runtime_failure(error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("the program could not begin its work"),
        error.to_string(),
        tr!("see the system's limits on open files and threads"),
    )
}

/// Adds the location of the nodes' logs to a failure.
pub(super) fn with_logs(failure: Failure, folder: &Path) -> Failure {
    if !folder.is_dir() {
        return failure;
    }
    let logs = tr!("the logs of the nodes are in {folder}", folder = folder.display());
    let remedy = format!("{}; {logs}", failure.remedy);
    Failure { remedy, ..failure }
}
