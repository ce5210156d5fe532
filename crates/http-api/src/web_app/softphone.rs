//! The signalling channel of the browser softphone: server-sent events to the page, and the page's
//! actions on its call legs.
//!
//! | event | meaning |
//! |---|---|
//! | `ready` | the page can be rung; has the phone's name and site |
//! | `invite`, `ended` | a call leg starts or ends |
//! | `beat` | keep-alive |
//! | `replaced` | a newer stream of the same user receives the calls |
//! | `over` | the session has ended, or its user may no longer have a softphone |
//!
//! A node authenticates the stream. An action is authorised by matching its cookie with the session
//! that received the leg, so answering a call needs no request to a node.

use std::sync::Arc;
use std::time::Duration;

use acd::ssh_key::PublicKey;
use axum::Extension;
use axum::extract::State;
use client::Bearer;
use futures::{StreamExt, stream};
use hyper::body::Bytes;
use hyper::{Response, StatusCode};
use proto::stored::v1::{Phone, Role};
use serde_json::json;
use softphone::{ActionError, PageAction, PageEvent, PageId, Registration, SoftphoneServer};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep};

use super::agent::stream_limit_problem;
use super::session::{KEEP_ALIVE_INTERVAL, event};
use crate::cluster::request_context::RequestContext;
use crate::protocol::permits::Permit;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, event_stream, ok};
use crate::routing::{Access, AppState, Json, Peer, Route};

/// The interval at which a softphone's session is revalidated.
const REVALIDATION_INTERVAL: Duration = Duration::from_secs(10);
/// How long a replaced stream stays open at most, to report the end of its legs.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/seat/softphone", Access::User, stream_events).calls("SignIn/GetPerson"),
        Route::post("/seat/softphone", Access::AgentSession, perform_action),
    ]
}

impl AppState {
    /// Returns the SIP server, or a 404 problem if the softphone is disabled.
    pub(super) fn softphone_server(&self) -> Result<&Arc<SoftphoneServer>, Problem> {
        let why = "the softphone is not enabled on this gateway: add [softphone] to gateway.toml";
        self.softphone.as_ref().ok_or_else(|| Problem::not_found(why))
    }
}

/// Returns the signed-in principal, if their roles have a use for a phone. Other users get no TURN
/// credentials.
async fn authorise(context: &RequestContext) -> Result<String, Problem> {
    let user = context.current_user().await?;
    let uses_phone = |role| matches!(role, Role::Supervisor | Role::Listener | Role::Admin);
    if user.agent_name.is_none() && !user.roles().any(uses_phone) {
        let why = "the softphone requires the agent, supervisor, listener or admin role";
        return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
    }
    Ok(user.principal)
}

async fn stream_events(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
) -> Result<Response<Body>, Problem> {
    // Authenticate first, because the rate limiter takes a 404 as proof of a valid session.
    let owner = authorise(&context).await?;
    let (server, session) = (state.softphone_server()?.clone(), context.key.public());
    let _permit = state.softphone_streams.acquire(&session).map_err(stream_limit_problem)?;
    let registration = server.register(&owner, session.as_str());
    let Phone { name, site } = Phone::softphone(&owner, state.nodes.site());
    let ready = json!({ "phone": name, "site": site, "ice_servers": registration.ice_servers() });

    let (revoke, revoked) = oneshot::channel();
    tokio::spawn(revalidate(state, server.clone(), context.key, registration.page(), revoke));
    let page = PageStream { server, registration, revoked, replaced_at: None, _permit };
    let events = stream::unfold(page, |mut page| async { Some((page.next_event().await?, page)) });
    Ok(event_stream(stream::iter([event("ready", &ready)]).chain(events)))
}

async fn perform_action(
    State(state): State<Arc<AppState>>,
    Extension(peer): Peer,
    context: RequestContext,
    Json(action): Json<PageAction>,
) -> Result<Response<Body>, Problem> {
    match state.softphone_server()?.perform(context.key.public().as_str(), peer.address, &action) {
        Ok(()) => Ok(ok(&DONE)),
        Err(error @ ActionError::UnknownLeg) => Err(Problem::not_found(error.to_string())),
        Err(error) => Err(Problem::bad_request(error.to_string())),
    }
}

/// Revalidates a page's session until both its stream and its legs have ended, so that closing the
/// stream does not let a revoked supervisor keep listening. An unreachable cluster revokes nothing.
async fn revalidate(
    state: Arc<AppState>,
    server: Arc<SoftphoneServer>,
    key: Bearer,
    page: PageId,
    revoke: oneshot::Sender<()>,
) {
    loop {
        sleep(REVALIDATION_INTERVAL).await;
        if revoke.is_closed() && !server.has_legs(page) {
            return;
        }
        let context = RequestContext { client: state.command_client(), key: key.clone() };
        if let Err(problem) = authorise(&context).await
            && (problem.key_validity() == Some(false) || problem.code() == "not-permitted")
        {
            server.end_session(key.public().as_str());
            // The stream may have closed.
            let _ = revoke.send(());
            return;
        }
    }
}

struct PageStream {
    server: Arc<SoftphoneServer>,
    registration: Registration,
    revoked: oneshot::Receiver<()>,
    replaced_at: Option<Instant>,
    _permit: Permit<PublicKey>,
}

impl PageStream {
    async fn next_event(&mut self) -> Option<Bytes> {
        if self.revoked.is_terminated() {
            return None;
        }
        let is_handed_over = self.replaced_at.is_some_and(|since| {
            since.elapsed() > HANDOVER_TIMEOUT || !self.server.has_legs(self.registration.page())
        });
        let next = tokio::select! {
            biased;
            next = self.registration.next_event() => next?,
            _ = &mut self.revoked => return Some(event("over", &json!({}))),
            () = sleep(KEEP_ALIVE_INTERVAL) => {
                return (!is_handed_over).then(|| event("beat", &json!({})));
            }
        };
        Some(match next {
            PageEvent::Invite(invite) => {
                let mut invite = json!(invite);
                invite["ice_servers"] = json!(self.registration.ice_servers());
                event("invite", &invite)
            }
            PageEvent::Ended(leg) => event("ended", &json!({ "leg": leg })),
            PageEvent::Replaced => {
                self.replaced_at = Some(Instant::now());
                event("replaced", &json!({}))
            }
        })
    }
}
