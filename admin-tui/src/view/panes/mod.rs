//! The panes that several views share. Each draws one aspect of a snapshot into a given area.

pub(super) mod agents;
pub(super) mod chart;
pub(super) mod events;
pub(super) mod facts;
pub(super) mod failure;
pub(super) mod flows;
pub(super) mod kpis;
pub(super) mod phases;
pub(super) mod queues;

use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, two_columns};
use crate::data::dashboard::Dashboard;
use crate::state::model::Model;

/// The minimum height at which a view's spare rows are worth filling with context.
pub(super) const CONTEXT_HEIGHT_MIN: u16 = 7;

/// Fills a view's spare rows with the centre's chart and its recent events.
pub(super) fn draw_context(
    canvas: &mut Canvas<'_>,
    mut area: Rect,
    model: &Model,
    dashboard: &Dashboard,
) {
    if area.width >= TWO_COLUMN_WIDTH_MIN {
        let chart_area;
        (chart_area, area) = two_columns(area);
        chart::draw(canvas, chart_area, model, dashboard, None);
    }
    events::draw(canvas, area, model, dashboard, None);
}
