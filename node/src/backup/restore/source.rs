//! Finds the backup that a command's argument names.

use std::io::IsTerminal;
use std::path::{Path, PathBuf};

use backup::{Archive, BackupReader, Progress, StoredBackup};
use i18n::tr;
use proto::files;

use super::BackupError;
use crate::bootstrap::CONFIG_FILE;
use crate::config::NodeConfig;
use crate::dir;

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
        let Some(archive) = open_archive(argument)? else { return Ok(Self::File(argument.into())) };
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

/// Opens the archive that `argument` names. A site's or node's directory stands for its automatic
/// backups. Returns `None` for any other file, and for a stream.
pub(super) fn open_archive(argument: &Path) -> Result<Option<Archive>, BackupError> {
    let is_node =
        |path: &PathBuf| path.join(CONFIG_FILE).exists() || path.join(dir::BACKUPS).is_dir();
    let node_dir = [argument.join(dir::SITE_NODE), argument.to_owned()].into_iter().find(is_node);
    match node_dir {
        Some(node_dir) if Archive::directory(argument).list(None)?.is_empty() => {
            Ok(Some(Archive::directory(&backups_of(&node_dir))))
        }
        _ => Ok(Archive::open(argument)?),
    }
}

/// Returns the directory of a node's automatic backups. A damaged `node.toml` selects the default.
pub(super) fn backups_of(node_dir: &Path) -> PathBuf {
    let config = NodeConfig::load(&node_dir.join(CONFIG_FILE));
    config.map_or_else(|_| node_dir.join(dir::BACKUPS), |config| config.backups_path())
}
