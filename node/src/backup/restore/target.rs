//! The directory of a restore, and the records and assets that are extracted into it.

use std::cell::RefCell;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::asset::Asset;
use backup::{BackupReader, Content, Progress};
use proto::stored::v1::backup_item::Item;
use storage::StorageError;
use storage::assets::{ASSET_DIR, AssetStore};
use storage::disk_identity::MARKER;
use storage::log::{DURABLE_POSITION_FILE, LOG_DIR};
use storage::records::{RECORD_DIR, RecordStore, SORTED_INDEX_DIR, segment_file};
use storage::snapshots::SNAPSHOT_DIR;

use super::contents::BackupContents;
use super::{BackupError, RestorePrompts};
use crate::bootstrap::{CA_FILE, CONFIG_FILE, IDENTITY_FILE, OPERATOR_FILE, RECOVERY_KEY_FILE};
use crate::dir;
use crate::environment::{Disk, DiskFile, RealDisk};
use crate::identity::write_private;

/// The entries of an earlier node's directory that the restored node takes over.
pub const KEPT_ENTRIES: [&str; 3] = [dir::ISLANDS, dir::BACKUPS, dir::RECORDINGS];
/// The name of the file whose presence shows that a directory is being restored. If it exists
/// without the disk identity file, the restore may be restarted.
const RESTORE_MARKER: &str = "restoring";
/// The files that a restore writes before the disk identity file, which is written last.
const RESTORED_FILES: [&str; 6] =
    [DURABLE_POSITION_FILE, CONFIG_FILE, IDENTITY_FILE, CA_FILE, RECOVERY_KEY_FILE, OPERATOR_FILE];
const RESTORED_DIRS: [&str; 5] = [LOG_DIR, SNAPSHOT_DIR, RECORD_DIR, SORTED_INDEX_DIR, ASSET_DIR];

/// The new node's directory. Dropping it removes the files of an unfinished restore.
pub(super) struct Target {
    path: PathBuf,
    existed: bool,
    is_unfinished: bool,
}

impl Target {
    /// Checks that the directory is missing, empty, or left by an interrupted restore.
    pub fn new(path: &Path) -> Result<Self, BackupError> {
        let existed = path.exists();
        if existed
            && !path.join(RESTORE_MARKER).exists()
            && !dir::is_empty(path, &KEPT_ENTRIES).map_err(BackupError::file(path))?
        {
            return Err(BackupError::NotEmpty { path: path.to_owned() });
        }
        Ok(Self { path: path.to_owned(), existed, is_unfinished: false })
    }

    /// Returns whether an interrupted restore has written its last file, so that a node may have run.
    pub fn has_node(&self) -> bool {
        self.path.join(MARKER).exists()
    }

    /// Creates the directory, or cleans up after an interrupted restore.
    pub fn begin(&mut self) -> Result<RealDisk, BackupError> {
        if self.has_node() {
            return Err(BackupError::NotEmpty { path: self.path.clone() });
        }
        let prepared = dir::create_private(&self.path).and_then(|()| self.remove_restored_files());
        prepared.map_err(BackupError::file(&self.path))?;
        self.is_unfinished = true;
        let text = b"a restore is running or was interrupted: run it again\n";
        write_private(&self.path.join(RESTORE_MARKER), text)?;
        Ok(RealDisk::new(&self.path))
    }

    /// Marks the restore as finished.
    pub fn keep(mut self) -> Result<(), BackupError> {
        self.is_unfinished = false;
        let removed = fs::remove_file(self.path.join(RESTORE_MARKER));
        let synced = removed.and_then(|()| File::open(&self.path)?.sync_all());
        synced.map_err(BackupError::file(&self.path))
    }

    fn remove_restored_files(&self) -> io::Result<()> {
        let files = RESTORED_FILES.map(|name| fs::remove_file(self.path.join(name)));
        let dirs = RESTORED_DIRS.map(|name| fs::remove_dir_all(self.path.join(name)));
        let mut errors = files.into_iter().chain(dirs).filter_map(Result::err);
        errors.find(|error| error.kind() != ErrorKind::NotFound).map_or(Ok(()), Err)
    }

    fn discard(&self) -> io::Result<()> {
        self.remove_restored_files()?;
        // Without the marker, a leftover temporary file would block the next attempt.
        if dir::is_empty(&self.path, &[&KEPT_ENTRIES[..], &[RESTORE_MARKER]].concat())? {
            fs::remove_file(self.path.join(RESTORE_MARKER))?;
        }
        if self.existed { Ok(()) } else { fs::remove_dir(&self.path) }
    }
}

impl Drop for Target {
    fn drop(&mut self) {
        if self.is_unfinished && !self.has_node() {
            // The restore's own error is reported, and the next attempt removes what remains.
            let _ = self.discard();
        }
    }
}

/// Lets a backup's reader and the [`Extractor`] report to the same receiver.
pub(super) struct SharedProgress<'a>(RefCell<&'a mut dyn Progress>);

impl<'a> SharedProgress<'a> {
    pub fn new(progress: &'a mut dyn Progress) -> Self {
        Self(RefCell::new(progress))
    }
}

impl Progress for &SharedProgress<'_> {
    fn on_message(&mut self, text: &str) {
        self.0.borrow_mut().on_message(text);
    }

    fn on_warning(&mut self, text: &str) {
        self.0.borrow_mut().on_warning(text);
    }

    fn admit(&mut self, bytes: u64) -> Result<(), backup::Error> {
        self.0.borrow_mut().admit(bytes)
    }
}

impl RestorePrompts for &SharedProgress<'_> {}

/// Writes a backup's record files and assets as they arrive, and reports the progress in bytes.
pub(super) struct Extractor<'a, 'p> {
    name: PathBuf,
    disk: &'a RealDisk,
    progress: &'a SharedProgress<'p>,
    /// The record file that is being written: its name, handle and length.
    segment: Option<(String, Box<dyn DiskFile>, u64)>,
    asset: Option<(Asset, Vec<u8>)>,
    /// Opened for the first asset, because a node of an early feature level has no such directory.
    assets: Option<AssetStore>,
    written_bytes: usize,
    total_bytes: usize,
}

impl<'a, 'p> Extractor<'a, 'p> {
    pub fn new(name: &str, disk: &'a RealDisk, progress: &'a SharedProgress<'p>) -> Self {
        Self {
            name: name.into(),
            disk,
            progress,
            segment: None,
            asset: None,
            assets: None,
            written_bytes: 0,
            total_bytes: 0,
        }
    }

    pub fn push(&mut self, item: &Item) -> Result<(), BackupError> {
        if !matches!(item, Item::Records(_) | Item::AssetData(_)) {
            self.close()?;
        }
        match item {
            Item::Head(head) => self.total_bytes = head.record_bytes as usize,
            Item::Segment(segment) => {
                let name = segment_file(segment.from, segment.to);
                let file = self.disk.create(&name).map_err(StorageError::io("create", &name))?;
                self.segment = Some((name, file, 0));
            }
            Item::Records(bytes) => {
                let Some((name, file, length)) = &mut self.segment else {
                    let what = "the backup has records that belong to no file";
                    return Err(BackupError::bad(&self.name, what));
                };
                self.progress.admit(bytes.len() as u64)?;
                file.write_at(*length, bytes).map_err(StorageError::io("write", name))?;
                *length += bytes.len() as u64;
                self.written_bytes += bytes.len();
                self.progress.0.borrow_mut().on_step(self.written_bytes, self.total_bytes);
            }
            Item::Asset(asset) => {
                let asset = Asset::try_from(asset.clone()).map_err(|_| self.corrupt_asset())?;
                self.asset = Some((asset, Vec::new()));
            }
            Item::AssetData(data) => match &mut self.asset {
                Some((asset, content)) if (content.len() + data.len()) as u64 <= asset.bytes => {
                    content.extend_from_slice(data);
                }
                _ => return Err(self.corrupt_asset()),
            },
            Item::State(_) | Item::Authority(_) | Item::End(_) => {}
        }
        Ok(())
    }

    /// Stores the current record file or asset durably.
    pub fn close(&mut self) -> Result<(), BackupError> {
        if let Some((name, mut file, _)) = self.segment.take() {
            file.sync().map_err(StorageError::io("sync", &name))?;
        }
        let Some((asset, content)) = self.asset.take() else { return Ok(()) };
        self.progress.admit(asset.bytes)?;
        let store = match self.assets.take() {
            Some(store) => store,
            None => AssetStore::open(Arc::new(self.disk.clone()))?,
        };
        let is_intact = self.assets.insert(store).insert(&content)? == asset;
        if is_intact { Ok(()) } else { Err(self.corrupt_asset()) }
    }

    fn corrupt_asset(&self) -> BackupError {
        BackupError::bad(&self.name, "an asset in the backup is corrupt")
    }
}

/// Reads a backup, and writes its record files and assets.
pub(super) fn extract(
    reader: &mut BackupReader<'_>,
    passphrase: Option<&str>,
    disk: &RealDisk,
    progress: &mut dyn Progress,
) -> Result<(), BackupError> {
    let progress = SharedProgress::new(progress);
    let mut extractor = Extractor::new(reader.name(), disk, &progress);
    reader.read_items(Content::All, passphrase, &mut &progress, |item| extractor.push(item))?;
    extractor.close()
}

/// Checks that the record files are intact, and reach as far as the state.
pub(super) fn verify_records(
    disk: &RealDisk,
    contents: &BackupContents,
) -> Result<(), BackupError> {
    if disk.root().join(RECORD_DIR).is_dir() {
        disk.sync_dir(RECORD_DIR).map_err(StorageError::io("sync", RECORD_DIR))?;
    }
    let inspection = RecordStore::inspect(Arc::new(disk.clone()))?;
    if let Some(damage) = inspection.damage.into_iter().next() {
        return Err(damage.into());
    }
    if inspection.segments.last().map(|segment| segment.to) != Some(contents.at.index) {
        let what = "the backup's records end before its state snapshot";
        return Err(BackupError::bad(Path::new(&contents.name), what));
    }
    Ok(())
}
