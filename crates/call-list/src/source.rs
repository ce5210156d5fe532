//! Opens a file, and detects the layout of each sheet.

use std::str::FromStr;

use acd::config::NumberPlan;
use i18n::tr;
use spreadsheet::{Damage, Mapping, Row, TableFile};

use crate::layout::Layout;
use crate::number::NumberParser;
use crate::report::ImportReport;
use crate::{Decision, FILE_BYTES_MAX, FileError};

/// The numbering plan, and the user's decisions about a file.
#[derive(Clone, Debug, Default)]
pub struct ListOptions {
    /// Completes national numbers.
    pub plan: Option<NumberPlan>,
    pub mapping: Mapping,
    /// The heading or the position, from 1, of the only column from which numbers are read.
    pub number_column: Option<String>,
    /// Decisions of the form `[COLUMN:]VALUE=call` or `[COLUMN:]VALUE=exclude`.
    pub consent_values: Vec<String>,
    /// The decision about a call list's struck-through rows.
    pub struck_rows: Option<StruckRows>,
    /// Whether the list is imported despite invalid rows.
    pub skip_invalid: bool,
}

/// What struck-through text means in a call list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StruckRows {
    /// The formatting is ignored.
    Call,
    /// The rows refuse calls.
    Exclude,
}

impl FromStr for StruckRows {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "call" => Ok(Self::Call),
            "exclude" => Ok(Self::Exclude),
            _ => Err(tr!("list-struck-rows-invalid").into()),
        }
    }
}

/// An open file.
pub(crate) struct Source<'a> {
    pub file: TableFile<'a>,
    /// One per sheet.
    pub layouts: Vec<Layout>,
    pub options: &'a ListOptions,
    pub parser: NumberParser<'a>,
}

impl<'a> Source<'a> {
    pub fn open(
        bytes: &'a [u8],
        options: &'a ListOptions,
        meanings: &[&str],
    ) -> Result<Self, FileError> {
        if bytes.len() > FILE_BYTES_MAX {
            return Err(FileError::TooLarge);
        }
        if bytes.trim_ascii().is_empty() {
            return Err(FileError::Empty);
        }
        let parser = NumberParser::new(options.plan.as_ref());
        let mut file = TableFile::open(bytes, &options.mapping, meanings)?;
        let first = file.sheets().first().ok_or(FileError::Empty)?.clone();
        // A wrong separator makes valid quotes look unclosed, and can expose numbers within cells.
        let mut has_regular_reading = false;
        file.choose_separator(|sample: &[Row]| {
            let is_regular = |row: &Row| row.cells.len() == sample[0].cells.len().max(2);
            has_regular_reading |= !has_stray_quote(sample) && sample.iter().all(is_regular);
            None::<()>
        });
        file.choose_separator(|sample: &[Row]| {
            let is_plausible = !(has_regular_reading && has_stray_quote(sample));
            is_plausible.then(|| Layout::detect(sample, &first, options, &parser).confidence)
        });
        let mut layouts = Vec::new();
        for sheet in file.sheets() {
            layouts.push(Layout::detect(&file.sample(sheet.index)?, sheet, options, &parser));
        }
        Ok(Self { file, layouts, options, parser })
    }

    /// Marks a sheet as used. Fails, without parsing the sheet, if it has more than `max` rows.
    pub fn use_sheet(
        &self,
        sheet: usize,
        max: usize,
        report: &mut ImportReport,
    ) -> Result<(), FileError> {
        let layout = &self.layouts[sheet];
        if self.file.has_more_rows_than(sheet, max + layout.header_rows) {
            return Err(FileError::TooManyRows { max });
        }
        let account = &mut report.file.sheets[sheet];
        account.used = true;
        if layout.header_rows > 0 {
            account.set_header(&layout.header);
        }
        if let Some(prefix) = layout.prefix {
            prefix.record(sheet, report);
        }
        Ok(())
    }

    /// Passes each row of a sheet to `on_row`, until the first error.
    pub fn read(
        &self,
        sheet: usize,
        mut on_row: impl FnMut(&Row) -> Result<(), FileError>,
    ) -> Result<(), FileError> {
        let mut result = Ok(());
        self.file.read(sheet, |row: &Row| {
            result = on_row(row);
            result.is_ok()
        })?;
        result
    }

    /// Returns the decision for a file in which no column of numbers was found.
    pub fn missing_column(&self) -> Result<Decision, FileError> {
        match &self.options.number_column {
            Some(name) => Err(FileError::UnknownColumn(spreadsheet::excerpt(name))),
            None => Ok(Decision::NoNumberColumn),
        }
    }

    /// Completes the account. Fails if the file has no data, or an option names an unknown column.
    pub fn finish(&self, report: &mut ImportReport) -> Result<(), FileError> {
        self.file.mark_hidden_columns(&mut report.file);
        self.options.mapping.check_columns(&report.file)?;
        let has_data =
            report.file.rows_used > 0 || report.file.skipped.iter().any(|it| it.reason != "header");
        if has_data { Ok(()) } else { Err(FileError::Empty) }
    }
}

fn has_stray_quote(rows: &[Row]) -> bool {
    rows.iter().any(|row| row.damage == Some(Damage::UnclosedQuote))
}
