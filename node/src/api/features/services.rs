//! The `Services` service: gateways' heartbeats, and the health of external services.

use std::time::Duration;

use acd::command::{AccessKind, OperationsCommand, Submission};
use acd::event::SiteState;
use acd::features::service_health::{GatewayHealth, ServiceKind};
use acd::ids::{PrincipalId, SiteId};
use acd::level;
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Gateway, Operator};
use acd::time::LogTime;
use data_encoding::BASE64;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::services_server::{Services, ServicesServer};
use proto::peer::v1::RelayServiceReportRequest;
use proto::stored::v1::submission::Command as Group;
use rand::RngExt;
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::Viewer;
use crate::errors;
use crate::identity::sha256;
use crate::peers::service_reports::{ProcessReport, merge_services};
use crate::raft::NodeId;
use crate::rpc::{Caller, Routes};
use crate::streams::SessionSection;
use crate::submit::{Answer, describe_auth_origin};

const RELAY_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Services/Report", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.Services/List", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Services/Submit", AnyOf(&[Operator, Admin]), Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.Services/GetLookupSecret", AnyOf(&[Admin, Gateway]), Denied),
    Method::new("/quorumcall.api.v1.Services/GetTicketKey", AnyOf(&[Gateway]), Denied),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_services_failing",
        help: "Number of failing external services, counted once per gateway. Excludes the PBX and \
               trunks of a drained site.",
        read: |centre| {
            let count =
                |it: &GatewayHealth| count_failing(it, centre.site(&it.site).map(|it| it.state));
            centre.gateways().map(count).sum()
        },
    },
    StateGauge {
        name: "quorumcall_gateways_silent",
        help: "Number of gateways with a critical gateway-silent alarm.",
        read: |centre| {
            let alarms = centre.alarms().into_iter().filter(|alarm| alarm.critical);
            alarms.filter(|alarm| alarm.id.as_str().starts_with("gateway-silent:")).count()
        },
    },
];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = ServicesServer::new(ServiceHealthApi(context.clone()));
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct ServiceHealthApi<RT: AsyncRuntime>(ServiceContext<RT>);

impl<RT: AsyncRuntime> ServiceHealthApi<RT> {
    fn record(
        &self,
        principal: &PrincipalId,
        report: &api::ReportServicesRequest,
    ) -> Result<(), Rejection> {
        let (node, site) = (&self.0.node, SiteId::new(&report.site)?);
        node.state().view().centre().check_gateway(&site, principal)?;
        node.own_vitals().service_reports.record::<RT>(principal.clone(), report, node.now())
    }

    /// Returns the lookup key, creating it on first use. The audit log records the creation and every
    /// read by an admin, but not the periodic reads of gateways.
    async fn read_lookup_key(&self, caller: Caller) -> Result<u128, Status> {
        let node = &self.0.node;
        let read = {
            let view = node.state().view();
            let centre = view.centre();
            let (now, needs) = (centre.version(), level::CALL_PRIVACY);
            if now < needs {
                let rejection = Rejection::NeedsUpgrade { now, needs };
                return Err(errors::failed_precondition(errors::rejection(&rejection)));
            }
            let is_admin = centre.roles_of(&caller.principal).contains(Admin);
            if let Some(key) = centre.lookup_key().filter(|_| !is_admin) {
                return Ok(key);
            }
            let command = OperationsCommand::Access {
                kind: AccessKind::LookupSecret,
                contact: None,
                filter: Vec::new(),
                count: 1,
                key: centre.lookup_key().is_none().then(|| RT::thread_rng().random()),
                at: LogTime(node.wall_ms()),
            };
            let way = describe_auth_origin(centre, &caller);
            Submission { way, ..Submission::new(caller.principal, command.into()) }
        };
        match node.router().call(&read).await {
            Answer::Committed { .. } => {}
            Answer::Rejected { message, .. } => {
                return Err(errors::failed_precondition(errors::relayed(message)));
            }
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                return Err(errors::unavailable(errors::relayed(message)));
            }
        }
        let key = node.catch_up().await?.centre().lookup_key();
        key.ok_or_else(|| errors::internal("the lookup key is missing after its creation"))
    }

    async fn relay(&self, leader: NodeId, request: RelayServiceReportRequest) {
        let node = &self.0.node;
        let Some(member) = node.directory().get(leader) else { return };
        let mut peer = node.peers().urgent_client(leader, &member);
        // The next heartbeat repeats the report.
        _ = RT::timeout(RELAY_TIMEOUT, peer.relay_service_report(request)).await;
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Services for ServiceHealthApi<RT> {
    async fn get_lookup_secret(
        &self,
        message: Request<api::GetLookupSecretRequest>,
    ) -> Result<Response<api::LookupSecret>, Status> {
        let key = self.read_lookup_key(authenticated_caller(&message)?).await?;
        let secret = sha256(&[b"quorumcall CRM lookups", &key.to_be_bytes()]);
        let secret = format!("whsec_{}", BASE64.encode(&secret));
        Ok(Response::new(api::LookupSecret { secret }))
    }

    /// Derives the key from the lookup key, since learners and their islands lack the CA key. CRMs
    /// get only another derivative.
    async fn get_ticket_key(
        &self,
        message: Request<api::GetTicketKeyRequest>,
    ) -> Result<Response<api::TicketKey>, Status> {
        let key = self.read_lookup_key(authenticated_caller(&message)?).await?;
        let key = sha256(&[b"quorumcall browser tickets", &key.to_be_bytes()]);
        Ok(Response::new(api::TicketKey { key: key.to_vec().into() }))
    }

    async fn report(
        &self,
        message: Request<api::ReportServicesRequest>,
    ) -> Result<Response<api::ReportServicesResponse>, Status> {
        let principal = authenticated_caller(&message)?.principal;
        let (node, report) = (&self.0.node, message.into_inner());
        let recorded = self.record(&principal, &report);
        recorded.map_err(|rejection| errors::invalid_argument(errors::rejection(&rejection)))?;
        let leader = node.freshness().leader.filter(|_| node.has_quorum());
        let is_leader = leader == Some(node.number());
        let is_monitored = node.state().view().centre().version() >= level::SERVICE_HEALTH;
        if let Some(leader) = leader.filter(|_| report.relay && is_monitored && !is_leader) {
            let (principal, report) = (principal.to_string(), Some(report));
            self.relay(leader, RelayServiceReportRequest { principal, report }).await;
        }
        Ok(Response::new(api::ReportServicesResponse { is_leader }))
    }

    async fn list(
        &self,
        message: Request<api::ListServicesRequest>,
    ) -> Result<Response<api::ListServicesResponse>, Status> {
        let linearizable = message.get_ref().linearizable;
        let read = self.0.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            let (now, needs) = (centre.version(), level::SERVICE_HEALTH);
            if now < needs {
                let rejection = Rejection::NeedsUpgrade { now, needs };
                return Err(errors::failed_precondition(errors::rejection(&rejection)));
            }
            Ok(centre.gateways().cloned().collect::<Vec<_>>())
        });
        let (freshness, gateways) = read.await?;
        let mut reports = self.0.node.own_vitals().service_reports.current();
        let gateways = gateways.iter().map(|gateway| {
            gateway_status(gateway, &reports.remove(&gateway.key()).unwrap_or_default())
        });
        let (freshness, gateways) = (Some(freshness), gateways.collect());
        Ok(Response::new(api::ListServicesResponse { freshness, gateways }))
    }

    async fn submit(
        &self,
        message: Request<api::SubmitServiceHealthRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitServiceHealthRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::ServiceHealth);
        self.0.administration.administer(caller, request, reason, command).await
    }
}

/// Counts a gateway's failing services. A site is drained for PBX maintenance, so its telephony is
/// then expected to be down.
fn count_failing(gateway: &GatewayHealth, site: Option<SiteState>) -> usize {
    let is_expected = |kind| {
        site == Some(SiteState::Drained)
            && matches!(kind, ServiceKind::Pbx | ServiceKind::Trunk | ServiceKind::SiteTrunk)
    };
    gateway.services.iter().filter(|it| it.state.is_failing() && !is_expected(it.kind)).count()
}

/// Adds the errors and backlogs in the heartbeats of `processes` to a gateway's replicated health.
fn gateway_status(gateway: &GatewayHealth, processes: &[ProcessReport]) -> api::GatewayStatus {
    let reported = merge_services(processes);
    let services = gateway.services.iter().map(|health| {
        let report = reported.get(&(health.kind, health.name.clone()));
        api::ServiceStatus {
            health: Some(health.into()),
            last_error: report.and_then(|it| it.last_error.as_ref()).map(ToString::to_string),
            backlog: report.and_then(|it| it.backlog),
        }
    });
    api::GatewayStatus {
        principal: gateway.principal.to_string(),
        site: gateway.site.to_string(),
        processes: gateway.processes,
        silent_since_ms: gateway.silent_since.map(|since| since.0),
        services: services.collect(),
    }
}

#[cfg(test)]
mod tests {
    use acd::features::service_health::{ServiceHealth, ServiceName, ServiceState};

    use super::*;

    #[test]
    fn telephony_of_a_drained_site_is_not_counted_as_failing() {
        let (site, principal) = (SiteId::new("kyiv").unwrap(), PrincipalId::new("pbx").unwrap());
        let mut gateway = GatewayHealth::new(site, principal);
        for kind in [ServiceKind::Pbx, ServiceKind::Trunk, ServiceKind::InboxReceive] {
            let name = ServiceName::new("main").unwrap();
            let failing = ServiceHealth::new(kind, name, ServiceState::Credentials, LogTime(0));
            gateway.services.push(failing);
        }
        assert_eq!(count_failing(&gateway, Some(SiteState::Active)), 3);
        assert_eq!(count_failing(&gateway, Some(SiteState::Draining)), 3);
        assert_eq!(count_failing(&gateway, Some(SiteState::Drained)), 1);
    }
}
