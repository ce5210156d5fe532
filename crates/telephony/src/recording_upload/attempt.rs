//! One attempt to upload a part from Asterisk to the recording store.

use audio::g711;
use client::{Client, ClientError};
use http_body_util::LengthLimitError;
use proto::api::v1::UploadOutcome;
use tokio::task::spawn_blocking;
use tonic::Code;

use super::part::PendingPart;
use super::paused_audio::{FileRedactor, read_passages};
use crate::ari::{AriLogin, BoxError, RecordingFiles};
use crate::recordings::CallSide;
use crate::redaction::{Passage, byte_range};

/// The most sound, in samples, that an unconfirmed pause may leave in a file that is not writable.
/// It covers the usual delay of a confirmation, so that not every pause costs the PBX's file.
const PAUSED_SOUND_MAX: usize = 1_000 * g711::BYTES_PER_MS;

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
    redactor: FileRedactor,
    mut part: PendingPart,
) -> Result<AttemptOutcome, BoxError> {
    let files = RecordingFiles(&login);
    let sides = CallSide::BOTH.map(|side| side.recording_name(&part.name));
    let sides = if part.origin.has_sides { sides.as_slice() } else { &[] };
    for name in std::iter::once(&part.name).chain(sides) {
        if files.is_live(name).await? {
            return Ok(AttemptOutcome::StillRecording);
        }
    }
    let mut passages = read_passages(&client, &part).await?;
    passages.extend(redactor.missed_pauses(&login, &part).await?);
    redactor.widen(&part, &mut passages).await?;
    part.add_pauses(&passages);
    let redaction_error = match redactor.silence(&part.name, &passages).await {
        Err(error) if has_sound(&fetch(&files, &part.name).await?, &passages) => Some(error),
        _ => None,
    };
    if redaction_error.is_some() {
        // The original may be deleted before its scheduled copy.
        redactor.archive.copy(part.name.clone());
        redactor.archive.silence(part.name.clone(), passages.clone());
    }
    let mut is_stored = false;
    if client.is_recording_store_enabled().await? {
        let usable_sides = if part.has_stereo_failed { &[] } else { sides };
        match upload(&files, &client, &part, usable_sides, &passages).await {
            Err(error) if is_permanent(&error) => {
                tracing::error!(name = part.name, %error, "recording cannot be uploaded; it stays on the PBX");
            }
            result => is_stored = result?,
        }
    }
    for name in sides {
        // Retention and erasure also delete these files.
        if let Err(error) = files.delete(name).await {
            tracing::warn!(name, %error, "failed to delete a side of a stereo recording");
        }
    }
    if let Some(error) = redaction_error {
        if !is_stored {
            redactor.report_failure(&part.name, &error);
            return Err(format!("failed to discard paused audio: {error}").into());
        }
        files.delete(&part.name).await?;
        redactor.archive.silence(part.name.clone(), passages);
        tracing::warn!(name = part.name, %error, "deleted a PBX file with paused audio; the store has the redacted part");
    }
    redactor.report_success(&part.name);
    Ok(AttemptOutcome::Settled)
}

/// Returns whether any of the `passages` has more than [`PAUSED_SOUND_MAX`] of sound.
fn has_sound(audio: &[u8], passages: &[Passage]) -> bool {
    passages.iter().any(|passage| {
        let samples = &audio[byte_range(passage, g711::BYTES_PER_MS, audio.len())];
        samples.iter().filter(|sample| **sample != g711::SILENCE).count() > PAUSED_SOUND_MAX
    })
}

/// Silences `passages` in one channel. A side that is shorter than the mono recording has started
/// late or lost audio, so a passage may begin that much earlier in it; in a longer one, end later.
fn silence(channel: &mut [u8], mono_length: usize, passages: &[Passage]) {
    let length = channel.len();
    let ranges = passages.iter().map(|it| byte_range(it, g711::BYTES_PER_MS, mono_length));
    for range in ranges.filter(|range| !range.is_empty()) {
        let start = range.start.saturating_sub(mono_length.saturating_sub(length));
        let end = range.end + length.saturating_sub(mono_length);
        channel[start..end.min(length)].fill(g711::SILENCE);
    }
}

/// Uploads `part` with `passages` silenced. Returns whether the store has it.
async fn upload(
    files: &RecordingFiles<'_>,
    client: &Client,
    part: &PendingPart,
    side_names: &[String],
    passages: &[Passage],
) -> Result<bool, BoxError> {
    let name = &part.name;
    let mono = fetch(files, name).await?;
    if mono.is_empty() {
        tracing::info!(name, "skipped the upload of an empty or deleted recording");
        return Ok(false);
    }
    let mut sides = Vec::new();
    for side in side_names {
        sides.push(fetch(files, side).await?);
    }
    let mono_length = mono.len();
    let mut audio = select_channels(mono, sides);
    audio.iter_mut().for_each(|channel| silence(channel, mono_length, passages));
    let channels = audio.len();
    if channels < side_names.len() {
        tracing::warn!(name, "stereo recording is incomplete; uploading mono");
    }
    let wav = spawn_blocking(move || g711::interleave(&audio)).await?;
    let duration_ms = (wav.len() - g711::HEADER_BYTES) / (channels * g711::BYTES_PER_MS);
    let metadata = part.metadata(duration_ms as u64, channels as u32);
    let outcome =
        client.upload_customer_recording(&metadata, &part.origin.customer_ids, wav.into()).await?;
    match outcome {
        UploadOutcome::Stored => tracing::info!(name, channels, "uploaded a recording part"),
        outcome => tracing::info!(name, ?outcome, "the store declined a recording part"),
    }
    Ok(outcome == UploadOutcome::Stored)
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
    fn silence_allows_for_a_side_that_started_late() {
        let passages = [2_000..4_000, 9_000..u64::MAX];
        let mut side = vec![1; 5 * 8_000];
        assert!(has_sound(&side, &passages));
        silence(&mut side, 6 * 8_000, &passages);
        assert!(!has_sound(&side, &passages));
        let audible: Vec<_> = side.chunks(8_000).map(|second| second.contains(&1)).collect();
        assert_eq!(audible, [true, false, false, false, true]);
    }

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
