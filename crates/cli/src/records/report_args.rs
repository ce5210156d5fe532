//! Arguments shared by the commands that produce reports.

use std::path::PathBuf;

use acd::time::Millis;
use clap::Args;
use i18n::tr;

use super::clock::WEEK;
use super::report_file::ReportFile;
use crate::failure::Failure;
use crate::options::Options;
use crate::options::values::parse_duration;
use crate::output::{CsvStyle, Printable, Separator, Sheet, SheetFormat, print};
use crate::terminal::Terminal;

/// Parses the length of a reporting interval.
pub(crate) fn parse_interval(text: &str) -> Result<Millis, String> {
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
    /// Export even if some data is missing.
    #[arg(long, requires = "file")]
    pub allow_incomplete: bool,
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
    pub(crate) fn is_on_disk(&self) -> bool {
        self.file.as_ref().is_some_and(|file| file.as_os_str() != "-")
    }

    /// Formats `report`, or writes `sheet` to the requested file and prints `warning` on the
    /// terminal. Returns the text to print.
    pub(crate) fn emit(
        &self,
        options: &Options,
        report: &impl Printable,
        sheet: impl FnOnce() -> Sheet,
        warning: Option<&str>,
        terminal: &mut dyn Terminal,
    ) -> Result<String, Failure> {
        let Some(file) = self.create()? else { return print(report, options.output) };
        let (sheet, mut stdout) = (sheet(), Vec::new());
        let summary = file.write(&sheet, sheet.rows.len() as u64, &mut stdout, &mut |writer| {
            sheet.rows.iter().try_for_each(|row| writer.write_row(row))
        })?;
        if let Some(warning) = warning {
            terminal.say(warning);
        }
        Ok(String::from_utf8_lossy(&stdout).into_owned() + &summary)
    }

    /// Opens the requested file, if any.
    pub(crate) fn create(&self) -> Result<Option<ReportFile<'_>>, Failure> {
        let style = CsvStyle {
            separator: self.separator,
            decimal_comma: self.decimal_comma,
            byte_order_mark: self.byte_order_mark,
        };
        self.file
            .as_deref()
            .map(|path| ReportFile::create(path, style, self.allow_incomplete))
            .transpose()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::clock::{CentreClock, parse_time_point};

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
