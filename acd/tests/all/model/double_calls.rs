//! Busy checks: customers who must not be called, and phones that must not be rung.

use acd::channel::{Channel, Medium};
use acd::config::{Phone, PhoneName, PhoneNumber};
use acd::event::OfferEnd;
use acd::ids::{AgentId, ContactId, SiteId};
use acd::limits;
use acd::record::Outcome;
use acd::rejection::Rejection;
use acd::time::Millis;

use super::Model;
use super::entities::{Contact, Stage};

/// Returns the key by which phones are compared. It omits the site for an external number, which is
/// the same phone from every site.
pub fn phone_key(phone: Phone) -> (PhoneName, Option<SiteId>) {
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

/// Returns whether `contact` occupies its customer's phone: the customer is waiting, talking or
/// being dialled.
fn is_on_call(contact: &Contact) -> bool {
    let is_over = matches!(contact.stage, Stage::WrapUp { .. });
    contact.stage == Stage::Accepted || contact.queueing_channel() != Channel::Callback && !is_over
}

fn is_pending_callback(contact: &Contact) -> bool {
    contact.queueing_channel() == Channel::Callback
}

impl Model {
    fn other_calls(&self, id: &ContactId) -> Vec<&Contact> {
        let own = names(self.c(id));
        let is_same = |c: &&Contact| c.id != *id && names(c).iter().any(|name| own.contains(name));
        self.contacts.values().filter(is_same).collect()
    }

    pub fn note_new_callback(&mut self, id: &ContactId) {
        if self.feature_level >= 6 && self.c(id).channel == Channel::Callback {
            self.new_callbacks.push(id.clone());
        }
    }

    /// Leaves one pending callback for the number and queue of each new callback.
    pub fn withdraw_duplicate_callbacks(&mut self) {
        let key = |c: &Contact| {
            let number = c.attributes.value("callback").or_else(|| c.attributes.value("from"))?;
            let number = acd::customer_id::plain(&number).into_owned();
            (is_pending_callback(c) && !c.is_live()).then(|| (c.queue.clone(), number))
        };
        let is_dialled = |c: &Contact| c.callback.unwrap_or_default().called_until.0 > 0;
        let is_due = |c: &Contact| {
            !matches!(c.stage, Stage::Scheduled { .. }) || c.callback.unwrap_or_default().held
        };
        for id in std::mem::take(&mut self.new_callbacks) {
            while let Some(new) =
                self.contacts.get(&id).filter(|c| key(c).is_some() && !is_dialled(c))
            {
                let mut others = self.other_calls(&id);
                others.retain(|old| key(old) == key(new) && (is_due(new) || !is_dialled(old)));
                let Some(old) = others.into_iter().min_by_key(|old| old.seq) else { break };
                let is_ahead =
                    is_due(old) && is_due(new) && old.queue_position() < new.queue_position();
                let duplicate =
                    if is_ahead || is_dialled(old) { id.clone() } else { old.id.clone() };
                self.close_before_answer(&duplicate, Outcome::Discarded, OfferEnd::Withdrawn);
            }
        }
    }

    fn is_on_another_call(&self, id: &ContactId) -> bool {
        let own = names(self.c(id));
        self.call_leases.keys().any(|(number, _)| own.contains(number))
            || self.other_calls(id).into_iter().any(|c| {
                let called_until = c.callback.unwrap_or_default().called_until;
                is_on_call(c) || c.stage == Stage::Offered || self.attended() < called_until
            })
    }

    /// Defers the pending callback `id` if its customer is currently on a different call, and
    /// returns whether it was deferred.
    pub fn hold_if_on_call(&mut self, id: &ContactId) -> bool {
        let is_called = self.feature_level >= 4 && is_pending_callback(self.c(id));
        let waits = is_called && self.is_on_another_call(id);
        if waits {
            self.hold_callback(id);
        }
        waits
    }

    fn hold_callback(&mut self, id: &ContactId) {
        self.cm(id).callback.get_or_insert_default().held = true;
        let own = names(self.c(id));
        let after = match self.call_leases.keys().any(|(number, _)| own.contains(number)) {
            true => limits::OPEN_LINE_FOR,
            false => limits::ON_THE_LINE_FOR,
        };
        self.schedule(id, self.now.plus(after));
    }

    /// Resumes the callbacks that were deferred because their customer was on the call `customer`.
    /// Called whenever that call may have ended.
    pub fn release_callbacks(&mut self, customer: &Contact) {
        if self.feature_level < 4 {
            return;
        }
        self.release_callbacks_of(&names(customer), Some(&customer.id));
    }

    fn release_callbacks_of(&mut self, customer: &[String], except: Option<&ContactId>) {
        let is_due = |c: &Contact| {
            let is_held = c.callback.is_some_and(|callback| callback.held);
            matches!(c.stage, Stage::Scheduled { .. })
                && is_held
                && Some(&c.id) != except
                && names(c).iter().any(|name| customer.contains(name))
                && !self.is_on_another_call(&c.id)
        };
        for id in self.select_contacts(is_due, Contact::queue_position) {
            self.review_held(&id);
        }
    }

    pub fn on_possible_hang_up(&mut self, id: &ContactId) {
        let customer = self.c(id).clone();
        self.release_callbacks(&customer);
    }

    /// Defers the pending callbacks to the customer who has just been connected on contact `id`, so
    /// that the customer is not dialled during that call.
    pub fn on_customer_connected(&mut self, id: &ContactId) {
        if self.feature_level < 4 || !is_on_call(self.c(id)) {
            return;
        }
        let others: Vec<ContactId> =
            self.other_calls(id).into_iter().map(|c| c.id.clone()).collect();
        self.hold_callbacks(&others);
    }

    pub fn update_call_lease(&mut self, contact: ContactId, number: String, connected: bool) {
        if !connected {
            self.call_leases.remove(&(number.clone(), contact));
            return self.release_callbacks_of(&[number], None);
        }
        let customer_calls =
            self.select_contacts(|c| names(c).contains(&number), Contact::queue_position);
        self.call_leases.insert((number, contact), self.attended().plus(limits::OPEN_LINE_FOR));
        self.hold_callbacks(&customer_calls);
    }

    fn hold_callbacks(&mut self, others: &[ContactId]) {
        let is_called = |c: &Contact| {
            others.contains(&c.id)
                && c.is_before_answer()
                && is_pending_callback(c)
                && !self.is_ingress_lost(&c.ingress)
        };
        for other in self.select_contacts(is_called, Contact::queue_position) {
            if let Some(callback) = &mut self.cm(&other).callback {
                callback.called_until = Default::default();
            }
            self.end_offer(&other, OfferEnd::Withdrawn);
            self.hold_callback(&other);
        }
    }

    /// Postpones the pending callbacks to the customer of contact `id` until at least `after` from
    /// now. Used when the end of that contact's call will not be reported.
    pub fn delay_callbacks(&mut self, id: &ContactId, after: Millis) {
        if self.feature_level < 4 {
            return;
        }
        let soonest = self.now.plus(after);
        let others: Vec<ContactId> =
            self.other_calls(id).into_iter().map(|c| c.id.clone()).collect();
        let is_too_soon = |c: &Contact| match c.stage {
            Stage::Queued => true,
            Stage::Scheduled { until } => {
                until < soonest || c.callback.is_some_and(|callback| callback.held)
            }
            _ => false,
        };
        let is_target =
            |c: &Contact| others.contains(&c.id) && is_pending_callback(c) && is_too_soon(c);
        for other in self.select_contacts(is_target, Contact::queue_position) {
            if let Some(callback) = &mut self.cm(&other).callback {
                callback.held = false;
            }
            self.schedule(&other, soonest);
        }
    }

    pub fn check_number_free(&self, number: &PhoneNumber) -> Result<(), Rejection> {
        let number = number.as_str().to_owned();
        let is_match = |c: &&Contact| {
            names(c).contains(&number) && is_on_call(c) && !self.is_ingress_lost(&c.ingress)
        };
        let matching = self.contacts.values().filter(is_match).min_by_key(|c| c.seq);
        let open =
            self.call_leases.keys().find(|(customer, _)| *customer == number).map(|(_, id)| id);
        match matching.filter(|_| self.feature_level >= 4).map(|contact| &contact.id).or(open) {
            Some(contact) => Err(Rejection::CustomerBusy { contact: contact.clone() }),
            None => Ok(()),
        }
    }

    /// Returns whether the phone of agent `id` is occupied by a call of another agent who shares
    /// it.
    pub fn is_phone_taken(&self, id: &AgentId) -> bool {
        self.feature_level >= 4
            && self.contacts.values().any(|contact| {
                let is_over = matches!(contact.stage, Stage::WrapUp { .. });
                let with = contact.with.as_ref().filter(|_| !is_over);
                contact.channel.medium() == Medium::Voice
                    && with.is_some_and(|with| self.shares_phone(&with.agent, id))
            })
    }

    /// Returns whether `agent` is a different agent from `other` and may be using `other`'s phone,
    /// as either the current or the previous phone.
    fn shares_phone(&self, agent: &AgentId, other: &AgentId) -> bool {
        let phone = self.own_phone(other).map(phone_key);
        agent != other && phone.is_some_and(|phone| self.phones_of(agent).contains(&phone))
    }

    /// Returns the phones on which an agent may have a call: the current phone, and the previous
    /// one if the agent changed phones during a call.
    fn phones_of(&self, id: &AgentId) -> Vec<(PhoneName, Option<SiteId>)> {
        let left = self.agents[id].previous_phone.clone();
        self.own_phone(id).into_iter().chain(left).map(phone_key).collect()
    }

    /// For each agent who changed phones during a call and no longer has a call, forgets the
    /// previous phone.
    pub fn release_previous_phones(&mut self) {
        for id in self.agents_by_seq() {
            if !self.has_call(&id) {
                self.am(&id).previous_phone = None;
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

    /// Rejects a request to monitor a call on `phone` if an agent has a call on that phone.
    pub fn check_free(&self, phone: &Phone) -> Result<(), Rejection> {
        let matching = |id: &&AgentId| self.phones_of(id).contains(&phone_key(phone.clone()));
        let busy = self.agents.keys().filter(matching).filter(|id| self.has_call(id));
        match busy.min_by_key(|id| self.agents[*id].seq).filter(|_| self.feature_level >= 4) {
            Some(id) => Err(Rejection::AgentBusy { agent: id.as_str().into() }),
            None => Ok(()),
        }
    }

    /// Returns whether the agent's phone may have rung for an offer. It cannot have if the PBX
    /// connector has reported it busy with a call that the cluster is not tracking.
    pub fn was_rung(&self, id: &AgentId) -> bool {
        let agent = &self.agents[id];
        self.feature_level < 4 || !agent.phone_in_use || agent.pending.is_none()
    }

    /// Returns whether a PBX connector at `site` has ever connected to the cluster.
    pub fn had_connector(&self, site: &SiteId) -> bool {
        self.ingresses.keys().any(|name| self.connector_site(name).as_ref() == Some(site))
    }

    /// Handles a call that the cluster has stopped tracking but that may still be in progress.
    /// Postpones callbacks to its customer, and marks the agent's phone as in use if it is external
    /// or its site has had a connector.
    pub fn on_conversation_lost(&mut self, id: &ContactId) {
        let contact = self.c(id).clone();
        let agent = contact.with.clone().expect("an agent").agent;
        let session = self.agents[&agent].session.as_ref().map(|session| session.site.clone());
        let site = self.phone_of(&agent).map(|phone| phone.site).or(session);
        let is_outside =
            self.phone_of(&agent).is_some_and(|phone| phone.name.as_str().starts_with('+'));
        let has_connector = site.is_some_and(|site| self.had_connector(&site));
        let is_call =
            contact.channel.medium() == Medium::Voice && !contact.is_external_consultation();
        if self.feature_level < 4 || !is_call || self.connector_site(&contact.ingress).is_none() {
            return;
        }
        self.delay_callbacks(id, limits::ON_THE_LINE_FOR);
        if !(is_outside || has_connector) {
            return;
        }
        self.set_phone_in_use(&agent, true).expect("an agent");
        let lines = self.phones_of(&agent);
        let shares = |other: &&AgentId| {
            **other != agent
                && self.agents[*other].session.is_some()
                && self.phones_of(other).iter().any(|line| lines.contains(line))
        };
        let mut others: Vec<AgentId> = self.agents.keys().filter(shares).cloned().collect();
        others.sort_by_key(|other| self.agents[other].seq);
        for other in others {
            self.set_phone_in_use(&other, true).expect("an agent");
        }
    }
}
