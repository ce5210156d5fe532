//! The `Incidents` service, and the tasks that report and record incidents.
//!
//! | module | purpose |
//! |---|---|
//! | `queries` | lists and details, from the state, the audit log and this node's observations |
//! | `recorder` | the leader's task: reports breaches, and records settled incidents |
//! | `observer` | every node's task: keeps periods without a quorum on disk, and reports them |
//! | `analysis` | loads the inputs of an incident's analysis |
//! | `cause`, `samples` | the likely cause; figures from dashboard snapshots |
//! | `audit_entries` | recorded incidents, notes and changes in the audit log |

mod analysis;
mod audit_entries;
mod cause;
mod observer;
mod queries;
mod recorder;
mod samples;

use std::sync::Arc;

use acd::level;
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Operator, Supervisor};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::incidents_server::{Incidents, IncidentsServer};
use proto::stored::v1::submission::Command as Group;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use self::queries::IncidentReader;
use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered};
use crate::api::auth::permissions::{
    AUDITOR_ROLES, AccessRule, ApiKeyUse, Method, READERS, scope_of,
};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::errors;
use crate::rpc::{Caller, Routes};
use crate::streams::SessionSection;

/// Maximum number of concurrent reads. An open incident's analysis decodes about 90 dashboard
/// snapshots.
const CONCURRENT_READS_MAX: usize = 2;
const ANNOTATORS: AccessRule = AccessRule::AnyOf(&[Supervisor, Operator, Admin]);

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Incidents/Submit", ANNOTATORS, Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Incidents/List", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Incidents/Get", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_incidents_open",
        help: "Number of open incidents.",
        read: |centre| centre.unrecorded_incidents().filter(|it| it.ended_ms.is_none()).count(),
    },
    StateGauge {
        name: "quorumcall_incident_last_id",
        help: "Id of the latest incident. It increases by one for each new incident.",
        read: |centre| centre.last_incident_id() as usize,
    },
];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(observer::run(node.clone()))));
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(recorder::run(node.clone()))));
    let server = IncidentsServer::new(IncidentsService {
        reads: context.reads.clone(),
        administration: context.administration.clone(),
        read_permits: Arc::new(Semaphore::new(CONCURRENT_READS_MAX)),
    });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct IncidentsService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    read_permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> IncidentsService<RT> {
    /// Runs `query` on a blocking thread, with the caller's view of the incidents.
    async fn read<T: Send + 'static>(
        &self,
        caller: &Caller,
        linearizable: bool,
        query: impl FnOnce(IncidentReader<RT>) -> Result<T, Status> + Send + 'static,
    ) -> Result<(Option<api::Freshness>, T), Status> {
        self.reads.read_barrier(linearizable).await?;
        let permit = ReadsService::<RT>::acquire_permit(&self.read_permits).await?;
        let (node, principal) = (self.reads.node(), &caller.principal);
        let now_ms = node.local_log_time().0;
        let (freshness, reader) =
            self.reads.read_current_state(Viewer::Caller(principal), |centre, scope| {
                let (now, needs) = (centre.version(), level::INCIDENTS);
                if now < needs {
                    let why = Rejection::NeedsUpgrade { now, needs };
                    return Err(errors::failed_precondition(errors::rejection(&why)));
                }
                let auditor = scope_of(centre, principal, AUDITOR_ROLES);
                let provisional = observer::provisional(centre, &node.observations().all(), now_ms);
                Ok(IncidentReader {
                    node: node.clone(),
                    now_ms,
                    scope: scope.clone(),
                    can_read_audit: auditor.is_ok_and(|scope| scope.is_everything()),
                    is_island: centre.island().is_some(),
                    unrecorded: centre.unrecorded_incidents().cloned().chain(provisional).collect(),
                })
            })?;
        let answer = RT::spawn_blocking(move || {
            let _permit = permit;
            query(reader)
        });
        let answer = answer.await.map_err(errors::internal)??;
        Ok((Some(freshness), answer))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Incidents for IncidentsService<RT> {
    async fn submit(
        &self,
        message: Request<api::SubmitIncidentRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitIncidentRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Incident);
        self.administration.administer_checked(caller, request, reason, command, None).await
    }

    async fn list(
        &self,
        message: Request<api::ListIncidentsRequest>,
    ) -> Result<Response<api::ListIncidentsResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        let read = self.read(&caller, request.linearizable, move |reader| reader.list(request));
        let (freshness, response) = read.await?;
        Ok(Response::new(api::ListIncidentsResponse { freshness, ..response }))
    }

    async fn get(
        &self,
        message: Request<api::GetIncidentRequest>,
    ) -> Result<Response<api::GetIncidentResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::GetIncidentRequest { linearizable, incident } = message.into_inner();
        let read = self.read(&caller, linearizable, move |reader| reader.get(incident));
        let (freshness, response) = read.await?;
        Ok(Response::new(api::GetIncidentResponse { freshness, ..response }))
    }
}
