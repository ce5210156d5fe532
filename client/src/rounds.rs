//! Asks one node after the other, round after round, until the deadline.
//!
//! Which node is next, and what an answer means, is the same for all methods of [`Client::read`] and [`Client::command`].

use std::mem::take;
use std::time::Duration;

use proto::api::v1 as api;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::fresh::Worth;
use super::silence::{PATIENCE, until_silent};
use super::{
    ATTEMPT_MIN, Client, ClientError, Committed, Heard, NO_ANSWER, OBJECTION, Outcome, PAUSE,
    TOO_EARLY, failed, is_elsewhere, is_too_early, may_be_begun, outcome, slow, too_late,
    was_not_sent, words,
};

struct Rounds<'a> {
    client: &'a Client,
    begun: Instant,
    until: Instant,
    /// The nodes that each round asks: all but those that do not know the call.
    nodes: Vec<&'a (String, Channel)>,
    /// How many of them the client was given. The others are remembered, and may be out of reach from here.
    named: usize,
    /// The number of nodes that this round has asked.
    asked: usize,
    /// The node that was asked last, and when.
    endpoint: &'a str,
    asked_at: Instant,
    /// The last node of this round that has answered.
    answered: Option<&'a (String, Channel)>,
    /// Nodes of this round that do not know yet.
    too_early: usize,
    heard: Heard,
}

impl<'a> Rounds<'a> {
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

    /// The next node to ask, and the deadline for its answer. `others_until`: the time limit for those that are remembered.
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
            true => (self.named, self.time_for_named(now)),
            false => (self.nodes.len(), others_until.map_or(self.until, |at| at.min(self.until))),
        };
        let share = self.client.deadline / u32::try_from(sharers).unwrap_or(u32::MAX);
        Some((channel.clone(), latest.min(now + share.max(ATTEMPT_MIN))))
    }

    /// The latest deadline for the nodes that the client was given: it leaves some time for the others.
    fn time_for_named(&self, now: Instant) -> Instant {
        if self.named == self.nodes.len() {
            return self.until;
        }
        let left = (self.client.deadline / 4).min(2 * ATTEMPT_MIN);
        (now + ATTEMPT_MIN).max(self.until - left).min(self.until)
    }

    /// Waits for the answer of the node that was asked last. None: there was none in time, or the node says nothing while
    /// another one does.
    async fn answer<T>(&mut self, until: Instant, asked: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
            biased;
            answer = asked => Some(answer),
            () = self.given_up(until) => None,
        }
    }

    /// Returns when the node that was asked last need not be waited for any longer. If it is silent, the one that is there is
    /// asked next. That may be one that has answered already, though not well.
    async fn given_up(&mut self, until: Instant) {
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

    /// Takes note of what the node that was asked last has said, if that does not help.
    fn note(&mut self, words: String) {
        slow::note(self.endpoint, self.asked_at.elapsed(), false);
        self.heard.note(self.endpoint, words);
    }

    /// Takes note that the node that was asked last has answered.
    fn note_answer(&mut self) {
        self.answered = self.nodes[..self.asked].last().copied();
        slow::note(self.endpoint, self.asked_at.elapsed(), true);
    }

    /// Takes note that the node that was asked last does not know the call, because its program is older. It has done
    /// nothing, and is not asked again.
    ///
    /// # Errors
    ///
    /// No node knows the call.
    fn note_older(&mut self, status: &Status) -> Result<(), ClientError> {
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
    /// The deadline is over, or no node knows yet.
    async fn begin_again(&mut self) -> Result<(), ClientError> {
        sleep(PAUSE).await;
        (self.asked, self.answered) = (0, None);
        let too_early = take(&mut self.too_early);
        let is_too_early = too_early > 0 && too_early >= self.named;
        if is_too_early && self.begun.elapsed() >= TOO_EARLY {
            return Err(ClientError::NotYet { last: self.heard.words() });
        }
        if Instant::now() < self.until {
            return Ok(());
        }
        let (within, last) = (self.client.deadline, self.heard.words());
        Err(ClientError::Unavailable { within, last })
    }
}

/// A read on its way from node to node.
pub(super) struct Reading<'a> {
    rounds: Rounds<'a>,
    /// The time at which the last node was asked.
    begun: Instant,
    /// Whether a node has answered in this round.
    is_answered: bool,
    /// What a node has refused in this round.
    refused: Option<ClientError>,
    /// The answer of a node that does not know the call.
    unimplemented: Option<ClientError>,
    /// The time limit for other nodes to say more than one that has answered.
    objection: Option<Instant>,
    /// The time limit for remembered nodes, once a node has answered that the client was given.
    others_until: Option<Instant>,
}

impl<'a> Reading<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self {
            rounds: Rounds::new(client),
            begun: Instant::now(),
            is_answered: false,
            refused: None,
            unimplemented: None,
            objection: None,
            others_until: None,
        }
    }

    /// The next node to ask, and the deadline for its answer. None: the round is over.
    ///
    /// # Errors
    ///
    /// The round is over, a node has refused, and no other one has contradicted it.
    pub fn next_node(&mut self) -> Result<Option<(Channel, Instant)>, ClientError> {
        let Some((node, until)) = self.rounds.next_node(self.others_until) else {
            (self.is_answered, self.objection, self.others_until) = (false, None, None);
            return self.refused.take().map_or(Ok(None), Err);
        };
        self.begun = Instant::now();
        Ok(Some((node, self.objection.map_or(until, |objection| until.min(objection)))))
    }

    /// Waits for the answer of the node that was asked last. None: there is none.
    pub async fn answer<T>(&mut self, until: Instant, asked: impl Future<Output = T>) -> Option<T> {
        self.rounds.answer(until, asked).await
    }

    /// Takes note that the node that was asked last has answered.
    pub fn note_heard(&mut self) {
        self.rounds.note_answer();
    }

    /// Takes note of an answer that may not be the best one.
    pub fn note_answer(&mut self, worth: &Worth) {
        self.is_answered = true;
        // An old answer is worth a moment, and what a current one lacks is not.
        self.limit_others(if matches!(worth, Worth::Stale) { OBJECTION } else { Duration::ZERO });
        if matches!(worth, Worth::Incomplete) {
            self.refused = None;
            let patience = self.begun.elapsed().max(OBJECTION);
            self.objection = self.objection.or(Some(Instant::now() + patience));
        }
    }

    /// Leaves remembered nodes so much time, if the node that was asked last is not one itself.
    fn limit_others(&mut self, left: Duration) {
        if self.rounds.client.is_named(self.rounds.endpoint) {
            let until = Instant::now() + left;
            self.others_until = Some(self.others_until.map_or(until, |limit| limit.min(until)));
        }
    }

    pub fn note_silence(&mut self) {
        self.rounds.note(NO_ANSWER.into());
    }

    /// Takes note of an error.
    ///
    /// # Errors
    ///
    /// No other node can answer instead.
    pub fn note_error(&mut self, status: &Status) -> Result<(), ClientError> {
        if is_elsewhere(status) {
            self.rounds.too_early += usize::from(is_too_early(status.metadata()));
            self.rounds.note(words(status));
            return Ok(());
        }
        if status.code() == Code::Unimplemented {
            self.rounds.note_older(status)?;
            self.unimplemented = Some(failed(status));
            return Ok(());
        }
        // A node reports this only after it has asked a majority.
        if status.code() == Code::Unauthenticated {
            return Err(failed(status));
        }
        // Another node has answered already, so this error does not matter.
        if self.is_answered || self.refused.is_some() {
            return Ok(());
        }
        match failed(status) {
            error @ (ClientError::NotFound { .. } | ClientError::NotPermitted { .. }) => {
                self.refused = Some(error);
                self.limit_others(Duration::ZERO);
                self.objection = Some(Instant::now() + OBJECTION);
                Ok(())
            }
            error => Err(error),
        }
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// The deadline is over, no node knows yet, or some do not know the call and the others are gone.
    pub async fn begin_again(&mut self) -> Result<(), ClientError> {
        let again = self.rounds.begin_again().await;
        if let Err(ClientError::NotYet { .. }) = again {
            return again;
        }
        // Some callers can do without the answer. They must not wait for long, and must learn this at their deadline, too.
        let is_over = again.is_err() || self.rounds.begun.elapsed() >= OBJECTION;
        self.unimplemented.take_if(|_| is_over).map_or(again, Err)
    }
}

/// A command on its way from node to node.
pub(super) struct Sending<'a> {
    rounds: Rounds<'a>,
    /// Whether the command may be in the log, judging by the answers so far.
    may_be_done: bool,
    /// Nodes of this round that could not be connected with.
    down: usize,
}

impl<'a> Sending<'a> {
    pub fn new(client: &'a Client) -> Self {
        Self { rounds: Rounds::new(client), may_be_done: false, down: 0 }
    }

    /// The next node to ask, and the deadline for its answer. None: the round is over.
    pub fn next_node(&mut self) -> Option<(Channel, Instant)> {
        self.rounds.next_node(None)
    }

    /// Waits for the answer of the node that was asked last. None: there is none.
    pub async fn answer<T>(&mut self, until: Instant, sent: impl Future<Output = T>) -> Option<T> {
        self.rounds.answer(until, sent).await
    }

    /// The outcome, by the answer of the node that was asked last. None: it is not known yet.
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
                    Err(error) => Err(self.rounds.client.with_clocks(error).await),
                    done => done,
                });
            }
            Ok(Outcome::Open { may_be_done, why }) => (may_be_done, why),
            Err(status) if is_elsewhere(&status) => {
                self.down += usize::from(was_not_sent(&status));
                (may_be_begun(&status), words(&status))
            }
            Err(status) if status.code() == Code::Unimplemented => {
                let error = self.rounds.note_older(&status).err()?;
                // A node may have done it before it got an older program.
                return Some(Err(match self.may_be_done {
                    true => ClientError::Unknown { last: words(&status) },
                    false => error,
                }));
            }
            Err(status) => return Some(Err(failed(&status))),
        };
        self.may_be_done |= may_be_done;
        // What may be done is repeated until the deadline: only its outcome tells.
        self.rounds.too_early += usize::from(is_too_early && !self.may_be_done);
        self.rounds.note(why);
        None
    }

    /// Pauses before the next round.
    ///
    /// # Errors
    ///
    /// The deadline is over, or no node can do it yet.
    pub async fn begin_again(&mut self) -> Result<(), ClientError> {
        let down = take(&mut self.down);
        // If all others lack what it takes, nobody need wait for those that are down.
        let is_hopeless = self.rounds.too_early + down >= self.rounds.nodes.len();
        if self.rounds.too_early > 0 && is_hopeless && !self.may_be_done {
            self.rounds.too_early += down;
        }
        self.rounds.begin_again().await.map_err(|error| match error {
            ClientError::Unavailable { within, last } => too_late(self.may_be_done, within, last),
            error => error,
        })
    }
}
