//! Routing decisions: the best agent for a contact, and the best contact for an agent.

use alloc::vec::Vec;

use super::demand::DemandClass;
use super::fit::{Demand, DemandKey, Fit, SKILL_SUM_MAX};
use super::supply::{LaneKey, load, value};
use super::{MatchView, Matcher};
use crate::agent::Agent;
use crate::channel::Media;
use crate::config::{Grade, SitePolicy, Strategy};
use crate::contact::{Contact, QueuePosition};
use crate::event::{OfferReason, SiteChoice};
use crate::event_history::HistoryEvent;
use crate::ids::SiteId;
use crate::queue::{Queue, SiteCredit};
use crate::site::Site;
use crate::table::Slot;

/// The agent that routing selected for a contact, and the criteria behind the selection.
#[derive(Clone, Debug)]
pub(crate) struct AgentSelection {
    pub(crate) agent: Slot<Agent>,
    pub(crate) reason: OfferReason,
    /// The updated state of the queue's site policy, such as the share credits, to store in the
    /// queue when the offer is made. `None` if there is nothing to update.
    pub(crate) site_state: Option<SiteSelectionState>,
}

/// The state that a queue's site policy keeps from one offer to the next: each site's credit when
/// distributing by shares, or the current site when distributing by free capacity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SiteSelectionState {
    Credits(Vec<SiteCredit>),
    Current(SiteId),
}

impl Matcher {
    /// Returns the best available agent for a waiting contact.
    pub(crate) fn best_agent(
        &self,
        contact: Slot<Contact>,
        view: MatchView<'_>,
    ) -> Option<AgentSelection> {
        if let Some(agent) = self.waits_for(contact) {
            return self.select_preferred(agent, contact, view);
        }
        self.best_in_class(self.demands.class(self.demands.class_of(contact)?), contact, view)
    }

    /// Returns the best available agent for a contact with demand `key`. For benchmarks.
    pub(crate) fn probe_best_agent(
        &self,
        key: &DemandKey,
        contact: Slot<Contact>,
        view: MatchView<'_>,
    ) -> Option<Slot<Agent>> {
        let number = self.demand_number(key)?;
        Some(self.best_in_class(self.demands.class(number), contact, view)?.agent)
    }

    fn best_in_class(
        &self,
        class: &DemandClass,
        contact: Slot<Contact>,
        view: MatchView<'_>,
    ) -> Option<AgentSelection> {
        if class.demand.chooses_site {
            return self.choose_site_and_agent(class, contact, view);
        }
        let (fit, agent, key) = self.best_in_tiers(class, contact, view, None)?;
        let site = site_choice(class, fit);
        Some(AgentSelection {
            agent,
            reason: offer_reason(&class.demand, fit, site, key),
            site_state: None,
        })
    }

    /// Returns the waiting contact that an available agent should take next, by the agent's grade
    /// and then queue position. Another agent may still be a better match for that contact.
    pub(crate) fn best_contact(
        &self,
        agent: Slot<Agent>,
        view: MatchView<'_>,
    ) -> Option<Slot<Contact>> {
        self.best_contact_in_media(agent, self.supply.availability(agent).media, view)
    }

    /// Returns the waiting contact in one of `media` that `agent` should take next, by the agent's
    /// grade and then queue position.
    pub(crate) fn best_contact_in_media(
        &self,
        agent: Slot<Agent>,
        media: Media,
        view: MatchView<'_>,
    ) -> Option<Slot<Contact>> {
        let nobody_waits = self.demands.occupied == 0 && self.for_agent.is_empty();
        if media.is_empty() || nobody_waits {
            return None;
        }
        let class = self.supply.class(self.supply.class_of(agent)?);
        let mut best: Option<(Grade, QueuePosition, Slot<Contact>)> = None;
        for (grade, demands) in class.demands.iter() {
            let Some((number, place)) = self.demands.earliest_class(demands, media) else {
                continue;
            };
            let head = self.demands.class(number).waiting.first_key_value();
            let Some((_, contact)) = head else {
                continue;
            };
            let found = if self.excludes(*contact, agent, view) {
                // Rare: the head contact excludes this agent, so search behind the heads.
                let heads = self.demands.heads(demands, media);
                let behind = heads.filter_map(|(number, _)| {
                    let mut waiting = self.demands.class(number).waiting.iter();
                    waiting.find(|(_, contact)| !self.excludes(**contact, agent, view))
                });
                behind.min_by_key(|(place, _)| **place).map(|(place, contact)| (*place, *contact))
            } else {
                Some((place, *contact))
            };
            if let Some((place, contact)) = found {
                best = Some((grade, place, contact));
                break;
            }
        }
        // An interrupted conversation must not wait behind the agent's other queues.
        if let Some((place, contact)) = self.first_rescued_conversation(agent, media, view)
            && best.is_none_or(|(g, p, _)| (Grade::FIRST, place) < (g, p))
        {
            best = Some((Grade::FIRST, place, contact));
        }
        // Contacts that wait only for this agent compete with the others by grade and position.
        for (place, contact) in self.for_agent.get(&agent).into_iter().flatten() {
            let waiting = view.contacts.get(*contact);
            let grade = match is_redial(waiting) {
                true => Grade::FIRST,
                false => named_grade(view.agents.get(agent), view.queues.get(waiting.queue)),
            };
            let earlier = best.is_none_or(|(g, p, _)| (grade, *place) < (g, p));
            if earlier
                && media.contains(waiting.channel.medium())
                && !self.excludes(*contact, agent, view)
            {
                best = Some((grade, *place, *contact));
            }
        }
        best.map(|(_, _, contact)| contact)
    }

    /// Returns the earliest rescue callback of an interrupted conversation that `agent` can take,
    /// among the heads of the agent's demand classes of all grades.
    fn first_rescued_conversation(
        &self,
        agent: Slot<Agent>,
        media: Media,
        view: MatchView<'_>,
    ) -> Option<(QueuePosition, Slot<Contact>)> {
        if self.rescues.is_empty() {
            return None;
        }
        let class = self.supply.class(self.supply.class_of(agent)?);
        let classes = class.demands.iter().flat_map(|(_, tier)| self.demands.heads(tier, media));
        let heads = classes.filter_map(|(number, _)| {
            let mut waiting = self.demands.class(number).waiting.iter();
            waiting.find(|(_, contact)| !self.excludes(**contact, agent, view))
        });
        let conversations = heads.filter(|(_, contact)| {
            let contact = view.contacts.get(**contact);
            contact.callback().rescued && contact.interrupted_agent().is_some()
        });
        conversations.map(|(place, contact)| (*place, *contact)).min_by_key(|(place, _)| *place)
    }

    /// Selects the contact's preferred agent if that agent is available now.
    fn select_preferred(
        &self,
        agent: Slot<Agent>,
        contact: Slot<Contact>,
        view: MatchView<'_>,
    ) -> Option<AgentSelection> {
        let medium = view.contacts.get(contact).channel.medium();
        let free = self.supply.availability(agent).media.contains(medium);
        let reason = named(agent, contact, view);
        free.then_some(AgentSelection { agent, reason, site_state: None })
    }

    fn excludes(&self, contact: Slot<Contact>, agent: Slot<Agent>, view: MatchView<'_>) -> bool {
        let contact = view.contacts.get(contact);
        !contact.past_offers.is_empty() && contact.excludes(view.agents.get(agent).id(), view.now)
    }

    /// Returns the best available agent for `contact`, with its fit and sort key, optionally
    /// considering only agents at `site`. Agents are ranked first by their fit to the contact's
    /// requirements, then by load and the queue's strategy.
    fn best_in_tiers(
        &self,
        class: &DemandClass,
        contact: Slot<Contact>,
        view: MatchView<'_>,
        site: Option<Slot<Site>>,
    ) -> Option<(Fit, Slot<Agent>, LaneKey)> {
        let picky = view.contacts.get(contact).has_excluded_agents(view.now);
        if !picky && site.is_none() {
            let (fit, number, key) = self.supply.best(&class.tiers, class.lane)?;
            return Some((fit, self.supply.class(number).first(class.lane)?, key));
        }
        for (fit, supplies) in class.tiers.iter() {
            let heads = self.supply.heads(supplies, class.lane);
            let at_site =
                heads.filter(|(n, _)| site.is_none_or(|s| self.supply.class(*n).key.site == s));
            let allowed = at_site.filter_map(|(n, _)| {
                let mut free = self.supply.class(n).in_order(class.lane);
                free.find(|(_, agent)| !picky || !self.excludes(contact, *agent, view))
            });
            if let Some((key, agent)) = allowed.min_by_key(|(key, _)| *key) {
                return Some((fit, agent, key));
            }
        }
        None
    }

    /// Selects an agent for a contact whose queue distributes contacts among sites by shares or
    /// free capacity.
    ///
    /// Finds the best routing step and grade for which an agent is available, chooses among the
    /// sites that have such agents, and takes the best agent at that site.
    fn choose_site_and_agent(
        &self,
        class: &DemandClass,
        contact: Slot<Contact>,
        view: MatchView<'_>,
    ) -> Option<AgentSelection> {
        let (first, ..) = self.best_in_tiers(class, contact, view, None)?;
        let rank = (first.step, first.grade);
        let picky = view.contacts.get(contact).has_excluded_agents(view.now);
        let medium = class.medium();
        let policy = &view.queues.get(class.key.queue).config.site_policy;
        let most_room = matches!(policy, SitePolicy::FreeCapacity { .. });
        // Available agents of that rank by site, counting only the least loaded in each class.
        let mut free: Vec<(Slot<Site>, u32)> = Vec::new();
        let mut least = u8::MAX;
        for (_, supplies) in class.tiers.iter().filter(|(f, _)| (f.step, f.grade) == rank) {
            for (number, head) in self.supply.heads(supplies, class.lane) {
                let supply = self.supply.class(number);
                let (has_agents, count) = if picky {
                    let in_order = supply.in_order(class.lane);
                    let mut allowed =
                        in_order.filter(|(_, agent)| !self.excludes(contact, *agent, view));
                    let Some((first, _)) = allowed.next() else { continue };
                    let equals = allowed.take_while(|(key, _)| load(*key) == load(first));
                    (load(first), equals.count() as u32 + 1)
                } else {
                    (load(head), supply.free_count(medium, load(head)))
                };
                // Free capacity counts only the least loaded agents overall, so that a loaded agent
                // never precedes an equal, idle one.
                if most_room && has_agents > least {
                    continue;
                }
                if most_room && has_agents < least {
                    free.clear();
                }
                least = least.min(has_agents);
                match free.iter_mut().find(|(site, _)| *site == supply.key.site) {
                    Some((_, sum)) => *sum += count,
                    None => free.push((supply.key.site, count)),
                }
            }
        }
        let mut candidates: Vec<(&SiteId, u32, Slot<Site>)> =
            free.iter().map(|(site, count)| (view.sites.get(*site).id(), *count, *site)).collect();
        candidates.sort();
        let queue = view.queues.get(class.key.queue);
        let (at, memory, choice) = choose_site(queue, &candidates)?;
        let (fit, agent, key) = self.best_in_tiers(class, contact, view, Some(candidates[at].2))?;
        let reason = offer_reason(&class.demand, fit, choice, key);
        Some(AgentSelection { agent, reason, site_state: memory })
    }
}

/// Chooses the site that gets a queue's next contact, according to the queue's site policy.
/// `candidates` are sites sorted by id, with their counts of available agents.
///
/// Returns the chosen site's index in `candidates`, the policy state to store in the queue, and the
/// reason for the choice.
fn choose_site(
    queue: &Queue,
    candidates: &[(&SiteId, u32, Slot<Site>)],
) -> Option<(usize, Option<SiteSelectionState>, SiteChoice)> {
    match &queue.config.site_policy {
        SitePolicy::Any | SitePolicy::LocalFirst { .. } => {
            (!candidates.is_empty()).then_some((0, None, SiteChoice::Any))
        }
        SitePolicy::Shares(shares) => {
            // Smooth weighted round robin among the listed sites with an available agent. An
            // unlisted site is used only if there is none.
            let share = |site: &SiteId| shares.iter().find(|(s, _)| s == site).map(|(_, n)| *n);
            let listed = || {
                candidates
                    .iter()
                    .enumerate()
                    .filter_map(|(at, (site, ..))| Some((at, *site, share(site)?)))
            };
            let total: i64 = listed().map(|(_, _, n)| i64::from(n)).sum();
            let mut credits = queue.credits.clone();
            let mut best: Option<(i64, usize)> = None;
            for (at, site, share) in listed() {
                let position = match credits.binary_search_by_key(&site, |c| &c.site) {
                    Ok(position) => position,
                    Err(position) => {
                        let credit = SiteCredit { site: site.clone(), credit: 0 };
                        credits.insert(position, credit);
                        position
                    }
                };
                let credit = &mut credits[position].credit;
                *credit = credit.saturating_add(i64::from(share));
                if best.is_none_or(|(most, _)| *credit > most) {
                    best = Some((*credit, at));
                }
            }
            let Some((_, at)) = best else {
                return (!candidates.is_empty()).then_some((0, None, SiteChoice::Any));
            };
            if let Ok(position) = credits.binary_search_by_key(&candidates[at].0, |c| &c.site) {
                credits[position].credit -= total;
            }
            Some((at, Some(SiteSelectionState::Credits(credits)), SiteChoice::Share))
        }
        SitePolicy::FreeCapacity { hysteresis } => {
            let most = candidates.iter().map(|(_, free, _)| *free).max()?;
            let first_best = candidates.iter().position(|(_, free, _)| *free == most)?;
            let current = queue.current_site.as_ref();
            let retained = candidates
                .iter()
                .position(|(site, ..)| current == Some(*site))
                .filter(|at| most < candidates[*at].1.saturating_add((*hysteresis).max(1)));
            let at = retained.unwrap_or(first_best);
            let memory = SiteSelectionState::Current(candidates[at].0.clone());
            Some((at, Some(memory), SiteChoice::FreeCapacity))
        }
    }
}

/// Returns the `SiteChoice` to report for an offer whose site was not chosen by shares or free
/// capacity.
fn site_choice(class: &DemandClass, fit: Fit) -> SiteChoice {
    match (class.key.scope, fit.remote) {
        (None, _) => SiteChoice::Any,
        (Some(_), 0) => SiteChoice::Local,
        (Some(_), _) => SiteChoice::Spilled,
    }
}

/// Builds the `OfferReason` that records why an agent was selected.
fn offer_reason(demand: &Demand, fit: Fit, site: SiteChoice, key: LaneKey) -> OfferReason {
    let key = match demand.strategy {
        Strategy::MostSkilled => u64::from(SKILL_SUM_MAX - fit.skill_deficit),
        _ => value(key),
    };
    let Fit { step, grade, .. } = fit;
    OfferReason { preferred: false, step, grade, site, strategy: demand.strategy, key }
}

/// Builds the `OfferReason` for an offer to a contact's preferred agent.
pub(crate) fn named(
    agent: Slot<Agent>,
    contact: Slot<Contact>,
    view: MatchView<'_>,
) -> OfferReason {
    let (agent, contact) = (view.agents.get(agent), view.contacts.get(contact));
    OfferReason {
        preferred: true,
        step: contact.step,
        grade: named_grade(agent, view.queues.get(contact.queue)),
        site: SiteChoice::Any,
        strategy: Strategy::LongestIdle,
        key: agent.idle.0,
    }
}

/// Returns whether `contact` is a redial, which does not exist before feature level 5. Its preferred
/// agent's other queues must not keep it waiting.
fn is_redial(contact: &Contact) -> bool {
    contact.way.entries().iter().any(|entry| matches!(entry.what, HistoryEvent::RedialOf(_)))
}

/// Returns a preferred agent's grade for `queue`, or the worst grade if the agent does not serve
/// that queue.
fn named_grade(agent: &Agent, queue: &Queue) -> Grade {
    let serves = agent.queues().iter().find(|a| a.queue == *queue.id());
    serves.map_or(Grade::NAMED, |a| a.grade)
}
