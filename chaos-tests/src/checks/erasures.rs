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
    /// Log index of each customer's last erasure, keyed by customer hash.
    customers: BTreeMap<u128, u64>,
    /// Contacts of erased customers, with the arrival time and the index of the erasure.
    contacts: BTreeMap<ContactId, (LogTime, u64)>,
    /// Positions of the contact records that name an erased customer.
    record_positions: Vec<Position>,
    /// Arrival time of every contact that has a record.
    recorded: BTreeMap<ContactId, LogTime>,
    /// Position, log time and contact ID of every record that amends a contact record.
    amendments: Vec<(Position, LogTime, ContactId)>,
}

impl Erasures {
    pub(super) fn collect_from(log: &AgreedLog) -> Self {
        let mut erased = Self::default();
        for entry in log.entries.values() {
            for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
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

    /// Registers a record produced by the log, so that it can be matched against customer erasures.
    pub(super) fn add_record(&mut self, position: Position, stamp: LogTime, record: &Record) {
        if self.customers.is_empty() {
            return;
        }
        match record {
            Record::Contact(contact) => {
                self.recorded.insert(contact.contact.clone(), contact.arrived);
                let names = contact.customers();
                let erased = names.iter().filter_map(|name| {
                    let by = self.customers.get(&hashed(self.key, name)).copied();
                    by.filter(|by| position.0 < *by)
                });
                if let Some(by) = erased.max() {
                    self.record_positions.push(position);
                    self.contacts.insert(contact.contact.clone(), (contact.arrived, by));
                }
            }
            Record::Amendment(amendment) => {
                self.amendments.push((position, stamp, amendment.contact.clone()));
            }
            _ => {}
        }
    }

    /// Returns the positions of the records that an erasure may delete, each with `true` if
    /// deletion is mandatory.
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
        position: Position,
        stamp: LogTime,
        contact: &ContactId,
    ) -> Option<bool> {
        let (arrived, by) = self.contacts.get(contact)?;
        Some(stamp >= *arrived && position.0 < *by)
    }
}
