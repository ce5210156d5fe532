//! Corrects a queue's predictions by their recent errors.
//!
//! The error in service level is converted into the error in load that would explain it, because a
//! load factor applies to every option alike.

use std::collections::VecDeque;

use acd::ids::Revision;
use acd::time::{LogTime, Millis};

use super::situation::{LOOKBACK, QueueState, Situation};
use crate::staffing::QueueLoad;
use crate::visit::service_level;

/// How long after its horizon a prediction is compared, so that most contacts have an outcome.
const SETTLING_TIME: Millis = Millis::seconds(20);
/// The largest relative change of the staffing at which a prediction is still compared.
const STAFFING_TOLERANCE: f64 = 0.1;
/// The same for the arrival rate, as a logarithm.
const RATE_TOLERANCE: f64 = 0.25;
const ERRORS_MAX: usize = 6;
const ERROR_AGE_MAX: Millis = Millis::hours(1);
/// The weight of the assumption that predictions are unbiased, in contacts.
const PRIOR_CONTACTS: f64 = 400.0;
/// The largest correction, as the logarithm of the load factor.
const CORRECTION_MAX: f64 = 0.15;
/// The service levels between which a difference says something about the load.
const INFORMATIVE_LEVELS: (f64, f64) = (0.05, 0.95);

/// A prediction whose outcome is not known yet.
#[derive(Clone, Debug)]
struct PendingPrediction {
    made: LogTime,
    horizon: Millis,
    level: f64,
    load: QueueLoad,
    load_factor: f64,
    members: u32,
    revision: Revision,
}

/// The logarithm of the load factor that would have predicted one outcome.
#[derive(Clone, Debug)]
struct LoadError {
    at: LogTime,
    value: f64,
    contacts: f64,
}

/// One queue's pending prediction and latest errors.
#[derive(Clone, Debug, Default)]
pub(super) struct Correction {
    pending: Option<PendingPrediction>,
    errors: VecDeque<LoadError>,
}

impl Correction {
    /// Remembers the predicted `level` of a queue, unless an earlier prediction is pending.
    pub(super) fn remember(&mut self, situation: &Situation<'_>, queue: usize, level: f64) {
        let QueueState { load, load_factor, members, revision, .. } = situation.queues[queue];
        let (made, horizon) = (situation.now, situation.horizon);
        let prediction =
            PendingPrediction { made, horizon, level, load, load_factor, members, revision };
        self.pending.get_or_insert(prediction);
    }

    /// Compares the pending prediction with its outcome if that is due, and returns the load factor.
    pub(super) fn update(&mut self, situation: &Situation<'_>, queue: usize) -> f64 {
        let (now, state) = (situation.now, &situation.queues[queue]);
        self.pending.take_if(|it| {
            let change = f64::from(it.members.abs_diff(state.members));
            it.revision != state.revision || change > STAFFING_TOLERANCE * f64::from(it.members)
        });
        let due = self.pending.take_if(|it| now >= it.made.plus(it.horizon).plus(SETTLING_TIME));
        self.errors.extend(due.and_then(|prediction| prediction.error(situation, queue)));
        self.errors.retain(|error| now.since(error.at) <= ERROR_AGE_MAX);
        self.errors.drain(..self.errors.len().saturating_sub(ERRORS_MAX));

        let sum: f64 = self.errors.iter().map(|error| error.value * error.contacts).sum();
        let contacts: f64 = self.errors.iter().map(|error| error.contacts).sum();
        (sum / (contacts + PRIOR_CONTACTS)).clamp(-CORRECTION_MAX, CORRECTION_MAX).exp()
    }
}

impl PendingPrediction {
    /// Returns the error, or `None` if the outcome is unknown or the arrival rate has changed.
    fn error(&self, situation: &Situation<'_>, queue: usize) -> Option<LoadError> {
        let (config, end) = (&situation.model.queues[queue], self.made.plus(self.horizon));
        let start = self.made.max(LogTime(situation.now.0.saturating_sub(LOOKBACK.0)));
        let visits = situation.visits.iter();
        let visits =
            visits.filter(|it| it.demand.queue == config.id && (start..end).contains(&it.arrived));
        let (measured, contacts) =
            service_level(visits.clone(), |it| situation.model.threshold(config, it))?;
        let expected = self.load.traffic.rate * end.since(start).0 as f64 / 1_000.0;
        let rate_error = (visits.count() as f64 / expected).ln();
        let is_covered = 4 * start.since(self.made).0 <= self.horizon.0;
        let [predicted, measured] =
            [self.level, measured].map(|it| it.clamp(INFORMATIVE_LEVELS.0, INFORMATIVE_LEVELS.1));
        (is_covered && rate_error.abs() <= RATE_TOLERANCE && predicted != measured).then(|| {
            let error = (self.agents_for(predicted) / self.agents_for(measured)).ln();
            // The next estimate of the rate already includes the rate's own error.
            let value = self.load_factor.ln() + error - rate_error;
            LoadError { at: situation.now, value, contacts: contacts.into() }
        })
    }

    /// Returns the fractional number of agents who reach `level` (Erlang A).
    fn agents_for(&self, level: f64) -> f64 {
        let (mut low, mut high) = (0.0, 2.0 * self.load.traffic.load() + 10.0);
        for _ in 0..20 {
            let middle = f64::midpoint(low, high);
            if self.load.service_level(middle) < level { low = middle } else { high = middle }
        }
        high
    }
}
