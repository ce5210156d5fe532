//! Event backfill to and from peers.

use std::ops::RangeInclusive;
use std::sync::atomic::Ordering;

use acd::time::LogTime;

use super::file::{EVENT_DIR, SyncPolicy};
use super::reading::oldest;
use super::{EventBlock, EventGap, EventStore};
use crate::error::StorageError;

impl EventStore {
    /// Returns the log ranges whose unexpired events are missing here, newest first.
    pub fn gaps(&self, now: LogTime) -> Vec<EventGap> {
        if !self.is_enabled() {
            return Vec::new();
        }
        // Read the buffer before the files: events being flushed are briefly in both.
        let mut next = self.buffered().from;
        let files = self.files();
        let mut gaps = Vec::new();
        for file in files.values().rev() {
            if file.from >= next {
                continue;
            }
            if file.to + 1 < next {
                gaps.push(EventGap { range: file.to + 1..=next - 1, is_oldest: false });
            }
            next = file.from;
        }
        let bytes: u64 = files.values().map(|file| file.bytes).sum();
        let since = self.retention_start(now);
        let is_recent = oldest(&files).is_none_or(|oldest| oldest > since);
        let has_room = bytes < self.retention.bytes && is_recent;
        let given_up = self.expired_before.load(Ordering::Relaxed);
        if next > given_up && has_room {
            gaps.push(EventGap { range: given_up..=next - 1, is_oldest: true });
        }
        gaps
    }

    /// Returns whether the size limit leaves space for backfilling older events.
    pub fn has_space(&self) -> bool {
        self.bytes() < self.retention.bytes
    }

    /// Returns the start of the retention period, in log time.
    pub fn retention_start(&self, now: LogTime) -> LogTime {
        LogTime(now.0.saturating_sub(self.retention.age_max.0))
    }

    /// Returns the last available event block within `range`, trimmed to that range, for sending to
    /// a peer. Returns `None` if there is no block newer than `since`. `applied` is the last
    /// applied index.
    pub fn last_block(
        &self,
        range: RangeInclusive<u64>,
        since: LogTime,
        applied: u64,
    ) -> Option<EventBlock> {
        let to = (*range.end()).min(applied);
        if range.is_empty() || to < *range.start() {
            return None;
        }
        if let Err(error) = self.write(to) {
            tracing::warn!(%error, "failed to write events");
        }
        let block = self.last_block_up_to(to)?;
        let is_old = block.header.length > 0 && block.header.newest < since;
        if is_old { None } else { block.trim_to(*range.start()..=to).ok()? }
    }

    /// Returns the event block containing log entry `to`, or else the last block before it.
    fn last_block_up_to(&self, mut to: u64) -> Option<EventBlock> {
        loop {
            if let Ok(block) = self.block_containing(to) {
                return Some(block);
            }
            let file = self.files().range(..=to).next_back().map(|(_, file)| file.clone())?;
            // Skip a file that contains the entry but is currently unreadable.
            to = if file.to < to { file.to } else { file.from.checked_sub(1)? };
        }
    }

    /// Fills a gap in the stored events with consecutive blocks from a peer.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SegmentOutOfOrder`] if the gap no longer exists, or
    /// [`StorageError::Io`].
    pub fn backfill(&self, blocks: Vec<EventBlock>) -> Result<(), StorageError> {
        let (Some(first), Some(last)) = (blocks.first(), blocks.last()) else { return Ok(()) };
        let (from, to) = (first.header.from, last.header.to);
        let mut forgetting = self.write_lock();
        let covered_to = self.buffered().from;
        let before = self.files().range(..=to).next_back().map(|(_, file)| file.to);
        let follow =
            |pair: &[EventBlock]| pair[0].header.to.checked_add(1) == Some(pair[1].header.from);
        if to >= covered_to || before >= Some(from) || !blocks.windows(2).all(follow) {
            let dir = EVENT_DIR.into();
            return Err(StorageError::SegmentOutOfOrder { folder: dir, from, to, covered_to });
        }
        if blocks.iter().any(|block| block.entries().is_err()) {
            let file = EVENT_DIR.into();
            return Err(StorageError::SegmentDamaged {
                file,
                what: "events written by a newer release".into(),
            });
        }
        // The peer may not have finished erasing customers.
        forgetting.reset(&*self.disk)?;
        self.write_blocks(blocks, SyncPolicy::Now)
    }
}
