//! Reads a CSV or XLSX file into rows of text. Spreadsheet dates and times become ISO text.

use std::io::Cursor;

use calamine::{DataRef, Reader, SheetType, SheetVisible, Xlsx, XlsxError};
use centre_file::text_table::{COLUMNS_MAX, NumberedRow, ROWS_MAX, Table, text_tables};
use i18n::tr;

/// The longest cell that is kept. Longer ones are notes, which a schedule does not need.
const CELL_CHARS_MAX: usize = 200;

type Tables<'a> = Box<dyn Iterator<Item = Result<Table, String>> + 'a>;

/// Returns the tables that the file may contain: each visible worksheet, or the text split by each
/// separator.
pub(super) fn tables(bytes: &[u8]) -> Result<Tables<'_>, String> {
    if bytes.starts_with(b"\xD0\xCF\x11\xE0") {
        return Err(tr!("schedule-file-legacy").into());
    }
    if bytes.starts_with(b"PK\x03\x04") {
        let unreadable = |error: XlsxError| tr!("schedule-file-not-xlsx", error);
        let mut book = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
        let mut sheets = book.sheets_metadata().to_vec();
        sheets.retain(|it| it.typ == SheetType::WorkSheet && it.visible == SheetVisible::Visible);
        return Ok(Box::new(sheets.into_iter().map(move |sheet| {
            let rows = worksheet(&mut book, &sheet.name).map_err(unreadable)?;
            Ok(Table { sheet: Some(shortened(&sheet.name)), rows, unclosed_quote: None })
        })));
    }
    Ok(Box::new(text_tables(bytes, CELL_CHARS_MAX).map(Ok)))
}

fn shortened(cell: &str) -> String {
    cell.trim().chars().take(CELL_CHARS_MAX).collect()
}

/// Reads a worksheet cell by cell, because a dense range could be enormous.
fn worksheet(book: &mut Xlsx<Cursor<&[u8]>>, name: &str) -> Result<Vec<NumberedRow>, XlsxError> {
    let (mut cells, mut rows) = (book.worksheet_cells_reader(name)?, Vec::<NumberedRow>::new());
    while let Some(cell) = cells.next_cell()?
        && rows.len() <= ROWS_MAX
    {
        let (row, column) = (u64::from(cell.get_position().0) + 1, cell.get_position().1 as usize);
        let text = cell_text(cell.get_value());
        if text.is_empty() || column >= COLUMNS_MAX {
            continue;
        }
        if rows.last().is_none_or(|(last, _)| *last != row) {
            rows.push((row, Vec::new()));
        }
        if let Some((_, texts)) = rows.last_mut() {
            texts.resize(texts.len().max(column + 1), String::new());
            texts[column] = text;
        }
    }
    Ok(rows)
}

fn cell_text(cell: &DataRef<'_>) -> String {
    match cell {
        DataRef::String(text) | DataRef::DateTimeIso(text) => shortened(text),
        DataRef::SharedString(text) => shortened(text),
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) if number.fract() == 0.0 => number.to_string(),
        // 9.25 may mean 9:15 or 9:25. With three decimals, it is rejected as a time.
        DataRef::Float(number) => format!("{number:.3}"),
        DataRef::DateTime(value) if (0.0..=1.0).contains(&value.as_f64()) => {
            let minutes = (value.as_f64() * 1_440.0).round() as u32;
            format!("{}:{:02}", minutes / 60, minutes % 60)
        }
        DataRef::DateTime(value) => {
            let (year, month, day, hour, minute, second, milli) = value.to_ymd_hms_milli();
            format!("{year:04}-{month:02}-{day:02} {hour}:{minute:02}:{second:02}.{milli:03}")
        }
        DataRef::Error(error) => error.to_string(),
        _ => String::new(),
    }
}
