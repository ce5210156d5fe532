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
use super::summary::FileSummary;

/// A scan for contacts without a closing event, from the newest entry to the oldest.
#[derive(Clone, Debug, Default)]
pub(super) struct UnclosedScan {
    /// Contacts whose closing event has been scanned, but which arrived before the oldest entry
    /// scanned so far.
    closed: BTreeMap<ContactId, LogTime>,
    found: BTreeSet<ContactId>,
    /// The time of the oldest entry scanned so far.
    oldest: Option<LogTime>,
}

impl UnclosedScan {
    /// Scans the entries of one file, given in log order.
    pub(super) fn of(entries: &[Arc<EntryEvents>]) -> Self {
        let mut scan = Self::default();
        for event in entries.iter().rev().flat_map(|entry| entry.events.iter().rev()) {
            match event {
                Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                    scan.found.remove(contact);
                    scan.closed.insert(contact.clone(), record.arrived);
                }
                Event::Contact { contact, .. } if !scan.closed.contains_key(contact) => {
                    scan.found.insert(contact.clone());
                }
                _ => {}
            }
        }
        scan.advance_to(entries.first().map(|first| first.timestamp));
        scan
    }

    /// Continues the scan with the next older file.
    pub(super) fn extend(&mut self, older: &FileSummary) {
        let Self { closed, found, oldest } = &older.unclosed;
        // A contact with events in that file either closes there or is found again.
        self.found.retain(|contact| !older.has_contact(contact));
        let unclosed = found.iter().filter(|contact| !self.closed.contains_key(*contact));
        self.found.extend(unclosed.cloned());
        self.closed.extend(closed.clone());
        self.advance_to(*oldest);
    }

    fn advance_to(&mut self, oldest: Option<LogTime>) {
        if let Some(oldest) = oldest {
            self.oldest = Some(oldest);
            self.closed.retain(|_, arrived| *arrived <= oldest);
        }
    }

    /// Returns the contacts found so far without a closing event.
    pub(super) fn found(&self) -> impl Iterator<Item = &ContactId> {
        self.found.iter()
    }
}
