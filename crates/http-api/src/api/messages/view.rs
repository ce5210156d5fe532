//! The JSON representation of messages.

use acd::asset::Asset;
use acd::features::conversations::WHISPER_ID;
use client::record::Channel;
use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use crate::views::{Time, format_time};

/// The ID of a stored message.
#[derive(Serialize, JsonSchema)]
pub(super) struct MessageId {
    pub contact: String,
    /// The message's number within the contact, from 1.
    pub seq: u32,
}

/// A message of a chat, an e-mail thread or a messenger.
#[derive(Serialize, JsonSchema)]
pub(super) struct Message {
    contact: String,
    /// The message's number within the contact, from 1.
    seq: u32,
    /// When the message reached its mailbox or messenger, if known, or else `stored_at`.
    at: Option<Time>,
    /// When the cluster stored the message. A search's period refers to this time.
    stored_at: Option<Time>,
    channel: Channel,
    /// The contact's queue at the time.
    queue: String,
    author: Author,
    /// The agent who wrote the message; null for other authors.
    agent: Option<String>,
    /// The author's display name. Customers choose their own.
    sender_name: Option<String>,
    /// Plain text. Escape it before inserting it into HTML.
    text: String,
    /// The idempotency key of an agent's message.
    client_id: Option<String>,
    subject: Option<String>,
    /// The address to which replies go.
    reply_to: Option<String>,
    /// The From address of a received e-mail.
    from: Option<String>,
    /// The To addresses of an e-mail.
    to: Vec<String>,
    cc: Vec<String>,
    /// The address or alias at which the mailbox received the e-mail.
    own_address: Option<String>,
    /// Present for an e-mail that can be answered. Always null in search results.
    mail: Option<MailPosition>,
    /// Whether this is the notice that an agent has made the address in `text` the customer.
    customer_change: bool,
    /// Whether an agent's e-mail forwards the thread.
    forward: bool,
    /// Whether this is an internal note by `sender_name`. The customer never receives it.
    note: bool,
    /// Whether this is the notice that a pending conversation is due.
    reminder: bool,
    /// Whether the original's text is longer.
    truncated: bool,
    /// Whether the original and its attachments can be requested from their source.
    has_original: bool,
    /// Whether the original has an HTML version.
    has_html: bool,
    attachments: Vec<Attachment>,
    /// Null for incoming messages and in web chats.
    delivery: Option<DeliveryStatus>,
    /// Why the delivery failed.
    failure: Option<String>,
    /// Why the message was set aside instead of being routed to an agent.
    set_aside: Option<SetAsideReason>,
    /// Whether a supervisor has released the set-aside message.
    released: bool,
    /// In a notice about an undelivered reply: the reply's contact. `text` is the failure.
    undelivered_contact: Option<String>,
    /// Whether this is the notice that the conversation may have been answered before a restore.
    possibly_answered: bool,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
enum SetAsideReason {
    AutomaticReply,
    DeliveryReport,
    OwnMessage,
    Other,
    Blocked,
}

/// The kind of author. `system` marks automatic replies, and notices such as bounces.
#[derive(PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum Author {
    Customer,
    Agent,
    System,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum DeliveryStatus {
    Pending,
    Sent,
    Failed,
}

/// An e-mail's position in its thread.
#[derive(Serialize, JsonSchema)]
struct MailPosition {
    /// The recipient of a reply to the mail.
    reply_to: String,
    /// The further recipients of a reply to all, without the mailbox and its aliases.
    reply_all_cc: Vec<String>,
    /// Whether the mail is a forward, or descends from one.
    side: bool,
    /// Whether the mail was received from an address that had not taken part in the thread.
    unverified: bool,
    /// Whether the mail is from or to the customer, outside side conversations. A reply answers the
    /// last such mail by default.
    default_parent: bool,
    /// Whether the mail was received, and the customer wrote or got it. A forward includes such
    /// mails by default.
    customer_mail: bool,
}

impl From<api::MailPosition> for MailPosition {
    fn from(position: api::MailPosition) -> Self {
        Self {
            reply_to: position.reply_to,
            reply_all_cc: position.reply_all_cc,
            side: position.is_side,
            unverified: position.is_unverified,
            default_parent: position.is_default_parent,
            customer_mail: position.is_customer_mail,
        }
    }
}

/// A file attached to a message.
#[derive(Serialize, JsonSchema)]
struct Attachment {
    /// The file name, as given by the sender.
    name: String,
    /// The size in bytes.
    size: u64,
}

impl From<api::RecordedMessage> for Message {
    fn from(recorded: api::RecordedMessage) -> Self {
        let delivery = match recorded.delivery() {
            Delivery::Unspecified => None,
            Delivery::Pending => Some(DeliveryStatus::Pending),
            Delivery::Sent => Some(DeliveryStatus::Sent),
            Delivery::Failed => Some(DeliveryStatus::Failed),
        };
        let posted = recorded.message.unwrap_or_default();
        let author = match posted.author() {
            stored::MessageAuthor::Customer => Author::Customer,
            stored::MessageAuthor::Agent => Author::Agent,
            stored::MessageAuthor::System | stored::MessageAuthor::Unspecified => Author::System,
        };
        let (channel, is_from_agent) = (posted.channel().into(), author == Author::Agent);
        let content = posted.content.unwrap_or_default();
        let set_aside = match content.set_aside() {
            stored::SetAsideReason::Unspecified => None,
            stored::SetAsideReason::AutomaticReply => Some(SetAsideReason::AutomaticReply),
            stored::SetAsideReason::DeliveryReport => Some(SetAsideReason::DeliveryReport),
            stored::SetAsideReason::OwnMessage => Some(SetAsideReason::OwnMessage),
            stored::SetAsideReason::Other => Some(SetAsideReason::Other),
            stored::SetAsideReason::Blocked => Some(SetAsideReason::Blocked),
        };
        let possibly_answered = author == Author::System
            && posted.id == acd::features::conversations::POSSIBLY_ANSWERED_ID;
        let reminder = author == Author::System
            && !content.is_note
            && posted.id == acd::features::conversations::REMINDER_ID;
        let customer_change = author == Author::System
            && !content.is_note
            && posted.id == acd::features::conversations::CUSTOMER_CHANGE_ID;
        let has_screenshot =
            !is_from_agent && content.attachments.iter().any(|file| file.asset.is_some());
        let files = content.attachments.into_iter();
        Self {
            contact: recorded.contact,
            seq: recorded.seq,
            at: format_time(content.arrived_at_ms.unwrap_or(recorded.at_ms)),
            stored_at: format_time(recorded.at_ms),
            channel,
            queue: posted.queue,
            author,
            agent: posted.agent.filter(|_| is_from_agent),
            sender_name: non_empty(content.sender_name),
            text: content.text,
            client_id: (is_from_agent || content.is_note && posted.id != WHISPER_ID)
                .then_some(posted.id),
            subject: non_empty(content.subject),
            reply_to: non_empty(content.reply_to),
            from: non_empty(content.from),
            to: content.to,
            cc: content.cc,
            own_address: non_empty(content.own_address),
            mail: recorded.mail.map(MailPosition::from),
            customer_change,
            forward: content.is_forward,
            note: content.is_note,
            reminder,
            truncated: content.truncated,
            has_original: has_screenshot || !content.locator.is_empty(),
            has_html: content.has_html,
            attachments: files.map(|it| Attachment { name: it.name, size: it.bytes }).collect(),
            delivery,
            failure: non_empty(recorded.failure),
            set_aside,
            released: recorded.released,
            undelivered_contact: non_empty(content.undelivered_contact),
            possibly_answered,
        }
    }
}

/// A reply that awaits delivery.
#[derive(Serialize, JsonSchema)]
pub(super) struct OutboxReply {
    contact: String,
    /// The reply's number within the contact.
    seq: u32,
    /// The thread to which the reply goes.
    thread: String,
    at: Option<Time>,
    /// The agent's display name.
    sender_name: Option<String>,
    /// Plain text. May be empty if the reply has attachments.
    text: String,
    attachments: Vec<OutboxAttachment>,
}

/// A file attached to a reply that awaits delivery.
#[derive(Serialize, JsonSchema)]
struct OutboxAttachment {
    #[serde(flatten)]
    file: Attachment,
    /// The media type, as declared by the agent's browser.
    media_type: Option<String>,
    /// The URL path from which the adapter downloads the file, before it reports the delivery.
    path: String,
}

impl From<api::RecordedMessage> for OutboxReply {
    fn from(recorded: api::RecordedMessage) -> Self {
        let api::RecordedMessage { contact, seq, inbox, thread, at_ms, message, .. } = recorded;
        let content = message.and_then(|posted| posted.content).unwrap_or_default();
        let attachments = content.attachments.into_iter().filter_map(|file| {
            // The cluster accepts an agent's attachment only with a valid asset.
            let Asset { id, bytes } = file.asset?.try_into().ok()?;
            Some(OutboxAttachment {
                file: Attachment { name: file.name, size: bytes },
                media_type: non_empty(file.media_type),
                path: format!("/v1/inboxes/{inbox}/attachment?asset={id}&size={bytes}"),
            })
        });
        Self {
            contact,
            seq,
            thread,
            at: format_time(at_ms),
            sender_name: non_empty(content.sender_name),
            text: content.text,
            attachments: attachments.collect(),
        }
    }
}

fn non_empty(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}
