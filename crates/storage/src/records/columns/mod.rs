//! Column files: a derived Parquet file per segment, which searches scan instead of the records.
//!
//! ```text
//! segment ─▶ rows ─▶ columns/<range>-<segment's fingerprint>-<file's checksum>.parquet
//! search: columns ─▶ candidates ─▶ their records ─▶ the caller's exact comparison
//! ```
//!
//! Columns only rule records out, so results do not depend on them: a segment whose file is missing
//! or corrupt is scanned record by record, and the file is rebuilt in the background.
//!
//! The files hold customer data. Each is durably removed before its segment is rewritten, so
//! retention and erasure need no rules for them. Release 0.1.5 would not remove them, so none is
//! written before the upgrade is finalised.

mod amendments;
mod file;
mod filter;
mod rows;
mod search;
#[cfg(test)]
mod tests;
mod upkeep;
mod view;

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use parquet::errors::ParquetError;
use tokio::sync::Notify;
use xxhash_rust::xxh3::xxh3_64;

use self::amendments::{IdFilter, SegmentAmendments, has_searchable_content};
use self::file::ColumnFile;
pub use self::filter::{ColumnFilter, SearchTarget};
pub use self::rows::{CUSTOMER_ATTRIBUTES, Tag, is_number, searchable_text};
pub use self::search::SearchRange;
pub use self::view::RecordView;
use super::{LoggedRecord, SegmentIdentity};
use crate::disk::Disk;
use crate::error::StorageError;
use crate::framed::{self, TEMPORARY_SUFFIX, path};

/// The subdirectory of the data directory that holds the column files.
pub const COLUMN_DIR: &str = "columns";
/// The end of a column file's name. Raise its version when the schema or the normalisation of text
/// changes, so that all files are rebuilt.
const SUFFIX: &str = ".v1.parquet";

/// The column files of a record store, and the ids that have [loose](amendments) amendments.
pub(super) struct Columns {
    disk: Arc<dyn Disk>,
    /// The valid files, by the first log index of their segment.
    files: Mutex<BTreeMap<u64, FileName>>,
    loose: Mutex<LooseAmendments>,
    /// Notified when a segment needs a file.
    maintenance_due: Notify,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct FileName {
    segment: SegmentIdentity,
    /// The XXH3-64 of the whole file. Parquet's own checksums omit page headers and the footer, and
    /// its reader may panic if those are corrupt.
    checksum: u64,
}

impl FileName {
    /// Returns the start of the name of every file of the segment at log index `first`.
    fn prefix(first: u64) -> String {
        format!("{first:020}-")
    }

    fn text(&self) -> String {
        let Self { segment: SegmentIdentity { from, to, checksum: fingerprint, .. }, checksum } =
            self;
        format!("{}{to:020}-{fingerprint:032x}-{checksum:016x}{SUFFIX}", Self::prefix(*from))
    }

    /// Parses a name. Returns `None` unless it belongs to one of `segments`, which are in log order.
    fn parse(name: &str, segments: &[SegmentIdentity]) -> Option<Self> {
        let first: u64 = name.split_once('-')?.0.parse().ok()?;
        let at = segments.binary_search_by_key(&first, |segment| segment.from).ok()?;
        let checksum = name.strip_suffix(SUFFIX)?.rsplit_once('-')?.1;
        let checksum = u64::from_str_radix(checksum, 16).ok()?;
        Some(Self { segment: segments[at], checksum }).filter(|parsed| parsed.text() == name)
    }
}

#[derive(Default)]
struct LooseAmendments {
    /// The contact ids of the loose amendments in all registered segments.
    ids: IdFilter,
    /// The registered segments by first log index, each with whether it has loose notes or
    /// dispositions.
    segments: BTreeMap<u64, bool>,
}

impl Columns {
    /// Lists the files of `segments`, and durably removes all others.
    pub(super) fn open(
        disk: Arc<dyn Disk>,
        segments: &[SegmentIdentity],
    ) -> Result<Self, StorageError> {
        let (mut files, mut stale) = (BTreeMap::new(), Vec::new());
        for name in disk.list(COLUMN_DIR).map_err(StorageError::io("list", COLUMN_DIR))? {
            match FileName::parse(&name, segments) {
                Some(parsed) => {
                    stale.extend(files.insert(parsed.segment.from, parsed).map(|twin| twin.text()));
                }
                None => stale.push(name),
            }
        }
        let (files, loose) = (Mutex::new(files), Mutex::default());
        let columns = Self { disk, files, loose, maintenance_due: Notify::new() };
        if !stale.is_empty() {
            columns.remove_durably(&stale)?;
        }
        Ok(columns)
    }

    fn files(&self) -> MutexGuard<'_, BTreeMap<u64, FileName>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn loose(&self) -> MutexGuard<'_, LooseAmendments> {
        // Poisoning is harmless: a segment is registered only after its ids.
        self.loose.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn file_of(&self, segment: &SegmentIdentity) -> Option<FileName> {
        self.files().get(&segment.from).copied().filter(|name| name.segment == *segment)
    }

    /// Registers the records of a new or rewritten segment, and schedules its file.
    pub(super) fn on_segment_written(&self, first: u64, records: &[&LoggedRecord]) {
        self.register_records(first, records);
        self.maintenance_due.notify_one();
    }

    /// Registers the loose amendments among all `records` of the segment at log index `first`.
    fn register_records(&self, first: u64, records: &[&LoggedRecord]) {
        let loose = SegmentAmendments::of(records.iter().copied()).loose;
        let has_content = loose.iter().any(|(_, logged)| has_searchable_content(logged));
        self.register(first, loose.iter().map(|(id, _)| *id), has_content);
    }

    fn register(&self, first: u64, ids: impl Iterator<Item = u64>, has_content: bool) {
        let mut loose = self.loose();
        ids.for_each(|id| loose.ids.insert(id));
        *loose.segments.entry(first).or_default() |= has_content;
    }

    fn is_registered(&self, first: u64) -> bool {
        self.loose().segments.contains_key(&first)
    }

    /// Runs `read` on a segment's file. Returns `None` if the segment has no usable file.
    fn read<T>(
        &self,
        segment: &SegmentIdentity,
        read: impl FnOnce(&ColumnFile) -> Result<T, ParquetError>,
    ) -> Option<T> {
        let name = self.file_of(segment)?;
        let full = path(COLUMN_DIR, &name.text());
        let loaded = self.load(&full, name.checksum).map_err(ParquetError::from);
        let error = match loaded.and_then(ColumnFile::open).and_then(|file| read(&file)) {
            Ok(value) => return Some(value),
            Err(error) => error,
        };
        let mut files = self.files();
        // Otherwise the file was removed because its segment is being rewritten.
        if files.get(&segment.from) == Some(&name) {
            files.remove(&segment.from);
            drop(files);
            tracing::warn!(%error, file = full, "column file is unreadable; rebuilding it");
            // A leftover is replaced by the rebuild, and removed with its segment's records.
            let _ = self.disk.remove(&full);
            self.maintenance_due.notify_one();
        }
        None
    }

    fn load(&self, full: &str, checksum: u64) -> io::Result<Bytes> {
        let file = self.disk.open(full)?;
        let mut bytes = vec![0; file.length()? as usize];
        let read = file.read_at(0, &mut bytes)?;
        if read < bytes.len() || xxh3_64(&bytes) != checksum {
            return Err(io::Error::new(ErrorKind::InvalidData, "checksum mismatch"));
        }
        Ok(bytes.into())
    }

    /// Stores a segment's file. It is not synced, since the checksum detects a torn file.
    fn write(&self, segment: SegmentIdentity, bytes: &[u8]) -> Result<(), StorageError> {
        let name = FileName { segment, checksum: xxh3_64(bytes) };
        let full = path(COLUMN_DIR, &name.text());
        framed::write_unsynced(&*self.disk, &format!("{full}{TEMPORARY_SUFFIX}"), &full, [bytes])?;
        self.files().insert(segment.from, name);
        Ok(())
    }

    /// Durably removes every file of the segment at log index `first`, including leftovers of failed
    /// writes and removals.
    pub(super) fn remove(&self, first: u64) -> Result<(), StorageError> {
        self.files().remove(&first);
        let mut names = self.disk.list(COLUMN_DIR).map_err(StorageError::io("list", COLUMN_DIR))?;
        let prefix = FileName::prefix(first);
        names.retain(|name| name.starts_with(&prefix));
        // Sync even without files, because an earlier removal may not be durable yet.
        self.remove_durably(&names)
    }

    fn remove_durably(&self, names: &[String]) -> Result<(), StorageError> {
        let allow_missing = |result: io::Result<()>| match result {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            result => result,
        };
        for name in names {
            let full = path(COLUMN_DIR, name);
            allow_missing(self.disk.remove(&full)).map_err(StorageError::io("remove", &full))?;
        }
        allow_missing(self.disk.sync_dir(COLUMN_DIR)).map_err(StorageError::io("sync", COLUMN_DIR))
    }
}
