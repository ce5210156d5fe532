//! The description of a part that the index stores.

use std::io;

use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::text::Label;
use proto::stored::v1::{RecordingAttribution, RecordingMetadata, RecordingPart};
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use super::name::{PartName, contact_hash};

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

/// What retention, erasure, scopes and searches need to know about a part without its metadata.
#[derive(Clone, Debug, PartialEq)]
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
    /// Whether the part has a transcript, even a failed one.
    pub has_transcript: bool,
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
            has_transcript: false,
        })
    }

    pub(super) fn of_metadata(metadata: &RecordingMetadata) -> io::Result<Self> {
        let part = metadata.part.as_ref().ok_or(io::ErrorKind::InvalidInput)?;
        let entry = Self::new(part).map_err(|why| io::Error::other(why.to_string()))?;
        let has_transcript = metadata.transcript.is_some();
        let attribution = metadata.attribution.clone().unwrap_or_default();
        Ok(Self { has_transcript, attribution, is_damaged: metadata.is_damaged, ..entry })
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

    /// Returns a number below 100 that depends only on the contact. A transcription share selects
    /// the parts whose rank is below its percentage.
    pub fn share_rank(&self) -> u32 {
        (xxh3_64(self.key.contact.as_str().as_bytes()) % 100) as u32
    }

    /// Returns the lower 64 bits of the hashes of the part's contact, reference and customer.
    pub(super) fn erasure_keys(&self) -> impl Iterator<Item = u64> {
        let customer = self.attribution.customer.iter().flat_map(|customer| &customer.hashes);
        let own = [self.key.name().contact_hash as u64, self.reference as u64];
        own.into_iter().chain(customer.map(|hash| hash.low))
    }
}
