//! Island directories, stored as `island/EPOCH` in the data directory and laid out like it. A
//! directory without a marker is partially created or deleted.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use crate::seams::{Disk as _, RealDisk};
use crate::storage::disk_identity::MARKER;
use crate::storage::records::{MemoryIndex, RecordIndex};
use crate::storage::{FileLog, LogSettings, RecordStore, SortedIndex, StorageError};
use crate::{IslandDir, IslandDirs, TokioRuntime, folder};

/// Name of the staging directory.
const STAGING_DIR: &str = "new";
/// Maximum time to wait for a stopped node to close its log.
const LOG_CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

type Log = FileLog<TokioRuntime>;

/// The islands of a data directory.
pub struct Islands {
    folder: PathBuf,
}

impl Islands {
    /// Returns the islands of the data directory `data`.
    pub fn of(data: &Path) -> Self {
        Self { folder: data.join(folder::ISLANDS) }
    }

    fn disk_for_epoch(&self, epoch: u64) -> RealDisk {
        RealDisk::new(self.folder.join(format!("{epoch:016x}")))
    }
}

impl IslandDirs<Log> for Islands {
    fn epochs(&self) -> Result<Vec<u64>, StorageError> {
        let entries = match fs::read_dir(&self.folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(map_io_error("read", &self.folder))?,
        };
        let mut epochs = Vec::new();
        for entry in entries {
            let path = entry.map_err(map_io_error("read", &self.folder))?.path();
            let name = path.file_name().unwrap_or_default();
            let epoch = name.to_str().and_then(epoch_of);
            if epoch.is_none() && name != STAGING_DIR {
                continue;
            }
            let is_whole = path.join(MARKER).try_exists().map_err(map_io_error("read", &path))?;
            match epoch {
                Some(epoch) if is_whole => epochs.push(epoch),
                _ => remove(&path)?,
            }
        }
        epochs.sort_unstable();
        Ok(epochs)
    }

    fn make(&self) -> Result<IslandDir<Log>, StorageError> {
        let new = self.folder.join(STAGING_DIR);
        remove(&new)?;
        folder::make(&new).map_err(map_io_error("create", &new))?;
        let disk = RealDisk::new(new);
        let log = FileLog::open_or_create(&disk, LogSettings::default())?;
        // Nothing is recorded until the island is reopened under its final name.
        open_island_dir(disk, log, Box::new(MemoryIndex::default()))
    }

    fn keep(&self, epoch: u64) -> Result<(), StorageError> {
        let (new, disk) = (self.folder.join(STAGING_DIR), self.disk_for_epoch(epoch));
        sync(&new)?;
        fs::rename(&new, disk.root()).map_err(map_io_error("rename", &new))?;
        sync(&self.folder)?;
        // The `island` directory itself may be new.
        self.folder.parent().map_or(Ok(()), sync)
    }

    fn open(&self, epoch: u64) -> Result<IslandDir<Log>, StorageError> {
        let disk = self.disk_for_epoch(epoch);
        let log = retry_while_locked(|| FileLog::open(&disk, LogSettings::default()))?;
        let index = SortedIndex::open(disk.clone())?;
        open_island_dir(disk, log, Box::new(index))
    }

    fn delete(&self, epoch: u64) -> Result<(), StorageError> {
        let disk = self.disk_for_epoch(epoch);
        // Wait for the log to close, since closing it later would leave a file behind. Verification
        // errors no longer matter.
        let _ = retry_while_locked(|| Log::verify(&disk));
        disk.remove(MARKER).map_err(map_io_error("delete", &disk.root().join(MARKER)))?;
        sync(disk.root())?;
        remove(disk.root())
    }
}

fn open_island_dir(
    disk: RealDisk,
    log: Log,
    index: Box<dyn RecordIndex>,
) -> Result<IslandDir<Log>, StorageError> {
    let disk = Arc::new(disk);
    let records = RecordStore::open(disk.clone(), index)?;
    Ok(IslandDir { disk, log, records, observer: None })
}

/// Parses an island's epoch from its directory name.
fn epoch_of(name: &str) -> Option<u64> {
    let epoch = u64::from_str_radix(name, 16).ok()?;
    (format!("{epoch:016x}") == name).then_some(epoch)
}

/// Retries `attempt` while a previous node in this process still has the log open.
fn retry_while_locked<T>(attempt: impl Fn() -> Result<T, StorageError>) -> Result<T, StorageError> {
    let began = Instant::now();
    loop {
        match attempt() {
            Err(StorageError::LogInUse { .. }) if began.elapsed() < LOG_CLOSE_TIMEOUT => {
                thread::sleep(POLL_INTERVAL);
            }
            done => return done,
        }
    }
}

/// Removes a directory if it exists.
fn remove(folder: &Path) -> Result<(), StorageError> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(map_io_error("delete", folder)(error))
        }
        _ => Ok(()),
    }
}

/// Makes a directory's entries durable.
fn sync(folder: &Path) -> Result<(), StorageError> {
    RealDisk::new(folder).sync_folder("").map_err(map_io_error("sync", folder))
}

fn map_io_error(action: &'static str, file: &Path) -> impl FnOnce(io::Error) -> StorageError {
    move |error| StorageError::io(action, &file.display().to_string())(error)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::DiskIdentity;

    #[test]
    fn island_exists_from_rename_until_marker_removal() {
        let data = tempfile::tempdir().unwrap();
        let islands = Islands::of(data.path());
        assert!(islands.epochs().unwrap().is_empty());
        let make = || {
            let IslandDir { disk, log, records, .. } = islands.make().unwrap();
            drop((log, records));
            let site = "kyiv".to_owned();
            DiskIdentity { cluster: 1, node: 2, incarnation: 3, site }.create(&*disk).unwrap();
        };
        make();
        assert!(
            islands.epochs().unwrap().is_empty(),
            "the process died before the directory was renamed"
        );
        assert!(!data.path().join("island/new").exists());

        make();
        islands.keep(0x2a).unwrap();
        make();
        islands.keep(7).unwrap();
        assert_eq!(islands.epochs().unwrap(), [7, 0x2a]);
        assert!(islands.open(7).is_ok(), "the island reopens right after being closed");
        islands.delete(7).unwrap();
        assert!(!data.path().join("island/0000000000000007").exists());

        let folder = data.path().join("island/000000000000002a");
        fs::remove_file(folder.join(MARKER)).unwrap();
        assert!(islands.epochs().unwrap().is_empty());
        assert!(!folder.exists(), "the process died during the deletion");
    }
}
