//! Supervisor actions: moving agents between queues, and monitor, whisper and barge.
//! [`centre`](super::centre) sets agent states, [`waiting`](super::waiting) handles waiting
//! contacts, and [`forecast`](super::forecast) previews the effects.

use std::collections::BTreeMap;

use hyper::Response;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::{Command, EndMove, MoveAgent};
use proto::stored::v1::contact_command::{self, Overhear};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::administration::{Once, of_config, of_contact};
use super::answer::{Body, DONE, ok};
use super::centre::NewState;
use super::problem::Problem;
use super::routes::Supervises;
use super::views::Grade;
use super::visit::Visit;

/// An agent's grade for each queue.
pub(super) type Grades = BTreeMap<String, Grade>;

/// Other queues for an agent.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct Move {
    /// All queues that the agent serves then, with the grade of each.
    queues: Grades,
    /// The city that the agent belongs to in reports. null: as it is.
    home_site: Option<String>,
    /// For how long. null: for good.
    for_ms: Option<u64>,
    /// That of the agent when this was planned. If it has changed, nothing is done.
    revision: u64,
    /// Why, for the audit trail.
    reason: String,
}

/// The end of something before its time: of a move, or of the closure of a queue.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct EarlyEnd {
    /// That of the agent or queue when this was planned. If it has changed, nothing is done.
    pub revision: u64,
    /// Why, for the audit trail.
    pub reason: Option<String>,
}

/// A phone from which a supervisor listens.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct Ear {
    /// Its name in the telephone system of its city, or a number with `+`.
    phone: String,
    /// The city of the phone.
    site: String,
    #[serde(default)]
    how: How,
    /// Why, for the audit trail.
    reason: String,
}

/// Who hears the supervisor: nobody, the agent alone, or all.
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

/// Validates a mandatory reason.
pub(super) fn needed(reason: String) -> Result<Option<String>, Problem> {
    match reason.is_empty() {
        true => Err(Problem::bad_request("this needs a `reason`, for the audit trail")),
        false => Ok(Some(reason)),
    }
}

/// Builds the command that moves an agent.
pub(super) fn move_command(
    agent: String,
    queues: Grades,
    home_site: Option<String>,
    duration_ms: Option<u64>,
    expected: Option<u64>,
) -> Command {
    let queues =
        queues.into_iter().map(|(queue, Grade(grade))| stored::Assignment { queue, grade });
    let queues = queues.collect();
    Command::MoveAgent(MoveAgent { agent, queues, home_site, duration_ms, expected })
}

impl Visit {
    /// Performs a supervisor action on the agent, contact or queue `name`.
    pub async fn supervise(
        &self,
        what: Supervises,
        name: &str,
        once: &Once,
        body: &[u8],
    ) -> Result<Response<Body>, Problem> {
        match what {
            Supervises::SteerAgent => self.steer_agent(name, once, NewState::parse(body)?).await,
            Supervises::MoveAgent => self.move_agent(name, once, parse(body)?).await,
            Supervises::EndAgentMove => self.end_agent_move(name, once, parse(body)?).await,
            Supervises::Overhear => self.overhear(name, once, parse(body)?).await,
            Supervises::MoveContact => self.move_contact(name, once, parse(body)?).await,
            Supervises::RemoveContact => self.remove_contact(name, once, parse(body)?).await,
            Supervises::CloseQueue => self.close_queue(name, once, parse(body)?).await,
            Supervises::ReopenQueue => self.reopen_queue(name, once, parse(body)?).await,
        }
    }

    async fn move_agent(&self, id: &str, once: &Once, to: Move) -> Result<Response<Body>, Problem> {
        let Move { queues, home_site, for_ms, revision, reason } = to;
        let reason = needed(reason)?;
        let command = move_command(id.to_owned(), queues, home_site, for_ms, Some(revision));
        self.change(once, reason, of_config(command)).await
    }

    /// Ends an agent's temporary move.
    async fn end_agent_move(
        &self,
        id: &str,
        once: &Once,
        end: EarlyEnd,
    ) -> Result<Response<Body>, Problem> {
        let EarlyEnd { revision, reason } = end;
        let end = EndMove { agent: id.to_owned(), expected: Some(revision) };
        self.change(once, reason, of_config(Command::EndMove(end))).await
    }

    /// Submits a change whose response carries no data.
    pub async fn change(
        &self,
        once: &Once,
        reason: Option<String>,
        command: Group,
    ) -> Result<Response<Body>, Problem> {
        self.make(once, reason, command).await?;
        Ok(ok(&DONE))
    }

    /// Rings a supervisor's phone to monitor a conversation.
    async fn overhear(
        &self,
        contact: &str,
        once: &Once,
        ear: Ear,
    ) -> Result<Response<Body>, Problem> {
        let Ear { phone, site, how, reason } = ear;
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
        let command = of_contact(contact_command::Command::Overhear(overhear));
        self.change(once, Some(reason), command).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn move_requires_reason_and_revision() {
        assert!(parse::<Move>(br#"{"queues":{"billing":1},"revision":5,"reason":"x"}"#).is_ok());
        for wrong in [
            r#"{"queues":{"billing":1},"reason":"x"}"#,
            r#"{"queues":{"billing":1},"revision":5}"#,
            r#"{"queues":["billing"],"revision":5,"reason":"x"}"#,
        ] {
            assert!(parse::<Move>(wrong.as_bytes()).is_err(), "{wrong}");
        }
        let ear = parse::<Ear>(br#"{"phone":"7001","site":"kyiv","reason":"training"}"#);
        assert!(matches!(ear, Ok(Ear { how: How::Listen, .. })), "nobody hears them: {ear:?}");
        assert!(parse::<Ear>(br#"{"phone":"7001","site":"kyiv"}"#).is_err());
    }
}
