//! The state hash, which replicas compare to detect divergence. It is the sum of per-entity hashes.
//!
//! ```text
//! Centre::state_to_hash → StateToHash (pointers; the centre keeps running) → state_hash
//! ```
//!
//! Frequently changed entities are hashed on demand: up to 10,000 agents, 1,000 contacts, a few
//! hundred queues and one interval's statistics. That takes milliseconds but does not block
//! entries, except for a checkpoint, whose event carries the hash.

use alloc::sync::Arc;

use super::Centre;
use crate::agent::Agent;
use crate::collections::digest::Digest;
use crate::config::{Retention, Settings};
use crate::contact::{Contact, ContactNames};
use crate::members::Recovery;
use crate::queue::Queue;
use crate::report::IntervalStats;
use crate::site::Site;
use crate::table::{Fork, HashMode, PartialHashSum};

/// An immutable fork of the state that can be hashed on another thread.
///
/// Drop it promptly, because commands must copy the pages that it shares.
pub struct StateToHash {
    contacts: PartialHashSum<Contact>,
    agents: PartialHashSum<Agent>,
    queues: PartialHashSum<Queue>,
    sites: PartialHashSum<Site>,
    stats: Arc<IntervalStats>,
    /// The sum of the hashes of all state other than contacts, agents, queues, sites and interval
    /// statistics, computed at the time of the fork.
    rest: u128,
    // Resolve the ids that go into the hashes of contacts and agents.
    all_queues: Fork<Queue>,
    all_agents: Fork<Agent>,
    all_sites: Fork<Site>,
}

impl StateToHash {
    /// Computes the hash of the contact centre's state as it was when this fork was taken.
    pub fn state_hash(&self) -> u128 {
        let Self { all_queues, all_agents, all_sites, .. } = self;
        let names = ContactNames { queues: all_queues, agents: all_agents, sites: all_sites };
        let digest = &mut Digest::default();
        let parts = [
            self.contacts.sum(names, digest),
            self.agents.sum(all_sites, digest),
            self.queues.sum((), digest),
            self.sites.sum((), digest),
            self.stats.hash(digest),
        ];
        parts.into_iter().fold(self.rest, u128::wrapping_add)
    }
}

impl Centre {
    /// Computes the state hash, which is equal on all replicas that applied the same log.
    ///
    /// This takes milliseconds in a large centre. Use [`Centre::state_to_hash`] to avoid blocking.
    pub fn state_hash(&self) -> u128 {
        self.state_to_hash().state_hash()
    }

    /// Forks the state so that its hash can be computed on another thread.
    ///
    /// Forking takes tens of microseconds. It copies one pointer per entity whose hash is not
    /// cached, and one per page of the agent, queue and site tables.
    pub fn state_to_hash(&self) -> StateToHash {
        let remembered = if mutated!(self, MemoryNotInSnapshot) {
            [0, 0]
        } else {
            [self.closed.sum(), self.requests.sum()]
        };
        StateToHash {
            contacts: self.contacts.capture_hash_sum(),
            agents: self.agents.capture_hash_sum(),
            queues: self.queues.capture_hash_sum(),
            sites: self.sites.capture_hash_sum(),
            stats: self.stats.clone(),
            rest: remembered
                .into_iter()
                .fold(self.cold_state_hash(HashMode::Cached), u128::wrapping_add),
            all_queues: self.queues.fork(),
            all_agents: self.agents.fork(),
            all_sites: self.sites.fork(),
        }
    }

    /// Computes the state hash from scratch, ignoring cached hashes.
    pub fn recompute_state_hash(&self) -> u128 {
        let digest = &mut Digest::default();
        let parts = [
            self.contacts.recompute_sum(self.contact_names(), digest),
            self.agents.recompute_sum(&self.sites, digest),
            self.queues.recompute_sum((), digest),
            self.sites.recompute_sum((), digest),
            self.stats.hash(digest),
            self.closed.recompute_sum(digest),
            self.requests.recompute_sum(digest),
        ];
        parts.into_iter().fold(self.cold_state_hash(HashMode::Recompute), u128::wrapping_add)
    }

    /// Returns the hash of the rarely modified state, such as skills, calendars, credentials and
    /// settings. `mode` selects cached or recomputed table hashes.
    fn cold_state_hash(&self, mode: HashMode) -> u128 {
        let digest = &mut Digest::default();
        let tables = [
            mode.of(&self.skills, (), digest),
            mode.of(&self.calendars, (), digest),
            mode.of(&self.principals, (), digest),
            mode.of(&self.subjects, (), digest),
            self.features.hash(mode, digest),
        ];
        tables.into_iter().fold(self.small_state_hash(), u128::wrapping_add)
    }

    /// Hashes the state that is not in tables: single values and small collections, such as codes.
    fn small_state_hash(&self) -> u128 {
        let rest = self.globals_hash();
        // Empty collections add zero, so that hashes stay compatible with older states.
        let mut digest = Digest::default();
        let timetables = self.timetables.values().map(|timetable| timetable.hash(&mut digest));
        let rest = timetables.fold(rest, u128::wrapping_add);
        let choices = self.codes.values().map(|entry| entry.hash(&mut digest));
        let rest = choices.fold(rest, u128::wrapping_add);
        let provider = self.provider.as_ref().map_or(0, |provider| provider.hash(&mut digest));
        let lookup_key = self.lookup_key.map_or(0, |key| {
            digest.start(0);
            digest.str("lookup key").u128(key).finish()
        });
        rest.wrapping_add(provider)
            .wrapping_add(lookup_key)
            .wrapping_add(self.customer_attributes_hash())
            .wrapping_add(self.audit_trail.hash())
            .wrapping_add(self.erasures.hash(&mut digest))
            .wrapping_add(self.call_leases.hash(&mut digest))
            .wrapping_add(self.islands_hash())
    }

    /// Returns the contribution of the current island and of recent island merges to the state
    /// hash. This is 0 if there are none, so that the hashes of older clusters are unchanged.
    fn islands_hash(&self) -> u128 {
        let mut digest = Digest::default();
        let own = self.island.as_ref().map_or(0, |own| own.hash(&mut digest));
        let merges = self.merges.values().map(|entry| entry.hash(&mut digest));
        merges.fold(own, u128::wrapping_add)
    }

    /// Returns the customer attributes' contribution to the state hash. This is 0 if there are
    /// none, so that the hashes of older clusters are unchanged.
    fn customer_attributes_hash(&self) -> u128 {
        if self.customer_attributes.is_empty() {
            return 0;
        }
        let mut out = Digest::default();
        out.start(26);
        out.list(self.customer_attributes.iter(), |out, attribute| {
            out.str(attribute.as_str());
        });
        out.finish()
    }

    fn globals_hash(&self) -> u128 {
        let mut out = Digest::default();
        out.start(0);
        out.option(self.cluster.as_ref(), |out, name| {
            out.str(name.as_str());
        });
        out.u32(self.feature_level)
            .u8(u8::from(self.replay))
            .u64(self.clocks.now.0)
            .u64(self.clocks.gaps.0);
        out.u64(self.last_seq.0).u64(self.last_node);
        let Settings {
            unreachable_for,
            orphan_after,
            stranded_for,
            stranded_callback_for,
            calendar_alarm_before,
            day_starts,
        } = &self.settings;
        for ms in [unreachable_for, orphan_after, stranded_for, stranded_callback_for] {
            out.u64(ms.0);
        }
        out.u64(calendar_alarm_before.0).list(day_starts.iter(), |out, start| {
            out.u64(start.0);
        });
        out.u64(self.settings_revision.0);
        out.list(self.nodes.values(), |out, node| node.digest(&self.sites, out));
        out.u64(self.members_revision.0);
        out.list(self.tokens.values(), |out, token| token.digest(out));
        // Omitted in the first epoch, for hash compatibility.
        if let Some(Recovery { epoch, at, known: entry }) = self.recovery {
            out.u64(epoch).u64(at.0);
            // Omitted for recoveries at older feature levels.
            if entry.0 > 0 {
                out.u64(entry.0);
            }
        }
        // Omitted for the default of unlimited retention.
        if self.retention != Retention::default() {
            let Retention { contacts, audit, counters } = self.retention;
            for period in [contacts, audit, counters] {
                out.option(period, |out, period| {
                    out.u64(period.0);
                });
            }
        }
        out.list(self.ingresses.iter(), |out, (id, nodes)| {
            out.str(id.as_str()).list(nodes.iter(), |out, node| {
                out.u64(node.0);
            });
        });
        if let Some(options) = self.settings_options.to_bytes() {
            out.bytes(&options);
        }
        out.finish()
    }
}
