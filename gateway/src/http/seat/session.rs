//! The sessions of agents, each with the event stream of a page.
//!
//! ```text
//!  a node ⇄ desktop ⇄ [Desk], a task ── the latest state ──▶ [PageStream], the body of an answer ──▶ the page
//!                         ▲ acts
//! ```
//! A session begins with the first stream, and goes on for a while after the last one broke: a page that is loaded
//! again finds it as it was. A page that reads slowly gets the latest state only, and nothing waits for it.
//!
//! When a gateway is silent, its pages go on at that of another city. It may only be cut off, and must not take their
//! agents back later. So it opens a session when a page has just been loaded. If one breaks, or a page comes back that
//! had one, it looks first whether the agent has another by now: somebody may have worked elsewhere while a laptop slept.
//! When nobody tells, the stream ends with `cut-off`, and the page goes on elsewhere.
//!
//! While the city is cut off from the others, its agents work on the island, as its callers do. Their sessions go over with all
//! acts that have no outcome.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ssh_key::PublicKey;
use client::islands::Side;
use client::{ClientError, Committed, Desktop, DesktopNews, SessionSecret};
use futures::future::BoxFuture;
use futures::{FutureExt, stream};
use hyper::Response;
use hyper::body::Bytes;
use proto::api::v1::desktop_event::Why;
use proto::api::v1::desktop_request::{LogOut, Request};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until};

use super::calls::session_of;
use super::state::State;
use crate::http::answer::{Body, event_stream};
use crate::http::limits::Share;
use crate::http::nodes::{Lane, Nodes};
use crate::http::permits::Permit;
use crate::http::problem::Problem;
use crate::http::views::{now_ms, time};
use crate::nodes::Outages;

/// Time for which a session continues without a page.
const LINGER: Duration = Duration::from_secs(10);
/// The interval of signs of life. A page goes elsewhere after three of them.
const BEAT_EVERY: Duration = Duration::from_millis(500);
/// How long sessions may be opened after a page has connected, or after a look for the agent.
const OPENED_WITHIN: Duration = Duration::from_secs(5);
/// The time for the cluster to tell where an agent is.
const LOOK_WITHIN: Duration = Duration::from_secs(2);
/// The same on an island: nobody else can tell before the city goes over to another side, which it does by then.
const LOOK_ON_ISLAND_WITHIN: Duration = Duration::from_secs(90);
/// The timeout of an act, long enough for an election.
const PATIENCE: Duration = Duration::from_secs(5);
/// Acts and pages that wait for one session.
const ORDERS_MAX: usize = 32;
/// Attempts to find a session that does not end at the same moment.
const TRIES: usize = 3;

type Outcome = Result<Committed, ClientError>;

/// A request of a page to its session.
enum Order {
    /// A page has connected, which has shown this session before. None: it has just been loaded.
    Connect(Option<u64>, oneshot::Sender<PageStream>),
    /// Does something for the agent, unless it is too late for it then.
    Do(Box<Request>, Option<Instant>, oneshot::Sender<Outcome>),
    /// Logs the agent out, who signs out.
    SignOut(oneshot::Sender<Outcome>),
}

/// The sessions at this gateway, by the person's own.
#[derive(Default)]
pub(in crate::http) struct Desks(Mutex<HashMap<PublicKey, mpsc::Sender<Order>>>);

impl Desks {
    fn all(&self) -> MutexGuard<'_, HashMap<PublicKey, mpsc::Sender<Order>>> {
        // Each change is one insertion or removal.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Connects a page with the session of its agent, which begins if there is none. `before` is the number of the session that
    /// the page had before.
    pub(super) async fn connect(
        self: &Arc<Self>,
        nodes: &Arc<Nodes>,
        agent: &str,
        secret: &SessionSecret,
        before: Option<u64>,
    ) -> Result<PageStream, Problem> {
        for _ in 0..TRIES {
            let desk = self.desk(nodes, agent, secret)?;
            let (reply, page_stream) = oneshot::channel();
            if desk.send(Order::Connect(before, reply)).await.is_ok()
                && let Ok(page_stream) = page_stream.await
            {
                return Ok(page_stream);
            }
        }
        Err(Problem::unavailable())
    }

    /// The session of an agent. One that has ended is replaced.
    fn desk(
        self: &Arc<Self>,
        nodes: &Arc<Nodes>,
        agent: &str,
        secret: &SessionSecret,
    ) -> Result<mpsc::Sender<Order>, ClientError> {
        let key = secret.public();
        let mut all = self.all();
        if let Some(desk) = all.get(&key).filter(|desk| !desk.is_closed()) {
            return Ok(desk.clone());
        }
        let desk = Desk::new(nodes.clone(), agent, secret.clone())?;
        let (orders, ordered) = mpsc::channel(ORDERS_MAX);
        all.insert(key.clone(), orders.clone());
        let desks = self.clone();
        tokio::spawn(async move {
            desk.run(ordered).await;
            let mut all = desks.all();
            // The agent may have another one by now.
            if all.get(&key).is_some_and(mpsc::Sender::is_closed) {
                all.remove(&key);
            }
        });
        Ok(orders)
    }

    /// Does something for an agent, until `ends` at the latest. None: there is no session.
    pub(super) async fn act(
        &self,
        key: &PublicKey,
        request: Request,
        ends: Option<Instant>,
    ) -> Option<Outcome> {
        self.order(key, |reply| Order::Do(Box::new(request), ends, reply)).await
    }

    /// Logs an agent out who signs out. None: there is no session.
    pub(super) async fn sign_out(&self, key: &PublicKey) -> Option<Outcome> {
        self.order(key, Order::SignOut).await
    }

    async fn order(
        &self,
        key: &PublicKey,
        order: impl FnOnce(oneshot::Sender<Outcome>) -> Order,
    ) -> Option<Outcome> {
        let desk = self.all().get(key).cloned()?;
        let (reply, outcome) = oneshot::channel();
        desk.send(order(reply)).await.ok()?;
        Some(outcome.await.unwrap_or_else(|_| {
            Err(ClientError::Unknown { last: "the session has ended meanwhile".to_owned() })
        }))
    }
}

/// The state that the pages of a session show.
#[derive(Clone)]
struct Shown {
    /// The number of the page that has connected last. The streams of the others end.
    page: u64,
    what: What,
}

#[derive(Clone)]
enum What {
    /// The session is being opened.
    Nothing,
    State(Bytes),
    /// The session broke, and no node opens another one. The page goes on elsewhere.
    Broken,
    /// The session is over, for this reason. `by` is who has logged the agent out.
    Over {
        why: &'static str,
        by: Option<String>,
    },
}

/// An act without an outcome.
struct Asked {
    reply: oneshot::Sender<Outcome>,
    /// When it is too late for it. None: the desktop's patience decides.
    ends: Option<Instant>,
}

struct Desk {
    nodes: Arc<Nodes>,
    lane: Arc<Lane>,
    agent: String,
    secret: SessionSecret,
    desktop: Desktop,
    /// None: no session is open.
    state: Option<State>,
    /// The city of the node that has the session.
    through: Option<String>,
    outages: watch::Receiver<Outages>,
    side: watch::Receiver<Side>,
    /// The number of the last session.
    epoch: u64,
    /// Whether there is no session, and none may be opened yet.
    is_broken: bool,
    /// Looks whether the agent may have another session. None: nobody tells.
    look: Option<BoxFuture<'static, Option<bool>>>,
    /// Acts without an outcome, by their tags.
    acts: HashMap<u64, Asked>,
    /// Whether the agent is being logged out for signing out.
    signs_out: bool,
    pages: u64,
    shown: watch::Sender<Shown>,
    /// Sessions may be opened until then.
    opens_until: Instant,
    /// The end of the session, if no page connects. None: one is connected.
    ends: Option<Instant>,
}

fn desktop(agent: &str, secret: &SessionSecret, lane: &Lane) -> Desktop {
    Desktop::new(agent, lane.endpoints.clone(), PATIENCE)
        .signed_in(secret.clone())
        .with_placement(lane.placement.clone())
}

impl Desk {
    fn new(nodes: Arc<Nodes>, agent: &str, secret: SessionSecret) -> Result<Self, ClientError> {
        let (side, lane) = (nodes.side(), nodes.lane()?);
        let now = Instant::now();
        Ok(Self {
            desktop: desktop(agent, &secret, &lane),
            outages: nodes.outages(),
            side,
            nodes,
            lane,
            agent: agent.to_owned(),
            secret,
            state: None,
            through: None,
            epoch: 0,
            is_broken: true,
            look: None,
            acts: HashMap::new(),
            signs_out: false,
            pages: 0,
            shown: watch::Sender::new(Shown { page: 0, what: What::Nothing }),
            opens_until: now + OPENED_WITHIN,
            ends: Some(now + LINGER),
        })
    }

    async fn run(mut self, mut orders: mpsc::Receiver<Order>) {
        loop {
            let ends = self.ends;
            let late = self.drop_late(Instant::now());
            tokio::select! {
                order = orders.recv() => match order {
                    Some(order) => self.take(order),
                    None => return,
                },
                news = self.desktop.next(), if !self.is_broken => if !self.handle_news(news) { return },
                is_free = looked(&mut self.look) => if !self.judge(is_free) { return },
                Ok(()) = self.outages.changed() => if self.state.is_some() { self.show() },
                Ok(()) = self.side.changed() => self.go_over(),
                () = sleep_until(late.unwrap_or_else(Instant::now)), if late.is_some() => {}
                () = self.shown.closed(), if ends.is_none() => {
                    self.ends = Some(Instant::now() + LINGER);
                }
                () = sleep_until(ends.unwrap_or_else(Instant::now)), if ends.is_some() => return,
            }
        }
    }

    // -- Pages ----------------------------------------------------------------------------------------

    fn take(&mut self, order: Order) {
        match order {
            Order::Connect(before, reply) => {
                let page_stream = self.connect(before);
                // An error means that the page has left already.
                let _ = reply.send(page_stream);
            }
            Order::Do(request, ends, reply) => self.ask(*request, Asked { reply, ends }),
            Order::SignOut(reply) => {
                self.signs_out = true;
                self.ask(Request::LogOut(LogOut {}), Asked { reply, ends: None });
            }
        }
    }

    fn connect(&mut self, before: Option<u64>) -> PageStream {
        self.pages += 1;
        self.opens_until = Instant::now() + OPENED_WITHIN;
        self.ends = None;
        self.look = None;
        match before {
            _ if !self.is_broken => {}
            Some(before) => {
                // This gateway may have opened a later one for the same page.
                self.epoch = self.epoch.max(before);
                self.look_for_agent();
            }
            None => {
                self.is_broken = false;
                self.move_on();
            }
        }
        let shown = self.shown.subscribe();
        self.show();
        PageStream {
            shown,
            page: self.pages,
            beats_at: Instant::now(),
            is_first: true,
            is_over: false,
        }
    }

    /// Moves to the cluster's current nodes, as all old ones may be gone. Acts without an outcome stay with
    /// the old ones. If the nodes are the same, the desktop stays: it knows which of them were silent.
    fn move_on(&mut self) {
        if self.desktop.pending() == 0
            && let Ok(lane) = self.nodes.lane()
            && !lane.has_nodes_of(&self.lane)
        {
            self.desktop = desktop(&self.agent, &self.secret, &lane);
            self.lane = lane;
        }
    }

    /// Goes over to an island, or back to the cluster. The page shows what it has until a session is open there.
    fn go_over(&mut self) {
        let Ok(lane) = self.nodes.lane() else { return };
        self.desktop.go_over(lane.endpoints.clone());
        (self.lane, self.state, self.is_broken) = (lane, None, true);
        if self.ends.is_none() {
            self.look_for_agent();
        }
    }

    fn ask(&mut self, request: Request, asked: Asked) {
        let Some(tag) = self.desktop.ask(request) else {
            let last = "too many acts have no outcome yet".to_owned();
            // An error means that the page has left already.
            let _ = asked.reply.send(Err(ClientError::Unavailable { within: PATIENCE, last }));
            return;
        };
        self.acts.insert(tag, asked);
    }

    /// Gives up acts that nobody wants any more, also while no session is open. Returns when the next one is late.
    fn drop_late(&mut self, now: Instant) -> Option<Instant> {
        let is_late = |asked: &Asked| asked.ends.is_some_and(|ends| ends <= now);
        for (tag, asked) in self.acts.extract_if(|_, asked| is_late(asked)) {
            if let Some(outcome) = self.desktop.give_up(tag) {
                // An error means that the page has left.
                let _ = asked.reply.send(outcome);
            }
        }
        self.acts.values().filter_map(|asked| asked.ends).min()
    }

    /// Sends the present state, and how the cities are.
    fn show(&self) {
        self.tell(match &self.state {
            Some(state) => {
                let mut state = state.json();
                state["through"] = json!(self.through);
                state["island"] = json!(self.nodes.is_island().then(|| self.nodes.site()));
                state["outages"] = json!(*self.outages.borrow());
                What::State(event("state", &state))
            }
            None => What::Nothing,
        });
    }

    fn tell(&self, what: What) {
        self.shown.send_replace(Shown { page: self.pages, what });
    }

    // -- The cluster ----------------------------------------------------------------------------------

    /// False: the session is over.
    fn handle_news(&mut self, news: DesktopNews) -> bool {
        match news {
            DesktopNews::Opened { all, endpoint, .. } => {
                self.epoch = all.epoch;
                self.through = self.lane.endpoints.get(endpoint).map(|node| node.site.clone());
                self.state = Some(State::new(all));
            }
            DesktopNews::Changed { item, .. } => self.change(|state| state.change(item)),
            DesktopNews::Gone { gone, .. } => self.change(|state| state.remove(&gone)),
            DesktopNews::Standing { standing, .. } => self.change(|state| state.stand(standing)),
            DesktopNews::Answered { tag, request, result } => {
                if matches!(request, Request::LogOut(_)) && result.is_err() {
                    self.signs_out = false;
                }
                if let Some(asked) = self.acts.remove(&tag) {
                    // An error means that the page has left.
                    let _ = asked.reply.send(result);
                }
                return true;
            }
            DesktopNews::Broken { endpoint, why } => {
                tracing::debug!(agent = self.agent, endpoint, why, "a page's session broke");
                self.broke();
                return true;
            }
            DesktopNews::Over { why, by } => {
                tracing::debug!(agent = self.agent, why = why.as_str_name(), "a session is over");
                self.tell(What::Over { why: reason(why, self.signs_out), by });
                return false;
            }
        }
        self.show();
        true
    }

    fn change(&mut self, change: impl FnOnce(&mut State)) {
        // Changes come behind `Opened` only.
        if let Some(state) = &mut self.state {
            change(state);
        }
    }

    fn broke(&mut self) {
        let was_open = self.state.take().is_some();
        if self.ends.is_none() && Instant::now() < self.opens_until {
            // Another node may open one.
            return;
        }
        self.is_broken = true;
        if self.ends.is_none() && (was_open || self.nodes.is_island()) {
            self.look_for_agent();
        } else {
            self.tell(What::Broken);
        }
    }

    /// Begins to look whether the agent has another session than the last one here.
    fn look_for_agent(&mut self) {
        let within = if self.nodes.is_island() { LOOK_ON_ISLAND_WITHIN } else { LOOK_WITHIN };
        let client = self.nodes.client_of_people(Share::Writes).within(within);
        let (agent, epoch) = (self.agent.clone(), self.epoch);
        let look = async move {
            let now = session_of(&client, &agent).await.ok()?;
            // An island may have handed its sessions back, or not yet.
            Some(now.is_none_or(|now| now <= epoch))
        };
        self.look = Some(look.boxed());
    }

    /// Opens another session, unless the agent has one elsewhere. False: this one is over.
    fn judge(&mut self, is_free: Option<bool>) -> bool {
        self.look = None;
        match is_free {
            Some(true) if self.ends.is_none() => {
                self.is_broken = false;
                self.opens_until = Instant::now() + OPENED_WITHIN;
                self.move_on();
            }
            Some(false) => {
                self.tell(What::Over { why: reason(Why::TakenOver, false), by: None });
            }
            Some(true) | None => self.tell(What::Broken),
        }
        is_free != Some(false)
    }
}

async fn looked(look: &mut Option<BoxFuture<'static, Option<bool>>>) -> Option<bool> {
    match look {
        Some(look) => look.as_mut().await,
        None => std::future::pending().await,
    }
}

fn reason(why: Why, signs_out: bool) -> &'static str {
    match why {
        Why::LoggedOut if signs_out => "signed-out",
        Why::LoggedOut => "logged-out",
        Why::TakenOver => "taken-over",
        Why::Unspecified | Why::Forced | Why::Lost | Why::NodeEnding => "forced",
    }
}

/// An event of a stream. JSON has no line breaks of its own.
fn event(name: &str, data: &Value) -> Bytes {
    Bytes::from(format!("event: {name}\ndata: {data}\n\n"))
}

/// The event stream of one page.
pub(in crate::http) struct PageStream {
    shown: watch::Receiver<Shown>,
    page: u64,
    /// The time of the next sign of life.
    beats_at: Instant,
    is_first: bool,
    is_over: bool,
}

impl PageStream {
    /// The answer to the page. `permit` is free when the page has left.
    pub(super) fn answer(self, permit: Permit<PublicKey>) -> Response<Body> {
        event_stream(stream::unfold((self, permit), |(mut page_stream, permit)| async move {
            let event = page_stream.next().await?;
            Some((event, (page_stream, permit)))
        }))
    }

    /// The next event. None: the stream is over.
    async fn next(&mut self) -> Option<Bytes> {
        if self.is_first {
            self.is_first = false;
            return Some(Bytes::from_static(b"retry: 300\n\n"));
        }
        while !self.is_over {
            tokio::select! {
                biased;
                changed = self.shown.changed() => {
                    changed.ok()?;
                    let Shown { page, what } = self.shown.borrow_and_update().clone();
                    let (why, by) = match what {
                        _ if page != self.page => ("taken-over", None),
                        What::Nothing => continue,
                        What::State(state) => return Some(state),
                        What::Broken => {
                            self.is_over = true;
                            return Some(event("cut-off", &json!({})));
                        }
                        What::Over { why, by } => (why, by),
                    };
                    self.is_over = true;
                    return Some(event("over", &json!({ "why": why, "by": by })));
                }
                () = sleep_until(self.beats_at) => {
                    self.beats_at = Instant::now() + BEAT_EVERY;
                    return Some(event("beat", &json!({ "now": time(now_ms()), "drops_late": true })));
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
    use crate::http::seat::tests::node::{Node, secret};

    /// A session at a gateway whose city is on this side.
    async fn desk(side: impl FnOnce(String) -> Side) -> Desk {
        let (_, identity) = Node::start().await;
        // Nobody changes it.
        let (_, side) = watch::channel(side(identity.endpoints[0].clone()));
        let nodes = Arc::new(Nodes::known(identity, PATIENCE, 3).following(side));
        let secret = SessionSecret::parse(&secret("agent")).expect("a secret");
        Desk::new(nodes, "agent", secret).expect("a node")
    }

    fn opened() -> DesktopNews {
        DesktopNews::Opened { index: 1, endpoint: 0, all: Opened::default() }
    }

    fn broken() -> DesktopNews {
        DesktopNews::Broken { endpoint: "a node".into(), why: "it is gone".into() }
    }

    #[tokio::test(start_paused = true)]
    async fn pages_of_an_island_that_is_over_wait_until_their_city_has_gone_over() {
        let island = |address| Side::Island { epoch: 7, site: "kyiv".into(), address };
        let mut desk = desk(island).await;
        let _page = desk.connect(None);
        assert!(desk.handle_news(opened()));
        for _ in 0..2 {
            tokio::time::advance(2 * OPENED_WITHIN).await;
            assert!(desk.handle_news(broken()) && desk.look.is_some(), "no other city knows more");
            assert!(desk.judge(Some(true)));
        }
        assert!(matches!(desk.shown.borrow().what, What::State(_)), "the page shows what it had");
    }

    #[tokio::test(start_paused = true)]
    async fn a_session_that_broke_goes_on_unless_the_agent_is_elsewhere() {
        let mut desk = desk(|_| Side::Cluster).await;
        let mut page = desk.connect(None);
        assert!(desk.handle_news(opened()) && desk.handle_news(broken()));
        assert!(!desk.is_broken, "the page was there a moment ago");

        // It may have gone to another city since.
        tokio::time::advance(2 * OPENED_WITHIN).await;
        assert!(desk.handle_news(opened()) && desk.handle_news(broken()));
        assert!(desk.is_broken && desk.look.is_some());
        assert!(desk.judge(Some(true)) && !desk.is_broken);
        tokio::time::advance(2 * OPENED_WITHIN).await;
        assert!(desk.handle_news(broken()) && desk.look.is_none(), "no node opens another");
        assert_eq!(page.next().await.as_deref(), Some(&b"retry: 300\n\n"[..]));
        assert_eq!(page.next().await, Some(event("cut-off", &json!({}))), "it goes elsewhere");
        assert_eq!(page.next().await, None);

        let mut page = desk.connect(Some(1));
        assert!(desk.is_broken && desk.look.is_some(), "the agent may be elsewhere by now");
        assert!(!desk.judge(Some(false)));
        page.next().await.expect("the first line");
        let over = page.next().await.expect("it is told");
        assert_eq!(over, event("over", &json!({ "why": "taken-over", "by": null })));
    }
}
