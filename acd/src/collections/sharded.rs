//! A large map keyed by hashes that is cheap to fork.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;

use crate::collections::shared::make_mut;

/// Number of leading key bits that select a shard. With five million keys, a change to a forked map
/// copies 4,096 pointers and about 1,200 values.
const SHARD_BITS: u32 = 12;

/// A sorted map whose clones share its shards copy-on-write. Keys should be evenly distributed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ShardedMap<V> {
    shards: Arc<BTreeMap<u16, Arc<BTreeMap<u128, V>>>>,
    len: usize,
}

impl<V> Default for ShardedMap<V> {
    fn default() -> Self {
        Self { shards: Arc::default(), len: 0 }
    }
}

fn shard_of(key: u128) -> u16 {
    (key >> (u128::BITS - SHARD_BITS)) as u16
}

impl<V> ShardedMap<V> {
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn get(&self, key: u128) -> Option<&V> {
        self.shards.get(&shard_of(key))?.get(&key)
    }

    /// Iterates over the entries whose keys are at least `first`, in key order.
    pub(crate) fn range_from(&self, first: u128) -> impl Iterator<Item = (u128, &V)> {
        let shards = self.shards.range(shard_of(first)..);
        shards.flat_map(move |(_, shard)| shard.range(first..)).map(|(key, value)| (*key, value))
    }

    /// Iterates over the values in key order, skipping `count` of them a shard at a time.
    pub(crate) fn values_after(&self, mut count: usize) -> impl Iterator<Item = &V> {
        let mut shards = self.shards.values().peekable();
        while let Some(shard) = shards.next_if(|shard| shard.len() <= count) {
            count -= shard.len();
        }
        shards.flat_map(|shard| shard.values()).skip(count)
    }
}

impl<V: Clone> ShardedMap<V> {
    /// Inserts a value and returns the one that it replaces.
    pub(crate) fn insert(&mut self, key: u128, value: V) -> Option<V> {
        let shard = make_mut(&mut self.shards).entry(shard_of(key)).or_default();
        let replaced = make_mut(shard).insert(key, value);
        self.len += usize::from(replaced.is_none());
        replaced
    }

    pub(crate) fn remove(&mut self, key: u128) {
        if let Some(shard) = make_mut(&mut self.shards).get_mut(&shard_of(key)) {
            self.len -= usize::from(make_mut(shard).remove(&key).is_some());
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    fn key(n: u128) -> u128 {
        n.wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835)
    }

    #[test]
    fn iterates_like_a_sorted_map() {
        let (mut map, mut expected) = (ShardedMap::default(), BTreeMap::new());
        for n in 0..12_000 {
            assert_eq!(map.insert(key(n % 9_000), n), expected.insert(key(n % 9_000), n));
        }
        assert_eq!(map.len(), 9_000);
        for count in [0, 1, 2, 3, 4_500, 8_999, 9_000, usize::MAX] {
            assert!(map.values_after(count).eq(expected.values().skip(count)), "{count}");
        }
        for first in [0, key(7), key(7) + 1, u128::MAX] {
            let expected = expected.range(first..).map(|(key, value)| (*key, value));
            assert!(map.range_from(first).eq(expected), "{first}");
        }
    }

    #[test]
    fn change_to_a_fork_copies_one_shard() {
        let mut map = ShardedMap::default();
        for n in 0..9_000 {
            map.insert(key(n), n);
        }
        let fork = map.clone();
        map.insert(key(5), 0);
        assert_eq!((map.get(key(5)), fork.get(key(5))), (Some(&0), Some(&5)));
        let pairs: Vec<_> = map.shards.values().zip(fork.shards.values()).collect();
        assert_eq!(pairs.iter().filter(|(own, forked)| !Arc::ptr_eq(own, forked)).count(), 1);
    }
}
