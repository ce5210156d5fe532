//! Recommends actions that raise the worst queue's service level.
//!
//! ```text
//! state + recent visits ─▶ Situation ─▶ baseline ─▶ worst queue ─▶ candidates ─▶ simulation ─▶ ranking
//! ```
//!
//! [`Advisor`] keeps the advice stable between requests, and corrects predictions by their errors.
//! [`automatic`] turns the best move into a command of the leader, within the guard rails.

mod action;
mod advisor;
mod arrival_rate;
pub mod automatic;
mod candidates;
mod correction;
mod hold;
mod predictor;
mod situation;

use std::cmp::Reverse;

use acd::config::RebalancingRules;
use acd::rejection::Rejection;

pub use self::action::Action;
pub use self::advisor::{Advice, AdviceRequest, Advisor, NoActionReason};
use self::candidates::MoveLimits;
pub use self::predictor::{PARTS, Prediction, Predictor};
pub use self::situation::{HORIZON_MAX, LOOKBACK, QueueState, Situation};

/// The smallest predicted gain in service level that is worth an action. It is also the shortfall
/// from which a queue needs one.
const GAIN_MIN: f64 = 0.05;
/// A predicted change in service level that is too small to tell from chance.
const NOISE: f64 = 0.03;
/// The fewest contacts that a queue must expect within the horizon to be judged.
const CONTACTS_MIN: f64 = 5.0;
/// How much larger another queue's shortfall must be to replace the subject of the last advice.
const INCUMBENT_LEAD: f64 = 0.2;
/// The fewest agents in outbound calls for which a donor's loss is reported.
const OUTBOUND_MIN: f64 = 0.5;
/// The most agents whom one recommendation moves.
pub const AGENTS_MAX: usize = 500;

/// The verdict on an action, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Another queue would fall below its floor.
    HarmsDonor,
    /// The gain is too small.
    Ineffective,
    /// The queue improves, but stays below its target.
    Helps,
    /// The queue meets its target.
    MeetsTarget,
}

/// An action's predicted effect on one queue.
#[derive(Clone, Debug, PartialEq)]
pub struct Effect {
    /// The queue's position in the model.
    pub queue: usize,
    /// The service level without and with the action. `None` if the queue expects no contacts.
    pub levels: Option<(f64, f64)>,
    /// The agents on duty who serve the queue, without and with the action.
    pub agents: (u32, u32),
    /// The share of its outbound capacity that a donor queue loses, if it loses any.
    pub outbound_loss: Option<f64>,
}

/// An action with its predicted outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Assessment {
    /// The action.
    pub action: Action,
    /// The verdict.
    pub verdict: Verdict,
    /// The action's own queue, followed by the harmed and the other affected queues, worst first.
    pub effects: Vec<Effect>,
    /// The prediction for all queues.
    pub prediction: Prediction,
}

impl Assessment {
    /// Returns whether the action is worth taking.
    pub fn is_recommended(&self) -> bool {
        self.verdict >= Verdict::Helps
    }

    /// Returns the predicted service level of the action's queue, without and with the action.
    pub fn levels(&self) -> (f64, f64) {
        self.effects.first().and_then(|effect| effect.levels).unwrap_or_default()
    }
}

impl Predictor<'_> {
    /// Returns the position of the queue that needs help most, among those that satisfy
    /// `is_candidate`. A queue with a persistent backlog comes before the others.
    pub fn worst_queue(&self, is_candidate: impl Fn(usize) -> bool) -> Option<usize> {
        self.needy_queues(None).into_iter().find(|at| is_candidate(*at))
    }

    /// Returns the queues that have a backlog or are predicted to miss their targets, worst first.
    /// The `incumbent` stays needy until it meets its target, and stays first in a close contest.
    fn needy_queues(&self, incumbent: Option<usize>) -> Vec<usize> {
        let horizon_s = self.situation.horizon.0 as f64 / 1_000.0;
        let needy = self.situation.queues.iter().enumerate().filter_map(|(at, queue)| {
            let shortfall =
                self.baseline.service_level(at).map_or(0.0, |it| queue.load.target - it);
            let is_judged =
                queue.load.traffic.rate * horizon_s + f64::from(queue.waiting) >= CONTACTS_MIN;
            let is_incumbent = incumbent == Some(at);
            let is_short = shortfall >= GAIN_MIN || is_incumbent && shortfall > 0.0;
            let urgency = f64::from(u8::from(queue.has_backlog))
                + shortfall.max(0.0)
                + if is_incumbent { INCUMBENT_LEAD } else { 0.0 };
            (queue.has_backlog || is_judged && is_short).then_some((at, urgency))
        });
        let mut needy: Vec<_> = needy.collect();
        needy.sort_by(|one, other| other.1.total_cmp(&one.1));
        needy.into_iter().map(|(at, _)| at).collect()
    }

    /// Returns the options for the queue at position `needy`, best first. `rules` supplies the floor
    /// for donor queues.
    pub fn recommend(&self, needy: usize, rules: Option<&RebalancingRules>) -> Vec<Assessment> {
        self.rank(self.situation.candidates(needy, &MoveLimits::NONE), rules)
    }

    fn rank(&self, actions: Vec<Action>, rules: Option<&RebalancingRules>) -> Vec<Assessment> {
        // An action is invalid if, for example, its queue has no room for another step.
        let mut options: Vec<_> =
            actions.into_iter().filter_map(|action| self.assess(action, rules).ok()).collect();
        options.sort_by_key(|option| {
            let target =
                option.effects.first().map(|it| self.situation.queues[it.queue].load.target);
            // Above the target and a margin, a smaller and more reversible action is better.
            let level = option.levels().1.min(target.unwrap_or(1.0) + GAIN_MIN);
            let permanence = match option.action {
                Action::Return { .. } => 0,
                Action::Move { .. } => 1,
                _ => 2,
            };
            let grade = (level / GAIN_MIN).round() as u32;
            // A move affects only its agents, so one that meets the target beats any change to a queue.
            let is_temporary_fix =
                option.verdict == Verdict::MeetsTarget && !option.action.agents().is_empty();
            let keeps_outbound = option.effects.iter().all(|it| it.outbound_loss.is_none());
            (
                Reverse((option.verdict, keeps_outbound, is_temporary_fix, grade)),
                permanence,
                option.action.agents().len(),
            )
        });
        options
    }

    /// Predicts the outcome of `action`.
    ///
    /// # Errors
    ///
    /// Fails if a queue does not exist, an agent is not on duty, or the result would be invalid.
    pub fn assess(
        &self,
        action: Action,
        rules: Option<&RebalancingRules>,
    ) -> Result<Assessment, Rejection> {
        self.assess_tolerating(0.0, action, rules)
    }

    /// Like [`Self::assess`], with each donor's floor lowered by `tolerance`.
    fn assess_tolerating(
        &self,
        tolerance: f64,
        action: Action,
        rules: Option<&RebalancingRules>,
    ) -> Result<Assessment, Rejection> {
        let (prediction, Situation { model, queues, .. }) =
            (self.predict(&action)?, self.situation);
        let own = action.queue().and_then(|queue| model.position(queue));
        let helper = action.helper().and_then(|helper| model.position(helper));
        let effects = self.agent_counts(&action)?.into_iter().enumerate().map(|(queue, agents)| {
            let levels = self.baseline.service_level(queue).zip(prediction.service_level(queue));
            // A helper's agents cover the shortfall of the queue that overflows.
            let lent = match own.filter(|_| helper == Some(queue)).map(|at| &queues[at]) {
                Some(needy) => (needy.required - needy.allocated).max(1.0),
                None => f64::from(agents.0.saturating_sub(agents.1)),
            };
            let loses_outbound = lent > 0.0 && queues[queue].outbound >= OUTBOUND_MIN;
            let outbound_loss = loses_outbound.then(|| (lent / f64::from(agents.0)).min(1.0));
            Effect { queue, levels, agents, outbound_loss }
        });
        let is_affected = |effect: &Effect| {
            [own, helper].contains(&Some(effect.queue))
                || effect.agents.0 != effect.agents.1
                || self.is_harmed(effect, rules, 0.0)
        };
        let mut effects: Vec<_> = effects.filter(is_affected).collect();
        let after = |effect: &Effect| effect.levels.map_or(2.0, |(_, after)| after);
        effects.sort_by(|one, other| after(one).total_cmp(&after(other)));
        effects.sort_by_key(|it| (Some(it.queue) != own, !self.is_harmed(it, rules, 0.0)));

        let is_harmful =
            effects.iter().any(|it| Some(it.queue) != own && self.is_harmed(it, rules, tolerance));
        let own = effects.first().filter(|effect| Some(effect.queue) == own);
        let verdict = match own
            .and_then(|it| Some((it.levels?, self.situation.queues[it.queue].load.target)))
        {
            _ if is_harmful => Verdict::HarmsDonor,
            Some(((before, after), target)) if after - before >= GAIN_MIN => {
                if after >= target {
                    Verdict::MeetsTarget
                } else {
                    Verdict::Helps
                }
            }
            _ => Verdict::Ineffective,
        };
        Ok(Assessment { action, verdict, effects, prediction })
    }

    /// Returns whether a queue falls noticeably and below its floor, or loses its last agent.
    fn is_harmed(&self, effect: &Effect, rules: Option<&RebalancingRules>, tolerance: f64) -> bool {
        let floor = rules.and_then(|rules| rules.donor_floor).map(|it| f64::from(it) / 100.0);
        let floor = floor.unwrap_or(self.situation.queues[effect.queue].load.target) - tolerance;
        let is_deserted = effect.agents.0 > 0 && effect.agents.1 == 0;
        is_deserted
            || effect.levels.is_some_and(|(before, after)| after < floor.min(before - NOISE))
    }

    /// Returns the number of agents on duty in each queue, without and with `action`.
    fn agent_counts(&self, action: &Action) -> Result<Vec<(u32, u32)>, Rejection> {
        let model = &self.situation.model;
        let mut counts = vec![(0, 0); model.queues.len()];
        for (at, agent) in model.agents.iter().enumerate() {
            let before = model.queues_of(agent);
            let after = match action {
                Action::WithoutSite(site) if *site == agent.home_site => Vec::new(),
                _ if action.agents().contains(&agent.id) => {
                    let queues = self.situation.queues_after(action, at)?;
                    queues.iter().filter_map(|served| model.position(&served.queue)).collect()
                }
                _ => before.clone(),
            };
            before.into_iter().for_each(|queue| counts[queue].0 += 1);
            after.into_iter().for_each(|queue| counts[queue].1 += 1);
        }
        Ok(counts)
    }
}
