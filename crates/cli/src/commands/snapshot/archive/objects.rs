//! The record files and assets that a cluster's incremental backups share.

use std::collections::BTreeSet;
use std::io::Read;
use std::path::Path;

use object_store::path::Path as Key;
use proto::stored::v1::BackupObject;

use super::Archive;
use crate::bucket::{PART_BYTES, temporary_failed};
use crate::commands::snapshot::file;
use crate::failure::Failure;

/// Follows an object's key in that of its damage marker.
const DAMAGED_SUFFIX: &str = ".damaged";

/// One upload of an object.
///
/// Each upload has its own key. A repair therefore overwrites no locked object, and a concurrent
/// prune cannot delete a new copy of the content that it found unused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::commands::snapshot) struct ObjectId {
    /// A keyed hash that identifies the content.
    pub name: u128,
    /// The time of the backup that uploaded the object.
    pub upload_ms: u64,
    /// The stored size. A truncated object thus differs from the one that a backup references.
    pub bytes: u64,
}

impl ObjectId {
    pub fn to_stored(self) -> BackupObject {
        let name = self.name.to_be_bytes().to_vec().into();
        BackupObject { name, upload_ms: self.upload_ms, bytes: self.bytes }
    }

    pub fn from_stored(stored: &BackupObject) -> Option<Self> {
        let name = u128::from_be_bytes(stored.name[..].try_into().ok()?);
        Some(Self { name, upload_ms: stored.upload_ms, bytes: stored.bytes })
    }

    pub fn file_name(self) -> String {
        format!("{:032x}.{}", self.name, self.upload_ms)
    }

    fn parse(file_name: &str, bytes: u64) -> Option<Self> {
        let (name, upload_ms) = file_name.split_once('.')?;
        let name = u128::from_str_radix(name, 16).ok()?;
        let id = Self { name, upload_ms: upload_ms.parse().ok()?, bytes };
        (id.file_name() == file_name).then_some(id)
    }
}

/// The content of a cluster's object directory.
#[derive(Default)]
pub(super) struct ObjectListing {
    pub objects: BTreeSet<ObjectId>,
    /// The file names of the objects that are marked as damaged. The objects may be gone.
    pub damaged: BTreeSet<String>,
}

impl Archive {
    fn object_directory(&self, cluster: &str) -> Key {
        self.key(&format!("{cluster}.objects"))
    }

    pub(super) fn object_key(&self, cluster: &str, object: ObjectId) -> Key {
        self.object_directory(cluster).join(object.file_name().as_str())
    }

    pub(super) fn damage_marker(&self, cluster: &str, file_name: &str) -> Key {
        self.object_directory(cluster).join(format!("{file_name}{DAMAGED_SUFFIX}").as_str())
    }

    pub fn object_url(&self, cluster: &str, object: ObjectId) -> String {
        self.bucket.url(&self.object_key(cluster, object))
    }

    pub(super) fn list_objects(&self, cluster: &str) -> Result<ObjectListing, Failure> {
        let mut listing = ObjectListing::default();
        for found in self.bucket.list(&self.object_directory(cluster))? {
            let name = found.location.filename().unwrap_or_default();
            match name.strip_suffix(DAMAGED_SUFFIX) {
                Some(name) => {
                    listing.damaged.extend(ObjectId::parse(name, 0).map(|_| name.to_owned()))
                }
                None => listing.objects.extend(ObjectId::parse(name, found.size)),
            }
        }
        Ok(listing)
    }

    /// Returns the objects that exist and are not marked as damaged.
    pub fn intact_objects(&self, cluster: &str) -> Result<BTreeSet<ObjectId>, Failure> {
        let ObjectListing { mut objects, damaged } = self.list_objects(cluster)?;
        objects.retain(|object| !damaged.contains(&object.file_name()));
        Ok(objects)
    }

    /// Uploads the file at `path`. Returns whether the stored copy reads back unchanged.
    pub fn upload_object(
        &self,
        cluster: &str,
        object: ObjectId,
        path: &Path,
    ) -> Result<bool, Failure> {
        let (key, mut content) = (self.object_key(cluster, object), Vec::new());
        file::open(path)?.read_to_end(&mut content).map_err(temporary_failed)?;
        if object.bytes > PART_BYTES {
            self.bucket.upload(&key, &file::open(path)?)?;
        } else {
            self.bucket.put(&key, content.clone())?.into_result()?;
        }
        Ok(self.bucket.get(&key)? == Some(content))
    }

    /// Downloads objects at the same time. A missing object is `None`.
    pub fn download_objects(
        &self,
        cluster: &str,
        objects: &[ObjectId],
    ) -> Result<Vec<Option<Vec<u8>>>, Failure> {
        let keys: Vec<_> = objects.iter().map(|object| self.object_key(cluster, *object)).collect();
        self.bucket.get_all(&keys)
    }

    /// Keeps later backups from reusing an object.
    pub fn mark_damaged(&self, cluster: &str, object: ObjectId) -> Result<(), Failure> {
        // A locked marker exists already.
        self.bucket.put(&self.damage_marker(cluster, &object.file_name()), Vec::new()).map(drop)
    }
}
