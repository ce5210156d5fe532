//! On-disk event store, keyed by log entry and retained for a few days.
//!
//! ```text
//! apply ──▶ recent entries in memory ──threshold or snapshot──▶ file of blocks ──▶ deleted by age or size
//!                │                                               │        ▲
//!                └──────────────▶ watches, timeline ◀────────────┘        └── backfill from peers
//! ```
//!
//! Commands never wait for event writes. The state machine only stores a reference to each entry's
//! events, and a separate task writes them to files, which are synced with the next
//! snapshot. After a crash, replaying the log reproduces whatever had not reached the disk.
//! Anything still missing, because the node was offline, a file was corrupt or the disk was full,
//! is a known gap that peers fill.
//!
//! The cost is one lock and one reference per applied entry, 200 bytes of disk per event, and 40
//! bytes of memory per 64 KiB on disk.
//!
//! All methods except [`buffer`](EventStore::buffer) block and must run on a blocking thread.

mod backfill;
mod block;
mod erasure;
mod file;
mod reading;
mod summary;
mod syncing;
#[cfg(test)]
mod tests;
mod unclosed;
mod writing;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::alarm::DISK_FREE_PERCENT_MIN;
use acd::event::Event;
use acd::time::{LogTime, Millis};
use tokio::sync::Notify;

use self::block::encode_blocks;
pub use self::block::{BlockHeader, EventBlock};
use self::erasure::EventErasure;
pub use self::erasure::names_erased_customer;
pub use self::file::EVENT_DIR;
use self::file::{EventFile, OpenedFiles, SyncPolicy, open_files};
use super::framed::path;
use crate::disk::{Disk, DiskSpace};
use crate::error::StorageError;
use crate::yielding::without_yielding;

/// Number of events per event file: about 6 MB, or the events of 3,000 contacts.
const EVENTS_PER_FILE: usize = 32_768;
/// Maximum number of events buffered while writes fail. Beyond this, the oldest are dropped.
const EVENTS_BUFFERED_MAX: usize = 8 * EVENTS_PER_FILE;
/// Size in bytes at which a new event file is started, which matters for events with many
/// attributes.
const FILE_BYTES: usize = 16 << 20;
/// Free disk percentage below which the oldest events are deleted, because a full disk stops the
/// node. Well below the alarm threshold.
const FREE_PERCENT_MIN: u64 = DISK_FREE_PERCENT_MIN / 2;
/// Maximum number of log entries whose events one read of the event store returns.
const ENTRIES_PER_READ: usize = 256;

/// The events of one log entry.
#[derive(Clone, Debug, PartialEq)]
pub struct EntryEvents {
    pub index: u64,
    pub timestamp: LogTime,
    /// The entry's events, in log order. Never empty.
    pub events: Vec<Event>,
}

impl EntryEvents {
    /// Wraps the events of the log entry at `index`. Returns `None` if `events` is empty.
    pub fn of(index: u64, timestamp: LogTime, events: Vec<Event>) -> Option<Arc<Self>> {
        (!events.is_empty()).then(|| Arc::new(Self { index, timestamp, events }))
    }
}

/// Retention limits for stored events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRetention {
    /// The maximum age of stored events.
    pub age_max: Millis,
    /// The maximum total size of the event files, in bytes. 0 disables storing events on disk.
    pub bytes: u64,
}

/// An error returned when the requested events are no longer stored on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventsGone;

/// A log range whose events are missing on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventGap {
    pub range: RangeInclusive<u64>,
    /// Whether the gap precedes all stored events, in which case its events may no longer exist on
    /// any node.
    pub is_oldest: bool,
}

pub struct EventStore {
    disk: Arc<dyn Disk>,
    retention: EventRetention,
    /// The event files, keyed by first log index.
    files: Mutex<BTreeMap<u64, Arc<EventFile>>>,
    /// Corrupt files found at startup that precede all usable files, pending deletion.
    damaged: Mutex<Vec<String>>,
    /// The event files to sync before the next snapshot, identified by their first log index.
    unsynced: Mutex<BTreeSet<u64>>,
    buffered: Mutex<BufferedEntries>,
    /// Held while files are written or deleted.
    write_lock: Mutex<EventErasure>,
    /// Notified when there are events to write.
    write_due: Notify,
    /// Notified when a new gap may have appeared in the stored events.
    gap_opened: Notify,
    /// Events before this log index were deliberately deleted and do not count as a gap.
    expired_before: AtomicU64,
}

/// Log entries whose events have not yet been written to a file.
#[derive(Default)]
struct BufferedEntries {
    /// The buffer has all events from this log index on.
    from: u64,
    entries: VecDeque<Arc<EntryEvents>>,
    /// The number of events in `entries`.
    events: usize,
    /// The last log index of a snapshot that was taken although its events could not be written to
    /// disk. The log can no longer reproduce those events.
    overdue_up_to: Option<u64>,
}

impl BufferedEntries {
    fn drop_up_to(&mut self, to: u64) {
        while self.entries.front().is_some_and(|entry| entry.index <= to)
            && let Some(entry) = self.entries.pop_front()
        {
            self.events -= entry.events.len();
        }
        self.from = self.from.max(to + 1);
    }
}

fn is_nearly_full(DiskSpace { free, size }: DiskSpace) -> bool {
    free < size / 100 * FREE_PERCENT_MIN
}

impl EventStore {
    /// Opens the event store of a data directory. Unusable files are logged and skipped, because
    /// missing events must not prevent startup.
    pub fn open(disk: Arc<dyn Disk>, retention: EventRetention) -> Self {
        let OpenedFiles { files, damaged } =
            if retention.bytes > 0 { open_files(&*disk) } else { OpenedFiles::default() };
        let covered = files.last_key_value().map_or(0, |(_, file)| file.to + 1);
        let forgetting = EventErasure::open(&*disk, EVENT_DIR);
        Self {
            disk,
            retention,
            files: Mutex::new(files),
            damaged: Mutex::new(damaged),
            unsynced: Mutex::default(),
            buffered: Mutex::new(BufferedEntries { from: covered, ..BufferedEntries::default() }),
            write_lock: Mutex::new(forgetting),
            write_due: Notify::new(),
            gap_opened: Notify::new(),
            expired_before: AtomicU64::new(0),
        }
    }

    fn files(&self) -> MutexGuard<'_, BTreeMap<u64, Arc<EventFile>>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn unsynced(&self) -> MutexGuard<'_, BTreeSet<u64>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.unsynced.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn buffered(&self) -> MutexGuard<'_, BufferedEntries> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.buffered.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn write_lock(&self) -> MutexGuard<'_, EventErasure> {
        // After a panic, the written files are checked again.
        self.write_lock.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether this node stores events.
    pub fn is_enabled(&self) -> bool {
        self.retention.bytes > 0
    }

    /// Buffers the events of the entry being applied.
    pub fn buffer(&self, entry: &Arc<EntryEvents>) {
        if !self.is_enabled() {
            return;
        }
        let mut recent = self.buffered();
        // After a restart, the log replays entries that are already in files.
        if entry.index < recent.from {
            return;
        }
        recent.events += entry.events.len();
        recent.entries.push_back(entry.clone());
        let are_many = recent.events >= EVENTS_PER_FILE;
        let mut is_torn = false;
        while recent.events > EVENTS_BUFFERED_MAX && recent.entries.len() > 1 {
            let oldest = recent.entries.front().map_or(0, |entry| entry.index);
            recent.drop_up_to(oldest);
            is_torn = true;
        }
        drop(recent);
        if are_many {
            self.write_due.notify_one();
        }
        if is_torn {
            self.gap_opened.notify_one();
        }
    }

    /// Records that the state was restored at index `applied`. Earlier events are either in files
    /// or missing.
    pub fn on_restored(&self, applied: u64) {
        let mut recent = self.buffered();
        *recent =
            BufferedEntries { from: recent.from.max(applied + 1), ..BufferedEntries::default() };
        drop(recent);
        // Log time may have jumped, so files may have expired.
        self.write_due.notify_one();
        self.gap_opened.notify_one();
    }

    /// Waits until there are events to [write](Self::write_if_due).
    pub async fn wait_write_due(&self) {
        self.write_due.notified().await;
    }

    /// Waits until a new [gap](Self::gaps) may have appeared in the stored events.
    pub async fn wait_gap(&self) {
        self.gap_opened.notified().await;
    }

    /// Writes buffered events if enough have accumulated, or if they could not be written before a
    /// snapshot.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`. The caller should retry later.
    pub fn write_if_due(&self) -> Result<(), StorageError> {
        let owed = self.buffered().overdue_up_to;
        if let Some(owed) = owed {
            while self.sync_next(owed)? {}
        }
        let last = {
            let recent = self.buffered();
            let last = recent.entries.back().map(|entry| entry.index);
            last.filter(|_| recent.events >= EVENTS_PER_FILE)
        };
        last.map_or(Ok(()), |last| self.write(last))
    }

    /// Writes all buffered events up to the applied entry `to`.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`, in which case the events stay in memory.
    pub fn write(&self, to: u64) -> Result<(), StorageError> {
        let _guard = self.write_lock();
        self.write_locked(to)
    }

    fn write_locked(&self, to: u64) -> Result<(), StorageError> {
        if !self.is_enabled() {
            return Ok(());
        }
        let (from, entries, is_behind) = {
            let recent = self.buffered();
            let entries = recent.entries.iter().take_while(|entry| entry.index <= to);
            let is_behind = recent.events >= 2 * EVENTS_PER_FILE;
            (recent.from, entries.cloned().collect::<Vec<_>>(), is_behind)
        };
        if to < from {
            return Ok(());
        }
        let write = || self.write_range(from..=to, &entries);
        if is_behind { without_yielding(write) } else { write() }
    }

    /// Writes the events of a log range into as many files as necessary.
    fn write_range(
        &self,
        range: RangeInclusive<u64>,
        mut entries: &[Arc<EntryEvents>],
    ) -> Result<(), StorageError> {
        let (mut from, to) = range.into_inner();
        while from <= to {
            let Some(file) = EventFile::write_entries(&*self.disk, from..=to, entries)? else {
                let entries = entries.iter().map(|entry| &**entry);
                return self.write_blocks(encode_blocks(from..=to, entries), SyncPolicy::Later);
            };
            from = file.to + 1;
            entries = &entries[entries.partition_point(|entry| entry.index < from)..];
            self.add(file, SyncPolicy::Later);
        }
        Ok(())
    }

    /// Writes consecutive blocks into as many files as necessary.
    fn write_blocks(
        &self,
        blocks: Vec<EventBlock>,
        sync_policy: SyncPolicy,
    ) -> Result<(), StorageError> {
        let mut rest = &blocks[..];
        while !rest.is_empty() {
            let mut bytes = 0;
            let fits = |block: &&EventBlock| {
                let is_first = bytes == 0;
                bytes += block.bytes().len();
                is_first || bytes <= FILE_BYTES
            };
            let count = rest.iter().take_while(fits).count().max(1);
            let (now, later) = rest.split_at(count);
            self.add(EventFile::write(&*self.disk, now, sync_policy)?, sync_policy);
            rest = later;
        }
        Ok(())
    }

    /// Registers a completely written file.
    fn add(&self, file: EventFile, sync_policy: SyncPolicy) {
        let to = file.to;
        if sync_policy == SyncPolicy::Later {
            self.unsynced().insert(file.from);
        }
        self.files().insert(file.from, Arc::new(file));
        // Drop the buffered events last, so that readers always find them in the buffer or the
        // file.
        self.buffered().drop_up_to(to);
        self.sync_oldest();
    }

    /// Deletes expired files, then the oldest files while the size limit is exceeded or the disk is
    /// nearly full.
    pub fn expire(&self, now: LogTime) {
        let since = now.0.saturating_sub(self.retention.age_max.0);
        // Track freed space locally, since some file systems reclaim it lazily.
        let mut room = self.disk.space().ok();
        loop {
            let _guard = self.write_lock();
            let is_full = room.is_some_and(is_nearly_full);
            let bytes = self.bytes();
            let oldest = self.files().first_key_value().map(|(_, file)| file.clone());
            let is_over = |file: &Arc<EventFile>| {
                file.newest() < since || bytes > self.retention.bytes || is_full
            };
            let Some(file) = oldest.filter(is_over) else { return };
            self.expired_before.fetch_max(file.to + 1, Ordering::Relaxed);
            if !self.remove(&file) {
                return;
            }
            if let Some(room) = &mut room {
                room.free = room.free.saturating_add(file.bytes);
            }
        }
    }

    /// Unregisters and deletes a file. Returns whether the deletion succeeded.
    fn remove(&self, file: &EventFile) -> bool {
        self.files().remove(&file.from);
        self.sync_oldest();
        let name = path(EVENT_DIR, &file.name());
        let removed = self.disk.remove(&name).map_err(StorageError::io("remove", &name));
        removed.map_err(|error| tracing::warn!(%error, "failed to delete event file")).is_ok()
    }
}
