//! Index-only queries for queue visits, which read 15 bytes per contact and queue instead of a
//! record of about 500.

use std::ops::{ControlFlow, Range};
use std::sync::PoisonError;

use acd::ids::QueueId;
use acd::report::QueueVisit;
use acd::time::LogTime;

use super::index::{
    LOG_POSITION_BYTES, VISITS, encode_log_position, first_position_at, visit_key_prefix,
};
use super::{IndexPair, LoggedRecord, RecordStore};
use crate::error::StorageError;
use crate::yielding::yield_cpu;

/// Number of index keys for contacts' visits to a queue that are read per batch, about 1 MB.
const VISITS_PER_BATCH: usize = 10_000;

/// The result of reading contacts' visits to a queue from the index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueVisits {
    /// The log position of the last visit.
    last: Option<[u8; LOG_POSITION_BYTES]>,
}

impl QueueVisits {
    /// Returns whether the record `logged` comes later in the log than all of these queue visits.
    pub fn end_before(&self, logged: &LoggedRecord) -> bool {
        self.last.is_none_or(|last| encode_log_position(logged) > last)
    }
}

impl RecordStore {
    /// Calls [`scan`](Self::scan) while blocking segment rewrites, since it may reindex segments.
    fn scan_visits(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        since: LogTime,
    ) -> Result<Vec<IndexPair>, StorageError> {
        let _unchanged = self.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
        self.scan(after, to, limit, since)
    }

    /// Returns the queues that any indexed contact has visited, sorted by id. Includes those of all
    /// contacts recorded at or after `since`.
    ///
    /// # Errors
    ///
    /// See [`find`](Self::find).
    pub fn visited_queues(&self, since: LogTime) -> Result<Vec<QueueId>, StorageError> {
        // These bounds enclose all visit keys, as names contain neither 0 nor 255.
        let mut after = vec![VISITS];
        let end = [VISITS, u8::MAX];
        let mut queues = Vec::new();
        while let Some((key, _)) = self.scan_visits(&after, &end, 1, since)?.pop() {
            let name = &key[1..key.len().saturating_sub(LOG_POSITION_BYTES + 1)];
            let name = std::str::from_utf8(name).ok();
            queues.extend(name.and_then(|name| QueueId::new(name).ok()));
            after = key;
            let place = after.len() - LOG_POSITION_BYTES;
            after[place..].fill(u8::MAX);
        }
        Ok(queues)
    }

    /// Calls `visitor` for each visit of a contact to `queue` in a period, in log order, until it
    /// returns `Break`.
    ///
    /// # Errors
    ///
    /// See [`find`](Self::find).
    pub fn for_each_visit(
        &self,
        queue: &QueueId,
        time: Range<LogTime>,
        mut visitor: impl FnMut(QueueVisit) -> ControlFlow<()>,
    ) -> Result<QueueVisits, StorageError> {
        let prefix = visit_key_prefix(queue);
        let key = |time| [&prefix[..], &first_position_at(time)[..8]].concat();
        let (mut after, to) = (key(time.start), key(time.end));
        let mut visits = QueueVisits::default();
        loop {
            yield_cpu();
            let found = self.scan_visits(&after, &to, VISITS_PER_BATCH, time.start)?;
            for (key, place) in &found {
                let Some(at) = key.last_chunk::<LOG_POSITION_BYTES>() else { continue };
                let stamp = at.first_chunk().map_or(0, |stamp| u64::from_be_bytes(*stamp));
                visits.last = Some(*at);
                if visitor(QueueVisit::stored(LogTime(stamp), place.offset)).is_break() {
                    return Ok(visits);
                }
            }
            let is_last = found.len() < VISITS_PER_BATCH;
            match found.into_iter().next_back() {
                Some((last, _)) if !is_last => after = last,
                _ => return Ok(visits),
            }
        }
    }
}
