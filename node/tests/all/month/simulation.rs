//! Simulates days of contact centre traffic, determined by a seed.
//!
//! Customers call from 08:00 to 20:00 UTC, with a peak around 14:00.

use std::path::Path;

use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, SiteCommand, Submission,
};
use acd::config::{
    AgentConfig, Assignment, Grade, Overflow, QueueConfig, ServiceTarget, SiteConfig,
};
use acd::ids::{AgentId, NodeId, PrincipalId, QueueId, SiteId};
use acd::roles::{Role, Roles};
use acd::time::{LogTime, Millis};
use storage::events::EventRetention;
use test_support::{label, principal};

use super::actors::{Actors, Step};
use super::contact_stats::{SHORT_ABANDON_MS, StatsModel, TARGET_MS};
use super::replica::Replica;
use super::rng::SplitMix64;
use super::rows::ExpectedRows;

/// The simulated sites. The first hosts node 1, the only real node.
const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const QUEUES: usize = 6;
/// Maximum wait in the last simulated queue, after which contacts overflow to the first queue.
const OVERFLOW_DELAY: Millis = Millis::seconds(30);
const OPENING_TIME: Millis = Millis::hours(8);
const OPEN_DURATION: Millis = Millis::hours(12);
/// Agents log in this long before the first call, and out this long after the last one.
const SHIFT_MARGIN: Millis = Millis::minutes(30);
/// Outbound calls attempted per day by each agent at the first simulated site. Most are skipped
/// under high load.
const OUTBOUND_PER_DAY: u64 = 20;
/// Average handling time of the simulated calls, in milliseconds.
const HANDLING_MS: u64 = 105_000;

/// Simulation parameters.
pub struct SimulationPlan {
    /// The cluster's initial operator.
    pub admin: PrincipalId,
    pub contacts: u64,
    pub days: u64,
    pub seed: u64,
}

/// The result of a simulation.
pub struct SimulationResult {
    /// The start of the first simulated day.
    pub from: LogTime,
    /// The expected report rows.
    pub rows: ExpectedRows,
}

struct Simulator {
    replica: Replica,
    actors: Actors,
    stats: StatsModel,
    now: LogTime,
    admin: PrincipalId,
    /// The principal that acts as both the ingress and the desktops.
    lab: PrincipalId,
    /// The principal of the leader, which writes ticks.
    leader: PrincipalId,
    /// Each agent, with the node that it logs in at.
    agents: Vec<(AgentId, NodeId)>,
}

/// Runs the simulation on the replica of a stopped single-node cluster, starting at the next
/// midnight in log time.
pub async fn simulate(data: &Path, plan: &SimulationPlan) -> SimulationResult {
    // Reports do not need events, which would fill gigabytes.
    let replica = Replica::open(data, EventRetention { age_max: Millis::hours(1), bytes: 0 }).await;
    let now = replica.now();
    let day = Millis::days(1).0;
    let from = LogTime((now.0 / day + 1) * day);
    // Staff for an average hour, which is too few for the midday peak.
    let agents = plan.contacts * HANDLING_MS / (plan.days * OPEN_DURATION.0) + 3;
    let sites = SITES.map(|site| SiteId::new(site).expect("a valid ID")).to_vec();
    let mut player = Simulator {
        replica,
        actors: Actors::new(SplitMix64(plan.seed), sites, (0..QUEUES).map(queue_id).collect()),
        stats: StatsModel::default(),
        now,
        admin: plan.admin.clone(),
        lab: principal("lab"),
        leader: principal("node-1"),
        agents: (0..agents).map(|n| (agent_id(n), NodeId(1 + n % SITES.len() as u64))).collect(),
    };
    player.configure().await;
    for day in 0..plan.days {
        let contacts = plan.contacts * (day + 1) / plan.days - plan.contacts * day / plan.days;
        player.plan_day(from.plus(Millis::days(day)), contacts);
        player.run().await;
        player.replica.save().await;
    }
    player.remove_nodes().await;
    player.replica.close().await;
    SimulationResult { from, rows: player.stats.into_rows() }
}

fn agent_id(n: u64) -> AgentId {
    AgentId::new(&format!("agent{n}")).expect("a valid ID")
}

fn queue_id(n: usize) -> QueueId {
    QueueId::new(&format!("queue{n}")).expect("a valid ID")
}

impl Simulator {
    /// Adds sites with one node each, queues and agents.
    async fn configure(&mut self) {
        let sites = self.actors.sites.clone();
        for site in &sites[1..] {
            let config = SiteConfig::new(site.clone(), label(site.as_str()));
            self.administer(SiteCommand::Put { config, expected: None }).await;
            self.administer(SiteCommand::AddNode { site: site.clone() }).await;
        }
        let roles = Roles::of(&[Role::Ingress, Role::Gateway]);
        let (principal, site) = (self.lab.clone(), Some(sites[0].clone()));
        let lab = ConfigCommand::PutPrincipal { principal, roles, site, expected: None };
        self.administer(lab).await;
        // This ingress places the outbound calls of the site's agents.
        let (ingress, node) = (self.lab.clone(), NodeId(1));
        self.submit(self.leader.clone(), ContactCommand::Attach { ingress, node }).await;
        for queue in self.actors.queues.clone() {
            let name = label(queue.as_str());
            let (within, short_abandon) = (Millis(TARGET_MS), Millis(SHORT_ABANDON_MS));
            let target = ServiceTarget { percent: 80, within, short_abandon };
            let mut config = QueueConfig { target, ..QueueConfig::new(queue, name) };
            if config.id == queue_id(QUEUES - 1) {
                config.wait_max = OVERFLOW_DELAY;
                config.overflow = Overflow::Queue(queue_id(0));
            }
            self.administer(ConfigCommand::PutQueue { config, expected: None }).await;
        }
        for (n, (agent, node)) in self.agents.clone().into_iter().enumerate() {
            let home = sites[node.0 as usize - 1].clone();
            let assigned = |queue: usize| Assignment {
                queue: queue_id(queue),
                grade: Grade::new(1 + ((n + queue) % 3) as u32).expect("a valid grade"),
            };
            // Each agent serves all queues but one.
            let served = (0..QUEUES).filter(|queue| *queue != n % QUEUES);
            let (name, queues) = (label(agent.as_str()), served.map(assigned).collect());
            let config = AgentConfig { queues, ..AgentConfig::new(agent, name, home) };
            self.administer(ConfigCommand::PutAgent { config, expected: None }).await;
        }
    }

    /// Removes the fictitious nodes and ingress, so that the leader does not try to reach them.
    async fn remove_nodes(&mut self) {
        let (ingress, node) = (self.lab.clone(), NodeId(1));
        self.submit(self.leader.clone(), ContactCommand::Detach { ingress, node }).await;
        for n in 2..=SITES.len() as u64 {
            let node = NodeId(n);
            let retire = SiteCommand::RetireNode { node, fewer: true, expected: None };
            self.administer(retire).await;
            self.submit(self.leader.clone(), SiteCommand::RemoveNode { node }).await;
        }
    }

    fn plan_day(&mut self, midnight: LogTime, contacts: u64) {
        let opens = midnight.plus(OPENING_TIME);
        for (agent, node) in &self.agents {
            let log_in = Step::LogIn(agent.clone(), *node);
            self.actors.schedule(LogTime(opens.0 - SHIFT_MARGIN.0), log_in);
            self.actors.schedule(opens, Step::Ready(agent.clone()));
            let closed = opens.plus(OPEN_DURATION).plus(SHIFT_MARGIN);
            self.actors.schedule(closed, Step::LogOut(agent.clone()));
            let calls = if *node == NodeId(1) { OUTBOUND_PER_DAY } else { 0 };
            for _ in 0..calls {
                let after = Millis(self.actors.rng.below(OPEN_DURATION.0));
                self.actors.schedule(opens.plus(after), Step::CallCustomer(agent.clone()));
            }
        }
        for _ in 0..contacts {
            let rng = &mut self.actors.rng;
            let (one, other) = (rng.below(OPEN_DURATION.0), rng.below(OPEN_DURATION.0));
            let after = if rng.chance(70) { one } else { one.midpoint(other) };
            self.actors.schedule(opens.plus(Millis(after)), Step::Call);
        }
    }

    /// Runs all scheduled steps, writing ticks for due deadlines as a leader would.
    async fn run(&mut self) {
        while let Some(at) = self.actors.next_step_time() {
            if let Some(due) = self.replica.next_deadline().filter(|due| *due <= at) {
                self.now = self.now.max(due);
                self.submit(self.leader.clone(), ClusterCommand::Tick).await;
                continue;
            }
            self.now = at;
            if let Some(command) = self.actors.take_step() {
                self.submit(self.lab.clone(), command).await;
            }
        }
    }

    async fn administer(&mut self, command: impl Into<Command>) {
        self.submit(self.admin.clone(), command).await;
    }

    async fn submit(&mut self, by: PrincipalId, command: impl Into<Command>) {
        let submission = Submission::new(by, command.into());
        for event in self.replica.submit(self.now, &submission).await {
            self.stats.on_event(self.now, &event);
            self.actors.on_event(self.now, &event);
        }
    }
}
