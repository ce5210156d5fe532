//! Converts the cells of one row into shifts, breaks and days off.

use std::collections::{BTreeMap, BTreeSet};

use acd::time::{LogTime, Millis};
use hours::Zone;
use i18n::{fold, tr};
use jiff::civil::Date;
use spreadsheet::{Row, Value, excerpt};

use super::activities::{ActivityDecision, read_cancellation};
use super::breaks;
use super::columns::Meaning;
use super::dates::DateReader;
use super::duty::Activity;
use super::errors::{Location, RowError};
use super::layout::{Layout, positions, time_text};
use super::placement::{Day, Interval};
use super::ranges::{
    ActivityKind, has_range, has_unknown_word, is_blank, is_known_work, parse_ranges,
};
use super::times::DateOrder;

/// The most names of activities that a plan lists.
const ACTIVITY_NAMES_MAX: usize = 1_000;
const DAY_SECONDS: u32 = 86_400;

/// The contents of one row.
#[derive(Default)]
pub(super) struct RowDuty {
    pub activities: Vec<Activity>,
    /// An instant on each day that the row replaces.
    pub starts: Vec<LogTime>,
    pub is_cancelled: bool,
}

/// The times of one agent and day.
struct DayCells {
    /// The kind that the activity columns give to all ranges.
    kind: ActivityKind,
    intervals: Vec<Interval>,
    is_day_off: bool,
}

/// Decides whether `8:00-1:00` ends at night, from the other times in the file.
#[derive(Default)]
pub(super) struct ClockEvidence {
    /// Whether a time such as `17:00` has been read.
    pub is_24_hour: bool,
    /// Whether a shift was rejected before such a time was read.
    pub was_needed: bool,
}

impl ClockEvidence {
    /// Marks the end of `interval`, written as `end`, as a 24-hour time if the file has such times.
    fn apply(&mut self, mut interval: Interval, end: &str) -> Interval {
        let Interval { from, to, kind, .. } = interval;
        self.is_24_hour |=
            [from, to].iter().any(|it| !it.has_meridiem && it.minute >= Some(13 * 60));
        // People write `10-2` for an afternoon even beside `9-17`.
        if kind == ActivityKind::Work
            && to.date.is_none()
            && to.minute < from.minute
            && interval.lacks_meridiem()
            && end.len() > 2
        {
            interval.to.is_padded = self.is_24_hour;
            self.was_needed |= !self.is_24_hour;
        }
        interval
    }
}

pub(super) struct RowReader<'a> {
    zone: &'a Zone,
    pub dates: DateReader,
    pub activities: BTreeMap<String, ActivityKind>,
    /// The unknown activities of the rows that were read as work.
    pub unknown_activities: BTreeSet<String>,
    /// The activities that are known to be work, as a cache.
    known_work: BTreeSet<String>,
    decisions: &'a [ActivityDecision],
    /// The number of breaks that were placed in the middle of their shifts.
    pub untimed_breaks: usize,
    pub clock: ClockEvidence,
    location: Location,
}

impl<'a> RowReader<'a> {
    pub fn new(zone: &'a Zone, order: DateOrder, decisions: &'a [ActivityDecision]) -> Self {
        Self {
            zone,
            dates: DateReader::new(order),
            activities: BTreeMap::new(),
            unknown_activities: BTreeSet::new(),
            known_work: BTreeSet::new(),
            decisions,
            untimed_breaks: 0,
            clock: ClockEvidence::default(),
            location: Location::default(),
        }
    }

    pub fn read(
        &mut self,
        layout: &Layout,
        row: &Row,
        location: Location,
    ) -> Result<RowDuty, RowError> {
        self.location = location;
        let text = |meaning| {
            positions(&layout.columns, meaning)
                .next()
                .map(|at| time_text(row, at))
                .unwrap_or_default()
        };
        let zone = match &*text(Meaning::Zone) {
            "" => layout.zone.as_ref().unwrap_or(self.zone).clone(),
            name => name.parse().map_err(|_| RowError {
                kind: tr!("schedule-kind-zone"),
                message: tr!("schedule-zone-invalid", name = excerpt(name)),
            })?,
        };
        let mut duty = RowDuty::default();
        if layout.days.is_empty() {
            let dates = (self.date(&text(Meaning::Date))?, self.date(&text(Meaning::EndDate))?);
            self.read_day(layout, row, &layout.columns, dates, &zone, &mut duty)?;
        }
        let mut outcome = Ok(());
        for (date, columns) in &layout.days {
            let dates = (self.date(date)?, None);
            let columns = [&layout.columns[..], &columns[..]].concat();
            outcome = outcome.and(self.read_day(layout, row, &columns, dates, &zone, &mut duty));
            // A later day may show that the file uses the 24-hour clock.
            if outcome.is_err() && (self.clock.is_24_hour || !self.clock.was_needed) {
                break;
            }
        }
        outcome.map(|()| duty)
    }

    fn date(&mut self, text: &str) -> Result<Option<Date>, RowError> {
        if text.is_empty() { Ok(None) } else { Ok(self.dates.parse(text, self.location)?.date) }
    }

    /// Classifies an activity as at least `least`, and records its name for the plan.
    fn classify(&mut self, name: &str, least: ActivityKind) -> ActivityKind {
        if is_blank(name) {
            return ActivityKind::Work;
        }
        if let Some(kind) = self.activities.get(name) {
            return least.max(*kind);
        }
        let name = excerpt(name);
        let kind = self.decision(&name).unwrap_or_else(|| ActivityKind::of(&name)).max(least);
        if self.activities.len() < ACTIVITY_NAMES_MAX {
            self.activities.insert(name, kind);
        }
        kind
    }

    fn decision(&self, name: &str) -> Option<ActivityKind> {
        let name = fold(name);
        self.decisions.iter().rfind(|it| it.name == name).map(|it| it.kind)
    }

    /// Records the activity of a row that is read as work, unless it is known to be work.
    fn check_work(&mut self, name: &str) {
        if is_blank(name)
            || self.known_work.contains(name)
            || self.unknown_activities.contains(name)
        {
            return;
        }
        let name = excerpt(name);
        let is_known = self.decision(&name).is_some() || is_known_work(&name);
        let names = if is_known { &mut self.known_work } else { &mut self.unknown_activities };
        if names.len() < ACTIVITY_NAMES_MAX {
            names.insert(name);
        }
    }

    fn read_day(
        &mut self,
        layout: &Layout,
        row: &Row,
        columns: &[(usize, Meaning)],
        (date, end_date): (Option<Date>, Option<Date>),
        zone: &Zone,
        duty: &mut RowDuty,
    ) -> Result<(), RowError> {
        let mut kind = ActivityKind::Work;
        for (at, meaning) in columns {
            kind = kind.max(match meaning {
                Meaning::Activity => self.classify(row.cell(*at), ActivityKind::Work),
                Meaning::Absence => self.classify(row.cell(*at), ActivityKind::Absence),
                Meaning::Cancelled => read_cancellation(row, *at)?,
                _ => ActivityKind::Work,
            });
        }
        let mut cells = DayCells { kind, intervals: Vec::new(), is_day_off: false };
        self.read_times(row, columns, [Meaning::From, Meaning::To, Meaning::Shift], &mut cells)?;
        if let [only] = &mut cells.intervals[..] {
            only.to.date = only.to.date.or(end_date);
        }
        let has_times = !cells.intervals.is_empty();
        // In a list, an unknown activity without times is a kind of leave.
        let names_leave = || {
            positions(columns, Meaning::Date).next().is_some()
                && positions(columns, Meaning::Activity).map(|at| row.cell(at)).any(|name| {
                    has_unknown_word(name) && !is_known_work(name) && self.decision(name).is_none()
                })
        };
        let is_day_off =
            !has_times && (cells.is_day_off || kind == ActivityKind::Absence || names_leave());
        let Some(date) = cells.intervals.first().and_then(|it| it.from.date).or(date) else {
            return if has_times { Err(tr!("schedule-date-missing").into()) } else { Ok(()) };
        };
        duty.is_cancelled |= kind == ActivityKind::Cancelled;
        cells.intervals.retain(|it| it.kind != ActivityKind::Cancelled);
        let (mut break_length, first) = (Millis::ZERO, duty.activities.len());
        if cells.intervals.iter().any(|it| it.kind == ActivityKind::Work) {
            positions(columns, Meaning::Activity).for_each(|at| self.check_work(row.cell(at)));
            for at in positions(columns, Meaning::Break) {
                break_length.0 += breaks::read_length(layout, row, at)?.0;
            }
            cells.kind = ActivityKind::Pause;
            self.read_times(
                row,
                columns,
                [Meaning::BreakFrom, Meaning::BreakTo, Meaning::Break],
                &mut cells,
            )?;
        }
        let day = Day { date, zone };
        // An empty cell is no day off, because another row may have the agent's shift.
        if is_day_off && kind != ActivityKind::Cancelled {
            duty.activities.push(Activity::DaysOff(day.until(end_date.unwrap_or(date))));
        }
        duty.starts.push(day.place(&mut cells.intervals, &mut duty.activities)?);
        // Beside the times of a break, or a split shift, the length only repeats those times.
        if let ([Activity::Shift(shift)], 1..) = (&duty.activities[first..], break_length.0) {
            let pause = breaks::centred(shift, break_length)?;
            duty.activities.push(pause);
            self.untimed_breaks += 1;
        }
        Ok(())
    }

    /// Reads the pairs of `start` and `end` columns, and the columns of `ranges`.
    fn read_times(
        &mut self,
        row: &Row,
        columns: &[(usize, Meaning)],
        [start, end, ranges]: [Meaning; 3],
        cells: &mut DayCells,
    ) -> Result<(), RowError> {
        let mut ends = positions(columns, end);
        for at in positions(columns, start) {
            let to = ends.next().map(|at| match row.value(at) {
                // A spreadsheet computes the end of a night shift as 30:00.
                Some(Value::Time(seconds))
                    if (DAY_SECONDS + 60..2 * DAY_SECONDS).contains(&seconds) =>
                {
                    Value::Time(seconds - DAY_SECONDS).to_string().into()
                }
                _ => time_text(row, at),
            });
            let (from, to) = (time_text(row, at), to.unwrap_or_default());
            if is_blank(&from) && is_blank(&to) {
                continue;
            }
            match (self.dates.parse(&from, self.location), self.dates.parse(&to, self.location)) {
                // Exports write a missing break as 0:00 to 0:00.
                (Ok(from), Ok(to)) if from == to && start == Meaning::BreakFrom => {}
                (Ok(from), Ok(until)) => {
                    let interval =
                        Interval { from, to: until, kind: cells.kind, is_labelled: false };
                    cells.intervals.push(self.clock.apply(interval, &to));
                }
                // A word such as `off`, or a range, replaces both times.
                (Err(_), Err(_))
                    if is_blank(&to)
                        || from == to
                        || !to.contains(char::is_numeric) && !is_blank(&from) =>
                {
                    self.read_ranges(&from, cells)?;
                }
                (Err(error), _) | (_, Err(error)) => return Err(error),
            }
        }
        if ends.any(|at| !is_blank(row.cell(at))) {
            return Err(tr!("schedule-start-missing").into());
        }
        positions(columns, ranges)
            .filter(|at| ranges != Meaning::Break || has_range(row.cell(*at)))
            .try_for_each(|at| self.read_ranges(row.cell(at), cells))
    }

    fn read_ranges(&mut self, cell: &str, cells: &mut DayCells) -> Result<(), RowError> {
        if is_blank(cell) {
            return Ok(());
        }
        let Some(ranges) = parse_ranges(cell) else {
            let name = excerpt(cell);
            let kind = self.decision(&name).unwrap_or_else(|| ActivityKind::of(&name));
            cells.is_day_off |= kind == ActivityKind::Absence;
            return match kind {
                ActivityKind::Work => Err(RowError::invalid_time(cell)),
                _ if has_range(cell) || cell.contains(':') && cell.contains(char::is_numeric) => {
                    Err(tr!("schedule-break-unclear").into())
                }
                _ => Ok(()),
            };
        };
        for range in &ranges {
            let named = self.classify(&range.label, ActivityKind::Work);
            // `9-17 EST`, `9-18, brk 13-14` and `9-17 (off site)` must not be guessed.
            let is_only_shift = ranges.len() == 1 && cell.starts_with(char::is_numeric);
            if (named == ActivityKind::Work || is_only_shift) && has_unknown_word(&range.label) {
                return Err(tr!("schedule-break-unclear").into());
            }
            let mut parse = |text| {
                self.dates.parse(text, self.location).map_err(|_| RowError::invalid_time(cell))
            };
            let (from, to) = (parse(range.from)?, parse(range.to)?);
            let (kind, is_labelled) = (cells.kind.max(named), !range.label.is_empty());
            cells
                .intervals
                .push(self.clock.apply(Interval { from, to, kind, is_labelled }, range.to));
        }
        Ok(())
    }
}
