//! When the next order may start. The state is stored, so that restarts do not exceed the CA's rate
//! limits.

use std::path::Path;

use proto::files::Output;
use serde::{Deserialize, Serialize};

use super::failure::NameFailures;
use super::order::LAST_RESORT_DIVISOR;

/// Doubles with each attempt, which stays within Let's Encrypt's limit: five failed validations,
/// and then one in 12 minutes.
const DELAY_MIN_S: u64 = 60;
/// Let's Encrypt pauses a name that keeps failing more than once a day.
const DELAY_MAX_S: u64 = 86_400;
/// The longest delay after a change that may have removed the failure's cause.
const EXPEDITED_DELAY_S: u64 = 15 * 60;
/// Let's Encrypt's longest rate limit.
const RETRY_AFTER_MAX_S: u64 = 7 * 86_400;
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The attempts since the certificate was last complete and not due. Times are in seconds since the
/// Unix epoch.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Backoff {
    /// Includes successes, so that certificates that are due on arrival cause no loop.
    pub attempts: u32,
    pub last_attempt_s: u64,
    /// The end of the CA's `Retry-After`.
    pub retry_after_s: u64,
    /// The failures of the last attempt.
    pub failures: NameFailures,
}

impl Backoff {
    /// A missing or invalid file means no attempts.
    pub fn load(file: &Path) -> Self {
        let text = proto::text_file::read(file, FILE_BYTES_MAX).unwrap_or_default();
        serde_json::from_str(&text).unwrap_or_default()
    }

    pub fn save(&self, file: &Path) {
        let save = || Output::create_secret(file)?.commit_with(&serde_json::to_vec(self)?);
        if let Err(error) = save() {
            tracing::warn!(file = %file.display(), %error, "failed to store the ACME backoff");
        }
    }

    /// Returns the earliest time of the next attempt. `lifetime_s` is that of the current
    /// certificate.
    pub fn next_attempt_s(&self, lifetime_s: Option<u64>, is_expedited: bool) -> u64 {
        let Some(doublings) = self.attempts.checked_sub(1) else { return self.retry_after_s };
        // At least two attempts fall into the period of the last resort.
        let max_s = lifetime_s.map_or(DELAY_MAX_S, |it| it / (2 * LAST_RESORT_DIVISOR + 8));
        let max_s =
            max_s.clamp(DELAY_MIN_S, if is_expedited { EXPEDITED_DELAY_S } else { DELAY_MAX_S });
        let delay_s = (DELAY_MIN_S << doublings.min(20)).min(max_s);
        self.last_attempt_s.saturating_add(delay_s).max(self.retry_after_s)
    }

    /// Bounds the effect of a clock that was set back, and of an excessive `Retry-After`.
    pub fn clamp(&mut self, now_s: u64) {
        self.last_attempt_s = self.last_attempt_s.min(now_s);
        self.retry_after_s = self.retry_after_s.min(self.last_attempt_s + RETRY_AFTER_MAX_S);
    }
}

#[cfg(test)]
mod tests {
    use super::super::failure::{Cause, OrderFailure};
    use super::*;

    #[test]
    fn delay_doubles_up_to_a_day_or_a_share_of_the_lifetime() {
        let delay = |attempts, lifetime_s, is_expedited| {
            Backoff { attempts, ..Backoff::default() }.next_attempt_s(lifetime_s, is_expedited)
        };
        assert_eq!([0, 1, 2, 5, 1_000].map(|it| delay(it, None, false)), [0, 60, 120, 960, 86_400]);
        assert_eq!(delay(1_000, Some(90 * 86_400), false), 86_400);
        assert_eq!(delay(1_000, Some(86_400), false), 1_800);
        assert_eq!([1, 1_000].map(|it| delay(it, None, true)), [60, 900]);
    }

    #[test]
    fn retry_after_survives_a_restart_and_is_never_expedited() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("acme.backoff");
        assert_eq!(Backoff::load(&file), Backoff::default());
        let failures = [("desk.example".to_owned(), OrderFailure::new(Cause::RateLimited, "no"))];
        let backoff = Backoff {
            attempts: 1,
            last_attempt_s: 100,
            retry_after_s: 9_000,
            failures: failures.into(),
        };
        backoff.save(&file);
        assert_eq!(Backoff::load(&file), backoff);
        assert_eq!(backoff.next_attempt_s(None, true), 9_000);
    }

    #[test]
    fn times_in_the_far_future_do_not_block_orders() {
        let (last_attempt_s, retry_after_s) = (u64::MAX, u64::MAX);
        let mut backoff =
            Backoff { attempts: 1, last_attempt_s, retry_after_s, ..Backoff::default() };
        backoff.clamp(100);
        assert_eq!(backoff.next_attempt_s(None, false), 100 + RETRY_AFTER_MAX_S);
    }
}
