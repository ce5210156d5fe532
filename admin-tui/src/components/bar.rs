//! Horizontal bars: a gauge for one value, and a stacked bar for the parts of a whole.

use super::canvas::Canvas;
use super::rich_text::{RichText, cells, rich};
use super::theme::{Ground, Tone};

/// A bar for a share between 0 and 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Gauge {
    pub share: f64,
    /// The share at which a tick marks the target.
    pub target: Option<f64>,
    pub tone: Tone,
    /// Whether the unfilled part is dotted rather than blank.
    pub has_track: bool,
}

impl Gauge {
    pub(crate) fn new(share: f64, tone: Tone) -> Self {
        Self { share, target: None, tone, has_track: true }
    }

    /// Renders the gauge in `width` cells. Rounding neither hides a non-zero share nor lets a share
    /// below the target reach the tick.
    pub(crate) fn render(self, width: u16) -> RichText {
        let steps = usize::from(width).saturating_sub(self.target.is_some().into());
        let step = |share: f64| (share.clamp(0.0, 1.0) * steps as f64).round() as usize;
        let mut filled = step(self.share).max((self.share > 0.0).into()).min(steps);
        if let Some(target) = self.target.filter(|target| self.share < *target) {
            filled = filled.min(step(target).saturating_sub(1));
        }
        let track = if self.has_track { "·" } else { " " };
        let section = |from: usize, to: usize| {
            let solid = filled.clamp(from, to) - from;
            rich("■".repeat(solid), self.tone).and(track.repeat(to - from - solid), Tone::Frame)
        };
        match self.target.map(step) {
            Some(tick) => section(0, tick).and("│", Tone::Dim).then(section(tick, steps)),
            None => section(0, steps),
        }
    }
}

/// Draws counts as one bar across the first row. Each segment carries its count and ends in a gap,
/// so that the bar is legible without colour.
pub(crate) fn draw_stacked(canvas: &mut Canvas<'_>, parts: &[(u32, Tone)]) {
    let counts: Vec<_> = parts.iter().map(|(count, _)| *count).collect();
    let mut x = 0;
    for (&(count, tone), width) in parts.iter().zip(segment_widths(&counts, canvas.area.width)) {
        let Some(body) = width.checked_sub(1) else { continue };
        let label = count.to_string();
        let padding = u16::from(body > cells(&label));
        canvas.text(x + padding, 0, body, &label, tone);
        canvas.region(x, 0, body, 1).paint(Ground::Solid(tone));
        canvas.symbol(x + body, 0, if canvas.appearance.unicode { '▊' } else { '|' }, tone);
        x += width;
    }
}

/// Divides `width` in proportion to `counts`, after giving each non-zero count room for its digits.
fn segment_widths(counts: &[u32], width: u16) -> Vec<u16> {
    let label = |count: u32| count.checked_ilog10().map_or(0, |digits| digits as u16 + 2);
    let spare = u64::from(width.saturating_sub(counts.iter().map(|count| label(*count)).sum()));
    let total = counts.iter().map(|count| u64::from(*count)).sum::<u64>().max(1);
    let mut sum = 0;
    let segment = |count: &u32| {
        let start = sum * spare / total;
        sum += u64::from(*count);
        label(*count) + (sum * spare / total - start) as u16
    };
    counts.iter().map(segment).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(share: f64, target: Option<f64>) -> String {
        let gauge = Gauge { target, ..Gauge::new(share, Tone::Data) };
        gauge.render(11).spans().map(|(text, _)| text).collect()
    }

    #[test]
    fn gauge_reaches_its_tick_only_on_target() {
        assert_eq!(text(0.79, Some(0.8)), "■■■■■■■·│··");
        assert_eq!(text(0.8, Some(0.8)), "■■■■■■■■│··");
        assert_eq!(text(1.5, Some(0.8)), "■■■■■■■■│■■");
        assert_eq!(text(0.001, None), "■··········");
    }

    #[test]
    fn stacked_bar_fills_its_width_and_keeps_small_counts() {
        assert_eq!(segment_widths(&[10_000, 0, 1], 40), [37, 0, 3]);
        assert_eq!(segment_widths(&[0, 0], 40), [0, 0]);
    }
}
