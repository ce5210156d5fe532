//! Drives a load, with a fixed number of units in flight or at a fixed rate.
//!
//! A unit is a command or a whole contact. With fixed concurrency (*closed loop*), a slow system
//! receives fewer requests. Paced runs therefore start units at regular intervals regardless of
//! earlier ones (*open loop*), and time each from its scheduled start.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use cli::{ErrorCode, Failure};
use i18n::tr;
use tokio::time::timeout;

use super::histogram::Latencies;

/// Time without a response after which the system under test counts as stalled.
const STALL_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum number of commands or contacts in flight in an open-loop run. Further ones start
/// late, which shows in their latency.
pub(super) const OPEN_IN_FLIGHT_MAX: u64 = 65_536;

pub(super) trait Load {
    /// Starts one unit of work, such as a command or a contact, scheduled for `due`. The next flush
    /// sends it.
    fn start_unit(&mut self, due: Instant);

    /// Sends the requests of all units of work started since the last flush.
    async fn flush(&mut self) -> Result<(), Failure>;

    /// Waits for responses and returns the number of units of work that they complete. Cancel safe.
    async fn next(&mut self) -> Result<u64, Failure>;

    fn counts(&mut self) -> &mut LoadStats;
}

#[derive(Clone, Debug)]
pub(super) struct LoadStats {
    /// Command latency, from the send or scheduled time to the response.
    pub(super) commands: Latencies,
    /// Routed contact latency, from enqueue to confirmed completion.
    pub(super) routed: Latencies,
    /// Contacts enqueued.
    pub(super) contacts: u64,
    /// Commands committed.
    pub(super) committed: u64,
    /// Commands rejected, by code.
    pub(super) rejected: BTreeMap<String, u64>,
    /// Commands that never entered the log.
    pub(super) unavailable: u64,
    /// Commands with an unknown outcome.
    pub(super) unknown: u64,
}

impl LoadStats {
    pub(super) fn new() -> Self {
        Self {
            commands: Latencies::new(),
            routed: Latencies::new(),
            contacts: 0,
            committed: 0,
            rejected: BTreeMap::new(),
            unavailable: 0,
            unknown: 0,
        }
    }
}

/// The intensity of a benchmark load: a fixed concurrency or a fixed rate.
#[derive(Clone, Copy, Debug)]
pub(super) enum Pace {
    /// A fixed number of commands or contacts in flight (closed loop).
    InFlight(u64),
    /// A fixed number of commands or contacts started per second (open loop).
    PerSecond(f64),
}

/// The limits at which a benchmark load stops.
#[derive(Clone, Copy, Debug)]
pub(super) struct LoadLimit {
    pub(super) time: Duration,
    pub(super) units: u64,
}

pub(super) struct LoadRun {
    /// The time from the start of the first unit of work to the end of the last.
    pub(super) elapsed: Duration,
    pub(super) units: u64,
    pub(super) counts: LoadStats,
}

impl LoadRun {
    /// Returns the throughput, in completed units of work per second.
    pub(super) fn rate(&self) -> f64 {
        per_second(self.units, self.elapsed)
    }
}

/// Returns `count` per second of `elapsed`.
pub(super) fn per_second(count: u64, elapsed: Duration) -> f64 {
    if elapsed.is_zero() { 0.0 } else { count as f64 / elapsed.as_secs_f64() }
}

/// Generates `load` at `pace` until `limit` is reached, then waits for the outstanding work to
/// complete.
pub(super) async fn drive(
    load: &mut impl Load,
    pace: Pace,
    limit: LoadLimit,
    mut progress: impl FnMut(Duration, u64),
) -> Result<LoadRun, Failure> {
    *load.counts() = LoadStats::new();
    let first = Instant::now();
    let (mut started, mut done) = (0, 0);
    loop {
        let now = Instant::now();
        let elapsed = now.saturating_duration_since(first);
        let over = elapsed >= limit.time || started >= limit.units;
        while !over && started < limit.units {
            let due = match pace {
                Pace::InFlight(most) if started - done < most => now,
                Pace::PerSecond(rate) if started - done < OPEN_IN_FLIGHT_MAX => {
                    first + Duration::from_secs_f64(started as f64 / rate)
                }
                _ => break,
            };
            if due > now {
                break;
            }
            load.start_unit(due);
            started += 1;
        }
        load.flush().await?;
        if over && started == done {
            break;
        }
        progress(elapsed, done);
        // In an open loop, the next unit starts without waiting for a response.
        let wake = match pace {
            Pace::PerSecond(rate) if !over && started - done < OPEN_IN_FLIGHT_MAX => {
                let next = first + Duration::from_secs_f64(started as f64 / rate);
                Some(next.saturating_duration_since(Instant::now()))
            }
            _ => None,
        };
        match timeout(wake.unwrap_or(STALL_TIMEOUT), load.next()).await {
            Ok(more) => done += more?,
            Err(_) if wake.is_some() => {}
            Err(_) => return Err(stalled(started - done)),
        }
    }
    let elapsed = first.elapsed();
    let counts = std::mem::replace(load.counts(), LoadStats::new());
    Ok(LoadRun { elapsed, units: done, counts })
}

fn stalled(missing: u64) -> Failure {
    Failure::new(
        ErrorCode::NoResult,
        tr!("bench-failed"),
        tr!("bench-stalled-cause", seconds = STALL_TIMEOUT.as_secs(), missing),
        tr!("bench-stalled-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A load that completes all pending units immediately.
    struct InstantLoad {
        counts: LoadStats,
        started: u64,
        peak_in_flight: u64,
        due_times: Vec<Instant>,
    }

    impl InstantLoad {
        fn new() -> Self {
            Self { counts: LoadStats::new(), started: 0, peak_in_flight: 0, due_times: Vec::new() }
        }
    }

    impl Load for InstantLoad {
        fn start_unit(&mut self, due: Instant) {
            self.started += 1;
            self.peak_in_flight = self.peak_in_flight.max(self.started);
            self.due_times.push(due);
        }

        async fn flush(&mut self) -> Result<(), Failure> {
            Ok(())
        }

        async fn next(&mut self) -> Result<u64, Failure> {
            match std::mem::take(&mut self.started) {
                0 => std::future::pending().await,
                some => Ok(some),
            }
        }

        fn counts(&mut self) -> &mut LoadStats {
            &mut self.counts
        }
    }

    #[tokio::test]
    async fn closed_loop_bounds_concurrency_and_completes_all_units() {
        let mut echo = InstantLoad::new();
        let limit = LoadLimit { time: Duration::from_secs(60), units: 1_001 };
        let run = drive(&mut echo, Pace::InFlight(16), limit, |_, _| {}).await.expect("a run");
        assert_eq!((run.units, echo.peak_in_flight), (1_001, 16));
    }

    #[tokio::test]
    async fn open_loop_starts_units_at_regular_intervals() {
        let mut echo = InstantLoad::new();
        let limit = LoadLimit { time: Duration::from_secs(60), units: 50 };
        let run =
            drive(&mut echo, Pace::PerSecond(1_000.0), limit, |_, _| {}).await.expect("a run");
        assert_eq!(run.units, 50);
        for pair in echo.due_times.windows(2) {
            let apart = pair[1] - pair[0];
            assert!(
                apart.abs_diff(Duration::from_millis(1)) < Duration::from_micros(1),
                "{apart:?}"
            );
        }
        assert!(run.elapsed >= Duration::from_millis(49), "no operation starts ahead of schedule");
    }
}
