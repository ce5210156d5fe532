//! The `Scripts` service, which lists agent scripts for editors. Agents receive a contact's script
//! with its screen pop.

use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::scripts_server::{Scripts, ScriptsServer};
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::Denied;
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::common::intake::MESSAGE_BYTES_MAX;
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::rpc::Routes;
use crate::streams::SessionSection;

pub(super) const METHODS: &[Method] =
    &[Method::new("/quorumcall.api.v1.Scripts/ListScripts", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always)];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_scripts",
    help: "Number of agent scripts. The limit is 100.",
    read: |centre| centre.scripts().count(),
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = ScriptsServer::new(ScriptsService { reads: context.reads.clone() });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct ScriptsService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Scripts for ScriptsService<RT> {
    async fn list_scripts(
        &self,
        message: Request<api::ListScriptsRequest>,
    ) -> Result<Response<api::ListScriptsResponse>, Status> {
        let api::ListScriptsRequest { linearizable } = message.into_inner();
        let read = self.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            Ok(centre.scripts().cloned().collect::<Vec<_>>())
        });
        let (freshness, scripts) = read.await?;
        let scripts = scripts.iter().map(Into::into).collect();
        Ok(Response::new(api::ListScriptsResponse { freshness: Some(freshness), scripts }))
    }
}
