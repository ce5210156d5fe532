//! The leader's policy for automatic moves.
//!
//! The policy keeps no state of its own, so a new leader continues where the last one stopped. These
//! rules prevent oscillation:
//!
//! - A move needs a predicted breach, and a large predicted gain or full work for all its agents.
//! - It also needs evidence: a measured breach, a significant surge with a backlog, or the loss of
//!   the queue's agents with their site.
//! - The queue must miss its target even at the lower confidence bound of its load. A well-staffed
//!   queue has bad quarter-hours by chance, and recovers without help.
//! - A move is reverted only after its shortest stay, and only if its queue then stays on target or
//!   a donor is overloaded by the same test.
//! - After a revert, its agents stay and its queue borrows none for another shortest stay.
//! - A queue that has borrowed agents lends none, and a queue that has lent agents borrows none.

use acd::agent::Agent;
use acd::board::Board;
use acd::config::RebalancingRules;
use acd::features::workforce::limits::EFFECTS_MAX;
use acd::features::workforce::{WorkforceCommand, is_moved_by};
use acd::ids::QueueId;
use acd::time::{LogTime, Millis};
use proto::stored::v1::{AutomaticMove, MoveEffect};

use super::candidates::MoveLimits;
use super::{Action, Assessment, GAIN_MIN, NOISE, Predictor, QueueState, Situation, Verdict};
use crate::visit::service_level;

/// How far below its target a queue's measured and predicted service level must be for a move.
const BREACH_MIN: f64 = 0.25;
/// The smallest predicted gain that justifies an automatic move.
const AUTOMATIC_GAIN_MIN: f64 = 0.2;
/// The standard errors between a queue's estimated load and its lower confidence bound.
const LOAD_DEVIATIONS: f64 = 3.0;
/// The same if a surge or the loss of a site already explains the overload.
const EXPLAINED_LOAD_DEVIATIONS: f64 = 1.0;
/// The fewest arrivals since a surge began, from which its size is estimated.
const SURGE_ARRIVALS_MIN: f64 = 15.0;
/// The fewest arrivals that show a severe overload. A minute's burst can look like one.
const SEVERE_ARRIVALS_MIN: f64 = 35.0;
/// The queue length with which a surge justifies a move, divided by the square root of the agents.
/// The length of a well-staffed queue fluctuates in proportion to that root.
const SURGE_QUEUE_FACTOR: f64 = 1.0;
/// The shortest and the longest period that the leader observes. A small queue needs hours to
/// establish the usual arrival rate from which a surge differs.
const OBSERVATION: (Millis, Millis) = (Millis::minutes(30), Millis::hours(2));
/// The agent time that the leader observes within those bounds, which limits the records it reads.
const OBSERVED_AGENT_TIME: Millis = Millis::hours(1_000);
/// The fewest contacts on which the measured service level must be based.
const MEASURED_CONTACTS_MIN: u32 = 15;
/// How long after its horizon a move is assessed, so that the last contacts have an outcome.
const ASSESSMENT_DELAY: Millis = Millis::seconds(30);

/// Returns the period over which the [`Situation`] for [`decide`] is observed.
pub fn observation(board: &Board) -> Millis {
    let logged_in = board.agents().filter(|agent| agent.session.is_some()).count() as u64;
    Millis(OBSERVED_AGENT_TIME.0 / logged_in.max(1)).clamp(OBSERVATION.0, OBSERVATION.1)
}

/// Returns the start of the period whose visits [`decide`] needs.
pub fn observation_start(board: &Board, moves: &[AutomaticMove]) -> LogTime {
    let observed_from = board.now().0.saturating_sub(observation(board).0);
    let unassessed = moves.iter().filter(|it| !it.assessed).map(|it| it.started_ms);
    let start = unassessed.fold(observed_from, u64::min);
    LogTime(start.max(observed_from.saturating_sub(super::HORIZON_MAX.0)))
}

/// Returns the leader's next command, if one is due. `moves` are those in the state, oldest first.
pub fn decide(
    situation: &Situation<'_>,
    rules: Option<&RebalancingRules>,
    moves: &[AutomaticMove],
) -> Option<WorkforceCommand> {
    let age = |it: &AutomaticMove| situation.now.since(LogTime(it.started_ms));
    let is_due =
        |it: &&AutomaticMove| !it.assessed && age(it).0 >= it.horizon_ms + ASSESSMENT_DELAY.0;
    if let Some(due) = moves.iter().find(is_due) {
        return Some(WorkforceCommand::AssessMove { record: Box::new(assessed(situation, due)) });
    }
    let revert = |it: &AutomaticMove| WorkforceCommand::RevertMove { record: Box::new(it.clone()) };
    let active = || moves.iter().filter(|it| it.reverted_ms.is_none());
    let Some(rules) = rules.filter(|rules| rules.automatic) else {
        return active().next().map(revert);
    };
    let is_in_breach = |at: usize| {
        let queue = &situation.queues[at];
        queue.measured.is_some_and(|(level, contacts)| {
            contacts >= MEASURED_CONTACTS_MIN && level <= queue.load.target - BREACH_MIN
        }) || queue.has_known_cause()
    };
    let ripe: Vec<_> = active().filter(|it| age(it) >= rules.stay_min).collect();
    // On a calm day, nothing is simulated.
    if ripe.is_empty() && !(0..situation.queues.len()).any(is_in_breach) {
        return None;
    }
    let predictor = Predictor::at_estimated_load(situation).ok()?;
    if let Some(done) = ripe.into_iter().rev().find(|it| predictor.should_revert(it, rules)) {
        return Some(revert(done));
    }
    let is_lender = |at: usize| {
        let id = situation.model.queues[at].id.as_str();
        active().any(|it| it.queue != id && it.effects.iter().any(|effect| effect.queue == id))
    };
    let is_cooling_down = |at: usize| {
        let own = moves.iter().filter(|it| it.queue == situation.model.queues[at].id.as_str());
        let mut reverts = own.filter_map(|it| it.reverted_ms);
        reverts.any(|at_ms| situation.now.since(LogTime(at_ms)) < rules.stay_min)
    };
    let needy = predictor.worst_queue(|at| {
        is_in_breach(at) && !is_lender(at) && !is_cooling_down(at) && predictor.is_overloaded(at)
    })?;
    let best = predictor.best_move(needy, rules, moves)?;
    let id = moves.last().map_or(0, |last| last.id) + 1;
    Some(WorkforceCommand::StartMove { record: Box::new(record(id, situation, &best)) })
}

impl QueueState {
    /// Returns whether the queue has a surge with a backlog, or lacks the agents of a site that is
    /// out of service.
    fn has_known_cause(&self) -> bool {
        let has_surge = self.is_surging
            && self.arrivals >= SURGE_ARRIVALS_MIN
            && self.queued as f64 >= SURGE_QUEUE_FACTOR * self.allocated.max(1.0).sqrt();
        has_surge || self.lost_agents > 0 && self.allocated < self.required
    }
}

impl Predictor<'_> {
    /// Returns whether a queue misses its target even at the lower confidence bound of its load.
    fn is_overloaded(&self, at: usize) -> bool {
        let queue = &self.situation.queues[at];
        let deviations =
            if queue.has_known_cause() { EXPLAINED_LOAD_DEVIATIONS } else { LOAD_DEVIATIONS };
        let kept = (-deviations * queue.load_error).exp();
        self.settled_level(at, kept).is_some_and(|level| level < queue.load.target - GAIN_MIN)
    }

    fn best_move(
        &self,
        needy: usize,
        rules: &RebalancingRules,
        moves: &[AutomaticMove],
    ) -> Option<Assessment> {
        let (situation, queue) = (self.situation, self.situation.model.queues[needy].id.as_str());
        let active = || moves.iter().filter(|it| it.reverted_ms.is_none());
        let is_eligible = |agent: &Agent| {
            let is_borrower =
                |id: &QueueId| active().any(|it| it.queue == id.as_str() && it.queue != queue);
            rules.permits(agent, moves, situation.now)
                && !agent.queues().iter().any(|served| is_borrower(&served.queue))
        };
        let moved: usize = active().map(|it| it.agents.len()).sum();
        let agents_max = (rules.agents_max as usize).saturating_sub(moved);
        let mut actions =
            situation.candidates(needy, &MoveLimits { agents_max, is_eligible: &is_eligible });
        actions.retain(|action| matches!(action, Action::Move { .. }));
        let QueueState { load, arrivals, .. } = situation.queues[needy];
        let mut options = self.rank(actions, Some(rules));
        options.retain(|option| {
            option.verdict != Verdict::HarmsDonor && option.levels().0 <= load.target - BREACH_MIN
        });
        let gains = |it: &&Assessment| it.levels().1 - it.levels().0 >= AUTOMATIC_GAIN_MIN;
        // In a severe overload the service level stays low, but every agent saves abandoned contacts.
        let adds_busy_agents = |option: &&Assessment| {
            let (before, after) = option.effects[0].agents;
            before < after && f64::from(after) * load.concurrency <= load.traffic.load()
        };
        let largest = options.iter().filter(adds_busy_agents).max_by_key(|it| it.effects[0].agents);
        options.iter().find(gains).or(largest.filter(|_| arrivals >= SEVERE_ARRIVALS_MIN)).cloned()
    }

    /// Returns whether the queue of a move no longer needs its agents, or a donor needs them more.
    fn should_revert(&self, done: &AutomaticMove, rules: &RebalancingRules) -> bool {
        let moved = self.situation.agents.iter().filter(|agent| is_moved_by(agent, done));
        let agents: Vec<_> = moved.map(|agent| agent.id().clone()).collect();
        let option = QueueId::new(&done.queue)
            .and_then(|queue| self.assess(Action::Return { queue, agents }, Some(rules)));
        let Ok(Assessment { effects, .. }) = option else { return true };
        let Some((own, donors)) = effects.split_first() else { return true };
        let target = |queue: usize| self.situation.queues[queue].load.target;
        let is_spare = own.levels.is_none_or(|(with, without)| {
            without >= (target(own.queue) + GAIN_MIN).min(with - NOISE)
        });
        let is_needed_back = donors.iter().any(|donor| {
            let floor = rules.donor_floor.map_or(target(donor.queue), |it| f64::from(it) / 100.0);
            let has_fallen = |level: f64| level < floor - 2.0 * GAIN_MIN;
            self.situation.queues[donor.queue].measured.is_some_and(|(level, _)| has_fallen(level))
                && donor.levels.is_some_and(|(now, back)| has_fallen(now) && back >= now + GAIN_MIN)
                && self.is_overloaded(donor.queue)
        });
        is_spare || is_needed_back
    }
}

fn per_mille(share: f64) -> u32 {
    (share * 1_000.0).round() as u32
}

fn record(id: u64, situation: &Situation<'_>, option: &Assessment) -> AutomaticMove {
    let effects = option.effects.iter().take(EFFECTS_MAX).map(|effect| MoveEffect {
        queue: situation.model.queues[effect.queue].id.to_string(),
        before_per_mille: effect.levels.map(|(before, _)| per_mille(before)),
        after_per_mille: effect.levels.map(|(_, after)| per_mille(after)),
        measured_per_mille: None,
    });
    AutomaticMove {
        id,
        queue: option.action.queue().map(ToString::to_string).unwrap_or_default(),
        agents: option.action.agents().iter().map(ToString::to_string).collect(),
        horizon_ms: situation.horizon.0,
        effects: effects.collect(),
        ..AutomaticMove::default()
    }
}

/// Adds to a move the service levels of the contacts that arrived within its horizon.
fn assessed(situation: &Situation<'_>, done: &AutomaticMove) -> AutomaticMove {
    let mut done = done.clone();
    let period = done.started_ms..done.started_ms + done.horizon_ms;
    for effect in &mut done.effects {
        let queue = situation.model.queues.iter().find(|it| it.id.as_str() == effect.queue);
        effect.measured_per_mille = queue.and_then(|queue| {
            let visits = situation.visits.iter();
            let visits =
                visits.filter(|it| it.demand.queue == queue.id && period.contains(&it.arrived.0));
            Some(per_mille(service_level(visits, |it| situation.model.threshold(queue, it))?.0))
        });
    }
    done
}
