//! Buffers records from the entry that creates them until their segment is on disk.
//!
//! The log makes them durable: after a crash, replaying the entries since the last snapshot
//! reproduces the same records. A segment is written when enough records have accumulated, with
//! every snapshot, and after a customer erasure, because records can only be deleted from segments.
//! A single task writes these segments in order, without waiting for backfill from peers.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use acd::Centre;
use acd::command::{ClusterCommand, Command};
use acd::event::Event;
use acd::record::{self, Record};
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use storage::records::{LoggedRecord, RecordStore};
use storage::{StorageError, without_yielding};
use tokio::sync::{mpsc, oneshot};

use super::saturation::{WriterLoad, detect_saturation};

/// Number of buffered records (about 5 MB) that triggers the writing of a segment file.
pub(super) const RECORDS_PER_SEGMENT: usize = 10_000;
/// Delay between a customer erasure and the record segment write that it triggers. Further erasures
/// within this time share the segment.
const ERASURE_FLUSH_DELAY: Millis = Millis::minutes(1);
/// Retry delays for a failed segment write, since a disk may be only briefly full. Meanwhile,
/// readers get the records from memory.
const RETRY_DELAYS: [Duration; 3] =
    [Duration::from_secs(1), Duration::from_secs(2), Duration::from_secs(4)];

/// A buffer of the records produced by log entries since the last segment file was written or
/// queued.
#[derive(Debug, Default)]
pub(super) struct PendingRecords {
    /// The first log index covered by this buffer.
    from: u64,
    /// The buffered records, shared with the [state](super::ReplicaState), whose readers need the
    /// most recent ones.
    records: Vec<Arc<LoggedRecord>>,
    /// The deadline for writing the buffered records, if a customer erasure has set one.
    due: Option<LogTime>,
}

impl PendingRecords {
    /// Creates an empty buffer that starts after log index `index`.
    pub(super) fn starting_after(index: Option<u64>) -> Self {
        Self { from: index.map_or(0, |index| index + 1), ..Self::default() }
    }

    /// Buffers the records produced by an entry's events and returns them. `centre` is the state
    /// after the entry.
    pub(super) fn buffer(
        &mut self,
        index: u64,
        centre: &Centre,
        events: &[Event],
    ) -> &[Arc<LoggedRecord>] {
        let before = self.records.len();
        let timestamp = centre.now();
        let logged =
            |(ordinal, record)| Arc::new(LoggedRecord { index, ordinal, timestamp, record });
        self.records.extend((0..).zip(record::of_entry(centre, events)).map(logged));
        let new = &self.records[before..];
        if self.due.is_none() && new.iter().any(|logged| is_erasure(logged)) {
            self.due = Some(timestamp.plus(ERASURE_FLUSH_DELAY));
        }
        new
    }

    /// Returns whether a segment must be written now.
    pub(super) fn is_due(&self, now: LogTime) -> bool {
        self.records.len() >= RECORDS_PER_SEGMENT || self.due.is_some_and(|due| now >= due)
    }

    /// Takes all records for a segment ending at `to`, the last applied index.
    pub(super) fn take(&mut self, to: u64) -> RecordBatch {
        self.due = None;
        let from = std::mem::replace(&mut self.from, to + 1);
        RecordBatch { from, to, records: std::mem::take(&mut self.records) }
    }
}

/// Returns whether the record is the audit entry of a successful customer erasure.
fn is_erasure(logged: &LoggedRecord) -> bool {
    let Record::Audit(audit) = &logged.record else { return false };
    audit.refused.is_none()
        && matches!(audit.command, Command::Cluster(ClusterCommand::Erase { .. }))
}

/// All records produced by a range of log entries, to be written as one segment file.
#[derive(Clone, Debug)]
pub(super) struct RecordBatch {
    pub(super) from: u64,
    pub(super) to: u64,
    pub(super) records: Vec<Arc<LoggedRecord>>,
}

/// A handle to the task that writes record segment files sequentially. Clones share the task.
#[derive(Clone)]
pub struct SegmentWriter {
    jobs: mpsc::UnboundedSender<WriteJob>,
    store: Arc<RecordStore>,
    progress: Arc<WriterProgress>,
}

#[derive(Default)]
struct WriterProgress {
    /// The last entry whose records are both in a segment and indexed.
    written: AtomicU64,
    has_failed: AtomicBool,
    load: Arc<WriterLoad>,
}

struct WriteJob {
    batch: RecordBatch,
    written: Option<oneshot::Sender<Result<(), StorageError>>>,
}

impl SegmentWriter {
    /// Spawns the writer task, which exits when the last clone is dropped.
    pub fn start<RT: AsyncRuntime>(store: Arc<RecordStore>) -> Self {
        let (jobs, waiting) = mpsc::unbounded_channel();
        let progress = Arc::<WriterProgress>::default();
        drop(RT::spawn(run_writer::<RT>(store.clone(), waiting, progress.clone())));
        Self { jobs, store, progress }
    }

    /// Returns the last entry whose records are readable from disk. Later records must stay in
    /// memory.
    pub(super) fn last_written_index(&self) -> u64 {
        self.progress.written.load(Ordering::Acquire)
    }

    /// Returns whether a write has failed permanently. Later records would accumulate in memory, so
    /// the node must stop, which it does by attempting a snapshot that fails.
    pub(super) fn has_failed(&self) -> bool {
        self.progress.has_failed.load(Ordering::Relaxed)
    }

    /// Returns the writer's load, which is reported before and after every write.
    pub(crate) fn load(&self) -> Arc<WriterLoad> {
        self.progress.load.clone()
    }

    /// Records that the state was restored at index `applied` and log time `now`. Earlier records
    /// are in segments or will be backfilled.
    pub(super) fn restart(&self, applied: u64, now: LogTime) {
        self.store.on_restored(applied, now);
    }

    /// Queues a segment. If the write fails, the next caller that waits gets the error, which stops
    /// Raft.
    pub(super) fn write(&self, batch: RecordBatch) {
        // The task outlives this sender unless the runtime is shutting down.
        let _ = self.jobs.send(WriteJob { batch, written: None });
    }

    /// Writes a segment and waits until it and all earlier segments are durable.
    pub(super) async fn write_and_wait(&self, batch: RecordBatch) -> Result<(), StorageError> {
        let (written, outcome) = oneshot::channel();
        let _ = self.jobs.send(WriteJob { batch, written: Some(written) });
        outcome.await.unwrap_or_else(|_| Err(storage_error(writer_stopped_error())))
    }
}

fn storage_error(error: std::io::Error) -> StorageError {
    StorageError::io("write", "records")(error)
}

fn writer_stopped_error() -> std::io::Error {
    std::io::Error::other("the record writer task has exited")
}

async fn run_writer<RT: AsyncRuntime>(
    store: Arc<RecordStore>,
    mut jobs: mpsc::UnboundedReceiver<WriteJob>,
    progress: Arc<WriterProgress>,
) {
    // After a failure, fail all later jobs too, or their segments would make the records appear
    // complete.
    let mut failed: Option<StorageError> = None;
    while let Some(WriteJob { batch, written }) = jobs.recv().await {
        if failed.is_none() {
            let (to, is_behind) = (batch.to, !jobs.is_empty());
            progress.load.report(true);
            match write_segment::<RT>(&store, batch, is_behind).await {
                Ok(is_saturated) => {
                    progress.written.store(to, Ordering::Release);
                    progress.load.report(is_saturated);
                }
                Err(error) => {
                    tracing::error!(%error, "failed to write records; stopping the node");
                    progress.has_failed.store(true, Ordering::Relaxed);
                    failed = Some(error);
                }
            }
        }
        if let Some(written) = written {
            // The caller's snapshot may have been cancelled.
            let _ = written.send(match &failed {
                None => Ok(()),
                Some(error) => Err(storage_error(std::io::Error::other(error.to_string()))),
            });
        }
    }
}

/// Writes a segment, retrying a few times on failure. `is_behind` is `true` if more jobs are
/// queued. Returns whether the cores were saturated.
async fn write_segment<RT: AsyncRuntime>(
    store: &Arc<RecordStore>,
    batch: RecordBatch,
    is_behind: bool,
) -> Result<bool, StorageError> {
    let batch = Arc::new(batch);
    let mut pauses = RETRY_DELAYS.into_iter();
    loop {
        let (store, batch) = (store.clone(), batch.clone());
        let write = move || {
            let write = || store.write_next(batch.from..=batch.to, &batch.records);
            if is_behind { without_yielding(write) } else { write() }
        };
        let measured = RT::spawn_blocking(move || detect_saturation::<RT, _>(write));
        let error = match measured.await.map_err(storage_error)? {
            (Ok(()), is_saturated) => return Ok(is_saturated),
            (Err(error), _) => error,
        };
        let Some(pause) = pauses.next() else { return Err(error) };
        tracing::warn!(%error, "failed to write records; retrying");
        RT::sleep(pause).await;
    }
}

#[cfg(test)]
mod tests {
    use std::iter::repeat_n;

    use acd::ids::PrincipalId;
    use acd::record::AuditRecord;
    use openraft_rt_tokio::TokioRuntime;
    use storage::records::{MemoryIndex, RECORD_DIR};
    use storage::testing::{FailingDisk, contact};

    use super::*;
    use crate::environment::{Disk, RealDisk};
    use crate::replica::ReplicaState;

    fn batch(from: u64, to: u64) -> RecordBatch {
        RecordBatch { from, to, records: Vec::new() }
    }

    #[test]
    fn records_are_flushed_one_minute_after_erasure() {
        let (mut centre, mut pending) = (Centre::new(), PendingRecords::starting_after(None));
        let mut are_due = |second: u64, command: ClusterCommand| {
            let olena = PrincipalId::new("olena").unwrap();
            let audit = AuditRecord::new(LogTime(1_000 * second), olena, command.into());
            centre.begin(second, audit.at);
            pending.buffer(second, &centre, &[Event::Audit(Box::new(audit))]);
            let are_due = pending.is_due(centre.now());
            if are_due {
                pending.take(second);
            }
            are_due
        };
        let erase = |customer| ClusterCommand::Erase {
            key: 7,
            customers: vec![customer],
            recordings: Vec::new(),
            contacts: Vec::new(),
        };
        assert!(!are_due(10, ClusterCommand::Tick) && !are_due(20, erase(1)));
        assert!(!are_due(79, erase(2)) && are_due(80, ClusterCommand::Tick));
        assert!(!are_due(200, ClusterCommand::Tick), "one write covers both erasures");
    }

    #[test]
    fn unwritten_records_are_never_evicted() {
        let state = ReplicaState::standalone(1);
        let segments_after = |entry: u64, written: u64| {
            let record = Record::Contact(Box::new(contact(entry)));
            let logged =
                LoggedRecord { index: entry, ordinal: 0, timestamp: LogTime(entry), record };
            let segment: Vec<_> = repeat_n(Arc::new(logged), RECORDS_PER_SEGMENT).collect();
            state.cache_records(&segment, written);
            state.recent_records().len() / RECORDS_PER_SEGMENT
        };
        assert_eq!([1, 2, 3, 4].map(|entry| segments_after(entry, 0)), [1, 2, 3, 4]);
        assert_eq!(segments_after(5, 1), 4);
        assert_eq!(segments_after(6, 5), 2, "the newest segments are always retained");
    }

    #[test]
    fn failed_write_leaves_no_file() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(FailingDisk::new(dir.path()));
        let store = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default())).unwrap();
        // Creating the file succeeds, but writing it fails.
        disk.fail_changes(1..2);
        assert!(store.write_segment(1..=9, Vec::new()).is_err());
        assert!(disk.list(RECORD_DIR).unwrap().is_empty());
        store.write_segment(1..=9, Vec::new()).unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn write_succeeds_once_disk_has_space_again() {
        let dir = tempfile::tempdir().unwrap();
        let disk = FailingDisk::new(dir.path());
        // Three attempts fail to create the file and to remove it.
        disk.fail_changes(0..6);
        let index = Box::new(MemoryIndex::default());
        let store = Arc::new(RecordStore::open(Arc::new(disk), index).unwrap());
        let writer = SegmentWriter::start::<TokioRuntime>(store.clone());
        writer.write(batch(0, 9));
        writer.write_and_wait(batch(10, 19)).await.unwrap();
        assert_eq!((writer.has_failed(), writer.last_written_index()), (false, 19));
        assert_eq!((store.covered_to(), store.missing()), (Some(19), vec![]));
    }

    #[tokio::test(start_paused = true)]
    async fn later_writes_fail_after_permanent_failure() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let store = Arc::new(RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap());
        let writer = SegmentWriter::start::<TokioRuntime>(store.clone());
        writer.write_and_wait(batch(0, 9)).await.unwrap();
        // Make every further write fail.
        std::fs::remove_dir_all(dir.path().join(RECORD_DIR)).unwrap();
        std::fs::write(dir.path().join(RECORD_DIR), "in the way").unwrap();
        writer.write(batch(10, 19));
        assert!(writer.write_and_wait(batch(20, 29)).await.is_err());
        assert_eq!((writer.has_failed(), writer.last_written_index()), (true, 9));
        assert_eq!(store.covered_to(), Some(9), "incomplete data is not reported as complete");
    }

    #[tokio::test]
    async fn records_after_snapshot_do_not_wait_for_backfill() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let store = Arc::new(RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap());
        let writer = SegmentWriter::start::<TokioRuntime>(store.clone());
        writer.write(batch(0, 9));
        writer.restart(29, LogTime(1));
        writer.write_and_wait(batch(30, 39)).await.unwrap();
        assert_eq!(store.missing(), [10..=29]);
        // Peers fill the gap, and the log replays entries after a restart.
        store.write_segment(20..=29, Vec::new()).unwrap();
        writer.write_and_wait(batch(30, 49)).await.unwrap();
        let ranges: Vec<_> = store.segments().iter().map(|s| (s.from, s.to)).collect();
        assert_eq!(ranges, [(0, 0), (1, 9), (20, 29), (30, 39), (40, 49)]);
        assert_eq!(store.missing(), [10..=19]);
    }
}
