//! The log that replicas agree on: the union of their applied entries, by index.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use acd::Centre;
use acd::ids::ContactId;
use acd::record::ContactRecord;

use super::{AppliedEntry, History, ReplicaAction};

/// A conflict between two replicas, or between two runs of the same replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The replicas applied different entries at the same index.
    Content {
        index: u64,
        /// The replica whose entry differs from the one that another replica applied earlier.
        node: u64,
    },
    /// A replica skipped an entry that another applied.
    Skipped { index: u64, node: u64 },
    /// The replicas applied the same entry with different results.
    Effect {
        index: u64,
        /// The replica whose result differs from the one that another replica produced earlier.
        node: u64,
        /// What differs: replies, events or state hash.
        what: &'static str,
    },
    /// A restored snapshot differs from other replicas' state at its index.
    Restore { index: u64, node: u64 },
    /// A replica applied entries out of order.
    OutOfOrder {
        /// The index that was applied late.
        index: u64,
        node: u64,
    },
}

impl Conflict {
    /// Returns whether the logs themselves differ, rather than only their results.
    pub fn is_log_divergence(&self) -> bool {
        matches!(self, Self::Content { .. } | Self::Skipped { .. } | Self::OutOfOrder { .. })
    }
}

/// The state from which a log starts, if it does not start at bootstrap.
#[derive(Clone)]
pub struct InitialState {
    pub centre: Centre,
    /// Contacts that were already closed. The state remembers their IDs but not their records.
    pub closed: BTreeMap<ContactId, Box<ContactRecord>>,
}

impl fmt::Debug for InitialState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Before").field("hash", &self.centre.state_hash()).finish_non_exhaustive()
    }
}

/// The log entries that the replicas agree on, together with any conflicts between replicas.
#[derive(Clone, Debug, Default)]
pub struct AgreedLog {
    /// The initial state, or `None` if the log starts at bootstrap. An island's log starts from its
    /// cluster's state.
    pub initial: Option<InitialState>,
    /// Entries by index. On conflict, the version that most replicas applied; ties go to the last
    /// one recorded.
    pub entries: BTreeMap<u64, Arc<AppliedEntry>>,
    pub conflicts: Vec<Conflict>,
}

impl AgreedLog {
    pub fn of(history: &History) -> Self {
        let mut log = Self { entries: agreed_entries(history), ..Self::default() };
        for run in &history.runs {
            log.add_run(run);
        }
        log
    }

    /// Returns the index of the last log entry, or 0 if the log is empty.
    pub fn last_index(&self) -> u64 {
        self.entries.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// Returns the state hash of the last entry at or before `index`, if it was computed.
    pub fn hash_at(&self, index: u64) -> Option<u128> {
        self.entries.range(..=index).next_back()?.1.hash
    }

    fn add_run(&mut self, run: &super::ReplicaRun) {
        let node = run.node;
        let mut at = 0;
        for action in &run.actions {
            match action {
                ReplicaAction::Restored { index, hash } => {
                    if self.hash_at(*index).is_some_and(|expected| expected != *hash) {
                        self.conflicts.push(Conflict::Restore { index: *index, node });
                    }
                    at = *index;
                }
                ReplicaAction::Applied(entry) => {
                    let index = entry.index;
                    if index <= at {
                        self.conflicts.push(Conflict::OutOfOrder { index, node });
                        continue;
                    }
                    for (skipped, _) in self.entries.range(at + 1..index) {
                        self.conflicts.push(Conflict::Skipped { index: *skipped, node });
                    }
                    at = index;
                    self.compare(node, entry);
                }
            }
        }
    }

    fn compare(&mut self, node: u64, entry: &Arc<AppliedEntry>) {
        let index = entry.index;
        let Some(chosen) = self.entries.get(&index) else { return };
        if Arc::ptr_eq(chosen, entry) {
            return;
        }
        if chosen.stamp != entry.stamp || chosen.submissions != entry.submissions {
            self.conflicts.push(Conflict::Content { index, node });
            return;
        }
        let differs = [
            ("answers", chosen.results != entry.results),
            ("events", chosen.events != entry.events),
            ("state hash", chosen.hash != entry.hash),
        ];
        if let Some((what, _)) = differs.into_iter().find(|(_, differs)| *differs) {
            self.conflicts.push(Conflict::Effect { index, node, what });
        }
    }
}

/// Returns the version of each entry that most replicas applied.
fn agreed_entries(history: &History) -> BTreeMap<u64, Arc<AppliedEntry>> {
    let mut votes: BTreeMap<u64, Vec<(usize, Arc<AppliedEntry>)>> = BTreeMap::new();
    for run in &history.runs {
        for action in &run.actions {
            let ReplicaAction::Applied(entry) = action else { continue };
            let at = votes.entry(entry.index).or_default();
            match at.iter_mut().find(|(_, e)| Arc::ptr_eq(e, entry) || **e == **entry) {
                Some((count, _)) => *count += 1,
                None => at.push((1, entry.clone())),
            }
        }
    }
    let most = |candidates: Vec<(usize, Arc<AppliedEntry>)>| {
        candidates.into_iter().max_by_key(|(count, _)| *count).map(|(_, entry)| entry)
    };
    votes.into_iter().filter_map(|(index, at)| Some((index, most(at)?))).collect()
}
