//! Advice that stays the same until the situation really changes.

use std::collections::BTreeMap;

use acd::config::RebalancingRules;
use acd::ids::QueueId;
use acd::time::{LogTime, Millis};

use super::candidates::MoveLimits;
use super::correction::Correction;
use super::hold::Recommendation;
use super::{Action, Assessment, GAIN_MIN, Predictor, Situation, Verdict};

/// The time without a request after which earlier advice is forgotten.
const MEMORY: Millis = Millis::minutes(5);
/// The most queues that one request searches for a recommendation.
const QUEUES_TRIED_MAX: usize = 3;

/// The reason why no action is recommended for a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoActionReason {
    /// The queue is predicted to meet its target without help.
    Recovers,
    /// No other agent on duty is eligible for the queue.
    NoEligibleAgents,
    /// The actions that would help take a donor queue below its floor.
    HarmsDonors,
    /// No action gains enough.
    GainTooSmall,
}

/// The terms of a request for advice.
#[derive(Clone, Copy, Debug, Default)]
pub struct AdviceRequest<'a> {
    /// The position of the queue to advise on, or `None` for the worst queue.
    pub queue: Option<usize>,
    /// The source of the floor for donor queues.
    pub rules: Option<&'a RebalancingRules>,
    /// Whether to leave out the actions that change a queue's routing.
    pub excludes_rerouting: bool,
}

/// The options for one queue.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Advice {
    /// The queue's position in the model.
    pub queue: usize,
    /// The options, best first.
    pub options: Vec<Assessment>,
    /// Why no option is recommended. `None` if the first one is.
    pub reason: Option<NoActionReason>,
}

#[derive(Clone, Debug, Default)]
struct QueueMemory {
    latest: Option<Recommendation>,
    correction: Correction,
}

/// Remembers the latest advice and prediction errors. Its size is bounded by the number of queues.
#[derive(Clone, Debug, Default)]
pub struct Advisor {
    /// The latest worst queue, and when it was chosen.
    subject: Option<(QueueId, LogTime)>,
    queues: BTreeMap<QueueId, QueueMemory>,
}

impl Advisor {
    /// Corrects the load of each queue by the errors of earlier predictions. Call this before
    /// creating the [`Predictor`].
    pub fn correct(&mut self, situation: &mut Situation<'_>) {
        self.queues.retain(|queue, _| situation.model.position(queue).is_some());
        for (queue, memory) in &mut self.queues {
            if let Some(at) = situation.model.position(queue) {
                situation.queues[at].load_factor = memory.correction.update(situation, at);
            }
        }
    }

    /// Returns the advice for the requested queue, or else for the worst queue that an action helps.
    /// Returns `None` if no queue has a backlog or a held recommendation, or is predicted to miss its
    /// target.
    pub fn advise(
        &mut self,
        predictor: &Predictor<'_>,
        request: AdviceRequest<'_>,
    ) -> Option<Advice> {
        let situation = predictor.situation;
        for (at, config) in situation.model.queues.iter().enumerate() {
            if let Some(level) = predictor.baseline.service_level(at) {
                let memory = self.queues.entry(config.id.clone()).or_default();
                memory.correction.remember(situation, at, level);
            }
        }
        if let Some(queue) = request.queue {
            return Some(self.advise_on(predictor, queue, request));
        }
        let incumbent = self.subject.take().filter(|(_, at)| situation.now.since(*at) <= MEMORY);
        let incumbent = incumbent.and_then(|(queue, _)| situation.model.position(&queue));
        let mut needy = predictor.needy_queues(incumbent).into_iter().take(QUEUES_TRIED_MAX);
        let in_lull = incumbent.filter(|at| {
            let memory = self.queues.get(&situation.model.queues[*at].id);
            let latest = memory.and_then(|memory| memory.latest.as_ref());
            latest.is_some_and(|it| it.outlasts_lull(predictor, *at, request.rules))
        });
        let mut advice = self.advise_on(predictor, needy.next().or(in_lull)?, request);
        if advice.reason.is_some() {
            let mut others = needy.map(|queue| self.advise_on(predictor, queue, request));
            advice = others.find(|other| other.reason.is_none()).unwrap_or(advice);
        }
        self.subject = Some((situation.model.queues[advice.queue].id.clone(), situation.now));
        Some(advice)
    }

    fn advise_on(
        &mut self,
        predictor: &Predictor<'_>,
        queue: usize,
        request: AdviceRequest<'_>,
    ) -> Advice {
        let situation = predictor.situation;
        let memory = self.queues.entry(situation.model.queues[queue].id.clone()).or_default();
        let now = situation.now;
        let latest = memory.latest.take().filter(|it| now.since(it.last) <= MEMORY);
        let latest = latest.and_then(|mut latest| {
            latest.action = situation.renew(latest.action.clone())?;
            Some(latest)
        });

        let mut actions = situation.candidates(queue, &MoveLimits::NONE);
        if let Some(Recommendation { action: previous, .. }) = &latest {
            // A move of as many other agents is the same option to an operator.
            let is_alike = |action: &Action| {
                std::mem::discriminant(action) == std::mem::discriminant(previous)
                    && action.agents().len() == previous.agents().len()
                    && action.helper() == previous.helper()
            };
            actions.retain(|action| !is_alike(action));
            actions.push(previous.clone());
        }
        actions.retain(|action| !(request.excludes_rerouting && action.is_rerouting()));
        let mut options = predictor.rank(actions, request.rules);

        let kept = latest.and_then(|it| it.keep(predictor, queue, &mut options, request.rules));
        let best = options.first().filter(|best| best.is_recommended());
        memory.latest =
            kept.or_else(|| best.map(|best| Recommendation::new(situation, best, request.rules)));
        let reason = best.is_none().then(|| predictor.explain(queue, &options));
        Advice { queue, options, reason }
    }
}

impl Situation<'_> {
    /// Returns an earlier action without the agents who have left, or `None` if it is obsolete.
    fn renew(&self, mut action: Action) -> Option<Action> {
        if let Action::Move { agents, .. } | Action::Return { agents, .. } = &mut action {
            agents.retain(|agent| self.on_duty(agent).is_ok());
        }
        let is_possible = action.is_rerouting() || !action.agents().is_empty();
        (is_possible && !self.is_applied(&action)).then_some(action)
    }
}

impl Predictor<'_> {
    /// Returns whether a queue is predicted to meet its target without help.
    pub(super) fn recovers(&self, queue: usize) -> bool {
        let state = &self.situation.queues[queue];
        let level = self.baseline.service_level(queue);
        level.map_or(!state.has_backlog, |level| level >= state.load.target)
    }

    /// Returns why none of a queue's `options` is recommended.
    fn explain(&self, queue: usize, options: &[Assessment]) -> NoActionReason {
        let helps_at_a_cost = |option: &Assessment| {
            let (before, after) = option.levels();
            option.verdict == Verdict::HarmsDonor && after - before >= GAIN_MIN
        };
        if self.recovers(queue) {
            NoActionReason::Recovers
        } else if options.is_empty() {
            NoActionReason::NoEligibleAgents
        } else if options.iter().any(helps_at_a_cost) {
            NoActionReason::HarmsDonors
        } else {
            NoActionReason::GainTooSmall
        }
    }
}
