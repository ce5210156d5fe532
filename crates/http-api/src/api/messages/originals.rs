//! The originals and attachments of customers' messages, fetched from their mailbox or messenger.

use std::sync::Arc;

use axum::extract::State;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use serde_json::json;
use upstream::originals::{OriginalError, OriginalPart};

use super::files::Transfer;
use super::{TRANSCRIPT_ROLES, read_messages};
use crate::browser::origin::WebAppConfig;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::Body;
use crate::routing::{Access, AppState, ResourceId, Route};

const MESSAGE: Parameter = Parameter {
    name: "message",
    description: "The message's `seq`.",
    schema: || json!({ "type": "integer", "minimum": 1, "default": 1 }),
};
const PART: Parameter = Parameter::text(
    "part",
    "`text` (the default) for an e-mail's complete text, `html` for its sanitised HTML, `raw` for \
     the unchanged e-mail, or an attachment's index from 0.",
);

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/contacts/{contact}/original", Access::KeyOrSession, get_original)
            .calls("Messages/List")
            .historical()
            .with_own_limit()
            .frameable()
            .with_docs("getOriginal", "Get a message's original or attachment", TRANSCRIPT_ROLES)
            .with_parameters(&[MESSAGE, PART])
            .with_media_type("text/html")
            .with_response::<String>(&[(200, "Plain text, sandboxed HTML or a download.")]),
    ]
}

fn parse_part(query: &Query) -> Result<OriginalPart, Problem> {
    match query.text(PART.name) {
        None | Some("text") => Ok(OriginalPart::Text),
        Some("html") => Ok(OriginalPart::Html),
        Some("raw") => Ok(OriginalPart::Raw),
        Some(index) => index.parse().map(OriginalPart::Attachment).map_err(|_| {
            Problem::bad_request("`part` must be text, html, raw or an attachment's index")
        }),
    }
}

async fn get_original(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let (seq, part) = (query.number::<u32>(MESSAGE.name)?.max(1), parse_part(&query)?);
    // The node authorises and audits this read. A locator never comes from the caller.
    let permit = state.acquire_read_permit().await?;
    let mut page = read_messages(&context, contact, seq - 1, 1).await?;
    drop(permit);
    let missing = || Problem::not_found("the message has no such original or attachment");
    let recorded = page.messages.pop().filter(|found| found.seq == seq).ok_or_else(missing)?;
    let content = recorded.message.and_then(|posted| posted.content).unwrap_or_default();
    if let OriginalPart::Attachment(index) = part
        && let Some(file) = content.attachments.get(index).filter(|it| it.asset.is_some())
    {
        let transfer = Transfer::begin(&state, &context)?;
        let (contact, attachment) = (recorded.contact, index as u32);
        let stored = context.query(api::GetScreenshotRequest { contact, seq, attachment }).await?;
        return Ok(transfer.download(&file.name, stored.content));
    }
    let exists = match part {
        OriginalPart::Text | OriginalPart::Raw => true,
        OriginalPart::Html => content.has_html,
        OriginalPart::Attachment(index) => index < content.attachments.len(),
    };
    if !exists || content.locator.is_empty() {
        return Err(missing());
    }

    let transfer = Transfer::begin(&state, &context)?;
    let fetched = match state.originals.get() {
        Some(originals) => originals.fetch(&recorded.inbox, &content.locator, part).await,
        None => Err(OriginalError::UnknownInbox),
    };
    let file = fetched.map_err(|error| fetch_problem(&recorded.inbox, &error))?.into();
    Ok(match part {
        OriginalPart::Text => transfer.plain_text(file),
        OriginalPart::Html => transfer.sandboxed_html(
            file,
            &state.web_app().map(WebAppConfig::page_origins).unwrap_or_default(),
        ),
        OriginalPart::Raw => transfer.download(&format!("{}-{seq}.eml", recorded.contact), file),
        OriginalPart::Attachment(index) => {
            transfer.download(&content.attachments[index].name, file)
        }
    })
}

fn fetch_problem(inbox: &str, error: &OriginalError) -> Problem {
    let (status, code) = match error {
        OriginalError::Gone => (StatusCode::NOT_FOUND, "original-gone"),
        OriginalError::TooLarge => (StatusCode::UNPROCESSABLE_ENTITY, "bad-request"),
        OriginalError::UnknownInbox | OriginalError::Unavailable(_) => {
            tracing::warn!(inbox, %error, "failed to fetch a message's original");
            (StatusCode::SERVICE_UNAVAILABLE, "source-unavailable")
        }
    };
    let detail = match error {
        // The cause may name internal hosts.
        OriginalError::Unavailable(_) => "the mailbox or messenger is unavailable".to_owned(),
        _ => error.to_string(),
    };
    Problem::new(status, code, detail)
}
