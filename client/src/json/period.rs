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
}
