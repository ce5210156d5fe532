//! Converts the local times in a database table to UTC.
//!
//! The table has no time zone, but a call id such as `pbx2-1792566388.1` contains the call's
//! arrival time in UTC, and the call enters a queue soon after. Zone offsets are multiples of 15
//! minutes, so the difference between the two times, rounded down, is the offset.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use super::events::{Event, EventKind};

const QUARTER_HOUR_S: i64 = 900;
const HOUR: i64 = 3_600;
/// The tolerance, in seconds, for the clock being set back between a call's arrival and its entry
/// into a queue.
const CLOCK_TOLERANCE_S: i64 = 60;
/// The range of valid UTC offsets, in seconds.
const OFFSETS: std::ops::RangeInclusive<i64> = -12 * HOUR..=14 * HOUR;

/// Extracts a call's arrival time from its Asterisk unique id, if present.
pub(super) fn parse_arrival_time(id: &str) -> Option<i64> {
    let (_, own) = id.rsplit_once('-').unwrap_or(("", id));
    let (seconds, _) = own.split_once('.')?;
    let is_time = seconds.len() == 10 && seconds.bytes().all(|byte| byte.is_ascii_digit());
    seconds.parse().ok().filter(|_| is_time)
}

/// Converts a file's local event times to UTC and returns the most common offset in seconds.
/// `arrivals` holds each call's arrival time, by call number.
pub(super) fn to_utc(events: &mut [Event], arrivals: &[Option<i64>]) -> i64 {
    let mut entries: HashMap<u32, i64> = HashMap::new();
    for event in events.iter().filter(|event| event.is_local && event.kind == EventKind::Entry) {
        let first = entries.entry(event.call).or_insert(event.time);
        *first = event.time.min(*first);
    }
    let offset = |call: u32| {
        let ahead = entries.get(&call)? - arrivals[call as usize]? + CLOCK_TOLERANCE_S;
        Some(ahead.div_euclid(QUARTER_HOUR_S) * QUARTER_HOUR_S)
            .filter(|offset| OFFSETS.contains(offset))
    };
    let mut votes: BTreeMap<i64, u64> = BTreeMap::new();
    for offset in entries.keys().filter_map(|call| offset(*call)) {
        *votes.entry(offset).or_default() += 1;
    }
    let usual = votes.iter().max_by_key(|(offset, count)| (**count, Reverse(**offset)));
    let usual = usual.map_or(0, |(offset, _)| *offset);
    for event in events.iter_mut().filter(|event| event.is_local) {
        // Daylight saving time accounts for one hour. Any other difference is a caller who spent a
        // long time in the IVR.
        let offset = offset(event.call).map_or(usual, |offset| {
            let possible = [usual + HOUR, usual, usual - HOUR];
            possible.into_iter().find(|possible| *possible <= offset).unwrap_or(offset)
        });
        event.time -= offset;
        event.is_local = false;
        // The clock was set back during the call.
        if arrivals[event.call as usize]
            .is_some_and(|arrival| event.time < arrival - CLOCK_TOLERANCE_S)
        {
            event.time += HOUR;
        }
    }
    usual
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrival_is_extracted_from_call_id() {
        for id in ["1792566388.1", "pbx2-1792566388.1", "kyiv-2.eu-1792566388.14"] {
            assert_eq!(parse_arrival_time(id), Some(1_792_566_388), "{id}");
        }
        for id in ["", "NONE", "REALTIME", "1792566388", "x.1", "179.1", "1792566388-1"] {
            assert_eq!(parse_arrival_time(id), None, "{id}");
        }
    }
}
