//! Background maintenance of the records' column files.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::level;
use futures::FutureExt;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::records::RecordStore;

use super::ReplicaState;
use super::saturation::WriterLoad;

/// Interval between checks of the feature level and the free disk space, and between retries.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// The time without a new segment that ends a burst of commands.
const QUIET_PERIOD: Duration = Duration::from_secs(2);
/// The longest time for which a burst defers a step, so that files are built under any load.
const DEFERRAL_MAX: Duration = Duration::from_secs(30);

/// Builds missing column files until the runtime shuts down, using at most half a core.
pub(crate) async fn maintain_columns<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
    writer: Arc<WriterLoad>,
) {
    // Do not compete with startup for CPU.
    RT::sleep(QUIET_PERIOD).await;
    loop {
        wait_for_free_core::<RT>(&writer).await;
        let may_write = state.view().centre().version() >= level::COLUMN_FILES;
        let (started_at, store) = (RT::Instant::now(), records.clone());
        // The runtime is shutting down.
        let Ok(step) = RT::spawn_blocking(move || store.maintain_columns(may_write)).await else {
            return;
        };
        match step {
            Ok(true) => RT::sleep(RT::Instant::now().saturating_duration_since(started_at)).await,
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

/// Waits while segments are written in quick succession on saturated cores, which takes thousands
/// of commands per second. Commands then need the CPU more, and searches read the records instead.
async fn wait_for_free_core<RT: AsyncRuntime>(writer: &WriterLoad) {
    let deadline = RT::Instant::now() + DEFERRAL_MAX;
    let mut is_recent = writer.wait_for_report().now_or_never().is_some();
    while is_recent && writer.is_busy() && RT::Instant::now() < deadline {
        is_recent = RT::timeout(QUIET_PERIOD, pin!(writer.wait_for_report())).await.is_ok();
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;
    use tokio::time::Instant;

    use super::*;

    /// Returns how long a step waits if the writer reports `states`, one per second from now.
    async fn deferral(states: &[bool]) -> Duration {
        let writer = WriterLoad::default();
        // An earlier step has consumed the report of a busy writer.
        writer.report(true);
        writer.wait_for_report().await;
        let report = async {
            for state in states {
                writer.report(*state);
                TokioRuntime::sleep(Duration::from_secs(1)).await;
            }
        };
        let wait = async {
            let started = Instant::now();
            wait_for_free_core::<TokioRuntime>(&writer).await;
            started.elapsed()
        };
        tokio::join!(report, wait).1
    }

    #[tokio::test(start_paused = true)]
    async fn step_waits_only_during_a_burst_on_saturated_cores() {
        assert_eq!(deferral(&[]).await, Duration::ZERO, "the last write was long ago");
        assert_eq!(deferral(&[false; 5]).await, Duration::ZERO);
        assert_eq!(deferral(&[true, true, true, false]).await, Duration::from_secs(3));
        assert_eq!(deferral(&[true; 5]).await, Duration::from_secs(4) + QUIET_PERIOD);
        assert_eq!(deferral(&[true; 60]).await, DEFERRAL_MAX);
    }
}
