//! The response body of a report. A large one is sent in chunks, and holds a permit until it is
//! nearly sent.

use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use hyper::body::{Body, Bytes, Frame, SizeHint};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use crate::protocol::limits;

/// The size of each chunk of a report's response body. Hyper polls the next chunk when the previous
/// one is nearly sent.
const CHUNK_BYTES: usize = 64 << 10;
/// Maximum size of a report body that can be sent without counting towards the limit on concurrent
/// reports.
const SMALL_BODY_BYTES_MAX: usize = 1 << 20;

pub(super) struct ReportBody {
    rest: Bytes,
    permit: Option<OwnedSemaphorePermit>,
    /// The deadline for the client to download the report, after which the rest of the body is
    /// discarded.
    deadline: Instant,
}

impl ReportBody {
    pub fn new(report: Bytes, permit: OwnedSemaphorePermit) -> Self {
        let permit = (report.len() > SMALL_BODY_BYTES_MAX).then_some(permit);
        Self { rest: report, permit, deadline: Instant::now() + limits::REPORT_DOWNLOAD_TIMEOUT }
    }
}

impl Body for ReportBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        // Hyper closes the connection if the body is shorter than announced.
        if self.rest.is_empty() || Instant::now() >= self.deadline {
            return Poll::Ready(None);
        }
        let length = self.rest.len().min(CHUNK_BYTES);
        let part = self.rest.split_to(length);
        if self.rest.len() <= SMALL_BODY_BYTES_MAX {
            drop(self.permit.take());
        }
        Poll::Ready(Some(Ok(Frame::data(part))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty()
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.rest.len() as u64)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use http_body_util::BodyExt;
    use tokio::sync::Semaphore;
    use tokio::time::advance;

    use super::*;

    fn permit(permits: &Arc<Semaphore>) -> OwnedSemaphorePermit {
        permits.clone().try_acquire_owned().expect("a permit")
    }

    #[tokio::test(start_paused = true)]
    async fn slow_reader_holds_report_permit_only_until_deadline() {
        let permits = Arc::new(Semaphore::new(1));
        let report = Bytes::from(vec![b' '; 2 * SMALL_BODY_BYTES_MAX]);
        let mut slow = ReportBody::new(report.clone(), permit(&permits));
        assert_eq!(slow.size_hint().exact(), Some(report.len() as u64));
        assert!(slow.frame().await.is_some());
        assert_eq!(permits.available_permits(), 0, "the unsent remainder holds the permit");
        advance(limits::REPORT_DOWNLOAD_TIMEOUT).await;
        assert!(slow.frame().await.is_none() && !slow.is_end_stream(), "the body is truncated");
        drop(slow);

        let quick = ReportBody::new(report.clone(), permit(&permits));
        assert_eq!(quick.collect().await.expect("the whole body is read").to_bytes(), report);
        let _small = ReportBody::new(report.slice(..SMALL_BODY_BYTES_MAX), permit(&permits));
        assert_eq!(permits.available_permits(), 1);
    }
}
