//! Replays a contact's history event by event, tracking the current queue and agent and counting
//! each event.

use alloc::vec::Vec;

use super::counts::{AgentAtSite, Attribution, StatsAccumulator};
use super::demand::DemandCounters;
use crate::apply::calls::transfers::Detachment;
use crate::channel::Channel;
use crate::config::ServiceTarget;
use crate::event::{OfferEnd, OverflowCause};
use crate::event_history::{
    CarryOver, HistoryChunk, HistoryEntry, HistoryEvent, OpenWrapUp, SimpleEvent, WithAgent,
};
use crate::ids::{QueueId, SiteId};
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::ContactRecord;
use crate::time::{LogTime, Millis};

/// The time, channel and site at which a contact arrived.
#[derive(Clone, Copy)]
struct ContactOrigin<'a> {
    at: LogTime,
    channel: Channel,
    /// The site of the contact's media on arrival.
    site: &'a SiteId,
}

/// The contact record or history chunk from which to read the service level targets that applied to
/// a contact.
#[derive(Clone, Copy)]
enum TargetSource<'a> {
    Record(&'a ContactRecord),
    Chunk(&'a HistoryChunk),
}

/// The unfinished wrap-up of an agent who transferred a contact, tracked while the contact's
/// history is replayed for a report.
struct PendingWrapUp<'a> {
    with: AgentAtSite<'a>,
    queue: &'a QueueId,
    since: LogTime,
    /// Whether the agent is wrapping up an outbound call, whose wrap-up time goes into separate
    /// counters.
    is_outbound: bool,
}

/// The start, hold time and end of one conversation between an agent and a customer.
#[derive(Clone, Copy)]
pub(super) struct ConversationTiming {
    since: LogTime,
    held_since: Option<LogTime>,
    hold: Millis,
    pub ended: Option<LogTime>,
}

impl ConversationTiming {
    /// Returns talk and hold time up to the end of the conversation, or up to `now` if it has not
    /// ended.
    pub fn spent(&self, now: LogTime) -> (Millis, Millis) {
        let over = self.ended.unwrap_or(now);
        let held = self.held_since.map_or(Millis::ZERO, |since| over.since(since));
        let hold = Millis(self.hold.0.saturating_add(held.0));
        (Millis(over.since(self.since).0.saturating_sub(hold.0)), hold)
    }

    fn apply(&mut self, plain: SimpleEvent, now: LogTime) {
        match plain {
            SimpleEvent::Held => self.held_since = Some(now),
            SimpleEvent::Retrieved => {
                let held = self.held_since.take().map_or(Millis::ZERO, |since| now.since(since));
                self.hold.0 = self.hold.0.saturating_add(held.0);
            }
            // After an external transfer, the conversation ends without an explicit end event.
            SimpleEvent::HungUp | SimpleEvent::Ended | SimpleEvent::WrapUp => {
                self.ended.get_or_insert(now);
            }
            _ => {}
        }
    }
}

/// The state kept while a contact's history is replayed to compute statistics: the current queue,
/// agent and conversation.
pub(super) struct HistoryReplay<'a> {
    origin: ContactOrigin<'a>,
    targets: TargetSource<'a>,
    /// The last agent named in the contact's record, to whom an external transfer is attributed if
    /// the history names no current agent.
    last_agent: Option<AgentAtSite<'a>>,
    /// Whether the history contains all of the contact's conversations.
    pub is_complete: bool,
    /// Whether the contact is currently counted as an outbound call, in separate counters. After a
    /// transfer it is counted as inbound.
    is_outbound: bool,
    pub is_inbound: bool,
    has_begun: bool,
    /// Whether the next answer belongs to an agent who initiated the contact. That answer follows
    /// at once, so it is always in the same history chunk.
    awaits_initiator: bool,
    /// Whether a conversation has been interrupted.
    was_interrupted: bool,
    pub queue: &'a QueueId,
    pub entered: LogTime,
    pub with: Option<AgentAtSite<'a>>,
    pub conversation: Option<ConversationTiming>,
    /// The agent who last transferred the contact, until that agent's wrap-up (if any) begins.
    transferred: Option<PendingWrapUp<'a>>,
    wrap_ups: Vec<PendingWrapUp<'a>>,
}

impl<'a> HistoryReplay<'a> {
    /// Creates the replay state for a contact that has just arrived in its first queue.
    fn new(origin: ContactOrigin<'a>, targets: TargetSource<'a>, queue: &'a QueueId) -> Self {
        let is_outbound = origin.channel == Channel::Outgoing;
        Self {
            origin,
            targets,
            last_agent: None,
            is_complete: true,
            is_outbound,
            is_inbound: !is_outbound,
            has_begun: false,
            awaits_initiator: false,
            was_interrupted: false,
            queue,
            entered: origin.at,
            with: None,
            conversation: None,
            transferred: None,
            wrap_ups: Vec::new(),
        }
    }

    /// Creates the replay state for a closed contact, positioned before the first event in its
    /// record.
    pub fn of(record: &'a ContactRecord, last_agent: Option<AgentAtSite<'a>>) -> Self {
        let (channel, site) = match &record.origin {
            Some(origin) => (origin.channel, &origin.site),
            None => (record.channel, &record.site),
        };
        let came = ContactOrigin { at: record.arrived, channel, site };
        let is_complete = has_all_conversations(record);
        let targets = TargetSource::Record(record);
        let mut replay =
            Self { last_agent, is_complete, ..Self::new(came, targets, &record.queue) };
        if let Some(chunks) = &record.passages {
            replay.resume_from(&chunks.carried);
        }
        replay
    }

    /// Creates the replay state for a contact, positioned before the first event of `chunk`.
    pub fn before(chunk: &'a HistoryChunk) -> Self {
        let (channel, site) = (chunk.origin.channel, &chunk.origin.site);
        let origin = ContactOrigin { at: chunk.arrived, channel, site };
        let mut replay = Self::new(origin, TargetSource::Chunk(chunk), &chunk.carried.queue);
        if chunk.earlier > 0 {
            replay.resume_from(&chunk.carried);
        }
        replay
    }

    /// Restores the contact's queue, agent and open wrap-ups as they were at the end of the
    /// previous history chunk.
    fn resume_from(&mut self, carried: &'a CarryOver) {
        let CarryOver { queue, entered, is_call, with, wrap_ups } = carried;
        let arrived = self.origin.at;
        let at = |after: &Millis| arrived.plus(*after);
        self.enter(queue, at(entered));
        (self.is_outbound, self.is_inbound) = (*is_call, !is_call);
        if let Some(WithAgent { agent, site, answered, held, hold, over }) = with {
            self.with = Some(AgentAtSite { agent, site });
            self.conversation = answered.as_ref().map(|answered| ConversationTiming {
                since: at(answered),
                held_since: held.as_ref().map(at),
                hold: *hold,
                ended: over.as_ref().map(at),
            });
        }
        let wrap_ups = wrap_ups.iter().map(|wrap_up| {
            let OpenWrapUp { agent, site, queue, since, has_called } = wrap_up;
            let (with, since) = (AgentAtSite { agent, site }, at(since));
            PendingWrapUp { with, queue, since, is_outbound: *has_called }
        });
        self.wrap_ups = wrap_ups.collect();
    }

    /// Returns the contact's current queue, agent and open wrap-ups, from which the replay of the
    /// next history chunk resumes.
    pub fn carries_over(&self) -> CarryOver {
        let after = |time: LogTime| time.since(self.origin.at);
        let with = self.with.map(|AgentAtSite { agent, site }| WithAgent {
            agent: agent.clone(),
            site: site.clone(),
            answered: self.conversation.map(|talk| after(talk.since)),
            held: self.conversation.and_then(|talk| talk.held_since).map(after),
            hold: self.conversation.map_or(Millis::ZERO, |talk| talk.hold),
            over: self.conversation.and_then(|talk| talk.ended).map(after),
        });
        let wrap_ups = self.wrap_ups.iter().map(|wrap_up| OpenWrapUp {
            agent: wrap_up.with.agent.clone(),
            site: wrap_up.with.site.clone(),
            queue: wrap_up.queue.clone(),
            since: after(wrap_up.since),
            has_called: wrap_up.is_outbound,
        });
        CarryOver {
            queue: self.queue.clone(),
            entered: after(self.entered),
            is_call: self.is_outbound,
            with,
            wrap_ups: wrap_ups.collect(),
        }
    }

    /// Applies the next event of the contact's history to the replay state, and adds the event to
    /// `counts`.
    pub fn note(&mut self, event: &'a HistoryEntry, counts: &mut impl StatsAccumulator) {
        let now = self.origin.at.plus(event.after);
        match &event.what {
            HistoryEvent::Enqueued(to) => {
                // A later `Enqueued` only follows omitted events, during which an outbound call
                // must have been transferred.
                if self.has_begun {
                    (self.is_inbound, self.is_outbound) = (true, false);
                }
                self.enter(to, now);
            }
            HistoryEvent::Overflowed { to, cause } => {
                if self.is_inbound {
                    let waited = now.since(self.entered);
                    let was_closed = *cause == OverflowCause::Closed && counts.knows_closed();
                    let add = |c: &mut QueueCounters| c.count_overflowed(waited, was_closed);
                    let queue = self.queue;
                    counts.count(Attribution { at: now, queue, site: None, agent: None }, add);
                    if !was_closed {
                        counts.count_demand(
                            queue,
                            self.entered,
                            DemandCounters::unanswered(waited),
                        );
                    }
                }
                self.enter(to, now);
            }
            HistoryEvent::Transferred(to) => {
                self.count_conversation(now, Detachment::Transfer, counts);
                (self.is_inbound, self.is_outbound) = (true, false);
                (self.with, self.conversation) = (None, None);
                self.enter(to, now);
            }
            HistoryEvent::Offered { agent, site } => {
                let offered = AgentAtSite { agent, site };
                self.with = Some(offered);
                if self.is_outbound {
                    counts.count_outgoing_with(
                        now,
                        self.queue,
                        offered,
                        OutgoingCounters::count_call,
                    );
                }
            }
            HistoryEvent::OfferEnded(OfferEnd::IngressLost)
                if self.is_complete && self.with.is_some() && self.conversation.is_some() =>
            {
                self.count_conversation(now, Detachment::Interruption, counts);
                (self.with, self.conversation, self.was_interrupted) = (None, None, true);
                self.entered = now;
            }
            HistoryEvent::OfferEnded(end) => {
                let with = self.with.take().filter(|_| self.is_inbound);
                let add: fn(&mut QueueCounters) = match end {
                    OfferEnd::Declined => QueueCounters::count_declined,
                    OfferEnd::Rona => QueueCounters::count_missed,
                    // Nothing to count. Return early: looking up an agent's counters costs more
                    // than all other events.
                    _ => return,
                };
                if let Some(with) = with {
                    counts.count_with(now, self.queue, with, add);
                }
            }
            HistoryEvent::BecameCallback(cause) => {
                let (queue, site) = (self.queue, Some(self.origin.site));
                let add = |c: &mut QueueCounters| c.count_callback(cause.is_some());
                counts.count(Attribution { at: now, queue, site, agent: None }, add);
            }
            HistoryEvent::WrappedUp(agent) => {
                if let Some(at) = self.wrap_ups.iter().position(|done| done.with.agent == agent) {
                    let PendingWrapUp { with, queue, since, is_outbound } =
                        self.wrap_ups.remove(at);
                    let spent = now.since(since);
                    match is_outbound {
                        true => {
                            counts.count_outgoing_with(now, queue, with, |c| c.add_wrap_up(spent))
                        }
                        false => counts.count_with(now, queue, with, |c| c.add_wrap_up(spent)),
                    }
                }
            }
            HistoryEvent::Plain(plain) => self.on_plain_event(*plain, now, counts),
            HistoryEvent::LeftOut(_) => {
                (self.with, self.entered, self.is_outbound) = (None, now, false)
            }
            HistoryEvent::Shortened { hold, .. } => {
                if let Some(talk) = &mut self.conversation {
                    talk.hold.0 = talk.hold.0.saturating_add(hold.0);
                }
            }
            HistoryEvent::CallQuality(quality) => {
                let (agent, site) = self.with.map(|with| (with.agent, with.site)).unzip();
                let attribution = Attribution { at: now, queue: self.queue, site, agent };
                counts.count_quality(attribution, (*quality).into());
            }
            HistoryEvent::Consulted(_) | HistoryEvent::Conferred(_) => {}
            HistoryEvent::RedialOf(_) | HistoryEvent::Redialled(_) => {}
        }
    }

    fn on_plain_event(
        &mut self,
        plain: SimpleEvent,
        now: LogTime,
        counts: &mut impl StatsAccumulator,
    ) {
        match plain {
            SimpleEvent::Connected => {
                let (since, held_since, hold, ended) = (now, None, Millis::ZERO, None);
                self.conversation = Some(ConversationTiming { since, held_since, hold, ended });
                let Some(with) = self.with else { return };
                let has_waited = !core::mem::take(&mut self.awaits_initiator);
                if self.is_inbound && self.is_complete && has_waited {
                    let waited = now.since(self.entered);
                    let target = self.target(counts).within;
                    counts.count_with(now, self.queue, with, |c| c.count_answered(waited, target));
                    counts.count_demand(self.queue, self.entered, DemandCounters::ANSWERED);
                }
                if self.is_outbound {
                    counts.count_outgoing_with(
                        now,
                        self.queue,
                        with,
                        OutgoingCounters::count_reached,
                    );
                }
            }
            // The customer kept talking instead of waiting, so this is not another answer.
            SimpleEvent::Adopted if self.was_interrupted && self.conversation.is_none() => {
                let (since, held_since, hold, ended) = (self.entered, None, Millis::ZERO, None);
                self.conversation = Some(ConversationTiming { since, held_since, hold, ended });
            }
            SimpleEvent::IslandConversation => self.was_interrupted = true,
            SimpleEvent::AgentInitiated => self.awaits_initiator = true,
            // A callback's wait starts when it becomes due.
            SimpleEvent::Due => self.entered = now,
            SimpleEvent::PassedOut => {
                if let Some(with) = self.with.or(self.last_agent).filter(|_| self.is_inbound) {
                    counts.count_with(now, self.queue, with, QueueCounters::count_transferred);
                }
            }
            // Not every queue has wrap-up.
            SimpleEvent::WrapUp if self.with.is_none() => {
                self.wrap_ups.extend(self.transferred.take())
            }
            plain => {
                if let Some(talk) = &mut self.conversation {
                    talk.apply(plain, now);
                }
            }
        }
    }

    /// Counts the conversation that the contact's current agent leaves at `now`, and remembers that
    /// agent for the wrap-up that may follow.
    fn count_conversation(
        &mut self,
        now: LogTime,
        cause: Detachment,
        counts: &mut impl StatsAccumulator,
    ) {
        let Some((with, talk)) = self.with.zip(self.conversation).filter(|_| self.is_complete)
        else {
            return;
        };
        let (queue, is_outbound) = (self.queue, self.is_outbound);
        let (spoken, hold) = talk.spent(now);
        if is_outbound {
            let add = |c: &mut OutgoingCounters| {
                c.count_handled(spoken, hold, Millis::ZERO);
            };
            counts.count_outgoing_with(now, queue, with, add);
        } else {
            counts.count_with(now, queue, with, |c| {
                c.count_handled(spoken, hold, Millis::ZERO);
                if cause == Detachment::Transfer {
                    c.count_transferred();
                }
            });
        }
        self.transferred = Some(PendingWrapUp { with, queue, since: now, is_outbound });
    }

    fn enter(&mut self, queue: &'a QueueId, now: LogTime) {
        (self.queue, self.entered, self.has_begun) = (queue, now, true);
    }

    /// Returns the service level target of the contact's current queue: the one recorded with the
    /// contact, or else the one that `counts` supplies.
    fn target(&self, counts: &impl StatsAccumulator) -> ServiceTarget {
        let recorded = match self.targets {
            TargetSource::Record(record) => record.target(self.queue),
            TargetSource::Chunk(chunk) => chunk.target(self.queue),
        };
        recorded.unwrap_or_else(|| counts.target(self.queue))
    }
}

/// Returns whether a contact's history contains every conversation. Histories are recorded from
/// feature level 3.
fn has_all_conversations(record: &ContactRecord) -> bool {
    let is_left_out = |event: &HistoryEntry| matches!(event.what, HistoryEvent::LeftOut(_));
    // If the answer itself was elided, no hold time remains for it.
    let is_answer = |event: &HistoryEntry| match event.what {
        HistoryEvent::Plain(SimpleEvent::Connected | SimpleEvent::IslandConversation) => true,
        HistoryEvent::Shortened { hold, .. } => hold == Millis::ZERO,
        _ => false,
    };
    !record.way.is_empty()
        && !record.way.iter().any(is_left_out)
        && (record.answered.is_none()
            || record.passages.as_ref().is_some_and(|chunks| !chunks.agents.is_empty())
            || record.way.iter().any(is_answer))
}
