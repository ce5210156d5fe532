//! The JSON form of a conversation's messages.

use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1::{MessageAuthor, SetAsideReason};
use schemars::JsonSchema;
use serde::Serialize;

use super::labels::word;

/// A message of a chat, e-mail or messenger conversation.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Message {
    /// ID of the contact.
    pub contact: String,
    /// Position in the conversation, from 1.
    pub seq: u32,
    /// ID of the inbox.
    pub inbox: String,
    /// Time when the cluster recorded the message, in ms since the Unix epoch.
    pub at_ms: u64,
    /// Time when the message reached its mailbox or messenger, if known, or else `at_ms`.
    pub arrived_at_ms: u64,
    /// `customer`, `agent` or `system`.
    pub author: String,
    /// The author's ID, if the author is an agent.
    pub agent: Option<String>,
    /// Display name of the sender.
    pub sender_name: Option<String>,
    /// Address to which replies go.
    pub reply_to: Option<String>,
    /// Address in an e-mail's `From` header.
    pub from: Option<String>,
    /// Addresses in an e-mail's `To` header.
    pub to: Vec<String>,
    /// Addresses in an e-mail's `Cc` header.
    pub cc: Vec<String>,
    /// Whether the message is an internal note, which was not sent.
    pub note: bool,
    /// Subject of an e-mail.
    pub subject: Option<String>,
    /// Plain text.
    pub text: String,
    /// Whether the original's text is longer.
    pub truncated: bool,
    /// Attached files, without their content.
    pub attachments: Vec<Attachment>,
    /// `pending`, `sent` or `failed`. Null if the message needs no delivery, and in searches.
    pub delivery: Option<String>,
    /// Reason why the delivery failed.
    pub failure: Option<String>,
    /// Reason why the message was not routed to an agent.
    pub set_aside: Option<String>,
    /// Whether a supervisor has passed the set-aside message to the agents.
    pub released: bool,
    /// The contact of the undelivered reply that this notice reports.
    pub undelivered_contact: Option<String>,
    /// Whether this is the notice that the conversation may have been answered before a restore.
    pub possibly_answered: bool,
}

/// A file attached to a message.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Attachment {
    /// File name.
    pub name: String,
    /// Size in bytes.
    pub bytes: u64,
}

impl From<api::RecordedMessage> for Message {
    fn from(recorded: api::RecordedMessage) -> Self {
        let delivery = Some(recorded.delivery()).filter(|it| *it != Delivery::Unspecified);
        let posted = recorded.message.unwrap_or_default();
        let author = posted.author();
        let content = posted.content.unwrap_or_default();
        let non_empty = |text: String| Some(text).filter(|text| !text.is_empty());
        let set_aside = Some(content.set_aside()).filter(|it| *it != SetAsideReason::Unspecified);
        let files = content.attachments.into_iter();
        Self {
            contact: recorded.contact,
            seq: recorded.seq,
            inbox: recorded.inbox,
            at_ms: recorded.at_ms,
            arrived_at_ms: content.arrived_at_ms.unwrap_or(recorded.at_ms),
            author: word(author.as_str_name(), "MESSAGE_AUTHOR"),
            agent: posted.agent.filter(|_| author == MessageAuthor::Agent),
            sender_name: non_empty(content.sender_name),
            reply_to: non_empty(content.reply_to),
            from: non_empty(content.from),
            to: content.to,
            cc: content.cc,
            note: content.is_note,
            subject: non_empty(content.subject),
            text: content.text,
            truncated: content.truncated,
            attachments: files.map(|it| Attachment { name: it.name, bytes: it.bytes }).collect(),
            delivery: delivery.map(|it| word(it.as_str_name(), "DELIVERY")),
            failure: non_empty(recorded.failure),
            set_aside: set_aside.map(|it| word(it.as_str_name(), "SET_ASIDE_REASON")),
            released: recorded.released,
            undelivered_contact: non_empty(content.undelivered_contact),
            possibly_answered: author == MessageAuthor::System
                && posted.id == acd::features::conversations::POSSIBLY_ANSWERED_ID,
        }
    }
}
