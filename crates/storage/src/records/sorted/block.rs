//! Index file blocks: sorted, delta-encoded keys.
//!
//! ```text
//! leaf    0, or shared bytes + 1 | length | rest of the name     stamp | log index | ordinal | offset
//! inner   shared bytes | length | rest of the separator          offset | length | checksum 8
//! ```
//!
//! Numbers are LEB128, and in a leaf they are zigzag-encoded deltas. Adjacent keys have equal or
//! similar names, and similar times within a name, so a key takes 8 bytes instead of 45.

use std::cmp::Ordering;

use prost::encoding::decode_varint;

use super::super::index::encode_position;
use super::super::keys::{KeyNumbers, encode_key};

/// Maximum length of a LEB128-encoded `u64`.
const NUMBER_BYTES_MAX: usize = 10;

/// The location and checksum of a block in an index file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct BlockRef {
    pub offset: u64,
    pub length: u64,
    pub checksum: u64,
}

/// The current key in a leaf block of an index file, against which the next key is delta-encoded.
#[derive(Default)]
pub(super) struct LeafEntry {
    pub name: Vec<u8>,
    pub numbers: KeyNumbers,
}

impl LeafEntry {
    pub fn log_index(&self) -> u64 {
        self.numbers[1]
    }

    pub fn offset(&self) -> u64 {
        self.numbers[3]
    }

    pub fn key(&self) -> Vec<u8> {
        encode_key(&self.name, &self.numbers)
    }

    pub fn is_before(&self, other: &Self) -> bool {
        let [stamp, index, ordinal, _] = self.numbers;
        let [other_stamp, other_index, other_ordinal, _] = other.numbers;
        let by_place = || (stamp, index, ordinal).cmp(&(other_stamp, other_index, other_ordinal));
        // This matches the byte order of the keys, because no name is a prefix of another.
        self.name.cmp(&other.name).then_with(by_place).is_lt()
    }

    /// Compares the encoded key with `bytes`, without allocating.
    pub fn compare(&self, bytes: &[u8]) -> Ordering {
        let (name, place) = bytes.split_at(bytes.len().min(self.name.len()));
        self.name[..].cmp(name).then_with(|| encode_position(&self.numbers)[..].cmp(place))
    }

    /// Encodes the next key and advances to it.
    pub fn write_next(&mut self, bytes: &mut Vec<u8>, name: &[u8], numbers: &KeyNumbers) {
        if name == self.name {
            return self.write_same_name(bytes, numbers);
        }
        let shared = common_prefix_len(&self.name, name);
        push_varint(shared as u64 + 1, bytes);
        push_varint((name.len() - shared) as u64, bytes);
        bytes.extend_from_slice(&name[shared..]);
        self.name.truncate(shared);
        self.name.extend_from_slice(&name[shared..]);
        self.write_numbers(bytes, numbers);
    }

    /// Encodes the next key, which has the same kind and search term as the current key, and
    /// advances to it.
    pub fn write_same_name(&mut self, bytes: &mut Vec<u8>, numbers: &KeyNumbers) {
        bytes.push(0);
        self.write_numbers(bytes, numbers);
    }

    fn write_numbers(&mut self, bytes: &mut Vec<u8>, numbers: &KeyNumbers) {
        // Hot path: encode on the stack, so that the vector's capacity is checked only once.
        let (mut written, mut length) = ([0; 4 * NUMBER_BYTES_MAX], 0);
        for (number, before) in numbers.iter().zip(&self.numbers) {
            let mut rest = zigzag(number.wrapping_sub(*before));
            while rest >= 0x80 {
                written[length] = rest as u8 | 0x80;
                length += 1;
                rest >>= 7;
            }
            written[length] = rest as u8;
            length += 1;
        }
        bytes.extend_from_slice(&written[..length]);
        self.numbers = *numbers;
    }

    /// Decodes the next key and advances to it. Returns `None` if the block is corrupt.
    pub fn read_next(&mut self, bytes: &mut &[u8]) -> Option<()> {
        let shared = take_varint(bytes)?;
        // 0 means that the name is unchanged.
        if let Some(shared) = shared.checked_sub(1) {
            let shared = usize::try_from(shared).ok()?;
            let rest = take_bytes(bytes)?;
            (shared <= self.name.len()).then_some(())?;
            self.name.truncate(shared);
            self.name.extend_from_slice(rest);
        }
        for number in &mut self.numbers {
            *number = number.wrapping_add(unzigzag(take_varint(bytes)?));
        }
        let [_, _, ordinal, _] = self.numbers;
        (ordinal <= u64::from(u32::MAX)).then_some(())
    }
}

/// A reference from an inner index block to a child block. The child's keys are at least
/// `separator`, and all keys of the previous child are less.
#[derive(Clone, Debug)]
pub(super) struct Child {
    pub separator: Vec<u8>,
    pub block: BlockRef,
}

impl Child {
    pub fn write(&self, before: &[u8], bytes: &mut Vec<u8>) {
        let shared = common_prefix_len(before, &self.separator);
        push_varint(shared as u64, bytes);
        push_varint((self.separator.len() - shared) as u64, bytes);
        bytes.extend_from_slice(&self.separator[shared..]);
        push_varint(self.block.offset, bytes);
        push_varint(self.block.length, bytes);
        bytes.extend_from_slice(&self.block.checksum.to_be_bytes());
    }

    /// Decodes all children of an inner block. Returns `None` if the block is corrupt.
    pub fn read_all(mut bytes: &[u8]) -> Option<Vec<Self>> {
        let mut children: Vec<Self> = Vec::new();
        while !bytes.is_empty() {
            let before = children.last().map_or(&[][..], |child| &child.separator);
            let shared = usize::try_from(take_varint(&mut bytes)?).ok()?;
            let separator = [before.get(..shared)?, take_bytes(&mut bytes)?].concat();
            let (offset, length) = (take_varint(&mut bytes)?, take_varint(&mut bytes)?);
            let (checksum, rest) = bytes.split_first_chunk()?;
            bytes = rest;
            let block = BlockRef { offset, length, checksum: u64::from_be_bytes(*checksum) };
            children.push(Self { separator, block });
        }
        Some(children)
    }
}

/// Returns the shortest key that is greater than `before` and at most `key`.
pub(super) fn separator(before: &[u8], key: &[u8]) -> Vec<u8> {
    key[..(common_prefix_len(before, key) + 1).min(key.len())].to_vec()
}

/// Returns the length of the common prefix of two keys.
fn common_prefix_len(a: &[u8], b: &[u8]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

/// Zigzag-encodes a delta, so that small values of either sign become small numbers.
fn zigzag(difference: u64) -> u64 {
    let difference = difference as i64;
    ((difference << 1) ^ (difference >> 63)) as u64
}

fn unzigzag(number: u64) -> u64 {
    (number >> 1) ^ (number & 1).wrapping_neg()
}

fn push_varint(mut number: u64, bytes: &mut Vec<u8>) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

fn take_varint(bytes: &mut &[u8]) -> Option<u64> {
    // Fast path: most numbers fit in one byte.
    if let Some((first, rest)) = bytes.split_first()
        && *first < 0x80
    {
        *bytes = rest;
        return Some(u64::from(*first));
    }
    decode_varint(bytes).ok()
}

fn take_bytes<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::try_from(take_varint(bytes)?).ok()?;
    let (taken, rest) = bytes.split_at_checked(length)?;
    *bytes = rest;
    Some(taken)
}
