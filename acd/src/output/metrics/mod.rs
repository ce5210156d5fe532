//! Integer counters, attributed to the interval in which a wait *ended*. Readers compute the
//! ratios.
//!
//! Each block holds the current 15-minute interval, the previous interval and the reporting day.
//! Blocks roll over lazily on the next write. A reader passes a point in time and gets zeros for an
//! interval in which nothing was counted.

use crate::collections::digest::Digest;
use crate::config::{ServiceTarget, Settings};
use crate::record::Outcome;
use crate::time::{LogTime, Millis};
use crate::{level, limits};

/// Minimum number of contacts that must have finished waiting for a service level to be meaningful.
#[doc(alias = "SAMPLE_SIZE_MIN")]
pub const JUDGED_MIN: u32 = 20;

/// Upper bounds of the wait time histogram's buckets, in seconds. A final bucket is unbounded.
pub const WAIT_BUCKETS_S: [u64; 11] = [5, 10, 15, 20, 30, 45, 60, 120, 300, 600, 1_800];
/// Number of buckets in the wait time histogram.
pub const WAIT_BUCKETS: usize = WAIT_BUCKETS_S.len() + 1;

/// A set of counters that can be summed and hashed.
pub trait Counters: Copy + Default + PartialEq {
    /// Writes every counter to `out`.
    fn digest(&self, out: &mut Digest);
}

/// A set of statistics counters, kept for the current 15-minute interval, the previous interval and
/// the current reporting day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Block<C> {
    /// Start of the interval that `interval` counts.
    pub interval_start: LogTime,
    /// Start of the day that `today` counts.
    pub day_start: LogTime,
    /// Counters for the current statistics interval.
    pub interval: C,
    /// Counters for the previous statistics interval.
    pub previous: C,
    /// Counters for the current reporting day.
    pub today: C,
}

/// Returns the start of the statistics interval that contains `now`.
pub fn interval_start(now: LogTime) -> LogTime {
    LogTime(now.0 / limits::INTERVAL.0 * limits::INTERVAL.0)
}

impl<C: Counters> Block<C> {
    /// Returns a copy of the counters, rolled over to the interval and day that contain `now`.
    pub fn at(&self, now: LogTime, settings: &Settings) -> Self {
        let mut block = *self;
        block.roll(now, settings);
        block
    }

    /// Returns the counters of the reporting day that contains `now`. They are zero if nothing has
    /// been counted on that day.
    pub(crate) fn today_at(&self, now: LogTime, settings: &Settings) -> C {
        let is_over =
            self.interval_start != interval_start(now) && self.day_start != settings.day_start(now);
        if is_over { C::default() } else { self.today }
    }

    fn roll(&mut self, now: LogTime, settings: &Settings) {
        let interval = interval_start(now);
        if self.interval_start != interval {
            let follows = interval.since(self.interval_start) == limits::INTERVAL;
            self.previous = if follows { self.interval } else { C::default() };
            self.interval = C::default();
            self.interval_start = interval;
            // A day can only start on an interval boundary.
            let day = settings.day_start(now);
            if self.day_start != day {
                self.today = C::default();
                self.day_start = day;
            }
        }
    }

    /// Applies `add` to the counters of the current interval and of the day.
    pub(crate) fn count(&mut self, now: LogTime, settings: &Settings, add: impl Fn(&mut C)) {
        self.roll(now, settings);
        add(&mut self.interval);
        add(&mut self.today);
    }

    pub(crate) fn digest(&self, out: &mut Digest) {
        out.u64s([self.interval_start.0, self.day_start.0]);
        for counters in [&self.interval, &self.previous, &self.today] {
            if *counters == C::default() {
                out.u8(0); // Most agents have no counts yet, so keep their hash cheap.
            } else {
                counters.digest(out.u8(1));
            }
        }
    }
}

impl Block<AgentCounters> {
    /// Adds spans of handling, available time and other work, in that order, that end at `now`.
    /// From [`level::SPLIT_AGENT_TIME`], each period gets only the part that lies within it.
    pub(crate) fn count_spans(
        &mut self,
        now: LogTime,
        settings: &Settings,
        feature_level: u32,
        spans: [Millis; 3],
    ) {
        self.roll(now, settings);
        if feature_level < level::SPLIT_AGENT_TIME {
            self.interval.add_times(spans);
            self.today.add_times(spans);
            return;
        }
        let part = |skipped: Millis, length: Millis| {
            spans.map(|span| Millis(span.0.saturating_sub(skipped.0).min(length.0)))
        };
        let elapsed = now.since(self.interval_start);
        self.interval.add_times(part(Millis::ZERO, elapsed));
        self.previous.add_times(part(elapsed, limits::INTERVAL));
        self.today.add_times(part(Millis::ZERO, now.since(self.day_start)));
    }
}

/// Adds to a counter, saturating on overflow.
fn add(counter: &mut u32, amount: u32) {
    *counter = counter.saturating_add(amount);
}

fn add_millis(counter: &mut u64, more: Millis) {
    *counter = counter.saturating_add(more.0);
}

/// Contact statistics of a queue or a site for one period, from which the service level and other
/// KPIs are computed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueCounters {
    /// The number of contacts offered to the queue. A contact is counted when its wait ends,
    /// whatever the outcome.
    pub offered: u32,
    /// Answered contacts.
    pub answered: u32,
    /// Contacts answered within the service level threshold.
    pub answered_in_target: u32,
    /// Contacts abandoned before being answered.
    pub abandoned: u32,
    /// Contacts abandoned within the service level threshold.
    pub abandoned_in_target: u32,
    /// Contacts abandoned early enough to count as misdials.
    pub short_abandons: u32,
    /// The number of contacts that overflowed to another queue or to a callback. Causes are a full,
    /// closed or deleted queue, the maximum wait, a site drain or a supervisor's action.
    pub overflowed: u32,
    /// Contacts rejected because the queue was closed or full, or the maximum wait expired.
    pub rejected: u32,
    /// Contacts that became a callback.
    pub callbacks: u32,
    /// The number of unanswered contacts that ended because their ingress was lost, or because they
    /// were removed or withdrawn.
    pub lost: u32,
    /// Contacts transferred by an agent after being answered.
    pub transferred: u32,
    /// Offers that an agent declined.
    pub declined: u32,
    /// Missed offers (RONA).
    pub rona: u32,
    /// The number of contacts that agents finished handling.
    pub handled: u32,
    /// Total wait of answered contacts, in ms.
    pub wait_ms: u64,
    /// The longest wait of any contact, answered or not, in ms.
    pub wait_max_ms: u64,
    /// Total talk time excluding hold, in ms.
    pub talk_ms: u64,
    /// Total hold time, in ms.
    pub hold_ms: u64,
    /// Total wrap-up time, in ms.
    pub wrap_up_ms: u64,
    /// Histogram of answered contacts' waits, bucketed by [`WAIT_BUCKETS_S`].
    pub wait_histogram: [u32; WAIT_BUCKETS],
    /// Contacts rejected or overflowed because the queue was closed. Closures are planned and do
    /// not affect the service level.
    pub closed: u32,
}

impl QueueCounters {
    /// Adds `other` to these counters. Sums saturate, so the order of merges does not matter.
    pub fn merge(&mut self, other: &Self) {
        // No `..`, so that a new counter cannot be omitted.
        let Self {
            offered,
            answered,
            answered_in_target,
            abandoned,
            abandoned_in_target,
            short_abandons,
            overflowed,
            rejected,
            callbacks,
            lost,
            transferred,
            declined,
            rona,
            handled,
            wait_ms,
            wait_max_ms,
            talk_ms,
            hold_ms,
            wrap_up_ms,
            wait_histogram,
            closed,
        } = other;
        add(&mut self.offered, *offered);
        add(&mut self.answered, *answered);
        add(&mut self.answered_in_target, *answered_in_target);
        add(&mut self.abandoned, *abandoned);
        add(&mut self.abandoned_in_target, *abandoned_in_target);
        add(&mut self.short_abandons, *short_abandons);
        add(&mut self.overflowed, *overflowed);
        add(&mut self.rejected, *rejected);
        add(&mut self.callbacks, *callbacks);
        add(&mut self.lost, *lost);
        add(&mut self.transferred, *transferred);
        add(&mut self.declined, *declined);
        add(&mut self.rona, *rona);
        add(&mut self.handled, *handled);
        add_millis(&mut self.wait_ms, Millis(*wait_ms));
        self.wait_max_ms = self.wait_max_ms.max(*wait_max_ms);
        add_millis(&mut self.talk_ms, Millis(*talk_ms));
        add_millis(&mut self.hold_ms, Millis(*hold_ms));
        add_millis(&mut self.wrap_up_ms, Millis(*wrap_up_ms));
        for (bucket, more) in self.wait_histogram.iter_mut().zip(wait_histogram) {
            add(bucket, *more);
        }
        add(&mut self.closed, *closed);
    }

    /// Returns the increase since `earlier`, a previous value of these counters, or `None` if any
    /// counter has decreased. `wait_max_ms` is 0 in the result, because maxima cannot be subtracted.
    pub fn since(&self, earlier: &Self) -> Option<Self> {
        let mut wait_histogram = self.wait_histogram;
        for (bucket, earlier) in wait_histogram.iter_mut().zip(earlier.wait_histogram) {
            *bucket = bucket.checked_sub(earlier)?;
        }
        Some(Self {
            offered: self.offered.checked_sub(earlier.offered)?,
            answered: self.answered.checked_sub(earlier.answered)?,
            answered_in_target: self.answered_in_target.checked_sub(earlier.answered_in_target)?,
            abandoned: self.abandoned.checked_sub(earlier.abandoned)?,
            abandoned_in_target: self
                .abandoned_in_target
                .checked_sub(earlier.abandoned_in_target)?,
            short_abandons: self.short_abandons.checked_sub(earlier.short_abandons)?,
            overflowed: self.overflowed.checked_sub(earlier.overflowed)?,
            rejected: self.rejected.checked_sub(earlier.rejected)?,
            callbacks: self.callbacks.checked_sub(earlier.callbacks)?,
            lost: self.lost.checked_sub(earlier.lost)?,
            transferred: self.transferred.checked_sub(earlier.transferred)?,
            declined: self.declined.checked_sub(earlier.declined)?,
            rona: self.rona.checked_sub(earlier.rona)?,
            handled: self.handled.checked_sub(earlier.handled)?,
            wait_ms: self.wait_ms.checked_sub(earlier.wait_ms)?,
            wait_max_ms: 0,
            talk_ms: self.talk_ms.checked_sub(earlier.talk_ms)?,
            hold_ms: self.hold_ms.checked_sub(earlier.hold_ms)?,
            wrap_up_ms: self.wrap_up_ms.checked_sub(earlier.wrap_up_ms)?,
            wait_histogram,
            closed: self.closed.checked_sub(earlier.closed)?,
        })
    }

    /// Counts an answered contact.
    pub(crate) fn count_answered(&mut self, waited: Millis, target: Millis) {
        add(&mut self.offered, 1);
        add(&mut self.answered, 1);
        add(&mut self.answered_in_target, u32::from(waited <= target));
        add_millis(&mut self.wait_ms, waited);
        self.wait_max_ms = self.wait_max_ms.max(waited.0);
        let bucket = WAIT_BUCKETS_S.iter().position(|s| waited <= Millis::seconds(*s));
        add(&mut self.wait_histogram[bucket.unwrap_or(WAIT_BUCKETS - 1)], 1);
    }

    /// Counts an abandoned contact.
    pub(crate) fn count_abandoned(&mut self, waited: Millis, target: Millis, short: Millis) {
        add(&mut self.offered, 1);
        add(&mut self.abandoned, 1);
        add(&mut self.abandoned_in_target, u32::from(waited <= target));
        add(&mut self.short_abandons, u32::from(waited < short));
        self.wait_max_ms = self.wait_max_ms.max(waited.0);
    }

    /// Counts a contact that overflowed, was rejected or was lost, as given by `end`, after waiting
    /// for `waited`.
    fn count_other_wait_end(&mut self, waited: Millis, end: WaitEnd) {
        add(&mut self.offered, 1);
        let counter = match end {
            WaitEnd::Overflowed => &mut self.overflowed,
            WaitEnd::Rejected => &mut self.rejected,
            WaitEnd::Lost => &mut self.lost,
        };
        add(counter, 1);
        self.wait_max_ms = self.wait_max_ms.max(waited.0);
    }

    /// Counts a contact that overflowed to another queue.
    pub(crate) fn count_overflowed(&mut self, waited: Millis, was_closed: bool) {
        self.count_other_wait_end(waited, WaitEnd::Overflowed);
        add(&mut self.closed, u32::from(was_closed));
    }

    /// Counts a contact that closed unanswered.
    pub(crate) fn count_unanswered_close(
        &mut self,
        outcome: Outcome,
        waited: Millis,
        target: ServiceTarget,
    ) {
        match outcome {
            Outcome::Abandoned => self.count_abandoned(waited, target.within, target.short_abandon),
            Outcome::WaitedTooLong
            | Outcome::TurnedAwayClosed
            | Outcome::TurnedAwayFull
            | Outcome::Flushed => self.count_other_wait_end(waited, WaitEnd::Rejected),
            Outcome::Discarded => {}
            _ => self.count_other_wait_end(waited, WaitEnd::Lost),
        }
    }

    /// Increments the `closed` counter if `outcome` is due to a closed queue.
    pub(crate) fn count_if_queue_closed(&mut self, outcome: Outcome) {
        let is_closed = matches!(outcome, Outcome::TurnedAwayClosed | Outcome::Flushed);
        add(&mut self.closed, u32::from(is_closed));
    }

    /// Counts a contact that an agent finished handling, and adds its talk, hold and wrap-up times.
    pub(crate) fn count_handled(&mut self, talk: Millis, hold: Millis, wrap_up: Millis) {
        add(&mut self.handled, 1);
        add_millis(&mut self.talk_ms, talk);
        add_millis(&mut self.hold_ms, hold);
        add_millis(&mut self.wrap_up_ms, wrap_up);
    }

    /// Adds the wrap-up time of a contact whose handling was already counted.
    pub(crate) fn add_wrap_up(&mut self, spent: Millis) {
        add_millis(&mut self.wrap_up_ms, spent);
    }

    /// Counts a contact that became a callback, and also counts it as overflowed if `overflow` is
    /// set. It is not yet counted as offered, because its wait continues.
    pub(crate) fn count_callback(&mut self, overflow: bool) {
        add(&mut self.callbacks, 1);
        add(&mut self.overflowed, u32::from(overflow));
    }

    pub(crate) fn count_transferred(&mut self) {
        add(&mut self.transferred, 1);
    }

    pub(crate) fn count_declined(&mut self) {
        add(&mut self.declined, 1);
    }

    pub(crate) fn count_missed(&mut self) {
        add(&mut self.rona, 1);
    }

    /// Returns whether enough contacts have been counted for the service level to be meaningful.
    pub fn is_significant(&self) -> bool {
        self.served() >= JUDGED_MIN
    }

    /// Approximates the live service level's counters where no rolling window is available: those
    /// of the `current` interval, plus those of the `previous` one if `current` has too few contacts.
    #[doc(alias = "recent")]
    pub fn lately(current: &Self, previous: &Self) -> Self {
        let mut lately = *current;
        if !current.is_significant() {
            lately.merge(previous);
        }
        lately
    }

    /// Returns the number of contacts offered while the queue was open, on which the service level
    /// is based.
    #[doc(alias = "offered_while_open")]
    pub fn served(&self) -> u32 {
        self.offered.saturating_sub(self.closed)
    }

    /// Computes the service level by the four standard formulas.
    pub fn service_level(&self) -> ServiceLevel {
        let (answered_in, abandoned_in) = (self.answered_in_target, self.abandoned_in_target);
        let offered = self.served();
        let ratio = |part: u32, of: u32| Ratio::new(u64::from(part), u64::from(of));
        ServiceLevel {
            ignore: ratio(answered_in, offered.saturating_sub(abandoned_in)),
            negative: ratio(answered_in, offered),
            positive: ratio(answered_in.saturating_add(abandoned_in), offered),
            answered: ratio(answered_in, self.answered),
        }
    }

    /// Returns the average speed of answer (ASA) in ms: total wait of answered contacts / answered.
    pub fn asa_ms(&self) -> Ratio {
        Ratio::new(self.wait_ms, u64::from(self.answered))
    }

    /// Returns the average handle time (AHT) in ms: (talk + hold + wrap-up) / handled.
    pub fn aht_ms(&self) -> Ratio {
        let handling = self.talk_ms.saturating_add(self.hold_ms).saturating_add(self.wrap_up_ms);
        Ratio::new(handling, u64::from(self.handled))
    }

    /// Returns the abandon rate: (abandoned − short abandons) / offered.
    pub fn abandon_rate(&self) -> Ratio {
        let abandoned = self.abandoned.saturating_sub(self.short_abandons);
        Ratio::new(u64::from(abandoned), u64::from(self.offered))
    }
}

/// How a contact's wait ended if it was neither answered nor abandoned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WaitEnd {
    Overflowed,
    Rejected,
    Lost,
}

impl Counters for QueueCounters {
    fn digest(&self, out: &mut Digest) {
        // No `..`, so that a new counter cannot be omitted.
        let Self {
            offered,
            answered,
            answered_in_target,
            abandoned,
            abandoned_in_target,
            short_abandons,
            overflowed,
            rejected,
            callbacks,
            lost,
            transferred,
            declined,
            rona,
            handled,
            wait_ms,
            wait_max_ms,
            talk_ms,
            hold_ms,
            wrap_up_ms,
            wait_histogram,
            closed,
        } = *self;
        out.u32s([offered, answered, answered_in_target, abandoned, abandoned_in_target]);
        out.u32s([short_abandons, overflowed, rejected, callbacks, lost, transferred]);
        out.u32s([declined, rona, handled]);
        out.u64s([wait_ms, wait_max_ms, talk_ms, hold_ms, wrap_up_ms]);
        out.u32s(wait_histogram);
        if closed > 0 {
            out.u32(closed);
        }
    }
}

/// Contact counts and working times of an agent for one period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AgentCounters {
    /// Contacts that the agent answered.
    pub answered: u32,
    /// The number of contacts that the agent finished handling.
    pub handled: u32,
    /// Contacts that the agent transferred.
    pub transferred: u32,
    /// Offers that the agent declined.
    pub declined: u32,
    /// Missed offers (RONA).
    pub rona: u32,
    /// Talk time excluding hold, in ms.
    pub talk_ms: u64,
    /// Hold time, in ms.
    pub hold_ms: u64,
    /// Wrap-up time, in ms.
    pub wrap_up_ms: u64,
    /// The time during which the agent had at least one contact, in ms.
    pub handling_ms: u64,
    /// The time during which the agent was ready and had no contacts, in ms.
    pub available_ms: u64,
    /// The time during which the agent was not ready for a reason that is configured to count as
    /// work, in ms.
    pub at_work_ms: u64,
}

impl AgentCounters {
    pub(crate) fn count_answered(&mut self) {
        add(&mut self.answered, 1);
    }

    pub(crate) fn count_handled(&mut self, talk: Millis, hold: Millis, wrap_up: Millis) {
        add(&mut self.handled, 1);
        add_millis(&mut self.talk_ms, talk);
        add_millis(&mut self.hold_ms, hold);
        add_millis(&mut self.wrap_up_ms, wrap_up);
    }

    /// Adds the wrap-up time of a contact whose handling was already counted.
    pub(crate) fn add_wrap_up(&mut self, spent: Millis) {
        add_millis(&mut self.wrap_up_ms, spent);
    }

    pub(crate) fn count_transferred(&mut self) {
        add(&mut self.transferred, 1);
    }

    pub(crate) fn count_declined(&mut self) {
        add(&mut self.declined, 1);
    }

    pub(crate) fn count_missed(&mut self) {
        add(&mut self.rona, 1);
    }

    fn add_times(&mut self, [handling, available, at_work]: [Millis; 3]) {
        add_millis(&mut self.handling_ms, handling);
        add_millis(&mut self.available_ms, available);
        add_millis(&mut self.at_work_ms, at_work);
    }

    /// Returns the occupancy: handling / (handling + available).
    pub fn occupancy(&self) -> Ratio {
        Ratio::new(self.handling_ms, self.handling_ms.saturating_add(self.available_ms))
    }
}

impl Counters for AgentCounters {
    fn digest(&self, out: &mut Digest) {
        let Self {
            answered,
            handled,
            transferred,
            declined,
            rona,
            talk_ms,
            hold_ms,
            wrap_up_ms,
            handling_ms,
            available_ms,
            at_work_ms,
        } = *self;
        out.u32s([answered, handled, transferred, declined, rona]);
        out.u64s([talk_ms, hold_ms, wrap_up_ms, handling_ms, available_ms]);
        // Omitted when zero, for hash compatibility with older states.
        if at_work_ms != 0 {
            out.u64(at_work_ms);
        }
    }
}

/// Outbound call counters of a queue or an agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(alias = "OutboundCounters")]
pub struct OutgoingCounters {
    /// The number of outbound calls placed.
    pub calls: u32,
    /// Calls that the customer answered.
    pub reached: u32,
    /// The total talk, hold and wrap-up time of outbound calls, in ms. A transferred call counts
    /// only up to the transfer.
    pub handling_ms: u64,
    /// Talk time excluding hold, in ms.
    pub talk_ms: u64,
}

impl OutgoingCounters {
    /// Adds `other` to these counters.
    pub fn merge(&mut self, other: &Self) {
        // No `..`, so that a new counter cannot be omitted.
        let Self { calls, reached, handling_ms, talk_ms } = other;
        add(&mut self.calls, *calls);
        add(&mut self.reached, *reached);
        add_millis(&mut self.handling_ms, Millis(*handling_ms));
        add_millis(&mut self.talk_ms, Millis(*talk_ms));
    }

    pub(crate) fn count_call(&mut self) {
        add(&mut self.calls, 1);
    }

    pub(crate) fn count_reached(&mut self) {
        add(&mut self.reached, 1);
    }

    pub(crate) fn count_handled(&mut self, talk: Millis, hold: Millis, wrap_up: Millis) {
        add_millis(&mut self.talk_ms, talk);
        for spent in [talk, hold, wrap_up] {
            add_millis(&mut self.handling_ms, spent);
        }
    }

    /// Adds the wrap-up time of an agent who transferred the customer.
    pub(crate) fn add_wrap_up(&mut self, spent: Millis) {
        add_millis(&mut self.handling_ms, spent);
    }
}

impl Counters for OutgoingCounters {
    fn digest(&self, out: &mut Digest) {
        let Self { calls, reached, handling_ms, talk_ms } = self;
        out.u32(*calls).u32(*reached).u64(*handling_ms).u64(*talk_ms);
    }
}

/// A fraction. A zero denominator means that there is no data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ratio {
    /// The numerator.
    pub part: u64,
    /// The denominator.
    pub of: u64,
}

impl Ratio {
    /// Creates the ratio `numerator / denominator`.
    pub fn new(numerator: u64, denominator: u64) -> Self {
        Self { part: numerator, of: denominator }
    }

    /// Returns the ratio times `scale`, rounded half up, or `None` if there is no data.
    pub fn scaled(self, scale: u64) -> Option<u64> {
        if self.of == 0 {
            return None;
        }
        let wide = u128::from(self.part) * u128::from(scale) * 2 + u128::from(self.of);
        u64::try_from(wide / (u128::from(self.of) * 2)).ok()
    }

    /// Returns the ratio in thousandths, rounded half up, or `None` if there is no data.
    pub fn per_mille(self) -> Option<u64> {
        self.scaled(1_000)
    }
}

/// The service level by the four standard formulas, which differ in how they treat abandons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceLevel {
    /// The service level that ignores early abandons: answered in target / (offered − abandoned in
    /// target). "In target" means within the service level threshold.
    pub ignore: Ratio,
    /// The service level that counts all abandons as failures: contacts answered within the
    /// threshold / offered.
    pub negative: Ratio,
    /// The service level that counts early abandons as successes: contacts answered or abandoned
    /// within the threshold / offered.
    pub positive: Ratio,
    /// The service level among answered contacts only: contacts answered within the threshold /
    /// answered.
    pub answered: Ratio,
}

#[cfg(test)]
mod tests;
