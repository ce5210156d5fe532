//! An agent's status, as reported by the cluster.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acd::board::AgentActivity;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::presence::Presence as State;

use crate::failure::Failure;
use crate::output::{AgentMetrics, OutgoingMetrics, duration, missing_field_failure};
use crate::text::labels::{self, NotReady};

#[derive(Debug, Serialize)]
pub struct AgentRow {
    pub id: String,
    /// The agent's presence: `offline`, `ready`, `not-ready` or `unreachable`.
    pub presence: &'static str,
    /// Why the agent is not ready.
    pub reason: Option<NotReady>,
    /// The not-ready reason that takes effect once the agent is idle.
    pub pending: Option<NotReady>,
    /// The id of the node that holds the agent's session.
    pub node: Option<u64>,
    /// When the agent last became busy or idle.
    pub since_ms: u64,
    /// The agent's activity: `talking`, `writing`, `connecting`, `ringing`, `on-hold`, `wrap-up`,
    /// or else the same as `presence`.
    pub doing: String,
    pub doing_since_ms: u64,
    /// When the activity starts to count as overlong. `None` if it has no threshold.
    #[serde(skip)]
    pub long_from_ms: Option<u64>,
    /// The agent's current queues and grades.
    pub queues: BTreeMap<String, u32>,
    /// A temporary move to other queues.
    pub moved: Option<MoveStatus>,
    /// Offers and contacts, in order of arrival.
    pub work: Vec<WorkRow>,
    /// The media for which the agent gets no offers after missing one (RONA).
    pub closed_media: Vec<&'static str>,
    /// The agent's phone.
    pub phone: Option<PhoneRow>,
    /// Whether the agent works by phone only, without a desktop.
    pub alone: bool,
    /// The revision, for optimistic concurrency in plans.
    pub revision: u64,
    /// The agent's metrics, or `None` if the user may not see them.
    pub metrics: Option<AgentMetrics>,
    /// Metrics of the agent's outbound calls, if there were any.
    pub outgoing: Option<OutgoingMetrics>,
    #[serde(flatten)]
    pub now: client::live::Agent,
}

#[derive(Debug, Serialize)]
pub struct PhoneRow {
    pub name: String,
    pub site: String,
}

/// An offer or contact of an agent.
#[derive(Debug, Serialize)]
pub struct WorkRow {
    pub contact: String,
    pub stage: String,
    pub queue: String,
}

/// A temporary move to other queues.
#[derive(Debug, Serialize)]
pub struct MoveStatus {
    pub home_site: String,
    pub until_ms: u64,
}

super::flatten::flattened!(AgentRow, Agent);

impl AgentRow {
    pub fn of(stored: api::AgentStatus) -> Result<Self, Failure> {
        let closed_media = stored.closed_media().map(labels::medium).collect();
        let now = (&stored).into();
        let api::AgentStatus {
            config,
            revision,
            presence,
            pending,
            session,
            moved,
            closed_media: _,
            activity_since_ms,
            work,
            metrics,
            phone,
            alone,
            outgoing,
            doing: activity,
            doing_since_ms,
            long_from_ms,
            set_by: _,
            teams: _,
            options: _,
            offer_block: _,
        } = stored;
        let config =
            config.ok_or_else(|| missing_field_failure(tr!("response-agent-without-name")))?;
        let (presence, reason) = match presence.and_then(|presence| presence.presence) {
            Some(State::Ready(_)) => ("ready", None),
            Some(State::NotReady(reason)) => ("not-ready", Some(NotReady::of(&reason))),
            Some(State::Unreachable(_)) => ("unreachable", None),
            Some(State::Offline(_)) => ("offline", None),
            None => ("unknown", None),
        };
        let (served, moved) = match moved {
            Some(stored::TemporaryMove { queues, home_site, until_ms }) => {
                (queues, Some(MoveStatus { home_site, until_ms }))
            }
            None => (config.queues, None),
        };
        let node = session.map(|session| session.node);
        let (activity, doing_since_ms) = match activity.is_empty() {
            // Nodes of earlier releases report only stages.
            true => {
                let activity = work.first().map_or(presence, |work| match work.stage.as_str() {
                    "offered" => "ringing",
                    "accepted" => "connecting",
                    "held" => "on-hold",
                    "wrap-up" => "wrap-up",
                    _ => "talking",
                });
                (activity.to_owned(), activity_since_ms)
            }
            false => (activity, doing_since_ms),
        };
        let work =
            work.into_iter().map(|api::agent_status::AgentWork { contact, stage, queue }| {
                WorkRow { contact, stage, queue }
            });
        Ok(Self {
            id: config.id,
            presence,
            reason,
            pending: pending.as_ref().map(NotReady::of),
            node,
            since_ms: activity_since_ms,
            doing: activity,
            doing_since_ms,
            long_from_ms,
            queues: served.into_iter().map(|a| (a.queue, a.grade)).collect(),
            moved,
            work: work.collect(),
            closed_media,
            phone: phone.map(|stored::Phone { name, site }| PhoneRow { name, site }),
            alone,
            revision,
            metrics: metrics.map(AgentMetrics::of),
            outgoing: outgoing.map(OutgoingMetrics::of),
            now,
        })
    }

    /// Formats the agent's presence, with the reason if not ready.
    pub(crate) fn presence_text(&self) -> String {
        self.describe_activity(self.presence)
    }

    /// Formats the agent's activity, such as `talking, then not ready: lunch`.
    fn activity_text(&self) -> String {
        self.describe_activity(&self.doing)
    }

    /// Formats the agent's state for supervisors, such as `break: lunch`. An agent with a contact
    /// is never shown as ready.
    pub fn state_text(&self) -> String {
        match self.reason.as_ref().filter(|_| self.doing == "not-ready") {
            Some(NotReady { kind: "said", said: Some(reason) }) => tr!("agent-state-break", reason),
            Some(why) => why.describe(),
            None => self.block_text().unwrap_or_else(|| self.activity_text()),
        }
    }

    /// Formats what keeps offers from a ready agent, such as `no offers: lviv is off duty`.
    fn block_text(&self) -> Option<String> {
        let block = self.offer_block.as_ref().filter(|_| self.doing == "ready")?;
        let site = block.site.as_deref().unwrap_or_default();
        let why = match block.cause.as_str() {
            "off-duty" => tr!("agent-block-off-duty", site),
            "maintenance" => tr!("agent-block-maintenance", site),
            "site-down" => tr!("agent-block-site-down", site),
            "site-returning" => tr!("agent-block-site-returning", site),
            "phone-drained" => tr!("agent-block-phone-drained", site),
            "no-softphone" => tr!("agent-block-no-softphone").into(),
            "no-queues" => tr!("agent-block-no-queues").into(),
            "no-capacity" => tr!("agent-block-no-capacity").into(),
            "missed-offers" => tr!("agent-block-missed-offers").into(),
            other => other.to_owned(),
        };
        Some(match block.cause.as_str() {
            _ if block.total => tr!("agent-state-no-offers", why),
            "phone-drained" | "no-softphone" => tr!("agent-state-no-calls", why),
            _ => tr!("agent-state-some-offers", why),
        })
    }

    /// Formats the agent's contact activity and its duration, such as `talking 2m 14s`. Empty if
    /// there is none.
    pub(crate) fn contact_activity_text(&self, now_ms: u64) -> String {
        match self.doing == self.presence {
            true => String::new(),
            false => {
                let since = duration(now_ms.saturating_sub(self.doing_since_ms));
                format!("{} {since}", state_label(&self.doing))
            }
        }
    }

    fn describe_activity(&self, word: &str) -> String {
        let reason = self.reason.as_ref().filter(|_| word == "not-ready");
        let reason = reason.map(|why| format!(": {}", why.describe()));
        let pending = self.pending.as_ref();
        let pending = pending.map(|why| tr!("agent-state-pending-not-ready", why = why.describe()));
        let word = state_label(word);
        let by = self.phone.as_ref().filter(|_| self.alone);
        let by = by.map(|PhoneRow { name, site }| tr!("agent-state-by-phone", phone = name, site));
        let [pending, by] = [pending, by].map(|part| part.map(|part| format!(", {part}")));
        let parts = [reason, pending, by].map(Option::unwrap_or_default);
        format!("{word}{}", parts.concat())
    }

    pub fn queues_text(&self) -> String {
        queues_text(&self.queues)
    }
}

/// Returns the machine-readable keyword of each activity and not-ready reason, with the prefix that
/// [`AgentRow::state_text`] shows for it.
pub fn state_keywords() -> Vec<(&'static str, String)> {
    let activity = AgentActivity::ALL
        .map(AgentActivity::word)
        .map(|word| (word, state_label(word).into_owned()));
    let why = |kind, text| (kind, NotReady { kind, said: text }.describe());
    let reasons = ["logged-in", "rona", "phone-off", "other-call"].map(|kind| why(kind, None));
    let text =
        [("said", tr!("agent-state-break", reason = "")), why("supervisor", Some(String::new()))];
    activity.into_iter().chain(reasons).chain(text).collect()
}

/// Returns the human-readable, translated name of a state.
pub(crate) fn state_label(state: &str) -> Cow<'_, str> {
    i18n::text(match state {
        "not-ready" => "not ready",
        "on-hold" => "on hold",
        state => state,
    })
}

/// Formats queues with their grades, such as `billing 1, general 2`.
pub(crate) fn queues_text(queues: &BTreeMap<String, u32>) -> String {
    let queues: Vec<_> = queues.iter().map(|(queue, grade)| format!("{queue} {grade}")).collect();
    queues.join(", ")
}

#[cfg(test)]
mod tests {
    use stored::not_ready_reason::Reason;

    use super::*;

    fn not_ready(reason: Reason) -> stored::NotReadyReason {
        stored::NotReadyReason { reason: Some(reason) }
    }

    #[test]
    fn agent_row_includes_not_ready_reason() {
        let assignment = |queue: &str, grade| stored::Assignment { queue: queue.into(), grade };
        let row = AgentRow::of(api::AgentStatus {
            config: Some(stored::AgentConfig {
                id: "anna".into(),
                queues: vec![assignment("billing", 1)],
                ..stored::AgentConfig::default()
            }),
            presence: Some(stored::Presence {
                presence: Some(State::NotReady(not_ready(Reason::Said("lunch".into())))),
            }),
            pending: Some(not_ready(Reason::Supervisor("training".into()))),
            moved: Some(stored::TemporaryMove {
                queues: vec![assignment("general", 2), assignment("sales", 3)],
                home_site: "kyiv".into(),
                until_ms: 9,
            }),
            ..api::AgentStatus::default()
        });
        let row = row.expect("complete");
        assert_eq!(row.presence_text(), "not ready: lunch, then not ready: training (supervisor)");
        assert_eq!((row.activity_text(), &*row.doing), (row.presence_text(), "not-ready"));
        assert_eq!(row.queues_text(), "general 2, sales 3", "the queues are those of the move");
        assert!(AgentRow::of(api::AgentStatus::default()).is_err());
        let row = AgentRow::of(api::AgentStatus {
            config: Some(stored::AgentConfig::default()),
            presence: Some(stored::Presence {
                presence: Some(State::NotReady(not_ready(Reason::OtherCall(
                    stored::not_ready_reason::OtherCall {},
                )))),
            }),
            phone: Some(stored::Phone { name: "201".into(), site: "kyiv".into() }),
            alone: true,
            ..api::AgentStatus::default()
        });
        let mut row = row.expect("complete");
        assert_eq!(row.presence_text(), "not ready: on another call, on phone 201 at kyiv");
        "on-hold".clone_into(&mut row.doing);
        assert_eq!(row.activity_text(), "on hold, on phone 201 at kyiv");
    }
}
