//! Recordings at the off-site destination.
//!
//! Recordings are too large to belong to each backup, so all backups share one copy of each part.
//! After every off-site backup, a *pass* compares that copy with a holder:
//!
//! | the part is | the pass |
//! |---|---|
//! | in both places | reads back a sample, and replaces damaged copies |
//! | only on the holder | uploads it, if the settings include recordings |
//! | only off-site, and expired or erased | retires it, and deletes it once the earlier backups have expired |
//! | only off-site, and still kept | restores it to the holder |
//!
//! Only retention and erasure delete a part, never its absence from a holder. A restored cluster
//! thus gets its recordings back in the background, without those that its lists erase.

mod objects;
mod pass;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acd::features::backups::RecordingCopies;
use backup::Archive;
use i18n::{Language, tr};

use self::objects::{ObjectKind, RecordingObjects};
use self::pass::{BackupTimes, Pass, PassOutcome};
use super::failure::JobFailure;
use super::location::Location;
use super::space::{BACKUP_RESERVE_PERCENT, MINIMAL_RESERVE_PERCENT, Reserve};
use super::wait_for;
use super::worker::{self, Priority};
use crate::api::BackupAccess;
use crate::backup::destination_directory;
use crate::holder_status::HolderSlot;

/// The share of a directory's volume that recordings leave to the backups themselves.
const HEADROOM_PERCENT: u64 = 4;
/// The delay after a failed pass. It doubles with each further failure.
const RETRY_DELAY_MIN: Duration = Duration::from_secs(2);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(1_800);
/// The delay from which failures are an alarm. Earlier ones may be a holder's restart.
const ALARM_DELAY: Duration = Duration::from_secs(60);

/// Raises the alarm about this node. Dropping it clears the alarm.
struct FailureFlag(Arc<HolderSlot>);

impl FailureFlag {
    fn set(&self, has_failed: bool) {
        self.0.has_failed_backup.store(has_failed, Ordering::Relaxed);
    }
}

impl Drop for FailureFlag {
    fn drop(&mut self) {
        self.set(false);
    }
}

/// Runs a pass after each backup of an off-site `location`, until the future is dropped.
pub(super) async fn run(location: &Arc<Location>) {
    if location.is_local() {
        return;
    }
    let flag = FailureFlag(location.scheduler.node.own_vitals().holder.clone());
    let (mut completed, mut delay) = (None, RETRY_DELAY_MIN);
    loop {
        let times = wait_for(|| backup_times(location).filter(|it| Some(*it) != completed)).await;
        match run_pass(location.clone(), times).await {
            Ok(outcome) => {
                let damaged = outcome.as_ref().map_or(0, |it| it.damaged);
                flag.set(damaged > 0);
                let why = || tr!("scheduler-recordings-damaged", count = damaged);
                let error = (damaged > 0).then(|| Language::English.scope(why));
                let compared_ms = Some(location.scheduler.node.now().0);
                location.report().recordings = outcome.map(|outcome| {
                    tracing::info!(?outcome, "compared the off-site recordings with a holder");
                    RecordingCopies { compared_ms, parts: outcome.kept, error }
                });
                (completed, delay) = (Some(times), RETRY_DELAY_MIN);
            }
            Err(JobFailure { detail, .. }) => {
                tracing::warn!(why = detail, "off-site backup of recordings failed; will retry");
                if delay >= ALARM_DELAY {
                    flag.set(true);
                    location.report().recordings.get_or_insert_default().error = Some(detail);
                }
                tokio::time::sleep(delay).await;
                delay = RETRY_DELAY_MAX.min(2 * delay);
            }
        }
    }
}

fn backup_times(location: &Location) -> Option<BackupTimes> {
    let restore = location.scheduler.read(|centre| {
        centre.last_restore().map(|restore| (restore.taken_ms, restore.restored_ms))
    });
    let report = location.report();
    let (newest_ms, oldest_ms) = (report.newest?.taken_ms, report.oldest_ms?);
    Some(BackupTimes { newest_ms, oldest_ms, restore })
}

/// Deletes all recordings of a former destination. Returns `false` if some are locked. Blocks.
pub(super) fn delete_all(location: &Location, archive: &Archive) -> Result<bool, JobFailure> {
    let (keys, mut is_empty) = (location.scheduler.keys()?, true);
    let objects = RecordingObjects::new(archive.storage(), &keys, &location.scheduler.cluster);
    for day in objects.days()? {
        for part in objects.parts(day)?.values() {
            is_empty &= objects.delete(part, ObjectKind::Transcribed)?;
        }
        if is_empty {
            objects.remove_day(day)?;
        }
    }
    Ok(is_empty)
}

/// Returns `None` if the destination neither has nor receives recordings.
async fn run_pass(
    location: Arc<Location>,
    times: BackupTimes,
) -> Result<Option<PassOutcome>, JobFailure> {
    let access = BackupAccess::new(&location.scheduler.node);
    let settings = location.off_site.as_ref().and_then(|off_site| off_site.settings.as_ref());
    let uploads = settings.is_some_and(|settings| settings.recordings);
    worker::run(Priority::Background, move |worker| {
        let (scheduler, archive) = (&location.scheduler, location.open()?);
        let keys = scheduler.keys()?;
        let objects = RecordingObjects::new(archive.storage(), &keys, &scheduler.cluster);
        let days = objects.days()?;
        if !uploads && days.is_empty() {
            return Ok(None);
        }
        let percent = match location.is_on_node_machine() {
            true => BACKUP_RESERVE_PERCENT + HEADROOM_PERCENT,
            false => MINIMAL_RESERVE_PERCENT + HEADROOM_PERCENT,
        };
        let directory = location.off_site.as_ref().and_then(destination_directory);
        let worker = worker.with_reserve(directory.map(|dir| Reserve::new(dir, percent)));
        Pass::new(objects, access?, worker, times, uploads).run(days).map(Some)
    })
    .await
}
