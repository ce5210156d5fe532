//! JSON types for closed contacts, as used in reports and records. Fields may be added but never
//! renamed.

use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;
use stored::moment::{Offered, Overflowed, Shortened, What};

use super::labels::{all, word};
use super::quality::CallQuality;
use super::responses::ConversationFigures;
pub use super::script::ScriptResult;

/// Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call
/// made by an agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline, extend("enum" = channels()))]
pub struct Channel(pub String);

impl From<stored::Channel> for Channel {
    fn from(channel: stored::Channel) -> Self {
        Self(word(channel.as_str_name(), "CHANNEL"))
    }
}

/// Final outcome of a contact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline, extend("enum" = outcomes()))]
pub struct Outcome(pub String);

impl From<stored::Outcome> for Outcome {
    fn from(outcome: stored::Outcome) -> Self {
        Self(word(outcome.as_str_name(), "OUTCOME"))
    }
}

fn channels() -> Vec<Channel> {
    all::<stored::Channel>().map(Into::into).collect()
}

fn outcomes() -> Vec<Outcome> {
    all::<stored::Outcome>().map(Into::into).collect()
}

/// Report record of a closed contact.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ClosedContact {
    /// Channel at the time the contact was closed.
    pub channel: Channel,
    /// Priority, from 0 to 9; higher priorities are answered first.
    pub priority: u32,
    /// Ingress that enqueued the contact.
    pub ingress: String,
    /// Site that carried the contact's media.
    pub site: String,
    /// The contact's last queue.
    pub queue: String,
    /// Last agent who handled the contact.
    pub agent: Option<String>,
    /// Site where the agent was working.
    pub agent_site: Option<String>,
    /// Final outcome.
    pub outcome: Outcome,
    /// Arrival time, in ms since the Unix epoch.
    pub arrived_ms: u64,
    /// Time of entry into the last queue, in ms since the Unix epoch.
    pub entered_queue_ms: u64,
    /// Time when the contact was last answered, in ms since the Unix epoch.
    pub answered_ms: Option<u64>,
    /// Time when the contact was closed, in ms since the Unix epoch.
    pub closed_ms: u64,
    /// Talk time, excluding hold.
    pub talk_ms: u64,
    /// Hold time.
    pub hold_ms: u64,
    /// Total wrap-up time of all agents.
    pub wrap_up_ms: u64,
    /// Number of transfers by agents.
    pub transfers: u32,
    /// Number of unsuccessful offers.
    pub failed_offers: u32,
    /// Disposition code assigned by an agent.
    pub disposition: Option<String>,
    /// Whether the customer's issue was resolved.
    pub resolved: Option<bool>,
    /// Location of the recording.
    pub recording: Option<String>,
    /// Agents' notes. Notes written after the contact was closed are in `amendments`.
    pub notes: Option<String>,
    /// Message count and response times. Omitted if the contact has no messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conversation: Option<ConversationFigures>,
    /// Answers to the agent script. Omitted if no script was started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub script: Option<ScriptResult>,
}

impl ClosedContact {
    /// Converts a stored contact record to its JSON form.
    pub fn of(record: &stored::ContactRecord) -> Self {
        Self {
            channel: record.channel().into(),
            priority: record.priority,
            ingress: record.ingress.clone(),
            site: record.site.clone(),
            queue: record.queue.clone(),
            agent: record.agent.clone(),
            agent_site: record.agent_site.clone(),
            outcome: record.outcome().into(),
            arrived_ms: record.arrived_ms,
            entered_queue_ms: record.entered_queue_ms,
            answered_ms: record.answered_ms,
            closed_ms: record.closed_ms,
            talk_ms: record.talk_ms,
            hold_ms: record.hold_ms,
            wrap_up_ms: record.wrap_up_ms,
            transfers: record.transfers,
            failed_offers: record.failed_offers,
            disposition: record.disposition.clone(),
            resolved: record.resolved,
            recording: record.recording.clone(),
            notes: record.notes.clone(),
            conversation: ConversationFigures::of(record),
            script: ScriptResult::of(record),
        }
    }
}

/// Information added to a contact separately from its record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Amendment {
    /// The customer's rating, from 0 to 100.
    pub csat: Option<u32>,
    /// The customer's answer to the Net Promoter Score (NPS) question, from 0 to 10.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nps: Option<u32>,
    /// Disposition code assigned by an agent after a transfer or after wrap-up ended.
    pub disposition: Option<String>,
    /// Whether the customer's issue was resolved.
    pub resolved: Option<bool>,
    /// External number to which an agent transferred the customer.
    pub passed_out: Option<String>,
    /// Location of the recording, as reported later by the ingress.
    pub recording: Option<String>,
    /// Notes added later by an agent.
    pub notes: Option<String>,
    /// `true` if a supervisor dismissed the contact from the list of unserved customers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dismissed: Option<bool>,
}

impl Amendment {
    /// Converts a stored amendment to its JSON form. Returns `None` for an amendment from a newer
    /// release, and for history and script answers, which the record already includes.
    pub fn of(stored: &stored::Amendment) -> Option<Self> {
        use stored::amendment::What;
        let nothing = Self::default();
        Some(match stored.what.clone()? {
            What::Csat(score) => Self { csat: Some(score), ..nothing },
            What::Nps(score) => Self { nps: Some(score), ..nothing },
            What::Disposition(noted) => {
                let (disposition, resolved) = (Some(noted.disposition), noted.resolved);
                Self { disposition, resolved, ..nothing }
            }
            What::Resolved(resolved) => Self { resolved: Some(resolved), ..nothing },
            What::PassedOut(number) => Self { passed_out: Some(number), ..nothing },
            What::Recording(reference) => Self { recording: Some(reference), ..nothing },
            What::Notes(notes) => Self { notes: Some(notes), ..nothing },
            What::Dismissed(_) => Self { dismissed: Some(true), ..nothing },
            What::Passage(_) | What::WrappedUp(_) | What::ServedOnIsland(_) | What::Script(_) => {
                return None;
            }
        })
    }
}

/// An event in a contact's history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Moment {
    /// Time since the contact arrived, in ms.
    pub after_ms: u64,
    /// Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held,
    /// retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, …
    pub what: String,
    /// Queue that the contact entered.
    pub queue: Option<String>,
    /// Agent who received the offer, or who finished wrap-up after a transfer.
    pub agent: Option<String>,
    /// Site where the agent was working.
    pub site: Option<String>,
    /// Reason for the move to another queue, or for the unsuccessful offer.
    pub cause: Option<String>,
    /// Contact id of the consultation.
    pub consult: Option<String>,
    /// Id of the other contact, for `redial-of` and `redialled`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// Number of omitted events, for `left-out` (and `shortened` in older records).
    pub count: Option<u32>,
    /// Hold time within the omitted events, for `shortened`.
    pub hold_ms: Option<u64>,
    /// Audio quality of the agent's softphone, for `call-quality`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quality: Option<CallQuality>,
}

impl Moment {
    /// Converts a stored history event. Returns `None` for an event from a newer release.
    pub fn of(stored: &stored::Moment) -> Option<Self> {
        let at = |what: &str| Self {
            after_ms: stored.after_ms,
            what: what.to_owned(),
            ..Self::default()
        };
        let why = |cause: stored::OverflowCause| Some(word(cause.as_str_name(), "OVERFLOW_CAUSE"));
        Some(match stored.what.clone()? {
            What::Enqueued(queue) => Self { queue: Some(queue), ..at("enqueued") },
            What::Overflowed(moved) => {
                let cause = why(moved.cause());
                let Overflowed { to, .. } = moved;
                Self { queue: Some(to), cause, ..at("overflowed") }
            }
            What::Transferred(to) => Self { queue: Some(to), ..at("transferred") },
            What::Offered(Offered { agent, site }) => {
                Self { agent: Some(agent), site: Some(site), ..at("offered") }
            }
            What::OfferEnded(end) => {
                let end = stored::OfferEnd::try_from(end).unwrap_or_default();
                Self { cause: Some(word(end.as_str_name(), "OFFER_END")), ..at("offer-ended") }
            }
            What::Consulted(consult) => Self { consult: Some(consult), ..at("consulted") },
            What::Conferred(consult) => Self { consult: Some(consult), ..at("conferred") },
            What::RedialOf(other) => Self { contact: Some(other), ..at("redial-of") },
            What::Redialled(other) => Self { contact: Some(other), ..at("redialled") },
            What::CallQuality(it) => Self { quality: Some(it.into()), ..at("call-quality") },
            What::WrappedUp(agent) => Self { agent: Some(agent), ..at("wrapped-up") },
            // The customer requested the callback.
            What::BecameCallback(0) => at("became-callback"),
            What::BecameCallback(cause) => {
                let cause = cause.try_into().unwrap_or_default();
                Self { cause: why(cause), ..at("became-callback") }
            }
            What::LeftOut(count) => Self { count: Some(count), ..at("left-out") },
            What::Shortened(Shortened { count, hold_ms }) => {
                Self { count: Some(count), hold_ms: Some(hold_ms), ..at("shortened") }
            }
            What::Plain(plain) => {
                let plain = stored::Plain::try_from(plain).unwrap_or_default();
                at(&word(plain.as_str_name(), "PLAIN"))
            }
        })
    }
}

/// Returns whether a `live` contact in a list of unserved customers has lost its connection. A node of
/// release 0.1.6 also returns the other live contacts of a customer.
pub fn is_stranded(live: &proto::api::v1::ContactStatus) -> bool {
    live.orphaned || matches!(&*live.stage, "stranded" | "accepted")
}

/// Returns whether `contact` belongs to `campaign`. Search for the campaign's id as text, and narrow
/// the results with this, because a node matches text as a substring of any attribute.
pub fn is_in_campaign(contact: &proto::api::v1::RecordedContact, campaign: &str) -> bool {
    let attributes = contact.record.as_ref().map(|it| acd::text::Attributes::new(&it.attributes));
    let own =
        attributes.and_then(|it| it.ok()?.value(acd::features::campaigns::CAMPAIGN_ATTRIBUTE));
    own.is_some_and(|own| own == campaign)
}
