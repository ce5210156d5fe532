//! `quorumcall report`: statistics and contact records, printed or exported for spreadsheets.

mod contacts;
mod mail;
mod row;
mod stats;

use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

use acd::time::{LogTime, Millis};
use clap::{Args, Subcommand};
use hours::{InvalidZone, TimeOutOfRange, Zone, daypart_starts, week_starts};
use i18n::{format_date, localise_received, tr};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use proto::api::v1::{self as api, ReportSubject};

use self::contacts::ContactsArgs;
pub(super) use self::contacts::{ContactRecords, read as read_contacts};
use self::mail::MailArgs;
use self::stats::{QueuesArgs, StatsArgs};
use super::effect::Effect;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{
    CsvStyle, Printable, Separator, Sheet, SheetFormat, chosen_zone, missing_field_failure, print,
    sanitise,
};
use crate::terminal::Terminal;
use crate::values::parse_duration;

const WEEK: Millis = Millis::days(7);

/// Report subcommands.
#[derive(Debug, Subcommand)]
pub enum ReportVerb {
    /// Report contact statistics by queue.
    Queues(QueuesArgs),
    /// Report activity and ready time by agent.
    Agents(StatsArgs),
    /// Report contact statistics by site.
    Sites(StatsArgs),
    /// List the closed contacts counted in the other reports.
    Contacts(ContactsArgs),
    /// Send report files by e-mail.
    Mail(MailArgs),
}

impl ReportVerb {
    pub(super) fn effect(&self) -> Effect {
        if matches!(self, Self::Mail(_)) { Effect::None } else { Effect::Read }
    }

    /// Returns whether the command reads or writes files other than standard output.
    pub(super) fn touches_files(&self) -> bool {
        let file = match self {
            Self::Queues(args) => &args.numbers.file,
            Self::Agents(args) | Self::Sites(args) => &args.file,
            Self::Contacts(args) => &args.file,
            Self::Mail(_) => return true,
        };
        file.is_on_disk()
    }

    pub(crate) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
    ) -> Result<String, Failure> {
        let (subject, args, repeats) = match self {
            Self::Queues(args) => (ReportSubject::Queues, &args.numbers, args.repeats),
            Self::Agents(args) => (ReportSubject::Agents, args, None),
            Self::Sites(args) => (ReportSubject::Sites, args, None),
            Self::Contacts(args) => return contacts::run(options, args, terminal),
            Self::Mail(args) => return mail::run(args),
        };
        stats::run(options, subject, args, repeats, terminal)
    }
}

/// Time range.
#[derive(Debug, Args)]
pub struct TimeArgs {
    /// Start of the period: a duration ago (7d), a date (2026-12-20, yesterday, today) or a time
    /// (2026-12-20T08:00), in the centre's reporting time zone or with a UTC offset (Z, +02).
    #[arg(long, value_name = "TIME", value_parser = parse_time_point, default_value = "24h")]
    pub from: TimePoint,
    /// End of the period, in the same formats as --from [default: now].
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

fn parse_time_point(text: &str) -> Result<TimePoint, String> {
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
pub(super) struct CentreClock {
    pub now_ms: u64,
    pub zone: Zone,
}

impl CentreClock {
    /// Returns the time `length` ago.
    pub(super) fn ago(&self, length: Millis) -> u64 {
        self.now_ms.saturating_sub(length.0)
    }

    pub(super) fn of(conversation: &ClusterConnection, read: ReadArgs) -> Result<Self, Failure> {
        let request = api::GetClusterRequest { linearizable: read.linearizable };
        let answer = conversation.read(request)?;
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
    pub(super) fn in_user_zone(self) -> Self {
        Self { zone: chosen_zone().unwrap_or(self.zone), ..self }
    }

    fn ms(&self, point: TimePoint) -> u64 {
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
        let then = then.to_zoned(zone.clone()).map(|then| then.timestamp().as_millisecond());
        // Log time starts in 1970.
        then.map_or(0, |ms| u64::try_from(ms).unwrap_or(0))
    }

    /// Returns the start and end in milliseconds of log time. An end of `None` means now.
    pub(super) fn range(&self, time: &TimeArgs) -> (u64, Option<u64>) {
        (self.ms(time.from), time.to.map(|to| self.ms(to)))
    }

    /// Formats a timestamp. The UTC offset is added in the ambiguous hour at the end of DST.
    pub(super) fn text(&self, ms: u64) -> String {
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
    fn interval_start(&self, ms: u64, length: Millis) -> Result<u64, Failure> {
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
    pub(super) fn zone_footer(&self) -> String {
        tr!("report-time-zone", zone = self.zone) + "\n"
    }
}

/// Parses the length of a reporting interval.
fn parse_interval(text: &str) -> Result<Millis, String> {
    let interval = match text {
        "day" => Millis::days(1),
        "week" => WEEK,
        _ => parse_duration(text)?,
    };
    let divides_days = interval.0.is_multiple_of(Millis::minutes(15).0)
        && Millis::days(1).0.is_multiple_of(interval.0);
    (divides_days || interval == WEEK)
        .then_some(interval)
        .ok_or_else(|| tr!("report-interval-invalid").into())
}

/// File output options.
#[derive(Debug, Args)]
pub struct FileArgs {
    /// Output file: CSV, XLSX or Parquet, chosen by extension; `-` writes CSV to standard output.
    #[arg(long, value_name = "FILE", value_parser = parse_file)]
    pub file: Option<PathBuf>,
    /// CSV field separator.
    #[arg(long, value_enum, default_value_t, requires = "file")]
    pub separator: Separator,
    /// Use a decimal comma in CSV (1,5 instead of 1.5).
    #[arg(long, requires = "file")]
    pub decimal_comma: bool,
    /// Start the CSV file with a byte-order mark, so that Excel detects UTF-8.
    #[arg(long, requires = "file")]
    pub byte_order_mark: bool,
}

fn parse_file(text: &str) -> Result<PathBuf, String> {
    let file = PathBuf::from(text);
    SheetFormat::of(&file)
        .or_else(|| proto::files::is_stream(&file).then_some(SheetFormat::Csv))
        .map(|_| file)
        .ok_or_else(|| tr!("report-file-extension-invalid").into())
}

impl FileArgs {
    /// Returns whether the output goes to a file rather than standard output.
    pub(super) fn is_on_disk(&self) -> bool {
        self.file.as_ref().is_some_and(|file| file.as_os_str() != "-")
    }

    /// Formats `report`, or writes `sheet` to the requested file and prints `warning` on the
    /// terminal. Returns the text to print.
    pub(super) fn emit(
        &self,
        options: &Options,
        report: &impl Printable,
        sheet: impl FnOnce() -> Sheet,
        warning: Option<&str>,
        terminal: &mut dyn Terminal,
    ) -> Result<String, Failure> {
        match self.write(sheet, warning, terminal)? {
            Some(written) => Ok(written),
            None => print(report, options.output),
        }
    }

    /// Writes the sheet. Returns `None` if no file was requested.
    fn write(
        &self,
        sheet: impl FnOnce() -> Sheet,
        warning: Option<&str>,
        terminal: &mut dyn Terminal,
    ) -> Result<Option<String>, Failure> {
        let Some(file) = &self.file else { return Ok(None) };
        let failed = |why: String| {
            Failure::new(
                ErrorCode::Output,
                tr!("report-write-failed", file = file.display()),
                why,
                tr!("report-write-failed-remedy"),
            )
        };
        let sheet = sheet();
        let style = CsvStyle {
            separator: self.separator,
            decimal_comma: self.decimal_comma,
            byte_order_mark: self.byte_order_mark,
        };
        let bytes = match SheetFormat::of(file) {
            Some(SheetFormat::Xlsx) => {
                sheet.to_xlsx().map_err(|error| failed(error.to_string()))?
            }
            Some(SheetFormat::Parquet) => {
                sheet.to_parquet().map_err(|error| failed(error.to_string()))?
            }
            _ => sheet.to_csv(style).map_err(|error| failed(error.to_string()))?,
        };
        if let Some(warning) = warning {
            terminal.say(warning);
        }
        let is_binary =
            matches!(SheetFormat::of(file), Some(SheetFormat::Xlsx | SheetFormat::Parquet));
        let is_stdout = proto::files::is_stdout(file);
        if is_stdout && !is_binary {
            return String::from_utf8(bytes).map(Some).map_err(|error| failed(error.to_string()));
        }
        let mut new = OpenOptions::new();
        // The file contains customer numbers, so deny access to others. Group access is left to the
        // umask, such as that of the reporting service.
        let is_stream = proto::files::is_stream(file);
        let new = new.write(true).create(true).append(is_stream).truncate(!is_stream).mode(0o660);
        let written = new.open(file).and_then(|mut file| file.write_all(&bytes));
        written.map_err(|error| failed(error.to_string()))?;
        if is_stdout {
            return Ok(Some(String::new()));
        }
        let rows = sheet.rows.len();
        Ok(Some(tr!("report-rows-written", rows, file = file.display()) + "\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kyiv(now_ms: u64) -> CentreClock {
        CentreClock { now_ms, zone: "Europe/Kyiv".parse().expect("the time zone is built in") }
    }

    #[test]
    fn moments_parse_in_centre_time_zone() {
        let clock = kyiv(604_800_001);
        let ms = |text: &str| clock.ms(parse_time_point(text).expect(text));
        assert_eq!(ms("2026-12-21T12:00:00Z"), 1_797_854_400_000);
        assert_eq!(ms("2026-12-21T14:00"), 1_797_854_400_000);
        assert_eq!(
            ms("2026-12-21"),
            1_797_804_000_000,
            "local midnight is two hours before UTC midnight"
        );
        assert_eq!(ms("7d"), 1);
        assert_eq!(clock.text(1_797_854_400_000), "2026-12-21 14:00");
        let now_ms = 1_797_890_400_000; // Midnight in Kyiv; still the previous day in UTC.
        let clock = CentreClock { now_ms, ..clock };
        let ms = |text: &str| clock.ms(parse_time_point(text).expect(text));
        assert_eq!((ms("today"), ms("yesterday")), (now_ms, now_ms - 86_400_000));
        for invalid in ["tomorrow", "21.12.2026", "2026-13-01", "0s", "", "Z"] {
            assert!(parse_time_point(invalid).is_err(), "{invalid}");
        }
        assert_eq!(ms("1912-01-01"), 0, "dates before the epoch clamp to zero");
    }

    #[test]
    fn ambiguous_hour_round_trips_with_offset() {
        let clock = kyiv(1_797_890_400_000);
        let ms = |text: &str| clock.ms(parse_time_point(text).expect(text));
        let (first, second) = (1_792_888_200_000, 1_792_891_800_000);
        for (at, text) in [(first, "2026-10-25 03:30+03"), (second, "2026-10-25 03:30+02")] {
            assert_eq!((clock.text(at).as_str(), ms(text)), (text, at));
        }
        assert_eq!(ms("2026-10-25T03:30"), first);
        assert_eq!(
            ms("2026-10-24T21:30-03:00"),
            first,
            "an offset of another time zone is accepted"
        );
    }

    #[test]
    fn intervals_make_whole_days_or_are_weeks() {
        assert_eq!(parse_interval("90m"), Ok(Millis::minutes(90)));
        assert_eq!(parse_interval("day"), parse_interval("24h"));
        assert_eq!(parse_interval("week"), Ok(Millis(604_800_000)));
        assert!(
            ["5m", "20m", "7h", "48h", "often"]
                .iter()
                .all(|invalid| parse_interval(invalid).is_err())
        );
    }

    #[test]
    fn intervals_follow_centre_clock_across_dst() {
        let clock = kyiv(0);
        let ms = |text: &str| clock.ms(parse_time_point(text).expect(text));
        for (at, length, start) in [
            ("2026-12-21T10:44", "30m", "2026-12-21T10:30"),
            ("2026-10-25T03:44+03", "30m", "2026-10-25T03:30+03"),
            ("2026-10-25T03:44+02", "30m", "2026-10-25T03:30+02"),
            ("2026-10-25T13:00", "6h", "2026-10-25T12:00"),
            ("2026-10-25T05:00", "6h", "2026-10-25"),
            // The hour from 03:00 is repeated or skipped.
            ("2026-10-25T05:00", "3h", "2026-10-25T03:00+03"),
            ("2026-10-25T03:10+02", "45m", "2026-10-25T03:00+02"),
            ("2026-03-29T04:10", "45m", "2026-03-29T04:00"),
            ("2026-03-29T05:00", "6h", "2026-03-29"),
            ("2026-03-29T23:59", "day", "2026-03-29"),
            // A Sunday.
            ("2026-10-25T23:59", "week", "2026-10-19"),
            ("2026-10-26", "week", "2026-10-26"),
        ] {
            let length = parse_interval(length).expect(length);
            let found = clock.interval_start(ms(at), length).expect("a date");
            assert_eq!(clock.text(found), clock.text(ms(start)), "{at}");
        }
    }
}
