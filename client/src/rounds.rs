//! The retry loop: tries each node in turn, in rounds, until the deadline.
//!
//! Node selection and response handling are shared by all callers of [`Client::read`] and
//! [`Client::command`].

use std::mem::take;
use std::time::Duration;

use proto::api::v1 as api;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::fresh::ResponseQuality;
use super::silence::{PATIENCE, until_silent};
use super::{
    ATTEMPT_TIMEOUT_MIN, BETTER_RESPONSE_TIMEOUT, Client, ClientError, Committed, Heard, NO_ANSWER,
    Outcome, PAUSE, RETRY_LATER_TIMEOUT, failed, is_elsewhere, is_too_early, may_have_started,
    outcome, slow, timeout_error, was_not_sent, words,
};

struct RetryRounds<'a> {
    client: &'a Client,
    begun: Instant,
    until: Instant,
    /// The nodes tried in each round, excluding those that do not implement the call.
    nodes: Vec<&'a (String, Channel)>,
    /// Number of explicitly configured nodes. The rest are cached and may be unreachable from here.
    named: usize,
    /// Number of nodes tried in this round.
    asked: usize,
    /// The node tried last, and when.
    endpoint: &'a str,
    asked_at: Instant,
    /// The last node that responded in this round.
    answered: Option<&'a (String, Channel)>,
    /// Number of nodes in this round that asked to retry later.
    too_early: usize,
    heard: Heard,
}

impl<'a> RetryRounds<'a> {
    fn new(client: &'a Client) -> Self {
        let begun = Instant::now();
        Self {
            client,
            begun,
            until: begun + client.deadline,
            nodes: slow::in_order(&client.nodes),
            named: client.named,
            asked: 0,
            endpoint: "",
            asked_at: begun,
            answered: None,
            too_early: 0,
            heard: Heard::default(),
        }
    }

    /// Returns the next node to try and the deadline for its response. `others_until` is the
    /// deadline for cached nodes.
    fn next_node(&mut self, others_until: Option<Instant>) -> Option<(Channel, Instant)> {
        let now = Instant::now();
        let is_too_late = others_until.is_some_and(|until| until <= now);
        let (endpoint, channel, is_named) = loop {
            let (endpoint, channel) = self.nodes.get(self.asked).copied()?;
            self.asked += 1;
            let is_named = self.client.is_named(endpoint);
            if is_named || !is_too_late {
                break (endpoint, channel, is_named);
            }
        };
        (self.endpoint, self.asked_at) = (endpoint, now);
        let (sharers, latest) = match is_named {
            true => (self.named, self.configured_nodes_deadline(now)),
            false => (self.nodes.len(), others_until.map_or(self.until, |at| at.min(self.until))),
        };
        let share = self.client.deadline / u32::try_from(sharers).unwrap_or(u32::MAX);
        Some((channel.clone(), latest.min(now + share.max(ATTEMPT_TIMEOUT_MIN))))
    }

    /// Returns the latest deadline for configured nodes, which reserves some time for cached nodes.
    fn configured_nodes_deadline(&self, now: Instant) -> Instant {
        if self.named == self.nodes.len() {
            return self.until;
        }
        let left = (self.client.deadline / 4).min(2 * ATTEMPT_TIMEOUT_MIN);
        (now + ATTEMPT_TIMEOUT_MIN).max(self.until - left).min(self.until)
    }

    /// Waits for the current node's response. Returns `None` on timeout, or if the node is
    /// unresponsive while another is alive.
    async fn answer<T>(&mut self, until: Instant, asked: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
            biased;
            answer = asked => Some(answer),
            () = self.until_attempt_ends(until) => None,
        }
    }

    /// Completes when the wait for the current node should end.
    ///
    /// If the node is unresponsive, the node that proved alive is tried next. That may be a node
    /// that has already given an imperfect response.
    async fn until_attempt_ends(&mut self, until: Instant) {
        let (asked, others) = self.nodes.split_at(self.asked);
        let Some(node) = asked.last() else { return sleep_until(until).await };
        let others: Vec<_> = others.iter().copied().chain(self.answered).collect();
        let silent = timeout_at(until, until_silent(node, &others, PATIENCE)).await;
        if let Ok(other) = silent
            && self.asked + other < self.nodes.len()
        {
            self.nodes[self.asked..=self.asked + other].rotate_right(1);
        }
    }

    /// Records an unusable response from the current node.
    fn note(&mut self, words: String) {
        slow::note(self.endpoint, self.asked_at.elapsed(), false);
        self.heard.note(self.endpoint, words);
    }

    /// Records that the current node responded.
    fn note_answer(&mut self) {
        self.answered = self.nodes[..self.asked].last().copied();
        slow::note(self.endpoint, self.asked_at.elapsed(), true);
    }

    /// Records that the current node runs an older release that does not implement the call. The
    /// call had no effect there, and the node is not tried again.
    ///
    /// # Errors
    ///
    /// Fails if no node implements the call.
    fn mark_older_release(&mut self, status: &Status) -> Result<(), ClientError> {
        self.asked -= 1;
        self.nodes.remove(self.asked);
        self.named -= usize::from(self.client.is_named(self.endpoint));
        self.note(words(status));
        match self.nodes.is_empty() {
            true => Err(failed(status)),
            false => Ok(()),
        }
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// Fails if the deadline has passed or the nodes keep asking to retry later.
    async fn begin_again(&mut self) -> Result<(), ClientError> {
        sleep(PAUSE).await;
        (self.asked, self.answered) = (0, None);
        let too_early = take(&mut self.too_early);
        let is_too_early = too_early > 0 && too_early >= self.named;
        if is_too_early && self.begun.elapsed() >= RETRY_LATER_TIMEOUT {
            return Err(ClientError::NotYet { last: self.heard.words() });
        }
        if Instant::now() < self.until {
            return Ok(());
        }
        let (within, last) = (self.client.deadline, self.heard.words());
        Err(ClientError::Unavailable { within, last })
    }
}

/// The retry state of a read.
pub(super) struct ReadRetry<'a> {
    rounds: RetryRounds<'a>,
    /// Time at which the current node was tried.
    begun: Instant,
    /// Whether any node has responded in this round.
    is_answered: bool,
    /// A "not found" or "not permitted" error from this round.
    refused: Option<ClientError>,
    /// The error from a node that does not implement the call.
    unimplemented: Option<ClientError>,
    /// Deadline for other nodes to improve on a response already received.
    objection: Option<Instant>,
    /// Deadline for cached nodes, set once a configured node has responded.
    others_until: Option<Instant>,
}

impl<'a> ReadRetry<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self {
            rounds: RetryRounds::new(client),
            begun: Instant::now(),
            is_answered: false,
            refused: None,
            unimplemented: None,
            objection: None,
            others_until: None,
        }
    }

    /// Returns the next node to try and the deadline for its response, or `None` at the end of the
    /// round.
    ///
    /// # Errors
    ///
    /// Fails at the end of a round in which a node returned an error that no other node
    /// contradicted.
    pub fn next_node(&mut self) -> Result<Option<(Channel, Instant)>, ClientError> {
        let Some((node, until)) = self.rounds.next_node(self.others_until) else {
            (self.is_answered, self.objection, self.others_until) = (false, None, None);
            return self.refused.take().map_or(Ok(None), Err);
        };
        self.begun = Instant::now();
        Ok(Some((node, self.objection.map_or(until, |objection| until.min(objection)))))
    }

    /// Waits for the current node's response. Returns `None` if there is none.
    pub async fn answer<T>(&mut self, until: Instant, asked: impl Future<Output = T>) -> Option<T> {
        self.rounds.answer(until, asked).await
    }

    /// Records that the current node responded.
    pub fn note_heard(&mut self) {
        self.rounds.note_answer();
    }

    /// Records a response that another node may improve on.
    pub fn note_answer(&mut self, worth: &ResponseQuality) {
        self.is_answered = true;
        // A stale response justifies a short wait for cached nodes; an incomplete one does not.
        self.limit_cached_nodes(if matches!(worth, ResponseQuality::Stale) {
            BETTER_RESPONSE_TIMEOUT
        } else {
            Duration::ZERO
        });
        if matches!(worth, ResponseQuality::Incomplete) {
            self.refused = None;
            let patience = self.begun.elapsed().max(BETTER_RESPONSE_TIMEOUT);
            self.objection = self.objection.or(Some(Instant::now() + patience));
        }
    }

    /// Limits the time left for cached nodes, unless the current node is itself cached.
    fn limit_cached_nodes(&mut self, left: Duration) {
        if self.rounds.client.is_named(self.rounds.endpoint) {
            let until = Instant::now() + left;
            self.others_until = Some(self.others_until.map_or(until, |limit| limit.min(until)));
        }
    }

    pub fn note_silence(&mut self) {
        self.rounds.note(NO_ANSWER.into());
    }

    /// Records an error from the current node.
    ///
    /// # Errors
    ///
    /// Fails if the error cannot be retried on another node.
    pub fn note_error(&mut self, status: &Status) -> Result<(), ClientError> {
        if is_elsewhere(status) {
            self.rounds.too_early += usize::from(is_too_early(status.metadata()));
            self.rounds.note(words(status));
            return Ok(());
        }
        if status.code() == Code::Unimplemented {
            self.rounds.mark_older_release(status)?;
            self.unimplemented = Some(failed(status));
            return Ok(());
        }
        // This is authoritative: a node reports it only after checking with a quorum.
        if status.code() == Code::Unauthenticated {
            return Err(failed(status));
        }
        // Another node has already responded, so ignore this error.
        if self.is_answered || self.refused.is_some() {
            return Ok(());
        }
        match failed(status) {
            error @ (ClientError::NotFound { .. } | ClientError::NotPermitted { .. }) => {
                self.refused = Some(error);
                self.limit_cached_nodes(Duration::ZERO);
                self.objection = Some(Instant::now() + BETTER_RESPONSE_TIMEOUT);
                Ok(())
            }
            error => Err(error),
        }
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// Fails if the deadline has passed, the nodes keep asking to retry later, or some nodes do not
    /// implement the call and the rest are down.
    pub async fn begin_again(&mut self) -> Result<(), ClientError> {
        let again = self.rounds.begin_again().await;
        if let Err(ClientError::NotYet { .. }) = again {
            return again;
        }
        // Some callers can fall back if the call is unimplemented. Report that promptly, and also
        // at the deadline.
        let is_over = again.is_err() || self.rounds.begun.elapsed() >= BETTER_RESPONSE_TIMEOUT;
        self.unimplemented.take_if(|_| is_over).map_or(again, Err)
    }
}

/// The retry state of a command.
pub(super) struct CommandRetry<'a> {
    rounds: RetryRounds<'a>,
    /// Whether the command may be in the log, judging by the responses so far.
    may_be_done: bool,
    /// Number of nodes in this round that could not be connected to.
    down: usize,
}

impl<'a> CommandRetry<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self { rounds: RetryRounds::new(client), may_be_done: false, down: 0 }
    }

    /// Returns the next node to try and the deadline for its response, or `None` at the end of the
    /// round.
    pub fn next_node(&mut self) -> Option<(Channel, Instant)> {
        self.rounds.next_node(None)
    }

    /// Waits for the current node's response. Returns `None` if there is none.
    pub async fn answer<T>(&mut self, until: Instant, sent: impl Future<Output = T>) -> Option<T> {
        self.rounds.answer(until, sent).await
    }

    /// Interprets the current node's response. Returns `None` if the outcome is not known yet.
    pub async fn outcome(
        &mut self,
        answer: Option<Result<Response<api::Answer>, Status>>,
    ) -> Option<Result<Committed, ClientError>> {
        let Some(answer) = answer else {
            self.may_be_done = true;
            self.rounds.note(NO_ANSWER.into());
            return None;
        };
        let is_too_early = answer.as_ref().is_ok_and(|answer| is_too_early(answer.metadata()));
        let (may_be_done, why) = match answer.map(|answer| outcome(answer.into_inner())) {
            Ok(Outcome::Known(known)) => {
                self.rounds.note_answer();
                return Some(match known {
                    Err(error) => Err(self.rounds.client.add_clock_offset(error).await),
                    done => done,
                });
            }
            Ok(Outcome::Open { may_be_done, why }) => (may_be_done, why),
            Err(status) if is_elsewhere(&status) => {
                self.down += usize::from(was_not_sent(&status));
                (may_have_started(&status), words(&status))
            }
            Err(status) if status.code() == Code::Unimplemented => {
                let error = self.rounds.mark_older_release(&status).err()?;
                // A node may have applied the command before it was downgraded.
                return Some(Err(match self.may_be_done {
                    true => ClientError::Unknown { last: words(&status) },
                    false => error,
                }));
            }
            Err(status) => return Some(Err(failed(&status))),
        };
        self.may_be_done |= may_be_done;
        // A command that may have been applied is retried until the deadline, to learn its outcome.
        self.rounds.too_early += usize::from(is_too_early && !self.may_be_done);
        self.rounds.note(why);
        None
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// Fails if the deadline has passed or no node can execute the command yet.
    pub async fn begin_again(&mut self) -> Result<(), ClientError> {
        let down = take(&mut self.down);
        // If all reachable nodes ask to retry later, do not wait for those that are down.
        let is_hopeless = self.rounds.too_early + down >= self.rounds.nodes.len();
        if self.rounds.too_early > 0 && is_hopeless && !self.may_be_done {
            self.rounds.too_early += down;
        }
        self.rounds.begin_again().await.map_err(|error| match error {
            ClientError::Unavailable { within, last } => {
                timeout_error(self.may_be_done, within, last)
            }
            error => error,
        })
    }
}
