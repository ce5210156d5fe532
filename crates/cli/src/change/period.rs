//! The `--for` and `--until` option. The two names are aliases: each takes a duration or an end
//! time, and the last one given wins.

use std::str::FromStr;
use std::time::Instant;

use acd::limits::DURATION_MAX;
use acd::time::{LogTime, Millis};
use centre_file::Duration;
use i18n::tr;
use jiff::Timestamp;
use jiff::civil::{DateTime, Time};

use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::output::{duration, time, zone_of_people};
use crate::status::StatusReport;

/// A duration or end time from the command line, with its permitted range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeriodArg {
    end: PeriodEnd,
    min: Millis,
    max: Millis,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PeriodEnd {
    After(Millis),
    At(LogTime),
    /// A date and time in the user's time zone.
    On(DateTime),
    /// The next occurrence of a time of day in the user's time zone.
    Next(Time),
    Tomorrow(Time),
}

/// Returns a parser for a duration or end time that gives a period from `min` to `max`.
pub(crate) fn length(
    min: Millis,
    max: Millis,
) -> impl Fn(&str) -> Result<PeriodArg, String> + Clone + Send + Sync + 'static {
    move |text: &str| match PeriodEnd::parse(text) {
        Some(PeriodEnd::After(after)) if !(min..=max).contains(&after) => Err(limits(min, max)),
        Some(end) => Ok(PeriodArg { end, min, max }),
        None => Err(limits(min, max)),
    }
}

/// Parses a duration or end time, with the default limits on the period's length.
impl FromStr for PeriodArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        length(Millis::seconds(1), DURATION_MAX)(text)
    }
}

fn limits(least: Millis, most: Millis) -> String {
    let (least, most) = (Duration(least), Duration(most));
    tr!("duration-or-end-invalid", least, most)
}

impl PeriodEnd {
    fn parse(text: &str) -> Option<Self> {
        if let Ok(Duration(after)) = text.parse() {
            return Some(Self::After(after));
        }
        // Try this first: parsing as a local time would silently drop the offset.
        if let Ok(at) = text.parse::<Timestamp>() {
            return Some(Self::At(LogTime(u64::try_from(at.as_millisecond()).ok()?)));
        }
        match text.strip_prefix("tomorrow") {
            Some(time) => parse_time_of_day(time.trim_start()).map(Self::Tomorrow),
            None if text == "24:00" => Some(Self::Next(Time::midnight())),
            None => {
                parse_time_of_day(text).map(Self::Next).or_else(|| text.parse().ok().map(Self::On))
            }
        }
    }
}

/// Parses a time of day such as `8:00` or `18:30`.
fn parse_time_of_day(text: &str) -> Option<Time> {
    let (hour, minute) = text.split_once(':')?;
    let number = |text: &str| -> Option<i8> {
        let is_number = text.bytes().all(|byte| byte.is_ascii_digit());
        text.parse().ok().filter(|_| is_number)
    };
    let time = Time::new(number(hour)?, number(minute)?, 0, 0);
    time.ok().filter(|_| minute.len() == 2)
}

impl PeriodArg {
    /// Returns the duration, or `None` if an end time was given.
    pub(crate) fn duration(self) -> Option<Millis> {
        match self.end {
            PeriodEnd::After(length) => Some(length),
            _ => None,
        }
    }

    /// Fetches the centre's time zone if the end is a local time. During an upgrade, older nodes
    /// report it only in the cluster status.
    pub(crate) fn fetch_time_zone(self, connection: &ClusterConnection) -> Result<(), Failure> {
        if matches!(self.end, PeriodEnd::After(_) | PeriodEnd::At(_)) {
            return Ok(());
        }
        StatusReport::query(connection, false).map(drop)
    }

    /// Returns the end, starting from cluster time `now`. The result may be in the past. Returns
    /// `None` if it is outside the range of log time.
    pub(crate) fn end(self, now: LogTime) -> Option<LogTime> {
        let zone = zone_of_people();
        match self.end {
            PeriodEnd::After(length) => Some(now.plus(length)),
            PeriodEnd::At(at) => Some(at),
            PeriodEnd::On(local) => zone.opening_instant(local).ok(),
            PeriodEnd::Next(time) => zone.next_occurrence(now, time),
            PeriodEnd::Tomorrow(time) => {
                let tomorrow = zone.date_at(now).ok()?.tomorrow().ok()?;
                zone.opening_instant(tomorrow.to_datetime(time)).ok()
            }
        }
    }

    /// Starts the period at cluster time `now`.
    ///
    /// # Errors
    ///
    /// Fails if the end is in the past or outside the permitted range.
    pub(crate) fn start(self, now: LogTime) -> Result<StartedPeriod, Failure> {
        let end = self.end(now).unwrap_or(LogTime(u64::MAX));
        let length = end.since(now);
        let why = match length {
            Millis::ZERO => {
                tr!("end-time-in-past", end = time(end.0), now = time(now.0))
            }
            length if (self.min..=self.max).contains(&length) => {
                let end = self.duration().is_none().then_some(end);
                return Ok(StartedPeriod { length, end, since: Instant::now() });
            }
            _ => tr!(
                "end-time-out-of-range",
                end = time(end.0),
                length = duration(length.0),
                least = duration(self.min.0),
                most = duration(self.max.0)
            ),
        };
        Err(Failure::new(
            ErrorCode::Precondition,
            tr!("error-nothing-changed"),
            why,
            tr!("end-time-remedy"),
        ))
    }
}

/// A period that has started. If an end time was given, the period shrinks while the operator reads
/// the plan.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StartedPeriod {
    pub length: Millis,
    /// The end time, or `None` if a duration was given.
    end: Option<LogTime>,
    since: Instant,
}

impl StartedPeriod {
    /// Returns the remaining time, at least 1 ms.
    pub(crate) fn left(&self) -> Millis {
        let gone = match self.end {
            Some(_) => u64::try_from(self.since.elapsed().as_millis()).unwrap_or(u64::MAX),
            None => 0,
        };
        Millis(self.length.0.saturating_sub(gone).max(1))
    }

    /// Formats the period as `for 2h` or `until 2027-02-01 12:00:00Z`.
    pub(crate) fn describe(&self) -> String {
        match self.end {
            Some(end) => tr!("time-until", time = time(end.0)),
            None => tr!("duration-for", duration = duration(self.length.0)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The current time in tests: 2027-02-01 10:00:00 UTC. A centre without a time zone uses UTC.
    const NOW: LogTime = LogTime(1_801_476_000_000);

    fn parse(text: &str) -> Result<PeriodArg, String> {
        length(Millis::minutes(1), Millis::days(7))(text)
    }

    #[test]
    fn durations_and_informal_end_times_are_parsed() {
        for (text, minutes) in [
            ("2h", 120),
            ("10:05", 5),
            ("18:00", 480),
            // The next occurrence is tomorrow.
            ("9:30", 1_410),
            ("10:00", 1_440),
            ("24:00", 840),
            ("tomorrow 8:00", 1_320),
            ("2027-02-01T12:00", 120),
            ("2027-02-01 12:00", 120),
            ("2027-02-01T12:00:00Z", 120),
            ("2027-02-01T15:00+03:00", 120),
        ] {
            let period = parse(text).expect(text).start(NOW).expect(text);
            assert_eq!(period.length, Millis::minutes(minutes), "{text}");
        }
        for invalid in ["", "18", "18:0", "25:00", "+8:00", "0s", "8d", "soon", "tomorrow", "-1:30"]
        {
            let why = parse(invalid).expect_err(invalid);
            assert!(
                why.starts_with("expected a duration from 1m to 7d, or an end time such as 18:00"),
                "{why}"
            );
        }
    }

    #[test]
    fn past_or_distant_end_is_rejected() {
        for (text, why) in [
            (
                "2027-02-01T09:59",
                "2027-02-01 09:59:00Z is in the past; the current time is 2027-02-01 10:00:00Z",
            ),
            (
                "2027-02-09T10:00",
                "2027-02-09 10:00:00Z is 8d from now, outside the allowed range of 1m to 7d",
            ),
        ] {
            let failure = parse(text).expect("a time").start(NOW).expect_err(text);
            assert_eq!((failure.code, failure.why.as_str()), (ErrorCode::Precondition, why));
        }
    }
}
