//! Registration and status of webhooks.

use acd::reply::Reply;
use client::ClientError;
use client::webhook::{EVENT_TYPES, event_name, new_secret};
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::{Command, DeleteWebhook, PutWebhook, ReplayWebhook};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::api::admin::{ADMIN_ROLES, Reason};
use crate::api::events::Missed;
use crate::cluster::administration::{CommittedChange, Idempotency, wrap_config_command};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, json_with_status, no_content, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING};
use crate::routing::{Access, Change, Header, ResourceId, Route};
use crate::views::{self, AsOf, Page, Time, format_time};

const WEBHOOK_READER_ROLES: &str = "Requires one of these roles: operator, admin, gateway.";

/// The desired configuration of a webhook.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewWebhook {
    /// Delivery URL. Plain `http` is allowed only for addresses listed in `addresses`.
    url: String,
    /// Events to deliver, such as `contact` or `contact.closed`. Empty means all. Reviews are opt-in.
    #[serde(default)]
    events: Vec<String>,
    /// Limits contact events to contacts that are or were in one of these queues. Empty means all.
    #[serde(default)]
    queues: Vec<String>,
    /// Private network addresses to which events may be delivered. All other private addresses are
    /// blocked.
    #[serde(default)]
    addresses: Vec<String>,
    /// Rotate the secret of an existing webhook.
    #[serde(default)]
    new_secret: bool,
    /// The webhook's current revision, or 0 if it must not exist yet. Not checked by default.
    revision: Option<u64>,
    /// Reason for the audit log.
    reason: Option<String>,
}

/// A request to remove a webhook.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WebhookRemoval {
    /// The webhook's current revision.
    revision: u64,
    reason: Reason,
}

/// A request to replay a webhook's rejected events.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WebhookReplay {
    /// Reason for the audit log.
    reason: Option<String>,
}

/// A created or updated webhook.
#[derive(Debug, Serialize, JsonSchema)]
struct Registered {
    webhook: String,
    /// Revision number, incremented on every change.
    revision: Option<u64>,
    /// Signing secret, as in Standard Webhooks. It is shown only once, not even on a retry; null if
    /// the secret is unchanged.
    secret: Option<String>,
}

/// All webhooks.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct Webhooks {
    webhooks: Vec<Webhook>,
}

/// A webhook and its delivery status.
#[derive(Debug, Serialize, JsonSchema)]
struct Webhook {
    webhook: String,
    /// Delivery URL. Plain `http` is allowed only for addresses listed in `addresses`.
    url: String,
    /// Events to deliver, such as `contact` or `contact.closed`. Empty means all. Reviews are opt-in.
    events: Vec<String>,
    /// Limits contact events to contacts that are or were in one of these queues. Empty means all.
    queues: Vec<String>,
    /// Private network addresses to which events may be delivered. All other private addresses are
    /// blocked.
    addresses: Vec<String>,
    /// Gateway that delivers the events; null if there is none.
    sent_by: Option<String>,
    /// Position up to which all events have been delivered. Pass it to `/v1/events` as
    /// `Last-Event-ID` to continue from there.
    cursor: String,
    /// Time of the event at `cursor`.
    delivered_until: Option<Time>,
    /// Whether a test event has been sent since the last change.
    tested: bool,
    /// Why delivery of the test event failed; null if it succeeded.
    test_failure: Option<String>,
    /// Period whose events could not be delivered in time; null if there was none recently.
    missed: Option<Missed>,
    /// Time of the first event that the receiver kept rejecting; null if there is none to replay.
    rejected_since: Option<Time>,
    #[serde(flatten)]
    now: client::live::Webhook,
}

impl NewWebhook {
    /// Checks the event types, and replaces each by its canonical name.
    fn validated(mut self) -> Result<Self, Problem> {
        for event in &mut self.events {
            let name = event_name(event).ok_or_else(|| {
                let types = EVENT_TYPES.join(", ");
                let why = format!(
                    "{event:?} must be contact, agent or one of these event types: {types}"
                );
                Problem::bad_request(why)
            })?;
            *event = name.to_owned();
        }
        Ok(self)
    }
}

pub(crate) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/webhooks", Access::KeyOrSession, list_webhooks)
            .calls("Reads/ListWebhooks")
            .with_docs(
                "listWebhooks",
                "List webhooks and their delivery progress",
                WEBHOOK_READER_ROLES,
            )
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<Webhooks>>(LIVE_STATUSES),
        Route::get("/v1/webhooks/{webhook}", Access::KeyOrSession, get_webhook)
            .calls("Reads/ListWebhooks")
            .with_docs("getWebhook", "Get a webhook", WEBHOOK_READER_ROLES)
            .with_response::<AsOf<Webhook>>(LIVE_STATUSES),
        Route::put("/v1/webhooks/{webhook}", Access::KeyOrSession, put_webhook)
            .calls("Administration/Configure")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "putWebhook",
                "Create or update a webhook",
                "Requires the admin role. A test event is sent to the webhook. An existing webhook \
             resumes from its current position. Recorded in the audit log.",
            )
            .with_body::<NewWebhook>()
            .with_response::<Registered>(&[
                (200, "The webhook was updated."),
                (201, "The webhook was created."),
            ]),
        Route::delete("/v1/webhooks/{webhook}", Access::KeyOrSession, delete_webhook)
            .calls("Administration/Configure")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "deleteWebhook",
                "Remove a webhook",
                "Requires the admin role. Recorded in the audit log.",
            )
            .with_parameters(&[Parameter::text("reason", "Reason for the audit log.")])
            .with_statuses(&[(204, "Success.")]),
        Route::post("/v1/webhooks/{webhook}/replay", Access::KeyOrSession, replay_webhook)
            .calls("Administration/Configure")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "replayWebhook",
                "Send a webhook's rejected events again",
                "Requires the admin role. Recorded in the audit log.",
            )
            .with_body::<WebhookReplay>()
            .with_statuses(&[(204, "The replay has started.")]),
        // Browsers may send only `GET` and `POST` to another site's gateway.
        Route::action("/v1/admin/webhooks/{webhook}", put_webhook)
            .calls("Administration/Configure")
            .with_docs("saveWebhook", "Create or update a webhook from a browser", ADMIN_ROLES)
            .with_body::<NewWebhook>()
            .with_response::<Registered>(&[
                (200, "The webhook was updated."),
                (201, "The webhook was created."),
            ]),
        Route::action("/v1/admin/webhooks/{webhook}/remove", remove_webhook)
            .calls("Administration/Configure")
            .with_docs("removeWebhook", "Remove a webhook from a browser", ADMIN_ROLES)
            .with_body::<WebhookRemoval>(),
    ]
}

async fn list_webhooks(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let api::ListWebhooksResponse { freshness, webhooks } = context.webhooks(false).await?;
    let now_ms = freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
    let webhooks = webhooks.iter().map(|webhook| webhook_view(webhook, now_ms)).collect();
    let (webhooks, next) = query.paginate(webhooks, |it: &Webhook| &it.webhook)?;
    Ok(ok(&views::page(Webhooks { webhooks }, next, freshness.as_ref())))
}

async fn get_webhook(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let mut answer = context.webhooks(false).await?;
    // A lagging node may not know a new webhook.
    if find(&answer, &id).is_none() {
        answer = context.webhooks(true).await?;
    }
    let webhook = find(&answer, &id);
    let webhook = webhook.ok_or_else(|| Problem::not_found(format!("webhook {id:?} not found")))?;
    let freshness = answer.freshness.as_ref();
    let now_ms = freshness.map_or(0, |freshness| freshness.now_ms);
    Ok(ok(&views::as_of(webhook_view(webhook, now_ms), freshness)))
}

/// Registers or updates a webhook. An update keeps the signing secret unless the request asks
/// for a new one.
async fn put_webhook(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, new): Change<NewWebhook>,
) -> Result<Response<Body>, Problem> {
    let new = new.validated()?;
    // Answer a retry first, since the read below may no longer succeed.
    if let Some(first) = context.first_outcome(&idempotency).await? {
        return Ok(registration_response(&id, &first, None));
    }
    let existing = context.webhooks(true).await?;
    let old = find(&existing, &id);
    let NewWebhook { url, events, queues, addresses, new_secret: renews, revision, reason } = new;
    let secret = (old.is_none() || renews).then(|| new_secret().reveal().to_owned());
    let config = Some(stored::WebhookConfig { id: id.clone(), url, events, queues, addresses });
    // Guard against concurrent registrations, one of which would get an unused secret.
    let expected = revision.or(Some(old.map_or(0, |old| old.revision)));
    let put = PutWebhook { config, secret: secret.clone(), expected };
    let change =
        context.commit(&idempotency, reason, wrap_config_command(Command::PutWebhook(put))).await?;
    Ok(registration_response(&id, &change, secret.as_deref()))
}

/// Deletes the webhook `id`, with `reason` for the audit log. Responds with 404 if there is no
/// such webhook.
async fn delete_webhook(
    context: RequestContext,
    ResourceId(id): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    let reason = query.text("reason");
    let delete = Command::DeleteWebhook(DeleteWebhook { webhook: id, expected: None });
    let change =
        context.commit(&idempotency, reason.map(str::to_owned), wrap_config_command(delete)).await;
    change.map_err(Problem::for_removal_error)?;
    Ok(no_content())
}

async fn replay_webhook(
    context: RequestContext,
    ResourceId(webhook): ResourceId,
    Change(idempotency, WebhookReplay { reason }): Change<WebhookReplay>,
) -> Result<Response<Body>, Problem> {
    let replay = Command::ReplayWebhook(ReplayWebhook { webhook });
    context.commit(&idempotency, reason, wrap_config_command(replay)).await?;
    Ok(no_content())
}

async fn remove_webhook(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, WebhookRemoval { revision, reason }): Change<WebhookRemoval>,
) -> Result<Response<Body>, Problem> {
    let delete = Command::DeleteWebhook(DeleteWebhook { webhook: id, expected: Some(revision) });
    context.submit_change(&idempotency, reason.into(), wrap_config_command(delete)).await
}

impl RequestContext {
    async fn webhooks(&self, linearizable: bool) -> Result<api::ListWebhooksResponse, ClientError> {
        self.query(api::ListWebhooksRequest { linearizable }).await
    }
}

fn find<'a>(answer: &'a api::ListWebhooksResponse, id: &str) -> Option<&'a stored::Webhook> {
    let has_id =
        |webhook: &&stored::Webhook| webhook.config.as_ref().is_some_and(|config| config.id == id);
    answer.webhooks.iter().find(has_id)
}

/// Builds the HTTP response to a request that registers or updates a webhook. A new signing
/// `secret` is shown only in this response.
fn registration_response(
    id: &str,
    change: &CommittedChange,
    secret: Option<&str>,
) -> Response<Body> {
    let revision = match change.reply {
        Reply::Revised { revision } => Some(revision.0),
        _ => None,
    };
    let status = if revision == Some(1) { StatusCode::CREATED } else { StatusCode::OK };
    // The secret generated for a retry is not in use.
    let secret = secret.filter(|_| !change.is_repeat).map(str::to_owned);
    json_with_status(status, &Registered { webhook: id.to_owned(), revision, secret })
}

fn webhook_view(webhook: &stored::Webhook, now_ms: u64) -> Webhook {
    let stored::Webhook { config, revision, progress, sender, reserved_ms, .. } = webhook;
    let stored::WebhookConfig { id, url, events, queues, addresses } =
        config.clone().unwrap_or_default();
    let progress = progress.clone().unwrap_or_default();
    let cursor = api::Token { epoch: progress.epoch, index: progress.index };
    let tested = progress.tested >= *revision;
    Webhook {
        webhook: id,
        url,
        events,
        queues,
        addresses,
        sent_by: sender.clone().filter(|_| now_ms < *reserved_ms),
        cursor: views::format_event_id(cursor),
        delivered_until: format_time(progress.upto_ms),
        tested,
        test_failure: progress.test_failure.filter(|_| tested),
        missed: progress.missed.map(Missed::from),
        rejected_since: progress.rejected.first().and_then(|it| format_time(it.from_ms)),
        now: webhook.into(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::protocol::parse::parse_json;

    #[test]
    fn event_names_accept_optional_product_prefix() {
        let parse = |events: &str| {
            let body = format!(r#"{{"url":"https://crm.example/hook","events":{events}}}"#);
            parse_json(body.as_bytes()).and_then(NewWebhook::validated).map(|new| new.events)
        };
        let names = parse(r#"["quorumcall.contact.closed","agent"]"#);
        assert_eq!(names, Ok(vec!["contact.closed".to_owned(), "agent".to_owned()]));
        for invalid in [r#"["contacts"]"#, r#"[""]"#, r#""agent""#] {
            assert_eq!(parse(invalid).unwrap_err().code(), "bad-request", "{invalid}");
        }
        assert!(
            parse_json::<NewWebhook>(br#"{"url":"https://crm.example","event":"agent"}"#).is_err()
        );
    }

    #[test]
    fn webhook_view_shows_progress_but_not_secret() {
        let progress = stored::WebhookProgress {
            epoch: 1,
            index: 4_242,
            upto_ms: 1_797_877_800_123,
            waiting: 3,
            failure: Some("the receiver responded with status 500".to_owned()),
            tested: 1,
            test_failure: Some("the receiver responded with status 404".to_owned()),
            ..stored::WebhookProgress::default()
        };
        let mut webhook = stored::Webhook {
            config: Some(stored::WebhookConfig::default()),
            secret: "whsec_x".to_owned(),
            revision: 1,
            progress: Some(progress),
            sender: Some("web-kyiv 1".to_owned()),
            reserved_ms: 9,
        };
        let now = json!(webhook_view(&webhook, 8));
        assert_eq!((&now["cursor"], &now["sent_by"]), (&json!("1-4242"), &json!("web-kyiv 1")));
        assert_eq!(now["delivered_until"], "2026-12-21T18:30:00.123Z");
        assert_eq!(now["failure"], "the receiver responded with status 500");
        assert_eq!(now["test_failure"], "the receiver responded with status 404");
        assert!(!now.to_string().contains("whsec_"), "{now}");

        webhook.revision = 2;
        let later = json!(webhook_view(&webhook, 9));
        assert_eq!(later["sent_by"], Value::Null, "the gateway has stopped reporting");
        assert_eq!((&later["tested"], &later["test_failure"]), (&json!(false), &Value::Null));
    }
}
