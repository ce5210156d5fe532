//! Converts client errors into user-facing failures.

use std::io;
use std::path::Path;

use client::{CertificateExpired, ClientError, IdentityError};
use language::{received, refusal, tr};
use proto::api::v1::answer::Refused;
use tonic::Code;

use crate::failure::{ErrorCode, Failure};
use crate::output::plain;

/// Returns the failure for an unusable identity.
pub fn no_identity(path: &Path, error: &IdentityError) -> Failure {
    let what = tr!("the identity {path} cannot be used", path = path.display());
    let why = received(&error.to_string()).into_owned();
    let (code, remedy) = match error {
        IdentityError::File { error } => match error.kind() {
            io::ErrorKind::NotFound => (
                ErrorCode::IdentityMissing,
                tr!(
                    "name the file with --identity or QUORUMCALL_IDENTITY; `quorumcall node init` \
                     and `found` write operator.identity, `quorumcall node issue` makes others"
                ),
            ),
            io::ErrorKind::PermissionDenied => {
                (ErrorCode::FileForbidden, tr!("run as the user it belongs to, or use your own"))
            }
            _ => (ErrorCode::FileUnreadable, tr!("check the disk and try again")),
        },
        IdentityError::Exposed { .. } => (
            ErrorCode::IdentityExposed,
            tr!("chmod 600 it; if others use this machine they may have the key: have a new one \
                 issued"),
        ),
        IdentityError::Malformed { .. } => (
            ErrorCode::IdentityMalformed,
            tr!("restore the file as it was issued, or have a new one issued"),
        ),
    };
    Failure::new(code, what, why, remedy)
}

/// Returns the failure for an identity whose certificate has expired.
pub fn expired_identity(path: &Path, error: &CertificateExpired) -> Failure {
    Failure::new(
        ErrorCode::CertificateDate,
        tr!("the identity {path} cannot be used", path = path.display()),
        received(&error.to_string()).into_owned(),
        tr!(
            "ask an admin to run `quorumcall identity issue`, or run `quorumcall node issue` where \
             the CA key is; if the date is in the future, correct this machine's clock"
        ),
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
        let why = told(error);
        let (code, what, remedy) = match error {
            ClientError::NoEndpoint | ClientError::BadEndpoint { .. } => (
                ErrorCode::NoEndpoint,
                tr!("no node was asked"),
                tr!("name nodes with --endpoint HOST:PORT, or have an identity issued that names \
                     them"),
            ),
            ClientError::BadIdentity { .. } => (
                ErrorCode::IdentityMalformed,
                tr!("no node was asked"),
                tr!("restore the file as it was issued, or have a new one issued"),
            ),
            ClientError::Unavailable { .. } => (
                ErrorCode::Unavailable,
                tr!("the cluster does not answer"),
                tr!("see whether its nodes run and whether a majority of them reach each other; \
                     ask others with --endpoint, or wait longer with --timeout"),
            ),
            ClientError::NotYet { .. } => (
                ErrorCode::Unavailable,
                tr!("no node is ready for this yet"),
                tr!("ask others with --endpoint, or try again later"),
            ),
            ClientError::Unknown { .. } => (
                ErrorCode::OutcomeUnknown,
                tr!("the outcome is not known"),
                tr!("check whether it was done before you repeat it"),
            ),
            ClientError::Refused { code, .. } => return refused(code, &why),
            // Only an SSH session can end while the process is still running.
            ClientError::KeyNotGood { .. } => {
                (ErrorCode::Ssh, tr!("you are no longer logged in"), tr!("log in again"))
            }
            ClientError::NotPermitted { .. } => (
                ErrorCode::NotPermitted,
                tr!("you may not do this"),
                tr!("ask an admin for the role, or somebody who has it to act"),
            ),
            ClientError::NotFound { .. } => (
                ErrorCode::NotFound,
                tr!("it does not exist"),
                tr!(
                    "check the spelling; with --linearizable the node catches up before it answers"
                ),
            ),
            ClientError::Failed { code: Code::InvalidArgument, message } => {
                return Self::new(
                    ErrorCode::InvalidArgument,
                    tr!("an option is not as it has to be"),
                    received(&plain(message)).into_owned(),
                    tr!("correct it; `--help` says what each option takes"),
                );
            }
            ClientError::Failed { .. } => (
                ErrorCode::NodeFailed,
                tr!("the node could not do it"),
                tr!("see the node's log; it and this program may be of different releases"),
            ),
        };
        Self::new(code, what, why, remedy)
    }
}

/// Returns an error's localised message. Text from a node is untrusted, so control characters are
/// removed.
pub(crate) fn told(error: &ClientError) -> String {
    match error.refusal() {
        Some(refused) => rejection_message(&refused),
        None => received(&plain(&error.to_string())).into_owned(),
    }
}

/// Like `told`, for a rejection reported by a node.
pub(crate) fn rejection_message(Refused { code, message, values, .. }: &Refused) -> String {
    plain(&refusal(code, message, values)).into_owned()
}

/// Converts a rejection into a failure that includes its code.
fn refused(code: &str, why: &str) -> Failure {
    let why = format!("{}: {why}", plain(code));
    if code == "stale-revision" {
        return Failure::new(
            ErrorCode::StalePlan,
            tr!("somebody else has changed it since"),
            why,
            tr!("check its current state, then decide again"),
        );
    }
    Failure::new(
        ErrorCode::Refused,
        tr!("the contact centre refused it"),
        why,
        tr!("`quorumcall explain {code}` says what to do", code = plain(code)),
    )
}
