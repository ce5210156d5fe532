//! Proposes actions for a queue. Erlang A sizes and ranks them; the simulation then checks them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::agent::Agent;
use acd::config::{AgentConfig, QueueConfig, SitePolicy};
use acd::ids::{AgentId, SiteId};

use super::AGENTS_MAX;
use super::action::Action;
use super::situation::Situation;
use crate::simulation::Model;

/// Limits on the agents whom an action may move.
pub(super) struct MoveLimits<'a> {
    pub agents_max: usize,
    pub is_eligible: &'a dyn Fn(&Agent) -> bool,
}

impl MoveLimits<'_> {
    /// The limits of an operator, who may move any agent.
    pub(super) const NONE: Self = Self { agents_max: AGENTS_MAX, is_eligible: &|_| true };
}

impl Situation<'_> {
    /// Returns the candidate actions for the queue at position `needy`.
    pub(super) fn candidates(&self, needy: usize, limits: &MoveLimits<'_>) -> Vec<Action> {
        let (config, state) = (&self.model.queues[needy], &self.queues[needy]);
        let queue = || config.id.clone();
        // The backlog should clear within half the horizon, or half a longer threshold.
        let backlog = state.backlog_work_s() * 2_000.0
            / self.horizon.max(self.model.primary_threshold(config)).0 as f64;
        let shortfall = (state.required - state.allocated + backlog).ceil().max(1.0) as usize;

        let mut actions = Vec::new();
        let lent = self.lent_agents(config, limits);
        if !lent.is_empty() {
            actions.push(Action::Return { queue: queue(), agents: first(&lent, shortfall) });
        }
        let (donors, spare) = self.donors(needy, (2 * shortfall).min(limits.agents_max), limits);
        // The most that the donors can spare is the best size if the shortfall exceeds it.
        let generous = (3 * shortfall).div_ceil(2);
        let generous = if spare > 0 { generous.min(spare) } else { generous };
        for count in [shortfall, generous, shortfall.div_ceil(2)] {
            let action = Action::Move { queue: queue(), agents: first(&donors, count) };
            if !donors.is_empty() && !actions.contains(&action) {
                actions.push(action);
            }
        }
        let is_local = matches!(config.site_policy, SitePolicy::LocalFirst { spill_after } if spill_after.0 > 0);
        if is_local || config.steps.iter().any(|step| !step.sites.is_empty()) {
            actions.push(Action::Widen { queue: queue() });
        }
        let surplus = |at: &usize| self.queues[*at].allocated - self.queues[*at].required;
        let mut can_help = vec![false; self.queues.len()];
        for agent in self.model.agents.iter().filter(|agent| can_serve(agent, config)) {
            self.model.queues_of(agent).into_iter().for_each(|at| can_help[at] = true);
        }
        let overflow = |at: usize| Action::Overflow {
            queue: queue(),
            helper: self.model.queues[at].id.clone(),
        };
        let helpers = (0..self.queues.len()).filter(|at| {
            *at != needy && can_help[*at] && surplus(at) > 0.0 && !self.is_applied(&overflow(*at))
        });
        let helper = helpers.max_by(|one, other| surplus(one).total_cmp(&surplus(other)));
        actions.extend(helper.map(overflow));
        actions
    }

    /// Returns the agents who were moved away from `queue`, idle ones first.
    fn lent_agents(&self, queue: &QueueConfig, limits: &MoveLimits<'_>) -> Vec<AgentId> {
        let is_lent = |agent: &&&Agent| {
            agent.moved.is_some()
                && agent.queues().iter().all(|served| served.queue != queue.id)
                && agent.config.to_config().queues.iter().any(|served| served.queue == queue.id)
                && (limits.is_eligible)(agent)
        };
        let mut lent: Vec<_> = self.agents.iter().filter(is_lent).collect();
        lent.sort_by_key(|agent| agent.is_busy());
        lent.into_iter().map(|agent| agent.id().clone()).collect()
    }

    /// Picks up to `count` agents, each from the queues that then have the most agents to spare.
    /// Also returns how many of them their queues do not need to meet their targets.
    ///
    /// A donor queue keeps agents at two sites where possible.
    fn donors(&self, needy: usize, count: usize, limits: &MoveLimits<'_>) -> (Vec<AgentId>, usize) {
        let queue = &self.model.queues[needy];
        let demands = &self.queues[needy].behaviour.demands;
        let is_local = !matches!(queue.site_policy, SitePolicy::Any);
        let mut entries = BTreeMap::new();
        for demand in demands.iter().filter(|_| is_local) {
            *entries.entry(&demand.site).or_insert(0) += 1;
        }
        let mut pools: BTreeMap<Vec<usize>, Vec<usize>> = BTreeMap::new();
        for (at, (config, agent)) in self.model.agents.iter().zip(&self.agents).enumerate() {
            let served = self.model.queues_of(config);
            if served != [needy] && can_serve(config, queue) && (limits.is_eligible)(agent) {
                pools.entry(served).or_default().push(at);
            }
        }
        // The best agent comes last: at the site with the most contacts, and idle.
        for agents in pools.values_mut() {
            agents.sort_by_key(|at| {
                let contacts = entries.get(&self.model.agents[*at].home_site).copied();
                (contacts, !self.agents[*at].is_busy(), Reverse(*at))
            });
        }
        let mut allocated: Vec<_> = self.queues.iter().map(|queue| queue.allocated).collect();
        let mut members: Vec<_> =
            self.queues.iter().map(|queue| f64::from(queue.members)).collect();
        let mut spread = SiteSpread::of(&self.model, needy);
        let (mut chosen, mut spare) = (Vec::new(), 0);
        while chosen.len() < count {
            // An agent who also serves the needy queue adds less than a whole agent to it.
            let cover = |served: &[usize], agents: &[usize]| {
                let sum =
                    |field: &dyn Fn(usize) -> f64| served.iter().map(|at| field(*at)).sum::<f64>();
                let (have, need) = (sum(&|at| allocated[at]), sum(&|at| self.queues[at].required));
                // The surplus of a pool's other queues does not help a queue that only it serves.
                let stays_staffed = |at: &usize| members[*at] > self.queues[*at].required;
                let stays_spread = agents.iter().any(|at| spread.can_spare(*at, served));
                (
                    (!served.contains(&needy), served.iter().all(stays_staffed), stays_spread),
                    (have - 0.5) / need.max(0.5),
                )
            };
            let available = pools.iter_mut().filter(|(_, agents)| !agents.is_empty());
            let best = available.max_by(|one, other| {
                let (one, other) = (cover(one.0, one.1), cover(other.0, other.1));
                one.0.cmp(&other.0).then(one.1.total_cmp(&other.1))
            });
            let Some((served, agents)) = best else { break };
            let total: f64 = served.iter().map(|at| allocated[*at]).sum();
            let required: f64 = served.iter().map(|at| self.queues[*at].required).sum();
            spare += usize::from(served.is_empty() || total.round() > required);
            served.iter().for_each(|at| allocated[*at] *= (1.0 - 1.0 / total).max(0.0));
            served.iter().for_each(|at| members[*at] -= 1.0);
            let best = agents.iter().rposition(|at| spread.can_spare(*at, served));
            let agent = agents.remove(best.unwrap_or(agents.len() - 1));
            spread.remove(agent, served);
            chosen.push(self.model.agents[agent].id.clone());
        }
        (chosen, spare)
    }
}

/// The sites of the donor queues' agents. Agents and queues are positions in the model.
struct SiteSpread<'a> {
    model: &'a Model,
    /// The number of agents at each site, for each queue. Empty for the queue that gains agents.
    queues: Vec<BTreeMap<&'a SiteId, usize>>,
}

impl<'a> SiteSpread<'a> {
    fn of(model: &'a Model, needy: usize) -> Self {
        let mut queues = vec![BTreeMap::new(); model.queues.len()];
        for agent in &model.agents {
            for queue in model.queues_of(agent).into_iter().filter(|queue| *queue != needy) {
                *queues[queue].entry(&agent.home_site).or_default() += 1;
            }
        }
        Self { model, queues }
    }

    /// Returns whether `agent` can leave the queues `served` without making any of them depend on
    /// one site.
    fn can_spare(&self, agent: usize, served: &[usize]) -> bool {
        let site = &self.model.agents[agent].home_site;
        served.iter().all(|at| self.queues[*at].len() != 2 || self.queues[*at][site] > 1)
    }

    fn remove(&mut self, agent: usize, served: &[usize]) {
        let site = &self.model.agents[agent].home_site;
        for at in served {
            self.queues[*at].entry(site).and_modify(|agents| *agents -= 1);
            self.queues[*at].retain(|_, agents| *agents > 0);
        }
    }
}

/// Returns whether `agent` could take the contacts of `queue` as soon as they arrive.
fn can_serve(agent: &AgentConfig, queue: &QueueConfig) -> bool {
    let step = &queue.steps[0];
    let has_skills = step.skills.iter().all(|required| {
        agent
            .skills
            .iter()
            .any(|(skill, level)| *skill == required.skill && *level >= required.level)
    });
    has_skills
        && (step.sites.is_empty() || step.sites.contains(&agent.home_site))
        && queue.channels.iter().any(|channel| agent.capacity.max[channel.medium().index()] > 0)
}

/// Returns the first `count` agents, sorted by id.
fn first(agents: &[AgentId], count: usize) -> Vec<AgentId> {
    let mut agents = agents[..count.min(agents.len())].to_vec();
    agents.sort();
    agents
}
