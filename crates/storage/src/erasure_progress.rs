//! Tracks the progress of erasing customers from a directory, persisted in a file in that
//! directory.

use std::io::ErrorKind;

use super::framed::{self, FileFormat, TEMPORARY_SUFFIX, path};
use crate::disk::Disk;
use crate::error::StorageError;

/// The name of the file that records the progress of customer erasure.
pub(super) const PROGRESS_FILE: &str = "forgotten";

const FORMAT: FileFormat<u64> = FileFormat {
    magic: *b"QC-GONE\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

fn read_v1(message: &[u8]) -> Result<u64, String> {
    message
        .try_into()
        .map(u64::from_be_bytes)
        .map_err(|_| "the file does not contain a number".to_owned())
}

/// Erasure progress for one directory. `W` is the state of the scan over its files.
pub(super) struct ErasureProgress<W> {
    dir: &'static str,
    /// Customers erased up to this log index have been removed from all files.
    pub(super) done_up_to: u64,
    pub(super) scan: Option<W>,
}

impl<W> ErasureProgress<W> {
    pub(super) fn open(disk: &dyn Disk, dir: &'static str) -> Self {
        Self { dir, done_up_to: read_progress(disk, dir), scan: None }
    }

    /// Resets the customer erasure progress, because new data is arriving from a peer that may not
    /// have finished erasing.
    pub(super) fn reset(&mut self, disk: &dyn Disk) -> Result<(), StorageError> {
        self.scan = None;
        if self.done_up_to > 0 {
            remove(disk, self.dir)?;
            // The reset must be durable before the peer's data is published here.
            disk.sync_dir(self.dir).map_err(StorageError::io("sync", self.dir))?;
            self.done_up_to = 0;
        }
        Ok(())
    }

    /// Ends the scan, recording that all customers erased up to entry `up_to` have been removed.
    pub(super) fn finish(&mut self, disk: &dyn Disk, up_to: u64) -> Result<(), StorageError> {
        write_progress(disk, self.dir, up_to)?;
        (self.done_up_to, self.scan) = (up_to, None);
        Ok(())
    }
}

/// Reads the log index up to which customer erasure is complete in `dir`. Returns 0 if the progress
/// file is missing or corrupt, which causes a rescan.
fn read_progress(disk: &dyn Disk, dir: &str) -> u64 {
    let name = path(dir, PROGRESS_FILE);
    let read = disk.open(&name).ok().and_then(|file| FORMAT.read(&*file, &name).ok());
    read.map_or(0, |(up_to, _)| up_to)
}

fn remove(disk: &dyn Disk, dir: &str) -> Result<(), StorageError> {
    let name = path(dir, PROGRESS_FILE);
    match disk.remove(&name) {
        // An earlier attempt removed the file but failed to sync the directory.
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed.map_err(StorageError::io("remove", &name)),
    }
}

fn write_progress(disk: &dyn Disk, dir: &str, up_to: u64) -> Result<(), StorageError> {
    let temporary = format!("{PROGRESS_FILE}{TEMPORARY_SUFFIX}");
    let full = path(dir, &temporary);
    let mut file = disk.create(&full).map_err(StorageError::io("create", &full))?;
    let bytes = FORMAT.frame(&up_to.to_be_bytes());
    file.write_at(0, &bytes).map_err(StorageError::io("write", &full))?;
    file.sync().map_err(StorageError::io("sync", &full))?;
    framed::publish(disk, dir, &temporary, PROGRESS_FILE)
}
