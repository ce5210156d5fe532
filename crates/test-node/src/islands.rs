//! The test node's island service, whose responses are set by the test.

use acd::command::ClusterCommand;
use acd::ids::{NodeId, SiteId};
use acd::text::Label;
use api::island_status::State;
use api::islands_server::Islands;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::{Request, Response, Status};

use crate::server::TestService;

/// The epoch of an island started on the test node.
const EPOCH: u64 = 0xfeed;

#[tonic::async_trait]
impl Islands for TestService {
    async fn get_island(
        &self,
        _: Request<api::GetIslandRequest>,
    ) -> Result<Response<api::GetIslandResponse>, Status> {
        let response = self.state().canned.island.clone();
        response
            .map(Response::new)
            .ok_or_else(|| Status::unimplemented("there are no islands here"))
    }

    async fn begin(
        &self,
        request: Request<api::BeginIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        let mut inside = self.state();
        let Some(response) = &mut inside.canned.island else {
            return Err(Status::unimplemented("there are no islands here"));
        };
        let node = NodeId(response.node);
        let island =
            stored::Island { epoch: EPOCH, site: response.site.clone(), ..Default::default() };
        let state = State::Serves.into();
        let status = api::IslandStatus { island: Some(island), state, ..Default::default() };
        response.island = Some(status.clone());
        let isolated = ClusterCommand::Isolated { epoch: EPOCH, node };
        inside.commands.push((isolated.into(), reason(request.into_inner().reason)));
        Ok(Response::new(status))
    }

    async fn end(
        &self,
        request: Request<api::EndIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        let api::EndIslandRequest { epoch, reason: why, .. } = request.into_inner();
        let mut inside = self.state();
        let response = inside.canned.island.as_mut();
        let site = response.as_ref().and_then(|response| SiteId::new(&response.site).ok());
        let status = response.and_then(|response| response.island.as_mut());
        let is_match = |status: &&mut api::IslandStatus| {
            status.island.as_ref().is_some_and(|island| island.epoch == epoch)
        };
        let matched = status.filter(is_match).zip(site);
        let (status, site) = matched.ok_or_else(|| Status::not_found("no such island"))?;
        status.set_state(State::Ended);
        let status = status.clone();
        inside.commands.push((ClusterCommand::EndIsland { site }.into(), reason(why)));
        Ok(Response::new(status))
    }
}

fn reason(text: Option<String>) -> Option<Label> {
    text.and_then(|text| Label::new(&text).ok())
}
