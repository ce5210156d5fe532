//! Background tasks for disk maintenance and diagnostic logging.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use openraft_rt::watch::WatchReceiver;
use storage::FileLog;
use tokio::time::Instant;

use crate::bootstrap;
use crate::metric_types::Counter;
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// Polling interval for bootstrap completion and new snapshots.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Tick interval of the process stall detector.
const STALL_TICK_INTERVAL: Duration = Duration::from_millis(250);
/// Interval between checks that peers can reach this node. A problem is logged when two consecutive
/// checks find it.
const REACHABILITY_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// Scheduling delay above which the process counts as stalled. A stall of this length can make the
/// node's site suspect.
const STALL_THRESHOLD: Duration = Duration::from_millis(500);

/// Logs and counts leader changes.
pub(super) async fn log_leader_changes(node: Node<TokioRuntime>, leaders: Arc<Counter>) {
    let mut metrics = node.raft().server_metrics();
    let mut last = None;
    let mut last_with_leader = None;
    loop {
        let (leader, term) = {
            let metrics = metrics.borrow_watched();
            (metrics.current_leader, metrics.vote.leader_id.term)
        };
        if last != Some((leader, term)) {
            last = Some((leader, term));
            if leader.is_some() && last_with_leader != last {
                last_with_leader = last;
                leaders.increment();
            }
            match leader {
                Some(leader) if leader == node.number() => {
                    tracing::info!(leader, term, "became leader");
                }
                Some(leader) => tracing::info!(leader, term, "became follower"),
                None => tracing::info!(term, "no known leader"),
            }
        }
        if metrics.changed().await.is_err() {
            return; // Raft has stopped.
        }
    }
}

/// Logs stalls of this process, which can cause leader changes that nothing else would explain.
pub(super) async fn log_process_stalls() {
    loop {
        let before = Instant::now();
        tokio::time::sleep(STALL_TICK_INTERVAL).await;
        let late = before.elapsed().saturating_sub(STALL_TICK_INTERVAL);
        if late > STALL_THRESHOLD {
            tracing::warn!(
                for_ms = late.as_millis() as u64,
                "node stalled: the process was suspended or starved of CPU"
            );
        }
    }
}

/// Logs a warning when peers cannot reach this node at its advertised address.
pub(super) async fn warn_if_unreachable(node: Node<TokioRuntime>) {
    let (mut before, mut last_logged) = (None, None);
    loop {
        tokio::time::sleep(REACHABILITY_CHECK_INTERVAL).await;
        let (own, directory) = (node.number(), node.directory());
        let Some(member) = directory.get(own) else { continue };
        let is_unreached = node.peer_probes().unreachable_nodes(own).contains(&own);
        let advertised = directory.own_address().unwrap_or(&member.address);
        let mismatch = (advertised != member.address || is_unreached)
            .then(|| (member.address.clone(), is_unreached));
        if mismatch == before && mismatch != last_logged {
            if let Some((at, is_unreached)) = &mismatch {
                tracing::warn!(
                    address = advertised,
                    called_at = at,
                    is_unreached,
                    "peers cannot reach this node at its address: check firewalls and NAT, \
                     correct the address in node.toml, or update the cluster with `quorumcall \
                     node address`"
                );
            }
            last_logged.clone_from(&mismatch);
        }
        before = mismatch;
    }
}

/// After each snapshot, records how far the Raft log is durable, so that later loss of log data can
/// be detected.
pub(super) async fn save_durable_position(node: Node<TokioRuntime>, log: FileLog<TokioRuntime>) {
    let metrics = node.raft().data_metrics();
    // An existing snapshot was covered when the log was opened.
    let mut last = metrics.borrow_watched().snapshot;
    loop {
        // Poll rather than subscribe, since the metrics change with every entry.
        tokio::time::sleep(POLL_INTERVAL).await;
        let snapshot = metrics.borrow_watched().snapshot;
        if snapshot != last {
            last = snapshot;
            store_durable_position(&log).await;
        }
    }
}

/// Records how far the Raft log is durable, so that later loss of log data can be detected.
///
/// A failure only weakens that detection; errors that affect the log itself are reported through
/// Raft.
pub(super) async fn store_durable_position(log: &FileLog<TokioRuntime>) {
    let log = log.clone();
    match tokio::task::spawn_blocking(move || log.save_durable_position()).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::error!(%error, "failed to record the durable log position"),
        Err(error) => tracing::error!(%error, "failed to record the durable log position"),
    }
}

/// Marks the bootstrap as complete once this node has applied all bootstrap entries.
///
/// Applying the first command is not enough: if the cluster stopped at that point, no node would
/// write the rest.
pub(super) async fn finish_bootstrap(
    node: Node<TokioRuntime>,
    dir: PathBuf,
    initial_member_count: usize,
) {
    let state = node.state();
    loop {
        let applied = state.next_applied();
        let is_done = {
            let view = state.view();
            // The initial members are added last. Compare ids, since some may have been removed
            // since.
            view.centre().cluster().is_some()
                && view.centre().last_node() >= initial_member_count as u64
        };
        if is_done {
            break;
        }
        // Also poll, because installing a snapshot applies no entries.
        let _ = tokio::time::timeout(POLL_INTERVAL, applied).await;
    }
    match tokio::task::spawn_blocking(move || bootstrap::mark_complete(&dir)).await {
        Ok(Ok(())) => tracing::info!("cluster bootstrap complete"),
        Ok(Err(error)) => tracing::error!(
            %error,
            "failed to rename founding.toml; move it out of the node's directory, or a wiped \
             disk could be mistaken for a new one"
        ),
        // The node is shutting down; the next start will retry.
        Err(_) => {}
    }
}
