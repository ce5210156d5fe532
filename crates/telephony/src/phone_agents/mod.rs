//! Phone-only agents, who log in, take breaks and log out from the keypad.
//!
//! The connector holds their sessions, with one stream each. While it is down, the agents are
//! unreachable and get no offers. After a restart it resumes the sessions it finds.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use client::islands::Placement;
use client::{ClientError, Committed, Desktop, DesktopUpdate, Endpoint};
use proto::api::v1 as api;
use proto::api::v1::desktop_event::{Stage, Standing};
use proto::api::v1::desktop_request::{LogOut, NotReady, Ready, Request, UsePhone};
use proto::stored::v1 as stored;
use proto::stored::v1::not_ready_reason::Reason;
use proto::stored::v1::presence::Presence;
use proto::stored::v1::work_command as work;
use serde::Deserialize;
use tokio::sync::{mpsc, watch};

/// The timeout for a phone-only agent's keypad request, long enough to cover a leader election. The
/// agent waits on the phone for the result.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// A request that a phone-only agent makes from the keypad.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeypadRequest {
    /// Makes the agent ready for calls. Calls will ring the phone that the agent dialled this
    /// request from.
    Ready,
    /// Take a break with this reason code.
    Break(String),
    /// Ends wrap-up with a disposition code dialled on the keypad. Holds all dispositions with that
    /// code, since they can differ by queue. The one for the contact's queue is assigned.
    EndWrapUp(Vec<Disposition>),
    LogOut,
    /// Resume the agent's session after a connector restart, without changing the agent's presence.
    Resume,
}

/// A disposition (the outcome code that an agent assigns to a contact), with the queues in which it
/// may be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disposition {
    pub id: String,
    /// The ids of the queues in which this disposition may be used, or empty for all queues.
    pub queues: Vec<String>,
}

impl Disposition {
    fn is_for(&self, queue: &str) -> bool {
        self.queues.is_empty() || self.queues.iter().any(|of| of == queue)
    }
}

/// An event from a phone-only agent's session.
#[derive(Debug, PartialEq, Eq)]
pub enum PhoneAgentEvent {
    /// The result of a request made from the keypad.
    Outcome {
        /// The id of the Asterisk channel on which the agent dialled the keypad request. The agent
        /// is waiting on this channel for a confirmation tone.
        line: String,
        /// Whether the cluster executed the agent's keypad request.
        succeeded: bool,
    },
    /// Reports whether the agent is ready for calls, so that the connector can update the phone's
    /// busy lamp (BLF).
    Availability {
        agent: String,
        /// The phone whose busy lamp (BLF) shows the agent's availability.
        phone: String,
        /// Whether the agent is ready for calls, which lights the phone's busy lamp.
        ready: bool,
    },
    /// The phone-only agent's session with the cluster has ended.
    SessionEnded { agent: String },
}

/// The device state of a phone's busy lamp (BLF), as reported by Asterisk.
#[derive(Debug, Deserialize)]
pub struct Lamp {
    name: String,
    state: String,
}

/// A phone-only agent's keypad request, with the phone and the Asterisk channel that it came from.
struct PhoneRequest {
    request: KeypadRequest,
    phone: stored::Phone,
    /// The id of the Asterisk channel on which the agent is waiting for the result. `None` if the
    /// request came from the connector rather than from the keypad.
    line: Option<String>,
    /// Identifies the PIN that was entered for this request, if any.
    pin_set_at_ms: Option<u64>,
}

/// A handle for sending keypad requests to a phone-only agent's session task.
struct SessionHandle {
    phone: String,
    requests: mpsc::UnboundedSender<PhoneRequest>,
}

/// The sessions of a site's phone-only agents.
pub struct PhoneAgents {
    endpoints: watch::Sender<Vec<Endpoint>>,
    /// Signals that all sessions must fail over to other nodes immediately.
    failover: watch::Sender<()>,
    placement: watch::Receiver<Placement>,
    sessions: BTreeMap<String, SessionHandle>,
    events: mpsc::UnboundedSender<PhoneAgentEvent>,
    /// The state of each phone's busy lamp (BLF): `true` if the phone's agent is ready for calls. A
    /// phone has an entry only if an agent has logged in from it.
    lamps: BTreeMap<String, bool>,
}

impl PhoneAgents {
    /// Creates an empty set of phone-only agent sessions. Sessions will connect to the nodes in
    /// `endpoints` and send their events to `events`.
    pub fn new(endpoints: Vec<Endpoint>, events: mpsc::UnboundedSender<PhoneAgentEvent>) -> Self {
        let (endpoints, failover) = (watch::Sender::new(endpoints), watch::Sender::new(()));
        let placement = watch::Sender::default().subscribe();
        let (sessions, lamps) = (BTreeMap::new(), BTreeMap::new());
        Self { endpoints, failover, placement, sessions, events, lamps }
    }

    /// Sets the source of node recommendations. Phone-only agents' sessions use them to choose
    /// which cluster node to connect to.
    pub fn with_placement(self, placement: watch::Receiver<Placement>) -> Self {
        Self { placement, ..self }
    }

    /// Updates the cluster nodes that phone-only agents' sessions connect to. Open sessions stay on
    /// their current node.
    pub fn update_endpoints(&self, endpoints: Vec<Endpoint>) {
        self.endpoints.send_replace(endpoints);
    }

    /// Fails all phone-only agents' sessions over to `endpoints` immediately, including their
    /// pending requests. Called when island mode starts or ends.
    pub fn fail_over(&self, endpoints: Vec<Endpoint>) {
        self.update_endpoints(endpoints);
        self.failover.send_replace(());
    }

    /// Sends a keypad request to `agent`'s session, starting a session if necessary.
    ///
    /// `channel` is the Asterisk channel on which the agent is waiting, if any. The result for that
    /// channel is reported as an [`Outcome`](PhoneAgentEvent::Outcome) event. Logging out and
    /// ending wrap-up need an existing session; without one, this returns `false`.
    /// `pin_set_at_ms` comes from the cluster's verdict on the login, if it took a PIN.
    pub fn submit(
        &mut self,
        agent: &str,
        phone: stored::Phone,
        request: KeypadRequest,
        channel: Option<String>,
        pin_set_at_ms: Option<u64>,
    ) -> bool {
        if request == KeypadRequest::Ready {
            self.evict_other_agent(agent, &phone);
        }
        let phone_request =
            PhoneRequest { request, phone: phone.clone(), line: channel, pin_set_at_ms };
        let phone_request = match self.sessions.get_mut(agent) {
            None => phone_request,
            Some(handle) => {
                if phone_request.request == KeypadRequest::Ready {
                    handle.phone.clone_from(&phone.name);
                }
                match handle.requests.send(phone_request) {
                    Ok(()) => return true,
                    // The previous session has ended.
                    Err(mpsc::error::SendError(phone_request)) => phone_request,
                }
            }
        };
        if matches!(phone_request.request, KeypadRequest::LogOut | KeypadRequest::EndWrapUp(_)) {
            return false;
        }
        let (requests, wished) = mpsc::unbounded_channel();
        // Cannot fail: the receiver is still held here.
        let _ = requests.send(phone_request);
        let handle = SessionHandle { phone: phone.name.clone(), requests };
        let (endpoints, placement) = (self.endpoints.subscribe(), self.placement.clone());
        let session = PhoneSession::new(agent, phone, endpoints, placement, self.events.clone());
        let session = PhoneSession { pin_set_at_ms, ..session };
        tokio::spawn(session.run(wished, self.failover.subscribe()));
        self.sessions.insert(agent.to_owned(), handle);
        true
    }

    /// Logs out any agent other than `new_agent` who is still logged in on `phone`.
    fn evict_other_agent(&self, new_agent: &str, phone: &stored::Phone) {
        let others = self.sessions.iter().filter(|(agent, _)| *agent != new_agent);
        for (_, handle) in others.filter(|(_, handle)| handle.phone == phone.name) {
            let phone_request = PhoneRequest {
                request: KeypadRequest::LogOut,
                phone: phone.clone(),
                line: None,
                pin_set_at_ms: None,
            };
            // An error means that the session has ended.
            let _ = handle.requests.send(phone_request);
        }
    }

    pub fn agent_at(&self, phone: &str) -> Option<&str> {
        let mut at_phone = self.sessions.iter().filter(|(_, handle)| !handle.requests.is_closed());
        at_phone.find(|(_, handle)| handle.phone == phone).map(|(agent, _)| agent.as_str())
    }

    pub fn record_lamp(&mut self, phone: &str, is_lit: bool) {
        self.lamps.insert(phone.to_owned(), is_lit);
    }

    /// Returns each phone and whether its busy lamp is lit, to restore the lamps after an Asterisk
    /// restart.
    pub fn lamps(&self) -> impl Iterator<Item = (&str, bool)> {
        self.lamps.iter().map(|(phone, is_lit)| (phone.as_str(), *is_lit))
    }

    /// Returns the phones with a stale busy lamp (BLF). A lamp is stale if Asterisk reports it as
    /// lit in `lamps`, but this connector has no agent session for the phone.
    ///
    /// Asterisk keeps lamp states long after a connector has stopped. Clearing a stale lamp is
    /// safe, since a resumed session lights it again.
    pub fn stale_lamps(&self, lamps: &[Lamp]) -> Vec<String> {
        let lit = lamps.iter().filter(|lamp| lamp.state == "INUSE");
        let phones =
            lit.filter_map(|lamp| lamp.name.trim_start_matches("Stasis:").strip_prefix("ready-"));
        phones.filter(|phone| !self.lamps.contains_key(*phone)).map(str::to_owned).collect()
    }

    /// Removes `agent`'s session after it has ended. Does nothing if the agent has already started
    /// a new session.
    pub fn remove_ended(&mut self, agent: &str) {
        if self.sessions.get(agent).is_some_and(|handle| handle.requests.is_closed()) {
            self.sessions.remove(agent);
        }
    }
}

struct PhoneSession {
    agent: String,
    phone: stored::Phone,
    /// Identifies the PIN that was last entered. After a logout, the cluster registers another
    /// agent's phone again only while that PIN is valid.
    pin_set_at_ms: Option<u64>,
    endpoints: watch::Receiver<Vec<Endpoint>>,
    placement: watch::Receiver<Placement>,
    desktop: Desktop,
    /// The agent's contacts in wrap-up. Maps each contact's id and offer token to the id of its
    /// queue.
    wrap_ups: BTreeMap<(String, u64), String>,
    /// Whether the cluster has registered this phone as the one to ring for the agent's calls.
    /// `None` while the registration is pending.
    is_phone_registered: Option<bool>,
    /// The agent's "ready" requests that are deferred until the cluster has registered the agent's
    /// phone. Each entry is the Asterisk channel on which the agent is waiting for the result, if
    /// any.
    deferred_ready: Vec<Option<String>>,
    /// The Asterisk channels on which the agent is waiting for the result of a keypad request. Each
    /// is paired with the tags (correlation ids) of its pending cluster requests.
    pending_channels: Vec<(String, BTreeSet<u64>)>,
    /// Whether this agent session has ever been opened on a node. Until then, a failed login ends
    /// the session task instead of being retried. A retry could log the agent in unexpectedly
    /// later.
    was_open: bool,
    /// Whether the agent was last known to be ready. The agent is then made ready again after an
    /// outage or a restore has logged them out.
    was_ready: bool,
    events: mpsc::UnboundedSender<PhoneAgentEvent>,
}

impl PhoneSession {
    fn new(
        agent: &str,
        phone: stored::Phone,
        mut endpoints: watch::Receiver<Vec<Endpoint>>,
        placement: watch::Receiver<Placement>,
        events: mpsc::UnboundedSender<PhoneAgentEvent>,
    ) -> Self {
        let desktop = Desktop::new(agent, endpoints.borrow_and_update().clone(), REQUEST_TIMEOUT)
            .with_placement(placement.clone());
        Self {
            agent: agent.to_owned(),
            phone,
            pin_set_at_ms: None,
            endpoints,
            placement,
            desktop,
            wrap_ups: BTreeMap::new(),
            is_phone_registered: None,
            deferred_ready: Vec::new(),
            pending_channels: Vec::new(),
            was_open: false,
            was_ready: false,
            events,
        }
    }

    /// Recreates the agent's session client if the cluster's node list has changed. This is needed
    /// because all of the old nodes may have been removed. Does nothing while requests are pending.
    fn switch_nodes(&mut self) {
        // An error means that the connector is shutting down.
        if self.desktop.pending() == 0 && self.endpoints.has_changed().unwrap_or(false) {
            let endpoints = self.endpoints.borrow_and_update().clone();
            self.desktop = Desktop::new(&self.agent, endpoints, REQUEST_TIMEOUT)
                .with_placement(self.placement.clone());
        }
    }

    async fn run(
        mut self,
        mut wished: mpsc::UnboundedReceiver<PhoneRequest>,
        mut goes_over: watch::Receiver<()>,
    ) {
        self.register_phone();
        loop {
            tokio::select! {
                phone_request = wished.recv() => match phone_request {
                    Some(phone_request) => self.execute(phone_request),
                    None => break,
                },
                event = self.desktop.next() => if !self.on_desktop_event(event) { break },
                Ok(()) = goes_over.changed() => {
                    self.desktop.switch_endpoints(self.endpoints.borrow_and_update().clone());
                }
            }
        }
        wished.close();
        while let Ok(PhoneRequest { line, .. }) = wished.try_recv() {
            self.deferred_ready.push(line);
        }
        let lines = std::mem::take(&mut self.pending_channels).into_iter().map(|(line, _)| line);
        for line in lines.chain(std::mem::take(&mut self.deferred_ready).into_iter().flatten()) {
            self.report_outcome(line, false);
        }
        self.set_lamp(false);
        self.emit(PhoneAgentEvent::SessionEnded { agent: self.agent.clone() });
    }

    fn emit(&self, news: PhoneAgentEvent) {
        // An error means that the connector is shutting down.
        let _ = self.events.send(news);
    }

    fn report_outcome(&self, line: String, succeeded: bool) {
        self.emit(PhoneAgentEvent::Outcome { line, succeeded });
    }

    /// Registers this phone with the cluster as the one to ring for the agent's calls. The agent is
    /// registered as phone-only, so answering the phone accepts the offer.
    fn register_phone(&mut self) {
        self.is_phone_registered = None;
        let (phone, pin_set_at_ms) = (Some(self.phone.clone()), self.pin_set_at_ms);
        self.submit(Request::UsePhone(UsePhone { phone, alone: true, pin_set_at_ms }));
    }

    fn submit(&mut self, request: Request) -> Option<u64> {
        let tag = self.desktop.ask(request);
        if tag.is_none() {
            tracing::warn!(agent = self.agent, "too many pending requests from the agent's phone");
        }
        tag
    }

    /// Sends `requests` to the cluster on the agent's session. `channel` is the Asterisk channel on
    /// which the agent is waiting, if any. That channel gets one combined result when the requests
    /// complete.
    fn submit_for_channel(&mut self, channel: Option<String>, requests: Vec<Request>) {
        let tags: Option<Vec<u64>> =
            requests.into_iter().map(|request| self.submit(request)).collect();
        let Some(channel) = channel else { return };
        match tags.filter(|tags| !tags.is_empty()) {
            Some(tags) => self.pending_channels.push((channel, tags.into_iter().collect())),
            None => self.report_outcome(channel, false),
        }
    }

    fn execute(&mut self, phone_request: PhoneRequest) {
        let PhoneRequest { request, phone, line, pin_set_at_ms } = phone_request;
        self.pin_set_at_ms = pin_set_at_ms.or(self.pin_set_at_ms);
        match request {
            KeypadRequest::Ready => self.make_ready(phone, line),
            KeypadRequest::Break(reason) => {
                self.submit_for_channel(line, vec![Request::NotReady(NotReady { reason })]);
            }
            KeypadRequest::LogOut => {
                self.submit_for_channel(line, vec![Request::LogOut(LogOut {})])
            }
            KeypadRequest::EndWrapUp(dispositions) => {
                let done = self.wrap_ups.iter().map(|((contact, token), queue)| {
                    let this = dispositions.iter().find(|disposition| disposition.is_for(queue));
                    let disposition = this.map(|disposition| disposition.id.clone());
                    let (contact, token) = (contact.clone(), *token);
                    let done = work::Complete { contact, token, disposition, resolved: None };
                    let command = Some(work::Command::Complete(done));
                    Request::Work(stored::WorkCommand { command })
                });
                self.submit_for_channel(line, done.collect());
            }
            KeypadRequest::Resume => {}
        }
    }

    /// Makes the agent ready for calls on `phone`. If necessary, first registers the phone with the
    /// cluster. `channel` is the Asterisk channel on which the agent is waiting for the result, if
    /// any.
    fn make_ready(&mut self, phone: stored::Phone, channel: Option<String>) {
        self.deferred_ready.push(channel);
        if phone != self.phone {
            self.set_lamp(false);
            self.phone = phone;
            return self.register_phone();
        }
        match self.is_phone_registered {
            Some(true) => self.on_ready(),
            Some(false) => self.register_phone(),
            None => {}
        }
    }

    fn on_ready(&mut self) {
        for line in std::mem::take(&mut self.deferred_ready) {
            self.submit_for_channel(line, vec![Request::Ready(Ready {})]);
        }
    }

    /// Handles an update from the agent's session on the node, such as a presence change or a reply
    /// to a request. Returns `false` if the session has ended.
    fn on_desktop_event(&mut self, event: DesktopUpdate) -> bool {
        match event {
            DesktopUpdate::Opened { all, .. } => {
                self.was_open = true;
                self.wrap_ups.clear();
                for item in &all.items {
                    self.track_wrap_up(item);
                }
                if self.was_ready && is_just_logged_in(all.standing.as_ref()) {
                    self.deferred_ready.push(None);
                }
                self.on_presence(all.standing.as_ref());
                // After a long disconnection the agent was logged out, so the phone must be
                // registered again.
                if self.is_phone_registered.is_some() {
                    self.register_phone();
                }
            }
            DesktopUpdate::Standing { standing: status, .. } => self.on_presence(Some(&status)),
            DesktopUpdate::Changed { item, .. } => self.track_wrap_up(&item),
            DesktopUpdate::Gone { gone, .. } => {
                self.wrap_ups.remove(&(gone.contact, gone.token));
                // Registration is rejected while an offer is open on the agent's previous desktop,
                // so retry now.
                if self.is_phone_registered == Some(false) {
                    self.register_phone();
                }
            }
            DesktopUpdate::Answered { tag, request, result } => {
                if let Err(error) = &result {
                    tracing::warn!(agent = self.agent, %error, "request from the agent's phone failed");
                }
                self.on_reply(tag, result.is_ok());
                if let Request::UsePhone(UsePhone { phone, .. }) = request
                    && phone.as_ref() == Some(&self.phone)
                {
                    return self.on_phone_registered(result);
                }
            }
            DesktopUpdate::Broken { endpoint, why } => {
                tracing::debug!(
                    agent = self.agent,
                    endpoint,
                    why,
                    "agent session disconnected; reopening it on another node"
                );
                self.switch_nodes();
            }
            DesktopUpdate::Over { why, .. } => {
                tracing::info!(agent = self.agent, why = why.as_str_name(), "agent session ended");
                return false;
            }
        }
        true
    }

    /// Records the cluster's reply to the request identified by `tag`. One keypad request can cause
    /// several cluster requests. The agent's Asterisk channel gets the result when all of them have
    /// succeeded, or as soon as one fails.
    fn on_reply(&mut self, tag: u64, succeeded: bool) {
        let Some(at) = self.pending_channels.iter().position(|(_, tags)| tags.contains(&tag))
        else {
            return;
        };
        let tags = &mut self.pending_channels[at].1;
        tags.remove(&tag);
        if !succeeded || tags.is_empty() {
            let (line, _) = self.pending_channels.swap_remove(at);
            self.report_outcome(line, succeeded);
        }
    }

    /// Handles the cluster's reply to the registration of the agent's phone. On success, submits
    /// the agent's deferred "ready" requests. On failure, reports them as failed. Returns `false`
    /// if the session must end.
    fn on_phone_registered(&mut self, result: Result<Committed, ClientError>) -> bool {
        self.is_phone_registered = Some(result.is_ok());
        let Err(error) = result else {
            self.on_ready();
            return true;
        };
        let waits: Vec<String> =
            std::mem::take(&mut self.deferred_ready).into_iter().flatten().collect();
        let was_refused = !waits.is_empty();
        for line in waits {
            self.report_outcome(line, false);
        }
        // Older feature levels do not support phone-only agents. Log the agent out, since they
        // could not answer offers.
        if matches!(&error, ClientError::Refused { code, .. } if code == "needs-upgrade") {
            self.submit(Request::LogOut(LogOut {}));
        }
        // After a failed login, the agent must not be logged in later when a node responds.
        self.was_open || !was_refused
    }

    fn track_wrap_up(&mut self, item: &api::desktop_event::Item) {
        if item.stage() == Stage::WrapUp {
            let queue = item.queue.clone();
            self.wrap_ups.insert((item.contact.clone(), item.token), queue);
        }
    }

    fn on_presence(&mut self, status: Option<&Standing>) {
        let is_ready = matches!(presence_of(status), Some(Presence::Ready(_)));
        let is_on_break = matches!(presence_of(status), Some(Presence::NotReady(_)))
            && !is_just_logged_in(status);
        self.was_ready = is_ready || self.was_ready && !is_on_break;
        self.set_lamp(is_ready);
    }

    fn set_lamp(&self, ready: bool) {
        let (agent, phone) = (self.agent.clone(), self.phone.name.clone());
        self.emit(PhoneAgentEvent::Availability { agent, phone, ready });
    }
}

fn presence_of(status: Option<&Standing>) -> Option<&Presence> {
    status?.presence.as_ref()?.presence.as_ref()
}

/// Returns whether the agent is not ready only because the session began with a fresh login.
fn is_just_logged_in(status: Option<&Standing>) -> bool {
    matches!(
        presence_of(status),
        Some(Presence::NotReady(stored::NotReadyReason { reason: Some(Reason::LoggedIn(_)) }))
    )
}

#[cfg(test)]
mod tests;
