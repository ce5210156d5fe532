//! Archives that receive no more backups: a former destination, or a removed node's directory.

use super::names::shared_list_name;
use super::{Archive, FileKind, Pool};
use crate::{Error, Progress, WriteOutcome};

impl Archive {
    /// Deletes the incremental backups from before `since_ms`, even the newest, unless they are locked.
    pub fn expire_before(
        &self,
        cluster: &str,
        since_ms: u64,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let catalogue = self.catalogue(cluster)?;
        for (_, entry) in catalogue.entries.range(..since_ms) {
            if entry.has(FileKind::Manifest) {
                self.delete_backup(cluster, entry, progress)?;
            }
        }
        Pool::of_backups(self, cluster).prune(progress)
    }

    /// Deletes the lists and objects that remain after the last incremental backup. Single-file
    /// backups stay, with the latest lists. Returns `false` if a lock protects a file.
    pub fn clear(&self, cluster: &str, progress: &mut dyn Progress) -> Result<bool, Error> {
        let catalogue = self.catalogue(cluster)?;
        let has_backups = catalogue.backups().next().is_some();
        for entry in catalogue.entries.values().filter(|it| it.backup().is_none()) {
            if !(has_backups && entry.has_list()) {
                self.delete_entry(cluster, entry)?;
            }
        }
        self.discard_unfinished(cluster, progress)?;
        let has_objects = !Pool::of_backups(self, cluster).list()?.objects.is_empty();
        if has_backups {
            return Ok(!has_objects);
        }
        let shared = self.delete_obsolete(&shared_list_name(cluster))?;
        let has_entries = !self.catalogue(cluster)?.entries.is_empty();
        Ok(matches!(shared, WriteOutcome::Done) && !has_objects && !has_entries)
    }

    /// Records that no list will follow the latest one, if that is of `epoch`. A later list cancels
    /// the record.
    pub fn mark_final_list(
        &self,
        cluster: &str,
        epoch: u64,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        match self.catalogue(cluster)?.entries.values().rfind(|entry| entry.has_list()) {
            Some(latest) if latest.is_of_epoch(epoch) && !latest.has(FileKind::Final) => {
                self.put_marker(cluster, latest.at_ms, FileKind::Final, progress)
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the cluster continued without updating this archive's list.
    pub fn has_final_list(&self, cluster: &str) -> Result<bool, Error> {
        let catalogue = self.catalogue(cluster)?;
        let latest = catalogue.entries.values().rfind(|entry| entry.has_list());
        Ok(latest.is_some_and(|entry| entry.has(FileKind::Final)))
    }
}
