//! The agent workspace's side of a conversation.
//!
//! Commands carry the offer's token and need no agent session, so any gateway accepts a retry.

use std::sync::Arc;

use acd::asset::Asset;
use acd::features::conversations::{ConversationCommand, MessageContent};
use acd::ids::{ContactId, InboxId, OfferToken, QueueId};
use acd::text::Label;
use acd::time::LogTime;
use axum::extract::State;
use client::{ATTACHMENT_BYTES_MAX, Sections, SessionSection};
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Deserialize;
use serde_json::{Value, json};

use super::files::{Transfer, parse_asset};
use super::{append, execute, parse_message, read_messages, unexpected_reply};
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::UPLOAD_TIMEOUT;
use crate::protocol::parse::read_raw_body;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, AppState, Json, ResourceId, Route};
use crate::views::format_time;

#[derive(Deserialize)]
struct NewReply {
    token: u64,
    /// The idempotency key.
    client_id: String,
    text: String,
    /// The last message that the agent has read. By default, all count as read.
    read: Option<u32>,
    #[serde(default)]
    attachments: Vec<UploadedFile>,
    #[serde(default)]
    envelope: Envelope,
    /// The e-mail that a reply answers, as its contact and sequence number, separated by a space.
    parent: Option<String>,
}

/// The headers of an e-mail. By default, it goes to the customer.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Envelope {
    to: Vec<String>,
    cc: Vec<String>,
    subject: String,
    forward: bool,
    /// The messages to forward, each as its contact and sequence number, separated by a space.
    forwarded: Vec<String>,
}

#[derive(Deserialize)]
struct Parking {
    token: u64,
    until_ms: u64,
    awaits_customer: bool,
}

#[derive(Deserialize)]
struct NewMail {
    /// The idempotency key.
    client_id: String,
    inbox: String,
    queue: String,
    to: String,
}

#[derive(Deserialize)]
struct UploadedFile {
    asset: String,
    name: String,
    size: u64,
    #[serde(default)]
    media_type: String,
}

#[derive(Deserialize)]
struct Typing {
    token: u64,
}

#[derive(Deserialize)]
struct ReadMark {
    token: u64,
    seq: u32,
}

#[derive(Deserialize)]
struct DraftContacts {
    contacts: Vec<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/seat/contacts/{contact}/messages", Access::User, send)
            .calls("Messages/Submit"),
        // Release 0.1.5 would send a note or a forwarded mail on the route above to the customer.
        Route::post("/seat/contacts/{contact}/mail", Access::User, send).calls("Messages/Submit"),
        Route::post("/seat/contacts/{contact}/note", Access::User, add_note)
            .calls("Messages/Submit"),
        Route::post("/seat/contacts/{contact}/park", Access::User, park).calls("Messages/Submit"),
        Route::post("/seat/contacts/{contact}/pick", Access::User, pick).calls("Messages/Submit"),
        Route::post("/seat/conversations", Access::User, start_mail).calls("Messages/Submit"),
        Route::post("/seat/conversations/closed", Access::User, find_closed)
            .calls("Messages/FindClosed"),
        Route::post("/seat/contacts/{contact}/typing", Access::User, report_typing)
            .calls("Messages/Submit"),
        Route::post("/seat/contacts/{contact}/read", Access::User, mark_read)
            .calls("Messages/Submit"),
        Route::post("/seat/contacts/{contact}/attachments", Access::User, upload)
            .calls("Messages/UploadAttachment"),
    ]
}

/// Renders the status of an agent's conversations for the `state` event of the web session.
pub(crate) fn session_section(sections: &Sections) -> (&'static str, Value) {
    let section: api::AgentConversations = sections.get().unwrap_or_else(|error| {
        tracing::warn!(%error, "failed to decode an agent's conversations");
        api::AgentConversations::default()
    });
    let views = section.conversations.iter().map(|conversation| {
        let typing_until = Some(conversation.customer_typing_until_ms).filter(|ms| *ms > 0);
        json!({
            "contact": conversation.contact,
            "inbox": conversation.inbox,
            "last_seq": conversation.last_seq,
            "last_customer_seq": conversation.customer_seq,
            "read_seq": conversation.read_seq,
            "deliveries": conversation.deliveries,
            "customer_typing_until": typing_until.and_then(format_time),
            "customer_left": conversation.customer_left,
            "failed_seq": conversation.failed_seq,
            "ended_unread": conversation.ended_unread,
            "ended_waiting": conversation.ended_waiting,
            "is_reply_mailed": section.mailed_contacts.contains(&conversation.contact),
            "returned_from": conversation.returned_from,
            "continues": conversation.continues,
            "parked_until": conversation.parked_until_ms.and_then(format_time),
            "has_envelope": conversation.has_envelope,
        })
    });
    let reassigned = section.reassignments.iter().map(|reassignment| {
        json!({ "contact": reassignment.contact, "reassigned_by": reassignment.supervisor })
    });
    (api::AgentConversations::NAME, views.chain(reassigned).collect())
}

async fn send(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    body: Body,
) -> Result<Response<Body>, Problem> {
    let NewReply { token, client_id, text, read, attachments, envelope, parent } =
        parse_message(body).await?;
    let Envelope { to, cc, subject, forward: is_forward, forwarded } = envelope;
    let references = if is_forward { forwarded } else { Vec::from_iter(parent) };
    let mut content = stored::MessageContent {
        text,
        to,
        cc,
        subject,
        is_forward,
        references,
        ..Default::default()
    };
    for UploadedFile { asset, name, size: bytes, media_type } in attachments {
        let asset = Some(parse_asset(&asset, bytes)?);
        content.attachments.push(stored::MessageAttachment { name, media_type, bytes, asset });
    }
    let command = ConversationCommand::Send {
        contact: ContactId::new(&contact)?,
        token: OfferToken(token),
        id: Label::new(&client_id)?,
        content: MessageContent::new(content)?,
        read,
    };
    append(&context, command).await
}

async fn add_note(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    body: Body,
) -> Result<Response<Body>, Problem> {
    let NewReply { token, client_id, text, .. } = parse_message(body).await?;
    let (contact, token) = (ContactId::new(&contact)?, OfferToken(token));
    let (id, content) = (Label::new(&client_id)?, MessageContent::plain(&text)?);
    append(&context, ConversationCommand::AddNote { contact, token, id, content }).await
}

async fn park(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(Parking { token, until_ms, awaits_customer }): Json<Parking>,
) -> Result<Response<Body>, Problem> {
    let (contact, token, until) = (ContactId::new(&contact)?, OfferToken(token), LogTime(until_ms));
    execute(&context, ConversationCommand::Park { contact, token, until, awaits_customer }).await
}

async fn pick(
    context: RequestContext,
    ResourceId(contact): ResourceId,
) -> Result<Response<Body>, Problem> {
    append(&context, ConversationCommand::Pick { contact: ContactId::new(&contact)? }).await
}

async fn start_mail(
    context: RequestContext,
    Json(mail): Json<NewMail>,
) -> Result<Response<Body>, Problem> {
    let command = ConversationCommand::StartMail {
        id: Label::new(&mail.client_id)?,
        inbox: InboxId::new(&mail.inbox)?,
        queue: QueueId::new(&mail.queue)?,
        to: Label::new(mail.to.trim())?,
    };
    append(&context, command).await
}

/// Selects the contacts that have closed, whose drafts the browser then deletes.
async fn find_closed(
    context: RequestContext,
    Json(DraftContacts { contacts }): Json<DraftContacts>,
) -> Result<Response<Body>, Problem> {
    let closed = context.query(api::ConversationIds { contacts }).await?;
    Ok(ok(&json!({ "contacts": closed.contacts })))
}

async fn report_typing(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(Typing { token }): Json<Typing>,
) -> Result<Response<Body>, Problem> {
    let (contact, token) = (ContactId::new(&contact)?, OfferToken(token));
    execute(&context, ConversationCommand::AgentTyping { contact, token }).await
}

async fn mark_read(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(ReadMark { token, seq }): Json<ReadMark>,
) -> Result<Response<Body>, Problem> {
    let (contact, token) = (ContactId::new(&contact)?, OfferToken(token));
    execute(&context, ConversationCommand::MarkRead { contact, token, seq }).await
}

/// Stores a file in the cluster, and responds with the id by which a reply can attach it.
async fn upload(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(contact): ResourceId,
    body: Body,
) -> Result<Response<Body>, Problem> {
    // Only a user with access to the contact may make the gateway buffer a file.
    read_messages(&context, contact.clone(), 0, 1).await?;
    let _transfer = Transfer::begin(&state, &context)?;
    let content = read_raw_body(body, ATTACHMENT_BYTES_MAX, UPLOAD_TIMEOUT).await?;
    let asset = context.query(api::UploadAttachmentRequest { contact, content }).await?;
    let asset = Asset::try_from(asset).map_err(|_| unexpected_reply())?;
    Ok(ok(&json!({ "asset": asset.id.to_string() })))
}
