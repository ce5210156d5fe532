//! The balance of demand and capacity, with the options to improve it, which the nodes are polled for.

use std::time::Duration;

use cli::Failure;
use client::rebalancing::{Rebalancing, RebalancingOption};
use proto::api::v1 as api;

use super::poll::Poll;

/// The pause between reads, for each of which a node runs simulations.
const INTERVAL: Duration = Duration::from_secs(5);
/// The age at which a recommendation is shown as outdated, and no longer offered for alarms.
const AGE_MAX: Duration = Duration::from_secs(20);

#[derive(Debug, Default)]
pub(crate) struct Balance {
    /// `None` until it has been read, and after a failed read.
    pub latest: Option<Rebalancing>,
    /// For each option, the course of its queue's service level over the horizon.
    pub courses: Vec<Vec<api::PredictedLevel>>,
    /// Why the last read failed, if it did.
    pub failure: Option<String>,
    poll: Poll,
    /// When the latest read was started.
    requested_at: Duration,
    /// When the read that returned `latest` was started.
    read_at: Duration,
}

impl Balance {
    /// Returns whether a read is due, and if so counts it as started.
    pub(crate) fn start_if_due(&mut self, now: Duration) -> bool {
        let is_due = self.poll.start_if_due(now, INTERVAL);
        if is_due {
            self.requested_at = now;
        }
        is_due
    }

    /// Returns the age of `latest` if it is outdated, as when a busy node predicts slowly.
    pub(crate) fn outdated_age(&self, now: Duration) -> Option<Duration> {
        Some(now.saturating_sub(self.read_at)).filter(|age| self.latest.is_some() && *age > AGE_MAX)
    }

    /// Makes the next read due immediately.
    pub(crate) fn expire(&mut self, now: Duration) {
        self.poll.due = self.poll.due.min(now);
    }

    pub(crate) fn store(
        &mut self,
        response: Result<Box<api::GetRebalancingResponse>, Failure>,
        now: Duration,
    ) {
        self.poll = Poll { due: now + INTERVAL, in_flight: false };
        self.read_at = self.requested_at;
        self.latest = response.as_deref().ok().map(Rebalancing::from);
        (self.courses, self.failure) = match response {
            Ok(response) => {
                (response.options.into_iter().map(|option| option.course).collect(), None)
            }
            Err(failure) => (Vec::new(), Some(failure.why)),
        };
    }

    /// Returns the options, best first.
    pub(crate) fn options(&self) -> &[RebalancingOption] {
        self.latest.as_ref().map_or(&[], |latest| &latest.options)
    }

    /// Returns the option of the list row `id`, with its position.
    pub(crate) fn option(&self, id: &str) -> Option<(usize, &RebalancingOption)> {
        self.options().iter().enumerate().find(|(_, option)| row_id(option) == id)
    }

    /// Returns the current recommendation for `queue`.
    pub(crate) fn recommendation(&self, queue: &str, now: Duration) -> Option<&RebalancingOption> {
        let is_current = now < self.poll.due + AGE_MAX;
        self.options().first().filter(|best| is_current && best.recommended && best.queue == queue)
    }
}

/// Identifies an option across reads, in which the agents it names may differ.
pub(crate) fn row_id(option: &RebalancingOption) -> String {
    let donors = option.effects.iter().filter(|effect| effect.agents_after < effect.agents_before);
    let mut donors: Vec<_> =
        donors.map(|effect| effect.queue.as_str()).chain(option.helper.as_deref()).collect();
    donors.sort_unstable();
    format!("{} {} {} {}", option.action, option.queue, option.agents.len(), donors.join(" "))
}
