//! Redraw intervals.

use std::time::Duration;

use crate::data::views::View;

/// Returns how old the dashboard snapshot on screen can get before the next is drawn.
pub(crate) fn snapshot_age_max(view: &View) -> Duration {
    match view {
        View::Wallboard => Duration::from_secs(3),
        View::WallDisplay => Duration::from_secs(1),
        _ => Duration::ZERO,
    }
}
