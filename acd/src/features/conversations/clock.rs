//! Response and resolution times, over all contacts of a customer's request.
//!
//! A calendar loses its past intervals when it is replaced. Live conversations are therefore counted
//! before each replacement, and pending ones in advance.

use alloc::vec::Vec;

use super::{Conversation, ConversationTimes};
use crate::codec::stored::stored_messages;
use crate::config::Calendar;
use crate::contact::Contact;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

/// Measures a customer's request, until one of its contacts ends without being parked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ThreadClock {
    /// The arrival of the first contact.
    opened: LogTime,
    /// The time in opening hours so far, without the time spent waiting for the customer.
    open_ms: u64,
    /// The time up to which `open_ms` is counted.
    pub(super) counted_until: LogTime,
    open_first_response_ms: Option<u64>,
    /// Whether an earlier contact had the first reply.
    pub(super) was_answered: bool,
    /// Whether an agent wrote first.
    pub(super) is_outbound: bool,
}

stored_messages! {
    ThreadClock {
        open_ms, open_first_response_ms, was_answered, is_outbound;
        opened as opened_ms, counted_until as counted_until_ms
    }
}

impl ThreadClock {
    pub(super) fn starting(opened: LogTime) -> Self {
        Self { opened, counted_until: opened, ..Self::default() }
    }

    /// Returns the clock as of `time`, which may precede the time that has been counted.
    pub(super) fn at(self, time: LogTime, calendar: Option<&Calendar>) -> Self {
        let ahead = open_time(calendar, self.counted_until, time);
        let behind = open_time(calendar, time, self.counted_until);
        let open_ms = self.open_ms.saturating_add(ahead).saturating_sub(behind);
        Self { open_ms, counted_until: time, ..self }
    }

    /// Records a reply at the time that has been counted.
    pub(super) fn with_reply(self) -> Self {
        Self { open_first_response_ms: self.open_first_response_ms.or(Some(self.open_ms)), ..self }
    }

    /// Returns the times of a contact that ended at the time that has been counted.
    pub(super) fn to_times(
        self,
        first_reply: Option<LogTime>,
        is_handled: bool,
        is_parked: bool,
    ) -> ConversationTimes {
        let response = first_reply.filter(|_| !self.was_answered && !self.is_outbound);
        let is_answered = self.was_answered || first_reply.is_some();
        let is_resolved = is_answered && is_handled && !is_parked && !self.is_outbound;
        ConversationTimes {
            first_response_ms: response.map(|at| at.since(self.opened).0),
            open_first_response_ms: response.and(self.open_first_response_ms),
            resolution_ms: is_resolved.then(|| self.counted_until.since(self.opened).0),
            open_resolution_ms: is_resolved.then_some(self.open_ms),
            is_parked,
        }
    }
}

/// Returns the ms of opening hours in `from..until`, which is 0 for an empty range.
fn open_time(calendar: Option<&Calendar>, from: LogTime, until: LogTime) -> u64 {
    let Some(calendar) = calendar else { return until.since(from).0 };
    let covered = calendar.hours_between(from, until.min(calendar.covers_until));
    let Millis(uncovered) = until.since(from.max(calendar.covers_until));
    covered.map(|open| open.end.since(open.start).0).sum::<u64>() + uncovered
}

impl Centre {
    /// Returns a conversation's clock as of `time`.
    pub(super) fn thread_clock(
        &self,
        contact: &Contact,
        conversation: &Conversation,
        time: LogTime,
    ) -> ThreadClock {
        let clock = conversation.clock.unwrap_or_else(|| ThreadClock::starting(contact.arrived));
        clock.at(time, self.queue_calendar(self.queues.get(contact.queue)))
    }

    /// Counts the live conversations' times up to now, before a calendar is replaced.
    pub(crate) fn advance_thread_clocks(&mut self) {
        let live = &self.features.conversations.live;
        let advanced = live.slots().filter_map(|slot| {
            let conversation = Some(live.get(slot)).filter(|it| it.clock.is_some())?;
            Some((
                slot,
                self.thread_clock(self.contact(&conversation.contact)?, conversation, self.now()),
            ))
        });
        for (slot, clock) in Vec::from_iter(advanced) {
            self.features.conversations.live.get_mut(slot).clock = Some(clock);
        }
    }
}
