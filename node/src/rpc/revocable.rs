//! Ends a response when its caller's access is revoked.
//!
//! A call authenticated by a secret uses its carrier's connection, which stays open after the
//! secret becomes invalid. Streams of such calls must therefore be ended individually.

use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use futures::future::BoxFuture;
use hyper::body::{self, Frame, SizeHint};
use hyper::header::HeaderMap;
use proto::error_text::ErrorText;
use tonic::Status;
use tonic::body::Body;

use crate::errors;

/// A response body that ends when its caller's access is revoked.
pub(super) struct RevocableBody {
    /// The wrapped response body, or `None` once access has been revoked.
    body: Option<Body>,
    /// Resolves to the reason for the revocation.
    revoked: BoxFuture<'static, ErrorText>,
}

impl RevocableBody {
    pub(super) fn new(body: Body, revoked: BoxFuture<'static, ErrorText>) -> Self {
        Self { body: Some(body), revoked }
    }
}

impl body::Body for RevocableBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let this = &mut *self;
        let Some(body) = &mut this.body else { return Poll::Ready(None) };
        let Poll::Ready(why) = this.revoked.as_mut().poll(cx) else {
            return Pin::new(body).poll_frame(cx);
        };
        // Dropping the body stops the service.
        this.body = None;
        let mut trailers = HeaderMap::new();
        // Not a rejection, because a command may already have been executed. The next call gets the
        // actual rejection.
        let ended = errors::unavailable(why).add_header(&mut trailers);
        Poll::Ready(Some(ended.map(|()| Frame::trailers(trailers))))
    }

    fn is_end_stream(&self) -> bool {
        self.body.as_ref().is_none_or(body::Body::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.body.as_ref().map_or_else(SizeHint::default, body::Body::size_hint)
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;

    use futures::executor::block_on;
    use tokio::sync::oneshot;

    use super::*;

    /// A body that never ends after its first frame.
    struct EndlessBody(Option<Bytes>);

    impl body::Body for EndlessBody {
        type Data = Bytes;
        type Error = Status;

        fn poll_frame(
            mut self: Pin<&mut Self>,
            _: &mut Context<'_>,
        ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
            match self.0.take() {
                Some(first) => Poll::Ready(Some(Ok(Frame::data(first)))),
                None => Poll::Pending,
            }
        }
    }

    #[test]
    fn stream_ends_with_reason_when_access_is_revoked() {
        let endless = Body::new(EndlessBody(Some(Bytes::from_static(b"first"))));
        let (dismiss, dismissed) = oneshot::channel::<ErrorText>();
        let dismissed = Box::pin(async move { dismissed.await.expect("a reason") });
        let mut answer = RevocableBody::new(endless, dismissed);
        let mut next = || {
            let frame = poll_fn(|cx| body::Body::poll_frame(Pin::new(&mut answer), cx));
            block_on(frame).map(|frame| frame.expect("a frame"))
        };
        let first = next().expect("the operation continues").into_data().expect("data");
        assert_eq!(first, "first");
        dismiss.send(errors::relayed("revoked")).expect("the contact is waiting");
        let last = next().expect("a status").into_trailers().expect("trailers");
        assert_eq!(last["grpc-message"], "revoked");
        assert!(next().is_none());
    }
}
