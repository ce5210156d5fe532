//! Records this console's observations of a drill for the drill report.

use std::time::Duration;

use super::board::Board;
use crate::cli::Watched;

/// Observations of the most recent drill seen in a snapshot.
#[derive(Default)]
pub(crate) struct DrillObservations {
    seen: Option<Watched>,
    /// Arrival time of the latest snapshot, if any.
    heard_at: Option<Duration>,
}

impl DrillObservations {
    /// Records a dashboard snapshot.
    pub(crate) fn note(&mut self, board: &Board) {
        // The console may have been connected to the drilled site, so that gap in updates counts
        // too.
        let heard_at = self.heard_at.replace(board.at).unwrap_or(board.at);
        let silence_ms = board.at.saturating_sub(heard_at).as_millis() as u64;
        let Some(drill) = &board.drill else { return };
        let to_ms = board.freshness.now_ms;
        let first = Watched { drill: drill.id, from_ms: to_ms, to_ms, silence_ms };
        let seen = self.seen.filter(|seen| seen.drill == drill.id).unwrap_or(first);
        let silence_ms = silence_ms.max(seen.silence_ms);
        self.seen = Some(Watched { to_ms: to_ms.max(seen.to_ms), silence_ms, ..seen });
    }

    /// Returns the observations, or `None` if no drill was seen.
    pub(crate) fn seen(&self) -> Option<Watched> {
        self.seen
    }
}
