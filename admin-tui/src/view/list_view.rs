//! The layout of the list views: the list, the details of its selected row, and in any spare rows
//! the centre's chart and events.

use i18n::tr;
use ratatui::layout::Rect;

use super::banner::body_area;
use super::heading::{position, title};
use super::overview::has_failover;
use super::panes::{
    CONTEXT_HEIGHT_MIN, agents, chart, draw_context, events, facts, failure, flows, kpis, phases,
    queues as queues_pane,
};
use super::tabs::{alarm_details, failover, queues, resilience};
use super::{listing, topology};
use crate::components::canvas::Canvas;
use crate::components::layout::{
    TWO_COLUMN_WIDTH_MIN, is_compact, take_bottom, take_right, take_top, two_columns,
};
use crate::components::list::{self, ListState, Listing};
use crate::components::pane::{Pane, content, interior};
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::components::tile::TALL_TILE_HEIGHT;
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::failover::Loss;
use crate::data::views::View;
use crate::state::model::Model;

/// The rows of a list pane other than the list's own: the frame and the headings.
const LIST_FRAME_HEIGHT: u16 = 3;
/// The minimum height of a list pane above details.
const LIST_HEIGHT_MIN: u16 = 5;
/// The minimum width for details beside a long list.
const SIDEBAR_SCREEN_WIDTH_MIN: u16 = 170;
const SIDEBAR_WIDTH: u16 = 48;
/// The minimum height above a failover's phases for KPI tiles as well as the diagram.
const FAILOVER_KPI_HEIGHT_MIN: u16 = 21;

/// The screen areas of a list view. A part that is not shown has an empty area.
#[derive(Default)]
struct Layout {
    kpis: Rect,
    list: Rect,
    details: Rect,
    sidebar: Rect,
    context: Rect,
}

impl Layout {
    /// Lays out the open view for a list of `rows` rows.
    fn of(model: &Model, rows: usize) -> Self {
        let (mut area, mut layout) = (body_area(model), Self::default());
        let needed = (rows.min(1_000) as u16 + LIST_FRAME_HEIGHT).max(LIST_HEIGHT_MIN);
        match model.view() {
            View::Alarms if is_compact(model.size) => {
                let height = (area.height / 2).clamp(3, 10);
                layout.details = take_bottom(&mut area, height);
            }
            View::Failover(_) if is_compact(model.size) => layout.details = take_top(&mut area, 1),
            _ if is_compact(model.size) => {}
            View::Failover(loss) => {
                // Allow for all phases, so that the diagram stays put as they are added.
                let list_height =
                    LIST_FRAME_HEIGHT + if matches!(loss, Loss::Drill(_)) { 11 } else { 7 };
                if area.height >= list_height + FAILOVER_KPI_HEIGHT_MIN
                    && area.width >= TWO_COLUMN_WIDTH_MIN
                {
                    layout.kpis = take_top(&mut area, TALL_TILE_HEIGHT);
                }
                let height = area.height.saturating_sub(list_height).max(5);
                layout.details = take_top(&mut area, height);
            }
            // These lists are long, or their length changes all the time.
            View::Agents => {
                layout.details = take_bottom(&mut area, 3 + u16::from(model.size.1 >= 30));
                if area.width >= SIDEBAR_SCREEN_WIDTH_MIN {
                    layout.sidebar = take_right(&mut area, SIDEBAR_WIDTH);
                }
            }
            View::Contacts(_) if area.height >= 26 => {
                let height = area.height * 9 / 20;
                layout.details = take_bottom(&mut area, height);
            }
            View::Contacts(_) => {}
            view => {
                let (least, most) = details_heights(view, rows);
                if area.height >= least + LIST_HEIGHT_MIN {
                    let height = needed.min(area.height - least).min(if most > 20 {
                        area.height * 3 / 5
                    } else {
                        u16::MAX
                    });
                    layout.list = take_top(&mut area, height);
                    layout.details = take_top(&mut area, most);
                    match area.height {
                        CONTEXT_HEIGHT_MIN.. => layout.context = area,
                        spare if most > 0 => layout.details.height += spare,
                        spare => layout.list.height += spare,
                    }
                    return layout;
                }
            }
        }
        Self { list: area, ..layout }
    }
}

/// Returns the least and the greatest useful height of a view's details.
fn details_heights(view: &View, rows: usize) -> (u16, u16) {
    match view {
        View::Sites => (14, 25),
        View::Nodes | View::Queues => (9, 23),
        _ if rows == 0 => (0, 0),
        View::Operations => (6, 6),
        View::Resilience => (9, 14),
        _ => (7, 8),
    }
}

/// Returns the screen area of the open list, including its headings.
pub(super) fn list_area(model: &Model) -> Rect {
    let rows = listing(model, model.view(), &model.list_state()).map_or(0, |listing| listing.total);
    let area = Layout::of(model, rows).list;
    if is_compact(model.size) { area } else { interior(area) }
}

/// Returns the queue whose chart and wait reason the open list view shows.
pub(super) fn detailed_queue<'a>(model: &Model, dashboard: &'a Dashboard) -> Option<&'a Queue> {
    match model.view() {
        View::Contacts(queue) => dashboard.queue(queue),
        View::Queues => dashboard.queue(&model.list_state().selected?),
        _ => None,
    }
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    listing: &Listing<'_>,
    state: &ListState,
) {
    let (read_failure, note) = match model.view() {
        View::Resilience => (model.resilience.failure.as_deref(), resilience::note(model)),
        View::Services => (model.services.failure.as_deref(), RichText::default()),
        _ => (None, RichText::default()),
    };
    if matches!(model.view(), View::Resilience | View::Services) && !listing.is_loaded() {
        let (text, tone) = match read_failure {
            Some(text) => (text, Tone::Warning),
            None => (tr!("console-loading"), Tone::Dim),
        };
        return draw_placeholder(canvas, model, dashboard, text, tone);
    }
    let note = read_failure.map_or(note, |text| rich(Tone::Warning.flag(text), Tone::Warning));
    let layout = Layout::of(model, listing.total);
    let selected = state.selected.as_deref().filter(|_| state.is_selection_loaded(listing));
    if is_compact(model.size) {
        list::draw(&mut canvas.clipped(layout.list), listing, state);
        let Rect { width, height, .. } = layout.details;
        let lines = match model.view() {
            View::Alarms => alarm_details::lines(model, dashboard, selected, (width - 1, height)),
            View::Failover(_) => failover::summary(model, dashboard, u16::MAX, false),
            _ => return,
        };
        return canvas.clipped(layout.details).region(1, 0, width, height).put_lines(&lines);
    }
    let pane = Pane::titled(title(model)).summary(position(model)).note(note).focused(true);
    list::draw_in_pane(canvas, layout.list, pane, listing, state);
    if !layout.kpis.is_empty() {
        kpis::draw(canvas, layout.kpis, model, dashboard);
    }
    if !layout.details.is_empty() {
        draw_details(canvas, &layout, model, dashboard, listing, selected);
    }
    if !layout.sidebar.is_empty() {
        let mut area = layout.sidebar;
        facts::draw(
            canvas,
            take_top(&mut area, 12),
            Pane::new(tr!("console-pane-details")),
            listing,
            selected,
        );
        topology::draw(canvas, take_top(&mut area, 16), model, dashboard, None);
        events::draw(canvas, area, model, dashboard, None);
    }
    if !layout.context.is_empty() {
        draw_context(canvas, layout.context, model, dashboard);
    }
}

/// Explains in place of the open list why it has no rows.
pub(super) fn draw_placeholder(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    text: &str,
    tone: Tone,
) {
    let mut area = body_area(model);
    if is_compact(model.size) {
        return canvas.clipped(area).put_lines(&wrap_paragraph(text, area.width, tone));
    }
    let lines = wrap_paragraph(text, content(area).width, tone);
    let height = lines.len() as u16 + 2;
    let height = if area.height >= height + CONTEXT_HEIGHT_MIN { height } else { area.height };
    let pane = Pane::titled(title(model)).focused(true);
    pane.draw(canvas, take_top(&mut area, height)).put_lines(&lines);
    if !area.is_empty() {
        draw_context(canvas, area, model, dashboard);
    }
}

fn draw_details(
    canvas: &mut Canvas<'_>,
    layout: &Layout,
    model: &Model,
    dashboard: &Dashboard,
    listing: &Listing<'_>,
    selected: Option<&str>,
) {
    let (area, details) = (layout.details, Pane::new(tr!("console-pane-details")));
    // Leaves `height` rows of a column to the facts, and fills the rest with events.
    let above_events = |canvas: &mut Canvas<'_>, mut column: Rect, height: u16| {
        if !layout.context.is_empty() || column.height < height + CONTEXT_HEIGHT_MIN {
            return column;
        }
        let top = take_top(&mut column, height);
        events::draw(canvas, column, model, dashboard, None);
        top
    };
    // On a narrow screen, only the main pane is shown.
    let (main, side) =
        if area.width >= TWO_COLUMN_WIDTH_MIN { two_columns(area) } else { (area, Rect::ZERO) };
    match model.view() {
        View::Agents => agents::draw(canvas, area, dashboard, false),
        View::Resilience => failure::draw(canvas, area, model, selected),
        View::Sites => {
            let (main, mut side) = if topology::has_diagram(main, dashboard) {
                (main, side)
            } else {
                (Rect::ZERO, area)
            };
            topology::draw(canvas, main, model, dashboard, selected);
            let flows_height = 2 * dashboard.sites.len() as u16 + 7;
            if has_failover(model) && !side.is_empty() {
                let height = if side.height >= flows_height + 11 {
                    side.height - flows_height
                } else {
                    side.height
                };
                phases::draw(canvas, take_top(&mut side, height), model, dashboard);
            } else if side.height >= flows_height + 6 {
                let height = side.height - flows_height;
                facts::draw(canvas, take_bottom(&mut side, height), details, listing, selected);
            }
            flows::draw(canvas, side, dashboard);
        }
        View::Nodes if !side.is_empty() => {
            let node = dashboard.nodes.iter().find(|node| Some(&*node.id.to_string()) == selected);
            topology::draw(canvas, main, model, dashboard, node.map(|node| &*node.site));
            let side = above_events(canvas, side, 15);
            facts::draw(canvas, side, details, listing, selected);
        }
        View::Queues | View::Contacts(_) => {
            let Some(queue) = detailed_queue(model, dashboard) else {
                details.draw(canvas, area);
                return;
            };
            let note = queues_pane::note(model, dashboard, queue, content(main).width);
            chart::draw_with_note(
                canvas,
                main,
                model,
                dashboard,
                Some(&queue.id),
                note.unwrap_or_default(),
            );
            let all = queues::listing(model, dashboard, &ListState::default());
            let side = above_events(canvas, side, 10);
            facts::draw(canvas, side, details, &all, Some(&queue.id));
        }
        View::Alarms => {
            let Rect { width, height, .. } = content(area);
            let lines = alarm_details::lines(model, dashboard, selected, (width, height));
            Pane::new(selected.unwrap_or(tr!("console-pane-details")))
                .draw(canvas, area)
                .put_lines(&lines);
        }
        View::Failover(_) => {
            let has_diagram = !side.is_empty() && topology::has_diagram(main, dashboard);
            let (main, mut side) = match area.height {
                _ if has_diagram => (main, side),
                8.. => two_columns(area),
                _ => (Rect::ZERO, area),
            };
            topology::draw(canvas, main, model, dashboard, None);
            if has_diagram && side.height >= 16 {
                let height = side.height - 8;
                chart::draw(canvas, take_bottom(&mut side, height), model, dashboard, None);
            }
            let lines = failover::summary(
                model,
                dashboard,
                content(side).width,
                content(side).height >= 12,
            );
            Pane::new(tr!("console-pane-summary")).draw(canvas, side).put_lines(&lines);
        }
        _ => facts::draw(canvas, area, details, listing, selected),
    }
}
