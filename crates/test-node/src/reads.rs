//! The test node's read service, backed by its centre and the data set by the test.

use acd::Centre;
use acd::codec::{
    command_from_stored, drain_to_stored, drill_to_stored, given_back_to_stored,
    site_state_to_stored,
};
use acd::command::Submission;
use acd::drill::Drill;
use acd::ids::{DrillId, RequestId, SiteId};
use acd::text::Label;
use acd::time::Millis;
use api::reads_server::Reads;
use futures::stream::{self, BoxStream};
use node::api::{objects_to_wire, preview_to_wire, rules_to_wire};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::{Request, Response, Status};

use crate::Fault;
use crate::server::{TestService, answer, caller};

fn drill_report(centre: &Centre, drill: &Drill) -> api::DrillReport {
    let islands = centre.islands_of(drill);
    api::DrillReport {
        drill: Some(drill_to_stored(drill)),
        phase: drill.phase(centre.now()).word().to_owned(),
        deviations: [drill.deviations(), drill.deviations_of_islands(&islands)].concat(),
        islands: islands.iter().map(given_back_to_stored).collect(),
    }
}

#[tonic::async_trait]
impl Reads for TestService {
    type GetConfigurationStream = BoxStream<'static, Result<api::ConfiguredObject, Status>>;

    async fn get_cluster(
        &self,
        request: Request<api::GetClusterRequest>,
    ) -> Result<Response<api::GetClusterResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let cluster = inside.canned.cluster.clone();
        let cluster = cluster.unwrap_or_else(|| api::ClusterStatus {
            replay: inside.centre.is_replay(),
            ..api::ClusterStatus::default()
        });
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetClusterResponse { freshness, cluster: Some(cluster) }))
    }

    async fn list_queues(
        &self,
        request: Request<api::ListQueuesRequest>,
    ) -> Result<Response<api::ListQueuesResponse>, Status> {
        let api::ListQueuesRequest { linearizable, queue: only } = request.into_inner();
        let inside = self.read(linearizable).await?;
        let is_wanted = |queue: &&api::QueueStatus| {
            let id = queue.config.as_ref().map(|config| &config.id);
            only.as_ref().is_none_or(|only| id == Some(only))
        };
        let queues = inside.canned.queues.iter().filter(is_wanted).cloned().collect();
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::ListQueuesResponse { freshness, queues }))
    }

    async fn list_agents(
        &self,
        request: Request<api::ListAgentsRequest>,
    ) -> Result<Response<api::ListAgentsResponse>, Status> {
        let request = request.into_inner();
        let inside = self.read(request.linearizable).await?;
        let id = |agent: &api::AgentStatus| agent.config.as_ref().expect("named").id.clone();
        let serves = |agent: &api::AgentStatus| {
            let queues = &agent.config.as_ref().expect("named").queues;
            request.queue.as_ref().is_none_or(|only| queues.iter().any(|a| a.queue == *only))
        };
        let all = inside.canned.agents.iter().filter(|agent| serves(agent));
        let total = all.clone().count() as u64;
        let rest = all.filter(|agent| id(agent) > request.after);
        let agents = rest.take(request.page_size as usize).cloned().collect();
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::ListAgentsResponse { freshness, agents, total }))
    }

    async fn get_agent(
        &self,
        request: Request<api::GetAgentRequest>,
    ) -> Result<Response<api::GetAgentResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let query = &request.get_ref().agent;
        let is_asked = |agent: &&api::AgentStatus| {
            agent.config.as_ref().is_some_and(|config| config.id == *query)
        };
        let agent = inside.canned.agents.iter().find(is_asked).cloned();
        let agent = agent.ok_or_else(|| Status::not_found(format!("there is no agent {query}")))?;
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetAgentResponse { freshness, agent: Some(agent) }))
    }

    async fn list_contacts(
        &self,
        request: Request<api::ListContactsRequest>,
    ) -> Result<Response<api::ListContactsResponse>, Status> {
        let request = request.into_inner();
        let inside = self.read(request.linearizable).await?;
        let is_wanted = |contact: &&api::ContactStatus| {
            request.stage.as_ref().is_none_or(|stage| contact.stage == *stage)
        };
        let found: Vec<_> = inside.canned.contacts.iter().filter(is_wanted).cloned().collect();
        let total = found.len() as u64;
        let page = found.into_iter().skip(request.skip as usize).take(request.page_size as usize);
        let freshness = Some(inside.freshness.clone());
        let contacts = page.collect();
        Ok(Response::new(api::ListContactsResponse { freshness, contacts, total, more: None }))
    }

    async fn get_contact(
        &self,
        request: Request<api::GetContactRequest>,
    ) -> Result<Response<api::GetContactResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let query = &request.get_ref().contact;
        let live = || {
            let live =
                inside.canned.contacts.iter().find(|contact| contact.id == *query).cloned()?;
            Some(api::GetContactResponse { live: Some(live), ..api::GetContactResponse::default() })
        };
        let answer = inside.canned.contact.clone().or_else(live);
        let answer =
            answer.ok_or_else(|| Status::not_found(format!("there is no contact {query}")))?;
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetContactResponse { freshness, ..answer }))
    }

    async fn explain_contact(
        &self,
        request: Request<api::ExplainContactRequest>,
    ) -> Result<Response<api::ExplainContactResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let query = &request.get_ref().contact;
        let answer = inside.canned.explanation.clone();
        let answer =
            answer.ok_or_else(|| Status::not_found(format!("there is no contact {query}")))?;
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::ExplainContactResponse { freshness, ..answer }))
    }

    async fn get_site_impact(
        &self,
        request: Request<api::GetSiteImpactRequest>,
    ) -> Result<Response<api::GetSiteImpactResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let query = SiteId::new(&request.get_ref().site);
        let site = query.ok().and_then(|id| inside.centre.site(&id));
        let site = site.ok_or_else(|| Status::not_found("there is no such site"))?;
        // The state comes from the centre, and the impact from the test.
        let impact = api::SiteImpact {
            site: site.id().as_str().into(),
            state: Some(site_state_to_stored(&site.state)),
            silent: site.silent,
            drain: site.drain.as_ref().map(drain_to_stored),
            revision: site.revision.0,
            return_after_ms: Some(30_000),
            ..inside.canned.impact.clone()
        };
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetSiteImpactResponse { freshness, impact: Some(impact) }))
    }

    async fn preview(
        &self,
        request: Request<api::PreviewRequest>,
    ) -> Result<Response<api::PreviewResponse>, Status> {
        let principal = caller(&request)?;
        let api::PreviewRequest { linearizable, commands, reason, after_ms } = request.into_inner();
        let inside = self.read(linearizable).await?;
        if inside.fault == Fault::NoPreviews {
            return Err(Status::unimplemented("there is no Preview here"));
        }
        let freshness = inside.freshness.clone();
        if let Some(told) = inside.canned.preview.clone() {
            let freshness = Some(freshness);
            return Ok(Response::new(api::PreviewResponse { freshness, ..told }));
        }
        let reason = reason.map(|text| Label::new(&text).expect("a reason"));
        let submission = |command| {
            let command = command_from_stored(command).expect("a command");
            Submission { reason: reason.clone(), ..Submission::new(principal.clone(), command) }
        };
        let submissions: Vec<_> = commands.into_iter().map(submission).collect();
        let preview = inside.centre.clone().preview(inside.now(), submissions);
        Ok(Response::new(preview_to_wire(freshness, &preview.after(Millis(after_ms)))))
    }

    async fn list_audit(
        &self,
        request: Request<api::ListAuditRequest>,
    ) -> Result<Response<api::ListAuditResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        // One item per page, to exercise pagination.
        let skip = request.get_ref().after.as_ref().map_or(0, |after| after.len());
        let all = &inside.canned.audit;
        let entries = all.iter().skip(skip).take(1).cloned().collect();
        let next = (skip + 1 < all.len()).then(|| "x".repeat(skip + 1));
        let (freshness, incomplete) = (Some(inside.freshness.clone()), inside.canned.incomplete);
        let audit_log = inside.canned.audit_log.clone();
        Ok(Response::new(api::ListAuditResponse {
            freshness,
            entries,
            next,
            incomplete,
            trail: audit_log,
            deleted_before_ms: None,
        }))
    }

    async fn get_report(
        &self,
        request: Request<api::GetReportRequest>,
    ) -> Result<Response<api::GetReportResponse>, Status> {
        let query = request.get_ref();
        if query.to_ms.is_some_and(|to| to.saturating_sub(query.from_ms) > 400 * 86_400_000) {
            return Err(Status::invalid_argument("a report is of 400 days at most"));
        }
        let inside = self.read(query.linearizable).await?;
        let (rows, freshness) = (inside.canned.report.clone(), Some(inside.freshness.clone()));
        let incomplete = inside.canned.incomplete;
        Ok(Response::new(api::GetReportResponse {
            freshness,
            rows,
            incomplete,
            dispositions: None,
            surveys: None,
            scoped: false,
            next_from_ms: None,
        }))
    }

    async fn list_records(
        &self,
        request: Request<api::ListRecordsRequest>,
    ) -> Result<Response<api::ListRecordsResponse>, Status> {
        let request = request.into_inner();
        let api::ListRecordsRequest { linearizable, newest_first, after, consultations, .. } =
            request;
        let inside = self.read(linearizable).await?;
        let mut all = match request.text {
            Some(_) => inside.canned.search_hits.clone(),
            None => inside.canned.records.clone(),
        };
        let is_question = |contact: &api::RecordedContact| {
            contact.record.as_ref().is_some_and(|record| record.consult_of.is_some())
        };
        all.retain(|contact| consultations || !is_question(contact));
        if newest_first {
            all.reverse();
        }
        // Small pages, so that tests can count the client's requests.
        let skip = after.map_or(0, |after| after.len());
        let next = (skip + 100 < all.len()).then(|| "x".repeat(skip + 100));
        let contacts = all.into_iter().skip(skip).take(100).collect();
        let customer = request.customer.filter(|_| request.live).unwrap_or_default().into_bytes();
        let names_them = |contact: &&api::ContactStatus| {
            !customer.is_empty()
                && contact.attributes.windows(customer.len()).any(|part| part == customer)
        };
        let live = inside.canned.contacts.iter().filter(names_them).cloned().collect();
        Ok(Response::new(api::ListRecordsResponse {
            freshness: Some(inside.freshness.clone()),
            contacts,
            next,
            incomplete: inside.canned.incomplete,
            deleted_before_ms: inside.canned.deleted_before_ms,
            live,
            linked_customers: Vec::new(),
            has_looked: true,
            encoded_contacts: Vec::new(),
        }))
    }

    async fn list_agent_states(
        &self,
        request: Request<api::ListAgentStatesRequest>,
    ) -> Result<Response<api::ListAgentStatesResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let (states, freshness) = (inside.canned.states.clone(), Some(inside.freshness.clone()));
        Ok(Response::new(api::ListAgentStatesResponse { freshness, ..states }))
    }

    async fn list_erasures(
        &self,
        request: Request<api::ListErasuresRequest>,
    ) -> Result<Response<api::ListErasuresResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let erasures = inside.centre.erasures();
        Ok(Response::new(api::ListErasuresResponse {
            freshness: Some(inside.freshness.clone()),
            key: erasures.key().map(|key| key.to_be_bytes().to_vec().into()),
            customers: erasures.iter().map(acd::codec::erasure_to_stored).collect(),
            total: Some(erasures.len() as u64),
            next: None,
            epoch: inside.centre.epoch(),
        }))
    }

    async fn list_webhooks(
        &self,
        request: Request<api::ListWebhooksRequest>,
    ) -> Result<Response<api::ListWebhooksResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let webhooks = inside.centre.webhooks().map(acd::codec::webhook_to_stored);
        // Administrators do not get the secrets.
        let webhooks = webhooks.map(|webhook| stored::Webhook { secret: String::new(), ..webhook });
        Ok(Response::new(api::ListWebhooksResponse {
            freshness: Some(inside.freshness.clone()),
            webhooks: webhooks.collect(),
        }))
    }

    async fn get_drill(
        &self,
        request: Request<api::GetDrillRequest>,
    ) -> Result<Response<api::GetDrillResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let found = match request.get_ref().drill {
            0 => inside.centre.drills().last(),
            number => inside.centre.drill(DrillId(number)),
        };
        let drill = found.map(|drill| drill_report(&inside.centre, drill));
        let drill = Some(drill.ok_or_else(|| Status::not_found("there is no such drill"))?);
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetDrillResponse { freshness, drill }))
    }

    async fn list_drills(
        &self,
        request: Request<api::ListDrillsRequest>,
    ) -> Result<Response<api::ListDrillsResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let centre = &inside.centre;
        let drills = centre.drills().iter().map(|drill| drill_report(centre, drill)).collect();
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::ListDrillsResponse { freshness, drills, ..Default::default() }))
    }

    async fn get_outcome(
        &self,
        request: Request<api::GetOutcomeRequest>,
    ) -> Result<Response<api::GetOutcomeResponse>, Status> {
        let inside = self.read(request.get_ref().linearizable).await?;
        let id = <[u8; 16]>::try_from(&*request.get_ref().id);
        let id = RequestId(u128::from_be_bytes(id.map_err(|_| Status::invalid_argument("no id"))?));
        let answer = inside
            .centre
            .first_answer(id)
            .map(|first| api::Answer { answer: Some(answer(0, first.answer.clone())) });
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::GetOutcomeResponse { freshness, answer }))
    }

    async fn get_configuration(
        &self,
        request: Request<api::GetConfigurationRequest>,
    ) -> Result<Response<Self::GetConfigurationStream>, Status> {
        let inside = self.read(true).await?;
        let first = api::configured_object::Object::Freshness(inside.freshness.clone());
        let first = api::ConfiguredObject { revision: 0, object: Some(first) };
        let whole = request.get_ref().whole;
        let objects = std::iter::once(first)
            .chain(objects_to_wire(inside.centre.configuration(), whole))
            .map(Ok);
        Ok(Response::new(Box::pin(stream::iter(objects.collect::<Vec<_>>()))))
    }

    async fn get_rules(
        &self,
        _: Request<api::GetRulesRequest>,
    ) -> Result<Response<api::GetRulesResponse>, Status> {
        let inside = self.read(true).await?;
        Ok(Response::new(rules_to_wire(&inside.centre)))
    }
}
