//! Reads single records by offset.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};

use bytes::Bytes;

use super::pieces::{RECORD_BYTES_MAX, RECORD_HEADER_BYTES, decode_record_at};
use super::{LoggedRecord, SegmentHeader, SegmentIdentity, Segments, segment_file};
use crate::disk::DiskFile;
use crate::error::StorageError;

/// Maximum number of decompressed pieces that a [`SegmentReader`] keeps: 4 MiB.
const CACHED_PIECES_MAX: usize = 256;

struct OpenSegment {
    file: Box<dyn DiskFile>,
    path: String,
    /// `None` if the header was unreadable at startup.
    header: Option<SegmentHeader>,
}

impl OpenSegment {
    /// Reads and verifies one record. `piece` returns a decompressed piece by its number.
    fn read(
        &self,
        offset: u64,
        mut piece: impl FnMut(&SegmentHeader, usize) -> io::Result<Bytes>,
    ) -> Result<LoggedRecord, StorageError> {
        let bytes = match self.header.as_ref().filter(|header| !header.pieces.is_empty()) {
            Some(header) => header.decompress_at(offset, |number| piece(header, number)),
            None => self.read_uncompressed(offset),
        };
        let bytes = bytes.map_err(StorageError::io("read", &self.path))?;
        let damaged = |what| StorageError::SegmentDamaged { file: self.path.clone(), what };
        decode_record_at(&bytes, 0).map(|(record, _)| record).map_err(damaged)
    }

    /// Returns the unverified bytes of the record at `offset`, or none if its length is invalid.
    fn read_uncompressed(&self, offset: u64) -> io::Result<Bytes> {
        let mut head = [0; RECORD_HEADER_BYTES];
        self.file.read_at(offset, &mut head)?;
        let length = u32::from_be_bytes([head[0], head[1], head[2], head[3]]) as usize;
        if length > RECORD_BYTES_MAX {
            return Ok(Bytes::new());
        }
        let mut bytes = vec![0; RECORD_HEADER_BYTES + length];
        let read = self.file.read_at(offset, &mut bytes)?;
        bytes.truncate(read);
        Ok(bytes.into())
    }
}

/// Reads many records of one segment. It keeps the file open, so its offsets outlast a rewrite.
pub struct SegmentReader {
    segment: OpenSegment,
    pieces: BTreeMap<usize, Bytes>,
}

impl SegmentReader {
    /// Reads and verifies one record.
    pub fn read(&mut self, offset: u64) -> Result<LoggedRecord, StorageError> {
        let Self { segment, pieces } = self;
        segment.read(offset, |header, number| {
            if let Some(piece) = pieces.get(&number) {
                return Ok(piece.clone());
            }
            if pieces.len() == CACHED_PIECES_MAX {
                pieces.clear();
            }
            let piece = header.read_piece(&*segment.file, number)?;
            pieces.insert(number, piece.clone());
            Ok(piece)
        })
    }
}

impl Segments {
    /// Opens the segment at log index `from`. Returns `None` if it does not exist.
    fn open_segment(&self, from: u64) -> Result<Option<OpenSegment>, StorageError> {
        let existing = self.read().get(&from).map(|segment| (segment.to, segment.header.clone()));
        let Some((to, header)) = existing else { return Ok(None) };
        let path = segment_file(from, to);
        match self.disk.open(&path) {
            Ok(file) => Ok(Some(OpenSegment { file, path, header })),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                let what = "the file was removed while the node was running".into();
                Err(StorageError::SegmentDamaged { file: path, what })
            }
            Err(error) => Err(StorageError::io("open", &path)(error)),
        }
    }

    /// Opens a segment, unless it has been rewritten. The caller must exclude concurrent rewrites.
    pub fn reader(&self, segment: &SegmentIdentity) -> Result<Option<SegmentReader>, StorageError> {
        let opened = self.open_segment(segment.from)?.filter(|_| self.is_current(segment));
        Ok(opened.map(|segment| SegmentReader { segment, pieces: BTreeMap::new() }))
    }

    /// Reads and verifies one record. Returns `None` if the segment no longer exists.
    pub fn read_record(
        &self,
        from: u64,
        offset: u64,
    ) -> Result<Option<LoggedRecord>, StorageError> {
        let Some(segment) = self.open_segment(from)? else { return Ok(None) };
        let piece = |header: &SegmentHeader, number| self.piece(header, &*segment.file, number);
        segment.read(offset, piece).map(Some)
    }
}
