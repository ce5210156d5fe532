//! The durable mark: the position up to which the log was synced, stored outside the log.
//!
//! A log that lost its tail looks like one with a torn last write, and a lost log looks like a new
//! one. The mark, stored next to the log directory, exposes both cases. Without it, a node that
//! lost its log could vote twice in the same term.
//!
//! The mark is written when the log is opened and closed, and by
//! [`super::FileLog::save_durable_position`]. Writing it on every sync would double the cost of a
//! sync.

use super::super::framed::{self, FileFormat};
use crate::disk::Disk;
use crate::error::StorageError;

/// The name of the file, next to the log directory, that records how far the log has been synced.
pub const DURABLE_POSITION_FILE: &str = "log-mark";
const MARK_TEMPORARY: &str = "log-mark.tmp";

const FORMAT: FileFormat<u64> = FileFormat {
    magic: *b"QC-LOGM\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::LogDamaged { file, at: 0, what },
};

/// Reads the saved position up to which the log was synced, in bytes from its start. Returns `None`
/// if the log was never opened.
pub(super) fn read(disk: &dyn Disk) -> Result<Option<u64>, StorageError> {
    match disk.open(DURABLE_POSITION_FILE) {
        Ok(file) => Ok(Some(FORMAT.read(&*file, DURABLE_POSITION_FILE)?.0)),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(StorageError::io("open", DURABLE_POSITION_FILE)(error)),
    }
}

/// Saves the position up to which the log has been synced, in bytes from its start.
pub(super) fn write(disk: &dyn Disk, durable_to: u64) -> Result<(), StorageError> {
    let failed = |action| StorageError::io(action, MARK_TEMPORARY);
    let mut file = disk.create(MARK_TEMPORARY).map_err(failed("create"))?;
    file.write_at(0, &FORMAT.frame(&durable_to.to_be_bytes())).map_err(failed("write"))?;
    file.sync().map_err(failed("sync"))?;
    framed::publish(disk, "", MARK_TEMPORARY, DURABLE_POSITION_FILE)
}

fn read_v1(message: &[u8]) -> Result<u64, String> {
    message.try_into().map(u64::from_be_bytes).map_err(|_| "not a valid durability mark".into())
}
