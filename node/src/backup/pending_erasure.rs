//! Keeps customers who have just been erased out of a backup.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use storage::records::RecordStore;

use super::producer::POLL_INTERVAL;
use crate::replica::ReplicaState;

/// How long a backup waits for an erasure. An erasure that scans all records or awaits a backfill
/// can take an hour, and must not prevent backups. With the snapshot's timeout, this stays within
/// the 150 s that clients wait for the first chunk.
const ERASURE_TIMEOUT: Duration = Duration::from_secs(20);

/// Waits until this node has deleted the records of the erasures up to log index `index`. Returns
/// `false` on a timeout. Call this after a snapshot, which writes the last records to a segment.
pub(super) async fn wait_for<RT: AsyncRuntime>(
    index: u64,
    state: &ReplicaState,
    records: &Arc<RecordStore>,
) -> bool {
    if index == 0 {
        return true;
    }
    state.retention_due().notify_one();
    let erased = async {
        loop {
            // Each step of an erasure holds the lock on its progress.
            let store = records.clone();
            if RT::spawn_blocking(move || store.erased_up_to()).await.is_ok_and(|it| it >= index) {
                return;
            }
            RT::sleep(POLL_INTERVAL).await;
        }
    };
    let is_erased = RT::timeout(ERASURE_TIMEOUT, erased).await.is_ok();
    if !is_erased {
        tracing::warn!(index, "erasure is unfinished; the backup may contain erased customers");
    }
    is_erased
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;
    use storage::records::MemoryIndex;

    use super::*;
    use crate::environment::RealDisk;

    #[tokio::test(start_paused = true)]
    async fn stalled_erasure_does_not_prevent_a_backup() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let state = ReplicaState::standalone(1);
        assert!(!wait_for::<TokioRuntime>(7, &state, &Arc::new(records)).await);
    }
}
