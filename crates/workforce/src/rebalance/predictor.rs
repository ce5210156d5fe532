//! Predicts the service level of the next minutes, with and without an action.

use std::ops::Range;

use acd::command::ConfigCommand;
use acd::config::AgentConfig;
use acd::ids::QueueId;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};

use super::action::Action;
use super::situation::Situation;
use crate::draws::{Draws, Purpose};
use crate::shift::Shift;
use crate::simulation::{Arrival, Sandbox, Simulation};
use crate::visit::{Visit, VisitEnd};

/// The number of equal parts of the horizon for which a prediction has a service level.
pub const PARTS: usize = 5;
/// The number of contacts that the runs of one prediction should simulate together.
const CONTACTS_PER_PREDICTION: f64 = 2_000.0;
/// The same for [`Predictor::coarse`].
const CONTACTS_PER_COARSE_PREDICTION: f64 = 600.0;
/// The fewest runs from which a range is derived.
const RUNS_MIN: u64 = 3;
const RUNS_MAX: u64 = 12;
/// The 90th percentile of the standard normal distribution.
const RANGE_DEVIATIONS: f64 = 1.2816;
/// The largest relative error by which the load varies between runs.
const LOAD_ERROR_MAX: f64 = 0.25;
/// The fewest contacts that a run expects in a queue with a backlog. They show the backlog's effect
/// even if arrivals have stopped.
const PROBE_CONTACTS: f64 = 3.0;
/// The longest time after the horizon for which a run follows its last contacts.
const RUN_OUT_MAX: Millis = Millis::minutes(1);
/// The most waiting contacts that a run starts with. A longer backlog changes no prediction.
const BACKLOG_MAX: usize = 5_000;

/// Numbers of contacts that met the threshold, and of all contacts.
type Tally = (u32, u32);
/// The contacts and the shifts of one simulation.
type Run = (Vec<Arrival>, Vec<Shift>);

/// The predicted service level of each queue, in the order of the model's queues.
#[derive(Clone, Debug, PartialEq)]
pub struct Prediction(Vec<Vec<[Tally; PARTS]>>);

impl Prediction {
    /// Returns the service level of the contacts that arrive within the horizon, or `None` if the
    /// queue expects none.
    pub fn service_level(&self, queue: usize) -> Option<f64> {
        self.level_in(queue, 0..PARTS)
    }

    /// Returns the range in which the queue's service level lies with a probability of 80 %, or
    /// `None` if too few runs had contacts.
    pub fn range(&self, queue: usize) -> Option<(f64, f64)> {
        let level = self.service_level(queue)?;
        let runs: Vec<_> = self.0.iter().filter_map(|run| share(run[queue].into_iter())).collect();
        let count = Some(runs.len() as f64).filter(|count| *count >= RUNS_MIN as f64)?;
        let variance = runs.iter().map(|run| (run - level).powi(2)).sum::<f64>() / (count - 1.0);
        // Approximates Student's prediction interval, which allows for the small number of runs.
        let margin = RANGE_DEVIATIONS * (1.0 + 1.3 / count) * variance.sqrt();
        Some(((level - margin).max(0.0), (level + margin).min(1.0)))
    }

    /// Returns the service level of all queues together.
    pub fn overall(&self) -> Option<f64> {
        mean(self.0.iter().filter_map(|run| share(run.iter().flatten().copied())))
    }

    /// Returns the queue's service level in each part of the horizon.
    pub fn course(&self, queue: usize) -> [Option<f64>; PARTS] {
        std::array::from_fn(|part| self.level_in(queue, part..part + 1))
    }

    fn level_in(&self, queue: usize, parts: Range<usize>) -> Option<f64> {
        mean(self.0.iter().filter_map(|run| share(run[queue][parts.clone()].iter().copied())))
    }
}

/// Averages the runs' levels. Pooling their contacts instead would overweight the busy runs.
fn mean(levels: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = levels.fold((0.0, 0), |(sum, count), level| (sum + level, count + 1));
    (count > 0).then(|| sum / f64::from(count))
}

fn share(tallies: impl Iterator<Item = Tally>) -> Option<f64> {
    let (met, all) = tallies.fold((0, 0), |sum, tally| (sum.0 + tally.0, sum.1 + tally.1));
    (all > 0).then(|| f64::from(met) / f64::from(all))
}

/// The simulation runs of a situation. All predictions share their contacts, so that they differ
/// only by the action.
pub struct Predictor<'a> {
    pub(super) situation: &'a Situation<'a>,
    sandbox: Sandbox,
    runs: Vec<Run>,
    end: LogTime,
    is_cancelled: &'a dyn Fn() -> bool,
    /// The prediction without any action.
    pub baseline: Prediction,
}

impl<'a> Predictor<'a> {
    /// Draws the contacts of the next minutes, and predicts the baseline.
    ///
    /// # Errors
    ///
    /// Fails if the centre's configuration cannot be simulated.
    pub fn new(situation: &'a Situation<'a>) -> Result<Self, Rejection> {
        Self::cancellable(situation, &|| false)
    }

    /// Like [`Self::new`], but stops simulating once `is_cancelled` holds. Predictions are then
    /// incomplete, and the caller must discard them.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::new`].
    pub fn cancellable(
        situation: &'a Situation<'a>,
        is_cancelled: &'a dyn Fn() -> bool,
    ) -> Result<Self, Rejection> {
        let count = situation.run_count(CONTACTS_PER_PREDICTION).max(RUNS_MIN);
        Self::with_runs(situation, is_cancelled, count, true)
    }

    /// Like [`Self::cancellable`], but quicker and less precise: it simulates fewer contacts, all at
    /// the estimated load. Its ranges are therefore too narrow.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::new`].
    pub fn coarse(
        situation: &'a Situation<'a>,
        is_cancelled: &'a dyn Fn() -> bool,
    ) -> Result<Self, Rejection> {
        let count = situation.run_count(CONTACTS_PER_COARSE_PREDICTION);
        Self::with_runs(situation, is_cancelled, count, false)
    }

    /// Like [`Self::new`], but no run varies the load, for callers that apply a confidence bound.
    pub(super) fn at_estimated_load(situation: &'a Situation<'a>) -> Result<Self, Rejection> {
        Self::with_runs(situation, &|| false, situation.run_count(CONTACTS_PER_PREDICTION), false)
    }

    fn with_runs(
        situation: &'a Situation<'a>,
        is_cancelled: &'a dyn Fn() -> bool,
        count: u64,
        varies_load: bool,
    ) -> Result<Self, Rejection> {
        let Situation { now, horizon, model, .. } = situation;
        let threshold = model.queues.iter().map(|queue| model.primary_threshold(queue)).max();
        let end = now.plus(*horizon).plus(threshold.unwrap_or_default().min(RUN_OUT_MAX));
        let draw = |draws: Draws| {
            // Each queue meets each stratum of its load error once.
            let stratum = |queue: u64| (((draws.0 + queue) % count) as f64 + 0.5) / count as f64;
            let deviation = |queue| if varies_load { normal_quantile(stratum(queue)) } else { 0.0 };
            (situation.arrivals(end, draws, deviation), situation.shifts(end, draws))
        };
        let mut predictor = Self {
            situation,
            sandbox: Sandbox::new(model)?,
            runs: (0..count).map(Draws).map(draw).collect(),
            end,
            is_cancelled,
            baseline: Prediction(Vec::new()),
        };
        predictor.baseline = predictor.simulate(&predictor.sandbox, &predictor.runs, unchanged);
        Ok(predictor)
    }

    /// Predicts the service levels after `action`.
    ///
    /// # Errors
    ///
    /// Fails if a queue does not exist, an agent is not on duty, or the result would be invalid.
    pub fn predict(&self, action: &Action) -> Result<Prediction, Rejection> {
        let (mut sandbox, expected) = (self.sandbox.clone(), None);
        if let Some(config) = self.situation.rerouted(action)? {
            sandbox.configure(ConfigCommand::PutQueue { config, expected })?;
        }
        for agent in action.agents() {
            let queues = self.situation.queues_after(action, self.situation.on_duty(agent)?)?;
            let (agent, home_site, duration) = (agent.clone(), None, None);
            sandbox.configure(ConfigCommand::MoveAgent {
                agent,
                queues,
                home_site,
                duration,
                expected,
            })?;
        }
        let is_kept =
            |shift: &Shift| !matches!(action, Action::WithoutSite(site) if *site == shift.site);
        Ok(self.simulate(&sandbox, &self.runs, |_, shift| is_kept(shift).then(|| shift.clone())))
    }

    /// Predicts the service levels after `staffing` has replaced each agent on duty. `None` removes
    /// the agent, and an agent with a new home site logs in there.
    ///
    /// # Errors
    ///
    /// Fails if a replacement is not a valid configuration.
    pub(crate) fn predict_staffing(
        &self,
        staffing: &dyn Fn(&AgentConfig) -> Option<AgentConfig>,
    ) -> Result<Prediction, Rejection> {
        let (mut sandbox, mut sites) = (self.sandbox.clone(), Vec::new());
        for agent in &self.situation.model.agents {
            let replacement = staffing(agent);
            sites.push(replacement.as_ref().map(|config| config.home_site.clone()));
            if let Some(config) = replacement.filter(|config| config != agent) {
                sandbox.configure(ConfigCommand::PutAgent { config, expected: None })?;
            }
        }
        let relocate =
            |at: usize, shift: &Shift| Some(Shift { site: sites[at].clone()?, ..shift.clone() });
        Ok(self.simulate(&sandbox, &self.runs, relocate))
    }

    /// Returns the service level at which a queue settles without any action if only the share
    /// `kept` of its contacts arrives. The start of the horizon, which the backlog dominates, is
    /// left out.
    pub(super) fn settled_level(&self, queue: usize, kept: f64) -> Option<f64> {
        let id = &self.situation.model.queues[queue].id;
        let thin = |(seed, (arrivals, shifts)): (u64, &Run)| {
            let arrivals = (0..).zip(arrivals).filter(|(item, arrival)| {
                arrival.reported_in != *id || Draws(seed).unit(*item, Purpose::Volume) < kept
            });
            (arrivals.map(|(_, arrival)| arrival.clone()).collect(), shifts.clone())
        };
        let runs: Vec<Run> = (0..).zip(&self.runs).map(thin).collect();
        self.simulate(&self.sandbox, &runs, unchanged).level_in(queue, PARTS / 2..PARTS)
    }

    /// Simulates `runs`. `adapt` replaces or removes the shift of the agent at each position.
    fn simulate(
        &self,
        sandbox: &Sandbox,
        runs: &[Run],
        adapt: impl Fn(usize, &Shift) -> Option<Shift>,
    ) -> Prediction {
        let runs = runs.iter().take_while(|_| !(self.is_cancelled)()).map(|(arrivals, shifts)| {
            let shifts = shifts.iter().enumerate().filter_map(|(at, shift)| adapt(at, shift));
            let shifts: Vec<_> = shifts.collect();
            let visits = Simulation::run(sandbox, arrivals, &shifts, self.end);
            let mut by_queue = vec![Vec::new(); self.situation.queues.len()];
            for visit in &visits {
                if let Some(queue) = self.situation.model.position(&visit.demand.queue) {
                    by_queue[queue].push(visit);
                }
            }
            by_queue.into_iter().enumerate().map(|(at, visits)| self.tally(at, visits)).collect()
        });
        Prediction(runs.collect())
    }

    /// Counts one run's visits of a queue. The outcome of a contact that still waits within its
    /// threshold is projected from its position and the queue's throughput.
    fn tally(&self, queue: usize, mut visits: Vec<&Visit>) -> [Tally; PARTS] {
        let Situation { now, horizon, model, queues, .. } = self.situation;
        // Idle agents take a backlog's first contacts at once, which is no sustained throughput.
        let settled = now.plus(Millis(horizon.0 / PARTS as u64));
        let answers = visits.iter().filter(|visit| {
            matches!(visit.end, VisitEnd::Answered { .. })
                && visit.arrived.plus(visit.waited) > settled
        });
        let interval_ms = self.end.since(settled).0 as f64 / answers.count() as f64;
        let simulated = visits.iter().filter(|visit| visit.arrived <= *now).count() as u32;
        let mut position = queues[queue].waiting.saturating_sub(simulated);

        let mut tallies = [(0, 0); PARTS];
        visits.sort_by_key(|visit| visit.arrived);
        for visit in visits {
            let threshold = model.threshold(&model.queues[queue], visit.demand.channel);
            position += u32::from(visit.end == VisitEnd::Waiting);
            let part = (visit.arrived.since(*now).0 * PARTS as u64 / horizon.0) as usize;
            // The backlog of deferred work counts while it can still meet the threshold.
            let is_deferred = threshold > *horizon && now.since(visit.arrived) < threshold;
            if part < PARTS && (visit.arrived >= *now || is_deferred) {
                let is_met = visit.is_in_target(threshold).unwrap_or_else(|| {
                    visit.waited.0 as f64 + f64::from(position) * interval_ms <= threshold.0 as f64
                });
                tallies[part] = (tallies[part].0 + u32::from(is_met), tallies[part].1 + 1);
            }
        }
        tallies
    }
}

fn unchanged(_: usize, shift: &Shift) -> Option<Shift> {
    Some(shift.clone())
}

/// Approximates the quantile function of the standard normal distribution (Tukey's lambda).
fn normal_quantile(share: f64) -> f64 {
    4.91 * (share.powf(0.14) - (1.0 - share).powf(0.14))
}

impl Situation<'_> {
    /// Returns the number of runs that simulate about `contacts` contacts together.
    fn run_count(&self, contacts: f64) -> u64 {
        let rate: f64 = self.queues.iter().map(|queue| queue.load.traffic.rate).sum();
        let waiting: u32 = self.queues.iter().map(|queue| queue.waiting).sum();
        let per_run = rate * self.horizon.0 as f64 / 1_000.0 + f64::from(waiting);
        ((contacts / per_run).ceil() as u64).clamp(1, RUNS_MAX)
    }

    /// Returns the waiting contacts, followed by new ones. Each queue's load differs from its
    /// estimate by `deviation` standard errors.
    fn arrivals(&self, end: LogTime, draws: Draws, deviation: impl Fn(u64) -> f64) -> Vec<Arrival> {
        let behaviour = |queue: &QueueId| Some(&self.queues[self.model.position(queue)?].behaviour);
        let waiting = self.visits.iter().filter(|visit| visit.end == VisitEnd::Waiting);
        let repeat = |(item, visit): (u64, &Visit)| {
            Some(behaviour(&visit.demand.queue)?.repeat(visit, draws, item))
        };
        let mut arrivals: Vec<_> =
            (0..).zip(waiting.take(BACKLOG_MAX)).filter_map(repeat).collect();
        let probe_rate = PROBE_CONTACTS * 1_000.0 / self.horizon.0 as f64;
        for (number, queue) in (0..).zip(&self.queues) {
            let error = deviation(number) * queue.load_error.min(LOAD_ERROR_MAX);
            let rate = queue.load.traffic.rate * queue.load_factor * error.exp();
            let rate = if queue.has_backlog { rate.max(probe_rate) } else { rate };
            queue.behaviour.generate(rate, self.now..end, draws.part(number), &mut arrivals);
        }
        arrivals
    }

    /// Returns a shift for each agent on duty. A busy agent starts when the current contact ends.
    fn shifts(&self, end: LogTime, draws: Draws) -> Vec<Shift> {
        let shifts =
            (0..).zip(self.model.agents.iter().zip(&self.agents)).map(|(item, (config, agent))| {
                // An agent who only has an offer is free, because its contact counts as waiting.
                let queue =
                    self.handling.get(agent.id()).and_then(|queue| self.model.position(queue));
                let remainder_s = queue.map_or(0.0, |queue| {
                    let load = self.queues[queue].load;
                    draws.exponential(item, Purpose::Remainder) * load.traffic.handle_s
                        / load.concurrency
                });
                let start = self.now.plus(Millis((remainder_s * 1_000.0) as u64));
                Shift {
                    agent: config.id.clone(),
                    site: config.home_site.clone(),
                    period: start..end,
                }
            });
        shifts.collect()
    }
}
