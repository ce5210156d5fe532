//! Busy checks: customers who must not be called, and phones that must not be rung.

use acd::channel::{Channel, Medium};
use acd::config::{Phone, PhoneName, PhoneNumber};
use acd::event::OfferEnd;
use acd::ids::{AgentId, ContactId, SiteId};
use acd::limits;
use acd::rejection::Rejection;
use acd::time::Millis;

use super::Model;
use super::things::{Contact, Stage};

/// Returns the identity of a phone. An external number is the same phone from every site.
pub fn line(phone: Phone) -> (PhoneName, Option<SiteId>) {
    match phone.name.as_str().starts_with('+') {
        true => (phone.name, None),
        false => (phone.name, Some(phone.site)),
    }
}

fn names(contact: &Contact) -> Vec<String> {
    let Contact { channel, attributes, .. } = contact;
    if channel.medium() != Medium::Voice || contact.consult_of.is_some() {
        return Vec::new();
    }
    let mut names = acd::record::customers(*channel, attributes);
    // The callback number may differ from the originating number.
    if let Some(number) = attributes.value("callback").filter(|_| *channel == Channel::Callback) {
        let is_id = |name: &String| {
            attributes.items(|item| item == "customer").any(|(_, value)| value == name)
        };
        names.retain(|name| *name == number || is_id(name));
    }
    names
}

/// Returns whether the customer is waiting or talking on a call, or is being dialled.
fn is_on_the_line(contact: &Contact) -> bool {
    let is_over = matches!(contact.stage, Stage::WrapUp { .. });
    contact.stage == Stage::Accepted || contact.waits_as() != Channel::Callback && !is_over
}

fn is_to_be_called(contact: &Contact) -> bool {
    contact.waits_as() == Channel::Callback
}

impl Model {
    fn others(&self, id: &ContactId) -> Vec<&Contact> {
        let own = names(self.c(id));
        let is_same = |c: &&Contact| c.id != *id && names(c).iter().any(|name| own.contains(name));
        self.contacts.values().filter(is_same).collect()
    }

    fn is_on_another_line(&self, id: &ContactId) -> bool {
        let own = names(self.c(id));
        self.open_lines.keys().any(|(number, _)| own.contains(number))
            || self.others(id).into_iter().any(|c| {
                let called_until = c.callback.unwrap_or_default().called_until;
                is_on_the_line(c) || c.stage == Stage::Offered || self.attended() < called_until
            })
    }

    /// Holds back a callback, instead of offering it, if its customer is on another call.
    pub fn waits_for_line(&mut self, id: &ContactId) -> bool {
        let is_called = self.version >= 4 && is_to_be_called(self.c(id));
        let waits = is_called && self.is_on_another_line(id);
        if waits {
            self.hold_back(id);
        }
        waits
    }

    fn hold_back(&mut self, id: &ContactId) {
        self.cm(id).callback.get_or_insert_default().held = true;
        let own = names(self.c(id));
        let after = match self.open_lines.keys().any(|(number, _)| own.contains(number)) {
            true => limits::OPEN_LINE_FOR,
            false => limits::ON_THE_LINE_FOR,
        };
        self.schedule(id, self.now.plus(after));
    }

    /// Releases held callbacks whenever their customer may have hung up.
    pub fn call_held(&mut self, customer: &Contact) {
        if self.version < 4 {
            return;
        }
        self.call_held_of(&names(customer), Some(&customer.id));
    }

    fn call_held_of(&mut self, known: &[String], but: Option<&ContactId>) {
        let is_due = |c: &Contact| {
            let is_held = c.callback.is_some_and(|callback| callback.held);
            matches!(c.stage, Stage::Scheduled { .. })
                && is_held
                && Some(&c.id) != but
                && names(c).iter().any(|name| known.contains(name))
                && !self.is_on_another_line(&c.id)
        };
        for id in self.pick(is_due, Contact::place) {
            self.review_held(&id);
        }
    }

    pub fn may_have_hung_up(&mut self, id: &ContactId) {
        let customer = self.c(id).clone();
        self.call_held(&customer);
    }

    /// Holds back the callbacks of a customer who has just come on the line.
    pub fn comes_on_line(&mut self, id: &ContactId) {
        if self.version < 4 || !is_on_the_line(self.c(id)) {
            return;
        }
        let others: Vec<ContactId> = self.others(id).into_iter().map(|c| c.id.clone()).collect();
        self.do_not_call(&others);
    }

    pub fn note_line(&mut self, contact: ContactId, number: String, stays: bool) {
        if !stays {
            self.open_lines.remove(&(number.clone(), contact));
            return self.call_held_of(&[number], None);
        }
        let theirs = self.pick(|c| names(c).contains(&number), Contact::place);
        self.open_lines.insert((number, contact), self.attended().plus(limits::OPEN_LINE_FOR));
        self.do_not_call(&theirs);
    }

    fn do_not_call(&mut self, others: &[ContactId]) {
        let is_called = |c: &Contact| {
            others.contains(&c.id)
                && c.is_before_answer()
                && is_to_be_called(c)
                && !self.is_gone(&c.ingress)
        };
        for other in self.pick(is_called, Contact::place) {
            if let Some(callback) = &mut self.cm(&other).callback {
                callback.called_until = Default::default();
            }
            self.end_offer(&other, OfferEnd::Withdrawn);
            self.hold_back(&other);
        }
    }

    /// Delays a customer's callbacks when the hang-up will not be reported.
    pub fn call_back_later(&mut self, id: &ContactId, after: Millis) {
        if self.version < 4 {
            return;
        }
        let soonest = self.now.plus(after);
        let others: Vec<ContactId> = self.others(id).into_iter().map(|c| c.id.clone()).collect();
        let is_too_soon = |c: &Contact| match c.stage {
            Stage::Queued => true,
            Stage::Scheduled { until } => {
                until < soonest || c.callback.is_some_and(|callback| callback.held)
            }
            _ => false,
        };
        let is_meant = |c: &Contact| others.contains(&c.id) && is_to_be_called(c) && is_too_soon(c);
        for other in self.pick(is_meant, Contact::place) {
            if let Some(callback) = &mut self.cm(&other).callback {
                callback.held = false;
            }
            self.schedule(&other, soonest);
        }
    }

    pub fn line_is_free(&self, number: &PhoneNumber) -> Result<(), Rejection> {
        let number = number.as_str().to_owned();
        let is_there = |c: &&Contact| {
            names(c).contains(&number) && is_on_the_line(c) && !self.is_gone(&c.ingress)
        };
        let there = self.contacts.values().filter(is_there).min_by_key(|c| c.seq);
        let open = self.open_lines.keys().find(|(known, _)| *known == number).map(|(_, id)| id);
        match there.filter(|_| self.version >= 4).map(|contact| &contact.id).or(open) {
            Some(contact) => Err(Rejection::CustomerBusy { contact: contact.clone() }),
            None => Ok(()),
        }
    }

    /// Returns whether another agent has a call on this agent's phone.
    pub fn is_phone_taken(&self, id: &AgentId) -> bool {
        self.version >= 4
            && self.contacts.values().any(|contact| {
                let is_over = matches!(contact.stage, Stage::WrapUp { .. });
                let with = contact.with.as_ref().filter(|_| !is_over);
                contact.channel.medium() == Medium::Voice
                    && with.is_some_and(|with| self.share_phone(&with.agent, id))
            })
    }

    /// Returns whether `one` may have a call on the phone of `other`.
    fn share_phone(&self, one: &AgentId, other: &AgentId) -> bool {
        let phone = self.own_phone(other).map(line);
        one != other && phone.is_some_and(|phone| self.lines_of(one).contains(&phone))
    }

    /// Returns the phones on which an agent may have a call.
    fn lines_of(&self, id: &AgentId) -> Vec<(PhoneName, Option<SiteId>)> {
        let left = self.agents[id].left_phone.clone();
        self.own_phone(id).into_iter().chain(left).map(line).collect()
    }

    /// Releases the previous phones of agents who no longer have a call.
    pub fn free_phones_left(&mut self) {
        for id in self.agents_by_seq() {
            if !self.has_call(&id) {
                self.am(&id).left_phone = None;
            }
        }
    }

    /// Returns whether an agent has a call or a call offer.
    fn has_call(&self, id: &AgentId) -> bool {
        self.work_of(id).iter().map(|contact| self.c(contact)).any(|contact| {
            contact.channel.medium() == Medium::Voice
                && !matches!(contact.stage, Stage::WrapUp { .. })
        })
    }

    /// Rejects monitoring at a phone on which an agent has a call.
    pub fn check_free(&self, phone: &Phone) -> Result<(), Rejection> {
        let there = |id: &&AgentId| self.lines_of(id).contains(&line(phone.clone()));
        let busy = self.agents.keys().filter(there).filter(|id| self.has_call(id));
        match busy.min_by_key(|id| self.agents[*id].seq).filter(|_| self.version >= 4) {
            Some(id) => Err(Rejection::AgentBusy { agent: id.as_str().into() }),
            None => Ok(()),
        }
    }

    /// Returns whether the phone may have rung for an offer. It has not if its connector reports
    /// another call.
    pub fn was_rung(&self, id: &AgentId) -> bool {
        let agent = &self.agents[id];
        self.version < 4 || !agent.phone_in_use || agent.pending.is_none()
    }

    /// Returns whether a connector of `site` has ever attached.
    fn had_connector(&self, site: &SiteId) -> bool {
        self.ingresses.keys().any(|name| self.connectors_city(name).as_ref() == Some(site))
    }

    /// Handles a conversation that is given up but may still be in progress.
    pub fn may_talk_on(&mut self, id: &ContactId) {
        let contact = self.c(id).clone();
        let agent = contact.with.clone().expect("an agent").agent;
        let session = self.agents[&agent].session.as_ref().map(|session| session.site.clone());
        let site = self.phone_of(&agent).map(|phone| phone.site).or(session);
        let is_outside =
            self.phone_of(&agent).is_some_and(|phone| phone.name.as_str().starts_with('+'));
        let has_connector = site.is_some_and(|site| self.had_connector(&site));
        let is_call = contact.channel.medium() == Medium::Voice && !contact.asks_outside();
        if self.version < 4 || !is_call || self.connectors_city(&contact.ingress).is_none() {
            return;
        }
        self.call_back_later(id, limits::ON_THE_LINE_FOR);
        if !(is_outside || has_connector) {
            return;
        }
        self.phone_in_use(&agent, true).expect("an agent");
        let lines = self.lines_of(&agent);
        let shares = |other: &&AgentId| {
            **other != agent
                && self.agents[*other].session.is_some()
                && self.lines_of(other).iter().any(|line| lines.contains(line))
        };
        let mut others: Vec<AgentId> = self.agents.keys().filter(shares).cloned().collect();
        others.sort_by_key(|other| self.agents[other].seq);
        for other in others {
            self.phone_in_use(&other, true).expect("an agent");
        }
    }
}
