//! A test hook for inspecting a replica. Production nodes have no observer.

use acd::Centre;
use acd::event::Event;
use acd::time::LogTime;
use bytes::Bytes;

use crate::raft::{CommandResults, LogId, Membership};

/// Receives every change to a replica's state, in order.
pub trait Observer: Send + Sync + 'static {
    /// Called before an entry with commands is applied.
    fn before_apply(&self, _at: LogId) {}
    /// Called after an entry with commands is applied.
    fn applied(&self, entry: ObservedEntry<'_>);
    /// Called when the state is loaded at startup or replaced by a snapshot.
    fn on_restored(&self, last_applied: Option<LogId>, hash: u128);
    /// Called when a Raft membership entry is applied.
    fn on_membership_changed(&self, _at: LogId, _membership: &Membership) {}
    /// Returns the bug to inject into this replica's state, if any.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutation(&self) -> Option<acd::Mutation> {
        None
    }
    /// Returns whether to inject this bug: as leader, do not record the leaderless period before
    /// this node's term.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn hides_gaps(&self) -> bool {
        false
    }
    /// Returns the voter selection bug to inject while this node is the leader, if any.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn voter_mutation(&self) -> Option<VoterMutation> {
        None
    }
}

/// Injected bugs in voter selection.
#[cfg(any(debug_assertions, feature = "mutations"))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoterMutation {
    /// Learners are promoted before they have caught up.
    PromoteEarly,
    /// An unresponsive voter is demoted to learner although no command requested it.
    DemoteUnresponsive,
}

/// An applied log entry and its results, as passed to an `Observer`.
#[derive(Clone, Copy)]
pub struct ObservedEntry<'a> {
    pub log_id: LogId,
    pub timestamp: LogTime,
    pub submissions: &'a [Bytes],
    pub results: &'a CommandResults,
    pub events: &'a [Event],
    /// The state after the entry. Hashing it takes longer than applying most entries, so this is
    /// left to observers that need the hash.
    pub centre: &'a Centre,
}
