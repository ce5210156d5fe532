//! Detects CPU saturation from run-queue time, and reports the segment writer's load.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::Notify;

/// The ratio of run-queue time to running time above which the cores are saturated. Under
/// `quorumcall bench` on 2 cores, the ratio is about 2, but below 1 for one write in ten.
const SATURATED_RATIO: f64 = 0.25;

/// The segment writer's load, for one background task that yields to the writer.
#[derive(Default)]
pub(crate) struct WriterLoad {
    is_busy: AtomicBool,
    reported: Notify,
}

impl WriterLoad {
    pub(super) fn report(&self, is_busy: bool) {
        self.is_busy.store(is_busy, Ordering::Relaxed);
        self.reported.notify_one();
    }

    /// Returns `true` during a write, and after a write on saturated cores.
    pub(super) fn is_busy(&self) -> bool {
        self.is_busy.load(Ordering::Relaxed)
    }

    /// Waits for the next report. Completes immediately if a report is pending.
    pub(super) async fn wait_for_report(&self) {
        self.reported.notified().await;
    }
}

/// A thread's time on a core and in the kernel's run queue. Waiting for the disk is neither.
#[derive(Clone, Copy, Debug)]
struct SchedulerTimes {
    running: Duration,
    runnable: Duration,
}

impl SchedulerTimes {
    /// Returns the current thread's totals, or `None` if the kernel does not report them.
    fn of_current_thread() -> Option<Self> {
        Self::parse(&std::fs::read_to_string("/proc/thread-self/schedstat").ok()?)
    }

    fn parse(schedstat: &str) -> Option<Self> {
        let mut fields = schedstat.split(' ').map(|it| it.parse().ok().map(Duration::from_nanos));
        Some(Self { running: fields.next()??, runnable: fields.next()?? })
    }

    /// Returns whether the thread exceeded [`SATURATED_RATIO`] in the `duration` since `before`.
    fn shows_saturation(self, before: Self, duration: Duration) -> bool {
        // No time passes during simulated work, so a simulation never depends on the real scheduler.
        let runnable = self.runnable.saturating_sub(before.runnable).min(duration);
        let running = self.running.saturating_sub(before.running);
        tracing::debug!(?duration, ?running, ?runnable, "measured the wait for a core");
        runnable > running.mul_f64(SATURATED_RATIO)
    }
}

/// Runs `work`, and also returns whether its wait for a core shows saturation.
pub(super) fn detect_saturation<RT: AsyncRuntime, T>(work: impl FnOnce() -> T) -> (T, bool) {
    let (started_at, before) = (RT::Instant::now(), SchedulerTimes::of_current_thread());
    let result = work();
    let duration = RT::Instant::now().saturating_duration_since(started_at);
    let times = SchedulerTimes::of_current_thread().zip(before);
    (result, times.is_some_and(|(after, before)| after.shows_saturation(before, duration)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_waiting_for_a_core_in_real_time_is_saturation() {
        let times = |schedstat| SchedulerTimes::parse(schedstat).unwrap();
        let is_saturated = |schedstat, nanoseconds| {
            times(schedstat)
                .shows_saturation(times("500 500 1\n"), Duration::from_nanos(nanoseconds))
        };
        assert!(is_saturated("600 700 9\n", 300));
        assert!(is_saturated("600 550 9\n", 150), "the thread waited half as long as it ran");
        assert!(!is_saturated("600 510 9\n", 900), "the thread waited for the disk");
        assert!(!is_saturated("600 700 9\n", 0), "no virtual time has passed");
    }
}
