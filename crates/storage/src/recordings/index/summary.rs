//! Aggregates of parts, with which a holder plans its work without reading the parts. They contain
//! no personal data.

use std::collections::BTreeMap;
use std::iter::Sum;
use std::sync::Arc;

use prost::Message;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::recordings::PartEntry;

/// Sums over a set of parts.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct PartTotals {
    #[prost(uint64, tag = "1")]
    pub parts: u64,
    /// The size of the audio.
    #[prost(uint64, tag = "2")]
    pub bytes: u64,
    /// The number of quarantined parts.
    #[prost(uint64, tag = "3")]
    pub damaged: u64,
    /// Covers the name of each intact part, and whether it has a transcript. Holders compare
    /// digests, so the formula is part of their protocol.
    #[prost(fixed64, tag = "4")]
    pub digest: u64,
}

impl PartTotals {
    pub fn of(entry: &PartEntry) -> Self {
        let name = entry.key.name();
        let seed = (name.started_ms << 1) | u64::from(entry.has_transcript);
        let digest = xxh3_64_with_seed(&name.contact_hash.to_le_bytes(), seed);
        let (damaged, digest) = if entry.is_damaged { (1, 0) } else { (0, digest) };
        Self { parts: 1, bytes: entry.bytes, damaged, digest }
    }

    /// Applies `operation` to each field of `self` and `other`.
    pub(super) fn combine(self, other: Self, operation: fn(u64, u64) -> u64) -> Self {
        Self {
            parts: operation(self.parts, other.parts),
            bytes: operation(self.bytes, other.bytes),
            damaged: operation(self.damaged, other.damaged),
            digest: operation(self.digest, other.digest),
        }
    }
}

impl Sum for PartTotals {
    fn sum<I: Iterator<Item = Self>>(totals: I) -> Self {
        totals.fold(Self::default(), |sum, next| sum.combine(next, u64::wrapping_add))
    }
}

/// The parts of one hour that retention, attribution and transcription treat alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Message)]
pub struct PartGroup {
    #[prost(string, tag = "1")]
    pub queue: String,
    /// The time from a part's start to its stored expiry, if it has one.
    #[prost(uint64, optional, tag = "2")]
    pub stored_keep_ms: Option<u64>,
    /// The id of the erasure key of the customers' hashes, if the parts have customers.
    #[prost(fixed64, optional, tag = "3")]
    pub key_id: Option<u64>,
    /// Whether a contact record may still replace the customers.
    #[prost(bool, tag = "4")]
    pub is_provisional: bool,
    /// The cluster epoch, if the customers' hashes refer to log indexes.
    #[prost(uint64, optional, tag = "5")]
    pub epoch: Option<u64>,
    #[prost(bool, tag = "6")]
    pub is_damaged: bool,
    #[prost(bool, tag = "7")]
    pub has_transcript: bool,
    /// The number of parts.
    #[prost(uint64, tag = "8")]
    pub parts: u64,
    /// The size of their audio.
    #[prost(uint64, tag = "9")]
    pub bytes: u64,
    /// The earliest start.
    #[prost(uint64, tag = "10")]
    pub oldest_ms: u64,
    /// The lowest [share rank](PartEntry::share_rank).
    #[prost(uint32, tag = "11")]
    pub share_rank: u32,
}

impl PartGroup {
    /// Returns the group to which a part belongs, without any parts.
    pub fn class_of(entry: &PartEntry) -> Self {
        let (started_ms, customer) = (entry.key.started_ms, entry.attribution.customer.as_ref());
        let indexed = customer.filter(|it| it.hashes.iter().any(|hash| hash.earlier_erasure > 0));
        Self {
            queue: entry.queue.to_string(),
            stored_keep_ms: entry.attribution.expires_ms.map(|at| at.saturating_sub(started_ms)),
            key_id: customer.map(|customer| customer.key_id),
            is_provisional: customer.is_some_and(|customer| customer.is_provisional),
            epoch: indexed.map(|customer| customer.epoch),
            is_damaged: entry.is_damaged,
            has_transcript: entry.has_transcript,
            oldest_ms: u64::MAX,
            share_rank: u32::MAX,
            ..Self::default()
        }
    }
}

/// Groups the parts of one hour.
pub(super) fn group_parts(entries: &[Arc<PartEntry>]) -> Vec<PartGroup> {
    let mut groups = BTreeMap::<PartGroup, PartGroup>::new();
    for entry in entries {
        let group = groups.entry(PartGroup::class_of(entry)).or_insert_with_key(PartGroup::clone);
        group.parts += 1;
        group.bytes = group.bytes.saturating_add(entry.bytes);
        group.oldest_ms = group.oldest_ms.min(entry.key.started_ms);
        group.share_rank = group.share_rank.min(entry.share_rank());
    }
    groups.into_values().collect()
}
