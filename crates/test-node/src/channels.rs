//! The test node's `Channels` service, which lists the channels of its state.

use api::channels_server::Channels;
use proto::api::v1 as api;
use tonic::{Request, Response, Status};

use crate::server::TestService;

#[tonic::async_trait]
impl Channels for TestService {
    async fn list(
        &self,
        request: Request<api::ListChannelsRequest>,
    ) -> Result<Response<api::ListChannelsResponse>, Status> {
        let state = self.read(request.get_ref().linearizable).await?;
        let channels = state.centre.channels().map(|channel| api::ChannelStatus {
            config: Some(channel.config.clone()),
            revision: channel.revision.0,
            has_secret: channel.secret.is_some(),
        });
        Ok(Response::new(api::ListChannelsResponse {
            freshness: Some(state.freshness.clone()),
            version: state.centre.channels_version(),
            channels: channels.collect(),
            gateways: Vec::new(),
        }))
    }

    async fn submit(
        &self,
        _: Request<api::SubmitChannelRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(no_secrets())
    }

    async fn set_secret(
        &self,
        _: Request<api::SetChannelSecretRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(no_secrets())
    }

    async fn get_secret(
        &self,
        _: Request<api::GetChannelSecretRequest>,
    ) -> Result<Response<api::ChannelSecret>, Status> {
        Err(no_secrets())
    }
}

fn no_secrets() -> Status {
    Status::unimplemented("the test node stores no secrets")
}
