//! Lays out the Markdown of the product's own reports for a terminal.
//!
//! Headings, lists, quotations and tables are laid out. Emphasis is dropped, and HTML stays text.

use std::mem::take;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use unicode_width::UnicodeWidthStr;

use super::wrap::wrap;

/// The width at which a table cell continues on the next line.
const COLUMN_WIDTH_MAX: usize = 27;

/// A line of a report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ReportLine {
    Heading(String),
    Paragraph(String),
    /// The padded headings of a table.
    TableHeader(String),
    /// A padded table row, which must not be wrapped.
    TableRow(String),
}

/// Returns whether `lines` are a report: a title followed by sections. Other output, such as TOML,
/// can also have lines that start with `#`.
pub(crate) fn is_report<'a>(mut lines: impl Iterator<Item = &'a str>) -> bool {
    lines.any(|line| line.starts_with("# ")) && lines.any(|line| line.starts_with("## "))
}

/// Converts Markdown source lines to display lines.
pub(crate) fn lay_out(source: &[&str]) -> Vec<ReportLine> {
    let (mut lines, mut rows, mut text) = (Vec::new(), Vec::<Vec<String>>::new(), String::new());
    let (mut depth, mut is_quote) = (0, false);
    let source = source.join("\n");
    for event in Parser::new_ext(&source, Options::ENABLE_TABLES) {
        match event {
            Event::Start(tag) => {
                // Blocks are set apart by a blank line, but follow their heading directly.
                if depth == 0 && !matches!(lines.last(), None | Some(ReportLine::Heading(_))) {
                    lines.push(ReportLine::Paragraph(String::new()));
                }
                depth += 1;
                match tag {
                    Tag::Item => {
                        flush(&mut lines, &mut text, "");
                        text.push_str("  • ");
                    }
                    Tag::BlockQuote(_) => is_quote = true,
                    Tag::TableHead | Tag::TableRow => rows.push(Vec::new()),
                    _ => {}
                }
            }
            Event::End(tag) => {
                depth -= 1;
                match tag {
                    TagEnd::Heading(_) => lines.push(ReportLine::Heading(take(&mut text))),
                    TagEnd::TableCell => {
                        rows.last_mut().into_iter().for_each(|row| row.push(take(&mut text)))
                    }
                    TagEnd::Table => lines.extend(table(&take(&mut rows))),
                    TagEnd::BlockQuote(_) => is_quote = false,
                    TagEnd::CodeBlock => flush(&mut lines, &mut text, "  "),
                    TagEnd::Paragraph | TagEnd::Item | TagEnd::HtmlBlock => {
                        flush(&mut lines, &mut text, if is_quote { "  │ " } else { "" });
                    }
                    _ => {}
                }
            }
            Event::Text(part) | Event::Code(part) | Event::Html(part) | Event::InlineHtml(part) => {
                text.push_str(&part)
            }
            Event::SoftBreak | Event::HardBreak => text.push('\n'),
            _ => {}
        }
    }
    lines
}

/// Moves the lines of `text` to `lines`, each after `prefix`.
fn flush(lines: &mut Vec<ReportLine>, text: &mut String, prefix: &str) {
    lines.extend(take(text).lines().map(|line| ReportLine::Paragraph(format!("{prefix}{line}"))));
}

fn table(rows: &[Vec<String>]) -> Vec<ReportLine> {
    // Tables with few columns have room for longer cells.
    let width_max = if rows.iter().all(|row| row.len() <= 3) {
        COLUMN_WIDTH_MAX * 3 / 2
    } else {
        COLUMN_WIDTH_MAX
    };
    let cells = |row: &Vec<String>| row.iter().map(|text| wrap(text, width_max, "  ")).collect();
    let rows: Vec<Vec<Vec<String>>> = rows.iter().map(cells).collect();
    let width = |column: usize| {
        let lines = rows.iter().filter_map(|row| row.get(column)).flatten();
        lines.map(|line| line.width()).max().unwrap_or(0)
    };
    let widths: Vec<_> = (0..rows.iter().map(Vec::len).max().unwrap_or(0)).map(width).collect();
    let mut lines = Vec::new();
    for (at, row) in rows.iter().enumerate() {
        for line in 0..row.iter().map(Vec::len).max().unwrap_or(0) {
            let padded = row.iter().zip(&widths).map(|(cell, width)| {
                let text = cell.get(line).map_or("", String::as_str);
                format!("  {text}{}", " ".repeat(width - text.width()))
            });
            let text = padded.collect::<String>().trim_end().to_owned();
            lines.push(if at == 0 {
                ReportLine::TableHeader(text)
            } else {
                ReportLine::TableRow(text)
            });
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::ReportLine::{Heading, Paragraph, TableHeader, TableRow};
    use super::*;

    #[test]
    fn blocks_are_laid_out_and_user_text_is_kept() {
        let source = [
            "# Drill 3",
            "",
            r"- Run by: \*olena\* <b>",
            "## Timeline",
            "| step | after |",
            "|---|---|",
            r"| leader elected | a \| b |",
            "",
            "**petro**:",
            "",
            "> one",
            "> two",
        ];
        assert!(is_report(source.into_iter()) && !is_report(["# a comment", "id = 1"].into_iter()));
        assert_eq!(
            lay_out(&source),
            [
                Heading("Drill 3".into()),
                Paragraph("  • Run by: *olena* <b>".into()),
                Paragraph(String::new()),
                Heading("Timeline".into()),
                TableHeader("  step            after".into()),
                TableRow("  leader elected  a | b".into()),
                Paragraph(String::new()),
                Paragraph("petro:".into()),
                Paragraph(String::new()),
                Paragraph("  │ one".into()),
                Paragraph("  │ two".into()),
            ]
        );
    }
}
