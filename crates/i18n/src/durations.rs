//! The duration syntax of all settings files and flags: `20s`, `1h30m`, `250ms`.

use acd::time::Millis;

/// The suffixes of the duration units, largest unit first, each with its length in milliseconds.
const UNITS: [(&str, u64); 5] =
    [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

/// Parses a duration such as `20s` or `1h30m`. Returns `None` if `text` is invalid.
///
/// Each component is an integer followed by a unit. Units must be in descending order, without
/// repeats or spaces.
pub fn parse(text: &str) -> Option<Millis> {
    let mut rest = text;
    let mut units = UNITS.iter();
    let mut sum = 0_u64;
    loop {
        let digits = rest.len() - rest.trim_start_matches(|c: char| c.is_ascii_digit()).len();
        let (number, after) = rest.split_at(digits);
        let letters = after.len() - after.trim_start_matches(char::is_alphabetic).len();
        let (unit, after) = after.split_at(letters);
        // The iterator continues where it stopped, so units only get shorter.
        let (_, ms) = units.find(|(name, _)| *name == unit)?;
        sum = sum.checked_add(number.parse::<u64>().ok()?.checked_mul(*ms)?)?;
        if after.is_empty() {
            return Some(Millis(sum));
        }
        rest = after;
    }
}

/// Formats a duration in the largest unit that divides it exactly, such as `90s` or `2m`.
pub fn format(Millis(ms): Millis) -> String {
    if ms == 0 {
        return "0s".to_owned();
    }
    let fits = UNITS.iter().find(|(_, unit)| ms.is_multiple_of(*unit));
    let (name, unit) = fits.unwrap_or(&("ms", 1));
    format!("{}{name}", ms / unit)
}
