//! Event files, each holding the consecutive blocks of a log range. A file is written once and
//! rewritten only when a customer is erased.
//!
//! ```text
//! frame: magic, version, length, checksum | block headers | blocks
//! ```

use std::collections::BTreeMap;
use std::iter;
use std::sync::{Arc, OnceLock};

use prost::Message;
use proto::stored::v1;

use super::block::{BlockHeader, EventBlock};
use super::summary::FileSummary;
use crate::disk::Disk;
use crate::erasure_progress::PROGRESS_FILE;
use crate::error::StorageError;
use crate::framed::{
    FileFormat, TEMPORARY_SUFFIX, path, remove_temporary, write_atomically, write_unsynced,
};

/// The events subdirectory of the data directory.
pub const EVENT_DIR: &str = "events";
const SUFFIX: &str = ".events";

const FORMAT: FileFormat<Vec<BlockHeader>> = FileFormat {
    magic: *b"QC-EVTS\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

fn read_v1(message: &[u8]) -> Result<Vec<BlockHeader>, String> {
    let stored = v1::EventFileHead::decode(message).map_err(|_| "invalid header")?;
    let blocks: Vec<_> = stored.blocks.iter().map(BlockHeader::decode_stored).collect();
    let follow = |pair: &[BlockHeader]| pair[0].to.checked_add(1) == Some(pair[1].from);
    let is_proper = !blocks.is_empty()
        && blocks.iter().all(|block| block.from <= block.to)
        && blocks.windows(2).all(follow);
    if is_proper { Ok(blocks) } else { Err("blocks are not contiguous".into()) }
}

/// When an event file must become durable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SyncPolicy {
    Now,
    /// The event file need only be durable by the next snapshot. Until then, the log can reproduce
    /// its events.
    Later,
}

/// An event file and the positions of its blocks.
#[derive(Clone, Debug)]
pub(super) struct EventFile {
    pub(super) from: u64,
    pub(super) to: u64,
    /// Block headers with their file offsets.
    pub(super) blocks: Vec<(BlockHeader, u64)>,
    pub(super) bytes: u64,
    /// Set by the first customer erasure that reads the file.
    pub(super) summary: OnceLock<FileSummary>,
}

impl EventFile {
    pub(super) fn new(blocks: Vec<BlockHeader>, mut at: u64) -> Option<Self> {
        let (from, to) = (blocks.first()?.from, blocks.last()?.to);
        let place = |block: BlockHeader| {
            let offset = at;
            at += u64::from(block.length);
            (block, offset)
        };
        let blocks = blocks.into_iter().map(place).collect();
        Some(Self { from, to, blocks, bytes: at, summary: OnceLock::new() })
    }

    /// Returns the log time of the newest entry, or 0 if there is none.
    pub(super) fn newest(&self) -> u64 {
        self.blocks.iter().map(|(block, _)| block.newest.0).max().unwrap_or(0)
    }

    pub(super) fn name(&self) -> String {
        name(self.from, self.to)
    }

    /// Opens a file and reads its block headers.
    pub(super) fn open(disk: &dyn Disk, name: &str) -> Result<Self, StorageError> {
        let full = path(EVENT_DIR, name);
        let file = disk.open(&full).map_err(StorageError::io("open", &full))?;
        let (blocks, at) = FORMAT.read(&*file, &full)?;
        let length = file.length().map_err(StorageError::io("read", &full))?;
        let damaged =
            |what: &str| StorageError::SegmentDamaged { file: full.clone(), what: what.into() };
        let file = Self::new(blocks, at).ok_or_else(|| damaged("the file has no blocks"))?;
        if file.name() != name {
            return Err(damaged("the contents do not match the file name"));
        }
        if file.bytes != length {
            return Err(damaged("the file length does not match the header"));
        }
        Ok(file)
    }

    /// Writes consecutive blocks, replacing any file with the same range.
    pub(super) fn write(
        disk: &dyn Disk,
        blocks: &[EventBlock],
        sync_policy: SyncPolicy,
    ) -> Result<Self, StorageError> {
        let heads: Vec<_> = blocks.iter().map(EventBlock::header).collect();
        let head = encode_header(&heads);
        let written = Self::new(heads, head.len() as u64);
        let written = written.unwrap_or_else(|| unreachable!("a file has at least one block"));
        let (temporary, name) = file_paths(written.from, written.to);
        let blocks = blocks.iter().map(|block| &block.bytes()[..]);
        let parts = iter::once(&head[..]).chain(blocks);
        match sync_policy {
            // The directory is not synced, so a power cut may lose the file. That is acceptable
            // because peers also have these events.
            SyncPolicy::Now => write_atomically(disk, &temporary, &name, parts)?,
            SyncPolicy::Later => write_unsynced(disk, &temporary, &name, parts)?,
        }
        Ok(written)
    }

    pub(super) fn sync(&self, disk: &dyn Disk) -> Result<(), StorageError> {
        let full = path(EVENT_DIR, &self.name());
        let mut file = disk.open(&full).map_err(StorageError::io("open", &full))?;
        file.sync().map_err(StorageError::io("sync", &full))
    }

    /// Durably rewrites the file. Simply retrying a failed sync could succeed despite lost bytes.
    pub(super) fn rewrite_durably(&self, disk: &dyn Disk) -> Result<(), StorageError> {
        let blocks = (0..self.blocks.len()).map(|at| self.block(disk, at));
        let blocks: Vec<_> = blocks.collect::<Result<_, _>>()?;
        Self::write(disk, &blocks, SyncPolicy::Now).map(drop)
    }

    /// Returns whether all blocks match their checksums.
    pub(super) fn is_intact(&self, disk: &dyn Disk) -> bool {
        (0..self.blocks.len()).all(|at| self.block(disk, at).is_ok())
    }

    pub(super) fn block(&self, disk: &dyn Disk, at: usize) -> Result<EventBlock, StorageError> {
        let full = path(EVENT_DIR, &self.name());
        let damaged = || StorageError::SegmentDamaged {
            file: full.clone(),
            what: "event checksum mismatch".into(),
        };
        let (head, place) = *self.blocks.get(at).ok_or_else(damaged)?;
        let file = disk.open(&full).map_err(StorageError::io("open", &full))?;
        let mut bytes = vec![0; head.length as usize];
        let read = file.read_at(place, &mut bytes).map_err(StorageError::io("read", &full))?;
        bytes.truncate(read);
        EventBlock::verified(head, bytes.into()).ok_or_else(damaged)
    }
}

/// Encodes the header of an event file, which lists the blocks that follow it.
pub(super) fn encode_header(blocks: &[BlockHeader]) -> Vec<u8> {
    let stored =
        v1::EventFileHead { blocks: blocks.iter().copied().map(BlockHeader::to_stored).collect() };
    FORMAT.frame(&stored.encode_to_vec())
}

/// Returns the temporary and final paths of the event file for log entries `from` to `to`, relative
/// to the data directory.
pub(super) fn file_paths(from: u64, to: u64) -> (String, String) {
    let name = path(EVENT_DIR, &name(from, to));
    (format!("{name}{TEMPORARY_SUFFIX}"), name)
}

fn name(from: u64, to: u64) -> String {
    format!("{from:020}-{to:020}{SUFFIX}")
}

fn is_event_file(name: &str) -> bool {
    name.ends_with(SUFFIX)
}

/// The event files found in a data directory.
#[derive(Default)]
pub(super) struct OpenedFiles {
    /// Usable files, keyed by first log index.
    pub(super) files: BTreeMap<u64, Arc<EventFile>>,
    /// Corrupt event files that precede all usable ones and have not been deleted yet.
    pub(super) damaged: Vec<String>,
}

/// Opens all usable event files, and deletes corrupt ones that follow the first usable file.
pub(super) fn open_files(disk: &dyn Disk) -> OpenedFiles {
    let mut opened = OpenedFiles::default();
    let names = remove_temporary(disk, EVENT_DIR)
        .and_then(|()| disk.list(EVENT_DIR).map_err(StorageError::io("list", EVENT_DIR)));
    let names = names.unwrap_or_else(|error| {
        tracing::error!(%error, "stored events are unusable");
        Vec::new()
    });
    let mut covered = None;
    for name in names.iter().filter(|name| *name != PROGRESS_FILE) {
        let full = path(EVENT_DIR, name);
        if !is_event_file(name) {
            tracing::warn!(file = full, "ignoring file: not an event file");
            continue;
        }
        match EventFile::open(disk, name) {
            Ok(file) if covered < Some(file.from) => {
                covered = Some(file.to);
                opened.files.insert(file.from, Arc::new(file));
            }
            // An overlapping file would never be scanned for erased customers.
            Ok(_) => {
                tracing::error!(file = full, "deleting redundant event file");
                delete(disk, &full);
            }
            Err(error @ StorageError::SegmentDamaged { .. }) => {
                tracing::error!(%error, "deleting damaged event file; its events will be fetched from a peer");
                match opened.files.is_empty() {
                    true => opened.damaged.push(full),
                    false => delete(disk, &full),
                }
            }
            // The file may be readable after a restart, or by the release that wrote it.
            Err(error) => tracing::error!(%error, "failed to read event file"),
        }
    }
    opened
}

/// Deletes an unusable event file, logging any failure.
pub(super) fn delete(disk: &dyn Disk, path: &str) {
    if let Err(error) = disk.remove(path) {
        tracing::warn!(%error, file = path, "failed to delete file");
    }
}
