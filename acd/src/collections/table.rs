//! The main tables: entities in numbered slots, looked up by id through a hash index.
//!
//! - Slots are a replica-local optimisation. They differ between replicas after a restore, so a
//!   slot must never affect a hash, an event or an ordering.
//! - Slots are stored in pages behind `Arc`. `fork` copies the page pointers, in under 0.1 ms for
//!   100,000 entities, and pages are copied on write while a fork is alive. This lets a snapshot be
//!   written while the state machine keeps running.
//! - Every write goes through `get_mut`, which marks the slot as changed. After each command, the
//!   timers of changed slots are updated. Entities that change often are rehashed lazily, once for
//!   many changes: see [`Entity::UNHASHED_MAX`].

use alloc::collections::{BTreeMap, VecDeque};
use alloc::{sync::Arc, vec::Vec};
use core::fmt;
use core::marker::PhantomData;

use hashbrown::HashTable;
use xxhash_rust::xxh3::xxh3_64;

use crate::collections::bits::DenseBits;
use crate::collections::digest::Digest;
use crate::collections::shared::make_mut;

/// Number of entities per copy-on-write page of a table. A page of contacts is about 10 KiB:
/// copying one takes a microsecond or two, and forking 100,000 contacts copies 3,125 pointers.
const PAGE_LEN: usize = 32;

/// The index of an entity in its table.
pub struct Slot<T> {
    number: u32,
    of: PhantomData<fn() -> T>,
}

impl<T> Slot<T> {
    pub(crate) fn new(number: u32) -> Self {
        Self { number, of: PhantomData }
    }

    /// Returns the slot as an index into an array parallel to the table.
    pub(crate) fn index(self) -> usize {
        self.number as usize
    }
}

impl<T> Clone for Slot<T> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<T> Copy for Slot<T> {}
impl<T> PartialEq for Slot<T> {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}
impl<T> Eq for Slot<T> {}
impl<T> PartialOrd for Slot<T> {
    fn partial_cmp(&self, other: &Self) -> Option<core::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl<T> Ord for Slot<T> {
    fn cmp(&self, other: &Self) -> core::cmp::Ordering {
        self.number.cmp(&other.number)
    }
}
impl<T> core::hash::Hash for Slot<T> {
    fn hash<H: core::hash::Hasher>(&self, state: &mut H) {
        self.number.hash(state);
    }
}
impl<T> fmt::Debug for Slot<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}", self.number)
    }
}

/// Maps table slots to the hashes of their entities' ids, so that an entity that refers to another
/// hashes its id rather than its slot number. Implemented by tables and their copy-on-write
/// snapshots.
pub trait KeyHashes<T> {
    /// Returns the hash of an entity's id, which is identical on every replica.
    fn key_hash(&self, slot: Slot<T>) -> u64;
}

/// Looks up entities by id. Implemented by tables and by the index of a table snapshot.
pub(crate) trait Find<T> {
    /// Returns the slot of the entity with id `key`.
    fn slot_of(&self, key: &str) -> Option<Slot<T>>;
}

/// A value stored in a [`Table`].
pub trait Entity: Clone {
    /// The other tables that this entity refers to by slot. `digest` uses them to hash ids instead
    /// of slot numbers, which differ between replicas.
    type Names<'a>: Copy;
    /// Tag that prefixes entities of this type in the state hash, to distinguish them from other
    /// types.
    const KIND: u8;
    /// Maximum number of modified entities whose update of the state hash may be deferred.
    ///
    /// A higher value coalesces more changes, but adds 0.2 µs per deferred entity to each
    /// computation of the state hash. Tables that rarely change use 0.
    const UNHASHED_MAX: usize = 0;

    /// Returns the entity's id.
    fn key(&self) -> &str;

    /// Writes to `out` every field of the entity that replicas must agree on. References to other
    /// entities are hashed by id, which `names` supplies.
    fn digest(&self, names: Self::Names<'_>, out: &mut Digest);
}

/// A page of entities, with `None` for a free slot. This is an array rather than a `Vec` because a
/// command reads about forty entities, and each read saves an indirection and a bounds check.
type Page<T> = Arc<[Option<T>; PAGE_LEN]>;

/// The cached hashes of the entity in one table slot. Kept outside the table's pages, because
/// copy-on-write snapshots do not need them.
#[derive(Clone, Copy, Default)]
struct SlotMeta {
    /// Hash of the entity's id. An entity that refers to this one includes it in the state hash
    /// instead of the slot number, which differs between replicas.
    key_hash: u64,
    /// The entity's 128-bit hash as last added to the table's share of the state hash, or 0 if not
    /// yet added. Stored as two halves, low half first, to avoid padding.
    summed_hash: [u64; 2],
}

impl SlotMeta {
    fn summed_hash(&self) -> u128 {
        u128::from(self.summed_hash[0]) | u128::from(self.summed_hash[1]) << 64
    }

    fn set_summed_hash(&mut self, hash: u128) {
        self.summed_hash = [hash as u64, (hash >> 64) as u64];
    }
}

/// A table of entities, such as contacts or agents, stored in numbered slots and indexed by id.
#[derive(Clone)]
pub struct Table<T: Entity> {
    pages: Vec<Page<T>>,
    free: Vec<u32>,
    /// Slots, keyed by the hash of their entity's id.
    index: HashTable<u32>,
    /// Slots written by the current command. May contain duplicates if many slots were written.
    changed: Vec<u32>,
    /// Slots of modified entities whose hashes have not yet been updated in `sum`, oldest first.
    unhashed: VecDeque<u32>,
    is_unhashed: DenseBits,
    /// Hash metadata for each entity, indexed by slot.
    meta: Vec<SlotMeta>,
    len: usize,
    /// The table's share of the state hash: the wrapping sum of each entity's most recently
    /// computed hash.
    sum: u128,
}

impl<T: Entity> Default for Table<T> {
    fn default() -> Self {
        Self {
            pages: Vec::new(),
            free: Vec::new(),
            index: HashTable::new(),
            changed: Vec::new(),
            unhashed: VecDeque::new(),
            is_unhashed: DenseBits::default(),
            meta: Vec::new(),
            len: 0,
            sum: 0,
        }
    }
}

impl<T: Entity> Table<T> {
    /// Reserves capacity for `count` entities, to avoid a pause for index growth under load.
    pub(crate) fn reserve(&mut self, count: usize) {
        let notes = &self.meta;
        self.index.reserve(count, |number| notes[*number as usize].key_hash);
    }

    /// Returns the number of entities.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns `true` if the table is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the slot of the entity with id `key`.
    pub fn find(&self, key: &str) -> Option<Slot<T>> {
        self.find_bytes(key.as_bytes())
    }

    /// Returns the slot of the entity whose id equals `key`, which need not be valid UTF-8.
    pub(crate) fn find_bytes(&self, key: &[u8]) -> Option<Slot<T>> {
        let has_key = |value: &T| value.key().as_bytes() == key;
        let is_match = |number: &u32| self.value(*number).is_some_and(has_key);
        self.index.find(xxh3_64(key), is_match).map(|number| Slot::new(*number))
    }

    /// Returns the entity with id `key`.
    pub fn by_key(&self, key: &str) -> Option<&T> {
        self.find(key).map(|slot| self.get(slot))
    }

    fn value(&self, number: u32) -> Option<&T> {
        let number = number as usize;
        self.pages[number / PAGE_LEN][number % PAGE_LEN].as_ref()
    }

    fn value_mut(&mut self, number: u32) -> &mut Option<T> {
        let number = number as usize;
        &mut make_mut(&mut self.pages[number / PAGE_LEN])[number % PAGE_LEN]
    }

    /// Returns the entity in `slot`.
    ///
    /// # Panics
    ///
    /// Panics if the slot is empty. This should not happen, because an entity is removed together
    /// with the references to its slot.
    pub fn get(&self, slot: Slot<T>) -> &T {
        match self.value(slot.number) {
            Some(value) => value,
            None => unreachable!("a referenced slot must be occupied"),
        }
    }

    /// Returns the entity in `slot`, or `None` if the slot is free. If the original entity was
    /// removed, the slot may now hold a different one.
    pub(crate) fn try_get(&self, slot: Slot<T>) -> Option<&T> {
        self.pages.get(slot.index() / PAGE_LEN)?[slot.index() % PAGE_LEN].as_ref()
    }

    /// Returns the entity in `slot` mutably and marks it for rehashing.
    ///
    /// # Panics
    ///
    /// Panics if the slot is empty, like [`Table::get`].
    pub(crate) fn get_mut(&mut self, slot: Slot<T>) -> &mut T {
        self.mark_changed(slot.number);
        match self.value_mut(slot.number) {
            Some(value) => value,
            None => unreachable!("a referenced slot must be occupied"),
        }
    }

    /// Marks a slot as changed. Checks only the most recently marked slots for duplicates, because
    /// a command writes few entities, mostly repeatedly.
    fn mark_changed(&mut self, number: u32) {
        if !self.changed.iter().rev().take(4).any(|recent| *recent == number) {
            self.changed.push(number);
        }
    }

    /// Adds an entity whose id is not in the table yet.
    pub(crate) fn insert(&mut self, value: T) -> Slot<T> {
        let key_hash = xxh3_64(value.key().as_bytes());
        debug_assert!(self.find(value.key()).is_none(), "the id must not already exist");
        let number = self.free.pop().unwrap_or_else(|| {
            let number = self.meta.len();
            if number.is_multiple_of(PAGE_LEN) {
                self.pages.push(Arc::new([const { None }; PAGE_LEN]));
            }
            self.meta.push(SlotMeta::default());
            number as u32
        });
        *self.value_mut(number) = Some(value);
        self.meta[number as usize].key_hash = key_hash;
        let notes = &self.meta;
        self.index.insert_unique(key_hash, number, |number| notes[*number as usize].key_hash);
        self.len += 1;
        self.mark_changed(number);
        Slot::new(number)
    }

    /// Removes an entity.
    pub(crate) fn remove(&mut self, slot: Slot<T>) -> T {
        let number = slot.number;
        let Some(value) = self.value_mut(number).take() else {
            unreachable!("a referenced slot must be occupied");
        };
        let notes = &mut self.meta[number as usize];
        self.sum = self.sum.wrapping_sub(notes.summed_hash());
        notes.set_summed_hash(0);
        if let Ok(entry) = self.index.find_entry(notes.key_hash, |other| *other == number) {
            entry.remove();
        }
        self.free.push(number);
        self.len -= 1;
        self.mark_changed(number);
        value
    }

    /// Calls `each` for every slot that the current command changed, in arbitrary order, and queues
    /// those slots for rehashing. Called at the end of each command; a removed entity is passed as
    /// `None`.
    #[inline]
    pub(crate) fn drain_changed(&mut self, mut each: impl FnMut(Slot<T>, Option<&T>)) {
        while let Some(number) = self.changed.pop() {
            if self.is_unhashed.insert(number) {
                self.unhashed.push_back(number);
            }
            each(Slot::new(number), self.value(number));
        }
    }

    /// Updates the table's share of the state hash for the least recently queued modified entities,
    /// until at most [`Entity::UNHASHED_MAX`] still await rehashing.
    pub(crate) fn hash_oldest(&mut self, names: T::Names<'_>, digest: &mut Digest) {
        while self.unhashed.len() > T::UNHASHED_MAX {
            let Some(number) = self.unhashed.pop_front() else { break };
            self.is_unhashed.remove(number);
            let Some(value) = self.value(number) else {
                continue; // Removed since the write; its hash was subtracted on removal.
            };
            let hash = entity_hash(value, names, digest);
            let notes = &mut self.meta[number as usize];
            self.sum = self.sum.wrapping_sub(notes.summed_hash()).wrapping_add(hash);
            notes.set_summed_hash(hash);
        }
    }

    /// Limits the backlog of unhashed changes in a table whose entities have no timers.
    pub(crate) fn update_cached_hash(&mut self, digest: &mut Digest)
    where
        for<'a> T::Names<'a>: Default,
    {
        self.drain_changed(|_, _| {});
        self.hash_oldest(Default::default(), digest);
    }

    /// Removes the entity with this key, and returns whether it existed.
    pub(crate) fn remove_key(&mut self, key: &str) -> bool {
        self.find(key).map(|slot| self.remove(slot)).is_some()
    }

    /// Removes the entities that match `predicate`, and returns whether there were any.
    pub(crate) fn remove_where(&mut self, predicate: impl Fn(&T) -> bool) -> bool {
        let slots: Vec<_> = self.slots().filter(|slot| predicate(self.get(*slot))).collect();
        slots.iter().for_each(|slot| drop(self.remove(*slot)));
        !slots.is_empty()
    }

    /// Returns the table's share of the state hash: the wrapping sum of all entities' hashes.
    /// Entities whose rehashing was deferred are hashed on the fly.
    pub(crate) fn sum(&self, names: T::Names<'_>, digest: &mut Digest) -> u128 {
        self.capture_hash_sum().sum(names, digest)
    }

    /// Captures the table's current share of the state hash so that its computation can be finished
    /// later. Copies one pointer per entity that awaits rehashing.
    pub(crate) fn capture_hash_sum(&self) -> PartialHashSum<T> {
        let is_new = |number: &&u32| !self.is_unhashed.contains(**number);
        let mut changed: Vec<u32> = self.changed.iter().filter(is_new).copied().collect();
        changed.sort_unstable();
        changed.dedup();
        let (mut pending, mut hashed_sum) = (Vec::new(), self.sum);
        for number in self.unhashed.iter().chain(&changed) {
            let number = *number as usize;
            hashed_sum = hashed_sum.wrapping_sub(self.meta[number].summed_hash());
            pending.push((self.pages[number / PAGE_LEN].clone(), number % PAGE_LEN));
        }
        PartialHashSum { pending, hashed_sum }
    }

    /// Recomputes the sum of all entities' hashes from scratch, which detects corruption in
    /// unmodified entities.
    pub(crate) fn recompute_sum(&self, names: T::Names<'_>, digest: &mut Digest) -> u128 {
        self.iter().fold(0, |sum: u128, value| sum.wrapping_add(entity_hash(value, names, digest)))
    }

    /// Returns all occupied slots. Callers must not depend on the order.
    pub(crate) fn slots(&self) -> impl Iterator<Item = Slot<T>> {
        slots(&self.pages)
    }

    /// Returns all entities. Callers must not depend on the order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.pages.iter().flat_map(|page| page.iter().flatten())
    }

    /// Returns a copy-on-write snapshot of the table.
    pub(crate) fn fork(&self) -> Fork<T> {
        Fork { pages: self.pages.clone() }
    }
}

/// How to obtain the sum of the hashes of a table's entities, which is that table's contribution to
/// the state hash.
#[derive(Clone, Copy)]
pub(crate) enum HashMode {
    /// Use the table's cached sum of hashes, and hash only the entities that changed recently.
    Cached,
    /// Hash every entity in the table from scratch, ignoring the cached sum.
    Recompute,
}

impl HashMode {
    /// Returns the sum of the hashes of the entities in `table`.
    pub(crate) fn of<T: Entity>(
        self,
        table: &Table<T>,
        names: T::Names<'_>,
        digest: &mut Digest,
    ) -> u128 {
        match self {
            Self::Cached => table.sum(names, digest),
            Self::Recompute => table.recompute_sum(names, digest),
        }
    }
}

impl<T: Entity> KeyHashes<T> for Table<T> {
    fn key_hash(&self, slot: Slot<T>) -> u64 {
        self.meta[slot.index()].key_hash
    }
}

impl<T: Entity> Find<T> for Table<T> {
    fn slot_of(&self, key: &str) -> Option<Slot<T>> {
        self.find(key)
    }
}

/// A table's share of the state hash at one point in time, with the hashing of recently modified
/// entities left for later.
pub(crate) struct PartialHashSum<T: Entity> {
    /// Page and offset of each entity that is still to be hashed. The slot is empty if the entity
    /// was removed.
    pending: Vec<(Page<T>, usize)>,
    /// Wrapping sum of the hashes of all entities that are not in `pending`.
    hashed_sum: u128,
}

impl<T: Entity> PartialHashSum<T> {
    /// Hashes the pending entities and returns the table's share of the state hash: the wrapping
    /// sum of all entities' hashes.
    pub(crate) fn sum(&self, names: T::Names<'_>, digest: &mut Digest) -> u128 {
        let waiting = self.pending.iter().filter_map(|(page, place)| page[*place].as_ref());
        waiting
            .fold(self.hashed_sum, |sum, value| sum.wrapping_add(entity_hash(value, names, digest)))
    }
}

fn entity_hash<T: Entity>(value: &T, names: T::Names<'_>, digest: &mut Digest) -> u128 {
    digest.start(T::KIND);
    value.digest(names, digest);
    digest.finish()
}

fn slots<T>(pages: &[Page<T>]) -> impl Iterator<Item = Slot<T>> {
    let numbered = pages.iter().flat_map(|page| page.iter()).enumerate();
    numbered.filter(|(_, value)| value.is_some()).map(|(n, _)| Slot::new(n as u32))
}

/// A point-in-time snapshot of a table.
pub(crate) struct Fork<T: Entity> {
    pages: Vec<Page<T>>,
}

impl<T: Entity> Fork<T> {
    /// Returns all entities. Callers must not depend on the order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.pages.iter().flat_map(|page| page.iter().flatten())
    }

    /// Returns all entities with their slot numbers, in ascending order.
    pub(crate) fn numbered(&self) -> impl Iterator<Item = (usize, &T)> {
        let values = self.pages.iter().flat_map(|page| page.iter()).enumerate();
        values.filter_map(|(number, value)| Some((number, value.as_ref()?)))
    }

    /// Returns all occupied slots. Callers must not depend on the order.
    pub(crate) fn slots(&self) -> impl Iterator<Item = Slot<T>> {
        slots(&self.pages)
    }

    /// Returns an exclusive upper bound on slot numbers, for sizing parallel arrays.
    pub(crate) fn slots_max(&self) -> usize {
        self.pages.len() * PAGE_LEN
    }

    pub(crate) fn get(&self, slot: Slot<T>) -> &T {
        match &self.pages[slot.index() / PAGE_LEN][slot.index() % PAGE_LEN] {
            Some(value) => value,
            None => unreachable!("a referenced slot must be occupied"),
        }
    }
}

/// An index from id to slot for a table snapshot. Built on demand, because most readers do not look
/// up by id.
pub(crate) struct Index<'a, T>(BTreeMap<&'a str, Slot<T>>);

impl<'a, T: Entity> Index<'a, T> {
    pub(crate) fn of(fork: &'a Fork<T>) -> Self {
        Self(fork.slots().map(|slot| (fork.get(slot).key(), slot)).collect())
    }
}

impl<T> Find<T> for Index<'_, T> {
    fn slot_of(&self, key: &str) -> Option<Slot<T>> {
        self.0.get(key).copied()
    }
}

impl<T: Entity> KeyHashes<T> for Fork<T> {
    fn key_hash(&self, slot: Slot<T>) -> u64 {
        xxh3_64(self.get(slot).key().as_bytes())
    }
}

#[cfg(test)]
mod tests {
    use alloc::{collections::BTreeMap, format, string::String};

    use super::*;

    #[derive(Clone)]
    struct TestEntity {
        id: String,
        value: u64,
    }

    impl Entity for TestEntity {
        type Names<'a> = ();
        const KIND: u8 = 0;
        const UNHASHED_MAX: usize = 512;

        fn key(&self) -> &str {
            &self.id
        }

        fn digest(&self, (): (), out: &mut Digest) {
            out.str(&self.id).u64(self.value);
        }
    }

    /// Tests that the table's hash sum stays correct when each command writes all entities
    /// round-robin, marking slots several times, and the next command reuses the freed slots.
    #[test]
    fn hash_sum_stays_correct_across_writes_and_removals() {
        let (mut table, mut digest) = (Table::default(), Digest::default());
        for command in 0..40 {
            for number in 0..50 {
                table.insert(TestEntity { id: format!("{command}-{number}"), value: 0 });
            }
            let slots: Vec<_> = table.slots().collect();
            for slot in slots.iter().chain(&slots) {
                table.get_mut(*slot).value += command;
            }
            for slot in slots.iter().step_by(20) {
                table.remove(*slot);
            }
            let sum = table.recompute_sum((), &mut digest);
            assert_eq!(
                table.sum((), &mut digest),
                sum,
                "the sum matches before the command completes"
            );
            let mut reported = BTreeMap::new();
            table.drain_changed(|slot, thing| {
                reported.insert(slot, thing.is_some());
            });
            assert_eq!(reported.len(), slots.len());
            assert_eq!(reported.values().filter(|exists| **exists).count(), table.len());
            assert_eq!(
                table.sum((), &mut digest),
                sum,
                "the sum matches before anything is hashed"
            );
            table.hash_oldest((), &mut digest);
            assert_eq!(table.sum((), &mut digest), sum);
            assert!(table.unhashed.len() <= TestEntity::UNHASHED_MAX);
        }
        assert!(table.len() > TestEntity::UNHASHED_MAX, "some entries were hashed");
    }
}
