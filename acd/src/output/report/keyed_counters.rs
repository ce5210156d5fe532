//! Keyed counters that are looked up by hash and listed in key order.
//!
//! A sorted map would need about six id comparisons for each of the several counters that every
//! contact updates.

use alloc::vec::Vec;

use hashbrown::HashTable;

use crate::collections::chunks::Chunks;

/// A key with a hash that is the same on all replicas.
pub trait Hashed: Ord {
    /// Returns the key's hash, which is the same on all replicas.
    fn hash(&self) -> u64;
}

/// A map from keys to counters. Cloning copies only pointers and the index, so a report can read a
/// clone while counting continues.
#[derive(Clone, Debug)]
#[doc(alias = "CounterMap")]
pub struct Counted<K, V> {
    rows: Chunks<(K, V)>,
    /// A hash index from each key to its position in `rows`.
    index: HashTable<u32>,
}

impl<K, V> Default for Counted<K, V> {
    fn default() -> Self {
        Self { rows: Chunks::default(), index: HashTable::new() }
    }
}

impl<K: Hashed, V> Counted<K, V> {
    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Returns `true` if the map has no keys.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Returns all entries in arbitrary order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.rows.iter().map(|(key, value)| (key, value))
    }

    /// Returns all values in arbitrary order.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.rows.iter().map(|(_, value)| value)
    }

    /// Returns all entries in key order.
    pub fn sorted(&self) -> Vec<(&K, &V)> {
        let mut rows: Vec<_> = self.iter().collect();
        rows.sort_by_key(|(key, _)| *key);
        rows
    }

    /// Returns the first key inserted.
    pub(crate) fn first(&self) -> Option<&K> {
        self.rows.first().map(|(key, _)| key)
    }

    /// Returns the last key inserted.
    pub(crate) fn last(&self) -> Option<&K> {
        let last = (self.rows.len() as u64).checked_sub(1)?;
        self.rows.get(last).map(|(key, _)| key)
    }
}

impl<K: Hashed + Clone, V: Clone + Default> Counted<K, V> {
    /// Returns a mutable reference to the value whose key has `hash` and satisfies `is_match`. If
    /// there is none, inserts the key from `make_key` with a default value.
    pub(crate) fn of(
        &mut self,
        hash: u64,
        is_match: impl Fn(&K) -> bool,
        make_key: impl FnOnce() -> K,
    ) -> &mut V {
        let position = self.position_or_insert(hash, is_match, make_key);
        self.at(position)
    }

    /// Returns the position of the key that has `hash` and satisfies `is_match`, inserting the
    /// result of `make_key` if the key is absent. Positions are stable.
    pub(crate) fn position_or_insert(
        &mut self,
        hash: u64,
        is_match: impl Fn(&K) -> bool,
        make_key: impl FnOnce() -> K,
    ) -> u32 {
        let Self { rows, index } = self;
        let is_at = |at: &u32| rows.get(u64::from(*at)).is_some_and(|(key, _)| is_match(key));
        index.find(hash, is_at).copied().unwrap_or_else(|| {
            let at = rows.push((make_key(), V::default())) as u32;
            let hash_at = |at: &u32| rows.get(u64::from(*at)).map_or(0, |(key, _)| key.hash());
            index.insert_unique(hash, at, hash_at);
            at
        })
    }

    /// Returns whether the key at `position` satisfies `is_match`.
    pub(crate) fn key_matches_at(&self, position: u32, is_match: impl Fn(&K) -> bool) -> bool {
        self.rows.get(u64::from(position)).is_some_and(|(key, _)| is_match(key))
    }

    /// Returns a mutable reference to the value at `position`, as returned by `position_or_insert`.
    pub(crate) fn at(&mut self, position: u32) -> &mut V {
        let Some((_, value)) = self.rows.get_mut(u64::from(position)) else {
            unreachable!("every position must refer to an existing row");
        };
        value
    }

    /// Sets the value of a key.
    pub fn insert(&mut self, key: K, value: V) {
        *self.of(key.hash(), |other| *other == key, || key.clone()) = value;
    }
}

impl<K: Hashed + Clone, V: Clone + Default> Extend<(K, V)> for Counted<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, rows: I) {
        rows.into_iter().for_each(|(key, value)| self.insert(key, value));
    }
}

impl<K: Hashed + Clone, V: Clone + Default> FromIterator<(K, V)> for Counted<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(rows: I) -> Self {
        let mut counted = Self::default();
        counted.extend(rows);
        counted
    }
}

impl<K: Clone, V: Clone> IntoIterator for Counted<K, V> {
    type Item = (K, V);
    type IntoIter = alloc::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.rows.iter().cloned().collect::<Vec<_>>().into_iter()
    }
}

impl<K: Hashed, V: PartialEq> PartialEq for Counted<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.sorted() == other.sorted()
    }
}

impl<K: Hashed, V: Eq> Eq for Counted<K, V> {}
