//! Compresses the screens of a minute together.

use std::io::{Read, Write};

use acd::time::LogTime;
use bytes::Bytes;
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use prost::Message;
use proto::stored::v1;

use super::StoredDashboardSnapshot;

/// Maximum uncompressed size of one minute's dashboard snapshots, in bytes: four times the size of
/// six snapshots of 1,000 queues at about 2 KB per queue.
const MINUTE_BYTES_MAX: u64 = 48 << 20;

pub(super) fn compress(minute: u64, screens: &[StoredDashboardSnapshot]) -> v1::ScreenMinute {
    let stored = screens.iter().map(|StoredDashboardSnapshot { at, encoded }| v1::KeptScreen {
        at_ms: at.0,
        screen: encoded.clone(),
    });
    let screens = v1::KeptScreens { screens: stored.collect() }.encode_to_vec();
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
    // Writing to memory cannot fail.
    let packed = encoder.write_all(&screens).and_then(|()| encoder.finish()).unwrap_or_default();
    v1::ScreenMinute { minute_ms: minute, length: screens.len() as u32, screens: packed.into() }
}

/// Decompresses only the first dashboard snapshot of a minute, at a sixth of the cost of all.
pub(super) fn decompress_first(minute: &v1::ScreenMinute) -> Option<StoredDashboardSnapshot> {
    let mut packed = DeflateDecoder::new(&*minute.screens).take(MINUTE_BYTES_MAX);
    // The snapshot is preceded by a one-byte field tag and a length of up to ten bytes.
    let mut prefix = Vec::new();
    packed.by_ref().take(11).read_to_end(&mut prefix).ok()?;
    let length = prost::decode_length_delimiter(prefix.get(1..)?).ok()?;
    let end = length.checked_add(1 + prost::length_delimiter_len(length))?;
    packed.take(end.saturating_sub(prefix.len()) as u64).read_to_end(&mut prefix).ok()?;
    prefix.truncate(end);
    let stored = v1::KeptScreens::decode(Bytes::from(prefix)).ok()?.screens.pop()?;
    Some(StoredDashboardSnapshot { at: LogTime(stored.at_ms), encoded: stored.screen })
}

/// Decompresses one minute's dashboard snapshots, in order. Returns an empty list if a newer
/// release wrote them.
pub(super) fn decompress(minute: &v1::ScreenMinute) -> Vec<StoredDashboardSnapshot> {
    let mut screens = Vec::new();
    let mut packed = DeflateDecoder::new(&*minute.screens).take(MINUTE_BYTES_MAX);
    let read = packed.read_to_end(&mut screens);
    if read.is_err() || screens.len() != minute.length as usize {
        return Vec::new();
    }
    let stored = v1::KeptScreens::decode(Bytes::from(screens)).unwrap_or_default();
    let screen = |stored: v1::KeptScreen| StoredDashboardSnapshot {
        at: LogTime(stored.at_ms),
        encoded: stored.screen,
    };
    stored.screens.into_iter().map(screen).collect()
}
