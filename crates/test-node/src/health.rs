//! The test node's health service.

use std::future::pending;

use futures::stream::Pending;
use proto::grpc::health::v1::health_server::Health;
use proto::grpc::health::v1::{
    HealthCheckRequest, HealthCheckResponse, HealthListRequest, HealthListResponse,
};
use tonic::{Request, Response, Status};

use crate::Fault;
use crate::server::TestService;

#[tonic::async_trait]
impl Health for TestService {
    type WatchStream = Pending<Result<HealthCheckResponse, Status>>;

    async fn check(
        &self,
        _: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        let fault = self.state().fault;
        if fault == Fault::Hangs {
            pending::<()>().await;
        }
        Ok(Response::new(HealthCheckResponse::default()))
    }

    async fn list(
        &self,
        _: Request<HealthListRequest>,
    ) -> Result<Response<HealthListResponse>, Status> {
        Err(Status::unimplemented("no test asks for it"))
    }

    async fn watch(
        &self,
        _: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        Err(Status::unimplemented("no test asks for it"))
    }
}
