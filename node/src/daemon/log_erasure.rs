//! Removes erased customers' data, such as their messages, from the Raft log and the snapshot.
//!
//! ```text
//! the log's files reach back to an erasure ─▶ start a new file ─▶ snapshot ─▶ purge the old files
//! ```
//!
//! The files themselves show whether a purge is due, so a restart needs no saved progress.

use std::io;
use std::time::Duration;

use acd::level;
use openraft_rt::watch::WatchReceiver;
use storage::records::ErasedCustomers;
use storage::{FileLog, LogSettings};
use tokio::time::sleep;

use crate::node::Node;
use crate::raft::LogId;
use crate::replica::would_lose_events;
use crate::runtime::TokioRuntime;

/// Interval between checks for new erasures.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Minimum time between purges, each of which writes a snapshot and up to one log file of padding.
const PURGE_INTERVAL: Duration = Duration::from_secs(15 * 60);
/// Polling interval for the snapshot and the purge.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Purges the log after each erasure. Never returns.
pub(super) async fn purge_after_erasures(node: Node<TokioRuntime>, log: FileLog<TokioRuntime>) {
    let mut purged_erasure = 0;
    loop {
        sleep(CHECK_INTERVAL).await;
        if node.state().view().centre().version() < level::CONVERSATIONS {
            continue;
        }
        let erased = ErasedCustomers::by(node.state().view().centre());
        let erasure = erased.latest_index();
        if erasure <= purged_erasure {
            continue;
        }
        match purge_if_due(&node, &log, erasure).await {
            Ok(false) => {
                purged_erasure = erasure;
                continue;
            }
            Ok(true) => tracing::info!(erasure, "purged the Raft log after an erasure"),
            Err(error) => {
                tracing::warn!(%error, "failed to purge the Raft log after an erasure; will retry");
            }
        }
        sleep(PURGE_INTERVAL).await;
    }
}

/// Deletes the log files that may hold entries up to index `erasure`. Returns `false` if there are
/// none. Waits for a quorum if the log ends with uncommitted entries.
async fn purge_if_due(
    node: &Node<TokioRuntime>,
    log: &FileLog<TokioRuntime>,
    erasure: u64,
) -> io::Result<bool> {
    let files = log.clone();
    if tokio::task::spawn_blocking(move || files.first_index_on_disk()).await?? > erasure {
        return Ok(false);
    }
    // A failed log write would stop the node.
    let space = node.own_vitals().disk_space.get::<TokioRuntime>();
    if space.is_some_and(|space| space.free < 4 * LogSettings::default().chunk_bytes as u64) {
        return Err(io::ErrorKind::StorageFull.into());
    }
    let last = log.rotate().await?;
    let covers_last = |id: Option<LogId>| id.is_some_and(|id| id.index >= last);
    let (raft, state) = (node.raft(), node.state());
    let metrics = raft.data_metrics();
    while !covers_last(metrics.borrow_watched().snapshot) {
        // Raft ignores the trigger while it builds an earlier snapshot.
        if state.last_applied() >= last
            && !would_lose_events::<TokioRuntime>(state, node.events()).await
        {
            raft.trigger().snapshot().await.map_err(io::Error::other)?;
        }
        sleep(POLL_INTERVAL).await;
    }
    // The snapshot has flushed the customer's last records to a segment.
    state.retention_due().notify_one();
    raft.trigger().purge_log(last).await.map_err(io::Error::other)?;
    while !covers_last(metrics.borrow_watched().purged) {
        sleep(POLL_INTERVAL).await;
    }
    Ok(true)
}
