//! Sign-in through the OpenID provider.
//!
//! ```text
//!  GET  /seat/oidc        ─▶ a node returns the provider's URL ─▶ the browser signs in, and returns with a code to
//!  POST /seat/oidc/bind   ─▶ the same, with a password or an invitation whose account is to be bound
//!  GET  /seat/oidc/back   ─▶ a node redeems the code ─▶ a session, and a redirect to the original page
//!  POST /seat/oidc/renew  ─▶ a node revalidates the user; the web app calls this periodically
//!  GET  /seat/oidc/leave  ─▶ a node returns the provider's sign-out URL ─▶ the browser is redirected
//! ```
//!
//! The gateway is stateless here: all state is in `HttpOnly` cookies.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::extract::State;
use data_encoding::BASE64URL_NOPAD;
use hyper::header::{HeaderMap, HeaderValue, LOCATION};
use hyper::{Response, StatusCode, Uri};
use proto::api::v1 as api;
use proto::api::v1::with_provider_request::{Begin, Finish, Leave, Message as Wanted, Renew};
use proto::api::v1::with_provider_response::{Admitted, Message as Said};
use proto::error_text::ErrorText;
use serde::Deserialize;
use serde_json::json;
use tokio::time::timeout;
use tonic::{Code, Status};

use super::json::PrivateJson;
use super::{calls, tunnel};
use crate::browser::cookie;
use crate::browser::cookie_revision::CookieChange;
use crate::browser::origin::WebAppConfig;
use crate::protocol::limits::{self, RequestClass};
use crate::protocol::permits::acquire_permit;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, build_response, ok, whole};
use crate::routing::{Access, AppState, Peer, RemotePeer, Route, WebApp};

/// The path of the OpenID redirect URI, which must be registered with the provider.
const CALLBACK_PATH: &str = "/seat/oidc/back";
/// The parameters of the redirect from the OpenID provider that the gateway reads.
const CALLBACK_PARAMETERS: [Parameter; 3] =
    [Parameter::internal("code"), Parameter::internal("state"), Parameter::internal("error")];
/// The path that signs a browser out at the OpenID provider.
pub(super) const SIGN_OUT_PATH: &str = "/seat/oidc/leave";
/// The paths of the web app pages on which users sign in. An OpenID sign-in may redirect back only
/// to these.
const SIGN_IN_PAGES: [&str; 3] = ["/", "/floor", "/wall"];
/// Maximum length of the URL fragment that is preserved across an OpenID sign-in.
const FRAGMENT_BYTES_MAX: usize = 500;
/// Maximum length of an invitation's secret that is stored in a cookie.
const INVITATION_BYTES_MAX: usize = 64;
/// The timeout for looking up the OpenID provider's sign-out URL.
const SIGN_OUT_URL_TIMEOUT: Duration = Duration::from_secs(5);

/// The proof that a user owns the account that is to be bound to their SSO identity.
#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields)]
enum BindingProof {
    Password { name: String, password: String },
    Invitation { invitation: String },
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/seat/ways", Access::Anonymous, list_sign_in_methods)
            .calls("SignIn/GetProvider"),
        Route::get("/seat/oidc", Access::Navigation, redirect_to_provider)
            .calls("SignIn/WithProvider")
            .with_parameters(&[Parameter::internal("to")]),
        Route::post("/seat/oidc/bind", Access::Anonymous, begin_binding)
            .calls("SignIn/WithProvider"),
        Route::get(CALLBACK_PATH, Access::Navigation, oidc_callback).calls("SignIn/WithProvider"),
        Route::post("/seat/oidc/renew", Access::Anonymous, renew_session)
            .calls("SignIn/WithProvider"),
        Route::get(SIGN_OUT_PATH, Access::Navigation, sign_out_at_provider)
            .calls("SignIn/WithProvider"),
    ]
}

/// Responds with the name of the OpenID provider for single sign-on (SSO). The name is null if
/// no provider is configured.
async fn list_sign_in_methods(State(app): State<Arc<AppState>>) -> Result<Response<Body>, Problem> {
    let _permit = app.acquire_read_permit().await?;
    let response = app.nodes.client(RequestClass::Reads).ask(api::GetProviderRequest {}).await?;
    Ok(ok(&json!({ "provider": response.name })))
}

/// Redirects the browser to the OpenID provider to sign in.
async fn redirect_to_provider(
    State(app): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    query: Query,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let to = sanitise_return_path(query.text("to").unwrap_or_default());
    let (mut begin, oidc_state) = new_sign_in(&web_app, "", to);
    begin.reauthenticate = cookie::is_provider_session_left(&web_app, &headers);
    let mut response = match app.call_provider(Wanted::Begin(begin)).await {
        Ok(Said::GoTo(provider)) => redirect(&provider)?,
        Ok(_) => return Err(odd()),
        Err(status) => return redirect(&sign_in_error_url(to, &status)),
    };
    cookie::set_oidc_state(&web_app, &oidc_state, response.headers_mut());
    Ok(response)
}

/// Starts a sign-in that binds an account, and responds with the provider's URL.
async fn begin_binding(
    State(app): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
    PrivateJson(proof): PrivateJson<BindingProof>,
) -> Result<Response<Body>, Problem> {
    let proof = match proof {
        BindingProof::Password { name, password } => {
            let request = app.password_request(&web_app, &headers, &peer, name, password);
            let why = "too many sign-ins are in progress: try again";
            let _turn = acquire_permit(&app.sign_ins, limits::SIGN_IN_PERMIT_TIMEOUT, why).await?;
            calls::sign_in_with_password(&app.command_client(), request).await?.secret
        }
        BindingProof::Invitation { invitation } => invitation,
    };
    let is_plain = proof.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    if !is_plain || !(1..=INVITATION_BYTES_MAX).contains(&proof.len()) {
        return Err(Problem::not_signed_in());
    }
    let (begin, oidc_state) = new_sign_in(&web_app, &proof, SIGN_IN_PAGES[0]);
    let provider = match app.call_provider(Wanted::Begin(begin)).await {
        Ok(Said::GoTo(provider)) => provider,
        Ok(_) => return Err(odd()),
        Err(status) if status.code() == Code::FailedPrecondition => {
            return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", status.message()));
        }
        Err(_) => return Err(Problem::unavailable()),
    };
    // The return from the provider does not carry the session cookie that it replaces.
    app.end_replaced_session(&web_app, &headers, None, &peer);
    let mut response = ok(&json!({ "then": provider }));
    cookie::set_oidc_state(&web_app, &oidc_state, response.headers_mut());
    Ok(response)
}

/// Returns the request for a sign-in, and its state for the cookie. `proof` is empty unless the
/// sign-in binds an account.
fn new_sign_in(web_app: &WebAppConfig, proof: &str, return_path: &str) -> (Begin, String) {
    let (state, verifier) = (random_secret(), random_secret());
    let oidc_state = format!("{state}.{verifier}.{proof}.{return_path}");
    let (redirect_uri, binds) = (web_app.url_of(CALLBACK_PATH), !proof.is_empty());
    (Begin { redirect_uri, state, verifier, binds, reauthenticate: false }, oidc_state)
}

/// Handles the redirect back from the OpenID provider and signs the user in.
async fn oidc_callback(
    State(app): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    // Providers send extra parameters, which are ignored.
    let said = uri.query().unwrap_or_default().split('&');
    let is_allowed = |pair: &&str| {
        let name = pair.split('=').next().unwrap_or_default();
        CALLBACK_PARAMETERS.iter().any(|parameter| parameter.name == name)
    };
    let said = said.filter(is_allowed).collect::<Vec<_>>().join("&");
    let query = Query::parse(Some(&said), &CALLBACK_PARAMETERS)?;
    let oidc_state = cookie::oidc_state(&web_app, &headers).unwrap_or_default();
    let mut oidc_state = oidc_state.splitn(4, '.').map(str::to_owned);
    let state = oidc_state.next().filter(|state| !state.is_empty());
    let verifier = oidc_state.next().unwrap_or_default();
    let proof = oidc_state.next().filter(|proof| !proof.is_empty());
    let to = oidc_state.next().unwrap_or_default();
    let to = sanitise_return_path(&to);

    let mut cookies = HeaderMap::new();
    cookie::clear_oidc_state(&web_app, &mut cookies);
    let is_same = state.is_some_and(|state| query.text("state") == Some(state.as_str()));
    let outcome = match (query.text("code").filter(|_| is_same), web_app.client_secret()) {
        (Some(code), Ok(client_secret)) => {
            let finish = Finish {
                redirect_uri: web_app.url_of(CALLBACK_PATH),
                code: code.to_owned(),
                verifier,
                address: peer.address.to_string(),
                client_secret,
                proof,
            };
            app.call_provider(Wanted::Finish(finish)).await
        }
        (Some(_), Err(error)) => Err(Status::unavailable(error.to_string())),
        (None, _) => {
            let why = query
                .text("error")
                .unwrap_or("the sign-in has expired or was started in another browser");
            Err(Status::unauthenticated(why))
        }
    };
    let mut response = match outcome {
        Ok(Said::Admitted(admitted)) => {
            app.set_session_cookies(&web_app, admitted, &peer, &mut cookies)?;
            cookie::record_change(&web_app, CookieChange::Session, &headers, &mut cookies);
            if cookie::is_provider_session_left(&web_app, &headers) {
                cookie::set_provider_session_left(&web_app, false, &mut cookies);
            }
            redirect(to)?
        }
        Ok(_) => return Err(odd()),
        Err(status) => redirect(&sign_in_error_url(to, &status))?,
    };
    response.headers_mut().extend(cookies);
    Ok(response)
}

/// Renews a single sign-on user's session by presenting the refresh token to the OpenID
/// provider. Fails if the provider rejects the token.
async fn renew_session(
    State(app): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let session = cookie::session(&web_app, &headers).ok_or_else(Problem::not_signed_in)?;
    let refresh_token = cookie::read_refresh_token(&web_app, &headers);
    let refresh_token = refresh_token.ok_or_else(Problem::not_signed_in)?;
    let key = session.public();
    app.rate_limiter.charge(&key, RequestClass::Writes, peer.network())?;
    let why = "too many pending requests to the OpenID provider: retry shortly";
    let _turn = acquire_permit(&app.renewals, limits::RENEWAL_PERMIT_TIMEOUT, why).await?;
    let client_secret = web_app.client_secret().map_err(|_| Problem::unavailable())?;
    let session = session.reveal().to_owned();
    let renew = Renew { session, refresh_token: refresh_token.clone(), client_secret };
    match tunnel::relay_via_nodes(&app.command_client(), &Wanted::Renew(renew)).await {
        Ok(Said::Admitted(admitted)) => {
            let mut cookies = HeaderMap::new();
            if admitted.refresh_token != refresh_token {
                cookie::record_change(&web_app, CookieChange::Update, &headers, &mut cookies);
            }
            let person = app.set_session_cookies(&web_app, admitted, &peer, &mut cookies)?;
            let mut response = ok(&app.user_json(&web_app, &person));
            response.headers_mut().extend(cookies);
            Ok(response)
        }
        Ok(_) => Err(odd()),
        Err(status) if status.code() == Code::Unauthenticated => {
            tracing::info!(%status, "session renewal rejected; user signed out");
            app.rate_limiter.refuse(&key, peer.network());
            Err(Problem::not_signed_in())
        }
        Err(status) => {
            tracing::debug!(%status, "session renewal failed: could not verify the user");
            Err(Problem::unavailable())
        }
    }
}

/// Redirects a signed-out user to the OpenID provider's sign-out page. Other websites cannot
/// trigger this, since browsers would not send the refresh token cookie.
async fn sign_out_at_provider(
    State(app): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let sign_out_url = async {
        let refresh_token = cookie::read_refresh_token(&web_app, &headers)?;
        let client_secret = web_app.client_secret().ok()?;
        let leave = Leave { refresh_token, return_to: web_app.url_of("/"), client_secret };
        match app.call_provider(Wanted::Leave(leave)).await {
            Ok(Said::GoTo(provider)) => Some(provider),
            _ => None,
        }
    };
    let sign_out_url = timeout(SIGN_OUT_URL_TIMEOUT, sign_out_url).await.ok().flatten();
    let mut response = redirect(sign_out_url.as_deref().unwrap_or(SIGN_IN_PAGES[0]))?;
    // The provider is unreachable, or has no sign-out page.
    let is_left = sign_out_url.is_none_or(|url| url == web_app.url_of("/"));
    if cookie::read_refresh_token(&web_app, &headers).is_some() {
        if is_left {
            cookie::set_provider_session_left(&web_app, true, response.headers_mut());
        }
        cookie::record_change(&web_app, CookieChange::Update, &headers, response.headers_mut());
    }
    cookie::clear_refresh_token(&web_app, &headers, response.headers_mut());
    Ok(response)
}

impl AppState {
    /// Has a cluster node send `request` to the OpenID provider. Waits first if too many sign-ins
    /// are in progress.
    async fn call_provider(&self, request: Wanted) -> Result<Said, Status> {
        let why = "too many sign-ins are in progress: try again";
        let turn = acquire_permit(&self.sign_ins, limits::SIGN_IN_PERMIT_TIMEOUT, why).await;
        let _turn = turn.map_err(|_| Status::resource_exhausted(why))?;
        let talked = tunnel::relay_via_nodes(&self.command_client(), &request).await;
        if let Err(status) = &talked {
            tracing::warn!(%status, "OpenID provider request failed");
        }
        talked
    }

    /// Completes an OpenID sign-in or renewal: adds the session and refresh token cookies to
    /// `cookies`, and returns the user.
    fn set_session_cookies(
        &self,
        web_app: &WebAppConfig,
        admitted: Admitted,
        peer: &RemotePeer,
        cookies: &mut HeaderMap,
    ) -> Result<api::Person, Problem> {
        let Admitted { signed_in, refresh_token } = admitted;
        let person = self.start_session(web_app, signed_in.unwrap_or_default(), peer, cookies)?;
        if !cookie::set_refresh_token(web_app, &refresh_token, cookies) {
            let why = "the OpenID provider's refresh token is too long to store in a browser";
            tracing::error!(bytes = refresh_token.len(), "{why}");
            return Err(Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why));
        }
        Ok(person)
    }
}

/// Generates a random secret of 43 base64url characters.
fn random_secret() -> String {
    BASE64URL_NOPAD.encode(&rand::random::<[u8; 32]>())
}

/// Sanitises the path to redirect to after an OpenID sign-in. Returns `text` if it is the path of a
/// web app page, optionally with a URL fragment. Otherwise returns `/`.
fn sanitise_return_path(text: &str) -> &str {
    let (page, rest) = text.split_at(text.find('#').unwrap_or(text.len()));
    let is_plain = rest.len() <= FRAGMENT_BYTES_MAX && rest.bytes().all(|b| b.is_ascii_graphic());
    if is_plain && SIGN_IN_PAGES.contains(&page) { text } else { SIGN_IN_PAGES[0] }
}

/// Returns the redirect URL for a failed OpenID sign-in. It points to the page in `return_path`.
/// Its fragment carries the reason for the failure, for the web app to display.
fn sign_in_error_url(return_path: &str, error: &Status) -> String {
    let page = return_path.split('#').next().unwrap_or_default();
    let id = ErrorText::from_status(error).map(|error| error.id);
    let error = match (id.as_deref(), error.code()) {
        (Some("sso-account-unbound"), _) => "unbound",
        (Some("sso-account-taken"), _) => "taken",
        (Some("sso-proof-invalid"), _) => "expired",
        (_, Code::Unauthenticated) => "no",
        (_, Code::FailedPrecondition) => "nobody",
        _ => "later",
    };
    format!("{page}#refused={error}")
}

/// Builds an HTTP redirect to `location`.
fn redirect(location: &str) -> Result<Response<Body>, Problem> {
    let location = HeaderValue::try_from(location).map_err(|_| odd())?;
    let mut response =
        build_response(StatusCode::SEE_OTHER, "text/plain; charset=utf-8", whole(""));
    response.headers_mut().insert(LOCATION, location);
    Ok(response)
}

fn odd() -> Problem {
    let why = "unexpected response from a node: upgrade both the node and the gateway";
    Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use test_support::arbitrary_text;

    use super::*;

    #[test]
    fn return_address_cannot_redirect_to_other_site() {
        for own_path in
            ["/", "/floor", "/wall#queues=billing", "/floor#report?time=today&by=%D0%B0"]
        {
            assert_eq!(sanitise_return_path(own_path), own_path);
        }
        let long = format!("/#{}", "a".repeat(FRAGMENT_BYTES_MAX));
        for other in [
            "",
            "https://example.net/",
            "//example.net/",
            "/\\example.net",
            "/floor/../x",
            "/floor#a b",
            "/#a\r\nSet-Cookie: b",
            &long,
        ] {
            assert_eq!(sanitise_return_path(other), "/", "{other}");
        }
        assert_eq!(
            sign_in_error_url("/wall#queues=a", &Status::unauthenticated("no")),
            "/wall#refused=no"
        );
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..Default::default() })]

        #[test]
        fn any_return_address_maps_to_own_page(text in arbitrary_text()) {
            for wanted in [text.clone(), format!("/{text}"), format!("/floor#{text}")] {
                let to = sanitise_return_path(&wanted);
                prop_assert!(SIGN_IN_PAGES.contains(&to.split('#').next().unwrap_or_default()), "{to}");
                prop_assert!(redirect(to).is_ok(), "{to}");
            }
        }
    }
}
