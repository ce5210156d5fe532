//! Converts client errors into user-facing failures.

use std::io;
use std::path::Path;

use client::{CertificateExpired, ClientError, IdentityError};
use i18n::{localise_received, refusal, tr};
use proto::api::v1::answer::Refused;
use tonic::Code;

use super::{ErrorCode, Failure};
use crate::connection::local_site::{OWNER_FILE, is_node_dir};
use crate::text::sanitise;

/// Returns the failure for an unusable identity.
pub fn unusable_identity(path: &Path, error: &IdentityError) -> Failure {
    let what = tr!("identity-unusable", path = path.display());
    let why = localise_received(&error.to_string()).into_owned();
    let (code, remedy) = match error {
        IdentityError::File { error } => match error.kind() {
            io::ErrorKind::NotFound if let Some(dir) = owned_node_dir(path) => {
                let remedy = tr!("identity-owner-missing-remedy", dir = dir.display());
                return Failure::new(ErrorCode::IdentityMissing, what, why, remedy);
            }
            io::ErrorKind::NotFound => (ErrorCode::IdentityMissing, tr!("identity-missing-remedy")),
            io::ErrorKind::PermissionDenied => {
                (ErrorCode::FileForbidden, tr!("identity-forbidden-remedy"))
            }
            _ => (ErrorCode::FileUnreadable, tr!("file-check-disk-remedy")),
        },
        IdentityError::Exposed { .. } => {
            (ErrorCode::IdentityExposed, tr!("identity-permissions-remedy"))
        }
        IdentityError::Malformed { what } if what.starts_with("an owner's") => {
            (ErrorCode::IdentityMalformed, tr!("identity-owner-copied-remedy"))
        }
        IdentityError::Malformed { .. } => {
            (ErrorCode::IdentityMalformed, tr!("identity-damaged-remedy"))
        }
    };
    Failure::new(code, what, why, remedy)
}

/// Returns the node's directory if `identity` is its owner's.
fn owned_node_dir(identity: &Path) -> Option<&Path> {
    identity.parent().filter(|dir| identity.ends_with(OWNER_FILE) && is_node_dir(dir))
}

/// Returns the failure for an identity whose certificate has expired.
pub fn expired_identity(path: &Path, error: &CertificateExpired) -> Failure {
    Failure::new(
        ErrorCode::CertificateDate,
        tr!("identity-unusable", path = path.display()),
        localise_received(&error.to_string()).into_owned(),
        match owned_node_dir(path) {
            Some(_) => tr!("identity-owner-expired-remedy"),
            None => tr!("identity-expired-remedy"),
        },
    )
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        Self::from_error(&error)
    }
}

impl Failure {
    /// Converts a client error into a user-facing failure.
    pub(crate) fn from_error(error: &ClientError) -> Self {
        let why = localised_message(error);
        let (code, what, remedy) = match error {
            ClientError::NoEndpoint | ClientError::BadEndpoint { .. } => {
                (ErrorCode::NoEndpoint, tr!("client-no-endpoint"), tr!("client-no-endpoint-remedy"))
            }
            ClientError::BadIdentity { .. } => (
                ErrorCode::IdentityMalformed,
                tr!("client-no-endpoint"),
                tr!("identity-damaged-remedy"),
            ),
            ClientError::Unavailable { last, .. } | ClientError::NotYet { last }
                if last.contains(tr!("records-period-unindexed")) =>
            {
                (ErrorCode::Unavailable, tr!("period-unindexed"), tr!("period-unindexed-remedy"))
            }
            ClientError::Unavailable { .. } => (
                ErrorCode::Unavailable,
                tr!("client-cluster-unreachable"),
                tr!("client-cluster-unreachable-remedy"),
            ),
            ClientError::NotYet { .. } => (
                ErrorCode::Unavailable,
                tr!("client-no-node-ready"),
                tr!("client-no-node-ready-remedy"),
            ),
            ClientError::Unknown { .. } => (
                ErrorCode::OutcomeUnknown,
                tr!("client-outcome-unknown"),
                tr!("client-outcome-unknown-remedy"),
            ),
            ClientError::Refused { code, .. } => return refused(code, &why),
            // Only an SSH session can end while the process is still running.
            ClientError::KeyNotGood { .. } => {
                (ErrorCode::Ssh, tr!("client-session-ended"), tr!("client-session-ended-remedy"))
            }
            ClientError::NotPermitted { .. } => (
                ErrorCode::NotPermitted,
                tr!("client-permission-denied"),
                tr!("client-permission-denied-remedy"),
            ),
            ClientError::NotFound { .. } => {
                (ErrorCode::NotFound, tr!("client-not-found"), tr!("client-not-found-remedy"))
            }
            ClientError::Failed { code: Code::InvalidArgument, .. } => (
                ErrorCode::InvalidArgument,
                tr!("client-invalid-option"),
                tr!("client-invalid-option-remedy"),
            ),
            ClientError::Failed { code: Code::DeadlineExceeded, .. } => {
                return Self::new(
                    ErrorCode::Unavailable,
                    tr!("client-query-slow"),
                    tr!("client-query-slow-cause"),
                    tr!("client-query-slow-remedy"),
                );
            }
            ClientError::Failed { code: Code::DataLoss, .. } => (
                ErrorCode::NodeFailed,
                tr!("client-file-damaged"),
                tr!("client-file-damaged-remedy"),
            ),
            ClientError::Failed { .. } => {
                (ErrorCode::NodeFailed, tr!("client-node-failed"), tr!("client-node-failed-remedy"))
            }
        };
        Self::new(code, what, why, remedy)
    }
}

/// Returns an error's localised message. Text from a node is untrusted, so control characters are
/// removed.
pub(crate) fn localised_message(error: &ClientError) -> String {
    if let ClientError::Failed { code: Code::InvalidArgument, message } = error {
        return localise_received(&sanitise(message)).into_owned();
    }
    match error.refusal() {
        Some(refused) => rejection_message(&refused),
        None => localise_received(&sanitise(&error.to_string())).into_owned(),
    }
}

/// Returns the localised message of a node's rejection, with control characters removed.
pub(crate) fn rejection_message(Refused { code, message, values, .. }: &Refused) -> String {
    sanitise(&refusal(code, message, values)).into_owned()
}

/// Returns the failure with which the cluster would reject a command.
pub(crate) fn predicted_rejection(rejection: &Refused) -> Failure {
    refused(&rejection.code, &rejection_message(rejection))
}

/// Converts a rejection into a failure that includes its code.
fn refused(code: &str, message: &str) -> Failure {
    let message = format!("{}: {message}", sanitise(code));
    if code == "stale-revision" {
        return Failure::new(
            ErrorCode::StalePlan,
            tr!("client-conflict"),
            message,
            tr!("client-conflict-remedy"),
        );
    }
    Failure::new(
        ErrorCode::Refused,
        tr!("client-rejected"),
        message,
        tr!("client-rejected-remedy", code = sanitise(code)),
    )
}
