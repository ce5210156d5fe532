//! Locates columns by their header names, in any order.
//!
//! The header is the first line that names all columns, using any supported separator; earlier
//! lines are a title. R writes `vru+line` as `vru.line` and databases change case, so names are
//! also compared by their letters and digits alone.

use std::io::BufRead;

use super::bounded_lines::{BoundedLines, LINE_BYTES_MAX, RawLine};
use super::fields::{Fields, Splitter};
use super::{CallLogError, SkipReason};

/// The field separators recognised in call logs, most common first.
const SEPARATORS: [u8; 5] = *b"\t;,| ";
/// The number of lines at the start of a call log that are searched for the header.
pub(super) const HEADER_LINES_MAX: u64 = 20;

/// The call log columns that are read, in the order of `Row`. Other columns are ignored, including
/// `vru_time`, which follows from the IVR entry and exit times.
const COLUMN_NAMES: [&str; COLUMN_COUNT] = [
    "vru+line",
    "call_id",
    "customer_id",
    "priority",
    "type",
    "date",
    "vru_entry",
    "vru_exit",
    "q_start",
    "q_exit",
    "q_time",
    "outcome",
    "ser_start",
    "ser_exit",
    "ser_time",
    "server",
];
const COLUMN_COUNT: usize = 16;

/// The fields read from one line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row<'a> {
    pub vru_line: &'a str,
    pub call_id: &'a str,
    pub customer_id: &'a str,
    pub priority: &'a str,
    pub kind: &'a str,
    pub date: &'a str,
    pub vru_entry: &'a str,
    pub vru_exit: &'a str,
    pub queue_start: &'a str,
    pub queue_exit: &'a str,
    pub queue_seconds: &'a str,
    pub outcome: &'a str,
    pub service_start: &'a str,
    pub service_exit: &'a str,
    pub service_seconds: &'a str,
    pub server: &'a str,
    /// Whether the line began with a row name, which R's exports add without a header column.
    pub has_row_name: bool,
}

#[derive(Debug)]
pub(super) struct Columns {
    /// For each field position, its index in [`COLUMN_NAMES`] if it is read.
    roles: Vec<Option<usize>>,
}

impl Columns {
    /// Reads a call log up to and including its header. Returns the columns, the splitter for the
    /// remaining lines, and whether the last column name continues on the next line.
    pub(super) fn find(
        lines: &mut BoundedLines<impl BufRead>,
    ) -> Result<(Self, Splitter, bool), CallLogError> {
        let mut splitters = SEPARATORS.map(Splitter::new);
        let mut nearest: Option<(u64, Vec<&'static str>)> = None;
        let mut first_is_too_long = false;
        // Accumulates lines with an open quote, since a name may span lines.
        let mut open = String::new();
        for number in 1..=HEADER_LINES_MAX {
            let text = match lines.next()? {
                Some(RawLine::Bytes(bytes)) => String::from_utf8_lossy(bytes).into_owned(),
                Some(RawLine::TooLong) => {
                    first_is_too_long |= number == 1;
                    continue;
                }
                None if number == 1 => return Err(CallLogError::Empty),
                None => break,
            };
            let whole = match open.len() + 1 + text.len() {
                ..=LINE_BYTES_MAX if !open.is_empty() => format!("{open}\n{text}"),
                _ => String::new(),
            };
            for text in [&text, &whole] {
                for (at, splitter) in splitters.iter_mut().enumerate() {
                    let (columns, missing) = Self::from_header(number, splitter.split(text))?;
                    if missing.is_empty() {
                        let continues = splitter.ends_in_quote(text.as_bytes());
                        return Ok((columns, Splitter::new(SEPARATORS[at]), continues));
                    }
                    let is_nearer =
                        nearest.as_ref().is_none_or(|(_, names)| missing.len() < names.len());
                    if missing.len() <= COLUMN_COUNT / 2 && is_nearer {
                        nearest = Some((number, missing));
                    }
                }
            }
            let is_open = |text: &String| !text.matches('"').count().is_multiple_of(2);
            open = [whole, text].into_iter().find(is_open).unwrap_or_default();
        }
        Err(match nearest {
            Some((line, names)) => CallLogError::ColumnsMissing { line, names },
            None if first_is_too_long => CallLogError::HeaderTooLong,
            None => CallLogError::NoHeader,
        })
    }

    /// Returns the columns that a line names, and the missing names.
    fn from_header(
        line: u64,
        header: Fields<'_>,
    ) -> Result<(Self, Vec<&'static str>), CallLogError> {
        let fields: Vec<_> = header.iter().map(|field| field.trim_matches('\u{feff}')).collect();
        let mut roles = vec![None; fields.len()];
        let (mut missing, mut twice) = (Vec::new(), None);
        for (role, name) in COLUMN_NAMES.into_iter().enumerate() {
            let exact: Vec<_> = (0..fields.len()).filter(|at| fields[*at] == name).collect();
            let alike = || {
                (0..fields.len()).filter(|at| normalise_name(fields[*at]) == normalise_name(name))
            };
            let found = if exact.is_empty() { alike().collect() } else { exact };
            match found[..] {
                [] => missing.push(name),
                [at] => roles[at] = Some(role),
                _ => twice = Some(name),
            }
        }
        match twice {
            Some(name) if missing.is_empty() => Err(CallLogError::DuplicateColumn { line, name }),
            _ => Ok((Self { roles }, missing)),
        }
    }

    /// Extracts the fields of a line, which must have as many as the header.
    ///
    /// Trailing empty fields are ignored, as is the leading row name that R adds without a header
    /// column.
    pub(super) fn parse_row<'a>(&self, fields: Fields<'a>) -> Result<Row<'a>, SkipReason> {
        let count = fields.iter().count();
        let last = fields.iter().last().unwrap_or_default();
        let row_name = usize::from(count == self.roles.len() + 1 && !last.is_empty());
        let mut values = [""; COLUMN_COUNT];
        let mut rest = fields.iter().skip(row_name);
        for role in &self.roles {
            let field = rest.next().ok_or(SkipReason::WrongColumnCount)?;
            if let Some(index) = role {
                values[*index] = field;
            }
        }
        if rest.any(|field| !field.is_empty()) {
            return Err(SkipReason::WrongColumnCount);
        }
        let [
            vru_line,
            call_id,
            customer_id,
            priority,
            kind,
            date,
            vru_entry,
            vru_exit,
            queue_start,
            queue_exit,
            queue_seconds,
            outcome,
            service_start,
            service_exit,
            service_seconds,
            server,
        ] = values;
        Ok(Row {
            vru_line,
            call_id,
            customer_id,
            priority,
            kind,
            date,
            vru_entry,
            vru_exit,
            queue_start,
            queue_exit,
            queue_seconds,
            outcome,
            service_start,
            service_exit,
            service_seconds,
            server,
            has_row_name: row_name == 1,
        })
    }
}

/// Normalises a name to lower-case letters and digits.
fn normalise_name(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}
