//! File storage for the Raft log and votes: [`raft_log`] behind openraft's storage traits.
//!
//! There is a single writer, guarded by a lock. `raft-log` syncs on its own thread, and each append
//! is reported to [`openraft::storage::IOFlushed`] after the sync that covers it. The Raft task,
//! and therefore the heartbeats, waits for the disk only for votes, for truncations, and while a
//! whole chunk of bytes is pending (see `queue`). That last wait bounds memory use, and if it lasts
//! long, a leader loses leadership to a node with a working disk.
//!
//! An append costs one encoding and, if the sync thread is idle, one wake-up. All waiting appends
//! then share at most two writes and one `fdatasync` (see `group_commit`). Readers share the lock.
//! Cached entries are read directly. Older entries, needed by a peer that is far behind, are read
//! on a blocking thread.
//!
//! The cache holds the newest entries, up to one chunk plus one append. `raft-log` cannot read the
//! open chunk from disk, yet may evict its entries at the cache limit: it mistakes them for older
//! entries if their term precedes that of the previous chunk's last entry, which happens after two
//! leader changes. The limit is therefore set so that it is never reached, and writers wait while a
//! chunk's worth of bytes is pending.
//!
//! A failed write or sync is fatal: all later requests fail, including reads, because the disk
//! contents are unknown and memory is ahead of them.

pub mod check;
mod codec;
mod contents;
#[cfg(test)]
mod damage_tests;
mod durable_mark;
mod flushed;
mod group_commit;
mod queue;
mod reclaim;
mod rotation;
mod store;
#[cfg(test)]
mod tests;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use chunked_wal::ChunkedWal;
use openraft::storage::IOFlushed;
use openraft::type_config::TypeConfigExt;
use openraft_rt::AsyncRuntime;
use raft_log::{RaftLog, RaftWalTypes};
use tokio::sync::Notify;

pub use self::contents::{LogContents, LogLock};
pub use self::durable_mark::DURABLE_POSITION_FILE;
pub use self::flushed::FlushTimes;
use self::flushed::{FailureLatch, FlushCallback, flush_times};
use self::group_commit::PendingSyncs;
use self::queue::{ChangeQueue, chunk_bytes_left};
use crate::disk::RealDisk;
use crate::error::StorageError;
use crate::raft::Types;

/// The log subdirectory of the data directory.
pub const LOG_DIR: &str = "log";

/// Maximum number of cached log entries. The cache's byte limit is reached long before this.
const CACHE_ITEMS_MAX: usize = 4 << 20;
/// Number of appended entries between updates of `first_cached_index`, the lower bound on the first
/// cached log index.
const CACHE_CHECK_ENTRIES: u64 = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogSettings {
    /// Size in bytes at which a new chunk file is started. The log is purged in whole chunks.
    pub chunk_bytes: usize,
    /// Maximum size of an append in bytes. Peers send 1 MiB plus one entry.
    pub append_bytes: usize,
}

impl Default for LogSettings {
    fn default() -> Self {
        Self { chunk_bytes: 64 << 20, append_bytes: 8 << 20 }
    }
}

/// File storage for the Raft log and votes. Clones share the log.
pub struct FileLog<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
    open: Arc<CloseGuard<RT>>,
}

/// Closes the log when the last clone is dropped. Kept apart from `Shared`, which the `raft-log`
/// thread also holds, because that thread cannot join itself.
struct CloseGuard<RT: AsyncRuntime>(Arc<Shared<RT>>);

struct Shared<RT: AsyncRuntime> {
    /// The `raft-log` instance, or `None` once the log is closed.
    log: RwLock<Option<RaftLog<Types<RT>>>>,
    syncs: Mutex<PendingSyncs<RT>>,
    /// Notified when changes become durable or fail.
    sync_ended: Notify,
    queue: Mutex<ChangeQueue<RT>>,
    /// The size of a log chunk file, in bytes.
    chunk_bytes: u64,
    /// A lower bound on the bytes that still fit in the log chunk file being written.
    chunk_bytes_left: AtomicU64,
    dir: PathBuf,
    /// The data directory.
    disk: RealDisk,
    /// Held while the log's durable position is written to its file.
    mark_lock: Mutex<()>,
    /// A lower bound on the index of the first cached entry.
    cached_from: AtomicU64,
    failure: FailureLatch,
    flush_times: Arc<FlushTimes>,
}

impl<RT: AsyncRuntime> Clone for FileLog<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone(), open: self.open.clone() }
    }
}

impl<RT: AsyncRuntime> FileLog<RT> {
    /// Opens the log in a node's data directory and removes torn writes (see [`check`]). Blocks
    /// while reading the whole log twice.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::LogDamaged`] if the log is corrupt or missing, or
    /// `StorageError::UnexpectedFile`, [`StorageError::LogInUse`], [`StorageError::NewerVersion`],
    /// [`StorageError::OlderVersion`] or [`StorageError::Io`].
    pub fn open(disk: &RealDisk, settings: LogSettings) -> Result<Self, StorageError> {
        if durable_mark::read(disk)?.is_none() {
            let file = check::name(&disk.root().join(LOG_DIR));
            let what =
                "the log's durability mark is missing, so the log may have been lost too".into();
            return Err(StorageError::LogDamaged { file, at: 0, what });
        }
        Self::open_or_create(disk, settings)
    }

    /// Opens the Raft log, creating it if it never existed.
    ///
    /// This is for a new data directory without a [`DiskIdentity`](crate::DiskIdentity).
    /// The identity file is written last, so every directory that has one also has a log, and a
    /// node that lost its log cannot vote twice.
    ///
    /// # Errors
    ///
    /// As for [`open`](Self::open), except for a missing log.
    pub fn open_or_create(disk: &RealDisk, settings: LogSettings) -> Result<Self, StorageError> {
        let dir = disk.root().join(LOG_DIR);
        let name = check::name(&dir);
        if dir.to_str().is_none() {
            // `raft-log` takes the path as a string.
            let error = io::Error::new(io::ErrorKind::InvalidInput, "the path is not valid UTF-8");
            return Err(StorageError::io("use", &name)(error));
        }
        std::fs::create_dir_all(&dir).map_err(StorageError::io("create", &name))?;
        let config = config(&dir, settings);
        {
            let _lock = lock::<RT>(&config.wal, &name)?;
            let found = Self::inspect(disk, &dir, &mut |_| {})?;
            for torn in &found.torn {
                tracing::warn!(?torn, "discarding incomplete log record");
            }
            check::remove_torn(&dir, &found.torn)?;
        }
        let log = RaftLog::open(Arc::new(config)).map_err(|error| match error.kind() {
            io::ErrorKind::WouldBlock => StorageError::LogInUse { file: name.clone() },
            _ => refused(&name, "open", error),
        })?;
        let chunk_bytes = settings.chunk_bytes as u64;
        let shared = Arc::new(Shared {
            cached_from: AtomicU64::new(first_cached_index(&log)),
            chunk_bytes_left: AtomicU64::new(chunk_bytes_left(&log, chunk_bytes)),
            log: RwLock::new(Some(log)),
            syncs: Mutex::default(),
            sync_ended: Notify::new(),
            queue: Mutex::default(),
            chunk_bytes,
            dir,
            disk: disk.clone(),
            mark_lock: Mutex::default(),
            failure: FailureLatch::default(),
            flush_times: Arc::new(flush_times()),
        });
        let log = Self { open: Arc::new(CloseGuard(shared.clone())), shared };
        log.save_durable_position()?;
        Ok(log)
    }

    /// Checks a log that no process has open, and reports its extent and any torn writes. Blocks,
    /// and modifies nothing.
    ///
    /// # Errors
    ///
    /// See [`open`](Self::open).
    pub fn verify(disk: &RealDisk) -> Result<check::LogCheck, StorageError> {
        let dir = disk.root().join(LOG_DIR);
        let config = config(&dir, LogSettings::default());
        let _lock = lock::<RT>(&config.wal, &check::name(&dir))?;
        Self::inspect(disk, &dir, &mut |_| {})
    }

    fn inspect(
        data: &RealDisk,
        dir: &Path,
        visit: &mut dyn FnMut(codec::Record<RT>),
    ) -> Result<check::LogCheck, StorageError> {
        let marked = durable_mark::read(data)?;
        let found = check::check::<RT>(dir, visit)?;
        check_durable_mark(marked, &found, &check::name(dir))?;
        Ok(found)
    }

    /// Returns the size of the chunk files in bytes, including pending writes. Like all readers,
    /// blocks during chunk rotation.
    pub fn on_disk_size(&self) -> u64 {
        let size = {
            let log = self.shared.log.read().unwrap_or_else(PoisonError::into_inner);
            log.as_ref().map_or(0, RaftLog::on_disk_size)
        };
        self.shared.begin_sync();
        size
    }

    /// Returns the latency from submission to durability, in µs, of all appends, votes, truncations
    /// and purges since the log was opened.
    pub fn flush_times(&self) -> &FlushTimes {
        &self.shared.flush_times
    }

    /// Syncs the log and saves the durable position, so that a later loss is detected on open.
    ///
    /// This also happens when the log is opened and when its last clone is dropped. Call it
    /// periodically, for example after each snapshot. Blocks for several syncs.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn save_durable_position(&self) -> Result<(), StorageError> {
        self.shared.save_mark()
    }
}

impl<RT: AsyncRuntime> Shared<RT> {
    /// Applies all queued changes, then runs `read` on the log, passing its error through. Blocks.
    fn read<T>(
        self: &Arc<Self>,
        read: impl FnOnce(&RaftLog<Types<RT>>) -> io::Result<T>,
    ) -> io::Result<T> {
        self.failure.check()?;
        if self.has_queued() {
            self.apply_queued();
        }
        let found = match &*self.log.read().map_err(|_| poisoned_error())? {
            Some(log) => read(log),
            None => Err(closed_error()),
        };
        self.begin_sync();
        found
    }

    /// Applies all queued changes, then runs `change` on the log, passing its error through.
    /// Blocks.
    fn write<T>(
        self: &Arc<Self>,
        change: impl FnOnce(&mut RaftLog<Types<RT>>) -> io::Result<T>,
    ) -> io::Result<T> {
        self.failure.check()?;
        let changed = match &mut *self.log.write().map_err(|_| poisoned_error())? {
            Some(log) => {
                self.apply_queued_locked(log);
                change(log)
            }
            None => Err(closed_error()),
        };
        self.begin_sync();
        changed
    }

    fn save_mark(self: &Arc<Self>) -> Result<(), StorageError> {
        let name = check::name(&self.dir);
        // A stopping node may still be writing an earlier mark. Concurrent writers would share the
        // temporary file and could publish an empty one, making the log appear corrupt.
        let _guard = self.mark_lock.lock().unwrap_or_else(PoisonError::into_inner);
        // Release the log's lock during the sync: appends must continue, or this node would miss
        // heartbeats.
        let sync = || {
            let (sender, receiver) = Types::<RT>::oneshot();
            // This is not a Raft write, so keep it out of the latency histogram.
            let (sender, times) = (IOFlushed::signal(sender), Arc::new(flush_times()));
            let flushed = FlushCallback::new(sender, self.failure.clone(), times);
            let end = self.write(|log| {
                self.sync_now(log, flushed)?;
                Ok(log.stat().open_chunk.global_end)
            })?;
            let synced = futures::executor::block_on(receiver);
            synced.map_err(|_| io::Error::from(io::ErrorKind::BrokenPipe))??;
            Ok(end)
        };
        let durable_to = sync().map_err(StorageError::io("sync", &name))?;
        durable_mark::write(&self.disk, durable_to)
    }

    fn update_cached_from(&self, log: &RaftLog<Types<RT>>) {
        self.cached_from.store(first_cached_index(log), Ordering::Relaxed);
    }
}

impl<RT: AsyncRuntime> Drop for CloseGuard<RT> {
    fn drop(&mut self) {
        let Self(shared) = self;
        // There is no caller to return the error to. Acknowledged data is durable even without the
        // mark.
        if let Err(error) = shared.save_mark() {
            tracing::warn!(%error, "failed to write the durability mark while closing the log");
        }
        // Release the lock before dropping the log, which joins its thread.
        let log = shared.log.write().unwrap_or_else(PoisonError::into_inner).take();
        drop(log);
    }
}

/// Returns the error reported when the Raft log's lock is poisoned.
fn poisoned_error() -> io::Error {
    io::Error::other("an internal error left a log update incomplete")
}

fn closed_error() -> io::Error {
    io::Error::other("the log is closed")
}

fn config(directory: &Path, settings: LogSettings) -> raft_log::Config {
    raft_log::Config {
        wal: chunked_wal::Config {
            dir: check::name(directory),
            read_buffer_size: Some(1 << 20),
            // Records are at least 13 bytes, so the size limit is reached first.
            chunk_max_records: Some(8 << 20),
            chunk_max_size: Some(settings.chunk_bytes),
            // `check` has already removed torn writes.
            truncate_incomplete_record: Some(false),
            // `group_commit` does the batching and limiting.
            flush_batch_wait: None,
            flush_batch_max_items: Some(1),
            flush_queue_max_bytes: Some(usize::MAX),
        },
        log_cache_max_items: Some(CACHE_ITEMS_MAX),
        // A whole chunk always fits. See `codec::file_bytes`.
        log_cache_capacity: Some(settings.chunk_bytes + settings.append_bytes),
    }
}

fn lock<RT: AsyncRuntime>(
    config: &chunked_wal::Config,
    dir: &str,
) -> Result<chunked_wal::WalLock, StorageError> {
    let lock = ChunkedWal::<RaftWalTypes<Types<RT>>>::acquire_lock(config);
    lock.map_err(|error| match error.kind() {
        io::ErrorKind::WouldBlock => StorageError::LogInUse { file: dir.into() },
        _ => StorageError::io("lock", dir)(error),
    })
}

/// Checks that the log reaches `durable_to`, the saved position up to which it was synced.
fn check_durable_mark(
    durable_to: Option<u64>,
    found: &check::LogCheck,
    dir: &str,
) -> Result<(), StorageError> {
    let Some(durable_to) = durable_to else {
        // A crash during the first opening leaves the first record and no mark.
        if found.records <= 1 {
            return Ok(());
        }
        let what = "the log exists, but its durability mark is missing".into();
        return Err(StorageError::LogDamaged { file: dir.into(), at: found.end, what });
    };
    if found.end < durable_to {
        let what = format!("the log was synced up to byte {durable_to}, but its tail is missing");
        return Err(StorageError::LogDamaged { file: dir.into(), at: found.end, what });
    }
    Ok(())
}

/// Converts a `raft-log` error to a `StorageError`. `raft-log` rejects requests with
/// [`io::ErrorKind::InvalidInput`].
fn refused(dir: &str, action: &'static str, error: io::Error) -> StorageError {
    if error.kind() == io::ErrorKind::InvalidInput {
        StorageError::LogRejected { file: dir.into(), action, what: error.to_string() }
    } else {
        StorageError::io(action, dir)(error)
    }
}

/// Returns the index of the first cached entry. The cache holds a contiguous tail of the log.
fn first_cached_index<RT: AsyncRuntime>(log: &RaftLog<Types<RT>>) -> u64 {
    let end = log.log_state().last().map_or(0, |last| last.0.index + 1);
    end.saturating_sub(log.stat().payload_cache_item_count)
}
