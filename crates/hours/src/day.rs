//! The opening hours of one day, in their written form: `["09:00-13:00", "14:00-18:00"]`.

use std::fmt;
use std::str::FromStr;

use acd::limits;
use serde::de::{Deserialize, Deserializer, Error as _};
use serde::ser::{Serialize, Serializer};

/// Number of local days for which opening hours are compiled in advance, including the day of
/// compilation.
pub const COMPILED_DAYS: u16 = 400;

/// Minutes in a 24-hour day.
pub(crate) const DAY_MINUTES: u16 = 24 * 60;

/// Maximum number of opening periods per day, chosen so that `COMPILED_DAYS` days stay within a
/// calendar's limit on intervals.
const OPENINGS_PER_DAY_MAX: usize = limits::CALENDAR_INTERVALS_MAX / COMPILED_DAYS as usize;

/// An opening period: a half-open range of local time, such as `"09:00-13:00"`.
///
/// An end time earlier than the start time is on the next day, as in `"22:00-02:00"`. The end of
/// the day is written `24:00`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Opening {
    /// The opening time in minutes since local midnight; less than [`DAY_MINUTES`].
    from: u16,
    /// The closing time in minutes since local midnight; at most [`DAY_MINUTES`], and different
    /// from the opening time.
    to: u16,
}

/// An error from parsing opening hours.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidHours {
    /// The text is not of the form `HH:MM-HH:MM`, or a time is out of range.
    #[error(
        "{text:?} are no opening hours: write HH:MM-HH:MM, from 00:00 to 24:00, such as \
         \"09:00-18:00\" or, over midnight, \"22:00-02:00\""
    )]
    Malformed {
        /// The text that could not be parsed, truncated if it is long.
        text: String,
    },
    /// An opening period has equal start and end times.
    #[error("{opening} ends when it begins: leave it out, or write 00:00-24:00 for a whole day")]
    Empty {
        /// The opening period whose start and end times are equal.
        opening: Opening,
    },
    /// Two opening periods of a day overlap or are out of order.
    #[error(
        "{second} begins before {first} is over: write the openings of a day in order, without \
         overlap"
    )]
    Overlap {
        /// Of the two conflicting opening periods, the one listed first.
        first: Opening,
        /// Of the two conflicting opening periods, the one listed second.
        second: Opening,
    },
    /// A day has more than the maximum number of opening periods.
    #[error("{count} openings in a day: write at most {OPENINGS_PER_DAY_MAX}")]
    TooMany {
        /// Number of opening periods listed for the day.
        count: usize,
    },
}

impl Opening {
    /// Returns the opening time, in minutes since local midnight.
    pub fn from(self) -> u16 {
        self.from
    }

    /// Returns the closing time, in minutes since the start of the day on which the period opens.
    /// Exceeds 24 hours if the period spans midnight.
    pub fn end_minute(self) -> u16 {
        if self.to < self.from { self.to + DAY_MINUTES } else { self.to }
    }
}

/// Parses a time of day in `HH:MM` format, at most 24:00, into minutes since midnight.
fn parse_time_of_day(text: &str) -> Option<u16> {
    let (hours, minutes) = text.split_once(':')?;
    let number = |text: &str| {
        let proper = text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_digit());
        text.parse::<u16>().ok().filter(|_| proper)
    };
    let (hours, minutes) = (number(hours)?, number(minutes)?);
    let at = hours * 60 + minutes;
    (minutes < 60 && at <= DAY_MINUTES).then_some(at)
}

impl FromStr for Opening {
    type Err = InvalidHours;

    fn from_str(text: &str) -> Result<Self, InvalidHours> {
        let invalid = || InvalidHours::Malformed { text: text.chars().take(64).collect() };
        let (from, to) = text.split_once('-').ok_or_else(invalid)?;
        let from =
            parse_time_of_day(from).filter(|from| *from < DAY_MINUTES).ok_or_else(invalid)?;
        let to = parse_time_of_day(to).ok_or_else(invalid)?;
        let opening = Self { from, to };
        if from == to { Err(InvalidHours::Empty { opening }) } else { Ok(opening) }
    }
}

impl fmt::Display for Opening {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to } = self;
        write!(f, "{:02}:{:02}-{:02}:{:02}", from / 60, from % 60, to / 60, to % 60)
    }
}

impl Serialize for Opening {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Opening {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

/// The opening periods that start on one day, sorted and non-overlapping. Empty on a closed day.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DayHours(Vec<Opening>);

impl DayHours {
    /// The hours of a day that is closed throughout.
    pub const CLOSED: Self = Self(Vec::new());

    /// Creates a day's opening hours. Fails if the periods overlap, are out of order or are too
    /// many.
    pub fn new(openings: Vec<Opening>) -> Result<Self, InvalidHours> {
        if openings.len() > OPENINGS_PER_DAY_MAX {
            return Err(InvalidHours::TooMany { count: openings.len() });
        }
        match openings.windows(2).find(|pair| pair[1].from < pair[0].end_minute()) {
            Some(pair) => Err(InvalidHours::Overlap { first: pair[0], second: pair[1] }),
            None => Ok(Self(openings)),
        }
    }

    /// Returns the day's opening periods in chronological order.
    pub fn openings(&self) -> &[Opening] {
        &self.0
    }

    /// Returns `true` if no opening period starts on this day.
    pub fn is_closed(&self) -> bool {
        self.0.is_empty()
    }
}

impl Serialize for DayHours {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for DayHours {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::new(Vec::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(texts: &[&str]) -> Result<DayHours, InvalidHours> {
        DayHours::new(texts.iter().map(|text| text.parse()).collect::<Result<_, _>>()?)
    }

    #[test]
    fn opening_parses_two_local_times() {
        for (text, from, until) in [
            ("09:00-13:00", 540, 780),
            ("00:00-24:00", 0, 1_440),
            ("22:00-02:00", 1_320, 1_560),
            ("22:00-00:00", 1_320, 1_440),
            ("23:59-23:58", 1_439, 2_878),
        ] {
            let opening: Opening = text.parse().expect(text);
            assert_eq!((opening.from(), opening.end_minute()), (from, until), "{text}");
            assert_eq!(opening.to_string(), text);
        }
    }

    #[test]
    fn invalid_times_are_rejected() {
        for bad in [
            "",
            "-",
            "09:00",
            "9:00-13:00",
            "09:00-13",
            "09:60-13:00",
            "09:00-24:01",
            "09:00-25:00",
            "24:00-02:00",
            "09:00 - 13:00",
            "09:00–13:00",
            "09:00-13:00-14:00",
            "+9:00-13:00",
            "09:00-13:00Z",
            "٠٩:00-13:00",
        ] {
            let error = bad.parse::<Opening>().expect_err(bad);
            assert!(matches!(error, InvalidHours::Malformed { .. }), "{bad}: {error}");
        }
        for empty in ["09:00-09:00", "00:00-00:00"] {
            let error = empty.parse::<Opening>().expect_err(empty);
            assert!(matches!(error, InvalidHours::Empty { .. }), "{empty}: {error}");
        }
    }

    #[test]
    fn openings_must_be_ordered_without_overlap() {
        assert!(day(&[]).expect("closed").is_closed());
        assert!(day(&["09:00-13:00", "13:00-18:00", "22:00-02:00"]).is_ok());
        for pair in [
            ["09:00-13:00", "12:59-18:00"],
            ["14:00-18:00", "09:00-13:00"],
            ["22:00-02:00", "23:00-24:00"],
        ] {
            let error = day(&pair).expect_err("overlap");
            let (first, second) = (pair[0].parse().unwrap(), pair[1].parse().unwrap());
            assert_eq!(error, InvalidHours::Overlap { first, second });
        }
        let eight: Vec<_> = (0..8).map(|hour| format!("{hour:02}:00-{hour:02}:30")).collect();
        let mut texts: Vec<_> = eight.iter().map(String::as_str).collect();
        assert!(day(&texts).is_ok());
        texts.push("20:00-21:00");
        assert_eq!(day(&texts), Err(InvalidHours::TooMany { count: 9 }));
    }
}
