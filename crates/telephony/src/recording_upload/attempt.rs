//! One attempt to upload a part from Asterisk to the recording store.

use audio::g711;
use client::{Client, ClientError};
use http_body_util::LengthLimitError;
use proto::api::v1::UploadOutcome;
use tokio::task::spawn_blocking;
use tonic::Code;

use super::part::PendingPart;
use crate::ari::{AriLogin, BoxError, RecordingFiles};
use crate::recordings::CallSide;

/// How much a side's length may differ from the mono recording's, in samples. A larger difference
/// means that the side was interrupted, or that an overloaded Asterisk dropped audio.
const SIDE_MISMATCH_MAX: usize = 5_000 * g711::BYTES_PER_MS;

pub(super) enum AttemptOutcome {
    /// The part is stored, or never will be.
    Settled,
    StillRecording,
}

/// Uploads `part` if Asterisk has finished it, and deletes its sides. An error calls for a retry.
pub(super) async fn attempt(
    login: AriLogin,
    client: Client,
    part: PendingPart,
) -> Result<AttemptOutcome, BoxError> {
    let files = RecordingFiles(&login);
    let sides = CallSide::BOTH.map(|side| side.recording_name(&part.name));
    let sides = if part.origin.has_sides { sides.as_slice() } else { &[] };
    for name in std::iter::once(&part.name).chain(sides) {
        if files.is_live(name).await? {
            return Ok(AttemptOutcome::StillRecording);
        }
    }
    if client.is_recording_store_enabled().await? {
        let usable_sides = if part.has_stereo_failed { &[] } else { sides };
        match upload(&files, &client, &part, usable_sides).await {
            Err(error) if is_permanent(&error) => {
                tracing::error!(name = part.name, %error, "recording cannot be uploaded; it stays on the PBX");
            }
            result => result?,
        }
    }
    for name in sides {
        // Retention and erasure also delete these files.
        if let Err(error) = files.delete(name).await {
            tracing::warn!(name, %error, "failed to delete a side of a stereo recording");
        }
    }
    Ok(AttemptOutcome::Settled)
}

async fn upload(
    files: &RecordingFiles<'_>,
    client: &Client,
    part: &PendingPart,
    side_names: &[String],
) -> Result<(), BoxError> {
    let name = &part.name;
    let mono = fetch(files, name).await?;
    if mono.is_empty() {
        tracing::info!(name, "skipped the upload of an empty or deleted recording");
        return Ok(());
    }
    let mut sides = Vec::new();
    for side in side_names {
        sides.push(fetch(files, side).await?);
    }
    let audio = select_channels(mono, sides);
    let channels = audio.len();
    if channels < side_names.len() {
        tracing::warn!(name, "stereo recording is incomplete; uploading mono");
    }
    let wav = spawn_blocking(move || g711::interleave(&audio)).await?;
    let duration_ms = (wav.len() - g711::HEADER_BYTES) / (channels * g711::BYTES_PER_MS);
    let metadata = part.metadata(duration_ms as u64, channels as u32);
    match client.upload_recording(&metadata, wav.into()).await? {
        UploadOutcome::Stored => tracing::info!(name, channels, "uploaded a recording part"),
        outcome => tracing::info!(name, ?outcome, "the store declined a recording part"),
    }
    Ok(())
}

/// Returns a recording's µ-law samples, or none if the recording does not exist.
async fn fetch(files: &RecordingFiles<'_>, name: &str) -> Result<Vec<u8>, BoxError> {
    let pcm = files.fetch_pcm(name).await?;
    let compress = |sample: &[u8; 2]| g711::encode_sample(i16::from_le_bytes(*sample));
    Ok(spawn_blocking(move || pcm.as_chunks().0.iter().map(compress).collect()).await?)
}

/// Returns the two sides if both are complete, and otherwise the mono recording.
fn select_channels(mono: Vec<u8>, sides: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
    let is_complete =
        |side: &Vec<u8>| !side.is_empty() && side.len().abs_diff(mono.len()) <= SIDE_MISMATCH_MAX;
    if !sides.is_empty() && sides.iter().all(is_complete) { sides } else { vec![mono] }
}

fn is_permanent(error: &BoxError) -> bool {
    error.is::<LengthLimitError>()
        || matches!(
            error.downcast_ref(),
            Some(ClientError::Failed { code: Code::InvalidArgument, .. })
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_sides_fall_back_to_mono() {
        let audio = |seconds: &usize| vec![g711::SILENCE; seconds * 8_000];
        let channels = |mono, sides: &[usize]| {
            select_channels(audio(&mono), sides.iter().map(audio).collect()).len()
        };
        assert_eq!(channels(60, &[59, 61]), 2);
        assert_eq!(channels(60, &[]), 1);
        assert_eq!(channels(60, &[60, 30]), 1);
        assert_eq!(channels(60, &[90, 90]), 1);
        assert_eq!(channels(2, &[0, 2]), 1);
    }
}
