//! One line, one call: no customer is called who is on the line already, and no phone rings that is in use, whichever way
//! the two calls came.
//!
//! - A callback whose customer waits, talks or is being called is not offered. It is held until they have hung up.
//! - When a customer calls in, or an agent calls them, open offers to call them back are withdrawn.
//! - Who may stay on the line when their contact is over is called back a while later: in a survey, with somebody outside,
//!   or with an agent whose conversation was given up. A front end that sees such a line says for how long it stays.
//! - An agent does not call a customer who is on the line.
//! - Agents who share a phone get one call at a time, also if the one with the call has moved to another phone since.
//! - Nobody listens to a conversation or a recording at a phone at which an agent has a call.
//! - A conversation that is given up may go on, as nobody has said that it is over. Until the connector at the agent's phone
//!   says so, the phone is in another call.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Outcome;
use crate::agent::Agent;
use crate::centre::Centre;
use crate::channel::{Channel, Medium};
use crate::config::{Phone, PhoneName, PhoneNumber, limit};
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::ids::{ContactId, PrincipalId};
use crate::limits;
use crate::lines::{customer_of, hashes, is_same};
use crate::open_lines::OpenLine;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::table::Slot;
use crate::time::Millis;

impl Centre {
    // -- Customers ------------------------------------------------------------------------------------

    /// The other live calls of a contact's customer, in no particular order.
    pub(crate) fn other_calls(&self, slot: Slot<Contact>, contact: &Contact) -> Vec<Slot<Contact>> {
        self.calls.others(slot, contact, self.version)
    }

    /// Whether the customer of a call is on the line, or is being called.
    fn is_on_the_line(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        match contact.stage {
            Stage::WrapUp { .. } => false,
            Stage::Accepted { .. } => true,
            _ => contact.waits_as() != Channel::Callback,
        }
    }

    /// Whether the customer of a callback is on the line in another call, or may be, or another agent is asked to call them.
    fn is_on_another_line(&self, slot: Slot<Contact>) -> bool {
        let now = self.clocks.attended();
        let may_be = |other: &Slot<Contact>| {
            let contact = self.contacts.get(*other);
            self.is_on_the_line(*other)
                || matches!(contact.stage, Stage::Offered { .. })
                || now < contact.callback().called_until
        };
        let contact = self.contacts.get(slot);
        self.other_calls(slot, contact).iter().any(may_be) || self.has_open_line(contact)
    }

    fn has_open_line(&self, contact: &Contact) -> bool {
        hashes(contact).any(|customer| self.open_lines.of(customer).next().is_some())
    }

    /// Holds a callback that is in its place, if its customer is on another line. False: they can be called.
    pub(crate) fn waits_for_line(&mut self, slot: Slot<Contact>) -> bool {
        let waits = self.goes_by(4) && self.is_called_back(slot) && self.is_on_another_line(slot);
        if waits {
            self.stop_waiting(slot);
            self.hold_callback(slot);
        }
        waits
    }

    fn hold_callback(&mut self, slot: Slot<Contact>) {
        self.contacts.get_mut(slot).callback_mut().held = true;
        // Nothing tells when a lease ends.
        let is_leased = self.has_open_line(self.contacts.get(slot));
        let after = if is_leased { limits::OPEN_LINE_FOR } else { limits::ON_THE_LINE_FOR };
        self.schedule(slot, self.clocks.now.plus(after));
    }

    /// The customer of a call may have left the line: callbacks that were held for that are due.
    pub(crate) fn leaves_line(&mut self, slot: Slot<Contact>) {
        if self.goes_by(4) {
            let others = self.other_calls(slot, self.contacts.get(slot));
            self.review_held_for_line(others);
        }
    }

    /// The same for these other calls of a customer whose call is closed.
    pub(crate) fn review_held_for_line(&mut self, mut others: Vec<Slot<Contact>>) {
        let is_held = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            matches!(contact.stage, Stage::Scheduled { .. }) && contact.callback().held
        };
        others.retain(|slot| is_held(slot) && !self.is_on_another_line(*slot));
        others.sort_by_key(|slot| self.contacts.get(*slot).place());
        for slot in others {
            self.review_held(slot);
        }
    }

    /// The customer of a call is on the line: whoever was to call them back is not to.
    pub(crate) fn comes_on_line(&mut self, slot: Slot<Contact>) {
        if self.goes_by(4) && self.is_on_the_line(slot) {
            self.withdraw_calls_back(self.other_calls(slot, self.contacts.get(slot)));
        }
    }

    /// A front end says that a customer is on one of its lines without waiting or talking there, or has left it.
    pub(crate) fn note_line(
        &mut self,
        principal: &PrincipalId,
        contact: ContactId,
        number: PhoneNumber,
        stays: bool,
    ) -> Outcome {
        let known = self.principals.by_key(principal.as_str());
        let site = known.and_then(|known| self.sites.find(known.site.as_ref()?.as_str()));
        let customer = customer_of(self.number_in_full(site, number).as_str());
        let calls = self.calls.with(customer).collect();
        if stays {
            let is_new = self.open_lines.of(customer).all(|known| *known != contact);
            limit(
                "open lines",
                self.open_lines.len() + usize::from(is_new),
                limits::OPEN_LINES_MAX,
            )?;
            let until = self.attended_in(limits::OPEN_LINE_FOR);
            self.open_lines.insert(OpenLine { customer, contact, until });
            self.withdraw_calls_back(calls);
        } else {
            self.open_lines.remove(customer, &contact);
            self.review_held_for_line(calls);
        }
        Ok(Reply::Done)
    }

    /// Withdraws the offers by which a customer with these calls is to be called back.
    fn withdraw_calls_back(&mut self, mut others: Vec<Slot<Contact>>) {
        let is_called = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            // A front end that is gone may have reached them.
            matches!(contact.stage, Stage::Offered { .. } | Stage::Accepted { .. })
                && self.is_called_back(*slot)
                && !self.is_gone(&contact.ingress)
        };
        others.retain(is_called);
        others.sort_by_key(|slot| self.contacts.get(*slot).place());
        for slot in others {
            let Some(with) = self.contacts.get(slot).stage.engagement() else { continue };
            self.is_called_no_more(slot);
            self.end_offer(slot, with, OfferEnd::Withdrawn);
            self.hold_callback(slot);
        }
    }

    /// The customer of a call may be on the line for this long, whatever becomes of the contact. Callbacks to them wait for that.
    pub(crate) fn call_back_later(&mut self, slot: Slot<Contact>, after: Millis) {
        if !self.goes_by(4) {
            return;
        }
        let soonest = self.clocks.now.plus(after);
        let mut others = self.other_calls(slot, self.contacts.get(slot));
        others.retain(|other| self.is_called_back(*other));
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
                        // Otherwise the end of the contact would end the wait.
                        self.contacts.get_mut(other).callback_mut().held = false;
                    }
                    self.reschedule(other, soonest);
                }
                _ => {}
            }
        }
    }

    /// Refuses to call a number whose customer is on the line. One whose front end is gone may have been cut off.
    pub(crate) fn check_line_to(&self, number: &PhoneNumber) -> Result<(), Rejection> {
        let is_there = |slot: &Slot<Contact>| {
            self.is_on_the_line(*slot) && !self.is_gone(&self.contacts.get(*slot).ingress)
        };
        let customer = customer_of(number.as_str());
        let calls = self.calls.with(customer).filter(|_| self.goes_by(4)).filter(is_there);
        let first = calls.map(|slot| self.contacts.get(slot)).min_by_key(|contact| contact.seq);
        match first.map(|contact| &contact.id).or_else(|| self.open_lines.of(customer).next()) {
            Some(contact) => Err(Rejection::CustomerBusy { contact: contact.clone() }),
            None => Ok(()),
        }
    }

    // -- Agents ---------------------------------------------------------------------------------------

    /// The phone of an agent. Front ends ring the one with the agent's name, where the agent works, if no other was named.
    fn phone_of(&self, slot: Slot<Agent>) -> Option<Phone> {
        let agent = self.agents.get(slot);
        let own = || {
            let site = self.sites.get(agent.session?.site).id().clone();
            Some(Phone { name: PhoneName::new(agent.id().as_str()).ok()?, site })
        };
        agent.rings().cloned().or_else(own)
    }

    /// The phones at which an agent may have a call: their own, and the one that they have left in the middle of it.
    fn phones_of(&self, slot: Slot<Agent>) -> [Option<Phone>; 2] {
        [self.phone_of(slot), self.agents.get(slot).left_phone.as_deref().cloned()]
    }

    /// Lists an agent at these phones.
    pub(crate) fn list_phones(&mut self, slot: Slot<Agent>) {
        for phone in self.phones_of(slot).iter().flatten() {
            self.phones.add(phone, slot);
        }
    }

    /// Changes an agent's phone, or where the agent works. A call goes on at the phone where it is.
    pub(crate) fn change_phone(&mut self, slot: Slot<Agent>, change: impl FnOnce(&mut Agent)) {
        let is_rung = self.goes_by(4) && self.is_phone_rung(slot);
        self.move_to_phone(slot, is_rung, change);
    }

    /// The same. `stays`: whether the agent has a call at the phone so far.
    pub(crate) fn move_to_phone(
        &mut self,
        slot: Slot<Agent>,
        stays: bool,
        change: impl FnOnce(&mut Agent),
    ) {
        let before = self.phones_of(slot);
        self.agents.get_mut(slot).change_phone(change);
        let now = self.phone_of(slot);
        if now == before[0] {
            return;
        }
        let others: Vec<_> =
            before.iter().flat_map(|phone| self.phones.others(phone.as_ref(), slot)).collect();
        for phone in before.iter().flatten() {
            self.phones.remove(phone, slot);
        }
        let [last, left] = before;
        let left = left.or(last.filter(|_| stays));
        let left = left.filter(|left| now.as_ref().is_none_or(|now| !is_same(now, left)));
        self.agents.get_mut(slot).left_phone = left.map(Box::new);
        self.list_phones(slot);
        if self.goes_by(4) {
            for other in others {
                self.touch(other);
            }
            self.touch(slot);
        }
    }

    /// Whether the phone of an agent was rung for a call that is not over.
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

    /// Agents who share a phone with this one, in no order that means anything.
    fn sharers(&self, slot: Slot<Agent>) -> Vec<Slot<Agent>> {
        if !self.phones.are_shared() {
            return Vec::new();
        }
        let phones = self.phones_of(slot);
        phones.iter().flat_map(|phone| self.phones.others(phone.as_ref(), slot)).collect()
    }

    /// Whether an agent has a call, or is offered one.
    pub(crate) fn is_at_phone(&self, slot: Slot<Agent>) -> bool {
        self.agents.get(slot).work.iter().any(|contact| {
            let contact = self.contacts.get(*contact);
            contact.channel.medium() == Medium::Voice
                && !matches!(contact.stage, Stage::WrapUp { .. })
        })
    }

    /// Whether another agent has a call, or is offered one, at the phone of this one.
    fn is_phone_taken(&self, slot: Slot<Agent>) -> bool {
        let others = self.phones.others(self.phone_of(slot).as_ref(), slot);
        others.iter().any(|other| self.is_at_phone(*other))
    }

    /// Refuses to ring a phone for a listener while an agent has a call there. Whether it is in another call, its connector
    /// knows: the phone of somebody who listens already may ring for what they want to hear now.
    pub(crate) fn check_free(&self, phone: &Phone) -> Result<(), Rejection> {
        let talking =
            self.phones.at(phone).filter(|slot| self.goes_by(4) && self.is_at_phone(*slot));
        match talking.map(|slot| self.agents.get(slot)).min_by_key(|agent| agent.seq) {
            Some(agent) => Err(Rejection::AgentBusy { agent: agent.id().as_str().into() }),
            None => Ok(()),
        }
    }

    /// Notes whether their phone is free for an agent who has changed, and for those who share it.
    pub(crate) fn share_phone(&mut self, slot: Slot<Agent>) {
        let others = self.sharers(slot);
        if self.agents.get(slot).left_phone.is_some()
            && !self.is_at_phone(slot)
            && let Some(left) = self.agents.get_mut(slot).left_phone.take()
        {
            self.phones.remove(&left, slot);
        }
        if !self.goes_by(4) || others.is_empty() && !self.agents.get(slot).phone_taken {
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
                // Before anything else is offered.
                true => {
                    self.stand(agent);
                }
                false => self.touch(agent),
            }
        }
    }

    /// The agent's part in a conversation is over, and the phone is free for whoever shares it.
    pub(crate) fn leaves_phone(&mut self, slot: Slot<Agent>) {
        let has_left = self.agents.get(slot).left_phone.is_some();
        if self.goes_by(4) && (has_left || !self.sharers(slot).is_empty()) {
            self.touch(slot);
        }
    }

    /// A conversation is given up with its contact. If the customer talks on, nobody will say when they hang up.
    pub(crate) fn give_up_talk(&mut self, slot: Slot<Contact>, agent: Slot<Agent>) {
        if self.site_of_connector(&self.contacts.get(slot).ingress).is_some() {
            self.call_back_later(slot, limits::ON_THE_LINE_FOR);
        }
        self.may_talk_on(slot, agent);
    }

    /// A conversation is given up of which nobody has said that it is over: the agent's phone may be in use.
    pub(crate) fn may_talk_on(&mut self, slot: Slot<Contact>, agent: Slot<Agent>) {
        for agent in self.agents_at_phone_of(slot, agent) {
            self.begin_other_call(agent);
        }
    }

    /// Returns the agents whom this conversation keeps from work if it outlives its contact: its agent, and logged-in agents
    /// who share the phone. Empty if no connector would report the end of the call.
    pub(super) fn agents_at_phone_of(
        &self,
        slot: Slot<Contact>,
        agent: Slot<Agent>,
    ) -> Vec<Slot<Agent>> {
        let contact = self.contacts.get(slot);
        let is_carried = contact.channel.medium() == Medium::Voice
            && !contact.asks_outside()
            && self.site_of_connector(&contact.ingress).is_some();
        if !self.goes_by(4) || !is_carried || !self.has_connector_at_phone(agent) {
            return Vec::new();
        }
        let mut others = self.sharers(agent);
        // Of who comes to the phone later, its connector says whether it is in use.
        others.retain(|other| self.agents.get(*other).session.is_some());
        others.sort_by_key(|other| self.agents.get(*other).seq);
        others.insert(0, agent);
        others
    }

    /// Whether a connector says of an agent's phone when it is free. One that is gone does so when it is back, and until then
    /// the agent's word counts.
    fn has_connector_at_phone(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        if agent.rings().is_some_and(Phone::is_outside) {
            return true; // The one that called it.
        }
        let works_at = || agent.session.map(|session| self.sites.get(session.site).id());
        let Some(site) = agent.rings().map(|phone| &phone.site).or_else(works_at) else {
            return false;
        };
        self.connectors().chain(self.gone_connectors()).any(|(_, there)| there == site)
    }
}
