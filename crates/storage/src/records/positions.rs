//! Direct access to single records, for derived data that refers to a record instead of copying its
//! text.

use std::collections::BTreeMap;
use std::sync::PoisonError;

use super::{LoggedRecord, RecordPosition, RecordStore};
use crate::error::StorageError;

impl RecordStore {
    /// Returns the positions of the records with the given log indexes and ordinals. Records that
    /// are in no segment are omitted. A position is valid until its segment is rewritten.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentMissing`], [`StorageError::SegmentDamaged`] or
    /// [`StorageError::Io`].
    pub fn locate(
        &self,
        records: impl IntoIterator<Item = (u64, u32)>,
    ) -> Result<BTreeMap<(u64, u32), RecordPosition>, StorageError> {
        let mut by_segment: BTreeMap<u64, Vec<(u64, u32)>> = BTreeMap::new();
        for (index, ordinal) in records {
            for segment in self.segments.covering(&(index..=index))? {
                by_segment.entry(segment).or_default().push((index, ordinal));
            }
        }
        let mut positions = BTreeMap::new();
        for (segment, wanted) in by_segment {
            let (_, placed) = self.read_segment(segment)?;
            for key in wanted {
                let found =
                    placed.binary_search_by_key(&key, |it| (it.record.index, it.record.ordinal));
                if let Ok(at) = found {
                    positions.insert(key, RecordPosition { segment, offset: placed[at].offset });
                }
            }
        }
        Ok(positions)
    }

    /// Reads the record at a position, or returns `None` if no valid record is there. After a
    /// rewrite of the segment, this may be another record, so check its log index and ordinal.
    pub fn record_at(&self, position: RecordPosition) -> Option<LoggedRecord> {
        let _unchanged = self.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
        // An outdated position is indistinguishable from corruption, which a scan will report.
        self.segments.read_record(position.segment, position.offset).ok().flatten()
    }
}
