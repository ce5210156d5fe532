//! Forwards commands to the leader over a single stream.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};

use futures::stream;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Select2};
use proto::api::v1::SubmitRequest;
use proto::api::v1::submit_request::Command;
use proto::api::v1::submit_response::Outcome;
use tokio::sync::mpsc;

use super::answer::{Answer, ReplyTo};
use super::inbox::{ShedClass, Submitted};
use super::service::outcome_from_wire;
use crate::errors;
use crate::peers::{MemberDirectory, Peers};
use crate::raft::NodeId;
use crate::rpc::RpcError;
use crate::shutdown::Shutdown;

/// Maximum number of commands waiting to be forwarded to the leader.
const QUEUE_MAX: usize = 8_192;
pub(super) const COMMANDS_PER_MESSAGE_MAX: usize = 1_024;

/// A handle for forwarding commands to the leader. Clones share state.
#[derive(Clone)]
pub struct Forwarder {
    queue: mpsc::Sender<(NodeId, Submitted)>,
}

impl Forwarder {
    /// Spawns the forwarding task, which runs until shutdown.
    pub fn start<RT: AsyncRuntime>(
        peers: Peers<RT>,
        directory: MemberDirectory,
        shutdown: Shutdown,
    ) -> Self {
        let (queue, commands) = mpsc::channel(QUEUE_MAX);
        drop(RT::spawn(forward_commands(commands, peers, directory, shutdown)));
        Self { queue }
    }

    pub(super) fn forward(&self, leader: NodeId, submitted: Submitted) {
        if let Err(error) = self.queue.try_send((leader, submitted)) {
            let (_, refused) = error.into_inner();
            let message = "too many commands are waiting to be forwarded to the leader; try again";
            refused.reply_to.answer(Answer::unavailable(message, Some(leader)));
        }
    }
}

async fn forward_commands<RT: AsyncRuntime>(
    mut commands: mpsc::Receiver<(NodeId, Submitted)>,
    peers: Peers<RT>,
    directory: MemberDirectory,
    shutdown: Shutdown,
) {
    let mut link: Option<LeaderLink> = None;
    loop {
        let next = {
            let shutdown = pin!(shutdown.wait());
            let next = pin!(commands.recv());
            RT::select2(shutdown, next).await
        };
        let Select2::Second(Some((leader, submitted))) = next else { return };
        let usable = link.take().filter(|link| link.leader == leader && link.is_open());
        let open = match usable {
            Some(open) => open,
            None => match LeaderLink::open(&peers, &directory, leader) {
                Some(open) => open,
                None => {
                    let message = "the leader is not in this node's member list";
                    submitted.reply_to.answer(Answer::unavailable(message, Some(leader)));
                    continue;
                }
            },
        };
        open.send(submitted);
        link = Some(open);
    }
}

struct LeaderLink {
    leader: NodeId,
    commands: mpsc::Sender<Command>,
    waiting: Arc<Mutex<PendingReplies>>,
}

#[derive(Default)]
struct PendingReplies {
    last_tag: u64,
    replies: BTreeMap<u64, ReplyTo>,
}

impl LeaderLink {
    fn open<RT: AsyncRuntime>(
        peers: &Peers<RT>,
        directory: &MemberDirectory,
        leader: NodeId,
    ) -> Option<Self> {
        let member = directory.get(leader)?;
        let mut client = peers.commands_client(leader, &member);
        let (commands, queue) = mpsc::channel(QUEUE_MAX);
        let waiting: Arc<Mutex<PendingReplies>> = Arc::default();
        let answered = waiting.clone();
        drop(RT::spawn(async move {
            let why = match client.submit(batch_messages(queue)).await {
                Err(status) => status,
                Ok(response) => {
                    let mut responses = response.into_inner();
                    loop {
                        match responses.message().await {
                            Ok(Some(response)) => deliver_outcomes(&answered, response.outcomes),
                            Ok(None) => {
                                break errors::unavailable(error_text!("submit-stream-ended"));
                            }
                            Err(status) => break status,
                        }
                    }
                }
            };
            let replies = {
                let mut answered = answered.lock().unwrap_or_else(PoisonError::into_inner);
                std::mem::take(&mut answered.replies)
            };
            let message = format!("the connection to the leader was lost: {}", why.message());
            for reply_to in replies.into_values() {
                // If the connection was never established, nothing was sent.
                reply_to.answer(match RpcError::of(&why) {
                    Some(RpcError::Connect { .. }) => Answer::unavailable(&message, Some(leader)),
                    _ => Answer::unknown(&message),
                });
            }
        }));
        Some(Self { leader, commands, waiting })
    }

    fn is_open(&self) -> bool {
        !self.commands.is_closed()
    }

    fn send(&self, submitted: Submitted) {
        let Submitted { submission, class, must_be_first, reply_to } = submitted;
        let tag = {
            let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
            waiting.last_tag += 1;
            let tag = waiting.last_tag;
            waiting.replies.insert(tag, reply_to);
            tag
        };
        let arrival = class == ShedClass::Arrival;
        let sent =
            self.commands.try_send(Command { tag, submission, arrival, leads: must_be_first });
        if sent.is_err() {
            let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(reply_to) = waiting.replies.remove(&tag) {
                let message = "the link to the leader is congested; try again";
                reply_to.answer(Answer::unavailable(message, Some(self.leader)));
            }
        }
    }
}

/// Batches the commands waiting to be forwarded into requests to the leader.
fn batch_messages(queue: mpsc::Receiver<Command>) -> impl futures::Stream<Item = SubmitRequest> {
    stream::unfold(queue, |mut queue| async move {
        let mut commands = Vec::new();
        match queue.recv_many(&mut commands, COMMANDS_PER_MESSAGE_MAX).await {
            0 => None,
            _ => Some((SubmitRequest { commands }, queue)),
        }
    })
}

fn deliver_outcomes(waiting: &Mutex<PendingReplies>, outcomes: Vec<Outcome>) {
    let mut waiting = waiting.lock().unwrap_or_else(PoisonError::into_inner);
    for outcome in outcomes {
        let (tag, answer) = outcome_from_wire(outcome);
        // An unknown tag has already been answered.
        if let Some(reply_to) = waiting.replies.remove(&tag) {
            reply_to.answer(answer);
        }
    }
}
