//! Rebalancing, staffing plans, what-ifs and schedules.

use proto::api::v1 as api;
use proto::api::v1::workforce_client::WorkforceClient;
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
    command: stored::WorkforceCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitWorkforceRequest { request, reason, command: Some(command) };
    explain_missing_service(
        WorkforceClient::new(channel).submit(on_behalf_of(owner, message)).await,
    )
}

queries!(
    WorkforceClient, splits_deadline: false;
    get_rebalancing(GetRebalancingRequest) -> GetRebalancingResponse,
    get_plan(GetPlanRequest) -> GetPlanResponse,
    get_what_if(GetWhatIfRequest) -> GetWhatIfResponse,
    get_adherence(GetAdherenceRequest) -> GetAdherenceResponse
);

queries!(
    WorkforceClient since 6, splits_deadline: false;
    get_resilience(GetResilienceRequest) -> GetResilienceResponse
);
