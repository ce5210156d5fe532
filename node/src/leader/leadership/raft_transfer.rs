//! A single Raft leadership transfer (Raft thesis, section 3.10) with a timeout.

use std::time::Duration;

use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;

use crate::raft::NodeId;
use crate::replica::Raft;

/// Transfers leadership to `to`. Returns whether this node's leadership ended within `timeout`.
///
/// Once triggered, Raft on this node stops proposing and sending heartbeats until the term changes.
/// If the transfer message is lost, an ordinary election therefore follows.
pub async fn transfer_leadership<RT: AsyncRuntime>(
    raft: &Raft<RT>,
    to: NodeId,
    timeout: Duration,
) -> bool {
    let Ok(leader) = raft.as_leader() else { return true };
    let term = leader.leader_id().term;
    if raft.trigger().transfer_leader(to).await.is_err() {
        return true; // Raft has stopped, so this node no longer leads.
    }
    let mut metrics = raft.server_metrics();
    let handed_over = async {
        while metrics.borrow_watched().state.is_leader() && is_term(raft, term) {
            if metrics.changed().await.is_err() {
                return;
            }
        }
    };
    if RT::timeout(timeout, handed_over).await.is_ok() {
        return true;
    }
    tracing::warn!(to, "leadership transfer timed out");
    false
}

fn is_term<RT: AsyncRuntime>(raft: &Raft<RT>, term: u64) -> bool {
    raft.as_leader().is_ok_and(|leader| leader.leader_id().term == term)
}
