//! A simulated agent who answers, talks, wraps up and takes breaks, and occasionally declines or
//! misses an offer.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use client::{ClientError, Committed, Desktop, DesktopNews, Endpoint, Timeline};
use futures::FutureExt;
use language::{received, tr};
use prost::Message;
use proto::api::v1::desktop_event::{Item, Opened, Stage, Standing, Why};
use proto::api::v1::desktop_request::{LogOut, NotReady, Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::not_ready_reason::Reason;
use proto::stored::v1::presence::Presence;
use proto::stored::v1::work_command::{Accept, Command, Complete, Decline, End, Hold, Retrieve};
use tokio::sync::watch;
use tokio::time::Instant;

use super::board::Board;
use super::dice::Dice;
use super::edge::{CUSTOMER_ENDS, HOLD, TALK_MS, WRAP_UP_MS};
use super::reach::Reach;
use super::shared_state::{Phase, SharedState};

/// Request timeout, long enough to span elections and node failures.
const PATIENCE: Duration = Duration::from_secs(30);
/// Range of the time to answer, in milliseconds.
const ANSWER_MS: (u64, u64) = (400, 1_200);
/// Fractions of offers that agents decline and miss (RONA).
const DECLINES: f64 = 0.02;
const LETS_RING: f64 = 0.015;
/// Fraction of contacts followed by a break, and the range of its length in milliseconds.
const BREAKS: f64 = 0.03;
const BREAK_MS: (u64, u64) = (3_000, 6_000);
/// Delay before going ready after login and after a missed offer, in milliseconds.
const READY_MS: (u64, u64) = (50, 400);
const BACK_MS: (u64, u64) = (1_000, 2_500);
/// How long an agent waits past the planned end for the customer to hang up.
const CUSTOMER_LATE: Duration = Duration::from_secs(3);
/// Retry delay for a failed action.
const AGAIN: Duration = Duration::from_secs(1);
/// How often an agent logged in elsewhere checks whether the home site is back.
const LOOK_HOME: Duration = Duration::from_secs(1);
/// Default talk and wrap-up times, for contacts that do not specify them.
const TALK: Duration = Duration::from_secs(3);
const WRAP_UP: Duration = Duration::from_secs(1);
/// Timeout for finishing all work and logging out.
const LEAVE: Duration = Duration::from_secs(10);

/// The configuration of a simulated agent.
pub struct AgentPlan {
    pub agent: String,
    /// The reachable nodes, home site first.
    pub reach: Reach,
    /// The random number generator.
    pub dice: Dice,
}

#[derive(Clone, Debug, PartialEq)]
enum Act {
    Ready,
    OpenMedium(i32),
    LookHome,
    LogOut,
    Do(String, u64, Deed),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Deed {
    Accept,
    Decline,
    Hold,
    Retrieve,
    End,
    Complete,
}

/// A contact assigned to the agent.
#[derive(Clone, Debug)]
struct Work {
    token: u64,
    stage: Stage,
    talk: Duration,
    wrap_up: Duration,
    hold: bool,
    customer_ends: bool,
}

pub struct Agent {
    agent: String,
    reach: Reach,
    /// The site of each endpoint.
    sites: Vec<String>,
    desktop: Desktop,
    work: BTreeMap<String, Work>,
    timeline: Timeline<Act>,
    dice: Dice,
    shared: Arc<SharedState>,
    board: watch::Receiver<Arc<Board>>,
    is_present: bool,
    is_leaving: bool,
    is_gone: bool,
}

impl Agent {
    pub fn new(
        plan: AgentPlan,
        shared: Arc<SharedState>,
        board: watch::Receiver<Arc<Board>>,
    ) -> Self {
        let AgentPlan { agent, reach, dice } = plan;
        let endpoints = reach.nodes();
        Self {
            sites: sites_of(&endpoints),
            desktop: Desktop::new(&agent, endpoints, PATIENCE),
            reach,
            agent,
            work: BTreeMap::new(),
            timeline: Timeline::default(),
            dice,
            shared,
            board,
            is_present: false,
            is_leaving: false,
            is_gone: false,
        }
    }

    /// Runs until the agent logs out at closing time.
    pub async fn run(mut self, mut phase: watch::Receiver<Phase>) {
        let mut leave_by = None;
        while !self.is_gone {
            if leave_by.is_none() && *phase.borrow_and_update() >= Phase::Closing {
                leave_by = Some(Instant::now() + LEAVE);
                self.leave();
            }
            if leave_by.is_some_and(|by| by <= Instant::now()) {
                return;
            }
            tokio::select! {
                news = self.desktop.next() => self.handle_news(news),
                () = self.reach.changed() => self.go_over(),
                () = self.timeline.wait() => {
                    if let Some(act) = self.timeline.due(Instant::now()) {
                        self.act(act);
                    }
                }
                changed = phase.changed(), if leave_by.is_none() => {
                    if changed.is_err() {
                        return;
                    }
                }
                () = tokio::time::sleep_until(leave_by.unwrap_or_else(Instant::now)),
                    if leave_by.is_some() => {}
            }
        }
    }

    /// Switches to a different set of nodes.
    fn go_over(&mut self) {
        // Drain pending events from the old nodes, which belong to a different log.
        while let Some(news) = self.desktop.next().now_or_never() {
            self.handle_news(news);
        }
        let endpoints = self.reach.go_over();
        self.sites = sites_of(&endpoints);
        self.desktop.go_over(endpoints);
    }

    fn note_in(&mut self, after: Duration, act: Act) {
        self.timeline.note(Instant::now() + after, act);
    }

    fn note_between(&mut self, (low, high): (u64, u64), act: Act) {
        let after = self.dice.between(low, high);
        self.note_in(after, act);
    }

    fn ask(&mut self, request: Request) {
        if self.desktop.ask(request).is_none() {
            self.shared
                .trouble(tr!("the desktop of {agent} has too much to do", agent = self.agent));
        }
    }

    // -- Agent actions ----------------------------------------------------------------------------

    fn act(&mut self, act: Act) {
        match act {
            Act::Ready => self.ask(Request::Ready(Ready {})),
            Act::OpenMedium(medium) => self.ask(Request::OpenMedium(medium)),
            Act::LookHome => self.look_home(),
            Act::LogOut => self.log_out_if_free(),
            Act::Do(contact, token, deed) => self.take_on(contact, token, deed),
        }
    }

    fn take_on(&mut self, contact: String, token: u64, deed: Deed) {
        let Some(work) = self.work.get(&contact).filter(|work| work.token == token) else { return };
        // The offer or conversation for which the action was scheduled may have ended.
        let fits = match deed {
            Deed::Accept | Deed::Decline => work.stage == Stage::Offered,
            Deed::Hold => work.stage == Stage::Connected,
            Deed::Retrieve => work.stage == Stage::Held,
            Deed::End => matches!(work.stage, Stage::Connected | Stage::Held),
            Deed::Complete => {
                matches!(work.stage, Stage::Connected | Stage::Held | Stage::WrapUp)
            }
        };
        if !fits {
            return;
        }
        let command = match deed {
            Deed::Accept => Command::Accept(Accept { contact, token }),
            Deed::Decline => Command::Decline(Decline { contact, token }),
            Deed::Hold => Command::Hold(Hold { contact, token }),
            Deed::Retrieve => Command::Retrieve(Retrieve { contact, token }),
            Deed::End => Command::End(End { contact, token }),
            Deed::Complete => {
                let disposition = Some("done".to_owned());
                Command::Complete(Complete { contact, token, disposition, resolved: Some(true) })
            }
        };
        self.ask(Request::Work(stored::WorkCommand { command: Some(command) }));
    }

    /// Schedules the next action for a contact whose state has changed.
    fn plan(&mut self, contact: &str) {
        let Some(work) = self.work.get(contact).cloned() else { return };
        let token = work.token;
        let act = |deed| Act::Do(contact.to_owned(), token, deed);
        if self.is_leaving {
            return self.let_go(contact);
        }
        match work.stage {
            Stage::Offered => {
                let chance = self.dice.unit();
                if chance < LETS_RING {
                    return;
                }
                let declines = chance < LETS_RING + DECLINES;
                let deed = if declines { Deed::Decline } else { Deed::Accept };
                self.note_between(ANSWER_MS, act(deed));
            }
            Stage::Connected => {
                let late = if work.customer_ends { CUSTOMER_LATE } else { Duration::ZERO };
                self.note_in(work.talk + late, act(Deed::End));
                if work.hold {
                    self.note_in(work.talk / 3, act(Deed::Hold));
                    self.note_in(work.talk * 2 / 3, act(Deed::Retrieve));
                }
            }
            Stage::WrapUp => self.note_in(work.wrap_up, act(Deed::Complete)),
            Stage::Unspecified | Stage::Accepted | Stage::Held => {}
        }
    }

    /// Completes what work it can at closing time. The rest is requeued on logout.
    fn leave(&mut self) {
        self.is_leaving = true;
        self.timeline.clear();
        for contact in self.work.keys().cloned().collect::<Vec<_>>() {
            self.let_go(&contact);
        }
        self.log_out_if_free();
    }

    fn let_go(&mut self, contact: &str) {
        let Some(work) = self.work.get(contact) else { return };
        if matches!(work.stage, Stage::Connected | Stage::Held | Stage::WrapUp) {
            self.take_on(contact.to_owned(), work.token, Deed::Complete);
        }
    }

    fn log_out_if_free(&mut self) {
        let is_free = |work: &Work| matches!(work.stage, Stage::Offered | Stage::Accepted);
        if self.is_leaving && self.work.values().all(is_free) && self.desktop.endpoint().is_some() {
            self.ask(Request::LogOut(LogOut {}));
        }
    }

    // -- Home -----------------------------------------------------------------------------------------

    fn is_away(&self) -> bool {
        let endpoint = self.desktop.endpoint();
        endpoint.is_some_and(|endpoint| self.sites.get(endpoint) != self.sites.first())
    }

    /// Moves the agent back to the home site between contacts, once that site is in service again.
    fn look_home(&mut self) {
        if self.is_leaving || !self.is_away() {
            return;
        }
        let home = self.sites.first().cloned().unwrap_or_default();
        if self.work.is_empty() && self.board.borrow().is_in_service(&home) {
            let nodes = self.sites.iter().take_while(|site| **site == home).count();
            let which = (self.dice.unit() * nodes as f64) as usize;
            self.desktop.move_to(which.min(nodes.saturating_sub(1)));
        }
        self.note_in(LOOK_HOME, Act::LookHome);
    }

    // -- Cluster events ---------------------------------------------------------------------------

    fn handle_news(&mut self, news: DesktopNews) {
        match news {
            DesktopNews::Opened { index, all, .. } => self.opened(self.reach.index(index), all),
            DesktopNews::Changed { index, item } => {
                let index = self.reach.index(index);
                self.still_has(index);
                self.changed(index, item);
            }
            DesktopNews::Gone { index, gone } => {
                // Other contacts may be reported gone next, so do not record them in the ledger
                // here.
                self.shared.failovers.saw(self.reach.index(index));
                if self.work.get(&gone.contact).is_some_and(|work| work.token == gone.token) {
                    self.work.remove(&gone.contact);
                }
                self.log_out_if_free();
            }
            DesktopNews::Standing { index, standing } => {
                self.still_has(self.reach.index(index));
                self.stands(&standing);
            }
            DesktopNews::Answered { request, result, .. } => self.answered(request, result),
            DesktopNews::Broken { endpoint, why } => {
                let (who, why) = (&self.agent, received(&why));
                self.shared.trouble(tr!("{who} at {endpoint}: {why}", who, endpoint, why));
            }
            DesktopNews::Over { why: Why::LoggedOut, .. } if self.is_leaving => self.is_gone = true,
            // Ended by a supervisor, or by an earlier login of this desktop that had timed out.
            DesktopNews::Over { .. } => self.desktop.reopen(),
        }
    }

    /// Records in the ledger every contact the agent still holds. A session reports removed
    /// contacts first, so the rest are still held at `index`.
    fn still_has(&self, index: u64) {
        self.shared.failovers.saw(index);
        for (contact, work) in &self.work {
            self.shared.ledger.had(contact, work.token, index);
        }
    }

    fn opened(&mut self, index: u64, all: Opened) {
        if !self.is_present {
            self.is_present = true;
            self.shared.is_present();
        }
        self.shared.failovers.saw(index);
        let listed: BTreeMap<_, _> =
            all.items.iter().map(|item| (item.contact.clone(), item.token)).collect();
        self.work.retain(|contact, work| listed.get(contact) == Some(&work.token));
        for item in all.items {
            self.changed(index, item);
        }
        if let Some(standing) = all.standing {
            self.stands(&standing);
        }
        if self.is_away() && !self.timeline.any(|act| *act == Act::LookHome) {
            self.note_in(LOOK_HOME, Act::LookHome);
        }
        self.log_out_if_free();
    }

    fn changed(&mut self, index: u64, item: Item) {
        self.shared.ledger.had(&item.contact, item.token, index);
        let stage = item.stage();
        let known = self.work.get(&item.contact);
        if known.is_some_and(|work| work.token == item.token && work.stage == stage) {
            return;
        }
        let is_new = known.is_none_or(|work| work.token != item.token);
        let contact = item.contact.clone();
        if is_new && stage == Stage::Offered {
            self.offered(&contact, index);
        }
        let auto_answer = item.auto_answer;
        let work = match known {
            Some(work) if !is_new => Work { stage, ..work.clone() },
            _ => work_of(item, stage),
        };
        let token = work.token;
        let was_held = known.is_some_and(|work| work.stage == Stage::Held);
        self.work.insert(contact.clone(), work);
        if is_new && stage == Stage::Held {
            // The session that put the contact on hold is gone.
            self.note_in(AGAIN, Act::Do(contact.clone(), token, Deed::Retrieve));
            self.note_in(AGAIN + TALK, Act::Do(contact.clone(), token, Deed::End));
        }
        match (stage, auto_answer) {
            (Stage::Offered, true) => self.take_on(contact, token, Deed::Accept),
            // The next action was already scheduled on connection.
            (Stage::Connected, _) if was_held => {}
            _ => self.plan(&contact),
        }
        self.log_out_if_free();
    }

    fn offered(&self, contact: &str, index: u64) {
        let site = self.desktop.endpoint().and_then(|endpoint| self.sites.get(endpoint));
        let anchor = self.shared.ledger.site(contact);
        if let (Some(site), Some(anchor)) = (site, anchor) {
            self.shared.failovers.offered(site, &anchor, index);
        }
    }

    fn stands(&mut self, standing: &Standing) {
        if self.is_leaving {
            return;
        }
        let presence = standing.presence.as_ref().and_then(|presence| presence.presence.as_ref());
        if let Some(Presence::NotReady(why)) = presence
            && !self.timeline.any(|act| *act == Act::Ready)
        {
            match &why.reason {
                Some(Reason::LoggedIn(_)) => self.note_between(READY_MS, Act::Ready),
                Some(Reason::Rona(_) | Reason::PhoneOff(_)) => {
                    self.note_between(BACK_MS, Act::Ready);
                }
                Some(Reason::Said(_)) => self.note_between(BREAK_MS, Act::Ready),
                // Ended by the supervisor or by the end of the agent's other call.
                Some(Reason::Supervisor(_) | Reason::OtherCall(_)) | None => {}
            }
        }
        for medium in &standing.closed_media {
            let act = Act::OpenMedium(*medium);
            if !self.timeline.any(|noted| *noted == act) {
                self.note_between(BACK_MS, act);
            }
        }
    }

    fn answered(&mut self, request: Request, result: Result<Committed, ClientError>) {
        let index = match &result {
            Ok(done) => Some(self.reach.index(done.index)),
            Err(_) => None,
        };
        self.shared.failovers.saw(index.unwrap_or(0));
        let Request::Work(stored::WorkCommand { command: Some(command) }) = request else {
            if let (Request::LogOut(_), Err(_)) = (&request, &result)
                && self.is_leaving
            {
                // Finish any remaining contacts first.
                for contact in self.work.keys().cloned().collect::<Vec<_>>() {
                    self.let_go(&contact);
                }
                // If there are none, only the response was lost.
                self.note_in(AGAIN, Act::LogOut);
            }
            return;
        };
        let (contact, token) = match &command {
            Command::Accept(c) => (&c.contact, c.token),
            Command::Hold(c) => (&c.contact, c.token),
            Command::Retrieve(c) => (&c.contact, c.token),
            Command::End(c) => (&c.contact, c.token),
            Command::Complete(c) => (&c.contact, c.token),
            // A retry may be answered after another agent has received the contact.
            Command::Decline(_) => return,
            _ => return,
        };
        match index {
            Some(index) => self.shared.ledger.had(contact, token, index),
            None => {
                // If the contact has moved on, an event will report it. Otherwise, retry the
                // command.
                let contact = contact.clone();
                if self.work.get(&contact).is_some_and(|work| work.token == token) {
                    let deed = match command {
                        Command::Accept(_) => Deed::Accept,
                        Command::Complete(_) => Deed::Complete,
                        Command::Retrieve(_) => Deed::Retrieve,
                        Command::End(_) => Deed::End,
                        // A failed hold is not retried; the conversation continues.
                        _ => return,
                    };
                    self.note_in(AGAIN, Act::Do(contact, token, deed));
                }
                return;
            }
        }
        if matches!(command, Command::Complete(_)) && !self.is_leaving && self.dice.happens(BREAKS)
        {
            self.ask(Request::NotReady(NotReady { reason: "coffee".to_owned() }));
        }
    }
}

fn sites_of(endpoints: &[Endpoint]) -> Vec<String> {
    endpoints.iter().map(|endpoint| endpoint.site.clone()).collect()
}

fn work_of(item: Item, stage: Stage) -> Work {
    // Treat undecodable attributes as missing.
    let attributes = stored::Attributes::decode(item.attributes).unwrap_or_default().items;
    let value = |name: &str| {
        let found = attributes.iter().find(|attribute| attribute.name == name);
        found.map(|attribute| attribute.value.as_str())
    };
    let ms = |name, default| {
        let ms = value(name).and_then(|value| value.parse().ok());
        ms.map_or(default, Duration::from_millis)
    };
    Work {
        token: item.token,
        stage,
        talk: ms(TALK_MS, TALK),
        wrap_up: ms(WRAP_UP_MS, WRAP_UP),
        hold: value(HOLD).is_some(),
        customer_ends: value(CUSTOMER_ENDS).is_some(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn desk() -> Agent {
        let reach = Reach::new("kyiv", Vec::new(), watch::channel(None).1);
        let plan = AgentPlan { agent: "olena".into(), reach, dice: Dice::new(1, 1) };
        let (_, board) = watch::channel(Arc::default());
        Agent::new(plan, Arc::default(), board)
    }

    fn in_conversation() -> Agent {
        let item = Item { contact: "c1".into(), token: 7, ..Default::default() };
        let mut desk = desk();
        desk.work.insert("c1".into(), work_of(item, Stage::Connected));
        desk
    }

    fn nothing_came_of(desk: &mut Agent, request: Request) {
        desk.answered(request, Err(ClientError::Unknown { last: "no answer".into() }));
    }

    fn work(command: Command) -> Request {
        Request::Work(stored::WorkCommand { command: Some(command) })
    }

    #[test]
    fn failed_logout_is_retried_at_closing_time() {
        let mut desk = desk();
        nothing_came_of(&mut desk, Request::LogOut(LogOut {}));
        assert!(!desk.timeline.any(|_| true), "it is not closing time");
        desk.leave();
        nothing_came_of(&mut desk, Request::LogOut(LogOut {}));
        assert!(desk.timeline.any(|act| *act == Act::LogOut));
    }

    #[test]
    fn failed_hold_is_not_retried() {
        let mut desk = in_conversation();
        let hold = Command::Hold(Hold { contact: "c1".into(), token: 7 });
        nothing_came_of(&mut desk, work(hold));
        assert!(!desk.timeline.any(|_| true));
    }

    #[test]
    fn failed_end_is_retried() {
        let mut desk = in_conversation();
        let end = Command::End(End { contact: "c1".into(), token: 7 });
        nothing_came_of(&mut desk, work(end));
        assert!(desk.timeline.any(|act| *act == Act::Do("c1".into(), 7, Deed::End)));
    }
}
