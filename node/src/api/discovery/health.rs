//! Health checks for load balancers. All services of a node have the same status.

use std::collections::BTreeMap;
use std::pin::pin;
use std::time::Duration;

use futures::stream::{self, BoxStream, StreamExt};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::grpc::health::v1::health_check_response::ServingStatus;
use proto::grpc::health::v1::health_server::Health;
use proto::grpc::health::v1::{
    HealthCheckRequest, HealthCheckResponse, HealthListRequest, HealthListResponse,
};
use tonic::{Request, Response, Status};

use super::descriptor::api_descriptor;
use crate::errors;
use crate::node::Node;

/// How often a health watch checks for a quorum, because losing the quorum raises no event.
const QUORUM_CHECK_INTERVAL: Duration = Duration::from_millis(250);

pub(crate) struct HealthService<RT: AsyncRuntime>(pub(crate) Node<RT>);

fn is_served(service: &str) -> bool {
    service.is_empty() || api_descriptor().services().iter().any(|name| name == service)
}

fn response(status: ServingStatus) -> HealthCheckResponse {
    HealthCheckResponse { status: status.into() }
}

fn status<RT: AsyncRuntime>(node: &Node<RT>) -> ServingStatus {
    if node.is_serving() { ServingStatus::Serving } else { ServingStatus::NotServing }
}

/// Waits until the node's health status differs from `last_sent`, and returns it. Returns `None`
/// once the node has shut down.
async fn wait_for_change<RT: AsyncRuntime>(
    node: &Node<RT>,
    last_sent: Option<ServingStatus>,
) -> Option<ServingStatus> {
    let mut metrics = node.raft().metrics();
    loop {
        let mut applied = pin!(node.state().next_applied());
        applied.as_mut().enable();
        // Mark the current value as seen, so that every later change is detected.
        let _ = metrics.borrow_and_update();
        let had_begun = node.streams().is_admitting();
        let mut fence = pin!(node.fence().changed());
        fence.as_mut().enable();
        let now = status(node);
        if Some(now) != last_sent {
            return Some(now);
        }
        if node.state().is_closed() {
            return None;
        }
        let started = async {
            match had_begun {
                true => std::future::pending().await,
                false => node.streams().wait_admitting().await,
            }
        };
        // An error means that the node is shutting down, which also counts as a change.
        let started = pin!(started);
        let timer = pin!(RT::sleep(QUORUM_CHECK_INTERVAL));
        let others = pin!(RT::select3(started, fence, timer));
        RT::select3(applied, metrics.changed(), others).await;
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Health for HealthService<RT> {
    type WatchStream = BoxStream<'static, Result<HealthCheckResponse, Status>>;

    async fn check(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        let service = request.into_inner().service;
        if !is_served(&service) {
            return Err(errors::not_found(error_text!("health-service-unknown")));
        }
        Ok(Response::new(response(status(&self.0))))
    }

    async fn list(
        &self,
        _: Request<HealthListRequest>,
    ) -> Result<Response<HealthListResponse>, Status> {
        let answer = response(status(&self.0));
        let names =
            std::iter::once("").chain(api_descriptor().services().iter().map(|name| &**name));
        let statuses: BTreeMap<_, _> = names.map(|name| (name.to_owned(), answer)).collect();
        Ok(Response::new(HealthListResponse { statuses }))
    }

    async fn watch(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        if !is_served(&request.into_inner().service) {
            let unknown = stream::once(async { Ok(response(ServingStatus::ServiceUnknown)) });
            // The health protocol requires the stream to stay open, since the service may appear
            // later.
            return Ok(Response::new(Box::pin(unknown.chain(stream::pending()))));
        }
        let statuses = stream::unfold((self.0.clone(), None), |(node, last_sent)| async move {
            let now = wait_for_change(&node, last_sent).await?;
            Some((Ok(response(now)), (node, Some(now))))
        });
        Ok(Response::new(Box::pin(statuses)))
    }
}
