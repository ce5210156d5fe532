//! Score cards, quality policies and reviews.

use proto::api::v1 as api;
use proto::api::v1::quality_client::QualityClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::calls::query::Question;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};

/// Maximum size of a response: a page of 500 calibrations with 16 evaluations each.
const RESPONSE_BYTES_MAX: usize = 32 << 20;

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::QualityCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitQualityRequest { request, reason, command: Some(command) };
    QualityClient::new(channel).submit(on_behalf_of(owner, message)).await
}

macro_rules! questions {
    ($($method:ident($request:ident) -> $response:ident;)+) => {$(
        impl Question for api::$request {
            type Answer = api::$response;

            $crate::calls::query::boxed_put!(|query: api::$request, client, owner| {
                let read = |channel| {
                    let request = on_behalf_of(owner, Clone::clone(&query));
                    let mut service =
                        QualityClient::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX);
                    async move { service.$method(request).await }
                };
                client.for_long_query().read_fresh(read).await
            });
        }

        impl Fresh for api::$response {
            fn freshness(&self) -> Option<&api::Freshness> {
                self.freshness.as_ref()
            }
        }
    )+};
}

questions! {
    get_config(GetQualityConfigRequest) -> GetQualityConfigResponse;
    list_reviews(ListReviewsRequest) -> ListReviewsResponse;
    get_review(GetReviewRequest) -> GetReviewResponse;
    get_report(GetQualityReportRequest) -> GetQualityReportResponse;
}
