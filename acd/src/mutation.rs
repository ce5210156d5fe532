//! Injectable bugs for mutation testing of the fault tests.
//!
//! They exist in debug builds and in release builds with the `mutations` feature. In other builds,
//! every [`mutated!`] is `false`.

/// Evaluates to whether the given bug has been injected into a centre for mutation testing. Always
/// `false` in builds without mutation support.
#[cfg(any(debug_assertions, feature = "mutations"))]
macro_rules! mutated {
    ($centre:expr, $which:ident) => {
        $centre.mutation == Some($crate::mutation::Mutation::$which)
    };
}
#[cfg(not(any(debug_assertions, feature = "mutations")))]
macro_rules! mutated {
    ($centre:expr, $which:ident) => {
        false
    };
}

/// A bug that can be injected into the state machine.
#[cfg(any(debug_assertions, feature = "mutations"))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutation {
    /// Offer tokens and session epochs are not checked.
    FenceNotChecked,
    /// A requeued contact goes to the back of the queue.
    ArrivalResetOnRequeue,
    /// The deduplication tables are omitted from snapshots and the state hash.
    MemoryNotInSnapshot,
    /// A period without a leader is announced but still counts as attended time.
    DeadlineInGap,
    /// Contacts that become matchable together are matched in a different order.
    OtherOrder,
    /// An island assigns the same sequence numbers as the cluster.
    IslandNumbers,
    /// An island continues the cluster's interval statistics.
    IslandTally,
    /// An island also serves other sites' contacts.
    OtherCalls,
    /// Repeated batches of an island merge are applied again.
    AdoptRepeats,
}

#[cfg(any(debug_assertions, feature = "mutations"))]
impl crate::Centre {
    /// Injects a bug into this replica. Mutations do not survive a restore.
    pub fn mutate(&mut self, mutation: Option<Mutation>) {
        self.mutation = mutation;
    }
}
