//! Load with one session per agent and one ingress stream.
//!
//! In routed mode the ingress enqueues contacts, and the offered agent accepts and completes them
//! immediately. In command mode agents toggle between ready and not ready, each with one command in
//! flight.
//!
//! ```text
//! load ─ orders ─▶ a task for each agent ─ session ─▶ some node
//!      ◀─ reports ┘                          (200 over a connection)
//! ```

use std::collections::{HashMap, HashSet, VecDeque};
use std::time::{Duration, Instant};

use acd::ids::{NodeId, SiteId};
use admin_tui::Failure;
use client::{Client, ClientError, Desktop, DesktopNews, Endpoint, Ingress, IngressNews};
use language::{received, tr};
use proto::api::v1::desktop_event::Stage;
use proto::api::v1::desktop_request::{NotReady, Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as Contact;
use proto::stored::v1::work_command::{Accept, Command as Work, Complete};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::args::Mode;
use super::centre::{DESKTOP_PRINCIPAL, INGRESS_PRINCIPAL, Maker, agent_id, node_of};
use super::drive::{Counts, Load};
use super::failures::{no_result, refused};
use crate::testbed::{Progress, Testbed, cluster_failure};

/// Sessions per connection. A node accepts 256 streams.
const SESSIONS_PER_CONNECTION: u64 = 200;
/// Request timeout.
const PATIENCE: Duration = Duration::from_secs(15);
/// Time without any login after which the run is aborted. Nodes rate-limit logins.
const LOG_IN_STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// A report from a session task.
enum SessionUpdate {
    /// The agent is ready in a newly opened session.
    Ready,
    /// One of the agent's commands was answered.
    Answered { result: Result<(), ClientError>, latency: Duration, over: Option<String> },
    /// The session broke and is being reopened.
    Broken(String),
}

pub(super) struct Sessions {
    edge: Ingress,
    mode: Mode,
    maker: Maker,
    reports: mpsc::UnboundedReceiver<(usize, SessionUpdate)>,
    /// A channel to each agent's task. Each order carries its unit's scheduled start time.
    orders: Vec<mpsc::UnboundedSender<Instant>>,
    /// Agents without a command in flight.
    idle: VecDeque<usize>,
    /// Due units waiting for an idle agent.
    due: VecDeque<Instant>,
    /// Scheduled start times of unfinished contacts.
    contacts: HashMap<String, Instant>,
    /// Scheduled start times of in-flight enqueues, by tag.
    arrivals: HashMap<u64, Instant>,
    counts: Counts,
    /// Testbed index of the node that hosts all sessions. `None` if they are spread.
    pub(super) home: Option<usize>,
    /// Time until all agents were logged in.
    pub(super) log_in: Duration,
    /// Number of sessions that broke after login.
    pub(super) broken: u64,
}

impl Sessions {
    /// Logs all agents in and waits until they are ready.
    ///
    /// Each agent uses its own site's node or, if `but` is set, all use one node other than that
    /// endpoint.
    pub(super) async fn open(
        testbed: &Testbed,
        agents: u64,
        but: Option<usize>,
        mode: Mode,
        maker: Maker,
        progress: &mut Progress<'_>,
    ) -> Result<Self, Failure> {
        let nodes = endpoints(testbed).await?;
        let home = but.and_then(|but| nodes.iter().position(|(_, at)| *at != but));
        let desk = testbed.identity(&principal(DESKTOP_PRINCIPAL)?)?;
        let edge = testbed.identity(&principal(INGRESS_PRINCIPAL)?)?;
        let client = testbed.connect(&edge)?;
        let edge = Ingress::new(INGRESS_PRINCIPAL, by_preference(&client, &nodes, 0), 1, PATIENCE);
        let (to, reports) = mpsc::unbounded_channel();
        let mut orders = Vec::new();
        let mut connections: HashMap<(usize, u64), Client> = HashMap::new();
        let mut at_node = vec![0_u64; nodes.len()];
        let began = Instant::now();
        for number in 0..agents {
            let node = home.unwrap_or_else(|| node_of(number, agents, nodes.len()));
            let group = at_node[node] / SESSIONS_PER_CONNECTION;
            at_node[node] += 1;
            let client = match connections.get(&(node, group)) {
                Some(client) => client.clone(),
                None => {
                    let client = testbed.connect(&desk)?;
                    connections.insert((node, group), client.clone());
                    client
                }
            };
            let agent = agent_id(number).map_err(refused)?;
            let desktop =
                Desktop::new(agent.as_str(), by_preference(&client, &nodes, node), PATIENCE);
            let (order, told) = mpsc::unbounded_channel();
            orders.push(order);
            tokio::spawn(work(number as usize, desktop, told, to.clone()));
        }
        let mut load = Self {
            edge,
            mode,
            maker,
            reports,
            orders,
            idle: (0..agents as usize).collect(),
            due: VecDeque::new(),
            contacts: HashMap::new(),
            arrivals: HashMap::new(),
            counts: Counts::new(),
            home,
            log_in: Duration::ZERO,
            broken: 0,
        };
        load.wait_ready(agents, progress).await?;
        load.log_in = began.elapsed();
        Ok(load)
    }

    async fn wait_ready(
        &mut self,
        agents: u64,
        progress: &mut Progress<'_>,
    ) -> Result<(), Failure> {
        let mut missing: HashSet<usize> = (0..agents as usize).collect();
        let mut last = tr!("bench-no-logins").to_owned();
        while !missing.is_empty() {
            match timeout(LOG_IN_STALL_TIMEOUT, self.reports.recv()).await {
                Ok(Some((agent, SessionUpdate::Ready))) => {
                    missing.remove(&agent);
                }
                Ok(Some((_, SessionUpdate::Broken(why)))) => last = received(&why).into_owned(),
                Ok(Some((_, SessionUpdate::Answered { result, .. }))) => {
                    if let Err(error) = result {
                        last = received(&error.to_string()).into_owned();
                    }
                }
                Ok(None) | Err(_) => {
                    let ready = agents - missing.len() as u64;
                    return Err(no_result(tr!("bench-login-incomplete", ready, agents, last)));
                }
            }
            progress.show(|| {
                let ready = agents - missing.len() as u64;
                tr!("bench-progress-logins", ready, agents)
            });
        }
        Ok(())
    }

    /// Waits until all agents of a killed node are ready on other nodes. Returns the elapsed time.
    pub(super) async fn wait_for_reconnect(
        &mut self,
        agents: u64,
        progress: &mut Progress<'_>,
    ) -> Result<Duration, Failure> {
        let killed = Instant::now();
        self.wait_ready(agents, progress).await?;
        Ok(killed.elapsed())
    }

    fn on_session_update(&mut self, agent: usize, report: SessionUpdate) -> u64 {
        match report {
            SessionUpdate::Ready => 0,
            SessionUpdate::Broken(_) => {
                self.broken += 1;
                0
            }
            SessionUpdate::Answered { result, latency, over } => {
                let committed = result.is_ok();
                self.counts.result(result, latency);
                match self.mode {
                    Mode::Commands => {
                        match self.due.pop_front() {
                            Some(due) => self.order(agent, due),
                            None => self.idle.push_back(agent),
                        }
                        1
                    }
                    Mode::Routed => {
                        let Some(due) = over.and_then(|contact| self.contacts.remove(&contact))
                        else {
                            return 0;
                        };
                        if committed {
                            self.counts.routed.add(due.elapsed());
                        }
                        1
                    }
                }
            }
        }
    }

    fn order(&mut self, agent: usize, due: Instant) {
        // Cannot fail: the task runs until the process exits.
        let _ = self.orders[agent].send(due);
    }

    fn on_ingress_event(&mut self, news: IngressNews) -> u64 {
        let IngressNews::Answered { tag, command, result } = news else { return 0 };
        let Some(due) = self.arrivals.remove(&tag) else { return 0 };
        let failed = result.is_err();
        self.counts.result(result.map(drop), due.elapsed());
        match command {
            // The contact was not enqueued.
            Contact::Enqueue(enqueue) if failed => {
                self.edge.forget(&enqueue.contact);
                u64::from(self.contacts.remove(&enqueue.contact).is_some())
            }
            _ => 0,
        }
    }
}

impl Load for Sessions {
    fn begin(&mut self, due: Instant) {
        match self.mode {
            Mode::Commands => match self.idle.pop_front() {
                Some(agent) => self.order(agent, due),
                None => self.due.push_back(due),
            },
            Mode::Routed => {
                let enqueue = self.maker.contact();
                let contact = enqueue.contact.clone();
                self.counts.contacts += 1;
                self.contacts.insert(contact, due);
                if let Some(tag) = self.edge.ask(Contact::Enqueue(enqueue)) {
                    self.arrivals.insert(tag, due);
                }
            }
        }
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        Ok(())
    }

    async fn next(&mut self) -> Result<u64, Failure> {
        tokio::select! {
            news = self.edge.next() => Ok(self.on_ingress_event(news)),
            report = self.reports.recv() => match report {
                Some((agent, report)) => {
                    let mut done = self.on_session_update(agent, report);
                    while let Ok((agent, report)) = self.reports.try_recv() {
                        done += self.on_session_update(agent, report);
                    }
                    Ok(done)
                }
                None => Err(no_result(tr!("bench-sessions-ended").to_owned())),
            },
        }
    }

    fn counts(&mut self) -> &mut Counts {
        &mut self.counts
    }
}

impl Counts {
    fn result(&mut self, result: Result<(), ClientError>, latency: Duration) {
        match result {
            Ok(()) => {
                self.committed += 1;
                self.commands.add(latency);
            }
            Err(ClientError::Refused { code, .. }) => *self.refused.entry(code).or_default() += 1,
            Err(ClientError::NotPermitted { .. }) => {
                *self.refused.entry("not-permitted".to_owned()).or_default() += 1;
            }
            Err(ClientError::Unavailable { .. }) => self.unavailable += 1,
            Err(_) => self.unknown += 1,
        }
    }
}

/// Runs one agent: goes ready, accepts and completes every offer, and toggles readiness on each
/// order.
async fn work(
    number: usize,
    mut desktop: Desktop,
    mut orders: mpsc::UnboundedReceiver<Instant>,
    to: mpsc::UnboundedSender<(usize, SessionUpdate)>,
) {
    // In-flight requests, each with its send time and the contact it completes.
    let mut asked: HashMap<u64, (Instant, Option<String>)> = HashMap::new();
    let mut is_ready = false;
    loop {
        let news = tokio::select! {
            news = desktop.next() => news,
            order = orders.recv() => {
                let Some(due) = order else { return };
                let request = match is_ready {
                    true => Request::NotReady(NotReady { reason: "benchmark".to_owned() }),
                    false => Request::Ready(Ready {}),
                };
                is_ready = !is_ready;
                if let Some(tag) = desktop.ask(request) {
                    asked.insert(tag, (due, None));
                }
                continue;
            }
        };
        let report = match news {
            DesktopNews::Opened { all, .. } => {
                is_ready = true;
                desktop.ask(Request::Ready(Ready {}));
                for item in all.items {
                    on_offer(&mut desktop, &mut asked, item);
                }
                continue;
            }
            DesktopNews::Changed { item, .. } => {
                on_offer(&mut desktop, &mut asked, item);
                continue;
            }
            DesktopNews::Answered { tag, request, result } => match asked.remove(&tag) {
                Some((since, over)) => {
                    if let (
                        Ok(_),
                        Request::Work(stored::WorkCommand {
                            command: Some(Work::Accept(accepted)),
                        }),
                    ) = (&result, request)
                    {
                        let Accept { contact, token } = accepted;
                        let complete =
                            Complete { contact: contact.clone(), token, ..Default::default() };
                        ask(&mut desktop, &mut asked, Work::Complete(complete), Some(contact));
                    }
                    let latency = since.elapsed();
                    SessionUpdate::Answered { result: result.map(drop), latency, over }
                }
                None => match result {
                    Ok(_) => SessionUpdate::Ready,
                    Err(error) => SessionUpdate::Broken(error.to_string()),
                },
            },
            DesktopNews::Broken { endpoint, why } => {
                SessionUpdate::Broken(format!("{endpoint}: {why}"))
            }
            DesktopNews::Over { why, .. } => {
                desktop.reopen();
                SessionUpdate::Broken(why.as_str_name().to_owned())
            }
            DesktopNews::Gone { .. } | DesktopNews::Standing { .. } => continue,
        };
        if to.send((number, report)).is_err() {
            return;
        }
    }
}

fn on_offer(
    desktop: &mut Desktop,
    asked: &mut HashMap<u64, (Instant, Option<String>)>,
    item: proto::api::v1::desktop_event::Item,
) {
    if item.stage() == Stage::Offered {
        let accept = Accept { contact: item.contact, token: item.token };
        ask(desktop, asked, Work::Accept(accept), None);
    }
}

fn ask(
    desktop: &mut Desktop,
    asked: &mut HashMap<u64, (Instant, Option<String>)>,
    command: Work,
    over: Option<String>,
) {
    let request = Request::Work(stored::WorkCommand { command: Some(command) });
    if let Some(tag) = desktop.ask(request) {
        asked.insert(tag, (Instant::now(), over));
    }
}

fn principal(name: &str) -> Result<acd::ids::PrincipalId, Failure> {
    acd::ids::PrincipalId::new(name).map_err(refused)
}

/// Returns each node's site and its endpoint index, which is the same in every client.
async fn endpoints(testbed: &Testbed) -> Result<Vec<(SiteId, usize)>, Failure> {
    let operator = testbed.operator()?;
    let mut found = Vec::new();
    for (site, node) in &testbed.nodes {
        for at in 0..operator.nodes().count() {
            let Some(channel) = operator.node(at) else { continue };
            let answer =
                Client::cluster_at(channel).await.map_err(|error| cluster_failure(&error))?;
            if answer.freshness.is_some_and(|says| NodeId(says.node) == *node) {
                found.push((site.clone(), at));
            }
        }
    }
    if found.is_empty() { Err(cluster_failure(&ClientError::NoEndpoint)) } else { Ok(found) }
}

/// Returns all node endpoints, starting at `first`.
fn by_preference(client: &Client, nodes: &[(SiteId, usize)], first: usize) -> Vec<Endpoint> {
    let known: Vec<_> = client.nodes().map(|(endpoint, _)| endpoint.to_owned()).collect();
    let mut order: Vec<_> = nodes.iter().collect();
    order.rotate_left(first % nodes.len().max(1));
    let endpoint = |(site, at): &(SiteId, usize)| {
        Some(Endpoint {
            site: site.to_string(),
            address: known.get(*at)?.clone(),
            channel: client.node(*at)?,
        })
    };
    order.into_iter().filter_map(endpoint).collect()
}
