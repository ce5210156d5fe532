//! Tables whose columns are aligned in any script.
//!
//! At a terminal people read them, and they have to fit. In a file or a pipe, scripts cut them up by lines and columns:
//! there, each row is one line, and has the columns of all earlier releases, in their order.

use std::sync::atomic::{AtomicBool, Ordering};

use language::fixed;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::plain;

/// Largest width of a column in cells. Longer text is cut, with `…`. Ids fit.
const COLUMN_WIDTH_MAX: usize = 64;
/// The gap between columns.
const GAP: &str = "  ";
/// Cells of a usual terminal, without the last one.
const TABLE_WIDTH_USUAL: usize = 79;

/// Whether programs read the tables of this process.
static FOR_PROGRAMS: AtomicBool = AtomicBool::new(false);

/// Chooses who reads the tables of this process: programs, or else people.
pub fn write_tables_for_programs(are_readers: bool) {
    FOR_PROGRAMS.store(are_readers, Ordering::Relaxed);
}

/// Whether programs read the tables of this process.
pub(crate) fn are_tables_for_programs() -> bool {
    FOR_PROGRAMS.load(Ordering::Relaxed)
}

#[derive(Clone, Copy)]
pub(crate) struct Column {
    name: &'static str,
    right: bool,
    whole: bool,
    folds: bool,
    /// Whether only programs get it, or only people. None: both.
    for_programs: Option<bool>,
    is_shown: bool,
}

impl Column {
    /// Only for people: programs find the same elsewhere in the table.
    pub(crate) const fn for_people(self) -> Self {
        Self { for_programs: Some(false), ..self }
    }

    /// Only for programs: people have no room for it, or find it in another column.
    pub(crate) const fn for_programs(self) -> Self {
        Self { for_programs: Some(true), ..self }
    }

    /// Left out for everybody, unless this table needs it.
    pub(crate) const fn only_if(self, is_shown: bool) -> Self {
        Self { is_shown, ..self }
    }

    /// For lists such as `billing 1, general 2`, and for sentences. If the table is wider than a usual terminal, they
    /// continue in lines below.
    pub(crate) const fn of_lists(self) -> Self {
        Self { whole: true, folds: true, ..self }
    }
}

/// A column of text.
pub(crate) const fn left(name: &'static str) -> Column {
    Column { name, right: false, whole: false, folds: false, for_programs: None, is_shown: true }
}

/// A column of text that is of no use if it is cut. It is as wide as necessary.
pub(crate) const fn whole(name: &'static str) -> Column {
    Column { whole: true, ..left(name) }
}

/// A column of numbers.
pub(crate) const fn right(name: &'static str) -> Column {
    Column { right: true, ..left(name) }
}

/// Rows under a header.
pub(crate) struct Table<const N: usize> {
    columns: [Column; N],
    rows: Vec<[String; N]>,
}

impl<const N: usize> Table<N> {
    /// A table without rows.
    pub(crate) fn new(columns: [Column; N]) -> Self {
        Self { columns, rows: Vec::new() }
    }

    pub(crate) fn row(&mut self, cells: [String; N]) {
        let mut columns = self.columns.iter();
        self.rows.push(cells.map(|cell| {
            let is_whole = columns.next().is_some_and(|column| column.whole);
            let cell = plain(&cell);
            if is_whole || are_tables_for_programs() { cell.into_owned() } else { cut(&cell) }
        }));
    }

    /// The text: the header, and a line for each row. Without rows, `nothing`.
    pub(crate) fn text(&self, nothing: &str) -> String {
        self.text_for(are_tables_for_programs(), nothing)
    }

    fn text_for(&self, programs: bool, nothing: &str) -> String {
        if self.rows.is_empty() {
            return format!("{}\n", language::text(nothing));
        }
        let widths = self.widths(programs);
        let mut text = String::new();
        self.write(&mut text, &widths, |at| fixed(self.columns[at].name));
        for row in &self.rows {
            let mut rest: [&str; N] =
                std::array::from_fn(|at| if widths[at] == 0 { "" } else { row[at].as_str() });
            loop {
                let line: [&str; N] = std::array::from_fn(|at| {
                    let (line, below) = folded(rest[at], widths[at]);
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

    /// The width of each column, 0 for those that are left out. At a terminal, lists get less if the table is too wide,
    /// but room for each of their items.
    fn widths(&self, programs: bool) -> [usize; N] {
        let widest = |width: fn(&str) -> usize| -> [usize; N] {
            std::array::from_fn(|at| match self.columns[at] {
                Column { is_shown: false, .. } => 0,
                Column { for_programs: Some(readers), .. } if readers != programs => 0,
                _ => self.widest(at, width),
            })
        };
        let (mut widths, least) = (widest(UnicodeWidthStr::width), widest(longest_part));
        let shown = widths.iter().filter(|width| **width > 0).count();
        let gaps = GAP.len() * shown.saturating_sub(1);
        while !programs && widths.iter().sum::<usize>() + gaps > TABLE_WIDTH_USUAL {
            let lists = (0..N).filter(|at| self.columns[*at].folds && widths[*at] > least[*at]);
            let Some(widest) = lists.max_by_key(|at| widths[*at]) else { break };
            widths[widest] -= 1;
        }
        widths
    }

    /// The largest width of a cell in a column, with its name.
    fn widest(&self, column: usize, width: fn(&str) -> usize) -> usize {
        let cells = self.rows.iter().map(|row| width(&row[column]));
        cells.max().unwrap_or(0).max(fixed(self.columns[column].name).width())
    }

    fn write<'a>(&self, text: &mut String, widths: &[usize; N], cell: impl Fn(usize) -> &'a str) {
        let start = text.len();
        for (at, width) in widths.iter().enumerate().filter(|(_, width)| **width > 0) {
            let cell = cell(at);
            let padding = " ".repeat(width.saturating_sub(cell.width()));
            let gap = if text.len() == start { "" } else { GAP };
            let (before, after) = if self.columns[at].right {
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

/// An object's properties, one a line.
#[derive(Default)]
pub(crate) struct Facts {
    facts: Vec<(String, String)>,
}

impl Facts {
    pub(crate) fn fact(&mut self, name: &str, value: impl Into<String>) -> &mut Self {
        self.facts
            .push((plain(&language::text(name)).into_owned(), plain(&value.into()).into_owned()));
        self
    }

    /// The text: names in a column, with the values beside them.
    pub(crate) fn text(&self) -> String {
        let width = self.facts.iter().map(|(name, _)| name.width()).max().unwrap_or(0);
        let mut text = String::new();
        for (name, value) in &self.facts {
            let padding = " ".repeat(width - name.width());
            let line = format!("{name}{padding}{GAP}{value}");
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }
}

/// Where a line of a cell may end: at a space, but not between a name and its number, as in `billing 1, general 2`.
fn ends(text: &str) -> impl Iterator<Item = usize> {
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    spaces.filter(move |at| {
        let is_number = text[at + 1..].starts_with(|c: char| c.is_ascii_digit());
        !is_number || text[..*at].ends_with([',', ';', ':'])
    })
}

/// Splits a text into a line that fits a cell, and the rest.
fn folded(text: &str, width: usize) -> (&str, &str) {
    if text.width() <= width {
        return (text, "");
    }
    let end = ends(text).take_while(|end| text[..*end].width() <= width).last();
    end.map_or((text, ""), |end| (&text[..end], text[end..].trim_start()))
}

/// The width of the longest part that stays in one line.
fn longest_part(text: &str) -> usize {
    let starts = std::iter::once(0).chain(ends(text));
    let parts = starts.zip(ends(text).chain([text.len()]));
    parts.map(|(start, end)| text[start..end].trim_start().width()).max().unwrap_or(0)
}

/// The text, cut to the largest width of a column.
fn cut(text: &str) -> String {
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
    fn columns_stand_under_each_other_in_any_script() {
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
    fn a_cell_cannot_break_the_table() {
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
    fn lists_go_on_below_if_the_table_is_too_wide() {
        let mut table = Table::new([left("AGENT"), left("SERVES").of_lists(), left("OUTCOME")]);
        table.row(["anna".into(), "billing 1, general 2".into(), "done".into()]);
        let text = table.text("none");
        assert!(text.ends_with("anna   billing 1, general 2  done\n"), "{text}");
        let long = "b".repeat(40);
        table.row([long.clone(), "billing 1, general 2, sales 10, vip 3".into(), "done".into()]);
        let text = table.text("none");
        assert!(text.lines().all(|line| line.width() <= TABLE_WIDTH_USUAL), "{text}");
        let rows: Vec<_> = text.lines().skip(2).map(str::trim_start).collect();
        let first = format!("{long}  billing 1, general 2,         done");
        assert_eq!(rows, [first.as_str(), "sales 10, vip 3"], "{text}");
    }

    #[test]
    fn sentences_go_on_below_if_the_table_is_too_wide() {
        let mut table = Table::new([left("AGENT"), left("THEN").of_lists(), left("OUTCOME")]);
        let then = "offline; 2 conversations go on WITHOUT THE AGENT";
        table.row(["a".repeat(37), then.into(), "planned".into()]);
        let text = table.text("none");
        assert!(text.lines().all(|line| line.width() <= TABLE_WIDTH_USUAL), "{text}");
        let rows: Vec<_> = text.lines().skip(1).map(|line| line[37..].trim()).collect();
        assert_eq!(
            rows,
            ["offline; 2 conversations go on   planned", "WITHOUT THE AGENT"],
            "{text}"
        );
    }

    #[test]
    fn programs_get_a_line_for_each_row_and_columns_that_people_do_not_see() {
        let mut table = Table::new([
            left("AGENT"),
            right("CONTACTS").for_programs(),
            left("SERVES").of_lists(),
            left("OUTCOME").for_people(),
            right("BUSY"),
        ]);
        let serves = format!("billing 1, general 2, {} 3", "b".repeat(64));
        table.row(["anna".into(), "2".into(), serves.clone(), "done".into(), "7".into()]);
        let programs = table.text_for(true, "none");
        let heading = format!("AGENT  CONTACTS  SERVES{}  BUSY", " ".repeat(serves.len() - 6));
        assert_eq!(programs, format!("{heading}\nanna          2  {serves}     7\n"));
        let people = table.text("none");
        assert!(people.starts_with("AGENT  SERVES ") && people.contains("  OUTCOME  BUSY\n"));
        assert!(people.lines().count() > 2 && !people.contains("CONTACTS"), "{people}");
    }

    #[test]
    fn a_column_that_this_table_does_not_need_is_left_out() {
        let text = |is_shown| {
            let mut table = Table::new([left("FROM").only_if(is_shown), left("CONTACT")]);
            table.row(["10:00".into(), "c-1".into()]);
            [true, false].map(|programs| table.text_for(programs, "none"))
        };
        assert_eq!(text(false), ["CONTACT\nc-1\n"; 2]);
        assert_eq!(text(true), ["FROM   CONTACT\n10:00  c-1\n"; 2]);
    }

    #[test]
    fn facts_stand_beside_their_names() {
        let mut facts = Facts::default();
        facts.fact("id", "kyiv").fact("leader priority", "90").fact("drain", "");
        assert_eq!(facts.text(), "id               kyiv\nleader priority  90\ndrain\n");
    }
}
