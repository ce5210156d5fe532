//! Copies the newest backup and list from another archive, without a key.
//!
//! A mirror only adds files, and applies its own retention. A source that has lost its backups
//! therefore cannot empty the mirror.

use std::io::{Read, Seek, SeekFrom};

use i18n::tr;

use crate::archive::{Catalogue, Entry, FileKind, Pool, decode_references, is_archive_file};
use crate::storage::FILE_BYTES_MAX;
use crate::{Archive, Error, Progress, StoredFile};

/// Maximum size of one read from a mirror's source.
const READ_BYTES_MAX: u64 = 1 << 20;

/// The transport to [`Archive::files`] and [`Archive::read_file`] of another archive.
pub trait MirrorSource {
    fn files(&mut self) -> Result<Vec<StoredFile>, Error>;

    fn read_file(&mut self, name: &str, offset: u64) -> Result<Vec<u8>, Error>;
}

/// A mirror's state after an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mirrored {
    /// The time of the newest backup.
    pub taken_ms: Option<u64>,
    /// The time of the newest list.
    pub list_ms: Option<u64>,
    /// The bytes that the update copied.
    pub bytes: u64,
}

/// One update of a mirror.
struct Transfer<'a> {
    archive: &'a Archive,
    cluster: &'a str,
    source: &'a mut dyn MirrorSource,
    progress: &'a mut dyn Progress,
    bytes: u64,
}

impl Transfer<'_> {
    fn fetch(&mut self, name: &str, bytes: u64) -> Result<Vec<u8>, Error> {
        let mut content = Vec::new();
        while (content.len() as u64) < bytes.min(FILE_BYTES_MAX) {
            self.progress.admit(0)?;
            let piece = self.source.read_file(name, content.len() as u64)?;
            if piece.is_empty() {
                break;
            }
            content.extend(piece);
        }
        self.bytes += content.len() as u64;
        match content.len() as u64 == bytes {
            true => Ok(content),
            false => Err(Error::damaged(name, tr!("backup-data-truncated"))),
        }
    }

    fn copy_files(&mut self, entry: &Entry, select: fn(FileKind) -> bool) -> Result<(), Error> {
        for (kind, bytes) in entry.files.iter().filter(|(kind, _)| select(**kind)) {
            let content = self.fetch(&kind.name(self.cluster, entry.at_ms), *bytes)?;
            self.archive.put_file(self.cluster, entry.at_ms, *kind, content, self.progress)?;
        }
        Ok(())
    }

    /// Copies an entry's reference list, and then the objects that `pool` lacks.
    fn copy_objects(&mut self, entry: &Entry, pool: Pool<'_>) -> Result<(), Error> {
        let kind = pool.references_kind();
        let name = kind.name(self.cluster, entry.at_ms);
        let content = self.fetch(&name, entry.files.get(&kind).copied().unwrap_or_default())?;
        let references = decode_references(&content);
        let references =
            references.ok_or_else(|| Error::damaged(&name, tr!("backup-data-truncated")))?;
        self.archive.put_file(self.cluster, entry.at_ms, kind, content, self.progress)?;
        for object in references.objects.difference(&pool.intact()?) {
            let content = self.fetch(&pool.object_name(*object), object.bytes)?;
            pool.upload(*object, content, self.progress)?;
        }
        Ok(())
    }

    fn copy_list(&mut self, entry: &Entry) -> Result<(), Error> {
        if entry.parted_list().is_some() {
            self.copy_objects(entry, Pool::of_lists(self.archive, self.cluster))?;
        }
        self.copy_files(entry, |kind| matches!(kind, FileKind::PartedList(_) | FileKind::WholeList))
    }

    fn copy_backup(&mut self, entry: &Entry) -> Result<(), Error> {
        self.copy_objects(entry, Pool::of_backups(self.archive, self.cluster))?;
        self.copy_files(entry, |kind| {
            matches!(kind, FileKind::Marker(_) | FileKind::Incomplete(_))
        })?;
        self.copy_list(entry)?;
        self.copy_files(entry, |kind| kind == FileKind::Manifest)
    }
}

impl Archive {
    /// Lists the files at the top of the archive, which excludes the shared objects.
    pub fn files(&self) -> Result<Vec<StoredFile>, Error> {
        let mut files = self.storage().list("")?;
        files.retain(|file| is_archive_file(&file.name));
        Ok(files)
    }

    /// Reads at most 1 MiB of a file or object. Rejects every name that an archive does not generate.
    pub fn read_file(&self, name: &str, offset: u64) -> Result<Vec<u8>, Error> {
        if !is_archive_file(name) {
            return Err(self.storage().not_found(name));
        }
        let (mut file, mut piece) = (self.storage().open(name)?, Vec::new());
        file.seek(SeekFrom::Start(offset))
            .and_then(|_| file.take(READ_BYTES_MAX).read_to_end(&mut piece))
            .map_err(|error| Error::read_failed(self.storage().url(name), &error))?;
        Ok(piece)
    }

    /// Copies the source's newest list and newest incremental backup, unless this archive has newer
    /// ones. No other writer may use this archive meanwhile.
    pub fn mirror(
        &self,
        cluster: &str,
        source: &mut dyn MirrorSource,
        progress: &mut dyn Progress,
    ) -> Result<Mirrored, Error> {
        let newest = |catalogue: &Catalogue| {
            let entries = || catalogue.entries.values().rev();
            let list = entries().find(|entry| entry.parted_list().is_some());
            [list, entries().find(|entry| entry.has(FileKind::Manifest))].map(|it| it.cloned())
        };
        let time = |entry: &Option<Entry>| entry.as_ref().map(|entry| entry.at_ms);
        let [list, backup] = newest(&Catalogue::new(&source.files()?, cluster));
        let [list_ms, taken_ms] = newest(&self.catalogue(cluster)?).each_ref().map(time);
        let mut transfer = Transfer { archive: self, cluster, source, progress, bytes: 0 };
        // The list goes first, because a backup can take hours.
        if let Some(entry) = list.as_ref().filter(|entry| Some(entry.at_ms) > list_ms) {
            transfer.copy_list(entry)?;
            self.prune_lists(cluster, transfer.progress)?;
        }
        if let Some(entry) = backup.as_ref().filter(|entry| Some(entry.at_ms) > taken_ms) {
            transfer.copy_backup(entry)?;
        }
        let (taken_ms, list_ms) = (taken_ms.max(time(&backup)), list_ms.max(time(&list)));
        Ok(Mirrored { taken_ms, list_ms, bytes: transfer.bytes })
    }
}
