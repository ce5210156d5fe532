//! Island directories, stored as `island/EPOCH` in the data directory and laid out like it. A
//! directory without a marker is partially created or deleted.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use storage::disk_identity::MARKER;
use storage::records::{MemoryIndex, RecordIndex};
use storage::{FileLog, LogSettings, RecordStore, SortedIndex, StorageError};

use crate::assemble::{IslandDir, IslandDirs};
use crate::dir;
use crate::environment::{Disk as _, RealDisk};
use crate::runtime::TokioRuntime;

/// The name of the staging directory in which a new island is prepared.
const STAGING_DIR: &str = "new";
/// Maximum time to wait for a stopped node to close its log.
const LOG_CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

type Log = FileLog<TokioRuntime>;

/// Manages the island directories within a node's data directory.
pub struct FileIslandDirs {
    dir: PathBuf,
}

impl FileIslandDirs {
    /// Creates a manager for the island directories in `data_dir`.
    pub fn of(data_dir: &Path) -> Self {
        Self { dir: data_dir.join(dir::ISLANDS) }
    }

    fn disk_for_epoch(&self, epoch: u64) -> RealDisk {
        RealDisk::new(self.dir.join(format!("{epoch:016x}")))
    }
}

impl IslandDirs<Log> for FileIslandDirs {
    fn epochs(&self) -> Result<Vec<u64>, StorageError> {
        let entries = match fs::read_dir(&self.dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(map_io_error("read", &self.dir))?,
        };
        let mut epochs = Vec::new();
        for entry in entries {
            let path = entry.map_err(map_io_error("read", &self.dir))?.path();
            let name = path.file_name().unwrap_or_default();
            let epoch = name.to_str().and_then(parse_epoch);
            if epoch.is_none() && name != STAGING_DIR {
                continue;
            }
            let is_whole = path.join(MARKER).try_exists().map_err(map_io_error("read", &path))?;
            match epoch {
                Some(epoch) if is_whole => epochs.push(epoch),
                _ => remove_dir_if_exists(&path)?,
            }
        }
        epochs.sort_unstable();
        Ok(epochs)
    }

    fn create_staging(&self) -> Result<IslandDir<Log>, StorageError> {
        let new = self.dir.join(STAGING_DIR);
        remove_dir_if_exists(&new)?;
        dir::create_private(&new).map_err(map_io_error("create", &new))?;
        let disk = RealDisk::new(new);
        let log = FileLog::open_or_create(&disk, LogSettings::default())?;
        // Nothing is recorded until the island is reopened under its final name.
        open_island_dir(disk, log, Box::new(MemoryIndex::default()))
    }

    fn commit_staging(&self, epoch: u64) -> Result<(), StorageError> {
        let (new, disk) = (self.dir.join(STAGING_DIR), self.disk_for_epoch(epoch));
        sync_dir(&new)?;
        fs::rename(&new, disk.root()).map_err(map_io_error("rename", &new))?;
        sync_dir(&self.dir)?;
        // The `island` directory itself may be new.
        self.dir.parent().map_or(Ok(()), sync_dir)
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
        sync_dir(disk.root())?;
        remove_dir_if_exists(disk.root())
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
fn parse_epoch(name: &str) -> Option<u64> {
    let epoch = u64::from_str_radix(name, 16).ok()?;
    (format!("{epoch:016x}") == name).then_some(epoch)
}

/// Retries `attempt` while a previous node in this process still has the log open.
fn retry_while_locked<T>(attempt: impl Fn() -> Result<T, StorageError>) -> Result<T, StorageError> {
    let started = Instant::now();
    loop {
        match attempt() {
            Err(StorageError::LogInUse { .. }) if started.elapsed() < LOG_CLOSE_TIMEOUT => {
                thread::sleep(POLL_INTERVAL);
            }
            done => return done,
        }
    }
}

/// Removes a directory if it exists.
fn remove_dir_if_exists(dir: &Path) -> Result<(), StorageError> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(map_io_error("delete", dir)(error))
        }
        _ => Ok(()),
    }
}

/// Makes a directory's entries durable.
fn sync_dir(dir: &Path) -> Result<(), StorageError> {
    RealDisk::new(dir).sync_dir("").map_err(map_io_error("sync", dir))
}

fn map_io_error(action: &'static str, file: &Path) -> impl FnOnce(io::Error) -> StorageError {
    move |error| StorageError::io(action, &file.display().to_string())(error)
}

#[cfg(test)]
mod tests {
    use storage::DiskIdentity;

    use super::*;

    #[test]
    fn island_exists_from_rename_until_marker_removal() {
        let data = tempfile::tempdir().unwrap();
        let islands = FileIslandDirs::of(data.path());
        assert!(islands.epochs().unwrap().is_empty());
        let make = || {
            let IslandDir { disk, log, records, .. } = islands.create_staging().unwrap();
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
        islands.commit_staging(0x2a).unwrap();
        make();
        islands.commit_staging(7).unwrap();
        assert_eq!(islands.epochs().unwrap(), [7, 0x2a]);
        assert!(islands.open(7).is_ok(), "the island reopens right after being closed");
        islands.delete(7).unwrap();
        assert!(!data.path().join("island/0000000000000007").exists());

        let dir = data.path().join("island/000000000000002a");
        fs::remove_file(dir.join(MARKER)).unwrap();
        assert!(islands.epochs().unwrap().is_empty());
        assert!(!dir.exists(), "the process died during the deletion");
    }
}
