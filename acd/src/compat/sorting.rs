//! Thin wrappers around standard library functions, kept for existing users.

use alloc::collections::{BTreeMap, BTreeSet};
use core::cmp::Ordering;

/// Equivalent to [`slice::sort`].
pub fn sort<T: Ord>(list: &mut [T]) {
    list.sort();
}

/// Equivalent to [`slice::sort_by`].
pub fn sort_by<T>(list: &mut [T], compare: impl FnMut(&T, &T) -> Ordering) {
    list.sort_by(compare);
}

/// Equivalent to [`slice::sort_by_key`].
pub fn sort_by_key<T, K: Ord>(list: &mut [T], key: impl FnMut(&T) -> K) {
    list.sort_by_key(key);
}

/// Equivalent to [`slice::sort_by_cached_key`].
pub fn sort_by_cached_key<T, K: Ord>(list: &mut [T], key: impl FnMut(&T) -> K) {
    list.sort_by_cached_key(key);
}

/// Shorthands for [`Iterator::collect`] into ordered maps and sets.
pub trait IntoSorted: Iterator + Sized {
    /// Collects key-value pairs into a map.
    fn into_map<K: Ord, V>(self) -> BTreeMap<K, V>
    where
        Self: Iterator<Item = (K, V)>,
    {
        self.collect()
    }

    /// Collects the items into a set.
    fn into_set(self) -> BTreeSet<Self::Item>
    where
        Self::Item: Ord,
    {
        self.collect()
    }
}

impl<I: Iterator> IntoSorted for I {}
