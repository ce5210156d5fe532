//! Estimates a queue's current arrival rate from the arrivals since its latest change point.

use acd::time::Millis;

use super::situation::LOOKBACK;

/// The resolution of change points.
const BUCKET: Millis = Millis::seconds(5);
/// The shortest period on which a rate is based.
pub(super) const PERIOD_MIN: Millis = Millis::seconds(40);
/// The log-likelihood ratio from which a change is significant. It is high because the test is
/// repeated all day: each unit less about doubles the bursts that are mistaken for surges.
const EVIDENCE_MIN: f64 = 10.0;
/// The age from which a rise is the queue's new usual rate, as after the morning's ramp.
const SURGE_AGE_MAX: Millis = Millis::minutes(30);

/// The estimated rate of a Poisson process.
#[derive(Clone, Copy, Debug)]
pub(super) struct ArrivalRate {
    pub per_second: f64,
    /// The number of arrivals on which the estimate is based.
    pub arrivals: f64,
    /// Whether the latest change was a recent rise.
    pub is_surging: bool,
}

impl ArrivalRate {
    /// Estimates the rate from the `ages` of the arrivals within `window`. With a backlog, a period
    /// without arrivals is ignored, so that the backlog of a burst still gets a prediction.
    pub(super) fn estimate(
        ages: impl Iterator<Item = Millis>,
        window: Millis,
        has_backlog: bool,
    ) -> Self {
        let buckets = |period: Millis| (period.0 / BUCKET.0) as usize;
        let mut length = window.max(PERIOD_MIN).0.div_ceil(BUCKET.0) as usize;
        // `within[n]` is the number of arrivals in the latest `n` buckets.
        let mut within = vec![0.0; length + 1];
        for age in ages.filter(|age| *age <= window.max(PERIOD_MIN)) {
            within[(buckets(age) + 1).min(length)] += 1.0;
        }
        (1..=length).for_each(|at| within[at] += within[at - 1]);

        let mut is_surging = false;
        loop {
            let splits =
                (buckets(PERIOD_MIN)..length).filter(|at| within[*at] > 0.0 || !has_backlog);
            let changes = splits.filter_map(|split| {
                let (recent, all) = ((within[split], split), (within[length], length));
                let earlier = (all.0 - recent.0, length - split);
                let evidence = likelihood(recent) + likelihood(earlier) - likelihood(all);
                let is_rise = recent.0 * length as f64 > all.0 * split as f64;
                (evidence >= EVIDENCE_MIN).then_some((split, evidence, is_rise))
            });
            let change = changes.max_by(|one, other| one.1.total_cmp(&other.1));
            let Some((split, _, is_rise)) = change else { break };
            (length, is_surging) = (split, is_rise && split <= buckets(SURGE_AGE_MAX));
        }
        let length = length.min(buckets(LOOKBACK));
        let length_s = (length as u64 * BUCKET.0) as f64 / 1_000.0;
        Self { per_second: within[length] / length_s, arrivals: within[length], is_surging }
    }
}

/// Returns the maximised Poisson log-likelihood of a count in a number of buckets, without the terms
/// that cancel in a ratio.
fn likelihood((count, buckets): (f64, usize)) -> f64 {
    if count > 0.0 { count * (count / buckets as f64).ln() } else { 0.0 }
}
