//! Terminal size classes, and helpers that divide an area.

use ratatui::layout::Rect;

/// The minimum usable terminal width, in cells.
pub(crate) const WIDTH_MIN: u16 = 40;
pub(crate) const HEIGHT_MIN: u16 = 10;
/// The minimum terminal size for frames and the full tab bar.
const FRAMED_SIZE_MIN: (u16, u16) = (60, 16);
/// The minimum width for two full panes side by side.
pub(crate) const TWO_COLUMN_WIDTH_MIN: u16 = 110;

/// Returns whether the terminal is too small to use, in which case keys must be ignored.
pub(crate) fn is_too_small((width, height): (u16, u16)) -> bool {
    width < WIDTH_MIN || height < HEIGHT_MIN
}

/// Returns whether the terminal is too small for frames.
pub(crate) fn is_compact((width, height): (u16, u16)) -> bool {
    width < FRAMED_SIZE_MIN.0 || height < FRAMED_SIZE_MIN.1
}

/// Returns the greatest height of a view: the screen without status line, tabs and key hints.
pub(crate) fn body_height((_, height): (u16, u16)) -> u16 {
    height.saturating_sub(3)
}

/// Removes up to `height` rows from the top of `area` and returns them.
pub(crate) fn take_top(area: &mut Rect, height: u16) -> Rect {
    let top = Rect { height: height.min(area.height), ..*area };
    (area.y, area.height) = (top.bottom(), area.height - top.height);
    top
}

/// Removes up to `height` rows from the bottom of `area` and returns them.
pub(crate) fn take_bottom(area: &mut Rect, height: u16) -> Rect {
    let height = height.min(area.height);
    area.height -= height;
    Rect { y: area.bottom(), height, ..*area }
}

/// Removes up to `width` columns from the right of `area` and returns them.
pub(crate) fn take_right(area: &mut Rect, width: u16) -> Rect {
    let width = width.min(area.width);
    area.width -= width;
    Rect { x: area.right(), width, ..*area }
}

/// Splits `area` into two columns: 3:2 if it is wide, and otherwise into halves.
pub(crate) fn two_columns(mut area: Rect) -> (Rect, Rect) {
    let width =
        if area.width >= TWO_COLUMN_WIDTH_MIN { area.width / 5 * 2 } else { area.width / 2 };
    let right = take_right(&mut area, width);
    (area, right)
}

/// Splits `area` into equal cells, row by row.
pub(crate) fn grid(area: Rect, columns: u16, rows: u16) -> impl Iterator<Item = Rect> {
    let edge =
        |length: u16, at: u16, of: u16| (u32::from(length) * u32::from(at) / u32::from(of)) as u16;
    (0..rows).flat_map(move |row| {
        (0..columns).map(move |column| {
            let (x, y) = (edge(area.width, column, columns), edge(area.height, row, rows));
            let width = edge(area.width, column + 1, columns) - x;
            let height = edge(area.height, row + 1, rows) - y;
            Rect { x: area.x + x, y: area.y + y, width, height }
        })
    })
}
