//! Blocks of events, the unit of reading, checking and sending to peers.

use std::mem::take;
use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::codec::{encode_events, event_from_stored};
use acd::time::LogTime;
use bytes::{Buf, BufMut, Bytes};
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_64;

use super::EntryEvents;
use crate::storage::give_way;

/// The size in bytes at which a block is full: some 300 events. An entry is never split.
const BLOCK_BYTES: usize = 64 << 10;
/// Bytes before an entry.
const LENGTH_BYTES: usize = 4;
/// Room for an event in bytes. Most take 200 to 300 on average. Too much room costs nothing, as memory is only taken when it
/// is written; too little means that a block is copied while it grows.
const EVENT_BYTES: usize = 512;
/// The field with the events of a [`KeptEntry`](v1::KeptEntry).
const EVENTS_FIELD: u8 = 3;

/// The range of a block, with the checksum of its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BlockHead {
    pub from: u64,
    pub to: u64,
    /// The times of the oldest and the newest entry. 0 without entries.
    pub oldest: LogTime,
    pub newest: LogTime,
    pub(super) length: u32,
    pub(super) checksum: u64,
}

impl BlockHead {
    pub fn to_stored(self) -> v1::EventBlockHead {
        v1::EventBlockHead {
            from: self.from,
            to: self.to,
            oldest_ms: self.oldest.0,
            newest_ms: self.newest.0,
            length: self.length,
            checksum: self.checksum,
        }
    }

    pub fn of_stored(stored: &v1::EventBlockHead) -> Self {
        Self {
            from: stored.from,
            to: stored.to,
            oldest: LogTime(stored.oldest_ms),
            newest: LogTime(stored.newest_ms),
            length: stored.length,
            checksum: stored.checksum,
        }
    }
}

/// The events of a log range. Entries without events take no space.
#[derive(Clone, Debug, PartialEq)]
pub struct Block {
    pub(super) head: BlockHead,
    pub(super) bytes: Bytes,
}

impl Block {
    /// Combines a head with its bytes. None: they do not match.
    pub fn checked(head: BlockHead, bytes: Bytes) -> Option<Self> {
        let is_whole = bytes.len() == head.length as usize && xxh3_64(&bytes) == head.checksum;
        (is_whole && head.from <= head.to).then_some(Self { head, bytes })
    }

    pub fn head(&self) -> BlockHead {
        self.head
    }

    pub fn bytes(&self) -> &Bytes {
        &self.bytes
    }

    /// The entries, in log order.
    ///
    /// # Errors
    ///
    /// An entry cannot be decoded. As the checksum is correct, a newer release wrote it.
    pub fn entries(&self) -> Result<Vec<Arc<EntryEvents>>, String> {
        self.messages()?.into_iter().map(|(kept, _)| entry(kept).map(Arc::new)).collect()
    }

    /// The part of the block within a range. None: there is no overlap.
    ///
    /// # Errors
    ///
    /// As for [`entries`](Self::entries).
    pub(super) fn within(&self, range: RangeInclusive<u64>) -> Result<Option<Self>, String> {
        let (from, to) = (self.head.from.max(*range.start()), self.head.to.min(*range.end()));
        if from > to {
            return Ok(None);
        }
        if (from, to) == (self.head.from, self.head.to) {
            return Ok(Some(self.clone()));
        }
        let mut writer = Writer::new(from);
        for (kept, message) in self.messages()? {
            if (from..=to).contains(&kept.index) {
                writer.push(LogTime(kept.stamp_ms), |bytes| bytes.put_slice(&message));
            }
        }
        Ok(Some(writer.finish(to)))
    }

    fn messages(&self) -> Result<Vec<(v1::KeptEntry, Bytes)>, String> {
        const CHANGED: &str = "its entries cannot be told apart";
        let mut rest = self.bytes.clone();
        let mut all = Vec::new();
        while rest.has_remaining() {
            let length = rest.try_get_u32().map_err(|_| CHANGED)? as usize;
            if length > rest.len() {
                return Err(CHANGED.into());
            }
            let message = rest.split_to(length);
            let kept = v1::KeptEntry::decode(message.clone()).map_err(|_| CHANGED)?;
            all.push((kept, message));
        }
        Ok(all)
    }
}

fn entry(kept: v1::KeptEntry) -> Result<EntryEvents, String> {
    let v1::KeptEntry { index, stamp_ms, events } = kept;
    let events = events.into_iter().map(event_from_stored).collect::<Result<_, _>>();
    let events = events.map_err(|refused| refused.to_string())?;
    Ok(EntryEvents { index, stamp: LogTime(stamp_ms), events })
}

/// A block that is being written.
pub(super) struct Writer {
    from: u64,
    oldest: Option<LogTime>,
    newest: LogTime,
    bytes: Vec<u8>,
}

impl Writer {
    pub fn new(from: u64) -> Self {
        Self { from, oldest: None, newest: LogTime(0), bytes: Vec::new() }
    }

    /// Begins another block in the same memory.
    pub fn begin(&mut self, from: u64) {
        let mut bytes = take(&mut self.bytes);
        bytes.clear();
        *self = Self { bytes, ..Self::new(from) };
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Appends an entry: its length, and the message that `write` appends.
    fn push(&mut self, stamp: LogTime, write: impl FnOnce(&mut Vec<u8>)) {
        self.oldest.get_or_insert(stamp);
        self.newest = stamp;
        let begins = self.bytes.len();
        let from = begins + LENGTH_BYTES;
        self.bytes.resize(from, 0);
        write(&mut self.bytes);
        // A length fits into 4 bytes, as no log entry has 4 GiB of events: that would be 10
        // million.
        let length = (self.bytes.len() - from) as u32;
        self.bytes[begins..from].copy_from_slice(&length.to_be_bytes());
    }

    /// Appends an entry with its events.
    pub fn push_events(&mut self, EntryEvents { index, stamp, events }: &EntryEvents) {
        let head = v1::KeptEntry { index: *index, stamp_ms: stamp.0, events: Vec::new() };
        // A block that is nearly full gets one more entry, which is mostly as large as the first.
        let room = if self.bytes.is_empty() { BLOCK_BYTES } else { 0 };
        self.push(*stamp, |bytes| {
            bytes.reserve(room + events.len() * EVENT_BYTES);
            // There is always room in a vector.
            let _ = head.encode(bytes);
            encode_events(events, EVENTS_FIELD, bytes);
        });
    }

    /// The head of the block, if it ends here.
    pub fn head(&self, to: u64) -> BlockHead {
        let Self { from, oldest, newest, ref bytes } = *self;
        let (length, checksum) = (bytes.len() as u32, xxh3_64(bytes));
        BlockHead { from, to, oldest: oldest.unwrap_or_default(), newest, length, checksum }
    }

    fn finish(self, to: u64) -> Block {
        Block { head: self.head(to), bytes: self.bytes.into() }
    }
}

/// The events of a log range as blocks, at least one.
pub(super) fn blocks<'a>(
    range: RangeInclusive<u64>,
    entries: impl IntoIterator<Item = &'a EntryEvents>,
) -> Vec<Block> {
    let (mut all, mut writer) = (Vec::new(), Writer::new(*range.start()));
    for entry in entries {
        debug_assert!(range.contains(&entry.index));
        if writer.bytes.len() >= BLOCK_BYTES {
            let full = std::mem::replace(&mut writer, Writer::new(entry.index));
            all.push(full.finish(entry.index - 1));
            if all.len().is_multiple_of(8) {
                give_way();
            }
        }
        writer.push_events(entry);
    }
    all.push(writer.finish(*range.end()));
    all
}
