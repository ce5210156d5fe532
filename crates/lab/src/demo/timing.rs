//! Chooses the nodes' timing profile from the machine's load, since CPU-starved nodes would declare
//! each other lost.

use std::fs;
use std::num::NonZero;
use std::thread::{self, available_parallelism};
use std::time::{Duration, Instant};

/// How long the probe that measures CPU contention runs.
const PROBE_DURATION: Duration = Duration::from_millis(200);
/// The longest run-queue wait during the CPU probe at which the machine counts as lightly loaded.
/// For comparison, a concurrent build makes the probe wait for half of its duration.
const RUN_QUEUE_WAIT_MAX: Duration = Duration::from_millis(50);

/// Returns the timing profile with the fastest failover that still keeps a stable leader on this
/// machine.
pub(super) fn choose_profile() -> &'static str {
    let threads = available_parallelism().map_or(1, NonZero::get);
    let waited = thread::scope(|scope| {
        let all: Vec<_> = (0..threads).map(|_| scope.spawn(measure_cpu_wait)).collect();
        all.into_iter().map(|one| one.join().unwrap_or_default()).max()
    });
    match waited > Some(RUN_QUEUE_WAIT_MAX) {
        true => "wan",
        false => "metro",
    }
}

/// Busy-loops for `PROBE_DURATION` and returns the time spent waiting for a CPU.
fn measure_cpu_wait() -> Duration {
    let (started, before) = (Instant::now(), run_queue_wait());
    while started.elapsed() < PROBE_DURATION {
        std::hint::spin_loop();
    }
    run_queue_wait().saturating_sub(before)
}

/// Returns this thread's cumulative run-queue wait, or zero if unavailable. This is the second
/// field of `schedstat` (Linux, `Documentation/scheduler/sched-stats.rst`).
fn run_queue_wait() -> Duration {
    let schedstat = fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    let ns = schedstat.split_whitespace().nth(1).and_then(|ns| ns.parse().ok());
    Duration::from_nanos(ns.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    #[cfg(target_os = "linux")]
    #[test]
    fn busy_machine_selects_slower_profile() {
        let is_built = AtomicBool::new(false);
        let builds = || {
            while !is_built.load(Ordering::Relaxed) {
                std::hint::spin_loop();
            }
        };
        let threads = 3 * available_parallelism().map_or(1, NonZero::get);
        let chosen = thread::scope(|scope| {
            (0..threads).for_each(|_| drop(scope.spawn(builds)));
            let chosen = choose_profile();
            is_built.store(true, Ordering::Relaxed);
            chosen
        });
        assert_eq!(chosen, "wan");
    }
}
