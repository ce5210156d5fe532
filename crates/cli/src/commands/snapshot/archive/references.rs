//! Reference lists, and the pruning of the objects that no list names.
//!
//! Lists are not encrypted, so pruning also protects the backups of an earlier passphrase.
//!
//! Concurrent jobs need no lock. A save writes its list before its objects, and pruning reads the
//! objects before the lists, so a new object is never deleted. After writing its list, a save checks
//! that another list still names each object that it reuses. No prune can have selected such an
//! object, and any later prune finds the new list.

use std::collections::BTreeSet;

use i18n::tr;
use object_store::path::Path as Key;
use prost::Message;
use proto::stored::v1::BackupReferences;
use ring::digest::{SHA256, SHA256_OUTPUT_LEN, digest};

use super::{Archive, ObjectId};
use crate::bucket::WriteOutcome;
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

const SUFFIX: &str = ".references";

impl Archive {
    pub(super) fn references_key(&self, cluster: &str, taken_ms: u64) -> Key {
        self.key(&format!("{cluster}.{taken_ms}{SUFFIX}"))
    }

    /// Returns the times of the cluster's lists, including those of unfinished saves.
    pub(super) fn reference_times(&self, cluster: &str) -> Result<BTreeSet<u64>, Failure> {
        let times = self.bucket.list(&self.prefix)?.into_iter().filter_map(|object| {
            let name = object.location.filename()?.strip_prefix(cluster)?.strip_prefix('.')?;
            name.strip_suffix(SUFFIX)?.parse::<u64>().ok()
        });
        Ok(times.collect())
    }

    /// Returns a list, or `None` if the list is missing or damaged.
    fn read_references(
        &self,
        cluster: &str,
        taken_ms: u64,
    ) -> Result<Option<BackupReferences>, Failure> {
        let content = self.bucket.get(&self.references_key(cluster, taken_ms))?.unwrap_or_default();
        let parts = content.split_last_chunk::<SHA256_OUTPUT_LEN>();
        let parts =
            parts.filter(|(message, sum)| digest(&SHA256, message).as_ref() == sum.as_slice());
        Ok(parts.and_then(|(message, _)| BackupReferences::decode(message).ok()))
    }

    /// Removes from `objects` those that the lists of `times` name. Returns the time of an unreadable
    /// list, if one could name a remaining object.
    fn subtract_references(
        &self,
        cluster: &str,
        times: &BTreeSet<u64>,
        objects: &mut BTreeSet<ObjectId>,
    ) -> Result<Option<u64>, Failure> {
        let mut unreadable = None;
        // The newest list usually names most objects.
        for taken_ms in times.iter().rev().copied() {
            if objects.is_empty() {
                break;
            }
            let Some(list) = self.read_references(cluster, taken_ms)? else {
                unreadable = Some(taken_ms);
                continue;
            };
            for object in list.objects.iter().filter_map(ObjectId::from_stored) {
                objects.remove(&object);
            }
        }
        Ok(unreadable.filter(|_| !objects.is_empty()))
    }

    /// Returns the objects that a new backup can reuse: those that are intact and in a list.
    pub fn reusable_objects(&self, cluster: &str) -> Result<BTreeSet<ObjectId>, Failure> {
        let intact = self.intact_objects(cluster)?;
        let mut unused = intact.clone();
        // The objects of an unreadable list are uploaded again.
        self.subtract_references(cluster, &self.reference_times(cluster)?, &mut unused)?;
        Ok(&intact - &unused)
    }

    /// Returns the encrypted endpoint of the node that sent the latest incremental backup.
    pub fn latest_source(&self, cluster: &str) -> Result<Option<Vec<u8>>, Failure> {
        let Some(taken_ms) = self.reference_times(cluster)?.pop_last() else { return Ok(None) };
        Ok(self.read_references(cluster, taken_ms)?.map(|list| list.source.to_vec()))
    }

    /// Stores the list of the backup of `taken_ms`, which must precede the upload of its objects.
    /// Fails if a concurrent job may be deleting an object that the backup reuses.
    pub fn reserve_objects(
        &self,
        cluster: &str,
        taken_ms: u64,
        objects: &BTreeSet<ObjectId>,
        source: Vec<u8>,
    ) -> Result<(), Failure> {
        let stored = objects.iter().map(|object| object.to_stored()).collect();
        let mut content =
            BackupReferences { objects: stored, source: source.into() }.encode_to_vec();
        let checksum = digest(&SHA256, &content);
        content.extend_from_slice(checksum.as_ref());
        let key = self.references_key(cluster, taken_ms);
        self.bucket.put(&key, content)?.into_result()?;

        let mut others = self.reference_times(cluster)?;
        others.remove(&taken_ms);
        let mut reused = objects.iter().copied().filter(|it| it.upload_ms != taken_ms).collect();
        self.subtract_references(cluster, &others, &mut reused)?;
        if reused.is_empty() {
            return Ok(());
        }
        // Another save must not rely on this list. If it remains, it expires after a day.
        let _ = self.bucket.delete(&key);
        Err(self.objects_removed())
    }

    /// Checks that a backup's objects exist and are still reserved, before its manifest is stored.
    pub fn confirm_objects(
        &self,
        cluster: &str,
        taken_ms: u64,
        objects: &BTreeSet<ObjectId>,
    ) -> Result<(), Failure> {
        let is_complete = objects.is_subset(&self.intact_objects(cluster)?)
            && self.read_references(cluster, taken_ms)?.is_some();
        if is_complete { Ok(()) } else { Err(self.objects_removed()) }
    }

    fn objects_removed(&self) -> Failure {
        let why = tr!("s3-objects-removed", url = self.url());
        Failure::new(ErrorCode::S3, tr!("backup-not-created"), why, tr!("remedy-run-again"))
    }

    /// Returns the times of the lists that exist, and of those that a manifest requires.
    fn expected_references(&self, cluster: &str) -> Result<BTreeSet<u64>, Failure> {
        let manifests = self.list(Some(cluster))?.into_iter().filter(|backup| backup.incremental);
        let mut times = self.reference_times(cluster)?;
        times.extend(manifests.map(|backup| backup.taken_ms));
        Ok(times)
    }

    /// Deletes the objects that no list names, unless they are locked. Deletes nothing if a list is
    /// unreadable.
    pub(super) fn prune(&self, cluster: &str, terminal: &mut dyn Terminal) -> Result<(), Failure> {
        let listing = self.list_objects(cluster)?;
        let (mut unused, mut markers) = (listing.objects.clone(), listing.damaged);
        let times = self.expected_references(cluster)?;
        if let Some(taken_ms) = self.subtract_references(cluster, &times, &mut unused)? {
            // A concurrent job has just deleted the list, and prunes afterwards.
            if !self.expected_references(cluster)?.contains(&taken_ms) {
                return Ok(());
            }
            let url = self.bucket.url(&self.references_key(cluster, taken_ms));
            let manifest = self.bucket.url(&self.backup_key(cluster, taken_ms, true));
            return Err(Failure::new(
                ErrorCode::S3,
                tr!("s3-failed", url),
                tr!("s3-references-unreadable"),
                tr!("s3-references-remedy", manifest),
            ));
        }
        let (mut remaining, mut locked) = (listing.objects, 0_usize);
        for object in &unused {
            match self.delete(&self.object_key(cluster, *object))? {
                WriteOutcome::Done => _ = remaining.remove(object),
                WriteOutcome::Locked(_) => locked += 1,
            }
        }
        if unused.len() > locked {
            terminal.say(&tr!("s3-objects-pruned", count = unused.len() - locked));
        }
        if locked > 0 {
            terminal.say(&tr!("s3-objects-locked", count = locked));
        }
        for object in remaining {
            markers.remove(&object.file_name());
        }
        for file_name in markers {
            // A later run deletes a locked marker.
            let _: WriteOutcome = self.delete(&self.damage_marker(cluster, &file_name))?;
        }
        Ok(())
    }
}
