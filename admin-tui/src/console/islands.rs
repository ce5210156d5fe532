//! Island status. Dashboard snapshots do not include islands, so the nodes are polled while an
//! island may exist.

use std::time::Duration;

use super::model::Model;
use super::update::Effect;
use super::views::View;
use crate::cli::{IslandRow, Islands, MergeRow, is_island_alarm};

/// The polling interval.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The most recent island status.
#[derive(Debug, Default)]
pub(crate) struct KnownIslands {
    told: Islands,
    /// When the last poll was sent, if any.
    asked_at: Option<Duration>,
    is_awaited: bool,
}

impl KnownIslands {
    /// Returns the islands that are serving or being merged.
    pub(crate) fn now(&self) -> &[IslandRow] {
        &self.told.now
    }

    /// Returns the completed merges, newest first.
    pub(crate) fn past(&self) -> &[MergeRow] {
        &self.told.past
    }

    /// Returns a site's island.
    pub(crate) fn of(&self, site: &str) -> Option<&IslandRow> {
        self.told.now.iter().find(|island| island.site == site)
    }

    /// Returns the island whose snapshots have this epoch.
    pub(crate) fn island_for_epoch(&self, epoch: u64) -> Option<&IslandRow> {
        self.told.now.iter().find(|island| island.number == epoch)
    }

    pub(super) fn take(&mut self, told: Islands) {
        (self.told, self.is_awaited) = (told, false);
    }
}

/// Polls for islands if one may exist and a poll is due.
pub(super) fn ask(model: &mut Model, effects: &mut Vec<Effect>) {
    let may_be = model.board().is_some_and(|board| {
        board.alarms.iter().any(|alarm| is_island_alarm(&alarm.id))
            || !board.freshness.hears_a_leader()
    });
    let is_of_interest = may_be || *model.view() == View::Operations;
    let (now, islands) = (model.now, &mut model.islands);
    let is_due = islands.asked_at.is_none_or(|at| now.saturating_sub(at) >= POLL_INTERVAL);
    if (is_of_interest || !islands.told.now.is_empty()) && is_due && !islands.is_awaited {
        (islands.asked_at, islands.is_awaited) = (Some(now), true);
        effects.push(Effect::ReadIslands);
    }
}
