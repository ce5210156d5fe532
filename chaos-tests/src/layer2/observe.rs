//! Observes each node externally during faults: a watch pinned to the node receives its events, and
//! its index and state hash are polled.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::net::nodes;
use super::transport::ProcessTransport;
use crate::history::Recorder;
use crate::workload::{Transport, Watch, WatchUpdate};

/// Time limit for opening a watch.
const WATCH_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// Interval at which a node's state hash is read.
const HASH_INTERVAL: Duration = Duration::from_millis(500);

/// Starts tasks that record every node's events and state hashes. The tasks stop when the returned
/// set is dropped.
pub(super) fn spawn_observers(
    transport: &Arc<ProcessTransport>,
    recorder: &Recorder,
) -> JoinSet<()> {
    let mut observers = JoinSet::new();
    for node in nodes() {
        observers.spawn(watch(node, transport.clone(), recorder.clone()));
        observers.spawn(record_hashes(node, transport.clone(), recorder.clone()));
    }
    observers
}

async fn watch(node: u64, transport: Arc<ProcessTransport>, recorder: Recorder) {
    let name = format!("node-{node}");
    let mut token = None;
    loop {
        recorder.record_watch_subscribed(&name, node, token);
        let Ok(Some(mut watch)) = timeout(WATCH_TIMEOUT, transport.watch(node, token)).await else {
            recorder.record_watch_ended(&name);
            sleep(RETRY_DELAY).await;
            continue;
        };
        loop {
            match watch.next().await {
                WatchUpdate::Listed { token: at, contacts } => {
                    recorder.record_watch_listing(&name, at, contacts);
                    token = Some(at);
                }
                WatchUpdate::Entry { token: at, events } => {
                    recorder.record_write(at.index, recorder.now());
                    recorder.record_watch_entry(&name, at, &events);
                    token = Some(at);
                }
                WatchUpdate::Compacted => {
                    recorder.record_watch_compacted(&name);
                    token = None;
                    break;
                }
                WatchUpdate::Ended => {
                    recorder.record_watch_ended(&name);
                    sleep(RETRY_DELAY).await;
                    break;
                }
            }
        }
    }
}

/// Periodically records the state hash that a node reports. Each hash is recorded as a snapshot
/// restore, so that it is compared with the other replicas.
async fn record_hashes(node: u64, transport: Arc<ProcessTransport>, recorder: Recorder) {
    let run = recorder.record_start(node);
    loop {
        if let Some(status) = transport.status(node).await
            && let (Some(at), Some(cluster)) = (status.freshness, status.cluster)
            && let Ok(hash) = u128::from_str_radix(&cluster.state_hash, 16)
        {
            recorder.record_restore(run, at.applied, hash);
        }
        sleep(HASH_INTERVAL).await;
    }
}
