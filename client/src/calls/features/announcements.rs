//! Supervisor announcements.

use proto::api::v1 as api;
use proto::api::v1::announcements_client::AnnouncementsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::calls::query::Question;
use crate::connection::Client;
use crate::connection::error::ClientError;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::sections::SessionSection;

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::AnnouncementCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitAnnouncementRequest { request, reason, command: Some(command) };
    AnnouncementsClient::new(channel).submit(on_behalf_of(owner, message)).await
}

impl Question for api::ListAnnouncementsRequest {
    type Answer = api::ListAnnouncementsResponse;

    async fn put(
        self,
        client: &Client,
        owner: Option<&Bearer>,
    ) -> Result<Self::Answer, ClientError> {
        let list = |channel| {
            let request = on_behalf_of(owner, self);
            async move { AnnouncementsClient::new(channel).list(request).await }
        };
        client.read_fresh(list).await
    }
}

impl Fresh for api::ListAnnouncementsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl SessionSection for api::AgentAnnouncements {
    const NAME: &'static str = "announcements";
}
