//! Deadlines: two indexed heaps, one per clock, each with at most one entry per entity.
//!
//! An entity's next deadline is a pure function of its fields. After each command, the entries of
//! the changed entities are updated. No other code sets or cancels a timer, so none can be
//! forgotten and a restored replica has the same timers.
//!
//! Most deadlines are postponed or cancelled long before they are due. Such entries stay in place
//! and are corrected when they reach the root (lazy deletion), so the root is always accurate.
//!
//! Moving a deadline earlier and correcting the root are O(log n) in a 4-ary heap of 24-byte
//! entries. All other changes are O(1).

use alloc::vec::Vec;

use crate::ids::Seq;
use crate::time::{AttendedTime, Clocks, LogTime};

/// The kind of entity that owns a deadline. The variant order breaks ties between deadlines at the
/// same instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub(crate) enum DeadlineOwner {
    Site = 0,
    Queue = 1,
    Calendar = 2,
    Agent = 3,
    Contact = 4,
}

const OWNERS: usize = 5;
const NO_POSITION: u32 = u32::MAX;
const NEVER: u64 = u64::MAX;
const ARITY: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Entry {
    due: u64,
    /// Tie-breaker between equal deadlines: the owning entity's kind in the top byte and its
    /// sequence number in the remaining bytes. Unlike the entity's table slot, this is identical on
    /// every replica.
    tie: u64,
    slot: u32,
    owner: DeadlineOwner,
}

impl Entry {
    fn new(due: u64, owner: DeadlineOwner, seq: Seq, slot: u32) -> Self {
        Self { due, tie: (owner as u64) << 56 | seq.0, slot, owner }
    }

    /// Returns the heap entry's sort key (due time, then tie-breaker) as a single integer, for fast
    /// comparison.
    fn rank(&self) -> u128 {
        u128::from(self.due) << 64 | u128::from(self.tie)
    }
}

/// The current deadline of the entity in one table slot.
#[derive(Clone, Copy)]
struct Deadline {
    /// The due time in ms, or `NEVER` if the entity has no deadline.
    due: u64,
    seq: Seq,
    /// Position of the entity's entry in the timer heap. The entry is updated lazily, so its time
    /// may be earlier than `due`, but never later.
    at: u32,
}

const VACANT: Deadline = Deadline { due: NEVER, seq: Seq(0), at: NO_POSITION };

#[derive(Clone, Default)]
struct Heap {
    entries: Vec<Entry>,
    /// Each entity's current deadline, indexed by entity kind and slot.
    deadlines: [Vec<Deadline>; OWNERS],
}

impl Heap {
    fn due(&self, owner: DeadlineOwner, slot: u32) -> Option<u64> {
        let deadline = self.deadlines[owner as usize].get(slot as usize)?;
        (deadline.due != NEVER).then_some(deadline.due)
    }

    /// Sets the deadline of the entity in `slot`, or cancels it if `due` is `None`. Inlined because
    /// most deadlines are unchanged after a command.
    #[inline]
    fn set(&mut self, owner: DeadlineOwner, slot: u32, seq: Seq, due: Option<u64>) {
        let current = self.deadlines[owner as usize].get(slot as usize).unwrap_or(&VACANT);
        let due = due.unwrap_or(NEVER);
        if current.due != due || due != NEVER && current.seq != seq {
            self.set_slow(owner, slot, seq, due);
        }
    }

    /// Updates a deadline that has changed. This is the slow path of [`Self::set`], kept separate
    /// so that the fast path is inlined.
    #[inline(never)]
    fn set_slow(&mut self, owner: DeadlineOwner, slot: u32, seq: Seq, due: u64) {
        let deadlines = &mut self.deadlines[owner as usize];
        if deadlines.len() <= slot as usize {
            deadlines.resize(slot as usize + 1, VACANT);
        }
        let deadline = &mut deadlines[slot as usize];
        (deadline.due, deadline.seq) = (due, seq);
        let (entry, at) = (Entry::new(due, owner, seq, slot), deadline.at);
        if at == NO_POSITION {
            self.entries.push(entry);
            self.sift_up(self.entries.len() - 1, entry);
        } else if entry.rank() < self.entries[at as usize].rank() {
            self.sift_up(at as usize, entry);
        } else if at == 0 {
            self.fix_stale_root();
        }
    }

    /// Corrects heap entries with an outdated due time until the root holds the earliest deadline.
    fn fix_stale_root(&mut self) {
        while let Some(first) = self.entries.first() {
            let Entry { owner, slot, .. } = *first;
            let deadline = &mut self.deadlines[owner as usize][slot as usize];
            let right = Entry::new(deadline.due, owner, deadline.seq, slot);
            if right == *first {
                return;
            }
            if deadline.due != NEVER {
                self.sift_down(right);
                continue;
            }
            deadline.at = NO_POSITION;
            if let Some(last) = self.entries.pop()
                && !self.entries.is_empty()
            {
                self.sift_down(last);
            }
        }
    }

    /// Moves `entry` from heap position `from` towards the root until the heap order holds. The
    /// entry is written only once, at its final position.
    fn sift_up(&mut self, from: usize, entry: Entry) {
        let (mut at, rank) = (from, entry.rank());
        while at > 0 {
            let parent = (at - 1) / ARITY;
            if self.entries[parent].rank() <= rank {
                break;
            }
            self.put(at, self.entries[parent]);
            at = parent;
        }
        self.put(at, entry);
    }

    /// Replaces the root with `entry` and sifts it down.
    fn sift_down(&mut self, entry: Entry) {
        let (mut at, rank) = (0, entry.rank());
        loop {
            let first = at * ARITY + 1;
            let last = (first + ARITY).min(self.entries.len());
            let (mut least, mut before) = (at, rank);
            for (child, candidate) in self.entries[..last].iter().enumerate().skip(first) {
                let rank = candidate.rank();
                if rank < before {
                    (least, before) = (child, rank);
                }
            }
            if least == at {
                break;
            }
            self.put(at, self.entries[least]);
            at = least;
        }
        self.put(at, entry);
    }

    fn put(&mut self, at: usize, entry: Entry) {
        self.entries[at] = entry;
        self.deadlines[entry.owner as usize][entry.slot as usize].at = at as u32;
    }
}

/// An expired timer: identifies the entity whose deadline has been reached, and on which clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Due {
    pub(crate) owner: DeadlineOwner,
    pub(crate) slot: u32,
    /// Whether the deadline is measured in attended time (log time minus periods without a quorum).
    pub(crate) attended: bool,
}

/// The deadlines of all entities, in two heaps: one for log time and one for attended time, which
/// excludes periods without a quorum.
#[derive(Clone, Default)]
pub(crate) struct Timers {
    log: Heap,
    attended: Heap,
}

impl Timers {
    /// Sets or cancels an entity's two deadlines: one in log time, and one in attended time, which
    /// excludes periods without a quorum.
    pub(crate) fn set(
        &mut self,
        owner: DeadlineOwner,
        slot: u32,
        seq: Seq,
        log_deadline: Option<LogTime>,
        attended_deadline: Option<AttendedTime>,
    ) {
        self.log.set(owner, slot, seq, log_deadline.map(|t| t.0));
        self.attended.set(owner, slot, seq, attended_deadline.map(|t| t.0));
    }

    /// Removes and returns the earliest deadline that has been reached, if any.
    ///
    /// Deadlines on both clocks are compared in log time. On a tie, an attended-time deadline
    /// precedes a log-time one; remaining ties are broken by `DeadlineOwner` and then by sequence
    /// number.
    pub(crate) fn pop_due(&mut self, clocks: Clocks) -> Option<Due> {
        let attended = self.next_attended(clocks).filter(|due| *due <= clocks.now);
        let log = self.next_log().filter(|due| *due <= clocks.now);
        let from_attended = match (attended, log) {
            (None, None) => return None,
            (Some(a), Some(l)) => a <= l,
            (a, _) => a.is_some(),
        };
        let heap = if from_attended { &mut self.attended } else { &mut self.log };
        let Entry { owner, slot, .. } = heap.entries[0];
        heap.set(owner, slot, Seq(0), None);
        Some(Due { owner, slot, attended: from_attended })
    }

    /// Removes and returns a due deadline of the given entity, if any.
    pub(crate) fn take_due(
        &mut self,
        owner: DeadlineOwner,
        slot: u32,
        clocks: Clocks,
    ) -> Option<Due> {
        let due = |heap: &Heap, now: u64| heap.due(owner, slot).filter(|due| *due <= now);
        let attended = due(&self.attended, clocks.attended().0);
        let log = due(&self.log, clocks.now.0);
        let from_attended = match (attended, log) {
            (None, None) => return None,
            (Some(a), Some(l)) => a.saturating_add(clocks.gaps.0) <= l,
            (a, _) => a.is_some(),
        };
        let heap = if from_attended { &mut self.attended } else { &mut self.log };
        heap.set(owner, slot, Seq(0), None);
        Some(Due { owner, slot, attended: from_attended })
    }

    /// Returns the earliest deadline of any entity on either clock, converted to log time.
    pub(crate) fn next(&self, clocks: Clocks) -> Option<LogTime> {
        match (self.next_attended(clocks), self.next_log()) {
            (Some(a), Some(l)) => Some(a.min(l)),
            (a, l) => a.or(l),
        }
    }

    fn next_log(&self) -> Option<LogTime> {
        self.log.entries.first().map(|e| LogTime(e.due))
    }

    fn next_attended(&self, clocks: Clocks) -> Option<LogTime> {
        let first = self.attended.entries.first()?;
        Some(LogTime(first.due.saturating_add(clocks.gaps.0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Millis;
    use alloc::vec;

    fn at(now: u64, gaps: u64) -> Clocks {
        Clocks { now: LogTime(now), gaps: Millis(gaps) }
    }

    #[test]
    fn deadlines_fire_by_time_then_owner_then_seq() {
        let mut t = Timers::default();
        t.set(DeadlineOwner::Contact, 7, Seq(1), Some(LogTime(10)), None);
        t.set(DeadlineOwner::Contact, 3, Seq(2), Some(LogTime(10)), None);
        t.set(DeadlineOwner::Site, 0, Seq(9), Some(LogTime(10)), None);
        t.set(DeadlineOwner::Contact, 1, Seq(3), Some(LogTime(9)), None);
        let mut order = vec![];
        while let Some(due) = t.pop_due(at(10, 0)) {
            order.push((due.owner, due.slot));
        }
        use DeadlineOwner::{Contact, Site};
        assert_eq!(order, [(Contact, 1), (Site, 0), (Contact, 7), (Contact, 3)]);
    }

    #[test]
    fn gap_delays_only_attended_deadlines() {
        let mut t = Timers::default();
        t.set(DeadlineOwner::Contact, 0, Seq(1), Some(LogTime(100)), Some(AttendedTime(50)));
        assert_eq!(t.next(at(0, 0)), Some(LogTime(50)));
        assert_eq!(t.next(at(60, 60)), Some(LogTime(100)));
        let first = t.pop_due(at(110, 60)).unwrap();
        assert!(!first.attended);
    }

    #[test]
    fn heap_stays_ordered_after_updates_and_removals() {
        let mut t = Timers::default();
        for slot in 0..200u32 {
            let due = LogTime(u64::from(slot) * 7919 % 1000);
            t.set(DeadlineOwner::Agent, slot, Seq(u64::from(slot)), Some(due), None);
        }
        for slot in (0..200u32).step_by(3) {
            t.set(DeadlineOwner::Agent, slot, Seq(u64::from(slot)), None, None);
        }
        for slot in (1..200u32).step_by(3) {
            let due = Some(LogTime(u64::from(slot) * 31 % 1000));
            t.set(DeadlineOwner::Agent, slot, Seq(u64::from(slot)), due, None);
        }
        let mut last = 0;
        let mut count = 0;
        while let Some(next) = t.next(at(0, 0)) {
            assert!(t.pop_due(at(1_000, 0)).is_some());
            assert!(next.0 >= last);
            last = next.0;
            count += 1;
        }
        assert_eq!(count, 133);
    }

    /// Compares the lazily updated deadline heaps against an eagerly updated reference model.
    #[test]
    fn earliest_deadline_fires_first_under_random_updates() {
        let mut random = 1u64;
        let mut below = |n: u64| {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (random >> 33) % n
        };
        let (mut timers, mut plain) = (Timers::default(), alloc::collections::BTreeMap::new());
        let (mut now, mut fired) = (0, 0);
        for step in 0..20_000 {
            let slot = below(50) as u32;
            let owner = if below(4) == 0 { DeadlineOwner::Agent } else { DeadlineOwner::Contact };
            match below(10) {
                0 => now += below(20),
                1 => {
                    let due = plain.get(&(owner, slot)).is_some_and(|(due, _)| *due <= now);
                    assert_eq!(timers.take_due(owner, slot, at(now, 0)).is_some(), due);
                    if due {
                        plain.remove(&(owner, slot));
                    }
                }
                2..5 => {
                    timers.set(owner, slot, Seq(step), None, None);
                    plain.remove(&(owner, slot));
                }
                _ => {
                    let due = now + below(100);
                    timers.set(owner, slot, Seq(step), Some(LogTime(due)), None);
                    plain.insert((owner, slot), (due, step));
                }
            }
            let first = plain.iter().min_by_key(|((owner, _), (due, seq))| (*due, *owner, *seq));
            let first = first.map(|((owner, slot), (due, _))| (*owner, *slot, *due));
            assert_eq!(timers.next(at(now, 0)), first.map(|(.., due)| LogTime(due)));
            if let Some((owner, slot, _)) = first.filter(|(.., due)| *due <= now) {
                let due = timers.pop_due(at(now, 0));
                assert_eq!(due, Some(Due { owner, slot, attended: false }));
                plain.remove(&(owner, slot));
                fired += 1;
            }
        }
        assert!(fired > 1_000, "{fired}");
        assert!(timers.log.entries.len() <= 100, "at most one entry per slot");
    }
}
