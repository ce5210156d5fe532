//! The frame common to all storage files: format, version and checksum.
//!
//! ```text
//! magic 8 | version 4 | length 4 | checksum 16 | message
//! ```
//!
//! Numbers are big-endian. The checksum is the XXH3-128 of the other fields and the message. The
//! frame itself never changes, so corruption can be told apart from a newer format.
//!
//! **Versions.** A [`FileFormat`] lists readers for the current and the previous version, and
//! writes the last one listed. A new version adds a reader and drops the one that is two versions
//! old.
//!
//! **Atomic writes.** A file gets its final name only once it is complete and durable: write to a
//! temporary name, sync, rename, sync the directory. A crash leaves the old file, the new file, or
//! a temporary file that is ignored. [`write_unsynced`] is for checksummed files that can be
//! regenerated.

use std::io;

use xxhash_rust::xxh3::Xxh3;

use crate::disk::{Disk, DiskFile};
use crate::error::StorageError;
use crate::yielding::yield_cpu;

/// Size in bytes of the frame (format, version and checksum) that precedes the message in a storage
/// file.
pub(crate) const FRAME_BYTES: usize = 32;
/// Maximum size of the framed message in a storage file, in bytes. A snapshot header has up to 256
/// members of about 400 bytes each.
pub(crate) const MESSAGE_BYTES_MAX: usize = 1 << 20;
/// The suffix of temporary files.
pub(crate) const TEMPORARY_SUFFIX: &str = ".tmp";
/// Bytes of a large file written between syncs. Each sync stalls the log's own syncs, and therefore
/// commands, by about 80 ms per 40 MB (`node/benches/snapshot_stall.rs`).
const BYTES_PER_SYNC: u64 = 4 << 20;

/// A function that decodes one version of a storage file's message, or describes why it cannot.
pub(crate) type Reader<T> = fn(&[u8]) -> Result<T, String>;

pub(crate) struct FileFormat<T: 'static> {
    /// The magic bytes at the start of the file.
    pub magic: [u8; 8],
    /// The readable versions and their readers, oldest first and without gaps. The last version is
    /// the one written.
    pub readers: &'static [(u32, Reader<T>)],
    /// Builds the error for a corrupt file from its name and a description.
    pub damaged: fn(String, String) -> StorageError,
}

impl<T> FileFormat<T> {
    pub fn version(&self) -> u32 {
        self.readers.last().map_or(0, |(version, _)| *version)
    }

    pub fn frame(&self, message: &[u8]) -> Vec<u8> {
        frame(self.magic, self.version(), message)
    }

    /// Reads a file's frame, and returns the decoded message and the offset after it.
    pub fn read(&self, file: &dyn DiskFile, name: &str) -> Result<(T, u64), StorageError> {
        let damaged = |what: &str| (self.damaged)(name.into(), what.into());
        let mut head = [0; FRAME_BYTES];
        let read = file.read_at(0, &mut head).map_err(StorageError::io("read", name))?;
        if read < FRAME_BYTES {
            return Err(damaged("the file is truncated"));
        }
        let (magic, rest) = split::<8>(&head);
        let (version, rest) = split::<4>(rest);
        let (length, rest) = split::<4>(rest);
        let (checksum, _) = split::<16>(rest);
        if magic != self.magic {
            return Err(damaged("unrecognised file signature"));
        }
        // Bound the length before allocating, since the checksum has not been verified yet.
        let length = u32::from_be_bytes(length) as usize;
        if length > MESSAGE_BYTES_MAX {
            return Err(damaged("invalid length field"));
        }
        let mut message = vec![0; length];
        let at = FRAME_BYTES as u64;
        let read = file.read_at(at, &mut message).map_err(StorageError::io("read", name))?;
        if read < length {
            return Err(damaged("the file is truncated"));
        }
        let version = u32::from_be_bytes(version);
        if frame_checksum(magic, version, &message).to_be_bytes() != checksum {
            return Err(damaged("header checksum mismatch"));
        }
        let reader = self.reader(version, name)?;
        let value = reader(&message).map_err(|what| (self.damaged)(name.into(), what))?;
        Ok((value, at + length as u64))
    }

    fn reader(&self, version: u32, name: &str) -> Result<Reader<T>, StorageError> {
        if let Some((_, reader)) = self.readers.iter().find(|(known, _)| *known == version) {
            return Ok(*reader);
        }
        let file = name.to_string();
        let known = format_versions(self.readers.iter().map(|(version, _)| *version));
        if version > self.version() {
            Err(StorageError::NewerVersion { file, version, known })
        } else {
            Err(StorageError::OlderVersion { file, version, known })
        }
    }
}

/// Formats a version range as `version 1` or `versions 1 to 2`.
pub(crate) fn format_versions(versions: impl Iterator<Item = u32> + Clone) -> String {
    match (versions.clone().min(), versions.max()) {
        (Some(first), Some(last)) if first < last => format!("versions {first} to {last}"),
        (Some(only), _) => format!("version {only}"),
        (None, _) => "no version".into(),
    }
}

fn frame(magic: [u8; 8], version: u32, message: &[u8]) -> Vec<u8> {
    assert!(
        message.len() <= MESSAGE_BYTES_MAX,
        "header of {} bytes exceeds the limit",
        message.len()
    );
    let mut bytes = Vec::with_capacity(FRAME_BYTES + message.len());
    bytes.extend_from_slice(&magic);
    bytes.extend_from_slice(&version.to_be_bytes());
    bytes.extend_from_slice(&(message.len() as u32).to_be_bytes());
    bytes.extend_from_slice(&frame_checksum(magic, version, message).to_be_bytes());
    bytes.extend_from_slice(message);
    bytes
}

fn frame_checksum(magic: [u8; 8], version: u32, message: &[u8]) -> u128 {
    let mut hash = Xxh3::new();
    hash.update(&magic);
    hash.update(&version.to_be_bytes());
    hash.update(&(message.len() as u32).to_be_bytes());
    hash.update(message);
    hash.digest128()
}

/// Splits off the first `N` bytes, which must exist.
fn split<const N: usize>(bytes: &[u8]) -> ([u8; N], &[u8]) {
    let (first, rest) = bytes.split_first_chunk().expect("the frame is longer than its fields");
    (*first, rest)
}

/// Decodes a 16-byte field as a big-endian `u128`.
pub(crate) fn number(bytes: &[u8], field_name: &str) -> Result<u128, String> {
    let bytes = bytes.try_into().map_err(|_| format!("{field_name} is not 16 bytes long"))?;
    Ok(u128::from_be_bytes(bytes))
}

/// Returns `dir/name`, or just `name` if `dir` is empty (the root).
pub(crate) fn path(dir: &str, name: &str) -> String {
    if dir.is_empty() { name.into() } else { format!("{dir}/{name}") }
}

fn write_parts<'a>(
    disk: &dyn Disk,
    temporary: &str,
    parts: impl IntoIterator<Item = &'a [u8]>,
) -> Result<Box<dyn DiskFile>, StorageError> {
    let mut file = disk.create(temporary).map_err(StorageError::io("create", temporary))?;
    let mut at = 0;
    for (number, part) in parts.into_iter().enumerate() {
        // Do not yield for small files: screens are written under a lock.
        if number % 16 == 15 {
            yield_cpu();
        }
        file.write_at(at, part).map_err(StorageError::io("write", temporary))?;
        at += part.len() as u64;
    }
    Ok(file)
}

/// Writes the next chunk of a file that the caller syncs at the end. Large files are also synced
/// periodically.
///
/// After an error the file must be discarded, because a later sync may succeed despite lost bytes.
pub(crate) fn write_part(file: &mut dyn DiskFile, offset: u64, part: &[u8]) -> io::Result<()> {
    file.write_at(offset, part)?;
    let is_due = (offset + part.len() as u64) / BYTES_PER_SYNC > offset / BYTES_PER_SYNC;
    if is_due { file.sync() } else { Ok(()) }
}

/// Removes the temporary file if `result` is an error, so that it does not hold space on a full
/// disk.
fn remove_on_error(
    disk: &dyn Disk,
    temporary: &str,
    result: Result<(), StorageError>,
) -> Result<(), StorageError> {
    if result.is_err() {
        // The file may not exist.
        let _ = disk.remove(temporary);
    }
    result
}

pub(crate) fn rename(disk: &dyn Disk, temporary: &str, name: &str) -> Result<(), StorageError> {
    disk.rename(temporary, name).map_err(StorageError::io("name", name))
}

/// Writes `parts` consecutively to the file `temporary` and syncs it.
pub(crate) fn write_synced<'a>(
    disk: &dyn Disk,
    temporary: &str,
    parts: impl IntoIterator<Item = &'a [u8]>,
) -> Result<(), StorageError> {
    let written = write_parts(disk, temporary, parts);
    let sync =
        |mut file: Box<dyn DiskFile>| file.sync().map_err(StorageError::io("sync", temporary));
    remove_on_error(disk, temporary, written.and_then(sync))
}

/// Writes and syncs a temporary file, then renames it to `name`.
pub(crate) fn write_atomically<'a>(
    disk: &dyn Disk,
    temporary: &str,
    name: &str,
    parts: impl IntoIterator<Item = &'a [u8]>,
) -> Result<(), StorageError> {
    write_synced(disk, temporary, parts)?;
    remove_on_error(disk, temporary, rename(disk, temporary, name))
}

/// Writes a temporary file and renames it to `name`, without syncing. After a power cut, any of the
/// file's bytes may be missing.
pub(crate) fn write_unsynced<'a>(
    disk: &dyn Disk,
    temporary: &str,
    name: &str,
    parts: impl IntoIterator<Item = &'a [u8]>,
) -> Result<(), StorageError> {
    let written = write_parts(disk, temporary, parts);
    remove_on_error(disk, temporary, written.and_then(|_| rename(disk, temporary, name)))
}

/// Lets `write` fill a temporary file and renames it to `name`, without syncing. If `write` returns
/// `false`, leaves no file and returns `false`.
pub(crate) fn write_unsynced_with(
    disk: &dyn Disk,
    temporary: &str,
    name: &str,
    write: impl FnOnce(&mut dyn DiskFile) -> Result<bool, StorageError>,
) -> Result<bool, StorageError> {
    let file = disk.create(temporary).map_err(StorageError::io("create", temporary));
    let written = file.and_then(|mut file| write(&mut *file));
    if written.as_ref().is_ok_and(|is_written| *is_written) {
        remove_on_error(disk, temporary, rename(disk, temporary, name))?;
    } else {
        // The file may not exist.
        let _ = disk.remove(temporary);
    }
    written
}

/// Durably renames a synced temporary file.
pub(crate) fn publish(
    disk: &dyn Disk,
    dir: &str,
    temporary: &str,
    name: &str,
) -> Result<(), StorageError> {
    rename(disk, &path(dir, temporary), &path(dir, name))?;
    sync_dir_entries(disk, dir)
}

/// Makes a directory's entries durable.
pub(crate) fn sync_dir_entries(disk: &dyn Disk, dir: &str) -> Result<(), StorageError> {
    let shown = if dir.is_empty() { "the data directory" } else { dir };
    disk.sync_dir(dir).map_err(StorageError::io("sync", shown))?;
    if !dir.is_empty() {
        // The directory itself may have been created along with its first file.
        disk.sync_dir("").map_err(StorageError::io("sync the directory of", dir))?;
    }
    Ok(())
}

/// Removes temporary files left by a crash.
pub(crate) fn remove_temporary(disk: &dyn Disk, dir: &str) -> Result<(), StorageError> {
    for name in disk.list(dir).map_err(StorageError::io("list", dir))? {
        if name.ends_with(TEMPORARY_SUFFIX) {
            let file = path(dir, &name);
            disk.remove(&file).map_err(StorageError::io("remove", &file))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::RealDisk;

    /// A test file format that has only version 1, like all current production formats.
    const FORMAT_V1: FileFormat<u64> =
        FileFormat { magic: *b"QC-TEST\n", readers: &[(1, seconds)], damaged };
    /// Version 2 of the test file format, which stores milliseconds.
    const FORMAT_V2: FileFormat<u64> =
        FileFormat { readers: &[(1, seconds), (2, milliseconds)], ..FORMAT_V1 };
    /// Version 3 of the test file format.
    const FORMAT_V3: FileFormat<u64> =
        FileFormat { readers: &[(2, milliseconds), (3, milliseconds)], ..FORMAT_V1 };

    fn seconds(message: &[u8]) -> Result<u64, String> {
        milliseconds(message).map(|seconds| seconds * 1_000)
    }

    fn milliseconds(message: &[u8]) -> Result<u64, String> {
        message.try_into().map(u64::from_be_bytes).map_err(|_| "not a number".into())
    }

    fn damaged(file: String, what: String) -> StorageError {
        StorageError::MarkerDamaged { file, what }
    }

    fn read(format: &FileFormat<u64>, bytes: &[u8]) -> Result<(u64, u64), StorageError> {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let disk = RealDisk::new(dir.path());
        let mut file = disk.create("f").expect("a file");
        file.write_at(0, bytes).expect("a write");
        format.read(&*file, "f")
    }

    #[test]
    fn previous_version_is_readable() {
        let first = FORMAT_V1.frame(&7_u64.to_be_bytes());
        let second = FORMAT_V2.frame(&7_u64.to_be_bytes());
        assert_eq!(read(&FORMAT_V2, &first).unwrap(), (7_000, 40));
        assert_eq!(read(&FORMAT_V2, &second).unwrap(), (7, 40));
        assert_eq!(read(&FORMAT_V3, &second).unwrap(), (7, 40));
    }

    #[test]
    fn newer_version_is_rejected_with_explanation() {
        let third = FORMAT_V3.frame(&7_u64.to_be_bytes());
        assert_eq!(
            read(&FORMAT_V2, &third).unwrap_err().to_string(),
            "f was written by a newer release in format version 3; this release supports versions \
             1 to 2; run the newer release again"
        );
        assert_eq!(
            read(&FORMAT_V1, &third).unwrap_err().to_string(),
            "f was written by a newer release in format version 3; this release supports version \
             1; run the newer release again"
        );
    }

    #[test]
    fn version_before_previous_is_rejected_with_explanation() {
        let first = FORMAT_V1.frame(&7_u64.to_be_bytes());
        assert_eq!(
            read(&FORMAT_V3, &first).unwrap_err().to_string(),
            "f was written by an older release in format version 1; this release supports versions \
             2 to 3; upgrade one release at a time"
        );
    }

    #[test]
    fn corrupt_or_truncated_file_is_rejected() {
        let valid = FORMAT_V1.frame(&7_u64.to_be_bytes());
        for at in 0..valid.len() {
            for bit in 0..8 {
                let mut bytes = valid.clone();
                bytes[at] ^= 1 << bit;
                let error = read(&FORMAT_V1, &bytes).unwrap_err();
                assert_eq!(error.code(), "E-MARKER-DAMAGED", "byte {at}: {error}");
            }
            assert!(read(&FORMAT_V1, &valid[..at]).is_err(), "{at} bytes");
        }
    }
}
