//! The lists of conversations in agents' and supervisors' inboxes.

use hyper::Response;
use proto::api::v1::{self as api, ConversationState};
use schemars::JsonSchema;
use serde::Serialize;

use crate::cluster::request_context::RequestContext;
use crate::protocol::pagination::invalid_cursor;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{CURSOR, LIMIT, LIVE_STATUSES};
use crate::routing::{Access, Route};
use crate::views::{self, Page, Time, format_time};
use client::record::Channel;

const STATES: [(&str, ConversationState); 6] = [
    ("mine", ConversationState::Unspecified),
    ("waiting", ConversationState::Waiting),
    ("open", ConversationState::Open),
    ("pending", ConversationState::Pending),
    ("closed", ConversationState::Closed),
    ("blocked", ConversationState::Blocked),
];
const PARAMETERS: &[Parameter] = &[
    Parameter::text(
        "state",
        "`waiting` (the default), `open`, `pending`, `closed`, `blocked` or `mine`.",
    ),
    Parameter::text("queue", "Filter by queue."),
    Parameter::text("agent", "Filter by owner."),
    CURSOR,
    LIMIT,
];

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Conversations {
    /// Live conversations in queue order, pending ones by their due time, and the others newest first.
    conversations: Vec<ListedConversation>,
    /// The length of the whole list.
    total: u32,
    /// The inboxes from which agents can start an e-mail.
    mailboxes: Vec<String>,
}

/// A live, pending or recently closed conversation, or a blocked sender.
#[derive(Serialize, JsonSchema)]
struct ListedConversation {
    /// The thread's latest contact.
    contact: String,
    /// `waiting`, `open`, `pending`, `closed` or `blocked`.
    state: &'static str,
    /// Null for a blocked sender.
    channel: Option<Channel>,
    queue: String,
    /// The current, last or assigned agent.
    owner: Option<String>,
    /// The customer's id.
    customer: Option<String>,
    name: Option<String>,
    /// The latest subject, or the start of the customer's last message.
    subject: Option<String>,
    /// When a live contact arrived, or any other ended.
    since: Option<Time>,
    /// When a pending conversation is due.
    due_at: Option<Time>,
    /// Whether a pending conversation waits for the customer.
    awaits_customer: bool,
    /// For a block, the address from which `customer` wrote. If it is another address, such as a web
    /// form's, only mail through it is blocked. If null, the block also covers the mail that
    /// `customer` sends for other authors.
    blocked_through: Option<String>,
}

impl From<api::ListedConversation> for ListedConversation {
    fn from(row: api::ListedConversation) -> Self {
        Self {
            state: STATES
                .iter()
                .find(|(_, state)| *state == row.state())
                .map_or("", |(name, _)| name),
            channel: (row.state() != ConversationState::Blocked).then(|| row.channel().into()),
            contact: row.contact,
            queue: row.queue,
            owner: row.owner,
            customer: row.customer,
            name: row.name,
            subject: row.subject,
            since: format_time(row.since_ms),
            due_at: row.due_ms.and_then(format_time),
            awaits_customer: row.awaits_customer,
            blocked_through: row.blocked_through,
        }
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/conversations", Access::KeyOrSession, |context, query| {
            list(context, query, false)
        })
        .calls("Messages/ListConversations")
        .with_docs(
            "listConversations",
            "List the conversations within the caller's scope",
            "Requires one of these roles: viewer, supervisor, operator, admin, gateway.",
        )
        .with_parameters(PARAMETERS)
        .with_response::<Page<Conversations>>(LIVE_STATUSES),
        Route::get("/seat/conversations", Access::User, |context, query| {
            list(context, query, true)
        })
        .calls("Messages/ListConversations")
        .with_parameters(PARAMETERS),
    ]
}

async fn list(
    context: RequestContext,
    query: Query,
    as_agent: bool,
) -> Result<Response<Body>, Problem> {
    let (cursor, wanted) =
        (query.cursor().unwrap_or("0"), query.text("state").unwrap_or("waiting"));
    let (_, state) = STATES.into_iter().find(|(name, _)| *name == wanted).ok_or_else(|| {
        Problem::bad_request("`state` must be waiting, open, pending, closed, blocked or mine")
    })?;
    let skip = cursor.parse().map_err(|_| invalid_cursor(cursor))?;
    let request = api::ListConversationsRequest {
        state: state.into(),
        as_agent,
        queue: query.text("queue").map(str::to_owned),
        owner: query.text("agent").map(str::to_owned),
        skip,
        limit: query.limit()?.min(super::transcripts::PAGE_SIZE_MAX),
    };
    let api::ListConversationsResponse { freshness, conversations, total, mailboxes } =
        context.query(request).await?;
    let next = Some(skip.saturating_add(conversations.len() as u32)).filter(|next| *next < total);
    let list = Conversations {
        conversations: conversations.into_iter().map(Into::into).collect(),
        total,
        mailboxes,
    };
    Ok(ok(&views::page(list, next.map(|next| next.to_string()), freshness.as_ref())))
}
