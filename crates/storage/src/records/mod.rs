//! Long-term storage for closed contacts, messages and audit entries, which outlive the state.
//!
//! ```text
//! apply → records of a log range → synced segment → only then may the log be purged
//!                                     │
//!                                     ├→ index: by time, contact, queue, agent, principal
//!                                     └→ column file: for searches by text and disposition
//! ```
//!
//! The index is derived from the segments. All replicas write the same records, but each chooses
//! its own segment ranges. A node that installed a snapshot continues after it and backfills the
//! earlier ranges from peers, in any order, persisting each as it arrives. Expired records are
//! removed from their segment, but the segment itself remains to show that nothing is missing.
//!
//! A segment is indexed as soon as it is written. Many segments may be unindexed at startup, for
//! example after a restore, and are then indexed in the background, newest first
//! ([`RecordStore::maintain_index`]). Until then, searches that need them are
//! [rejected](StorageError::Unindexed), so that a partial result never looks complete. If only new
//! kinds of keys are missing, contact lists fall back to [older keys](RecordStore::usable_key).
//!
//! All methods block and must run on a blocking thread.

mod columns;
mod compression;
mod contact_files;
mod customer_erasure;
mod expiry;
mod fingerprints;
mod gaps;
mod index;
mod keys;
mod marks;
mod orphans;
mod positions;
mod search;
mod segments;
mod settled_periods;
mod sorted;
#[cfg(test)]
mod tests;
mod upkeep;
mod visits;

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{ControlFlow, Range, RangeInclusive};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};

use acd::time::LogTime;
use tokio::sync::Notify;

use self::columns::Columns;
pub use self::columns::{
    COLUMN_DIR, CUSTOMER_ATTRIBUTES, ColumnFilter, RecordView, SearchRange, SearchTarget, Tag,
    is_number, searchable_text,
};
use self::contact_files::ContactFiles;
pub use self::customer_erasure::ErasedCustomers;
use self::customer_erasure::RecordErasure;
pub use self::expiry::Expiry;
pub use self::fingerprints::Fingerprints;
pub use self::index::{
    IndexPair, MemoryIndex, RecordIndex, RecordPosition, SearchKey, is_continuity_evidence,
};
pub use self::keys::SegmentKeys;
pub use self::marks::{ContactFlag, FlagScope};
pub use self::orphans::UnrecordedContacts;
pub use self::search::{RecordPage, RecordQuery, cursor_at, cursor_of, cursor_time};
pub use self::segments::{
    LoggedRecord, Period, RECORD_DIR, SegmentIdentity, SegmentInfo, SegmentSummary, segment_file,
    segment_fingerprint,
};
use self::segments::{PlacedRecord, Segments};
pub(crate) use self::sorted::wait_for_lock;
pub use self::sorted::{SORTED_INDEX_DIR, SortedIndex};
pub use self::visits::QueueVisits;
use crate::disk::Disk;
use crate::error::StorageError;
use crate::totals::TotalsStore;
use crate::yielding::{without_yielding, yield_cpu};

/// The subdirectory that held the record index in releases that support at most feature level 2.
pub const OLD_INDEX_DIR: &str = "record-index";
/// Maximum number of records in one page of search results.
pub const PAGE_MAX: usize = 1_000;

/// A log range and all of its records.
pub type RangeRecords = (RangeInclusive<u64>, Vec<LoggedRecord>);

/// How far a [scan of the segments](RecordStore::visit) got, and whether it missed any records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VisitProgress {
    /// The log position of the last record read.
    pub last: Option<(u64, u32)>,
    /// Whether the scan is known to have missed no records.
    pub is_complete: bool,
}

/// The result of checking a data directory's records.
#[derive(Debug)]
pub struct RecordCheck {
    /// The segments, oldest first.
    pub segments: Vec<SegmentInfo>,
    /// The log ranges before the last segment that no segment covers.
    pub missing: Vec<RangeInclusive<u64>>,
    /// The errors for corrupt segments.
    pub damage: Vec<StorageError>,
}

pub struct RecordStore {
    disk: Arc<dyn Disk>,
    segments: Segments,
    index: Box<dyn RecordIndex>,
    columns: Columns,
    totals: TotalsStore,
    files: Mutex<ContactFiles>,
    /// Notified when the index needs maintenance.
    maintenance_due: Notify,
    /// Notified when records may have gone missing and need to be backfilled from a peer.
    gap_opened: Notify,
    /// Held while a whole segment is read and indexed.
    maintenance_lock: Mutex<()>,
    /// First log indexes of the segments known to be corrupt.
    damaged: Mutex<BTreeSet<u64>>,
    /// First log index of the backfilled segment that is not yet searchable.
    backfilling: Mutex<Option<u64>>,
    /// The progress of erasing customers.
    erasure: Mutex<RecordErasure>,
    /// Segments that keep expired history chunks because the chunks' contacts are still retained.
    /// Maps each segment's first log index to the expiry that was in force when it was checked.
    spared: Mutex<BTreeMap<u64, Expiry>>,
    /// Read-locked from an index lookup until the record has been read, so that its segment is not
    /// rewritten in between.
    rewrite_lock: RwLock<()>,
    /// Records past this expiry are excluded from results, even before they are deleted.
    expiry: Mutex<Expiry>,
}

impl RecordStore {
    /// Opens the record store of a data directory, cleans up after a crash, and indexes unindexed
    /// segments unless there are many.
    ///
    /// A corrupt segment does not prevent startup. It is logged, listed by
    /// [`segments`](Self::segments), and fails when read.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentDamaged`] if two segments overlap, or [`StorageError::Io`].
    pub fn open(disk: Arc<dyn Disk>, index: Box<dyn RecordIndex>) -> Result<Self, StorageError> {
        let segments = Segments::open(disk.clone())?;
        let damaged = segments.list().into_iter().filter(|segment| segment.records.is_none());
        let unread = damaged.map(|segment| segment.from).collect();
        let store = Self {
            columns: Columns::open(disk.clone(), &segments.identities())?,
            totals: TotalsStore::default(),
            files: Mutex::new(ContactFiles::new(segments.covered_to().is_none())),
            segments,
            erasure: Mutex::new(RecordErasure::open(&*disk, RECORD_DIR)),
            disk,
            index,
            maintenance_due: Notify::new(),
            gap_opened: Notify::new(),
            maintenance_lock: Mutex::default(),
            damaged: Mutex::new(unread),
            backfilling: Mutex::default(),
            spared: Mutex::default(),
            rewrite_lock: RwLock::default(),
            expiry: Mutex::default(),
        };
        store.index.set_segments(&store.segments.identities())?;
        store.restart_erasure_for_unknown_segments()?;
        match store.catch_up() {
            // An unreadable segment must not prevent startup.
            Err(error) if store.needs_maintenance() => {
                tracing::error!(%error, "failed to index records; will retry");
                store.maintenance_due.notify_one();
            }
            caught_up => caught_up?,
        }
        Ok(store)
    }

    /// Sets the store of daily totals, which is disabled by default. It is notified of each changed
    /// segment.
    pub fn with_totals(self, totals: TotalsStore) -> Self {
        Self { totals, ..self }
    }

    pub fn totals(&self) -> &TotalsStore {
        &self.totals
    }

    /// Verifies all records of a data directory without modifying anything.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentDamaged`] if two segments overlap, or [`StorageError::Io`].
    pub fn inspect(disk: Arc<dyn Disk>) -> Result<RecordCheck, StorageError> {
        let found = Segments::open_read_only(disk)?;
        let segments = found.list();
        let checked = |segment: &SegmentInfo| found.read_all(segment.from).err();
        let damage = segments.iter().filter_map(checked).collect();
        Ok(RecordCheck { missing: ranges(&found), damage, segments })
    }

    /// Returns the segments that end at or before `to`, oldest first, with their paths relative to
    /// the data directory.
    pub fn segment_files(&self, to: u64) -> Vec<(SegmentInfo, String)> {
        let covering = self.segments.list().into_iter().filter(|segment| segment.to <= to);
        covering
            .filter_map(|segment| {
                let file = self.segments.file(segment.from)?;
                Some((segment, file))
            })
            .collect()
    }

    /// Injects a bug for mutation tests: segments are reported as written but are not.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn inject_lost_writes(&mut self) {
        self.segments.inject_lost_writes();
    }

    /// Records that the state was restored from a snapshot ending at entry `last` and log time
    /// `at`. The log will not reproduce the records up to there, so any that are not in a segment
    /// count as missing.
    pub fn on_restored(&self, last: u64, at: LogTime) {
        self.segments.on_restored(last, at);
        self.gap_opened.notify_one();
    }

    /// Durably writes the records of a log range, which may be none. The log may then be purged up
    /// to the end of the range.
    ///
    /// The range must not overlap another segment. Everything is held in memory, so about 10,000
    /// records is a good size.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentOutOfOrder`] if the range overlaps another or the records are
    /// out of range or out of order, or [`StorageError::Io`].
    pub fn write_segment(
        &self,
        range: RangeInclusive<u64>,
        records: Vec<LoggedRecord>,
    ) -> Result<(), StorageError> {
        // Prevent deletions from the segment until it is indexed.
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        *self.backfilling() = Some(*range.start());
        let written = self.write(range, &references(&records));
        *self.backfilling() = None;
        written
    }

    /// Like [`write_segment`](Self::write_segment), for records produced by the log. Skips entries
    /// up to the end of the last segment, which the log replays after a restart.
    ///
    /// # Errors
    ///
    /// See [`write_segment`](Self::write_segment).
    pub fn write_next<R: Borrow<LoggedRecord>>(
        &self,
        range: RangeInclusive<u64>,
        records: impl AsRef<[R]>,
    ) -> Result<(), StorageError> {
        let records = references(records.as_ref());
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        let makes_no_records = records.first().is_none_or(|record| record.index > 0);
        if self.covered_to().is_none() && *range.start() == 0 && makes_no_records {
            self.write_initial_segment()?;
        }
        let next = self.covered_to().map_or(0, |covered| covered.saturating_add(1));
        let fresh = next.max(*range.start())..=*range.end();
        if fresh.is_empty() {
            return Ok(());
        }
        let already_written = records.partition_point(|record| record.index < *fresh.start());
        self.write(fresh, &records[already_written..])
    }

    fn write(
        &self,
        range: RangeInclusive<u64>,
        records: &[&LoggedRecord],
    ) -> Result<(), StorageError> {
        if self.segments.covered_to() >= Some(*range.start()) {
            self.erasure().reset(&*self.disk)?;
        }
        if self.covered_to().is_none() && self.is_missing(0) && *range.start() > 0 {
            self.write_initial_segment()?;
        }
        self.write_and_index(range, records)
    }

    /// Writes an empty segment for log entry 0, Raft's initial membership. Releases up to 0.1.5
    /// ignore a gap before the first segment, and may open this directory after a downgrade.
    fn write_initial_segment(&self) -> Result<(), StorageError> {
        self.write_and_index(0..=0, &[])
    }

    fn write_and_index(
        &self,
        range: RangeInclusive<u64>,
        records: &[&LoggedRecord],
    ) -> Result<(), StorageError> {
        // The files go first, so that they are listed whenever `covered_to` includes them.
        self.keep_files(records.iter().copied());
        let (segment, keys) = self.segments.append(range, records)?;
        self.add_to_index(&segment, keys);
        self.columns.on_segment_written(segment.from, records);
        self.totals.request_refresh();
        self.maintenance_due.notify_one();
        Ok(())
    }

    /// Returns the log index up to which records are durable, or `None` if there are no segments
    /// yet.
    pub fn covered_to(&self) -> Option<u64> {
        self.segments.covered_to()
    }

    /// Returns the segments, oldest first.
    pub fn segments(&self) -> Vec<SegmentInfo> {
        self.segments.list()
    }

    /// Returns the segments with readable headers, oldest first.
    pub fn segment_summaries(&self) -> Vec<SegmentSummary> {
        self.segments.summaries()
    }

    /// Reads and verifies all records of the segment at log index `first`, including expired ones
    /// that have not been deleted yet.
    ///
    /// # Errors
    ///
    /// See [`records`](Self::records).
    pub fn segment_records(
        &self,
        first: u64,
    ) -> Result<(SegmentIdentity, Vec<LoggedRecord>), StorageError> {
        let (identity, placed) = self.read_segment(first)?;
        Ok((identity, placed.into_iter().map(|placed| placed.record).collect()))
    }

    /// Reads and verifies the records of a log range, in order, for sending to a peer.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentMissing`] if the range is not covered,
    /// [`StorageError::SegmentDamaged`] or [`StorageError::Io`].
    pub fn records(&self, range: RangeInclusive<u64>) -> Result<Vec<LoggedRecord>, StorageError> {
        let mut records = Vec::new();
        for segment in self.segments.covering(&range)? {
            let (_, placed) = self.read_segment(segment)?;
            let placed = placed.into_iter().map(|placed| placed.record);
            records.extend(placed.filter(|record| range.contains(&record.index)));
        }
        Ok(records)
    }

    /// Returns the records of the newest readable segment within `range`, with the subrange that
    /// they cover, for sending to a peer. Returns `None` if no segment overlaps the range.
    ///
    /// # Errors
    ///
    /// Returns the newest segment's error if none is readable.
    pub fn latest_records(
        &self,
        range: RangeInclusive<u64>,
    ) -> Result<Option<RangeRecords>, StorageError> {
        let mut failed = None;
        for segment in self.segments.list().iter().rev() {
            let part = segment.from.max(*range.start())..=segment.to.min(*range.end());
            if part.is_empty() {
                continue;
            }
            match self.records(part.clone()) {
                Ok(records) => return Ok(Some((part, records))),
                // A corrupt file must not keep the peer from getting older ones.
                Err(error) => failed = failed.or(Some(error)),
            }
        }
        failed.map_or(Ok(None), Err)
    }

    /// Calls `visitor` for each record of a period, in log order, until it returns `Break`.
    /// Bypasses the index and skips corrupt files.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn visit(
        &self,
        time: Range<LogTime>,
        mut visitor: impl FnMut(&LoggedRecord) -> ControlFlow<()>,
    ) -> Result<VisitProgress, StorageError> {
        let missing = self.segments.missing();
        let is_complete = !missing.iter().any(|missing| missing.time.overlaps_range(&time));
        let mut visited = VisitProgress { last: None, is_complete };
        let expiry = self.expiry();
        for segment in self.segments.segments_since(time.start) {
            let placed = match self.read_segment(segment) {
                Ok((_, placed)) => placed,
                Err(error @ StorageError::Io { .. }) if self.segments.has(segment) => {
                    return Err(error);
                }
                // The segment is corrupt or has just expired.
                Err(error) => {
                    tracing::warn!(%error, "skipping unreadable records");
                    visited.is_complete = false;
                    continue;
                }
            };
            for PlacedRecord { record, .. } in &placed {
                let is_seen = record.timestamp >= time.start && !expiry.is_expired(record);
                if record.timestamp >= time.end || is_seen && visitor(record).is_break() {
                    return Ok(visited);
                }
                visited.last = Some((record.index, record.ordinal));
            }
        }
        Ok(visited)
    }

    /// Verifies the checksums of the segment that starts at log entry `from`.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`], or [`StorageError::SegmentDamaged`], after which the segment is
    /// [unavailable](Self::unavailable).
    pub fn verify_segment(&self, from: u64) -> Result<(), StorageError> {
        let _unchanged = self.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
        self.segments.verify(from).inspect_err(|error| self.record_corruption(from, error))
    }

    /// Reads all records of a segment, preventing a concurrent rewrite.
    fn read_segment(
        &self,
        segment: u64,
    ) -> Result<(SegmentIdentity, Vec<PlacedRecord>), StorageError> {
        let _unchanged = self.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
        self.segments.read_all(segment).inspect_err(|error| self.record_corruption(segment, error))
    }

    /// Records a corrupt segment, so that results are flagged as incomplete and operators are
    /// alerted.
    fn record_corruption(&self, segment: u64, error: &StorageError) {
        if let StorageError::SegmentDamaged { .. } = error
            && self.damaged().insert(segment)
        {
            tracing::error!(%error, "records for this period are incomplete on this node");
        }
    }

    fn expiry(&self) -> Expiry {
        *self.expiry.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Rewrites a segment with only the `retained` records. The caller must hold the maintenance
    /// lock.
    fn replace_segment(
        &self,
        segment: u64,
        retained: &[LoggedRecord],
        expiry: Expiry,
    ) -> Result<(), StorageError> {
        let retained = references(retained);
        let Some(mut written) = self.segments.rewrite(segment, &retained, expiry)? else {
            return Ok(());
        };
        // The column file goes first: after a crash, nothing would show that it is left to erase.
        self.columns.remove(segment)?;
        let keys = std::mem::take(&mut written.keys);
        let _unread = self.rewrite_lock.write().unwrap_or_else(PoisonError::into_inner);
        without_yielding(|| {
            let identity = self.segments.publish(written)?;
            self.columns.on_segment_written(segment, &retained);
            self.totals.request_refresh();
            // The segment's index file must be merged or rebuilt.
            self.maintenance_due.notify_one();
            // Reindex even if the rename is not durable: the old offsets are wrong for the new
            // file.
            let indexed = self.index.add(&identity, keys);
            self.segments.sync_dir_entries().and(indexed)
        })
    }

    fn add_to_index(&self, segment: &SegmentIdentity, keys: SegmentKeys) {
        if let Err(error) = self.index.add(segment, keys) {
            // Do not fail: the records are durable and must not be written again.
            tracing::error!(%error, "failed to index records; will retry");
        }
    }

    fn backfilling(&self) -> MutexGuard<'_, Option<u64>> {
        // Poisoning is harmless: each change is a single assignment.
        self.backfilling.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn damaged(&self) -> MutexGuard<'_, BTreeSet<u64>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.damaged.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn ranges(segments: &Segments) -> Vec<RangeInclusive<u64>> {
    segments.missing().into_iter().map(|missing| missing.range).collect()
}

fn references<R: Borrow<LoggedRecord>>(records: &[R]) -> Vec<&LoggedRecord> {
    records.iter().map(<R as Borrow<LoggedRecord>>::borrow).collect()
}

/// Builds the index keys for records at the given offsets.
fn build_keys<'a>(records: impl Iterator<Item = (&'a LoggedRecord, u64)>) -> SegmentKeys {
    let mut keys = SegmentKeys::with_record_capacity(records.size_hint().0);
    for (number, (record, offset)) in records.enumerate() {
        if number.is_multiple_of(256) {
            yield_cpu();
        }
        keys.add(record, offset);
    }
    keys
}
