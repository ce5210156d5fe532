//! Wallboards: browsers that sign in with their own API key, which can read only statistics.

use std::net::IpAddr;
use std::sync::Arc;

use acd::rejection::Rejection;
use axum::Extension;
use axum::extract::State;
use client::ApiKey;
use hyper::header::HeaderMap;
use hyper::{Response, Uri};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::{self, PutPrincipal};
use proto::stored::v1::identity_command::{self, PutSshKey};
use serde::Deserialize;

use super::json::PrivateJson;
use crate::browser::cookie;
use crate::browser::cookie_revision::CookieChange;
use crate::browser::origin::WebAppConfig;
use crate::cluster::administration::{Idempotency, wrap_config_command};
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::RequestClass;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::{Access, AppState, Peer, RemotePeer, Route, UserRequest, WebApp};
use crate::views::now_ms;

/// The principal that owns all wallboard keys. It has only the wallboard role.
const WALLBOARD_PRINCIPAL: &str = "wallboards";
/// How often a wallboard's key is copied to the other gateways again, so that their cookies do not
/// expire: 30 days.
const KEY_COPY_INTERVAL_MS: u64 = 30 * 24 * 3_600_000;

/// The JSON body of a wallboard's sign-in request. It holds the API key from the wallboard's URL,
/// `/wall#key=qc_…`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WallboardKey {
    key: String,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/seat/key", Access::Anonymous, sign_in).calls("Reads/GetCluster"),
        Route::post("/seat/screen", Access::User, create_wallboard)
            .calls("Administration/SteerIdentity"),
        Route::get("/wall/seat/me", Access::Anonymous, get_viewer).calls("SignIn/GetPerson"),
    ]
}

async fn sign_in(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    headers: HeaderMap,
    PrivateJson(WallboardKey { key }): PrivateJson<WallboardKey>,
) -> Result<Response<Body>, Problem> {
    let key = ApiKey::parse(&key).ok_or_else(Problem::not_signed_in)?;
    let mut response = state.authenticate_wallboard(&web_app, &key, &peer).await?;
    cookie::set_wallboard_key(&web_app, &key, response.headers_mut());
    cookie::record_change(&web_app, CookieChange::WallboardKey, &headers, response.headers_mut());
    Ok(response)
}

/// Turns an admin's browser into a wallboard: creates an API key, and stores it in a cookie.
async fn create_wallboard(
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    context: RequestContext,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let key = context.create_wallboard_key(peer.address).await?;
    let mut response = ok(&DONE);
    cookie::set_wallboard_key(&web_app, &key, response.headers_mut());
    cookie::record_change(&web_app, CookieChange::WallboardKey, &headers, response.headers_mut());
    Ok(response)
}

/// Responds with the viewer of a wallboard: an anonymous user for a wallboard's key, or else the
/// signed-in user.
async fn get_viewer(
    State(state): State<Arc<AppState>>,
    WebApp(web_app): WebApp,
    Extension(peer): Peer,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let mut response = if let Some(key) = cookie::wallboard_key(&web_app, &headers) {
        state.serve_wallboard(&web_app, &key, &headers, &peer).await?
    } else {
        let request = UserRequest::admit(&state, &headers, &peer).await?;
        Query::parse(uri.query(), &[])?;
        let user = request.context.current_user().await;
        request.finish(&state, user.map(|user| ok(&state.user_json(&web_app, &user))), &peer)?
    };
    cookie::clear_legacy_wallboard_key(&web_app, &headers, response.headers_mut());
    Ok(response)
}

impl AppState {
    /// Authenticates a wallboard by its API key, and responds with an anonymous user who has the
    /// viewer role. A valid key's cookie is renewed. An invalid key's cookie is removed, so that a
    /// user can sign in on that browser instead.
    async fn serve_wallboard(
        &self,
        web_app: &WebAppConfig,
        key: &ApiKey,
        headers: &HeaderMap,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        match self.authenticate_wallboard(web_app, key, peer).await {
            Err(problem) if problem.key_validity() == Some(false) => {
                let mut response = problem.response();
                let cookies = response.headers_mut();
                cookie::clear_wallboard_key(web_app, cookies);
                cookie::record_change(web_app, CookieChange::WallboardRevoked, headers, cookies);
                Ok(response)
            }
            // Renew the cookie, so that it never expires while the wallboard is in use.
            Ok(mut response) => {
                let cookies = response.headers_mut();
                cookie::set_wallboard_key(web_app, key, cookies);
                let copied_ms = cookie::revision(web_app, headers).unwrap_or_default().wallboard;
                if now_ms().saturating_sub(copied_ms) > KEY_COPY_INTERVAL_MS {
                    cookie::record_change(web_app, CookieChange::WallboardKey, headers, cookies);
                }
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
}

impl RequestContext {
    /// Creates an API key for a wallboard, valid until revoked. The browser's IP `address` is used
    /// only in the key's name.
    async fn create_wallboard_key(&self, address: IpAddr) -> Result<ApiKey, Problem> {
        self.ensure_wallboard_principal(None).await?;
        // Each wallboard gets its own key, so no request is a retry.
        let once = Idempotency::default();
        let key = ApiKey::draw();
        let put = PutSshKey {
            principal: WALLBOARD_PRINCIPAL.to_owned(),
            key: key.public().as_str().to_owned(),
            name: format!("screen at {address}"),
            expires_ms: None,
        };
        let command = Some(identity_command::Command::PutSshKey(put));
        let command = Group::Identity(stored::IdentityCommand { command });
        self.commit(&once, None, command).await?;
        Ok(key)
    }

    /// Creates the principal that owns all wallboard keys, if necessary, and returns its name.
    pub(crate) async fn ensure_wallboard_principal(
        &self,
        reason: Option<String>,
    ) -> Result<&'static str, Problem> {
        self.check_wallboard_principal().await?;
        let owner = PutPrincipal {
            principal: WALLBOARD_PRINCIPAL.to_owned(),
            roles: vec![stored::Role::Wallboard.into()],
            site: None,
            expected: None,
        };
        let owner = wrap_config_command(config_command::Command::PutPrincipal(owner));
        self.commit(&Idempotency::default(), reason, owner).await?;
        Ok(WALLBOARD_PRINCIPAL)
    }

    /// Checks that the `wallboards` principal has no role other than wallboard. This principal owns
    /// all wallboard API keys, and creating a key would overwrite any other role.
    async fn check_wallboard_principal(&self) -> Result<(), Problem> {
        let request = api::ListIdentitiesRequest {
            linearizable: true,
            principal: Some(WALLBOARD_PRINCIPAL.to_owned()),
            ..api::ListIdentitiesRequest::default()
        };
        let identities = self.query(request).await?.identities;
        let is_other = |role: &i32| *role != i32::from(stored::Role::Wallboard);
        if identities.iter().any(|row| row.roles.iter().any(is_other)) {
            let what = "the principal wallboards has other roles than wallboard";
            return Err(Rejection::InvalidConfig { what }.into());
        }
        Ok(())
    }
}
