//! Incremental backups in S3.
//!
//! ```text
//! save     names in the bucket ─▶ node ─▶ state, all names, new objects ─▶ temporary directory
//!          reference list ─▶ new objects, each read back ─▶ check that all exist ─▶ manifest
//! restore  manifest and objects ─▶ a single-file backup
//! ```
//!
//! A manifest names all of its backup's objects, so no backup depends on another.

mod cipher;
mod manifest;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Instant;

use i18n::tr;
use prost::Message;
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};
use proto::backup::STORED_OBJECTS_MAX;
use proto::stored::v1::BackupManifest;

use self::cipher::{ObjectCipher, ObjectKeys};
use self::manifest::EncryptedFile;
pub(super) use self::manifest::Manifest;
use super::archive::{Archive, ObjectId};
use super::file::{self, BackupSummary, Verifier};
use super::save::{BackupRequest, PROGRESS_INTERVAL};
use crate::bucket::temporary_failed;
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

/// The name under which the source's endpoint is encrypted.
const SOURCE_NAME: u128 = 0;

/// An incremental backup between its download from a node and its upload.
pub(super) struct Increment {
    cipher: ObjectCipher,
    /// Holds the new objects, encrypted.
    directory: PathBuf,
    /// The objects in the bucket, by name.
    reusable: BTreeMap<u128, ObjectId>,
    /// The endpoint of the sending node.
    source: String,
    /// The backup without the content of its objects.
    skeleton: Vec<u8>,
    /// The names of all objects, in the skeleton's order.
    names: Vec<u128>,
    /// The new object that is being received.
    arriving: Option<(u128, Vec<u8>)>,
    /// The encrypted size of each new object, by name.
    staged: BTreeMap<u128, u64>,
}

impl Increment {
    /// Receives the state and the objects that `archive` lacks, and verifies the state.
    pub fn receive(
        BackupRequest { connection, seals, reason, lost, .. }: BackupRequest<'_>,
        archive: &Archive,
        passphrase: &str,
        directory: PathBuf,
        terminal: &mut dyn Terminal,
    ) -> Result<(BackupSummary, Self), Failure> {
        fs::create_dir(&directory).map_err(temporary_failed)?;
        let (cluster, url) = (connection.identity().cluster.as_str(), archive.url());
        let ObjectKeys { name_key, cipher } = ObjectKeys::derive(passphrase, cluster);
        let reusable: BTreeMap<_, _> =
            archive.reusable_objects(cluster)?.into_iter().map(|it| (it.name, it)).collect();
        if reusable.len() > STORED_OBJECTS_MAX {
            return Err(Failure::new(
                ErrorCode::InvalidArgument,
                tr!("backup-not-created"),
                tr!("s3-too-many-objects", url, max = STORED_OBJECTS_MAX),
                tr!("s3-too-many-objects-remedy"),
            ));
        }
        let names: Vec<u8> = reusable.keys().flat_map(|name| name.to_be_bytes()).collect();
        let stored = &StoredBackupObjects { name_key: name_key.into(), names: names.into() };
        let previous = archive.latest_source(cluster)?;
        let previous = previous.and_then(|source| cipher.decrypt(SOURCE_NAME, source));
        let previous = previous.and_then(|source| String::from_utf8(source).ok());
        let previous = previous.as_deref();
        let mut backup = connection.request(|client| async move {
            client.incremental_backup(seals, reason, lost, stored, previous).await
        })?;
        let source = backup.endpoint().to_owned();
        terminal.say(&tr!("backup-receiving", node = source));
        if let Some(previous) = previous.filter(|previous| *previous != source) {
            terminal.say(&tr!("s3-source-changed", previous));
        }
        let mut increment = Self {
            cipher,
            directory,
            reusable,
            source,
            skeleton: Vec::new(),
            names: Vec::new(),
            arriving: None,
            staged: BTreeMap::new(),
        };
        let mut verifier = Verifier::new(Path::new(&url));
        let (mut bytes, mut reported_at) = (0, Instant::now());
        loop {
            let next = backup.next_message();
            let Some(message) = connection.request(|_| next)? else { break };
            bytes += message.encoded_len();
            verifier.push(&message.bytes)?;
            increment.push(&message, &url)?;
            if reported_at.elapsed() >= PROGRESS_INTERVAL {
                reported_at = Instant::now();
                let text = tr!("s3-increment-progress", sum = bytes / 1_000_000);
                terminal.say(&format!("  {text}"));
            }
        }
        // `store` sets the size.
        Ok((verifier.finish(0, true)?, increment))
    }

    fn push(&mut self, message: &SaveBackupResponse, url: &str) -> Result<(), Failure> {
        let invalid = || file::damaged(Path::new(url), tr!("s3-manifest-invalid"));
        if !message.object_data.is_empty() {
            let (_, content) = self.arriving.as_mut().ok_or_else(invalid)?;
            content.extend_from_slice(&message.object_data);
            return Ok(());
        }
        // Any other message, at the latest the end marker, completes the current object.
        if let Some((name, content)) = self.arriving.take() {
            if content.is_empty() {
                return Err(invalid());
            }
            let object = self.cipher.encrypt(name, content).map_err(temporary_failed)?;
            fs::write(self.staged_path(name), &object).map_err(temporary_failed)?;
            self.staged.insert(name, object.len() as u64);
        }
        self.skeleton.extend_from_slice(&message.bytes);
        if !message.object_name.is_empty() {
            let name = message.object_name[..].try_into().map_err(|_| invalid())?;
            let name = u128::from_be_bytes(name);
            self.names.push(name);
            self.arriving = (!self.reusable.contains_key(&name)).then(|| (name, Vec::new()));
        }
        Ok(())
    }

    fn staged_path(&self, name: u128) -> PathBuf {
        self.directory.join(format!("{name:032x}"))
    }

    /// Uploads and reads back the new objects, and then the manifest. Of the reused objects, only
    /// the existence and size are checked. Returns the summary of the stored backup.
    pub fn store(
        self,
        archive: &Archive,
        mut summary: BackupSummary,
        passphrase: &str,
        terminal: &mut dyn Terminal,
    ) -> Result<BackupSummary, Failure> {
        let (cluster, upload_ms) = (summary.id.as_str(), summary.taken_ms);
        let id = |name: u128| match self.staged.get(&name) {
            Some(bytes) => Some(ObjectId { name, upload_ms, bytes: *bytes }),
            None => self.reusable.get(&name).copied(),
        };
        let ordered: Option<Vec<_>> = self.names.iter().copied().map(id).collect();
        let ordered = ordered
            .ok_or_else(|| file::damaged(Path::new(&summary.file), tr!("s3-manifest-invalid")))?;
        let objects: BTreeSet<_> = ordered.iter().copied().collect();
        let new: Vec<_> = self.staged.keys().copied().filter_map(id).collect();
        let source = self.cipher.encrypt(SOURCE_NAME, self.source.clone().into_bytes());
        archive.reserve_objects(cluster, upload_ms, &objects, source.map_err(temporary_failed)?)?;

        let new_bytes: u64 = self.staged.values().sum();
        let (count, reused) = (new.len(), objects.len() - new.len());
        terminal.say(&tr!("s3-objects-uploading", count, bytes = new_bytes, reused));
        for (position, object) in new.into_iter().enumerate() {
            if !archive.upload_object(cluster, object, &self.staged_path(object.name))? {
                mark_damaged(archive, cluster, object, terminal);
                return Err(objects_damaged(
                    &summary.file,
                    1,
                    &archive.object_url(cluster, object),
                ));
            }
            terminal.progress(position + 1, count);
        }

        let manifest = BackupManifest {
            object_key: self.cipher.key_bytes.into(),
            objects: ordered.into_iter().map(ObjectId::to_stored).collect(),
            skeleton: self.skeleton.into(),
        };
        let mut file = EncryptedFile::create(passphrase)?;
        file.write(&manifest.encode_to_vec())?;
        let file = file.finish()?;
        let manifest_bytes = file.metadata().map_err(temporary_failed)?.len();
        archive.confirm_objects(cluster, upload_ms, &objects)?;
        let verify =
            |url: &str, copy: File| Manifest::read(url, copy, passphrase).map(|_| url.to_owned());
        summary.file = archive.upload_verified(&file, &summary, true, verify, terminal)?;
        summary.bytes = manifest_bytes + objects.iter().map(|object| object.bytes).sum::<u64>();
        summary.uploaded_bytes = Some(manifest_bytes + new_bytes);
        Ok(summary)
    }
}

/// Marks an object as damaged, and warns if that fails.
fn mark_damaged(archive: &Archive, cluster: &str, object: ObjectId, terminal: &mut dyn Terminal) {
    if let Err(Failure { why, .. }) = archive.mark_damaged(cluster, object) {
        terminal.say(&tr!("s3-damage-not-marked", url = archive.object_url(cluster, object), why));
    }
}

/// The error for a backup with `count` missing or damaged objects, the first of which is at `url`.
fn objects_damaged(backup: &str, count: usize, url: &str) -> Failure {
    Failure::new(
        ErrorCode::BackupDamaged,
        tr!("backup-damaged", file = backup),
        tr!("s3-objects-damaged", count, url),
        tr!("s3-objects-damaged-remedy"),
    )
}
