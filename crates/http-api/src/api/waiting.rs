//! Supervisor actions for waiting contacts: moving and removing contacts, and closing and reopening
//! queues.

use hyper::Response;
use proto::stored::v1::config_command::{self, ReopenQueue};
use proto::stored::v1::contact_command::{self, Move, Remove};
use schemars::JsonSchema;
use serde::Deserialize;

use super::administration::{Idempotency, wrap_config_command, wrap_contact_command};
use super::extract::parse_time;
use super::problem::Problem;
use super::request_context::RequestContext;
use super::responses::Body;
use super::supervision::{EarlyEnd, required_reason};

/// A move of a contact to another queue.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct NewQueue {
    queue: String,
    reason: Option<String>,
}

/// A request to remove an unanswered contact.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct Removal {
    reason: String,
}

/// A queue closure that overrides the opening hours.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct Closure {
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

impl RequestContext {
    pub async fn move_contact(
        &self,
        id: &str,
        once: &Idempotency,
        to: NewQueue,
    ) -> Result<Response<Body>, Problem> {
        let NewQueue { queue: to, reason } = to;
        let command = contact_command::Command::Move(Move { contact: id.to_owned(), to });
        self.submit_change(once, reason, wrap_contact_command(command)).await
    }

    /// Removes a waiting contact from its queue on behalf of a supervisor, who must give a reason
    /// for the audit log.
    pub async fn remove_contact(
        &self,
        id: &str,
        idempotency: &Idempotency,
        removal: Removal,
    ) -> Result<Response<Body>, Problem> {
        let command = contact_command::Command::Remove(Remove { contact: id.to_owned() });
        self.submit_change(
            idempotency,
            required_reason(removal.reason)?,
            wrap_contact_command(command),
        )
        .await
    }

    pub async fn close_queue(
        &self,
        id: &str,
        once: &Idempotency,
        closure: Closure,
    ) -> Result<Response<Body>, Problem> {
        let (command, reason) = closure.into_command(id)?;
        self.submit_change(once, reason, wrap_config_command(command)).await
    }

    /// Reopens a temporarily closed queue early, on behalf of a supervisor.
    pub async fn reopen_queue(
        &self,
        id: &str,
        idempotency: &Idempotency,
        end: EarlyEnd,
    ) -> Result<Response<Body>, Problem> {
        let EarlyEnd { revision, reason } = end;
        let reopen = ReopenQueue { queue: id.to_owned(), expected: Some(revision) };
        let command = wrap_config_command(config_command::Command::ReopenQueue(reopen));
        self.submit_change(idempotency, reason, command).await
    }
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
