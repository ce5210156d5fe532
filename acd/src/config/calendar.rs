//! Opening hours as UTC intervals. They are compiled before submission because time zone data may
//! differ between nodes.

use alloc::vec::Vec;

use super::agent::limit;
use crate::ids::CalendarId;
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::LogTime;

/// A half-open time interval, `start..end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Interval {
    /// The start of the interval, inclusive.
    pub start: LogTime,
    /// The end of the interval, exclusive.
    pub end: LogTime,
}

/// Opening hours, as a list of intervals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Calendar {
    /// The calendar's id, by which queues refer to it.
    pub id: CalendarId,
    /// The calendar's display name.
    pub name: Label,
    /// The intervals of opening hours, in chronological order and without overlaps.
    pub open: Vec<Interval>,
    /// The time up to which the list of opening hours is complete; intervals are computed 400 days
    /// ahead. After this time, queues that use the calendar count as open. An alarm is raised well
    /// before this time.
    pub covers_until: LogTime,
}

impl Calendar {
    /// Checks that the calendar's intervals are non-empty, in order and without overlaps, and that
    /// there are not too many.
    pub fn normalise(self) -> Result<Self, Rejection> {
        limit("intervals of a calendar", self.open.len(), limits::CALENDAR_INTERVALS_MAX)?;
        let rising = self.open.windows(2).all(|w| w[0].end <= w[1].start);
        let proper = self.open.iter().all(|i| i.start < i.end && i.end.0 <= limits::STAMP_MAX);
        if !rising || !proper || self.covers_until.0 > limits::STAMP_MAX {
            return Err(Rejection::InvalidConfig {
                what: "intervals of a calendar follow each other without overlap",
            });
        }
        Ok(self)
    }

    /// Returns whether the calendar is open at `now`.
    pub fn is_open(&self, now: LogTime) -> bool {
        if now >= self.covers_until {
            return true;
        }
        let after = self.open.partition_point(|i| i.start <= now);
        after > 0 && now < self.open[after - 1].end
    }

    /// Returns whether `self` and `other` have the same opening hours from `now` until the earlier
    /// of their `covers_until` times.
    pub fn agrees_with(&self, other: &Self, now: LogTime) -> bool {
        let until = self.covers_until.min(other.covers_until);
        self.hours_between(now, until).eq(other.hours_between(now, until))
    }

    /// Iterates over the calendar's intervals of opening hours, clipped to `from..until`.
    pub fn hours_between(&self, from: LogTime, until: LogTime) -> impl Iterator<Item = Interval> {
        let clip = move |i: &Interval| Interval { start: i.start.max(from), end: i.end.min(until) };
        self.open.iter().map(clip).filter(|i| i.start < i.end)
    }

    /// Returns the earliest time at or after `from` at which the calendar is open.
    pub fn opens(&self, from: LogTime) -> LogTime {
        if self.is_open(from) {
            return from;
        }
        let next = self.open.get(self.open.partition_point(|i| i.start <= from));
        next.map_or(self.covers_until, |next| next.start.min(self.covers_until))
    }

    /// Returns the end of the open period that contains `from`, or `None` if the calendar is closed
    /// then or the end is unknown.
    pub fn closes(&self, from: LogTime) -> Option<LogTime> {
        let after = self.open.partition_point(|i| i.start <= from);
        let now = self.open.get(after.checked_sub(1)?).filter(|now| from < now.end)?;
        let mut end = now.end;
        // Merge adjacent intervals.
        for next in &self.open[after..] {
            if next.start != end {
                break;
            }
            end = next.end;
        }
        (end < self.covers_until).then_some(end)
    }
}
