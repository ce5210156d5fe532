//! Post-processing: matching and timer updates after each command, and hashing after each entry.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::channel::Media;
use crate::collections::timers::DeadlineOwner;
use crate::contact::{Contact, ContactNames};
use crate::event::{Event, SiteState};
use crate::level;
use crate::state::centre::Centre;
use crate::state::matching::MatchView;
use crate::state::matching::fit::SupplyKey;
use crate::state::matching::{Availability, view};
use crate::table::Slot;

impl Centre {
    /// Offers waiting contacts to agents until no further match is possible.
    ///
    /// Newly available agents are processed first, longest idle first. While such an agent could
    /// take a waiting contact, the best of those contacts is offered to the agent who suits it
    /// best, who may be someone else. Then each contact that began waiting or whose routing
    /// requirements changed is offered to its best agent, in queue order.
    ///
    /// Between commands no waiting contact matches any available agent, so only the agents and
    /// contacts that changed need to be examined.
    pub(crate) fn settle(&mut self) {
        self.withdraw_duplicate_callbacks();
        let mut gained = core::mem::take(&mut self.gained);
        self.refresh_touched(&mut gained);
        self.offer_rescues_to_preferred_agents();
        while !gained.is_empty() || !self.to_match.is_empty() {
            gained.sort_unstable_by_key(|agent| self.agents.get(*agent).idle);
            gained.dedup();
            if mutated!(self, OtherOrder) {
                gained.reverse();
            }
            for agent in gained.drain(..) {
                while let Some(contact) = self.matcher.best_contact(agent, view!(self)) {
                    self.offer_to_best(contact);
                }
            }
            let mut contacts = core::mem::take(&mut self.to_match);
            // Some may have been closed or offered since they were marked.
            contacts.retain(|c| self.contacts.try_get(*c).is_some());
            contacts.sort_unstable_by_key(|c| self.contacts.get(*c).place());
            contacts.dedup();
            if mutated!(self, OtherOrder) {
                contacts.reverse();
            }
            for contact in &contacts {
                self.offer_to_best(*contact);
            }
            contacts.clear();
            if self.to_match.is_empty() {
                self.to_match = contacts; // Reuse the allocation.
            }
            self.refresh_touched(&mut gained);
        }
        self.gained = gained; // Reuse the allocation.
        self.finish_drains();
        if core::mem::take(&mut self.prune_classes) {
            self.matcher.drop_empty_classes();
        }
    }

    /// Offers a waiting contact to the best available agent, if any.
    pub(crate) fn offer_to_best(&mut self, contact: Slot<Contact>) {
        if let Some(choice) = self.matcher.best_agent(contact, view!(self))
            && !self.hold_if_customer_busy(contact)
            && !self.postpone_if_trunk_full(contact)
        {
            let agent = choice.agent;
            debug_assert!(
                self.agents.get(agent).capacity().allows(
                    self.contacts.get(contact).channel.medium(),
                    &self.agents.get(agent).load
                ),
                "offers must not exceed an agent's capacity"
            );
            self.offer(contact, choice);
            self.note_rescue_offer(contact);
            self.refresh(agent, false);
            if self.rings_all(contact) {
                self.add_parallel_offers(contact);
            }
        }
    }

    /// Updates the matcher for each agent whose state has changed, in the order in which the agents
    /// were added to the roster. Appends those who became available to `gained`.
    fn refresh_touched(&mut self, gained: &mut Vec<Slot<Agent>>) {
        while !self.touched.is_empty() {
            let mut touched = core::mem::take(&mut self.touched);
            touched.sort_unstable_by_key(|(agent, reclassify)| {
                (self.agents.try_get(*agent).map(|a| a.seq), *agent, !reclassify)
            });
            touched.dedup_by_key(|(agent, _)| *agent);
            for (agent, reclassify) in touched.drain(..) {
                if self.agents.try_get(agent).is_none() {
                    self.matcher.declassify(agent);
                } else if self.refresh(agent, reclassify) {
                    gained.push(agent);
                }
            }
            if self.touched.is_empty() {
                self.touched = touched; // Reuse the allocation.
                break;
            }
        }
    }

    /// Updates an agent's availability in the matcher, and also their routing class if `reclassify`
    /// is set. Returns whether the agent became available in any medium.
    pub(crate) fn refresh(&mut self, slot: Slot<Agent>, reclassify: bool) -> bool {
        self.update_phone_taken(slot);
        if self.agents.get(slot).live_session().is_none() {
            self.matcher.declassify(slot);
            self.release_waiting_contacts(slot);
            return false;
        }
        if reclassify {
            self.update_phone_drained(slot);
            let key = self.supply_key(slot);
            self.matcher.classify(slot, key);
        }
        let gained = self.update_availability(slot);
        if self.matcher.is_waited_for(slot) {
            self.release_waiting_contacts(slot);
        }
        gained
    }

    /// Updates the matcher with the media in which an agent can take a contact and with the agent's
    /// rank for selection. Returns whether the agent became available in any medium.
    pub(crate) fn update_availability(&mut self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        let Some(session) = agent.live_session() else { return false };
        let takes_offers = self.session_takes_offers(session);
        let standing =
            availability(agent, takes_offers, self.supports_level(level::LOAD_BALANCING));
        self.matcher.set_availability(slot, standing)
    }

    /// Returns the supply class (the group of agents that are interchangeable for routing) of an
    /// agent who has a session.
    pub(crate) fn supply_key(&self, slot: Slot<Agent>) -> SupplyKey {
        let agent = self.agents.get(slot);
        let Some(session) = agent.session else {
            unreachable!("an agent in a routing class must have a session");
        };
        let (host, level) = (self.sites.get(session.host), self.feature_level);
        SupplyKey::of(agent, session, host, level, &self.sites, &self.queues, &self.skills)
    }

    /// Re-evaluates the contacts that are waiting for `agent` as their preferred agent, so that
    /// none keeps waiting for an agent who has logged out, is unreachable or no longer takes its
    /// medium.
    fn release_waiting_contacts(&mut self, agent: Slot<Agent>) {
        for contact in self.matcher.waiting_for(agent) {
            let waiting = self.contacts.get(contact);
            let is_reached = self.can_reach(waiting, self.agents.get(agent));
            if !is_reached || !self.can_wait_for(waiting, agent) {
                self.refresh_demand(contact);
            }
        }
    }

    /// Sets a site's service state and emits an event for the change. The calling function must
    /// update the affected agents and contacts.
    pub(crate) fn set_site_state(&mut self, slot: Slot<crate::site::Site>, state: SiteState) {
        let site = self.sites.get_mut(slot);
        site.state = state;
        let site = site.id().clone();
        self.events.push(Event::Site { site, state });
    }

    /// Schedules a matcher update for an agent whose availability or rank may have changed.
    pub(crate) fn touch(&mut self, agent: Slot<Agent>) {
        self.touched.push((agent, false));
    }

    /// Schedules a matcher update for an agent whose supply class (their group of agents that are
    /// interchangeable for routing), availability or rank may have changed.
    pub(crate) fn reclassify(&mut self, agent: Slot<Agent>) {
        self.touched.push((agent, true));
    }

    /// Updates the timers of all entities, such as contacts and agents, that have changed.
    pub(crate) fn schedule_changed(&mut self) {
        let timers = &mut self.timers;
        let mut set = |owner, slot: usize, seq, review, deadline| {
            timers.set(owner, slot as u32, seq, review, deadline);
        };
        self.contacts.drain_changed(|slot, contact| {
            let times = contact.map(|c| (c.seq, c.review, c.deadline()));
            let (seq, review, deadline) = times.unwrap_or_default();
            set(DeadlineOwner::Contact, slot.index(), seq, review, deadline);
        });
        self.agents.drain_changed(|slot, agent| {
            let times = agent.map(|a| (a.seq, a.next_review(), a.next_deadline()));
            let (seq, review, deadline) = times.unwrap_or_default();
            set(DeadlineOwner::Agent, slot.index(), seq, review, deadline);
        });
        self.queues.drain_changed(|slot, queue| {
            let (seq, review) = queue.map(|q| (q.seq, q.next_review())).unwrap_or_default();
            set(DeadlineOwner::Queue, slot.index(), seq, review, None);
        });
        self.sites.drain_changed(|slot, site| {
            let (seq, review) = site.map(|s| (s.seq, s.next_deadline())).unwrap_or_default();
            set(DeadlineOwner::Site, slot.index(), seq, review, None);
        });
        self.calendars.drain_changed(|slot, calendar| {
            let (seq, review) = calendar.map(|c| (c.seq, c.alarm)).unwrap_or_default();
            set(DeadlineOwner::Calendar, slot.index(), seq, review, None);
        });
    }

    /// Limits the backlog of changes that are not yet included in the state hash. In each table
    /// with more than `Entity::UNHASHED_MAX` changed entities, hashes those that changed longest
    /// ago.
    pub(crate) fn hash_changed(&mut self) {
        let digest = &mut self.digest;
        let names = ContactNames { queues: &self.queues, agents: &self.agents, sites: &self.sites };
        self.contacts.hash_oldest(names, digest);
        self.agents.hash_oldest(&self.sites, digest);
        self.queues.hash_oldest((), digest);
        self.sites.hash_oldest((), digest);
        self.skills.update_cached_hash(digest);
        self.calendars.hash_oldest((), digest);
        self.principals.update_cached_hash(digest);
        self.subjects.update_cached_hash(digest);
        self.features.update_cached_hashes(digest);
    }
}

/// Computes the media in which a connected agent can take a contact, and the values that rank the
/// agent for selection. If `by_load` is set, agents with fewer contacts rank first.
pub(crate) fn availability(agent: &Agent, takes_offers: bool, by_load: bool) -> Availability {
    let load = agent.load().into_iter().fold(0, u8::saturating_add);
    Availability {
        load: if by_load { load } else { 0 },
        media: if takes_offers { agent.open_media() } else { Media::NONE },
        idle_seq: agent.idle.0,
        occupancy: agent.occupancy_ppm,
        last_offer: agent.last_offer.0,
    }
}
