//! Reads the manifest of an incremental backup, and assembles the backup into a single file.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, Read, Seek, Write};
use std::path::Path;

use i18n::tr;
use prost::Message;
use proto::backup::{BadBackup, PIECE_BYTES, Reader, Writer};
use proto::encrypted::{self, Encrypter, Unreadable};
use proto::passphrase::{candidates, normalise};
use proto::stored::v1::BackupManifest;
use proto::stored::v1::backup_item::Item;

use super::cipher::ObjectCipher;
use super::{mark_damaged, objects_damaged};
use crate::bucket::temporary_failed;
use crate::commands::snapshot::archive::{Archive, ObjectId};
use crate::commands::snapshot::file::damaged;
use crate::commands::snapshot::passphrase_input::wrong_passphrase;
use crate::failure::Failure;
use crate::terminal::Terminal;

/// The number of objects that are downloaded at the same time, to hide the latency of requests.
const DOWNLOADS_MAX: usize = 8;

/// A decrypted and validated manifest.
pub(in crate::commands::snapshot) struct Manifest {
    url: String,
    /// The cluster's id, in hex.
    cluster: String,
    cipher: ObjectCipher,
    /// The backup's items, without the content of segments and assets, and without the end marker.
    items: Vec<Item>,
    /// One object for each segment and asset in `items`.
    objects: Vec<ObjectId>,
}

fn has_object(item: &Item) -> bool {
    matches!(item, Item::Segment(_) | Item::Asset(_))
}

impl Manifest {
    pub fn read(url: &str, file: File, passphrase: &str) -> Result<Self, Failure> {
        let path = Path::new(url);
        let invalid = || damaged(path, tr!("s3-manifest-invalid"));
        let failed = |error: io::Error| match error.kind() {
            ErrorKind::InvalidData => damaged(path, &error.to_string()),
            _ => Failure::read_failed(path, &error),
        };
        let (is_encrypted, file) = encrypted::is_encrypted(file).map_err(failed)?;
        if !is_encrypted {
            return Err(invalid());
        }
        let file = encrypted::open_with_any(file, &candidates(passphrase));
        let mut file = file.map_err(|why| match why {
            Unreadable::Io(error) => failed(error),
            Unreadable::NoPassphrase | Unreadable::WrongPassphrase => wrong_passphrase(path),
        })?;
        let mut content = Vec::new();
        file.read_to_end(&mut content).map_err(failed)?;
        Self::decode(url, content).ok_or_else(invalid)
    }

    fn decode(url: &str, content: Vec<u8>) -> Option<Self> {
        let stored = BackupManifest::decode(prost::bytes::Bytes::from(content)).ok()?;
        let (mut reader, mut items) = (Reader::new(), Vec::new());
        for piece in stored.skeleton.chunks(PIECE_BYTES) {
            let pushed = reader.push(piece, |item| {
                items.push(item);
                Ok::<_, BadBackup>(())
            });
            pushed.ok()?;
        }
        reader.finish().ok()?;
        // The assembled file gets its own end marker.
        items.pop();
        let Some(Item::Head(head)) = items.first() else { return None };
        let cluster = data_encoding::HEXLOWER.encode(&head.cluster);
        let cipher = ObjectCipher::new(&stored.object_key)?;
        let objects: Vec<_> =
            stored.objects.iter().map(ObjectId::from_stored).collect::<Option<_>>()?;
        let is_complete = items.iter().filter(|item| has_object(item)).count() == objects.len();
        is_complete.then(|| Self { url: url.into(), cluster, cipher, items, objects })
    }

    /// Downloads the objects, and returns the backup as an encrypted temporary file.
    ///
    /// A missing or damaged object is replaced by a later upload of the same content, if there is
    /// one. With `marks_damage`, every damaged object is marked, so that no later backup reuses it.
    pub fn assemble(
        &self,
        archive: &Archive,
        passphrase: &str,
        marks_damage: bool,
        terminal: &mut dyn Terminal,
    ) -> Result<File, Failure> {
        let mut output = EncryptedFile::create(&normalise(passphrase))?;
        let (mut writer, start) = Writer::begin();
        output.write(&start)?;
        let mut items = self.items.iter().cloned();
        let (mut intact, mut lost, mut done) = (None, Vec::new(), 0);
        for batch in self.objects.chunks(DOWNLOADS_MAX) {
            for (object, stored) in
                batch.iter().zip(archive.download_objects(&self.cluster, batch)?)
            {
                let exists = stored.is_some();
                let mut content = stored.and_then(|it| self.cipher.decrypt(object.name, it));
                if content.is_none() {
                    if exists && marks_damage {
                        mark_damaged(archive, &self.cluster, *object, terminal);
                    }
                    content = self.other_upload(archive, *object, &mut intact)?;
                }
                let Some(content) = content else {
                    lost.push(*object);
                    continue;
                };
                for item in items.by_ref() {
                    let (is_owner, is_asset) = (has_object(&item), matches!(item, Item::Asset(_)));
                    output.write(&writer.item(item))?;
                    if is_owner {
                        let data_item = if is_asset { Item::AssetData } else { Item::Records };
                        for piece in content.chunks(PIECE_BYTES) {
                            output.write(&writer.item(data_item(piece.to_vec().into())))?;
                        }
                        break;
                    }
                }
            }
            done += batch.len();
            terminal.progress(done, self.objects.len());
        }
        if let Some(first) = lost.first() {
            let url = archive.object_url(&self.cluster, *first);
            return Err(objects_damaged(&self.url, lost.len(), &url));
        }
        for item in items {
            output.write(&writer.item(item))?;
        }
        output.write(&writer.end())?;
        output.finish()
    }

    /// Returns the content of `object` from another upload. `intact` caches the bucket's listing.
    fn other_upload(
        &self,
        archive: &Archive,
        object: ObjectId,
        intact: &mut Option<BTreeSet<ObjectId>>,
    ) -> Result<Option<Vec<u8>>, Failure> {
        if intact.is_none() {
            *intact = Some(archive.intact_objects(&self.cluster)?);
        }
        let first = ObjectId { upload_ms: 0, bytes: 0, ..object };
        let uploads = intact.iter().flat_map(|all| all.range(first..)).copied();
        let uploads: Vec<_> =
            uploads.take_while(|it| it.name == object.name).filter(|it| *it != object).collect();
        let copies = archive.download_objects(&self.cluster, &uploads)?;
        Ok(copies.into_iter().flatten().find_map(|copy| self.cipher.decrypt(object.name, copy)))
    }
}

/// An unnamed temporary file, encrypted like a single-file backup.
pub(super) struct EncryptedFile {
    file: File,
    encrypter: Encrypter,
}

impl EncryptedFile {
    pub fn create(passphrase: &str) -> Result<Self, Failure> {
        let (encrypter, header) =
            Encrypter::begin(passphrase.as_bytes()).map_err(temporary_failed)?;
        let mut file = tempfile::tempfile().map_err(temporary_failed)?;
        file.write_all(&header).map_err(temporary_failed)?;
        Ok(Self { file, encrypter })
    }

    pub fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        // The encrypter copies its backlog for each chunk, so large writes are split.
        for piece in bytes.chunks(PIECE_BYTES) {
            let ready = self.encrypter.push(piece).map_err(temporary_failed)?;
            self.file.write_all(&ready).map_err(temporary_failed)?;
        }
        Ok(())
    }

    /// Returns the complete file, positioned at its start.
    pub fn finish(self) -> Result<File, Failure> {
        let Self { mut file, encrypter } = self;
        let written = encrypter.end().and_then(|end| file.write_all(&end));
        written.and_then(|()| file.rewind()).map_err(temporary_failed)?;
        Ok(file)
    }
}
