//! Orders a receiver's events: sequentially per contact or agent, and concurrently across them.
//!
//! ```text
//!  contact 1   ▣ ▢ ▢ ▢     ▣ in flight
//!  contact 2   ▣ ▢         ▢ waiting for its predecessor
//!  agent anna  ▣
//! ```
//!
//! A rejected event is retried with exponential backoff, blocking only its own lane. An event that
//! keeps being rejected while others are accepted is dropped; otherwise it would block its lane for
//! days, and enough such events would block everything. A receiver that rejects several lanes in a
//! row and accepts nothing is considered down. It is then probed with one event at a time, and gets
//! the rest as soon as it accepts one.
//!
//! This module performs no I/O and reads no clock; times are passed in.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::time::Duration;

use hyper::body::Bytes;
use proto::api::v1::Token;
use tokio::time::Instant;

/// Maximum in-flight events per receiver.
const IN_FLIGHT_MAX: usize = 16;
/// Maximum size of the waiting events. The reader pauses until there is room.
const BYTES_MAX: usize = 4 << 20;
/// Memory per event besides its body, in bytes.
const EVENT_OVERHEAD_BYTES: usize = 300;
/// Number of lanes rejected in a row after which the receiver is considered down.
const DOWN_THRESHOLD: usize = 3;
/// An event is dropped after `POISON_REJECTIONS_MAX` rejections, each following the acceptance of other events,
/// that span `POISON_BACKOFF_PERIODS` maximum backoffs (one hour). Time while the receiver is down does not
/// count, since on recovery it may be overloaded and reject some events while accepting others.
const POISON_REJECTIONS_MAX: u32 = 10;
const POISON_BACKOFF_PERIODS: u32 = 6;

/// The retry backoff.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    /// The initial backoff, which triples with each retry. Also the probe interval while the
    /// receiver is down.
    pub first: Duration,
    /// The maximum backoff.
    pub most: Duration,
}

impl Default for Pace {
    /// 5 s, 15 s, 45 s, 2 min, 7 min, then every 10 min, so that a repaired receiver catches up
    /// soon.
    fn default() -> Self {
        Self { first: Duration::from_secs(5), most: Duration::from_secs(600) }
    }
}

impl Pace {
    fn after(self, tries: u32) -> Duration {
        let growth = 3_u32.saturating_pow(tries.saturating_sub(1));
        self.first.saturating_mul(growth).min(self.most)
    }
}

/// An event to be delivered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Letter {
    /// The contact or the agent.
    pub subject: String,
    /// The message id, which is the same on every attempt.
    pub id: String,
    /// The cursor just before this event.
    pub after: Token,
    /// The log time of the event's entry.
    pub stamp_ms: u64,
    /// The sequence number of the contact whose customer data the event contains, or `None` if it
    /// contains none.
    pub names: Option<u64>,
    pub body: Bytes,
}

#[derive(Default)]
struct Lane {
    /// The events with their sequence numbers. The first may be in flight.
    letters: VecDeque<(u64, Letter)>,
    is_on_its_way: bool,
    /// Failed attempts for the first event.
    tries: u32,
    /// The time of the last failed attempt.
    refused_at: Option<Instant>,
    /// The time of the next attempt, or `None` for immediately.
    due: Option<Instant>,
    /// Attempts that failed after the receiver had accepted other events.
    vain: u32,
    /// The total backoff before those attempts.
    vain_for: Duration,
    /// The receiver's count of accepted events at the last rejection.
    taken: u64,
}

pub(super) struct Lanes {
    pace: Pace,
    lanes: HashMap<String, Lane>,
    /// Each lane's subject by the number of its first event, oldest first.
    order: BTreeMap<u64, String>,
    next_number: u64,
    bytes: usize,
    on_the_way: usize,
    /// The number of events that the receiver has accepted.
    taken: u64,
    /// Subjects rejected since the receiver last accepted an event, up to `DOWN_THRESHOLD`.
    refused: Vec<String>,
    /// The time of the last rejection.
    refused_at: Option<Instant>,
}

impl Lanes {
    pub fn new(pace: Pace) -> Self {
        Self {
            pace,
            lanes: HashMap::new(),
            order: BTreeMap::new(),
            next_number: 0,
            bytes: 0,
            on_the_way: 0,
            taken: 0,
            refused: Vec::new(),
            refused_at: None,
        }
    }

    pub fn push(&mut self, letter: Letter) {
        let number = self.next_number;
        self.next_number += 1;
        self.bytes += letter.body.len() + EVENT_OVERHEAD_BYTES;
        let subject = letter.subject.clone();
        let lane = self.lanes.entry(subject.clone()).or_default();
        if lane.letters.is_empty() {
            self.order.insert(number, subject);
        }
        lane.letters.push_back((number, letter));
    }

    pub fn is_full(&self) -> bool {
        self.bytes >= BYTES_MAX
    }

    /// Returns the number of undelivered events.
    pub fn waiting(&self) -> usize {
        self.lanes.values().map(|lane| lane.letters.len()).sum()
    }

    /// Returns whether a rejected event is still waiting.
    pub fn has_rejected(&self) -> bool {
        self.lanes.values().any(|lane| lane.tries > 0)
    }

    /// Returns the oldest undelivered event.
    pub fn oldest(&self) -> Option<&Letter> {
        let (_, subject) = self.order.first_key_value()?;
        self.lanes.get(subject)?.letters.front().map(|(_, letter)| letter)
    }

    pub fn is_down(&self) -> bool {
        self.refused.len() >= DOWN_THRESHOLD
    }

    /// Returns the next event to send, or `None` if none is due or the in-flight limit is reached.
    pub fn next(&mut self, now: Instant) -> Option<Letter> {
        if !self.has_room() || self.pause().is_some_and(|until| now < until) {
            return None;
        }
        let is_due = |lane: &Lane| !lane.is_on_its_way && lane.due.is_none_or(|due| due <= now);
        let mut due = self.order.values().filter_map(|subject| {
            let lane = self.lanes.get(subject).filter(|lane| is_due(lane))?;
            Some((lane.tries, subject))
        });
        // Probe a down receiver with a different event each time, since it may reject one
        // permanently.
        let first = if self.is_down() { due.min_by_key(|(tries, _)| *tries) } else { due.next() };
        let subject = first?.1.clone();
        let lane = self.lanes.get_mut(&subject)?;
        let (_, letter) = lane.letters.front()?;
        lane.is_on_its_way = true;
        self.on_the_way += 1;
        Some(letter.clone())
    }

    /// Returns when an event may next be due, or `None` if that depends on a response or a new
    /// event.
    pub fn due(&self) -> Option<Instant> {
        let pause = self.pause();
        let waiting = self.lanes.values().filter(|lane| !lane.is_on_its_way && self.has_room());
        waiting.map(|lane| lane.due.max(pause)).min().flatten()
    }

    fn has_room(&self) -> bool {
        self.on_the_way < if self.is_down() { 1 } else { IN_FLIGHT_MAX }
    }

    /// Returns the time before which a down receiver is not probed.
    fn pause(&self) -> Option<Instant> {
        self.refused_at.filter(|_| self.is_down()).map(|at| at + self.pace.first)
    }

    /// Records that the receiver accepted the in-flight event of `subject`.
    pub fn taken(&mut self, subject: &str) {
        self.on_the_way = self.on_the_way.saturating_sub(1);
        if self.is_down() {
            // The other events were rejected because of the same outage.
            self.lanes.values_mut().for_each(|lane| lane.due = None);
        }
        self.refused.clear();
        self.taken += 1;
        self.drop_first(subject);
    }

    /// Records that the receiver rejected the in-flight event of `subject`. Returns the event's log
    /// time if it is dropped.
    pub fn refused(&mut self, subject: &str, now: Instant) -> Option<u64> {
        self.on_the_way = self.on_the_way.saturating_sub(1);
        self.refused_at = Some(now);
        if !self.is_down() && !self.refused.iter().any(|known| known == subject) {
            self.refused.push(subject.to_owned());
        }
        let lane = self.lanes.get_mut(subject)?;
        lane.is_on_its_way = false;
        lane.tries += 1;
        lane.due = Some(now + self.pace.after(lane.tries));
        let before = lane.refused_at.replace(now).unwrap_or(now);
        if lane.taken < self.taken {
            (lane.vain, lane.taken) = (lane.vain + 1, self.taken);
            // Cap the gap: anything longer was downtime, not backoff.
            lane.vain_for += now.duration_since(before).min(self.pace.most);
        }
        if lane.vain < POISON_REJECTIONS_MAX
            || lane.vain_for < self.pace.most * POISON_BACKOFF_PERIODS
        {
            return None;
        }
        let stamp_ms = lane.letters.front()?.1.stamp_ms;
        self.drop_first(subject);
        Some(stamp_ms)
    }

    /// Drops the events older than `before_ms` that are not in flight. Returns the log times of the
    /// first and last one.
    pub fn give_up(&mut self, before_ms: u64) -> Option<(u64, u64)> {
        let mut given_up: Option<(u64, u64)> = None;
        let subjects: Vec<String> = self.order.values().cloned().collect();
        for subject in subjects {
            while let Some(lane) = self.lanes.get(&subject)
                && let Some((_, letter)) = lane.letters.front()
                && !lane.is_on_its_way
                && letter.stamp_ms < before_ms
            {
                let (first, last) = given_up.unwrap_or((letter.stamp_ms, letter.stamp_ms));
                given_up = Some((first.min(letter.stamp_ms), last.max(letter.stamp_ms)));
                self.drop_first(&subject);
            }
        }
        given_up
    }

    /// Removes the first event of a lane, and the lane itself once it is empty.
    fn drop_first(&mut self, subject: &str) {
        let Some(lane) = self.lanes.get_mut(subject) else { return };
        if let Some((number, letter)) = lane.letters.pop_front() {
            self.order.remove(&number);
            self.bytes = self.bytes.saturating_sub(letter.body.len() + EVENT_OVERHEAD_BYTES);
        }
        (lane.is_on_its_way, lane.tries, lane.due) = (false, 0, None);
        (lane.refused_at, lane.vain, lane.vain_for) = (None, 0, Duration::ZERO);
        match lane.letters.front() {
            Some((number, _)) => _ = self.order.insert(*number, subject.to_owned()),
            None => _ = self.lanes.remove(subject),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PACE: Pace = Pace { first: Duration::from_secs(5), most: Duration::from_secs(600) };

    /// Creates lanes from events named by contact and number, such as `a1` and `a2`.
    fn lanes(letters: &[&str]) -> Lanes {
        let mut lanes = Lanes::new(PACE);
        (1..).zip(letters).for_each(|(index, id)| lanes.push(letter(index, id)));
        lanes
    }

    fn letter(index: u64, id: &str) -> Letter {
        Letter {
            subject: id[..1].to_owned(),
            id: id.to_owned(),
            after: Token { epoch: 1, index },
            stamp_ms: 1_000 * index,
            names: None,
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
        assert_eq!(lanes.due(), None, "nothing is due until an event arrives");
        lanes.taken("b");
        assert_eq!(sent(&mut lanes, now), ["b2"]);
        assert_eq!(lanes.oldest().map(|letter| &*letter.id), Some("a1"));
        lanes.taken("a");
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        for subject in ["a", "b", "c"] {
            lanes.taken(subject);
        }
        assert_eq!((lanes.waiting(), lanes.bytes, lanes.on_the_way), (0, 0, 0));
        assert!(lanes.oldest().is_none() && lanes.order.is_empty() && lanes.lanes.is_empty());
    }

    #[test]
    fn rejected_event_backs_off_and_blocks_only_its_contact() {
        let mut lanes = lanes(&["a1", "a2", "b1", "b2", "c1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
        lanes.refused("a", now);
        lanes.taken("b");
        assert_eq!(sent(&mut lanes, now), ["b2"]);
        for seconds in [5, 15, 45, 135, 405, 600, 600] {
            assert_eq!(lanes.due(), Some(now + Duration::from_secs(seconds)));
            now += Duration::from_secs(seconds);
            assert_eq!(sent(&mut lanes, now), ["a1"]);
            lanes.refused("a", now);
            assert!(!lanes.is_down() && lanes.has_rejected());
        }
        now += PACE.most;
        assert_eq!(sent(&mut lanes, now), ["a1"]);
        lanes.taken("a");
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        assert!(!lanes.has_rejected());
    }

    #[test]
    fn persistently_rejected_event_is_dropped_while_others_succeed() {
        let mut lanes = lanes(&["a1", "a2"]);
        let mut now = Instant::now();
        for _ in 0..2 * POISON_REJECTIONS_MAX {
            assert_eq!(sent(&mut lanes, now), ["a1"]);
            assert_eq!(lanes.refused("a", now), None, "the receiver may be at fault");
            now += PACE.most;
        }
        for round in 1..=POISON_REJECTIONS_MAX {
            lanes.push(letter(3, "b1"));
            assert_eq!(sent(&mut lanes, now), ["a1", "b1"]);
            lanes.taken("b");
            let given_up = (round == POISON_REJECTIONS_MAX).then_some(1_000);
            assert_eq!(lanes.refused("a", now), given_up);
            now += PACE.most;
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
            now += PACE.first;
            assert_eq!(sent(&mut lanes, now), [expected], "a different event is sent each time");
            lanes.refused(&expected[..1], now);
            assert_eq!(lanes.due(), Some(now + PACE.first));
        }
        now += PACE.first;
        assert_eq!(sent(&mut lanes, now), ["d1"]);
        lanes.taken("d");
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1", "e1"]);
    }

    #[test]
    fn overloaded_receiver_misses_nothing_after_long_outage() {
        let mut lanes = lanes(&["d1", "a1", "b1", "c1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now).len(), 4);
        lanes.taken("d");
        let refuse = |lanes: &mut Lanes, now| {
            for subject in ["a", "b", "c"] {
                assert_eq!(lanes.refused(subject, now), None);
            }
        };
        refuse(&mut lanes, now);
        now += Duration::from_secs(86_400);
        for _ in 0..3 * POISON_REJECTIONS_MAX {
            // The receiver accepts one event at a time and rejects concurrent ones.
            lanes.push(letter(9, "d2"));
            assert_eq!(sent(&mut lanes, now), ["d2"]);
            lanes.taken("d");
            assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
            refuse(&mut lanes, now);
            now += PACE.first;
        }
    }

    #[test]
    fn expired_events_are_dropped_unless_in_flight() {
        let mut lanes = lanes(&["a1", "b1", "a2", "b2", "a3"]);
        let now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1"]);
        lanes.refused("a", now);
        assert_eq!(lanes.give_up(4_500), Some((1_000, 3_000)));
        assert_eq!(lanes.give_up(4_500), None);
        assert_eq!(lanes.oldest().map(|letter| &*letter.id), Some("b1"));
        assert_eq!(sent(&mut lanes, now), ["a3"]);
    }
}
