//! The invariants, judged over a recorded history from outside the state machine.
//!
//! The checks read commands, answers and events; they never ask the state machine for the right
//! result. An invariant that cannot be judged is *unknown*, and unknown fails.
//!
//! Traces of each kind of bug in a history, and the invariant that finds them:
//!
//! | bug | what it leaves | found by |
//! |---|---|---|
//! | answers before the entry is safe | an acknowledged index that others went past, filled with something else, or never reached again | I5 (I1 if it was an arrival) |
//! | a vote that is not persisted | two entries at one index | I5 |
//! | a fence that is not checked | a command carried out under an old token; an event without a command under the present one | I8 (I6) |
//! | effective arrival reset on requeue | an offer out of order; a step that moves a contact from where it was not | I4 |
//! | remembered ids left out of the snapshot | a restored state with another hash; a repeat with another answer; a contact that comes in again | I9, I6, I1 |
//! | a deadline that fires in a leaderless gap | an offer that ended before its time, or a silence that no gap takes off | I11 |
//! | one replica iterates in another order | other events or another hash at one index | I9 |
//! | records that are not written before the log is purged | a log that begins after the last segment, or a hole between segments | I5 |
//! | records that are lost, repeated or changed | other records than the events of the log make | I1 |
//! | a customer who is erased only in part | a record that names them, or is of their contact | I1 |
//! | a watch that is forgotten | an open watch that is behind in the end | I7 |
//! | a learner that votes before it has caught up; voters that get fewer by themselves | a membership that was not to be | I12 |
//! | a leader that writes nothing but its own entries while disks are slow | no write in that time | I10 |
//! | a callback that is forgotten | it stays scheduled when its time has come | I10 |
//! | an island that draws the same numbers as its cluster | an offer with the number of another one | J3 |
//! | an island that counts what its cluster has counted | an agent with more time than there was | J2 |
//! | an island that serves callers of other cities | a call of theirs that is gone, or with somebody else, when it comes back | J4 (J2) |
//! | what an island hands back is taken twice | a contact that is closed once more | J2 |
//!
//! Offers and their ends are judged by a second account of all contacts and agents (`ledger`), kept
//! from events alone. Time is the stamps of entries; attended time is that without the announced
//! gaps.

mod answers;
mod configured;
mod contacts;
mod durable;
mod entities;
mod erased;
mod fences;
mod going_on;
mod healing;
mod islands;
mod ledger;
mod liveness;
mod members;
mod offers;
mod order;
mod records;
mod watches;

use std::collections::BTreeMap;
use std::fmt;

pub use self::islands::Sides;
pub use self::liveness::Liveness;
use crate::history::{History, Log};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// Every acknowledged contact is in exactly one place. None is lost, none is invented.
    I1,
    /// At most one live offer or connection per contact at any log index.
    I2,
    /// Nothing is offered above capacity.
    I3,
    /// Contacts of a demand class are offered in order of effective arrival, which only a step
    /// changes.
    I4,
    /// Acknowledged operations survive.
    I5,
    /// A repeated contact id, token or request id gets the same answer.
    I6,
    /// Watches: ordered, unique, atomic per entry, gap-free or explicitly compacted.
    I7,
    /// Stale tokens and epochs change nothing.
    I8,
    /// Equal applied index, equal hash.
    I9,
    /// After healing: one leader, the queue drained, fresh writes, within a bound. No callback is forgotten.
    I10,
    /// No offer begins, and none ends, where the rules forbid it.
    I11,
    /// Members come and go one change at a time, as intended, and no former member is heard. Judged
    /// only where members change.
    I12,
    /// When a city that was cut off is back, each acknowledged contact is there once, and counted once.
    J2,
    /// Neither the beginning nor the end of an island parts a conversation, or changes a place.
    J3,
    /// An island changes nothing but its calls and its agents' states.
    J4,
    /// The log of each island keeps I2, I3, I6, I8 and I11.
    J6,
    /// Once the network stops changing, every site connects a waiting caller to an eligible local agent within a bound.
    J7,
}

impl Invariant {
    /// The invariants that every history is judged by, in order.
    pub const ALL: [Self; 11] = [
        Self::I1,
        Self::I2,
        Self::I3,
        Self::I4,
        Self::I5,
        Self::I6,
        Self::I7,
        Self::I8,
        Self::I9,
        Self::I10,
        Self::I11,
    ];

    /// Those by which cities are judged that were cut off, and served their own callers.
    pub const OF_ISLANDS: [Self; 5] = [Self::J2, Self::J3, Self::J4, Self::J6, Self::J7];
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    True,
    False {
        why: String,
        /// Log index, operation or watch.
        at: String,
    },
    /// The invariant cannot be judged.
    Unknown {
        why: String,
    },
}

impl Verdict {
    pub fn holds(&self) -> bool {
        *self == Self::True
    }

    /// "true", "false" or "unknown".
    pub fn word(&self) -> &'static str {
        match self {
            Self::True => "true",
            Self::False { .. } => "false",
            Self::Unknown { .. } => "unknown",
        }
    }
}

/// The first violation of an invariant. Checks continue, but one reason is enough.
#[derive(Default)]
struct Findings(Option<(String, String)>);

impl Findings {
    /// Notes a violation at a log index.
    fn at_index(&mut self, index: u64, why: impl FnOnce() -> String) {
        self.at(why, || format!("index {index}"));
    }

    fn at(&mut self, why: impl FnOnce() -> String, place: impl FnOnce() -> String) {
        if self.0.is_none() {
            self.0 = Some((why(), place()));
        }
    }

    fn verdict(self) -> Verdict {
        self.0.map_or(Verdict::True, |(why, at)| Verdict::False { why, at })
    }
}

/// Usual limit from healing to the end, in ms. A run must wait longer, so that an overrun shows.
pub const DRAINED_MS_MAX: u64 = 45_000;

/// Time limits of recovery, in ms.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// From healing to an acknowledged fresh write.
    pub fresh_write: u64,
    /// From healing to the end: all contacts served, all nodes at one index.
    pub drained: u64,
    /// Longest time without a leader that the log need not announce.
    pub silence: u64,
}

impl Default for Bounds {
    fn default() -> Self {
        Self { fresh_write: 10_000, drained: DRAINED_MS_MAX, silence: 1_000 }
    }
}

pub fn judge(history: &History, bounds: Bounds) -> BTreeMap<Invariant, Verdict> {
    let log = Log::of(history);
    let further = history.members.is_some().then_some(Invariant::I12);
    let all = Invariant::ALL.into_iter().chain(further);
    all.map(|invariant| (invariant, verdict(invariant, history, &log, bounds))).collect()
}

/// Judges one invariant in a run that goes on.
pub fn judge_so_far(invariant: Invariant, history: &History, bounds: Bounds) -> Verdict {
    let log = Log::of(history);
    let changes = match invariant {
        Invariant::I12 => members::come_and_go_so_far(history, &log),
        _ => None,
    };
    changes.unwrap_or_else(|| verdict(invariant, history, &log, bounds))
}

fn verdict(invariant: Invariant, history: &History, log: &Log, bounds: Bounds) -> Verdict {
    if history.acknowledged() == 0 || log.entries.is_empty() {
        return Verdict::Unknown { why: "nothing was acknowledged and applied".into() };
    }
    match invariant {
        Invariant::I1 => contacts::each_in_one_place(history, log),
        Invariant::I2 => contacts::one_engagement(log),
        Invariant::I3 => offers::within_capacity(log),
        Invariant::I4 => order::in_order(log),
        Invariant::I5 => durable::survives(history, log),
        Invariant::I6 => answers::same_answer(log),
        Invariant::I7 => watches::complete(history, log),
        Invariant::I8 => fences::stale_changes_nothing(log),
        Invariant::I9 => durable::replicas_agree(history, log),
        Invariant::I10 => healing::recovers(history, log, bounds),
        Invariant::I11 => offers::allowed(history, log, bounds),
        Invariant::I12 => {
            let nobody = || Verdict::Unknown { why: "nobody was to come or go".into() };
            members::come_and_go(history, log).unwrap_or_else(nobody)
        }
        Invariant::J2 | Invariant::J3 | Invariant::J4 | Invariant::J6 | Invariant::J7 => {
            Verdict::Unknown { why: "it takes both sides of a cut".into() }
        }
    }
}
