//! An outbox for commands sent over unreliable streams. Each command is resent over another stream
//! until its outcome is known or it times out.
//!
//! ```text
//! ask → waiting ⇄ sent over a stream → answered
//!          └──────────┴─ timeout ────→ answered: unknown or unavailable
//! ```
//!
//! Commands are sent in submission order, but a resent command may arrive after later ones.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use proto::api::v1 as api;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::connection::error::ClientError;
use crate::connection::outcome::{Committed, Outcome, outcome, timeout_error};

/// Delay before resending a command that was not accepted.
const RESEND_DELAY: Duration = Duration::from_millis(50);

/// A stream whose responses carry no final outcome for this long is abandoned, so clients leave a
/// node that the cluster has lost after 3 s.
const NO_OUTCOME_TIMEOUT: Duration = Duration::from_secs(3);

/// A stream that does not respond at all for this long is abandoned, if there is another stream.
/// This exceeds the time that commands wait during a leader election.
const NO_RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The serial number of a client's stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StreamId(pub u64);

struct PendingCommand<R> {
    request: R,
    deadline: Instant,
    /// The stream that the command was sent over, or `None` if it is waiting to be sent.
    sent_on: Option<StreamId>,
    maybe_applied: bool,
    /// Why the outcome is still unknown.
    last_error: String,
}

/// Holds pending commands and resends them until their outcome is known.
pub(crate) struct Outbox<R> {
    /// Timeout of each command.
    timeout: Duration,
    /// Maximum number of commands in flight.
    in_flight_max: usize,
    /// Maximum number of pending commands, whether queued or in flight.
    pending_max: usize,
    next_tag: u64,
    pending: BTreeMap<u64, PendingCommand<R>>,
    waiting: VecDeque<u64>,
    /// Commands that were not accepted, each with its retry time, in order.
    delayed: VecDeque<(Instant, u64)>,
    in_flight: usize,
    /// A stream that returns responses without a final outcome, and the time of the first such
    /// response.
    inconclusive_since: Option<(StreamId, Instant)>,
    /// The stream last used for sending, and the time since which a response has been outstanding.
    outstanding_since: Option<(StreamId, Instant)>,
}

/// A command with its tag and outcome.
pub(crate) type Completion<R> = (u64, R, Result<Committed, ClientError>);

impl<R: Clone> Outbox<R> {
    pub fn new(timeout: Duration, in_flight_max: usize, pending_max: usize) -> Self {
        Self {
            timeout,
            in_flight_max,
            pending_max,
            next_tag: 1,
            pending: BTreeMap::new(),
            waiting: VecDeque::new(),
            delayed: VecDeque::new(),
            in_flight: 0,
            inconclusive_since: None,
            outstanding_since: None,
        }
    }

    /// Adds a command and returns its tag, or `None` if the outbox is full.
    pub fn ask(&mut self, request: R) -> Option<u64> {
        if self.pending.len() >= self.pending_max {
            return None;
        }
        let tag = self.next_tag;
        self.next_tag += 1;
        let deadline = Instant::now() + self.timeout;
        let last_error = "no stream to a node is open".to_owned();
        self.pending.insert(
            tag,
            PendingCommand { request, deadline, sent_on: None, maybe_applied: false, last_error },
        );
        self.waiting.push_back(tag);
        Some(tag)
    }

    pub fn len(&self) -> usize {
        self.pending.len()
    }

    /// Returns whether any pending command satisfies `predicate`.
    pub fn any(&self, predicate: impl Fn(&R) -> bool) -> bool {
        self.pending.values().any(|pending| predicate(&pending.request))
    }

    /// Returns the next command to send and its tag. The caller must mark the command as sent after
    /// sending it.
    pub fn next(&mut self, now: Instant) -> Option<(u64, &R)> {
        while let Some((at, tag)) = self.delayed.front().copied()
            && at <= now
        {
            self.delayed.pop_front();
            self.waiting.push_back(tag);
        }
        // Commands that have expired meanwhile are skipped.
        while let Some(tag) = self.waiting.front()
            && !self.pending.contains_key(tag)
        {
            self.waiting.pop_front();
        }
        if self.in_flight >= self.in_flight_max {
            return None;
        }
        let tag = *self.waiting.front()?;
        self.pending.get(&tag).map(|pending| (tag, &pending.request))
    }

    /// Marks the command at the front of the queue as sent over `over`.
    pub fn sent(&mut self, over: StreamId) {
        let Some(tag) = self.waiting.pop_front() else { return };
        if let Some(pending) = self.pending.get_mut(&tag) {
            pending.sent_on = Some(over);
            self.in_flight += 1;
            if self.outstanding_since.is_none_or(|(stream, _)| stream != over) {
                self.outstanding_since = Some((over, Instant::now()));
            }
        }
    }

    /// Moves all commands sent over a lost stream back to the front of the queue.
    pub fn lost(&mut self, stream: StreamId, reason: &str) {
        let mut again = Vec::new();
        for (tag, pending) in &mut self.pending {
            if pending.sent_on == Some(stream) {
                pending.sent_on = None;
                pending.maybe_applied = true;
                pending.last_error = reason.to_owned();
                again.push(*tag);
            }
        }
        self.in_flight -= again.len();
        self.outstanding_since = self.outstanding_since.filter(|(owing, _)| *owing != stream);
        for tag in again.into_iter().rev() {
            self.waiting.push_front(tag);
        }
    }

    /// Processes a response. Returns `None` if it is not final or matches no pending command.
    pub fn answered(
        &mut self,
        over: StreamId,
        tag: u64,
        response: api::Answer,
        now: Instant,
    ) -> Option<Completion<R>> {
        let pending = self.pending.get_mut(&tag).filter(|p| p.sent_on == Some(over));
        self.in_flight -= usize::from(pending.is_some());
        // A response to a cancelled command also shows that the stream is alive.
        if self.outstanding_since.is_none_or(|(owing, _)| owing == over) {
            self.outstanding_since = (self.in_flight > 0).then_some((over, now));
        }
        let pending = pending?;
        pending.sent_on = None;
        match outcome(response) {
            Outcome::Final(result) => {
                self.inconclusive_since =
                    self.inconclusive_since.filter(|(stream, _)| *stream != over);
                let pending = self.pending.remove(&tag)?;
                Some((tag, pending.request, result))
            }
            Outcome::Unknown { maybe_applied, reason } => {
                pending.maybe_applied |= maybe_applied;
                pending.last_error = reason;
                if self.inconclusive_since.is_none_or(|(stream, _)| stream != over) {
                    self.inconclusive_since = Some((over, now));
                }
                self.delayed.push_back((now + RESEND_DELAY, tag));
                None
            }
        }
    }

    /// Returns a reason to abandon `stream` if its commands keep coming back without an outcome, as
    /// from a partitioned node. Another node may still reach the quorum.
    pub fn is_barren(&self, stream: StreamId, now: Instant) -> Option<String> {
        let (_, since) = self.inconclusive_since.filter(|(barren, _)| *barren == stream)?;
        let message = || format!("no command has completed for {} s", NO_OUTCOME_TIMEOUT.as_secs());
        (now >= since + NO_OUTCOME_TIMEOUT).then(message)
    }

    /// Returns the time at which `stream` counts as unresponsive, or `None` if no response is
    /// outstanding.
    pub fn silent_at(&self, stream: StreamId) -> Option<Instant> {
        let (_, since) = self.outstanding_since.filter(|(owing, _)| *owing == stream)?;
        Some(since + NO_RESPONSE_TIMEOUT)
    }

    /// Removes and returns a command that has timed out.
    pub fn expired(&mut self, now: Instant) -> Option<Completion<R>> {
        // All commands have the same timeout, so the oldest expires first.
        let (tag, _) =
            self.pending.first_key_value().filter(|(_, pending)| pending.deadline <= now)?;
        self.give_up(*tag)
    }

    /// Cancels a command before its timeout. Returns `None` if it already has an outcome.
    ///
    /// The stream's response stays outstanding, because a stalled node may still apply the command
    /// when it resumes, unless the stream is abandoned first.
    pub fn give_up(&mut self, tag: u64) -> Option<Completion<R>> {
        let pending = self.pending.remove(&tag)?;
        self.in_flight -= usize::from(pending.sent_on.is_some());
        // A response with the outcome may be in flight.
        let may_be_done = pending.maybe_applied || pending.sent_on.is_some();
        Some((
            tag,
            pending.request,
            Err(timeout_error(may_be_done, self.timeout, pending.last_error)),
        ))
    }

    /// Returns the earliest time at which [`next`](Self::next) or [`expired`](Self::expired) may
    /// yield another command.
    pub fn next_due(&self) -> Option<Instant> {
        let late = self.pending.first_key_value().map(|(_, pending)| pending.deadline);
        let again = self.delayed.front().map(|(at, _)| *at);
        late.into_iter().chain(again).min()
    }
}

/// Waits until the channel of a stream has room for a request.
pub(crate) async fn wait_for_capacity<T>(requests: Option<mpsc::Sender<T>>) {
    match requests {
        // A closed channel never has room. The end of the event stream reports the close.
        Some(requests) => match requests.reserve().await {
            Ok(_) => {}
            Err(_) => std::future::pending().await,
        },
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1::answer::{Answer, Committed as Wire, Unavailable};
    use proto::stored::v1 as stored;

    use super::*;

    const FIRST: StreamId = StreamId(1);
    const SECOND: StreamId = StreamId(2);

    fn outbox() -> Outbox<&'static str> {
        Outbox::new(Duration::from_secs(5), 2, 3)
    }

    fn committed() -> api::Answer {
        let done = stored::reply::Reply::Done(stored::reply::Done {});
        let reply = Some(stored::Reply { reply: Some(done) });
        api::Answer { answer: Some(Answer::Committed(Wire { index: 7, reply, over: false })) }
    }

    fn unavailable() -> api::Answer {
        let words = Unavailable { message: "no leader".into(), leader: None };
        api::Answer { answer: Some(Answer::Unavailable(words)) }
    }

    fn send(outbox: &mut Outbox<&'static str>, over: StreamId) -> Option<u64> {
        let (tag, _) = outbox.next(Instant::now())?;
        outbox.sent(over);
        Some(tag)
    }

    #[tokio::test]
    async fn commands_on_broken_stream_are_resent_first() {
        let mut outbox = outbox();
        let tags: Vec<_> = ["a", "b", "c"].map(|name| outbox.ask(name)).into_iter().collect();
        assert_eq!(tags, [Some(1), Some(2), Some(3)]);
        assert_eq!(outbox.ask("d"), None, "the limit is three commands");
        assert_eq!([send(&mut outbox, FIRST), send(&mut outbox, FIRST)], [Some(1), Some(2)]);
        assert_eq!(send(&mut outbox, FIRST), None, "at most two commands are in flight");
        outbox.lost(FIRST, "broken");
        assert_eq!(send(&mut outbox, SECOND), Some(1));
        assert!(outbox.answered(FIRST, 1, committed(), Instant::now()).is_none());
        let done = outbox.answered(SECOND, 1, committed(), Instant::now());
        assert!(matches!(done, Some((1, "a", Ok(Committed { index: 7, .. })))));
        assert_eq!([send(&mut outbox, SECOND), send(&mut outbox, SECOND)], [Some(2), Some(3)]);
    }

    #[tokio::test(start_paused = true)]
    async fn unaccepted_command_is_retried_until_timeout() {
        let mut outbox = outbox();
        let tag = outbox.ask("a").expect("room");
        assert_eq!(send(&mut outbox, FIRST), Some(tag));
        assert!(outbox.answered(FIRST, tag, unavailable(), Instant::now()).is_none());
        assert_eq!(send(&mut outbox, FIRST), None);
        tokio::time::advance(RESEND_DELAY).await;
        assert_eq!(outbox.next_due(), Some(Instant::now()));
        assert_eq!(send(&mut outbox, FIRST), Some(tag));
        assert!(outbox.answered(FIRST, tag, unavailable(), Instant::now()).is_none());
        tokio::time::advance(Duration::from_secs(5)).await;
        let late = outbox.expired(Instant::now());
        assert!(matches!(late, Some((1, "a", Err(ClientError::Unavailable { .. })))));
        assert_eq!(outbox.len(), 0);
        assert!(outbox.next(Instant::now()).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn stream_without_outcomes_is_abandoned() {
        let mut outbox = outbox();
        let tag = outbox.ask("a").expect("room");
        let end = Instant::now() + NO_OUTCOME_TIMEOUT;
        while Instant::now() < end {
            assert_eq!(outbox.is_barren(FIRST, Instant::now()), None);
            assert_eq!(send(&mut outbox, FIRST), Some(tag));
            assert!(outbox.answered(FIRST, tag, unavailable(), Instant::now()).is_none());
            tokio::time::advance(RESEND_DELAY).await;
        }
        assert!(outbox.is_barren(FIRST, Instant::now()).is_some());
        assert_eq!(outbox.is_barren(SECOND, Instant::now()), None);
        // One outcome resets the timer.
        assert_eq!(send(&mut outbox, FIRST), Some(tag));
        assert!(outbox.answered(FIRST, tag, committed(), Instant::now()).is_some());
        assert_eq!(outbox.is_barren(FIRST, Instant::now()), None);
    }

    #[tokio::test]
    async fn cancelled_command_is_not_resent() {
        let mut outbox = outbox();
        let [first, second] = ["a", "b"].map(|name| outbox.ask(name).expect("room"));
        assert_eq!(send(&mut outbox, FIRST), Some(first));
        for tag in [first, second] {
            let (_, _, result) = outbox.give_up(tag).expect("the command has no outcome");
            assert_eq!(matches!(result, Err(ClientError::Unknown { .. })), tag == first);
        }
        assert_eq!(send(&mut outbox, FIRST), None);
        assert!(outbox.give_up(first).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn unanswered_cancelled_command_still_marks_stream_unresponsive() {
        let mut outbox = outbox();
        let [first, second] = ["a", "b"].map(|name| outbox.ask(name).expect("room"));
        let silent_at = Instant::now() + NO_RESPONSE_TIMEOUT;
        assert_eq!(send(&mut outbox, FIRST), Some(first));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(outbox.give_up(first).is_some());
        assert_eq!(outbox.silent_at(FIRST), Some(silent_at));
        // The response arrives after all.
        assert!(outbox.answered(FIRST, first, committed(), Instant::now()).is_none());
        assert_eq!(outbox.silent_at(FIRST), None);

        assert_eq!(send(&mut outbox, FIRST), Some(second));
        assert!(outbox.silent_at(FIRST) > Some(silent_at));
        outbox.lost(FIRST, "broken");
        assert_eq!(outbox.silent_at(FIRST), None);
    }

    #[tokio::test(start_paused = true)]
    async fn timeout_after_sending_yields_unknown_outcome() {
        let mut outbox = outbox();
        let tag = outbox.ask("a").expect("room");
        assert_eq!(send(&mut outbox, FIRST), Some(tag));
        tokio::time::advance(Duration::from_secs(6)).await;
        let late = outbox.expired(Instant::now());
        assert!(matches!(late, Some((1, "a", Err(ClientError::Unknown { .. })))));
        assert!(outbox.answered(FIRST, tag, committed(), Instant::now()).is_none());
    }
}
