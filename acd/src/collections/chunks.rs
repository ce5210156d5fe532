//! A FIFO list that is cheap to fork.
//!
//! Values are stored in chunks behind `Arc`. Cloning copies only the chunk pointers (1,563 for
//! 100,000 values), and a shared chunk is copied on write.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::collections::shared::make_mut;

/// The number of values in each chunk of a `Chunks` list. Copying a chunk of this size on write
/// takes a few microseconds.
const CHUNK_LEN: u64 = 64;

/// A FIFO list that is cheap to clone, because clones share its chunks copy-on-write. A value's
/// position counts from the first value ever pushed, so removals do not change it.
#[derive(Clone, Debug)]
pub struct Chunks<T> {
    chunks: VecDeque<Arc<Vec<T>>>,
    /// The position of the oldest value still in the list. Values before it in the same chunk are
    /// still stored, but count as removed.
    first: u64,
    /// The position that the next pushed value will get.
    next: u64,
}

impl<T> Default for Chunks<T> {
    fn default() -> Self {
        Self { chunks: VecDeque::new(), first: 0, next: 0 }
    }
}

impl<T: PartialEq> PartialEq for Chunks<T> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for Chunks<T> {}

impl<T: Clone> FromIterator<T> for Chunks<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut list = Self::default();
        list.extend(values);
        list
    }
}

impl<T: Clone> Extend<T> for Chunks<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        for value in values {
            self.push(value);
        }
    }
}

impl<T> Chunks<T> {
    /// Returns the number of values.
    pub fn len(&self) -> usize {
        (self.next - self.first) as usize
    }

    /// Returns whether the list is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn first(&self) -> Option<&T> {
        self.get(self.first)
    }

    /// Returns whether the value pushed at `position` is still in the list.
    pub(crate) fn contains(&self, position: u64) -> bool {
        (self.first..self.next).contains(&position)
    }

    /// Returns the value pushed at `position`, or `None` if it is not in the list.
    pub(crate) fn get(&self, position: u64) -> Option<&T> {
        if !self.contains(position) {
            return None;
        }
        let chunk = self.chunks.get((position / CHUNK_LEN - self.first / CHUNK_LEN) as usize)?;
        chunk.get((position % CHUNK_LEN) as usize)
    }

    /// Removes the oldest value from the list, if there is one.
    pub(crate) fn remove_first(&mut self) {
        if self.first == self.next {
            return;
        }
        self.first += 1;
        if self.first.is_multiple_of(CHUNK_LEN) {
            self.chunks.pop_front();
        }
    }

    /// Iterates over the list's values, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        let forgotten = (self.first % CHUNK_LEN) as usize;
        self.chunks.iter().flat_map(|chunk| chunk.iter()).skip(forgotten)
    }
}

impl<T: Clone> Chunks<T> {
    /// Returns a mutable reference to the value at `position`, first copying its chunk if a clone
    /// of the list shares it.
    pub(crate) fn get_mut(&mut self, position: u64) -> Option<&mut T> {
        if !self.contains(position) {
            return None;
        }
        let chunk =
            self.chunks.get_mut((position / CHUNK_LEN - self.first / CHUNK_LEN) as usize)?;
        make_mut(chunk).get_mut((position % CHUNK_LEN) as usize)
    }

    /// Appends a value and returns its position.
    pub(crate) fn push(&mut self, value: T) -> u64 {
        let position = self.next;
        if position.is_multiple_of(CHUNK_LEN) {
            self.chunks.push_back(Arc::new(Vec::with_capacity(CHUNK_LEN as usize)));
        }
        let Some(last) = self.chunks.back_mut() else {
            unreachable!("a chunk with free space must exist");
        };
        make_mut(last).push(value);
        self.next += 1;
        position
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(list: &Chunks<u64>) -> Vec<u64> {
        list.iter().copied().collect()
    }

    #[test]
    fn positions_are_stable_across_pushes_and_removals() {
        let mut list = Chunks::default();
        for n in 0..1_000 {
            assert_eq!(list.push(n), n);
            if n % 3 != 0 {
                list.remove_first();
            }
            let first = list.first;
            assert_eq!(all(&list), (first..=n).collect::<Vec<_>>());
            assert_eq!(list.len() as u64, n + 1 - first);
            assert_eq!(list.get(n), Some(&n));
            assert_eq!(list.get(first.wrapping_sub(1)), None);
            assert_eq!(list.get(n + 1), None);
        }
    }

    #[test]
    fn emptied_list_accepts_new_values() {
        for count in [1, 63, 64, 65, 128] {
            let mut list = Chunks::default();
            (0..count).for_each(|n| {
                list.push(n);
            });
            (0..count + 1).for_each(|_| list.remove_first());
            assert_eq!((list.len(), list.first()), (0, None));
            assert_eq!(list.push(7), count);
            assert_eq!(all(&list), [7]);
        }
    }

    #[test]
    fn clone_is_unaffected_by_later_changes() {
        let mut list = Chunks::default();
        (0..100).for_each(|n| {
            list.push(n);
        });
        (0..10).for_each(|_| list.remove_first());
        let fork = list.clone();
        (0..80).for_each(|_| list.remove_first());
        (100..300).for_each(|n| {
            list.push(n);
        });
        assert_eq!(all(&fork), (10..100).collect::<Vec<_>>());
        assert_eq!(all(&list), (90..300).collect::<Vec<_>>());
    }
}
