//! The supervisor dashboard's stream of server-sent events.
//!
//! ```text
//!  viewer's task: authorise ─▶ feed of the viewer's audience ─▶ changes since the last frame ─┐
//!                                 │ read from a node once stale                       beats ──┴─▶ browser
//! ```
//!
//! A node authenticates each viewer before every update, so a revoked session or role ends the
//! stream. Viewers with the same scope share one [`feed`].

mod feed;
mod frame;

use std::sync::Arc;
use std::time::Duration;

use acd::ssh_key::PublicKey;
use axum::extract::State;
use client::Bearer;
use futures::stream;
use hyper::Response;
use hyper::body::Bytes;
use proto::api::v1 as api;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval, sleep_until};

use self::feed::{Audience, Feeds};
use self::frame::{DashboardEvent, Frame};
use crate::cluster::nodes::Nodes;
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::RequestClass;
use crate::protocol::permits::{LimitReached, Permit, Permits};
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, event_stream};
use crate::routing::{Access, AppState, Route};
use crate::views::{format_time, now_ms};

/// Maximum number of dashboard streams per sign-in session: one per browser tab.
const STREAMS_PER_SESSION_MAX: usize = 16;
/// Maximum number of dashboard streams on a gateway.
const STREAMS_MAX: usize = 500;
/// The interval between keep-alives. A browser fails over after three missed keep-alives.
const BEAT_INTERVAL: Duration = Duration::from_millis(500);

const DETAILS: &str = "Requires the viewer, supervisor, operator or admin role and a user session, \
                       not an API key. Covers the caller's scope.";
const EVENTS: &str = "About once a second, `agents` events with the changed agents are followed by \
                      a `snapshot` event that completes the update. A `beat` event comes every \
                      0.5 s. After `cut-off`, reconnect to another gateway.";

pub(super) fn routes() -> Vec<Route> {
    let (feeds, permits) = (Arc::default(), Permits::new(STREAMS_PER_SESSION_MAX, STREAMS_MAX));
    let handler = move |State(state): State<Arc<AppState>>, context: RequestContext| {
        open(state.nodes.clone(), Arc::clone(&feeds), permits.clone(), context)
    };
    vec![
        Route::get("/v1/dashboard", Access::Session, handler)
            .calls("Reads/ListAgents")
            .with_own_limit()
            .with_media_type("text/event-stream")
            .with_docs("watchDashboard", "Stream queues, sites, agents and alarms", DETAILS)
            .with_response::<DashboardEvent>(&[(200, EVENTS)]),
    ]
}

async fn open(
    nodes: Arc<Nodes>,
    feeds: Arc<Feeds>,
    permits: Arc<Permits<PublicKey>>,
    context: RequestContext,
) -> Result<Response<Body>, Problem> {
    let permit = permits.acquire(&context.key.public()).map_err(too_many_streams)?;
    // Only a rejection before the first byte has a status code.
    Audience::of(context.query(api::GetPersonRequest {}).await?)?;
    let (sender, updates) = mpsc::channel(1);
    tokio::spawn(Viewer { nodes, feeds, key: context.key, _permit: permit }.run(sender));
    let mut beats = interval(BEAT_INTERVAL);
    beats.set_missed_tick_behavior(MissedTickBehavior::Delay);
    Ok(event_stream(stream::unfold((updates, beats), |(mut updates, mut beats)| async move {
        let event = tokio::select! {
            update = updates.recv() => update?,
            _ = beats.tick() => DashboardEvent::Beat { now: format_time(now_ms()) }.encode(),
        };
        Some((event, (updates, beats)))
    })))
}

fn too_many_streams(limit: LimitReached) -> Problem {
    let why = match limit {
        LimitReached::PerHolder => "this session has too many open dashboards: close a tab",
        LimitReached::Total => "this gateway has too many open dashboards: use another gateway",
    };
    Problem::too_many_requests(why, Duration::from_secs(1))
}

/// One open dashboard. It has its own task, so that a stalled browser never holds a feed's lock.
struct Viewer {
    nodes: Arc<Nodes>,
    feeds: Arc<Feeds>,
    key: Bearer,
    _permit: Permit<PublicKey>,
}

impl Viewer {
    async fn run(self, events: mpsc::Sender<Bytes>) {
        let failure = tokio::select! {
            failure = self.send_updates(&events) => failure,
            () = events.closed() => None,
        };
        // A rejected viewer reconnects, and then gets the rejection's status code.
        if failure.is_some_and(|problem| problem.key_validity().is_none()) {
            // The browser may have disconnected.
            let _ = events.send(Bytes::from_static(b"event: cut-off\ndata: {}\n\n")).await;
        }
    }

    /// Sends updates until a read fails, and returns its problem. Returns `None` if the browser has
    /// disconnected.
    async fn send_updates(&self, events: &mpsc::Sender<Bytes>) -> Option<Problem> {
        let mut sent: Option<Arc<Frame>> = None;
        // A feed exists only while a viewer holds it.
        let mut _subscription = None;
        loop {
            // The client changes when island mode starts or ends.
            let client = self.nodes.client_for_users(RequestClass::Reads);
            let context = RequestContext { client, key: self.key.clone() };
            let latest = async {
                let audience = Audience::of(context.query(api::GetPersonRequest {}).await?)?;
                let feed = self.feeds.subscribe(audience);
                let latest = feed.latest(Frame::read(&context)).await?;
                Ok::<_, Problem>((feed, latest))
            };
            let (feed, (frame, expiry)) = match latest.await {
                Ok(latest) => latest,
                Err(problem) => return Some(problem),
            };
            _subscription = Some(feed);
            for event in frame.events_since(sent.as_deref()) {
                events.send(event).await.ok()?;
            }
            sent = Some(frame);
            sleep_until(expiry).await;
        }
    }
}
