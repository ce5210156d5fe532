//! Tells a cluster's copies from its successors.
//!
//! A restored cluster keeps its off-site destination, and cannot know whether the original has ended.
//! The original knows: while it has a quorum, every later epoch is a copy, and it marks that epoch.
//! A marked epoch is never selected, its lists bind no other epoch, and it must stop writing.

use std::collections::BTreeSet;

use i18n::tr;

use super::names::copy_marker_name;
use super::{Archive, Epoch};
use crate::{Error, ErrorKind, Progress};

impl Archive {
    /// Marks the epochs that started after `own` as copies. The caller's cluster must have a quorum.
    pub fn mark_copies(
        &self,
        cluster: &str,
        own: Epoch,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let catalogue = self.catalogue(cluster)?;
        if catalogue.copies.contains(&own.id) {
            return Ok(());
        }
        let later = catalogue.epochs().into_values().filter(|it| it.is_later_than(own));
        let later: BTreeSet<_> = later.map(|epoch| epoch.id).collect();
        for epoch in later.difference(&catalogue.copies) {
            let name = copy_marker_name(cluster, *epoch);
            self.storage.put_verified(&name, Vec::new(), progress)?;
            progress.on_warning(&tr!("restore-copy-marked", url = self.storage.url(&name)));
        }
        Ok(())
    }

    /// Fails if the original cluster has marked `epoch` as a copy. Also fails within seconds if the
    /// storage is unreachable, whereas other requests are retried for minutes.
    pub fn check_not_copy(&self, cluster: &str, epoch: u64) -> Result<(), Error> {
        let name = copy_marker_name(cluster, epoch);
        let is_marked = self.storage.without_retries()?.get(&name).map(|it| it.is_some());
        // The marker's name would only distract from the cause.
        let what = tr!("s3-failed", url = self.url());
        if !is_marked.map_err(|error| Error { what: what.clone(), ..error })? {
            return Ok(());
        }
        let why = tr!("restore-copy-stopped", url = self.storage.url(&name));
        Err(Error::new(ErrorKind::InvalidArgument, what, why, tr!("remedy-try-again")))
    }
}
