//! Frame scheduling. Input and important changes are drawn immediately; other updates are throttled
//! so that a slow link keeps up.

use std::time::Duration;

use super::update;
use crate::data::views::View;
use crate::state::message::{Effect, Message};
use crate::state::model::Model;

/// Returns the interval between routine frames. Lists with a running timer in every row would
/// otherwise saturate a slow link.
fn frame_interval(view: &View) -> Duration {
    match view {
        // Applies only when no snapshot arrives; see `snapshot_redraw_delay`.
        View::Wallboard => Duration::from_millis(3_500),
        View::WallDisplay => Duration::from_millis(1_250),
        View::Agents => Duration::from_secs(1),
        _ => Duration::from_millis(250),
    }
}

/// Returns the time since the last frame after which a new snapshot is drawn immediately, or `None`
/// to wait for the next routine frame.
///
/// Snapshots arrive every second, so the wallboard draws every third and the wall display draws
/// each, while it is still fresh.
fn snapshot_redraw_delay(view: &View) -> Option<Duration> {
    match view {
        View::Wallboard => Some(Duration::from_millis(2_750)),
        View::WallDisplay => Some(Duration::from_millis(900)),
        _ => None,
    }
}

/// Schedules the frames of a console session. It reads no clock: times are passed in, relative to
/// the start of the session.
#[derive(Default)]
pub(crate) struct FrameScheduler {
    /// When the last frame was drawn.
    last_drawn: Duration,
    next: NextFrame,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum NextFrame {
    /// Nothing has changed since the last frame.
    AfterChange,
    /// Draw after the routine interval.
    Throttled,
    #[default]
    Immediate,
}

impl FrameScheduler {
    /// Returns when the next frame is due, or `None` if nothing has changed.
    pub(crate) fn next_at(&self, view: &View) -> Option<Duration> {
        match self.next {
            NextFrame::AfterChange => None,
            NextFrame::Throttled => Some(self.last_drawn + frame_interval(view)),
            NextFrame::Immediate => Some(self.last_drawn),
        }
    }

    /// Records that a frame was drawn.
    pub(crate) fn record_draw(&mut self, now: Duration) {
        (self.last_drawn, self.next) = (now, NextFrame::AfterChange);
    }

    /// Applies a message to the model and schedules the next frame.
    pub(crate) fn update(
        &mut self,
        model: &mut Model,
        now: Duration,
        message: Message,
    ) -> Vec<Effect> {
        let (is_awaited, before) = (self.is_awaited(model, now, &message), UrgentState::of(model));
        let effects = update(model, now, message);
        let is_urgent = is_awaited || UrgentState::of(model) != before;
        self.next =
            self.next.max(if is_urgent { NextFrame::Immediate } else { NextFrame::Throttled });
        effects
    }

    fn is_awaited(&self, model: &Model, now: Duration, message: &Message) -> bool {
        match message {
            // Operator input and the responses to it.
            Message::Key(_)
            | Message::Mouse(_)
            | Message::Pasted(_)
            | Message::Resized(..)
            | Message::Prompt(_)
            | Message::TaskFinished { .. }
            | Message::PageText { .. }
            | Message::Found { .. }
            | Message::Failover { .. }
            | Message::Drills { .. }
            | Message::History { .. }
            | Message::Agents(_)
            | Message::Elevated(_)
            | Message::Narration(_)
            | Message::Notice(_) => true,
            Message::Tick => false,
            Message::Snapshot { .. } if model.dashboard().is_some() => {
                snapshot_redraw_delay(model.view())
                    .is_some_and(|after| now.saturating_sub(self.last_drawn) >= after)
            }
            _ => model.dashboard().is_none(),
        }
    }
}

/// The state whose changes are drawn immediately.
#[derive(PartialEq)]
struct UrgentState {
    /// Alarms, and whether each is critical.
    alarms: Vec<(String, bool)>,
    /// Each site's state, and whether it is unreachable.
    sites: Vec<(&'static str, bool)>,
    /// Flags for the leader, staleness, connectivity, and the data that loads after the first
    /// snapshot.
    flags: [bool; 6],
}

impl UrgentState {
    fn of(model: &Model) -> Self {
        let dashboard = model.dashboard();
        let alarms = dashboard.into_iter().flat_map(|dashboard| &dashboard.alarms);
        let sites = dashboard.into_iter().flat_map(|dashboard| &dashboard.sites);
        Self {
            alarms: alarms.map(|alarm| (alarm.id.clone(), alarm.critical)).collect(),
            sites: sites.map(|site| (site.state, site.silent)).collect(),
            flags: [
                dashboard.is_some_and(|dashboard| dashboard.freshness.leader.is_some()),
                dashboard.is_some_and(|dashboard| dashboard.is_stale(model.now)),
                model.outage.is_none(),
                dashboard.is_some_and(|dashboard| model.has_rows(dashboard)),
                model.wait_reasons.reason().is_some(),
                model.recent_events.is_loaded(),
            ],
        }
    }
}
