//! Compiles a `[[calendar]]` to opening hours in instants.

use acd::config::{Calendar, CalendarOptions, WholeCalendar};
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

impl CalendarEntry {
    /// Builds the complete calendar, compiling local hours at `now`.
    pub(super) fn to_object(&self, now: LogTime) -> Result<WholeCalendar, Rejection> {
        let rules = match &self.hours {
            OpeningHours::Local(hours) => Some(hours.to_stored()?),
            OpeningHours::Instants(_) => None,
        };
        Ok(WholeCalendar {
            config: compile(self, now)?,
            rules,
            options: CalendarOptions::default(),
        })
    }
}

#[cfg(test)]
mod tests;
