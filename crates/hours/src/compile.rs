//! Compiles local opening hours to instants, [`COMPILED_DAYS`] ahead.
//!
//! The result depends only on the hours and the local date, so compiling twice on the same day
//! gives the same result.
//!
//! Each opening costs two time zone lookups of well under a microsecond, at most 6,400 per
//! calendar. An interval takes 16 bytes, so a calendar takes at most 50 KB in the log and the
//! state.

use std::ops::Range;

use acd::config::Interval;
use acd::limits::STAMP_MAX;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use jiff::ToSpan;
use jiff::civil::Date;

use crate::day::{COMPILED_DAYS, DAY_MINUTES, Opening};
use crate::local::LocalHours;
use crate::zone::{TimeOutOfRange, Zone};

/// How long before the day of compilation the compiled opening hours start.
///
/// The leader's clock decides whether a queue is open, and it may lag the clock of a client that
/// compiles just after midnight.
const CLOCK_MARGIN: Millis = Millis::hours(1);

/// Opening hours compiled from local times to absolute time intervals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompiledHours {
    /// Open intervals, sorted and non-overlapping.
    pub open: Vec<Interval>,
    /// The end of the compiled period. `open` lists every open interval before this time.
    pub covers_until: LogTime,
}

/// Compiles opening hours to absolute intervals for [`COMPILED_DAYS`] local days, starting with the
/// day of `from`.
///
/// Opening periods that touch or overlap, for example across midnight, are merged. A local time
/// skipped by a clock change maps to the end of the gap. A repeated local time opens at its first
/// occurrence and closes at its second.
///
/// # Errors
///
/// Fails if the dates are outside the range of log time.
pub fn compile(hours: &LocalHours, from: LogTime) -> Result<CompiledHours, Rejection> {
    compile_hours(hours, from).map_err(Rejection::from)
}

fn compile_hours(hours: &LocalHours, from: LogTime) -> Result<CompiledHours, TimeOutOfRange> {
    let zone = &hours.time_zone;
    let today = date_of(zone, from)?;
    let begin = LogTime(zone.day_start(today)?.0.saturating_sub(CLOCK_MARGIN.0));
    let covers_until = zone.day_start(day_after(today, i32::from(COMPILED_DAYS))?)?;
    let mut open: Vec<Interval> = Vec::new();
    // An opening from two days ago may extend until late yesterday. Openings are visited in start
    // order, so each either extends the last interval or follows it.
    for day in -2..i32::from(COMPILED_DAYS) {
        let date = day_after(today, day)?;
        for opening in hours.of(date).openings() {
            let Interval { start, end } = opening_interval(hours, date, *opening)?;
            let (start, end) = (start.max(begin), end.min(covers_until));
            if start >= end {
                continue;
            }
            match open.last_mut().filter(|last| start <= last.end) {
                Some(last) => last.end = last.end.max(end),
                None => open.push(Interval { start, end }),
            }
        }
    }
    Ok(CompiledHours { open, covers_until })
}

/// Converts an opening period on `date` to an absolute interval. The interval may be empty if a
/// clock change skips the period.
fn opening_interval(
    hours: &LocalHours,
    date: Date,
    opening: Opening,
) -> Result<Interval, TimeOutOfRange> {
    let zone = &hours.time_zone;
    let clock = |date: Date, minutes: u16| {
        date.to_datetime(jiff::civil::Time::midnight()).checked_add(i64::from(minutes).minutes())
    };
    let start = zone.opening_instant(clock(date, opening.from())?)?;
    let tomorrow = day_after(date, 1)?;
    let end = match opening.end_minute() {
        DAY_MINUTES => zone.day_start(tomorrow)?,
        until => zone.closing_instant(clock(date, until)?)?,
    };
    let end = if hours.is_holiday(tomorrow) { end.min(zone.day_start(tomorrow)?) } else { end };
    Ok(Interval { start, end })
}

/// Returns the starts of the reporting days around `from`: yesterday (in case the leader's clock
/// lags), [`COMPILED_DAYS`] days from today, and the day after those.
pub fn day_starts(zone: &Zone, from: LogTime) -> Result<Vec<LogTime>, TimeOutOfRange> {
    let start = |day| zone.day_start(day_after(date_of(zone, from)?, day)?);
    let days = -1..=i32::from(COMPILED_DAYS);
    let mut starts: Vec<_> = days.map(start).collect::<Result<_, _>>()?;
    // A day skipped by a clock change starts at the same instant as the next.
    starts.dedup();
    Ok(starts)
}

/// Returns the week boundaries (Monday, local midnight) that cover `range`, from the start of its
/// first week to the first boundary at or after its end.
pub fn week_starts(zone: &Zone, range: &Range<LogTime>) -> Result<Vec<LogTime>, TimeOutOfRange> {
    let date = date_of(zone, range.start)?;
    let mut monday = day_after(date, -i32::from(date.weekday().to_monday_zero_offset()))?;
    let mut starts = vec![zone.day_start(monday)?];
    while starts.last().is_some_and(|last| *last < range.end) {
        monday = day_after(monday, 7)?;
        starts.push(zone.day_start(monday)?);
    }
    Ok(starts)
}

/// Returns the boundaries of the dayparts of the given local `length` that cover `range`, such as
/// 00:00, 06:00, 12:00 and 18:00.
///
/// The boundaries start on the day on which `range` starts. A daypart that spans a clock change is
/// shorter or longer. If an hour repeats, dayparts of up to one hour repeat too.
///
/// Costs one time zone lookup per day, plus lookups for each daypart on a day with a clock change.
pub fn daypart_starts(
    zone: &Zone,
    range: &Range<LogTime>,
    length: Millis,
) -> Result<Vec<LogTime>, TimeOutOfRange> {
    let step = usize::try_from(length.0 / Millis::minutes(1).0).unwrap_or(usize::MAX).max(1);
    let minutes = || (0..DAY_MINUTES).step_by(step);
    let mut date = date_of(zone, range.start)?;
    let mut day = zone.day_start(date)?;
    let mut starts: Vec<LogTime> = Vec::new();
    while starts.last().is_none_or(|last| *last < range.end) {
        let tomorrow = day_after(date, 1)?;
        let next_day = zone.day_start(tomorrow)?;
        if next_day.since(day) == Millis::days(1) {
            starts.extend(minutes().map(|minute| day.plus(Millis::minutes(minute.into()))));
        } else {
            let midnight = date.to_datetime(jiff::civil::Time::midnight());
            for minute in minutes() {
                let local = midnight.checked_add(i64::from(minute).minutes())?;
                starts.push(zone.opening_instant(local)?);
                if length <= Millis::hours(1) {
                    starts.push(zone.closing_instant(local)?);
                }
            }
            // Order the whole first occurrence of the repeated hour before the second.
            starts.sort_unstable();
        }
        (date, day) = (tomorrow, next_day);
    }
    // A part skipped by a clock change starts at the same instant as the next.
    starts.dedup();
    Ok(starts)
}

fn date_of(zone: &Zone, at: LogTime) -> Result<Date, TimeOutOfRange> {
    if at.0 > STAMP_MAX { Err(TimeOutOfRange) } else { zone.date_at(at) }
}

fn day_after(date: Date, days: i32) -> Result<Date, TimeOutOfRange> {
    Ok(date.checked_add(days.days())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weeks_start_on_monday_across_clock_change() {
        let kyiv: Zone = "Europe/Kyiv".parse().expect("a time zone");
        // From Wednesday 2026-10-21 to Tuesday 2026-10-27. Clocks go back on the Sunday in between.
        let (wednesday, tuesday) = (LogTime(1_792_584_000_000), LogTime(1_793_095_200_000));
        let weeks = week_starts(&kyiv, &(wednesday..tuesday)).expect("the dates are in range");
        let (hour, first) = (Millis::hours(1).0, 1_792_357_200_000);
        let starts = [0, 7 * 24 + 1, 14 * 24 + 1].map(|hours| LogTime(first + hours * hour));
        assert_eq!(weeks, starts);
        assert_eq!(week_starts(&kyiv, &(starts[1]..starts[1])), Ok(vec![starts[1]]));
    }

    #[test]
    fn day_parts_follow_local_time_across_clock_change() {
        // Minutes since the given midnight. Kyiv changes by an hour at 3:00 and 4:00, Lord Howe
        // Island by half an hour at 2:00, and Cairo by an hour at midnight.
        for (zone, midnight, length, minutes) in [
            ("Europe/Kyiv", 1_774_735_200_000, 360, [0, 300, 660, 1_020, 1_380, 1_740]),
            ("Europe/Kyiv", 1_774_735_200_000, 45, [0, 45, 90, 135, 180, 210]),
            ("Europe/Kyiv", 1_792_875_600_000, 360, [0, 420, 780, 1_140, 1_500, 1_860]),
            ("Europe/Kyiv", 1_792_875_600_000, 180, [0, 180, 420, 600, 780, 960]),
            ("Europe/Kyiv", 1_792_875_600_000, 60, [0, 60, 120, 180, 240, 300]),
            ("Europe/Kyiv", 1_792_875_600_000, 45, [0, 45, 90, 135, 180, 225]),
            ("Australia/Lord_Howe", 1_775_307_600_000, 60, [0, 60, 150, 210, 270, 330]),
            ("Australia/Lord_Howe", 1_791_034_200_000, 60, [0, 60, 120, 150, 210, 270]),
            ("Africa/Cairo", 1_776_981_600_000, 180, [0, 120, 300, 480, 660, 840]),
        ] {
            let zone: Zone = zone.parse().expect("a time zone");
            let after = |minutes| LogTime(midnight).plus(Millis::minutes(minutes));
            let starts = daypart_starts(&zone, &(after(0)..after(1_860)), Millis::minutes(length));
            assert_eq!(
                starts.expect("the dates are in range")[..6],
                minutes.map(after),
                "{zone} {length}"
            );
        }
    }

    #[test]
    fn parts_within_repeated_hour_occur_twice() {
        let kyiv: Zone = "Europe/Kyiv".parse().expect("a time zone");
        // From 3:00 to 5:00 on 2026-10-25.
        let three = LogTime(1_792_886_400_000);
        let time = three..three.plus(Millis::hours(3));
        let starts =
            daypart_starts(&kyiv, &time, Millis::minutes(45)).expect("the dates are in range");
        let minutes = starts.iter().filter(|start| time.contains(*start));
        let minutes: Vec<_> = minutes.map(|start| start.since(three).0 / 60_000).collect();
        assert_eq!(minutes, [0, 45, 60, 105, 150]);
    }
}
