//! Compresses records in fixed-size pieces, so that a lookup decompresses only one or two.
//! Neighbouring records share names and much else, so a contact shrinks by half.

use std::io::Read;
use std::mem::take;
use std::ops::Range;

use flate2::read::DeflateDecoder;
use flate2::{Compress, Compression, FlushCompress, Status};

/// Uncompressed size in bytes of each independently compressed block of a record segment: about 30
/// contact records.
pub(super) const PIECE_BYTES: usize = 16 << 10;

/// Compresses records as they are written, while they are still in the CPU cache.
pub(super) struct Compressor {
    /// The deflate state, or `None` if compression is disabled.
    compress: Option<Compress>,
    /// The finished, independently compressed blocks of record data, concatenated.
    compressed: Vec<u8>,
    /// The stored length of each independently compressed block, in bytes.
    lengths: Vec<u32>,
    /// The total uncompressed length of the blocks finished so far, in bytes.
    finished_bytes: usize,
    /// Records not yet compressed.
    pending: Vec<u8>,
    /// Byte ranges of frequently read records. The blocks that contain them are left uncompressed.
    often_read: Vec<Range<usize>>,
}

/// The encoded records of a segment.
pub(super) struct SegmentBody {
    pub bytes: Vec<u8>,
    /// The stored length of each independently compressed block of records, in bytes. Empty if the
    /// records are not compressed.
    pub piece_lengths: Vec<u32>,
    /// The length of the records before compression, in bytes, or 0 if they are not compressed.
    pub uncompressed_length: u64,
}

impl Compressor {
    /// Creates a compressor with capacity for `capacity` bytes of records. It compresses only if
    /// `is_enabled` is set.
    pub fn new(is_enabled: bool, capacity: usize) -> Self {
        // Records typically compress to half their size.
        let (packed, rest) =
            if is_enabled { (capacity / 2, 2 * PIECE_BYTES) } else { (0, capacity) };
        Self {
            // Reuse one compressor, since its tables are many times larger than a piece.
            compress: is_enabled.then(|| Compress::new(Compression::fast(), false)),
            compressed: Vec::with_capacity(packed),
            lengths: Vec::new(),
            finished_bytes: 0,
            pending: Vec::with_capacity(rest),
            often_read: Vec::new(),
        }
    }

    /// Adds the record that `write` appends, and returns its offset.
    pub fn push(&mut self, is_often_read: bool, write: impl FnOnce(&mut Vec<u8>)) -> u64 {
        let start = self.finished_bytes + self.pending.len();
        write(&mut self.pending);
        if is_often_read {
            self.often_read.push(start..self.finished_bytes + self.pending.len());
        }
        if self.compress.is_some() && self.pending.len() >= PIECE_BYTES {
            self.compress_piece(self.pending.len() / PIECE_BYTES * PIECE_BYTES);
        }
        start as u64
    }

    pub fn finish(mut self) -> SegmentBody {
        if self.compress.is_none() {
            return SegmentBody {
                bytes: self.pending,
                piece_lengths: Vec::new(),
                uncompressed_length: 0,
            };
        }
        self.compress_piece(self.pending.len());
        let Self { compressed, lengths, finished_bytes, .. } = self;
        SegmentBody {
            bytes: compressed,
            piece_lengths: lengths,
            uncompressed_length: finished_bytes as u64,
        }
    }

    /// Compresses the first `length` bytes of the pending records.
    fn compress_piece(&mut self, length: usize) {
        let mut rest = take(&mut self.pending);
        rest[..length].chunks(PIECE_BYTES).for_each(|piece| self.add_piece(piece));
        rest.drain(..length);
        self.pending = rest;
    }

    fn add_piece(&mut self, piece: &[u8]) {
        let (start, ends) = (self.finished_bytes, self.finished_bytes + piece.len());
        self.finished_bytes = ends;
        let is_left = self.often_read.iter().any(|part| part.start < ends && start < part.end);
        let at = self.compressed.len();
        self.compressed.reserve(piece.len());
        let is_smaller =
            !is_left && self.deflate(piece) && self.compressed.len() - at < piece.len();
        if !is_smaller {
            self.compressed.truncate(at);
            self.compressed.extend_from_slice(piece);
        }
        self.lengths.push((self.compressed.len() - at) as u32);
    }

    /// Compresses one block of record data and appends it to the output. Returns `false` if it does
    /// not fit in the reserved capacity.
    fn deflate(&mut self, piece: &[u8]) -> bool {
        let Some(compress) = &mut self.compress else { return false };
        compress.reset();
        let done = compress.compress_vec(piece, &mut self.compressed, FlushCompress::Finish);
        matches!(done, Ok(Status::StreamEnd))
    }
}

/// Decompresses one block of a record segment to `length` bytes. Corrupt input yields short or
/// wrong output, which the checksums detect.
pub(super) fn decompress(piece: &[u8], length: usize) -> Vec<u8> {
    if piece.len() == length {
        return piece.to_vec();
    }
    let mut bytes = Vec::with_capacity(length);
    let _ = DeflateDecoder::new(piece).take(length as u64).read_to_end(&mut bytes);
    bytes
}
