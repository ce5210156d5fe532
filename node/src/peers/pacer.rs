//! Throttles background transfers so that heartbeats get through.
//!
//! A lagging peer receives old entries, a snapshot and records. On a slow link these would fill the
//! network queue. A heartbeat that is not acknowledged within its interval counts as lost, so the
//! leader would start rejecting writes. The bytes in flight are therefore limited by the heartbeat
//! round-trip time. This is delay-based congestion control as in LEDBAT (RFC 6817), with TCP slow
//! start (RFC 5681).

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft::raft::AppendEntriesRequest;
use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::Notify;

use crate::raft::{Entry, Payload, Types};

/// Minimum congestion window for background transfers, in bytes. Each peer has its own window, and
/// several lagging peers may share a link. At 2 Mbit/s, four windows take 33 ms, which is less than
/// the heartbeat interval of any profile.
const WINDOW_BYTES_MIN: usize = 2 << 10;
/// Initial congestion window for an unmeasured link, in bytes.
const WINDOW_BYTES_INITIAL: usize = 16 << 10;
/// Maximum congestion window in bytes, as limited by HTTP/2.
const WINDOW_BYTES_MAX: usize = 8 << 20;
/// Maximum size of one background transfer message, in bytes.
const CHUNK_BYTES_MAX: usize = 256 << 10;

/// The congestion window for one peer. Clones share state.
pub struct Pacer<RT: AsyncRuntime> {
    inner: Arc<Mutex<Inner<RT>>>,
    changed: Arc<Notify>,
    /// The heartbeat interval.
    interval: Duration,
}

struct Inner<RT: AsyncRuntime> {
    window: usize,
    /// The slow-start threshold of the congestion window, in bytes.
    threshold: usize,
    /// Whether a sender has filled the congestion window since the last heartbeat. An underused
    /// window says nothing about the link's capacity.
    is_full: bool,
    /// When the congestion window was last reduced.
    reduced_at: Option<RT::Instant>,
}

impl<RT: AsyncRuntime> Clone for Pacer<RT> {
    fn clone(&self) -> Self {
        let Self { inner, changed, interval } = self;
        Self { inner: inner.clone(), changed: changed.clone(), interval: *interval }
    }
}

impl<RT: AsyncRuntime> Pacer<RT> {
    /// Creates a pacer for a peer with the given heartbeat interval.
    pub fn new(interval: Duration) -> Self {
        let (window, threshold) = (WINDOW_BYTES_INITIAL, WINDOW_BYTES_MAX);
        let inner = Inner { window, threshold, is_full: false, reduced_at: None };
        Self { inner: Arc::new(Mutex::new(inner)), changed: Arc::default(), interval }
    }

    fn inner(&self) -> MutexGuard<'_, Inner<RT>> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts timing a small request. Dropping the result without calling `on_response` counts as a
    /// loss.
    pub fn start_request(&self) -> TimedRequest<RT> {
        TimedRequest { pacer: self.clone(), at: RT::Instant::now(), is_answered: false }
    }

    fn on_request_end(&self, sent_at: RT::Instant, is_answered: bool) {
        let took = RT::Instant::now().saturating_duration_since(sent_at);
        let mut inner = self.inner();
        // Requests sent before the last reduction say nothing about the smaller window.
        let is_old = inner.reduced_at.is_some_and(|narrowed| sent_at < narrowed);
        if is_old || !std::mem::take(&mut inner.is_full) {
            return;
        }
        if !is_answered || took > self.interval * 2 / 3 {
            inner.window = (inner.window / 2).max(WINDOW_BYTES_MIN);
            inner.threshold = inner.window;
            inner.reduced_at = Some(RT::Instant::now());
            return;
        }
        let more = if inner.window < inner.threshold { inner.window } else { inner.window / 4 };
        inner.window = (inner.window + more).min(WINDOW_BYTES_MAX);
        drop(inner);
        self.changed.notify_waiters();
    }

    /// Returns the target size of the next message, in bytes.
    pub fn chunk_bytes(&self) -> usize {
        (self.inner().window / 2).min(CHUNK_BYTES_MAX)
    }

    /// Delays a background transfer message that has no acknowledgement of its own, so that one
    /// congestion window is sent per heartbeat interval.
    pub async fn throttle(&self, bytes: usize) {
        let window = {
            let mut inner = self.inner();
            inner.is_full = true;
            inner.window
        };
        RT::sleep(self.interval.mul_f64(bytes as f64 / window as f64)).await;
    }
}

/// A small request to a peer whose round trip is being timed to adjust the congestion window.
pub struct TimedRequest<RT: AsyncRuntime> {
    pacer: Pacer<RT>,
    at: RT::Instant,
    is_answered: bool,
}

impl<RT: AsyncRuntime> TimedRequest<RT> {
    /// Records that the response has arrived.
    pub fn on_response(mut self) {
        self.is_answered = true;
    }
}

impl<RT: AsyncRuntime> Drop for TimedRequest<RT> {
    fn drop(&mut self) {
        self.pacer.on_request_end(self.at, self.is_answered);
    }
}

/// The requests in flight on one append stream. Clones share state.
pub(super) struct InFlightAppends<RT: AsyncRuntime> {
    pacer: Pacer<RT>,
    /// Size of each unacknowledged request, in bytes.
    requests: Arc<Mutex<VecDeque<usize>>>,
}

impl<RT: AsyncRuntime> Clone for InFlightAppends<RT> {
    fn clone(&self) -> Self {
        Self { pacer: self.pacer.clone(), requests: self.requests.clone() }
    }
}

impl<RT: AsyncRuntime> InFlightAppends<RT> {
    pub fn new(pacer: Pacer<RT>) -> Self {
        Self { pacer, requests: Arc::default() }
    }

    fn requests(&self) -> MutexGuard<'_, VecDeque<usize>> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the next response. Each request gets one response, in order.
    pub fn on_response(&self) {
        self.requests().pop_front();
        self.pacer.changed.notify_waiters();
    }

    /// Waits until the congestion window admits the first chunk of `request`, and returns that
    /// chunk and the remainder. Uncommitted entries are never delayed, because clients are waiting
    /// for them.
    pub async fn next_piece(
        &self,
        mut request: AppendEntriesRequest<Types<RT>>,
    ) -> (AppendEntriesRequest<Types<RT>>, Option<AppendEntriesRequest<Types<RT>>>) {
        let first = request.entries.first().map(|entry| entry.log_id);
        let is_old = first.is_some() && first <= request.leader_commit;
        let piece = if is_old { self.pacer.chunk_bytes() } else { CHUNK_BYTES_MAX };
        let (mut bytes, mut count) = (0, 0);
        while bytes < piece
            && let Some(entry) = request.entries.get(count)
        {
            bytes += entry_bytes(entry);
            count += 1;
        }
        let later = request.entries.split_off(count);
        let rest = (!later.is_empty()).then(|| AppendEntriesRequest {
            vote: request.vote,
            prev_log_id: request.entries.last().map(|entry| entry.log_id),
            entries: later,
            leader_commit: request.leader_commit,
        });
        if is_old {
            self.wait_for_window(bytes).await;
        }
        self.requests().push_back(bytes);
        (request, rest)
    }

    async fn wait_for_window(&self, bytes: usize) {
        loop {
            let changed = self.pacer.changed.notified();
            let in_flight: usize = self.requests().iter().sum();
            {
                let mut inner = self.pacer.inner();
                if in_flight == 0 || in_flight + bytes <= inner.window {
                    return;
                }
                inner.is_full = true;
            }
            changed.await;
        }
    }
}

/// Returns the approximate wire size of an entry.
pub(super) fn entry_bytes(entry: &Entry) -> usize {
    const ENTRY_OVERHEAD_BYTES: usize = 32;
    ENTRY_OVERHEAD_BYTES
        + match &entry.payload {
            Payload::Normal(entry) => entry.0.len(),
            Payload::Blank | Payload::Membership(_) => 0,
        }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn four_lagging_peers_leave_room_for_heartbeats() {
        // The fastest profile's heartbeat interval, with every heartbeat lost.
        let interval = Duration::from_millis(40);
        let pace = Pacer::<TokioRuntime>::new(interval);
        for _ in 0..20 {
            pace.throttle(1).await;
            drop(pace.start_request());
        }
        let started_at = tokio::time::Instant::now();
        pace.throttle(4 << 10).await;
        let took = started_at.elapsed();
        assert!(took >= 2 * interval, "4 KiB in {took:?}: four such streams would exceed 2 Mbit/s");
    }
}
