//! Frame scheduling. Input and important changes are drawn immediately; other updates are throttled
//! so that a slow link keeps up.

use std::time::Duration;

use super::update;
use crate::data::views::View;
use crate::state::message::{Effect, Message};
use crate::state::model::Model;
use crate::state::refresh::FramePace;
use crate::state::verdict::Verdict;

/// For this long after input, data that the input may have requested is drawn on arrival.
const RESPONSE_WINDOW: Duration = Duration::from_secs(2);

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
    pub(crate) fn next_at(&self, model: &Model) -> Option<Duration> {
        match self.next {
            NextFrame::AfterChange => None,
            NextFrame::Throttled => Some(self.last_drawn + FramePace::of(model).interval),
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
            | Message::Found { .. }
            | Message::History { .. }
            | Message::Series { points: Some(_), .. }
            | Message::Agents(_)
            | Message::Elevated(_)
            | Message::Narration(_)
            | Message::Notice(_) => true,
            // These are also polled, which must not set the pace on a slow link.
            Message::PageText { .. }
            | Message::Failover { .. }
            | Message::Drills { .. }
            | Message::Campaigns(_)
                if !model.is_low_bandwidth
                    || model.page.received_at.is_none() && model.page.failover.is_none() =>
            {
                true
            }
            Message::WaitReason(_) => now.saturating_sub(model.last_input_at) < RESPONSE_WINDOW,
            Message::Resilience(_) if *model.view() == View::Resilience => true,
            Message::Services(_) if model.services.rows.is_none() => true,
            Message::DataCopies(_) => true,
            Message::Tick => false,
            Message::Snapshot { .. } if model.dashboard().is_some() => FramePace::of(model)
                .snapshot_delay
                .is_some_and(|after| now.saturating_sub(self.last_drawn) >= after),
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
    verdict: Option<Verdict>,
    /// The time of the newest event, unless bandwidth is short.
    event_ms: Option<u64>,
    /// Whether the data that loads after the first snapshot has arrived.
    loaded: [bool; 2],
}

impl UrgentState {
    fn of(model: &Model) -> Self {
        let dashboard = model.dashboard();
        let alarms = dashboard.into_iter().flat_map(|dashboard| &dashboard.alarms);
        let sites = dashboard.into_iter().flat_map(|dashboard| &dashboard.sites);
        Self {
            alarms: alarms.map(|alarm| (alarm.id.clone(), alarm.critical)).collect(),
            sites: sites.map(|site| (site.state, site.silent)).collect(),
            verdict: model.latest().map(|dashboard| Verdict::of(model, dashboard)),
            event_ms: model
                .recent_events
                .events
                .first()
                .map(|event| event.at_ms)
                .filter(|_| !model.is_low_bandwidth),
            loaded: [
                dashboard.is_some_and(|dashboard| model.has_rows(dashboard)),
                model.recent_events.is_loaded(),
            ],
        }
    }
}
