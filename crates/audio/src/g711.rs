//! The format of stored call recordings: 8 kHz G.711 µ-law in a WAV file.
//!
//! The header has a fixed size and each sample takes one byte, so a time maps directly to an offset.
//! In a stereo file, the customer is the first (left) channel.

/// The size of a file's header. The interleaved samples follow it.
pub const HEADER_BYTES: usize = 44;
/// The size of one millisecond of one channel.
pub const BYTES_PER_MS: usize = 8;
/// The encoding of a zero sample.
pub const SILENCE: u8 = 0xff;

const SAMPLE_RATE: u32 = 8_000;
const SAMPLE_BITS: u16 = 8;
const FORMAT_MULAW: u16 = 7;
/// The bias that µ-law adds to a magnitude before taking its logarithm.
const BIAS: i32 = 0x84;

/// Compresses a linear sample.
pub fn encode_sample(sample: i16) -> u8 {
    let level = (i32::from(sample).abs() + BIAS).min(0x7fff);
    let exponent = 24 - level.leading_zeros();
    let sign = if sample < 0 { 0x80 } else { 0 };
    !(sign | (exponent << 4) as u8 | ((level >> (exponent + 3)) & 0x0f) as u8)
}

/// Expands a µ-law sample.
pub fn decode_sample(byte: u8) -> i16 {
    let byte = !byte;
    let level = ((i32::from(byte & 0x0f) << 3) + BIAS) << ((byte & 0x70) >> 4);
    let level = (level - BIAS) as i16;
    if byte & 0x80 == 0 { level } else { -level }
}

/// Builds a file from the linear samples of each channel. Short channels are padded with silence.
pub fn encode(channels: &[&[i16]]) -> Vec<u8> {
    let compress = |channel: &&[i16]| channel.iter().copied().map(encode_sample).collect();
    interleave(&channels.iter().map(compress).collect::<Vec<_>>())
}

/// Builds a file from the µ-law samples of each channel. Short channels are padded with silence.
pub fn interleave(channels: &[Vec<u8>]) -> Vec<u8> {
    let samples = channels.iter().map(Vec::len).max().unwrap_or(0) * channels.len();
    let mut file = header(channels.len() as u16, samples as u32);
    file.resize(HEADER_BYTES + samples, SILENCE);
    for (index, channel) in channels.iter().enumerate() {
        let slots = file.iter_mut().skip(HEADER_BYTES + index).step_by(channels.len());
        slots.zip(channel).for_each(|(slot, sample)| *slot = *sample);
    }
    file
}

fn header(channels: u16, data_bytes: u32) -> Vec<u8> {
    [
        b"RIFF".as_slice(),
        &data_bytes.saturating_add(HEADER_BYTES as u32 - 8).to_le_bytes(),
        b"WAVEfmt ",
        &16_u32.to_le_bytes(),
        &FORMAT_MULAW.to_le_bytes(),
        &channels.to_le_bytes(),
        &SAMPLE_RATE.to_le_bytes(),
        &(SAMPLE_RATE * u32::from(channels)).to_le_bytes(),
        &channels.to_le_bytes(), // Bytes per frame.
        &SAMPLE_BITS.to_le_bytes(),
        b"data",
        &data_bytes.to_le_bytes(),
    ]
    .concat()
}
