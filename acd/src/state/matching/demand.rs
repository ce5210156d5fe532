//! Waiting contacts, grouped into demand classes.

use alloc::{collections::BTreeMap, vec::Vec};

use super::fit::{Demand, DemandKey, Fit};
use super::slab::ClassSlab;
use super::supply::Lane;
use crate::channel::{Media, Medium};
use crate::collections::bits::{DenseBits, TierMembers, TieredBits};
use crate::config::Grade;
use crate::contact::{Contact, QueuePosition};
use crate::ids::Seq;
use crate::table::Slot;

/// Contacts that are interchangeable for routing, apart from their queue position.
#[derive(Clone)]
pub(super) struct DemandClass {
    pub(super) key: DemandKey,
    pub(super) demand: Demand,
    /// The medium of these contacts and the agent ordering that their queue's strategy uses.
    /// Selects the sorted list in which to look for an available agent.
    pub(super) lane: Lane,
    /// The waiting contacts, in queue order.
    pub(super) waiting: BTreeMap<QueuePosition, Slot<Contact>>,
    /// The classes of interchangeable agents who may take these contacts, grouped into tiers of
    /// equal fit, best first.
    pub(super) tiers: TieredBits<Fit>,
}

impl DemandClass {
    pub(super) fn medium(&self) -> Medium {
        self.key.channel.medium()
    }
}

/// The placeholder for the queue position of the first contact in a demand class (a group of
/// interchangeable waiting contacts) that is empty. Sorts after every real position.
const EMPTY_HEAD: QueuePosition = QueuePosition { effective: i64::MAX, seq: Seq(u64::MAX) };

/// All demand classes: groups of waiting contacts that are interchangeable for routing.
#[derive(Clone, Default)]
pub(super) struct DemandClasses {
    classes: ClassSlab<DemandClass>,
    /// The number of the demand class in which each contact waits, indexed by the contact's slot.
    at: Vec<Option<u32>>,
    heads: Vec<QueuePosition>,
    non_empty: [DenseBits; Medium::COUNT],
    /// The number of demand classes that have waiting contacts.
    pub(super) occupied: usize,
}

impl DemandClasses {
    pub(super) fn class(&self, number: u32) -> &DemandClass {
        self.classes.get(number)
    }

    pub(super) fn class_mut(&mut self, number: u32) -> &mut DemandClass {
        self.classes.get_mut(number)
    }

    /// Adds a demand class (a group of interchangeable waiting contacts) and returns its number.
    /// The caller must link it to the classes of eligible agents.
    pub(super) fn add(&mut self, key: DemandKey, demand: Demand) -> u32 {
        let lane = Lane::new(key.channel.medium(), demand.strategy);
        let (waiting, tiers) = (BTreeMap::new(), TieredBits::default());
        let class = DemandClass { key, demand, lane, waiting, tiers };
        let (number, is_new) = self.classes.add(class);
        if is_new {
            self.heads.push(EMPTY_HEAD);
        }
        number
    }

    /// Removes demand class `number`, which must have no waiting contacts, and returns its key.
    pub(super) fn remove(&mut self, number: u32) -> DemandKey {
        let class = self.classes.remove(number);
        debug_assert!(class.waiting.is_empty());
        class.key
    }

    /// Iterates over the numbers of all existing demand classes.
    pub(super) fn numbers(&self) -> impl Iterator<Item = u32> + use<> {
        self.classes.numbers()
    }

    /// Returns the number of the demand class in which `contact` waits, if any.
    pub(super) fn class_of(&self, contact: Slot<Contact>) -> Option<u32> {
        *self.at.get(contact.index())?
    }

    pub(super) fn enter(&mut self, number: u32, contact: Slot<Contact>, place: QueuePosition) {
        if self.at.len() <= contact.index() {
            self.at.resize(contact.index() + 1, None);
        }
        debug_assert!(self.at[contact.index()].is_none());
        self.at[contact.index()] = Some(number);
        let class = self.class_mut(number);
        class.waiting.insert(place, contact);
        if class.waiting.len() == 1 {
            self.occupied += 1;
        }
        self.update_head(number);
    }

    /// Removes a waiting contact from its demand class and returns the number of that class, or
    /// `None` if it was in none.
    pub(super) fn remove_contact(
        &mut self,
        contact: Slot<Contact>,
        position: QueuePosition,
    ) -> Option<u32> {
        let number = self.at.get_mut(contact.index())?.take()?;
        let class = self.class_mut(number);
        let gone = class.waiting.remove(&position);
        debug_assert_eq!(gone, Some(contact));
        if class.waiting.is_empty() {
            self.occupied -= 1;
        }
        self.update_head(number);
        Some(number)
    }

    fn update_head(&mut self, number: u32) {
        let class = self.class(number);
        let medium = class.medium();
        let head = class.waiting.first_key_value().map(|(place, _)| *place);
        self.heads[number as usize] = head.unwrap_or(EMPTY_HEAD);
        self.non_empty[medium.index()].set(number, head.is_some());
    }

    /// Finds the contact with the earliest queue position among those that wait in the demand
    /// classes `classes` and use one of `media`. Returns the number of its class and its position.
    pub(super) fn earliest_class(
        &self,
        classes: TierMembers<'_, Grade>,
        media: Media,
    ) -> Option<(u32, QueuePosition)> {
        let of_medium = |m: Medium| classes.min_common(&self.non_empty[m.index()], &self.heads);
        media.iter().filter_map(of_medium).min_by_key(|(_, place)| *place)
    }

    /// Iterates over the demand classes in `classes` that have waiting contacts in one of `media`.
    /// Yields each class's number and the queue position of its first contact.
    pub(super) fn heads<'a>(
        &'a self,
        classes: TierMembers<'a, Grade>,
        media: Media,
    ) -> impl Iterator<Item = (u32, QueuePosition)> + 'a {
        media.iter().flat_map(move |medium| {
            let filled = &self.non_empty[medium.index()];
            classes.intersection(filled).map(|number| (number, self.heads[number as usize]))
        })
    }
}
