//! Display names of agents, queues and sites.

use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use super::WorkspaceService;
use crate::api::reads::service::{Viewer, page_rows};

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn names(&self, request: api::GetNamesRequest) -> Result<api::Names, Status> {
        let api::GetNamesRequest { agents, queues, sites } = request;
        for ids in [&agents, &queues, &sites] {
            page_rows(u32::try_from(ids.len()).unwrap_or(u32::MAX))?;
        }
        let scan = self.reads.scan(
            Viewer::Unscoped,
            false,
            |_, _| Ok(()),
            move |board, _, ()| api::Names {
                agents: board.names_of_agents(&agents),
                queues: board.names_of_queues(&queues),
                sites: board.names_of_sites(&sites),
            },
        );
        let (_, names) = scan.await?;
        Ok(names)
    }
}
