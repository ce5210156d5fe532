//! Eligibility for skills-based routing: the sole definition of which agents may take which
//! contacts, and how well they fit.
//!
//! Eligibility is a relation between classes, so it is computed once when a class appears instead
//! of for each decision.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::catalogue::Skill;
use crate::channel::Channel;
use crate::config::{Capacity, Grade, QueueConfig, Requirements, SitePolicy, SkillLevel, Strategy};
use crate::contact::Contact;
use crate::ids::SiteId;
use crate::queue::Queue;
use crate::site::Site;
use crate::table::{Find, Slot};

/// The properties that make agents interchangeable for routing, apart from their load and idle
/// time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SupplyKey {
    /// The site at which the agents work.
    pub(crate) site: Slot<Site>,
    /// Whether the agents take only their own site's contacts, because the site is lost or
    /// returning to service.
    pub(crate) local_only: bool,
    /// Queues served, sorted by slot.
    pub(crate) queues: Vec<(Slot<Queue>, Grade)>,
    /// Skills, sorted by slot.
    pub(crate) skills: Vec<(Slot<Skill>, SkillLevel)>,
    pub(crate) capacity: Capacity,
}

impl SupplyKey {
    /// Builds the key of an agent who works at `site`.
    pub(crate) fn of(
        agent: &Agent,
        site: Slot<Site>,
        local_only: bool,
        queues: &impl Find<Queue>,
        skills: &impl Find<Skill>,
    ) -> Self {
        let served = agent.queues().iter();
        let served = served.filter_map(|a| Some((queues.slot_of(a.queue.as_str())?, a.grade)));
        let held = agent.skills().iter();
        let held = held.filter_map(|(id, level)| Some((skills.slot_of(id.as_str())?, *level)));
        let (mut queues, mut skills): (Vec<_>, Vec<_>) = (served.collect(), held.collect());
        queues.sort_unstable();
        skills.sort_unstable();
        Self { site, local_only, queues, skills, capacity: *agent.capacity() }
    }
}

/// The sites to which a contact in a local-first queue may go.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct SiteScope {
    /// The contact's own site.
    pub(crate) own_site: Slot<Site>,
    /// Whether the contact may go to other sites.
    pub(crate) spilled: bool,
}

impl SiteScope {
    /// Returns the scope if `queue` is local-first. Other queues ignore the contact's site.
    pub(crate) fn in_queue(self, queue: &Queue) -> Option<Self> {
        matches!(queue.config.site_policy, SitePolicy::LocalFirst { .. }).then_some(self)
    }
}

/// The properties that make contacts interchangeable for routing, apart from their queue position.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct DemandKey {
    pub(crate) queue: Slot<Queue>,
    pub(crate) channel: Channel,
    /// The routing step that the contacts have reached.
    pub(crate) step: u8,
    /// Skills that the contacts themselves require.
    pub(crate) requirements: Requirements,
    /// The sites to which the contacts may go. Set only in a local-first queue.
    pub(crate) scope: Option<SiteScope>,
    /// Sites whose phones are unreachable from the contacts' own site.
    pub(crate) unreachable_sites: Vec<SiteId>,
    /// The contacts' own site, if it is lost or returning to service, so that its agents take only
    /// local contacts.
    pub(crate) returning: Option<Slot<Site>>,
}

impl DemandKey {
    /// Builds the key of a contact's current routing requirements. `media_site` is the site of its
    /// media.
    pub(crate) fn of(contact: &Contact, queue: &Queue, media_site: &Site, level: u32) -> Self {
        let Contact { queue: slot, channel, step, site, spilled, .. } = *contact;
        let scope = SiteScope { own_site: site, spilled }.in_queue(queue);
        let requirements = contact.requirements.clone();
        let unreachable_sites = media_site.unreachable_sites();
        let returning = media_site.is_local_only(level).then_some(site);
        Self { queue: slot, channel, step, requirements, scope, unreachable_sites, returning }
    }
}

/// A routing step with its ids resolved to slots.
#[derive(Clone)]
struct ResolvedStep {
    skills: Vec<(Slot<Skill>, SkillLevel)>,
    /// The eligible sites. Empty means all.
    sites: Vec<Slot<Site>>,
    extra_queues: Vec<Slot<Queue>>,
}

/// The routing requirements of a class of waiting contacts, with ids resolved to slots.
#[derive(Clone)]
pub(crate) struct Demand {
    queue: Slot<Queue>,
    /// The routing steps up to and including the current one.
    steps: Vec<ResolvedStep>,
    /// Skills and minimum levels that the contacts themselves require.
    own_skills: Vec<(Slot<Skill>, SkillLevel)>,
    scope: Option<SiteScope>,
    unreachable_sites: Vec<Slot<Site>>,
    returning: Option<Slot<Site>>,
    pub(crate) strategy: Strategy,
    /// Whether the queue's site policy (shares or free capacity) chooses the agent's site at the
    /// time of the offer.
    pub(crate) chooses_site: bool,
}

/// How well an agent fits a contact's routing requirements. Smaller is better, and fields are
/// compared in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fit {
    /// The earliest routing step that the agent matches.
    pub(crate) step: u8,
    /// The agent's grade for the queue.
    pub(crate) grade: Grade,
    /// 1 if the contact is in a local-first queue and the agent is at another site, otherwise 0.
    pub(crate) remote: u8,
    /// For most-skilled queues, [`SKILL_SUM_MAX`] minus the sum of skill levels.
    pub(crate) skill_deficit: u16,
}

/// The largest possible sum of an agent's levels in the required skills: 8 skills of a routing step
/// and 8 of the contact, each at level 10.
pub(crate) const SKILL_SUM_MAX: u16 = 160;

/// The reason why an agent is ineligible. The first applicable variant is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ineligibility {
    /// The agent is at a returning or lost site, and the contact is at another site.
    LocalOnly,
    /// The agent is at this site, whose phones are unreachable from the contact's site.
    Unreachable(Slot<Site>),
    /// The agent's site is not eligible for the contact, or not yet.
    Site,
    /// The agent serves neither the contact's queue nor one of the routing step's extra queues.
    Queue,
    /// The agent lacks this skill or the required level.
    Skill(Slot<Skill>),
}

impl Demand {
    /// Builds the routing requirements for `key`, resolving queue, site and skill ids to slots.
    ///
    /// Requirements with an unknown id match no agent. Configuration rejects such ids, so this
    /// occurs only while several objects are being replaced.
    pub(crate) fn compile(
        key: &DemandKey,
        config: &QueueConfig,
        queues: &impl Find<Queue>,
        sites: &impl Find<Site>,
        skills: &impl Find<Skill>,
    ) -> Self {
        let resolve = |list: &Requirements| -> Option<Vec<_>> {
            list.iter().map(|r| Some((skills.slot_of(r.skill.as_str())?, r.level))).collect()
        };
        let ring = |step: &crate::config::Step| -> Option<ResolvedStep> {
            let found = step.sites.iter().map(|id| sites.slot_of(id.as_str()));
            let extra = step.extra_queues.iter().map(|id| queues.slot_of(id.as_str()));
            Some(ResolvedStep {
                skills: resolve(&step.skills)?,
                sites: found.collect::<Option<_>>()?,
                extra_queues: extra.collect::<Option<_>>()?,
            })
        };
        let reached = &config.steps[..=usize::from(key.step)];
        let own_skills = resolve(&key.requirements);
        let steps = reached.iter().map(ring).collect::<Option<Vec<_>>>();
        let (own_skills, steps) = match (own_skills, steps) {
            (Some(own), Some(steps)) => (own, steps),
            _ => (Vec::new(), Vec::new()),
        };
        Self {
            queue: key.queue,
            steps,
            own_skills,
            scope: key.scope,
            unreachable_sites: key
                .unreachable_sites
                .iter()
                .filter_map(|id| sites.slot_of(id.as_str()))
                .collect(),
            returning: key.returning,
            strategy: config.strategy,
            chooses_site: matches!(
                config.site_policy,
                SitePolicy::Shares(_) | SitePolicy::FreeCapacity { .. }
            ),
        }
    }

    /// Returns how well the agents described by `supply` fit these requirements, or `None` if they
    /// are ineligible.
    pub(crate) fn fit(&self, supply: &SupplyKey) -> Option<Fit> {
        let remote = self.remoteness(supply)?;
        let own_sum = match_skills(&self.own_skills, supply).ok()?;
        let fits = |(step, ring): (usize, &ResolvedStep)| {
            let (grade, sum) = self.fit_step(ring, supply).ok()?;
            let skill_deficit = match self.strategy {
                Strategy::MostSkilled => SKILL_SUM_MAX.saturating_sub(own_sum + sum),
                _ => 0,
            };
            Some(Fit { step: step as u8, grade, remote, skill_deficit })
        };
        self.steps.iter().enumerate().find_map(fits)
    }

    /// Returns why the agents described by `supply` are ineligible at the latest routing step, or
    /// `None` if they are eligible.
    pub(crate) fn ineligibility(&self, supply: &SupplyKey) -> Option<Ineligibility> {
        if self.fit(supply).is_some() {
            return None;
        }
        if self.is_foreign_to(supply) {
            return Some(Ineligibility::LocalOnly);
        }
        if self.unreachable_sites.contains(&supply.site) {
            return Some(Ineligibility::Unreachable(supply.site));
        }
        if self.remoteness(supply).is_none() {
            return Some(Ineligibility::Site);
        }
        let own = match_skills(&self.own_skills, supply);
        let ring = self.steps.last().map(|ring| self.fit_step(ring, supply));
        match (ring, own) {
            (Some(Err(misfit @ (Ineligibility::Site | Ineligibility::Queue))), _) => Some(misfit),
            (_, Err(skill)) => Some(Ineligibility::Skill(skill)),
            (Some(Err(misfit)), _) => Some(misfit),
            (Some(Ok(_)) | None, _) => Some(Ineligibility::Queue),
        }
    }

    /// Returns whether the agents are restricted to their own site's contacts and these contacts
    /// are at another site.
    fn is_foreign_to(&self, supply: &SupplyKey) -> bool {
        supply.local_only && self.returning != Some(supply.site)
    }

    /// Returns 1 if the contacts are in a local-first queue and the agents described by `supply`
    /// are at another site, and 0 otherwise. Returns `None` if the agents' site is not currently
    /// allowed.
    fn remoteness(&self, supply: &SupplyKey) -> Option<u8> {
        if self.is_foreign_to(supply) || self.unreachable_sites.contains(&supply.site) {
            return None;
        }
        match self.scope {
            Some(scope) if scope.own_site != supply.site => scope.spilled.then_some(1),
            _ => Some(0),
        }
    }

    /// Evaluates one routing step for the agents described by `supply`, returning their grade and
    /// the sum of their levels in the required skills.
    fn fit_step(
        &self,
        step: &ResolvedStep,
        supply: &SupplyKey,
    ) -> Result<(Grade, u16), Ineligibility> {
        if !step.sites.is_empty() && !step.sites.contains(&supply.site) {
            return Err(Ineligibility::Site);
        }
        let grade_of = |queue: Slot<Queue>| {
            let at = supply.queues.binary_search_by_key(&queue, |(q, _)| *q).ok()?;
            Some(supply.queues[at].1)
        };
        let extra = || step.extra_queues.iter().filter_map(|queue| grade_of(*queue)).min();
        let grade = grade_of(self.queue).or_else(extra).ok_or(Ineligibility::Queue)?;
        let sum = match_skills(&step.skills, supply).map_err(Ineligibility::Skill)?;
        Ok((grade, sum))
    }
}

/// Returns the sum of skill levels if all requirements are met, or else the first unmet skill.
fn match_skills(
    needed: &[(Slot<Skill>, SkillLevel)],
    supply: &SupplyKey,
) -> Result<u16, Slot<Skill>> {
    needed.iter().try_fold(0u16, |sum, (skill, least)| {
        let at = supply.skills.binary_search_by_key(skill, |(s, _)| *s).map_err(|_| *skill)?;
        let held = supply.skills[at].1;
        if held >= *least { Ok(sum + u16::from(held.get())) } else { Err(*skill) }
    })
}
