//! Consultations and conferences.
//!
//! A consultation is a separate contact linked to the customer's. In a conference both contacts
//! continue and the ingress bridges all three parties.

use alloc::vec::Vec;

use crate::apply::contacts::enqueue::{NewContact, consult_fingerprint};
use crate::apply::{Outcome, unknown_object};
use crate::command::TransferTarget;
use crate::config::Requirements;
use crate::contact::{Contact, Engagement, Stage};
use crate::event::ContactEvent;
use crate::ids::{AgentId, ContactId};
use crate::queue::Queue;
use crate::record::{Outcome as Ending, RejectReason};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;
use crate::{level, limits};

impl Centre {
    /// Resolves the target of a transfer or consultation to a queue and an optional preferred
    /// agent.
    pub(crate) fn resolve_target(
        &self,
        contact: Slot<Contact>,
        to: TransferTarget,
    ) -> Result<(Slot<Queue>, Option<AgentId>), Rejection> {
        let contact = self.contacts.get(contact);
        let (queue, agent) = match to {
            TransferTarget::Queue(queue) => (self.find_queue(&queue)?, None),
            TransferTarget::Agent(agent) => {
                self.find_agent(&agent)?;
                (contact.queue, Some(agent))
            }
            TransferTarget::Flow(flow) => return Err(unknown_object("colleague", flow.as_str())),
            TransferTarget::Number(number) => {
                return Err(unknown_object("colleague", number.as_str()));
            }
        };
        let config = &self.queues.get(queue).config;
        if !contact.matches_channels(config.channels) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        Ok((queue, agent))
    }

    pub(crate) fn consult(
        &mut self,
        slot: Slot<Contact>,
        with: Engagement,
        consult: ContactId,
        to: TransferTarget,
    ) -> Outcome {
        let fingerprint = consult_fingerprint(&self.contacts.get(slot).id, &to);
        if let Some(repeat) = self.enqueue_retry_reply(&consult, fingerprint)? {
            return Ok(repeat);
        }
        let contact = self.contacts.get(slot);
        if !matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. }) {
            return Err(self.wrong_state(slot));
        }
        let open = contact.details.as_ref().map_or(0, |d| d.consults.len());
        if open >= limits::CONSULTS_PER_CONTACT_MAX {
            let max = limits::CONSULTS_PER_CONTACT_MAX as u64;
            return Err(Rejection::LimitReached { what: "consultations of a contact", max });
        }
        if let TransferTarget::Number(number) = &to {
            return self.consult_external(slot, with, consult, number, fingerprint);
        }
        let (queue, agent) = self.resolve_target(slot, to)?;
        if self.supports_level(level::CLOSED_QUEUE_RULES)
            && agent.is_none()
            && self.rejection_cause(queue) == Some(RejectReason::Closed)
        {
            return Err(self.is_closed(queue));
        }
        self.check_contact_limit()?;
        if self.queues.get(queue).length >= limits::QUEUE_LENGTH_MAX {
            let max = u64::from(limits::QUEUE_LENGTH_MAX);
            return Err(Rejection::LimitReached { what: "contacts in a queue", max });
        }
        let parent = contact.id.clone();
        let new = NewContact {
            id: consult.clone(),
            channel: contact.waits_as(),
            priority: contact.priority,
            queue,
            site: contact.site,
            ingress: contact.ingress.clone(),
            requirements: Requirements::default(),
            attributes: Attributes::default(),
            fingerprint,
            effective_arrival: contact.effective,
            consult_of: Some(parent),
        };
        debug_assert_eq!(Some(with), contact.stage.engagement());
        self.contacts.get_mut(slot).details_mut().consults.push(consult.clone());
        self.emit_contact_event(slot, ContactEvent::ConsultStarted { consult });
        let (second, reply) = self.create_contact(new);
        if let Some(agent) = agent {
            let wait = self.queues.get(queue).config.preferred_wait;
            self.set_preferred_agent(second, agent, self.clocks.now.plus(wait));
        }
        self.wait_or_strand(second);
        Ok(reply)
    }

    /// Ends or withdraws a consultation on behalf of the consulting agent.
    pub(crate) fn end_consult(&mut self, slot: Slot<Contact>, consult: &ContactId) -> Outcome {
        let is_asked = self.contacts.get(slot).consults().contains(consult);
        let second = self.contacts.find(consult.as_str()).filter(|_| is_asked);
        let Some(second) = second else {
            let is_over = self.closed.find(consult).is_some();
            return match is_over {
                true => Ok(Reply::Done),
                false => Err(unknown_object("consultation", consult.as_str())),
            };
        };
        if self.contacts.get(second).stage.is_live() {
            return self.end_conversation(second);
        }
        self.cancel_consultation(second);
        Ok(Reply::Done)
    }

    // -- Conferences ------------------------------------------------------------------------------

    /// Joins the customer, their agent and the agent or external party of consultation `consult` in
    /// a conference.
    pub(crate) fn start_conference(&mut self, slot: Slot<Contact>, consult: ContactId) -> Outcome {
        let contact = self.contacts.get(slot);
        if !is_talking(contact) {
            return Err(self.wrong_state(slot));
        }
        let second = self.contacts.find(consult.as_str());
        let is_asked = contact.consults().contains(&consult);
        let Some(second) = second.filter(|_| is_asked) else {
            return Err(unknown_object("consultation", consult.as_str()));
        };
        if !is_talking(self.contacts.get(second)) {
            return Err(self.wrong_state(second));
        }
        self.retrieve(slot)?;
        self.retrieve(second)?;
        if !self.contacts.get(second).is_in_conference() {
            self.contacts.get_mut(second).details_mut().in_conference = true;
            self.emit_contact_event(slot, ContactEvent::ConferenceStarted { consult });
        }
        Ok(Reply::Done)
    }

    /// Returns those consultations of a customer's contact that have been joined to it in a
    /// conference, oldest first.
    pub(crate) fn conference_legs(
        &self,
        slot: Slot<Contact>,
    ) -> impl Iterator<Item = Slot<Contact>> {
        let consults = self.contacts.get(slot).consults().iter();
        let live = consults.filter_map(move |consult| self.contacts.find(consult.as_str()));
        live.filter(move |second| self.contacts.get(*second).is_in_conference())
    }

    /// Returns the consultation whose consulted agent would take over the customer if the
    /// customer's current agent left the conference. This is the oldest one in the conference whose
    /// agent has a connected session.
    pub(crate) fn takeover_consultation(&self, slot: Slot<Contact>) -> Option<Slot<Contact>> {
        self.conference_legs(slot).find(|second| {
            let second = self.contacts.get(*second);
            let with = second.stage.engagement().filter(|_| !second.asks_outside());
            with.is_some_and(|with| self.agents.get(with.agent).live_session().is_some())
        })
    }

    /// Separates consultations from a conference without ending them. If `slot` is the customer's
    /// contact, all consulted parties continue with the customer's agent alone. If `slot` is a
    /// consultation, only its consulted party leaves the conference.
    pub(crate) fn split_conference(&mut self, slot: Slot<Contact>) {
        let own = Some(slot).filter(|slot| self.contacts.get(*slot).is_in_conference());
        let apart: Vec<_> = self.conference_legs(slot).chain(own).collect();
        for second in apart {
            self.contacts.get_mut(second).details_mut().in_conference = false;
        }
    }

    /// Closes the consultations that are in a conference with a customer, after that customer has
    /// left.
    pub(crate) fn end_conference(&mut self, slot: Slot<Contact>) {
        let others: Vec<_> = self.conference_legs(slot).collect();
        for second in others {
            self.finish_talk(second);
            self.close(second, Ending::Handled);
        }
    }
}

fn is_talking(contact: &Contact) -> bool {
    matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. })
}
