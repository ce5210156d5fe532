//! A call log in the form of the bank's: one line per call, and a header that names the columns.
//!
//! Every data line becomes a [`Call`] or is counted under a [`SkipReason`]. People pass such logs
//! through spreadsheets and databases, which change separators, encodings and dates. Anything
//! unambiguous is read; the rest ends in a [`CallLogError`] that names it.
//!
//! ```text
//! file → encoding → bounded_lines → rows → fields → columns ┬→ dates (what the file writes first)
//!                                                           └→ row → Call | SkipReason → agents (ids of people)
//! ```
//!
//! `row.rs` defines a call and the treatment of dirt in it; `clock.rs` converts times of day to
//! instants.
//!
//! Cost: one pass, one line in memory at a time, about 300 B for each call kept. Lines wait, at
//! about 200 B each, until a date shows whether days or months come first.

mod agents;
mod bounded_lines;
mod clock;
mod columns;
mod dates;
mod encoding;
mod fields;
pub mod queue_log;
mod reading;
mod row;
mod rows;

use std::collections::BTreeMap;
use std::io::{self, Read};

use acd::config::Priority;
use acd::ids::{AgentId, ContactId, QueueId};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use encoding_rs::Encoding;
use jiff::civil::Date;
use language::tr;
use serde::Serialize;

pub use clock::clock_time;

/// Limit of lines in a log. The bank has 450,000 in a year, so ten years fit. A file that is no
/// call log ends here instead of filling the memory (5,000,000 × 300 B = 1.5 GB).
pub const DATA_LINES_MAX: u64 = 5_000_000;
/// Limit of bytes in a log: that many lines of 140 B in UTF-16 are 1.4 GB, plus room for other
/// columns.
pub const BYTES_MAX: u64 = 4 << 30;

/// Start of the bank's working day (UTC, as all times of its log). Its lines are open from 7:00 to
/// midnight, and the last calls of an evening are answered after midnight. If days began at
/// midnight, one such call would keep its agent logged in through the whole next day.
pub const DAY_BEGINS: Millis = Millis::hours(4);

/// The bank's call types, whose queues get readable names. Any other type names its queue itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallType {
    /// `PS`: regular business.
    Regular,
    /// `PE`: regular business in English.
    English,
    /// `IN`: support of the internet site.
    Internet,
    /// `NE`: stock trading.
    Trading,
    /// `NW`: new and potential customers.
    New,
    /// `TT`: left a number and was called back.
    Returned,
}

impl CallType {
    /// All types, in order.
    const ALL: [Self; 6] =
        [Self::Regular, Self::English, Self::Internet, Self::Trading, Self::New, Self::Returned];

    /// The type as the log writes it.
    fn code(self) -> &'static str {
        match self {
            Self::Regular => "PS",
            Self::English => "PE",
            Self::Internet => "IN",
            Self::Trading => "NE",
            Self::New => "NW",
            Self::Returned => "TT",
        }
    }

    /// The name people see.
    fn name(self) -> &'static str {
        match self {
            Self::Regular => "Regular",
            Self::English => "English",
            Self::Internet => "Internet support",
            Self::Trading => "Stock trading",
            Self::New => "New customers",
            Self::Returned => "Returned calls",
        }
    }

    /// The queue where calls of this type wait: the code in lower case.
    fn queue(self) -> Result<QueueId, Rejection> {
        QueueId::new(&self.code().to_ascii_lowercase())
    }
}

/// From `start` to `end`, both as written in the log, never backwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// First instant.
    pub start: LogTime,
    /// Last instant.
    pub end: LogTime,
}

impl Span {
    pub fn length(self) -> Millis {
        self.end.since(self.start)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    Answered {
        /// The agent. None: the log does not say.
        server: Option<AgentId>,
        /// The conversation; none: the log does not say.
        service: Option<Span>,
    },
    /// The caller hung up in the queue.
    HungUp,
}

/// One call that reached the queue or an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// Unique in its log.
    pub id: ContactId,
    /// Priority: 2 is high; 0 and 1 are not.
    pub priority: Priority,
    /// The queue for what the caller wants.
    pub queue: QueueId,
    /// The end of the voice menu.
    pub asked: LogTime,
    /// The time in the queue; none: never queued, an agent was free.
    pub queued: Option<Span>,
    pub ending: Ending,
}

impl Call {
    /// The time at which the call asked for an agent: on entering the queue, or, if it never did,
    /// on leaving the voice menu.
    pub fn arrival(&self) -> LogTime {
        self.queued.map_or(self.asked, |span| span.start)
    }

    /// The wait for an agent, or until the caller hung up.
    pub fn waited(&self) -> Millis {
        self.queued.map_or(Millis::ZERO, Span::length)
    }

    pub fn wait_end(&self) -> LogTime {
        self.arrival().plus(self.waited())
    }

    /// The caller's patience. None: the caller waits until answered.
    pub fn patience(&self) -> Option<Millis> {
        match self.ending {
            Ending::HungUp => Some(self.waited()),
            Ending::Answered { .. } => None,
        }
    }

    /// Length of the conversation, if there was one. 0 for an answered call whose conversation the
    /// log does not give.
    pub fn handle_time(&self) -> Option<Millis> {
        match &self.ending {
            Ending::HungUp => None,
            Ending::Answered { service, .. } => Some(service.map_or(Millis::ZERO, Span::length)),
        }
    }
}

/// The reason why a line is not a [`Call`]. The names are stable: they are keys of the JSON output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SkipReason {
    /// `PHANTOM`: the log's own mark for "not a call".
    Phantom,
    /// The caller hung up in the voice response unit and never waited for an agent.
    HangBeforeQueue,
    /// Nothing on the line.
    Blank,
    /// Longer than a line of this log can be.
    LineTooLong,
    /// Bytes that are no UTF-8.
    NotUtf8,
    /// More or fewer fields than the header names: a broken or truncated line.
    WrongColumnCount,
    /// Line and call id do not make a valid contact id.
    BadId,
    BadDate,
    /// Not a time `h:mm:ss`.
    BadTime,
    /// Not a whole number.
    BadNumber,
    /// A priority above 9.
    BadPriority,
    /// The server's name does not make a valid agent id.
    BadServer,
    UnknownType,
    UnknownOutcome,
    /// The queue or service ends before it starts, or its length differs from the one given.
    ImpossibleTimes,
    /// Another line of the file has the same id.
    DuplicateId,
}

impl SkipReason {
    /// The stable name.
    pub fn slug(self) -> &'static str {
        match self {
            Self::Phantom => "phantom",
            Self::HangBeforeQueue => "hang-before-queue",
            Self::Blank => "blank",
            Self::LineTooLong => "line-too-long",
            Self::NotUtf8 => "not-utf8",
            Self::WrongColumnCount => "wrong-column-count",
            Self::BadId => "bad-id",
            Self::BadDate => "bad-date",
            Self::BadTime => "bad-time",
            Self::BadNumber => "bad-number",
            Self::BadPriority => "bad-priority",
            Self::BadServer => "bad-server",
            Self::UnknownType => "unknown-type",
            Self::UnknownOutcome => "unknown-outcome",
            Self::ImpossibleTimes => "impossible-times",
            Self::DuplicateId => "duplicate-id",
        }
    }

    /// Whether the line is valid and marks itself as no call of interest.
    fn is_said_by_log(self) -> bool {
        matches!(self, Self::Phantom | Self::HangBeforeQueue)
    }
}

/// The reason why a file cannot be read as a call log. Dirty lines are no error: they are counted.
#[derive(Debug, thiserror::Error)]
pub enum CallLogError {
    /// Reading the file failed.
    #[error("{}", tr!("line {line}: {error}", line, error = source))]
    Io {
        /// The line that was being read.
        line: u64,
        /// The system's error.
        source: io::Error,
    },
    /// The file has no header.
    #[error("{}", tr!("the file is empty"))]
    Empty,
    /// The file begins like another kind of file.
    #[error("{}", tr!("it is {what}, not a table of text", what = language::text(what)))]
    NoText {
        /// The kind of file.
        what: &'static str,
    },
    /// The first line is too long for a header, and none follows.
    #[error("{}", tr!("the first line is longer than 4,096 bytes"))]
    HeaderTooLong,
    /// No line is even close to a header.
    #[error("{}", tr!(
        "none of the first {lines} lines names the columns of a call log",
        lines = columns::HEADER_LINES_MAX
    ))]
    NoHeader,
    /// The header names a column twice.
    #[error("{}", tr!("line {line} names the column {name} twice", line, name = format!("{name:?}")))]
    ColumnTwice {
        /// The header.
        line: u64,
        /// The column.
        name: &'static str,
    },
    /// The header does not name a column.
    #[error("{}", tr!("line {line} names columns, but not {names}", line, names = names.join(", ")))]
    ColumnsMissing {
        /// The line that names the most columns.
        line: u64,
        /// The missing columns.
        names: Vec<&'static str>,
    },
    /// More than [`DATA_LINES_MAX`] or [`queue_log::LINES_MAX`].
    #[error("{}", tr!("it has more than {max} lines", max))]
    TooManyLines {
        /// The limit.
        max: u64,
    },
    /// More than [`BYTES_MAX`].
    #[error("{}", tr!("it has more than {max} GiB", max = BYTES_MAX >> 30))]
    TooLarge,
    /// Some names are not UTF-8, and the file does not show its encoding.
    #[error("{}", tr!(
        "the name in line {line} is not UTF-8; it may be {readings}",
        line,
        readings = readings.join(&format!(" {} ", tr!("or"))[..])
    ))]
    UnknownEncoding {
        /// The first such line.
        line: u64,
        /// The name in each possible encoding.
        readings: Vec<String>,
    },
    /// No time of a queue log can be read.
    #[error("{}", tr!(
        "the time {text} in line {line} is not a date and a time, and no other is",
        text = format!("{text:?}"),
        line
    ))]
    UnknownTime {
        /// The first such line.
        line: u64,
        /// The time as it is written.
        text: String,
    },
    /// All dates are valid with the day first and with the month first.
    #[error("{}", tr!(
        "the date {text} in line {line} is {first} or {second}, and no other date tells which",
        text,
        line,
        first,
        second
    ))]
    AmbiguousDate {
        /// The first such line.
        line: u64,
        /// The date as it is written.
        text: String,
        /// One reading.
        first: Date,
        /// The other reading.
        second: Date,
    },
    /// Some dates have the day first, others the month.
    #[error("{}", tr!(
        "the date {text} in line {line} has another order of day and month than {other} in line \
         {other_line}",
        text,
        line,
        other,
        other_line
    ))]
    DatesDiffer {
        /// The line that does not agree.
        line: u64,
        /// Its date.
        text: String,
        /// The line that told the order.
        other_line: u64,
        /// Its date.
        other: String,
    },
}

impl CallLogError {
    /// Advice to the user.
    pub fn remedy(&self) -> &'static str {
        match self {
            Self::Io { .. } => tr!("check the disk and try again"),
            Self::NoText { .. } => {
                tr!("unpack it, or save it in the spreadsheet as CSV (UTF-8), and give that file")
            }
            Self::Empty
            | Self::HeaderTooLong
            | Self::NoHeader
            | Self::ColumnTwice { .. }
            | Self::ColumnsMissing { .. } => {
                tr!(
                    "give a table with one call per line and a line above them that names the columns; \
                 `quorumcall explain E-NOT-A-CALL-LOG` lists them"
                )
            }
            Self::TooManyLines { .. } | Self::TooLarge => {
                tr!("replay it in parts, such as a month each")
            }
            Self::UnknownEncoding { .. } => {
                tr!("say which, as in --encoding windows-1251, or save the file as UTF-8")
            }
            Self::UnknownTime { .. } => {
                tr!("export the table again without opening it in a spreadsheet: times must be as \
                 2026-10-21 10:06:28, or in seconds since 1970")
            }
            Self::AmbiguousDate { .. } | Self::DatesDiffer { .. } => {
                tr!("write all dates as 1999-02-01: in a spreadsheet, give the column that format")
            }
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CallLog {
    /// The calls, in order of arrival, ties by line.
    pub calls: Vec<Call>,
    /// Lines after the header: the calls and the skipped lines. A row of several lines counts as
    /// one.
    pub data_lines: u64,
    /// Lines that are not calls, by reason.
    pub skipped: BTreeMap<SkipReason, u64>,
    /// For each reason, the number of the first such line, as an editor counts.
    pub first_skipped: BTreeMap<SkipReason, u64>,
    /// The names of the agents who answered.
    pub agents: BTreeMap<AgentId, Label>,
    /// The queues that the calls waited in, with their names.
    pub queues: Vec<(QueueId, Label)>,
    /// The time of day (UTC) between two working days.
    pub day_begins: Millis,
    /// Whether calls have the priorities of the bank.
    pub has_priorities: bool,
    /// Figures of an Asterisk's queue log, by visit. None for other logs.
    pub queue_log: Option<queue_log::Summary>,
}

impl CallLog {
    /// Reads a whole log. Dirty lines are counted. It is an error if the file is no call log, is
    /// ambiguous, or cannot be read to its end.
    pub fn read(input: impl Read) -> Result<Self, CallLogError> {
        Self::read_encoded(input, None)
    }

    /// As [`read`](Self::read), for a log in this encoding, unless the file shows another. None:
    /// UTF-8.
    pub fn read_encoded(
        input: impl Read,
        encoding: Option<&'static Encoding>,
    ) -> Result<Self, CallLogError> {
        reading::read(input, encoding, BYTES_MAX)
    }
}

#[cfg(test)]
mod exports;
#[cfg(test)]
mod tests;
