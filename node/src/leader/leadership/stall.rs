//! Disk stall detector: a leader whose disk is unresponsive transfers leadership.
//!
//! Heartbeats need no disk I/O, so followers would keep following such a leader indefinitely. But
//! once its log starts a new file, the log cannot be read until the disk responds, and nothing is
//! replicated or committed.
//!
//! ```text
//! entries await the disk ─▶ none becomes durable for 5 s ─▶ the other voters form a quorum ─▶ transfer
//! ```
//!
//! If the successor lacks entries that cannot be read, it declines and an election follows. The
//! stalled node cannot win, since it would first have to persist its own vote.
//!
//! The detector reads Raft's metrics once per heartbeat.

use std::mem::replace;
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;

use super::Leadership;
use crate::leader::quorum::last_responses;
use crate::raft::NodeId;

/// Time without a durable write after which the disk counts as stalled. This is 50 times the
/// `QuorumcallDiskSlow` alert threshold, so a merely slow disk does not cause a transfer.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum time counted between two disk stall checks. A longer gap means that the whole process
/// stalled, which says nothing about the disk.
const CHECK_GAP_MAX: Duration = Duration::from_secs(1);

/// The indexes of the last written and last durable entries in a leader's log.
#[derive(Clone, Copy, Debug)]
struct LogEnd {
    /// The index of the last entry.
    last: Option<u64>,
    /// The index of the last entry that is durable on this node.
    durable: Option<u64>,
}

#[derive(Debug, Default)]
struct StallDetector {
    /// The time and durable index of the previous check.
    previous: Option<(Duration, Option<u64>)>,
    /// How long entries have been pending without any becoming durable.
    stalled_for: Duration,
}

impl StallDetector {
    /// Returns whether the disk has stalled. `now` is relative to a fixed instant, and `log` is
    /// `None` while this node is not the leader.
    fn detect_stall(&mut self, now: Duration, log: Option<LogEnd>) -> bool {
        let before = replace(&mut self.previous, log.map(|log| (now, log.durable)));
        self.stalled_for = match (before, log) {
            (Some((then, durable)), Some(log))
                if log.durable == durable && log.durable < log.last =>
            {
                self.stalled_for + now.saturating_sub(then).min(CHECK_GAP_MAX)
            }
            _ => Duration::ZERO,
        };
        self.stalled_for >= STALL_TIMEOUT
    }
}

/// Monitors the disk while this node is the leader.
#[derive(Debug, Default)]
pub struct DiskWatch {
    detector: StallDetector,
    is_stalled: bool,
    /// Whether a leadership transfer has been triggered for the current disk stall.
    transfer_triggered: bool,
}

impl DiskWatch {
    /// Transfers leadership if the disk has stalled and the other voters form a quorum. Returns
    /// whether the disk has stalled.
    pub async fn check<RT: AsyncRuntime>(
        &mut self,
        leadership: &Leadership<RT>,
        now: Duration,
    ) -> bool {
        let is_stalled = self.detector.detect_stall(now, leadership.log_end());
        if is_stalled != self.is_stalled {
            (self.is_stalled, self.transfer_triggered) = (is_stalled, false);
            match is_stalled {
                true => tracing::warn!(
                    seconds = STALL_TIMEOUT.as_secs(),
                    "the leader's disk has stalled; transferring leadership if the other voters \
                     form a quorum"
                ),
                false => tracing::info!("disk stall resolved"),
            }
        }
        if is_stalled
            && !self.transfer_triggered
            && let Some(to) = leadership.successor_of_stalled()
        {
            tracing::warn!(to, "transferring leadership: this node's disk has stalled");
            // Do not wait for the result: until the disk responds, this node cannot even record a
            // new leader. An error means that Raft has stopped.
            self.transfer_triggered = leadership.raft.trigger().transfer_leader(to).await.is_ok();
        }
        is_stalled
    }
}

impl<RT: AsyncRuntime> Leadership<RT> {
    /// Returns the end of the log, or `None` if this node is not the leader.
    fn log_end(&self) -> Option<LogEnd> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let durable = metrics.replication.as_ref()?.get(&self.node)?;
        let durable = durable.as_ref().map(|id| id.index);
        Some(LogEnd { last: metrics.last_log_index, durable })
    }

    /// Returns a successor for a leader that cannot write, or `None` if the other responsive voters
    /// do not form a quorum.
    fn successor_of_stalled(&self) -> Option<NodeId> {
        let answers = last_responses(&self.raft)?;
        let voters: Vec<_> = self.raft.voter_ids().collect();
        let others = voters.iter().copied().filter(|node| *node != self.node);
        let others: Vec<_> =
            others.filter(|node| answers.has_responded(*node, self.suspect_delay)).collect();
        // A leader with a wrong clock is better than one that commits nothing.
        (others.len() > voters.len() / 2).then(|| self.successor().unwrap_or(others[0]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHECK_INTERVAL: Duration = Duration::from_millis(250);

    fn log(last: u64, durable: u64) -> Option<LogEnd> {
        Some(LogEnd { last: Some(last), durable: Some(durable) })
    }

    /// Returns when the disk is first considered stalled, or `None` if that does not happen within
    /// ten minutes.
    fn stall_time(log: impl Fn(Duration) -> Option<LogEnd>) -> Option<Duration> {
        let mut detector = StallDetector::default();
        (0..2_400)
            .map(|beat| CHECK_INTERVAL * beat)
            .find(|now| detector.detect_stall(*now, log(*now)))
    }

    #[test]
    fn disk_without_progress_for_seconds_is_stalled() {
        assert_eq!(stall_time(|_| log(9, 7)), Some(STALL_TIMEOUT));
        let more_and_more = |now: Duration| log(8 + now.as_secs(), 7);
        assert_eq!(stall_time(more_and_more), Some(STALL_TIMEOUT));
        let after_a_minute = |now: Duration| log(7 + now.as_secs() / 60, 7);
        assert_eq!(
            stall_time(after_a_minute),
            Some(Duration::from_secs(60) + STALL_TIMEOUT - CHECK_INTERVAL)
        );
    }

    #[test]
    fn slow_or_idle_disk_is_not_stalled() {
        let slow = |now: Duration| log(1_000, now.as_secs() / 4);
        assert_eq!(stall_time(slow), None);
        assert_eq!(stall_time(|_| log(7, 7)), None);
        assert_eq!(stall_time(|_| None), None, "the node follows another leader");
    }

    #[test]
    fn process_pause_is_not_a_disk_stall() {
        let mut detector = StallDetector::default();
        for second in [0, 1, 600, 601] {
            assert!(!detector.detect_stall(Duration::from_secs(second), log(9, 7)));
        }
    }
}
