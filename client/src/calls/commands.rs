//! A pipelined command stream to one node. Each command is answered as soon as its outcome is
//! known.

use bytes::Bytes;
use futures::stream;
use proto::api::v1 as api;
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::submit_request::Command;
use tokio::sync::mpsc;
use tonic::transport::Channel;
use tonic::{Response, Status, Streaming};

use crate::connection::Client;
use crate::connection::error::{ClientError, can_retry_elsewhere, failed, format_status};
use crate::connection::outcome::Committed;

/// Maximum number of commands in flight on one stream. At this limit the node applies backpressure.
pub const IN_FLIGHT_MAX: usize = 4_096;
/// Maximum number of commands per message.
const COMMANDS_PER_MESSAGE_MAX: usize = 1_024;
/// Maximum number of messages queued for the connection.
const MESSAGES_WAITING_MAX: usize = 16;

/// A command stream for one principal. The caller must keep at most [`IN_FLIGHT_MAX`] commands in
/// flight.
#[derive(Debug)]
pub struct CommandStream {
    sink: CommandSink,
    outcomes: Outcomes,
}

/// The sending half of a command stream.
#[derive(Debug)]
pub struct CommandSink {
    requests: mpsc::Sender<api::SubmitRequest>,
}

/// The receiving half of a command stream, which yields the commands' outcomes.
#[derive(Debug)]
pub struct Outcomes {
    responses: Streaming<api::SubmitResponse>,
}

impl CommandStream {
    /// Opens a stream to a node.
    pub async fn open(channel: Channel) -> Result<Self, ClientError> {
        let (requests, waiting) = mpsc::channel(MESSAGES_WAITING_MAX);
        let waiting =
            stream::unfold(
                waiting,
                |mut waiting| async move { Some((waiting.recv().await?, waiting)) },
            );
        let responses = CommandsClient::new(channel).submit(waiting).await;
        let responses = responses.map_err(|status| failed(&status))?.into_inner();
        Ok(Self { sink: CommandSink { requests }, outcomes: Outcomes { responses } })
    }

    /// Splits the stream into halves, for sending and receiving concurrently.
    pub fn split(self) -> (CommandSink, Outcomes) {
        (self.sink, self.outcomes)
    }

    /// Sends encoded submissions, each with a tag that identifies its outcome. See
    /// [`CommandSink::send`].
    pub async fn send(
        &self,
        commands: impl IntoIterator<Item = (u64, Bytes)>,
    ) -> Result<(), ClientError> {
        self.sink.send(commands).await
    }

    /// Waits for the next outcomes and returns them with their tags. See [`Outcomes::next`].
    pub async fn next(&mut self) -> Result<Vec<(u64, api::Answer)>, ClientError> {
        self.outcomes.next().await
    }
}

impl CommandSink {
    /// Sends encoded submissions, each with a tag that identifies its outcome. They are applied in
    /// order.
    ///
    /// # Errors
    ///
    /// Fails if the stream has ended. Commands in flight may or may not be applied.
    pub async fn send(
        &self,
        commands: impl IntoIterator<Item = (u64, Bytes)>,
    ) -> Result<(), ClientError> {
        let mut commands = commands.into_iter().map(|(tag, submission)| Command {
            tag,
            submission,
            arrival: false,
            leads: false,
        });
        loop {
            let commands: Vec<_> = commands.by_ref().take(COMMANDS_PER_MESSAGE_MAX).collect();
            if commands.is_empty() {
                return Ok(());
            }
            let sent = self.requests.send(api::SubmitRequest { commands }).await;
            sent.map_err(|_| stream_ended_error("the command stream has closed".to_owned()))?;
        }
    }
}

impl Outcomes {
    /// Waits for the next outcomes and returns them with their tags. Cancel safe.
    ///
    /// # Errors
    ///
    /// See [`CommandSink::send`].
    pub async fn next(&mut self) -> Result<Vec<(u64, api::Answer)>, ClientError> {
        match self.responses.message().await {
            Ok(Some(response)) => {
                let outcomes = response.outcomes.into_iter();
                Ok(outcomes.map(|o| (o.tag, o.answer.unwrap_or_default())).collect())
            }
            Ok(None) => Err(stream_ended_error("the node closed the command stream".to_owned())),
            Err(status) if can_retry_elsewhere(&status) => {
                Err(stream_ended_error(format_status(&status)))
            }
            Err(status) => Err(failed(&status)),
        }
    }
}

impl Client {
    /// Executes one encoded submission as this client's principal.
    ///
    /// Retries on successive nodes until the outcome is known, so the command must be idempotent.
    pub async fn submit(&self, submission: Bytes) -> Result<Committed, ClientError> {
        self.command(|channel| submit(channel, submission.clone())).await
    }
}

/// Sends one command to one node.
async fn submit(channel: Channel, submission: Bytes) -> Result<Response<api::Answer>, Status> {
    let failed = |error: ClientError| Status::unavailable(error.to_string());
    let mut commands = CommandStream::open(channel).await.map_err(failed)?;
    commands.send([(1, submission)]).await.map_err(failed)?;
    let outcomes = commands.next().await.map_err(failed)?;
    let answer = outcomes.into_iter().next().map(|(_, answer)| answer);
    answer.map(Response::new).ok_or_else(|| Status::unavailable("no result was received"))
}

fn stream_ended_error(last: String) -> ClientError {
    ClientError::Unknown { last }
}
