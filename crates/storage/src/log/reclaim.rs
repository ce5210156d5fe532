//! Frees the disk space of purged chunk files without stalling the log.
//!
//! `raft-log` unlinks purged files on its sync thread. Freeing 64 MiB takes 30 ms or more on a file
//! system that discards blocks, and no append becomes durable meanwhile. An open handle defers that
//! work to another thread, which truncates the files in steps, so that syncs can run in between.

use std::fs::{File, OpenOptions};
use std::os::unix::fs::MetadataExt;
use std::sync::Arc;
use std::time::Instant;
use std::{io, thread};

use openraft::storage::IOFlushed;
use openraft::type_config::TypeConfigExt;
use openraft_rt::AsyncRuntime;
use raft_log::RaftLog;
use raft_log::api::raft_log_writer::RaftLogWriter;

use super::Shared;
use super::codec::StoredLogId;
use crate::raft::Types;

/// Bytes freed per truncation.
const STEP_BYTES: u64 = 4 << 20;

impl<RT: AsyncRuntime> Shared<RT> {
    /// Purges the log up to `upto`, starts a sync, and frees the purged files in the background.
    pub(super) fn purge_and_reclaim(
        self: &Arc<Self>,
        log: &mut RaftLog<Types<RT>>,
        upto: StoredLogId,
    ) -> io::Result<()> {
        let closed_chunks = |log: &RaftLog<Types<RT>>| -> Vec<_> {
            log.stat().closed_chunks.iter().map(|chunk| chunk.chunk_id).collect()
        };
        let before = closed_chunks(log);
        log.purge(upto)?;
        let first_kept = closed_chunks(log).first().copied();
        let purged = before.into_iter().take_while(|chunk| Some(*chunk) != first_kept);
        // Without a handle, the unlink frees the file.
        let open = |chunk| OpenOptions::new().write(true).open(log.config().wal.chunk_path(chunk));
        let files: Vec<File> = purged.filter_map(|chunk| open(chunk).ok()).collect();
        self.sync_now(log, self.flush_callback(IOFlushed::noop()))?;
        if files.is_empty() {
            return Ok(());
        }

        // This second request completes once the unlinks are durable. A file that was truncated
        // earlier could reappear after a power cut, and look like a damaged log.
        let (callback, unlinked) = Types::<RT>::oneshot();
        self.sync_now(log, self.flush_callback(IOFlushed::signal(callback)))?;
        let reclaim = move || {
            if let Ok(Ok(())) = futures::executor::block_on(unlinked) {
                // Closing a file frees whatever a failed truncation has left.
                for error in files.into_iter().filter_map(|file| truncate_gradually(&file).err()) {
                    tracing::warn!(%error, "failed to truncate a purged log file; freeing it at once");
                }
            }
        };
        if let Err(error) = thread::Builder::new().name("log-reclaim".into()).spawn(reclaim) {
            tracing::warn!(%error, "failed to start a thread; freeing purged log files at once");
        }
        Ok(())
    }
}

/// Empties an unlinked file, using the disk half of the time. Skips a file that has another hard
/// link, such as an operator's copy.
#[expect(clippy::disallowed_methods, reason = "paces real files, which are never simulated")]
fn truncate_gradually(file: &File) -> io::Result<()> {
    let metadata = file.metadata()?;
    if metadata.nlink() > 0 {
        return Ok(());
    }
    for step in (0..metadata.len().div_ceil(STEP_BYTES)).rev() {
        let started = Instant::now();
        file.set_len(step * STEP_BYTES)?;
        thread::sleep(started.elapsed());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs::{self, File};
    use std::time::{Duration, Instant};

    use openraft::storage::RaftLogStorage;

    use super::super::tests::{
        Log, all_entries, append, chunk_files, crash_copy, entry, id, new_disk, open, settings,
    };

    #[tokio::test]
    #[expect(clippy::disallowed_methods, reason = "polls a real file")]
    async fn purged_files_are_truncated_unless_hard_linked() {
        let (dir, disk) = new_disk();
        let mut log = Log::open_or_create(&disk, settings(10_000)).unwrap();
        for index in 0..4 {
            append(&mut log, [entry(1, index, 10_000)]).await;
        }
        let (files, link) = (chunk_files(&disk), dir.path().join("link"));
        fs::hard_link(&files[0], &link).unwrap();
        let (linked, purged) = (fs::read(&link).unwrap(), File::open(&files[1]).unwrap());

        log.purge(id(1, 1)).await.unwrap();
        let started = Instant::now();
        while purged.metadata().unwrap().len() > 0 {
            assert!(started.elapsed() < Duration::from_secs(60), "the file was not truncated");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }

        assert_eq!(chunk_files(&disk), files[2..]);
        assert_eq!(fs::read(&link).unwrap(), linked);
        let (_copy_dir, copy) = crash_copy(&disk);
        let kept = [entry(1, 2, 10_000), entry(1, 3, 10_000)];
        assert_eq!(all_entries(&mut open(&copy).unwrap()).await, kept);
    }
}
