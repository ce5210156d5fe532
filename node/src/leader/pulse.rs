//! A single timer for heartbeats and all tasks that monitor peer responses, so that an idle node
//! rarely wakes.
//!
//! ```text
//! leader           one heartbeat per beat; tasks inspect the responses to the previous one
//! sole member      two beats per minimum election timeout, which renew its lease
//! follower         no beat until the leader has been quiet for the minimum election timeout
//! no known leader  one beat per heartbeat interval
//! ```
//!
//! The same timer starts a follower's [campaign](super::campaign) when the lease expires.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use openraft::ServerState;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use tokio::sync::Notify;

use super::tasks::LeaderTasks;
use crate::raft::NodeId;
use crate::replica::Raft;

/// A cloneable handle to the single timer that wakes the leader tasks.
#[derive(Clone, Default)]
pub struct Pulse {
    beats: Arc<Notify>,
    is_eligible: Arc<AtomicBool>,
}

impl Pulse {
    /// Waits for the timer's next tick.
    ///
    /// On a leader, or while no leader is known, that takes at most one heartbeat interval, unless
    /// the node has no peers. Ticks also occur when leadership starts or ends, and occasionally on a
    /// follower.
    pub async fn beat(&self) {
        self.beats.notified().await;
    }

    /// Returns whether the timer may start an election. `false` until the start-up checks are done.
    pub(super) fn is_eligible(&self) -> bool {
        self.is_eligible.load(Ordering::Relaxed)
    }

    /// Sets whether the timer may start an election.
    pub(super) fn set_eligible(&self, is_eligible: bool) {
        self.is_eligible.store(is_eligible, Ordering::Relaxed);
    }
}

/// A node's role, as far as it affects the timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RaftRole {
    Leader,
    FollowsLeader(NodeId),
    /// No leader is known, or this node is about to elect itself.
    SeekingLeader,
}

impl RaftRole {
    fn of(own: NodeId, state: ServerState, leader: Option<NodeId>, voters: &[NodeId]) -> Self {
        match leader {
            _ if state.is_leader() => Self::Leader,
            Some(leader) if leader != own && voters != [own] => Self::FollowsLeader(leader),
            _ => Self::SeekingLeader,
        }
    }
}

/// Returns this node's role, reading only metrics that change with it.
fn current_raft_role<RT: AsyncRuntime>(raft: &Raft<RT>, own_id: NodeId) -> RaftRole {
    let metrics = raft.server_metrics();
    let metrics = metrics.borrow_watched();
    let voters: Vec<_> = metrics.membership_config.membership().voter_ids().collect();
    RaftRole::of(own_id, metrics.state, metrics.current_leader, &voters)
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Runs the timer that sends heartbeats and wakes the leader tasks, until Raft stops.
    pub(super) async fn drive_pulse(self: Arc<Self>) {
        let heartbeat = Duration::from_millis(self.timing.heartbeat_ms);
        let election_min = Duration::from_millis(self.timing.election_ms.0);
        let mut roles = self.raft.server_metrics();
        let mut checked_at = RT::Instant::now();
        loop {
            let pause = match current_raft_role(&self.raft, self.node) {
                RaftRole::Leader => {
                    if self.raft.trigger().heartbeat().await.is_err() {
                        return;
                    }
                    let members =
                        roles.borrow_watched().membership_config.membership().nodes().count();
                    if members == 1 { election_min / 2 } else { heartbeat }
                }
                RaftRole::FollowsLeader(leader) => {
                    let last_contact =
                        self.raft.with_raft_state(|state| state.vote_last_modified()).await;
                    let Ok(last_contact) = last_contact else { return };
                    let elapsed =
                        last_contact.map(|at| RT::Instant::now().saturating_duration_since(at));
                    let rest = elapsed.map(|elapsed| election_min.saturating_sub(elapsed));
                    let next_turn = match last_contact {
                        Some(at) => self.campaign_if_due(leader, at, &mut checked_at).await,
                        None => None,
                    };
                    rest.unwrap_or_default().max(heartbeat).min(next_turn.unwrap_or(Duration::MAX))
                }
                RaftRole::SeekingLeader => heartbeat,
            };
            self.pulse.beats.notify_waiters();
            let (changed, pause) = (pin!(roles.changed()), pin!(RT::sleep(pause)));
            if let Select2::First(Err(_)) = RT::select2(changed, pause).await {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beats_pause_only_while_leader_is_known() {
        let of = |state, leader, voters: &[NodeId]| RaftRole::of(1, state, leader, voters);
        assert_eq!(of(ServerState::Leader, Some(1), &[1, 2, 3]), RaftRole::Leader);
        assert_eq!(of(ServerState::Leader, Some(1), &[1]), RaftRole::Leader);
        assert_eq!(of(ServerState::Follower, Some(2), &[1, 2, 3]), RaftRole::FollowsLeader(2));
        assert_eq!(of(ServerState::Learner, Some(2), &[2]), RaftRole::FollowsLeader(2));
        assert_eq!(of(ServerState::Follower, None, &[1, 2, 3]), RaftRole::SeekingLeader);
        assert_eq!(of(ServerState::Candidate, None, &[1, 2, 3]), RaftRole::SeekingLeader);
        // The node led before a restart, or is now the only voter.
        assert_eq!(of(ServerState::Follower, Some(1), &[1, 2, 3]), RaftRole::SeekingLeader);
        assert_eq!(of(ServerState::Follower, Some(2), &[1]), RaftRole::SeekingLeader);
    }
}
