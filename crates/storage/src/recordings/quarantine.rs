//! Loads parts, and quarantines the damaged ones.
//!
//! Quarantined files stay where they are until an intact copy replaces them, they become readable
//! again, or retention or erasure deletes them. A damaged part keeps its index entry if its contact
//! is known. Otherwise it is an *orphan*, known only by its [`PartName`].

use std::io::{self, ErrorKind};
use std::sync::atomic::Ordering;

use acd::text::Label;
use proto::stored::v1::RecordingMetadata;

use super::{EntrySource, PartEntry, PartKey, PartName, RecordingStore};

/// The amount of audio that a verification holds in memory.
const VERIFY_BYTES: u64 = 1 << 20;

fn entry_of(name: PartName, metadata: &RecordingMetadata) -> io::Result<PartEntry> {
    let entry = Some(PartEntry::of_metadata(metadata)?).filter(|entry| entry.key.name() == name);
    entry.ok_or_else(|| io::Error::other("the metadata belongs to another part"))
}

impl RecordingStore {
    /// Adds a day's parts to the index.
    pub(super) fn load_day(&self, day: u64) {
        let _writing = self.lock_writing();
        match self.files.list_day(day) {
            Ok(parts) => parts.into_iter().for_each(|(name, audio)| self.load_part(name, audio)),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                tracing::error!(%error, day, "cannot list a day's recordings; will retry");
                self.index().unlisted_days.insert(day);
                return;
            }
        }
        self.index().unlisted_days.remove(&day);
    }

    fn load_part(&self, name: PartName, has_audio: bool) {
        let entry = match self.files.read_metadata(name).and_then(|it| entry_of(name, &it)) {
            Ok(entry) if has_audio => Some(entry),
            Ok(entry) => {
                tracing::error!(%name, "quarantined a recording without audio");
                Some(PartEntry { is_damaged: true, ..entry })
            }
            Err(error) => {
                tracing::error!(%error, %name, "quarantined a recording with unreadable metadata");
                self.salvage(name)
            }
        };
        match entry {
            Some(entry) => self.index().insert(entry),
            None => self.index().orphans.extend([name]),
        }
    }

    /// Builds an entry from corrupt metadata. A corrupt id or hash matches nothing, but a corrupt
    /// number could do harm, so the expiry and the size are dropped.
    fn salvage(&self, name: PartName) -> Option<PartEntry> {
        let metadata = RecordingMetadata { transcript: None, ..self.files.salvage_metadata(name)? };
        let mut entry = entry_of(name, &metadata).ok()?;
        entry.attribution.expires_ms = None;
        Some(PartEntry { is_damaged: true, source: EntrySource::Salvage, bytes: 0, ..entry })
    }

    /// Reads a part's recording reference, even from corrupt metadata.
    pub fn reference(&self, key: &PartKey) -> Option<Label> {
        Label::new(&self.files.salvage_metadata(key.name())?.part?.reference).ok()
    }

    /// Returns the number of quarantined parts, including orphans.
    pub fn quarantined_count(&self) -> usize {
        let index = self.index();
        index.damaged.len() + index.orphans.len()
    }

    /// Returns whether a directory could not be listed, so that the index may lack parts.
    pub fn has_unlisted_days(&self) -> bool {
        !self.index().unlisted_days.is_empty()
    }

    /// Returns the orphans in order of time.
    pub fn orphans(&self) -> Vec<PartName> {
        self.index().orphans.iter().copied().collect()
    }

    /// Gives an orphan the `entry` that was derived from its contact's record.
    pub fn identify_orphan(&self, entry: PartEntry) {
        let _writing = self.lock_writing();
        let mut index = self.index();
        if index.orphans.contains(&entry.key.name()) {
            index.insert(PartEntry {
                is_damaged: true,
                source: EntrySource::ContactRecord,
                ..entry
            });
        }
    }

    /// Deletes an orphan's files, unless the part has been repaired or identified.
    pub fn remove_orphan(&self, name: PartName) -> io::Result<()> {
        let _writing = self.lock_writing();
        if self.index().orphans.contains(&name) {
            self.files.remove(name)?;
            self.index().orphans.remove(&name);
        }
        Ok(())
    }

    /// Quarantines a part whose audio file is missing or truncated. Blocks.
    pub fn check_size(&self, entry: &PartEntry) {
        // The quarantine reports the error.
        let _ = self.read_checked(&entry.key, || {
            let is_whole = self.files.audio_size(entry.key.name())? >= entry.bytes;
            is_whole.then_some(()).ok_or_else(|| ErrorKind::UnexpectedEof.into())
        });
    }

    /// Releases the quarantined parts that are intact again, as after an I/O error. Blocks.
    pub fn recheck(&self) {
        let days = self.index().unlisted_days.clone();
        days.into_iter().for_each(|day| self.load_day(day));
        let damaged = self.index().damaged.clone();
        for name in damaged.into_iter().chain(self.orphans()) {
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
        let _writing = self.lock_writing();
        // The part may have been changed or deleted during the verification.
        let mut metadata = self.files.read_metadata(name)?;
        if std::mem::take(&mut metadata.is_damaged) {
            self.files.write_metadata(name, &metadata)?;
        }
        self.index().insert(entry_of(name, &metadata)?);
        Ok(())
    }

    /// Runs `read`. A failure quarantines the part, and is reported as `InvalidData`. Only a part
    /// that is not in the index fails with `NotFound`.
    pub(super) fn read_checked<T>(
        &self,
        key: &PartKey,
        read: impl FnOnce() -> io::Result<T>,
    ) -> io::Result<T> {
        self.get(key).ok_or(ErrorKind::NotFound)?;
        let error = match read() {
            Err(error) => error,
            result => return result,
        };
        let mut index = self.index();
        let entry = index.get(key).ok_or(ErrorKind::NotFound)?;
        if !entry.is_damaged {
            tracing::error!(%error, name = %key.name(), "quarantined a damaged recording");
            index.insert(PartEntry { is_damaged: true, ..PartEntry::clone(&entry) });
            self.damage_count.fetch_add(1, Ordering::Relaxed);
        }
        Err(io::Error::new(ErrorKind::InvalidData, error))
    }

    /// Reads the metadata of `key`, and rejects another part's.
    pub(super) fn read_own_metadata(&self, key: &PartKey) -> io::Result<RecordingMetadata> {
        let metadata = self.files.read_metadata(key.name())?;
        entry_of(key.name(), &metadata).map(|_| metadata)
    }
}
