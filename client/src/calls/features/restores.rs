//! The safeguards that a restore needs, and the work that a restore holds.

use acd::level::SAFE_RESTORES;
use proto::api::v1 as api;
use proto::api::v1::restores_client::RestoresClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use crate::calls::older_node::{explain_unknown_query, explain_unknown_service};
use crate::calls::query::{Question, boxed_put};
use crate::connection::error::ClientError;
use crate::connection::response_freshness::Fresh;
use crate::connection::{ANSWER_BYTES_MAX, Client};
use crate::secrets::bearer::{Bearer, on_behalf_of};

fn node(channel: Channel) -> RestoresClient<Channel> {
    RestoresClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::RestoreCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitRestoreRequest { request, reason, command: Some(command) };
    explain_unknown_service(node(channel).submit(on_behalf_of(owner, message)).await, SAFE_RESTORES)
}

impl Question for api::ListHeldRequest {
    type Answer = api::ListHeldResponse;

    boxed_put!(|query: api::ListHeldRequest, client, owner| {
        let list = |channel: Channel| {
            let request = on_behalf_of(owner, query);
            async move { node(channel).list_held(request).await }
        };
        client.read_fresh(list).await.map_err(|error| explain_unknown_query(error, SAFE_RESTORES))
    });
}

/// The response includes all erasure times and the contents of all assets. It is empty if the node
/// predates safeguards.
impl Question for api::ExportSafeguardsRequest {
    type Answer = api::ExportSafeguardsResponse;

    boxed_put!(|query: api::ExportSafeguardsRequest, client, owner| {
        let linearizable = query.linearizable;
        let mut response = match export(client, owner, query).await {
            Err(ClientError::Failed { code: Code::Unimplemented, .. }) => Default::default(),
            response => response?,
        };
        for asset in std::mem::take(&mut response.assets) {
            let query = api::ExportSafeguardsRequest {
                linearizable,
                asset: Some(asset),
                ..Default::default()
            };
            let content = export(client, owner, query).await?.safeguards.unwrap_or_default().assets;
            response.safeguards.get_or_insert_default().assets.extend(content);
        }
        while let Some(from) = response.next_erasure_time.take() {
            let erasure_times_from = Some(from);
            let query = api::ExportSafeguardsRequest {
                linearizable,
                erasure_times_from,
                ..Default::default()
            };
            let page = export(client, owner, query).await?;
            let times = page.safeguards.unwrap_or_default().erasure_times;
            response.safeguards.get_or_insert_default().erasure_times.extend(times);
            response.next_erasure_time = page.next_erasure_time;
        }
        Ok(response)
    });
}

async fn export(
    client: &Client,
    owner: Option<&Bearer>,
    query: api::ExportSafeguardsRequest,
) -> Result<api::ExportSafeguardsResponse, ClientError> {
    let export = |channel: Channel| {
        let request = on_behalf_of(owner, query.clone());
        async move { node(channel).export_safeguards(request).await }
    };
    client.read_fresh(export).await
}

impl Fresh for api::ListHeldResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Fresh for api::ExportSafeguardsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}
