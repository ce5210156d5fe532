//! Verifies a backup's items, rebuilds its state and summarises its contents.

use std::collections::BTreeSet;

use acd::Centre;
use acd::asset::Asset;
use acd::snapshot::Restorer;
use i18n::{localise_received, tr};
use proto::backup::{BadBackup, Reader};
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, BackupSegment};
use serde::Serialize;

use crate::{Epoch, Error};

/// A summary of a backup's contents.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Summary {
    /// The path or URL.
    pub file: String,
    pub bytes: u64,
    /// The bytes that an incremental backup wrote. Only a save knows them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uploaded_bytes: Option<u64>,
    /// The cluster's name, which may contain any character.
    pub name: String,
    /// The cluster's id, in hex.
    pub id: String,
    /// When the backup was taken, in milliseconds since the Unix epoch.
    pub taken_ms: u64,
    /// The node that took the backup.
    pub node: u64,
    /// The index of the last log entry included.
    pub index: u64,
    pub term: u64,
    /// The log time of the state.
    pub log_time_ms: u64,
    pub state_hash: String,
    /// The feature level.
    pub version: u32,
    pub contacts: usize,
    pub agents: usize,
    pub queues: usize,
    pub sites: usize,
    pub nodes: usize,
    /// The number of record files.
    pub segments: u64,
    /// The total size of the record files, in bytes.
    pub record_bytes: u64,
    /// Whether the backup contains the sealed CA key.
    pub authority: bool,
    /// Whether the whole backup is encrypted.
    pub encrypted: bool,
    /// The number of assets that the state or the records name and the backup lacks.
    pub missing_assets: usize,
    /// The prompts that lack audio in at least one language.
    pub incomplete_prompts: Vec<String>,
    /// The log ranges whose records the backup lacks.
    #[serde(serialize_with = "serialise_gaps")]
    pub missing_records: RecordGaps,
    /// The latest time that `missing_records` affects, if the backup states it.
    pub incomplete_until_ms: Option<u64>,
    /// Whether the records may contain customers who were erased before the backup.
    pub awaits_erasure: bool,
    #[serde(skip)]
    pub epoch: Epoch,
}

fn serialise_gaps<S: serde::Serializer>(gaps: &RecordGaps, out: S) -> Result<S::Ok, S::Error> {
    out.collect_seq(gaps.ranges.iter().map(|gap| [*gap.start(), *gap.end()]))
}

/// Splits a backup's bytes into items, and checks their order and checksums.
pub(crate) struct ItemReader {
    name: String,
    reader: Reader,
}

enum ItemError<E> {
    Format(BadBackup),
    Handler(E),
}

impl<E> From<BadBackup> for ItemError<E> {
    fn from(bad: BadBackup) -> Self {
        Self::Format(bad)
    }
}

impl ItemReader {
    pub fn new(name: &str) -> Self {
        Self { name: name.into(), reader: Reader::new() }
    }

    pub fn push<E: From<Error>>(
        &mut self,
        bytes: &[u8],
        mut on_item: impl FnMut(Item) -> Result<(), E>,
    ) -> Result<(), E> {
        let pushed = self.reader.push(bytes, |item| on_item(item).map_err(ItemError::Handler));
        pushed.map_err(|error| match error {
            ItemError::Format(why) => Error::damaged(&self.name, why).into(),
            ItemError::Handler(error) => error,
        })
    }

    pub fn finish(&self) -> Result<(), Error> {
        self.reader.finish().map_err(|why| Error::damaged(&self.name, why))
    }
}

/// Builds a [`Summary`] from the items that an [`ItemReader`] has accepted.
#[derive(Default)]
pub(crate) struct Inspector {
    summary: Summary,
    head: BackupHead,
    /// Present from the head until the state is complete.
    restorer: Option<Restorer>,
    /// The complete state, unless it has been taken.
    pub centre: Option<Centre>,
    /// The assets that the state names and no item has supplied yet.
    absent_assets: BTreeSet<Asset>,
    /// Each prompt's id and audio.
    prompts: Vec<(String, Vec<Asset>)>,
    segments: Vec<BackupSegment>,
}

impl Inspector {
    pub fn new(name: &str) -> Self {
        Self { summary: Summary { file: name.into(), ..Summary::default() }, ..Self::default() }
    }

    pub fn push(&mut self, item: &Item) -> Result<(), Error> {
        if let Some(restorer) = self.restorer.take() {
            let invalid = |why: acd::rejection::Rejection| {
                let why = tr!("backup-state-invalid", why = localise_received(&why.to_string()));
                Error::damaged(&self.summary.file, why)
            };
            if let Item::State(bytes) = item {
                self.restorer = Some(restorer.push(bytes).map_err(invalid)?);
            } else {
                let centre = restorer.finish().map_err(invalid)?;
                self.summarise_state(centre)?;
            }
        }
        match item {
            Item::Head(head) => (self.head, self.restorer) = (head.clone(), Some(Restorer::new())),
            Item::Authority(_) => self.summary.authority = true,
            Item::Asset(asset) => {
                if let Ok(asset) = Asset::try_from(asset.clone()) {
                    self.absent_assets.remove(&asset);
                }
            }
            Item::Segment(segment) => self.segments.push(*segment),
            Item::State(_) | Item::Records(_) | Item::AssetData(_) | Item::End(_) => {}
        }
        Ok(())
    }

    fn summarise_state(&mut self, centre: Centre) -> Result<(), Error> {
        let (head, file) = (&self.head, self.summary.file.clone());
        let Some(log_id) = head.log_id else {
            return Err(Error::damaged(file, tr!("backup-log-position-missing")));
        };
        let (contacts, agents, queues, sites) = centre.counts();
        self.summary = Summary {
            file,
            name: head.name.clone(),
            id: data_encoding::HEXLOWER.encode(&head.cluster),
            taken_ms: head.taken_ms,
            node: head.node,
            index: log_id.index,
            term: log_id.term,
            log_time_ms: centre.now().0,
            state_hash: format!("{:032x}", centre.state_hash()),
            version: centre.version(),
            contacts,
            agents,
            queues,
            sites,
            nodes: centre.nodes().count(),
            segments: head.segments,
            record_bytes: head.record_bytes,
            incomplete_until_ms: head.incomplete_until_ms,
            awaits_erasure: head.awaits_erasure,
            epoch: Epoch::of(&centre, head.taken_ms),
            ..Summary::default()
        };
        self.absent_assets = centre.assets();
        for prompt in centre.prompts() {
            let audio = prompt.audio.iter().map(|audio| audio.asset).collect();
            self.prompts.push((prompt.id.to_string(), audio));
        }
        self.centre = Some(centre);
        Ok(())
    }

    /// Completes the summary after the last item. `bytes` and `encrypted` describe the stored file.
    pub fn finish(self, bytes: u64, encrypted: bool) -> Summary {
        let Self { summary, head, absent_assets, prompts, segments, .. } = self;
        let incomplete = prompts
            .into_iter()
            .filter(|(_, audio)| audio.iter().any(|asset| absent_assets.contains(asset)));
        Summary {
            bytes,
            encrypted,
            missing_records: RecordGaps::between(&segments),
            missing_assets: absent_assets.len().saturating_add(head.lost_files as usize),
            incomplete_prompts: incomplete.map(|(id, _)| id).collect(),
            ..summary
        }
    }
}

/// Verifies the decrypted bytes of a backup as they arrive.
pub struct Verifier {
    reader: ItemReader,
    inspector: Inspector,
}

impl Verifier {
    /// `name` identifies the backup in errors and in the summary.
    pub fn new(name: &str) -> Self {
        Self { reader: ItemReader::new(name), inspector: Inspector::new(name) }
    }

    pub fn push(&mut self, bytes: &[u8]) -> Result<(), Error> {
        self.reader.push(bytes, |item| self.inspector.push(&item))
    }

    /// Returns the summary of the state once, as soon as the state is complete, and frees the state.
    pub(crate) fn take_state_summary(&mut self) -> Option<&Summary> {
        self.inspector.centre.take().map(|_| &self.inspector.summary)
    }

    /// Completes the verification. `bytes` and `encrypted` describe the stored file.
    pub fn finish(self, bytes: u64, encrypted: bool) -> Result<Summary, Error> {
        self.reader.finish()?;
        Ok(self.inspector.finish(bytes, encrypted))
    }
}
