//! Ordering of queues on the overview, most troubled first.
//!
//! The order has hysteresis so that the list does not jump with every snapshot: a queue moves up
//! immediately, but down only after a delay.

use std::collections::BTreeMap;
use std::time::Duration;

use cli::commands::UNSERVED_PREFIX;

use super::dashboard::{Dashboard, Queue};
use super::kpi::wait_tone;
use crate::components::theme::Tone;

/// How long a queue's state must stay improved before the queue moves down the overview's ranking.
const RECOVERY_DELAY: Duration = Duration::from_secs(60);
/// Id prefix of the alarm for a queue that misses its service level target.
pub(super) const BEHIND_ALARM_PREFIX: &str = "queue-behind:";

/// A queue's problem, most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum QueueProblem {
    /// No agent can serve the waiting contacts.
    Unserved,
    /// A contact has been waiting far too long.
    Stuck,
    /// The queue has a service level alarm.
    BelowTarget,
    None,
}

impl QueueProblem {
    fn of(dashboard: &Dashboard, queue: &Queue) -> Self {
        let has_alarm = |kind: &str| {
            let mut alarms = dashboard.alarms.iter();
            alarms.any(|alarm| alarm.id.strip_prefix(kind) == Some(&*queue.id))
        };
        let (wait_ms, threshold_ms) = queue.most_urgent_wait();
        let wait = wait_tone(wait_ms, threshold_ms);
        if queue.unserved > 0 || has_alarm(UNSERVED_PREFIX) {
            Self::Unserved
        } else if wait == Tone::Critical {
            Self::Stuck
        } else if has_alarm(BEHIND_ALARM_PREFIX) {
            Self::BelowTarget
        } else {
            Self::None
        }
    }
}

/// The problem that each queue is ranked by, and when it was last observed.
#[derive(Default)]
pub(crate) struct QueueProblems(BTreeMap<String, (QueueProblem, Duration)>);

impl QueueProblems {
    /// Updates the ranking from a new dashboard snapshot.
    pub(crate) fn update(&mut self, dashboard: &Dashboard, now: Duration) {
        let place = |queue: &Queue| {
            let present = QueueProblem::of(dashboard, queue);
            let previous = self.0.get(&queue.id).copied();
            let previous = previous.filter(|(problem, at)| {
                *problem < present && now.saturating_sub(*at) < RECOVERY_DELAY
            });
            (queue.id.clone(), previous.unwrap_or((present, now)))
        };
        self.0 = dashboard.queues.iter().map(place).collect();
    }

    /// Returns the problem that `queue` is ranked by in `dashboard`.
    pub(crate) fn problem_for(&self, dashboard: &Dashboard, queue: &Queue) -> QueueProblem {
        let previous = self.0.get(&queue.id).filter(|_| !dashboard.is_historical);
        previous.map_or_else(|| QueueProblem::of(dashboard, queue), |(problem, _)| *problem)
    }
}
