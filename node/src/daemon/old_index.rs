//! Cleans up the record index used by releases up to feature level 2.
//!
//! The index is kept until the cluster's feature level is higher, because until then the operator
//! can downgrade to an old release, which resumes using and updating it.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use acd::level;
use storage::records::OLD_INDEX_DIR;

use crate::node::Node;
use crate::runtime::TokioRuntime;

/// The feature level from which the legacy on-disk record index can be deleted, because no release
/// that uses that index supports this level.
const OBSOLETE_SINCE_LEVEL: u32 = level::RECORD_INDEX;
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Removes the old record index from the data directory once no release can need it.
pub(super) async fn remove_when_obsolete(node: Node<TokioRuntime>, data_dir: PathBuf) {
    let dir = data_dir.join(OLD_INDEX_DIR);
    if !dir.exists() {
        return;
    }
    while node.state().view().centre().version() < OBSOLETE_SINCE_LEVEL {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    match tokio::task::spawn_blocking(move || fs::remove_dir_all(&dir)).await {
        Ok(Ok(())) => tracing::info!("removed the legacy record index"),
        Ok(Err(error)) => {
            tracing::warn!(%error, "failed to remove the legacy record index");
        }
        // The node is shutting down; the next start will retry.
        Err(_) => {}
    }
}
