//! Converts times of day to instants.
//!
//! The log gives the date on which a call began, but only `h:mm:ss` times of day after that, with
//! no time zone. Two rules apply:
//!
//! - Times are treated as UTC. A replay needs only durations and order, which a constant offset
//!   does not change, and the log spans no daylight saving transition.
//! - A time of day resolves to the instant nearest the call's previous time: `0:00:26` after
//!   `23:59:29` is the next day, and `23:59:59` after `0:00:00` is the previous day. Hours of 24
//!   and above, used by some exports, are accepted too.

use acd::time::LogTime;
use i18n::{format_date, tr};
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::SkipReason;

const DAY_MS: u64 = 86_400_000;

/// Returns midnight UTC at the start of `date`.
pub(super) fn midnight(date: Date) -> Result<LogTime, SkipReason> {
    let zoned = date.to_zoned_datetime(TimeZone::UTC).map_err(|_| SkipReason::BadDate)?;
    let ms = zoned.timestamp().as_millisecond();
    u64::try_from(ms).map(LogTime).map_err(|_| SkipReason::BadDate)
}

/// Formats an instant as a date and time of day. In English, this matches the call log's format.
pub fn format_clock_time(at: LogTime) -> String {
    let timestamp =
        i64::try_from(at.0).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    let format_at = |at| {
        let at = TimeZone::UTC.to_datetime(at);
        format!("{} {}", format_date(at.year(), at.month(), at.day()), at.strftime("%T"))
    };
    timestamp.map_or_else(|| format!("{} {}", at.0, tr!("unit-milliseconds")), format_at)
}

/// Parses `h:mm:ss` (up to two days) or `h:mm:ss AM` into milliseconds since midnight.
pub(super) fn parse_time_of_day(text: &str) -> Result<u64, SkipReason> {
    let bad = || SkipReason::BadTime;
    let (text, half) = match text.rsplit_once(char::is_whitespace) {
        Some((time, half)) => (time.trim_end(), Some(half)),
        None => (text, None),
    };
    let at = parse_24_hours(text.strip_suffix(".000").unwrap_or(text)).ok_or_else(bad)?;
    let (noon, one) = (DAY_MS / 2, DAY_MS / 24);
    match half {
        None => Ok(at),
        // On a 12-hour clock, 12 comes before 1.
        Some(half) if (one..noon + one).contains(&at) => match half {
            "AM" | "am" => Ok(at % noon),
            "PM" | "pm" => Ok(at % noon + noon),
            _ => Err(bad()),
        },
        Some(_) => Err(bad()),
    }
}

fn parse_24_hours(text: &str) -> Option<u64> {
    let mut parts = text.split(':');
    let mut part = |digits: std::ops::RangeInclusive<usize>, below: u64| {
        let text = parts.next()?;
        let proper = digits.contains(&text.len()) && text.bytes().all(|b| b.is_ascii_digit());
        text.parse::<u64>().ok().filter(|number| proper && *number < below)
    };
    let whole = (part(1..=2, 48), part(2..=2, 60), part(2..=2, 60));
    match (whole, parts.next()) {
        ((Some(h), Some(m), Some(s)), None) => Some((h * 3_600 + m * 60 + s) * 1_000),
        _ => None,
    }
}

/// Returns the instant with the given time of day that is nearest to `reference`.
pub(super) fn nearest(midnight: LogTime, time_of_day: u64, reference: LogTime) -> LogTime {
    let half = DAY_MS / 2;
    let mut at = midnight.0 + time_of_day;
    while at + half < reference.0 {
        at += DAY_MS;
    }
    while at > reference.0 + half && at >= DAY_MS {
        at -= DAY_MS;
    }
    LogTime(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(day: u64, time: &str) -> LogTime {
        LogTime(day * DAY_MS + parse_time_of_day(time).expect("a time"))
    }

    #[test]
    fn midnight_is_converted_to_epoch_ms() {
        assert_eq!(midnight(jiff::civil::date(1999, 2, 1)), Ok(LogTime(917_827_200_000)));
        assert_eq!(midnight(jiff::civil::date(1969, 12, 31)), Err(SkipReason::BadDate));
    }

    #[test]
    fn time_requires_hours_minutes_and_seconds() {
        assert_eq!(parse_time_of_day("0:00:00"), Ok(0));
        assert_eq!(parse_time_of_day("7:02:47"), Ok(25_367_000));
        assert_eq!(parse_time_of_day("24:00:01"), Ok(DAY_MS + 1_000));
        assert_eq!(parse_time_of_day("07:02:47.000"), Ok(25_367_000));
        for bad in [
            "",
            "7:02",
            "7:2:47",
            "7:02:60",
            "7:60:00",
            "48:00:00",
            "-1:00:00",
            "+7:02:47",
            "7:02:47:1",
            "007:02:47",
            "7:02:4x",
            "7.02.47",
            "::",
            "0:02:47 AM",
            "13:02:47 PM",
            "7:02:47 CET",
            "7:02:47.5",
        ] {
            assert_eq!(parse_time_of_day(bad), Err(SkipReason::BadTime), "{bad}");
        }
    }

    #[test]
    fn twelve_hour_times_are_accepted() {
        for (text, same) in [
            ("12:00:10 AM", "0:00:10"),
            ("7:02:47 AM", "7:02:47"),
            ("12:00:00 PM", "12:00:00"),
            ("11:59:59\u{202f}PM", "23:59:59"),
        ] {
            assert_eq!(parse_time_of_day(text), parse_time_of_day(same), "{text}");
        }
    }

    #[test]
    fn time_resolves_nearest_to_previous() {
        let midnight = LogTime(10 * DAY_MS);
        let time = |text| parse_time_of_day(text).expect("a time");
        let cases = [
            (at(10, "8:00:00"), "8:00:05", at(10, "8:00:05")),
            (at(10, "8:00:00"), "7:59:59", at(10, "7:59:59")),
            (at(10, "23:59:29"), "0:00:26", at(11, "0:00:26")),
            (at(11, "0:00:00"), "23:59:59", at(10, "23:59:59")),
            (at(10, "23:59:29"), "24:00:26", at(11, "0:00:26")),
            (at(11, "0:01:00"), "0:02:00", at(11, "0:02:00")),
        ];
        for (before, text, expected) in cases {
            assert_eq!(nearest(midnight, time(text), before), expected, "{text}");
        }
    }
}
