//! Supervisor actions for waiting and unserved customers: moving, removing and dismissing contacts,
//! and closing and reopening queues.

use hyper::Response;
use proto::stored::v1::config_command::{self, ReopenQueue};
use proto::stored::v1::contact_command::{self, Dismiss, Move, Remove};
use schemars::JsonSchema;
use serde::Deserialize;

use super::supervision::{EarlyEnd, required_reason};
use crate::cluster::administration::{wrap_config_command, wrap_contact_command};
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::parse_time;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::docs::SUPERVISOR_ROLES;
use crate::routing::{Change, ResourceId, Route};

const CLOSE_ROLES: &str = "Requires the supervisor or operator role and a user session, not an \
     API key. Recorded in the audit log.";

/// A move of a contact to another queue.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct NewQueue {
    queue: String,
    reason: Option<String>,
}

/// A request to remove an unanswered contact.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct Removal {
    reason: String,
}

/// A request to dismiss an unserved customer's contact.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct Dismissal {
    /// The contact's queue, which must be within the caller's scope.
    queue: String,
    reason: String,
}

/// A queue closure that overrides the opening hours.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct Closure {
    /// Time at which the queue reopens automatically.
    #[schemars(extend("format" = "date-time"))]
    until: String,
    /// Whether to reject the waiting contacts as well.
    #[serde(default)]
    flush: bool,
    /// Expected revision of the queue.
    revision: u64,
    reason: String,
}

impl Closure {
    /// Converts a supervisor's request into the command that closes `queue`. Also returns the
    /// reason for the audit log.
    fn into_command(
        self,
        queue: &str,
    ) -> Result<(config_command::Command, Option<String>), Problem> {
        let Self { until, flush, revision, reason } = self;
        let close = config_command::CloseQueue {
            queue: queue.to_owned(),
            until_ms: parse_time(&until)?,
            flush,
            expected: Some(revision),
        };
        Ok((config_command::Command::CloseQueue(close), required_reason(reason)?))
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::action("/v1/contacts/{contact}/move", move_contact)
            .calls("Administration/SteerContact")
            .with_docs(
                "moveContact",
                "Move an unanswered contact to another queue",
                SUPERVISOR_ROLES,
            )
            .with_body::<NewQueue>(),
        Route::action("/v1/contacts/{contact}/remove", remove_contact)
            .calls("Administration/SteerContact")
            .with_docs(
                "removeContact",
                "Reject an unanswered contact and remove it from its queue",
                SUPERVISOR_ROLES,
            )
            .with_body::<Removal>(),
        Route::action("/v1/contacts/{contact}/dismiss", dismiss_contact)
            .calls("Administration/SteerContact")
            .with_docs(
                "dismissContact",
                "Dismiss a closed contact from the customers to call back",
                SUPERVISOR_ROLES,
            )
            .with_body::<Dismissal>(),
        Route::action("/v1/queues/{queue}/close", close_queue)
            .calls("Administration/Configure")
            .with_docs(
                "closeQueue",
                "Close a queue until a given time, overriding its opening hours",
                CLOSE_ROLES,
            )
            .with_body::<Closure>(),
        Route::action("/v1/queues/{queue}/reopen", reopen_queue)
            .calls("Administration/Configure")
            .with_docs("reopenQueue", "Reopen a closed queue early", CLOSE_ROLES)
            .with_body::<EarlyEnd>(),
    ]
}

async fn move_contact(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, to): Change<NewQueue>,
) -> Result<Response<Body>, Problem> {
    let NewQueue { queue: to, reason } = to;
    let command = contact_command::Command::Move(Move { contact: id, to });
    context.submit_change(&idempotency, reason, wrap_contact_command(command)).await
}

/// Removes a waiting contact from its queue on behalf of a supervisor, who must give a reason
/// for the audit log.
async fn remove_contact(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, removal): Change<Removal>,
) -> Result<Response<Body>, Problem> {
    let command = contact_command::Command::Remove(Remove { contact: id });
    context
        .submit_change(
            &idempotency,
            required_reason(removal.reason)?,
            wrap_contact_command(command),
        )
        .await
}

async fn dismiss_contact(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, dismissal): Change<Dismissal>,
) -> Result<Response<Body>, Problem> {
    let Dismissal { queue, reason } = dismissal;
    let command = contact_command::Command::Dismiss(Dismiss { queue, contacts: vec![id] });
    context
        .submit_change(&idempotency, required_reason(reason)?, wrap_contact_command(command))
        .await
}

async fn close_queue(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, closure): Change<Closure>,
) -> Result<Response<Body>, Problem> {
    let (command, reason) = closure.into_command(&id)?;
    context.submit_change(&idempotency, reason, wrap_config_command(command)).await
}

/// Reopens a temporarily closed queue early, on behalf of a supervisor.
async fn reopen_queue(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, end): Change<EarlyEnd>,
) -> Result<Response<Body>, Problem> {
    let EarlyEnd { revision, reason } = end;
    let reopen = ReopenQueue { queue: id, expected: Some(revision) };
    let command = wrap_config_command(config_command::Command::ReopenQueue(reopen));
    context.submit_change(&idempotency, reason, command).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queue_closure_requires_end_time_and_reason() {
        let command = |body: &str| {
            let closure: Closure = serde_json::from_str(body).expect("a closure");
            closure.into_command("billing")
        };
        let until = r#""until":"2026-12-21T20:30:00+02:00","revision":5"#;
        let close = config_command::CloseQueue {
            queue: "billing".to_owned(),
            until_ms: 1_797_877_800_000,
            flush: false,
            expected: Some(5),
        };
        let expected = (config_command::Command::CloseQueue(close), Some("fire drill".to_owned()));
        assert_eq!(command(&format!(r#"{{{until},"reason":"fire drill"}}"#)), Ok(expected));
        assert!(command(&format!(r#"{{{until},"reason":""}}"#)).is_err());
        assert!(command(r#"{"until":"soon","revision":5,"reason":"x"}"#).is_err());
    }
}
