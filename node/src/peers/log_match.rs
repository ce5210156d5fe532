//! Log matching without a round trip, for a voter that lacks a new leader's last entries.
//!
//! The leader's first append assumes that the voter has its whole log. Otherwise openraft needs a
//! hint, which the wire format lacks, or a binary search: sixteen round trips for a million entries,
//! during which nothing commits. However, a vote response includes the end of the voter's log, so
//! the leader rejects that first append locally, with the end as the hint.
//!
//! The next probe starts after the last shared entry, but carries only eight entries. If the voter
//! needs more, the leader confirms that shared entry locally too, and openraft streams the rest.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, ConflictHint, VoteResponse};
use openraft_rt::{AsyncRuntime, Instant};
use tokio::sync::oneshot;

use crate::raft::{LeaderId, LogId, Types};

/// openraft counts a local confirmation as a response from the voter, so the vote must be recent.
const VOTE_AGE_MAX: Duration = Duration::from_millis(50);

/// The end of a voter's log, as reported in its vote response. Valid until a leader sends entries
/// to the voter. Clones share state.
#[derive(Clone)]
pub(super) struct LogMatcher<I>(Arc<Mutex<Inner<I>>>);

struct Inner<I> {
    /// Closes when the latest vote request has ended.
    pending_vote: Option<oneshot::Receiver<()>>,
    latest_grant: Option<Grant<I>>,
    /// The last leader that sent entries to the voter, which invalidates earlier vote responses.
    sent_by: Option<LeaderId>,
}

/// A granted vote, ordered by leader.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Grant<I> {
    leader: LeaderId,
    /// The voter's last entry.
    end: LogId,
    received_at: I,
}

impl<I: Instant> LogMatcher<I> {
    pub(super) fn new() -> Self {
        Self(Arc::new(Mutex::new(Inner { pending_vote: None, latest_grant: None, sent_by: None })))
    }

    fn inner(&self) -> MutexGuard<'_, Inner<I>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a vote request, which is pending until the returned guard is dropped.
    pub(super) fn on_vote_request(&self) -> oneshot::Sender<()> {
        let (guard, ended) = oneshot::channel();
        self.inner().pending_vote = Some(ended);
        guard
    }

    /// Waits for a vote that the election did not need. It is already under way, and therefore
    /// arrives before any response to an append could.
    pub(super) async fn wait_for_vote(&self) {
        let pending = self.inner().pending_vote.take();
        if let Some(ended) = pending {
            // The guard never sends.
            let _ = ended.await;
        }
    }

    pub(super) fn on_vote_response<RT: AsyncRuntime>(&self, response: &VoteResponse<Types<RT>>) {
        let end = response.last_log_id.filter(|_| response.vote_granted);
        let (leader, received_at) = (response.vote.leader_id, I::now());
        let mut inner = self.inner();
        inner.latest_grant =
            inner.latest_grant.max(end.map(|end| Grant { leader, end, received_at }));
    }

    /// Records that `leader` is sending entries, after which the voter's log can no longer be
    /// inferred.
    pub(super) fn close(&self, leader: LeaderId) {
        let mut inner = self.inner();
        inner.sent_by = inner.sent_by.max(Some(leader));
    }

    /// Returns the voter's response to a new leader's probe, or `None` if the request must be sent.
    pub(super) fn infer_response<RT: AsyncRuntime>(
        &self,
        request: &AppendEntriesRequest<Types<RT>>,
    ) -> Option<AppendResult<Types<RT>>> {
        // An empty request is not a probe, and leaves the voter's log as it is.
        let last = request.entries.last()?.log_id;
        let leader = request.vote.leader_id;
        let Inner { latest_grant, sent_by, .. } = *self.inner();
        let grant = latest_grant.filter(|grant| grant.leader == leader && sent_by < Some(leader));
        let known = grant.zip(request.prev_log_id);
        if let Some((Grant { end, .. }, previous)) = known
            && previous > end
        {
            // openraft's search uses only the index. Term 0 precedes the request's entries, so the
            // conflict does not count as a response from the voter.
            let log_id = LogId::new(LeaderId { term: 0, node_id: 0 }, previous.index);
            let hint = Some(ConflictHint::new(vec![end]));
            return Some(Err(AppendError::Conflict { log_id, hint }));
        }
        self.close(leader);
        let (Grant { end, received_at, .. }, previous) = known?;
        // A leader writes one log, and the voter has it up to `end`.
        let is_shared = previous.leader_id == end.leader_id;
        let needs_more = last.leader_id != leader;
        (is_shared && needs_more && received_at.elapsed() <= VOTE_AGE_MAX)
            .then_some(Ok(Some(previous)))
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use openraft_rt_tokio::{TokioInstant, TokioRuntime};

    use super::*;
    use crate::raft::{Entry, Payload, Vote};

    type Matcher = LogMatcher<TokioInstant>;

    const LEADER: LeaderId = LeaderId { term: 5, node_id: 1 };

    fn id(term: u64, index: u64) -> LogId {
        LogId::new(LeaderId { term, node_id: 1 }, index)
    }

    fn vote(matcher: Matcher, end: LogId, granted: bool) -> Matcher {
        let vote = Vote { leader_id: LEADER, committed: false };
        matcher.on_vote_response::<TokioRuntime>(&VoteResponse::new(vote, Some(end), granted));
        matcher
    }

    /// Probes a log that ended at `id(4, 99)` before the election. A conflict yields its hint.
    fn probe(matcher: &Matcher, previous: LogId) -> Option<Result<Option<LogId>, Vec<LogId>>> {
        let log_id = if previous.index < 92 { id(4, previous.index + 8) } else { id(5, 100) };
        let request = AppendEntriesRequest {
            vote: Vote { leader_id: LEADER, committed: true },
            prev_log_id: Some(previous),
            entries: vec![Entry { log_id, payload: Payload::Blank }],
            leader_commit: None,
        };
        Some(matcher.infer_response::<TokioRuntime>(&request)?.map_err(|error| match error {
            AppendError::Conflict { log_id, hint: Some(hint) } => {
                assert_eq!((log_id.leader_id.term, log_id.index), (0, previous.index));
                hint.log_ids
            }
            other => panic!("{other:?}"),
        }))
    }

    /// Returns a matcher whose vote stays recent, however slowly the test runs.
    fn granted(end: LogId) -> Matcher {
        let matcher = vote(Matcher::new(), end, true);
        matcher.inner().latest_grant.as_mut().unwrap().received_at += Duration::from_secs(3_600);
        matcher
    }

    #[test]
    fn lagging_or_diverged_voter_is_matched_locally() {
        for (end, shared) in
            [(id(4, 80), id(4, 80)), (id(3, 95), id(3, 70)), (id(3, 120), id(3, 70))]
        {
            let matcher = granted(end);
            assert_eq!(probe(&matcher, id(4, 99)), Some(Err(vec![end])));
            assert_eq!(probe(&matcher, shared), Some(Ok(Some(shared))));
            assert_eq!(probe(&matcher, shared), None);
        }
    }

    #[test]
    fn nearly_complete_or_unknown_log_is_queried() {
        for (end, previous) in
            [(id(4, 99), id(4, 99)), (id(4, 95), id(4, 95)), (id(2, 95), id(1, 40))]
        {
            assert_eq!(probe(&granted(end), previous), None);
        }
        assert_eq!(probe(&vote(Matcher::new(), id(4, 95), false), id(4, 99)), None);
    }

    #[test]
    fn old_vote_confirms_nothing() {
        let matcher = vote(Matcher::new(), id(4, 80), true);
        matcher.inner().latest_grant.as_mut().unwrap().received_at -= 2 * VOTE_AGE_MAX;
        assert_eq!(probe(&matcher, id(4, 80)), None);
    }

    #[test]
    fn later_leader_ignores_an_earlier_leaders_vote() {
        let matcher = granted(id(3, 80));
        matcher.inner().latest_grant.as_mut().unwrap().leader.term -= 1;
        assert_eq!(probe(&matcher, id(4, 99)), None);
    }

    #[test]
    fn first_probe_waits_only_for_a_pending_vote() {
        let matcher = Matcher::new();
        assert_eq!(matcher.wait_for_vote().now_or_never(), Some(()));
        let request = matcher.on_vote_request();
        let mut waiting = Box::pin(matcher.wait_for_vote());
        assert_eq!(waiting.as_mut().now_or_never(), None);
        drop(request);
        assert_eq!(waiting.now_or_never(), Some(()));
    }

    #[test]
    fn vote_response_after_first_entries_is_ignored() {
        let matcher = Matcher::new();
        assert_eq!(probe(&matcher, id(4, 99)), None);
        assert_eq!(probe(&vote(matcher, id(4, 95), true), id(4, 99)), None);
    }
}
