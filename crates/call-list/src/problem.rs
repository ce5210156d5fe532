//! Why a row or a file is unusable. `Display` uses the current language.

use std::fmt;

use acd::features::campaigns::limits::{COLUMNS_MAX, ROW_BYTES_MAX};
use i18n::tr;
use spreadsheet::Damage;

use crate::FILE_BYTES_MAX;

/// A row that cannot be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowProblem {
    /// The sheet's name. Empty for a text file.
    pub sheet: String,
    /// The row's number in the file, from 1.
    pub line: u32,
    /// The start of the offending cell, as written.
    pub value: String,
    pub kind: ProblemKind,
}

/// Why a row cannot be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProblemKind {
    MissingNumber,
    InvalidNumber,
    /// The number is written like `3.80671E+11`.
    ScientificNotation,
    /// A spreadsheet has rounded the number, or evaluated it as a formula.
    LostDigits,
    /// The number lacks its leading zero or plus sign, and has no single reading.
    LostPrefix,
    /// The number is not international, and the centre has no numbering plan.
    NoNumberPlan,
    /// A do-not-call row stands for a range of numbers.
    NumberRange,
    Duplicate {
        first_line: u32,
    },
    UnknownTimeZone,
    /// A cell refuses calls.
    NoConsent,
    /// Another row with the same number refuses calls, or is too damaged to rule that out.
    RefusedElsewhere {
        line: u32,
    },
    /// The row has more cells than the header, so its values may be in the wrong columns.
    ExtraCells,
    Damaged(Damage),
    TooLong,
}

impl ProblemKind {
    /// Returns the stable machine-readable name.
    pub fn code(&self) -> &'static str {
        match self {
            Self::MissingNumber => "missing-number",
            Self::InvalidNumber => "invalid-number",
            Self::ScientificNotation => "scientific-notation",
            Self::LostDigits => "lost-digits",
            Self::LostPrefix => "lost-prefix",
            Self::NoNumberPlan => "no-number-plan",
            Self::NumberRange => "number-range",
            Self::Duplicate { .. } => "duplicate",
            Self::UnknownTimeZone => "unknown-time-zone",
            Self::NoConsent => "no-consent",
            Self::TooLong => "too-long",
            Self::RefusedElsewhere { .. } => "refused-elsewhere",
            Self::ExtraCells => "extra-cells",
            Self::Damaged(damage) => damage.id(),
        }
    }

    /// Describes all problems with this code.
    pub(crate) fn summary(&self) -> String {
        match self {
            Self::Duplicate { .. } => tr!("list-rows-duplicate").into(),
            Self::RefusedElsewhere { .. } => tr!("list-rows-refused-elsewhere").into(),
            _ => self.to_string(),
        }
    }

    /// Returns the approximate time to find the problem, in microseconds, or 0 if it is no damage.
    pub(crate) fn cost(&self) -> usize {
        match self {
            Self::NoConsent | Self::RefusedElsewhere { .. } | Self::Duplicate { .. } => 0,
            Self::MissingNumber | Self::ScientificNotation | Self::LostDigits => 1,
            _ => 50,
        }
    }
}

impl fmt::Display for ProblemKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::MissingNumber => tr!("list-row-missing-number").into(),
            Self::InvalidNumber => tr!("list-row-invalid-number").into(),
            Self::ScientificNotation => tr!("list-row-scientific-notation").into(),
            Self::LostDigits => tr!("list-row-lost-digits").into(),
            Self::LostPrefix => tr!("list-row-lost-prefix").into(),
            Self::NoNumberPlan => tr!("list-row-no-number-plan").into(),
            Self::NumberRange => tr!("list-row-number-range").into(),
            Self::Duplicate { first_line } => tr!("list-row-duplicate", line = first_line),
            Self::UnknownTimeZone => tr!("list-row-unknown-time-zone").into(),
            Self::NoConsent => tr!("list-row-no-consent").into(),
            Self::RefusedElsewhere { line } => tr!("list-row-refused-elsewhere", line),
            Self::ExtraCells => tr!("list-row-extra-cells").into(),
            Self::Damaged(damage) => damage.text().into(),
            Self::TooLong => tr!("list-row-too-long", max = ROW_BYTES_MAX),
        })
    }
}

/// Why a whole file cannot be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileError {
    /// The file exceeds [`FILE_BYTES_MAX`].
    TooLarge,
    /// The rows would take too much memory, or too many parts.
    TooMuchData,
    TooManyRows {
        max: usize,
    },
    TooManyColumns,
    /// An unreadable file or an invalid option, with the localised cause.
    Unreadable(String),
    Empty,
    /// The requested number column does not exist.
    UnknownColumn(String),
}

impl From<String> for FileError {
    fn from(cause: String) -> Self {
        Self::Unreadable(cause)
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::TooLarge => tr!("list-file-too-large", max = FILE_BYTES_MAX >> 20),
            Self::TooMuchData => tr!("list-file-too-much-data").into(),
            Self::TooManyRows { max } => tr!("list-file-too-many-rows", max),
            Self::TooManyColumns => tr!("list-file-too-many-columns", max = COLUMNS_MAX),
            Self::Unreadable(why) => why.clone(),
            Self::Empty => tr!("list-file-empty").into(),
            Self::UnknownColumn(column) => tr!("list-file-unknown-column", column),
        })
    }
}

impl std::error::Error for FileError {}

/// An ambiguity that the user must resolve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    NoNumberColumn,
    /// Two columns that may both hold the telephone numbers.
    SeveralNumberColumns(String, String),
    /// The names of two worksheets that both hold a list.
    SeveralSheets(String, String),
    /// A column with several possible meanings.
    Meaning {
        column: String,
        meanings: String,
    },
    /// Values that may or may not permit a call.
    ConsentValues {
        column: String,
        values: String,
    },
    /// Struck-through rows, which may or may not be refusals.
    StruckRows {
        count: usize,
        first_line: u64,
    },
}

impl Decision {
    /// Returns the name of the HTTP parameter that resolves the ambiguity.
    pub fn parameter(&self) -> &'static str {
        match self {
            Self::NoNumberColumn | Self::SeveralNumberColumns(..) => "number_column",
            Self::SeveralSheets(..) => "sheet",
            Self::Meaning { .. } => "column",
            Self::ConsentValues { .. } => "consent_value",
            Self::StruckRows { .. } => "struck_rows",
        }
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::NoNumberColumn => tr!("list-file-no-number-column").into(),
            Self::SeveralNumberColumns(first, second) => {
                tr!("list-file-several-columns", first, second)
            }
            Self::SeveralSheets(first, second) => tr!("list-file-several-sheets", first, second),
            Self::Meaning { column, meanings } => tr!("list-decide-meaning", column, meanings),
            Self::ConsentValues { column, values } => tr!("list-decide-values", column, values),
            Self::StruckRows { count, first_line } => {
                tr!("list-decide-struck", count, line = first_line)
            }
        })
    }
}
