//! The live centre as rebalancing sees it: current demand, and the agents on duty.

use std::collections::BTreeMap;

use acd::agent::{Agent, Presence};
use acd::board::Board;
use acd::channel::Channel;
use acd::ids::{AgentId, QueueId, Revision};
use acd::time::{LogTime, Millis};

use super::arrival_rate::{ArrivalRate, PERIOD_MIN};
use crate::behaviour::Behaviour;
use crate::erlang::Traffic;
use crate::simulation::Model;
use crate::staffing::{Pools, QueueLoad, allocate, concurrency};
use crate::visit::{Visit, VisitEnd, service_level};

/// The period whose contacts show the current demand.
pub const LOOKBACK: Millis = Millis::minutes(15);
/// The period over which outbound work is averaged.
const OUTBOUND_WINDOW: Millis = Millis::minutes(5);
/// The fewest queued contacts that are a backlog while the measured service level is below target.
const BACKLOG_QUEUED_MIN: usize = 5;
/// The queue length that is a backlog at any measured service level, as a multiple of the square
/// root of the queue's agents. A well-staffed queue's length varies in proportion to that root.
const BACKLOG_LENGTH_FACTOR: f64 = 2.5;
/// The fewest queued contacts past the threshold that are a backlog.
const BACKLOG_OVERDUE_MIN: usize = 3;
/// The time past the threshold from which a single queued contact is a backlog.
const BACKLOG_DELAY_MIN: Millis = Millis::minutes(5);
/// The prediction horizon in average handle times, after which a queue is near its steady state.
const HORIZON_HANDLE_TIMES: f64 = 5.0;
const HORIZON_MIN: Millis = Millis::minutes(2);
/// The longest period that a prediction covers.
pub const HORIZON_MAX: Millis = Millis::minutes(15);
/// The most contacts that one run should simulate. A large centre gets a shorter horizon.
const CONTACTS_PER_RUN_MAX: f64 = 4_000.0;

/// The current demand on a queue, and its staffing.
#[derive(Clone, Debug)]
pub struct QueueState {
    /// The traffic and the target. The rate is 0 while the queue is closed.
    pub load: QueueLoad,
    /// The service level of the contacts that arrived within the last horizon, and their number.
    pub measured: Option<(f64, u32)>,
    /// The number of waiting contacts.
    pub waiting: u32,
    /// Whether the queue has a persistent backlog.
    pub has_backlog: bool,
    /// The agents who are needed to meet the target, plus [`Self::outbound`].
    pub required: f64,
    /// The queue's share of the agents on duty.
    pub allocated: f64,
    /// The part of `allocated` that outbound calls occupy, and that inbound contacts do not need.
    pub outbound: f64,
    /// The waiting contacts without an offer.
    pub queued: usize,
    /// The agents on duty who serve the queue.
    pub(super) members: u32,
    /// The queue's agents who would be on duty if their site were in service.
    pub(super) lost_agents: u32,
    pub(super) is_open: bool,
    /// The number of arrivals on which the estimated rate is based.
    pub(super) arrivals: f64,
    /// Whether the arrival rate has recently risen significantly.
    pub(super) is_surging: bool,
    /// The correction of the simulated load for recent prediction errors.
    pub(super) load_factor: f64,
    /// The relative standard error of the estimated load.
    pub(super) load_error: f64,
    pub(super) behaviour: Behaviour,
    pub(super) revision: Revision,
}

impl QueueState {
    /// Returns the agent time that the waiting contacts need, in seconds.
    pub(super) fn backlog_work_s(&self) -> f64 {
        f64::from(self.waiting) * self.load.traffic.handle_s / self.load.concurrency
    }
}

/// The live centre and its recent contacts.
pub struct Situation<'a> {
    /// The time of the state.
    pub now: LogTime,
    /// The period that predictions cover.
    pub horizon: Millis,
    /// The configuration, with only the agents on duty, their current queues and their current sites.
    pub model: Model,
    /// The state of each queue of the model.
    pub queues: Vec<QueueState>,
    /// The live state of each agent of the model.
    pub agents: Vec<&'a Agent>,
    /// The recent and the live inbound visits.
    pub(super) visits: Vec<Visit>,
    /// The queue of the contact that each fully occupied agent is handling.
    pub(super) handling: BTreeMap<&'a AgentId, &'a QueueId>,
}

impl<'a> Situation<'a> {
    /// Combines the state with the visits that ended within at least the last [`LOOKBACK`].
    /// They may include [outbound calls](Visit::of_outbound_record).
    pub fn new(board: &'a Board, visits: Vec<Visit>) -> Self {
        Self::observed_for(LOOKBACK, board, visits)
    }

    /// Like [`Self::new`], with the visits of a longer `period`, which reveals a surge sooner.
    pub fn observed_for(period: Millis, board: &'a Board, visits: Vec<Visit>) -> Self {
        let now = board.now();
        let (outbound_calls, mut visits): (Vec<_>, Vec<_>) =
            visits.into_iter().partition(|visit| visit.demand.channel == Channel::Outgoing);
        visits.extend(Visit::live(board));
        // The centre's traffic may have started within the period.
        let window = |visits: &[Visit]| {
            visits.iter().map(|it| now.since(it.arrived)).max().unwrap_or_default().min(period)
        };
        let windows = (window(&visits), window(&outbound_calls));
        let (model, agents) = Model::on_duty(board);
        let answered = board.contacts().filter(|contact| contact.stage.is_live());
        let handling = answered.filter_map(|contact| {
            let agent = board.agent(contact.stage.engagement()?.agent);
            let is_full = !agent.open_media().contains(contact.channel.medium());
            is_full.then(|| (agent.id(), board.queue(contact.queue).id()))
        });
        let (horizon, queues, handling) = (HORIZON_MAX, Vec::new(), handling.collect());
        let mut situation = Self { now, horizon, model, queues, agents, visits, handling };
        situation.measure_demand(board, windows.0);
        situation.count_members();
        situation.measure_backlogs(board);
        situation.measure_staffing(board, &outbound_calls, windows.1);
        situation
    }

    /// Counts the surplus agents of `queues` as outbound while those queues place calls, because a
    /// campaign dials for every available agent.
    pub fn reserve_for_campaigns(&mut self, queues: &[QueueId]) {
        for at in queues.iter().filter_map(|queue| self.model.position(queue)) {
            let queue = &mut self.queues[at];
            if queue.outbound > 0.0 {
                queue.outbound += queue.allocated - queue.required;
                queue.required = queue.allocated;
            }
        }
    }

    /// Returns the numbers of agents on duty, by the queues that they serve.
    pub(super) fn pools(&self) -> Pools {
        let mut pools = Pools::new();
        for agent in &self.model.agents {
            *pools.entry(self.model.queues_of(agent)).or_default() += 1.0;
        }
        pools
    }

    /// Estimates each queue's inbound traffic from the visits within `window`.
    fn measure_demand(&mut self, board: &Board, window: Millis) {
        let mut behaviours = Behaviour::by_queue(&self.visits);
        let by_queue = by_queue(&self.visits);
        let rows = board.queue_rows(None);
        let rows: BTreeMap<_, _> = rows.iter().map(|row| (row.queue.id(), row)).collect();
        for (config, row) in self.model.queues.iter().zip(rows.values()) {
            let behaviour = behaviours.remove(&config.id).unwrap_or_default();
            let visits = by_queue.get(&config.id).map_or(&[][..], Vec::as_slice);
            let waiting = visits.iter().filter(|it| it.end == VisitEnd::Waiting).count() as u32;
            let ages = visits.iter().map(|visit| self.now.since(visit.arrived));
            let rate = ArrivalRate::estimate(ages, window, waiting > 0);
            // The variances of a Poisson count, and of the mean of exponential handle times.
            let variance =
                1.0 / rate.arrivals.max(1.0) + 1.0 / behaviour.handle_times.len().max(1) as f64;
            // An agent is occupied, and the caller waits, while the phone rings.
            let traffic = Traffic {
                rate: if row.is_open { rate.per_second } else { 0.0 },
                handle_s: behaviour.handle_s() + behaviour.ring_s(),
                patience_s: behaviour.patience.mean_s(),
                threshold_s: (self.model.primary_threshold(config).0 as f64 / 1_000.0
                    - behaviour.ring_s())
                .max(0.0),
            };
            let target = f64::from(config.target.percent) / 100.0;
            let concurrency = concurrency(config, self.model.agents.iter());
            let load = QueueLoad { traffic, target, concurrency };
            self.queues.push(QueueState {
                load,
                measured: None,
                waiting,
                has_backlog: false,
                required: load.agents_required(),
                allocated: 0.0,
                outbound: 0.0,
                queued: 0,
                members: 0,
                lost_agents: 0,
                is_open: row.is_open,
                arrivals: rate.arrivals,
                is_surging: rate.is_surging,
                load_error: variance.sqrt(),
                load_factor: 1.0,
                behaviour,
                revision: row.queue.revision,
            });
        }
        self.horizon = horizon(&self.queues);
    }

    fn count_members(&mut self) {
        for at in self.model.agents.iter().flat_map(|agent| self.model.queues_of(agent)) {
            self.queues[at].members += 1;
        }
    }

    /// Measures each queue's service level, and decides whether its backlog is persistent.
    fn measure_backlogs(&mut self, board: &Board) {
        let mut waits = vec![Vec::new(); self.queues.len()];
        for contact in board.customers().filter(|it| it.stage.is_waiting() && it.stage.is_in_line())
        {
            if let Some(at) = self.model.position(board.queue(contact.queue).id()) {
                waits[at].push(board.wait_of(contact));
            }
        }
        let by_queue = by_queue(&self.visits);
        for ((queue, config), waits) in self.queues.iter_mut().zip(&self.model.queues).zip(waits) {
            let threshold = self.model.primary_threshold(config);
            let level = |period: Millis| {
                let visits = by_queue.get(&config.id).into_iter().flatten().copied();
                let visits = visits.filter(|it| self.now.since(it.arrived) <= period);
                service_level(visits, |channel| self.model.threshold(config, channel))
            };
            (queue.measured, queue.queued) = (level(self.horizon), waits.len());
            let mut levels = [queue.measured, level(LOOKBACK)].into_iter().flatten();
            let is_below_target = levels.any(|(level, _)| level < queue.load.target);
            let overdue = |delay: Millis| {
                waits.iter().filter(|it| it.wait.0 > it.threshold.0 + delay.0).count()
            };
            let urgent = waits.iter().filter(|it| it.threshold <= self.horizon).count();
            let is_long = threshold <= self.horizon
                && urgent as f64 >= BACKLOG_LENGTH_FACTOR * (queue.members as f64).sqrt();
            queue.has_backlog = queue.is_open
                && (waits.len() >= BACKLOG_QUEUED_MIN && (is_below_target || is_long)
                    || overdue(Millis::ZERO) >= BACKLOG_OVERDUE_MIN
                    || overdue(BACKLOG_DELAY_MIN) > 0);
            // Deferred work, such as e-mail, is load that must be cleared within the threshold.
            if threshold > self.horizon && queue.is_open {
                queue.required += queue.backlog_work_s() * 1_000.0 / threshold.0 as f64;
            }
        }
    }

    /// Counts each queue's lost agents, and divides the others among inbound and outbound work.
    fn measure_staffing(&mut self, board: &Board, outbound_calls: &[Visit], window: Millis) {
        let is_lost = |agent: &&Agent| {
            matches!(agent.presence, Presence::Ready | Presence::Unreachable { before: None, .. })
                && crate::simulation::is_out_of_service(board, agent)
        };
        let served = board.agents().filter(is_lost).flat_map(|agent| agent.queues());
        for at in served.filter_map(|served| self.model.position(&served.queue)) {
            self.queues[at].lost_agents += 1;
        }
        let live = board.contacts().filter(|it| it.is_outgoing() && it.consult_of().is_none());
        let live = live.filter(|contact| contact.stage.engagement().is_some());
        for at in live.filter_map(|it| self.model.position(board.queue(it.queue).id())) {
            self.queues[at].outbound += 1.0;
        }
        for (queue, config) in self.queues.iter_mut().zip(&self.model.queues) {
            let calls = outbound_calls.iter().filter(|call| call.demand.queue == config.id);
            let mean = occupancy(calls, self.now, window.clamp(PERIOD_MIN, OUTBOUND_WINDOW));
            queue.outbound = queue.outbound.max(mean).min(f64::from(queue.members));
        }
        let work: Vec<_> = self.queues.iter().map(|it| it.required + it.outbound).collect();
        let allocated = allocate(&self.pools(), &work);
        for (queue, agents) in self.queues.iter_mut().zip(allocated) {
            // Outbound work yields to inbound contacts, so it never causes a shortfall.
            queue.outbound = queue.outbound.min(agents - queue.required).max(0.0);
            (queue.required, queue.allocated) = (queue.required + queue.outbound, agents);
        }
    }
}

fn by_queue(visits: &[Visit]) -> BTreeMap<&QueueId, Vec<&Visit>> {
    let mut by_queue: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for visit in visits {
        by_queue.entry(&visit.demand.queue).or_default().push(visit);
    }
    by_queue
}

/// Returns the mean number of agents that `calls` occupied within the last `window`.
fn occupancy<'v>(calls: impl Iterator<Item = &'v Visit>, now: LogTime, window: Millis) -> f64 {
    let occupied = calls.map(|call| match call.end {
        VisitEnd::Answered { handle: Some(handle), .. } => {
            let (began, ended) = (now.since(call.arrived), now.since(call.arrived.plus(handle)));
            began.min(window).0.saturating_sub(ended.0)
        }
        _ => 0,
    });
    occupied.sum::<u64>() as f64 / window.0 as f64
}

fn horizon(queues: &[QueueState]) -> Millis {
    let rate: f64 = queues.iter().map(|queue| queue.load.traffic.rate).sum();
    let load: f64 = queues.iter().map(|queue| queue.load.traffic.load()).sum();
    if rate <= 0.0 {
        return HORIZON_MAX;
    }
    let horizon_s = (HORIZON_HANDLE_TIMES * load).min(CONTACTS_PER_RUN_MAX) / rate;
    Millis::minutes((horizon_s / 60.0).round() as u64).clamp(HORIZON_MIN, HORIZON_MAX)
}
