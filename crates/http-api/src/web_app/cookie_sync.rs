//! Copies a browser's host-only cookies between gateways, so that a page can fail over.
//!
//! ```text
//!  POST /seat/cookies {}            ─▶ the revision of this host's cookies
//!  POST /seat/ticket                ─▶ a ticket with this host's cookies
//!  POST /seat/cookies {ticket}      ─▶ this host takes the ticket's cookies, if they are newer
//!  POST /seat/cookies {generation}  ─▶ this host discards a session of an earlier generation
//! ```
//!
//! `web/app/core/cookie-sync.js` sends these requests. They need no node: a copied session is
//! checked whenever it is used, like any other.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::extract::State;
use client::{ApiKey, SessionSecret};
use hyper::Response;
use hyper::header::HeaderMap;
use proto::api::v1 as api;
use serde::Deserialize;
use serde_json::json;

use super::json::PrivateJson;
use crate::browser::cookie;
use crate::browser::cookie_revision::{CookieChange, CookieRevision};
use crate::browser::origin::WebAppConfig;
use crate::browser::ticket::{SyncedCookies, TicketKey};
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::RequestClass;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, no_content, ok};
use crate::routing::{Access, AppState, Peer, RemotePeer, Route, UserRequest, WebApp};
use crate::views::now_ms;

/// How often a gateway without the ticket key checks the feature level and requests the key.
const KEY_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How often the ticket key is read again, since a restore can change it.
const KEY_REFRESH_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Deserialize)]
struct SyncRequest {
    ticket: Option<String>,
    /// The latest generation, sent if no host that has it can be reached.
    #[serde(default)]
    generation: u64,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/seat/cookies", Access::Anonymous, sync_cookies),
        Route::post("/seat/ticket", Access::Anonymous, issue_ticket),
    ]
}

async fn issue_ticket(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    if !web_app.uses_tickets() {
        return Ok(no_content());
    }
    let cookies = read_cookies(&web_app, &headers);
    let ticket = state.require_ticket_key()?.issue(&cookies, now_ms());
    let gateways = web_app.gateways();
    Ok(ok(&json!({ "ticket": ticket, "revision": cookies.revision, "gateways": gateways })))
}

/// Updates this host's cookies, and responds with their revision. The revision is null if the
/// gateways share their cookies anyway.
async fn sync_cookies(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
    PrivateJson(request): PrivateJson<SyncRequest>,
) -> Result<Response<Body>, Problem> {
    let mut changes = HeaderMap::new();
    cookie::migrate_legacy(&web_app, &headers, &mut changes);
    let mut revision = None;
    if web_app.uses_tickets() {
        let own = read_cookies(&web_app, &headers);
        let next = match request.ticket {
            Some(ticket) => {
                let received = state.require_ticket_key()?.redeem(&ticket, now_ms());
                let received = received.map_err(|error| Problem::bad_request(error.to_string()))?;
                merge(&own, received, now_ms())
            }
            None => discard_before(&own, request.generation),
        };
        state.end_replaced_session(&web_app, &headers, next.session.as_deref(), &peer);
        write_cookies(&web_app, &headers, (&own, &next), &mut changes);
        if let Some(session) = next.session.as_deref().and_then(SessionSecret::parse) {
            state.authenticate_connection(session, peer);
        }
        revision = Some(next.revision);
    }
    let mut response = ok(&json!({ "revision": revision, "gateways": web_app.gateways() }));
    response.headers_mut().extend(changes);
    Ok(response)
}

/// Returns a host's cookies after it has `received` another host's.
fn merge(own: &SyncedCookies, received: SyncedCookies, now_ms: u64) -> SyncedCookies {
    if received.revision <= own.revision {
        return own.clone();
    }
    let mut merged = received.clone();
    if own.revision.wallboard > received.revision.wallboard {
        merged.wallboard_key.clone_from(&own.wallboard_key);
        merged.revision.wallboard = own.revision.wallboard;
    }
    // Only a new sign-in at the provider replaces the session that was left there.
    let is_sso_user = received.session.is_some() && received.refresh_token.is_some();
    merged.is_provider_session_left |= own.is_provider_session_left && !is_sso_user;
    if merged != received {
        merged.revision = merged.revision.after(CookieChange::Update, now_ms);
    }
    merged
}

/// Returns a host's cookies without a session from before `generation`, which may be the previous
/// user's.
fn discard_before(own: &SyncedCookies, generation: u64) -> SyncedCookies {
    if generation <= own.revision.generation {
        return own.clone();
    }
    let revision = CookieRevision { generation, updated: 0, ..own.revision };
    SyncedCookies { revision, session: None, refresh_token: None, ..own.clone() }
}

fn read_cookies(web_app: &WebAppConfig, headers: &HeaderMap) -> SyncedCookies {
    let session = cookie::session(web_app, headers).map(|secret| secret.reveal().to_owned());
    let unrecorded = session.as_ref().map(|_| CookieRevision::FIRST);
    SyncedCookies {
        revision: cookie::revision(web_app, headers).or(unrecorded).unwrap_or_default(),
        session,
        refresh_token: cookie::read_refresh_token(web_app, headers),
        wallboard_key: cookie::wallboard_key(web_app, headers).map(|key| key.reveal().to_owned()),
        is_provider_session_left: cookie::is_provider_session_left(web_app, headers),
    }
}

/// Sets the cookies that differ between `own` and `next`. Rewriting the others could undo a
/// concurrent sign-in or renewal.
fn write_cookies(
    web_app: &WebAppConfig,
    request: &HeaderMap,
    (own, next): (&SyncedCookies, &SyncedCookies),
    response: &mut HeaderMap,
) {
    if next.revision != cookie::revision(web_app, request).unwrap_or_default() {
        cookie::set_revision(web_app, next.revision, response);
    }
    if next.session != own.session {
        match next.session.as_deref().and_then(SessionSecret::parse) {
            Some(secret) => cookie::set_session(web_app, &secret, response),
            None => cookie::clear_session(web_app, response),
        }
    }
    if next.refresh_token != own.refresh_token {
        let token = next.refresh_token.as_ref();
        if !token.is_some_and(|token| cookie::set_refresh_token(web_app, token, response)) {
            cookie::clear_refresh_token(web_app, request, response);
        }
    }
    if next.revision.wallboard != own.revision.wallboard {
        match next.wallboard_key.as_deref().and_then(ApiKey::parse) {
            Some(key) => cookie::set_wallboard_key(web_app, &key, response),
            None => cookie::clear_wallboard_key(web_app, response),
        }
    }
    if next.is_provider_session_left != own.is_provider_session_left {
        cookie::set_provider_session_left(web_app, next.is_provider_session_left, response);
    }
}

/// Keeps the ticket key current, for as long as the web app is served.
pub(crate) async fn follow_ticket_key(state: Arc<AppState>) {
    let Ok(web_app) = state.web_app() else { return };
    let mut has_warned = false;
    loop {
        let has_key = state.ticket_key.borrow().is_some();
        if web_app.uses_tickets() && state.nodes.check_keys_enforced().is_ok() {
            // An island may invent a key, so it serves only a gateway that started during the partition.
            let client = match has_key {
                true => state.nodes.client(RequestClass::Reads),
                false => state.nodes.client_for_users(RequestClass::Reads),
            };
            match client.ask(api::GetTicketKeyRequest {}).await {
                Ok(read) => {
                    _ = state.ticket_key.send_replace(TicketKey::new(&read.key).map(Arc::new))
                }
                Err(error) if !has_key && !has_warned => {
                    tracing::warn!(%error, "failed to read the ticket key; pages cannot fail over yet");
                    has_warned = true;
                }
                Err(_) => {}
            }
        }
        tokio::time::sleep(if has_key { KEY_REFRESH_INTERVAL } else { KEY_RETRY_INTERVAL }).await;
    }
}

impl AppState {
    fn require_ticket_key(&self) -> Result<Arc<TicketKey>, Problem> {
        self.ticket_key.borrow().clone().ok_or_else(Problem::unavailable)
    }

    /// Ends the session in a request's cookies, unless it is `next`. Hosts that the browser cannot
    /// reach still have copies of it. The request does not wait, since there may be no quorum.
    pub(super) fn end_replaced_session(
        self: &Arc<Self>,
        web_app: &WebAppConfig,
        headers: &HeaderMap,
        next: Option<&str>,
        peer: &Arc<RemotePeer>,
    ) {
        let replaced = cookie::session(web_app, headers)
            .filter(|session| web_app.uses_tickets() && next != Some(session.reveal()));
        let Some(replaced) = replaced else { return };
        let (state, peer) = (self.clone(), peer.clone());
        tokio::spawn(async move {
            let ended = async { state.verify_session(replaced, &peer).await?.sign_out().await };
            if let Err(problem) = ended.await
                && problem.key_validity() != Some(false)
            {
                tracing::warn!(error = problem.detail(), "failed to end a replaced session");
            }
        });
    }

    /// Exempts a signed-in user's connection from the limits on unauthenticated connections, which
    /// a large office would otherwise reach at its standby gateways.
    fn authenticate_connection(self: &Arc<Self>, session: SessionSecret, peer: Arc<RemotePeer>) {
        if self.rate_limiter.is_validated(&session.public()) {
            return peer.mark_authenticated();
        }
        let state = self.clone();
        tokio::spawn(async move { state.verify_session(session, &peer).await.is_ok() });
    }

    /// Has a node check `session`, and returns the context for calls on its behalf.
    async fn verify_session(
        &self,
        session: SessionSecret,
        peer: &RemotePeer,
    ) -> Result<RequestContext, Problem> {
        let request = UserRequest::admit_session(self, session, peer).await?;
        let context = request.context.clone();
        request.finish(self, context.current_user().await.map(|_| no_content()), peer)?;
        Ok(context)
    }
}
