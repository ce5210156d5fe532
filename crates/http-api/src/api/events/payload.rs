//! The public event types. Their doc comments become the catalogue in the OpenAPI document and in
//! `docs/integrate/events.md`.

use client::record::Channel;
use proto::api::v1::watch_response::OfferedContact;
use proto::stored::v1 as stored;
use proto::stored::v1::{agent_event, contact_event};
use schemars::JsonSchema;
use serde::Serialize;

use crate::api::quality::ReviewEvent;
use crate::views::{self, Record, ScreenPop, Time, format_time, word};

/// An event's type, without the `quorumcall.` prefix, and its data.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(tag = "type", content = "data")]
pub(crate) enum Payload<'a> {
    /// A contact arrived.
    #[serde(rename = "contact.enqueued")]
    Enqueued {
        /// The requested queue.
        queue: &'a str,
        channel: Channel,
        /// Priority, from 0 to 9.
        priority: u32,
        /// Site that carries the contact's media.
        site: &'a str,
        /// Ingress or client that enqueued the contact.
        put_in_by: &'a str,
    },
    /// A contact is waiting again, or in another queue. A new contact emits `contact.enqueued`.
    #[serde(rename = "contact.queued")]
    Queued {
        /// The queue in which the contact waits.
        queue: &'a str,
    },
    /// A contact was offered to an agent. A ring-all queue emits one event per agent.
    #[serde(rename = "contact.offered")]
    Offered {
        /// ID of the agent.
        agent: &'a str,
        /// Site at which the agent works.
        site: &'a str,
        /// The queue in which the contact waited.
        queue: &'a str,
        /// The contact's details. Null if the contact closed before the event was sent.
        screen_pop: Option<ScreenPop>,
    },
    /// An offer ended without a conversation.
    #[serde(rename = "contact.offer-ended")]
    OfferEnded {
        /// ID of the agent.
        agent: &'a str,
        /// The cause, such as `declined` or `bridge-failed`.
        how: String,
    },
    /// An agent accepted an offer.
    #[serde(rename = "contact.accepted")]
    Accepted {
        /// ID of the agent.
        agent: &'a str,
    },
    /// The conversation started.
    #[serde(rename = "contact.connected")]
    Connected {
        /// ID of the agent.
        agent: &'a str,
        /// The customer's waiting time.
        waited_ms: u64,
    },
    /// The agent put the customer on hold.
    #[serde(rename = "contact.held")]
    Held {},
    /// The agent took the customer off hold.
    #[serde(rename = "contact.retrieved")]
    Retrieved {},
    /// An agent transferred a contact.
    #[serde(rename = "contact.transferred")]
    Transferred {
        /// The transferring agent.
        agent: &'a str,
        /// The previous queue.
        from: &'a str,
        /// The new queue.
        to: &'a str,
    },
    /// A waiting contact overflowed, or was moved, to another queue.
    #[serde(rename = "contact.overflowed")]
    Overflowed {
        /// The previous queue.
        from: &'a str,
        /// The new queue.
        to: &'a str,
    },
    /// An integration changed a waiting contact's priority.
    #[serde(rename = "contact.priority-changed")]
    PriorityChanged {
        /// The previous priority.
        from: u32,
        /// The new priority.
        to: u32,
    },
    /// An integration changed a contact's attributes. Read the contact for the new values.
    #[serde(rename = "contact.attributes-changed")]
    AttributesChanged {},
    /// An integration added notes or set the disposition, possibly after the contact closed.
    #[serde(rename = "contact.annotated")]
    Annotated {},
    /// A waiting call became a callback.
    #[serde(rename = "contact.became-callback")]
    BecameCallback {},
    /// The conversation ended, and the agent started wrap-up.
    #[serde(rename = "contact.wrap-up-started")]
    WrapUpStarted {
        /// ID of the agent.
        agent: &'a str,
    },
    /// The disposition or the resolved flag was set, possibly after the contact closed.
    #[serde(rename = "contact.disposition-set")]
    DispositionSet {
        /// Disposition code. Absent if unchanged.
        #[serde(skip_serializing_if = "Option::is_none")]
        disposition: Option<&'a str>,
        /// Whether the customer's issue was resolved. Absent if unchanged.
        #[serde(skip_serializing_if = "Option::is_none")]
        resolved: Option<bool>,
    },
    /// The ingress reported a recording, possibly after the contact closed.
    #[serde(rename = "contact.recording-set")]
    RecordingSet {
        /// Location of the recording.
        recording: &'a str,
    },
    /// The customer rated a contact, possibly after it closed.
    #[serde(rename = "contact.csat-received")]
    CsatReceived {
        /// The score, from 0 to 100.
        csat: u32,
    },
    /// The customer answered the Net Promoter Score (NPS) question, possibly after the contact
    /// closed.
    #[serde(rename = "contact.nps-received")]
    NpsReceived {
        /// The answer, from 0 to 10.
        nps: u32,
    },
    /// A contact closed. The data is its record, without notes and history.
    #[serde(rename = "contact.closed")]
    Closed(Box<Record>),
    /// A supervisor scored an agent's part in a contact. Calibrations emit no events.
    #[serde(rename = "contact.review-scored")]
    ReviewScored(ReviewEvent),
    /// The reviewed agent disputed an item.
    #[serde(rename = "contact.review-disputed")]
    ReviewDisputed(ReviewEvent),
    /// A supervisor decided a dispute, which may have raised the score.
    #[serde(rename = "contact.review-resolved")]
    ReviewResolved(ReviewEvent),
    /// An agent logged in.
    #[serde(rename = "agent.logged-in")]
    LoggedIn {
        /// Site at which the agent works.
        site: &'a str,
    },
    /// An agent became ready for contacts.
    #[serde(rename = "agent.ready")]
    Ready {},
    /// An agent became not ready, for example for a break or after a missed offer.
    #[serde(rename = "agent.not-ready")]
    NotReady {},
    /// The connection to an agent's desktop or site was lost.
    #[serde(rename = "agent.unreachable")]
    Unreachable {},
    /// An unreachable agent did not reconnect in time.
    #[serde(rename = "agent.offline")]
    Offline {},
    /// An agent logged out, or was logged out.
    #[serde(rename = "agent.logged-out")]
    LoggedOut {},
    /// Streams only, as the SSE event `checkpoint`: advances `Last-Event-ID`.
    #[serde(rename = "stream.checkpoint")]
    Checkpoint {},
    /// Streams only, as the SSE event `events-missed`: an erased customer's events may be missing.
    #[serde(rename = "stream.events-missed")]
    StreamEventsMissed {
        /// End of the affected period.
        to: Option<Time>,
    },
    /// Webhooks only: sent when a webhook is saved or tested.
    #[serde(rename = "webhook.test")]
    WebhookTest {},
    /// Webhooks only: events expired before delivery, or were withheld after an erasure.
    #[serde(rename = "webhook.events-missed")]
    WebhookEventsMissed(Missed),
}

/// Period whose events could not be delivered to a webhook in time.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Missed {
    /// Start of the affected period.
    #[schemars(required)]
    from: Option<Time>,
    /// End of the affected period.
    #[schemars(required)]
    to: Option<Time>,
}

impl From<stored::MissedEvents> for Missed {
    fn from(missed: stored::MissedEvents) -> Self {
        Self { from: format_time(missed.from_ms), to: format_time(missed.to_ms) }
    }
}

impl<'a> Payload<'a> {
    /// Returns the subject and payload of a cluster event, or `None` if the event is not public.
    /// `offered` has the details of the contacts that the event's log entry offers.
    pub(super) fn of(
        event: &'a stored::Event,
        offered: &[OfferedContact],
    ) -> Option<(&'a str, Self)> {
        match event.event.as_ref()? {
            stored::event::Event::Contact(about) => {
                Some((&about.contact, Self::of_contact(about, offered)?))
            }
            stored::event::Event::Agent(about) => Some((&about.agent, Self::of_agent(about)?)),
            _ => None,
        }
    }

    fn of_contact(about: &'a stored::ContactEvent, offered: &[OfferedContact]) -> Option<Self> {
        use contact_event::{
            Accepted, Connected, DispositionSet, Enqueued, Event as E, Offered, Overflowed,
            Transferred,
        };
        Some(match about.event.as_ref()? {
            E::Enqueued(new) => {
                let Enqueued { queue, priority, site, ingress: put_in_by, .. } = new;
                let (channel, priority) = (new.channel().into(), *priority);
                Self::Enqueued { queue, channel, priority, site, put_in_by }
            }
            E::Queued(queue) => Self::Queued { queue },
            E::Offered(Offered { agent, site, queue, .. }) => {
                let screen_pop = offered.iter().find(|it| it.id == about.contact).map(Into::into);
                Self::Offered { agent, site, queue, screen_pop }
            }
            E::OfferEnded(offer) => {
                let how = word(offer.end().as_str_name(), "OFFER_END");
                Self::OfferEnded { agent: &offer.agent, how }
            }
            E::Accepted(Accepted { agent, .. }) => Self::Accepted { agent },
            E::Connected(Connected { agent, waited_ms, .. }) => {
                Self::Connected { agent, waited_ms: *waited_ms }
            }
            E::Held(_) => Self::Held {},
            E::Retrieved(_) => Self::Retrieved {},
            E::WrapUpStarted(agent) => Self::WrapUpStarted { agent },
            E::Transferred(Transferred { agent, from, to }) => {
                Self::Transferred { agent, from, to }
            }
            E::Overflowed(Overflowed { from, to, .. }) => Self::Overflowed { from, to },
            E::PriorityChanged(change) => {
                Self::PriorityChanged { from: change.from, to: change.to }
            }
            E::AttributesChanged(_) => Self::AttributesChanged {},
            E::Annotated(_) => Self::Annotated {},
            E::BecameCallback(_) => Self::BecameCallback {},
            E::DispositionSet(DispositionSet { disposition, resolved }) => {
                Self::DispositionSet { disposition: Some(disposition), resolved: Some(*resolved) }
            }
            E::SubjectSet(code) => Self::DispositionSet { disposition: Some(code), resolved: None },
            E::ResolvedSet(resolved) => {
                Self::DispositionSet { disposition: None, resolved: Some(*resolved) }
            }
            E::RecordingSet(recording) => Self::RecordingSet { recording },
            E::CsatReceived(score) => Self::CsatReceived { csat: *score },
            E::NpsReceived(score) => Self::NpsReceived { nps: *score },
            E::Closed(record) => Self::Closed(Box::new(views::record_view(record))),
            E::Reviewed(notice) => {
                let review = stored::ReviewNotice::clone(notice).into();
                match notice.step() {
                    stored::ReviewStep::Scored => Self::ReviewScored(review),
                    stored::ReviewStep::Disputed => Self::ReviewDisputed(review),
                    stored::ReviewStep::Resolved => Self::ReviewResolved(review),
                    stored::ReviewStep::Unspecified => return None,
                }
            }
            // Routing steps, and instructions for a voice ingress.
            _ => return None,
        })
    }

    fn of_agent(about: &'a stored::AgentEvent) -> Option<Self> {
        use agent_event::Event as E;
        Some(match about.event.as_ref()? {
            E::LoggedIn(session) => Self::LoggedIn { site: &session.site },
            E::LoggedOut(_) => Self::LoggedOut {},
            E::Unreachable(_) => Self::Unreachable {},
            E::Offline(_) => Self::Offline {},
            E::Ready(_) => Self::Ready {},
            E::NotReady(_) => Self::NotReady {},
            _ => return None,
        })
    }
}
