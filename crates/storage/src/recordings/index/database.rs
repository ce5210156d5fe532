//! The part of the recording index that is stored in `sled`.
//!
//! | key | value |
//! |---|---|
//! | `h`, hour | the hour's [`HourHeader`] |
//! | `g`, hour | the hour's [groups](PartGroup) |
//! | `c`, bucket, day | a fingerprint of the contact and the start of each of the bucket's parts |
//! | `s`, day | the stamp of the day's directory; absent while the day has unsaved changes |
//!
//! `sled` keeps deleted bytes, so nothing here identifies a person. It also keeps an entry in
//! memory for each page of at most 16 values, and evicts pages only after 64 accesses to one of
//! 256 cache shards. Values must therefore be neither numerous nor large. With [`BUCKETS`] values a
//! day, 100,000 parts take about 100 pages of 8 KB.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, io};

use prost::Message;

use super::summary::{PartGroup, PartTotals};
use crate::panics::contain_panic;
use crate::recordings::files::{create_private_dir, if_present};
use crate::recordings::name::{DAY_MS, HOUR_MS, HOURS_PER_DAY};
use crate::recordings::{PartName, lock};
use crate::records::wait_for_lock;

/// The number of ranges into which the contacts' hashes are divided.
pub(super) const BUCKETS: u16 = 1_024;
const CACHE_BYTES: u64 = 4 << 20;
/// The amount of writes after which the database is reopened. `sled` takes a snapshot only when it
/// opens, and otherwise replays everything since then at the next start.
const REOPEN_BYTES: usize = 32 << 20;
const LOCK_TIMEOUT: Duration = Duration::from_secs(10);
const HEADER: u8 = b'h';
const GROUPS: u8 = b'g';
const CONTACTS: u8 = b'c';
const STAMP: u8 = b's';

/// Describes an hour's saved tables.
#[derive(Clone, Copy, PartialEq, Message)]
pub(in crate::recordings) struct HourHeader {
    #[prost(message, required, tag = "1")]
    pub totals: PartTotals,
    /// The checksum of the table of parts.
    #[prost(fixed64, tag = "2")]
    pub checksum: u64,
    /// Whether the tables omit word filters that the metadata files have.
    #[prost(bool, tag = "3")]
    pub lacks_words: bool,
    /// Whether the tables omit customers that the metadata files have.
    #[prost(bool, tag = "4")]
    pub lacks_customers: bool,
}

#[derive(Message)]
struct GroupList {
    #[prost(message, repeated, tag = "1")]
    groups: Vec<PartGroup>,
}

/// The new content of an hour.
pub(super) struct HourUpdate {
    pub hour: u64,
    /// `None` if the hour has no parts.
    pub header: Option<HourHeader>,
    pub groups: Vec<PartGroup>,
    pub names: Vec<PartName>,
    /// The buckets in which the hour has gained or lost a part.
    pub changed_buckets: BTreeSet<u16>,
}

struct Connection {
    db: sled::Db,
    written_bytes: usize,
}

pub(super) struct IndexDatabase {
    dir: PathBuf,
    /// `None` after a failure, until the database is [recreated](Self::recreate).
    connection: Mutex<Option<Connection>>,
    /// Mirrors `connection`, so that a status check never waits for the disk.
    is_open: AtomicBool,
}

pub(super) fn bucket_of(contact_hash: u128) -> u16 {
    (contact_hash >> 64) as u16 % BUCKETS
}

fn key(kind: u8, number: u64) -> Vec<u8> {
    [&[kind][..], &number.to_be_bytes()[..]].concat()
}

fn bucket_prefix(bucket: u16) -> Vec<u8> {
    [&[CONTACTS][..], &bucket.to_be_bytes()[..]].concat()
}

fn malformed() -> sled::Error {
    sled::Error::Unsupported("malformed entry".into())
}

/// Decodes the number with which a key or value ends.
fn last_number(bytes: &[u8]) -> sled::Result<u64> {
    bytes.last_chunk().copied().map(u64::from_be_bytes).ok_or_else(malformed)
}

/// Encodes a part as its contact's fingerprint and its time of day.
fn encode_part(name: PartName) -> [u8; 8] {
    ((u64::from(name.contact_hash as u32) << 32) | (name.started_ms % DAY_MS)).to_be_bytes()
}

/// Returns the contact's fingerprint and the start of an encoded part of `day`.
fn decode_part(day: u64, part: [u8; 8]) -> (u32, u64) {
    let part = u64::from_be_bytes(part);
    ((part >> 32) as u32, day.saturating_mul(DAY_MS).saturating_add(part & 0xffff_ffff))
}

/// Returns the key and the new value of a bucket, unless it stays the same. `parts` are added, and
/// replace those of `replaced_hour`.
fn merge_bucket(
    db: &sled::Db,
    bucket: u16,
    day: u64,
    mut parts: Vec<[u8; 8]>,
    replaced_hour: Option<u64>,
) -> sled::Result<Option<(Vec<u8>, Vec<u8>)>> {
    let key = [bucket_prefix(bucket), day.to_be_bytes().to_vec()].concat();
    let value = db.get(&key)?.unwrap_or_default();
    let previous = value.as_chunks::<8>().0;
    let is_kept = |part: &[u8; 8]| Some(decode_part(day, *part).1 / HOUR_MS) != replaced_hour;
    parts.extend(previous.iter().copied().filter(is_kept));
    parts.sort_unstable();
    parts.dedup();
    Ok((parts != previous).then(|| (key, parts.into_flattened())))
}

/// Converts `sled`'s errors and panics.
fn contain<T>(work: impl FnOnce() -> sled::Result<T>) -> io::Result<T> {
    contain_panic(work).map_err(|_| io::Error::other("sled panicked"))?.map_err(io::Error::other)
}

impl IndexDatabase {
    /// Opens the database, and replaces a corrupt one. Fails only if it is already open.
    pub fn open(dir: PathBuf) -> io::Result<Self> {
        wait_for_lock(&dir, LOCK_TIMEOUT).map_err(io::Error::other)?;
        let database = Self { dir, connection: Mutex::default(), is_open: AtomicBool::default() };
        if let Err(error) = database.connect(&mut lock(&database.connection)) {
            tracing::warn!(%error, "cannot open the recording index; rebuilding it");
        }
        if !database.is_open() {
            database.recreate();
        }
        Ok(database)
    }

    fn connect(&self, connection: &mut Option<Connection>) -> io::Result<()> {
        let connected = self.open_sled().map(|db| Connection { db, written_bytes: 0 });
        self.is_open.store(connected.is_ok(), Ordering::Relaxed);
        connected.map(|connected| *connection = Some(connected))
    }

    fn open_sled(&self) -> io::Result<sled::Db> {
        create_private_dir(&self.dir)?;
        wait_for_lock(&self.dir, LOCK_TIMEOUT).map_err(io::Error::other)?;
        let config = sled::Config::new().path(&self.dir).cache_capacity(CACHE_BYTES);
        contain(|| config.flush_every_ms(None).open())
    }

    pub fn is_open(&self) -> bool {
        self.is_open.load(Ordering::Relaxed)
    }

    /// Replaces a failed database with an empty one, if the volume allows it.
    pub fn recreate(&self) {
        let removed = if_present(fs::remove_dir_all(&self.dir));
        if let Err(error) = removed.and_then(|_| self.connect(&mut lock(&self.connection))) {
            tracing::error!(%error, "cannot create the recording index; will retry");
        }
    }

    /// Runs `work`. Any failure closes the database.
    fn with_connection<T>(
        &self,
        work: impl FnOnce(&mut Connection) -> sled::Result<T>,
    ) -> io::Result<T> {
        let mut held = lock(&self.connection);
        let mut open = held.take().ok_or_else(|| io::Error::other("the index is not open"))?;
        // Closing the database may panic too.
        let result = contain(|| {
            let done = work(&mut open)?;
            Ok((done, Some(open).filter(|open| open.written_bytes < REOPEN_BYTES)))
        });
        let result = result.and_then(|(done, open)| {
            *held = open;
            if held.is_none() {
                self.connect(&mut held)?;
            }
            Ok(done)
        });
        result.inspect_err(|error| {
            self.is_open.store(false, Ordering::Relaxed);
            tracing::error!(%error, "the recording index failed, and will be rebuilt");
        })
    }

    fn read_all<T>(
        &self,
        kind: u8,
        decode: impl Fn(&[u8]) -> sled::Result<T>,
    ) -> io::Result<BTreeMap<u64, T>> {
        self.with_connection(|Connection { db, .. }| {
            let mut all = BTreeMap::new();
            for entry in db.scan_prefix([kind]) {
                let (key, value) = entry?;
                all.insert(last_number(&key)?, decode(&value)?);
            }
            Ok(all)
        })
    }

    pub fn headers(&self) -> io::Result<BTreeMap<u64, HourHeader>> {
        self.read_all(HEADER, |value| HourHeader::decode(value).map_err(|_| malformed()))
    }

    pub fn stamps(&self) -> io::Result<BTreeMap<u64, u64>> {
        self.read_all(STAMP, last_number)
    }

    pub fn groups(&self, hour: u64) -> io::Result<Vec<PartGroup>> {
        self.with_connection(|Connection { db, .. }| {
            let value = db.get(key(GROUPS, hour))?.unwrap_or_default();
            GroupList::decode(&value[..]).map(|list| list.groups).map_err(|_| malformed())
        })
    }

    /// Returns the starts of a contact's saved parts. Rarely, a start belongs to another contact or
    /// to a deleted part.
    pub fn starts_of(&self, contact_hash: u128) -> io::Result<Vec<u64>> {
        self.with_connection(|Connection { db, .. }| {
            let mut starts = Vec::new();
            for entry in db.scan_prefix(bucket_prefix(bucket_of(contact_hash))) {
                let (key, value) = entry?;
                let day = last_number(&key)?;
                let parts = value.as_chunks::<8>().0.iter().map(|part| decode_part(day, *part));
                let own = parts.filter(|(fingerprint, _)| *fingerprint == contact_hash as u32);
                starts.extend(own.map(|(_, started_ms)| started_ms));
            }
            Ok(starts)
        })
    }

    /// Durably sets or removes a day's stamp.
    pub fn put_stamp(&self, day: u64, stamp: Option<u64>) -> io::Result<()> {
        self.with_connection(|Connection { db, .. }| {
            match stamp {
                Some(stamp) => db.insert(key(STAMP, day), stamp.to_be_bytes().to_vec())?,
                None => db.remove(key(STAMP, day))?,
            };
            db.flush().map(drop)
        })
    }

    /// Adds parts of `day` to the contact look-up. Doing so before their hours are saved writes each
    /// value once, instead of once for each hour.
    pub fn add_parts(&self, day: u64, names: &[PartName]) -> io::Result<()> {
        let mut buckets = BTreeMap::<u16, Vec<[u8; 8]>>::new();
        for name in names {
            buckets.entry(bucket_of(name.contact_hash)).or_default().push(encode_part(*name));
        }
        self.with_connection(|Connection { db, written_bytes }| {
            for (bucket, parts) in buckets {
                if let Some((key, value)) = merge_bucket(db, bucket, day, parts, None)? {
                    *written_bytes += key.len() + value.len();
                    db.insert(key, value)?;
                }
            }
            Ok(())
        })
    }

    /// Replaces an hour atomically and durably, and removes its day's stamp.
    pub fn put_hour(&self, update: HourUpdate) -> io::Result<()> {
        let HourUpdate { hour, header, groups, names, changed_buckets } = update;
        let day = hour / HOURS_PER_DAY;
        let mut buckets: BTreeMap<u16, Vec<[u8; 8]>> =
            changed_buckets.into_iter().map(|bucket| (bucket, Vec::new())).collect();
        for name in names {
            if let Some(parts) = buckets.get_mut(&bucket_of(name.contact_hash)) {
                parts.push(encode_part(name));
            }
        }
        let mut values = vec![
            (key(STAMP, day), Vec::new()),
            (key(HEADER, hour), header.map(|header| header.encode_to_vec()).unwrap_or_default()),
            (key(GROUPS, hour), GroupList { groups }.encode_to_vec()),
        ];
        self.with_connection(|Connection { db, written_bytes }| {
            for (bucket, parts) in buckets {
                values.extend(merge_bucket(db, bucket, day, parts, Some(hour))?);
            }
            let mut batch = sled::Batch::default();
            for (key, value) in values {
                *written_bytes += key.len() + value.len();
                if value.is_empty() { batch.remove(key) } else { batch.insert(key, value) }
            }
            db.apply_batch(batch)?;
            db.flush().map(drop)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reopening_after_many_writes_keeps_the_content() {
        let dir = tempfile::tempdir().unwrap();
        let database = IndexDatabase::open(dir.path().join("db")).unwrap();
        for hour in 0..5 {
            let name = |at: u16| PartName {
                started_ms: hour * HOUR_MS,
                contact_hash: u128::from(at) << 64,
            };
            lock(&database.connection).as_mut().unwrap().written_bytes = REOPEN_BYTES;
            let (names, changed_buckets) =
                ((0..BUCKETS).map(name).collect(), (0..BUCKETS).collect());
            let (header, groups) = (Some(HourHeader::default()), Vec::new());
            database.put_hour(HourUpdate { hour, header, groups, names, changed_buckets }).unwrap();
            assert_eq!(lock(&database.connection).as_ref().unwrap().written_bytes, 0);
        }
        assert_eq!(database.starts_of(0).unwrap(), [0, 1, 2, 3, 4].map(|hour| hour * HOUR_MS));
    }
}
