//! Starts an election as soon as the leader's lease has expired.
//!
//! openraft waits for the lease and then for a random election timeout, whose only purpose is to
//! keep candidates apart. A fixed order does that without the wait: the voters take turns, half a
//! heartbeat (at least one round trip) apart.
//!
//! ```text
//! last append ── lease ──▶ A ─▶ B ─▶ A ─▶ B ─▶ openraft's random timeout
//! ```
//!
//! A turn is a pre-vote, which fails without side effects if the candidate's log is behind or a
//! quorum still follows the leader. The second round covers peers whose lease expired slightly
//! later than the candidate's.

use std::cmp::Reverse;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

use super::tasks::LeaderTasks;
use crate::config::Timing;
use crate::raft::NodeId;

/// Number of turns that each voter gets after a lease has expired.
const ROUNDS: u32 = 2;

/// A voter's position in the campaign order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Rank {
    position: u32,
    /// Number of voters other than the leader.
    candidates: u32,
}

impl Rank {
    /// Returns the rank of `node`, or `None` if it is the leader or not a voter.
    ///
    /// Voters at the leader's site come last, since they may have failed with it. Otherwise the
    /// highest id comes first, because it also wins if two candidates campaign in the same term.
    fn of(
        node: NodeId,
        leader: NodeId,
        mut voters: Vec<NodeId>,
        is_at_leader_site: impl Fn(NodeId) -> bool,
    ) -> Option<Self> {
        voters.retain(|voter| *voter != leader);
        voters.sort_by_key(|voter| (is_at_leader_site(*voter), Reverse(*voter)));
        let position = voters.iter().position(|voter| *voter == node)?;
        Some(Self { position: position as u32, candidates: voters.len() as u32 })
    }

    /// Returns the times of this voter's turns, measured from the leader's last message.
    fn turns(self, timing: Timing) -> impl Iterator<Item = Duration> {
        let step = Duration::from_millis(timing.heartbeat_ms) / 2;
        // The margin covers small differences in when the peers received that message.
        let first = Duration::from_millis(timing.election_ms.1) + step / 8;
        (0..ROUNDS).map(move |round| first + step * (round * self.candidates + self.position))
    }
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Starts a pre-vote if one of this follower's turns has come since `checked_at`, and updates
    /// `checked_at`. Returns the time until the next turn, if any is left.
    ///
    /// `last_contact` is the time of the last message from `leader`.
    pub(super) async fn campaign_if_due(
        &self,
        leader: NodeId,
        last_contact: RT::Instant,
        checked_at: &mut RT::Instant,
    ) -> Option<Duration> {
        let site_of = |node| self.directory.get(node).map(|member| member.site);
        let leader_site = site_of(leader);
        let rank = Rank::of(self.node, leader, self.voters(), |node| site_of(node) == leader_site)?;
        let now = RT::Instant::now();
        let previous = std::mem::replace(checked_at, now);
        let turns = || rank.turns(self.timing).map(move |turn| last_contact + turn);
        if turns().any(|turn| previous < turn && turn <= now) && self.can_campaign() {
            let _guard = self.leadership.vote_lock.lock().await;
            // An error means that Raft has stopped.
            let latest =
                self.raft.with_raft_state(|state| state.vote_last_modified()).await.ok()?;
            // Granting a vote changes the timestamp, and cancels this turn.
            if latest == Some(last_contact) {
                self.raft.trigger().elect(true).await.ok()?;
            }
        }
        turns().find(|turn| *turn > now).map(|turn| turn.saturating_duration_since(now))
    }

    /// Returns whether this node may stand for election. A triggered election bypasses openraft's
    /// `enable_elect`, so the clock and disk rollback checks must be applied here.
    fn can_campaign(&self) -> bool {
        self.pulse.is_eligible() && self.rollback.can_campaign() && self.is_unfenced()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Profile;

    /// Returns the rank of `node` among five voters, if node 1 leads and shares a site with node 4.
    fn rank(node: NodeId) -> Option<Rank> {
        Rank::of(node, 1, vec![1, 2, 3, 4, 5], |node| node == 4)
    }

    #[test]
    fn voters_at_the_leaders_site_campaign_last() {
        let positions = [5, 3, 2, 4, 1, 6].map(|node| rank(node).map(|rank| rank.position));
        assert_eq!(positions, [Some(0), Some(1), Some(2), Some(3), None, None]);
    }

    #[test]
    fn turns_follow_the_lease_at_least_a_round_trip_apart() {
        for timing in Profile::ALL.map(Profile::timing) {
            let mut turns: Vec<_> =
                (2..=5).filter_map(rank).flat_map(|rank| rank.turns(timing)).collect();
            turns.sort();
            assert!(turns[0] > Duration::from_millis(timing.election_ms.1));
            let round_trip = Duration::from_millis(timing.rtt_ms);
            assert!(turns.windows(2).all(|pair| pair[1] - pair[0] >= round_trip), "{turns:?}");
        }
    }
}
