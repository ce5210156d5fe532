//! The API through which an external program connects a messenger. It submits the same commands as
//! the built-in inboxes.

use std::sync::Arc;
use std::time::Duration;

use acd::features::conversations::limits::TEXT_BYTES_MAX;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::reply::Reply;
use acd::text::Label;
use axum::extract::State;
use hyper::Response;
use prost::Message as _;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use upstream::numbers::NumberPlan;

use super::files::{BINARY, Transfer, parse_asset};
use super::view::{MessageId, OutboxReply};
use super::{append, execute, parse_message, submit, unexpected_reply};
use crate::api::contacts::NUMBER_ATTRIBUTES;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, Done, ok};
use crate::routing::{Access, AppState, Json, ResourceId, Route};
use crate::views::Attributes;

const ADAPTER_ROLES: &str = "Requires the ingress or gateway role. An inbox is created on first \
                             use, and belongs to the principal that used it.";
/// The longest wait for a reply that nodes accept.
const WAIT_MS_MAX: u32 = 30_000;
const WAIT: Parameter = Parameter {
    name: "wait_ms",
    description: "How long to wait for a reply if there is none.",
    schema: || json!({ "type": "integer", "minimum": 0, "maximum": WAIT_MS_MAX, "default": 0 }),
};
const SKIP_THREADS: Parameter = Parameter::text(
    "skip_threads",
    "Threads whose replies are omitted, separated by spaces, for example while their delivery is \
     being retried.",
);

/// A customer's message.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewMessage {
    /// The messenger's ID of the chat: printable ASCII without spaces.
    #[schemars(length(min = 1, max = 128))]
    thread: String,
    /// The messenger's ID of the message, unique within the thread. A repeated ID adds nothing.
    #[schemars(length(min = 1, max = 200))]
    id: String,
    /// Plain text, at most 16,384 bytes in UTF-8.
    #[schemars(length(min = 1, max = TEXT_BYTES_MAX))]
    text: String,
    /// The queue of a new contact. It must take the `message` channel.
    queue: String,
    #[serde(default)]
    attributes: Attributes,
}

/// An inbox's undelivered replies.
#[derive(Serialize, JsonSchema)]
struct Outbox {
    /// The oldest replies, in the order in which they must be delivered.
    replies: Vec<OutboxReply>,
    /// The number of all undelivered replies.
    total: u32,
}

/// The final result of a reply's delivery.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DeliveryReport {
    contact: String,
    seq: u32,
    /// Why the reply cannot be delivered, for the agent: at most 200 bytes. Omit it on success.
    failure: Option<String>,
}

/// A request for an inbox's lease.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LeaseRequest {
    /// A string that is unique to this run of the adapter: at most 200 bytes.
    holder: String,
    /// A read position to store: at most 200 bytes. Accepted only from the current holder.
    cursor: Option<String>,
}

/// A lease on an inbox.
#[derive(Serialize, JsonSchema)]
struct InboxLease {
    /// The stored read position.
    cursor: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/inboxes/{inbox}/messages", Access::Key, receive)
            .calls("Messages/Submit")
            .with_docs("addMessage", "Add a customer's message (idempotent)", ADAPTER_ROLES)
            .with_body::<NewMessage>()
            .with_response::<MessageId>(&[(
                200,
                "A quorum of nodes has stored the message, in the thread's open conversation or \
                 in a new contact.",
            )]),
        Route::get("/v1/inboxes/{inbox}/outbox", Access::Key, poll_outbox)
            .calls("Messages/GetOutbox")
            .with_own_limit()
            .with_docs("getOutbox", "Get or wait for undelivered replies", ADAPTER_ROLES)
            .with_parameters(&[WAIT, SKIP_THREADS])
            .with_response::<Outbox>(&[(
                200,
                "Replies stay here until their delivery is reported.",
            )]),
        Route::get("/v1/inboxes/{inbox}/attachment", Access::Key, download_attachment)
            .calls("Messages/GetAttachment")
            .with_own_limit()
            .with_docs("getOutboxAttachment", "Download an undelivered reply's file", ADAPTER_ROLES)
            .with_parameters(&[
                Parameter::text("asset", "Required. Part of the attachment's `path`."),
                Parameter::text("size", "Required. Part of the attachment's `path`."),
            ])
            .with_media_type(BINARY)
            .with_response::<String>(&[(200, "The file.")]),
        Route::post("/v1/inboxes/{inbox}/deliveries", Access::Key, report_delivery)
            .calls("Messages/Submit")
            .with_docs("reportDelivery", "Report a reply as sent or failed", ADAPTER_ROLES)
            .with_body::<DeliveryReport>()
            .with_response::<Done>(&[(200, "The reply is no longer in the outbox.")]),
        Route::post("/v1/inboxes/{inbox}/lease", Access::Key, lease)
            .calls("Messages/Submit")
            .with_docs("leaseInbox", "Elect the active instance of an adapter", ADAPTER_ROLES)
            .with_body::<LeaseRequest>()
            .with_response::<InboxLease>(&[(200, "The holder has the lease for 20 s.")]),
    ]
}

async fn receive(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    body: Body,
) -> Result<Response<Body>, Problem> {
    let NewMessage { thread, id, text, queue, mut attributes } = parse_message(body).await?;
    let (inbox, thread) = (InboxId::new(&inbox)?, ThreadKey::new(&thread)?);
    identify_customer(&mut attributes, format!("{inbox}:{}", thread.as_str()))?;
    let sender_name = attributes.0.get("name").cloned().unwrap_or_default();
    let content = stored::MessageContent { text, sender_name, ..Default::default() };
    let route = ConversationRoute::new(
        QueueId::new(&queue)?,
        acd::channel::Channel::Message,
        encode_attributes(attributes, &state.numbers)?,
    );
    let command = ConversationCommand::Receive {
        inbox,
        thread,
        id: Label::new(&id)?,
        content: MessageContent::new(content)?,
        route: Some(Box::new(route)),
        progress: None,
    };
    append(&context, command).await
}

/// Ensures that a contact has an identifier by which its customer's history and erasure find it.
fn identify_customer(Attributes(all): &mut Attributes, default: String) -> Result<(), Problem> {
    let given = |name: &str| all.get(name).filter(|value| !value.trim().is_empty());
    let identifier = given("customer").or(given("from"));
    if identifier.unwrap_or(&default).len() > CUSTOMER_BYTES_MAX {
        return Err(Problem::bad_request(format!(
            "the customer's ID is too long: set the attribute `customer` to at most \
             {CUSTOMER_BYTES_MAX} bytes"
        )));
    }
    if identifier.is_none() {
        all.insert("customer".to_owned(), default);
    }
    Ok(())
}

/// Validates a new contact's attributes, and normalises the customer's telephone numbers.
fn encode_attributes(
    attributes: Attributes,
    numbers: &NumberPlan,
) -> Result<acd::text::Attributes, Problem> {
    let items = attributes.0.into_iter().map(|(name, value)| {
        let is_number = NUMBER_ATTRIBUTES.contains(&name.as_str());
        let number = is_number.then(|| numbers.customer_number(&value, "")).flatten();
        stored::Attribute { name, value: number.unwrap_or(value) }
    });
    Ok(acd::text::Attributes::new(&stored::Attributes { items: items.collect() }.encode_to_vec())?)
}

async fn poll_outbox(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let wait_ms = query.number(WAIT.name)?;
    if wait_ms > WAIT_MS_MAX {
        return Err(Problem::bad_request(format!("`wait_ms` must be at most {WAIT_MS_MAX}")));
    }
    // Like an event stream, a long poll occupies one of the node connection's calls.
    let _permit = state.streams.acquire(&context.key.public()).map_err(|_| {
        let why = "too many event streams and outbox polls are open: close some";
        Problem::too_many_requests(why, Duration::ZERO)
    })?;
    let skipped = query.text(SKIP_THREADS.name).unwrap_or_default().split_whitespace();
    let skip_threads = skipped.map(str::to_owned).collect();
    let request = api::GetOutboxRequest { inbox, wait_ms, skip_threads, holder: None };
    let outbox = context.query(request).await?;
    let replies = outbox.replies.into_iter().map(OutboxReply::from).collect();
    Ok(ok(&Outbox { replies, total: outbox.total }))
}

async fn download_attachment(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let asset = Some(parse_asset(query.text("asset").unwrap_or_default(), query.number("size")?)?);
    let transfer = Transfer::begin(&state, &context)?;
    let file = context.query(api::GetAttachmentRequest { inbox, asset }).await?;
    Ok(transfer.download("", file.content))
}

async fn report_delivery(
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    Json(DeliveryReport { contact, seq, failure }): Json<DeliveryReport>,
) -> Result<Response<Body>, Problem> {
    let (inbox, contact) = (InboxId::new(&inbox)?, ContactId::new(&contact)?);
    let failure = failure.as_deref().map(Label::new).transpose()?;
    execute(&context, ConversationCommand::ReportDelivery { inbox, contact, seq, failure }).await
}

async fn lease(
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    Json(LeaseRequest { holder, cursor }): Json<LeaseRequest>,
) -> Result<Response<Body>, Problem> {
    let (inbox, holder) = (InboxId::new(&inbox)?, Label::new(&holder)?);
    let cursor = cursor.as_deref().map(Label::new).transpose()?;
    match submit(&context, ConversationCommand::Lease { inbox, holder, cursor }).await? {
        Reply::Leased { cursor } => Ok(ok(&InboxLease { cursor: cursor.map(|it| it.to_string()) })),
        _ => Err(unexpected_reply()),
    }
}
