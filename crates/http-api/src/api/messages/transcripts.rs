//! Transcripts and message search. The nodes apply the caller's scope and audit the reads.

use hyper::Response;
use proto::api::v1 as api;
use proto::api::v1::search_messages_request::Only;
use schemars::JsonSchema;
use serde::Serialize;

use super::view::Message;
use super::{TRANSCRIPT_ROLES, read_messages};
use crate::api::reports::{FROM, Period, TO};
use crate::cluster::request_context::RequestContext;
use crate::protocol::pagination::invalid_cursor;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{CURSOR, LIMIT, LIVE_STATUSES};
use crate::routing::{Access, ResourceId, Route};
use crate::views::{self, Page};

/// The largest page of messages that a node returns.
pub(super) const PAGE_SIZE_MAX: u32 = 200;

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Transcript {
    /// Oldest first. Empty for calls, and for contacts whose content stays in another system.
    messages: Vec<Message>,
    /// Whether the contact is a conversation that has not closed yet.
    live: bool,
    /// Whether the node is still copying records, so that messages may be missing.
    incomplete: bool,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Matches {
    /// Newest first.
    messages: Vec<Message>,
    /// Whether the node is still copying records, so that messages may be missing.
    incomplete: bool,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct EarlierMessages {
    /// Oldest first. All pages together have the latest 200.
    messages: Vec<Message>,
    /// Whether there are older messages, or the node is still copying records.
    incomplete: bool,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/contacts/{contact}/messages", Access::KeyOrSession, list)
            .calls("Messages/List")
            .historical()
            .with_docs("listMessages", "List a live or closed contact's messages", TRANSCRIPT_ROLES)
            .with_parameters(&[
                Parameter::text(
                    "cursor",
                    "The `next_cursor` of the previous page, or the `seq` of the last known message.",
                ),
                LIMIT,
            ])
            .with_response::<Page<Transcript>>(LIVE_STATUSES),
        Route::get("/v1/contacts/{contact}/earlier-messages", Access::KeyOrSession, list_earlier)
            .calls("Messages/ListEarlier")
            .historical()
            .with_docs(
                "listEarlierMessages",
                "List the messages that precede a contact in its thread",
                TRANSCRIPT_ROLES,
            )
            .with_parameters(&[CURSOR, LIMIT])
            .with_response::<Page<EarlierMessages>>(LIVE_STATUSES),
        Route::get("/v1/messages", Access::KeyOrSession, search)
            .calls("Messages/Search")
            .historical()
            .with_docs(
                "searchMessages",
                "Search the messages within the caller's scope",
                "Requires one of these roles: viewer, supervisor, operator, admin, gateway. \
                 Recorded in the audit log.",
            )
            .with_parameters(&[
                Parameter::text(
                    "text",
                    "Words that must all occur in the text or subject, ignoring case: at most 200 \
                     bytes. Required without `only`.",
                ),
                Parameter::text(
                    "only",
                    "`set-aside` for unreleased messages that were not routed to an agent, or \
                     `missed` for chats that closed while they were waiting.",
                ),
                FROM,
                TO,
                Parameter::text("queue", "Filter by queue."),
                Parameter::text("agent", "Filter by the agent who was handling the contact."),
                CURSOR,
                LIMIT,
            ])
            .with_response::<Page<Matches>>(LIVE_STATUSES),
    ]
}

async fn list(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let cursor = query.cursor().unwrap_or("0");
    let after_seq = cursor.parse().map_err(|_| invalid_cursor(cursor))?;
    let page =
        read_messages(&context, contact, after_seq, query.limit()?.min(PAGE_SIZE_MAX)).await?;
    let next = page.messages.last().filter(|_| page.more).map(|last| last.seq.to_string());
    let transcript = Transcript {
        messages: page.messages.into_iter().map(Message::from).collect(),
        live: page.conversation.is_some(),
        incomplete: page.incomplete,
    };
    Ok(ok(&views::page(transcript, next, page.freshness.as_ref())))
}

async fn list_earlier(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    // A position is a stable cursor, because new messages belong to this contact or a later one.
    let (cursor, limit) = (query.cursor().unwrap_or("0"), query.limit()? as usize);
    let skip: usize = cursor.parse().map_err(|_| invalid_cursor(cursor))?;
    let page = context.query(api::ListEarlierMessagesRequest { contact }).await?;
    let next = Some(skip.saturating_add(limit)).filter(|next| *next < page.messages.len());
    let messages = page.messages.into_iter().skip(skip).take(limit).map(Message::from).collect();
    let earlier = EarlierMessages { messages, incomplete: page.more || page.incomplete };
    Ok(ok(&views::page(earlier, next.map(|next| next.to_string()), page.freshness.as_ref())))
}

async fn search(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    let only = match query.text("only") {
        None => Only::Unspecified,
        Some("set-aside") => Only::SetAside,
        Some("missed") => Only::Missed,
        Some(_) => return Err(Problem::bad_request("`only` must be `set-aside` or `missed`")),
    };
    let request = api::SearchMessagesRequest {
        only: only.into(),
        text: query.text("text").unwrap_or_default().to_owned(),
        from_ms,
        to_ms,
        queue: query.text("queue").map(str::to_owned),
        agent: query.text("agent").map(str::to_owned),
        limit: query.limit()?.min(PAGE_SIZE_MAX),
        after: query.cursor().map(str::to_owned),
    };
    let page = context.query(request).await?;
    let messages = page.messages.into_iter().map(Message::from).collect();
    let matches = Matches { messages, incomplete: page.incomplete };
    Ok(ok(&views::page(matches, page.next, page.freshness.as_ref())))
}
