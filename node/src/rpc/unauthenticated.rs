//! Limits unauthenticated callers to 16 connections, so that they cannot crowd out others. At the
//! limit, the longest-idle connection is closed.
//!
//! A caller is busy only from the end of its request until the response is ready. Sending a request
//! or reading a response counts as idle, so slow callers cannot prevent other nodes from joining.

use std::collections::BTreeMap;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper::body::{Body, Frame, SizeHint};
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use tokio::sync::Notify;

/// Maximum number of concurrent unauthenticated callers. A few suffice, because sites join the
/// cluster one at a time.
pub const UNAUTHENTICATED_MAX: usize = 16;
/// Idle timeout for an unauthenticated connection. A complete request normally arrives within the
/// first few round trips.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum requests per unauthenticated connection. A joining node sends one and retries on a new
/// connection.
const REQUESTS_MAX: u32 = 8;

/// A server's unauthenticated callers. Clones share state.
pub struct UnauthenticatedCallers<RT: AsyncRuntime> {
    slots: Arc<Mutex<CallerSlots<RT>>>,
}

struct CallerSlots<RT: AsyncRuntime> {
    next: u64,
    callers: BTreeMap<u64, Arc<UnauthenticatedCaller<RT>>>,
}

/// The connection of an unauthenticated caller.
pub(super) struct UnauthenticatedCaller<RT: AsyncRuntime> {
    activity: Mutex<CallerActivity<RT::Instant>>,
    evicted: Notify,
}

struct CallerActivity<I> {
    /// Requests fully received but not yet answered.
    open: u32,
    /// Total requests fully received.
    received: u32,
    /// When the caller became idle. Meaningful only while `open` is 0.
    idle_since: I,
}

impl<RT: AsyncRuntime> Clone for UnauthenticatedCallers<RT> {
    fn clone(&self) -> Self {
        Self { slots: self.slots.clone() }
    }
}

impl<RT: AsyncRuntime> Default for UnauthenticatedCallers<RT> {
    fn default() -> Self {
        let inside = CallerSlots { next: 0, callers: BTreeMap::new() };
        Self { slots: Arc::new(Mutex::new(inside)) }
    }
}

impl<RT: AsyncRuntime> UnauthenticatedCallers<RT> {
    fn lock(&self) -> MutexGuard<'_, CallerSlots<RT>> {
        self.slots.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Admits a caller, evicting the longest-idle one if all slots are taken. Returns `None` if all
    /// callers are busy.
    pub(super) fn admit(&self) -> Option<AdmittedCaller<RT>> {
        let mut inside = self.lock();
        if inside.callers.len() >= UNAUTHENTICATED_MAX {
            let idle = inside.callers.iter().filter_map(|(id, caller)| {
                let presence = caller.activity();
                (presence.open == 0).then_some((presence.idle_since, *id))
            });
            let (_, id) = idle.min()?;
            if let Some(caller) = inside.callers.remove(&id) {
                caller.evicted.notify_one();
            }
        }
        let id = inside.next;
        inside.next += 1;
        let presence = CallerActivity { open: 0, received: 0, idle_since: RT::Instant::now() };
        let caller = Arc::new(UnauthenticatedCaller {
            activity: Mutex::new(presence),
            evicted: Notify::new(),
        });
        inside.callers.insert(id, caller.clone());
        Some(AdmittedCaller { callers: self.clone(), id, caller })
    }
}

/// An unauthenticated caller's connection slot, released on drop.
pub(super) struct AdmittedCaller<RT: AsyncRuntime> {
    callers: UnauthenticatedCallers<RT>,
    id: u64,
    caller: Arc<UnauthenticatedCaller<RT>>,
}

impl<RT: AsyncRuntime> AdmittedCaller<RT> {
    pub(super) fn caller(&self) -> &Arc<UnauthenticatedCaller<RT>> {
        &self.caller
    }
}

impl<RT: AsyncRuntime> Drop for AdmittedCaller<RT> {
    fn drop(&mut self) {
        self.callers.lock().callers.remove(&self.id);
    }
}

impl<RT: AsyncRuntime> UnauthenticatedCaller<RT> {
    fn activity(&self) -> MutexGuard<'_, CallerActivity<RT::Instant>> {
        self.activity.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until the caller must be disconnected, and returns the reason.
    pub(super) async fn wait_disconnect(&self) -> &'static str {
        loop {
            let left = {
                let presence = self.activity();
                let idle = RT::Instant::now().saturating_duration_since(presence.idle_since);
                match presence.open {
                    0 => IDLE_TIMEOUT.saturating_sub(idle),
                    _ => IDLE_TIMEOUT,
                }
            };
            if left.is_zero() {
                return "idle timeout";
            }
            let evicted = pin!(self.evicted.notified());
            if let Select2::First(()) = RT::select2(evicted, RT::sleep(left)).await {
                return "evicted for another client, or sent too many requests";
            }
        }
    }

    /// Records the start of a request.
    pub(super) fn open_request(self: &Arc<Self>) -> Arc<OpenRequest<RT>> {
        Arc::new(OpenRequest { caller: self.clone(), is_received: AtomicBool::new(false) })
    }
}

/// A request awaiting its response. It ends when the last reference is dropped.
pub(super) struct OpenRequest<RT: AsyncRuntime> {
    caller: Arc<UnauthenticatedCaller<RT>>,
    is_received: AtomicBool,
}

impl<RT: AsyncRuntime> OpenRequest<RT> {
    fn mark_received(&self) {
        if self.is_received.swap(true, Ordering::Relaxed) {
            return;
        }
        let mut presence = self.caller.activity();
        presence.open += 1;
        presence.received += 1;
        if presence.received > REQUESTS_MAX {
            self.caller.evicted.notify_one();
        }
    }
}

impl<RT: AsyncRuntime> Drop for OpenRequest<RT> {
    fn drop(&mut self) {
        if self.is_received.load(Ordering::Relaxed) {
            let mut presence = self.caller.activity();
            presence.open -= 1;
            presence.idle_since = RT::Instant::now();
        }
    }
}

/// A request body that records when it has been fully received.
pub(super) struct TrackedBody<B, RT: AsyncRuntime> {
    body: B,
    request: Arc<OpenRequest<RT>>,
}

impl<B, RT: AsyncRuntime> TrackedBody<B, RT> {
    pub(super) fn new(body: B, request: Arc<OpenRequest<RT>>) -> Self {
        Self { body, request }
    }
}

impl<B: Body + Unpin, RT: AsyncRuntime> Body for TrackedBody<B, RT> {
    type Data = B::Data;
    type Error = B::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Self::Data>, Self::Error>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(cx));
        if frame.is_none() || self.body.is_end_stream() {
            self.request.mark_received();
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn fill_slots() -> (UnauthenticatedCallers<TokioRuntime>, Vec<AdmittedCaller<TokioRuntime>>) {
        let callers = UnauthenticatedCallers::default();
        let places = (0..UNAUTHENTICATED_MAX).map(|_| callers.admit().unwrap()).collect();
        (callers, places)
    }

    #[tokio::test(start_paused = true)]
    async fn longest_idle_caller_is_evicted() {
        let (callers, places) = fill_slots();
        // The first caller sends a request and gets its response.
        let request = places[0].caller().open_request();
        request.mark_received();
        tokio::time::advance(Duration::from_secs(1)).await;
        drop(request);
        let newcomer = callers.admit().unwrap();
        places[1].caller().wait_disconnect().await;
        assert_eq!(callers.lock().callers.len(), UNAUTHENTICATED_MAX);
        assert!(callers.lock().callers.contains_key(&0));
        assert!(!callers.lock().callers.contains_key(&1));
        // The evicted caller's connection closes after its slot was reassigned.
        drop(places);
        assert_eq!(callers.lock().callers.len(), 1);
        drop(newcomer);
        assert!(callers.lock().callers.is_empty());
    }

    #[tokio::test]
    async fn busy_callers_are_not_evicted() {
        let (callers, places) = fill_slots();
        let requests: Vec<_> = places.iter().map(|place| place.caller().open_request()).collect();
        requests.iter().for_each(|request| request.mark_received());
        assert!(callers.admit().is_none());
        drop(requests);
        assert!(callers.admit().is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn incomplete_request_times_out_but_pending_response_does_not() {
        let callers = UnauthenticatedCallers::<TokioRuntime>::default();
        let (idle, busy) = (callers.admit().unwrap(), callers.admit().unwrap());
        // This request is never completed.
        let _slow = idle.caller().open_request();
        let request = busy.caller().open_request();
        request.mark_received();
        let started = tokio::time::Instant::now();
        assert_eq!(idle.caller().wait_disconnect().await, "idle timeout");
        assert_eq!(started.elapsed(), IDLE_TIMEOUT);
        let waits = TokioRuntime::timeout(4 * IDLE_TIMEOUT, busy.caller().wait_disconnect()).await;
        assert!(waits.is_err(), "a slow response is allowed");
        drop(request);
        assert_eq!(busy.caller().wait_disconnect().await, "idle timeout");
    }

    #[tokio::test(start_paused = true)]
    async fn caller_is_disconnected_after_too_many_requests() {
        let callers = UnauthenticatedCallers::<TokioRuntime>::default();
        let place = callers.admit().unwrap();
        for _ in 0..=REQUESTS_MAX {
            place.caller().open_request().mark_received();
        }
        assert_ne!(place.caller().wait_disconnect().await, "idle timeout");
    }
}
