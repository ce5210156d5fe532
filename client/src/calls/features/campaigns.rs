//! Campaigns and requested callbacks. A list is uploaded by asking with each `CallListRows`.

use acd::features::campaigns::limits::PART_BYTES_MAX;
use proto::api::v1 as api;
use proto::api::v1::campaigns_client::CampaignsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::campaign_command::{
    CancelCallback, ReportDial, ReportLine, ReportMachine, ReportTrunk, RequestCallback,
};
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::level_5::{explain_missing_service, unary_calls};
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::CampaignCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitCampaignRequest { request, reason, command: Some(command) };
    explain_missing_service(
        CampaignsClient::new(channel).submit(on_behalf_of(owner, message)).await,
    )
}

unary_calls! {
    CampaignsClient;
    read upload(stored::CallListRows, PART_BYTES_MAX) -> stored::CallListPart;
    read upload_addition(api::UploadAdditionRequest, PART_BYTES_MAX) -> api::UploadAdditionResponse;
    read_fresh list(api::ListCampaignsRequest, 0) -> api::ListCampaignsResponse;
    read list_rows(api::ListCampaignRowsRequest, PART_BYTES_MAX) -> api::ListCampaignRowsResponse;
}

unary_calls! {
    CampaignsClient since acd::level::CAMPAIGN_SAFEGUARDS;
    read refuse(api::RefuseNumbersRequest, PART_BYTES_MAX) -> api::RefuseNumbersResponse;
}

impl Fresh for api::ListCampaignsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Client {
    /// Reports that a predictive line was answered or has failed. Sent by connectors.
    pub async fn report_line(&self, request: &ReportLine) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            let request = request.clone();
            explain_missing_service(CampaignsClient::new(channel).report_line(request).await)
        };
        self.command(send).await
    }

    /// Reports an unanswered call to a customer with its cause. Sent by connectors. Needs feature
    /// level 6.
    pub async fn report_dial(&self, request: &ReportDial) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            let request = request.clone();
            explain_missing_service(CampaignsClient::new(channel).report_dial(request).await)
        };
        self.command(send).await
    }

    /// Reports a detected answering machine. Sent by connectors. Needs feature level 6.
    pub async fn report_machine(&self, request: &ReportMachine) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            explain_missing_service(
                CampaignsClient::new(channel).report_machine(request.clone()).await,
            )
        };
        self.command(send).await
    }

    /// Reports the capacity of a trunk. Sent by connectors. Needs feature level 6.
    pub async fn report_trunk(&self, request: &ReportTrunk) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            explain_missing_service(CampaignsClient::new(channel).report_trunk(*request).await)
        };
        self.command(send).await
    }

    /// Creates a callback that a site's connector dials, on behalf of `owner` if given.
    pub async fn create_callback(
        &self,
        owner: Option<&Bearer>,
        request: &RequestCallback,
    ) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            let request = on_behalf_of(owner, request.clone());
            explain_missing_service(CampaignsClient::new(channel).request_callback(request).await)
        };
        self.command(send).await
    }

    /// Withdraws a callback from [`create_callback`](Self::create_callback).
    pub async fn cancel_callback(
        &self,
        owner: Option<&Bearer>,
        request: &CancelCallback,
    ) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            let request = on_behalf_of(owner, request.clone());
            explain_missing_service(CampaignsClient::new(channel).cancel_callback(request).await)
        };
        self.command(send).await
    }
}
