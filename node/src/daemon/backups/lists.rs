//! Rewrites a location's list of erasures, objections and revocations after each change.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::time::LogTime;
use backup::Epoch;
use futures::future::BoxFuture;
use i18n::{Language, tr};
use openraft_rt::AsyncRuntime;
use tokio::time::{sleep, timeout};

use super::POLL_INTERVAL;
use super::failure::JobFailure;
use super::location::Location;
use super::schedule::ATTEMPTS_BEFORE_REPORT;
use super::worker::{self, Priority};
use crate::backup::list::{ListVersion, build_list};
use crate::node::Node;

/// The pause after an attempt, which batches frequent changes.
const WRITE_INTERVAL: Duration = Duration::from_secs(10);
/// The duration of one attempt after which the list is reported as outdated.
const WRITE_DEADLINE: Duration = Duration::from_secs(45);

/// Runs until the future is dropped.
pub(super) async fn run(location: &Arc<Location>) {
    let (scheduler, name) = (&location.scheduler, location.name());
    let (mut written, mut failures) = (None, 0);
    let report_failure = |failure: JobFailure| {
        let failure = failure.into_reported(scheduler.node.now());
        let mut report = location.report();
        if report.list_failure.as_ref().is_none_or(|it| it.detail != failure.detail) {
            tracing::warn!(location = name, error = failure.detail, "backup list is outdated");
            report.list_failure = Some(failure);
        }
    };
    loop {
        sleep(POLL_INTERVAL).await;
        // A node without the key mirrors a voter's list.
        if location.report().count == 0 || !scheduler.has_key() {
            continue;
        }
        let version = Some(scheduler.read(ListVersion::of));
        if version == written {
            continue;
        }
        let Some(as_of) = current_as_of(location, written.is_some()).await else { continue };
        let mut write = pin!(write(location.clone(), as_of));
        let result = match timeout(WRITE_DEADLINE, &mut write).await {
            Ok(result) => result,
            Err(_) => {
                let why = Language::English.scope(|| tr!("scheduler-list-stalled").to_string());
                report_failure(JobFailure::other(why));
                write.await
            }
        };
        match result {
            Ok(()) => {
                (written, failures) = (version, 0);
                let mut report = location.report();
                (report.list_ms, report.list_failure) = (Some(as_of.0), None);
            }
            Err(failure) => {
                failures += 1;
                if failures >= ATTEMPTS_BEFORE_REPORT || !failure.may_be_transient() {
                    report_failure(failure);
                }
            }
        }
        sleep(WRITE_INTERVAL).await;
    }
}

/// Returns the time up to which this node's state has all changes, or `None` if the node must not
/// write the list. A restore applies the list with the latest such time.
async fn current_as_of(location: &Location, has_written: bool) -> Option<LogTime> {
    let scheduler = &location.scheduler;
    let now = scheduler.node.now();
    if scheduler.node.has_quorum() && catch_up(&scheduler.node).await {
        return Some(now);
    }
    // Without a quorum, another node may be the uploader. After a restart, the state may be older
    // than the stored list.
    (location.is_local() && has_written).then(|| scheduler.read(|centre| centre.now()))
}

/// Returns whether the node has caught up. Generic and boxed, so that rustc can prove it `Send`.
fn catch_up<RT: AsyncRuntime>(node: &Node<RT>) -> BoxFuture<'_, bool> {
    Box::pin(async move { node.catch_up().await.is_ok() })
}

async fn write(location: Arc<Location>, as_of: LogTime) -> Result<(), JobFailure> {
    let list = build_list(&location.scheduler.node).await?;
    let epoch = location.scheduler.read(|centre| Epoch::of(centre, as_of.0));
    let job = worker::run(Priority::Normal, move |worker| {
        let (scheduler, archive) = (&location.scheduler, location.open()?);
        let keys = scheduler.keys()?;
        let mut progress = worker.with_reserve(location.minimal_reserve());
        Ok(archive.write_list(&list, epoch, as_of.0, &keys, &mut progress)?)
    });
    job.await.map(drop)
}
