//! Decoding with `symphonia`.

use std::io::{Cursor, ErrorKind};
use std::ops::RangeInclusive;

use acd::features::prompts::limits::DURATION_MAX;
use symphonia::core::codecs::audio::AudioDecoderOptions;
use symphonia::core::codecs::audio::well_known::CODEC_ID_MP3;
use symphonia::core::errors::Error;
use symphonia::core::formats::probe::Hint;
use symphonia::core::formats::{FormatOptions, TrackType};
use symphonia::core::io::{MediaSource, MediaSourceStream, MediaSourceStreamOptions};
use symphonia::core::meta::MetadataOptions;

use crate::AudioError;
use crate::resample::Resampler;

const SAMPLE_RATES: RangeInclusive<u32> = 4_000..=192_000;
/// How many packets may be undecodable. An MP3 that was cut from a longer one begins with a few.
const BAD_PACKETS_MAX: usize = 4;
/// The signatures of the containers whose failure to open does not mean an unknown format.
const SIGNATURES: [&[u8]; 3] = [b"RIFF", b"OggS", b"fLaC"];

/// Decodes a file to mono samples at the rate of prompts.
pub(crate) fn decode(
    file: impl AsRef<[u8]> + Send + Sync + 'static,
) -> Result<Vec<i16>, AudioError> {
    let is_known = SIGNATURES.iter().any(|signature| file.as_ref().starts_with(signature));
    let source: Box<dyn MediaSource> = match crate::wav_header::normalise(file.as_ref()) {
        Some(rewritten) => Box::new(Cursor::new(rewritten)),
        None => Box::new(Cursor::new(file)),
    };
    let source = MediaSourceStream::new(source, MediaSourceStreamOptions::default());
    let (format, metadata) = (FormatOptions::default(), MetadataOptions::default());
    let reader = symphonia::default::get_probe().probe(&Hint::new(), source, format, metadata);
    let mut reader = reader.map_err(|error| match error {
        _ if !is_known => AudioError::UnknownFormat,
        Error::Unsupported(_) => AudioError::UnsupportedCodec,
        _ => AudioError::Damaged,
    })?;
    let track = reader.default_track(TrackType::Audio).ok_or(AudioError::UnsupportedCodec)?;
    let parameters = track.codec_params.as_ref().and_then(|parameters| parameters.audio());
    let parameters = parameters.ok_or(AudioError::UnsupportedCodec)?;
    let codecs = symphonia::default::get_codecs();
    let decoder = codecs.make_audio_decoder(parameters, &AudioDecoderOptions::default());
    // The probe can mistake bytes of any file for an MPEG audio header.
    let unsupported =
        if is_known { AudioError::UnsupportedCodec } else { AudioError::UnknownFormat };
    let mut decoder = decoder.map_err(|_| unsupported)?;
    let rate = parameters.sample_rate.unwrap_or_default();
    if !SAMPLE_RATES.contains(&rate) {
        return Err(AudioError::SampleRate(rate));
    }
    // The length of an MP3 may be only an estimate.
    let declared_frames = track.num_frames.filter(|_| parameters.codec != CODEC_ID_MP3);
    let (track_id, frames_max) = (track.id, DURATION_MAX.0 * u64::from(rate) / 1_000);

    let mut resampler = Resampler::new(rate);
    let (mut frames, mut bad_packets, mut interleaved) = (0, 0, Vec::<f32>::new());
    loop {
        let packet = match reader.next_packet() {
            Ok(Some(packet)) if packet.track_id == track_id => packet,
            Ok(Some(_)) => continue,
            Ok(None) => break,
            // The length check below decides whether audio is missing.
            Err(Error::IoError(error)) if error.kind() == ErrorKind::UnexpectedEof => break,
            // Several Ogg streams in one file.
            Err(Error::ResetRequired) => return Err(AudioError::UnsupportedCodec),
            Err(_) => return Err(AudioError::Damaged),
        };
        let decoded = match decoder.decode(&packet) {
            Ok(decoded) if decoded.spec().rate() == rate => decoded,
            _ if bad_packets < BAD_PACKETS_MAX => {
                bad_packets += 1;
                continue;
            }
            _ => return Err(AudioError::Damaged),
        };
        frames += decoded.frames() as u64;
        if frames > frames_max {
            return Err(AudioError::TooLong);
        }
        let channels = decoded.spec().channels().count().max(1);
        decoded.copy_to_vec_interleaved(&mut interleaved);
        let mix = |frame: &[f32]| frame.iter().sum::<f32>() / channels as f32;
        resampler.push(interleaved.chunks_exact(channels).map(mix));
    }
    // A program that writes WAV to a pipe declares an impossibly large length.
    let declared_frames = declared_frames.filter(|declared| *declared <= frames_max);
    let tolerance = u64::from(rate) / 10;
    if declared_frames.is_some_and(|declared| frames + tolerance < declared) {
        return Err(AudioError::Damaged);
    }
    Ok(resampler.finish())
}
