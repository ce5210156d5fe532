//! One request's view of the records, which finds a contact's amendments mostly without the index.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};

use acd::record::{ContactRecord, Record};
use acd::time::LogTime;

use super::amendments::{
    SegmentAmendments, certainly_amends, hash_id, log_position, select_amendments,
};
use super::file::{NumberColumn, RowGroup};
use crate::error::StorageError;
use crate::records::segments::{PlacedRecord, SegmentReader};
use crate::records::{
    Expiry, LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey, SegmentIdentity,
    SegmentSummary,
};

/// Approximate costs of the operations of a search, in units of about 0.1 µs. Counting these instead
/// of reading a clock keeps simulations deterministic.
pub(super) mod cost {
    use crate::records::SegmentSummary;

    pub const COLUMN_FILE: u64 = 2_000;
    pub const COLUMN_BYTES_PER_UNIT: u64 = 100;
    /// Reading a single record.
    pub const RECORD_READ: u64 = 500;
    pub const INDEX_LOOKUP: u64 = 3_000;

    /// Returns the cost of decoding and comparing all records of a segment.
    pub fn of_records(segment: &SegmentSummary) -> u64 {
        30 * segment.records + segment.identity.length / 10
    }
}

/// The [`cost`] that a view may spend on reading other segments for their loose amendments. Beyond
/// it, the view uses slower methods that need no preparation.
const PREPARATION_MAX: u64 = 3_000_000;

/// A snapshot of the list of segments, with the records that follow them in memory.
pub struct RecordView<'a> {
    pub(super) store: &'a RecordStore,
    /// The segments with readable records, oldest first.
    pub(super) segments: Vec<SegmentSummary>,
    pub(super) expiry: Expiry,
    recent: &'a [Arc<LoggedRecord>],
    /// The recent records that are in none of the segments.
    pub(super) unwritten: &'a [Arc<LoggedRecord>],
    unwritten_amendments: OnceCell<(SegmentAmendments<'a>, BTreeSet<u64>)>,
    /// The contact id hash of each recent record that has one.
    recent_ids: OnceCell<Vec<Option<u64>>>,
    /// The segment from which a single record was read last.
    reader: RefCell<Option<(SegmentIdentity, SegmentReader)>>,
    /// The local amendments of the segment that was used last, with its first log index.
    local: RefCell<Option<(u64, LocalAmendments)>>,
    /// The number of oldest segments that have not been checked for registration.
    unchecked: Cell<usize>,
    preparation_left: Cell<u64>,
    /// The total [`cost`] of this view's searches.
    pub(super) spent: Cell<u64>,
}

/// A segment's local amendments, by the hash of their contact id.
enum LocalAmendments {
    Records(BTreeMap<u64, Vec<LoggedRecord>>),
    Offsets(BTreeMap<u64, Vec<u64>>),
    /// The segment has no column file.
    Unknown,
}

impl RecordStore {
    /// Returns a view for searches and scans. `recent` holds the latest records in log order, at
    /// least those since the last segment, and must be fetched before this call.
    pub fn view<'a>(&'a self, recent: &'a [Arc<LoggedRecord>]) -> RecordView<'a> {
        let written = self.covered_to();
        let mut segments = self.searchable_segments();
        segments.retain(|segment| Some(segment.identity.to) <= written);
        RecordView {
            store: self,
            unchecked: Cell::new(segments.len()),
            segments,
            expiry: self.expiry(),
            recent,
            unwritten: &recent[recent.partition_point(|logged| Some(logged.index) <= written)..],
            unwritten_amendments: OnceCell::new(),
            recent_ids: OnceCell::new(),
            reader: RefCell::new(None),
            local: RefCell::new(None),
            preparation_left: Cell::new(PREPARATION_MAX),
            spent: Cell::new(0),
        }
    }
}

impl<'a> RecordView<'a> {
    /// Returns the amendments of the contact record `owner` in log order, without history chunks.
    /// Calls are cheapest in log order or its reverse.
    ///
    /// # Errors
    ///
    /// See [`RecordStore::find`].
    pub fn amendments(&self, owner: &LoggedRecord) -> Result<Vec<LoggedRecord>, StorageError> {
        let Record::Contact(record) = &owner.record else { return Ok(Vec::new()) };
        let id = hash_id(&record.contact);
        let has_only_local = !self.unwritten_amendments().1.contains(&id)
            && self.register_since(record.arrived)
            && !self.store.columns.loose().ids.may_contain(id);
        let local = if has_only_local { self.local_amendments(owner, id)? } else { None };
        let mut amendments = match local {
            Some(local) => local.into_iter().filter(|it| certainly_amends(it, owner)).collect(),
            None => select_amendments(owner, self.look_up(record)?),
        };
        amendments.retain(|logged| !self.expiry.is_expired(logged));
        Ok(amendments)
    }

    /// Returns the amendments that are only in memory, and the id hashes of the loose ones.
    pub(super) fn unwritten_amendments(&self) -> &(SegmentAmendments<'a>, BTreeSet<u64>) {
        self.unwritten_amendments.get_or_init(|| {
            let unwritten: &'a [Arc<LoggedRecord>] = self.unwritten;
            let amendments = SegmentAmendments::of(unwritten.iter().map(|logged| &**logged));
            let loose = amendments.loose.iter().map(|(id, _)| *id).collect();
            (amendments, loose)
        })
    }

    /// Registers the loose amendments of all segments that end at or after `time`. Returns `false`
    /// if that costs too much, as it may until background maintenance has caught up after a start.
    fn register_since(&self, time: LogTime) -> bool {
        let columns = &self.store.columns;
        while let Some(segment) = self.segments[..self.unchecked.get()].last()
            && segment.period.to >= time
        {
            let is_registered = columns.is_registered(segment.identity.from)
                || self.prepare(cost::COLUMN_FILE) && columns.register_file(&segment.identity)
                || self.read_for_preparation(segment).is_some();
            if !is_registered {
                return false;
            }
            self.unchecked.set(self.unchecked.get() - 1);
        }
        true
    }

    /// Charges `cost` to the budget for preparation. Returns `false` if that is exhausted.
    fn prepare(&self, cost: u64) -> bool {
        let left = self.preparation_left.get();
        self.preparation_left.set(left.saturating_sub(cost));
        left > 0
    }

    /// Reads and registers a segment, unless it is unreadable or the budget for preparation is
    /// exhausted.
    pub(super) fn read_for_preparation(
        &self,
        segment: &SegmentSummary,
    ) -> Option<Vec<PlacedRecord>> {
        if !self.prepare(cost::of_records(segment)) {
            return None;
        }
        match self.store.read_and_register(segment.identity.from) {
            Ok((_, placed)) => Some(placed),
            Err(error) => {
                tracing::warn!(%error, "failed to read amendments; using the index");
                self.preparation_left.set(0);
                None
            }
        }
    }

    /// Returns the local amendments with the id hash `id` in the segment of `owner`, or `None` if
    /// they are not known.
    fn local_amendments(
        &self,
        owner: &LoggedRecord,
        id: u64,
    ) -> Result<Option<Vec<LoggedRecord>>, StorageError> {
        let position = log_position(owner);
        if self.unwritten.binary_search_by_key(&position, |logged| log_position(logged)).is_ok() {
            let local = self.unwritten_amendments().0.local.get(&id).into_iter().flatten();
            return Ok(Some(local.copied().cloned().collect()));
        }
        let at = self.segments.partition_point(|segment| segment.identity.to < owner.index);
        let segment = self.segments.get(at).map(|segment| &segment.identity);
        let Some(segment) = segment.filter(|segment| segment.from <= owner.index) else {
            return Ok(None);
        };
        let mut cached = self.local.borrow_mut();
        cached.take_if(|(first, _)| *first != segment.from);
        let (_, local) = cached.get_or_insert_with(|| (segment.from, self.local_offsets(segment)));
        match local {
            LocalAmendments::Records(records) => {
                Ok(Some(records.get(&id).cloned().unwrap_or_default()))
            }
            LocalAmendments::Offsets(offsets) => {
                let offsets = offsets.get(&id).into_iter().flatten();
                offsets.map(|offset| self.read_record(segment, *offset)).collect()
            }
            LocalAmendments::Unknown => Ok(None),
        }
    }

    fn local_offsets(&self, segment: &SegmentIdentity) -> LocalAmendments {
        let offsets = self.store.columns.read(segment, |file| {
            let ids = file.numbers(RowGroup::LocalAmendments, NumberColumn::ContactHash)?;
            let offsets = file.numbers(RowGroup::LocalAmendments, NumberColumn::Offset)?;
            let mut by_id = BTreeMap::<_, Vec<_>>::new();
            ids.into_iter().zip(offsets).for_each(|(id, at)| by_id.entry(id).or_default().push(at));
            Ok(by_id)
        });
        offsets.map_or(LocalAmendments::Unknown, LocalAmendments::Offsets)
    }

    /// Returns the records with a contact's id, at least those since its arrival, in log order.
    fn look_up(&self, record: &ContactRecord) -> Result<Vec<LoggedRecord>, StorageError> {
        self.spend(cost::INDEX_LOOKUP);
        let (by, to) = (SearchKey::Contact(record.contact.clone()), LogTime(u64::MAX));
        let query = RecordQuery { by, from: record.arrived, to, limit: PAGE_MAX, after: None };
        let mut related = self.store.find(&query)?.records;
        let ids = self.recent_ids.get_or_init(|| {
            self.recent.iter().map(|logged| logged.record.contact().map(hash_id)).collect()
        });
        let wanted = Some(hash_id(&record.contact));
        for (id, logged) in ids.iter().zip(self.recent) {
            if *id == wanted && logged.record.contact() == Some(&record.contact) {
                related.push(LoggedRecord::clone(logged));
            }
        }
        related.sort_by_key(log_position);
        related.dedup_by_key(|logged| log_position(logged));
        Ok(related)
    }

    /// Reads all records of a segment, and keeps its local amendments for the calls that follow.
    pub(super) fn read_segment(
        &self,
        segment: &SegmentSummary,
    ) -> Result<Vec<PlacedRecord>, StorageError> {
        let first = segment.identity.from;
        let (_, placed) = self.store.read_and_register(first)?;
        self.spend(cost::of_records(segment));
        let local = SegmentAmendments::of(placed.iter().map(|placed| &placed.record)).local;
        let local = local.into_iter().map(|(id, all)| (id, all.into_iter().cloned().collect()));
        self.local.replace(Some((first, LocalAmendments::Records(local.collect()))));
        Ok(placed)
    }

    /// Reads the record at an offset from a column file. Returns `None` if the segment has been
    /// rewritten, which invalidates its offsets.
    pub(super) fn read_record(
        &self,
        segment: &SegmentIdentity,
        offset: u64,
    ) -> Result<Option<LoggedRecord>, StorageError> {
        self.spend(cost::RECORD_READ);
        let store = self.store;
        let note_corruption = |error: &StorageError| store.record_corruption(segment.from, error);
        let mut cached = self.reader.borrow_mut();
        if cached.as_ref().is_none_or(|(open, _)| open != segment) {
            let _unchanged = store.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
            let opened = store.segments.reader(segment).inspect_err(note_corruption)?;
            *cached = opened.map(|reader| (*segment, reader));
        }
        let read = cached.as_mut().map(|(_, reader)| reader.read(offset));
        read.transpose().inspect_err(note_corruption)
    }

    pub(super) fn spend(&self, cost: u64) {
        self.spent.set(self.spent.get() + cost);
    }
}
