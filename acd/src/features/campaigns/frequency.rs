//! The limit on all campaigns' calls to one number.
//!
//! A [`NumberIndex`] holds the minute of each call. Calls are recorded only while a limit applies.

use proto::stored::v1::FrequencyLimit;

use super::number_index::{NumberIndex, VALUE_MAX};
use crate::codec::stored::Stored;
use crate::features::do_not_call::hash_number;
use crate::rejection::Rejection;
use crate::time::{LogTime, Millis};
use crate::{Centre, level};

/// The frequency limit of a centre that sets none: three calls in 24 hours.
pub const DEFAULT_FREQUENCY_LIMIT: FrequencyLimit =
    FrequencyLimit { calls: 3, period_ms: Millis::days(1).0 };
/// The loosest frequency limit, which campaigns never reach. It stands for `"off"`.
pub const NO_FREQUENCY_LIMIT: FrequencyLimit =
    FrequencyLimit { calls: 100, period_ms: Millis::minutes(1).0 };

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

fn minute_of(time_ms: u64) -> u64 {
    (time_ms / 60_000).min(VALUE_MAX)
}

/// The frequency limit at one moment, for use without the state.
#[non_exhaustive]
pub struct FrequencyGuard {
    key: u128,
    calls_max: usize,
    first_minute: u64,
    recent: NumberIndex,
}

impl FrequencyGuard {
    /// Returns the hash of a number in E.164, for [`Self::allows`].
    pub fn hash(&self, number: &str) -> u64 {
        hash_number(self.key, number)
    }

    /// Returns whether the number with this hash may be called once more.
    pub fn allows(&self, hash: u64) -> bool {
        self.recent.values(hash, self.first_minute).len() < self.calls_max
    }
}

impl Centre {
    /// Returns the key with which campaigns hash numbers. Nodes set it before they store a list.
    pub(super) fn number_key(&self) -> u128 {
        self.do_not_call().map_or(0, |list| list.key)
    }

    /// Returns the frequency limit at `now`, if one applies.
    pub fn frequency_guard(&self, now: LogTime) -> Option<FrequencyGuard> {
        let default =
            self.supports_level(level::CAMPAIGN_SAFEGUARDS).then_some(DEFAULT_FREQUENCY_LIMIT);
        let limit = self.settings_options.frequency_limit.or(default)?;
        Some(FrequencyGuard {
            key: self.number_key(),
            calls_max: limit.calls as usize,
            first_minute: minute_of(now.0.saturating_sub(limit.period_ms)),
            recent: self.features.campaigns.recent_attempts.clone(),
        })
    }

    /// Counts a call to `number`, and drops the expired calls of its bucket.
    pub(super) fn record_attempt(&mut self, number: &str) {
        let guard = self.frequency_guard(self.now()).map(|it| (it.hash(number), it.first_minute));
        let Some((hash, first_minute)) = guard else { return };
        let minute = minute_of(self.now().0);
        self.features.campaigns.recent_attempts.insert(hash, minute, first_minute);
    }

    /// Takes back the call to `number` that began at `started`, because it cannot have rung.
    pub(super) fn refund_attempt(&mut self, number: Option<&str>, started: LogTime) {
        let Some(hash) = number.and_then(|it| Some(self.frequency_guard(started)?.hash(it))) else {
            return;
        };
        self.features.campaigns.recent_attempts.remove_first(hash, minute_of(started.0));
    }

    /// Drops the buckets in which no call counts any more.
    pub(super) fn expire_attempts(&mut self) {
        let first_minute = self.frequency_guard(self.now()).map_or(u64::MAX, |it| it.first_minute);
        self.features.campaigns.recent_attempts.drop_buckets_below(first_minute);
    }
}
