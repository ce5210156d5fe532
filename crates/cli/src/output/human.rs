//! Human-readable durations, times and percentages.

use acd::metrics::Ratio;
use i18n::{Language, format_date, localise_static, tr};
use jiff::Timestamp;
use jiff::tz::Offset;

use super::zone;

/// Formats a duration in its two largest units: `350ms`, `7.5s`, `1m 23s`, `2h 05m`, `3d 4h`.
pub fn duration(ms: u64) -> String {
    let (s, m, h, d) = (ms / 1_000, ms / 60_000, ms / 3_600_000, ms / 86_400_000);
    let [milliseconds, seconds, minutes, hours, days] =
        ["ms", "s", "m", "h", "d"].map(localise_static);
    match ms {
        0 => format!("0{seconds}"),
        1..=999 => format!("{ms}{milliseconds}"),
        1_000..=9_999 if !ms.is_multiple_of(1_000) => {
            format!("{s}{}{}{seconds}", decimal_mark(), ms % 1_000 / 100)
        }
        1_000..=59_999 => format!("{s}{seconds}"),
        60_000..=3_599_999 if s % 60 == 0 => format!("{m}{minutes}"),
        60_000..=3_599_999 => format!("{m}{minutes} {:02}{seconds}", s % 60),
        3_600_000..=86_399_999 if m % 60 == 0 => format!("{h}{hours}"),
        3_600_000..=86_399_999 => format!("{h}{hours} {:02}{minutes}", m % 60),
        _ if h % 24 == 0 => format!("{d}{days}"),
        _ => format!("{d}{days} {}{hours}", h % 24),
    }
}

/// Formats a mean like [`duration`], but rounds its last unit instead of truncating it. A maximum
/// needs the same rounding, or it could appear lower than its mean.
pub fn mean_duration(ms: u64) -> String {
    let unit = match ms {
        0..1_000 => 1,
        1_000..10_000 => 100,
        10_000..3_600_000 => 1_000,
        3_600_000..86_400_000 => 60_000,
        _ => 3_600_000,
    };
    duration(ms.saturating_add(unit / 2) / unit * unit)
}

/// Rounds a running duration down to limit screen updates: to seconds, to ten seconds from one
/// minute, and to minutes from ten minutes.
pub fn round_for_display(ms: u64) -> u64 {
    let step = match ms {
        0..60_000 => 1_000,
        60_000..600_000 => 10_000,
        _ => 60_000,
    };
    ms / step * step
}

/// Formats a log time in the user's time zone with its UTC offset: `2027-02-01 12:00:00+02` or
/// `2027-02-01 10:00:00Z`.
pub fn time(ms: u64) -> String {
    let at = i64::try_from(ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let format_at = |at| {
        let zone = zone::output_zone();
        let (local, offset) = (zone.time_zone().to_datetime(at), zone.time_zone().to_offset(at));
        let day = format_date(local.year(), local.month(), local.day());
        let offset = if offset == Offset::UTC { "Z".to_owned() } else { offset.to_string() };
        format!("{day} {}{offset}", local.strftime("%H:%M:%S"))
    };
    // Times beyond the year 9999 do not occur in practice, so show the raw number.
    at.map_or_else(|| format!("{ms} {}", localise_static("ms")), format_at)
}

/// Formats a past instant: `2027-02-01 10:00:00Z, 1m 23s ago`.
pub(crate) fn format_past(ms: u64, now_ms: u64) -> String {
    let (time, duration) = (time(ms), duration(now_ms.saturating_sub(ms)));
    tr!("time-with-age", time, duration)
}

/// Formats a future instant: `2027-02-01 10:00:00Z, in 1m 23s`. An instant that has passed is shown
/// as due.
pub(crate) fn format_future(ms: u64, now_ms: u64) -> String {
    let time = time(ms);
    match ms.checked_sub(now_ms) {
        Some(left) if left > 0 => tr!("time-with-remaining", time, duration = duration(left)),
        _ => tr!("time-due-now", time),
    }
}

/// Formats a ratio as `87.5 %`, or `no data`.
pub fn percent(ratio: Ratio) -> String {
    ratio.per_mille().map_or_else(
        || tr!("value-no-data").into(),
        |tenths| format!("{}{}{} %", tenths / 10, decimal_mark(), tenths % 10),
    )
}

/// Returns the decimal separator of the current language.
pub(crate) fn decimal_mark() -> char {
    match Language::current() {
        Language::English => '.',
        Language::Ukrainian | Language::Russian => ',',
    }
}

/// Formats a number with the given number of decimals. Halves round away from zero, as in the web
/// app and in spreadsheets.
pub fn decimal(value: f64, decimals: usize) -> String {
    let scale = 10_f64.powi(decimals as i32);
    // A decimal half such as 0.285 may be stored slightly too low.
    let value = (value * scale * (1.0 + 4.0 * f64::EPSILON)).round() / scale;
    format!("{value:.decimals$}").replace('.', &decimal_mark().to_string())
}

/// Formats an estimated share in whole percent, or a dash if there is none.
pub fn estimate(share: Option<f64>) -> String {
    share.map_or_else(|| "–".to_owned(), |share| format!("{} %", decimal(share * 100.0, 0)))
}

/// Formats a position in a recording as minutes and seconds, such as `3:07`.
pub(crate) fn playback_position(ms: u64) -> String {
    format!("{}:{:02}", ms / 60_000, ms / 1_000 % 60)
}

/// Formats the local time of day, such as `14:30`.
pub(crate) fn clock(ms: u64) -> String {
    let at = Timestamp::from_millisecond(ms.cast_signed()).unwrap_or_default();
    zone::input_zone().time_zone().to_datetime(at).strftime("%H:%M").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn means_and_halves_round_to_nearest() {
        let means = [5_995, 5_949, 23_500, 59_600, 3_599_500, 7_530_000].map(mean_duration);
        assert_eq!(means, ["6s", "5.9s", "24s", "1m", "1h", "2h 06m"]);
        assert_eq!([decimal(81.25, 1), decimal(-12.5, 0)], ["81.3", "-13"]);
        assert_eq!([0.125, 0.285].map(Some).map(estimate), ["13 %", "29 %"]);
    }

    #[test]
    fn duration_shows_two_largest_units() {
        for (ms, text) in [
            (0, "0s"),
            (350, "350ms"),
            (1_000, "1s"),
            (7_549, "7.5s"),
            (23_900, "23s"),
            (60_000, "1m"),
            (83_000, "1m 23s"),
            (3_600_000, "1h"),
            (7_500_000, "2h 05m"),
            (86_400_000, "1d"),
            (273_600_000, "3d 4h"),
        ] {
            assert_eq!(duration(ms), text);
        }
        assert_eq!(duration(u64::MAX), "213503982334d 14h");
    }

    #[test]
    fn running_duration_changes_in_steps() {
        for (ms, text) in [
            (350, "0s"),
            (7_549, "7s"),
            (59_999, "59s"),
            (83_000, "1m 20s"),
            (599_000, "9m 50s"),
            (767_000, "12m"),
            (7_549_000, "2h 05m"),
        ] {
            assert_eq!(duration(round_for_display(ms)), text);
        }
    }

    #[test]
    fn times_use_centre_zone_but_utc_for_json() {
        let (winter, summer) = (1_801_476_000_000, 1_785_578_400_000);
        zone::set_centre_zone("Europe/Kyiv");
        assert_eq!(time(winter), "2027-02-01 12:00:00+02");
        assert_eq!(time(summer), "2026-08-01 13:00:00+03");
        assert_eq!(zone::with_machine_output(|| time(winter)), "2027-02-01 10:00:00Z");
        zone::set_centre_zone("Mars/Olympus");
        assert_eq!(time(winter), "2027-02-01 10:00:00Z");
    }

    #[test]
    fn times_default_to_utc() {
        assert_eq!(time(1_801_476_000_000), "2027-02-01 10:00:00Z");
        assert_eq!(time(u64::MAX), "18446744073709551615 ms");
        assert_eq!(
            format_past(1_801_476_000_000, 1_801_476_083_000),
            "2027-02-01 10:00:00Z, 1m 23s ago"
        );
        assert_eq!(
            format_future(1_801_476_007_000, 1_801_476_000_000),
            "2027-02-01 10:00:07Z, in 7s"
        );
        assert_eq!(format_future(5, 7), "1970-01-01 00:00:00Z, due now");
    }

    #[test]
    fn empty_ratio_shows_no_data() {
        assert_eq!(percent(Ratio::new(7, 8)), "87.5 %");
        assert_eq!(percent(Ratio::new(0, 0)), "no data");
    }
}
