//! Index maintenance. Unindexed segments are indexed at startup, in the background, and when a
//! search hits a corrupt file.

use std::sync::PoisonError;

use super::{Pair, RecordIndex, RecordStore, SegmentInfo, build_keys};
use crate::storage::StorageError;

/// Maximum number of records indexed inline, which takes about 0.1 s. Larger backlogs are left to
/// [`RecordStore::tend`].
pub(super) const INLINE_RECORDS_MAX: u64 = 20_000;

impl RecordStore {
    /// Searches the index, repairing it as needed.
    ///
    /// A failed search deletes the corrupt file that it hit. That file's segments are then
    /// reindexed and the search is retried until it succeeds. A power cut can corrupt all unmerged
    /// files: about 30, or more under heavy write load.
    ///
    /// Each corrupt file costs another search and about 50 ms per segment of 10,000 records.
    /// Rebuilding a merged file would take too long, so its segments are left to
    /// [`tend`](Self::tend).
    pub(super) fn search(
        &self,
        search: impl Fn(&dyn RecordIndex) -> Result<Vec<Pair>, StorageError>,
    ) -> Result<Vec<Pair>, StorageError> {
        // Bounded by the file count: rebuilt files are valid unless the disk is failing.
        for _ in 0..self.index.file_count() {
            match search(&*self.index) {
                Err(error @ StorageError::Index { .. }) => {
                    tracing::warn!(%error, "rebuilding part of the record index");
                    self.catch_up()?;
                }
                other => return other,
            }
        }
        search(&*self.index)
    }

    pub(super) fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
    ) -> Result<Vec<Pair>, StorageError> {
        self.search(|index| index.scan(after, to, limit))
    }

    /// Indexes unindexed segments, unless there are many and the index has background maintenance.
    pub(super) fn catch_up(&self) -> Result<(), StorageError> {
        let lacking = self.index.lacking();
        if self.index.is_tended() {
            let is_lacking = |segment: &SegmentInfo| lacking.binary_search(&segment.from).is_ok();
            let segments = self.segments.list().into_iter().filter(is_lacking);
            let records: u64 = segments.filter_map(|segment| segment.records).sum();
            if records > INLINE_RECORDS_MAX {
                tracing::info!(
                    records,
                    "indexing records; searches omit them until indexing completes"
                );
                self.work.notify_one();
                return Ok(());
            }
        }
        lacking.into_iter().try_for_each(|segment| self.index_segment(segment))
    }

    /// Performs a few milliseconds of index maintenance. Returns whether more work remains.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or `StorageError::Index`. The caller should retry later.
    pub fn tend(&self) -> Result<bool, StorageError> {
        let _upkeep = self.upkeep.lock().unwrap_or_else(PoisonError::into_inner);
        // Merge first, to keep the number of files small.
        if self.index.tend()? {
            return Ok(true);
        }
        let lacking = self.index.lacking();
        let mut failed = None;
        for segment in &lacking {
            match self.index_segment(*segment) {
                Ok(()) if lacking.len() == 1 => tracing::info!("record indexing complete"),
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

    /// Returns whether [`tend`](Self::tend) is too urgent to wait for a quiet period.
    pub fn must_tend(&self) -> bool {
        self.index.must_tend()
    }

    /// Waits until there may be work for [`tend`](Self::tend).
    pub async fn work(&self) {
        self.work.notified().await;
    }

    /// Returns whether this store needs [`tend`](Self::tend) to be called.
    pub fn is_tended(&self) -> bool {
        self.index.is_tended()
    }

    fn index_segment(&self, from: u64) -> Result<(), StorageError> {
        match self.segments.all(from) {
            Ok((segment, placed)) => {
                let records = placed.iter().map(|placed| (&placed.record, placed.offset));
                self.index.add(&segment, build_keys(records))?;
                self.unread().remove(&from);
            }
            Err(error @ StorageError::Io { .. }) => return Err(error),
            Err(error) => {
                tracing::error!(%error, "failed to index record segment");
                self.index.remove(from);
                self.unread().insert(from);
            }
        }
        Ok(())
    }
}
