//! Contact centre statistics, shared by the replay and the original log so that both use the same
//! definitions.

use acd::time::Millis;
use serde::Serialize;

/// Contact centre statistics for a replay or its original log. Ratios without data are `None`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct CentreStats {
    /// Calls that requested an agent.
    pub offered: u64,
    /// Calls that an agent answered.
    pub answered: u64,
    /// Calls abandoned before being answered.
    pub abandoned: u64,
    /// Average speed of answer in seconds: the mean wait of answered calls, rounded to two
    /// decimals.
    pub asa_s: Option<f64>,
    /// Answered within [`SERVICE_LEVEL_THRESHOLD`] / offered, so that every abandoned call counts
    /// as a miss. Rounded to four decimals.
    pub service_level_negative: Option<f64>,
    /// Abandoned / offered, rounded to four decimals.
    pub abandon_rate: Option<f64>,
    /// The longest wait in seconds, over answered and abandoned calls.
    pub wait_max_s: Option<f64>,
}

/// The longest wait at which an answered call counts as within the service level.
pub const SERVICE_LEVEL_THRESHOLD: Millis = Millis::seconds(20);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StatsAccumulator {
    offered: u64,
    answered: u64,
    answered_in_target: u64,
    abandoned: u64,
    answered_wait: Millis,
    wait_max: Option<Millis>,
}

impl StatsAccumulator {
    /// Records an offered call.
    pub fn record_offer(&mut self) {
        self.offered += 1;
    }

    /// Records a call answered after `waited`.
    pub fn record_answer(&mut self, waited: Millis) {
        self.answered += 1;
        self.answered_in_target += u64::from(waited <= SERVICE_LEVEL_THRESHOLD);
        self.answered_wait.0 += waited.0;
        self.wait_max = self.wait_max.max(Some(waited));
    }

    /// Records a call abandoned after `waited`.
    pub fn record_abandon(&mut self, waited: Millis) {
        self.abandoned += 1;
        self.wait_max = self.wait_max.max(Some(waited));
    }

    pub fn outcome(&self) -> CentreStats {
        CentreStats {
            offered: self.offered,
            answered: self.answered,
            abandoned: self.abandoned,
            asa_s: ratio(self.answered_wait.0, self.answered).map(|ms| round(ms / 1_000.0, 2)),
            service_level_negative: ratio(self.answered_in_target, self.offered)
                .map(|level| round(level, 4)),
            abandon_rate: ratio(self.abandoned, self.offered).map(|rate| round(rate, 4)),
            wait_max_s: self.wait_max.map(|wait| wait.0 as f64 / 1_000.0),
        }
    }
}

/// Returns `part / whole`, or `None` if `whole` is 0.
fn ratio(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

/// Rounds to `decimals` decimal places.
pub(crate) fn round(value: f64, decimals: i32) -> f64 {
    let scale = 10_f64.powi(decimals);
    (value * scale).round() / scale
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answer_exactly_at_threshold_meets_target() {
        let mut stats = StatsAccumulator::default();
        for waited in [Millis::ZERO, Millis::seconds(20), Millis(20_001)] {
            stats.record_offer();
            stats.record_answer(waited);
        }
        stats.record_offer();
        stats.record_abandon(Millis::seconds(30));
        stats.record_offer();
        let expected = CentreStats {
            offered: 5,
            answered: 3,
            abandoned: 1,
            asa_s: Some(13.33),
            service_level_negative: Some(0.4),
            abandon_rate: Some(0.2),
            wait_max_s: Some(30.0),
        };
        assert_eq!(stats.outcome(), expected);
    }

    #[test]
    fn nothing_divides_by_zero() {
        let outcome = StatsAccumulator::default().outcome();
        assert_eq!((outcome.asa_s, outcome.service_level_negative), (None, None));
        assert_eq!((outcome.abandon_rate, outcome.wait_max_s), (None, None));
    }
}
