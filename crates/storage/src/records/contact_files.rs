//! The assets that [`ContactFile`] records keep.
//!
//! The set is read from the index once, and then follows the changes of the segments. Before a
//! record is deleted, an empty marker file *releases* its asset, so that the node deletes the asset
//! within minutes, even after a restart or a restore.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{MutexGuard, PoisonError};

use acd::asset::{Asset, AssetId};
use acd::record::{ContactFile, Record};
use acd::time::LogTime;

use super::{LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey};
use crate::assets::ASSET_DIR;
use crate::error::StorageError;

const RELEASED_SUFFIX: &str = ".released";

/// The assets of file records, by the records' log index and ordinal.
pub(super) type FileReferences = BTreeMap<(u64, u32), Asset>;

#[derive(Default)]
pub(super) struct ContactFiles {
    references: FileReferences,
    released: BTreeSet<AssetId>,
    /// The number of references that backfilled segments have added since startup.
    backfilled: usize,
    /// Whether the fields include what was on disk at startup.
    is_loaded: bool,
}

impl ContactFiles {
    pub(super) fn new(is_store_empty: bool) -> Self {
        Self { is_loaded: is_store_empty, ..Self::default() }
    }
}

/// Returns the references of the file records among `records`.
pub(super) fn file_references<'a>(
    records: impl IntoIterator<Item = &'a LoggedRecord>,
) -> FileReferences {
    let reference = |logged: &LoggedRecord| match &logged.record {
        Record::File(file) => Some(((logged.index, logged.ordinal), file.asset)),
        _ => None,
    };
    records.into_iter().filter_map(reference).collect()
}

fn marker_path(id: AssetId) -> String {
    format!("{ASSET_DIR}/{id}{RELEASED_SUFFIX}")
}

impl RecordStore {
    fn files(&self) -> MutexGuard<'_, ContactFiles> {
        // Poisoning is harmless: each reference is changed by a single insertion or removal.
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the assets that the segments' records keep, or `None` until
    /// [`load_files`](Self::load_files) has succeeded. Performs no I/O.
    pub fn file_assets(&self) -> Option<BTreeSet<Asset>> {
        let files = self.files();
        files.is_loaded.then(|| files.references.values().copied().collect())
    }

    /// Returns the number of file records that have been backfilled since startup. Performs no I/O.
    pub fn backfilled_file_count(&self) -> usize {
        self.files().backfilled
    }

    /// Returns the assets of deleted records. Other records may still keep them. Performs no I/O.
    pub fn released_files(&self) -> BTreeSet<AssetId> {
        self.files().released.clone()
    }

    /// Reads the file records and the markers, unless that has been done. The set lacks the files of
    /// [unavailable](Self::unavailable) records.
    ///
    /// # Errors
    ///
    /// See [`find_skipping_corrupt`](Self::find_skipping_corrupt). The caller should retry later.
    pub fn load_files(&self) -> Result<(), StorageError> {
        if self.files().is_loaded {
            return Ok(());
        }
        let by = SearchKey::Feature(ContactFile::timeline_key());
        let (from, to) = (LogTime(0), LogTime(u64::MAX));
        let mut query = RecordQuery { by, from, to, limit: PAGE_MAX, after: None };
        loop {
            // Keeps a record from being deleted between its read and its insertion.
            let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
            let (page, _) = self.find_skipping_corrupt(&query)?;
            self.files().references.extend(file_references(&page.records));
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        let names = self.disk.list(ASSET_DIR).map_err(StorageError::io("list", ASSET_DIR))?;
        let marked = names.iter().filter_map(|name| name.strip_suffix(RELEASED_SUFFIX));
        let mut files = self.files();
        files.released.extend(marked.filter_map(AssetId::from_hex));
        files.is_loaded = true;
        Ok(())
    }

    /// Removes the markers of the assets that are no longer stored, or that other records keep.
    ///
    /// # Errors
    ///
    /// Fails if a marker cannot be removed.
    pub fn prune_released_files(
        &self,
        is_stored: impl Fn(AssetId) -> bool,
    ) -> Result<(), StorageError> {
        let obsolete: Vec<_> = {
            let ContactFiles { references, released, .. } = &mut *self.files();
            if released.is_empty() {
                return Ok(());
            }
            let ids = references.values().map(|asset| asset.id);
            let kept: BTreeSet<_> = ids.filter(|id| released.contains(id)).collect();
            released.extract_if(.., |id| kept.contains(id) || !is_stored(*id)).collect()
        };
        for path in obsolete.into_iter().map(marker_path) {
            if let Err(error) = self.disk.remove(&path)
                && error.kind() != io::ErrorKind::NotFound
            {
                return Err(StorageError::io("remove", &path)(error));
            }
        }
        Ok(())
    }

    /// Adds the file records among `records`.
    pub(super) fn keep_files<'a>(&self, records: impl IntoIterator<Item = &'a LoggedRecord>) {
        let (added, is_backfill) = (file_references(records), self.backfilling().is_some());
        let mut files = self.files();
        if is_backfill {
            files.backfilled += added.len();
        }
        files.references.extend(added);
    }

    /// Releases the assets of records that are about to be deleted.
    pub(super) fn release_files(&self, deleted: &FileReferences) -> Result<(), StorageError> {
        if deleted.is_empty() {
            return Ok(());
        }
        let ids: BTreeSet<_> = deleted.values().map(|asset| asset.id).collect();
        for path in ids.iter().copied().map(marker_path) {
            self.disk.create(&path).map_err(StorageError::io("create", &path))?;
        }
        self.disk.sync_dir(ASSET_DIR).map_err(StorageError::io("sync", ASSET_DIR))?;
        let mut files = self.files();
        for position in deleted.keys() {
            files.references.remove(position);
        }
        files.released.extend(ids);
        Ok(())
    }
}
