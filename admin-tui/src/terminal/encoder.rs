//! Encodes changed cells as terminal output.
//!
//! Ratatui's backend writes every colour in the 256-colour syntax, which a 16-colour terminal does
//! not understand, and repeats both colours whenever one changes.

use std::io::{self, Write};

use ratatui::buffer::Cell;
use ratatui::style::{Color, Modifier};

/// Writes `cells`, each with its column and row, and leaves the terminal in its default style.
pub(super) fn write_cells(out: &mut impl Write, cells: &[(u16, u16, &Cell)]) -> io::Result<()> {
    let default = Cell::EMPTY;
    let (mut cursor, mut pen) = (None, &default);
    for &(x, y, cell) in cells {
        if cursor != Some((x, y)) {
            write!(out, "\x1b[{};{}H", y + 1, x + 1)?;
        }
        write_style(out, pen, cell)?;
        out.write_all(cell.symbol().as_bytes())?;
        // After a wide character, the next cell is not adjacent and so is addressed explicitly.
        (cursor, pen) = (Some((x + 1, y)), cell);
    }
    out.write_all(b"\x1b[0m")
}

/// Writes the sequence that changes the style of `from` into that of `to`, if they differ.
fn write_style(out: &mut impl Write, from: &Cell, to: &Cell) -> io::Result<()> {
    let mut codes = Vec::new();
    let default = Cell::EMPTY;
    let mut from = from;
    // Bold and dim cannot be turned off separately, so reset everything.
    if !to.modifier.contains(from.modifier) {
        codes.push("0".to_owned());
        from = &default;
    }
    for (modifier, code) in [(Modifier::BOLD, "1"), (Modifier::DIM, "2"), (Modifier::REVERSED, "7")]
    {
        if to.modifier.contains(modifier) && !from.modifier.contains(modifier) {
            codes.push(code.to_owned());
        }
    }
    for (old, new, base) in [(from.fg, to.fg, 30), (from.bg, to.bg, 40)] {
        if old != new {
            codes.push(colour_code(new, base));
        }
    }
    if codes.is_empty() { Ok(()) } else { write!(out, "\x1b[{}m", codes.join(";")) }
}

/// Returns the SGR parameters of a theme colour. `base` is 30 for text and 40 for the background.
fn colour_code(colour: Color, base: u8) -> String {
    let offset = match colour {
        Color::Indexed(index) => return format!("{};5;{index}", base + 8),
        Color::Red => 1,
        Color::Green => 2,
        Color::Yellow => 3,
        Color::Blue => 4,
        Color::Magenta => 5,
        Color::Cyan => 6,
        Color::DarkGray => 60,
        Color::LightRed => 61,
        Color::LightBlue => 64,
        Color::White => 67,
        _ => 9,
    };
    (base + offset).to_string()
}
