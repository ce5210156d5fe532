//! Event blocks, the unit of reading, checksumming and transfer to peers.

use std::borrow::Cow;
use std::mem::take;
use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::codec::{encode_events, event_from_stored};
use acd::event::{ContactEvent, Event};
use acd::text::DtmfDigits;
use acd::time::LogTime;
use bytes::{Buf, BufMut, Bytes};
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_64;

use super::EntryEvents;
use crate::yielding::yield_cpu;

/// Size in bytes at which an event block is full, about 300 events. A log entry's events are never
/// split across blocks.
const BLOCK_BYTES: usize = 64 << 10;
/// Size of an entry's length prefix in an event block, in bytes.
const LENGTH_BYTES: usize = 4;
/// Buffer capacity reserved for encoding one event, in bytes. Events typically average 200–300
/// bytes. Over-reserving is free because pages are committed only when written, whereas
/// under-reserving causes reallocation.
const EVENT_BYTES: usize = 512;
/// The field number of `events` in [`KeptEntry`](v1::KeptEntry).
const EVENTS_FIELD: u8 = 3;

/// A block header: its log range and the checksum of its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BlockHeader {
    pub from: u64,
    pub to: u64,
    /// Timestamp of the block's oldest entry, or 0 if the block is empty.
    pub oldest: LogTime,
    pub newest: LogTime,
    pub(super) length: u32,
    pub(super) checksum: u64,
}

impl BlockHeader {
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

    pub fn decode_stored(stored: &v1::EventBlockHead) -> Self {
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
pub struct EventBlock {
    pub(super) header: BlockHeader,
    pub(super) bytes: Bytes,
}

impl EventBlock {
    /// Creates a block from a header and its bytes. Returns `None` if they do not match.
    pub fn verified(header: BlockHeader, bytes: Bytes) -> Option<Self> {
        let is_whole = bytes.len() == header.length as usize && xxh3_64(&bytes) == header.checksum;
        (is_whole && header.from <= header.to).then_some(Self { header, bytes })
    }

    pub fn header(&self) -> BlockHeader {
        self.header
    }

    pub fn bytes(&self) -> &Bytes {
        &self.bytes
    }

    /// Decodes the entries, in log order.
    ///
    /// # Errors
    ///
    /// Fails if an entry cannot be decoded. Given a valid checksum, that means a newer release
    /// wrote it.
    pub fn entries(&self) -> Result<Vec<Arc<EntryEvents>>, String> {
        self.messages()?.into_iter().map(|(stored, _)| decode_entry(stored).map(Arc::new)).collect()
    }

    /// Returns the part of the block within `range`, or `None` if there is no overlap.
    ///
    /// # Errors
    ///
    /// See [`entries`](Self::entries).
    pub(super) fn trim_to(&self, range: RangeInclusive<u64>) -> Result<Option<Self>, String> {
        let (from, to) = (self.header.from.max(*range.start()), self.header.to.min(*range.end()));
        if from > to {
            return Ok(None);
        }
        if (from, to) == (self.header.from, self.header.to) {
            return Ok(Some(self.clone()));
        }
        let mut writer = BlockWriter::new(from);
        for (stored, message) in self.messages()? {
            if (from..=to).contains(&stored.index) {
                writer.push(LogTime(stored.stamp_ms), |bytes| bytes.put_slice(&message));
            }
        }
        Ok(Some(writer.finish(to)))
    }

    fn messages(&self) -> Result<Vec<(v1::KeptEntry, Bytes)>, String> {
        const BAD_FRAMING: &str = "malformed entry framing";
        let mut rest = self.bytes.clone();
        let mut all = Vec::new();
        while rest.has_remaining() {
            let length = rest.try_get_u32().map_err(|_| BAD_FRAMING)? as usize;
            if length > rest.len() {
                return Err(BAD_FRAMING.into());
            }
            let message = rest.split_to(length);
            let stored = v1::KeptEntry::decode(message.clone()).map_err(|_| BAD_FRAMING)?;
            all.push((stored, message));
        }
        Ok(all)
    }
}

fn decode_entry(stored: v1::KeptEntry) -> Result<EntryEvents, String> {
    let v1::KeptEntry { index, stamp_ms, events } = stored;
    let events = events.into_iter().map(event_from_stored).collect::<Result<_, _>>();
    let events = events.map_err(|refused| refused.to_string())?;
    Ok(EntryEvents { index, timestamp: LogTime(stamp_ms), events })
}

/// An event block under construction.
pub(super) struct BlockWriter {
    from: u64,
    oldest: Option<LogTime>,
    newest: LogTime,
    bytes: Vec<u8>,
}

impl BlockWriter {
    pub fn new(from: u64) -> Self {
        Self { from, oldest: None, newest: LogTime(0), bytes: Vec::new() }
    }

    /// Starts a new block, reusing the buffer.
    pub fn begin(&mut self, from: u64) {
        let mut bytes = take(&mut self.bytes);
        bytes.clear();
        *self = Self { bytes, ..Self::new(from) };
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Appends a length-prefixed entry, whose message is produced by `write`.
    fn push(&mut self, stamp: LogTime, write: impl FnOnce(&mut Vec<u8>)) {
        self.oldest.get_or_insert(stamp);
        self.newest = stamp;
        let start = self.bytes.len();
        let from = start + LENGTH_BYTES;
        self.bytes.resize(from, 0);
        write(&mut self.bytes);
        // The length fits in a `u32`: 4 GiB would be 10 million events in one log entry.
        let length = (self.bytes.len() - from) as u32;
        self.bytes[start..from].copy_from_slice(&length.to_be_bytes());
    }

    /// Appends an entry with its events.
    pub fn push_events(&mut self, EntryEvents { index, timestamp, events }: &EntryEvents) {
        let head = v1::KeptEntry { index: *index, stamp_ms: timestamp.0, events: Vec::new() };
        // A nearly full block still takes one more entry, typically as large as the first.
        let room = if self.bytes.is_empty() { BLOCK_BYTES } else { 0 };
        self.push(*timestamp, |bytes| {
            bytes.reserve(room + events.len() * EVENT_BYTES);
            // Encoding into a `Vec` cannot fail.
            let _ = head.encode(bytes);
            encode_events(&mask_dtmf(events), EVENTS_FIELD, bytes);
        });
    }

    /// Returns the header for the block, ending at log index `to`.
    pub fn header(&self, to: u64) -> BlockHeader {
        let Self { from, oldest, newest, ref bytes } = *self;
        let (length, checksum) = (bytes.len() as u32, xxh3_64(bytes));
        BlockHeader { from, to, oldest: oldest.unwrap_or_default(), newest, length, checksum }
    }

    fn finish(self, to: u64) -> EventBlock {
        EventBlock { header: self.header(to), bytes: self.bytes.into() }
    }
}

/// Encodes the events of a log range as one or more blocks.
pub(super) fn encode_blocks<'a>(
    range: RangeInclusive<u64>,
    entries: impl IntoIterator<Item = &'a EntryEvents>,
) -> Vec<EventBlock> {
    let (mut all, mut writer) = (Vec::new(), BlockWriter::new(*range.start()));
    for entry in entries {
        debug_assert!(range.contains(&entry.index));
        if writer.bytes.len() >= BLOCK_BYTES {
            let full = std::mem::replace(&mut writer, BlockWriter::new(entry.index));
            all.push(full.finish(entry.index - 1));
            if all.len().is_multiple_of(8) {
                yield_cpu();
            }
        }
        writer.push_events(entry);
    }
    all.push(writer.finish(*range.end()));
    all
}

/// Replaces DTMF digits, which may be a PIN, with `*`. The events keep their positions, because a
/// watch can resume within an entry.
fn mask_dtmf(events: &[Event]) -> Cow<'_, [Event]> {
    let mut masked = Cow::Borrowed(events);
    for (at, event) in events.iter().enumerate() {
        if let Event::Contact { contact, what: ContactEvent::DtmfRequested { id, .. } } = event {
            let digits = DtmfDigits::new("*").expect("`*` is a DTMF digit");
            let what = ContactEvent::DtmfRequested { digits, id: *id };
            masked.to_mut()[at] = Event::Contact { contact: contact.clone(), what };
        }
    }
    masked
}
