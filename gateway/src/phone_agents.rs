//! Agents who work at a phone without a desktop: they log in, take breaks and log out by its keys.
//!
//! The connector keeps their sessions, with one stream each. While it is down, they are unreachable
//! and get no offers. When it is back, it resumes the sessions it finds.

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

/// The timeout of a request, long enough for an election. The agent waits at the phone for the
/// answer.
pub const PATIENCE: Duration = Duration::from_secs(5);

/// An agent's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wish {
    /// Get calls at this phone.
    Ready,
    /// Take a break, for this reason.
    Break(String),
    /// End the wrap-up, with one of these dispositions.
    Done(Vec<Disposition>),
    LogOut,
    /// Resume the session that a previous connector had.
    GoOn,
}

/// The subject of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disposition {
    pub id: String,
    /// The queues that use it. Empty: all.
    pub queues: Vec<String>,
}

impl Disposition {
    fn is_for(&self, queue: &str) -> bool {
        self.queues.is_empty() || self.queues.iter().any(|of| of == queue)
    }
}

/// News of an agent's session.
#[derive(Debug, PartialEq, Eq)]
pub enum PhoneAgentNews {
    /// The outcome of a key that was pressed on this line.
    Answered {
        /// The line, which waits for a tone.
        line: String,
        /// Whether the cluster has carried out the request.
        is_done: bool,
    },
    /// Whether the agent gets calls.
    IsReady {
        agent: String,
        /// The phone whose lamp shows it.
        phone: String,
        /// Whether the lamp is lit.
        ready: bool,
    },
    /// The session has ended.
    Over { agent: String },
}

/// A lamp, in Asterisk's words.
#[derive(Debug, Deserialize)]
pub struct Lamp {
    name: String,
    state: String,
}

/// An agent's request, and its phone.
struct Asked {
    wish: Wish,
    phone: stored::Phone,
    /// The line on which the agent pressed a key for it.
    line: Option<String>,
}

/// An agent's session at a phone of this city.
struct Seat {
    phone: String,
    wishes: mpsc::UnboundedSender<Asked>,
}

/// The sessions of a city's agents.
pub struct PhoneAgents {
    endpoints: watch::Sender<Vec<Endpoint>>,
    /// Changes when sessions are to go to other nodes at once.
    goes_over: watch::Sender<()>,
    placement: watch::Receiver<Placement>,
    sessions: BTreeMap<String, Seat>,
    news: mpsc::UnboundedSender<PhoneAgentNews>,
    /// By phone: whether its agent gets calls. Only phones at which agents log in have a lamp.
    lamps: BTreeMap<String, bool>,
}

impl PhoneAgents {
    /// Starts without sessions. Their news goes to `news`.
    pub fn new(endpoints: Vec<Endpoint>, news: mpsc::UnboundedSender<PhoneAgentNews>) -> Self {
        let (endpoints, goes_over) = (watch::Sender::new(endpoints), watch::Sender::new(()));
        let placement = watch::Sender::default().subscribe();
        let (sessions, lamps) = (BTreeMap::new(), BTreeMap::new());
        Self { endpoints, goes_over, placement, sessions, news, lamps }
    }

    /// Makes all sessions follow this placement.
    pub fn with_placement(self, placement: watch::Receiver<Placement>) -> Self {
        Self { placement, ..self }
    }

    /// Notes the cluster's current nodes. An open session stays where it is.
    pub fn learn(&self, endpoints: Vec<Endpoint>) {
        self.endpoints.send_replace(endpoints);
    }

    /// Moves all sessions to other nodes at once, with what was not answered: to an island, or back to the cluster.
    pub fn go_over(&self, endpoints: Vec<Endpoint>) {
        self.learn(endpoints);
        self.goes_over.send_replace(());
    }

    /// Passes a request to the agent's session, or begins one. `line` will be
    /// [answered](PhoneAgentNews::Answered). False: the agent has no session, and the request needs none.
    pub fn wish(
        &mut self,
        agent: &str,
        phone: stored::Phone,
        wish: Wish,
        line: Option<String>,
    ) -> bool {
        if wish == Wish::Ready {
            self.give_way(agent, &phone);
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
        // The session that starts here receives it.
        let _ = wishes.send(asked);
        let seat = Seat { phone: phone.name.clone(), wishes };
        let (endpoints, placement) = (self.endpoints.subscribe(), self.placement.clone());
        let session = Session::new(agent, phone, endpoints, placement, self.news.clone());
        tokio::spawn(session.run(wished, self.goes_over.subscribe()));
        self.sessions.insert(agent.to_owned(), seat);
        true
    }

    /// Logs out an agent who has forgotten to, when another agent logs in at the phone.
    fn give_way(&self, to: &str, phone: &stored::Phone) {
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

    pub fn note_lamp(&mut self, phone: &str, is_lit: bool) {
        self.lamps.insert(phone.to_owned(), is_lit);
    }

    /// All lamps, for an Asterisk that has restarted and forgotten them.
    pub fn lamps(&self) -> impl Iterator<Item = (&str, bool)> {
        self.lamps.iter().map(|(phone, is_lit)| (phone.as_str(), *is_lit))
    }

    /// Phones whose lamp is lit without an agent. Asterisk keeps lamps, and the previous connector
    /// may have ended long ago. An agent who resumes work lights the lamp again.
    pub fn left_lit(&self, lamps: &[Lamp]) -> Vec<String> {
        let lit = lamps.iter().filter(|lamp| lamp.state == "INUSE");
        let phones =
            lit.filter_map(|lamp| lamp.name.trim_start_matches("Stasis:").strip_prefix("ready-"));
        phones.filter(|phone| !self.lamps.contains_key(*phone)).map(str::to_owned).collect()
    }

    /// Removes a session that has ended, unless the agent has begun another one since.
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
    /// The agent's wrap-ups: contacts with their offers, and their queues.
    wrap_ups: BTreeMap<(String, u64), String>,
    /// Whether the cluster rings the phone for offers. None: it has not answered.
    rings: Option<bool>,
    /// Requests to be ready that wait for the cluster to ring the phone, each with its line.
    waits: Vec<Option<String>>,
    /// Lines on which keys were pressed, and the open requests of each.
    lines: Vec<(String, BTreeSet<u64>)>,
    /// Whether the session was ever open.
    was_open: bool,
    news: mpsc::UnboundedSender<PhoneAgentNews>,
}

impl Session {
    fn new(
        agent: &str,
        phone: stored::Phone,
        mut endpoints: watch::Receiver<Vec<Endpoint>>,
        placement: watch::Receiver<Placement>,
        news: mpsc::UnboundedSender<PhoneAgentNews>,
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

    /// Moves to the cluster's current nodes, as all old ones may be gone. Open requests are
    /// answered first.
    fn look_elsewhere(&mut self) {
        // An error means that the connector ends.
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
        self.show_lamp(false);
        self.tell(PhoneAgentNews::Over { agent: self.agent.clone() });
    }

    fn tell(&self, news: PhoneAgentNews) {
        // An error means that the connector ends.
        let _ = self.news.send(news);
    }

    fn answer(&self, line: String, is_done: bool) {
        self.tell(PhoneAgentNews::Answered { line, is_done });
    }

    /// Has the cluster ring the phone for offers. Picking up accepts an offer.
    fn use_phone(&mut self) {
        self.rings = None;
        let phone = Some(self.phone.clone());
        self.ask(Request::UsePhone(UsePhone { phone, alone: true }));
    }

    fn ask(&mut self, request: Request) -> Option<u64> {
        let tag = self.desk.ask(request);
        if tag.is_none() {
            tracing::warn!(agent = self.agent, "too many wishes have no answer yet");
        }
        tag
    }

    /// Sends all requests, and then answers the line.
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
            Wish::GoOn => {}
        }
    }

    /// Makes the agent ready. The cluster must know the phone first, so that it rings.
    fn begin(&mut self, phone: stored::Phone, line: Option<String>) {
        self.waits.push(line);
        if phone != self.phone {
            self.show_lamp(false);
            self.phone = phone;
            return self.use_phone();
        }
        match self.rings {
            Some(true) => self.now_ready(),
            Some(false) => self.use_phone(),
            None => {}
        }
    }

    fn now_ready(&mut self) {
        for line in std::mem::take(&mut self.waits) {
            self.ask_for(line, vec![Request::Ready(Ready {})]);
        }
    }

    /// False: the session has ended.
    fn handle_news(&mut self, heard: DesktopNews) -> bool {
        match heard {
            DesktopNews::Opened { all, .. } => {
                self.was_open = true;
                self.wrap_ups.clear();
                for item in &all.items {
                    self.note(item);
                }
                self.show(all.standing.as_ref());
                // An agent who was away for long was logged out, and the cluster has forgotten the
                // phone.
                if self.rings.is_some() {
                    self.use_phone();
                }
            }
            DesktopNews::Standing { standing, .. } => self.show(Some(&standing)),
            DesktopNews::Changed { item, .. } => self.note(&item),
            DesktopNews::Gone { gone, .. } => {
                self.wrap_ups.remove(&(gone.contact, gone.token));
                // The cluster refuses while an offer is open at the agent's earlier desktop.
                if self.rings == Some(false) {
                    self.use_phone();
                }
            }
            DesktopNews::Answered { tag, request, result } => {
                if let Err(error) = &result {
                    tracing::warn!(agent = self.agent, %error, "a wish was not fulfilled");
                }
                self.answered(tag, result.is_ok());
                if let Request::UsePhone(UsePhone { phone, .. }) = request
                    && phone.as_ref() == Some(&self.phone)
                {
                    return self.phone_answered(result);
                }
            }
            DesktopNews::Broken { endpoint, why } => {
                tracing::debug!(agent = self.agent, endpoint, why, "a session is opened elsewhere");
                self.look_elsewhere();
            }
            DesktopNews::Over { why, .. } => {
                tracing::info!(agent = self.agent, why = why.as_str_name(), "a session is over");
                return false;
            }
        }
        true
    }

    /// Notes an answer. The line is answered after its last request, or after a refusal.
    fn answered(&mut self, tag: u64, is_done: bool) {
        let Some(at) = self.lines.iter().position(|(_, tags)| tags.contains(&tag)) else { return };
        let tags = &mut self.lines[at].1;
        tags.remove(&tag);
        if !is_done || tags.is_empty() {
            let (line, _) = self.lines.swap_remove(at);
            self.answer(line, is_done);
        }
    }

    /// Handles the answer to the request to ring the phone. False: the session has ended.
    fn phone_answered(&mut self, result: Result<Committed, ClientError>) -> bool {
        self.rings = Some(result.is_ok());
        let Err(error) = result else {
            self.now_ready();
            return true;
        };
        let waits: Vec<String> = std::mem::take(&mut self.waits).into_iter().flatten().collect();
        let was_refused = !waits.is_empty();
        for line in waits {
            self.answer(line, false);
        }
        // Older rules do not support work without a desktop. The agent is logged out, as they could
        // not answer.
        if matches!(&error, ClientError::Refused { code, .. } if code == "needs-upgrade") {
            self.ask(Request::LogOut(LogOut {}));
        }
        // An agent who was refused must not be logged in later, when a node answers.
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
        self.show_lamp(matches!(presence, Some(stored::presence::Presence::Ready(_))));
    }

    fn show_lamp(&self, ready: bool) {
        let (agent, phone) = (self.agent.clone(), self.phone.name.clone());
        self.tell(PhoneAgentNews::IsReady { agent, phone, ready });
    }
}

#[cfg(test)]
mod tests;
