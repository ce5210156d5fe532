//! A row of a table, as the reader passes it to an importer.

use std::borrow::Cow;

use i18n::tr;
use jiff::civil::{DateTime, Time};

/// A row that is not blank.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    /// The one-based row of the worksheet, or the line on which the row starts in a text.
    pub number: u64,
    /// The trimmed cells as a spreadsheet displays them. Every cell of a merged range has the
    /// range's text. The row may be shorter or longer than the header.
    pub cells: Vec<String>,
    /// The stored values of a workbook's numbers, dates and times, sorted by column.
    pub values: Vec<(usize, Value)>,
    /// The columns that only repeat the cell to their left, because the two are merged.
    pub spanned: Vec<usize>,
    /// The texts that merged ranges conceal, with their columns.
    pub covered: Vec<(usize, String)>,
    /// Whether the row is hidden or filtered out.
    pub is_hidden: bool,
    /// Whether any of the row's text is struck through. Conditional formats are not evaluated.
    pub is_struck: bool,
    /// The reason why the cells may be wrong. The importer must report the row.
    pub damage: Option<Damage>,
}

/// The stored value of a cell, independent of its number format.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Value {
    Number(f64),
    /// A date and a time of day, rounded to the second.
    DateTime(DateTime),
    /// A time of day or a duration, in seconds. It can exceed one day.
    Time(u32),
}

/// A defect that is confined to one row, in order of severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Damage {
    /// The row has bytes that are invalid in the file's encoding. They are replaced by U+FFFD.
    BadBytes,
    /// A quote is not closed. The row ends with its line, and the quote is read as text.
    UnclosedQuote,
    /// The row exceeds [`crate::COLUMNS_MAX`] or [`crate::ROW_BYTES_MAX`], and is truncated.
    TooLong,
}

impl Damage {
    /// Returns the stable identifier for machine-readable output.
    pub fn id(self) -> &'static str {
        match self {
            Self::BadBytes => "bad-bytes",
            Self::UnclosedQuote => "unclosed-quote",
            Self::TooLong => "row-too-long",
        }
    }

    /// Returns the localised description.
    pub fn text(self) -> &'static str {
        match self {
            Self::BadBytes => tr!("table-bad-bytes"),
            Self::UnclosedQuote => tr!("table-unclosed-quote"),
            Self::TooLong => tr!("table-row-too-long"),
        }
    }
}

impl Row {
    /// Returns the displayed text of a cell, which is empty beyond the row's end.
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    /// Returns the stored value of a workbook's number, date or time.
    pub fn value(&self, column: usize) -> Option<Value> {
        let at = self.values.binary_search_by_key(&column, |(column, _)| *column).ok()?;
        Some(self.values[at].1)
    }

    /// Returns a cell without its number format: `380671230001` for `3.81E+11`, and dates and times
    /// as `2027-02-01 09:30`.
    pub fn unformatted(&self, column: usize) -> Cow<'_, str> {
        self.value(column).map_or(self.cell(column).into(), |value| value.to_string().into())
    }

    /// Counts the cells that are not empty. A merged range, such as a title, counts once.
    pub fn filled_cells(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.is_empty()).count().saturating_sub(self.spanned.len())
    }

    /// Returns the row's damage, unless it consists of bad bytes outside `columns`.
    pub fn damage_in(&self, mut columns: impl Iterator<Item = usize>) -> Option<Damage> {
        self.damage.filter(|damage| {
            *damage != Damage::BadBytes
                || columns.any(|at| self.cell(at).contains(char::REPLACEMENT_CHARACTER))
        })
    }

    /// Returns a cell for writing, extending the row if necessary.
    pub(crate) fn cell_mut(&mut self, column: usize) -> &mut String {
        if self.cells.len() <= column {
            self.cells.resize(column + 1, String::new());
        }
        &mut self.cells[column]
    }

    /// Records `damage`, unless the row has more severe damage.
    pub(crate) fn mark(&mut self, damage: Damage) {
        self.damage = self.damage.max(Some(damage));
    }

    pub(crate) fn is_blank(&self) -> bool {
        self.damage.is_none() && self.cells.iter().all(String::is_empty)
    }
}

impl std::fmt::Display for Value {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match *self {
            Self::Number(number) if number.fract() == 0.0 && number.abs() < 1e15 => {
                write!(f, "{}", number as i64)
            }
            // Spreadsheets display 15 significant digits, which hides binary rounding errors.
            Self::Number(number) => {
                write!(f, "{}", format!("{number:.14e}").parse().unwrap_or(number))
            }
            Self::DateTime(at) if at.time() == Time::midnight() => write!(f, "{}", at.date()),
            Self::DateTime(at) => write!(f, "{} {:02}:{:02}", at.date(), at.hour(), at.minute()),
            Self::Time(seconds) => write!(f, "{:02}:{:02}", seconds / 3_600, seconds / 60 % 60),
        }
    }
}
