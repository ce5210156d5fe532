//! Eligibility for skills-based routing: the sole definition of which agents may take which
//! contacts, and how well they fit.
//!
//! Eligibility is a relation between classes, so it is computed once when a class appears instead
//! of for each decision.

use alloc::vec::Vec;

use crate::agent::{Agent, Session};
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
    /// The site to which a voice link must lead to reach the agents.
    pub(crate) link_site: Slot<Site>,
    /// The only site whose contacts the agents take, because it carries their sessions and is lost or
    /// returning to service.
    pub(crate) local_only: Option<Slot<Site>>,
    /// The queues that the agents serve, each with the agents' grade for it, sorted by queue slot.
    pub(crate) queues: Vec<(Slot<Queue>, Grade)>,
    /// The agents' skills, each with its level, sorted by skill slot.
    pub(crate) skills: Vec<(Slot<Skill>, SkillLevel)>,
    pub(crate) capacity: Capacity,
}

impl SupplyKey {
    /// Builds the key that groups `agent`, who has `session` on the servers of `host`, with the
    /// agents who are interchangeable with it for routing at feature level `level`.
    pub(crate) fn of(
        agent: &Agent,
        session: Session,
        host: &Site,
        level: u32,
        sites: &impl Find<Site>,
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
        let site = session.site;
        let softphone_site = agent.softphone_site(level).and_then(|id| sites.slot_of(id.as_str()));
        let link_site = softphone_site.unwrap_or(site);
        let local_only = host.is_local_only(level).then_some(session.host);
        Self { site, link_site, local_only, queues, skills, capacity: *agent.capacity() }
    }
}

/// The sites whose agents may be offered a contact in a local-first queue: at first only the
/// contact's own site, and all sites once it has spilled over.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct SiteScope {
    /// The site that hosts the contact's media, whose agents are preferred.
    pub(crate) own_site: Slot<Site>,
    /// Whether the contact may now also be offered to agents at sites other than its own.
    pub(crate) spilled: bool,
}

impl SiteScope {
    /// Returns this site restriction if `queue` is local-first, or `None` otherwise, because only
    /// local-first queues consider the contact's site.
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
    /// The skills that the contacts require individually, in addition to those of their queue's
    /// routing steps.
    pub(crate) requirements: Requirements,
    /// The sites whose agents may be offered the contacts. `None` unless the queue is local-first.
    pub(crate) scope: Option<SiteScope>,
    /// Sites whose phones are unreachable from the contacts' own site.
    pub(crate) unreachable_sites: Vec<SiteId>,
    /// The contacts' own site if it is lost or returning to service, and otherwise `None`. The
    /// agents of such a site may take only that site's contacts.
    pub(crate) returning: Option<Slot<Site>>,
}

impl DemandKey {
    /// Builds the key of a contact's current routing requirements. `media_site` is the site of its
    /// media.
    pub(crate) fn of(contact: &Contact, queue: &Queue, media_site: &Site, level: u32) -> Self {
        let Contact { queue: slot, channel, step, site, spilled, .. } = *contact;
        let scope = SiteScope { own_site: site, spilled }.in_queue(queue);
        let requirements = contact.requirements.clone();
        let unreachable_sites = media_site.unreachable_sites(channel, level);
        let returning = media_site.is_local_only(level).then_some(site);
        Self { queue: slot, channel, step, requirements, scope, unreachable_sites, returning }
    }
}

/// A queue's routing step, with its skill, site and queue ids resolved to table slots.
#[derive(Clone)]
struct ResolvedStep {
    skills: Vec<(Slot<Skill>, SkillLevel)>,
    /// The sites whose agents are eligible in this routing step. Empty means all sites.
    sites: Vec<Slot<Site>>,
    extra_queues: Vec<Slot<Queue>>,
}

/// The routing requirements shared by a group of interchangeable waiting contacts, with queue, site
/// and skill ids resolved to table slots.
#[derive(Clone)]
pub(crate) struct Demand {
    queue: Slot<Queue>,
    /// The queue's routing steps, up to and including the step that the contacts have reached.
    steps: Vec<ResolvedStep>,
    /// The skills and minimum levels that the contacts require individually, in addition to those
    /// of their queue's routing steps.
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
    /// The agent's grade, that is, their priority for the contact's queue, from 1 (first) to 10.
    pub(crate) grade: Grade,
    /// 1 if the contact is in a local-first queue and the agent is at another site, otherwise 0.
    pub(crate) remote: u8,
    /// [`SKILL_SUM_MAX`] minus the sum of the agent's levels in the required skills, so that more
    /// skilled agents sort first. 0 unless the queue uses the most-skilled strategy.
    pub(crate) skill_deficit: u16,
}

/// The largest possible sum of an agent's levels in the required skills: 8 skills of a routing step
/// and 8 of the contact, each at level 10.
pub(crate) const SKILL_SUM_MAX: u16 = 160;

/// The reason why an agent is not eligible for a contact. The first applicable variant is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ineligibility {
    /// The agent's site is lost or returning to service, so the agent takes only that site's
    /// contacts, and this contact is at another site.
    LocalOnly,
    /// The agent works at the given site, whose phones are unreachable from the contact's site.
    Unreachable(Slot<Site>),
    /// The contact's routing step or site policy does not allow agents at this agent's site, or
    /// does not allow them yet.
    Site,
    /// The agent serves neither the contact's queue nor any other queue whose agents the contact's
    /// routing step makes eligible.
    Queue,
    /// The agent lacks the given skill, which the contact requires, or has it at too low a level.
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
        if self.unreachable_sites.contains(&supply.link_site) {
            return Some(Ineligibility::Unreachable(supply.link_site));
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

    /// Returns whether the agents described by `supply` may take only their own site's contacts,
    /// while the contacts with these requirements are at another site.
    fn is_foreign_to(&self, supply: &SupplyKey) -> bool {
        supply.local_only.is_some() && self.returning != supply.local_only
    }

    /// Returns 1 if the contacts are in a local-first queue and the agents described by `supply`
    /// are at another site, and 0 otherwise. Returns `None` if the agents' site is not currently
    /// allowed.
    fn remoteness(&self, supply: &SupplyKey) -> Option<u8> {
        if self.is_foreign_to(supply) || self.unreachable_sites.contains(&supply.link_site) {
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

/// Checks the skills of the agents described by `supply` against the `needed` minimum levels.
/// Returns the sum of their levels in those skills, or else the first skill that is missing or too
/// low.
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
