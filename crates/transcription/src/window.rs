//! Packs utterances into requests, and maps the recognised words back to the recording's time.
//!
//! Whisper processes 30 s of audio per request, however short the file is, so a request per
//! utterance would cost several times as much.

use std::iter::repeat_n;
use std::ops::Range;

use audio::g711::{BYTES_PER_MS, decode_sample};
use proto::stored::v1::{Speaker, TranscriptSegment};

use crate::response::TimedWord;

/// The maximum length of a request's audio.
pub(crate) const WINDOW_MS_MAX: usize = 28_000;
/// The silence between the utterances of a window.
const GAP_MS: usize = 500;
/// Shorter audio is padded, since servers reject or ignore very short files.
const WINDOW_MS_MIN: usize = 1_500;
/// How far the boundary between two utterances may move to reach the end of a sentence.
const SNAP_MS: usize = 1_500;
/// The maximum length of a segment, so that a search hit plays from near its words.
const SEGMENT_WORDS_MAX: usize = 24;

/// The utterances of one request, in milliseconds of the recording.
pub(crate) struct SpeechWindow(Vec<Range<usize>>);

impl SpeechWindow {
    /// Groups consecutive utterances into as few windows as possible.
    pub fn pack(utterances: Vec<Range<usize>>) -> Vec<Self> {
        let mut windows: Vec<Self> = Vec::new();
        for utterance in utterances {
            match windows.last_mut() {
                Some(last) if last.duration_ms() + GAP_MS + utterance.len() <= WINDOW_MS_MAX => {
                    last.0.push(utterance);
                }
                _ => windows.push(Self(vec![utterance])),
            }
        }
        windows
    }

    fn duration_ms(&self) -> usize {
        self.0.iter().map(|utterance| utterance.len() + GAP_MS).sum::<usize>() - GAP_MS
    }

    /// Extracts the window's linear samples from a µ-law channel.
    pub fn samples(&self, channel: &[u8]) -> Vec<i16> {
        let mut samples = Vec::new();
        for Range { start, end } in &self.0 {
            let bytes = &channel[start * BYTES_PER_MS..end * BYTES_PER_MS];
            samples.extend(bytes.iter().copied().map(decode_sample));
            samples.extend(repeat_n(0, GAP_MS * BYTES_PER_MS));
        }
        samples.resize(self.duration_ms().max(WINDOW_MS_MIN) * BYTES_PER_MS, 0);
        samples
    }

    /// Distributes the window's words over its utterances, with one segment per sentence. The
    /// service's own segments may span utterances that are minutes apart in the recording.
    pub fn align(&self, mut words: &[TimedWord], speaker: Speaker) -> Vec<TranscriptSegment> {
        let (mut segments, mut offset) = (Vec::new(), 0);
        for (index, utterance) in self.0.iter().enumerate() {
            let count = match index + 1 == self.0.len() {
                true => words.len(),
                false => count_words_before(words, offset + utterance.len() + GAP_MS / 2),
            };
            let (own, later) = words.split_at(count);
            let locate = |ms: usize| {
                (utterance.start + ms.saturating_sub(offset).min(utterance.len())) as u64
            };
            let sentences = own.split_inclusive(TimedWord::is_sentence_end);
            for sentence in sentences.flat_map(|sentence| sentence.chunks(SEGMENT_WORDS_MAX)) {
                let texts: Vec<_> = sentence.iter().map(|word| word.text.as_str()).collect();
                segments.push(TranscriptSegment {
                    speaker: speaker.into(),
                    start_ms: locate(sentence[0].start_ms),
                    end_ms: locate(sentence[sentence.len() - 1].end_ms),
                    text: texts.join(" "),
                });
            }
            words = later;
            offset += utterance.len() + GAP_MS;
        }
        segments
    }
}

/// Returns how many words precede the gap at `gap_ms`. Word times are estimates, so a nearby
/// punctuation mark outweighs them.
fn count_words_before(words: &[TimedWord], gap_ms: usize) -> usize {
    let cost = |count: &usize| {
        let (before, after) = (words[..*count].last(), words.get(*count));
        let distance = before.map_or(0, |word| word.end_ms.saturating_sub(gap_ms))
            + after.map_or(0, |word| gap_ms.saturating_sub(word.start_ms));
        match before {
            Some(word) if word.is_sentence_end() => distance,
            Some(word) if word.text.ends_with(',') => distance + SNAP_MS / 2,
            _ => distance + SNAP_MS,
        }
    };
    (0..=words.len()).min_by_key(cost).unwrap_or_default()
}
