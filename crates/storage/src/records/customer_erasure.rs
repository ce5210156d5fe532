//! Erases customers from the records.
//!
//! The state identifies erased customers by keyed hashes. Each node matches its own records against
//! them: immediately in query results, and in the background on disk.

use std::collections::BTreeMap;
use std::sync::{Arc, MutexGuard, PoisonError};

use acd::Centre;
use acd::erasure::Erasures;
use acd::ids::ContactId;
use acd::record::{ContactRecord, Record};
use acd::time::LogTime;
use proto::erased::hashed;

use super::orphans::{OrphanScan, UnrecordedContacts};
use super::segments::{LoggedRecord, Period};
use super::{Expiry, RecordStore};
use crate::erasure_progress::ErasureProgress;
use crate::error::StorageError;

/// The set of erased customers.
#[derive(Clone, Default)]
pub struct ErasedCustomers(Arc<Erasures>);

impl ErasedCustomers {
    pub fn by(centre: &Centre) -> Self {
        Self(centre.erasures().clone())
    }

    pub fn with_erasures(erasures: Erasures) -> Self {
        Self(Arc::new(erasures))
    }

    /// Returns the log index before which a contact's events must be erased, or `None` if the state
    /// does not list the contact under an erased customer. The contact may have continued after
    /// that index.
    pub(crate) fn contact_cutoff(&self, contact: &ContactId) -> Option<u64> {
        self.0.of_contact(contact)
    }

    /// Returns the log index of the latest erasure.
    pub fn latest_index(&self) -> u64 {
        self.0.iter().map(|erasure| erasure.index).max().unwrap_or(0)
    }

    /// Returns the log index before which a customer's records must be erased, or `None` if the
    /// customer was not erased. `customers` returns the customer's ids.
    fn customer_cutoff(&self, customers: impl FnOnce() -> Vec<String>) -> Option<u64> {
        let key = self.0.key().filter(|_| !self.0.is_empty())?;
        customers().iter().filter_map(|customer| self.0.of(hashed(key, customer))).max()
    }

    /// Returns whether a contact record written at `index` must be erased.
    pub fn must_erase(&self, index: u64, contact: &ContactRecord) -> bool {
        self.customer_cutoff(|| contact.customers_as_written()).is_some_and(|up_to| index < up_to)
    }

    /// Returns whether a record that a feature wrote for a live contact, such as a message, must be
    /// erased.
    pub fn must_erase_live(&self, logged: &LoggedRecord) -> bool {
        let live = logged.record.as_feature().filter(|(kind, _)| kind.is_written_live);
        let Some((_, record)) = live else { return false };
        let by_contact = record.contact().and_then(|contact| self.contact_cutoff(contact));
        let cutoff = self.customer_cutoff(|| record.erasure_ids()).max(by_contact);
        cutoff.is_some_and(|up_to| logged.index < up_to)
    }
}

pub(super) type RecordErasure = ErasureProgress<RecordErasureScan>;

/// A scan of the record segments that deletes the records of erased customers.
///
/// Only a contact's own record names its customer. Its amendments (such as a rating) come before
/// and after it, possibly in other segments. The scan therefore first finds the contacts, then
/// deletes their amendments, and deletes the contact records last, so that after a crash the next
/// scan finds the contacts again. [`OrphanScan`] finds amendments whose contact record a peer had
/// deleted before sending its records.
///
/// Features' records are deleted like amendments. Those of live contacts also name their customer,
/// because the record of a contact that was live during the erasure is anonymous.
pub(super) struct RecordErasureScan {
    erased: ErasedCustomers,
    phase: RecordErasurePhase,
    /// The record segments that the current phase has yet to scan, by first log index.
    remaining: Vec<u64>,
    /// The contacts of erased customers, each with the period of its amendments, since contact ids
    /// can be reused.
    contacts: BTreeMap<ContactId, Period>,
    /// The segments that hold the contact records or messages of erased customers.
    contact_segments: Vec<u64>,
    /// The scan for amendments without a contact record. `None` if records are missing, in which
    /// case such orphans cannot be identified.
    orphans: Option<OrphanScan>,
    /// An unreadable segment that may hold more contacts of erased customers.
    unreadable: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RecordErasurePhase {
    Find,
    Amendments,
    Records,
}

impl RecordErasureScan {
    fn collect_contacts(&mut self, segment: u64, records: &[LoggedRecord]) {
        if let Some(strays) = &mut self.orphans {
            strays.scan_segment(records);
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
            self.contact_segments.push(segment);
        }
    }

    fn add(&mut self, contact: ContactId, period: Period) {
        let existing = self.contacts.entry(contact).or_insert(period);
        *existing = Period { from: existing.from.min(period.from), to: existing.to.max(period.to) };
    }

    /// Returns whether the erasure scan's current phase deletes this record.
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

impl RecordStore {
    pub(super) fn erasure(&self) -> MutexGuard<'_, RecordErasure> {
        // Poisoning is harmless: no change is left partial.
        self.erasure.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Forgets the progress of erasure, so that the next steps scan all segments again.
    ///
    /// # Errors
    ///
    /// Fails if the progress file cannot be removed.
    pub fn restart_erasure(&self) -> Result<(), StorageError> {
        self.erasure().reset(&*self.disk)
    }

    /// Returns whether all records of erased customers have been deleted on this node.
    pub fn is_erasure_complete(&self, erased: &ErasedCustomers) -> bool {
        self.erasure().done_up_to >= erased.latest_index()
    }

    /// Runs the next step of deleting erased customers' records, and returns whether more may
    /// remain. `unrecorded` is called when a scan starts.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or `StorageError::IndexDamaged`. The caller should retry later.
    /// Unreadable segments do not delay the others.
    pub fn erase_step(
        &self,
        erased: &ErasedCustomers,
        unrecorded: impl FnOnce() -> UnrecordedContacts,
    ) -> Result<bool, StorageError> {
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        let mut progress = self.erasure();
        if progress.scan.is_none() {
            // Wait until the records preceding the erasure are in segments.
            let newest = erased.latest_index();
            let is_covered = self.segments.covered_to() >= newest.checked_sub(1);
            if newest <= progress.done_up_to || !is_covered {
                return Ok(false);
            }
            let all = self.segments.list().into_iter().map(|segment| segment.from);
            let remaining = all.collect();
            // Call this after listing, so that a contact closed in between appears in at least one
            // source.
            let strays = OrphanScan::new(unrecorded());
            let is_whole = self.missing().is_empty() && self.damaged().is_empty();
            progress.scan = Some(RecordErasureScan {
                erased: erased.clone(),
                phase: RecordErasurePhase::Find,
                remaining,
                contacts: BTreeMap::new(),
                contact_segments: Vec::new(),
                orphans: is_whole.then_some(strays),
                unreadable: None,
            });
        }
        let Some(walk) = &mut progress.scan else { return Ok(false) };
        if let Some(segment) = walk.remaining.last().copied() {
            self.erase_in_segment(segment, walk)?;
            walk.remaining.pop();
            return Ok(true);
        }
        for (contact, period) in walk.orphans.take().map(OrphanScan::finish).unwrap_or_default() {
            walk.add(contact, period);
        }
        match (walk.phase, walk.contacts.values().map(|period| period.from).min()) {
            (RecordErasurePhase::Find, Some(first)) => {
                (walk.phase, walk.remaining) =
                    (RecordErasurePhase::Amendments, self.segments.segments_since(first));
            }
            (RecordErasurePhase::Find | RecordErasurePhase::Amendments, _)
                if !walk.contact_segments.is_empty() =>
            {
                (walk.phase, walk.remaining) =
                    (RecordErasurePhase::Records, std::mem::take(&mut walk.contact_segments));
            }
            _ => {
                // The index holds hashes of customer names, which are easy to brute-force. Always
                // shed, because a scan interrupted here finds no contacts when it restarts.
                if self.index.purge_step()? {
                    return Ok(true);
                }
                let up_to = walk.erased.latest_index();
                match walk.unreadable {
                    None => progress.finish(&*self.disk, up_to)?,
                    Some(segment) => {
                        if up_to == erased.latest_index()
                            && let Err(error @ StorageError::Io { .. }) =
                                self.segments.read_all(segment)
                        {
                            return Err(error);
                        }
                        // Amendments in that segment may have lost their contact record, so rescan
                        // everything.
                        progress.scan = None;
                    }
                }
            }
        }
        Ok(true)
    }

    /// Runs the current phase of the customer erasure `scan` on one segment.
    fn erase_in_segment(
        &self,
        segment: u64,
        scan: &mut RecordErasureScan,
    ) -> Result<(), StorageError> {
        let placed = match self.segments.read_all(segment) {
            Ok((_, placed)) => placed,
            Err(error) => {
                tracing::error!(%error, "an unreadable segment may still hold data of erased customers");
                scan.orphans = None;
                // Retry only after I/O errors. A corrupt segment will never be readable.
                if let StorageError::Io { .. } = error {
                    scan.unreadable = Some(segment);
                }
                return Ok(());
            }
        };
        let mut retained: Vec<_> = placed.into_iter().map(|placed| placed.record).collect();
        if scan.phase == RecordErasurePhase::Find {
            scan.collect_contacts(segment, &retained);
            return Ok(());
        }
        let before = retained.len();
        retained.retain(|logged| !scan.is_erased(logged));
        match retained.len() < before {
            true => self.replace_segment(segment, &retained, Expiry::default()),
            false => Ok(()),
        }
    }
}
