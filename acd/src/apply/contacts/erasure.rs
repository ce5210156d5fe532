//! Erasure of customer data.
//!
//! Nodes delete the customer's records. Live contacts leave no data either: pending callbacks are
//! withdrawn because the number may not be kept, and the record of an ongoing conversation is
//! anonymised.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::apply::Outcome;
use crate::config::limit;
use crate::erasure::Erasure;
use crate::event::OfferEnd;
use crate::features::dispatch;
use crate::ids::ContactId;
use crate::record::{ContactRecord, Outcome as Ending};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::{Attributes, Label};
use crate::{level, limits};

impl Centre {
    /// Returns the maximum number of erased customer ids at the current feature level.
    pub(crate) fn erasures_max(&self) -> usize {
        match self.supports_level(level::LARGE_CENTRES) {
            true => limits::LARGE_ERASURES_MAX,
            false => limits::ERASURES_MAX,
        }
    }

    /// Records the erasure of the customers' data up to the current log entry. `customers` are
    /// hashes of customer ids, keyed with `key`.
    pub(crate) fn erase(
        &mut self,
        key: u128,
        mut customers: Vec<u128>,
        recordings: &[Label],
        contacts: &[ContactId],
    ) -> Outcome {
        if self.erasures.key().unwrap_or(key) != key {
            let what = "the key is not the one by which this cluster erases customers".into();
            return Err(Rejection::Malformed { what });
        }
        customers.sort();
        customers.dedup();
        let new = customers.iter().filter(|customer| self.erasures.of(**customer).is_none());
        let all = self.erasures.len() + new.count();
        limit("customers who were erased", all, self.erasures_max())?;
        let erasures = Arc::make_mut(&mut self.erasures);
        erasures.key = Some(key);
        for customer in &customers {
            let (customer, index) = (*customer, self.entry.index);
            let (recordings, contacts) = (recordings.to_vec(), contacts.to_vec());
            erasures.add(Erasure { customer, index, recordings, contacts });
        }
        erasures.prune_recordings();
        // A command that lists contacts concerns a single customer.
        if let Some(customer) = customers.first() {
            contacts.iter().for_each(|contact| self.erase_live(contact, *customer));
        }
        dispatch::on_erasure(self, &customers, contacts);
        Ok(Reply::Done)
    }

    /// Marks a live contact as belonging to an erased customer, and withdraws it if it is a pending
    /// callback.
    pub(crate) fn erase_live(&mut self, contact: &ContactId, customer: u128) {
        let Some(slot) = self.find_contact(contact) else { return };
        self.contacts.get_mut(slot).details_mut().erased = Some(customer);
        if self.is_pending_callback(slot) && !self.contacts.get(slot).stage.is_live() {
            self.close_before_answer(slot, Ending::Withdrawn, OfferEnd::Abandoned);
        }
    }

    /// Removes an erased customer's identity, the notes and the recording reference from a contact
    /// record. Also lists the contact and its recording for erasure, so that connectors delete the
    /// recording even if they report it later.
    pub(crate) fn anonymise_record(&mut self, record: &mut ContactRecord, customer: u128) {
        record.attributes = Attributes::default();
        record.about = Attributes::default();
        record.notes = None;
        record.script = None;
        let recordings = record.recording.take().into_iter().collect();
        let contacts = Vec::from([record.contact.clone()]);
        if let Some(index) = self.erasures.of(customer) {
            let erasures = Arc::make_mut(&mut self.erasures);
            erasures.add(Erasure { customer, index, recordings, contacts });
            erasures.prune_recordings();
        }
    }
}
