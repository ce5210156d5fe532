//! Records this console's observations of a drill for the drill report.

use std::time::Duration;

use cli::options::DrillObservation;

use super::dashboard::Dashboard;

/// Observations of the most recent drill seen in a snapshot.
#[derive(Default)]
pub(crate) struct DrillObservations {
    seen: Option<DrillObservation>,
    /// Arrival time of the latest snapshot, if any.
    last_snapshot_at: Option<Duration>,
}

impl DrillObservations {
    /// Records a dashboard snapshot.
    pub(crate) fn record(&mut self, dashboard: &Dashboard) {
        // The console may have been connected to the drilled site, so that gap in updates counts
        // too.
        let previous_at = self.last_snapshot_at.replace(dashboard.at).unwrap_or(dashboard.at);
        let longest_gap_ms = dashboard.at.saturating_sub(previous_at).as_millis() as u64;
        let Some(drill) = &dashboard.drill else { return };
        let to_ms = dashboard.freshness.now_ms;
        let first = DrillObservation { drill: drill.id, from_ms: to_ms, to_ms, longest_gap_ms };
        let seen = self.seen.filter(|seen| seen.drill == drill.id).unwrap_or(first);
        let longest_gap_ms = longest_gap_ms.max(seen.longest_gap_ms);
        self.seen = Some(DrillObservation { to_ms: to_ms.max(seen.to_ms), longest_gap_ms, ..seen });
    }

    /// Returns the observations, or `None` if no drill was seen.
    pub(crate) fn observation(&self) -> Option<DrillObservation> {
        self.seen
    }
}
