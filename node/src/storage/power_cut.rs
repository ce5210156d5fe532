//! A test disk that simulates a power cut in the middle of a write.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::seams::{Disk, DiskFile, DiskSpace, RealDisk};

/// A disk that stores a limited number of bytes and fails every change after that.
pub struct PowerCut {
    disk: RealDisk,
    /// Bytes that can still be written. 0 means that the power has failed.
    left: Arc<AtomicUsize>,
}

impl PowerCut {
    /// Creates a disk whose power fails after `bytes` bytes.
    pub fn after(bytes: usize, folder: &Path) -> Self {
        Self { disk: RealDisk::new(folder), left: Arc::new(AtomicUsize::new(bytes)) }
    }
}

fn check_power(left: &AtomicUsize) -> io::Result<()> {
    match left.load(Ordering::Relaxed) {
        0 => Err(io::Error::other("simulated power failure")),
        _ => Ok(()),
    }
}

impl Disk for PowerCut {
    fn list(&self, folder: &str) -> io::Result<Vec<String>> {
        self.disk.list(folder)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        check_power(&self.left)?;
        Ok(Box::new(PowerCutFile { file: self.disk.create(path)?, left: self.left.clone() }))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.disk.open(path)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        check_power(&self.left)?;
        self.disk.rename(from, to)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        check_power(&self.left)?;
        self.disk.remove(path)
    }

    /// Writes are modelled as immediately durable.
    fn sync_folder(&self, _: &str) -> io::Result<()> {
        check_power(&self.left)
    }

    fn room(&self) -> io::Result<DiskSpace> {
        self.disk.room()
    }
}

struct PowerCutFile {
    file: Box<dyn DiskFile>,
    left: Arc<AtomicUsize>,
}

impl DiskFile for PowerCutFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let left = self.left.load(Ordering::Relaxed);
        let written = left.min(bytes.len());
        self.left.store(left - written, Ordering::Relaxed);
        self.file.write_at(offset, &bytes[..written])?;
        if written < bytes.len() { check_power(&self.left) } else { Ok(()) }
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn length(&self) -> io::Result<u64> {
        self.file.length()
    }

    fn sync(&mut self) -> io::Result<()> {
        check_power(&self.left)
    }
}
