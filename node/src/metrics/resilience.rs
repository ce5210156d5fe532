//! The number of single points of failure.
//!
//! An assessment can outlast a scrape's timeout. A scrape therefore returns the latest result and
//! wakes a task, which assesses the centre again only if an input has changed.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::level;
use monitoring::MetricsWriter;
use openraft_rt::AsyncRuntime;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::api::SinglePoints;
use crate::config::Timing;
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// The shortest pause between two assessments.
const PAUSE_MIN: Duration = Duration::from_secs(60);
/// The pause after an assessment as a multiple of its duration, which limits it to 1 % of a core.
const PAUSE_FACTOR: u32 = 100;
/// How long after its refresh was due a count is still exported.
const GRACE_PERIOD: Duration = Duration::from_secs(600);

/// The latest count of single points of failure. Clones share it.
#[derive(Clone, Default)]
pub struct ResilienceGauge {
    scraped: Arc<Notify>,
    /// The count, and when it expires.
    latest: Arc<Mutex<Option<(usize, Instant)>>>,
}

impl ResilienceGauge {
    fn latest(&self) -> MutexGuard<'_, Option<(usize, Instant)>> {
        // No code under this lock panics.
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn write(&self, page: &mut MetricsWriter<'_>) -> fmt::Result {
        self.scraped.notify_one();
        let current = self.latest().filter(|(_, expiry)| Instant::now() < *expiry);
        page.write_gauge(
            "quorumcall_single_points_of_failure",
            "Number of single failures that `quorumcall resilience` rates as critical. Refreshed \
             after a scrape, at most once a minute. Absent at first, and below feature level 6.",
            current.and_then(|(count, _)| i64::try_from(count).ok()),
        )
    }

    /// Refreshes the count after scrapes, until the future is dropped.
    pub(crate) async fn refresh(self, node: Node<TokioRuntime>, timing: Timing) {
        let mut previous = None;
        loop {
            self.scraped.notified().await;
            if node.state().view().centre().version() < level::SERVICE_HEALTH {
                continue;
            }
            let (started, node) = (Instant::now(), node.clone());
            let assess = move || SinglePoints::assess(&node, timing, previous);
            // An error means that the node is shutting down.
            let Ok(result) = TokioRuntime::spawn_blocking(assess).await else { return };
            let warn =
                |error: &_| tracing::warn!(%error, "failed to count single points of failure");
            previous = result.inspect_err(warn).ok();
            let pause = PAUSE_MIN.max(started.elapsed() * PAUSE_FACTOR);
            *self.latest() = previous.map(|it| (it.count, Instant::now() + pause + GRACE_PERIOD));
            TokioRuntime::sleep(pause).await;
        }
    }
}
