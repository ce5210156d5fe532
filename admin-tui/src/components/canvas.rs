//! The single path by which text reaches the screen.
//!
//! Names of callers, agents and queues are untrusted, so the canvas strips terminal control
//! sequences and clips text to its area. Each text starts at a fixed cell, so that wide and
//! combining characters cannot shift their neighbours. On a terminal without Unicode, the canvas
//! also substitutes ASCII for all symbols.

use std::borrow::Cow;

use cli::text::sanitise;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::rich_text::RichText;
use super::theme::{Appearance, Ground, Ink, Tone};

/// A line of text and its tone (semantic colour and style).
pub(crate) type StyledLine<'a> = (Cow<'a, str>, Tone);

/// A region of the screen to draw on.
pub(crate) struct Canvas<'a> {
    buffer: &'a mut Buffer,
    pub appearance: Appearance,
    pub area: Rect,
    /// Whether the content is stale, in which case it is dimmed.
    pub stale: bool,
}

impl<'a> Canvas<'a> {
    pub(crate) fn new(buffer: &'a mut Buffer, appearance: Appearance) -> Self {
        let area = buffer.area;
        Self { buffer, appearance, area, stale: false }
    }

    /// Returns a canvas clipped to `area`.
    pub(crate) fn clipped(&mut self, area: Rect) -> Canvas<'_> {
        let area = self.area.intersection(area);
        let area = if area.is_empty() { Rect::ZERO } else { area };
        Canvas { buffer: self.buffer, appearance: self.appearance, area, stale: self.stale }
    }

    /// Returns a canvas for a region, whose position is relative to this canvas.
    pub(crate) fn region(&mut self, x: u16, y: u16, width: u16, height: u16) -> Canvas<'_> {
        self.clipped(Rect { x: self.area.x + x, y: self.area.y + y, width, height })
    }

    fn style(&self, ink: Ink) -> Style {
        if !self.stale {
            return self.appearance.style(ink);
        }
        // Stale healthy values lose their colour. Stale problems still stand out, but less than
        // current ones.
        let tone = if ink.tone == Tone::Good { Tone::Plain } else { ink.tone };
        self.appearance.style(Ink { tone, is_bold: false }).add_modifier(Modifier::DIM)
    }

    /// Writes a single-cell drawing symbol at column `x` of row `y`.
    pub(crate) fn symbol(&mut self, x: u16, y: u16, symbol: char, tone: Tone) {
        if x < self.area.width && y < self.area.height {
            let symbol = if self.appearance.unicode { symbol } else { to_ascii(symbol) };
            let style = self.style(tone.into());
            self.buffer[(self.area.x + x, self.area.y + y)].set_char(symbol).set_style(style);
        }
    }

    /// Returns whether nothing has been drawn at column `x` of row `y`.
    pub(crate) fn is_blank(&self, x: u16, y: u16) -> bool {
        let cell = self.buffer.cell((self.area.x + x, self.area.y + y));
        cell.is_some_and(|cell| cell.symbol() == " ")
    }

    /// Writes at most `width` cells of text at column `x` of row `y`. Returns the number of cells
    /// used.
    pub(crate) fn text(
        &mut self,
        x: u16,
        y: u16,
        width: u16,
        text: &str,
        ink: impl Into<Ink>,
    ) -> u16 {
        let Rect { x: left, y: top, width: all, height } = self.area;
        let width = width.min(all.saturating_sub(x));
        if width == 0 || y >= height {
            return 0;
        }
        let shown = fit_text(text, usize::from(width), self.appearance);
        let style = self.style(ink.into());
        let (end, _) = self.buffer.set_stringn(left + x, top + y, shown, usize::from(width), style);
        end.saturating_sub(left + x)
    }

    /// Draws an input line with `prompt`, scrolled so that the cursor, which follows the text
    /// `before_cursor`, is visible.
    pub(crate) fn draw_input_line(
        &mut self,
        y: u16,
        prompt: &str,
        before_cursor: &str,
        text: &str,
    ) {
        let room = usize::from(self.area.width).saturating_sub(prompt.width() + 1);
        let after = &text[before_cursor.len()..];
        let (under, rest) = match after.chars().next() {
            Some(c) => after.split_at(c.len_utf8()),
            None => (" ", ""),
        };
        let mut seen = before_cursor.chars();
        while seen.as_str().width() > room {
            seen.next();
        }
        let x = self.draw_spans(0, y, &[(prompt, Tone::Key), (seen.as_str(), Tone::Plain)]);
        let end = self.draw_spans(x, y, &[(under, Tone::Plain)]);
        self.draw_spans(end, y, &[(rest, Tone::Plain)]);
        self.region(x, y, end - x, 1).paint(Ground::Solid(Tone::Accent));
    }

    /// Writes right-aligned text that ends at column `x + width`.
    pub(crate) fn draw_text_right(&mut self, x: u16, y: u16, width: u16, text: &str, tone: Tone) {
        let taken = fit_text(text, usize::from(width), self.appearance).width();
        let free = width.saturating_sub(u16::try_from(taken).unwrap_or(width));
        self.text(x + free, y, width - free, text, tone);
    }

    /// Writes the styled text `spans` consecutively, starting at column `x` of row `y`. Returns the
    /// column after the last span.
    pub(crate) fn draw_spans(&mut self, x: u16, y: u16, spans: &[(&str, Tone)]) -> u16 {
        let end = self.area.width;
        spans
            .iter()
            .fold(x, |x, (text, tone)| x + self.text(x, y, end.saturating_sub(x), text, *tone))
    }

    /// Writes `line` from column `x` of row `y`. Returns the column after it.
    pub(crate) fn put(&mut self, x: u16, y: u16, line: &RichText) -> u16 {
        line.spans().fold(x, |x, (text, ink)| x + self.text(x, y, u16::MAX, text, ink))
    }

    /// Writes `line` so that it ends before column `end`.
    pub(crate) fn put_right(&mut self, end: u16, y: u16, line: &RichText) {
        self.put(end.saturating_sub(line.width()), y, line);
    }

    /// Writes `line` in the middle of row `y`.
    pub(crate) fn put_centred(&mut self, y: u16, line: &RichText) {
        self.put(self.area.width.saturating_sub(line.width()) / 2, y, line);
    }

    /// Writes one line per row, from the top.
    pub(crate) fn put_lines(&mut self, lines: &[RichText]) {
        for (y, line) in (0..self.area.height).zip(lines) {
            self.put(0, y, line);
        }
    }

    /// Writes `text` as a badge filled with the colour of `tone`. Returns the column after it.
    pub(crate) fn badge(&mut self, x: u16, y: u16, text: &str, tone: Tone) -> u16 {
        let width = self.text(x, y, u16::MAX, &format!(" {text} "), tone);
        self.region(x, y, width, 1).paint(Ground::Solid(tone));
        x + width
    }

    /// Puts `ground` behind what has been drawn in the area. Cells that have a background keep it.
    pub(crate) fn paint(&mut self, ground: Ground) {
        for position in self.area.positions() {
            let cell = &mut self.buffer[position];
            if cell.bg == Color::Reset {
                cell.set_style(self.appearance.ground_style(ground, cell.fg));
            }
        }
    }

    /// Marks `height` rows from `y` as selected, with a bar in the first column.
    pub(crate) fn select_rows(&mut self, y: u16, height: u16) {
        (y..y + height).for_each(|y| self.symbol(0, y, '▌', Tone::Accent));
        self.region(0, y, self.area.width, height).paint(Ground::Selection);
    }

    /// Fades the area into the background, as behind a dialog.
    pub(crate) fn fade(&mut self) {
        self.buffer.set_style(self.area, self.appearance.style(Tone::Frame.into()));
    }

    /// Clears the area.
    pub(crate) fn clear(&mut self) {
        for row in self.area.rows() {
            for position in row.positions() {
                self.buffer[position].reset();
            }
        }
    }
}

/// Strips control characters and truncates the text to `width` cells.
fn fit_text(text: &str, width: usize, appearance: Appearance) -> String {
    let text = sanitise(text);
    let text = match appearance.unicode {
        true => text.into_owned(),
        false => text.chars().map(to_ascii).collect(),
    };
    if text.width() <= width {
        return text;
    }
    let mut taken = 0;
    let fits = |c: &char| {
        taken += c.width().unwrap_or(0);
        taken < width
    };
    let mut cut: String = text.chars().take_while(fits).collect();
    cut.push(if appearance.unicode { '…' } else { '~' });
    cut
}

/// Returns the ASCII substitute for a character.
fn to_ascii(c: char) -> char {
    match c {
        _ if c.is_ascii() => c,
        '‹' => '<',
        '→' | '›' | '»' | '▶' | '▌' => '>',
        '←' | '≤' | '◀' => '<',
        '↑' => '^',
        '↓' | '▼' => 'v',
        '…' => '~',
        '–' | '—' | '─' | '•' => '-',
        '·' | '╌' => '.',
        '╎' => ':',
        '━' | '±' => '=',
        '│' | '┃' => '|',
        '╭' | '╮' | '╰' | '╯' | '┌' | '┐' | '└' | '┘' | '┏' | '┓' | '┗' | '┛' => {
            '+'
        }
        '├' | '┤' | '┬' | '┴' | '✓' => '+',
        '■' | '▇' | '█' | '▊' | '◈' => '#',
        '▀' => '"',
        '▄' => '_',
        '★' | '◆' => '*',
        '●' => 'o',
        '▲' => '!',
        '✖' => 'X',
        '×' => 'x',
        _ => '?',
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::theme::Theme;

    fn render(text: &str, width: u16, unicode: bool) -> Vec<String> {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width + 2, 1));
        let mut canvas = Canvas::new(&mut buffer, Appearance::new(Theme::Mono, unicode));
        canvas.text(0, 0, width, text, Tone::Plain);
        canvas.text(width, 0, 1, "|", Tone::Plain);
        buffer.content().iter().map(|cell| cell.symbol().to_owned()).collect()
    }

    #[test]
    fn text_never_shifts_its_neighbours() {
        for text in [
            "anna",
            "電話受付の担当",
            "e\u{301}e\u{301}e\u{301}",
            "👩‍👩‍👧 family",
            "\u{1b}[2J\u{202e}x",
            "",
        ] {
            assert_eq!(render(text, 7, true)[7], "|", "{text:?}");
            assert_eq!(render(text, 7, false)[7], "|", "{text:?}");
        }
    }

    #[test]
    fn control_sequences_are_stripped() {
        let cells = render("a\u{1b}[31mb\u{9b}\u{202e}", 12, true).concat();
        assert!(!cells.contains(|c: char| c.is_control() || c == '\u{202e}'), "{cells:?}");
        assert!(render("Київ", 8, false).concat().is_ascii());
    }

    #[test]
    fn truncated_text_ends_with_marker() {
        assert_eq!(render("longest-idle", 7, true).concat(), "longes…| ");
        assert_eq!(render("longest-idle", 7, false).concat(), "longes~| ");
    }
}
