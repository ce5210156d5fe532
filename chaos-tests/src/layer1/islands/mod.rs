//! Island simulation: sites are partitioned, serve their own callers, and merge back
//! ([`acd::island`]).
//!
//! ```text
//! city       callers, agents, and the connector that links them to a side: the cluster or the site's island
//! gateways   every second: client::islands::decide
//! nodes      start, end and merge islands; may crash at any step and restart
//! plan       the partition schedule
//! probe      calls that measure liveness
//! whole      the same scenarios with complete nodes
//! ```
//!
//! The cluster and each island are bare state machines, driven by the gateway and node logic
//! without Raft, files or connections. A seed therefore takes a fraction of a second rather than
//! half a minute, which matters because bugs in event ordering across sides need many seeds to
//! find. A few seeds with [complete nodes](run_whole) check that real nodes follow the same logic.

mod city;
mod gateways;
mod node;
mod nodes;
mod plan;
mod probe;
mod setup;
mod whole;

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use acd::Centre;
use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::event::SiteState;
use acd::ids::NodeId;
use acd::limits::CLUSTER_VERSION_MAX;
use acd::time::{LogTime, Millis};
use client::islands::Side;

use self::city::City;
use self::node::{Applied, Node};
use self::plan::{Plan, Scenario};
use self::setup::{CITIES, NODES};
pub use self::whole::run_whole;
use super::{Outcome, words};
use crate::checks::{Invariant, Liveness, Sides};
use crate::history::{Answer, History};
use crate::mutation::Mutation;
use crate::report::Report;
use crate::sim::clock::START_MS;
use crate::workload::Dice;

/// Length of a simulation step, in virtual milliseconds.
const STEP: u64 = 200;
/// Interval at which a gateway polls the nodes.
const LOOKS_EVERY: u64 = 1_000;
/// Time after which an unreachable site becomes suspect.
const SUSPECT_AFTER: u64 = 500;
/// Time after which an unreachable site is lost.
const LOST_AFTER: u64 = 3_000;
/// Time allowed for the last calls and pending merges.
const FINISH: u64 = 120_000;

/// Runs a seed, optionally with an injected bug.
pub fn run(seed: u64, mutation: Option<Mutation>) -> Outcome {
    let mut world = World::new(seed, mutation);
    let stopped = catch_unwind(AssertUnwindSafe(|| world.play(Scenario::of(seed)))).err();
    let World { cluster, sides, mut liveness, plan, cities, now, faults, acknowledged, .. } = world;
    plan.changes().for_each(|at| liveness.record_change(at));
    cities.iter().for_each(|city| city.report_waits(now, &mut liveness));
    Ran { sides, liveness, end: cluster.centre, faults, acknowledged, stopped }.judge(seed)
}

/// The result of running a seed.
struct Ran {
    sides: Sides,
    liveness: Liveness,
    /// The cluster's final state.
    end: Centre,
    faults: BTreeMap<String, u64>,
    acknowledged: usize,
    /// The panic that ended the run, if any.
    stopped: Option<Box<dyn Any + Send>>,
}

impl Ran {
    fn judge(self, seed: u64) -> Outcome {
        let Self { sides, liveness, end, faults, acknowledged, stopped } = self;
        // Safe after a panic, since the state is only read. Verdicts that cannot be computed are
        // omitted from the report.
        let mut verdicts = catch_unwind(AssertUnwindSafe(|| sides.judge(&end))).unwrap_or_default();
        verdicts.insert(Invariant::J7, liveness.judge());
        let history = History::default();
        let mut report = Report::new(seed, 1, faults, &history, &verdicts);
        report.stopped = stopped.map(|payload| words(payload.as_ref()));
        report.operations_acknowledged = acknowledged;
        report.history_hash = format!("{:032x}", end.state_hash());
        report.judged_by = &Invariant::OF_ISLANDS;
        Outcome { report, verdicts, history }
    }
}

struct World {
    dice: Dice,
    plan: Plan,
    mutation: Option<Mutation>,
    /// Virtual time in milliseconds.
    now: u64,
    /// Log time at virtual time 0.
    began: LogTime,
    cluster: Applied,
    sides: Sides,
    liveness: Liveness,
    cities: Vec<City>,
    nodes: Vec<Node>,
    /// Start of the current leaderless period, or `None` if there is a leader.
    leaderless: Option<u64>,
    /// For each site, the time since which the leader has been unable to reach it.
    silent: [Option<u64>; CITIES.len()],
    /// Delayed merge parts, with their arrival times.
    late: Vec<(u64, Submission)>,
    faults: BTreeMap<String, u64>,
    acknowledged: usize,
}

impl World {
    fn new(seed: u64, mutation: Option<Mutation>) -> Self {
        let mut dice = Dice::new(seed, "islands");
        let plan = Plan::new(seed, &mut dice);
        let nodes = (1..).zip(NODES).map(|(number, city)| {
            let city = CITIES
                .iter()
                .position(|known| *known == city)
                .expect("every node has a known site");
            Node::new(NodeId(number), city, STEP * dice.below(2))
        });
        Self {
            nodes: nodes.collect(),
            cities: CITIES.map(|city| City::new(seed, setup::site(city))).into(),
            // Start at a random point in a 15-minute interval.
            began: LogTime(START_MS + 1_000 * dice.below(900)),
            faults: BTreeMap::from([(Scenario::of(seed).fault().to_owned(), plan.cuts())]),
            dice,
            plan,
            mutation,
            now: 0,
            cluster: Applied::default(),
            sides: Sides::default(),
            liveness: Liveness::default(),
            leaderless: None,
            silent: Default::default(),
            late: Vec::new(),
            acknowledged: 0,
        }
    }

    fn play(&mut self, scenario: Scenario) {
        let is_level_4 = self.mutation == Some(Mutation::ReturningSiteIdle);
        let level = if is_level_4 { 4 } else { CLUSTER_VERSION_MAX };
        for submission in setup::commands(scenario, level) {
            let answer = self.enter(submission);
            answer.expect("the centre can be configured");
        }
        change(self.mutation, &mut self.cluster.centre);
        while self.now < self.plan.busy_until {
            self.step();
        }
        let until = self.now + FINISH;
        while self.now < until && !self.is_quiet() {
            self.step();
        }
    }

    /// Returns whether all islands have merged and no contacts remain.
    fn is_quiet(&self) -> bool {
        let (contacts, ..) = self.cluster.centre.counts();
        contacts == 0
            && self.late.is_empty()
            && self.cities.iter().all(|city| city.side == Side::Cluster)
            && self.nodes.iter().all(|node| node.islands.is_empty())
    }

    fn step(&mut self) {
        self.now += STEP;
        for at in 0..self.nodes.len() {
            self.hear(at);
        }
        self.lead();
        for at in 0..self.nodes.len() {
            self.report(at);
        }
        for at in 0..self.nodes.len() {
            self.tend(at);
        }
        for at in 0..self.cities.len() {
            if self.now.is_multiple_of(LOOKS_EVERY) {
                self.look(at);
            }
            self.serve(at);
        }
    }

    fn stamp(&self) -> LogTime {
        self.began.plus(Millis(self.now))
    }

    fn count(&mut self, fault: &str) {
        *self.faults.entry(fault.to_owned()).or_default() += 1;
    }

    // -- The cluster ----------------------------------------------------------------------------------

    /// Commits and applies a command.
    fn enter(&mut self, submission: Submission) -> Answer {
        let is_part = matches!(submission.command, Command::Cluster(ClusterCommand::Adopt { .. }));
        let before = is_part.then(|| self.cluster.centre.clone());
        let entry = self.cluster.apply(self.stamp(), submission);
        let answer = entry.answers[0].clone();
        self.sides.cluster(before.as_ref(), entry, &self.cluster.centre);
        answer
    }

    /// Performs the leader's duties: announces leaderless gaps, reports unreachable sites and
    /// advances time.
    fn lead(&mut self) {
        let now = self.now;
        let may_lead = |node: &&Node| {
            node.runs()
                && self.plan.has_majority(node.city, now)
                && self.plan.leader(now).is_none_or(|site| site == node.city)
        };
        let Some(leader) = self.nodes.iter().find(may_lead) else {
            self.leaderless.get_or_insert(now);
            return;
        };
        let (leader, principal, city) = (leader.id, leader.principal(), leader.city);
        let mut all: Vec<Command> = Vec::new();
        if let Some(since) = self.leaderless.take() {
            self.silent = Default::default();
            let gap = Millis(now - since);
            all.push(ClusterCommand::TermStarted { leader, gap }.into());
        }
        for (at, silent) in self.silent.iter_mut().enumerate() {
            let site = self.cities[at].site.clone();
            let state = self.cluster.centre.site(&site).map(|site| site.state);
            if self.plan.has_line(city, at, now) {
                *silent = None;
                match state {
                    Some(SiteState::Lost) => all.push(SiteCommand::CaughtUp { site }.into()),
                    Some(SiteState::Suspect) => all.push(SiteCommand::Heard { site }.into()),
                    _ => {}
                }
                continue;
            }
            match now - *silent.get_or_insert(now) {
                LOST_AFTER.. if state != Some(SiteState::Lost) => {
                    all.push(SiteCommand::Lost { site }.into());
                }
                SUSPECT_AFTER..LOST_AFTER if state == Some(SiteState::Active) => {
                    all.push(SiteCommand::Suspect { site }.into());
                }
                _ => {}
            }
        }
        if self.cluster.centre.next_deadline().is_some_and(|next| next <= self.stamp()) {
            all.push(ClusterCommand::Tick.into());
        }
        let all = all.into_iter().map(|command| Submission::new(principal.clone(), command));
        let late = self.late.extract_if(.., |(at, _)| *at <= now).map(|(_, part)| part);
        for submission in all.chain(late).collect::<Vec<_>>() {
            // The replies are not needed.
            let _ = self.enter(submission);
        }
    }
}

/// Injects the state machine part of `mutation` into `centre`.
#[allow(unused_variables, reason = "release builds have no bugs to switch on")]
fn change(mutation: Option<Mutation>, centre: &mut Centre) {
    #[cfg(any(debug_assertions, feature = "mutations"))]
    centre.mutate(mutation.and_then(|mutation| mutation.of_centre(1)));
}
