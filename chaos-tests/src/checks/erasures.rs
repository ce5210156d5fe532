//! Derives from the log which records must be deleted because their customers were erased.

use std::collections::BTreeMap;

use acd::command::{ClusterCommand, Command};
use acd::ids::ContactId;
use acd::record::Record;
use acd::time::LogTime;
use proto::erased::hashed;

use super::records::Position;
use crate::history::AgreedLog;

/// Customer erasures in the log.
#[derive(Default)]
pub(super) struct Erasures {
    key: u128,
    /// Index of the last erasure of each customer, keyed by customer hash.
    customers: BTreeMap<u128, u64>,
    /// Contacts of erased customers, with the arrival time and the index of the erasure.
    contacts: BTreeMap<ContactId, (LogTime, u64)>,
    /// Positions of the contact records that name an erased customer.
    record_positions: Vec<Position>,
    /// Arrival time of every contact that has a record.
    recorded: BTreeMap<ContactId, LogTime>,
    /// Amendments to any contact, with their times.
    amendments: Vec<(Position, LogTime, ContactId)>,
}

impl Erasures {
    pub(super) fn collect_from(log: &AgreedLog) -> Self {
        let mut erased = Self::default();
        for entry in log.entries.values() {
            for (submission, answer) in entry.submissions.iter().zip(&entry.answers) {
                if let Command::Cluster(ClusterCommand::Erase { key, customers, .. }) =
                    &submission.command
                    && answer.is_ok()
                {
                    erased.key = *key;
                    erased.customers.extend(customers.iter().map(|hash| (*hash, entry.index)));
                }
            }
        }
        erased
    }

    /// Adds a record produced by the log.
    pub(super) fn add_record(&mut self, at: Position, stamp: LogTime, record: &Record) {
        if self.customers.is_empty() {
            return;
        }
        match record {
            Record::Contact(contact) => {
                self.recorded.insert(contact.contact.clone(), contact.arrived);
                let names = contact.customers();
                let erased = names.iter().filter_map(|name| {
                    let by = self.customers.get(&hashed(self.key, name)).copied();
                    by.filter(|by| at.0 < *by)
                });
                if let Some(by) = erased.max() {
                    self.record_positions.push(at);
                    self.contacts.insert(contact.contact.clone(), (contact.arrived, by));
                }
            }
            Record::Amendment(amendment) => {
                self.amendments.push((at, stamp, amendment.contact.clone()));
            }
            _ => {}
        }
    }

    /// Returns the records that may be deleted, each with whether it must be.
    ///
    /// Deletion is optional for amendments made after the erasure and for those that belong to no
    /// recorded contact.
    pub(super) fn records(&self) -> BTreeMap<Position, bool> {
        let amendments = self.amendments.iter().filter_map(|(at, stamp, contact)| {
            if let Some(must_go) = self.must_delete(*at, *stamp, contact) {
                return Some((*at, must_go));
            }
            let is_stray = self.recorded.get(contact).is_none_or(|arrived| stamp < arrived);
            is_stray.then_some((*at, false))
        });
        self.record_positions.iter().map(|at| (*at, true)).chain(amendments).collect()
    }

    /// Returns whether auxiliary data of a contact must be deleted, or `None` if its customer has
    /// not been erased.
    pub(super) fn must_delete(
        &self,
        at: Position,
        stamp: LogTime,
        contact: &ContactId,
    ) -> Option<bool> {
        let (arrived, by) = self.contacts.get(contact)?;
        Some(stamp >= *arrived && at.0 < *by)
    }
}
