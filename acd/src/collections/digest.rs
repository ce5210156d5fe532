//! Canonical encoding and hashing of entities.
//!
//! The state hash is the wrapping sum of one XXH3-128 per entity. It detects faults, such as a
//! diverging replica or a flipped bit, but not attacks. Because a sum is order-independent, a
//! change costs one entity's hash regardless of the state's size.

use alloc::vec::Vec;
use core::net::IpAddr;

use xxhash_rust::xxh3::xxh3_128;

/// A reusable buffer that holds the canonical encoding of one entity of the replicated state, such
/// as a contact or agent, for computing the state hash.
///
/// Numbers are fixed-width little-endian and strings are length-prefixed, so different entities
/// never produce the same bytes.
#[derive(Clone, Default)]
pub struct Digest {
    /// The encoded bytes of the current entity, followed by stale bytes from longer, earlier ones.
    /// Overwriting is faster than appending.
    bytes: Vec<u8>,
    length: usize,
}

/// The initial size, in bytes, of the buffer in which a `Digest` encodes an entity for hashing.
const INITIAL_BUFFER_BYTES: usize = 128;

impl Digest {
    /// Clears the buffer and begins encoding an entity of the given kind.
    pub fn start(&mut self, kind: u8) {
        self.clear();
        self.u8(kind);
    }

    /// Clears the buffer, to begin encoding a value that is not an entity.
    pub fn clear(&mut self) {
        self.length = 0;
    }

    /// Returns the hash of the bytes written since the buffer was last cleared.
    pub fn finish(&self) -> u128 {
        xxh3_128(&self.bytes[..self.length])
    }

    /// Writes bytes without a length prefix. Inlined so that a number becomes a single store.
    #[inline]
    fn put(&mut self, new: &[u8]) -> &mut Self {
        let (start, end) = (self.length, self.length + new.len());
        // One iteration suffices, but only a loop lets the compiler drop the following bounds
        // check.
        while end > self.bytes.len() {
            self.grow(end);
        }
        self.bytes[start..end].copy_from_slice(new);
        self.length = end;
        self
    }

    /// Grows the buffer to hold at least `end` bytes. Kept separate so that [`Self::put`] stays
    /// small enough to inline.
    #[cold]
    fn grow(&mut self, end: usize) {
        self.bytes.resize(INITIAL_BUFFER_BYTES.max(2 * end), 0);
    }

    /// Writes a byte.
    #[inline]
    pub fn u8(&mut self, value: u8) -> &mut Self {
        self.put(&[value])
    }

    /// Writes a little-endian `u32`.
    #[inline]
    pub fn u32(&mut self, value: u32) -> &mut Self {
        self.put(&value.to_le_bytes())
    }

    /// Writes a little-endian `u64`.
    #[inline]
    pub fn u64(&mut self, value: u64) -> &mut Self {
        self.put(&value.to_le_bytes())
    }

    /// Writes several bytes with a single capacity check.
    #[inline]
    pub fn u8s<const N: usize>(&mut self, values: [u8; N]) -> &mut Self {
        self.put(&values)
    }

    /// Writes several `u32` values with a single capacity check.
    #[inline]
    pub fn u32s<const N: usize>(&mut self, values: [u32; N]) -> &mut Self {
        self.put(values.map(u32::to_le_bytes).as_flattened())
    }

    /// Writes several `u64` values with a single capacity check.
    #[inline]
    pub fn u64s<const N: usize>(&mut self, values: [u64; N]) -> &mut Self {
        self.put(values.map(u64::to_le_bytes).as_flattened())
    }

    /// Writes a little-endian `u128`.
    pub fn u128(&mut self, value: u128) -> &mut Self {
        self.put(&value.to_le_bytes())
    }

    /// Writes a little-endian `i64`.
    pub fn i64(&mut self, value: i64) -> &mut Self {
        self.u64(value as u64)
    }

    /// Writes length-prefixed bytes.
    pub fn bytes(&mut self, value: &[u8]) -> &mut Self {
        self.u32(value.len() as u32).put(value)
    }

    /// Writes a length-prefixed string.
    pub fn str(&mut self, value: &str) -> &mut Self {
        self.bytes(value.as_bytes())
    }

    /// Writes a presence byte, followed by the value if there is one.
    pub fn option<T>(&mut self, value: Option<T>, write: impl FnOnce(&mut Self, T)) -> &mut Self {
        match value {
            None => self.u8(0),
            Some(inner) => {
                self.u8(1);
                write(self, inner);
                self
            }
        }
    }

    /// Writes the number of items, followed by each item.
    pub fn list<T>(
        &mut self,
        items: impl ExactSizeIterator<Item = T>,
        mut write: impl FnMut(&mut Self, T),
    ) -> &mut Self {
        self.u32(items.len() as u32);
        for item in items {
            write(self, item);
        }
        self
    }

    /// Writes a length-prefixed list of IP addresses.
    pub fn addresses(&mut self, addresses: &[IpAddr]) -> &mut Self {
        self.list(addresses.iter(), |out, address| {
            match address {
                IpAddr::V4(address) => out.bytes(&address.octets()),
                IpAddr::V6(address) => out.bytes(&address.octets()),
            };
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks that writing an array of numbers to a `Digest` produces the same bytes as writing
    /// them one by one, since replicas of all versions must compute the same state hash.
    #[test]
    fn batched_writes_match_individual_writes() {
        let (mut digest, mut plain) = (Digest::default(), Vec::new());
        for byte in 0..100u8 {
            let (short, long) = (u32::MAX - u32::from(byte), u64::MAX - u64::from(byte));
            digest.u8s([byte, 1]).u32s([short, 2]).u64s([long, 3]).u8(byte).u32(short).u64(long);
            plain.extend([byte, 1]);
            plain.extend([short, 2].iter().flat_map(|number| number.to_le_bytes()));
            plain.extend([long, 3].iter().flat_map(|number| number.to_le_bytes()));
            plain.push(byte);
            plain.extend(short.to_le_bytes());
            plain.extend(long.to_le_bytes());
            assert_eq!(digest.finish(), xxh3_128(&plain));
        }
    }
}
