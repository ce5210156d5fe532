//! Each queue's service level over the last few minutes.
//!
//! A 15-minute interval that starts badly stays below target until it ends, but supervisors need to
//! see sooner that a fix has worked. The leader therefore keeps recent counters in memory; a new
//! leader starts afresh.

use std::collections::{BTreeMap, VecDeque};

use acd::ids::QueueId;
use acd::metrics::QueueCounters;
use acd::time::{LogTime, Millis};

use super::rules::QueueFacts;

/// Length of the sliding window over which a queue's recent service level is measured.
const WINDOW: Millis = Millis::minutes(5);
/// Interval between service-level samples. The sliding window holds ten.
const SAMPLE_INTERVAL: Millis = Millis::seconds(30);

/// Counts of contacts whose wait has ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ServiceCounts {
    pub(super) in_target: u32,
    pub(super) total: u32,
}

impl ServiceCounts {
    pub(super) fn of(counters: &QueueCounters) -> Self {
        Self { in_target: counters.answered_in_target, total: counters.served() }
    }

    /// Returns the increase since an earlier sample of the daily counters.
    fn since(self, earlier: Self) -> Self {
        match (self.in_target.checked_sub(earlier.in_target), self.total.checked_sub(earlier.total))
        {
            (Some(in_target), Some(total)) => Self { in_target, total },
            // The counters were reset for a new day.
            _ => self,
        }
    }
}

/// Samples of each queue's daily service-level counters, oldest first.
#[derive(Default)]
pub(super) struct RecentSamples(VecDeque<(LogTime, BTreeMap<QueueId, ServiceCounts>)>);

impl RecentSamples {
    /// Sets each queue's `recent` counts and takes a new sample if one is due.
    pub(super) fn update(&mut self, now: LogTime, queues: &mut [QueueFacts]) {
        let Self(notes) = self;
        while notes.get(1).is_some_and(|(at, _)| now.since(*at) >= WINDOW) {
            notes.pop_front();
        }
        if let Some((_, then)) = notes.front() {
            for queue in queues.iter_mut() {
                let then = then.get(&queue.id);
                queue.recent = then.map(|then| queue.today.since(*then)).unwrap_or_default();
            }
        }
        if notes.back().is_none_or(|(at, _)| now.since(*at) >= SAMPLE_INTERVAL) {
            let today = queues.iter().map(|queue| (queue.id.clone(), queue.today));
            notes.push_back((now, today.collect()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::leader::alarms::rules::queue_facts;

    #[test]
    fn recent_counts_cover_last_five_minutes() {
        let mut recent = RecentSamples::default();
        let mut sample = |minute: u64, in_target, total| {
            let mut queue = queue_facts();
            queue.today = ServiceCounts { in_target, total };
            let mut queues = [queue];
            recent.update(LogTime(0).plus(Millis::minutes(minute)), &mut queues);
            (queues[0].recent.in_target, queues[0].recent.total)
        };
        assert_eq!(sample(0, 100, 200), (0, 0), "this leader was just elected");
        assert_eq!(sample(1, 104, 210), (4, 10));
        assert_eq!(sample(5, 140, 250), (40, 50));
        assert_eq!(sample(6, 150, 260), (46, 50), "the first minute has left the window");
        assert_eq!(sample(7, 3, 4), (3, 4), "counters reset on a new day");
    }
}
