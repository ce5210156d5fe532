//! Island status. Dashboard snapshots do not include islands, so the nodes are polled while an
//! island may exist.

use std::time::Duration;

use cli::status::{IslandRow, Islands, MergeRow, is_island_alarm};

use super::message::Effect;
use super::model::Model;
use crate::data::views::View;

/// The interval at which the console polls the nodes for island status.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The most recent island status.
#[derive(Debug, Default)]
pub(crate) struct KnownIslands {
    status: Islands,
    /// When the last poll was sent, if any.
    polled_at: Option<Duration>,
    in_flight: bool,
}

impl KnownIslands {
    /// Returns the islands that are serving or being merged.
    pub(crate) fn active(&self) -> &[IslandRow] {
        &self.status.now
    }

    /// Returns the completed merges, newest first.
    pub(crate) fn past_merges(&self) -> &[MergeRow] {
        &self.status.past_merges
    }

    /// Returns a site's island.
    pub(crate) fn for_site(&self, site: &str) -> Option<&IslandRow> {
        self.status.now.iter().find(|island| island.site == site)
    }

    /// Returns the island whose snapshots have this epoch.
    pub(crate) fn island_for_epoch(&self, epoch: u64) -> Option<&IslandRow> {
        self.status.now.iter().find(|island| island.number == epoch)
    }

    pub(crate) fn store(&mut self, status: Islands) {
        (self.status, self.in_flight) = (status, false);
    }
}

/// Polls for islands if one may exist and a poll is due.
pub(crate) fn poll_if_due(model: &mut Model, effects: &mut Vec<Effect>) {
    let may_be = model.dashboard().is_some_and(|dashboard| {
        dashboard.alarms.iter().any(|alarm| is_island_alarm(&alarm.id))
            || !dashboard.freshness.has_recent_leader()
    });
    let is_of_interest = may_be || *model.view() == View::Operations;
    let (now, islands) = (model.now, &mut model.islands);
    let is_due = islands.polled_at.is_none_or(|at| now.saturating_sub(at) >= POLL_INTERVAL);
    if (is_of_interest || !islands.status.now.is_empty()) && is_due && !islands.in_flight {
        (islands.polled_at, islands.in_flight) = (Some(now), true);
        effects.push(Effect::ReadIslands);
    }
}
