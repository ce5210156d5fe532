//! Reverse iteration over the keys of an index file.
//!
//! Keys are delta-encoded, so each leaf is decoded as a whole.

use std::sync::Arc;

use super::super::index::{IndexPair, RecordPosition};
use super::block::{BlockRef, Child, LeafEntry};
use super::cursor::{live_segment_start, read_children};
use super::file::IndexFile;
use crate::error::StorageError;

/// A cursor that moves backwards through an index file.
pub(super) struct ReverseCursor {
    pub file: Arc<IndexFile>,
    /// Whether each of the index file's segments is live, that is, neither deleted nor served by
    /// another file.
    live: Arc<[bool]>,
    /// The exclusive upper bound of the search.
    before: Vec<u8>,
    /// The unvisited children of each inner block above the leaf, from the root down.
    ancestors: Vec<Vec<Child>>,
    /// The unvisited keys of the current leaf. Empty only when the cursor is exhausted.
    leaf: Vec<IndexPair>,
}

impl ReverseCursor {
    /// Creates a cursor at the last key less than `before` whose record segment is marked in
    /// `live`.
    pub fn seek(
        file: Arc<IndexFile>,
        live: Arc<[bool]>,
        before: &[u8],
    ) -> Result<Self, StorageError> {
        let root = file.header.root;
        let (before, ancestors, leaf) = (before.to_vec(), Vec::new(), Vec::new());
        let mut cursor = Self { file, live, before, ancestors, leaf };
        cursor.descend(root)?;
        cursor.fill()?;
        Ok(cursor)
    }

    /// Returns the current key, or `None` if the cursor is exhausted.
    pub fn key(&self) -> Option<&[u8]> {
        self.leaf.last().map(|(key, _)| &key[..])
    }

    /// Takes the current key and moves to the previous one.
    pub fn take(&mut self) -> Result<Option<IndexPair>, StorageError> {
        let taken = self.leaf.pop();
        self.fill()?;
        Ok(taken)
    }

    /// Moves to earlier leaves until one has a key.
    fn fill(&mut self) -> Result<(), StorageError> {
        while self.leaf.is_empty()
            && let Some(children) = self.ancestors.last_mut()
        {
            match children.pop() {
                Some(child) => self.descend(child.block)?,
                None => drop(self.ancestors.pop()),
            }
        }
        Ok(())
    }

    /// Loads the last leaf under `block` that may have keys below the upper bound.
    fn descend(&mut self, mut block: BlockRef) -> Result<(), StorageError> {
        while self.ancestors.len() < self.file.header.inner_levels as usize {
            let mut children = read_children(&self.file, block)?;
            children.truncate(children.partition_point(|child| child.separator < self.before));
            let last = children.pop();
            self.ancestors.push(children);
            let Some(last) = last else { return Ok(()) };
            block = last.block;
        }
        let bytes = self.file.read(block)?;
        let (mut rest, mut entry, mut last) = (&bytes[..], LeafEntry::default(), 0);
        while !rest.is_empty() {
            entry.read_next(&mut rest).ok_or_else(|| self.file.damaged())?;
            if entry.compare(&self.before).is_ge() {
                break;
            }
            if let Some(segment) = live_segment_start(&self.file, &self.live, &entry, &mut last)? {
                let place = RecordPosition { segment, offset: entry.offset() };
                self.leaf.push((entry.key(), place));
            }
        }
        Ok(())
    }
}
