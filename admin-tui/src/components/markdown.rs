//! Lays out the Markdown of the product's own reports for a terminal.
//!
//! Only block structure is interpreted: headings, list items and tables. Inline markup stays as it
//! is, because reports quote user text, which must not be altered.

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
    let is_table = |line: &str| line.starts_with('|');
    let mut lines = Vec::new();
    for block in source.chunk_by(|above, below| is_table(above) && is_table(below)) {
        let line = block[0];
        let follows_heading = matches!(lines.last(), Some(ReportLine::Heading(_)));
        match line.split_once(' ') {
            _ if is_table(line) => lines.extend(table(block)),
            _ if line.is_empty() && follows_heading => {}
            Some(("#" | "##" | "###", title)) => lines.push(ReportLine::Heading(title.into())),
            Some(("-", item)) => lines.push(ReportLine::Paragraph(format!("  • {item}"))),
            _ => lines.push(ReportLine::Paragraph(line.into())),
        }
    }
    lines
}

fn table(source: &[&str]) -> Vec<ReportLine> {
    let is_delimiter = |line: &&&str| line.chars().all(|c| "|-: ".contains(c));
    let cells = |line: &&str| -> Vec<Vec<String>> {
        let texts = line.trim().trim_matches('|').split('|');
        texts.map(|text| wrap(text.trim(), COLUMN_WIDTH_MAX, "  ")).collect()
    };
    let rows: Vec<_> = source.iter().filter(|line| !is_delimiter(line)).map(cells).collect();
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
            "- Run by: *olena* <b>",
            "## Timeline",
            "| step | after |",
            "|---|---|",
            "| leader elected | 0.5s |",
        ];
        assert!(is_report(source.into_iter()) && !is_report(["# a comment", "id = 1"].into_iter()));
        assert_eq!(
            lay_out(&source),
            [
                Heading("Drill 3".into()),
                Paragraph("  • Run by: *olena* <b>".into()),
                Heading("Timeline".into()),
                TableHeader("  step            after".into()),
                TableRow("  leader elected  0.5s".into()),
            ]
        );
    }
}
