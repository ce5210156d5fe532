//! Operator-requested leadership transfers.
//!
//! ```text
//! operator ─▶ any node ─▶ leader: which node is meant, and is it eligible?
//!                           │ no:  reject, and record that in the audit log
//!                           └ yes: log the request ─▶ transfer ─▶ report the new leader
//! ```
//!
//! Raft decides who leads; the logged command changes no state and exists only for the audit log.
//! The leader validates the request before writing it, since only the leader knows which nodes are
//! responsive and caught up. A request names who should or should not lead, so it is idempotent.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, Submission};
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::api::v1::TransferLeaderResponse;
use proto::peer::v1::HandOverRequest;
use tokio::sync::Mutex;

use super::policy::{PolicyInput, TransferBlocker, VoterHealth};
use super::raft_transfer::transfer_leadership;
use super::reachability::Links;
use crate::leader::quorum::last_responses;
use crate::peers::{MemberDirectory, PeerProbes, Peers};
use crate::raft::NodeId;
use crate::replica::{Raft, ReplicaState};
use crate::rpc::RpcError;
use crate::submit::{Answer, COMMAND_DEADLINE, CommandRouter, answer_to_wire, response_from_wire};

/// The outcome of a leadership transfer request.
#[derive(Clone, Debug, PartialEq)]
pub struct TransferOutcome {
    /// The response to the transfer request. `Unknown` if this node stepped down and no new leader
    /// is known yet.
    pub answer: Answer,
    /// The new leader, if the command was committed. An election may have chosen a node other than
    /// the requested one.
    pub leader: Option<NodeId>,
}

impl From<Answer> for TransferOutcome {
    fn from(answer: Answer) -> Self {
        Self { answer, leader: None }
    }
}

impl TransferOutcome {
    pub fn to_wire(self) -> TransferLeaderResponse {
        let Self { answer, leader } = self;
        TransferLeaderResponse { answer: Some(answer_to_wire(answer)), leader }
    }

    fn from_wire(response: TransferLeaderResponse) -> Self {
        let TransferLeaderResponse { answer, leader } = response;
        Self { answer: response_from_wire(answer), leader }
    }
}

/// A shared handle for leadership operations on this node.
pub struct Leadership<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub node: NodeId,
    pub state: ReplicaState,
    pub router: CommandRouter<RT>,
    pub directory: MemberDirectory,
    pub peers: Peers<RT>,
    pub peer_probes: PeerProbes,
    /// Time without a response after which a node counts as unresponsive.
    pub suspect_delay: Duration,
    /// The leader's lease: how long followers wait before starting an election.
    pub lease: Duration,
    /// The highest feature level that this binary supports.
    pub max_feature_level: u32,
    /// Held during a leadership transfer, so that only one runs at a time.
    pub transfer_lock: Arc<Mutex<()>>,
    /// Held while handling a vote request and while starting a campaign. A node that campaigned just
    /// after granting its vote would depose the winner, and cause a second election.
    pub vote_lock: Arc<Mutex<()>>,
}

impl<RT: AsyncRuntime> Clone for Leadership<RT> {
    fn clone(&self) -> Self {
        Self {
            raft: self.raft.clone(),
            node: self.node,
            state: self.state.clone(),
            router: self.router.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            peer_probes: self.peer_probes.clone(),
            suspect_delay: self.suspect_delay,
            lease: self.lease,
            max_feature_level: self.max_feature_level,
            transfer_lock: self.transfer_lock.clone(),
            vote_lock: self.vote_lock.clone(),
        }
    }
}

impl<RT: AsyncRuntime> Leadership<RT> {
    /// Calls `read` with the current input to the leadership policy. Returns `None` if this node is
    /// not the leader or has only just been elected.
    pub(in crate::leader) fn with_policy_input<T>(
        &self,
        read: impl FnOnce(&PolicyInput<'_>) -> T,
    ) -> Option<T> {
        let answers = last_responses(&self.raft)?;
        let fit = self.peer_probes.accurate_readings();
        let (voters, is_settled) = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let replication = metrics.replication.as_ref()?;
            let last = metrics.last_log_index.unwrap_or_default();
            let voter_health = |node: NodeId| {
                let matched = replication.get(&node).cloned().flatten();
                VoterHealth {
                    is_responsive: answers.has_responded(node, self.suspect_delay),
                    is_clock_synced: fit.contains_key(&node),
                    lag: matched.map_or(u64::MAX, |id| last.saturating_sub(id.index)),
                }
            };
            let membership = metrics.membership_config.membership();
            let others = membership.voter_ids().filter(|node| *node != self.node);
            let voters: BTreeMap<_, _> = others.map(|node| (node, voter_health(node))).collect();
            let is_joint = membership.get_joint_config().len() > 1;
            let is_committed = metrics.committed_membership_config == metrics.membership_config;
            (voters, is_committed && !is_joint)
        };
        let links = Links { own: self.peer_probes.links(), peers: self.peer_probes.peer_links() };
        let view = self.state.view();
        // Entries of earlier terms are known to be applied once an entry of this term is.
        if *view.applied()?.committed_leader_id() != answers.leader {
            return None;
        }
        Some(read(&PolicyInput {
            own_id: self.node,
            centre: view.centre(),
            voters,
            links,
            is_settled,
        }))
    }

    /// Returns the current leader, as far as this node knows.
    pub fn leader(&self) -> Option<NodeId> {
        self.raft.server_metrics().borrow_watched().current_leader
    }

    /// Returns the node that should take over when this node must step down.
    pub fn successor(&self) -> Option<NodeId> {
        // A new leader has no responses yet, but has polled its peers' clocks.
        self.with_policy_input(|input| input.successor()).flatten().or_else(|| {
            let voters: Vec<_> = self.raft.voter_ids().collect();
            self.peer_probes.most_up_to_date(&voters)
        })
    }

    /// Transfers leadership, blocking writes in the meantime. Returns whether this node's
    /// leadership ended within `timeout`.
    pub async fn transfer_to(&self, to: NodeId, timeout: Duration) -> bool {
        transfer_leadership(&self.raft, to, timeout).await
    }

    /// Handles a leadership transfer request, forwarding it to the leader if necessary. Takes about
    /// as long as an election, and at most [`COMMAND_DEADLINE`].
    pub async fn transfer(&self, submission: Submission) -> TransferOutcome {
        let transferred = RT::timeout(COMMAND_DEADLINE, async {
            match self.raft.as_leader() {
                Ok(_) => self.transfer_as_leader(submission).await,
                Err(redirect) => self.forward_to_leader(redirect.leader_id, &submission).await,
            }
        });
        let too_late = |_| Answer::unknown("no response before the timeout").into();
        let transferred = transferred.await.unwrap_or_else(too_late);
        // Wait until this node knows the new leader, so that later requests are not sent to the old
        // one.
        if let Some(leader) = transferred.leader {
            // Leadership may have moved again, which the next request will discover.
            let _ = self.wait_for_leader(|current| current == leader).await;
        }
        transferred
    }

    async fn forward_to_leader(
        &self,
        leader: Option<NodeId>,
        wish: &Submission,
    ) -> TransferOutcome {
        let member = leader.and_then(|leader| Some((leader, self.directory.get(leader)?)));
        let Some((leader, member)) = member else {
            return Answer::unavailable("no leader is currently known", leader).into();
        };
        let submission = encode_submission(wish).into();
        let mut peer = self.peers.urgent_client(leader, &member);
        match peer.hand_over(HandOverRequest { submission }).await {
            Ok(response) => TransferOutcome::from_wire(response.into_inner()),
            Err(status) => {
                let message =
                    format!("the connection to the leader was lost: {}", status.message());
                // If the connection failed, nothing was sent.
                match RpcError::of(&status) {
                    Some(RpcError::Connect { .. }) => Answer::unavailable(&message, Some(leader)),
                    _ => Answer::unknown(&message),
                }
                .into()
            }
        }
    }

    /// Handles a leadership transfer request on the leader.
    ///
    /// The outcome is written to the audit log before the transfer. The command carries any
    /// rejection reason, which only the leader knows.
    pub async fn transfer_as_leader(&self, submission: Submission) -> TransferOutcome {
        let Command::Cluster(ClusterCommand::TransferLeader { to, .. }) = &submission.command
        else {
            return Answer::rejected_locally("malformed", "not a leadership transfer command")
                .into();
        };
        let to = to.clone();
        let moving = self.transfer_lock.try_lock();
        let chosen = match (self.with_policy_input(|input| input.choose(&to)), &moving) {
            (None, _) => {
                let leader = self.leader().filter(|leader| *leader != self.node);
                let message =
                    "this node is not the leader, or was only just elected; try again shortly";
                return Answer::unavailable(message, leader).into();
            }
            (Some(_), Err(_)) => Err(TransferBlocker::TransferInProgress),
            (Some(chosen), Ok(_)) => chosen,
        };
        let answer =
            self.router.call_local(&audit_command(submission, chosen.as_ref().err())).await;
        let index = match answer {
            Answer::Committed { index, .. } => index,
            refused => return refused.into(),
        };
        let Ok(Some(successor)) = chosen else {
            // This node already leads and matches the request.
            return TransferOutcome { answer, leader: Some(self.node) };
        };
        tracing::info!(index, to = successor, asked = %to, "transferring leadership on request");
        let term = || self.raft.as_leader().ok().map(|leader| leader.leader_id().term);
        let before = term();
        self.transfer_to(successor, 2 * self.lease).await;
        // This node may have been re-elected.
        let is_new = |leader| leader != self.node || term() != before;
        match self.wait_for_leader(is_new).await {
            Some(leader) => TransferOutcome { answer, leader: Some(leader) },
            None => Answer::unknown(
                "leadership was released, but the new leader is not known yet: check which node \
                 is the leader",
            )
            .into(),
        }
    }

    /// Waits up to the duration of an election for a leader that satisfies `is_acceptable`.
    async fn wait_for_leader(
        &self,
        is_acceptable: impl Fn(NodeId) -> bool + Send + Sync,
    ) -> Option<NodeId> {
        let mut metrics = self.raft.server_metrics();
        let current = async {
            loop {
                let leader = metrics.borrow_watched().current_leader;
                if let Some(leader) = leader.filter(|leader| is_acceptable(*leader)) {
                    return Some(leader);
                }
                if metrics.changed().await.is_err() {
                    return None; // Raft has stopped.
                }
            }
        };
        RT::timeout(2 * self.lease, current).await.ok().flatten()
    }
}

/// Builds the command that records a leadership transfer request in the audit log. Rejections are
/// transient, so they omit the request id and a retry is evaluated afresh.
fn audit_command(submission: Submission, blocker: Option<&TransferBlocker>) -> Submission {
    let Command::Cluster(ClusterCommand::TransferLeader { to, .. }) = submission.command else {
        return submission;
    };
    let request = submission.request.filter(|_| blocker.is_none());
    let blocker = blocker.map(TransferBlocker::label);
    let command = ClusterCommand::TransferLeader { to, stays: blocker }.into();
    Submission { request, command, ..submission }
}
