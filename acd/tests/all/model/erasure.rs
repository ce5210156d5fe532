//! Customer erasure.

use acd::channel::Channel;
use acd::event::OfferEnd;
use acd::ids::ContactId;
use acd::record::{ContactRecord, Outcome as Ending};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::{Attributes, Label};

use super::{Model, Outcome};

impl Model {
    pub fn erase(
        &mut self,
        key: u128,
        customers: Vec<u128>,
        recordings: &[Label],
        contacts: &[ContactId],
    ) -> Outcome {
        if self.erased.0.is_some_and(|existing| existing != key) {
            let what = "the key is not the one by which this cluster erases customers";
            return Err(Rejection::Malformed { what: what.into() });
        }
        self.erased.0 = Some(key);
        let one = customers.iter().min().copied();
        for who in customers {
            self.list_for_deletion(who, self.index, recordings, contacts);
        }
        for id in contacts.iter().filter(|_| one.is_some()) {
            self.fire_overdue_contact(id);
            let Some(contact) = self.contacts.get_mut(id) else { continue };
            contact.erased = one;
            if contact.queueing_channel() == Channel::Callback && !contact.is_live() {
                self.close_before_answer(id, Ending::Withdrawn, OfferEnd::Abandoned);
            }
        }
        Ok(Reply::Done)
    }

    /// Adds `recordings` and `contacts` to the front of the lists of data to delete for the erased
    /// customer `customer_hash`. `index` is the log index of the erasure.
    fn list_for_deletion(
        &mut self,
        customer_hash: u128,
        index: u64,
        recordings: &[Label],
        contacts: &[ContactId],
    ) {
        let (_, named, others) = self.erased.1.remove(&customer_hash).unwrap_or_default();
        let mut all = recordings.to_vec();
        all.extend(named.into_iter().filter(|existing| !recordings.contains(existing)));
        let mut ids = contacts.to_vec();
        ids.extend(others.into_iter().filter(|existing| !contacts.contains(existing)));
        self.erased.1.insert(customer_hash, (index, all, ids));
    }

    /// Removes all customer data from a contact's record.
    pub fn anonymise(&mut self, record: &mut ContactRecord, customer_hash: u128) {
        (record.attributes, record.about) = (Attributes::default(), Attributes::default());
        record.notes = None;
        let recordings: Vec<Label> = record.recording.take().into_iter().collect();
        let (index, ..) = self.erased.1[&customer_hash];
        self.list_for_deletion(
            customer_hash,
            index,
            &recordings,
            std::slice::from_ref(&record.contact),
        );
    }

    /// Returns whether a contact belongs to an erased customer.
    pub fn is_customer_erased(&self, id: &ContactId) -> bool {
        self.erased.1.values().any(|(_, _, contacts)| contacts.contains(id))
    }
}
