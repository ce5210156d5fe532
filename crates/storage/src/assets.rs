//! The asset store: large immutable files, each named by the SHA-256 of its content.
//!
//! A file is synced under a temporary name and then renamed, so every asset in the directory is
//! complete. Reads verify the hash, and delete a corrupt copy so that the node fetches it again. The
//! directory listing is the only catalogue.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::asset::{ASSET_BYTES_MAX, Asset, AssetId};
use acd::time::{LogTime, Millis};
use bytes::Bytes;
use ring::digest::{SHA256, digest};

use crate::StorageError;
use crate::disk::Disk;

/// The directory of the assets, within a node's data directory.
pub const ASSET_DIR: &str = "assets";
/// How long an asset is kept while the state does not name it. This covers the time between an
/// upload and its command, and lets an operator undo a change.
pub const GRACE_PERIOD: Millis = Millis::days(7);
/// The grace period of an asset that the state has discarded. It still covers the time between a new
/// upload of the same content and its command.
pub const DISCARDED_GRACE_PERIOD: Millis = Millis::seconds(180);
/// The grace period of an asset that was unreferenced when a customer was erased. It covers the
/// time between an unrelated upload and its command.
pub const ERASURE_GRACE_PERIOD: Millis = Millis::minutes(60);
const TEMPORARY_SUFFIX: &str = ".tmp";

/// Returns the reference to an asset with this content.
pub fn asset_of(content: &[u8]) -> Asset {
    let mut id = [0; 32];
    id.copy_from_slice(digest(&SHA256, content).as_ref());
    Asset { id: AssetId(id), bytes: content.len() as u64 }
}

fn path_of(id: AssetId) -> String {
    format!("{ASSET_DIR}/{id}")
}

struct StoredAsset {
    bytes: u64,
    /// When the collector first found the asset unreferenced. A restart resets this, which only
    /// extends the grace period.
    unreferenced_since: Option<LogTime>,
    /// Whether [`AssetStore::collect_after_erasure`] has found that the content is configuration.
    is_configuration: bool,
}

impl StoredAsset {
    fn new(bytes: u64) -> Self {
        Self { bytes, unreferenced_since: None, is_configuration: false }
    }
}

/// A node's assets. Methods that return a [`StorageError`] block on I/O.
pub struct AssetStore {
    disk: Arc<dyn Disk>,
    catalogue: Mutex<BTreeMap<AssetId, StoredAsset>>,
    /// Held while a file and its catalogue entry are added or removed, so that the two agree. The
    /// catalogue's own lock is never held during I/O.
    changing: Mutex<()>,
    /// Keeps the names of concurrent temporary files distinct.
    writes: AtomicU64,
}

impl AssetStore {
    /// Opens the store, and removes the leftovers of interrupted writes.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be listed.
    pub fn open(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        let mut catalogue = BTreeMap::new();
        for name in disk.list(ASSET_DIR).map_err(StorageError::io("list", ASSET_DIR))? {
            let path = format!("{ASSET_DIR}/{name}");
            let found = match AssetId::from_hex(&name) {
                Some(id) => disk.open(&path).and_then(|file| file.length()).map(|bytes| {
                    catalogue.insert(id, StoredAsset::new(bytes));
                }),
                None if name.ends_with(TEMPORARY_SUFFIX) => disk.remove(&path),
                None => Ok(()),
            };
            // Peers have every asset, so an unreadable one does not stop the node.
            if let Err(error) = found {
                tracing::warn!(%error, path, "skipping an inaccessible asset file");
            }
        }
        let (changing, writes) = Default::default();
        Ok(Self { disk, catalogue: Mutex::new(catalogue), changing, writes })
    }

    fn catalogue(&self) -> MutexGuard<'_, BTreeMap<AssetId, StoredAsset>> {
        // Poisoning is harmless: each entry is changed by a single assignment.
        self.catalogue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock_changes(&self) -> MutexGuard<'_, ()> {
        self.changing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the assets in `wanted` that the store does not have.
    pub fn missing(&self, wanted: &BTreeSet<Asset>) -> Vec<Asset> {
        let catalogue = self.catalogue();
        let is_stored =
            |asset: &Asset| catalogue.get(&asset.id).is_some_and(|it| it.bytes == asset.bytes);
        wanted.iter().filter(|asset| !is_stored(asset)).copied().collect()
    }

    /// Returns whether the store has the asset `id`, without verifying it.
    pub fn contains(&self, id: AssetId) -> bool {
        self.catalogue().contains_key(&id)
    }

    /// Returns the stored assets, without verifying them.
    pub fn list(&self) -> Vec<Asset> {
        self.catalogue().iter().map(|(id, stored)| Asset { id: *id, bytes: stored.bytes }).collect()
    }

    /// Returns the size of the store's file system, in bytes.
    ///
    /// # Errors
    ///
    /// Fails if the file system cannot be queried.
    pub fn volume_bytes(&self) -> Result<u64, StorageError> {
        self.disk.space().map(|space| space.size).map_err(StorageError::io("measure", ASSET_DIR))
    }

    /// Returns the number of stored assets and their total size in bytes.
    pub fn usage(&self) -> (usize, u64) {
        let catalogue = self.catalogue();
        (catalogue.len(), catalogue.values().map(|stored| stored.bytes).sum())
    }

    /// Stores `content` durably, and restarts its grace period.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn insert(&self, content: &[u8]) -> Result<Asset, StorageError> {
        let asset = asset_of(content);
        let path = path_of(asset.id);
        let write = self.writes.fetch_add(1, Ordering::Relaxed);
        let temporary = format!("{path}.{write}{TEMPORARY_SUFFIX}");
        let store = || {
            let mut file = self.disk.create(&temporary)?;
            file.write_at(0, content)?;
            file.sync()?;
            let _changing = self.lock_changes();
            self.disk.rename(&temporary, &path)?;
            self.disk.sync_dir(ASSET_DIR)?;
            // The directory itself may be new.
            self.disk.sync_dir("")?;
            self.catalogue().insert(asset.id, StoredAsset::new(asset.bytes));
            io::Result::Ok(asset)
        };
        store().map_err(|error| {
            // If this fails too, the next start removes the file.
            let _ = self.disk.remove(&temporary);
            StorageError::io("write", &path)(error)
        })
    }

    /// Reads and verifies an asset. Returns `None` if the store has no intact copy.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn read(&self, asset: Asset) -> Result<Option<Bytes>, StorageError> {
        if !self.catalogue().contains_key(&asset.id) {
            return Ok(None);
        }
        let path = path_of(asset.id);
        let read = self.disk.open(&path).and_then(|file| {
            let mut content = vec![0; file.length()?.min(ASSET_BYTES_MAX + 1) as usize];
            file.read_at(0, &mut content).map(|_| content)
        });
        match read {
            Ok(content) if asset_of(&content).id == asset.id => {
                // A wrong size is the caller's mistake, not damage.
                return Ok((content.len() as u64 == asset.bytes).then(|| content.into()));
            }
            Ok(_) => tracing::error!(path, "asset is corrupt; deleting this copy"),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(StorageError::io("read", &path)(error)),
        }
        self.remove_if(asset.id, |_| true).map(|_| None)
    }

    /// Verifies an asset and restarts its grace period. Returns whether the store has it.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn retain(&self, asset: Asset) -> Result<bool, StorageError> {
        if let Some(stored) = self.catalogue().get_mut(&asset.id) {
            stored.unreferenced_since = None;
        }
        Ok(self.read(asset)?.is_some())
    }

    /// Deletes the assets that no call has found in `referenced` for [`GRACE_PERIOD`], or for
    /// [`DISCARDED_GRACE_PERIOD`] if they are in `discarded`. Returns their number.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be removed.
    pub fn collect(
        &self,
        referenced: &BTreeSet<Asset>,
        discarded: &BTreeSet<AssetId>,
        now: LogTime,
    ) -> Result<usize, StorageError> {
        let referenced: BTreeSet<_> = referenced.iter().map(|asset| asset.id).collect();
        let is_expired = |id: &AssetId, stored: &StoredAsset| {
            let grace = if discarded.contains(id) { DISCARDED_GRACE_PERIOD } else { GRACE_PERIOD };
            stored.unreferenced_since.is_some_and(|since| now >= since.plus(grace))
        };
        let mut expired = Vec::new();
        for (id, stored) in self.catalogue().iter_mut() {
            let since = stored.unreferenced_since.unwrap_or(now);
            stored.unreferenced_since = (!referenced.contains(id)).then_some(since);
            expired.extend(is_expired(id, stored).then_some(*id));
        }
        let mut count = 0;
        for id in expired {
            // Checked again, because an upload may have restarted the grace period.
            count += usize::from(self.remove_if(id, |stored| is_expired(&id, stored))?);
        }
        Ok(count)
    }

    /// Deletes the assets that [`collect`](Self::collect) has found unreferenced since `erased_at` or
    /// earlier, and for [`ERASURE_GRACE_PERIOD`]. Nothing links such an asset to its customers, so only
    /// content that `is_configuration` remains. Returns the number deleted.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be read or removed.
    pub fn collect_after_erasure(
        &self,
        erased_at: LogTime,
        now: LogTime,
        is_configuration: impl Fn(&[u8]) -> bool,
    ) -> Result<usize, StorageError> {
        let is_due = |since: LogTime| since <= erased_at && now >= since.plus(ERASURE_GRACE_PERIOD);
        let is_expired = |stored: &StoredAsset| {
            !stored.is_configuration && stored.unreferenced_since.is_some_and(is_due)
        };
        let expired: Vec<_> = (self.catalogue().iter())
            .filter(|(_, stored)| is_expired(stored))
            .map(|(id, stored)| Asset { id: *id, bytes: stored.bytes })
            .collect();
        let mut count = 0;
        for asset in expired {
            if !self.read(asset)?.is_some_and(|content| is_configuration(&content)) {
                count += usize::from(self.remove_if(asset.id, is_expired)?);
            } else if let Some(stored) = self.catalogue().get_mut(&asset.id) {
                stored.is_configuration = true;
            }
        }
        Ok(count)
    }

    fn remove_if(
        &self,
        id: AssetId,
        condition: impl Fn(&StoredAsset) -> bool,
    ) -> Result<bool, StorageError> {
        let _changing = self.lock_changes();
        {
            let mut catalogue = self.catalogue();
            if !catalogue.get(&id).is_some_and(condition) {
                return Ok(false);
            }
            catalogue.remove(&id);
        }
        let path = path_of(id);
        match self.disk.remove(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(StorageError::io("remove", &path)(error))
            }
            _ => Ok(true),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;
    use crate::disk::RealDisk;

    fn open(dir: &Path) -> AssetStore {
        AssetStore::open(Arc::new(RealDisk::new(dir))).unwrap()
    }

    #[test]
    fn assets_survive_a_restart_and_partial_writes_do_not() {
        let dir = tempfile::tempdir().unwrap();
        let asset = open(dir.path()).insert(b"abc").unwrap();
        // The SHA-256 test vector of FIPS 180.
        assert!(asset.id.to_string().starts_with("ba7816bf8f01cfea414140de5dae2223"));
        let partial = dir.path().join(format!("{}.0.tmp", path_of(asset_of(b"other").id)));
        fs::write(&partial, "oth").unwrap();

        let store = open(dir.path());
        assert_eq!(store.read(asset).unwrap().as_deref(), Some(&b"abc"[..]));
        assert_eq!((store.usage(), partial.exists()), ((1, 3), false));
    }

    #[test]
    fn corrupt_copy_is_deleted_but_a_wrong_reference_deletes_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let store = open(dir.path());
        let asset = store.insert(b"abc").unwrap();
        assert_eq!(store.read(Asset { bytes: 2, ..asset }).unwrap(), None);
        assert!(store.retain(asset).unwrap());

        fs::write(dir.path().join(path_of(asset.id)), "abd").unwrap();
        assert_eq!(store.read(asset).unwrap(), None);
        assert_eq!(store.missing(&[asset].into()), [asset]);
        assert_eq!(open(dir.path()).usage(), (0, 0));
    }

    #[test]
    fn discarded_assets_are_deleted_within_minutes_unless_referenced_again() {
        let dir = tempfile::tempdir().unwrap();
        let store = open(dir.path());
        let all @ [reused, discarded, _] = [b"a", b"b", b"c"].map(|it| store.insert(it).unwrap());
        let ids = [reused.id, discarded.id].into();
        let collect = |ms| store.collect(&[reused].into(), &ids, LogTime(ms)).unwrap();
        assert_eq!((collect(0), collect(DISCARDED_GRACE_PERIOD.0)), (0, 1));
        assert_eq!(store.missing(&all.into()), [discarded]);
    }

    #[test]
    fn erasure_deletes_unreferenced_customer_files_within_an_hour() {
        let dir = tempfile::tempdir().unwrap();
        let store = open(dir.path());
        let [used, sent, prompt] = [b"a", b"b", b"p"].map(|it| store.insert(it).unwrap());
        let collect = |minutes| {
            let now = LogTime(Millis::minutes(minutes).0);
            store.collect(&[used].into(), &[].into(), now).unwrap();
            store.collect_after_erasure(LogTime(0), now, |content| content == b"p").unwrap()
        };
        assert_eq!(collect(0), 0);
        let later = store.insert(b"l").unwrap();
        assert_eq!([59, 60, 600].map(collect), [0, 1, 0]);
        assert_eq!(store.missing(&[used, sent, prompt, later].into()), [sent]);
    }

    #[test]
    fn unreferenced_assets_are_deleted_after_the_grace_period() {
        let dir = tempfile::tempdir().unwrap();
        let store = open(dir.path());
        let [used, unused, retained] = [b"a", b"b", b"c"].map(|it| store.insert(it).unwrap());
        let all = BTreeSet::from([used, unused, retained]);
        let collect = |days| {
            store.collect(&[used].into(), &[].into(), LogTime(Millis::days(days).0)).unwrap()
        };
        assert_eq!((collect(100), collect(106)), (0, 0));
        assert!(store.retain(retained).unwrap());
        assert_eq!((collect(107), store.missing(&all)), (1, vec![unused]));
        assert_eq!((collect(113), collect(114)), (0, 1));
        assert_eq!(open(dir.path()).usage(), (1, 1));
    }
}
