//! Call recordings and their transcripts, in a directory of their own.
//!
//! ```text
//! recordings directory
//! ├ incoming/….tmp              files that are being written
//! └ day-20816/                  days since 1970-01-01 (UTC)
//!   ├ START-CONTACT_HASH.wav    the audio, as uploaded
//!   └ START-CONTACT_HASH.meta   the part, the audio's checksums, and the transcript
//! ```
//!
//! A part exists once its metadata file does: that file is written last and deleted first. The
//! index is in memory, and is rebuilt from the metadata files when the store is opened. Files with
//! other names are never touched.

mod files;
mod index;
mod phrase;
mod search;
mod word_filter;

use std::io;
use std::ops::Bound;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::ids::ContactId;
use bytes::Bytes;
use proto::stored::v1::{RecordingMetadata, RecordingPart, RecordingTranscript};

pub use self::files::AudioWriter;
use self::files::PartFiles;
use self::index::PartIndex;
pub use self::index::{PartEntry, PartKey, reference_hash};
pub use self::phrase::Phrase;
pub use self::search::{SearchPage, TranscriptQuery};
use self::word_filter::WordFilter;
use crate::disk::DiskSpace;

/// The number of entries that a scan copies each time it locks the index.
const SCAN_BATCH: usize = 1_024;

/// One holder's recordings. Methods that return [`io::Result`] block; the others use only memory.
pub struct RecordingStore {
    files: PartFiles,
    index: Mutex<PartIndex>,
    /// Serialises changes, so that a transcript cannot recreate a part that is being deleted.
    writing: Mutex<()>,
    damage_count: AtomicU64,
}

impl RecordingStore {
    /// Opens or creates the store, reading every metadata file. Deletes the leftovers of a crash,
    /// and parts with corrupt metadata, to which neither retention nor erasure could be applied.
    pub fn open(dir: &Path) -> io::Result<Self> {
        let (files, mut index) = (PartFiles::open(dir)?, PartIndex::default());
        files.load(|metadata| PartEntry::of_metadata(metadata).map(|entry| index.insert(entry)))?;
        let (writing, damage_count) = Default::default();
        Ok(Self { files, index: Mutex::new(index), writing, damage_count })
    }

    fn index(&self) -> MutexGuard<'_, PartIndex> {
        self.index.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock_writing(&self) -> MutexGuard<'_, ()> {
        self.writing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Measures the store's file system.
    pub fn space(&self) -> io::Result<DiskSpace> {
        self.files.space()
    }

    /// Returns the number of parts and the size of their audio in bytes.
    pub fn usage(&self) -> (usize, u64) {
        self.index().usage()
    }

    /// Returns how many parts were found [damaged](PartEntry::is_damaged) since the store opened.
    pub fn damage_count(&self) -> u64 {
        self.damage_count.load(Ordering::Relaxed)
    }

    pub fn get(&self, key: &PartKey) -> Option<Arc<PartEntry>> {
        self.index().get(key)
    }

    /// Returns a contact's parts in order of time.
    pub fn parts_of(&self, contact: &ContactId) -> Vec<Arc<PartEntry>> {
        self.index().parts_of(contact)
    }

    /// Iterates over the parts before `before`, newest first, without keeping the index locked.
    pub fn scan(&self, before: Option<PartKey>) -> impl Iterator<Item = Arc<PartEntry>> {
        let mut end = before.map_or(Bound::Unbounded, Bound::Excluded);
        let batches = std::iter::from_fn(move || {
            let batch = self.index().newest(end.as_ref(), SCAN_BATCH);
            end = Bound::Excluded(batch.last()?.key.clone());
            Some(batch)
        });
        batches.flatten()
    }

    /// Returns up to `limit` parts whose latest change has a [sequence number](PartEntry::sequence)
    /// above `sequence`, in the order of those changes.
    pub fn changes_after(&self, sequence: u64, limit: usize) -> Vec<Arc<PartEntry>> {
        self.index().changes_after(sequence, limit)
    }

    /// Starts writing the audio of a new part, for [`insert`](Self::insert).
    pub fn create_audio(&self) -> io::Result<AudioWriter> {
        self.files.create_audio()
    }

    /// Stores a part durably, unless an undamaged copy exists.
    pub fn insert(
        &self,
        part: RecordingPart,
        audio: AudioWriter,
        transcript: Option<RecordingTranscript>,
    ) -> io::Result<()> {
        let (audio, checksums) = audio.finish(part.bytes)?;
        let metadata = RecordingMetadata {
            format_version: files::FORMAT_VERSION,
            part: Some(part),
            checksums,
            word_filter: transcript.as_ref().map(WordFilter::build).unwrap_or_default(),
            transcript,
        };
        let entry = PartEntry::of_metadata(&metadata)?;
        let _writing = self.lock_writing();
        if self.get(&entry.key).is_none_or(|existing| existing.is_damaged) {
            self.files.commit_audio(&entry.key, audio)?;
            self.files.write_metadata(&entry.key, &metadata)?;
            self.index().insert(entry);
        }
        Ok(())
    }

    /// Stores a part's transcript durably, unless the part has one.
    pub fn put_transcript(&self, key: &PartKey, transcript: RecordingTranscript) -> io::Result<()> {
        let word_filter = WordFilter::build(&transcript);
        let _writing = self.lock_writing();
        let metadata = self.metadata(key)?;
        if metadata.transcript.is_none() {
            let metadata =
                RecordingMetadata { transcript: Some(transcript), word_filter, ..metadata };
            self.files.write_metadata(key, &metadata)?;
            let entry = PartEntry::of_metadata(&metadata)?;
            let is_damaged = self.get(key).is_some_and(|existing| existing.is_damaged);
            self.index().insert(PartEntry { is_damaged, ..entry });
        }
        Ok(())
    }

    /// Deletes a part and its transcript. The deletion is not synced, since the caller repeats it
    /// after a crash.
    pub fn remove(&self, key: &PartKey) -> io::Result<()> {
        let _writing = self.lock_writing();
        // The entry goes first, so that a concurrent read does not report missing files as damage.
        let Some(entry) = self.index().remove(key) else { return Ok(()) };
        self.files.remove(key).inspect_err(|_| self.index().insert(PartEntry::clone(&entry)))
    }

    /// Reads a part's metadata and transcript.
    pub fn metadata(&self, key: &PartKey) -> io::Result<RecordingMetadata> {
        self.read_checked(key, || self.files.read_metadata(key))
    }

    /// Reads and verifies up to `length` bytes of a part's audio.
    pub fn read_audio(
        &self,
        key: &PartKey,
        offset: u64,
        length: u64,
    ) -> io::Result<(RecordingPart, Bytes)> {
        self.read_checked(key, || {
            let RecordingMetadata { part, checksums, .. } = self.files.read_metadata(key)?;
            let part = part.unwrap_or_default();
            let range = offset..offset.saturating_add(length).min(part.bytes);
            let data = self.files.read_audio(key, part.bytes, &checksums, range)?;
            Ok((part, data))
        })
    }

    /// Runs `read`, and marks the part as damaged if a file is corrupt or missing. Only a part that
    /// is not in the index fails with `NotFound`.
    fn read_checked<T>(
        &self,
        key: &PartKey,
        read: impl FnOnce() -> io::Result<T>,
    ) -> io::Result<T> {
        use io::ErrorKind::{InvalidData, NotFound, UnexpectedEof};
        self.get(key).ok_or(NotFound)?;
        let error = match read() {
            Err(error) if matches!(error.kind(), InvalidData | NotFound | UnexpectedEof) => error,
            result => return result,
        };
        let mut index = self.index();
        let entry = index.get(key).ok_or(NotFound)?;
        if !entry.is_damaged {
            tracing::error!(%error, contact = %key.contact, key.started_ms, "recording is damaged");
            index.insert(PartEntry { is_damaged: true, ..PartEntry::clone(&entry) });
            self.damage_count.fetch_add(1, Ordering::Relaxed);
        }
        Err(io::Error::new(InvalidData, error))
    }
}
