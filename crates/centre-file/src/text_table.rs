//! Reads delimited text as spreadsheets save it, in any common encoding and with any separator.

use encoding_rs::{Encoding, UTF_8, UTF_16LE, WINDOWS_1251, WINDOWS_1252};
use i18n::fold;

/// The most rows of a file: a year of five activities a day for 1,000 agents.
pub const ROWS_MAX: usize = 1_500_000;
/// The most columns that are read.
pub const COLUMNS_MAX: usize = 64;

/// A row's one-based number in the file, and its trimmed cells.
pub type NumberedRow = (u64, Vec<String>);

/// A worksheet, or a text split by one separator.
#[derive(Debug, Default)]
pub struct Table {
    /// The worksheet's name. `None` for a text.
    pub sheet: Option<String>,
    /// The rows that are not blank. Reading stops at one more than [`ROWS_MAX`].
    pub rows: Vec<NumberedRow>,
    /// The first row with an unclosed quote, whose cell contains the following rows.
    pub unclosed_quote: Option<u64>,
}

/// Returns the text split by each possible separator. The caller recognises the right table by its
/// header. Cells are truncated to `cell_chars_max` characters.
pub fn text_tables(bytes: &[u8], cell_chars_max: usize) -> impl Iterator<Item = Table> + use<> {
    let text = decode(bytes);
    b",;\t|".iter().map(move |separator| delimited(&text, *separator, cell_chars_max))
}

/// Folds a heading, and drops its punctuation and any remark in brackets.
pub fn normalise_heading(heading: &str) -> String {
    let heading = fold(heading.split(['(', '[']).next().unwrap_or_default());
    let words = heading.split(|c: char| !c.is_alphanumeric() && c != '\'');
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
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

fn delimited(text: &str, separator: u8, cell_chars_max: usize) -> Table {
    // The reader would attribute a row to the blank lines before it, and ignore CR in its count.
    let text = text
        .replace("\r\n", "\n")
        .replace('\r', "\n")
        .replace("\n\n", "\n \n")
        .replace("\n\n", "\n \n");
    let shortened = |cell: &str| cell.trim().chars().take(cell_chars_max).collect::<String>();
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
