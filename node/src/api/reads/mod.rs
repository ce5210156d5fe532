//! The `Reads` service: queries computed on demand from this node's data.
//!
//! ```text
//!   call ─▶ (catch up with the leader) ─▶ one view: freshness and a table fork ─▶ release the view
//!                                                                                        │
//!   response ◀─ one page, in stored form ◀─ filter, count and sort on a blocking thread ◀┘
//! ```
//!
//! Holding a view blocks the apply loop, so it is held only to fork the tables (about 0.1 ms),
//! never to scan all agents or contacts or to compute the state hash. At most four scans run at
//! once; further reads wait for a permit.

pub(super) mod live;
pub(super) mod records;
pub(super) mod report;
pub(super) mod service;

pub use live::configuration::{objects_to_wire, rules_to_wire};
pub(super) use live::impact::remaining_quorum;
pub(super) use live::outcome::original_response;
pub(super) use live::preview::REQUEST_BYTES_MAX;
pub use live::preview::preview_to_wire;
pub(super) use records::read_audit::audit_customer_read;
pub use records::read_audit::submit_read_audits;
pub(super) use records::search::has_any;
pub use service::{ReadsService, Viewer};

use futures::stream::BoxStream;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::reads_server::Reads;
use tonic::{Request, Response, Status};

use self::live::configuration;
use self::records::access;
use super::auth::permissions::{READER_ROLES, scope_of};
use super::common::intake::{authenticated_caller, caller};

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Reads for ReadsService<RT> {
    type GetConfigurationStream = BoxStream<'static, Result<api::ConfiguredObject, Status>>;

    async fn list_audit(
        &self,
        request: Request<api::ListAuditRequest>,
    ) -> Result<Response<api::ListAuditResponse>, Status> {
        self.audit(request.into_inner()).await.map(Response::new)
    }

    async fn get_cluster(
        &self,
        request: Request<api::GetClusterRequest>,
    ) -> Result<Response<api::GetClusterResponse>, Status> {
        self.cluster(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_queues(
        &self,
        request: Request<api::ListQueuesRequest>,
    ) -> Result<Response<api::ListQueuesResponse>, Status> {
        self.queues(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_agents(
        &self,
        request: Request<api::ListAgentsRequest>,
    ) -> Result<Response<api::ListAgentsResponse>, Status> {
        self.agents(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn get_agent(
        &self,
        request: Request<api::GetAgentRequest>,
    ) -> Result<Response<api::GetAgentResponse>, Status> {
        self.agent(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_contacts(
        &self,
        request: Request<api::ListContactsRequest>,
    ) -> Result<Response<api::ListContactsResponse>, Status> {
        let (caller, is_export) = (authenticated_caller(&request)?, access::is_export(&request));
        let request = request.into_inner();
        let found = self.contacts(&caller.principal, request.clone()).await?;
        access::audit_live_list(&self.node, &caller, request, is_export, &found).await?;
        Ok(Response::new(found))
    }

    async fn get_contact(
        &self,
        request: Request<api::GetContactRequest>,
    ) -> Result<Response<api::GetContactResponse>, Status> {
        let (caller, request) = (authenticated_caller(&request)?, request.into_inner());
        let id = request.contact.clone();
        let found = self.contact(&caller.principal, request).await?;
        access::audit_record(&self.node, &caller, &id, &found).await?;
        Ok(Response::new(found))
    }

    async fn explain_contact(
        &self,
        request: Request<api::ExplainContactRequest>,
    ) -> Result<Response<api::ExplainContactResponse>, Status> {
        self.explain(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn get_configuration(
        &self,
        request: Request<api::GetConfigurationRequest>,
    ) -> Result<Response<Self::GetConfigurationStream>, Status> {
        self.configuration(request.into_inner()).await.map(Response::new)
    }

    async fn get_rules(
        &self,
        request: Request<api::GetRulesRequest>,
    ) -> Result<Response<api::GetRulesResponse>, Status> {
        let caller = caller(&request)?;
        let rules = self.read_state(Viewer::Unscoped, true, |centre, _| {
            // Scoped callers get the same subset as agents.
            let scope = scope_of(centre, &caller, READER_ROLES);
            let reads_all = scope.is_ok_and(|scope| scope.is_everything());
            Ok(if reads_all {
                configuration::rules_to_wire(centre)
            } else {
                configuration::agent_codes(centre)
            })
        });
        let (_, rules) = rules.await?;
        Ok(Response::new(rules))
    }

    async fn get_site_impact(
        &self,
        request: Request<api::GetSiteImpactRequest>,
    ) -> Result<Response<api::GetSiteImpactResponse>, Status> {
        self.site_impact(request.into_inner()).await.map(Response::new)
    }

    async fn get_drill(
        &self,
        request: Request<api::GetDrillRequest>,
    ) -> Result<Response<api::GetDrillResponse>, Status> {
        self.drill(request.into_inner()).await.map(Response::new)
    }

    async fn list_drills(
        &self,
        request: Request<api::ListDrillsRequest>,
    ) -> Result<Response<api::ListDrillsResponse>, Status> {
        self.drills(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn get_report(
        &self,
        request: Request<api::GetReportRequest>,
    ) -> Result<Response<api::GetReportResponse>, Status> {
        self.report(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_records(
        &self,
        request: Request<api::ListRecordsRequest>,
    ) -> Result<Response<api::ListRecordsResponse>, Status> {
        let (caller, is_export) = (authenticated_caller(&request)?, access::is_export(&request));
        let omits_history = request.metadata().contains_key(proto::WITHOUT_HISTORY);
        let mut request = request.into_inner();
        if request.ignore_outcomes {
            request.outcomes.clear();
        }
        let found = self.closed_contacts(&caller.principal, request.clone(), omits_history).await?;
        access::audit_search(&self.node, &caller, request, is_export, &found).await?;
        Ok(Response::new(found))
    }

    async fn list_agent_states(
        &self,
        request: Request<api::ListAgentStatesRequest>,
    ) -> Result<Response<api::ListAgentStatesResponse>, Status> {
        self.agent_states(&caller(&request)?, request.into_inner()).await.map(Response::new)
    }

    async fn list_erasures(
        &self,
        request: Request<api::ListErasuresRequest>,
    ) -> Result<Response<api::ListErasuresResponse>, Status> {
        let caller = caller(&request)?;
        self.erasures(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn list_webhooks(
        &self,
        request: Request<api::ListWebhooksRequest>,
    ) -> Result<Response<api::ListWebhooksResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.webhooks(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn preview(
        &self,
        request: Request<api::PreviewRequest>,
    ) -> Result<Response<api::PreviewResponse>, Status> {
        self.preview_of(authenticated_caller(&request)?, request.into_inner())
            .await
            .map(Response::new)
    }

    async fn get_outcome(
        &self,
        request: Request<api::GetOutcomeRequest>,
    ) -> Result<Response<api::GetOutcomeResponse>, Status> {
        self.outcome(request.into_inner()).await.map(Response::new)
    }
}
