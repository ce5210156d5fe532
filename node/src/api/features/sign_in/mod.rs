//! The `SignIn` service: password and OpenID sign-in through a gateway, and the resulting sessions.
//!
//! ```text
//! password   ─▶ rate limit ─▶ catch up ─▶ one of two permits ─▶ Argon2id ──────────────┐
//! invitation ─▶ the same, and validate it ─▶ one of two permits ─▶ Argon2id ─▶ the log ┤
//! provider   ─▶ catch up ─▶ the IdP identifies the user ─▶ the log ────────────────────┤
//!                                                   the log: sign-in and new session ◀─┘
//! ```

pub(super) mod hashing;
mod password_change;
mod password_policy;
mod provider;
mod rate_limit;
mod recording;

use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{OperationsCommand, Submission};
use acd::features::sign_in::password::PasswordHash;
use acd::ids::PrincipalId;
use acd::password::Invitation;
use acd::roles::Role::Gateway;
use acd::ssh_key::PublicKey;
use futures::stream::BoxStream;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::api::v1::sign_in_server::{SignIn, SignInServer};
use rand::RngExt;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::metadata::MetadataValue;
use tonic::{Code, Request, Response, Status, Streaming};

use self::provider::RelyingParty;
use self::rate_limit::{SignInAttempt, SignInLimiter};
use self::recording::{SignInRecorder, user_profile};
use super::StateGauge;
use crate::api::auth::permissions::AccessRule::{AnyOf, Authenticated};
use crate::api::auth::permissions::Method;
use crate::api::auth::permissions::ScopePolicy::Irrelevant;
use crate::api::common::intake::MESSAGE_BYTES_MAX;
use crate::api::common::intake::authenticated_caller;
use crate::api::context::ServiceContext;
use crate::errors;
use crate::identity::sha256;
use crate::node::Node;
use crate::rpc::{Caller, CallerCredential, Routes, not_started};
use crate::sessions::Sessions;
use crate::streams::SessionSection;
use crate::submit::answer_to_wire;

/// Maximum number of concurrent password hashes. Each takes 19 MiB and about 20 ms of CPU time.
const CONCURRENT_HASHES_MAX: usize = 2;
/// Maximum time that a sign-in waits for a permit to hash a password.
const HASH_PERMIT_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum length of a gateway's browser identifier, in bytes.
const BROWSER_ID_BYTES_MAX: usize = 64;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.SignIn/WithPassword", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/WithInvitation", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/ChangePassword", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/GetProvider", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/WithProvider", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/GetPerson", Authenticated, Irrelevant),
    Method::new("/quorumcall.api.v1.SignIn/SignOut", Authenticated, Irrelevant),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let service = SignInService::new(context.node.clone(), context.sessions.clone());
    routes.add_service(SignInServer::new(service).max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct SignInService<RT: AsyncRuntime> {
    recorder: SignInRecorder<RT>,
    relying_party: Arc<RelyingParty<RT>>,
    limiter: Arc<Mutex<SignInLimiter<RT::Instant>>>,
    hash_permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> SignInService<RT> {
    pub fn new(node: Node<RT>, sessions: Sessions<RT>) -> Self {
        let recorder = SignInRecorder { node, sessions };
        let relying_party = Arc::new(RelyingParty::new(recorder.clone()));
        let hash_permits = Arc::new(Semaphore::new(CONCURRENT_HASHES_MAX));
        Self { recorder, relying_party, limiter: Arc::default(), hash_permits }
    }

    /// Checks the sign-in rate limit without counting `attempt`, so that throttled attempts do not
    /// cost a quorum round trip.
    fn check_rate_limit(&self, attempt: &SignInAttempt) -> Result<(), Status> {
        lock(&self.limiter).check(attempt, RT::Instant::now()).map_err(rate_limit_error)
    }

    /// Checks the rate limit of a password's use, and catches up with the leader.
    async fn begin_attempt(
        &self,
        request: api::WithPasswordRequest,
    ) -> Result<(SignInAttempt, String), Status> {
        let api::WithPasswordRequest { principal, password, address, browser } = request;
        let attempt = SignInAttempt {
            // User names are case-insensitive.
            name: PrincipalId::new(&principal.trim().to_lowercase()).ok(),
            address: parse_address(&address)?,
            browser: browser.filter(|browser| browser.len() <= BROWSER_ID_BYTES_MAX),
        };
        self.check_rate_limit(&attempt)?;
        self.recorder.catch_up().await?;
        Ok((attempt, password))
    }

    /// Checks the sign-in rate limit and counts `attempt` towards it.
    fn count_attempt(&self, attempt: &SignInAttempt) -> Result<(), Status> {
        lock(&self.limiter).record_attempt(attempt, RT::Instant::now()).map_err(rate_limit_error)
    }

    async fn acquire_permit(&self) -> Result<OwnedSemaphorePermit, Status> {
        match RT::timeout(HASH_PERMIT_TIMEOUT, self.hash_permits.clone().acquire_owned()).await {
            Ok(Ok(turn)) => Ok(turn),
            _ => Err(not_started(error_text!("sign-in-node-busy"))),
        }
    }

    /// Runs the password-hashing closure `hash` on a blocking thread, which holds `permit` until it
    /// finishes.
    async fn hash<T: Send + 'static>(
        permit: OwnedSemaphorePermit,
        hash: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Status> {
        let hashed = RT::spawn_blocking(move || {
            let hashed = hash();
            drop(permit);
            hashed
        });
        hashed.await.map_err(errors::internal)
    }

    /// Verifies a password. Takes the same time whether or not the user exists.
    async fn verify_password(
        &self,
        attempt: &SignInAttempt,
        password: String,
    ) -> Result<bool, Status> {
        if password.len() > password_policy::BYTES_MAX {
            return Ok(false);
        }
        let turn = self.acquire_permit().await?;
        self.count_attempt(attempt)?;
        let stored = attempt.name.as_ref().and_then(|principal| {
            let view = self.recorder.node.state().view();
            view.centre().password_of(principal).map(|stored| stored.hash.clone())
        });
        let is_known = stored.is_some();
        let (tries, attempt_copy) = (self.limiter.clone(), attempt.clone());
        let is_right = move || {
            let is_right = hashing::verify(&password, stored.as_ref());
            // Do this here so that a correct password never counts as a failure, even if the
            // gateway has cancelled the call.
            if is_right {
                lock(&tries).on_success(&attempt_copy);
            }
            is_right
        };
        let is_right = Self::hash(turn, is_right).await?;
        if let Some(principal) = attempt.name.as_ref().filter(|_| is_known && !is_right) {
            let why = "sign-in failed: incorrect password";
            tracing::warn!(%principal, address = %attempt.address, "{why}");
        }
        Ok(is_right)
    }

    /// Returns the invitee and the invitation, if it is still valid or was already used.
    fn invitation(&self, key: &PublicKey) -> Option<(api::Person, Invitation)> {
        let view = self.recorder.node.state().view();
        let (centre, now) = (view.centre(), self.recorder.sessions.now(view.centre()));
        let stored = centre.newest_invitation(key, now)?.clone();
        Some((user_profile(centre, &stored.principal, now, false), stored))
    }

    async fn hash_new_password(&self, password: String) -> Result<PasswordHash, Status> {
        let turn = self.acquire_permit().await?;
        let salt: [u8; 16] = RT::thread_rng().random();
        Self::hash(turn, move || hashing::hash(&password, salt)).await?.map_err(errors::internal)
    }

    /// Sets the invitee's password.
    async fn set_password(
        &self,
        principal: &PrincipalId,
        invitation: PublicKey,
        password: String,
        address: IpAddr,
    ) -> Result<(), Status> {
        let password = Some(self.hash_new_password(password).await?);
        let chooses = OperationsCommand::SetPassword { invitation, password }.into();
        let is_audited =
            self.recorder.node.state().view().centre().version() >= acd::audit_log::SINCE;
        let origin = acd::text::Label::new(&format!("invitation from {address}")).ok();
        let origin = origin.filter(|_| is_audited);
        self.recorder
            .submit(&Submission { way: origin, ..Submission::new(principal.clone(), chooses) })
            .await
    }

    /// Opens a session for a user whose password has been verified.
    async fn sign_in(
        &self,
        principal: PrincipalId,
        address: IpAddr,
    ) -> Result<Response<api::SignedIn>, Status> {
        let origin = format!("password from {address}");
        Ok(Response::new(self.recorder.sign_in(principal, &origin, false).await?))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> SignIn for SignInService<RT> {
    type WithProviderStream = BoxStream<'static, Result<api::WithProviderResponse, Status>>;

    async fn with_password(
        &self,
        request: Request<api::WithPasswordRequest>,
    ) -> Result<Response<api::SignedIn>, Status> {
        let (attempt, password) = self.begin_attempt(request.into_inner()).await?;
        let is_right = self.verify_password(&attempt, password).await?;
        match attempt.name.filter(|_| is_right) {
            Some(principal) => self.sign_in(principal, attempt.address).await,
            None => Err(errors::unauthenticated(error_text!("sign-in-incorrect"))),
        }
    }

    async fn change_password(
        &self,
        request: Request<api::ChangePasswordRequest>,
    ) -> Result<Response<api::SignedIn>, Status> {
        self.replace_password(request.into_inner()).await
    }

    async fn with_invitation(
        &self,
        request: Request<api::WithInvitationRequest>,
    ) -> Result<Response<api::SignedIn>, Status> {
        let api::WithInvitationRequest { invitation, password, address } = request.into_inner();
        let attempt =
            SignInAttempt { name: None, address: parse_address(&address)?, browser: None };
        self.check_rate_limit(&attempt)?;
        let key = PublicKey::of_invitation(sha256(&[invitation.as_bytes()]));
        self.recorder.catch_up().await?;
        let not_good = || errors::unauthenticated(error_text!("sign-in-invitation-invalid"));
        let Some((invited, Invitation { principal, used, .. })) = self.invitation(&key) else {
            // Count the attempt, since the invitation may be a guess.
            self.count_attempt(&attempt)?;
            return Err(not_good());
        };
        // A client that missed the response retries with the same password, which is verified
        // below.
        let attempt = SignInAttempt { name: Some(principal.clone()), ..attempt };
        if !used {
            password_policy::check(&password, &invited).map_err(errors::invalid_argument)?;
            let chosen =
                self.set_password(&principal, key.clone(), password.clone(), attempt.address).await;
            match chosen {
                // A concurrent attempt, possibly by the same user, may have redeemed the invitation
                // first.
                Err(refused) if refused.code() == Code::FailedPrecondition => {
                    self.recorder.catch_up().await?;
                    if !self.invitation(&key).is_some_and(|(_, stored)| stored.used) {
                        return Err(refused);
                    }
                }
                Err(other) => return Err(other),
                Ok(()) => return self.sign_in(principal, attempt.address).await,
            }
        }
        match self.verify_password(&attempt, password).await? {
            true => self.sign_in(principal, attempt.address).await,
            false => Err(not_good()),
        }
    }

    async fn get_provider(
        &self,
        _: Request<api::GetProviderRequest>,
    ) -> Result<Response<api::GetProviderResponse>, Status> {
        let view = self.recorder.node.state().view();
        let name = view.centre().provider().map(|provider| provider.name.to_string());
        Ok(Response::new(api::GetProviderResponse { name }))
    }

    async fn with_provider(
        &self,
        request: Request<Streaming<api::WithProviderRequest>>,
    ) -> Result<Response<Self::WithProviderStream>, Status> {
        let gateway = authenticated_caller(&request)?.principal;
        Ok(Response::new(self.relying_party.clone().handle_call(gateway, request.into_inner())))
    }

    async fn get_person(
        &self,
        request: Request<api::GetPersonRequest>,
    ) -> Result<Response<api::Person>, Status> {
        let (principal, session) = session_of(&request)?;
        let view = self.recorder.node.state().view();
        let centre = view.centre();
        let now = self.recorder.sessions.now(centre);
        let until = centre.owner_of(&session, now).and_then(|(_, until)| until);
        let until =
            until.ok_or_else(|| errors::unauthenticated(error_text!("sign-in-session-ended")))?;
        // IdP assertions are renewed, so report the session's expiry rather than the assertion's.
        let stored = centre.sign_in_session(&session).filter(|stored| stored.vouched);
        let until = stored.map_or(until, |stored| stored.expires);
        Ok(Response::new(user_profile(centre, &principal, until, stored.is_some())))
    }

    async fn sign_out(
        &self,
        request: Request<api::SignOutRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let (principal, session) = session_of(&request)?;
        let signs_out = Submission::new(principal, OperationsCommand::SignOut { session }.into());
        Ok(Response::new(answer_to_wire(self.recorder.node.router().call(&signs_out).await)))
    }
}

fn lock<I>(tries: &Mutex<SignInLimiter<I>>) -> MutexGuard<'_, SignInLimiter<I>> {
    // Poisoning is harmless: every update leaves the data consistent.
    tries.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the principal and session key of a call that is authenticated by a session.
fn session_of<T>(request: &Request<T>) -> Result<(PrincipalId, PublicKey), Status> {
    match authenticated_caller(request)? {
        Caller { principal, credential: CallerCredential::Key(key), .. } if key.is_session() => {
            Ok((principal, key))
        }
        _ => Err(errors::unauthenticated(error_text!("sign-in-no-session"))),
    }
}

fn parse_address(address: &str) -> Result<IpAddr, Status> {
    let no_address = |_| {
        errors::invalid_argument(error_text!(
            "sign-in-address-invalid",
            address = format!("{address:?}")
        ))
    };
    address.parse().map_err(no_address)
}

/// Builds the rate-limit error, with `wait` as the retry delay.
fn rate_limit_error(wait: Duration) -> Status {
    let seconds = wait.as_millis().div_ceil(1_000);
    let mut status = errors::resource_exhausted(error_text!("sign-in-rate-limited", seconds));
    if let Ok(seconds) = MetadataValue::try_from(seconds.to_string()) {
        status.metadata_mut().insert(proto::RETRY_AFTER, seconds);
    }
    status
}
