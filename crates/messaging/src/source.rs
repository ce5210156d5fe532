//! The interface between the inbox runner and a mailbox or messenger.

use std::convert::Infallible;
use std::time::Duration;

use acd::features::channels::MailRouting;
use acd::features::conversations::{InboxId, ThreadKey};
use acd::ids::QueueId;
use acd::rejection::Rejection;
use client::ClientError;
use proto::api::v1 as api;
use proto::error_text::ErrorText;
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
    /// A provider that stops responding must cause an error within 45 s.
    fn receive(
        &self,
        cursor: Option<&str>,
        sink: &InboxSink,
    ) -> impl Future<Output = Result<Infallible, InboxError>> + Send;

    /// Delivers a reply. Each thread's replies are sent in order, and at least once.
    fn send(&self, reply: &OutgoingReply) -> impl Future<Output = Result<(), InboxError>> + Send;

    /// Stores a copy of a delivered reply at the source. Returns `None` if the source keeps no copies.
    fn archive(
        &self,
        _reply: &OutgoingReply,
    ) -> impl Future<Output = Option<Result<(), InboxError>>> + Send {
        async { None }
    }

    /// Fetches a part of a received message. Needs no lease.
    fn fetch_original(
        &self,
        locator: &str,
        part: OriginalPart,
    ) -> impl Future<Output = Result<Vec<u8>, OriginalError>> + Send;

    /// Verifies the connection and credentials without disturbing the lease holder, and returns
    /// the address to which customers write.
    fn check(&self) -> impl Future<Output = Result<String, ErrorText>> + Send;
}

/// A message from a source.
#[derive(Clone)]
pub struct IncomingMessage {
    pub thread: ThreadKey,
    /// The idempotency key within the thread, 1-200 bytes.
    pub id: String,
    /// Text and metadata. The sink shortens them to the cluster's limits.
    pub content: stored::MessageContent,
    pub handling: MessageHandling,
    /// When the message reached the mailbox or messenger, by the provider's clock: ms since 1970.
    pub arrived_at_ms: Option<u64>,
    /// The attributes of a new contact. They reach webhooks, so they contain no text or subject.
    /// Every message needs `from` or `customer`, by which erasure finds it.
    pub attributes: Vec<(&'static str, String)>,
    /// The automatic reply to send if the message opens a conversation.
    pub acknowledgement: Option<String>,
    /// The queue, priority and skills of a new conversation.
    pub routing: MailRouting,
}

/// A source's decision about a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageHandling {
    /// Joins the thread's open conversation, or opens one.
    Route,
    /// Is shown as a notice in the thread's open conversation, or else set aside for a supervisor.
    /// Below feature level 6, the message is routed without an acknowledgement.
    Notice(stored::SetAsideReason),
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
    /// For a forward, the stored files of the agents' mails that it names.
    pub forwarded_files: Vec<(stored::Asset, Vec<u8>)>,
    /// The thread's recent messages before the reply, oldest first, with their delivery status and
    /// without internal notes. At least one is the customer's, unless the reply names its recipients.
    pub history: Vec<api::RecordedMessage>,
}

impl OutgoingReply {
    /// Returns the customer's last message that has a reply address, or else their last message.
    pub fn last_customer_message(&self) -> Option<&stored::MessageContent> {
        let messages = self.history.iter().filter_map(|recorded| recorded.message.as_ref());
        let received = messages.filter(|posted| posted.author() == stored::MessageAuthor::Customer);
        let contents = received.filter_map(|posted| posted.content.as_ref());
        contents.max_by_key(|content| !content.reply_to.is_empty())
    }
}

/// A failure of a source or of the cluster. Descriptions contain no secrets and no message text.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InboxError {
    /// The provider is unreachable. Retried with backoff.
    #[error("{0}")]
    Temporary(String),
    /// The provider or the cluster rejects the inbox's requests, so that its configuration may be
    /// wrong. Retried with backoff.
    #[error("{0}")]
    Rejected(String),
    /// The provider rejected the credentials. Retried with backoff.
    #[error("{0}")]
    Credentials(String),
    /// The provider did not respond, so the result is unknown. Retried with backoff.
    #[error("{0}")]
    TimedOut(String),
    /// A rate limit or quota of the account. Retried after the provider's delay, or with backoff.
    #[error("{reason}")]
    Throttled { reason: String, retry_after: Option<Duration> },
    /// One recipient cannot accept a reply at present, but the provider works. Retried with backoff.
    #[error("{0}")]
    Deferred(String),
    /// A request to the cluster failed. Retried with backoff.
    #[error("{0}")]
    Cluster(String),
    /// The reply can never be delivered. The agent sees the reason.
    #[error("{0}")]
    Undeliverable(String),
}

impl InboxError {
    /// Returns the delay before the next attempt, which grows with the duration of the failure.
    pub(crate) fn retry_delay(&self, failing_for: Duration) -> Duration {
        let (delay, max_secs) = match self {
            Self::Throttled { retry_after: Some(delay), .. } => (*delay, 3_600),
            _ => (failing_for / 2, 300),
        };
        delay.clamp(Duration::from_secs(1), Duration::from_secs(max_secs))
    }
}

impl From<ClientError> for InboxError {
    fn from(error: ClientError) -> Self {
        let description = format!("cluster request failed: {error}");
        match error {
            // A missing queue, for example, blocks the inbox until an operator acts.
            ClientError::Refused { code, .. }
                if !matches!(code.as_str(), "lease-lost" | "in-use" | "cut-off") =>
            {
                Self::Rejected(description)
            }
            _ => Self::Cluster(description),
        }
    }
}

impl From<Rejection> for InboxError {
    fn from(rejection: Rejection) -> Self {
        // The rejection's description may quote the message.
        Self::Rejected(format!("invalid message: {}", rejection.code()))
    }
}

impl From<tokio::time::error::Elapsed> for InboxError {
    fn from(_: tokio::time::error::Elapsed) -> Self {
        Self::TimedOut("no response before the timeout".to_owned())
    }
}
