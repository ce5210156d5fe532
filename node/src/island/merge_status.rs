//! Reports which island records a node still has to merge, so that reads can flag incomplete
//! results.

use acd::island::Island;
use acd::limits::EVENT_AGE_MAX;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;

use super::Islands;
use crate::peers::MergeStatus;
use crate::replica::ReplicaState;

/// Returns the earliest timestamp that a record of `island` may have. Events between the partition
/// and the island's start are backdated.
pub fn earliest_record_time(island: &Island) -> LogTime {
    LogTime(island.began.0.saturating_sub(EVENT_AGE_MAX.0))
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Returns the island merge status of the node whose replica is `cluster`. `confirmed_at` is
    /// the log time of the node's last quorum confirmation; a future island has no earlier records.
    pub fn merge_status(
        &self,
        cluster: &ReplicaState,
        confirmed_at: Option<LogTime>,
    ) -> MergeStatus {
        if !self.is_loaded() {
            return MergeStatus::default();
        }
        let is_merged =
            |epoch: u64| cluster.view().centre().merge_of(epoch).is_some_and(|given| given.whole);
        let unmerged = self.all().into_iter().filter(|hosted| !is_merged(hosted.epoch));
        let earliest = unmerged.filter_map(|hosted| {
            let view = hosted.node.state().view();
            view.centre().island().map(|own| earliest_record_time(&own.island))
        });
        let earliest = earliest.min();
        MergeStatus { merged_until: earliest.or(confirmed_at), has_island: earliest.is_some() }
    }
}
