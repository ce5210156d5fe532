//! The connection through which a plan is read and sent.

use acd::codec::command_to_stored;
use acd::command::Command;
use acd::ids::RequestId;
use acd::text::Label;
use client::{Bearer, Client, ClientError, Committed, Question, administer_at};
use tonic::Request;

/// A connection to a cluster, with the credentials that authorise its requests.
#[derive(Clone)]
pub struct Cluster {
    client: Client,
    /// The user or API key for which a gateway acts. `None` means the client's own certificate.
    owner: Option<Bearer>,
}

/// A sent command's request id and the cluster's reply.
pub(super) struct SentCommand {
    pub request: RequestId,
    pub reply: Result<Committed, ClientError>,
}

impl Cluster {
    /// Acts as the client's own principal.
    pub fn new(client: Client) -> Self {
        Self { client, owner: None }
    }

    /// Acts on behalf of `owner`. The commands form one action in the audit log.
    pub fn on_behalf_of(client: Client, owner: Bearer) -> Self {
        Self { client: client.for_one_act(), owner: Some(owner) }
    }

    pub(super) fn client(&self) -> &Client {
        &self.client
    }

    pub(super) fn request<T>(&self, message: T) -> Request<T> {
        match &self.owner {
            Some(owner) => owner.request(message),
            None => Request::new(message),
        }
    }

    pub(crate) async fn query<Q: Question>(&self, query: Q) -> Result<Q::Answer, ClientError> {
        match &self.owner {
            Some(owner) => self.client.ask_for(owner, query).await,
            None => self.client.ask(query).await,
        }
    }

    /// Sends an administrative command with a new request id.
    pub(super) async fn send(&self, command: Command, reason: Option<&Label>) -> SentCommand {
        let reason = reason.map(Label::as_str);
        let (id, reply) = match (&self.owner, command_to_stored(&command).command) {
            (Some(owner), Some(command)) => {
                let request = self.client.new_request().await;
                let send = |channel| {
                    let reason = reason.map(str::to_owned);
                    administer_at(channel, Some(owner), request.clone(), reason, command.clone())
                };
                (request.id.clone(), self.client.command(send).await)
            }
            (None, _) => self.client.administer_traced(&command, reason).await,
            (Some(_), None) => unreachable!("every command has a stored form"),
        };
        let request = RequestId(id.iter().fold(0, |id, byte| id << 8 | u128::from(*byte)));
        SentCommand { request, reply }
    }
}
