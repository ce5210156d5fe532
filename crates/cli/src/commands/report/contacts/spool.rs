//! A stack of pages on disk, which reverses the order of an export in constant memory.

use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use prost::Message;
use proto::api::v1 as api;
use tempfile::{SpooledTempFile, spooled_tempfile_in};

/// The size up to which the pages stay in memory, so that small exports need no temporary file.
const IN_MEMORY_BYTES_MAX: usize = 4 << 20;
/// The size of the length that follows each compressed page.
const TRAILER_BYTES: u64 = 8;

/// Pages of contacts in a private file without a name, which disappears with the process.
pub(super) struct Spool {
    file: SpooledTempFile,
    /// The offset at which the last page ends.
    end: u64,
}

impl Spool {
    pub(super) fn new(dir: &Path) -> Self {
        Self { file: spooled_tempfile_in(IN_MEMORY_BYTES_MAX, dir), end: 0 }
    }

    pub(super) fn push(&mut self, contacts: Vec<api::RecordedContact>) -> io::Result<()> {
        let page = api::ListRecordsResponse { contacts, ..api::ListRecordsResponse::default() };
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&page.encode_to_vec())?;
        let mut bytes = encoder.finish()?;
        let length = bytes.len() as u64;
        bytes.extend(length.to_le_bytes());
        self.file.seek(SeekFrom::Start(self.end))?;
        self.file.write_all(&bytes)?;
        self.end += length + TRAILER_BYTES;
        Ok(())
    }

    /// Removes and returns the last page, or `None` if there is none.
    pub(super) fn pop(&mut self) -> io::Result<Option<Vec<api::RecordedContact>>> {
        let Some(trailer_at) = self.end.checked_sub(TRAILER_BYTES) else { return Ok(None) };
        let mut trailer = [0; TRAILER_BYTES as usize];
        self.file.seek(SeekFrom::Start(trailer_at))?;
        self.file.read_exact(&mut trailer)?;
        let length = u64::from_le_bytes(trailer);
        self.end = trailer_at.checked_sub(length).ok_or(io::ErrorKind::InvalidData)?;
        self.file.seek(SeekFrom::Start(self.end))?;
        let mut bytes = Vec::new();
        DeflateDecoder::new((&mut self.file).take(length)).read_to_end(&mut bytes)?;
        let page = api::ListRecordsResponse::decode(bytes.as_slice()).map_err(io::Error::other)?;
        Ok(Some(page.contacts))
    }
}
