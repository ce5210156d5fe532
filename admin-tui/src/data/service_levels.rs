//! The queues' recent service levels, in 15-minute intervals.

use std::collections::BTreeMap;
use std::time::Duration;

use cli::Failure;
use cli::commands::QueueRow;
use cli::connection::ClusterConnection;
use cli::output::QueueCounters;
use proto::api::v1 as api;

/// The number of 15-minute service level intervals to read, enough for the longest sparkline.
pub(crate) const INTERVAL_COUNT: u16 = 32;
/// The refresh interval of the service level history. The dashboard snapshot itself covers the last
/// two 15-minute intervals.
const REFRESH_INTERVAL: Duration = Duration::from_secs(300);
/// The delay before a failed service level report is requested again.
const RETRY_DELAY: Duration = Duration::from_secs(10);
const QUARTER_MS: u64 = acd::limits::INTERVAL.0;

/// The most recent service level report.
#[derive(Default)]
pub(crate) struct ServiceLevelHistory {
    /// When the next report is due.
    due: Duration,
    /// The index of the last 15-minute interval requested.
    last_interval: u64,
    /// Service levels in thousandths, by queue and interval start.
    levels: BTreeMap<String, BTreeMap<u64, u64>>,
}

impl ServiceLevelHistory {
    /// If a report up to `until_ms` is due, marks it as requested and returns its start time.
    pub(crate) fn request_if_due(&mut self, now: Duration, until_ms: u64) -> Option<u64> {
        if now < self.due && self.covers(until_ms) {
            return None;
        }
        (self.due, self.last_interval) = (now + REFRESH_INTERVAL, until_ms / QUARTER_MS);
        Some(until_ms.saturating_sub(u64::from(INTERVAL_COUNT) * QUARTER_MS))
    }

    /// Returns whether the requested report ends in the interval that contains `until_ms`.
    pub(crate) fn covers(&self, until_ms: u64) -> bool {
        self.last_interval == until_ms / QUARTER_MS
    }

    /// Schedules a retry after a failed report. The node may have been busy with another report.
    pub(crate) fn schedule_retry(&mut self, now: Duration) {
        self.due = now + RETRY_DELAY;
    }

    /// Stores a report of queues by 15-minute interval.
    pub(crate) fn store(&mut self, rows: Vec<api::ReportRow>) {
        self.levels.clear();
        for api::ReportRow { from_ms, id, contacts, .. } in rows {
            let level = QueueCounters::of(contacts).sums().service_level().negative.per_mille();
            if let Some(level) = level {
                self.levels.entry(id).or_default().insert(from_ms, level);
            }
        }
    }

    /// Returns a queue's service levels for the last `interval_count` 15-minute intervals, oldest
    /// first. `None` stands for an interval without contacts.
    pub(crate) fn levels(
        &self,
        queue: &QueueRow,
        now_ms: u64,
        interval_count: u16,
    ) -> Vec<Option<u64>> {
        let read = self.levels.get(&queue.id);
        let present = now_ms / QUARTER_MS;
        let level = |back: u64| match back {
            0 => queue.metrics.interval().service_level().negative.per_mille(),
            1 => queue.metrics.previous().service_level().negative.per_mille(),
            _ => read?.get(&(present.checked_sub(back)? * QUARTER_MS)).copied(),
        };
        (0..u64::from(interval_count)).rev().map(level).collect()
    }
}

/// Reads the queues' statistics by 15-minute interval, up to `to_ms` or, if `None`, now.
pub(crate) fn read(
    connection: &ClusterConnection,
    from_ms: u64,
    to_ms: Option<u64>,
) -> Result<Vec<api::ReportRow>, Failure> {
    let request = api::GetReportRequest {
        subject: api::ReportSubject::Queues.into(),
        from_ms,
        to_ms,
        interval_ms: Some(QUARTER_MS),
        ..api::GetReportRequest::default()
    };
    Ok(connection.read(request)?.rows)
}
