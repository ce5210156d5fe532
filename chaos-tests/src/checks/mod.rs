//! Invariant checkers that run over a recorded history, outside the state machine.
//!
//! The checks read commands, replies and events; they never use the state machine as an oracle. An
//! invariant that cannot be evaluated is *unknown*, which counts as a failure.
//!
//! Each class of bug, its trace in a history, and the invariant that detects it:
//!
//! | bug | trace | detected by |
//! |---|---|---|
//! | reply sent before the entry is durable | an acknowledged index that is skipped, overwritten or never reached again | I5 (I1 for an arrival) |
//! | vote not persisted | two entries at one index | I5 |
//! | fencing token not checked | a command executed under a stale token; an event without a command under the current token | I8 (I6) |
//! | effective arrival reset on requeue | an out-of-order offer; a step that moves a contact from the wrong position | I4 |
//! | remembered IDs missing from the snapshot | a restored state with a different hash; a retry with a different reply; a contact enqueued twice | I9, I6, I1 |
//! | deadline fires during a leaderless gap | an offer that ends early, or leaderless time that no gap accounts for | I11 |
//! | one replica iterates in a different order | different events or hashes at one index | I9 |
//! | records not written before the log is purged | a log that starts after the last segment, or a hole between segments | I5 |
//! | records lost, duplicated or altered | records that differ from those the log's events imply | I1 |
//! | customer only partly erased | a record that names the customer or belongs to their contact | I1 |
//! | watch forgotten | an open watch that lags at the end | I7 |
//! | learner promoted before catching up; voter set shrinks unprompted | an unintended membership | I12 |
//! | leader writes only its own entries while disks are slow | no client write in that period | I10 |
//! | callback forgotten | a callback that stays scheduled past its time | I10 |
//! | island allocates the same numbers as its cluster | two offers with the same token | J3 |
//! | island counts what its cluster has already counted | an agent credited with more time than has elapsed | J2 |
//! | island serves callers of other sites | such a call is missing or reassigned after the merge | J4 (J2) |
//! | merge applied twice | a contact that is closed twice | J2 |
//!
//! Offers and their outcomes are checked against an independent model of all contacts and agents
//! (`ledger`), built from events alone. Time comes from entry stamps; attended time excludes the
//! announced gaps.

mod blended;
mod config_changes;
mod contacts;
mod durability;
mod entities;
mod erasures;
mod fencing;
mod healing;
mod idempotency;
mod initial_state;
mod islands;
mod ledger;
mod liveness;
mod members;
mod offers;
mod order;
mod records;
mod rescues;
mod watches;

use std::collections::BTreeMap;
use std::fmt;

pub use self::blended::BlendedRun;
pub use self::islands::PartitionSides;
pub use self::liveness::Liveness;
pub use self::rescues::Rescues;
use crate::history::{AgreedLog, History};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// Every acknowledged contact is in exactly one place; none is lost or invented.
    I1,
    /// At most one live offer or connection per contact at any log index.
    I2,
    /// No offer exceeds an agent's capacity.
    I3,
    /// Contacts of a demand class are offered in order of effective arrival, which only a routing
    /// step or a redial changes.
    I4,
    /// Acknowledged operations are durable.
    I5,
    /// A repeated contact ID, token or request ID gets the same reply.
    I6,
    /// Watches deliver entries in order, exactly once and atomically, with no gaps other than
    /// reported compaction.
    I7,
    /// Stale tokens and epochs have no effect.
    I8,
    /// Replicas at the same applied index have the same state hash.
    I9,
    /// Within a bound after healing, there is one leader, the queues drain and new writes commit.
    /// No callback is forgotten.
    I10,
    /// No offer starts or ends in violation of the routing rules.
    I11,
    /// Membership changes one step at a time, as intended, and removed nodes have no effect.
    /// Checked only in runs with membership changes.
    I12,
    /// After a partitioned site returns, each acknowledged contact exists once and is counted once.
    J2,
    /// Starting or ending an island neither disconnects a conversation nor changes a queue
    /// position.
    J3,
    /// An island changes only its own calls and its agents' states.
    J4,
    /// Each island's log satisfies the cluster's invariants on single offers, capacity,
    /// idempotency, fencing and routing (I2, I3, I6, I8 and I11).
    J6,
    /// Once the network stops changing, every site connects a waiting caller to an eligible local
    /// agent within a bound.
    J7,
    /// When a lost site's callers are rescued, none is lost or called back twice.
    J8,
    /// A campaign tries every row, and calls no customer more often or sooner than its rules allow.
    K1,
    /// A carrier fault uses up no attempts, and slows dialling to probes.
    K2,
    /// No number is dialled after it has joined the do-not-call list.
    K3,
    /// One gateway at a time reads an inbox, and every mail is stored once and answered.
    K4,
    /// Every reply reaches the mail server, and a rejected reply returns to an agent.
    K5,
    /// Set-aside mail gets neither an agent nor a reply until it is released, and is then queued once.
    K6,
    /// Automatic moves stay within their guard rails, and their agents return.
    K7,
    /// Every parked conversation is continued, and no thread has two agents at once.
    K8,
}

impl Invariant {
    /// The invariants checked for every history, in order.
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

    /// The invariants checked only for blended runs.
    pub const BLENDED: [Self; 8] =
        [Self::K1, Self::K2, Self::K3, Self::K4, Self::K5, Self::K6, Self::K7, Self::K8];

    /// The invariants checked for runs with island mode.
    pub const ISLANDS: [Self; 5] = [Self::J2, Self::J3, Self::J4, Self::J6, Self::J7];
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
        /// Location of the violation: a log index, operation or watch.
        location: String,
    },
    /// The invariant cannot be evaluated.
    Unknown {
        why: String,
    },
}

impl Verdict {
    pub fn holds(&self) -> bool {
        *self == Self::True
    }

    /// Returns the verdict as text: "true", "false" or "unknown".
    pub fn label(&self) -> &'static str {
        match self {
            Self::True => "true",
            Self::False { .. } => "false",
            Self::Unknown { .. } => "unknown",
        }
    }
}

/// The first violation of an invariant. Later violations are ignored.
#[derive(Default)]
struct Findings(Option<(String, String)>);

impl Findings {
    /// Records a violation at a log index.
    fn report_at_index(&mut self, index: u64, describe: impl FnOnce() -> String) {
        self.at(describe, || format!("index {index}"));
    }

    fn at(&mut self, why: impl FnOnce() -> String, place: impl FnOnce() -> String) {
        if self.0.is_none() {
            self.0 = Some((why(), place()));
        }
    }

    fn verdict(self) -> Verdict {
        self.0.map_or(Verdict::True, |(why, location)| Verdict::False { why, location })
    }
}

/// Default time limit, in milliseconds, for the cluster to become quiescent after all faults heal.
/// A run must wait longer than this to detect an overrun.
pub const DRAINED_MS_MAX: u64 = 45_000;

/// Time limits for the cluster's recovery from faults, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// Maximum time from the healing of all faults to the first newly acknowledged write, in
    /// milliseconds.
    pub fresh_write: u64,
    /// Maximum time from the healing of all faults until all contacts are served and all nodes are
    /// at the same log index, in milliseconds.
    pub drained: u64,
    /// Longest period without a leader, in milliseconds, that need not be recorded in the log as a
    /// gap.
    pub leaderless: u64,
}

impl Default for Bounds {
    fn default() -> Self {
        Self { fresh_write: 10_000, drained: DRAINED_MS_MAX, leaderless: 1_000 }
    }
}

pub fn check_all(history: &History, bounds: Bounds) -> BTreeMap<Invariant, Verdict> {
    let log = AgreedLog::of(history);
    let further = history.members.is_some().then_some(Invariant::I12);
    let all = Invariant::ALL.into_iter().chain(further);
    all.map(|invariant| (invariant, verdict(invariant, history, &log, bounds))).collect()
}

/// Evaluates one invariant for an unfinished run.
pub fn check_so_far(invariant: Invariant, history: &History, bounds: Bounds) -> Verdict {
    let log = AgreedLog::of(history);
    let changes = match invariant {
        Invariant::I12 => members::check_membership_so_far(history, &log),
        _ => None,
    };
    changes.unwrap_or_else(|| verdict(invariant, history, &log, bounds))
}

fn verdict(invariant: Invariant, history: &History, log: &AgreedLog, bounds: Bounds) -> Verdict {
    if history.acknowledged_count() == 0 || log.entries.is_empty() {
        return Verdict::Unknown { why: "nothing was acknowledged and applied".into() };
    }
    match invariant {
        Invariant::I1 => contacts::check_one_place(history, log),
        Invariant::I2 => contacts::check_one_engagement(log),
        Invariant::I3 => offers::check_capacity(log),
        Invariant::I4 => order::in_order(log),
        Invariant::I5 => durability::check_durability(history, log),
        Invariant::I6 => idempotency::check_idempotency(log),
        Invariant::I7 => watches::check_delivery(history, log),
        Invariant::I8 => fencing::check_fencing(log),
        Invariant::I9 => durability::check_replicas_agree(history, log),
        Invariant::I10 => healing::check_recovery(history, log, bounds),
        Invariant::I11 => offers::check_routing_rules(history, log, bounds),
        Invariant::I12 => {
            let not_applicable =
                || Verdict::Unknown { why: "the run has no membership changes".into() };
            members::check_membership(history, log).unwrap_or_else(not_applicable)
        }
        Invariant::K1
        | Invariant::K2
        | Invariant::K3
        | Invariant::K4
        | Invariant::K5
        | Invariant::K6
        | Invariant::K7
        | Invariant::K8 => Verdict::Unknown { why: "the check needs the customers' ledger".into() },
        Invariant::J2
        | Invariant::J3
        | Invariant::J4
        | Invariant::J6
        | Invariant::J7
        | Invariant::J8 => {
            Verdict::Unknown { why: "the check needs both sides of a partition".into() }
        }
    }
}
