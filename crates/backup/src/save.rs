//! Writes a backup into an archive.
//!
//! ```text
//! readable objects ─▶ source ─▶ state         ─▶ `.pending`, `.epoch`, the list
//!                               new objects   ─▶ each written and read back
//!                               end           ─▶ `.references`, check that all exist, manifest
//! ```
//!
//! A manifest names all of its backup's objects, so no backup depends on another. Memory holds the
//! state and one object.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::Path;

use acd::level;
use i18n::tr;
use prost::Message;
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};
use proto::backup::STORED_OBJECTS_MAX;
use proto::stored::v1::BackupManifest;

use crate::archive::{FileKind, ObjectId, Pool};
use crate::manifest::invalid_manifest;
use crate::storage::FILE_BYTES_MAX;
use crate::{
    Archive, BackupReader, Content, Error, ErrorKind, Keys, Progress, SavedList, Summary, Verifier,
    WriteOutcome, passphrase,
};

/// The name under which the sender's name is encrypted.
const SENDER_NAME: u128 = 0;

/// A node that sends an incremental backup.
pub trait Source {
    type Error: From<Error>;

    /// Starts a backup that omits the content of the `stored` objects, and returns the sender's name.
    /// The `previous` sender is preferable, because each node divides its records into its own files.
    fn start(
        &mut self,
        stored: StoredBackupObjects,
        previous: Option<&str>,
    ) -> Result<String, Self::Error>;

    /// Returns the next message, or `None` after the last. The calls can be minutes apart.
    fn next_message(&mut self) -> Result<Option<SaveBackupResponse>, Self::Error>;

    /// Returns the current erasures, objections and revocations.
    fn list(&mut self) -> Result<SavedList, Self::Error>;
}

/// The objects of a backup that is being received.
struct Upload<'a> {
    pool: Pool<'a>,
    keys: &'a Keys,
    reusable: BTreeMap<u128, ObjectId>,
    /// The backup's time, once the save has been marked as pending.
    taken_ms: Option<u64>,
    /// The complete objects, in the skeleton's order.
    objects: Vec<ObjectId>,
    /// The name and content of the new object that is being received.
    arriving: Option<(u128, Vec<u8>)>,
    new_objects: usize,
    new_bytes: u64,
}

impl Upload<'_> {
    fn push(
        &mut self,
        message: &SaveBackupResponse,
        url: &str,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let invalid = || invalid_manifest(url);
        if !message.object_data.is_empty() {
            let (_, content) = self.arriving.as_mut().ok_or_else(invalid)?;
            content.extend_from_slice(&message.object_data);
            return if content.len() as u64 > FILE_BYTES_MAX { Err(invalid()) } else { Ok(()) };
        }
        // Any other message, at the latest the end marker, completes the current object.
        if let Some((name, content)) = self.arriving.take() {
            let taken_ms = self.taken_ms.filter(|_| !content.is_empty()).ok_or_else(invalid)?;
            let encrypted = self.keys.encrypt(name, content)?;
            let object = ObjectId { name, upload_ms: taken_ms, bytes: encrypted.len() as u64 };
            self.pool.upload(object, encrypted, progress)?;
            self.objects.push(object);
            self.new_objects += 1;
            self.new_bytes += object.bytes;
        }
        if !message.object_name.is_empty() {
            let name = message.object_name[..].try_into().map_err(|_| invalid())?;
            let name = u128::from_be_bytes(name);
            match self.reusable.get(&name) {
                Some(object) => self.objects.push(*object),
                None => self.arriving = Some((name, Vec::new())),
            }
        }
        Ok(())
    }
}

impl Archive {
    /// Stores an incremental backup with its list, and reads back everything that it writes. After a
    /// failure, the next save reuses the objects that were written.
    pub fn save<S: Source>(
        &self,
        source: &mut S,
        keys: &Keys,
        progress: &mut dyn Progress,
    ) -> Result<Summary, S::Error> {
        let (cluster, url) = (keys.cluster.as_str(), self.url());
        let pool = Pool::of_backups(self, cluster);
        let reusable = pool.reusable(progress)?;
        let stored = stored_objects(keys, &reusable, &url)?;
        let previous = pool.latest_sender()?.and_then(|it| keys.decrypt(SENDER_NAME, it));
        let previous = previous.and_then(|sender| String::from_utf8(sender).ok());
        let sender = source.start(stored, previous.as_deref())?;
        if let Some(previous) = previous.filter(|previous| *previous != sender) {
            progress.on_message(&tr!("s3-source-changed", previous));
        }

        let mut upload = Upload {
            pool,
            keys,
            reusable,
            taken_ms: None,
            objects: Vec::new(),
            arriving: None,
            new_objects: 0,
            new_bytes: 0,
        };
        let (mut verifier, mut skeleton) = (Verifier::new(&url), Vec::new());
        let (mut written, mut whole_list) = (0, None);
        while let Some(message) = source.next_message()? {
            progress.admit(0)?;
            upload.push(&message, &url, progress)?;
            skeleton.extend_from_slice(&message.bytes);
            verifier.push(&message.bytes)?;
            let Some(state) = verifier.take_state_summary() else { continue };
            if state.id != cluster {
                return Err(Error::damaged(&url, tr!("backup-other-cluster")).into());
            }
            let (taken_ms, epoch, list) = (state.taken_ms, state.epoch, source.list()?);
            self.put_marker(cluster, taken_ms, FileKind::Pending, progress)?;
            upload.taken_ms = Some(taken_ms);
            // The list goes first, so that no backup is stored without it.
            self.put_marker(cluster, taken_ms, FileKind::Marker(epoch), progress)?;
            if state.version >= level::AUTOMATIC_BACKUPS {
                written += self.put_parted_list(&list, epoch, taken_ms, keys, progress)?;
            } else {
                let list = whole_list.insert(list.encrypt(&keys.passphrase)?);
                self.put_file(cluster, taken_ms, FileKind::WholeList, list.clone(), progress)?;
                written += list.len() as u64;
            }
        }
        let mut summary = verifier.finish(0, true)?;
        let (taken_ms, count) = (summary.taken_ms, upload.new_objects);
        let (bytes, reused) = (upload.new_bytes, upload.objects.len() - count);
        progress.on_message(&tr!("s3-objects-uploaded", count, bytes, reused));

        let objects: BTreeSet<_> = upload.objects.iter().copied().collect();
        let sender = keys.encrypt(SENDER_NAME, sender.into_bytes())?;
        written += pool.reserve(taken_ms, &objects, sender, progress)?;
        self.mark_incomplete(&summary, progress)?;
        let manifest = BackupManifest {
            object_key: keys.cipher.key_bytes.clone().into(),
            objects: upload.objects.into_iter().map(ObjectId::to_stored).collect(),
            skeleton: skeleton.into(),
        };
        let manifest = passphrase::encrypt(&manifest.encode_to_vec(), &keys.passphrase)?;
        let manifest_bytes = manifest.len() as u64;
        pool.confirm(taken_ms, &objects)?;
        self.put_file(cluster, taken_ms, FileKind::Manifest, manifest, progress)?;
        // A remaining marker is harmless, and a save needs no permission to delete.
        let _ = self.storage().delete(&FileKind::Pending.name(cluster, taken_ms));
        if let Some(list) = whole_list {
            self.update_shared_list(cluster, taken_ms, list, &keys.passphrase)?;
        }
        summary.file = self.storage().url(&FileKind::Manifest.name(cluster, taken_ms));
        summary.bytes = manifest_bytes + objects.iter().map(|object| object.bytes).sum::<u64>();
        summary.uploaded_bytes = Some(written + bytes + manifest_bytes);
        Ok(summary)
    }

    /// Stores a verified, encrypted single-file backup with its list. Returns the summary of the
    /// stored copy, which is read back.
    pub fn save_file(
        &self,
        file: &File,
        summary: &Summary,
        list: &SavedList,
        passphrase: &str,
        progress: &mut dyn Progress,
    ) -> Result<Summary, Error> {
        let (cluster, taken_ms) = (summary.id.as_str(), summary.taken_ms);
        let list = list.encrypt(passphrase)?;
        // The list goes first, so that no backup is stored without it.
        self.put_marker(cluster, taken_ms, FileKind::Marker(summary.epoch), progress)?;
        self.put_file(cluster, taken_ms, FileKind::WholeList, list.clone(), progress)?;
        self.mark_incomplete(summary, progress)?;

        let (storage, name) = (self.storage(), FileKind::Backup.name(cluster, taken_ms));
        let url = storage.url(&name);
        progress.on_message(&tr!("s3-uploading", url));
        progress.admit(summary.bytes)?;
        storage.upload(&name, file)?;
        let mut copy = BackupReader::from_file(Path::new(&url), storage.open(&name)?)?;
        let stored = copy.verify(Content::All, Some(passphrase), progress);
        if stored.is_err()
            && let Ok(WriteOutcome::Locked(error)) | Err(error) = storage.delete(&name)
        {
            progress.on_warning(&tr!("s3-not-deleted", url, why = error.why));
        }
        let stored = stored?;
        self.update_shared_list(cluster, taken_ms, list, passphrase)?;
        Ok(stored)
    }

    /// Marks a backup that has gaps, so that it cannot expire the last copies of those records.
    pub(crate) fn mark_incomplete(
        &self,
        summary: &Summary,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let gaps = &summary.missing_records;
        let Some(first) = gaps.ranges.first() else { return Ok(()) };
        // Entry 0 has no records, and only some nodes count it as missing.
        let entries = gaps.entry_count() - u64::from(first.contains(&0));
        self.put_marker(&summary.id, summary.taken_ms, FileKind::Incomplete(entries), progress)
    }
}

fn stored_objects(
    keys: &Keys,
    reusable: &BTreeMap<u128, ObjectId>,
    url: &str,
) -> Result<StoredBackupObjects, Error> {
    if reusable.len() > STORED_OBJECTS_MAX {
        return Err(Error::new(
            ErrorKind::InvalidArgument,
            tr!("backup-not-created"),
            tr!("s3-too-many-objects", url, max = STORED_OBJECTS_MAX),
            tr!("s3-too-many-objects-remedy"),
        ));
    }
    let names: Vec<u8> = reusable.keys().flat_map(|name| name.to_be_bytes()).collect();
    Ok(StoredBackupObjects { name_key: keys.name_key.to_vec().into(), names: names.into() })
}
