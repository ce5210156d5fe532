//! Compiles a `[[calendar]]` to opening hours in instants.

use acd::config::Calendar;
use acd::rejection::Rejection;
use acd::time::LogTime;
use hours::CompiledHours;

use crate::calendar::{CalendarEntry, OpeningHours};

/// Builds the calendar for `entry`, compiling local hours at `from` with [`hours::compile`].
///
/// Fails if there are too many intervals, or if the dates exceed the range of log time.
pub fn compile(entry: &CalendarEntry, from: LogTime) -> Result<Calendar, Rejection> {
    entry.validate()?;
    let hours = match &entry.hours {
        OpeningHours::Instants(hours) => return hours.to_config(entry),
        OpeningHours::Local(hours) => hours,
    };
    let CompiledHours { open, covers_until } = hours::compile(hours, from)?;
    Calendar { id: entry.id.0.clone(), name: entry.name.0.clone(), open, covers_until }.normalise()
}

#[cfg(test)]
mod tests;
