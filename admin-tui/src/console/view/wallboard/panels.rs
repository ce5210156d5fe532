//! Wallboard panels: abridged lists of other views, each labelled with the key that opens the full
//! view.

use language::tr;
use ratatui::layout::{Position, Rect};
use unicode_width::UnicodeWidthStr;

use super::bars::Bars;
use super::lines::Lines;
use super::{charts, loads, recent_events};
use crate::console::board::Board;
use crate::console::canvas::Canvas;
use crate::console::figures::wait_tone;
use crate::console::list::{self, Listing, Place};
use crate::console::model::Model;
use crate::console::reasons::Reason;
use crate::console::theme::Tone;
use crate::console::view::layout::body_height;
use crate::console::view::shape::WORST_FIRST;
use crate::console::view::{agents, contacts, queues, sites};
use crate::console::views::{View, WallboardRow};

/// Minimum width for two lists side by side.
const TWO_COLUMN_WIDTH_MIN: u16 = 150;
/// Minimum height at which the site and queue lists each use the full width.
const STACKED_HEIGHT_MIN: u16 = 20;
/// Minimum list height: the headings, one row and the overflow count.
const LINES_MIN: u16 = 3;
/// List height with the headings, two rows and the overflow count.
const LINES_DEFAULT: u16 = 4;
/// Height up to which a list grows before the lists below it do.
const LINES_FAIR_SHARE: u16 = 8;
/// Column at which notes start.
const NOTE_COLUMN: u16 = 2;
/// Minimum view height for the event list.
const HEIGHT_WITH_EVENTS: u16 = 17;
/// Minimum view height for the agent list and for blank lines between lists.
const HEIGHT_WITH_AGENTS: u16 = 24;

fn has_room(size: (u16, u16), height: u16) -> bool {
    size.0 >= super::ROOMY.0 && body_height(size) >= height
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
    /// `None` if only the bars fit.
    listing: Option<Listing<'a>>,
    /// Agent state bars, shown above the list.
    bars: Option<Bars>,
    /// Notes below the rows, most important first.
    notes: Vec<(String, Tone)>,
    /// Inter-site link status, shown below the notes.
    between: Lines,
}

impl<'a> Panel<'a> {
    /// Creates the agent panel: state bars above an optional list.
    fn of_agents(board: &Board, listing: Option<Listing<'a>>) -> Self {
        Self {
            view: View::Agents,
            key: "4",
            bars: Some(Bars::of(board, listing.is_some())),
            listing,
            notes: Vec::new(),
            between: Lines::default(),
        }
    }

    /// Returns the number of lines above the list.
    fn above(&self) -> u16 {
        self.bars.as_ref().map_or(0, Bars::lines)
    }

    /// Collapses the bars onto one line if they leave the list too little of `height`. Returns
    /// whether it did.
    fn unstack_bars(&mut self, height: u16) -> bool {
        let is_low = height < self.above() + self.lines().min(LINES_FAIR_SHARE);
        match &mut self.bars {
            Some(bars) if is_low => {
                bars.unstack();
                true
            }
            _ => false,
        }
    }

    /// Returns the height of the full list, including its headings.
    fn lines(&self) -> u16 {
        let Some(listing) = &self.listing else { return 0 };
        u16::try_from(listing.total.max(1)).map_or(u16::MAX, |rows| rows.saturating_add(1))
    }

    /// Returns the minimum useful height. The bars need only one line, and the queue panel needs an
    /// extra line for the wait reason.
    fn needs(&self) -> u16 {
        let says_why = self.view == View::Queues && !self.notes.is_empty();
        match self.bars {
            Some(_) => 1,
            None => self.lines().min(LINES_DEFAULT) + u16::from(says_why),
        }
    }

    /// Returns the number of essential lines below the rows: notes and broken links.
    fn urgent(&self) -> u16 {
        (self.notes.len() + self.between.urgent()) as u16
    }

    /// Returns the height with all rows and essential lines. The event panel needs only its latest
    /// rows.
    fn wants(&self) -> u16 {
        match self.view {
            View::Wallboard => self.needs(),
            _ => self.lines().saturating_add(self.above() + self.urgent()),
        }
    }

    /// Returns the height needed to show everything.
    fn full_height(&self) -> u16 {
        let between = self.between.rows(usize::MAX).len().max(self.between.urgent());
        self.lines().saturating_add(self.above() + (self.notes.len() + between) as u16)
    }

    /// Splits `height` into list lines and the lines left below. Rows after the first two are
    /// dropped before essential lines.
    fn fit(&self, height: u16) -> (u16, usize) {
        let room = height.saturating_sub(self.above());
        let free = room.saturating_sub(self.lines().min(LINES_DEFAULT));
        let lines = self.lines().min(room - self.urgent().min(free));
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
        let area = Rect { y: canvas.area.y + self.above(), height, ..canvas.area };
        if let Some(listing) = &self.listing {
            let chosen = chosen.filter(|(view, _)| *view == self.view);
            let selected = chosen.map(|(_, id)| id.clone());
            list::draw(&mut canvas.part(area), listing, &Place { selected, ..Place::default() });
        }
        if more > 0 {
            let words = tr!("list-count-more", count = more);
            canvas.text(2, self.above() + height, canvas.area.width, &words, Tone::Dim);
            if is_rest {
                canvas.paint_row(self.above() + height, Tone::Selected);
            }
        }
        let between = self.between.rows(left.saturating_sub(self.notes.len()));
        let notes = self.notes.iter().take(left).chain(&between);
        for (y, (note, tone)) in (self.above() + lines..).zip(notes) {
            canvas.text(NOTE_COLUMN, y, canvas.area.width, note, *tone);
        }
    }
}

/// Draws the panels in `area`. If the agent list does not fit, its state bars go on the line above.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, model: &Model, board: &Board) {
    let chosen = if board.is_past { None } else { super::chosen(model) };
    let placed = placed(area, model, board);
    for (area, panel) in &placed {
        panel.draw(&mut canvas.part(*area), chosen.as_ref());
    }
    let end = placed.iter().map(|(area, _)| area.bottom()).max().unwrap_or(area.y);
    let height = area.bottom().saturating_sub(end + 1);
    let below = Rect { y: end + 1, height, ..area };
    charts::draw(&mut canvas.part(below), model, board);
}

/// Returns the visible rows, list by list.
pub(super) fn spots(area: Rect, model: &Model, board: &Board) -> Vec<WallboardRow> {
    let mut spots = Vec::new();
    for (area, panel) in placed(area, model, board) {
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
fn reason(model: &Model, board: &Board, width: usize) -> Option<(String, Tone)> {
    let Reason { queue, stage, excluded } = model.reasons.told().filter(|_| !board.is_past)?;
    let row = board.queues.iter().find(|row| row.id == *queue && queues::has_waiting(row))?;
    let tone = match wait_tone(row.oldest_wait_ms.unwrap_or(0), row.target.within_ms) {
        Tone::Plain => Tone::Plain,
        _ => Tone::Warning,
    };
    let idle = row.agents.free + row.agents.out_of_service;
    let words = |reasons| {
        let why = contacts::why(stage, excluded, &board.sites, idle, reasons);
        tr!("console-wait-reason", queue, why)
    };
    let fitting = (1..=contacts::REASONS_MAX).rev().map(words).find(|text| text.width() <= width);
    Some((fitting.unwrap_or_else(|| words(1)), tone))
}

/// Returns the view and row of the panel at a screen position.
pub(super) fn view_at(
    area: Rect,
    model: &Model,
    board: &Board,
    at: Position,
) -> Option<(View, Option<String>)> {
    let mut placed = placed(area, model, board).into_iter();
    let (area, panel) = placed.find(|(area, _)| area.contains(at))?;
    let (lines, _) = panel.fit(area.height);
    let (rows, _) = panel.rows(lines);
    // Skip the headings.
    let row = (at.y - area.y).checked_sub(panel.above() + 1).filter(|row| *row < rows);
    let id = row.and_then(|row| panel.listing.as_ref()?.ids.get(usize::from(row)).cloned());
    Some((panel.view, id))
}

/// Lays out the panels that fit, returning each with its area.
fn placed<'a>(area: Rect, model: &'a Model, board: &'a Board) -> Vec<(Rect, Panel<'a>)> {
    let size = model.size;
    let half = Rect { width: area.width / 2 - 2, ..area };
    let (is_wide, is_tall) =
        (area.width >= TWO_COLUMN_WIDTH_MIN, area.height >= STACKED_HEIGHT_MIN);
    let worst_first = Place { order: WORST_FIRST, ..Place::default() };
    let panel = |view, key, listing| {
        let (listing, bars, notes) = (Some(listing), None, Vec::new());
        Panel { view, key, listing, bars, notes, between: Lines::default() }
    };
    let mut cities = panel(View::Sites, "2", sites::listing(model, board, &worst_first));
    let width = if is_wide && !is_tall { half.width } else { area.width };
    cities.notes.extend(loads::of(board).into_iter().map(|words| (words, Tone::Warning)));
    cities.between = Lines::of(board, width.saturating_sub(NOTE_COLUMN));
    let mut queues = panel(View::Queues, "3", queues::listing(model, board, &worst_first, width));
    queues.notes.extend(reason(model, board, width.saturating_sub(NOTE_COLUMN).into()));
    let agents = has_agents(size).then(|| {
        let place = Place::default();
        // Historical snapshots contain only agent counts by state.
        let listing = (!board.is_past).then(|| match model.has_rows(board) {
            true => agents::listing(model, board, &place),
            false => Listing::empty(&place),
        });
        Panel::of_agents(board, listing)
    });
    let events = (has_events(size) && !board.is_past)
        .then(|| panel(View::Wallboard, "t", recent_events::listing(model, board)));
    // Each row has one panel, or two side by side.
    let rows = match (is_wide, is_tall) {
        (false, _) => vec![vec![Some(cities)], vec![Some(queues)], vec![events], vec![agents]],
        (true, false) => vec![vec![Some(cities), Some(queues)], vec![agents, events]],
        (true, true) => vec![vec![Some(cities)], vec![Some(queues)], vec![agents, events]],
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
        placed.insert(0, (above, Panel::of_agents(board, None)));
    }
    placed
}

/// Returns the heights of the panel rows, as computed by [`share`].
fn allocate_heights(room: u16, gap: u16, rows: &[Vec<Panel<'_>>]) -> Vec<u16> {
    let wanted = rows.iter().map(|row| HeightRequirements {
        needs: row.iter().map(Panel::needs).max().unwrap_or(0),
        wants: row.iter().map(Panel::wants).max().unwrap_or(0),
        all: row.iter().map(Panel::full_height).max().unwrap_or(0),
    });
    share(room, gap, &wanted.collect::<Vec<_>>())
}

/// The height requirements of a row of panels.
struct HeightRequirements {
    /// Minimum useful height.
    needs: u16,
    /// Height with all essential content.
    wants: u16,
    /// Height with all content.
    all: u16,
}

impl HeightRequirements {
    /// Returns the row's growth targets. All rows reach one step before any starts the next.
    fn steps(&self) -> [u16; 3] {
        let fair = self.wants.min(LINES_FAIR_SHARE);
        [fair, fair + (self.all - self.wants), self.all]
    }
}

/// Distributes `room` among panel rows separated by `gap` lines. Earlier rows have priority, but a
/// long list leaves some lines for those below.
fn share(room: u16, gap: u16, wanted: &[HeightRequirements]) -> Vec<u16> {
    let mut lines: Vec<u16> = Vec::new();
    let mut left = room;
    for HeightRequirements { needs, .. } in wanted {
        let between = if lines.is_empty() { 0 } else { gap };
        // Drop the note if space is short.
        let heights = [*needs, LINES_MIN.min(*needs)];
        let height = heights.into_iter().find(|height| height + between <= left);
        let Some(height) = height else { break };
        left -= height + between;
        lines.push(height);
    }
    for step in 0..3 {
        for (lines, wanted) in lines.iter_mut().zip(wanted) {
            let more = wanted.steps()[step].saturating_sub(*lines).min(left);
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
    fn share(room: u16, wanted: &[(u16, u16)]) -> Vec<u16> {
        let wanted =
            wanted.iter().map(|&(needs, wants)| HeightRequirements { needs, wants, all: wants });
        super::share(room, 1, &wanted.collect::<Vec<_>>())
    }

    #[test]
    fn lists_share_height_and_last_are_dropped_first() {
        let few = [(3, 4), (3, 6), (3, 12)];
        assert_eq!(share(40, &few), [4, 6, 12]);
        assert_eq!(share(15, &few), [4, 6, 3]);
        assert_eq!(share(7, &few), [3, 3]);
        assert_eq!(share(2, &few), [0; 0]);
        let many = [(3, 30), (3, 30), (3, 30)];
        assert_eq!(share(24, &many), [8, 8, 6]);
        assert_eq!(share(32, &many), [14, 8, 8]);
        assert_eq!(share(9, &[(2, 2), (2, 2)]), [2, 2]);
        assert_eq!(share(8, &[(3, 6), (4, 6)]), [3, 4]);
        assert_eq!(share(7, &[(3, 6), (4, 6)]), [3, 3]);
    }

    #[test]
    fn optional_lines_take_no_rows_from_other_lists() {
        let wanted = [
            HeightRequirements { needs: 4, wants: 6, all: 8 },
            HeightRequirements { needs: 4, wants: 7, all: 7 },
        ];
        assert_eq!(super::share(14, 1, &wanted), [6, 7]);
        assert_eq!(super::share(15, 1, &wanted), [7, 7]);
        assert_eq!(super::share(14, 0, &wanted), [7, 7]);
    }
}
