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

use super::things::{Asked, Contact};
use super::{Model, Outcome};

impl Model {
    pub fn ask_outside(
        &mut self,
        id: &ContactId,
        consult: ContactId,
        number: &PhoneNumber,
        asked: Asked,
    ) -> Outcome {
        let customer = self.c(id).clone();
        if customer.channel.medium() != Medium::Voice || customer.consult_of.is_some() {
            return Err(Rejection::WrongState { contact: id.clone(), state: "no call" });
        }
        let agent = customer.with.expect("an agent").agent;
        self.session(&agent, None)?;
        if self.is_gone(&customer.ingress) {
            let site = customer.site.as_str().into();
            return Err(Rejection::NoConnector { site });
        }
        self.cm(id).consults.push(consult.clone());
        self.tell(id, ContactEvent::ConsultStarted { consult: consult.clone() });
        let to = v1::Attribute { name: "to".into(), value: number.as_str().into() };
        let attributes = Attributes::new(&v1::Attributes { items: vec![to] }.encode_to_vec())?;
        let (queue, site, ingress) = (customer.queue, customer.site, customer.ingress);
        let reply = self.create(Contact {
            priority: customer.priority,
            effective: customer.effective,
            consult_of: Some(id.clone()),
            attributes,
            ..self.blank(consult.clone(), Channel::Outgoing, queue, site, ingress, asked)
        });
        let reason = self.reason_preferred(self.c(&consult), &self.agents[&agent]);
        self.offer(&consult, &agent, reason);
        self.accept(&consult);
        Ok(reply)
    }

    /// Ends the agent's part in a conference with an external party.
    pub fn leave_to_outsider(&mut self, id: &ContactId) {
        let number =
            self.in_conference(id).into_iter().find_map(|consult| match &self.c(&consult).asked {
                Asked::Consult(_, TransferTarget::Number(number)) => Some(number.clone()),
                _ => None,
            });
        if let Some(number) = number {
            self.tell_passed_out(id, number);
        }
    }

    /// Ends the external consultations of a contact that its agent no longer has.
    pub fn end_questions_outside(&mut self, id: &ContactId) {
        for consult in self.c(id).consults.clone() {
            if self.contacts.get(&consult).is_some_and(Contact::asks_outside) {
                self.end_question(&consult);
            }
        }
    }

    pub fn end_question(&mut self, consult: &ContactId) {
        let Some(question) = self.contacts.get(consult) else { return };
        match (question.is_live(), question.asks_outside()) {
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
