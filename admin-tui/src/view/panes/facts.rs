//! All fields of one list row, including those whose columns do not fit.

use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::grid;
use crate::components::list::{Cell, Listing};
use crate::components::pane::Pane;
use crate::components::rich_text::cells;
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;

/// The minimum width of a column of labels and values.
const COLUMN_WIDTH_MIN: u16 = 21;

/// Draws the fields of row `id` in `pane`.
pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    pane: Pane,
    listing: &Listing<'_>,
    id: Option<&str>,
) {
    let canvas = &mut pane.draw(canvas, area);
    let Some(row) = listing.ids.iter().position(|other| Some(other.as_str()) == id) else { return };
    let labelled =
        (listing.row)(row).into_iter().enumerate().map(|(at, cell)| (listing.heading(at), cell));
    let facts: Vec<_> = labelled
        .filter(|(label, cell)| !label.is_empty() && !cell.text.trim().is_empty())
        .collect();
    let width = canvas.area.width;
    let count = facts.len() as u16;
    let columns =
        count.div_ceil(canvas.area.height.max(1)).clamp(1, (width / COLUMN_WIDTH_MIN).max(1));
    let rows = count.div_ceil(columns).min(canvas.area.height).max(1);
    for (area, facts) in grid(canvas.area, columns, 1).zip(facts.chunks(rows.into())) {
        draw_column(&mut canvas.clipped(area), facts);
    }
}

fn draw_column(canvas: &mut Canvas<'_>, facts: &[(&str, Cell<'_>)]) {
    let x = facts.iter().map(|(label, _)| cells(label) + 2).max().unwrap_or(0);
    let room = canvas.area.width.saturating_sub(x + 1);
    let (mut y, mut spare) = (0, usize::from(canvas.area.height).saturating_sub(facts.len()));
    for (label, cell) in facts {
        canvas.text(0, y, x, label, Tone::Dim);
        let lines = wrap_paragraph(cell.text.trim(), room, cell.tone);
        // A long value wraps only into rows that no other field needs.
        if let Some(left) = (spare + 1).checked_sub(lines.len()) {
            canvas.region(x, y, room, lines.len() as u16).put_lines(&lines);
            (y, spare) = (y + lines.len() as u16, left);
        } else {
            canvas.text(x, y, room, cell.text.trim(), cell.tone);
            y += 1;
        }
    }
}
