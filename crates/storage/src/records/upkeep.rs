//! Index maintenance. Unindexed segments are indexed at startup, in the background, and when a
//! search hits a corrupt file. The newest come first, so that recent periods are served early.

use std::sync::PoisonError;

use acd::time::LogTime;

use super::index::SegmentFilter;
use super::{IndexPair, RecordIndex, RecordStore, SegmentInfo, build_keys};
use crate::error::StorageError;

/// Maximum number of unindexed records that are indexed on the spot, at startup or during a search,
/// which takes about 0.1 s. Larger backlogs are left to `RecordStore::maintain_index`.
pub(super) const INLINE_RECORDS_MAX: u64 = 20_000;

impl RecordStore {
    /// Searches the index for records written at or after `since`, repairing it as needed.
    ///
    /// A failed search deletes the corrupt file that it hit. That file's segments are then
    /// reindexed and the search is retried until it succeeds. A power cut can corrupt all unmerged
    /// files: about 30, or more under heavy write load.
    ///
    /// Each corrupt file costs another search and about 50 ms per segment of 10,000 records.
    /// Rebuilding a merged file would take too long, so its segments are left to `maintain_index`.
    pub(super) fn search(
        &self,
        since: LogTime,
        search: impl Fn(&dyn RecordIndex, SegmentFilter<'_>) -> Result<Vec<IndexPair>, StorageError>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        let is_needed = |segment: u64| self.segments.newest_record_time(segment) >= Some(since);
        // Bounded by the file count: rebuilt files are valid unless the disk is failing.
        for _ in 0..self.index.file_count() {
            match search(&*self.index, &is_needed) {
                Err(error @ StorageError::IndexDamaged { .. }) => {
                    tracing::warn!(%error, "rebuilding part of the record index");
                    self.catch_up()?;
                }
                other => return other,
            }
        }
        search(&*self.index, &is_needed)
    }

    pub(super) fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        since: LogTime,
    ) -> Result<Vec<IndexPair>, StorageError> {
        self.search(since, |index, is_needed| index.scan(after, to, limit, is_needed))
    }

    /// Returns the number of segments that are waiting to be indexed or reindexed.
    pub fn unindexed_count(&self) -> usize {
        self.index.unindexed().len()
    }

    /// Returns the time from which all records are indexed.
    pub(super) fn indexed_since(&self) -> LogTime {
        let unindexed = self.index.unindexed().into_iter();
        let newest =
            unindexed.filter_map(|segment| self.segments.newest_record_time(segment)).max();
        newest.map_or(LogTime(0), |newest| LogTime(newest.0.saturating_add(1)))
    }

    /// Indexes unindexed segments, unless there are many and the index has background maintenance.
    pub(super) fn catch_up(&self) -> Result<(), StorageError> {
        let unindexed = self.index.unindexed();
        if self.index.needs_compaction() {
            let is_lacking = |segment: &SegmentInfo| unindexed.binary_search(&segment.from).is_ok();
            let segments = self.segments.list().into_iter().filter(is_lacking);
            let records: u64 = segments.filter_map(|segment| segment.records).sum();
            if records > INLINE_RECORDS_MAX {
                tracing::info!(
                    records,
                    "indexing records, newest first; searches of unindexed periods are rejected"
                );
                self.maintenance_due.notify_one();
                return Ok(());
            }
        }
        unindexed.into_iter().try_for_each(|segment| self.index_segment(segment))
    }

    /// Performs a few milliseconds of index maintenance. Returns whether more work remains.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or `StorageError::IndexDamaged`. The caller should retry later.
    pub fn maintain_index(&self) -> Result<bool, StorageError> {
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        // Merge first, to keep the number of files small.
        if self.index.compact_step()? {
            return Ok(true);
        }
        let unindexed = self.index.unindexed();
        let mut failed = None;
        for segment in unindexed.iter().rev() {
            match self.index_segment(*segment) {
                Ok(()) if unindexed.len() == 1 => tracing::info!("record indexing complete"),
                Ok(()) => {}
                // One failing segment must not delay the others.
                Err(error) => {
                    failed = failed.or(Some(error));
                    continue;
                }
            }
            return Ok(true);
        }
        failed.map_or(Ok(false), Err)
    }

    /// Returns whether index maintenance is too urgent to wait for a quiet period.
    pub fn is_maintenance_urgent(&self) -> bool {
        self.index.is_compaction_urgent()
    }

    /// Waits until there may be work for `maintain_index`.
    pub async fn wait_for_work(&self) {
        self.maintenance_due.notified().await;
    }

    /// Returns whether this store needs `maintain_index` to be called.
    pub fn needs_maintenance(&self) -> bool {
        self.index.needs_compaction()
    }

    fn index_segment(&self, from: u64) -> Result<(), StorageError> {
        match self.segments.read_all(from) {
            Ok((segment, placed)) => {
                let records = placed.iter().map(|placed| (&placed.record, placed.offset));
                self.index.add(&segment, build_keys(records))?;
                let was_damaged = self.damaged().contains(&from);
                if was_damaged {
                    self.keep_files(placed.iter().map(|placed| &placed.record));
                    self.damaged().remove(&from);
                }
            }
            Err(error @ StorageError::Io { .. }) => return Err(error),
            Err(error) => {
                tracing::error!(%error, "failed to index record segment");
                // Flag the damage first, so that no search misses both the keys and the flag.
                self.damaged().insert(from);
                self.index.remove(from);
            }
        }
        Ok(())
    }
}
