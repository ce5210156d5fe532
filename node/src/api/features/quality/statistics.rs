//! Means with confidence intervals.

use proto::api::v1 as api;

/// The 97.5th percentile of Student's t-distribution for 1 to 10 degrees of freedom.
const T_QUANTILES: [f64; 10] =
    [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228];

/// Accumulates percentages with Welford's algorithm.
#[derive(Clone, Copy, Default)]
pub(super) struct RunningMean {
    count: u32,
    mean: f64,
    /// The sum of squared deviations from the mean.
    squares: f64,
}

impl RunningMean {
    pub fn add(&mut self, value: f64) {
        self.count += 1;
        let deviation = value - self.mean;
        self.mean += deviation / f64::from(self.count);
        self.squares += deviation * (value - self.mean);
    }

    /// Returns the mean with the half-width of its 95% confidence interval.
    pub fn summary(self) -> api::MeanScore {
        let Self { count, mean, squares } = self;
        let margin = (count > 1).then(|| {
            // Similar values underestimate the variance. The floor allows for the share of extreme
            // values that the sample may have missed (the exact "rule of three").
            let missed_share = 1.0 - 0.05_f64.powf(f64::from(count).recip());
            let floor = missed_share * mean.max(100.0 - mean);
            let standard_error = (squares / f64::from(count - 1) / f64::from(count)).sqrt();
            (t_quantile(count - 1) * standard_error).max(floor).min(100.0)
        });
        api::MeanScore { count, mean: (count > 0).then_some(mean), margin }
    }
}

fn t_quantile(degrees: u32) -> f64 {
    // Beyond the table, the Cornish-Fisher expansion is accurate to three decimals.
    let n = f64::from(degrees);
    let expansion = 1.959_964 + (2.372_27 + (2.822_50 + 2.555_85 / n) / n) / n;
    T_QUANTILES.get(degrees as usize - 1).copied().unwrap_or(expansion)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary(values: &[f64]) -> api::MeanScore {
        let mut mean = RunningMean::default();
        values.iter().for_each(|value| mean.add(*value));
        mean.summary()
    }

    #[test]
    fn margin_needs_two_values_and_is_capped() {
        assert_eq!(summary(&[]), api::MeanScore::default());
        assert_eq!(summary(&[80.0]), api::MeanScore { count: 1, mean: Some(80.0), margin: None });
        assert_eq!(summary(&[0.0, 100.0]).margin, Some(100.0));
        assert!((summary(&[20.0, 40.0, 60.0, 80.0]).margin() - 41.08).abs() < 0.01);
    }

    #[test]
    fn similar_values_have_a_minimum_margin() {
        assert_eq!(summary(&[89.0, 89.0, 88.0]).margin().round(), 56.0);
        assert_eq!(summary(&[89.0; 3]).margin().round(), 56.0);
        assert_eq!(summary(&[0.0; 100]).margin().round(), 3.0);
    }

    #[test]
    fn expansion_matches_the_t_table() {
        for (degrees, quantile) in [(11, 2.201), (20, 2.086), (30, 2.042), (120, 1.980)] {
            assert!((t_quantile(degrees) - quantile).abs() < 0.001, "{degrees}");
        }
    }
}
