//! Access to Asterisk's stored recordings. ARI sends files only over plain HTTP, not over its
//! websocket.

use std::time::Duration;

use acd::features::prompts::wav;
use acd::time::Millis;
use bytes::Bytes;
use hyper::Method;

use super::AriLogin;
use super::event::Recording;
use super::http::{self, BoxError};
use super::request::encode_segment;

const TIMEOUT: Duration = Duration::from_secs(10);
/// The largest call recording to download: 4 h 39 min, which in stereo G.711 is the store's limit.
const CALL_BYTES_MAX: usize = 256 << 20;
const CALL_TIMEOUT: Duration = Duration::from_secs(120);

/// The recordings of one Asterisk.
pub struct RecordingFiles<'a>(pub &'a AriLogin);

impl RecordingFiles<'_> {
    /// Returns the names of all stored recordings.
    pub async fn list(&self) -> Result<Vec<String>, BoxError> {
        let body = self.send(Method::GET, "stored").await?.unwrap_or_default();
        let recordings: Vec<Recording> = serde_json::from_slice(&body)?;
        Ok(recordings.into_iter().map(|recording| recording.name).collect())
    }

    /// Returns whether Asterisk is still writing the recording `name`.
    pub async fn is_live(&self, name: &str) -> Result<bool, BoxError> {
        Ok(self.send(Method::GET, &format!("live/{}", encode_segment(name))).await?.is_some())
    }

    /// Downloads at most `duration_max` of a recording, in the format of [`wav`]. Returns `None` if
    /// there is no such recording.
    pub async fn fetch(
        &self,
        name: &str,
        duration_max: Millis,
    ) -> Result<Option<Vec<u8>>, BoxError> {
        let file = self.send(Method::GET, &format!("stored/{}/file", encode_segment(name))).await?;
        Ok(file.map(|file| {
            // Asterisk's `wav` has the same header and sample format, but may overrun a time limit.
            let (samples, _) = file.get(wav::HEADER_BYTES..).unwrap_or_default().as_chunks();
            let samples_max = (duration_max.0 * u64::from(wav::SAMPLE_RATE) / 1_000) as usize;
            let samples = samples.iter().take(samples_max).copied().map(i16::from_le_bytes);
            wav::encode(&samples.collect::<Vec<_>>())
        }))
    }

    /// Downloads a call recording's 16-bit little-endian samples, or none if it does not exist.
    pub async fn fetch_pcm(&self, name: &str) -> Result<Bytes, BoxError> {
        let resource = format!("/recordings/stored/{}/file", encode_segment(name));
        let file = http::send_limited(self.0, Method::GET, &resource, CALL_TIMEOUT, CALL_BYTES_MAX);
        let file = file.await?.unwrap_or_default();
        // The length in the header is ignored: it is missing if Asterisk crashed.
        Ok(file.slice(wav::HEADER_BYTES.min(file.len())..))
    }

    /// Deletes the recording `name`, if it exists.
    pub async fn delete(&self, name: &str) -> Result<(), BoxError> {
        self.send(Method::DELETE, &format!("stored/{}", encode_segment(name))).await.map(drop)
    }

    /// Returns the response's body, or `None` for a 404.
    async fn send(&self, method: Method, resource: &str) -> Result<Option<Bytes>, BoxError> {
        http::send(self.0, method, &format!("/recordings/{resource}"), TIMEOUT).await
    }
}
