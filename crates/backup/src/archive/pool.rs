//! The objects that a cluster's backups or lists share, and the pruning of unused ones.
//!
//! A reference list names the objects of one backup or list. It is not encrypted, so pruning needs no
//! key, and also protects the backups of an earlier passphrase. Until a save has written its reference
//! list, its `.pending` marker stands for all objects that have the save's time.
//!
//! Concurrent jobs need no lock. A writer stores its marker or reference list before its objects, and
//! pruning reads the objects before the references, so a new object is never deleted. After storing
//! its reference list, a writer checks that another one still names each object that it reuses. No
//! prune can have selected such an object, and any later prune finds the new references.

use std::collections::{BTreeMap, BTreeSet};

use i18n::tr;
use prost::Message;
use proto::stored::v1::BackupReferences;
use ring::digest::{SHA256, SHA256_OUTPUT_LEN, digest};

use super::names::{LIST_PARTS_SUFFIX, OBJECTS_SUFFIX};
use super::{Archive, Catalogue, Entry, FileKind, ObjectId};
use crate::{Error, ErrorKind, Progress, WriteOutcome};

/// Follows an object's name in that of its damage marker.
const DAMAGED_SUFFIX: &str = ".damaged";
/// The number of objects that are probed between two chances to cancel.
const PROBES_PER_STEP: usize = 256;

/// Appends the SHA-256 of `content`.
pub(super) fn append_checksum(mut content: Vec<u8>) -> Vec<u8> {
    let checksum = digest(&SHA256, &content);
    content.extend_from_slice(checksum.as_ref());
    content
}

/// Returns the content before a valid checksum.
pub(super) fn strip_checksum(file: &[u8]) -> Option<&[u8]> {
    let (content, checksum) = file.split_last_chunk::<SHA256_OUTPUT_LEN>()?;
    (digest(&SHA256, content).as_ref() == checksum.as_slice()).then_some(content)
}

/// A decoded reference list.
pub(crate) struct References {
    pub objects: BTreeSet<ObjectId>,
    /// The encrypted name of the node that sent the backup.
    sender: Vec<u8>,
}

/// Returns `None` if the file is damaged.
pub(crate) fn decode_references(file: &[u8]) -> Option<References> {
    let BackupReferences { objects, source } =
        BackupReferences::decode(strip_checksum(file)?).ok()?;
    let objects = objects.iter().filter_map(ObjectId::from_stored).collect();
    Some(References { objects, sender: source.into() })
}

/// The content of a pool's directory.
#[derive(Default)]
pub(crate) struct ObjectListing {
    pub objects: BTreeSet<ObjectId>,
    /// The file names of the objects that are marked as damaged. The objects may be gone.
    pub damaged: BTreeSet<String>,
}

/// One directory of objects. Lists have their own, so that a list update reads no backup's listing.
#[derive(Clone, Copy)]
pub(crate) struct Pool<'a> {
    pub(super) archive: &'a Archive,
    cluster: &'a str,
    is_for_lists: bool,
}

impl<'a> Pool<'a> {
    pub fn of_backups(archive: &'a Archive, cluster: &'a str) -> Self {
        Self { archive, cluster, is_for_lists: false }
    }

    pub fn of_lists(archive: &'a Archive, cluster: &'a str) -> Self {
        Self { archive, cluster, is_for_lists: true }
    }

    pub(super) fn directory(self) -> String {
        let suffix = if self.is_for_lists { LIST_PARTS_SUFFIX } else { OBJECTS_SUFFIX };
        format!("{}{suffix}", self.cluster)
    }

    pub fn references_kind(self) -> FileKind {
        if self.is_for_lists { FileKind::ListReferences } else { FileKind::References }
    }

    /// Returns the manifest or list of `entry` that uses this pool.
    fn user(self, entry: &Entry) -> Option<FileKind> {
        match self.is_for_lists {
            true => entry.parted_list(),
            false => entry.has(FileKind::Manifest).then_some(FileKind::Manifest),
        }
    }

    pub fn object_name(self, object: ObjectId) -> String {
        format!("{}/{}", self.directory(), object.file_name())
    }

    fn damage_marker(self, file_name: &str) -> String {
        format!("{}/{file_name}{DAMAGED_SUFFIX}", self.directory())
    }

    pub fn list(self) -> Result<ObjectListing, Error> {
        let mut listing = ObjectListing::default();
        for found in self.archive.storage.list(&self.directory())? {
            match found.name.strip_suffix(DAMAGED_SUFFIX) {
                Some(name) => listing.damaged.extend(ObjectId::parse(name, 0).map(|_| name.into())),
                None => listing.objects.extend(ObjectId::parse(&found.name, found.bytes)),
            }
        }
        Ok(listing)
    }

    /// Returns the objects that exist and are not marked as damaged.
    pub fn intact(self) -> Result<BTreeSet<ObjectId>, Error> {
        let ObjectListing { mut objects, damaged } = self.list()?;
        objects.retain(|object| !damaged.contains(&object.file_name()));
        Ok(objects)
    }

    /// Returns the newest upload of each content that is intact, referenced and readable now.
    pub fn reusable(self, progress: &mut dyn Progress) -> Result<BTreeMap<u128, ObjectId>, Error> {
        let intact = self.intact()?;
        let mut unused = intact.clone();
        // The objects of an unreadable reference list are uploaded again.
        self.subtract_references(&self.archive.catalogue(self.cluster)?, None, &mut unused)?;
        let newest: BTreeMap<_, _> = intact.difference(&unused).map(|it| (it.name, *it)).collect();
        let mut reusable = BTreeMap::new();
        for batch in Vec::from_iter(newest.into_values()).chunks(PROBES_PER_STEP) {
            progress.admit(0)?;
            let names: Vec<_> = batch.iter().map(|object| self.object_name(*object)).collect();
            let probed = batch.iter().zip(self.archive.storage.are_readable(&names)?);
            reusable.extend(probed.filter(|(_, ok)| *ok).map(|(object, _)| (object.name, *object)));
        }
        Ok(reusable)
    }

    /// Writes an object, and reads it back.
    pub fn upload(
        self,
        object: ObjectId,
        content: Vec<u8>,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let written =
            self.archive.storage.put_verified(&self.object_name(object), content, progress);
        // A locked bucket keeps the damaged copy.
        if written.as_ref().is_err_and(|error| error.kind == ErrorKind::Damaged) {
            self.mark_damaged(object, progress);
        }
        written
    }

    /// Keeps later writers from reusing an object, or warns if that fails.
    pub fn mark_damaged(self, object: ObjectId, progress: &mut dyn Progress) {
        let storage = &self.archive.storage;
        // A locked marker exists already.
        if let Err(error) =
            storage.put(&self.damage_marker(&object.file_name()), Default::default())
        {
            let url = storage.url(&self.object_name(object));
            progress.on_warning(&tr!("s3-damage-not-marked", url, why = error.why));
        }
    }

    fn references_name(self, at_ms: u64) -> String {
        self.references_kind().name(self.cluster, at_ms)
    }

    /// Returns `None` if the reference list is missing, damaged or archived.
    fn read_references(self, at_ms: u64) -> Result<Option<References>, Error> {
        match self.archive.storage.get(&self.references_name(at_ms)) {
            Err(error) if error.kind == ErrorKind::Archived => Ok(None),
            file => Ok(file?.and_then(|file| decode_references(&file))),
        }
    }

    /// Removes from `objects` those that the entries reference, apart from the entry of `except_ms`.
    /// Returns an entry whose reference list is unreadable, if that could name a remaining object.
    fn subtract_references<'c>(
        self,
        catalogue: &'c Catalogue,
        except_ms: Option<u64>,
        objects: &mut BTreeSet<ObjectId>,
    ) -> Result<Option<&'c Entry>, Error> {
        let mut unreadable = None;
        // The newest entry usually names most objects.
        for entry in catalogue.entries.values().rev().filter(|it| Some(it.at_ms) != except_ms) {
            if objects.is_empty() {
                break;
            }
            if entry.has(self.references_kind()) || self.user(entry).is_some() {
                match self.read_references(entry.at_ms)? {
                    Some(named) => objects.retain(|object| !named.objects.contains(object)),
                    None => unreadable = Some(entry),
                }
            } else if !self.is_for_lists && entry.has(FileKind::Pending) {
                objects.retain(|object| object.upload_ms != entry.at_ms);
            }
        }
        Ok(unreadable.filter(|_| !objects.is_empty()))
    }

    /// Returns the encrypted name of the node that sent the latest incremental backup.
    pub fn latest_sender(self) -> Result<Option<Vec<u8>>, Error> {
        let catalogue = self.archive.catalogue(self.cluster)?;
        let latest = catalogue.entries.values().rfind(|it| it.has(self.references_kind()));
        let Some(entry) = latest else { return Ok(None) };
        Ok(self.read_references(entry.at_ms)?.map(|references| references.sender))
    }

    /// Stores the reference list of `at_ms`, and returns its size. Fails if a concurrent job may be
    /// deleting an object that it reuses.
    pub fn reserve(
        self,
        at_ms: u64,
        objects: &BTreeSet<ObjectId>,
        sender: Vec<u8>,
        progress: &mut dyn Progress,
    ) -> Result<u64, Error> {
        let stored = objects.iter().map(|object| object.to_stored()).collect();
        let references = BackupReferences { objects: stored, source: sender.into() };
        let content = append_checksum(references.encode_to_vec());
        let (name, bytes) = (self.references_name(at_ms), content.len() as u64);
        self.archive.storage.put_verified(&name, content, progress)?;

        let mut reused = objects.iter().copied().filter(|it| it.upload_ms != at_ms).collect();
        self.subtract_references(&self.archive.catalogue(self.cluster)?, Some(at_ms), &mut reused)?;
        if reused.is_empty() {
            return Ok(bytes);
        }
        self.release(at_ms);
        Err(self.objects_removed())
    }

    /// Withdraws the reference list of a failed write. If it remains, it expires after a day.
    pub fn release(self, at_ms: u64) {
        let _ = self.archive.storage.delete(&self.references_name(at_ms));
    }

    /// Checks that the objects exist and are still reserved, before their manifest is stored.
    pub fn confirm(self, at_ms: u64, objects: &BTreeSet<ObjectId>) -> Result<(), Error> {
        let is_complete =
            objects.is_subset(&self.intact()?) && self.read_references(at_ms)?.is_some();
        if is_complete { Ok(()) } else { Err(self.objects_removed()) }
    }

    /// Returns the class of an inconsistency in the storage.
    fn error_kind(self) -> ErrorKind {
        if self.archive.storage.is_remote() { ErrorKind::S3 } else { ErrorKind::Damaged }
    }

    fn objects_removed(self) -> Error {
        let why = tr!("s3-objects-removed", url = self.archive.url());
        Error::new(self.error_kind(), tr!("backup-not-created"), why, tr!("remedy-run-again"))
    }

    /// Deletes the objects that nothing references, unless they are locked. Deletes nothing if a
    /// reference list is unreadable.
    pub(super) fn prune(self, progress: &mut dyn Progress) -> Result<(), Error> {
        let ObjectListing { objects: mut remaining, damaged: mut markers } = self.list()?;
        let (mut unused, catalogue) = (remaining.clone(), self.archive.catalogue(self.cluster)?);
        if let Some(entry) = self.subtract_references(&catalogue, None, &mut unused)? {
            return self.report_unreadable(entry.at_ms);
        }
        let mut locked = 0_usize;
        for object in &unused {
            progress.admit(0)?;
            match self.archive.delete_obsolete(&self.object_name(*object))? {
                WriteOutcome::Done => _ = remaining.remove(object),
                WriteOutcome::Locked(_) => locked += 1,
            }
        }
        if unused.len() > locked && !self.is_for_lists {
            progress.on_message(&tr!("s3-objects-pruned", count = unused.len() - locked));
        }
        if locked > 0 {
            progress.on_message(&tr!("s3-objects-locked", count = locked));
        }
        for object in remaining {
            markers.remove(&object.file_name());
        }
        for file_name in markers {
            // A later run deletes a locked marker.
            let _: WriteOutcome = self.archive.delete_obsolete(&self.damage_marker(&file_name))?;
        }
        Ok(())
    }

    /// Fails for an unreadable reference list, unless a concurrent job has just deleted it. That job
    /// prunes afterwards.
    fn report_unreadable(self, at_ms: u64) -> Result<(), Error> {
        let catalogue = self.archive.catalogue(self.cluster)?;
        let entry = catalogue.entries.values().find(|entry| entry.at_ms == at_ms);
        let references = self.references_kind();
        let user = entry.and_then(|it| self.user(it).or(it.has(references).then_some(references)));
        let Some(user) = user else { return Ok(()) };
        let url = |kind: FileKind| self.archive.storage.url(&kind.name(self.cluster, at_ms));
        Err(Error::new(
            self.error_kind(),
            tr!("s3-failed", url = url(references)),
            tr!("s3-references-unreadable"),
            tr!("s3-references-remedy", manifest = url(user)),
        ))
    }
}
