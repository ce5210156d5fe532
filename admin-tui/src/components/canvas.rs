//! The single path by which text reaches the screen.
//!
//! Names of callers, agents and queues are untrusted, so the canvas strips terminal control
//! sequences and clips text to its area. Each text starts at a fixed cell, so that wide and
//! combining characters cannot shift their neighbours.

use std::borrow::Cow;

use cli::text::sanitise;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::theme::{Appearance, Tone};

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
        Canvas { buffer: self.buffer, appearance: self.appearance, area, stale: self.stale }
    }

    fn style(&self, tone: Tone) -> Style {
        if !self.stale {
            return self.appearance.theme.style(tone);
        }
        // Stale healthy values lose their colour. Stale problems still stand out, but less than
        // current ones.
        let tone = if tone == Tone::Good { Tone::Plain } else { tone };
        self.appearance.theme.style(tone).add_modifier(Modifier::DIM)
    }

    /// Writes at most `width` cells of text at column `x` of row `y`. Returns the number of cells
    /// used.
    pub(crate) fn text(&mut self, x: u16, y: u16, width: u16, text: &str, tone: Tone) -> u16 {
        let Rect { x: left, y: top, width: all, height } = self.area;
        let width = width.min(all.saturating_sub(x));
        if width == 0 || y >= height {
            return 0;
        }
        let shown = fit_text(text, usize::from(width), self.appearance);
        let style = self.style(tone);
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
        let (before_cursor, rest) = ((seen.as_str(), Tone::Plain), (rest, Tone::Plain));
        self.draw_spans(0, y, &[(prompt, Tone::Key), before_cursor, (under, Tone::Selected), rest]);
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

    /// Applies a tone to a whole row, including any text in it.
    pub(crate) fn paint_row(&mut self, y: u16, tone: Tone) {
        if y < self.area.height {
            let row = Rect { y: self.area.y + y, height: 1, ..self.area };
            let style = self.appearance.theme.style(tone);
            self.buffer.set_style(row, style);
        }
    }

    /// Draws a horizontal rule across the area.
    pub(crate) fn draw_rule(&mut self, y: u16) {
        let line = self.appearance.symbols().rule.repeat(usize::from(self.area.width));
        self.text(0, y, self.area.width, &line, Tone::Dim);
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
    cut.push_str(appearance.symbols().ellipsis);
    cut
}

/// Returns the ASCII substitute for a character.
fn to_ascii(c: char) -> char {
    match c {
        _ if c.is_ascii() => c,
        '→' => '>',
        '…' => '~',
        '·' | '–' => '-',
        '×' => 'x',
        '≤' => '<',
        _ => '?',
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::theme::Theme;

    fn render(text: &str, width: u16, unicode: bool) -> Vec<String> {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width + 2, 1));
        let mut canvas = Canvas::new(&mut buffer, Appearance { theme: Theme::Mono, unicode });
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
