//! Orders a receiver's events: sequentially per contact or agent, and concurrently across them.
//!
//! ```text
//!  contact 1   ▣ ▢ ▢ ▢     ▣ in flight
//!  contact 2   ▣ ▢         ▢ waiting for its predecessor
//!  agent anna  ▣
//! ```
//!
//! A rejected event is retried with exponential backoff, blocking only its own lane. An event that
//! keeps being rejected while others are accepted is skipped until a replay; otherwise it would block
//! its lane for days, and enough such events would block everything. A receiver that rejects several lanes in a
//! row and accepts nothing is considered down. It is then probed with one event at a time, and gets
//! the rest as soon as it accepts one.
//!
//! This module performs no I/O and reads no clock; times are passed in.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::time::Duration;

use hyper::body::Bytes;
use proto::api::v1::Token;
use tokio::time::Instant;

/// The maximum number of concurrent HTTP requests to one webhook receiver. Each request carries one
/// event.
const IN_FLIGHT_MAX: usize = 16;
/// Maximum total size of a webhook's undelivered events. The event reader pauses until there is
/// room.
const BYTES_MAX: usize = 4 << 20;
/// The memory overhead of a pending webhook event in addition to its body, in bytes.
const EVENT_OVERHEAD_BYTES: usize = 300;
/// The threshold at which a webhook receiver is considered down. It is reached when the receiver
/// rejects events for this many different contacts or agents in a row.
const DOWN_THRESHOLD: usize = 3;
/// The number of rejections after which a webhook event is dropped as a poison message.
///
/// A rejection counts only if the receiver has accepted other events since the previous rejection.
/// An outage therefore does not count, which matters because a recovering receiver may be
/// overloaded and reject some events. The counted rejections must also span at least one hour
/// (`POISON_BACKOFF_PERIODS` times the maximum backoff).
const POISON_REJECTIONS_MAX: u32 = 10;
const POISON_BACKOFF_PERIODS: u32 = 6;
/// The longest retry delay while the receiver accepts nothing, so that a repair is noticed soon.
const OUTAGE_DELAY_MAX: Duration = Duration::from_secs(30);

/// The exponential backoff between webhook delivery attempts.
#[derive(Clone, Copy, Debug)]
pub struct Backoff {
    /// The delay before the first retry of a webhook event; each further retry triples it. Also the
    /// interval between probes while the webhook receiver is down.
    pub initial: Duration,
    /// The maximum delay between attempts to deliver a webhook event. An event is skipped after
    /// failing for six times as long.
    pub max: Duration,
}

impl Default for Backoff {
    /// Returns the backoff for webhook retries: about 5 s, 15 s, 45 s, 2 min, 7 min, then every 10
    /// min. The low cap lets a repaired receiver catch up soon.
    fn default() -> Self {
        Self { initial: Duration::from_secs(5), max: Duration::from_secs(600) }
    }
}

impl Backoff {
    fn delay(self, tries: u32) -> Duration {
        let growth = 3_u32.saturating_pow(tries.saturating_sub(1));
        self.initial.saturating_mul(growth).min(self.max)
    }
}

/// A contact or agent event that awaits delivery to a webhook receiver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PendingEvent {
    /// The id of the contact or agent that the event concerns.
    pub subject: String,
    /// The `webhook-id` header, which is the same on every delivery attempt so that the receiver
    /// can deduplicate.
    pub id: String,
    /// The position in the cluster's log just before this event's entry. Reading the log from this
    /// position yields the event again.
    pub after: Token,
    /// The timestamp of the event's log entry, in milliseconds on the cluster log's clock.
    pub stamp_ms: u64,
    pub customer_data: Option<CustomerData>,
    pub body: Bytes,
}

/// The part of an event that a delayed delivery must withhold after an erasure. `seq` is the
/// contact's sequence number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CustomerData {
    /// A closed contact's record, delivered only while the cluster still has it.
    Record { seq: u64 },
    /// An offer's screen pop, delivered only while the contact is live. `redacted` is the event
    /// without it.
    ScreenPop { seq: u64, redacted: Bytes },
}

#[derive(Default)]
struct SubjectLane {
    /// The undelivered webhook events of one contact or agent, oldest first. Each is paired with
    /// its sequence number among all of the webhook's events. Only the first event may be in
    /// flight.
    events: VecDeque<(u64, PendingEvent)>,
    is_in_flight: bool,
    /// The number of failed attempts to deliver the oldest queued event.
    attempts: u32,
    /// When delivery of the oldest queued event last failed, or `None` if it has not failed.
    rejected_at: Option<Instant>,
    /// When delivery of the oldest queued event may be attempted again, or `None` for immediately.
    due: Option<Instant>,
    /// The number of failed deliveries that suggest the oldest queued event is a poison message. A
    /// failure counts only if the receiver has accepted other events since the previous failure.
    isolated_failures: u32,
    /// The total time spent in backoff before the failures counted in `isolated_failures`. The
    /// oldest queued event is not dropped as a poison message until this reaches a minimum.
    isolated_backoff: Duration,
    /// A snapshot of the webhook receiver's total of accepted events, taken when it last rejected
    /// an event from this queue. If the total has grown since, the receiver is still accepting
    /// other events.
    accepted_at_rejection: u64,
}

pub(super) struct Lanes {
    backoff: Backoff,
    lanes: HashMap<String, SubjectLane>,
    /// The sending order of the contacts and agents that have undelivered webhook events. Maps the
    /// sequence number of each one's oldest event to its id.
    order: BTreeMap<u64, String>,
    next_number: u64,
    bytes: usize,
    in_flight: usize,
    /// The total number of events that the webhook receiver has accepted.
    accepted: u64,
    /// The ids of the contacts and agents in the webhook receiver's current run of rejections. An
    /// accepted event clears the list. At `DOWN_THRESHOLD` entries, the receiver is considered
    /// down.
    rejected: Vec<String>,
    /// When the webhook receiver last rejected an event.
    rejected_at: Option<Instant>,
}

impl Lanes {
    pub fn new(backoff: Backoff) -> Self {
        Self {
            backoff,
            lanes: HashMap::new(),
            order: BTreeMap::new(),
            next_number: 0,
            bytes: 0,
            in_flight: 0,
            accepted: 0,
            rejected: Vec::new(),
            rejected_at: None,
        }
    }

    pub fn push(&mut self, letter: PendingEvent) {
        let number = self.next_number;
        self.next_number += 1;
        self.bytes += letter.body.len() + EVENT_OVERHEAD_BYTES;
        let subject = letter.subject.clone();
        let lane = self.lanes.entry(subject.clone()).or_default();
        if lane.events.is_empty() {
            self.order.insert(number, subject);
        }
        lane.events.push_back((number, letter));
    }

    pub fn is_full(&self) -> bool {
        self.bytes >= BYTES_MAX
    }

    /// Returns the number of webhook events that are queued or in flight.
    pub fn undelivered_count(&self) -> usize {
        self.lanes.values().map(|lane| lane.events.len()).sum()
    }

    /// Returns whether an event that the webhook receiver rejected is still awaiting a retry.
    pub fn has_rejected(&self) -> bool {
        self.lanes.values().any(|lane| lane.attempts > 0)
    }

    /// Returns the oldest undelivered event.
    pub fn oldest(&self) -> Option<&PendingEvent> {
        let lane = self.lanes.get(self.order.first_key_value()?.1)?;
        lane.events.front().map(|(_, letter)| letter)
    }

    pub fn is_down(&self) -> bool {
        self.rejected.len() >= DOWN_THRESHOLD
    }

    /// Returns the next webhook event to send and marks it as in flight. Returns `None` if no event
    /// is due or the in-flight limit is reached.
    pub fn next(&mut self, now: Instant) -> Option<PendingEvent> {
        if !self.has_room() || self.next_probe().is_some_and(|until| now < until) {
            return None;
        }
        let is_due =
            |lane: &SubjectLane| !lane.is_in_flight && lane.due.is_none_or(|due| due <= now);
        let mut due = self.order.values().filter_map(|subject| {
            let lane = self.lanes.get(subject).filter(|lane| is_due(lane))?;
            Some((lane.attempts, subject))
        });
        // Probe a down receiver with a different event each time, since it may reject one
        // permanently.
        let first = if self.is_down() { due.min_by_key(|(tries, _)| *tries) } else { due.next() };
        let subject = first?.1.clone();
        let lane = self.lanes.get_mut(&subject)?;
        let (_, letter) = lane.events.front()?;
        lane.is_in_flight = true;
        self.in_flight += 1;
        Some(letter.clone())
    }

    /// Returns when the next webhook retry is due. Returns `None` if no retry is scheduled, for
    /// example while delivery is waiting for a response or a new event.
    pub fn next_due(&self) -> Option<Instant> {
        let pause = self.next_probe();
        let waiting = self.lanes.values().filter(|lane| !lane.is_in_flight && self.has_room());
        waiting.map(|lane| lane.due.max(pause)).min().flatten()
    }

    fn has_room(&self) -> bool {
        self.in_flight < if self.is_down() { 1 } else { IN_FLIGHT_MAX }
    }

    /// Returns when a webhook receiver that is down may next be probed with a delivery attempt.
    /// Returns `None` if the receiver is up.
    fn next_probe(&self) -> Option<Instant> {
        self.rejected_at.filter(|_| self.is_down()).map(|at| at + self.backoff.initial)
    }

    /// Records that the webhook receiver accepted the in-flight event of `subject` (a contact or
    /// agent id), and removes that event from the queue.
    pub fn on_accepted(&mut self, subject: &str) {
        self.in_flight = self.in_flight.saturating_sub(1);
        if self.is_down() {
            // The other events were rejected because of the same outage.
            self.lanes.values_mut().for_each(|lane| lane.due = None);
        }
        self.rejected.clear();
        self.accepted += 1;
        self.drop_first(subject);
    }

    /// Records a failed webhook delivery for `subject` (a contact or agent id), and schedules a
    /// retry. An event that has failed too often is dropped as a poison message instead. Returns
    /// the dropped event, if any.
    pub fn refused(&mut self, subject: &str, now: Instant) -> Option<PendingEvent> {
        self.in_flight = self.in_flight.saturating_sub(1);
        self.rejected_at = Some(now);
        if !self.is_down() && !self.rejected.iter().any(|rejected| rejected == subject) {
            self.rejected.push(subject.to_owned());
        }
        let lane = self.lanes.get_mut(subject)?;
        lane.is_in_flight = false;
        lane.attempts += 1;
        let is_isolated = lane.accepted_at_rejection < self.accepted;
        let delay = self.backoff.delay(lane.attempts);
        lane.due = Some(now + if is_isolated { delay } else { delay.min(OUTAGE_DELAY_MAX) });
        let before = lane.rejected_at.replace(now).unwrap_or(now);
        if is_isolated {
            (lane.isolated_failures, lane.accepted_at_rejection) =
                (lane.isolated_failures + 1, self.accepted);
            // Cap the gap: anything longer was downtime, not backoff.
            lane.isolated_backoff += now.duration_since(before).min(self.backoff.max);
        }
        if lane.isolated_failures < POISON_REJECTIONS_MAX
            || lane.isolated_backoff < self.backoff.max * POISON_BACKOFF_PERIODS
        {
            return None;
        }
        let dropped = lane.events.front()?.1.clone();
        self.drop_first(subject);
        Some(dropped)
    }

    /// Drops the queued webhook events with a timestamp before `before_ms`. Events in flight are
    /// kept. Returns the timestamps of the oldest and newest dropped events, if any.
    pub fn drop_expired(&mut self, before_ms: u64) -> Option<(u64, u64)> {
        let mut given_up: Option<(u64, u64)> = None;
        let subjects: Vec<String> = self.order.values().cloned().collect();
        for subject in subjects {
            while let Some(lane) = self.lanes.get(&subject)
                && let Some((_, letter)) = lane.events.front()
                && !lane.is_in_flight
                && letter.stamp_ms < before_ms
            {
                let (first, last) = given_up.unwrap_or((letter.stamp_ms, letter.stamp_ms));
                given_up = Some((first.min(letter.stamp_ms), last.max(letter.stamp_ms)));
                self.drop_first(&subject);
            }
        }
        given_up
    }

    /// Removes the oldest queued webhook event of `subject` (a contact or agent id). Also removes
    /// the subject's queue if it is now empty.
    fn drop_first(&mut self, subject: &str) {
        let Some(lane) = self.lanes.get_mut(subject) else { return };
        if let Some((number, letter)) = lane.events.pop_front() {
            self.order.remove(&number);
            self.bytes = self.bytes.saturating_sub(letter.body.len() + EVENT_OVERHEAD_BYTES);
        }
        (lane.is_in_flight, lane.attempts, lane.due) = (false, 0, None);
        (lane.rejected_at, lane.isolated_failures, lane.isolated_backoff) =
            (None, 0, Duration::ZERO);
        match lane.events.front() {
            Some((number, _)) => _ = self.order.insert(*number, subject.to_owned()),
            None => _ = self.lanes.remove(subject),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BACKOFF: Backoff =
        Backoff { initial: Duration::from_secs(5), max: Duration::from_secs(600) };

    /// Creates webhook delivery queues that hold the given events. An id such as `a2` denotes the
    /// second event of contact `a`.
    fn lanes(event_ids: &[&str]) -> Lanes {
        let mut lanes = Lanes::new(BACKOFF);
        (1..).zip(event_ids).for_each(|(index, id)| lanes.push(pending_event(index, id)));
        lanes
    }

    fn pending_event(index: u64, id: &str) -> PendingEvent {
        PendingEvent {
            subject: id[..1].to_owned(),
            id: id.to_owned(),
            after: Token { epoch: 1, index },
            stamp_ms: 1_000 * index,
            customer_data: None,
            body: Bytes::from_static(b"{}"),
        }
    }

    fn sent(lanes: &mut Lanes, now: Instant) -> Vec<String> {
        std::iter::from_fn(|| lanes.next(now).map(|letter| letter.id)).collect()
    }

    #[test]
    fn one_event_is_in_flight_per_contact() {
        let mut lanes = lanes(&["a1", "b1", "a2", "b2", "c1"]);
        let now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
        assert_eq!(lanes.next_due(), None, "nothing is due until an event arrives");
        lanes.on_accepted("b");
        assert_eq!(sent(&mut lanes, now), ["b2"]);
        assert_eq!(lanes.oldest().map(|letter| &*letter.id), Some("a1"));
        lanes.on_accepted("a");
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        for subject in ["a", "b", "c"] {
            lanes.on_accepted(subject);
        }
        assert_eq!((lanes.undelivered_count(), lanes.bytes, lanes.in_flight), (0, 0, 0));
        assert!(lanes.oldest().is_none() && lanes.order.is_empty() && lanes.lanes.is_empty());
    }

    #[test]
    fn rejected_event_backs_off_and_blocks_only_its_contact() {
        let mut lanes = lanes(&["a1", "a2", "b1", "b2", "c1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
        lanes.refused("a", now);
        lanes.on_accepted("b");
        assert_eq!(sent(&mut lanes, now), ["b2"]);
        for seconds in [5, 15, 45, 135, 405, 600, 600] {
            assert_eq!(lanes.next_due(), Some(now + Duration::from_secs(seconds)));
            now += Duration::from_secs(seconds);
            lanes.push(pending_event(9, "d1"));
            assert_eq!(sent(&mut lanes, now), ["a1", "d1"]);
            lanes.on_accepted("d");
            lanes.refused("a", now);
            assert!(!lanes.is_down() && lanes.has_rejected());
        }
        now += BACKOFF.max;
        assert_eq!(sent(&mut lanes, now), ["a1"]);
        lanes.on_accepted("a");
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        assert!(!lanes.has_rejected());
    }

    #[test]
    fn only_pending_event_is_retried_often_during_an_outage() {
        let (mut lanes, mut now) = (lanes(&["a1"]), Instant::now());
        for seconds in [5, 15, 30, 30, 30] {
            assert_eq!(sent(&mut lanes, now), ["a1"]);
            lanes.refused("a", now);
            now += Duration::from_secs(seconds);
            assert_eq!(lanes.next_due(), Some(now));
        }
    }

    #[test]
    fn persistently_rejected_event_is_dropped_while_others_succeed() {
        let mut lanes = lanes(&["a1", "a2"]);
        let mut now = Instant::now();
        for _ in 0..2 * POISON_REJECTIONS_MAX {
            assert_eq!(sent(&mut lanes, now), ["a1"]);
            assert_eq!(lanes.refused("a", now), None, "the receiver may be at fault");
            now += BACKOFF.max;
        }
        for round in 1..=POISON_REJECTIONS_MAX {
            lanes.push(pending_event(3, "b1"));
            assert_eq!(sent(&mut lanes, now), ["a1", "b1"]);
            lanes.on_accepted("b");
            let given_up = (round == POISON_REJECTIONS_MAX).then(|| pending_event(1, "a1"));
            assert_eq!(lanes.refused("a", now), given_up);
            now += BACKOFF.max;
        }
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        assert!(!lanes.has_rejected());
    }

    #[test]
    fn down_receiver_is_probed_and_catches_up_on_recovery() {
        let mut lanes = lanes(&["a1", "b1", "c1", "d1", "e1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now).len(), 5);
        for subject in ["a", "b", "c", "d", "e"] {
            lanes.refused(subject, now);
        }
        assert!(lanes.is_down());
        for expected in ["a1", "b1", "c1"] {
            now += BACKOFF.initial;
            assert_eq!(sent(&mut lanes, now), [expected], "a different event is sent each time");
            lanes.refused(&expected[..1], now);
            assert_eq!(lanes.next_due(), Some(now + BACKOFF.initial));
        }
        now += BACKOFF.initial;
        assert_eq!(sent(&mut lanes, now), ["d1"]);
        lanes.on_accepted("d");
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1", "e1"]);
    }

    #[test]
    fn overloaded_receiver_misses_nothing_after_long_outage() {
        let mut lanes = lanes(&["d1", "a1", "b1", "c1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now).len(), 4);
        lanes.on_accepted("d");
        let refuse = |lanes: &mut Lanes, now| {
            for subject in ["a", "b", "c"] {
                assert_eq!(lanes.refused(subject, now), None);
            }
        };
        refuse(&mut lanes, now);
        now += Duration::from_secs(86_400);
        for _ in 0..3 * POISON_REJECTIONS_MAX {
            // The receiver accepts one event at a time and rejects concurrent ones.
            lanes.push(pending_event(9, "d2"));
            assert_eq!(sent(&mut lanes, now), ["d2"]);
            lanes.on_accepted("d");
            assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
            refuse(&mut lanes, now);
            now += BACKOFF.initial;
        }
    }

    #[test]
    fn expired_events_are_dropped_unless_in_flight() {
        let mut lanes = lanes(&["a1", "b1", "a2", "b2", "a3"]);
        let now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1"]);
        lanes.refused("a", now);
        assert_eq!(lanes.drop_expired(4_500), Some((1_000, 3_000)));
        assert_eq!(lanes.drop_expired(4_500), None);
        assert_eq!(lanes.oldest().map(|letter| &*letter.id), Some("b1"));
        assert_eq!(sent(&mut lanes, now), ["a3"]);
    }
}
