//! Text that is several rows high: segment digits for tiles, block digits for the wall display, and
//! block letters for a headline.

/// The height of segment digits, in rows.
pub(super) const SEGMENT_HEIGHT: u16 = 3;

/// The rows of the digits 0 to 9, in box-drawing characters and in ASCII.
const SEGMENTS: [[[&str; 3]; 2]; 10] = [
    [["┏━┓", "┃ ┃", "┗━┛"], [" _ ", "| |", "|_|"]],
    [["╺┓ ", " ┃ ", "╺┻╸"], ["   ", " | ", " | "]],
    [["╺━┓", "┏━┛", "┗━╸"], [" _ ", " _|", "|_ "]],
    [["╺━┓", " ━┫", "╺━┛"], [" _ ", " _|", " _|"]],
    [["╻ ╻", "┗━┫", "  ╹"], ["   ", "|_|", "  |"]],
    [["┏━╸", "┗━┓", "╺━┛"], [" _ ", "|_ ", " _|"]],
    [["┏━╸", "┣━┓", "┗━┛"], [" _ ", "|_ ", "|_|"]],
    [["╺━┓", "  ┃", "  ╹"], [" _ ", "  |", "  |"]],
    [["┏━┓", "┣━┫", "┗━┛"], [" _ ", "|_|", "|_|"]],
    [["┏━┓", "┗━┫", "╺━┛"], [" _ ", "|_|", " _|"]],
];

/// The bitmaps of the digits 0 to 9: one number per row, one bit per column.
const DIGITS: [[u8; 5]; 10] = [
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
const DASH: [u8; 5] = [0, 0, 0b111, 0, 0];

/// The bitmaps, seven columns wide, of the letters that the headline needs in any language. Latin
/// and Cyrillic letters of the same shape share an entry.
const LETTERS: [(&str, [u8; 8]); 15] = [
    ("N", [0x63, 0x73, 0x7b, 0x6f, 0x67, 0x63, 0x63, 0]),
    ("OО", [0x3e, 0x63, 0x63, 0x63, 0x63, 0x63, 0x3e, 0]),
    ("Q", [0x3e, 0x63, 0x63, 0x63, 0x6b, 0x66, 0x3b, 0]),
    ("U", [0x63, 0x63, 0x63, 0x63, 0x63, 0x63, 0x3e, 0]),
    ("R", [0x7e, 0x63, 0x63, 0x7e, 0x6c, 0x66, 0x63, 0]),
    ("MМ", [0x63, 0x77, 0x7f, 0x6b, 0x63, 0x63, 0x63, 0]),
    ("Н", [0x63, 0x63, 0x63, 0x7f, 0x63, 0x63, 0x63, 0]),
    ("Е", [0x7f, 0x60, 0x60, 0x7c, 0x60, 0x60, 0x7f, 0]),
    ("А", [0x3e, 0x63, 0x63, 0x7f, 0x63, 0x63, 0x63, 0]),
    ("Є", [0x3e, 0x63, 0x60, 0x7c, 0x60, 0x63, 0x3e, 0]),
    ("К", [0x63, 0x66, 0x6c, 0x78, 0x6c, 0x66, 0x63, 0]),
    ("В", [0x7e, 0x63, 0x63, 0x7e, 0x63, 0x63, 0x7e, 0]),
    ("Р", [0x7e, 0x63, 0x63, 0x7e, 0x60, 0x60, 0x60, 0]),
    ("У", [0x63, 0x63, 0x63, 0x3f, 0x03, 0x63, 0x3e, 0]),
    ("Т", [0x7e, 0x18, 0x18, 0x18, 0x18, 0x18, 0x18, 0]),
];

/// Renders a number in segment digits. Any other character becomes a decimal mark.
pub(super) fn segment_digits(number: &str, unicode: bool) -> [String; 3] {
    let glyph = |c: char| match c.to_digit(10) {
        Some(digit) => SEGMENTS[digit as usize][usize::from(!unicode)],
        None => [" ", " ", if unicode { "▪" } else { "." }],
    };
    [0, 1, 2].map(|row| number.chars().map(|c| glyph(c)[row]).collect())
}

/// Renders a number in block digits, or a dash for `None`. Each pixel is `scale` cells wide and
/// `scale` half rows high.
pub(crate) fn block_digits(number: Option<u64>, scale: usize) -> Vec<String> {
    let digits = number.map(|number| number.to_string().into_bytes());
    let bitmaps: Vec<&[u8]> = match &digits {
        Some(digits) => digits.iter().map(|digit| &DIGITS[usize::from(digit - b'0')][..]).collect(),
        None => vec![&DASH],
    };
    render(&bitmaps, 3, scale)
}

/// Renders a headline in block letters, or returns `None` if a letter has no bitmap.
pub(crate) fn block_letters(headline: &str) -> Option<Vec<String>> {
    let bitmap = |c: char| {
        LETTERS.iter().find(|(letters, _)| letters.contains(c)).map(|(_, rows)| &rows[..])
    };
    let word =
        |word: &str| Some(render(&word.chars().map(bitmap).collect::<Option<Vec<_>>>()?, 7, 1));
    let words: Vec<Vec<String>> = headline.split(' ').map(word).collect::<Option<_>>()?;
    words.into_iter().reduce(|left, right| {
        left.iter().zip(right).map(|(left, right)| format!("{left}     {right}")).collect()
    })
}

/// Renders bitmaps of equal height side by side, with two pixel rows per line.
fn render(bitmaps: &[&[u8]], columns: usize, scale: usize) -> Vec<String> {
    let glyph_row = |bitmap: &[u8], line: usize| -> String {
        let is_set = |x: usize, y: usize| {
            bitmap.get(y / scale).is_some_and(|row| (row >> (x / scale)) & 1 == 1)
        };
        let half_blocks = |x: usize| match (is_set(x, 2 * line), is_set(x, 2 * line + 1)) {
            (false, false) => ' ',
            (true, true) => '█',
            (true, false) => '▀',
            (false, true) => '▄',
        };
        (0..columns * scale).rev().map(half_blocks).collect()
    };
    let line = |line: usize| {
        let glyphs: Vec<_> = bitmaps.iter().map(|bitmap| glyph_row(bitmap, line)).collect();
        glyphs.join(&" ".repeat(scale))
    };
    let height = bitmaps.first().map_or(0, |bitmap| bitmap.len() * scale);
    (0..height.div_ceil(2)).map(line).collect()
}

#[cfg(test)]
mod tests {
    use i18n::{Language, tr};

    use super::*;

    #[test]
    fn digits_render_in_each_style() {
        assert_eq!(block_digits(Some(42), 1), ["█ █ ▀▀█", "▀▀█ █▀▀", "  ▀ ▀▀▀"]);
        assert_eq!(block_digits(Some(7), 2), ["██████", "    ██", "    ██", "    ██", "    ██"]);
        assert_eq!(block_digits(None, 1), ["   ", "▀▀▀", "   "]);
        assert_eq!(segment_digits("4,2", false), ["     _ ", "|_|  _|", "  |.|_ "]);
    }

    #[test]
    fn no_quorum_headline_has_letters_in_every_language() {
        for language in Language::ALL {
            let headline = language.scope(|| tr!("console-banner-no-quorum"));
            assert_eq!(block_letters(headline).map(|rows| rows.len()), Some(4), "{headline}");
        }
    }
}
