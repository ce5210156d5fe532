//! A place that holds backups, and this node's report on it.

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::features::backups::limits::LOCAL_KEEP;
use acd::features::backups::{BackupReport, DESTINATION_ID, OffSiteBackups, clip_detail};
use acd::time::Millis;
use backup::Archive;
use i18n::tr;

use super::Scheduler;
use super::failure::JobFailure;
use super::machine::machine_id;
use super::space::{BACKUP_RESERVE_PERCENT, MINIMAL_RESERVE_PERCENT, Reserve, is_network_share};
use crate::backup::{destination_directory, open_destination};
use crate::dir;

/// This node's own directory, or the current or a former off-site destination.
pub(super) struct Location {
    pub scheduler: Arc<Scheduler>,
    /// `None` for the node's own directory.
    pub off_site: Option<OffSiteBackups>,
    /// The cluster's epoch, which changes only while the node is stopped.
    epoch: u64,
    /// Starts as the replicated report, so the schedule survives a restart or a change of uploader.
    report: Mutex<BackupReport>,
}

impl Location {
    pub fn local(scheduler: &Arc<Scheduler>) -> Arc<Self> {
        let stored = scheduler.read(|centre| centre.node_backups(scheduler.id())?.report.clone());
        let dir = &scheduler.backups_dir;
        let dir = std::path::absolute(dir).unwrap_or_else(|_| dir.clone());
        let directory = clip_detail(&dir.to_string_lossy());
        let report = Mutex::new(BackupReport {
            directory,
            machine: machine_id(),
            ..stored.unwrap_or_default()
        });
        let epoch = scheduler.read(|centre| centre.epoch());
        Arc::new(Self { scheduler: scheduler.clone(), off_site: None, epoch, report })
    }

    pub fn off_site(scheduler: &Arc<Scheduler>, mut off_site: OffSiteBackups) -> Arc<Self> {
        let report = Mutex::new(off_site.report.take().unwrap_or_default());
        let epoch = scheduler.read(|centre| centre.epoch());
        Arc::new(Self { scheduler: scheduler.clone(), off_site: Some(off_site), epoch, report })
    }

    pub fn is_local(&self) -> bool {
        self.off_site.is_none()
    }

    /// Returns the location's name in log messages.
    pub fn name(&self) -> &'static str {
        if self.is_local() { "local" } else { DESTINATION_ID }
    }

    pub fn report(&self) -> MutexGuard<'_, BackupReport> {
        // Poisoning is harmless: the fields are independent.
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn retention(&self) -> Millis {
        let settings = self.off_site.as_ref().and_then(|it| it.settings.as_ref());
        settings.map_or(LOCAL_KEEP, |settings| Millis(settings.keep_ms))
    }

    /// Returns the location's directory, or `None` for S3.
    fn directory(&self) -> Option<&Path> {
        match &self.off_site {
            None => Some(&self.scheduler.backups_dir),
            Some(off_site) => destination_directory(off_site),
        }
    }

    /// Returns whether the location is a directory on this machine. Blocks.
    pub fn is_on_node_machine(&self) -> bool {
        self.directory().is_some_and(|dir| self.is_local() || !is_network_share(dir))
    }

    /// Returns the space that a backup must leave free, or `None` for S3. Blocks.
    pub fn backup_reserve(&self) -> Option<Reserve> {
        match self.is_on_node_machine() {
            true => self.directory().map(|dir| Reserve::new(dir, BACKUP_RESERVE_PERCENT)),
            false => self.minimal_reserve(),
        }
    }

    /// Returns the space that even a list must leave free, or `None` for S3.
    pub fn minimal_reserve(&self) -> Option<Reserve> {
        self.directory().map(|dir| Reserve::new(dir, MINIMAL_RESERVE_PERCENT))
    }

    /// Opens the archive, and creates the node's own directory if necessary. Fails for the off-site
    /// destination if it is unreachable, or if this cluster is a copy whose original uses it. Blocks.
    pub fn open(&self) -> Result<Archive, JobFailure> {
        if let Some(off_site) = &self.off_site {
            let archive = open_destination(&self.scheduler.backup_keys()?, off_site)?;
            archive.check_not_copy(&self.scheduler.cluster, self.epoch)?;
            return Ok(archive);
        }
        let path = &self.scheduler.backups_dir;
        create_directory(path).map(|()| Archive::directory(path))
    }
}

pub(super) fn create_directory(path: &Path) -> Result<(), JobFailure> {
    dir::create_private(path).map_err(|error| {
        JobFailure::other(tr!("scheduler-directory-failed", directory = path.display(), error))
    })
}
