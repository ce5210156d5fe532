//! Available agents, grouped into supply classes.
//!
//! A *lane* is one medium under one ordering. Each class keeps its available agents in one tree per
//! lane in use. Across classes, each lane has a dense array of the trees' heads, so that a decision
//! reads contiguous words instead of traversing trees.

use alloc::{boxed::Box, collections::BTreeMap, vec::Vec};

use super::fit::{Fit, SupplyKey};
use super::slab::ClassSlab;
use crate::agent::Agent;
use crate::channel::{Media, Medium};
use crate::collections::bits::{DenseBits, TierMembers, TieredBits};
use crate::config::{Grade, Strategy};
use crate::table::Slot;

/// The order in which a routing strategy ranks available agents: longest idle, least occupied or
/// round robin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LaneOrder {
    Idle = 0,
    Occupied = 1,
    RoundRobin = 2,
}

const ORDERS: usize = 3;
const LANES: usize = Medium::COUNT * ORDERS;

/// A medium, such as voice, combined with an order for ranking agents, such as longest idle. The
/// matcher keeps a sorted list of available agents for each such combination in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Lane(u8);

impl Lane {
    pub(super) fn new(medium: Medium, strategy: Strategy) -> Self {
        let order = match strategy {
            // Among equally skilled agents, the longest idle is next.
            Strategy::LongestIdle | Strategy::MostSkilled => LaneOrder::Idle,
            Strategy::LeastOccupied => LaneOrder::Occupied,
            Strategy::RoundRobin => LaneOrder::RoundRobin,
        };
        Self((medium.index() * ORDERS + order as usize) as u8)
    }

    fn index(self) -> usize {
        usize::from(self.0)
    }

    fn medium(self) -> Medium {
        Medium::ALL[self.index() / ORDERS]
    }
}

/// The sort key of an available agent: load, then the routing strategy's value, then the idle
/// sequence number.
///
/// Idle sequence numbers are unique, so there are no ties. The key is packed into one integer
/// because a routing decision compares many keys. The load takes the top byte, which neither
/// occupancy nor a sequence number needs.
pub(super) type LaneKey = u128;

const LOAD_SHIFT: u32 = 120;
const VALUE_SHIFT: u32 = 64;

/// Extracts from an agent's sort key the value by which the routing strategy ranks agents: the idle
/// sequence number, the occupancy or the last offer's sequence number.
pub(super) fn value(key: LaneKey) -> u64 {
    ((key & ((1 << LOAD_SHIFT) - 1)) >> VALUE_SHIFT) as u64
}

/// Extracts from an agent's sort key the agent's load, which is the number of current contacts and
/// wrap-ups.
pub(super) fn load(key: LaneKey) -> u8 {
    (key >> LOAD_SHIFT) as u8
}

/// The available agents of one class of interchangeable agents, for one medium, sorted best first
/// by one routing strategy.
type FreeAgents = BTreeMap<LaneKey, Slot<Agent>>;

/// The placeholder for the sort key of the best available agent in a class of agents that has none
/// available. Larger than every real key, so it is never selected.
const EMPTY_KEY: LaneKey = LaneKey::MAX;

/// The media in which an agent can take a contact, and the values by which the matcher ranks the
/// agent against others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Availability {
    /// Media in which the agent can take another contact now.
    pub(crate) media: Media,
    /// The number of the agent's current contacts and wrap-ups, by which routing prefers less
    /// loaded agents. 0 if load balancing does not apply.
    pub(crate) load: u8,
    /// The sequence number assigned when the agent became idle. The agent with the lowest number
    /// has been idle longest.
    pub(crate) idle_seq: u64,
    /// The agent's occupancy in parts per million, as of when the agent became idle.
    pub(crate) occupancy: u32,
    /// Sequence number of the agent's last offer.
    pub(crate) last_offer: u64,
}

impl Availability {
    fn key(&self, lane: Lane) -> LaneKey {
        let (value, then) = match lane.index() % ORDERS {
            0 => (self.idle_seq, 0),
            1 => (u64::from(self.occupancy), self.idle_seq),
            _ => (self.last_offer, self.idle_seq),
        };
        LaneKey::from(self.load) << LOAD_SHIFT
            | LaneKey::from(value) << VALUE_SHIFT
            | LaneKey::from(then)
    }
}

/// Agents that are interchangeable for routing, apart from their current load and idle time.
#[derive(Clone)]
pub(super) struct SupplyClass {
    pub(super) key: SupplyKey,
    /// All agents of the class, available or not, in no particular order.
    pub(super) members: Vec<Slot<Agent>>,
    /// A bit mask of the lanes for which this class keeps a sorted list of its available agents. A
    /// lane is a medium combined with an agent ordering, and its bit is set once waiting contacts
    /// need it.
    needed_lanes: u16,
    /// Available agents, sorted separately for each lane (medium and ordering).
    free: [Option<Box<FreeAgents>>; LANES],
    /// Whether `free_count` is maintained for this class, because a queue's site policy needs the
    /// number of available agents.
    is_counted: bool,
    /// For each medium, the number of this class's available agents, indexed by how many contacts
    /// and wrap-ups they already have.
    free_count: [Vec<u32>; Medium::COUNT],
    /// The demand classes (groups of interchangeable waiting contacts) whose contacts these agents
    /// may take, grouped by the agents' grade for them, best first.
    pub(super) demands: TieredBits<Grade>,
}

impl SupplyClass {
    fn new(key: SupplyKey) -> Self {
        Self {
            key,
            members: Vec::new(),
            needed_lanes: 0,
            free: [const { None }; LANES],
            is_counted: false,
            free_count: [const { Vec::new() }; Medium::COUNT],
            demands: TieredBits::default(),
        }
    }

    /// Iterates over the class's available agents for `lane` (a medium and an agent ordering), best
    /// first.
    pub(super) fn in_order(&self, lane: Lane) -> impl Iterator<Item = (LaneKey, Slot<Agent>)> {
        let tree = self.free[lane.index()].as_ref();
        tree.into_iter().flat_map(|t| t.iter()).map(|(key, agent)| (*key, *agent))
    }

    /// Returns the class's best available agent for `lane` (a medium and an agent ordering).
    pub(super) fn first(&self, lane: Lane) -> Option<Slot<Agent>> {
        self.free[lane.index()].as_ref()?.first_key_value().map(|(_, agent)| *agent)
    }

    /// Returns the number of this class's agents who have `load` current contacts and wrap-ups, and
    /// can take another contact of `medium`.
    pub(super) fn free_count(&self, medium: Medium, load: u8) -> u32 {
        self.free_count[medium.index()].get(usize::from(load)).copied().unwrap_or(0)
    }

    fn free_count_mut(&mut self, medium: Medium, load: u8) -> &mut u32 {
        let (by_load, load) = (&mut self.free_count[medium.index()], usize::from(load));
        if by_load.len() <= load {
            by_load.resize(load + 1, 0);
        }
        &mut by_load[load]
    }
}

/// The supply class (group of interchangeable agents) to which an agent belongs, with the agent's
/// index in it and current availability.
#[derive(Clone, Copy)]
struct ClassMembership {
    class: u32,
    /// The agent's index in the `members` list of its `SupplyClass`.
    position: u32,
    availability: Availability,
}

/// For one medium and agent ordering, the sort key of the best available agent in each class of
/// interchangeable agents. Stored contiguously, so that routing can compare classes quickly.
#[derive(Clone, Default)]
struct LaneHeads {
    keys: Vec<LaneKey>,
    non_empty: DenseBits,
}

/// All supply classes: groups of agents that are interchangeable for routing.
#[derive(Clone, Default)]
pub(super) struct SupplyClasses {
    classes: ClassSlab<SupplyClass>,
    /// The supply class to which each agent belongs, if any, indexed by the agent's slot.
    at: Vec<Option<ClassMembership>>,
    heads: [LaneHeads; LANES],
}

impl SupplyClasses {
    pub(super) fn class(&self, number: u32) -> &SupplyClass {
        self.classes.get(number)
    }

    pub(super) fn class_mut(&mut self, number: u32) -> &mut SupplyClass {
        self.classes.get_mut(number)
    }

    /// Adds a supply class (a group of interchangeable agents) and returns its number. The caller
    /// must link it to the classes of contacts that its agents may take.
    pub(super) fn add(&mut self, key: SupplyKey) -> u32 {
        let (number, is_new) = self.classes.add(SupplyClass::new(key));
        if is_new {
            for heads in &mut self.heads {
                heads.keys.push(EMPTY_KEY);
            }
        }
        number
    }

    /// Removes supply class `number`, which must have no agents, and returns its key.
    pub(super) fn remove(&mut self, number: u32) -> SupplyKey {
        let class = self.classes.remove(number);
        debug_assert!(class.members.is_empty());
        class.key
    }

    /// Iterates over the numbers of all existing supply classes.
    pub(super) fn numbers(&self) -> impl Iterator<Item = u32> + use<> {
        self.classes.numbers()
    }

    /// Returns the number of the supply class (group of interchangeable agents) to which `agent`
    /// belongs, if any.
    pub(super) fn class_of(&self, agent: Slot<Agent>) -> Option<u32> {
        self.at.get(agent.index())?.map(|m| m.class)
    }

    /// Returns what was last recorded for `agent`: the media in which it can take a contact, and
    /// the values that rank it against other agents.
    pub(super) fn availability(&self, agent: Slot<Agent>) -> Availability {
        self.at
            .get(agent.index())
            .copied()
            .flatten()
            .map_or(Availability::default(), |m| m.availability)
    }

    /// Adds `agent`, who must not be in any supply class, to supply class `class`. The agent is
    /// unavailable for offers until `set_availability` is called.
    pub(super) fn join(&mut self, agent: Slot<Agent>, class: u32) {
        if self.at.len() <= agent.index() {
            self.at.resize(agent.index() + 1, None);
        }
        debug_assert!(self.at[agent.index()].is_none());
        let members = &mut self.class_mut(class).members;
        members.push(agent);
        let position = members.len() as u32 - 1;
        self.at[agent.index()] =
            Some(ClassMembership { class, position, availability: Availability::default() });
    }

    /// Removes `agent` from its supply class and returns the number of that class, or `None` if it
    /// was in none.
    pub(super) fn leave(&mut self, agent: Slot<Agent>) -> Option<u32> {
        self.set_availability(agent, Availability::default());
        let membership = self.at.get_mut(agent.index())?.take()?;
        let members = &mut self.class_mut(membership.class).members;
        members.swap_remove(membership.position as usize);
        if let Some(moved) = members.get(membership.position as usize).copied()
            && let Some(other) = &mut self.at[moved.index()]
        {
            other.position = membership.position;
        }
        Some(membership.class)
    }

    /// Updates the media in which `agent` can take a contact and the values that rank it, and moves
    /// it accordingly in its class's sorted lists of available agents.
    pub(super) fn set_availability(&mut self, agent: Slot<Agent>, availability: Availability) {
        let Some(Some(membership)) = self.at.get_mut(agent.index()) else {
            return;
        };
        let before = membership.availability;
        if before == availability {
            return;
        }
        membership.availability = availability;
        let number = membership.class;
        let class = self.class_mut(number);
        if class.is_counted {
            for medium in before.media.iter() {
                *class.free_count_mut(medium, before.load) -= 1;
            }
            for medium in availability.media.iter() {
                *class.free_count_mut(medium, availability.load) += 1;
            }
        }
        let needed = class.needed_lanes;
        for lane in lanes(needed) {
            let medium = lane.medium();
            let was = before.media.contains(medium).then(|| before.key(lane));
            let is = availability.media.contains(medium).then(|| availability.key(lane));
            if was != is {
                self.move_in_lane(number, lane, agent, was, is);
            }
        }
    }

    /// Changes an agent's sort key from `old_key` to `new_key` in the list of available agents that
    /// class `number` keeps for `lane` (a medium and an agent ordering). `None` means that the
    /// agent is not in the list.
    fn move_in_lane(
        &mut self,
        number: u32,
        lane: Lane,
        agent: Slot<Agent>,
        old_key: Option<LaneKey>,
        new_key: Option<LaneKey>,
    ) {
        let tree = self.class_mut(number).free[lane.index()].get_or_insert_default();
        if let Some(key) = old_key {
            tree.remove(&key);
        }
        if let Some(key) = new_key {
            tree.insert(key, agent);
        }
        let head = tree.first_key_value().map(|(key, _)| *key);
        let heads = &mut self.heads[lane.index()];
        heads.keys[number as usize] = head.unwrap_or(EMPTY_KEY);
        heads.non_empty.set(number, head.is_some());
    }

    /// Ensures that class `number` keeps its available agents sorted for `lane` (a medium and an
    /// agent ordering).
    pub(super) fn require_lane(&mut self, number: u32, lane: Lane) {
        let class = self.class_mut(number);
        if class.needed_lanes & (1 << lane.0) != 0 {
            return;
        }
        class.needed_lanes |= 1 << lane.0;
        for agent in class.members.clone() {
            let availability = self.availability(agent);
            if availability.media.contains(lane.medium()) {
                self.move_in_lane(number, lane, agent, None, Some(availability.key(lane)));
            }
        }
    }

    /// Ensures that class `number` counts its available agents, as required by queues whose site
    /// policy chooses among sites.
    pub(super) fn ensure_counts(&mut self, number: u32) {
        if core::mem::replace(&mut self.class_mut(number).is_counted, true) {
            return;
        }
        for agent in self.class(number).members.clone() {
            let availability = self.availability(agent);
            for medium in availability.media.iter() {
                *self.class_mut(number).free_count_mut(medium, availability.load) += 1;
            }
        }
    }

    /// Finds the best available agent for `lane` (a medium and an agent ordering). `tiers` holds
    /// the eligible agent classes, grouped by how well they fit the contact, best first. Returns
    /// the agent's fit, class number and sort key.
    pub(super) fn best(&self, tiers: &TieredBits<Fit>, lane: Lane) -> Option<(Fit, u32, LaneKey)> {
        let heads = &self.heads[lane.index()];
        let (fit, classes) = tiers.first_intersecting(&heads.non_empty)?;
        let (number, key) = classes.min_common(&heads.non_empty, &heads.keys)?;
        Some((fit, number, key))
    }

    /// Iterates over those of `classes` that have an available agent for `lane` (a medium and an
    /// agent ordering), each with the sort key of its best agent.
    pub(super) fn heads<'a>(
        &'a self,
        classes: TierMembers<'a, Fit>,
        lane: Lane,
    ) -> impl Iterator<Item = (u32, LaneKey)> + 'a {
        let heads = &self.heads[lane.index()];
        classes.intersection(&heads.non_empty).map(|number| (number, heads.keys[number as usize]))
    }
}

/// Iterates over the lanes (combinations of medium and agent ordering) whose bits are set in
/// `mask`.
fn lanes(mut mask: u16) -> impl Iterator<Item = Lane> {
    core::iter::from_fn(move || {
        if mask == 0 {
            return None;
        }
        let lane = mask.trailing_zeros() as u8;
        mask &= mask - 1;
        Some(Lane(lane))
    })
}
