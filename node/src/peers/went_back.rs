//! A disk that went back: a node that starts without entries that it had acknowledged.
//!
//! A restored machine does this, and so does a disk that loses its last writes in a power cut. Raft cannot
//! notice it, as such a node believes what its log says: it would vote for a candidate that lacks the same
//! committed entries, or twice in one term. Only others know what it had. So a node that starts asks them,
//! and answers Raft after that.
//!
//! | they say | the node |
//! |---|---|
//! | what it had | whose log ends before that has a disk that went back, and counts as lost. Until the log reaches it again, the node does not stand for election, and votes only for candidates that have it |
//! | what they have applied | does the same with this, without counting as lost: it is committed. Perhaps only this node lacks it, as it was away |
//! | where the logs of voters end | does the same with this for a few seconds. After a power cut, nobody remembers what others had, but this entry may never have been committed |
//! | whom they follow, or voted for | takes the latest of these votes for its own, if that is later: it has forgotten it, or was away |
//!
//! Its acknowledgements count at once: each means that it has everything before.
//!
//! A node that went back without a start, or got no answers, [is reminded by the leader](super::acknowledged) of what it had.
//!
//! "No votes before it has everything" would be simpler, and wrong: after a power cut in which only this
//! node and one with the whole log return, nobody could be elected.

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
use super::members::Directory;
use super::network::Peers;
use crate::config::Timing;
use crate::raft::stored::{log_id_from_stored, log_id_to_stored, vote_from_stored, vote_to_stored};
use crate::raft::{LeaderId, LogId, Member, NodeId, Types, Vote};
use crate::replica::Raft;

/// The least time that others have for their answers. Those that are lost cost a restart this much.
const ANSWERS_WITHIN_MIN: Duration = Duration::from_millis(500);
/// The same in round trips: a connection takes three, and the question one.
const ANSWERS_WITHIN_ROUND_TRIPS: u32 = 8;
/// The time for the first answers, if there are too few: the tunnel or the name service of a machine may start
/// after the node.
const NETWORK_WITHIN: Duration = Duration::from_secs(5);
/// The pause before a node that did not answer is asked again. It may be starting, too.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(50);
/// The interval between looks whether the log has caught up.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// A disk that went back is told of for this long after the node has caught up. That takes less than a
/// second, and somebody must know of such a disk.
const TOLD_FOR: Duration = Duration::from_secs(600);

/// A disk that went back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WentBack {
    /// The node lacks entries that it had acknowledged. It counts as lost.
    Lacks,
    /// It has them again.
    CaughtUp,
}

/// What this node may have forgotten. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Past(Arc<Inner>);

#[derive(Debug, Default)]
struct Inner {
    /// Set when the others have been asked.
    asked: SetOnce<()>,
    known: Mutex<Known>,
    /// The last entry that a leader reminded of and this node lacked, until `known` has it.
    lost: Mutex<Option<LogId>>,
    is_told: Notify,
}

/// What this node lacks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Known {
    /// The last entry that is committed, or that this node had. Whoever lacks it must not lead.
    needed: Option<LogId>,
    /// The last entry that is perhaps committed. Whoever lacks it must not lead for now.
    perhaps: Option<LogId>,
    went_back: Option<WentBack>,
}

impl Known {
    /// What is still lacking once the log of this node ends here.
    fn at(self, end: Option<LogId>) -> Self {
        let is_lacking = |entry: &LogId| Some(*entry) > end;
        let needed = self.needed.filter(is_lacking);
        let state = if needed.is_some() { WentBack::Lacks } else { WentBack::CaughtUp };
        Self {
            needed,
            perhaps: self.perhaps.filter(is_lacking),
            went_back: self.went_back.map(|_| state),
        }
    }

    /// The last entry that a leader must have. None: any node may lead.
    fn of_a_leader(&self) -> Option<LogId> {
        self.needed.max(self.perhaps)
    }
}

impl Past {
    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until the others have been asked, or had their time to answer.
    pub async fn asked(&self) {
        self.0.asked.wait().await;
    }

    /// Whether the others have been asked, or had their time to answer.
    pub fn is_asked(&self) -> bool {
        self.0.asked.get().is_some()
    }

    /// Whether a candidate whose log ends here may have this node's vote, as far as the others know.
    pub fn may_vote_for(&self, last: Option<LogId>) -> bool {
        last >= self.known().of_a_leader()
    }

    /// Whether this node has what a leader must have, as far as the others know.
    pub fn may_stand(&self) -> bool {
        self.known().of_a_leader().is_none()
    }

    /// What became of the disk, if it went back lately.
    pub fn went_back(&self) -> Option<WentBack> {
        self.known().went_back
    }

    /// Compares the log with what a leader says this node had, before it takes that leader's entries.
    pub(crate) async fn remind<RT: AsyncRuntime>(&self, raft: &Raft<RT>, reminder: Reminder) {
        let Ok(own) = end_of(raft).await else { return };
        if own.vote.leader_id <= reminder.leader && own.last_log_id < Some(reminder.had) {
            let mut lost = self.0.lost.lock().unwrap_or_else(PoisonError::into_inner);
            *lost = lost.max(Some(reminder.had));
            self.0.is_told.notify_one();
        }
    }

    /// Asks the others, and from then on follows how this node catches up with what they say it had.
    pub(crate) async fn recall<RT: AsyncRuntime>(
        self,
        raft: Raft<RT>,
        directory: Directory,
        peers: Peers<RT>,
        timing: Timing,
    ) {
        let voters: Vec<NodeId> = raft.voter_ids().collect();
        let node = directory.own().node;
        let told = ask_others(&voters, &directory, &peers, timing).await;
        // An error means that Raft has stopped, and the node with it.
        let Ok(own) = end_of(&raft).await else { return };
        let mut known = judge(&told, own.last_log_id);
        if let Some(vote) = forgotten_vote(&told, &own, node) {
            let last_log_id = told.iter().filter_map(|told| told.last).max().max(own.last_log_id);
            // The others know of this vote, so no lease speaks against it.
            let request = VoteRequest { vote, last_log_id, leadership_transfer: true };
            let _ = raft.vote(request).await;
        }
        *self.known() = known;
        // From now on, the clock check switches this.
        raft.runtime_config().elect(self.may_stand());
        let _ = self.0.asked.set(());
        if known.went_back.is_some() {
            log_loss(known.needed, own.last_log_id, voters == [node]);
        }
        // As long as the cluster does without leaders with a right clock. The end of a log may be gone for
        // good, and was perhaps never committed.
        let (_, election_max) = timing.election_ms;
        let perhaps_until = RT::Instant::now() + 4 * Duration::from_millis(election_max);
        loop {
            let pause = if known.of_a_leader().is_some() { LOOK_EVERY } else { TOLD_FOR };
            let is_over = RT::timeout(pause, self.0.is_told.notified()).await.is_err();
            let lost = self.0.lost.lock().unwrap_or_else(PoisonError::into_inner).take();
            let Ok(own) = end_of(&raft).await else { return };
            if lost.is_some() {
                if known.went_back.is_none() {
                    log_loss(lost, own.last_log_id, false);
                }
                (known.needed, known.went_back) = (known.needed.max(lost), Some(WentBack::Lacks));
            } else if is_over && pause == TOLD_FOR {
                known.went_back = None;
            }
            if RT::Instant::now() >= perhaps_until {
                known.perhaps = None;
            }
            let lacked = known.went_back == Some(WentBack::Lacks);
            known = known.at(own.last_log_id);
            if lacked && known.went_back == Some(WentBack::CaughtUp) {
                tracing::warn!("this node has caught up with what its disk had lost");
            }
            *self.known() = known;
        }
    }
}

/// Tells the operator that the disk went back. `decides_alone`: this node is the only voter.
fn log_loss(had: Option<LogId>, has: Option<LogId>, decides_alone: bool) {
    let remedy = match decides_alone {
        true => {
            "Nobody else votes, so nobody can send them, and nobody leads: recover the cluster on the node \
             that has them"
        }
        false => "It gets them from the others, and counts as lost until then",
    };
    tracing::error!(
        ?had,
        ?has,
        "the disk of this node went back: it has lost entries that it had acknowledged. {remedy}. Look for \
         the cause: was this machine restored, or did its disk lose writes in a power cut?"
    );
}

/// What another node said.
#[derive(Clone, Copy, Debug, Default)]
struct Told {
    /// The last entry that this node is known to have had.
    had: Option<LogId>,
    /// The last entry that the other one has applied.
    committed: Option<LogId>,
    /// The end of the other's log.
    last: Option<LogId>,
    vote: Option<Vote>,
}

impl Told {
    fn of(answer: v1::ProbeResponse) -> Self {
        let v1::Remembered { had, last, vote } = answer.remembered.unwrap_or_default();
        Self {
            had: had.map(log_id_from_stored),
            committed: answer.applied_id.map(log_id_from_stored),
            last: last.map(log_id_from_stored),
            vote: vote.map(vote_from_stored),
        }
    }

    /// What this means if the other one does not vote. `decides_alone`: this node is the only voter.
    fn by_a_learner(self, decides_alone: bool) -> Self {
        Self {
            // Nothing is committed without the only voter.
            had: self.had.max(self.committed.filter(|_| decides_alone)),
            // It does not lead, so nobody gets the rest of its log.
            last: None,
            ..self
        }
    }
}

/// Asks all members at once. Returns when all have answered, or after a time.
async fn ask_others<RT: AsyncRuntime>(
    voters: &[NodeId],
    directory: &Directory,
    peers: &Peers<RT>,
    timing: Timing,
) -> Vec<Told> {
    let own = directory.own().node;
    // A node that founds or joins a cluster does not know who votes.
    let votes = |node| voters.is_empty() || voters.contains(&node);
    let decides_alone = voters == [own];
    let ask = |(node, member): (NodeId, Member)| async move {
        loop {
            // It may have moved meanwhile.
            let member = directory.get(node).unwrap_or_else(|| member.clone());
            let question = v1::ProbeRequest { began: true, ..Default::default() };
            let answer = peers.urgent(node, &member).probe(question).await;
            match answer {
                Ok(answer) => return (node, Told::of(answer.into_inner())),
                Err(_) => RT::sleep(ASK_AGAIN_AFTER).await,
            }
        }
    };
    let mut asked: FuturesUnordered<_> = directory.others().into_iter().map(ask).collect();
    let mut told = Vec::new();
    // With fewer others nobody is elected, so waiting for them costs nothing. Only a voter that decides alone
    // could go on; it waits for one that may have more than it has.
    let mut missing = (voters.len() / 2).max(1);
    let mut until = RT::Instant::now() + NETWORK_WITHIN;
    while let Ok(Some((node, one))) = RT::timeout_at(until, asked.next()).await {
        told.push(if votes(node) { one } else { one.by_a_learner(decides_alone) });
        if missing > 0 && (votes(node) || decides_alone) {
            missing -= 1;
            if missing == 0 {
                // Whoever does not answer in time is lost, and cannot vote either.
                let round_trips = ANSWERS_WITHIN_ROUND_TRIPS * Duration::from_millis(timing.rtt_ms);
                until = RT::Instant::now() + ANSWERS_WITHIN_MIN.max(round_trips);
            }
        }
    }
    told
}

/// What this node may have forgotten, if its log ends here.
fn judge(told: &[Told], end: Option<LogId>) -> Known {
    let had = told.iter().filter_map(|told| told.had).max();
    let committed = told.iter().filter_map(|told| told.committed).max();
    let known = Known {
        needed: had.max(committed),
        perhaps: told.iter().filter_map(|told| told.last).max(),
        went_back: (had > end).then_some(WentBack::Lacks),
    };
    known.at(end)
}

/// The vote that this node may have given and forgotten: the latest one that others follow.
fn forgotten_vote<RT: AsyncRuntime>(
    told: &[Told],
    own: &VoteResponse<Types<RT>>,
    node: NodeId,
) -> Option<Vote> {
    let leaders = told.iter().filter_map(|told| Some(told.vote?.leader_id));
    let LeaderId { term, node_id } = leaders.max().filter(|last| *last > own.vote.leader_id)?;
    // After its own former term, it must not believe that it leads: it votes for nobody in that term.
    let node_id = if node_id == node { NodeId::MAX } else { node_id };
    Some(Vote { leader_id: LeaderId { term, node_id }, committed: false })
}

/// The vote of a node, and the end of its log: a question for a vote that changes nothing.
async fn end_of<RT: AsyncRuntime>(
    raft: &Raft<RT>,
) -> Result<VoteResponse<Types<RT>>, openraft::errors::RaftError<Types<RT>>> {
    let vote = Vote { leader_id: LeaderId { term: 0, node_id: 0 }, committed: false };
    raft.pre_vote(VoteRequest { vote, last_log_id: None, leadership_transfer: false }).await
}

/// What this node knows that another one, which has just started, may have forgotten. `heard`: the last
/// entry that the other one said to have.
pub(crate) async fn remembered<RT: AsyncRuntime>(
    raft: &Raft<RT>,
    of: NodeId,
    heard: Option<LogId>,
) -> Option<v1::Remembered> {
    // Only a leader has this, and exactly.
    let acknowledged = {
        let metrics = raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.replication.as_ref().and_then(|all| all.get(&of).copied().flatten())
    };
    let own = end_of(raft).await.ok()?;
    Some(v1::Remembered {
        had: acknowledged.max(heard).as_ref().map(log_id_to_stored),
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
    fn only_what_others_remember_shows_that_a_disk_went_back() {
        let told = |had, last| Told { had, last, ..Told::default() };
        let leader = told(id(2, 90), id(2, 95));
        let lacks = |known: Known| (known.went_back, known.needed, known.perhaps);
        let judged = judge(&[leader, told(id(2, 80), id(2, 90))], id(2, 90));
        assert_eq!(lacks(judged), (None, None, id(2, 95)), "it was only away");
        let judged = judge(&[leader], id(2, 89));
        assert_eq!(lacks(judged), (Some(WentBack::Lacks), id(2, 90), id(2, 95)));
        assert_eq!(judge(&[leader], id(3, 40)), Known::default(), "a later leader overwrote it");
        assert_eq!(judge(&[Told::default()], id(1, 1)), Known::default(), "an earlier release");
        let applied = Told { committed: id(2, 93), ..leader };
        let judged = judge(&[applied], id(2, 90));
        assert_eq!(lacks(judged), (None, id(2, 93), id(2, 95)), "it was only away");
    }

    #[test]
    fn a_node_has_caught_up_once_its_log_reaches_what_it_had() {
        let needed =
            Known { needed: id(2, 90), perhaps: id(2, 95), went_back: Some(WentBack::Lacks) };
        assert_eq!(needed.at(id(2, 89)), needed);
        let caught_up = needed.at(id(2, 90));
        assert_eq!(caught_up.went_back, Some(WentBack::CaughtUp));
        assert_eq!(caught_up.of_a_leader(), id(2, 95), "it may have been committed");
        assert_eq!(needed.at(id(3, 91)).of_a_leader(), None);
    }

    #[test]
    fn a_candidate_needs_what_the_others_had() {
        let past = Past::default();
        assert!(past.may_vote_for(None) && past.may_stand());
        for (needed, perhaps) in [(id(2, 95), None), (id(2, 90), id(2, 95))] {
            *past.known() = Known { needed, perhaps, went_back: None };
            assert!(!past.may_vote_for(None) && !past.may_vote_for(id(2, 94)));
            assert!(past.may_vote_for(id(2, 95)) && past.may_vote_for(id(3, 1)));
            assert!(!past.may_stand(), "this node is a candidate like any other");
        }
    }

    #[test]
    fn what_others_applied_was_on_the_disk_of_the_only_voter() {
        let (committed, last) = (id(2, 90), id(2, 95));
        let told = Told { had: id(2, 80), committed, last, vote: None };
        let judged = judge(&[told.by_a_learner(true)], id(2, 89));
        assert_eq!((judged.went_back, judged.of_a_leader()), (Some(WentBack::Lacks), committed));
        let judged = judge(&[told.by_a_learner(false)], id(2, 89));
        assert_eq!((judged.went_back, judged.of_a_leader()), (None, committed), "it was only away");
    }

    #[test]
    fn a_forgotten_vote_is_given_again_but_never_to_itself() {
        let told = |vote| Told { vote: Some(vote), ..Told::default() };
        let own = VoteResponse::<Types<TokioRuntime>> {
            vote: vote(4, 2),
            vote_granted: false,
            last_log_id: None,
        };
        let forgotten = |told: &[Told]| forgotten_vote(told, &own, 3).map(|vote| vote.leader_id);
        assert_eq!(forgotten(&[told(vote(4, 2)), told(vote(3, 9))]), None);
        let later = LeaderId { term: 5, node_id: 1 };
        assert_eq!(forgotten(&[told(vote(4, 2)), told(vote(5, 1))]), Some(later));
        let nobody = LeaderId { term: 5, node_id: NodeId::MAX };
        assert_eq!(forgotten(&[told(vote(5, 3))]), Some(nobody));
    }
}
