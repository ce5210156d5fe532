//! Wallboard panels: abridged lists of other views, each labelled with the key that opens the full
//! view.

use i18n::tr;
use ratatui::layout::{Position, Rect};
use unicode_width::UnicodeWidthStr;

use super::bars::Bars;
use super::links::LinkSummary;
use super::{charts, loads, recent_events};
use crate::components::canvas::Canvas;
use crate::components::layout::body_height;
use crate::components::list::{self, ListState, Listing};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::kpi::wait_tone;
use crate::data::views::{View, WallboardRow};
use crate::data::wait_reasons::WaitReason;
use crate::state::model::Model;
use crate::view::tabs::local_list::WORST_FIRST;
use crate::view::tabs::{agents, contacts, queues, sites};

/// Minimum width for two lists side by side.
const TWO_COLUMN_WIDTH_MIN: u16 = 150;
/// Minimum height at which the site and queue lists each use the full width.
const STACKED_HEIGHT_MIN: u16 = 20;
/// Minimum list height: the headings, one row and the overflow count.
const LINES_MIN: u16 = 3;
/// The default height of a wallboard list: the headings, two rows and the overflow count.
const LINES_DEFAULT: u16 = 4;
/// Height up to which a list grows before the lists below it do.
const LINES_FAIR_SHARE: u16 = 8;
/// The column at which the notes below a wallboard list start.
const NOTE_COLUMN: u16 = 2;
/// Minimum view height for the event list.
const HEIGHT_WITH_EVENTS: u16 = 17;
/// Minimum view height for the agent list and for blank lines between lists.
const HEIGHT_WITH_AGENTS: u16 = 24;

fn has_room(size: (u16, u16), height: u16) -> bool {
    size.0 >= super::LISTS_SIZE_MIN.0 && body_height(size) >= height
}

/// Returns whether a view of this height has room for every panel.
pub(super) fn is_tall(height: u16) -> bool {
    height >= HEIGHT_WITH_AGENTS
}

/// Returns whether events are shown and must therefore be fetched.
pub(crate) fn has_events(size: (u16, u16)) -> bool {
    has_room(size, HEIGHT_WITH_EVENTS)
}

/// Returns whether agents are shown and must therefore be subscribed to.
pub(crate) fn has_agents(size: (u16, u16)) -> bool {
    has_room(size, HEIGHT_WITH_AGENTS)
}

/// An abridged list and the view it belongs to.
struct Panel<'a> {
    view: View,
    /// The key that opens `view`.
    key: &'static str,
    /// The panel's list. `None` if only the agent state bars fit.
    listing: Option<Listing<'a>>,
    /// Agent state bars, shown above the list.
    bars: Option<Bars>,
    /// Notes below the rows, most important first.
    notes: Vec<(String, Tone)>,
    /// Inter-site link status, shown below the notes.
    links: LinkSummary,
}

impl<'a> Panel<'a> {
    /// Creates the agent panel: state bars above an optional list.
    fn for_agents(dashboard: &Dashboard, listing: Option<Listing<'a>>) -> Self {
        Self {
            view: View::Agents,
            key: "4",
            bars: Some(Bars::of(dashboard, listing.is_some())),
            listing,
            notes: Vec::new(),
            links: LinkSummary::default(),
        }
    }

    /// Returns the number of lines above the list.
    fn header_height(&self) -> u16 {
        self.bars.as_ref().map_or(0, Bars::height)
    }

    /// Collapses the bars onto one line if they leave the list too little of `height`. Returns
    /// whether it did.
    fn unstack_bars(&mut self, height: u16) -> bool {
        let is_low = height < self.header_height() + self.list_height().min(LINES_FAIR_SHARE);
        match &mut self.bars {
            Some(bars) if is_low => {
                bars.unstack();
                true
            }
            _ => false,
        }
    }

    /// Returns the height of the full list, including its headings.
    fn list_height(&self) -> u16 {
        let Some(listing) = &self.listing else { return 0 };
        u16::try_from(listing.total.max(1)).map_or(u16::MAX, |rows| rows.saturating_add(1))
    }

    /// Returns the minimum useful height. The bars need only one line, and the queue panel needs an
    /// extra line for the wait reason.
    fn min_height(&self) -> u16 {
        let says_why = self.view == View::Queues && !self.notes.is_empty();
        match self.bars {
            Some(_) => 1,
            None => self.list_height().min(LINES_DEFAULT) + u16::from(says_why),
        }
    }

    /// Returns the number of essential lines below the rows: notes and broken links.
    fn essential_lines(&self) -> u16 {
        (self.notes.len() + self.links.essential_rows()) as u16
    }

    /// Returns the height with all rows and essential lines. The event panel needs only its latest
    /// rows.
    fn preferred_height(&self) -> u16 {
        match self.view {
            View::Wallboard => self.min_height(),
            _ => self.list_height().saturating_add(self.header_height() + self.essential_lines()),
        }
    }

    /// Returns the height needed to show everything.
    fn full_height(&self) -> u16 {
        let between = self.links.rows(usize::MAX).len().max(self.links.essential_rows());
        self.list_height()
            .saturating_add(self.header_height() + (self.notes.len() + between) as u16)
    }

    /// Splits `height` into list lines and the lines left below. Rows after the first two are
    /// dropped before essential lines.
    fn fit(&self, height: u16) -> (u16, usize) {
        let room = height.saturating_sub(self.header_height());
        let free = room.saturating_sub(self.list_height().min(LINES_DEFAULT));
        let lines = self.list_height().min(room - self.essential_lines().min(free));
        // Omit the headings if no row fits.
        (if lines > 1 { lines } else { 0 }, usize::from(room - lines))
    }

    /// Returns how many rows fit in `lines` and how many are hidden.
    ///
    /// The last line holds the overflow count if at least one row still fits. The event panel shows
    /// no count.
    fn rows(&self, lines: u16) -> (u16, usize) {
        let total = self.listing.as_ref().map_or(0, |listing| listing.total);
        let room = lines.saturating_sub(1);
        match total > usize::from(room) && room > 1 && self.view != View::Wallboard {
            true => (room - 1, total - usize::from(room - 1)),
            false => (room, 0),
        }
    }

    fn draw(&self, canvas: &mut Canvas<'_>, chosen: Option<&WallboardRow>) {
        canvas.text(0, 0, 1, self.key, Tone::Key);
        if let Some(bars) = &self.bars {
            bars.draw(canvas);
        }
        let is_rest = chosen.is_some_and(|(view, id)| *view == self.view && id.is_empty());
        if is_rest && self.listing.is_none() {
            canvas.paint_row(0, Tone::Selected);
        }
        let (lines, left) = self.fit(canvas.area.height);
        let (rows, more) = self.rows(lines);
        let height = if lines > 0 { rows + 1 } else { 0 };
        let area = Rect { y: canvas.area.y + self.header_height(), height, ..canvas.area };
        if let Some(listing) = &self.listing {
            let chosen = chosen.filter(|(view, _)| *view == self.view);
            let selected = chosen.map(|(_, id)| id.clone());
            list::draw(
                &mut canvas.clipped(area),
                listing,
                &ListState { selected, ..ListState::default() },
            );
        }
        if more > 0 {
            let label = tr!("list-count-more", count = more);
            canvas.text(2, self.header_height() + height, canvas.area.width, &label, Tone::Dim);
            if is_rest {
                canvas.paint_row(self.header_height() + height, Tone::Selected);
            }
        }
        let between = self.links.rows(left.saturating_sub(self.notes.len()));
        let notes = self.notes.iter().take(left).chain(&between);
        for (y, (note, tone)) in (self.header_height() + lines..).zip(notes) {
            canvas.text(NOTE_COLUMN, y, canvas.area.width, note, *tone);
        }
    }
}

/// Draws the panels in `area`. If the agent list does not fit, its state bars go on the line above.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, model: &Model, dashboard: &Dashboard) {
    let chosen = if dashboard.is_historical { None } else { super::selected_row(model) };
    let placed = lay_out(area, model, dashboard);
    for (area, panel) in &placed {
        panel.draw(&mut canvas.clipped(*area), chosen.as_ref());
    }
    let end = placed.iter().map(|(area, _)| area.bottom()).max().unwrap_or(area.y);
    let height = area.bottom().saturating_sub(end + 1);
    let below = Rect { y: end + 1, height, ..area };
    charts::draw(&mut canvas.clipped(below), model, dashboard);
}

/// Returns the visible rows, list by list.
pub(super) fn visible_rows(area: Rect, model: &Model, dashboard: &Dashboard) -> Vec<WallboardRow> {
    let mut spots = Vec::new();
    for (area, panel) in lay_out(area, model, dashboard) {
        let (lines, _) = panel.fit(area.height);
        let (rows, more) = panel.rows(lines);
        let ids = panel.listing.iter().flat_map(|listing| &listing.ids).take(rows.into());
        spots.extend(ids.map(|id| (panel.view.clone(), id.clone())));
        if more > 0 || panel.listing.is_none() {
            spots.push((panel.view, String::new()));
        }
    }
    spots
}

/// Returns why contacts are waiting in the worst queue, dropping the least informative reasons to
/// fit `width`.
fn wait_reason_note(model: &Model, dashboard: &Dashboard, width: usize) -> Option<(String, Tone)> {
    let WaitReason { queue, stage, excluded } =
        model.wait_reasons.reason().filter(|_| !dashboard.is_historical)?;
    let row = dashboard.queues.iter().find(|row| row.id == *queue && queues::has_waiting(row))?;
    let tone = match wait_tone(row.oldest_wait_ms.unwrap_or(0), row.target.within_ms) {
        Tone::Plain => Tone::Plain,
        _ => Tone::Warning,
    };
    let idle = row.agents.free + row.agents.out_of_service;
    let label = |reasons| {
        let why = contacts::why(stage, excluded, &dashboard.sites, idle, reasons);
        tr!("console-wait-reason", queue, why)
    };
    let fitting = (1..=contacts::REASONS_MAX).rev().map(label).find(|text| text.width() <= width);
    Some((fitting.unwrap_or_else(|| label(1)), tone))
}

/// Returns the view and row of the panel at a screen position.
pub(super) fn view_at(
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    position: Position,
) -> Option<(View, Option<String>)> {
    let mut placed = lay_out(area, model, dashboard).into_iter();
    let (area, panel) = placed.find(|(area, _)| area.contains(position))?;
    let (lines, _) = panel.fit(area.height);
    let (rows, _) = panel.rows(lines);
    // Skip the headings.
    let row =
        (position.y - area.y).checked_sub(panel.header_height() + 1).filter(|row| *row < rows);
    let id = row.and_then(|row| panel.listing.as_ref()?.ids.get(usize::from(row)).cloned());
    Some((panel.view, id))
}

/// Lays out the panels that fit, returning each with its area.
fn lay_out<'a>(area: Rect, model: &'a Model, dashboard: &'a Dashboard) -> Vec<(Rect, Panel<'a>)> {
    let size = model.size;
    let half = Rect { width: area.width / 2 - 2, ..area };
    let (is_wide, is_tall) =
        (area.width >= TWO_COLUMN_WIDTH_MIN, area.height >= STACKED_HEIGHT_MIN);
    let worst_first = ListState { sort_column: WORST_FIRST, ..ListState::default() };
    let panel = |view, key, listing| {
        let (listing, bars, notes) = (Some(listing), None, Vec::new());
        Panel { view, key, listing, bars, notes, links: LinkSummary::default() }
    };
    let mut sites = panel(View::Sites, "2", sites::listing(model, dashboard, &worst_first));
    let width = if is_wide && !is_tall { half.width } else { area.width };
    sites
        .notes
        .extend(loads::describe_all(dashboard).into_iter().map(|label| (label, Tone::Warning)));
    sites.links = LinkSummary::of(dashboard, width.saturating_sub(NOTE_COLUMN));
    let mut queues =
        panel(View::Queues, "3", queues::listing(model, dashboard, &worst_first, width));
    queues.notes.extend(wait_reason_note(
        model,
        dashboard,
        width.saturating_sub(NOTE_COLUMN).into(),
    ));
    let agents = has_agents(size).then(|| {
        let place = ListState::default();
        // Historical snapshots contain only agent counts by state.
        let listing = (!dashboard.is_historical).then(|| match model.has_rows(dashboard) {
            true => agents::listing(model, dashboard, &place),
            false => Listing::empty(&place),
        });
        Panel::for_agents(dashboard, listing)
    });
    let events = (has_events(size) && !dashboard.is_historical)
        .then(|| panel(View::Wallboard, "t", recent_events::listing(model, dashboard)));
    // Each row has one panel, or two side by side.
    let rows = match (is_wide, is_tall) {
        (false, _) => vec![vec![Some(sites)], vec![Some(queues)], vec![events], vec![agents]],
        (true, false) => vec![vec![Some(sites), Some(queues)], vec![agents, events]],
        (true, true) => vec![vec![Some(sites)], vec![Some(queues)], vec![agents, events]],
    };
    let rows = rows.into_iter().map(|row| row.into_iter().flatten().collect::<Vec<_>>());
    let mut rows: Vec<_> = rows.filter(|row| !row.is_empty()).collect();
    let gap = u16::from(has_agents(size));
    let mut heights = allocate_heights(area.height, gap, &rows);
    let is_unstacked = rows
        .iter_mut()
        .zip(&heights)
        .any(|(row, height)| row.iter_mut().any(|panel| panel.unstack_bars(*height)));
    if is_unstacked {
        // Redistribute the lines freed by the bars.
        heights = allocate_heights(area.height, gap, &rows);
    }
    let mut y = area.y;
    let mut placed = Vec::new();
    for (row, height) in rows.into_iter().zip(heights) {
        let width = if row.len() > 1 { half.width } else { area.width };
        for (x, panel) in [area.x, area.x + area.width / 2].into_iter().zip(row) {
            placed.push((Rect { x, y, width, height }, panel));
        }
        y += height + gap;
    }
    if !placed.iter().any(|(_, panel)| panel.view == View::Agents) {
        let above = Rect { y: area.y.saturating_sub(1), height: 1, ..area };
        placed.insert(0, (above, Panel::for_agents(dashboard, None)));
    }
    placed
}

/// Returns the height of each row of panels, sharing `available_height` among rows that are `gap`
/// lines apart.
fn allocate_heights(available_height: u16, gap: u16, rows: &[Vec<Panel<'_>>]) -> Vec<u16> {
    let wanted = rows.iter().map(|row| HeightRequirements {
        min: row.iter().map(Panel::min_height).max().unwrap_or(0),
        preferred: row.iter().map(Panel::preferred_height).max().unwrap_or(0),
        full: row.iter().map(Panel::full_height).max().unwrap_or(0),
    });
    distribute(available_height, gap, &wanted.collect::<Vec<_>>())
}

/// The height requirements of a row of panels.
struct HeightRequirements {
    /// Minimum useful height.
    min: u16,
    /// Height with all essential content.
    preferred: u16,
    /// Height with all content.
    full: u16,
}

impl HeightRequirements {
    /// Returns the row's growth targets. All rows reach one step before any starts the next.
    fn steps(&self) -> [u16; 3] {
        let fair = self.preferred.min(LINES_FAIR_SHARE);
        [fair, fair + (self.full - self.preferred), self.full]
    }
}

/// Distributes `available_height` among panel rows separated by `gap` lines. Earlier rows have
/// priority, but a long list leaves some lines for those below.
fn distribute(available_height: u16, gap: u16, requirements: &[HeightRequirements]) -> Vec<u16> {
    let mut lines: Vec<u16> = Vec::new();
    let mut left = available_height;
    for HeightRequirements { min, .. } in requirements {
        let between = if lines.is_empty() { 0 } else { gap };
        // Drop the note if space is short.
        let heights = [*min, LINES_MIN.min(*min)];
        let height = heights.into_iter().find(|height| height + between <= left);
        let Some(height) = height else { break };
        left -= height + between;
        lines.push(height);
    }
    for step in 0..3 {
        for (lines, requirements) in lines.iter_mut().zip(requirements) {
            let more = requirements.steps()[step].saturating_sub(*lines).min(left);
            *lines += more;
            left -= more;
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the heights for panels with the given minimum and preferred heights.
    fn distribute_heights(available_height: u16, wanted: &[(u16, u16)]) -> Vec<u16> {
        let wanted = wanted.iter().map(|&(min, preferred)| HeightRequirements {
            min,
            preferred,
            full: preferred,
        });
        super::distribute(available_height, 1, &wanted.collect::<Vec<_>>())
    }

    #[test]
    fn lists_share_height_and_last_are_dropped_first() {
        let few = [(3, 4), (3, 6), (3, 12)];
        assert_eq!(distribute_heights(40, &few), [4, 6, 12]);
        assert_eq!(distribute_heights(15, &few), [4, 6, 3]);
        assert_eq!(distribute_heights(7, &few), [3, 3]);
        assert_eq!(distribute_heights(2, &few), [0; 0]);
        let many = [(3, 30), (3, 30), (3, 30)];
        assert_eq!(distribute_heights(24, &many), [8, 8, 6]);
        assert_eq!(distribute_heights(32, &many), [14, 8, 8]);
        assert_eq!(distribute_heights(9, &[(2, 2), (2, 2)]), [2, 2]);
        assert_eq!(distribute_heights(8, &[(3, 6), (4, 6)]), [3, 4]);
        assert_eq!(distribute_heights(7, &[(3, 6), (4, 6)]), [3, 3]);
    }

    #[test]
    fn optional_lines_take_no_rows_from_other_lists() {
        let wanted = [
            HeightRequirements { min: 4, preferred: 6, full: 8 },
            HeightRequirements { min: 4, preferred: 7, full: 7 },
        ];
        assert_eq!(super::distribute(14, 1, &wanted), [6, 7]);
        assert_eq!(super::distribute(15, 1, &wanted), [7, 7]);
        assert_eq!(super::distribute(14, 0, &wanted), [7, 7]);
    }
}
