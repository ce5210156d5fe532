//! Produces a backup as a stream of chunks.

use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::sync::Arc;

use acd::asset::Asset;
use bytes::Bytes;
use proto::api::v1::SaveBackupResponse as Chunk;
use proto::backup::{PIECE_BYTES, Writer};
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, BackupSegment, SealedAuthority};
use storage::assets::{ASSET_DIR, AssetStore};
use storage::records::{RecordStore, SegmentInfo, segment_fingerprint};
use storage::{PayloadReader, Snapshot, StorageError};

use super::StoredObjects;
use crate::environment::{Disk, DiskFile};
use crate::identity::ClusterId;
use crate::raft::NodeId;
use crate::raft::stored::{log_id_to_stored, member_to_stored};

pub(super) struct BackupInputs {
    pub cluster: ClusterId,
    pub name: String,
    pub node: NodeId,
    /// The time at which the backup is taken, in milliseconds since the Unix epoch.
    pub taken_ms: u64,
    pub snapshot: Snapshot,
    pub disk: Arc<dyn Disk>,
    pub records: Arc<RecordStore>,
    /// The record segments up to the snapshot and their file names, oldest first.
    pub segments: Vec<(SegmentInfo, String)>,
    /// The latest time that the accepted gaps between `segments` affect, if there are any.
    pub incomplete_until_ms: Option<u64>,
    /// Whether `segments` may contain customers who were erased before the backup.
    pub awaits_erasure: bool,
    /// The assets that the snapshot and the records name. All must be in `asset_store` or in `stored`.
    pub assets: Vec<Asset>,
    /// The number of files that only records name, and that no node has.
    pub lost_files: u64,
    pub asset_store: Arc<AssetStore>,
    pub sealed_ca: Option<SealedAuthority>,
    /// The client's objects, if the backup is incremental.
    pub stored: Option<StoredObjects>,
}

/// A backup being streamed. Each chunk is read on demand.
pub(crate) struct BackupChunks {
    taken_ms: u64,
    writer: Writer,
    ready: VecDeque<Bytes>,
    payload: Option<PayloadReader>,
    disk: Arc<dyn Disk>,
    records: Arc<RecordStore>,
    segments: VecDeque<(SegmentInfo, String)>,
    segment: Option<(String, Box<dyn DiskFile>, u64)>,
    assets: VecDeque<Asset>,
    asset_store: Arc<AssetStore>,
    /// The assets that records kept when the backup started.
    contact_files: BTreeSet<Asset>,
    /// The unsent part of the current asset.
    asset_data: Bytes,
    sealed_ca: Option<SealedAuthority>,
    stored: Option<StoredObjects>,
    ended: bool,
}

impl BackupChunks {
    /// Starts a backup. Blocks while it opens every record file.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] if a file cannot be opened.
    pub(super) fn start(inputs: BackupInputs) -> Result<Self, StorageError> {
        let BackupInputs {
            cluster,
            name,
            node,
            taken_ms,
            snapshot,
            disk,
            records,
            segments,
            incomplete_until_ms,
            awaits_erasure,
            assets,
            lost_files,
            asset_store,
            sealed_ca,
            stored,
        } = inputs;
        let mut record_bytes = 0;
        for (_, file) in &segments {
            let length = disk.open(file).and_then(|opened| opened.length());
            record_bytes += length.map_err(StorageError::io("open", file))?;
        }
        let members = snapshot.meta.last_membership.membership().nodes();
        let head = BackupHead {
            cluster: Bytes::copy_from_slice(&cluster.0.to_be_bytes()),
            name,
            log_id: snapshot.meta.last_log_id.as_ref().map(log_id_to_stored),
            taken_ms,
            node,
            members: members.map(|(node, member)| member_to_stored(*node, member)).collect(),
            segments: segments.len() as u64,
            record_bytes,
            incomplete_until_ms,
            awaits_erasure,
            lost_files,
        };
        let (mut writer, start) = Writer::begin();
        let head = writer.item(Item::Head(head));
        Ok(Self {
            taken_ms,
            writer,
            ready: VecDeque::from([start, head]),
            payload: Some(snapshot.payload()),
            contact_files: records.file_assets().unwrap_or_default(),
            disk,
            records,
            segments: segments.into(),
            segment: None,
            assets: assets.into(),
            asset_store,
            asset_data: Bytes::new(),
            sealed_ca,
            stored,
            ended: false,
        })
    }

    /// Returns the time that dates the backup, in milliseconds since the Unix epoch.
    pub fn taken_ms(&self) -> u64 {
        self.taken_ms
    }

    /// Returns the next chunk, or `None` once the backup is complete. Blocks on I/O.
    ///
    /// # Errors
    ///
    /// Returns a [`StorageError`] if reading fails, after which the backup cannot continue.
    pub fn next_chunk(&mut self) -> Result<Option<Chunk>, StorageError> {
        if let Some(bytes) = self.ready.pop_front() {
            return Ok(Some(Chunk { bytes, ..Chunk::default() }));
        }
        if let Some(payload) = &mut self.payload {
            match payload.next_chunk()? {
                Some(piece) => return Ok(Some(self.item(Item::State(piece), None))),
                None => self.payload = None,
            }
        }
        if let Some((name, file, at)) = &mut self.segment {
            let mut piece = vec![0; PIECE_BYTES];
            let read = file.read_at(*at, &mut piece).map_err(StorageError::io("read", name))?;
            piece.truncate(read);
            *at += read as u64;
            if read > 0 {
                return Ok(Some(self.content(piece.into(), Item::Records)));
            }
            self.segment = None;
        }
        if let Some((SegmentInfo { from, to, .. }, path)) = self.segments.pop_front() {
            return self.start_segment(BackupSegment { from, to }, path).map(Some);
        }
        if !self.asset_data.is_empty() {
            let data = self.asset_data.split_to(self.asset_data.len().min(PIECE_BYTES));
            return Ok(Some(self.content(data, Item::AssetData)));
        }
        while let Some(asset) = self.assets.pop_front() {
            if !self.is_deleted_file(asset) {
                return self.start_asset(asset).map(Some);
            }
        }
        if let Some(sealed_ca) = self.sealed_ca.take() {
            return Ok(Some(self.item(Item::Authority(sealed_ca), None)));
        }
        if self.ended {
            return Ok(None);
        }
        self.ended = true;
        Ok(Some(Chunk { bytes: std::mem::take(&mut self.writer).end(), ..Chunk::default() }))
    }

    fn start_segment(
        &mut self,
        segment: BackupSegment,
        path: String,
    ) -> Result<Chunk, StorageError> {
        // The name and the content come from one open file, because an erasure may replace it.
        let file = self.disk.open(&path).map_err(StorageError::io("open", &path))?;
        let name = self.stored.as_ref().map(|stored| {
            segment_fingerprint(&*file, &path).map(|fingerprint| stored.segment_name(&fingerprint))
        });
        if !matches!(name, Some(Ok(name)) if self.is_stored(name)) {
            // A corrupt file would make the whole backup impossible to restore.
            self.records.verify_segment(segment.from)?;
            self.segment = Some((path, file, 0));
        }
        Ok(self.item(Item::Segment(segment), name.transpose()?))
    }

    /// Returns whether `asset` is a contact's file that has expired or was erased during the backup.
    fn is_deleted_file(&self, asset: Asset) -> bool {
        !self.asset_store.contains(asset.id)
            && self.contact_files.contains(&asset)
            && self.records.file_assets().is_some_and(|kept| !kept.contains(&asset))
    }

    fn start_asset(&mut self, asset: Asset) -> Result<Chunk, StorageError> {
        let name = self.stored.as_ref().map(|stored| stored.asset_name(asset));
        if !name.is_some_and(|name| self.is_stored(name)) {
            let path = format!("{ASSET_DIR}/{}", asset.id);
            let missing = || StorageError::io("read", &path)(io::ErrorKind::NotFound.into());
            self.asset_data = self.asset_store.read(asset)?.ok_or_else(missing)?;
        }
        Ok(self.item(Item::Asset(asset.into()), name))
    }

    fn is_stored(&self, name: u128) -> bool {
        self.stored.as_ref().is_some_and(|stored| stored.contains(name))
    }

    fn item(&mut self, item: Item, object_name: Option<u128>) -> Chunk {
        let object_name = object_name.map(|name| name.to_be_bytes().to_vec()).unwrap_or_default();
        Chunk { bytes: self.writer.item(item), object_name: object_name.into(), ..Chunk::default() }
    }

    /// Returns the chunk for a part of a segment or an asset.
    fn content(&mut self, data: Bytes, item: fn(Bytes) -> Item) -> Chunk {
        if self.stored.is_some() {
            return Chunk { object_data: data, ..Chunk::default() };
        }
        self.item(item(data), None)
    }
}
