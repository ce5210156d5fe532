//! Exponential backoff for leadership transfers, against flapping.
//!
//! Each node keeps its own history of leaders, so a new leader knows what it saw as a follower. A
//! restart clears the history, and the shortest pause applies. As none of this is in the log, a
//! leader's misjudgement does not spread.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::raft::NodeId;

/// The shortest time that a leader leads before it hands over because of a priority. This also
/// limits how often the leadership moves.
pub const PAUSE: Duration = Duration::from_secs(60);
/// The longest pause for a node that lost the leadership quickly. The pause doubles each time.
pub const PAUSE_MAX: Duration = Duration::from_secs(3_600);
/// A node that led for this long did not lose the leadership quickly.
pub const STEADY: Duration = Duration::from_secs(300);
/// The pause between two attempts to leave a site that is being drained, or to route around a partial partition.
const LEAVE_AGAIN_AFTER: Duration = Duration::from_secs(10);

/// The leaders that this node has seen. Times are durations since a fixed moment before all of
/// them.
#[derive(Debug, Default)]
pub struct Backoff {
    /// The present leader, and the start of its leadership.
    leads: Option<(NodeId, Duration)>,
    /// Nodes that led before, or did not take the leadership.
    past: BTreeMap<NodeId, Past>,
    /// The last offer of the leadership.
    tried: Option<Duration>,
}

#[derive(Clone, Copy, Debug)]
struct Past {
    ended: Duration,
    /// Consecutive quick losses of the leadership.
    soon: u32,
}

impl Backoff {
    /// Notes the present leader. None does not end the last one's leadership.
    pub fn note(&mut self, now: Duration, leader: Option<NodeId>) {
        let Some(leader) = leader else { return };
        match self.leads {
            Some((same, _)) if same == leader => return,
            Some((before, since)) => self.ended(now, before, now.saturating_sub(since) < STEADY),
            None => {}
        }
        self.leads = Some((leader, now));
    }

    /// Notes an offer of the leadership, and whether a node took it.
    pub fn tried(&mut self, now: Duration, to: NodeId, was_taken: bool) {
        self.tried = Some(now);
        if !was_taken {
            self.ended(now, to, true);
        }
    }

    fn ended(&mut self, now: Duration, node: NodeId, soon: bool) {
        let before = self.past.get(&node).map_or(0, |past| past.soon);
        let soon = if soon { before.saturating_add(1) } else { 0 };
        self.past.insert(node, Past { ended: now, soon });
    }

    /// Whether a leader may hand over now to reach a lost site. Only a recent attempt delays that, because callers are waiting.
    pub fn allows_urgent(&self, now: Duration) -> bool {
        self.tried.is_none_or(|tried| now.saturating_sub(tried) >= LEAVE_AGAIN_AFTER)
    }

    /// Whether a leader may hand over to a node now. With `leaves`, its site is being drained, and
    /// it waits only if the node has lost the leadership quickly, or if an offer was just made.
    pub fn allows(&self, now: Duration, own: NodeId, to: NodeId, leaves: bool) -> bool {
        let since = |moment: Duration| now.saturating_sub(moment);
        let rests = self.past.get(&to).is_some_and(|past| {
            let pause = PAUSE.saturating_mul(1 << past.soon.min(16)).min(PAUSE_MAX);
            past.soon > 0 && since(past.ended) < pause
        });
        let again_after = if leaves { LEAVE_AGAIN_AFTER } else { PAUSE };
        let was_tried = self.tried.is_some_and(|tried| since(tried) < again_after);
        let leads_long =
            self.leads.is_some_and(|(node, began)| node == own && since(began) >= PAUSE);
        !rests && !was_tried && (leaves || leads_long)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60;

    fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    /// Node 1 leads from the beginning; `leads` lists later leaders with their first second.
    fn seen(leads: &[(u64, NodeId)]) -> Backoff {
        let mut backoff = Backoff::default();
        backoff.note(at(0), Some(1));
        for (second, node) in leads {
            backoff.note(at(*second), Some(*node));
        }
        backoff
    }

    /// The first second, starting with `from`, at which node 1 may hand over to node 2.
    fn first(backoff: &Backoff, from: u64, leaves: bool) -> u64 {
        (from..100_000).find(|second| backoff.allows(at(*second), 1, 2, leaves)).expect("ever")
    }

    #[test]
    fn a_leader_leads_for_a_minute_before_it_hands_over() {
        let backoff = seen(&[]);
        assert_eq!(first(&backoff, 0, false), MINUTE);
        assert!(
            !seen(&[(5, 3)]).allows(at(500), 1, 2, false),
            "who does not lead hands nothing over"
        );
    }

    #[test]
    fn a_leader_that_leaves_does_not_wait() {
        assert_eq!(first(&seen(&[]), 0, true), 0);
    }

    #[test]
    fn whoever_loses_the_lead_soon_waits_twice_as_long_each_time() {
        let mut now = 0;
        let mut backoff = seen(&[]);
        for minutes in [2, 4, 8, 16, 32, 60, 60, 60] {
            now = first(&backoff, now, false);
            backoff.note(at(now), Some(2));
            now += 20;
            // There is no leader in between.
            backoff.note(at(now - 1), None);
            backoff.note(at(now), Some(1));
            assert_eq!(first(&backoff, now, false), now + minutes * MINUTE);
        }
    }

    #[test]
    fn a_leader_that_leaves_waits_for_whoever_lost_the_lead_soon_as_well() {
        let backoff = seen(&[(10, 2), (30, 1)]);
        assert_eq!(first(&backoff, 30, true), 30 + 2 * MINUTE);
        assert!(backoff.allows(at(31), 1, 3, true), "but not for others");
    }

    #[test]
    fn whoever_led_for_long_waits_no_longer_than_others() {
        let long = STEADY.as_secs();
        let backoff = seen(&[(60, 2), (80, 1), (300, 2), (300 + long, 1)]);
        assert_eq!(first(&backoff, 300 + long, false), 300 + long + MINUTE);
    }

    #[test]
    fn others_do_not_wait_for_whoever_lost_it() {
        let backoff = seen(&[(60, 2), (80, 1)]);
        assert!(backoff.allows(at(80 + MINUTE), 1, 3, false));
        assert!(!backoff.allows(at(80 + MINUTE), 1, 2, false));
    }

    #[test]
    fn an_offer_that_nobody_took_counts_as_a_lead_that_was_lost() {
        let mut backoff = seen(&[]);
        backoff.tried(at(60), 2, false);
        assert_eq!(first(&backoff, 60, false), 60 + 2 * MINUTE);
        assert!(!backoff.allows(at(61), 1, 3, false), "once a minute, to whomever");
        assert!(backoff.allows(at(60 + MINUTE), 1, 3, false));
        assert!(backoff.allows(at(70), 1, 3, true), "who leaves tries the next one sooner");
    }

    #[test]
    fn a_leader_that_is_elected_again_was_never_gone() {
        let mut backoff = seen(&[]);
        backoff.note(at(30), None);
        backoff.note(at(31), Some(1));
        assert_eq!(first(&backoff, 31, false), MINUTE);
    }
}
