//! The order of a receiver's events: those of one contact or agent one after the other, of several at the same time.
//!
//! ```text
//!  contact 1   ▣ ▢ ▢ ▢     ▣ on its way
//!  contact 2   ▣ ▢         ▢ waits for the one before it
//!  agent anna  ▣
//! ```
//! An event that is refused is tried again after growing pauses, and only its contact waits. One that is refused again and again
//! while others are taken is given up: it would hold up its contact, and with others like it everything, for days. A receiver
//! that refuses several contacts in a row, and takes none, is down: it is asked about one at a time, and gets everything as soon
//! as it takes one.
//!
//! No clock and no sockets: times come in.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::time::Duration;

use hyper::body::Bytes;
use proto::api::v1::Token;
use tokio::time::Instant;

/// Events on their way to one receiver at the same time.
const ON_THE_WAY_MAX: usize = 16;
/// Bytes of events that wait. The reader goes on when there is room.
const BYTES_MAX: usize = 4 << 20;
/// Bytes of memory of an event beside its body.
const OVERHEAD: usize = 300;
/// Contacts and agents in a row whose events are refused, after which the receiver counts as down.
const DOWN_AFTER: usize = 3;
/// An event is given up after so many refusals, each after the receiver had taken others, and after this many of the longest
/// pauses: an hour. The time for which a receiver is down does not count: when it is back, it may have too much to do, and refuse
/// some and take others.
const VAIN_MAX: u32 = 10;
const VAIN_FOR: u32 = 6;

/// The pauses before an event is tried again.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    /// The first one. Each further one is three times as long. Also the pause between two tries while the receiver is down.
    pub first: Duration,
    /// The longest one.
    pub most: Duration,
}

impl Default for Pace {
    /// 5 s, 15 s, 45 s, 2 min, 7 min, and then every 10 min: a receiver that was repaired does not wait long for the rest.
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
    /// The same however often it is sent.
    pub id: String,
    /// The place in the log before it.
    pub after: Token,
    /// Log time of its entry.
    pub stamp_ms: u64,
    /// The number of the contact whose customer it names. None: it names nobody.
    pub names: Option<u64>,
    pub body: Bytes,
}

#[derive(Default)]
struct Lane {
    /// With their numbers. The first one may be on its way.
    letters: VecDeque<(u64, Letter)>,
    is_on_its_way: bool,
    /// Tries of the first one that failed.
    tries: u32,
    /// The time of the last one of them.
    refused_at: Option<Instant>,
    /// The time of the next try. None: now.
    due: Option<Instant>,
    /// Tries that failed after the receiver had taken others.
    vain: u32,
    /// The pauses before these.
    vain_for: Duration,
    /// Number of events that the receiver had taken at the last refusal.
    taken: u64,
}

pub(super) struct Lanes {
    pace: Pace,
    lanes: HashMap<String, Lane>,
    /// The subject of each lane by the number of its first letter: the oldest comes first.
    order: BTreeMap<u64, String>,
    next_number: u64,
    bytes: usize,
    on_the_way: usize,
    /// Events that the receiver has taken.
    taken: u64,
    /// Subjects that were refused since the receiver took something last, as far as it matters.
    refused: Vec<String>,
    /// The last refusal.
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
        self.bytes += letter.body.len() + OVERHEAD;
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

    /// Events that are not delivered yet.
    pub fn waiting(&self) -> usize {
        self.lanes.values().map(|lane| lane.letters.len()).sum()
    }

    /// Whether an event was refused that still waits.
    pub fn has_refused(&self) -> bool {
        self.lanes.values().any(|lane| lane.tries > 0)
    }

    /// The first event that is not delivered yet.
    pub fn oldest(&self) -> Option<&Letter> {
        let (_, subject) = self.order.first_key_value()?;
        self.lanes.get(subject)?.letters.front().map(|(_, letter)| letter)
    }

    pub fn is_down(&self) -> bool {
        self.refused.len() >= DOWN_AFTER
    }

    /// The next event to send now. None: there is none, or enough are on their way.
    pub fn next(&mut self, now: Instant) -> Option<Letter> {
        if !self.has_room() || self.pause().is_some_and(|until| now < until) {
            return None;
        }
        let is_due = |lane: &Lane| !lane.is_on_its_way && lane.due.is_none_or(|due| due <= now);
        let mut due = self.order.values().filter_map(|subject| {
            let lane = self.lanes.get(subject).filter(|lane| is_due(lane))?;
            Some((lane.tries, subject))
        });
        // Of a receiver that is down another event each time: it may refuse one for good.
        let first = if self.is_down() { due.min_by_key(|(tries, _)| *tries) } else { due.next() };
        let subject = first?.1.clone();
        let lane = self.lanes.get_mut(&subject)?;
        let (_, letter) = lane.letters.front()?;
        lane.is_on_its_way = true;
        self.on_the_way += 1;
        Some(letter.clone())
    }

    /// The time at which there may be something to send. None: when something has arrived, or is new.
    pub fn due(&self) -> Option<Instant> {
        let pause = self.pause();
        let waiting = self.lanes.values().filter(|lane| !lane.is_on_its_way && self.has_room());
        waiting.map(|lane| lane.due.max(pause)).min().flatten()
    }

    fn has_room(&self) -> bool {
        self.on_the_way < if self.is_down() { 1 } else { ON_THE_WAY_MAX }
    }

    /// The time before which a receiver that is down is left alone.
    fn pause(&self) -> Option<Instant> {
        self.refused_at.filter(|_| self.is_down()).map(|at| at + self.pace.first)
    }

    /// The receiver has taken the event of this contact or agent that was on its way.
    pub fn taken(&mut self, subject: &str) {
        self.on_the_way = self.on_the_way.saturating_sub(1);
        if self.is_down() {
            // The others were refused for the same reason.
            self.lanes.values_mut().for_each(|lane| lane.due = None);
        }
        self.refused.clear();
        self.taken += 1;
        self.drop_first(subject);
    }

    /// The receiver has refused it. Some: it is given up, and has this log time.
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
            // Longer ones were no pauses: the receiver was down.
            lane.vain_for += now.duration_since(before).min(self.pace.most);
        }
        if lane.vain < VAIN_MAX || lane.vain_for < self.pace.most * VAIN_FOR {
            return None;
        }
        let stamp_ms = lane.letters.front()?.1.stamp_ms;
        self.drop_first(subject);
        Some(stamp_ms)
    }

    /// Gives up events from before a time that are not on their way. The log times of the first and the last one.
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

    /// Drops the first event of a lane, and the lane with its last one.
    fn drop_first(&mut self, subject: &str) {
        let Some(lane) = self.lanes.get_mut(subject) else { return };
        if let Some((number, letter)) = lane.letters.pop_front() {
            self.order.remove(&number);
            self.bytes = self.bytes.saturating_sub(letter.body.len() + OVERHEAD);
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

    /// Letters with the name of their contact and their number there: `a1`, `a2`.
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
    fn of_a_contact_one_event_is_on_its_way_and_of_others_more() {
        let mut lanes = lanes(&["a1", "b1", "a2", "b2", "c1"]);
        let now = Instant::now();
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
        assert_eq!(lanes.due(), None, "something has to arrive first");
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
    fn only_the_contact_waits_whose_event_is_refused_and_its_pauses_grow() {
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
            assert!(!lanes.is_down() && lanes.has_refused());
        }
        now += PACE.most;
        assert_eq!(sent(&mut lanes, now), ["a1"]);
        lanes.taken("a");
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        assert!(!lanes.has_refused());
    }

    #[test]
    fn an_event_is_given_up_that_is_refused_again_and_again_while_others_are_taken() {
        let mut lanes = lanes(&["a1", "a2"]);
        let mut now = Instant::now();
        for _ in 0..2 * VAIN_MAX {
            assert_eq!(sent(&mut lanes, now), ["a1"]);
            assert_eq!(lanes.refused("a", now), None, "it may be the receiver");
            now += PACE.most;
        }
        for round in 1..=VAIN_MAX {
            lanes.push(letter(3, "b1"));
            assert_eq!(sent(&mut lanes, now), ["a1", "b1"]);
            lanes.taken("b");
            let given_up = (round == VAIN_MAX).then_some(1_000);
            assert_eq!(lanes.refused("a", now), given_up);
            now += PACE.most;
        }
        assert_eq!(sent(&mut lanes, now), ["a2"]);
        assert!(!lanes.has_refused());
    }

    #[test]
    fn a_receiver_that_is_down_is_asked_now_and_then_and_gets_all_when_it_is_back() {
        let mut lanes = lanes(&["a1", "b1", "c1", "d1", "e1"]);
        let mut now = Instant::now();
        assert_eq!(sent(&mut lanes, now).len(), 5);
        for subject in ["a", "b", "c", "d", "e"] {
            lanes.refused(subject, now);
        }
        assert!(lanes.is_down());
        for expected in ["a1", "b1", "c1"] {
            now += PACE.first;
            assert_eq!(sent(&mut lanes, now), [expected], "another one each time");
            lanes.refused(&expected[..1], now);
            assert_eq!(lanes.due(), Some(now + PACE.first));
        }
        now += PACE.first;
        assert_eq!(sent(&mut lanes, now), ["d1"]);
        lanes.taken("d");
        assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1", "e1"]);
    }

    #[test]
    fn a_receiver_that_is_back_after_a_day_and_has_too_much_to_do_misses_nothing() {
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
        for _ in 0..3 * VAIN_MAX {
            // It takes one event at a time, and refuses the others that come with it.
            lanes.push(letter(9, "d2"));
            assert_eq!(sent(&mut lanes, now), ["d2"]);
            lanes.taken("d");
            assert_eq!(sent(&mut lanes, now), ["a1", "b1", "c1"]);
            refuse(&mut lanes, now);
            now += PACE.first;
        }
    }

    #[test]
    fn what_is_too_old_is_given_up_unless_it_is_on_its_way() {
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
