//! Finds the queues and skills that a failure leaves without agents.
//!
//! One test contact for each queue, medium and skill runs through the production router, so routing
//! steps, skill levels, capacities and overflows all apply.

use std::collections::{BTreeMap, BTreeSet};

use acd::channel::{Channel, Medium};
use acd::config::{AgentConfig, QueueConfig, Requirement, SitePolicy, SkillLevel};
use acd::ids::{QueueId, SiteId, SkillId};
use acd::limits::QUEUE_LENGTH_MAX;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use proto::api::v1 as api;
use proto::api::v1::remedy::Kind as RemedyKind;
use proto::api::v1::weakness::Kind as WeaknessKind;

use super::agent_loss::AgentLoss;
use super::{remedy, weakness};
use crate::shift::Shift;
use crate::simulation::{Arrival, Model, Sandbox, Simulation};
use crate::visit::{Demand, VisitEnd};

const START: LogTime = LogTime(1_000);
/// The interval between test contacts. Each is handled in half of it, so none waits for another.
const SPACING: Millis = Millis(2);
/// The longest wait of a test contact for a later routing step or an overflow.
const WAIT_MAX: Millis = Millis::hours(1);

/// A queue or skill without agents, with the affected medium if its other media keep their agents.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gap {
    Queue(QueueId, Option<Medium>),
    Skill(SkillId, Option<Medium>),
}

/// A centre with one agent of each kind, and the test contacts that those agents serve.
pub(super) struct Coverage {
    agents: Vec<AgentConfig>,
    sandbox: Sandbox,
    probes: Vec<Arrival>,
}

impl Coverage {
    pub fn new(model: &Model) -> Result<Self, Rejection> {
        let mut kinds = BTreeSet::new();
        let agents = model.agents.iter().filter(|agent| {
            let queues = model.queues_of(agent);
            kinds.insert((&agent.home_site, queues, &agent.skills, agent.capacity.max))
        });
        // A site policy only prefers sites, and a full queue is a matter of capacity.
        let queues = model.queues.iter().map(|queue| QueueConfig {
            site_policy: SitePolicy::Any,
            length_max: QUEUE_LENGTH_MAX,
            ..queue.clone()
        });
        let model = Model {
            sites: model.sites.clone(),
            queues: queues.collect(),
            agents: agents.cloned().collect(),
            skills: model.skills.clone(),
            thresholds: model.thresholds.clone(),
        };
        let (sandbox, probes) = (Sandbox::new(&model)?, probes(&model)?);
        let mut coverage = Self { agents: model.agents, sandbox, probes };
        // A contact that is unserved without a failure is not a consequence of one.
        let mut served = coverage.route(&AgentLoss::None).into_iter();
        coverage.probes.retain(|_| served.next() == Some(true));
        Ok(coverage)
    }

    /// Returns whether each test contact is answered after `loss`.
    fn route(&self, loss: &AgentLoss) -> Vec<bool> {
        let end = self.probes.last().map_or(START, |last| last.at).plus(WAIT_MAX);
        let shifts = self.agents.iter().filter_map(|agent| loss.apply(agent));
        let shifts: Vec<_> = shifts
            .map(|agent| Shift { agent: agent.id, site: agent.home_site, period: START..end })
            .collect();
        let visits = Simulation::run(&self.sandbox, &self.probes, &shifts, end);
        visits.iter().map(|visit| matches!(visit.end, VisitEnd::Answered { .. })).collect()
    }

    /// Returns the queues and skills that have no agent for one of their media after `loss`.
    pub fn gaps(&self, loss: &AgentLoss) -> BTreeSet<Gap> {
        let (served, only) = match loss {
            AgentLoss::None => return BTreeSet::new(),
            AgentLoss::Phones(site) => {
                (self.route(&AgentLoss::Agents(vec![site.clone()])), Some(Medium::Voice))
            }
            _ => (self.route(loss), None),
        };
        let (mut queues, mut skills) = (MediaCoverage::new(), MediaCoverage::new());
        // The media in which a skill's contact would have an agent, if it did not require the skill.
        let mut staffed = BTreeSet::new();
        for (Arrival { demand, .. }, is_served) in self.probes.iter().zip(served) {
            let medium = demand.channel.medium();
            let is_served = is_served || only.is_some_and(|only| only != medium);
            let Some(Requirement { skill, .. }) = demand.requirements.first() else {
                queues.entry(&demand.queue).or_default().insert(medium, is_served);
                continue;
            };
            *skills.entry(skill).or_default().entry(medium).or_default() |= is_served;
            if queues.get(&demand.queue).and_then(|media| media.get(&medium)) == Some(&true) {
                staffed.insert((skill, medium));
            }
        }
        let mut gaps = BTreeSet::new();
        for (queue, medium) in uncovered(&queues) {
            gaps.insert(Gap::Queue(queue.clone(), medium));
        }
        for (skill, medium) in uncovered(&skills) {
            if medium.is_none_or(|medium| staffed.contains(&(skill, medium))) {
                gaps.insert(Gap::Skill(skill.clone(), medium));
            }
        }
        gaps
    }
}

/// Whether each medium of each queue or skill has an agent.
type MediaCoverage<'a, Id> = BTreeMap<&'a Id, BTreeMap<Medium, bool>>;

/// Returns each medium without an agent, or `None` in its place if no medium has one.
fn uncovered<'a, Id>(coverage: &MediaCoverage<'a, Id>) -> Vec<(&'a Id, Option<Medium>)> {
    let gaps = coverage.iter().flat_map(|(id, media)| {
        let is_partial = media.values().any(|is_covered| *is_covered);
        let lost = media.iter().filter(|(_, is_covered)| !**is_covered);
        lost.map(move |(medium, _)| (*id, is_partial.then_some(*medium)))
    });
    gaps.collect()
}

/// Returns test contacts for each medium of each queue: first without a skill, and then with each
/// skill of the queue's agents.
fn probes(model: &Model) -> Result<Vec<Arrival>, Rejection> {
    let mut skills = vec![BTreeSet::from([None]); model.queues.len()];
    for agent in &model.agents {
        for queue in model.queues_of(agent) {
            skills[queue].extend(agent.skills.iter().map(|(skill, _)| Some(skill)));
        }
    }
    let (site, level) = (model.sites.first().ok_or(Rejection::NoSite)?, SkillLevel::new(1)?);
    let mut probes = Vec::new();
    for (queue, skills) in model.queues.iter().zip(skills) {
        let channels = Medium::ALL.into_iter().filter_map(|medium| {
            queue.channels.iter().find(|it| it.medium() == medium && *it != Channel::Outgoing)
        });
        for (channel, skill) in channels.flat_map(|it| skills.iter().map(move |skill| (it, skill)))
        {
            let required = skill.map(|skill| Requirement { skill: skill.clone(), level });
            probes.push(Arrival {
                at: START.plus(Millis(SPACING.0 * probes.len() as u64)),
                demand: Demand {
                    queue: queue.id.clone(),
                    site: site.clone(),
                    channel,
                    priority: Default::default(),
                    requirements: required.into_iter().collect(),
                },
                reported_in: queue.id.clone(),
                patience: None,
                ring: Millis::ZERO,
                handle: Millis(SPACING.0 / 2),
            });
        }
    }
    Ok(probes)
}

/// The configured agents and the sites that a failure leaves.
pub(super) struct Survivors<'a> {
    pub roster: &'a Model,
    /// The sites that can serve users, those with the most agents first.
    pub sites: Vec<&'a SiteId>,
    /// A node that is down, and whose repair would add a site to `sites`.
    pub repair: Option<api::FailureScenario>,
}

impl<'a> Survivors<'a> {
    pub fn of(roster: &'a Model, failed: &[SiteId], unusable: &[SiteId]) -> Self {
        let mut sites: Vec<_> = roster.sites.iter().collect();
        sites.retain(|site| !failed.contains(site) && !unusable.contains(site));
        let agents =
            |site: &SiteId| roster.agents.iter().filter(|it| it.home_site == *site).count();
        sites.sort_by_cached_key(|site| std::cmp::Reverse(agents(site)));
        Self { roster, sites, repair: None }
    }

    /// Returns a remedy at `site`, or else at the largest site. Without a site, one must be
    /// repaired or added.
    pub fn remedy(
        &self,
        kind: RemedyKind,
        site: Option<&SiteId>,
        subject: &str,
        count: u32,
    ) -> api::Remedy {
        match (site.or(self.sites.first().copied()), &self.repair) {
            (Some(site), _) => remedy(kind, site, subject, count),
            (None, Some(node)) => api::Remedy {
                repairs: vec![node.clone()],
                ..remedy(RemedyKind::RepairCluster, "", "", 0)
            },
            (None, None) => remedy(RemedyKind::AddSites, "", "", 1),
        }
    }

    /// Returns the weaknesses for gaps in the roster. `required` gives the agents that a queue needs.
    pub fn roster_weaknesses(
        &self,
        gaps: &BTreeSet<Gap>,
        required: impl Fn(&QueueId) -> u32,
    ) -> Vec<api::Weakness> {
        let mut weaknesses: Vec<api::Weakness> = Vec::new();
        for gap in gaps {
            let remedy = match gap {
                Gap::Queue(queue, None) => self.queue_remedy(queue, None, required(queue)),
                Gap::Queue(queue, medium) => self.queue_remedy(queue, *medium, 1),
                // Queues come first, and the remedy of one may already supply the skill.
                Gap::Skill(skill, _) if weaknesses.iter().any(|it| gives(it, skill)) => continue,
                Gap::Skill(skill, _) => self.remedy(RemedyKind::GiveSkill, None, skill.as_str(), 1),
            };
            weaknesses.push(gap.weakness(remedy));
        }
        weaknesses
    }

    /// Returns the weakness for a gap that only the agents on duty have.
    pub fn on_duty_weakness(&self, gap: &Gap) -> api::Weakness {
        let site = self.site_with(&self.sites, |agent| match gap {
            Gap::Queue(queue, _) => serves(agent, queue),
            Gap::Skill(skill, _) => agent.skills.iter().any(|(held, _)| held == skill),
        });
        gap.weakness(self.remedy(RemedyKind::BringOnDuty, site, "", 1))
    }

    fn queue_remedy(&self, queue: &QueueId, medium: Option<Medium>, count: u32) -> api::Remedy {
        let steps = self.roster.position(queue).map_or(&[][..], |at| &self.roster.queues[at].steps);
        let usable = steps.iter().rev().find_map(|step| {
            let mut sites = self.sites.clone();
            sites.retain(|site| step.sites.is_empty() || step.sites.contains(site));
            (!sites.is_empty()).then_some((step, sites))
        });
        let Some((step, sites)) = usable else {
            let site = self.site_with(&self.sites, |agent| serves(agent, queue));
            return self.remedy(RemedyKind::AllowSite, site, queue.as_str(), 0);
        };
        let assigned = self.site_with(&sites, |agent| serves(agent, queue));
        let lacking = assigned.and_then(|site| {
            let agents = self.roster.agents.iter();
            let agents = agents.filter(|agent| agent.home_site == *site && serves(agent, queue));
            let missing = agents.map(|agent| {
                step.skills.iter().filter(|required| !meets(agent, required)).collect::<Vec<_>>()
            });
            Some((site, *missing.min_by_key(Vec::len)?.first()?))
        });
        match (lacking, assigned.filter(|_| medium.is_some())) {
            (Some((site, required)), _) => {
                remedy(RemedyKind::GiveSkill, site, &required.skill, count)
            }
            (None, Some(site)) => remedy(RemedyKind::GiveCapacity, site, queue, count),
            (None, None) => remedy(RemedyKind::AssignAgents, sites[0], queue, count),
        }
    }

    /// Returns the first of `sites` that has a suitable agent.
    fn site_with(
        &self,
        sites: &[&'a SiteId],
        is_suitable: impl Fn(&AgentConfig) -> bool,
    ) -> Option<&'a SiteId> {
        let agents = &self.roster.agents;
        sites
            .iter()
            .copied()
            .find(|site| agents.iter().any(|it| it.home_site == **site && is_suitable(it)))
    }
}

impl Gap {
    fn weakness(&self, remedy: api::Remedy) -> api::Weakness {
        let (weakness, medium) = match self {
            Self::Queue(queue, medium) => (weakness(WeaknessKind::Queue, queue, remedy), medium),
            Self::Skill(skill, medium) => (weakness(WeaknessKind::Skill, skill, remedy), medium),
        };
        api::Weakness { medium: medium.and_then(channel_word).unwrap_or_default(), ..weakness }
    }
}

fn channel_word(medium: Medium) -> Option<String> {
    Channel::ALL.into_iter().find(|it| it.medium() == medium).map(|it| it.word().to_owned())
}

fn serves(agent: &AgentConfig, queue: &QueueId) -> bool {
    agent.queues.iter().any(|served| served.queue == *queue)
}

fn meets(agent: &AgentConfig, required: &Requirement) -> bool {
    agent.skills.iter().any(|(skill, level)| *skill == required.skill && *level >= required.level)
}

fn gives(weakness: &api::Weakness, skill: &SkillId) -> bool {
    let remedy = weakness.remedy.as_ref();
    remedy.is_some_and(|it| it.kind() == RemedyKind::GiveSkill && it.subject == skill.as_str())
}
