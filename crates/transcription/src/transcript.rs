//! Turns one recording into one masked transcript.

use audio::g711::{self, HEADER_BYTES};
use hyper::body::Bytes;
use proto::stored::v1::{Speaker, TranscriptSegment};
use tokio::task::spawn_blocking;

use crate::gate::find_utterances;
use crate::mask::mask_numbers;
use crate::service::{ServiceError, SpeechService};
use crate::window::SpeechWindow;

/// The space for segments in a stored transcript, which is limited to 1 MiB.
const SEGMENTS_BYTES_MAX: usize = 1_000_000;
/// An upper bound on a segment's encoded size without its text.
const SEGMENT_OVERHEAD_BYTES: usize = 20;

#[derive(Debug, thiserror::Error)]
pub(crate) enum TranscriptError {
    #[error("the file is not an 8 kHz µ-law WAV file with one or two channels")]
    UnsupportedAudio,
    #[error("the service rejects this audio: {0}")]
    RejectedAudio(ServiceError),
    /// A later attempt may succeed.
    #[error(transparent)]
    Service(ServiceError),
}

struct SpeechChannel {
    speaker: Speaker,
    /// µ-law samples.
    audio: Vec<u8>,
    windows: Vec<SpeechWindow>,
}

/// Transcribes a stored recording, and returns its masked segments in order of time.
pub(crate) async fn transcribe(
    service: &SpeechService<'_>,
    wav: Bytes,
    language: &str,
) -> Result<Vec<TranscriptSegment>, TranscriptError> {
    // Scanning a long recording on this task would delay the connector's calls.
    let Ok(Some(channels)) = spawn_blocking(move || split_channels(&wav)).await else {
        return Err(TranscriptError::UnsupportedAudio);
    };
    let mut segments = Vec::new();
    for SpeechChannel { speaker, audio, windows } in channels {
        let first = segments.len();
        for window in windows {
            match service.recognise(&window.samples(&audio), language).await {
                Ok(words) => segments.extend(window.align(&words, speaker)),
                // A wrong model or language fails the probe too, and can still be corrected.
                Err(error) if error.is_bad_request() && service.probe(language).await.is_ok() => {
                    return Err(TranscriptError::RejectedAudio(error));
                }
                Err(error) => return Err(TranscriptError::Service(error)),
            }
        }
        mask_numbers(&mut segments[first..]);
    }
    segments.sort_by_key(|segment| segment.start_ms);
    let mut bytes = 0;
    segments.retain(|segment| {
        bytes += segment.text.len() + SEGMENT_OVERHEAD_BYTES;
        bytes <= SEGMENTS_BYTES_MAX
    });
    Ok(segments)
}

/// Separates the channels and finds their speech. Returns `None` if the file has another format.
fn split_channels(wav: &[u8]) -> Option<Vec<SpeechChannel>> {
    let (header, samples) = wav.split_at_checked(HEADER_BYTES)?;
    let layouts: [&[Speaker]; 2] = [&[Speaker::Unspecified], &[Speaker::Customer, Speaker::Agent]];
    let speakers = layouts.into_iter().find(|speakers| {
        // The format lies between the header's two length fields.
        let empty_file = g711::interleave(&vec![Vec::new(); speakers.len()]);
        header[8..HEADER_BYTES - 4] == empty_file[8..HEADER_BYTES - 4]
    })?;
    let channels = speakers.iter().enumerate().map(|(index, &speaker)| {
        let audio: Vec<_> = samples.iter().skip(index).step_by(speakers.len()).copied().collect();
        SpeechChannel { speaker, windows: SpeechWindow::pack(find_utterances(&audio)), audio }
    });
    Some(channels.collect())
}
