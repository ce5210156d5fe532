//! The messages of chats, e-mails and messengers.

mod actions;
mod adapter;
mod files;
mod listing;
mod originals;
mod release;
mod transcripts;
mod view;
mod workspace;

use acd::features::conversations::ConversationCommand;
use acd::features::conversations::limits::TEXT_BYTES_MAX;
use acd::reply::Reply;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use serde::de::DeserializeOwned;

use self::view::MessageId;
pub(super) use self::workspace::session_section;
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::BODY_BYTES_MAX;
use crate::protocol::parse::{parse_json, read_body_within};
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::Route;

/// Maximum size of a request with a message, whose text JSON may escape with six bytes per byte.
const MESSAGE_BODY_BYTES_MAX: usize = 6 * TEXT_BYTES_MAX + BODY_BYTES_MAX;
const TRANSCRIPT_ROLES: &str = "Requires the viewer, supervisor, operator, admin or gateway role \
    and a contact within the caller's scope, or the contact's agent. Recorded in the audit log.";

pub(super) fn routes() -> Vec<Route> {
    [
        transcripts::routes(),
        originals::routes(),
        release::routes(),
        listing::routes(),
        actions::routes(),
        adapter::routes(),
        workspace::routes(),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Parses a JSON request body that contains a message's text.
async fn parse_message<T: DeserializeOwned>(body: Body) -> Result<T, Problem> {
    parse_json(&read_body_within(body, MESSAGE_BODY_BYTES_MAX).await?)
}

/// Reads a page of a contact's messages. The read is linearizable, because the caller may have
/// learnt of a message from another node.
async fn read_messages(
    context: &RequestContext,
    contact: String,
    after_seq: u32,
    limit: u32,
) -> Result<api::ListMessagesResponse, Problem> {
    let request = api::ListMessagesRequest { contact, after_seq, limit, linearizable: true };
    Ok(context.query(request).await?)
}

async fn submit(context: &RequestContext, command: ConversationCommand) -> Result<Reply, Problem> {
    Ok(context.client.submit_conversation(Some(&context.key), &command).await?.reply)
}

/// Submits a command, and responds with a bare acknowledgement.
async fn execute(
    context: &RequestContext,
    command: ConversationCommand,
) -> Result<Response<Body>, Problem> {
    submit(context, command).await?;
    Ok(ok(&DONE))
}

/// Submits a command that appends a message, and responds with the message's id.
async fn append(
    context: &RequestContext,
    command: ConversationCommand,
) -> Result<Response<Body>, Problem> {
    match submit(context, command).await? {
        Reply::Posted { contact, seq } => Ok(ok(&MessageId { contact: contact.to_string(), seq })),
        _ => Err(unexpected_reply()),
    }
}

fn unexpected_reply() -> Problem {
    Problem::new(StatusCode::BAD_GATEWAY, "node-failed", "a node sent an unexpected reply")
}
