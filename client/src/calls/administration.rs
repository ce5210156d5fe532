//! Administrative commands, each sent through its gRPC method.

use std::sync::{Mutex, PoisonError};

use acd::codec::command_to_stored;
use acd::command::{ClusterCommand, Command, LeaderChoice};
use acd::config::PhoneName;
use acd::ids::{ContactId, SiteId};
use bytes::Bytes;
use futures::future::BoxFuture;
use proto::api::v1 as api;
use proto::api::v1::administration_client::AdministrationClient;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::features;
use super::older_node::explain_unknown_command;
use crate::connection::clock::REQUEST_TOO_OLD;
use crate::connection::error::ClientError;
use crate::connection::outcome::{Committed, Outcome, outcome};
use crate::connection::{Client, reads};
use crate::secrets::bearer::{Bearer, on_behalf_of};

const NOT_ADMIN_COMMAND: &str = "not an administrative command";

impl Client {
    /// Transfers leadership to another node, like [`transfer_leader_as`](Self::transfer_leader_as)
    /// but with a new request id.
    pub async fn transfer_leader(
        &self,
        to: &LeaderChoice,
        reason: Option<&str>,
    ) -> Result<(Committed, Option<u64>), ClientError> {
        self.transfer_leader_as(self.new_request().await, to, reason).await
    }

    /// Transfers leadership to another node. Also returns the new leader, if the responding node
    /// knows it.
    ///
    /// Retries until the outcome is known. A node that receives a retry performs only the remaining
    /// steps.
    pub async fn transfer_leader_as(
        &self,
        request: stored::Request,
        to: &LeaderChoice,
        reason: Option<&str>,
    ) -> Result<(Committed, Option<u64>), ClientError> {
        let command = ClusterCommand::TransferLeader { to: to.clone(), stays: None };
        let Some(Group::Cluster(stored::ClusterCommand {
            command: Some(stored::cluster_command::Command::TransferLeader(transfer)),
        })) = command_to_stored(&command.into()).command
        else {
            return Err(not_administrative());
        };
        let id = request.id.clone();
        let (request, reason) = (Some(self.attach_elevation(request)), reason.map(str::to_owned));
        let rpc_request = api::TransferLeaderRequest { request, reason, to: transfer.to };
        let leader = Mutex::new(None);
        let sent = self
            .command(|channel| {
                let (rpc_request, leader) = (rpc_request.clone(), &leader);
                async move {
                    let answer =
                        AdministrationClient::new(channel).transfer_leader(rpc_request).await?;
                    let answer = answer.into_inner();
                    *leader.lock().unwrap_or_else(PoisonError::into_inner) = answer.leader;
                    Ok(Response::new(answer.answer.unwrap_or_default()))
                }
            })
            .await;
        let committed = self.look_up_outcome(id, sent).await?;
        Ok((committed, leader.into_inner().unwrap_or_else(PoisonError::into_inner)))
    }

    /// Finalises a rolling upgrade by raising the feature level to `to`.
    ///
    /// Retries until the outcome is known. Retries are idempotent.
    pub async fn finalize_upgrade(
        &self,
        to: u32,
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let (request, reason) = (Some(self.attach_elevation(request)), reason.map(str::to_owned));
        let rpc_request = api::FinalizeUpgradeRequest { request, reason, to };
        self.command(|channel| {
            let rpc_request = rpc_request.clone();
            async move { AdministrationClient::new(channel).finalize_upgrade(rpc_request).await }
        })
        .await
    }

    /// Plays a contact's recording to a phone at `site`, which defaults to the recording's site.
    ///
    /// Retries until the outcome is known. Retries are idempotent.
    pub async fn play_recording(
        &self,
        contact: &ContactId,
        phone: &PhoneName,
        site: Option<&SiteId>,
        request: stored::Request,
        reason: &str,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let rpc_request = api::PlayRecordingRequest {
            request: Some(self.attach_elevation(request)),
            reason: Some(reason.to_owned()),
            contact: contact.as_str().to_owned(),
            phone: phone.as_str().to_owned(),
            site: site.map(|site| site.as_str().to_owned()),
        };
        let sent = self.command(|channel| {
            let rpc_request = rpc_request.clone();
            async move { AdministrationClient::new(channel).play_recording(rpc_request).await }
        });
        self.look_up_outcome(id, sent.await).await
    }

    /// Erases a customer's data.
    ///
    /// Retries until the outcome is known. Retries are idempotent.
    pub async fn erase_customer(
        &self,
        customer: &str,
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let rpc_request = api::EraseCustomerRequest {
            request: Some(self.attach_elevation(request)),
            reason: reason.map(str::to_owned),
            customer: customer.to_owned(),
        };
        let sent = self.command(|channel| {
            let rpc_request = rpc_request.clone();
            async move { AdministrationClient::new(channel).erase_customer(rpc_request).await }
        });
        self.look_up_outcome(id, sent.await).await
    }

    /// Executes an administrative command, like [`administer_as`](Self::administer_as) but with a
    /// new request id.
    pub async fn administer(
        &self,
        command: &Command,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        self.administer_traced(command, reason).await.1
    }

    /// Executes an administrative command like [`administer`](Self::administer), and also returns
    /// the request id, which identifies the command in the audit log and to
    /// [`outcome_of`](Self::outcome_of).
    pub async fn administer_traced(
        &self,
        command: &Command,
        reason: Option<&str>,
    ) -> (Bytes, Result<Committed, ClientError>) {
        let request = self.new_request().await;
        let id = request.id.clone();
        match self.administer_as(request, command, reason).await {
            // Clients may have advanced log time by more than ten minutes since it was last read.
            Err(ClientError::Refused { code, .. }) if code == REQUEST_TOO_OLD => {
                self.clock.reset();
                let request = self.new_request().await;
                (request.id.clone(), self.administer_as(request, command, reason).await)
            }
            sent => (id, sent),
        }
    }

    /// Executes an administrative command as this client's principal.
    ///
    /// Retries with the same request until the outcome is known; the cluster applies the command
    /// only once. If the deadline passes, the client looks up the outcome once by request id.
    ///
    /// Accepts only administrative commands: those for sites, identities, operations, configuration
    /// and features, and supervisor actions on agents and contacts.
    pub async fn administer_as(
        &self,
        request: stored::Request,
        command: &Command,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let sent = self.send(request, command, reason).await;
        self.look_up_outcome(id, sent).await
    }

    /// Looks up the outcome of request `id` once if `result` says that it was still unknown at the
    /// deadline. Otherwise returns `result` unchanged.
    pub(crate) async fn look_up_outcome(
        &self,
        id: Bytes,
        result: Result<Committed, ClientError>,
    ) -> Result<Committed, ClientError> {
        match result {
            Err(ClientError::Unknown { last }) => match self.outcome_of(id).await {
                Ok(Some(stored_outcome)) => stored_outcome,
                Ok(None) => {
                    let last = format!("{last}; the cluster has no record of the request yet");
                    Err(ClientError::Unknown { last })
                }
                // A failed lookup says nothing about the command's outcome.
                Err(_) => Err(ClientError::Unknown { last }),
            },
            stored_outcome => stored_outcome,
        }
    }

    /// Looks up the outcome of an administrative command by request id.
    ///
    /// Returns `None` if the command has not been applied yet, or was applied more than ten minutes
    /// ago. The log index is not retained and is reported as 0.
    pub async fn outcome_of(
        &self,
        id: Bytes,
    ) -> Result<Option<Result<Committed, ClientError>>, ClientError> {
        let rpc_request = api::GetOutcomeRequest { linearizable: true, id };
        let response = self.read(|channel| {
            let rpc_request = rpc_request.clone();
            async move { reads(channel).get_outcome(rpc_request).await }
        });
        Ok(stored_outcome(response.await?))
    }

    /// Looks up the outcome of an administrative command like [`outcome_of`](Self::outcome_of), on
    /// behalf of the request's owner. Also updates the clock offset used by the next [new
    /// request](Self::new_request).
    pub async fn outcome_for(
        &self,
        owner: &Bearer,
        id: Bytes,
    ) -> Result<Option<Result<Committed, ClientError>>, ClientError> {
        let rpc_request = api::GetOutcomeRequest { linearizable: true, id };
        let response = self.read(|channel| {
            let rpc_request = owner.request(rpc_request.clone());
            async move { reads(channel).get_outcome(rpc_request).await }
        });
        let response = response.await?;
        self.clock.observe(&response);
        Ok(stored_outcome(response))
    }

    async fn send(
        &self,
        request: stored::Request,
        command: &Command,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let (request, reason) = (self.attach_elevation(request), reason.map(str::to_owned));
        let command = command_to_stored(command).command.ok_or_else(not_administrative)?;
        let send = |channel| {
            administer_at(channel, None, request.clone(), reason.clone(), command.clone())
        };
        self.command(send).await
    }
}

/// Sends an administrative command to one node, on behalf of `owner` if given, using the method for
/// the command's group.
///
/// # Errors
///
/// Fails if the node does not respond or the command is not administrative.
pub async fn administer_at(
    channel: Channel,
    owner: Option<&Bearer>,
    request: stored::Request,
    reason: Option<String>,
    command: Group,
) -> Result<Response<api::Answer>, Status> {
    administer_boxed(channel, owner, Some(request), reason, command).await
}

/// Implements [`administer_at`]. The box keeps the calls of all command groups from being compiled
/// again in every calling crate.
fn administer_boxed(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: Group,
) -> BoxFuture<'_, Result<Response<api::Answer>, Status>> {
    macro_rules! by_group {
        ($($group:ident: $method:ident($ask:ident)),+) => {
            match command {
                $(Group::$group(command) => {
                    let ask = api::$ask { request, reason, command: Some(command) };
                    AdministrationClient::new(channel).$method(on_behalf_of(owner, ask)).await
                })+
                other => features::administer(channel, owner, request, reason, other)
                    .await
                    .unwrap_or_else(|| Err(Status::invalid_argument(NOT_ADMIN_COMMAND))),
            }
        };
    }
    Box::pin(async move {
        let sent = stored::AnyCommand { command: Some(command.clone()) };
        let mut response = by_group!(
            Config: configure(ConfigureRequest),
            Site: steer_site(SteerSiteRequest),
            Agent: steer_agent(SteerAgentRequest),
            Contact: steer_contact(SteerContactRequest),
            Identity: steer_identity(SteerIdentityRequest),
            Duty: steer_duty(SteerDutyRequest)
        )?;
        explain_unknown_command(response.get_mut(), sent);
        Ok(response)
    })
}

/// Extracts the stored outcome of a request, or `None` if the cluster does not know it (yet).
fn stored_outcome(response: api::GetOutcomeResponse) -> Option<Result<Committed, ClientError>> {
    match response.answer.map(outcome) {
        Some(Outcome::Final(stored_outcome)) => Some(stored_outcome),
        Some(Outcome::Unknown { .. }) | None => None,
    }
}

fn not_administrative() -> ClientError {
    ClientError::Failed { code: Code::InvalidArgument, message: NOT_ADMIN_COMMAND.to_owned() }
}
