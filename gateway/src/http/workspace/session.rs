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
use client::{ClientError, Committed, Desktop, DesktopUpdate, SessionSecret};
use futures::future::BoxFuture;
use futures::{FutureExt, stream};
use hyper::Response;
use hyper::body::Bytes;
use proto::api::v1::desktop_event::Why;
use proto::api::v1::desktop_request::{LogOut, Request};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until};

use super::calls::session_epoch_of;
use super::state::WorkspaceState;
use crate::http::limits::RequestClass;
use crate::http::nodes::{Nodes, SessionLane};
use crate::http::permits::Permit;
use crate::http::problem::Problem;
use crate::http::responses::{Body, event_stream};
use crate::http::views::{format_time, now_ms};
use crate::nodes::Outages;

/// How long an agent session survives with no workspace connected.
const LINGER: Duration = Duration::from_secs(10);
/// The interval between keep-alives on a workspace's event stream. A workspace fails over after
/// three missed keep-alives.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(500);
/// The period during which the gateway may open an agent session. It starts when a workspace
/// connects, or when a check finds that the agent has no newer session elsewhere.
const SESSION_OPEN_WINDOW: Duration = Duration::from_secs(5);
/// Timeout for checking whether an agent has a newer session elsewhere.
const SESSION_CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout in island mode for checking whether an agent has a newer session elsewhere. No other
/// node can respond until the site switches back to the cluster, which it does within this time.
const ISLAND_CHECK_TIMEOUT: Duration = Duration::from_secs(90);
/// Timeout for an agent action, long enough for a leader election.
const ACTION_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of workspace requests queued for one agent session.
const REQUESTS_MAX: usize = 32;
/// Maximum attempts to connect a workspace to its agent session, which may be ending at the same
/// moment.
const ATTEMPTS_MAX: usize = 3;

type Outcome = Result<Committed, ClientError>;

/// A workspace's request to its session.
enum WorkspaceRequest {
    /// Connects a workspace. Holds the epoch of its previous session, or `None` if the page is
    /// freshly loaded.
    Connect(Option<u64>, oneshot::Sender<WorkspaceStream>),
    /// Performs an action, unless its deadline passes first.
    PerformAction(Box<Request>, Option<Instant>, oneshot::Sender<Outcome>),
    /// Logs the agent out as part of signing out.
    SignOut(oneshot::Sender<Outcome>),
}

/// The agent sessions on this gateway, keyed by the user's sign-in session.
#[derive(Default)]
pub(in crate::http) struct WorkspaceSessions(
    Mutex<HashMap<PublicKey, mpsc::Sender<WorkspaceRequest>>>,
);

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

    /// Returns the sender of an agent's session task, spawning a new task if none is running.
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

    /// Logs the agent out as part of signing out. Returns `None` if there is no session.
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

/// The state published to a session's workspaces.
#[derive(Clone)]
struct PublishedState {
    /// The id of the most recently connected workspace's event stream. All other streams end.
    stream_id: u64,
    status: SessionStatus,
}

#[derive(Clone)]
enum SessionStatus {
    /// The session is being opened.
    Opening,
    State(Bytes),
    /// The session failed and no node has opened a new one. The workspace fails over.
    Broken,
    /// The session has ended. `by` is the user who logged the agent out.
    Ended {
        why: &'static str,
        by: Option<String>,
    },
}

/// An agent action that awaits its outcome.
struct PendingAction {
    reply: oneshot::Sender<Outcome>,
    /// The action's deadline, or `None` to use the desktop client's timeout.
    deadline: Option<Instant>,
}

struct WorkspaceSession {
    nodes: Arc<Nodes>,
    lane: Arc<SessionLane>,
    agent: String,
    secret: SessionSecret,
    desktop: Desktop,
    /// The agent's presence and contacts, or `None` while no session is open.
    state: Option<WorkspaceState>,
    /// The site of the node that holds the session.
    node_site: Option<String>,
    outages: watch::Receiver<Outages>,
    side: watch::Receiver<Side>,
    /// The epoch of the latest session.
    epoch: u64,
    /// Whether no agent session is open and the gateway is not yet allowed to open a new one.
    is_broken: bool,
    /// The pending check for a newer session elsewhere. Yields `true` if the agent has none, or
    /// `None` if no node responds.
    takeover_check: Option<BoxFuture<'static, Option<bool>>>,
    /// Pending actions, by tag.
    pending_actions: HashMap<u64, PendingAction>,
    /// Whether the agent is being logged out as part of signing out.
    is_signing_out: bool,
    pages: u64,
    published: watch::Sender<PublishedState>,
    /// The end of the period during which the gateway may open a new agent session.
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
        Ok(Self {
            desktop: desktop(agent, &secret, &lane),
            outages: nodes.subscribe_outages(),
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
                Ok(()) = self.outages.changed() => if self.state.is_some() { self.publish_state() },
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

    /// Switches to the cluster's current nodes, since all old ones may be gone. Does nothing while
    /// actions are pending, or if the nodes are unchanged, so that the desktop client keeps its
    /// record of unresponsive nodes.
    fn switch_nodes(&mut self) {
        if self.desktop.pending() == 0
            && let Ok(lane) = self.nodes.acquire_session_lane()
            && !lane.has_same_nodes(&self.lane)
        {
            self.desktop = desktop(&self.agent, &self.secret, &lane);
            self.lane = lane;
        }
    }

    /// Switches to an island or back to the cluster. The workspace keeps its last state until a
    /// session opens there.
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
        self.pending_actions.insert(tag, pending);
    }

    /// Cancels actions past their deadline, even while no session is open. Returns the next
    /// deadline.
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

    /// Publishes the agent's current state and the site outages.
    fn publish_state(&self) {
        self.notify_workspaces(match &self.state {
            Some(state) => {
                let mut state = state.json();
                state["through"] = json!(self.node_site);
                state["island"] = json!(self.nodes.is_island().then(|| self.nodes.site()));
                state["outages"] = json!(*self.outages.borrow());
                SessionStatus::State(event("state", &state))
            }
            None => SessionStatus::Opening,
        });
    }

    fn notify_workspaces(&self, status: SessionStatus) {
        self.published.send_replace(PublishedState { stream_id: self.pages, status });
    }

    // -- The cluster ----------------------------------------------------------------------------------

    /// Handles a desktop event. Returns `false` if the session has ended.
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

    /// Starts checking whether the agent has opened a newer session elsewhere since the last one on
    /// this gateway.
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

    /// Opens a new session unless the agent has one elsewhere. Returns `false` if this session has
    /// ended.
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

/// Formats a server-sent event. Compact JSON contains no line breaks.
fn event(name: &str, data: &Value) -> Bytes {
    Bytes::from(format!("event: {name}\ndata: {data}\n\n"))
}

/// The event stream of one workspace.
pub(in crate::http) struct WorkspaceStream {
    published: watch::Receiver<PublishedState>,
    stream_id: u64,
    /// When the next keep-alive is due.
    keep_alive_at: Instant,
    is_first: bool,
    has_ended: bool,
}

impl WorkspaceStream {
    /// Builds the streaming response. `permit` is released when the workspace disconnects.
    pub(super) fn respond(self, permit: Permit<PublicKey>) -> Response<Body> {
        event_stream(stream::unfold((self, permit), |(mut page_stream, permit)| async move {
            let event = page_stream.next().await?;
            Some((event, (page_stream, permit)))
        }))
    }

    /// Returns the next event, or `None` if the stream has ended.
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
    use crate::http::workspace::tests::node::{MockNode, secret};

    /// Creates a workspace session on a gateway that uses the cluster or an island, as returned by
    /// `side`.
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
