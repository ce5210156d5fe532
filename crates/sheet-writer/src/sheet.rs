//! Typed tables, and their encoding as CSV.

use std::io::{self, Write};
use std::path::Path;

use clap::ValueEnum;
use csv::{QuoteStyle, Terminator, WriterBuilder};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spreadsheet::escape::escape_formulas;

use crate::reversed::decode_rows;

const TIME_FORMAT: &str = "%Y-%m-%d %H:%M:%S";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Cell {
    Empty,
    Text(String),
    /// A contact id, which must not be parsed as a number or date. Asterisk's look like
    /// `1798296540.10`.
    Id(String),
    Count(u64),
    /// A duration in milliseconds, exported as seconds.
    Duration(u64),
    /// A ratio from 0 to 1.
    Ratio(f64),
    /// A number without a unit, such as a score.
    Decimal(f64),
    /// An instant in milliseconds since the Unix epoch, exported in the sheet's time zone.
    Time(u64),
}

impl Cell {
    /// Creates a text cell, or an empty cell for `None`.
    pub fn text(text: Option<impl Into<String>>) -> Self {
        text.map_or(Self::Empty, |text| Self::Text(text.into()))
    }

    /// Creates a count, or an empty cell for `None`.
    pub fn count(count: Option<u32>) -> Self {
        count.map_or(Self::Empty, |count| Self::Count(count.into()))
    }

    /// Creates the text `yes` or `no`, or an empty cell for `None`.
    pub fn yes_or_no(flag: Option<bool>) -> Self {
        Self::text(flag.map(|flag| if flag { "yes" } else { "no" }))
    }
}

/// The type of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnType {
    Text,
    Count,
    Duration,
    Ratio,
    Decimal,
    Time,
}

/// A column's name and type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    pub name: String,
    /// The type of all non-empty cells.
    pub kind: ColumnType,
}

impl Heading {
    pub fn new(name: impl Into<String>, kind: ColumnType) -> Self {
        Self { name: name.into(), kind }
    }
}

/// A table of typed columns and rows.
pub struct Sheet {
    pub columns: Vec<Heading>,
    pub rows: Vec<Vec<Cell>>,
    pub zone: TimeZone,
    /// Whether data may be missing. Recorded in XLSX and Parquet metadata.
    pub incomplete: bool,
}

impl Sheet {
    /// Returns the cell for a [sparse row](crate::SparseRow) that lacks column number `at`.
    pub(crate) fn default_cell(&self, at: usize) -> &Cell {
        self.rows.first().and_then(|row| row.get(at)).unwrap_or(&Cell::Empty)
    }
}

/// CSV field separator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Separator {
    /// `,`
    #[default]
    Comma,
    /// `;`, for spreadsheets in locales with a decimal comma.
    Semicolon,
    /// Tab character.
    Tab,
}

/// CSV formatting options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CsvStyle {
    pub separator: Separator,
    pub decimal_comma: bool,
    pub byte_order_mark: bool,
}

/// An export format, determined by the file extension.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SheetFormat {
    Csv,
    Xlsx,
    /// Apache Parquet, for DuckDB and other analytics engines.
    Parquet,
}

impl SheetFormat {
    /// Returns the format for `file`, or `None` for an unknown extension. Standard output (`-`)
    /// uses CSV.
    pub fn of(file: &Path) -> Option<Self> {
        let ending = file.extension().and_then(|ending| ending.to_str()).map(str::to_lowercase);
        match ending.as_deref() {
            Some("csv" | "tsv" | "txt") => Some(Self::Csv),
            Some("xlsx") => Some(Self::Xlsx),
            Some("parquet") => Some(Self::Parquet),
            None if file.as_os_str() == "-" => Some(Self::Csv),
            _ => None,
        }
    }
}

/// Encodes a sheet row by row.
pub trait RowWriter {
    /// Appends a row that has one cell per column.
    fn write_row(&mut self, row: &[Cell]) -> io::Result<()>;

    /// Appends a batch that [`ReversedRows`](crate::ReversedRows) encoded for this writer's format,
    /// and returns its number of rows. The first row of `sheet` supplies the missing cells.
    fn write_batch(&mut self, batch: Vec<u8>, sheet: &Sheet) -> io::Result<usize> {
        let rows = decode_rows(&batch)?;
        let count = rows.len();
        rows.into_iter().try_for_each(|row| self.write_row(&row.into_cells(sheet)))?;
        Ok(count)
    }

    /// Writes all buffered data and the format's trailer.
    fn finish(self: Box<Self>) -> io::Result<()>;
}

/// Writes CSV with minimal quoting and CRLF line endings.
///
/// Text that a spreadsheet would parse as a formula, such as `+380441234567`, is prefixed with an
/// apostrophe.
pub struct CsvWriter<'a> {
    csv: csv::Writer<&'a mut dyn Write>,
    style: CsvStyle,
    zone: TimeZone,
}

impl<'a> CsvWriter<'a> {
    /// Writes the header row of `sheet`.
    pub fn new(out: &'a mut dyn Write, sheet: &Sheet, style: CsvStyle) -> io::Result<Self> {
        let delimiter = match style.separator {
            Separator::Comma => b',',
            Separator::Semicolon => b';',
            Separator::Tab => b'\t',
        };
        if style.byte_order_mark {
            out.write_all("\u{feff}".as_bytes())?;
        }
        let mut csv = WriterBuilder::new()
            .delimiter(delimiter)
            .quote_style(QuoteStyle::Necessary)
            .terminator(Terminator::CRLF)
            .from_writer(out);
        let names = sheet.columns.iter().map(|column| escape_formulas(&column.name));
        csv.write_record(names).map_err(to_io_error)?;
        Ok(Self { csv, style, zone: sheet.zone.clone() })
    }
}

impl RowWriter for CsvWriter<'_> {
    fn write_row(&mut self, row: &[Cell]) -> io::Result<()> {
        let fields = row.iter().map(|cell| csv_field(cell, self.style, &self.zone));
        self.csv.write_record(fields).map_err(to_io_error)
    }

    fn finish(mut self: Box<Self>) -> io::Result<()> {
        self.csv.flush()
    }
}

/// Converts a CSV error. Unlike the library's conversion, keeps the kind of an I/O error.
fn to_io_error(error: csv::Error) -> io::Error {
    match error.kind() {
        csv::ErrorKind::Io(cause) => io::Error::new(cause.kind(), error),
        _ => io::Error::other(error),
    }
}

fn csv_field(cell: &Cell, style: CsvStyle, zone: &TimeZone) -> String {
    let decimal = |number: String| match style.decimal_comma {
        true => number.replace('.', ","),
        false => number,
    };
    match cell {
        Cell::Empty => String::new(),
        Cell::Id(id) if resembles_value(id) && !id.starts_with(['+', '-']) => {
            format!("'{}", escape_formulas(id))
        }
        Cell::Text(text) | Cell::Id(text) => escape_formulas(text),
        Cell::Count(count) => count.to_string(),
        Cell::Duration(ms) => decimal(seconds(*ms).to_string()),
        Cell::Ratio(number) | Cell::Decimal(number) => decimal(number.to_string()),
        Cell::Time(ms) => {
            let time = civil_time(*ms, zone);
            time.map_or_else(String::new, |time| time.strftime(TIME_FORMAT).to_string())
        }
    }
}

/// Converts to civil time in `zone`, or `None` if out of range.
pub(crate) fn civil_time(ms: u64, zone: &TimeZone) -> Option<DateTime> {
    let at = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?;
    Some(zone.to_datetime(at))
}

/// Returns whether a spreadsheet might convert `text` to a number, date, time or boolean.
fn resembles_value(text: &str) -> bool {
    const MONTHS: [&str; 12] = [
        "january",
        "february",
        "march",
        "april",
        "may",
        "june",
        "july",
        "august",
        "september",
        "october",
        "november",
        "december",
    ];
    let text = text.to_ascii_lowercase();
    let is_part_of_value = |word: &str| {
        matches!(word, "" | "e" | "t" | "a" | "p" | "am" | "pm")
            || word.len() >= 3 && MONTHS.iter().any(|month| month.starts_with(word))
    };
    let mut words = text.split(|c: char| !c.is_alphabetic());
    // A prefix too short to be a month name, as in `t-1`, keeps it text.
    let is_prefixed = words.clone().next().is_some_and(|word| (1..3).contains(&word.len()));
    matches!(text.as_str(), "true" | "false")
        || text.contains(|c: char| c.is_ascii_digit())
            && !is_prefixed
            && words.all(is_part_of_value)
}

pub(crate) fn seconds(ms: u64) -> f64 {
    ms as f64 / 1_000.0
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, Read};

    use proptest::prelude::*;
    use test_support::arbitrary_text;
    use zip::ZipArchive;

    use super::*;
    use crate::xlsx::{IN_MEMORY_ROWS_MAX, INCOMPLETE, XlsxWriter};

    fn write_all(mut writer: Box<dyn RowWriter + '_>, sheet: &Sheet) -> io::Result<()> {
        sheet.rows.iter().try_for_each(|row| writer.write_row(row))?;
        writer.finish()
    }

    impl Sheet {
        fn to_csv(&self, style: CsvStyle) -> io::Result<Vec<u8>> {
            let mut bytes = Vec::new();
            write_all(Box::new(CsvWriter::new(&mut bytes, self, style)?), self)?;
            Ok(bytes)
        }

        fn to_xlsx(&self) -> io::Result<Vec<u8>> {
            self.to_xlsx_sized_for(self.rows.len() as u64)
        }

        fn to_xlsx_sized_for(&self, rows: u64) -> io::Result<Vec<u8>> {
            let mut bytes = Vec::new();
            let writer = XlsxWriter::new(&mut bytes, self, rows, &std::env::temp_dir())?;
            write_all(Box::new(writer), self)?;
            Ok(bytes)
        }
    }

    fn sheet(cells: Vec<Cell>) -> Sheet {
        let kinds = [
            ColumnType::Text,
            ColumnType::Count,
            ColumnType::Duration,
            ColumnType::Ratio,
            ColumnType::Time,
        ];
        let columns = ["a", "b", "c", "d", "e"].into_iter().zip(kinds).take(cells.len());
        let columns = columns.map(|(name, kind)| Heading::new(name, kind)).collect();
        let zone = TimeZone::get("Europe/Kyiv").expect("the time zone is built in");
        Sheet { columns, rows: vec![cells], zone, incomplete: false }
    }

    fn csv(cells: Vec<Cell>, style: CsvStyle) -> String {
        String::from_utf8(sheet(cells).to_csv(style).expect("an in-memory write succeeds"))
            .expect("UTF-8")
    }

    fn cells() -> Vec<Cell> {
        vec![
            Cell::Text("Рахунки; \"нові\"".into()),
            Cell::Count(1_234_567),
            Cell::Duration(1_500),
            Cell::Ratio(0.875),
            Cell::Time(1_801_476_000_000),
        ]
    }

    #[test]
    fn csv_number_format_follows_style() {
        let plain =
            "a,b,c,d,e\r\n\"Рахунки; \"\"нові\"\"\",1234567,1.5,0.875,2027-02-01 12:00:00\r\n";
        assert_eq!(csv(cells(), CsvStyle::default()), plain);
        let (separator, decimal_comma, byte_order_mark) = (Separator::Semicolon, true, true);
        let style = CsvStyle { separator, decimal_comma, byte_order_mark };
        let kyiv = "\u{feff}a;b;c;d;e\r\n\"Рахунки; \"\"нові\"\"\";1234567;1,5;0,875;2027-02-01 12:00:00\r\n";
        assert_eq!(csv(cells(), style), kyiv);
    }

    #[test]
    fn csv_text_cannot_inject_formula() {
        for text in ["=1+1", "+380441234567", "-1", "@sum(a1)", "\tx"] {
            let output = csv(vec![Cell::Text(text.into())], CsvStyle::default());
            assert!(output.starts_with(&format!("a\r\n'{text}")), "{output:?}");
        }
        for text in ["1=1", "a-b", "a, b; c", "from=+380441234567; to=+380447654321"] {
            assert_eq!(escape_formulas(text), text);
        }
        // A spreadsheet using the other separator would see two fields.
        assert_eq!(escape_formulas("x;=1+1"), "x;'=1+1");
        assert_eq!(escape_formulas("x, \"@sum(a1)"), "x, \"'@sum(a1)");
        assert_eq!(escape_formulas(" ＝1"), " '＝1");
    }

    #[test]
    fn contact_ids_stay_text() {
        let field = |id: &str| csv(vec![Cell::Id(id.into())], CsvStyle::default());
        for id in [
            "1798296540.10",
            "007",
            "12e5",
            "+38044",
            "-1",
            ".5",
            "1-2",
            "12:30",
            "MAR-1",
            "1dec",
            "true",
        ] {
            assert_eq!(field(id), format!("a\r\n'{id}\r\n"));
        }
        for id in ["call-1", "t-1", "e5", "kyiv-1798296540.10", "12ab", "may"] {
            assert_eq!(field(id), format!("a\r\n{id}\r\n"));
        }
    }

    #[test]
    fn csv_has_no_escape_sequences() {
        let text = Cell::Text("a\u{1b}[2J\u{9b}31m\u{7}b\rc\r\nd".into());
        let expected = "a\r\n\"a\u{fffd}[2J\u{fffd}31m\u{fffd}b\u{fffd}c\r\nd\"\r\n";
        assert_eq!(csv(vec![text], CsvStyle::default()), expected);
    }

    #[test]
    fn csv_heading_cannot_inject_formula() {
        let mut sheet = sheet(vec![Cell::Duration(0)]);
        // A report column named after a reason entered by an agent.
        sheet.columns[0].name = "not_ready_x;=1+1;y_s".into();
        let bytes = sheet.to_csv(CsvStyle::default()).expect("an in-memory write succeeds");
        assert!(bytes.starts_with(b"not_ready_x;'=1+1;y_s\r\n"));
    }

    /// Extracts one XML part from a workbook's zip archive.
    fn extract_xml_part(workbook: &[u8], name: &str) -> String {
        let mut parts = ZipArchive::new(Cursor::new(workbook)).expect("a zip file");
        let mut text = String::new();
        parts.by_name(name).expect("a part").read_to_string(&mut text).expect("XML");
        text
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..Default::default() })]

        #[test]
        fn arbitrary_text_stays_in_one_field(text in arbitrary_text()) {
            let cells = |text: &str| vec![Cell::Text(text.to_owned()), Cell::Count(7)];
            let table = csv(cells(&text), CsvStyle::default());
            let mut rows = csv::Reader::from_reader(table.as_bytes());
            let row = rows.records().next().expect("a row").expect("UTF-8");
            prop_assert_eq!((row.len(), &row[1]), (2, "7"));
            prop_assert_eq!(row[0].replace('\'', ""), spreadsheet::escape::without_escapes(&text).replace('\'', ""));
            let first = row[0].trim_start_matches([' ', '"']).chars().next();
            prop_assert!(!first.is_some_and(|first| "=+-@\t\r\n".contains(first)), "{table:?}");

            let book = sheet(cells(&format!("x{text}"))).to_xlsx().expect("a workbook");
            let texts = extract_xml_part(&book, "xl/sharedStrings.xml");
            // Two headings and the text, with four tags each, plus three tags for the file itself.
            prop_assert_eq!(texts.matches('<').count(), 3 * 4 + 3, "{}", texts);
        }
    }

    #[test]
    fn workbook_has_text_and_number_cells() {
        let book = sheet(cells()).to_xlsx().expect("a workbook");
        let rows = extract_xml_part(&book, "xl/worksheets/sheet1.xml");
        for cell in [
            // The sixth shared string, after the headings.
            r#"<c r="A2" t="s"><v>5</v></c>"#,
            r#"<c r="B2"><v>1234567</v></c>"#,
            r#"<c r="C2"><v>1.5</v></c>"#,
        ] {
            assert!(rows.contains(cell), "{rows}");
        }
        let texts = extract_xml_part(&book, "xl/sharedStrings.xml");
        assert!(texts.contains("<si><t>Рахунки; \"нові\"</t></si>"), "{texts}");
    }

    #[test]
    fn large_workbook_keeps_no_string_table() {
        let book = sheet(cells()).to_xlsx_sized_for(IN_MEMORY_ROWS_MAX + 1).expect("a workbook");
        let rows = extract_xml_part(&book, "xl/worksheets/sheet1.xml");
        for part in ["<is><t>Рахунки; \"нові\"</t></is>", "<v>1234567</v>", r#"ref="A1:E2""#]
        {
            assert!(rows.contains(part), "{rows}");
        }
    }

    #[test]
    fn workbook_is_reproducible() {
        let book = || sheet(cells()).to_xlsx().expect("a workbook");
        assert_eq!(book(), book());
        let properties = extract_xml_part(&book(), "docProps/core.xml");
        assert_eq!(properties.matches(">1980-01-01T00:00:00Z<").count(), 2, "{properties}");
    }

    #[test]
    fn workbook_records_incomplete_flag() {
        for incomplete in [false, true] {
            let book = Sheet { incomplete, ..sheet(cells()) }.to_xlsx().expect("a workbook");
            let properties = extract_xml_part(&book, "docProps/core.xml");
            assert_eq!(properties.contains(INCOMPLETE), incomplete, "{properties}");
        }
    }

    #[test]
    fn extension_determines_format() {
        let kind = |name: &str| SheetFormat::of(Path::new(name));
        assert_eq!(kind("report.CSV"), Some(SheetFormat::Csv));
        assert_eq!(kind("a/report.xlsx"), Some(SheetFormat::Xlsx));
        assert_eq!(kind("-"), Some(SheetFormat::Csv));
        assert_eq!(kind("report.parquet"), Some(SheetFormat::Parquet));
        assert_eq!((kind("report.xls"), kind("report"), kind("")), (None, None, None));
    }
}
