//! `[[calendar]]`: opening hours in local time, or as instants.
//!
//! ```toml
//! [[calendar]]
//! id = "office"
//! name = "Office hours"
//! time_zone = "Europe/Kyiv"
//! holidays = ["2026-12-25"]
//! special = { "2026-12-31" = ["09:00-12:00"] }
//!
//! [calendar.weekly]
//! mon = ["09:00-13:00", "14:00-18:00"]
//! fri = ["09:00-13:00", "22:00-02:00"]
//! ```

use std::collections::{BTreeMap, BTreeSet};

use acd::config::{Calendar, CalendarOptions, Interval, WholeCalendar};
use acd::ids::CalendarId;
use acd::rejection::Rejection;
use acd::text::Label;
use hours::{Day, DayHours, LocalHours, WeeklyHours, Zone};
use i18n::tr;
use jiff::civil::Date;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize};

use crate::text::{Instant, Text};

/// A named set of opening hours.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "CalendarFields", into = "CalendarFields")]
pub struct CalendarEntry {
    pub id: Text<CalendarId>,
    /// The display name.
    pub name: Text<Label>,
    pub hours: OpeningHours,
}

#[derive(Clone, Debug, PartialEq)]
pub enum OpeningHours {
    /// Hours in local time.
    Local(LocalHours),
    /// Opening hours as absolute intervals, as the state machine stores them. A running centre
    /// reports only this form.
    Instants(InstantHours),
}

/// Deserialises holidays, rejecting duplicates.
fn holidays<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeSet<Day>, D::Error> {
    let mut found = BTreeSet::new();
    for day in Vec::<Day>::deserialize(deserializer)? {
        if !found.insert(day) {
            return Err(D::Error::custom(tr!("config-duplicate-entry", entry = day.0)));
        }
    }
    Ok(found)
}

/// Opening hours as absolute intervals, complete up to `covers_until`.
#[derive(Clone, Debug, PartialEq)]
pub struct InstantHours {
    /// The end of the covered period. After it, the queue is treated as open.
    pub covers_until: Instant,
    /// Sorted, non-overlapping intervals during which the queue is open.
    pub open: Vec<OpenEntry>,
}

/// An interval of opening hours, such as
/// `{ from = "2027-02-01T07:00:00Z", to = "2027-02-01T22:00:00Z" }`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenEntry {
    /// The start, inclusive.
    pub from: Instant,
    /// The end, exclusive.
    pub to: Instant,
}

/// Deserialises intervals, which must be sorted, non-overlapping and non-empty.
fn in_order<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<OpenEntry>, D::Error> {
    let open = Vec::<OpenEntry>::deserialize(deserializer)?;
    if let Some(at) = open.iter().position(|entry| entry.to.0 <= entry.from.0) {
        return Err(D::Error::custom(tr!("calendar-interval-reversed", number = at + 1)));
    }
    if let Some(at) = open.windows(2).position(|pair| pair[1].from.0 < pair[0].to.0) {
        let (first, second) = (at + 1, at + 2);
        let error = tr!("calendar-intervals-overlap", second, first);
        return Err(D::Error::custom(error));
    }
    Ok(open)
}

impl InstantHours {
    /// Builds the calendar for `entry` with these hours.
    pub(super) fn to_config(&self, entry: &CalendarEntry) -> Result<Calendar, Rejection> {
        let interval = |open: &OpenEntry| Interval { start: open.from.0, end: open.to.0 };
        Calendar {
            id: entry.id.0.clone(),
            name: entry.name.0.clone(),
            open: self.open.iter().map(interval).collect(),
            covers_until: self.covers_until.0,
        }
        .normalise()
    }
}

impl CalendarEntry {
    /// Converts a configured calendar to its file entry, with the hours as absolute intervals. The
    /// local-time schedule from which they were compiled is compared separately.
    pub(super) fn from_object(calendar: &WholeCalendar) -> Self {
        // Destructure exhaustively so that a new field cannot be missed.
        let WholeCalendar { config, rules: _, options: CalendarOptions {} } = calendar;
        let Calendar { id, name, open, covers_until } = config;
        let entry = |interval: &Interval| OpenEntry {
            from: Instant(interval.start),
            to: Instant(interval.end),
        };
        Self {
            id: Text(id.clone()),
            name: Text(name.clone()),
            hours: OpeningHours::Instants(InstantHours {
                covers_until: Instant(*covers_until),
                open: open.iter().map(entry).collect(),
            }),
        }
    }

    /// Validates everything that is independent of the current time.
    pub(super) fn validate(&self) -> Result<(), Rejection> {
        match &self.hours {
            OpeningHours::Instants(hours) => hours.to_config(self).map(drop),
            OpeningHours::Local(hours) => match hours.conflicting_day() {
                Some(_) => {
                    Err(Rejection::InvalidConfig { what: tr!("calendar-holiday-special-conflict") })
                }
                None => Ok(()),
            },
        }
    }
}

/// All fields that a `[[calendar]]` can have.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct CalendarFields {
    id: Text<CalendarId>,
    name: Text<Label>,
    #[serde(skip_serializing_if = "Option::is_none")]
    covers_until: Option<Instant>,
    #[serde(default, deserialize_with = "in_order", skip_serializing_if = "Vec::is_empty")]
    open: Vec<OpenEntry>,
    #[serde(skip_serializing_if = "Option::is_none")]
    time_zone: Option<Zone>,
    #[serde(default, deserialize_with = "holidays", skip_serializing_if = "BTreeSet::is_empty")]
    holidays: BTreeSet<Day>,
    #[serde(skip_serializing_if = "Option::is_none")]
    weekly: Option<WeeklyHours>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    special: BTreeMap<Day, DayHours>,
}

/// An inconsistent combination of `[[calendar]]` fields.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
enum CalendarConflict {
    #[error(
        "{}",
        tr!(
            "calendar-hours-missing",
            id
        )
    )]
    NoHours { id: String },
    #[error(
        "{}",
        tr!(
            "calendar-hours-mixed",
            id
        )
    )]
    Both { id: String },
    #[error("{}", tr!("calendar-field-missing", id, field))]
    Missing { id: String, field: &'static str },
    #[error("{}", tr!("calendar-date-conflict", id, date))]
    TwoKinds { id: String, date: Date },
}

impl TryFrom<CalendarFields> for CalendarEntry {
    type Error = CalendarConflict;

    fn try_from(fields: CalendarFields) -> Result<Self, CalendarConflict> {
        let CalendarFields { id, name, covers_until, open, time_zone, holidays, weekly, special } =
            fields;
        let entry = || id.0.as_str().to_owned();
        let is_local =
            time_zone.is_some() || weekly.is_some() || !(holidays.is_empty() && special.is_empty());
        let hours = match (covers_until, is_local) {
            (Some(_), true) => return Err(CalendarConflict::Both { id: entry() }),
            (None, true) if !open.is_empty() => return Err(CalendarConflict::Both { id: entry() }),
            (None, false) => return Err(CalendarConflict::NoHours { id: entry() }),
            (Some(covers_until), false) => {
                OpeningHours::Instants(InstantHours { covers_until, open })
            }
            (None, true) => {
                let missing = |field| CalendarConflict::Missing { id: entry(), field };
                let time_zone = time_zone.ok_or_else(|| missing("time_zone"))?;
                // Without weekly hours the queue would never open.
                let weekly = weekly.ok_or_else(|| missing("[calendar.weekly]"))?;
                let hours = LocalHours { time_zone, weekly, holidays, special };
                if let Some(day) = hours.conflicting_day() {
                    return Err(CalendarConflict::TwoKinds { id: entry(), date: day.0 });
                }
                OpeningHours::Local(hours)
            }
        };
        Ok(Self { id, name, hours })
    }
}

impl From<CalendarEntry> for CalendarFields {
    fn from(entry: CalendarEntry) -> Self {
        let CalendarEntry { id, name, hours } = entry;
        let mut fields = Self {
            id,
            name,
            covers_until: None,
            open: Vec::new(),
            time_zone: None,
            holidays: BTreeSet::new(),
            weekly: None,
            special: BTreeMap::new(),
        };
        match hours {
            OpeningHours::Local(hours) => {
                fields.time_zone = Some(hours.time_zone);
                fields.holidays = hours.holidays;
                fields.weekly = Some(hours.weekly);
                fields.special = hours.special;
            }
            OpeningHours::Instants(hours) => {
                fields.covers_until = Some(hours.covers_until);
                fields.open = hours.open;
            }
        }
        fields
    }
}

#[cfg(test)]
mod tests;
