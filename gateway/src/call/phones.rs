//! Phones in a call, for whoever else would ring them.

use super::customer::{By, Customer};
use super::leg::{Leg, Place, Stage};
use super::{Awaits, Call, Standing};
use crate::numbers::is_customers;

impl Call {
    /// Agents' phones in a conversation that the cluster has given up: of each the line, the phone and
    /// the agent.
    pub fn given_up(&self) -> Vec<[String; 3]> {
        let legs = self.legs().filter(|_| self.standing == Standing::GivenUp);
        legs.map(|leg| [&leg.channel, &leg.endpoint, &leg.agent].map(String::clone)).collect()
    }

    /// Whether this line keeps the agent at its phone from work: by a conversation that the cluster
    /// has given up, as a supervisor, or as a caller from within the house.
    pub fn is_other_call(&self, line: &str) -> bool {
        self.standing == Standing::GivenUp && self.legs().any(|leg| leg.channel == line)
            || self.listens(line)
            || self.has_line(line) && self.has_own_line() && !is_customers(&self.arrival.number)
    }

    /// Whether the cluster knows by this call's contact that its customer is on this line, or is being called by it.
    pub fn stands_for(&self, line: &str) -> bool {
        self.standing != Standing::GivenUp && self.customer.channel() == Some(line)
    }

    /// Whether the caller is on the line that arrived.
    fn has_own_line(&self) -> bool {
        matches!(self.customer, Customer::Here { by: By::Calling, .. })
    }

    /// The lines by which a phone of this city rings, or is about to: of each the contact and the offer.
    pub fn ringing(&self, phone: &str) -> impl Iterator<Item = (&str, &str, u64)> {
        let is_at = move |leg: &Leg| leg.place == Place::Here && leg.endpoint == phone;
        let offers = self.offers().filter(move |(_, leg)| is_at(leg) && leg.stage <= Stage::Rings);
        offers.map(|(contact, leg)| (leg.channel.as_str(), contact, leg.token))
    }

    /// Whether this phone is in a conversation here that the cluster has given up, or may have.
    pub fn may_talk_at(&self, phone: &str) -> bool {
        self.may_talk(|leg| leg.endpoint == phone)
    }

    /// The same for an agent at a phone of another city, whose name the line does not have.
    pub fn may_talk_afar(&self, agent: &str) -> bool {
        self.may_talk(|leg| leg.place == Place::Far && leg.agent == agent)
    }

    fn may_talk(&self, is_theirs: impl Fn(&Leg) -> bool) -> bool {
        let is_in_doubt = self.standing == Standing::GivenUp || self.awaits != Awaits::Nothing;
        is_in_doubt && self.legs().any(|leg| leg.was_connected() && is_theirs(leg))
    }

    /// The phone of this city at which an agent has the customer, as far as is known.
    pub fn agents_phone(&self) -> Option<&str> {
        let leg = self.leg.as_ref().filter(|leg| leg.place == Place::Here)?;
        self.talks_at(&leg.endpoint).map(|_| leg.endpoint.as_str())
    }

    /// The agent who has the customer, and the offer.
    pub fn agent(&self) -> Option<(&str, u64)> {
        self.leg.as_ref().map(|leg| (leg.agent.as_str(), leg.token))
    }

    /// Whether an agent has a line of this call, or this phone.
    pub fn is_with(&self, agent: &str, phone: &str) -> bool {
        self.legs().any(|leg| leg.agent == agent) || self.is_at(phone)
    }

    /// Whether this agent is on the line already, and gets the customer without a phone that rings.
    pub fn has_spare(&self, agent: &str) -> bool {
        self.spare.as_ref().is_some_and(|spare| spare.agent == agent)
    }

    /// Whether this phone has a line of this call, other than to listen.
    pub fn is_at(&self, phone: &str) -> bool {
        self.legs().any(|leg| leg.endpoint == phone) || self.calls_from(phone)
    }

    /// Whether this phone has called, and its line is still there.
    pub fn calls_from(&self, phone: &str) -> bool {
        self.is_from(phone) && self.has_own_line()
    }

    /// The cluster is away. It may have given up the contact when it is back.
    pub fn lost_cluster(&mut self) {
        if self.awaits == Awaits::Nothing {
            self.awaits = Awaits::Verdict;
        }
    }
}
