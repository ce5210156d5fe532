//! Closes the open chunk file early, so that a purge removes erased customers' data from the disk.
//!
//! A purge deletes only closed files, and `raft-log` closes a file only when it is full. Reopening
//! the log would stall appends while it is replayed. The file is therefore filled with padded copies
//! of the current vote, in small writes between the appends. These are ordinary records, so a crash
//! needs no special recovery.

use std::io;

use openraft_rt::{AsyncRuntime, Instant as _};
use raft_log::api::raft_log_writer::RaftLogWriter;
use raft_log::{RaftLog, WALRecord};

use super::codec::StoredVote;
use super::queue::RECORD_BYTES;
use super::{FileLog, check};
use crate::error::StorageError;
use crate::raft::Types;

/// Bytes of padding per sync: as much as the largest log entry.
const PADDING_BYTES: u64 = 256 << 10;

impl<RT: AsyncRuntime> FileLog<RT> {
    /// Returns a lower bound on the indexes of the entries in the log's files, including purged
    /// entries. Blocks.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::UnexpectedFile`] or [`StorageError::Io`], also if a purge deletes the
    /// oldest file during the call.
    pub fn first_index_on_disk(&self) -> Result<u64, StorageError> {
        Ok(match check::first_record::<RT>(&self.shared.dir)? {
            // Uncommitted entries may have been truncated, and appended again in a later file.
            Some(WALRecord::Checkpoint(state)) => {
                state.committed().max(state.purged()).map_or(0, |id| id.0.index + 1)
            }
            _ => 0,
        })
    }

    /// Starts a new chunk file, and returns the index up to which the log must be purged to delete
    /// all earlier files. Writes up to one chunk of padding, using the disk half of the time.
    ///
    /// # Errors
    ///
    /// Fails if the log has failed or has no vote yet.
    pub async fn rotate(&self) -> io::Result<u64> {
        let position = |log: &RaftLog<Types<RT>>| {
            let state = log.log_state();
            state.vote().ok_or_else(|| io::Error::other("the log has no vote yet"))?;
            Ok((log.stat().open_chunk.global_start, state.last().map_or(0, |id| id.0.index)))
        };
        let padding = PADDING_BYTES.min(self.shared.chunk_bytes / 4);
        let pad = move |log: &mut RaftLog<Types<RT>>| {
            if let Some(&StoredVote(vote, _)) = log.log_state().vote() {
                log.save_vote(StoredVote(vote, padding as usize))?;
                // Later checkpoints repeat the last vote, and need no padding.
                log.save_vote(StoredVote(vote, 0))?;
            }
            Ok(())
        };
        let (old_chunk, _) = self.shared.read_async(position).await?;
        loop {
            let started = RT::Instant::now();
            self.shared.change_durably("rotate", padding + RECORD_BYTES, pad).await?;
            let (chunk, last) = self.shared.read_async(position).await?;
            if chunk != old_chunk {
                return Ok(last);
            }
            RT::sleep(RT::Instant::now().saturating_duration_since(started)).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use openraft::storage::{RaftLogReader, RaftLogStorage};

    use super::super::tests::{
        Log, all_entries, append, chunk_files, crash_copy, entry, id, new_disk, open, settings,
        vote,
    };

    #[tokio::test]
    async fn purge_after_rotation_removes_entries_from_disk() {
        let (_dir, disk) = new_disk();
        let has_entry_1 = || {
            let mut files = chunk_files(&disk).into_iter().map(|file| std::fs::read(file).unwrap());
            files.any(|bytes| bytes.windows(100).any(|window| window == [1; 100]))
        };
        let mut log = Log::open_or_create(&disk, settings(10_000)).unwrap();
        log.save_vote(&vote(1)).await.unwrap();
        append(&mut log, (0..4).map(|index| entry(1, index, 100))).await;
        log.save_committed(Some(id(1, 2))).await.unwrap();
        log.purge(id(1, 1)).await.unwrap();
        assert_eq!(log.rotate().await.unwrap(), 3);
        assert!(has_entry_1());
        assert_eq!(log.first_index_on_disk().unwrap(), 0);

        let (_copy_dir, copy) = crash_copy(&disk);
        assert_eq!(all_entries(&mut open(&copy).unwrap()).await.len(), 2);

        append(&mut log, [entry(1, 4, 100)]).await;
        log.purge(id(1, 3)).await.unwrap();
        drop(log);
        assert!(!has_entry_1());
        let mut log = open(&disk).unwrap();
        assert_eq!(log.first_index_on_disk().unwrap(), 3);
        assert_eq!(log.read_vote().await.unwrap(), Some(vote(1)));
        assert_eq!(all_entries(&mut log).await, [entry(1, 4, 100)]);
    }
}
