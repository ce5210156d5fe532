//! The `Workforce` service, and the leader's task for automatic rebalancing.
//!
//! Each request forks the state, which does not copy its tables, and then reads records and
//! simulates on a blocking thread. Routing is therefore never delayed.
//!
//! | module | purpose |
//! |---|---|
//! | `inputs` | the fork of the state, and visits, agent states and arrivals from the records |
//! | `cancellation` | stops a query whose request is gone |
//! | `days` | local days, and each day's shifts and forecast |
//! | `rebalancing`, `plan`, `what_if`, `adherence`, `resilience` | one query each |
//! | `single_points` | the failure matrix's verdict, for the metrics |
//! | `rebalancer` | the leader's task |

mod adherence;
mod cancellation;
mod days;
mod inputs;
mod plan;
mod rebalancer;
mod rebalancing;
mod resilience;
mod single_points;
mod what_if;

use std::sync::{Arc, Mutex};

use acd::roles::Role::{Admin, Supervisor};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::workforce_server::{Workforce, WorkforceServer};
use proto::stored::v1::submission::Command as Group;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};
use workforce::rebalance::Advisor;

pub(super) use self::inputs::Inputs;
use self::resilience::ResilienceQuery;
pub(crate) use self::single_points::SinglePoints;
use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied};
use crate::api::auth::permissions::{AccessRule, ApiKeyUse, Method, READERS};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::config::Timing;
use crate::rpc::Routes;
use crate::streams::SessionSection;

const PLANNERS: AccessRule = AccessRule::AnyOf(&[Supervisor, Admin]);

const fn query(path: &'static str) -> Method {
    Method::new(path, READERS, Denied).read_only().api_keys(ApiKeyUse::Always)
}

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Workforce/Submit", PLANNERS, Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    query("/quorumcall.api.v1.Workforce/GetRebalancing"),
    query("/quorumcall.api.v1.Workforce/GetPlan"),
    query("/quorumcall.api.v1.Workforce/GetWhatIf"),
    query("/quorumcall.api.v1.Workforce/GetAdherence"),
    query("/quorumcall.api.v1.Workforce/GetResilience"),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_rebalancing_moved_agents",
        help: "Number of agents in the automatic moves that are in effect.",
        read: |centre| centre.automatically_moved(),
    },
    StateGauge {
        name: "quorumcall_rebalancing_last_move_id",
        help: "Id of the latest automatic move. It increases by one for each new move.",
        read: |centre| centre.automatic_moves().last().map_or(0, |last| last.id as usize),
    },
    StateGauge {
        name: "quorumcall_scheduled_agents",
        help: "Number of agents who have a schedule.",
        read: |centre| centre.schedules().iter().len(),
    },
];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(rebalancer::run(node.clone()))));
    let server = WorkforceServer::new(WorkforceService {
        reads: context.reads.clone(),
        administration: context.administration.clone(),
        timing: context.timing,
        advisor: Arc::default(),
        live_permit: Arc::new(Semaphore::new(1)),
        planning_permit: Arc::new(Semaphore::new(1)),
    });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct WorkforceService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    timing: Timing,
    /// This node's latest advice and prediction errors.
    advisor: Arc<Mutex<Advisor>>,
    /// Each query occupies a core for up to seconds. Planners must not delay an operator's
    /// recommendation, so they have their own permit.
    live_permit: Arc<Semaphore>,
    planning_permit: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> WorkforceService<RT> {
    /// Runs `query` on a blocking thread, with a fork of the state. Returns the fork's freshness,
    /// whether records may be missing, and the result.
    async fn run<Q: Send + 'static, T: Send + 'static>(
        &self,
        permit: &Arc<Semaphore>,
        message: Request<Q>,
        query: impl FnOnce(&Inputs, Q) -> Result<T, Status> + Send + 'static,
    ) -> Result<(Option<api::Freshness>, bool, T), Status> {
        let caller = authenticated_caller(&message)?;
        let permit = ReadsService::<RT>::acquire_permit(permit).await?;
        let (freshness, inputs) =
            self.reads.read_current_state(Viewer::Caller(&caller.principal), |centre, _| {
                Ok(Inputs::fork(self.reads.node(), centre))
            })?;
        let answer = inputs.cancellation.clone().run_blocking::<RT, _>(move || {
            let _permit = permit;
            query(&inputs, message.into_inner()).map(|answer| (inputs.is_incomplete(), answer))
        });
        let (incomplete, answer) = answer.await?;
        Ok((Some(freshness), incomplete, answer))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Workforce for WorkforceService<RT> {
    async fn submit(
        &self,
        message: Request<api::SubmitWorkforceRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitWorkforceRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Workforce);
        self.administration.administer_checked(caller, request, reason, command, None).await
    }

    async fn get_rebalancing(
        &self,
        message: Request<api::GetRebalancingRequest>,
    ) -> Result<Response<api::GetRebalancingResponse>, Status> {
        if message.get_ref().moves_only {
            let caller = authenticated_caller(&message)?;
            let viewer = Viewer::Caller(&caller.principal);
            let (freshness, answer) = self.reads.read_current_state(viewer, |centre, _| {
                Ok(api::GetRebalancingResponse {
                    automatic: centre.rebalancing_rules().is_some_and(|rules| rules.automatic),
                    moves: centre.automatic_moves().to_vec(),
                    ..Default::default()
                })
            })?;
            let freshness = Some(freshness);
            return Ok(Response::new(api::GetRebalancingResponse { freshness, ..answer }));
        }
        let answer = self.run(&self.live_permit, message, rebalancing::query(self.advisor.clone()));
        let (freshness, incomplete, answer) = answer.await?;
        Ok(Response::new(api::GetRebalancingResponse { freshness, incomplete, ..answer }))
    }

    async fn get_plan(
        &self,
        message: Request<api::GetPlanRequest>,
    ) -> Result<Response<api::GetPlanResponse>, Status> {
        let answer = self.run(&self.planning_permit, message, plan::respond);
        let (freshness, incomplete, answer) = answer.await?;
        Ok(Response::new(api::GetPlanResponse { freshness, incomplete, ..answer }))
    }

    async fn get_what_if(
        &self,
        message: Request<api::GetWhatIfRequest>,
    ) -> Result<Response<api::GetWhatIfResponse>, Status> {
        let answer = self.run(&self.planning_permit, message, what_if::respond::<RT>);
        let (freshness, incomplete, answer) = answer.await?;
        Ok(Response::new(api::GetWhatIfResponse { freshness, incomplete, ..answer }))
    }

    async fn get_adherence(
        &self,
        message: Request<api::GetAdherenceRequest>,
    ) -> Result<Response<api::GetAdherenceResponse>, Status> {
        let answer = self.run(&self.planning_permit, message, adherence::respond);
        let (freshness, incomplete, answer) = answer.await?;
        Ok(Response::new(api::GetAdherenceResponse { freshness, incomplete, ..answer }))
    }

    async fn get_resilience(
        &self,
        message: Request<api::GetResilienceRequest>,
    ) -> Result<Response<api::GetResilienceResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?.principal, *message.get_ref());
        let cluster = self.reads.cluster(&caller, api::GetClusterRequest::default()).await?.cluster;
        let topology = resilience::topology(&cluster.unwrap_or_default(), self.timing);
        let inventories = self.reads.data_inventories();
        let reports = &self.reads.node().own_vitals().service_reports;
        let heartbeats = reports.current();
        let (_, (query, overdue_gateways, backup_weaknesses)) =
            self.reads.read_current_state(Viewer::Caller(&caller), |centre, _| {
                let query = ResilienceQuery::new(request, centre, topology, inventories, reports)?;
                let overdue = resilience::overdue_gateways(centre, &heartbeats);
                Ok((query, overdue, super::automatic_backups::problems(centre)))
            })?;
        let permit = if request.critical_only { &self.live_permit } else { &self.planning_permit };
        let answer = self.run(permit, message.map(|_| query), resilience::respond);
        let (freshness, incomplete, answer) = answer.await?;
        Ok(Response::new(api::GetResilienceResponse {
            freshness,
            incomplete,
            overdue_gateways,
            backup_weaknesses,
            ..answer
        }))
    }
}
