//! Reads events forwards by log index or backwards by time.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::time::LogTime;

use super::block::{BlockHeader, EventBlock};
use super::file::EventFile;
use super::{ENTRIES_PER_READ, EntryEvents, EventStore, EventsGone};
use crate::error::StorageError;

impl EventStore {
    /// Returns the next entries with events after `index`. The result is empty only if there are no
    /// newer events.
    ///
    /// # Errors
    ///
    /// Returns `EventsGone` if the next events are not available on this node.
    pub fn read_after(&self, index: u64) -> Result<Vec<Arc<EntryEvents>>, EventsGone> {
        if !self.is_enabled() {
            return Err(EventsGone);
        }
        let mut next = index.saturating_add(1);
        loop {
            {
                let recent = self.buffered();
                if next >= recent.from {
                    let at = recent.entries.partition_point(|entry| entry.index < next);
                    let later = recent.entries.iter().skip(at).take(ENTRIES_PER_READ);
                    return Ok(later.cloned().collect());
                }
            }
            let block = self.block_containing(next)?;
            let mut entries = self.entries(&block)?;
            entries.retain(|entry| entry.index >= next);
            if !entries.is_empty() {
                return Ok(entries);
            }
            next = block.header().to + 1;
        }
    }

    /// Returns the log index after which the stored events have no gaps, or `None` if events are
    /// not stored.
    pub fn contiguous_after(&self) -> Option<u64> {
        if !self.is_enabled() {
            return None;
        }
        // Read the buffer before the files: events being flushed are briefly in both.
        let mut next = self.buffered().from;
        for file in self.files().values().rev() {
            match file.from < next {
                true if file.to + 1 < next => break,
                true => next = file.from,
                false => {}
            }
        }
        Some(next.saturating_sub(1))
    }

    /// Returns the block containing entry `index`.
    pub(super) fn block_containing(&self, index: u64) -> Result<EventBlock, EventsGone> {
        loop {
            let file = self.files().range(..=index).next_back().map(|(_, file)| file.clone());
            let file = file.filter(|file| index <= file.to).ok_or(EventsGone)?;
            let at = file.blocks.partition_point(|(block, _)| block.to < index);
            if let Some(block) = self.read_block(&file, at)? {
                return Ok(block);
            }
        }
    }

    /// Reads one block of an event file. Returns `None` if the file has been replaced.
    fn read_block(
        &self,
        file: &Arc<EventFile>,
        block_index: usize,
    ) -> Result<Option<EventBlock>, EventsGone> {
        let is_registered =
            || self.files().get(&file.from).is_some_and(|current| Arc::ptr_eq(current, file));
        if let Ok(block) = file.block(&*self.disk, block_index) {
            return Ok(Some(block));
        }
        // The file may have just been rewritten.
        let _guard = self.write_lock();
        if !is_registered() {
            return Ok(None);
        }
        match file.block(&*self.disk, block_index) {
            Ok(block) => Ok(Some(block)),
            Err(error @ StorageError::Io { .. }) => {
                tracing::warn!(%error, "failed to read events");
                Err(EventsGone)
            }
            Err(error) => {
                tracing::error!(%error, "deleting damaged event file; its events will be fetched from a peer");
                self.remove(file);
                self.gap_opened.notify_one();
                Err(EventsGone)
            }
        }
    }

    fn entries(&self, block: &EventBlock) -> Result<Vec<Arc<EntryEvents>>, EventsGone> {
        block.entries().map_err(|why| {
            let BlockHeader { from, to, .. } = block.header();
            tracing::error!(from, to, why, "failed to decode the events of this log range");
            EventsGone
        })
    }

    /// Calls `visit` for each entry in `period`, newest first, until it breaks. Skips missing
    /// events and blocks that start at or after `before`.
    pub fn visit_newest_first(
        &self,
        period: Range<LogTime>,
        before: Option<u64>,
        mut visit: impl FnMut(&EntryEvents) -> ControlFlow<()>,
    ) {
        let (from, recent) = {
            let recent = self.buffered();
            (recent.from, recent.entries.iter().cloned().collect::<Vec<_>>())
        };
        let mut show = |entries: &[Arc<EntryEvents>]| -> ControlFlow<()> {
            let mut wanted = entries.iter().rev().filter(|entry| period.contains(&entry.timestamp));
            wanted.try_for_each(|entry| visit(entry))
        };
        if show(&recent).is_break() {
            return;
        }
        let files: Vec<_> = self.files().range(..from).map(|(_, file)| file.clone()).collect();
        for file in files.iter().rev() {
            for at in (0..file.blocks.len()).rev() {
                let (block, _) = file.blocks[at];
                let is_later = before.is_some_and(|before| block.from >= before);
                if block.length == 0 || block.oldest >= period.end || is_later {
                    continue;
                }
                if block.newest < period.start {
                    return;
                }
                let Ok(Some(block)) = self.read_block(file, at) else { continue };
                if self.entries(&block).is_ok_and(|entries| show(&entries).is_break()) {
                    return;
                }
            }
        }
    }

    /// Returns the log time of the oldest stored event, if any.
    pub fn oldest(&self) -> Option<LogTime> {
        let in_files = oldest(&self.files());
        in_files.or_else(|| self.buffered().entries.front().map(|entry| entry.timestamp))
    }

    /// Returns the total size of the event files, in bytes.
    pub fn bytes(&self) -> u64 {
        self.files().values().map(|file| file.bytes).sum()
    }
}

pub(super) fn oldest(files: &BTreeMap<u64, Arc<EventFile>>) -> Option<LogTime> {
    let mut blocks = files.values().flat_map(|file| &file.blocks);
    blocks.find(|(block, _)| block.length > 0).map(|(block, _)| block.oldest)
}
