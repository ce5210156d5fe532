//! Forward iteration over the keys of index files.

use std::sync::Arc;

use super::block::{BlockRef, Child, LeafEntry};
use super::file::IndexFile;
use crate::error::StorageError;
use crate::records::segments::SegmentIdentity;

/// A cursor in an index file.
pub(super) struct Cursor {
    pub file: Arc<IndexFile>,
    /// Whether each of the index file's segments is live. A segment is not live if it was deleted
    /// or is now served by another file.
    live: Arc<[bool]>,
    /// The unvisited children of each inner block above the leaf, from the root down, with the next
    /// child last.
    ancestors: Vec<Vec<Child>>,
    leaf: Vec<u8>,
    leaf_offset: usize,
    pub entry: LeafEntry,
    /// The first log index of the current entry's segment.
    pub segment: u64,
    /// The position of the current entry's segment in the file header's segment list.
    segment_position: usize,
}

impl Cursor {
    /// Returns a cursor at the first key greater than `after` whose record segment is marked in
    /// `live`, or `None` if there is none.
    pub fn seek(
        file: Arc<IndexFile>,
        live: Arc<[bool]>,
        after: &[u8],
    ) -> Result<Option<Self>, StorageError> {
        let mut block = file.header.root;
        let mut ancestors = Vec::new();
        for _ in 0..file.header.inner_levels {
            let mut children = read_children(&file, block)?;
            // Start at the last child whose separator is at most `after`, since it may hold later
            // keys.
            let first = children.partition_point(|child| &child.separator[..] <= after);
            children.drain(..first.saturating_sub(1));
            children.reverse();
            block = children.pop().ok_or_else(|| file.damaged())?.block;
            ancestors.push(children);
        }
        let leaf = file.read(block)?;
        let entry = LeafEntry::default();
        let (leaf_offset, segment, segment_position) = (0, 0, 0);
        let mut cursor =
            Self { file, live, ancestors, leaf, leaf_offset, entry, segment, segment_position };
        while cursor.advance()? {
            if cursor.entry.compare(after).is_gt() {
                return Ok(Some(cursor));
            }
        }
        Ok(None)
    }

    /// Moves to the next key, skipping those of segments that were deleted or are served by another
    /// file. Returns `false` if there is none.
    pub fn advance(&mut self) -> Result<bool, StorageError> {
        loop {
            if self.leaf_offset == self.leaf.len() && !self.next_leaf()? {
                return Ok(false);
            }
            let mut rest = &self.leaf[self.leaf_offset..];
            let read = self.entry.read_next(&mut rest);
            read.ok_or_else(|| self.file.damaged())?;
            self.leaf_offset = self.leaf.len() - rest.len();
            let last = &mut self.segment_position;
            if let Some(segment) = live_segment_start(&self.file, &self.live, &self.entry, last)? {
                self.segment = segment;
                return Ok(true);
            }
        }
    }

    fn next_leaf(&mut self) -> Result<bool, StorageError> {
        let inner = self.ancestors.len();
        let Some(level) = self.ancestors.iter().rposition(|children| !children.is_empty()) else {
            return Ok(false);
        };
        for level in level..inner {
            let Some(child) = self.ancestors[level].pop() else { return Err(self.file.damaged()) };
            if level + 1 < inner {
                self.ancestors[level + 1] = read_children(&self.file, child.block)?;
                self.ancestors[level + 1].reverse();
            } else {
                self.leaf = self.file.read(child.block)?;
                self.leaf_offset = 0;
                self.entry = LeafEntry::default();
            }
        }
        Ok(true)
    }
}

/// Reads the children of an inner block.
pub(super) fn read_children(file: &IndexFile, block: BlockRef) -> Result<Vec<Child>, StorageError> {
    Child::read_all(&file.read(block)?).ok_or_else(|| file.damaged())
}

/// Returns the first log index of `entry`'s segment, or `None` if that segment was deleted or is
/// served by another file.
///
/// `last_position` caches the header position of the previous key's segment, which is usually the
/// same.
pub(super) fn live_segment_start(
    file: &IndexFile,
    live: &[bool],
    entry: &LeafEntry,
    last_position: &mut usize,
) -> Result<Option<u64>, StorageError> {
    let segments = &file.header.segments;
    let index = entry.log_index();
    let has_it = |segment: &SegmentIdentity| (segment.from..=segment.to).contains(&index);
    if !segments.get(*last_position).is_some_and(has_it) {
        let partition = segments.partition_point(|segment| segment.from <= index);
        *last_position = partition.checked_sub(1).ok_or_else(|| file.damaged())?;
    }
    Ok(live[*last_position].then_some(segments[*last_position].from))
}

/// An iterator that merges the keys of several index files in sorted order.
pub(super) struct MergeCursor {
    cursors: Vec<Cursor>,
    /// The index of the cursor with the smallest key.
    smallest_cursor: usize,
    /// The index of the cursor with the second smallest key, if there are at least two cursors.
    second_smallest_cursor: Option<usize>,
}

impl MergeCursor {
    pub fn new(cursors: Vec<Cursor>) -> Self {
        let mut merged = Self { cursors, smallest_cursor: 0, second_smallest_cursor: None };
        merged.find_least();
        merged
    }

    pub fn get(&self) -> Option<&Cursor> {
        self.cursors.get(self.smallest_cursor)
    }

    /// Moves to the next key. An error carries the number of the failing file.
    pub fn advance(&mut self) -> Result<(), (u64, StorageError)> {
        let Some(cursor) = self.cursors.get_mut(self.smallest_cursor) else { return Ok(()) };
        if !cursor.advance().map_err(|error| (cursor.file.number, error))? {
            self.cursors.swap_remove(self.smallest_cursor);
            self.find_least();
        } else if self
            .second_smallest_cursor
            .is_some_and(|second| self.is_before(second, self.smallest_cursor))
        {
            // This is rare: files share names but cover different periods, so the same cursor
            // usually stays smallest.
            self.find_least();
        }
        Ok(())
    }

    fn is_before(&self, a: usize, b: usize) -> bool {
        self.cursors[a].entry.is_before(&self.cursors[b].entry)
    }

    fn find_least(&mut self) {
        (self.smallest_cursor, self.second_smallest_cursor) = (0, None);
        for at in 1..self.cursors.len() {
            if self.is_before(at, self.smallest_cursor) {
                (self.smallest_cursor, self.second_smallest_cursor) =
                    (at, Some(self.smallest_cursor));
            } else if self.second_smallest_cursor.is_none_or(|second| self.is_before(at, second)) {
                self.second_smallest_cursor = Some(at);
            }
        }
    }
}
