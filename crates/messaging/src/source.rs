//! The interface between the inbox runner and a mailbox or messenger.

use std::convert::Infallible;
use std::time::Duration;

use acd::features::conversations::{InboxId, ThreadKey};
use acd::ids::QueueId;
use acd::rejection::Rejection;
use client::ClientError;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use upstream::originals::{OriginalError, OriginalPart};

use crate::InboxSink;

/// A mailbox or messenger. The runner may drop any of these futures, and calls them concurrently.
pub trait InboxSource: Send + Sync + 'static {
    /// The channel of the source's contacts: e-mail or message.
    const CHANNEL: stored::Channel;

    /// The inbox's name, which is the same at every site.
    fn name(&self) -> &InboxId;

    /// The queue of new conversations.
    fn queue(&self) -> &QueueId;

    /// Passes every message after `cursor` to `sink`, in order, and waits for more.
    ///
    /// Runs only while this gateway holds the lease. After an error, the runner backs off and calls
    /// the method again with the committed cursor. `None` denotes a new inbox.
    fn receive(
        &self,
        cursor: Option<&str>,
        sink: &InboxSink,
    ) -> impl Future<Output = Result<Infallible, InboxError>> + Send;

    /// Delivers a reply. Each thread's replies are sent in order, and at least once.
    fn send(&self, reply: &OutgoingReply) -> impl Future<Output = Result<(), InboxError>> + Send;

    /// Fetches a part of a received message. Needs no lease.
    fn fetch_original(
        &self,
        locator: &str,
        part: OriginalPart,
    ) -> impl Future<Output = Result<Vec<u8>, OriginalError>> + Send;

    /// Verifies the connection and credentials without disturbing the lease holder, and returns
    /// the address to which customers write.
    fn check(&self) -> impl Future<Output = Result<String, InboxError>> + Send;
}

/// A message from a source.
#[derive(Clone)]
pub struct IncomingMessage {
    pub thread: ThreadKey,
    /// The idempotency key within the thread, 1-200 bytes.
    pub id: String,
    /// Text and metadata. The sink shortens them to the cluster's limits.
    pub content: stored::MessageContent,
    /// Whether the message is a notice, such as a bounce, which never opens a conversation.
    pub is_notice: bool,
    /// The attributes of a new contact. They reach webhooks, so they contain no text or subject.
    pub attributes: Vec<(&'static str, String)>,
    /// The automatic reply to send if the message opens a conversation.
    pub acknowledgement: Option<String>,
}

/// An agent's reply or an automatic acknowledgement.
#[derive(Clone, Default)]
pub struct OutgoingReply {
    pub thread: String,
    pub contact: String,
    /// The reply's number within the contact.
    pub seq: u32,
    /// When the reply was written, in ms since 1970.
    pub at_ms: u64,
    /// Whether the reply is an acknowledgement.
    pub is_automatic: bool,
    pub content: stored::MessageContent,
    /// The contents of `content.attachments`, in the same order.
    pub files: Vec<Vec<u8>>,
    /// The thread's recent messages before the reply, oldest first. At least one is the customer's.
    pub history: Vec<api::RecordedMessage>,
}

impl OutgoingReply {
    /// Returns the customer's last message before the reply, which has the reply address.
    pub fn last_customer_message(&self) -> Option<&stored::MessageContent> {
        let mut messages = self.history.iter().filter_map(|recorded| recorded.message.as_ref());
        let last = messages.rfind(|posted| posted.author() == stored::MessageAuthor::Customer);
        last?.content.as_ref()
    }
}

/// A failure of a source or of the cluster. Descriptions contain no secrets and no message text.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InboxError {
    /// The operation is retried with backoff.
    #[error("{0}")]
    Temporary(String),
    /// The operation is retried after the delay that the source demands.
    #[error("rate limited for {} s", .0.as_secs())]
    RateLimited(Duration),
    /// The reply can never be delivered. The agent sees the reason.
    #[error("{0}")]
    Undeliverable(String),
}

impl InboxError {
    /// Returns the delay before the next attempt, which grows with the duration of the failure.
    pub(crate) fn retry_delay(&self, failing_for: Duration) -> Duration {
        let (delay, max_secs) = match self {
            Self::RateLimited(delay) => (*delay, 3_600),
            _ => (failing_for / 2, 300),
        };
        delay.clamp(Duration::from_secs(1), Duration::from_secs(max_secs))
    }
}

impl From<ClientError> for InboxError {
    fn from(error: ClientError) -> Self {
        Self::Temporary(format!("cluster request failed: {error}"))
    }
}

impl From<Rejection> for InboxError {
    fn from(rejection: Rejection) -> Self {
        // The rejection's description may quote the message.
        Self::Temporary(format!("invalid message: {}", rejection.code()))
    }
}

impl From<tokio::time::error::Elapsed> for InboxError {
    fn from(_: tokio::time::error::Elapsed) -> Self {
        Self::Temporary("no response before the timeout".to_owned())
    }
}
