//! A catalogue of index files and their header checksums, stored in `sled`.
//!
//! Only listed files are trusted. A file whose contents were lost in a crash, or that was copied in
//! from elsewhere, is rebuilt. Without a catalogue, the file headers are trusted and a new
//! catalogue is created, so a corrupt catalogue is deleted rather than repaired. `sled` may panic
//! on corrupt data, and such panics are [`contained`](contain_panic).

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use crate::error::StorageError;
use crate::panics::contain_panic;

/// Size in bytes of the `sled` cache for the catalogue of index files. More than enough for 1,000
/// files.
const CACHE_BYTES: u64 = 1 << 20;
/// How long to wait for `sled`'s lock when opening the catalogue of index files. `sled` flushes
/// before releasing the lock, and the disk may be slow.
const LOCK_TIMEOUT: Duration = Duration::from_secs(10);
const LOCK_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The catalogue of index files. It is empty if there is no directory, as with a simulated
/// [`Disk`](crate::disk::Disk).
#[derive(Default)]
pub struct Catalogue {
    /// The open database. `None` if the catalogue has no directory, or after a failed write.
    db: Mutex<Option<sled::Db>>,
}

impl Catalogue {
    /// Opens or creates the catalogue in `dir`.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::IndexDamaged`] if it cannot be created or another process has it
    /// open.
    pub fn open(dir: &Path) -> Result<Self, StorageError> {
        Self::open_with_timeout(dir, LOCK_TIMEOUT)
    }

    /// Opens the catalogue, waiting at most `lock_timeout` for its lock.
    pub(super) fn open_with_timeout(
        dir: &Path,
        lock_timeout: Duration,
    ) -> Result<Self, StorageError> {
        let failed = |what| StorageError::IndexDamaged { file: dir.display().to_string(), what };
        wait_for_lock(dir, lock_timeout).map_err(failed)?;
        let db = open(dir).or_else(|what| {
            tracing::warn!(what, "rebuilding the catalogue of index files");
            match fs::remove_dir_all(dir) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error.to_string()),
                _ => open(dir),
            }
        });
        Ok(Self { db: Mutex::new(Some(db.map_err(failed)?)) })
    }

    /// Returns the number and checksum of each listed index file, or `None` if there is no
    /// catalogue.
    pub(super) fn files(&self) -> Option<BTreeMap<u64, u64>> {
        let files = self.with_db(|db| db.iter().map(|file| file.map(decode_entry)).collect())?;
        Some(files).filter(|files: &BTreeMap<u64, u64>| !files.is_empty())
    }

    /// Replaces the catalogue's contents.
    pub(super) fn reset(&self, files: &BTreeMap<u64, u64>) {
        self.with_db(|db| {
            db.clear()?;
            for (number, checksum) in files {
                db.insert(number.to_be_bytes(), &checksum.to_be_bytes())?;
            }
            db.flush()
        });
    }

    /// Durably lists an index file in the catalogue.
    pub(super) fn add(&self, number: u64, checksum: u64) {
        self.with_db(|db| {
            db.insert(number.to_be_bytes(), &checksum.to_be_bytes())?;
            db.flush()
        });
    }

    /// Removes an index file from the catalogue. This need not be durable, because entries for
    /// missing files are ignored.
    pub(super) fn remove(&self, number: u64) {
        self.with_db(|db| db.remove(number.to_be_bytes()));
    }

    /// Runs an operation on the database. After an error, the catalogue is disabled until the next
    /// startup, which rebuilds any unlisted files.
    fn with_db<T>(&self, work: impl FnOnce(&sled::Db) -> sled::Result<T>) -> Option<T> {
        let mut held = self.db.lock().unwrap_or_else(PoisonError::into_inner);
        let db = held.as_ref()?;
        match catch_sled_panic(|| work(db)) {
            Ok(done) => Some(done),
            Err(what) => {
                tracing::error!(what, "the catalogue of index files is unusable");
                *held = None;
                None
            }
        }
    }
}

fn decode_entry((number, checksum): (sled::IVec, sled::IVec)) -> (u64, u64) {
    // Map malformed entries to a value that matches no file.
    let number_of = |bytes: sled::IVec| (*bytes).try_into().map_or(u64::MAX, u64::from_be_bytes);
    (number_of(number), number_of(checksum))
}

/// Converts a `sled` panic into an error.
fn catch_sled_panic<T>(work: impl FnOnce() -> sled::Result<T>) -> Result<T, String> {
    match contain_panic(work) {
        Ok(done) => done.map_err(|error| error.to_string()),
        Err(_) => Err("sled panicked".into()),
    }
}

fn open(dir: &Path) -> Result<sled::Db, String> {
    // Entries that must be durable are flushed explicitly.
    let config = sled::Config::new().path(dir).cache_capacity(CACHE_BYTES).flush_every_ms(None);
    catch_sled_panic(|| config.open())
}

/// Waits until a catalogue's lock is free.
///
/// `sled` locks the file `db` in its directory, releases the lock some time after the last handle
/// is dropped, and signals a held lock only through an error message.
#[expect(
    clippy::disallowed_methods,
    reason = "waits for an OS file lock, which is never simulated"
)]
pub(crate) fn wait_for_lock(dir: &Path, lock_timeout: Duration) -> Result<(), String> {
    let Ok(file) = fs::File::open(dir.join("db")) else { return Ok(()) };
    let started_at = Instant::now();
    while let Err(fs::TryLockError::WouldBlock) = file.try_lock() {
        if started_at.elapsed() >= lock_timeout {
            return Err("already open in this or another process".into());
        }
        thread::sleep(LOCK_POLL_INTERVAL);
    }
    // Closing the file releases the lock.
    Ok(())
}
