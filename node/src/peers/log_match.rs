//! Log matching without round trips: finds the last entry that a follower's log shares with a new
//! leader's.
//!
//! openraft uses a binary search with one round trip per step. For a log of a million entries that
//! is sixteen round trips, during which nothing commits. However, a vote response includes the end
//! of the voter's log. The leader answers the search locally from that, and sends only entries.
//!
//! If the voter's log ends at `end`, it has a given entry of the leader's log as follows:
//!
//! | entry | present | reason |
//! |---|---|---|
//! | after `end`, or from a later leader | no | logs are ordered by leader |
//! | from the leader that wrote `end` | yes | a leader writes one log, and the voter has it up to `end` |
//! | from an earlier leader, and this log also has entries from the leader that wrote `end` | yes | both logs share that leader's prefix |
//! | from an earlier leader otherwise | unknown | the voter must be queried |

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use openraft::raft::{
    AppendEntriesRequest, StreamAppendError, StreamAppendResult, VoteRequest, VoteResponse,
};
use openraft_rt::AsyncRuntime;

use crate::raft::{LeaderId, LogId, Types};

/// The end of a voter's log, as reported in its vote response. Valid until a leader sends entries
/// to the voter. Clones share state.
#[derive(Clone, Default)]
pub(super) struct LogMatcher(Arc<Mutex<Inner>>);

#[derive(Default)]
struct Inner {
    voter: Option<VoterSearch>,
    /// The last leader that sent entries to the voter, which invalidates earlier vote responses.
    sent_by: Option<LeaderId>,
}

struct VoterSearch {
    /// The leader that requested the vote.
    leader: LeaderId,
    /// The voter's last entry.
    end: Option<LogId>,
    /// Whether the local log has entries from the leader that wrote the voter's last entry.
    is_shared: bool,
    /// The last entry reported to openraft as present on the voter.
    reported: Option<LogId>,
}

impl LogMatcher {
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a vote request.
    pub(super) fn on_vote_request(&self, leader: LeaderId) {
        let mut inner = self.inner();
        // The request may be sent after the election is decided and entries are in flight.
        if inner.sent_by < Some(leader) {
            inner.voter = Some(VoterSearch { leader, end: None, is_shared: false, reported: None });
        }
    }

    /// Records a vote response. Has no effect once entries have been sent.
    ///
    /// `has_followed` returns whether the local log, excluding its last entry, has entries from the
    /// given leader.
    pub(super) fn on_vote_response<RT: AsyncRuntime>(
        &self,
        request: &VoteRequest<Types<RT>>,
        response: &VoteResponse<Types<RT>>,
        has_followed: impl Fn(LeaderId) -> bool,
    ) {
        if response.vote_granted
            && let Some(end) = response.last_log_id
            && let Some(voter) = &mut self.inner().voter
            && voter.leader == request.vote.leader_id
        {
            let wrote_last = request.last_log_id.map(|own| own.leader_id);
            voter.end = Some(end);
            voter.is_shared = wrote_last == Some(end.leader_id) || has_followed(end.leader_id);
        }
    }

    /// Records that `leader` is sending entries, after which the voter's log can no longer be
    /// inferred.
    pub(super) fn close(&self, leader: LeaderId) {
        let mut inner = self.inner();
        inner.sent_by = inner.sent_by.max(Some(leader));
        inner.voter.take_if(|voter| voter.leader <= leader);
    }

    /// Returns the voter's response to an append request if it can be inferred from its vote
    /// response. Otherwise ends the local log matching, and the request must be sent.
    ///
    /// openraft does not treat inferred responses as proof of liveness, which would require
    /// acknowledging entries after the probed one.
    pub(super) fn infer_response<RT: AsyncRuntime>(
        &self,
        request: &AppendEntriesRequest<Types<RT>>,
    ) -> Option<StreamAppendResult<Types<RT>>> {
        let leader = request.vote.leader_id;
        let inferred = match &mut self.inner().voter {
            // An empty request is not a search step, and a request without a previous entry always
            // matches.
            Some(voter) if voter.leader == leader && !request.entries.is_empty() => {
                request.prev_log_id.and_then(|log_id| voter.match_entry(log_id))
            }
            _ => None,
        };
        match inferred {
            Some(LogMatch::PresentUpTo(upto)) => Some(Ok(Some(upto))),
            Some(LogMatch::MissingFrom(index)) => Some(Err(conflict_at(index))),
            // openraft would send the last few entries eight at a time. This response makes it send
            // everything from `index` on instead.
            Some(LogMatch::Converged(index)) => {
                self.close(leader);
                Some(Err(conflict_at(index)))
            }
            None => {
                self.close(leader);
                None
            }
        }
    }
}

/// How much of the leader's log a voter has.
enum LogMatch {
    /// The voter has all entries up to and including this one.
    PresentUpTo(LogId),
    /// The voter has none of the leader's entries from this index on.
    MissingFrom(u64),
    /// The voter has all entries before this index, as already reported, so the search cannot
    /// narrow further.
    Converged(u64),
}

impl VoterSearch {
    /// Infers whether the voter's log contains `log_id`. Returns `None` if only the voter can tell.
    fn match_entry(&mut self, log_id: LogId) -> Option<LogMatch> {
        let end = self.end?;
        if log_id.index > end.index {
            return Some(LogMatch::MissingFrom(end.index + 1));
        }
        if log_id.leader_id > end.leader_id {
            return Some(LogMatch::MissingFrom(log_id.index));
        }
        if log_id.leader_id < end.leader_id && !self.is_shared {
            return None;
        }
        if Some(log_id) > self.reported {
            self.reported = Some(log_id);
            return Some(LogMatch::PresentUpTo(log_id));
        }
        Some(LogMatch::Converged(log_id.index + 1))
    }
}

/// Returns a conflict that bounds openraft's search for the last matching entry below `index`.
/// openraft uses only the index. Term 0 precedes every entry that it sent, so it cannot mistake
/// this for a response to one of them.
fn conflict_at<RT: AsyncRuntime>(index: u64) -> StreamAppendError<Types<RT>> {
    StreamAppendError::Conflict(LogId::new(LeaderId { term: 0, node_id: 0 }, index))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;
    use crate::raft::{Entry, EntryBytes, Payload, Vote};

    type Request = AppendEntriesRequest<Types<TokioRuntime>>;
    type InferredResponse = Option<StreamAppendResult<Types<TokioRuntime>>>;

    const NEXT: LeaderId = LeaderId { term: 5, node_id: 2 };

    fn id(term: u64, index: u64) -> LogId {
        LogId::new(LeaderId { term, node_id: 1 }, index)
    }

    /// Creates an openraft search request that checks whether the logs match up to `upto`.
    fn search_up_to(leader_id: LeaderId, upto: LogId) -> Request {
        let payload = Payload::Normal(EntryBytes(Bytes::from_static(b"-")));
        let next = Entry { log_id: LogId::new(upto.leader_id, upto.index + 1), payload };
        Request {
            vote: Vote { leader_id, committed: true },
            prev_log_id: Some(upto),
            entries: vec![next],
            leader_commit: None,
        }
    }

    fn vote() -> VoteRequest<Types<TokioRuntime>> {
        VoteRequest::new(Vote { leader_id: NEXT, committed: false }, Some(id(4, 99)))
    }

    /// Creates a matcher for a voter whose log ends at `log_end`. The local log has entries from
    /// leaders 1, 3 and 4.
    fn matcher(log_end: LogId, granted: bool) -> LogMatcher {
        let search = LogMatcher::default();
        search.on_vote_request(NEXT);
        respond_to_vote(&search, log_end, granted);
        search
    }

    fn respond_to_vote(search: &LogMatcher, ends: LogId, granted: bool) {
        let response = VoteResponse::new(vote().vote, Some(ends), granted);
        search.on_vote_response(&vote(), &response, |leader| [1, 3].contains(&leader.term));
    }

    /// Returns the first index that the voter lacks.
    fn first_missing(response: InferredResponse) -> u64 {
        match response {
            Some(Err(StreamAppendError::Conflict(at))) => at.index,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn search_is_answered_from_vote_response() {
        let search = matcher(id(4, 95), true);
        assert_eq!(
            search.infer_response(&search_up_to(NEXT, id(1, 50))),
            Some(Ok(Some(id(1, 50))))
        );
        assert_eq!(first_missing(search.infer_response(&search_up_to(NEXT, id(4, 97)))), 96);
        assert_eq!(
            search.infer_response(&search_up_to(NEXT, id(4, 90))),
            Some(Ok(Some(id(4, 90))))
        );
        // A repeated probe makes openraft send all entries from there on.
        assert_eq!(first_missing(search.infer_response(&search_up_to(NEXT, id(4, 90)))), 91);
        assert_eq!(search.infer_response(&search_up_to(NEXT, id(4, 90))), None);
    }

    /// Checks that only the common prefix matches when the voter's log has diverged: it has more
    /// entries from leader 3 than the local log, and none from leader 4.
    #[test]
    fn diverged_voter_matches_common_prefix() {
        let search = matcher(id(3, 95), true);
        assert_eq!(
            search.infer_response(&search_up_to(NEXT, id(1, 40))),
            Some(Ok(Some(id(1, 40))))
        );
        assert_eq!(
            search.infer_response(&search_up_to(NEXT, id(3, 70))),
            Some(Ok(Some(id(3, 70))))
        );
        assert_eq!(first_missing(search.infer_response(&search_up_to(NEXT, id(4, 98)))), 96);
        assert_eq!(first_missing(search.infer_response(&search_up_to(NEXT, id(4, 80)))), 80);
        assert_eq!(first_missing(search.infer_response(&search_up_to(NEXT, id(3, 70)))), 71);
    }

    #[test]
    fn unknown_log_state_is_queried() {
        assert_eq!(matcher(id(4, 95), false).infer_response(&search_up_to(NEXT, id(4, 90))), None);
        let of_a_leader_unknown_here = matcher(id(2, 95), true);
        assert_eq!(of_a_leader_unknown_here.infer_response(&search_up_to(NEXT, id(1, 40))), None);
        let no_question = Request { entries: Vec::new(), ..search_up_to(NEXT, id(1, 50)) };
        assert_eq!(matcher(id(4, 95), true).infer_response(&no_question), None);
        let another = LeaderId { term: 6, node_id: 2 };
        assert_eq!(
            matcher(id(4, 95), true).infer_response(&search_up_to(another, id(1, 50))),
            None
        );
    }

    #[test]
    fn vote_response_after_first_entries_is_ignored() {
        let search_request = search_up_to(NEXT, id(4, 90));
        let search = LogMatcher::default();
        search.on_vote_request(NEXT);
        assert_eq!(search.infer_response(&search_request), None);
        respond_to_vote(&search, id(4, 95), true);
        assert_eq!(search.infer_response(&search_request), None);

        // The same holds if the vote request itself is late.
        search.on_vote_request(NEXT);
        respond_to_vote(&search, id(4, 95), true);
        assert_eq!(search.infer_response(&search_request), None);
    }
}
