//! The test node's `Scripts` service, which lists the agent scripts of its state.

use api::scripts_server::Scripts;
use proto::api::v1 as api;
use tonic::{Request, Response, Status};

use crate::server::TestService;

#[tonic::async_trait]
impl Scripts for TestService {
    async fn list_scripts(
        &self,
        request: Request<api::ListScriptsRequest>,
    ) -> Result<Response<api::ListScriptsResponse>, Status> {
        let state = self.read(request.get_ref().linearizable).await?;
        let freshness = Some(state.freshness.clone());
        let scripts = state.centre.scripts().map(Into::into).collect();
        Ok(Response::new(api::ListScriptsResponse { freshness, scripts }))
    }
}
