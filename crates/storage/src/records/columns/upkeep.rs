//! Builds missing column files, and registers the loose amendments of each segment after a start.

use std::sync::PoisonError;

use parquet::errors::ParquetError;

use super::file::{ColumnFile, NumberColumn, RowGroup, TextColumn, encode};
use super::rows::rows_of;
use super::{COLUMN_DIR, Columns};
use crate::error::StorageError;
use crate::records::segments::PlacedRecord;
use crate::records::{RecordStore, SegmentIdentity, SegmentSummary};

/// Number of segments that one maintenance step registers from their files, in about 10 ms.
const FILES_PER_STEP: usize = 32;
/// Free disk space, in bytes, below which no column file is written. The log and the records need
/// it more.
const FREE_BYTES_MIN: u64 = 256 << 20;

impl Columns {
    /// Registers a segment's loose amendments from its file. Returns `false` if it has no usable
    /// file.
    pub(super) fn register_file(&self, segment: &SegmentIdentity) -> bool {
        let read = |file: &ColumnFile| -> Result<_, ParquetError> {
            let group = RowGroup::LooseAmendments;
            let mut content = file.texts(group, TextColumn::Text)?;
            content.extend(file.texts(group, TextColumn::Dispositions)?);
            let has_content = content.iter().any(|value| !value.is_empty());
            Ok((file.numbers(group, NumberColumn::ContactHash)?, has_content))
        };
        let Some((ids, has_content)) = self.read(segment, read) else { return false };
        self.register(segment.from, ids.into_iter(), has_content);
        true
    }
}

impl RecordStore {
    /// Performs a step of column maintenance, newest segment first, and returns whether more work
    /// may remain. `may_write` must be `false` while a rollback to release 0.1.5 is possible.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or [`StorageError::SegmentDamaged`]. The caller should retry
    /// later.
    pub fn maintain_columns(&self, may_write: bool) -> Result<bool, StorageError> {
        // Retention and erasure cannot rewrite a corrupt segment, so its file would outlive them.
        let mut damaged = self.damaged().clone();
        damaged.retain(|first| self.columns.files().contains_key(first));
        damaged.into_iter().try_for_each(|first| self.columns.remove(first))?;

        let may_write = may_write
            && self.disk.space().map_err(StorageError::io("read", COLUMN_DIR))?.free
                >= FREE_BYTES_MIN;
        let (mut registered, mut failed) = (0, None);
        for SegmentSummary { identity, .. } in self.searchable_segments().into_iter().rev() {
            if !self.columns.is_registered(identity.from) && self.columns.register_file(&identity) {
                registered += 1;
                if registered == FILES_PER_STEP {
                    return Ok(true);
                }
            }
            let needs_file = may_write && self.columns.file_of(&identity).is_none();
            if !needs_file && self.columns.is_registered(identity.from) {
                continue;
            }
            match self.read_and_register(identity.from) {
                Ok(_) if !needs_file => return Ok(true),
                Ok((read, placed)) if read == identity => {
                    return self.write_columns(identity, &placed).map(|()| true);
                }
                // The segment was rewritten, which schedules another step.
                Ok(_) => {}
                // One failing segment must not delay the others.
                Err(error) => failed = failed.or(Some(error)),
            }
        }
        failed.map_or(Ok(false), Err)
    }

    /// Waits until there may be work for [`maintain_columns`](Self::maintain_columns).
    pub async fn wait_for_column_work(&self) {
        self.columns.maintenance_due.notified().await;
    }

    /// Returns the number of segments that searches must read record by record.
    pub fn segments_without_columns(&self) -> usize {
        let segments = self.searchable_segments();
        segments.iter().filter(|segment| self.columns.file_of(&segment.identity).is_none()).count()
    }

    /// Returns the segments that have records and are not known to be corrupt, oldest first.
    pub(super) fn searchable_segments(&self) -> Vec<SegmentSummary> {
        let mut segments = self.segment_summaries();
        let damaged = self.damaged();
        segments.retain(|it| it.records > 0 && !damaged.contains(&it.identity.from));
        segments
    }

    /// Reads all records of a segment, and registers its loose amendments if necessary.
    pub(super) fn read_and_register(
        &self,
        first: u64,
    ) -> Result<(SegmentIdentity, Vec<PlacedRecord>), StorageError> {
        let (identity, placed) = self.read_segment(first)?;
        if !self.columns.is_registered(first) {
            let records: Vec<_> = placed.iter().map(|placed| &placed.record).collect();
            self.columns.register_records(first, &records);
        }
        Ok((identity, placed))
    }

    fn write_columns(
        &self,
        segment: SegmentIdentity,
        records: &[PlacedRecord],
    ) -> Result<(), StorageError> {
        let encoded = encode(rows_of(records)).map_err(std::io::Error::other);
        let bytes = encoded.map_err(StorageError::io("write", COLUMN_DIR))?;
        // The records may have been erased meanwhile. The lock excludes further rewrites.
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        match self.segments.is_current(&segment) {
            true => self.columns.write(segment, &bytes),
            false => Ok(()),
        }
    }
}
