//! A KPI tile: a value with its trend, its limit and a sparkline.

use ratatui::layout::Rect;

use super::big_text::{SEGMENT_HEIGHT, segment_digits};
use super::braille::plot_area;
use super::canvas::Canvas;
use super::pane::{Border, Pane};
use super::rich_text::{cells, rich};
use super::theme::Tone;

/// The height of a tile with large digits.
pub(crate) const TALL_TILE_HEIGHT: u16 = SEGMENT_HEIGHT + 2;
/// The height of a tile with a single line.
pub(crate) const SHORT_TILE_HEIGHT: u16 = 3;
/// A narrower sparkline shows no shape.
const SPARKLINE_WIDTH_MIN: u16 = 3;

pub(crate) struct Tile<'a> {
    pub title: &'a str,
    /// The period that the value covers.
    pub window: &'a str,
    pub tone: Tone,
    /// Digits and at most one decimal mark. `None` if there is no data.
    pub value: Option<&'a str>,
    pub unit: &'a str,
    /// The recent change, or what stands in for a missing value.
    pub trend: &'a str,
    /// The target or limit, or the last known value.
    pub note: &'a str,
    /// Returns the given number of recent values as shares between 0 and 1.
    pub sparkline: &'a dyn Fn(usize) -> Vec<Option<f64>>,
}

impl Tile<'_> {
    pub(crate) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let symbol = rich(self.tone.flag(""), self.tone);
        let pane = Pane::titled(symbol.and(self.title, Tone::Title))
            .frame(self.tone.problem_or(Tone::Frame), Border::Rounded);
        let is_tall = area.height >= TALL_TILE_HEIGHT;
        let pane = pane.summary(rich(self.window, Tone::Dim));
        let canvas = &mut pane.draw(canvas, area);
        let width = canvas.area.width;
        let ink = self.tone.problem_or(Tone::Title);
        let end = match (self.value, is_tall) {
            (Some(value), true) => {
                let digits = segment_digits(value, canvas.appearance.unicode);
                canvas.put_lines(&digits.each_ref().map(|row| rich(row, ink)));
                let end = cells(&digits[0]);
                let unit_end = end + canvas.text(end, 2, width, self.unit, Tone::Plain);
                if unit_end + cells(self.note) < width {
                    canvas.put_right(width, 2, &rich(self.note, Tone::Dim));
                }
                canvas.put(end + 1, 0, &rich(self.trend, Tone::Plain))
            }
            (Some(value), false) => {
                let value = rich(format!("{value}{} ", self.unit), ink.bold());
                canvas.put(0, 0, &value.and(self.trend, Tone::Dim))
            }
            (None, true) => {
                canvas.put(0, 1, &rich("━━ ━━  ", Tone::Dim).and(self.trend, Tone::Plain));
                return canvas.put_right(width, 2, &rich(self.note, Tone::Dim));
            }
            (None, false) => {
                canvas.put(0, 0, &rich(self.trend, Tone::Dim));
                return;
            }
        };
        // The usual width does not depend on the value, so that the sparkline stays in place.
        let usual = width.saturating_sub(if is_tall { 12 } else { 10 }).min(width * 3 / 5);
        let room = width.saturating_sub(end + 1).min(usual);
        if room >= SPARKLINE_WIDTH_MIN {
            let shares = (self.sparkline)(usize::from(room) * 2);
            let mut plot = canvas.region(width - room, 0, room, if is_tall { 2 } else { 1 });
            plot_area(&mut plot, &shares, false, self.tone.problem_or(Tone::Data));
        }
    }
}
