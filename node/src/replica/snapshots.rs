//! Snapshot scheduling and creation.

use std::io;
use std::marker::PhantomData;
use std::sync::Arc;

use acd::snapshot::Snapshot as Frozen;
use futures::FutureExt as _;
use openraft::storage::RaftSnapshotBuilder;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::events::EventStore;
use storage::{Snapshot, SnapshotStore, StorageError, yield_cpu};
use tokio::sync::Notify;

use super::ReplicaState;
use super::pending::{RecordBatch, SegmentWriter};
use crate::raft::{SnapshotMeta, Types};

/// Signals when to take a snapshot.
pub struct SnapshotDue {
    /// Notified on every entry once enough log has been applied, until a snapshot is taken.
    pub due: Arc<Notify>,
    pub state: ReplicaState,
    pub segments: SegmentWriter,
    pub events: Arc<EventStore>,
}

impl SnapshotDue {
    /// Waits until a snapshot should be taken.
    pub async fn wait<RT: AsyncRuntime>(&self) {
        loop {
            self.due.notified().await;
            if !self.must_wait::<RT>().await {
                // This snapshot also covers the entries applied in the meantime.
                _ = self.due.notified().now_or_never();
                return;
            }
        }
    }

    async fn must_wait<RT: AsyncRuntime>(&self) -> bool {
        // A node that cannot write records must attempt the snapshot, whose failure stops it.
        if self.segments.has_failed() || !is_single_node(&self.state) {
            return false;
        }
        // After a failed event write, the maintenance task is responsible for retrying.
        let events = self.events.clone();
        let needs_log = RT::spawn_blocking(move || events.needs_log()).await.unwrap_or(false);
        needs_log || would_lose_events::<RT>(&self.state, &self.events).await
    }
}

fn is_single_node(state: &ReplicaState) -> bool {
    state.view().membership().nodes().count() <= 1
}

/// Returns whether purging the log after a snapshot would lose events, because they cannot be
/// written to disk and no other node has them.
pub(crate) async fn would_lose_events<RT: AsyncRuntime>(
    state: &ReplicaState,
    events: &Arc<EventStore>,
) -> bool {
    if !is_single_node(state) {
        return false;
    }
    let (events, last) = (events.clone(), state.last_applied());
    let loses = RT::spawn_blocking(move || {
        if let Err(error) = events.sync_next(last) {
            tracing::warn!(%error, "snapshots suspended until events can be written");
        }
        events.needs_log()
    });
    // An error means the node is shutting down.
    loses.await.unwrap_or(false)
}

/// Writes a point-in-time snapshot, and the records up to that point, while commands continue to be
/// applied.
///
/// The records are written first, because the log that could reproduce them may be purged once the
/// snapshot exists.
pub struct ReplicaSnapshotBuilder<RT> {
    job: Option<SnapshotJob>,
    runtime: PhantomData<fn() -> RT>,
}

pub(super) struct SnapshotJob {
    pub(super) frozen: Frozen,
    pub(super) meta: SnapshotMeta,
    pub(super) records: RecordBatch,
    pub(super) snapshots: Arc<SnapshotStore>,
    pub(super) segments: SegmentWriter,
    pub(super) events: Arc<EventStore>,
}

impl<RT> ReplicaSnapshotBuilder<RT> {
    pub(super) fn new(work: SnapshotJob) -> Self {
        Self { job: Some(work), runtime: PhantomData }
    }
}

fn write_snapshot(
    frozen: &Frozen,
    meta: &SnapshotMeta,
    snapshots: &SnapshotStore,
) -> Result<Snapshot, StorageError> {
    let mut writer = snapshots.writer(meta)?;
    let (mut failure, mut chunks) = (None, 0_usize);
    frozen.write(&mut |chunk| {
        chunks += 1;
        if chunks.is_multiple_of(4) {
            yield_cpu();
        }
        if failure.is_none() {
            failure = writer.write(chunk).err();
        }
    });
    if let Some(failure) = failure {
        return Err(failure);
    }
    let snapshot = writer.finish()?;
    snapshots.remove_older_than(&snapshot)?;
    Ok(snapshot)
}

/// Makes the events up to entry `last` durable, since the log cannot reproduce them after the
/// snapshot.
async fn sync_events<RT: AsyncRuntime>(events: &Arc<EventStore>, last: u64) {
    loop {
        let started_at = RT::Instant::now();
        let store = events.clone();
        match RT::spawn_blocking(move || store.sync_next(last)).await {
            // Leave the disk to the log for as long as this sync took.
            Ok(Ok(true)) => {
                RT::sleep(RT::Instant::now().saturating_duration_since(started_at)).await;
            }
            Ok(Ok(false)) => return,
            Ok(Err(error)) => {
                tracing::warn!(%error, "failed to sync events to disk; peers hold copies");
                return;
            }
            // The runtime is shutting down.
            Err(_) => return,
        }
    }
}

impl<RT: AsyncRuntime> RaftSnapshotBuilder<Types<RT>> for ReplicaSnapshotBuilder<RT> {
    type SnapshotData = Snapshot;

    async fn build_snapshot(
        &mut self,
    ) -> io::Result<openraft::alias::SnapshotOf<Types<RT>, Snapshot>> {
        let work = self
            .job
            .take()
            .ok_or_else(|| io::Error::other("a snapshot builder can be used only once"))?;
        let SnapshotJob { frozen, meta, records, snapshots, segments, events } = work;
        segments.write_and_wait(records).await?;
        if let Some(last) = meta.last_log_id {
            sync_events::<RT>(&events, last.index).await;
        }
        let snapshot =
            RT::spawn_blocking(move || write_snapshot(&frozen, &meta, &snapshots)).await??;
        Ok(openraft::storage::Snapshot { meta: snapshot.meta.clone(), snapshot })
    }
}

#[cfg(test)]
mod tests {
    use acd::time::Millis;
    use openraft_rt_tokio::TokioRuntime;
    use storage::events::{EVENT_DIR, EventRetention};
    use storage::records::{MemoryIndex, RecordStore};

    use super::*;
    use crate::environment::RealDisk;

    #[tokio::test]
    async fn single_node_keeps_log_until_events_are_written() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let records = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default())).unwrap();
        let keep = EventRetention { age_max: Millis::days(3), bytes: 1 << 30 };
        let snapshots = SnapshotDue {
            due: Arc::default(),
            state: ReplicaState::standalone(1),
            segments: SegmentWriter::start::<TokioRuntime>(Arc::new(records)),
            events: Arc::new(EventStore::open(disk, keep)),
        };
        let blocker = dir.path().join(EVENT_DIR);
        std::fs::write(&blocker, "in the way").unwrap();
        for _ in 0..2 {
            assert!(snapshots.must_wait::<TokioRuntime>().await);
        }
        std::fs::remove_file(blocker).unwrap();
        // Stand in for the maintenance task.
        snapshots.events.write_if_due().unwrap();
        assert!(!snapshots.must_wait::<TokioRuntime>().await);
    }
}
