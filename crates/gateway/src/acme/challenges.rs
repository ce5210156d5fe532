//! Answers HTTP-01 challenges, and redirects `/` to the web app.
//!
//! The CA may validate the centre's name at any site, so gateways exchange those responses through
//! the nodes' memory, which needs no quorum. A site's own name is never answered for another
//! gateway, which could otherwise obtain a certificate for it.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::header::HOST;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Redirect;
use axum::routing::get;
use client::{Client, ClientError, Identity};
use proto::api::v1::AcmeChallenge;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, sleep};
use upstream::channels::ChannelDirectory;

use crate::addresses::host_of;

/// A lookup may wait for two exchanges, and CAs allow at least 10 s.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(2);
/// A site that has just started may reach no node yet, and a failed validation costs a minute.
const PUBLISH_ATTEMPTS: u32 = 5;
const PUBLISH_RETRY_DELAY: Duration = Duration::from_secs(1);

/// The pending challenges of this gateway and, for the centre's name, of the others.
pub(super) struct Challenges {
    centre_name: Option<String>,
    own: watch::Sender<Vec<AcmeChallenge>>,
    identity: Arc<Identity>,
    /// The lock keeps anonymous requests from causing more than one exchange at a time.
    shared: Mutex<SharedChallenges>,
}

struct SharedChallenges {
    client: Client,
    /// When the exchange that returned `challenges` began.
    as_of: Instant,
    challenges: Vec<AcmeChallenge>,
}

impl Challenges {
    pub fn new(centre_name: Option<String>, identity: Arc<Identity>) -> Result<Self, ClientError> {
        let client = Client::new(&identity, &[], EXCHANGE_TIMEOUT)?;
        let shared = SharedChallenges { client, as_of: Instant::now(), challenges: Vec::new() };
        Ok(Self { centre_name, own: Default::default(), identity, shared: Mutex::new(shared) })
    }

    /// Answers a challenge until [`Self::clear`].
    pub async fn publish(&self, domain: &str, key_authorization: &str) {
        let (domain, key_authorization) = (domain.to_owned(), key_authorization.to_owned());
        let challenge = AcmeChallenge { domain, key_authorization };
        self.own.send_modify(|own| own.push(challenge.clone()));
        if self.centre_name.as_ref() != Some(&challenge.domain) {
            return;
        }
        for _ in 0..PUBLISH_ATTEMPTS {
            if self.shared.lock().await.exchange(&self.identity, Some(challenge.clone())).await {
                return;
            }
            sleep(PUBLISH_RETRY_DELAY).await;
        }
        tracing::warn!("no node stored the ACME challenge, so only this site can answer it");
    }

    pub fn clear(&self) {
        self.own.send_modify(Vec::clear);
    }

    async fn find(&self, host: Option<&str>, token: &str) -> Option<String> {
        // A reverse proxy may have replaced the host.
        let own = response_to(self.own.borrow().iter(), token);
        if own.is_some() {
            return own;
        }
        let name = self.centre_name.as_deref().filter(|name| host == Some(*name))?;
        let arrived = Instant::now();
        let mut shared = self.shared.lock().await;
        if shared.as_of <= arrived {
            shared.exchange(&self.identity, None).await;
        }
        response_to(shared.challenges.iter().filter(|it| it.domain == name), token)
    }
}

impl SharedChallenges {
    /// Returns whether any node responded.
    async fn exchange(&mut self, identity: &Identity, own: Option<AcmeChallenge>) -> bool {
        // Other tasks discover nodes. An invalid address among them leaves the client as it is.
        if let Ok(client) = self.client.with_known(identity) {
            self.client = client;
        }
        let started = Instant::now();
        let challenges = self.client.exchange_acme_challenges(own, EXCHANGE_TIMEOUT).await;
        let has_response = challenges.is_some();
        (self.as_of, self.challenges) = (started, challenges.unwrap_or_default());
        has_response
    }
}

fn response_to<'a>(
    challenges: impl Iterator<Item = &'a AcmeChallenge>,
    token: &str,
) -> Option<String> {
    let mut responses = challenges.map(|challenge| &challenge.key_authorization);
    responses.find(|it| it.split_once('.').is_some_and(|(first, _)| first == token)).cloned()
}

pub(super) fn router(challenges: Arc<Challenges>, directory: ChannelDirectory) -> Router {
    let redirects = Router::new().route("/", get(redirect)).with_state(directory);
    let responses = Router::new().route("/.well-known/acme-challenge/{token}", get(respond));
    responses.with_state(challenges).merge(redirects)
}

async fn respond(
    State(challenges): State<Arc<Challenges>>,
    Path(token): Path<String>,
    headers: HeaderMap,
) -> Result<String, StatusCode> {
    let host = requested_host(&headers);
    challenges.find(host.as_deref(), &token).await.ok_or(StatusCode::NOT_FOUND)
}

/// Keeps the requested name if the web app has it, and otherwise prefers the centre's.
async fn redirect(
    State(directory): State<ChannelDirectory>,
    headers: HeaderMap,
) -> Result<Redirect, StatusCode> {
    let (own, host) = (directory.own(), requested_host(&headers));
    let requested = own.web_app.clone().filter(|origin| host_of(origin) == host);
    let origin = requested.or(own.centre_web_app).or(own.web_app).ok_or(StatusCode::NOT_FOUND)?;
    Ok(Redirect::temporary(&origin))
}

fn requested_host(headers: &HeaderMap) -> Option<String> {
    let authority = Authority::try_from(headers.get(HOST)?.as_bytes()).ok()?;
    Some(authority.host().to_ascii_lowercase())
}
