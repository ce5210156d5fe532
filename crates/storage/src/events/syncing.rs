//! Durability of event files.
//!
//! A sync makes the log wait for the disk, and events take twice as many bytes as the log. Event
//! files are therefore synced only before the next snapshot, one at a time. Until then the log can
//! reproduce their events: after a power cut, incomplete files are deleted at startup and the log
//! is replayed.
//!
//! If events cannot be written, the snapshot is still taken, because backups and peers need it. The
//! events stay in memory until the disk accepts them. In a single-node cluster, only the log would
//! have them if the node stopped in the meantime, so such a node takes [no
//! snapshots](EventStore::needs_log) and rejects backups until then.
//!
//! Only the oldest file is synced immediately, before a later one exists. So if the first files
//! after a snapshot are missing at startup, they expired rather than being lost in a power cut, and
//! the log does not reproduce them. A corrupt file before the others shows that they did not
//! expire, which is why it is deleted last.

use std::mem::take;
use std::sync::{Arc, PoisonError};

use super::file::{EVENT_DIR, EventFile, delete};
use super::{EventStore, is_nearly_full};
use crate::error::StorageError;
use crate::framed::sync_dir_entries;

impl EventStore {
    /// Writes all buffered events up to entry `to` and syncs one file. Returns whether more files
    /// may need syncing.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io` if events cannot currently be written.
    pub fn sync_next(&self, to: u64) -> Result<bool, StorageError> {
        let _guard = self.write_lock();
        let written = self.write_locked(to);
        let mut recent = self.buffered();
        recent.overdue_up_to = match written {
            // Another call may have failed for a later snapshot.
            Ok(()) => recent.overdue_up_to.filter(|owed| *owed > to),
            Err(_) => recent.overdue_up_to.max(Some(to)),
        };
        drop(recent);
        written?;
        Ok(self.sync_one(to))
    }

    /// Returns whether the log should be retained because events could not be written before a
    /// snapshot. Always `false` on a nearly full disk, since running out of space stops the node.
    pub fn needs_log(&self) -> bool {
        let is_owed = self.buffered().overdue_up_to.is_some();
        is_owed && !self.disk.space().is_ok_and(is_nearly_full)
    }

    /// Syncs the oldest event file to disk. Must be called before a later file is written and
    /// before an older one is deleted.
    pub(super) fn sync_oldest(&self) {
        let oldest = self.files().first_key_value().map(|(from, _)| *from);
        while oldest.is_some_and(|oldest| self.sync_one(oldest)) {}
    }

    /// Syncs the next unsynced file up to entry `to`, and the directory after the last such file.
    /// Returns `false` if there was nothing to sync.
    fn sync_one(&self, to: u64) -> bool {
        let Some(next) = self.unsynced().range(..=to).next().copied() else { return false };
        // The file may have been deleted.
        let file = self.files().get(&next).cloned();
        let synced = file.map_or(Ok(()), |file| {
            file.sync(&*self.disk).or_else(|_| file.rewrite_durably(&*self.disk))
        });
        self.unsynced().remove(&next);
        let is_last = self.unsynced().range(..=to).next().is_none();
        let named = if is_last { sync_dir_entries(&*self.disk, EVENT_DIR) } else { Ok(()) };
        // One failed sync must not block the other files.
        if let Err(error) = synced.and(named) {
            tracing::warn!(%error, "failed to sync events to disk; peers hold copies");
        }
        true
    }

    /// Verifies the files written after the startup snapshot, whose last entry is `applied`. A file
    /// left incomplete by a power cut is deleted together with all later files.
    ///
    /// Must be called before the log is replayed.
    pub fn check_unsynced(&self, applied: Option<u64>) {
        if !self.is_enabled() {
            return;
        }
        let first = applied.map_or(0, |applied| applied + 1);
        let mut forgetting = self.write_lock();
        let (before, after) = {
            let files = self.files();
            let before = files.range(..first).next_back().map(|(_, file)| file.to + 1);
            (before, files.range(first..).map(|(_, file)| file.clone()).collect::<Vec<_>>())
        };
        let damaged = take(&mut *self.damaged.lock().unwrap_or_else(PoisonError::into_inner));
        // The oldest file is always synced, so without an older file, even a corrupt one, anything
        // before the first file has expired.
        let before = before.or((!damaged.is_empty()).then_some(first));
        let mut next = before.map(|next| next.max(first));
        let is_good = |file: &&Arc<EventFile>| {
            // A gap means that the file in between lost its directory entry.
            let follows = next.is_none_or(|next| file.from <= next);
            next = Some(file.to + 1);
            follows && file.is_intact(&*self.disk)
        };
        let (intact, lost) = after.split_at(after.iter().take_while(is_good).count());
        self.unsynced().extend(intact.iter().map(|file| file.from));
        if !lost.is_empty() {
            let files = lost.len();
            tracing::warn!(files, "events were not synced to disk; replaying them from the log");
        }
        // Delete newest first, so that after a crash the next startup finds the same first bad
        // file.
        for file in lost.iter().rev() {
            self.remove(file);
        }
        damaged.iter().rev().for_each(|file| delete(&*self.disk, file));
        let covered = self.files().last_key_value().map_or(0, |(_, file)| file.to + 1);
        self.buffered().from = covered;
        // Replaying the log also reproduces the events of customers erased since.
        if forgetting.done_up_to > covered.max(first)
            && let Err(error) = forgetting.reset(&*self.disk)
        {
            tracing::warn!(%error, "erased customers may remain in stored events if this node stops soon");
            forgetting.done_up_to = 0;
        }
    }
}
