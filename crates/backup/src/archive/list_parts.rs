//! Stores a list as shared parts, so that an update costs what changed.
//!
//! A list can have tens of megabytes, mostly imported do-not-call numbers, and is rewritten after
//! each objection. Its content decides where it is cut, so an insertion changes only one part.

use std::collections::{BTreeMap, BTreeSet};

use i18n::tr;
use prost::Message;
use proto::stored::v1::{BackupListParts, BackupObject, Safeguards};

use super::pool::{append_checksum, strip_checksum};
use super::{Archive, Epoch, FileKind, ObjectId, ObjectReader, Pool};
use crate::saved_list::{LIST_BYTES_MAX, damaged_list};
use crate::{Error, ErrorKind, Keys, Progress, SavedList};

const PART_BYTES_MIN: usize = 64 << 10;
const PART_BYTES_MAX: usize = 1 << 20;
/// A part ends where this many bits of the rolling hash are zero: 128 KiB after the minimum, on
/// average.
const BOUNDARY_BITS: u32 = 17;

/// Cuts `content` with a gear hash, which depends only on the last 64 bytes.
fn split(mut content: &[u8]) -> impl Iterator<Item = &[u8]> {
    let gear: [u64; 256] = std::array::from_fn(|byte| proto::keyed_hash(0, &[byte as u8]) as u64);
    std::iter::from_fn(move || {
        let limit = content.len().min(PART_BYTES_MAX);
        let mut hash = 0_u64;
        let boundary = (PART_BYTES_MIN..limit).find(|at| {
            hash = (hash << 1).wrapping_add(gear[usize::from(content[*at])]);
            hash.leading_zeros() >= BOUNDARY_BITS
        });
        content.split_off(..boundary.unwrap_or(limit)).filter(|part| !part.is_empty())
    })
}

impl Archive {
    /// Stores a list under the time `at_ms`. Returns the bytes written.
    pub(crate) fn put_parted_list(
        &self,
        list: &SavedList,
        epoch: Epoch,
        at_ms: u64,
        keys: &Keys,
        progress: &mut dyn Progress,
    ) -> Result<u64, Error> {
        let pool = Pool::of_lists(self, &keys.cluster);
        let (mut known, mut new) = (pool.reusable(progress)?, BTreeMap::new());
        let mut used = BTreeSet::new();
        let mut to_parts = |content: &[u8]| -> Result<Vec<BackupObject>, Error> {
            let mut parts = Vec::new();
            for part in split(content) {
                let name = keys.name(part);
                let object = match known.get(&name) {
                    Some(object) => *object,
                    None => {
                        let encrypted = keys.encrypt(name, part.to_vec())?;
                        let object =
                            ObjectId { name, upload_ms: at_ms, bytes: encrypted.len() as u64 };
                        new.insert(object, encrypted);
                        object
                    }
                };
                known.insert(name, object);
                used.insert(object);
                parts.push(object.to_stored());
            }
            Ok(parts)
        };
        let safeguards = list.safeguards.as_ref().map(Message::encode_to_vec).unwrap_or_default();
        let erased = to_parts(list.erased.to_string().as_bytes())?;
        let parts = BackupListParts { erased, safeguards: to_parts(&safeguards)? };
        let file = append_checksum(keys.encrypt(at_ms.into(), parts.encode_to_vec())?);

        let bytes = new.keys().map(|part| part.bytes).sum::<u64>() + file.len() as u64;
        let bytes = bytes + pool.reserve(at_ms, &used, Vec::new(), progress)?;
        let uploaded = new.into_iter().try_for_each(|(id, part)| pool.upload(id, part, progress));
        uploaded.and_then(|()| pool.confirm(at_ms, &used)).inspect_err(|_| pool.release(at_ms))?;
        self.put_file(&keys.cluster, at_ms, FileKind::PartedList(epoch), file, progress)?;
        Ok(bytes)
    }

    /// Reads the list in the file `name`. Returns `None` if none of the keys decrypts it.
    pub(super) fn read_parted_list(
        &self,
        name: &str,
        at_ms: u64,
        keys: impl Iterator<Item = Keys>,
        progress: &mut dyn Progress,
    ) -> Result<Option<SavedList>, Error> {
        let (url, file) = (self.storage.url(name), self.storage.get_existing(name)?);
        let invalid = || damaged_list(&url, tr!("backup-list-invalid"));
        let encrypted = strip_checksum(&file).ok_or_else(invalid)?;
        let mut decrypted =
            keys.filter_map(|keys| Some((keys.decrypt(at_ms.into(), encrypted.to_vec())?, keys)));
        let Some((parts, keys)) = decrypted.next() else { return Ok(None) };
        let parts = BackupListParts::decode(&parts[..]).map_err(|_| invalid())?;
        let mut join = |parts: &[BackupObject]| -> Result<Vec<u8>, Error> {
            let parts: Option<Vec<_>> = parts.iter().map(ObjectId::from_stored).collect();
            let (parts, pool) = (parts.ok_or_else(invalid)?, Pool::of_lists(self, &keys.cluster));
            // Every later list would reuse a damaged part, unless it is marked.
            let mut reader = ObjectReader::new(pool, &keys.cipher, &parts, true);
            let mut content = Vec::new();
            for _ in &parts {
                content.extend(reader.read_next(&url, progress).map_err(
                    |error| match error.kind {
                        ErrorKind::Damaged => damaged_list(&url, &error.why),
                        _ => error,
                    },
                )?);
                if content.len() as u64 > LIST_BYTES_MAX {
                    return Err(invalid());
                }
            }
            Ok(content)
        };
        let erased = String::from_utf8(join(&parts.erased)?).ok().and_then(|it| it.parse().ok());
        let safeguards = Some(join(&parts.safeguards)?).filter(|content| !content.is_empty());
        let safeguards = safeguards.map(|it| Safeguards::decode(bytes::Bytes::from(it)));
        let safeguards = safeguards.transpose().map_err(|_| invalid())?;
        Ok(Some(SavedList { erased: erased.ok_or_else(invalid)?, safeguards }))
    }
}
