//! Debounces the outcomes of a service's uses into a state that changes rarely.

use std::time::Duration;

use tokio::time::Instant;

use super::{FailureKind, ServiceState};

/// How long a failure must stand without a success before the service is failing.
const FAILURE_DELAY: Duration = Duration::from_secs(10);
/// How long a failing service must work before it is healthy. Each relapse doubles the delay, as in
/// route flap damping.
const RECOVERY_DELAY_MIN: Duration = Duration::from_secs(5);
const RECOVERY_DELAY_MAX: Duration = Duration::from_secs(300);
/// The healthy period after which a failure no longer counts as a relapse.
const RELAPSE_WINDOW: Duration = Duration::from_secs(300);
/// The minimum interval between changes of a failure's cause. It doubles with each change.
const CAUSE_INTERVAL_MIN: Duration = Duration::from_secs(10);
/// The period without failures after which earlier ones are forgotten.
const HISTORY_LIFETIME: Duration = Duration::from_secs(60);
/// The failures among the last 32 uses, and the separate runs of them, that make a service fail
/// intermittently. One run is a brief outage.
const INTERMITTENT_FAILURES: u32 = 12;
const INTERMITTENT_RUNS: u32 = 3;

#[derive(Debug)]
pub(super) struct StateTracker {
    state: ServiceState,
    since: Instant,
    last_outcome: Option<Result<(), FailureKind>>,
    /// When the current run of successes or of failures began.
    run_since: Instant,
    last_failure: Instant,
    /// One bit per recent use, set for a failure. The lowest bit is the latest use.
    history: u32,
    /// Since when the service has worked, apart from isolated failures.
    working_since: Option<Instant>,
    recovery_delay: Duration,
    recovered_at: Option<Instant>,
    cause_changed_at: Instant,
    cause_interval: Duration,
}

impl StateTracker {
    pub fn new(now: Instant) -> Self {
        Self {
            state: ServiceState::Unknown,
            since: now,
            last_outcome: None,
            run_since: now,
            last_failure: now,
            history: 0,
            working_since: None,
            recovery_delay: RECOVERY_DELAY_MIN,
            recovered_at: None,
            cause_changed_at: now,
            cause_interval: CAUSE_INTERVAL_MIN,
        }
    }

    pub fn last_outcome(&self) -> Option<Result<(), FailureKind>> {
        self.last_outcome
    }

    pub fn record(&mut self, outcome: Result<(), FailureKind>, now: Instant) {
        self.advance(now);
        if self.last_outcome.replace(outcome).is_none_or(|last| last.is_ok() != outcome.is_ok()) {
            self.run_since = now;
        }
        if now - self.last_failure > HISTORY_LIFETIME {
            self.history = 0;
        }
        let has_recent_failure = self.history != 0;
        self.history = (self.history << 1) | u32::from(outcome.is_err());
        if outcome.is_ok() {
            self.working_since.get_or_insert(now);
            return;
        }
        self.last_failure = now;
        if has_recent_failure {
            self.working_since = None;
        }
        let runs = (self.history & !(self.history >> 1)).count_ones();
        if runs >= INTERMITTENT_RUNS && self.history.count_ones() >= INTERMITTENT_FAILURES {
            self.confirm_failure(now);
        }
    }

    /// Applies the transitions that are due at `now`, and returns the state and its start.
    pub fn advance(&mut self, now: Instant) -> (ServiceState, Instant) {
        match (self.last_outcome, self.working_since) {
            (Some(Err(_)), _) if now - self.run_since >= FAILURE_DELAY => {
                self.confirm_failure(now);
            }
            (Some(Ok(())), Some(since)) if self.state == ServiceState::Unknown => {
                (self.state, self.since) = (ServiceState::Healthy, since);
            }
            (Some(Ok(())), Some(since))
                if self.state.is_failing() && now - since >= self.recovery_delay =>
            {
                (self.state, self.since) = (ServiceState::Healthy, since);
                self.recovered_at = Some(now);
            }
            _ => {}
        }
        (self.state, self.since)
    }

    /// Marks the service as failing if its latest use failed, and returns whether it did.
    pub fn confirm_failure(&mut self, now: Instant) -> bool {
        let Some(Err(cause)) = self.last_outcome else { return false };
        self.working_since = None;
        if !self.state.is_failing() {
            self.recovery_delay = match self.recovered_at {
                Some(at) if now - at < RELAPSE_WINDOW => {
                    (2 * self.recovery_delay).min(RECOVERY_DELAY_MAX)
                }
                _ => RECOVERY_DELAY_MIN,
            };
            (self.state, self.since) = (cause.state(), self.run_since);
            (self.cause_changed_at, self.cause_interval) = (now, CAUSE_INTERVAL_MIN);
        } else if self.state != cause.state() && now - self.cause_changed_at >= self.cause_interval
        {
            self.state = cause.state();
            (self.cause_changed_at, self.cause_interval) = (now, 2 * self.cause_interval);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use ServiceState::{Healthy, Timeout};

    use super::*;

    type Outcome = Option<Result<(), FailureKind>>;

    /// Applies each second's outcome for an hour, and returns the changes with their seconds.
    fn changes(outcome: impl Fn(u64) -> Outcome) -> Vec<(u64, ServiceState)> {
        let start = Instant::now();
        let mut tracker = StateTracker::new(start);
        let states = (0..3_600).map(|second| {
            let now = start + Duration::from_secs(second);
            if let Some(outcome) = outcome(second) {
                tracker.record(outcome, now);
            }
            (second, tracker.advance(now).0)
        });
        let mut states: Vec<_> = states.collect();
        states.dedup_by_key(|(_, state)| *state);
        states
    }

    fn fail_if(fails: bool) -> Outcome {
        Some(if fails { Err(FailureKind::Timeout) } else { Ok(()) })
    }

    #[test]
    fn outage_is_reported_and_cleared() {
        let outage = changes(|second| fail_if((100..200).contains(&second)));
        assert_eq!(outage, [(0, Healthy), (110, Timeout), (205, Healthy)]);
    }

    #[test]
    fn only_use_decides_for_an_idle_service() {
        let once = changes(|second| fail_if(true).filter(|_| second == 50));
        assert_eq!(once, [(0, ServiceState::Unknown), (60, Timeout)]);
    }

    #[test]
    fn brief_and_rare_failures_change_nothing() {
        assert_eq!(changes(|second| fail_if(second % 100 > 92)), [(0, Healthy)]);
        assert_eq!(changes(|second| fail_if(second % 10 == 9)), [(0, Healthy)]);
    }

    #[test]
    fn intermittent_service_stays_failing() {
        assert_eq!(changes(|second| fail_if(second % 2 == 1)), [(0, Healthy), (23, Timeout)]);
    }

    #[test]
    fn flapping_service_settles_as_failing() {
        let flapping = changes(|second| fail_if(second % 60 >= 30));
        assert!(matches!(flapping.last(), Some((..300, Timeout))), "{flapping:?}");
    }

    #[test]
    fn alternating_causes_change_the_state_rarely() {
        let causes = [FailureKind::Timeout, FailureKind::Unreachable];
        let alternating = changes(|second| Some(Err(causes[second as usize % 2])));
        assert!((3..12).contains(&alternating.len()), "{alternating:?}");
    }
}
