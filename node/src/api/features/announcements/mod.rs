//! The `Announcements` service, and the delivery of announcements to agents' sessions.

use std::sync::Arc;

use acd::Centre;
use acd::agent::Agent;
use acd::event::{AgentEvent, Event, ObjectKind};
use acd::ids::AgentId;
use acd::scope::Scope;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::announcements_server::{Announcements, AnnouncementsServer};
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS, SUPERVISORS};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::rpc::Routes;
use crate::streams::SessionSection;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Announcements/Submit", SUPERVISORS, Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Announcements/List", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
];
pub(super) const SECTIONS: &[SessionSection] = &[SessionSection {
    name: "announcements",
    encode: encode_section,
    revision: Centre::announcements_revision,
    affected_agent: reassigned_agent,
    follows_work: false,
}];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_announcements",
    help: "Number of current supervisor announcements. The limit is 256.",
    read: |centre| centre.announcements_within(&Scope::default()).len(),
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let (reads, administration) = (context.reads.clone(), context.administration.clone());
    let server = AnnouncementsServer::new(AnnouncementsService { reads, administration });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

fn encode_section(centre: &Centre, agent: &Agent) -> Vec<u8> {
    let announcements = centre.announcements_for(agent).into_iter().map(Into::into).collect();
    api::AgentAnnouncements { announcements }.encode_to_vec()
}

/// Returns the agent whose teams, queues or home site `event` may have changed.
fn reassigned_agent(event: &Event) -> Option<AgentId> {
    match event {
        Event::Config { kind: ObjectKind::Agent, id, .. } => AgentId::new(id).ok(),
        Event::Agent { agent, what: AgentEvent::Moved { .. } | AgentEvent::MoveEnded } => {
            Some(agent.clone())
        }
        _ => None,
    }
}

struct AnnouncementsService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Announcements for AnnouncementsService<RT> {
    async fn submit(
        &self,
        message: Request<api::SubmitAnnouncementRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitAnnouncementRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Announcement);
        self.administration.administer(caller, request, reason, command).await
    }

    async fn list(
        &self,
        message: Request<api::ListAnnouncementsRequest>,
    ) -> Result<Response<api::ListAnnouncementsResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let viewer = Viewer::Caller(&caller.principal);
        let read =
            self.reads.read_state(viewer, message.get_ref().linearizable, |centre, scope| {
                Ok(centre.announcements_within(scope).into_iter().map(Into::into).collect())
            });
        let (freshness, announcements) = read.await?;
        let freshness = Some(freshness);
        Ok(Response::new(api::ListAnnouncementsResponse { freshness, announcements }))
    }
}
