//! Who may be on the same line: calls by the names of their customers, and agents by their phones. Both follow from
//! the state.

use alloc::borrow::Cow;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::channel::Medium;
use crate::config::{Phone, PhoneName};
use crate::contact::Contact;
use crate::ids::SiteId;
use crate::naming::{canonical, plain};
use crate::rules;
use crate::table::Slot;

/// Live calls, by hashes of the names of their customers.
#[derive(Clone, Default)]
pub(crate) struct Calls {
    /// By the plain form of each name.
    plain: CallIndex,
    /// By the canonical form, where that differs.
    aliases: CallIndex,
}

type CallIndex = BTreeSet<(u64, Slot<Contact>)>;

/// The hashes by which a contact is found. None: it is no call of a customer.
pub(crate) fn hashes(contact: &Contact) -> impl Iterator<Item = u64> {
    names(contact).map(|name| hash(&name))
}

fn names(contact: &Contact) -> impl Iterator<Item = Cow<'_, str>> {
    let is_call = contact.channel.medium() == Medium::Voice && contact.consult_of().is_none();
    is_call.then(|| contact.reached_by()).into_iter().flatten()
}

/// The hash of the canonical form of a plain name, if the two differ.
fn alias(name: &str) -> Option<u64> {
    let canonical = (!name.is_ascii()).then(|| canonical(name))?;
    (canonical != name).then(|| hash(&canonical))
}

fn slots(index: &CallIndex, name: u64) -> impl Iterator<Item = Slot<Contact>> {
    index.range((name, Slot::new(0))..=(name, Slot::new(u32::MAX))).map(|(_, slot)| *slot)
}

fn hash(name: &str) -> u64 {
    xxhash_rust::xxh3::xxh3_64(name.as_bytes())
}

/// The hash by which the customer with this name is found, however it is written.
pub(crate) fn customer_of(name: &str) -> u64 {
    hash(&plain(name))
}

impl Calls {
    pub(crate) fn add(&mut self, slot: Slot<Contact>, contact: &Contact) {
        for name in names(contact) {
            self.plain.insert((hash(&name), slot));
            self.aliases.extend(alias(&name).map(|alias| (alias, slot)));
        }
    }

    pub(crate) fn remove(&mut self, slot: Slot<Contact>, contact: &Contact) {
        for name in names(contact) {
            self.plain.remove(&(hash(&name), slot));
            if let Some(alias) = alias(&name) {
                self.aliases.remove(&(alias, slot));
            }
        }
    }

    /// Calls whose customer has a name with this hash.
    pub(crate) fn with(&self, name: u64) -> impl Iterator<Item = Slot<Contact>> {
        slots(&self.plain, name)
    }

    /// Other calls of a contact's customer, each once, in no order that means anything.
    pub(crate) fn others(
        &self,
        slot: Slot<Contact>,
        contact: &Contact,
        level: u32,
    ) -> Vec<Slot<Contact>> {
        let is_canonical = level >= rules::LEVEL_5;
        let same = names(contact).flat_map(|name| {
            let name = alias(&name).filter(|_| is_canonical).unwrap_or_else(|| hash(&name));
            let aliased = is_canonical.then(|| slots(&self.aliases, name));
            self.with(name).chain(aliased.into_iter().flatten())
        });
        let mut others: Vec<_> = same.filter(|other| *other != slot).collect();
        others.sort();
        others.dedup();
        others
    }
}

/// Agents by the phones at which they may have calls.
#[derive(Clone, Default)]
pub(crate) struct Phones {
    agents: BTreeMap<(PhoneName, Option<SiteId>), Vec<Slot<Agent>>>,
    /// Number of phones that agents share.
    shared: usize,
}

/// Whether two phones are one.
pub(crate) fn is_same(one: &Phone, other: &Phone) -> bool {
    key(one) == key(other)
}

/// A number outside is the same phone from every site.
fn key(phone: &Phone) -> (PhoneName, Option<SiteId>) {
    (phone.name.clone(), (!phone.is_outside()).then(|| phone.site.clone()))
}

impl Phones {
    pub(crate) fn add(&mut self, phone: &Phone, agent: Slot<Agent>) {
        let agents = self.agents.entry(key(phone)).or_default();
        agents.push(agent);
        self.shared += usize::from(agents.len() == 2);
    }

    pub(crate) fn remove(&mut self, phone: &Phone, agent: Slot<Agent>) {
        let key = key(phone);
        let Some(agents) = self.agents.get_mut(&key) else { return };
        agents.retain(|other| *other != agent);
        self.shared -= usize::from(agents.len() == 1);
        if agents.is_empty() {
            self.agents.remove(&key);
        }
    }

    pub(crate) fn are_shared(&self) -> bool {
        self.shared > 0
    }

    /// Those who share a phone with an agent, in no order that means anything.
    pub(crate) fn others(&self, phone: Option<&Phone>, agent: Slot<Agent>) -> Vec<Slot<Agent>> {
        let Some(phone) = phone.filter(|_| self.shared > 0) else { return Vec::new() };
        self.at(phone).filter(|other| *other != agent).collect()
    }

    /// Those who may have calls at a phone, in the same way.
    pub(crate) fn at(&self, phone: &Phone) -> impl Iterator<Item = Slot<Agent>> {
        self.agents.get(&key(phone)).into_iter().flatten().copied()
    }
}
