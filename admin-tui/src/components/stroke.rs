//! The connecting lines of a diagram.

use std::ops::Range;

use super::canvas::Canvas;
use super::theme::Tone;

/// The style of a line.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stroke {
    pub tone: Tone,
    pub is_dashed: bool,
}

impl Stroke {
    pub(crate) fn across(self, canvas: &mut Canvas<'_>, columns: Range<u16>, y: u16) {
        let symbol = if self.is_dashed { '╌' } else { '─' };
        columns.for_each(|x| canvas.symbol(x, y, symbol, self.tone));
    }

    pub(crate) fn down(self, canvas: &mut Canvas<'_>, x: u16, rows: Range<u16>) {
        let symbol = if self.is_dashed { '╎' } else { '│' };
        rows.for_each(|y| canvas.symbol(x, y, symbol, self.tone));
    }

    /// Draws the junction with a box. A dashed line stays detached.
    pub(crate) fn attach(self, canvas: &mut Canvas<'_>, x: u16, y: u16, junction: char) {
        if !self.is_dashed {
            canvas.symbol(x, y, junction, self.tone);
        }
    }
}

/// Draws a heavy arrow that points down.
pub(crate) fn arrow_down(canvas: &mut Canvas<'_>, x: u16, rows: Range<u16>, tone: Tone) {
    for y in rows.clone() {
        canvas.symbol(x, y, if y + 1 == rows.end { '▼' } else { '┃' }, tone);
    }
}
