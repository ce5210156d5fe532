//! Authentication and rate limiting, as middleware in front of each handler.
//!
//! The gateway only identifies the caller. The node that serves the request checks the caller's
//! roles.

use std::sync::Arc;

use acd::ssh_key::PublicKey;
use axum::Extension;
use axum::extract::{Request, State};
use axum::middleware::Next;
use client::{Bearer, SessionSecret};
use hyper::header::{AUTHORIZATION, HeaderMap};
use hyper::{Method, Response, StatusCode};
use tokio::sync::OwnedSemaphorePermit;

use super::extract::ResourceId;
use super::state::{AppState, RemotePeer};
use crate::browser::cookie;
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::{self, RequestClass};
use crate::protocol::parse::api_key;
use crate::protocol::permits::acquire_permit;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::Body;

/// The credentials that a route requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    /// API: no credentials.
    Public,
    /// API: an API key. Session cookies are ignored.
    Key,
    /// API: an API key, or else a user's session cookie.
    KeyOrSession,
    /// API: a user's session cookie. API keys are rejected.
    Session,
    /// Web app: a wallboard's cookie, or else a user's session cookie. A wallboard is on public
    /// display, so its key opens no other routes in a browser, whatever its owner's roles.
    Wallboard,
    /// Web app: a navigation to or from the OpenID provider, which is exempt from the CSRF check.
    Navigation,
    /// Web app: no credentials, or credentials that the handler checks.
    Anonymous,
    /// Web app: a user's session cookie.
    User,
    /// Web app: a user's session cookie, which the handler matches with an agent session or a call
    /// leg on this gateway. No node may see the cookie, so the response is no evidence of its
    /// validity.
    AgentSession,
}

impl Access {
    /// Returns whether the route belongs to the public API. Other routes exist only if the web app
    /// is enabled, and are not in the OpenAPI document.
    pub fn is_api(self) -> bool {
        matches!(self, Self::Public | Self::Key | Self::KeyOrSession | Self::Session)
    }
}

/// The checks that precede a route's handler.
#[derive(Clone)]
pub(crate) struct Policy {
    pub access: Access,
    /// The allowed query parameters.
    pub parameters: Vec<Parameter>,
    pub is_historical: bool,
    pub has_own_limit: bool,
    pub is_frameable: bool,
}

/// Enforces a route's policy, and provides the handler with its [`RequestContext`] and [`Query`].
/// A malformed path is rejected before the credentials are examined.
pub(super) async fn authenticate(
    State((state, policy)): State<(Arc<AppState>, Arc<Policy>)>,
    Extension(peer): Extension<Arc<RemotePeer>>,
    _: ResourceId,
    mut request: Request,
    next: Next,
) -> Result<Response<Body>, Problem> {
    request.extensions_mut().insert(policy.clone());
    let (access, method, headers) = (policy.access, request.method(), request.headers());
    // `HEAD` is checked like `GET`.
    let method = if method == Method::HEAD { Method::GET } else { method.clone() };
    if !access.is_api() && access != Access::Navigation {
        state.web_app()?.check_csrf(&method, headers)?;
    }
    let key = match access {
        Access::Public => return Ok(next.run(request).await),
        Access::Navigation | Access::Anonymous => {
            state.nodes.check_keys_enforced()?;
            return Ok(next.run(request).await);
        }
        Access::User | Access::AgentSession => {
            state.nodes.check_keys_enforced()?;
            return run_as_user(&state, &policy, &peer, request, next).await;
        }
        Access::Wallboard => cookie::wallboard_credentials(state.web_app()?, headers)
            .ok_or_else(Problem::not_signed_in)?,
        Access::Key => Bearer::Program(api_key(headers)?),
        Access::KeyOrSession | Access::Session => {
            state.key_or_session(&policy, &method, headers)?
        }
    };
    if access == Access::Session && matches!(key, Bearer::Program(_)) {
        let why = "this operation requires a signed-in user, not an API key";
        return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
    }
    state.nodes.check_keys_enforced()?;
    let class = if method == Method::GET { RequestClass::Reads } else { RequestClass::Writes };
    run_as_caller(&state, &policy, &peer, (key, class), request, next).await
}

/// Returns whether a request loads an iframe for a page that may be another gateway's. Such requests
/// have no `Origin` header.
fn is_same_site_frame(headers: &HeaderMap) -> bool {
    let has = |name: &str, value: &str| headers.get(name).is_some_and(|given| given == value);
    has("sec-fetch-dest", "iframe") && has("sec-fetch-site", "same-site")
}

/// Runs an API or wallboard handler on behalf of the owner of `key`.
async fn run_as_caller(
    state: &AppState,
    policy: &Policy,
    peer: &RemotePeer,
    (key, class): (Bearer, RequestClass),
    mut request: Request,
    next: Next,
) -> Result<Response<Body>, Problem> {
    let (nodes, public) = (&state.nodes, key.public());
    let _lookup = state.admit(&public, class, peer).await?;
    Query::parse(request.uri().query(), &policy.parameters)?;
    let needs_cluster = !public.is_session() || policy.is_historical;
    let client = if needs_cluster { nodes.client(class) } else { nodes.client_for_users(class) };
    request.extensions_mut().insert(RequestContext { client, key: key.used_from(peer.address) });
    let _read = match class {
        RequestClass::Reads if !policy.has_own_limit => Some(state.acquire_read_permit().await?),
        _ => None,
    };
    let response = Problem::recover(next.run(request).await);
    let response = response.map_err(|problem| match problem.key_validity() {
        // The cluster does not know the sessions created since this site was partitioned.
        Some(false) if public.is_session() && needs_cluster && nodes.is_island() => {
            Problem::unavailable()
        }
        _ if !public.is_session() && nodes.is_island() => problem.with_island_hint(nodes.site()),
        _ => problem,
    });
    state.record_auth_result(&public, &response, peer);
    response.map_err(|problem| if public.is_session() { problem.for_user() } else { problem })
}

/// Runs a web app handler on behalf of the signed-in user.
async fn run_as_user(
    state: &AppState,
    policy: &Policy,
    peer: &RemotePeer,
    mut request: Request,
    next: Next,
) -> Result<Response<Body>, Problem> {
    let user = UserRequest::admit(state, request.headers(), peer).await?;
    Query::parse(request.uri().query(), &policy.parameters)?;
    request.extensions_mut().insert(user.secret.clone());
    request.extensions_mut().insert(user.context.clone());
    let response = Problem::recover(next.run(request).await);
    if policy.access == Access::AgentSession {
        response
    } else {
        user.finish(state, response, peer)
    }
}

/// A web app request that carries a session cookie and has passed the rate limits.
pub(crate) struct UserRequest {
    pub context: RequestContext,
    secret: SessionSecret,
    _lookup: Option<OwnedSemaphorePermit>,
}

impl UserRequest {
    /// Reads the session cookie and applies the rate limits. All such requests count as writes,
    /// since an agent loads the screen pop while a customer waits.
    pub async fn admit(
        state: &AppState,
        headers: &HeaderMap,
        peer: &RemotePeer,
    ) -> Result<Self, Problem> {
        let secret =
            cookie::session(state.web_app()?, headers).ok_or_else(Problem::not_signed_in)?;
        Self::admit_session(state, secret, peer).await
    }

    /// Applies the rate limits to a request with the session `secret`.
    pub async fn admit_session(
        state: &AppState,
        secret: SessionSecret,
        peer: &RemotePeer,
    ) -> Result<Self, Problem> {
        let _lookup = state.admit(&secret.public(), RequestClass::Writes, peer).await?;
        let context =
            RequestContext { client: state.command_client(), key: Bearer::Person(secret.clone()) };
        Ok(Self { context, secret, _lookup })
    }

    /// Records whether `response` shows the session to be valid, and words any problem for a user.
    pub fn finish(
        self,
        state: &AppState,
        response: Result<Response<Body>, Problem>,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        state.record_auth_result(&self.secret.public(), &response, peer);
        response.map_err(Problem::for_user)
    }
}

impl AppState {
    /// Returns a request's API key or, if it has no `Authorization` header, its user session.
    fn key_or_session(
        &self,
        policy: &Policy,
        method: &Method,
        headers: &HeaderMap,
    ) -> Result<Bearer, Problem> {
        if let Some((web_app, _)) = &self.pages
            && !headers.contains_key(AUTHORIZATION)
            && let Some(session) = cookie::session(web_app, headers)
        {
            if !(policy.is_frameable && is_same_site_frame(headers)) {
                web_app.check_csrf(method, headers)?;
            }
            return Ok(Bearer::Person(session));
        }
        api_key(headers).map(Bearer::Program)
    }

    /// Applies the rate limits to an HTTP request. A sign-in session that this gateway has not
    /// validated yet must be looked up in the cluster. In that case, also waits for a concurrency
    /// permit for the lookup and returns it.
    async fn admit(
        &self,
        key: &PublicKey,
        class: RequestClass,
        peer: &RemotePeer,
    ) -> Result<Option<OwnedSemaphorePermit>, Problem> {
        self.rate_limiter.charge(key, class, peer.network())?;
        if !key.is_session() || self.rate_limiter.is_validated(key) {
            return Ok(None);
        }
        let why = "too many sessions from another gateway are being verified: try again";
        acquire_permit(&self.session_lookups, limits::SESSION_LOOKUP_WAIT, why).await.map(Some)
    }

    /// Records whether a request's API key or session was valid, judging by `response`. The rate
    /// limiter and the connection limits use the result.
    pub(crate) fn record_auth_result(
        &self,
        key: &PublicKey,
        response: &Result<Response<Body>, Problem>,
        peer: &RemotePeer,
    ) {
        match response.as_ref().map_or_else(Problem::key_validity, |_| Some(true)) {
            Some(true) => {
                self.rate_limiter.mark_validated(key);
                peer.mark_authenticated();
            }
            Some(false) => self.rate_limiter.refuse(key, peer.network()),
            None => {}
        }
    }

    /// Waits for a permit under the limit on concurrent reads.
    pub(crate) async fn acquire_read_permit(&self) -> Result<OwnedSemaphorePermit, Problem> {
        let why = "this gateway is handling too many reads: retry shortly";
        acquire_permit(&self.reads, limits::READ_PERMIT_TIMEOUT, why).await
    }
}
