//! Collects and sorts the index keys of a segment's records.
//!
//! A contact has about 16 keys. Most of their names derive from attributes that many contacts
//! share: queue, site, ingress and outcome. These names are interned once per combination, as a
//! group. Names specific to one contact are not interned at all. Only the names need a comparison
//! sort, and the keys are then grouped by name with a counting sort.
//!
//! Memory use is 12 bytes per name or group of a record, 40 bytes per record, plus the names: about
//! 3 MB for 10,000 contacts, including the terms for erasure.

use std::mem::take;
use std::slice;

use hashbrown::HashTable;
use xxhash_rust::xxh3::xxh3_64;

use super::index::erasure_keys::ErasureTerm;
use super::index::{LOG_POSITION_BYTES, VISITS, encode_position, push_prefix};
use crate::error::StorageError;
use crate::yielding::yield_cpu;

/// The numbers that end an index key: timestamp, log index and ordinal. The fourth is the record's
/// offset, which is not part of the key.
pub(super) type KeyNumbers = [u64; 4];

/// Exclusive upper bound on the numbers of record index key kinds, each of which is a bit in
/// [`KINDS`](super::index::KINDS).
const KINDS_MAX: usize = 32;
/// Number of leading bytes of an index key's name (its kind and search term) that are compared as a
/// single integer when sorting.
const NAME_PREFIX_BYTES: usize = size_of::<u128>();
/// Expected number of previously unseen search terms that each record adds to the index (its
/// contact and customer ids), for preallocation. `NEW_BYTES_PER_RECORD` is their expected size.
const NEW_NAMES_PER_RECORD: usize = 2;
const NEW_BYTES_PER_RECORD: usize = 64;
/// Expected number of search terms, or groups of them, under which each record is indexed, for
/// preallocation: contact, customer, agent and one group.
const NAME_REFS_PER_RECORD: usize = 4;

#[derive(Default)]
pub struct SegmentKeys {
    names: Interner,
    /// The interned combinations of attributes that many records share (queue, site, ingress,
    /// outcome). Each identifies a group of search terms.
    groups: Interner,
    /// The ids of the interned search terms in each group, indexed by group id.
    members: Vec<Vec<u32>>,
    records: Vec<RecordPlace>,
    /// The search terms and groups of terms under which each record is indexed, each paired with
    /// the record's position.
    name_refs: Vec<(NameRef, u32)>,
    /// The terms that become keys only in an index that has the erasure key, each paired with the
    /// record's position.
    erasure_terms: Vec<(ErasureTerm, u32)>,
}

/// The id of an index key's name (its kind and search term), or of a group of names that many
/// records share.
#[derive(Clone, Copy)]
enum NameRef {
    Name(u32),
    Group(u32),
}

#[derive(Clone, Copy)]
struct RecordPlace {
    numbers: KeyNumbers,
    /// Data for identifying repeat contacts. Index keys for a contact's visit to a queue store it
    /// in place of the record's offset.
    visit: u64,
}

impl SegmentKeys {
    /// Creates a collection with capacity for the keys of `records` records.
    pub(super) fn with_record_capacity(records: usize) -> Self {
        let mut keys = Self::default();
        keys.names.bytes.reserve(records * NEW_BYTES_PER_RECORD);
        keys.names.ends.reserve(records * NEW_NAMES_PER_RECORD);
        keys.records.reserve(records);
        keys.name_refs.reserve(records * NAME_REFS_PER_RECORD);
        keys
    }

    /// Starts the next record, to which all index keys added afterwards belong.
    pub(super) fn begin_record(&mut self, numbers: KeyNumbers, visit: u64) {
        self.records.push(RecordPlace { numbers, visit });
    }

    /// Adds `bytes` to the offset of every record.
    pub(super) fn shift_offsets(&mut self, bytes: u64) {
        for RecordPlace { numbers: [_, _, _, offset], .. } in &mut self.records {
            *offset += bytes;
        }
    }

    fn add_name_ref(&mut self, named: NameRef) {
        self.name_refs.push((named, self.records.len() as u32 - 1));
    }

    /// Adds an index key for the current record, interning its search term `name` because other
    /// records share it.
    pub(super) fn push(&mut self, kind: u8, name: &str) {
        let name = self.names.number(|bytes| push_prefix(bytes, kind, name));
        self.add_name_ref(NameRef::Name(name));
    }

    /// Adds an index key for the current record without interning its search term `name`, which few
    /// other records share. A given kind must use either this method or `push` exclusively.
    pub(super) fn push_uninterned(&mut self, kind: u8, name: &str) {
        push_prefix(&mut self.names.bytes, kind, name);
        let name = self.names.finish_uninterned();
        self.add_name_ref(NameRef::Name(name));
    }

    /// Adds a term of the current record for [`add_erasure_keys`](Self::add_erasure_keys).
    pub(super) fn push_erasure_term(&mut self, term: ErasureTerm) {
        self.erasure_terms.push((term, self.records.len() as u32 - 1));
    }

    /// Adds the keys for erasure, hashing customers with `key`.
    pub(super) fn add_erasure_keys(&mut self, key: u128) {
        for (number, (term, record)) in take(&mut self.erasure_terms).into_iter().enumerate() {
            if number.is_multiple_of(512) {
                yield_cpu();
            }
            self.names.bytes.extend(term.prefix(key));
            let name = self.names.finish_uninterned();
            self.name_refs.push((NameRef::Name(name), record));
        }
    }

    /// Adds a group of index keys for the current record. The bytes that `describe` writes identify
    /// the group. `names` supplies its key kinds and search terms, and is called once per distinct
    /// group.
    pub(super) fn push_group(
        &mut self,
        describe: impl FnOnce(&mut Vec<u8>),
        names: impl FnOnce(&mut dyn FnMut(u8, &str)),
    ) {
        let group = self.groups.number(describe);
        if group as usize == self.members.len() {
            let mut members = Vec::new();
            names(&mut |kind, name| {
                members.push(self.names.number(|bytes| push_prefix(bytes, kind, name)));
            });
            self.members.push(members);
        }
        self.add_name_ref(NameRef::Group(group));
    }

    /// Calls `visitor` for each index key, with the id of its interned search term and the position
    /// of its record.
    fn for_each_name_ref(&self, mut visitor: impl FnMut(usize, u32)) {
        for (named, record) in &self.name_refs {
            match named {
                NameRef::Name(name) => visitor(*name as usize, *record),
                NameRef::Group(group) => {
                    let members = &self.members[*group as usize];
                    members.iter().for_each(|name| visitor(*name as usize, *record));
                }
            }
        }
    }

    /// Calls `visitor` for each index key in key order, with the key's name (kind and search term)
    /// and its `KeyNumbers`. Stops at the first error.
    pub(super) fn for_each_key(
        self,
        mut visitor: impl FnMut(&[u8], &KeyNumbers) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        self.for_each_name(|name, mut keys| keys.try_for_each(|numbers| visitor(name, &numbers)))
    }

    /// Calls `visitor` once per distinct key name (kind and search term), in key order, with all
    /// index keys of that name. Stops at the first error.
    pub(super) fn for_each_name(
        mut self,
        mut visitor: impl FnMut(&[u8], KeysWithName<'_>) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        // Searches rely on this order. Records usually arrive sorted, and then so are the keys of
        // each name.
        if !self.records.is_sorted_by(|a, b| a.numbers <= b.numbers) {
            let records = &self.records;
            self.name_refs.sort_by_key(|(_, record)| records[*record as usize].numbers);
        }
        // Counting sort: `ends` first holds the key count per name, then the next free slot, and
        // finally the end offset.
        let mut ends = vec![0; self.names.ends.len()];
        self.for_each_name_ref(|name, _| ends[name] += 1);
        let mut keys = 0_usize;
        for end in &mut ends {
            keys += std::mem::replace(end, keys);
        }
        let mut grouped = vec![0; keys];
        self.for_each_name_ref(|name, record| {
            grouped[ends[name]] = record;
            ends[name] += 1;
        });

        let Self { names, records, .. } = &self;
        let of_name = |name: usize| {
            let start = name.checked_sub(1).map_or(0, |before| ends[before]);
            &grouped[start..ends[name]]
        };
        let first =
            |name: usize| of_name(name).first().map(|record| records[*record as usize].numbers);
        let mut by_kind: [Vec<(u128, usize)>; KINDS_MAX] = Default::default();
        for name in 0..ends.len() {
            let bytes = names.get(name);
            by_kind[usize::from(bytes[0])].push((name_prefix(bytes), name));
        }
        for mut of_kind in by_kind {
            // Contact ids are mostly ascending, which this sort exploits.
            of_kind.sort_by(|(a_first, a), (b_first, b)| {
                let by_name = a_first.cmp(b_first).then_with(|| names.get(*a).cmp(names.get(*b)));
                // Break ties between records that added the same name with `push_uninterned`.
                by_name.then_with(|| first(*a).cmp(&first(*b)))
            });
            for (_, name) in of_kind {
                let is_visit_key = names.get(name).first() == Some(&VISITS);
                let keys = KeysWithName { records, keys: of_name(name).iter(), is_visit_key };
                visitor(names.get(name), keys)?;
            }
        }
        Ok(())
    }
}

/// An iterator over the timestamps, log positions and offsets of all index keys that share a kind
/// and search term, in key order.
pub(super) struct KeysWithName<'a> {
    records: &'a [RecordPlace],
    /// The positions of the keys' records.
    keys: slice::Iter<'a, u32>,
    is_visit_key: bool,
}

impl Iterator for KeysWithName<'_> {
    type Item = KeyNumbers;

    fn next(&mut self) -> Option<KeyNumbers> {
        let RecordPlace { numbers: [stamp, index, ordinal, offset], visit } =
            self.records[*self.keys.next()? as usize];
        Some([stamp, index, ordinal, if self.is_visit_key { visit } else { offset }])
    }
}

/// Encodes an index key from `name` (its kind and search term) and its record's timestamp, log
/// index and ordinal.
pub(super) fn encode_key(name: &[u8], numbers: &KeyNumbers) -> Vec<u8> {
    let mut key = Vec::with_capacity(name.len() + LOG_POSITION_BYTES);
    key.extend_from_slice(name);
    key.extend_from_slice(&encode_position(numbers));
    key
}

/// Returns the leading bytes of an index key's `name` (kind and search term) as an integer that
/// sorts in the same order. This works because names contain a zero byte only at the end.
fn name_prefix(name: &[u8]) -> u128 {
    let mut first = [0; NAME_PREFIX_BYTES];
    let length = name.len().min(NAME_PREFIX_BYTES);
    first[..length].copy_from_slice(&name[..length]);
    u128::from_be_bytes(first)
}

/// A string interner that assigns sequential ids.
#[derive(Default)]
struct Interner {
    /// All strings, concatenated.
    bytes: Vec<u8>,
    /// The end offset of each interned string in `bytes`.
    ends: Vec<usize>,
    /// The hash and id of each interned string.
    index: HashTable<(u64, u32)>,
}

impl Interner {
    fn get(&self, number: usize) -> &[u8] {
        let start = number.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.bytes[start..self.ends[number]]
    }

    /// Interns the string that `write` appends, and returns its id.
    fn number(&mut self, write: impl FnOnce(&mut Vec<u8>)) -> u32 {
        let start = self.bytes.len();
        write(&mut self.bytes);
        let text = &self.bytes[start..];
        let hash = xxh3_64(text);
        let is_match = |(stored_hash, number): &(u64, u32)| {
            *stored_hash == hash && self.get(*number as usize) == text
        };
        if let Some((_, number)) = self.index.find(hash, is_match).copied() {
            self.bytes.truncate(start);
            return number;
        }
        let number = self.finish_uninterned();
        self.index.insert_unique(hash, (hash, number), |(hash, _)| *hash);
        number
    }

    /// Finishes the appended string without interning it, and returns its id.
    fn finish_uninterned(&mut self) -> u32 {
        self.ends.push(self.bytes.len());
        self.ends.len() as u32 - 1
    }
}
