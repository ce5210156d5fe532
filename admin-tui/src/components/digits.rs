//! Large digits made of block characters, readable from a distance.

use super::theme::Appearance;

/// The height of a large block-character digit, in pixels.
const ROWS: usize = 5;
const COLUMNS: usize = 3;

/// The bitmap of each digit: one number per row, one bit per column.
const DIGITS: [[u8; ROWS]; 10] = [
    [0b111, 0b101, 0b101, 0b101, 0b111],
    [0b010, 0b110, 0b010, 0b010, 0b111],
    [0b111, 0b001, 0b111, 0b100, 0b111],
    [0b111, 0b001, 0b111, 0b001, 0b111],
    [0b101, 0b101, 0b111, 0b001, 0b001],
    [0b111, 0b100, 0b111, 0b001, 0b111],
    [0b111, 0b100, 0b111, 0b101, 0b111],
    [0b111, 0b001, 0b001, 0b001, 0b001],
    [0b111, 0b101, 0b111, 0b101, 0b111],
    [0b111, 0b101, 0b111, 0b001, 0b111],
];
/// The bitmap of the dash that is shown in place of a missing number.
const DASH: [u8; ROWS] = [0, 0, 0b111, 0, 0];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DigitSize {
    /// A pixel is half a cell: digits are 3 cells wide and 3 lines high.
    Small,
    /// A pixel is two cells: digits are 6 cells wide and 5 lines high.
    Large,
}

impl DigitSize {
    pub(crate) fn lines(self) -> u16 {
        match self {
            Self::Small => ROWS.div_ceil(2) as u16,
            Self::Large => ROWS as u16,
        }
    }
}

/// Renders a number as lines, top first. `None` is rendered as a dash.
pub(crate) fn render_digits(
    appearance: Appearance,
    number: Option<u64>,
    size: DigitSize,
) -> Vec<String> {
    let digits: Vec<[u8; ROWS]> = match number {
        Some(number) => {
            let digits = number.to_string().into_bytes().into_iter();
            digits.map(|digit| DIGITS[usize::from(digit - b'0')]).collect()
        }
        None => vec![DASH],
    };
    let points = |digit: &[u8; ROWS], row: usize| -> Vec<bool> {
        let row = digit.get(row).copied().unwrap_or(0);
        (0..COLUMNS).rev().map(|column| (row >> column) & 1 == 1).collect()
    };
    let part = |digit: &[u8; ROWS], line: usize| -> String {
        match size {
            DigitSize::Small => {
                let halves = points(digit, 2 * line).into_iter().zip(points(digit, 2 * line + 1));
                halves.map(|(upper, lower)| cell(appearance, upper, lower)).collect()
            }
            DigitSize::Large => {
                let points = points(digit, line).into_iter();
                points.flat_map(|point| [cell(appearance, point, point); 2]).collect()
            }
        }
    };
    let gap = if size == DigitSize::Small { " " } else { "  " };
    let line = |line: u16| -> String {
        let parts: Vec<_> = digits.iter().map(|digit| part(digit, line.into())).collect();
        parts.join(gap)
    };
    (0..size.lines()).map(line).collect()
}

fn cell(appearance: Appearance, upper: bool, lower: bool) -> char {
    match (upper, lower, appearance.unicode) {
        (false, false, _) => ' ',
        (true, true, true) => '█',
        (true, false, true) => '▀',
        (false, true, true) => '▄',
        (true, true, false) => '#',
        (true, false, false) => '"',
        (false, true, false) => '_',
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::theme::Theme;

    #[test]
    fn digits_render_in_each_size_and_charset() {
        let appearance = Appearance { theme: Theme::Mono, unicode: true };
        assert_eq!(
            render_digits(appearance, Some(42), DigitSize::Small),
            ["█ █ ▀▀█", "▀▀█ █▀▀", "  ▀ ▀▀▀"]
        );
        let plain = Appearance { unicode: false, ..appearance };
        assert_eq!(render_digits(plain, Some(1), DigitSize::Small), ["_# ", " # ", "\"\"\""]);
        let large = render_digits(plain, Some(7), DigitSize::Large);
        assert_eq!(large, ["######", "    ##", "    ##", "    ##", "    ##"]);
        assert_eq!(render_digits(plain, None, DigitSize::Small), ["   ", "\"\"\"", "   "]);
    }
}
