//! Output formatting: human-readable tables and machine-readable JSON.
//!
//! JSON fields are stable: they may be added but are never renamed or redefined. Durations and
//! times are integer milliseconds (`…_ms`), and unknown values are null. Tables written to files
//! and pipes keep stable columns.

mod counters;
pub(crate) mod document;
pub(crate) mod file;
pub(crate) mod format;
mod freshness;
mod human;
mod row_limit;
mod table;
mod writeback;
mod zone;

use std::io::{self, Write};

use i18n::tr;
use serde::Serialize;

use self::format::Output;
use crate::failure::{CommandOutput, ErrorCode, Failure};

pub(crate) use self::counters::OutgoingMetrics;
pub use self::counters::{AgentCounts, AgentMetrics, BusyCounts, QueueMetrics};
pub(crate) use self::freshness::incomplete_warning;
pub use self::freshness::{Freshness, missing_field_failure};
pub(crate) use self::human::{clock, decimal_mark, format_future, format_past, playback_position};
pub use self::human::{
    decimal, duration, estimate, mean_duration, percent, round_for_display, time,
};
pub(crate) use self::row_limit::{PRINTED_ROWS_MAX, RowLimit};
pub(crate) use self::table::{Column, Table, is_machine_readable, left, right, whole};
pub use self::table::{PropertyList, set_machine_readable};
pub(crate) use self::writeback::SyncingWriter;
pub use self::zone::set_centre_zone as note_zone;
pub(crate) use self::zone::{
    centre_zone, input_zone as zone_of_people, set_user_zone as choose_zone,
    user_zone as chosen_zone, with_machine_output,
};
pub use client::counters::QueueCounters;
pub(crate) use client::counters::{OutgoingCounters, share};
pub use sheet_writer::Separator;
pub(crate) use sheet_writer::{
    Cell, ColumnType, CsvStyle, CsvWriter, Heading, ParquetWriter, RowWriter, Sheet, SheetFormat,
    XLSX_ROWS_MAX, XlsxWriter,
};

/// A printable command result.
pub trait Printable: Serialize {
    /// Returns the human-readable form.
    fn table(&self) -> String;
}

/// Formats a result.
///
/// # Errors
///
/// Fails if the result cannot be serialised as JSON.
pub fn print(result: &impl Printable, output: Output) -> Result<String, Failure> {
    match output {
        Output::Table | Output::Markdown => Ok(result.table()),
        Output::Json => to_json(result),
    }
}

/// Formats an unexecuted plan: as `plan_text` for tables, or as its initial `report` for JSON.
/// `failure` is the reason it will not be executed, if any.
pub(crate) fn print_plan(
    plan_text: String,
    report: &impl Serialize,
    output: Output,
    failure: Option<Failure>,
) -> Result<CommandOutput, Failure> {
    let text = match output {
        Output::Table | Output::Markdown => plan_text,
        Output::Json => to_json(report)?,
    };
    Ok(CommandOutput { text, failure })
}

/// Formats a result as JSON.
pub(crate) fn to_json(result: &impl Serialize) -> Result<String, Failure> {
    let text = serde_json::to_string_pretty(result).map_err(|error| {
        Failure::new(
            ErrorCode::Output,
            tr!("output-serialise-failed"),
            error.to_string(),
            tr!("error-report-bug-remedy"),
        )
    })?;
    Ok(crate::text::escape_json_controls(&text) + "\n")
}

/// Writes output. A broken pipe, as with `| head`, is not an error.
///
/// # Errors
///
/// Fails on any other write error.
pub fn write(text: &str, out: &mut dyn Write) -> Result<(), Failure> {
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Failure::output_failed(&error))
        }
        _ => Ok(()),
    }
}
