//! The state hash, by which replicas find out whether they agree: the sum of a hash for each entity.
//!
//! ```text
//! Centre::state_to_hash → StateToHash (pointers; the centre goes on) → state_hash
//! ```
//!
//! What many commands change is hashed when somebody asks: up to ten thousand agents, a thousand contacts,
//! some hundred queues, and the counters of a quarter of an hour. That takes milliseconds, and entries need not wait
//! for it. Only a checkpoint does, as its event has the hash.

use alloc::sync::Arc;

use super::Centre;
use crate::agent::Agent;
use crate::config::{Retention, Settings};
use crate::contact::{Contact, ContactNames};
use crate::digest::Digest;
use crate::members::Recovery;
use crate::queue::Queue;
use crate::report::Tally;
use crate::site::Site;
use crate::table::{Entity, Fork, Table, Unhashed};

/// The state as it was at one moment, whatever became of it since, to be hashed. It can be sent to another
/// thread and hashed there; drop it then, for commands copy the pages that it has, too.
pub struct StateToHash {
    contacts: Unhashed<Contact>,
    agents: Unhashed<Agent>,
    queues: Unhashed<Queue>,
    sites: Unhashed<Site>,
    tally: Arc<Tally>,
    /// Hash of everything else.
    rest: u128,
    // For the ids that go into the hashes of contacts and agents.
    all_queues: Fork<Queue>,
    all_agents: Fork<Agent>,
    all_sites: Fork<Site>,
}

impl StateToHash {
    /// The state hash at that moment.
    pub fn state_hash(&self) -> u128 {
        let Self { all_queues, all_agents, all_sites, .. } = self;
        let names = ContactNames { queues: all_queues, agents: all_agents, sites: all_sites };
        let digest = &mut Digest::default();
        let parts = [
            self.contacts.sum(names, digest),
            self.agents.sum(all_sites, digest),
            self.queues.sum((), digest),
            self.sites.sum((), digest),
            self.tally.hash(digest),
        ];
        parts.into_iter().fold(self.rest, u128::wrapping_add)
    }
}

/// Source of the sum of a table's hashes.
#[derive(Clone, Copy)]
enum Sums {
    /// It is kept, and what changed lately is hashed.
    Kept,
    /// Everything is hashed.
    Anew,
}

impl Sums {
    fn of<T: Entity>(self, table: &Table<T>, names: T::Names<'_>, digest: &mut Digest) -> u128 {
        match self {
            Self::Kept => table.sum(names, digest),
            Self::Anew => table.recompute_sum(names, digest),
        }
    }
}

impl Centre {
    /// The state hash: the same on every replica that applied the same log. Takes milliseconds in a large
    /// centre; [`Centre::state_to_hash`] does not hold it up for that long.
    pub fn state_hash(&self) -> u128 {
        self.state_to_hash().state_hash()
    }

    /// The state as it is now, to be hashed while the centre goes on. Copies a pointer for each entity that
    /// waits to be hashed, and those to all pages of agents, queues and sites: some tens of microseconds.
    pub fn state_to_hash(&self) -> StateToHash {
        let remembered = if mutated!(self, MemoryNotInSnapshot) {
            [0, 0]
        } else {
            [self.closed.sum(), self.requests.sum()]
        };
        StateToHash {
            contacts: self.contacts.unhashed(),
            agents: self.agents.unhashed(),
            queues: self.queues.unhashed(),
            sites: self.sites.unhashed(),
            tally: self.tally.clone(),
            rest: remembered.into_iter().fold(self.calm_hash(Sums::Kept), u128::wrapping_add),
            all_queues: self.queues.fork(),
            all_agents: self.agents.fork(),
            all_sites: self.sites.fork(),
        }
    }

    /// The state hash computed from nothing.
    pub fn recompute_state_hash(&self) -> u128 {
        let digest = &mut Digest::default();
        let parts = [
            self.contacts.recompute_sum(self.contact_names(), digest),
            self.agents.recompute_sum(&self.sites, digest),
            self.queues.recompute_sum((), digest),
            self.sites.recompute_sum((), digest),
            self.tally.hash(digest),
            self.closed.recompute_sum(digest),
            self.requests.recompute_sum(digest),
        ];
        parts.into_iter().fold(self.calm_hash(Sums::Anew), u128::wrapping_add)
    }

    /// Of what few commands change.
    fn calm_hash(&self, sums: Sums) -> u128 {
        let digest = &mut Digest::default();
        let tables = [
            sums.of(&self.skills, (), digest),
            sums.of(&self.calendars, (), digest),
            sums.of(&self.principals, (), digest),
            sums.of(&self.holders, (), digest),
            sums.of(&self.sign_ins, (), digest),
            sums.of(&self.passwords, (), digest),
            sums.of(&self.invitations, (), digest),
            sums.of(&self.vouchers, (), digest),
        ];
        tables.into_iter().fold(self.rest_hash(), u128::wrapping_add)
    }

    /// Of what there is one or few of.
    fn rest_hash(&self) -> u128 {
        let drills = self.drills_hash();
        let rest = self.globals_hash().wrapping_add(drills).wrapping_add(self.duty_hash());
        // Nothing without any, as above.
        let mut digest = Digest::default();
        let timetables = self.timetables.values().map(|timetable| timetable.hash(&mut digest));
        let rest = timetables.fold(rest, u128::wrapping_add);
        let choices = self.choices.values().map(|entry| entry.hash(&mut digest));
        let rest = choices.fold(rest, u128::wrapping_add);
        let webhooks = self.webhooks.values().map(|webhook| webhook.hash(&mut digest));
        let rest = webhooks.fold(rest, u128::wrapping_add);
        let provider = self.provider.as_ref().map_or(0, |provider| provider.hash(&mut digest));
        rest.wrapping_add(provider)
            .wrapping_add(self.customer_attributes_hash())
            .wrapping_add(self.trail.hash())
            .wrapping_add(self.erasures.hash(&mut digest))
            .wrapping_add(self.ssh_keys.hash())
            .wrapping_add(self.open_lines.hash(&mut digest))
            .wrapping_add(self.islands_hash())
    }

    /// Nothing without any, as above.
    fn islands_hash(&self) -> u128 {
        let mut digest = Digest::default();
        let own = self.island.as_ref().map_or(0, |own| own.hash(&mut digest));
        let given_back = self.given_back.values().map(|known| known.hash(&mut digest));
        given_back.fold(own, u128::wrapping_add)
    }

    /// Nothing without any, as above.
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

    /// Nothing without drills: the state of a cluster that never had one has the hash it always had.
    fn drills_hash(&self) -> u128 {
        let mut digest = Digest::default();
        self.drills.iter().fold(0, |sum: u128, drill| sum.wrapping_add(drill.hash(&mut digest)))
    }

    /// Nothing without any of it: the state of a cluster that never had it has the hash it always had.
    fn duty_hash(&self) -> u128 {
        let mut digest = Digest::default();
        let elevations = self.elevations.values().map(|known| known.hash(&mut digest));
        let sum = elevations.fold(0, u128::wrapping_add);
        self.alarms.values().map(|alarm| alarm.hash(&mut digest)).fold(sum, u128::wrapping_add)
    }

    fn globals_hash(&self) -> u128 {
        let mut out = Digest::default();
        out.start(0);
        out.option(self.cluster.as_ref(), |out, name| {
            out.str(name.as_str());
        });
        out.u32(self.version)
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
        // A cluster in its first life keeps the hash it had before there were others.
        if let Some(Recovery { epoch, at, known }) = self.recovery {
            out.u64(epoch).u64(at.0);
            // And one that began anew by older rules has the hash of then.
            if known.0 > 0 {
                out.u64(known.0);
            }
        }
        // So does one that keeps its records for good.
        if self.retention != Retention::default() {
            let Retention { contacts, audit, counters } = self.retention;
            for kept in [contacts, audit, counters] {
                out.option(kept, |out, kept| {
                    out.u64(kept.0);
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
