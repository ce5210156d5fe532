//! Stores a dashboard snapshot every 10 s for the timeline.
//!
//! Each node stores its own view. A node without a leader stores nothing, since its view may be
//! stale, and later fetches that period from its peers.
//!
//! The snapshots also restore the counter samples that a restarted or new node lacks.

use std::sync::Arc;
use std::time::Duration;

use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};
use prost::Message;
use proto::api::v1 as api;
use storage::dashboard_snapshots::StoredDashboardSnapshot;
use storage::records::RecordStore;
use tonic::Status;

use super::wait_reasons::wait_reasons;
use crate::api::reads::live::{cluster, queues};
use crate::api::reads::service::freshness::is_current;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::node::Node;
use crate::replica::SAMPLE_INTERVAL;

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
        restore_samples(reads.node()).await;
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

/// Fills gaps in the counter samples from stored snapshots, which may arrive from peers at any time.
async fn restore_samples<RT: AsyncRuntime>(node: &Node<RT>) {
    let (state, store) = (node.state().clone(), node.dashboard_snapshots().clone());
    let freshness = node.freshness();
    let now = node.current_as_of(freshness, state.view().centre());
    let gaps = state.samples().gaps(now);
    if gaps.is_empty() {
        return;
    }
    let restored = RT::spawn_blocking(move || {
        for gap in gaps {
            let count = gap.end.since(gap.start).0.div_ceil(SAMPLE_INTERVAL.0);
            // The snapshot at the start of the gap is sampled already.
            let snapshots = store.sample(LogTime(gap.start.0 + 1)..gap.end, count);
            if !snapshots.is_empty() {
                let board = state.view().centre().board();
                let decode =
                    |stored: StoredDashboardSnapshot| api::Screen::decode(stored.encoded).ok();
                state.samples().restore(&board, snapshots.into_iter().filter_map(decode));
            }
        }
    });
    // The task fails only when the node is stopping.
    let _ = restored.await;
}

/// Returns the current dashboard snapshot, or `None` if this node's view is stale.
async fn capture_snapshot<RT: AsyncRuntime>(
    reads: &ReadsService<RT>,
) -> Result<Option<api::Screen>, Status> {
    let state = reads.node().state().clone();
    let scan = reads.scan(
        Viewer::Unscoped,
        false,
        |centre, _| Ok(cluster::basic_status(centre)),
        move |board, scope, in_state| {
            let window = state.samples().window(board);
            let cluster = cluster::with_sites(board, scope, &window, in_state);
            (cluster, queues::statuses(board, scope, &window, None), wait_reasons(board, &state))
        },
    );
    let (freshness, (mut cluster, queues, wait_reasons)) = scan.await?;
    if !is_current(&freshness) || freshness.halted.is_some() {
        return Ok(None);
    }
    cluster::add_local_data(&mut cluster, reads.node(), &freshness);
    cluster.tokens.clear();
    Ok(Some(api::Screen {
        freshness: Some(freshness),
        cluster: Some(cluster),
        queues,
        wait_reasons,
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
