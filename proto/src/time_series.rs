//! Aggregates dashboard rows into time series points.
//!
//! Nodes aggregate stored snapshots and the console aggregates live ones, so both use this code.

use crate::api::v1::get_curve_response::Point;
use crate::api::v1::{QueueStatus, SiteStatus};
use crate::stored::v1::QueueCounters;
use crate::stored::v1::site_state::State;

impl Point {
    /// Aggregates `queues` and `sites` into the point at log time `at_ms`.
    pub fn aggregate<'a>(
        at_ms: u64,
        queues: impl IntoIterator<Item = &'a QueueStatus>,
        sites: &[SiteStatus],
    ) -> Self {
        let mut point = Self { at_ms, arrived_today: Some(0), ..Self::default() };
        queues.into_iter().for_each(|queue| point.add_queue(queue));
        sites.iter().for_each(|site| point.add_site(site));
        point
    }

    fn add_queue(&mut self, queue: &QueueStatus) {
        self.waiting += u64::from(queue.waiting);
        self.longest_wait_ms = self.longest_wait_ms.max(queue.oldest_wait_ms.unwrap_or(0));

        let metrics = queue.metrics.as_ref();
        let today = metrics.and_then(|metrics| metrics.today.as_ref());
        // A contact counts as offered when its wait ends.
        let ended = today.map_or(0, |today| today.offered);
        let arrived = [ended, queue.waiting, queue.stranded, queue.offered];
        *self.arrived_today.get_or_insert(0) += arrived.into_iter().map(u64::from).sum::<u64>();

        let quarters = || {
            metrics.into_iter().flat_map(|metrics| [&metrics.previous, &metrics.interval]).flatten()
        };
        for counters in quarters() {
            self.offered += offered_while_open(counters);
            self.answered_in_target += u64::from(counters.answered_in_target);
        }
        match &queue.rolling {
            Some(rolling) => rolling.counters.iter().for_each(|sums| self.add_rolling(sums)),
            // In rows from earlier releases, the last two quarter hours are the closest window.
            None => quarters().for_each(|sums| self.add_rolling(sums)),
        }
    }

    fn add_rolling(&mut self, counters: &QueueCounters) {
        self.rolling_offered += offered_while_open(counters);
        self.rolling_answered_in_target += u64::from(counters.answered_in_target);
        self.rolling_abandoned +=
            u64::from(counters.abandoned.saturating_sub(counters.short_abandons));
    }

    fn add_site(&mut self, site: &SiteStatus) {
        self.sites += 1;
        if let Some(rolling) = &site.rolling {
            self.rolling_handling_ms += rolling.handling_ms;
            self.rolling_available_ms += rolling.available_ms;
        }
        if site.is_in_service() {
            self.sites_in_service += 1;
            let agents = site.agents.unwrap_or_default();
            self.busy += u64::from(agents.busy);
            self.free += u64::from(agents.free);
        }
    }
}

fn offered_while_open(counters: &QueueCounters) -> u64 {
    counters.offered.saturating_sub(counters.closed).into()
}

impl SiteStatus {
    /// Returns whether the site is active and responds to the leader.
    pub fn is_in_service(&self) -> bool {
        let state = self.state.as_ref().and_then(|state| state.state.as_ref());
        matches!(state, Some(State::Active(_))) && !self.silent
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::v1::{AgentCounts, RollingCounters};
    use crate::stored::v1::site_state::Active;
    use crate::stored::v1::{QueueMetrics, SiteState};

    fn counters(offered: u32, answered_in_target: u32) -> Option<QueueCounters> {
        let (closed, abandoned, short_abandons) = (1, 3, 1);
        let rest = QueueCounters::default();
        Some(QueueCounters {
            offered,
            answered_in_target,
            closed,
            abandoned,
            short_abandons,
            ..rest
        })
    }

    fn queue(rolling: Option<QueueCounters>, oldest_wait_ms: u64) -> QueueStatus {
        QueueStatus {
            waiting: 4,
            stranded: 2,
            offered: 1,
            oldest_wait_ms: Some(oldest_wait_ms),
            metrics: Some(QueueMetrics {
                interval: counters(11, 5),
                previous: counters(21, 15),
                today: counters(100, 80),
                ..QueueMetrics::default()
            }),
            rolling: rolling
                .map(|sums| RollingCounters { counters: Some(sums), ..Default::default() }),
            ..QueueStatus::default()
        }
    }

    #[test]
    fn queues_are_summed_over_their_rolling_windows() {
        let queues = [queue(counters(16, 9), 7_000), queue(counters(6, 2), 3_000)];
        let expected = Point {
            at_ms: 9,
            waiting: 8,
            offered: 60,
            answered_in_target: 40,
            rolling_offered: 20,
            rolling_answered_in_target: 11,
            rolling_abandoned: 4,
            longest_wait_ms: 7_000,
            arrived_today: Some(214),
            ..Point::default()
        };
        assert_eq!(Point::aggregate(9, &queues, &[]), expected);
    }

    #[test]
    fn rows_without_rolling_window_use_two_intervals() {
        let point = Point::aggregate(9, [&queue(None, 0)], &[]);
        assert_eq!((point.rolling_offered, point.rolling_answered_in_target), (30, 20));
    }

    #[test]
    fn unreachable_sites_contribute_past_time_but_no_agents() {
        let site = |silent| SiteStatus {
            state: Some(SiteState { state: Some(State::Active(Active {})) }),
            silent,
            agents: Some(AgentCounts { busy: 3, free: 2, ..AgentCounts::default() }),
            rolling: Some(RollingCounters {
                handling_ms: 30,
                available_ms: 10,
                ..Default::default()
            }),
            ..SiteStatus::default()
        };
        let point = Point::aggregate(9, [], &[site(false), site(true)]);
        assert_eq!((point.sites, point.sites_in_service, point.busy, point.free), (2, 1, 3, 2));
        assert_eq!((point.rolling_handling_ms, point.rolling_available_ms), (60, 20));
    }
}
