//! Segment files, each holding the records of a log range. A segment is written once and rewritten
//! only when records are deleted.
//!
//! ```text
//! frame: magic, version, length, checksum | header: range, times, count, length and checksum of the records
//! records, each: length 4 | XXH3-64 of the message 8 | message
//! ```
//!
//! Records are [compressed](super::compression), except at feature level 2, where released binaries
//! must be able to read them. Offsets refer to the uncompressed data.
//!
//! A file is named after its first and last log index, whether or not those entries produced
//! records. Ranges do not overlap. Retention empties a file but never removes it, so every gap,
//! including one before the first file, means missing records. Reading a whole segment verifies all
//! of it, and reading one record through the index verifies that record. A corrupt segment returns
//! an error without affecting the others.

mod gaps;
mod pieces;
mod reader;
mod writing;

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use std::sync::{Arc, Mutex, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use acd::record::Record;
use acd::time::LogTime;
use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_128;

use self::pieces::decode_record_at;
pub(super) use self::reader::SegmentReader;
use super::expiry::Expiry;
use super::index::SearchKey;
use crate::disk::Disk;
use crate::erasure_progress::PROGRESS_FILE;
use crate::error::StorageError;
use crate::framed::{self, FileFormat, path};

/// The records subdirectory of the data directory.
pub const RECORD_DIR: &str = "records";
const SUFFIX: &str = ".seg";

const FORMAT: FileFormat<SegmentHeader> = FileFormat {
    magic: *b"QC-RECS\n",
    readers: &[(1, SegmentHeader::read_v1)],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

/// A record with its log position.
#[derive(Clone, Debug, PartialEq)]
pub struct LoggedRecord {
    pub index: u64,
    /// The record's zero-based position among the records of its log entry.
    pub ordinal: u32,
    pub timestamp: LogTime,
    pub record: Record,
}

/// A segment's log range and size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SegmentInfo {
    pub from: u64,
    pub to: u64,
    /// The number of records, or `None` if the header is corrupt.
    pub records: Option<u64>,
    /// The size of the records in bytes, excluding the header. `None` if the header is corrupt.
    pub bytes: Option<u64>,
}

/// An inclusive period of log time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    pub from: LogTime,
    pub to: LogTime,
}

impl Period {
    pub(super) fn overlaps_range(&self, time: &Range<LogTime>) -> bool {
        self.from < time.end && self.to >= time.start
    }
}

/// A log range whose records are missing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MissingRange {
    pub range: RangeInclusive<u64>,
    /// When the missing records were written, inferred from the surrounding records.
    pub time: Period,
}

/// Identifies a segment and its contents to the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SegmentIdentity {
    pub(super) from: u64,
    pub(super) to: u64,
    /// The size of the segment's records, in bytes. The separate `checksum` field covers both the
    /// records and the expiry cutoffs applied to them.
    pub(super) length: u64,
    pub(super) checksum: u128,
}

impl SegmentIdentity {
    pub fn first_index(&self) -> u64 {
        self.from
    }

    pub fn last_index(&self) -> u64 {
        self.to
    }

    /// Returns a hash of the segment's contents, which changes with every rewrite.
    pub fn fingerprint(&self) -> u128 {
        self.checksum
    }
}

/// A summary of a segment's records, from its header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SegmentSummary {
    pub identity: SegmentIdentity,
    /// The times of the oldest and the newest record. Both are 0 if there are no records.
    pub period: Period,
    pub records: u64,
}

#[derive(Clone, Debug)]
pub(super) struct SegmentHeader {
    oldest: LogTime,
    newest: LogTime,
    records: u64,
    body_length: u64,
    body_checksum: u128,
    from: u64,
    to: u64,
    expiry: Expiry,
    /// The uncompressed length of the records, or 0 if they are not compressed.
    uncompressed_length: u64,
    /// The stored length in bytes of each independently compressed block of the segment's body.
    pieces: Vec<u32>,
    /// The file offset at which the records start. Not stored in the file.
    body_offset: u64,
}

impl SegmentHeader {
    fn to_stored(&self) -> v1::SegmentHead {
        v1::SegmentHead {
            from: self.from,
            to: self.to,
            oldest_ms: self.oldest.0,
            newest_ms: self.newest.0,
            records: self.records,
            body_length: self.body_length,
            body_checksum: Bytes::copy_from_slice(&self.body_checksum.to_be_bytes()),
            contacts_expired_ms: self.expiry.contacts.0,
            audit_expired_ms: self.expiry.audit.0,
            counters_expired_ms: self.expiry.counters.0,
            unpacked_length: self.uncompressed_length,
            pieces: self.pieces.clone(),
        }
    }

    fn identity(&self) -> SegmentIdentity {
        SegmentIdentity {
            from: self.from,
            to: self.to,
            length: self.body_length,
            checksum: self.body_checksum ^ self.expiry.fingerprint(),
        }
    }

    fn read_v1(message: &[u8]) -> Result<Self, String> {
        let stored = v1::SegmentHead::decode(message).map_err(|_| "invalid header")?;
        Ok(Self {
            oldest: LogTime(stored.oldest_ms),
            newest: LogTime(stored.newest_ms),
            records: stored.records,
            body_length: stored.body_length,
            body_checksum: framed::number(&stored.body_checksum, "checksum")?,
            from: stored.from,
            to: stored.to,
            expiry: Expiry {
                contacts: LogTime(stored.contacts_expired_ms),
                audit: LogTime(stored.audit_expired_ms),
                counters: LogTime(stored.counters_expired_ms),
            },
            uncompressed_length: stored.unpacked_length,
            pieces: stored.pieces,
            body_offset: 0,
        })
    }
}

struct Segment {
    to: u64,
    /// The segment's header, or `None` if it was unreadable at startup.
    header: Option<SegmentHeader>,
}

pub(super) struct Segments {
    disk: Arc<dyn Disk>,
    /// All segments, keyed by first log index.
    segments: RwLock<BTreeMap<u64, Segment>>,
    /// The last log index and log time of the snapshot from which the state was restored.
    restored: Mutex<Option<(u64, LogTime)>>,
    /// A cache of the most recently decompressed block of a segment body, as segment, block number
    /// and bytes. That block usually also holds the next record to be read.
    last_piece: Mutex<Option<(u64, usize, Bytes)>>,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    writes_nothing: bool,
}

/// A record with its offset in the segment.
pub(super) struct PlacedRecord {
    pub offset: u64,
    pub record: LoggedRecord,
}

fn name(from: u64, to: u64) -> String {
    format!("{from:020}-{to:020}{SUFFIX}")
}

/// Returns a segment's path relative to the data directory.
pub fn segment_file(from: u64, to: u64) -> String {
    path(RECORD_DIR, &name(from, to))
}

/// Returns bytes that identify the content of an open segment file, without reading its records:
/// the header, which includes their checksum. `path` names the file in errors.
///
/// # Errors
///
/// Returns [`StorageError::SegmentDamaged`] or [`StorageError::Io`].
pub fn segment_fingerprint(
    file: &dyn crate::disk::DiskFile,
    path: &str,
) -> Result<Vec<u8>, StorageError> {
    Ok(FORMAT.read(file, path)?.0.to_stored().encode_to_vec())
}

fn parse(file: &str) -> Option<(u64, u64)> {
    let (from, to) = file.strip_suffix(SUFFIX)?.split_once('-')?;
    let (from, to) = (from.parse().ok()?, to.parse().ok()?);
    (from <= to && name(from, to) == file).then_some((from, to))
}

impl Segments {
    pub fn open(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        framed::remove_temporary(&*disk, RECORD_DIR)?;
        Self::open_read_only(disk)
    }

    /// Opens the segments without modifying anything.
    pub fn open_read_only(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        let names = disk.list(RECORD_DIR).map_err(StorageError::io("list", RECORD_DIR))?;
        let segments = Self {
            disk,
            segments: RwLock::default(),
            restored: Mutex::default(),
            last_piece: Mutex::default(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            writes_nothing: false,
        };
        let mut end = None;
        for file in &names {
            let full = || path(RECORD_DIR, file);
            if file == PROGRESS_FILE {
                continue;
            }
            let Some((from, to)) = parse(file) else {
                // If this is a misnamed segment, its range is reported as missing.
                tracing::warn!(file = full(), "ignoring file: not a record segment");
                continue;
            };
            if end >= Some(from) {
                let what = "the segment overlaps another segment".into();
                return Err(StorageError::SegmentDamaged { file: full(), what });
            }
            end = Some(to);
            let header = match segments.read_header(from, to) {
                Ok((header, _)) => Some(header),
                Err(error @ StorageError::Io { .. }) => return Err(error),
                Err(error) => {
                    tracing::error!(%error, "failed to read record segment");
                    None
                }
            };
            segments.write().insert(from, Segment { to, header });
        }
        Ok(segments)
    }

    /// Injects a bug for mutation tests: segments are reported as written but are not.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn inject_lost_writes(&mut self) {
        self.writes_nothing = true;
    }

    fn read(&self) -> RwLockReadGuard<'_, BTreeMap<u64, Segment>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.segments.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, BTreeMap<u64, Segment>> {
        self.segments.write().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn list(&self) -> Vec<SegmentInfo> {
        let info = |(from, segment): (&u64, &Segment)| SegmentInfo {
            from: *from,
            to: segment.to,
            records: segment.header.as_ref().map(|head| head.records),
            bytes: segment.header.as_ref().map(|head| head.body_length),
        };
        self.read().iter().map(info).collect()
    }

    /// Returns the identities of all segments with readable headers.
    pub fn identities(&self) -> Vec<SegmentIdentity> {
        self.read()
            .values()
            .filter_map(|segment| Some(segment.header.as_ref()?.identity()))
            .collect()
    }

    /// Returns the summaries of all segments with readable headers, oldest first.
    pub fn summaries(&self) -> Vec<SegmentSummary> {
        let summary = |head: &SegmentHeader| SegmentSummary {
            identity: head.identity(),
            period: Period { from: head.oldest, to: head.newest },
            records: head.records,
        };
        self.read().values().filter_map(|segment| segment.header.as_ref()).map(summary).collect()
    }

    /// Returns whether the segment exists and has not been rewritten.
    pub fn is_current(&self, identity: &SegmentIdentity) -> bool {
        let segments = self.read();
        let header = segments.get(&identity.from).and_then(|segment| segment.header.as_ref());
        header.is_some_and(|header| header.identity() == *identity)
    }

    pub fn has(&self, from: u64) -> bool {
        self.read().contains_key(&from)
    }

    pub fn covered_to(&self) -> Option<u64> {
        self.read().last_key_value().map(|(_, segment)| segment.to)
    }

    /// Records the last entry and log time of the snapshot that the state was restored from.
    pub fn on_restored(&self, last: u64, at: LogTime) {
        *self.restored.lock().unwrap_or_else(PoisonError::into_inner) = Some((last, at));
    }

    /// Returns the latest cutoff by which expired contacts were deleted from a segment.
    pub fn contacts_deleted_before(&self) -> LogTime {
        let cutoff = |segment: &Segment| Some(segment.header.as_ref()?.expiry.contacts);
        self.read().values().filter_map(cutoff).max().unwrap_or_default()
    }

    /// Returns the segments that have expired records, oldest first.
    pub fn expiring(&self, expiry: Expiry) -> Vec<u64> {
        let expires = |segment: &Segment| {
            segment.header.as_ref().is_some_and(|head| {
                head.records > 0 && expiry.can_delete_more(&head.expiry, head.oldest, head.newest)
            })
        };
        let segments = self.read();
        segments.iter().filter(|(_, segment)| expires(segment)).map(|(from, _)| *from).collect()
    }

    /// Checks that the range overlaps no existing segment. Gaps are allowed, since peers fill them.
    fn check_no_overlap(&self, from: u64, to: u64) -> Result<(), StorageError> {
        let before = self.read().range(..=to).next_back().map(|(_, segment)| segment.to);
        if from > to || before >= Some(from) {
            return Err(self.out_of_order_error(from, to));
        }
        Ok(())
    }

    fn out_of_order_error(&self, from: u64, to: u64) -> StorageError {
        let covered_to = self.covered_to().unwrap_or(0);
        StorageError::SegmentOutOfOrder { folder: RECORD_DIR.into(), from, to, covered_to }
    }

    /// Returns the segments that overlap `range`. Fails unless they cover all of it.
    pub fn covering(&self, range: &RangeInclusive<u64>) -> Result<Vec<u64>, StorageError> {
        let (from, to) = (*range.start(), *range.end());
        let segments = self.read();
        let mut next = from;
        let mut found = Vec::new();
        let first = segments.range(..=from).next_back().map_or(from, |(first, _)| *first);
        for (first, segment) in segments.range(first..=to) {
            if segment.to < from {
                continue;
            }
            if *first > next {
                break;
            }
            found.push(*first);
            next = segment.to.saturating_add(1);
        }
        if next <= to {
            let until = segments.range(next..=to).next().map_or(to, |(first, _)| first - 1);
            let dir = RECORD_DIR.into();
            return Err(StorageError::SegmentMissing { folder: dir, from: next, to: until });
        }
        Ok(found)
    }

    /// Reads a segment's header, the offset of its records, and their checksummed bytes.
    fn read_body(&self, from: u64) -> Result<(SegmentHeader, u64, Bytes), StorageError> {
        let Some(to) = self.read().get(&from).map(|segment| segment.to) else {
            let dir = RECORD_DIR.into();
            return Err(StorageError::SegmentMissing { folder: dir, from, to: from });
        };
        let full = path(RECORD_DIR, &name(from, to));
        let (head, body_at) = self.read_header(from, to)?;
        let file = self.disk.open(&full).map_err(StorageError::io("open", &full))?;
        // `head` has already validated this length against the file size.
        let mut body = vec![0; head.body_length as usize];
        let read = file.read_at(body_at, &mut body).map_err(StorageError::io("read", &full))?;
        body.truncate(read);
        if body.len() as u64 != head.body_length || xxh3_128(&body) != head.body_checksum {
            let what = "segment checksum mismatch".into();
            return Err(StorageError::SegmentDamaged { file: full, what });
        }
        Ok((head, body_at, body.into()))
    }

    /// Verifies a segment's checksums without decoding its records.
    pub fn verify(&self, from: u64) -> Result<(), StorageError> {
        self.read_body(from).map(drop)
    }

    /// Reads and verifies all records of a segment.
    pub fn read_all(
        &self,
        from: u64,
    ) -> Result<(SegmentIdentity, Vec<PlacedRecord>), StorageError> {
        let (head, body_at, body) = self.read_body(from)?;
        let full = path(RECORD_DIR, &name(from, head.to));
        let damaged =
            |what: &str| StorageError::SegmentDamaged { file: full.clone(), what: what.into() };
        let body = head.decompress_all(body);
        let mut placed = Vec::new();
        let mut at = 0;
        while at < body.len() {
            let (record, next) = decode_record_at(&body, at).map_err(|what| damaged(&what))?;
            placed.push(PlacedRecord { offset: body_at + at as u64, record });
            at = next;
        }
        if placed.len() as u64 != head.records {
            return Err(damaged("the record count does not match the header"));
        }
        Ok((head.identity(), placed))
    }

    /// Returns a segment's path relative to the data directory.
    pub fn file(&self, from: u64) -> Option<String> {
        let to = self.read().get(&from)?.to;
        Some(segment_file(from, to))
    }

    /// Reads and verifies a segment's header, and returns it with the offset of the records.
    fn read_header(&self, from: u64, to: u64) -> Result<(SegmentHeader, u64), StorageError> {
        let full = path(RECORD_DIR, &name(from, to));
        let file = self.disk.open(&full).map_err(StorageError::io("open", &full))?;
        let (mut head, body_at) = FORMAT.read(&*file, &full)?;
        head.body_offset = body_at;
        let length = file.length().map_err(StorageError::io("read", &full))?;
        let damaged =
            |what: &str| StorageError::SegmentDamaged { file: full.clone(), what: what.into() };
        if (head.from, head.to) != (from, to) {
            return Err(damaged("the segment's contents do not match its file name"));
        }
        if body_at.checked_add(head.body_length) != Some(length) {
            return Err(damaged("the file length does not match the header"));
        }
        Ok((head, body_at))
    }

    /// Returns the time of the oldest record that a search by `by` could find, or 0 if there is
    /// none.
    pub fn oldest_record_time(&self, by: &SearchKey) -> LogTime {
        let oldest = |segment: &Segment| {
            let head = segment.header.as_ref().filter(|head| head.records > 0)?;
            let oldest = head.oldest.max(head.expiry.cutoff_for(by));
            (oldest <= head.newest).then_some(oldest)
        };
        // Timestamps increase with the log index.
        self.read().values().find_map(oldest).unwrap_or_default()
    }

    /// Returns an upper bound on the record times in a segment, or `None` if the segment does not
    /// exist.
    pub fn newest_record_time(&self, from: u64) -> Option<LogTime> {
        let segments = self.read();
        let head = segments.get(&from)?.header.as_ref();
        Some(head.map_or(LogTime(u64::MAX), |head| head.newest))
    }

    /// Returns the segments that may have records at or after `time`, oldest first.
    pub fn segments_since(&self, time: LogTime) -> Vec<u64> {
        let newer =
            |segment: &Segment| segment.header.as_ref().is_none_or(|head| head.newest >= time);
        let segments = self.read();
        segments.iter().filter(|(_, segment)| newer(segment)).map(|(from, _)| *from).collect()
    }
}
