//! When a quorum, and each member, last responded to this leader.
//!
//! A gap is time without quorum *responses*, not time without commits. Otherwise a leader whose
//! disks are slower than its lease would write nothing but gaps.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant};

use crate::raft::{LeaderId, NodeId};
use crate::replica::Raft;

/// Returns this node's leader id and when a quorum last responded, or `None` if it is not the
/// leader or was only just elected.
pub fn last_quorum_response<RT: AsyncRuntime>(raft: &Raft<RT>) -> Option<(LeaderId, RT::Instant)> {
    let leader = raft.as_leader().ok()?;
    let answered = match raft.voter_ids().count() {
        // A single voter is its own quorum.
        1 => RT::Instant::now(),
        _ => leader.last_quorum_acked()?,
    };
    Some((leader.to_committed_leader_id(), answered))
}

/// When a quorum, and each member, last responded to this leader.
pub(super) struct LastResponses<I> {
    /// This node's leader id.
    pub leader: LeaderId,
    /// When a quorum last responded.
    pub quorum_responded_at: I,
    /// When each voter and learner last acknowledged a heartbeat or entry, or `None` if it has not
    /// in this term.
    pub by_node: BTreeMap<NodeId, Option<I>>,
}

impl<I: Instant> LastResponses<I> {
    /// Returns whether a node has responded within the given time.
    pub fn has_responded(&self, node: NodeId, within: Duration) -> bool {
        let last = self.by_node.get(&node).copied().flatten();
        last.is_some_and(|at| I::now().saturating_duration_since(at) < within)
    }
}

/// Returns when a quorum and each member last responded, or `None` if this node is not the leader
/// or was only just elected.
pub(super) fn last_responses<RT: AsyncRuntime>(
    raft: &Raft<RT>,
) -> Option<LastResponses<RT::Instant>> {
    let metrics = raft.metrics();
    let (of, by_node) = {
        let metrics = metrics.borrow_watched();
        let by_node = metrics.heartbeat.as_ref()?;
        let by_node: BTreeMap<_, _> =
            by_node.iter().map(|(node, at)| (*node, at.map(|at| at.into_inner()))).collect();
        (metrics.vote.leader_id, by_node)
    };
    let (leader, quorum_responded_at) = last_quorum_response(raft)?;
    // The term may have changed between the two reads.
    (of == leader).then_some(LastResponses { leader, quorum_responded_at, by_node })
}
