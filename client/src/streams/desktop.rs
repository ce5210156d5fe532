//! An agent desktop client, which keeps a session open at any working node.
//!
//! ```text
//!            ┌────────── lost, node shuts down ───────────┐
//!  backoff → opening → open (events, requests) ───────────┤
//!     ▲        │ failed: next endpoint, or another        ▼
//!     └────────┘ site after a timeout      ended: logged out, taken over, forced
//! ```
//!
//! Each new session starts with the agent's full state. Requests that the previous session left
//! unanswered are resent. A session at a drained site moves to a site in service.

use std::collections::VecDeque;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::{FutureExt, stream};
use proto::api::v1 as api;
use proto::api::v1::desktop_client::DesktopClient;
use proto::api::v1::desktop_event::{Answered, Ended, Event, Gone, Item, Opened, Standing, Why};
use proto::api::v1::desktop_request::{Open, Request};
use proto::error_text::ErrorText;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tonic::{Status, Streaming};

use super::endpoint::{self, Endpoint, EndpointState, PlacementFeed, STALLED_REASON};
use super::outbox::{Outbox, StreamId, wait_for_capacity};
use super::watchdog::Watchdog;
use crate::connection::answer_bytes_max;
use crate::connection::error::{ClientError, format_status};
use crate::connection::outcome::Committed;
use crate::islands::{NodeAdvice, Placement};
use crate::secrets::bearer::SessionSecret;
use crate::sections::Sections;

/// Maximum number of requests in flight, matching a node's limit per session.
const IN_FLIGHT_MAX: usize = 64;
/// Maximum number of requests without an outcome, including those in flight.
const PENDING_MAX: usize = 1_024;
/// Login timeout. Nodes rate-limit a burst of logins, but admit all of them within 30 s.
const OPEN_TIMEOUT: Duration = Duration::from_secs(40);
/// Minimum age of an agent session before it is moved to a node that the `Placement` prefers. Until
/// then, that preference may predate the failure that caused the session to be opened.
const SESSION_MOVE_DELAY: Duration = Duration::from_secs(3);
/// The reason given for leaving an unresponsive node.
const NOT_RESPONDING_REASON: &str = "the node is not responding";

/// An event from a `Desktop`.
#[derive(Debug)]
pub enum DesktopUpdate {
    /// A session was opened, or the node resent the full state. Replaces all earlier state.
    Opened {
        /// Log index of this state.
        index: u64,
        /// Index of the session's endpoint.
        endpoint: usize,
        /// The agent's full state.
        all: Opened,
    },
    /// The agent has a new contact, or one of the agent's contacts has changed.
    Changed {
        /// Log index of this change.
        index: u64,
        /// The new or changed contact.
        item: Item,
    },
    /// A contact is no longer assigned to the agent.
    Gone {
        /// Log index of this change.
        index: u64,
        /// The contact that is no longer assigned to the agent.
        gone: Gone,
    },
    /// The agent's presence has changed.
    Standing {
        /// Log index of this change.
        index: u64,
        /// The new presence.
        standing: Standing,
    },
    /// A request has completed.
    Answered {
        /// The tag that [`Desktop::ask`] returned.
        tag: u64,
        /// The request that completed.
        request: Request,
        /// The request's outcome.
        result: Result<Committed, ClientError>,
    },
    /// The session broke or could not be opened. The desktop reconnects automatically.
    Broken {
        /// Address of the node at which the session failed.
        endpoint: String,
        /// Why the session broke or could not be opened.
        why: String,
    },
    /// The session ended by logout, takeover, forced logout or revocation. Call [`Desktop::reopen`]
    /// to open another.
    Over {
        /// Why the session ended.
        why: Why,
        /// The principal who forced the logout, if known.
        by: Option<String>,
    },
}

struct Session {
    id: StreamId,
    endpoint: usize,
    opened_at: Instant,
    /// Whether the node has been relaying a lost site's sessions since before the login.
    is_relayed: bool,
    requests: mpsc::Sender<api::DesktopRequest>,
    events: Streaming<api::DesktopEvent>,
}

struct OpenedSession {
    requests: mpsc::Sender<api::DesktopRequest>,
    events: Streaming<api::DesktopEvent>,
    index: u64,
    opened: Opened,
}

/// Why a session could not be opened.
enum OpenFailure {
    /// The agent or the caller is revoked, so no node would accept a retry.
    Revoked,
    Other(String),
}

impl OpenFailure {
    fn of(status: &Status) -> Self {
        let code = ErrorText::from_status(status).and_then(|mut it| it.arguments.remove("code"));
        match code.as_deref() {
            Some("identity-revoked") => Self::Revoked,
            _ => Self::Other(format_status(status)),
        }
    }
}

impl<T: Into<String>> From<T> for OpenFailure {
    fn from(why: T) -> Self {
        Self::Other(why.into())
    }
}

/// A session that is being opened.
struct OpeningSession {
    endpoint: usize,
    since: Instant,
    /// Whether the session is being moved on the `Placement`'s advice, in which case a failure
    /// leaves the current session in place.
    is_advised: bool,
    /// Whether the node was relaying a lost site's sessions when the login was sent.
    is_relayed: bool,
    future: BoxFuture<'static, Result<OpenedSession, OpenFailure>>,
}

/// An agent desktop client.
pub struct Desktop {
    agent: String,
    /// The agent's sign-in secret, if the endpoints are a gateway's connections.
    secret: Option<SessionSecret>,
    endpoints: Vec<EndpointState>,
    placement: PlacementFeed,
    session: Option<Session>,
    watchdog: Watchdog,
    session_count: u64,
    opening: Option<OpeningSession>,
    is_ended: bool,
    outbox: Outbox<Request>,
    updates: VecDeque<DesktopUpdate>,
    sections: watch::Sender<Sections>,
    /// The sites to which the session should move, because its node's site is drained.
    move_targets: Vec<String>,
    /// How long the session stays at a drained site, or `None` if it must not move.
    drain_delay: Option<Duration>,
    /// When `move_targets` or `drain_delay` last changed.
    drain_noted_at: Instant,
}

impl Desktop {
    /// Creates a desktop for `agent`. `request_timeout` applies to each request.
    ///
    /// [`next`](Self::next) opens the first session, at the first endpoint that works. After an
    /// unresponsive endpoint, another site is tried.
    pub fn new(agent: &str, endpoints: Vec<Endpoint>, request_timeout: Duration) -> Self {
        Self {
            agent: agent.to_owned(),
            secret: None,
            endpoints: endpoints.into_iter().map(EndpointState::new).collect(),
            placement: PlacementFeed::default(),
            session: None,
            watchdog: Watchdog::new(),
            session_count: 0,
            opening: None,
            is_ended: false,
            outbox: Outbox::new(request_timeout, IN_FLIGHT_MAX, PENDING_MAX),
            updates: VecDeque::new(),
            sections: watch::Sender::default(),
            move_targets: Vec::new(),
            drain_delay: Some(Duration::ZERO),
            drain_noted_at: Instant::now(),
        }
    }

    /// Authenticates as a signed-in agent over a gateway's connections, so that nodes apply the
    /// agent's roles instead of the gateway's.
    pub fn signed_in(self, secret: SessionSecret) -> Self {
        Self { secret: Some(secret), ..self }
    }

    /// Makes this desktop follow a [`Placement`]. Without one, an idle session stays at a node that
    /// is partitioned from the leader.
    ///
    /// The placement also reports frozen nodes, for all sessions of a process at once. Without one,
    /// each idle session probes its own node.
    pub fn with_placement(self, placement: watch::Receiver<Placement>) -> Self {
        Self { placement: PlacementFeed::new(placement), ..self }
    }

    /// Sets how long the session stays at a drained site before it moves to a site in service, with
    /// its contacts. `None` keeps it there, without offers. The default is no delay.
    pub fn set_drain_delay(&mut self, delay: Option<Duration>) {
        if std::mem::replace(&mut self.drain_delay, delay) != delay {
            self.drain_noted_at = Instant::now();
        }
    }

    /// Subscribes to the session's sections, which are updated while [`next`](Self::next) is polled.
    /// Between sessions, they keep their last values.
    pub fn sections(&self) -> watch::Receiver<Sections> {
        self.sections.subscribe()
    }

    /// Queues a request and returns the tag with which [`next`](Self::next) reports its outcome.
    /// Returns `None` if 1,024 requests are already pending.
    pub fn ask(&mut self, request: Request) -> Option<u64> {
        self.outbox.ask(request)
    }

    /// Cancels a request before its timeout, so that it is not sent again, and returns its outcome.
    /// Returns `None` if [`next`](Self::next) has reported or will report the outcome.
    #[doc(alias = "cancel")]
    pub fn give_up(&mut self, tag: u64) -> Option<Result<Committed, ClientError>> {
        self.outbox.give_up(tag).map(|(_, _, result)| result)
    }

    /// Returns the index of the session's endpoint, or `None` if no session is open.
    pub fn endpoint(&self) -> Option<usize> {
        self.session.as_ref().map(|session| session.endpoint)
    }

    /// Returns whether a session is being opened.
    pub fn is_opening(&self) -> bool {
        self.opening.is_some()
    }

    /// Returns the number of requests without an outcome.
    pub fn pending(&self) -> usize {
        self.outbox.len()
    }

    /// Opens a session at `endpoint`, taking over the current session. Does nothing while a session
    /// is being opened.
    pub fn move_to(&mut self, endpoint: usize) {
        if self.opening.is_none() && endpoint < self.endpoints.len() {
            self.open(endpoint, false);
        }
    }

    /// Switches to other nodes, from the cluster to an [island](crate::islands) or back. Drops the
    /// session immediately and resends unanswered requests in the next session.
    pub fn switch_endpoints(&mut self, endpoints: Vec<Endpoint>) {
        self.opening = None;
        if let Some(session) = self.session.take() {
            self.outbox.lost(session.id, "the desktop switched to other nodes");
        }
        self.endpoints = endpoints.into_iter().map(EndpointState::new).collect();
        self.placement.invalidate();
    }

    /// Allows a new session after one has ended.
    pub fn reopen(&mut self) {
        self.is_ended = false;
    }

    /// Waits for the next event. This future also drives the session and sends requests, so it must
    /// be polled. Cancel safe.
    pub async fn next(&mut self) -> DesktopUpdate {
        loop {
            if self.placement.apply(&mut self.endpoints) {
                self.leave_stalled_nodes();
                if let Some(session) = &mut self.session {
                    session.is_relayed &=
                        self.endpoints[session.endpoint].advice == NodeAdvice::Relay;
                }
            }
            if let Some(news) = self.updates.pop_front() {
                return news;
            }
            let now = Instant::now();
            if let Some((tag, request, result)) = self.outbox.expired(now) {
                return DesktopUpdate::Answered { tag, request, result };
            }
            if self.response_deadline().is_some_and(|at| at <= now) {
                self.drop_broken_session(NOT_RESPONDING_REASON.to_owned());
                continue;
            }
            let may_open = self.open_session(now).or_else(|| self.follow_placement_advice(now));
            let may_open = may_open.into_iter().chain(self.leave_drained_site(now)).min();
            self.send(now);
            let silent_at = self.response_deadline();
            let wake = self.outbox.next_due().into_iter().chain(may_open).chain(silent_at).min();
            let is_full = self.session.is_some() && self.outbox.next(now).is_some();
            let probed = self.probed_endpoint();
            let frozen = self.watchdog.wait_for_replacement(&self.endpoints, probed.unwrap_or(0));
            let (session, opening) = (&mut self.session, &mut self.opening);
            let requests = session.as_ref().map(|session| session.requests.clone());
            tokio::select! {
                message = next_message(session) => self.handle_message(message),
                opened = next_opened_session(opening) => self.on_opened(opened),
                replacement = frozen, if probed.is_some() => {
                    self.drop_broken_session(NOT_RESPONDING_REASON.to_owned());
                    self.open(replacement, false);
                }
                () = self.placement.changed() => {}
                () = wait_for_capacity(requests), if is_full => {}
                () = sleep_until(wake.unwrap_or(now)), if wake.is_some() => {}
            }
        }
    }

    // -- Sessions -------------------------------------------------------------------------------------

    /// Returns the time at which the session is abandoned unless its node responds, or `None` if no
    /// response is outstanding or there is no other node.
    ///
    /// The next session has a new epoch, which fences late requests if the node resumes.
    fn response_deadline(&self) -> Option<Instant> {
        let session = self.session.as_ref().filter(|_| self.endpoints.len() > 1)?;
        self.outbox.silent_at(session.id)
    }

    /// Returns the session's endpoint if the watchdog should probe it.
    fn probed_endpoint(&self) -> Option<usize> {
        let can_move = self.endpoints.len() > 1 && self.opening.is_none();
        self.endpoint().filter(|_| can_move && !self.placement.has_source())
    }

    /// Opens a session if there is none. Returns the retry time if all endpoints are in backoff.
    fn open_session(&mut self, now: Instant) -> Option<Instant> {
        if self.session.is_some() || self.opening.is_some() || self.is_ended {
            return None;
        }
        match endpoint::next_endpoint(&self.endpoints, now) {
            Some(endpoint) => {
                self.open(endpoint, false);
                None
            }
            None => {
                let usable =
                    self.endpoints.iter().filter(|endpoint_state| !endpoint_state.is_stalled());
                usable.map(|endpoint_state| endpoint_state.not_before).min()
            }
        }
    }

    /// Drops the session, and any attempt to open one, at a stalled node.
    fn leave_stalled_nodes(&mut self) {
        self.opening.take_if(|opening| self.endpoints[opening.endpoint].is_stalled());
        if self.endpoint().is_some_and(|endpoint| self.endpoints[endpoint].is_stalled()) {
            self.drop_broken_session(STALLED_REASON.to_owned());
        }
    }

    /// Starts moving the session to a preferred node if its current node should be vacated, or
    /// reopening it if that node has become a relay. Returns the retry time if it is too early.
    fn follow_placement_advice(&mut self, now: Instant) -> Option<Instant> {
        let session = self.session.as_ref()?;
        // The takeover would fence requests in flight.
        let is_idle = self.opening.is_none() && self.outbox.len() == 0;
        let must_move = match self.endpoints[session.endpoint].advice {
            NodeAdvice::Vacate => true,
            NodeAdvice::Relay => !session.is_relayed,
            NodeAdvice::Preferred | NodeAdvice::Neutral | NodeAdvice::Stalled => false,
        };
        if !is_idle || !must_move {
            return None;
        }
        let endpoints = self.endpoints.iter().enumerate();
        let preferred =
            endpoints.filter(|(_, endpoint_state)| endpoint_state.advice.is_preferred());
        let (endpoint, endpoint_state) =
            preferred.min_by_key(|(_, endpoint_state)| endpoint_state.not_before)?;
        let due = endpoint_state.not_before.max(session.opened_at + SESSION_MOVE_DELAY);
        if now < due {
            return Some(due);
        }
        self.open(endpoint, true);
        None
    }

    /// Starts moving the session if its site is drained. Returns the retry time if it is too early.
    fn leave_drained_site(&mut self, now: Instant) -> Option<Instant> {
        // The takeover would fence requests in flight.
        let is_idle = self.opening.is_none() && self.outbox.len() == 0;
        let session = self.session.as_ref().filter(|_| is_idle && !self.move_targets.is_empty())?;
        // Agents spread over the other sites.
        let offset = self.agent.bytes().map(usize::from).sum::<usize>();
        let (endpoint, state) = (self.endpoints.iter().enumerate())
            .filter(|(_, state)| !state.is_stalled())
            .filter_map(|(index, state)| {
                let rank = self.move_targets.iter().position(|site| *site == state.node.site)?;
                Some(((state.failures, (rank + offset) % self.move_targets.len()), (index, state)))
            })
            .min_by_key(|(order, _)| *order)?
            .1;
        let due = (self.drain_noted_at + self.drain_delay?)
            .max(state.not_before)
            .max(session.opened_at + SESSION_MOVE_DELAY);
        if now < due {
            return Some(due);
        }
        self.open(endpoint, true);
        None
    }

    /// Reads the sites to which the node advises the session to move.
    fn note_move_targets(&mut self) {
        let section = self.sections.borrow().get::<api::Availability>();
        let targets = section.unwrap_or_default().move_to;
        if self.move_targets.is_empty() {
            self.drain_noted_at = Instant::now();
        }
        self.move_targets = targets;
    }

    fn open(&mut self, endpoint: usize, is_advised: bool) {
        let channel = self.endpoints[endpoint].node.channel.clone();
        let open = Request::Open(Open { agent: self.agent.clone() });
        let secret = self.secret.clone();
        let says_within = endpoint::first_response_timeout(&self.endpoints, endpoint);
        let opened = async move {
            let (requests, waiting) = mpsc::channel(IN_FLIGHT_MAX);
            let first = api::DesktopRequest { tag: 0, request: Some(open) };
            requests.try_send(first).map_err(|error| error.to_string())?;
            let sent = stream::unfold(waiting, |mut waiting| async move {
                Some((waiting.recv().await?, waiting))
            });
            let sent = match secret {
                Some(secret) => secret.request(sent),
                None => tonic::Request::new(sent),
            };
            let mut client =
                DesktopClient::new(channel).max_decoding_message_size(answer_bytes_max());
            // The response headers arrive immediately, even if the login is queued.
            let events = timeout(says_within, client.session(sent)).await;
            let events = events
                .map_err(|_| "the node did not respond")?
                .map_err(|status| format_status(&status))?;
            let mut events = events.into_inner();
            let first = events.message().await.map_err(|status| OpenFailure::of(&status))?;
            let first = first.ok_or("the node closed the session immediately")?;
            match first.event {
                Some(Event::Opened(all)) => {
                    Ok(OpenedSession { requests, events, index: first.index, opened: all })
                }
                Some(Event::Ended(Ended { why, .. })) => {
                    let why = decode_why(why).as_str_name();
                    Err(OpenFailure::Other(format!("the session ended immediately: {why}")))
                }
                _ => Err(OpenFailure::from("unexpected first message from the node")),
            }
        };
        let opened = timeout(OPEN_TIMEOUT, opened)
            .map(|opened| opened.unwrap_or_else(|_| Err(OpenFailure::from("timed out"))));
        self.opening = Some(OpeningSession {
            endpoint,
            since: Instant::now(),
            is_advised,
            is_relayed: self.endpoints[endpoint].advice == NodeAdvice::Relay,
            future: opened.boxed(),
        });
    }

    fn on_opened(&mut self, opened: Result<OpenedSession, OpenFailure>) {
        let Some(OpeningSession { endpoint, since, is_advised, is_relayed, .. }) =
            self.opening.take()
        else {
            return;
        };
        match opened {
            Ok(OpenedSession { requests, events, index, opened: all }) => {
                endpoint::reset_failures(&mut self.endpoints);
                self.watchdog.reset();
                self.session_count += 1;
                let id = StreamId(self.session_count);
                let session = Session {
                    id,
                    endpoint,
                    opened_at: Instant::now(),
                    is_relayed,
                    requests,
                    events,
                };
                if let Some(before) = self.session.replace(session) {
                    self.outbox.lost(before.id, "replaced by another session");
                }
                self.is_ended = false;
                self.reset_sections(&all);
                self.updates.push_back(DesktopUpdate::Opened { index, endpoint, all });
            }
            Err(OpenFailure::Revoked) => self.on_ended(Why::Forced, None),
            Err(OpenFailure::Other(why)) => {
                self.endpoints[endpoint].not_opened(since.elapsed());
                if is_advised && self.session.is_some() {
                    return;
                }
                let address = self.endpoints[endpoint].node.address.clone();
                self.updates.push_back(DesktopUpdate::Broken { endpoint: address, why });
            }
        }
    }

    /// Replaces the sections with those of a full state.
    fn reset_sections(&mut self, all: &Opened) {
        let new: Sections = all.sections.iter().cloned().collect();
        self.sections.send_if_modified(|sections| std::mem::replace(sections, new) != *sections);
        self.note_move_targets();
    }

    /// Drops a broken session so that a new one is opened.
    fn drop_broken_session(&mut self, reason: String) {
        let Some(session) = self.session.take() else { return };
        self.outbox.lost(session.id, &reason);
        self.endpoints[session.endpoint].failed(Instant::now());
        let address = self.endpoints[session.endpoint].node.address.clone();
        self.updates.push_back(DesktopUpdate::Broken { endpoint: address, why: reason });
    }

    fn on_ended(&mut self, why: Why, by: Option<String>) {
        match why {
            Why::Unspecified | Why::Lost | Why::NodeEnding => {
                self.drop_broken_session(format!("the session has ended: {}", why.as_str_name()));
            }
            // Taken over by our own session that is being opened.
            Why::TakenOver if self.opening.is_some() => {
                if let Some(session) = self.session.take() {
                    self.outbox.lost(session.id, "replaced by another session");
                }
            }
            Why::LoggedOut | Why::TakenOver | Why::Forced => {
                if let Some(session) = self.session.take() {
                    self.outbox.lost(session.id, "the session has ended");
                }
                self.is_ended = true;
                self.updates.push_back(DesktopUpdate::Over { why, by });
            }
        }
    }

    // -- Requests and events --------------------------------------------------------------------------

    fn send(&mut self, now: Instant) {
        let Some(session) = &self.session else { return };
        while let Some((tag, request)) = self.outbox.next(now) {
            let request = api::DesktopRequest { tag, request: Some(request.clone()) };
            if session.requests.try_send(request).is_err() {
                // The channel is full or closed. If closed, the event stream ends too.
                return;
            }
            self.outbox.sent(session.id);
        }
    }

    fn handle_message(&mut self, message: Result<Option<api::DesktopEvent>, Status>) {
        let Some((over, endpoint)) =
            self.session.as_ref().map(|session| (session.id, session.endpoint))
        else {
            return;
        };
        self.watchdog.reset();
        let (index, event) = match message {
            Ok(Some(api::DesktopEvent { index, event })) => (index, event),
            Ok(None) => return self.drop_broken_session("the node closed the session".to_owned()),
            Err(status) => return self.drop_broken_session(format_status(&status)),
        };
        let news = match event {
            Some(Event::Answered(Answered { tag, answer })) => {
                let answer = answer.unwrap_or_default();
                let now = Instant::now();
                let Some((tag, request, result)) = self.outbox.answered(over, tag, answer, now)
                else {
                    if let Some(why) = self.outbox.is_barren(over, now) {
                        self.drop_broken_session(why);
                    }
                    return;
                };
                let is_out = matches!(request, Request::LogOut(_)) && result.is_ok();
                self.updates.push_back(DesktopUpdate::Answered { tag, request, result });
                if is_out {
                    self.on_ended(Why::LoggedOut, None);
                }
                return;
            }
            Some(Event::Opened(all)) => {
                self.reset_sections(&all);
                DesktopUpdate::Opened { index, endpoint, all }
            }
            Some(Event::Section(section)) => {
                self.sections.send_modify(|sections| sections.insert(section));
                return self.note_move_targets();
            }
            Some(Event::Changed(item)) => DesktopUpdate::Changed { index, item },
            Some(Event::Gone(gone)) => DesktopUpdate::Gone { index, gone },
            Some(Event::Standing(presence)) => {
                DesktopUpdate::Standing { index, standing: presence }
            }
            Some(Event::Ended(Ended { why, by })) => return self.on_ended(decode_why(why), by),
            // Ignore events from a newer API version.
            None => return,
        };
        self.updates.push_back(news);
    }
}

fn decode_why(why: i32) -> Why {
    Why::try_from(why).unwrap_or(Why::Unspecified)
}

async fn next_message(session: &mut Option<Session>) -> Result<Option<api::DesktopEvent>, Status> {
    match session {
        Some(session) => session.events.message().await,
        None => std::future::pending().await,
    }
}

async fn next_opened_session(
    opening: &mut Option<OpeningSession>,
) -> Result<OpenedSession, OpenFailure> {
    match opening {
        Some(opening) => opening.future.as_mut().await,
        None => std::future::pending().await,
    }
}
