//! Opens the backup that an argument names: a file, a stream or an `s3://` URL.

use std::fs::File;
use std::path::{Path, PathBuf};

use super::archive::{Archive, is_manifest};
use super::file;
use super::incremental::Manifest;
use super::passphrase_input::{self, PassphraseUse};
use crate::failure::Failure;
use crate::terminal::Terminal;

/// A backup that is open for reading. An incremental backup has been assembled into one file.
pub(super) struct BackupSource {
    /// The path or the full URL, for messages.
    pub name: PathBuf,
    pub file: File,
    /// The archive from which the backup was downloaded.
    pub archive: Option<Archive>,
    /// The passphrase, if it was needed to assemble the backup.
    pub passphrase: Option<String>,
}

impl BackupSource {
    /// Opens a backup. An S3 prefix selects its newest backup.
    ///
    /// A restore check passes its cluster and epoch as `checked`. They restrict the selection, and
    /// damaged objects are then marked in the bucket.
    pub fn open(
        argument: &Path,
        passphrase_file: Option<&Path>,
        checked: Option<(&str, Option<u64>)>,
        terminal: &mut dyn Terminal,
    ) -> Result<Self, Failure> {
        let Some(archive) = Archive::open(argument)? else {
            let file = file::open(argument)?;
            return Ok(Self { name: argument.into(), file, archive: None, passphrase: None });
        };
        let (mut file, url) = archive.fetch(checked, terminal)?;
        let mut passphrase = None;
        if is_manifest(&url) {
            let entered = passphrase_input::obtain_existing(
                PassphraseUse::Backup,
                passphrase_file,
                terminal,
            )?;
            let manifest = Manifest::read(&url, file, &entered)?;
            file = manifest.assemble(&archive, &entered, checked.is_some(), terminal)?;
            passphrase = Some(entered);
        }
        Ok(Self { name: url.into(), file, archive: Some(archive), passphrase })
    }
}
