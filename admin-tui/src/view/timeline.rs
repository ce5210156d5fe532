//! The timeline view: a chart of recent hours, the events up to the selected moment, and the
//! wallboard at that moment.

use cli::output::{duration, time};
use i18n::{CollationKey, SearchTerm, fold, localise_received, tr};
use proto::api::v1::get_curve_response::Point;
use ratatui::layout::Rect;

use super::tabs::local_list::NO_MATCH;
use super::wallboard;
use crate::components::canvas::Canvas;
use crate::components::graph::sparkline;
use crate::components::layout::body_area;
use crate::components::list::{self, Column, ListState, Listing, cell, styled_cell, text, wide};
use crate::components::theme::Tone;
use crate::data::past_event::PastEvent;
use crate::data::timeline::{LISTED_EVENTS_MAX, Window};
use crate::data::views::View;
use crate::state::model::Model;

/// Width of the series labels.
const LABEL_WIDTH: u16 = 9;
/// The minimum height of the full timeline view. Below it, the chart has a single series and the
/// wallboard is omitted.
const FULL_HEIGHT_MIN: u16 = 14;

const COLUMNS: &[Column] =
    &[text("DAY", 10, 3), text("TIME", 11, 0), text("USER", 12, 2), wide("EVENT", 20, 0)];
/// The index of the event list's sortable "who" column. The default order is by time.
const WHO_COLUMN: usize = 2;
const WHAT_COLUMN: usize = 3;

pub(super) fn listing<'a>(model: &'a Model, place: &ListState) -> Listing<'a> {
    let timeline = &model.timeline;
    let wanted: Vec<_> = place.filter.split_whitespace().map(SearchTerm::new).collect();
    let matches = |event: &&PastEvent| {
        let PastEvent { at_ms, actor, description, .. } = event;
        let text = fold(&format!("{} {actor} {description}", time(*at_ms)));
        wanted.iter().all(|word| word.occurs_in(&text))
    };
    let shown = timeline.events.iter().filter(matches).take(LISTED_EVENTS_MAX);
    let mut events: Vec<_> = shown.collect();
    match place.sort_column {
        WHO_COLUMN => events.sort_by_cached_key(|event| CollationKey::new(&event.actor)),
        WHAT_COLUMN => events.sort_by_cached_key(|event| CollationKey::new(&event.description)),
        _ => {}
    }
    if place.descending {
        events.reverse();
    }
    Listing {
        columns: COLUMNS,
        ids: events.iter().map(|event| event.id.clone()).collect(),
        skipped: 0,
        total: events.len(),
        row: Box::new(move |at| {
            let PastEvent { at_ms, actor, description, tone, .. } = events[at];
            let (day, clock) = date_and_time(*at_ms);
            vec![cell(day), cell(clock), cell(actor), styled_cell(description, *tone)]
        }),
        empty_text: match (timeline.is_loaded(), &timeline.failure) {
            (true, None) if !timeline.is_complete() => "loading …",
            (true, _) if !place.filter.is_empty() => NO_MATCH,
            (true, _) => "no events recorded or retained for this period",
            (false, Some(_)) => "no data from nodes",
            (false, None) => "loading …",
        },
        order: (place.sort_column, place.descending),
        sortable_columns: &[WHO_COLUMN, WHAT_COLUMN],
    }
}

fn date_and_time(at_ms: u64) -> (String, String) {
    let text = time(at_ms);
    match text.split_once(' ') {
        Some((day, clock)) => (day.to_owned(), clock.to_owned()),
        None => (String::new(), text),
    }
}

/// Returns the view of the object that a row refers to.
pub(super) fn object(model: &Model, id: &str) -> Option<View> {
    find(model, id)?.object.clone()
}

/// Returns the name of a row's object, for copying.
pub(super) fn name(model: &Model, id: &str) -> Option<String> {
    find(model, id).map(|event| event.name.clone())
}

pub(crate) fn moment(model: &Model, id: &str) -> Option<u64> {
    find(model, id).map(|event| event.at_ms)
}

fn find<'a>(model: &'a Model, id: &str) -> Option<&'a PastEvent> {
    model.timeline.events.iter().find(|event| event.id == id)
}

// -- Layout ---------------------------------------------------------------------------------------

/// Returns the chart width in cells.
pub(crate) fn chart_width(size: (u16, u16)) -> u32 {
    size.0.saturating_sub(LABEL_WIDTH + 1).max(1).into()
}

/// The areas of the chart, event list and wallboard. The wallboard's is empty if there is no room.
struct Areas {
    chart: Rect,
    events: Rect,
    wallboard: Rect,
}

fn areas(area: Rect) -> Areas {
    let is_roomy = area.height >= FULL_HEIGHT_MIN;
    let lines = if is_roomy { 4 } else { 2 };
    let left = area.height.saturating_sub(lines);
    let events = if is_roomy { (left / 3).clamp(5, 12) } else { left };
    let chart = Rect { height: lines.min(area.height), ..area };
    let happened = Rect { y: area.y + lines, height: events.min(left), ..area };
    // Leave a blank line.
    let above = lines + events + 1;
    let wallboard = Rect { y: area.y + above, height: area.height.saturating_sub(above), ..area };
    Areas { chart, events: happened, wallboard }
}

/// Returns the screen area of the event list.
pub(super) fn list_area(size: (u16, u16)) -> Rect {
    areas(body_area(size)).events
}

/// Returns the chart cell at a screen position, or `None` if the position is outside the chart.
pub(crate) fn cell_at(size: (u16, u16), x: u16, y: u16) -> Option<u16> {
    let Areas { chart, .. } = areas(body_area(size));
    let is_inside = (chart.y..chart.y + chart.height).contains(&y);
    x.checked_sub(chart.x + LABEL_WIDTH)
        .filter(|cell| is_inside && u32::from(*cell) < chart_width(size))
}

// -- Drawing ----------------------------------------------------------------------------------------

/// Returns the short and long forms of the warning that the screen shows the past.
pub(super) fn banner(model: &Model, now_ms: u64) -> Option<(String, String)> {
    let at_ms = model.timeline.window().filter(|_| *model.view() == View::Timeline)?.at_ms;
    let (_, clock) = date_and_time(at_ms);
    let ago = duration(now_ms.saturating_sub(at_ms) / 1_000 * 1_000);
    let more = tr!("console-banner-history-detail", time = time(at_ms), ago);
    Some((tr!("console-banner-history", clock), more))
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    listing: &Listing<'_>,
    place: &ListState,
) {
    let Areas { chart, events, wallboard } = areas(canvas.area);
    let timeline = &model.timeline;
    if let Some(window) = timeline.window() {
        draw_chart(&mut canvas.clipped(chart), window, &timeline.points);
    }
    list::draw(&mut canvas.clipped(events), listing, place);
    let mut canvas = canvas.clipped(wallboard);
    // The data still belongs to the previously selected moment.
    canvas.stale |= !timeline.is_loaded();
    match (&timeline.dashboard, &timeline.failure) {
        (_, Some(why)) if !timeline.is_loaded() => {
            canvas.text(0, 0, wallboard.width, &localise_received(why), Tone::Warning);
        }
        (Some(dashboard), _) => wallboard::draw(&mut canvas, model, dashboard),
        (None, _) if timeline.is_loaded() => {
            let message = tr!("console-timeline-no-snapshot");
            canvas.text(0, 0, wallboard.width, message, Tone::Dim);
        }
        (None, _) => {}
    }
}

/// Draws the service level, waiting contacts and site availability, with a marker at the selected
/// moment.
fn draw_chart(canvas: &mut Canvas<'_>, window: &Window, points: &[Point]) {
    let Rect { width, height, .. } = canvas.area;
    let cells = usize::try_from(window.cells).unwrap_or(0);
    let most = points.iter().map(|point| point.waiting).max().unwrap_or(0).max(1);
    let line = |share: &dyn Fn(&Point) -> Option<u64>| {
        let mut shares = vec![None; cells];
        for point in points {
            let is_in = (window.from_ms..=window.to_ms).contains(&point.at_ms);
            if let Some(cell) = shares.get_mut(usize::from(window.cell(point.at_ms)))
                && is_in
            {
                *cell = share(point);
            }
        }
        shares
    };
    let level = line(&|point| (point.answered_in_target * 1_000).checked_div(point.offered));
    let last = height.saturating_sub(1);
    canvas.text(0, 0, LABEL_WIDTH, tr!("console-timeline-service-level"), Tone::Dim);
    canvas.text(LABEL_WIDTH, 0, width, &sparkline(canvas.appearance, level), Tone::Good);
    if last > 1 {
        let waiting = line(&|point| Some(point.waiting * 1_000 / most));
        canvas.text(0, 1, LABEL_WIDTH, tr!("label-waiting"), Tone::Dim);
        canvas.text(LABEL_WIDTH, 1, width, &sparkline(canvas.appearance, waiting), Tone::Plain);
        canvas.text(0, 2, LABEL_WIDTH, tr!("console-timeline-sites"), Tone::Dim);
        let symbols = canvas.appearance.symbols();
        let missing =
            line(&|point| Some(u64::from(point.sites.saturating_sub(point.sites_in_service))));
        for (x, missing) in (LABEL_WIDTH..).zip(missing) {
            match missing {
                Some(0) => _ = canvas.text(x, 2, 1, symbols.rule, Tone::Dim),
                Some(_) => _ = canvas.text(x, 2, 1, symbols.warning, Tone::Warning),
                None => {}
            }
        }
    }
    let (_, clock) = date_and_time(window.at_ms);
    let at = LABEL_WIDTH + window.cell(window.at_ms);
    let marked = format!("{} {clock}", canvas.appearance.symbols().rising);
    let length = marked.chars().count() as u16;
    match at + length <= width {
        true => _ = canvas.text(at, last, length, &marked, Tone::Key),
        // Flip the label so that the marker stays on the selected cell.
        false => {
            let marked = format!("{clock} {}", canvas.appearance.symbols().rising);
            canvas.draw_text_right(0, last, at + 1, &marked, Tone::Key);
        }
    }
}
