//! A loudness gate that finds the speech in a channel.
//!
//! Whisper invents text for silence and line noise, and its `no_speech_prob` does not reveal that,
//! so neither is sent.

use std::ops::Range;

use audio::g711::{BYTES_PER_MS, decode_sample};

use crate::window::WINDOW_MS_MAX;

const FRAME_MS: usize = 20;
/// Speech is 12 dB above the noise floor, which is the tenth percentile of the frames' levels.
const SPEECH_TO_NOISE: u64 = 4;
/// The lowest threshold, as an RMS level: -50 dBFS.
const THRESHOLD_MIN: u64 = 100;
/// The highest threshold, -32 dBFS. In speech without pauses, the apparent noise floor is speech.
const THRESHOLD_MAX: u64 = 800;
/// The highest level of digital silence. A-law cannot encode zero.
const MUTED_LEVEL_MAX: u64 = 8;
/// A longer pause ends an utterance.
const PAUSE_FRAMES_MAX: usize = 700 / FRAME_MS;
/// Fewer loud frames are a click.
const SPEECH_FRAMES_MIN: usize = 100 / FRAME_MS;
/// The margin around an utterance, which keeps its quiet consonants.
const MARGIN_FRAMES: usize = 160 / FRAME_MS;
const UTTERANCE_FRAMES_MAX: usize = WINDOW_MS_MAX / FRAME_MS;

/// Returns the utterances in a µ-law channel, in milliseconds. Each fits into a window.
pub(crate) fn find_utterances(channel: &[u8]) -> Vec<Range<usize>> {
    let (frames, _) = channel.as_chunks::<{ FRAME_MS * BYTES_PER_MS }>();
    let levels: Vec<_> = frames.iter().map(|frame| rms_level(frame)).collect();
    let threshold = speech_threshold(&levels);
    let loud: Vec<_> = (0..levels.len()).filter(|frame| levels[*frame] > threshold).collect();
    let runs = loud.chunk_by(|previous, next| next - previous <= PAUSE_FRAMES_MAX);
    let mut utterances = Vec::new();
    for run in runs.filter(|run| run.len() >= SPEECH_FRAMES_MIN) {
        let mut start = run[0].saturating_sub(MARGIN_FRAMES);
        let end = (run[run.len() - 1] + 1 + MARGIN_FRAMES).min(levels.len());
        while end - start > UTTERANCE_FRAMES_MAX {
            // The quietest frame is the least likely to be within a word.
            let latest = (start + UTTERANCE_FRAMES_MAX).min(end - PAUSE_FRAMES_MAX);
            let candidates = start + UTTERANCE_FRAMES_MAX * 2 / 3..latest;
            let cut = candidates.min_by_key(|frame| levels[*frame]).unwrap_or(latest);
            utterances.push(start * FRAME_MS..cut * FRAME_MS);
            start = cut;
        }
        utterances.push(start * FRAME_MS..end * FRAME_MS);
    }
    utterances
}

fn rms_level(frame: &[u8]) -> u64 {
    let squares = frame.iter().map(|byte| u64::from(decode_sample(*byte).unsigned_abs()).pow(2));
    (squares.sum::<u64>() / frame.len() as u64).isqrt()
}

fn speech_threshold(levels: &[u64]) -> u64 {
    // Muted and paused audio is excluded from the noise estimate.
    let mut unmuted: Vec<_> = levels.iter().filter(|level| **level > MUTED_LEVEL_MAX).collect();
    unmuted.sort_unstable();
    let floor = unmuted.get(unmuted.len() / 10).map_or(0, |level| **level);
    (floor * SPEECH_TO_NOISE).clamp(THRESHOLD_MIN, THRESHOLD_MAX)
}
