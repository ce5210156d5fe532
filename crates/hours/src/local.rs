//! Weekly opening hours in a time zone, with holidays and special days.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use acd::rejection::Rejection;
use acd::timetable::Rules;
use jiff::civil::{Date, Weekday};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error as _, MapAccess, Visitor};
use serde::ser::Serializer;
use serde::{Deserialize, Serialize};

use crate::day::DayHours;
use crate::zone::Zone;

/// Weekly opening hours in a time zone, with holidays and special days.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LocalHours {
    /// The time zone in which the local times and dates are interpreted.
    pub time_zone: Zone,
    /// The regular opening periods for each day of the week.
    pub weekly: WeeklyHours,
    /// Dates that are closed all day. An overnight opening period from the previous day ends at
    /// midnight.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub holidays: BTreeSet<Day>,
    /// Dates with special hours, which replace the weekly hours. An overnight opening period from
    /// the previous day keeps its usual closing time. Must not include a holiday.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub special: BTreeMap<Day, DayHours>,
}

impl LocalHours {
    /// Returns the opening periods on `date`, taking holidays and special days into account.
    pub fn of(&self, date: Date) -> &DayHours {
        const CLOSED: &DayHours = &DayHours::CLOSED;
        if self.is_holiday(date) {
            return CLOSED;
        }
        self.special.get(&Day(date)).unwrap_or_else(|| self.weekly.of(date.weekday()))
    }

    /// Returns whether `date` is a holiday.
    pub fn is_holiday(&self, date: Date) -> bool {
        self.holidays.contains(&Day(date))
    }

    /// Returns a day that is listed as both a holiday and a special day, if any.
    pub fn conflicting_day(&self) -> Option<&Day> {
        self.special.keys().find(|day| self.holidays.contains(day))
    }
}

/// The opening periods for each day of the week. An omitted day is closed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WeeklyHours {
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub mon: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub tue: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub wed: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub thu: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub fri: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub sat: DayHours,
    #[serde(skip_serializing_if = "DayHours::is_closed")]
    pub sun: DayHours,
}

impl WeeklyHours {
    /// Returns the opening periods on `weekday`.
    pub fn of(&self, weekday: Weekday) -> &DayHours {
        match weekday {
            Weekday::Monday => &self.mon,
            Weekday::Tuesday => &self.tue,
            Weekday::Wednesday => &self.wed,
            Weekday::Thursday => &self.thu,
            Weekday::Friday => &self.fri,
            Weekday::Saturday => &self.sat,
            Weekday::Sunday => &self.sun,
        }
    }
}

/// A date, written as `"2026-12-25"`. Unquoted TOML dates are also accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Day(pub Date);

/// An error from parsing a date.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is no date: write year, month and day, such as \"2026-12-25\"")]
pub struct InvalidDay {
    text: String,
}

impl FromStr for Day {
    type Err = InvalidDay;

    fn from_str(text: &str) -> Result<Self, InvalidDay> {
        // The library also accepts other ISO 8601 forms; allow only the canonical one.
        let found = text.parse::<Date>().ok().filter(|date| date.to_string() == text);
        found.map(Self).ok_or_else(|| InvalidDay { text: text.chars().take(64).collect() })
    }
}

impl Serialize for Day {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Day {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct DayVisitor;

        impl<'de> Visitor<'de> for DayVisitor {
            type Value = Day;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a date such as \"2026-12-25\"")
            }

            fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Day, E> {
                text.parse().map_err(E::custom)
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Day, A::Error> {
                let date = toml::value::Datetime::deserialize(MapAccessDeserializer::new(map))?;
                date.to_string().parse().map_err(A::Error::custom)
            }
        }

        deserializer.deserialize_any(DayVisitor)
    }
}

impl LocalHours {
    /// Serialises the opening hours to the JSON that the cluster stores.
    ///
    /// # Errors
    ///
    /// Returns `Rejection::OutOfRange` if there are too many holidays and special days.
    pub fn to_stored(&self) -> Result<Rules, Rejection> {
        // Cannot fail: the value has only strings, lists and maps with string keys.
        Rules::new(&serde_json::to_string(self).expect("JSON"))
    }

    /// Parses opening hours from the JSON that the cluster stores.
    ///
    /// # Errors
    ///
    /// Fails if a newer release wrote the JSON in a different format.
    pub fn from_stored(stored: &Rules) -> Result<Self, serde_json::Error> {
        serde_json::from_str(stored.as_str())
    }
}
