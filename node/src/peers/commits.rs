//! Commit piggybacking: during a run of commands, the commit index travels with the next entries.
//!
//! A follower applies an entry once it learns that the entry is committed. With no entries to send,
//! openraft sends the commit index on its own, which wakes the follower, whose response wakes the
//! leader. If entries keep arriving within a millisecond, that message gains almost nothing. It is
//! therefore dropped if the next entries arrive in time, and otherwise sent after 1–2 ms. The
//! commit of an isolated command is sent immediately.

use std::time::Duration;

use futures::{Stream, StreamExt, stream};
use openraft::raft::AppendEntriesRequest;
use openraft_rt::{AsyncRuntime, Instant as _};

use crate::raft::Types;

/// How long an append request that only advances the commit index waits for new entries to carry
/// that index instead. Timer granularity adds up to 1 ms.
const PIGGYBACK_WAIT: Duration = Duration::from_millis(1);
/// Number of consecutive times that new entries must follow within `PIGGYBACK_WAIT` before the
/// leader drops append requests that only advance the commit index.
const STREAK_MIN: u32 = 3;

/// The recent pattern of append requests to one follower, which decides whether commit-only
/// requests can be dropped.
struct RequestPattern<RT: AsyncRuntime> {
    /// When the last commit-only request was sent, if no entries have followed.
    commit_sent_at: Option<RT::Instant>,
    /// Number of consecutive times that entries followed a commit-only request within
    /// `PIGGYBACK_WAIT`.
    streak: u32,
}

/// Drops append requests that only advance the commit index when new entries, which also carry that
/// index, follow immediately.
pub(super) fn piggyback_commits<RT: AsyncRuntime>(
    requests: impl Stream<Item = AppendEntriesRequest<Types<RT>>> + Send + Unpin,
) -> impl Stream<Item = AppendEntriesRequest<Types<RT>>> + Send {
    let pattern = RequestPattern::<RT> { commit_sent_at: None, streak: 0 };
    stream::unfold((requests, pattern), |(mut requests, mut pattern)| async move {
        let mut request = requests.next().await?;
        if request.entries.is_empty() && pattern.streak >= STREAK_MIN {
            match RT::timeout(PIGGYBACK_WAIT, requests.next()).await {
                // The next request has the same leader and at least the same commit index.
                Ok(Some(next)) => request = next,
                Ok(None) => {}
                Err(_) => pattern.streak = 0,
            }
        }
        let now = RT::Instant::now();
        if request.entries.is_empty() {
            pattern.commit_sent_at = Some(now);
        } else if let Some(sent_at) = pattern.commit_sent_at.take() {
            let is_soon = now.saturating_duration_since(sent_at) <= PIGGYBACK_WAIT;
            pattern.streak = if is_soon { pattern.streak.saturating_add(1) } else { 0 };
        }
        Some((request, (requests, pattern)))
    })
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use openraft_rt_tokio::TokioRuntime;
    use tokio::sync::mpsc::unbounded_channel;

    use super::*;
    use crate::raft::{Entry, LeaderId, LogId, Payload, Vote};

    type Request = AppendEntriesRequest<Types<TokioRuntime>>;

    /// Creates an append request with the given entry, if any.
    fn request(entry: Option<u64>, committed: u64) -> Request {
        let leader_id = LeaderId { term: 1, node_id: 1 };
        let entry = entry
            .map(|index| Entry { log_id: LogId::new(leader_id, index), payload: Payload::Blank });
        AppendEntriesRequest {
            vote: Vote { leader_id, committed: true },
            prev_log_id: None,
            entries: entry.into_iter().collect(),
            leader_commit: Some(LogId::new(leader_id, committed)),
        }
    }

    /// Returns the entry count and commit index of a request.
    fn summary(request: Option<Request>) -> (usize, u64) {
        let request = request.expect("a request");
        (request.entries.len(), request.leader_commit.expect("an index").index)
    }

    #[tokio::test(start_paused = true)]
    async fn commit_is_piggybacked_only_during_command_runs() {
        let (send, receive) = unbounded_channel();
        let requests =
            stream::unfold(
                receive,
                |mut receive| async move { Some((receive.recv().await?, receive)) },
            );
        let mut sent = Box::pin(piggyback_commits::<TokioRuntime>(Box::pin(requests)));
        let started = tokio::time::Instant::now();
        for index in 1..=u64::from(STREAK_MIN) {
            send.send(request(None, index)).expect("the peer reads the data");
            assert_eq!(summary(sent.next().await), (0, index));
            send.send(request(Some(index + 1), index)).expect("the peer reads the data");
            assert_eq!(summary(sent.next().await), (1, index));
        }
        send.send(request(None, 7)).expect("the peer reads the data");
        assert!(sent.next().now_or_never().is_none(), "the stream waits for the next entry");
        send.send(request(Some(8), 7)).expect("the peer reads the data");
        assert_eq!(summary(sent.next().await), (1, 7));
        assert_eq!(started.elapsed(), Duration::ZERO);

        // The run's last commit is slightly delayed. The one after it is sent immediately.
        send.send(request(None, 8)).expect("the peer reads the data");
        assert_eq!(summary(sent.next().await), (0, 8));
        let waited = started.elapsed();
        assert!((PIGGYBACK_WAIT..=2 * PIGGYBACK_WAIT).contains(&waited), "{waited:?}");
        send.send(request(None, 9)).expect("the peer reads the data");
        assert_eq!(summary(sent.next().await), (0, 9));
        assert_eq!(started.elapsed(), waited);

        // The leader closes the stream.
        drop(send);
        assert!(sent.next().await.is_none());
    }
}
