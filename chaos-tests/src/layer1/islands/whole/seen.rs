//! Observes the entries that nodes apply, for the checks and the simulated gateways.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use acd::Centre;
use acd::codec::decode_submission;
use node::raft::LogId;
use node::replica::{ObservedEntry, Observer};

use crate::checks::{Liveness, PartitionSides};
use crate::history::AppliedEntry;
use crate::mutation::Mutation;
use crate::sim::lock;

#[derive(Default)]
pub(super) struct Observations {
    pub(super) sides: PartitionSides,
    pub(super) liveness: Liveness,
    /// The cluster's state after the latest entry that any node has applied.
    pub(super) cluster: Centre,
    /// Index of the latest cluster log entry that any node has applied.
    last_index: u64,
    /// The latest state of each island, by island epoch.
    pub(super) islands: BTreeMap<u64, Centre>,
}

impl Observations {
    fn on_applied(&mut self, index: u64, entry: ObservedEntry<'_>) {
        let own = entry.centre.island();
        if own.is_none() && index <= self.last_index {
            return; // Already seen from another node.
        }
        let decoded = entry.submissions.iter().map(|bytes| {
            decode_submission(bytes).expect("the simulated clients' submissions decode")
        });
        let applied = Arc::new(AppliedEntry {
            index,
            stamp: entry.timestamp,
            submissions: decoded.collect(),
            results: entry.results.0.clone(),
            events: entry.events.to_vec(),
            hash: None,
        });
        let after = entry.centre;
        match own {
            Some(own) => {
                self.sides.record_island_entry(None, &applied, after);
                self.islands.insert(own.island.epoch, after.clone());
            }
            None => {
                let before = std::mem::replace(&mut self.cluster, after.clone());
                self.sides.record_cluster_entry(Some(&before), applied, after);
                self.last_index = index;
            }
        }
    }

    /// Returns whether any island is serving.
    pub(super) fn has_island(&self) -> bool {
        let mut own = self.islands.values().filter_map(Centre::island);
        own.any(|own| own.over.is_none())
    }

    /// Returns whether no contacts remain and every island is fully merged.
    pub(super) fn is_quiescent(&self) -> bool {
        let is_whole = |epoch| self.cluster.merge_of(epoch).is_some_and(|merge| merge.whole);
        self.cluster.counts().0 == 0 && self.islands.keys().all(|epoch| is_whole(*epoch))
    }
}

/// Records the log entries that a node applies, both in the cluster and in its islands.
pub(super) struct IslandObserver {
    observations: Arc<Mutex<Observations>>,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    mutation: Option<acd::Mutation>,
}

impl IslandObserver {
    #[allow(unused_variables, reason = "release builds have no bugs to switch on")]
    pub(super) fn new(
        observations: Arc<Mutex<Observations>>,
        mutation: Option<Mutation>,
        node: u64,
    ) -> Self {
        Self {
            observations,
            #[cfg(any(debug_assertions, feature = "mutations"))]
            mutation: mutation.and_then(|mutation| mutation.centre_mutation(node)),
        }
    }
}

impl Observer for IslandObserver {
    fn applied(&self, entry: ObservedEntry<'_>) {
        lock(&self.observations).on_applied(entry.log_id.index, entry);
    }

    fn on_restored(&self, _: Option<LogId>, _: u128) {}

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutation(&self) -> Option<acd::Mutation> {
        self.mutation
    }
}
