//! Ring-all: a call is offered to several agents at once, and the first `Accept` in the log wins.
//!
//! One offer is in [`Stage::Offered`] as usual, and the others are the contact's `parallel_offers`.
//! Each has its own token, and occupies its agent like any offer. All share one deadline, and agents
//! who become available later do not join. No other stage has parallel offers, so at most one offer
//! is ever accepted.
//!
//! | event | effect |
//! |---|---|
//! | an agent accepts | the other offers are withdrawn, and do not count as missed |
//! | an agent declines or is lost, their phone fails, or their site's drain expires | only that offer ends |
//! | the offers time out | every agent has missed the call (RONA) |
//! | anything else ends the offer in the stage | all offers end |
//!
//! Reports expect a history of consecutive offers. It therefore records an offer only while that offer
//! is in the stage, and omits parallel offers that are withdrawn.

use alloc::vec::Vec;
use core::mem::take;

use crate::channel::Channel;
use crate::contact::{Contact, Engagement, Stage};
use crate::event::OfferEnd;
use crate::event_history::HistoryEvent;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, Availability, MatchView, view};
use crate::table::Slot;
use crate::time::AttendedTime;

impl Centre {
    /// Returns whether a contact may be offered to several agents at once.
    #[inline]
    pub(crate) fn rings_all(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        contact.can_ring_all
            && self.queues.get(contact.queue).options.ring_all > 1
            && contact.channel == Channel::Voice
    }

    /// Offers a contact that has just been offered to further agents, in routing order. They must have
    /// the first agent's routing step and grade. A preferred agent is rung alone.
    pub(crate) fn add_parallel_offers(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let Stage::Offered { with: first, deadline } = contact.stage else { return };
        if first.reason.preferred {
            return;
        }
        let count = usize::from(self.queues.get(contact.queue).options.ring_all);
        let (place, demand) = (contact.place(), self.demand_key(contact));
        // The matcher selects agents only for the contacts that it holds.
        self.matcher.add_contact(slot, place, demand, view!(self));
        let mut offers = Vec::from([first]);
        while offers.len() < count {
            // An agent with capacity for two calls must not be selected twice.
            self.matcher.set_availability(offers[offers.len() - 1].agent, Availability::default());
            let is_peer = |next: &AgentSelection| {
                (next.reason.step, next.reason.grade) == (first.reason.step, first.reason.grade)
            };
            let Some(next) = self.matcher.best_agent(slot, view!(self)).filter(is_peer) else {
                break;
            };
            let (with, event) = self.engage(slot, next.agent, next.reason, deadline);
            offers.push(with);
            self.contacts.get_mut(slot).parallel_offers = offers[1..].into();
            self.emit_unrecorded_event(slot, event);
            self.ring(slot, with, true);
            self.refresh(with.agent, false);
        }
        self.matcher.remove_contact(slot, place);
        for with in offers {
            self.update_availability(with.agent);
        }
    }

    /// Withdraws all offers of a ring-all except `winner`, which takes the place in the stage.
    #[inline]
    pub(crate) fn resolve_ring_all(&mut self, slot: Slot<Contact>, winner: Engagement) {
        let contact = self.contacts.get(slot);
        if contact.parallel_offers.is_empty() {
            return;
        }
        let Stage::Offered { with: first, deadline } = contact.stage else { return };
        let losers: Vec<_> = contact.engagements().filter(|with| *with != winner).collect();
        self.contacts.get_mut(slot).parallel_offers = [].into();
        if winner != first {
            self.append_history(slot, None, HistoryEvent::OfferEnded(OfferEnd::Withdrawn));
            self.put_in_stage(slot, winner, deadline);
        }
        for loser in losers {
            self.release_blameless(slot, loser, OfferEnd::Withdrawn);
        }
    }

    /// Ends one agent's offer, like [`Self::end_offer`], but leaves the other offers of a ring-all
    /// open. Returns `false` if there are none, in which case the calling function must requeue the
    /// contact.
    pub(crate) fn end_single_offer(
        &mut self,
        slot: Slot<Contact>,
        ending: Engagement,
        end: OfferEnd,
    ) -> bool {
        let contact = self.contacts.get(slot);
        let (Stage::Offered { with: first, deadline }, false) =
            (contact.stage, contact.parallel_offers.is_empty())
        else {
            self.end_offer(slot, ending, end);
            return false;
        };
        let others: Vec<_> = contact.engagements().filter(|with| *with != ending).collect();
        self.contacts.get_mut(slot).parallel_offers = [].into();
        if ending != first {
            self.put_in_stage(slot, ending, deadline);
        }
        self.end_offer(slot, ending, end);
        self.put_in_stage(slot, others[0], deadline);
        self.contacts.get_mut(slot).parallel_offers = others[1..].into();
        true
    }

    /// Ends the parallel offers of a contact, if any, for a reason that is not their agents' fault.
    #[inline]
    pub(crate) fn end_parallel_offers(&mut self, slot: Slot<Contact>, end: OfferEnd) {
        if !self.contacts.get(slot).parallel_offers.is_empty() {
            for with in take(&mut self.contacts.get_mut(slot).parallel_offers) {
                self.release_blameless(slot, with, end);
            }
        }
    }

    /// Withdraws the ring-all offers that a drain of `site` covers, except each contact's last offer. Returns
    /// their number.
    pub(crate) fn withdraw_ring_all_offers(&mut self, site: Slot<Site>) -> u32 {
        let mut withdrawn = 0;
        for slot in self.ring_all_contacts() {
            let contact = self.contacts.get(slot);
            let covered = contact.engagements().filter(|it| self.drain_covers(site, contact, *it));
            let covered: Vec<_> = covered.take(contact.engagements().count() - 1).collect();
            for with in covered {
                self.end_single_offer(slot, with, OfferEnd::Withdrawn);
                withdrawn += 1;
            }
        }
        withdrawn
    }

    /// Repeats the `Ring` events of a ring-all for an ingress that may have missed them. The reply to
    /// its claim names only one offer.
    pub(crate) fn repeat_parallel_rings(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        if !contact.parallel_offers.is_empty() && self.rings_all(slot) {
            for with in contact.engagements().collect::<Vec<_>>() {
                self.ring(slot, with, true);
            }
        }
    }

    /// Returns the contacts that have parallel offers, in arrival order. Scans all contacts.
    pub(crate) fn ring_all_contacts(&self) -> Vec<Slot<Contact>> {
        let has_offers =
            |slot: &Slot<Contact>| !self.contacts.get(*slot).parallel_offers.is_empty();
        let mut contacts: Vec<_> = self.contacts.slots().filter(has_offers).collect();
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).seq);
        contacts
    }

    /// Makes `with` the offer in the contact's stage, and records it in the history.
    fn put_in_stage(&mut self, slot: Slot<Contact>, with: Engagement, deadline: AttendedTime) {
        self.contacts.get_mut(slot).stage = Stage::Offered { with, deadline };
        let agent = self.agents.get(with.agent).id().clone();
        let site = self.sites.get(with.site).id().clone();
        self.append_history(slot, None, HistoryEvent::Offered { agent, site });
    }
}
