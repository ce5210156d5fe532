//! Keeps an incomplete backup from expiring the last copies of the records that it lacks.

use std::collections::BTreeMap;

use object_store::path::Path as Key;
use proto::record_gaps::RecordGaps;

use super::Archive;
use crate::failure::Failure;

impl Archive {
    /// Stores a marker for the backup of `taken_ms`, if that backup has gaps.
    pub fn mark_incomplete(
        &self,
        cluster: &str,
        taken_ms: u64,
        gaps: &RecordGaps,
    ) -> Result<(), Failure> {
        if gaps.is_empty() {
            return Ok(());
        }
        // Entry 0 has no records, and only some nodes count it as missing.
        let entries = gaps.entry_count() - u64::from(gaps.ranges[0].contains(&0));
        let key = self.incomplete_marker(cluster, taken_ms, entries);
        self.bucket.put(&key, Vec::new())?.into_result()
    }

    pub(super) fn incomplete_marker(&self, cluster: &str, taken_ms: u64, entries: u64) -> Key {
        self.key(&format!("{cluster}.{taken_ms}.{entries}.incomplete"))
    }

    /// Returns the number of log entries that each incomplete backup lacks, by the backup's time.
    pub(super) fn missing_entries(&self, cluster: &str) -> Result<BTreeMap<u64, u64>, Failure> {
        let markers = self.bucket.list(&self.prefix)?.into_iter().filter_map(|object| {
            let name = object.location.filename()?.strip_prefix(cluster)?.strip_prefix('.')?;
            let (taken_ms, entries) = name.strip_suffix(".incomplete")?.split_once('.')?;
            Some((taken_ms.parse::<u64>().ok()?, entries.parse::<u64>().ok()?))
        });
        Ok(markers.collect())
    }
}
