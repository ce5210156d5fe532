//! Finds the backup that a command's argument names.

use std::io::IsTerminal;
use std::path::{Path, PathBuf};

use backup::{Archive, BackupReader, Progress, StoredBackup};
use i18n::tr;
use proto::files;

use super::BackupError;

/// The backup to restore.
pub(super) enum Source {
    /// A file that belongs to no archive, or a stream.
    File(PathBuf),
    Stored {
        archive: Box<Archive>,
        stored: StoredBackup,
        /// Whether the operator named a location rather than this backup.
        is_selected: bool,
    },
}

impl Source {
    pub fn open(argument: &Path, progress: &mut dyn Progress) -> Result<Self, BackupError> {
        let Some(archive) = Archive::open_source(argument)? else {
            return Ok(Self::File(argument.into()));
        };
        let stored = archive.select(None, progress)?;
        let is_selected = Path::new(&stored.url).file_name() != argument.file_name();
        Ok(Self::Stored { archive: Box::new(archive), stored, is_selected })
    }

    pub fn reader(&self, progress: &mut dyn Progress) -> Result<BackupReader<'_>, BackupError> {
        match self {
            Self::Stored { archive, stored, .. } => Ok(archive.reader(stored, progress)?),
            Self::File(path) => match files::open(path).map_err(BackupError::file(path))? {
                file if file.is_terminal() => {
                    Err(BackupError::bad(path, tr!("backup-input-is-terminal")))
                }
                file => Ok(BackupReader::from_file(path, file)?),
            },
        }
    }

    /// Returns the archive that holds the backup, if any.
    pub fn archive(&self) -> Option<&Archive> {
        match self {
            Self::File(_) => None,
            Self::Stored { archive, .. } => Some(archive),
        }
    }

    /// Returns the directory of a file that belongs to no archive.
    pub fn parent(&self) -> Option<PathBuf> {
        match self {
            Self::File(path) if !self.is_stream() => Some(Path::new(".").join(path.parent()?)),
            _ => None,
        }
    }

    /// Returns whether the backup can be read only once.
    pub fn is_stream(&self) -> bool {
        matches!(self, Self::File(path) if files::is_stream(path))
    }
}
