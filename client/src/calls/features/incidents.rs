//! Incidents.

use proto::api::v1 as api;
use proto::api::v1::incidents_client::IncidentsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::level_5::{explain_missing_service, queries};
use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::IncidentCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitIncidentRequest { request, reason, command: Some(command) };
    explain_missing_service(
        IncidentsClient::new(channel).submit(on_behalf_of(owner, message)).await,
    )
}

queries!(
    IncidentsClient, splits_deadline: false;
    list(ListIncidentsRequest) -> ListIncidentsResponse,
    get(GetIncidentRequest) -> GetIncidentResponse
);
