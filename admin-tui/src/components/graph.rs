//! Sparklines, charts and bars drawn with characters.

use super::theme::Appearance;

/// Block characters from one to eight eighths of a cell.
const BLOCKS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/// Renders a sparkline with one cell per value, given in thousandths. `None` leaves a gap.
pub(crate) fn sparkline(
    appearance: Appearance,
    shares: impl IntoIterator<Item = Option<u64>>,
) -> String {
    let step = |share: u64| match (appearance.unicode, share.min(1_000) as usize) {
        (true, share) => BLOCKS[share * (BLOCKS.len() - 1) / 1_000],
        // Without Unicode, use the digits 0 to 9.
        (false, share) => char::from(b'0' + (share * 9 / 1_000) as u8),
    };
    shares.into_iter().map(|share| share.map_or(' ', step)).collect()
}

/// Renders values in thousandths as a multi-line chart, top line first. A horizontal rule marks
/// `target`.
pub(crate) fn chart(
    appearance: Appearance,
    shares: &[Option<u64>],
    target: u64,
    lines: u64,
) -> Vec<String> {
    let eighths = |share: u64| share.min(1_000) * lines * 8 / 1_000;
    // The target's line, counted from the bottom.
    let marked = eighths(target).saturating_sub(1) / 8;
    let cell = |line: u64, share: Option<u64>| {
        let filled = share.map_or(0, |share| eighths(share).max(1).saturating_sub(line * 8));
        match (filled.min(8) as usize, appearance.unicode) {
            (0, true) if line == marked => '─',
            (0, false) if line == marked => '-',
            (0, _) => ' ',
            (filled, true) => BLOCKS[filled - 1],
            (_, false) => '#',
        }
    };
    let line = |line: u64| -> String { shares.iter().map(|share| cell(line, *share)).collect() };
    (0..lines).rev().map(line).collect()
}

/// Renders the fraction `value / total` as a bar of at most `width` cells. A non-zero value gets at
/// least one cell.
pub(crate) fn bar(appearance: Appearance, value: u64, total: u64, width: u16) -> String {
    let cells = (value * u64::from(width)).checked_div(total).unwrap_or(0);
    let cells = if value > 0 { cells.max(1) } else { 0 };
    (if appearance.unicode { "█" } else { "#" }).repeat(cells as usize)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::theme::Theme;

    #[test]
    fn sparkline_has_cell_per_value_and_gaps() {
        let shares = [Some(0), Some(500), None, Some(1_000), Some(2_000)];
        let appearance = Appearance { theme: Theme::Mono, unicode: true };
        assert_eq!(sparkline(appearance, shares), "▁▄ ██");
        assert_eq!(sparkline(Appearance { unicode: false, ..appearance }, shares), "04 99");
    }

    #[test]
    fn chart_scales_values_and_marks_target() {
        let shares = [Some(1_000), Some(500), None, Some(0)];
        let appearance = Appearance { theme: Theme::Mono, unicode: true };
        assert_eq!(chart(appearance, &shares, 750, 2), ["█───", "██ ▁"]);
        assert_eq!(
            chart(Appearance { unicode: false, ..appearance }, &shares, 750, 2),
            ["#---", "## #"]
        );
    }

    #[test]
    fn bar_is_proportional_and_never_vanishes() {
        let appearance = Appearance { theme: Theme::Mono, unicode: false };
        assert_eq!([5, 1, 0].map(|part| bar(appearance, part, 10, 8).len()), [4, 1, 0]);
        assert_eq!(bar(appearance, 1, 10_000, 8), "#");
        assert_eq!(bar(appearance, 0, 0, 8), "");
    }
}
