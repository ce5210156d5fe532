//! Disk rollback detection: handles a node that starts without entries that it had acknowledged.
//!
//! This happens when a machine is restored, or a disk loses its last writes in a power cut. Raft
//! cannot detect it, because the node trusts its own log: it could vote for a candidate that lacks
//! the same committed entries, or vote twice in one term. Only its peers know what it held, so a
//! starting node queries them before it responds to Raft.
//!
//! | peers report | effect on this node |
//! |---|---|
//! | what this node held | If its log ends earlier, its disk was rolled back and it counts as lost. Until the log catches up, it does not stand for election and votes only for candidates that have the entry. |
//! | what they have applied | The same restrictions, because the entry is committed, but the node does not count as lost. It may simply have been offline. |
//! | where the voters' logs end | The same restrictions, for a few seconds only. After a power cut no node remembers what the others held, but the entry may never have been committed. |
//! | which leader they follow or voted for | It adopts the latest such vote if that is later than its own, which it either forgot or missed. |
//!
//! The node's acknowledgements count immediately, since each implies that it has all earlier
//! entries.
//!
//! A node that was rolled back without restarting, or that got no responses, [is reminded by the
//! leader](super::acknowledged) of what it held.
//!
//! Withholding all votes until the node has caught up would be simpler, but wrong: if only this
//! node and one with the complete log return after a power cut, no leader could be elected.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use openraft::raft::{VoteRequest, VoteResponse};
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::peer::v1;
use tokio::sync::{Notify, SetOnce};

use super::acknowledged::Reminder;
use super::members::MemberDirectory;
use super::network::Peers;
use crate::config::Timing;
use crate::raft::stored::{log_id_from_stored, log_id_to_stored, vote_from_stored, vote_to_stored};
use crate::raft::{LeaderId, LogId, Member, NodeId, Types, Vote};
use crate::replica::Raft;

/// Minimum time to wait for peers' responses to the disk rollback check at startup. A peer that is
/// down delays a restart by this long.
const RESPONSE_TIMEOUT_MIN: Duration = Duration::from_millis(500);
/// Timeout of the disk rollback check at startup, in round trips. Connecting takes three and the
/// request one.
const RESPONSE_TIMEOUT_ROUND_TRIPS: u32 = 8;
/// How long the disk rollback check waits while too few peers have responded. The machine's tunnel
/// or name service may start after the node.
const NETWORK_TIMEOUT: Duration = Duration::from_secs(5);
/// Delay before repeating the disk rollback query to an unresponsive peer, which may also be
/// starting.
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// Interval at which a node checks whether it has regained the log entries lost in a disk rollback.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long a disk rollback is still reported after the node has caught up. Catching up takes under
/// a second, and an operator must learn of the rollback.
const REPORT_RETENTION: Duration = Duration::from_secs(600);

/// The state of a node whose disk was rolled back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RollbackState {
    /// The node lacks log entries that it had acknowledged, and counts as a lost node until it
    /// regains them.
    MissingEntries,
    /// The node has regained the log entries that it lost in the rollback.
    CaughtUp,
}

/// Tracks the entries that this node may have lost in a disk rollback. Clones share state.
#[derive(Clone, Debug, Default)]
pub struct RollbackTracker(Arc<Inner>);

#[derive(Debug, Default)]
struct Inner {
    /// Set once the peers have been queried for the disk rollback check.
    asked: SetOnce<()>,
    loss: Mutex<LostEntries>,
    /// The last log entry that this node acknowledged, according to a leader, but no longer has.
    /// Held here until it is added to the tracked `LostEntries`.
    pending_loss: Mutex<Option<LogId>>,
    reminded: Notify,
}

/// The log entries that this node lacks after a possible disk rollback.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct LostEntries {
    /// The last log entry that is known to be committed or that this node once held. A node without
    /// it must not lead.
    needed: Option<LogId>,
    /// The last log entry that may have been committed. While this node lacks it, no node without
    /// it may lead.
    maybe_committed: Option<LogId>,
    rollback: Option<RollbackState>,
}

impl LostEntries {
    /// Returns the lost entries that are still missing if this node's log ends at `log_end`.
    fn still_missing(self, log_end: Option<LogId>) -> Self {
        let is_lacking = |entry: &LogId| Some(*entry) > log_end;
        let needed = self.needed.filter(is_lacking);
        let state =
            if needed.is_some() { RollbackState::MissingEntries } else { RollbackState::CaughtUp };
        Self {
            needed,
            maybe_committed: self.maybe_committed.filter(is_lacking),
            rollback: self.rollback.map(|_| state),
        }
    }

    /// Returns the last entry that a leader must have, or `None` if any node may lead.
    fn required_of_leader(&self) -> Option<LogId> {
        self.needed.max(self.maybe_committed)
    }
}

impl RollbackTracker {
    fn loss(&self) -> MutexGuard<'_, LostEntries> {
        self.0.loss.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until the peers have responded to the disk rollback query or timed out.
    pub async fn asked(&self) {
        self.0.asked.wait().await;
    }

    /// Returns whether the peers have responded to the disk rollback query or timed out.
    pub fn is_query_done(&self) -> bool {
        self.0.asked.get().is_some()
    }

    /// Returns whether this node may vote for a candidate whose log ends at `last`: the candidate
    /// must have every entry that this node may have lost in a disk rollback.
    pub fn can_vote_for(&self, last: Option<LogId>) -> bool {
        last >= self.loss().required_of_leader()
    }

    /// Returns whether this node may stand for election, that is, whether the disk rollback check
    /// leaves no entries that it may be missing.
    pub fn can_campaign(&self) -> bool {
        self.loss().required_of_leader().is_none()
    }

    /// Returns the state of a recent disk rollback, if any.
    pub fn state(&self) -> Option<RollbackState> {
        self.loss().rollback
    }

    /// Checks this node's log for the entry that a leader says it acknowledged. Call this before
    /// accepting that leader's entries.
    pub(crate) async fn check_reminder<RT: AsyncRuntime>(
        &self,
        raft: &Raft<RT>,
        reminder: Reminder,
    ) {
        let Ok(own) = own_vote_and_end(raft).await else { return };
        if own.vote.leader_id <= reminder.leader && own.last_log_id < Some(reminder.acknowledged) {
            let mut lost = self.0.pending_loss.lock().unwrap_or_else(PoisonError::into_inner);
            *lost = lost.max(Some(reminder.acknowledged));
            self.0.reminded.notify_one();
        }
    }

    /// Runs the disk rollback check: queries the peers, then tracks this node's progress in
    /// regaining any log entries that it lost.
    pub(crate) async fn run<RT: AsyncRuntime>(
        self,
        raft: Raft<RT>,
        directory: MemberDirectory,
        peers: Peers<RT>,
        timing: Timing,
    ) {
        let voters: Vec<NodeId> = raft.voter_ids().collect();
        let node = directory.own_identity().node;
        let reports = query_members(&voters, &directory, &peers, timing).await;
        // An error means that Raft, and therefore the node, has stopped.
        let Ok(own) = own_vote_and_end(&raft).await else { return };
        let mut loss = assess_loss(&reports, own.last_log_id);
        if let Some(vote) = lost_vote(&reports, &own, node) {
            let last_log_id =
                reports.iter().filter_map(|reports| reports.last).max().max(own.last_log_id);
            // The peers already know of this vote, so it is safe to bypass the leader lease.
            let request =
                VoteRequest { vote, last_log_id, leadership_transfer_from: Some(own.vote) };
            let _ = raft.vote(request).await;
        }
        *self.loss() = loss;
        // From here on, the clock check toggles this setting.
        raft.runtime_config().elect(self.can_campaign());
        let _ = self.0.asked.set(());
        if loss.rollback.is_some() {
            log_rollback(loss.needed, own.last_log_id, voters == [node]);
        }
        // As long as the cluster waits for a leader with a correct clock. The wait is bounded
        // because the tail of a log may be lost permanently without ever having been committed.
        let (_, election_max) = timing.election_ms;
        let perhaps_until = RT::Instant::now() + 4 * Duration::from_millis(election_max);
        loop {
            let pause =
                if loss.required_of_leader().is_some() { POLL_INTERVAL } else { REPORT_RETENTION };
            let is_over = RT::timeout(pause, self.0.reminded.notified()).await.is_err();
            let lost = self.0.pending_loss.lock().unwrap_or_else(PoisonError::into_inner).take();
            let Ok(own) = own_vote_and_end(&raft).await else { return };
            if lost.is_some() {
                if loss.rollback.is_none() {
                    log_rollback(lost, own.last_log_id, false);
                }
                (loss.needed, loss.rollback) =
                    (loss.needed.max(lost), Some(RollbackState::MissingEntries));
            } else if is_over && pause == REPORT_RETENTION {
                loss.rollback = None;
            }
            if RT::Instant::now() >= perhaps_until {
                loss.maybe_committed = None;
            }
            let lacked = loss.rollback == Some(RollbackState::MissingEntries);
            loss = loss.still_missing(own.last_log_id);
            if lacked && loss.rollback == Some(RollbackState::CaughtUp) {
                tracing::warn!("node has caught up after disk rollback");
            }
            *self.loss() = loss;
        }
    }
}

/// Logs a disk rollback for the operator. `is_sole_voter` is `true` if this node is the only voter.
fn log_rollback(held: Option<LogId>, last_log_id: Option<LogId>, is_sole_voter: bool) {
    let remedy = match is_sole_voter {
        true => {
            "This node is the only voter, so there is no leader to resend them: recover the \
             cluster on the node that has them"
        }
        false => "The node will fetch them from its peers, and counts as lost until then",
    };
    tracing::error!(
        ?held,
        ?last_log_id,
        "disk rollback detected: this node has lost log entries that it had acknowledged. \
         {remedy}. Check whether this machine was restored from an image, or its disk lost \
         writes in a power cut"
    );
}

/// A peer's response to the disk rollback query that a node sends at startup.
#[derive(Clone, Copy, Debug, Default)]
struct PeerReport {
    /// The last entry that this node is known to have held.
    held: Option<LogId>,
    /// The peer's last applied entry.
    committed: Option<LogId>,
    /// The end of the peer's log.
    last: Option<LogId>,
    vote: Option<Vote>,
}

impl PeerReport {
    fn of(answer: v1::ProbeResponse) -> Self {
        let v1::Remembered { had: held, last, vote } = answer.remembered.unwrap_or_default();
        Self {
            held: held.map(log_id_from_stored),
            committed: answer.applied_id.map(log_id_from_stored),
            last: last.map(log_id_from_stored),
            vote: vote.map(vote_from_stored),
        }
    }

    /// Reinterprets the report as coming from a learner. `is_sole_voter` is `true` if this node is
    /// the only voter.
    fn treat_as_learner(self, is_sole_voter: bool) -> Self {
        Self {
            // Every committed entry was on the sole voter's disk.
            held: self.held.max(self.committed.filter(|_| is_sole_voter)),
            // A learner never leads, so the rest of its log is never replicated.
            last: None,
            ..self
        }
    }
}

/// Sends the disk rollback query to all members concurrently, and waits until all have responded or
/// a timeout expires.
async fn query_members<RT: AsyncRuntime>(
    voters: &[NodeId],
    directory: &MemberDirectory,
    peers: &Peers<RT>,
    timing: Timing,
) -> Vec<PeerReport> {
    let own = directory.own_identity().node;
    // A bootstrapping or joining node does not know the voters yet.
    let votes = |node| voters.is_empty() || voters.contains(&node);
    let decides_alone = voters == [own];
    let query = |(node, member): (NodeId, Member)| async move {
        loop {
            // The peer's address may have changed.
            let member = directory.get(node).unwrap_or_else(|| member.clone());
            let request = v1::ProbeRequest { began: true, ..Default::default() };
            let answer = peers.urgent_client(node, &member).probe(request).await;
            match answer {
                Ok(answer) => return (node, PeerReport::of(answer.into_inner())),
                Err(_) => RT::sleep(RETRY_DELAY).await,
            }
        }
    };
    let mut queries: FuturesUnordered<_> =
        directory.other_members().into_iter().map(query).collect();
    let mut reports = Vec::new();
    // No leader can be elected with fewer peers, so waiting for them costs nothing. Only a sole
    // voter could proceed, and it waits for one peer that may have a longer log.
    let mut missing = (voters.len() / 2).max(1);
    let mut until = RT::Instant::now() + NETWORK_TIMEOUT;
    while let Ok(Some((node, one))) = RT::timeout_at(until, queries.next()).await {
        reports.push(if votes(node) { one } else { one.treat_as_learner(decides_alone) });
        if missing > 0 && (votes(node) || decides_alone) {
            missing -= 1;
            if missing == 0 {
                // A peer that does not respond in time is down, so it cannot vote either.
                let round_trips =
                    RESPONSE_TIMEOUT_ROUND_TRIPS * Duration::from_millis(timing.rtt_ms);
                until = RT::Instant::now() + RESPONSE_TIMEOUT_MIN.max(round_trips);
            }
        }
    }
    reports
}

/// Determines from the peers' `reports` which entries this node may have lost in a disk rollback,
/// given that its log ends at `end`.
fn assess_loss(reports: &[PeerReport], end: Option<LogId>) -> LostEntries {
    let held = reports.iter().filter_map(|reports| reports.held).max();
    let committed = reports.iter().filter_map(|reports| reports.committed).max();
    let loss = LostEntries {
        needed: held.max(committed),
        maybe_committed: reports.iter().filter_map(|reports| reports.last).max(),
        rollback: (held > end).then_some(RollbackState::MissingEntries),
    };
    loss.still_missing(end)
}

/// Returns the Raft vote that this node may have cast and then lost in a disk rollback: a vote for
/// the latest leader that any peer follows.
fn lost_vote<RT: AsyncRuntime>(
    reports: &[PeerReport],
    own: &VoteResponse<Types<RT>>,
    node: NodeId,
) -> Option<Vote> {
    let leaders = reports.iter().filter_map(|reports| Some(reports.vote?.leader_id));
    let LeaderId { term, node_id } = leaders.max().filter(|last| *last > own.vote.leader_id)?;
    // The node must not resume leading its own former term, so it votes for a nonexistent node in
    // that term.
    let node_id = if node_id == node { NodeId::MAX } else { node_id };
    Some(Vote { leader_id: LeaderId { term, node_id }, committed: false })
}

/// Returns this node's vote and the end of its log, using a pre-vote that has no side effects.
async fn own_vote_and_end<RT: AsyncRuntime>(
    raft: &Raft<RT>,
) -> Result<VoteResponse<Types<RT>>, openraft::errors::RaftError<Types<RT>>> {
    let vote = Vote { leader_id: LeaderId { term: 0, node_id: 0 }, committed: false };
    raft.pre_vote(VoteRequest::new(vote, None)).await
}

/// Returns what this node knows about the state that the newly started `peer` may have lost.
/// `last_durable` is the last entry that the peer reported holding.
pub(crate) async fn report_for_peer<RT: AsyncRuntime>(
    raft: &Raft<RT>,
    peer: NodeId,
    last_durable: Option<LogId>,
) -> Option<v1::Remembered> {
    // Only the leader has this value, and it is exact.
    let acknowledged = {
        let metrics = raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.replication.as_ref().and_then(|all| all.get(&peer).copied().flatten())
    };
    let own = own_vote_and_end(raft).await.ok()?;
    Some(v1::Remembered {
        had: acknowledged.max(last_durable).as_ref().map(log_id_to_stored),
        last: own.last_log_id.as_ref().map(log_id_to_stored),
        vote: Some(vote_to_stored(&own.vote)),
    })
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn id(term: u64, index: u64) -> Option<LogId> {
        Some(LogId::new(LeaderId { term, node_id: 1 }, index))
    }

    fn vote(term: u64, node_id: NodeId) -> Vote {
        Vote { leader_id: LeaderId { term, node_id }, committed: true }
    }

    #[test]
    fn rollback_is_detected_only_from_remembered_entries() {
        let reports = |held, last| PeerReport { held, last, ..PeerReport::default() };
        let leader = reports(id(2, 90), id(2, 95));
        let summary = |loss: LostEntries| (loss.rollback, loss.needed, loss.maybe_committed);
        let judged = assess_loss(&[leader, reports(id(2, 80), id(2, 90))], id(2, 90));
        assert_eq!(summary(judged), (None, None, id(2, 95)), "the node was only unreachable");
        let judged = assess_loss(&[leader], id(2, 89));
        assert_eq!(summary(judged), (Some(RollbackState::MissingEntries), id(2, 90), id(2, 95)));
        assert_eq!(
            assess_loss(&[leader], id(3, 40)),
            LostEntries::default(),
            "a later leader overwrote the entry"
        );
        assert_eq!(
            assess_loss(&[PeerReport::default()], id(1, 1)),
            LostEntries::default(),
            "an earlier release"
        );
        let applied = PeerReport { committed: id(2, 93), ..leader };
        let judged = assess_loss(&[applied], id(2, 90));
        assert_eq!(summary(judged), (None, id(2, 93), id(2, 95)), "the node was only unreachable");
    }

    #[test]
    fn node_is_caught_up_once_lost_entries_return() {
        let needed = LostEntries {
            needed: id(2, 90),
            maybe_committed: id(2, 95),
            rollback: Some(RollbackState::MissingEntries),
        };
        assert_eq!(needed.still_missing(id(2, 89)), needed);
        let caught_up = needed.still_missing(id(2, 90));
        assert_eq!(caught_up.rollback, Some(RollbackState::CaughtUp));
        assert_eq!(caught_up.required_of_leader(), id(2, 95), "the entry may have been committed");
        assert_eq!(needed.still_missing(id(3, 91)).required_of_leader(), None);
    }

    #[test]
    fn candidate_needs_entries_reported_by_peers() {
        let past = RollbackTracker::default();
        assert!(past.can_vote_for(None) && past.can_campaign());
        for (needed, maybe_committed) in [(id(2, 95), None), (id(2, 90), id(2, 95))] {
            *past.loss() = LostEntries { needed, maybe_committed, rollback: None };
            assert!(!past.can_vote_for(None) && !past.can_vote_for(id(2, 94)));
            assert!(past.can_vote_for(id(2, 95)) && past.can_vote_for(id(3, 1)));
            assert!(
                !past.can_campaign(),
                "the vote restriction applies to this node's own candidacy"
            );
        }
    }

    #[test]
    fn sole_voter_must_have_entries_applied_by_learners() {
        let (committed, last) = (id(2, 90), id(2, 95));
        let reports = PeerReport { held: id(2, 80), committed, last, vote: None };
        let judged = assess_loss(&[reports.treat_as_learner(true)], id(2, 89));
        assert_eq!(
            (judged.rollback, judged.required_of_leader()),
            (Some(RollbackState::MissingEntries), committed)
        );
        let judged = assess_loss(&[reports.treat_as_learner(false)], id(2, 89));
        assert_eq!(
            (judged.rollback, judged.required_of_leader()),
            (None, committed),
            "the node was only unreachable"
        );
    }

    #[test]
    fn lost_vote_is_restored_but_never_for_self() {
        let reports = |vote| PeerReport { vote: Some(vote), ..PeerReport::default() };
        let own = VoteResponse::<Types<TokioRuntime>> {
            vote: vote(4, 2),
            vote_granted: false,
            last_log_id: None,
        };
        let forgotten =
            |reports: &[PeerReport]| lost_vote(reports, &own, 3).map(|vote| vote.leader_id);
        assert_eq!(forgotten(&[reports(vote(4, 2)), reports(vote(3, 9))]), None);
        let later = LeaderId { term: 5, node_id: 1 };
        assert_eq!(forgotten(&[reports(vote(4, 2)), reports(vote(5, 1))]), Some(later));
        let placeholder = LeaderId { term: 5, node_id: NodeId::MAX };
        assert_eq!(forgotten(&[reports(vote(5, 3))]), Some(placeholder));
    }
}
