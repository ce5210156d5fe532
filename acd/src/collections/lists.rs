//! Helpers for short lists.

use alloc::vec::Vec;

/// Collects the distinct `items` in order of first occurrence. Takes quadratic time.
pub(crate) fn deduplicated<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut once = Vec::new();
    for item in items {
        if !once.contains(&item) {
            once.push(item);
        }
    }
    once
}
