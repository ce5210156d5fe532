//! The `Inboxes` service.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::Centre;
use acd::ids::ContactId;
use acd::roles::Role::{Admin, Agent, Gateway, Operator, Supervisor};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::inboxes_server::{Inboxes, InboxesServer};
use proto::stored::v1::conversation_command::Command;
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use super::StateGauge;
use super::messages::MessagesService;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied};
use crate::api::auth::permissions::{ApiKeyUse, Method};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller, rejection_response};
use crate::api::common::missing_records::retry_later_response;
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::rpc::Routes;
use crate::streams::SessionSection;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Inboxes/Submit", AnyOf(&[Supervisor, Admin, Agent]), Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Inboxes/List", AnyOf(&[Operator, Admin, Gateway]), Denied)
        .read_only(),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let (reads, administration) = (context.reads.clone(), context.administration.clone());
    let messages = MessagesService::new(context);
    let server = InboxesServer::new(InboxesService { reads, administration, messages });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct InboxesService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    messages: MessagesService<RT>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Inboxes for InboxesService<RT> {
    async fn submit(
        &self,
        message: Request<api::SubmitInboxRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitInboxRequest { request, reason, mut command } = message.into_inner();
        if let Some(Command::LinkCustomer(link)) =
            command.as_mut().and_then(|it| it.command.as_mut())
            && let Some(customer) = &mut link.customer
        {
            *customer = self.messages.resolve_link_target(&caller.principal, customer).await?;
        }
        let Some(Command::Release(release)) = command.as_ref().and_then(|it| it.command.as_ref())
        else {
            let command = command.map(Group::Conversation);
            return self
                .administration
                .administer_checked(caller, request, reason, command, None)
                .await;
        };
        let contact = match ContactId::new(&release.contact) {
            Ok(contact) => contact,
            Err(rejection) => return Ok(rejection_response(&rejection)),
        };
        let command = match self.messages.release_command(contact).await {
            Ok(release) => Some(Group::Conversation((&release).into())),
            Err(status) => return Ok(retry_later_response(status.message())),
        };
        self.administration.administer(caller, request, reason, command).await
    }

    async fn list(
        &self,
        message: Request<api::ListInboxesRequest>,
    ) -> Result<Response<api::ListInboxesResponse>, Status> {
        let linearizable = message.get_ref().linearizable;
        let read =
            self.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| Ok(statuses(centre)));
        let (freshness, inboxes) = read.await?;
        Ok(Response::new(api::ListInboxesResponse { freshness: Some(freshness), inboxes }))
    }
}

fn statuses(centre: &Centre) -> Vec<api::InboxStatus> {
    let mut conversations = BTreeMap::new();
    for conversation in centre.conversations() {
        *conversations.entry(&conversation.inbox).or_insert(0) += 1;
    }
    let statuses = centre.inboxes().map(|inbox| api::InboxStatus {
        id: inbox.id.to_string(),
        owner: inbox.owner.as_ref().map(ToString::to_string),
        holder: inbox.holder.as_ref().map(|holder| holder.as_str().to_owned()),
        leased_until_ms: inbox.leased_until.0,
        used_ms: inbox.used.0,
        importable: inbox.importable,
        import_accepted: inbox.import_accepted,
        conversations: conversations.get(&inbox.id).copied().unwrap_or(0),
        unsent: centre.outbox(&inbox.id).count() as u32,
        oldest_unsent_ms: centre.outbox(&inbox.id).next().map(|reply| reply.at.0),
    });
    statuses.collect()
}
