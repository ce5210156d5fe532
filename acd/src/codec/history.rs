//! Protobuf conversion of contact histories, for the state and records.

use proto::stored::v1;

use super::record::{any_duration, any_duration_or_none, any_time};
use super::stored::{Stored, missing_oneof, stored_messages, stored_words};
use crate::call_quality::CallQuality;
use crate::event_history::{
    CarryOver, ChunkSummary as Passages, HistoryChunk as Passage, HistoryEntry as Moment,
    HistoryEvent, OpenWrapUp, SimpleEvent as Plain, WithAgent,
};
use crate::ids::{AgentId, ContactId, QueueId, SiteId};
use crate::rejection::Rejection;
use crate::time::Millis;

stored_messages! {
    CallQuality { connection, packets, lost, jitter_ms }
    Moment { what; after as after_ms => any_duration }
    Passage {
        origin, channel, is_question, earlier, carried, moments, targets;
        arrived as arrived_ms => any_time,
    }
    Passages { moments, queues, agents, sites, carried }
    CarryOver { queue, is_call, with, wrap_ups; entered as entered_ms => any_duration }
    WithAgent {
        agent, site;
        answered as answered_ms => any_duration_or_none,
        held as held_ms => any_duration_or_none,
        hold as hold_ms => any_duration,
        over as over_ms => any_duration_or_none,
    }
    OpenWrapUp { agent, site, queue, has_called; since as since_ms => any_duration }
}

stored_words! {
    Plain {
        Connected, Held, Retrieved, HungUp, Ended, PassedOut, Scheduled, Stranded,
        Resumed, Orphaned, Adopted, WrapUp, Due, CalledDespiteIsland, PriorityRaised,
        PriorityLowered, AttributesChanged, Annotated, TurnedAway, RefusedToCarrier, InIvr,
        IslandConversation, AgentInitiated
    }
}

impl Stored<Option<v1::moment::What>> for HistoryEvent {
    fn to_stored(&self) -> Option<v1::moment::What> {
        use v1::moment as wire;
        Some(match self {
            Self::Enqueued(queue) => wire::What::Enqueued(queue.to_stored()),
            Self::Overflowed { to, cause } => {
                let (to, cause) = (to.to_stored(), cause.to_stored());
                wire::What::Overflowed(wire::Overflowed { to, cause })
            }
            Self::Transferred(to) => wire::What::Transferred(to.to_stored()),
            Self::Offered { agent, site } => {
                let (agent, site) = (agent.to_stored(), site.to_stored());
                wire::What::Offered(wire::Offered { agent, site })
            }
            Self::OfferEnded(end) => wire::What::OfferEnded(end.to_stored()),
            Self::Consulted(consult) => wire::What::Consulted(consult.to_stored()),
            Self::Conferred(consult) => wire::What::Conferred(consult.to_stored()),
            Self::RedialOf(contact) => wire::What::RedialOf(contact.to_stored()),
            Self::Redialled(contact) => wire::What::Redialled(contact.to_stored()),
            Self::CallQuality(quality) => wire::What::CallQuality(quality.to_stored()),
            Self::WrappedUp(agent) => wire::What::WrappedUp(agent.to_stored()),
            Self::Plain(plain) => wire::What::Plain(plain.to_stored()),
            Self::BecameCallback(cause) => {
                wire::What::BecameCallback(cause.map_or(0, |cause| cause.to_stored()))
            }
            Self::LeftOut(count) => wire::What::LeftOut(*count),
            Self::Shortened { count, hold } => {
                wire::What::Shortened(wire::Shortened { count: *count, hold_ms: hold.0 })
            }
        })
    }

    fn from_stored(stored: Option<v1::moment::What>, at: &'static str) -> Result<Self, Rejection> {
        use v1::moment as wire;
        Ok(match stored.ok_or_else(|| missing_oneof(at))? {
            wire::What::Enqueued(queue) => Self::Enqueued(QueueId::new(&queue)?),
            wire::What::Overflowed(wire::Overflowed { to, cause }) => Self::Overflowed {
                to: QueueId::new(&to)?,
                cause: Stored::from_stored(cause, "Overflowed.cause")?,
            },
            wire::What::Transferred(to) => Self::Transferred(QueueId::new(&to)?),
            wire::What::Offered(wire::Offered { agent, site }) => {
                Self::Offered { agent: AgentId::new(&agent)?, site: SiteId::new(&site)? }
            }
            wire::What::OfferEnded(end) => Self::OfferEnded(Stored::from_stored(end, at)?),
            wire::What::Consulted(consult) => Self::Consulted(ContactId::new(&consult)?),
            wire::What::Conferred(consult) => Self::Conferred(ContactId::new(&consult)?),
            wire::What::RedialOf(contact) => Self::RedialOf(ContactId::new(&contact)?),
            wire::What::Redialled(contact) => Self::Redialled(ContactId::new(&contact)?),
            wire::What::CallQuality(quality) => {
                Self::CallQuality(Stored::from_stored(quality, at)?)
            }
            wire::What::WrappedUp(agent) => Self::WrappedUp(AgentId::new(&agent)?),
            wire::What::Plain(plain) => Self::Plain(Stored::from_stored(plain, at)?),
            wire::What::BecameCallback(0) => Self::BecameCallback(None),
            wire::What::BecameCallback(cause) => {
                Self::BecameCallback(Some(Stored::from_stored(cause, at)?))
            }
            wire::What::LeftOut(count) => Self::LeftOut(count),
            wire::What::Shortened(wire::Shortened { count, hold_ms }) => {
                Self::Shortened { count, hold: Millis(hold_ms) }
            }
        })
    }
}
