//! Reads a CSV or XLSX file into rows of text. Spreadsheet dates and times become ISO text.

use std::io::Cursor;

use calamine::{DataRef, Reader, SheetType, SheetVisible, Xlsx, XlsxError};
use encoding_rs::{Encoding, UTF_8, UTF_16LE, WINDOWS_1251, WINDOWS_1252};
use i18n::tr;

/// The most rows of a file: a year of five activities a day for 1,000 agents.
pub(super) const ROWS_MAX: usize = 1_500_000;
/// The most columns that are read.
pub(super) const COLUMNS_MAX: usize = 64;
/// The longest cell that is kept. Longer ones are notes, which a schedule does not need.
const CELL_CHARS_MAX: usize = 200;

/// A row's one-based number in the file, and its trimmed cells.
pub(super) type NumberedRow = (u64, Vec<String>);

/// A worksheet, or a text split by one separator.
#[derive(Debug, Default)]
pub(super) struct Table {
    /// The worksheet's name. `None` for a text.
    pub sheet: Option<String>,
    /// The rows that are not blank. Reading stops at one more than [`ROWS_MAX`].
    pub rows: Vec<NumberedRow>,
    /// The first row with an unclosed quote, whose cell contains the following rows.
    pub unclosed_quote: Option<u64>,
}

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
    let text = decode(bytes);
    Ok(Box::new(b",;\t|".iter().map(move |separator| Ok(delimited(&text, *separator)))))
}

fn decode(bytes: &[u8]) -> String {
    let is_high = |byte: &u8| *byte >= 0xC0;
    let encoding: &Encoding = match bytes {
        [_, 0, ..] => UTF_16LE,
        _ if std::str::from_utf8(bytes).is_ok() => UTF_8,
        // Cyrillic words consist of high bytes, while accented Latin letters stand alone.
        _ if bytes.windows(3).any(|word| word.iter().all(is_high)) => WINDOWS_1251,
        _ => WINDOWS_1252,
    };
    // A byte order mark overrides the guess.
    encoding.decode(bytes).0.into_owned()
}

fn shortened(cell: &str) -> String {
    cell.trim().chars().take(CELL_CHARS_MAX).collect()
}

fn delimited(text: &str, separator: u8) -> Table {
    // The reader would attribute a row to the blank lines before it, and ignore CR in its count.
    let text = text
        .replace("\r\n", "\n")
        .replace('\r', "\n")
        .replace("\n\n", "\n \n")
        .replace("\n\n", "\n \n");
    let mut builder = csv::ReaderBuilder::new();
    let mut reader =
        builder.has_headers(false).flexible(true).delimiter(separator).from_reader(text.as_bytes());
    let (mut table, mut record) = (Table::default(), csv::StringRecord::new());
    while table.rows.len() <= ROWS_MAX && reader.read_record(&mut record).unwrap_or(false) {
        let (line, start) = record.position().map_or((0, 0), |at| (at.line(), at.byte()));
        let source = text.get(start as usize..reader.position().byte() as usize).unwrap_or("");
        if source.trim().contains('\n') && source.matches('"').count() % 2 == 1 {
            table.unclosed_quote.get_or_insert(line);
        }
        let cells: Vec<_> = record.iter().take(COLUMNS_MAX).map(shortened).collect();
        if cells.iter().any(|cell| !cell.is_empty()) {
            table.rows.push((line, cells));
        }
    }
    table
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
