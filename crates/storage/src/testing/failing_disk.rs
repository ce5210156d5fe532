//! A disk with fault injection, for tests.

use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use crate::disk::{Disk, DiskFile, DiskSpace, RealDisk};

/// A disk that fails selected reads and selected changes (writes, syncs, creations, renames and
/// removals). A failed write stores half of its bytes. Clones share state.
#[derive(Clone)]
pub struct FailingDisk {
    disk: RealDisk,
    changes: Arc<Mutex<CallFaults>>,
    reads: Arc<Mutex<CallFaults>>,
    bytes_read: Arc<AtomicUsize>,
    bytes_written: Arc<AtomicUsize>,
}

#[derive(Default)]
struct CallFaults {
    count: usize,
    /// Zero-based sequence numbers of the disk operations that fail.
    failing: Range<usize>,
}

impl FailingDisk {
    pub fn new(dir: &Path) -> Self {
        let (changes, reads, bytes_read, bytes_written) = Default::default();
        Self { disk: RealDisk::new(dir), changes, reads, bytes_read, bytes_written }
    }

    /// Returns the numbers of bytes read and written since the previous call.
    pub fn take_byte_counts(&self) -> [usize; 2] {
        [&self.bytes_read, &self.bytes_written].map(|bytes| bytes.swap(0, Ordering::Relaxed))
    }

    /// Selects which upcoming modifying operations (writes, syncs, creations, renames and removals)
    /// fail, counting the next one as 0.
    pub fn fail_changes(&self, failing: Range<usize>) {
        *self.changes.lock().unwrap() = CallFaults { count: 0, failing };
    }

    /// Returns the number of modifying disk operations attempted since `fail_changes`, including
    /// failed ones.
    pub fn changes(&self) -> usize {
        self.changes.lock().unwrap().count
    }

    /// Fails the next `number` reads.
    pub fn fail_reads(&self, number: usize) {
        *self.reads.lock().unwrap() = CallFaults { count: 0, failing: 0..number };
    }

    fn wrap_file(&self, file: Box<dyn DiskFile>) -> Box<dyn DiskFile> {
        Box::new(FailingFile { file, disk: self.clone() })
    }
}

fn count_call(calls: &Mutex<CallFaults>) -> io::Result<()> {
    let mut calls = calls.lock().unwrap();
    let number = calls.count;
    calls.count += 1;
    match calls.failing.contains(&number) {
        true => Err(io::Error::other("simulated disk failure")),
        false => Ok(()),
    }
}

impl Disk for FailingDisk {
    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        self.disk.list(dir)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        count_call(&self.changes)?;
        Ok(self.wrap_file(self.disk.create(path)?))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.wrap_file(self.disk.open(path)?))
    }

    fn open_for_update(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.wrap_file(self.disk.open_for_update(path)?))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        count_call(&self.changes)?;
        self.disk.rename(from, to)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        count_call(&self.changes)?;
        self.disk.remove(path)
    }

    fn sync_dir(&self, _: &str) -> io::Result<()> {
        count_call(&self.changes)
    }

    fn space(&self) -> io::Result<DiskSpace> {
        self.disk.space()
    }
}

struct FailingFile {
    file: Box<dyn DiskFile>,
    disk: FailingDisk,
}

impl DiskFile for FailingFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let changed = count_call(&self.disk.changes);
        let written = if changed.is_ok() { bytes } else { &bytes[..bytes.len() / 2] };
        self.file.write_at(offset, written)?;
        self.disk.bytes_written.fetch_add(written.len(), Ordering::Relaxed);
        changed
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        count_call(&self.disk.reads)?;
        let read = self.file.read_at(offset, buffer)?;
        self.disk.bytes_read.fetch_add(read, Ordering::Relaxed);
        Ok(read)
    }

    fn length(&self) -> io::Result<u64> {
        self.file.length()
    }

    fn sync(&mut self) -> io::Result<()> {
        count_call(&self.disk.changes)
    }
}
