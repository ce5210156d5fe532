//! Consultations with external parties.

use acd::channel::{Channel, Medium};
use acd::command::TransferTarget;
use acd::config::PhoneNumber;
use acd::event::{ContactEvent, OfferEnd};
use acd::ids::ContactId;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::text::Attributes;
use prost::Message;
use proto::stored::v1;

use super::entities::{Contact, CreateRequest};
use super::{Model, Outcome};

impl Model {
    pub fn consult_external(
        &mut self,
        id: &ContactId,
        consult: ContactId,
        number: &PhoneNumber,
        request: CreateRequest,
    ) -> Outcome {
        let customer = self.c(id).clone();
        if customer.channel.medium() != Medium::Voice || customer.consult_of.is_some() {
            return Err(Rejection::WrongState { contact: id.clone(), state: "no call" });
        }
        let agent = customer.with.expect("an agent").agent;
        self.check_session(&agent, None)?;
        if self.is_ingress_lost(&customer.ingress) {
            let site = customer.site.as_str().into();
            return Err(Rejection::NoConnector { site });
        }
        self.cm(id).consults.push(consult.clone());
        self.emit_contact_event(id, ContactEvent::ConsultStarted { consult: consult.clone() });
        let to = v1::Attribute { name: "to".into(), value: number.as_str().into() };
        let attributes = Attributes::new(&v1::Attributes { items: vec![to] }.encode_to_vec())?;
        let (queue, site, ingress) = (customer.queue, customer.site, customer.ingress);
        let reply = self.create(Contact {
            priority: customer.priority,
            effective_arrival: customer.effective_arrival,
            consult_of: Some(id.clone()),
            attributes,
            ..self.blank_contact(consult.clone(), Channel::Outgoing, queue, site, ingress, request)
        });
        let reason = self.reason_preferred(self.c(&consult), &self.agents[&agent]);
        self.offer(&consult, &agent, reason);
        self.accept(&consult);
        Ok(reply)
    }

    /// Records an external transfer of contact `id` to the external party in its conference, if
    /// there is one. Called when the agent leaves the conference.
    pub fn leave_to_external(&mut self, id: &ContactId) {
        let number = self.conference_legs(id).into_iter().find_map(|consult| {
            match &self.c(&consult).request {
                CreateRequest::Consult(_, TransferTarget::Number(number)) => Some(number.clone()),
                _ => None,
            }
        });
        if let Some(number) = number {
            self.emit_external_transfer(id, number);
        }
    }

    /// Ends all consultations with external parties about contact `id`. Called when the consulting
    /// agent no longer handles that contact.
    pub fn end_external_consultations(&mut self, id: &ContactId) {
        for consult in self.c(id).consults.clone() {
            if self.contacts.get(&consult).is_some_and(Contact::is_external_consultation) {
                self.end_consultation(&consult);
            }
        }
    }

    pub fn end_consultation(&mut self, consult: &ContactId) {
        let Some(consultation) = self.contacts.get(consult) else { return };
        match (consultation.is_live(), consultation.is_external_consultation()) {
            (false, _) => {
                self.close_before_answer(consult, Ending::ConsultOver, OfferEnd::Withdrawn);
            }
            (true, true) => {
                self.finish_talk(consult);
                self.close(consult, Ending::Handled);
            }
            (true, false) => {}
        }
    }
}
