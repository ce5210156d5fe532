//! Parses a search query into words and an optional informal time.

use acd::time::Millis;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};

/// The tolerance around a time of day in a search query. It also allows for time spent in the IVR
/// before the queue.
const TIME_TOLERANCE: Millis = Millis::minutes(5);

/// A parsed search query.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct SearchQuery {
    /// The words other than the date and time.
    pub words: Vec<String>,
    /// The time range, if the query has a date or time.
    pub time: Option<SearchPeriod>,
}

/// The period in which to search for contacts, in milliseconds of log time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SearchPeriod {
    pub from_ms: u64,
    pub to_ms: u64,
    /// The exact time given. `None` if only a date was given.
    pub at_ms: Option<u64>,
}

impl SearchQuery {
    /// Parses `words` relative to `now_ms` in `zone`. A time without a date means its most recent
    /// occurrence.
    pub(super) fn parse(words: &[String], now_ms: u64, zone: &TimeZone) -> Self {
        let now = i64::try_from(now_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        let today = zone.to_datetime(now.unwrap_or_default()).date();
        let (mut rest, mut day, mut time) = (Vec::new(), None, None);
        for word in words.iter().flat_map(|word| word.split_whitespace()) {
            let parsed_part = (parse_day(word, today), parse_time(word));
            match parsed_part {
                (Some(parsed_part), _) if day.is_none() => day = Some(parsed_part),
                (_, Some(parsed_part)) if time.is_none() => time = Some(parsed_part),
                _ => rest.push(word.to_owned()),
            }
        }
        let ms = |at: DateTime| {
            let at = at.to_zoned_datetime(zone.clone()).map(|at| at.timestamp().as_millisecond());
            // Log time starts in 1970.
            at.map_or(0, |ms| u64::try_from(ms).unwrap_or(0))
        };
        let time = match (day, time) {
            (None, None) => None,
            (Some(day), None) => Some(SearchPeriod {
                from_ms: ms(day.to_datetime(Time::midnight())),
                to_ms: ms(days_before(day, -1).to_datetime(Time::midnight())),
                at_ms: None,
            }),
            (day, Some(time)) => {
                let of_today = ms(today.to_datetime(time));
                let at_ms = match day {
                    Some(day) => ms(day.to_datetime(time)),
                    None if of_today > now_ms.saturating_add(TIME_TOLERANCE.0) => {
                        ms(days_before(today, 1).to_datetime(time))
                    }
                    None => of_today,
                };
                Some(SearchPeriod {
                    from_ms: at_ms.saturating_sub(TIME_TOLERANCE.0),
                    to_ms: at_ms + TIME_TOLERANCE.0 + Millis::minutes(1).0,
                    at_ms: Some(at_ms),
                })
            }
        };
        Self { words: rest, time }
    }
}

/// Returns the date `days` days before `day`.
fn days_before(day: Date, days: i8) -> Date {
    day.saturating_sub(Span::new().days(days))
}

fn parse_day(word: &str, today: Date) -> Option<Date> {
    match word.to_lowercase().as_str() {
        "today" | "сьогодні" | "сегодня" => Some(today),
        "yesterday" | "вчора" | "вчера" => Some(days_before(today, 1)),
        // Other date formats could be telephone numbers.
        word => Date::strptime("%Y-%m-%d", word).ok().filter(|_| word.len() == 10),
    }
}

/// Parses a time such as `10:42` or `9:05`.
fn parse_time(word: &str) -> Option<Time> {
    let (hour, minute) = word.split_once(':')?;
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number(hour) || !is_number(minute) || minute.len() != 2 {
        return None;
    }
    Time::new(hour.parse().ok()?, minute.parse().ok()?, 0, 0).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60_000;

    /// Parses a query at 14:00 on 2026-12-21 in Kyiv.
    fn parse_query(line: &str) -> (String, Option<SearchPeriod>) {
        let words: Vec<_> = line.split('|').map(str::to_owned).collect();
        let zone = TimeZone::get("Europe/Kyiv").expect("the time zone is built in");
        let SearchQuery { words, time } = SearchQuery::parse(&words, 1_797_854_400_000, &zone);
        (words.join(" "), time)
    }

    #[test]
    fn informal_times_are_parsed() {
        // 10:42 on the same day.
        let at_ms = 1_797_842_520_000;
        let (words, time) = parse_query("0138|10:42");
        let time = time.expect("a time");
        assert_eq!((words.as_str(), time.at_ms), ("0138", Some(at_ms)));
        assert_eq!((time.from_ms, time.to_ms), (at_ms - 5 * MINUTE, at_ms + 6 * MINUTE));
        let at = |line: &str| parse_query(line).1.and_then(|time| time.at_ms);
        let day = 24 * 60 * MINUTE;
        assert_eq!(at("10:42 0138"), Some(at_ms), "both terms are in one argument");
        assert_eq!(
            at("18:42"),
            Some(at_ms + 8 * 60 * MINUTE - day),
            "a time later than now means yesterday"
        );
        for yesterday in ["yesterday|10:42", "10:42|вчора", "2026-12-20|10:42"] {
            assert_eq!(at(yesterday), Some(at_ms - day), "{yesterday}");
        }
    }

    #[test]
    fn date_alone_covers_whole_day() {
        let (words, time) = parse_query("шевченко|today");
        let time = time.expect("a day");
        assert_eq!(words, "шевченко");
        let midnight = 1_797_804_000_000;
        assert_eq!((time.from_ms, time.to_ms), (midnight, midnight + 24 * 60 * MINUTE));
        assert_eq!(time.at_ms, None);
        for other in ["site-lost:lviv", "25:00", "10:4", "20261220", "+380441234567", "1:2:30"] {
            assert_eq!(parse_query(other), (other.to_owned(), None), "{other}");
        }
    }
}
