//! The outcome of an administrative command.

use acd::ids::{RequestId, Revision};
use acd::reply::Reply;
use client::{ClientError, Committed};
use i18n::{localise_static, tr};
use serde::Serialize;
use tonic::Code;

use crate::failure::Failure;
use crate::failure::client_error::localised_message;

impl Failure {
    /// Describes an unknown outcome: what is uncertain, how to check it, and the request id.
    pub(crate) fn with_unknown_outcome(
        self,
        uncertainty: &str,
        hint: &str,
        request: RequestId,
    ) -> Self {
        Self {
            what: tr!("outcome-unknown", whether = uncertainty),
            remedy: tr!(
                "outcome-unknown-remedy",
                look = hint,
                request = format_request_id(request)
            ),
            request: Some(request),
            ..self
        }
    }
}

/// Formats a request id as it appears in the audit log.
pub(crate) fn format_request_id(RequestId(id): RequestId) -> String {
    format!("{id:032x}")
}

#[derive(Clone, Debug, Serialize)]
pub(crate) struct Outcome {
    /// The outcome's keyword: `planned`, `unchanged`, `done`, `begun`, `refused`, `unknown`,
    /// `unavailable` or `not-tried`.
    outcome: &'static str,
    /// The request id in hex, as used by the cluster and the audit log.
    request: Option<String>,
    /// The object's new revision. `None` if it was not changed or the outcome is unknown.
    new_revision: Option<u64>,
    /// The error, if the command failed.
    error: Option<OutcomeError>,
}

/// Why a command failed.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct OutcomeError {
    /// The rejection code. Empty if the failure has none.
    pub code: String,
    pub message: String,
    /// The localised message.
    #[serde(skip)]
    pub told: String,
}

impl Outcome {
    /// Returns the outcome of a command that has not been executed yet.
    pub(crate) fn planned() -> Self {
        Self::with_label("planned")
    }

    /// Returns the outcome for an object that was already in the target state.
    pub(crate) fn unchanged() -> Self {
        Self::with_label("unchanged")
    }

    /// Returns the outcome of a command that was skipped because an earlier command failed.
    pub(crate) fn skipped() -> Self {
        Self::with_label("not-tried")
    }

    fn with_label(outcome: &'static str) -> Self {
        Self { outcome, request: None, new_revision: None, error: None }
    }

    /// Builds the outcome from the reply to a request.
    pub(crate) fn of(request: RequestId, reply: &Result<Committed, ClientError>) -> Self {
        match reply {
            Ok(Committed { reply: Reply::Revised { revision }, .. }) => {
                Self::done(request, Some(*revision))
            }
            Ok(_) => Self::done(request, None),
            Err(error) => Self::failed(request, error),
        }
    }

    /// Returns the outcome of a committed command. `revision` is the object's new revision, or
    /// `None` if it has none or was deleted.
    pub(crate) fn done(request: RequestId, revision: Option<Revision>) -> Self {
        let new_revision = revision.map(|Revision(revision)| revision);
        Self { request: Some(format_request_id(request)), new_revision, ..Self::with_label("done") }
    }

    /// Returns the outcome of a command executed by a single node, which assigned the request id
    /// itself.
    pub(crate) fn done_by_node() -> Self {
        Self::with_label("done")
    }

    /// Returns the outcome for an object that has been created but is not complete yet.
    pub(crate) fn created(request: RequestId) -> Self {
        Self { request: Some(format_request_id(request)), ..Self::with_label("begun") }
    }

    /// Returns the outcome of a command that failed, or whose result is unknown.
    pub(crate) fn failed(request: RequestId, error: &ClientError) -> Self {
        let (outcome, code) = match error {
            ClientError::Refused { code, .. } => ("refused", code.clone()),
            ClientError::NotPermitted { .. } => ("refused", "not-permitted".into()),
            ClientError::Failed { code: Code::InvalidArgument, .. } => ("refused", String::new()),
            ClientError::Unknown { .. } => ("unknown", String::new()),
            _ => ("unavailable", String::new()),
        };
        let (message, details) = (error.to_string(), localised_message(error));
        let error = Some(OutcomeError { code, message, told: details });
        Self { request: Some(format_request_id(request)), error, ..Self::with_label(outcome) }
    }

    /// Returns whether the command was executed.
    pub(crate) fn is_done(&self) -> bool {
        self.outcome == "done"
    }

    /// Returns the machine-readable keyword.
    pub(crate) fn as_str(&self) -> &'static str {
        self.outcome
    }

    /// Returns the error, if the command failed.
    pub(crate) fn error(&self) -> Option<&OutcomeError> {
        self.error.as_ref()
    }

    /// Returns a human-readable description.
    pub(crate) fn describe(&self) -> String {
        let mut text = localise_static(self.outcome).to_owned();
        if matches!(self.outcome, "refused" | "unknown" | "unavailable") {
            // Capitals mark outcomes that need attention.
            text = text.to_uppercase();
        }
        if let Some(revision) = self.new_revision {
            text += ", ";
            text += &tr!("revision-numbered", revision);
        }
        if let Some(error) = &self.error {
            text += &format!(" ({})", error.told);
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use client::ClientError;

    use super::*;

    #[test]
    fn invalid_argument_is_a_rejection() {
        let error = ClientError::Failed { code: Code::InvalidArgument, message: "add +380".into() };
        let outcome = Outcome::failed(RequestId(1), &error);
        assert_eq!(outcome.as_str(), "refused");
        assert!(outcome.describe().ends_with(" (add +380)"), "{}", outcome.describe());
    }

    #[test]
    fn unknown_outcome_names_its_request() {
        let failure = Failure::from_error(&ClientError::Unknown { last: "no answer".into() });
        let failure =
            failure.with_unknown_outcome("whether lviv was drained", "`look`", RequestId(0x0a1b));
        assert_eq!(failure.request, Some(RequestId(0x0a1b)));
        let line = "`quorumcall audit list --request 00000000000000000000000000000a1b`";
        assert!(failure.remedy.contains(line), "{failure}");
    }
}
