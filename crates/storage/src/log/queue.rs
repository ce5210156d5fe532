//! A queue of log changes that keeps the Raft task, and therefore the heartbeats, from blocking on
//! the disk.
//!
//! A change is applied inline if the log is unlocked and the change is certain to fit in the open
//! chunk. Otherwise it could block: filling a chunk starts the next one and syncs the directory,
//! and a reader of old entries holds the lock during disk I/O. The change and all later ones are
//! then queued for a blocking thread. Every user of the log drains the queue first, which preserves
//! order.

use std::collections::VecDeque;
use std::hint::spin_loop;
use std::io;
use std::mem::{replace, take};
use std::sync::atomic::Ordering;
use std::sync::{Arc, MutexGuard, PoisonError, TryLockError, TryLockResult};

use openraft_rt::AsyncRuntime;
use raft_log::RaftLog;

use super::{Shared, closed_error, poisoned_error};
use crate::raft::Types;

/// An upper bound, in bytes, on the log's per-entry overhead and on the size of any change without
/// entries.
pub(super) const RECORD_BYTES: u64 = 256;
/// Number of attempts to take the log's lock by spinning, a few µs in total. The sync thread holds
/// the lock for less than that after each sync, and handing off to another thread costs more.
const LOCK_TRIES: usize = 64;

/// A queued change to the Raft log. The change reports failure to its waiters, including when it is
/// dropped unapplied.
type Change<RT> =
    Box<dyn FnOnce(&Arc<Shared<RT>>, &mut RaftLog<Types<RT>>) -> io::Result<()> + Send>;

/// Changes waiting to be applied to the log.
pub(super) struct ChangeQueue<RT: AsyncRuntime> {
    /// The queued log changes, each with its size in bytes.
    changes: VecDeque<(u64, Change<RT>)>,
    bytes: u64,
    /// Whether a blocking task has been spawned to drain the queue.
    is_drain_spawned: bool,
}

impl<RT: AsyncRuntime> Default for ChangeQueue<RT> {
    fn default() -> Self {
        Self { changes: VecDeque::new(), bytes: 0, is_drain_spawned: false }
    }
}

impl<RT: AsyncRuntime> ChangeQueue<RT> {
    /// Removes and returns the oldest queued log change.
    fn pop(&mut self) -> Option<Change<RT>> {
        let Some((bytes, change)) = self.changes.pop_front() else {
            self.is_drain_spawned = false;
            return None;
        };
        self.bytes -= bytes;
        Some(change)
    }
}

/// Returns the number of bytes certain to fit in the log chunk file being written.
pub(super) fn chunk_bytes_left<RT: AsyncRuntime>(
    log: &RaftLog<Types<RT>>,
    chunk_bytes: u64,
) -> u64 {
    chunk_bytes.saturating_sub(log.stat().open_chunk.size)
}

/// Tries to take a lock, spinning briefly.
fn try_lock_spinning<T>(try_lock: impl Fn() -> TryLockResult<T>) -> TryLockResult<T> {
    for _ in 1..LOCK_TRIES {
        match try_lock() {
            Err(TryLockError::WouldBlock) => spin_loop(),
            locked => return locked,
        }
    }
    try_lock()
}

impl<RT: AsyncRuntime> Shared<RT> {
    fn queue(&self) -> MutexGuard<'_, ChangeQueue<RT>> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether any changes to the log are queued.
    pub(super) fn has_queued(&self) -> bool {
        !self.queue().changes.is_empty()
    }

    /// Returns the total size of the queued changes in bytes.
    pub(super) fn queued_bytes(&self) -> u64 {
        self.queue().bytes
    }

    /// Applies a change to the log or queues it, without blocking. `bytes` is an upper bound on its
    /// size.
    ///
    /// # Errors
    ///
    /// Returns the change's error if it was applied immediately.
    pub(super) fn submit_change(
        self: &Arc<Self>,
        bytes: u64,
        change: impl FnOnce(&Arc<Self>, &mut RaftLog<Types<RT>>) -> io::Result<()> + Send + 'static,
    ) -> io::Result<()> {
        self.failure.check()?;
        let change = match self.try_change_now(bytes, change) {
            Ok(changed) => return changed,
            Err(change) => change,
        };
        let is_called = {
            let mut queue = self.queue();
            queue.bytes += bytes;
            queue.changes.push_back((bytes, Box::new(change)));
            replace(&mut queue.is_drain_spawned, true)
        };
        if !is_called {
            let shared = self.clone();
            drop(RT::spawn_blocking(move || shared.apply_queued()));
        }
        Ok(())
    }

    /// Applies `change` to the log immediately, or returns it unapplied if it would block or start
    /// a new chunk file.
    fn try_change_now<F>(self: &Arc<Self>, bytes: u64, change: F) -> Result<io::Result<()>, F>
    where
        F: FnOnce(&Arc<Self>, &mut RaftLog<Types<RT>>) -> io::Result<()>,
    {
        let changed = {
            let mut log = match try_lock_spinning(|| self.log.try_write()) {
                Ok(log) => log,
                Err(TryLockError::WouldBlock) => return Err(change),
                Err(TryLockError::Poisoned(_)) => return Ok(Err(poisoned_error())),
            };
            let room = self.chunk_bytes_left.load(Ordering::Relaxed);
            if room <= bytes || self.has_queued() {
                return Err(change);
            }
            self.chunk_bytes_left.store(room - bytes, Ordering::Relaxed);
            match log.as_mut() {
                Some(log) => change(self, log),
                None => Err(closed_error()),
            }
        };
        self.begin_sync();
        Ok(changed)
    }

    /// Applies all queued changes to the log. Blocks.
    pub(super) fn apply_queued(self: &Arc<Self>) {
        {
            let mut log = self.log.write().ok();
            match log.as_deref_mut().and_then(Option::as_mut) {
                Some(log) => self.apply_queued_locked(log),
                None => {
                    // The changes can no longer be applied. Drop them after unlocking the queue.
                    let left = take(&mut *self.queue());
                    drop(left);
                }
            }
        }
        self.begin_sync();
    }

    /// Applies all queued changes to `log`, for a caller that already holds the log's lock.
    pub(super) fn apply_queued_locked(self: &Arc<Self>, log: &mut RaftLog<Types<RT>>) {
        let mut has_changed = false;
        while let Some(change) = self.next_change() {
            has_changed = true;
            let changed = self.failure.check().and_then(|()| change(self, log));
            if let Err(error) = changed {
                self.failure.set(&error);
            }
        }
        if has_changed {
            self.chunk_bytes_left.store(chunk_bytes_left(log, self.chunk_bytes), Ordering::Relaxed);
            // Notify here, since not every change is followed by a sync, and none is after a
            // failure.
            self.sync_ended.notify_waiters();
        }
    }

    /// Pops the next change, releasing the queue lock before the change is applied.
    fn next_change(&self) -> Option<Change<RT>> {
        self.queue().pop()
    }

    /// Reads the log after all queued changes are applied, without blocking the runtime.
    pub(super) async fn read_async<T, F>(self: &Arc<Self>, read: F) -> io::Result<T>
    where
        F: FnOnce(&RaftLog<Types<RT>>) -> io::Result<T> + Send + 'static,
        T: Send + 'static,
    {
        self.failure.check()?;
        match self.try_read_now(read) {
            Ok(found) => found,
            Err(read) => {
                let shared = self.clone();
                RT::spawn_blocking(move || shared.read(read)).await?
            }
        }
    }

    /// Runs `read` on the log immediately, or returns the closure if it would block.
    fn try_read_now<T, F>(self: &Arc<Self>, read: F) -> Result<io::Result<T>, F>
    where
        F: FnOnce(&RaftLog<Types<RT>>) -> io::Result<T>,
    {
        let found = {
            let log = match try_lock_spinning(|| self.log.try_read()) {
                Ok(log) => log,
                Err(TryLockError::WouldBlock) => return Err(read),
                Err(TryLockError::Poisoned(_)) => return Ok(Err(poisoned_error())),
            };
            if self.has_queued() {
                return Err(read);
            }
            match log.as_ref() {
                Some(log) => read(log),
                None => Err(closed_error()),
            }
        };
        self.begin_sync();
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use futures::executor::block_on;
    use futures::future::join;
    use openraft::storage::{IOFlushed, RaftLogStorage};
    use openraft::type_config::TypeConfigExt;
    use openraft_rt_tokio::TokioRuntime;

    use super::super::tests::{Log, all_entries, create, entry, id, new_disk, settings, vote};
    use super::*;

    /// Appends entries without waiting for the disk.
    fn append(
        log: &mut Log,
        first: u64,
        count: u64,
    ) -> impl Future<Output = io::Result<()>> + use<> {
        let (sender, receiver) = Types::<TokioRuntime>::oneshot();
        let entries = (first..first + count).map(|index| entry(1, index, 50));
        block_on(log.append(entries, IOFlushed::signal(sender))).expect("the log is healthy");
        async { receiver.await.expect("an answer") }
    }

    #[test]
    fn disk_read_does_not_block_raft() {
        let (_dir, disk) = new_disk();
        let mut log = create(&disk);
        block_on(append(&mut log, 0, 2)).expect("the disk is healthy");
        let shared = log.shared.clone();

        let in_use = shared.log.read().expect("the log is healthy");
        let synced = append(&mut log, 2, 2);
        block_on(log.save_committed(Some(id(1, 3)))).expect("the log is healthy");
        block_on(log.purge(id(1, 0))).expect("the log is healthy");
        assert_eq!(shared.queue().changes.len(), 3);
        drop(in_use);

        // Later changes keep their order.
        let synced_next = append(&mut log, 4, 1);
        block_on(log.save_vote(&vote(2))).expect("the disk is healthy");
        let expected: Vec<_> = (1..5).map(|index| entry(1, index, 50)).collect();
        assert_eq!(block_on(all_entries(&mut log)), expected);
        assert_eq!(block_on(log.read_committed()).expect("the log is healthy"), Some(id(1, 3)));
        block_on(synced).expect("the disk is healthy");
        block_on(synced_next).expect("the disk is healthy");
    }

    #[test]
    fn chunk_rotation_runs_on_blocking_thread() {
        let (_dir, disk) = new_disk();
        let mut log = Log::open_or_create(&disk, settings(10_000)).expect("a new log");
        let shared = log.shared.clone();
        // Returns the number of closed chunks and the space left in the open one.
        let read = || {
            let closed = shared.read(|log| Ok(log.stat().closed_chunks.len()));
            let room = shared.chunk_bytes_left.load(Ordering::Relaxed);
            (closed.expect("the log is healthy"), room)
        };
        assert!(matches!(read(), (0, 9_000..)), "{:?}", read());
        block_on(append(&mut log, 0, 10)).expect("the disk is healthy");
        assert!(matches!(read(), (0, 6_000..7_000)), "{:?}", read());
        // This exceeds the estimated space, so the actual space is measured.
        block_on(append(&mut log, 10, 40)).expect("the disk is healthy");
        assert!(matches!(read(), (0, 3_000..6_000)), "{:?}", read());
        block_on(append(&mut log, 50, 100)).expect("the disk is healthy");
        assert!(read().0 > 0, "{:?}", read());
        assert_eq!(block_on(all_entries(&mut log)).len(), 150);
    }

    #[test]
    fn append_blocked_by_queue_resumes_without_sync() {
        let (_dir, disk) = new_disk();
        let mut log = Log::open_or_create(&disk, settings(600)).expect("a new log");
        let shared = log.shared.clone();
        let in_use = shared.log.read().expect("the log is healthy");
        while shared.queued_bytes() < 600 {
            block_on(log.save_committed(Some(id(1, 0)))).expect("the log is healthy");
        }
        let (sender, receiver) = Types::<TokioRuntime>::oneshot();
        let appended = log.append([entry(1, 0, 50)], IOFlushed::signal(sender));
        let (appended, ()) = block_on(join(appended, async { drop(in_use) }));
        appended.expect("the log is healthy");
        block_on(receiver).expect("an answer").expect("the disk is healthy");
    }

    #[test]
    fn queued_changes_fail_with_the_log() {
        let (_dir, disk) = new_disk();
        let mut log = create(&disk);
        let shared = log.shared.clone();
        let in_use = shared.log.read().expect("the log is healthy");
        let synced = append(&mut log, 0, 1);
        shared.failure.set(&io::Error::other("the disk is gone"));
        drop(in_use);
        let error = block_on(synced).expect_err("a failure").to_string();
        assert_eq!(error, "an earlier log write failed: the disk is gone");
    }
}
