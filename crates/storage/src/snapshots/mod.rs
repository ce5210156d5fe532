//! Snapshot files.
//!
//! ```text
//! frame: magic, version, length, checksum | header: log id, membership, payload length and checksum
//! payload
//! ```
//!
//! A snapshot gets its final name only once it is complete and durable. Until then it is a
//! temporary file, which is removed at the next startup. A received snapshot is a byte-for-byte
//! copy of the peer's file, and is renamed only after full verification by
//! [`SnapshotReceiver::finish`]. The log may be purged up to a snapshot only after
//! [`SnapshotWriter::finish`] or, for a received one, `Snapshot::persist`.
//!
//! All methods block and must run on a blocking thread. Reading or writing takes one pass over the
//! bytes. Writing also takes a file sync every 4 MiB and two directory syncs.

#[cfg(test)]
mod tests;

use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::Xxh3;

use super::framed::{self, FileFormat, TEMPORARY_SUFFIX, path};
use crate::disk::{Disk, DiskFile};
use crate::error::StorageError;
use crate::raft::SnapshotMeta;
use crate::raft::stored::{
    log_id_from_stored, log_id_to_stored, stored_membership_from_stored,
    stored_membership_to_stored,
};

/// The snapshots subdirectory of the data directory.
pub const SNAPSHOT_DIR: &str = "snapshots";
const SUFFIX: &str = ".snap";
const READ_BYTES: usize = 256 << 10;

const FORMAT: FileFormat<SnapshotHeader> = FileFormat {
    magic: *b"QC-SNAP\n",
    readers: &[(1, SnapshotHeader::parse_v1)],
    damaged: |file, what| StorageError::SnapshotDamaged { file, what },
};

struct SnapshotHeader {
    meta: SnapshotMeta,
    payload_length: u64,
    payload_checksum: u128,
}

impl SnapshotHeader {
    fn parse_v1(message: &[u8]) -> Result<Self, String> {
        let stored = v1::SnapshotFileHead::decode(message).map_err(|_| "invalid header")?;
        let membership = stored.membership.ok_or("the header has no cluster membership")?;
        let last_membership =
            stored_membership_from_stored(membership).map_err(|error| error.to_string())?;
        Ok(Self {
            meta: SnapshotMeta {
                last_log_id: stored.log_id.map(log_id_from_stored),
                last_membership,
            },
            payload_length: stored.payload_length.ok_or("the header has no payload length")?,
            payload_checksum: framed::number(&stored.payload_checksum, "checksum")?,
        })
    }

    fn frame(meta: &SnapshotMeta, payload_length: u64, payload_checksum: u128) -> Vec<u8> {
        let head = v1::SnapshotFileHead {
            log_id: meta.last_log_id.as_ref().map(log_id_to_stored),
            membership: Some(stored_membership_to_stored(&meta.last_membership)),
            payload_length: Some(payload_length),
            payload_checksum: Bytes::copy_from_slice(&payload_checksum.to_be_bytes()),
        };
        FORMAT.frame(&head.encode_to_vec())
    }
}

/// Returns a snapshot's file name. Names sort by how much of the log they cover.
fn file_name(meta: &SnapshotMeta) -> String {
    let (next, term, node) = meta.last_log_id.as_ref().map_or((0, 0, 0), |id| {
        let leader = id.committed_leader_id();
        (id.index.saturating_add(1), leader.term, leader.node_id)
    });
    format!("{next:020}-{term:020}-{node:020}{SUFFIX}")
}

pub struct SnapshotStore {
    disk: Arc<dyn Disk>,
    temporaries: AtomicU64,
}

impl SnapshotStore {
    /// Opens the snapshot store of a data directory and removes files left by a crash.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn open(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        framed::remove_temporary(&*disk, SNAPSHOT_DIR)?;
        Ok(Self { disk, temporaries: AtomicU64::new(0) })
    }

    /// Opens the snapshot store of a data directory without modifying it.
    pub fn open_read_only(disk: Arc<dyn Disk>) -> Self {
        Self { disk, temporaries: AtomicU64::new(0) }
    }

    /// Fully verifies all snapshots. The results are ordered by log position, oldest first.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] if the directory cannot be listed.
    pub fn check(&self) -> Result<Vec<Result<Snapshot, StorageError>>, StorageError> {
        let checked = |name: String| {
            let snapshot = Snapshot::open(&*self.disk, &name)?;
            snapshot.read_payload(|_| Ok::<_, StorageError>(()))?;
            Ok(snapshot)
        };
        Ok(self.names()?.into_iter().map(checked).collect())
    }

    /// Returns the snapshot that covers the most of the log, if any. Only its header is verified.
    /// [`Snapshot::read_payload`] verifies the payload.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SnapshotDamaged`], [`StorageError::NewerVersion`],
    /// [`StorageError::OlderVersion`] or [`StorageError::Io`].
    pub fn latest(&self) -> Result<Option<Snapshot>, StorageError> {
        let names = self.names()?;
        names.last().map(|name| Snapshot::open(&*self.disk, name)).transpose()
    }

    /// Starts writing a snapshot.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn writer(&self, meta: &SnapshotMeta) -> Result<SnapshotWriter, StorageError> {
        let payload_offset = SnapshotHeader::frame(meta, 0, 0).len() as u64;
        let file = self.temporary(file_name(meta))?;
        Ok(SnapshotWriter {
            file,
            meta: meta.clone(),
            payload_offset,
            length: 0,
            hash: Xxh3::new(),
        })
    }

    /// Starts receiving a snapshot from a peer.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn receiver(&self) -> Result<SnapshotReceiver, StorageError> {
        Ok(SnapshotReceiver { file: self.temporary("received".into())?, length: 0 })
    }

    /// Removes all snapshots older than `snapshot`. Readers that have one open are unaffected.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn remove_older_than(&self, snapshot: &Snapshot) -> Result<(), StorageError> {
        let keep = file_name(&snapshot.meta);
        let older: Vec<_> = self.names()?.into_iter().filter(|name| *name < keep).collect();
        for name in &older {
            let file = path(SNAPSHOT_DIR, name);
            self.disk.remove(&file).map_err(StorageError::io("remove", &file))?;
        }
        if !older.is_empty() {
            let sync = self.disk.sync_dir(SNAPSHOT_DIR);
            sync.map_err(StorageError::io("sync", SNAPSHOT_DIR))?;
        }
        Ok(())
    }

    fn names(&self) -> Result<Vec<String>, StorageError> {
        let names = self.disk.list(SNAPSHOT_DIR);
        let mut names = names.map_err(StorageError::io("list", SNAPSHOT_DIR))?;
        names.retain(|name| name.ends_with(SUFFIX));
        Ok(names)
    }

    fn temporary(&self, name: String) -> Result<TemporaryFile, StorageError> {
        // Number the files, since one snapshot may be written while another is received.
        let number = self.temporaries.fetch_add(1, Ordering::Relaxed);
        let name = format!("{name}.{number}{TEMPORARY_SUFFIX}");
        let full = path(SNAPSHOT_DIR, &name);
        let file = self.disk.create(&full).map_err(StorageError::io("create", &full))?;
        Ok(TemporaryFile { disk: self.disk.clone(), name, file: Some(file) })
    }
}

/// A file that is removed on drop unless it has been published.
struct TemporaryFile {
    disk: Arc<dyn Disk>,
    name: String,
    file: Option<Box<dyn DiskFile>>,
}

impl TemporaryFile {
    fn path(&self) -> String {
        path(SNAPSHOT_DIR, &self.name)
    }

    fn write(&mut self, at: u64, bytes: &[u8]) -> Result<(), StorageError> {
        let path = self.path();
        let Some(file) = &mut self.file else { return Err(closed_error(&path)) };
        framed::write_part(&mut **file, at, bytes).map_err(StorageError::io("write", &path))
    }

    /// Syncs the file and renames it to `name`.
    fn publish(mut self, name: &str) -> Result<(), StorageError> {
        let path = self.path();
        let Some(mut file) = self.file.take() else { return Err(closed_error(&path)) };
        let synced = file.sync().map_err(StorageError::io("sync", &path));
        let published =
            synced.and_then(|()| framed::publish(&*self.disk, SNAPSHOT_DIR, &self.name, name));
        if published.is_err() {
            self.file = Some(file);
        }
        published
    }
}

fn closed_error(path: &str) -> StorageError {
    StorageError::io("write", path)(io::ErrorKind::NotConnected.into())
}

impl Drop for TemporaryFile {
    fn drop(&mut self) {
        if self.file.take().is_some() {
            // If this fails, the file is removed at the next startup.
            let _ = self.disk.remove(&self.path());
        }
    }
}

/// A snapshot being written. Dropping it deletes the file.
pub struct SnapshotWriter {
    file: TemporaryFile,
    meta: SnapshotMeta,
    payload_offset: u64,
    length: u64,
    hash: Xxh3,
}

impl SnapshotWriter {
    /// Appends `bytes` to the snapshot's payload. Writes are unbuffered, so chunks of a few hundred
    /// KiB work best.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn write(&mut self, bytes: &[u8]) -> Result<(), StorageError> {
        self.file.write(self.payload_offset + self.length, bytes)?;
        self.hash.update(bytes);
        self.length += bytes.len() as u64;
        Ok(())
    }

    /// Syncs the snapshot and renames it to its final name.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn finish(mut self) -> Result<Snapshot, StorageError> {
        let head = SnapshotHeader::frame(&self.meta, self.length, self.hash.digest128());
        debug_assert_eq!(head.len() as u64, self.payload_offset);
        self.file.write(0, &head)?;
        let name = file_name(&self.meta);
        let disk = self.file.disk.clone();
        self.file.publish(&name)?;
        Snapshot::open(&*disk, &name)
    }
}

/// A snapshot being received. Dropping it deletes the file.
pub struct SnapshotReceiver {
    file: TemporaryFile,
    length: u64,
}

impl SnapshotReceiver {
    /// Appends the next chunk of the snapshot file received from the peer.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn write(&mut self, bytes: &[u8]) -> Result<(), StorageError> {
        self.file.write(self.length, bytes)?;
        self.length += bytes.len() as u64;
        Ok(())
    }

    pub fn length(&self) -> u64 {
        self.length
    }

    /// Fully verifies the received snapshot. It does not survive a crash until
    /// [`Snapshot::persist`] is called.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SnapshotRejected`] if the bytes are not a valid snapshot, or
    /// [`StorageError::NewerVersion`], [`StorageError::OlderVersion`] or [`StorageError::Io`].
    pub fn finish(self) -> Result<Snapshot, StorageError> {
        let disk = self.file.disk.clone();
        let received = Snapshot::open(&*disk, &self.file.name).and_then(|received| {
            received.read_payload(|_| Ok::<_, StorageError>(()))?;
            Ok(received)
        });
        let received = received.map_err(|error| match error {
            StorageError::SnapshotDamaged { file, what } => {
                StorageError::SnapshotRejected { file, what }
            }
            other => other,
        })?;
        Ok(Snapshot { temporary: Some(Arc::new(Mutex::new(Some(self.file)))), ..received })
    }
}

/// An open snapshot file. It remains readable after being removed.
#[derive(Clone)]
pub struct Snapshot {
    pub meta: SnapshotMeta,
    path: String,
    file: Arc<Mutex<Box<dyn DiskFile>>>,
    length: u64,
    payload_offset: u64,
    payload_checksum: u128,
    /// The temporary file of a received snapshot, until `persist` is called.
    temporary: Option<Arc<Mutex<Option<TemporaryFile>>>>,
}

impl Snapshot {
    fn open(disk: &dyn Disk, name: &str) -> Result<Self, StorageError> {
        let path = path(SNAPSHOT_DIR, name);
        let file = disk.open(&path).map_err(StorageError::io("open", &path))?;
        let length = file.length().map_err(StorageError::io("read", &path))?;
        let (head, payload_offset) = FORMAT.read(&*file, &path)?;
        if head.payload_length.checked_add(payload_offset) != Some(length) {
            let what = format!(
                "the payload has {} bytes, expected {}",
                length - payload_offset,
                head.payload_length
            );
            return Err(StorageError::SnapshotDamaged { file: path, what });
        }
        let SnapshotHeader { meta, payload_checksum, .. } = head;
        let file = Arc::new(Mutex::new(file));
        Ok(Self { meta, path, file, length, payload_offset, payload_checksum, temporary: None })
    }

    /// Syncs a received snapshot and renames it to its final name. Does nothing for a locally
    /// written one.
    ///
    /// Call this only after Raft has accepted the snapshot, or a rejected snapshot would be loaded
    /// at the next startup.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn persist(&self) -> Result<(), StorageError> {
        let Some(unnamed) = &self.temporary else { return Ok(()) };
        match unnamed.lock().unwrap_or_else(PoisonError::into_inner).take() {
            Some(file) => file.publish(&file_name(&self.meta)),
            None => Ok(()),
        }
    }

    pub fn length(&self) -> u64 {
        self.length
    }

    /// Passes the payload to `on_chunk` in chunks. The data must not be trusted until this returns
    /// `Ok`, because the checksum is verified last.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SnapshotDamaged`], [`StorageError::Io`] or an error from `on_chunk`.
    pub fn read_payload<E: From<StorageError>>(
        &self,
        mut on_chunk: impl FnMut(&[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut payload = self.payload();
        while let Some(piece) = payload.next_chunk()? {
            on_chunk(&piece)?;
        }
        Ok(())
    }

    /// Returns a reader for the payload.
    pub fn payload(&self) -> PayloadReader {
        PayloadReader { snapshot: self.clone(), at: self.payload_offset, hash: Xxh3::new() }
    }

    /// Reads raw bytes of the file, including its header, for sending to a peer. A short read means
    /// end of file. Verification is left to the receiver.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn read_raw(&self, offset: u64, buffer: &mut [u8]) -> Result<usize, StorageError> {
        self.file().read_at(offset, buffer).map_err(StorageError::io("read", &self.path))
    }

    /// Returns the header's checksum, which covers the payload's checksum and so identifies the
    /// file.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn checksum(&self) -> Result<u128, StorageError> {
        let mut checksum = [0; 16];
        self.read_raw((framed::FRAME_BYTES - checksum.len()) as u64, &mut checksum)?;
        Ok(u128::from_be_bytes(checksum))
    }

    fn file(&self) -> MutexGuard<'_, Box<dyn DiskFile>> {
        // Poisoning is harmless: reads modify nothing.
        self.file.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the error for a payload that is intact but unusable.
    pub fn damaged(&self, reason: &str) -> StorageError {
        StorageError::SnapshotDamaged { file: self.path.clone(), what: reason.into() }
    }
}

/// A reader for a snapshot's payload. The data must not be trusted until the end has been reached.
pub struct PayloadReader {
    snapshot: Snapshot,
    at: u64,
    hash: Xxh3,
}

impl PayloadReader {
    /// Returns the next 256 KiB, or `None` once the payload has been fully read and verified.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::SnapshotDamaged`] or [`StorageError::Io`].
    pub fn next_chunk(&mut self) -> Result<Option<Bytes>, StorageError> {
        let Self { snapshot, at, hash } = self;
        if *at >= snapshot.length {
            return match hash.digest128() == snapshot.payload_checksum {
                true => Ok(None),
                false => Err(snapshot.damaged("payload checksum mismatch")),
            };
        }
        let mut piece = vec![0; READ_BYTES];
        let read = snapshot.read_raw(*at, &mut piece)?;
        if read == 0 {
            return Err(snapshot.damaged("the snapshot is truncated"));
        }
        piece.truncate(read);
        hash.update(&piece);
        *at += read as u64;
        Ok(Some(piece.into()))
    }
}
