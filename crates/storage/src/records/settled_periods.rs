//! A file with the periods whose records hold no unserved customer. It is a cache without customer
//! data, and is not synced: a missing or corrupt file only makes the next list slower.

use std::ops::Range;

use acd::time::LogTime;
use xxhash_rust::xxh3::xxh3_64;

use super::RecordStore;
use crate::error::StorageError;
use crate::framed::{self, FileFormat, MESSAGE_BYTES_MAX, TEMPORARY_SUFFIX};

/// The name of the file in the data directory.
const FILE: &str = "settled-periods";
/// The most periods that fit into the file. Further ones are omitted.
const PERIODS_MAX: usize = MESSAGE_BYTES_MAX / 16 - 1;

/// The hash of the definition, followed by each period's start and end.
const FORMAT: FileFormat<Vec<u64>> = FileFormat {
    magic: *b"QC-SETL\n",
    readers: &[(1, |bytes| {
        Ok(bytes.as_chunks::<8>().0.iter().copied().map(u64::from_be_bytes).collect())
    })],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

impl RecordStore {
    /// Returns the periods that were saved with the same `definition`, if any.
    pub fn settled_periods(&self, definition: &str) -> Vec<Range<LogTime>> {
        let read = self.disk.open(FILE).ok().and_then(|file| FORMAT.read(&*file, FILE).ok());
        let numbers = read.map(|(numbers, _)| numbers).unwrap_or_default();
        let times = numbers.strip_prefix(&[xxh3_64(definition.as_bytes())]).unwrap_or_default();
        times.as_chunks::<2>().0.iter().map(|&[start, end]| LogTime(start)..LogTime(end)).collect()
    }

    /// Replaces the saved periods. `definition` names everything besides the records on which they
    /// depend. Calls must not overlap.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] if the file cannot be written.
    pub fn save_settled_periods(
        &self,
        definition: &str,
        periods: &[Range<LogTime>],
    ) -> Result<(), StorageError> {
        let times =
            periods.iter().take(PERIODS_MAX).flat_map(|period| [period.start.0, period.end.0]);
        let numbers = [xxh3_64(definition.as_bytes())].into_iter().chain(times);
        let bytes = FORMAT.frame(&numbers.flat_map(u64::to_be_bytes).collect::<Vec<_>>());
        framed::write_unsynced(&*self.disk, &format!("{FILE}{TEMPORARY_SUFFIX}"), FILE, [&*bytes])
    }
}
