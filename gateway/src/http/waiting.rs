//! Supervisor actions for waiting contacts: moving and removing contacts, and closing and reopening
//! queues.

use hyper::Response;
use proto::stored::v1::config_command::{self, ReopenQueue};
use proto::stored::v1::contact_command::{self, Move, Remove};
use schemars::JsonSchema;
use serde::Deserialize;

use super::administration::{Once, of_config, of_contact};
use super::answer::Body;
use super::parts::parse_time;
use super::problem::Problem;
use super::supervision::{EarlyEnd, needed};
use super::visit::Visit;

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
    /// Returns the command and its reason.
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
        Ok((config_command::Command::CloseQueue(close), needed(reason)?))
    }
}

impl Visit {
    pub async fn move_contact(
        &self,
        id: &str,
        once: &Once,
        to: NewQueue,
    ) -> Result<Response<Body>, Problem> {
        let NewQueue { queue: to, reason } = to;
        let command = contact_command::Command::Move(Move { contact: id.to_owned(), to });
        self.change(once, reason, of_contact(command)).await
    }

    /// Removes a waiting contact.
    pub async fn remove_contact(
        &self,
        id: &str,
        once: &Once,
        removal: Removal,
    ) -> Result<Response<Body>, Problem> {
        let command = contact_command::Command::Remove(Remove { contact: id.to_owned() });
        self.change(once, needed(removal.reason)?, of_contact(command)).await
    }

    pub async fn close_queue(
        &self,
        id: &str,
        once: &Once,
        closure: Closure,
    ) -> Result<Response<Body>, Problem> {
        let (command, reason) = closure.into_command(id)?;
        self.change(once, reason, of_config(command)).await
    }

    /// Reopens a closed queue.
    pub async fn reopen_queue(
        &self,
        id: &str,
        once: &Once,
        end: EarlyEnd,
    ) -> Result<Response<Body>, Problem> {
        let EarlyEnd { revision, reason } = end;
        let reopen = ReopenQueue { queue: id.to_owned(), expected: Some(revision) };
        let command = of_config(config_command::Command::ReopenQueue(reopen));
        self.change(once, reason, command).await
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
