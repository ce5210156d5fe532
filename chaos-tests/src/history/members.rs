//! Recorded membership changes.

use std::collections::{BTreeMap, BTreeSet};

/// A Raft membership, effective from its log entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    /// The voter sets. A joint configuration has two.
    pub configs: Vec<BTreeSet<u64>>,
    /// All members, including learners, each with the incarnation of its disk.
    pub incarnations: BTreeMap<u64, u128>,
    /// The last log index of each node when this membership first appeared in any log.
    pub last_indexes: BTreeMap<u64, u64>,
}

/// The Raft membership changes recorded during a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MembershipHistory {
    /// Memberships by the index of their entry, as replicas applied them.
    pub applied: BTreeMap<u64, Membership>,
    /// Indexes at which two replicas applied different memberships.
    pub conflicts: Vec<u64>,
    /// Nodes that exited on learning of their removal, each with the time of its exit.
    pub removed: Vec<(u64, u64)>,
    /// Nodes that lost their disk and restarted with the same ID, each with the time of the loss.
    pub wiped: Vec<(u64, u64)>,
    /// Nodes that were running at the end of the run.
    pub running: BTreeSet<u64>,
    /// Time after the faults at which the membership first matched the intended one, or `None` if
    /// it never did.
    pub converged: Option<u64>,
}
