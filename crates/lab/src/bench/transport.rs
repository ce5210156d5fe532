//! Transports for one principal's commands and their outcomes: streams or unary calls.

use std::time::Duration;

use bytes::Bytes;
use cli::Failure;
use client::commands::{CommandSink, CommandStream, IN_FLIGHT_MAX};
use client::{Client, ClientError, Identity};
use futures::future::BoxFuture;
use futures::stream::{FuturesUnordered, StreamExt};
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::contacts_client::ContactsClient;
use proto::api::v1::work_client::WorkClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as Contact;
use proto::stored::v1::submission::Command;
use proto::stored::v1::work_command::Command as Work;
use tokio::sync::mpsc;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::failures::call_failed;
use crate::testbed::{Testbed, cluster_failure};

/// The maximum number of RPCs that the benchmark keeps in flight per connection. A node
/// accepts 256.
const CALLS_PER_CONNECTION: u64 = 128;
/// The timeout of a unary RPC, longer than the node's own command timeout.
const CALL_TIMEOUT: Duration = Duration::from_secs(15);

/// A command's tag and the cluster's response to it.
pub(super) type Outcome = (u64, api::Answer);

/// A transport for the commands of one principal.
pub(super) enum Transport {
    /// Streams that share the in-flight commands.
    Streams {
        streams: Vec<(CommandSink, Vec<(u64, Bytes)>)>,
        outcomes: mpsc::UnboundedReceiver<Result<Vec<Outcome>, ClientError>>,
    },
    /// One unary RPC per command, round-robin over the connections.
    Calls {
        connections: Vec<Channel>,
        in_flight: FuturesUnordered<BoxFuture<'static, Result<Outcome, Status>>>,
    },
}

impl Transport {
    /// Opens enough streams to a node for `in_flight` commands.
    pub(super) async fn open_streams(
        client: &Client,
        node: usize,
        in_flight: u64,
    ) -> Result<Self, Failure> {
        // Effectively bounded by the commands in flight, since each response permits only one more.
        let (to, outcomes) = mpsc::unbounded_channel();
        let mut streams = Vec::new();
        for _ in 0..in_flight.div_ceil(IN_FLIGHT_MAX as u64).max(1) {
            let channel =
                client.node(node).ok_or_else(|| cluster_failure(&ClientError::NoEndpoint))?;
            let stream = CommandStream::open(channel).await.map_err(|error| call_failed(&error))?;
            let (sink, mut answers) = stream.split();
            let to = to.clone();
            tokio::spawn(async move {
                loop {
                    let next = answers.next().await;
                    let over = next.is_err();
                    if to.send(next).is_err() || over {
                        return;
                    }
                }
            });
            streams.push((sink, Vec::new()));
        }
        Ok(Self::Streams { streams, outcomes })
    }

    /// Opens enough connections to a node for `in_flight` concurrent unary RPCs.
    pub(super) fn calls(
        testbed: &Testbed,
        identity: &Identity,
        node: usize,
        in_flight: u64,
    ) -> Result<Self, Failure> {
        let count = in_flight.div_ceil(CALLS_PER_CONNECTION).max(1);
        let connection = |_| {
            let channel = testbed.connect(identity)?.node(node);
            channel.ok_or_else(|| cluster_failure(&ClientError::NoEndpoint))
        };
        let connections: Result<_, _> = (0..count).map(connection).collect();
        Ok(Self::Calls { connections: connections?, in_flight: FuturesUnordered::new() })
    }

    /// Queues a command for the next flush.
    pub(super) fn queue(&mut self, tag: u64, principal: &str, command: Command) {
        match self {
            Self::Streams { streams, .. } => {
                let submission = stored::Submission {
                    principal: principal.to_owned(),
                    command: Some(command),
                    ..Default::default()
                };
                let at = (tag % streams.len() as u64) as usize;
                streams[at].1.push((tag, submission.encode_to_vec().into()));
            }
            Self::Calls { connections, in_flight } => {
                let at = (tag % connections.len() as u64) as usize;
                in_flight.push(call(tag, connections[at].clone(), command));
            }
        }
    }

    /// Sends the queued commands.
    pub(super) async fn flush(&mut self) -> Result<(), Failure> {
        if let Self::Streams { streams, .. } = self {
            for (sink, waiting) in streams {
                sink.send(waiting.drain(..)).await.map_err(|error| call_failed(&error))?;
            }
        }
        Ok(())
    }

    /// Waits for at least one outcome. Cancel safe.
    pub(super) async fn next(&mut self) -> Result<Vec<Outcome>, Failure> {
        match self {
            Self::Streams { outcomes, .. } => match outcomes.recv().await {
                Some(outcomes) => outcomes.map_err(|error| call_failed(&error)),
                None => std::future::pending().await,
            },
            Self::Calls { in_flight, .. } => match in_flight.next().await {
                Some(Ok(outcome)) => Ok(vec![outcome]),
                Some(Err(status)) => {
                    let last = format!("{:?}: {}", status.code(), status.message());
                    Err(call_failed(&ClientError::Unknown { last }))
                }
                None => std::future::pending().await,
            },
        }
    }
}

/// Calls the unary method for a command.
fn call(
    tag: u64,
    channel: Channel,
    command: Command,
) -> BoxFuture<'static, Result<Outcome, Status>> {
    let answer = async move {
        match command {
            Command::Contact(stored::ContactCommand {
                command: Some(Contact::Enqueue(payload)),
            }) => ContactsClient::new(channel).enqueue(payload).await,
            Command::Contact(stored::ContactCommand {
                command: Some(Contact::HangUp(payload)),
            }) => ContactsClient::new(channel).hang_up(payload).await,
            Command::Work(stored::WorkCommand { command: Some(Work::Accept(payload)) }) => {
                WorkClient::new(channel).accept(payload).await
            }
            Command::Work(stored::WorkCommand { command: Some(Work::Complete(payload)) }) => {
                WorkClient::new(channel).complete(payload).await
            }
            _ => Err(Status::unimplemented("no workload sends this command")),
        }
    };
    Box::pin(async move {
        let answer = tokio::time::timeout(CALL_TIMEOUT, answer).await;
        let answer =
            answer.map_err(|_| Status::deadline_exceeded("no response before the timeout"))?;
        answer.map(Response::into_inner).map(|answer| (tag, answer))
    })
}
