//! The messages of chats, e-mails and messengers.

use std::time::Duration;

use acd::features::conversations::ConversationCommand;
use acd::features::conversations::limits::SCREENSHOT_BYTES_MAX;
use proto::ATTACHMENT_BYTES_MAX;
use proto::api::v1 as api;
use proto::api::v1::messages_client::MessagesClient;
use proto::stored::v1 as stored;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Response, Status, Streaming};

use super::level_5::{explain_missing_service, explain_upgrade, queries, unary_calls};
use crate::connection::ANSWER_BYTES_MAX;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed, Question, SessionSection};

/// Time without a message after which a feed reconnects. Nodes send a heartbeat every second.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(3);

impl Client {
    /// Executes a command about an inbox or a conversation, on behalf of `owner` if given.
    pub async fn submit_conversation(
        &self,
        owner: Option<&Bearer>,
        command: &ConversationCommand,
    ) -> Result<Committed, ClientError> {
        let command = stored::ConversationCommand::from(command);
        self.command(|channel| {
            let request = on_behalf_of(owner, command.clone());
            async move { explain_missing_service(service(channel).submit(request).await) }
        })
        .await
    }

    /// Returns a feed of the status of `inbox`'s threads, which connects on first use. Requires the
    /// gateway role.
    pub fn follow_threads(&self, inbox: &str) -> ThreadFeed {
        ThreadFeed { client: self.clone(), inbox: inbox.to_owned(), stream: None }
    }
}

pub(super) fn service(channel: Channel) -> MessagesClient<Channel> {
    MessagesClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

/// A stream of changes to an inbox's threads, which fails over between nodes.
#[derive(Debug)]
pub struct ThreadFeed {
    client: Client,
    inbox: String,
    stream: Option<Streaming<api::ThreadUpdates>>,
}

impl ThreadFeed {
    /// Waits for the next changes. The first result of each connection has `reset` set. Cancel safe.
    ///
    /// # Errors
    ///
    /// Fails if no node accepts the stream within the client's deadline. The next call tries again.
    pub async fn next(&mut self) -> Result<api::ThreadUpdates, ClientError> {
        while let Some(stream) = &mut self.stream {
            match timeout(HEARTBEAT_TIMEOUT, stream.message()).await {
                Ok(Ok(Some(updates))) if updates.threads.is_empty() => {}
                Ok(Ok(Some(updates))) => return Ok(updates),
                // If the cause persists, reconnecting reports it.
                _ => self.stream = None,
            }
        }
        let Self { client, inbox, .. } = self;
        let connect = |channel| {
            let request = api::FollowThreadsRequest { inbox: inbox.clone() };
            async move {
                let mut stream = service(channel).follow_threads(request).await?.into_inner();
                let first = stream.message().await?;
                let first =
                    first.ok_or_else(|| Status::unavailable("the node closed the stream"))?;
                Ok(Response::new((first, stream)))
            }
        };
        let (first, stream) = client.read(connect).await.map_err(explain_upgrade)?;
        self.stream = Some(stream);
        Ok(first)
    }
}

queries!(MessagesClient, splits_deadline: true;
    list(ListMessagesRequest) -> ListMessagesResponse,
    get_thread(GetThreadRequest) -> GetThreadResponse
);
unary_calls!(MessagesClient;
    read upload_attachment(api::UploadAttachmentRequest, ATTACHMENT_BYTES_MAX) -> stored::Asset;
    read get_attachment(api::GetAttachmentRequest, ATTACHMENT_BYTES_MAX) -> api::AttachmentContent;
);

unary_calls!(MessagesClient since 6;
    read_fresh list_earlier(api::ListEarlierMessagesRequest, 0) -> api::ListMessagesResponse;
    read_fresh list_conversations(api::ListConversationsRequest, 0) -> api::ListConversationsResponse;
    read upload_screenshot(api::UploadScreenshotRequest, SCREENSHOT_BYTES_MAX) -> stored::Asset;
    read get_screenshot(api::GetScreenshotRequest, ATTACHMENT_BYTES_MAX) -> api::AttachmentContent;
);

unary_calls!(MessagesClient since 7;
    read find_closed(api::ConversationIds, 0) -> api::ConversationIds;
);

impl Fresh for api::ListConversationsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Question for api::GetOutboxRequest {
    type Answer = api::GetOutboxResponse;

    async fn put(
        self,
        client: &Client,
        owner: Option<&Bearer>,
    ) -> Result<Self::Answer, ClientError> {
        let call = |channel| {
            let request = on_behalf_of(owner, self.clone());
            async move { service(channel).get_outbox(request).await }
        };
        let deadline = client.deadline + Duration::from_millis(self.wait_ms.into());
        let client = Client { deadline, splits_deadline: self.wait_ms == 0, ..client.clone() };
        client.read(call).await.map_err(explain_upgrade)
    }
}

impl SessionSection for api::AgentConversations {
    const NAME: &'static str = "conversations";
}
