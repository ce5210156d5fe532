//! Removes a few keys from a large index file without rewriting the file.
//!
//! ```text
//! append copies of the affected blocks ─▶ zero the originals ─▶ write the header
//! ```
//!
//! Each step is synced before the next. From the first to the last, the file's length contradicts
//! its header, so after a crash the file is deleted and rebuilt. Any other failure leaves the file
//! marked as stale, and [`purge_step`](super::RecordIndex::purge_step) rewrites it.

use std::sync::{Arc, PoisonError};

use xxhash_rust::xxh3::xxh3_64;

use super::SortedIndex;
use super::block::{BlockRef, Child, LeafEntry};
use super::cursor::read_children;
use super::file::IndexFile;
use crate::error::StorageError;
use crate::records::segments::SegmentIdentity;

/// Maximum number of keys to remove in place: those of about 200 contacts. Each may cost a leaf and
/// an inner block.
pub(super) const KEYS_MAX: usize = 4_096;
/// File size per key, in bytes, above which a file consists mostly of zeroed blocks and is better
/// rewritten. A key takes about 10 bytes.
const BYTES_PER_KEY_MAX: u64 = 48;

/// Returns the header entry of a segment whose keys are no longer searched, but all belong to
/// records that the `current` segment still has.
pub(super) fn redacted(current: &SegmentIdentity) -> SegmentIdentity {
    SegmentIdentity { length: u64::MAX, ..*current }
}

/// Returns the header entry of a segment whose removed keys may still be in the file. It matches no
/// segment.
fn unfinished(segment: &SegmentIdentity) -> SegmentIdentity {
    SegmentIdentity { length: u64::MAX - 1, ..*segment }
}

/// Copies of the blocks on the paths to the removed keys.
struct BlockCopies<'a> {
    file: &'a IndexFile,
    /// The file offset of `bytes`.
    offset: u64,
    bytes: Vec<u8>,
    originals: Vec<BlockRef>,
    removed_count: usize,
}

impl BlockCopies<'_> {
    /// Copies the subtree at `block` without the sorted `keys`. Returns `None` if no key remains.
    fn copy(
        &mut self,
        block: BlockRef,
        inner_levels: u32,
        keys: &[Vec<u8>],
    ) -> Result<Option<Child>, StorageError> {
        self.originals.push(block);
        let mut bytes = Vec::new();
        // The separator is replaced too, because it may spell out a removed key.
        let separator = match inner_levels {
            0 => self.copy_leaf(block, keys, &mut bytes)?,
            _ => self.copy_inner(block, inner_levels, keys, &mut bytes)?,
        };
        let offset = self.offset + self.bytes.len() as u64;
        let block = BlockRef { offset, length: bytes.len() as u64, checksum: xxh3_64(&bytes) };
        self.bytes.append(&mut bytes);
        Ok(separator.map(|separator| Child { separator, block }))
    }

    /// Encodes a leaf's remaining keys into `out`, and returns the first.
    fn copy_leaf(
        &mut self,
        block: BlockRef,
        keys: &[Vec<u8>],
        out: &mut Vec<u8>,
    ) -> Result<Option<Vec<u8>>, StorageError> {
        let bytes = self.file.read(block)?;
        let (mut read, mut written) = (LeafEntry::default(), LeafEntry::default());
        let (mut rest, mut first) = (&bytes[..], None);
        while !rest.is_empty() {
            read.read_next(&mut rest).ok_or_else(|| self.file.damaged())?;
            if keys.binary_search_by(|key| read.compare(key).reverse()).is_ok() {
                self.removed_count += 1;
                continue;
            }
            first.get_or_insert_with(|| read.key());
            written.write_next(out, &read.name, &read.numbers);
        }
        Ok(first)
    }

    /// Encodes an inner block's remaining children into `out`, and returns the first separator.
    fn copy_inner(
        &mut self,
        block: BlockRef,
        inner_levels: u32,
        mut keys: &[Vec<u8>],
        out: &mut Vec<u8>,
    ) -> Result<Option<Vec<u8>>, StorageError> {
        let mut children = read_children(self.file, block)?.into_iter().peekable();
        let (mut first, mut previous) = (None, Vec::new());
        while let Some(child) = children.next() {
            let count = match children.peek() {
                Some(next) => keys.partition_point(|key| *key < next.separator),
                None => keys.len(),
            };
            let (own, later) = keys.split_at(count);
            keys = later;
            let child = match own.is_empty() {
                true => Some(child),
                false => self.copy(child.block, inner_levels - 1, own)?,
            };
            if let Some(child) = child {
                child.write(&previous, out);
                first.get_or_insert_with(|| child.separator.clone());
                previous = child.separator;
            }
        }
        Ok(first)
    }
}

impl SortedIndex {
    /// Removes the sorted `keys` of records that the `current` segment no longer has from `file`.
    /// Does nothing if the file is better rewritten, or lacks one of the keys and may thus have
    /// others for the same records.
    pub(super) fn redact_file(
        &self,
        file: &IndexFile,
        current: &SegmentIdentity,
        keys: &[Vec<u8>],
    ) -> Result<(), StorageError> {
        let failed = || StorageError::io("redact", &file.path);
        let mut out = self.disk.open_for_update(&file.path).map_err(failed())?;
        let offset = out.length().map_err(failed())?;
        if offset / BYTES_PER_KEY_MAX > file.header.keys {
            return Ok(());
        }
        let mut copies = BlockCopies {
            file,
            offset,
            bytes: Vec::new(),
            originals: Vec::new(),
            removed_count: 0,
        };
        let root = copies.copy(file.header.root, file.header.inner_levels, keys)?;
        let Some(root) = root.filter(|_| copies.removed_count == keys.len()) else { return Ok(()) };
        let with_entry = |entry: SegmentIdentity| {
            let mut header = file.header.clone();
            header.root = root.block;
            header.keys -= keys.len() as u64;
            for segment in header.segments.iter_mut().filter(|it| it.from == entry.from) {
                *segment = entry;
            }
            file.with_header(header)
        };

        out.write_at(offset, &copies.bytes).and_then(|()| out.sync()).map_err(failed())?;
        self.swap_file(with_entry(unfinished(current)));
        for block in copies.originals {
            out.write_at(block.offset, &vec![0; block.length as usize]).map_err(failed())?;
        }
        out.sync().map_err(failed())?;
        let finished = with_entry(redacted(current));
        out.write_at(0, &finished.header.frame()).and_then(|()| out.sync()).map_err(failed())?;
        self.catalogue.add(file.number, finished.header.checksum());
        self.swap_file(finished);
        Ok(())
    }

    /// Replaces a file's header in memory, after the searches that use the old header have ended.
    fn swap_file(&self, file: IndexFile) {
        let _unread = self.readers.write().unwrap_or_else(PoisonError::into_inner);
        self.update(|state| {
            if let Some(held) = state.files.get_mut(&file.number) {
                held.file = Arc::new(file);
            }
        });
    }
}
