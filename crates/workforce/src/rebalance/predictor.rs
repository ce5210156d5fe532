//! Predicts the service level of the next minutes, with and without an action.

use acd::command::ConfigCommand;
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
const RUNS_MAX: u64 = 12;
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
pub struct Prediction(Vec<[Tally; PARTS]>);

impl Prediction {
    /// Returns the service level of the contacts that arrive within the horizon, or `None` if the
    /// queue expects none.
    pub fn service_level(&self, queue: usize) -> Option<f64> {
        share(self.0[queue].iter().copied())
    }

    /// Returns the service level of all queues together.
    pub fn overall(&self) -> Option<f64> {
        share(self.0.iter().flatten().copied())
    }

    /// Returns the queue's service level in each part of the horizon.
    pub fn course(&self, queue: usize) -> [Option<f64>; PARTS] {
        self.0[queue].map(|tally| share(std::iter::once(tally)))
    }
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
        let Situation { now, horizon, model, queues, .. } = situation;
        let threshold = model.queues.iter().map(|queue| queue.target.within).max();
        let end = now.plus(*horizon).plus(threshold.unwrap_or_default().min(RUN_OUT_MAX));
        let rate: f64 = queues.iter().map(|queue| queue.load.traffic.rate).sum();
        let contacts = rate * horizon.0 as f64 / 1_000.0;
        let count = ((CONTACTS_PER_PREDICTION / contacts).ceil() as u64).clamp(1, RUNS_MAX);
        let draw = |draws| (situation.arrivals(end, draws), situation.shifts(end, draws));
        let mut predictor = Self {
            situation,
            sandbox: Sandbox::new(model)?,
            runs: (0..count).map(Draws).map(draw).collect(),
            end,
            is_cancelled,
            baseline: Prediction(Vec::new()),
        };
        predictor.baseline = predictor.simulate(&predictor.sandbox, &predictor.runs, |_| true);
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
        Ok(self.simulate(&sandbox, &self.runs, is_kept))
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
        share(self.simulate(&self.sandbox, &runs, |_| true).0[queue][PARTS / 2..].iter().copied())
    }

    fn simulate(
        &self,
        sandbox: &Sandbox,
        runs: &[Run],
        is_kept: impl Fn(&Shift) -> bool,
    ) -> Prediction {
        let Situation { now, horizon, model, .. } = self.situation;
        let mut tallies = vec![[(0, 0); PARTS]; model.queues.len()];
        for (arrivals, shifts) in runs.iter().take_while(|_| !(self.is_cancelled)()) {
            let shifts: Vec<_> = shifts.iter().filter(|shift| is_kept(shift)).cloned().collect();
            for visit in Simulation::run(sandbox, arrivals, &shifts, self.end) {
                let part = (visit.arrived.since(*now).0 * PARTS as u64 / horizon.0) as usize;
                if visit.arrived >= *now
                    && part < PARTS
                    && let Some(queue) = model.position(&visit.demand.queue)
                    && let Some(is_met) = visit.is_in_target(model.queues[queue].target.within)
                {
                    let (met, all) = &mut tallies[queue][part];
                    (*met, *all) = (*met + u32::from(is_met), *all + 1);
                }
            }
        }
        Prediction(tallies)
    }
}

impl Situation<'_> {
    /// Returns the waiting contacts, followed by new ones at the current rates.
    fn arrivals(&self, end: LogTime, draws: Draws) -> Vec<Arrival> {
        let behaviour = |queue: &QueueId| Some(&self.queues[self.model.position(queue)?].behaviour);
        let waiting = self.visits.iter().filter(|visit| visit.end == VisitEnd::Waiting);
        let repeat = |(item, visit): (u64, &Visit)| {
            Some(behaviour(&visit.demand.queue)?.repeat(visit, draws, item))
        };
        let mut arrivals: Vec<_> =
            (0..).zip(waiting.take(BACKLOG_MAX)).filter_map(repeat).collect();
        for (number, queue) in (0..).zip(&self.queues) {
            let (rate, draws) = (queue.load.traffic.rate, draws.part(number));
            queue.behaviour.generate(rate, self.now..end, draws, &mut arrivals);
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
