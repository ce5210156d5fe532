//! Queue log formats: Asterisk's native file, or an export of its realtime database table with or
//! without a header.

use std::io::Cursor;

use encoding_rs::Encoding;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::events::DATA;
use crate::replay::calls::CallLogError;
use crate::replay::calls::bounded_lines::RawLine;
use crate::replay::calls::encoding::decode;
use crate::replay::calls::fields::Splitter;

/// The field separators recognised in a database export of a queue log.
const SEPARATORS: [u8; 4] = *b",;\t|";
/// The number of lines at the start of an exported queue log that are searched for the header.
const HEADER_LINES_MAX: u64 = 20;
/// The column names of Asterisk's `queue_log` database table, in the order of [`Columns`].
const COLUMN_NAMES: [&str; 5] = ["time", "callid", "queuename", "agent", "event"];

/// The layout of a queue log's lines.
#[derive(Debug)]
pub struct LogFormat {
    /// The splitter for table rows. `None` for Asterisk's native format.
    splitter: Option<Splitter>,
    columns: Columns,
    /// Number of lines up to and including the header.
    pub(super) header_lines: u64,
    /// The first time in the file, used to sort files.
    first_timestamp: i64,
}

/// The positions of the fields in a queue log's lines.
#[derive(Debug)]
struct Columns {
    /// The positions of the columns in [`COLUMN_NAMES`], in that order.
    main: [usize; 5],
    /// Positions of `data1` and so on.
    data: Vec<usize>,
    /// Position of `data`, in which old tables hold all data fields separated by `|`.
    joined: Option<usize>,
}

/// The fields of one line of a queue log.
#[derive(Debug)]
pub(super) struct Row<'a> {
    pub time: &'a str,
    pub call: &'a str,
    pub queue: &'a str,
    pub agent: &'a str,
    pub event: &'a str,
    pub data: [&'a str; DATA],
}

/// A log timestamp in seconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Time {
    Utc(i64),
    /// Local time, expressed as if it were UTC.
    Local(i64),
}

impl LogFormat {
    /// Detects the format from the start of a file. Returns `None` if it is not a queue log.
    pub fn detect(
        head: &[u8],
        encoding: Option<&'static Encoding>,
    ) -> Result<Option<Self>, CallLogError> {
        let mut lines = decode(Cursor::new(head), encoding)?;
        let mut splitters = SEPARATORS.map(Splitter::new);
        let mut missing = None;
        loop {
            let number = lines.number() + 1;
            let text = match lines.next()? {
                Some(RawLine::Bytes(bytes)) => String::from_utf8_lossy(bytes).into_owned(),
                Some(RawLine::TooLong) => continue,
                None => break,
            };
            let fields: Vec<_> = text.split('|').collect();
            if let Some(first) = first_time(&fields, 0)
                && is_epoch(fields[0])
            {
                return Ok(Some(Self::positional(None, 0, first)));
            }
            for (splitter, separator) in splitters.iter_mut().zip(SEPARATORS) {
                let fields: Vec<_> = splitter.split(&text).iter().collect();
                // A row number may precede the time.
                for at in 0..2 {
                    if let Some(first) = first_time(&fields, at) {
                        let splitter = Splitter::new(separator);
                        return Ok(Some(Self::positional(Some(splitter), at, first)));
                    }
                }
                if number > HEADER_LINES_MAX {
                    continue;
                }
                match Columns::named(&fields) {
                    Ok(columns) => {
                        let mut form = Self {
                            splitter: Some(Splitter::new(separator)),
                            columns,
                            header_lines: number,
                            first_timestamp: 0,
                        };
                        // The first time, if any, is on the next line.
                        if let Some(RawLine::Bytes(next)) = lines.next()? {
                            let next = String::from_utf8_lossy(next);
                            let time = form.parse_row(&next).and_then(|row| parse_time(row.time));
                            form.first_timestamp = time.map_or(0, Time::seconds);
                        }
                        return Ok(Some(form));
                    }
                    Err(names) if names.len() <= 2 && !names.contains(&"queuename") => {
                        missing.get_or_insert((number, names));
                    }
                    Err(_) => {}
                }
            }
        }
        missing.map_or(Ok(None), |(line, names)| Err(CallLogError::ColumnsMissing { line, names }))
    }

    /// Creates a queue log format whose fields are in Asterisk's native order, starting at column
    /// `first_position`.
    fn positional(splitter: Option<Splitter>, first_position: usize, first_timestamp: i64) -> Self {
        let main: [usize; 5] = std::array::from_fn(|at| first_position + at);
        let data = (first_position + main.len()..).take(DATA).collect();
        Self {
            splitter,
            columns: Columns { main, data, joined: None },
            header_lines: 0,
            first_timestamp,
        }
    }

    pub fn first_time(&self) -> i64 {
        self.first_timestamp
    }

    /// Splits a line into fields. Returns `None` if it has no event.
    pub(super) fn parse_row<'a>(&'a mut self, line: &'a str) -> Option<Row<'a>> {
        let fields: Vec<&str> = match &mut self.splitter {
            Some(splitter) => splitter.split(line).iter().collect(),
            None => line.split('|').collect(),
        };
        let field = |at: &usize| fields.get(*at).copied().unwrap_or_default();
        let Columns { main, data: separate, joined } = &self.columns;
        let [time, call, queue, agent, event] = main.each_ref().map(field);
        if event.is_empty() {
            return None;
        }
        let mut data = [""; DATA];
        for (value, at) in data.iter_mut().zip(separate) {
            *value = field(at);
        }
        if let Some(joined) = joined
            && data.iter().all(|value| value.is_empty())
        {
            for (value, part) in data.iter_mut().zip(field(joined).split('|')) {
                *value = part;
            }
        }
        Some(Row { time, call, queue, agent, event, data })
    }
}

impl Columns {
    /// Returns the columns that a header names, or the missing names.
    fn named(header: &[&str]) -> Result<Self, Vec<&'static str>> {
        let names: Vec<_> = header
            .iter()
            .map(|name| name.trim_matches('\u{feff}').replace('_', "").to_ascii_lowercase())
            .collect();
        let position = |name: &str| names.iter().position(|own| own == name);
        let missing: Vec<_> =
            COLUMN_NAMES.into_iter().filter(|name| position(name).is_none()).collect();
        if !missing.is_empty() {
            return Err(missing);
        }
        let main = COLUMN_NAMES.map(|name| position(name).unwrap_or_default());
        let data = (1..=DATA).map_while(|number| position(&format!("data{number}"))).collect();
        Ok(Self { main, data, joined: position("data") })
    }
}

impl Time {
    pub(super) fn seconds(self) -> i64 {
        match self {
            Self::Utc(seconds) | Self::Local(seconds) => seconds,
        }
    }
}

/// Returns the line's time if its fields from `position` onwards look like a queue log entry.
fn first_time(fields: &[&str], position: usize) -> Option<i64> {
    let event = fields.get(position + 4)?;
    let is_event = event.len() >= 3 && event.bytes().all(|b| b.is_ascii_uppercase());
    if !is_event {
        return None;
    }
    parse_time(fields[position]).map(Time::seconds)
}

/// Returns whether `text` is a 10-digit Unix timestamp, which covers 2001 to 2286.
fn is_epoch(text: &str) -> bool {
    let text = text.trim_matches('\u{feff}');
    let whole = text.split_once('.').map_or(text, |(whole, _)| whole);
    whole.len() == 10 && whole.bytes().all(|b| b.is_ascii_digit())
}

/// Parses a time as written by Asterisk or a database.
pub(super) fn parse_time(text: &str) -> Option<Time> {
    let text = text.trim_matches('\u{feff}');
    let seconds = if is_epoch(text) {
        Time::Utc(text[..10].parse().ok()?)
    } else if !text.contains(':') {
        return None;
    } else if let Ok(at) = text.parse::<Timestamp>() {
        Time::Utc(at.as_second())
    } else {
        let at = text.parse::<DateTime>().ok()?;
        Time::Local(at.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp().as_second())
    };
    // Accept times from before Asterisk had queues until the end of 32-bit time.
    (1_000_000_000..=i64::from(u32::MAX)).contains(&seconds.seconds()).then_some(seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_unix_and_database_timestamps() {
        let at = 1_792_566_388;
        for (text, time) in [
            ("1792566388", Time::Utc(at)),
            ("1792566388.25", Time::Utc(at)),
            ("2026-10-21 10:06:28.000243", Time::Local(at + 3 * 3_600)),
            ("2026-10-21T10:06:28", Time::Local(at + 3 * 3_600)),
            ("2026-10-21 10:06:28.000243+03", Time::Utc(at)),
            ("2026-10-21T07:06:28Z", Time::Utc(at)),
        ] {
            assert_eq!(parse_time(text), Some(time), "{text}");
        }
        for text in ["", "NONE", "06:28.0", "1.79257E+09", "2026-10-21", "179256638", "-1792566388"]
        {
            assert_eq!(parse_time(text), None, "{text}");
        }
    }

    #[test]
    fn queue_log_is_detected_by_content() {
        let is_one = |head: &str| LogFormat::detect(head.as_bytes(), None).expect("text").is_some();
        for head in [
            "1797752060|NONE|NONE|NONE|QUEUESTART|\n",
            "\u{feff}1797752060|1797752060.0|support|NONE|ENTERQUEUE||001|1\r\n",
            "cut|off\n\n1797752060|NONE|NONE|NONE|CONFIGRELOAD|",
            "id;time;callid;queuename;agent;event;data\n",
            "2026-10-21 10:06:28,1792566388.1,sales,NONE,ENTERQUEUE,,001,1\n",
            "7\t2026-10-21 10:06:28\t1792566388.1\tsales\tNONE\tENTERQUEUE\t\t001\t1\n",
        ] {
            assert!(is_one(head), "{head}");
        }
        for head in ["", "1797752060\n", "time,name\n", test_support::CALL_LOG] {
            assert!(!is_one(head), "{head}");
        }
        let error = LogFormat::detect(b"time,callid,queuename,event,data1\n", None)
            .expect_err("a missing agent column is rejected");
        assert_eq!(error.to_string(), "the header on line 1 lacks agent");
    }
}
