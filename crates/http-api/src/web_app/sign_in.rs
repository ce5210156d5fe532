//! Sign-in with a password or an invitation, sign-out, and the signed-in user.

use std::future::Future;
use std::sync::Arc;

use axum::Extension;
use axum::extract::State;
use client::{ClientError, SessionSecret};
use hyper::header::HeaderMap;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Deserialize;
use serde_json::{Value, json};

use super::calls;
use super::json::PrivateJson;
use super::session::WorkspaceSessions;
use crate::browser::cookie_revision::CookieChange;
use crate::browser::origin::WebAppConfig;
use crate::browser::{cookie, device_cookie};
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits;
use crate::protocol::permits::acquire_permit;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, no_content, ok};
use crate::routing::{Access, AppState, Peer, RemotePeer, Route, WebApp};
use crate::views::{format_time, now_ms, word};

/// The JSON body of a request to sign in with a user name and password.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PasswordSignIn {
    name: String,
    password: String,
    /// Replaces `password` once that has been verified.
    new_password: Option<String>,
}

/// The JSON body of a request to sign in with an invitation, including the password that the user
/// has chosen.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct InvitationSignIn {
    invitation: String,
    password: String,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/seat/sign-in", Access::Anonymous, sign_in_with_password)
            .calls("SignIn/WithPassword"),
        Route::post("/seat/welcome", Access::Anonymous, accept_invitation)
            .calls("SignIn/WithInvitation"),
        Route::post("/seat/sign-out", Access::User, sign_out).calls("SignIn/SignOut"),
        Route::get("/seat/me", Access::User, get_user).calls("SignIn/GetPerson"),
    ]
}

async fn sign_in_with_password(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
    PrivateJson(body): PrivateJson<PasswordSignIn>,
) -> Result<Response<Body>, Problem> {
    let PasswordSignIn { name, password, new_password } = body;
    let request = state.password_request(&web_app, &headers, &peer, name, password);
    let client = state.command_client();
    let attempt = async {
        match new_password {
            Some(new_password) => {
                calls::change_password(
                    &client,
                    api::ChangePasswordRequest { current: Some(request), new_password },
                )
                .await
            }
            None => calls::sign_in_with_password(&client, request).await,
        }
    };
    state.sign_in(&web_app, &headers, &peer, attempt).await
}

async fn accept_invitation(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
    PrivateJson(body): PrivateJson<InvitationSignIn>,
) -> Result<Response<Body>, Problem> {
    let InvitationSignIn { invitation, password } = body;
    let address = peer.address.to_string();
    let request = api::WithInvitationRequest { invitation, password, address };
    let client = state.command_client();
    let attempt = calls::sign_in_with_invitation(&client, request);
    state.sign_in(&web_app, &headers, &peer, attempt).await
}

/// Signs a user out of the web app. Fails if the user is an agent who is still handling a
/// contact. An OpenID user is also signed out at the provider, since another person may use the
/// computer next.
async fn sign_out(
    WebApp(web_app): WebApp,
    Extension(workspaces): Extension<Arc<WorkspaceSessions>>,
    context: RequestContext,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    if let Some(Err(error)) = workspaces.sign_out(&context.key.public()).await
        && matches!(&error, ClientError::Refused { code, .. } if code == "agent-busy")
    {
        return Err(error.into());
    }
    context.sign_out().await?;
    let mut response = match cookie::read_refresh_token(&web_app, &headers) {
        Some(_) => ok(&json!({ "then": web_app.url_of(super::oidc::SIGN_OUT_PATH) })),
        None => no_content(),
    };
    cookie::clear_session(&web_app, response.headers_mut());
    cookie::record_change(&web_app, CookieChange::Session, &headers, response.headers_mut());
    Ok(response)
}

async fn get_user(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    context: RequestContext,
) -> Result<Response<Body>, Problem> {
    Ok(ok(&state.user_json(&web_app, &context.current_user().await?)))
}

impl AppState {
    /// Builds the request to verify a password that a browser has sent.
    pub(super) fn password_request(
        &self,
        web_app: &WebAppConfig,
        headers: &HeaderMap,
        peer: &RemotePeer,
        principal: String,
        password: String,
    ) -> api::WithPasswordRequest {
        let users = cookie::known_users(web_app, headers);
        let derive = |text: &str| self.nodes.derive_token(text);
        let browser = device_cookie::browser_id(users.as_deref(), &principal, derive);
        api::WithPasswordRequest { principal, password, address: peer.address.to_string(), browser }
    }

    /// Runs the sign-in `attempt`, waiting first if too many sign-ins are in progress. On success,
    /// sets the session cookie and adds the user to the browser's device cookie.
    async fn sign_in(
        self: &Arc<Self>,
        web_app: &WebAppConfig,
        headers: &HeaderMap,
        peer: &Arc<RemotePeer>,
        attempt: impl Future<Output = Result<api::SignedIn, Problem>>,
    ) -> Result<Response<Body>, Problem> {
        let why = "too many sign-ins are in progress: try again";
        let _turn = acquire_permit(&self.sign_ins, limits::SIGN_IN_PERMIT_TIMEOUT, why).await?;
        let mut cookies = HeaderMap::new();
        let signed_in = attempt.await?;
        self.end_replaced_session(web_app, headers, Some(&signed_in.secret), peer);
        let person = self.start_session(web_app, signed_in, peer, &mut cookies)?;
        if cookie::read_refresh_token(web_app, headers).is_some() {
            // The token is the previous user's, whose session at the provider remains.
            cookie::clear_refresh_token(web_app, headers, &mut cookies);
            cookie::set_provider_session_left(web_app, true, &mut cookies);
        }
        cookie::record_change(web_app, CookieChange::Session, headers, &mut cookies);
        let users = cookie::known_users(web_app, headers);
        let derive = |text: &str| self.nodes.derive_token(text);
        let users = device_cookie::add_user(users.as_deref(), &person.principal, derive);
        cookie::set_known_users(web_app, &users, &mut cookies);
        let mut response = ok(&self.user_json(web_app, &person));
        response.headers_mut().extend(cookies);
        Ok(response)
    }

    /// Completes a sign-in: adds the session cookie to `cookies`, records the session as valid in
    /// the rate limiter, and returns the user.
    pub(super) fn start_session(
        &self,
        web_app: &WebAppConfig,
        signed_in: api::SignedIn,
        peer: &RemotePeer,
        cookies: &mut HeaderMap,
    ) -> Result<api::Person, Problem> {
        let api::SignedIn { secret, person } = signed_in;
        let (Some(secret), Some(person)) = (SessionSecret::parse(&secret), person) else {
            let why = "the node's response contains no session";
            return Err(Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why));
        };
        cookie::set_session(web_app, &secret, cookies);
        self.rate_limiter.mark_validated(&secret.public());
        peer.mark_authenticated();
        Ok(person)
    }

    /// Serialises a signed-in user for the web app.
    pub(super) fn user_json(&self, web_app: &WebAppConfig, user: &api::Person) -> Value {
        let roles = user.roles().map(|role| word(role.as_str_name(), "ROLE"));
        let part = |limit: Option<&stored::Scope>| {
            limit.map(|it| json!({ "teams": it.teams, "queues": it.queues, "sites": it.sites }))
        };
        json!({
            "person": user.principal,
            "name": user.agent_name.as_ref().unwrap_or(&user.principal),
            "roles": roles.collect::<Vec<_>>(),
            "supervises": part(user.supervises.as_ref()),
            "closes": part(user.closes.as_ref()),
            "reads": part(user.reads.as_ref()),
            "agent": user.agent_name.is_some(),
            "until": format_time(user.until_ms),
            "renewed": user.vouched,
            "gateways": web_app.gateways(),
            "centre_address": web_app.centre_origins().first(),
            "site": self.nodes.site(),
            "softphone": self.softphone.is_some(),
            "notice": web_app.notice,
            "island": self.nodes.is_island(),
            "time_zone": self.nodes.time_zone(),
            "now": format_time(now_ms()),
        })
    }
}
