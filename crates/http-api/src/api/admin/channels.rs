//! Channels' secrets and connection tests. `/v1/config` edits the channels themselves.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acd::features::channels::ChannelKind;
use axum::extract::State;
use futures::future::try_join_all;
use hyper::{HeaderMap, Response, Uri};
use i18n::{error_text, localise_error};
use proto::api::v1 as api;
use proto::api::v1::channels_client::ChannelsClient;
use proto::error_text::ErrorText;
use proto::stored::v1::{ServiceKind, ServiceState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use upstream::outbound::{OutboundClient, io_error_text, resolve_permitted};

use super::{ADMIN_ROLES, Reason};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, AppState, Change, ResourceId, Route};
use crate::server::language_of;
use crate::views::{AsOf, as_of};

/// Below the time limit of a request, so that a silent server is reported as such.
const TEST_TIMEOUT: Duration = Duration::from_secs(12);
const SCRIPT_BYTES_MAX: usize = 1 << 20;

/// The state of the channels beyond their configuration. `/v1/services` has their health.
#[derive(Serialize, JsonSchema)]
struct ChannelOverview {
    /// The ids of the channels that have a password or token.
    with_secret: Vec<String>,
    /// The origins of the servers that provide `/widgets/ID/widget.js`, this site's first.
    chat_servers: Vec<String>,
}

/// A mailbox's password or a bot's token, which no request returns.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewChannelSecret {
    secret: String,
    /// The channel's revision, so that the secret goes only to the servers that the user has seen.
    revision: u64,
    reason: Reason,
}

/// The result of a connection test.
#[derive(Serialize, JsonSchema)]
struct ChannelTest {
    passed: bool,
    /// Where customers reach the channel, or why the test failed. Plain text.
    detail: String,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/channels", Access::KeyOrSession, overview)
            .calls("Channels/List")
            .with_docs(
                "getChannelOverview",
                "Read where widgets are served, and which secrets are set",
                READER_ROLES,
            )
            .with_response::<AsOf<ChannelOverview>>(LIVE_STATUSES),
        Route::action("/v1/admin/channels/{channel}/secret", set_secret)
            .calls("Channels/SetSecret")
            .with_docs(
                "setChannelSecret",
                "Store a mailbox's password or a bot's token",
                ADMIN_ROLES,
            )
            .with_body::<NewChannelSecret>(),
        Route::post("/v1/admin/channels/{channel}/test", Access::Session, test)
            .calls("Identities/List")
            .with_docs(
                "testChannel",
                "Test a channel's connection",
                "Requires the operator or admin role and a user session.",
            )
            .with_response::<ChannelTest>(&[(200, "The test was run.")]),
    ]
}

async fn overview(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
) -> Result<Response<Body>, Problem> {
    let api::ListChannelsResponse { freshness, channels, mut gateways, .. } =
        context.query(api::ListChannelsRequest::default()).await?;
    let with_secret = channels
        .into_iter()
        .filter(|it| it.has_secret)
        .filter_map(|it| Some(it.config?.id))
        .collect();
    gateways.sort_by_key(|gateway| gateway.site != state.nodes.site());
    Ok(ok(&as_of(
        ChannelOverview { with_secret, chat_servers: chat_servers(&gateways) },
        freshness.as_ref(),
    )))
}

/// Returns the distinct origins of the chat servers, the centre's name first. Those without HTTPS
/// count only if no other exists.
fn chat_servers(gateways: &[api::GatewayAddresses]) -> Vec<String> {
    let centre = gateways.iter().find_map(|gateway| gateway.centre_chat.as_deref());
    let sites = gateways.iter().filter_map(|gateway| gateway.chat.as_deref());
    let origins = centre.into_iter().chain(sites).filter_map(crate::public::normalise_origin);
    let mut seen = BTreeSet::new();
    let (public, local): (Vec<_>, _) = origins
        .filter(|origin| seen.insert(origin.clone()))
        .partition(|origin| origin.starts_with("https:"));
    if public.is_empty() { local } else { public }
}

async fn set_secret(
    context: RequestContext,
    ResourceId(channel): ResourceId,
    Change(idempotency, new): Change<NewChannelSecret>,
) -> Result<Response<Body>, Problem> {
    let send = |node, request| {
        let message = api::SetChannelSecretRequest {
            request: Some(request),
            reason: new.reason.clone().into(),
            channel: channel.clone(),
            revision: new.revision,
            secret: Some(api::ChannelSecret { value: new.secret.clone() }),
        };
        let request = context.key.request(message);
        async move { ChannelsClient::new(node).set_secret(request).await }
    };
    context.commit_with(&idempotency, send).await?;
    Ok(ok(&DONE))
}

async fn test(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(id): ResourceId,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    // Repeated logins can lock an account, so a node must confirm a role that may list identities.
    let principal = Some(state.nodes.principal().to_owned());
    context.query(api::ListIdentitiesRequest { principal, ..Default::default() }).await?;
    let listed =
        context.query(api::ListChannelsRequest { linearizable: true, known_version: None }).await?;
    let found = listed
        .channels
        .iter()
        .find_map(|it| Some((it, it.config.as_ref().filter(|config| config.id == id)?)));
    let (channel, config) = found
        .ok_or_else(|| acd::rejection::Rejection::Unknown { kind: "channel", id: id.clone() })?;
    let run = async {
        match (&config.kind, state.inbox_tester.get()) {
            (Some(ChannelKind::Chat(_)), _) => {
                test_widget(&id, &chat_servers(&listed.gateways)).await
            }
            (Some(ChannelKind::Phone(_)), _) => test_number(&context).await,
            (_, Some(tester)) => tester.test(channel).await,
            (_, None) => Err(error_text!("channel-inboxes-disabled")),
        }
    };
    let result =
        timeout(TEST_TIMEOUT, run).await.unwrap_or_else(|_| Err(error_text!("client-no-response")));
    let passed = result.is_ok();
    let detail = result.unwrap_or_else(|error| {
        language_of(&headers).scope(|| localise_error(&error)).unwrap_or(error.message)
    });
    Ok(ok(&ChannelTest { passed, detail }))
}

/// Downloads the widget from every chat server, which checks their DNS records and certificates.
async fn test_widget(id: &str, servers: &[String]) -> Result<String, ErrorText> {
    if servers.is_empty() {
        return Err(error_text!("channel-no-chat-server"));
    }
    let http = &OutboundClient::new();
    let downloads = servers.iter().map(|server| async move {
        let url = format!("{server}/widgets/{id}/widget.js");
        download(http, &url).await.map_err(|why| error_text!("channel-download-failed", url; why))
    });
    try_join_all(downloads).await.map(|_| servers.join(", "))
}

async fn download(http: &OutboundClient, url: &str) -> Result<(), ErrorText> {
    let uri: Uri = url.parse().map_err(|_| error_text!("channel-url-invalid"))?;
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    // The operator of a gateway chose this address, so it may be private.
    let addresses =
        resolve_permitted(host, 0, None).await.map_err(|error| io_error_text(&error))?;
    let allowlist: Vec<_> = addresses.iter().map(|address| address.ip()).collect();
    let response = http.get(url, &allowlist, TEST_TIMEOUT, SCRIPT_BYTES_MAX).await;
    match response.map_err(|error| error.text())?.status {
        status if status.is_success() => Ok(()),
        reply => Err(error_text!("channel-server-reply", reply)),
    }
}

/// Returns the sites whose Asterisk is connected. Only a call can test the carrier's side.
async fn test_number(context: &RequestContext) -> Result<String, ErrorText> {
    let listed = context
        .query(api::ListServicesRequest::default())
        .await
        .map_err(|error| error_text!("channel-external-error", error))?;
    let services = listed
        .gateways
        .into_iter()
        .flat_map(|gateway| gateway.services)
        .filter_map(|service| service.health);
    let sites: Vec<_> = services
        .filter(|it| it.kind() == ServiceKind::Pbx && it.state() == ServiceState::Healthy)
        .map(|it| it.name)
        .collect();
    if sites.is_empty() { Err(error_text!("channel-no-pbx")) } else { Ok(sites.join(", ")) }
}
