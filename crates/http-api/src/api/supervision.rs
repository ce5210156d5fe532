//! Supervisor actions: moving agents between queues, and monitor, whisper and barge.
//! [`centre`](super::centre) sets agent states, [`waiting`](super::waiting) handles waiting
//! contacts, and [`preview`](super::preview) predicts the effects.

use std::collections::BTreeMap;

use hyper::Response;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::{Command, EndMove, MoveAgent};
use proto::stored::v1::contact_command::{self, Overhear};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::administration::{Idempotency, wrap_config_command, wrap_contact_command};
use super::centre::NewState;
use super::problem::Problem;
use super::request_context::RequestContext;
use super::responses::{Body, DONE, ok};
use super::routes::SupervisorAction;
use super::views::Grade;

/// An agent's grade in each queue, by queue id. A grade is a routing priority from 1 (highest)
/// to 10.
pub(super) type Grades = BTreeMap<String, Grade>;

/// A move of an agent to other queues.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct Move {
    /// All queues that the agent will serve, each with a grade.
    queues: Grades,
    /// The agent's home site in reports; null leaves it unchanged.
    home_site: Option<String>,
    /// Duration of the move; null for a permanent move.
    for_ms: Option<u64>,
    /// Expected revision of the agent. The request is rejected if it has changed.
    revision: u64,
    /// Reason for the audit log.
    reason: String,
}

/// A request to end an agent's move or a queue's closure early.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct EarlyEnd {
    /// Expected revision of the agent or queue. The request is rejected if it has changed.
    pub revision: u64,
    /// Reason for the audit log.
    pub reason: Option<String>,
}

/// The phone from which a supervisor monitors a call.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct Ear {
    /// Name of the phone in its site's PBX, or a number beginning with `+`.
    phone: String,
    /// Site of the phone.
    site: String,
    #[serde(default)]
    how: How,
    /// Reason for the audit log.
    reason: String,
}

/// Who can hear the supervisor: nobody (monitor), the agent only (whisper), or everyone (barge).
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum How {
    #[default]
    Listen,
    Whisper,
    Barge,
}

/// Parses the body of a supervisor's request.
fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    serde_json::from_slice(body).map_err(|error| Problem::bad_request(error.to_string()))
}

/// Validates the reason that a supervisor must give for the audit log. An empty reason is rejected.
pub(super) fn required_reason(reason: String) -> Result<Option<String>, Problem> {
    match reason.is_empty() {
        true => Err(Problem::bad_request("a `reason` is required for the audit log")),
        false => Ok(Some(reason)),
    }
}

/// Builds the command that reassigns an agent's queues and, optionally, home site.
pub(super) fn move_command(
    agent: String,
    queues: Grades,
    home_site: Option<String>,
    duration_ms: Option<u64>,
    expected_revision: Option<u64>,
) -> Command {
    let queues =
        queues.into_iter().map(|(queue, Grade(grade))| stored::Assignment { queue, grade });
    let queues = queues.collect();
    Command::MoveAgent(MoveAgent {
        agent,
        queues,
        home_site,
        duration_ms,
        expected: expected_revision,
    })
}

impl RequestContext {
    /// Performs a supervisor action on the agent, contact or queue `name`.
    pub async fn supervise(
        &self,
        action: SupervisorAction,
        name: &str,
        idempotency: &Idempotency,
        body: &[u8],
    ) -> Result<Response<Body>, Problem> {
        match action {
            SupervisorAction::SetAgentState => {
                self.set_agent_state(name, idempotency, NewState::parse(body)?).await
            }
            SupervisorAction::MoveAgent => self.move_agent(name, idempotency, parse(body)?).await,
            SupervisorAction::EndAgentMove => {
                self.end_agent_move(name, idempotency, parse(body)?).await
            }
            SupervisorAction::Monitor => self.monitor(name, idempotency, parse(body)?).await,
            SupervisorAction::MoveContact => {
                self.move_contact(name, idempotency, parse(body)?).await
            }
            SupervisorAction::RemoveContact => {
                self.remove_contact(name, idempotency, parse(body)?).await
            }
            SupervisorAction::CloseQueue => self.close_queue(name, idempotency, parse(body)?).await,
            SupervisorAction::ReopenQueue => {
                self.reopen_queue(name, idempotency, parse(body)?).await
            }
        }
    }

    async fn move_agent(
        &self,
        id: &str,
        once: &Idempotency,
        to: Move,
    ) -> Result<Response<Body>, Problem> {
        let Move { queues, home_site, for_ms, revision, reason } = to;
        let reason = required_reason(reason)?;
        let command = move_command(id.to_owned(), queues, home_site, for_ms, Some(revision));
        self.submit_change(once, reason, wrap_config_command(command)).await
    }

    /// Ends an agent's temporary reassignment early.
    async fn end_agent_move(
        &self,
        id: &str,
        idempotency: &Idempotency,
        end: EarlyEnd,
    ) -> Result<Response<Body>, Problem> {
        let EarlyEnd { revision, reason } = end;
        let end = EndMove { agent: id.to_owned(), expected: Some(revision) };
        self.submit_change(idempotency, reason, wrap_config_command(Command::EndMove(end))).await
    }

    /// Commits a supervisor's command idempotently, with `reason` for the audit log, and responds
    /// with a bare acknowledgement.
    pub async fn submit_change(
        &self,
        idempotency: &Idempotency,
        reason: Option<String>,
        command: Group,
    ) -> Result<Response<Body>, Problem> {
        self.commit(idempotency, reason, command).await?;
        Ok(ok(&DONE))
    }

    /// Rings a supervisor's phone and joins it to the conversation of `contact`, in monitor,
    /// whisper or barge mode.
    async fn monitor(
        &self,
        contact: &str,
        idempotency: &Idempotency,
        monitor: Ear,
    ) -> Result<Response<Body>, Problem> {
        let Ear { phone, site, how, reason } = monitor;
        let how = match how {
            How::Listen => stored::Overhearing::Listen,
            How::Whisper => stored::Overhearing::Whisper,
            How::Barge => stored::Overhearing::Barge,
        };
        let overhear = Overhear {
            contact: contact.to_owned(),
            phone: Some(stored::Phone { name: phone, site }),
            how: how.into(),
        };
        let command = wrap_contact_command(contact_command::Command::Overhear(overhear));
        self.submit_change(idempotency, Some(reason), command).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn move_requires_reason_and_revision() {
        assert!(parse::<Move>(br#"{"queues":{"billing":1},"revision":5,"reason":"x"}"#).is_ok());
        for invalid in [
            r#"{"queues":{"billing":1},"reason":"x"}"#,
            r#"{"queues":{"billing":1},"revision":5}"#,
            r#"{"queues":["billing"],"revision":5,"reason":"x"}"#,
        ] {
            assert!(parse::<Move>(invalid.as_bytes()).is_err(), "{invalid}");
        }
        let monitor = parse::<Ear>(br#"{"phone":"7001","site":"kyiv","reason":"training"}"#);
        assert!(
            matches!(monitor, Ok(Ear { how: How::Listen, .. })),
            "the default mode is silent monitoring: {monitor:?}"
        );
        assert!(parse::<Ear>(br#"{"phone":"7001","site":"kyiv"}"#).is_err());
    }
}
