//! The encoding of records within a segment, and access to their
//! [compressed](super::super::compression) pieces.

use std::io;
use std::sync::{MutexGuard, PoisonError};

use acd::codec::{append_record, decode_record};
use acd::record::Record;
use acd::time::LogTime;
use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_64;

use super::super::compression::{PIECE_BYTES, decompress};
use super::{LoggedRecord, SegmentHeader, Segments};
use crate::disk::DiskFile;

pub(super) const RECORD_HEADER_BYTES: usize = 12;
/// The field number of `record` in [`SegmentRecord`](v1::SegmentRecord).
const RECORD_FIELD: u8 = 4;
/// Maximum size of one stored record, in bytes. For scale, the audit entry for a calendar of 3,200
/// intervals takes 100 KB, including its undo command.
pub(super) const RECORD_BYTES_MAX: usize = 16 << 20;

impl SegmentHeader {
    /// Returns the uncompressed length in bytes of block `number` of the segment's compressed body.
    fn piece_length(&self, number: usize) -> usize {
        let before = (number * PIECE_BYTES) as u64;
        self.uncompressed_length.saturating_sub(before).min(PIECE_BYTES as u64) as usize
    }

    /// Decompresses all records from the file's verified body.
    pub(super) fn decompress_all(&self, body: Bytes) -> Bytes {
        if self.pieces.is_empty() {
            return body;
        }
        let (mut rest, mut records) = (&body[..], Vec::new());
        for (number, length) in self.pieces.iter().enumerate() {
            let (piece, later) = rest.split_at(rest.len().min(*length as usize));
            records.extend(decompress(piece, self.piece_length(number)));
            rest = later;
        }
        records.into()
    }

    /// Reads and decompresses block `number` of the segment's body.
    pub(super) fn read_piece(&self, file: &dyn DiskFile, number: usize) -> io::Result<Bytes> {
        let Some(length) = self.pieces.get(number) else { return Ok(Bytes::new()) };
        let before: u64 = self.pieces[..number].iter().copied().map(u64::from).sum();
        let mut packed = vec![0; *length as usize];
        let read = file.read_at(self.body_offset + before, &mut packed)?;
        packed.truncate(read);
        Ok(decompress(&packed, self.piece_length(number)).into())
    }

    /// Returns the unverified bytes of the record at `offset` in a compressed segment, possibly
    /// followed by further bytes. `piece` returns a decompressed block by its number.
    pub(super) fn decompress_at(
        &self,
        offset: u64,
        mut piece: impl FnMut(usize) -> io::Result<Bytes>,
    ) -> io::Result<Bytes> {
        let at = offset.saturating_sub(self.body_offset) as usize;
        let mut number = at / PIECE_BYTES;
        let first = piece(number)?;
        let bytes = first.slice((at % PIECE_BYTES).min(first.len())..);
        if bytes.len() >= record_length(&bytes) {
            return Ok(bytes);
        }
        let mut bytes = bytes.to_vec();
        while bytes.len() < record_length(&bytes) && number + 1 < self.pieces.len() {
            number += 1;
            bytes.extend_from_slice(&piece(number)?);
        }
        Ok(bytes.into())
    }
}

impl Segments {
    pub(super) fn last_piece(&self) -> MutexGuard<'_, Option<(u64, usize, Bytes)>> {
        // Poisoning is harmless: each change is a single assignment.
        self.last_piece.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a decompressed block, from the cache if it was also the last one read.
    pub(super) fn piece(
        &self,
        head: &SegmentHeader,
        file: &dyn DiskFile,
        number: usize,
    ) -> io::Result<Bytes> {
        let last = self.last_piece().clone();
        if let Some((segment, at, piece)) = last
            && (segment, at) == (head.from, number)
        {
            return Ok(piece);
        }
        let piece = head.read_piece(file, number)?;
        *self.last_piece() = Some((head.from, number, piece.clone()));
        Ok(piece)
    }
}

/// Returns whether the record can only come from a cluster at feature level 3 or later, which no
/// earlier release supports.
pub(super) fn requires_level_3(record: &Record) -> bool {
    match record {
        Record::Contact(contact) => !contact.way.is_empty(),
        Record::Audit(_) => false,
        _ => true,
    }
}

/// Returns the length of the record at the start of `bytes`, or just the header length if the
/// length prefix is incomplete.
fn record_length(bytes: &[u8]) -> usize {
    let length = bytes.first_chunk().map_or(0, |length| u32::from_be_bytes(*length) as usize);
    RECORD_HEADER_BYTES + length
}

pub(super) fn push_record(body: &mut Vec<u8>, logged: &LoggedRecord) {
    let LoggedRecord { index, ordinal, timestamp, record } = logged;
    let start = body.len();
    let from = start + RECORD_HEADER_BYTES;
    body.resize(from, 0);
    let (index, ordinal, stamp_ms) = (*index, *ordinal, timestamp.0);
    let place = v1::SegmentRecord { index, ordinal, stamp_ms, record: Bytes::new() };
    // Encoding into a `Vec` cannot fail.
    let _ = place.encode(body);
    // Append the last field in place to avoid a copy.
    append_record(record, RECORD_FIELD, body);
    let (length, checksum) = (body.len() - from, xxh3_64(&body[from..]));
    debug_assert!(length <= RECORD_BYTES_MAX);
    body[start..start + 4].copy_from_slice(&(length as u32).to_be_bytes());
    body[start + 4..from].copy_from_slice(&checksum.to_be_bytes());
}

/// Decodes the record at `offset`, and returns it with the offset of the next record.
pub(super) fn decode_record_at(
    body: &Bytes,
    offset: usize,
) -> Result<(LoggedRecord, usize), String> {
    const CHECKSUM_MISMATCH: &str = "record checksum mismatch";
    let head = body.get(offset..offset + RECORD_HEADER_BYTES).ok_or(CHECKSUM_MISMATCH)?;
    let length = u32::from_be_bytes([head[0], head[1], head[2], head[3]]) as usize;
    let from = offset + RECORD_HEADER_BYTES;
    let end = from.saturating_add(length);
    let message = body.get(from..end).ok_or(CHECKSUM_MISMATCH)?;
    if xxh3_64(message).to_be_bytes() != head[4..] {
        return Err(CHECKSUM_MISMATCH.into());
    }
    let stored = v1::SegmentRecord::decode(body.slice(from..end)).map_err(|_| CHECKSUM_MISMATCH)?;
    let record = decode_record(stored.record).map_err(|refused| refused.to_string())?;
    let v1::SegmentRecord { index, ordinal, stamp_ms, .. } = stored;
    Ok((LoggedRecord { index, ordinal, timestamp: LogTime(stamp_ms), record }, end))
}
