//! When each customer was last erased. A log index cannot be compared with a message's arrival.

use alloc::string::String;

use proto::stored::v1::ErasureTime;

use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::collections::sharded::ShardedMap;
use crate::features::ItemKind;
use crate::level::SAFE_RESTORES;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// At most one time for each of the centre's erasures.
#[derive(Clone, Default)]
pub(super) struct ErasureTimes {
    by_customer: ShardedMap<LogTime>,
    /// The running sum of the entries' hashes.
    sum: u128,
}

impl ErasureTimes {
    pub(super) fn advance(&mut self, customer: u128, at: LogTime) {
        let hash = |at: LogTime| {
            let mut digest = Digest::default();
            digest.start(ItemKind::ErasureTime as u8);
            digest.u128(customer).u64(at.0).finish()
        };
        if self.by_customer.get(customer) < Some(&at) {
            let before = self.by_customer.insert(customer, at);
            self.sum = self.sum.wrapping_add(hash(at)).wrapping_sub(before.map_or(0, hash));
        }
    }

    pub(super) fn hash(&self) -> u128 {
        self.sum
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = ErasureTime> {
        self.range_from(0)
    }

    fn range_from(&self, first: u128) -> impl Iterator<Item = ErasureTime> {
        let all = self.by_customer.range_from(first);
        all.map(|(customer, at)| ErasureTime { customer: customer.to_stored(), at_ms: at.0 })
    }
}

impl Centre {
    /// Returns the time of the latest erasure of any of a customer's identifiers, if there is one.
    /// An erasure below feature level 6 has the time 0.
    pub fn erasure_time(&self, ids: &[String]) -> Option<LogTime> {
        let key = self.erasures.key()?;
        ids.iter().filter_map(|id| self.erasure_time_of(proto::erased::hashed(key, id))).max()
    }

    /// Like [`Self::erasure_time`], for the keyed hash of one identifier.
    pub fn erasure_time_of(&self, customer: u128) -> Option<LogTime> {
        let time = self.features.restores.erasure_times.by_customer.get(customer);
        self.erasures.of(customer).map(|_| time.copied().unwrap_or_default())
    }

    /// Iterates over the erasure times of the customers whose hashes are at least `first`, sorted by
    /// hash.
    pub fn erasure_times_from(&self, first: u128) -> impl Iterator<Item = ErasureTime> {
        self.features.restores.erasure_times.range_from(first)
    }

    /// Dates a customer's erasure, unless it has a later time. Also used while restoring a backup.
    pub fn advance_erasure_time(&mut self, customer: u128, at: LogTime) {
        if self.supports_level(SAFE_RESTORES) {
            self.features.restores.erasure_times.advance(customer, at);
        }
    }
}
