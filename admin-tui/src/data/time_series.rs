//! The time series behind charts, sparklines and trends.
//!
//! A series is read from the nodes once. A live series is then extended from each snapshot, in
//! buckets that are aligned to the clock.

use std::ops::Range;
use std::time::Duration;

use client::{Client, ClientError};
use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;

use super::dashboard::Dashboard;

const MINUTE_MS: u64 = 60_000;
/// The span of a live chart, which widens from the minimum as data accumulates.
const LIVE_SPAN_MS_MIN: u64 = 5 * MINUTE_MS;
const LIVE_SPAN_MS_MAX: u64 = 60 * MINUTE_MS;
/// A live series keeps the last snapshot of each bucket of this length.
const BUCKET_MS: u64 = 3_000;
/// The number of points requested: an hour at the nodes' resolution, and more than a chart has dots.
const POINTS: u64 = 360;
/// Points that are further apart than this, or than three of their intervals, are not connected.
const GAP_MS_MIN: u64 = 35_000;
/// The period over which arrivals are averaged.
const RATE_WINDOW_MS: u64 = 20_000;
/// The most contacts that a new cluster is assumed to have had before its first snapshot.
const INITIAL_CONTACTS_MAX: u64 = 100;
/// The number of series kept, which exceeds the number of charts on any screen.
const SERIES_MAX: usize = 32;
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// A figure that can be derived from the points of a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Metric {
    /// In percent.
    ServiceLevel,
    Waiting,
    /// In seconds.
    LongestWait,
    /// In percent.
    Abandoned,
    /// In percent.
    Occupancy,
    /// Arrivals per minute.
    Offered,
}

/// Identifies a series.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SeriesKey {
    /// The queue, or `None` for the whole centre.
    pub queue: Option<String>,
    /// The period in log time, or `None` for the live series of the last hour.
    pub period: Option<Range<u64>>,
}

#[derive(Debug)]
pub(crate) struct TimeSeries {
    /// Oldest first.
    points: Vec<Point>,
    /// The usual interval between points.
    interval_ms: u64,
}

/// The placeholder for a series that has not been requested.
static EMPTY: TimeSeries = TimeSeries { points: Vec::new(), interval_ms: 0 };

impl TimeSeries {
    fn record(&mut self, point: Point) {
        let kept =
            self.points.partition_point(|old| old.at_ms / BUCKET_MS < point.at_ms / BUCKET_MS);
        self.points.truncate(kept);
        let expired = self
            .points
            .partition_point(|old| old.at_ms + LIVE_SPAN_MS_MAX + MINUTE_MS < point.at_ms);
        self.points.drain(..expired);
        self.points.push(point);
    }

    /// Adds the nodes' points that precede those recorded so far.
    fn seed(&mut self, mut points: Vec<Point>) {
        points.retain(|point| self.points.first().is_none_or(|first| point.at_ms < first.at_ms));
        points.append(&mut self.points);
        self.points = points;
    }

    /// Returns how far the series reaches back from `at_ms`, or `None` if it is empty.
    pub(crate) fn reach_ms(&self, at_ms: u64) -> Option<u64> {
        Some(at_ms.saturating_sub(self.points.first()?.at_ms))
    }

    /// Returns how long before `at_ms` the centre's traffic began, if the series starts at about that
    /// time.
    pub(crate) fn active_ms(&self, at_ms: u64) -> Option<u64> {
        let first = self.points.first()?;
        (first.rolling_offered.max(first.offered) <= INITIAL_CONTACTS_MAX)
            .then(|| at_ms.saturating_sub(first.at_ms))
    }

    /// Returns the span of a live chart that ends at `now_ms`: the whole minutes that have data.
    pub(crate) fn live_span_ms(&self, now_ms: u64) -> u64 {
        // The oldest of an hour's points is a little less than an hour old.
        let reach_ms = self.reach_ms(now_ms).unwrap_or(0) + LIVE_SPAN_MS_MAX / POINTS;
        (reach_ms / MINUTE_MS * MINUTE_MS).clamp(LIVE_SPAN_MS_MIN, LIVE_SPAN_MS_MAX)
    }

    /// Returns a metric's value at `at_ms`, interpolated between neighbouring points.
    pub(crate) fn value_at(&self, metric: Metric, at_ms: u64) -> Option<f64> {
        let gap_ms_max = GAP_MS_MIN.max(3 * self.interval_ms);
        let after = self.points.partition_point(|point| point.at_ms <= at_ms);
        let before = after.checked_sub(1)?;
        let (from_ms, from) = (self.points[before].at_ms, self.value(metric, before)?);
        match self.points.get(after).filter(|next| next.at_ms - from_ms <= gap_ms_max) {
            Some(next) => {
                let share = (at_ms - from_ms) as f64 / (next.at_ms - from_ms) as f64;
                Some(from + (self.value(metric, after).unwrap_or(from) - from) * share)
            }
            None => (at_ms - from_ms <= gap_ms_max).then_some(from),
        }
    }

    /// Divides `period` into `count` intervals, and returns a metric's mean in each.
    pub(crate) fn resample(
        &self,
        metric: Metric,
        period: &Range<u64>,
        count: usize,
    ) -> Vec<Option<f64>> {
        let edge =
            |at: usize| period.start + (period.end - period.start) * at as u64 / count as u64;
        let index = |at_ms: u64| self.points.partition_point(|point| point.at_ms <= at_ms);
        let mean = |at: usize| {
            let values = (index(edge(at))..index(edge(at + 1)))
                .filter_map(|index| self.value(metric, index));
            match values.fold((0.0, 0), |(sum, count), value| (sum + value, count + 1)) {
                (sum, count @ 2..) => Some(sum / f64::from(count)),
                _ => self.value_at(metric, edge(at + 1)),
            }
        };
        (0..count).map(mean).collect()
    }

    /// Returns when a metric last rose to `threshold`, or `None` if it has not been lower since
    /// `from_ms` or is still lower.
    pub(crate) fn recovered_ms(&self, metric: Metric, threshold: f64, from_ms: u64) -> Option<u64> {
        let first = self.points.partition_point(|point| point.at_ms < from_ms);
        let is_lower = |at: &usize| self.value(metric, *at).is_some_and(|value| value < threshold);
        let last = (first..self.points.len()).rfind(is_lower)?;
        Some(self.points.get(last + 1)?.at_ms)
    }

    /// Returns the periods in which a site was out of service.
    pub(crate) fn outages(&self) -> Vec<Range<u64>> {
        let is_out = |point: &Point| point.sites_in_service < point.sites;
        let runs = self.points.chunk_by(|one, next| is_out(one) == is_out(next));
        runs.filter(|run| is_out(&run[0]))
            .map(|run| run[0].at_ms..run[run.len() - 1].at_ms)
            .collect()
    }

    fn value(&self, metric: Metric, index: usize) -> Option<f64> {
        let point = &self.points[index];
        let percent = |part: u64, of: u64| (of > 0).then(|| part as f64 * 100.0 / of as f64);
        // Nodes of earlier releases report neither arrivals nor the rolling figures.
        let is_complete = point.arrived_today.is_some();
        match metric {
            Metric::ServiceLevel if is_complete => {
                percent(point.rolling_answered_in_target, point.rolling_offered)
            }
            Metric::ServiceLevel => percent(point.answered_in_target, point.offered),
            Metric::Waiting => Some(point.waiting as f64),
            Metric::LongestWait => is_complete.then_some(point.longest_wait_ms as f64 / 1_000.0),
            Metric::Abandoned => percent(point.rolling_abandoned, point.rolling_offered),
            Metric::Occupancy => percent(
                point.rolling_handling_ms,
                point.rolling_handling_ms + point.rolling_available_ms,
            )
            .or_else(|| percent(point.busy, point.busy + point.free)),
            Metric::Offered => {
                let older =
                    self.points.partition_point(|old| old.at_ms + RATE_WINDOW_MS <= point.at_ms);
                let old = &self.points[older.saturating_sub(1)];
                // The counter restarts at midnight.
                let arrived = point.arrived_today?.checked_sub(old.arrived_today?)?;
                let elapsed_ms = point.at_ms.saturating_sub(old.at_ms);
                (elapsed_ms >= BUCKET_MS).then(|| (arrived * MINUTE_MS) as f64 / elapsed_ms as f64)
            }
        }
    }
}

struct CachedSeries {
    key: SeriesKey,
    series: TimeSeries,
    /// When to read the series from the nodes. `None` once it has been read.
    due: Option<Duration>,
}

/// The series that the session has recently shown. At most one is being read at a time.
#[derive(Default)]
pub(crate) struct SeriesCache {
    /// Least recently shown first.
    entries: Vec<CachedSeries>,
    in_flight: Option<SeriesKey>,
}

impl SeriesCache {
    pub(crate) fn get(&self, key: &SeriesKey) -> &TimeSeries {
        self.entries.iter().find(|entry| entry.key == *key).map_or(&EMPTY, |entry| &entry.series)
    }

    /// Registers the series on screen, and returns the next one to read with its request, if due.
    pub(crate) fn request_if_due(
        &mut self,
        shown: &[SeriesKey],
        dashboard: &Dashboard,
        now: Duration,
    ) -> Option<(SeriesKey, api::GetCurveRequest)> {
        let now_ms = dashboard.freshness.now_ms;
        let period = |key: &SeriesKey| {
            key.period.clone().unwrap_or(now_ms.saturating_sub(LIVE_SPAN_MS_MAX)..now_ms)
        };
        for key in shown {
            let known = self.entries.iter().position(|entry| entry.key == *key);
            let entry = known.map(|at| self.entries.remove(at)).unwrap_or_else(|| {
                let interval_ms = (period(key).end - period(key).start) / POINTS;
                let points = live_point(key, dashboard).into_iter().collect();
                CachedSeries {
                    key: key.clone(),
                    series: TimeSeries { points, interval_ms },
                    due: Some(now),
                }
            });
            self.entries.push(entry);
        }
        self.entries.drain(..self.entries.len().saturating_sub(SERIES_MAX));
        let is_due = |entry: &&CachedSeries| {
            entry.due.is_some_and(|due| due <= now) && shown.contains(&entry.key)
        };
        let key =
            self.entries.iter().find(is_due).filter(|_| self.in_flight.is_none())?.key.clone();
        let Range { start, end } = period(&key);
        self.in_flight = Some(key.clone());
        Some((key, api::GetCurveRequest { from_ms: start, to_ms: end + 1, points: POINTS as u32 }))
    }

    /// Stores the nodes' points, or schedules a retry if the read failed.
    pub(crate) fn store(&mut self, key: &SeriesKey, points: Option<Vec<Point>>, now: Duration) {
        self.in_flight.take_if(|awaited| awaited == key);
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.key == *key) {
            entry.due = points.is_none().then_some(now + RETRY_DELAY);
            entry.series.seed(points.unwrap_or_default());
        }
    }

    /// Extends the live series with a snapshot.
    pub(crate) fn record(&mut self, dashboard: &Dashboard) {
        for entry in &mut self.entries {
            if let Some(point) = live_point(&entry.key, dashboard) {
                entry.series.record(point);
            }
        }
    }
}

/// Returns the point that a snapshot adds to a live series. Without a quorum there is none.
fn live_point(key: &SeriesKey, dashboard: &Dashboard) -> Option<Point> {
    match &key.queue {
        _ if key.period.is_some() || !dashboard.freshness.has_recent_leader() => None,
        None => Some(dashboard.point),
        Some(queue) => Some(dashboard.queue(queue)?.point),
    }
}

/// Reads the points of the centre's series, or of a queue's.
pub(crate) async fn read(
    client: &Client,
    queue: Option<&str>,
    range: api::GetCurveRequest,
) -> Result<Vec<Point>, ClientError> {
    match queue {
        Some(queue) => client.queue_curve(queue, range).await,
        None => client.curve(range).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn series(points: &[(u64, u64)]) -> TimeSeries {
        let mut series = TimeSeries { points: Vec::new(), interval_ms: 10_000 };
        for &(seconds, count) in points {
            let (at_ms, arrived_today) = (seconds * 1_000, Some(count));
            series.record(Point { at_ms, waiting: count, arrived_today, ..Point::default() });
        }
        series
    }

    #[test]
    fn values_are_interpolated_but_gaps_stay_empty() {
        let values =
            series(&[(10, 2), (20, 4), (200, 9)]).resample(Metric::Waiting, &(0..200_000), 40);
        assert_eq!(values[..4], [None, Some(2.0), Some(3.0), Some(4.0)]);
        assert_eq!((values[20], values[39]), (None, Some(9.0)));
    }

    #[test]
    fn recovery_follows_the_last_dip() {
        let series = series(&[(10, 1), (20, 9), (30, 2), (40, 8), (50, 9)]);
        let recovered =
            |threshold, from_ms| series.recovered_ms(Metric::Waiting, threshold, from_ms);
        assert_eq!(recovered(5.0, 0), Some(40_000));
        assert_eq!((recovered(5.0, 35_000), recovered(10.0, 0)), (None, None));
    }

    #[test]
    fn bucket_keeps_its_last_snapshot() {
        let series = series(&[(9, 1), (10, 2), (11, 3), (12, 4)]);
        assert_eq!(series.points.iter().map(|point| point.waiting).collect::<Vec<_>>(), [3, 4]);
    }

    #[test]
    fn arrival_rate_skips_the_midnight_reset() {
        let series = series(&[(0, 100), (30, 115), (60, 2)]);
        assert_eq!([0, 1, 2].map(|at| series.value(Metric::Offered, at)), [None, Some(30.0), None]);
    }

    #[test]
    fn live_span_widens_from_five_minutes_to_an_hour() {
        let spans = [1, 7, 600].map(|minutes| series(&[(0, 0)]).live_span_ms(minutes * MINUTE_MS));
        assert_eq!(spans, [5, 7, 60].map(|minutes| minutes * MINUTE_MS));
    }
}
