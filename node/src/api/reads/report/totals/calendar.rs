//! The reporting days that have totals.

use std::ops::Range;

use acd::time::{LogTime, Millis};
use hours::day_starts;

use super::super::outcomes::before;
use super::super::{DAYS_MAX, StateFork};

/// How long totals are kept: for the longest report and its comparison period.
const HORIZON: Millis = Millis::days(2 * DAYS_MAX + 1);

/// A list of consecutive reporting days.
pub(super) struct Calendar {
    /// The start of each day, and the end of the last one.
    bounds: Vec<LogTime>,
}

impl Calendar {
    /// Returns the days that overlap `time`, up to [`HORIZON`] before its end.
    pub fn new(fork: &StateFork, time: Range<LogTime>) -> Self {
        let from = time.start.max(before(time.end, HORIZON));
        let mut bounds: Vec<LogTime> = Vec::new();
        let mut last = from;
        while last <= time.end {
            let more = match &fork.zone {
                // Days that cannot be computed have no totals.
                Ok(Some(zone)) => day_starts(zone, last).unwrap_or_default(),
                _ => vec![fork.settings.day_start(last), fork.settings.day_end(last)],
            };
            let known = bounds.last().copied();
            bounds.extend(more.into_iter().filter(|start| Some(*start) > known));
            match bounds.last() {
                Some(end) if *end > last => last = *end,
                _ => break,
            }
        }
        bounds.truncate(bounds.partition_point(|start| *start <= time.end) + 1);
        bounds.drain(..bounds.partition_point(|start| *start <= from).saturating_sub(1));
        Self { bounds }
    }

    pub fn days(&self) -> impl Iterator<Item = Range<LogTime>> {
        self.bounds.windows(2).map(|day| day[0]..day[1])
    }

    /// Returns the day that contains `at`. All time before the first day counts as one day, and so
    /// does all time after the last.
    pub fn day_of(&self, at: LogTime) -> Range<LogTime> {
        let next = self.bounds.partition_point(|start| *start <= at);
        let start = next.checked_sub(1).map_or(LogTime(0), |day| self.bounds[day]);
        start..self.bounds.get(next).copied().unwrap_or(LogTime(u64::MAX))
    }

    /// Returns the first boundary of a day at or after `at`, or `at` if it is outside the calendar.
    pub fn round_up(&self, at: LogTime) -> LogTime {
        match self.bounds.partition_point(|start| *start < at) {
            0 => at,
            next => self.bounds.get(next).copied().unwrap_or(at),
        }
    }
}
