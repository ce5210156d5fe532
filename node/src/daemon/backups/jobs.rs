//! Runs the jobs of a location, one at a time, as its schedule makes them due.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::failure::JobFailure;
use super::location::Location;
use super::schedule::{Conditions, Job, Origin, Records, Schedule, VoterBackups};
use super::worker::{self, Priority, Worker};
use super::{POLL_INTERVAL, Scheduler, check, mirror, rotation, save};
use crate::api::has_recoverable_gap;

/// The time between two searches for gaps, which visit every record file's entry.
const RECORDS_CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Runs until the future is dropped. A node without a quorum takes and deletes no backups.
pub(super) async fn run(location: &Arc<Location>) {
    let (scheduler, started) = (&location.scheduler, Instant::now());
    let mut schedule = Schedule::new(location.is_local(), &location.report());
    let (mut records, mut records_checked) = (completeness(scheduler), started);
    loop {
        if records_checked.elapsed() >= RECORDS_CHECK_INTERVAL {
            (records, records_checked) = (completeness(scheduler), Instant::now());
        }
        let conditions = conditions(location, started, records);
        let is_ready = scheduler.is_current() && !awaits_registration(location);
        let job = is_ready.then(|| schedule.next(&mut location.report(), conditions)).flatten();
        let ended =
            || Conditions { uptime: started.elapsed(), now: scheduler.node.now(), ..conditions };
        match job {
            None => sleep(POLL_INTERVAL).await,
            Some(Job::Rotate) => {
                let report = location.report().clone();
                let rotate = move |location: &Arc<Location>, worker: &Worker| {
                    rotation::rotate(location, &report, conditions.now, worker)
                };
                let result = execute(location, "rotate", Priority::Normal, rotate).await;
                let mut report = location.report();
                let result = result.map(|inventory| inventory.apply_to(&mut report));
                schedule.on_rotated(&mut report, result, ended());
            }
            Some(Job::Save { is_requested }) => {
                let priority = if is_requested { Priority::Normal } else { Priority::Background };
                let result = execute(location, "save", priority, save::save).await;
                if let Ok(saved) = &result {
                    let (index, bytes) = (saved.index, saved.written_bytes);
                    let (location, is_incomplete) = (location.name(), saved.is_incomplete);
                    tracing::info!(location, index, bytes, is_incomplete, "saved a backup");
                }
                schedule.on_saved(&mut location.report(), result, ended());
            }
            Some(Job::Mirror(voter)) => {
                let copy = move |location: &Arc<Location>, worker: &Worker| {
                    // The voter's directory may not exist yet.
                    if voter.newest.is_none() {
                        return Ok((None, None));
                    }
                    mirror::mirror(location, voter.node, worker).map(|it| (it.taken_ms, it.list_ms))
                };
                let result = execute(location, "mirror", Priority::Normal, copy).await;
                schedule.on_mirrored(&mut location.report(), voter, result, ended());
            }
            Some(Job::Check(backup)) => {
                let restore = move |location: &Arc<Location>, worker: &Worker| {
                    check::check(location, backup.taken_ms, worker)
                };
                let result = execute(location, "check", Priority::Background, restore).await;
                if result.is_ok() {
                    let (location, index) = (location.name(), backup.index);
                    tracing::info!(location, index, "restore check passed");
                }
                schedule.on_checked(&mut location.report(), backup, result, ended());
            }
        }
    }
}

/// Returns whether the state has yet to record that the destination is in use. Without that record, a
/// change of the destination would forget its backups.
fn awaits_registration(location: &Location) -> bool {
    let is_reached = location.report().is_reached;
    is_reached && location.scheduler.read(|it| it.off_site_backups().is_none_or(|it| !it.is_used))
}

/// Runs a job on a worker thread, and logs its failure.
async fn execute<T: Send + 'static>(
    location: &Arc<Location>,
    job: &'static str,
    priority: Priority,
    work: impl FnOnce(&Arc<Location>, &Worker) -> Result<T, JobFailure> + Send + 'static,
) -> Result<T, JobFailure> {
    let shared = location.clone();
    worker::run(priority, move |worker| work(&shared, &worker)).await.inspect_err(|failure| {
        let (location, error) = (location.name(), &failure.detail);
        tracing::warn!(location, job, error, "backup job failed");
    })
}

fn conditions(location: &Location, started: Instant, records: Records) -> Conditions {
    let scheduler = &location.scheduler;
    let (rank, request) = scheduler.read(|centre| {
        let earlier = centre.members().filter(|(node, _)| node.id < scheduler.id());
        (earlier.count() as u32, centre.backup_request())
    });
    let origin = match scheduler.has_key() {
        true => Origin::Own(records),
        false if location.is_local() => uploader(scheduler).map_or(Origin::None, Origin::Voter),
        false => Origin::None,
    };
    Conditions { uptime: started.elapsed(), now: scheduler.node.now(), rank, request, origin }
}

fn completeness(scheduler: &Scheduler) -> Records {
    if scheduler.node.records().unavailable().is_empty() {
        Records::Complete
    } else if has_recoverable_gap(&scheduler.node) {
        Records::Backfilling
    } else {
        Records::Lost
    }
}

/// Returns the report of the voter to mirror. The uploader is reachable, and rarely changes, which
/// matters because each node has its own record files.
fn uploader(scheduler: &Scheduler) -> Option<VoterBackups> {
    scheduler.read(|centre| {
        let node = centre.backup_uploader().filter(|node| *node != scheduler.id())?;
        let report = centre.node_backups(node)?.report.as_ref()?;
        let (newest, list_ms, request) = (report.newest, report.list_ms, report.request);
        Some(VoterBackups { node: node.0, newest, list_ms, request })
    })
}
