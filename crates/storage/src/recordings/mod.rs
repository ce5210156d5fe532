//! Call recordings and their transcripts, in a directory of their own.
//!
//! ```text
//! recordings directory
//! ├ incoming/….tmp              files that are being written
//! ├ index/                      derived from the metadata, and rebuilt if it is missing or outdated
//! └ day-20816/                  days since 1970-01-01 (UTC)
//!   ├ START-CONTACT_HASH.wav    the audio, as uploaded
//!   └ START-CONTACT_HASH.meta   the part, its attribution and transcript, and the audio's checksums
//! ```
//!
//! The store deletes a part only on request, and quarantines damaged ones. Files with other names
//! are never touched.
//!
//! The store runs no threads. Its owner calls [`RecordingStore::index_step`] until the index is
//! complete, and [`RecordingStore::checkpoint`] and [`RecordingStore::recheck`] periodically.

mod entry;
mod files;
mod index;
mod indexer;
mod name;
mod phrase;
mod quarantine;
mod relocation;
mod search;
mod word_filter;

use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use proto::stored::v1::{
    RecordingAttribution, RecordingMetadata, RecordingPart, RecordingTranscript,
};

pub use self::entry::{EntrySource, PartEntry, PartKey, reference_hash};
pub use self::files::AudioWriter;
use self::files::PartFiles;
use self::index::PartIndex;
pub use self::index::{PartChange, PartGroup, PartTotals};
use self::indexer::DayScan;
pub use self::name::{HOUR_MS, HOURS_PER_DAY, PartName, contact_hash};
pub use self::phrase::Phrase;
pub use self::relocation::{delete_store, may_have_parts, move_parts};
pub use self::search::{SearchPage, TranscriptQuery};
use self::word_filter::WordFilter;
use crate::disk::DiskSpace;

/// One holder's recordings. Methods may block, unless they say that they use only memory.
pub struct RecordingStore {
    files: PartFiles,
    index: PartIndex,
    /// Serialises changes, so that a transcript cannot recreate a part that is being deleted.
    writing: Mutex<()>,
    /// The day that is being indexed.
    day_scan: Mutex<Option<DayScan>>,
    /// Whether the index's files may contain word filters and customers' hashes.
    allows_personal_data: AtomicBool,
    damage_count: AtomicU64,
    /// The hour with which the next [`recheck`](Self::recheck) begins.
    recheck_hour: AtomicU64,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RecordingStore {
    /// Opens or creates the store, without reading any part's files. Fails only if `dir` itself is
    /// inaccessible, or the store is already open.
    pub fn open(dir: &Path) -> io::Result<Self> {
        let store = Self {
            files: PartFiles::open(dir)?,
            index: PartIndex::open(dir)?,
            writing: Mutex::default(),
            day_scan: Mutex::default(),
            allows_personal_data: AtomicBool::default(),
            damage_count: AtomicU64::default(),
            recheck_hour: AtomicU64::default(),
        };
        store.detect_changed_days()?;
        Ok(store)
    }

    /// Sets whether the index's files may contain word filters and customers' hashes, which release
    /// 0.1.5 would not erase after a rollback. Without them, searches read the metadata files.
    pub fn allow_personal_data(&self, is_allowed: bool) {
        self.allows_personal_data.store(is_allowed, Ordering::Relaxed);
    }

    /// Measures the store's file system.
    pub fn space(&self) -> io::Result<DiskSpace> {
        self.files.space()
    }

    /// Returns how many parts were found [damaged](PartEntry::is_damaged) by a read since the store
    /// opened. Uses only memory.
    pub fn damage_count(&self) -> u64 {
        self.damage_count.load(Ordering::Relaxed)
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
        let (_writing, name) = (lock(&self.writing), key.name());
        self.detect_external_change(name.day());
        if self.get(&key).is_some_and(|existing| !existing.is_damaged) {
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
        self.change_files(name.day(), || self.files.commit_audio(name, audio))?;
        let written = self.change_files(name.day(), || self.files.write_metadata(name, &metadata));
        // Retention and erasure must reach the audio even if its metadata was not written.
        self.set_entry(name, Some(PartEntry { is_damaged: written.is_err(), ..entry }));
        written
    }

    /// Stores a part's transcript durably, unless the part has one.
    pub fn put_transcript(&self, key: &PartKey, transcript: RecordingTranscript) -> io::Result<()> {
        let word_filter = WordFilter::build(&transcript);
        self.update_metadata(key, |metadata, _| {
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
        self.update_metadata(key, |metadata, is_damaged| {
            (metadata.attribution, metadata.is_damaged) = (Some(attribution), is_damaged);
        })
    }

    /// Replaces a part's metadata atomically, if `update` changes it. `update` also receives
    /// whether the part is quarantined.
    fn update_metadata(
        &self,
        key: &PartKey,
        update: impl FnOnce(&mut RecordingMetadata, bool),
    ) -> io::Result<()> {
        let (_writing, name) = (lock(&self.writing), key.name());
        let previous = self.read_own_metadata(key).map_err(|error| self.quarantine(key, error))?;
        let is_damaged = previous.is_damaged || self.get(key).is_some_and(|it| it.is_damaged);
        let mut metadata = previous.clone();
        update(&mut metadata, is_damaged);
        if metadata != previous {
            let entry = PartEntry { is_damaged, ..PartEntry::of_metadata(&metadata)? };
            self.change_files(name.day(), || self.files.write_metadata(name, &metadata))?;
            self.set_entry(name, Some(entry));
        }
        Ok(())
    }

    /// Deletes a part and its transcript. The next [`checkpoint`](Self::checkpoint) makes the
    /// deletion durable, and removes the part from the index's files.
    pub fn remove(&self, key: &PartKey) -> io::Result<()> {
        let _writing = lock(&self.writing);
        self.remove_files(key.name())
    }

    /// Deletes a part. The caller holds the write lock.
    fn remove_files(&self, name: PartName) -> io::Result<()> {
        self.change_files(name.day(), || self.files.remove(name))?;
        self.set_entry(name, None);
        Ok(())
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
