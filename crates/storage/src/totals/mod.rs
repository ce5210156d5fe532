//! The store of daily totals, a local cache in `sled` that the node rebuilds from the records.
//!
//! ```text
//! 0        | kind | day's start | day's end           →  stamp | checksum of each part
//! 1 + part | kind | day's start | day's end | number  →  a chunk of that part
//! ```
//!
//! A total has several parts, which are opaque here and are read separately. The checksums reject a
//! total that a crash has left half-written. After any failure of `sled`, the whole database is
//! deleted.
//!
//! `sled` keeps deleted bytes, so totals must contain no customer data.

#[cfg(test)]
mod tests;

use std::ops::Range;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::{fs, io};

use acd::time::LogTime;
use tokio::sync::Notify;
use xxhash_rust::xxh3::xxh3_64;

use crate::disk::RealDisk;
use crate::error::StorageError;
use crate::panics::contain_panic;

/// The subdirectory of the data directory that holds the daily totals.
pub const TOTALS_DIR: &str = "totals";
/// The size of `sled`'s page cache, in bytes.
const CACHE_BYTES: u64 = 4 << 20;
/// The maximum size of a value, in bytes. `sled` loads and rewrites pages of up to 16 values, and
/// caches several pages in each of 256 shards whatever their size, so large values would fill memory.
const CHUNK_BYTES: usize = 2 << 10;
/// The first byte of the key of a total's manifest.
const MANIFEST: u8 = 0;
/// The checksum of an empty part, which has no chunks.
const EMPTY: u64 = 0;

/// Identifies a daily total.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TotalKey {
    /// Distinguishes the totals of one day.
    pub kind: u8,
    pub day: Range<LogTime>,
}

impl TotalKey {
    fn encode(&self, prefix: u8) -> Vec<u8> {
        let Self { kind, day } = self;
        [&[prefix, *kind][..], &day.start.0.to_be_bytes(), &day.end.0.to_be_bytes()].concat()
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let ([_, kind], rest) = bytes.split_first_chunk::<2>()?;
        let time = |bytes: &[u8; 8]| LogTime(u64::from_be_bytes(*bytes));
        Some(Self { kind: *kind, day: time(rest.first_chunk()?)..time(rest.last_chunk()?) })
    }

    /// Returns the common prefix of the keys of a part's chunks.
    fn part_prefix(&self, part: usize) -> Vec<u8> {
        self.encode(MANIFEST + 1 + part as u8)
    }
}

/// Identifies the records from which a daily total was computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TotalStamp {
    /// The time of the oldest record on which the total depends.
    pub since: LogTime,
    /// A [fingerprint](crate::records::Fingerprints) of those records.
    pub fingerprint: u128,
}

/// The stamp of a daily total, and the checksums of its parts.
struct Manifest {
    stamp: TotalStamp,
    checksums: Vec<u64>,
}

impl Manifest {
    fn encode(&self) -> Vec<u8> {
        let TotalStamp { since, fingerprint } = self.stamp;
        let mut bytes = [&since.0.to_be_bytes()[..], &fingerprint.to_be_bytes()].concat();
        bytes.extend(self.checksums.iter().flat_map(|checksum| checksum.to_be_bytes()));
        bytes
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (since, rest) = bytes.split_first_chunk()?;
        let (fingerprint, rest) = rest.split_first_chunk()?;
        let stamp = TotalStamp {
            since: LogTime(u64::from_be_bytes(*since)),
            fingerprint: u128::from_be_bytes(*fingerprint),
        };
        let checksums = rest.as_chunks::<8>().0.iter().copied().map(u64::from_be_bytes).collect();
        Some(Self { stamp, checksums })
    }

    fn read(db: &sled::Db, key: &TotalKey) -> sled::Result<Option<Self>> {
        Ok(db.get(key.encode(MANIFEST))?.and_then(|bytes| Self::decode(&bytes)))
    }
}

/// A node's daily totals. The default is disabled and stores nothing, as in simulations.
///
/// The database is created by the first write and opened by the first use. Methods that access it
/// block.
#[derive(Default)]
pub struct TotalsStore {
    dir: Option<PathBuf>,
    db: Mutex<Option<sled::Db>>,
    refresh_due: Notify,
    pending: Mutex<Option<usize>>,
}

impl TotalsStore {
    /// Returns the store of a data directory.
    pub fn new(disk: &RealDisk) -> Self {
        Self { dir: Some(disk.root().join(TOTALS_DIR)), ..Self::default() }
    }

    pub fn is_enabled(&self) -> bool {
        self.dir.is_some()
    }

    /// Returns the stamp of a total, or `None` if the total is not stored.
    pub fn stamp(&self, key: &TotalKey) -> Option<TotalStamp> {
        self.with_existing_db(|db| Manifest::read(db, key))?.map(|manifest| manifest.stamp)
    }

    /// Returns one part of a total, or `None` unless it is stored intact with the given `stamp`.
    pub fn part(&self, key: &TotalKey, stamp: TotalStamp, part: usize) -> Option<Vec<u8>> {
        self.with_existing_db(|db| {
            let manifest = Manifest::read(db, key)?.filter(|manifest| manifest.stamp == stamp);
            let Some(expected) = manifest.and_then(|it| it.checksums.get(part).copied()) else {
                return Ok(None);
            };
            let mut bytes = Vec::new();
            if expected != EMPTY {
                for chunk in db.scan_prefix(key.part_prefix(part)).values() {
                    bytes.extend_from_slice(&chunk?);
                }
            }
            if checksum(&bytes) == expected {
                return Ok(Some(bytes));
            }
            tracing::warn!(day = key.day.start.0, "discarding a damaged daily total");
            remove_total(db, key).map(|()| None)
        })?
    }

    /// Stores or replaces a total, which is durable after [`flush`](Self::flush).
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`], after which all totals are deleted.
    pub fn put(
        &self,
        key: &TotalKey,
        stamp: TotalStamp,
        parts: &[Vec<u8>],
    ) -> Result<(), StorageError> {
        self.with_db(|db| {
            remove_total(db, key)?;
            for (part, bytes) in parts.iter().enumerate().filter(|(_, bytes)| !bytes.is_empty()) {
                let prefix = key.part_prefix(part);
                // An interrupted write may have left chunks that no manifest lists.
                remove_prefix(db, &prefix)?;
                for (number, chunk) in (0_u32..).zip(bytes.chunks(CHUNK_BYTES)) {
                    db.insert([&prefix[..], &number.to_be_bytes()].concat(), chunk)?;
                }
            }
            let checksums = parts.iter().map(|bytes| checksum(bytes)).collect();
            db.insert(key.encode(MANIFEST), Manifest { stamp, checksums }.encode()).map(drop)
        })
    }

    /// Deletes the totals for which `is_wanted` returns `false`.
    pub fn retain(&self, is_wanted: impl Fn(&TotalKey) -> bool) {
        self.with_existing_db(|db| {
            for key in db.scan_prefix([MANIFEST]).keys() {
                if let Some(key) = TotalKey::decode(&key?).filter(|key| !is_wanted(key)) {
                    remove_total(db, &key)?;
                }
            }
            Ok(())
        });
    }

    /// Makes the stored totals durable.
    pub fn flush(&self) {
        self.with_existing_db(|db| db.flush());
    }

    /// Signals that totals may be missing or stale.
    pub fn request_refresh(&self) {
        self.refresh_due.notify_one();
    }

    /// Waits until a refresh is [requested](Self::request_refresh).
    pub async fn wait_for_refresh(&self) {
        self.refresh_due.notified().await;
    }

    /// Returns the number of totals that wait to be computed, or `None` before the first refresh.
    pub fn pending(&self) -> Option<usize> {
        *self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn set_pending(&self, count: usize) {
        *self.pending.lock().unwrap_or_else(PoisonError::into_inner) = Some(count);
    }

    /// Runs `work` on the database, if there is one. A failure is logged and leaves no totals, so
    /// `None` is correct in both cases.
    fn with_existing_db<T>(&self, work: impl FnOnce(&sled::Db) -> sled::Result<T>) -> Option<T> {
        if !self.dir.as_ref()?.exists() {
            return None;
        }
        self.with_db(work).ok()
    }

    /// Runs `work` on the database, opening or creating it first. Deletes it after a failure.
    fn with_db<T>(
        &self,
        work: impl FnOnce(&sled::Db) -> sled::Result<T>,
    ) -> Result<T, StorageError> {
        let failed = |what: String| StorageError::io("access", TOTALS_DIR)(io::Error::other(what));
        let dir = self.dir.as_ref().ok_or_else(|| failed("daily totals are disabled".into()))?;
        let mut held = self.db.lock().unwrap_or_else(PoisonError::into_inner);
        let done = contain_panic(|| {
            // The database is dropped on failure, which may panic too.
            let db = match held.take() {
                Some(db) => db,
                None => {
                    let config = sled::Config::new().path(dir).cache_capacity(CACHE_BYTES);
                    config.flush_every_ms(None).open()?
                }
            };
            let done = work(&db)?;
            *held = Some(db);
            Ok::<_, sled::Error>(done)
        });
        let what = match done {
            Ok(Ok(done)) => return Ok(done),
            Ok(Err(error)) => error.to_string(),
            Err(_) => "sled panicked".to_owned(),
        };
        tracing::warn!(what, "the daily totals are unusable and will be rebuilt");
        if let Err(error) = fs::remove_dir_all(dir) {
            tracing::warn!(%error, "failed to delete the daily totals");
        }
        self.request_refresh();
        Err(failed(what))
    }
}

fn checksum(bytes: &[u8]) -> u64 {
    if bytes.is_empty() { EMPTY } else { xxh3_64(bytes).max(EMPTY + 1) }
}

fn remove_total(db: &sled::Db, key: &TotalKey) -> sled::Result<()> {
    let Some(manifest) = Manifest::read(db, key)? else { return Ok(()) };
    for (part, checksum) in manifest.checksums.into_iter().enumerate() {
        if checksum != EMPTY {
            remove_prefix(db, &key.part_prefix(part))?;
        }
    }
    db.remove(key.encode(MANIFEST)).map(drop)
}

fn remove_prefix(db: &sled::Db, prefix: &[u8]) -> sled::Result<()> {
    db.scan_prefix(prefix).keys().try_for_each(|key| db.remove(key?).map(drop))
}
