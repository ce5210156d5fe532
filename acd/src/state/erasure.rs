//! Erased customers.
//!
//! The state identifies them by keyed hashes, so neither the log nor a backup reveals their names
//! again. Nodes, which hold the records, compute the hashes; this crate treats them as opaque
//! numbers.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::collections::sharded::ShardedMap;
use crate::ids::ContactId;
use crate::limits;
use crate::text::Label;

/// A record that one customer's personal data was erased, with the recordings and contacts that the
/// erasure covers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Erasure {
    /// The keyed hash of the erased customer's id. The id itself is not stored.
    pub customer: u128,
    /// Log index of the erasure. Data that earlier entries recorded about the customer is deleted.
    pub index: u64,
    /// References to the customer's recordings, which connectors delete.
    pub recordings: Vec<Label>,
    /// The erased customer's live and recently closed contacts. Recordings and notes that arrive
    /// for these contacts after the erasure are discarded.
    pub contacts: Vec<ContactId>,
}

/// The customers whose personal data has been erased, identified by keyed hashes of their ids.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Erasures {
    /// The key for hashing customer ids, or `None` if none has been set yet.
    pub(crate) key: Option<u128>,
    customers: ShardedMap<Erasure>,
    latest_index: u64,
    /// An index of the erased customers' contacts, as pairs of contact id and customer id hash.
    contacts: BTreeSet<(ContactId, u128)>,
    /// The log index and customer id hash of each erasure that still lists recordings or contacts,
    /// so that the oldest lists can be pruned first.
    with_items: BTreeSet<(u64, u128)>,
    /// The total number of recordings and contacts listed by all erasures.
    item_count: usize,
    /// The running sum of the erasures' hashes, kept to avoid rehashing them all: there may be
    /// many, and few change.
    sum: u128,
}

impl Erasures {
    /// Creates a set in which each of `customers` is erased as of log index `index`. `customers`
    /// are hashes of customer ids, computed with `key`.
    pub fn of_all(key: u128, customers: impl IntoIterator<Item = u128>, index: u64) -> Self {
        Self::default().with(key, customers, index)
    }

    /// Returns this set with each of `customers` erased as of log index `index`. `customers` are
    /// hashes of customer ids, computed with `key`.
    #[must_use]
    pub fn with(self, key: u128, customers: impl IntoIterator<Item = u128>, index: u64) -> Self {
        let mut erasures = Self { key: Some(key), ..self };
        for customer in customers {
            erasures.insert(Erasure { customer, index, ..Erasure::default() });
        }
        erasures
    }

    /// Returns the key for hashing customer ids, or `None` if none has been set yet.
    pub fn key(&self) -> Option<u128> {
        self.key
    }

    /// Returns the log index before which a customer's records are erased, or `None` if the
    /// customer was not erased.
    pub fn of(&self, customer: u128) -> Option<u64> {
        self.customers.get(customer).map(|erasure| erasure.index)
    }

    /// Adds a customer's erasure, or updates an existing one. Previously listed recordings and
    /// contacts are kept, because they may not be deleted yet and no record refers to them any
    /// more.
    pub(crate) fn add(&mut self, new: Erasure) {
        let before = self.customers.get(new.customer).cloned().unwrap_or_default();
        self.insert(Erasure {
            recordings: merge_limited(
                new.recordings,
                before.recordings,
                limits::ERASED_RECORDINGS_MAX,
            ),
            contacts: merge_limited(new.contacts, before.contacts, limits::ERASED_CONTACTS_MAX),
            ..new
        });
    }

    /// Returns the hashes of the customers whose erasure lists `contact`.
    pub(crate) fn customers_of(&self, contact: &ContactId) -> Vec<u128> {
        let all = (contact.clone(), 0)..=(contact.clone(), u128::MAX);
        self.contacts.range(all).map(|(_, customer)| *customer).collect()
    }

    /// Returns the log index before which a contact's data is erased, or `None` if no erasure lists
    /// it.
    pub fn of_contact(&self, contact: &ContactId) -> Option<u64> {
        if self.contacts.is_empty() {
            return None;
        }
        self.customers_of(contact).into_iter().filter_map(|customer| self.of(customer)).max()
    }

    /// Returns whether any erasure lists `contact`.
    pub(crate) fn has_contact(&self, contact: &ContactId) -> bool {
        self.of_contact(contact).is_some()
    }

    /// Removes `contact` from the contact lists of all erasures. Called when a new contact reuses
    /// the id, so that the new contact's data is not erased.
    pub(crate) fn unlist_contact(&mut self, contact: &ContactId) {
        for customer in self.customers_of(contact) {
            if let Some(mut erasure) = self.customers.get(customer).cloned() {
                erasure.contacts.retain(|existing| existing != contact);
                self.insert(erasure);
            }
        }
    }

    /// Adds a recording to those that must be deleted for an erased customer. Does nothing if the
    /// customer was not erased.
    pub(crate) fn add_recording(&mut self, customer: u128, recording: Label) {
        if let Some(index) = self.of(customer) {
            let recordings = Vec::from([recording]);
            self.add(Erasure { customer, index, recordings, contacts: Vec::new() });
        }
    }

    /// Drops the recording and contact lists of the oldest erasures until at most
    /// `limits::ERASED_RECORDINGS_KEPT` items remain in all. By then, connectors have had time to
    /// delete the dropped recordings.
    pub(crate) fn prune_recordings(&mut self) {
        while self.item_count > limits::ERASED_RECORDINGS_KEPT
            && let Some((index, customer)) = self.with_items.first().copied()
        {
            self.insert(Erasure { customer, index, ..Erasure::default() });
        }
    }

    /// Iterates over the erasures, sorted by customer hash.
    pub fn iter(&self) -> impl Iterator<Item = &Erasure> {
        self.iter_after(0)
    }

    /// Like [`iter`](Self::iter), but skips `count` erasures without visiting them.
    pub fn iter_after(&self, count: usize) -> impl Iterator<Item = &Erasure> {
        self.customers.values_after(count)
    }

    /// Iterates over the erasures that still list recordings or contacts, oldest first. There are at
    /// most [`ERASED_RECORDINGS_KEPT`](limits::ERASED_RECORDINGS_KEPT).
    pub fn with_lists(&self) -> impl Iterator<Item = &Erasure> {
        self.with_items.iter().filter_map(|(_, customer)| self.customers.get(*customer))
    }

    /// Returns the log index of the latest erasure, or 0 if there is none.
    pub fn latest_index(&self) -> u64 {
        self.latest_index
    }

    /// Returns the number of erasures.
    pub fn len(&self) -> usize {
        self.customers.len()
    }

    /// Returns whether there are no erasures.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn insert(&mut self, erasure: Erasure) {
        let mut digest = Digest::default();
        let customer = erasure.customer;
        self.latest_index = self.latest_index.max(erasure.index);
        if let Some(before) = self.customers.insert(customer, erasure.clone()) {
            self.sum = self.sum.wrapping_sub(before.hash(&mut digest));
            self.item_count -= before.item_count();
            self.with_items.remove(&(before.index, customer));
            for contact in before.contacts {
                self.contacts.remove(&(contact, customer));
            }
        }
        self.sum = self.sum.wrapping_add(erasure.hash(&mut digest));
        if erasure.item_count() > 0 {
            self.item_count += erasure.item_count();
            self.with_items.insert((erasure.index, customer));
        }
        self.contacts.extend(erasure.contacts.into_iter().map(|contact| (contact, customer)));
    }

    /// Returns the erasures' contribution to the state hash, which is 0 until a key for hashing
    /// customer ids is set.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        // `sum` covers `customers`, from which the other fields are derived.
        let Self {
            key,
            customers: _,
            latest_index: _,
            contacts: _,
            with_items: _,
            item_count: _,
            sum,
        } = self;
        key.map_or(0, |key| {
            out.start(17);
            out.u128(key).finish().wrapping_add(*sum)
        })
    }
}

impl Erasure {
    /// Returns the number of recordings and contacts that this erasure covers.
    fn item_count(&self) -> usize {
        self.recordings.len() + self.contacts.len()
    }

    fn hash(&self, out: &mut Digest) -> u128 {
        // No `..`, so that a new field cannot be omitted.
        let Self { customer, index, recordings, contacts } = self;
        out.start(18);
        out.u128(*customer).u64(*index).list(recordings.iter(), |out, recording| {
            out.str(recording.as_str());
        });
        out.list(contacts.iter(), |out, contact| {
            out.str(contact.as_str());
        });
        out.finish()
    }
}

/// Returns `new` followed by the items of `previous` that it lacks, truncated to `max`.
fn merge_limited<T: PartialEq>(mut new: Vec<T>, previous: Vec<T>, max: usize) -> Vec<T> {
    for existing in previous {
        if !new.contains(&existing) {
            new.push(existing);
        }
    }
    new.truncate(max);
    new
}
