//! Word wrapping.

use std::borrow::Cow;

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::canvas::StyledLine;
use super::rich_text::{RichText, rich};
use super::theme::{Ink, Tone};

/// Wraps a line with a hanging indent. Words wider than the screen continue unindented so that they
/// can be copied.
pub(crate) fn wrap_line(line: Cow<'_, str>, width: usize, tone: Tone) -> Vec<StyledLine<'_>> {
    const INDENT: &str = "    ";
    if line.width() <= width || width <= INDENT.len() * 2 {
        return vec![(line, tone)];
    }
    wrap(&line, width, INDENT).into_iter().map(|row| (row.into(), tone)).collect()
}

/// Splits `line` into rows of at most `width` cells, starting all but the first with `indent`.
pub(crate) fn wrap(line: &str, width: usize, indent: &str) -> Vec<String> {
    let mut all = Vec::new();
    let mut row = String::new();
    for word in line.split_inclusive(' ') {
        if row.width() + word.trim_end().width() > width && !row.trim().is_empty() {
            all.push(std::mem::replace(&mut row, indent.into()));
        }
        // Do not carry column padding over to the next row.
        if word == " " && !all.is_empty() && row.trim().is_empty() {
            continue;
        }
        if word.trim_end().width() > width {
            row.clear();
        }
        let mut taken = row.width();
        for c in word.chars() {
            taken += c.width().unwrap_or(0);
            if taken > width && c != ' ' {
                all.push(std::mem::take(&mut row));
                taken = c.width().unwrap_or(0);
            }
            row.push(c);
        }
    }
    all.push(row);
    all.into_iter().map(|row| row.trim_end().to_owned()).collect()
}

/// Wraps a paragraph without indenting its continuation lines.
pub(crate) fn wrap_paragraph(text: &str, width: u16, ink: impl Into<Ink>) -> Vec<RichText> {
    let ink = ink.into();
    wrap(text, width.into(), "").into_iter().map(|row| rich(row, ink)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(line: &str, width: usize) -> Vec<String> {
        let rows = wrap_line(line.into(), width, Tone::Plain);
        rows.into_iter().map(|(row, _)| row.into_owned()).collect()
    }

    #[test]
    fn wrapping_loses_no_characters() {
        assert_eq!(rows("one two three four", 13), ["one two three", "    four"]);
        let token = "a".repeat(30);
        let line = format!("token: {token} end");
        assert_eq!(rows(&line, 20), ["token:", &token[..20], &format!("{} end", &token[20..])]);
        assert_eq!(rows("電話受付の担当者です", 10), ["電話受付の", "担当者です"]);
        assert_eq!(rows("as it is ", 20), ["as it is "]);
        let table = format!("  STATE{}OUTCOME", " ".repeat(20));
        assert_eq!(rows(&table, 14), ["  STATE", "    OUTCOME"]);
    }
}
