//! The health of gateways and external services.

use std::time::Duration;

use acd::level;
use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::services_client::ServicesClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::level_5::unary_calls;
use crate::calls::older_node::{explain_unknown_query, explain_unknown_service};
use crate::calls::query::{Question, boxed_put};
use crate::connection::error::ClientError;
use crate::connection::response_freshness::Fresh;
use crate::connection::{ANSWER_BYTES_MAX, Client};
use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::ServiceHealthCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitServiceHealthRequest { request, reason, command: Some(command) };
    let answer = ServicesClient::new(channel).submit(on_behalf_of(owner, message)).await;
    explain_unknown_service(answer, level::SERVICE_HEALTH)
}

impl Question for api::ListServicesRequest {
    type Answer = api::ListServicesResponse;

    boxed_put!(|query: api::ListServicesRequest, client, owner| {
        let list = |channel: Channel| {
            let mut node = ServicesClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX);
            let request = on_behalf_of(owner, query);
            async move { node.list(request).await }
        };
        client
            .read_fresh(list)
            .await
            .map_err(|error| explain_unknown_query(error, level::SERVICE_HEALTH))
    });
}

unary_calls! {
    ServicesClient since level::CALL_PRIVACY;
    read get_lookup_secret(api::GetLookupSecretRequest, 0) -> api::LookupSecret;
    read get_ticket_key(api::GetTicketKeyRequest, 0) -> api::TicketKey;
}

impl Fresh for api::ListServicesResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Client {
    /// Sends a gateway's heartbeat to every node, and returns whether the leader acknowledged it
    /// within `timeout`.
    ///
    /// # Errors
    ///
    /// Fails if a node rejects the heartbeat and none accepts it. Unreachable nodes and nodes of
    /// earlier releases are ignored.
    pub async fn report_services(
        &self,
        report: &api::ReportServicesRequest,
        timeout: Duration,
    ) -> Result<bool, ClientError> {
        let mut calls = Vec::new();
        for (_, channel) in self.nodes() {
            let (mut node, report) = (ServicesClient::new(channel.clone()), report.clone());
            calls.push(tokio::time::timeout(timeout, async move { node.report(report).await }));
        }
        let (mut by_leader, mut rejection) = (None, None);
        for response in join_all(calls).await.into_iter().flatten() {
            match response {
                Ok(response) => by_leader = by_leader.max(Some(response.get_ref().is_leader)),
                Err(status) => {
                    let (code, message) = (status.code(), status.message().to_owned());
                    if matches!(code, Code::PermissionDenied | Code::InvalidArgument) {
                        rejection = Some(ClientError::Failed { code, message });
                    }
                }
            }
        }
        match (by_leader, rejection) {
            (None, Some(error)) => Err(error),
            _ => Ok(by_leader == Some(true)),
        }
    }
}
