//! Failure drills.

use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::{Answer, SteerDrillRequest};
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::DrillCommand,
) -> Result<Response<Answer>, Status> {
    let message = SteerDrillRequest { request, reason, command: Some(command) };
    AdministrationClient::new(channel).steer_drill(on_behalf_of(owner, message)).await
}
