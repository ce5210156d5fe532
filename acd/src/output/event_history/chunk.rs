//! History chunks: parts of a long history that are recorded while the contact is live.
//!
//! Reports count a chunk when it is recorded, and the remainder when the contact closes. The state
//! that the remainder depends on is [carried over](CarryOver).

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::{HistoryEntry, HistoryEvent, SimpleEvent};
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::collections::lists::deduplicated;
use crate::config::ServiceTarget;
use crate::ids::{AgentId, QueueId, SiteId};
use crate::limits;
use crate::record::{queues_on, sites_on};
use crate::time::{LogTime, Millis};
use crate::values::origin::Origin;

/// Consecutive events of a long contact history, recorded separately while the contact is live.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryChunk {
    /// Time of the contact's arrival.
    pub arrived: LogTime,
    /// The channel and site at which the contact first arrived.
    pub origin: Origin,
    /// The contact's channel when the chunk was recorded.
    pub channel: Channel,
    /// Whether the contact is a consultation between agents. Reports exclude consultations.
    pub is_question: bool,
    /// The number of the contact's history events in earlier chunks.
    pub earlier: u32,
    /// The contact's state at the start of this chunk, carried over from earlier chunks.
    pub carried: CarryOver,
    /// The chunk's events, in order.
    pub moments: Vec<HistoryEntry>,
    /// The service level targets that applied, one for each of the chunk's [queues](Self::queues).
    pub targets: Vec<ServiceTarget>,
}

impl HistoryChunk {
    fn history_slice(&self) -> HistorySlice<'_> {
        HistorySlice { carried: Some(&self.carried), events: &self.moments }
    }

    /// Returns the distinct queues that the contact visited, in order.
    pub fn queues(&self) -> Vec<&QueueId> {
        deduplicated(self.history_slice().queues())
    }

    /// Returns the distinct agents who answered the contact, in order.
    pub fn agents(&self) -> Vec<&AgentId> {
        deduplicated(self.history_slice().agents())
    }

    /// Returns, in order and without duplicates, the agents who were offered the contact but did
    /// not answer it.
    #[doc(alias = "failed_offer_agents")]
    pub fn offered_in_vain(&self) -> Vec<&AgentId> {
        deduplicated(self.history_slice().offered_in_vain())
    }

    /// Returns the distinct sites whose statistics include the contact, starting with its site of
    /// origin.
    pub fn sites(&self) -> Vec<&SiteId> {
        deduplicated([&self.origin.site].into_iter().chain(self.history_slice().sites()))
    }

    /// Returns the service level target that applied in `queue`.
    pub(crate) fn target(&self, queue: &QueueId) -> Option<ServiceTarget> {
        let at = self.queues().iter().position(|other| *other == queue)?;
        self.targets.get(at).copied()
    }
}

/// A summary of the older events of a long contact history, which were moved to separate records
/// (history chunks). Stored in the live contact and in its final record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChunkSummary {
    /// The total number of events in all of the contact's history chunks.
    pub moments: u32,
    /// The first [`limits::PASSED_MAX`] distinct queues that the contact visited.
    pub queues: Vec<QueueId>,
    /// The first `limits::PASSED_MAX` distinct agents who answered the contact.
    pub agents: Vec<AgentId>,
    /// The first `limits::PASSED_MAX` distinct sites of the agents to whom the contact was offered.
    pub sites: Vec<SiteId>,
    /// The contact's state at the end of its latest history chunk, which reports need to interpret
    /// later events.
    pub carried: CarryOver,
}

impl ChunkSummary {
    /// Returns the `previous` summary, extended by the next `chunk`.
    pub(super) fn with(previous: Option<Box<Self>>, chunk: &HistoryChunk) -> Self {
        let (mut queues, mut agents, mut sites) = match previous {
            Some(previous) => (previous.queues, previous.agents, previous.sites),
            None => (Vec::new(), Vec::new(), Vec::new()),
        };
        let part = chunk.history_slice();
        extend_unique(&mut queues, part.queues());
        extend_unique(&mut agents, part.agents());
        extend_unique(&mut sites, part.sites());
        let moments = chunk.earlier.saturating_add(chunk.moments.len() as u32);
        Self { moments, queues, agents, sites, carried: chunk.carry_over() }
    }

    pub(super) fn digest(&self, out: &mut Digest) {
        let Self { moments, queues, agents, sites, carried } = self;
        out.u32(*moments);
        out.list(queues.iter(), |out, id| {
            out.str(id.as_str());
        });
        out.list(agents.iter(), |out, id| {
            out.str(id.as_str());
        });
        out.list(sites.iter(), |out, id| {
            out.str(id.as_str());
        });
        carried.digest(out);
    }
}

/// Appends those of `ids` that are not yet in `existing`, until the list holds `limits::PASSED_MAX`
/// ids.
fn extend_unique<'a, T: Clone + PartialEq + 'a>(
    existing: &mut Vec<T>,
    ids: impl Iterator<Item = &'a T>,
) {
    for id in ids {
        if existing.len() < limits::PASSED_MAX && !existing.contains(id) {
            existing.push(id.clone());
        }
    }
}

/// The state of a contact at the boundary between two chunks of its history, as needed by reports.
/// Times are relative to the contact's arrival.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CarryOver {
    /// The queue in which the contact was waiting, or from which it was answered.
    pub queue: QueueId,
    /// Time at which the contact entered `queue`, relative to its arrival.
    pub entered: Millis,
    /// Whether the contact was an outbound call that had not been transferred as of the end of the
    /// previous history chunk.
    pub is_call: bool,
    /// The contact's offer or conversation that was in progress at the boundary between two history
    /// chunks, if any.
    pub with: Option<WithAgent>,
    /// The wrap-ups, still in progress at the boundary between two history chunks, of agents who
    /// had transferred the contact.
    pub wrap_ups: Vec<OpenWrapUp>,
}

/// A contact's offer to an agent, or the conversation that followed, as of a history chunk
/// boundary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WithAgent {
    /// The agent who has the offer or conversation.
    pub agent: AgentId,
    /// The agent's site.
    pub site: SiteId,
    /// The time at which the agent answered, relative to the contact's arrival, or `None` if the
    /// offer is still unanswered.
    pub answered: Option<Millis>,
    /// The start of the current hold, relative to the contact's arrival, or `None` if the customer
    /// is not on hold.
    pub held: Option<Millis>,
    /// The total time that this agent has kept the customer on hold, excluding the current hold.
    pub hold: Millis,
    /// The end of the conversation, relative to the contact's arrival, or `None` if it has not
    /// ended.
    pub over: Option<Millis>,
}

/// The unfinished wrap-up of an agent who transferred a contact, carried from one chunk of the
/// contact's history to the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenWrapUp {
    /// The agent in wrap-up.
    pub agent: AgentId,
    /// The agent's site.
    pub site: SiteId,
    /// The queue from which the agent in wrap-up had answered the contact.
    pub queue: QueueId,
    /// The start of the wrap-up, relative to the contact's arrival.
    pub since: Millis,
    /// Whether the conversation that the agent is wrapping up was an outbound call.
    pub has_called: bool,
}

impl CarryOver {
    /// Creates the state of a contact that has just arrived.
    pub(crate) fn at_arrival(queue: QueueId, channel: Channel) -> Self {
        let is_call = channel == Channel::Outgoing;
        Self { queue, entered: Millis::ZERO, is_call, with: None, wrap_ups: Vec::new() }
    }

    fn digest(&self, out: &mut Digest) {
        let Self { queue, entered, is_call, with, wrap_ups } = self;
        out.str(queue.as_str()).u64(entered.0).u8(u8::from(*is_call));
        out.option(with.as_ref(), |out, with| {
            let WithAgent { agent, site, answered, held, hold, over } = with;
            out.str(agent.as_str()).str(site.as_str()).u64(hold.0);
            for time in [answered, held, over] {
                out.option(*time, |out, time| {
                    out.u64(time.0);
                });
            }
        });
        out.list(wrap_ups.iter(), |out, wrap_up| {
            let OpenWrapUp { agent, site, queue, since, has_called } = wrap_up;
            out.str(agent.as_str()).str(site.as_str()).str(queue.as_str());
            out.u64(since.0).u8(u8::from(*has_called));
        });
    }
}

/// Consecutive events of a contact's history, with the state carried over from earlier events.
#[derive(Clone, Copy)]
pub(crate) struct HistorySlice<'a> {
    /// The state carried over from earlier events, or `None` at the start of the history.
    carried: Option<&'a CarryOver>,
    events: &'a [HistoryEntry],
}

impl<'a> HistorySlice<'a> {
    /// Creates the final slice of a contact's history. `chunks` summarises the older events that
    /// were already recorded, and `events` are those that follow.
    pub fn of(chunks: Option<&'a ChunkSummary>, events: &'a [HistoryEntry]) -> Self {
        Self { carried: chunks.map(|chunks| &chunks.carried), events }
    }

    /// Returns the offer or conversation in progress at the start of this slice.
    fn engagement(self) -> Option<&'a WithAgent> {
        self.carried?.with.as_ref()
    }

    pub fn queues(self) -> impl Iterator<Item = &'a QueueId> {
        let first = self.carried.map(|carried| &carried.queue);
        first.into_iter().chain(queues_on(self.events))
    }

    pub fn sites(self) -> impl Iterator<Item = &'a SiteId> {
        let first = self.engagement().map(|with| &with.site);
        first.into_iter().chain(sites_on(self.events))
    }

    /// Returns the agents who answered the contact in this slice of its history.
    pub fn agents(self) -> impl Iterator<Item = &'a AgentId> {
        let with = self.engagement();
        let first = with.filter(|with| with.answered.is_some()).map(|with| &with.agent);
        let mut offered = with.map(|with| &with.agent);
        let others = self.events.iter().filter_map(move |event| match &event.what {
            HistoryEvent::Offered { agent, .. } => {
                offered = Some(agent);
                None
            }
            HistoryEvent::Plain(SimpleEvent::Connected) => offered,
            _ => None,
        });
        first.into_iter().chain(others)
    }

    /// Returns the agents who were offered the contact in this slice of its history but did not
    /// answer it.
    pub fn offered_in_vain(self) -> impl Iterator<Item = &'a AgentId> {
        let mut offered = self.engagement().map(|with| &with.agent);
        self.events.iter().filter_map(move |event| match &event.what {
            HistoryEvent::Offered { agent, .. } => {
                offered = Some(agent);
                None
            }
            HistoryEvent::Plain(SimpleEvent::Connected | SimpleEvent::Adopted) => {
                offered = None;
                None
            }
            HistoryEvent::OfferEnded(_) => offered.take(),
            _ => None,
        })
    }
}
