//! A table of entries with personal data, indexed by customer and by deadline.
//!
//! The index uses the keyed hashes by which an erasure names customers, so an erasure needs no scan.

use alloc::{collections::BTreeSet, string::String, sync::Arc, vec::Vec};

use proto::erased::hashed;

use crate::collections::digest::Digest;
use crate::collections::sharded::ShardedMap;
use crate::table::{Entity, Fork, HashMode, Slot, Table};
use crate::time::LogTime;

/// The bits of an index key that hold a slot instead of the hash.
const SLOT_BITS: u128 = u32::MAX as u128;

/// An entry of a [`CustomerTable`].
pub(crate) trait CustomerEntry: for<'a> Entity<Names<'a> = ()> {
    /// Returns the ids by which the entry is found and erased.
    fn ids(&self) -> Vec<String>;

    /// Returns the time at which the entry needs attention, if any.
    fn deadline(&self) -> Option<LogTime> {
        None
    }
}

/// Implements [`Entity`] for a type whose protobuf message and snapshot item have the same name.
macro_rules! stored_entity {
    ($type:ident by $key:ident) => {
        impl $crate::table::Entity for $type {
            type Names<'a> = ();
            const KIND: u8 = $crate::features::ItemKind::$type as u8;

            fn key(&self) -> &str {
                self.$key.as_str()
            }

            fn digest(&self, (): (), out: &mut $crate::collections::digest::Digest) {
                let stored: proto::stored::v1::$type =
                    $crate::codec::stored::Stored::to_stored(self);
                out.bytes(&prost::Message::encode_to_vec(&stored));
            }
        }
    };
}
pub(super) use stored_entity;

/// The slots of entries by the hashes of their ids.
#[derive(Clone, Default)]
struct IdIndex {
    hash_key: u128,
    slots: ShardedMap<()>,
}

impl IdIndex {
    fn keys<T: CustomerEntry>(&self, slot: Slot<T>, entry: &T) -> Vec<u128> {
        let key = |id: &String| hashed(self.hash_key, id) & !SLOT_BITS | slot.index() as u128;
        entry.ids().iter().map(key).collect()
    }

    fn insert<T: CustomerEntry>(&mut self, slot: Slot<T>, entry: &T) {
        for key in self.keys(slot, entry) {
            self.slots.insert(key, ());
        }
    }

    fn with_hash<T>(&self, hash: u128) -> impl Iterator<Item = Slot<T>> {
        let keys = self.slots.range_from(hash & !SLOT_BITS).map(|(key, ())| key);
        keys.take_while(move |key| *key <= hash | SLOT_BITS).map(|key| Slot::new(key as u32))
    }

    fn with_id<T>(&self, id: &str) -> Vec<Slot<T>> {
        match self.slots.len() {
            0 => Vec::new(),
            _ => self.with_hash(hashed(self.hash_key, id)).collect(),
        }
    }
}

/// Entries by key. Unless stated otherwise, their order differs between replicas.
#[derive(Clone)]
pub(crate) struct CustomerTable<T: CustomerEntry> {
    entries: Table<T>,
    index: IdIndex,
    deadlines: Arc<BTreeSet<(LogTime, Arc<str>)>>,
}

impl<T: CustomerEntry> Default for CustomerTable<T> {
    fn default() -> Self {
        Self { entries: Table::default(), index: IdIndex::default(), deadlines: Arc::default() }
    }
}

impl<T: CustomerEntry> CustomerTable<T> {
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        self.entries.iter()
    }

    pub(super) fn get(&self, key: &str) -> Option<&T> {
        self.entries.by_key(key)
    }

    pub(super) fn with_id<'a>(&'a self, id: &str) -> impl Iterator<Item = &'a T> + use<'a, T> {
        self.index.with_id(id).into_iter().map(|slot| self.entries.get(slot))
    }

    /// Adds an entry, or replaces the entry with the same key.
    pub(super) fn insert(&mut self, entry: T) {
        self.remove(entry.key());
        if let Some(deadline) = entry.deadline() {
            Arc::make_mut(&mut self.deadlines).insert((deadline, entry.key().into()));
        }
        let slot = self.entries.insert(entry);
        self.index.insert(slot, self.entries.get(slot));
    }

    pub(super) fn remove(&mut self, key: &str) -> Option<T> {
        self.entries.find(key).map(|slot| self.remove_slot(slot))
    }

    fn remove_slot(&mut self, slot: Slot<T>) -> T {
        let entry = self.entries.remove(slot);
        self.index.keys(slot, &entry).into_iter().for_each(|key| self.index.slots.remove(key));
        if let Some(deadline) = entry.deadline() {
            Arc::make_mut(&mut self.deadlines).remove(&(deadline, entry.key().into()));
        }
        entry
    }

    /// Removes and returns the entries that satisfy `predicate`. Scans the table.
    pub(super) fn remove_where(&mut self, predicate: impl Fn(&T) -> bool) -> Vec<T> {
        let slots = self.entries.slots().filter(|slot| predicate(self.entries.get(*slot)));
        Vec::from_iter(slots).into_iter().map(|slot| self.remove_slot(slot)).collect()
    }

    /// Removes and returns the entries of erased customers.
    pub(super) fn erase(&mut self, erased: ErasedIds<'_>) -> Vec<T> {
        match erased {
            ErasedIds::Matching(is_erased) => {
                self.remove_where(|it| it.ids().iter().any(|id| is_erased(id)))
            }
            ErasedIds::Hashes(hashes) => {
                let slots = hashes.iter().flat_map(|hash| self.index.with_hash(*hash));
                BTreeSet::from_iter(slots).into_iter().map(|slot| self.remove_slot(slot)).collect()
            }
        }
    }

    pub(super) fn due_by(&self, latest: LogTime) -> impl Iterator<Item = &T> {
        self.deadlines
            .iter()
            .take_while(move |(at, _)| *at <= latest)
            .filter_map(|(_, key)| self.get(key))
    }

    pub(super) fn next_deadline(&self) -> Option<LogTime> {
        self.deadlines.first().map(|(deadline, _)| *deadline)
    }

    /// Removes and returns the entry with the earliest deadline, unless that is after `latest`.
    /// Replicas select the same entry.
    pub(super) fn pop_due(&mut self, latest: LogTime) -> Option<T> {
        let (_, key) = self.deadlines.first().filter(|(at, _)| *at <= latest)?.clone();
        self.remove(&key)
    }

    /// Rebuilds the index if the key of erasures has changed, which happens once in a cluster.
    pub(super) fn set_hash_key(&mut self, hash_key: u128) {
        if self.index.hash_key != hash_key {
            self.index = IdIndex { hash_key, ..IdIndex::default() };
            self.entries.slots().for_each(|slot| self.index.insert(slot, self.entries.get(slot)));
        }
    }

    pub(super) fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        mode.of(&self.entries, (), digest)
    }

    pub(super) fn update_cached_hash(&mut self, digest: &mut Digest) {
        self.entries.update_cached_hash(digest);
    }

    pub(super) fn fork(&self) -> CustomerFork<T> {
        CustomerFork { entries: self.entries.fork(), index: self.index.clone() }
    }
}

/// The customers to erase.
#[derive(Clone, Copy)]
pub(super) enum ErasedIds<'a> {
    /// Hashes under the cluster's key.
    Hashes(&'a [u128]),
    /// The ids that satisfy a predicate. A restore may have hashes under another key.
    Matching(&'a dyn Fn(&str) -> bool),
}

/// An immutable copy of a [`CustomerTable`].
pub(crate) struct CustomerFork<T: CustomerEntry> {
    entries: Fork<T>,
    index: IdIndex,
}

impl<T: CustomerEntry> CustomerFork<T> {
    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        self.entries.iter()
    }

    pub(super) fn with_id<'a>(&'a self, id: &str) -> impl Iterator<Item = &'a T> + use<'a, T> {
        self.index.with_id(id).into_iter().map(|slot| self.entries.get(slot))
    }
}
