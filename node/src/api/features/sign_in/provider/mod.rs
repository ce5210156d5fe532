//! OpenID Connect sign-in: the authorization code flow with PKCE, with the node as relying party.
//!
//! ```text
//!  browser ──▶ gateway ══ TLS tunnelled over gRPC ══▶ node ──▶ the log
//!     │           └────────── TCP ──────────▶ provider ◀── queried by the node
//!     └──────────────── signs in ────────────────▲
//! ```
//!
//! A compromised gateway must not be able to gain admin rights, so its claims about a user are
//! never trusted. The node queries the provider itself and trusts only what it receives over TLS.
//! Since nodes usually have no outbound access, the gateway opens the connection and relays the
//! bytes, which it can neither read nor modify. As a result, there are no provider signing keys to
//! fetch, pin or rotate.
//!
//! - `begin_sign_in` returns the sign-in URL, to which the gateway redirects the browser.
//! - `finish_sign_in` exchanges the browser's code for tokens, finds the user's account, writes an
//!   IdP assertion to the log ([`acd::assertion`]) and opens a session.
//! - `renew_session` revalidates the user with the refresh token, at least once a minute. The
//!   session ends if the provider denies access or the browser stops renewing. Users stay signed in
//!   during a provider outage.
//! - `sign_out` returns the provider's sign-out URL, since the computer may be shared.

mod accounts;
mod claims;
mod endpoints;
mod http;
mod identify;
mod tokens;
mod tunnel;

use std::collections::BTreeMap;
use std::iter;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{IdentityCommand, OperationsCommand, Submission};
use acd::config::Provider;
use acd::ids::{NodeId, PrincipalId};
use acd::limits::{LABEL_BYTES_MAX, VOUCHER_MAX};
use acd::roles::Roles;
use acd::scope::RoleLimit;
use acd::sign_in::SignInSession;
use acd::text::Label;
use acd::time::LogTime;
use bytes::Bytes;
use data_encoding::BASE64URL_NOPAD;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use hyper::StatusCode;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::with_provider_request::{Begin, Finish, Leave, Message as Wanted, Renew};
use proto::api::v1::with_provider_response::{Admitted, Message as Said};
use proto::api::v1::{SignedIn, WithProviderRequest, WithProviderResponse};
use proto::error_text::ErrorText;
use rustls::ClientConfig;
use tokio::sync::mpsc;
use tonic::{Code, Status, Streaming};

use self::claims::GroupGrant;
use self::endpoints::{Endpoints, with_query};
use self::http::ProviderRequest;
use self::tokens::{TokenError, Tokens};
use self::tunnel::{GatewaySender, Tunnel};
use super::parse_address;
use super::recording::{SignInRecorder, user_profile};
use crate::errors;
use crate::identity::{external_tls_config, node_principal, sha256};
use crate::sessions::hash_secret;

/// Overall timeout for a gateway's `WithProvider` call (OpenID sign-in).
const CALL_TIMEOUT: Duration = Duration::from_secs(15);
/// Timeout for one HTTP request to the OpenID provider.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the OpenID provider's endpoints and this machine's trusted CAs are cached.
const METADATA_CACHE_TTL: Duration = Duration::from_secs(3_600);
/// How long to back off from an OpenID provider that is down, since each attempt can take seconds.
const PROVIDER_BACKOFF: Duration = Duration::from_secs(5);

const GOOGLE_ISSUER: &str = "https://accounts.google.com";
/// The request parameters that Google requires for refresh tokens, instead of the `offline_access`
/// scope.
///
/// Google issues further refresh tokens only on renewed consent (see "Using OAuth 2.0 for Web
/// Server Applications", offline access).
const REFRESH_TOKEN_PARAMS: [(&str, &str); 2] = [("access_type", "offline"), ("prompt", "consent")];
/// [`REFRESH_TOKEN_PARAMS`] for a sign-in that must not reuse a session. Google lacks `prompt=login`.
const GOOGLE_REAUTHENTICATION_PARAMS: [(&str, &str); 2] =
    [("access_type", "offline"), ("prompt", "select_account consent")];

/// This node's OpenID Connect client.
pub(super) struct RelyingParty<RT: AsyncRuntime> {
    recorder: SignInRecorder<RT>,
    cache: Mutex<Option<CachedProvider<RT::Instant>>>,
    /// The time until which the OpenID provider is considered down, for each gateway through which
    /// it is reached.
    down_until: Mutex<BTreeMap<PrincipalId, RT::Instant>>,
}

/// The cached provider endpoints and TLS configuration.
#[derive(Clone)]
struct CachedProvider<I> {
    tls: Arc<ClientConfig>,
    endpoints: Arc<Endpoints>,
    expires: I,
}

/// The context of one `WithProvider` call (OpenID sign-in) from a gateway.
struct CallContext {
    provider: Provider,
    gateway: PrincipalId,
    tunnel: Tunnel<Streaming<WithProviderRequest>>,
}

impl<RT: AsyncRuntime> RelyingParty<RT> {
    pub fn new(recorder: SignInRecorder<RT>) -> Self {
        Self { recorder, cache: Mutex::default(), down_until: Mutex::default() }
    }

    /// Handles a `WithProvider` call from a gateway.
    pub fn handle_call(
        self: Arc<Self>,
        gateway: PrincipalId,
        incoming: Streaming<WithProviderRequest>,
    ) -> BoxStream<'static, Result<WithProviderResponse, Status>> {
        let (sender, outgoing) = mpsc::unbounded_channel();
        drop(RT::spawn(async move {
            let answer = self.dispatch(gateway, incoming, sender.clone());
            let answer = match RT::timeout(CALL_TIMEOUT, answer).await {
                Ok(answer) => answer,
                Err(_) => Err(errors::unavailable(error_text!("sso-request-timed-out"))),
            };
            // The gateway may have disconnected.
            let _ = sender.send(answer.map(|last| WithProviderResponse { message: Some(last) }));
        }));
        stream::unfold(
            outgoing,
            |mut outgoing| async move { Some((outgoing.recv().await?, outgoing)) },
        )
        .boxed()
    }

    async fn dispatch(
        &self,
        gateway: PrincipalId,
        mut incoming: Streaming<WithProviderRequest>,
        sender: GatewaySender,
    ) -> Result<Said, Status> {
        let wanted = incoming.message().await?.and_then(|first| first.message);
        let provider = self.recorder.node.state().view().centre().provider().cloned();
        let provider = provider
            .ok_or_else(|| errors::failed_precondition(error_text!("sso-not-configured")))?;
        let mut context = CallContext { provider, gateway, tunnel: Tunnel::new(incoming, sender) };
        match wanted {
            Some(Wanted::Begin(begin)) => self.begin_sign_in(&mut context, &begin).await,
            Some(Wanted::Finish(finish)) => self.finish_sign_in(&mut context, &finish).await,
            Some(Wanted::Renew(renew)) => self.renew_session(&mut context, renew).await,
            Some(Wanted::Leave(leave)) => self.sign_out(&mut context, &leave).await,
            _ => Err(errors::invalid_argument(error_text!("sso-operation-missing"))),
        }
    }

    async fn begin_sign_in(
        &self,
        context: &mut CallContext,
        begin: &Begin,
    ) -> Result<Said, Status> {
        if begin.binds {
            self.check_binding_supported()?;
        }
        let CachedProvider { endpoints, .. } = self.discover(context).await?;
        Ok(Said::GoTo(authentication_url(&endpoints, &context.provider, begin)))
    }

    async fn finish_sign_in(
        &self,
        context: &mut CallContext,
        finish: &Finish,
    ) -> Result<Said, Status> {
        let address = parse_address(&finish.address)?;
        self.recorder.catch_up().await?;
        let queried_at = self.now();
        let grant = [
            ("grant_type", "authorization_code"),
            ("code", finish.code.as_str()),
            ("redirect_uri", finish.redirect_uri.as_str()),
            ("code_verifier", finish.verifier.as_str()),
        ];
        let secret = finish.client_secret.as_deref();
        let tokens = self.request_tokens(context, secret, &grant).await?;
        let user = self.identify(context, &tokens, Some(&pkce_challenge(&finish.verifier))).await?;
        let refresh_token = (tokens.refresh_token)
            .ok_or_else(|| errors::failed_precondition(error_text!("sso-no-refresh-token")))?;
        let provider = &context.provider;
        let (roles, limits) = user.claims.grant(provider).unwrap_or((Roles::NONE, Vec::new()));
        let origin = describe_origin(provider, Some(address), roles, &limits);
        let principal = match &finish.proof {
            Some(proof) => self.bind_by_proof(&user, proof, &origin).await?,
            None => self.find_account(provider, &user, None, &origin).await?,
        };
        if let Some(error) = user.user_info_error.clone()
            && user.claims.grant(provider).is_none()
            && self.has_group_roles(&principal, queried_at)
        {
            // The missing groups would replace the roles of the user's other sessions.
            return Err(TokenError::Inconclusive(error).into());
        }
        self.record_assertion(&principal, roles, limits, queried_at).await?;
        let signed_in = Some(self.recorder.sign_in(principal, &origin, true).await?);
        Ok(Said::Admitted(Admitted { signed_in, refresh_token }))
    }

    async fn renew_session(&self, context: &mut CallContext, renew: Renew) -> Result<Said, Status> {
        let Renew { session: secret, refresh_token, client_secret } = renew;
        self.recorder.catch_up().await?;
        let queried_at = self.now();
        let (session, before) = {
            let view = self.recorder.node.state().view();
            let centre = view.centre();
            let cached = centre.sign_in_session(&hash_secret(secret.as_bytes()));
            let is_active =
                |cached: &&SignInSession| queried_at < centre.end_of(cached, queried_at);
            let session = cached.filter(|cached| cached.vouched).filter(is_active);
            let session = session
                .ok_or_else(|| errors::unauthenticated(error_text!("sign-in-session-ended")))?;
            let assertion = centre.assertion(&session.principal, queried_at);
            (
                session.clone(),
                assertion.map(|assertion| (assertion.roles, assertion.limits.clone())),
            )
        };
        let secret_of_client = client_secret.as_deref();
        let answer = match self.is_down(&context.gateway) {
            true => None,
            false => match self.refresh(context, secret_of_client, &refresh_token).await {
                Ok(tokens) => Some(tokens),
                Err(TokenError::Denied(why)) => {
                    return Err(self.end_denied_session(&session, errors::relayed(why)).await);
                }
                Err(failure) => {
                    if self.probe_provider(context, secret_of_client).await {
                        return Err(failure.into());
                    }
                    None
                }
            },
        };
        let confirmed = async {
            let grant = match &answer {
                Some(tokens) => {
                    self.current_grant(context, &session, tokens, before.as_ref()).await?
                }
                None => {
                    let down = || errors::unavailable(error_text!("sso-provider-unavailable"));
                    Some(before.clone().ok_or_else(down)?)
                }
            };
            if let Some((roles, limits)) = grant.clone() {
                self.record_assertion(&session.principal, roles, limits, queried_at).await?;
            }
            Ok::<_, Status>(grant)
        };
        let grant = match confirmed.await {
            Err(refused) if refused.code() == Code::FailedPrecondition => {
                return Err(self.end_denied_session(&session, errors::text_of(&refused)).await);
            }
            confirmed => confirmed?,
        };
        if let Some((roles, limits)) = grant.filter(|grant| before.as_ref() != Some(grant)) {
            // Record the change, so that the audit log shows who had which roles when.
            let origin = describe_origin(&context.provider, None, roles, &limits);
            let origin = Label::new(&origin).map_err(errors::internal)?;
            let signs_in = OperationsCommand::SignIn { way: origin, session: None }.into();
            self.recorder.submit(&Submission::new(session.principal.clone(), signs_in)).await?;
        }
        let view = self.recorder.node.state().view();
        let person = user_profile(view.centre(), &session.principal, session.expires, true);
        Ok(Said::Admitted(Admitted {
            signed_in: Some(SignedIn { secret, person: Some(person) }),
            refresh_token: answer.and_then(|tokens| tokens.refresh_token).unwrap_or(refresh_token),
        }))
    }

    /// Checks that refreshed `tokens` belong to the session's account, and returns what the user's
    /// groups grant. Returns `None` if the roles from `before` cannot be confirmed now: they then
    /// last until their assertion expires, so that one failed request signs nobody out.
    async fn current_grant(
        &self,
        context: &mut CallContext,
        session: &SignInSession,
        tokens: &Tokens,
        before: Option<&GroupGrant>,
    ) -> Result<Option<GroupGrant>, Status> {
        let user = self.identify(context, tokens, None).await?;
        let provider = &context.provider;
        self.find_account(provider, &user, Some(&session.principal), provider.name.as_str())
            .await?;
        let had_roles = before.is_some_and(|(roles, _)| !roles.is_empty());
        Ok(match user.claims.grant(provider) {
            Some(grant) => Some(grant),
            None if had_roles && user.user_info_error.is_some() => None,
            None => {
                // Providers omit the claim once a user has left the last group.
                if had_roles && tokens.id_token.is_none() {
                    tracing::warn!(
                        principal = %session.principal,
                        "group roles withdrawn: the refresh returned no ID token, and UserInfo \
                         has no groups; the provider must send the groups in either"
                    );
                }
                Some((Roles::NONE, Vec::new()))
            }
        })
    }

    async fn sign_out(&self, context: &mut CallContext, leave: &Leave) -> Result<Said, Status> {
        let CachedProvider { endpoints, .. } = self.discover(context).await?;
        let Some(end) = &endpoints.end_session_endpoint else {
            return Ok(Said::GoTo(leave.return_to.clone()));
        };
        // Without an ID token hint, the provider prompts the user to confirm.
        let secret = leave.client_secret.as_deref();
        let tokens = self.refresh(context, secret, &leave.refresh_token).await.ok();
        let id_token = tokens.and_then(|tokens| tokens.id_token);
        let mut query = vec![
            ("client_id", context.provider.client.as_str()),
            ("post_logout_redirect_uri", leave.return_to.as_str()),
        ];
        query.extend(id_token.as_deref().map(|token| ("id_token_hint", token)));
        Ok(Said::GoTo(with_query(end, &query)))
    }

    fn has_group_roles(&self, principal: &PrincipalId, now: LogTime) -> bool {
        let view = self.recorder.node.state().view();
        view.centre().assertion(principal, now).is_some_and(|it| !it.roles.is_empty())
    }

    fn now(&self) -> LogTime {
        self.recorder.sessions.now(self.recorder.node.state().view().centre())
    }

    /// Writes an IdP assertion to the log. Its validity is counted from `queried_at`, the time at
    /// which the provider was queried.
    async fn record_assertion(
        &self,
        principal: &PrincipalId,
        roles: Roles,
        limits: Vec<RoleLimit>,
        queried_at: LogTime,
    ) -> Result<(), Status> {
        let (principal, until) = (principal.clone(), queried_at.plus(VOUCHER_MAX));
        let vouches = IdentityCommand::Vouch { principal, roles, limits, until }.into();
        let node = node_principal(NodeId(self.recorder.node.number()));
        self.recorder.submit(&Submission::new(node, vouches)).await
    }

    /// Ends a sign-in session because the OpenID provider has denied the user access.
    async fn end_denied_session(&self, session: &SignInSession, why: ErrorText) -> Status {
        let SignInSession { principal, key, .. } = session;
        tracing::info!(%principal, %why, "the OpenID provider rejected a session refresh");
        let signs_out = OperationsCommand::SignOut { session: key.clone() }.into();
        let reason = Label::new("access revoked by the OpenID provider").ok();
        let signs_out = Submission { reason, ..Submission::new(principal.clone(), signs_out) };
        if let Err(status) = self.recorder.submit(&signs_out).await {
            tracing::info!(%principal, why = status.message(), "failed to end the session; it will expire instead");
        }
        errors::unauthenticated(error_text!("sso-access-withdrawn"; why))
    }

    // -- Requests to the provider -----------------------------------------------------------------

    async fn refresh(
        &self,
        context: &mut CallContext,
        secret: Option<&str>,
        refresh_token: &str,
    ) -> Result<Tokens, TokenError> {
        let grant = [("grant_type", "refresh_token"), ("refresh_token", refresh_token)];
        self.request_tokens(context, secret, &grant).await
    }

    /// Probes whether the OpenID provider is up after an inconclusive response.
    ///
    /// The probe uses a dummy token, because a disabled user could craft a request that makes the
    /// provider appear to be down.
    async fn probe_provider(&self, context: &mut CallContext, secret: Option<&str>) -> bool {
        let Err(TokenError::Inconclusive(why)) = self.refresh(context, secret, "nobody").await
        else {
            return true;
        };
        // A cancelled call is no evidence of an outage.
        if context.tunnel.is_call_ended() {
            return true;
        }
        tracing::warn!(gateway = %context.gateway, %why, "the OpenID provider is unavailable");
        lock(&self.down_until)
            .insert(context.gateway.clone(), RT::Instant::now() + PROVIDER_BACKOFF);
        false
    }

    fn is_down(&self, gateway: &PrincipalId) -> bool {
        lock(&self.down_until).get(gateway).is_some_and(|until| RT::Instant::now() < *until)
    }

    async fn request_tokens(
        &self,
        context: &mut CallContext,
        secret: Option<&str>,
        grant: &[(&str, &str)],
    ) -> Result<Tokens, TokenError> {
        let CachedProvider { tls, endpoints, .. } = self.discover(context).await?;
        let request =
            Tokens::build_request(&endpoints, context.provider.client.as_str(), secret, grant);
        let (status, body) = request_with_timeout::<RT>(&mut context.tunnel, tls, request).await?;
        Tokens::parse_response(status, &body)
    }

    /// Returns the provider's endpoints, fetching them if they are not cached.
    async fn discover(
        &self,
        context: &mut CallContext,
    ) -> Result<CachedProvider<RT::Instant>, TokenError> {
        let issuer = context.provider.issuer.clone();
        if let Some(cached) = self.cached_metadata(issuer.as_str()) {
            return Ok(cached);
        }
        let wall = self.recorder.sessions.wall().clone();
        let tls = RT::spawn_blocking(move || external_tls_config(wall)).await;
        let tls = tls
            .unwrap_or_else(|error| Err(error.to_string()))
            .map_err(|why| TokenError::Inconclusive(errors::relayed(why)))?;
        let to = Endpoints::address(issuer.as_str());
        let request = ProviderRequest { to: &to, form: None, authorization: None };
        let (status, body) =
            request_with_timeout::<RT>(&mut context.tunnel, tls.clone(), request).await?;
        let endpoints = Endpoints::parse_discovery(issuer.as_str(), status, &body)
            .map_err(TokenError::Inconclusive)?;
        let expires = RT::Instant::now() + METADATA_CACHE_TTL;
        let cached = CachedProvider { tls, endpoints: Arc::new(endpoints), expires };
        *lock(&self.cache) = Some(cached.clone());
        Ok(cached)
    }

    fn cached_metadata(&self, issuer: &str) -> Option<CachedProvider<RT::Instant>> {
        let cached = lock(&self.cache).clone()?;
        let is_good = cached.endpoints.issuer == issuer && RT::Instant::now() < cached.expires;
        is_good.then_some(cached)
    }
}

async fn request_with_timeout<RT: AsyncRuntime>(
    tunnel: &mut Tunnel<Streaming<WithProviderRequest>>,
    tls: Arc<ClientConfig>,
    request: ProviderRequest<'_>,
) -> Result<(StatusCode, Bytes), TokenError> {
    match RT::timeout(REQUEST_TIMEOUT, http::send_request(tunnel, tls, request)).await {
        Ok(answer) => answer.map_err(|error| TokenError::Inconclusive(errors::relayed(error))),
        Err(_) => Err(TokenError::Inconclusive(error_text!(
            "sso-no-response",
            within = format!("{REQUEST_TIMEOUT:?}")
        ))),
    }
}

impl From<TokenError> for Status {
    fn from(failure: TokenError) -> Self {
        match failure {
            TokenError::Denied(why) => {
                errors::unauthenticated(error_text!("sso-access-denied", why))
            }
            TokenError::Inconclusive(why) => {
                errors::unavailable(error_text!("sso-provider-failed"; why))
            }
        }
    }
}

/// Builds the authentication request URL (OpenID Connect Core 1.0, section 3.1.2.1).
fn authentication_url(endpoints: &Endpoints, provider: &Provider, begin: &Begin) -> String {
    let scopes = provider.scopes.iter().map(Label::as_str);
    let scopes = iter::once("openid").chain(scopes).collect::<Vec<_>>().join(" ");
    let challenge = pkce_challenge(&begin.verifier);
    let mut query = vec![
        ("response_type", "code"),
        ("client_id", provider.client.as_str()),
        ("redirect_uri", begin.redirect_uri.as_str()),
        ("scope", scopes.as_str()),
        ("state", begin.state.as_str()),
        ("nonce", challenge.as_str()),
        ("code_challenge", challenge.as_str()),
        ("code_challenge_method", "S256"),
    ];
    // At a shared desk, the provider's session may still be the previous user's.
    match (endpoints.issuer == GOOGLE_ISSUER, begin.binds || begin.reauthenticate) {
        (true, true) => query.extend(GOOGLE_REAUTHENTICATION_PARAMS),
        (true, false) => query.extend(REFRESH_TOKEN_PARAMS),
        (false, true) => query.push(("prompt", "login")),
        (false, false) => {}
    }
    with_query(&endpoints.authorization_endpoint, &query)
}

/// Returns the PKCE code challenge for `verifier` (RFC 7636, section 4.2), which also serves as the
/// ID token's nonce.
fn pkce_challenge(verifier: &str) -> String {
    BASE64URL_NOPAD.encode(&sha256(&[verifier.as_bytes()]))
}

/// Describes how a user signed in, for the audit log.
fn describe_origin(
    provider: &Provider,
    address: Option<IpAddr>,
    roles: Roles,
    limits: &[RoleLimit],
) -> String {
    let from = address.map_or(String::new(), |address| format!(" from {address}"));
    let roles = if roles.is_empty() { String::new() } else { format!(" as {roles}") };
    let limited = if limits.is_empty() { "" } else { " within limits" };
    let of = |name: &str| format!("{name}{from}{roles}{limited}");
    let origin = of(provider.name.as_str());
    if origin.len() <= LABEL_BYTES_MAX { origin } else { of("OpenID") }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Poisoning is harmless: every update leaves the data consistent.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::claims::tests::provider;
    use super::*;

    #[test]
    fn challenge_matches_rfc_7636_example() {
        let verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
        assert_eq!(pkce_challenge(verifier), "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
    }

    #[test]
    fn google_gets_its_own_refresh_token_parameters() {
        let begin = Begin {
            redirect_uri: "https://desk.example/back".to_owned(),
            state: "state".to_owned(),
            verifier: "verifier".to_owned(),
            binds: false,
            reauthenticate: false,
        };
        for (issuer, is_google) in [(GOOGLE_ISSUER, true), ("https://id.example", false)] {
            let endpoints = Endpoints {
                issuer: issuer.to_owned(),
                authorization_endpoint: format!("{issuer}/in"),
                token_endpoint: format!("{issuer}/tokens"),
                userinfo_endpoint: None,
                end_session_endpoint: None,
                token_endpoint_auth_methods_supported: Vec::new(),
            };
            let address = authentication_url(&endpoints, &provider(), &begin);
            let prefix = format!("{issuer}/in?response_type=code&client_id=desk&");
            assert!(address.starts_with(&prefix), "{address}");
            let requests_offline_access = address.ends_with("&access_type=offline&prompt=consent");
            assert_eq!(requests_offline_access, is_google, "{address}");
            let prompt =
                if is_google { "&prompt=select_account%20consent" } else { "&prompt=login" };
            for binds in [true, false] {
                let begin = Begin { binds, reauthenticate: !binds, ..begin.clone() };
                assert!(authentication_url(&endpoints, &provider(), &begin).ends_with(prompt));
            }
        }
    }
}
