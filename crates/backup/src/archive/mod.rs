//! The backups in a directory or below an S3 prefix: opening, listing and selection.

mod catalogue;
mod copies;
mod former;
mod history;
mod list_parts;
mod lists;
mod names;
mod node_dir;
mod object_reader;
mod pool;
mod retention;

use std::collections::BTreeSet;
use std::path::Path;

use i18n::tr;
use serde::Serialize;

pub(crate) use self::catalogue::{Catalogue, Entry};
pub use self::history::Epoch;
use self::history::Newest;
pub use self::lists::{FoundList, FoundLists};
pub(crate) use self::names::{FileKind, ObjectId, is_archive_file};
use self::names::{FileName, is_manifest};
pub use self::node_dir::backups_of_node;
pub(crate) use self::object_reader::ObjectReader;
pub(crate) use self::pool::{Pool, decode_references};
pub use self::retention::{Retained, Retention};
use crate::storage::invalid_url;
use crate::{
    Bucket, BucketKey, Error, ErrorKind, Progress, S3Settings, Storage, WriteOutcome, split_url,
};

/// A backup in an [`Archive`].
#[derive(Clone, Debug, Default, Serialize)]
pub struct StoredBackup {
    pub url: String,
    /// The cluster's id, in hex. Like the time and the size, it is unknown for a renamed file.
    pub id: String,
    pub taken_ms: u64,
    /// The size of the file, or of the manifest without its objects.
    pub bytes: u64,
    pub incremental: bool,
    /// `None` for a backup of a release without epoch markers.
    #[serde(skip)]
    pub epoch: Option<u64>,
    #[serde(skip)]
    pub(crate) file_name: String,
}

/// A location with backups.
#[derive(Clone)]
pub struct Archive {
    storage: Storage,
    /// The file of the backup that was opened, if the argument named one.
    named: Option<String>,
}

impl Archive {
    pub(crate) fn new(storage: Storage) -> Self {
        Self { storage, named: None }
    }

    /// Uses a directory, which must exist.
    pub fn directory(path: &Path) -> Self {
        Self::new(Storage::directory(path))
    }

    /// Uses an S3 location from the cluster's settings, without sending a request.
    pub fn s3(settings: &S3Settings) -> Result<Self, Error> {
        let url = Path::new(&settings.url);
        let (bucket, prefix) = split_url(url)?.ok_or_else(|| invalid_url(url))?;
        let prefix = BucketKey::parse(prefix).map_err(|_| invalid_url(url))?;
        Ok(Self::new(Storage::s3(Bucket::with_settings(bucket, settings)?, prefix)))
    }

    /// Opens an `s3://` URL with the `AWS_*` variables, a directory, or one backup in either. Returns
    /// `None` for any other file or stream.
    pub fn open(argument: &Path) -> Result<Option<Self>, Error> {
        let Some((bucket, key)) = split_url(argument)? else {
            return Ok(Self::open_local(argument));
        };
        let parse = |key| BucketKey::parse(key).map_err(|_| invalid_url(argument));
        parse(key)?;
        let (prefix, name) = key.rsplit_once('/').unwrap_or(("", key));
        let named = (name.ends_with(".qc") || is_manifest(name)).then(|| name.to_owned());
        let prefix = parse(if named.is_some() { prefix } else { key })?;
        Ok(Some(Self { storage: Storage::s3(Bucket::open(bucket)?, prefix), named }))
    }

    fn open_local(path: &Path) -> Option<Self> {
        if path.is_dir() && !proto::files::is_dash(path) {
            return Some(Self::directory(path));
        }
        let name = path.file_name()?.to_str()?;
        let is_backup = FileName::parse(name).is_some_and(|it| it.kind == FileKind::Backup);
        let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
        let storage = Storage::directory(parent.unwrap_or(Path::new(".")));
        (is_backup || is_manifest(name)).then(|| Self { storage, named: Some(name.into()) })
    }

    /// Opens an `s3://` prefix or a directory, and rejects everything else.
    pub fn open_location(argument: &Path) -> Result<Self, Error> {
        let archive = Self::open(argument)?.filter(|archive| archive.named.is_none());
        archive.ok_or_else(|| invalid_url(argument))
    }

    pub fn storage(&self) -> &Storage {
        &self.storage
    }

    /// Returns the directory's path or the prefix's URL.
    pub fn url(&self) -> String {
        self.storage.url("")
    }

    /// Checks every permission that backups need, by writing, reading, listing and deleting a file.
    pub fn test(&self, progress: &mut dyn Progress) -> Result<(), Error> {
        let storage = self.storage.without_retries()?;
        let name = format!("connection-test.{:x}", u64::from_be_bytes(crate::keys::random()?));
        storage.list("")?;
        storage.put_verified(&name, name.clone().into_bytes(), progress)?;
        if let WriteOutcome::Locked(Error { why, .. }) = storage.delete(&name)? {
            progress.on_warning(&tr!("s3-not-deleted", url = storage.url(&name), why));
        }
        Ok(())
    }

    pub(crate) fn catalogue(&self, cluster: &str) -> Result<Catalogue, Error> {
        Ok(Catalogue::new(&self.storage.list("")?, cluster))
    }

    /// Lists the backups of `cluster`, or of all clusters, newest first. Ignores other files.
    pub fn list(&self, cluster: Option<&str>) -> Result<Vec<StoredBackup>, Error> {
        let mut backups = Vec::new();
        for catalogue in self.catalogues(cluster)? {
            let found = catalogue.backups().map(|(at, it)| (at, self.stored(&catalogue, it)));
            backups.extend(found);
        }
        backups.sort_by_key(|(position, _)| std::cmp::Reverse(*position));
        Ok(backups.into_iter().map(|(_, backup)| backup).collect())
    }

    /// Returns the catalogue of `cluster`, or of each cluster, if it has a backup.
    fn catalogues(&self, cluster: Option<&str>) -> Result<Vec<Catalogue>, Error> {
        let files = self.storage.list("")?;
        let names = files.iter().filter_map(|file| FileName::parse(&file.name));
        let backups = names.filter(|name| name.kind.is_backup());
        let mut clusters: BTreeSet<_> = backups.map(|name| name.cluster).collect();
        clusters.retain(|id| cluster.is_none_or(|cluster| cluster == *id));
        Ok(clusters.into_iter().map(|id| Catalogue::new(&files, id)).collect())
    }

    fn stored(&self, catalogue: &Catalogue, entry: &Entry) -> StoredBackup {
        let kind = entry.backup().unwrap_or(FileKind::Backup);
        let file_name = kind.name(&catalogue.cluster, entry.at_ms);
        StoredBackup {
            url: self.storage.url(&file_name),
            id: catalogue.cluster.clone(),
            taken_ms: entry.at_ms,
            bytes: entry.files.get(&kind).copied().unwrap_or_default(),
            incremental: kind == FileKind::Manifest,
            epoch: entry.epoch().map(|epoch| epoch.id),
            file_name,
        }
    }

    /// Returns the backup that was named, or else the newest one, of the given cluster and epoch if
    /// any.
    pub fn select(
        &self,
        cluster: Option<(&str, Option<u64>)>,
        progress: &mut dyn Progress,
    ) -> Result<StoredBackup, Error> {
        if let Some(name) = &self.named {
            let parsed = FileName::parse(name);
            return Ok(StoredBackup {
                url: self.storage.url(name),
                id: parsed.map(|it| it.cluster.to_owned()).unwrap_or_default(),
                taken_ms: parsed.map_or(0, |it| it.at_ms),
                incremental: is_manifest(name),
                file_name: name.clone(),
                ..StoredBackup::default()
            });
        }
        let failed = |kind, why: &str| {
            Error::new(kind, tr!("s3-failed", url = self.url()), why, tr!("s3-list-remedy"))
        };
        let not_found = || failed(ErrorKind::NotFound, tr!("s3-no-backups"));
        let (cluster, epoch) = cluster.unzip();
        let catalogues = self.catalogues(cluster)?;
        let catalogue = match &catalogues[..] {
            [] => return Err(not_found()),
            [catalogue] => catalogue,
            _ => return Err(failed(ErrorKind::InvalidArgument, tr!("s3-ambiguous"))),
        };
        let backup = |position: u64| self.stored(catalogue, &catalogue.entries[&position]);
        match catalogue.history().newest(epoch.flatten()).ok_or_else(not_found)? {
            Newest::Backup(position) => {
                if let Some((latest, _)) = catalogue.backups().next_back()
                    && latest > position
                {
                    progress.on_warning(&tr!("s3-copy-skipped", url = backup(latest).url));
                }
                Ok(backup(position))
            }
            Newest::Diverged(positions) => {
                let [original, restored] = positions.map(|position| backup(position).url);
                Err(failed(ErrorKind::InvalidArgument, &tr!("s3-diverged", original, restored)))
            }
        }
    }

    /// Writes a top-level file, and reads it back.
    pub(crate) fn put_file(
        &self,
        cluster: &str,
        at_ms: u64,
        kind: FileKind,
        content: Vec<u8>,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        self.storage.put_verified(&kind.name(cluster, at_ms), content, progress)
    }

    pub(crate) fn put_marker(
        &self,
        cluster: &str,
        at_ms: u64,
        kind: FileKind,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        self.put_file(cluster, at_ms, kind, Vec::new(), progress)
    }

    /// Deletes a file that retention has made obsolete.
    fn delete_obsolete(&self, name: &str) -> Result<WriteOutcome, Error> {
        self.storage.delete(name).map_err(|error| match error.kind {
            ErrorKind::S3 => error.with_remedy(tr!("s3-expire-remedy")),
            _ => error,
        })
    }
}
