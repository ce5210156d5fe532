//! Detects a connector that has gone silent without closing its connection, as in a power cut.
//!
//! Its calls are offered while it has an ingress stream, so that stream must end within seconds.
//! The connection keeps the usual timeout, so that a short stall disconnects no agent.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tokio::io::{AsyncRead, ReadBuf};

use crate::environment::BoxByteStream;

pub(super) const INGRESS_PATH: &str = "/quorumcall.api.v1.Ingress/Attach";
/// The longest idle time after which a connector is pinged.
pub(super) const PING_INTERVAL: Duration = Duration::from_millis(500);
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// The consecutive checks without data that end a stream, after 3.5 s. Counting checks rather than
/// time keeps a stall of this node from ending its streams.
const SILENT_CHECKS_MAX: u32 = 14;
/// The longest time from a connector's last message to the end of its stream.
pub(crate) const CONNECTOR_DETECTION_MAX: Duration =
    CHECK_INTERVAL.saturating_mul(SILENT_CHECKS_MAX + 1);

/// Counts the reads of one connection.
#[derive(Clone, Default)]
pub(super) struct SilenceDetector(Arc<AtomicU64>);

/// A request extension that shows whether the request's stream was ended for silence.
#[derive(Clone, Default)]
pub(crate) struct SilenceVerdict(Arc<AtomicBool>);

impl SilenceVerdict {
    /// Returns how long the connector had been silent, if that ended the stream.
    pub fn silent_for(&self) -> Option<Duration> {
        self.0.load(Ordering::Relaxed).then_some(CHECK_INTERVAL * SILENT_CHECKS_MAX)
    }
}

impl SilenceDetector {
    /// Wraps the connection's byte stream.
    pub fn observe(&self, stream: BoxByteStream) -> BoxByteStream {
        let (reader, writer) = tokio::io::split(stream);
        Box::new(tokio::io::join(CountedReader { reader, reads: self.0.clone() }, writer))
    }

    /// Waits until the connection is silent, and returns the reason for ending its stream.
    pub async fn wait<RT: AsyncRuntime>(self, verdict: SilenceVerdict) -> ErrorText {
        let (mut seen, mut silent_checks) = (self.0.load(Ordering::Relaxed), 0);
        while silent_checks < SILENT_CHECKS_MAX {
            RT::sleep(CHECK_INTERVAL).await;
            let reads = self.0.load(Ordering::Relaxed);
            silent_checks = if reads == seen { silent_checks + 1 } else { 0 };
            seen = reads;
        }
        verdict.0.store(true, Ordering::Relaxed);
        tracing::info!("ingress stream closed: the connector does not respond to pings");
        error_text!("stream-connector-silent")
    }
}

struct CountedReader<R> {
    reader: R,
    reads: Arc<AtomicU64>,
}

impl<R: AsyncRead + Unpin> AsyncRead for CountedReader<R> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.reader).poll_read(cx, buffer);
        self.reads.fetch_add(u64::from(read.is_ready()), Ordering::Relaxed);
        read
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn slow_connector_is_kept_and_silent_one_is_detected() {
        let (mut connector, node) = tokio::io::duplex(8);
        let detector = SilenceDetector::default();
        let mut node = detector.observe(Box::new(node));
        let silence = TokioRuntime::spawn(detector.wait::<TokioRuntime>(SilenceVerdict::default()));
        for _ in 0..3 {
            TokioRuntime::sleep(Duration::from_secs(3)).await;
            connector.write_u8(0).await.unwrap();
            node.read_u8().await.unwrap();
        }
        assert!(!silence.is_finished());
        assert!(TokioRuntime::timeout(Duration::from_secs(4), silence).await.is_ok());
    }
}
