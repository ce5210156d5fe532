//! Implements openraft's storage traits for the log.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use futures::{Stream, StreamExt, stream};
use openraft::OptionalSend;
use openraft::impls::InlineBatch;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft_rt::AsyncRuntime;
use raft_log::RaftLog;
use raft_log::api::raft_log_writer::RaftLogWriter;

use super::codec::{StoredLogId, StoredPayload, StoredVote, file_bytes, payload_bytes};
use super::flushed::FlushCallback;
use super::queue::RECORD_BYTES;
use super::{CACHE_CHECK_ENTRIES, FileLog, Shared, check, refused};
use crate::raft::{Entry, LogId, Types, Vote};

/// Maximum bytes of log entries per message to a peer. The last entry may exceed the limit.
const READ_BYTES_MAX: u64 = 1 << 20;

/// Reads the log entries from index `from` up to `to`, stopping once their size exceeds
/// `bytes_max`.
fn read<RT: AsyncRuntime>(
    log: &RaftLog<Types<RT>>,
    from: u64,
    to: u64,
    bytes_max: u64,
) -> io::Result<Vec<Entry>> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut bytes = 0;
    for item in log.read(from, to) {
        let (StoredLogId(log_id), StoredPayload(payload)) = item?;
        if let Some(before) = entries.last()
            && before.log_id.index + 1 != log_id.index
        {
            return Err(gap_error(before.log_id.index + 1, log_id));
        }
        bytes += payload_bytes(&payload);
        entries.push(Entry { log_id, payload });
        if bytes >= bytes_max {
            break;
        }
    }
    Ok(entries)
}

fn gap_error(expected: u64, found: LogId) -> io::Error {
    let what = format!("entry {expected} is missing; the next entry is {found}");
    io::Error::new(io::ErrorKind::InvalidData, what)
}

/// Converts a range to half-open bounds.
fn bounds(range: &impl RangeBounds<u64>) -> (u64, u64) {
    let from = match range.start_bound() {
        Bound::Included(from) => *from,
        Bound::Excluded(before) => before.saturating_add(1),
        Bound::Unbounded => 0,
    };
    let to = match range.end_bound() {
        Bound::Included(last) => last.saturating_add(1),
        Bound::Excluded(to) => *to,
        Bound::Unbounded => u64::MAX,
    };
    (from, to)
}

impl<RT: AsyncRuntime> FileLog<RT> {
    async fn entries(&self, from: u64, to: u64, bytes_max: u64) -> io::Result<Vec<Entry>> {
        if from >= to {
            return Ok(Vec::new());
        }
        let shared = self.shared.clone();
        let reader = move |log: &RaftLog<Types<RT>>| {
            read(log, from, to, bytes_max).map_err(|error| shared.record_failure("read", error))
        };
        if from >= self.shared.cached_from.load(Ordering::Relaxed) {
            return self.shared.read_async(reader).await;
        }
        let shared = self.shared.clone();
        let from_disk = move || {
            let found = shared.read(reader);
            shared.begin_sync_after_readers();
            found
        };
        RT::spawn_blocking(from_disk).await?
    }
}

impl<RT: AsyncRuntime> Shared<RT> {
    fn record_failure(&self, action: &'static str, error: io::Error) -> io::Error {
        let error = refused(&check::name(&self.dir), action, error).into();
        self.failure.set(&error);
        error
    }

    pub(super) fn flush_callback(&self, callback: IOFlushed<Types<RT>>) -> FlushCallback<RT> {
        FlushCallback::new(callback, self.failure.clone(), self.flush_times.clone())
    }

    /// Applies a change of at most `bytes` and waits until it is durable.
    pub(super) async fn change_durably<F>(
        self: &Arc<Self>,
        action: &'static str,
        bytes: u64,
        change: F,
    ) -> io::Result<()>
    where
        F: FnOnce(&mut RaftLog<Types<RT>>) -> io::Result<()> + Send + 'static,
    {
        let (callback, receiver) = Types::<RT>::oneshot();
        let flushed = self.flush_callback(IOFlushed::signal(callback));
        self.submit_change(bytes, move |shared, log| {
            let failed = |error| shared.record_failure(action, error);
            change(log).map_err(failed)?;
            shared.sync_now(log, flushed).map_err(failed)
        })?;
        let flushed = receiver.await.map_err(|_| io::Error::from(io::ErrorKind::BrokenPipe));
        flushed.and_then(|result| result).map_err(|error| self.record_failure(action, error))
    }
}

impl<RT: AsyncRuntime> RaftLogReader<Types<RT>> for FileLog<RT> {
    async fn try_get_log_entries<RB>(&mut self, range: RB) -> io::Result<Vec<Entry>>
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let (from, to) = bounds(&range);
        self.entries(from, to, u64::MAX).await
    }

    /// Streams log entries, reading them in batches so that replay after a restart does not hold
    /// them all in memory. The entries are committed, so they cannot change between batches.
    async fn entries_stream<RB>(
        &mut self,
        range: RB,
    ) -> impl Stream<Item = io::Result<Entry>> + OptionalSend
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let (first, to) = bounds(&range);
        let log = self.clone();
        let pieces = stream::unfold(Some(first), move |from| {
            let log = log.clone();
            async move {
                let from = from?;
                match log.entries(from, to, READ_BYTES_MAX).await {
                    Ok(entries) => {
                        let (begin, last) = (entries.first()?.log_id, entries.last()?.log_id);
                        // Leading entries may have been purged, but later batches must be
                        // contiguous.
                        if from != first && begin.index != from {
                            return Some((vec![Err(gap_error(from, begin))], None));
                        }
                        Some((entries.into_iter().map(Ok).collect(), Some(last.index + 1)))
                    }
                    Err(error) => Some((vec![Err(error)], None)),
                }
            }
        });
        Box::pin(pieces.map(stream::iter).flatten())
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.entries(start, end, READ_BYTES_MAX).await
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        self.shared.read_async(|log| Ok(log.log_state().vote().map(|vote| vote.0))).await
    }
}

impl<RT: AsyncRuntime> RaftLogStorage<Types<RT>> for FileLog<RT> {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types<RT>>> {
        let reader = |log: &RaftLog<Types<RT>>| {
            let state = log.log_state();
            Ok(LogState {
                last_purged_log_id: state.purged().map(|id| id.0),
                last_log_id: state.last().map(|id| id.0),
            })
        };
        self.shared.read_async(reader).await
    }

    async fn get_log_reader(&mut self) -> Self::LogReader {
        self.clone()
    }

    /// Saves the vote, which is durable on return.
    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = StoredVote(*vote, 0);
        self.shared
            .change_durably("save a vote", RECORD_BYTES, move |log| log.save_vote(vote).map(drop))
            .await
    }

    /// Saves the last committed log id, which is persisted with the next change. A crash may leave
    /// an older value, which Raft permits.
    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        let Some(committed) = committed.map(StoredLogId) else { return Ok(()) };
        self.shared.submit_change(RECORD_BYTES, move |shared, log| {
            let state = log.log_state();
            // A snapshot may commit entries that the log does not have. The subsequent purge
            // records that.
            let is_present = state.last().is_some_and(|last| last.0.index >= committed.0.index);
            if is_present
                && Some(&committed) > state.committed()
                && Some(&committed) <= state.last()
            {
                log.commit(committed)
                    .map_err(|error| shared.record_failure("save the commit index", error))?;
            }
            Ok(())
        })
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        self.shared.read_async(|log| Ok(log.log_state().committed().map(|id| id.0))).await
    }

    /// Appends entries to the log. They are readable on return, and durable once `callback` is
    /// notified. Waits while 64 MiB are pending.
    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types<RT>>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        self.shared.wait_for_capacity().await;
        // A single entry needs no allocation.
        let entries: InlineBatch<Entry> = entries.into_iter().collect();
        let bytes: u64 = entries.as_ref().iter().map(|entry| file_bytes(&entry.payload)).sum();
        let around = entries.as_ref().len() as u64 * RECORD_BYTES;
        let callback = self.shared.flush_callback(callback);
        self.shared.submit_change(bytes + around, move |shared, log| {
            let failed = |error| shared.record_failure("append", error);
            let before = log.log_state().last().map_or(0, |last| last.0.index);
            let entries = entries
                .into_iter()
                .map(|entry| (StoredLogId(entry.log_id), StoredPayload(entry.payload)));
            RaftLogWriter::append(log, entries).map_err(failed)?;
            shared.schedule_group_sync(log, callback, bytes).map_err(failed)?;
            let after = log.log_state().last().map_or(0, |last| last.0.index);
            if before / CACHE_CHECK_ENTRIES != after / CACHE_CHECK_ENTRIES {
                shared.update_cached_from(log);
            }
            Ok(())
        })
    }

    /// Removes the entries after `last_log_id`. The truncation is durable on return.
    async fn truncate_after(&mut self, last_log_id: Option<LogId>) -> io::Result<()> {
        let keep = last_log_id.map_or(0, |id| id.index + 1);
        let truncate = move |log: &mut RaftLog<Types<RT>>| {
            if log.log_state().last().is_some_and(|last| last.0.index >= keep) {
                log.truncate(keep)?;
            }
            Ok(())
        };
        self.shared.change_durably("truncate", RECORD_BYTES, truncate).await
    }

    /// Purges the log and starts a sync. The purge becomes durable before any later change, after
    /// which fully purged chunks are removed. A crash before then leaves entries that the snapshot
    /// covers.
    ///
    /// A snapshot may end beyond the log yet have an earlier term, if a leader wrote entries here
    /// that no other node has. `raft-log` would continue after those entries, so they are truncated
    /// first.
    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        let upto = StoredLogId(log_id);
        self.shared.submit_change(RECORD_BYTES, move |shared, log| {
            let failed = |error| shared.record_failure("purge", error);
            let state = log.log_state();
            if state.last().is_some_and(|last| last.0.index <= log_id.index && *last > upto) {
                let keep = state.committed().max(state.purged()).map_or(0, |id| id.0.index + 1);
                log.truncate(keep).map_err(failed)?;
            }
            shared.purge_and_reclaim(log, upto).map_err(failed)
        })
    }
}
