//! Chat widgets, mailboxes, bots and dialled numbers.

use acd::level;
use proto::api::v1 as api;
use proto::api::v1::channels_client::ChannelsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::level_5::unary_calls;
use crate::calls::older_node::explain_unknown_service;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::ChannelCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitChannelRequest { request, reason, command: Some(command) };
    let answer = ChannelsClient::new(channel).submit(on_behalf_of(owner, message)).await;
    explain_unknown_service(answer, level::CHANNELS)
}

unary_calls! {
    ChannelsClient since level::CHANNELS;
    read_fresh list(api::ListChannelsRequest, 0) -> api::ListChannelsResponse;
    read get_secret(api::GetChannelSecretRequest, 0) -> api::ChannelSecret;
}

impl Fresh for api::ListChannelsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}
