//! Bit sets of slot and class numbers.

use alloc::vec::Vec;

/// A sparse bit set of routing class numbers for each preference tier of the matcher, stored as
/// sorted, non-empty `(tier, word index, bits)` entries.
///
/// A tier holds few of the many classes, so words without any set bit are not stored. All tiers are
/// contiguous in memory and often fit in one cache line.
#[derive(Clone)]
pub(crate) struct TieredBits<T> {
    words: Vec<(T, u32, u64)>,
}

impl<T> Default for TieredBits<T> {
    fn default() -> Self {
        Self { words: Vec::new() }
    }
}

impl<T: Copy + Ord> TieredBits<T> {
    /// Adds `number` to the bit set of `tier`.
    pub(crate) fn insert(&mut self, tier: T, number: u32) {
        let (word, bit) = (number / 64, 1 << (number % 64));
        match self.words.binary_search_by_key(&(tier, word), |(t, w, _)| (*t, *w)) {
            Ok(at) => self.words[at].2 |= bit,
            Err(at) => self.words.insert(at, (tier, word, bit)),
        }
    }

    /// Removes `number` from the bit sets of all tiers.
    pub(crate) fn remove(&mut self, number: u32) {
        let (word, bit) = (number / 64, 1u64 << (number % 64));
        for (_, _, bits) in self.words.iter_mut().filter(|(_, w, _)| *w == word) {
            *bits &= !bit;
        }
        self.words.retain(|(_, _, bits)| *bits != 0);
    }

    /// Iterates over the non-empty tiers in ascending order, each with the numbers in its bit set.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (T, TierMembers<'_, T>)> {
        let tiers = self.words.chunk_by(|(one, ..), (next, ..)| one == next);
        tiers.map(|words| (words[0].0, TierMembers { words }))
    }

    /// Returns the lowest tier whose bit set shares a number with `other`, together with that
    /// tier's numbers. Skipping the lower tiers costs only one AND per 64-bit word.
    pub(crate) fn first_intersecting(&self, other: &DenseBits) -> Option<(T, TierMembers<'_, T>)> {
        let is_in = |(_, word, bits): &(T, u32, u64)| bits & other.word(*word) != 0;
        let words = &self.words[self.words.iter().position(is_in)?..];
        let tier = words[0].0;
        let end = words.iter().position(|(next, ..)| *next != tier).unwrap_or(words.len());
        Some((tier, TierMembers { words: &words[..end] }))
    }
}

/// The numbers in one tier of a `TieredBits`.
#[derive(Clone, Copy)]
pub(crate) struct TierMembers<'a, T> {
    words: &'a [(T, u32, u64)],
}

impl<'a, T> TierMembers<'a, T> {
    /// Returns the number `n` that is in both this tier and `other` and has the smallest `keys[n]`,
    /// together with that key.
    ///
    /// This is the hot loop of matching contacts with agents: it takes one AND per 64-bit word and
    /// one comparison per common number.
    pub(crate) fn min_common<K: Copy + Ord>(
        self,
        other: &DenseBits,
        keys: &[K],
    ) -> Option<(u32, K)> {
        let mut least: Option<(u32, K)> = None;
        for (_, word, bits) in self.words {
            let mut both = bits & other.word(*word);
            while both != 0 {
                let number = word * 64 + both.trailing_zeros();
                both &= both - 1;
                let key = keys[number as usize];
                if least.is_none_or(|(_, best)| key < best) {
                    least = Some((number, key));
                }
            }
        }
        least
    }

    /// Iterates in ascending order over the numbers that are in both this tier and `other`.
    pub(crate) fn intersection(self, other: &'a DenseBits) -> impl Iterator<Item = u32> {
        let words = self.words.iter();
        words.flat_map(move |(_, word, bits)| SetBits {
            word: *word,
            bits: bits & other.word(*word),
        })
    }
}

/// A set of small integers, stored as a bitmap that grows to hold the largest one.
#[derive(Clone, Default)]
pub(crate) struct DenseBits {
    words: Vec<u64>,
}

impl DenseBits {
    pub(crate) fn set(&mut self, number: u32, on: bool) {
        if on {
            self.insert(number);
        } else {
            self.remove(number);
        }
    }

    /// Adds `number` to the set. Returns `true` if it was not already present.
    pub(crate) fn insert(&mut self, number: u32) -> bool {
        let (word, bit) = ((number / 64) as usize, 1 << (number % 64));
        if word >= self.words.len() {
            self.words.resize(word + 1, 0);
        }
        let word = &mut self.words[word];
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    }

    pub(crate) fn remove(&mut self, number: u32) {
        if let Some(word) = self.words.get_mut((number / 64) as usize) {
            *word &= !(1 << (number % 64));
        }
    }

    pub(crate) fn contains(&self, number: u32) -> bool {
        self.word(number / 64) & 1 << (number % 64) != 0
    }

    fn word(&self, word: u32) -> u64 {
        self.words.get(word as usize).copied().unwrap_or(0)
    }
}

/// An iterator over the numbers that the set bits in one 64-bit word of a bit set represent, in
/// ascending order.
struct SetBits {
    word: u32,
    bits: u64,
}

impl Iterator for SetBits {
    type Item = u32;

    fn next(&mut self) -> Option<u32> {
        if self.bits == 0 {
            return None;
        }
        let bit = self.bits.trailing_zeros();
        self.bits &= self.bits - 1;
        Some(self.word * 64 + bit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    #[test]
    fn tiers_iterate_in_order_and_remove_cleanly() {
        let mut tiers = TieredBits::default();
        let mut dense = DenseBits::default();
        let all = [(2, 700), (1, 3), (1, 64), (2, 63), (1, 128), (1, 5)];
        for (tier, number) in all {
            tiers.insert(tier, number);
            dense.set(number, number != 64);
        }
        let members: Vec<(u8, Vec<u32>)> = tiers
            .iter()
            .map(|(tier, members)| (tier, members.intersection(&dense).collect()))
            .collect();
        assert_eq!(members, [(1, vec![3, 5, 128]), (2, vec![63, 700])]);
        let keys: Vec<u32> = (0..701).rev().collect();
        let least: Vec<_> =
            tiers.iter().filter_map(|(_, members)| members.min_common(&dense, &keys)).collect();
        assert_eq!(least, [(128, 572), (700, 0)]);
        let mut second = DenseBits::default();
        assert!(tiers.first_intersecting(&second).is_none());
        second.insert(700);
        for (other, expected) in [(&dense, (1, vec![3, 5, 128])), (&second, (2, vec![700]))] {
            let first = tiers.first_intersecting(other);
            let first = first
                .map(|(tier, members)| (tier, members.intersection(other).collect::<Vec<_>>()));
            assert_eq!(first, Some(expected));
        }
        for (_, number) in all {
            tiers.remove(number);
        }
        assert_eq!(tiers.iter().count(), 0);
        assert!(dense.contains(700) && !dense.contains(64) && !dense.contains(9_999));
        assert!(dense.insert(64) && !dense.insert(64));
    }
}
