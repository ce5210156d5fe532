//! Keeps a recommendation until the situation changes.
//!
//! Predictions for a small queue vary widely between requests, even in a steady surge. A hold
//! therefore ends when the measured demand or staffing changes, not when the prediction does.

use acd::config::RebalancingRules;
use acd::ids::{QueueId, Revision};
use acd::time::{LogTime, Millis};

use super::{Action, Assessment, Predictor, Situation, Verdict};

/// The time for which a steady situation keeps a new recommendation, or one without an alternative.
const HOLD: Millis = Millis::minutes(5);
/// The lead in service level with which another action replaces one that is no longer held.
const SWITCH_LEAD: f64 = 0.15;
/// How far below its floor a donor of a held action may be predicted to fall.
const FLOOR_TOLERANCE: f64 = 0.25;
/// The largest relative change of a queue's staffing in a steady situation.
const STAFFING_TOLERANCE: f64 = 0.1;
/// The largest change of a queue's load in a steady situation, in standard errors of the estimate.
const LOAD_DEVIATIONS: f64 = 2.0;

/// The demand and staffing of a queue that a recommendation affects.
#[derive(Clone, Debug)]
struct QueueConditions {
    queue: QueueId,
    revision: Revision,
    members: u32,
    erlangs: f64,
    is_donor_without_backlog: bool,
}

impl QueueConditions {
    fn still_apply(&self, situation: &Situation<'_>) -> bool {
        let Some(at) = situation.model.position(&self.queue) else { return false };
        let state = &situation.queues[at];
        let staffing_change = f64::from(self.members.abs_diff(state.members));
        // The added erlang keeps the ratio finite, and ignores changes in a nearly idle queue.
        let load_change = ((state.load.traffic.load() + 1.0) / (self.erlangs + 1.0)).ln();
        state.revision == self.revision
            && staffing_change <= STAFFING_TOLERANCE * f64::from(self.members)
            && load_change.abs() <= LOAD_DEVIATIONS * state.load_error
            && !(self.is_donor_without_backlog && state.has_backlog)
    }
}

/// A recommended action, and the conditions under which it is kept.
#[derive(Clone, Debug)]
pub(super) struct Recommendation {
    pub action: Action,
    /// When the action was last recommended.
    pub last: LogTime,
    first: LogTime,
    supported: LogTime,
    donor_floor: Option<u8>,
    conditions: Vec<QueueConditions>,
}

impl Recommendation {
    pub(super) fn new(
        situation: &Situation<'_>,
        option: &Assessment,
        rules: Option<&RebalancingRules>,
    ) -> Self {
        let conditions = option.effects.iter().enumerate().map(|(number, effect)| {
            let state = &situation.queues[effect.queue];
            QueueConditions {
                queue: situation.model.queues[effect.queue].id.clone(),
                revision: state.revision,
                members: state.members,
                erlangs: state.load.traffic.load(),
                is_donor_without_backlog: number > 0 && !state.has_backlog,
            }
        });
        Self {
            action: option.action.clone(),
            last: situation.now,
            first: situation.now,
            supported: situation.now,
            donor_floor: rules.and_then(|rules| rules.donor_floor),
            conditions: conditions.collect(),
        }
    }

    /// Returns whether the conditions are unchanged, and `queue` may still miss its target.
    fn is_steady(
        &self,
        predictor: &Predictor<'_>,
        queue: usize,
        rules: Option<&RebalancingRules>,
    ) -> bool {
        let target = predictor.situation.queues[queue].load.target;
        let is_at_risk = predictor.baseline.range(queue).is_some_and(|(low, _)| low < target);
        self.donor_floor == rules.and_then(|rules| rules.donor_floor)
            && self.conditions.iter().all(|queue| queue.still_apply(predictor.situation))
            && (is_at_risk || !predictor.recovers(queue))
    }

    /// Returns whether the action stays recommended although the prediction does not support it.
    pub(super) fn outlasts_lull(
        &self,
        predictor: &Predictor<'_>,
        queue: usize,
        rules: Option<&RebalancingRules>,
    ) -> bool {
        self.is_steady(predictor, queue, rules)
            && predictor.situation.now.since(self.supported) < HOLD
    }

    /// Moves the action, or a smaller move that spares its donors, to the front of the ranked `options`
    /// of `queue`, and returns that recommendation. Returns `None`, and changes nothing, if the action
    /// is no longer recommended.
    pub(super) fn keep(
        self,
        predictor: &Predictor<'_>,
        queue: usize,
        options: &mut [Assessment],
        rules: Option<&RebalancingRules>,
    ) -> Option<Self> {
        let (situation, now) = (predictor.situation, predictor.situation.now);
        let mut at = options.iter().position(|option| option.action == self.action)?;
        let is_held = self.is_steady(predictor, queue, rules) && now.since(self.first) < HOLD;
        let is_needed = !predictor.recovers(queue) || situation.queues[queue].has_backlog;
        let renewed = if is_needed && options[at].is_recommended() {
            let target = situation.queues[queue].load.target;
            let level = |option: &Assessment| option.levels().1.min(target);
            let is_outdone = level(&options[0]) >= level(&options[at]) + SWITCH_LEAD;
            if is_outdone && !is_held {
                return None;
            }
            // A hold keeps its original conditions, so that a gradual change also ends it.
            match is_held {
                true => Self { last: now, supported: now, ..self },
                false => Self { first: self.first, ..Self::new(situation, &options[at], rules) },
            }
        } else {
            let has_alternative = is_needed && options[0].is_recommended();
            if !is_held && (has_alternative || !self.outlasts_lull(predictor, queue, rules)) {
                return None;
            }
            let verdict = |option: &Assessment| {
                let held =
                    predictor.assess_tolerating(FLOOR_TOLERANCE, option.action.clone(), rules);
                held.ok().map(|it| it.verdict).filter(|it| *it != Verdict::HarmsDonor)
            };
            if let Some(verdict) = verdict(&options[at]) {
                options[at].verdict = verdict.max(Verdict::Helps);
                Self { last: now, ..self }
            } else {
                // A smaller move is steadier advice than none, which the next request may reverse.
                let size = |at: &usize| options[*at].action.agents().len();
                let smaller = (0..options.len()).filter(|it| (1..size(&at)).contains(&size(it)));
                at = smaller.min_by_key(size).filter(|_| !has_alternative)?;
                options[at].verdict = verdict(&options[at])?.max(Verdict::Helps);
                Self::new(situation, &options[at], rules)
            }
        };
        options[..=at].rotate_right(1);
        Some(renewed)
    }
}
