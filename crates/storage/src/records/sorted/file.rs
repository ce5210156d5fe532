//! Index files: trees of blocks, written bottom-up and changed only by
//! [redaction](super::redaction).
//!
//! ```text
//! frame: magic, version, length, checksum | head | leaves and inner blocks | root
//! head: level 4 | kinds 4 | keys 8 | inner levels 4 | root: offset 8, length 8, checksum 8 |
//!       segments, each: first and last log index 8 + 8, length 8, checksum 16
//! ```
//!
//! Every block reference includes the block's checksum: the header holds the root's, and inner
//! blocks hold their children's. A search reads and verifies one block per level.

use std::sync::{Arc, Mutex, PoisonError};

use xxhash_rust::xxh3::xxh3_64;

use super::SORTED_INDEX_DIR;
use super::block::{BlockRef, Child, LeafEntry, separator};
use crate::disk::{Disk, DiskFile};
use crate::error::StorageError;
use crate::framed::{self, FRAME_BYTES, FileFormat, TEMPORARY_SUFFIX, path};
use crate::records::keys::{KeyNumbers, encode_key};
use crate::records::segments::SegmentIdentity;
use crate::yielding::yield_cpu;

/// Bytes per write to an index file: about 8,000 keys, or one millisecond of work. The thread
/// yields after each write.
const WRITE_BYTES: usize = 64 << 10;
const HEADER_BYTES: usize = 44;
const SEGMENT_BYTES: usize = 40;

const FORMAT: FileFormat<IndexHeader> = FileFormat {
    magic: *b"QC-SIDX\n",
    readers: &[(1, IndexHeader::decode_v1)],
    damaged: |file, what| StorageError::IndexDamaged { file, what },
};

/// An index file's header.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct IndexHeader {
    /// The merge level: how many times this file's keys have been merged.
    pub level: u32,
    /// A bit mask of the key kinds present.
    pub kinds: u32,
    pub keys: u64,
    /// The number of levels in the file's block tree above the leaves.
    pub inner_levels: u32,
    pub root: BlockRef,
    /// The record segments that this file indexes, sorted by first log index.
    pub segments: Vec<SegmentIdentity>,
}

impl IndexHeader {
    /// Returns a checksum that identifies the whole file, since the header covers the root and each
    /// block covers its children.
    pub fn checksum(&self) -> u64 {
        xxh3_64(&self.to_bytes())
    }

    /// Returns the bytes at the start of the file.
    pub fn frame(&self) -> Vec<u8> {
        FORMAT.frame(&self.to_bytes())
    }

    fn to_bytes(&self) -> Vec<u8> {
        let Self { level, kinds, keys, inner_levels, root, segments } = self;
        let mut bytes = Vec::with_capacity(HEADER_BYTES + segments.len() * SEGMENT_BYTES);
        bytes.extend(level.to_be_bytes());
        bytes.extend(kinds.to_be_bytes());
        bytes.extend(keys.to_be_bytes());
        bytes.extend(inner_levels.to_be_bytes());
        for number in [root.offset, root.length, root.checksum] {
            bytes.extend(number.to_be_bytes());
        }
        for SegmentIdentity { from, to, length, checksum } in segments {
            for number in [from, to, length] {
                bytes.extend(number.to_be_bytes());
            }
            bytes.extend(checksum.to_be_bytes());
        }
        bytes
    }

    fn decode_v1(bytes: &[u8]) -> Result<Self, String> {
        let (head, segments) = bytes.split_at_checked(HEADER_BYTES).ok_or("invalid header")?;
        let word = |at: usize| u32::from_be_bytes(read_array(head, at));
        let long = |at: usize| u64::from_be_bytes(read_array(head, at));
        let segment = |bytes: &[u8; SEGMENT_BYTES]| SegmentIdentity {
            from: u64::from_be_bytes(read_array(bytes, 0)),
            to: u64::from_be_bytes(read_array(bytes, 8)),
            length: u64::from_be_bytes(read_array(bytes, 16)),
            checksum: u128::from_be_bytes(read_array(bytes, 24)),
        };
        Ok(Self {
            level: word(0),
            kinds: word(4),
            keys: long(8),
            inner_levels: word(16),
            root: BlockRef { offset: long(20), length: long(28), checksum: long(36) },
            segments: segments.as_chunks().0.iter().map(segment).collect(),
        })
    }
}

/// Reads an `N`-byte field, which must be in bounds.
fn read_array<const N: usize>(bytes: &[u8], offset: usize) -> [u8; N] {
    let mut field = [0; N];
    field.copy_from_slice(&bytes[offset..offset + N]);
    field
}

fn name(number: u64) -> String {
    format!("{number:020}.index")
}

pub(super) fn parse_name(name: &str) -> Option<u64> {
    let number = name.strip_suffix(".index")?.parse().ok()?;
    (self::name(number) == name).then_some(number)
}

/// An open index file. It remains readable after being removed.
pub(super) struct IndexFile {
    pub number: u64,
    pub header: IndexHeader,
    pub path: String,
    file: Arc<Mutex<Box<dyn DiskFile>>>,
}

impl IndexFile {
    /// Opens a file, retrying once on an I/O error.
    pub fn open(disk: &dyn Disk, number: u64) -> Result<Self, StorageError> {
        match Self::open_once(disk, number) {
            Err(StorageError::Io { .. }) => Self::open_once(disk, number),
            opened => opened,
        }
    }

    fn open_once(disk: &dyn Disk, number: u64) -> Result<Self, StorageError> {
        let path = path(SORTED_INDEX_DIR, &name(number));
        let file = disk.open(&path).map_err(StorageError::io("open", &path))?;
        let (header, _) = FORMAT.read(&*file, &path)?;
        let length = file.length().map_err(StorageError::io("read", &path))?;
        if header.root.offset.checked_add(header.root.length) != Some(length) {
            let what = "the file length does not match the header".into();
            return Err(StorageError::IndexDamaged { file: path, what });
        }
        Ok(Self { number, header, path, file: Arc::new(Mutex::new(file)) })
    }

    /// Returns a view of the same file through another header.
    pub fn with_header(&self, header: IndexHeader) -> Self {
        Self { number: self.number, header, path: self.path.clone(), file: self.file.clone() }
    }

    pub fn remove(disk: &dyn Disk, number: u64) -> Result<(), StorageError> {
        let path = path(SORTED_INDEX_DIR, &name(number));
        disk.remove(&path).map_err(StorageError::io("remove", &path))
    }

    pub fn damaged(&self) -> StorageError {
        StorageError::IndexDamaged { file: self.path.clone(), what: "corrupt block".into() }
    }

    /// Reads and verifies a block.
    ///
    /// An I/O error is retried once, because a failure gets the file deleted and may cause searches
    /// to be rejected until it is rebuilt.
    pub fn read(&self, block: BlockRef) -> Result<Vec<u8>, StorageError> {
        // The length is safe to use, as the referring block's checksum covers it.
        let mut bytes = vec![0; block.length as usize];
        let file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        let mut read = || file.read_at(block.offset, &mut bytes);
        // Treat any error as corruption, since the keys can be rebuilt from the records.
        let read = read().or_else(|_| read()).map_err(|_| self.damaged())?;
        drop(file);
        match read == bytes.len() && xxh3_64(&bytes) == block.checksum {
            true => Ok(bytes),
            false => Err(self.damaged()),
        }
    }
}

/// Writes an index file: first the sorted keys, then the header, and finally the rename.
pub(super) struct IndexWriter {
    disk: Arc<dyn Disk>,
    number: u64,
    temporary: String,
    file: Box<dyn DiskFile>,
    header: IndexHeader,
    block_bytes: usize,
    /// The file offset at which the buffered bytes will be written.
    buffer_offset: u64,
    buffer: Vec<u8>,
    last: LeafEntry,
    /// The unfinished block at each level of the file's block tree, from the leaves up.
    open: Vec<OpenBlock>,
    is_published: bool,
}

#[derive(Default)]
struct OpenBlock {
    separator: Vec<u8>,
    bytes: Vec<u8>,
    /// The separator key (lower bound) of this block's last child.
    last_separator: Vec<u8>,
}

impl IndexWriter {
    /// Starts an index file. The remaining fields of `header` are filled in while writing.
    pub fn begin(
        disk: Arc<dyn Disk>,
        number: u64,
        header: IndexHeader,
        block_bytes: usize,
    ) -> Result<Self, StorageError> {
        let temporary = format!("{}{TEMPORARY_SUFFIX}", name(number));
        let full = path(SORTED_INDEX_DIR, &temporary);
        let file = disk.create(&full).map_err(StorageError::io("create", &full))?;
        let buffer_offset = (FRAME_BYTES + header.to_bytes().len()) as u64;
        Ok(Self {
            disk,
            number,
            temporary,
            file,
            header: IndexHeader { keys: 0, ..header },
            block_bytes,
            buffer_offset,
            buffer: Vec::new(),
            last: LeafEntry::default(),
            open: vec![OpenBlock::default()],
            is_published: false,
        })
    }

    /// Appends the next key to the index file. Keys must be added in sorted order.
    pub fn push(&mut self, name: &[u8], numbers: &KeyNumbers) -> Result<(), StorageError> {
        if self.open[0].bytes.len() >= self.block_bytes {
            self.end_block(0)?;
        }
        let leaf = &mut self.open[0];
        if leaf.bytes.is_empty() {
            leaf.separator = separator(&self.last.key(), &encode_key(name, numbers));
            self.last = LeafEntry::default();
        }
        self.last.write_next(&mut leaf.bytes, name, numbers);
        self.header.keys += 1;
        Ok(())
    }

    /// Appends a run of index keys that share `name`, their kind and search term.
    pub fn push_all(
        &mut self,
        name: &[u8],
        mut keys: impl Iterator<Item = KeyNumbers>,
    ) -> Result<(), StorageError> {
        while let Some(numbers) = keys.next() {
            self.push(name, &numbers)?;
            // Skip the name comparison until the block is full.
            let leaf = &mut self.open[0].bytes;
            while leaf.len() < self.block_bytes
                && let Some(numbers) = keys.next()
            {
                self.last.write_same_name(leaf, &numbers);
                self.header.keys += 1;
            }
        }
        Ok(())
    }

    /// Writes the unfinished block of `level` and adds it to its parent.
    fn end_block(&mut self, level: usize) -> Result<(), StorageError> {
        let OpenBlock { separator, mut bytes, .. } = std::mem::take(&mut self.open[level]);
        let child = Child { separator, block: self.write_block(&bytes)? };
        // Reuse the buffer for the next block.
        bytes.clear();
        self.open[level].bytes = bytes;
        let above = level + 1;
        if above == self.open.len() {
            self.open.push(OpenBlock::default());
        }
        if self.open[above].bytes.len() >= self.block_bytes {
            self.end_block(above)?;
        }
        let parent = &mut self.open[above];
        if parent.bytes.is_empty() {
            parent.separator.clone_from(&child.separator);
        }
        child.write(&parent.last_separator, &mut parent.bytes);
        parent.last_separator = child.separator;
        Ok(())
    }

    fn write_block(&mut self, bytes: &[u8]) -> Result<BlockRef, StorageError> {
        let offset = self.buffer_offset + self.buffer.len() as u64;
        self.buffer.extend_from_slice(bytes);
        if self.buffer.len() >= WRITE_BYTES {
            self.flush()?;
        }
        Ok(BlockRef { offset, length: bytes.len() as u64, checksum: xxh3_64(bytes) })
    }

    fn flush(&mut self) -> Result<(), StorageError> {
        let written = match self.header.level {
            0 => self.file.write_at(self.buffer_offset, &self.buffer),
            _ => framed::write_part(&mut *self.file, self.buffer_offset, &self.buffer),
        };
        written.map_err(self.map_io_error("write"))?;
        self.buffer_offset += self.buffer.len() as u64;
        self.buffer.clear();
        yield_cpu();
        Ok(())
    }

    fn map_io_error(&self, action: &'static str) -> impl FnOnce(std::io::Error) -> StorageError {
        let file = path(SORTED_INDEX_DIR, &self.temporary);
        move |source| StorageError::Io { action, file, source }
    }

    /// Writes all unfinished blocks and renames the index file to its final name.
    ///
    /// Only merged files are synced first. An unmerged file lost in a power cut is quick to
    /// rebuild, and every sync stalls the Raft log.
    pub fn finish(mut self) -> Result<IndexFile, StorageError> {
        let mut level = 0;
        while level + 1 < self.open.len() {
            self.end_block(level)?;
            level += 1;
        }
        let root = std::mem::take(&mut self.open[level].bytes);
        self.header.root = self.write_block(&root)?;
        self.header.inner_levels = level as u32;
        self.flush()?;
        let head = self.header.frame();
        self.file.write_at(0, &head).map_err(self.map_io_error("write"))?;
        let name = name(self.number);
        if self.header.level > 0 {
            self.file.sync().map_err(self.map_io_error("sync"))?;
            framed::publish(&*self.disk, SORTED_INDEX_DIR, &self.temporary, &name)?;
        } else {
            let (from, to) =
                (path(SORTED_INDEX_DIR, &self.temporary), path(SORTED_INDEX_DIR, &name));
            self.disk.rename(&from, &to).map_err(self.map_io_error("name"))?;
        }
        self.is_published = true;
        IndexFile::open(&*self.disk, self.number)
    }
}

impl Drop for IndexWriter {
    fn drop(&mut self) {
        if !self.is_published {
            // Free the space, as the disk may be full. Any leftover is removed at the next startup.
            let _ = self.disk.remove(&path(SORTED_INDEX_DIR, &self.temporary));
        }
    }
}
