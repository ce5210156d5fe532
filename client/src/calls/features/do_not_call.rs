//! The do-not-call list.

use acd::features::do_not_call::limits::PART_NUMBERS_MAX;
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_client::DoNotCallClient;
use proto::stored::v1 as stored;

use super::level_5::{explain_missing_service, unary_calls};
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed};

unary_calls! {
    DoNotCallClient;
    read upload(api::UploadDoNotCallRequest, PART_NUMBERS_MAX * 8) -> stored::Asset;
    read check(api::CheckDoNotCallRequest, 0) -> api::CheckDoNotCallResponse;
    read_fresh list_imports(api::ListDoNotCallImportsRequest, 0) -> api::ListDoNotCallImportsResponse;
}

unary_calls! {
    DoNotCallClient since acd::level::OUTBOUND_GATE;
    read check_transfer(api::CheckTransferRequest, 0) -> api::CheckTransferResponse;
}

impl Fresh for api::ListDoNotCallImportsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Client {
    /// Reports a press of the opt-out key. Sent by connectors. Needs feature level 6.
    pub async fn opt_out(&self, request: &api::OptOutRequest) -> Result<Committed, ClientError> {
        let send = |channel| async move {
            explain_missing_service(DoNotCallClient::new(channel).opt_out(request.clone()).await)
        };
        self.command(send).await
    }

    /// Changes the do-not-call list, on behalf of `owner` if given. Retries apply the change once.
    pub async fn change_do_not_call(
        &self,
        owner: Option<&Bearer>,
        change: Change,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let request = &api::ChangeDoNotCallRequest {
            request: Some(self.attach_elevation(self.new_request().await)),
            reason: reason.map(str::to_owned),
            change: Some(change),
        };
        let send = |channel| async move {
            let request = on_behalf_of(owner, request.clone());
            explain_missing_service(DoNotCallClient::new(channel).change(request).await)
        };
        self.command(send).await
    }
}
