//! Callbacks: the agent's phone is picked up first, then the customer's rings.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, RequestCallback, WithdrawCallback};

use super::customer::{By, Customer};
use super::leg::Agreed;
use super::outgoing::shown;
use super::there::Sound;
use super::{Act, Asked, Call, Course};
use crate::ari::Request;
use crate::ari::cause::ANSWERED_ELSEWHERE;
use crate::numbers::is_customers;

impl Call {
    /// Handles a key that a caller or an agent pressed.
    pub fn key(&mut self, channel: &str, key: &str, lasts: Duration) {
        if self.leg.as_ref().is_some_and(|leg| leg.channel == channel) {
            return self.agent_presses(key, lasts);
        }
        let asks = self.shared.config.waiting.callback_key.as_deref() == Some(key);
        if asks && self.has_line(channel) && self.is_unanswered() && self.can_be_called() {
            let contact = self.contact.clone();
            self.tell(Command::RequestCallback(RequestCallback { contact, not_before_ms: None }));
        }
    }

    /// Whether the customer is in the queue and talks to nobody. An agent's phone may ring.
    pub(super) fn is_unanswered(&self) -> bool {
        self.standing.is_in() && self.line().is_some() && self.talks_by().is_none()
    }

    /// Whether announcements offer a callback: there is a key for it, it is possible, and the queue
    /// has not refused it.
    pub(super) fn offers_callback(&self) -> bool {
        let has_key = self.shared.config.waiting.callback_key.is_some();
        has_key && self.can_be_called() && self.no_callback.as_ref() != Some(&self.arrival.queue)
    }

    /// Whether there is a number and a line to call the customer.
    pub(super) fn can_be_called(&self) -> bool {
        let number = self.arrival.call_back_at();
        is_customers(number) && self.shared.config.phones.outside(number).is_some()
    }

    /// The customer gets a callback and keeps the place in the queue. This call ends.
    pub(super) fn becomes_callback(&mut self) {
        if self.course == Course::Waits {
            self.course = Course::Callback;
        }
        self.drop_leg(ANSWERED_ELSEWHERE);
        if self.line().is_some() && !self.customer.was_called() && !self.can_be_called() {
            // The queue accepts the customer only as a callback, and no line could call them.
            let contact = self.contact.clone();
            self.tell(Command::WithdrawCallback(WithdrawCallback { contact }));
            return self.let_go("closed");
        }
        self.let_go("callback");
    }

    /// Whether the customer is off the line and waits for a callback.
    pub fn is_to_be_called(&self) -> bool {
        self.course != Course::Waits && self.customer == Customer::Away
    }

    /// The offer by which the customer is being called back. None: nobody does so.
    pub fn calls_back_by(&self) -> Option<u64> {
        self.leg.as_ref().filter(|_| self.course.is_callback()).map(|leg| leg.token)
    }

    /// Whether a callback is due and this city has no outside line. Another city had the callback
    /// before.
    pub(super) fn lacks_way_out(&self) -> bool {
        let is_callback = self.is_to_be_called() && self.course.is_callback();
        is_callback && self.shared.config.phones.outside.is_none()
    }

    /// Calls a customer who is not on the line for the agent who is ready, as soon as the cluster
    /// confirms the offer. This connector may have been cut off, and another one may have the callback
    /// by now.
    pub(super) fn call_customer(&mut self) {
        let leg = self.leg.as_ref().filter(|leg| leg.is_ready() && self.is_to_be_called());
        let Some(leg) = leg else { return };
        let (agent, token) = (leg.channel.clone(), leg.token);
        let is_known = self.course.is_outgoing() && !self.arrival.call_back_at().is_empty();
        if leg.agreed < Agreed::MayCall && !is_known {
            return self.acts.push(Act::LookUpNumber(token));
        }
        let config = &self.shared.config;
        let number = Some(self.arrival.call_back_at()).filter(|number| self.may_call(number));
        let endpoint = number.and_then(|number| config.phones.outside(number));
        let Some(endpoint) = endpoint else {
            return self.customer_not_called(stored::BridgeFailure::CustomerWrongNumber);
        };
        let channel = format!("qc-{token}-customer");
        // As on a line by which they call: so it is known who is there when the contact is over.
        let who = ("CALLERID(num)", self.arrival.call_back_at().to_owned());
        let mut variables = vec![("QC_CONTACT", self.contact.clone()), who];
        if let Some(shown) = &config.phones.caller_id {
            variables.push(("CONNECTEDLINE(all)", shown.clone()));
        }
        let application = config.asterisk.application.clone();
        let args = format!("customer,{},{}", self.contact, self.arrival.queue);
        let made =
            Request::create(&channel, &endpoint, &application, &args, Some(&agent), &variables);
        self.acts.push(Act::Own(channel.clone()));
        self.ask_and_hear(made, Asked::Customer);
        self.customer = Customer::Called { channel };
        let tone = tone_of(token);
        self.end_sound(&agent, &Sound::Silence);
        self.ask(Request::play(&agent, &tone, &["tone:ring".to_owned()]));
        self.there.line(&agent).sound = Sound::Tone(tone);
    }

    /// The cluster confirms this offer, and names the contact's number. All connectors call the same
    /// one, whatever they have heard of the customer.
    pub fn found_number(&mut self, token: u64, number: Option<String>) {
        let Some(leg) = self.leg.as_mut().filter(|leg| leg.token == token) else { return };
        leg.agreed = Agreed::MayCall;
        if number.is_some() {
            self.arrival.callback = Some(self.number_to_call(number.as_deref()));
        }
        self.call_customer();
    }

    /// The number at which the customer is called, if the cluster names this one.
    pub fn number_to_call(&self, named: Option<&str>) -> String {
        let named = named.map(|number| self.shared.config.numbers.complete(number));
        named.unwrap_or_else(|| self.arrival.call_back_at().to_owned())
    }

    /// The cluster gets this number for a callback, which a CRM may have named. None: it gets none
    /// but the caller's own.
    pub fn learn_number(&mut self, number: Option<String>) {
        self.arrival.callback = number;
    }

    /// Drops the callback: the offer is over, or the cluster does not confirm it.
    pub fn not_to_be_called(&mut self, token: u64) {
        if self.is_to_be_called() && self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            self.customer_not_called(stored::BridgeFailure::NoLine);
        }
    }

    /// Drops the call of this offer, as the customer is on another line. For a callback, that is no attempt.
    pub fn is_on_another_line(&mut self, token: u64) {
        if self.course.is_outgoing() && self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            return self.customer_not_called(stored::BridgeFailure::CustomerBusy);
        }
        self.not_to_be_called(token);
    }

    /// Whether a called-back customer has talked to an agent without the cluster's knowledge. Then
    /// this withdraws the callback, so that nobody calls them again.
    pub(super) fn was_served_unheard(&mut self) -> bool {
        let is_served = self.course == Course::Served;
        if is_served {
            let contact = self.contact.clone();
            self.tell(Command::WithdrawCallback(WithdrawCallback { contact }));
        }
        is_served
    }

    /// The cluster knows that the customer of a callback has talked to an agent.
    pub(super) fn is_known_as_served(&mut self) {
        if self.course == Course::Served {
            self.course = Course::Callback;
        }
    }

    /// The customer picked up.
    pub(super) fn customer_is_called(&mut self) {
        if let Customer::Called { channel } = &self.customer {
            self.customer = Customer::Here { channel: channel.clone(), by: By::Called };
        }
    }

    /// The customer cannot be reached.
    pub(super) fn customer_not_called(&mut self, why: stored::BridgeFailure) {
        self.customer = Customer::Away;
        if let Some(leg) = self.leg.take() {
            let contact = self.contact.clone();
            self.tell_failure(&contact, leg.token, why);
            self.hang_up_leg(leg, shown(why));
        }
    }
}

/// The id of the tone that an agent hears while the customer's telephone rings. A restarted
/// connector finds the tone by it.
pub(super) fn tone_of(token: u64) -> String {
    format!("qc-{token}-tone")
}
