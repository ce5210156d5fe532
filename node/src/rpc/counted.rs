//! Counts a call by its status, which gRPC sends in the response trailers.

use std::pin::Pin;
use std::task::{Context, Poll, ready};

use hyper::body::{Body, Frame, SizeHint};

use super::stats::CallGuard;

/// A response body that records its RPC's status in the server's metrics.
pub(super) struct CountedBody<B> {
    body: B,
    call: CallGuard,
}

impl<B> CountedBody<B> {
    pub(super) fn new(body: B, call: CallGuard) -> Self {
        Self { body, call }
    }
}

impl<B: Body + Unpin> Body for CountedBody<B> {
    type Data = B::Data;
    type Error = B::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Self::Data>, Self::Error>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(cx));
        match &frame {
            None => self.call.complete(),
            Some(Ok(frame)) => {
                if let Some(trailers) = frame.trailers_ref() {
                    self.call.record_status(trailers);
                }
            }
            // The status, if any, comes in a later frame.
            Some(Err(_)) => {}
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
