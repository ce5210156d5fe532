//! Marks the restored copies of this cluster that write to its off-site destination.

use std::sync::Arc;
use std::time::Duration;

use backup::Epoch;

use super::location::Location;
use super::worker::{self, Priority};

/// For how long a copy can pass for this cluster's successor. Each check lists the destination.
const CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// Runs until the future is dropped.
pub(super) async fn run(location: &Arc<Location>) {
    if location.is_local() {
        return;
    }
    let scheduler = &location.scheduler;
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        // Without a quorum, this node may be a remnant, and the later epoch its true successor.
        if !scheduler.is_current() {
            continue;
        }
        let now = scheduler.node.now();
        let (epoch, location) =
            (scheduler.read(|centre| Epoch::of(centre, now.0)), location.clone());
        let marked = worker::run(Priority::Normal, move |mut worker| {
            Ok(location.open()?.mark_copies(&location.scheduler.cluster, epoch, &mut worker)?)
        });
        if let Err(failure) = marked.await {
            // Backups and lists raise the alarm for an unusable destination.
            tracing::debug!(error = failure.detail, "failed to check the destination for copies");
        }
    }
}
