//! A line of text in several tones.

use unicode_width::UnicodeWidthStr;

use super::theme::{Ink, Tone};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RichText(Vec<(String, Ink)>);

/// Creates a line with a single span.
pub(crate) fn rich(text: impl Into<String>, ink: impl Into<Ink>) -> RichText {
    RichText::default().and(text, ink)
}

/// Creates a key hint, such as `q quit`.
pub(crate) fn key_hint(key: &str, action: &str) -> RichText {
    rich(key, Tone::Key).and(format!(" {action}"), Tone::Dim)
}

/// Creates a dim line in which the numbers stand out in `ink`, whatever the language's word order.
pub(crate) fn with_numbers(text: &str, ink: impl Into<Ink>) -> RichText {
    let ink = ink.into();
    text.split_inclusive(' ').fold(RichText::default(), |line, word| {
        let is_number = word.starts_with(|c: char| c.is_ascii_digit());
        line.and(word, if is_number { ink } else { Tone::Dim.into() })
    })
}

/// Returns the width of `text` in cells.
pub(crate) fn cells(text: &str) -> u16 {
    u16::try_from(text.width()).unwrap_or(u16::MAX)
}

impl RichText {
    /// Appends a span.
    pub(crate) fn and(mut self, text: impl Into<String>, ink: impl Into<Ink>) -> Self {
        self.0.push((text.into(), ink.into()));
        self
    }

    /// Appends another line.
    pub(crate) fn then(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// Joins the non-empty `parts` with `separator`.
    pub(crate) fn join(parts: impl IntoIterator<Item = Self>, separator: &str) -> Self {
        let parts = parts.into_iter().filter(|part| !part.is_empty());
        parts.reduce(|line, part| line.and(separator, Tone::Dim).then(part)).unwrap_or_default()
    }

    pub(crate) fn width(&self) -> u16 {
        self.spans().fold(0, |width, (text, _)| width.saturating_add(cells(text)))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.spans().all(|(text, _)| text.is_empty())
    }

    pub(crate) fn spans(&self) -> impl Iterator<Item = (&str, Ink)> {
        self.0.iter().map(|(text, ink)| (text.as_str(), *ink))
    }
}
