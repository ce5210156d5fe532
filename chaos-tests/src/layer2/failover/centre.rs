//! The workload: agents with desktops at every site, and ingresses that enqueue contacts. Each
//! client uses a node at its own site.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use acd::channel::{Channel, Channels};
use acd::command::{
    Command, ConfigCommand, ContactCommand, Enqueue, HeldContact, SiteCommand, Submission,
};
use acd::config::{
    AgentConfig, Assignment, Capacity, Grade, QueueConfig, ReturnMode, SiteConfig, Strategy,
};
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use super::session::Desk;
use super::times::{Agent, Notes};
use crate::history::{Outcome, Recorder};
use crate::layer2::Trouble;
use crate::layer2::net::{CITIES, nodes, nodes_of};
use crate::layer2::transport::{ProcessTransport, admin};
use crate::workload::Transport;

pub(super) const AGENTS_PER_CITY: usize = 20;
/// Timeout for an ingress's request.
const PATIENCE: Duration = Duration::from_secs(5);
/// Number of attempts for an ingress command that must succeed.
const TRIES: u32 = 60;
const AGAIN_AFTER: Duration = Duration::from_millis(200);
/// Number of recent contacts that an ingress claims after reopening its streams.
const HELD_MAX: usize = 500;
/// Time limit for serving all contacts at the end.
const SERVED_WITHIN: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// Interval at which agents connected to another site are asked to move home.
const CALLED_AGAIN_AFTER: Duration = Duration::from_secs(5);
/// Channel of all contacts. An agent handles several chats at once, and they need no bridge.
const CHANNEL: Channel = Channel::Chat;
const QUEUE: &str = "service";

/// Returns all nodes in the order in which a site's clients try them, local nodes first.
pub(super) fn nodes_from(city: usize) -> Vec<u64> {
    let mut all = nodes_of(city);
    all.extend(nodes().filter(|node| !nodes_of(city).contains(node)));
    all
}

fn principal(name: &str) -> Result<PrincipalId, Rejection> {
    PrincipalId::new(name)
}

/// Returns the commands that configure the centre.
fn commands() -> Result<Vec<Command>, Rejection> {
    let mut all: Vec<Command> = Vec::new();
    for city in CITIES {
        let mut config = SiteConfig::new(SiteId::new(city)?, Label::new(city)?);
        config.return_mode = ReturnMode::After(Millis(1_500));
        all.push(SiteCommand::Put { config, expected: None }.into());
        let (roles, site) = (Roles::of(&[Role::Ingress]), Some(SiteId::new(city)?));
        let principal = principal(&format!("edge-{city}"))?;
        all.push(ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into());
    }
    let mut config = QueueConfig::new(QueueId::new(QUEUE)?, Label::new(QUEUE)?);
    config.channels = Channels::of(&[CHANNEL]);
    config.wrap_up = Millis::ZERO;
    // With round robin, an agent who logs in elsewhere is next, however low the arrival rate.
    config.strategy = Strategy::RoundRobin;
    all.push(ConfigCommand::PutQueue { config, expected: None }.into());
    for city in CITIES {
        for number in 0..AGENTS_PER_CITY {
            let id = format!("agent-{city}-{number}");
            let config = AgentConfig {
                id: AgentId::new(&id)?,
                name: Label::new(&id)?,
                home_site: SiteId::new(city)?,
                skills: Vec::new(),
                queues: vec![Assignment { queue: QueueId::new(QUEUE)?, grade: Grade::new(1)? }],
                capacity: Capacity::default(),
            };
            all.push(ConfigCommand::PutAgent { config, expected: None }.into());
        }
    }
    Ok(all)
}

#[derive(Clone)]
struct Floor {
    transport: Arc<ProcessTransport>,
    recorder: Recorder,
    contacts_per_second: u64,
    is_over: Arc<AtomicBool>,
    number: Arc<AtomicU64>,
}

impl Floor {
    /// Submits a command to one node, without retrying.
    async fn ask(&self, client: &str, node: u64, submission: Submission) -> Outcome {
        let operation = self.recorder.called(client, node, submission.clone());
        let answer = self.transport.submit(node, submission);
        let outcome = timeout(PATIENCE, answer).await.unwrap_or(Outcome::Unknown);
        self.recorder.returned(operation, outcome.clone());
        outcome
    }

    /// Tries each node in turn until one replies.
    async fn insist(&self, client: &str, nodes: &[u64], submission: Submission) -> Option<Outcome> {
        for turn in 0..TRIES {
            let node = nodes[turn as usize % nodes.len()];
            let outcome = self.ask(client, node, submission.clone()).await;
            if outcome.index().is_some() {
                return Some(outcome);
            }
            sleep(AGAIN_AFTER).await;
        }
        None
    }

    /// Opens an ingress's streams at its site's nodes and claims its contacts.
    ///
    /// Waits until a restarted node is serving, because until then the node reports all of its
    /// streams as lost, including new ones.
    async fn attach(&self, principal: &PrincipalId, city: usize, held: &VecDeque<ContactId>) {
        let own = nodes_from(city);
        for node in nodes_of(city) {
            for _ in 0..TRIES {
                if self.transport.serves(node).await {
                    break;
                }
                sleep(AGAIN_AFTER).await;
            }
        }
        let mut all: Vec<ContactCommand> = nodes_of(city)
            .into_iter()
            .map(|node| ContactCommand::Attach { ingress: principal.clone(), node: NodeId(node) })
            .collect();
        let claim = |contact: &ContactId| HeldContact { contact: contact.clone(), token: None };
        if !held.is_empty() {
            all.push(ContactCommand::Reattach { contacts: held.iter().map(claim).collect() });
        }
        for command in all {
            let submission = Submission::new(principal.clone(), command.into());
            let _recorded = self.insist(principal.as_str(), &own, submission).await;
        }
    }

    /// Runs an ingress until the workload ends.
    async fn front_end(self, city: usize, mut homeward: watch::Receiver<u64>) {
        let name = format!("edge-{}", CITIES[city]);
        // Cannot fail: site names are slugs.
        let Ok(principal) = principal(&name) else { return };
        let own = nodes_from(city);
        let mut held = VecDeque::new();
        self.attach(&principal, city, &held).await;
        let cities = CITIES.len() as u64;
        let every = Duration::from_micros(1_000_000 * cities / self.contacts_per_second);
        let mut ticks = interval(every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut calls = JoinSet::new();
        while !self.is_over.load(Ordering::Relaxed) {
            ticks.tick().await;
            while calls.try_join_next().is_some() {}
            // A lost site has also lost the streams at its nodes.
            if homeward.has_changed().unwrap_or(false) {
                homeward.mark_unchanged();
                self.attach(&principal, city, &held).await;
            }
            let number = self.number.fetch_add(1, Ordering::Relaxed);
            let Ok(id) = ContactId::new(&format!("{principal}:{number}")) else { return };
            let Some(enqueue) = contact(&principal, id.clone()) else { return };
            if held.len() == HELD_MAX {
                held.pop_front();
            }
            held.push_back(id);
            let (floor, name, own) = (self.clone(), name.clone(), own.clone());
            calls.spawn(async move {
                let _recorded = floor.insist(&name, &own, enqueue).await;
            });
        }
        while calls.join_next().await.is_some() {}
    }
}

/// Builds the command that enqueues a new contact, whose ID starts with the ingress's name.
fn contact(ingress: &PrincipalId, contact: ContactId) -> Option<Submission> {
    let enqueue = Enqueue::new(contact, QueueId::new(QUEUE).ok()?, CHANNEL);
    Some(Submission::new(ingress.clone(), ContactCommand::Enqueue(enqueue).into()))
}

pub(super) struct Load {
    floor: Floor,
    front_ends: JoinSet<()>,
    /// Agent sessions, which end on drop.
    _sessions: JoinSet<()>,
    /// For each agent, whether the session is at the home site.
    at_home: Vec<watch::Receiver<bool>>,
    go_home: watch::Sender<u64>,
}

impl Load {
    /// Configures the centre and starts the agents and ingresses.
    pub(super) async fn begin(
        transport: &Arc<ProcessTransport>,
        recorder: &Recorder,
        notes: &Notes,
        contacts_per_second: u64,
    ) -> Result<Self, Trouble> {
        let floor = Floor {
            transport: transport.clone(),
            recorder: recorder.clone(),
            contacts_per_second,
            is_over: Arc::default(),
            number: Arc::default(),
        };
        let all = commands().map_err(|rejection| Trouble(rejection.to_string()))?;
        let everywhere: Vec<_> = nodes().collect();
        for command in all {
            let put = Submission::new(admin(), command);
            match floor.insist("administrator", &everywhere, put.clone()).await {
                Some(Outcome::Committed { .. }) => {}
                other => return Err(Trouble(format!("{:?}: {other:?}", put.command))),
            }
        }
        let (go_home, homeward) = watch::channel(0);
        let (mut sessions, mut at_home) = (JoinSet::new(), Vec::new());
        for (city, name) in CITIES.iter().enumerate() {
            for number in 0..AGENTS_PER_CITY {
                let (is_home, home) = watch::channel(false);
                at_home.push(home);
                let name = principal(&format!("agent-{name}-{number}"));
                let name = name.map_err(|rejection| Trouble(rejection.to_string()))?;
                let agent = Agent { city, number };
                let desk = Desk::new(name, agent, transport, notes.clone(), is_home)?;
                sessions.spawn(desk.work(homeward.clone()));
            }
        }
        let mut front_ends = JoinSet::new();
        for city in 0..CITIES.len() {
            front_ends.spawn(floor.clone().front_end(city, homeward.clone()));
        }
        Ok(Self { floor, front_ends, _sessions: sessions, at_home, go_home })
    }

    /// Moves all agents back to their home site and waits until their sessions are open there.
    pub(super) async fn all_at_home(&self, within: Duration) -> Result<(), Trouble> {
        let until = Instant::now() + within;
        let mut called: Option<Instant> = None;
        loop {
            // Repeat the request for agents who were just opening a session elsewhere or found no
            // local node yet.
            if called.is_none_or(|at| at.elapsed() >= CALLED_AGAIN_AFTER) {
                self.go_home.send_modify(|round| *round += 1);
                called = Some(Instant::now());
            }
            let away = self.at_home.iter().filter(|home| !*home.borrow()).count();
            if away == 0 {
                return Ok(());
            }
            if Instant::now() > until {
                let words = format!("{away} agents have no session at home after {within:?}");
                return Err(Trouble(words));
            }
            sleep(LOOK_EVERY).await;
        }
    }

    /// Stops arrivals and waits until all contacts are served or the time limit expires.
    pub(super) async fn end(mut self) {
        self.floor.is_over.store(true, Ordering::Relaxed);
        while self.front_ends.join_next().await.is_some() {}
        let until = Instant::now() + SERVED_WITHIN;
        while Instant::now() < until {
            let looked = self.floor.transport.contacts(1).await;
            if looked.is_some_and(|(_, contacts)| contacts.is_empty()) {
                return;
            }
            sleep(LOOK_EVERY).await;
        }
    }
}
