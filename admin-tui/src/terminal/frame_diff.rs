//! Frame diffing that minimises the bytes sent to the terminal.

use ratatui::buffer::{Buffer, Cell, CellWidth};
use ratatui::style::Style;

/// The longest run of unchanged cells that is no more expensive to redraw than to skip with a
/// cursor move.
const GAP_MAX: usize = 6;
/// If at least 1/`FULL_REDRAW_DIVISOR` of the cells change, they are drawn top to bottom instead of
/// grouped by style.
const FULL_REDRAW_DIVISOR: usize = 8;

/// Returns the cells to draw, ordered to minimise output.
///
/// Small changes are grouped by style, because a style change costs more than a cursor move. Short
/// runs of unchanged cells are redrawn where that is cheaper than skipping them.
pub(super) fn diff_cells<'a>(previous: &Buffer, next: &'a Buffer) -> Vec<(u16, u16, &'a Cell)> {
    // Clear the cell after an emoji first, for terminals that render it narrow. On other terminals
    // that cell is part of the emoji, and writing it later would erase the emoji.
    let is_covered = |(x, y, _): &(u16, u16, &Cell)| *x > 0 && next[(x - 1, *y)].cell_width() > 1;
    let (covered, mut changed): (Vec<_>, Vec<_>) = previous.diff_iter(next).partition(is_covered);
    if changed.len() < next.content().len() / FULL_REDRAW_DIVISOR {
        let mut styles: Vec<Style> = Vec::new();
        changed.sort_by_cached_key(|(_, _, cell)| {
            let style = cell.style();
            let style_index = styles.iter().position(|other| *other == style);
            style_index.unwrap_or_else(|| {
                styles.push(style);
                styles.len() - 1
            })
        });
    }
    let mut all: Vec<(u16, u16, &Cell)> = Vec::with_capacity(changed.len());
    for (x, y, cell) in covered.into_iter().chain(changed) {
        if let Some((last_x, last_y, last)) = all.last().copied() {
            let gap = last_x + 1..x;
            // A wide character also occupies the next cell.
            let is_near = last_y == y && gap.len() <= GAP_MAX && last.cell_width() == 1;
            let is_alike = |x: u16| {
                let between = &next[(x, y)];
                between.symbol().is_ascii() && between.style() == cell.style()
            };
            if is_near && last.style() == cell.style() && gap.clone().all(is_alike) {
                all.extend(gap.map(|x| (x, y, &next[(x, y)])));
            }
        }
        all.push((x, y, cell));
    }
    all
}

#[cfg(test)]
mod tests {
    use ratatui::layout::Rect;
    use ratatui::style::Modifier;

    use super::*;

    #[test]
    fn changes_are_grouped_by_style_and_small_gaps_filled() {
        let bold = Style::new().add_modifier(Modifier::BOLD);
        let drawn = |level: &str, busy: &str| {
            let mut buffer = Buffer::empty(Rect::new(0, 0, 40, 10));
            for y in 0..3 {
                buffer.set_string(0, y, level, bold);
                buffer.set_string(4, y, busy, Style::new());
                buffer.set_string(30, y, busy, Style::new());
            }
            buffer
        };
        let (shown, next) = (drawn("10", "7 of 9"), drawn("11", "8 of 8"));
        let sent = diff_cells(&shown, &next);
        let text: String = sent.iter().map(|(_, _, cell)| cell.symbol()).collect();
        assert_eq!(text, format!("111{}", "8 of 8".repeat(6)));
        let places: Vec<_> = sent.iter().map(|(x, y, _)| (*x, *y)).take(4).collect();
        assert_eq!(places, [(1, 0), (1, 1), (1, 2), (4, 0)]);
        assert!(diff_cells(&next, &next).is_empty());
    }

    #[test]
    fn covered_cell_is_written_before_wide_character() {
        let drawn = |text: &str| {
            let mut buffer = Buffer::empty(Rect::new(0, 0, 40, 1));
            buffer.set_string(0, 0, text, Style::new());
            buffer
        };
        let (shown, next) = (drawn("12 calls"), drawn("\u{260e}\u{fe0f} calls"));
        let columns: Vec<u16> = diff_cells(&shown, &next).iter().map(|(x, ..)| *x).collect();
        assert_eq!(columns, [1, 0], "{next:?}");
    }
}
