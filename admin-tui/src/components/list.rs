//! The list widget: scrolling and selection.
//!
//! Only visible rows are rendered, so 10,000 agents cost no more than 50.

use std::borrow::Cow;
use std::collections::BTreeSet;

use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use super::bar::Gauge;
use super::canvas::Canvas;
use super::columns::{self, Column, GAP, PlacedColumn};
use super::pane::{Pane, interior};
use super::rich_text::{RichText, cells, rich};
use super::theme::{Ground, Tone};

/// The content of a column in one row.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Cell<'a> {
    pub text: Cow<'a, str>,
    pub tone: Tone,
    pub graphic: Option<Graphic>,
}

/// What a cell shows besides its text. Filtering and copying use only the text.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Graphic {
    /// A gauge that fills the cell, except for `text_width` cells on the right.
    Gauge { gauge: Gauge, text_width: u16 },
    /// Symbols that replace the text.
    Symbols(RichText),
}

/// Creates a table cell with the default style.
pub(crate) fn cell<'a>(text: impl Into<Cow<'a, str>>) -> Cell<'a> {
    styled_cell(text, Tone::Plain)
}

pub(crate) fn styled_cell<'a>(text: impl Into<Cow<'a, str>>, tone: Tone) -> Cell<'a> {
    Cell { text: text.into(), tone, graphic: None }
}

/// Creates a cell with a count, which is dimmed if zero.
pub(crate) fn count_cell<'a>(count: impl Into<u64>) -> Cell<'a> {
    let count = count.into();
    styled_cell(count.to_string(), if count == 0 { Tone::Dim } else { Tone::Plain })
}

impl Cell<'_> {
    pub(crate) fn with_gauge(self, gauge: Gauge, text_width: u16) -> Self {
        Self { graphic: Some(Graphic::Gauge { gauge, text_width }), ..self }
    }
}

/// The loaded rows of a list, in display order.
pub(crate) struct Listing<'a> {
    pub columns: Vec<Column>,
    /// A column whose heading depends on the data, and that heading.
    pub variable_heading: Option<(usize, String)>,
    /// The ids of the loaded rows.
    pub ids: Vec<String>,
    /// The number of rows before the loaded ones.
    pub skipped: usize,
    /// The total number of rows, loaded or not.
    pub total: usize,
    /// Builds the cells of the row at an index into `ids`.
    pub row: Box<dyn Fn(usize) -> Vec<Cell<'a>> + 'a>,
    /// The text shown for an empty list.
    pub empty_text: &'static str,
    /// The sort column, and whether the order is descending.
    pub order: (usize, bool),
    /// The indices of the columns that the list can be sorted by.
    pub sortable_columns: &'static [usize],
}

impl Listing<'_> {
    /// Returns whether the rows have loaded.
    pub(crate) fn is_loaded(&self) -> bool {
        !self.columns.is_empty()
    }

    /// Returns the localised heading of a column.
    pub(crate) fn heading(&self, column: usize) -> &str {
        match &self.variable_heading {
            Some((index, heading)) if *index == column => heading,
            _ => localise_static(self.columns[column].name),
        }
    }

    /// Places the columns in a list of `width` cells. No column is narrower than its heading.
    fn place_columns(&self, width: u16) -> Vec<PlacedColumn> {
        let widened = self.columns.iter().enumerate().map(|(at, column)| Column {
            width: column.width.max(cells(self.heading(at))),
            ..*column
        });
        let widened: Vec<_> = widened.collect();
        columns::place(&widened, width.saturating_sub(2 * MARGIN), self.order.0)
    }

    /// Creates a placeholder for a list that is still loading.
    pub(crate) fn empty(list_state: &ListState) -> Self {
        Self {
            columns: Vec::new(),
            variable_heading: None,
            ids: Vec::new(),
            skipped: list_state.selected_index,
            total: 0,
            row: Box::new(|_| Vec::new()),
            empty_text: "loading …",
            order: (0, false),
            sortable_columns: &[],
        }
    }
}

/// The cursor, marks, filter and sort order of a list, kept per view.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ListState {
    /// The id of the selected row. The selection follows its object; if that disappears, keys act
    /// on nothing until the cursor moves.
    pub selected: Option<String>,
    /// The last known index of the selected row in the whole list.
    pub selected_index: usize,
    /// The index of the first visible row.
    pub top: usize,
    /// The ids of the rows marked for a bulk command.
    pub marked: BTreeSet<String>,
    /// The id of the most recently marked row, which anchors a range selection.
    pub last_marked: Option<String>,
    /// Whether a "select all" is waiting for the rows to load.
    pub mark_all_pending: bool,
    /// Whether the command for the marked rows has completed.
    pub is_done: bool,
    /// Text that rows must contain.
    pub filter: String,
    /// The sort column, or 0 for the default order.
    pub sort_column: usize,
    /// Whether the order is reversed.
    pub descending: bool,
    /// Whether the view has just been opened. If the selected row is gone, the cursor then selects
    /// the row at the same index.
    pub is_new: bool,
}

/// The maximum number of rows that can be marked for one bulk command.
pub(crate) const MARKED_MAX: usize = 200;

impl ListState {
    /// Returns the state of a list that scrolls by pages of `height` rows to show the `selected`
    /// row.
    pub(crate) fn showing(listing: &Listing<'_>, selected: Option<&str>, height: u16) -> Self {
        let at = listing.ids.iter().position(|id| Some(id.as_str()) == selected).unwrap_or(0);
        let height = usize::from(height).max(1);
        let top = (at / height * height).min(listing.total.saturating_sub(height));
        Self { selected: selected.map(str::to_owned), selected_index: at, top, ..Self::default() }
    }

    /// Tracks the selected row to its new position. Initially selects the first row.
    pub(crate) fn track_selection(&mut self, listing: &Listing<'_>, height: usize) {
        let found =
            self.selected.as_ref().and_then(|id| listing.ids.iter().position(|other| other == id));
        match found {
            Some(at) => self.selected_index = listing.skipped + at,
            None if self.selected.is_none() || self.is_new => {
                self.selected_index = self.selected_index.min(listing.total.saturating_sub(1));
                self.selected = self.id_at(listing);
            }
            None => {}
        }
        self.is_new = false;
        self.scroll(listing.total, height);
    }

    /// Moves the cursor down by `rows`, or up if negative.
    pub(crate) fn move_by(&mut self, rows: isize, listing: &Listing<'_>, height: usize) {
        let last = listing.total.saturating_sub(1);
        self.selected_index = self.selected_index.saturating_add_signed(rows).min(last);
        self.selected = self.id_at(listing);
        self.scroll(listing.total, height);
    }

    /// Returns whether the selected row is loaded.
    pub(crate) fn is_selection_loaded(&self, listing: &Listing<'_>) -> bool {
        self.selected.as_ref().is_some_and(|id| listing.ids.contains(id))
    }

    /// Returns the id on screen row `y` of a list at `area`, whose first row holds the headings.
    pub(crate) fn id_on_row(&self, listing: &Listing<'_>, area: Rect, y: u16) -> Option<String> {
        let row = y.checked_sub(area.y + 1).filter(|_| y < area.bottom())?;
        listing.ids.get((self.top + usize::from(row)).checked_sub(listing.skipped)?).cloned()
    }

    fn id_at(&self, listing: &Listing<'_>) -> Option<String> {
        listing.ids.get(self.selected_index.checked_sub(listing.skipped)?).cloned()
    }

    fn scroll(&mut self, total: usize, height: usize) {
        let height = height.max(1);
        self.top = self.top.min(total.saturating_sub(height));
        self.top =
            self.top.clamp(self.selected_index.saturating_sub(height - 1), self.selected_index);
    }
}

/// The width of a list's margins, in cells. The left one holds the selection markers.
const MARGIN: u16 = 1;
/// The minimum width of a gauge in a cell.
const GAUGE_WIDTH_MIN: u16 = 3;

/// Returns the column whose heading is at `x` in a list of `width` cells, or `None` if `x` is
/// outside all columns.
pub(crate) fn column_at(listing: &Listing<'_>, width: u16, x: u16) -> Option<usize> {
    let x = x.checked_sub(MARGIN)?;
    let mut placed = listing.place_columns(width).into_iter();
    // The sort indicator shifts a right-aligned heading into the gap before it.
    placed.find(|column| x + 1 < column.x + column.width + GAP).map(|column| column.index)
}

/// Draws a list inside `pane`, whose footer counts the hidden rows.
pub(crate) fn draw_in_pane(
    canvas: &mut Canvas<'_>,
    area: Rect,
    pane: Pane,
    listing: &Listing<'_>,
    list_state: &ListState,
) {
    let rows = usize::from(interior(area).height.saturating_sub(1));
    let hidden = match listing.total.saturating_sub(list_state.top + rows) {
        0 if list_state.top == 0 => String::new(),
        0 => format!("↑ {}", tr!("list-count-more", count = list_state.top)),
        count => format!("↓ {}", tr!("list-count-more", count)),
    };
    pane.footer(rich(hidden, Tone::Dim)).draw(canvas, area);
    draw(&mut canvas.clipped(interior(area)), listing, list_state);
}

/// Draws a list's column headings and visible rows.
pub(crate) fn draw(canvas: &mut Canvas<'_>, listing: &Listing<'_>, list_state: &ListState) {
    let Rect { width, height, .. } = canvas.area;
    let placed = listing.place_columns(width);
    for PlacedColumn { index, x, width } in placed.iter().copied() {
        let (arrow, tone) = match listing.order {
            (sorted, _) if sorted != index || sorted == 0 => ("", Tone::Dim),
            (_, true) => ("↓", Tone::Accent),
            (_, false) => ("↑", Tone::Accent),
        };
        let heading = rich(format!("{}{arrow}", listing.heading(index)), tone);
        match listing.columns[index].right_aligned {
            true => canvas.put_right(MARGIN + x + width, 0, &heading),
            false => _ = canvas.put(MARGIN + x, 0, &heading),
        }
    }
    if listing.total == 0 {
        let room = width.saturating_sub(2 * MARGIN);
        canvas.text(MARGIN, 1, room, localise_static(listing.empty_text), Tone::Dim);
    }
    for (y, at) in (1..height).zip(list_state.top..listing.total) {
        let Some(id) = at.checked_sub(listing.skipped).and_then(|at| listing.ids.get(at)) else {
            canvas.symbol(MARGIN, y, '…', Tone::Dim);
            continue;
        };
        let row = (listing.row)(at - listing.skipped);
        for PlacedColumn { index, x, width } in placed.iter().copied() {
            if let Some(cell) = row.get(index) {
                let is_right_aligned = listing.columns[index].right_aligned;
                draw_cell(&mut canvas.region(MARGIN + x, y, width, 1), cell, is_right_aligned);
            }
        }
        let is_selected = list_state.selected.as_ref() == Some(id);
        let marker = match (is_selected, list_state.marked.contains(id)) {
            (true, true) => '◈',
            (true, false) => '▌',
            (false, true) => '◆',
            (false, false) => continue,
        };
        canvas.symbol(0, y, marker, Tone::Accent);
        if is_selected {
            canvas.region(0, y, width, 1).paint(Ground::Selection);
        }
    }
}

fn draw_cell(canvas: &mut Canvas<'_>, cell: &Cell<'_>, is_right_aligned: bool) {
    let width = canvas.area.width;
    match &cell.graphic {
        Some(Graphic::Symbols(symbols)) => {
            canvas.put(0, 0, symbols);
            return;
        }
        Some(Graphic::Gauge { gauge, text_width }) => {
            let room = width.saturating_sub(cells(&cell.text).max(*text_width) + 1);
            if room >= GAUGE_WIDTH_MIN {
                canvas.put(0, 0, &gauge.render(room));
            }
        }
        None => {}
    }
    match is_right_aligned {
        true => canvas.draw_text_right(0, 0, width, &cell.text, cell.tone),
        false => _ = canvas.text(0, 0, width, &cell.text, cell.tone),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::columns::{number, text, wide};

    const COLUMNS: &[Column] = &[text("ID", 4, 0), wide("NAME", 6, 2), number("N", 3, 1)];

    fn listing(ids: &[&str], skipped: usize, total: usize) -> Listing<'static> {
        Listing {
            columns: COLUMNS.to_vec(),
            variable_heading: None,
            ids: ids.iter().map(|id| (*id).to_owned()).collect(),
            skipped,
            total,
            row: Box::new(|_| Vec::new()),
            empty_text: "nothing",
            order: (0, false),
            sortable_columns: &[],
        }
    }

    #[test]
    fn heading_hit_test_matches_layout() {
        // The columns start at 1, 7 and 18.
        let listing = listing(&[], 0, 0);
        let found = [0, 1, 6, 7, 17, 18, 20, 30].map(|x| column_at(&listing, 22, x));
        assert_eq!(found, [None, Some(0), Some(1), Some(1), Some(2), Some(2), Some(2), None]);
    }

    #[test]
    fn cursor_follows_its_object() {
        let mut place = ListState::default();
        place.track_selection(&listing(&["a", "b", "c"], 0, 3), 2);
        assert_eq!(place.selected.as_deref(), Some("a"));
        place.move_by(1, &listing(&["a", "b", "c"], 0, 3), 2);
        // After sorting, b is last.
        place.track_selection(&listing(&["c", "a", "b"], 0, 3), 2);
        assert_eq!((place.selected.as_deref(), place.selected_index, place.top), (Some("b"), 2, 1));
    }

    #[test]
    fn keys_act_on_nothing_after_object_disappears() {
        let mut place = ListState::default();
        place.track_selection(&listing(&["a", "b", "c"], 0, 3), 2);
        let without = listing(&["b", "c"], 0, 2);
        place.track_selection(&without, 2);
        assert!(!place.is_selection_loaded(&without), "{place:?}");
        place.move_by(1, &without, 2);
        assert_eq!(place.selected.as_deref(), Some("c"));
    }

    #[test]
    fn unloaded_row_is_selected_once_loaded() {
        let mut place = ListState::default();
        place.track_selection(&listing(&["a", "b"], 0, 9), 2);
        place.move_by(5, &listing(&["a", "b"], 0, 9), 2);
        assert_eq!((place.selected.as_deref(), place.selected_index), (None, 5));
        place.track_selection(&listing(&["e", "f", "g"], 4, 9), 2);
        assert_eq!(place.selected.as_deref(), Some("f"));
        place.move_by(isize::MAX, &listing(&["e", "f", "g"], 4, 9), 2);
        assert_eq!(place.selected_index, 8);
        place.move_by(isize::MIN, &listing(&["e"], 4, 9), 2);
        assert_eq!((place.selected_index, place.top), (0, 0));
    }
}
