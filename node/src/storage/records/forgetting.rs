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

use super::segments::{LoggedRecord, Period};
use super::strays::{Strays, Unrecorded};
use super::{Expiry, RecordStore};
use crate::storage::StorageError;
use crate::storage::forgotten::Progress;

/// The set of erased customers.
#[derive(Clone, Default)]
pub struct Forgotten(Arc<Erasures>);

impl Forgotten {
    pub fn by(centre: &Centre) -> Self {
        Self(centre.erasures().clone())
    }

    pub fn listed(erasures: Erasures) -> Self {
        Self(Arc::new(erasures))
    }

    /// Returns the log index before which a contact's events must be erased, or `None` if the state
    /// does not list the contact under an erased customer. The contact may have continued after
    /// that index.
    pub(in crate::storage) fn of_contact(&self, contact: &ContactId) -> Option<u64> {
        self.0.of_contact(contact)
    }

    /// Returns the log index of the latest erasure.
    pub(in crate::storage) fn newest(&self) -> u64 {
        self.0.iter().map(|erasure| erasure.index).max().unwrap_or(0)
    }

    /// Returns the log index before which the records of the contact's customer must be erased, or
    /// `None` if the customer was not erased.
    fn up_to(&self, contact: &ContactRecord) -> Option<u64> {
        let key = self.0.key().filter(|_| !self.0.is_empty())?;
        let customers = contact.customers_as_written();
        customers.iter().filter_map(|customer| self.0.of(hashed(key, customer))).max()
    }

    /// Returns whether a contact record written at `index` must be erased.
    pub fn has(&self, index: u64, contact: &ContactRecord) -> bool {
        self.up_to(contact).is_some_and(|up_to| index < up_to)
    }
}

pub(super) type Forgetting = Progress<Walk>;

/// An erasure scan over the segments.
///
/// Only a contact's own record names its customer. Its amendments come before and after it,
/// possibly in other segments. The scan therefore first finds the contacts, then deletes their
/// amendments, and deletes their records last, so that after a crash at any point the next scan
/// finds the contacts again. [`Strays`] are amendments whose contact record another node had
/// deleted before sending its records.
pub(super) struct Walk {
    whom: Forgotten,
    part: RecordErasurePhase,
    /// The segments remaining in the current phase.
    left: Vec<u64>,
    /// The contacts of erased customers, each with the period of its amendments, since contact ids
    /// can be reused.
    gone: BTreeMap<ContactId, Period>,
    /// The segments that hold these contacts' records.
    named_in: Vec<u64>,
    /// `None` if records are missing, in which case strays cannot be identified.
    strays: Option<Strays>,
    /// An unreadable segment that may hold more of these contacts.
    unread: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RecordErasurePhase {
    Find,
    Amendments,
    Records,
}

impl Walk {
    fn find(&mut self, segment: u64, records: &[LoggedRecord]) {
        if let Some(strays) = &mut self.strays {
            strays.search(records);
        }
        let mut is_named = false;
        for logged in records {
            if let Record::Contact(contact) = &logged.record
                && self.whom.has(logged.index, contact)
            {
                is_named = true;
                let period = Period { from: contact.arrived, to: LogTime(u64::MAX) };
                self.add(contact.contact.clone(), period);
            }
        }
        if is_named {
            self.named_in.push(segment);
        }
    }

    fn add(&mut self, contact: ContactId, period: Period) {
        let known = self.gone.entry(contact).or_insert(period);
        *known = Period { from: known.from.min(period.from), to: known.to.max(period.to) };
    }

    /// Returns whether the current phase deletes this record.
    fn deletes(&self, logged: &LoggedRecord) -> bool {
        match &logged.record {
            Record::Amendment(amendment) if self.part == RecordErasurePhase::Amendments => {
                let period = self.gone.get(&amendment.contact);
                period.is_some_and(|Period { from, to }| (*from..=*to).contains(&logged.stamp))
            }
            Record::Contact(contact) if self.part == RecordErasurePhase::Records => {
                self.whom.has(logged.index, contact)
            }
            _ => false,
        }
    }
}

impl RecordStore {
    pub(super) fn forgetting(&self) -> MutexGuard<'_, Forgetting> {
        // Poisoning is harmless: no change is left partial.
        self.forgetting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether all records of erased customers have been deleted on this node.
    pub fn is_erasure_complete(&self, whom: &Forgotten) -> bool {
        self.forgetting().done >= whom.newest()
    }

    /// Runs the next step of deleting erased customers' records, and returns whether more may
    /// remain. `unrecorded` is called when a scan starts.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or `StorageError::Index`. The caller should retry later.
    /// Unreadable segments do not delay the others.
    pub fn forget(
        &self,
        whom: &Forgotten,
        unrecorded: impl FnOnce() -> Unrecorded,
    ) -> Result<bool, StorageError> {
        let _upkeep = self.upkeep.lock().unwrap_or_else(PoisonError::into_inner);
        let mut progress = self.forgetting();
        if progress.walk.is_none() {
            // Wait until the records preceding the erasure are in segments.
            let newest = whom.newest();
            let is_covered = self.segments.covered_to() >= newest.checked_sub(1);
            if newest <= progress.done || !is_covered {
                return Ok(false);
            }
            let all = self.segments.list().into_iter().map(|segment| segment.from);
            let left = all.collect();
            // Call this after listing, so that a contact closed in between appears in at least one
            // source.
            let strays = Strays::new(unrecorded());
            let is_whole = self.missing().is_empty() && self.unread().is_empty();
            progress.walk = Some(Walk {
                whom: whom.clone(),
                part: RecordErasurePhase::Find,
                left,
                gone: BTreeMap::new(),
                named_in: Vec::new(),
                strays: is_whole.then_some(strays),
                unread: None,
            });
        }
        let Some(walk) = &mut progress.walk else { return Ok(false) };
        if let Some(segment) = walk.left.last().copied() {
            self.erase_in_segment(segment, walk)?;
            walk.left.pop();
            return Ok(true);
        }
        for (contact, period) in walk.strays.take().map(Strays::finish).unwrap_or_default() {
            walk.add(contact, period);
        }
        match (walk.part, walk.gone.values().map(|period| period.from).min()) {
            (RecordErasurePhase::Find, Some(first)) => {
                (walk.part, walk.left) =
                    (RecordErasurePhase::Amendments, self.segments.since(first));
            }
            (RecordErasurePhase::Amendments, _) => {
                (walk.part, walk.left) =
                    (RecordErasurePhase::Records, std::mem::take(&mut walk.named_in));
            }
            (RecordErasurePhase::Find, None) | (RecordErasurePhase::Records, _) => {
                // The index holds hashes of customer names, which are easy to brute-force. Always
                // shed, because a scan interrupted here finds no contacts when it restarts.
                if self.index.shed()? {
                    return Ok(true);
                }
                let up_to = walk.whom.newest();
                match walk.unread {
                    None => progress.finish(&*self.disk, up_to)?,
                    Some(segment) => {
                        if up_to == whom.newest()
                            && let Err(error @ StorageError::Io { .. }) = self.segments.all(segment)
                        {
                            return Err(error);
                        }
                        // Amendments in that segment may have lost their contact record, so rescan
                        // everything.
                        progress.walk = None;
                    }
                }
            }
        }
        Ok(true)
    }

    /// Runs the scan's current phase on one segment.
    fn erase_in_segment(&self, segment: u64, walk: &mut Walk) -> Result<(), StorageError> {
        let placed = match self.segments.all(segment) {
            Ok((_, placed)) => placed,
            Err(error) => {
                tracing::error!(%error, "an unreadable segment may still hold data of erased customers");
                walk.strays = None;
                // Retry only after I/O errors. A corrupt segment will never be readable.
                if let StorageError::Io { .. } = error {
                    walk.unread = Some(segment);
                }
                return Ok(());
            }
        };
        let mut kept: Vec<_> = placed.into_iter().map(|placed| placed.record).collect();
        if walk.part == RecordErasurePhase::Find {
            walk.find(segment, &kept);
            return Ok(());
        }
        let before = kept.len();
        kept.retain(|logged| !walk.deletes(logged));
        match kept.len() < before {
            true => self.replace(segment, &kept, Expiry::default()),
            false => Ok(()),
        }
    }
}
