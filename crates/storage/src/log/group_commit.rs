//! Group commit: concurrent appends share a sync.
//!
//! `raft-log` writes and syncs on its own thread, one request at a time, and could batch appends
//! only by sleeping before each sync. Instead, an append just wakes that thread, which takes all
//! pending appends whenever it is ready to start a sync:
//!
//! ```text
//! append A ── wake ─▶ write A ─▶ sync A and B ─▶ sync C and D ─▶ …
//!      append B ──────────────┘              │
//!                append C, D ────────────────┘
//! ```
//!
//! An isolated command thus costs one wake-up and one response. If the previous sync covered a
//! single append, the next append is written and synced in one request.
//!
//! The `raft-log` thread must never block on the log's lock, because the lock holder may be waiting
//! for that thread. If the log is locked, the holder starts the sync on release.

use std::io;
use std::mem::take;
use std::sync::{Arc, MutexGuard, PoisonError, RwLock, RwLockWriteGuard};

use openraft_rt::AsyncRuntime;
use raft_log::RaftLog;
use raft_log::api::raft_log_writer::RaftLogWriter;

use super::Shared;
use super::flushed::{FlushCallback, stopped_error};
use crate::raft::Types;

/// Maximum bytes of appends that may queue up while a log sync is in progress, capped at the size
/// of one chunk file. Each chunk that they fill takes three of `raft-log`'s 1,024 request slots, so
/// the limit leaves its thread a slot for its own request.
const WAITING_BYTES_MAX: u64 = 128 << 10;

/// A `raft-log` instance behind its lock, or `None` once closed.
type LockedLog<RT> = RwLock<Option<RaftLog<Types<RT>>>>;

/// A write guard on the log.
type LogWriteGuard<'a, RT> = RwLockWriteGuard<'a, Option<RaftLog<Types<RT>>>>;

/// The log changes that are not yet durable.
pub(super) struct PendingSyncs<RT: AsyncRuntime> {
    /// Number of requests that the `raft-log` thread has not completed.
    in_flight: usize,
    /// Bytes of appends covered by the requests that the `raft-log` thread has not completed.
    bytes_in_flight: u64,
    /// Callbacks waiting for the next sync.
    waiting: Vec<FlushCallback<RT>>,
    /// Bytes of appends waiting for the next sync.
    bytes_waiting: u64,
    /// Whether the last log sync covered only one change.
    was_single: bool,
}

impl<RT: AsyncRuntime> Default for PendingSyncs<RT> {
    fn default() -> Self {
        Self {
            in_flight: 0,
            bytes_in_flight: 0,
            waiting: Vec::new(),
            bytes_waiting: 0,
            was_single: false,
        }
    }
}

impl<RT: AsyncRuntime> Shared<RT> {
    fn syncs(&self) -> MutexGuard<'_, PendingSyncs<RT>> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.syncs.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies backpressure to appends: waits until fewer bytes are pending than fit in one log
    /// chunk file.
    pub(super) async fn wait_for_capacity(&self) {
        loop {
            let ended = self.sync_ended.notified();
            let bytes = {
                let syncs = self.syncs();
                syncs.bytes_in_flight + syncs.bytes_waiting
            };
            if bytes + self.queued_bytes() < self.chunk_bytes {
                return;
            }
            ended.await;
        }
    }

    /// Schedules an append for the next group sync.
    pub(super) fn schedule_group_sync(
        self: &Arc<Self>,
        log: &mut RaftLog<Types<RT>>,
        flushed: FlushCallback<RT>,
        bytes: u64,
    ) -> io::Result<()> {
        let (is_idle, may_get_company, is_much) = {
            let mut syncs = self.syncs();
            let is_first = syncs.waiting.is_empty();
            syncs.waiting.push(flushed);
            syncs.bytes_waiting += bytes;
            let bytes_max = WAITING_BYTES_MAX.min(self.chunk_bytes);
            let may_get_company = is_first && !syncs.was_single;
            (syncs.in_flight == 0, may_get_company, syncs.bytes_waiting > bytes_max)
        };
        if is_idle && may_get_company {
            // Write without syncing. Completion of this request starts the sync.
            self.syncs().in_flight += 1;
            log.flush(false, Some(self.request(Vec::new(), 0)))
        } else if is_idle || is_much {
            // If idle, either this append is probably alone, or the last request completed while
            // the log was locked, as the next one might too.
            self.sync_waiting(log)
        } else {
            Ok(())
        }
    }

    /// Syncs a change together with all waiting changes, directly after any sync in progress.
    pub(super) fn sync_now(
        self: &Arc<Self>,
        log: &mut RaftLog<Types<RT>>,
        flushed: FlushCallback<RT>,
    ) -> io::Result<()> {
        self.syncs().waiting.push(flushed);
        self.sync_waiting(log)
    }

    fn sync_waiting(self: &Arc<Self>, log: &mut RaftLog<Types<RT>>) -> io::Result<()> {
        let (waiting, bytes) = {
            let mut syncs = self.syncs();
            let bytes = take(&mut syncs.bytes_waiting);
            syncs.in_flight += 1;
            syncs.bytes_in_flight += bytes;
            syncs.was_single = syncs.waiting.len() == 1;
            (take(&mut syncs.waiting), bytes)
        };
        // `syncs` must be unlocked here, because a failed log drops the request immediately.
        log.flush(true, Some(self.request(waiting, bytes)))
    }

    fn request(self: &Arc<Self>, waiting: Vec<FlushCallback<RT>>, bytes: u64) -> Request<RT> {
        Request { waiting, bytes, log: Some(self.clone()) }
    }

    fn is_sync_due(&self) -> bool {
        let syncs = self.syncs();
        syncs.in_flight == 0 && !syncs.waiting.is_empty()
    }

    /// Starts the next sync if appends are waiting and none is in progress. Called after each
    /// request, and after each use of the log in case a request completed meanwhile.
    pub(super) fn begin_sync(self: &Arc<Self>) {
        self.begin_sync_with(|log| log.try_write().ok());
    }

    /// Starts the next sync if appends are waiting, blocking until other readers release the log.
    /// For use after a disk read: while several peers catch up, their reads overlap and each would
    /// otherwise leave the sync to the next.
    pub(super) fn begin_sync_after_readers(self: &Arc<Self>) {
        self.begin_sync_with(|log| log.write().ok());
    }

    fn begin_sync_with(
        self: &Arc<Self>,
        lock: fn(&LockedLog<RT>) -> Option<LogWriteGuard<'_, RT>>,
    ) {
        while self.is_sync_due() {
            let Some(mut log) = lock(&self.log) else { return };
            let Some(log) = log.as_mut() else { return };
            if self.is_sync_due() {
                // Errors are delivered to the waiters.
                let _ = self.sync_waiting(log);
            }
        }
    }
}

/// A request to the `raft-log` thread. Dropping it reports a failure, since that means the thread
/// has stopped.
pub struct Request<RT: AsyncRuntime> {
    /// Callbacks for the changes that this request makes durable.
    waiting: Vec<FlushCallback<RT>>,
    /// Bytes of appends covered by this request.
    bytes: u64,
    /// The log to notify on completion, or `None` once the request has completed.
    log: Option<Arc<dyn InFlightRequests>>,
}

/// A type-erased handle to the log, through which a sync request reports its completion.
trait InFlightRequests: Send + Sync {
    /// Records the completion of a request covering `bytes` of appends, and starts the next sync.
    fn on_completed(self: Arc<Self>, bytes: u64, result: &io::Result<()>);
}

impl<RT: AsyncRuntime> InFlightRequests for Shared<RT> {
    fn on_completed(self: Arc<Self>, bytes: u64, result: &io::Result<()>) {
        let failed = {
            let mut syncs = self.syncs();
            syncs.in_flight -= 1;
            syncs.bytes_in_flight -= bytes;
            match result {
                Ok(()) => Vec::new(),
                // No further syncs will run, so fail all waiters.
                Err(_) => {
                    syncs.bytes_waiting = 0;
                    take(&mut syncs.waiting)
                }
            }
        };
        notify_waiters(failed, result);
        if let Err(error) = result {
            // Latch the error here too: the waiters may all belong to a later request.
            self.failure.set(error);
        }
        self.sync_ended.notify_waiters();
        self.begin_sync();
    }
}

impl<RT: AsyncRuntime> Request<RT> {
    fn complete(&mut self, result: &io::Result<()>) {
        let Some(log) = self.log.take() else { return };
        let waiting = take(&mut self.waiting);
        match result {
            // Start the next sync before notifying, to keep the disk busy.
            Ok(()) => {
                log.on_completed(self.bytes, result);
                notify_waiters(waiting, result);
            }
            // Notify first, because only the first error is latched.
            Err(_) => {
                notify_waiters(waiting, result);
                log.on_completed(self.bytes, result);
            }
        }
    }
}

impl<RT: AsyncRuntime> raft_log::Callback for Request<RT> {
    fn send(mut self, result: io::Result<()>) {
        self.complete(&result);
    }
}

impl<RT: AsyncRuntime> Drop for Request<RT> {
    fn drop(&mut self) {
        if self.log.is_some() {
            self.complete(&Err(stopped_error()));
        }
    }
}

/// Notifies the waiters of a sync, newest first. The newest append implies all earlier ones, so
/// openraft wakes only once.
fn notify_waiters<RT: AsyncRuntime>(waiting: Vec<FlushCallback<RT>>, result: &io::Result<()>) {
    for flushed in waiting.into_iter().rev() {
        flushed.complete(match result {
            Ok(()) => Ok(()),
            Err(error) => Err(io::Error::new(error.kind(), error.to_string())),
        });
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering;
    use std::thread;

    use futures::executor::block_on;
    use futures::future::{BoxFuture, join};
    use openraft::storage::{IOFlushed, RaftLogReader, RaftLogStorage};
    use openraft::type_config::TypeConfigExt;
    use openraft_rt_tokio::TokioRuntime;
    use tempfile::TempDir;

    use super::super::LogSettings;
    use super::super::tests::{Log, create, entry, new_disk, settings, vote};
    use super::*;

    /// A future that resolves to the result of syncing an append to disk.
    type Synced = BoxFuture<'static, io::Result<()>>;

    /// Creates a log with a sync request in flight, which the test finishes with
    /// `complete_request`.
    fn busy_log(settings: LogSettings) -> (TempDir, Log) {
        let (dir, disk) = new_disk();
        let log = Log::open_or_create(&disk, settings).expect("a new log");
        log.shared.syncs().in_flight += 1;
        (dir, log)
    }

    /// Creates a log with a sync request in flight and one append waiting for the next sync.
    async fn busy_with_append() -> (TempDir, Log, Synced) {
        let (dir, mut log) = busy_log(LogSettings::default());
        let synced = append(&mut log, 0).await;
        (dir, log, synced)
    }

    /// Completes an in-flight sync request that covers no appends, with the given result.
    fn complete_request(log: &Log, result: &io::Result<()>) {
        log.shared.clone().on_completed(0, result);
    }

    /// Returns the number of syncs performed by the `raft-log` thread.
    fn syncs(log: &Log) -> u64 {
        let syncs = log.shared.read(|log| Ok(log.stat().flush_metrics.sync_batch_count));
        syncs.expect("the log is healthy")
    }

    /// Returns the number of requests completed by the `raft-log` thread.
    fn requests(log: &Log) -> u64 {
        let requests = log.shared.read(|log| Ok(log.stat().flush_metrics.write_request_count));
        requests.expect("the log is healthy")
    }

    async fn append(log: &mut Log, index: u64) -> Synced {
        let (sender, receiver) = Types::<TokioRuntime>::oneshot();
        log.append([entry(1, index, 10)], IOFlushed::signal(sender))
            .await
            .expect("the log is healthy");
        Box::pin(async move { receiver.await.expect("an answer") })
    }

    #[tokio::test]
    async fn appends_during_sync_share_the_next_sync() {
        let (_dir, mut log) = busy_log(LogSettings::default());
        let before = syncs(&log);
        let mut appended = Vec::new();
        for index in 0..5 {
            appended.push(append(&mut log, index).await);
        }
        assert_eq!(log.shared.syncs().waiting.len(), 5);
        complete_request(&log, &Ok(()));
        for synced in appended {
            synced.await.expect("the disk is healthy");
        }
        assert_eq!(syncs(&log) - before, 1);
    }

    #[tokio::test]
    async fn sequential_appends_take_one_request_each() {
        let (_dir, disk) = new_disk();
        let mut log = create(&disk);
        let before = requests(&log);
        for index in 0..3 {
            append(&mut log, index).await.await.expect("the disk is healthy");
        }
        assert_eq!(requests(&log) - before, 3);
    }

    #[tokio::test]
    async fn append_starts_the_sync_that_it_blocked() {
        let (_dir, mut log) = busy_log(LogSettings::default());
        let before = requests(&log);
        let first = append(&mut log, 0).await;
        // The request completes while the next append holds the lock.
        log.shared.syncs().in_flight -= 1;
        let second = append(&mut log, 1).await;
        for synced in [first, second] {
            synced.await.expect("the disk is healthy");
        }
        assert_eq!(requests(&log) - before, 1);
    }

    #[tokio::test]
    async fn sync_starts_after_lock_is_released() {
        let (_dir, log, synced) = busy_with_append().await;
        let in_use = log.shared.read(|_| {
            complete_request(&log, &Ok(()));
            Ok(log.shared.syncs().waiting.len())
        });
        assert_eq!(in_use.expect("the log is healthy"), 1);
        synced.await.expect("the disk is healthy");
    }

    #[tokio::test]
    async fn disk_read_starts_delayed_sync_despite_other_readers() {
        let (_dir, log, synced) = busy_with_append().await;
        log.shared.syncs().in_flight -= 1;
        log.shared.cached_from.store(u64::MAX, Ordering::Relaxed);
        let mut reader = log.clone();
        let entries = thread::scope(|scope| {
            let other = log.shared.log.read().expect("the log is healthy");
            let read = scope.spawn(|| block_on(reader.try_get_log_entries(..)));
            // New readers are blocked while a writer is waiting.
            while !read.is_finished() && log.shared.log.try_read().is_ok() {
                thread::yield_now();
            }
            drop(other);
            read.join().expect("no panic").expect("the log is healthy")
        });
        assert_eq!((entries.len(), log.shared.syncs().waiting.len()), (1, 0));
        synced.await.expect("the disk is healthy");
    }

    #[tokio::test]
    async fn waiting_appends_fail_with_the_sync() {
        let (_dir, mut log, synced) = busy_with_append().await;
        complete_request(&log, &Err(io::Error::other("the disk is gone")));
        assert_eq!(synced.await.expect_err("a failure").to_string(), "the disk is gone");
        let refused = log.save_vote(&vote(2)).await.expect_err("a failed log rejects writes");
        assert_eq!(refused.to_string(), "an earlier log write failed: the disk is gone");
    }

    #[tokio::test]
    async fn dropped_request_reports_root_cause() {
        let (_dir, log) = busy_log(LogSettings::default());
        let Shared { failure: broken, flush_times, .. } = &*log.shared;
        let (sender, receiver) = Types::<TokioRuntime>::oneshot();
        let flushed =
            FlushCallback::new(IOFlushed::signal(sender), broken.clone(), flush_times.clone());
        log.shared.syncs().in_flight += 1;
        // The first request only writes, so it has no waiters.
        complete_request(&log, &Err(io::Error::other("the disk is full")));
        drop(log.shared.request(vec![flushed], 0));
        let failure = receiver.await.expect("an answer").expect_err("a failure");
        assert_eq!(failure.to_string(), "an earlier log write failed: the disk is full");
    }

    #[tokio::test]
    async fn append_waits_while_a_full_chunk_is_pending() {
        let (_dir, mut log) = busy_log(settings(1_000));
        log.shared.syncs().bytes_in_flight += 1_000;
        let shared = log.shared.clone();
        let disk_works = async {
            assert!(shared.syncs().waiting.is_empty(), "the entry was appended");
            shared.clone().on_completed(1_000, &Ok(()));
        };
        let (synced, ()) = join(append(&mut log, 0), disk_works).await;
        synced.await.expect("the disk is healthy");
    }
}
