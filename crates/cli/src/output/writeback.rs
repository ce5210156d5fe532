//! Syncs a large file while it is written.
//!
//! The kernel would otherwise write it back in bursts, which delay the log syncs of a node on the
//! same disk, and thus routing.

use std::fs::File;
use std::io::{self, Write};

use proto::files::Output;
use sheet_writer::UNSYNCED_BYTES_MAX;

/// A writer that syncs its output after every [`UNSYNCED_BYTES_MAX`].
pub(crate) struct SyncingWriter<'a> {
    output: &'a mut Output,
    /// Another handle of the output's file, or `None` for a stream.
    file: Option<File>,
    unsynced_bytes: usize,
}

impl<'a> SyncingWriter<'a> {
    /// Wraps an output to which nothing has been written.
    pub(crate) fn new(output: &'a mut Output) -> io::Result<Self> {
        let file = (!output.is_direct()).then(|| output.read_back()).transpose()?;
        Ok(Self { output, file, unsynced_bytes: 0 })
    }
}

impl Write for SyncingWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unsynced_bytes >= UNSYNCED_BYTES_MAX {
            self.file.as_ref().map_or(Ok(()), File::sync_data)?;
            self.unsynced_bytes = 0;
        }
        self.output.write(bytes).inspect(|written| self.unsynced_bytes += written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}
