//! The `Messages` service, and the conversations in agents' sessions.
//!
//! Texts are only in the records. Sessions and thread feeds push a conversation's last sequence
//! number, and clients then read the messages that they lack. A reconnection uses the same read, so
//! it can neither lose nor repeat a message.

mod access;
mod attachments;
mod echoes;
mod feed;
mod link_targets;
mod listing;
mod origins;
mod outbox;
mod records;
mod search;
mod sent_files;
mod thread_customer;
mod threads;
mod transcript;
mod voicemail_access;

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::codec::submission_from_stored;
use acd::command::{Command, SentBy};
use acd::features::conversations::ConversationCommand;
use acd::ids::{InboxId, PrincipalId};
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Agent, Gateway, Ingress, Operator, Supervisor, Viewer};
use futures::stream::BoxStream;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::ATTACHMENT_BYTES_MAX;
use proto::api::v1 as api;
use proto::api::v1::messages_server::{Messages, MessagesServer};
use proto::stored::v1 as stored;
use storage::StorageError;
use tokio::sync::Semaphore;
use tonic::{Code, Request, Response, Status};

use self::records::MessageReader;
pub(super) use self::voicemail_access::find_voicemail;
use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, INGRESSES, Method, READERS};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::intake::{
    MESSAGE_BYTES_MAX, authenticated_caller, caller, refused, rejection_response,
};
use crate::api::common::missing_records::{retry_later_error, retry_later_response};
use crate::api::context::ServiceContext;
use crate::api::reads::ReadsService;
use crate::api::reads::service::pagination;
use crate::errors;
use crate::node::{NORMAL_LAG_MAX, Node};
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::answer_to_wire;

/// Maximum number of messages in a response: at most 7 MB.
const PAGE_MESSAGES_MAX: u32 = 200;
/// Maximum number of concurrent reads of transcripts, threads and outboxes. They have their own
/// permits, so that searches and reports cannot delay a chat.
const CONCURRENT_READS_MAX: usize = 8;
const CONCURRENT_SEARCHES_MAX: usize = 2;
/// Interval at which feeds and long polls check that this node is still current.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
const FOLLOW_THREADS: Method =
    Method::new("/quorumcall.api.v1.Messages/FollowThreads", AnyOf(&[Gateway]), Irrelevant)
        .read_only();

/// Declares a read for agents, and for readers within their scope.
const fn user_read(path: &'static str) -> Method {
    Method::new(path, AnyOf(&[Viewer, Supervisor, Operator, Admin, Agent, Gateway]), Filtered)
        .read_only()
        .api_keys(ApiKeyUse::WithQuorum)
}

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Messages/Submit", AnyOf(&[Ingress, Agent, Gateway]), Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    user_read("/quorumcall.api.v1.Messages/List"),
    user_read("/quorumcall.api.v1.Messages/ListEarlier"),
    user_read("/quorumcall.api.v1.Messages/ListConversations"),
    Method::new("/quorumcall.api.v1.Messages/FindClosed", AnyOf(&[Agent]), Irrelevant).read_only(),
    user_read("/quorumcall.api.v1.Messages/GetScreenshot"),
    Method::new("/quorumcall.api.v1.Messages/UploadScreenshot", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.Messages/Search", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Messages/GetThread", AnyOf(&[Gateway]), Irrelevant).read_only(),
    FOLLOW_THREADS,
    Method::new("/quorumcall.api.v1.Messages/GetOutbox", INGRESSES, Irrelevant)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Messages/UploadAttachment", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Messages/GetAttachment", INGRESSES, Irrelevant)
        .read_only()
        .api_keys(ApiKeyUse::WithQuorum),
];
pub(super) const SECTIONS: &[SessionSection] = &[SessionSection {
    name: "conversations",
    encode: encode_section,
    revision: |_| 0,
    affected_agent: |_| None,
    follows_work: true,
}];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_conversations",
        help: "Number of chat, e-mail and messenger conversations that are waiting or being handled.",
        read: Centre::conversation_count,
    },
    StateGauge {
        name: "quorumcall_pending_conversations",
        help: "Number of conversations that agents have parked.",
        read: Centre::pending_count,
    },
    StateGauge {
        name: "quorumcall_overdue_conversations",
        help: "Number of pending conversations that are due, but for which no queue has had room.",
        read: Centre::overdue_count,
    },
    StateGauge {
        name: "quorumcall_outbox_replies",
        help: "Number of replies that await delivery to a mail server or messenger.",
        read: Centre::outbox_len,
    },
    StateGauge {
        name: "quorumcall_outbox_oldest_seconds",
        help: "Age of the oldest reply that awaits delivery, or 0.",
        read: outbox::oldest_reply_seconds,
    },
];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(sent_files::run(node.clone()))));
    let server = MessagesServer::new(MessagesService::new(context));
    routes.add_service(server.max_decoding_message_size(ATTACHMENT_BYTES_MAX + MESSAGE_BYTES_MAX))
}

fn encode_section(centre: &Centre, agent: &acd::agent::Agent) -> Vec<u8> {
    let contacts = centre.tables().work_of(agent).map(|it| it.consult_of().unwrap_or(&it.id));
    let conversations = contacts.filter_map(|id| centre.conversation(id)).map(|conversation| {
        // These fields change often, and the desktop does not show them.
        stored::Conversation {
            present_until_ms: None,
            agent_typing_until_ms: 0,
            draft_files: Vec::new(),
            ..conversation.into()
        }
    });
    let mailed = centre.tables().work_of(agent).filter(|it| centre.is_reply_mailed(&it.id));
    let reassignments = agent.passed_on.iter().filter_map(|wrap_up| {
        let conversation = centre.conversation(&wrap_up.contact);
        let conversation = conversation.filter(|it| it.reassigned_token == wrap_up.token.0)?;
        let id = conversation.reassigned_by.as_ref()?.as_str();
        let as_agent = acd::ids::AgentId::new(id).ok().and_then(|id| centre.agent(&id));
        Some(api::agent_conversations::Reassignment {
            contact: wrap_up.contact.to_string(),
            supervisor: as_agent.map_or(id, |it| it.config.name.as_str()).to_owned(),
        })
    });
    api::AgentConversations {
        conversations: conversations.collect(),
        mailed_contacts: mailed.map(|it| it.id.to_string()).collect(),
        reassignments: reassignments.collect(),
    }
    .encode_to_vec()
}

/// Validates a requested page size. 0 selects `default`.
fn page_size(requested: u32, default: u32) -> Result<usize, Status> {
    match requested {
        0 => Ok(default as usize),
        1..=PAGE_MESSAGES_MAX => Ok(requested as usize),
        _ => Err(errors::invalid_argument(error_text!(
            "messages-page-size",
            max = PAGE_MESSAGES_MAX
        ))),
    }
}

fn check_inbox_access(
    centre: &Centre,
    caller: &PrincipalId,
    inbox: &InboxId,
) -> Result<(), Status> {
    let access = centre.check_inbox_access(caller, inbox);
    access.map_err(|why| errors::permission_denied(errors::rejection(&why)))
}

fn is_island<RT: AsyncRuntime>(node: &Node<RT>) -> bool {
    node.state().view().centre().island().is_some()
}

/// Fails if new messages may not reach this node promptly, so that a waiting client fails over.
fn check_current<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Status> {
    if is_island(node) {
        return Err(retry_later_error(error_text!("messages-island")));
    }
    let freshness = node.freshness();
    let is_current = node.is_quorum_recent(freshness.age)
        && freshness.lag <= NORMAL_LAG_MAX
        && node.streams().is_admitting()
        && !node.state().is_closed();
    is_current.then_some(()).ok_or_else(lagging_error)
}

fn lagging_error() -> Status {
    errors::unavailable(error_text!("messages-node-not-current"))
}

pub(super) struct MessagesService<RT: AsyncRuntime> {
    node: Node<RT>,
    reads: ReadsService<RT>,
    read_permits: Arc<Semaphore>,
    search_permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) fn new(context: &ServiceContext<RT>) -> Self {
        Self {
            node: context.node.clone(),
            reads: context.reads.clone(),
            read_permits: Arc::new(Semaphore::new(CONCURRENT_READS_MAX)),
            search_permits: Arc::new(Semaphore::new(CONCURRENT_SEARCHES_MAX)),
        }
    }

    /// Runs `read` on a blocking thread, with one of `permits`.
    async fn read_records<T: Send + 'static>(
        &self,
        permits: &Arc<Semaphore>,
        read: impl FnOnce(&MessageReader) -> Result<T, StorageError> + Send + 'static,
    ) -> Result<T, Status> {
        if is_island(&self.node) {
            return Err(retry_later_error(error_text!("messages-island")));
        }
        ensure_erasures_applied(&self.node).await?;
        let permit = ReadsService::<RT>::acquire_permit(permits).await?;
        let reader = MessageReader::new(self.node.records(), self.node.state());
        let result = RT::spawn_blocking(move || {
            let _permit = permit;
            read(&reader)
        });
        let result = result.await.map_err(|error| errors::unavailable(errors::relayed(error)))?;
        result.map_err(pagination::refused)
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Messages for MessagesService<RT> {
    type FollowThreadsStream = BoxStream<'static, Result<api::ThreadUpdates, Status>>;

    async fn submit(
        &self,
        request: Request<stored::ConversationCommand>,
    ) -> Result<Response<api::Answer>, Status> {
        let principal = caller(&request)?.to_string();
        let command = Some(stored::submission::Command::Conversation(request.into_inner()));
        let submission = stored::Submission { principal, command, ..Default::default() };
        let mut submission = match submission_from_stored(submission) {
            Ok(submission) => submission,
            Err(rejection) => return Ok(rejection_response(&rejection)),
        };
        if submission.command.metadata().is_administration() {
            let why = "this command must be sent to the Inboxes service";
            return Ok(rejection_response(&Rejection::WrongMethod { why }));
        }
        if let SentBy::Nodes(why) = submission.command.metadata().sent_by {
            return Ok(rejection_response(&Rejection::WrongMethod { why }));
        }
        if is_island(&self.node) {
            return Ok(retry_later_response(&error_text!("messages-island").message));
        }
        if let Command::Conversation(command) = &mut submission.command {
            if let Err(status) = self.filter_echo(command).await {
                return Ok(retry_later_response(status.message()));
            }
            match self.bounce_command(command).await {
                Ok(Some(bounce)) => *command = bounce,
                Ok(None) => {}
                Err(status) => return Ok(retry_later_response(status.message())),
            }
        }
        if let Command::Conversation(
            ConversationCommand::Send { content, .. }
            | ConversationCommand::Receive { content, .. },
        ) = &submission.command
        {
            for asset in Vec::from_iter(content.assets()) {
                match self.node.assets().replicate(asset).await {
                    Ok(()) => {}
                    Err(status) if status.code() == Code::NotFound => {
                        return Ok(refused("malformed", "an attachment of a reply has no content"));
                    }
                    Err(status) => return Ok(retry_later_response(status.message())),
                }
            }
        }
        Ok(Response::new(answer_to_wire(self.node.router().call(&submission).await)))
    }

    async fn list(
        &self,
        request: Request<api::ListMessagesRequest>,
    ) -> Result<Response<api::ListMessagesResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.transcript(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn list_earlier(
        &self,
        request: Request<api::ListEarlierMessagesRequest>,
    ) -> Result<Response<api::ListMessagesResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.earlier_messages(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn list_conversations(
        &self,
        request: Request<api::ListConversationsRequest>,
    ) -> Result<Response<api::ListConversationsResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.conversation_page(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn find_closed(
        &self,
        request: Request<api::ConversationIds>,
    ) -> Result<Response<api::ConversationIds>, Status> {
        self.closed_conversations(request.into_inner()).await.map(Response::new)
    }

    async fn upload_screenshot(
        &self,
        request: Request<api::UploadScreenshotRequest>,
    ) -> Result<Response<stored::Asset>, Status> {
        let caller = caller(&request)?;
        self.store_screenshot(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn get_screenshot(
        &self,
        request: Request<api::GetScreenshotRequest>,
    ) -> Result<Response<api::AttachmentContent>, Status> {
        let caller = authenticated_caller(&request)?;
        self.screenshot(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn get_thread(
        &self,
        request: Request<api::GetThreadRequest>,
    ) -> Result<Response<api::GetThreadResponse>, Status> {
        let caller = caller(&request)?;
        self.thread(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn follow_threads(
        &self,
        request: Request<api::FollowThreadsRequest>,
    ) -> Result<Response<Self::FollowThreadsStream>, Status> {
        let caller = caller(&request)?;
        self.open_feed(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn get_outbox(
        &self,
        request: Request<api::GetOutboxRequest>,
    ) -> Result<Response<api::GetOutboxResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.outbox(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn search(
        &self,
        request: Request<api::SearchMessagesRequest>,
    ) -> Result<Response<api::SearchMessagesResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        self.find_messages(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn upload_attachment(
        &self,
        request: Request<api::UploadAttachmentRequest>,
    ) -> Result<Response<stored::Asset>, Status> {
        let caller = caller(&request)?;
        self.store_attachment(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn get_attachment(
        &self,
        request: Request<api::GetAttachmentRequest>,
    ) -> Result<Response<api::AttachmentContent>, Status> {
        let caller = caller(&request)?;
        self.attachment(&caller, request.into_inner()).await.map(Response::new)
    }
}
