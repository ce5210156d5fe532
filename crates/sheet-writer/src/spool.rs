//! A stack of byte strings on disk.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use crate::UNSYNCED_BYTES_MAX;

/// A stack of pages. The latest are in memory, so that small exports need no file.
pub(crate) struct Spool {
    dir: PathBuf,
    /// The earlier pages, in a private file without a name, which disappears with the process.
    file: Option<File>,
    /// The pages that follow those in the file.
    tail: Vec<u8>,
    /// The length of each page, in bytes.
    lengths: Vec<usize>,
}

impl Spool {
    pub(crate) fn new(dir: &Path) -> Self {
        Self { dir: dir.to_owned(), file: None, tail: Vec::new(), lengths: Vec::new() }
    }

    pub(crate) fn push(&mut self, page: &[u8]) -> io::Result<()> {
        self.tail.extend_from_slice(page);
        self.lengths.push(page.len());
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
    pub(crate) fn pop(&mut self) -> io::Result<Option<Vec<u8>>> {
        let Some(length) = self.lengths.pop() else { return Ok(None) };
        if let Some(file) = self.file.as_ref().filter(|_| self.tail.is_empty()) {
            let start = file.metadata()?.len().saturating_sub(length as u64);
            self.tail.resize(length, 0);
            file.read_exact_at(&mut self.tail, start)?;
            // The exported file can use the space.
            file.set_len(start)?;
        }
        Ok(Some(self.tail.split_off(self.tail.len() - length)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_return_in_reverse_from_memory_and_file() {
        let page = |seq: u8| vec![seq; UNSYNCED_BYTES_MAX / 2 + usize::from(seq)];
        let dir = tempfile::tempdir().unwrap();
        let mut spool = Spool::new(dir.path());
        (0..7).for_each(|seq| spool.push(&page(seq)).unwrap());
        assert!(spool.file.is_some() && !spool.tail.is_empty());
        assert!(std::iter::from_fn(|| spool.pop().unwrap()).eq((0..7).rev().map(page)));
        assert_eq!(spool.file.unwrap().metadata().unwrap().len(), 0);
    }
}
