//! Opens and tests the off-site destination.

use std::path::Path;

use acd::features::backups::{BackupSettings, OffSiteBackups, secret_scope};
use backup::{Archive, S3Settings};
use i18n::{Language, error_text};
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tonic::Status;

use super::BackupKeys;
use crate::errors;

/// Why the off-site destination cannot be used.
#[derive(Debug)]
pub(crate) enum DestinationError {
    /// The secret access key is not set, or was encrypted under another key.
    NoSecret,
    Archive(backup::Error),
}

impl DestinationError {
    pub fn text(&self) -> ErrorText {
        match self {
            Self::NoSecret => error_text!("backup-destination-lacks-secret"),
            Self::Archive(error) => errors::relayed(format_args!("{error}; {}", error.remedy)),
        }
    }
}

/// Returns the destination's directory, or `None` for S3.
pub(crate) fn destination_directory(off_site: &OffSiteBackups) -> Option<&Path> {
    Some(Path::new(&off_site.settings.as_ref()?.destination)).filter(|path| path.is_absolute())
}

/// Opens the destination's archive, whose methods block. Its passphrase is the recovery key.
pub(crate) fn open_destination(
    keys: &BackupKeys,
    off_site: &OffSiteBackups,
) -> Result<Archive, DestinationError> {
    if let Some(directory) = destination_directory(off_site) {
        return Ok(Archive::directory(directory));
    }
    let settings = off_site.settings.clone().unwrap_or_default();
    let secret =
        || keys.sealing.open(off_site.sealed_secret.as_deref()?, &secret_scope(&settings)?);
    let access_key = match settings.access_key_id.clone() {
        Some(id) => Some((id, secret().ok_or(DestinationError::NoSecret)?)),
        None => None,
    };
    let BackupSettings { destination: url, endpoint, region, .. } = settings;
    Archive::s3(&S3Settings { url, endpoint, region, access_key })
        .map_err(DestinationError::Archive)
}

/// Writes, reads, lists and deletes a file at the destination, from this node.
pub(crate) async fn test_destination<RT: AsyncRuntime>(
    keys: BackupKeys,
    off_site: OffSiteBackups,
) -> Result<(), Status> {
    let test = move || {
        open_destination(&keys, &off_site)
            .and_then(|archive| archive.test(&mut ()).map_err(DestinationError::Archive))
            .map_err(|error| errors::failed_precondition(error.text()))
    };
    RT::spawn_blocking(move || Language::English.scope(test)).await.map_err(errors::internal)?
}
