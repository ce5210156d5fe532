//! Detects HTTP/2 connections that are idle, or whose client has stopped reading a response.
//!
//! hyper has no idle timeout for HTTP/2. The socket's write timeout does not notice a client that
//! withholds flow-control credit, although its response may hold a scarce permit.

use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::task::{Context, Poll};

use hyper::body::{Bytes, Frame, SizeHint};

use crate::protocol::limits;
use crate::protocol::responses::Body;

/// The request waits for the gateway: for its handler, or for the next event.
const PRODUCING: u8 = 0;
/// The response waits for the client to accept more data.
const SENDING: u8 = 1;
/// The response has been waiting for the client since before the last check.
const OVERDUE: u8 = 2;

/// The requests in progress on one connection.
#[derive(Default)]
pub(super) struct Activity {
    requests: Mutex<Vec<Weak<AtomicU8>>>,
    /// Whether a request has arrived since the last check.
    was_used: AtomicBool,
}

impl Activity {
    /// Counts a request as in progress until the tracker, or the body that it wraps, is dropped.
    pub fn track_request(&self) -> RequestTracker {
        let phase = Arc::new(AtomicU8::new(PRODUCING));
        // Poisoning is harmless: every change leaves the list valid.
        let mut requests = self.requests.lock().unwrap_or_else(PoisonError::into_inner);
        requests.retain(|request| request.strong_count() > 0);
        requests.push(Arc::downgrade(&phase));
        self.was_used.store(true, Ordering::Relaxed);
        RequestTracker(phase)
    }

    /// Completes when the connection has been idle, or a response stalled, for one to two times
    /// [`limits::WRITE_TIMEOUT`].
    pub async fn idle_or_stalled(&self) {
        loop {
            tokio::time::sleep(limits::WRITE_TIMEOUT).await;
            if !self.check_progress() {
                return;
            }
        }
    }

    /// Returns whether the connection has made progress since the last call.
    fn check_progress(&self) -> bool {
        let requests = self.requests.lock().unwrap_or_else(PoisonError::into_inner);
        let mut is_active = self.was_used.swap(false, Ordering::Relaxed);
        for phase in requests.iter().filter_map(Weak::upgrade) {
            let relaxed = Ordering::Relaxed;
            if phase.compare_exchange(SENDING, OVERDUE, relaxed, relaxed) == Err(OVERDUE) {
                return false;
            }
            is_active = true;
        }
        is_active
    }
}

pub(super) struct RequestTracker(Arc<AtomicU8>);

impl RequestTracker {
    pub fn track_body(self, body: Body) -> TrackedBody {
        self.0.store(SENDING, Ordering::Relaxed);
        TrackedBody { body, phase: self.0 }
    }
}

/// A response body that records whether it waits for the gateway or for the client.
pub(super) struct TrackedBody {
    body: Body,
    phase: Arc<AtomicU8>,
}

impl hyper::body::Body for TrackedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let frame = Pin::new(&mut self.body).poll_frame(cx);
        self.phase.store(if frame.is_ready() { SENDING } else { PRODUCING }, Ordering::Relaxed);
        frame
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
    use std::convert::Infallible;

    use futures::{FutureExt, stream};
    use http_body_util::BodyExt;

    use super::*;

    #[test]
    fn connection_is_idle_one_check_after_its_last_request() {
        let activity = Activity::default();
        let request = activity.track_request();
        assert!(activity.check_progress() && activity.check_progress(), "a slow handler");
        drop((request, activity.track_request()));
        assert!(activity.check_progress());
        assert!(!activity.check_progress());
    }

    #[test]
    fn unread_response_is_stalled_but_quiet_event_stream_is_not() {
        let activity = Activity::default();
        let events = Body::from_stream(stream::pending::<Result<Bytes, Infallible>>());
        let mut events = activity.track_request().track_body(events);
        assert!(events.frame().now_or_never().is_none());
        assert!(activity.check_progress() && activity.check_progress());
        let _unread = activity.track_request().track_body(Body::from("report"));
        assert!(activity.check_progress());
        assert!(!activity.check_progress());
    }
}
