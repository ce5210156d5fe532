//! A Bloom filter per transcript, with which a search skips most files.
//!
//! Unlike an inverted index, the filter is deleted with its part, so erasure leaves no words
//! behind. Filters are stored: a change to the keys or to word normalisation is a format change.

use bytes::Bytes;
use proto::stored::v1::RecordingTranscript;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::phrase::{NormalisedWords, SPEAKERS};

/// The lengths, in characters, of the word beginnings that are keys.
const PREFIX_LENGTHS: [usize; 3] = [3, 5, 7];
/// Bits set per key. With one byte per key, 2.4 % of the lookups of an absent key succeed.
const PROBES: u64 = 4;

#[derive(Clone, Debug)]
pub(super) struct WordFilter(pub Bytes);

impl WordFilter {
    /// Returns the bits of a transcript's filter.
    pub fn build(transcript: &RecordingTranscript) -> Bytes {
        let sides =
            SPEAKERS.map(|side| filter_keys(&NormalisedWords::of_speaker(transcript, side)));
        let mut keys = sides.concat();
        keys.sort_unstable();
        keys.dedup();
        let mut bits = vec![0; keys.len()];
        for (byte, mask) in keys.iter().flat_map(|key| positions(*key, keys.len())) {
            bits[byte] |= mask;
        }
        bits.into()
    }

    /// Returns `false` only if the transcript cannot contain a phrase with these keys.
    pub fn may_contain(&self, keys: &[u64]) -> bool {
        let is_set = |(byte, mask): (usize, u8)| self.0[byte] & mask != 0;
        keys.iter().all(|key| !self.0.is_empty() && positions(*key, self.0.len()).all(is_set))
    }
}

/// Hashes the beginnings of each word and of each pair of adjacent words. A phrase's keys are a
/// subset of the keys of any text that it matches.
pub(super) fn filter_keys(words: &NormalisedWords) -> Vec<u64> {
    let (mut keys, mut previous) = (Vec::new(), None);
    for word in words.iter() {
        let prefixes = PREFIX_LENGTHS.map(|length| {
            let (at, last) = word.char_indices().nth(length - 1)?;
            Some(&word.as_bytes()[..at + last.len_utf8()])
        });
        keys.extend(prefixes.into_iter().flatten().map(xxh3_64));
        let [shortest, ..] = prefixes;
        keys.extend(shortest.zip(previous).map(|(prefix, seed)| xxh3_64_with_seed(prefix, seed)));
        previous = shortest.map(xxh3_64);
    }
    keys
}

/// Returns a key's bits as byte indexes and masks, by double hashing.
fn positions(key: u64, bytes: usize) -> impl Iterator<Item = (usize, u8)> {
    (0..PROBES).map(move |probe| {
        let bit = ((key >> 32) + probe * (key & 0xffff_ffff)) % (8 * bytes as u64);
        ((bit / 8) as usize, 1 << (bit % 8))
    })
}
