//! A rate limit of one action per interval.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

/// Allows an action at most once per interval.
pub(super) struct RateLimit<RT: AsyncRuntime> {
    interval: Duration,
    last_allowed: Mutex<Option<RT::Instant>>,
}

impl<RT: AsyncRuntime> RateLimit<RT> {
    pub(super) fn new(interval: Duration) -> Self {
        Self { interval, last_allowed: Mutex::default() }
    }

    /// Returns whether the action is allowed now and, if so, records it.
    pub(super) fn try_acquire(&self) -> bool {
        let now = RT::Instant::now();
        let mut done = self.last_allowed.lock().unwrap_or_else(PoisonError::into_inner);
        if done.is_some_and(|at| now.saturating_duration_since(at) < self.interval) {
            return false;
        }
        *done = Some(now);
        true
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn allows_one_action_per_interval() {
        let second = Duration::from_secs(1);
        let rate_limit = RateLimit::<TokioRuntime>::new(second);
        assert!(rate_limit.try_acquire());
        assert!(!rate_limit.try_acquire());
        tokio::time::advance(second / 2).await;
        assert!(!rate_limit.try_acquire(), "intermediate checks change nothing");
        tokio::time::advance(second / 2).await;
        assert!(rate_limit.try_acquire());
        assert!(!rate_limit.try_acquire());
    }
}
