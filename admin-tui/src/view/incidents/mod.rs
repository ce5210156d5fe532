//! The incidents view: the list, and the selected incident's cause, chart, timeline, changes and
//! notes.

mod chart;
mod list;
mod record;
mod summary;

use i18n::tr;
use ratatui::layout::Rect;

pub(super) use self::list::listing;
use super::banner::body_area;
use super::heading::{position, title};
use super::list_view::draw_placeholder;
use super::panes::draw_context;
use crate::components::canvas::Canvas;
use crate::components::layout::{
    TWO_COLUMN_WIDTH_MIN, is_compact, take_bottom, take_right, take_top,
};
use crate::components::list::{ListState, Listing, draw as draw_table, draw_in_pane};
use crate::components::pane::{Pane, content, interior};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::Dashboard;
use crate::state::model::Model;

/// The minimum view height for the list beside the details. Otherwise it is a table above them.
const SIDEBAR_HEIGHT_MIN: u16 = 28;
/// The greatest height of the table's pane.
const TABLE_HEIGHT_MAX: u16 = 6;
const CHART_HEIGHT_MIN: u16 = 9;

/// The screen areas of the view. A part that is not shown has an empty area.
#[derive(Default)]
struct Layout {
    list: Rect,
    has_sidebar: bool,
    /// The summary, and the chart in the remaining rows.
    analysis: Rect,
    /// The timeline, changes and notes, if they have rows of their own.
    record: Rect,
}

impl Layout {
    fn of(model: &Model) -> Self {
        let mut area = body_area(model);
        if is_compact(model.size) {
            return Self { list: area, ..Self::default() };
        }
        if area.width < TWO_COLUMN_WIDTH_MIN || area.height < SIDEBAR_HEIGHT_MIN {
            let rows = model.incidents.rows.as_ref().map_or(0, Vec::len).clamp(1, 100) as u16;
            let list = take_top(&mut area, (rows + 3).min(TABLE_HEIGHT_MAX));
            return Self { list, analysis: area, ..Self::default() };
        }
        let (height, width) = ((area.height / 3).min(16), area.width - (area.width / 4).min(40));
        let record = take_bottom(&mut area, height);
        let analysis = take_right(&mut area, width);
        Self { list: area, has_sidebar: true, analysis, record }
    }
}

/// Returns the screen area of the list as if it were a table, with a heading and a row per incident.
pub(super) fn list_area(model: &Model) -> Rect {
    match Layout::of(model) {
        Layout { list, .. } if is_compact(model.size) => list,
        Layout { list, has_sidebar: true, .. } => {
            Rect { height: list::capacity(interior(list)) + 1, ..interior(list) }
        }
        Layout { list, .. } => interior(list),
    }
}

/// Converts a screen position to its position in [`list_area`].
pub(crate) fn list_position(model: &Model, (x, y): (u16, u16)) -> (u16, u16) {
    let layout = Layout::of(model);
    let top = interior(layout.list).y;
    match y.checked_sub(top).filter(|_| layout.has_sidebar) {
        Some(line) => (x, top + 1 + line / list::ENTRY_HEIGHT),
        None => (x, y),
    }
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    listing: &Listing<'_>,
    state: &ListState,
) {
    let pane = Pane::titled(title(model)).summary(position(model)).focused(true);
    if model.incidents.rows.as_ref().is_none_or(Vec::is_empty) {
        return draw_empty(canvas, model, dashboard);
    }
    let Layout { list, has_sidebar, mut analysis, mut record } = Layout::of(model);
    match has_sidebar {
        _ if is_compact(model.size) => {
            return draw_table(&mut canvas.clipped(list), listing, state);
        }
        true => list::draw_sidebar(canvas, list, pane, model, listing, state),
        false => draw_in_pane(canvas, list, pane, listing, state),
    }
    let Some(detail) = state.selected.as_ref().and_then(|id| model.incidents.detail(id)) else {
        let text = model.incidents.failure.as_deref().unwrap_or(tr!("console-loading"));
        let lines = wrap_paragraph(
            if listing.total == 0 { "" } else { text },
            content(analysis).width,
            Tone::Dim,
        );
        Pane::new(tr!("console-pane-details")).draw(canvas, analysis).put_lines(&lines);
        return draw_context(canvas, record, model, dashboard);
    };
    let reserved = if has_sidebar { CHART_HEIGHT_MIN + 2 } else { 5 };
    summary::draw(canvas, &mut analysis, reserved, detail);
    if !has_sidebar {
        let height = if analysis.height >= 2 * CHART_HEIGHT_MIN {
            CHART_HEIGHT_MIN
        } else {
            analysis.height
        };
        record = take_bottom(&mut analysis, height);
    }
    let cursor = model.incidents.cursor();
    chart::draw(canvas, analysis, detail, cursor);
    record::draw(canvas, record, detail, cursor);
}

/// Explains why there are no incidents to show.
fn draw_empty(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let (text, tone) = match (&model.incidents.failure, &model.incidents.rows) {
        (Some(failure), _) => (failure.as_str(), Tone::Warning),
        (None, None) => (tr!("console-loading"), Tone::Dim),
        (None, Some(_)) => (tr!("console-incident-none"), Tone::Plain),
    };
    draw_placeholder(canvas, model, dashboard, text, tone);
}
