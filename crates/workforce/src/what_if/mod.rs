//! Compares a day with and without changes, through the production router.
//!
//! Both variants run several times in pairs, and each pair shares its random numbers. The
//! difference within a pair is then due to the changes alone, so a few pairs measure it precisely.

mod change;

use std::collections::BTreeMap;

use acd::ids::QueueId;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};

pub use self::change::Change;
use crate::behaviour::Behaviour;
use crate::draws::{Draws, Purpose};
use crate::forecast::Forecast;
use crate::shift::{Period, Shift};
use crate::simulation::{Arrival, Model, Sandbox, Simulation};
use crate::visit::{Visit, VisitEnd};

/// The number of contacts that the runs of one variant simulate together.
const CONTACTS_PER_VARIANT: usize = 40_000;
/// The 97.5th percentile of Student's t-distribution, for 3 to 10 pairs.
const T_975: [f64; 8] = [4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262];
/// The fewest pairs of runs that give a confidence interval.
pub const PAIRS_MIN: usize = 3;
/// How long the simulation continues after the day, so that its last contacts can be answered.
const RUN_OUT: Millis = Millis::hours(1);
const HOUR: Millis = Millis::hours(1);
/// The length of the periods for which a scheduled agent is drawn as present or absent.
const PRESENCE_PERIOD: Millis = Millis::minutes(30);

/// The day to simulate.
pub struct Day {
    /// The day's start and end.
    pub period: Period,
    /// The configuration.
    pub model: Model,
    /// The agents' actual or planned shifts.
    pub shifts: Vec<Shift>,
    /// The share of the shifts in which agents take contacts: 1 for actual shifts.
    pub presence: f64,
    /// The day's visits or, with a forecast, visits that show how contacts behave.
    pub visits: Vec<Visit>,
    /// For a future day, the expected arrivals.
    pub forecast: Option<DayForecast>,
}

/// The expected arrivals of a future day.
pub struct DayForecast {
    /// The day's half-hours, each with its position on the local clock.
    pub half_hours: Vec<(Period, usize)>,
    /// The forecast of each queue.
    pub queues: BTreeMap<QueueId, Forecast>,
}

/// The contacts that a [`Comparison`] covers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    /// All contacts.
    All,
    /// The contacts of a queue.
    Queue(QueueId),
    /// The contacts that arrive in the hour that starts at this time.
    Hour(LogTime),
}

/// The means of one variant's runs.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Figures {
    /// The number of contacts.
    pub contacts: f64,
    /// The share answered within each queue's threshold.
    pub service_level: f64,
    /// The share that abandoned.
    pub abandoned: f64,
    /// The average speed of answer, in seconds.
    pub asa_s: f64,
}

/// A group's figures without and with the changes.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// What really happened, for a past day. Its distance from `before` is the model's error.
    pub actual: Option<Figures>,
    /// The simulation without the changes.
    pub before: Figures,
    /// The simulation with the changes.
    pub after: Figures,
    /// Half the width of the 95 % confidence interval of the change in service level.
    pub margin: f64,
    /// The lowest and highest service level of the runs with the changes.
    pub range: (f64, f64),
}

#[derive(Clone, Copy, Default)]
struct Counts {
    contacts: f64,
    in_target: f64,
    answered: f64,
    abandoned: f64,
    wait_s: f64,
}

impl Day {
    /// Returns the day's number of contacts, which for a future day is the expected number.
    pub fn contacts(&self) -> usize {
        match &self.forecast {
            Some(DayForecast { half_hours, queues }) => {
                let total = |queue: &Forecast| -> f64 {
                    let expected = |(period, slot): &(Period, usize)| {
                        queue.expected[*slot] * seconds(&self.clip(period)) / seconds(period)
                    };
                    half_hours.iter().map(expected).sum()
                };
                queues.values().map(total).sum::<f64>() as usize
            }
            None => self.visits.len(),
        }
    }

    /// Returns the number of pairs of runs that [`Self::compare`] uses.
    pub fn pairs(&self) -> usize {
        let pairs = CONTACTS_PER_VARIANT / self.contacts().max(1);
        pairs.clamp(PAIRS_MIN, PAIRS_MIN + T_975.len() - 1)
    }

    /// Simulates the day without and with `changes`.
    ///
    /// # Errors
    ///
    /// Fails if the changes make the configuration invalid, for example by exceeding a limit.
    pub fn compare(&self, changes: &[Change]) -> Result<BTreeMap<Group, Comparison>, Rejection> {
        self.compare_with_progress(changes, self.pairs(), |_| Ok(()))
    }

    /// Like [`Self::compare`], but with [`PAIRS_MIN`] to [`Self::pairs`] pairs of runs. Calls
    /// `on_progress` before each step, with the completed share of the whole comparison.
    ///
    /// # Errors
    ///
    /// Also stops at the first error of `on_progress`.
    pub fn compare_with_progress<E: From<Rejection>>(
        &self,
        changes: &[Change],
        pairs: usize,
        mut on_progress: impl FnMut(f64) -> Result<(), E>,
    ) -> Result<BTreeMap<Group, Comparison>, E> {
        let (behaviours, end) = (Behaviour::by_queue(&self.visits), self.period.end.plus(RUN_OUT));
        let unchanged = Sandbox::new(&self.model)?;
        let (mut finished, total) = (0.0, 2.0 * pairs as f64);
        let mut simulate = |sandbox: Sandbox, arrivals: &[Arrival], shifts: &[Shift]| {
            let mut simulation = Simulation::new(sandbox, arrivals, shifts);
            simulation.try_run_until(end, |share| on_progress((finished + share) / total))?;
            finished += 1.0;
            Ok::<_, E>(self.count(&simulation.visits()))
        };
        let mut runs: BTreeMap<Group, Vec<[Counts; 2]>> = BTreeMap::new();
        for (draws, deviation) in (0..).map(Draws).zip(volume_deviations(pairs)) {
            let (mut arrivals, mut shifts) =
                (self.arrivals(&behaviours, draws, deviation), self.present(draws));
            let before = simulate(unchanged.clone(), &arrivals, &shifts)?;
            let mut model = self.model.clone();
            for (number, change) in changes.iter().enumerate() {
                change.restaff(number, &mut model, &mut shifts)?;
                change.reshape(number, &model, &mut arrivals, draws.part(number as u64))?;
            }
            let after = simulate(Sandbox::new(&model)?, &arrivals, &shifts)?;
            for (group, before) in before {
                let after = after.get(&group).copied().unwrap_or_default();
                runs.entry(group).or_default().push([before, after]);
            }
        }
        let actual = self.count(if self.forecast.is_none() { &self.visits } else { &[] });
        let comparisons = runs.into_iter().map(|(group, pairs)| {
            let actual = actual.get(&group).map(|counts| mean(std::iter::once(*counts)));
            (group, Comparison::of(&pairs, actual))
        });
        Ok(comparisons.collect())
    }

    /// Returns the part of `period` that is simulated.
    fn clip(&self, period: &Period) -> Period {
        let start = period.start.max(self.period.start);
        start..period.end.min(self.period.end).max(start)
    }

    /// Draws a run's contacts. A future day's volume is `deviation` standard deviations above the
    /// forecast.
    fn arrivals(
        &self,
        behaviours: &BTreeMap<QueueId, Behaviour>,
        draws: Draws,
        deviation: f64,
    ) -> Vec<Arrival> {
        let Some(DayForecast { half_hours, queues }) = &self.forecast else {
            let repeat = |(item, visit): (u64, &Visit)| {
                Some(behaviours.get(&visit.demand.queue)?.repeat(visit, draws, item))
            };
            return (0..).zip(&self.visits).filter_map(repeat).collect();
        };
        // A busy day is busy in all queues.
        let mut arrivals = Vec::new();
        for (number, (queue, forecast)) in (0..).zip(queues) {
            let Some(behaviour) = behaviours.get(queue) else { continue };
            let level = (1.0 + deviation * forecast.spread).max(0.0);
            for (period, slot) in half_hours {
                let rate = forecast.expected[*slot] * level / seconds(period);
                let draws = draws.part(number).part(period.start.0);
                behaviour.generate(rate, self.clip(period), draws, &mut arrivals);
            }
        }
        arrivals
    }

    /// Returns the shifts without the randomly drawn absences.
    fn present(&self, draws: Draws) -> Vec<Shift> {
        if self.presence >= 1.0 {
            return self.shifts.clone();
        }
        let mut present = Vec::new();
        for (number, shift) in (0..).zip(&self.shifts) {
            for start in
                (shift.period.start.0..shift.period.end.0).step_by(PRESENCE_PERIOD.0 as usize)
            {
                if draws.part(number).unit(start, Purpose::Presence) < self.presence {
                    let period =
                        LogTime(start)..shift.period.end.min(LogTime(start).plus(PRESENCE_PERIOD));
                    present.push(Shift { period, ..shift.clone() });
                }
            }
        }
        present
    }

    fn count(&self, visits: &[Visit]) -> BTreeMap<Group, Counts> {
        let mut all: BTreeMap<Group, Counts> = BTreeMap::new();
        for visit in visits {
            let Some(at) = self.model.position(&visit.demand.queue) else { continue };
            let threshold = self.model.threshold(&self.model.queues[at], visit.demand.channel);
            let Some(is_met) = visit.is_in_target(threshold) else {
                continue;
            };
            let hours = visit.arrived.since(self.period.start).0 / HOUR.0;
            let hour = Group::Hour(self.period.start.plus(Millis::hours(hours)));
            for group in [Group::All, Group::Queue(visit.demand.queue.clone()), hour] {
                let counts = all.entry(group).or_default();
                counts.contacts += 1.0;
                counts.in_target += f64::from(is_met);
                counts.abandoned += f64::from(visit.end == VisitEnd::Abandoned);
                if let VisitEnd::Answered { .. } = visit.end {
                    counts.answered += 1.0;
                    counts.wait_s += visit.waited.0 as f64 / 1_000.0;
                }
            }
        }
        all
    }
}

fn seconds(period: &Period) -> f64 {
    period.end.since(period.start).0 as f64 / 1_000.0
}

/// Returns evenly spaced quantiles of a logistic distribution, scaled to mean 0 and variance 1.
///
/// So few random draws would not average to 0, and would make the whole day too busy or too quiet.
fn volume_deviations(runs: usize) -> impl Iterator<Item = f64> {
    let quantiles = (0..runs).map(move |run| {
        let share = (run as f64 + 0.5) / runs as f64;
        (share / (1.0 - share)).ln()
    });
    let scale = (quantiles.clone().map(|it| it * it).sum::<f64>() / runs as f64).sqrt();
    quantiles.map(move |quantile| quantile / scale)
}

impl Comparison {
    fn of(pairs: &[[Counts; 2]], actual: Option<Figures>) -> Self {
        let level = |counts: &Counts| counts.in_target / counts.contacts.max(1.0);
        let changes = || pairs.iter().map(|[before, after]| level(after) - level(before));
        let count = pairs.len() as f64;
        let mean_change = changes().sum::<f64>() / count;
        let squares: f64 = changes().map(|change| (change - mean_change).powi(2)).sum();
        let t = pairs.len().checked_sub(PAIRS_MIN).and_then(|at| T_975.get(at));
        let levels = || pairs.iter().map(|[_, after]| level(after));
        Self {
            actual,
            before: mean(pairs.iter().map(|[before, _]| *before)),
            after: mean(pairs.iter().map(|[_, after]| *after)),
            // A group that had contacts in only one or two runs could be anywhere.
            margin: t.map_or(1.0, |t| (t * (squares / (count - 1.0) / count).sqrt()).min(1.0)),
            range: (levels().fold(1.0, f64::min), levels().fold(0.0, f64::max)),
        }
    }
}

fn mean(runs: impl Iterator<Item = Counts> + Clone) -> Figures {
    let sum = |field: fn(Counts) -> f64| runs.clone().map(field).sum::<f64>();
    let contacts = sum(|it| it.contacts);
    Figures {
        contacts: contacts / sum(|_| 1.0),
        service_level: sum(|it| it.in_target) / contacts.max(1.0),
        abandoned: sum(|it| it.abandoned) / contacts.max(1.0),
        asa_s: sum(|it| it.wait_s) / sum(|it| it.answered).max(1.0),
    }
}
