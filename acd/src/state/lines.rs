//! Derived indexes for detecting shared lines: calls by customer name, and agents by phone.

use alloc::borrow::Cow;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::channel::Medium;
use crate::config::{Phone, PhoneName};
use crate::contact::Contact;
use crate::customer_id::{canonical, plain};
use crate::ids::SiteId;
use crate::level;
use crate::table::Slot;

/// Live calls, indexed by hashes of their customer identifiers.
#[derive(Clone, Default)]
pub(crate) struct LiveCalls {
    /// Live calls, indexed by the hash of each of their customer's identifiers, with formatting
    /// such as spaces and brackets removed.
    plain: CallIndex,
    /// Live calls, indexed by the hash of the canonical form of each customer identifier. Holds
    /// only the non-ASCII identifiers whose canonical form differs from the form indexed in
    /// `plain`.
    aliases: CallIndex,
}

type CallIndex = BTreeSet<(u64, Slot<Contact>)>;

/// Returns the hashes of the customer identifiers under which `contact` is listed in the index of
/// live calls. Empty for consultations and for contacts that are not voice calls.
pub(crate) fn customer_hashes(contact: &Contact) -> impl Iterator<Item = u64> {
    customer_index_keys(contact).map(|name| hash(&name))
}

fn customer_index_keys(contact: &Contact) -> impl Iterator<Item = Cow<'_, str>> {
    let is_call = contact.channel.medium() == Medium::Voice && contact.consult_of().is_none();
    is_call.then(|| contact.customer_match_keys()).into_iter().flatten()
}

/// Returns the hash of the canonical form of a customer identifier, or `None` if `identifier` is
/// already canonical. `identifier` must have had its formatting removed.
fn canonical_alias_hash(identifier: &str) -> Option<u64> {
    let canonical = (!identifier.is_ascii()).then(|| canonical(identifier))?;
    (canonical != identifier).then(|| hash(&canonical))
}

fn indexed_contacts(index: &CallIndex, name: u64) -> impl Iterator<Item = Slot<Contact>> {
    index.range((name, Slot::new(0))..=(name, Slot::new(u32::MAX))).map(|(_, slot)| *slot)
}

fn hash(name: &str) -> u64 {
    xxhash_rust::xxh3::xxh3_64(name.as_bytes())
}

/// Returns the hash under which a customer identifier appears in the index of live calls.
/// Formatting, such as spaces in a phone number, is ignored.
pub(crate) fn customer_index_hash(identifier: &str) -> u64 {
    hash(&plain(identifier))
}

impl LiveCalls {
    pub(crate) fn add(&mut self, slot: Slot<Contact>, contact: &Contact) {
        for name in customer_index_keys(contact) {
            self.plain.insert((hash(&name), slot));
            self.aliases.extend(canonical_alias_hash(&name).map(|alias| (alias, slot)));
        }
    }

    pub(crate) fn remove(&mut self, slot: Slot<Contact>, contact: &Contact) {
        for name in customer_index_keys(contact) {
            self.plain.remove(&(hash(&name), slot));
            if let Some(alias) = canonical_alias_hash(&name) {
                self.aliases.remove(&(alias, slot));
            }
        }
    }

    /// Iterates over the calls whose customer has an identifier with this hash.
    pub(crate) fn with(&self, identifier_hash: u64) -> impl Iterator<Item = Slot<Contact>> {
        indexed_contacts(&self.plain, identifier_hash)
    }

    /// Returns the live calls, other than `contact` itself (at `slot`), that share a customer
    /// identifier with `contact`. The result has no duplicates and is in arbitrary order.
    pub(crate) fn other_calls_of_customer(
        &self,
        slot: Slot<Contact>,
        contact: &Contact,
        level: u32,
    ) -> Vec<Slot<Contact>> {
        let is_canonical = level >= level::CANONICAL_CUSTOMERS;
        let same = customer_index_keys(contact).flat_map(|name| {
            let name =
                canonical_alias_hash(&name).filter(|_| is_canonical).unwrap_or_else(|| hash(&name));
            let aliased = is_canonical.then(|| indexed_contacts(&self.aliases, name));
            self.with(name).chain(aliased.into_iter().flatten())
        });
        let mut others: Vec<_> = same.filter(|other| *other != slot).collect();
        others.sort();
        others.dedup();
        others
    }
}

/// Agents, indexed by the phones on which they may have calls.
#[derive(Clone, Default)]
pub(crate) struct PhoneIndex {
    agents: BTreeMap<(PhoneName, Option<SiteId>), Vec<Slot<Agent>>>,
    /// The number of phones that are shared by more than one agent.
    shared: usize,
}

/// Returns whether two values denote the same phone.
pub(crate) fn is_same_phone(one: &Phone, other: &Phone) -> bool {
    phone_key(one) == phone_key(other)
}

/// Returns the key that identifies `phone` in the index of agents by phone. The key of an external
/// number or a softphone omits the site, because it is the same phone from every site.
fn phone_key(phone: &Phone) -> (PhoneName, Option<SiteId>) {
    let is_local = !phone.is_external() && !phone.is_softphone();
    (phone.name.clone(), is_local.then(|| phone.site.clone()))
}

impl PhoneIndex {
    pub(crate) fn add(&mut self, phone: &Phone, agent: Slot<Agent>) {
        let agents = self.agents.entry(phone_key(phone)).or_default();
        agents.push(agent);
        self.shared += usize::from(agents.len() == 2);
    }

    pub(crate) fn remove(&mut self, phone: &Phone, agent: Slot<Agent>) {
        let key = phone_key(phone);
        let Some(agents) = self.agents.get_mut(&key) else { return };
        agents.retain(|other| *other != agent);
        self.shared -= usize::from(agents.len() == 1);
        if agents.is_empty() {
            self.agents.remove(&key);
        }
    }

    pub(crate) fn has_shared_phones(&self) -> bool {
        self.shared > 0
    }

    /// Returns the agents, other than `agent`, who share `phone`, in arbitrary order.
    pub(crate) fn other_agents_on(
        &self,
        phone: Option<&Phone>,
        agent: Slot<Agent>,
    ) -> Vec<Slot<Agent>> {
        let Some(phone) = phone.filter(|_| self.shared > 0) else { return Vec::new() };
        self.at(phone).filter(|other| *other != agent).collect()
    }

    /// Iterates over the agents who may have calls on `phone`, in arbitrary order.
    pub(crate) fn at(&self, phone: &Phone) -> impl Iterator<Item = Slot<Agent>> {
        self.agents.get(&phone_key(phone)).into_iter().flatten().copied()
    }
}
