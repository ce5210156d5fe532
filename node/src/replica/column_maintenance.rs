//! Background maintenance of the records' column files.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::level;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::records::RecordStore;

use super::ReplicaState;

/// Interval between checks of the feature level and the free disk space, and between retries.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// Pause after a step during which a segment was written. Commands then need the CPU more.
const BUSY_PAUSE: Duration = Duration::from_secs(1);

/// Builds missing column files until the runtime shuts down, using at most half a core.
pub(crate) async fn maintain_columns<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
) {
    // Do not compete with startup for CPU.
    RT::sleep(BUSY_PAUSE).await;
    loop {
        let may_write = state.view().centre().version() >= level::COLUMN_FILES;
        let (started_at, written, store) =
            (RT::Instant::now(), records.covered_to(), records.clone());
        // The runtime is shutting down.
        let Ok(step) = RT::spawn_blocking(move || store.maintain_columns(may_write)).await else {
            return;
        };
        match step {
            Ok(true) => {
                RT::sleep(RT::Instant::now().saturating_duration_since(started_at)).await;
                if records.covered_to() != written {
                    RT::sleep(BUSY_PAUSE).await;
                }
            }
            Ok(false) => {
                // A timeout is as good a reason to check as a notification.
                let _ = RT::timeout(CHECK_INTERVAL, pin!(records.wait_for_column_work())).await;
            }
            Err(error) => {
                tracing::warn!(%error, "failed to build column files; searches read the records");
                RT::sleep(CHECK_INTERVAL).await;
            }
        }
    }
}
