//! Finds [orphans](crate::records::orphans) in the index, ahead of the next erasure.
//!
//! The search reads two keys per contact and no segment. It runs in the background after startup,
//! backfill and expiry, which are the events that separate a contact's record from its amendments.
//! An erasure then only confirms and deletes what was found.

use std::collections::BTreeMap;

use acd::ids::ContactId;
use acd::time::LogTime;

use crate::error::StorageError;
use crate::records::index::erasure_keys::{CONTACT_LINKS, ContactLink, links_of};
use crate::records::{Period, RecordStore, UnrecordedContacts};

/// Number of index keys read per step, which takes a few milliseconds.
const KEYS_PER_STEP: usize = if cfg!(test) { 50 } else { 20_000 };

pub(super) struct OrphanSearch {
    unrecorded: UnrecordedContacts,
    /// The bounds of the index keys that have yet to be read.
    ranges: Vec<[Vec<u8>; 2]>,
    /// The contact whose keys are being read.
    contact: String,
    /// The segment and time of each of that contact's amendments that no record accounts for yet.
    children: Vec<(u64, LogTime)>,
    /// The contacts without a record, each with the period of its amendments.
    pub found: BTreeMap<ContactId, Period>,
}

impl OrphanSearch {
    /// Starts a search among all contacts.
    pub fn new(unrecorded: UnrecordedContacts) -> Self {
        Self {
            unrecorded,
            ranges: vec![CONTACT_LINKS.map(Vec::from)],
            contact: String::new(),
            children: Vec::new(),
            found: BTreeMap::new(),
        }
    }

    /// Starts a search among the contacts that this search found, whose records may have been
    /// written since.
    pub fn confirm(&self, unrecorded: UnrecordedContacts) -> Self {
        Self { ranges: self.found.keys().map(links_of).collect(), ..Self::new(unrecorded) }
    }

    pub fn is_finished(&self) -> bool {
        self.ranges.is_empty()
    }

    /// Reads the next index keys. The result is valid only if no records are unavailable afterwards.
    pub fn step(&mut self, store: &RecordStore) -> Result<(), StorageError> {
        let Some([after, to]) = self.ranges.last() else { return Ok(()) };
        let mut keys = store.scan(after, to, KEYS_PER_STEP, LogTime(0))?;
        for (key, position) in &keys {
            let Some(link) = ContactLink::parse(key) else { continue };
            if link.contact != self.contact {
                self.finish_contact();
                link.contact.clone_into(&mut self.contact);
            }
            match link.arrived {
                // Amendments in segments that end before the arrival are those of an earlier
                // contact with the same id.
                Some(arrived) => self.children.retain(|(segment, _)| {
                    store.segments.newest_record_time(*segment).is_some_and(|end| end < arrived)
                }),
                None if link.index <= self.unrecorded.index => {
                    self.children.push((position.segment, link.timestamp));
                }
                None => {}
            }
        }
        let is_last = keys.len() < KEYS_PER_STEP;
        match (self.ranges.pop(), keys.pop()) {
            (Some([_, to]), Some((last, _))) if !is_last => self.ranges.push([last, to]),
            _ => self.finish_contact(),
        }
        Ok(())
    }

    fn finish_contact(&mut self) {
        if let Some(((_, from), (_, to))) = self.children.first().zip(self.children.last())
            && let Ok(contact) = ContactId::new(&self.contact)
            && !self.unrecorded.contacts.contains(&contact)
        {
            self.found.insert(contact, Period { from: *from, to: *to });
        }
        self.children.clear();
    }
}
