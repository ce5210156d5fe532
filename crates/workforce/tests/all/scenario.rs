//! Seeded days of a centre with two sites and two queues, run through the production router.

use acd::command::{Command, ConfigCommand, Put, Submission};
use acd::config::{
    AgentConfig, Assignment, Grade, QueueConfig, RebalancingRules, Settings, SettingsOptions,
    SitePolicy, WholeSettings,
};
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use proto::stored::v1::AutomaticMove;
use workforce::behaviour::Behaviour;
use workforce::draws::{Draws, Purpose};
use workforce::patience::Patience;
use workforce::rebalance::Situation;
use workforce::rebalance::automatic::{decide, observation, observation_start};
use workforce::shift::{Period, Shift};
use workforce::simulation::{Arrival, Model, Sandbox, Simulation};
use workforce::visit::{Demand, Visit, VisitEnd, service_level};

/// The position of the billing queue, which has spare agents.
pub const BILLING: usize = 0;
/// The position of the sales queue, which is staffed for its usual load.
pub const SALES: usize = 1;
pub const HANDLE_S: f64 = 180.0;

/// Returns the time `minutes` after the centre opens.
pub fn minute(minutes: u64) -> LogTime {
    LogTime(0).plus(Millis::hours(8)).plus(Millis::minutes(minutes))
}

pub fn queue(position: usize) -> QueueId {
    QueueId::new(["billing", "sales"][position]).unwrap()
}

/// A centre, its shifts and its calls.
pub struct Scenario {
    pub model: Model,
    pub shifts: Vec<Shift>,
    pub arrivals: Vec<Arrival>,
    pub period: Period,
    /// Further commands that configure the centre.
    pub setup: Vec<Command>,
    draws: Draws,
}

impl Scenario {
    /// Creates a day without calls. Each queue's agents alternate between the sites.
    pub fn new(seed: u64, minutes: u64, agents: [usize; 2]) -> Self {
        let name = Label::new("test").unwrap();
        let sites = ["kyiv", "lviv"].map(|site| SiteId::new(site).unwrap()).to_vec();
        let mut model = Model { sites, ..Model::default() };
        for (queue, count) in [BILLING, SALES].map(queue).into_iter().zip(agents) {
            model.queues.push(QueueConfig::new(queue.clone(), name.clone()));
            for (number, site) in (0..count).zip(model.sites.iter().cycle()) {
                let id = AgentId::new(&format!("{queue}-{number:04}")).unwrap();
                let mut agent = AgentConfig::new(id, name.clone(), site.clone());
                let grade = Grade::new(1).unwrap();
                agent.queues.push(Assignment { queue: queue.clone(), grade });
                model.agents.push(agent);
            }
        }
        let period = minute(0)..minute(minutes);
        let shifts = model.agents.iter().map(|agent| Shift {
            agent: agent.id.clone(),
            site: agent.home_site.clone(),
            period: period.start..minute(minutes + 30),
        });
        let (shifts, draws) = (shifts.collect(), Draws(1_000 + seed));
        Self { model, shifts, arrivals: Vec::new(), period, setup: Vec::new(), draws }
    }

    /// Creates a day with 10 erlangs for 24 billing agents, and 10 erlangs for 14 sales agents.
    pub fn calm(seed: u64, minutes: u64) -> Self {
        let day = Self::new(seed, minutes, [24, 14]);
        day.with_load(BILLING, 10.0, 0..minutes).with_load(SALES, 10.0, 0..minutes)
    }

    /// Creates a calm day on which the sales calls double during `surge`, in minutes.
    pub fn surge(seed: u64, minutes: u64, surge: std::ops::Range<u64>) -> Self {
        Self::calm(seed, minutes).with_load(SALES, 10.0, surge)
    }

    /// Adds Poisson arrivals that enter at the first site. Handle times and patience are
    /// exponential, with means of 3 and 5 minutes.
    pub fn with_load(
        mut self,
        position: usize,
        erlangs: f64,
        minutes: std::ops::Range<u64>,
    ) -> Self {
        let demand = Demand {
            queue: queue(position),
            site: self.model.sites[0].clone(),
            channel: acd::channel::Channel::Voice,
            priority: Default::default(),
            requirements: Default::default(),
        };
        let patience = Patience::exponential(Millis::minutes(5));
        let behaviour = Behaviour { demands: vec![demand], patience, ..Behaviour::default() };
        let (draws, mut added) = (self.draws.part(self.arrivals.len() as u64), Vec::new());
        let period = minute(minutes.start)..minute(minutes.end);
        behaviour.generate(erlangs / HANDLE_S, period, draws, &mut added);
        for (item, arrival) in (0..).zip(&mut added) {
            let handle_s = draws.exponential(item, Purpose::HandleTime) * HANDLE_S;
            arrival.handle = Millis((handle_s * 1_000.0) as u64);
        }
        self.arrivals.extend(added);
        self
    }

    /// Lets every agent serve both queues.
    pub fn pooled(mut self) -> Self {
        let grade = Grade::new(1).unwrap();
        for agent in &mut self.model.agents {
            agent.queues = [BILLING, SALES].map(|at| Assignment { queue: queue(at), grade }).into();
        }
        self
    }

    /// Keeps sales calls at their own site for a minute.
    pub fn with_local_sales(mut self) -> Self {
        let spill_after = Millis::minutes(1);
        self.model.queues[SALES].site_policy = SitePolicy::LocalFirst { spill_after };
        self
    }

    pub fn with_rules(mut self, rules: RebalancingRules) -> Self {
        let settings = WholeSettings {
            config: Settings::default(),
            days: None,
            keep: Default::default(),
            provider: None,
            customer_attributes: Vec::new(),
            options: SettingsOptions { rebalancing: Some(rules), ..Default::default() },
        };
        self.setup.push(Put::new(acd::config::Object::Settings(Box::new(settings))).into());
        self
    }

    /// Puts the first `count` billing agents into `team`.
    pub fn with_team(mut self, team: &acd::ids::TeamId, count: usize) -> Self {
        for agent in &self.model.agents[..count] {
            let (agent, teams) = (agent.id.clone(), vec![team.clone()]);
            self.setup.push(ConfigCommand::PutTeams { agent, teams, expected: None }.into());
        }
        self
    }

    /// Simulates the day until `end`.
    pub fn run_until(&self, end: LogTime) -> Simulation<'_> {
        let mut sandbox = Sandbox::new(&self.model).unwrap();
        for command in &self.setup {
            sandbox.configure(command.clone()).unwrap();
        }
        let mut simulation = Simulation::new(sandbox, &self.arrivals, &self.shifts);
        simulation.run_until(end);
        simulation
    }

    /// Returns the day's visits without any rebalancing.
    pub fn visits(&self) -> Vec<Visit> {
        self.run_until(self.period.end.plus(Millis::minutes(30))).visits()
    }

    /// Simulates the day with a leader that decides every `interval`. The state machine must accept
    /// each of its commands.
    pub fn run_with_leader(&self, interval: Millis) -> (Vec<Visit>, Vec<AutomaticMove>) {
        self.run_with_adaptive_leader(|_| interval)
    }

    /// Like [`Self::run_with_leader`], with an interval that depends on the moves so far.
    pub fn run_with_adaptive_leader(
        &self,
        interval: impl Fn(&[AutomaticMove]) -> Millis,
    ) -> (Vec<Visit>, Vec<AutomaticMove>) {
        let (mut simulation, mut now) = (self.run_until(self.period.start), self.period.start);
        while now < self.period.end {
            simulation.run_until(now);
            lead(&mut simulation);
            now = now.plus(interval(simulation.centre().automatic_moves()));
        }
        simulation.run_until(self.period.end.plus(Millis::minutes(30)));
        simulation.centre().check_invariants().unwrap();
        (simulation.visits(), simulation.centre().automatic_moves().to_vec())
    }
}

/// Applies the leader's next command, if one is due.
pub fn lead(simulation: &mut Simulation<'_>) {
    let centre = simulation.centre();
    let (board, moves) = (centre.board(), centre.automatic_moves());
    let visits = closed_since(simulation, observation_start(&board, moves));
    let situation = Situation::observed_for(observation(&board), &board, visits);
    if let Some(command) = decide(&situation, centre.rebalancing_rules(), moves) {
        submit(simulation, "node-1", command.into());
    }
}

pub fn submit(simulation: &mut Simulation<'_>, sender: &str, command: Command) {
    simulation.submit(Submission::new(PrincipalId::new(sender).unwrap(), command)).unwrap();
}

/// Returns the visits that a node would read from the records written since `start`.
pub fn closed_since(simulation: &Simulation<'_>, start: LogTime) -> Vec<Visit> {
    let (mut visits, now) = (simulation.visits(), simulation.centre().now());
    visits.retain(|visit| {
        let handle = match visit.end {
            VisitEnd::Waiting => return false,
            VisitEnd::Answered { handle, .. } => handle.unwrap(),
            _ => Millis::ZERO,
        };
        (start..now).contains(&visit.arrived.plus(visit.waited).plus(handle))
    });
    visits
}

/// Returns the service level of a queue's calls that arrived during `minutes`.
pub fn level(visits: &[Visit], position: usize, minutes: std::ops::Range<u64>) -> f64 {
    level_if_any(visits, position, minutes).unwrap()
}

/// Like [`level`], but `None` if there were no calls.
pub fn level_if_any(
    visits: &[Visit],
    position: usize,
    minutes: std::ops::Range<u64>,
) -> Option<f64> {
    let (id, period) = (queue(position), minute(minutes.start)..minute(minutes.end));
    let visits = visits.iter().filter(|it| it.demand.queue == id && period.contains(&it.arrived));
    service_level(visits, |_| Millis::seconds(20)).map(|(level, _)| level)
}
