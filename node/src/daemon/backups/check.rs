//! Restores a backup into a scratch directory.

use std::path::PathBuf;
use std::{fs, io};

use backup::Progress as _;
use i18n::tr;

use super::Scheduler;
use super::failure::JobFailure;
use super::location::{Location, create_directory};
use super::space::{BACKUP_RESERVE_PERCENT, Reserve, history_bytes};
use super::worker::Worker;
use crate::backup::check_restore;

/// The parent of the scratch directories. They hold decrypted records, so they stay in the data
/// directory, wherever the backups are.
fn scratch_root(scheduler: &Scheduler) -> PathBuf {
    scheduler.data_dir.join("restore-check")
}

/// Deletes the files of checks that a shutdown interrupted.
pub(super) async fn remove_leftovers(scheduler: &Scheduler) {
    let root = scratch_root(scheduler);
    if let Ok(Err(error)) = tokio::task::spawn_blocking(move || fs::remove_dir_all(root)).await
        && error.kind() != io::ErrorKind::NotFound
    {
        tracing::warn!(%error, "failed to delete the files of an interrupted restore check");
    }
}

/// Restores the backup of `taken_ms`, and deletes the result. Blocks.
pub(super) fn check(location: &Location, taken_ms: u64, worker: &Worker) -> Result<(), JobFailure> {
    let (scheduler, archive) = (&location.scheduler, location.open()?);
    let backups = archive.list(Some(&scheduler.cluster))?;
    let stored = backups.iter().find(|backup| backup.taken_ms == taken_ms);
    let stored = stored.ok_or_else(|| JobFailure::other(tr!("scheduler-backup-missing")))?;
    let reserve = Reserve::new(&scheduler.data_dir, BACKUP_RESERVE_PERCENT);
    let (mut progress, node) = (worker.with_reserve(Some(reserve)), scheduler.node.clone());
    progress.admit(worker.call(async move { history_bytes(&node) })?)?;
    let root = scratch_root(scheduler);
    create_directory(&root)?;
    let scratch = tempfile::tempdir_in(&root).map_err(JobFailure::other)?;
    let passphrase = scheduler.passphrase()?;
    Ok(check_restore(&archive, stored, &passphrase, scratch.path(), &mut progress)?)
}
