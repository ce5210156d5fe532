//! The chart of service level and traffic, for the centre or one queue.

use std::ops::Range;

use acd::metrics::Ratio;
use cli::commands::incident::IncidentRow;
use cli::output::duration;
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::chart::{Mark, Series, TimeChart, plot_columns};
use crate::components::pane::{Pane, content};
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::format::{NO_VALUE, clock_minutes, clock_seconds, date_and_time, whole_percent};
use crate::data::incidents::{self, severity};
use crate::data::kpi::centre_target;
use crate::data::past_event::PastEvent;
use crate::data::time_series::{Metric, SeriesKey};
use crate::data::timeline::Window;
use crate::data::views::View;
use crate::state::model::Model;
use crate::view::tabs::events::symbol;

/// Longer periods are labelled with dates.
const DAY_MS: u64 = 24 * 3_600_000;
/// The minimum pane size for the full title, which promises the traffic plot.
const FULL_TITLE_SIZE_MIN: (u16, u16) = (56, 11);

/// Returns the timeline's window if the screen shows the past.
fn past_window(model: &Model) -> Option<&Window> {
    model.timeline.window().filter(|_| *model.view() == View::Timeline)
}

/// Returns the key of the series that the open view shows for a queue or the centre.
pub(in crate::view) fn series_key(model: &Model, queue: Option<&str>) -> SeriesKey {
    let period = past_window(model).map(|window| window.from_ms..window.to_ms);
    SeriesKey { queue: queue.map(str::to_owned), period }
}

/// Draws the chart in a pane. `queue` selects one queue instead of the centre.
pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    queue: Option<&str>,
) {
    draw_with_note(canvas, area, model, dashboard, queue, RichText::default());
}

/// Draws the chart in a pane with `note` in its bottom edge.
pub(in crate::view) fn draw_with_note(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    queue: Option<&str>,
    note: RichText,
) {
    if area.is_empty() {
        return;
    }
    let chart = build(content(area), model, dashboard, queue);
    let span_ms = chart.period.end - chart.period.start;
    let period = match past_window(model) {
        Some(_) if span_ms >= DAY_MS => duration(span_ms),
        Some(_) => {
            format!("{}–{}", clock_minutes(chart.period.start), clock_minutes(chart.period.end))
        }
        None => tr!("console-chart-last-minutes", minutes = span_ms / 60_000),
    };
    let is_full = area.width >= FULL_TITLE_SIZE_MIN.0 && area.height >= FULL_TITLE_SIZE_MIN.1;
    let title = if is_full { tr!("console-pane-chart") } else { tr!("console-kpi-service-level") };
    let title = RichText::join(
        [rich(title, Tone::Title), rich(queue.unwrap_or_default(), Tone::Key)],
        " · ",
    );
    chart.draw(
        &mut Pane::titled(title).summary(rich(period, Tone::Dim)).note(note).draw(canvas, area),
    );
}

/// Builds the chart for `area`.
pub(in crate::view) fn build(
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    queue: Option<&str>,
) -> TimeChart {
    let series = model.series.get(&series_key(model, queue));
    let columns = plot_columns(area).width.max(1);
    let (window, now_ms) = (past_window(model), dashboard.freshness.now_ms);
    let period = match window {
        Some(window) => window.from_ms..window.to_ms,
        None => live_period(now_ms, series.live_span_ms(now_ms), columns),
    };
    let values = |metric| series.resample(metric, &period, usize::from(columns) * 2);
    // The readings come from the snapshot, so that they agree with the tiles and the queue list.
    let queues = || dashboard.queues.iter().filter(|row| queue.is_none_or(|queue| row.id == queue));
    let levels = queues().map(|queue| queue.recent.service_level().negative);
    let level = levels
        .fold(Ratio::new(0, 0), |sum, level| Ratio::new(sum.part + level.part, sum.of + level.of));
    let waiting: u64 = queues().map(|queue| u64::from(queue.total_waiting())).sum();
    let rate = series
        .value_at(Metric::Offered, now_ms)
        .map(|rate| tr!("console-chart-per-minute", count = rate.round() as u64));
    let own_target =
        queue.and_then(|queue| dashboard.queue(queue)).map(|queue| queue.target.percent);
    let is_shown = |row: &&IncidentRow| {
        let Range { start, end } = incidents::period(row);
        window.is_some() && start < period.end && end >= period.start
    };
    let incidents = || model.incidents.rows.iter().flatten().filter(is_shown);
    TimeChart {
        line: Series {
            values: values(Metric::ServiceLevel),
            name: tr!("console-level-window", window = dashboard.window_text()),
            reading: whole_percent(level),
        },
        target: own_target.unwrap_or_else(|| centre_target(dashboard)).min(100) as u16,
        target_name: tr!("console-chart-target"),
        rising: Series {
            values: values(Metric::Offered),
            name: tr!("console-chart-offered").into(),
            reading: rate.unwrap_or_else(|| NO_VALUE.into()),
        },
        hanging: Series {
            values: values(Metric::Waiting),
            name: tr!("console-chart-waiting").into(),
            reading: waiting.to_string(),
        },
        format_time: if period.end - period.start > DAY_MS {
            |at_ms| date_and_time(at_ms).0
        } else {
            clock_minutes
        },
        end_label: window.is_none().then_some(tr!("console-time-now")),
        shaded: model
            .series
            .get(&series_key(model, None))
            .outages()
            .into_iter()
            .chain(incidents().map(incidents::period))
            .collect(),
        marks: match window {
            Some(_) => problem_marks(model)
                .into_iter()
                .chain(incidents().rev().map(|row| incident_mark(row, &period)))
                .collect(),
            None => Vec::new(),
        },
        cursor: window.map(|window| (window.at_ms, cursor_label(window.at_ms, incidents()))),
        period,
    }
}

/// Returns a period that ends at a cell boundary on the clock, so that the chart scrolls by whole
/// cells and only its last cell changes in between.
fn live_period(now_ms: u64, span_ms: u64, columns: u16) -> Range<u64> {
    let end = now_ms.next_multiple_of((span_ms / u64::from(columns)).max(1)).max(span_ms);
    end - span_ms..end
}

/// Returns the cursor's time, followed by the latest of `incidents` that was open then.
fn cursor_label<'a>(at_ms: u64, mut incidents: impl Iterator<Item = &'a IncidentRow>) -> String {
    match incidents.find(|row| incidents::period(row).contains(&at_ms)) {
        Some(row) => format!("{} {}", clock_seconds(at_ms), row.title),
        None => clock_seconds(at_ms),
    }
}

/// Returns the mark at an incident's start, or at the start of `period` if that is later.
fn incident_mark(row: &IncidentRow, period: &Range<u64>) -> Mark {
    let number = row.summary.id.map(|id| format!("#{id}")).unwrap_or_default();
    let label = rich(format!("{}{number}", severity(row).symbol()), severity(row));
    Mark { at_ms: row.started_ms.max(period.start), label }
}

/// Returns a mark for each known warning and critical event, the critical ones last.
fn problem_marks(model: &Model) -> Vec<Mark> {
    let events = model.recent_events.events.iter().chain(&model.timeline.events);
    let mut problems: Vec<_> = events.filter(|event| event.tone.is_problem()).collect();
    problems.sort_by_key(|event| event.tone == Tone::Critical);
    let mark =
        |event: &PastEvent| Mark { at_ms: event.at_ms, label: rich(symbol(event).0, event.tone) };
    problems.into_iter().map(mark).collect()
}
