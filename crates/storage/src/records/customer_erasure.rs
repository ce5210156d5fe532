//! Erases customers from the records.
//!
//! The state identifies erased customers by keyed hashes. Each node matches its own records against
//! them: immediately in query results, and in the background on disk.
//!
//! On disk, the index leads to the segments that hold a customer. All segments are scanned instead
//! while the index lacks [erasure keys](super::index::erasure_keys) or a segment is corrupt.

mod orphan_search;
mod scan;

use std::sync::{Arc, MutexGuard, PoisonError};

use acd::Centre;
use acd::erasure::Erasures;
use acd::ids::ContactId;
use acd::record::ContactRecord;
use proto::erased::hashed;

use self::orphan_search::OrphanSearch;
use self::scan::{RecordErasureScan, lookups_after};
use super::index::erasure_keys::CONTACT_LINKS;
use super::orphans::UnrecordedContacts;
use super::segments::LoggedRecord;
use super::{RecordStore, SearchKey};
use crate::disk::Disk;
use crate::erasure_progress::ErasureProgress;
use crate::error::StorageError;
use crate::yielding::without_yielding;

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

    pub(crate) fn erasures(&self) -> &Erasures {
        &self.0
    }

    /// Returns the log index before which a contact's events must be erased, or `None` if the state
    /// does not list the contact under an erased customer. The contact may have continued after
    /// that index.
    pub(crate) fn contact_cutoff(&self, contact: &ContactId) -> Option<u64> {
        self.0.of_contact(contact)
    }

    /// Returns the log index of the latest erasure.
    pub fn latest_index(&self) -> u64 {
        self.0.latest_index()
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

/// The state of erasing customers from the records.
pub(super) struct RecordErasure {
    progress: ErasureProgress<RecordErasureScan>,
    /// `None` if orphans may have appeared since the last search started.
    orphans: Option<OrphanSearch>,
}

impl RecordErasure {
    pub(super) fn open(disk: &dyn Disk, dir: &'static str) -> Self {
        Self { progress: ErasureProgress::open(disk, dir), orphans: None }
    }

    /// Forgets all progress, because records are arriving that may belong to erased customers.
    pub(super) fn reset(&mut self, disk: &dyn Disk) -> Result<(), StorageError> {
        self.restart_orphan_search();
        self.progress.reset(disk)
    }

    pub(super) fn restart_orphan_search(&mut self) {
        self.orphans = None;
    }
}

impl RecordStore {
    pub(super) fn erasure(&self) -> MutexGuard<'_, RecordErasure> {
        // Poisoning is harmless: no change is left partial.
        self.erasure.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Forgets the progress of erasure, so that the next steps repeat all erasures.
    ///
    /// # Errors
    ///
    /// Fails if the progress file cannot be removed.
    pub fn restart_erasure(&self) -> Result<(), StorageError> {
        self.erasure().reset(&*self.disk)
    }

    /// Repeats all erasures if a segment is unknown to the index at startup, because an operator may
    /// have copied it from a backup. Indexed scans would not revisit its customers.
    pub(super) fn restart_erasure_for_unknown_segments(&self) -> Result<(), StorageError> {
        match self.index.erasure_key().is_some() && self.index.lacks_kind(&SearchKey::Time.prefix())
        {
            true => self.restart_erasure(),
            false => Ok(()),
        }
    }

    /// Returns whether all records of erased customers have been deleted on this node.
    pub fn is_erasure_complete(&self, erased: &ErasedCustomers) -> bool {
        self.erased_up_to() >= erased.latest_index()
    }

    /// Returns the log index up to which all erasures have been completed on this node.
    pub fn erased_up_to(&self) -> u64 {
        self.erasure().progress.done_up_to
    }

    /// Makes the index hash customers with the cluster's erasure key. Once the existing segments
    /// are reindexed, erasure reads only those that hold the customer. Requires feature level 6,
    /// because earlier releases would not keep these keys up to date.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`]. The caller should retry later.
    pub fn set_erasure_key(&self, key: u128) -> Result<(), StorageError> {
        if !self.needs_maintenance() || self.index.erasure_key() == Some(key) {
            return Ok(());
        }
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        let mut erasure = self.erasure();
        (erasure.progress.scan, erasure.orphans) = (None, None);
        // Searches index segments too.
        let _unread = self.rewrite_lock.write().unwrap_or_else(PoisonError::into_inner);
        let result = without_yielding(|| self.index.set_erasure_key(key));
        self.maintenance_due.notify_one();
        result
    }

    /// Runs the next step of deleting erased customers' records, or of preparing for that, and
    /// returns whether more may remain. `unrecorded` is called when a search for orphans starts.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`], [`StorageError::Unindexed`] or `StorageError::IndexDamaged`.
    /// The caller should retry later. Unreadable segments do not delay the others.
    pub fn erase_step(
        &self,
        erased: &ErasedCustomers,
        unrecorded: impl FnOnce() -> UnrecordedContacts,
    ) -> Result<bool, StorageError> {
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        let mut erasure = self.erasure();
        let RecordErasure { progress, orphans } = &mut *erasure;
        let Some(scan) = &mut progress.scan else {
            return self.prepare_scan(&mut erasure, erased, unrecorded);
        };
        match scan.step(self) {
            Ok(true) => return Ok(true),
            Ok(false) => {}
            // Part of the index was lost, so start again with a full scan.
            Err(StorageError::Unindexed { .. }) => {
                progress.scan = None;
                return Ok(true);
            }
            Err(error) => return Err(error),
        }
        // The index holds hashes of customer names, which are easy to brute-force. Always purge,
        // because a scan interrupted here finds no contacts when it restarts.
        if self.index.purge_step()? {
            return Ok(true);
        }
        let up_to = scan.erased.latest_index();
        let Some(segment) = scan.unreadable else {
            progress.finish(&*self.disk, up_to)?;
            if let Some(search) = orphans {
                search.found.clear();
            }
            return Ok(true);
        };
        if up_to == erased.latest_index()
            && let Err(error @ StorageError::Io { .. }) = self.segments.read_all(segment)
        {
            return Err(error);
        }
        // Amendments in that segment may have lost their contact record, so start again.
        (progress.scan, *orphans) = (None, None);
        Ok(true)
    }

    /// Searches for orphans, and then starts a scan if one is due. Returns whether work remains.
    fn prepare_scan(
        &self,
        RecordErasure { progress, orphans }: &mut RecordErasure,
        erased: &ErasedCustomers,
        unrecorded: impl FnOnce() -> UnrecordedContacts,
    ) -> Result<bool, StorageError> {
        let is_indexed = erased.0.key().is_some_and(|key| self.index.erasure_key() == Some(key))
            && !self.index.lacks_kind(&CONTACT_LINKS[0])
            && self.damaged().is_empty();
        if !is_indexed || !self.missing().is_empty() {
            *orphans = None;
        } else if !orphans.as_ref().is_some_and(OrphanSearch::is_finished) {
            let mut search = orphans.take().unwrap_or_else(|| OrphanSearch::new(unrecorded()));
            search.step(self)?;
            // A contact's record may be among those that have just become unavailable.
            *orphans = self.unavailable().is_empty().then_some(search);
            return Ok(true);
        }
        // Wait until the records preceding the erasure are in segments.
        let newest = erased.latest_index();
        if newest <= progress.done_up_to || self.segments.covered_to() < newest.checked_sub(1) {
            return Ok(false);
        }
        let lookups = is_indexed.then(|| lookups_after(erased, progress.done_up_to)).flatten();
        progress.scan = Some(match lookups {
            Some(lookups) => {
                let search = orphans.as_ref().map(|search| search.confirm(unrecorded()));
                RecordErasureScan::indexed(erased, lookups, search)
            }
            None => RecordErasureScan::full(self, erased, unrecorded),
        });
        Ok(true)
    }
}
