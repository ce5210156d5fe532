//! Queries about which phones a call occupies, used before ringing them for other calls.

use super::customer::{By, Customer};
use super::leg::{Leg, Place, Stage};
use super::{Call, PendingConfirmation, Standing};
use crate::numbers::is_customers;

impl Call {
    /// Returns the channel, phone and agent of each leg, if the cluster has given up on this
    /// conversation.
    pub fn given_up(&self) -> Vec<[String; 3]> {
        let legs = self.legs().filter(|_| self.standing == Standing::Untracked);
        legs.map(|leg| [&leg.channel, &leg.endpoint, &leg.agent].map(String::clone)).collect()
    }

    /// Returns whether `line` keeps its phone's agent busy outside the cluster's knowledge: in a
    /// conversation that the cluster has given up on, as a supervisor, or as an internal caller.
    pub fn is_other_call(&self, line: &str) -> bool {
        self.standing == Standing::Untracked && self.legs().any(|leg| leg.channel == line)
            || self.listens(line)
            || self.has_line(line)
                && self.has_original_channel()
                && !is_customers(&self.arrival.number)
    }

    /// Returns whether the cluster knows, through this contact, that the customer is on `line` or
    /// being dialled on it.
    pub fn is_customer_channel(&self, line: &str) -> bool {
        self.standing != Standing::Untracked && self.customer.channel() == Some(line)
    }

    /// Returns whether the caller is still on the channel that arrived.
    fn has_original_channel(&self) -> bool {
        matches!(self.customer, Customer::Here { by: By::Calling, .. })
    }

    /// Returns the channel, contact and offer token of each leg that is ringing, or about to ring,
    /// a phone at this site.
    pub fn ringing(&self, phone: &str) -> impl Iterator<Item = (&str, &str, u64)> {
        let is_at = move |leg: &Leg| leg.place == Place::Here && leg.endpoint == phone;
        let offers = self.offers().filter(move |(_, leg)| is_at(leg) && leg.stage <= Stage::Rings);
        offers.map(|(contact, leg)| (leg.channel.as_str(), contact, leg.token))
    }

    /// Returns whether `phone` is in a conversation that the cluster has, or may have, given up on.
    pub fn is_untracked_at_phone(&self, phone: &str) -> bool {
        self.has_untracked_conversation(|leg| leg.endpoint == phone)
    }

    /// Like `is_untracked_at_phone`, for an agent at another site, where the leg does not carry the phone's
    /// name.
    pub fn is_untracked_remote(&self, agent: &str) -> bool {
        self.has_untracked_conversation(|leg| leg.place == Place::Far && leg.agent == agent)
    }

    fn has_untracked_conversation(&self, is_theirs: impl Fn(&Leg) -> bool) -> bool {
        let is_in_doubt =
            self.standing == Standing::Untracked || self.awaits != PendingConfirmation::Nothing;
        is_in_doubt && self.legs().any(|leg| leg.was_connected() && is_theirs(leg))
    }

    /// Returns the local phone on which the agent is talking to the customer, if known.
    pub fn agents_phone(&self) -> Option<&str> {
        let leg = self.leg.as_ref().filter(|leg| leg.place == Place::Here)?;
        self.talks_at(&leg.endpoint).map(|_| leg.endpoint.as_str())
    }

    /// Returns the current agent and offer token.
    pub fn agent(&self) -> Option<(&str, u64)> {
        self.leg.as_ref().map(|leg| (leg.agent.as_str(), leg.token))
    }

    /// Returns whether `agent` or `phone` has a leg in this call.
    pub fn is_with(&self, agent: &str, phone: &str) -> bool {
        self.legs().any(|leg| leg.agent == agent) || self.is_at(phone)
    }

    /// Returns whether `agent` is already on the line, and can get the customer without being rung.
    pub fn has_spare_leg(&self, agent: &str) -> bool {
        self.spare.as_ref().is_some_and(|spare| spare.agent == agent)
    }

    /// Returns whether `phone` has a channel in this call, other than for monitoring.
    pub fn is_at(&self, phone: &str) -> bool {
        self.legs().any(|leg| leg.endpoint == phone) || self.calls_from(phone)
    }

    /// Returns whether `phone` originated this call and is still on the line.
    pub fn calls_from(&self, phone: &str) -> bool {
        self.is_from_endpoint(phone) && self.has_original_channel()
    }

    /// Records that the cluster is unreachable, and may have given up on the contact by the time it
    /// returns.
    pub fn lost_cluster(&mut self) {
        if self.awaits == PendingConfirmation::Nothing {
            self.awaits = PendingConfirmation::Verdict;
        }
    }
}
