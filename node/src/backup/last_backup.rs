//! The time of the last backup that this node sent completely, kept across restarts for the backup-age alert.

use std::io;

use crate::environment::Disk;

/// The file in the data directory: ms since 1970, big-endian.
const FILE: &str = "last-backup";
const TEMPORARY: &str = "last-backup.new";

/// Stores the time at which the backup was taken. Blocks.
pub(crate) fn record_backup(disk: &dyn Disk, taken_ms: u64) -> io::Result<()> {
    let mut file = disk.create(TEMPORARY)?;
    file.write_at(0, &taken_ms.to_be_bytes())?;
    file.sync()?;
    disk.rename(TEMPORARY, FILE)
}

/// The time of the last backup in ms since 1970. None: there was none, or the file is unreadable. Blocks.
pub(crate) fn last_backup_ms(disk: &dyn Disk) -> Option<u64> {
    let mut bytes = [0; 8];
    let read = disk.open(FILE).ok()?.read_at(0, &mut bytes).ok()?;
    (read == bytes.len()).then_some(u64::from_be_bytes(bytes))
}
