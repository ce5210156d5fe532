//! Stores a dashboard snapshot every 10 s for the timeline.
//!
//! Each node stores its own view. A node without a leader stores nothing, since its view may be
//! stale, and later fetches that period from its peers.

use std::sync::Arc;
use std::time::Duration;

use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};
use prost::Message;
use proto::api::v1 as api;
use storage::dashboard_snapshots::StoredDashboardSnapshot;
use storage::records::RecordStore;
use tonic::Status;

use crate::api::reads::live::{cluster, queues};
use crate::api::reads::service::freshness::is_current;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::node::Node;

/// Interval between dashboard snapshots.
const SNAPSHOT_INTERVAL: Duration = Duration::from_secs(10);
/// Delay before the first dashboard snapshot after startup, kept short to capture the initial
/// state.
const FIRST_SNAPSHOT_DELAY: Duration = Duration::from_secs(1);

/// Stores dashboard snapshots until the future is dropped.
pub async fn store_dashboard_snapshots<RT: AsyncRuntime>(
    node: Node<RT>,
    records: Arc<RecordStore>,
) {
    let reads = ReadsService::new(node, records);
    // Wait for log replay to finish; snapshots for that period were stored before the restart.
    reads.node().streams().wait_admitting().await;
    let mut every = FIRST_SNAPSHOT_DELAY;
    let mut next = RT::Instant::now() + every;
    loop {
        RT::sleep_until(next).await;
        // Skip missed ticks rather than catching up.
        let started = RT::Instant::now().max(next);
        match capture_snapshot(&reads).await {
            Ok(Some(screen)) => {
                every = SNAPSHOT_INTERVAL;
                store_snapshot(&reads, screen).await;
            }
            // Do not store a stale view.
            Ok(None) => {}
            Err(why) => tracing::debug!(%why, "dashboard snapshot skipped"),
        }
        next = started + every;
    }
}

/// Returns the current dashboard snapshot, or `None` if this node's view is stale.
async fn capture_snapshot<RT: AsyncRuntime>(
    reads: &ReadsService<RT>,
) -> Result<Option<api::Screen>, Status> {
    let scan = reads.scan(
        Viewer::Unscoped,
        false,
        |centre, _| Ok(cluster::basic_status(centre)),
        |board, scope, in_state| {
            (cluster::with_sites(board, scope, in_state), queues::statuses(board, scope, None))
        },
    );
    let (freshness, (mut cluster, queues)) = scan.await?;
    if !is_current(&freshness) || freshness.halted.is_some() {
        return Ok(None);
    }
    cluster::add_local_data(&mut cluster, reads.node(), &freshness);
    cluster.tokens.clear();
    Ok(Some(api::Screen {
        freshness: Some(freshness),
        cluster: Some(cluster),
        queues,
        wait_reasons: Vec::new(),
    }))
}

async fn store_snapshot<RT: AsyncRuntime>(reads: &ReadsService<RT>, screen: api::Screen) {
    let at = LogTime(screen.freshness.as_ref().map_or(0, |freshness| freshness.now_ms));
    let screens = reads.node().dashboard_snapshots().clone();
    let stored = RT::spawn_blocking(move || {
        screens
            .add_snapshot(StoredDashboardSnapshot { at, encoded: screen.encode_to_vec().into() })?;
        screens.expire(at)
    });
    if let Ok(Err(error)) = stored.await {
        tracing::warn!(%error, "failed to store dashboard snapshots");
    }
}
