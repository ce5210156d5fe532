//! Decides whether a leader's heartbeat confirms a quorum.
//!
//! A leader that has lost its quorum keeps sending heartbeats to the followers that it still
//! reaches, so a heartbeat alone proves nothing. Each append therefore says whether a quorum
//! acknowledged the leader within its lease. Leaders of earlier releases omit that flag. Their
//! followers request a read index once a second instead, which only a leader with a quorum grants.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use tokio::sync::Notify;

/// Interval between a follower's read-index requests that check its leader's quorum.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Timeout of the read-index request with which a follower checks its leader's quorum. Covers one
/// round trip to the leader, and one from the leader to its quorum.
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);

/// A follower's check of its leader's quorum.
#[derive(Default)]
pub struct QuorumCheck {
    /// Notified when an append request does not say whether the leader has a quorum.
    needed: Notify,
    /// Whether the last read-index request failed.
    has_failed: AtomicBool,
}

impl QuorumCheck {
    /// Handles an append request's `has_quorum` flag, and returns whether the request confirms that
    /// the leader has a quorum.
    pub fn on_append(&self, has_quorum: Option<bool>) -> bool {
        has_quorum.unwrap_or_else(|| {
            self.needed.notify_one();
            !self.has_failed.load(Ordering::Relaxed)
        })
    }

    /// Polls the leader while its append requests do not say whether it has a quorum. `read_index`
    /// resolves to whether the leader granted a read index.
    pub async fn run<RT, F>(&self, read_index: impl Fn() -> F)
    where
        RT: AsyncRuntime,
        F: Future<Output = bool> + Send,
    {
        loop {
            self.needed.notified().await;
            let is_granted = RT::timeout(CHECK_TIMEOUT, read_index()).await.unwrap_or(false);
            self.has_failed.store(!is_granted, Ordering::Relaxed);
            RT::sleep(CHECK_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;
    use std::pin::pin;

    use futures::poll;

    use super::*;
    use crate::runtime::TokioRuntime;

    #[tokio::test(start_paused = true)]
    async fn leader_without_the_flag_is_checked_by_read_index() {
        let (check, is_granted) = (QuorumCheck::default(), AtomicBool::new(false));
        let read_index = || ready(is_granted.load(Ordering::Relaxed));
        let mut polling = pin!(check.run::<TokioRuntime, _>(read_index));
        assert!(check.on_append(Some(true)) && !check.on_append(Some(false)));
        assert!(poll!(&mut polling).is_pending());
        assert!(check.on_append(None), "appends with the flag trigger no request");

        assert!(poll!(&mut polling).is_pending());
        assert!(!check.on_append(None), "the leader rejected the read index");

        is_granted.store(true, Ordering::Relaxed);
        tokio::time::advance(2 * CHECK_INTERVAL).await;
        assert!(poll!(&mut polling).is_pending());
        assert!(check.on_append(None));
    }
}
