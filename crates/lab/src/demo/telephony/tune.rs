//! Generates music on hold, which not all Asterisk packages include.

use std::f32::consts::TAU;

/// The sample rate of the generated hold music, in Hz.
const SAMPLE_RATE: usize = 8_000;
/// The length of each note of the hold music, in samples.
const SAMPLES_PER_NOTE: usize = SAMPLE_RATE * 2 / 5;
/// Peak amplitude of one note, out of 32,767. Up to four notes overlap.
const AMPLITUDE: f32 = 5_000.0;
/// The hold music's notes, as semitones above C4, in a pentatonic scale so that overlapping notes
/// harmonise.
const NOTES: [i8; 32] = [
    0, 7, 12, 16, 14, 12, 9, 7, 4, 7, 9, 12, 9, 7, 4, 2, //
    0, 4, 7, 12, 9, 16, 14, 12, 7, 9, 7, 4, 2, 4, 2, 0,
];

/// Generates hold music in Asterisk's `.sln` format (16-bit little-endian). It loops seamlessly.
pub(super) fn generate_sln() -> Vec<u8> {
    let mut sound = vec![0.0; SAMPLES_PER_NOTE * NOTES.len()];
    for (at, note) in NOTES.into_iter().enumerate() {
        let hz = 261.63 * 2_f32.powf(f32::from(note) / 12.0);
        for sample in 0..4 * SAMPLES_PER_NOTE {
            let seconds = sample as f32 / SAMPLE_RATE as f32;
            // A plucked string with a faint octave overtone.
            let wave = (TAU * hz * seconds).sin() + 0.3 * (TAU * 2.0 * hz * seconds).sin();
            let fades = (seconds * 200.0).min(1.0) * (-4.0 * seconds).exp();
            let place = (at * SAMPLES_PER_NOTE + sample) % sound.len();
            sound[place] += AMPLITUDE * wave * fades;
        }
    }
    sound.into_iter().flat_map(|level| (level as i16).to_le_bytes()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tune_is_audible_throughout_and_never_clips() {
        let sound = generate_sln();
        let levels: Vec<i16> =
            sound.as_chunks().0.iter().copied().map(i16::from_le_bytes).collect();
        let loudest = |levels: &[i16]| levels.iter().map(|level| level.unsigned_abs()).max();
        assert!(levels.chunks(SAMPLES_PER_NOTE).all(|beat| loudest(beat) > Some(1_000)));
        assert!(loudest(&levels) < Some(20_000));
    }
}
