//! The files of recording parts: names, atomic writes and checksums.

use std::fs::{self, DirBuilder, File, ReadDir};
use std::io::{self, ErrorKind, Write};
use std::ops::Range;
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1::RecordingMetadata;
use xxhash_rust::xxh3::xxh3_64;

use super::name::{DAY_MS, PartName};
use crate::disk::DiskSpace;

pub(super) const FORMAT_VERSION: u32 = 1;
/// The amount of audio that one checksum covers.
const BLOCK_BYTES: usize = 64 << 10;
pub(super) const DAY_PREFIX: &str = "day-";
pub(super) const INCOMING_DIR: &str = "incoming";
const AUDIO: &str = "wav";
const METADATA: &str = "meta";
const TEMPORARY: &str = "tmp";
/// Exceeds the resolution of common file systems' timestamps.
const BACKDATING: Duration = Duration::from_secs(3);

/// A file that is deleted on drop, unless it was renamed.
pub(super) struct TemporaryFile {
    file: File,
    path: PathBuf,
}

impl Drop for TemporaryFile {
    fn drop(&mut self) {
        // After a failure, the file is deleted when the store is next opened.
        let _ = fs::remove_file(&self.path);
    }
}

/// The audio of a part that is being received. Dropping the writer discards the audio.
pub struct AudioWriter {
    temporary: TemporaryFile,
    /// The bytes after the last complete block.
    tail: Vec<u8>,
    checksums: Vec<u64>,
}

impl AudioWriter {
    /// Appends `data`. Blocks.
    pub fn write(&mut self, data: &[u8]) -> io::Result<()> {
        self.temporary.file.write_all(data)?;
        self.tail.extend_from_slice(data);
        let complete = self.tail.len() / BLOCK_BYTES * BLOCK_BYTES;
        self.checksums.extend(self.tail[..complete].chunks(BLOCK_BYTES).map(xxh3_64));
        self.tail.drain(..complete);
        Ok(())
    }

    /// Syncs the audio, which must be `bytes` long, and returns its file and checksums.
    pub(super) fn finish(mut self, bytes: u64) -> io::Result<(TemporaryFile, Vec<u64>)> {
        if self.temporary.file.metadata()?.len() != bytes {
            return Err(io::Error::new(ErrorKind::InvalidInput, "the audio has the wrong size"));
        }
        self.checksums.extend(self.tail.chunks(BLOCK_BYTES).map(xxh3_64));
        self.temporary.file.sync_all()?;
        Ok((self.temporary, self.checksums))
    }
}

pub(super) struct PartFiles {
    root: PathBuf,
    temporary_count: AtomicU64,
}

impl PartFiles {
    pub fn open(root: &Path) -> io::Result<Self> {
        let incoming = root.join(INCOMING_DIR);
        create_private_dir(&incoming)?;
        for path in list(&incoming)?.iter().filter(|path| has_extension(path, TEMPORARY)) {
            // Never acknowledged, so the sender still has the content.
            if let Err(error) = remove_if_present(path) {
                tracing::error!(%error, path = %path.display(), "cannot delete an unfinished upload");
            }
        }
        Ok(Self { root: root.to_owned(), temporary_count: AtomicU64::new(0) })
    }

    pub fn space(&self) -> io::Result<DiskSpace> {
        Ok(rustix::fs::statvfs(&self.root)?.into())
    }

    /// Returns the days that have a directory.
    pub fn days(&self) -> io::Result<Vec<u64>> {
        list_days(&self.root, DAY_PREFIX)
    }

    /// Starts listing a day's directory, for [`part_of`](Self::part_of). Returns `None` if the day
    /// has no directory.
    pub fn list_day(&self, day: u64) -> io::Result<Option<ReadDir>> {
        if_present(fs::read_dir(self.day_dir(day)))
    }

    /// Returns the part for which a listed file stands: its metadata, or audio without metadata.
    pub fn part_of(day: u64, path: &Path) -> Option<PartName> {
        let is_lone_audio =
            || has_extension(path, AUDIO) && !path.with_extension(METADATA).exists();
        let name = PartName::parse(path.file_stem()?.to_str()?)?;
        (name.day() == day && (has_extension(path, METADATA) || is_lone_audio())).then_some(name)
    }

    /// Returns a hash of the timestamps of a day's directory, which change whenever a file is
    /// added, replaced or removed. Returns `None` if the day has no directory.
    pub fn day_stamp(&self, day: u64) -> io::Result<Option<u64>> {
        Ok(if_present(fs::metadata(self.day_dir(day)))?.map(|dir| {
            // Archivers restore the modification time, but cannot restore the change time.
            let times = [dir.mtime(), dir.mtime_nsec(), dir.ctime(), dir.ctime_nsec()];
            xxh3_64(times.map(i64::to_le_bytes).as_flattened())
        }))
    }

    /// Makes a day's deletions durable, and returns its [stamp](Self::day_stamp).
    pub fn seal_day(&self, day: u64) -> io::Result<Option<u64>> {
        let Some(dir) = if_present(File::open(self.day_dir(day)))? else {
            return File::open(&self.root)?.sync_all().map(|()| None);
        };
        // Backdating reveals even a change within the same clock tick. Only the directory's owner
        // may do it; for other users, the stamp has the resolution of the file system's clock.
        if let Some(earlier) = dir.metadata()?.modified()?.checked_sub(BACKDATING) {
            let _ = dir.set_modified(earlier);
        }
        dir.sync_all()?;
        self.day_stamp(day)
    }

    fn day_dir(&self, day: u64) -> PathBuf {
        self.root.join(format!("{DAY_PREFIX}{day}"))
    }

    fn path(&self, name: PartName, extension: &str) -> PathBuf {
        self.day_dir(name.day()).join(format!("{name}.{extension}"))
    }

    fn create_temporary(&self) -> io::Result<TemporaryFile> {
        let number = self.temporary_count.fetch_add(1, Ordering::Relaxed);
        let path = self.root.join(format!("{INCOMING_DIR}/{number}.{TEMPORARY}"));
        Ok(TemporaryFile { file: File::create_new(&path)?, path })
    }

    pub fn create_audio(&self) -> io::Result<AudioWriter> {
        let temporary = self.create_temporary()?;
        Ok(AudioWriter { temporary, tail: Vec::new(), checksums: Vec::new() })
    }

    /// Moves synced audio into place. Its name becomes durable with the metadata's.
    pub fn commit_audio(&self, name: PartName, audio: TemporaryFile) -> io::Result<()> {
        let day = self.day_dir(name.day());
        if !day.exists() {
            create_private_dir(&day)?;
            File::open(&self.root)?.sync_all()?;
        }
        fs::rename(&audio.path, self.path(name, AUDIO))
    }

    /// Copies the files that `source` has of a part durably, without verifying them.
    pub fn copy_from(&self, source: &Self, name: PartName) -> io::Result<()> {
        create_private_dir(&self.day_dir(name.day()))?;
        File::open(&self.root)?.sync_all()?;
        for extension in [AUDIO, METADATA] {
            if let Some(mut original) = if_present(File::open(source.path(name, extension)))? {
                let mut copy = self.create_temporary()?;
                io::copy(&mut original, &mut copy.file)?;
                copy.file.sync_all()?;
                fs::rename(&copy.path, self.path(name, extension))?;
            }
        }
        File::open(self.day_dir(name.day()))?.sync_all()
    }

    pub fn write_metadata(&self, name: PartName, metadata: &RecordingMetadata) -> io::Result<()> {
        let body = metadata.encode_to_vec();
        self.replace(&self.path(name, METADATA), &[&xxh3_64(&body).to_le_bytes(), &body])?;
        File::open(self.day_dir(name.day()))?.sync_all()
    }

    /// Replaces a file atomically. The caller syncs the directory.
    pub fn replace(&self, path: &Path, pieces: &[&[u8]]) -> io::Result<()> {
        let mut temporary = self.create_temporary()?;
        pieces.iter().try_for_each(|piece| temporary.file.write_all(piece))?;
        temporary.file.sync_all()?;
        fs::rename(&temporary.path, path)
    }

    pub fn read_metadata(&self, name: PartName) -> io::Result<RecordingMetadata> {
        read_metadata(&self.path(name, METADATA))
    }

    /// Decodes the fields that precede any damage in a metadata file, ignoring its checksum.
    pub fn salvage_metadata(&self, name: PartName) -> Option<RecordingMetadata> {
        let content = fs::read(self.path(name, METADATA)).ok()?;
        let mut metadata = RecordingMetadata::default();
        // An error leaves the earlier fields in place.
        let _ = metadata.merge(content.get(size_of::<u64>()..)?);
        Some(metadata)
    }

    pub fn audio_size(&self, name: PartName) -> io::Result<u64> {
        Ok(fs::metadata(self.path(name, AUDIO))?.len())
    }

    /// Reads `range` of a file of `size` bytes, verifying every block that the range touches.
    pub fn read_audio(
        &self,
        name: PartName,
        size: u64,
        checksums: &[u64],
        range: Range<u64>,
    ) -> io::Result<Bytes> {
        if range.is_empty() {
            return Ok(Bytes::new());
        }
        let (path, block) = (self.path(name, AUDIO), BLOCK_BYTES as u64);
        let start = range.start / block * block;
        let mut blocks = vec![0; (range.end.next_multiple_of(block).min(size) - start) as usize];
        File::open(&path)?.read_exact_at(&mut blocks, start)?;
        let mut numbered = blocks.chunks(BLOCK_BYTES).zip((start / block) as usize..);
        if !numbered.all(|(data, number)| checksums.get(number) == Some(&xxh3_64(data))) {
            return Err(checksum_error(&path));
        }
        Ok(Bytes::from(blocks).slice((range.start - start) as usize..(range.end - start) as usize))
    }

    /// Deletes the audio first, so that a crash leaves the metadata by which to repeat the deletion.
    pub fn remove(&self, name: PartName) -> io::Result<()> {
        remove_if_present(&self.path(name, AUDIO))?;
        remove_if_present(&self.path(name, METADATA))?;
        // Fails until the day's last part is gone.
        let _ = fs::remove_dir(self.day_dir(name.day()));
        Ok(())
    }
}

fn read_metadata(path: &Path) -> io::Result<RecordingMetadata> {
    let content = fs::read(path)?;
    let (_, body) = content
        .split_first_chunk()
        .filter(|(checksum, body)| u64::from_le_bytes(**checksum) == xxh3_64(body))
        .ok_or_else(|| checksum_error(path))?;
    let metadata = RecordingMetadata::decode(body).ok();
    metadata.filter(|metadata| metadata.format_version == FORMAT_VERSION).ok_or_else(|| {
        io::Error::other(format!("{} was written by a newer release", path.display()))
    })
}

pub(super) fn checksum_error(path: &Path) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, format!("checksum mismatch in {}", path.display()))
}

pub(super) fn create_private_dir(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

fn list(dir: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(dir)?.map(|entry| Ok(entry?.path())).collect()
}

/// Returns the days for which `dir` has an entry that is named by `prefix` and the day's number.
pub(super) fn list_days(dir: &Path, prefix: &str) -> io::Result<Vec<u64>> {
    let day_of = |path: &PathBuf| -> Option<u64> {
        path.file_name()?.to_str()?.strip_prefix(prefix)?.parse().ok()
    };
    Ok(list(dir)?.iter().filter_map(day_of).filter(|day| *day <= u64::MAX / DAY_MS).collect())
}

/// Turns `NotFound` into `None`.
pub(super) fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

fn remove_if_present(path: &Path) -> io::Result<()> {
    if_present(fs::remove_file(path)).map(drop)
}

fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|actual| actual == extension)
}
