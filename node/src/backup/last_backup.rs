//! The time of the last backup that this node sent completely, kept across restarts for the
//! backup-age alert.

use std::io;

use crate::environment::Disk;

/// The name of the file in the data directory that stores the time of the last backup, as
/// big-endian milliseconds since the Unix epoch.
const LAST_BACKUP_FILE: &str = "last-backup";
const TEMPORARY: &str = "last-backup.new";

/// Stores the time at which the latest backup was taken, in ms since the Unix epoch. Blocks on I/O.
pub(crate) fn record_backup(disk: &dyn Disk, taken_ms: u64) -> io::Result<()> {
    let mut file = disk.create(TEMPORARY)?;
    file.write_at(0, &taken_ms.to_be_bytes())?;
    file.sync()?;
    disk.rename(TEMPORARY, LAST_BACKUP_FILE)
}

/// Returns the time of the last backup in ms since the Unix epoch, or `None` if there was none or
/// the file is unreadable. Blocks on I/O.
pub(crate) fn last_backup_ms(disk: &dyn Disk) -> Option<u64> {
    let mut bytes = [0; 8];
    let read = disk.open(LAST_BACKUP_FILE).ok()?.read_at(0, &mut bytes).ok()?;
    (read == bytes.len()).then_some(u64::from_be_bytes(bytes))
}
