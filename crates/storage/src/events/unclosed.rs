//! Finds contacts that have events but no closing event.
//!
//! A node may backfill some of a contact's events from a peer that has already erased the customer,
//! and the rest from a peer that has not. The event that names the customer may then never arrive.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::event::{ContactEvent, Event};
use acd::ids::ContactId;
use acd::time::LogTime;

use super::EntryEvents;

/// A scan for contacts without a closing event, from the newest entry to the oldest.
#[derive(Default)]
pub(super) struct UnclosedScan {
    /// Contacts whose closing event has been scanned, but which arrived before the oldest entry
    /// scanned so far.
    closed: BTreeMap<ContactId, LogTime>,
    found: BTreeSet<ContactId>,
}

impl UnclosedScan {
    /// Continues the scan with earlier entries, given in log order.
    pub(super) fn scan(&mut self, entries: &[Arc<EntryEvents>]) {
        for event in entries.iter().rev().flat_map(|entry| entry.events.iter().rev()) {
            match event {
                Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                    self.found.remove(contact);
                    self.closed.insert(contact.clone(), record.arrived);
                }
                Event::Contact { contact, .. } if !self.closed.contains_key(contact) => {
                    self.found.insert(contact.clone());
                }
                _ => {}
            }
        }
        if let Some(first) = entries.first() {
            self.closed.retain(|_, arrived| *arrived <= first.timestamp);
        }
    }

    /// Returns the contacts found so far without a closing event.
    pub(super) fn found(&self) -> impl Iterator<Item = &ContactId> {
        self.found.iter()
    }
}
