//! Merges small index files into larger ones, so that a search reads few files.
//!
//! As in a tiered LSM tree, [`FAN_IN`] files of one level become one file of the next. Each key is
//! written once per level, and ten million records in 1,000 segments need about ten files.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::cursor::{Cursor, MergeCursor};
use super::file::{IndexFile, IndexHeader, IndexWriter};
use super::{IndexParams, LiveFile};
use crate::disk::Disk;
use crate::error::StorageError;
use crate::records::segments::SegmentIdentity;

/// Number of index files combined by one merge.
pub(super) const FAN_IN: usize = 8;
/// Maximum number of unmerged index files under heavy write load. A search reads two blocks of
/// each.
pub(super) const UNMERGED_MAX: usize = 32;
/// The highest merge level, whose index files are not merged further. Each covers 512 segments, or
/// five million records, and takes a few seconds to produce.
const LEVEL_MAX: u32 = 3;
/// Number of index keys merged per step, which takes a few milliseconds.
const KEYS_PER_STEP: usize = 20_000;

pub(super) struct IndexMerge {
    pub inputs: Vec<u64>,
    keys: MergeCursor,
    writer: IndexWriter,
}

/// A strategy that selects the index files to merge and the output's merge level, or returns `None`
/// if there is nothing to do.
pub(super) type MergeStrategy =
    for<'a> fn(&'a BTreeMap<u64, LiveFile>, &IndexParams) -> Option<(Vec<&'a LiveFile>, u32)>;

/// Selects the index files and output level of a merge that keeps the number of files small.
pub(super) fn select_by_level<'a>(
    files: &'a BTreeMap<u64, LiveFile>,
    params: &IndexParams,
) -> Option<(Vec<&'a LiveFile>, u32)> {
    // Skip files that lack a key kind, as they will soon be rebuilt.
    let files = files.values().filter(|held| params.has_all_kinds(&held.file.header));
    for level in 0..LEVEL_MAX {
        let of_level = files.clone().filter(|held| held.file.header.level == level);
        let of_level: Vec<_> = of_level.take(params.fan_in).collect();
        if of_level.len() == params.fan_in {
            return Some((of_level, level + 1));
        }
    }
    // Otherwise, compact a file in which most segments are no longer live.
    let is_hollow =
        |held: &&LiveFile| held.live.iter().filter(|live| **live).count() * 2 < held.live.len();
    let hollow = files.clone().find(is_hollow)?;
    Some((vec![hollow], hollow.file.header.level))
}

/// Selects an index file to rewrite because it may have keys of deleted records.
pub(super) fn select_outdated<'a>(
    files: &'a BTreeMap<u64, LiveFile>,
    _: &IndexParams,
) -> Option<(Vec<&'a LiveFile>, u32)> {
    let outdated = files.values().find(|held| held.is_stale)?;
    Some((vec![outdated], outdated.file.header.level))
}

impl IndexMerge {
    /// Starts a merge. An error carries the number of the failing input file, if any.
    pub fn begin(
        disk: Arc<dyn Disk>,
        number: u64,
        files: Vec<LiveFile>,
        level: u32,
        params: &IndexParams,
    ) -> Result<Self, (Option<u64>, StorageError)> {
        let segments = files.iter().flat_map(|LiveFile { file, live, .. }| {
            let segments = file.header.segments.iter().zip(live.iter());
            segments.filter(|(_, live)| **live).map(|(segment, _)| *segment)
        });
        let mut segments: Vec<SegmentIdentity> = segments.collect();
        segments.sort_unstable_by_key(|segment| segment.from);
        let kinds = files.iter().fold(u32::MAX, |kinds, held| kinds & held.file.header.kinds);
        let inputs = files.iter().map(|held| held.file.number).collect();
        let mut cursors = Vec::new();
        for LiveFile { file, live, .. } in files {
            let number = file.number;
            let cursor = Cursor::seek(file, live, &[]).map_err(|error| (Some(number), error))?;
            cursors.extend(cursor);
        }
        let head = IndexHeader { level, kinds, segments, ..IndexHeader::default() };
        let writer = IndexWriter::begin(disk, number, head, params.block_bytes);
        let writer = writer.map_err(|error| (None, error))?;
        Ok(Self { inputs, keys: MergeCursor::new(cursors), writer })
    }

    /// Merges one batch of keys. Returns `false` once all keys are merged.
    pub fn step(&mut self) -> Result<bool, (Option<u64>, StorageError)> {
        for _ in 0..KEYS_PER_STEP {
            let Some(Cursor { entry, .. }) = self.keys.get() else { return Ok(false) };
            self.writer.push(&entry.name, &entry.numbers).map_err(|error| (None, error))?;
            self.keys.advance().map_err(|(file, error)| (Some(file), error))?;
        }
        Ok(true)
    }

    pub fn finish(self) -> Result<IndexFile, StorageError> {
        self.writer.finish()
    }
}
