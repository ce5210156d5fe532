//! Prevents double calls: a customer on a call is never called, and a phone in use is never rung,
//! regardless of call direction.
//!
//! - A callback is held until hang-up while its customer is waiting, talking or being dialled.
//! - Open callback offers are withdrawn when the customer calls in or an agent calls them.
//! - Callbacks are delayed if the customer may stay on the line after the contact closes: in a
//!   survey, with an external party, or in a conversation that was given up. An ingress that sees
//!   such a call reports how long it lasts.
//! - An agent cannot call a customer who is on a call.
//! - Agents who share a phone get one call at a time, even if the agent with the call has since
//!   moved to another phone.
//! - A phone with an agent's call cannot be used for monitoring or playback.
//! - A conversation that was given up may still be in progress. The phone counts as busy until its
//!   connector reports otherwise, or the customer redials or is rescued.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::apply::Outcome;
use crate::channel::{Channel, Medium};
use crate::config::{Phone, PhoneName, PhoneNumber, limit};
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::ids::{ContactId, PrincipalId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::call_leases::CallLease;
use crate::state::centre::Centre;
use crate::state::lines::{customer_hashes, customer_index_hash, is_same_phone};
use crate::table::Slot;
use crate::time::Millis;
use crate::{level, limits};

impl Centre {
    // -- Customers ------------------------------------------------------------------------------------

    /// Returns the open voice contacts, including callbacks, that have the same customer as
    /// `contact`, excluding `contact` itself. The order is unspecified.
    pub(crate) fn other_calls(&self, slot: Slot<Contact>, contact: &Contact) -> Vec<Slot<Contact>> {
        self.calls.other_calls_of_customer(slot, contact, self.feature_level)
    }

    /// Returns whether the contact's customer is currently on the phone for this contact, or is
    /// being dialled for it.
    fn is_customer_on_call(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        match contact.stage {
            Stage::WrapUp { .. } => false,
            Stage::Accepted { .. } => true,
            _ => contact.waits_as() != Channel::Callback,
        }
    }

    /// Returns whether a callback must wait because its customer is or may be on a different call,
    /// or because a second callback to that customer is being offered to an agent.
    fn is_on_another_call(&self, slot: Slot<Contact>) -> bool {
        let now = self.clocks.attended();
        let may_be = |other: &Slot<Contact>| {
            let contact = self.contacts.get(*other);
            self.is_customer_on_call(*other)
                || matches!(contact.stage, Stage::Offered { .. })
                || now < contact.callback().called_until
        };
        let contact = self.contacts.get(slot);
        self.other_calls(slot, contact).iter().any(may_be) || self.has_open_channel(contact)
    }

    fn has_open_channel(&self, contact: &Contact) -> bool {
        customer_hashes(contact).any(|customer| self.call_leases.of(customer).next().is_some())
    }

    /// Postpones a queued callback if its customer is already on a call. Returns `false` if the
    /// customer can be called.
    pub(crate) fn hold_if_customer_busy(&mut self, slot: Slot<Contact>) -> bool {
        let waits = self.supports_level(level::CUSTOMER_BUSY)
            && self.is_pending_callback(slot)
            && self.is_on_another_call(slot);
        if waits {
            self.stop_waiting(slot);
            self.hold_callback(slot);
        }
        waits
    }

    fn hold_callback(&mut self, slot: Slot<Contact>) {
        self.contacts.get_mut(slot).callback_mut().held = true;
        // Lease expiry raises no event, so check again after one lease period.
        let is_leased = self.has_open_channel(self.contacts.get(slot));
        let after = if is_leased { limits::OPEN_LINE_FOR } else { limits::ON_THE_LINE_FOR };
        self.schedule(slot, self.clocks.now.plus(after));
    }

    /// Makes due any callbacks that were postponed while this contact's customer was on a call, now
    /// that the customer may have hung up.
    pub(crate) fn on_customer_disconnected(&mut self, slot: Slot<Contact>) {
        if self.supports_level(level::CUSTOMER_BUSY) {
            let others = self.other_calls(slot, self.contacts.get(slot));
            self.review_held_callbacks(others);
        }
    }

    /// Makes due the callbacks in `other_calls` that were postponed because their customer was on a
    /// call, if the customer is now free. `other_calls` are that customer's remaining open voice
    /// contacts.
    pub(crate) fn review_held_callbacks(&mut self, mut other_calls: Vec<Slot<Contact>>) {
        let is_held = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            matches!(contact.stage, Stage::Scheduled { .. }) && contact.callback().held
        };
        other_calls.retain(|slot| is_held(slot) && !self.is_on_another_call(*slot));
        other_calls.sort_by_key(|slot| self.contacts.get(*slot).place());
        for slot in other_calls {
            self.review_held_callback(slot);
        }
    }

    /// Withdraws callback offers for a customer who is now on a call.
    pub(crate) fn on_customer_connected(&mut self, slot: Slot<Contact>) {
        if self.supports_level(level::CUSTOMER_BUSY) && self.is_customer_on_call(slot) {
            self.withdraw_callback_offers(self.other_calls(slot, self.contacts.get(slot)));
        }
    }

    /// Handles an ingress's report that a customer is on a call outside any queue or conversation,
    /// such as in an IVR menu, or that this call has ended.
    pub(crate) fn on_channel_report(
        &mut self,
        principal: &PrincipalId,
        contact: ContactId,
        number: PhoneNumber,
        call_continues: bool,
    ) -> Outcome {
        let existing = self.principals.by_key(principal.as_str());
        let site = existing.and_then(|existing| self.sites.find(existing.site.as_ref()?.as_str()));
        let customer = customer_index_hash(self.normalise_site_number(site, number).as_str());
        let calls = self.calls.with(customer).collect();
        if call_continues {
            let is_new = self.call_leases.of(customer).all(|existing| *existing != contact);
            limit(
                "open lines",
                self.call_leases.len() + usize::from(is_new),
                limits::call_leases_max(self.feature_level),
            )?;
            let until = self.attended_time_after(limits::OPEN_LINE_FOR);
            self.call_leases.insert(CallLease { customer, contact, until });
            self.withdraw_callback_offers(calls);
        } else {
            self.call_leases.remove(customer, &contact);
            self.review_held_callbacks(calls);
        }
        Ok(Reply::Done)
    }

    /// Withdraws the open offers of any callbacks in `calls` and postpones those callbacks. `calls`
    /// are the open voice contacts of a customer who is now on a call.
    fn withdraw_callback_offers(&mut self, mut calls: Vec<Slot<Contact>>) {
        let is_called = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            // A lost ingress may already have reached the customer.
            matches!(contact.stage, Stage::Offered { .. } | Stage::Accepted { .. })
                && self.is_pending_callback(*slot)
                && !self.is_ingress_detached(&contact.ingress)
        };
        calls.retain(is_called);
        calls.sort_by_key(|slot| self.contacts.get(*slot).place());
        for slot in calls {
            let Some(with) = self.contacts.get(slot).stage.engagement() else { continue };
            self.clear_callback_reservation(slot);
            self.end_offer(slot, with, OfferEnd::Withdrawn);
            self.hold_callback(slot);
        }
    }

    /// Delays callbacks to the contact's customer by `delay`, because the customer may stay on the
    /// phone for that long after the contact closes, for example in a survey.
    pub(crate) fn delay_customer_callbacks(&mut self, slot: Slot<Contact>, delay: Millis) {
        if !self.supports_level(level::CUSTOMER_BUSY) {
            return;
        }
        let soonest = self.clocks.now.plus(delay);
        let mut others = self.other_calls(slot, self.contacts.get(slot));
        others.retain(|other| self.is_pending_callback(*other));
        others.sort_by_key(|other| self.contacts.get(*other).place());
        for other in others {
            let contact = self.contacts.get(other);
            let held = contact.callback().held;
            match contact.stage {
                Stage::Queued => {
                    self.stop_waiting(other);
                    self.schedule(other, soonest);
                }
                Stage::Scheduled { until } if held || until < soonest => {
                    if held {
                        // Otherwise closing the contact would end the delay.
                        self.contacts.get_mut(other).callback_mut().held = false;
                    }
                    self.reschedule(other, soonest);
                }
                _ => {}
            }
        }
    }

    /// Rejects an outbound call to `number` if that customer is already on a call. Calls whose
    /// ingress is disconnected are ignored because they may have dropped.
    pub(crate) fn check_customer_free(&self, number: &PhoneNumber) -> Result<(), Rejection> {
        let is_match = |slot: &Slot<Contact>| {
            self.is_customer_on_call(*slot)
                && !self.is_ingress_detached(&self.contacts.get(*slot).ingress)
        };
        let customer = customer_index_hash(number.as_str());
        let calls = self
            .calls
            .with(customer)
            .filter(|_| self.supports_level(level::CUSTOMER_BUSY))
            .filter(is_match);
        let first = calls.map(|slot| self.contacts.get(slot)).min_by_key(|contact| contact.seq);
        match first.map(|contact| &contact.id).or_else(|| self.call_leases.of(customer).next()) {
            Some(contact) => Err(Rejection::CustomerBusy { contact: contact.clone() }),
            None => Ok(()),
        }
    }

    // -- Agents ---------------------------------------------------------------------------------------

    /// Returns an agent's selected or configured phone. If there is none, returns the phone at the
    /// site of the agent's session whose name is the agent's id.
    fn phone_of(&self, slot: Slot<Agent>) -> Option<Phone> {
        let agent = self.agents.get(slot);
        let own = || {
            let site = self.sites.get(agent.session?.site).id().clone();
            Some(Phone { name: PhoneName::new(agent.id().as_str()).ok()?, site })
        };
        agent.effective_phone().cloned().or_else(own)
    }

    /// Returns the phones on which an agent may have a call: the current one, and a previous one
    /// left mid-call.
    fn phones_of(&self, slot: Slot<Agent>) -> [Option<Phone>; 2] {
        [self.phone_of(slot), self.agents.get(slot).left_phone.as_deref().cloned()]
    }

    /// Adds an agent to the index of agents by phone, under their current phone and any previous
    /// phone that still has their call.
    pub(crate) fn index_phones(&mut self, slot: Slot<Agent>) {
        for phone in self.phones_of(slot).iter().flatten() {
            self.phones.add(phone, slot);
        }
    }

    /// Applies `change`, which may alter an agent's phone or site. A call in progress stays on the
    /// agent's previous phone.
    pub(crate) fn change_phone(&mut self, slot: Slot<Agent>, change: impl FnOnce(&mut Agent)) {
        let is_rung = self.supports_level(level::BUSY_PHONES) && self.is_phone_rung(slot);
        self.switch_phone(slot, is_rung, change);
    }

    /// Applies a change of an agent's phone or site. `call_continues` states whether the agent
    /// still has a call on the previous phone.
    pub(crate) fn switch_phone(
        &mut self,
        slot: Slot<Agent>,
        call_continues: bool,
        change: impl FnOnce(&mut Agent),
    ) {
        let before = self.phones_of(slot);
        self.agents.get_mut(slot).change_phone(change);
        let now = self.phone_of(slot);
        if now == before[0] {
            return;
        }
        let others: Vec<_> = before
            .iter()
            .flat_map(|phone| self.phones.other_agents_on(phone.as_ref(), slot))
            .collect();
        for phone in before.iter().flatten() {
            self.phones.remove(phone, slot);
        }
        let [last, left] = before;
        let left = left.or(last.filter(|_| call_continues));
        let left = left.filter(|left| now.as_ref().is_none_or(|now| !is_same_phone(now, left)));
        self.agents.get_mut(slot).left_phone = left.map(Box::new);
        self.index_phones(slot);
        if self.supports_level(level::BUSY_PHONES) {
            for other in others {
                self.touch(other);
            }
            self.touch(slot);
        }
    }

    /// Returns whether an agent's phone was rung for a call that has not ended.
    fn is_phone_rung(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        agent.work.iter().any(|contact| {
            let contact = self.contacts.get(*contact);
            let is_rung = match contact.stage {
                Stage::Offered { .. } => agent.has_phone_alone(),
                Stage::WrapUp { .. } => false,
                _ => true,
            };
            contact.channel.medium() == Medium::Voice && is_rung
        })
    }

    /// Returns the agents who share a phone with this agent, in no particular order.
    fn agents_sharing_phone(&self, slot: Slot<Agent>) -> Vec<Slot<Agent>> {
        if !self.phones.has_shared_phones() {
            return Vec::new();
        }
        let phones = self.phones_of(slot);
        phones.iter().flat_map(|phone| self.phones.other_agents_on(phone.as_ref(), slot)).collect()
    }

    /// Returns whether an agent has a call or a call offer.
    pub(crate) fn has_call_or_offer(&self, slot: Slot<Agent>) -> bool {
        self.agents.get(slot).work.iter().any(|contact| {
            let contact = self.contacts.get(*contact);
            contact.channel.medium() == Medium::Voice
                && !matches!(contact.stage, Stage::WrapUp { .. })
        })
    }

    /// Returns whether another agent has a call or a call offer on this agent's phone.
    fn is_phone_taken(&self, slot: Slot<Agent>) -> bool {
        let others = self.phones.other_agents_on(self.phone_of(slot).as_ref(), slot);
        others.iter().any(|other| self.has_call_or_offer(*other))
    }

    /// Rejects ringing `phone` for call monitoring or for playback of a recording while an agent
    /// has a call or a call offer on it.
    ///
    /// Non-ACD calls on the phone are left for the connector to detect, since a supervisor who is
    /// already monitoring one call may switch to another.
    pub(crate) fn check_phone_free(&self, phone: &Phone) -> Result<(), Rejection> {
        let talking = self.phones.at(phone).filter(|slot| {
            self.supports_level(level::BUSY_PHONES) && self.has_call_or_offer(*slot)
        });
        match talking.map(|slot| self.agents.get(slot)).min_by_key(|agent| agent.seq) {
            Some(agent) => Err(Rejection::AgentBusy { agent: agent.id().as_str().into() }),
            None => Ok(()),
        }
    }

    /// Recomputes `phone_taken` (whether another agent has a call on the same phone) for an agent
    /// whose state has changed and for the agents who share that agent's phone.
    pub(crate) fn update_phone_taken(&mut self, slot: Slot<Agent>) {
        let others = self.agents_sharing_phone(slot);
        if self.agents.get(slot).left_phone.is_some()
            && !self.has_call_or_offer(slot)
            && let Some(left) = self.agents.get_mut(slot).left_phone.take()
        {
            self.phones.remove(&left, slot);
        }
        if !self.supports_level(level::BUSY_PHONES)
            || others.is_empty() && !self.agents.get(slot).phone_taken
        {
            return;
        }
        for agent in others.into_iter().chain([slot]) {
            let is_taken = self.is_phone_taken(agent);
            if self.agents.get(agent).phone_taken == is_taken {
                continue;
            }
            self.agents.get_mut(agent).phone_taken = is_taken;
            match is_taken {
                _ if agent == slot => {}
                // Update the matcher before any further offer.
                true => {
                    self.update_availability(agent);
                }
                false => self.touch(agent),
            }
        }
    }

    /// Makes the agents who share this agent's phone eligible for calls again, once this agent's
    /// conversation has ended.
    pub(crate) fn release_shared_phone(&mut self, slot: Slot<Agent>) {
        let has_left = self.agents.get(slot).left_phone.is_some();
        if self.supports_level(level::BUSY_PHONES)
            && (has_left || !self.agents_sharing_phone(slot).is_empty())
        {
            self.touch(slot);
        }
    }

    /// Treats the customer and the agent's phone as still busy when a conversation's contact is
    /// closed without a reported hang-up, since the two may still be talking. Callbacks to the
    /// customer are delayed.
    pub(crate) fn on_conversation_dropped(&mut self, slot: Slot<Contact>, agent: Slot<Agent>) {
        if self.site_of_connector(&self.contacts.get(slot).ingress).is_some() {
            self.delay_customer_callbacks(slot, limits::ON_THE_LINE_FOR);
        }
        self.mark_phone_in_use(slot, agent);
    }

    /// Marks the agent's phone as in use, because a conversation was closed without a reported
    /// hang-up.
    pub(crate) fn mark_phone_in_use(&mut self, slot: Slot<Contact>, agent: Slot<Agent>) {
        for agent in self.agents_blocked_by_call(slot, agent) {
            self.begin_other_call(agent);
        }
    }

    /// Reverses [`Self::mark_phone_in_use`] for a stranded call whose customer has redialled or is
    /// being rescued. If the call never reached the phone, its connector sees no hang-up to report.
    ///
    /// Should the phone be in an unrelated call, its connector fails the next offer and reports the
    /// phone as in use again.
    pub(super) fn release_phone_of_lost_call(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let (Stage::Stranded { .. }, Some(offer)) = (contact.stage, contact.past_offers.last())
        else {
            return;
        };
        let Some(agent) = self.agents.find(offer.agent.as_str()) else { return };
        // A later offer shows that the phone has been free since.
        if offer.end == OfferEnd::IngressLost
            && self.agents.get(agent).last_offer.0 == offer.token.0
        {
            for agent in self.agents_blocked_by_call(slot, agent) {
                self.end_other_call(agent);
            }
        }
    }

    /// Returns the agents whose phone would stay busy if this call continued after its contact
    /// closed: `agent` and the logged-in agents who share that phone. Empty if no connector would
    /// report the end of the call.
    pub(crate) fn agents_blocked_by_call(
        &self,
        slot: Slot<Contact>,
        agent: Slot<Agent>,
    ) -> Vec<Slot<Agent>> {
        let contact = self.contacts.get(slot);
        let is_carried = contact.channel.medium() == Medium::Voice
            && !contact.asks_outside()
            && self.site_of_connector(&contact.ingress).is_some();
        if !self.supports_level(level::BUSY_PHONES)
            || !is_carried
            || !self.has_connector_at_phone(agent)
        {
            return Vec::new();
        }
        let mut others = self.agents_sharing_phone(agent);
        // For later logins, the connector reports the phone's state.
        others.retain(|other| self.agents.get(*other).session.is_some());
        others.sort_by_key(|other| self.agents.get(*other).seq);
        others.insert(0, agent);
        others
    }

    /// Returns whether a connector will report when the agent's phone becomes free. A disconnected
    /// connector qualifies, since it reports on reconnecting; until then the status that the agent
    /// sets applies.
    fn has_connector_at_phone(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        if agent.effective_phone().is_some_and(Phone::is_external) {
            return true; // The connector that dialled the phone reports it.
        }
        let works_at = || agent.session.map(|session| self.sites.get(session.site).id());
        let Some(site) = agent.effective_phone().map(|phone| &phone.site).or_else(works_at) else {
            return false;
        };
        self.connectors()
            .chain(self.gone_connectors())
            .any(|(_, connector_site)| connector_site == site)
    }
}
