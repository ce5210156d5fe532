//! Prometheus metrics of transcription, documented in `docs/gateway-metrics.md`.

use std::fmt;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use monitoring::MetricsWriter;

/// A gateway's transcription counters.
#[derive(Default)]
pub struct TranscriptionMetrics {
    pub(crate) stored: AtomicU64,
    pub(crate) deferred: AtomicU64,
    pub(crate) failed: AtomicU64,
    pub(crate) request_failures: AtomicU64,
    pub(crate) audio_ms: AtomicU64,
}

impl TranscriptionMetrics {
    /// Writes the metrics to a scrape.
    pub fn write(&self, page: &mut MetricsWriter<'_>) -> fmt::Result {
        let Self { stored, deferred, failed, request_failures, audio_ms } = self;
        page.write_counters(
            "quorumcall_gateway_transcriptions",
            "Number of attempts to transcribe a recording part.",
            |out| {
                [("stored", stored), ("deferred", deferred), ("failed", failed)]
                    .into_iter()
                    .try_for_each(|(result, it)| out.put([("result", result)], it.load(Relaxed)))
            },
        )?;
        page.write_counter(
            "quorumcall_gateway_transcription_request_failures",
            "Number of failed requests to the transcription service.",
            Some(request_failures.load(Relaxed)),
        )?;
        page.write_counter(
            "quorumcall_gateway_transcription_audio_seconds",
            "Length of the audio that the service has transcribed.",
            Some(audio_ms.load(Relaxed) / 1_000),
        )
    }
}
