//! The limit on all campaigns' calls to one number.
//!
//! A call takes 8 bytes: 48 bits of its number's keyed hash, of which 12 select a bucket, and its
//! minute. Calls are recorded only while a limit is set.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use proto::stored::v1::{self, FrequencyLimit};
use xxhash_rust::xxh3::xxh3_128_with_seed;

use crate::Centre;
use crate::codec::stored::Stored;
use crate::features::ItemKey;
use crate::features::do_not_call::hash_number;
use crate::rejection::Rejection;
use crate::table::HashMode;
use crate::time::{LogTime, Millis};

const BUCKETS: u64 = 1 << 12;
const MINUTE_BITS: u64 = (1 << 28) - 1;

impl Stored<FrequencyLimit> for FrequencyLimit {
    fn to_stored(&self) -> Self {
        *self
    }

    fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
        let periods = Millis::minutes(1)..=Millis::days(31);
        match (1..=100).contains(&stored.calls) && periods.contains(&Millis(stored.period_ms)) {
            true => Ok(stored),
            false => Err(Rejection::InvalidConfig {
                what: "a frequency limit allows 1 to 100 calls in a period from 1m to 31d",
            }),
        }
    }
}

/// The recent calls, sorted within each bucket. Clones share unchanged buckets.
#[derive(Clone, Default)]
pub(super) struct RecentAttempts {
    buckets: Arc<BTreeMap<u64, Arc<Vec<u64>>>>,
    sum: u128,
}

fn sum_of(bucket: u64, attempts: &[u64]) -> u128 {
    attempts
        .iter()
        .map(|it| xxh3_128_with_seed(&it.to_le_bytes(), bucket))
        .fold(0, u128::wrapping_add)
}

fn minute_of(time_ms: u64) -> u64 {
    (time_ms / 60_000).min(MINUTE_BITS)
}

/// Returns the positions of the calls to `hash` from `minute` on.
fn calls_since(attempts: &[u64], hash: u64, minute: u64) -> Range<usize> {
    attempts.partition_point(|it| *it < hash & !MINUTE_BITS | minute)
        ..attempts.partition_point(|it| *it <= hash | MINUTE_BITS)
}

impl RecentAttempts {
    fn update(&mut self, bucket: u64, change: impl FnOnce(&mut Vec<u64>)) {
        let buckets = Arc::make_mut(&mut self.buckets);
        let attempts = Arc::make_mut(buckets.entry(bucket).or_default());
        self.sum = self.sum.wrapping_sub(sum_of(bucket, attempts));
        change(attempts);
        self.sum = self.sum.wrapping_add(sum_of(bucket, attempts));
        if attempts.is_empty() {
            buckets.remove(&bucket);
        }
    }

    pub(super) fn hash(&self, mode: HashMode) -> u128 {
        match mode {
            HashMode::Recompute => {
                self.buckets.iter().map(|(at, it)| sum_of(*at, it)).fold(0, u128::wrapping_add)
            }
            _ => self.sum,
        }
    }

    pub(super) fn items(&self) -> impl Iterator<Item = v1::RecentAttempts> {
        self.buckets
            .iter()
            .map(|(at, it)| v1::RecentAttempts { bucket: *at as u32, attempts: it.to_vec() })
    }

    pub(super) fn restore(&mut self, stored: v1::RecentAttempts) -> Result<ItemKey, Rejection> {
        let bucket = u64::from(stored.bucket);
        if bucket >= BUCKETS || !stored.attempts.is_sorted() {
            return Err(Rejection::Malformed { what: "RecentAttempts".into() });
        }
        self.update(bucket, |attempts| *attempts = stored.attempts);
        Ok(ItemKey::Number(bucket))
    }
}

/// The frequency limit at one moment, for use without the state.
#[non_exhaustive]
pub struct FrequencyGuard {
    key: u128,
    calls_max: usize,
    first_minute: u64,
    recent: RecentAttempts,
}

impl FrequencyGuard {
    /// Returns the hash of a number in E.164, for [`Self::allows`].
    pub fn hash(&self, number: &str) -> u64 {
        hash_number(self.key, number)
    }

    /// Returns whether the number with this hash may be called once more.
    pub fn allows(&self, hash: u64) -> bool {
        let attempts = self.recent.buckets.get(&(hash % BUCKETS));
        attempts.is_none_or(|it| calls_since(it, hash, self.first_minute).len() < self.calls_max)
    }
}

impl Centre {
    /// Returns the frequency limit at `now`, if one is set.
    pub fn frequency_guard(&self, now: LogTime) -> Option<FrequencyGuard> {
        let limit = self.settings_options.frequency_limit?;
        Some(FrequencyGuard {
            // Nodes set the key before they store a list.
            key: self.do_not_call().map_or(0, |list| list.key),
            calls_max: limit.calls as usize,
            first_minute: minute_of(now.0.saturating_sub(limit.period_ms)),
            recent: self.features.campaigns.recent_attempts.clone(),
        })
    }

    /// Counts a call to `number`, and drops the expired calls of its bucket.
    pub(super) fn record_attempt(&mut self, number: &str) {
        let guard = self.frequency_guard(self.now()).map(|it| (it.hash(number), it.first_minute));
        let Some((hash, first_minute)) = guard else { return };
        let attempt = hash & !MINUTE_BITS | minute_of(self.now().0);
        self.features.campaigns.recent_attempts.update(hash % BUCKETS, |attempts| {
            attempts.retain(|it| it & MINUTE_BITS >= first_minute);
            attempts.insert(attempts.partition_point(|it| *it < attempt), attempt);
        });
    }

    /// Takes back the call to `number` that began at `started`, because it cannot have rung.
    pub(super) fn refund_attempt(&mut self, number: Option<&str>, started: LogTime) {
        let Some(hash) = number.and_then(|it| Some(self.frequency_guard(started)?.hash(it))) else {
            return;
        };
        self.features.campaigns.recent_attempts.update(hash % BUCKETS, |attempts| {
            if let Some(at) = calls_since(attempts, hash, minute_of(started.0)).next() {
                attempts.remove(at);
            }
        });
    }

    /// Drops the buckets in which no call counts any more.
    pub(super) fn expire_attempts(&mut self) {
        let first_minute = self.frequency_guard(self.now()).map_or(u64::MAX, |it| it.first_minute);
        let recent = &mut self.features.campaigns.recent_attempts;
        let expired = recent
            .buckets
            .iter()
            .filter(|(_, all)| all.iter().all(|it| it & MINUTE_BITS < first_minute));
        for bucket in Vec::from_iter(expired.map(|(at, _)| *at)) {
            recent.update(bucket, Vec::clear);
        }
    }
}
