//! Reads parts' entries from their files, and quarantines the damaged ones.
//!
//! Quarantined files stay where they are until an intact copy replaces them, they become readable
//! again, or retention or erasure deletes them. A damaged part keeps its index entry if its contact
//! is known. Otherwise it is an *orphan*, known only by its [`PartName`].

use std::io::{self, ErrorKind};
use std::sync::atomic::Ordering;

use acd::text::Label;
use proto::stored::v1::RecordingMetadata;

use super::{EntrySource, PartEntry, PartKey, PartName, RecordingStore, lock};

/// The amount of audio that a verification holds in memory.
const VERIFY_BYTES: u64 = 1 << 20;
/// The number of quarantined parts after which a recheck leaves the remaining hours to the next.
const RECHECK_PARTS: usize = 1_000;

fn entry_of(name: PartName, metadata: &RecordingMetadata) -> io::Result<PartEntry> {
    let entry = Some(PartEntry::of_metadata(metadata)?).filter(|entry| entry.key.name() == name);
    entry.ok_or_else(|| io::Error::other("the metadata belongs to another part"))
}

impl RecordingStore {
    /// Reads a part's entry from its files. Missing or truncated audio marks the part as damaged.
    pub(super) fn read_entry(&self, name: PartName) -> io::Result<PartEntry> {
        let entry = entry_of(name, &self.files.read_metadata(name)?)?;
        let is_whole = self.files.audio_size(name).is_ok_and(|size| size >= entry.bytes);
        Ok(PartEntry { is_damaged: entry.is_damaged || !is_whole, ..entry })
    }

    /// Builds an entry from corrupt metadata. A corrupt id or hash matches nothing, but a corrupt
    /// number could do harm, so the expiry and the size are dropped.
    pub(super) fn salvage(&self, name: PartName) -> Option<PartEntry> {
        let metadata = RecordingMetadata { transcript: None, ..self.files.salvage_metadata(name)? };
        let mut entry = entry_of(name, &metadata).ok()?;
        entry.attribution.expires_ms = None;
        Some(PartEntry { is_damaged: true, source: EntrySource::Salvage, bytes: 0, ..entry })
    }

    /// Reads a part's recording reference, even from corrupt metadata.
    pub fn reference(&self, key: &PartKey) -> Option<Label> {
        Label::new(&self.files.salvage_metadata(key.name())?.part?.reference).ok()
    }

    /// Returns the number of quarantined parts, including orphans. Uses only memory.
    pub fn quarantined_count(&self) -> usize {
        self.totals().damaged as usize + self.index.state().orphans.len()
    }

    /// Returns the orphans in order of time. Uses only memory.
    pub fn orphans(&self) -> Vec<PartName> {
        self.index.state().orphans.iter().copied().collect()
    }

    fn is_orphan(&self, name: PartName) -> bool {
        self.index.state().orphans.contains(&name)
    }

    /// Gives an orphan the `entry` that was derived from its contact's record.
    pub fn identify_orphan(&self, entry: PartEntry) {
        let (_writing, name) = (lock(&self.writing), entry.key.name());
        if self.is_orphan(name) {
            let source = EntrySource::ContactRecord;
            self.set_entry(name, Some(PartEntry { is_damaged: true, source, ..entry }));
        }
    }

    /// Deletes an orphan's files, unless the part has been repaired or identified.
    pub fn remove_orphan(&self, name: PartName) -> io::Result<()> {
        let _writing = lock(&self.writing);
        if self.is_orphan(name) { self.remove_files(name) } else { Ok(()) }
    }

    /// Recovers from errors: replaces a failed index, schedules the days that another program has
    /// changed for indexing, and releases the quarantined parts that are intact again.
    pub fn recheck(&self) {
        self.replace_failed_index();
        if let Err(error) = self.detect_changed_days() {
            tracing::error!(%error, "cannot list the recordings directory; will retry");
        }
        let (first, mut names) = (self.recheck_hour.swap(0, Ordering::Relaxed), Vec::new());
        for (hour, totals) in self.hour_totals().split_off(&first) {
            if names.len() >= RECHECK_PARTS {
                self.recheck_hour.store(hour, Ordering::Relaxed);
                break;
            }
            if totals.damaged > 0 {
                let damaged = self.entries(hour).into_iter().filter(|entry| entry.is_damaged);
                names.extend(damaged.map(|entry| entry.key.name()));
            }
        }
        for name in names.into_iter().chain(self.orphans()) {
            match self.release_if_intact(name) {
                Ok(()) => tracing::info!(%name, "a quarantined recording is intact again"),
                Err(error) => tracing::debug!(%error, %name, "recording stays in quarantine"),
            }
        }
    }

    fn release_if_intact(&self, name: PartName) -> io::Result<()> {
        let metadata = self.files.read_metadata(name)?;
        let size = entry_of(name, &metadata)?.bytes;
        for start in (0..size).step_by(VERIFY_BYTES as usize) {
            let range = start..size.min(start + VERIFY_BYTES);
            self.files.read_audio(name, size, &metadata.checksums, range)?;
        }
        self.files.audio_size(name)?;
        let _writing = lock(&self.writing);
        // The part may have been changed or deleted during the verification.
        let mut metadata = self.files.read_metadata(name)?;
        if std::mem::take(&mut metadata.is_damaged) {
            self.change_files(name.day(), || self.files.write_metadata(name, &metadata))?;
        }
        self.set_entry(name, Some(entry_of(name, &metadata)?));
        Ok(())
    }

    /// Runs `read`, and [quarantines](Self::quarantine) the part if that fails.
    pub(super) fn read_checked<T>(
        &self,
        key: &PartKey,
        read: impl FnOnce() -> io::Result<T>,
    ) -> io::Result<T> {
        read().map_err(|error| {
            // The lock keeps a concurrent deletion from looking like damage.
            let _writing = lock(&self.writing);
            self.quarantine(key, error)
        })
    }

    /// Quarantines a part after a failed read, and returns the error as `InvalidData`. Returns
    /// `NotFound` if there is no such part. The caller holds the write lock.
    pub(super) fn quarantine(&self, key: &PartKey, error: io::Error) -> io::Error {
        let Some(entry) = self.get(key) else { return ErrorKind::NotFound.into() };
        if !self.indexed_entry(key).is_some_and(|indexed| indexed.is_damaged) {
            tracing::error!(%error, name = %key.name(), "quarantined a damaged recording");
            let entry = PartEntry { is_damaged: true, ..PartEntry::clone(&entry) };
            self.set_entry(key.name(), Some(entry));
            self.damage_count.fetch_add(1, Ordering::Relaxed);
        }
        io::Error::new(ErrorKind::InvalidData, error)
    }

    /// Reads the metadata of `key`, and rejects another part's.
    pub(super) fn read_own_metadata(&self, key: &PartKey) -> io::Result<RecordingMetadata> {
        let metadata = self.files.read_metadata(key.name())?;
        entry_of(key.name(), &metadata).map(|_| metadata)
    }
}
