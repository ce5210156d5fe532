//! The test node's quality service, which lists the score cards and policies of its state.

use api::quality_server::Quality;
use proto::api::v1 as api;
use tonic::{Request, Response, Status};

use crate::server::TestService;

const NO_REVIEWS: &str = "the test node has no reviews";

#[tonic::async_trait]
impl Quality for TestService {
    async fn get_config(
        &self,
        request: Request<api::GetQualityConfigRequest>,
    ) -> Result<Response<api::GetQualityConfigResponse>, Status> {
        let state = self.read(request.get_ref().linearizable).await?;
        Ok(Response::new(api::GetQualityConfigResponse {
            freshness: Some(state.freshness.clone()),
            cards: state.centre.score_cards().cloned().collect(),
            policies: state.centre.quality_policies().cloned().collect(),
            ..Default::default()
        }))
    }

    async fn submit(
        &self,
        _: Request<api::SubmitQualityRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(Status::unimplemented(NO_REVIEWS))
    }

    async fn list_reviews(
        &self,
        _: Request<api::ListReviewsRequest>,
    ) -> Result<Response<api::ListReviewsResponse>, Status> {
        Err(Status::unimplemented(NO_REVIEWS))
    }

    async fn get_review(
        &self,
        _: Request<api::GetReviewRequest>,
    ) -> Result<Response<api::GetReviewResponse>, Status> {
        Err(Status::unimplemented(NO_REVIEWS))
    }

    async fn get_report(
        &self,
        _: Request<api::GetQualityReportRequest>,
    ) -> Result<Response<api::GetQualityReportResponse>, Status> {
        Err(Status::unimplemented(NO_REVIEWS))
    }
}
