//! A rate limit of one action per interval.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

/// Allows an action at most once per interval.
pub(super) struct RateLimit<RT: AsyncRuntime> {
    every: Duration,
    done: Mutex<Option<RT::Instant>>,
}

impl<RT: AsyncRuntime> RateLimit<RT> {
    pub(super) fn new(every: Duration) -> Self {
        Self { every, done: Mutex::default() }
    }

    /// Returns whether the action is allowed now and, if so, records it.
    pub(super) fn may(&self) -> bool {
        let now = RT::Instant::now();
        let mut done = self.done.lock().unwrap_or_else(PoisonError::into_inner);
        if done.is_some_and(|at| now.saturating_duration_since(at) < self.every) {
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
        assert!(rate_limit.may());
        assert!(!rate_limit.may());
        tokio::time::advance(second / 2).await;
        assert!(!rate_limit.may(), "intermediate checks change nothing");
        tokio::time::advance(second / 2).await;
        assert!(rate_limit.may());
        assert!(!rate_limit.may());
    }
}
