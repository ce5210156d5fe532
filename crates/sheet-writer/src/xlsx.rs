//! XLSX export.

use std::io::{self, Write};
use std::path::Path;

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use rust_xlsxwriter::{DocProperties, ExcelDateTime, Format, Workbook, Worksheet, XlsxError};

use crate::sheet::{Cell, RowWriter, Sheet, civil_time, seconds};

/// Maximum number of rows below the header of a worksheet.
pub const XLSX_ROWS_MAX: u64 = 1_048_575;
/// Maximum number of rows that are kept in memory, which is needed to fit the columns to their
/// contents. Larger worksheets go through a temporary file.
pub(crate) const IN_MEMORY_ROWS_MAX: u64 = 20_000;
/// The width of columns that are not fitted, in characters. It has room for a date and time.
const COLUMN_WIDTH: u8 = 20;
/// Document comment for a workbook with incomplete data.
pub(crate) const INCOMPLETE: &str = "Incomplete: the responding node is missing some records.";

/// Writes a workbook with a frozen header row and autofilter. The output is deterministic.
pub struct XlsxWriter<'a> {
    out: &'a mut (dyn Write + Send),
    book: Workbook,
    worksheet: Worksheet,
    is_in_memory: bool,
    last_row: u32,
    last_column: u16,
    zone: TimeZone,
    time_format: Format,
    ratio_format: Format,
}

impl<'a> XlsxWriter<'a> {
    /// Starts a workbook with the columns and metadata of `sheet`, for `rows` rows. A large one is
    /// buffered in `temporary_dir`.
    pub fn new(
        out: &'a mut (dyn Write + Send),
        sheet: &Sheet,
        rows: u64,
        temporary_dir: &Path,
    ) -> io::Result<Self> {
        let is_in_memory = rows <= IN_MEMORY_ROWS_MAX;
        let (book, worksheet) =
            start_workbook(sheet, is_in_memory, temporary_dir).map_err(to_io_error)?;
        Ok(Self {
            out,
            book,
            worksheet,
            is_in_memory,
            last_row: 0,
            last_column: sheet.columns.len().saturating_sub(1) as u16,
            zone: sheet.zone.clone(),
            time_format: Format::new().set_num_format("yyyy-mm-dd hh:mm:ss"),
            // Shows all four decimals of a ratio, because fewer would round it a second time.
            ratio_format: Format::new().set_num_format("0.00%"),
        })
    }

    fn write_cell(&mut self, column: u16, cell: &Cell) -> Result<(), XlsxError> {
        let (sheet, row) = (&mut self.worksheet, self.last_row);
        let written = match cell {
            Cell::Empty => return Ok(()),
            Cell::Text(text) | Cell::Id(text) => sheet.write_string(row, column, text),
            Cell::Count(count) => sheet.write_number(row, column, *count as f64),
            Cell::Duration(ms) => sheet.write_number(row, column, seconds(*ms)),
            Cell::Decimal(number) => sheet.write_number(row, column, *number),
            Cell::Ratio(part) => {
                sheet.write_number_with_format(row, column, *part, &self.ratio_format)
            }
            Cell::Time(ms) => {
                let Some(at) = civil_time(*ms, &self.zone) else { return Ok(()) };
                let at = excel_date_time(at)?;
                sheet.write_datetime_with_format(row, column, &at, &self.time_format)
            }
        };
        written.map(drop)
    }

    fn save(mut self) -> Result<(), XlsxError> {
        self.worksheet.set_freeze_panes(1, 0)?;
        self.worksheet.autofilter(0, 0, self.last_row, self.last_column)?;
        if self.is_in_memory {
            self.worksheet.autofit();
        }
        self.book.push_worksheet(self.worksheet);
        self.book.save_to_writer(self.out)
    }
}

impl RowWriter for XlsxWriter<'_> {
    fn write_row(&mut self, row: &[Cell]) -> io::Result<()> {
        self.last_row += 1;
        let mut cells = (0..).zip(row);
        cells.try_for_each(|(column, cell)| self.write_cell(column, cell)).map_err(to_io_error)
    }

    fn finish(self: Box<Self>) -> io::Result<()> {
        self.save().map_err(to_io_error)
    }
}

/// Creates the workbook, and its worksheet with the header row.
fn start_workbook(
    sheet: &Sheet,
    is_in_memory: bool,
    temporary_dir: &Path,
) -> Result<(Workbook, Worksheet), XlsxError> {
    let mut book = Workbook::new();
    // For reproducibility, use the date that the archive's entries have instead of the current
    // time.
    let created = ExcelDateTime::from_ymd(1980, 1, 1)?;
    let properties = DocProperties::new().set_creation_datetime(&created);
    book.set_properties(&match sheet.incomplete {
        true => properties.set_comment(INCOMPLETE),
        false => properties,
    });
    let mut worksheet = match is_in_memory {
        true => Worksheet::new(),
        false => book.set_tempdir(temporary_dir)?.new_worksheet_with_constant_memory()?,
    };
    let bold = Format::new().set_bold();
    for (column, heading) in (0..).zip(&sheet.columns) {
        worksheet.write_string_with_format(0, column, &heading.name, &bold)?;
        if !is_in_memory {
            worksheet.set_column_width(column, COLUMN_WIDTH)?;
        }
    }
    Ok((book, worksheet))
}

fn excel_date_time(at: DateTime) -> Result<ExcelDateTime, XlsxError> {
    // These are never negative.
    let [month, day, minute] = [at.month(), at.day(), at.minute()].map(|part| part as u8);
    let day = ExcelDateTime::from_ymd(at.year() as u16, month, day)?;
    day.and_hms(at.hour() as u16, minute, at.second())
}

fn to_io_error(error: XlsxError) -> io::Error {
    io::Error::other(error.to_string())
}
