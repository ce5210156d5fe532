//! Forecasts when a holder's volume is full, from its intake and the expiry of its parts.
//!
//! Each queue keeps recording at its average rate of the last week, which evens out weekends. A new
//! queue's parts add to the volume until its retention period has passed, whereas an established
//! queue only replaces the parts that expire.

use std::collections::BTreeMap;

use acd::time::{LogTime, Millis};
use storage::recordings::PartGroup;

const HORIZON_DAYS: usize = 90;
const DAY: Millis = Millis::days(1);
const INTAKE_PERIOD: Millis = Millis::days(7);
/// The alarm is raised when fewer days than this are left.
const ALARM_DAYS: u64 = 7;
/// The alarm is cleared when at least this many days are left, so that it does not flap.
const ALARM_CLEAR_DAYS: u64 = 10;

/// Returns whether the alarm is due, given the days that are left and whether it `is_raised`.
pub(super) fn is_alarming(days_left: Option<u64>, is_raised: bool) -> bool {
    days_left.is_some_and(|days| days < if is_raised { ALARM_CLEAR_DAYS } else { ALARM_DAYS })
}

/// One queue's recent parts.
#[derive(Default)]
struct QueueIntake {
    /// The size of the parts of the [`INTAKE_PERIOD`].
    bytes: u64,
    /// The age of the oldest part, in ms.
    history_ms: u64,
    /// The retention period of the newest parts.
    keep: Option<Millis>,
}

/// The net growth in bytes by the end of each of the next days.
pub(super) struct GrowthForecast([i128; HORIZON_DAYS]);

impl GrowthForecast {
    /// Makes a forecast from all parts, oldest first, each group with its retention period.
    pub fn new(groups: impl Iterator<Item = (Option<Millis>, PartGroup)>, now: LogTime) -> Self {
        let mut queues = BTreeMap::<String, QueueIntake>::new();
        let mut growth = [0; HORIZON_DAYS];
        for (keep, group) in groups {
            let age_ms = now.0.saturating_sub(group.oldest_ms);
            if let Some(keep) = keep {
                let days_left = keep.0.saturating_sub(age_ms) / DAY.0;
                for bytes in growth.iter_mut().skip(days_left as usize) {
                    *bytes -= i128::from(group.bytes);
                }
            }
            let queue = queues.entry(group.queue).or_default();
            (queue.history_ms, queue.keep) = (queue.history_ms.max(age_ms), keep);
            if age_ms <= INTAKE_PERIOD.0 {
                queue.bytes = queue.bytes.saturating_add(group.bytes);
            }
        }
        for QueueIntake { bytes, history_ms, keep } in queues.into_values() {
            let keep_ms = keep.map_or(u64::MAX, |keep| keep.0);
            // Less than a day's intake would extrapolate the working hours to the night.
            let period_ms = history_ms.min(keep_ms).clamp(DAY.0, INTAKE_PERIOD.0);
            for (total, day) in growth.iter_mut().zip(1_u64..) {
                let kept_ms = keep_ms.min(day * DAY.0);
                *total += i128::from(bytes) * i128::from(kept_ms) / i128::from(period_ms);
            }
        }
        Self(growth)
    }

    /// Returns the whole days until the `available` bytes are used, unless they last beyond the
    /// horizon.
    pub fn days_until(&self, available: u64) -> Option<u64> {
        let is_full = |growth: &i128| available == 0 || *growth > i128::from(available);
        self.0.iter().position(is_full).map(|days| days as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: LogTime = LogTime(1_000 * DAY.0);

    /// Returns the parts of a queue that recorded `bytes` at noon of each of the last `days`.
    fn history(
        queue: &str,
        days: u64,
        keep_days: Option<u64>,
        bytes: u64,
    ) -> impl Iterator<Item = (Option<Millis>, PartGroup)> {
        (0..days).rev().map(move |day| {
            let oldest_ms = NOW.0 - day * DAY.0 - DAY.0 / 2;
            let group = PartGroup { queue: queue.into(), oldest_ms, bytes, ..PartGroup::default() };
            (keep_days.map(Millis::days), group)
        })
    }

    #[test]
    fn growing_volume_is_full_when_its_intake_has_used_the_space() {
        for keep_days in [Some(400), None] {
            let forecast = GrowthForecast::new(history("a", 30, keep_days, 100), NOW);
            assert_eq!([0, 650, 9_001].map(|it| forecast.days_until(it)), [Some(0), Some(6), None]);
        }
    }

    #[test]
    fn expiry_offsets_the_intake() {
        let steady = || history("a", 30, Some(30), 100);
        assert_eq!(GrowthForecast::new(steady(), NOW).days_until(1), None);
        let three_days_short = GrowthForecast::new(history("a", 27, Some(30), 100), NOW);
        assert_eq!([250, 301].map(|it| three_days_short.days_until(it)), [Some(2), None]);
        let with_new_queue = steady().chain(history("b", 10, Some(90), 10));
        assert_eq!(GrowthForecast::new(with_new_queue, NOW).days_until(55), Some(5));
    }

    #[test]
    fn first_hours_count_as_a_day() {
        let forecast = GrowthForecast::new(history("a", 1, Some(90), 100), NOW);
        assert_eq!(forecast.days_until(350), Some(3));
    }

    #[test]
    fn alarm_has_hysteresis() {
        let days = [Some(6), Some(7), Some(9), Some(10), None];
        assert_eq!(days.map(|days| is_alarming(days, false)), [true, false, false, false, false]);
        assert_eq!(days.map(|days| is_alarming(days, true)), [true, true, true, false, false]);
    }
}
