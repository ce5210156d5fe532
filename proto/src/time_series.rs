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
        let arrived = [today.map_or(0, |today| today.offered), queue.waiting, queue.offered];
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
