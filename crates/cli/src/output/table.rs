//! Tables that stay aligned in any writing system.
//!
//! On a terminal, tables are fitted to the screen. In files and pipes they are parsed by scripts,
//! so each row is one line and keeps the columns of all earlier releases, in order.

use std::sync::atomic::{AtomicBool, Ordering};

use i18n::localise_static;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::text::sanitise;

/// Maximum column width in cells, enough for any id. Longer text is truncated with `…`.
const COLUMN_WIDTH_MAX: usize = 64;
/// The gap between columns.
const GAP: &str = "  ";
/// Width of a standard terminal, less the last cell.
const STANDARD_TABLE_WIDTH: usize = 79;

/// Whether this process writes machine-readable tables.
static MACHINE_READABLE: AtomicBool = AtomicBool::new(false);

/// Selects machine-readable or human-readable tables for this process.
pub fn set_machine_readable(machine_readable: bool) {
    MACHINE_READABLE.store(machine_readable, Ordering::Relaxed);
}

/// Returns whether this process writes machine-readable tables.
pub(crate) fn is_machine_readable() -> bool {
    MACHINE_READABLE.load(Ordering::Relaxed)
}

#[derive(Clone, Copy)]
pub(crate) struct Column {
    name: &'static str,
    right_aligned: bool,
    untruncated: bool,
    wraps: bool,
    /// Restricts the column to machine-readable (`true`) or human-readable (`false`) output. `None`
    /// for both.
    machine_readable: Option<bool>,
    is_shown: bool,
}

impl Column {
    /// Restricts the column to human-readable output, when scripts can find the data in other
    /// columns.
    pub(crate) const fn human_only(self) -> Self {
        Self { machine_readable: Some(false), ..self }
    }

    /// Restricts the column to machine-readable output, when it would not fit or is redundant on a
    /// terminal.
    pub(crate) const fn machine_only(self) -> Self {
        Self { machine_readable: Some(true), ..self }
    }

    /// Omits the column from all output unless `is_shown`.
    pub(crate) const fn only_if(self, is_shown: bool) -> Self {
        Self { is_shown, ..self }
    }

    /// Lets the column wrap if the table is wider than a standard terminal. For sentences and lists
    /// such as `billing 1, general 2`.
    pub(crate) const fn wrappable(self) -> Self {
        Self { untruncated: true, wraps: true, ..self }
    }
}

/// Creates a left-aligned text column.
pub(crate) const fn left(name: &'static str) -> Column {
    Column {
        name,
        right_aligned: false,
        untruncated: false,
        wraps: false,
        machine_readable: None,
        is_shown: true,
    }
}

/// Creates a text column that is never truncated.
pub(crate) const fn whole(name: &'static str) -> Column {
    Column { untruncated: true, ..left(name) }
}

/// Creates a right-aligned numeric column.
pub(crate) const fn right(name: &'static str) -> Column {
    Column { right_aligned: true, ..left(name) }
}

/// A table with `N` columns.
pub(crate) struct Table<const N: usize> {
    columns: [Column; N],
    rows: Vec<[String; N]>,
}

impl<const N: usize> Table<N> {
    /// Creates an empty table.
    pub(crate) fn new(columns: [Column; N]) -> Self {
        Self { columns, rows: Vec::new() }
    }

    pub(crate) fn row(&mut self, cells: [String; N]) {
        let mut columns = self.columns.iter();
        self.rows.push(cells.map(|cell| {
            let is_whole = columns.next().is_some_and(|column| column.untruncated);
            let cell = sanitise(&cell);
            if is_whole || is_machine_readable() { cell.into_owned() } else { truncate(&cell) }
        }));
    }

    /// Renders the header and rows, or `empty_text` if there are no rows.
    pub(crate) fn text(&self, empty_text: &str) -> String {
        self.text_for(is_machine_readable(), empty_text)
    }

    fn text_for(&self, machine_readable: bool, nothing: &str) -> String {
        if self.rows.is_empty() {
            return format!("{}\n", i18n::text(nothing));
        }
        let widths = self.widths(machine_readable);
        let mut text = String::new();
        self.write(&mut text, &widths, |at| localise_static(self.columns[at].name));
        for row in &self.rows {
            let mut rest: [&str; N] =
                std::array::from_fn(|at| if widths[at] == 0 { "" } else { row[at].as_str() });
            loop {
                let line: [&str; N] = std::array::from_fn(|at| {
                    let (line, below) = split_at_width(rest[at], widths[at]);
                    rest[at] = below;
                    line
                });
                self.write(&mut text, &widths, |at| line[at]);
                if rest.iter().all(|cell| cell.is_empty()) {
                    break;
                }
            }
        }
        text
    }

    /// Returns each column's width, 0 if omitted. On a terminal, wrapping columns shrink to fit,
    /// but not below their longest item.
    fn widths(&self, machine_readable: bool) -> [usize; N] {
        let widest = |width: fn(&str) -> usize| -> [usize; N] {
            std::array::from_fn(|at| match self.columns[at] {
                Column { is_shown: false, .. } => 0,
                Column { machine_readable: Some(readers), .. } if readers != machine_readable => 0,
                _ => self.widest(at, width),
            })
        };
        let (mut widths, least) = (widest(UnicodeWidthStr::width), widest(longest_segment));
        let shown = widths.iter().filter(|width| **width > 0).count();
        let gaps = GAP.len() * shown.saturating_sub(1);
        while !machine_readable && widths.iter().sum::<usize>() + gaps > STANDARD_TABLE_WIDTH {
            let lists = (0..N).filter(|at| self.columns[*at].wraps && widths[*at] > least[*at]);
            let Some(widest) = lists.max_by_key(|at| widths[*at]) else { break };
            widths[widest] -= 1;
        }
        widths
    }

    /// Returns the width of a column's widest cell, including its heading.
    fn widest(&self, column: usize, width: fn(&str) -> usize) -> usize {
        let cells = self.rows.iter().map(|row| width(&row[column]));
        cells.max().unwrap_or(0).max(localise_static(self.columns[column].name).width())
    }

    fn write<'a>(&self, text: &mut String, widths: &[usize; N], cell: impl Fn(usize) -> &'a str) {
        let start = text.len();
        for (at, width) in widths.iter().enumerate().filter(|(_, width)| **width > 0) {
            let cell = cell(at);
            let padding = " ".repeat(width.saturating_sub(cell.width()));
            let gap = if text.len() == start { "" } else { GAP };
            let (before, after) = if self.columns[at].right_aligned {
                (padding, String::new())
            } else {
                (String::new(), padding)
            };
            for part in [gap, &before, cell, &after] {
                text.push_str(part);
            }
        }
        let end = start + text[start..].trim_end().len();
        text.truncate(end);
        text.push('\n');
    }
}

/// An object's properties, one per line.
#[derive(Default)]
pub struct PropertyList {
    properties: Vec<(String, String)>,
}

impl PropertyList {
    pub fn fact(&mut self, name: &str, value: impl Into<String>) -> &mut Self {
        self.properties
            .push((sanitise(&i18n::text(name)).into_owned(), sanitise(&value.into()).into_owned()));
        self
    }

    /// Renders the names and values in two aligned columns.
    pub fn text(&self) -> String {
        let width = self.properties.iter().map(|(name, _)| name.width()).max().unwrap_or(0);
        let mut text = String::new();
        for (name, value) in &self.properties {
            let padding = " ".repeat(width - name.width());
            let line = format!("{name}{padding}{GAP}{value}");
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }
}

/// Returns the wrap points: spaces, except between a name and its number as in
/// `billing 1, general 2`.
fn wrap_points(text: &str) -> impl Iterator<Item = usize> {
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    spaces.filter(move |at| {
        let is_number = text[at + 1..].starts_with(|c: char| c.is_ascii_digit());
        !is_number || text[..*at].ends_with([',', ';', ':'])
    })
}

/// Splits text into a line of at most `width` cells, if possible, and the remainder.
fn split_at_width(text: &str, width: usize) -> (&str, &str) {
    if text.width() <= width {
        return (text, "");
    }
    let end = wrap_points(text).take_while(|end| text[..*end].width() <= width).last();
    end.map_or((text, ""), |end| (&text[..end], text[end..].trim_start()))
}

/// Returns the width of the longest unbreakable segment.
fn longest_segment(text: &str) -> usize {
    let starts = std::iter::once(0).chain(wrap_points(text));
    let parts = starts.zip(wrap_points(text).chain([text.len()]));
    parts.map(|(start, end)| text[start..end].trim_start().width()).max().unwrap_or(0)
}

/// Truncates text to the maximum column width.
fn truncate(text: &str) -> String {
    if text.width() <= COLUMN_WIDTH_MAX {
        return text.to_owned();
    }
    let mut width = 0;
    let fits = |c: &char| {
        width += c.width().unwrap_or(0);
        width < COLUMN_WIDTH_MAX
    };
    let mut cut: String = text.chars().take_while(fits).collect();
    cut.push('…');
    cut
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_align_in_any_script() {
        let mut table = Table::new([left("NAME"), right("WAITING")]);
        table.row(["Київ".into(), "7".into()]);
        table.row(["電話受付".into(), "1204".into()]);
        table.row(["e\u{301}te\u{301}".into(), "0".into()]);
        assert_eq!(
            table.text("none"),
            "NAME      WAITING\n\
             Київ            7\n\
             電話受付     1204\n\
             e\u{301}te\u{301}             0\n"
        );
        let lines = table.text("none");
        assert!(lines.lines().all(|line| line.width() == 17), "{lines}");
    }

    #[test]
    fn cell_content_cannot_break_table() {
        let mut table = Table::new([left("NAME"), left("STATE")]);
        table.row(["a\nb\u{1b}[2J".into(), String::new()]);
        table.row(["x".repeat(300), "free".into()]);
        let text = table.text("none");
        assert_eq!(text.lines().count(), 3);
        assert!(!text.contains('\u{1b}') && text.contains("x…  free"), "{text}");
        assert_eq!(Table::new([left("NAME")]).text("no agents"), "no agents\n");
        let mut table = Table::new([whole("LINE")]);
        table.row(["x".repeat(300)]);
        assert!(table.text("none").contains(&"x".repeat(300)));
    }

    #[test]
    fn lists_wrap_when_table_is_too_wide() {
        let mut table = Table::new([left("AGENT"), left("SERVES").wrappable(), left("OUTCOME")]);
        table.row(["anna".into(), "billing 1, general 2".into(), "done".into()]);
        let text = table.text("none");
        assert!(text.ends_with("anna   billing 1, general 2  done\n"), "{text}");
        let long = "b".repeat(40);
        table.row([long.clone(), "billing 1, general 2, sales 10, vip 3".into(), "done".into()]);
        let text = table.text("none");
        assert!(text.lines().all(|line| line.width() <= STANDARD_TABLE_WIDTH), "{text}");
        let rows: Vec<_> = text.lines().skip(2).map(str::trim_start).collect();
        let first = format!("{long}  billing 1, general 2,         done");
        assert_eq!(rows, [first.as_str(), "sales 10, vip 3"], "{text}");
    }

    #[test]
    fn sentences_wrap_when_table_is_too_wide() {
        let mut table = Table::new([left("AGENT"), left("THEN").wrappable(), left("OUTCOME")]);
        let then = "offline; 2 conversations go on WITHOUT THE AGENT";
        table.row(["a".repeat(37), then.into(), "planned".into()]);
        let text = table.text("none");
        assert!(text.lines().all(|line| line.width() <= STANDARD_TABLE_WIDTH), "{text}");
        let rows: Vec<_> = text.lines().skip(1).map(|line| line[37..].trim()).collect();
        assert_eq!(
            rows,
            ["offline; 2 conversations go on   planned", "WITHOUT THE AGENT"],
            "{text}"
        );
    }

    #[test]
    fn machine_readable_table_has_unwrapped_rows_and_own_columns() {
        let mut table = Table::new([
            left("AGENT"),
            right("CONTACTS").machine_only(),
            left("SERVES").wrappable(),
            left("OUTCOME").human_only(),
            right("BUSY"),
        ]);
        let serves = format!("billing 1, general 2, {} 3", "b".repeat(64));
        table.row(["anna".into(), "2".into(), serves.clone(), "done".into(), "7".into()]);
        let machine_readable = table.text_for(true, "none");
        let heading = format!("AGENT  CONTACTS  SERVES{}  BUSY", " ".repeat(serves.len() - 6));
        assert_eq!(machine_readable, format!("{heading}\nanna          2  {serves}     7\n"));
        let human_readable = table.text("none");
        assert!(
            human_readable.starts_with("AGENT  SERVES ")
                && human_readable.contains("  OUTCOME  BUSY\n")
        );
        assert!(
            human_readable.lines().count() > 2 && !human_readable.contains("CONTACTS"),
            "{human_readable}"
        );
    }

    #[test]
    fn conditional_column_is_omitted() {
        let text = |is_shown| {
            let mut table = Table::new([left("FROM").only_if(is_shown), left("CONTACT")]);
            table.row(["10:00".into(), "c-1".into()]);
            [true, false].map(|machine_readable| table.text_for(machine_readable, "none"))
        };
        assert_eq!(text(false), ["CONTACT\nc-1\n"; 2]);
        assert_eq!(text(true), ["FROM   CONTACT\n10:00  c-1\n"; 2]);
    }

    #[test]
    fn facts_align_with_names() {
        let mut facts = PropertyList::default();
        facts.fact("id", "kyiv").fact("leader priority", "90").fact("drain", "");
        assert_eq!(facts.text(), "id               kyiv\nleader priority  90\ndrain\n");
    }
}
