//! Synthetic G.711 voices that remain distinguishable when mixed.
//!
//! A voice is one or two tones, each with a whole number of periods per 20 ms packet. All packets
//! of a voice are therefore identical, and the Goertzel algorithm separates a mixture without
//! spectral leakage.

use std::collections::VecDeque;
use std::f32::consts::TAU;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io};

use tokio::sync::Notify;

/// Samples per packet: 20 ms at 8 kHz.
pub(crate) const SAMPLES_PER_PACKET: usize = 160;
/// The frequency spacing between test tones, in Hz. Equals one cycle per 20 ms packet.
const STEP_HZ: usize = 50;
/// The tones that identify a synthetic voice on their own, as multiples of `STEP_HZ`: 300 to 1,750
/// Hz.
const SINGLE_TONES: std::ops::Range<usize> = 6..36;
/// The tones that identify synthetic voices in pairs once the single tones are used up, as
/// multiples of `STEP_HZ`: 1,800 to 3,350 Hz, giving 496 pairs.
const PAIRED_TONES: std::ops::Range<usize> = 36..68;
/// Amplitude of a tone, out of 32,767. Six simultaneous voices do not clip.
const AMPLITUDE: f32 = 5000.0;
/// The minimum amplitude at which a tone is detected, well above G.711 quantisation noise.
const DETECTION_THRESHOLD: f32 = 1000.0;
/// Number of consecutive packets that must agree before a voice counts as heard, since a packet at
/// a transition contains parts of both sounds.
const AGREEING_PACKETS_MIN: usize = 3;
/// The payload of one silent G.711 µ-law packet.
const SILENT_PACKET: [u8; SAMPLES_PER_PACKET] = [0xff; SAMPLES_PER_PACKET];
/// Time without packets after which a stream counts as silent.
const SILENCE_TIMEOUT: Duration = Duration::from_millis(300);

/// The RTP payload type of G.711 µ-law audio.
const PCMU: u8 = 0;
const TELEPHONE_EVENT: u8 = 101;
const DTMF_DIGITS: &[u8] = b"0123456789*#";

/// A set of tones as a bit mask, in which bit `n` stands for the frequency `n * STEP_HZ`.
type Tones = u128;

/// The names of all synthetic voices in this process with their identifying tones, in order of
/// first use.
static VOICES: Mutex<Vec<(String, Tones)>> = Mutex::new(Vec::new());

/// Returns the tones that identify the synthetic voice with index `voice`.
fn voice_tones(voice: usize) -> Tones {
    if voice < SINGLE_TONES.len() {
        return 1 << (SINGLE_TONES.start + voice);
    }
    let mut pair = voice - SINGLE_TONES.len();
    for low in PAIRED_TONES {
        let higher = PAIRED_TONES.end - 1 - low;
        if pair < higher {
            return 1 << low | 1 << (low + 1 + pair);
        }
        pair -= higher;
    }
    panic!("out of distinct voices: share voices between calls");
}

/// Returns one packet of µ-law audio with the tones that identify the synthetic voice `name`.
pub(crate) fn voice_packet(name: &str) -> [u8; SAMPLES_PER_PACKET] {
    let mut voices = VOICES.lock().unwrap_or_else(PoisonError::into_inner);
    let candidate = voices.iter().find(|(candidate, _)| candidate == name).map(|(_, tones)| *tones);
    let tones = candidate.unwrap_or_else(|| {
        let tones = voice_tones(voices.len());
        voices.push((name.to_owned(), tones));
        tones
    });
    drop(voices);
    let each: Vec<_> = (0..PAIRED_TONES.end).filter(|tone| tones & (1 << tone) != 0).collect();
    std::array::from_fn(|sample| {
        let level = |tone| {
            (TAU * (tone * sample % SAMPLES_PER_PACKET) as f32 / SAMPLES_PER_PACKET as f32).sin()
        };
        let sum: f32 = each.iter().map(|&tone| level(tone)).sum();
        encode((sum * AMPLITUDE / each.len() as f32) as i16)
    })
}

/// Returns the audible tones in a packet.
fn audible_tones(samples: &[i16; SAMPLES_PER_PACKET]) -> Tones {
    let samples = samples.map(f32::from);
    let tones = (SINGLE_TONES.start..PAIRED_TONES.end)
        .filter(|&tone| tone_amplitude(&samples, tone) > DETECTION_THRESHOLD);
    tones.fold(0, |tones, tone| tones | 1 << tone)
}

/// Returns the names of the synthetic voices whose tones are all in `audible`, in alphabetical
/// order.
fn voice_names(audible: Tones) -> Vec<String> {
    let voices = VOICES.lock().unwrap_or_else(PoisonError::into_inner);
    let detected = voices.iter().filter(|(_, tones)| audible & tones == *tones);
    let mut names: Vec<_> = detected.map(|(name, _)| name.clone()).collect();
    names.sort();
    names
}

/// Measures the amplitude of a tone with the Goertzel algorithm.
fn tone_amplitude(samples: &[f32; SAMPLES_PER_PACKET], tone: usize) -> f32 {
    let turn = 2.0 * (TAU * tone as f32 / SAMPLES_PER_PACKET as f32).cos();
    let (mut last, mut before) = (0.0, 0.0);
    for sample in samples {
        (last, before) = (sample + turn * last - before, last);
    }
    (last * last + before * before - turn * last * before).max(0.0).sqrt() * 2.0
        / SAMPLES_PER_PACKET as f32
}

/// The bias that G.711 µ-law encoding adds to a sample before taking its logarithm.
const BIAS: i32 = 0x84;

fn encode(sample: i16) -> u8 {
    let level = (i32::from(sample).abs() + BIAS).min(0x7fff);
    let exponent = 24 - level.leading_zeros() as i32;
    let sign = if sample < 0 { 0x80 } else { 0 };
    !(sign | (exponent << 4) as u8 | ((level >> (exponent + 3)) & 0x0f) as u8)
}

fn decode(byte: u8) -> i16 {
    let byte = !byte;
    let level = ((i32::from(byte & 0x0f) << 3) + BIAS) << ((byte & 0x70) >> 4);
    let level = (level - BIAS) as i16;
    if byte & 0x80 == 0 { level } else { -level }
}

/// The bidirectional RTP stream of one call (RFC 3550), including DTMF (RFC 4733).
pub(crate) struct RtpStream {
    /// The ID of the stream's call.
    pub call_id: Arc<str>,
    /// Notified on every received packet.
    pub notify: Arc<Notify>,
    /// Whether audio is sent. False while either side holds the call.
    pub is_sending: bool,
    /// Whether received audio is heard. False while this phone holds the call, although Asterisk
    /// keeps sending.
    pub is_receiving: bool,
    /// Whether the microphone is muted, so that silence is sent.
    pub is_muted: bool,
    /// Number of packets received.
    pub packets_received: u64,
    /// The DTMF digits received so far, in order.
    pub dtmf_digits: String,
    voice: [u8; SAMPLES_PER_PACKET],
    /// The µ-law payloads to send before the voice continues.
    pub speech: VecDeque<[u8; SAMPLES_PER_PACKET]>,
    /// The most recent packets, with their lazily computed tones.
    recent_packets: VecDeque<([u8; SAMPLES_PER_PACKET], Option<Tones>)>,
    last_received_at: Instant,
    last_dtmf_timestamp: Option<u32>,
    ssrc: u32,
    sequence_number: u16,
    timestamp: u32,
    /// Pending DTMF digits, current one first, each with its duration in packets.
    pending_dtmf: VecDeque<(u8, u16)>,
    dtmf_step: u16,
    pub silence_meter: Option<SilenceMeter>,
}

/// Adds up the interruptions of one voice in a stream.
pub(crate) struct SilenceMeter {
    tones: Tones,
    last_heard_at: Instant,
    past_gaps: Duration,
}

impl SilenceMeter {
    /// The shortest gap that counts as an interruption rather than as jitter.
    const GAP_MIN: Duration = Duration::from_millis(60);

    pub fn new(voice: &str) -> Self {
        let tones = audible_tones(&voice_packet(voice).map(decode));
        Self { tones, last_heard_at: Instant::now(), past_gaps: Duration::ZERO }
    }

    /// Returns the length of all interruptions, including one in progress.
    pub fn total(&self) -> Duration {
        let gap = self.last_heard_at.elapsed();
        self.past_gaps + if gap < Self::GAP_MIN { Duration::ZERO } else { gap }
    }

    fn on_packet(&mut self, payload: &[u8; SAMPLES_PER_PACKET]) {
        if audible_tones(&payload.map(decode)) & self.tones == self.tones {
            self.past_gaps = self.total();
            self.last_heard_at = Instant::now();
        }
    }
}

impl RtpStream {
    pub fn new(
        call_id: Arc<str>,
        notify: Arc<Notify>,
        voice: [u8; SAMPLES_PER_PACKET],
        ssrc: u32,
    ) -> Self {
        Self {
            call_id,
            notify,
            is_sending: true,
            is_receiving: true,
            is_muted: false,
            packets_received: 0,
            dtmf_digits: String::new(),
            voice,
            speech: VecDeque::new(),
            recent_packets: VecDeque::with_capacity(AGREEING_PACKETS_MIN),
            last_received_at: Instant::now(),
            last_dtmf_timestamp: None,
            ssrc,
            sequence_number: 0,
            timestamp: 0,
            pending_dtmf: VecDeque::new(),
            dtmf_step: 0,
            silence_meter: None,
        }
    }

    /// Queues DTMF digits for sending, each lasting `duration_packets` packets.
    pub fn queue_dtmf(&mut self, digits: &str, duration_packets: u16) {
        let code = |key| {
            DTMF_DIGITS.iter().position(|&candidate| candidate == key).expect("a valid DTMF digit")
        };
        self.pending_dtmf.extend(digits.bytes().map(|key| (code(key) as u8, duration_packets)));
    }

    /// Queues 8 kHz `samples` for sending, padded to whole packets.
    pub fn queue_speech(&mut self, samples: &[i16]) {
        self.speech.extend(samples.chunks(SAMPLES_PER_PACKET).map(|packet| {
            std::array::from_fn(|index| encode(packet.get(index).copied().unwrap_or(0)))
        }));
    }

    /// Returns the packet to send in this 20 ms interval, if any.
    pub fn next_packet(&mut self) -> Option<Vec<u8>> {
        /// Number of RTP end-of-event packets sent for each DTMF digit.
        const DTMF_END_PACKETS: u16 = 3;
        /// The gap between DTMF digits, in packets.
        const DTMF_GAP_PACKETS: u16 = 4;

        if let Some(&(key, down)) = self.pending_dtmf.front() {
            let (step, all) = (self.dtmf_step, down + DTMF_END_PACKETS);
            self.dtmf_step += 1;
            if step < all {
                let mut packet = self.header(TELEPHONE_EVENT | if step == 0 { 0x80 } else { 0 });
                let released = if step < down { 0 } else { 0x80 };
                let duration = (step + 1).min(down) * SAMPLES_PER_PACKET as u16;
                packet.extend([key, released | 10]);
                packet.extend(duration.to_be_bytes());
                return Some(packet);
            }
            if step == all + DTMF_GAP_PACKETS {
                self.pending_dtmf.pop_front();
                self.dtmf_step = 0;
            }
            self.timestamp = self
                .timestamp
                .wrapping_add(SAMPLES_PER_PACKET as u32 * if step == all { all.into() } else { 1 });
            return None;
        }
        self.timestamp = self.timestamp.wrapping_add(SAMPLES_PER_PACKET as u32);
        self.is_sending.then(|| {
            let mut packet = self.header(PCMU);
            let voice = if self.is_muted { SILENT_PACKET } else { self.voice };
            packet.extend(self.speech.pop_front().unwrap_or(voice));
            packet
        })
    }

    fn header(&mut self, kind: u8) -> Vec<u8> {
        self.sequence_number = self.sequence_number.wrapping_add(1);
        let mut packet = Vec::with_capacity(12 + SAMPLES_PER_PACKET);
        packet.extend([0x80, kind]);
        packet.extend(self.sequence_number.to_be_bytes());
        packet.extend(self.timestamp.to_be_bytes());
        packet.extend(self.ssrc.to_be_bytes());
        packet
    }

    /// Processes a received packet.
    pub fn on_packet(&mut self, packet: &[u8]) {
        let Some((header, payload)) = packet.split_first_chunk::<12>() else { return };
        match header[1] & 0x7f {
            PCMU => {
                let Ok(sound) = payload.try_into() else { return };
                // A packet usually equals the previous one, so reuse its tones.
                let tones = self
                    .recent_packets
                    .front()
                    .filter(|(last, _)| *last == sound)
                    .and_then(|(_, tones)| *tones);
                self.recent_packets.truncate(AGREEING_PACKETS_MIN - 1);
                self.recent_packets.push_front((sound, tones));
                self.last_received_at = Instant::now();
                self.packets_received += 1;
                if let Some(meter) = &mut self.silence_meter {
                    meter.on_packet(&sound);
                }
            }
            TELEPHONE_EVENT if payload.len() >= 4 && payload[1] & 0x80 != 0 => {
                // The end of a digit is sent several times, always with the digit's start
                // timestamp.
                let timestamp = u32::from_be_bytes([header[4], header[5], header[6], header[7]]);
                if self.last_dtmf_timestamp.replace(timestamp) != Some(timestamp) {
                    self.dtmf_digits.extend(
                        DTMF_DIGITS.get(usize::from(payload[0])).map(|&key| char::from(key)),
                    );
                }
            }
            _ => return,
        }
        self.notify.notify_waiters();
    }

    /// Returns the voices currently heard, or `None` during a transition between sounds.
    pub fn audible_voices(&mut self) -> Option<Vec<String>> {
        if !self.is_receiving || self.last_received_at.elapsed() > SILENCE_TIMEOUT {
            return Some(Vec::new());
        }
        if self.recent_packets.len() < AGREEING_PACKETS_MIN {
            return None;
        }
        let mut each = self
            .recent_packets
            .iter_mut()
            .map(|(sound, tones)| *tones.get_or_insert_with(|| audible_tones(&sound.map(decode))));
        let first = each.next()?;
        each.all(|other| other == first).then(|| voice_names(first))
    }
}

/// Returns the contents of an Asterisk `.ulaw` audio file that plays the synthetic voice `name` for
/// `length`.
pub(crate) fn ulaw_file(name: &str, length: Duration) -> Vec<u8> {
    voice_packet(name).repeat((length.as_millis() as usize * STEP_HZ).div_ceil(1000))
}

/// Returns 8 kHz samples that play the synthetic voice `name` for `length`.
pub fn voice_samples(name: &str, length: Duration) -> Vec<i16> {
    ulaw_file(name, length).into_iter().map(decode).collect()
}

/// Returns the sequence of voices in a recording (8 kHz, 16-bit `.wav`).
///
/// Each entry is one voice, several voices joined by `+` in alphabetical order, or empty for
/// silence.
///
/// # Errors
///
/// Returns an error if the file cannot be read.
pub fn recorded_voices(file: &Path) -> io::Result<Vec<String>> {
    /// Size of the WAV header that Asterisk writes.
    const HEADER_BYTES: usize = 44;

    let file = fs::read(file)?;
    let (samples, _) = file.get(HEADER_BYTES..).unwrap_or_default().as_chunks::<2>();
    let samples: Vec<_> = samples.iter().copied().map(i16::from_le_bytes).collect();
    Ok(voices_in(&samples))
}

/// Returns the sequence of voices in 8 kHz `samples`, in the form of [`recorded_voices`]. A voice
/// must last for 60 ms.
pub fn voices_in(samples: &[i16]) -> Vec<String> {
    let (packets, _) = samples.as_chunks();
    let detected: Vec<_> = packets.iter().map(audible_tones).collect();
    let steady = detected
        .windows(AGREEING_PACKETS_MIN)
        .filter(|some| some.iter().all(|other| *other == some[0]));
    let mut steady: Vec<_> = steady.map(|some| voice_names(some[0]).join("+")).collect();
    steady.dedup();
    steady
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn voices_are_distinguishable_when_mixed() {
        let voices: Vec<_> = (0..40).map(|n| format!("v{n:02}")).collect();
        for name in &voices {
            assert_eq!(
                voice_names(audible_tones(&voice_packet(name).map(decode))),
                [name.as_str()]
            );
        }
        let (some, other, third) = (voice_packet("v03"), voice_packet("v04"), voice_packet("v39"));
        let mixed = std::array::from_fn(|n| {
            decode(encode(decode(some[n]) + decode(other[n]) + decode(third[n])))
        });
        assert_eq!(voice_names(audible_tones(&mixed)), ["v03", "v04", "v39"]);
        assert_eq!(audible_tones(&SILENT_PACKET.map(decode)), 0);
    }
}
