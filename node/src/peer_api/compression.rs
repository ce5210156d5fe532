//! DEFLATE compression of snapshots, backfilled records and events. Call it on a blocking thread.

use std::io::{Read, Write};

use bytes::Bytes;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use flate2::{Compression, Decompress, FlushDecompress};
use tonic::Status;

use super::{error_status, refused};

/// A low level, because the sender also routes contacts.
const LEVEL: Compression = Compression::new(3);
/// The most bytes that a [`StreamDecoder`] holds, however far its input expands.
const OUTPUT_BYTES_MAX: usize = 256 << 10;

pub(super) fn compress(bytes: &[u8]) -> Result<Bytes, Status> {
    let mut encoder = DeflateEncoder::new(Vec::new(), LEVEL);
    encoder.write_all(bytes).and_then(|()| encoder.finish()).map(Bytes::from).map_err(error_status)
}

/// Decompresses a peer's data. Fails if the data is corrupt, or expands beyond `bytes_max`.
pub(super) fn decompress(compressed: &[u8], bytes_max: usize) -> Result<Bytes, Status> {
    let mut bytes = Vec::new();
    let mut decoder = DeflateDecoder::new(compressed).take(bytes_max as u64 + 1);
    decoder.read_to_end(&mut bytes).map_err(refused)?;
    if bytes.len() > bytes_max {
        return Err(refused("the decompressed data is too large"));
    }
    Ok(bytes.into())
}

/// Compresses `source` into one stream for a [`StreamDecoder`]. Compressing each message separately
/// would gain little on a slow link, where messages are small.
pub(crate) fn compress_stream<R: Read>(source: R) -> flate2::read::DeflateEncoder<R> {
    flate2::read::DeflateEncoder::new(source, LEVEL)
}

/// Decompresses a stream that arrives in pieces.
pub(super) struct StreamDecoder(Decompress);

impl StreamDecoder {
    pub(super) fn new() -> Self {
        Self(Decompress::new(false))
    }

    /// Decompresses the next piece into `sink`. Fails if the piece is corrupt, or continues beyond
    /// the stream's end.
    pub(super) fn decode(
        &mut self,
        mut piece: &[u8],
        mut sink: impl FnMut(&[u8]) -> Result<(), Status>,
    ) -> Result<(), Status> {
        let mut output = Vec::with_capacity(OUTPUT_BYTES_MAX);
        loop {
            let before = self.0.total_in();
            self.0.decompress_vec(piece, &mut output, FlushDecompress::None).map_err(refused)?;
            let used = (self.0.total_in() - before) as usize;
            piece = &piece[used..];
            if !output.is_empty() {
                sink(&output)?;
                output.clear();
            } else if piece.is_empty() {
                return Ok(());
            } else if used == 0 {
                return Err(refused("data follows the end of the compressed stream"));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode_in_pieces(compressed: &[u8], piece_bytes: usize) -> Result<Vec<u8>, Status> {
        let (mut decoder, mut bytes) = (StreamDecoder::new(), Vec::new());
        for piece in compressed.chunks(piece_bytes) {
            decoder.decode(piece, |output| {
                assert!((1..=OUTPUT_BYTES_MAX).contains(&output.len()));
                bytes.extend_from_slice(output);
                Ok(())
            })?;
        }
        Ok(bytes)
    }

    #[test]
    fn stream_is_decoded_in_pieces_of_any_size() {
        for bytes in [Vec::new(), "contact ".repeat(100_000).into_bytes()] {
            let mut compressed = Vec::new();
            compress_stream(&bytes[..]).read_to_end(&mut compressed).unwrap();
            for piece_bytes in [1, 7, 1_000, compressed.len()] {
                assert!(decode_in_pieces(&compressed, piece_bytes).unwrap() == bytes);
            }
            compressed.push(0);
            decode_in_pieces(&compressed, 1_000).unwrap_err();
        }
        decode_in_pieces(&[0xff; 16], 16).unwrap_err();
    }

    #[test]
    fn oversized_and_truncated_data_is_rejected() {
        let bytes = "contact ".repeat(1_000).into_bytes();
        let compressed = compress(&bytes).unwrap();
        assert_eq!(decompress(&compressed, bytes.len()).unwrap(), bytes);
        decompress(&compressed, bytes.len() - 1).unwrap_err();
        for length in 1..compressed.len() {
            decompress(&compressed[..length], bytes.len()).unwrap_err();
        }
    }
}
