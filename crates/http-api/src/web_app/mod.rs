//! The backend of the web app, which acts on behalf of the signed-in agent or supervisor.
//!
//! ```text
//!  web app ── HTTPS, a [cookie] ──▶ [origin] allowed origin? ─▶ [session] events and actions
//!                                                            ─▶ [card]    everything else
//!                                    the user's roles ◀── gRPC, with the same session
//! ```

mod actions;
mod calls;
pub(super) mod cookie;
mod device_cookie;
mod lookups;
mod oidc;
mod origin;
mod session;
mod state;
#[cfg(test)]
pub(super) mod tests;
mod tunnel;
mod wallboard;

use std::future::Future;

use acd::ssh_key::PublicKey;
use client::{ApiKey, Bearer, Client, ClientError, SessionSecret};
use hyper::body::Incoming;
use hyper::header::HeaderMap;
use hyper::http::request::Parts;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use self::actions::TimedAction;
pub(crate) use self::origin::RawPagesConfig;
pub use self::origin::WebAppConfig;
pub(super) use self::session::WorkspaceSessions;
use super::extract::read_body;
use super::limits::{self, RequestClass};
use super::permits::LimitReached;
use super::problem::Problem;
use super::query::Query;
use super::request_context::RequestContext;
use super::requests::acquire_permit;
use super::responses::{Body, DONE, no_content, ok};
use super::routes::{Route, UserOperation, WebAppOperation};
use super::views::{format_time, word};
use super::{RemotePeer, Server};

/// The JSON body of a request to sign in with a user name and password.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PasswordSignIn {
    name: String,
    password: String,
}

/// The JSON body of a request to sign in with an invitation, including the password that the user
/// has chosen.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct InvitationSignIn {
    invitation: String,
    password: String,
}

/// The JSON body of a wallboard's sign-in request. It holds the API key from the wallboard's URL,
/// `/wall#key=qc_…`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WallboardKey {
    key: String,
}

impl Server {
    /// Handles an HTTP request to one of the web app's own routes, as opposed to the public API.
    /// The caller must already have made any CSRF check that the route needs.
    pub(super) async fn serve_web_app(
        &self,
        web_app: &WebAppConfig,
        (route, operation): (&Route, WebAppOperation),
        head: &Parts,
        body: Incoming,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let operation = match operation {
            WebAppOperation::SignIn => {
                let PasswordSignIn { name: principal, password } = parse(&read_body(body).await?)?;
                let address = peer.address.to_string();
                let users = cookie::known_users(web_app, &head.headers);
                let derive = |text: &str| self.nodes.derive_token(text);
                let browser = device_cookie::browser_id(users.as_deref(), &principal, derive);
                let request = api::WithPasswordRequest { principal, password, address, browser };
                let work = self.command_client();
                let attempt = calls::sign_in_with_password(&work, request);
                return self.sign_in(web_app, &head.headers, peer, attempt).await;
            }
            WebAppOperation::AcceptInvitation => {
                let InvitationSignIn { invitation, password } = parse(&read_body(body).await?)?;
                let address = peer.address.to_string();
                let request = api::WithInvitationRequest { invitation, password, address };
                let work = self.command_client();
                let attempt = calls::sign_in_with_invitation(&work, request);
                return self.sign_in(web_app, &head.headers, peer, attempt).await;
            }
            WebAppOperation::WallboardSignIn => {
                let WallboardKey { key } = parse(&read_body(body).await?)?;
                let key = ApiKey::parse(&key).ok_or_else(Problem::not_signed_in)?;
                let mut response = self.authenticate_wallboard(web_app, &key, peer).await?;
                cookie::set_wallboard_key(web_app, &key, response.headers_mut());
                return Ok(response);
            }
            WebAppOperation::ListSignInMethods => return self.list_sign_in_methods().await,
            WebAppOperation::OidcRedirect => {
                let query = Query::parse(head.uri.query(), route.parameters)?;
                return self.redirect_to_provider(web_app, &query).await;
            }
            WebAppOperation::OidcCallback => {
                return self.oidc_callback(web_app, route, head, peer).await;
            }
            WebAppOperation::RenewSession => return self.renew_session(web_app, head, peer).await,
            WebAppOperation::OidcSignOut => {
                return self.sign_out_at_provider(web_app, &head.headers).await;
            }
            WebAppOperation::GetViewer => {
                match cookie::wallboard_credentials(web_app, &head.headers) {
                    Some(Bearer::Program(key)) => {
                        return self.serve_wallboard(web_app, &key, peer).await;
                    }
                    _ => UserOperation::GetUser,
                }
            }
            WebAppOperation::SignedIn(operation) => operation,
        };
        let secret = cookie::session(web_app, &head.headers).ok_or_else(Problem::not_signed_in)?;
        let key = secret.public();
        let _newcomer = self.admit(&key, RequestClass::Writes, peer).await?;
        let query = Query::parse(head.uri.query(), route.parameters)?;
        let context =
            RequestContext { client: self.command_client(), key: Bearer::Person(secret.clone()) };
        let answer = match operation {
            // No node lookup is needed: an open agent session here already identifies the user.
            UserOperation::AgentAction => return self.perform_action(&key, &context, body).await,
            UserOperation::SignOut => self.sign_out(web_app, &key, &context, &head.headers).await,
            UserOperation::GetUser => {
                context.current_user().await.map(|person| ok(&self.user_json(web_app, &person)))
            }
            UserOperation::StreamEvents => self.stream_events(&secret, &context, &query).await,
            UserOperation::GetScreenPop => context.get_screen_pop(web_app, &query).await,
            UserOperation::GetReturned => context.get_returned(&query).await,
            UserOperation::GetDailyStats => context.get_daily_stats().await,
            UserOperation::ListTargets => context.list_targets(&query).await,
            UserOperation::ListCodes => {
                let windows = self.crm.windowed_pop_queues().await;
                context.list_codes(self.nodes.sites(), &windows).await
            }
            UserOperation::GetNames => context.get_names(&query).await,
            UserOperation::GetPhone => context.get_phone().await,
            UserOperation::GetCallbacks => context.get_callbacks(&query).await,
            UserOperation::CreateWallboard => {
                context.create_wallboard_key(peer.address).await.map(|key| {
                    let mut response = ok(&DONE);
                    cookie::set_wallboard_key(web_app, &key, response.headers_mut());
                    response
                })
            }
            UserOperation::Preview => context.preview(parse(&read_body(body).await?)?).await,
        };
        self.record_auth_result(&key, &answer, peer);
        answer.map_err(Problem::for_user)
    }

    /// Returns the gRPC client that sends web app users' commands. It normally connects to the
    /// cluster. In island mode, it connects to the site's island instead.
    fn command_client(&self) -> Client {
        self.nodes.client_for_users(RequestClass::Writes)
    }

    /// Runs the sign-in `attempt`, waiting first if too many sign-ins are in progress. On success,
    /// sets the session cookie and adds the user to the browser's device cookie.
    async fn sign_in(
        &self,
        web_app: &WebAppConfig,
        headers: &HeaderMap,
        peer: &RemotePeer,
        attempt: impl Future<Output = Result<api::SignedIn, Problem>>,
    ) -> Result<Response<Body>, Problem> {
        let why = "too many sign-ins are in progress: try again";
        let _turn = acquire_permit(&self.sign_ins, limits::SIGN_IN_PERMIT_TIMEOUT, why).await?;
        let mut cookies = HeaderMap::new();
        let person = self.start_session(web_app, attempt.await?, peer, &mut cookies)?;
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
    fn start_session(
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

    /// Signs a user out of the web app. Fails if the user is an agent who is still handling a
    /// contact. An OpenID user is also signed out at the provider, since another person may use the
    /// computer next.
    async fn sign_out(
        &self,
        web_app: &WebAppConfig,
        key: &PublicKey,
        context: &RequestContext,
        headers: &HeaderMap,
    ) -> Result<Response<Body>, Problem> {
        if let Some(Err(error)) = self.workspaces.sign_out(key).await
            && matches!(&error, ClientError::Refused { code, .. } if code == "agent-busy")
        {
            return Err(error.into());
        }
        context.sign_out().await?;
        if cookie::read_refresh_token(web_app, headers).is_none() {
            return Ok(signed_out_response(web_app));
        }
        let mut response = ok(&json!({ "then": web_app.url_of(oidc::SIGN_OUT_PATH) }));
        cookie::clear_session(web_app, response.headers_mut());
        Ok(response)
    }

    /// Authenticates a wallboard by its API key, and responds with an anonymous user who has the
    /// viewer role. A valid key's cookie is renewed. An invalid key's cookie is removed, so that a
    /// user can sign in on that browser instead.
    async fn serve_wallboard(
        &self,
        web_app: &WebAppConfig,
        key: &ApiKey,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        match self.authenticate_wallboard(web_app, key, peer).await {
            Err(problem) if problem.key_validity() == Some(false) => {
                let mut response = problem.response();
                cookie::clear_wallboard_key(web_app, response.headers_mut());
                Ok(response)
            }
            // Renew the cookie, so that it never expires while the wallboard is in use.
            Ok(mut response) => {
                cookie::set_wallboard_key(web_app, key, response.headers_mut());
                Ok(response)
            }
            refused => refused,
        }
    }

    /// Checks that a wallboard's API key is valid and has read access. On success, responds with
    /// the JSON of an anonymous user who has the viewer role.
    async fn authenticate_wallboard(
        &self,
        web_app: &WebAppConfig,
        key: &ApiKey,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let public = key.public();
        self.rate_limiter.charge(&public, RequestClass::Reads, peer.network())?;
        let context =
            RequestContext { client: self.nodes.client(RequestClass::Reads), key: key.into() };
        let answer = context.get_cluster().await.map(|_| {
            let roles = vec![stored::Role::Viewer.into()];
            // The key's expiry is left for its creator to track.
            let anonymous = api::Person { roles, until_ms: u64::MAX, ..api::Person::default() };
            ok(&self.user_json(web_app, &anonymous))
        });
        self.record_auth_result(&public, &answer, peer);
        answer
    }

    /// Opens the server-sent event stream of the signed-in agent's session. A reconnecting
    /// workspace passes the epoch of its previous session in the `session` query parameter.
    async fn stream_events(
        &self,
        secret: &SessionSecret,
        context: &RequestContext,
        query: &Query,
    ) -> Result<Response<Body>, Problem> {
        let before = Some(query.number("session")?).filter(|number| *number > 0);
        let agent = context.agent().await?;
        let permit = self.workspace_streams.acquire(&secret.public()).map_err(|full| {
            let why = match full {
                LimitReached::PerHolder => {
                    "this session has too many event streams: close some browser tabs"
                }
                LimitReached::Total => {
                    "this gateway has reached its event stream limit: use another gateway"
                }
            };
            Problem::too_many_requests(why, limits::READ_PERMIT_TIMEOUT)
        })?;
        let page_stream = self.workspaces.connect(&self.nodes, &agent, secret, before).await?;
        Ok(page_stream.respond(permit))
    }

    /// Parses an agent action, such as accept, hold or transfer, from `body` and submits it to the
    /// cluster. Fails if the agent has no session on this gateway.
    async fn perform_action(
        &self,
        key: &PublicKey,
        context: &RequestContext,
        body: Incoming,
    ) -> Result<Response<Body>, Problem> {
        let written = TimedAction::parse(&read_body(body).await?)?;
        let (ends, action) = (written.deadline()?, written.act);
        // The workspace may have failed over from the gateway of the agent's own site.
        let [home, calls_from] = match action.depends_on_site() {
            true => {
                let person = context.current_user().await.map_err(Problem::for_user)?;
                calls::sites_of(&self.command_client(), &person.principal).await?
            }
            false => <[String; 2]>::default(),
        };
        let is_elsewhere = !calls_from.is_empty() && calls_from != self.nodes.site();
        let other_site = is_elsewhere.then_some(calls_from.as_str());
        let request = action.into_request(&home, &self.numbers, other_site)?;
        let outcome =
            self.workspaces.perform_action(key, request, ends).await.ok_or_else(|| {
                let why = "you have no agent session on this gateway: open /seat/events first";
                Problem::new(StatusCode::CONFLICT, "no-session", why)
            })?;
        outcome?;
        Ok(ok(&DONE))
    }

    /// Serialises a signed-in user for the web app.
    fn user_json(&self, web_app: &WebAppConfig, user: &api::Person) -> Value {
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
            "agent": user.agent_name.is_some(),
            "until": format_time(user.until_ms),
            "renewed": user.vouched,
            "gateways": web_app.gateways(),
            "site": self.nodes.site(),
        })
    }
}

/// Builds the response that expires the session cookie.
fn signed_out_response(web_app: &WebAppConfig) -> Response<Body> {
    let mut response = no_content();
    cookie::clear_session(web_app, response.headers_mut());
    response
}

/// Parses a JSON request body that may contain a password or key. The error never quotes the body.
fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let invalid = |_| {
        Problem::bad_request("the body must be a JSON object of strings, as sent by the web app")
    };
    serde_json::from_slice(body).map_err(invalid)
}
