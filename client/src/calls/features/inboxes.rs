//! The administration of inboxes.

use proto::api::v1 as api;
use proto::api::v1::inboxes_client::InboxesClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::level_5::{explain_missing_service, unary_calls};
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::ConversationCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitInboxRequest { request, reason, command: Some(command) };
    explain_missing_service(InboxesClient::new(channel).submit(on_behalf_of(owner, message)).await)
}

unary_calls! {
    InboxesClient;
    read_fresh list(api::ListInboxesRequest, 0) -> api::ListInboxesResponse;
}

impl Fresh for api::ListInboxesResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}
