//! Finds amendments and messages whose contact has no record.
//!
//! A node may backfill a contact's amendments from a peer that has not yet erased the customer, and
//! the segment with the contact's record from a peer that has. Nothing on this node then names the
//! customer, and the missing record is the only sign that the amendments must be erased too.

use std::collections::{BTreeMap, BTreeSet};

use acd::ids::ContactId;
use acd::record::Record;
use acd::time::LogTime;

use super::segments::{LoggedRecord, Period};

/// The contacts whose records have not been written to a segment yet.
#[derive(Clone, Debug, Default)]
pub struct UnrecordedContacts {
    /// The last log index that the set of unrecorded contacts reflects.
    pub index: u64,
    pub contacts: BTreeSet<ContactId>,
}

/// A scan of all record segments, newest first, for amendments whose contact has no record.
pub(super) struct OrphanScan {
    unrecorded: UnrecordedContacts,
    /// Contacts whose record is in an already scanned segment but which arrived before that segment
    /// began, with their arrival times.
    recorded: BTreeMap<ContactId, LogTime>,
    /// Contacts for which the scan has found amendments but no contact record so far, with the time
    /// span of the amendments.
    found: BTreeMap<ContactId, Period>,
}

impl OrphanScan {
    pub(super) fn new(unrecorded: UnrecordedContacts) -> Self {
        Self { unrecorded, recorded: BTreeMap::new(), found: BTreeMap::new() }
    }

    /// Continues the scan with the next older segment.
    pub(super) fn scan_segment(&mut self, records: &[LoggedRecord]) {
        for logged in records {
            if let Record::Contact(contact) = &logged.record {
                self.found.remove(&contact.contact);
                self.recorded.insert(contact.contact.clone(), contact.arrived);
            }
        }
        for LoggedRecord { index, timestamp, record, .. } in records.iter().rev() {
            if let Some(contact) = record.parent_contact()
                && *index <= self.unrecorded.index
                && !self.unrecorded.contacts.contains(contact)
                && !self.recorded.contains_key(contact)
            {
                let only = Period { from: *timestamp, to: *timestamp };
                self.found.entry(contact.clone()).or_insert(only).from = *timestamp;
            }
        }
        if let Some(first) = records.first() {
            self.recorded.retain(|_, arrived| *arrived <= first.timestamp);
        }
    }

    /// Returns the contacts without a record, each with the period of its amendments.
    pub(super) fn finish(self) -> BTreeMap<ContactId, Period> {
        self.found
    }
}
