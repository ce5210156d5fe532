//! A test disk that simulates a power cut in the middle of a write.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::disk::{Disk, DiskFile, DiskSpace, RealDisk};

/// A test disk that simulates a power cut: it stores a limited number of bytes and fails every
/// modification after that.
pub struct PowerCutDisk {
    disk: RealDisk,
    /// Bytes that can still be written. 0 means that the power has failed.
    bytes_left: Arc<AtomicUsize>,
}

impl PowerCutDisk {
    /// Creates a disk whose power fails after `bytes` bytes.
    pub fn failing_after(bytes: usize, dir: &Path) -> Self {
        Self { disk: RealDisk::new(dir), bytes_left: Arc::new(AtomicUsize::new(bytes)) }
    }
}

fn check_power(left: &AtomicUsize) -> io::Result<()> {
    match left.load(Ordering::Relaxed) {
        0 => Err(io::Error::other("simulated power failure")),
        _ => Ok(()),
    }
}

impl Disk for PowerCutDisk {
    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        self.disk.list(dir)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        check_power(&self.bytes_left)?;
        Ok(Box::new(PowerCutFile {
            file: self.disk.create(path)?,
            bytes_left: self.bytes_left.clone(),
        }))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.disk.open(path)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        check_power(&self.bytes_left)?;
        self.disk.rename(from, to)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        check_power(&self.bytes_left)?;
        self.disk.remove(path)
    }

    /// Only checks that the power is still on, since writes are modelled as immediately durable.
    fn sync_dir(&self, _: &str) -> io::Result<()> {
        check_power(&self.bytes_left)
    }

    fn space(&self) -> io::Result<DiskSpace> {
        self.disk.space()
    }
}

struct PowerCutFile {
    file: Box<dyn DiskFile>,
    bytes_left: Arc<AtomicUsize>,
}

impl DiskFile for PowerCutFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let left = self.bytes_left.load(Ordering::Relaxed);
        let written = left.min(bytes.len());
        self.bytes_left.store(left - written, Ordering::Relaxed);
        self.file.write_at(offset, &bytes[..written])?;
        if written < bytes.len() { check_power(&self.bytes_left) } else { Ok(()) }
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn length(&self) -> io::Result<u64> {
        self.file.length()
    }

    fn sync(&mut self) -> io::Result<()> {
        check_power(&self.bytes_left)
    }
}
