//! Data for the agent workspace beyond the session: screen pops, daily statistics, transfer
//! targets, contact search, reassigned contacts, canned replies and display names.

mod csat_scores;
mod daily_stats;
mod names;
mod own_queues;
mod reassigned;
mod screen_pop;
mod search;
mod targets;

use std::sync::Arc;

use acd::ids::{AgentId, QueueId};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::seat_server::Seat;
use storage::records::RecordStore;
use tonic::{Request, Response, Status};

use self::daily_stats::DailyStatsCache;
use self::own_queues::QueueOverviewCache;
use super::common::intake::{authenticated_caller, caller};
use super::reads::service::{ReadsService, Viewer, malformed, not_found_status};
use crate::island::HostResources;

pub(super) struct WorkspaceService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    records: Arc<RecordStore>,
    /// If this node serves a site in island mode, its host node's resources, which provide the
    /// records from before the partition.
    island_host: Option<HostResources>,
    queue_overview: QueueOverviewCache<RT::Instant>,
    stats_cache: DailyStatsCache<RT::Instant>,
}

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub fn new(
        reads: ReadsService<RT>,
        records: Arc<RecordStore>,
        island_host: Option<HostResources>,
    ) -> Self {
        let queue_overview = QueueOverviewCache::default();
        Self {
            reads,
            records,
            island_host,
            queue_overview,
            stats_cache: DailyStatsCache::default(),
        }
    }
}

/// Returns the calling agent.
fn calling_agent<T>(request: &Request<T>) -> Result<AgentId, Status> {
    AgentId::new(caller(request)?.as_str()).map_err(malformed)
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Seat for WorkspaceService<RT> {
    async fn get_card(
        &self,
        request: Request<api::GetCardRequest>,
    ) -> Result<Response<api::Card>, Status> {
        self.screen_pop(calling_agent(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn get_day(
        &self,
        request: Request<api::GetDayRequest>,
    ) -> Result<Response<api::Day>, Status> {
        self.daily_stats(calling_agent(&request)?).await.map(Response::new)
    }

    async fn list_targets(
        &self,
        request: Request<api::ListTargetsRequest>,
    ) -> Result<Response<api::Targets>, Status> {
        self.targets(calling_agent(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_own_queues(
        &self,
        request: Request<api::ListOwnQueuesRequest>,
    ) -> Result<Response<api::OwnQueues>, Status> {
        self.own_queues(calling_agent(&request)?).await.map(Response::new)
    }

    async fn find_contacts(
        &self,
        request: Request<api::FindContactsRequest>,
    ) -> Result<Response<api::FoundContacts>, Status> {
        let (caller, agent) = (authenticated_caller(&request)?, calling_agent(&request)?);
        self.search(&caller, agent, request.into_inner().customer).await.map(Response::new)
    }

    async fn list_canned_replies(
        &self,
        request: Request<api::ListCannedRepliesRequest>,
    ) -> Result<Response<api::CannedReplies>, Status> {
        let id = QueueId::new(&request.get_ref().queue).map_err(malformed)?;
        let read = self.reads.read_state(Viewer::Unscoped, false, |centre, _| {
            let queue = centre.queue(&id).ok_or_else(|| not_found_status("queue", id.as_str()))?;
            Ok(queue.treatment.canned_replies.clone())
        });
        let (_, replies) = read.await?;
        Ok(Response::new(api::CannedReplies { replies: replies.as_slice().to_vec() }))
    }

    async fn get_returned(
        &self,
        request: Request<api::GetReturnedRequest>,
    ) -> Result<Response<api::Returned>, Status> {
        self.reassigned_contact(calling_agent(&request)?, request.into_inner())
            .await
            .map(Response::new)
    }

    async fn get_names(
        &self,
        request: Request<api::GetNamesRequest>,
    ) -> Result<Response<api::Names>, Status> {
        self.names(request.into_inner()).await.map(Response::new)
    }
}
