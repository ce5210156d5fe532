//! Automatic backups, to this node's own directory and to the off-site destination.
//!
//! Each [location](Location) has three loops, so that a slow backup delays neither the list nor a
//! report, and a stalled destination does not affect the node's own backups:
//!
//! ```text
//! jobs      schedule ─▶ save (or mirror), rotation, check ─┐
//! lists     erasures, objections, revocations              ├─▶ the location's report
//! reports   the replicated state ◀─────────────────────────┘
//! ```
//!
//! The loops only read the state and wait. All file and S3 access runs on a `worker` thread.

mod check;
mod copies;
mod failure;
mod former;
mod jobs;
mod key;
mod lists;
mod location;
mod machine;
mod mirror;
mod recordings;
mod reports;
mod rotation;
mod save;
mod schedule;
mod scheduler;
mod space;
mod worker;

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::features::backups::OffSiteBackups;
use acd::level::AUTOMATIC_BACKUPS;
use backup::Archive;

use self::location::Location;
pub(super) use self::scheduler::Scheduler;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Takes backups until the future is dropped, which also cancels the running jobs.
pub(super) async fn run(scheduler: Arc<Scheduler>) {
    check::remove_leftovers(&scheduler).await;
    wait_for(|| is_enabled(&scheduler).then_some(())).await;
    // The first report must not disown a stored key.
    key::reconcile(&scheduler, Duration::ZERO).await;
    tokio::join!(
        key::run(&scheduler),
        maintain(Location::local(&scheduler)),
        upload_when_assigned(&scheduler),
        former::run(&scheduler),
    );
}

/// Marks the list of a removed node as final, so that no restore takes it for current, and deletes the
/// node's copy of a generated key.
pub(super) async fn on_removed(scheduler: Arc<Scheduler>) {
    let finished = worker::run(worker::Priority::Normal, move |mut worker| {
        if scheduler.backups_dir.is_dir() {
            let (archive, epoch) =
                (Archive::directory(&scheduler.backups_dir), scheduler.read(|it| it.epoch()));
            archive.mark_final_list(&scheduler.cluster, epoch, &mut worker)?;
        }
        key::delete_unless_last(&scheduler)
    });
    if let Err(failure) = finished.await {
        let error = failure.detail;
        tracing::error!(error, "failed to retire this node's backups: delete them manually");
    }
}

/// Returns whether the upgrade is finalised, and this node has caught up with the cluster.
fn is_enabled(scheduler: &Scheduler) -> bool {
    let is_member = scheduler.read(|centre| {
        // In a replay, clients set the time.
        centre.version() >= AUTOMATIC_BACKUPS
            && !centre.is_replay()
            && centre.node(scheduler.id()).is_some()
    });
    is_member && scheduler.is_current()
}

async fn maintain(location: Arc<Location>) {
    tokio::join!(
        jobs::run(&location),
        lists::run(&location),
        reports::run(&location),
        recordings::run(&location),
        copies::run(&location),
    );
}

/// Maintains the off-site backups while this node is the uploader. Starts afresh when the
/// destination's settings or secret change.
async fn upload_when_assigned(scheduler: &Arc<Scheduler>) {
    let assignment = || {
        scheduler.read(|centre| {
            let is_uploader = centre.backup_uploader() == Some(scheduler.id());
            centre.off_site_backups().filter(|_| is_uploader).cloned()
        })
    };
    loop {
        let off_site = wait_for(assignment).await;
        let revision = off_site.revision;
        let is_same = |current: OffSiteBackups| current.revision == revision;
        let uploads = pin!(maintain(Location::off_site(scheduler, off_site)));
        let changed = pin!(wait_for(|| (!assignment().is_some_and(is_same)).then_some(())));
        futures::future::select(uploads, changed).await;
    }
}

async fn wait_for<T>(poll: impl Fn() -> Option<T>) -> T {
    loop {
        if let Some(value) = poll() {
            return value;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
