//! Downloads and decrypts a sequence of objects, with bounded read-ahead.

use std::collections::{BTreeSet, VecDeque};

use i18n::tr;

use super::{ObjectId, Pool};
use crate::keys::ObjectCipher;
use crate::{Error, ErrorKind, Progress};

/// The number of objects that are downloaded at the same time, to hide the latency of requests.
const DOWNLOADS_MAX: usize = 8;
/// The total size at which no further object joins a batch of downloads.
const BATCH_BYTES_MAX: u64 = 32 << 20;

/// An object with its content, unless that is lost.
type Download = (ObjectId, Option<Vec<u8>>);

/// Reads objects in order. A lost object is replaced by another upload of the same content.
pub(crate) struct ObjectReader<'a> {
    pool: Pool<'a>,
    cipher: &'a ObjectCipher,
    /// The objects that have not been requested yet.
    remaining: &'a [ObjectId],
    ready: VecDeque<Download>,
    marks_damage: bool,
    /// The pool's listing, once an object has been lost.
    intact: Option<BTreeSet<ObjectId>>,
    /// The error for the first lost object that is in an archival storage class.
    archived: Option<Error>,
}

impl<'a> ObjectReader<'a> {
    /// With `marks_damage`, every damaged object is marked, so that no later backup reuses it.
    pub fn new(
        pool: Pool<'a>,
        cipher: &'a ObjectCipher,
        objects: &'a [ObjectId],
        marks_damage: bool,
    ) -> Self {
        let (ready, intact, archived) = (VecDeque::new(), None, None);
        Self { pool, cipher, remaining: objects, ready, marks_damage, intact, archived }
    }

    /// Returns the next object's content. If that is lost, reads all remaining objects, so that one
    /// check finds all damage. `owner` names the backup or list in the error.
    pub fn read_next(
        &mut self,
        owner: &str,
        progress: &mut dyn Progress,
    ) -> Result<Vec<u8>, Error> {
        let mut lost = Vec::new();
        while let Some((object, content)) = self.pop(progress)? {
            match content {
                Some(content) if lost.is_empty() => return Ok(content),
                Some(_) => {}
                None => lost.push(object),
            }
        }
        let first = lost.first().map(|object| self.pool.object_name(*object)).unwrap_or_default();
        let url = self.pool.archive.storage.url(&first);
        Err(self.archived.take().unwrap_or_else(|| {
            Error::new(
                ErrorKind::Damaged,
                tr!("backup-damaged", file = owner),
                tr!("s3-objects-damaged", count = lost.len(), url),
                tr!("s3-objects-damaged-remedy"),
            )
        }))
    }

    fn pop(&mut self, progress: &mut dyn Progress) -> Result<Option<Download>, Error> {
        if self.ready.is_empty() {
            progress.admit(0)?;
            let mut bytes = 0_u64;
            let batch = self.remaining.iter().take(DOWNLOADS_MAX).take_while(|object| {
                let has_room = bytes < BATCH_BYTES_MAX;
                bytes = bytes.saturating_add(object.bytes);
                has_room
            });
            let (batch, remaining) = self.remaining.split_at(batch.count());
            self.remaining = remaining;
            let names: Vec<_> = batch.iter().map(|object| self.pool.object_name(*object)).collect();
            for (object, stored) in batch.iter().zip(self.pool.archive.storage.get_all(&names)) {
                let content = self.decrypt_or_replace(*object, stored, progress)?;
                self.ready.push_back((*object, content));
            }
        }
        Ok(self.ready.pop_front())
    }

    fn decrypt_or_replace(
        &mut self,
        object: ObjectId,
        stored: Result<Option<Vec<u8>>, Error>,
        progress: &mut dyn Progress,
    ) -> Result<Option<Vec<u8>>, Error> {
        let mut archived = None;
        match stored.map(|it| it.map(|stored| self.cipher.decrypt(object.name, stored))) {
            Ok(Some(Some(content))) => return Ok(Some(content)),
            Ok(Some(None)) if self.marks_damage => self.pool.mark_damaged(object, progress),
            Ok(_) => {}
            Err(error) if error.kind == ErrorKind::Archived => archived = Some(error),
            Err(error) => return Err(error),
        }
        let content = self.read_other_upload(object)?;
        if content.is_none() && self.archived.is_none() {
            self.archived = archived;
        }
        Ok(content)
    }

    fn read_other_upload(&mut self, object: ObjectId) -> Result<Option<Vec<u8>>, Error> {
        if self.intact.is_none() {
            self.intact = Some(self.pool.intact()?);
        }
        let [first, last] = [0, u64::MAX].map(|it| ObjectId { upload_ms: it, bytes: it, ..object });
        let uploads = self.intact.iter().flat_map(|all| all.range(first..=last).rev());
        for upload in uploads.filter(|upload| upload.upload_ms != object.upload_ms) {
            let stored = match self.pool.archive.storage.get(&self.pool.object_name(*upload)) {
                Err(error) if error.kind == ErrorKind::Archived => None,
                stored => stored?,
            };
            if let Some(content) = stored.and_then(|it| self.cipher.decrypt(object.name, it)) {
                return Ok(Some(content));
            }
        }
        Ok(None)
    }
}
