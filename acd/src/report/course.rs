//! Replays a contact's history event by event, tracking the current queue and agent and counting
//! each event.

use alloc::vec::Vec;

use super::counts::{Attribution, StatsAccumulator, With};
use crate::channel::Channel;
use crate::config::ServiceTarget;
use crate::event::{OfferEnd, OverflowCause};
use crate::ids::{QueueId, SiteId};
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::ContactRecord;
use crate::time::{LogTime, Millis};
use crate::way::{CarryOver, Happened, Moment, OpenWrapUp, Passage, Plain, WithAgent};

/// The origin of a contact.
#[derive(Clone, Copy)]
struct Came<'a> {
    at: LogTime,
    channel: Channel,
    /// The site of the contact's media on arrival.
    site: &'a SiteId,
}

/// The source of a contact's service level targets.
#[derive(Clone, Copy)]
enum TargetSource<'a> {
    Record(&'a ContactRecord),
    Passage(&'a Passage),
}

/// A wrap-up in progress after a transfer.
struct PendingWrapUp<'a> {
    with: With<'a>,
    queue: &'a QueueId,
    since: LogTime,
    /// Whether the conversation was an outbound call.
    has_called: bool,
}

/// The timing of one conversation.
#[derive(Clone, Copy)]
pub(super) struct ConversationTiming {
    since: LogTime,
    held_since: Option<LogTime>,
    hold: Millis,
    pub over: Option<LogTime>,
}

impl ConversationTiming {
    /// Returns talk and hold time up to the end of the conversation, or up to `now` if it has not
    /// ended.
    pub fn spent(&self, now: LogTime) -> (Millis, Millis) {
        let over = self.over.unwrap_or(now);
        let held = self.held_since.map_or(Millis::ZERO, |since| over.since(since));
        let hold = Millis(self.hold.0.saturating_add(held.0));
        (Millis(over.since(self.since).0.saturating_sub(hold.0)), hold)
    }

    fn note(&mut self, plain: Plain, now: LogTime) {
        match plain {
            Plain::Held => self.held_since = Some(now),
            Plain::Retrieved => {
                let held = self.held_since.take().map_or(Millis::ZERO, |since| now.since(since));
                self.hold.0 = self.hold.0.saturating_add(held.0);
            }
            // After an external transfer, the conversation ends without an explicit end event.
            Plain::HungUp | Plain::Ended | Plain::WrapUp => {
                self.over.get_or_insert(now);
            }
            _ => {}
        }
    }
}

/// The replay state of a contact's history.
pub(super) struct HistoryReplay<'a> {
    came: Came<'a>,
    targets: TargetSource<'a>,
    /// The contact's last agent.
    last: Option<With<'a>>,
    /// Whether the history contains every conversation.
    pub is_whole: bool,
    /// Whether this is an outbound call. It has separate counters and does not count as inbound
    /// until it is transferred.
    is_call: bool,
    pub is_customers: bool,
    has_begun: bool,
    pub queue: &'a QueueId,
    pub entered: LogTime,
    pub with: Option<With<'a>>,
    pub talk: Option<ConversationTiming>,
    /// The agent who last transferred the contact, until that agent's wrap-up (if any) begins.
    passed_on: Option<PendingWrapUp<'a>>,
    wrap_ups: Vec<PendingWrapUp<'a>>,
}

impl<'a> HistoryReplay<'a> {
    /// Creates the state of a contact that has just arrived in its first queue.
    fn new(came: Came<'a>, targets: TargetSource<'a>, queue: &'a QueueId) -> Self {
        let is_call = came.channel == Channel::Outgoing;
        Self {
            came,
            targets,
            last: None,
            is_whole: true,
            is_call,
            is_customers: !is_call,
            has_begun: false,
            queue,
            entered: came.at,
            with: None,
            talk: None,
            passed_on: None,
            wrap_ups: Vec::new(),
        }
    }

    /// Creates the state of a closed contact before the first event in its record.
    pub fn of(record: &'a ContactRecord, last: Option<With<'a>>) -> Self {
        let (channel, site) = match &record.origin {
            Some(origin) => (origin.channel, &origin.site),
            None => (record.channel, &record.site),
        };
        let came = Came { at: record.arrived, channel, site };
        let is_whole = has_all_conversations(record);
        let targets = TargetSource::Record(record);
        let mut course = Self { last, is_whole, ..Self::new(came, targets, &record.queue) };
        if let Some(passages) = &record.passages {
            course.resume_from(&passages.carried);
        }
        course
    }

    /// Creates the state of a contact before the first event of a history chunk.
    pub fn before(passage: &'a Passage) -> Self {
        let (channel, site) = (passage.origin.channel, &passage.origin.site);
        let came = Came { at: passage.arrived, channel, site };
        let mut course = Self::new(came, TargetSource::Passage(passage), &passage.carried.queue);
        if passage.earlier > 0 {
            course.resume_from(&passage.carried);
        }
        course
    }

    /// Resumes from the state carried over from an earlier chunk.
    fn resume_from(&mut self, carried: &'a CarryOver) {
        let CarryOver { queue, entered, is_call, with, wrap_ups } = carried;
        let arrived = self.came.at;
        let at = |after: &Millis| arrived.plus(*after);
        self.enter(queue, at(entered));
        (self.is_call, self.is_customers) = (*is_call, !is_call);
        if let Some(WithAgent { agent, site, answered, held, hold, over }) = with {
            self.with = Some(With { agent, site });
            self.talk = answered.as_ref().map(|answered| ConversationTiming {
                since: at(answered),
                held_since: held.as_ref().map(at),
                hold: *hold,
                over: over.as_ref().map(at),
            });
        }
        let wrap_ups = wrap_ups.iter().map(|wrap_up| {
            let OpenWrapUp { agent, site, queue, since, has_called } = wrap_up;
            let (with, since) = (With { agent, site }, at(since));
            PendingWrapUp { with, queue, since, has_called: *has_called }
        });
        self.wrap_ups = wrap_ups.collect();
    }

    /// Returns the state to carry over to the next chunk.
    pub fn carries_over(&self) -> CarryOver {
        let after = |time: LogTime| time.since(self.came.at);
        let with = self.with.map(|With { agent, site }| WithAgent {
            agent: agent.clone(),
            site: site.clone(),
            answered: self.talk.map(|talk| after(talk.since)),
            held: self.talk.and_then(|talk| talk.held_since).map(after),
            hold: self.talk.map_or(Millis::ZERO, |talk| talk.hold),
            over: self.talk.and_then(|talk| talk.over).map(after),
        });
        let wrap_ups = self.wrap_ups.iter().map(|wrap_up| OpenWrapUp {
            agent: wrap_up.with.agent.clone(),
            site: wrap_up.with.site.clone(),
            queue: wrap_up.queue.clone(),
            since: after(wrap_up.since),
            has_called: wrap_up.has_called,
        });
        CarryOver {
            queue: self.queue.clone(),
            entered: after(self.entered),
            is_call: self.is_call,
            with,
            wrap_ups: wrap_ups.collect(),
        }
    }

    /// Advances by one event and counts it.
    pub fn note(&mut self, moment: &'a Moment, counts: &mut impl StatsAccumulator) {
        let now = self.came.at.plus(moment.after);
        match &moment.what {
            Happened::Enqueued(to) => {
                // A later `Enqueued` only follows omitted events, during which an outbound call
                // must have been transferred.
                if self.has_begun {
                    (self.is_customers, self.is_call) = (true, false);
                }
                self.enter(to, now);
            }
            Happened::Overflowed { to, cause } => {
                if self.is_customers {
                    let waited = now.since(self.entered);
                    let was_closed = *cause == OverflowCause::Closed && counts.knows_closed();
                    let add = |c: &mut QueueCounters| c.overflow(waited, was_closed);
                    let queue = self.queue;
                    counts.count(Attribution { at: now, queue, site: None, agent: None }, add);
                }
                self.enter(to, now);
            }
            Happened::Transferred(to) => {
                self.count_agent_transfer(now, counts);
                (self.is_customers, self.is_call) = (true, false);
                (self.with, self.talk) = (None, None);
                self.enter(to, now);
            }
            Happened::Offered { agent, site } => {
                let offered = With { agent, site };
                self.with = Some(offered);
                if self.is_call {
                    counts.count_outgoing_with(now, self.queue, offered, OutgoingCounters::call);
                }
            }
            Happened::OfferEnded(end) => {
                let with = self.with.take().filter(|_| self.is_customers);
                let add: fn(&mut QueueCounters) = match end {
                    OfferEnd::Declined => QueueCounters::decline,
                    OfferEnd::Rona => QueueCounters::ring_in_vain,
                    // Nothing to count. Return early: looking up an agent's counters costs more
                    // than all other events.
                    _ => return,
                };
                if let Some(with) = with {
                    counts.count_with(now, self.queue, with, add);
                }
            }
            Happened::BecameCallback(cause) => {
                let (queue, site) = (self.queue, Some(self.came.site));
                let add = |c: &mut QueueCounters| c.become_callback(cause.is_some());
                counts.count(Attribution { at: now, queue, site, agent: None }, add);
            }
            Happened::WrappedUp(agent) => {
                if let Some(at) = self.wrap_ups.iter().position(|done| done.with.agent == agent) {
                    let PendingWrapUp { with, queue, since, has_called } = self.wrap_ups.remove(at);
                    let spent = now.since(since);
                    match has_called {
                        true => counts.count_outgoing_with(now, queue, with, |c| c.wrap_up(spent)),
                        false => counts.count_with(now, queue, with, |c| c.wrap_up(spent)),
                    }
                }
            }
            Happened::Plain(plain) => self.on_plain_event(*plain, now, counts),
            Happened::LeftOut(_) => (self.with, self.entered, self.is_call) = (None, now, false),
            Happened::Shortened { hold, .. } => {
                if let Some(talk) = &mut self.talk {
                    talk.hold.0 = talk.hold.0.saturating_add(hold.0);
                }
            }
            Happened::Consulted(_) | Happened::Conferred(_) => {}
        }
    }

    fn on_plain_event(&mut self, plain: Plain, now: LogTime, counts: &mut impl StatsAccumulator) {
        match plain {
            Plain::Connected => {
                let (since, held_since, hold, over) = (now, None, Millis::ZERO, None);
                self.talk = Some(ConversationTiming { since, held_since, hold, over });
                let Some(with) = self.with else { return };
                if self.is_customers && self.is_whole {
                    let waited = now.since(self.entered);
                    let target = self.target(counts).within;
                    counts.count_with(now, self.queue, with, |c| c.answer(waited, target));
                }
                if self.is_call {
                    counts.count_outgoing_with(now, self.queue, with, OutgoingCounters::reach);
                }
            }
            // A callback's wait starts when it becomes due.
            Plain::Due => self.entered = now,
            Plain::PassedOut => {
                if let Some(with) = self.with.or(self.last).filter(|_| self.is_customers) {
                    counts.count_with(now, self.queue, with, QueueCounters::transfer);
                }
            }
            // Not every queue has wrap-up.
            Plain::WrapUp if self.with.is_none() => self.wrap_ups.extend(self.passed_on.take()),
            plain => {
                if let Some(talk) = &mut self.talk {
                    talk.note(plain, now);
                }
            }
        }
    }

    /// Counts a transfer by the current agent.
    fn count_agent_transfer(&mut self, now: LogTime, counts: &mut impl StatsAccumulator) {
        let Some((with, talk)) = self.with.zip(self.talk).filter(|_| self.is_whole) else { return };
        let (queue, has_called) = (self.queue, self.is_call);
        let (spoken, hold) = talk.spent(now);
        if has_called {
            let add = |c: &mut OutgoingCounters| {
                c.handle(spoken, hold, Millis::ZERO);
            };
            counts.count_outgoing_with(now, queue, with, add);
        } else {
            counts.count_with(now, queue, with, |c| {
                c.handle(spoken, hold, Millis::ZERO);
                c.transfer();
            });
        }
        self.passed_on = Some(PendingWrapUp { with, queue, since: now, has_called });
    }

    fn enter(&mut self, queue: &'a QueueId, now: LogTime) {
        (self.queue, self.entered, self.has_begun) = (queue, now, true);
    }

    /// Returns the service level target that applies in the current queue.
    fn target(&self, counts: &impl StatsAccumulator) -> ServiceTarget {
        let known = match self.targets {
            TargetSource::Record(record) => record.target(self.queue),
            TargetSource::Passage(passage) => passage.target(self.queue),
        };
        known.unwrap_or_else(|| counts.target(self.queue))
    }
}

/// Returns whether a contact's history contains every conversation. Histories are recorded from
/// feature level 3.
fn has_all_conversations(record: &ContactRecord) -> bool {
    let is_left_out = |moment: &Moment| matches!(moment.what, Happened::LeftOut(_));
    // If the answer itself was elided, no hold time remains for it.
    let is_answer = |moment: &Moment| match moment.what {
        Happened::Plain(Plain::Connected) => true,
        Happened::Shortened { hold, .. } => hold == Millis::ZERO,
        _ => false,
    };
    !record.way.is_empty()
        && !record.way.iter().any(is_left_out)
        && (record.answered.is_none()
            || record.passages.as_ref().is_some_and(|passages| !passages.agents.is_empty())
            || record.way.iter().any(is_answer))
}
