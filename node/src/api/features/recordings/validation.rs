//! Limits on parts and transcripts.

use acd::ids::ContactId;
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use prost::Message;
use proto::error_text::ErrorText;
use proto::stored::v1::{RecordingPart, RecordingTranscript};
use storage::recordings::{PartEntry, PartKey};
use tonic::Status;

use crate::api::reads::service::malformed;
use crate::errors;

/// The largest range of audio in one response.
pub(super) const RANGE_BYTES_MAX: u64 = 1 << 20;
/// Over 4 hours of stereo G.711.
const PART_BYTES_MAX: u64 = 256 << 20;
const WAV_HEADER_BYTES: u64 = 44;
const PAUSES_MAX: usize = 256;
const CUSTOMER_IDS_MAX: usize = 8;
/// How far ahead a connector's clock may be. A later start would defeat retention.
const CLOCK_LEAD_MAX: Millis = Millis::days(1);
const TRANSCRIPT_BYTES_MAX: usize = 1 << 20;
const SEGMENT_BYTES_MAX: usize = 4_096;
const LANGUAGE_BYTES_MAX: usize = 16;

/// Fails with `InvalidArgument` unless `condition` holds.
pub(super) fn require(condition: bool, message: ErrorText) -> Result<(), Status> {
    condition.then_some(()).ok_or_else(|| errors::invalid_argument(message))
}

/// Returns the error for a part that is unknown, deleted or out of scope, which look alike.
pub(super) fn part_not_found() -> Status {
    errors::not_found(error_text!("recording-store-not-found"))
}

pub(super) fn parse_key(contact: &str, started_ms: u64) -> Result<PartKey, Status> {
    Ok(PartKey { started_ms, contact: ContactId::new(contact).map_err(malformed)? })
}

pub(super) fn parse_part(part: Option<&RecordingPart>) -> Result<PartEntry, Status> {
    PartEntry::new(part.ok_or_else(part_not_found)?).map_err(malformed)
}

/// Checks a new part and the first bytes of its audio.
pub(super) fn check_upload(part: &RecordingPart, head: &[u8], now: LogTime) -> Result<(), Status> {
    parse_part(Some(part))?;
    let is_wav = head.starts_with(b"RIFF") && head.get(8..12) == Some(b"WAVE");
    require(
        is_wav && (WAV_HEADER_BYTES..=PART_BYTES_MAX).contains(&part.bytes),
        error_text!("recording-upload-format"),
    )?;
    require(matches!(part.channels, 1 | 2), error_text!("recording-upload-channels"))?;
    require(part.pauses.len() <= PAUSES_MAX, error_text!("recording-upload-pauses"))?;
    require(
        part.started_ms <= now.plus(CLOCK_LEAD_MAX).0,
        error_text!("recording-upload-in-future"),
    )
}

pub(super) fn check_customer_ids(ids: &[String]) -> Result<(), Status> {
    let is_valid = |id: &String| (1..=CUSTOMER_BYTES_MAX).contains(&id.len()) && !id.contains('\0');
    require(
        ids.len() <= CUSTOMER_IDS_MAX && ids.iter().all(is_valid),
        error_text!("recording-upload-customer-ids"),
    )
}

pub(super) fn check_transcript(transcript: &RecordingTranscript) -> Result<(), Status> {
    require(
        transcript.encoded_len() <= TRANSCRIPT_BYTES_MAX
            && transcript.language.len() <= LANGUAGE_BYTES_MAX
            && transcript.segments.iter().all(|segment| segment.text.len() <= SEGMENT_BYTES_MAX),
        error_text!("transcript-too-large"),
    )
}
