//! The list widget: column layout, scrolling and selection.
//!
//! Only visible rows are rendered, so 10,000 agents cost no more than 50.

use std::borrow::Cow;
use std::collections::BTreeSet;

use super::canvas::Canvas;
use super::theme::Tone;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Column {
    pub name: &'static str,
    /// The minimum width, in cells.
    pub width: u16,
    /// The maximum width. If above the minimum, the column takes a share of the spare width.
    pub max_width: u16,
    /// Whether the column is right-aligned.
    pub right_aligned: bool,
    /// The drop order on a narrow terminal: the highest rank goes first, and 0 is never dropped.
    pub drop_rank: u8,
}

pub(crate) const fn text(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: width, right_aligned: false, drop_rank }
}

/// Creates a text column that expands into spare width.
pub(crate) const fn wide(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: u16::MAX, right_aligned: false, drop_rank }
}

pub(crate) const fn number(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: width, right_aligned: true, drop_rank }
}

impl Column {
    /// Caps the column's width, since wide gaps make rows hard to follow.
    pub(crate) const fn with_max_width(self, max_width: u16) -> Self {
        Self { max_width, ..self }
    }
}

/// The content of a column in one row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cell<'a> {
    pub text: Cow<'a, str>,
    pub tone: Tone,
}

/// Creates a table cell with the default style.
pub(crate) fn cell<'a>(text: impl Into<Cow<'a, str>>) -> Cell<'a> {
    styled_cell(text, Tone::Plain)
}

pub(crate) fn styled_cell<'a>(text: impl Into<Cow<'a, str>>, tone: Tone) -> Cell<'a> {
    Cell { text: text.into(), tone }
}

/// The loaded rows of a list, in display order.
pub(crate) struct Listing<'a> {
    pub columns: &'static [Column],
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

    /// Creates a placeholder for a list that is still loading.
    pub(crate) fn empty(list_state: &ListState) -> Self {
        Self {
            columns: &[],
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

/// The width of a list's left margin, which holds the selection markers, in cells.
const LEFT_MARGIN: u16 = 2;

/// Returns the number of columns that fit in `width`.
pub(crate) fn fitting_columns(width: u16, columns: &'static [Column]) -> usize {
    layout(columns, width.saturating_sub(LEFT_MARGIN), 0).len()
}

/// Returns the column whose heading is at `x`, or `None` if `x` is outside all columns.
pub(crate) fn column_at(listing: &Listing<'_>, width: u16, x: u16) -> Option<usize> {
    let x = x.checked_sub(LEFT_MARGIN)?;
    let columns = layout(listing.columns, width.saturating_sub(LEFT_MARGIN), listing.order.0);
    let mut placed = columns.into_iter();
    // The sort indicator shifts a right-aligned heading into the gap before it.
    placed.find(|(_, start, wide)| x + 1 < start + wide + GAP).map(|(at, ..)| at)
}

/// The gap between columns, in cells.
const GAP: u16 = 2;

/// Returns the index, start and width of each column that fits. The `sorted` column is always kept;
/// 0 means none.
fn layout(columns: &'static [Column], width: u16, sorted: usize) -> Vec<(usize, u16, u16)> {
    let mut kept: Vec<usize> = (0..columns.len()).collect();
    let needed = |kept: &[usize]| -> u16 {
        kept.iter().map(|at| columns[*at].width + GAP).sum::<u16>().saturating_sub(GAP)
    };
    let is_sorted = |at: usize| at == sorted && sorted > 0;
    while needed(&kept) > width {
        let goes = kept.iter().copied().filter(|at| columns[*at].drop_rank > 0 && !is_sorted(*at));
        let Some(goes) = goes.max_by_key(|at| columns[*at].drop_rank) else { break };
        kept.retain(|at| *at != goes);
    }
    let growing =
        kept.iter().filter(|at| columns[**at].max_width > columns[**at].width).count() as u16;
    let spare = width.saturating_sub(needed(&kept));
    let more = spare.checked_div(growing).unwrap_or(0);
    let mut x = 0;
    let mut placed = Vec::new();
    for at in kept {
        let wide = columns[at].width.saturating_add(more).min(columns[at].max_width);
        placed.push((at, x, wide));
        x += wide + GAP;
    }
    placed
}

/// Draws a list's column headings and visible rows.
pub(crate) fn draw(canvas: &mut Canvas<'_>, listing: &Listing<'_>, list_state: &ListState) {
    let symbols = canvas.appearance.symbols();
    let width = canvas.area.width.saturating_sub(LEFT_MARGIN);
    let columns = layout(listing.columns, width, listing.order.0);
    for (at, x, width) in &columns {
        let column = &listing.columns[*at];
        let (order, descending) = listing.order;
        let sorted = if descending { symbols.falling } else { symbols.rising };
        let sorted = if order == *at && order > 0 { sorted } else { "" };
        let name = format!("{}{sorted}", i18n::localise_static(column.name));
        // The sort indicator may extend into the gap between columns.
        let sign = u16::from(!sorted.is_empty());
        match column.right_aligned {
            true => {
                canvas.draw_text_right(LEFT_MARGIN + x - sign, 0, width + sign, &name, Tone::Title)
            }
            false => _ = canvas.text(LEFT_MARGIN + x, 0, width + sign, &name, Tone::Title),
        }
    }
    if listing.total == 0 {
        canvas.text(
            LEFT_MARGIN,
            1,
            canvas.area.width,
            i18n::localise_static(listing.empty_text),
            Tone::Dim,
        );
    }
    let height = usize::from(canvas.area.height.saturating_sub(1));
    for line in 0..height {
        let at = list_state.top + line;
        let y = line as u16 + 1;
        if at >= listing.total {
            break;
        }
        let Some(id) = at.checked_sub(listing.skipped).and_then(|at| listing.ids.get(at)) else {
            canvas.text(LEFT_MARGIN, y, 1, symbols.ellipsis, Tone::Dim);
            continue;
        };
        let cells = (listing.row)(at - listing.skipped);
        for (column, x, width) in &columns {
            let Some(cell) = cells.get(*column) else { continue };
            match listing.columns[*column].right_aligned {
                true => canvas.draw_text_right(LEFT_MARGIN + x, y, *width, &cell.text, cell.tone),
                false => _ = canvas.text(LEFT_MARGIN + x, y, *width, &cell.text, cell.tone),
            }
        }
        if list_state.marked.contains(id) {
            canvas.text(0, y, 1, symbols.marked, Tone::Key);
        }
        if list_state.selected.as_ref() == Some(id) {
            canvas.paint_row(y, Tone::Selected);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COLUMNS: &[Column] = &[text("ID", 4, 0), wide("NAME", 6, 2), number("N", 3, 1)];

    fn listing(ids: &[&str], skipped: usize, total: usize) -> Listing<'static> {
        Listing {
            columns: COLUMNS,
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
    fn narrow_list_drops_columns_by_rank() {
        const DROPPABLE_FIRST: &[Column] = &[text("ID", 4, 1), wide("NAME", 6, 0)];
        assert_eq!(layout(COLUMNS, 20, 0), [(0, 0, 4), (1, 6, 9), (2, 17, 3)]);
        assert_eq!(layout(COLUMNS, 12, 0), [(0, 0, 4), (2, 6, 3)]);
        assert_eq!(layout(COLUMNS, 12, 1), [(0, 0, 4), (1, 6, 6)], "the list is sorted by name");
        assert_eq!(layout(COLUMNS, 5, 0), [(0, 0, 4)]);
        assert_eq!(layout(COLUMNS, 0, 0), [(0, 0, 4)]);
        assert_eq!(layout(DROPPABLE_FIRST, 8, 0), [(1, 0, 8)], "the list is not sorted by ID");
    }

    #[test]
    fn heading_hit_test_matches_layout() {
        // The columns begin at 2, 8 and 19.
        let listing = listing(&[], 0, 0);
        let found = [0, 2, 7, 8, 18, 19, 21, 30].map(|x| column_at(&listing, 22, x));
        assert_eq!(found, [None, Some(0), Some(1), Some(1), Some(2), Some(2), Some(2), None]);
    }

    #[test]
    fn column_grows_up_to_its_maximum() {
        const LIMITED: &[Column] = &[wide("NAME", 6, 0).with_max_width(9), number("N", 3, 0)];
        assert_eq!(layout(LIMITED, 13, 0), [(0, 0, 8), (1, 10, 3)]);
        assert_eq!(layout(LIMITED, 200, 0), [(0, 0, 9), (1, 11, 3)]);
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
