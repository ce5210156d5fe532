//! Crash-safe replacement of parts of a data directory.
//!
//! ```text
//! recovery/new/…                      the staged new parts
//! recovery/ready                      marks them complete; names the directory for the old parts
//! before-recovery-…/…                 the old parts
//! records/…                           kept, and extended with recovery/new/records
//! ```
//!
//! Until `ready` exists, nothing has changed and the staged parts may be deleted. Afterwards, the
//! location of each part determines the next step, so an interrupted swap can always resume: a part
//! still under `new` has not been swapped. The old marker is removed first and the new one
//! installed last, since a node does not start without a marker.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use i18n::tr;
use storage::disk_identity::MARKER;
use storage::log::{DURABLE_POSITION_FILE, LOG_DIR};
use storage::records::RECORD_DIR;
use storage::snapshots::SNAPSHOT_DIR;

use super::RecoveryError;
use crate::environment::RealDisk;
use crate::identity::write_private;

/// The subdirectory that holds an unfinished recovery.
const RECOVERY_DIR: &str = "recovery";
const STAGING_DIR: &str = "new";
const READY_FILE: &str = "ready";
/// The entries of a data directory that a recovery replaces between removing the old disk identity
/// file and installing the new one.
const SWAPPED_ENTRIES: [&str; 3] = [LOG_DIR, DURABLE_POSITION_FILE, SNAPSHOT_DIR];
/// Maximum length in bytes of the name of the directory that receives the files replaced by a
/// recovery.
const NAME_BYTES_MAX: usize = 255;

/// Returns whether a recovery was interrupted while swapping the files of the data directory.
pub fn is_unfinished(data_dir: &Path) -> bool {
    data_dir.join(RECOVERY_DIR).join(READY_FILE).exists()
}

pub(super) fn unfinished_error(data: &Path) -> RecoveryError {
    RecoveryError::Unfinished { folder: data.to_owned() }
}

fn map_io_error(path: &Path) -> impl FnOnce(io::Error) -> RecoveryError {
    let path = path.to_owned();
    move |error| RecoveryError::Dir { path, error }
}

/// Checks that the log and snapshots can be swapped by renaming. A rename fails across file
/// systems, and would move a symlink instead of its target.
fn check_swappable(data_dir: &Path) -> Result<(), RecoveryError> {
    let device = fs::metadata(data_dir).map_err(map_io_error(data_dir))?.dev();
    for part in SWAPPED_ENTRIES.into_iter().chain([MARKER, RECORD_DIR, RECOVERY_DIR]) {
        let path = data_dir.join(part);
        let found = match fs::symlink_metadata(&path) {
            Ok(found) => found,
            Err(error) if error.kind() == ErrorKind::NotFound => continue,
            Err(error) => return Err(map_io_error(&path)(error)),
        };
        let what = match (found.is_symlink(), found.dev() == device) {
            (true, _) => tr!("recover-path-symlink"),
            (_, false) => tr!("recover-path-other-filesystem"),
            _ => continue,
        };
        let what = tr!("recover-path-unsupported", file = path.display(), what);
        return Err(RecoveryError::Inconsistent { what });
    }
    Ok(())
}

/// Removes leftovers of an earlier recovery attempt and returns a disk for staging the new files.
/// Fails if they could not be swapped with the old ones.
pub(super) fn begin(data_dir: &Path) -> Result<RealDisk, RecoveryError> {
    check_swappable(data_dir)?;
    let dir = data_dir.join(RECOVERY_DIR);
    match fs::remove_dir_all(&dir) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            return Err(map_io_error(&dir)(error));
        }
        _ => {}
    }
    let new = dir.join(STAGING_DIR);
    fs::create_dir_all(&new).map_err(map_io_error(&new))?;
    Ok(RealDisk::new(new))
}

/// Commits the recovery by marking the staged files as complete. `replaced_dir_name` names the
/// directory for the old files.
pub(super) fn commit(data_dir: &Path, replaced_dir_name: &str) -> Result<(), RecoveryError> {
    check_swappable(data_dir)?;
    let new = data_dir.join(RECOVERY_DIR).join(STAGING_DIR);
    for dir in [&new, &data_dir.join(RECOVERY_DIR), &data_dir.to_owned()] {
        sync(dir)?;
    }
    Ok(write_private(&data_dir.join(RECOVERY_DIR).join(READY_FILE), replaced_dir_name.as_bytes())?)
}

/// Swaps the staged files into the data directory, or resumes an interrupted swap. Returns the
/// directory holding the old files.
pub(super) fn finish(data_dir: &Path) -> Result<PathBuf, RecoveryError> {
    let mut change = Swap::of(data_dir)?;
    while change.step()? {}
    Ok(change.replaced_dir)
}

/// An in-progress replacement of a data directory's files with those staged by a recovery.
pub(super) struct Swap {
    data: PathBuf,
    replaced_dir: PathBuf,
}

impl Swap {
    pub(super) fn of(data: &Path) -> Result<Self, RecoveryError> {
        let ready = data.join(RECOVERY_DIR).join(READY_FILE);
        let name = fs::read_to_string(&ready).map_err(map_io_error(&ready))?;
        let is_name = !name.is_empty()
            && name.len() <= NAME_BYTES_MAX
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        if !is_name {
            let error =
                io::Error::new(ErrorKind::InvalidData, "it does not contain a directory name");
            return Err(map_io_error(&ready)(error));
        }
        Ok(Self { data: data.to_owned(), replaced_dir: data.join(name) })
    }

    fn staged_path(&self, part: &str) -> PathBuf {
        self.data.join(RECOVERY_DIR).join(STAGING_DIR).join(part)
    }

    /// Durably performs the next step of swapping the staged files into the data directory. Returns
    /// `false` if no step is left.
    pub(super) fn step(&mut self) -> Result<bool, RecoveryError> {
        if !self.replaced_dir.is_dir() {
            fs::create_dir(&self.replaced_dir).map_err(map_io_error(&self.replaced_dir))?;
            return self.sync_step(&[]);
        }
        let marker = self.staged_path(MARKER);
        if marker.exists() {
            if self.move_aside(MARKER)? {
                return Ok(true);
            }
            for part in SWAPPED_ENTRIES {
                if self.staged_path(part).exists() {
                    return match self.move_aside(part)? {
                        true => Ok(true),
                        false => self.install_part(part),
                    };
                }
            }
            return match self.install_next_record_file()? {
                true => Ok(true),
                false => self.install_part(MARKER),
            };
        }
        let dir = self.data.join(RECOVERY_DIR);
        if !dir.exists() {
            return Ok(false);
        }
        let ready = dir.join(READY_FILE);
        match fs::remove_file(&ready) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(map_io_error(&ready)(error));
            }
            _ => {}
        }
        fs::remove_dir_all(&dir).map_err(map_io_error(&dir))?;
        self.sync_step(&[])
    }

    /// Moves the old file or subdirectory `name` aside, which must happen before its replacement is
    /// installed. Returns `false` if it is already gone.
    fn move_aside(&self, name: &str) -> Result<bool, RecoveryError> {
        let (old, to) = (self.data.join(name), self.replaced_dir.join(name));
        if !old.exists() {
            return Ok(false);
        }
        fs::rename(&old, &to).map_err(map_io_error(&old))?;
        self.sync_step(&[&self.replaced_dir])
    }

    fn install_part(&self, part: &str) -> Result<bool, RecoveryError> {
        let new = self.staged_path(part);
        fs::rename(&new, self.data.join(part)).map_err(map_io_error(&new))?;
        self.sync_step(&[&self.data.join(RECOVERY_DIR).join(STAGING_DIR)])
    }

    /// Moves the next staged record file into the records directory. Returns `false` if none is
    /// left.
    fn install_next_record_file(&self) -> Result<bool, RecoveryError> {
        let new = self.staged_path(RECORD_DIR);
        let mut files = match fs::read_dir(&new) {
            Ok(files) => files,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
            Err(error) => return Err(map_io_error(&new)(error)),
        };
        let Some(file) = files.next() else { return Ok(false) };
        let file = file.map_err(map_io_error(&new))?;
        let records = self.data.join(RECORD_DIR);
        fs::create_dir_all(&records).map_err(map_io_error(&records))?;
        fs::rename(file.path(), records.join(file.file_name()))
            .map_err(map_io_error(&file.path()))?;
        self.sync_step(&[&records, &new])
    }

    fn sync_step(&self, also: &[&Path]) -> Result<bool, RecoveryError> {
        for dir in also {
            sync(dir)?;
        }
        sync(&self.data)?;
        Ok(true)
    }
}

fn sync(dir: &Path) -> Result<(), RecoveryError> {
    File::open(dir).and_then(|dir| dir.sync_all()).map_err(map_io_error(dir))
}
