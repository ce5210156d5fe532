//! Exponential backoff for leadership transfers, to prevent flapping.
//!
//! Each node keeps its own leader history, so a new leader knows what it saw as a follower. A
//! restart clears the history and resets the backoff. None of this is replicated, so one leader's
//! misjudgement cannot spread.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::raft::NodeId;

/// Minimum time in office before a leader transfers leadership for priority reasons. This also
/// limits how often leadership moves.
pub const TENURE_MIN: Duration = Duration::from_secs(60);
/// Maximum backoff before leadership is transferred to a node that keeps losing it quickly. The
/// backoff doubles each time.
pub const BACKOFF_MAX: Duration = Duration::from_secs(3_600);
/// Time as leader after which a loss of leadership no longer counts as flapping.
pub const STABLE_TENURE: Duration = Duration::from_secs(300);
/// Delay between two attempts to transfer leadership away from a site that is being drained, or
/// around a partial partition.
const URGENT_RETRY_DELAY: Duration = Duration::from_secs(10);

/// The leader history seen by this node. Times are durations since a fixed earlier instant.
#[derive(Debug, Default)]
pub struct TransferBackoff {
    /// The current leader and when it took office.
    current: Option<(NodeId, Duration)>,
    /// Former leaders, and nodes to which a transfer failed.
    history: BTreeMap<NodeId, LeaderHistory>,
    /// The time of the last attempt to transfer leadership.
    last_attempt: Option<Duration>,
}

#[derive(Clone, Copy, Debug)]
struct LeaderHistory {
    ended: Duration,
    /// Number of consecutive times that the node lost leadership soon after gaining it.
    quick_losses: u32,
}

impl TransferBackoff {
    /// Records the current leader. `None` does not end the previous leader's tenure.
    pub fn record_leader(&mut self, now: Duration, leader: Option<NodeId>) {
        let Some(leader) = leader else { return };
        match self.current {
            Some((same, _)) if same == leader => return,
            Some((before, since)) => {
                self.record_tenure_end(now, before, now.saturating_sub(since) < STABLE_TENURE)
            }
            None => {}
        }
        self.current = Some((leader, now));
    }

    /// Records an attempt to transfer leadership to `to`, and whether it succeeded.
    pub fn record_attempt(&mut self, now: Duration, to: NodeId, succeeded: bool) {
        self.last_attempt = Some(now);
        if !succeeded {
            self.record_tenure_end(now, to, true);
        }
    }

    fn record_tenure_end(&mut self, now: Duration, node: NodeId, quick_losses: bool) {
        let before = self.history.get(&node).map_or(0, |past| past.quick_losses);
        let quick_losses = if quick_losses { before.saturating_add(1) } else { 0 };
        self.history.insert(node, LeaderHistory { ended: now, quick_losses });
    }

    /// Returns whether the leader may transfer leadership now to a voter that reaches a lost site.
    /// Only a recent attempt delays this, because callers are waiting.
    pub fn allows_urgent(&self, now: Duration) -> bool {
        self.last_attempt
            .is_none_or(|attempted_at| now.saturating_sub(attempted_at) >= URGENT_RETRY_DELAY)
    }

    /// Returns whether leader `own_id` may transfer leadership to `to` now.
    ///
    /// If `is_draining` is set, the leader's site is being drained, and only the target's backoff
    /// or a recent attempt delays the transfer.
    pub fn allows(&self, now: Duration, own_id: NodeId, to: NodeId, is_draining: bool) -> bool {
        let since = |instant: Duration| now.saturating_sub(instant);
        let rests = self.history.get(&to).is_some_and(|past| {
            let pause = TENURE_MIN.saturating_mul(1 << past.quick_losses.min(16)).min(BACKOFF_MAX);
            past.quick_losses > 0 && since(past.ended) < pause
        });
        let again_after = if is_draining { URGENT_RETRY_DELAY } else { TENURE_MIN };
        let was_tried =
            self.last_attempt.is_some_and(|attempted_at| since(attempted_at) < again_after);
        let leads_long = self
            .current
            .is_some_and(|(node, started)| node == own_id && since(started) >= TENURE_MIN);
        !rests && !was_tried && (is_draining || leads_long)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60;

    fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    /// Returns a transfer backoff that has seen node 1 lead first, followed by `leaders` as
    /// `(second, node)` pairs.
    fn with_history(leaders: &[(u64, NodeId)]) -> TransferBackoff {
        let mut backoff = TransferBackoff::default();
        backoff.record_leader(at(0), Some(1));
        for (second, node) in leaders {
            backoff.record_leader(at(*second), Some(*node));
        }
        backoff
    }

    /// Returns the first second, starting at `from`, at which node 1 may transfer leadership to
    /// node 2.
    fn first_allowed(backoff: &TransferBackoff, from: u64, is_draining: bool) -> u64 {
        (from..100_000).find(|second| backoff.allows(at(*second), 1, 2, is_draining)).expect("ever")
    }

    #[test]
    fn leader_waits_a_minute_before_transfer() {
        let backoff = with_history(&[]);
        assert_eq!(first_allowed(&backoff, 0, false), MINUTE);
        assert!(
            !with_history(&[(5, 3)]).allows(at(500), 1, 2, false),
            "a non-leader transfers no leadership"
        );
    }

    #[test]
    fn draining_leader_transfers_immediately() {
        assert_eq!(first_allowed(&with_history(&[]), 0, true), 0);
    }

    #[test]
    fn backoff_doubles_after_each_quick_loss() {
        let mut now = 0;
        let mut backoff = with_history(&[]);
        for minutes in [2, 4, 8, 16, 32, 60, 60, 60] {
            now = first_allowed(&backoff, now, false);
            backoff.record_leader(at(now), Some(2));
            now += 20;
            // There is no leader in between.
            backoff.record_leader(at(now - 1), None);
            backoff.record_leader(at(now), Some(1));
            assert_eq!(first_allowed(&backoff, now, false), now + minutes * MINUTE);
        }
    }

    #[test]
    fn draining_leader_respects_target_backoff() {
        let backoff = with_history(&[(10, 2), (30, 1)]);
        assert_eq!(first_allowed(&backoff, 30, true), 30 + 2 * MINUTE);
        assert!(backoff.allows(at(31), 1, 3, true), "the backoff does not apply to other targets");
    }

    #[test]
    fn long_tenure_resets_backoff() {
        let long = STABLE_TENURE.as_secs();
        let backoff = with_history(&[(60, 2), (80, 1), (300, 2), (300 + long, 1)]);
        assert_eq!(first_allowed(&backoff, 300 + long, false), 300 + long + MINUTE);
    }

    #[test]
    fn backoff_is_per_node() {
        let backoff = with_history(&[(60, 2), (80, 1)]);
        assert!(backoff.allows(at(80 + MINUTE), 1, 3, false));
        assert!(!backoff.allows(at(80 + MINUTE), 1, 2, false));
    }

    #[test]
    fn failed_transfer_counts_as_quick_loss() {
        let mut backoff = with_history(&[]);
        backoff.record_attempt(at(60), 2, false);
        assert_eq!(first_allowed(&backoff, 60, false), 60 + 2 * MINUTE);
        assert!(
            !backoff.allows(at(61), 1, 3, false),
            "at most one transfer per minute, to any target"
        );
        assert!(backoff.allows(at(60 + MINUTE), 1, 3, false));
        assert!(
            backoff.allows(at(70), 1, 3, true),
            "a departing leader tries the next target sooner"
        );
    }

    #[test]
    fn re_election_does_not_restart_tenure() {
        let mut backoff = with_history(&[]);
        backoff.record_leader(at(30), None);
        backoff.record_leader(at(31), Some(1));
        assert_eq!(first_allowed(&backoff, 31, false), MINUTE);
    }
}
