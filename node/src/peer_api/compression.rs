//! DEFLATE compression of backfilled records and events. Call it on a blocking thread.

use std::io::{Read, Write};

use bytes::Bytes;
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use tonic::Status;

use super::{error_status, refused};

/// A low level, because the sender also routes contacts.
const LEVEL: Compression = Compression::new(3);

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

#[cfg(test)]
mod tests {
    use super::*;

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
