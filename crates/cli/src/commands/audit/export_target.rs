//! The target of an audit export: opens it, finds its last entry and appends to it.

use std::collections::BTreeSet;
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use i18n::tr;
use proto::files;

use super::export::AuditExportArgs;
use crate::commands::audit::cursor::Cursor;
use crate::commands::audit::line::json_of;
use crate::failure::{ErrorCode, Failure};
use crate::output::file::OutputFile;

/// How many bytes to read from the end of an audit export to find its last entry. This covers at
/// least two lines, each with an object's old and new value (128 KiB each) and the undo command.
const TAIL_BYTES: u64 = 4 << 20;
/// The prefixes with which the lines of an audit export begin, in JSON and syslog format.
const LINE_PREFIXES: [&[u8]; 2] = [b"{\"at_ms\":", b"<10"];

/// The destination of the export.
pub(super) enum Target {
    File(PathBuf, File),
    /// A pipe, a device or an open descriptor.
    Stream(OutputFile),
    /// The command's standard output, buffered.
    Text(String),
}

impl Target {
    /// Opens the export's destination. If it is a regular file, also returns the cursor of its last
    /// audit entry.
    pub(super) fn open(args: &AuditExportArgs) -> Result<(Self, Option<Cursor>), Failure> {
        let path = &args.file;
        // The cursor may advance only after the lines are written, but buffered output is printed
        // later.
        if files::is_stdout(path) && args.cursor_file.is_none() {
            return Ok((Self::Text(String::new()), None));
        }
        if files::is_stream(path) {
            return Ok((Self::Stream(OutputFile::create(path)?), None));
        }
        let failed = |error| Failure::write_failed(path, &error);
        // Appending leaves no hole if the file is truncated meanwhile, and works on append-only
        // files.
        let file = OpenOptions::new().read(true).append(true).create(true).mode(0o600).open(path);
        let file = file.map_err(failed)?;
        // If the file system lacks locks, concurrent exports go undetected.
        if let Err(TryLockError::WouldBlock) = file.try_lock() {
            return Err(write_failure(path, tr!("audit-export-locked"), tr!("remedy-try-again")));
        }
        let length = file.metadata().map_err(failed)?.len();
        let from = length.saturating_sub(TAIL_BYTES);
        let mut tail = vec![0; (length - from) as usize];
        file.read_exact_at(&mut tail, from).map_err(failed)?;
        let whole = tail.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
        let (lines, rest) = tail.split_at(whole);
        let mut lines = lines.rsplit(|byte| *byte == b'\n');
        let last = lines.find(|line| !line.trim_ascii().is_empty());
        let last =
            last.map(|line| read_cursor(line).ok_or_else(|| not_an_export(path))).transpose()?;
        // Truncate and rewrite a partial last line, but only if it looks like part of an export.
        if !LINE_PREFIXES.iter().any(|ours| ours.starts_with(rest) || rest.starts_with(ours)) {
            return Err(not_an_export(path));
        }
        if !rest.is_empty() {
            file.set_len(from + whole as u64).map_err(failed)?;
        }
        Ok((Self::File(path.to_owned(), file), last))
    }

    pub(super) fn write(&mut self, lines: &str) -> Result<(), Failure> {
        match self {
            Self::File(path, file) => file
                .write_all(lines.as_bytes())
                .map_err(|error| Failure::write_failed(path, &error)),
            Self::Stream(stream) => stream.write(lines.as_bytes()),
            Self::Text(text) => {
                text.push_str(lines);
                Ok(())
            }
        }
    }
}

/// Parses the cursor from a JSON or syslog line.
pub(super) fn read_cursor(line: &[u8]) -> Option<Cursor> {
    serde_json::from_slice(json_of(line)?).ok()
}

/// Returns the hashes of all audit entries in an exported file.
pub(super) fn hashes_in(path: &Path) -> Result<BTreeSet<u128>, Failure> {
    let failed = |error| Failure::write_failed(path, &error);
    let mut hashes = BTreeSet::new();
    for line in BufReader::new(File::open(path).map_err(failed)?).split(b'\n') {
        let act = read_cursor(&line.map_err(failed)?);
        hashes.extend(act.and_then(|act| act.link()).map(|link| link.hash));
    }
    Ok(hashes)
}

fn not_an_export(path: &Path) -> Failure {
    let why = tr!("audit-export-foreign-file");
    write_failure(path, why, tr!("remedy-choose-another-name"))
}

fn write_failure(path: &Path, why: &str, remedy: &str) -> Failure {
    Failure::new(
        ErrorCode::Precondition,
        tr!("file-write-failed", file = path.display()),
        why,
        remedy,
    )
}
