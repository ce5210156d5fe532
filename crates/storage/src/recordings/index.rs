//! The in-memory index of recording parts.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Bound;
use std::sync::Arc;

use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::text::Label;
use proto::stored::v1::{RecordingAttribution, RecordingMetadata, RecordingPart};
use xxhash_rust::xxh3::xxh3_128;

use super::name::{PartName, contact_hash};
use super::word_filter::WordFilter;

/// The identity of a recording part. Keys are ordered by time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartKey {
    pub started_ms: u64,
    pub contact: ContactId,
}

impl PartKey {
    pub fn name(&self) -> PartName {
        PartName { started_ms: self.started_ms, contact_hash: contact_hash(self.contact.as_str()) }
    }
}

/// Where a [`PartEntry`] comes from, which determines how far retention can trust it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntrySource {
    Metadata,
    /// The readable fields of corrupt metadata.
    Salvage,
    /// The contact's record, whose queue may differ from the part's.
    ContactRecord,
}

/// What retention, erasure, scopes and searches need to know about a part without reading a file.
#[derive(Clone, Debug)]
pub struct PartEntry {
    pub key: PartKey,
    pub queue: QueueId,
    pub agent: Option<AgentId>,
    /// The site of the PBX that recorded the part.
    pub site: SiteId,
    /// The [hash](reference_hash) of the contact's recording reference.
    pub reference: u128,
    /// The size of the audio.
    pub bytes: u64,
    pub attribution: RecordingAttribution,
    pub source: EntrySource,
    /// Whether the part is quarantined, because a file is corrupt, missing or unreadable.
    pub is_damaged: bool,
    /// The number of the part's latest change, counted from 1 since the store was opened.
    pub sequence: u64,
    /// Present if the part has a transcript.
    pub(super) words: Option<WordFilter>,
}

/// Hashes a recording reference, which takes less memory than its text.
pub fn reference_hash(reference: &Label) -> u128 {
    xxh3_128(reference.as_str().as_bytes())
}

impl PartEntry {
    /// Parses the ids of a part that has no transcript.
    pub fn new(part: &RecordingPart) -> Result<Self, Rejection> {
        Ok(Self {
            key: PartKey { started_ms: part.started_ms, contact: ContactId::new(&part.contact)? },
            queue: QueueId::new(&part.queue)?,
            agent: (!part.agent.is_empty()).then(|| AgentId::new(&part.agent)).transpose()?,
            site: SiteId::new(part.reference.split(':').next().unwrap_or_default())?,
            reference: reference_hash(&Label::new(&part.reference)?),
            bytes: part.bytes,
            attribution: RecordingAttribution::default(),
            source: EntrySource::Metadata,
            is_damaged: false,
            sequence: 0,
            words: None,
        })
    }

    pub(super) fn of_metadata(metadata: &RecordingMetadata) -> io::Result<Self> {
        let part = metadata.part.as_ref().ok_or(io::ErrorKind::InvalidInput)?;
        let entry = Self::new(part).map_err(|why| io::Error::other(why.to_string()))?;
        let words = metadata.transcript.as_ref().map(|_| WordFilter::new(&metadata.word_filter));
        let attribution = metadata.attribution.clone().unwrap_or_default();
        Ok(Self { words, attribution, is_damaged: metadata.is_damaged, ..entry })
    }

    /// Describes the part without reading its metadata. The reference is only the site.
    pub fn outline(&self) -> RecordingPart {
        RecordingPart {
            contact: self.key.contact.to_string(),
            started_ms: self.key.started_ms,
            queue: self.queue.to_string(),
            agent: self.agent.as_ref().map(ToString::to_string).unwrap_or_default(),
            reference: self.site.to_string(),
            bytes: self.bytes,
            ..RecordingPart::default()
        }
    }

    /// Returns whether the part has a transcript, even a failed one.
    pub fn has_transcript(&self) -> bool {
        self.words.is_some()
    }
}

#[derive(Default)]
pub(super) struct PartIndex {
    by_time: BTreeMap<PartKey, Arc<PartEntry>>,
    by_contact: BTreeSet<(ContactId, u64)>,
    by_sequence: BTreeMap<u64, Arc<PartEntry>>,
    last_sequence: u64,
    audio_bytes: u64,
    /// The entries that are [damaged](PartEntry::is_damaged).
    pub damaged: BTreeSet<PartName>,
    /// The parts that have files, but no entry.
    pub orphans: BTreeSet<PartName>,
    /// The days whose directories could not be listed.
    pub unlisted_days: BTreeSet<u64>,
}

impl PartIndex {
    /// Adds or replaces an entry, and gives it the next sequence number.
    pub fn insert(&mut self, entry: PartEntry) {
        self.remove(&entry.key);
        self.orphans.remove(&entry.key.name());
        if entry.is_damaged {
            self.damaged.insert(entry.key.name());
        }
        self.last_sequence += 1;
        self.audio_bytes += entry.bytes;
        let entry = Arc::new(PartEntry { sequence: self.last_sequence, ..entry });
        self.by_contact.insert((entry.key.contact.clone(), entry.key.started_ms));
        self.by_sequence.insert(entry.sequence, entry.clone());
        self.by_time.insert(entry.key.clone(), entry);
    }

    pub fn remove(&mut self, key: &PartKey) -> Option<Arc<PartEntry>> {
        let entry = self.by_time.remove(key)?;
        self.by_contact.remove(&(key.contact.clone(), key.started_ms));
        self.by_sequence.remove(&entry.sequence);
        self.audio_bytes -= entry.bytes;
        self.damaged.remove(&key.name());
        Some(entry)
    }

    pub fn usage(&self) -> (usize, u64) {
        (self.by_time.len(), self.audio_bytes)
    }

    pub fn get(&self, key: &PartKey) -> Option<Arc<PartEntry>> {
        self.by_time.get(key).cloned()
    }

    pub fn parts_of(&self, contact: &ContactId) -> Vec<Arc<PartEntry>> {
        let keys = self.by_contact.range((contact.clone(), 0)..=(contact.clone(), u64::MAX));
        keys.cloned()
            .filter_map(|(contact, started_ms)| self.get(&PartKey { started_ms, contact }))
            .collect()
    }

    pub fn newest(&self, end: Bound<&PartKey>, limit: usize) -> Vec<Arc<PartEntry>> {
        let entries = self.by_time.range::<PartKey, _>((Bound::Unbounded, end)).rev();
        entries.take(limit).map(|(_, entry)| entry.clone()).collect()
    }

    pub fn changes_after(&self, sequence: u64, limit: usize) -> Vec<Arc<PartEntry>> {
        let entries = self.by_sequence.range(sequence.saturating_add(1)..);
        entries.take(limit).map(|(_, entry)| entry.clone()).collect()
    }
}
