//! Reusable numbers for classes.

use alloc::vec::Vec;

/// A slab that stores the matcher's classes (groups of interchangeable agents or contacts) by
/// number. Freed numbers are reused first, and numbers are local to this replica.
#[derive(Clone)]
pub(super) struct ClassSlab<T> {
    slots: Vec<Option<T>>,
    vacant: Vec<u32>,
}

impl<T> Default for ClassSlab<T> {
    fn default() -> Self {
        Self { slots: Vec::new(), vacant: Vec::new() }
    }
}

impl<T> ClassSlab<T> {
    /// Returns the item with this number.
    ///
    /// # Panics
    ///
    /// Panics if the number is vacant. All references to a number are removed together with its
    /// item.
    pub(super) fn get(&self, number: u32) -> &T {
        match &self.slots[number as usize] {
            Some(item) => item,
            None => unreachable!("a referenced routing class must exist"),
        }
    }

    /// Returns the item with this number mutably.
    ///
    /// # Panics
    ///
    /// Panics like [`ClassSlab::get`].
    pub(super) fn get_mut(&mut self, number: u32) -> &mut T {
        match &mut self.slots[number as usize] {
            Some(item) => item,
            None => unreachable!("a referenced routing class must exist"),
        }
    }

    /// Adds an item. Returns its number and whether that number has never been used before.
    pub(super) fn add(&mut self, item: T) -> (u32, bool) {
        if let Some(number) = self.vacant.pop() {
            self.slots[number as usize] = Some(item);
            return (number, false);
        }
        self.slots.push(Some(item));
        (self.slots.len() as u32 - 1, true)
    }

    /// Removes an item, freeing its number for reuse.
    ///
    /// # Panics
    ///
    /// Panics like [`ClassSlab::get`].
    pub(super) fn remove(&mut self, number: u32) -> T {
        let Some(item) = self.slots[number as usize].take() else {
            unreachable!("a referenced routing class must exist");
        };
        self.vacant.push(number);
        item
    }

    /// Iterates over the numbers of the occupied slab entries. The numbers are copied, so the slab
    /// may be modified during iteration.
    pub(super) fn numbers(&self) -> impl Iterator<Item = u32> + use<T> {
        let used = (0u32..).zip(&self.slots).filter(|(_, item)| item.is_some());
        used.map(|(number, _)| number).collect::<Vec<_>>().into_iter()
    }
}
