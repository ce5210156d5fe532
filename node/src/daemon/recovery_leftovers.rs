//! Deletes the log and snapshots that a recovery moved aside.
//!
//! They let an operator investigate the recovery, but hold customer data that neither retention nor
//! the erasure of records reaches.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use storage::records::ErasedCustomers;

use crate::node::Node;
use crate::recovery::REPLACED_DIR_PREFIX;
use crate::runtime::TokioRuntime;

/// How long the replaced files are kept if no customer is erased.
const KEPT: Duration = Duration::from_hours(7 * 24);
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_hours(1);

/// Returns a task that deletes the replaced files after [`KEPT`], or at the next erasure.
pub(super) fn remove_when_due(
    node: &Node<TokioRuntime>,
    data_dir: PathBuf,
) -> impl Future<Output = ()> + use<> {
    let node = node.clone();
    let latest_erasure = move || ErasedCustomers::by(node.state().view().centre()).latest_index();
    // Read before the task first runs, which may be after an erasure.
    let erasure_at_start = latest_erasure();
    async move {
        loop {
            let kept = if latest_erasure() == erasure_at_start { KEPT } else { Duration::ZERO };
            let dir = data_dir.clone();
            let pause = match tokio::task::spawn_blocking(move || remove_older(&dir, kept)).await {
                Ok(Ok(1..)) => POLL_INTERVAL,
                // A join error means that the node is shutting down.
                Ok(Ok(0)) | Err(_) => return,
                Ok(Err(error)) => {
                    tracing::warn!(%error, "failed to delete the files replaced by a recovery");
                    RETRY_INTERVAL
                }
            };
            tokio::time::sleep(pause).await;
        }
    }
}

/// Deletes the directories of replaced files that are at least `age` old. Returns how many remain.
fn remove_older(data_dir: &Path, age: Duration) -> io::Result<usize> {
    let mut remaining = 0;
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        let has_prefix = entry.file_name().to_string_lossy().starts_with(REPLACED_DIR_PREFIX);
        if !has_prefix || !entry.file_type()?.is_dir() {
            continue;
        }
        if entry.metadata()?.modified()?.elapsed().unwrap_or_default() < age {
            remaining += 1;
        } else {
            let path = entry.path();
            fs::remove_dir_all(&path)?;
            tracing::info!(path = %path.display(), "deleted the files replaced by a recovery");
        }
    }
    Ok(remaining)
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use super::*;

    #[test]
    fn only_expired_replaced_files_are_deleted() {
        let data = tempfile::tempdir().unwrap();
        let dirs = ["before-recovery-1", "before-recovery-2", "records"].map(|name| {
            let dir = data.path().join(name);
            fs::create_dir_all(dir.join("log")).unwrap();
            dir
        });
        for old in [&dirs[0], &dirs[2]] {
            fs::File::open(old).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
        }
        let existing = || dirs.each_ref().map(|dir| dir.exists());
        assert_eq!(remove_older(data.path(), KEPT).unwrap(), 1);
        assert_eq!(existing(), [false, true, true]);
        assert_eq!(remove_older(data.path(), Duration::ZERO).unwrap(), 0);
        assert_eq!(existing(), [false, false, true]);
    }
}
