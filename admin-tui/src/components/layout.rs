//! Screen layout around a view.

use ratatui::layout::Rect;

/// The minimum usable terminal width, in cells.
pub(crate) const WIDTH_MIN: u16 = 40;
pub(crate) const HEIGHT_MIN: u16 = 10;
/// Minimum height at which the breadcrumbs get their own line.
pub(crate) const BREADCRUMB_HEIGHT_MIN: u16 = 16;

/// Returns whether the terminal is too small to use, in which case keys must be ignored.
pub(crate) fn is_too_small((width, height): (u16, u16)) -> bool {
    width < WIDTH_MIN || height < HEIGHT_MIN
}

/// Returns the number of lines above the view.
pub(crate) fn header_height(height: u16) -> u16 {
    if height < BREADCRUMB_HEIGHT_MIN { 2 } else { 3 }
}

/// Returns the screen area of the view.
pub(crate) fn body_area((width, height): (u16, u16)) -> Rect {
    Rect { x: 0, y: header_height(height), width, height: body_height((width, height)) }
}

pub(crate) fn body_height((_, height): (u16, u16)) -> u16 {
    height.saturating_sub(header_height(height) + 1)
}
