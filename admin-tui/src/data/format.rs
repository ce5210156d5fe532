//! Short forms of times and percentages.

use acd::metrics::Ratio;
use cli::Failure;
use cli::output::{duration, percent, time};
use i18n::tr;

/// The placeholder for a missing value.
pub(crate) const NO_VALUE: &str = "–";

/// Returns the date and the time of day with its UTC offset, in the output time zone.
pub(crate) fn date_and_time(at_ms: u64) -> (String, String) {
    let text = time(at_ms);
    match text.split_once(' ') {
        Some((day, clock)) => (day.to_owned(), clock.to_owned()),
        None => (String::new(), text),
    }
}

/// Formats a time of day as `16:20:30`.
pub(crate) fn clock_seconds(at_ms: u64) -> String {
    date_and_time(at_ms).1.chars().take(8).collect()
}

/// Formats a time of day as `16:20`.
pub(crate) fn clock_minutes(at_ms: u64) -> String {
    date_and_time(at_ms).1.chars().take(5).collect()
}

/// Formats a ratio in the nearest whole percent.
pub(crate) fn rounded_percent(ratio: Ratio) -> String {
    ratio.scaled(100).map_or_else(|| NO_VALUE.into(), |percent| format!("{percent}%"))
}

/// Formats a service level as `76%`. It is rounded down, so that a missed target never looks met.
pub(crate) fn whole_percent(ratio: Ratio) -> String {
    ratio.per_mille().map_or_else(|| NO_VALUE.into(), |tenths| format!("{}%", tenths / 10))
}

/// Formats a ratio as `2.1%`.
pub(crate) fn tenths_percent(ratio: Ratio) -> String {
    ratio.per_mille().map_or_else(|| NO_VALUE.into(), |_| percent(ratio).replace(' ', ""))
}

/// Formats a round-trip time, such as `0.35ms` or `14ms`.
pub(crate) fn round_trip(us: u64) -> String {
    if us >= 10_000 {
        return duration((us + 500) / 1_000);
    }
    let hundredths = format!("{:02}", us % 1_000 / 10);
    tr!("duration-fractional-milliseconds", whole = us / 1_000, hundredths)
}

/// Describes a failed read on one line: what failed, why, and what to do.
pub(crate) fn failure_text(failure: &Failure) -> String {
    format!("{}: {}. {}", failure.what, failure.why, capitalise(&failure.remedy)).replace('\n', " ")
}

/// Returns `text` with an upper-case first letter.
pub(crate) fn capitalise(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}
