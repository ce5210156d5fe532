//! Claims parts from the cluster and stores their transcripts.
//!
//! A claim is a lease. While the service is down, each worker keeps its part and claims no other.
//! Any gateway can claim an unfinished part when its lease expires.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use client::{Client, ClientError, Identity};
use futures::future::join_all;
use proto::api::v1::ClaimTranscriptionResponse;
use proto::stored::v1::{RecordingPart, RecordingTranscript};
use tokio::sync::{Mutex, watch};
use tokio::time::sleep;
use upstream::discovery::{discover, follow_membership};
use upstream::service_health::ServiceRegistry;

use crate::service::{ServiceError, SpeechService};
use crate::transcript::{TranscriptError, transcribe};
use crate::{TranscriptionConfig, TranscriptionMetrics};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The pause after a deferred part, so that a misconfigured gateway does not lease the backlog.
const FAILURE_DELAY: Duration = Duration::from_secs(10);
/// Attempts to transcribe a part under one lease. The service passes a probe before each retry.
const SERVICE_ATTEMPTS: usize = 2;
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
    services: &ServiceRegistry,
) -> Result<(), ClientError> {
    let transcriber = Transcriber {
        clients: watch::Sender::new(discover(identity, site).await?.0),
        service: SpeechService::new(&config, metrics, services),
        metrics,
        polling: Mutex::default(),
    };
    tracing::info!(endpoint = config.endpoint(), "transcription started");
    let workers = join_all((0..config.concurrency).map(|_| transcriber.work()));
    tokio::join!(
        workers,
        transcriber.monitor_outage(),
        follow_membership(identity, site, &transcriber.clients)
    );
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
            match self.process_with_retries(&part, language).await {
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

    /// Keeps the health report current while the service fails and the workers claim nothing.
    async fn monitor_outage(&self) {
        let health = &self.service.health;
        loop {
            sleep(FAILURE_DELAY).await;
            // Only a claim returns the backlog, so take the shortest lease. Workers log its errors.
            if matches!(health.last_outcome(), Some(Err(_)))
                && let Ok(claim) =
                    self.client().claim_transcription(Some(Duration::from_millis(1))).await
            {
                health.set_backlog(claim.backlog);
                if claim.backlog == 0 {
                    // No part is left whose success would clear the alarm. The probe reports itself.
                    let _ = self.service.probe("").await;
                }
            }
        }
    }

    async fn process_with_retries(
        &self,
        part: &RecordingPart,
        language: String,
    ) -> Result<(), AttemptError> {
        for _ in 1..SERVICE_ATTEMPTS {
            match self.process(part, language.clone()).await {
                Err(AttemptError::Service(_)) => self.service.wait_until_available().await,
                result => return result,
            }
        }
        self.process(part, language).await
    }

    /// Waits for a part to transcribe, and returns it with its language.
    async fn claim(&self) -> (RecordingPart, String) {
        let _polling = self.polling.lock().await;
        let mut was_failing = false;
        loop {
            let claimed = self.client().claim_transcription(None).await;
            match claimed.inspect(|claim| self.service.health.set_backlog(claim.backlog)) {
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
