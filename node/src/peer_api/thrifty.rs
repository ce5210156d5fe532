//! Thrifty replication: during a run of sequential commands, a follower that is not needed for the
//! quorum batches entries.
//!
//! A client gets its response once a quorum has persisted its command. With three nodes, that is
//! the leader and one follower. Writing, syncing and acknowledging each entry on the second
//! follower would not speed up the commit, so that follower holds entries back and batches them:
//!
//! ```text
//! leader         entry 1   entry 2   entry 3   entry 4
//! one follower   sync      sync      sync      sync
//! the other                                    sync of all four
//! ```
//!
//! Raft receives the batch as a single request, which the leader could equally have sent. Entries
//! are buffered on the follower rather than on the leader so that they still reach the log if the
//! leader fails.
//!
//! The followers with the lowest node ids are designated as needed. While one of them is slow or
//! down, the leader depends on the batching follower, which adds up to 4 ms per command. The
//! batching follower detects the slowdown and reverts to single entries. While it batches, its own
//! clients receive events up to 4 ms late.
//!
//! The name comes from an option of <https://github.com/efficient/epaxos> that makes replicas send
//! only the messages needed for a quorum.

use std::collections::BTreeSet;
use std::time::Duration;

use acd::time::LogTime;
use futures::{Stream, StreamExt, stream};
use openraft::raft::AppendEntriesRequest;
use openraft_rt::{AsyncRuntime, Instant as _};

use crate::raft::{NodeId, Types};

/// Maximum time that a follower holds back a log entry for batching. Timer granularity adds up to 1
/// ms.
const WAIT_MAX: Duration = Duration::from_millis(3);
/// Number of consecutive append requests with a single log entry that a follower must receive
/// before it starts batching them.
const STREAK_MIN: u32 = 4;
/// Number of log entries that a follower processes without batching, to measure the baseline
/// interval between commands.
const BASELINE_ENTRIES: u32 = 128;
/// Number of log entries after which a follower that batches appends measures the unbatched
/// interval between commands again.
const BASELINE_PERIOD_ENTRIES: u32 = 8_192;

/// An append request from the leader, or several consecutive requests merged together.
pub(super) struct Append<RT: AsyncRuntime> {
    pub request: AppendEntriesRequest<Types<RT>>,
    /// Arrival time of the latest of the merged requests.
    pub arrived_at: RT::Instant,
    /// The latest timestamp among the entries.
    pub stamp: Option<LogTime>,
    /// Number of merged requests. The leader expects a response to each.
    pub request_count: usize,
}

impl<RT: AsyncRuntime> Append<RT> {
    /// Returns `true` if the request has one entry and exactly the preceding entries are committed,
    /// meaning that nothing else is in flight and this node is not lagging.
    fn is_single(&self) -> bool {
        let AppendEntriesRequest { prev_log_id, entries, leader_commit, .. } = &self.request;
        entries.len() == 1 && leader_commit == prev_log_id
    }

    /// Returns `true` if this is a single entry directly following the entries of `other`, which
    /// are therefore committed.
    fn follows(&self, other: &Self) -> bool {
        let last = other.request.entries.last().map(|entry| entry.log_id);
        self.is_single()
            && self.request.prev_log_id == last
            && self.request.vote == other.request.vote
    }

    fn add(&mut self, next: Self) {
        self.request.entries.extend(next.request.entries);
        self.request.leader_commit = next.request.leader_commit;
        self.arrived_at = next.arrived_at;
        self.stamp = next.stamp.or(self.stamp);
        self.request_count += next.request_count;
    }
}

/// Tracks the arrival rate of single-entry append requests, to decide whether a follower should
/// batch them.
struct ArrivalTracker<RT: AsyncRuntime> {
    /// Arrival time of the latest request.
    last_arrival: RT::Instant,
    /// Number of consecutive single-entry requests. When idle, the leader sends an empty request,
    /// which resets the count.
    streak: u32,
    /// Number of log entries received since the follower last began measuring the unbatched
    /// interval between commands.
    counted: u32,
    /// Moving average of the interval between entries.
    interval: Duration,
    /// The largest average interval between log entries at which the follower may batch them.
    interval_max: Duration,
}

impl<RT: AsyncRuntime> ArrivalTracker<RT> {
    fn record(&mut self, append: &Append<RT>) {
        let since = append.arrived_at.saturating_duration_since(self.last_arrival);
        self.last_arrival = append.arrived_at;
        self.streak = if append.is_single() { self.streak.saturating_add(1) } else { 0 };
        if self.streak < 2 {
            return;
        }
        self.counted = self.counted % BASELINE_PERIOD_ENTRIES + 1;
        let averaged = self.counted.min(BASELINE_ENTRIES);
        // Limit the effect of outliers.
        let since = since.min(WAIT_MAX);
        self.interval = (self.interval * (averaged - 1) + since) / averaged;
        if self.counted == BASELINE_ENTRIES {
            self.interval_max = (self.interval * 9 / 8).min(WAIT_MAX / 2);
        } else if self.interval > self.interval_max {
            // The leader depends on this node. Disable batching until the next measurement.
            self.interval_max = Duration::ZERO;
        }
    }

    /// Returns whether to hold back the latest entry because the next is likely to arrive in time.
    fn should_hold_back(&self) -> bool {
        self.streak >= STREAK_MIN
            && self.counted > BASELINE_ENTRIES
            && self.interval <= self.interval_max
    }
}

/// Batches consecutive single-entry appends. `is_spare` returns whether the given leader has a
/// quorum without this node.
pub(super) fn batch_appends<RT: AsyncRuntime>(
    appends: impl Stream<Item = Append<RT>> + Send + Unpin,
    is_spare: impl Fn(NodeId) -> bool + Send,
) -> impl Stream<Item = Append<RT>> + Send {
    let tracker = ArrivalTracker::<RT> {
        last_arrival: RT::Instant::now(),
        streak: 0,
        counted: 0,
        interval: Duration::ZERO,
        interval_max: Duration::ZERO,
    };
    let begin = (appends.fuse(), None, tracker, is_spare);
    stream::unfold(begin, |(mut appends, next, mut tracker, is_spare)| async move {
        let mut taken: Append<RT> = match next {
            Some(next) => next,
            None => appends.next().await?,
        };
        let mut next = None;
        tracker.record(&taken);
        let waits = tracker.should_hold_back() && is_spare(taken.request.vote.leader_id.node_id);
        let until = taken.arrived_at + WAIT_MAX;
        while waits
            && taken.arrived_at < until
            && let Ok(Some(append)) = RT::timeout_at(until, appends.next()).await
        {
            if !append.follows(&taken) {
                next = Some(append);
                break;
            }
            tracker.record(&append);
            taken.add(append);
        }
        Some((taken, (appends, next, tracker, is_spare)))
    })
}

/// Returns whether `leader` has a quorum without node `own_id`.
pub(super) fn is_spare(own_id: NodeId, leader: NodeId, voters: &[BTreeSet<NodeId>]) -> bool {
    // A joint configuration needs two quorums.
    let [voters] = voters else { return false };
    // These voters and the leader form a quorum.
    let mut needed = voters.iter().filter(|voter| **voter != leader).take(voters.len() / 2);
    needed.all(|voter| *voter != own_id)
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use futures::stream::BoxStream;
    use openraft_rt_tokio::{TokioInstant, TokioRuntime};
    use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
    use tokio::time::advance;

    use super::*;
    use crate::raft::{Entry, LeaderId, LogId, Payload, Vote};

    type Request = Append<TokioRuntime>;

    const MS: Duration = Duration::from_millis(1);

    /// Creates an append request that arrives now, with one entry or none.
    fn request(previous: u64, has_entry: bool, committed: u64) -> Request {
        let leader_id = LeaderId { term: 1, node_id: 1 };
        let log_id = |index| LogId::new(leader_id, index);
        let entry = Entry { log_id: log_id(previous + 1), payload: Payload::Blank };
        let request = AppendEntriesRequest {
            vote: Vote { leader_id, committed: true },
            prev_log_id: Some(log_id(previous)),
            entries: has_entry.then_some(entry).into_iter().collect(),
            leader_commit: Some(log_id(committed)),
        };
        Append { request, arrived_at: TokioInstant::now(), stamp: None, request_count: 1 }
    }

    /// Returns the number of merged requests and the number of entries.
    fn sizes(taken: Option<Option<Request>>) -> Option<(usize, usize)> {
        taken.flatten().map(|taken| (taken.request_count, taken.request.entries.len()))
    }

    /// Creates a follower that has measured a rate of one command per millisecond. Also returns its
    /// last log index.
    async fn follower() -> (UnboundedSender<Request>, BoxStream<'static, Request>, u64) {
        let (send, receive) = unbounded_channel::<Request>();
        let requests =
            stream::unfold(
                receive,
                |mut receive| async move { Some((receive.recv().await?, receive)) },
            );
        let mut taken = batch_appends::<TokioRuntime>(Box::pin(requests), |_| true).boxed();
        let last = u64::from(BASELINE_ENTRIES) + 1;
        for before in 0..last {
            assert!(send.send(request(before, true, before)).is_ok());
            assert_eq!(
                sizes(taken.next().now_or_never()),
                Some((1, 1)),
                "the contact is not waiting"
            );
            advance(MS).await;
        }
        (send, taken, last)
    }

    #[tokio::test(start_paused = true)]
    async fn spare_follower_batches_entries() {
        let (send, mut taken, last) = follower().await;
        for before in last..last + 3 {
            assert!(send.send(request(before, true, before)).is_ok());
            assert!(taken.next().now_or_never().is_none(), "the stream waits for the next entry");
            advance(MS / 2).await;
        }
        let three = taken.next().await.expect("three entries");
        assert_eq!((three.request_count, three.request.entries.len()), (3, 3));
        assert_eq!(three.request.leader_commit.expect("an index").index, last + 2);

        // The run of commands ends with a commit-only request.
        let last = last + 3;
        assert!(send.send(request(last, true, last)).is_ok());
        assert!(taken.next().now_or_never().is_none());
        assert!(send.send(request(last + 1, false, last + 1)).is_ok());
        assert_eq!(sizes(taken.next().now_or_never()), Some((1, 1)));
        assert_eq!(sizes(taken.next().now_or_never()), Some((1, 0)));
        assert!(send.send(request(last + 1, true, last + 1)).is_ok());
        assert_eq!(
            sizes(taken.next().now_or_never()),
            Some((1, 1)),
            "the first entry after a pause is sent immediately"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn buffered_entry_is_flushed_when_leader_disconnects() {
        let (send, mut taken, last) = follower().await;
        assert!(send.send(request(last, true, last)).is_ok());
        assert!(taken.next().now_or_never().is_none());
        drop(send);
        assert_eq!(sizes(taken.next().now_or_never()), Some((1, 1)));
        assert!(taken.next().await.is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn pipelined_entries_are_not_batched() {
        let (send, mut taken, last) = follower().await;
        assert!(send.send(request(last, true, last)).is_ok());
        assert!(taken.next().now_or_never().is_none());
        for before in last + 1..last + 10 {
            assert!(send.send(request(before, true, before - 1)).is_ok());
        }
        for _ in last..last + 10 {
            assert_eq!(sizes(taken.next().now_or_never()), Some((1, 1)));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn needed_follower_soon_stops_batching() {
        let (send, mut taken, last) = follower().await;
        // No other follower responds, so commits depend on this one.
        let mut waited = 0;
        for before in last..last + 100 {
            assert!(send.send(request(before, true, before)).is_ok());
            if taken.next().now_or_never().is_none() {
                waited += 1;
                assert_eq!(taken.next().await.expect("an entry").request_count, 1);
            }
            advance(MS).await;
        }
        assert!((1..=10).contains(&waited), "{waited}");
    }

    #[test]
    fn followers_outside_the_quorum_are_spare() {
        let spare = |voters: &[NodeId], leader| -> Vec<NodeId> {
            let sets: [BTreeSet<NodeId>; 1] = [voters.iter().copied().collect()];
            let others = (1..=6).filter(|own| *own != leader);
            others.filter(|own| is_spare(*own, leader, &sets)).collect()
        };
        assert_eq!(spare(&[1, 2, 3, 4, 5, 6], 1), [5, 6]);
        assert_eq!(
            spare(&[1, 2, 3, 4, 5], 5),
            [3, 4, 6],
            "a non-voter is never needed for the quorum"
        );
        assert_eq!(spare(&[1, 2, 3], 1), [3, 4, 5, 6]);
        assert_eq!(spare(&[1, 2, 3], 3), [2, 4, 5, 6]);
        assert_eq!(spare(&[1, 2], 1), [3, 4, 5, 6]);
        let changing = [BTreeSet::from([1, 2]), BTreeSet::from([1, 2, 3])];
        assert!(!is_spare(3, 1, &changing));
    }
}
