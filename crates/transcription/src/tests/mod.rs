//! Tests without a model. `quorumcall/tests/system/phones/transcripts.rs` uses a real whisper.cpp server.

mod masking;
mod service;
mod timing;

use audio::g711::{BYTES_PER_MS, encode_sample};

const SPEECH: i16 = 4_000;
const NOISE: i16 = 150;

/// Returns a µ-law square wave with the given levels, each for its number of milliseconds.
fn channel(levels: &[(i16, usize)]) -> Vec<u8> {
    let wave = |&(level, ms): &(i16, usize)| {
        [level, -level].map(encode_sample).repeat(ms * BYTES_PER_MS / 2)
    };
    levels.iter().flat_map(wave).collect()
}
