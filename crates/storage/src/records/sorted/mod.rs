//! The on-disk record index: one sorted file per new segment, merged into larger files in the
//! background.
//!
//! ```text
//! segment ──▶ index file of its keys ──▶ merged with others ──▶ merged again …
//!                      └─────────── lookups search all files ───────────┘
//! ```
//!
//! Only erasure changes an index file. Each file lists its segments with their checksums. Every
//! segment is *live* in exactly one file, and its keys in other files are ignored. This one rule
//! handles deleted segments, a crash between a merge and the removal of its inputs, externally
//! replaced segments and new key kinds. A file with no live segment is removed.
//!
//! Startup reads only the [catalogue](catalogue) and the file headers. A search reads and verifies
//! a few blocks of each file. A file with a corrupt block is deleted and its segments are
//! reindexed.

mod block;
mod catalogue;
mod cursor;
mod erasure_key;
mod file;
mod merge;
mod redaction;
mod reverse_cursor;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};

use self::catalogue::Catalogue;
pub(crate) use self::catalogue::wait_for_lock;
use self::cursor::{Cursor, MergeCursor};
use self::file::{IndexFile, IndexHeader, IndexWriter};
use self::merge::{IndexMerge, MergeStrategy};
use self::reverse_cursor::ReverseCursor;
use super::index::erasure_keys::ERASURE_KIND;
use super::index::{IndexPair, KINDS, RecordIndex, RecordPosition, SegmentFilter};
use super::keys::{SegmentKeys, encode_key};
use super::segments::SegmentIdentity;
use crate::disk::{Disk, RealDisk};
use crate::error::StorageError;
use crate::framed;

/// The index subdirectory of the data directory.
pub const SORTED_INDEX_DIR: &str = "sorted-index";
/// The subdirectory of the record index that holds the catalogue of index files.
const CATALOGUE_DIR: &str = "list";
/// Target size of a block in an index file, in bytes: about 300 keys.
const BLOCK_BYTES: usize = 4 << 10;
const PARAMS: IndexParams =
    IndexParams { kinds: KINDS, block_bytes: BLOCK_BYTES, fan_in: merge::FAN_IN };

/// A record index stored in sorted files on a [`Disk`].
pub struct SortedIndex {
    disk: Arc<dyn Disk>,
    catalogue: Catalogue,
    params: IndexParams,
    state: Mutex<IndexState>,
    merge: Mutex<Option<IndexMerge>>,
    /// Read-locked by searches, so that redaction does not zero a block that they may still read.
    readers: RwLock<()>,
}

/// Parameters for new index files.
#[derive(Clone, Copy)]
struct IndexParams {
    kinds: u32,
    block_bytes: usize,
    fan_in: usize,
}

impl IndexParams {
    /// Returns the parameters of an index with the given erasure key.
    fn with_erasure_key(self, key: Option<u128>) -> Self {
        Self { kinds: self.kinds | key.map_or(0, |_| ERASURE_KIND), ..self }
    }

    /// Returns whether the index file with this `header` has every kind of key that new files get.
    fn has_all_kinds(&self, header: &IndexHeader) -> bool {
        header.kinds & self.kinds == self.kinds
    }
}

#[derive(Default)]
struct IndexState {
    /// The number to give the next index file.
    next_file_number: u64,
    files: BTreeMap<u64, LiveFile>,
    /// The segments known to the index, keyed by first log index.
    segments: BTreeMap<u64, SegmentEntry>,
    /// Segments that are not fully indexed, with the key kinds that they do have.
    unindexed: BTreeMap<u64, u32>,
    erasure_key: Option<u128>,
}

/// An index file, and which of its segments are live, meaning that searches use this file for them.
#[derive(Clone)]
struct LiveFile {
    file: Arc<IndexFile>,
    live: Arc<[bool]>,
    /// Whether the file may have keys of deleted records.
    is_stale: bool,
}

struct SegmentEntry {
    identity: SegmentIdentity,
    /// The number of the index file that serves this segment, if any.
    file: Option<u64>,
}

impl IndexState {
    fn take_number(&mut self) -> u64 {
        self.next_file_number += 1;
        self.next_file_number - 1
    }

    /// Adds an index file. It takes over searches for each of its segments that still exists, if
    /// `replaces` returns `true` for the number of the file now serving that segment.
    fn add_file(&mut self, file: IndexFile, replaces: impl Fn(Option<u64>) -> bool) {
        for segment in &file.header.segments {
            if let Some(entry) = self.segments.get_mut(&segment.from)
                && entry.identity == *segment
                && replaces(entry.file)
            {
                entry.file = Some(file.number);
            }
        }
        let live = Arc::default();
        self.files.insert(file.number, LiveFile { file: Arc::new(file), live, is_stale: false });
    }

    /// Recomputes which index file serves each segment, then drops the files that serve none and
    /// returns their numbers.
    fn prune(&mut self, params: &IndexParams) -> Vec<u64> {
        let params = params.with_erasure_key(self.erasure_key);
        let Self { files, segments, unindexed, .. } = self;
        let counts = |number: u64, segment: &SegmentIdentity| {
            segments.get(&segment.from).is_some_and(|entry| entry.file == Some(number))
        };
        for (number, held) in files.iter_mut() {
            let of_file = held.file.header.segments.iter();
            held.live = of_file.map(|segment| counts(*number, segment)).collect();
            let mut listed = held.file.header.segments.iter().zip(held.live.iter());
            held.is_stale = listed.any(|(listed, is_live)| {
                let current = || segments.get(&listed.from).map(|entry| &entry.identity);
                !is_live && current().is_none_or(|current| !is_entry_of(listed, current))
            });
        }
        let hollow = files.iter().filter(|(_, held)| !held.live.contains(&true));
        let hollow: Vec<u64> = hollow.map(|(number, _)| *number).collect();
        files.retain(|number, _| !hollow.contains(number));
        unindexed.clear();
        for (from, entry) in segments.iter() {
            let head = entry.file.and_then(|file| Some(&files.get(&file)?.file.header));
            if head.is_none_or(|head| !params.has_all_kinds(head)) {
                unindexed.insert(*from, head.map_or(0, |head| head.kinds));
            }
        }
        hollow
    }
}

/// Returns whether all keys under a header's `entry` belong to records of `segment`.
fn is_entry_of(entry: &SegmentIdentity, segment: &SegmentIdentity) -> bool {
    entry == segment || *entry == redaction::redacted(segment)
}

impl SortedIndex {
    /// Opens the index of a data directory. The files are read in [`RecordIndex::set_segments`].
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::IndexDamaged`] if the catalogue can be neither opened nor created.
    pub fn open(disk: RealDisk) -> Result<Self, StorageError> {
        let catalogue = Catalogue::open(&disk.root().join(SORTED_INDEX_DIR).join(CATALOGUE_DIR))?;
        Ok(Self::with_params(Arc::new(disk), catalogue, PARAMS))
    }

    /// Opens an index without a catalogue.
    #[cfg(test)]
    pub(super) fn on_disk(disk: Arc<dyn Disk>) -> Self {
        Self::with_params(disk, Catalogue::default(), PARAMS)
    }

    fn with_params(disk: Arc<dyn Disk>, catalogue: Catalogue, params: IndexParams) -> Self {
        let (state, merge, readers) = Default::default();
        Self { disk, catalogue, params, state, merge, readers }
    }

    fn lock(&self) -> MutexGuard<'_, IndexState> {
        // Poisoning is harmless: each change completes before anything can panic.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies `change` to the index state, then removes index files that no longer serve any
    /// segment.
    fn update(&self, change: impl FnOnce(&mut IndexState)) {
        let mut state = self.lock();
        change(&mut state);
        let hollow = state.prune(&self.params);
        drop(state);
        self.remove_files(hollow);
    }

    fn remove_files(&self, numbers: Vec<u64>) {
        for number in numbers {
            if let Err(error) = IndexFile::remove(&*self.disk, number) {
                tracing::warn!(%error, "failed to delete a record index file; leaving it until the next start");
            }
            self.catalogue.remove(number);
        }
    }

    /// Returns the files to search for keys of the same kind as `key`.
    fn files_for(
        &self,
        key: &[u8],
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<LiveFile>, StorageError> {
        let state = self.lock();
        let kind = key.first().and_then(|kind| 1_u32.checked_shl(u32::from(*kind))).unwrap_or(0);
        let mut lacking = state.unindexed.iter().filter(|(_, kinds)| *kinds & kind == 0);
        let segments = lacking.clone().count();
        // The newest segment is the most likely to be needed.
        match lacking.rfind(|(segment, _)| is_needed(**segment)) {
            None => Ok(state.files.values().cloned().collect()),
            Some(_) => Err(StorageError::Unindexed { segments }),
        }
    }

    /// Deletes a corrupt index file.
    fn discard_file(&self, number: u64) {
        self.update(|state| {
            for entry in state.segments.values_mut().filter(|entry| entry.file == Some(number)) {
                entry.file = None;
            }
        });
    }

    fn write(
        &self,
        number: u64,
        head: IndexHeader,
        keys: SegmentKeys,
    ) -> Result<IndexFile, StorageError> {
        let mut writer =
            IndexWriter::begin(self.disk.clone(), number, head, self.params.block_bytes)?;
        keys.for_each_name(|name, keys| writer.push_all(name, keys))?;
        let file = writer.finish()?;
        self.catalogue.add(number, file.header.checksum());
        Ok(file)
    }

    fn next_merge(
        &self,
        choice: MergeStrategy,
    ) -> Result<Option<IndexMerge>, (Option<u64>, StorageError)> {
        let mut state = self.lock();
        let params = self.params.with_erasure_key(state.erasure_key);
        let Some((files, level)) = choice(&state.files, &params) else {
            return Ok(None);
        };
        let files = files.into_iter().cloned().collect();
        let number = state.take_number();
        drop(state);
        IndexMerge::begin(self.disk.clone(), number, files, level, &self.params).map(Some)
    }

    /// Continues or starts a merge of index files. Returns `false` if there is nothing to merge.
    fn merge(
        &self,
        merge: &mut Option<IndexMerge>,
        strategy: MergeStrategy,
    ) -> Result<bool, (Option<u64>, StorageError)> {
        if merge.is_none() {
            *merge = self.next_merge(strategy)?;
        }
        let Some(running) = merge else { return Ok(false) };
        if !running.step()?
            && let Some(done) = merge.take()
        {
            let inputs = done.inputs.clone();
            let file = done.finish().map_err(|error| (None, error))?;
            self.catalogue.add(file.number, file.header.checksum());
            // Do not take over segments that were deleted or reindexed during the merge.
            let replaces = |now: Option<u64>| now.is_some_and(|now| inputs.contains(&now));
            self.update(|state| state.add_file(file, replaces));
        }
        Ok(true)
    }

    /// Merges index files for a few milliseconds. Returns whether more work may remain.
    fn merge_step(&self, strategy: MergeStrategy) -> Result<bool, StorageError> {
        let mut merge = self.merge.lock().unwrap_or_else(PoisonError::into_inner);
        self.merge(&mut merge, strategy).map_err(|(file, error)| {
            *merge = None;
            if let Some(number) = file {
                self.discard_file(number);
            }
            error
        })
    }
}

impl RecordIndex for SortedIndex {
    fn set_segments(&self, existing: &[SegmentIdentity]) -> Result<(), StorageError> {
        let mut merge = self.merge.lock().unwrap_or_else(PoisonError::into_inner);
        *merge = None;
        framed::remove_temporary(&*self.disk, SORTED_INDEX_DIR)?;
        let names =
            self.disk.list(SORTED_INDEX_DIR).map_err(StorageError::io("list", SORTED_INDEX_DIR))?;
        let listed = self.catalogue.files();
        let erasure_key = erasure_key::read(&*self.disk);
        let is_listed = |file: &IndexFile| {
            let checksum = listed.as_ref().map(|listed| listed.get(&file.number));
            checksum.is_none_or(|checksum| checksum == Some(&file.header.checksum()))
        };
        let mut files = Vec::new();
        let mut bad = Vec::new();
        for number in names.iter().filter_map(|name| file::parse_name(name)) {
            match IndexFile::open(&*self.disk, number) {
                // Hashes under an unknown key would hide customers from erasure.
                Ok(file) if erasure_key.is_none() && file.header.kinds & ERASURE_KIND != 0 => {
                    bad.push(file.number);
                }
                Ok(file) if is_listed(&file) => files.push(file),
                Ok(file) => {
                    tracing::warn!(
                        number,
                        "record index file is not in the catalogue; rebuilding it"
                    );
                    bad.push(file.number);
                }
                Err(error) => {
                    tracing::warn!(%error, "rebuilding record index file");
                    bad.push(number);
                }
            }
        }
        let numbers = files.iter().map(|file| file.number).chain(bad.iter().copied());
        let next_file_number = numbers.max().map_or(0, |last| last + 1);
        let valid = files.iter().map(|file| (file.number, file.header.checksum())).collect();
        if listed.is_none_or(|listed| listed != valid) {
            self.catalogue.reset(&valid);
        }
        // After a crash, several files may cover the same segment. The one with the most keys wins.
        let params = self.params.with_erasure_key(erasure_key);
        files.sort_by_key(|file| {
            (params.has_all_kinds(&file.header), file.header.level, file.number)
        });
        let entry = |identity: &SegmentIdentity| {
            (identity.from, SegmentEntry { identity: *identity, file: None })
        };
        self.update(|state| {
            *state = IndexState {
                next_file_number,
                erasure_key,
                segments: existing.iter().map(entry).collect(),
                ..IndexState::default()
            };
            for file in files {
                state.add_file(file, |_| true);
            }
        });
        self.remove_files(bad);
        Ok(())
    }

    fn unindexed(&self) -> Vec<u64> {
        self.lock().unindexed.keys().copied().collect()
    }

    fn add(&self, segment: &SegmentIdentity, mut keys: SegmentKeys) -> Result<(), StorageError> {
        let (number, erasure_key) = {
            let mut state = self.lock();
            (state.take_number(), state.erasure_key)
        };
        if let Some(key) = erasure_key {
            keys.add_erasure_keys(key);
        }
        let head = IndexHeader {
            kinds: self.params.with_erasure_key(erasure_key).kinds,
            segments: vec![*segment],
            ..IndexHeader::default()
        };
        let (file, outcome) = match self.write(number, head, keys) {
            Ok(file) => (Some(file), Ok(())),
            Err(error) => (None, Err(error)),
        };
        self.update(|state| {
            // The segment may have been replaced.
            if state.segments.get(&segment.from).is_none_or(|entry| entry.identity != *segment) {
                state
                    .segments
                    .insert(segment.from, SegmentEntry { identity: *segment, file: None });
            }
            if let Some(file) = file {
                state.add_file(file, |_| true);
            }
        });
        outcome
    }

    fn remove(&self, segment: u64) {
        self.update(|state| {
            state.segments.remove(&segment);
        });
    }

    fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        if after >= to {
            return Ok(Vec::new());
        }
        let _unchanged = self.readers.read().unwrap_or_else(PoisonError::into_inner);
        let files = self.files_for(to, is_needed)?;
        let failed = |(number, error)| {
            self.discard_file(number);
            error
        };
        let mut cursors = Vec::new();
        for LiveFile { file, live, .. } in files {
            let number = file.number;
            let cursor =
                Cursor::seek(file, live, after).map_err(|error| failed((number, error)))?;
            cursors.extend(cursor);
        }
        let mut keys = MergeCursor::new(cursors);
        let mut found = Vec::new();
        while found.len() < limit
            && let Some(Cursor { entry, segment, .. }) = keys.get()
            && entry.compare(to).is_le()
        {
            let place = RecordPosition { segment: *segment, offset: entry.offset() };
            found.push((entry.key(), place));
            keys.advance().map_err(failed)?;
        }
        Ok(found)
    }

    fn scan_back(
        &self,
        after: &[u8],
        before: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        if after >= before {
            return Ok(Vec::new());
        }
        let failed = |number, error| {
            self.discard_file(number);
            error
        };
        let mut cursors = Vec::new();
        let _unchanged = self.readers.read().unwrap_or_else(PoisonError::into_inner);
        for LiveFile { file, live, .. } in self.files_for(before, is_needed)? {
            let number = file.number;
            let cursor = ReverseCursor::seek(file, live, before);
            cursors.push(cursor.map_err(|error| failed(number, error))?);
        }
        let mut found = Vec::new();
        while found.len() < limit {
            let last = cursors.iter_mut().max_by(|a, b| a.key().cmp(&b.key()));
            let Some(last) = last.filter(|last| last.key() > Some(after)) else { break };
            let taken = last.take().map_err(|error| failed(last.file.number, error))?;
            found.extend(taken);
        }
        Ok(found)
    }

    fn lacks_kind(&self, key: &[u8]) -> bool {
        self.files_for(key, &|_| true).is_err()
    }

    fn file_count(&self) -> usize {
        self.lock().files.len()
    }

    fn needs_compaction(&self) -> bool {
        true
    }

    fn is_compaction_urgent(&self) -> bool {
        let state = self.lock();
        let unmerged = state.files.values().filter(|held| held.file.header.level == 0).count();
        !state.unindexed.is_empty() || unmerged >= merge::UNMERGED_MAX
    }

    fn compact_step(&self) -> Result<bool, StorageError> {
        self.merge_step(merge::select_by_level)
    }

    fn erasure_key(&self) -> Option<u128> {
        self.lock().erasure_key
    }

    fn set_erasure_key(&self, key: u128) -> Result<(), StorageError> {
        *self.merge.lock().unwrap_or_else(PoisonError::into_inner) = None;
        // Hashes under the previous key would hide customers from erasure.
        let files: Vec<_> = self.lock().files.values().map(|held| held.file.clone()).collect();
        for file in files.iter().filter(|file| file.header.kinds & ERASURE_KIND != 0) {
            self.discard_file(file.number);
        }
        // A failed write may have replaced the key on disk, so hash with neither key until then.
        self.update(|state| state.erasure_key = None);
        erasure_key::write(&*self.disk, key)?;
        self.update(|state| state.erasure_key = Some(key));
        Ok(())
    }

    fn redact(&self, replaced: &SegmentIdentity, mut deleted: SegmentKeys) {
        let mut merge = self.merge.lock().unwrap_or_else(PoisonError::into_inner);
        let state = self.lock();
        let current = state.segments.get(&replaced.from).map(|entry| entry.identity);
        let (Some(key), Some(current)) = (state.erasure_key, current) else { return };
        let files = state.files.values().map(|held| &held.file);
        let has_keys = |file: &&Arc<IndexFile>| {
            file.header.segments.iter().any(|entry| is_entry_of(entry, replaced))
        };
        let files: Vec<_> = files.filter(has_keys).cloned().collect();
        drop(state);
        deleted.add_erasure_keys(key);
        let mut keys = Vec::new();
        // The visitor never fails.
        let _ = deleted.for_each_key(|name, numbers| {
            keys.push(encode_key(name, numbers));
            Ok(())
        });
        if keys.len() > redaction::KEYS_MAX {
            return;
        }
        for file in files {
            // A running merge would read zeroed blocks, and may have copied the keys already.
            merge.take_if(|merge| merge.inputs.contains(&file.number));
            if let Err(error) = self.redact_file(&file, &current, &keys) {
                tracing::warn!(%error, "failed to redact a record index file; rewriting it instead");
            }
        }
    }

    fn purge_step(&self) -> Result<bool, StorageError> {
        self.merge_step(merge::select_outdated)
    }
}
