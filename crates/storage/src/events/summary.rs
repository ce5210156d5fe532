//! In-memory summaries of event files, so that an erasure reads only the files that are new since
//! the previous one or that hold the customer.
//!
//! A summary takes about 20 bytes per contact, or 1 % of its file.

use std::collections::BTreeSet;
use std::sync::Arc;

use acd::event::{ContactEvent, Event};
use acd::ids::ContactId;
use proto::erased::hashed;
use xxhash_rust::xxh3::xxh3_64;

use super::EntryEvents;
use super::unclosed::UnclosedScan;

/// The contacts and customers in one event file. Hashes are sorted; a collision between customers
/// only costs reading the file.
#[derive(Clone, Debug)]
pub(super) struct FileSummary {
    /// The key with which the customers were hashed.
    pub key: Option<u128>,
    /// The lower halves of the keyed hashes of the customers that closing events name.
    customers: Box<[u64]>,
    /// The [hashes](hash_contact) of the contacts that have events.
    contacts: Box<[u64]>,
    /// The result of scanning only this file.
    pub unclosed: UnclosedScan,
}

pub(super) fn hash_contact(contact: &ContactId) -> u64 {
    xxh3_64(contact.as_str().as_bytes())
}

impl FileSummary {
    pub fn new(entries: &[Arc<EntryEvents>], key: Option<u128>) -> Self {
        let (mut customers, mut contacts) = (BTreeSet::new(), BTreeSet::new());
        for event in entries.iter().flat_map(|entry| &entry.events) {
            let Event::Contact { contact, what } = event else { continue };
            contacts.insert(hash_contact(contact));
            if let (ContactEvent::Closed(record), Some(key)) = (what, key) {
                let ids = record.customers_as_written();
                customers.extend(ids.iter().map(|id| hashed(key, id) as u64));
            }
        }
        let (customers, contacts) =
            (customers.into_iter().collect(), contacts.into_iter().collect());
        Self { key, customers, contacts, unclosed: UnclosedScan::of(entries) }
    }

    /// Returns whether the file may name a customer whose hash ends with one of `customers`.
    pub fn has_any_customer(&self, customers: &BTreeSet<u64>) -> bool {
        self.customers.iter().any(|customer| customers.contains(customer))
    }

    /// Returns whether the file has events of a contact whose [hash](hash_contact) `is_wanted`.
    pub fn has_any_contact(&self, is_wanted: impl Fn(&u64) -> bool) -> bool {
        self.contacts.iter().any(is_wanted)
    }

    pub fn has_contact(&self, contact: &ContactId) -> bool {
        self.contacts.binary_search(&hash_contact(contact)).is_ok()
    }
}
