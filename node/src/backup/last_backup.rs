//! The times of the last backup and restore check that this node handled, kept across restarts for
//! their alerts.

use std::io;
use std::sync::Arc;

use openraft_rt::AsyncRuntime;

use crate::environment::Disk;

/// A file in the data directory that stores a time, as big-endian ms since the Unix epoch.
#[derive(Clone, Copy)]
pub(crate) struct TimestampFile(&'static str);

pub(crate) const LAST_BACKUP: TimestampFile = TimestampFile("last-backup");
pub(crate) const LAST_RESTORE_CHECK: TimestampFile = TimestampFile("last-restore-check");
pub(crate) const LAST_EXPORT: TimestampFile = TimestampFile("last-export");

impl TimestampFile {
    /// Replaces the time. A failure is only logged.
    pub(crate) async fn store<RT: AsyncRuntime>(self, disk: Arc<dyn Disk>, time_ms: u64) {
        let write = move || -> io::Result<()> {
            let temporary = format!("{}.new", self.0);
            let mut file = disk.create(&temporary)?;
            file.write_at(0, &time_ms.to_be_bytes())?;
            file.sync()?;
            disk.rename(&temporary, self.0)
        };
        if let Ok(Err(error)) = RT::spawn_blocking(write).await {
            tracing::warn!(%error, file = self.0, "failed to store a backup timestamp");
        }
    }

    /// Returns the time, or `None` if the file is missing or unreadable. Blocks on I/O.
    pub(crate) fn load(self, disk: &dyn Disk) -> Option<u64> {
        let mut bytes = [0; 8];
        let read = disk.open(self.0).ok()?.read_at(0, &mut bytes).ok()?;
        (read == bytes.len()).then_some(u64::from_be_bytes(bytes))
    }
}
