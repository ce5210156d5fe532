//! The JSON forms of recording parts, their transcripts, and review comments.

use proto::api::v1::TranscriptState;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use super::labels;

/// One agent's stretch of a recorded call.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct RecordingPart {
    /// ID of the contact.
    pub contact: String,
    /// Start time, in ms since the Unix epoch.
    pub started_ms: u64,
    /// Length of the audio.
    pub duration_ms: u64,
    /// The contact's queue at the time.
    pub queue: String,
    /// Agent who handled the call.
    pub agent: Option<String>,
    /// Number of audio channels.
    pub channels: u32,
}

impl From<stored::RecordingPart> for RecordingPart {
    fn from(part: stored::RecordingPart) -> Self {
        let stored::RecordingPart {
            contact, started_ms, duration_ms, queue, agent, channels, ..
        } = part;
        let agent = Some(agent).filter(|agent| !agent.is_empty());
        Self { contact, started_ms, duration_ms, queue, agent, channels }
    }
}

/// An utterance in a transcript.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Segment {
    /// `customer`, `agent`, or `mixed` in a mono recording.
    pub speaker: &'static str,
    /// Offset of the start within the part.
    pub start_ms: u64,
    /// Offset of the end within the part.
    pub end_ms: u64,
    /// The recognised words.
    pub text: String,
}

/// A part with its whole transcript, or with the segments that match a search.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Transcript {
    /// The transcribed part.
    #[serde(flatten)]
    pub part: RecordingPart,
    /// Progress of the transcription: `none`, `pending`, `failed` or `ready`.
    pub transcript: &'static str,
    /// The progress that `transcript` names.
    #[serde(skip)]
    pub state: TranscriptState,
    /// The utterances, in order.
    pub segments: Vec<Segment>,
}

impl Transcript {
    /// Converts the stored `segments` of `part`.
    pub fn new(
        part: RecordingPart,
        state: TranscriptState,
        segments: Vec<stored::TranscriptSegment>,
    ) -> Self {
        let segments = segments.into_iter().map(|segment| Segment {
            speaker: labels::speaker(segment.speaker()),
            start_ms: segment.start_ms,
            end_ms: segment.end_ms,
            text: segment.text,
        });
        let transcript = labels::transcript_state(state);
        Self { part, transcript, state, segments: segments.collect() }
    }
}

/// A comment in a quality review.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct ReviewComment {
    /// User who wrote the comment.
    pub author: String,
    /// Time of writing, in ms since the Unix epoch.
    pub at_ms: u64,
    /// Score card item that the comment concerns.
    pub item: Option<String>,
    /// Start time of the recording part that the comment concerns.
    pub part: Option<u64>,
    /// Position within that part.
    pub offset_ms: Option<u64>,
    /// The comment.
    pub text: String,
}

impl From<stored::ReviewComment> for ReviewComment {
    fn from(comment: stored::ReviewComment) -> Self {
        let stored::ReviewComment { author, at_ms, item, part, offset_ms, text, .. } = comment;
        Self { author, at_ms, item, part, offset_ms, text }
    }
}
