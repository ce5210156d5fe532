//! State of the timeline view: the selected moment and the history fetched for it.
//!
//! Historical state is a [`Dashboard`], like live state, so the same code renders both. At most one
//! request is in flight. If the operator moves meanwhile, the next request is for the latest
//! selected moment.

use std::time::Duration;

use cli::Failure;
use cli::connection::ClusterConnection;
use client::ClientError;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;

use super::dashboard::Dashboard;
use super::past_event::PastEvent;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
/// The time spans that the chart can show.
const CHART_SPANS_MS: [u64; 8] = [
    5 * MINUTE_MS,
    15 * MINUTE_MS,
    30 * MINUTE_MS,
    HOUR_MS,
    4 * HOUR_MS,
    24 * HOUR_MS,
    7 * 24 * HOUR_MS,
    31 * 24 * HOUR_MS,
];
/// How far the list of major events reaches back, however short the chart is.
const EVENTS_LOOKBACK_MS_MIN: u64 = 4 * HOUR_MS;
/// The delay before the timeline retries, after a history request fails or no node has a dashboard
/// snapshot.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// The number of events requested per page of the timeline. Most may be checkpoints, which are not
/// displayed.
const EVENTS_PAGE_SIZE: u32 = 1_000;
/// Target length of the event list. Older events are fetched until it is reached.
pub(crate) const LISTED_EVENTS_MAX: usize = 300;
/// The maximum number of event pages fetched per timeline window. Each page covers at least half an
/// hour of a busy centre.
const PAGES_MAX: usize = 50;

/// The selected moment and the chart range around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    /// The selected moment, in milliseconds of log time.
    pub at_ms: u64,
    /// The log time at which the chart starts.
    pub from_ms: u64,
    /// The log time at which the chart ends.
    pub to_ms: u64,
    /// Chart width in cells.
    pub cells: u32,
    /// Whether to list contact events instead of cluster, alarm and audit events.
    pub show_contact_events: bool,
}

impl Window {
    fn step(&self) -> u64 {
        ((self.to_ms - self.from_ms) / u64::from(self.cells.max(1))).max(1)
    }
}

/// The history fetched for a window.
#[derive(Debug)]
pub(crate) struct WindowHistory {
    pub screen: Option<api::Screen>,
    pub events: Vec<api::PastEvent>,
    /// The log index before which older events remain to be fetched, if there are any.
    pub next_before_index: Option<u64>,
}

/// A timeline history request: its id, its window and, if only older events are needed, the log
/// index to read before.
pub(crate) type HistoryRequest = (u64, Window, Option<u64>);

/// The operator's position in the timeline, and the data loaded for it.
#[derive(Default)]
pub(crate) struct Timeline {
    /// The selected moment and chart range. `None` until the timeline is first opened.
    window: Option<Window>,
    span: usize,
    /// The in-flight request.
    in_flight: Option<HistoryRequest>,
    last_request: u64,
    /// The window that the loaded data belongs to. `None` before the first response.
    loaded_window: Option<Window>,
    retry_at: Duration,
    /// When to retry fetching a dashboard snapshot that no node had.
    snapshot_retry_at: Duration,
    /// The dashboard snapshot for the selected moment. `None` if no node retained one.
    pub dashboard: Option<Dashboard>,
    /// The queue that the operator chose for the chart, or `None` for the whole centre.
    pub queue: Option<String>,
    /// Events, newest first.
    pub events: Vec<PastEvent>,
    /// Log index before which to fetch older events. `None` if no more are needed.
    next_before_index: Option<u64>,
    /// Number of event pages fetched so far.
    pages: usize,
    /// The error of the last request.
    pub failure: Option<String>,
}

impl Timeline {
    /// Opens the timeline at the present, with the longest span that `span_ms` covers.
    pub(crate) fn open(&mut self, now_ms: u64, span_ms: u64, cells: u32) {
        let show_contact_events = self.window.is_some_and(|window| window.show_contact_events);
        self.span = CHART_SPANS_MS.iter().rposition(|span| *span <= span_ms).unwrap_or(0);
        let from_ms = now_ms.saturating_sub(CHART_SPANS_MS[self.span]);
        let window = Window { at_ms: now_ms, from_ms, to_ms: now_ms, cells, show_contact_events };
        *self = Self {
            window: Some(window),
            last_request: self.last_request,
            span: self.span,
            ..Self::default()
        };
    }

    /// Sets the chart width.
    pub(crate) fn set_width(&mut self, cells: u32) {
        if let Some(window) = &mut self.window {
            window.cells = cells;
        }
    }

    /// Returns the selected window, or `None` if the timeline was never opened.
    pub(crate) fn window(&self) -> Option<&Window> {
        self.window.as_ref()
    }

    /// Returns whether the loaded data belongs to the selected window.
    pub(crate) fn is_loaded(&self) -> bool {
        self.window.is_some() && self.loaded_window == self.window
    }

    /// Returns whether event paging has finished.
    pub(crate) fn is_complete(&self) -> bool {
        self.next_before_index.is_none()
    }

    /// Moves the selection by `cells` (backwards if negative), scrolling the chart as needed.
    pub(crate) fn step(&mut self, cells: i64, now_ms: u64) {
        let Some(window) = &self.window else { return };
        let by = cells.saturating_mul(i64::try_from(window.step()).unwrap_or(i64::MAX));
        self.go_to(window.at_ms.saturating_add_signed(by), now_ms);
    }

    /// Selects a moment, clamped to the present.
    pub(crate) fn go_to(&mut self, at_ms: u64, now_ms: u64) {
        let Some(window) = &mut self.window else { return };
        window.at_ms = at_ms.min(now_ms);
        let span = window.to_ms - window.from_ms;
        if window.at_ms < window.from_ms || window.at_ms > window.to_ms {
            // Centre the moment, without extending the chart into the future.
            window.to_ms = window.at_ms.saturating_add(span / 2).clamp(span, now_ms.max(span));
            window.from_ms = window.to_ms - span;
        }
    }

    pub(crate) fn go_to_cell(&mut self, cell: u16, now_ms: u64) {
        let Some(window) = &self.window else { return };
        self.go_to(window.from_ms + (u64::from(cell) + 1) * window.step() - 1, now_ms);
    }

    /// Widens or narrows the span around the selected moment.
    pub(crate) fn zoom(&mut self, zoom_out: bool, now_ms: u64) {
        self.span = match zoom_out {
            true => (self.span + 1).min(CHART_SPANS_MS.len() - 1),
            false => self.span.saturating_sub(1),
        };
        let span = CHART_SPANS_MS[self.span];
        let Some(window) = &mut self.window else { return };
        window.to_ms = window.at_ms.saturating_add(span / 2).clamp(span, now_ms.max(span));
        window.from_ms = window.to_ms - span;
    }

    /// Zooms out until the chart spans at least `span_ms`.
    pub(crate) fn widen_to(&mut self, span_ms: u64, now_ms: u64) {
        while CHART_SPANS_MS[self.span] < span_ms && self.span + 1 < CHART_SPANS_MS.len() {
            self.zoom(true, now_ms);
        }
    }

    /// Toggles the list between contact events and cluster-level events.
    pub(crate) fn toggle_contact_events(&mut self) {
        if let Some(window) = &mut self.window {
            window.show_contact_events = !window.show_contact_events;
        }
    }

    /// Starts and returns the next request, if one is due.
    pub(crate) fn request_if_due(&mut self, now: Duration) -> Option<HistoryRequest> {
        let window = self.window.filter(|_| self.in_flight.is_none() && now >= self.retry_at)?;
        let before = match self.is_loaded() {
            // A node with the snapshot may have been busy or unreachable.
            true if self.next_before_index.is_none() && self.dashboard.is_none() => {
                if now < self.snapshot_retry_at {
                    return None;
                }
                None
            }
            true => Some(self.next_before_index?),
            false => None,
        };
        self.last_request += 1;
        self.in_flight = Some((self.last_request, window, before));
        self.in_flight
    }

    /// Applies a response, ignoring stale ones.
    pub(crate) fn on_response(
        &mut self,
        request_id: u64,
        result: Result<Box<WindowHistory>, Failure>,
        now: Duration,
    ) {
        let Some((_, window, before)) =
            self.in_flight.take_if(|(requested, ..)| *requested == request_id)
        else {
            return;
        };
        match result {
            Ok(result) => {
                let WindowHistory { screen, events, next_before_index } = *result;
                self.failure = None;
                if before.is_none() {
                    self.loaded_window = Some(window);
                    self.dashboard =
                        screen.and_then(|screen| Dashboard::historical(screen, now).ok());
                    self.events.clear();
                    self.pages = 0;
                }
                self.events.extend(PastEvent::convert_all(events));
                PastEvent::reword_alarms(&mut self.events);
                PastEvent::group_actions(&mut self.events);
                self.pages += 1;
                let has_enough = self.events.len() >= LISTED_EVENTS_MAX || self.pages >= PAGES_MAX;
                self.next_before_index = next_before_index.filter(|_| !has_enough);
                if self.next_before_index.is_none() && self.dashboard.is_none() {
                    self.snapshot_retry_at = now + RETRY_DELAY;
                }
            }
            Err(failure) => {
                self.failure = Some(failure.why);
                self.retry_at = now + RETRY_DELAY;
            }
        }
    }
}

/// Fetches the history for `window`. With `before`, fetches only events before that log index.
pub(crate) fn read(
    connection: &ClusterConnection,
    window: Window,
    before: Option<u64>,
) -> Result<WindowHistory, Failure> {
    let Window { at_ms, from_ms, to_ms, show_contact_events, .. } = window;
    // Include all events in the selected cell, even those slightly after the moment.
    let until_ms = at_ms.saturating_add(window.step());
    let kinds = match show_contact_events {
        true => vec![Kind::Contact.into()],
        false => [Kind::Cluster, Kind::Alarm, Kind::Audit].map(Into::into).to_vec(),
    };
    let lookback_ms = if show_contact_events { 0 } else { EVENTS_LOOKBACK_MS_MIN };
    let request = api::ListEventsRequest {
        from_ms: at_ms.saturating_sub(lookback_ms.max(to_ms - from_ms)),
        to_ms: until_ms,
        kinds,
        size: EVENTS_PAGE_SIZE,
        before,
    };
    connection.request(|client| async move {
        let screen = match before {
            None => client.screen(at_ms).await?,
            Some(_) => None,
        };
        let api::ListEventsResponse { events, next: next_before_index, .. } =
            client.events(&request).await?;
        Ok::<_, ClientError>(WindowHistory { screen, events, next_before_index })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 100 * 24 * HOUR_MS;

    fn opened() -> Timeline {
        let mut timeline = Timeline::default();
        timeline.open(NOW, 4 * HOUR_MS, 60);
        timeline
    }

    /// Returns the chart cell of the selected moment.
    fn cell(window: &Window) -> u64 {
        (window.at_ms - window.from_ms) / window.step()
    }

    fn nothing(next_before_index: Option<u64>) -> Result<Box<WindowHistory>, Failure> {
        Ok(Box::new(WindowHistory { screen: None, events: Vec::new(), next_before_index }))
    }

    #[test]
    fn stepping_back_scrolls_chart() {
        let mut timeline = opened();
        timeline.step(-15, NOW);
        let window = *timeline.window().unwrap();
        assert_eq!((window.at_ms, window.to_ms), (NOW - HOUR_MS, NOW));
        timeline.step(-60, NOW);
        let window = *timeline.window().unwrap();
        assert_eq!((window.at_ms, cell(&window)), (NOW - 5 * HOUR_MS, 30));
        timeline.step(1_000, NOW);
        let window = *timeline.window().unwrap();
        assert_eq!(
            (window.at_ms, window.to_ms),
            (NOW, NOW),
            "the window does not extend into the future"
        );
        timeline.zoom(true, NOW);
        timeline.go_to_cell(30, NOW);
        let window = *timeline.window().unwrap();
        assert_eq!((window.to_ms - window.from_ms, cell(&window)), (24 * HOUR_MS, 30));
    }

    #[test]
    fn latest_moment_is_requested_after_pending_response() {
        let mut timeline = opened();
        let at = Duration::from_secs(1);
        let (first, ..) = timeline.request_if_due(at).expect("a question");
        timeline.step(-1, NOW);
        timeline.step(-1, NOW);
        assert_eq!(timeline.request_if_due(at), None, "a request is already in flight");
        timeline.on_response(first, nothing(None), at);
        assert!(!timeline.is_loaded());
        let (second, window, _) = timeline.request_if_due(at).expect("a question");
        assert_eq!(Some(&window), timeline.window());
        timeline.on_response(first, nothing(None), at);
        assert!(!timeline.is_loaded(), "the response belongs to the previous request");
        timeline.on_response(second, nothing(None), at);
        assert!(timeline.is_loaded() && timeline.request_if_due(at).is_none());
        let again = timeline.request_if_due(at + RETRY_DELAY);
        assert!(again.is_some(), "a node may have the dashboard snapshot by then");
    }

    #[test]
    fn older_events_are_paged_until_list_is_full() {
        let mut timeline = opened();
        let at = Duration::from_secs(1);
        let (first, _, before) = timeline.request_if_due(at).expect("a question");
        assert_eq!(before, None);
        // A thousand checkpoints, which are not listed.
        timeline.on_response(first, nothing(Some(7_000)), at);
        assert!(timeline.is_loaded() && !timeline.is_complete());
        let (second, _, before) = timeline.request_if_due(at).expect("a question");
        assert_eq!(before, Some(7_000));
        timeline.on_response(second, nothing(None), at);
        assert!(timeline.is_complete() && timeline.request_if_due(at).is_none());
    }
}
