//! Determines when the backlog present at a site loss was cleared.
//!
//! Uses successive live dashboard snapshots or, for the time before the console connected, the
//! snapshots retained by the nodes.

use std::collections::VecDeque;
use std::time::Duration;

use client::{Client, ClientError};

use super::board::Board;
use crate::conversation::ClusterConnection;
use crate::failure::Failure;

/// Minimum interval between samples. Slightly under a second, because some snapshots arrive once a
/// second by a different clock.
const SAMPLE_INTERVAL_MS: u64 = 900;
/// Maximum number of samples: one per second of the longest drill.
const SAMPLES_MAX: usize = 3_600;
/// Interval between the snapshots that nodes retain.
const SNAPSHOT_INTERVAL_MS: u64 = 10_000;
/// Retry delay after the nodes had no answer.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// The state of the backlog present at a given moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Served {
    /// At least one contact is still waiting.
    NotYet,
    /// Cleared, as first seen in the snapshot with this log time.
    At(u64),
    /// Cleared before the console connected, at this log time if the nodes reported it.
    Before(Option<u64>),
}

/// A sample of a snapshot: its log time and the start of its longest wait.
#[derive(Clone, Copy, Debug)]
struct WaitSample {
    at_ms: u64,
    since_ms: u64,
}

impl WaitSample {
    fn of(board: &Board) -> Self {
        let at_ms = board.freshness.now_ms;
        // The wait of stranded contacts is unknown, so treat them as the oldest.
        let is_stranded = board.queues.iter().any(|queue| queue.stranded > 0);
        let longest = board.queues.iter().filter_map(|queue| queue.oldest_wait_ms).max();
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
pub(crate) struct Waits {
    /// Samples, oldest first.
    notes: VecDeque<WaitSample>,
    /// A moment before the samples, and when its backlog was cleared.
    told: Option<(u64, u64)>,
    /// Earliest time for the next query to the nodes.
    due: Duration,
}

impl Waits {
    /// Samples a snapshot, at most about once a second.
    pub(crate) fn note(&mut self, board: &Board) {
        let note = WaitSample::of(board);
        if self.notes.back().is_some_and(|last| note.at_ms < last.at_ms + SAMPLE_INTERVAL_MS) {
            return;
        }
        self.notes.push_back(note);
        if self.notes.len() > SAMPLES_MAX {
            self.notes.pop_front();
        }
    }

    /// Returns the state of the backlog present at `moment_ms`.
    pub(crate) fn served(&self, moment_ms: u64) -> Served {
        match self.notes.iter().rposition(|note| note.has_waiting(moment_ms)) {
            None if self.notes.is_empty() => Served::NotYet,
            None => {
                let told = self.told.filter(|(moment, _)| *moment == moment_ms);
                Served::Before(told.map(|(_, served_ms)| served_ms))
            }
            Some(last) => {
                self.notes.get(last + 1).map_or(Served::NotYet, |note| Served::At(note.at_ms))
            }
        }
    }

    /// Returns the upper bound for a search of retained snapshots, or `None` if no query is due.
    pub(crate) fn ask(&mut self, moment_ms: u64, now: Duration) -> Option<u64> {
        let is_due = now >= self.due && self.served(moment_ms) == Served::Before(None);
        let first_ms = self.notes.front().filter(|_| is_due)?.at_ms;
        self.due = now + RETRY_DELAY;
        Some(first_ms)
    }

    /// Records a query result. `served_ms` is `None` if the nodes had no answer.
    pub(crate) fn take(&mut self, moment_ms: u64, served_ms: Option<u64>) {
        self.told = served_ms.map(|served_ms| (moment_ms, served_ms)).or(self.told);
    }
}

/// A search for the first snapshot in which the backlog is cleared. The step starts small and
/// doubles, since most backlogs clear quickly.
struct BacklogSearch {
    moment_ms: u64,
    /// Latest time at which the backlog is known to remain.
    waits_ms: u64,
    /// Earliest time at which the backlog is known to be cleared.
    served_ms: u64,
    step_ms: u64,
}

impl BacklogSearch {
    fn new(moment_ms: u64, served_ms: u64) -> Self {
        Self { moment_ms, waits_ms: moment_ms, served_ms, step_ms: SNAPSHOT_INTERVAL_MS }
    }

    /// Returns the next time to probe, or `None` if the search is complete.
    fn next_ms(&self) -> Option<u64> {
        let span_ms = self.served_ms.saturating_sub(self.waits_ms);
        (span_ms > SNAPSHOT_INTERVAL_MS).then(|| self.waits_ms + self.step_ms.min(span_ms / 2))
    }

    /// Narrows the search using the latest snapshot at or before `at_ms`.
    fn take(&mut self, at_ms: u64, note: WaitSample) {
        self.step_ms *= 2;
        match note.has_waiting(self.moment_ms) {
            true => self.waits_ms = at_ms,
            false => self.served_ms = note.at_ms,
        }
    }
}

/// Queries the nodes for when the backlog present at `moment_ms` was cleared, given that it was by
/// `until_ms`. Returns `None` if no node knows.
pub(super) fn read(
    conversation: &ClusterConnection,
    moment_ms: u64,
    until_ms: u64,
) -> Result<Option<u64>, Failure> {
    conversation.ask(|client| find_backlog_cleared(client, BacklogSearch::new(moment_ms, until_ms)))
}

async fn find_backlog_cleared(
    client: Client,
    mut search: BacklogSearch,
) -> Result<Option<u64>, ClientError> {
    while let Some(at_ms) = search.next_ms() {
        let screen = client.screen(at_ms).await?;
        let board = screen.and_then(|screen| Board::historical(screen, Duration::ZERO).ok());
        let Some(board) = board else { return Ok(None) };
        search.take(at_ms, WaitSample::of(&board));
    }
    Ok(Some(search.served_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waits(notes: &[(u64, u64)]) -> Waits {
        let note =
            |(at_ms, since_ms): &(u64, u64)| WaitSample { at_ms: *at_ms, since_ms: *since_ms };
        Waits { notes: notes.iter().map(note).collect(), ..Waits::default() }
    }

    #[test]
    fn backlog_clears_when_last_contact_is_served() {
        let before = [(10, 5), (20, 9), (30, 9)];
        assert_eq!(waits(&before).served(12), Served::NotYet);
        // A contact that was ringing at the lost site is requeued.
        let later = [(10, 5), (20, 18), (30, 9), (40, 35), (50, 50)];
        assert_eq!(waits(&later).served(12), Served::At(40));
        assert_eq!(waits(&later[3..]).served(12), Served::Before(None));
        assert_eq!(waits(&[]).served(12), Served::NotYet);
    }

    #[test]
    fn nodes_are_queried_for_earlier_clearance_until_they_answer() {
        let mut all = waits(&[(40, 35), (50, 50)]);
        assert_eq!(all.ask(12, Duration::ZERO), Some(40));
        assert_eq!(all.ask(12, Duration::ZERO), None, "one request at a time");
        all.take(12, None);
        assert_eq!(all.ask(12, RETRY_DELAY), Some(40));
        all.take(12, Some(30));
        assert_eq!(
            (all.served(12), all.ask(12, 2 * RETRY_DELAY)),
            (Served::Before(Some(30)), None)
        );
        assert_eq!(all.served(13), Served::Before(None), "a different site loss");
        assert_eq!(waits(&[(40, 9)]).ask(12, Duration::ZERO), None, "a contact is still waiting");
    }

    #[test]
    fn search_finds_clearance_in_retained_snapshots() {
        const MINUTE_MS: u64 = 60_000;
        // One snapshot every ten seconds. The backlog at 1,000,000 clears at `end_ms`.
        let search = |end_ms: u64, until_ms: u64| {
            let (mut search, mut asked) = (BacklogSearch::new(1_000_000, until_ms), 0);
            while let Some(at_ms) = search.next_ms() {
                let at_ms_kept = at_ms / SNAPSHOT_INTERVAL_MS * SNAPSHOT_INTERVAL_MS;
                let since_ms = if at_ms_kept < end_ms { 999_000 } else { at_ms_kept };
                search.take(at_ms, WaitSample { at_ms: at_ms_kept, since_ms });
                asked += 1;
            }
            (search.served_ms, asked)
        };
        for end_ms in [1_000_001, 1_023_000, 1_400_000, 2_000_000] {
            let (served_ms, asked) = search(end_ms, 1_000_000 + 1_440 * MINUTE_MS);
            assert!(
                (end_ms..=end_ms + 2 * SNAPSHOT_INTERVAL_MS).contains(&served_ms),
                "{served_ms}"
            );
            assert!(asked <= 20, "{asked}");
        }
        assert_eq!(
            search(1_000_001, 1_008_000),
            (1_008_000, 0),
            "the first dashboard snapshot suffices"
        );
    }
}
