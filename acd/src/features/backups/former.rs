//! Former off-site destinations.
//!
//! A destination that is replaced or removed still holds customer data, and a restore from it applies
//! its list. It therefore stays in the state, with its secret, while the uploader updates that list
//! and expires the backups.

use super::limits::FORMER_MAX;
use super::{BackupReport, BackupSettings, OffSiteBackups};
use crate::apply::unknown_object;
use crate::config::limit;
use crate::ids::Revision;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

/// Returns whether `settings` name the same storage as `off_site`.
pub(super) fn is_at(off_site: &OffSiteBackups, settings: &BackupSettings) -> bool {
    off_site.settings.as_ref().is_some_and(|it| {
        (&it.destination, &it.endpoint) == (&settings.destination, &settings.endpoint)
    })
}

/// Returns the time at which the last backup of a former destination has outlived its retention.
pub(super) fn retention_end(former: &OffSiteBackups) -> LogTime {
    LogTime(former.since_ms).plus(Millis(former.settings.as_ref().map_or(0, |it| it.keep_ms)))
}

impl Centre {
    /// Returns the former destinations whose backups have not expired, oldest first.
    pub fn former_backup_destinations(&self) -> &[OffSiteBackups] {
        &self.features.backups.state.former
    }

    /// Removes the current destination, and keeps it as a former one if it may hold backups. Returns
    /// the former destination at the location of `successor`, which stops being one.
    pub(super) fn retire_backup_destination(
        &mut self,
        successor: Option<&BackupSettings>,
    ) -> Result<Option<OffSiteBackups>, Rejection> {
        let mut former = self.former_backup_destinations().to_vec();
        let position = former.iter().position(|it| successor.is_some_and(|next| is_at(it, next)));
        let resumed = position.map(|position| former.remove(position));
        if let Some(current) = self.off_site_backups().filter(|it| it.is_used).cloned() {
            limit("former backup destinations", former.len() + 1, FORMER_MAX)?;
            let report = current.report.map(|it| BackupReport { failure: None, ..it });
            let (revision, since_ms) = (self.next_seq().0, self.now().0);
            former.push(OffSiteBackups { revision, since_ms, report, ..current });
        }
        self.features.backups.update(|it| (it.state.off_site, it.state.former) = (None, former));
        Ok(resumed)
    }

    /// Stores the report on the former destination with `revision`. Returns the report if there is none.
    pub(super) fn report_former_destination(
        &mut self,
        revision: Revision,
        report: BackupReport,
    ) -> Option<BackupReport> {
        let former = self.former_backup_destinations();
        let Some(position) = former.iter().position(|it| it.revision == revision.0) else {
            return Some(report);
        };
        self.features.backups.update(|it| match report.is_finished {
            true => drop(it.state.former.remove(position)),
            false => it.state.former[position].report = Some(report),
        });
        None
    }

    pub(super) fn abandon_backup_destination(
        &mut self,
        settings: &BackupSettings,
    ) -> Result<(), Rejection> {
        let position = self.former_backup_destinations().iter().position(|it| is_at(it, settings));
        let position = position.ok_or_else(|| unknown_object("backup", &settings.destination))?;
        self.features.backups.update(|it| drop(it.state.former.remove(position)));
        Ok(())
    }
}
