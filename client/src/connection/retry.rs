//! The retry loop: tries each node in turn, in rounds, until the deadline.
//!
//! Node selection and response handling are shared by all callers of [`Client::read`] and
//! [`Client::command`].

use std::mem::take;
use std::time::Duration;

use futures::future::join;
use proto::api::v1 as api;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::error::{
    ClientError, can_retry_elsewhere, failed, format_status, is_retry_later, may_have_started,
    was_not_sent,
};
use super::liveness::{PROBE_DELAY, probe_node, until_silent};
use super::outcome::{Committed, Outcome, outcome, timeout_error};
use super::response_freshness::ResponseQuality;
use super::{
    ATTEMPT_TIMEOUT_MIN, BETTER_RESPONSE_TIMEOUT, Client, LastResponses, NO_RESPONSE, RETRY_DELAY,
    RETRY_LATER_TIMEOUT, slow_nodes,
};

struct RetryRounds<'a> {
    client: &'a Client,
    started: Instant,
    deadline: Instant,
    /// The nodes tried in each round, excluding those that do not implement the call.
    nodes: Vec<&'a (String, Channel)>,
    /// Number of explicitly configured nodes. The rest are cached and may be unreachable from here.
    configured_count: usize,
    /// Number of nodes tried in this round.
    tried_count: usize,
    /// The endpoint of the node that was tried last.
    endpoint: &'a str,
    tried_at: Instant,
    /// The last node that responded in this round.
    last_responder: Option<&'a (String, Channel)>,
    /// Number of nodes in this round that responded with "retry later".
    retry_later_count: usize,
    /// Whether a live node was still computing a long query at the deadline.
    is_query_slow: bool,
    responses: LastResponses,
}

impl<'a> RetryRounds<'a> {
    fn new(client: &'a Client) -> Self {
        let started = Instant::now();
        Self {
            client,
            started,
            deadline: started + client.deadline,
            nodes: slow_nodes::in_order(&client.nodes),
            configured_count: client.configured_count,
            tried_count: 0,
            endpoint: "",
            tried_at: started,
            last_responder: None,
            retry_later_count: 0,
            is_query_slow: false,
            responses: LastResponses::default(),
        }
    }

    /// Returns the next node to try and the deadline for its response. `cached_deadline` is the
    /// deadline for cached nodes.
    fn next_node(&mut self, cached_deadline: Option<Instant>) -> Option<(Channel, Instant)> {
        if self.is_query_slow {
            return None;
        }
        let now = Instant::now();
        let is_too_late = cached_deadline.is_some_and(|until| until <= now);
        let (endpoint, channel, is_named) = loop {
            let (endpoint, channel) = self.nodes.get(self.tried_count).copied()?;
            self.tried_count += 1;
            let is_named = self.client.is_configured(endpoint);
            if is_named || !is_too_late {
                break (endpoint, channel, is_named);
            }
        };
        (self.endpoint, self.tried_at) = (endpoint, now);
        let (sharers, latest) = match is_named {
            true => (self.configured_count, self.configured_nodes_deadline(now)),
            false => (
                self.nodes.len(),
                cached_deadline.map_or(self.deadline, |at| at.min(self.deadline)),
            ),
        };
        let sharers = if self.client.splits_deadline { sharers } else { 1 };
        let share = self.client.deadline / u32::try_from(sharers).unwrap_or(u32::MAX);
        Some((channel.clone(), latest.min(now + share.max(ATTEMPT_TIMEOUT_MIN))))
    }

    /// Returns the latest deadline for configured nodes, which reserves some time for cached nodes.
    fn configured_nodes_deadline(&self, now: Instant) -> Instant {
        if self.configured_count == self.nodes.len() || !self.client.splits_deadline {
            return self.deadline;
        }
        let left = (self.client.deadline / 4).min(2 * ATTEMPT_TIMEOUT_MIN);
        (now + ATTEMPT_TIMEOUT_MIN).max(self.deadline - left).min(self.deadline)
    }

    /// Waits for the current node's response. Returns `None` on timeout, or if the node is
    /// unresponsive while another is alive.
    async fn await_response<T>(
        &mut self,
        deadline: Instant,
        call: impl Future<Output = T>,
    ) -> Option<T> {
        tokio::select! {
            biased;
            answer = call => Some(answer),
            () = self.until_attempt_ends(deadline) => None,
        }
    }

    /// Completes when the wait for the current node should end.
    ///
    /// If that node is unresponsive, a node that responded to a probe is tried next, even if it has
    /// already returned a stale or incomplete response.
    async fn until_attempt_ends(&mut self, deadline: Instant) {
        let (call, others) = self.nodes.split_at(self.tried_count);
        let Some(node) = call.last() else { return sleep_until(deadline).await };
        let others: Vec<_> = others.iter().copied().chain(self.last_responder).collect();
        let half_timeout = self.client.deadline / 2;
        let is_main_attempt = deadline == self.deadline && self.tried_at + half_timeout <= deadline;
        let mut is_alive = false;
        let final_probe = async {
            if self.client.reports_slow_query && is_main_attempt {
                sleep_until(deadline - half_timeout.min(ATTEMPT_TIMEOUT_MIN)).await;
                probe_node(node.1.clone()).await;
                is_alive = true;
            }
        };
        let replacement = tokio::select! {
            biased;
            other = until_silent(node, &others, PROBE_DELAY) => Some(other),
            _ = join(timeout_at(deadline, final_probe), sleep_until(deadline)) => None,
        };
        self.is_query_slow = is_alive && replacement.is_none();
        if let Some(other) = replacement
            && self.tried_count + other < self.nodes.len()
        {
            self.nodes[self.tried_count..=self.tried_count + other].rotate_right(1);
        }
    }

    /// Records an unusable response from the current node.
    fn record_failure(&mut self, message: String) {
        slow_nodes::record_call(self.endpoint, self.tried_at.elapsed(), false);
        self.responses.record(self.endpoint, message);
    }

    /// Records that the current node responded.
    fn record_response(&mut self) {
        self.last_responder = self.nodes[..self.tried_count].last().copied();
        slow_nodes::record_call(self.endpoint, self.tried_at.elapsed(), true);
    }

    /// Records that the current node runs an older release that does not implement the call. The
    /// call had no effect there, and the node is not tried again.
    ///
    /// # Errors
    ///
    /// Fails if no node implements the call.
    fn mark_older_release(&mut self, status: &Status) -> Result<(), ClientError> {
        self.tried_count -= 1;
        self.nodes.remove(self.tried_count);
        self.configured_count -= usize::from(self.client.is_configured(self.endpoint));
        self.record_failure(format_status(status));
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
    async fn next_round(&mut self) -> Result<(), ClientError> {
        if self.is_query_slow {
            let message = format!("the query was still running after {:?}", self.client.deadline);
            return Err(ClientError::Failed { code: Code::DeadlineExceeded, message });
        }
        sleep(RETRY_DELAY).await;
        (self.tried_count, self.last_responder) = (0, None);
        let too_early = take(&mut self.retry_later_count);
        let is_too_early = too_early > 0 && too_early >= self.configured_count;
        if is_too_early && self.started.elapsed() >= RETRY_LATER_TIMEOUT {
            return Err(ClientError::NotYet { last: self.responses.summary() });
        }
        if Instant::now() < self.deadline {
            return Ok(());
        }
        let (within, last) = (self.client.deadline, self.responses.summary());
        Err(ClientError::Unavailable { within, last })
    }
}

/// The retry state of a read.
pub(crate) struct ReadRetry<'a> {
    rounds: RetryRounds<'a>,
    /// Time at which the current node was tried.
    tried_at: Instant,
    /// Whether any node has responded in this round.
    has_response: bool,
    /// A "not found" or "not permitted" error from this round.
    rejection: Option<ClientError>,
    /// The error from a node that does not implement the call.
    unimplemented: Option<ClientError>,
    /// The deadline for other nodes to return a better response than the one already received.
    better_response_deadline: Option<Instant>,
    /// Deadline for cached nodes, set once a configured node has responded.
    cached_deadline: Option<Instant>,
}

impl<'a> ReadRetry<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self {
            rounds: RetryRounds::new(client),
            tried_at: Instant::now(),
            has_response: false,
            rejection: None,
            unimplemented: None,
            better_response_deadline: None,
            cached_deadline: None,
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
        let Some((node, until)) = self.rounds.next_node(self.cached_deadline) else {
            (self.has_response, self.better_response_deadline, self.cached_deadline) =
                (false, None, None);
            return self.rejection.take().map_or(Ok(None), Err);
        };
        self.tried_at = Instant::now();
        Ok(Some((
            node,
            self.better_response_deadline.map_or(until, |objection| until.min(objection)),
        )))
    }

    /// Waits for the current node's response. Returns `None` if there is none.
    pub async fn answer<T>(
        &mut self,
        deadline: Instant,
        call: impl Future<Output = T>,
    ) -> Option<T> {
        self.rounds.await_response(deadline, call).await
    }

    /// Records that the current node responded.
    pub fn note_heard(&mut self) {
        self.rounds.record_response();
    }

    /// Records a stale or incomplete response, after which another node may return a better one.
    pub fn note_answer(&mut self, quality: &ResponseQuality) {
        self.has_response = true;
        // A stale response justifies a short wait for cached nodes; an incomplete one does not.
        self.limit_cached_nodes(if matches!(quality, ResponseQuality::Stale) {
            BETTER_RESPONSE_TIMEOUT
        } else {
            Duration::ZERO
        });
        if matches!(quality, ResponseQuality::Incomplete) {
            self.rejection = None;
            let grace_period = self.tried_at.elapsed().max(BETTER_RESPONSE_TIMEOUT);
            self.better_response_deadline =
                self.better_response_deadline.or(Some(Instant::now() + grace_period));
        }
    }

    /// Limits the time left for cached nodes, unless the current node is itself cached.
    fn limit_cached_nodes(&mut self, remaining: Duration) {
        if self.rounds.client.is_configured(self.rounds.endpoint) {
            let until = Instant::now() + remaining;
            self.cached_deadline =
                Some(self.cached_deadline.map_or(until, |limit| limit.min(until)));
        }
    }

    pub fn note_silence(&mut self) {
        self.rounds.record_failure(NO_RESPONSE.into());
    }

    /// Records an error from the current node.
    ///
    /// # Errors
    ///
    /// Fails if the error cannot be retried on another node.
    pub fn note_error(&mut self, status: &Status) -> Result<(), ClientError> {
        if can_retry_elsewhere(status) {
            self.rounds.retry_later_count += usize::from(is_retry_later(status.metadata()));
            self.rounds.record_failure(format_status(status));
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
        if self.has_response || self.rejection.is_some() {
            return Ok(());
        }
        match failed(status) {
            error @ (ClientError::NotFound { .. } | ClientError::NotPermitted { .. }) => {
                self.rejection = Some(error);
                self.limit_cached_nodes(Duration::ZERO);
                self.better_response_deadline = Some(Instant::now() + BETTER_RESPONSE_TIMEOUT);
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
        let again = self.rounds.next_round().await;
        if let Err(ClientError::NotYet { .. } | ClientError::Failed { .. }) = again {
            return again;
        }
        // Some callers can fall back if the call is unimplemented. Report that promptly, and also
        // at the deadline.
        let is_over = again.is_err() || self.rounds.started.elapsed() >= BETTER_RESPONSE_TIMEOUT;
        self.unimplemented.take_if(|_| is_over).map_or(again, Err)
    }
}

/// The retry state of a command.
pub(crate) struct CommandRetry<'a> {
    rounds: RetryRounds<'a>,
    /// Whether the command may be in the log, judging by the responses so far.
    maybe_applied: bool,
    /// Number of nodes in this round that could not be connected to.
    unreachable_count: usize,
}

impl<'a> CommandRetry<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self { rounds: RetryRounds::new(client), maybe_applied: false, unreachable_count: 0 }
    }

    /// Returns the next node to try and the deadline for its response, or `None` at the end of the
    /// round.
    pub fn next_node(&mut self) -> Option<(Channel, Instant)> {
        self.rounds.next_node(None)
    }

    /// Waits for the current node's response. Returns `None` if there is none.
    pub async fn answer<T>(
        &mut self,
        deadline: Instant,
        call: impl Future<Output = T>,
    ) -> Option<T> {
        self.rounds.await_response(deadline, call).await
    }

    /// Interprets the current node's response. Returns `None` if the outcome is not known yet.
    pub async fn outcome(
        &mut self,
        response: Option<Result<Response<api::Answer>, Status>>,
    ) -> Option<Result<Committed, ClientError>> {
        let Some(response) = response else {
            self.maybe_applied = true;
            self.rounds.record_failure(NO_RESPONSE.into());
            return None;
        };
        let is_too_early =
            response.as_ref().is_ok_and(|response| is_retry_later(response.metadata()));
        let (maybe_applied, reason) = match response.map(|response| outcome(response.into_inner()))
        {
            Ok(Outcome::Final(result)) => {
                self.rounds.record_response();
                return Some(match result {
                    Err(error) => Err(self.rounds.client.add_clock_offset(error).await),
                    done => done,
                });
            }
            Ok(Outcome::Unknown { maybe_applied, reason }) => (maybe_applied, reason),
            Err(status) if can_retry_elsewhere(&status) => {
                self.unreachable_count += usize::from(was_not_sent(&status));
                (may_have_started(&status), format_status(&status))
            }
            Err(status) if status.code() == Code::Unimplemented => {
                let error = self.rounds.mark_older_release(&status).err()?;
                // A node may have applied the command before it was downgraded.
                return Some(Err(match self.maybe_applied {
                    true => ClientError::Unknown { last: format_status(&status) },
                    false => error,
                }));
            }
            Err(status) => return Some(Err(failed(&status))),
        };
        self.maybe_applied |= maybe_applied;
        // A command that may have been applied is retried until the deadline, to learn its outcome.
        self.rounds.retry_later_count += usize::from(is_too_early && !self.maybe_applied);
        self.rounds.record_failure(reason);
        None
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// Fails if the deadline has passed or no node can execute the command yet.
    pub async fn begin_again(&mut self) -> Result<(), ClientError> {
        let down = take(&mut self.unreachable_count);
        // If all reachable nodes ask to retry later, do not wait for those that are down.
        let is_hopeless = self.rounds.retry_later_count + down >= self.rounds.nodes.len();
        if self.rounds.retry_later_count > 0 && is_hopeless && !self.maybe_applied {
            self.rounds.retry_later_count += down;
        }
        self.rounds.next_round().await.map_err(|error| match error {
            ClientError::Unavailable { within, last } => {
                timeout_error(self.maybe_applied, within, last)
            }
            error => error,
        })
    }
}
