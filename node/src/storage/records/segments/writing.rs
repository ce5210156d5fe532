//! Writes segments in two steps: a slow write under a temporary name, then a rename.

use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::record::Record;
use prost::Message;
use xxhash_rust::xxh3::xxh3_128;

use super::super::expiry::Expiry;
use super::super::keys::Keys;
use super::super::packing::{Packed, Packer};
use super::pieces::{push_record, requires_level_3};
use super::{
    FORMAT, Head, LoggedRecord, RECORD_DIR, Segment, SegmentIdentity, Segments, name, segment_file,
};
use crate::seams::Disk;
use crate::storage::framed::{self, TEMPORARY, path};
use crate::storage::{StorageError, give_way};

/// Typical record size in bytes.
const RECORD_BYTES: usize = 512;

/// A synced segment under a temporary name. It is removed on drop unless
/// [published](Segments::publish).
pub struct Written {
    disk: Arc<dyn Disk>,
    head: Head,
    /// The index keys of the segment's records.
    pub keys: Keys,
    temporary: String,
    has_name: bool,
}

impl Drop for Written {
    fn drop(&mut self) {
        if !self.has_name {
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
    ) -> Result<(SegmentIdentity, Keys), StorageError> {
        let (from, to) = (*range.start(), *range.end());
        self.may_write(from, to)?;
        #[cfg(any(debug_assertions, feature = "mutations"))]
        if self.writes_nothing {
            self.write().insert(from, Segment { to, head: None });
            return Ok((SegmentIdentity { from, to, length: 0, checksum: 0 }, Keys::default()));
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
        if let Err(error) = self.sync_names() {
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
    ) -> Result<Option<Written>, StorageError> {
        let there = self.read().get(&from).map(|segment| {
            let before = segment.head.as_ref().map(|head| head.expired);
            (segment.to, before.unwrap_or_default())
        });
        there
            .map(|(to, before)| self.write_file(from, to, records, expiry.and(&before)))
            .transpose()
    }

    fn write_file(
        &self,
        from: u64,
        to: u64,
        records: &[&LoggedRecord],
        expired: Expiry,
    ) -> Result<Written, StorageError> {
        let packs = records.iter().any(|logged| requires_level_3(&logged.record));
        let mut body = Packer::new(packs, RECORD_BYTES * records.len());
        let mut keys = Keys::with_record_capacity(records.len());
        for (number, record) in records.iter().enumerate() {
            if number.is_multiple_of(256) {
                give_way();
            }
            // Leave interval statistics uncompressed, since a monthly report reads thousands of
            // them.
            let is_tally = matches!(record.record, Record::Tally(_));
            let offset = body.push(is_tally, |bytes| push_record(bytes, record));
            // Extract the keys while the record is in the CPU cache.
            keys.add(record, offset);
        }
        let Packed { bytes: body, pieces, unpacked_length } = body.finish();
        let stamps = records.iter().map(|record| record.stamp);
        let mut head = Head {
            oldest: stamps.clone().min().unwrap_or_default(),
            newest: stamps.max().unwrap_or_default(),
            records: records.len() as u64,
            body_length: body.len() as u64,
            body_checksum: xxh3_128(&body),
            from,
            to,
            expired,
            unpacked_length,
            pieces,
            body_at: 0,
        };
        let head_bytes = FORMAT.frame(&head.to_stored().encode_to_vec());
        head.body_at = head_bytes.len() as u64;
        keys.shift_offsets(head.body_at);
        let temporary = format!("{}{TEMPORARY}", name(from, to));
        let parts = [&head_bytes[..], &body[..]];
        framed::write_synced(&*self.disk, &path(RECORD_DIR, &temporary), parts)?;
        Ok(Written { disk: self.disk.clone(), head, keys, temporary, has_name: false })
    }

    /// Renames a segment to its final name, replacing any existing one. The rename is durable after
    /// [`sync_names`](Self::sync_names).
    pub fn publish(&self, mut written: Written) -> Result<SegmentIdentity, StorageError> {
        let head = written.head.clone();
        let temporary = path(RECORD_DIR, &written.temporary);
        framed::rename(&*self.disk, &temporary, &segment_file(head.from, head.to))?;
        written.has_name = true;
        let identity = head.identity();
        *self.last_piece() = None;
        self.write().insert(head.from, Segment { to: head.to, head: Some(head) });
        Ok(identity)
    }

    pub fn sync_names(&self) -> Result<(), StorageError> {
        framed::sync_names(&*self.disk, RECORD_DIR)
    }
}
