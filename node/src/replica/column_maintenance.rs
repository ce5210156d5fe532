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
/// The idle time before a new segment, below which that segment starts a burst.
const BURST_IDLE_MAX: Duration = Duration::from_millis(250);
/// The time without a new segment that ends a burst.
const QUIET_PERIOD: Duration = Duration::from_secs(1);
/// The most periods for which a burst defers a step, so that files are built under any load.
const DEFERRALS_MAX: usize = 30;

/// Builds missing column files until the runtime shuts down, using at most half a core.
pub(crate) async fn maintain_columns<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
) {
    // Do not compete with startup for CPU.
    wait_for_quiet::<RT>(&records).await;
    loop {
        let may_write = state.view().centre().version() >= level::COLUMN_FILES;
        let (started_at, written, store) =
            (RT::Instant::now(), records.covered_to(), records.clone());
        // The runtime is shutting down.
        let Ok(step) = RT::spawn_blocking(move || store.maintain_columns(may_write)).await else {
            return;
        };
        let elapsed = || RT::Instant::now().saturating_duration_since(started_at);
        let was_busy = match step {
            Ok(true) => {
                RT::sleep(elapsed()).await;
                true
            }
            Ok(false) => {
                // A timeout is as good a reason to check as a notification.
                let _ = RT::timeout(CHECK_INTERVAL, pin!(records.wait_for_column_work())).await;
                elapsed() < BURST_IDLE_MAX
            }
            Err(error) => {
                tracing::warn!(%error, "failed to build column files; searches read the records");
                RT::sleep(CHECK_INTERVAL).await;
                false
            }
        };
        if was_busy && records.covered_to() != written {
            wait_for_quiet::<RT>(&records).await;
        }
    }
}

/// Waits for the end of a burst, in which segments are written about as fast as their files can be
/// built. Commands then need the CPU more, and searches read the records instead.
async fn wait_for_quiet<RT: AsyncRuntime>(records: &RecordStore) {
    for _ in 0..DEFERRALS_MAX {
        let written = records.covered_to();
        RT::sleep(QUIET_PERIOD).await;
        if records.covered_to() == written {
            return;
        }
    }
}
