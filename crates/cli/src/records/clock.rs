//! The centre's current time and time zone.

use acd::time::{LogTime, Millis};
use clap::Args;
use hours::{InvalidZone, TimeOutOfRange, Zone, daypart_starts, week_starts};
use i18n::{format_date, localise_received, tr};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use proto::api::v1 as api;

use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;
use crate::options::values::parse_duration;
use crate::output::{chosen_zone, missing_field_failure};
use crate::text::sanitise;

pub(crate) const WEEK: Millis = Millis::days(7);

/// Time range.
#[derive(Debug, Args)]
pub struct TimeArgs {
    /// Start of the period: a duration ago (7d), a date (2026-12-20, yesterday, today) or a time
    /// (2026-12-20T08:00), in the centre's reporting time zone or with a UTC offset (Z, +02).
    #[arg(long, value_name = "TIME", value_parser = parse_time_point, default_value = "24h")]
    pub from: TimePoint,
    /// End of the period, exclusive, in the same formats as --from: a date means the start of that
    /// day [default: now].
    #[arg(long, value_name = "TIME", value_parser = parse_time_point)]
    pub to: Option<TimePoint>,
}

/// A point in cluster time, as given on the command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimePoint {
    /// The given duration before the current time.
    Ago(Millis),
    /// A date and time in UTC. Times with an offset, such as `2026-10-25T03:30+02`, are converted
    /// to this.
    At(DateTime),
    /// A date and time in the centre's time zone.
    There(DateTime),
    /// The start of the day this many days ago, in the centre's time zone.
    Day(i8),
}

pub(crate) fn parse_time_point(text: &str) -> Result<TimePoint, String> {
    if let Ok(ago) = parse_duration(text) {
        return Ok(TimePoint::Ago(ago));
    }
    // Try this first: parsing as a local time would silently drop the offset.
    if let Ok(at) = text.parse::<Timestamp>() {
        return Ok(TimePoint::At(TimeZone::UTC.to_datetime(at)));
    }
    let invalid = |_| tr!("report-time-invalid");
    match (text, text.strip_suffix('Z')) {
        ("today", _) => Ok(TimePoint::Day(0)),
        ("yesterday", _) => Ok(TimePoint::Day(1)),
        (_, Some(utc)) => Ok(TimePoint::At(utc.parse().map_err(invalid)?)),
        (_, None) => Ok(TimePoint::There(text.parse().map_err(invalid)?)),
    }
}

/// The centre's current time and time zone.
#[derive(Debug)]
pub(crate) struct CentreClock {
    pub now_ms: u64,
    pub zone: Zone,
}

impl CentreClock {
    /// Returns the time `length` ago.
    pub(crate) fn ago(&self, length: Millis) -> u64 {
        self.now_ms.saturating_sub(length.0)
    }

    pub(crate) fn of(conversation: &ClusterConnection, read: ReadArgs) -> Result<Self, Failure> {
        let request = api::GetClusterRequest { linearizable: read.linearizable };
        Self::from_response(conversation.read(request)?)
    }

    pub(crate) fn from_response(answer: api::GetClusterResponse) -> Result<Self, Failure> {
        let zone = answer.cluster.map(|cluster| cluster.time_zone).unwrap_or_default();
        let zone = if zone.is_empty() { Ok(Zone::utc()) } else { zone.parse() };
        let zone = zone.map_err(|error: InvalidZone| {
            let why = error.to_string();
            let why = localise_received(&sanitise(&why)).into_owned();
            missing_field_failure(&tr!("response-time-zone-invalid", why))
        })?;
        Ok(Self { now_ms: answer.freshness.map_or(0, |freshness| freshness.now_ms), zone })
    }

    /// Switches to the user's chosen time zone, if any. Reports keep using the centre's days.
    pub(crate) fn in_user_zone(self) -> Self {
        Self { zone: chosen_zone().unwrap_or(self.zone), ..self }
    }

    pub(crate) fn ms(&self, point: TimePoint) -> u64 {
        let (then, zone) = match point {
            TimePoint::Ago(ago) => return self.now_ms.saturating_sub(ago.0),
            TimePoint::At(then) => (then, &TimeZone::UTC),
            TimePoint::There(then) => (then, self.zone.time_zone()),
            TimePoint::Day(ago) => {
                let now = Timestamp::from_millisecond(self.now_ms as i64).unwrap_or_default();
                let today = self.zone.time_zone().to_datetime(now).date();
                let day = today.saturating_sub(jiff::Span::new().days(ago));
                (day.to_datetime(jiff::civil::Time::midnight()), self.zone.time_zone())
            }
        };
        let then =
            then.to_zoned_datetime(zone.clone()).map(|then| then.timestamp().as_millisecond());
        // Log time starts in 1970.
        then.map_or(0, |ms| u64::try_from(ms).unwrap_or(0))
    }

    /// Returns the start and end in milliseconds of log time. An end of `None` means now.
    pub(crate) fn range(&self, time: &TimeArgs) -> (u64, Option<u64>) {
        (self.ms(time.from), time.to.map(|to| self.ms(to)))
    }

    /// Formats a timestamp. The UTC offset is added in the ambiguous hour at the end of DST.
    pub(crate) fn text(&self, ms: u64) -> String {
        let at = i64::try_from(ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        let zone = self.zone.time_zone();
        let text = |at| {
            let local = zone.to_datetime(at);
            let day = format_date(local.year(), local.month(), local.day());
            let text = format!("{day} {}", local.strftime("%H:%M"));
            match zone.to_ambiguous_timestamp(local).is_ambiguous() {
                true => format!("{text}{}", zone.to_offset(at)),
                false => text,
            }
        };
        at.map_or_else(String::new, text)
    }

    /// Returns the start of the reporting interval of the given length that contains `ms`.
    pub(crate) fn interval_start(&self, ms: u64, length: Millis) -> Result<u64, Failure> {
        let at = LogTime(ms)..LogTime(ms.saturating_add(1));
        let starts = match length {
            WEEK => week_starts(&self.zone, &at),
            _ => daypart_starts(&self.zone, &at, length),
        };
        let starts = starts
            .map_err(|TimeOutOfRange| missing_field_failure(tr!("response-time-out-of-range")))?;
        let starts = starts.into_iter().take_while(|start| start.0 <= ms);
        Ok(starts.last().map_or(ms, |start| start.0))
    }

    /// Returns a footer line that names the time zone.
    pub(crate) fn zone_footer(&self) -> String {
        tr!("report-time-zone", zone = self.zone) + "\n"
    }
}
