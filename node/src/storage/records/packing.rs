//! Compresses records in fixed-size pieces, so that a lookup decompresses only one or two.
//! Neighbouring records share names and much else, so a contact shrinks by half.

use std::io::Read;
use std::mem::take;
use std::ops::Range;

use flate2::read::DeflateDecoder;
use flate2::{Compress, Compression, FlushCompress, Status};

/// Uncompressed size of a piece, about 30 contacts.
pub(super) const PIECE_BYTES: usize = 16 << 10;

/// Compresses records as they are written, while they are still in the CPU cache.
pub(super) struct Packer {
    /// `None` if compression is disabled.
    compress: Option<Compress>,
    /// The finished pieces, concatenated.
    packed: Vec<u8>,
    /// The stored length of each piece.
    lengths: Vec<u32>,
    /// The uncompressed length of the finished pieces.
    done: usize,
    /// Records not yet compressed.
    rest: Vec<u8>,
    /// Byte ranges of frequently read records, whose pieces are left uncompressed.
    often_read: Vec<Range<usize>>,
}

/// The encoded records of a segment.
pub(super) struct Packed {
    pub bytes: Vec<u8>,
    /// The stored length of each piece. Empty if the records are not compressed.
    pub pieces: Vec<u32>,
    /// The uncompressed length, or 0 if the records are not compressed.
    pub unpacked_length: u64,
}

impl Packer {
    /// Creates a packer with capacity for `bytes` bytes of records.
    pub fn new(packs: bool, bytes: usize) -> Self {
        // Records typically compress to half their size.
        let (packed, rest) = if packs { (bytes / 2, 2 * PIECE_BYTES) } else { (0, bytes) };
        Self {
            // Reuse one compressor, since its tables are many times larger than a piece.
            compress: packs.then(|| Compress::new(Compression::fast(), false)),
            packed: Vec::with_capacity(packed),
            lengths: Vec::new(),
            done: 0,
            rest: Vec::with_capacity(rest),
            often_read: Vec::new(),
        }
    }

    /// Adds the record that `write` appends, and returns its offset.
    pub fn push(&mut self, is_often_read: bool, write: impl FnOnce(&mut Vec<u8>)) -> u64 {
        let begins = self.done + self.rest.len();
        write(&mut self.rest);
        if is_often_read {
            self.often_read.push(begins..self.done + self.rest.len());
        }
        if self.compress.is_some() && self.rest.len() >= PIECE_BYTES {
            self.pack(self.rest.len() / PIECE_BYTES * PIECE_BYTES);
        }
        begins as u64
    }

    pub fn finish(mut self) -> Packed {
        if self.compress.is_none() {
            return Packed { bytes: self.rest, pieces: Vec::new(), unpacked_length: 0 };
        }
        self.pack(self.rest.len());
        let Self { packed, lengths, done, .. } = self;
        Packed { bytes: packed, pieces: lengths, unpacked_length: done as u64 }
    }

    /// Compresses the first `length` bytes of the pending records.
    fn pack(&mut self, length: usize) {
        let mut rest = take(&mut self.rest);
        rest[..length].chunks(PIECE_BYTES).for_each(|piece| self.add_piece(piece));
        rest.drain(..length);
        self.rest = rest;
    }

    fn add_piece(&mut self, piece: &[u8]) {
        let (begins, ends) = (self.done, self.done + piece.len());
        self.done = ends;
        let is_left = self.often_read.iter().any(|part| part.start < ends && begins < part.end);
        let at = self.packed.len();
        self.packed.reserve(piece.len());
        let is_smaller = !is_left && self.deflate(piece) && self.packed.len() - at < piece.len();
        if !is_smaller {
            self.packed.truncate(at);
            self.packed.extend_from_slice(piece);
        }
        self.lengths.push((self.packed.len() - at) as u32);
    }

    /// Appends a compressed piece. Returns `false` if it does not fit in the reserved capacity.
    fn deflate(&mut self, piece: &[u8]) -> bool {
        let Some(compress) = &mut self.compress else { return false };
        compress.reset();
        let done = compress.compress_vec(piece, &mut self.packed, FlushCompress::Finish);
        matches!(done, Ok(Status::StreamEnd))
    }
}

/// Decompresses a piece to `length` bytes. Corrupt input yields short or wrong output, which the
/// checksums detect.
pub(super) fn unpack(piece: &[u8], length: usize) -> Vec<u8> {
    if piece.len() == length {
        return piece.to_vec();
    }
    let mut bytes = Vec::with_capacity(length);
    let _ = DeflateDecoder::new(piece).take(length as u64).read_to_end(&mut bytes);
    bytes
}
