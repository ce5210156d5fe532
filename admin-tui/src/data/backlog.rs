//! Determines when the backlog present at a site loss was cleared.
//!
//! Uses successive live dashboard snapshots or, for the time before the console connected, the
//! snapshots retained by the nodes.

use std::collections::VecDeque;
use std::time::Duration;

use cli::Failure;
use cli::connection::ClusterConnection;
use client::{Client, ClientError};

use super::dashboard::Dashboard;

/// Minimum interval between backlog samples. Slightly under a second, because some dashboard
/// snapshots arrive once a second by a different clock.
const SAMPLE_INTERVAL_MS: u64 = 900;
/// Maximum number of backlog samples: one per second of the longest drill.
const SAMPLES_MAX: usize = 3_600;
/// Interval between the dashboard snapshots that nodes retain.
const SNAPSHOT_INTERVAL_MS: u64 = 10_000;
/// Delay before the nodes are queried again, if they could not report when a backlog was cleared.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// Whether the contacts that were waiting at a given moment (the backlog) have been cleared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BacklogState {
    /// At least one contact is still waiting.
    Waiting,
    /// The backlog was cleared, as first seen in the dashboard snapshot with this log time.
    ClearedAt(u64),
    /// The backlog was cleared before the console connected, at this log time if the nodes reported
    /// it.
    ClearedEarlier(Option<u64>),
}

/// A sample of a dashboard snapshot: its log time, and when its longest-waiting contact began to
/// wait.
#[derive(Clone, Copy, Debug)]
struct WaitSample {
    at_ms: u64,
    since_ms: u64,
}

impl WaitSample {
    fn of(dashboard: &Dashboard) -> Self {
        let at_ms = dashboard.freshness.now_ms;
        // The wait of stranded contacts is unknown, so treat them as the oldest.
        let is_stranded = dashboard.queues.iter().any(|queue| queue.stranded > 0);
        let longest = dashboard.queues.iter().filter_map(|queue| queue.oldest_wait_ms).max();
        let since_ms = match (is_stranded, longest) {
            (true, _) => 0,
            (false, Some(wait)) => at_ms.saturating_sub(wait),
            (false, None) => at_ms,
        };
        Self { at_ms, since_ms }
    }

    /// Returns whether a contact that was waiting at `moment_ms` is still waiting.
    fn has_waiting(&self, moment_ms: u64) -> bool {
        self.at_ms <= moment_ms || self.since_ms <= moment_ms
    }
}

#[derive(Default)]
pub(crate) struct BacklogTracker {
    /// Samples, oldest first.
    samples: VecDeque<WaitSample>,
    /// The result of the last query to the nodes: a log time that predates the samples, and when
    /// the backlog present then was cleared.
    query_result: Option<(u64, u64)>,
    /// Earliest time for the next query to the nodes.
    due: Duration,
}

impl BacklogTracker {
    /// Samples a dashboard snapshot, at most about once a second.
    pub(crate) fn sample(&mut self, dashboard: &Dashboard) {
        let note = WaitSample::of(dashboard);
        if self.samples.back().is_some_and(|last| note.at_ms < last.at_ms + SAMPLE_INTERVAL_MS) {
            return;
        }
        self.samples.push_back(note);
        if self.samples.len() > SAMPLES_MAX {
            self.samples.pop_front();
        }
    }

    /// Returns the state of the backlog present at `moment_ms`.
    pub(crate) fn state(&self, moment_ms: u64) -> BacklogState {
        match self.samples.iter().rposition(|note| note.has_waiting(moment_ms)) {
            None if self.samples.is_empty() => BacklogState::Waiting,
            None => {
                let result = self.query_result.filter(|(moment, _)| *moment == moment_ms);
                BacklogState::ClearedEarlier(result.map(|(_, served_ms)| served_ms))
            }
            Some(last) => self
                .samples
                .get(last + 1)
                .map_or(BacklogState::Waiting, |note| BacklogState::ClearedAt(note.at_ms)),
        }
    }

    /// Returns the latest log time to search in the nodes' retained snapshots for when the backlog
    /// at `moment_ms` was cleared, or `None` if no query is due.
    pub(crate) fn query_if_due(&mut self, moment_ms: u64, now: Duration) -> Option<u64> {
        let is_due = now >= self.due && self.state(moment_ms) == BacklogState::ClearedEarlier(None);
        let first_ms = self.samples.front().filter(|_| is_due)?.at_ms;
        self.due = now + RETRY_DELAY;
        Some(first_ms)
    }

    /// Records when the backlog present at `moment_ms` was cleared. `cleared_ms` is `None` if the
    /// nodes could not report it.
    pub(crate) fn store(&mut self, moment_ms: u64, cleared_ms: Option<u64>) {
        self.query_result =
            cleared_ms.map(|cleared_ms| (moment_ms, cleared_ms)).or(self.query_result);
    }
}

/// A search for the first dashboard snapshot in which a backlog of waiting contacts is cleared. The
/// step starts small and doubles, since most backlogs clear quickly.
struct BacklogSearch {
    moment_ms: u64,
    /// Latest time at which the backlog is known to remain.
    remaining_at_ms: u64,
    /// Earliest time at which the backlog is known to be cleared.
    cleared_ms: u64,
    step_ms: u64,
}

impl BacklogSearch {
    fn new(moment_ms: u64, cleared_ms: u64) -> Self {
        Self { moment_ms, remaining_at_ms: moment_ms, cleared_ms, step_ms: SNAPSHOT_INTERVAL_MS }
    }

    /// Returns the next time to probe, or `None` if the search is complete.
    fn next_ms(&self) -> Option<u64> {
        let span_ms = self.cleared_ms.saturating_sub(self.remaining_at_ms);
        (span_ms > SNAPSHOT_INTERVAL_MS)
            .then(|| self.remaining_at_ms + self.step_ms.min(span_ms / 2))
    }

    /// Narrows the search using the latest snapshot at or before `at_ms`.
    fn narrow(&mut self, at_ms: u64, sample: WaitSample) {
        self.step_ms *= 2;
        match sample.has_waiting(self.moment_ms) {
            true => self.remaining_at_ms = at_ms,
            false => self.cleared_ms = sample.at_ms,
        }
    }
}

/// Queries the nodes for when the backlog present at `moment_ms` was cleared, given that it was
/// cleared by `until_ms`. Returns `None` if no node can tell.
pub(crate) fn query_backlog_cleared(
    connection: &ClusterConnection,
    moment_ms: u64,
    until_ms: u64,
) -> Result<Option<u64>, Failure> {
    connection
        .request(|client| find_backlog_cleared(client, BacklogSearch::new(moment_ms, until_ms)))
}

async fn find_backlog_cleared(
    client: Client,
    mut search: BacklogSearch,
) -> Result<Option<u64>, ClientError> {
    while let Some(at_ms) = search.next_ms() {
        let screen = client.screen(at_ms).await?;
        let dashboard =
            screen.and_then(|screen| Dashboard::historical(screen, Duration::ZERO).ok());
        let Some(dashboard) = dashboard else { return Ok(None) };
        search.narrow(at_ms, WaitSample::of(&dashboard));
    }
    Ok(Some(search.cleared_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tracker(notes: &[(u64, u64)]) -> BacklogTracker {
        let note =
            |(at_ms, since_ms): &(u64, u64)| WaitSample { at_ms: *at_ms, since_ms: *since_ms };
        BacklogTracker { samples: notes.iter().map(note).collect(), ..BacklogTracker::default() }
    }

    #[test]
    fn backlog_clears_when_last_contact_is_served() {
        let before = [(10, 5), (20, 9), (30, 9)];
        assert_eq!(tracker(&before).state(12), BacklogState::Waiting);
        // A contact that was ringing at the lost site is requeued.
        let later = [(10, 5), (20, 18), (30, 9), (40, 35), (50, 50)];
        assert_eq!(tracker(&later).state(12), BacklogState::ClearedAt(40));
        assert_eq!(tracker(&later[3..]).state(12), BacklogState::ClearedEarlier(None));
        assert_eq!(tracker(&[]).state(12), BacklogState::Waiting);
    }

    #[test]
    fn nodes_are_queried_for_earlier_clearance_until_they_answer() {
        let mut all = tracker(&[(40, 35), (50, 50)]);
        assert_eq!(all.query_if_due(12, Duration::ZERO), Some(40));
        assert_eq!(all.query_if_due(12, Duration::ZERO), None, "one request at a time");
        all.store(12, None);
        assert_eq!(all.query_if_due(12, RETRY_DELAY), Some(40));
        all.store(12, Some(30));
        assert_eq!(
            (all.state(12), all.query_if_due(12, 2 * RETRY_DELAY)),
            (BacklogState::ClearedEarlier(Some(30)), None)
        );
        assert_eq!(all.state(13), BacklogState::ClearedEarlier(None), "a different site loss");
        assert_eq!(
            tracker(&[(40, 9)]).query_if_due(12, Duration::ZERO),
            None,
            "a contact is still waiting"
        );
    }

    #[test]
    fn search_finds_clearance_in_retained_snapshots() {
        const MINUTE_MS: u64 = 60_000;
        // One snapshot every ten seconds. The backlog at 1,000,000 clears at `end_ms`.
        let search = |end_ms: u64, until_ms: u64| {
            let (mut search, mut probes) = (BacklogSearch::new(1_000_000, until_ms), 0);
            while let Some(at_ms) = search.next_ms() {
                let at_ms_kept = at_ms / SNAPSHOT_INTERVAL_MS * SNAPSHOT_INTERVAL_MS;
                let since_ms = if at_ms_kept < end_ms { 999_000 } else { at_ms_kept };
                search.narrow(at_ms, WaitSample { at_ms: at_ms_kept, since_ms });
                probes += 1;
            }
            (search.cleared_ms, probes)
        };
        for end_ms in [1_000_001, 1_023_000, 1_400_000, 2_000_000] {
            let (served_ms, probes) = search(end_ms, 1_000_000 + 1_440 * MINUTE_MS);
            assert!(
                (end_ms..=end_ms + 2 * SNAPSHOT_INTERVAL_MS).contains(&served_ms),
                "{served_ms}"
            );
            assert!(probes <= 20, "{probes}");
        }
        assert_eq!(
            search(1_000_001, 1_008_000),
            (1_008_000, 0),
            "the first dashboard snapshot suffices"
        );
    }
}
