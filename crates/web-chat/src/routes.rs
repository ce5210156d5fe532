//! The widget's protocol.
//!
//! Each request is a `POST` of a JSON object with the visitor's `token`, which thus stays out of
//! URLs and proxies' logs. Requests can be retried at any gateway, and 204 means that a quorum has
//! the change. Open pages outlive an upgrade, so fields may be added but not changed.
//!
//! | path | further fields | purpose |
//! |---|---|---|
//! | `/chat/events` | `after` | streams the thread's messages and status |
//! | `/chat/messages` | `id`, `text`, `name`, `language`, `path`, `email`, `identity` | sends a message, and opens a chat if necessary |
//! | `/chat/offline` | the same, and `replaces_chat`; `email` is required | creates an e-mail contact |
//! | `/chat/screenshot` | `id`, `image` | sends an image in an open chat |
//! | `/chat/typing` | | shows the typing indicator |
//! | `/chat/end` | | ends the chat |
//! | `/chat/survey` | `question`, `score` | answers a survey question about the last chat |

use std::sync::Arc;

use acd::channel::Channel;
use acd::features::conversations::{
    CLAIMED_EMAIL_ATTRIBUTE, ConversationCommand, ConversationRoute, MessageContent,
    REPLACED_CHAT_ATTRIBUTE, REPLY_MAILBOX_ATTRIBUTE, is_email_address,
};
use acd::text::Label;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL, ORIGIN, VARY};
use axum::http::{HeaderMap, HeaderName, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::{get, post};
use http_api::public::{Asset, asset_response};
use proto::api::v1::thread_status::Stage;
use proto::stored::v1 as stored;
use serde::Deserialize;

use crate::error::ChatError;
use crate::state::ChatState;
use crate::visitor::{VisitorDetails, VisitorRequest, first_line, thread_key};
use crate::{events, script, survey};
use crate::{identity, screenshot};

/// A stale script lets a visitor continue on the next page while the script's gateway is down.
const SCRIPT_CACHING: &str = "max-age=300, stale-while-revalidate=86400";
/// How many digits of a thread key form the visitor's customer id.
const CUSTOMER_ID_DIGITS: usize = 20;
const SUBJECT_CHARS_MAX: usize = 70;

#[derive(Deserialize)]
struct NewMessage {
    /// The idempotency key.
    id: String,
    text: String,
    /// The address that the visitor has entered, or empty.
    #[serde(default)]
    email: String,
    /// The token with which the site vouches for a signed-in visitor, or empty.
    #[serde(default)]
    identity: String,
    /// Whether an offline message repeats everything in the visitor's waiting chat.
    #[serde(default)]
    replaces_chat: bool,
    #[serde(flatten)]
    details: VisitorDetails,
}

impl NewMessage {
    fn content(&self) -> Result<stored::MessageContent, ChatError> {
        if self.text.trim().is_empty() {
            return Err(ChatError::BadRequest("`text` must not be empty".to_owned()));
        }
        let (text, sender_name) = (self.text.clone(), self.details.name());
        Ok(stored::MessageContent { text, sender_name, ..Default::default() })
    }
}

/// Returns one widget's routes, below its path.
pub(crate) fn router(state: Arc<ChatState>, has_sample_page: bool) -> Router {
    let widget = Arc::new(Asset::new(script::widget(&state.config)));
    let path = |rest| format!("{}/{rest}", state.config.path);
    let mut router = Router::new()
        .route(&path("chat/events"), post(events::stream))
        .route(&path("chat/messages"), post(send_message))
        .route(&path("chat/offline"), post(send_offline_message))
        .route(&path("chat/screenshot"), post(screenshot::send))
        .route(&path("chat/typing"), post(report_typing))
        .route(&path("chat/end"), post(end_chat))
        .route(&path("chat/survey"), post(survey::record_answer))
        .route_layer(from_fn_with_state(state.clone(), check_origin))
        .route(&path("widget.js"), get(serve_widget).with_state(widget));
    if has_sample_page {
        router = router.route(&path(""), get(Html(script::sample_page())));
    }
    router.with_state(state)
}

async fn serve_widget(State(widget): State<Arc<Asset>>, request: HeaderMap) -> impl IntoResponse {
    let headers = [
        (CACHE_CONTROL, SCRIPT_CACHING),
        (VARY, "accept-encoding"),
        (ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
        (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
    ];
    (headers, asset_response(&widget, "text/javascript; charset=utf-8", &request))
}

async fn check_origin(
    State(state): State<Arc<ChatState>>,
    request: Request,
    next: Next,
) -> Result<Response, ChatError> {
    let origin = request.headers().get(ORIGIN).cloned();
    let origin = origin.filter(|origin| state.config.origins.iter().any(|listed| listed == origin));
    let headers = [(ACCESS_CONTROL_ALLOW_ORIGIN, origin.ok_or(ChatError::ForeignOrigin)?)];
    Ok((headers, next.run(request).await).into_response())
}

async fn send_message(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { address, origin, thread, mut body }: VisitorRequest<NewMessage>,
) -> Result<StatusCode, ChatError> {
    if !body.email.is_empty() && !is_email_address(&body.email) {
        return Err(ChatError::BadEmail);
    }
    let anonymous = format!("web-{}", &thread.as_str()[..CUSTOMER_ID_DIGITS]);
    let key = state.config.identity_key.as_deref();
    // A visitor with a bad token can still chat, and the agent sees what was wrong with it.
    let (customer, signature) =
        match (!body.identity.is_empty()).then(|| identity::verify(key, &body.identity)) {
            Some(Ok(claims)) => {
                body.details.name = claims.name.unwrap_or(body.details.name);
                (claims.sub, "valid")
            }
            Some(Err(defect)) => (anonymous, defect),
            None => (anonymous, ""),
        };
    let (id, content) = (Label::new(&body.id)?, MessageContent::new(body.content()?)?);
    let offline = state.config.offline.as_ref().filter(|_| !body.email.is_empty());
    let identity = [
        ("customer", &*customer),
        ("signature", signature),
        (CLAIMED_EMAIL_ATTRIBUTE, &body.email),
        (REPLY_MAILBOX_ATTRIBUTE, offline.map_or("", |offline| offline.mailbox.as_str())),
    ];
    let route = ConversationRoute::new(
        state.config.queue.clone(),
        Channel::Chat,
        body.details.attributes(&origin, &identity)?,
    );
    if state.threads().stage(&thread) == Stage::Unspecified {
        state.limits.contacts.charge(address)?;
    }
    state.limits.messages.charge(address)?;
    let (inbox, route) = (state.config.name.clone(), Some(Box::new(route)));
    let command =
        ConversationCommand::Receive { inbox, thread, id, content, route, progress: None };
    state.submit(command).await.map(|()| StatusCode::NO_CONTENT)
}

/// Opens a new thread in the mailbox's inbox. The widget never reads that inbox, so replies reach
/// only the owner of the claimed address. There is no acknowledgement, because it would let anyone
/// send mail to any address.
async fn send_offline_message(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { address, origin, thread, body: message }: VisitorRequest<NewMessage>,
) -> Result<StatusCode, ChatError> {
    let offline = state.config.offline.as_ref().ok_or(ChatError::OfflineDisabled)?;
    let email = message.email.clone();
    if !is_email_address(&email) {
        return Err(ChatError::BadEmail);
    }
    let chat = if message.replaces_chat { state.threads().contact(&thread) } else { String::new() };
    let identity = [("from", &*email), ("unverified", "true"), (REPLACED_CHAT_ATTRIBUTE, &*chat)];
    let attributes = message.details.attributes(&origin, &identity)?;
    // With the address in the key, a later request cannot redirect the thread's replies.
    let thread = thread_key(&format!("offline {} {email} {}", thread.as_str(), message.id));
    let id = Label::new(&message.id)?;
    let content = MessageContent::new(stored::MessageContent {
        subject: first_line(&message.text, SUBJECT_CHARS_MAX),
        reply_to: email,
        ..message.content()?
    })?;
    let command = |queue| ConversationCommand::Receive {
        inbox: offline.mailbox.clone(),
        thread: thread.clone(),
        id: id.clone(),
        content: content.clone(),
        route: Some(Box::new(ConversationRoute::new(queue, Channel::Email, attributes.clone()))),
        progress: None,
    };
    state.limits.contacts.charge(address)?;
    match state.submit(command(offline.queue.clone())).await {
        // The widget's poll of its queues raises the alarm.
        Err(ChatError::Rejected) if offline.queue != state.config.queue => {
            state.submit(command(state.config.queue.clone())).await?;
        }
        result => result?,
    }
    Ok(StatusCode::NO_CONTENT)
}

async fn report_typing(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { thread, .. }: VisitorRequest<()>,
) -> Result<StatusCode, ChatError> {
    if state.threads().stage(&thread) == Stage::Connected {
        state.limits.typing.charge(thread.clone())?;
        let inbox = state.config.name.clone();
        state.submit(ConversationCommand::CustomerTyping { inbox, thread }).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

async fn end_chat(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { address, thread, .. }: VisitorRequest<()>,
) -> Result<StatusCode, ChatError> {
    state.limits.messages.charge(address)?;
    let command = ConversationCommand::Leave { inbox: state.config.name.clone(), thread };
    state.submit(command).await.map(|()| StatusCode::NO_CONTENT)
}
