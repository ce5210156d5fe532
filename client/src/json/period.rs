//! The period that a report covers.

use acd::limits::INTERVAL;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

/// The period that a report covers, after defaults and rounding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReportPeriod {
    /// The start, inclusive, in ms since the Unix epoch.
    pub from_ms: u64,
    /// The end, exclusive, in ms since the Unix epoch.
    pub to_ms: u64,
}

impl ReportPeriod {
    /// Returns the part of a requested period that has elapsed at `now_ms`.
    pub fn elapsed(from_ms: u64, to_ms: Option<u64>, now_ms: u64) -> Self {
        let to_ms = to_ms.unwrap_or(u64::MAX).min(now_ms.saturating_add(1));
        Self { from_ms, to_ms: to_ms.max(from_ms) }
    }

    /// Returns the period of interval statistics that were read with `freshness`.
    pub fn of_statistics(
        from_ms: u64,
        to_ms: Option<u64>,
        freshness: Option<&api::Freshness>,
    ) -> Self {
        Self::elapsed(from_ms, to_ms, freshness.map_or(0, |it| it.now_ms)).in_whole_intervals()
    }

    /// Returns the period of interval statistics that are compared with an earlier period. It
    /// omits the running interval, so that both periods are equally long.
    pub fn of_comparison(
        from_ms: u64,
        to_ms: Option<u64>,
        freshness: Option<&api::Freshness>,
    ) -> Self {
        let period = Self::of_statistics(from_ms, to_ms, freshness);
        let running_ms = freshness.map_or(0, |it| it.now_ms - it.now_ms % INTERVAL.0);
        Self { to_ms: period.to_ms.min(running_ms).max(period.from_ms), ..period }
    }

    /// Widens the period to whole 15-minute intervals, as nodes do for statistics.
    #[must_use]
    pub fn in_whole_intervals(self) -> Self {
        let to_ms = self.to_ms.checked_next_multiple_of(INTERVAL.0).unwrap_or(u64::MAX);
        Self { from_ms: self.from_ms - self.from_ms % INTERVAL.0, to_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statistics_cover_whole_elapsed_intervals() {
        let minutes = |from: u64, to: Option<u64>| {
            let period = ReportPeriod::elapsed(from * 60_000, to.map(|to| to * 60_000), 3_600_000);
            let ReportPeriod { from_ms, to_ms } = period.in_whole_intervals();
            (from_ms / 60_000, to_ms / 60_000)
        };
        assert_eq!(minutes(15, Some(30)), (15, 30));
        assert_eq!(minutes(14, Some(31)), (0, 45));
        assert_eq!(minutes(0, None), (0, 75));
        assert_eq!(minutes(0, Some(600)), (0, 75));
        assert_eq!(minutes(120, None), (120, 120));
    }

    #[test]
    fn comparison_omits_the_running_interval() {
        let freshness = api::Freshness { now_ms: 70 * 60_000, ..api::Freshness::default() };
        let minutes = |from: u64, to: Option<u64>| {
            let to_ms = to.map(|to| to * 60_000);
            let period = ReportPeriod::of_comparison(from * 60_000, to_ms, Some(&freshness));
            (period.from_ms / 60_000, period.to_ms / 60_000)
        };
        assert_eq!(minutes(0, Some(31)), (0, 45));
        assert_eq!(minutes(0, Some(65)), (0, 60));
        assert_eq!(minutes(0, None), (0, 60));
        assert_eq!(minutes(65, None), (60, 60));
    }
}
