//! Interprets a schedule file: converts its entries into each agent's periods on duty.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;
use std::sync::LazyLock;

use acd::time::{LogTime, Millis};
use centre_file::text_table::ROWS_MAX;
use hours::Zone;
use i18n::{fold, tr};
use jiff::ToSpan;
use jiff::civil::{Date, Time};
use workforce::shift::{Period, Periods};

use super::cells::tables;
use super::layout::{Entry, Layout};
use super::times::{DateOrder, Moment, parse_moment};
use crate::failure::{ErrorCode, Failure};
use crate::text::sanitise;

const BYTES_MAX: u64 = 100 << 20;
/// The most bad rows that an error lists.
const ERRORS_LISTED_MAX: usize = 5;
/// The longest activity. A longer one is a typing error, unless the agent is off duty.
const SHIFT_MAX: Millis = Millis::hours(24);
/// The longest shift that is assumed to end on the next day. `9:00` to `5:00` is a typing error.
const NIGHT_SHIFT_MAX: Millis = Millis::hours(18);
/// The longest period that one file covers. A mistyped year must not replace all later shifts.
const SPAN_DAYS_MAX: u64 = 400;

/// Words that mark an activity in which the agent takes no contacts.
const OFF_DUTY: &str = "break,lunch,meal,training,coaching,meeting,vacation,holiday,leave,pto,sick,absent,off,offline,перерва,обід,навчання,нарада,відпустка,лікарняний,вихідний,перерыв,обед,обучение,совещание,отпуск,больничный,выходной";

/// The contents of a schedule file.
#[derive(Debug, PartialEq)]
pub struct ScheduleFile<A> {
    /// The periods in which each agent takes contacts.
    pub agents: BTreeMap<A, Periods>,
    /// The whole days that the rows start on.
    pub days: Period,
    /// The activities, each with whether agents take contacts in it.
    pub activities: BTreeMap<String, bool>,
}

/// Reads a CSV or XLSX schedule. Times are in `zone`, unless a row names another. `find_agent`
/// resolves a name, or explains why it cannot.
///
/// # Errors
///
/// Fails if the file is unreadable or any row is invalid. The error names the rows.
pub fn read_schedule<A: Ord>(
    path: &Path,
    zone: &Zone,
    find_agent: impl Fn(&str) -> Result<A, String>,
) -> Result<ScheduleFile<A>, Failure> {
    let mut bytes = Vec::new();
    let read =
        std::fs::File::open(path).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes));
    let parsed = match read.map_err(|error| Failure::read_failed(path, &error))? as u64 {
        ..=BYTES_MAX => parse(&bytes, zone, find_agent),
        _ => Err(tr!("schedule-file-too-large", megabytes = BYTES_MAX >> 20, rows = ROWS_MAX)),
    };
    parsed.map_err(|why| {
        let (what, why) =
            (tr!("schedule-file-invalid", file = path.display()), sanitise(&why).into_owned());
        Failure::new(ErrorCode::ScheduleFile, what, why, tr!("schedule-file-invalid-remedy"))
    })
}

/// Folds a name and sorts its words, so that `Bondar, Olha` equals `Olha Bondar`.
pub fn name_key(name: &str) -> String {
    let name = fold(name).replace(',', " ");
    let mut words: Vec<_> = name.split_whitespace().collect();
    words.sort_unstable();
    words.join(" ")
}

pub(super) fn parse<A: Ord>(
    bytes: &[u8],
    zone: &Zone,
    find_agent: impl Fn(&str) -> Result<A, String>,
) -> Result<ScheduleFile<A>, String> {
    let too_large = || tr!("schedule-file-too-large", megabytes = BYTES_MAX >> 20, rows = ROWS_MAX);
    let (mut schedules, mut rows) = (Vec::new(), 0);
    for table in tables(bytes)? {
        let table = table?;
        let Some(layout) = Layout::detect(&table) else { continue };
        rows += table.rows.len();
        if rows > ROWS_MAX {
            return Err(too_large());
        }
        if layout.is_truncated() {
            return Err(tr!("schedule-too-many-shifts").into());
        }
        if let Some(row) = table.unclosed_quote {
            return Err(tr!("schedule-row-error", row, why = tr!("schedule-quote-unclosed")));
        }
        let is_text = table.sheet.is_none();
        schedules.push((layout, table));
        if is_text {
            break;
        }
    }
    if schedules.is_empty() {
        return Err(tr!("schedule-header-missing").into());
    }
    let entries = schedules.iter().flat_map(|(layout, table)| layout.entries(table));
    let entries: Vec<_> = entries.take(ROWS_MAX + 1).collect();
    if entries.len() > ROWS_MAX {
        return Err(too_large());
    }
    EntryReader { order: date_order(&entries)?, zone }.read(&entries, find_agent)
}

/// Determines whether day or month comes first: by a date that is valid only one way, or else by the
/// order that keeps the dates closer together.
fn date_order(entries: &[Entry<'_>]) -> Result<DateOrder, String> {
    let texts =
        || entries.iter().map(|it| (it, if it.date.is_empty() { it.from } else { it.date }));
    let [day_first, month_first] = [DateOrder::DayFirst, DateOrder::MonthFirst].map(|order| {
        let dates: Vec<Date> =
            texts().filter_map(|(_, text)| parse_moment(text, order)?.date).collect();
        let span = dates
            .iter()
            .min()
            .zip(dates.iter().max())
            .map(|(first, last)| (*last - *first).get_days());
        (dates.len(), std::cmp::Reverse(span))
    });
    let is_ambiguous = |text: &str| {
        parse_moment(text, DateOrder::DayFirst) != parse_moment(text, DateOrder::MonthFirst)
    };
    match texts().find(|(_, text)| is_ambiguous(text)) {
        Some((entry, text)) if day_first == month_first => {
            Err(entry.locate(tr!("schedule-date-ambiguous", row = entry.row, text)))
        }
        _ if month_first > day_first => Ok(DateOrder::MonthFirst),
        _ => Ok(DateOrder::DayFirst),
    }
}

fn is_off_duty(activity: &str) -> bool {
    static WORDS: LazyLock<Vec<String>> = LazyLock::new(|| OFF_DUTY.split(',').map(fold).collect());
    let activity = fold(activity);
    activity.split(|c: char| !c.is_alphabetic()).any(|word| WORDS.iter().any(|known| known == word))
}

/// One agent's shifts, breaks and absences.
#[derive(Default)]
struct Activities {
    shifts: Vec<Period>,
    breaks: Vec<Break>,
    /// Whole days off. They cancel the shifts that start on them, but not the end of a night shift.
    days_off: Vec<Period>,
}

/// An interpreted entry.
enum Activity {
    Shift(Period),
    Break(Break),
    DaysOff(Period),
}

/// A part of a day in which an agent takes no contacts.
struct Break {
    period: Period,
    /// If the break is given by times of day: the next midnight, and the same times after it.
    next_day: Option<(LogTime, Period)>,
}

impl Activities {
    /// Adds `activity`, and returns its start.
    fn add(&mut self, activity: Activity) -> LogTime {
        let (Activity::Shift(period)
        | Activity::DaysOff(period)
        | Activity::Break(Break { period, .. })) = &activity;
        let start = period.start;
        match activity {
            Activity::Shift(period) => self.shifts.push(period),
            Activity::Break(pause) => self.breaks.push(pause),
            Activity::DaysOff(period) => self.days_off.push(period),
        }
        start
    }
}

impl Break {
    /// Returns the break's period on the next day, if a night shift in `shifts` is still running then.
    fn after_midnight(&self, shifts: &Periods) -> Option<Period> {
        let (midnight, later) = self.next_day.clone()?;
        let night = LogTime(midnight.0.saturating_sub(1))..later.end;
        (shifts.length_within(night.clone()) == night.end.since(night.start)).then_some(later)
    }
}

/// Subtracts each agent's breaks and days off from the shifts.
///
/// A night shift's break after midnight has either its calendar date or the date of its shift. The
/// file is taken to use the latter if any of its breaks lies within a shift only that way.
fn periods_on_duty<A: Ord>(agents: BTreeMap<A, Activities>) -> BTreeMap<A, Periods> {
    let agents = agents.into_iter().map(|(agent, Activities { mut shifts, breaks, days_off })| {
        let days_off = Periods::from_iter(days_off);
        shifts.retain(|it| {
            days_off.length_within(it.start..it.start.plus(Millis(1))) == Millis::ZERO
        });
        (agent, Periods::from_iter(shifts), breaks)
    });
    let agents: Vec<_> = agents.collect();
    let uses_shift_dates = agents.iter().any(|(_, shifts, breaks)| {
        breaks.iter().any(|it| {
            shifts.length_within(it.period.clone()) == Millis::ZERO
                && it.after_midnight(shifts).is_some()
        })
    });
    let net = agents.into_iter().map(|(agent, shifts, breaks)| {
        let breaks = breaks
            .into_iter()
            .map(|it| it.after_midnight(&shifts).filter(|_| uses_shift_dates).unwrap_or(it.period));
        (agent, shifts.without(&breaks.collect()))
    });
    net.collect()
}

struct EntryReader<'a> {
    order: DateOrder,
    zone: &'a Zone,
}

impl EntryReader<'_> {
    fn read<A: Ord>(
        &self,
        entries: &[Entry<'_>],
        find_agent: impl Fn(&str) -> Result<A, String>,
    ) -> Result<ScheduleFile<A>, String> {
        let mut agents: BTreeMap<A, Activities> = BTreeMap::new();
        let (mut activities, mut errors, mut starts) = (BTreeMap::new(), Vec::new(), Vec::new());
        let mut last_bad_row = None;
        for entry in entries {
            let is_work = *activities
                .entry(entry.activity.to_owned())
                .or_insert_with(|| !is_off_duty(entry.activity));
            let agent = find_agent(entry.agent);
            match agent.and_then(|agent| Ok((agent, self.activity(entry, is_work)?))) {
                Ok((agent, activity)) => {
                    let own = agents.entry(agent).or_default();
                    starts.extend(activity.map(|activity| (own.add(activity), entry)));
                }
                // A row of a grid has several entries.
                Err(_) if last_bad_row == Some((entry.sheet, entry.row)) => {}
                Err(why) => {
                    last_bad_row = Some((entry.sheet, entry.row));
                    errors.push(entry.error(&why));
                }
            }
        }
        if errors.len() > ERRORS_LISTED_MAX {
            let more = errors.split_off(ERRORS_LISTED_MAX).len();
            errors.push(tr!("schedule-more-errors", more));
        }
        if !errors.is_empty() {
            return Err(errors.join("; "));
        }
        activities.remove("");
        Ok(ScheduleFile { days: self.days(starts)?, agents: periods_on_duty(agents), activities })
    }

    /// Returns the whole days from the first to the last of `starts`.
    fn days(&self, mut starts: Vec<(LogTime, &Entry<'_>)>) -> Result<Period, String> {
        starts.sort_by_key(|(start, _)| *start);
        let (Some(&(first, earliest)), Some(&(last, latest))) = (starts.first(), starts.last())
        else {
            return Err(tr!("schedule-no-shifts").into());
        };
        if last.since(first) > Millis::days(SPAN_DAYS_MAX) {
            let median = starts[(starts.len() - 1) / 2].0;
            let outlier = if median.since(first) > last.since(median) { earliest } else { latest };
            return Err(outlier.error(&tr!("schedule-span-too-long", days = SPAN_DAYS_MAX)));
        }
        let day_start = |at: LogTime, later: i8| {
            let date = self.zone.date_at(at).ok()?.saturating_add(later.days());
            self.zone.opening_instant(date.into()).ok()
        };
        let days = day_start(first, 0).zip(day_start(last, 1)).map(|(start, end)| start..end);
        days.ok_or(tr!("schedule-no-shifts").into())
    }

    /// Interprets an entry. A day off without a date has no activity.
    fn activity(&self, entry: &Entry<'_>, is_work: bool) -> Result<Option<Activity>, String> {
        let moment = |text: &str| {
            parse_moment(text, self.order).ok_or_else(|| tr!("schedule-time-invalid", text))
        };
        let date_in = |text: &str| match text {
            "" => Ok(None),
            text => moment(text).map(|it| it.date),
        };
        let (date, end_date) = (date_in(entry.date)?, date_in(entry.end_date)?);
        let zone = match entry.zone {
            "" => self.zone.clone(),
            name => name.parse().map_err(|_| tr!("schedule-zone-invalid", name))?,
        };
        let instant = |date: Date, Moment { minute, offset, .. }: Moment| {
            let local = date
                .to_datetime(Time::midnight())
                .saturating_add(i64::from(minute.unwrap_or(0)).minutes());
            let exact = offset.and_then(|offset| offset.to_timestamp(local).ok());
            exact
                .map(|at| LogTime(at.as_millisecond().cast_unsigned()))
                .or(zone.opening_instant(local).ok())
                .unwrap_or_default()
        };
        let next = |date: Date| date.saturating_add(1.day());
        let midnight =
            |date: Date| instant(date, Moment { date: None, minute: None, offset: None });
        let Entry { from, to, .. } = *entry;
        if from.is_empty() && to.is_empty() || to.len() <= from.len() && is_off_duty(from) {
            let period = date.map(|date| midnight(date)..midnight(next(end_date.unwrap_or(date))));
            return Ok(period.map(Activity::DaysOff));
        }
        let (from, to) = (moment(from)?, moment(to)?);
        let date = from.date.or(date).ok_or(tr!("schedule-date-missing"))?;
        let (start, end_date) = (instant(date, from), to.date.or(end_date));
        let is_overnight = end_date.is_none() && to.minute < from.minute;
        let end = match end_date {
            // An absence includes its last day.
            Some(last) if to.minute.is_none() && !is_work => instant(next(last), to),
            Some(last) => instant(last, to),
            None if is_overnight => instant(next(date), to),
            None => instant(date, to),
        };
        let next_day = (from.date.is_none() && end_date.is_none() && !is_overnight)
            .then(|| (midnight(next(date)), instant(next(date), from)..instant(next(date), to)));
        match end.since(start) {
            Millis::ZERO => Err(tr!("schedule-end-before-start").into()),
            length if is_overnight && length > NIGHT_SHIFT_MAX => {
                Err(tr!("schedule-night-shift-too-long").into())
            }
            length if is_work && length > SHIFT_MAX => Err(tr!("schedule-shift-too-long").into()),
            _ if is_work => Ok(Some(Activity::Shift(start..end))),
            _ if from.minute.or(to.minute).is_none() => Ok(Some(Activity::DaysOff(start..end))),
            _ => Ok(Some(Activity::Break(Break { period: start..end, next_day }))),
        }
    }
}
