//! The client of an OpenAI-compatible `/v1/audio/transcriptions` endpoint.

use std::hash::{BuildHasher, RandomState};
use std::pin::pin;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::Duration;

use acd::features::prompts::wav;
use audio::g711::BYTES_PER_MS;
use hyper::StatusCode;
use hyper::body::Bytes;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HeaderMap, HeaderValue};
use tokio::time::{Instant, sleep, timeout};
use upstream::outbound::{OutboundClient, Post, PostError, PostResponse};
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use crate::response::{TimedWord, parse_words};
use crate::{TranscriptionConfig, TranscriptionMetrics};

const RESPONSE_BYTES_MAX: usize = 1 << 20;
const ERROR_CHARS_MAX: usize = 200;
/// How long a request is retried during an outage: half of the shortest lease on a part.
const RETRY_PERIOD: Duration = Duration::from_secs(300);
const RETRY_DELAY_MIN: Duration = Duration::from_millis(500);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(30);
/// A pending request is reported as a failure after this time, or after twice the time of the
/// last successful request. Its timeout can be minutes, which is too late for an alarm.
const STALL_MS_MIN: u64 = 30_000;
/// One cycle of the 1 kHz tone that probes the service.
const PROBE_CYCLE: [i16; 8] = [0, 2_828, 4_000, 2_828, 0, -2_828, -4_000, -2_828];
const PROBE_MS: usize = 1_500;

/// Why a request to the transcription service failed.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The API key cannot be read.
    #[error("{0}")]
    ApiKey(String),
    /// The service did not respond.
    #[error(transparent)]
    Transport(#[from] PostError),
    /// The service responded with an error.
    #[error("HTTP {status}: {detail}")]
    Status {
        /// The response's status.
        status: StatusCode,
        /// The start of the response's body, or a remedy.
        detail: String,
    },
    /// The response is not a transcription.
    #[error("the response is not in the json or verbose_json format")]
    Malformed,
}

impl ServiceError {
    /// Returns whether the service is down or overloaded, so that other audio would fail too.
    fn is_outage(&self) -> bool {
        match self {
            Self::Transport(error) => !matches!(error, PostError::ResponseTooLarge { .. }),
            Self::Status { status, .. } => matches!(status.as_u16(), 408 | 429 | 502..=504),
            Self::ApiKey(_) | Self::Malformed => false,
        }
    }

    /// Returns whether the service rejected the request's audio, model or language.
    pub(crate) fn is_bad_request(&self) -> bool {
        matches!(self, Self::Status { status, .. } if matches!(status.as_u16(), 400 | 422))
    }

    /// Returns whether the cause may be the requested response format. Services word that
    /// rejection differently, and some report it as a server error.
    fn may_concern_format(&self) -> bool {
        let Self::Status { status, detail } = self else { return false };
        matches!(status.as_u16(), 400 | 415 | 422 | 501)
            || detail.contains("verbose_json")
            || detail.contains("response_format")
    }

    /// Reports the error without the response's body, which could quote the call.
    fn report_to(&self, health: &ServiceHandle) {
        match self {
            Self::ApiKey(_) => health.report_failure(FailureKind::Credentials, self),
            Self::Transport(error) => health.report_failure(error.failure_kind(), self),
            Self::Malformed => health.report_failure(FailureKind::Rejected, self),
            Self::Status { status, .. } => health.report_failure(
                FailureKind::from_http_status(status.as_u16()),
                format!("the service responded with status {status}"),
            ),
        }
    }
}

/// Checks the service's URL, API key and model by sending it a short tone.
///
/// # Errors
///
/// Fails unless the service responds with a transcription.
pub async fn check_service(config: &TranscriptionConfig) -> Result<(), ServiceError> {
    SpeechService::new(config, &TranscriptionMetrics::default(), &ServiceRegistry::default())
        .probe("")
        .await
}

pub(crate) struct SpeechService<'a> {
    config: &'a TranscriptionConfig,
    metrics: &'a TranscriptionMetrics,
    http: OutboundClient,
    pub health: ServiceHandle,
    /// Whether the model has rejected `verbose_json`, and accepted `json` for the same audio.
    is_json_only: AtomicBool,
    stall_ms: AtomicU64,
}

impl<'a> SpeechService<'a> {
    pub fn new(
        config: &'a TranscriptionConfig,
        metrics: &'a TranscriptionMetrics,
        services: &ServiceRegistry,
    ) -> Self {
        Self {
            config,
            metrics,
            http: OutboundClient::for_provider(),
            health: services.register(ServiceKind::Transcription, "transcription"),
            is_json_only: AtomicBool::new(false),
            stall_ms: AtomicU64::new(STALL_MS_MIN),
        }
    }

    /// Transcribes 8 kHz audio, retrying during an outage. `language` is empty if unknown.
    pub async fn recognise(
        &self,
        samples: &[i16],
        language: &str,
    ) -> Result<Vec<TimedWord>, ServiceError> {
        let (started, mut delay) = (Instant::now(), RETRY_DELAY_MIN);
        loop {
            let error = match self.request(samples, language).await {
                Ok(words) => {
                    self.metrics.audio_ms.fetch_add((samples.len() / BYTES_PER_MS) as u64, Relaxed);
                    return Ok(words);
                }
                Err(error) => error,
            };
            self.metrics.request_failures.fetch_add(1, Relaxed);
            if !error.is_outage() || started.elapsed() >= RETRY_PERIOD {
                return Err(error);
            }
            tracing::warn!(%error, ?delay, "transcription request failed; retrying");
            sleep(delay).await;
            delay = (delay * 2).min(RETRY_DELAY_MAX);
        }
    }

    /// Sends a tone, to test the configuration independently of any recording.
    pub async fn probe(&self, language: &str) -> Result<(), ServiceError> {
        self.request(&PROBE_CYCLE.repeat(PROBE_MS), language).await.map(drop)
    }

    /// Probes the service until it works.
    pub async fn wait_until_available(&self) {
        let mut delay = RETRY_DELAY_MIN;
        // One queue's invalid language must not block the other queues.
        while let Err(error) = self.probe("").await {
            self.metrics.request_failures.fetch_add(1, Relaxed);
            self.metrics.deferred.fetch_add(1, Relaxed);
            tracing::warn!(%error, ?delay, "transcription deferred until the service works");
            sleep(delay).await;
            delay = (delay * 2).min(RETRY_DELAY_MAX);
        }
    }

    /// Transcribes the audio once, and reports the service's health.
    async fn request(
        &self,
        samples: &[i16],
        language: &str,
    ) -> Result<Vec<TimedWord>, ServiceError> {
        let (started, stall) = (Instant::now(), Duration::from_millis(self.stall_ms.load(Relaxed)));
        let mut response = pin!(self.negotiate_format(samples, language));
        let result = match timeout(stall, &mut response).await {
            Ok(result) => result,
            Err(_) => {
                self.health.report_failure(FailureKind::Timeout, "a request is still unanswered");
                response.await
            }
        };
        match &result {
            Ok(_) => {
                self.stall_ms
                    .store(STALL_MS_MIN.max(2 * started.elapsed().as_millis() as u64), Relaxed);
                self.health.report_success();
            }
            Err(error) => error.report_to(&self.health),
        }
        result
    }

    /// Requests `verbose_json`, which has timestamps, or `json` if the model has nothing else.
    async fn negotiate_format(
        &self,
        samples: &[i16],
        language: &str,
    ) -> Result<Vec<TimedWord>, ServiceError> {
        if !self.is_json_only.load(Relaxed) {
            match self.post(samples, language, "verbose_json").await {
                Err(error) if error.may_concern_format() => {}
                result => return result,
            }
        }
        let words = self.post(samples, language, "json").await?;
        if !self.is_json_only.swap(true, Relaxed) {
            tracing::info!("the transcription model rejects verbose_json; times are estimated");
        }
        Ok(words)
    }

    async fn post(
        &self,
        samples: &[i16],
        language: &str,
        format: &str,
    ) -> Result<Vec<TimedWord>, ServiceError> {
        let config = self.config;
        let fields =
            [("model", config.model.as_str()), ("language", language), ("response_format", format)];
        let (content_type, form) = encode_form(&fields, &wav::encode(samples));
        let mut headers = HeaderMap::from_iter([(CONTENT_TYPE, content_type)]);
        if let Some(authorization) = config.read_authorization().map_err(ServiceError::ApiKey)? {
            headers.insert(AUTHORIZATION, authorization);
        }
        let post = Post {
            url: &config.url,
            private_allowlist: &config.private_allowlist,
            headers: &headers,
            body: &form,
            timeout: config.timeout,
            response_bytes_max: Some(RESPONSE_BYTES_MAX),
        };
        let PostResponse { status, body } = self.http.post(post).await?;
        if !status.is_success() {
            return Err(ServiceError::Status { status, detail: describe_failure(status, &body) });
        }
        parse_words(&body, samples.len() / BYTES_PER_MS).ok_or(ServiceError::Malformed)
    }
}

/// Encodes the non-empty `fields` and a WAV file as a form (RFC 7578), with its content type.
fn encode_form(fields: &[(&str, &str)], wav: &[u8]) -> (HeaderValue, Bytes) {
    // Callers control the audio, so the boundary is unpredictable.
    let boundary = format!("quorumcall-{:016x}", RandomState::new().hash_one(wav.len()));
    let start = format!("--{boundary}\r\nContent-Disposition: form-data; name=");
    let mut head = String::new();
    for (name, value) in fields.iter().filter(|(_, value)| !value.is_empty()) {
        head += &format!("{start}\"{name}\"\r\n\r\n{value}\r\n");
    }
    head += &format!("{start}\"file\"; filename=\"audio.wav\"\r\nContent-Type: audio/wav\r\n\r\n");
    let body = [head.as_bytes(), wav, format!("\r\n--{boundary}--\r\n").as_bytes()].concat();
    let content_type = HeaderValue::try_from(format!("multipart/form-data; boundary={boundary}"));
    (content_type.expect("the boundary is ASCII"), body.into())
}

fn describe_failure(status: StatusCode, body: &[u8]) -> String {
    // These responses may quote the key.
    if matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
        return "check `transcription.api_key_file`".to_owned();
    }
    let start: String = String::from_utf8_lossy(body).chars().take(ERROR_CHARS_MAX).collect();
    start.replace(char::is_control, " ")
}
