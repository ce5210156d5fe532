//! Observes the entries that nodes apply, for the checks and the simulated gateways.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use acd::Centre;
use acd::codec::decode_submission;
use node::raft::LogId;
use node::replica::{Applied, Observer};

use crate::checks::{Liveness, Sides};
use crate::history::AppliedEntry;
use crate::mutation::Mutation;
use crate::sim::lock;

#[derive(Default)]
pub(super) struct Seen {
    pub(super) sides: Sides,
    pub(super) liveness: Liveness,
    /// The cluster's state after the latest entry that any node has applied.
    pub(super) cluster: Centre,
    /// Index of the latest applied entry.
    last: u64,
    /// Island states, by epoch.
    pub(super) islands: BTreeMap<u64, Centre>,
}

impl Seen {
    fn applied(&mut self, index: u64, entry: Applied<'_>) {
        let own = entry.centre.island();
        if own.is_none() && index <= self.last {
            return; // Already seen from another node.
        }
        let decoded = entry.submissions.iter().map(|bytes| {
            decode_submission(bytes).expect("the simulated clients' submissions decode")
        });
        let applied = Arc::new(AppliedEntry {
            index,
            stamp: entry.stamp,
            submissions: decoded.collect(),
            answers: entry.answers.0.clone(),
            events: entry.events.to_vec(),
            hash: None,
        });
        let after = entry.centre;
        match own {
            Some(own) => {
                self.sides.island(None, &applied, after);
                self.islands.insert(own.island.epoch, after.clone());
            }
            None => {
                let before = std::mem::replace(&mut self.cluster, after.clone());
                self.sides.cluster(Some(&before), applied, after);
                self.last = index;
            }
        }
    }

    /// Returns whether any island is serving.
    pub(super) fn has_island(&self) -> bool {
        let mut own = self.islands.values().filter_map(Centre::island);
        own.any(|own| own.over.is_none())
    }

    /// Returns whether no contacts remain and every island is fully merged.
    pub(super) fn is_quiet(&self) -> bool {
        let is_whole = |epoch| self.cluster.given_back_by(epoch).is_some_and(|known| known.whole);
        self.cluster.counts().0 == 0 && self.islands.keys().all(|epoch| is_whole(*epoch))
    }
}

/// Observes a node and its islands.
pub(super) struct Watcher {
    seen: Arc<Mutex<Seen>>,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    mutation: Option<acd::Mutation>,
}

impl Watcher {
    #[allow(unused_variables, reason = "release builds have no bugs to switch on")]
    pub(super) fn new(seen: Arc<Mutex<Seen>>, mutation: Option<Mutation>, node: u64) -> Self {
        Self {
            seen,
            #[cfg(any(debug_assertions, feature = "mutations"))]
            mutation: mutation.and_then(|mutation| mutation.of_centre(node)),
        }
    }
}

impl Observer for Watcher {
    fn applied(&self, entry: Applied<'_>) {
        lock(&self.seen).applied(entry.log_id.index, entry);
    }

    fn restored(&self, _: Option<LogId>, _: u128) {}

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutation(&self) -> Option<acd::Mutation> {
        self.mutation
    }
}
