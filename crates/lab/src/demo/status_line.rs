//! The one-line status shown when there is no console.

use i18n::{localise_static, tr};
use proto::api::v1::SiteStatus;
use tokio::time::Instant;

use super::tracking::cluster_view::{ClusterView, state_label};
use super::tracking::ledger::ContactCounts;
use super::tracking::shared_state::SharedState;

/// Returns the current status line.
pub(super) fn status_text(
    cluster_view: &ClusterView,
    shared: &SharedState,
    started: Instant,
) -> String {
    let ContactCounts { offered, answered, abandoned, waiting, double_offered, .. } =
        shared.ledger.counts();
    let seconds = started.elapsed().as_secs();
    let leader = match cluster_view.leader() {
        Some((node, _)) => tr!("demo-status-leader", node),
        None => tr!("demo-status-no-leader").to_owned(),
    };
    let state = |site: &SiteStatus| format!("{} {}", site.id, localise_static(state_label(site)));
    let sites: Vec<_> = cluster_view
        .freshest()
        .map_or(Vec::new(), |response| response.cluster.sites.iter().map(state).collect());
    let counts =
        tr!("demo-status-counts", offered, answered, abandoned, waiting, twice = double_offered);
    format!("{seconds:>4} {}  {counts}; {leader}; {}", tr!("unit-seconds-short"), sites.join(", "))
}

/// Returns today's counters from a queue's `metrics`, or zeros if there are none.
pub(super) fn today(
    metrics: Option<&proto::stored::v1::QueueMetrics>,
) -> proto::stored::v1::QueueCounters {
    metrics.and_then(|metrics| metrics.today.clone()).unwrap_or_default()
}
