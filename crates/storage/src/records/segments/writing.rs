//! Writes segments in two steps: a slow write under a temporary name, then a rename.

use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::record::Record;
use prost::Message;
use xxhash_rust::xxh3::xxh3_128;

use super::super::compression::{Compressor, SegmentBody};
use super::super::expiry::Expiry;
use super::super::keys::SegmentKeys;
use super::pieces::{push_record, requires_level_3};
use super::{
    FORMAT, LoggedRecord, RECORD_DIR, Segment, SegmentHeader, SegmentIdentity, Segments, name,
    segment_file,
};
use crate::disk::Disk;
use crate::error::StorageError;
use crate::framed::{self, TEMPORARY_SUFFIX, path};
use crate::yielding::yield_cpu;

/// Typical size of an encoded record in a segment, in bytes.
const RECORD_BYTES: usize = 512;

/// A synced segment under a temporary name. It is removed on drop unless
/// [published](Segments::publish).
pub struct StagedSegment {
    disk: Arc<dyn Disk>,
    header: SegmentHeader,
    /// The index keys of the segment's records.
    pub keys: SegmentKeys,
    temporary: String,
    is_published: bool,
}

impl Drop for StagedSegment {
    fn drop(&mut self) {
        if !self.is_published {
            // Free the space, as the disk may be full. Any leftover is removed at the next startup.
            let _ = self.disk.remove(&path(RECORD_DIR, &self.temporary));
        }
    }
}

impl Segments {
    /// Durably writes a segment and returns its identity and index keys.
    pub fn append(
        &self,
        range: RangeInclusive<u64>,
        records: &[&LoggedRecord],
    ) -> Result<(SegmentIdentity, SegmentKeys), StorageError> {
        let (from, to) = (*range.start(), *range.end());
        self.check_no_overlap(from, to)?;
        #[cfg(any(debug_assertions, feature = "mutations"))]
        if self.writes_nothing {
            self.write().insert(from, Segment { to, header: None });
            return Ok((
                SegmentIdentity { from, to, length: 0, checksum: 0 },
                SegmentKeys::default(),
            ));
        }
        let places = records.iter().map(|record| (record.index, record.ordinal));
        if !places.clone().is_sorted_by(|a, b| a < b)
            || !places.clone().all(|(index, _)| range.contains(&index))
        {
            return Err(self.out_of_order_error(from, to));
        }
        let mut written = self.write_file(from, to, records, Expiry::default())?;
        let keys = std::mem::take(&mut written.keys);
        let identity = self.publish(written)?;
        if let Err(error) = self.sync_dir_entries() {
            // Roll back, because a retry may use a different range and segments must not overlap.
            self.write().remove(&from);
            // Best effort: this may fail too.
            let _ = self.disk.remove(&segment_file(from, to));
            return Err(error);
        }
        Ok((identity, keys))
    }

    /// Writes a replacement, containing only `records`, for the segment that starts at `from`.
    /// Returns `None` if there is no such segment.
    pub fn rewrite(
        &self,
        from: u64,
        records: &[&LoggedRecord],
        expiry: Expiry,
    ) -> Result<Option<StagedSegment>, StorageError> {
        let existing = self.read().get(&from).map(|segment| {
            let before = segment.header.as_ref().map(|head| head.expiry);
            (segment.to, before.unwrap_or_default())
        });
        existing
            .map(|(to, before)| self.write_file(from, to, records, expiry.latest(&before)))
            .transpose()
    }

    fn write_file(
        &self,
        from: u64,
        to: u64,
        records: &[&LoggedRecord],
        expiry: Expiry,
    ) -> Result<StagedSegment, StorageError> {
        let packs = records.iter().any(|logged| requires_level_3(&logged.record));
        let mut body = Compressor::new(packs, RECORD_BYTES * records.len());
        let mut keys = SegmentKeys::with_record_capacity(records.len());
        for (number, record) in records.iter().enumerate() {
            if number.is_multiple_of(256) {
                yield_cpu();
            }
            // Leave interval statistics uncompressed, since a monthly report reads thousands of
            // them.
            let is_stats = matches!(record.record, Record::Tally(_));
            let offset = body.push(is_stats, |bytes| push_record(bytes, record));
            // Extract the keys while the record is in the CPU cache.
            keys.add(record, offset);
        }
        let SegmentBody { bytes: body, piece_lengths, uncompressed_length } = body.finish();
        let stamps = records.iter().map(|record| record.timestamp);
        let mut header = SegmentHeader {
            oldest: stamps.clone().min().unwrap_or_default(),
            newest: stamps.max().unwrap_or_default(),
            records: records.len() as u64,
            body_length: body.len() as u64,
            body_checksum: xxh3_128(&body),
            from,
            to,
            expiry,
            uncompressed_length,
            pieces: piece_lengths,
            body_offset: 0,
        };
        let head_bytes = FORMAT.frame(&header.to_stored().encode_to_vec());
        header.body_offset = head_bytes.len() as u64;
        keys.shift_offsets(header.body_offset);
        let temporary = format!("{}{TEMPORARY_SUFFIX}", name(from, to));
        let parts = [&head_bytes[..], &body[..]];
        framed::write_synced(&*self.disk, &path(RECORD_DIR, &temporary), parts)?;
        Ok(StagedSegment { disk: self.disk.clone(), header, keys, temporary, is_published: false })
    }

    /// Renames a segment to its final name, replacing any existing one. The rename is durable after
    /// [`sync_dir_entries`](Self::sync_dir_entries).
    pub fn publish(&self, mut written: StagedSegment) -> Result<SegmentIdentity, StorageError> {
        let head = written.header.clone();
        let temporary = path(RECORD_DIR, &written.temporary);
        framed::rename(&*self.disk, &temporary, &segment_file(head.from, head.to))?;
        written.is_published = true;
        let identity = head.identity();
        *self.last_piece() = None;
        self.write().insert(head.from, Segment { to: head.to, header: Some(head) });
        Ok(identity)
    }

    pub fn sync_dir_entries(&self) -> Result<(), StorageError> {
        framed::sync_dir_entries(&*self.disk, RECORD_DIR)
    }
}
