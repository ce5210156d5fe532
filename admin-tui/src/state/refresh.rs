//! How often each view is redrawn when nothing urgent happens.

use std::time::Duration;

use super::model::Model;
use crate::data::views::View;

/// The pace of routine frames.
pub(crate) struct FramePace {
    /// The longest time for which a change stays undrawn.
    pub interval: Duration,
    /// The time since the last frame after which a new snapshot is drawn on arrival, while it is
    /// still fresh. `None` waits for `interval`.
    pub snapshot_delay: Option<Duration>,
}

impl FramePace {
    /// Returns the pace of the open view. Snapshots arrive every second, so the overview draws
    /// every third and the wall display draws each.
    pub(crate) fn of(model: &Model) -> Self {
        let (interval_ms, snapshot_delay_ms) = match model.view() {
            _ if model.is_low_bandwidth => (10_500, Some(9_750)),
            View::Overview => (3_500, Some(2_750)),
            View::WallDisplay => (1_250, Some(900)),
            // Every row has a running timer.
            View::Agents => (1_000, None),
            _ => (250, None),
        };
        Self {
            interval: Duration::from_millis(interval_ms),
            snapshot_delay: snapshot_delay_ms.map(Duration::from_millis),
        }
    }
}
