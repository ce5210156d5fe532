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
use cli::Failure;
use client::{Client, ClientError, Desktop, DesktopUpdate, Endpoint, Ingress, IngressUpdate};
use i18n::{localise_received, tr};
use proto::api::v1::desktop_event::Stage;
use proto::api::v1::desktop_request::{NotReady, Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as Contact;
use proto::stored::v1::work_command::{Accept, Command as Work, Complete};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::args::Mode;
use super::centre::{
    ContactGenerator, DESKTOP_PRINCIPAL, INGRESS_PRINCIPAL, agent_id, login_node_index,
};
use super::drive::{Load, LoadStats};
use super::failures::{no_result, refused};
use crate::testbed::{Progress, Testbed, cluster_failure};

/// The number of agent sessions per connection. A node accepts 256 streams on each.
const SESSIONS_PER_CONNECTION: u64 = 200;
/// The timeout of a request in a benchmark agent's session.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// Time without any login after which the run is aborted. Nodes rate-limit logins.
const LOG_IN_STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// A report from a session task.
enum SessionUpdate {
    /// The agent is ready in a newly opened session.
    Ready,
    /// The cluster responded to one of the agent's commands.
    Answered {
        result: Result<(), ClientError>,
        latency: Duration,
        finished_contact: Option<String>,
    },
    /// The session broke and is being reopened.
    Broken(String),
}

pub(super) struct SessionLoad {
    ingress: Ingress,
    mode: Mode,
    generator: ContactGenerator,
    reports: mpsc::UnboundedReceiver<(usize, SessionUpdate)>,
    /// A channel to each agent's task. Each message triggers one command and carries its scheduled
    /// start time.
    orders: Vec<mpsc::UnboundedSender<Instant>>,
    /// Agents without a command in flight.
    idle: VecDeque<usize>,
    /// The scheduled start times of commands that are due and waiting for an idle agent.
    due: VecDeque<Instant>,
    /// Scheduled start times of unfinished contacts.
    contacts: HashMap<String, Instant>,
    /// Scheduled start times of in-flight enqueues, by tag.
    arrivals: HashMap<u64, Instant>,
    counts: LoadStats,
    /// Testbed index of the node that hosts all sessions. `None` if they are spread.
    pub(super) host_node: Option<usize>,
    /// Time until all agents were logged in.
    pub(super) login_time: Duration,
    /// Number of sessions that broke after login.
    pub(super) broken: u64,
}

impl SessionLoad {
    /// Logs all agents in and waits until they are ready.
    ///
    /// Each agent uses its own site's node or, if `excluded_node` is set, all use a single other
    /// node.
    pub(super) async fn open(
        testbed: &Testbed,
        agents: u64,
        excluded_node: Option<usize>,
        mode: Mode,
        generator: ContactGenerator,
        progress: &mut Progress<'_>,
    ) -> Result<Self, Failure> {
        let nodes = endpoints(testbed).await?;
        let host_node = excluded_node
            .and_then(|excluded_node| nodes.iter().position(|(_, at)| *at != excluded_node));
        let desk = testbed.identity(&principal(DESKTOP_PRINCIPAL)?)?;
        let ingress = testbed.identity(&principal(INGRESS_PRINCIPAL)?)?;
        let client = testbed.connect(&ingress)?;
        let ingress = Ingress::new(
            INGRESS_PRINCIPAL,
            endpoints_by_preference(&client, &nodes, 0),
            1,
            REQUEST_TIMEOUT,
        );
        let (to, reports) = mpsc::unbounded_channel();
        let mut orders = Vec::new();
        let mut connections: HashMap<(usize, u64), Client> = HashMap::new();
        let mut at_node = vec![0_u64; nodes.len()];
        let started = Instant::now();
        for number in 0..agents {
            let node = host_node.unwrap_or_else(|| login_node_index(number, agents, nodes.len()));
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
            let desktop = Desktop::new(
                agent.as_str(),
                endpoints_by_preference(&client, &nodes, node),
                REQUEST_TIMEOUT,
            )
            // As at a gateway, the sessions do not probe their nodes individually.
            .with_placement(tokio::sync::watch::Sender::default().subscribe());
            let (order, order_receiver) = mpsc::unbounded_channel();
            orders.push(order);
            tokio::spawn(run_agent(number as usize, desktop, order_receiver, to.clone()));
        }
        let mut load = Self {
            ingress,
            mode,
            generator,
            reports,
            orders,
            idle: (0..agents as usize).collect(),
            due: VecDeque::new(),
            contacts: HashMap::new(),
            arrivals: HashMap::new(),
            counts: LoadStats::new(),
            host_node,
            login_time: Duration::ZERO,
            broken: 0,
        };
        load.wait_ready(agents, progress).await?;
        load.login_time = started.elapsed();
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
                Ok(Some((agent, SessionUpdate::Broken(why)))) => {
                    missing.insert(agent);
                    last = localise_received(&why).into_owned()
                }
                Ok(Some((_, SessionUpdate::Answered { result, .. }))) => {
                    if let Err(error) = result {
                        last = localise_received(&error.to_string()).into_owned();
                    }
                }
                Ok(None) | Err(_) => {
                    let ready = agents - missing.len() as u64;
                    return Err(no_result(tr!("bench-login-incomplete", ready, agents, last)));
                }
            }
            progress.write_transient(|| {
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
            SessionUpdate::Answered { result, latency, finished_contact } => {
                let committed = result.is_ok();
                self.counts.record_result(result, latency);
                match self.mode {
                    Mode::Commands => {
                        match self.due.pop_front() {
                            Some(due) => self.order(agent, due),
                            None => self.idle.push_back(agent),
                        }
                        1
                    }
                    Mode::Routed => {
                        let Some(due) =
                            finished_contact.and_then(|contact| self.contacts.remove(&contact))
                        else {
                            return 0;
                        };
                        if committed {
                            self.counts.routed.record(due.elapsed());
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

    fn on_ingress_event(&mut self, news: IngressUpdate) -> u64 {
        let IngressUpdate::Answered { tag, command, result } = news else { return 0 };
        let Some(due) = self.arrivals.remove(&tag) else { return 0 };
        let failed = result.is_err();
        self.counts.record_result(result.map(drop), due.elapsed());
        match command {
            // The contact was not enqueued.
            Contact::Enqueue(enqueue) if failed => {
                self.ingress.forget(&enqueue.contact);
                u64::from(self.contacts.remove(&enqueue.contact).is_some())
            }
            _ => 0,
        }
    }
}

impl Load for SessionLoad {
    fn start_unit(&mut self, due: Instant) {
        match self.mode {
            Mode::Commands => match self.idle.pop_front() {
                Some(agent) => self.order(agent, due),
                None => self.due.push_back(due),
            },
            Mode::Routed => {
                let enqueue = self.generator.contact();
                let contact = enqueue.contact.clone();
                self.counts.contacts += 1;
                self.contacts.insert(contact, due);
                if let Some(tag) = self.ingress.ask(Contact::Enqueue(enqueue)) {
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
            news = self.ingress.next() => Ok(self.on_ingress_event(news)),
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

    fn counts(&mut self) -> &mut LoadStats {
        &mut self.counts
    }
}

impl LoadStats {
    fn record_result(&mut self, result: Result<(), ClientError>, latency: Duration) {
        match result {
            Ok(()) => {
                self.committed += 1;
                self.commands.record(latency);
            }
            Err(ClientError::Refused { code, .. }) => *self.rejected.entry(code).or_default() += 1,
            Err(ClientError::NotPermitted { .. }) => {
                *self.rejected.entry("not-permitted".to_owned()).or_default() += 1;
            }
            Err(ClientError::Unavailable { .. }) => self.unavailable += 1,
            Err(_) => self.unknown += 1,
        }
    }
}

/// Runs one agent: goes ready, accepts and completes every offer, and toggles readiness on each
/// message from `triggers`.
async fn run_agent(
    number: usize,
    mut desktop: Desktop,
    mut triggers: mpsc::UnboundedReceiver<Instant>,
    updates: mpsc::UnboundedSender<(usize, SessionUpdate)>,
) {
    // In-flight requests, each with its send time and the contact it completes.
    let mut pending: HashMap<u64, (Instant, Option<String>)> = HashMap::new();
    let mut is_ready = false;
    loop {
        let news = tokio::select! {
            news = desktop.next() => news,
            order = triggers.recv() => {
                let Some(due) = order else { return };
                let request = match is_ready {
                    true => Request::NotReady(NotReady { reason: "benchmark".to_owned() }),
                    false => Request::Ready(Ready {}),
                };
                is_ready = !is_ready;
                if let Some(tag) = desktop.ask(request) {
                    pending.insert(tag, (due, None));
                }
                continue;
            }
        };
        let report = match news {
            DesktopUpdate::Opened { all, .. } => {
                is_ready = true;
                desktop.ask(Request::Ready(Ready {}));
                for item in all.items {
                    on_offer(&mut desktop, &mut pending, item);
                }
                continue;
            }
            DesktopUpdate::Changed { item, .. } => {
                on_offer(&mut desktop, &mut pending, item);
                continue;
            }
            DesktopUpdate::Answered { tag, request, result } => match pending.remove(&tag) {
                Some((since, finished_contact)) => {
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
                        submit(&mut desktop, &mut pending, Work::Complete(complete), Some(contact));
                    }
                    let latency = since.elapsed();
                    SessionUpdate::Answered { result: result.map(drop), latency, finished_contact }
                }
                None => match result {
                    Ok(_) => SessionUpdate::Ready,
                    Err(error) => SessionUpdate::Broken(error.to_string()),
                },
            },
            DesktopUpdate::Broken { endpoint, why } => {
                SessionUpdate::Broken(format!("{endpoint}: {why}"))
            }
            DesktopUpdate::Over { why, .. } => {
                desktop.reopen();
                SessionUpdate::Broken(why.as_str_name().to_owned())
            }
            DesktopUpdate::Gone { .. } | DesktopUpdate::Standing { .. } => continue,
        };
        if updates.send((number, report)).is_err() {
            return;
        }
    }
}

fn on_offer(
    desktop: &mut Desktop,
    pending: &mut HashMap<u64, (Instant, Option<String>)>,
    item: proto::api::v1::desktop_event::Item,
) {
    if item.stage() == Stage::Offered {
        let accept = Accept { contact: item.contact, token: item.token };
        submit(desktop, pending, Work::Accept(accept), None);
    }
}

fn submit(
    desktop: &mut Desktop,
    pending: &mut HashMap<u64, (Instant, Option<String>)>,
    command: Work,
    over: Option<String>,
) {
    let request = Request::Work(stored::WorkCommand { command: Some(command) });
    if let Some(tag) = desktop.ask(request) {
        pending.insert(tag, (Instant::now(), over));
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
            if answer.freshness.is_some_and(|freshness| NodeId(freshness.node) == *node) {
                found.push((site.clone(), at));
            }
        }
    }
    if found.is_empty() { Err(cluster_failure(&ClientError::NoEndpoint)) } else { Ok(found) }
}

/// Returns all node endpoints, starting at `first`.
fn endpoints_by_preference(
    client: &Client,
    nodes: &[(SiteId, usize)],
    first: usize,
) -> Vec<Endpoint> {
    let all_endpoints: Vec<_> = client.nodes().map(|(endpoint, _)| endpoint.to_owned()).collect();
    let mut order: Vec<_> = nodes.iter().collect();
    order.rotate_left(first % nodes.len().max(1));
    let endpoint = |(site, at): &(SiteId, usize)| {
        Some(Endpoint {
            site: site.to_string(),
            address: all_endpoints.get(*at)?.clone(),
            channel: client.node(*at)?,
        })
    };
    order.into_iter().filter_map(endpoint).collect()
}
