//! The test node's island service, whose responses are set by the test.

use acd::command::ClusterCommand;
use acd::ids::{NodeId, SiteId};
use acd::text::Label;
use api::island_status::State;
use api::islands_server::Islands;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::{Request, Response, Status};

use super::server::Service;

/// The epoch of an island started on this node.
const EPOCH: u64 = 0xfeed;

#[tonic::async_trait]
impl Islands for Service {
    async fn get_island(
        &self,
        _: Request<api::GetIslandRequest>,
    ) -> Result<Response<api::GetIslandResponse>, Status> {
        let told = self.inside().boards.island.clone();
        told.map(Response::new).ok_or_else(|| Status::unimplemented("there are no islands here"))
    }

    async fn begin(
        &self,
        request: Request<api::BeginIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        let mut inside = self.inside();
        let Some(told) = &mut inside.boards.island else {
            return Err(Status::unimplemented("there are no islands here"));
        };
        let node = NodeId(told.node);
        let island = stored::Island { epoch: EPOCH, site: told.site.clone(), ..Default::default() };
        let state = State::Serves.into();
        let status = api::IslandStatus { island: Some(island), state, ..Default::default() };
        told.island = Some(status.clone());
        let isolated = ClusterCommand::Isolated { epoch: EPOCH, node };
        inside.commands.push((isolated.into(), reason(request.into_inner().reason)));
        Ok(Response::new(status))
    }

    async fn end(
        &self,
        request: Request<api::EndIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        let api::EndIslandRequest { epoch, reason: why, .. } = request.into_inner();
        let mut inside = self.inside();
        let told = inside.boards.island.as_mut();
        let site = told.as_ref().and_then(|told| SiteId::new(&told.site).ok());
        let status = told.and_then(|told| told.island.as_mut());
        let is_it = |status: &&mut api::IslandStatus| {
            status.island.as_ref().is_some_and(|island| island.epoch == epoch)
        };
        let known = status.filter(is_it).zip(site);
        let (status, site) = known.ok_or_else(|| Status::not_found("no such island"))?;
        status.set_state(State::Ended);
        let status = status.clone();
        inside.commands.push((ClusterCommand::EndIsland { site }.into(), reason(why)));
        Ok(Response::new(status))
    }
}

fn reason(text: Option<String>) -> Option<Label> {
    text.and_then(|text| Label::new(&text).ok())
}
