//! The file that records with which key the index files hash customers for erasure.

use std::io::ErrorKind;

use super::SORTED_INDEX_DIR;
use crate::disk::Disk;
use crate::error::StorageError;
use crate::framed::{self, FileFormat, TEMPORARY_SUFFIX, path};

const FILE: &str = "erasure-key";

const FORMAT: FileFormat<u128> = FileFormat {
    magic: *b"QC-EKEY\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::IndexDamaged { file, what },
};

fn read_v1(message: &[u8]) -> Result<u128, String> {
    framed::number(message, "key")
}

/// Returns the key, or `None` if the file is missing or unreadable.
pub(super) fn read(disk: &dyn Disk) -> Option<u128> {
    let name = path(SORTED_INDEX_DIR, FILE);
    let read = match disk.open(&name) {
        Err(error) if error.kind() == ErrorKind::NotFound => return None,
        Err(error) => Err(StorageError::io("open", &name)(error)),
        Ok(file) => FORMAT.read(&*file, &name),
    };
    let read = read.inspect_err(|error| tracing::warn!(%error, "rebuilding the record index"));
    read.ok().map(|(key, _)| key)
}

/// Durably replaces the key. Index files that were removed before stay removed after a crash.
pub(super) fn write(disk: &dyn Disk, key: u128) -> Result<(), StorageError> {
    let (temporary, bytes) =
        (format!("{FILE}{TEMPORARY_SUFFIX}"), FORMAT.frame(&key.to_be_bytes()));
    framed::write_synced(disk, &path(SORTED_INDEX_DIR, &temporary), [&bytes[..]])?;
    framed::sync_dir_entries(disk, SORTED_INDEX_DIR)?;
    framed::publish(disk, SORTED_INDEX_DIR, &temporary, FILE)
}
