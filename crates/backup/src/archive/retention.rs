//! Deletes old backups, and the files that only they needed.

use std::num::NonZeroUsize;

use i18n::tr;

use super::{Archive, Catalogue, Entry, FileKind, Pool};
use crate::{Error, Progress, WriteOutcome};

/// For how long a save without a backup keeps its files, because it may still be uploading.
const UPLOAD_MS_MAX: u64 = 86_400_000;

/// The backups to keep, besides the newest good one and those after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retention {
    /// This many, including the good one. Other epochs are protected until they have ended.
    Count(NonZeroUsize),
    /// Those taken at or after this time. Single-file backups are manual, and stay. So do the backups
    /// of other epochs, if the good one may come from a copy of the cluster.
    Since(u64),
}

/// A cluster's backups after expiry, including locked and protected ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Retained {
    pub count: usize,
    pub oldest_ms: Option<u64>,
    pub newest_ms: Option<u64>,
}

impl Catalogue {
    /// Returns the positions of the expired backups, oldest first, and the number of backups that are
    /// protected because their epochs may be alive.
    fn expired(&self, kept: u64, retention: Retention) -> (Vec<u64>, usize) {
        match retention {
            Retention::Count(count) => self.history().expired(kept, count.get()),
            Retention::Since(since_ms) if self.backups().any(|(position, _)| position == kept) => {
                let epoch = self.entries.get(&kept).and_then(Entry::epoch).unwrap_or_default();
                let spares_others =
                    epoch.may_be_unmarked_copy(kept) || self.copies.contains(&epoch.id);
                let old = self.entries.range(..since_ms.min(kept));
                let old = old.filter(|(_, it)| !spares_others || it.is_of_epoch(epoch.id));
                (old.filter(|(_, it)| it.has(FileKind::Manifest)).map(|(at, _)| *at).collect(), 0)
            }
            Retention::Since(_) => (Vec::new(), 0),
        }
    }
}

impl Archive {
    /// Deletes the backups that the good one of `kept_ms` makes obsolete, unless they are locked, and
    /// the lists, markers and objects that no backup needs. Deletes no backup if the good one is gone.
    pub fn expire(
        &self,
        cluster: &str,
        kept_ms: u64,
        retention: Retention,
        progress: &mut dyn Progress,
    ) -> Result<Retained, Error> {
        let catalogue = self.catalogue(cluster)?;
        let kept = catalogue.position(kept_ms);
        let (expired, protected) = catalogue.expired(kept, retention);
        let missing = |position: &u64| catalogue.entries.get(position)?.missing_entries();
        let (expired, more_complete): (Vec<u64>, Vec<u64>) =
            expired.into_iter().partition(|position| missing(position) >= missing(&kept));
        if !more_complete.is_empty() {
            progress.on_message(&tr!("s3-more-complete-kept", count = more_complete.len()));
        }
        // Oldest first, because a service may report a lock as a missing permission.
        for position in expired {
            self.delete_backup(cluster, &catalogue.entries[&position], progress)?;
        }
        if protected > 0 {
            progress.on_message(&tr!("s3-other-epochs-kept", count = protected));
        }

        let catalogue = self.catalogue(cluster)?;
        for (_, entry) in catalogue.entries.range(..kept.saturating_sub(UPLOAD_MS_MAX)) {
            if entry.backup().is_none() && !entry.is_standalone_list() {
                self.delete_entry(cluster, entry)?;
            }
        }
        let pool = Pool::of_backups(self, cluster);
        pool.prune(progress)?;
        self.prune_lists(cluster, progress)?;
        for directory in
            [String::new(), pool.directory(), Pool::of_lists(self, cluster).directory()]
        {
            self.storage.delete_partial_files(&directory)?;
        }
        let positions: Vec<_> = catalogue.backups().map(|(position, _)| position).collect();
        let (oldest_ms, newest_ms) = (positions.first().copied(), positions.last().copied());
        Ok(Retained { count: positions.len(), oldest_ms, newest_ms })
    }

    /// Deletes the objects of the saves that did not finish. No save may be running.
    pub fn discard_unfinished(
        &self,
        cluster: &str,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        for entry in self.catalogue(cluster)?.entries.values().filter(|it| it.backup().is_none()) {
            self.release_objects(cluster, entry)?;
        }
        Pool::of_backups(self, cluster).prune(progress)?;
        self.prune_lists(cluster, progress)
    }

    pub(super) fn delete_backup(
        &self,
        cluster: &str,
        entry: &Entry,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        for kind in entry.files.keys().filter(|kind| kind.is_backup()) {
            let name = kind.name(cluster, entry.at_ms);
            let url = self.storage.url(&name);
            if let WriteOutcome::Locked(Error { why, .. }) = self.delete_obsolete(&name)? {
                progress.on_message(&tr!("s3-not-deleted", url, why));
                return Ok(());
            }
            progress.on_message(&tr!("s3-expired", url));
        }
        self.release_objects(cluster, entry)
    }

    /// Deletes the files that protect the objects of an entry without a backup.
    fn release_objects(&self, cluster: &str, entry: &Entry) -> Result<(), Error> {
        for kind in
            [FileKind::Pending, FileKind::References].into_iter().filter(|it| entry.has(*it))
        {
            // A later run deletes a locked file.
            let _: WriteOutcome = self.delete_obsolete(&kind.name(cluster, entry.at_ms))?;
        }
        Ok(())
    }

    /// Deletes the files of an entry without a backup. A later run deletes the locked ones.
    pub(super) fn delete_entry(&self, cluster: &str, entry: &Entry) -> Result<(), Error> {
        for kind in entry.files.keys() {
            let outcome = self.delete_obsolete(&kind.name(cluster, entry.at_ms))?;
            // A remaining list needs its marker and its references.
            if matches!(outcome, WriteOutcome::Locked(_)) {
                break;
            }
        }
        Ok(())
    }
}
