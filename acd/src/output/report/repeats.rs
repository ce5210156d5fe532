//! Repeat contacts and first-contact resolution (FCR).
//!
//! Resolution is not recorded directly, so it is inferred, as is usual in the industry: an answered
//! contact is resolved if the same customer does not contact the same queue again within a window
//! of some days. One pass over the records, in closing order, suffices:
//!
//! ```text
//! answered ──▶ first contact ──▶ no contact within the window ──▶ resolved
//!                  └──▶ the customer returns ──▶ a repeat; the first contact is unresolved
//! ```
//!
//! Customers are tracked by hash for at most one window, at 50 bytes each and for one queue at a
//! time.

use alloc::collections::BTreeMap;

use super::Report;
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::QueueId;
use crate::limits;
use crate::metrics::{Ratio, interval_start};
use crate::record::{ContactRecord, Outcome};
use crate::time::{LogTime, Millis};

/// Minimum number of customers tracked by the repeat-contact detector before it prunes those whose
/// repeat window has elapsed.
const PRUNE_THRESHOLD: usize = 10_000;

/// Repeat-contact and first-contact resolution counters for a queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RepeatCounters {
    /// Number of repeat contacts: contacts from customers who had been answered in the same queue
    /// within the repeat window (a number of days).
    pub repeats: u32,
    /// Number of first contacts: answered contacts that do not repeat an earlier contact by the
    /// same customer in the same queue. A contact is counted only once the window for repeating it
    /// has elapsed.
    pub first_contacts: u32,
    /// Number of first contacts after which the customer did not contact the same queue again
    /// within the repeat window.
    pub resolved: u32,
    /// Number of first contacts that are too recent to be classed as resolved or not, because the
    /// window for a repeat contact has not elapsed.
    pub undecided: u32,
    /// Number of answered contacts whose customer is unidentified, so that repeats cannot be
    /// detected.
    pub unknown: u32,
}

impl RepeatCounters {
    /// Adds `other` to these counters.
    pub fn merge(&mut self, other: Self) {
        // No `..`, so that a new counter cannot be left out of the sum.
        let Self { repeats, first_contacts, resolved, undecided, unknown } = other;
        for (sum, count) in [
            (&mut self.repeats, repeats),
            (&mut self.first_contacts, first_contacts),
            (&mut self.resolved, resolved),
            (&mut self.undecided, undecided),
            (&mut self.unknown, unknown),
        ] {
            *sum = sum.saturating_add(count);
        }
    }

    /// Returns first-contact resolution: resolved / first contacts.
    pub fn resolution(&self) -> Ratio {
        Ratio::new(self.resolved.into(), self.first_contacts.into())
    }
}

/// A compact summary of a closed contact for detecting repeat contacts: its closing time, customer
/// hash, channel and whether it was answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueVisit {
    /// Time at which the contact closed.
    pub at: LogTime,
    /// Packed fields, from the most significant bit: the hash of the customer's id (0 if
    /// unidentified), the channel, and whether the contact was answered.
    bits: u64,
}

/// Width in bits of the customer hash used to detect repeat contacts. With two million customers,
/// one report in 140 has a hash collision.
const CUSTOMER_BITS: u32 = 48;
/// Width in bits of the channel field in a packed `QueueVisit`.
const CHANNEL_BITS: u32 = 6;

impl QueueVisit {
    /// Summarises a closed contact for repeat-contact detection; the summary applies to every queue
    /// that the contact passed through. Returns `None` for a consultation, an outbound call or
    /// conversation, or a discarded or parked contact.
    pub fn of(record: &ContactRecord) -> Option<Self> {
        let initiated = HistoryEvent::Plain(SimpleEvent::AgentInitiated);
        // A resumed conversation that resolves a customer's request stands for its parked contacts.
        let is_outbound =
            record.way.iter().any(|entry| entry.what == initiated) && record.resolution().is_none();
        if record.consult_of.is_some()
            || is_outbound
            || record.channel == Channel::Outgoing
            || record.outcome == Outcome::Discarded
            || record.conversation_times().is_some_and(|times| times.is_parked)
        {
            return None;
        }
        let hash = |customer: &str| {
            let hash = Digest::default().str(customer).finish() as u64;
            // 0 is reserved for unidentified customers.
            (hash >> (u64::BITS - CUSTOMER_BITS)).max(1)
        };
        let customer = record.customer().map_or(0, |customer| hash(&customer));
        let channel = customer << CHANNEL_BITS | record.channel as u64;
        let bits = channel << 1 | u64::from(record.answered.is_some());
        Some(Self { at: record.closed, bits })
    }

    /// Restores a visit from its time and its [bits](Self::bits).
    pub fn stored(at: LogTime, bits: u64) -> Self {
        Self { at, bits }
    }

    /// Returns the hash of the customer's id, the channel and whether the contact was answered,
    /// packed into 55 bits for storage.
    pub fn bits(self) -> u64 {
        self.bits
    }

    /// Returns whether this visit repeats `first`: the same customer was answered at most `window`
    /// earlier.
    pub fn repeats(self, first: Self, window: Millis) -> bool {
        let is_same = self.customer().is_some() && self.customer() == first.customer();
        is_same && first.is_answered() && is_repeat(self.at, first.at, window)
    }

    fn is_answered(self) -> bool {
        self.bits & 1 == 1
    }

    fn has_channel(self, channel: Channel) -> bool {
        self.bits >> 1 & ((1 << CHANNEL_BITS) - 1) == channel as u64
    }

    fn customer(self) -> Option<u64> {
        Some(self.bits >> (CHANNEL_BITS + 1)).filter(|customer| *customer > 0)
    }
}

/// Returns whether a contact that closed at `at` is a repeat contact, that is, at most `window`
/// after the customer's answered contact that closed at `answered`.
fn is_repeat(at: LogTime, answered: LogTime, window: Millis) -> bool {
    at.since(answered) <= window
}

/// The repeat-contact detector's state for one customer who was answered in the queue being
/// analysed.
struct AnsweredCustomer {
    /// Closing time of the customer's most recent answered contact in the queue.
    last: LogTime,
    /// Closing time of the customer's first contact while that contact is counted as resolved.
    /// Cleared when a repeat contact follows.
    resolved: Option<LogTime>,
}

/// Detects repeat contacts in one queue. Visits must be added in log order.
pub struct Repeats {
    within: Millis,
    now: LogTime,
    channel: Option<Channel>,
    answered: BTreeMap<u64, AnsweredCustomer>,
    prune_at: usize,
    is_over_limit: bool,
    /// Repeat-contact counters, keyed by the start of the quarter hour.
    counters: BTreeMap<LogTime, RepeatCounters>,
}

impl Repeats {
    /// Creates a repeat-contact detector for `report`. A contact is a repeat if it follows an
    /// answered one from the same customer within `window`. `now` is the time up to which records
    /// exist.
    pub fn new(report: &Report, window: Millis, now: LogTime) -> Self {
        Self {
            within: window,
            now,
            channel: report.scale.channel,
            answered: BTreeMap::new(),
            prune_at: PRUNE_THRESHOLD,
            is_over_limit: false,
            counters: BTreeMap::new(),
        }
    }

    /// Returns whether the limit on tracked customers was exceeded, in which case the counts are
    /// too low.
    pub fn has_too_many_customers(&self) -> bool {
        self.is_over_limit
    }

    /// Counts a customer's visit to the queue. Add all visits from one repeat window before the
    /// report's period until one repeat window after it.
    pub fn add(&mut self, visit: QueueVisit) {
        if self.is_over_limit || self.channel.is_some_and(|channel| !visit.has_channel(channel)) {
            return;
        }
        let (at, is_answered) = (visit.at, visit.is_answered());
        let Some(customer) = visit.customer() else {
            self.counters_at(at).unknown += u32::from(is_answered);
            return;
        };
        self.prune_expired_customers(at);
        if self.answered.len() >= limits::REPEAT_CUSTOMERS_MAX {
            self.is_over_limit = true;
            return;
        }
        let is_over = at.plus(self.within) <= self.now;
        match self.answered.get_mut(&customer) {
            Some(before) if is_repeat(at, before.last, self.within) => {
                if is_answered {
                    before.last = at;
                }
                let first = before.resolved.take();
                self.counters_at(at).repeats += 1;
                if let Some(first) = first {
                    self.counters_at(first).resolved -= 1;
                }
            }
            _ if is_answered => {
                let row = self.counters_at(at);
                if is_over {
                    row.first_contacts += 1;
                    row.resolved += 1;
                } else {
                    row.undecided += 1;
                }
                let resolved = is_over.then_some(at);
                self.answered.insert(customer, AnsweredCustomer { last: at, resolved });
            }
            _ => {}
        }
    }

    /// Merges the repeat counters into the rows for `queue` in a report that is grouped by queue.
    pub fn finish(self, queue: &QueueId, report: &mut Report) {
        for (quarter, counted) in self.counters {
            if counted != RepeatCounters::default()
                && let Some(row) = report.row(quarter, queue.as_str())
            {
                row.repeats.merge(counted);
            }
        }
    }

    /// Returns the repeat-contact counters of the quarter hour that contains `at`. This resolution
    /// suffices because report intervals are aligned to quarter hours.
    fn counters_at(&mut self, at: LogTime) -> &mut RepeatCounters {
        self.counters.entry(interval_start(at)).or_default()
    }

    /// Prunes customers whose repeat window has elapsed, once the number of tracked customers has
    /// doubled since the last pruning.
    fn prune_expired_customers(&mut self, now: LogTime) {
        if self.answered.len() >= self.prune_at.min(limits::REPEAT_CUSTOMERS_MAX) {
            let within = self.within;
            self.answered.retain(|_, answered| now.since(answered.last) <= within);
            self.prune_at = (2 * self.answered.len()).max(PRUNE_THRESHOLD);
        }
    }
}
