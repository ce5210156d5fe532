//! Consultations with an external party, and transfers to that party.
//!
//! As with a colleague, the consultation is a separate contact, but it is not offered: the
//! customer's agent dials out and holds both contacts. The consultation ends no later than the
//! agent's part in the customer's contact.

use crate::apply::Outcome;
use crate::apply::contacts::enqueue::NewContact;
use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::channel::{Channel, Medium};
use crate::config::{PhoneNumber, Requirements};
use crate::contact::{Contact, Engagement};
use crate::event::{ContactEvent, OfferEnd};
use crate::ids::ContactId;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, MatchView, named, view};
use crate::table::Slot;
use crate::text::Attributes;

impl Centre {
    /// Starts a consultation between the contact's agent and an external phone number. The calling
    /// function must already have checked that the contact is in conversation and below its limit
    /// on consultations.
    pub(crate) fn consult_external(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        consult: ContactId,
        number: &PhoneNumber,
        fingerprint: u64,
    ) -> Outcome {
        let contact = self.contacts.get(slot);
        if contact.channel.medium() != Medium::Voice || contact.consult_of().is_some() {
            return Err(self.not_customer_call_rejection(slot));
        }
        let agent = self.agents.get(engagement.agent);
        if agent.live_session().is_none() {
            return Err(Rejection::StaleSession { agent: agent.id().as_str().into() });
        }
        if self.is_ingress_detached(&contact.ingress) {
            let site = self.sites.get(contact.site).id().as_str().into();
            return Err(Rejection::NoConnector { site });
        }
        self.check_contact_limit()?;
        let new = NewContact {
            id: consult.clone(),
            channel: Channel::Outgoing,
            priority: contact.priority,
            queue: contact.queue,
            site: contact.site,
            ingress: contact.ingress.clone(),
            requirements: Requirements::default(),
            attributes: Attributes::default().with_prepended(DIALLED_ATTRIBUTE, number.as_str())?,
            fingerprint,
            effective_arrival: contact.effective,
            consult_of: Some(contact.id.clone()),
        };
        self.contacts.get_mut(slot).details_mut().consults.push(consult.clone());
        self.emit_contact_event(slot, ContactEvent::ConsultStarted { consult });
        let (second, reply) = self.create_contact(new);
        let reason = named(engagement.agent, second, view!(self));
        self.offer(second, AgentSelection { agent: engagement.agent, reason, site_state: None });
        if let Some(engagement) = self.contacts.get(second).stage.engagement() {
            // Accepting never fails.
            let _ = self.accept(second, engagement);
        }
        self.touch(engagement.agent);
        Ok(reply)
    }

    /// Returns the rejection for an operation that requires a customer's voice call but was
    /// requested for another kind of contact, such as a chat or a consultation.
    pub(crate) fn not_customer_call_rejection(&self, slot: Slot<Contact>) -> Rejection {
        let contact = self.contacts.get(slot).id.clone();
        Rejection::WrongState { contact, state: "no customer's call" }
    }

    /// Transfers the customer to the external party in the conference, if any, when the agent
    /// leaves.
    pub(crate) fn transfer_to_external_party(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
    ) {
        let consulted = self.conference_legs(slot).find_map(|second| {
            let second = self.contacts.get(second);
            second.attributes.value(DIALLED_ATTRIBUTE).filter(|_| second.asks_outside())
        });
        if let Some(number) = consulted.and_then(|number| PhoneNumber::new(&number).ok()) {
            self.record_external_transfer(slot, engagement, number);
        }
    }

    /// Ends a contact's external consultations because the consulting agent no longer has the
    /// customer.
    pub(crate) fn end_external_consultations(&mut self, slot: Slot<Contact>) {
        for consult in self.contacts.get(slot).consults().to_vec() {
            if let Some(second) = self.contacts.find(consult.as_str())
                && self.contacts.get(second).asks_outside()
            {
                self.cancel_consultation(second);
            }
        }
    }

    /// Withdraws a consultation that is still unanswered, or ends one with an external party. An
    /// answered consultation with another agent continues.
    pub(crate) fn cancel_consultation(&mut self, second: Slot<Contact>) {
        let consultation = self.contacts.get(second);
        if !consultation.stage.is_live() {
            self.close_before_answer(second, Ending::ConsultOver, OfferEnd::Withdrawn);
        } else if consultation.asks_outside() {
            self.finish_talk(second);
            self.close(second, Ending::Handled);
        }
    }
}
