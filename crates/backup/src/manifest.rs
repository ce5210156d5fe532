//! Reads the manifest of an incremental backup, and merges the objects into its items.

use std::io::{Cursor, Read};

use bytes::Bytes;
use i18n::tr;
use prost::Message;
use proto::backup::{PIECE_BYTES, Writer};
use proto::encrypted;
use proto::stored::v1::BackupManifest;
use proto::stored::v1::backup_item::Item;

use crate::archive::{ObjectId, ObjectReader, Pool};
use crate::keys::ObjectCipher;
use crate::summary::ItemReader;
use crate::{Archive, Error, Progress, passphrase};

/// A decrypted and validated manifest.
pub(crate) struct Manifest<'a> {
    url: &'a str,
    /// The cluster's id, in hex.
    cluster: String,
    cipher: ObjectCipher,
    /// The backup without the content of its segments and assets.
    skeleton: Bytes,
    /// One object for each segment and asset.
    objects: Vec<ObjectId>,
}

pub(crate) fn invalid_manifest(url: &str) -> Error {
    Error::damaged(url, tr!("s3-manifest-invalid"))
}

impl<'a> Manifest<'a> {
    pub fn decrypt(url: &'a str, file: Bytes, passphrase: Option<&str>) -> Result<Self, Error> {
        if !encrypted::is_encrypted(&file[..]).is_ok_and(|(is_encrypted, _)| is_encrypted) {
            return Err(invalid_manifest(url));
        }
        let mut content = Vec::new();
        passphrase::decrypt(url, Cursor::new(file), passphrase.as_slice())?
            .read_to_end(&mut content)
            .map_err(|error| Error::read_failed(url, &error))?;
        Self::decode(url, content.into()).ok_or_else(|| invalid_manifest(url))
    }

    fn decode(url: &'a str, content: Bytes) -> Option<Self> {
        let BackupManifest { object_key, objects, skeleton } =
            BackupManifest::decode(content).ok()?;
        let objects = objects.iter().map(ObjectId::from_stored).collect::<Option<_>>()?;
        let cipher = ObjectCipher::new(&object_key)?;
        let manifest = Self { url, cluster: String::new(), cipher, skeleton, objects };
        let (mut cluster, mut owners) = (String::new(), 0);
        let checked = manifest.for_each_item(|item| {
            match item {
                Item::Head(head) => cluster = data_encoding::HEXLOWER.encode(&head.cluster),
                Item::Segment(_) | Item::Asset(_) => owners += 1,
                _ => {}
            }
            Ok::<_, Error>(())
        });
        (checked.is_ok() && owners == manifest.objects.len())
            .then_some(Self { cluster, ..manifest })
    }

    /// Returns the total size of the objects.
    pub fn object_bytes(&self) -> u64 {
        self.objects.iter().fold(0, |sum, object| sum.saturating_add(object.bytes))
    }

    /// Passes the skeleton's items to `on_item`.
    pub fn for_each_item<E: From<Error>>(
        &self,
        mut on_item: impl FnMut(Item) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut reader = ItemReader::new(self.url);
        for piece in self.skeleton.chunks(PIECE_BYTES) {
            reader.push(piece, &mut on_item)?;
        }
        Ok(reader.finish()?)
    }

    /// Passes the items of the equivalent single-file backup to `emit`, and returns that file's size.
    pub fn assemble<E: From<Error>>(
        &self,
        archive: &Archive,
        marks_damage: bool,
        progress: &mut dyn Progress,
        emit: &mut dyn FnMut(&Item) -> Result<(), E>,
    ) -> Result<u64, E> {
        let pool = Pool::of_backups(archive, &self.cluster);
        let mut objects = ObjectReader::new(pool, &self.cipher, &self.objects, marks_damage);
        let (mut writer, header) = Writer::begin();
        let (mut bytes, mut done) = (header.len(), 0);
        self.for_each_item(|item| -> Result<(), E> {
            emit(&item)?;
            let data_item: fn(Bytes) -> Item = match item {
                Item::Segment(_) => Item::Records,
                Item::Asset(_) => Item::AssetData,
                Item::End(_) => return Ok(()),
                _ => {
                    bytes += writer.item(item).len();
                    return Ok(());
                }
            };
            bytes += writer.item(item).len();
            let mut content = Bytes::from(objects.read_next(self.url, progress)?);
            while !content.is_empty() {
                let piece = data_item(content.split_to(content.len().min(PIECE_BYTES)));
                emit(&piece)?;
                bytes += writer.item(piece).len();
            }
            done += 1;
            progress.on_step(done, self.objects.len());
            Ok(())
        })?;
        Ok(encrypted::file_size((bytes + writer.end().len()) as u64))
    }
}
