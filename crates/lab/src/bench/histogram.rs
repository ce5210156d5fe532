//! A latency histogram with a relative error below 1 %.

use std::time::Duration;

use hdrhistogram::Histogram;
use serde::Serialize;

/// Highest trackable latency: one hour, in µs.
const LATENCY_US_MAX: u64 = 3_600_000_000;
/// The precision of the latency histogram, in significant decimal digits.
const SIGNIFICANT_DIGITS: u8 = 3;

#[derive(Clone, Debug)]
pub(super) struct Latencies {
    micros: Histogram<u64>,
}

/// Latency percentiles in milliseconds, rounded to microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub(super) struct Percentiles {
    pub(super) p50: f64,
    pub(super) p90: f64,
    pub(super) p99: f64,
    pub(super) p99_9: f64,
    pub(super) max: f64,
}

impl Latencies {
    /// Creates an empty histogram.
    pub(super) fn new() -> Self {
        let micros = Histogram::new_with_bounds(1, LATENCY_US_MAX, SIGNIFICANT_DIGITS);
        // Cannot fail: the bounds are valid constants.
        Self { micros: micros.unwrap_or_else(|_| unreachable!("the histogram bounds are valid")) }
    }

    /// Records a latency, saturating at one hour.
    pub(super) fn record(&mut self, latency: Duration) {
        let micros = u64::try_from(latency.as_micros()).unwrap_or(u64::MAX);
        self.micros.saturating_record(micros);
    }

    pub(super) fn count(&self) -> u64 {
        self.micros.len()
    }

    /// Returns the percentiles, or `None` if the histogram is empty.
    pub(super) fn percentiles(&self) -> Option<Percentiles> {
        if self.micros.is_empty() {
            return None;
        }
        let at = |quantile| micros_to_ms(self.micros.value_at_quantile(quantile));
        Some(Percentiles {
            p50: at(0.5),
            p90: at(0.9),
            p99: at(0.99),
            p99_9: at(0.999),
            max: micros_to_ms(self.micros.max()),
        })
    }
}

fn micros_to_ms(micros: u64) -> f64 {
    micros as f64 / 1_000.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_match_recorded_samples() {
        let mut latencies = Latencies::new();
        assert_eq!(latencies.percentiles(), None);
        for micros in 1..=10_000 {
            latencies.record(Duration::from_micros(micros));
        }
        let all = latencies.percentiles().expect("some");
        assert_eq!(latencies.count(), 10_000);
        for (is, should) in [(all.p50, 5.0), (all.p90, 9.0), (all.p99, 9.9), (all.max, 10.0)] {
            assert!((is - should).abs() <= should / 100.0, "{is} instead of {should}");
        }
    }

    #[test]
    fn extreme_latencies_are_counted() {
        let mut latencies = Latencies::new();
        latencies.record(Duration::ZERO);
        latencies.record(Duration::from_secs(86_400));
        assert_eq!(latencies.count(), 2);
        let all = latencies.percentiles().expect("some");
        assert!(all.p50 <= 0.001 && all.max >= 3_500_000.0, "{all:?}");
    }
}
