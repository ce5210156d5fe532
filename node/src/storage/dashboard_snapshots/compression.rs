//! Compresses the screens of a minute together.

use std::io::{Read, Write};

use acd::time::LogTime;
use bytes::Bytes;
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use prost::Message;
use proto::stored::v1;

use super::StoredScreen;

/// Maximum uncompressed size of a minute in bytes: four times six screens of 1,000 queues at about
/// 2 KB each.
const MINUTE_BYTES_MAX: u64 = 48 << 20;

pub(super) fn compress(minute: u64, screens: &[StoredScreen]) -> v1::ScreenMinute {
    let stored = screens
        .iter()
        .map(|StoredScreen { at, screen }| v1::KeptScreen { at_ms: at.0, screen: screen.clone() });
    let screens = v1::KeptScreens { screens: stored.collect() }.encode_to_vec();
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
    // Writing to memory cannot fail.
    let packed = encoder.write_all(&screens).and_then(|()| encoder.finish()).unwrap_or_default();
    v1::ScreenMinute { minute_ms: minute, length: screens.len() as u32, screens: packed.into() }
}

/// Decompresses the screens of a minute, in order. Returns none if a newer release wrote them.
pub(super) fn decompress(minute: &v1::ScreenMinute) -> Vec<StoredScreen> {
    let mut screens = Vec::new();
    let mut packed = DeflateDecoder::new(&*minute.screens).take(MINUTE_BYTES_MAX);
    let read = packed.read_to_end(&mut screens);
    if read.is_err() || screens.len() != minute.length as usize {
        return Vec::new();
    }
    let stored = v1::KeptScreens::decode(Bytes::from(screens)).unwrap_or_default();
    let screen =
        |stored: v1::KeptScreen| StoredScreen { at: LogTime(stored.at_ms), screen: stored.screen };
    stored.screens.into_iter().map(screen).collect()
}
