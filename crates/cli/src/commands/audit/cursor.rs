//! The position of an audit export, kept outside the exported file so that it survives log
//! rotation.

use std::fs;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use acd::audit_log::AuditLink;
use i18n::tr;
use proto::files::{self, Output};
use serde::{Deserialize, Serialize};

use crate::audit_log::AuditRow;
use crate::failure::{ErrorCode, Failure};

/// The maximum size of an audit export's cursor file. A cursor takes about 130 bytes.
const FILE_BYTES_MAX: u64 = 4_096;

/// The position of the last exported audit entry. A line of the export also deserialises as a
/// cursor.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Cursor {
    pub at_ms: u64,
    pub index: u64,
    pub ordinal: u32,
    number: Option<u64>,
    hash: Option<String>,
}

impl Cursor {
    pub fn at(entry: &AuditRow) -> Self {
        let AuditRow { at_ms, index, ordinal, number, .. } = *entry;
        Self { at_ms, index, ordinal, number, hash: entry.hash.clone() }
    }

    pub fn link(&self) -> Option<AuditLink> {
        let hash = u128::from_str_radix(self.hash.as_deref()?, 16).ok()?;
        Some(AuditLink { number: self.number?, hash })
    }

    /// Reads a cursor file. Returns `None` if the file is missing or empty.
    pub fn load(path: &Path) -> Result<Option<Self>, Failure> {
        let mut bytes = Vec::new();
        match files::open(path).and_then(|file| file.take(FILE_BYTES_MAX).read_to_end(&mut bytes)) {
            Ok(0) => Ok(None),
            Ok(_) => serde_json::from_slice(&bytes).map(Some).map_err(|_| {
                Failure::new(
                    ErrorCode::Precondition,
                    tr!("file-read-failed", file = path.display()),
                    tr!("audit-cursor-invalid-cause"),
                    tr!("audit-cursor-invalid-remedy"),
                )
            }),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(Failure::read_failed(path, &error)),
        }
    }

    pub fn save(&self, path: &Path) -> io::Result<()> {
        Output::create(path)?.commit_with((serde_json::to_string(self)? + "\n").as_bytes())
    }
}

/// Returns the default cursor file of an audit export: `.NAME.cursor` in the same directory. It is
/// hidden so that logrotate's wildcards skip it.
pub(super) fn default_cursor_path(export: &Path) -> PathBuf {
    files::hidden_sibling(export, "cursor")
}

/// Returns whether the export's directory has a rotated copy of it, such as `audit.log.1`,
/// `audit.log.gz` or `audit-20270101.log`.
pub(super) fn has_rotated_copy(export: &Path) -> bool {
    const SEPARATORS: [char; 3] = ['.', '-', '_'];
    let name = export.file_name().unwrap_or_default().to_string_lossy();
    let stem = export.file_stem().unwrap_or_default().to_string_lossy();
    let is_copy = |other: &str| {
        let after = |prefix: &str| other.strip_prefix(prefix)?.strip_prefix(SEPARATORS);
        after(&name).is_some()
            || after(&stem).is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
    };
    let directory = export.parent().filter(|parent| !parent.as_os_str().is_empty());
    let entries = fs::read_dir(directory.unwrap_or(Path::new("."))).into_iter().flatten();
    entries.flatten().any(|entry| is_copy(&entry.file_name().to_string_lossy()))
}
