//! Parses dates as written by exports and spreadsheets.
//!
//! | format | interpretation |
//! |---|---|
//! | `990201`, `19990201`, `1999-02-01`, `1999/2/1` | year, month, day |
//! | `01.02.1999`, `1-Feb-1999` | day, month, year |
//! | `2/13/1999`, `13/02/99` | the only order that yields a valid date |
//! | `2/1/1999`, `01-02-99` | the order implied by other dates in the file |
//!
//! A file uses a single order. If no date reveals it, the file is rejected, because calls on the
//! wrong days would go unnoticed. In a file with six-digit dates, an ambiguous date counts as
//! invalid data.

use jiff::civil::Date;

use super::clock::parse_time_of_day;
use super::{CallLogError, SkipReason};

/// The range of years to which two-digit years map, as in POSIX `%y`.
const YEARS: std::ops::RangeInclusive<i16> = 1969..=2068;
const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// The results of parsing a date as day first, month first and year first. All are equal if the
/// format is unambiguous.
type DateCandidates = [Option<Date>; 3];

/// The day, month and year order of a file's dates, as inferred so far.
#[derive(Debug)]
pub(super) struct DateOrder {
    possible: [bool; 3],
    /// Whether a six-digit `yymmdd` date has been seen.
    seen_six_digit: bool,
    /// The line and date that last ruled out an order.
    narrowed_by: Option<(u64, String)>,
}

impl Default for DateOrder {
    fn default() -> Self {
        Self { possible: [true; 3], seen_six_digit: false, narrowed_by: None }
    }
}

impl DateOrder {
    /// Rules out the day, month and year orders in which `text` is not a valid date. Returns
    /// whether `text` gave new information about the order.
    pub(super) fn narrow(&mut self, line: u64, text: &str) -> Result<bool, CallLogError> {
        if self.seen_six_digit {
            return Ok(false);
        }
        if text.len() == 6 && parse_compact(text).is_some() {
            self.seen_six_digit = true;
            return Ok(true);
        }
        let readings = candidates(text);
        if readings.iter().all(Option::is_none) {
            return Ok(false);
        }
        let mut left = self.possible;
        for (possible, reading) in left.iter_mut().zip(readings) {
            *possible &= reading.is_some();
        }
        if left == self.possible {
            return Ok(false);
        }
        if left == [false; 3] {
            let (other_line, other) = self.narrowed_by.clone().unwrap_or_default();
            return Err(CallLogError::InconsistentDates {
                line,
                text: text.into(),
                other_line,
                other,
            });
        }
        self.possible = left;
        self.narrowed_by = Some((line, text.into()));
        Ok(true)
    }

    /// Returns two possible dates if `text` is still ambiguous.
    pub(super) fn ambiguity(&self, text: &str) -> Option<(Date, Date)> {
        if self.seen_six_digit {
            return None;
        }
        let mut dates = self.dates(text);
        let first = dates.next()?;
        dates.find(|other| *other != first).map(|other| (first, other))
    }

    /// Parses an unambiguous date.
    pub(super) fn parse_date(&self, text: &str) -> Result<Date, SkipReason> {
        let mut dates = self.dates(text);
        let date = dates.next().ok_or(SkipReason::BadDate)?;
        if dates.all(|other| other == date) { Ok(date) } else { Err(SkipReason::BadDate) }
    }

    fn dates(&self, text: &str) -> impl Iterator<Item = Date> {
        let possible = self.possible.into_iter().zip(candidates(text));
        possible.filter_map(|(possible, reading)| reading.filter(|_| possible))
    }
}

fn candidates(text: &str) -> DateCandidates {
    let text = without_midnight(text);
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return [parse_compact(text); 3];
    }
    let Some(separator) = text.chars().find(|c| "-./ ".contains(*c)) else { return [None; 3] };
    // Hungarian dates end with a full stop.
    let parts: Vec<_> = text.trim_end_matches('.').split(separator).map(str::trim).collect();
    let [first, second, third] = parts[..] else { return [None; 3] };
    if first.len() == 4 {
        return [date(first, second, third); 3];
    }
    // Dates with full stops never put the month first.
    let month_first = if separator == '.' { None } else { date(third, first, second) };
    [date(third, second, first), month_first, date(first, second, third)]
}

/// Parses `yymmdd` or `yyyymmdd`.
fn parse_compact(text: &str) -> Option<Date> {
    let (year, rest) = match text.len() {
        6 => text.split_at(2),
        8 => text.split_at(4),
        _ => return None,
    };
    let (month, day) = rest.split_at(2);
    date(year, month, day)
}

fn date(year: &str, month: &str, day: &str) -> Option<Date> {
    let number = |text: &str| -> Option<i16> {
        text.parse().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let year = match (year.len(), number(year)?) {
        (4, year) => year,
        (2, year @ 69..) => 1900 + year,
        (2, year) => 2000 + year,
        _ => return None,
    };
    let month = match number(month) {
        Some(number) if month.len() <= 2 => i8::try_from(number).ok()?,
        _ => month_by_name(month)?,
    };
    let day = number(day).filter(|_| day.len() <= 2).and_then(|day| i8::try_from(day).ok())?;
    Date::new(year, month, day).ok().filter(|date| YEARS.contains(&date.year()))
}

/// Parses an English month name, or a prefix of at least three letters.
fn month_by_name(text: &str) -> Option<i8> {
    let text = text.to_ascii_lowercase();
    let at = MONTHS.iter().position(|name| text.len() >= 3 && name.starts_with(&text))?;
    i8::try_from(at + 1).ok()
}

/// Strips the midnight time that some spreadsheet formats append, as in `1999-02-01 00:00:00`.
fn without_midnight(text: &str) -> &str {
    if let Some(date) = text.strip_suffix(" 12:00:00 AM") {
        return date;
    }
    match text.rsplit_once([' ', 'T']) {
        Some((date, "0:00" | "00:00")) => date,
        Some((date, time)) if parse_time_of_day(time) == Ok(0) => date,
        _ => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_of_february() -> Date {
        jiff::civil::date(1999, 2, 1)
    }

    #[test]
    fn six_digit_date_must_be_valid() {
        let order = DateOrder::default();
        assert_eq!(order.parse_date("990201"), Ok(first_of_february()));
        assert_eq!(order.parse_date("000229"), Ok(jiff::civil::date(2000, 2, 29)));
        for bad in ["990229", "991301", "99021", "9902011", "", "99020x", "+90201", "99-2", "-"] {
            assert_eq!(order.parse_date(bad), Err(SkipReason::BadDate), "{bad}");
        }
        for bad in ["1899-12-30", "2069-01-01", "1999-02-30", "1999-02-01 7:00:00", "1-Ma-1999"] {
            assert_eq!(order.parse_date(bad), Err(SkipReason::BadDate), "{bad}");
        }
    }

    #[test]
    fn unambiguous_dates_are_parsed() {
        let order = DateOrder::default();
        for text in [
            "19990201",
            "1999-02-01",
            "1999-2-1",
            "1999/02/01",
            "1999. 02. 01.",
            "1999-02-01 00:00:00",
            "1999-02-01T00:00:00",
            "1999-02-01 0:00",
            "01.02.1999",
            "1.2.99",
            "1-Feb-1999",
            "01-FEB-99",
            "1 February 1999",
        ] {
            assert_eq!(order.ambiguity(text), None, "{text}");
            assert_eq!(order.parse_date(text), Ok(first_of_february()), "{text}");
        }
        assert_eq!(order.ambiguity("2/2/1999"), None, "the date is the same in either order");
        assert_eq!(order.parse_date("2/13/1999 12:00:00 AM"), Ok(jiff::civil::date(1999, 2, 13)));
    }

    #[test]
    fn one_date_determines_order_for_file() {
        for (tells, day_and_month) in [("13/2/1999", (2, 1)), ("2/13/1999", (1, 2))] {
            let mut order = DateOrder::default();
            // This date shows only that the year comes last.
            order.narrow(2, "2/1/1999").expect("a date");
            assert!(order.ambiguity("2/1/1999").is_some());
            assert_eq!(order.narrow(3, tells).ok(), Some(true));
            assert_eq!(order.ambiguity("2/1/1999"), None);
            let date = order.parse_date("2/1/1999").expect("a date");
            assert_eq!((date.day(), date.month()), day_and_month);
            assert_eq!(order.narrow(4, "2/1/1999").ok(), Some(false));
        }
    }

    #[test]
    fn ambiguous_date_among_six_digit_dates_is_invalid() {
        let mut order = DateOrder::default();
        assert_eq!(order.narrow(2, "2/1/1999").ok(), Some(true), "the year is at the end");
        assert_eq!(order.narrow(3, "990201").ok(), Some(true));
        assert_eq!(order.ambiguity("2/1/1999"), None);
        assert_eq!(order.parse_date("2/1/1999"), Err(SkipReason::BadDate));
        assert_eq!(order.parse_date("2/13/1999"), Ok(jiff::civil::date(1999, 2, 13)));
    }

    #[test]
    fn conflicting_date_orders_are_rejected() {
        let mut order = DateOrder::default();
        order.narrow(2, "13/2/1999").expect("a date");
        order.narrow(3, "no date").expect("a non-date is ignored");
        order.narrow(4, "1999-02-14").expect("an ISO date is unambiguous");
        let error = order
            .narrow(5, "2/14/1999")
            .expect_err("a month-first date conflicts with the learned order")
            .to_string();
        assert_eq!(
            error,
            "the date 2/14/1999 on line 5 orders day and month differently from 13/2/1999 on line 2"
        );
    }
}
