//! Merges islands into the cluster part by part, oldest island first.
//!
//! The cluster's state records which part comes next, so no local progress needs to be persisted.
//! Parts are rebuilt from the island's records, using in-memory cursors to the starts of recent
//! parts.
//!
//! A part holds 8 KiB, or about a dozen calls. 5,000 calls therefore take about 360 parts, which
//! are [paced](super::pacing) over 3 s, or 8 s between distant sites.

use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use acd::command::{ClusterCommand, Submission};
use acd::island::MergeBuilder;
use openraft_rt::AsyncRuntime;
use storage::records::{LoggedRecord, RecordStore};

use super::pacing::send_windowed;
use super::{Islands, UnmergedIsland};
use crate::identity::node_principal;
use crate::node::Node;
use crate::replica::ReplicaState;
use crate::submit::Answer;

/// Number of island merge chunks built per batch, 1 MiB in total.
const PARTS_PER_BATCH: usize = 128;
/// Interval between checks for island data to merge into the cluster.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Polling interval while an active island has too little data to fill a merge chunk.
///
/// An operator may take days to return the site to service, and each check reads the last record
/// file. The end of an island wakes the merge task immediately.
const ACCUMULATE_INTERVAL: Duration = Duration::from_secs(10);
/// Retry delay after the cluster rejects a merge chunk, which only an operator or a different
/// binary can resolve.
const REJECTED_RETRY_DELAY: Duration = Duration::from_secs(60);
/// Maximum time that an island merge waits for all nodes to report their closed ingress streams to
/// the new leader.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum time to wait for this node to apply a committed chunk of an island merge.
const APPLY_TIMEOUT: Duration = Duration::from_secs(1);

/// A cursor to the first record of an island merge chunk: the record's log index and its ordinal
/// within that log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PartCursor {
    part: u32,
    at: (u64, u32),
}

/// Cursors to an island's most recent merge chunks, in chunk order.
#[derive(Default)]
pub(super) struct PartCursors(Vec<PartCursor>);

impl PartCursors {
    /// Returns the latest cursor at or before merge chunk number `part`.
    fn at_or_before(&self, part: u32) -> PartCursor {
        let existing = self.0.iter().rev().find(|place| place.part <= part);
        existing.copied().unwrap_or_default()
    }
}

impl<RT: AsyncRuntime> UnmergedIsland<RT> {
    /// Returns whether the cluster still lists streams of the island's ingresses from before the
    /// partition. This matters for the merge, because the cluster keeps its own version of the
    /// calls of any ingress that it considers connected.
    fn has_stale_ingress_streams(&self, node: &Node<RT>) -> bool {
        let existing = {
            let view = self.node.state().view();
            view.centre().island().map(|own| own.island.front_ends.clone()).unwrap_or_default()
        };
        let view = node.state().view();
        existing.iter().any(|ingress| !view.centre().streams_of(ingress).is_empty())
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Merges this node's islands until the future is dropped.
    pub(super) async fn run_merge(&self, node: &Node<RT>) {
        loop {
            let all = self.all();
            if let Some(last) = all.last() {
                self.end_abandoned(node, last).await;
            }
            let pause = match all.into_iter().next() {
                Some(oldest) => self.merge_next_parts(node, &oldest).await,
                None => POLL_INTERVAL,
            };
            let due = pin!(self.shared.merge_due.notified());
            RT::select2(due, pin!(RT::sleep(pause))).await;
        }
    }

    /// Merges an island's next batch of chunks into the cluster. Returns the delay until the next
    /// attempt.
    async fn merge_next_parts(
        &self,
        node: &Node<RT>,
        unmerged: &Arc<UnmergedIsland<RT>>,
    ) -> Duration {
        let given = {
            let view = node.state().view();
            view.centre().merge_of(unmerged.epoch).map(|given| (given.next, given.whole))
        };
        let next = match given {
            Some((_, true)) => {
                self.delete_merged(unmerged).await;
                return Duration::ZERO;
            }
            Some((next, false)) => next,
            None => 0,
        };
        let Some(quorum_duration) = self.shared.quorum.quorum_duration() else {
            return POLL_INTERVAL;
        };
        if given.is_none()
            && quorum_duration < SETTLE_TIMEOUT
            && unmerged.has_stale_ingress_streams(node)
        {
            return POLL_INTERVAL;
        }
        let from =
            unmerged.cursors.lock().unwrap_or_else(PoisonError::into_inner).at_or_before(next);
        let (state, records) = (unmerged.node.state().clone(), unmerged.node.records().clone());
        let built = RT::spawn_blocking(move || build_next_parts(&state, &records, from)).await;
        // An error means that the node is shutting down.
        let Ok((mut parts, places)) = built else { return POLL_INTERVAL };
        // After a restart, the records are reread from the beginning.
        let comes_closer = places.at_or_before(next) != from;
        *unmerged.cursors.lock().unwrap_or_else(PoisonError::into_inner) = places;
        // Drop parts that were built only to advance the cursor.
        parts.retain(|built| !matches!(built, ClusterCommand::Adopt { part, .. } if *part < next));
        let last =
            match send_windowed::<RT, _, _, _, _>(parts, |part| submit_part(node, part)).await {
                Ok(last) => last,
                Err(pause) => return pause,
            };
        let Some(index) = last else {
            return match unmerged.ended_at() {
                _ if comes_closer => Duration::ZERO,
                Some(_) => POLL_INTERVAL,
                // Poll quickly: without active ingresses the site may bypass this island, which
                // must then end before it is found again.
                None if !unmerged.node.state().view().centre().has_front_ends_at_work() => {
                    POLL_INTERVAL
                }
                None => ACCUMULATE_INTERVAL,
            };
        };
        // On timeout the last parts are resent, which is idempotent.
        let _ = RT::timeout(APPLY_TIMEOUT, node.state().wait_applied(index)).await;
        Duration::ZERO
    }

    /// Stops and deletes a fully merged island.
    async fn delete_merged(&self, unmerged: &Arc<UnmergedIsland<RT>>) {
        self.stop(unmerged).await;
        self.lock_unmerged().retain(|existing| existing.epoch != unmerged.epoch);
        let epoch = format!("{:016x}", unmerged.epoch);
        tracing::info!(epoch, "island merge complete");
        self.delete(unmerged.epoch).await;
    }

    /// Deletes the directory of an island whose node has stopped.
    pub(super) async fn delete(&self, epoch: u64) {
        if let Err(error) = self.shared.host.clone().delete(epoch).await {
            let epoch = format!("{epoch:016x}");
            tracing::warn!(epoch, %error, "failed to remove the island directory; it is kept until the next start");
        }
    }
}

/// Submits one chunk of an island's merge to the cluster and returns its log index.
///
/// # Errors
///
/// Returns the delay before the next attempt.
async fn submit_part<RT: AsyncRuntime>(
    node: &Node<RT>,
    part: ClusterCommand,
) -> Result<u64, Duration> {
    let by = node_principal(acd::ids::NodeId(node.number()));
    match node.call(&Submission::new(by, part.into())).await {
        Answer::Committed { index, .. } => Ok(index),
        Answer::Rejected { code, message, .. } if code != "part-missing" => {
            tracing::error!(code, message, "the cluster rejected the island merge");
            Err(REJECTED_RETRY_DELAY)
        }
        // The replicated state says which part to resume from.
        Answer::Rejected { .. } | Answer::Unavailable { .. } | Answer::Unknown { .. } => {
            Err(POLL_INTERVAL)
        }
    }
}

/// Builds an island's next merge chunks, starting at cursor `from`. Blocks on I/O.
///
/// Also returns the cursors of these chunks and of the one that follows. If the island has ended,
/// the final chunks hold its work in progress.
fn build_next_parts(
    island: &ReplicaState,
    records: &RecordStore,
    from: PartCursor,
) -> (Vec<ClusterCommand>, PartCursors) {
    let (mut parts, mut places) = (Vec::new(), vec![from]);
    let centre = island.view().centre().clone();
    // Fetch these after the state, so that they are complete if the island has ended.
    let recent = island.recent_records();
    let Some(mut making) = MergeBuilder::from_part(&centre, from.part) else {
        return (parts, PartCursors(places));
    };
    let read = for_each_record(records, &recent, from.at, |logged| {
        if let Some(part) = making.add(&logged.record) {
            parts.push(part);
            let part = from.part.saturating_add(parts.len() as u32);
            places.push(PartCursor { part, at: (logged.index, logged.ordinal) });
        }
        match parts.len() < PARTS_PER_BATCH {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    });
    if read.is_continue() {
        parts.extend(making.rest());
    }
    (parts, PartCursors(places))
}

/// Calls `visitor` on an island's records in log order until it breaks. `recent` holds the latest
/// records and must be fetched before the disk is read.
fn for_each_record(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    from: (u64, u32),
    mut visitor: impl FnMut(&LoggedRecord) -> ControlFlow<()>,
) -> ControlFlow<()> {
    let mut next = from;
    let mut each = |logged: &LoggedRecord| {
        let LoggedRecord { index, ordinal, .. } = *logged;
        if (index, ordinal) < next {
            return ControlFlow::Continue(());
        }
        next = (index, ordinal + 1);
        visitor(logged)
    };
    let (first, _) = from;
    for segment in records.segments().into_iter().filter(|segment| segment.to >= first) {
        match records.records(segment.from..=segment.to) {
            Ok(found) => found.iter().try_for_each(&mut each)?,
            // Skip the segment rather than block the remaining records forever.
            Err(error) => tracing::error!(%error, "island records were lost"),
        }
    }
    recent.iter().try_for_each(|logged| each(logged))
}

#[cfg(test)]
mod tests {
    use acd::record::Record;
    use acd::time::LogTime;
    use storage::records::MemoryIndex;
    use storage::testing::contact;

    use super::*;
    use crate::environment::RealDisk;

    #[test]
    fn each_record_is_read_once_from_disk_or_memory() {
        let logged = |index| {
            let record = Record::Contact(Box::new(contact(index)));
            LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record }
        };
        let all: Vec<_> = (11..=20).map(logged).collect();
        for on_disk in 0..=all.len() {
            let dir = tempfile::tempdir().unwrap();
            let disk = Arc::new(RealDisk::new(dir.path()));
            let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
            if on_disk > 0 {
                store.write_next(11..=10 + on_disk as u64, &all[..on_disk]).unwrap();
            }
            // Some records are both on disk and in memory.
            let recent = all[on_disk.saturating_sub(2)..].iter().cloned().map(Arc::new);
            let recent: Vec<_> = recent.collect();
            for from in [0, 11, 15, 21] {
                let mut seen = Vec::new();
                let read = for_each_record(&store, &recent, (from, 0), |logged| {
                    seen.push(logged.index);
                    ControlFlow::Continue(())
                });
                assert!(read.is_continue());
                let expected: Vec<_> = (from.max(11)..=20).collect();
                assert_eq!(seen, expected, "{on_disk} on the disk, from {from}");
            }
        }
    }

    #[test]
    fn up_to_returns_latest_cursor_at_or_before_part() {
        let place = |part| PartCursor { part, at: (u64::from(part) * 10, 0) };
        assert_eq!(PartCursors::default().at_or_before(7), PartCursor::default());
        let places = PartCursors(vec![place(3), place(4), place(5)]);
        assert_eq!([2, 3, 4, 9].map(|part| places.at_or_before(part).part), [0, 3, 4, 5]);
    }
}
