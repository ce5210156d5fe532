//! Voices in G.711 that can be told apart, even when several are mixed.
//!
//! A voice is one or two tones, whose frequencies fill a packet of 20 ms with whole periods. So all
//! packets of a voice are the same, and the Goertzel algorithm separates the tones of a mixture
//! without leakage.

use std::collections::VecDeque;
use std::f32::consts::TAU;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io};

use tokio::sync::Notify;

/// Samples in a packet: 20 ms at 8 kHz.
pub(crate) const SAMPLES: usize = 160;
/// Distance between the tones: one period per packet.
const STEP_HZ: usize = 50;
/// Tones of voices with a single tone: 300 to 1,750 Hz.
const SINGLE: std::ops::Range<usize> = 6..36;
/// Tones that the other voices use in pairs: 1,800 to 3,350 Hz, 496 pairs.
const PAIRED: std::ops::Range<usize> = 36..68;
/// Amplitude of a tone, out of 32,767. Six voices at once do not clip.
const AMPLITUDE: f32 = 5000.0;
/// The weakest tone that counts. Rounding errors of G.711 stay far below.
const AUDIBLE: f32 = 1000.0;
/// Packets that must agree before a voice counts as heard: between two sounds, a packet has parts
/// of both.
const AGREEING: usize = 3;
/// A packet without any sound.
const SILENT: [u8; SAMPLES] = [0xff; SAMPLES];
/// Time without a packet after which there is silence.
const SILENCE: Duration = Duration::from_millis(300);

/// RTP's payload types.
const PCMU: u8 = 0;
const TELEPHONE_EVENT: u8 = 101;
const KEYS: &[u8] = b"0123456789*#";

/// A set of tones, with one bit for each number of periods in a packet.
type Tones = u128;

/// All voices of this process and their tones, in the order of first use.
static VOICES: Mutex<Vec<(String, Tones)>> = Mutex::new(Vec::new());

/// The tones of the voice with this number.
fn tones(voice: usize) -> Tones {
    if voice < SINGLE.len() {
        return 1 << (SINGLE.start + voice);
    }
    let mut pair = voice - SINGLE.len();
    for low in PAIRED {
        let higher = PAIRED.end - 1 - low;
        if pair < higher {
            return 1 << low | 1 << (low + 1 + pair);
        }
        pair -= higher;
    }
    panic!("there are no more voices: let some calls share theirs");
}

/// A packet of the voice with this name.
pub(crate) fn voice(name: &str) -> [u8; SAMPLES] {
    let mut voices = VOICES.lock().unwrap_or_else(PoisonError::into_inner);
    let known = voices.iter().find(|(known, _)| known == name).map(|(_, tones)| *tones);
    let tones = known.unwrap_or_else(|| {
        let tones = tones(voices.len());
        voices.push((name.to_owned(), tones));
        tones
    });
    drop(voices);
    let each: Vec<_> = (0..PAIRED.end).filter(|tone| tones & (1 << tone) != 0).collect();
    std::array::from_fn(|sample| {
        let level = |tone| (TAU * (tone * sample % SAMPLES) as f32 / SAMPLES as f32).sin();
        let sum: f32 = each.iter().map(|&tone| level(tone)).sum();
        encode((sum * AMPLITUDE / each.len() as f32) as i16)
    })
}

/// The audible tones in a packet.
fn audible(samples: &[i16; SAMPLES]) -> Tones {
    let samples = samples.map(f32::from);
    let tones = (SINGLE.start..PAIRED.end).filter(|&tone| strength(&samples, tone) > AUDIBLE);
    tones.fold(0, |tones, tone| tones | 1 << tone)
}

/// The names of the voices with these tones, in alphabetical order.
fn names(audible: Tones) -> Vec<String> {
    let voices = VOICES.lock().unwrap_or_else(PoisonError::into_inner);
    let heard = voices.iter().filter(|(_, tones)| audible & tones == *tones);
    let mut names: Vec<_> = heard.map(|(name, _)| name.clone()).collect();
    names.sort();
    names
}

/// The amplitude of a tone, by Goertzel's algorithm.
fn strength(samples: &[f32; SAMPLES], tone: usize) -> f32 {
    let turn = 2.0 * (TAU * tone as f32 / SAMPLES as f32).cos();
    let (mut last, mut before) = (0.0, 0.0);
    for sample in samples {
        (last, before) = (sample + turn * last - before, last);
    }
    (last * last + before * before - turn * last * before).max(0.0).sqrt() * 2.0 / SAMPLES as f32
}

/// Constant that is added before the logarithm (ITU-T G.711, µ-law).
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

/// The sound of one call, both ways (RFC 3550 and, for keys, RFC 4733).
pub(crate) struct Stream {
    /// The id of its call.
    pub call: Arc<str>,
    /// Notified of each packet.
    pub news: Arc<Notify>,
    /// Whether sound is sent: not while a phone holds or is held.
    pub sends: bool,
    /// Whether sound is heard: not while a phone holds, though an Asterisk still sends.
    pub hears: bool,
    /// Whether the microphone is off, so that silence is sent.
    pub mute: bool,
    /// Packets received so far.
    pub packets: u64,
    /// Keys that the other side pressed.
    pub keys: String,
    voice: [u8; SAMPLES],
    /// The last packets, with their tones once they were needed.
    heard: VecDeque<([u8; SAMPLES], Option<Tones>)>,
    heard_at: Instant,
    last_key: Option<u32>,
    source: u32,
    number: u16,
    time: u32,
    /// Keys that are not pressed yet, the current one first, each with the packets for which it is held down.
    to_press: VecDeque<(u8, u16)>,
    step: u16,
}

impl Stream {
    pub fn new(call: Arc<str>, news: Arc<Notify>, voice: [u8; SAMPLES], source: u32) -> Self {
        Self {
            call,
            news,
            sends: true,
            hears: true,
            mute: false,
            packets: 0,
            keys: String::new(),
            voice,
            heard: VecDeque::with_capacity(AGREEING),
            heard_at: Instant::now(),
            last_key: None,
            source,
            number: 0,
            time: 0,
            to_press: VecDeque::new(),
            step: 0,
        }
    }

    /// Presses keys in sequence, each for so many packets.
    pub fn press(&mut self, keys: &str, down: u16) {
        let code = |key| KEYS.iter().position(|&known| known == key).expect("a key of a phone");
        self.to_press.extend(keys.bytes().map(|key| (code(key) as u8, down)));
    }

    /// The packet to send in these 20 ms.
    pub fn next(&mut self) -> Option<Vec<u8>> {
        /// Packets that report the release of a key.
        const RELEASE: u16 = 3;
        /// Packets between two keys.
        const PAUSE: u16 = 4;

        if let Some(&(key, down)) = self.to_press.front() {
            let (step, all) = (self.step, down + RELEASE);
            self.step += 1;
            if step < all {
                let mut packet = self.header(TELEPHONE_EVENT | if step == 0 { 0x80 } else { 0 });
                let released = if step < down { 0 } else { 0x80 };
                let duration = (step + 1).min(down) * SAMPLES as u16;
                packet.extend([key, released | 10]);
                packet.extend(duration.to_be_bytes());
                return Some(packet);
            }
            if step == all + PAUSE {
                self.to_press.pop_front();
                self.step = 0;
            }
            self.time =
                self.time.wrapping_add(SAMPLES as u32 * if step == all { all.into() } else { 1 });
            return None;
        }
        self.time = self.time.wrapping_add(SAMPLES as u32);
        self.sends.then(|| {
            let mut packet = self.header(PCMU);
            packet.extend(if self.mute { SILENT } else { self.voice });
            packet
        })
    }

    fn header(&mut self, kind: u8) -> Vec<u8> {
        self.number = self.number.wrapping_add(1);
        let mut packet = Vec::with_capacity(12 + SAMPLES);
        packet.extend([0x80, kind]);
        packet.extend(self.number.to_be_bytes());
        packet.extend(self.time.to_be_bytes());
        packet.extend(self.source.to_be_bytes());
        packet
    }

    /// Takes a packet that was received.
    pub fn take(&mut self, packet: &[u8]) {
        let Some((header, payload)) = packet.split_first_chunk::<12>() else { return };
        match header[1] & 0x7f {
            PCMU => {
                let Ok(sound) = payload.try_into() else { return };
                // Usually the packet equals the one before, and the tones are known.
                let tones = self
                    .heard
                    .front()
                    .filter(|(last, _)| *last == sound)
                    .and_then(|(_, tones)| *tones);
                self.heard.truncate(AGREEING - 1);
                self.heard.push_front((sound, tones));
                self.heard_at = Instant::now();
                self.packets += 1;
            }
            TELEPHONE_EVENT if payload.len() >= 4 && payload[1] & 0x80 != 0 => {
                // The end of a key is sent several times, with the time of its beginning.
                let began = u32::from_be_bytes([header[4], header[5], header[6], header[7]]);
                if self.last_key.replace(began) != Some(began) {
                    self.keys.extend(KEYS.get(usize::from(payload[0])).map(|&key| char::from(key)));
                }
            }
            _ => return,
        }
        self.news.notify_waiters();
    }

    /// The voices that are heard now. None between two sounds.
    pub fn heard(&mut self) -> Option<Vec<String>> {
        if !self.hears || self.heard_at.elapsed() > SILENCE {
            return Some(Vec::new());
        }
        if self.heard.len() < AGREEING {
            return None;
        }
        let mut each = self
            .heard
            .iter_mut()
            .map(|(sound, tones)| *tones.get_or_insert_with(|| audible(&sound.map(decode))));
        let first = each.next()?;
        each.all(|other| other == first).then(|| names(first))
    }
}

/// A sound of this length, as a file for Asterisk (`.ulaw`).
pub(crate) fn file(name: &str, length: Duration) -> Vec<u8> {
    voice(name).repeat((length.as_millis() as usize * STEP_HZ).div_ceil(1000))
}

/// The voices in a recording (`.wav` of 8 kHz and 16 bits), in sequence. Each entry is one voice,
/// several joined by `+` in alphabetical order, or empty for silence.
///
/// # Errors
///
/// If the file cannot be read.
pub fn recorded(file: &Path) -> io::Result<Vec<String>> {
    /// Length of the header in files that Asterisk writes.
    const HEADER_BYTES: usize = 44;

    let file = fs::read(file)?;
    let (samples, _) = file.get(HEADER_BYTES..).unwrap_or_default().as_chunks::<2>();
    let samples: Vec<_> = samples.iter().copied().map(i16::from_le_bytes).collect();
    let (packets, _) = samples.as_chunks();
    let heard: Vec<_> = packets.iter().map(audible).collect();
    let steady = heard.windows(AGREEING).filter(|some| some.iter().all(|other| *other == some[0]));
    let mut steady: Vec<_> = steady.map(|some| names(some[0]).join("+")).collect();
    steady.dedup();
    Ok(steady)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn voices_are_told_apart_also_in_a_mixture() {
        let voices: Vec<_> = (0..40).map(|n| format!("v{n:02}")).collect();
        for name in &voices {
            assert_eq!(names(audible(&voice(name).map(decode))), [name.as_str()]);
        }
        let (some, other, third) = (voice("v03"), voice("v04"), voice("v39"));
        let mixed = std::array::from_fn(|n| {
            decode(encode(decode(some[n]) + decode(other[n]) + decode(third[n])))
        });
        assert_eq!(names(audible(&mixed)), ["v03", "v04", "v39"]);
        assert_eq!(audible(&SILENT.map(decode)), 0);
    }
}
