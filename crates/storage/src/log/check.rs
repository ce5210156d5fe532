//! Validates a log's files before use, and distinguishes torn writes left by a crash from
//! corruption.
//!
//! # Why `raft-log` is not enough
//!
//! On open, `raft-log` reads the chunk files (`r-….wal`) record by record. If the last record of
//! the last chunk is incomplete or all zeros, it truncates the file there. Anything else is an
//! error. A trailing chunk whose first record is incomplete is *removed*, whatever follows that
//! record. Unless lengths have their own checksum, one flipped byte in a length makes any record of
//! the last chunk look incomplete, and everything from there on is silently discarded, acknowledged
//! or not. `raft-log` also opens a log whose newest chunk is missing, ignores misnamed chunks, and
//! creates a new log if there is none.
//!
//! This module therefore reads the files first, and `raft-log` is configured never to truncate.
//!
//! # Verdicts
//!
//! | finding | verdict |
//! |---|---|
//! | the file ends inside the last record, and all value headers present are valid | torn: truncated |
//! | zeros from the start of a record to the end of the last chunk | torn: truncated |
//! | zeros from a block boundary inside a record to the end of the last chunk, and the part before the boundary is torn as in the first row | torn: truncated |
//! | trailing chunks that are empty or all zeros | torn: removed |
//! | a last chunk that ends inside its first record, following a complete chunk | torn: removed |
//! | anything else that is not a sequence of valid records: a bad checksum or header, an unknown type, any of the above in a chunk other than the last, a gap between chunks, entries missing between the purged ones and the last | corrupt |
//! | a log shorter than its [durable mark](super::FileLog::save_durable_position) | corrupt |
//!
//! Discarding torn data is safe because none of it was acknowledged. Records are acknowledged only
//! after a sync that covers them, a sync makes all preceding bytes durable, and a durable record is
//! neither short nor zeroed. A chunk's first record is written only after the previous chunk is
//! synced, so a torn chunk has no non-empty successor.
//!
//! # Limitations
//!
//! - If a file's tail is lost or zeroed *after* being synced, the part beyond the mark looks like a
//!   torn write. The mark is written on open, on close and on request, so later syncs are not
//!   covered.
//! - A random change to a header goes undetected with a probability of 1 in 2³².
//! - The blocks of one unsynced write may reach the disk in any order, leaving zeros followed by
//!   data. This is reported as corruption although nothing acknowledged is lost, because it is
//!   indistinguishable from a wiped block.
//! - Purged chunks are removed oldest first, with a single directory sync. A file system that loses
//!   the first removal but keeps the second (no journalling file system does) leaves a gap, which
//!   is also reported as corruption.

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, ErrorKind, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use codeq::Decode;
use openraft_rt::AsyncRuntime;
use raft_log::{RaftLogAction, WALRecord};

use super::codec::{Record, StoredLogId, ValueDecodeError};
use crate::error::StorageError;

/// The name of the lock file in the Raft log's directory.
const LOCK: &str = "LOCK";
/// The file system block size. After a power cut, ext4 may show a file at its full length, with
/// zeros in blocks that were never written.
const BLOCK_BYTES: u64 = 4096;
/// The highest `raft-log` record type. Types are numbered from 0.
const RECORD_TYPE_MAX: u8 = 5;

/// The result of checking a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogCheck {
    /// Torn writes, which must be removed before the log is used.
    pub torn: Vec<TornWrite>,
    /// The length of the log in bytes, excluding torn writes.
    pub end: u64,
    pub records: u64,
}

/// A torn write left by a crash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TornWrite {
    /// An incomplete record at the end of the log.
    Record {
        file: PathBuf,
        /// The length to truncate the file to, which is the record's offset.
        truncate_to: u64,
    },
    /// A log chunk file that holds no complete record.
    Chunk { file: PathBuf },
}

/// Reads a log without modifying it, and passes each complete record to `visit` in order. The
/// caller must hold the log's lock.
///
/// # Errors
///
/// Returns [`StorageError::LogDamaged`], [`StorageError::UnexpectedFile`],
/// [`StorageError::NewerVersion`], [`StorageError::OlderVersion`] or [`StorageError::Io`].
pub(super) fn check<RT: AsyncRuntime>(
    dir: &Path,
    visit: &mut dyn FnMut(Record<RT>),
) -> Result<LogCheck, StorageError> {
    let mut chunks = list_chunks(dir)?;
    let mut found = LogCheck::default();
    while let Some(chunk) = chunks.last()
        && chunk.is_unwritten()?
    {
        found.torn.push(TornWrite::Chunk { file: chunk.path.clone() });
        chunks.pop();
    }

    let mut state = LogExtent::default();
    let mut end = None;
    let count = chunks.len();
    for (at, chunk) in chunks.into_iter().enumerate() {
        let follows = end.is_none_or(|end| end == chunk.start);
        if !follows {
            return Err(chunk.damaged(0, "the file does not start where the previous one ends"));
        }
        let walked = chunk.scan::<RT>(&mut state, visit)?;
        if walked.torn {
            if at + 1 < count {
                return Err(
                    chunk.damaged(walked.end, "a record in the middle of the log is truncated")
                );
            }
            // Any later, unwritten chunk was created after this chunk's complete records. The
            // incomplete ones were never synced.
            found.torn.push(if walked.records == 0 {
                TornWrite::Chunk { file: chunk.path.clone() }
            } else {
                TornWrite::Record { file: chunk.path.clone(), truncate_to: walked.end }
            });
        }
        found.records += walked.records;
        found.end = chunk.start + walked.end;
        end = Some(found.end);
        if at + 1 == count {
            state.verify(&chunk)?;
        }
    }
    Ok(found)
}

/// Reads the checkpoint with which the oldest chunk file begins.
pub(super) fn first_record<RT: AsyncRuntime>(
    dir: &Path,
) -> Result<Option<Record<RT>>, StorageError> {
    let Some(chunk) = list_chunks(dir)?.into_iter().next() else { return Ok(None) };
    let record = Record::<RT>::decode(chunk.open_at(0)?);
    record.map(Some).map_err(StorageError::io("read", &name(&chunk.path)))
}

/// Durably removes torn writes.
pub(super) fn remove_torn(dir: &Path, torn: &[TornWrite]) -> Result<(), StorageError> {
    for torn in torn {
        match torn {
            TornWrite::Record { file, truncate_to } => {
                let cut = || {
                    let file = OpenOptions::new().write(true).open(file)?;
                    file.set_len(*truncate_to)?;
                    file.sync_all()
                };
                cut().map_err(StorageError::io("truncate the last record of", &name(file)))?;
            }
            TornWrite::Chunk { file } => {
                fs::remove_file(file).map_err(StorageError::io("remove", &name(file)))?;
            }
        }
    }
    if !torn.is_empty() {
        let sync = || File::open(dir)?.sync_all();
        sync().map_err(StorageError::io("sync", &name(dir)))?;
    }
    Ok(())
}

pub(super) fn name(path: &Path) -> String {
    path.display().to_string()
}

struct Chunk {
    path: PathBuf,
    /// The chunk's offset in the log, in bytes.
    start: u64,
    length: u64,
}

/// Lists the chunk files of the Raft log in `dir`, in log order.
fn list_chunks(dir: &Path) -> Result<Vec<Chunk>, StorageError> {
    let failed = |error| StorageError::io("list", &name(dir))(error);
    let mut chunks = Vec::new();
    for entry in fs::read_dir(dir).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        if entry.file_name() == LOCK {
            continue;
        }
        let path = entry.path();
        let start = entry.file_name().to_str().and_then(|name| {
            let start = chunked_wal::Config::parse_chunk_file_name(name).ok()?;
            let proper = chunked_wal::Config::chunk_file_name(start.into()) == name;
            proper.then_some(start)
        });
        let Some(start) = start else {
            return Err(StorageError::UnexpectedFile { file: name(&path) });
        };
        let length = entry.metadata().map_err(StorageError::io("read", &name(&path)))?.len();
        chunks.push(Chunk { path, start, length });
    }
    chunks.sort_by_key(|chunk| chunk.start);
    Ok(chunks)
}

struct ChunkScan {
    records: u64,
    /// The file offset at which the valid records end.
    end: u64,
    torn: bool,
}

impl Chunk {
    fn damaged(&self, at: u64, what: &str) -> StorageError {
        StorageError::LogDamaged { file: name(&self.path), at, what: what.into() }
    }

    fn open_at(&self, at: u64) -> Result<BufReader<File>, StorageError> {
        let open = || {
            let mut file = File::open(&self.path)?;
            file.seek(SeekFrom::Start(at))?;
            Ok(BufReader::with_capacity(64 << 10, file))
        };
        open().map_err(StorageError::io("open", &name(&self.path)))
    }

    /// Returns whether the file is empty or all zeros.
    fn is_unwritten(&self) -> Result<bool, StorageError> {
        let failed = |error| StorageError::io("read", &name(&self.path))(error);
        let mut file = self.open_at(0)?;
        let mut buffer = vec![0; 64 << 10];
        loop {
            match file.read(&mut buffer).map_err(failed)? {
                0 => return Ok(true),
                n if buffer[..n].iter().all(|byte| *byte == 0) => {}
                _ => return Ok(false),
            }
        }
    }

    /// Returns the offset after the last non-zero byte at or after `at`, or `at` if there is none.
    fn written_end(&self, at: u64) -> Result<u64, StorageError> {
        let failed = |error| StorageError::io("read", &name(&self.path))(error);
        let mut file = self.open_at(at)?;
        let mut buffer = vec![0; 64 << 10];
        let (mut next, mut written) = (at, at);
        loop {
            let n = file.read(&mut buffer).map_err(failed)?;
            if n == 0 {
                return Ok(written);
            }
            if let Some(last) = buffer[..n].iter().rposition(|byte| *byte != 0) {
                written = next + last as u64 + 1;
            }
            next += n as u64;
        }
    }

    fn scan<RT: AsyncRuntime>(
        &self,
        state: &mut LogExtent,
        visit: &mut dyn FnMut(Record<RT>),
    ) -> Result<ChunkScan, StorageError> {
        let mut reader = CountingReader { inner: self.open_at(0)?, count: 0 };
        let (mut records, mut end) = (0, 0);
        while end < self.length {
            match Record::<RT>::decode(&mut reader) {
                Ok(record) => {
                    if (records == 0) != matches!(record, WALRecord::Checkpoint(_)) {
                        let what = "a log file starts with an unexpected record";
                        return Err(self.damaged(end, what));
                    }
                    state.apply(&record).map_err(|what| self.damaged(end, what))?;
                    visit(record);
                    records += 1;
                    end = reader.count;
                }
                Err(error) => {
                    self.ensure_torn::<RT>(end, error)?;
                    return Ok(ChunkScan { records, end, torn: true });
                }
            }
        }
        Ok(ChunkScan { records, end, torn: false })
    }

    /// Fails unless the unreadable record at `at` could be a torn write.
    fn ensure_torn<RT: AsyncRuntime>(&self, at: u64, error: io::Error) -> Result<(), StorageError> {
        match error.kind() {
            ErrorKind::UnexpectedEof => self.check_record_type(at),
            ErrorKind::InvalidData => {
                let written = self.written_end(at)?;
                if written == at {
                    return Ok(());
                }
                if self.is_truncated_at::<RT>(at, written.next_multiple_of(BLOCK_BYTES))? {
                    return self.check_record_type(at);
                }
                Err(self.invalid_record_error(at, &error))
            }
            _ => Err(StorageError::io("read", &name(&self.path))(error)),
        }
    }

    /// Returns whether the record at offset `at` would be torn if the file ended at `boundary`. A
    /// complete but corrupt record does not qualify, as it may have been acknowledged.
    fn is_truncated_at<RT: AsyncRuntime>(
        &self,
        at: u64,
        boundary: u64,
    ) -> Result<bool, StorageError> {
        if boundary >= self.length {
            return Ok(false);
        }
        match Record::<RT>::decode(self.open_at(at)?.take(boundary - at)) {
            Ok(_) => Ok(false),
            Err(error) => match error.kind() {
                ErrorKind::UnexpectedEof => Ok(true),
                ErrorKind::InvalidData => Ok(false),
                _ => Err(StorageError::io("read", &name(&self.path))(error)),
            },
        }
    }

    /// Validates the type field of a truncated record, in case it ends before any value header
    /// could be checked.
    fn check_record_type(&self, at: u64) -> Result<(), StorageError> {
        let mut first = Vec::new();
        let read = self.open_at(at)?.take(4).read_to_end(&mut first);
        read.map_err(StorageError::io("read", &name(&self.path)))?;
        let proper = first.iter().zip([0, 0, 0, RECORD_TYPE_MAX]).all(|(byte, max)| *byte <= max);
        if proper { Ok(()) } else { Err(self.damaged(at, "invalid log record")) }
    }

    fn invalid_record_error(&self, at: u64, error: &io::Error) -> StorageError {
        let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<ValueDecodeError>());
        let Some(ValueDecodeError::Version { version, newer, known, .. }) = inner else {
            return self.damaged(at, &error.to_string());
        };
        let (file, version, known) = (name(&self.path), u32::from(*version), known.clone());
        if *newer {
            StorageError::NewerVersion { file, version, known }
        } else {
            StorageError::OlderVersion { file, version, known }
        }
    }
}

struct CountingReader<R> {
    inner: R,
    count: u64,
}

impl<R: Read> Read for CountingReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let n = self.inner.read(buffer)?;
        self.count += n as u64;
        Ok(n)
    }
}

/// The range of entries in the Raft log, as reconstructed from its on-disk records.
#[derive(Default)]
struct LogExtent {
    last: Option<StoredLogId>,
    purged: Option<StoredLogId>,
    /// The half-open index range of entries seen and not truncated.
    seen: Option<(u64, u64)>,
}

fn next(id: Option<StoredLogId>) -> u64 {
    id.map_or(0, |id| id.0.index + 1)
}

impl LogExtent {
    fn apply<RT: AsyncRuntime>(&mut self, record: &Record<RT>) -> Result<(), &'static str> {
        match record {
            WALRecord::Checkpoint(state) => {
                self.last = state.last().copied();
                self.purged = state.purged().copied();
            }
            WALRecord::Action(RaftLogAction::Append(id, _)) => {
                let index = id.0.index;
                self.seen = match self.seen {
                    None => Some((index, index + 1)),
                    Some((first, end)) if end == index => Some((first, end + 1)),
                    Some(_) => return Err("the preceding entry is missing"),
                };
                self.last = Some(*id);
            }
            WALRecord::Action(RaftLogAction::TruncateAfter(keep)) => {
                let end = next(*keep);
                self.seen = self.seen.map(|(first, seen)| (first, seen.min(end)));
                self.seen = self.seen.filter(|(first, end)| first < end);
                if self.last > *keep {
                    self.last = *keep;
                }
            }
            WALRecord::Action(RaftLogAction::PurgeUpto(upto)) => {
                let first = next(Some(*upto));
                self.seen = self.seen.map(|(seen, end)| (seen.max(first), end));
                self.seen = self.seen.filter(|(first, end)| first < end);
                self.purged = self.purged.max(Some(*upto));
                self.last = self.last.max(self.purged);
            }
            WALRecord::Action(RaftLogAction::SaveVote(_) | RaftLogAction::Commit(_)) => {}
        }
        Ok(())
    }

    /// Checks that the log holds every entry from the last purged one to its end. This detects a
    /// missing first chunk file, whose entries the next file's checkpoint still accounts for.
    fn verify(&self, chunk: &Chunk) -> Result<(), StorageError> {
        let present = self.seen.unwrap_or((next(self.last), next(self.last)));
        let expected = (next(self.purged), next(self.last));
        // Purged entries remain until their file is removed.
        if present.0 <= expected.0 && present.1 == expected.1 {
            return Ok(());
        }
        let what = format!(
            "expected entries {} to {}, found {} to {}; a log file is missing",
            expected.0,
            expected.1.saturating_sub(1),
            present.0,
            present.1.saturating_sub(1)
        );
        Err(chunk.damaged(0, &what))
    }
}
