//! JSON types for closed contacts, as used in reports and records. Fields may be added but never
//! renamed.

use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;
use stored::moment::{Offered, Overflowed, Shortened, What};

use crate::labels::{all, word};

/// The kind of a contact. `callback`: the customer is called back. `outgoing`: an agent called the customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline, extend("enum" = channels()))]
pub struct Channel(pub String);

impl From<stored::Channel> for Channel {
    fn from(channel: stored::Channel) -> Self {
        Self(word(channel.as_str_name(), "CHANNEL"))
    }
}

/// How a contact ended.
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

/// What reports tell of a closed contact.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ClosedContact {
    /// Its kind at the end.
    pub channel: Channel,
    /// 0 to 9: higher ones are answered earlier.
    pub priority: u32,
    /// Who put it in.
    pub ingress: String,
    /// Where its media was.
    pub site: String,
    /// The queue it was in last.
    pub queue: String,
    /// The agent it was with last.
    pub agent: Option<String>,
    /// Where that agent worked.
    pub agent_site: Option<String>,
    /// How it ended.
    pub outcome: Outcome,
    /// When it arrived, in ms since 1970 in UTC.
    pub arrived_ms: u64,
    /// When it entered its last queue, in ms since 1970 in UTC.
    pub entered_queue_ms: u64,
    /// When it was answered last, in ms since 1970 in UTC.
    pub answered_ms: Option<u64>,
    /// When it was closed, in ms since 1970 in UTC.
    pub closed_ms: u64,
    /// Conversation without hold.
    pub talk_ms: u64,
    /// Time on hold.
    pub hold_ms: u64,
    /// Wrap-up of all its agents.
    pub wrap_up_ms: u64,
    /// How often an agent passed it on.
    pub transfers: u32,
    /// Offers that came to nothing.
    pub failed_offers: u32,
    /// The subject that an agent noted.
    pub disposition: Option<String>,
    /// Whether the customer was helped.
    pub resolved: Option<bool>,
    /// Where its recording is.
    pub recording: Option<String>,
    /// Notes of its agents. Those that were written after the end are in `amendments`.
    pub notes: Option<String>,
}

impl ClosedContact {
    /// Converts a stored record.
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
        }
    }
}

/// What became known of a contact beside its record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Amendment {
    /// The customer's rating, from 0 to 100.
    pub csat: Option<u32>,
    /// The subject, as noted by an agent who had passed the contact on or whose wrap-up was over.
    pub disposition: Option<String>,
    /// Whether the customer was helped.
    pub resolved: Option<bool>,
    /// The number outside to which an agent passed the customer on.
    pub passed_out: Option<String>,
    /// Where the recording is, as the front end told it later.
    pub recording: Option<String>,
    /// Notes that an agent wrote later.
    pub notes: Option<String>,
}

impl Amendment {
    /// Converts a stored amendment. Returns `None` for an amendment from a newer release, or for
    /// part of the contact's history, which the record covers.
    pub fn of(stored: &stored::Amendment) -> Option<Self> {
        use stored::amendment::What;
        let nothing = Self::default();
        Some(match stored.what.clone()? {
            What::Csat(score) => Self { csat: Some(score), ..nothing },
            What::Disposition(noted) => {
                let (disposition, resolved) = (Some(noted.disposition), noted.resolved);
                Self { disposition, resolved, ..nothing }
            }
            What::Resolved(resolved) => Self { resolved: Some(resolved), ..nothing },
            What::PassedOut(number) => Self { passed_out: Some(number), ..nothing },
            What::Recording(reference) => Self { recording: Some(reference), ..nothing },
            What::Notes(notes) => Self { notes: Some(notes), ..nothing },
            What::Passage(_) | What::WrappedUp(_) => return None,
        })
    }
}

/// A moment on the way of a contact.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Moment {
    /// The time since the contact arrived.
    pub after_ms: u64,
    /// enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred,
    /// became-callback, hung-up, ended, wrap-up, wrapped-up, …
    pub what: String,
    /// The queue that it came to.
    pub queue: Option<String>,
    /// Who got the offer, or has wrapped up after a transfer.
    pub agent: Option<String>,
    /// Where that agent worked.
    pub site: Option<String>,
    /// Why it went to another queue, or why the offer came to nothing.
    pub cause: Option<String>,
    /// The contact of the question to a colleague.
    pub consult: Option<String>,
    /// For `left-out`, and `shortened` in older records: how many moments are missing here.
    pub count: Option<u32>,
    /// For `shortened`: the time on hold among them.
    pub hold_ms: Option<u64>,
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
