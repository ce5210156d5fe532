//! Routing explanations: why a contact is waiting, or why it went to its agent. They are computed
//! on request by scanning all agents.

use alloc::collections::{BTreeMap, BinaryHeap};
use alloc::vec::Vec;

use crate::agent::{Agent, Presence};
use crate::board::Board;
use crate::channel::Medium;
use crate::contact::{Contact, PastOffer, QueuePosition, Stage};
use crate::ids::{AgentId, ContactId, QueueId, SiteId, SkillId};
use crate::queue::Queue;
use crate::scope::Scope;
use crate::site::Site;
use crate::state::centre::Centre;
pub use crate::state::contact::assigned_agent::AssignedAgent;
use crate::state::matching::Matcher;
use crate::state::matching::fit::{Demand, DemandKey, Ineligibility, SupplyKey};
use crate::table::Slot;
use crate::time::{LogTime, Millis};

released_names!(explain);

/// The reason why a waiting contact cannot be offered to an agent. Variants are in evaluation
/// order, and the first that applies is reported.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(alias = "ExclusionRule")]
pub enum Rule {
    /// The agent is not logged in.
    Offline,
    /// The agent's session is lost.
    Unreachable,
    /// The agent is not ready, or is due to become not ready once free.
    NotReady,
    /// The agent's site is not in service, so its agents get no offers.
    SiteOutOfService,
    /// The contact is reserved for its preferred agent, whose id is given, and so is not offered to
    /// other agents.
    WaitsForAnother(AgentId),
    /// Phones at the agent's site were recently unreachable from the contact's site.
    SiteUnreachable(SiteId),
    /// The contact's current routing step does not allow agents at this agent's site, or does not
    /// allow them yet.
    SiteNotAllowed,
    /// The agent serves neither the contact's queue nor any other queue whose agents the contact's
    /// routing step makes eligible.
    QueueNotServed,
    /// The agent lacks the given skill, which the contact requires, or has it at too low a level.
    SkillMissing(SkillId),
    /// The agent is not configured to take contacts of this contact's medium, such as voice or
    /// chat.
    MediumNotTaken,
    /// The agent missed an offer (RONA) in this contact's medium, and gets no more offers in that
    /// medium for now.
    MediumClosed,
    /// The agent's current contacts leave no capacity for this contact.
    Busy,
    /// The agent is temporarily excluded from this contact (a cool-down), because an earlier offer
    /// of it to this agent failed.
    CoolingDown,
    /// No rule excludes the agent from the contact. Routing makes the offer once the current
    /// command has been applied.
    None,
}

impl Rule {
    /// Returns the exclusion rule's stable, machine-readable name.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Offline => "offline",
            Self::Unreachable => "unreachable",
            Self::NotReady => "not-ready",
            Self::SiteOutOfService => "site-out-of-service",
            Self::WaitsForAnother(_) => "waits-for-another",
            Self::SiteUnreachable(_) => "site-unreachable",
            Self::SiteNotAllowed => "site-not-allowed",
            Self::QueueNotServed => "queue-not-served",
            Self::SkillMissing(_) => "skill-missing",
            Self::MediumNotTaken => "medium-not-taken",
            Self::MediumClosed => "medium-closed",
            Self::Busy => "busy",
            Self::CoolingDown => "cooling-down",
            Self::None => "none",
        }
    }
}

/// A routing explanation: why a contact is still waiting, or why it went to its agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// Id of the contact.
    pub contact: ContactId,
    /// The queue that the contact is in, or was answered from.
    pub queue: QueueId,
    /// The name of the contact's lifecycle stage, such as queued or offered.
    pub stage: &'static str,
    /// Time since the contact entered the queue.
    pub waited: Millis,
    /// The contact's queue position.
    pub place: QueuePosition,
    /// The routing step that the contact has reached, counted from 0. Each step widens the set of
    /// eligible agents.
    pub step: u8,
    /// The time at which the contact's routing next changes automatically, for example when it
    /// reaches a new step or stops waiting for its preferred agent.
    pub next_review: Option<LogTime>,
    /// The agent who is offered or is handling the contact, if any.
    pub with: Option<AssignedAgent>,
    /// The contact's earlier offers and why each ended, oldest first.
    pub past_offers: Vec<PastOffer>,
    /// The number of agents that each rule excludes from the contact. An agent counts only under
    /// the first rule that applies. Empty unless the contact is waiting.
    pub excluded: BTreeMap<Rule, u32>,
    /// The first rule that excludes each agent from the contact, for the first
    /// [`AGENTS_LISTED_MAX`] agents by id.
    pub agents: Vec<(AgentId, Rule)>,
}

/// The maximum number of agents that a contact's routing explanation lists individually, each with
/// the rule that excludes them.
pub const AGENTS_LISTED_MAX: usize = 1_000;

impl Centre {
    /// Explains why a contact is still waiting, or why it went to its agent. Returns `None` if the
    /// contact is not live.
    pub fn explain(&self, id: &ContactId) -> Option<Explanation> {
        self.explain_within(&Scope::default(), id)
    }

    /// Explains why a contact is still waiting, or why it went to its agent, listing only the
    /// agents within `scope`. The counts per exclusion rule include all agents.
    ///
    /// Returns `None` if the contact is not live or is outside `scope`.
    pub fn explain_within(&self, scope: &Scope, id: &ContactId) -> Option<Explanation> {
        let slot = self.contacts.find(id.as_str())?;
        let contact = self.contacts.get(slot);
        if !self.covers(scope, contact) {
            return None;
        }
        let with = contact.stage.engagement().map(|with| AssignedAgent {
            agent: self.agents.get(with.agent).id().clone(),
            site: self.sites.get(with.site).id().clone(),
            token: with.token,
            offered: with.offered,
            reason: with.reason,
        });
        let mut excluded = BTreeMap::new();
        let mut agents: BinaryHeap<(AgentId, Rule)> = BinaryHeap::new();
        if contact.stage == Stage::Queued {
            let demand = Matcher::compile_demand(&self.demand_key(contact), self.match_view());
            let waits_for = self.matcher.waits_for(slot);
            for agent in self.agents.slots() {
                let rule = self.first_exclusion(contact, &demand, waits_for, agent);
                *excluded.entry(rule.clone()).or_insert(0) += 1;
                let agent = self.agents.get(agent);
                // This read blocks entries from being applied, so avoid sorting all agents.
                let is_full = agents.len() == AGENTS_LISTED_MAX;
                let is_last = is_full && agents.peek().is_some_and(|(last, _)| agent.id() > last);
                if !is_last && scope.has_agent(agent) {
                    if is_full {
                        agents.pop();
                    }
                    agents.push((agent.id().clone(), rule));
                }
            }
        }
        Some(Explanation {
            contact: contact.id.clone(),
            queue: self.queues.get(contact.queue).id().clone(),
            stage: contact.stage.word(),
            waited: self.clocks.now.since(contact.entered_queue),
            place: contact.place(),
            step: contact.step,
            next_review: contact.review,
            with,
            past_offers: contact.past_offers.clone(),
            excluded,
            agents: agents.into_sorted_vec(),
        })
    }

    fn first_exclusion(
        &self,
        contact: &Contact,
        demand: &Demand,
        waits_for: Option<Slot<Agent>>,
        slot: Slot<Agent>,
    ) -> Rule {
        let agent = self.agents.get(slot);
        let unfit = || match waits_for {
            Some(other) if other != slot => Some(self.preferred_agent_rule(other)),
            Some(_) => None,
            None => self.class_exclusion(demand, &self.supply_key(slot)),
        };
        let excluded = self.agent_exclusion(agent).or_else(unfit);
        match excluded.or_else(|| capacity_rule(agent, contact.channel.medium())) {
            Some(rule) => rule,
            None => cool_down_rule(contact, agent.id(), self.clocks.now),
        }
    }

    /// Returns the rule that excludes an agent from all offers, if any.
    fn agent_exclusion(&self, agent: &Agent) -> Option<Rule> {
        let session = match (&agent.presence, agent.session) {
            (Presence::Unreachable { .. }, _) => return Some(Rule::Unreachable),
            (Presence::Offline, _) | (_, None) => return Some(Rule::Offline),
            (Presence::NotReady(_), _) => return Some(Rule::NotReady),
            (Presence::Ready, _) if agent.pending.is_some() => return Some(Rule::NotReady),
            (Presence::Ready, Some(session)) => session,
        };
        let takes_offers = self.session_takes_offers(session);
        (!takes_offers).then_some(Rule::SiteOutOfService)
    }

    fn preferred_agent_rule(&self, other: Slot<Agent>) -> Rule {
        Rule::WaitsForAnother(self.agents.get(other).id().clone())
    }

    /// Returns the rule that excludes a class of interchangeable agents (`supply`) from the
    /// contacts with routing requirements `demand`, if any.
    fn class_exclusion(&self, demand: &Demand, supply: &SupplyKey) -> Option<Rule> {
        Some(match demand.ineligibility(supply)? {
            Ineligibility::Unreachable(site) => {
                Rule::SiteUnreachable(self.sites.get(site).id().clone())
            }
            Ineligibility::LocalOnly => Rule::SiteOutOfService,
            Ineligibility::Site => Rule::SiteNotAllowed,
            Ineligibility::Queue => Rule::QueueNotServed,
            Ineligibility::Skill(skill) => Rule::SkillMissing(self.skills.get(skill).id.clone()),
        })
    }
}

/// Returns the rule that stops an agent from taking another contact of `medium`, if any.
fn capacity_rule(agent: &Agent, medium: Medium) -> Option<Rule> {
    if !agent.takes_medium(medium) || medium == Medium::Voice && agent.is_softphone_missing() {
        Some(Rule::MediumNotTaken)
    } else if medium == Medium::Voice && agent.is_phone_drained {
        Some(Rule::SiteOutOfService)
    } else if agent.closed_media.contains(medium) {
        Some(Rule::MediumClosed)
    } else {
        (!agent.has_capacity(medium)).then_some(Rule::Busy)
    }
}

/// Returns `Rule::CoolingDown` if `agent` is temporarily excluded from `contact` after a failed
/// offer, or else `Rule::None`.
fn cool_down_rule(contact: &Contact, agent: &AgentId, now: LogTime) -> Rule {
    if contact.excludes(agent, now) { Rule::CoolingDown } else { Rule::None }
}

// -- Bulk explanations ----------------------------------------------------------------------------

/// The reasons why agents are excluded from waiting contacts, for display in contact lists.
/// Computed once per distinct set of routing requirements rather than per contact.
///
/// May be cached briefly. A contact that arrives meanwhile gets the result computed for earlier
/// contacts with the same requirements.
#[derive(Clone, Default)]
pub struct Exclusions {
    found: Vec<(ExclusionKey, KeyExclusions)>,
}

/// A cache key for routing explanations: a waiting contact's routing requirements and preferred
/// agent. Contacts with equal keys exclude the same agents, apart from per-contact cool-downs.
#[derive(Clone, PartialEq, Eq)]
struct ExclusionKey {
    demand: DemandKey,
    /// The preferred agent for whom the contact is waiting, if any.
    preferred: Option<AgentId>,
}

impl ExclusionKey {
    fn of(contact: &Contact, queue: &Queue, own: &Site, level: u32) -> Self {
        let only = contact.preferred.as_ref().map(|preferred| preferred.agent.clone());
        Self { demand: DemandKey::of(contact, queue, own, level), preferred: only }
    }
}

/// The agents excluded from, or available for, the waiting contacts that share one `ExclusionKey`.
#[derive(Clone, Default)]
struct KeyExclusions {
    /// The number of agents that each rule excludes from the contacts that share one
    /// `ExclusionKey`. An agent counts only under the first rule that applies.
    excluded: BTreeMap<Rule, u32>,
    /// The eligible agents with spare capacity, whom only a per-contact cool-down can still
    /// exclude. There are few, since routing would otherwise have offered them a contact.
    available: Vec<AgentId>,
}

impl KeyExclusions {
    fn add(&mut self, rule: Rule, agents: usize) {
        if agents > 0 {
            *self.excluded.entry(rule).or_insert(0) += agents as u32;
        }
    }

    /// Records whether a ready agent who matches the routing requirements is available or is
    /// excluded for lack of capacity.
    fn classify_agent(&mut self, agent: &Agent, medium: Medium) {
        match capacity_rule(agent, medium) {
            Some(rule) => self.add(rule, 1),
            None => self.available.push(agent.id().clone()),
        }
    }
}

impl Exclusions {
    /// Selects the waiting `contacts` whose agent exclusions still need computing: one contact per
    /// distinct set of routing requirements, and at most `demands_max`.
    ///
    /// Passing the result to [`Centre::exclusions`] is equivalent to passing all contacts, and
    /// locks the state for less time.
    #[doc(alias = "uncomputed")]
    pub fn lacking<'a>(
        &self,
        board: &Board,
        contacts: impl IntoIterator<Item = &'a Contact>,
        demands_max: usize,
    ) -> Vec<ContactId> {
        let mut keys = Vec::new();
        let is_new = |contact: &&Contact| {
            let exclusion_key = ExclusionKey::of(
                contact,
                board.queue(contact.queue),
                board.site(contact.site),
                board.rules,
            );
            let is_new = !keys.contains(&exclusion_key)
                && self.found.iter().all(|(cached, _)| *cached != exclusion_key);
            keys.extend(is_new.then_some(exclusion_key));
            is_new
        };
        let waiting = contacts.into_iter().filter(|contact| contact.stage == Stage::Queued);
        waiting.filter(is_new).take(demands_max).map(|contact| contact.id.clone()).collect()
    }

    /// Merges in the exclusions computed in `other`.
    pub fn extend(&mut self, other: Self) {
        self.found.extend(other.found);
    }

    /// Returns whether no exclusions have been computed.
    pub fn is_empty(&self) -> bool {
        self.found.is_empty()
    }

    /// Returns the number of agents that each rule excludes from `contact`, as [`Centre::explain`]
    /// would.
    ///
    /// Returns `None` if the contact is not queued, or if no exclusions have been computed for its
    /// routing requirements.
    pub fn of(&self, board: &Board, contact: &Contact) -> Option<BTreeMap<Rule, u32>> {
        if contact.stage != Stage::Queued {
            return None;
        }
        let exclusion_key = ExclusionKey::of(
            contact,
            board.queue(contact.queue),
            board.site(contact.site),
            board.rules,
        );
        let (_, found) = self.found.iter().find(|(cached, _)| *cached == exclusion_key)?;
        let mut excluded = found.excluded.clone();
        for agent in &found.available {
            *excluded.entry(cool_down_rule(contact, agent, board.now())).or_insert(0) += 1;
        }
        Some(excluded)
    }
}

impl Centre {
    /// Computes the rules that exclude agents from `contacts`, for the first `demands_max` distinct
    /// demands (sets of routing requirements).
    ///
    /// Scans all agents once, and then, for each demand, all agent classes and the matching agents.
    pub fn exclusions(&self, contacts: &[ContactId], demands_max: usize) -> Exclusions {
        let mut found: Vec<(ExclusionKey, KeyExclusions)> = Vec::new();
        for contact in contacts.iter().filter_map(|id| self.contact(id)) {
            if found.len() >= demands_max {
                break;
            }
            if contact.stage == Stage::Queued {
                let (queue, own) = (self.queues.get(contact.queue), self.sites.get(contact.site));
                let exclusion_key = ExclusionKey::of(contact, queue, own, self.feature_level);
                if found.iter().all(|(cached, _)| *cached != exclusion_key) {
                    found.push((exclusion_key, KeyExclusions::default()));
                }
            }
        }
        if found.is_empty() {
            return Exclusions::default();
        }
        let mut absent = BTreeMap::new();
        for rule in self.agents.iter().filter_map(|agent| self.agent_exclusion(agent)) {
            *absent.entry(rule).or_insert(0) += 1;
        }
        let is_present =
            |slot: &Slot<Agent>| self.agent_exclusion(self.agents.get(*slot)).is_none();
        let present: Vec<(&SupplyKey, Vec<Slot<Agent>>)> = self
            .matcher
            .supply_classes()
            .map(|(key, members)| (key, members.iter().copied().filter(is_present).collect()))
            .collect();
        for (exclusion_key, found) in &mut found {
            found.excluded = absent.clone();
            self.evaluate_agents(exclusion_key, &present, found);
        }
        Exclusions { found }
    }

    /// Determines which of `ready_agents` are excluded from the contacts described by
    /// `exclusion_key`, and adds the results to `exclusions`. The agents are grouped into classes
    /// that are interchangeable for routing.
    fn evaluate_agents(
        &self,
        exclusion_key: &ExclusionKey,
        ready_agents: &[(&SupplyKey, Vec<Slot<Agent>>)],
        exclusions: &mut KeyExclusions,
    ) {
        let medium = exclusion_key.demand.channel.medium();
        if let Some(only) =
            exclusion_key.preferred.as_ref().and_then(|id| self.agents.find(id.as_str()))
        {
            let mut others = ready_agents.iter().map(|(_, agents)| agents.len()).sum();
            if ready_agents.iter().any(|(_, agents)| agents.contains(&only)) {
                exclusions.classify_agent(self.agents.get(only), medium);
                others -= 1;
            }
            return exclusions.add(self.preferred_agent_rule(only), others);
        }
        let demand = Matcher::compile_demand(&exclusion_key.demand, self.match_view());
        for (supply, agents) in ready_agents {
            match self.class_exclusion(&demand, supply) {
                Some(rule) => exclusions.add(rule, agents.len()),
                None => agents
                    .iter()
                    .for_each(|a| exclusions.classify_agent(self.agents.get(*a), medium)),
            }
        }
    }
}
