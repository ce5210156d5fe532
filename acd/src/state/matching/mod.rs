//! Matching of contacts to agents.
//!
//! Agents with identical eligibility form a supply class, and contacts with identical demand form a
//! demand class. The fit between classes is computed when a class first appears ([`fit`]). A
//! decision then examines only the heads of classes, never all agents or contacts.
//!
//! ```text
//! contact arrives:  its demand class → tiers (step, grade, site, skills) of supply classes
//!                   → first tier with an available head → smallest key among the heads
//! agent frees up:   its supply class → grades of demand classes → earliest position among the heads
//! ```
//!
//! Everything here is derived from contacts, agents and configuration, and is rebuilt after a
//! restore. Class numbers never leave this module. Each replica retires empty classes
//! independently, so no observable behaviour may depend on an empty class; the limit on distinct
//! demands counts only non-empty ones.
//!
//! A decision costs one AND per 64 eligible classes and one comparison per non-empty class. For 500
//! classes, that is 8 words and at most 500 comparisons of contiguous 16-byte keys.

mod demand;
pub(crate) mod fit;
mod select;
mod slab;
mod supply;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;
use core::hash::BuildHasher;

use foldhash::fast::FixedState;
use hashbrown::HashTable;

use crate::agent::Agent;
use crate::catalogue::Skill;
use crate::config::Requirements;
use crate::contact::{Contact, QueuePosition};
use crate::limits;
use crate::queue::Queue;
use crate::site::Site;
use crate::table::{Slot, Table};
use crate::time::LogTime;
use demand::DemandClasses;
use fit::{Demand, DemandKey, Fit, SupplyKey};
pub(crate) use select::{AgentSelection, SiteSelectionState, named};
pub(crate) use supply::Availability;
use supply::SupplyClasses;

/// A read-only view of the contact, agent, queue, site and skill tables and the current time, which
/// the matcher needs for routing decisions.
#[derive(Clone, Copy)]
pub(crate) struct MatchView<'a> {
    pub(crate) contacts: &'a Table<Contact>,
    pub(crate) agents: &'a Table<Agent>,
    pub(crate) queues: &'a Table<Queue>,
    pub(crate) sites: &'a Table<Site>,
    pub(crate) skills: &'a Table<Skill>,
    pub(crate) now: LogTime,
}

/// Builds a `MatchView` that borrows only the centre's tables, so that the matcher and other fields
/// can still be mutated.
macro_rules! view {
    ($centre:ident) => {
        MatchView {
            contacts: &$centre.contacts,
            agents: &$centre.agents,
            queues: &$centre.queues,
            sites: &$centre.sites,
            skills: &$centre.skills,
            now: $centre.clocks.now,
        }
    };
}
pub(crate) use view;

/// Hashes a contact's routing requirements for the matcher's lookup table. The hash is local to
/// this replica and is not part of the replicated state.
fn hash_of(key: &DemandKey) -> u64 {
    FixedState::with_seed(0).hash_one(key)
}

/// The numbers of the matcher's classes (groups of interchangeable agents or contacts) that became
/// empty and are kept for reuse. Oldest first, without duplicates.
#[derive(Clone, Default)]
struct EmptyClasses {
    queue: VecDeque<u32>,
    listed: Vec<bool>,
}

impl EmptyClasses {
    /// Records that the matcher's agent or contact class `number` has become empty. If more than
    /// `limits::EMPTY_CLASSES_KEPT` are recorded, returns the oldest as a candidate for removal.
    fn record(&mut self, number: u32) -> Option<u32> {
        let index = number as usize;
        if self.listed.len() <= index {
            self.listed.resize(index + 1, false);
        }
        if !self.listed[index] {
            self.listed[index] = true;
            self.queue.push_back(number);
        }
        if self.queue.len() <= limits::EMPTY_CLASSES_KEPT {
            return None;
        }
        self.pop()
    }

    fn pop(&mut self) -> Option<u32> {
        let number = self.queue.pop_front()?;
        self.listed[number as usize] = false;
        Some(number)
    }
}

/// Matches available agents with waiting contacts, each grouped into classes that are
/// interchangeable for routing.
#[derive(Clone, Default)]
pub(crate) struct Matcher {
    supply: SupplyClasses,
    supply_numbers: BTreeMap<SupplyKey, u32>,
    empty_supply: EmptyClasses,
    demands: DemandClasses,
    /// The numbers of the demand classes (groups of interchangeable waiting contacts), indexed by
    /// the hash of their key. Most new contacts belong to an existing class.
    demand_numbers: HashTable<u32>,
    empty_demands: EmptyClasses,
    /// The contacts that wait for a busy preferred agent, by agent and in queue order. They are not
    /// matched with any other agent.
    for_agent: BTreeMap<Slot<Agent>, BTreeMap<QueuePosition, Slot<Contact>>>,
    waits_for: BTreeMap<Slot<Contact>, Slot<Agent>>,
    /// The rescue callbacks in the demand classes. While there are none, an agent's search can stop
    /// at the first grade that has a waiting contact.
    rescues: BTreeSet<Slot<Contact>>,
}

impl Matcher {
    // -- Agents ---------------------------------------------------------------------------------

    /// Puts `agent` into the class of interchangeable agents for `key`. An agent who changes class
    /// is unavailable for offers until `set_availability` is called.
    pub(crate) fn classify(&mut self, agent: Slot<Agent>, key: SupplyKey) {
        if let Some(class) = self.supply.class_of(agent) {
            if self.supply.class(class).key == key {
                return;
            }
            self.declassify(agent);
        }
        let number = match self.supply_numbers.get(&key) {
            Some(number) => *number,
            None => self.add_supply(key),
        };
        self.supply.join(agent, number);
    }

    /// Removes `agent` from its class of interchangeable agents, so that it is no longer matched
    /// with contacts.
    pub(crate) fn declassify(&mut self, agent: Slot<Agent>) {
        if let Some(left) = self.supply.leave(agent)
            && self.supply.class(left).members.is_empty()
            && let Some(candidate) = self.empty_supply.record(left)
        {
            self.retire_supply(candidate);
        }
    }

    /// Updates the media in which `agent` can take a contact, and the values that rank it against
    /// other agents. Returns whether the agent became available in any additional medium.
    pub(crate) fn set_availability(
        &mut self,
        agent: Slot<Agent>,
        availability: Availability,
    ) -> bool {
        let before = self.supply.availability(agent).media;
        self.supply.set_availability(agent, availability);
        availability.media.0 & !before.0 != 0
    }

    fn add_supply(&mut self, key: SupplyKey) -> u32 {
        let number = self.supply.add(key.clone());
        for demand in self.demands.numbers() {
            if let Some(fit) = self.demands.class(demand).demand.fit(&key) {
                self.link(demand, number, fit);
            }
        }
        self.supply_numbers.insert(key, number);
        number
    }

    fn retire_supply(&mut self, number: u32) {
        if !self.supply.class(number).members.is_empty() {
            return;
        }
        for demand in self.demands.numbers() {
            self.demands.class_mut(demand).tiers.remove(number);
        }
        let key = self.supply.remove(number);
        self.supply_numbers.remove(&key);
    }

    fn link(&mut self, demand: u32, supply: u32, fit: Fit) {
        let class = self.demands.class_mut(demand);
        class.tiers.insert(fit, supply);
        let (lane, chooses_site) = (class.lane, class.demand.chooses_site);
        self.supply.require_lane(supply, lane);
        if chooses_site {
            self.supply.ensure_counts(supply);
        }
        self.supply.class_mut(supply).demands.insert(fit.grade, demand);
    }

    // -- Contacts -------------------------------------------------------------------------------

    /// Puts a waiting contact into the class of interchangeable contacts for `key`. Returns the
    /// class's list of required skills, so that the contact can share it.
    pub(crate) fn add_contact(
        &mut self,
        contact: Slot<Contact>,
        position: QueuePosition,
        key: DemandKey,
        view: MatchView<'_>,
    ) -> Requirements {
        let number = match self.demand_number(&key) {
            Some(number) => number,
            None => self.add_demand(key, view),
        };
        self.demands.enter(number, contact, position);
        if view.contacts.get(contact).callback().rescued {
            self.rescues.insert(contact);
        }
        self.demands.class(number).key.requirements.clone()
    }

    /// Makes `contact` wait for its preferred `agent` only, at queue position `position`.
    pub(crate) fn enqueue_for_agent(
        &mut self,
        contact: Slot<Contact>,
        position: QueuePosition,
        agent: Slot<Agent>,
    ) {
        self.for_agent.entry(agent).or_default().insert(position, contact);
        self.waits_for.insert(contact, agent);
    }

    /// Removes a waiting contact from the matcher, whether it waits for any eligible agent or only
    /// for its preferred agent.
    pub(crate) fn remove_contact(&mut self, contact: Slot<Contact>, position: QueuePosition) {
        if let Some(left) = self.demands.remove_contact(contact, position) {
            self.rescues.remove(&contact);
            if self.demands.class(left).waiting.is_empty()
                && let Some(candidate) = self.empty_demands.record(left)
            {
                self.retire_demand(candidate);
            }
        } else if let Some(agent) = self.waits_for.remove(&contact)
            && let Some(waiting) = self.for_agent.get_mut(&agent)
        {
            waiting.remove(&position);
            if waiting.is_empty() {
                self.for_agent.remove(&agent);
            }
        }
    }

    /// Returns the number of the demand class (group of interchangeable waiting contacts) with
    /// routing requirements `key`, if it exists.
    fn demand_number(&self, key: &DemandKey) -> Option<u32> {
        let is_match = |number: &u32| self.demands.class(*number).key == *key;
        self.demand_numbers.find(hash_of(key), is_match).copied()
    }

    /// Returns whether any contact is waiting for `agent` as its preferred agent.
    pub(crate) fn is_waited_for(&self, agent: Slot<Agent>) -> bool {
        self.for_agent.contains_key(&agent)
    }

    /// Returns the contacts that are waiting for `agent` as their preferred agent, in queue order.
    pub(crate) fn waiting_for(&self, agent: Slot<Agent>) -> Vec<Slot<Contact>> {
        self.for_agent.get(&agent).map(|w| w.values().copied().collect()).unwrap_or_default()
    }

    /// Returns the preferred agent for whom `contact` is waiting, if any.
    pub(crate) fn waits_for(&self, contact: Slot<Contact>) -> Option<Slot<Agent>> {
        self.waits_for.get(&contact).copied()
    }

    /// Returns whether the number of distinct sets of routing requirements among waiting contacts
    /// has reached `max`.
    pub(crate) fn is_full(&self, max: usize) -> bool {
        self.demands.occupied >= max
    }

    /// Returns whether adding a contact with routing requirements `key` would exceed `max`, the
    /// limit on distinct sets of requirements among waiting contacts.
    pub(crate) fn is_full_for(&self, key: &DemandKey, max: usize) -> bool {
        let waits = |n: u32| !self.demands.class(n).waiting.is_empty();
        self.is_full(max) && !self.demand_number(key).is_some_and(waits)
    }

    fn add_demand(&mut self, key: DemandKey, view: MatchView<'_>) -> u32 {
        let config = view.queues.get(key.queue).config.clone();
        let demand = Demand::compile(&key, &config, view.queues, view.sites, view.skills);
        let hash = hash_of(&key);
        let number = self.demands.add(key, demand);
        for supply in self.supply.numbers() {
            let fit = self.demands.class(number).demand.fit(&self.supply.class(supply).key);
            if let Some(fit) = fit {
                self.link(number, supply, fit);
            }
        }
        let demands = &self.demands;
        let hash_again = |number: &u32| hash_of(&demands.class(*number).key);
        self.demand_numbers.insert_unique(hash, number, hash_again);
        number
    }

    fn retire_demand(&mut self, number: u32) {
        if !self.demands.class(number).waiting.is_empty() {
            return;
        }
        for supply in self.supply.numbers() {
            self.supply.class_mut(supply).demands.remove(number);
        }
        let key = self.demands.remove(number);
        if let Ok(entry) = self.demand_numbers.find_entry(hash_of(&key), |other| *other == number) {
            entry.remove();
        }
    }

    // -- Configuration --------------------------------------------------------------------------

    /// Drops the matcher's empty agent and contact classes, which may be stale after a
    /// configuration change or refer to reused slots after a deletion.
    pub(crate) fn drop_empty_classes(&mut self) {
        while let Some(number) = self.empty_demands.pop() {
            self.retire_demand(number);
        }
        while let Some(number) = self.empty_supply.pop() {
            self.retire_supply(number);
        }
    }

    // -- Queries ----------------------------------------------------------------------------------

    /// Resolves the routing requirements for `key` from its queue's current configuration.
    pub(crate) fn compile_demand(key: &DemandKey, view: MatchView<'_>) -> Demand {
        let config = &view.queues.get(key.queue).config;
        Demand::compile(key, config, view.queues, view.sites, view.skills)
    }

    /// Iterates over the classes of interchangeable agents in arbitrary order, yielding each
    /// class's key and its logged-in agents.
    pub(crate) fn supply_classes(&self) -> impl Iterator<Item = (&SupplyKey, &[Slot<Agent>])> {
        let classes = self.supply.numbers().map(|number| self.supply.class(number));
        classes.map(|class| (&class.key, &*class.members))
    }

    // -- Invariant checks -------------------------------------------------------------------------

    /// Returns what the matcher last recorded for `agent`: the media in which it can take a
    /// contact, and the values that rank it against other agents.
    pub(crate) fn availability_of(&self, agent: Slot<Agent>) -> Availability {
        self.supply.availability(agent)
    }

    /// Returns the key of the class of interchangeable agents to which `agent` belongs, if any.
    pub(crate) fn supply_key_of(&self, agent: Slot<Agent>) -> Option<&SupplyKey> {
        Some(&self.supply.class(self.supply.class_of(agent)?).key)
    }

    /// Returns the key of the class of interchangeable contacts in which `contact` waits, if any.
    pub(crate) fn demand_key_of(&self, contact: Slot<Contact>) -> Option<&DemandKey> {
        Some(&self.demands.class(self.demands.class_of(contact)?).key)
    }

    /// Returns the number of the matcher's waiting lists that contain `contact` at `position`. Used
    /// to check the invariant that a queued contact is in exactly one list.
    pub(crate) fn count_list_entries(
        &self,
        contact: Slot<Contact>,
        position: QueuePosition,
    ) -> usize {
        let stands =
            |line: &BTreeMap<QueuePosition, Slot<Contact>>| line.get(&position) == Some(&contact);
        let class = self.demands.class_of(contact);
        let in_class = class.is_some_and(|n| stands(&self.demands.class(n).waiting));
        let line = self.waits_for(contact).and_then(|agent| self.for_agent.get(&agent));
        usize::from(in_class) + usize::from(line.is_some_and(stands))
    }
}
