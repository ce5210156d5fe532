//! The part of the recording index that is stored in files, three for each hour.
//!
//! | file | content |
//! |---|---|
//! | `DAY/HOUR.parts` | the [entries](PartEntry); the database has the file's checksum |
//! | `DAY/HOUR.keys` | the entries' erasure keys, in partitions that are read separately |
//! | `DAY/HOUR.words` | the transcripts' word filters, after the file's checksum |
//!
//! A change replaces the files, so an erased part leaves no bytes in them.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::Arc;

use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use bytes::{Buf, Bytes};
use prost::Message;
use proto::stored::v1::RecordingAttribution;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use crate::recordings::files::{
    PartFiles, checksum_error, create_private_dir, if_present, list_days,
};
use crate::recordings::word_filter::WordFilter;
use crate::recordings::{EntrySource, HOURS_PER_DAY, PartEntry, PartKey, PartName};

const PARTS: &str = "parts";
const KEYS: &str = "keys";
const WORDS: &str = "words";
/// The number of ranges into which an hour's erasure keys are divided.
const PARTITIONS: usize = 64;
/// A file of keys begins with each partition's offset, length and checksum.
const PARTITION_HEADER_BYTES: usize = 4 + 4 + 8;
const SOURCES: [EntrySource; 3] =
    [EntrySource::Metadata, EntrySource::Salvage, EntrySource::ContactRecord];

pub(in crate::recordings) type WordFilters = BTreeMap<PartName, WordFilter>;

/// The stored form of a [`PartEntry`].
#[derive(Message)]
struct PartRow {
    #[prost(uint64, tag = "1")]
    started_ms: u64,
    #[prost(string, tag = "2")]
    contact: String,
    #[prost(string, tag = "3")]
    queue: String,
    #[prost(string, optional, tag = "4")]
    agent: Option<String>,
    #[prost(string, tag = "5")]
    site: String,
    #[prost(fixed64, tag = "6")]
    reference_high: u64,
    #[prost(fixed64, tag = "7")]
    reference_low: u64,
    #[prost(uint64, tag = "8")]
    bytes: u64,
    #[prost(message, required, tag = "9")]
    attribution: RecordingAttribution,
    /// An index into [`SOURCES`].
    #[prost(uint32, tag = "10")]
    source: u32,
    #[prost(bool, tag = "11")]
    is_damaged: bool,
    #[prost(bool, tag = "12")]
    has_transcript: bool,
}

impl PartRow {
    fn of(entry: &PartEntry) -> Self {
        Self {
            started_ms: entry.key.started_ms,
            contact: entry.key.contact.to_string(),
            queue: entry.queue.to_string(),
            agent: entry.agent.as_ref().map(ToString::to_string),
            site: entry.site.to_string(),
            reference_high: (entry.reference >> 64) as u64,
            reference_low: entry.reference as u64,
            bytes: entry.bytes,
            attribution: entry.attribution.clone(),
            source: SOURCES.iter().take_while(|source| **source != entry.source).count() as u32,
            is_damaged: entry.is_damaged,
            has_transcript: entry.has_transcript,
        }
    }

    fn into_entry(self) -> Option<PartEntry> {
        let contact = ContactId::new(&self.contact).ok()?;
        Some(PartEntry {
            key: PartKey { started_ms: self.started_ms, contact },
            queue: QueueId::new(&self.queue).ok()?,
            agent: self.agent.as_deref().map(AgentId::new).transpose().ok()?,
            site: SiteId::new(&self.site).ok()?,
            reference: (u128::from(self.reference_high) << 64) | u128::from(self.reference_low),
            bytes: self.bytes,
            attribution: self.attribution,
            source: *SOURCES.get(self.source as usize)?,
            is_damaged: self.is_damaged,
            has_transcript: self.has_transcript,
        })
    }
}

fn partition_of(key: u64) -> usize {
    (key >> (u64::BITS - PARTITIONS.ilog2())) as usize
}

/// Encodes the erasure keys. `seed` ties the checksums to the table of parts.
fn encode_keys(entries: &[Arc<PartEntry>], seed: u64) -> Vec<u8> {
    let mut partitions = vec![Vec::<u8>::new(); PARTITIONS];
    for key in entries.iter().flat_map(|entry| entry.erasure_keys()) {
        partitions[partition_of(key)].extend(key.to_le_bytes());
    }
    let (mut content, mut offset) = (Vec::new(), PARTITIONS * PARTITION_HEADER_BYTES);
    for partition in &partitions {
        content.extend((offset as u32).to_le_bytes());
        content.extend((partition.len() as u32).to_le_bytes());
        content.extend(xxh3_64_with_seed(partition, seed).to_le_bytes());
        offset += partition.len();
    }
    content.extend(partitions.concat());
    content
}

fn encode_words(filters: &WordFilters) -> Vec<u8> {
    let mut content = Vec::new();
    for (name, WordFilter(bits)) in filters {
        content.extend(name.started_ms.to_le_bytes());
        content.extend(name.contact_hash.to_le_bytes());
        content.extend((bits.len() as u32).to_le_bytes());
        content.extend_from_slice(bits);
    }
    content
}

fn decode_words(mut content: Bytes) -> Option<WordFilters> {
    if content.try_get_u64_le().ok()? != xxh3_64(&content) {
        return None;
    }
    let mut filters = WordFilters::new();
    while !content.is_empty() {
        let (started_ms, contact_hash) =
            (content.try_get_u64_le().ok()?, content.try_get_u128_le().ok()?);
        let length = content.try_get_u32_le().ok()? as usize;
        let bits = (length <= content.len()).then(|| content.split_to(length))?;
        filters.insert(PartName { started_ms, contact_hash }, WordFilter(bits));
    }
    Some(filters)
}

pub(super) struct HourTables {
    pub dir: PathBuf,
}

impl HourTables {
    fn day_dir(&self, hour: u64) -> PathBuf {
        self.dir.join((hour / HOURS_PER_DAY).to_string())
    }

    fn path(&self, hour: u64, extension: &str) -> PathBuf {
        self.day_dir(hour).join(format!("{}.{extension}", hour % HOURS_PER_DAY))
    }

    /// Returns the days that have tables.
    pub fn days(&self) -> io::Result<Vec<u64>> {
        Ok(if_present(list_days(&self.dir, ""))?.unwrap_or_default())
    }

    /// Durably replaces an hour's tables, and returns the checksum of the table of parts.
    pub fn write(
        &self,
        files: &PartFiles,
        hour: u64,
        entries: &[Arc<PartEntry>],
        filters: &WordFilters,
    ) -> io::Result<u64> {
        let day_dir = self.day_dir(hour);
        if !day_dir.exists() {
            create_private_dir(&day_dir)?;
            File::open(&self.dir)?.sync_all()?;
        }
        let mut parts = Vec::new();
        for entry in entries {
            PartRow::of(entry).encode_length_delimited(&mut parts).map_err(io::Error::other)?;
        }
        let checksum = xxh3_64(&parts);
        files.replace(&self.path(hour, PARTS), &[&parts])?;
        files.replace(&self.path(hour, KEYS), &[&encode_keys(entries, checksum)])?;
        if filters.is_empty() {
            if_present(fs::remove_file(self.path(hour, WORDS)))?;
        } else {
            let words = encode_words(filters);
            files.replace(&self.path(hour, WORDS), &[&xxh3_64(&words).to_le_bytes(), &words])?;
        }
        File::open(day_dir)?.sync_all().map(|()| checksum)
    }

    /// Durably deletes an hour's tables.
    pub fn remove(&self, hour: u64) -> io::Result<()> {
        let mut has_removed = false;
        for extension in [WORDS, KEYS, PARTS] {
            has_removed |= if_present(fs::remove_file(self.path(hour, extension)))?.is_some();
        }
        if has_removed {
            File::open(self.day_dir(hour))?.sync_all()?;
        }
        // Fails until the day's last table is gone.
        let _ = fs::remove_dir(self.day_dir(hour));
        Ok(())
    }

    /// Reads an hour's entries, and converts each with `convert`.
    pub fn read_parts<T>(
        &self,
        hour: u64,
        checksum: u64,
        convert: impl Fn(PartEntry) -> T,
    ) -> io::Result<Vec<T>> {
        let path = self.path(hour, PARTS);
        let content = fs::read(&path)?;
        if xxh3_64(&content) != checksum {
            return Err(checksum_error(&path));
        }
        let (mut rest, mut entries) = (&content[..], Vec::new());
        while !rest.is_empty() {
            let row = PartRow::decode_length_delimited(&mut rest).map_err(io::Error::other)?;
            entries.push(convert(row.into_entry().ok_or(io::ErrorKind::InvalidData)?));
        }
        Ok(entries)
    }

    /// Returns `None` if the file is missing or corrupt.
    pub fn read_words(&self, hour: u64) -> Option<WordFilters> {
        decode_words(fs::read(self.path(hour, WORDS)).ok()?.into())
    }

    /// Returns whether any of the hour's parts has one of the sorted erasure `keys`.
    pub fn has_any_key(&self, hour: u64, checksum: u64, keys: &[u64]) -> io::Result<bool> {
        let path = self.path(hour, KEYS);
        let (file, mut headers) = (File::open(&path)?, [0; PARTITIONS * PARTITION_HEADER_BYTES]);
        file.read_exact_at(&mut headers, 0)?;
        let (file_bytes, mut keys) = (file.metadata()?.len(), keys);
        while let Some(partition) = keys.first().copied().map(partition_of) {
            let wanted;
            (wanted, keys) =
                keys.split_at(keys.partition_point(|it| partition_of(*it) == partition));
            let mut header: &[u8] = &headers[partition * PARTITION_HEADER_BYTES..];
            let (offset, length) = (header.get_u32_le(), header.get_u32_le());
            let mut content = vec![0; u64::from(length).min(file_bytes) as usize];
            file.read_exact_at(&mut content, offset.into())?;
            if header.get_u64_le() != xxh3_64_with_seed(&content, checksum) {
                return Err(checksum_error(&path));
            }
            let mut stored = content.as_chunks::<8>().0.iter().copied().map(u64::from_le_bytes);
            if stored.any(|key| wanted.binary_search(&key).is_ok()) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
