//! Phone-only agents, who log in, take breaks and log out from the keypad.
//!
//! The connector holds their sessions, with one stream each. While it is down, the agents are
//! unreachable and get no offers. After a restart it resumes the sessions it finds.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use client::islands::Placement;
use client::{ClientError, Committed, Desktop, DesktopNews, Endpoint};
use proto::api::v1 as api;
use proto::api::v1::desktop_event::{Stage, Standing};
use proto::api::v1::desktop_request::{LogOut, NotReady, Ready, Request, UsePhone};
use proto::stored::v1 as stored;
use proto::stored::v1::work_command as work;
use serde::Deserialize;
use tokio::sync::{mpsc, watch};

/// The request timeout, long enough to cover an election. The agent waits on the phone for the
/// result.
pub const PATIENCE: Duration = Duration::from_secs(5);

/// An agent's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wish {
    /// Receive calls on this phone.
    Ready,
    /// Take a break with this reason code.
    Break(String),
    /// End wrap-up with one of these dispositions.
    Done(Vec<Disposition>),
    LogOut,
    /// Resume the session held by a previous connector.
    Resume,
}

/// A disposition code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disposition {
    pub id: String,
    /// The queues that use the code, or empty for all queues.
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
    Answered {
        /// The channel that is waiting for a confirmation tone.
        line: String,
        /// Whether the cluster executed the request.
        is_done: bool,
    },
    /// The agent's availability for calls.
    Availability {
        agent: String,
        /// The phone whose lamp shows the availability.
        phone: String,
        /// Whether the lamp is lit.
        ready: bool,
    },
    /// The session has ended.
    Over { agent: String },
}

/// A lamp's device state, as reported by Asterisk.
#[derive(Debug, Deserialize)]
pub struct Lamp {
    name: String,
    state: String,
}

/// An agent's request and the phone it came from.
struct Asked {
    wish: Wish,
    phone: stored::Phone,
    /// The channel on which the agent made the request.
    line: Option<String>,
}

/// A handle to an agent's session on a phone at this site.
struct Seat {
    phone: String,
    wishes: mpsc::UnboundedSender<Asked>,
}

/// The sessions of a site's phone-only agents.
pub struct PhoneAgents {
    endpoints: watch::Sender<Vec<Endpoint>>,
    /// Signals that all sessions must fail over to other nodes immediately.
    goes_over: watch::Sender<()>,
    placement: watch::Receiver<Placement>,
    sessions: BTreeMap<String, Seat>,
    news: mpsc::UnboundedSender<PhoneAgentEvent>,
    /// Whether each phone's agent is ready for calls. Only phones that agents log in from have a
    /// lamp.
    lamps: BTreeMap<String, bool>,
}

impl PhoneAgents {
    /// Creates an empty set of sessions, whose events will be sent to `news`.
    pub fn new(endpoints: Vec<Endpoint>, news: mpsc::UnboundedSender<PhoneAgentEvent>) -> Self {
        let (endpoints, goes_over) = (watch::Sender::new(endpoints), watch::Sender::new(()));
        let placement = watch::Sender::default().subscribe();
        let (sessions, lamps) = (BTreeMap::new(), BTreeMap::new());
        Self { endpoints, goes_over, placement, sessions, news, lamps }
    }

    /// Makes all sessions follow this placement.
    pub fn with_placement(self, placement: watch::Receiver<Placement>) -> Self {
        Self { placement, ..self }
    }

    /// Updates the list of nodes. Open sessions are not moved.
    pub fn learn(&self, endpoints: Vec<Endpoint>) {
        self.endpoints.send_replace(endpoints);
    }

    /// Moves all sessions and their pending requests to `endpoints` immediately, on entering or
    /// leaving island mode.
    pub fn go_over(&self, endpoints: Vec<Endpoint>) {
        self.learn(endpoints);
        self.goes_over.send_replace(());
    }

    /// Sends a request to the agent's session, starting a session if necessary. The result for
    /// `line` is reported as [`Answered`](PhoneAgentEvent::Answered).
    ///
    /// Returns `false` if the agent has no session and the request does not start one.
    pub fn wish(
        &mut self,
        agent: &str,
        phone: stored::Phone,
        wish: Wish,
        line: Option<String>,
    ) -> bool {
        if wish == Wish::Ready {
            self.evict_other_agent(agent, &phone);
        }
        let asked = Asked { wish, phone: phone.clone(), line };
        let asked = match self.sessions.get_mut(agent) {
            None => asked,
            Some(seat) => {
                if asked.wish == Wish::Ready {
                    seat.phone.clone_from(&phone.name);
                }
                match seat.wishes.send(asked) {
                    Ok(()) => return true,
                    // The previous session has ended.
                    Err(mpsc::error::SendError(asked)) => asked,
                }
            }
        };
        if matches!(asked.wish, Wish::LogOut | Wish::Done(_)) {
            return false;
        }
        let (wishes, wished) = mpsc::unbounded_channel();
        // Cannot fail: the receiver is still held here.
        let _ = wishes.send(asked);
        let seat = Seat { phone: phone.name.clone(), wishes };
        let (endpoints, placement) = (self.endpoints.subscribe(), self.placement.clone());
        let session = Session::new(agent, phone, endpoints, placement, self.news.clone());
        tokio::spawn(session.run(wished, self.goes_over.subscribe()));
        self.sessions.insert(agent.to_owned(), seat);
        true
    }

    /// Logs out any other agent who is still logged in on `phone`.
    fn evict_other_agent(&self, to: &str, phone: &stored::Phone) {
        let others = self.sessions.iter().filter(|(agent, _)| *agent != to);
        for (_, seat) in others.filter(|(_, seat)| seat.phone == phone.name) {
            let asked = Asked { wish: Wish::LogOut, phone: phone.clone(), line: None };
            // An error means that the session has ended.
            let _ = seat.wishes.send(asked);
        }
    }

    pub fn agent_at(&self, phone: &str) -> Option<&str> {
        let mut there = self.sessions.iter().filter(|(_, seat)| !seat.wishes.is_closed());
        there.find(|(_, seat)| seat.phone == phone).map(|(agent, _)| agent.as_str())
    }

    pub fn record_lamp(&mut self, phone: &str, is_lit: bool) {
        self.lamps.insert(phone.to_owned(), is_lit);
    }

    /// Returns the state of all lamps, to restore them after an Asterisk restart.
    pub fn lamps(&self) -> impl Iterator<Item = (&str, bool)> {
        self.lamps.iter().map(|(phone, is_lit)| (phone.as_str(), *is_lit))
    }

    /// Returns the phones whose lamp is lit although no agent is logged in.
    ///
    /// Asterisk keeps lamp states even if the previous connector stopped long ago. A resumed
    /// session lights its lamp again.
    pub fn stale_lamps(&self, lamps: &[Lamp]) -> Vec<String> {
        let lit = lamps.iter().filter(|lamp| lamp.state == "INUSE");
        let phones =
            lit.filter_map(|lamp| lamp.name.trim_start_matches("Stasis:").strip_prefix("ready-"));
        phones.filter(|phone| !self.lamps.contains_key(*phone)).map(str::to_owned).collect()
    }

    /// Removes an ended session, unless the agent has already started another.
    pub fn over(&mut self, agent: &str) {
        if self.sessions.get(agent).is_some_and(|seat| seat.wishes.is_closed()) {
            self.sessions.remove(agent);
        }
    }
}

struct Session {
    agent: String,
    phone: stored::Phone,
    endpoints: watch::Receiver<Vec<Endpoint>>,
    placement: watch::Receiver<Placement>,
    desk: Desktop,
    /// The queue of each contact in wrap-up, keyed by contact id and offer token.
    wrap_ups: BTreeMap<(String, u64), String>,
    /// Whether the cluster has accepted the phone for offers. `None` while the request is pending.
    rings: Option<bool>,
    /// The channels of ready requests that are deferred until the cluster accepts the phone.
    waits: Vec<Option<String>>,
    /// Channels awaiting a result, each with the tags of its pending requests.
    lines: Vec<(String, BTreeSet<u64>)>,
    /// Whether the session was ever open.
    was_open: bool,
    news: mpsc::UnboundedSender<PhoneAgentEvent>,
}

impl Session {
    fn new(
        agent: &str,
        phone: stored::Phone,
        mut endpoints: watch::Receiver<Vec<Endpoint>>,
        placement: watch::Receiver<Placement>,
        news: mpsc::UnboundedSender<PhoneAgentEvent>,
    ) -> Self {
        let desk = Desktop::new(agent, endpoints.borrow_and_update().clone(), PATIENCE)
            .with_placement(placement.clone());
        Self {
            agent: agent.to_owned(),
            phone,
            endpoints,
            placement,
            desk,
            wrap_ups: BTreeMap::new(),
            rings: None,
            waits: Vec::new(),
            lines: Vec::new(),
            was_open: false,
            news,
        }
    }

    /// Switches to the current list of nodes, since all previous nodes may be gone. Does nothing
    /// while requests are pending.
    fn switch_nodes(&mut self) {
        // An error means that the connector is shutting down.
        if self.desk.pending() == 0 && self.endpoints.has_changed().unwrap_or(false) {
            let endpoints = self.endpoints.borrow_and_update().clone();
            self.desk = Desktop::new(&self.agent, endpoints, PATIENCE)
                .with_placement(self.placement.clone());
        }
    }

    async fn run(
        mut self,
        mut wished: mpsc::UnboundedReceiver<Asked>,
        mut goes_over: watch::Receiver<()>,
    ) {
        self.use_phone();
        loop {
            tokio::select! {
                asked = wished.recv() => match asked {
                    Some(asked) => self.fulfil(asked),
                    None => break,
                },
                heard = self.desk.next() => if !self.handle_news(heard) { break },
                Ok(()) = goes_over.changed() => {
                    self.desk.go_over(self.endpoints.borrow_and_update().clone());
                }
            }
        }
        wished.close();
        while let Ok(Asked { line, .. }) = wished.try_recv() {
            self.waits.push(line);
        }
        let lines = std::mem::take(&mut self.lines).into_iter().map(|(line, _)| line);
        for line in lines.chain(std::mem::take(&mut self.waits).into_iter().flatten()) {
            self.answer(line, false);
        }
        self.set_lamp(false);
        self.tell(PhoneAgentEvent::Over { agent: self.agent.clone() });
    }

    fn tell(&self, news: PhoneAgentEvent) {
        // An error means that the connector is shutting down.
        let _ = self.news.send(news);
    }

    fn answer(&self, line: String, is_done: bool) {
        self.tell(PhoneAgentEvent::Answered { line, is_done });
    }

    /// Registers the phone for offers. Answering the phone accepts an offer.
    fn use_phone(&mut self) {
        self.rings = None;
        let phone = Some(self.phone.clone());
        self.ask(Request::UsePhone(UsePhone { phone, alone: true }));
    }

    fn ask(&mut self, request: Request) -> Option<u64> {
        let tag = self.desk.ask(request);
        if tag.is_none() {
            tracing::warn!(agent = self.agent, "too many pending requests from the agent's phone");
        }
        tag
    }

    /// Sends `requests`; `line` gets its result once they complete.
    fn ask_for(&mut self, line: Option<String>, requests: Vec<Request>) {
        let tags: Option<Vec<u64>> =
            requests.into_iter().map(|request| self.ask(request)).collect();
        let Some(line) = line else { return };
        match tags.filter(|tags| !tags.is_empty()) {
            Some(tags) => self.lines.push((line, tags.into_iter().collect())),
            None => self.answer(line, false),
        }
    }

    fn fulfil(&mut self, asked: Asked) {
        let Asked { wish, phone, line } = asked;
        match wish {
            Wish::Ready => self.begin(phone, line),
            Wish::Break(reason) => {
                self.ask_for(line, vec![Request::NotReady(NotReady { reason })]);
            }
            Wish::LogOut => self.ask_for(line, vec![Request::LogOut(LogOut {})]),
            Wish::Done(dispositions) => {
                let done = self.wrap_ups.iter().map(|((contact, token), queue)| {
                    let this = dispositions.iter().find(|disposition| disposition.is_for(queue));
                    let disposition = this.map(|disposition| disposition.id.clone());
                    let (contact, token) = (contact.clone(), *token);
                    let done = work::Complete { contact, token, disposition, resolved: None };
                    let command = Some(work::Command::Complete(done));
                    Request::Work(stored::WorkCommand { command })
                });
                self.ask_for(line, done.collect());
            }
            Wish::Resume => {}
        }
    }

    /// Makes the agent ready, first registering the phone so that offers ring it.
    fn begin(&mut self, phone: stored::Phone, line: Option<String>) {
        self.waits.push(line);
        if phone != self.phone {
            self.set_lamp(false);
            self.phone = phone;
            return self.use_phone();
        }
        match self.rings {
            Some(true) => self.on_ready(),
            Some(false) => self.use_phone(),
            None => {}
        }
    }

    fn on_ready(&mut self) {
        for line in std::mem::take(&mut self.waits) {
            self.ask_for(line, vec![Request::Ready(Ready {})]);
        }
    }

    /// Handles a session event. Returns `false` if the session has ended.
    fn handle_news(&mut self, heard: DesktopNews) -> bool {
        match heard {
            DesktopNews::Opened { all, .. } => {
                self.was_open = true;
                self.wrap_ups.clear();
                for item in &all.items {
                    self.note(item);
                }
                self.show(all.standing.as_ref());
                // After a long disconnection the agent was logged out, so the phone must be
                // registered again.
                if self.rings.is_some() {
                    self.use_phone();
                }
            }
            DesktopNews::Standing { standing, .. } => self.show(Some(&standing)),
            DesktopNews::Changed { item, .. } => self.note(&item),
            DesktopNews::Gone { gone, .. } => {
                self.wrap_ups.remove(&(gone.contact, gone.token));
                // Registration is rejected while an offer is open on the agent's previous desktop,
                // so retry now.
                if self.rings == Some(false) {
                    self.use_phone();
                }
            }
            DesktopNews::Answered { tag, request, result } => {
                if let Err(error) = &result {
                    tracing::warn!(agent = self.agent, %error, "request from the agent's phone failed");
                }
                self.answered(tag, result.is_ok());
                if let Request::UsePhone(UsePhone { phone, .. }) = request
                    && phone.as_ref() == Some(&self.phone)
                {
                    return self.on_phone_registered(result);
                }
            }
            DesktopNews::Broken { endpoint, why } => {
                tracing::debug!(
                    agent = self.agent,
                    endpoint,
                    why,
                    "agent session disconnected; reopening it on another node"
                );
                self.switch_nodes();
            }
            DesktopNews::Over { why, .. } => {
                tracing::info!(agent = self.agent, why = why.as_str_name(), "agent session ended");
                return false;
            }
        }
        true
    }

    /// Records a reply. The channel gets its result after its last request completes, or on the
    /// first failure.
    fn answered(&mut self, tag: u64, is_done: bool) {
        let Some(at) = self.lines.iter().position(|(_, tags)| tags.contains(&tag)) else { return };
        let tags = &mut self.lines[at].1;
        tags.remove(&tag);
        if !is_done || tags.is_empty() {
            let (line, _) = self.lines.swap_remove(at);
            self.answer(line, is_done);
        }
    }

    /// Handles the reply to the phone registration. Returns `false` if the session has ended.
    fn on_phone_registered(&mut self, result: Result<Committed, ClientError>) -> bool {
        self.rings = Some(result.is_ok());
        let Err(error) = result else {
            self.on_ready();
            return true;
        };
        let waits: Vec<String> = std::mem::take(&mut self.waits).into_iter().flatten().collect();
        let was_refused = !waits.is_empty();
        for line in waits {
            self.answer(line, false);
        }
        // Older feature levels do not support phone-only agents. Log the agent out, since they
        // could not answer offers.
        if matches!(&error, ClientError::Refused { code, .. } if code == "needs-upgrade") {
            self.ask(Request::LogOut(LogOut {}));
        }
        // After a failed login, the agent must not be logged in later when a node responds.
        self.was_open || !was_refused
    }

    fn note(&mut self, item: &api::desktop_event::Item) {
        if item.stage() == Stage::WrapUp {
            let queue = item.queue.clone();
            self.wrap_ups.insert((item.contact.clone(), item.token), queue);
        }
    }

    fn show(&self, standing: Option<&Standing>) {
        let presence = standing.and_then(|standing| standing.presence.as_ref()?.presence.as_ref());
        self.set_lamp(matches!(presence, Some(stored::presence::Presence::Ready(_))));
    }

    fn set_lamp(&self, ready: bool) {
        let (agent, phone) = (self.agent.clone(), self.phone.name.clone());
        self.tell(PhoneAgentEvent::Availability { agent, phone, ready });
    }
}

#[cfg(test)]
mod tests;
