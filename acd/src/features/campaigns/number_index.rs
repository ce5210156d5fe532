//! A compact multimap from the keyed hashes of telephone numbers to small integers.
//!
//! An entry takes 8 bytes: 48 bits of the hash, of which 12 select a bucket, and a 28-bit value.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_128_with_seed;

use crate::rejection::Rejection;
use crate::table::HashMode;

const BUCKETS: u64 = 1 << 12;
/// The largest value, and the mask of an entry's value.
pub(super) const VALUE_MAX: u64 = (1 << 28) - 1;

/// The entries, sorted within each bucket. Clones share unchanged buckets.
#[derive(Clone, Default)]
pub(super) struct NumberIndex {
    buckets: Arc<BTreeMap<u64, Arc<Vec<u64>>>>,
    sum: u128,
}

fn sum_of(bucket: u64, entries: &[u64]) -> u128 {
    entries
        .iter()
        .map(|it| xxh3_128_with_seed(&it.to_le_bytes(), bucket))
        .fold(0, u128::wrapping_add)
}

/// Returns the positions of the entries of `hash` whose values are at least `min`.
fn positions(entries: &[u64], hash: u64, min: u64) -> Range<usize> {
    entries.partition_point(|it| *it < hash & !VALUE_MAX | min)
        ..entries.partition_point(|it| *it <= hash | VALUE_MAX)
}

impl NumberIndex {
    fn update(&mut self, bucket: u64, change: impl FnOnce(&mut Vec<u64>)) {
        let buckets = Arc::make_mut(&mut self.buckets);
        let entries = Arc::make_mut(buckets.entry(bucket).or_default());
        self.sum = self.sum.wrapping_sub(sum_of(bucket, entries));
        change(entries);
        self.sum = self.sum.wrapping_add(sum_of(bucket, entries));
        if entries.is_empty() {
            buckets.remove(&bucket);
        }
    }

    /// Iterates over the values of `hash` that are at least `min`, in ascending order.
    pub(super) fn values(&self, hash: u64, min: u64) -> impl ExactSizeIterator<Item = u64> {
        let entries = self.buckets.get(&(hash % BUCKETS)).map_or(&[][..], |it| it.as_slice());
        entries[positions(entries, hash, min)].iter().map(|it| it & VALUE_MAX)
    }

    /// Adds an entry, and drops the entries of its bucket whose values are below `min`.
    pub(super) fn insert(&mut self, hash: u64, value: u64, min: u64) {
        let entry = hash & !VALUE_MAX | value;
        self.update(hash % BUCKETS, |entries| {
            entries.retain(|it| it & VALUE_MAX >= min);
            entries.insert(entries.partition_point(|it| *it < entry), entry);
        });
    }

    /// Removes the first entry of `hash` whose value is at least `min`.
    pub(super) fn remove_first(&mut self, hash: u64, min: u64) {
        self.update(hash % BUCKETS, |entries| {
            if let Some(at) = positions(entries, hash, min).next() {
                entries.remove(at);
            }
        });
    }

    /// Removes the entries whose values satisfy `predicate`. Scans all entries.
    pub(super) fn remove_where(&mut self, predicate: impl Fn(u64) -> bool) {
        let is_match = |entry: &u64| predicate(entry & VALUE_MAX);
        let affected = self.buckets.iter().filter(|(_, all)| all.iter().any(is_match));
        for bucket in Vec::from_iter(affected.map(|(at, _)| *at)) {
            self.update(bucket, |entries| entries.retain(|it| !is_match(it)));
        }
    }

    /// Drops the buckets in which all values are below `min`.
    pub(super) fn drop_buckets_below(&mut self, min: u64) {
        let expired =
            self.buckets.iter().filter(|(_, all)| all.iter().all(|it| it & VALUE_MAX < min));
        for bucket in Vec::from_iter(expired.map(|(at, _)| *at)) {
            self.update(bucket, Vec::clear);
        }
    }

    pub(super) fn hash(&self, mode: HashMode) -> u128 {
        match mode {
            HashMode::Recompute => {
                self.buckets.iter().map(|(at, it)| sum_of(*at, it)).fold(0, u128::wrapping_add)
            }
            _ => self.sum,
        }
    }

    /// Iterates over the snapshot items. `campaign` is empty for the index that campaigns share.
    pub(super) fn items(&self, campaign: &str) -> impl Iterator<Item = v1::RecentAttempts> {
        self.buckets.iter().map(move |(at, it)| v1::RecentAttempts {
            bucket: *at as u32,
            attempts: it.to_vec(),
            campaign: String::from(campaign),
        })
    }

    pub(super) fn restore(&mut self, bucket: u32, stored: Vec<u64>) -> Result<(), Rejection> {
        if u64::from(bucket) >= BUCKETS || !stored.is_sorted() {
            return Err(Rejection::Malformed { what: "RecentAttempts".into() });
        }
        self.update(bucket.into(), |entries| *entries = stored);
        Ok(())
    }
}
