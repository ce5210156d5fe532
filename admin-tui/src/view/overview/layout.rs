//! The overview's panes at each terminal size.

use ratatui::layout::Rect;

use crate::components::layout::{
    TWO_COLUMN_WIDTH_MIN, is_compact, take_bottom, take_top, two_columns,
};
use crate::components::pane::interior;
use crate::components::rich_text::cells;
use crate::components::tile::{SHORT_TILE_HEIGHT, TALL_TILE_HEIGHT};
use crate::data::failover::Loss;
use crate::data::views::View;
use crate::state::model::Model;
use crate::view::banner::body_area;

/// The minimum view height for large digits.
const TALL_HEIGHT_MIN: u16 = 27;
/// The pane height that the site diagram needs.
const DIAGRAM_HEIGHT: u16 = 15;
/// The minimum height of a chart pane.
const CHART_HEIGHT_MIN: u16 = 7;
/// The minimum height of the selected queue's chart pane.
const QUEUE_CHART_HEIGHT_MIN: u16 = 11;
/// How long the welcome text stays on a terminal that needs its rows for the panes.
const WELCOME_SECONDS: u64 = 60;

/// The screen area of each pane. A pane that is not shown has an empty area.
#[derive(Default)]
pub(super) struct Layout {
    /// Whether the screen is too small for panes. `kpis` and `sites` are then single lines, and the
    /// lists have no frames.
    pub is_compact: bool,
    pub kpis: Rect,
    pub chart: Rect,
    pub sites: Rect,
    pub phases: Rect,
    pub queues: Rect,
    pub queue_chart: Rect,
    pub events: Rect,
    pub agents: Rect,
    pub welcome: Rect,
}

impl Layout {
    /// Lays out the overview, or its variant in the timeline.
    pub(super) fn of(model: &Model) -> Self {
        let (mut area, is_past) = (body_area(model), *model.view() == View::Timeline);
        if is_compact(model.size) {
            let kpis = take_top(&mut area, 1);
            let sites = take_top(&mut area, 1);
            let (queues, events) = if is_past { (Rect::ZERO, area) } else { (area, Rect::ZERO) };
            return Self { is_compact: true, kpis, sites, queues, events, ..Self::default() };
        }
        let mut layout = Self::default();
        if !is_past && (area.height >= TALL_HEIGHT_MIN || model.now.as_secs() < WELCOME_SECONDS) {
            layout.welcome = take_bottom(&mut area, welcome_lines(model).len() as u16);
        }
        let is_wide = area.width >= TWO_COLUMN_WIDTH_MIN;
        let is_tall = is_wide && area.height >= TALL_HEIGHT_MIN;
        layout.kpis =
            take_top(&mut area, if is_tall { TALL_TILE_HEIGHT } else { SHORT_TILE_HEIGHT });
        let agents_height = match area.height {
            0..15 => 0,
            15..26 => 3,
            _ => 4,
        };
        layout.agents = take_bottom(&mut area, agents_height);
        // The lower row depends on the number of queues, never on their state, so panes stay put.
        let queue_count = model.dashboard().map_or(0, |dashboard| dashboard.queues.len());
        let list_height = queue_count.clamp(1, 100) as u16 + 3;
        let lower_height = match area.height {
            34.. => area.height / 2,
            _ if is_tall => {
                list_height.max(9).min(area.height.saturating_sub(DIAGRAM_HEIGHT + 1).max(7))
            }
            _ => list_height.max(6).min(area.height / 2),
        };
        let lower = take_bottom(&mut area, lower_height);
        (layout.queues, layout.events) =
            if is_wide || is_past { two_columns(lower) } else { (lower, Rect::ZERO) };
        if lower.height >= list_height + QUEUE_CHART_HEIGHT_MIN {
            layout.queue_chart = take_bottom(&mut layout.queues, lower.height - list_height);
        }
        let (left, right) = two_columns(area);
        if has_failover(model) && !is_past {
            (layout.sites, layout.phases) = (left, right);
        } else if area.height >= CHART_HEIGHT_MIN {
            (layout.chart, layout.sites) = (left, right);
        } else {
            layout.sites = area;
        }
        layout
    }

    /// Returns the area of a pane's list, including its headings.
    pub(super) fn list_area(&self, pane: Rect) -> Rect {
        if self.is_compact { pane } else { interior(pane) }
    }
}

/// Returns whether a failover is under way. A drained site is a steady state.
pub(in crate::view) fn has_failover(model: &Model) -> bool {
    match (model.site_outage.loss(), model.dashboard()) {
        (Some(Loss::Drain(site)), Some(dashboard)) => {
            dashboard.site(site).is_some_and(|site| site.state == "draining")
        }
        (Some(Loss::Site(site)), Some(dashboard)) => {
            dashboard.site(site).is_some_and(|site| !site.is_shut_down_as_planned())
        }
        (loss, _) => loss.is_some(),
    }
}

/// Returns the welcome text, on as few lines as the terminal's width allows.
pub(super) fn welcome_lines(model: &Model) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for text in &model.welcome {
        match lines.last_mut().filter(|line| cells(line) + cells(text) + 5 <= model.size.0) {
            Some(line) => *line += &format!("   {text}"),
            None => lines.push(text.clone()),
        }
    }
    lines
}
