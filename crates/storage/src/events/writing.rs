//! Streams the events of a log range to a file, block by block.
//!
//! A file holds about 6 MB of events. Assembling it in memory first would mean several passes over
//! freshly zeroed pages. Instead, each block is written as soon as it is full, reusing one buffer
//! that stays in the CPU cache.
//!
//! The file header lists the block lengths and is written last, but its size must be known up
//! front. That size depends on the encoded width of the lengths, which is predictable because
//! blocks are mostly alike.

use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::time::LogTime;

use super::block::{BlockHeader, BlockWriter};
use super::file::{EventFile, encode_header, file_paths};
use super::{EntryEvents, FILE_BYTES};
use crate::disk::Disk;
use crate::error::StorageError;
use crate::framed::write_unsynced_with;
use crate::yielding::yield_cpu;

/// Number of events that typically fill an event block. A log entry's events are never split across
/// blocks.
const EVENTS_PER_BLOCK: usize = 320;
/// Target size of an event file in bytes, assuming that all blocks are as long as the first. Longer
/// blocks may take the file up to [`FILE_BYTES`].
const PLANNED_BYTES: usize = FILE_BYTES / 4 * 3;

/// The entries and log range of a block to be written.
struct PlannedBlock<'a> {
    from: u64,
    to: u64,
    entries: &'a [Arc<EntryEvents>],
}

impl PlannedBlock<'_> {
    fn events(&self) -> usize {
        self.entries.iter().map(|entry| entry.events.len()).sum()
    }

    /// Encodes the block.
    fn write(&self, writer: &mut BlockWriter) -> BlockHeader {
        writer.begin(self.from);
        self.entries.iter().for_each(|entry| writer.push_events(entry));
        writer.header(self.to)
    }

    /// Returns the header that the block would have if its encoding were `length` bytes long.
    fn header(&self, length: u32) -> BlockHeader {
        let stamp =
            |entry: Option<&Arc<EntryEvents>>| entry.map_or(LogTime(0), |entry| entry.timestamp);
        let (oldest, newest) = (stamp(self.entries.first()), stamp(self.entries.last()));
        let Self { from, to, .. } = *self;
        BlockHeader { from, to, oldest, newest, length, checksum: u64::MAX }
    }
}

/// Divides the events of a log range into one or more blocks to be written.
fn plan_blocks(range: RangeInclusive<u64>, entries: &[Arc<EntryEvents>]) -> Vec<PlannedBlock<'_>> {
    let (mut from, mut rest, mut all) = (*range.start(), entries, Vec::new());
    loop {
        let mut events = 0;
        let fits = |entry: &&Arc<EntryEvents>| {
            let is_full = events >= EVENTS_PER_BLOCK;
            events += entry.events.len();
            !is_full
        };
        let (entries, later) = rest.split_at(rest.iter().take_while(fits).count());
        let Some(next) = later.first() else {
            all.push(PlannedBlock { from, to: *range.end(), entries });
            return all;
        };
        all.push(PlannedBlock { from, to: next.index - 1, entries });
        (from, rest) = (next.index, later);
    }
}

/// Estimates the size of the file header, assuming that all blocks have the first block's bytes per
/// event.
fn header_bytes(planned: &[PlannedBlock<'_>], first: BlockHeader) -> usize {
    let events = planned.first().map_or(1, PlannedBlock::events).max(1);
    let length = |block: &PlannedBlock<'_>| first.length as usize * block.events() / events;
    let others = planned.iter().skip(1).map(|block| block.header(length(block) as u32));
    encode_header(&[first].into_iter().chain(others).collect::<Vec<_>>()).len()
}

impl EventFile {
    /// Writes the events of a log range to an unsynced file, or as many of them as fit in one file.
    ///
    /// Returns `None`, leaving no file, if the size estimate based on the first block turns out to
    /// be wrong.
    pub(super) fn write_entries(
        disk: &dyn Disk,
        range: RangeInclusive<u64>,
        entries: &[Arc<EntryEvents>],
    ) -> Result<Option<Self>, StorageError> {
        let (mut planned, mut writer) = (plan_blocks(range, entries), BlockWriter::new(0));
        let first = planned[0].write(&mut writer);
        planned.truncate((PLANNED_BYTES / (first.length as usize).max(1)).max(1));
        let blocks_start = header_bytes(&planned, first);
        let to = planned.last().map_or(first.to, |last| last.to);
        let (temporary, name) = file_paths(first.from, to);
        let mut heads = vec![first];
        let is_written = write_unsynced_with(disk, &temporary, &name, |file| {
            let mut write = |at: usize, bytes: &[u8]| {
                file.write_at(at as u64, bytes).map_err(StorageError::io("write", &temporary))
            };
            write(0, &vec![0; blocks_start])?;
            write(blocks_start, writer.bytes())?;
            let mut at = blocks_start + writer.bytes().len();
            for block in &planned[1..] {
                heads.push(block.write(&mut writer));
                write(at, writer.bytes())?;
                at += writer.bytes().len();
                if at > FILE_BYTES {
                    return Ok(false);
                }
                if heads.len().is_multiple_of(8) {
                    yield_cpu();
                }
            }
            let head = encode_header(&heads);
            let is_foreseen = head.len() == blocks_start;
            if is_foreseen {
                write(0, &head)?;
            }
            Ok(is_foreseen)
        })?;
        Ok(if is_written { Self::new(heads, blocks_start as u64) } else { None })
    }
}
