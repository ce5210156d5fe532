//! Claims parts from the cluster and stores their transcripts.
//!
//! A claim is a lease. A part whose attempt fails, or whose gateway stops, is claimed again when
//! the lease expires, by any gateway.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use client::{Client, ClientError, Identity};
use futures::future::join_all;
use proto::api::v1::ClaimTranscriptionResponse;
use proto::stored::v1::{RecordingPart, RecordingTranscript};
use tokio::sync::{Mutex, watch};
use tokio::time::sleep;
use upstream::discovery::{discover, follow_membership};

use crate::service::{ServiceError, SpeechService};
use crate::transcript::{TranscriptError, transcribe};
use crate::{TranscriptionConfig, TranscriptionMetrics};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The pause after a deferred part, so that a misconfigured gateway does not lease the backlog.
const FAILURE_DELAY: Duration = Duration::from_secs(10);
/// Attempts to download a part or store its transcript, enough to outlast a failover.
const CLUSTER_ATTEMPTS: usize = 5;

/// Transcribes recordings until the future is dropped, preferring the nodes at `site`.
///
/// # Errors
///
/// Fails if the cluster rejects `identity` at startup. Later failures are retried.
pub async fn run(
    config: TranscriptionConfig,
    identity: &Identity,
    site: &str,
    metrics: &TranscriptionMetrics,
) -> Result<(), ClientError> {
    let transcriber = Transcriber {
        clients: watch::Sender::new(discover(identity, site).await?.0),
        service: SpeechService::new(&config, metrics),
        metrics,
        polling: Mutex::default(),
    };
    tracing::info!(endpoint = config.endpoint(), "transcription started");
    let workers = join_all((0..config.concurrency).map(|_| transcriber.work()));
    tokio::join!(workers, follow_membership(identity, site, &transcriber.clients));
    Ok(())
}

#[derive(Debug, thiserror::Error)]
enum AttemptError {
    #[error(transparent)]
    Cluster(#[from] ClientError),
    #[error(transparent)]
    Service(#[from] ServiceError),
}

struct Transcriber<'a> {
    clients: watch::Sender<Client>,
    service: SpeechService<'a>,
    metrics: &'a TranscriptionMetrics,
    /// Held by the one idle worker that polls the cluster.
    polling: Mutex<()>,
}

impl Transcriber<'_> {
    async fn work(&self) {
        loop {
            let (part, language) = self.claim().await;
            match self.process(&part, language).await {
                // A part that is not found was erased, or transcribed by another gateway.
                Ok(()) | Err(AttemptError::Cluster(ClientError::NotFound { .. })) => {}
                Err(error) => {
                    self.metrics.deferred.fetch_add(1, Relaxed);
                    tracing::warn!(%error, contact = %part.contact, "transcription deferred");
                    sleep(FAILURE_DELAY).await;
                }
            }
        }
    }

    /// Waits for a part to transcribe, and returns it with its language.
    async fn claim(&self) -> (RecordingPart, String) {
        let _polling = self.polling.lock().await;
        let mut was_failing = false;
        loop {
            match self.client().claim_transcription(None).await {
                Ok(ClaimTranscriptionResponse { part: Some(part), language, .. }) => {
                    return (part, language);
                }
                Ok(_) => was_failing = false,
                Err(_) if was_failing => {}
                Err(error) => {
                    tracing::warn!(%error, "transcription claim failed; retrying");
                    was_failing = true;
                }
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn process(&self, part: &RecordingPart, language: String) -> Result<(), AttemptError> {
        let wav = retry(|| async { self.client().download_claimed_recording(part).await }).await?;
        let (segments, failed) = match transcribe(&self.service, wav, &language).await {
            Ok(segments) => (segments, false),
            Err(TranscriptError::Service(error)) => return Err(error.into()),
            Err(error) => {
                tracing::warn!(%error, contact = %part.contact, "transcription failed permanently");
                (Vec::new(), true)
            }
        };
        let transcript = RecordingTranscript { language, segments, failed };
        retry(|| async { self.client().put_transcript(part, transcript.clone()).await }).await?;
        let counter = if failed { &self.metrics.failed } else { &self.metrics.stored };
        counter.fetch_add(1, Relaxed);
        Ok(())
    }

    fn client(&self) -> Client {
        self.clients.borrow().clone()
    }
}

/// Retries an idempotent call to the cluster, unless its part is gone.
async fn retry<T, F>(call: impl Fn() -> F) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, ClientError>>,
{
    for _ in 1..CLUSTER_ATTEMPTS {
        if let result @ (Ok(_) | Err(ClientError::NotFound { .. })) = call().await {
            return result;
        }
        sleep(POLL_INTERVAL).await;
    }
    call().await
}
