//! Agent sessions, each with an event stream to the workspace.
//!
//! ```text
//!  node ⇄ desktop ⇄ [WorkspaceSession] task ── latest state ──▶ [WorkspaceStream] ──▶ workspace
//!                       ▲ actions
//! ```
//!
//! A session starts with its first stream and lingers after the last one breaks, so that it
//! survives a page reload. A slow reader receives only the latest state and blocks nothing.
//!
//! When a gateway stops responding, its workspaces fail over to another site's. The gateway may
//! only be partitioned, and must not take those agents back later. It therefore opens a session
//! unconditionally only for a freshly loaded page. When a session breaks or a workspace reconnects,
//! it first checks whether the agent has a newer session, for example from working elsewhere while
//! a laptop slept. If the check gets no response, the stream ends with `cut-off` and the workspace
//! fails over.
//!
//! In island mode the site's agents work on the island, along with its callers. Their sessions move
//! there with all pending actions.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ssh_key::PublicKey;
use client::islands::Side;
use client::{ClientError, Committed, Desktop, DesktopUpdate, Sections, SessionSecret};
use futures::future::BoxFuture;
use futures::{FutureExt, stream};
use hyper::Response;
use hyper::body::Bytes;
use proto::api::v1::desktop_event::Why;
use proto::api::v1::desktop_request::{LogOut, Request};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until};

use super::availability::Availability;
use super::calls::session_epoch_of;
use super::state::WorkspaceState;
use crate::api::SESSION_SECTIONS;
use crate::cluster::nodes::{ClusterHealth, Nodes, SessionLane};
use crate::protocol::limits::RequestClass;
use crate::protocol::permits::Permit;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, event_stream};
use crate::views::{format_time, now_ms};

/// How long an agent session survives with no workspace connected.
const LINGER: Duration = Duration::from_secs(10);
/// The interval between keep-alives on a workspace's event stream. A workspace fails over after
/// three missed keep-alives.
pub(super) const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(500);
/// How long the gateway may keep trying to open an agent session. After this time, it must check
/// whether the agent has a newer session on another gateway. The period restarts when a workspace
/// connects, or when the check finds no newer session.
const SESSION_OPEN_WINDOW: Duration = Duration::from_secs(5);
/// The timeout for checking with the cluster whether an agent has a newer session on another
/// gateway.
const SESSION_CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// The timeout, in island mode, for checking whether an agent has a newer session on another
/// gateway.
///
/// An island has only one node. If that node is down, the check cannot succeed until the gateway
/// switches back to the cluster. The timeout is long enough for that switch.
const ISLAND_CHECK_TIMEOUT: Duration = Duration::from_secs(90);
/// How long a workspace has to leave a drained site. If it stays, perhaps because it reaches no other
/// gateway, this gateway moves the session to another site's node.
const PAGE_MOVE_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for an agent action, long enough for a leader election.
const ACTION_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of workspace requests queued for one agent session.
const REQUESTS_MAX: usize = 32;
/// Maximum number of attempts to connect a workspace to its agent's session task. An attempt fails
/// if the task is just ending; the next one spawns a new task.
const ATTEMPTS_MAX: usize = 3;

type Outcome = Result<Committed, ClientError>;

/// A request from an agent's workspace (the web app page) to the gateway task that holds the
/// agent's session.
enum WorkspaceRequest {
    /// Connects a workspace (the agent's browser page) and replies with its event stream. The first
    /// field is the epoch of the page's previous agent session, or `None` for a freshly loaded
    /// page.
    Connect(Option<u64>, oneshot::Sender<WorkspaceStream>),
    /// Submits an agent action to the cluster and replies with the outcome. The action is cancelled
    /// if its optional deadline passes first.
    PerformAction(Box<Request>, Option<Instant>, oneshot::Sender<Outcome>),
    /// Logs the agent out of routing because the user is signing out of the web app, and replies
    /// with the outcome.
    SignOut(oneshot::Sender<Outcome>),
}

/// The agent sessions open on this gateway. Each is keyed by the user's web sign-in session.
#[derive(Default)]
pub(crate) struct WorkspaceSessions(Mutex<HashMap<PublicKey, mpsc::Sender<WorkspaceRequest>>>);

impl WorkspaceSessions {
    fn all(&self) -> MutexGuard<'_, HashMap<PublicKey, mpsc::Sender<WorkspaceRequest>>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Connects a workspace to its agent's session, starting one if needed. `previous_epoch` is the
    /// epoch of the workspace's previous session.
    pub(super) async fn connect(
        self: &Arc<Self>,
        nodes: &Arc<Nodes>,
        agent: &str,
        secret: &SessionSecret,
        previous_epoch: Option<u64>,
    ) -> Result<WorkspaceStream, Problem> {
        for _ in 0..ATTEMPTS_MAX {
            let desk = self.session_sender(nodes, agent, secret)?;
            let (reply, page_stream) = oneshot::channel();
            if desk.send(WorkspaceRequest::Connect(previous_epoch, reply)).await.is_ok()
                && let Ok(page_stream) = page_stream.await
            {
                return Ok(page_stream);
            }
        }
        Err(Problem::unavailable())
    }

    /// Returns a sender for requests to `agent`'s session task. Each web sign-in has its own task,
    /// identified by `secret`. The task is spawned if it is not running.
    fn session_sender(
        self: &Arc<Self>,
        nodes: &Arc<Nodes>,
        agent: &str,
        secret: &SessionSecret,
    ) -> Result<mpsc::Sender<WorkspaceRequest>, ClientError> {
        let key = secret.public();
        let mut all = self.all();
        if let Some(desk) = all.get(&key).filter(|desk| !desk.is_closed()) {
            return Ok(desk.clone());
        }
        let desk = WorkspaceSession::new(nodes.clone(), agent, secret.clone())?;
        let (orders, ordered) = mpsc::channel(REQUESTS_MAX);
        all.insert(key.clone(), orders.clone());
        let desks = self.clone();
        tokio::spawn(async move {
            desk.run(ordered).await;
            let mut all = desks.all();
            // The agent may have a new session by now.
            if all.get(&key).is_some_and(mpsc::Sender::is_closed) {
                all.remove(&key);
            }
        });
        Ok(orders)
    }

    /// Performs an agent action unless `deadline` passes first. Returns `None` if there is no agent
    /// session.
    pub(super) async fn perform_action(
        &self,
        key: &PublicKey,
        request: Request,
        deadline: Option<Instant>,
    ) -> Option<Outcome> {
        self.send_request(key, |reply| {
            WorkspaceRequest::PerformAction(Box::new(request), deadline, reply)
        })
        .await
    }

    /// Logs an agent out of contact routing when they sign out of the web app. `key` identifies the
    /// web sign-in. Returns `None` if it has no agent session on this gateway.
    pub(super) async fn sign_out(&self, key: &PublicKey) -> Option<Outcome> {
        self.send_request(key, WorkspaceRequest::SignOut).await
    }

    async fn send_request(
        &self,
        key: &PublicKey,
        order: impl FnOnce(oneshot::Sender<Outcome>) -> WorkspaceRequest,
    ) -> Option<Outcome> {
        let desk = self.all().get(key).cloned()?;
        let (reply, outcome) = oneshot::channel();
        desk.send(order(reply)).await.ok()?;
        Some(outcome.await.unwrap_or_else(|_| {
            Err(ClientError::Unknown { last: "the session has ended".to_owned() })
        }))
    }
}

/// The latest status of an agent session. It is published to the agent's browser pages as
/// server-sent events.
#[derive(Clone)]
struct PublishedState {
    /// The id of the newest event stream to the agent's workspace. Older streams are superseded and
    /// close themselves.
    stream_id: u64,
    status: SessionStatus,
}

#[derive(Clone)]
enum SessionStatus {
    /// The gateway is opening the agent's session on a node, and has no state to send yet.
    Opening,
    State(Bytes),
    /// The agent's session was disconnected and could not be reopened on any node. The workspace
    /// then fails over to another site's gateway.
    Broken,
    /// The agent's session has ended. `why` is the reason. If another user logged the agent out,
    /// `by` names that user.
    Ended {
        why: &'static str,
        by: Option<String>,
    },
}

/// An agent action that has been submitted to the cluster and awaits the reply.
struct PendingAction {
    reply: oneshot::Sender<Outcome>,
    /// When the action is cancelled if the cluster has not replied, or `None` to rely on the
    /// default `ACTION_TIMEOUT`.
    deadline: Option<Instant>,
}

struct WorkspaceSession {
    nodes: Arc<Nodes>,
    lane: Arc<SessionLane>,
    agent: String,
    secret: SessionSecret,
    desktop: Desktop,
    /// The features' parts of the agent's state, from `desktop`.
    sections: watch::Receiver<Sections>,
    /// The agent's presence and contacts, or `None` while no session is open.
    state: Option<WorkspaceState>,
    /// The site of the node that holds the session.
    node_site: Option<String>,
    health: watch::Receiver<ClusterHealth>,
    side: watch::Receiver<Side>,
    /// The epoch (fencing number) of the agent's last known session. If the cluster reports a
    /// higher epoch, the agent has logged in elsewhere.
    epoch: u64,
    /// Whether the agent's session is disconnected and must not be reopened yet. The gateway must
    /// first check that the agent has no newer session on another gateway.
    is_broken: bool,
    /// The pending check for a session takeover, that is, a newer login by the agent on another
    /// gateway. Yields `Some(true)` if there was no takeover and `Some(false)` if there was. Yields
    /// `None` if no node responds.
    takeover_check: Option<BoxFuture<'static, Option<bool>>>,
    /// The agent actions that await the cluster's reply, keyed by request tag (a correlation id).
    pending_actions: HashMap<u64, PendingAction>,
    /// Whether the pending agent logout was caused by the user signing out of the web app.
    /// Determines the end reason sent to the workspace.
    is_signing_out: bool,
    pages: u64,
    published: watch::Sender<PublishedState>,
    /// The deadline for reopening the agent's session. After it, the gateway must first check
    /// whether the agent has a newer session on another gateway.
    open_deadline: Instant,
    /// When the session ends unless a workspace connects, or `None` while one is connected.
    linger_deadline: Option<Instant>,
}

fn desktop(agent: &str, secret: &SessionSecret, lane: &SessionLane) -> Desktop {
    Desktop::new(agent, lane.endpoints.clone(), ACTION_TIMEOUT)
        .signed_in(secret.clone())
        .with_placement(lane.placement.clone())
}

impl WorkspaceSession {
    fn new(nodes: Arc<Nodes>, agent: &str, secret: SessionSecret) -> Result<Self, ClientError> {
        let (side, lane) = (nodes.subscribe_side(), nodes.acquire_session_lane()?);
        let now = Instant::now();
        let desktop = desktop(agent, &secret, &lane);
        Ok(Self {
            sections: desktop.sections(),
            desktop,
            health: nodes.subscribe_health(),
            side,
            nodes,
            lane,
            agent: agent.to_owned(),
            secret,
            state: None,
            node_site: None,
            epoch: 0,
            is_broken: true,
            takeover_check: None,
            pending_actions: HashMap::new(),
            is_signing_out: false,
            pages: 0,
            published: watch::Sender::new(PublishedState {
                stream_id: 0,
                status: SessionStatus::Opening,
            }),
            open_deadline: now + SESSION_OPEN_WINDOW,
            linger_deadline: Some(now + LINGER),
        })
    }

    async fn run(mut self, mut orders: mpsc::Receiver<WorkspaceRequest>) {
        loop {
            let ends = self.linger_deadline;
            let late = self.cancel_expired(Instant::now());
            tokio::select! {
                order = orders.recv() => match order {
                    Some(order) => self.handle_request(order),
                    None => return,
                },
                news = self.desktop.next(), if !self.is_broken => if !self.on_desktop_event(news) { return },
                is_free = await_session_check(&mut self.takeover_check) => if !self.on_takeover_checked(is_free) { return },
                Ok(()) = self.health.changed() => if self.state.is_some() { self.publish_state() },
                Ok(()) = self.sections.changed() => if self.state.is_some() { self.publish_state() },
                Ok(()) = self.side.changed() => self.switch_side(),
                () = sleep_until(late.unwrap_or_else(Instant::now)), if late.is_some() => {}
                () = self.published.closed(), if ends.is_none() => {
                    self.linger_deadline = Some(Instant::now() + LINGER);
                }
                () = sleep_until(ends.unwrap_or_else(Instant::now)), if ends.is_some() => return,
            }
        }
    }

    // -- Pages ----------------------------------------------------------------------------------------

    fn handle_request(&mut self, order: WorkspaceRequest) {
        match order {
            WorkspaceRequest::Connect(before, reply) => {
                let page_stream = self.connect(before);
                // The workspace may have disconnected.
                let _ = reply.send(page_stream);
            }
            WorkspaceRequest::PerformAction(request, deadline, reply) => {
                self.submit(*request, PendingAction { reply, deadline })
            }
            WorkspaceRequest::SignOut(reply) => {
                self.is_signing_out = true;
                self.submit(Request::LogOut(LogOut {}), PendingAction { reply, deadline: None });
            }
        }
    }

    fn connect(&mut self, before: Option<u64>) -> WorkspaceStream {
        self.pages += 1;
        self.open_deadline = Instant::now() + SESSION_OPEN_WINDOW;
        self.linger_deadline = None;
        self.takeover_check = None;
        match before {
            _ if !self.is_broken => {}
            Some(before) => {
                // This gateway may have opened a later session for the same workspace.
                self.epoch = self.epoch.max(before);
                self.start_session_check();
            }
            None => {
                self.is_broken = false;
                self.switch_nodes();
            }
        }
        let published = self.published.subscribe();
        self.publish_state();
        WorkspaceStream {
            published,
            stream_id: self.pages,
            keep_alive_at: Instant::now(),
            is_first: true,
            has_ended: false,
        }
    }

    /// Recreates the agent's session client if the cluster's node list has changed. This is needed
    /// because all of the old nodes may have been removed. Does nothing while agent actions are
    /// pending. An unchanged list keeps the existing client, which remembers unresponsive nodes.
    fn switch_nodes(&mut self) {
        if self.desktop.pending() == 0
            && let Ok(lane) = self.nodes.acquire_session_lane()
            && !lane.has_same_nodes(&self.lane)
        {
            self.desktop = desktop(&self.agent, &self.secret, &lane);
            self.sections = self.desktop.sections();
            self.lane = lane;
        }
    }

    /// Moves the agent's session when island mode starts or ends: to the site's island, or back to
    /// the cluster. The workspace keeps showing its last state until the new session opens.
    fn switch_side(&mut self) {
        let Ok(lane) = self.nodes.acquire_session_lane() else { return };
        self.desktop.switch_endpoints(lane.endpoints.clone());
        (self.lane, self.state, self.is_broken) = (lane, None, true);
        if self.linger_deadline.is_none() {
            self.start_session_check();
        }
    }

    fn submit(&mut self, request: Request, pending: PendingAction) {
        let Some(tag) = self.desktop.ask(request) else {
            let last = "too many actions are pending".to_owned();
            // The workspace may have disconnected.
            let _ =
                pending.reply.send(Err(ClientError::Unavailable { within: ACTION_TIMEOUT, last }));
            return;
        };
        // The desktop's own timeout does not fire while the session is broken.
        let latest = Instant::now() + ACTION_TIMEOUT;
        let deadline = Some(pending.deadline.map_or(latest, |deadline| deadline.min(latest)));
        self.pending_actions.insert(tag, PendingAction { deadline, ..pending });
    }

    /// Cancels the pending agent actions whose deadline has passed, even while no session is open.
    /// Returns the earliest remaining deadline.
    fn cancel_expired(&mut self, now: Instant) -> Option<Instant> {
        let is_late = |pending: &PendingAction| pending.deadline.is_some_and(|ends| ends <= now);
        for (tag, pending) in self.pending_actions.extract_if(|_, pending| is_late(pending)) {
            if let Some(outcome) = self.desktop.give_up(tag) {
                // The workspace may have disconnected.
                let _ = pending.reply.send(outcome);
            }
        }
        self.pending_actions.values().filter_map(|pending| pending.deadline).min()
    }

    /// Publishes the agent's presence, contacts and sections, along with any site outages, to the
    /// workspace's event stream.
    fn publish_state(&self) {
        self.notify_workspaces(match &self.state {
            Some(state) => {
                let mut state = state.json();
                state["through"] = json!(self.node_site);
                state["island"] = json!(self.nodes.is_island().then(|| self.nodes.site()));
                state["outages"] = json!(self.health.borrow().outages);
                state["availability"] = json!(self.availability());
                for view in SESSION_SECTIONS {
                    let (name, value) = view(&self.sections.borrow());
                    state[name] = value;
                }
                SessionStatus::State(event("state", &state))
            }
            None => SessionStatus::Opening,
        });
    }

    fn availability(&self) -> Availability {
        let section = self.sections.borrow().get().unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to decode an agent's availability");
            proto::api::v1::Availability::default()
        });
        if self.nodes.is_island() {
            return Availability::on_island(section);
        }
        let (own, node_site) = (self.nodes.site(), self.node_site.as_deref());
        Availability::in_cluster(section, &self.health.borrow(), own, node_site)
    }

    fn notify_workspaces(&self, status: SessionStatus) {
        self.published.send_replace(PublishedState { stream_id: self.pages, status });
    }

    // -- The cluster ----------------------------------------------------------------------------------

    /// Handles an update from the agent's session on the node, such as a changed contact or a reply
    /// to an action. Returns `false` if the session has ended.
    fn on_desktop_event(&mut self, update: DesktopUpdate) -> bool {
        match update {
            DesktopUpdate::Opened { all, endpoint, .. } => {
                self.epoch = all.epoch;
                self.node_site = self.lane.endpoints.get(endpoint).map(|node| node.site.clone());
                self.state = Some(WorkspaceState::new(all));
            }
            DesktopUpdate::Changed { item, .. } => self.update_state(|state| state.upsert(item)),
            DesktopUpdate::Gone { gone, .. } => self.update_state(|state| state.remove(&gone)),
            DesktopUpdate::Standing { standing, .. } => {
                self.update_state(|state| state.set_status(standing))
            }
            DesktopUpdate::Answered { tag, request, result } => {
                if matches!(request, Request::LogOut(_)) && result.is_err() {
                    self.is_signing_out = false;
                }
                if let Some(pending) = self.pending_actions.remove(&tag) {
                    // The workspace may have disconnected.
                    let _ = pending.reply.send(result);
                }
                return true;
            }
            DesktopUpdate::Broken { endpoint, why } => {
                tracing::debug!(agent = self.agent, endpoint, why, "web app session disconnected");
                self.on_disconnect();
                return true;
            }
            DesktopUpdate::Over { why, by } => {
                tracing::debug!(agent = self.agent, why = why.as_str_name(), "agent session ended");
                self.notify_workspaces(SessionStatus::Ended {
                    why: end_reason(why, self.is_signing_out),
                    by,
                });
                return false;
            }
        }
        // A new session would replace the leg of a softphone's call.
        let has_call = self.state.as_ref().is_some_and(WorkspaceState::has_live_call);
        self.desktop.set_drain_delay((!has_call).then_some(PAGE_MOVE_TIMEOUT));
        self.publish_state();
        true
    }

    fn update_state(&mut self, change: impl FnOnce(&mut WorkspaceState)) {
        // Changes arrive only after `Opened`.
        if let Some(state) = &mut self.state {
            change(state);
        }
    }

    fn on_disconnect(&mut self) {
        let was_open = self.state.take().is_some();
        if self.linger_deadline.is_none() && Instant::now() < self.open_deadline {
            // Another node may open a session.
            return;
        }
        self.is_broken = true;
        if self.linger_deadline.is_none() && (was_open || self.nodes.is_island()) {
            self.start_session_check();
        } else {
            self.notify_workspaces(SessionStatus::Broken);
        }
    }

    /// Starts a check for a session takeover, that is, a newer login by the agent on another
    /// gateway.
    fn start_session_check(&mut self) {
        let within =
            if self.nodes.is_island() { ISLAND_CHECK_TIMEOUT } else { SESSION_CHECK_TIMEOUT };
        let client = self.nodes.client_for_users(RequestClass::Writes).with_deadline(within);
        let (agent, epoch) = (self.agent.clone(), self.epoch);
        let check = async move {
            let now = session_epoch_of(&client, &agent).await.ok()?;
            // An island may or may not have merged its sessions yet.
            Some(now.is_none_or(|now| now <= epoch))
        };
        self.takeover_check = Some(check.boxed());
    }

    /// Handles the result of the check for a session takeover (a newer login by the agent on
    /// another gateway).
    ///
    /// `is_free` is `Some(true)` if there was no takeover. The session is then reopened, provided
    /// that a workspace is connected. Returns `false` if the session was taken over.
    fn on_takeover_checked(&mut self, is_free: Option<bool>) -> bool {
        self.takeover_check = None;
        match is_free {
            Some(true) if self.linger_deadline.is_none() => {
                self.is_broken = false;
                self.open_deadline = Instant::now() + SESSION_OPEN_WINDOW;
                self.switch_nodes();
            }
            Some(false) => {
                self.notify_workspaces(SessionStatus::Ended {
                    why: end_reason(Why::TakenOver, false),
                    by: None,
                });
            }
            Some(true) | None => self.notify_workspaces(SessionStatus::Broken),
        }
        is_free != Some(false)
    }
}

async fn await_session_check(check: &mut Option<BoxFuture<'static, Option<bool>>>) -> Option<bool> {
    match check {
        Some(check) => check.as_mut().await,
        None => std::future::pending().await,
    }
}

fn end_reason(why: Why, signs_out: bool) -> &'static str {
    match why {
        Why::LoggedOut if signs_out => "signed-out",
        Why::LoggedOut => "logged-out",
        Why::TakenOver => "taken-over",
        Why::Unspecified | Why::Forced | Why::Lost | Why::NodeEnding => "forced",
    }
}

/// Formats a server-sent event named `name` with `data` as its payload. One `data:` line is enough,
/// since compact JSON contains no line breaks.
pub(super) fn event(name: &str, data: &Value) -> Bytes {
    Bytes::from(format!("event: {name}\ndata: {data}\n\n"))
}

/// The server-sent event stream that carries an agent's state to one workspace (a web app page).
pub(crate) struct WorkspaceStream {
    published: watch::Receiver<PublishedState>,
    stream_id: u64,
    /// When the next keep-alive is due on the workspace's event stream.
    keep_alive_at: Instant,
    is_first: bool,
    has_ended: bool,
}

impl WorkspaceStream {
    /// Turns this stream into an HTTP response of server-sent events. The concurrency `permit` is
    /// held until the workspace disconnects.
    pub(super) fn respond(self, permit: Permit<PublicKey>) -> Response<Body> {
        event_stream(stream::unfold((self, permit), |(mut page_stream, permit)| async move {
            let event = page_stream.next().await?;
            Some((event, (page_stream, permit)))
        }))
    }

    /// Returns the next server-sent event for the workspace, such as a state update or a
    /// keep-alive, or `None` if the stream has ended.
    async fn next(&mut self) -> Option<Bytes> {
        if self.is_first {
            self.is_first = false;
            return Some(Bytes::from_static(b"retry: 300\n\n"));
        }
        while !self.has_ended {
            tokio::select! {
                biased;
                changed = self.published.changed() => {
                    changed.ok()?;
                    let PublishedState { stream_id, status } = self.published.borrow_and_update().clone();
                    let (why, by) = match status {
                        _ if stream_id != self.stream_id => ("taken-over", None),
                        SessionStatus::Opening => continue,
                        SessionStatus::State(state) => return Some(state),
                        SessionStatus::Broken => {
                            self.has_ended = true;
                            return Some(event("cut-off", &json!({})));
                        }
                        SessionStatus::Ended { why, by } => (why, by),
                    };
                    self.has_ended = true;
                    return Some(event("over", &json!({ "why": why, "by": by })));
                }
                () = sleep_until(self.keep_alive_at) => {
                    self.keep_alive_at = Instant::now() + KEEP_ALIVE_INTERVAL;
                    return Some(event("beat", &json!({ "now": format_time(now_ms()), "drops_late": true })));
                }
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1::desktop_event::Opened;

    use super::*;
    use crate::mock_node::{MockNode, secret};

    /// Creates an agent's workspace session for a test. `side` chooses whether the gateway uses the
    /// cluster or an island.
    async fn workspace_session(side: impl FnOnce(String) -> Side) -> WorkspaceSession {
        let (_, identity) = MockNode::start().await;
        // The side never changes.
        let (_, side) = watch::channel(side(identity.endpoints[0].clone()));
        let nodes = Arc::new(Nodes::without_discovery(identity, ACTION_TIMEOUT, 3).with_side(side));
        let secret = SessionSecret::parse(&secret("agent")).expect("a secret");
        WorkspaceSession::new(nodes, "agent", secret).expect("a node")
    }

    fn opened() -> DesktopUpdate {
        DesktopUpdate::Opened { index: 1, endpoint: 0, all: Opened::default() }
    }

    fn broken() -> DesktopUpdate {
        DesktopUpdate::Broken { endpoint: "a node".into(), why: "it is gone".into() }
    }

    #[tokio::test(start_paused = true)]
    async fn workspace_waits_for_side_switch_after_island_ends() {
        let island = |address| Side::Island { epoch: 7, site: "kyiv".into(), address };
        let mut desk = workspace_session(island).await;
        let _page = desk.connect(None);
        assert!(desk.on_desktop_event(opened()));
        for _ in 0..2 {
            tokio::time::advance(2 * SESSION_OPEN_WINDOW).await;
            assert!(
                desk.on_desktop_event(broken()) && desk.takeover_check.is_some(),
                "no other site has newer state"
            );
            assert!(desk.on_takeover_checked(Some(true)));
        }
        assert!(
            matches!(desk.published.borrow().status, SessionStatus::State(_)),
            "the page keeps its last state"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn action_times_out_while_session_is_broken() {
        let mut desk = workspace_session(|_| Side::Cluster).await;
        let (reply, mut outcome) = oneshot::channel();
        desk.submit(Request::LogOut(LogOut {}), PendingAction { reply, deadline: None });
        assert!(desk.is_broken);
        let timeout_at = Instant::now() + ACTION_TIMEOUT;
        assert_eq!(desk.cancel_expired(Instant::now()), Some(timeout_at));
        desk.cancel_expired(timeout_at);
        assert!(matches!(outcome.try_recv(), Ok(Err(ClientError::Unavailable { .. }))));
    }

    #[tokio::test(start_paused = true)]
    async fn broken_session_reopens_unless_agent_is_elsewhere() {
        let mut desk = workspace_session(|_| Side::Cluster).await;
        let mut page = desk.connect(None);
        assert!(desk.on_desktop_event(opened()) && desk.on_desktop_event(broken()));
        assert!(!desk.is_broken, "the page was connected a moment ago");

        // The workspace may have failed over to another site since.
        tokio::time::advance(2 * SESSION_OPEN_WINDOW).await;
        assert!(desk.on_desktop_event(opened()) && desk.on_desktop_event(broken()));
        assert!(desk.is_broken && desk.takeover_check.is_some());
        assert!(desk.on_takeover_checked(Some(true)) && !desk.is_broken);
        tokio::time::advance(2 * SESSION_OPEN_WINDOW).await;
        assert!(
            desk.on_desktop_event(broken()) && desk.takeover_check.is_none(),
            "no node opens another session"
        );
        assert_eq!(page.next().await.as_deref(), Some(&b"retry: 300\n\n"[..]));
        assert_eq!(
            page.next().await,
            Some(event("cut-off", &json!({}))),
            "the page is told to switch sites"
        );
        assert_eq!(page.next().await, None);

        let mut page = desk.connect(Some(1));
        assert!(
            desk.is_broken && desk.takeover_check.is_some(),
            "the agent may have moved to another site"
        );
        assert!(!desk.on_takeover_checked(Some(false)));
        page.next().await.expect("the first line");
        let over = page.next().await.expect("the event is delivered");
        assert_eq!(over, event("over", &json!({ "why": "taken-over", "by": null })));
    }
}
