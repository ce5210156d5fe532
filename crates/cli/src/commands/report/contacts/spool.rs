//! A stack of pages on disk, which reverses the order of an export in little memory.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;

use crate::output::{Cell, UNSYNCED_BYTES_MAX};

/// Compressed pages of rows. The latest are in memory, so that small exports need no file.
pub(super) struct Spool {
    dir: PathBuf,
    /// The earlier pages, in a private file without a name, which disappears with the process.
    file: Option<File>,
    /// The pages that follow those in the file.
    tail: Vec<u8>,
    /// The length of each page, in bytes.
    lengths: Vec<usize>,
}

impl Spool {
    pub(super) fn new(dir: &Path) -> Self {
        Self { dir: dir.to_owned(), file: None, tail: Vec::new(), lengths: Vec::new() }
    }

    pub(super) fn push(&mut self, rows: &[Vec<Cell>]) -> io::Result<()> {
        let start = self.tail.len();
        let mut encoder = DeflateEncoder::new(&mut self.tail, Compression::fast());
        encoder.write_all(&postcard::to_allocvec(rows).map_err(io::Error::other)?)?;
        self.lengths.push(encoder.finish()?.len() - start);
        if self.tail.len() >= UNSYNCED_BYTES_MAX {
            let file = self.file.take().map_or_else(|| tempfile::tempfile_in(&self.dir), Ok)?;
            let file = self.file.insert(file);
            file.write_all_at(&self.tail, file.metadata()?.len())?;
            file.sync_data()?;
            self.tail.clear();
        }
        Ok(())
    }

    /// Removes and returns the last page, or `None` if there is none.
    pub(super) fn pop(&mut self) -> io::Result<Option<Vec<Vec<Cell>>>> {
        let Some(length) = self.lengths.pop() else { return Ok(None) };
        if let Some(file) = self.file.as_ref().filter(|_| self.tail.is_empty()) {
            let start = file.metadata()?.len().saturating_sub(length as u64);
            self.tail.resize(length, 0);
            file.read_exact_at(&mut self.tail, start)?;
            // The exported file can use the space.
            file.set_len(start)?;
        }
        let (compressed, mut bytes) = (self.tail.split_off(self.tail.len() - length), Vec::new());
        DeflateDecoder::new(compressed.as_slice()).read_to_end(&mut bytes)?;
        postcard::from_bytes(&bytes).map(Some).map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_return_in_reverse_from_memory_and_file() {
        let page = |seq: u64| {
            let incompressible = (0..UNSYNCED_BYTES_MAX as u64 / 20)
                .map(|at| Cell::Count(at.wrapping_mul(0x9e37_79b9_7f4a_7c15)));
            vec![vec![Cell::Text(seq.to_string())], incompressible.collect()]
        };
        let dir = tempfile::tempdir().unwrap();
        let mut spool = Spool::new(dir.path());
        (0..7).for_each(|seq| spool.push(&page(seq)).unwrap());
        assert!(spool.file.is_some() && !spool.tail.is_empty());
        assert!(std::iter::from_fn(|| spool.pop().unwrap()).eq((0..7).rev().map(page)));
        assert_eq!(spool.file.unwrap().metadata().unwrap().len(), 0);
    }
}
