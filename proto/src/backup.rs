//! The backup file format: framing and ordering of the items in `stored/v1/backup.proto`. Shared by
//! all writers and readers, in nodes and clients.

use std::fmt;

use bytes::Bytes;
use prost::Message;
use xxhash_rust::xxh3::{Xxh3, xxh3_64};

use crate::stored::v1::backup_item::Item;
use crate::stored::v1::{BackupEnd, BackupItem};

/// The magic bytes at the start of a backup.
pub const MAGIC: [u8; 8] = *b"QC-BACK\n";
/// The version of the backup file format. No other version is read or written.
pub const VERSION: u32 = 1;
/// Maximum size in bytes of one item (framed message) in a backup file.
pub const ITEM_BYTES_MAX: usize = 1 << 20;
/// Size in bytes of the chunks into which a backup splits state, record and asset data, one
/// chunk per item.
pub const PIECE_BYTES: usize = 256 << 10;
/// Maximum number of stored objects that a request for an incremental backup can name.
pub const STORED_OBJECTS_MAX: usize = 1_000_000;
/// Size in bytes of a backup's file header: the magic bytes and the format version.
const FILE_HEADER_BYTES: usize = 12;
/// Size in bytes of the frame header before each item in a backup.
const FRAME_HEADER_BYTES: usize = 12;

/// An error from reading a backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BadBackup {
    /// The file is not a backup: it does not start with the magic bytes.
    Other,
    /// The backup has the given format version, which is not supported.
    Version(u32),
    /// The backup is corrupt.
    Damaged {
        /// Byte offset of the corruption.
        at: u64,
        /// Description of the corruption.
        what: &'static str,
    },
    /// The backup is truncated.
    Short {
        /// Number of bytes read before the backup ended unexpectedly.
        bytes: u64,
    },
}

impl fmt::Display for BadBackup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Other => f.write_str("it is no backup of a cluster"),
            Self::Version(version) => write!(
                f,
                "it is of version {version} of the format; this program knows version {VERSION}"
            ),
            Self::Damaged { at, what } => write!(f, "it is damaged at byte {at}: {what}"),
            Self::Short { bytes } => write!(f, "it is cut short after {bytes} bytes"),
        }
    }
}

impl std::error::Error for BadBackup {}

/// Writes a backup, item by item.
#[derive(Default)]
pub struct Writer {
    checksum: Xxh3,
    bytes: u64,
    items: u64,
}

impl Writer {
    /// Creates a backup writer and returns it with the encoded file header, which must be written
    /// first.
    pub fn begin() -> (Self, Bytes) {
        let mut writer = Self::default();
        let start = [&MAGIC[..], &VERSION.to_be_bytes()].concat();
        writer.count(&start);
        (writer, start.into())
    }

    /// Encodes the next item of the backup as a frame. `item` must not be the end marker.
    pub fn item(&mut self, item: Item) -> Bytes {
        let framed = frame(item);
        self.count(&framed);
        self.items += 1;
        framed
    }

    /// Encodes the end marker, which completes the backup and contains its checksum.
    pub fn end(self) -> Bytes {
        let checksum = self.checksum.digest128().to_be_bytes();
        frame(Item::End(BackupEnd {
            items: self.items,
            bytes: self.bytes,
            checksum: Bytes::copy_from_slice(&checksum),
        }))
    }

    fn count(&mut self, bytes: &[u8]) {
        self.checksum.update(bytes);
        self.bytes += bytes.len() as u64;
    }
}

fn frame(item: Item) -> Bytes {
    let message = BackupItem { item: Some(item) }.encode_to_vec();
    let length = u32::try_from(message.len()).unwrap_or(u32::MAX);
    let check = xxh3_64(&message);
    [&length.to_be_bytes()[..], &check.to_be_bytes(), &message].concat().into()
}

/// Incrementally reads and verifies a backup that arrives in arbitrary chunks. Items must not be
/// trusted until [`finish`](Self::finish) succeeds.
#[derive(Default)]
pub struct Reader {
    pending: Vec<u8>,
    started: bool,
    checksum: Xxh3,
    bytes: u64,
    items: u64,
    /// The rank of the last item's kind in the required order of a backup's items, or 0 before the
    /// first item.
    last_kind_rank: u8,
}

impl Reader {
    /// Creates a reader that expects the start of a backup.
    pub fn new() -> Self {
        Self::default()
    }

    /// Consumes the next chunk of the backup and passes each completed item to `on_item`.
    ///
    /// # Errors
    ///
    /// Returns [`BadBackup`] or an error from `on_item`. The reader must not be used after an
    /// error.
    pub fn push<E: From<BadBackup>>(
        &mut self,
        bytes: &[u8],
        mut on_item: impl FnMut(Item) -> Result<(), E>,
    ) -> Result<(), E> {
        self.pending.extend_from_slice(bytes);
        let pending = std::mem::take(&mut self.pending);
        let mut rest = &pending[..];
        while let Some((item, taken)) = self.parse_next(rest)? {
            rest = &rest[taken..];
            if let Some(item) = item {
                on_item(item)?;
            }
        }
        self.pending = rest.to_vec();
        Ok(())
    }

    /// Checks that the backup is complete.
    ///
    /// # Errors
    ///
    /// Returns [`BadBackup::Short`] if the backup is truncated.
    pub fn finish(&self) -> Result<(), BadBackup> {
        let bytes = self.bytes + self.pending.len() as u64;
        if self.last_kind_rank == END { Ok(()) } else { Err(BadBackup::Short { bytes }) }
    }

    /// Parses the file header or item at the start of `input`. Returns the item, if any, and the
    /// number of bytes consumed, or `None` if more input is needed.
    fn parse_next(&mut self, input: &[u8]) -> Result<Option<(Option<Item>, usize)>, BadBackup> {
        if !self.started {
            let Some((start, _)) = input.split_first_chunk::<FILE_HEADER_BYTES>() else {
                return Ok(None);
            };
            let (magic, version) = start.split_at(MAGIC.len());
            if magic != MAGIC {
                return Err(BadBackup::Other);
            }
            let version = u32::from_be_bytes(version.try_into().unwrap_or_default());
            if version != VERSION {
                return Err(BadBackup::Version(version));
            }
            self.count(start);
            self.started = true;
            return Ok(Some((None, FILE_HEADER_BYTES)));
        }
        if self.last_kind_rank == END && !input.is_empty() {
            return Err(self.damaged("something follows its end"));
        }
        let Some((head, body)) = input.split_first_chunk::<FRAME_HEADER_BYTES>() else {
            return Ok(None);
        };
        let (length, check) = head.split_at(4);
        let length = u32::from_be_bytes(length.try_into().unwrap_or_default()) as usize;
        if length > ITEM_BYTES_MAX {
            return Err(self.damaged("an item is impossibly long"));
        }
        let Some(message) = body.get(..length) else { return Ok(None) };
        if xxh3_64(message).to_be_bytes() != check {
            return Err(self.damaged("an item does not match its checksum"));
        }
        let item = BackupItem::decode(message).ok().and_then(|item| item.item);
        let item = item.ok_or_else(|| self.damaged("an item is not known"))?;
        let taken = FRAME_HEADER_BYTES + length;
        self.check_item(&item, &input[..taken])?;
        Ok(Some((Some(item), taken)))
    }

    fn check_item(&mut self, item: &Item, framed: &[u8]) -> Result<(), BadBackup> {
        let position = position(item);
        let before = self.last_kind_rank;
        let follows = match position {
            HEAD => before == 0,
            STATE => matches!(before, HEAD | STATE),
            SEGMENT => matches!(before, STATE | SEGMENT | RECORDS),
            RECORDS => matches!(before, SEGMENT | RECORDS),
            ASSET => (STATE..=ASSET_DATA).contains(&before),
            ASSET_DATA => matches!(before, ASSET | ASSET_DATA),
            _ => (STATE..position).contains(&before),
        };
        if !follows {
            return Err(self.damaged("an item is out of order"));
        }
        if let Item::End(end) = item
            && (end.items, end.bytes) != (self.items, self.bytes)
        {
            return Err(self.damaged("items are missing"));
        }
        if let Item::End(end) = item
            && end.checksum != self.checksum.digest128().to_be_bytes()[..]
        {
            return Err(self.damaged("all of it together does not match its checksum"));
        }
        self.last_kind_rank = position;
        self.items += 1;
        self.count(framed);
        Ok(())
    }

    fn count(&mut self, bytes: &[u8]) {
        self.checksum.update(bytes);
        self.bytes += bytes.len() as u64;
    }

    fn damaged(&self, what: &'static str) -> BadBackup {
        BadBackup::Damaged { at: self.bytes, what }
    }
}

const HEAD: u8 = 1;
const STATE: u8 = 2;
const SEGMENT: u8 = 3;
const RECORDS: u8 = 4;
const ASSET: u8 = 5;
const ASSET_DATA: u8 = 6;
const CA: u8 = 7;
const END: u8 = 8;

fn position(item: &Item) -> u8 {
    match item {
        Item::Head(_) => HEAD,
        Item::State(_) => STATE,
        Item::Segment(_) => SEGMENT,
        Item::Records(_) => RECORDS,
        Item::Asset(_) => ASSET,
        Item::AssetData(_) => ASSET_DATA,
        Item::Authority(_) => CA,
        Item::End(_) => END,
    }
}
