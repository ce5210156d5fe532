//! Limits on anonymous visitors, per gateway. `docs/web-chat.md` lists them.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::ids::ThreadKey;
use http_api::public::{Permits, TokenBucket};
use tokio::sync::Semaphore;

use crate::error::ChatError;

/// Maximum size of a request body, which fits the longest message with JSON escapes.
pub(crate) const BODY_BYTES_MAX: usize = 48 << 10;
const STREAMS_MAX: usize = 2_000;
const STREAMS_PER_ADDRESS_MAX: usize = 50;
/// Maximum number of concurrent reads, and of concurrent commands. A node accepts 256 concurrent
/// calls per connection.
const CALLS_MAX: usize = 64;
/// Maximum number of keys that one rate limit tracks. Further keys are rejected.
const KEYS_MAX: usize = 65_536;

pub(crate) struct Limits {
    pub requests: RateLimit<IpAddr>,
    pub messages: RateLimit<IpAddr>,
    /// New chats and offline messages, each of which occupies an agent.
    pub contacts: RateLimit<IpAddr>,
    pub typing: RateLimit<ThreadKey>,
    pub screenshots: RateLimit<IpAddr>,
    /// All visitors' screenshots together, which every node stores.
    pub all_screenshots: RateLimit<()>,
    /// All visitors' commands together, which share the Raft log with calls.
    pub commands: RateLimit<()>,
    pub streams: Arc<Permits<IpAddr>>,
    pub concurrent_reads: Semaphore,
    pub concurrent_commands: Semaphore,
}

impl Limits {
    pub fn new() -> Self {
        Self {
            requests: RateLimit::new(Duration::from_millis(100), 200),
            messages: RateLimit::new(Duration::from_secs(1), 60),
            contacts: RateLimit::new(Duration::from_secs(60), 20),
            typing: RateLimit::new(Duration::from_secs(5), 2),
            screenshots: RateLimit::new(Duration::from_secs(60), 10),
            all_screenshots: RateLimit::new(Duration::from_secs(2), 30),
            commands: RateLimit::new(Duration::from_millis(2), 1_000),
            streams: Permits::new(STREAMS_PER_ADDRESS_MAX, STREAMS_MAX),
            concurrent_reads: Semaphore::new(CALLS_MAX),
            concurrent_commands: Semaphore::new(CALLS_MAX),
        }
    }

    /// Removes the keys that have their whole allowance again.
    pub fn prune(&self) {
        self.requests.prune();
        self.messages.prune();
        self.contacts.prune();
        self.typing.prune();
        self.screenshots.prune();
    }
}

/// Allows each key a burst of events, and then one event per interval.
pub(crate) struct RateLimit<K> {
    interval: Duration,
    burst: u32,
    /// Poisoning is harmless: each change is a single assignment.
    buckets: Mutex<HashMap<K, TokenBucket>>,
}

impl<K: Eq + Hash> RateLimit<K> {
    fn new(interval: Duration, burst: u32) -> Self {
        Self { interval, burst, buckets: Mutex::default() }
    }

    pub fn charge(&self, key: K) -> Result<(), ChatError> {
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        if buckets.len() >= KEYS_MAX && !buckets.contains_key(&key) {
            return Err(ChatError::TooManyRequests(self.interval));
        }
        let bucket = buckets.entry(key).or_insert_with(TokenBucket::empty);
        let charged = bucket.charged_within(self.interval, self.interval * self.burst);
        *bucket = charged.map_err(ChatError::TooManyRequests)?;
        Ok(())
    }

    fn prune(&self) {
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        buckets.retain(|_, bucket| !bucket.is_refilled());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: Duration = Duration::from_secs(1);

    #[tokio::test(start_paused = true)]
    async fn each_key_gets_a_burst_and_then_a_steady_rate() {
        let limit = RateLimit::new(INTERVAL, 3);
        let allowed = |key| (0..10).filter(|_| limit.charge(key).is_ok()).count();
        assert_eq!((allowed("a"), allowed("b")), (3, 3));
        tokio::time::advance(INTERVAL).await;
        limit.prune();
        assert_eq!(allowed("a"), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn full_table_rejects_new_keys_until_pruned() {
        let limit = RateLimit::new(INTERVAL, 2);
        assert!((0..KEYS_MAX).all(|key| limit.charge(key).is_ok()));
        assert!(limit.charge(KEYS_MAX).is_err() && limit.charge(0).is_ok());
        tokio::time::advance(INTERVAL).await;
        limit.prune();
        assert!(limit.charge(KEYS_MAX).is_ok());
    }
}
