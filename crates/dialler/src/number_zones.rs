//! The time zones of telephone numbers, from libphonenumber's table of prefixes.
//!
//! The `phonenumber` crate omits that table, so `data/update-number-zones` generates a copy.

use std::collections::HashMap;
use std::sync::LazyLock;

/// The length of the table's longest prefix, with room for updates.
const PREFIX_DIGITS_MAX: usize = 10;

static ZONES_BY_PREFIX: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| {
    let lines = include_str!("../data/number-zones.txt").lines();
    let groups = lines.filter(|line| !line.starts_with('#')).filter_map(|it| it.split_once(": "));
    groups.flat_map(|(zones, prefixes)| prefixes.split(' ').map(move |it| (it, zones))).collect()
});

/// Returns the space-separated IANA names of the time zones in which a number in E.164 may be.
/// Returns `None` for a number without a location, such as a satellite phone's.
pub fn zones_of_number(number: &str) -> Option<&'static str> {
    let digits = number.strip_prefix('+')?;
    let mut prefixes = (1..=PREFIX_DIGITS_MAX).rev().filter_map(|length| digits.get(..length));
    prefixes.find_map(|prefix| ZONES_BY_PREFIX.get(prefix).copied())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calling_hours::Zones;

    #[test]
    fn longest_prefix_gives_the_zones() {
        for (number, zones) in [
            ("+380671234567", Some("Europe/Kyiv")),
            ("+12025550101", Some("America/New_York")),
            ("+18082340001", Some("Pacific/Honolulu")),
            ("+34612345678", Some("Atlantic/Canary Europe/Madrid")),
            ("+870123456789", None),
            ("", None),
        ] {
            assert_eq!(zones_of_number(number), zones, "{number}");
        }
    }

    #[test]
    fn every_prefix_is_reachable_and_has_known_zones() {
        for (prefix, zones) in &*ZONES_BY_PREFIX {
            assert!(
                prefix.len() <= PREFIX_DIGITS_MAX && Zones::parse(zones).is_ok(),
                "{prefix}: {zones}"
            );
        }
    }
}
