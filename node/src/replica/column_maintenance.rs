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
/// The time without a new segment that ends a burst of commands.
const QUIET_PERIOD: Duration = Duration::from_secs(2);
/// The most periods for which a burst defers a step, so that files are built under any load.
const DEFERRALS_MAX: usize = 15;
/// The ratio of a step's duration to its CPU time that shows saturated cores. The ratio is about 1
/// with a free core, and 2 to 4 under the load of `quorumcall bench`.
const SATURATED_RATIO_MIN: f64 = 1.5;
/// The part of a step's duration that is attributed to disk syncs instead.
const SYNC_ALLOWANCE: Duration = Duration::from_millis(20);

/// Builds missing column files until the runtime shuts down, using at most half a core.
pub(crate) async fn maintain_columns<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
) {
    let mut written = records.covered_to();
    // Do not compete with startup for CPU.
    RT::sleep(QUIET_PERIOD).await;
    loop {
        let may_write = state.view().centre().version() >= level::COLUMN_FILES;
        let has_new_segment = std::mem::replace(&mut written, records.covered_to()) != written;
        let (started_at, store) = (RT::Instant::now(), records.clone());
        let step = move || detect_saturation::<RT, _>(|| store.maintain_columns(may_write));
        // The runtime is shutting down.
        let Ok((step, is_saturated)) = RT::spawn_blocking(step).await else { return };
        match step {
            Ok(true) if has_new_segment && is_saturated => wait_for_quiet::<RT>(&records).await,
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

/// Waits while segments are written in quick succession, which takes thousands of commands per
/// second. Commands then need the CPU more, and searches read the records instead.
async fn wait_for_quiet<RT: AsyncRuntime>(records: &RecordStore) {
    for _ in 0..DEFERRALS_MAX {
        let written = records.covered_to();
        RT::sleep(QUIET_PERIOD).await;
        if records.covered_to() == written {
            return;
        }
    }
}

/// Runs `work`, and also returns whether it waited as long as it does on saturated cores. No time
/// passes during simulated work, so a simulation never depends on the real CPU time.
fn detect_saturation<RT: AsyncRuntime, T>(work: impl FnOnce() -> T) -> (T, bool) {
    let (started_at, cpu_before) = (RT::Instant::now(), thread_cpu_time());
    let result = work();
    let duration = RT::Instant::now().saturating_duration_since(started_at);
    let cpu = thread_cpu_time().zip(cpu_before).map(|(after, before)| after.saturating_sub(before));
    tracing::debug!(?duration, ?cpu, "finished a step of column maintenance");
    (result, cpu.is_some_and(|cpu| duration > cpu.mul_f64(SATURATED_RATIO_MIN) + SYNC_ALLOWANCE))
}

/// Returns the CPU time of the current thread, or `None` if the kernel does not report it.
fn thread_cpu_time() -> Option<Duration> {
    let statistics = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    Some(Duration::from_nanos(statistics.split(' ').next()?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    #[test]
    fn waiting_shows_saturation_except_in_virtual_time() {
        let (_sender, silent) = mpsc::channel::<()>();
        let wait = || silent.recv_timeout(10 * SYNC_ALLOWANCE);
        assert_eq!(detect_saturation::<TokioRuntime, _>(wait).1, thread_cpu_time().is_some());

        let paused =
            tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
        paused.unwrap().block_on(async { assert!(!detect_saturation::<TokioRuntime, _>(wait).1) });
    }
}
