//! Group commit: packs waiting commands into the fewest log entries that still keep the replication
//! pipeline full.

use std::pin::pin;
use std::sync::Arc;

use acd::codec::encode_entry;
use acd::time::LogTime;
use bytes::Bytes;
use openraft::errors::ClientWriteError;
use openraft::raft::ClientWriteResult;
use openraft::raft::responder::OneshotResponder;
use openraft_rt::{AsyncRuntime, Oneshot, Select2, Select3};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};

use super::answer::{Answer, ReplyTo};
use super::inbox::{Inbox, Submitted};
use super::stats::SubmitStats;
use crate::log_time::LogClock;
use crate::raft::{EntryBytes, LeaderId, NodeId, Types};
use crate::replica::Raft;
use crate::shutdown::Shutdown;

/// Target number of commands per log entry while more entries can be in flight.
///
/// An entry of this size applies in under a millisecond, while later entries are being written and
/// clients already have the first responses. A single large entry would leave the CPUs idle in
/// turn.
const BATCH_TARGET: usize = 256;

#[derive(Clone, Copy, Debug)]
pub struct BatchLimits {
    pub commands_max: usize,
    /// Maximum bytes of commands per entry. A single command may exceed this.
    pub bytes_max: usize,
}

/// Moves commands from the inbox to the log while this node leads, and rejects them otherwise.
pub struct Batcher<RT: AsyncRuntime, T: BeginTerm> {
    pub raft: Raft<RT>,
    pub inbox: Arc<Inbox>,
    pub clock: LogClock<RT>,
    /// Writes the initial log entries of each term in which this node leads.
    pub terms: T,
    pub limits: BatchLimits,
    /// Limits the number of entries in flight.
    pub permits: Arc<Semaphore>,
    /// Notified when this node may have become leader.
    pub leadership: Arc<Notify>,
    pub stats: Arc<SubmitStats>,
    pub shutdown: Shutdown,
}

/// Starts a term by writing the leader's own entries ahead of any commands.
///
/// Implemented by `leader`, which depends on this module, so the batcher knows it only through this
/// trait.
pub trait BeginTerm: Send + 'static {
    /// Starts the term of `leader`, unless it has already started.
    fn begin(&mut self, leader: LeaderId) -> impl Future<Output = TermStart> + Send;

    /// Notes that this node is not the leader. Must be called so that its next term starts
    /// correctly.
    fn on_not_leader(&mut self);
}

/// The result of starting a term.
pub enum TermStart {
    /// The term has already started, so commands may be written.
    Started,
    /// The term starts once its initial commands are written.
    Starting {
        /// The timestamp of the term's first entry, which the term's initial commands must also
        /// use. With a later timestamp, deadlines would expire before those commands are applied.
        timestamp: LogTime,
        /// The term's initial commands, possibly none. Their responses are discarded.
        first: Vec<Bytes>,
    },
    /// The leader's term cannot start yet. The caller may retry immediately, as `begin` has already
    /// waited.
    NotReady,
    /// Raft has stopped or the node is shutting down.
    Stopped,
}

type Receiver<RT> =
    <<RT as AsyncRuntime>::Oneshot as Oneshot>::Receiver<ClientWriteResult<Types<RT>>>;

struct InFlight<RT: AsyncRuntime> {
    outcome: Receiver<RT>,
    replies: Vec<ReplyTo>,
    _permit: OwnedSemaphorePermit,
}

impl<RT: AsyncRuntime, T: BeginTerm> Batcher<RT, T> {
    /// Processes commands until Raft stops. Returns only at shutdown.
    pub async fn run(mut self) {
        let (sent, in_flight) = unbounded_channel();
        drop(RT::spawn(send_responses(in_flight, self.stats.clone())));
        loop {
            let something = {
                let shutdown = pin!(self.shutdown.wait());
                let leadership = pin!(self.leadership.notified());
                let filled = pin!(self.inbox.wait_non_empty());
                RT::select3(shutdown, leadership, filled).await
            };
            if let Select3::First(()) = something {
                break;
            }
            let leader = match self.raft.as_leader() {
                Ok(leader) => leader.to_committed_leader_id(),
                Err(redirect) => {
                    self.terms.on_not_leader();
                    reject_not_leader(self.inbox.drain(), redirect.leader_id);
                    continue;
                }
            };
            match self.terms.begin(leader).await {
                TermStart::Started => {}
                TermStart::Starting { timestamp, first } => {
                    if !first.is_empty() {
                        let Some(place) = self.acquire_permit().await else { break };
                        if !self.propose(leader, timestamp, first, Vec::new(), place, &sent).await {
                            break;
                        }
                    }
                    // Loop again to recheck leadership and the inbox.
                    self.leadership.notify_one();
                    continue;
                }
                TermStart::NotReady => {
                    self.leadership.notify_one();
                    continue;
                }
                TermStart::Stopped => break,
            }
            let Some(place) = self.acquire_permit().await else { break };
            let (waiting, _) = self.inbox.load();
            let places = self.permits.available_permits() + 1;
            let commands_max = batch_limit(waiting, places, self.limits.commands_max);
            let batch = self.inbox.take(commands_max, self.limits.bytes_max);
            if batch.is_empty() {
                continue;
            }
            let (commands, replies) = batch.into_iter().map(|s| (s.submission, s.reply_to)).unzip();
            let timestamp = self.clock.next_timestamp();
            if !self.propose(leader, timestamp, commands, replies, place, &sent).await {
                break;
            }
        }
        self.inbox.close();
        reject_not_leader(self.inbox.drain(), None);
        // Wait for shutdown, so that Raft's own error is reported as the cause.
        self.shutdown.wait().await;
    }

    /// Waits for a permit to have another log entry in flight. Returns `None` at shutdown.
    async fn acquire_permit(&self) -> Option<OwnedSemaphorePermit> {
        let shutdown = pin!(self.shutdown.wait());
        let place = pin!(self.permits.clone().acquire_owned());
        match RT::select2(shutdown, place).await {
            Select2::Second(place) => place.ok(), // The semaphore is never closed.
            Select2::First(()) => None,
        }
    }

    /// Proposes `commands` to Raft as one log entry. Returns `false` if Raft has stopped.
    async fn propose(
        &self,
        leader: LeaderId,
        timestamp: LogTime,
        commands: Vec<Bytes>,
        replies: Vec<ReplyTo>,
        permit: OwnedSemaphorePermit,
        in_flight_sender: &UnboundedSender<InFlight<RT>>,
    ) -> bool {
        self.stats.batches.observe(commands.len() as u64);
        let entry = EntryBytes(encode_entry(timestamp, commands).into());
        let (responder, outcome) = OneshotResponder::new_pair();
        // Restrict the write to this term, so that an entry from a later term is never reported
        // here.
        let written = self.raft.write(entry).with_leader(leader).responder(responder).await;
        // The receiver lives as long as the batcher.
        let _ = in_flight_sender.send(InFlight { outcome, replies, _permit: permit });
        written.is_ok()
    }
}

/// Returns the maximum number of commands for the next log entry, given `free_slots` free in-flight
/// slots.
fn batch_limit(waiting: usize, free_slots: usize, commands_max: usize) -> usize {
    waiting.div_ceil(free_slots).max(BATCH_TARGET).min(commands_max)
}

fn reject_not_leader(waiting: Vec<Submitted>, leader: Option<NodeId>) {
    for submitted in waiting {
        submitted.reply_to.answer(Answer::unavailable("this node is not the leader", leader));
    }
}

/// Sends each command's response as its log entry completes, in log order.
async fn send_responses<RT: AsyncRuntime>(
    mut in_flight: UnboundedReceiver<InFlight<RT>>,
    stats: Arc<SubmitStats>,
) {
    while let Some(InFlight { outcome, replies, _permit }) = in_flight.recv().await {
        match outcome.await {
            Ok(Ok(written)) => {
                let (index, now) = (written.log_id.index, stats.now());
                // Any reply without a result is dropped, which reports it as unknown.
                for (reply_to, outcome) in replies.into_iter().zip(written.data.0) {
                    let answer = match outcome {
                        Ok(reply) => Answer::Committed { index, reply },
                        Err(rejection) => Answer::refused(index, &rejection),
                    };
                    reply_to.respond_at(now, answer);
                }
            }
            Ok(Err(ClientWriteError::ForwardToLeader(redirect))) => {
                for reply_to in replies {
                    let leader = redirect.leader_id;
                    reply_to.answer(Answer::unavailable(
                        "this node is not currently the leader",
                        leader,
                    ));
                }
            }
            Ok(Err(error)) => {
                let why = error.to_string();
                for reply_to in replies {
                    reply_to.answer(Answer::unknown(&why));
                }
            }
            Err(_) => {
                for reply_to in replies {
                    reply_to.answer(Answer::unknown("Raft has stopped on this node"));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_grow_only_when_backlog_exceeds_pipeline() {
        assert_eq!(batch_limit(1_024, 32, 1_024), BATCH_TARGET);
        assert_eq!(batch_limit(16_384, 32, 1_024), 512);
        assert_eq!(batch_limit(16_384, 1, 1_024), 1_024);
        assert_eq!(batch_limit(1_024, 32, 100), 100, "the operator's setting applies");
    }
}
