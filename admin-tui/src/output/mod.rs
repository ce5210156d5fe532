//! Prints answers: as tables for people, as JSON for programs.
//!
//! A JSON field keeps its name and its meaning. Fields are added, never renamed. Durations and
//! times are whole milliseconds (`…_ms`), and unknown values are null. Tables keep their columns where
//! programs may read them: in files and pipes.

mod counters;
mod freshness;
mod human;
mod parquet;
mod sheet;
mod table;
mod text;
mod zone;

use std::io::{self, Write};

use language::tr;
use serde::Serialize;

use crate::failure::{Answer, ErrorCode, Failure};
use crate::options::Output;

pub(crate) use client::counters::{OutgoingCounters, QueueCounters, share};
pub(crate) use counters::{AgentCounts, AgentMetrics, BusyCounts, OutgoingMetrics, QueueMetrics};
pub(crate) use freshness::{Freshness, incomplete, may_lack};
pub(crate) use human::{ago, ahead, decimal_mark, duration, in_steps, one_of, percent, time};
pub use sheet::Separator;
pub(crate) use sheet::{Cell, CsvStyle, Heading, Kind, Sheet, SheetKind};
pub use table::write_tables_for_programs;
pub(crate) use table::{Column, Facts, Table, are_tables_for_programs, left, right, whole};
pub(crate) use text::plain;
pub(crate) use zone::{
    choose as choose_zone, chosen as chosen_zone, for_programs, note as note_zone,
    of_people as zone_of_people,
};

/// The answer of a command.
pub trait Printed: Serialize {
    /// The text for people.
    fn table(&self) -> String;
}

/// The text of an answer.
///
/// # Errors
///
/// It cannot be written as JSON.
pub fn print(answer: &impl Printed, output: Output) -> Result<String, Failure> {
    match output {
        Output::Table | Output::Markdown => Ok(answer.table()),
        Output::Json => json(answer),
    }
}

/// A plan that is not carried out yet: in words for people, and for programs as the report that it
/// would start. `failure`: the reason why nothing will be done.
pub(crate) fn print_plan(
    words: String,
    report: &impl Serialize,
    output: Output,
    failure: Option<Failure>,
) -> Result<Answer, Failure> {
    let text = match output {
        Output::Table | Output::Markdown => words,
        Output::Json => json(report)?,
    };
    Ok(Answer { text, failure })
}

/// An answer for programs.
pub(crate) fn json(answer: &impl Serialize) -> Result<String, Failure> {
    let text = serde_json::to_string_pretty(answer).map_err(|error| {
        Failure::new(
            ErrorCode::Output,
            tr!("the answer could not be put into words"),
            error.to_string(),
            tr!("report this with the command that led to it"),
        )
    })?;
    Ok(text::escape_json_controls(&text) + "\n")
}

/// Writes an answer. A reader that closes early (`| head`) is no failure.
///
/// # Errors
///
/// Standard output does not take it.
pub fn write(text: &str, out: &mut dyn Write) -> Result<(), Failure> {
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(Failure::new(
            ErrorCode::Output,
            tr!("the answer could not be written"),
            error.to_string(),
            tr!("look at where standard output goes, and run the command again"),
        )),
        _ => Ok(()),
    }
}
