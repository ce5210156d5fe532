//! Limits of the HTTP API. Each key is rate-limited by a token bucket, implemented with the generic
//! cell rate algorithm.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ssh_key::PublicKey;
use tokio::time::Instant;

use super::problem::Problem;

/// Maximum number of concurrent HTTP connections, sized for 5,000 agent workspaces with two or
/// three connections each.
pub(crate) const CONNECTIONS_MAX: usize = 16_384;
/// Maximum number of concurrent HTTP connections that have not yet presented a valid API key or
/// session.
pub(crate) const UNAUTHENTICATED_MAX: usize = 4_096;
/// Maximum number of unauthenticated HTTP connections per source address. It is high because a
/// whole office may share one address. As a result, four addresses at this limit exhaust
/// `UNAUTHENTICATED_MAX` and lock out all new clients.
pub(crate) const UNAUTHENTICATED_PER_ADDRESS_MAX: usize = 1_024;
/// Maximum size of an HTTP request head (request line and headers). Also limits each connection's
/// write buffer.
pub(crate) const HEAD_BYTES_MAX: usize = 16 << 10;
/// Maximum number of request headers.
pub(crate) const HEADERS_MAX: usize = 64;
/// Timeout for receiving an HTTP request's headers. Also serves as the idle timeout between
/// requests on a connection.
pub(crate) const HEAD_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum size of an HTTP request body. It fits 4,096 bytes of contact attributes even if JSON
/// escapes every byte as `\u0000`.
pub(crate) const BODY_BYTES_MAX: usize = 32 << 10;
/// Timeout for receiving an HTTP request body.
pub const BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a write to an HTTP client may make no progress before the connection is closed.
pub(crate) const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long data sent to an HTTP client may remain unacknowledged (`TCP_USER_TIMEOUT`). Detects an
/// agent's sleeping or disconnected computer, so that the agent soon stops getting offers.
pub(crate) const TCP_ACK_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum lifetime of an HTTP connection. A request still in progress at that point gets a grace
/// period of the same length.
pub(crate) const CONNECTION_TIMEOUT: Duration = Duration::from_secs(2 * 3_600);
/// Maximum number of concurrent requests on an HTTP/2 connection, which all tabs of a browser share.
pub(crate) const HTTP2_STREAMS_MAX: u32 = 100;
/// The HTTP/2 flow-control window, which limits the request data that is buffered per connection.
pub(crate) const HTTP2_WINDOW_BYTES: u32 = 64 << 10;
/// Maximum number of concurrent requests with a body on an HTTP/2 connection whose client has not
/// authenticated. Further requests wait.
pub(crate) const HTTP2_ANONYMOUS_UPLOADS_MAX: usize = 2;
/// Maximum number of concurrent event streams per API key.
pub(crate) const STREAMS_PER_KEY_MAX: usize = 8;
/// Maximum number of concurrent API event streams on this gateway. All streams share one connection
/// to a node, and a node accepts 256 concurrent gRPC calls per connection.
pub(crate) const STREAMS_MAX: usize = 200;
/// Maximum number of concurrent agent workspace event streams. It allows for a site of 2,500
/// agents, and for all agents of another such site, whose browsers fail over to the same gateway.
/// The rest is headroom for streams that are closing.
pub(crate) const WORKSPACES_MAX: usize = 6_500;
/// Maximum number of concurrent agent workspace event streams per sign-in session. More than one
/// can overlap briefly, but each new stream ends the earlier ones.
pub(crate) const WORKSPACES_PER_SESSION_MAX: usize = 4;
/// Maximum number of concurrent softphone event streams per sign-in session, including replaced
/// streams that are handing over a call.
pub(crate) const SOFTPHONES_PER_SESSION_MAX: usize = 8;

/// Maximum number of concurrent HTTP read requests, which leaves CPU time for contact and agent
/// commands.
pub(crate) const READS_MAX: usize = 32;
/// How long a read request waits for a concurrency permit.
pub(crate) const READ_PERMIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum concurrent sign-ins, since password verification is deliberately slow.
pub(crate) const SIGN_INS_MAX: usize = 32;
/// How long a sign-in waits for a concurrency permit.
pub(crate) const SIGN_IN_PERMIT_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum number of concurrent session revalidations with the OpenID provider. 2,500 agents
/// generate 60 revalidations per second, and each holds its permit until the provider responds.
pub(crate) const RENEWALS_MAX: usize = 64;
/// How long a session's revalidation with the OpenID provider waits for a concurrency permit.
pub(crate) const RENEWAL_PERMIT_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of concurrent cluster lookups to validate unknown sign-in sessions. It protects
/// the leader from floods of forged session secrets. A rate limit would not suit, because all users
/// of a lost site fail over at once.
pub(crate) const SESSION_LOOKUPS_MAX: usize = 64;
/// How long a request waits for a concurrency permit to validate its sign-in session with the
/// cluster. Applies only to sessions that this gateway has not validated yet.
pub(crate) const SESSION_LOOKUP_WAIT: Duration = Duration::from_secs(5);
/// Maximum number of concurrent report requests, which bounds memory use. A report of the maximum
/// 100,000 rows takes 100 MB, or 200 MB with a comparison period. A large report counts towards the
/// limit until it has almost been sent.
pub(crate) const REPORTS_MAX: usize = 2;
/// Timeout for downloading a report: enough for 100 MB at 3 Mbit/s, or 200 MB at 6 Mbit/s.
pub(crate) const REPORT_DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(300);
/// How long a report request waits for a concurrency permit.
pub(crate) const REPORT_PERMIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum number of audio files and lists that are being received, converted or exported.
pub(crate) const UPLOADS_MAX: usize = 2;
/// How long an upload waits for a concurrency permit.
pub(crate) const UPLOAD_PERMIT_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for receiving an uploaded file: enough for 64 MiB at 2 Mbit/s.
pub(crate) const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);
/// Maximum number of attachments and original messages in transit, each of which is held in memory.
pub(crate) const FILE_TRANSFERS_MAX: usize = 16;
/// Maximum number of attachments and original messages in transit per API key or session.
pub(crate) const FILE_TRANSFERS_PER_KEY_MAX: usize = 4;

/// The rate limiter's charge for one request, as token bucket refill time. It limits each API key
/// to 100 requests per second.
const REQUEST_COST: Duration = Duration::from_millis(10);
/// The rate limiter's charge for a request whose API key this gateway has not validated yet. All
/// such keys share one token bucket of 20 requests per second. The limit protects the leader, which
/// must look up each of these keys, even a forged one.
const UNKNOWN_KEY_COST: Duration = Duration::from_millis(50);
/// The rate limiter's charge for a request with an invalid API key or session. It limits each
/// source address to 50 authentication failures per second. Further requests are rejected without
/// querying the leader. The limit allows for a whole office whose sessions expired overnight: each
/// open page then causes one or two failures.
const REJECTION_COST: Duration = Duration::from_millis(20);
/// The capacity of each rate-limiting token bucket, as refill time. It allows bursts of 200
/// requests per API key, 40 requests for all unvalidated keys together, and 100 authentication
/// failures per address.
const BURST: Duration = Duration::from_secs(2);
/// Maximum size of each of the rate limiter's two tables. One table holds validated API keys; the
/// other holds addresses with authentication failures.
const KEYS_MAX: usize = 16_384;

/// Whether an HTTP request is a read or a write, for rate limiting. Each class has its own token
/// bucket per key and its own node connections, so that reports cannot starve contact or agent
/// commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestClass {
    Reads,
    /// Requests that create contacts, and all agent actions.
    Writes,
}

/// A token bucket for rate limiting (generic cell rate algorithm), stored as the time at which it
/// will have fully refilled.
#[derive(Clone, Copy)]
pub struct TokenBucket(Instant);

impl TokenBucket {
    /// Returns a bucket to which nothing has been charged.
    pub fn empty() -> Self {
        Self(Instant::now())
    }

    /// Returns the bucket's state after charging a request of the given `cost`, without modifying
    /// it. If the burst allowance would be exceeded, returns the time to wait as the error.
    fn charged(self, cost: Duration) -> Result<Self, Duration> {
        self.charged_within(cost, BURST)
    }

    /// Returns whether all earlier charges have expired.
    pub fn is_refilled(self) -> bool {
        self.0 <= Instant::now()
    }

    /// Returns the bucket's state after charging `cost` against a capacity of `burst`.
    ///
    /// # Errors
    ///
    /// Returns the time to wait if the capacity would be exceeded.
    pub fn charged_within(self, cost: Duration, burst: Duration) -> Result<Self, Duration> {
        let now = Instant::now();
        let next = now.max(self.0) + cost;
        match (next - now).checked_sub(burst) {
            Some(wait) if !wait.is_zero() => Err(wait),
            _ => Ok(Self(next)),
        }
    }

    /// Charges a request of the given `cost` to the bucket. If the burst allowance would be
    /// exceeded, charges nothing and returns the time to wait as the error.
    fn take(&mut self, cost: Duration) -> Result<(), Duration> {
        *self = self.charged(cost)?;
        Ok(())
    }
}

pub(crate) struct RateLimiter(Mutex<UsageState>);

struct UsageState {
    /// The token buckets of each validated API key or session: one for reads and one for writes.
    accepted: HashMap<PublicKey, [TokenBucket; 2]>,
    unknown_keys: TokenBucket,
    /// The token buckets that limit authentication failures, by source address. An address is added
    /// when it sends an invalid API key or session.
    rejected: HashMap<IpAddr, TokenBucket>,
}

impl Default for RateLimiter {
    fn default() -> Self {
        let (accepted, rejected) = (HashMap::new(), HashMap::new());
        Self(Mutex::new(UsageState { accepted, unknown_keys: TokenBucket::empty(), rejected }))
    }
}

impl RateLimiter {
    fn lock_state(&self) -> MutexGuard<'_, UsageState> {
        // Poisoning is harmless: each change is a single assignment.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Charges a request from the address `source` to the applicable token bucket.
    ///
    /// # Errors
    ///
    /// Fails if the key has exceeded its rate, or the address has sent too many invalid
    /// credentials.
    pub fn charge(
        &self,
        key: &PublicKey,
        class: RequestClass,
        source: IpAddr,
    ) -> Result<(), Problem> {
        let UsageState { accepted, unknown_keys, rejected } = &mut *self.lock_state();
        if let Some(buckets) = accepted.get_mut(key) {
            return buckets[class as usize].take(REQUEST_COST).map_err(|wait| {
                Problem::too_many_requests(
                    "this API key has exceeded the limit of 100 requests per second",
                    wait,
                )
            });
        }
        if let Some(Err(wait)) = rejected.get(&source).map(|bucket| bucket.charged(REJECTION_COST))
        {
            let why = "too many invalid API keys or sessions from your address";
            return Err(Problem::too_many_requests(why, wait));
        }
        // Users failing over from another site must not be throttled. A concurrency limit applies
        // instead.
        if key.is_session() {
            return Ok(());
        }
        unknown_keys.take(UNKNOWN_KEY_COST).map_err(|wait| {
            Problem::too_many_requests("this gateway is verifying too many new API keys", wait)
        })
    }

    /// Returns whether this gateway has recorded that the cluster accepts the API key or session
    /// `key`.
    pub fn is_validated(&self, key: &PublicKey) -> bool {
        self.lock_state().accepted.contains_key(key)
    }

    /// Records that the cluster has accepted an API key or session, which gives it its own token
    /// buckets.
    pub fn mark_validated(&self, key: &PublicKey) {
        let UsageState { accepted, .. } = &mut *self.lock_state();
        if accepted.contains_key(key) {
            return;
        }
        if accepted.len() >= KEYS_MAX {
            let now = Instant::now();
            accepted.retain(|_, buckets| buckets.iter().any(|bucket| bucket.0 > now));
        }
        if accepted.len() < KEYS_MAX {
            accepted.insert(key.clone(), [TokenBucket::empty(); 2]);
        }
    }

    /// Records that the cluster has rejected an API key or session. The key no longer counts as
    /// validated, and the address `source` is charged for an authentication failure.
    pub fn refuse(&self, key: &PublicKey, source: IpAddr) {
        let UsageState { accepted, rejected, .. } = &mut *self.lock_state();
        accepted.remove(key);
        if rejected.len() >= KEYS_MAX {
            let now = Instant::now();
            rejected.retain(|_, bucket| bucket.0 > now);
        }
        if rejected.len() < KEYS_MAX || rejected.contains_key(&source) {
            // Concurrent lookups may exceed the bucket's capacity.
            let _ = rejected.entry(source).or_insert_with(TokenBucket::empty).take(REJECTION_COST);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const OFFICE: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 0, 0, 5));

    #[tokio::test(start_paused = true)]
    async fn reads_do_not_starve_writes() {
        let (usage, key) = (RateLimiter::default(), PublicKey::of_program([1; 32]));
        usage.mark_validated(&key);
        for _ in 0..200 {
            usage.charge(&key, RequestClass::Reads, OFFICE).expect("within the quota");
        }
        let refused =
            usage.charge(&key, RequestClass::Reads, OFFICE).expect_err("the limit is exceeded");
        assert_eq!(refused.status().as_u16(), 429);
        usage.charge(&key, RequestClass::Writes, OFFICE).expect("writes have a separate quota");
        tokio::time::advance(REQUEST_COST).await;
        usage.charge(&key, RequestClass::Reads, OFFICE).expect("allowed a moment later");
    }

    #[tokio::test(start_paused = true)]
    async fn unknown_keys_share_one_bucket() {
        let usage = RateLimiter::default();
        let valid = PublicKey::of_program([255; 32]);
        usage.mark_validated(&valid);
        for made_up in 0..40 {
            let key = PublicKey::of_program([made_up; 32]);
            usage
                .charge(&key, RequestClass::Reads, OFFICE)
                .expect("a few unknown keys are allowed through");
            usage.refuse(&key, OFFICE);
        }
        usage
            .charge(&PublicKey::of_program([40; 32]), RequestClass::Writes, OFFICE)
            .expect_err("the limit is exceeded");
        usage.charge(&valid, RequestClass::Writes, OFFICE).expect("a known key is allowed");
        usage.refuse(&valid, OFFICE);
        usage
            .charge(&valid, RequestClass::Writes, OFFICE)
            .expect_err("a revoked key is limited like an unknown one");
    }

    #[tokio::test(start_paused = true)]
    async fn forged_sessions_are_throttled_before_lookup() {
        let usage = RateLimiter::default();
        let valid = PublicKey::of_session([255; 32]);
        usage.mark_validated(&valid);
        let made_up = |number| PublicKey::of_session([number; 32]);
        let mut looked_at = 0;
        while usage.charge(&made_up(looked_at), RequestClass::Writes, OFFICE).is_ok() {
            usage.refuse(&made_up(looked_at), OFFICE);
            looked_at += 1;
        }
        assert_eq!(looked_at, 100);
        usage
            .charge(&valid, RequestClass::Writes, OFFICE)
            .expect("a signed-in colleague is allowed");
        let other_address = IpAddr::V4(Ipv4Addr::new(10, 0, 0, 6));
        usage
            .charge(&made_up(0), RequestClass::Writes, other_address)
            .expect("another address is allowed");
        tokio::time::advance(REJECTION_COST).await;
        usage.charge(&made_up(0), RequestClass::Writes, OFFICE).expect("allowed a moment later");
    }

    #[tokio::test(start_paused = true)]
    async fn failover_of_many_sessions_is_not_throttled() {
        let usage = RateLimiter::default();
        let sessions = (0..=255).map(|person| PublicKey::of_session([person; 32]));
        for session in sessions {
            usage.charge(&session, RequestClass::Writes, OFFICE).expect("no user is locked out");
            usage.mark_validated(&session);
        }
        let one = PublicKey::of_session([0; 32]);
        assert!(usage.is_validated(&one));
        for _ in 0..200 {
            usage.charge(&one, RequestClass::Reads, OFFICE).expect("within the quota");
        }
        usage.charge(&one, RequestClass::Reads, OFFICE).expect_err("a session is rate-limited too");
    }
}
