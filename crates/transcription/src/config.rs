//! `[transcription]` in `gateway.toml`.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use hyper::Uri;
use hyper::header::HeaderValue;
use serde::Deserialize;

const CONCURRENCY_MAX: usize = 32;
const MODEL_BYTES_MAX: usize = 200;
const KEY_FILE_BYTES_MAX: u64 = 4_096;

/// An unvalidated `[transcription]` section.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TranscriptionToml {
    url: String,
    model: Option<String>,
    api_key_file: Option<PathBuf>,
    #[serde(default)]
    private_addresses: Vec<IpAddr>,
    concurrency: Option<usize>,
    timeout: Option<String>,
}

/// The transcription service's configuration, which does not contain its API key.
#[derive(Clone, Debug)]
pub struct TranscriptionConfig {
    pub(crate) url: String,
    pub(crate) model: String,
    api_key_file: Option<PathBuf>,
    pub(crate) private_allowlist: Vec<IpAddr>,
    /// The number of parts in progress, each with one request at a time.
    pub(crate) concurrency: usize,
    /// The timeout of one request.
    pub(crate) timeout: Duration,
}

impl TranscriptionToml {
    /// Validates the section. Relative paths are resolved against `dir`.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid key.
    pub fn validate(self, dir: &Path) -> Result<TranscriptionConfig, String> {
        let Self { url, model, api_key_file, private_addresses, concurrency, timeout } = self;
        let model = model.unwrap_or_else(|| "whisper-1".to_owned());
        if model.is_empty() || model.len() > MODEL_BYTES_MAX || model.contains(char::is_control) {
            return Err(format!(
                "`transcription.model` must be one line of 1 to {MODEL_BYTES_MAX} bytes"
            ));
        }
        let concurrency = concurrency.unwrap_or(1);
        if !(1..=CONCURRENCY_MAX).contains(&concurrency) {
            return Err(format!("`transcription.concurrency` must be 1 to {CONCURRENCY_MAX}"));
        }
        let timeout = i18n::durations::parse(timeout.as_deref().unwrap_or("2m"))
            .filter(|timeout| (1_000..=600_000).contains(&timeout.0))
            .ok_or("`transcription.timeout` must be a duration from 1s to 10m")?;
        let config = TranscriptionConfig {
            private_allowlist: validate_url(&url, private_addresses)?,
            url,
            model,
            api_key_file: api_key_file.map(|file| dir.join(file)),
            concurrency,
            timeout: Duration::from_millis(timeout.0),
        };
        config.read_authorization()?;
        Ok(config)
    }
}

/// Validates `url`, and adds its host to `allowlist` if the host is a private IP address.
fn validate_url(url: &str, mut allowlist: Vec<IpAddr>) -> Result<Vec<IpAddr>, &'static str> {
    const INVALID: &str = "`transcription.url` must be the endpoint's full URL without \
                           credentials, such as http://127.0.0.1:8178/v1/audio/transcriptions";
    let url: Uri = url.parse().map_err(|_| INVALID)?;
    let authority = url.authority().filter(|it| !it.as_str().contains('@')).ok_or(INVALID)?;
    let address = authority.host().trim_matches(['[', ']']).parse::<IpAddr>().ok();
    allowlist.extend(address.filter(|address| match address {
        IpAddr::V4(address) => address.is_loopback() || address.is_private(),
        IpAddr::V6(address) => address.is_loopback() || address.is_unique_local(),
    }));
    match url.scheme_str() {
        Some("http") if allowlist.is_empty() => Err(
            "`transcription.url` may use http:// only with a private IP address, or with a host \
             whose addresses are in `transcription.private_addresses`",
        ),
        Some("http" | "https") if url.path() != "/" => Ok(allowlist),
        _ => Err(INVALID),
    }
}

impl TranscriptionConfig {
    /// Returns the URL without its query, which may hold a secret.
    pub fn endpoint(&self) -> &str {
        self.url.split('?').next().unwrap_or_default()
    }

    /// Reads the API key as an `Authorization` header. Each request does so, and rotation therefore
    /// needs no restart.
    pub(crate) fn read_authorization(&self) -> Result<Option<HeaderValue>, String> {
        let Some(path) = &self.api_key_file else { return Ok(None) };
        // Errors omit the path, in case the key itself was entered as the file's name.
        let text = proto::files::open(path)
            .and_then(|file| proto::text_file::read_from(file, KEY_FILE_BYTES_MAX))
            .map_err(|error| format!("`transcription.api_key_file`: {error}"))?;
        let key = text.trim();
        match HeaderValue::try_from(format!("Bearer {key}")) {
            Ok(mut header) if !key.is_empty() => {
                header.set_sensitive(true);
                Ok(Some(header))
            }
            _ => Err("`transcription.api_key_file` must contain only the API key".to_owned()),
        }
    }
}
