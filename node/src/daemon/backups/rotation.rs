//! Deletes expired backups, and reports the remaining ones.

use acd::features::backups::BackupReport;
use acd::features::backups::limits::AGE_MAX;
use acd::time::{LogTime, Millis};
use backup::{Archive, Retention};

use super::failure::JobFailure;
use super::location::Location;
use super::worker::Worker;

/// The content of a location after a rotation.
pub(super) struct Inventory {
    /// When the backups were taken, newest first.
    times: Vec<u64>,
    is_off_site: bool,
    is_on_node_machine: bool,
}

impl Inventory {
    /// Updates `report`. A backup that has disappeared stops counting, which makes a new one due.
    pub fn apply_to(&self, report: &mut BackupReport) {
        report.newest.take_if(|newest| !self.times.contains(&newest.taken_ms));
        report.count = self.times.len() as u32;
        report.oldest_ms = self.times.last().copied();
        (report.is_reached, report.is_on_node_machine) =
            (self.is_off_site, self.is_on_node_machine);
    }
}

/// Deletes the backups that have outlived the retention, and on the node's own disk also those that
/// occupy its reserve. Blocks.
pub(super) fn rotate(
    location: &Location,
    report: &BackupReport,
    now: LogTime,
    worker: &Worker,
) -> Result<Inventory, JobFailure> {
    let (cluster, archive) = (&location.scheduler.cluster, location.open()?);
    let times = backup_times(&archive, cluster)?;
    if let Some((kept_ms, since_ms)) = expiry(&times, report, now, location.retention()) {
        archive.expire(cluster, kept_ms, Retention::Since(since_ms), &mut worker.clone())?;
    }
    if let Some(reserve) = location.backup_reserve().filter(|_| location.is_local()) {
        while reserve.admit(0).is_err() && delete_oldest(&archive, cluster, worker)? {}
    }
    let is_off_site = !location.is_local();
    let is_on_node_machine = is_off_site && location.is_on_node_machine();
    Ok(Inventory { times: backup_times(&archive, cluster)?, is_off_site, is_on_node_machine })
}

/// Deletes the oldest backup, unless it is the only one. Returns whether one was deleted. Blocks.
pub(super) fn delete_oldest(
    archive: &Archive,
    cluster: &str,
    worker: &Worker,
) -> Result<bool, JobFailure> {
    let times = backup_times(archive, cluster)?;
    let [newest_ms, .., oldest_ms] = times[..] else { return Ok(false) };
    archive.expire(cluster, newest_ms, Retention::Since(oldest_ms + 1), &mut worker.clone())?;
    let is_deleted = backup_times(archive, cluster)?.len() < times.len();
    if is_deleted {
        tracing::warn!(taken_ms = oldest_ms, "deleted the oldest backup to free disk space");
    }
    Ok(is_deleted)
}

/// Lists the incremental backups, newest first. Single-file backups are manual.
pub(super) fn backup_times(archive: &Archive, cluster: &str) -> Result<Vec<u64>, JobFailure> {
    let backups = archive.list(Some(cluster))?.into_iter();
    Ok(backups.filter(|it| it.incremental).map(|it| it.taken_ms).collect())
}

/// Returns the time of the backup that must stay, and that of the oldest one that has not expired.
/// Returns `None` unless the location has a backup that is presumed good. `times` is newest first.
///
/// A period without backups counts as [`AGE_MAX`] at most. A clock that jumps ahead, or a long
/// outage, therefore does not expire the whole history at once.
fn expiry(
    times: &[u64],
    report: &BackupReport,
    now: LogTime,
    retention: Millis,
) -> Option<(u64, u64)> {
    let kept_ms = report.newest.map(|it| it.taken_ms).filter(|it| times.contains(it))?;
    if report.check.as_ref().is_some_and(|check| check.error.is_some()) {
        return None;
    }
    let (mut age_ms, mut later_ms, mut since_ms) = (0, now.0, kept_ms);
    for taken_ms in times.iter().copied().filter(|it| *it <= now.0) {
        age_ms += (later_ms - taken_ms).min(AGE_MAX.0);
        if age_ms > retention.0 {
            break;
        }
        (later_ms, since_ms) = (taken_ms, taken_ms.min(kept_ms));
    }
    Some((kept_ms, since_ms))
}

#[cfg(test)]
mod tests {
    use acd::features::backups::limits::LOCAL_KEEP;
    use acd::features::backups::{RestoreCheck, SavedBackup};

    use super::*;

    const HOUR_MS: u64 = 3_600_000;

    fn report(newest_h: u64) -> BackupReport {
        let newest = Some(SavedBackup { taken_ms: newest_h * HOUR_MS, ..Default::default() });
        BackupReport { newest, ..Default::default() }
    }

    /// Returns the hours of the backups that remain at `now_h`.
    fn remaining(hours: &[u64], report: &BackupReport, now_h: u64) -> Vec<u64> {
        let times: Vec<_> = hours.iter().map(|hour| hour * HOUR_MS).collect();
        let expiry = expiry(&times, report, LogTime(now_h * HOUR_MS), LOCAL_KEEP);
        let since_ms = expiry.map_or(0, |(_, since_ms)| since_ms);
        hours.iter().copied().filter(|hour| hour * HOUR_MS >= since_ms).collect()
    }

    #[test]
    fn backups_expire_after_the_retention() {
        let hours = [84, 72, 60, 48, 36, 24, 12, 0];
        assert_eq!(remaining(&hours, &report(84), 85), hours[..6]);
    }

    #[test]
    fn clock_jump_keeps_recent_history() {
        assert_eq!(remaining(&[9_000, 72, 60, 48, 36, 24], &report(9_000), 9_000).len(), 5);
        assert_eq!(remaining(&[72, 60, 48, 36, 24], &report(72), 9_000), [72, 60, 48, 36]);
    }

    #[test]
    fn backup_from_a_wrong_clock_displaces_none() {
        assert_eq!(remaining(&[9_000, 24, 12], &report(24), 24), [9_000, 24, 12]);
    }

    #[test]
    fn nothing_expires_without_a_good_backup() {
        let hours = [120, 96, 72, 48, 24, 0];
        let check = Some(RestoreCheck { error: Some("damaged".into()), ..Default::default() });
        let unrestorable = BackupReport { check, ..report(120) };
        for report in [BackupReport::default(), report(121), unrestorable] {
            assert_eq!(remaining(&hours, &report, 121), hours);
        }
    }

    #[test]
    fn deleted_backup_leaves_the_report() {
        let mut report = report(24);
        Inventory { times: vec![9, 5], is_off_site: false, is_on_node_machine: false }
            .apply_to(&mut report);
        assert_eq!((report.newest, report.count, report.oldest_ms), (None, 2, Some(5)));
    }
}
