//! A scan of record segments that deletes the records of erased customers.
//!
//! Only a contact's own record names its customer. Its amendments (such as a rating) come before
//! and after it, possibly in other segments. The scan therefore first finds the contacts, then
//! deletes their amendments, and deletes the contact records last, so that after a crash the next
//! scan finds the contacts again. [Orphans](crate::records::orphans) are deleted with the
//! amendments.
//!
//! Features' records are deleted like amendments. Those of live contacts also name their customer,
//! because the record of a contact that was live during the erasure is anonymous.
//!
//! An indexed scan and a full scan differ only in which segments each phase reads.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use acd::ids::ContactId;
use acd::record::Record;
use acd::time::LogTime;

use super::ErasedCustomers;
use super::orphan_search::OrphanSearch;
use crate::error::StorageError;
use crate::records::contact_files::file_references;
use crate::records::index::LOG_POSITION_BYTES;
use crate::records::index::erasure_keys::{child_prefix, customer_prefix};
use crate::records::orphans::OrphanScan;
use crate::records::{
    Expiry, LoggedRecord, PAGE_MAX, Period, RecordStore, UnrecordedContacts, build_keys,
};

/// Maximum number of customers and listed contacts to look up in the index. More would lead to
/// almost all segments of a year.
const LOOKUPS_MAX: usize = 10_000;

pub(super) struct RecordErasureScan {
    pub erased: ErasedCustomers,
    is_indexed: bool,
    phase: RecordErasurePhase,
    /// The index key prefixes whose segments have yet to be added to `remaining`.
    lookups: Vec<Vec<u8>>,
    /// The record segments that the current phase has yet to scan, by first log index.
    remaining: BTreeSet<u64>,
    /// The contacts of erased customers, each with the period of its amendments, since contact ids
    /// can be reused.
    contacts: BTreeMap<ContactId, Period>,
    /// The segments that hold the contact records or messages of erased customers.
    contact_segments: BTreeSet<u64>,
    /// A full scan's search for amendments without a contact record. `None` if records are missing,
    /// in which case such orphans cannot be identified.
    orphans: Option<OrphanScan>,
    /// The same for an indexed scan.
    orphan_search: Option<OrphanSearch>,
    /// An unreadable segment that may hold more contacts of erased customers.
    pub unreadable: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RecordErasurePhase {
    Find,
    Amendments,
    Records,
}

impl RecordErasureScan {
    fn new(erased: &ErasedCustomers) -> Self {
        Self {
            erased: erased.clone(),
            is_indexed: false,
            phase: RecordErasurePhase::Find,
            lookups: Vec::new(),
            remaining: BTreeSet::new(),
            contacts: BTreeMap::new(),
            contact_segments: BTreeSet::new(),
            orphans: None,
            orphan_search: None,
            unreadable: None,
        }
    }

    /// Starts a scan of all segments.
    pub fn full(
        store: &RecordStore,
        erased: &ErasedCustomers,
        unrecorded: impl FnOnce() -> UnrecordedContacts,
    ) -> Self {
        let remaining = store.segments.list().into_iter().map(|segment| segment.from).collect();
        // Call this after listing, so that a contact closed in between appears in at least one
        // source.
        let orphans = OrphanScan::new(unrecorded());
        let orphans = store.unavailable().is_empty().then_some(orphans);
        Self { remaining, orphans, ..Self::new(erased) }
    }

    /// Starts a scan of the segments that `lookups` and `orphan_search` lead to.
    pub fn indexed(
        erased: &ErasedCustomers,
        lookups: Vec<Vec<u8>>,
        orphan_search: Option<OrphanSearch>,
    ) -> Self {
        Self { is_indexed: true, lookups, orphan_search, ..Self::new(erased) }
    }

    /// Runs one index lookup, scans one segment or starts the next phase. Returns `false` once the
    /// segments hold no more records to delete.
    pub fn step(&mut self, store: &RecordStore) -> Result<bool, StorageError> {
        if let Some(search) = &mut self.orphan_search {
            search.step(store)?;
            if !store.unavailable().is_empty() {
                self.orphan_search = None;
            } else if let Some(search) = self.orphan_search.take_if(|search| search.is_finished()) {
                self.contacts = search.found;
            }
        } else if let Some(prefix) = self.lookups.last() {
            self.remaining.extend(segments_with(store, prefix)?);
            self.lookups.pop();
        } else if let Some(segment) = self.remaining.last().copied() {
            self.scan_segment(store, segment)?;
            self.remaining.pop_last();
        } else {
            return Ok(self.start_next_phase(store));
        }
        Ok(true)
    }

    /// Returns `false` if no phase remains.
    fn start_next_phase(&mut self, store: &RecordStore) -> bool {
        for (contact, period) in self.orphans.take().map(OrphanScan::finish).unwrap_or_default() {
            self.add(contact, period);
        }
        match (self.phase, self.contacts.values().map(|period| period.from).min()) {
            (RecordErasurePhase::Find, Some(first)) => {
                self.phase = RecordErasurePhase::Amendments;
                match self.is_indexed {
                    true => self.lookups.extend(self.contacts.keys().map(child_prefix)),
                    false => self.remaining.extend(store.segments.segments_since(first)),
                }
            }
            _ if !self.contact_segments.is_empty() => {
                self.phase = RecordErasurePhase::Records;
                self.remaining = take(&mut self.contact_segments);
            }
            _ => return false,
        }
        true
    }

    /// Runs the current phase on one segment.
    fn scan_segment(&mut self, store: &RecordStore, segment: u64) -> Result<(), StorageError> {
        let (identity, placed) = match store.segments.read_all(segment) {
            Ok(read) => read,
            Err(error) => {
                tracing::error!(%error, "an unreadable segment may still hold data of erased customers");
                self.orphans = None;
                // Retry only after I/O errors. A corrupt segment will never be readable.
                if let StorageError::Io { .. } = error {
                    self.unreadable = Some(segment);
                }
                return Ok(());
            }
        };
        let records: Vec<_> = placed.into_iter().map(|placed| placed.record).collect();
        if self.phase == RecordErasurePhase::Find {
            self.collect_contacts(segment, &records);
            return Ok(());
        }
        let (deleted, retained): (Vec<_>, Vec<_>) =
            records.into_iter().partition(|logged| self.is_erased(logged));
        if !deleted.is_empty() {
            store.release_files(&file_references(&deleted))?;
            store.replace_segment(segment, &retained, Expiry::default())?;
            // Offsets are not part of the keys.
            store.index.redact(&identity, build_keys(deleted.iter().map(|logged| (logged, 0))));
        }
        Ok(())
    }

    fn collect_contacts(&mut self, segment: u64, records: &[LoggedRecord]) {
        if let Some(orphans) = &mut self.orphans {
            orphans.scan_segment(records);
        }
        let mut is_named = false;
        for logged in records {
            if let Record::Contact(contact) = &logged.record
                && self.erased.must_erase(logged.index, contact)
            {
                is_named = true;
                let period = Period { from: contact.arrived, to: LogTime(u64::MAX) };
                self.add(contact.contact.clone(), period);
            }
            is_named = is_named || self.erased.must_erase_live(logged);
        }
        if is_named {
            self.contact_segments.insert(segment);
        }
    }

    fn add(&mut self, contact: ContactId, period: Period) {
        let existing = self.contacts.entry(contact).or_insert(period);
        *existing = Period { from: existing.from.min(period.from), to: existing.to.max(period.to) };
    }

    /// Returns whether the current phase deletes this record.
    fn is_erased(&self, logged: &LoggedRecord) -> bool {
        match (&logged.record, logged.record.parent_contact()) {
            (_, Some(contact)) if self.phase == RecordErasurePhase::Amendments => {
                let period = self.contacts.get(contact);
                period.is_some_and(|Period { from, to }| (*from..=*to).contains(&logged.timestamp))
            }
            (Record::Contact(contact), _) if self.phase == RecordErasurePhase::Records => {
                self.erased.must_erase(logged.index, contact)
            }
            _ => self.erased.must_erase_live(logged),
        }
    }
}

/// Returns the index key prefixes of the customers erased after log index `done_up_to` and of their
/// listed contacts, or `None` if there are too many.
pub(super) fn lookups_after(erased: &ErasedCustomers, done_up_to: u64) -> Option<Vec<Vec<u8>>> {
    let mut lookups = Vec::new();
    for erasure in erased.0.iter().filter(|erasure| erasure.index > done_up_to) {
        lookups.push(customer_prefix(erasure.customer));
        lookups.extend(erasure.contacts.iter().map(child_prefix));
        if lookups.len() > LOOKUPS_MAX {
            return None;
        }
    }
    Some(lookups)
}

/// Returns the segments that have index keys with `prefix`.
fn segments_with(store: &RecordStore, prefix: &[u8]) -> Result<BTreeSet<u64>, StorageError> {
    let (mut after, to) = (prefix.to_vec(), [prefix, &[u8::MAX; LOG_POSITION_BYTES]].concat());
    let mut segments = BTreeSet::new();
    loop {
        let mut keys = store.scan(&after, &to, PAGE_MAX, LogTime(0))?;
        segments.extend(keys.iter().map(|(_, position)| position.segment));
        let is_last = keys.len() < PAGE_MAX;
        match keys.pop() {
            Some((last, _)) if !is_last => after = last,
            _ => return Ok(segments),
        }
    }
}
