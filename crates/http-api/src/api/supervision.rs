//! Supervisor actions: moving agents between queues, and monitor, whisper and barge.
//! [`centre`](super::centre) sets agent states, and [`waiting`](super::waiting) handles waiting
//! contacts.

use std::collections::BTreeMap;

use hyper::Response;
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::{Command, EndMove, MoveAgent};
use proto::stored::v1::contact_command::{self, Overhear};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::cluster::administration::{wrap_config_command, wrap_contact_command};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::docs::SUPERVISOR_ROLES;
use crate::routing::{Change, ResourceId, Route};
use crate::views::Grade;

/// An agent's grade in each queue, by queue id. A grade is a routing priority from 1 (highest)
/// to 10.
pub(crate) type Grades = BTreeMap<String, Grade>;

/// A move of an agent to other queues.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
struct Move {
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
struct Ear {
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

/// Validates the reason that a supervisor must give for the audit log. An empty reason is rejected.
pub(super) fn required_reason(reason: String) -> Result<Option<String>, Problem> {
    match reason.is_empty() {
        true => Err(Problem::bad_request("a `reason` is required for the audit log")),
        false => Ok(Some(reason)),
    }
}

/// Builds the command that reassigns an agent's queues and, optionally, home site.
pub(crate) fn move_command(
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

pub(super) fn routes() -> Vec<Route> {
    const MOVER_ROLES: &str = "Requires the supervisor or operator role and a user session, not an \
        API key. Recorded in the audit log.";
    vec![
        Route::action("/v1/agents/{agent}/move", move_agent)
            .calls("Administration/Configure")
            .with_docs(
                "moveAgent",
                "Move an agent to other queues, temporarily or permanently",
                MOVER_ROLES,
            )
            .with_body::<Move>(),
        Route::action("/v1/agents/{agent}/move-back", end_agent_move)
            .calls("Administration/Configure")
            .with_docs("moveAgentBack", "End an agent's temporary move early", MOVER_ROLES)
            .with_body::<EarlyEnd>(),
        Route::action("/v1/contacts/{contact}/listen", monitor)
            .calls("Administration/SteerContact")
            .with_docs(
                "listen",
                "Monitor a conversation from a supervisor's phone",
                SUPERVISOR_ROLES,
            )
            .with_body::<Ear>(),
    ]
}

async fn move_agent(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, to): Change<Move>,
) -> Result<Response<Body>, Problem> {
    let Move { queues, home_site, for_ms, revision, reason } = to;
    let reason = required_reason(reason)?;
    let command = move_command(id, queues, home_site, for_ms, Some(revision));
    context.submit_change(&idempotency, reason, wrap_config_command(command)).await
}

/// Ends an agent's temporary reassignment early.
async fn end_agent_move(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, end): Change<EarlyEnd>,
) -> Result<Response<Body>, Problem> {
    let EarlyEnd { revision, reason } = end;
    let end = EndMove { agent: id, expected: Some(revision) };
    context.submit_change(&idempotency, reason, wrap_config_command(Command::EndMove(end))).await
}

/// Rings a supervisor's phone and joins it to the conversation of `contact`, in monitor,
/// whisper or barge mode.
async fn monitor(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Change(idempotency, monitor): Change<Ear>,
) -> Result<Response<Body>, Problem> {
    let Ear { phone, site, how, reason } = monitor;
    let how = match how {
        How::Listen => stored::Overhearing::Listen,
        How::Whisper => stored::Overhearing::Whisper,
        How::Barge => stored::Overhearing::Barge,
    };
    let overhear =
        Overhear { contact, phone: Some(stored::Phone { name: phone, site }), how: how.into() };
    let command = wrap_contact_command(contact_command::Command::Overhear(overhear));
    context.submit_change(&idempotency, Some(reason), command).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::parse::parse_json;

    #[test]
    fn move_requires_reason_and_revision() {
        assert!(
            parse_json::<Move>(br#"{"queues":{"billing":1},"revision":5,"reason":"x"}"#).is_ok()
        );
        for invalid in [
            r#"{"queues":{"billing":1},"reason":"x"}"#,
            r#"{"queues":{"billing":1},"revision":5}"#,
            r#"{"queues":["billing"],"revision":5,"reason":"x"}"#,
        ] {
            assert!(parse_json::<Move>(invalid.as_bytes()).is_err(), "{invalid}");
        }
        let monitor = parse_json::<Ear>(br#"{"phone":"7001","site":"kyiv","reason":"training"}"#);
        assert!(
            matches!(monitor, Ok(Ear { how: How::Listen, .. })),
            "the default mode is silent monitoring: {monitor:?}"
        );
        assert!(parse_json::<Ear>(br#"{"phone":"7001","site":"kyiv"}"#).is_err());
    }
}
