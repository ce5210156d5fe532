//! The upkeep of former off-site destinations, on the uploader.
//!
//! A former destination's list stays current, and its backups expire with its retention. They expire
//! only as far as later backups replace them, so a centre whose backups fail keeps its last ones.
//! After the last backup, the lists and recordings go too, and the destination leaves the state.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::features::backups::OffSiteBackups;
use futures::future::{join_all, select};
use i18n::tr;
use tokio::time::timeout;

use super::failure::JobFailure;
use super::location::Location;
use super::rotation::backup_times;
use super::schedule::ATTEMPTS_BEFORE_REPORT;
use super::worker::{self, Priority, Worker};
use super::{Scheduler, copies, lists, recordings, reports, wait_for};

/// The delay before a retry, until the failure is reported.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// The time between two passes without a new backup. Locks end, and failures are repaired, meanwhile.
const PASS_INTERVAL: Duration = Duration::from_mins(10);

/// The result of a pass.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Remains {
    Backups,
    /// Lists, recordings or unused objects.
    Leftovers,
    Nothing,
}

/// Runs until the future is dropped.
pub(super) async fn run(scheduler: &Arc<Scheduler>) {
    let assigned = || {
        scheduler.read(|centre| match centre.backup_uploader() == Some(scheduler.id()) {
            true => centre.former_backup_destinations().to_vec(),
            false => Vec::new(),
        })
    };
    let revisions = |all: &[OffSiteBackups]| Vec::from_iter(all.iter().map(|it| it.revision));
    loop {
        let former = wait_for(|| Some(assigned()).filter(|it| !it.is_empty())).await;
        let started = revisions(&former);
        let locations =
            Vec::from_iter(former.into_iter().map(|it| Location::off_site(scheduler, it)));
        {
            let upkeep = pin!(join_all(locations.iter().map(maintain)));
            let changed = pin!(wait_for(|| (revisions(&assigned()) != started).then_some(())));
            select(upkeep, changed).await;
        }
        for location in locations {
            if is_abandoned(&location) {
                mark_final_list(location).await;
            }
        }
    }
}

async fn maintain(location: &Arc<Location>) {
    let finish = async {
        {
            let expiry = pin!(repeat_passes(location, false));
            let updates = pin!(async { tokio::join!(lists::run(location), copies::run(location)) });
            select(expiry, updates).await;
        }
        repeat_passes(location, true).await;
        location.report().is_finished = true;
    };
    tokio::join!(finish, reports::run(location));
}

/// Runs a pass after each new backup, until no backup remains or, if it `clears`, nothing.
async fn repeat_passes(location: &Arc<Location>, clears: bool) {
    let (scheduler, mut failures) = (&location.scheduler, 0);
    loop {
        wait_for(|| scheduler.is_current().then_some(())).await;
        let (replacement_ms, shared) = (newest_replacement_ms(scheduler), location.clone());
        let job = move |worker| pass(&shared, replacement_ms, clears, worker);
        let mut pause = PASS_INTERVAL;
        match worker::run(Priority::Normal, job).await {
            Ok(remains) => {
                (failures, location.report().failure) = (0, None);
                if remains == Remains::Nothing || (remains == Remains::Leftovers && !clears) {
                    return;
                }
            }
            Err(failure) => {
                tracing::warn!(error = failure.detail, "upkeep of a former destination failed");
                failures += 1;
                if failures < ATTEMPTS_BEFORE_REPORT && failure.may_be_transient() {
                    pause = RETRY_DELAY;
                } else {
                    location.report().failure = Some(failure.into_reported(scheduler.node.now()));
                }
            }
        }
        let has_changed = || (newest_replacement_ms(scheduler) != replacement_ms).then_some(());
        let _ = timeout(pause, wait_for(has_changed)).await;
    }
}

/// Returns the time of the newest backup at the current destination or, without one, on any node.
fn newest_replacement_ms(scheduler: &Scheduler) -> Option<u64> {
    scheduler.read(|centre| match centre.off_site_backups() {
        Some(current) => Some(current.report.as_ref()?.newest?.taken_ms),
        None => centre.backup_reports().filter_map(|it| Some(it.newest?.taken_ms)).max(),
    })
}

/// Deletes the expired backups and, if it `clears`, what remains after the last. Blocks.
fn pass(
    location: &Location,
    replacement_ms: Option<u64>,
    clears: bool,
    mut worker: Worker,
) -> Result<Remains, JobFailure> {
    let (cluster, archive) = (&location.scheduler.cluster, location.open()?);
    let mut times = backup_times(&archive, cluster)?;
    if times.is_empty() && location.report().count > 0 {
        // The directory may be the mount point of a missing share.
        return Err(JobFailure::other(tr!("scheduler-former-backups-missing")));
    }
    let (mut expired, mut remains) = (Ok(()), Remains::Leftovers);
    match replacement_ms {
        // The current destination is the same storage under another name.
        Some(newest_ms) if times.contains(&newest_ms) => return Ok(Remains::Nothing),
        Some(newest_ms) => {
            let since_ms = newest_ms.saturating_sub(location.retention().0);
            expired = archive.expire_before(cluster, since_ms, &mut worker);
            times = backup_times(&archive, cluster)?;
        }
        None if !archive.files()?.iter().any(|file| file.name.contains(cluster)) => {
            remains = Remains::Nothing;
        }
        None => {}
    }
    {
        let mut report = location.report();
        (report.count, report.oldest_ms) = (times.len() as u32, times.last().copied());
        report.newest.take_if(|newest| !times.contains(&newest.taken_ms));
    }
    expired?;
    if !times.is_empty() {
        return Ok(Remains::Backups);
    }
    if clears
        && replacement_ms.is_some()
        && recordings::delete_all(location, &archive)?
        && archive.clear(cluster, &mut worker)?
    {
        remains = Remains::Nothing;
    }
    Ok(remains)
}

/// Returns whether an administrator has removed the destination from the state.
fn is_abandoned(location: &Location) -> bool {
    let place = |off_site: &OffSiteBackups| {
        off_site.settings.clone().map(|settings| (settings.destination, settings.endpoint))
    };
    let is_known = location.scheduler.read(|centre| {
        let mut known = centre.former_backup_destinations().iter().chain(centre.off_site_backups());
        known.any(|it| place(it) == location.off_site.as_ref().and_then(place))
    });
    !is_known && !location.report().is_finished
}

async fn mark_final_list(location: Arc<Location>) {
    let marked = worker::run(Priority::Normal, move |mut worker| {
        let (scheduler, archive) = (&location.scheduler, location.open()?);
        let epoch = scheduler.read(|centre| centre.epoch());
        Ok(archive.mark_final_list(&scheduler.cluster, epoch, &mut worker)?)
    });
    if let Err(failure) = marked.await {
        tracing::warn!(error = failure.detail, "failed to mark an abandoned destination's list");
    }
}
