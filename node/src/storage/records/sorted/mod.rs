//! The on-disk record index: one sorted file per new segment, merged into larger files in the
//! background.
//!
//! ```text
//! segment ──▶ index file of its keys ──▶ merged with others ──▶ merged again …
//!                      └─────────── lookups search all files ───────────┘
//! ```
//!
//! Like segments, index files are immutable. Each lists its segments with their checksums. Every
//! segment is *live* in exactly one file, and its keys in other files are ignored. This one rule
//! handles deleted segments, a crash between a merge and the removal of its inputs, externally
//! replaced segments and new key kinds. A file with no live segment is removed.
//!
//! Startup reads only the [catalogue](catalogue) and the file headers. A search reads and verifies
//! a few blocks of each file. A file with a corrupt block is deleted and its segments are
//! reindexed.

mod back;
mod block;
mod catalogue;
mod cursor;
mod file;
mod merge;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use self::back::ReverseCursor;
use self::catalogue::Catalogue;
use self::cursor::{Cursor, MergeCursor};
use self::file::{Head, IndexFile, Writer};
use self::merge::{Choice, Merge};
use super::index::{KINDS, Pair, RecordIndex, RecordPosition};
use super::keys::Keys;
use super::segments::SegmentIdentity;
use crate::seams::{Disk, RealDisk};
use crate::storage::StorageError;
use crate::storage::framed;

/// The index subdirectory of the data directory.
pub const SORTED_INDEX_DIR: &str = "sorted-index";
/// The catalogue subdirectory of the index directory.
const CATALOGUE_DIR: &str = "list";
/// Target block size in bytes, about 300 keys.
const BLOCK_BYTES: usize = 4 << 10;

/// A record index stored in sorted files on a [`Disk`].
pub struct SortedIndex {
    disk: Arc<dyn Disk>,
    catalogue: Catalogue,
    shape: Shape,
    state: Mutex<State>,
    merge: Mutex<Option<Merge>>,
}

/// Parameters for new index files.
struct Shape {
    kinds: u32,
    block_bytes: usize,
    fan_in: usize,
}

impl Shape {
    /// Returns whether a file has all key kinds.
    fn is_whole(&self, head: &Head) -> bool {
        head.kinds & self.kinds == self.kinds
    }
}

#[derive(Default)]
struct State {
    /// The next file number.
    next: u64,
    files: BTreeMap<u64, Held>,
    /// Keyed by first log index.
    segments: BTreeMap<u64, Known>,
    /// Segments that are not fully indexed, with the key kinds that they do have.
    lacking: BTreeMap<u64, u32>,
}

/// An index file, and which of its segments are live.
#[derive(Clone)]
struct Held {
    file: Arc<IndexFile>,
    live: Arc<[bool]>,
}

struct Known {
    identity: SegmentIdentity,
    /// The file in which this segment is live.
    file: Option<u64>,
}

impl State {
    fn take_number(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    /// Adds a file. Each of its segments that still exists becomes live in it if `replaces`, given
    /// the segment's current file, returns `true`.
    fn put(&mut self, file: IndexFile, replaces: impl Fn(Option<u64>) -> bool) {
        for segment in &file.head.segments {
            if let Some(known) = self.segments.get_mut(&segment.from)
                && known.identity == *segment
                && replaces(known.file)
            {
                known.file = Some(file.number);
            }
        }
        let live = Arc::default();
        self.files.insert(file.number, Held { file: Arc::new(file), live });
    }

    /// Recomputes liveness, then drops and returns the files that have no live segment.
    fn settle(&mut self, shape: &Shape) -> Vec<u64> {
        let Self { files, segments, lacking, .. } = self;
        let counts = |number: u64, segment: &SegmentIdentity| {
            segments.get(&segment.from).is_some_and(|known| known.file == Some(number))
        };
        for (number, held) in files.iter_mut() {
            let of_file = held.file.head.segments.iter();
            held.live = of_file.map(|segment| counts(*number, segment)).collect();
        }
        let hollow = files.iter().filter(|(_, held)| !held.live.contains(&true));
        let hollow: Vec<u64> = hollow.map(|(number, _)| *number).collect();
        files.retain(|number, _| !hollow.contains(number));
        lacking.clear();
        for (from, known) in segments.iter() {
            let head = known.file.and_then(|file| Some(&files.get(&file)?.file.head));
            if head.is_none_or(|head| !shape.is_whole(head)) {
                lacking.insert(*from, head.map_or(0, |head| head.kinds));
            }
        }
        hollow
    }
}

impl SortedIndex {
    /// Opens the index of a data directory. The files are read in [`begin`](RecordIndex::begin).
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Index`] if the catalogue can be neither opened nor created.
    pub fn open(disk: RealDisk) -> Result<Self, StorageError> {
        let catalogue = Catalogue::open(&disk.root().join(SORTED_INDEX_DIR).join(CATALOGUE_DIR))?;
        let shape = Shape { kinds: KINDS, block_bytes: BLOCK_BYTES, fan_in: merge::FAN_IN };
        Ok(Self::with_shape(Arc::new(disk), catalogue, shape))
    }

    fn with_shape(disk: Arc<dyn Disk>, catalogue: Catalogue, shape: Shape) -> Self {
        Self { disk, catalogue, shape, state: Mutex::default(), merge: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // Poisoning is harmless: each change completes before anything can panic.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies `change` to the state and removes files that have no live segment.
    fn change(&self, change: impl FnOnce(&mut State)) {
        let mut state = self.lock();
        change(&mut state);
        let hollow = state.settle(&self.shape);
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
    fn files_for(&self, key: &[u8]) -> Result<Vec<Held>, StorageError> {
        let state = self.lock();
        let kind = key.first().and_then(|kind| 1_u32.checked_shl(u32::from(*kind))).unwrap_or(0);
        let lacking = state.lacking.values().filter(|kinds| *kinds & kind == 0).count();
        match lacking {
            0 => Ok(state.files.values().cloned().collect()),
            segments => Err(StorageError::Unindexed { segments }),
        }
    }

    /// Deletes a corrupt file.
    fn lose(&self, number: u64) {
        self.change(|state| {
            for known in state.segments.values_mut().filter(|known| known.file == Some(number)) {
                known.file = None;
            }
        });
    }

    fn write(&self, number: u64, head: Head, keys: Keys) -> Result<IndexFile, StorageError> {
        let mut writer = Writer::begin(self.disk.clone(), number, head, self.shape.block_bytes)?;
        keys.for_each_name(|name, keys| writer.push_all(name, keys))?;
        let file = writer.finish()?;
        self.catalogue.add(number, file.head.checksum());
        Ok(file)
    }

    fn next_merge(&self, choice: Choice) -> Result<Option<Merge>, (Option<u64>, StorageError)> {
        let mut state = self.lock();
        let Some((files, level)) = choice(&state.files, &self.shape) else {
            return Ok(None);
        };
        let files = files.into_iter().cloned().collect();
        let number = state.take_number();
        drop(state);
        Merge::begin(self.disk.clone(), number, files, level, &self.shape).map(Some)
    }

    /// Continues or starts a merge. Returns `false` if there is nothing to merge.
    fn merge(
        &self,
        merge: &mut Option<Merge>,
        choice: Choice,
    ) -> Result<bool, (Option<u64>, StorageError)> {
        if merge.is_none() {
            *merge = self.next_merge(choice)?;
        }
        let Some(running) = merge else { return Ok(false) };
        if !running.go_on()?
            && let Some(done) = merge.take()
        {
            let inputs = done.inputs.clone();
            let file = done.finish().map_err(|error| (None, error))?;
            self.catalogue.add(file.number, file.head.checksum());
            // Do not take over segments that were deleted or reindexed during the merge.
            let replaces = |now: Option<u64>| now.is_some_and(|now| inputs.contains(&now));
            self.change(|state| state.put(file, replaces));
        }
        Ok(true)
    }

    /// Merges for a few milliseconds. Returns whether more work may remain.
    fn work(&self, choice: Choice) -> Result<bool, StorageError> {
        let mut merge = self.merge.lock().unwrap_or_else(PoisonError::into_inner);
        self.merge(&mut merge, choice).map_err(|(file, error)| {
            *merge = None;
            if let Some(number) = file {
                self.lose(number);
            }
            error
        })
    }
}

impl RecordIndex for SortedIndex {
    fn begin(&self, there: &[SegmentIdentity]) -> Result<(), StorageError> {
        let mut merge = self.merge.lock().unwrap_or_else(PoisonError::into_inner);
        *merge = None;
        framed::remove_temporary(&*self.disk, SORTED_INDEX_DIR)?;
        let names =
            self.disk.list(SORTED_INDEX_DIR).map_err(StorageError::io("list", SORTED_INDEX_DIR))?;
        let listed = self.catalogue.files();
        let is_listed = |file: &IndexFile| {
            let checksum = listed.as_ref().map(|listed| listed.get(&file.number));
            checksum.is_none_or(|checksum| checksum == Some(&file.head.checksum()))
        };
        let mut files = Vec::new();
        let mut bad = Vec::new();
        for number in names.iter().filter_map(|name| file::parse_name(name)) {
            match IndexFile::open(&*self.disk, number) {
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
        let next = numbers.max().map_or(0, |last| last + 1);
        let good = files.iter().map(|file| (file.number, file.head.checksum())).collect();
        if listed.is_none_or(|listed| listed != good) {
            self.catalogue.begin(&good);
        }
        // After a crash, several files may cover the same segment. The one with the most keys wins.
        files.sort_by_key(|file| (self.shape.is_whole(&file.head), file.head.level, file.number));
        let known =
            |identity: &SegmentIdentity| (identity.from, Known { identity: *identity, file: None });
        self.change(|state| {
            *state =
                State { next, segments: there.iter().map(known).collect(), ..State::default() };
            for file in files {
                state.put(file, |_| true);
            }
        });
        self.remove_files(bad);
        Ok(())
    }

    fn lacking(&self) -> Vec<u64> {
        self.lock().lacking.keys().copied().collect()
    }

    fn add(&self, segment: &SegmentIdentity, keys: Keys) -> Result<(), StorageError> {
        let number = self.lock().take_number();
        let head = Head { kinds: self.shape.kinds, segments: vec![*segment], ..Head::default() };
        let (file, outcome) = match self.write(number, head, keys) {
            Ok(file) => (Some(file), Ok(())),
            Err(error) => (None, Err(error)),
        };
        self.change(|state| {
            // The segment may have been replaced.
            if state.segments.get(&segment.from).is_none_or(|known| known.identity != *segment) {
                state.segments.insert(segment.from, Known { identity: *segment, file: None });
            }
            if let Some(file) = file {
                state.put(file, |_| true);
            }
        });
        outcome
    }

    fn remove(&self, segment: u64) {
        self.change(|state| {
            state.segments.remove(&segment);
        });
    }

    fn scan(&self, after: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>, StorageError> {
        if after >= to {
            return Ok(Vec::new());
        }
        let files = self.files_for(to)?;
        let failed = |(number, error)| {
            self.lose(number);
            error
        };
        let mut cursors = Vec::new();
        for Held { file, live } in files {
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
    ) -> Result<Vec<Pair>, StorageError> {
        if after >= before {
            return Ok(Vec::new());
        }
        let failed = |number, error| {
            self.lose(number);
            error
        };
        let mut cursors = Vec::new();
        for Held { file, live } in self.files_for(before)? {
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
        self.files_for(key).is_err()
    }

    fn file_count(&self) -> usize {
        self.lock().files.len()
    }

    fn is_tended(&self) -> bool {
        true
    }

    fn must_tend(&self) -> bool {
        let state = self.lock();
        let unmerged = state.files.values().filter(|held| held.file.head.level == 0).count();
        !state.lacking.is_empty() || unmerged >= merge::UNMERGED_MAX
    }

    fn tend(&self) -> Result<bool, StorageError> {
        self.work(merge::due)
    }

    fn shed(&self) -> Result<bool, StorageError> {
        self.work(merge::outdated)
    }
}
