//! Call recordings and their transcripts, in a directory of their own.
//!
//! ```text
//! recordings directory
//! ├ incoming/….tmp              files that are being written
//! └ day-20816/                  days since 1970-01-01 (UTC)
//!   ├ START-CONTACT_HASH.wav    the audio, as uploaded
//!   └ START-CONTACT_HASH.meta   the part, its attribution and transcript, and the audio's checksums
//! ```
//!
//! The index is in memory, and is rebuilt from the metadata files when the store is opened. The store
//! deletes a part only on request, and quarantines damaged ones. Files with other names are never
//! touched.

mod files;
mod index;
mod name;
mod phrase;
mod quarantine;
mod search;
mod word_filter;

use std::io;
use std::ops::Bound;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::ids::ContactId;
use bytes::Bytes;
use proto::stored::v1::{
    RecordingAttribution, RecordingMetadata, RecordingPart, RecordingTranscript,
};

pub use self::files::AudioWriter;
use self::files::PartFiles;
use self::index::PartIndex;
pub use self::index::{EntrySource, PartEntry, PartKey, reference_hash};
pub use self::name::{PartName, contact_hash};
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
    /// Opens or creates the store, reading every metadata file. Fails only if `dir` itself is
    /// inaccessible.
    pub fn open(dir: &Path) -> io::Result<Self> {
        let (index, writing, damage_count) = Default::default();
        let store = Self { files: PartFiles::open(dir)?, index, writing, damage_count };
        let mut days = store.files.days()?;
        days.sort_unstable();
        days.into_iter().for_each(|day| store.load_day(day));
        Ok(store)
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

    /// Stores a part without an attribution, in the format of feature level 5.
    pub fn insert(
        &self,
        part: RecordingPart,
        audio: AudioWriter,
        transcript: Option<RecordingTranscript>,
    ) -> io::Result<()> {
        self.insert_attributed(part, audio, transcript, RecordingAttribution::default())
    }

    /// Stores a part durably, unless an undamaged copy exists. A repair keeps the transcript and
    /// the attribution that only the damaged copy has.
    pub fn insert_attributed(
        &self,
        part: RecordingPart,
        audio: AudioWriter,
        transcript: Option<RecordingTranscript>,
        attribution: RecordingAttribution,
    ) -> io::Result<()> {
        let (audio, checksums) = audio.finish(part.bytes)?;
        let key = PartEntry::new(&part).map_err(|why| io::Error::other(why.to_string()))?.key;
        let _writing = self.lock_writing();
        let existing = self.get(&key);
        if existing.as_ref().is_some_and(|existing| !existing.is_damaged) {
            return Ok(());
        }
        let previous = self.read_own_metadata(&key).unwrap_or_default();
        let transcript = transcript.or(previous.transcript);
        let previous = previous.attribution.unwrap_or_default();
        let attribution = RecordingAttribution {
            expires_ms: attribution.expires_ms.or(previous.expires_ms),
            customer: attribution.customer.or(previous.customer),
        };
        let metadata = RecordingMetadata {
            format_version: files::FORMAT_VERSION,
            part: Some(part),
            checksums,
            word_filter: transcript.as_ref().map(WordFilter::build).unwrap_or_default(),
            transcript,
            attribution: (attribution != RecordingAttribution::default()).then_some(attribution),
            is_damaged: false,
        };
        let entry = PartEntry::of_metadata(&metadata)?;
        self.files.commit_audio(key.name(), audio)?;
        let written = self.files.write_metadata(key.name(), &metadata);
        // Retention and erasure must reach the audio even if its metadata was not written.
        self.index().insert(PartEntry { is_damaged: written.is_err(), ..entry });
        written
    }

    /// Stores a part's transcript durably, unless the part has one.
    pub fn put_transcript(&self, key: &PartKey, transcript: RecordingTranscript) -> io::Result<()> {
        let word_filter = WordFilter::build(&transcript);
        self.update_metadata(key, |metadata| {
            if metadata.transcript.is_none() {
                (metadata.transcript, metadata.word_filter) = (Some(transcript), word_filter);
            }
        })
    }

    /// Stores a part's attribution durably, and whether the part is quarantined. Both are fields of
    /// feature level 6.
    pub fn put_attribution(
        &self,
        key: &PartKey,
        attribution: RecordingAttribution,
    ) -> io::Result<()> {
        self.update_metadata(key, |metadata| {
            metadata.attribution = Some(attribution);
            metadata.is_damaged = self.get(key).is_some_and(|entry| entry.is_damaged);
        })
    }

    /// Replaces a part's metadata atomically, if `update` changes it.
    fn update_metadata(
        &self,
        key: &PartKey,
        update: impl FnOnce(&mut RecordingMetadata),
    ) -> io::Result<()> {
        let _writing = self.lock_writing();
        let previous = self.metadata(key)?;
        let mut metadata = previous.clone();
        update(&mut metadata);
        if metadata != previous {
            self.files.write_metadata(key.name(), &metadata)?;
            let (entry, mut index) = (PartEntry::of_metadata(&metadata)?, self.index());
            let is_damaged = index.damaged.contains(&key.name());
            index.insert(PartEntry { is_damaged, ..entry });
        }
        Ok(())
    }

    /// Deletes a part and its transcript. The deletion is not synced, since the caller repeats it
    /// after a crash.
    pub fn remove(&self, key: &PartKey) -> io::Result<()> {
        let _writing = self.lock_writing();
        // The entry goes first, so that a concurrent read does not report missing files as damage.
        let Some(entry) = self.index().remove(key) else { return Ok(()) };
        self.files.remove(key.name()).inspect_err(|_| self.index().insert(PartEntry::clone(&entry)))
    }

    /// Reads a part's metadata and transcript.
    pub fn metadata(&self, key: &PartKey) -> io::Result<RecordingMetadata> {
        self.read_checked(key, || self.read_own_metadata(key))
    }

    /// Reads and verifies up to `length` bytes of a part's audio.
    pub fn read_audio(
        &self,
        key: &PartKey,
        offset: u64,
        length: u64,
    ) -> io::Result<(RecordingPart, Bytes)> {
        self.read_checked(key, || {
            let RecordingMetadata { part, checksums, .. } = self.read_own_metadata(key)?;
            let part = part.unwrap_or_default();
            let range = offset..offset.saturating_add(length).min(part.bytes);
            let data = self.files.read_audio(key.name(), part.bytes, &checksums, range)?;
            Ok((part, data))
        })
    }
}
