//! Callers who go from a queue or an agent to an IVR flow.
//!
//! A transfer to a flow is a hold during which the connector plays the flow instead of music. The
//! contact therefore keeps its agent, and no recording or agent hears the caller's keys.

use proto::stored::v1::FlowTransfer;

use crate::Centre;
use crate::apply::Outcome;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, OfferEnd};
use crate::features::ivr::Destination;
use crate::ids::{ContactId, PrincipalId};
use crate::record::Outcome as Ending;
use crate::reply::Reply;
use crate::table::Slot;
use crate::text::{Attributes, Label};

const FLOW_ATTRIBUTE: &str = "transfer_flow";
/// Absent while the flow runs.
const RESULT_ATTRIBUTE: &str = "transfer_result";
const KEY_ATTRIBUTE: &str = "exit_key";

impl Centre {
    pub(crate) fn transfer_to_flow(&mut self, slot: Slot<Contact>, to: &Destination) -> Outcome {
        self.check_flow_destination(to)?;
        let contact = self.contacts.get(slot);
        if !contact.channel.needs_bridging() || contact.consult_of().is_some() {
            return Err(self.not_customer_call_rejection(slot));
        }
        let running = self.current_controls(contact).and_then(|it| it.flow.as_ref());
        match running.filter(|flow| !flow.destination.is_empty()) {
            Some(flow) if flow.destination == to.as_str() => return Ok(Reply::Done), // A retry.
            None if matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. }) => {}
            _ => return Err(self.wrong_state(slot)),
        }
        self.set_hold_pending(slot, true);
        self.hold(slot)?;
        let id = self.next_seq().0;
        if let Some(controls) = self.controls_mut(slot) {
            controls.flow = Some(FlowTransfer { id, destination: to.as_str().into() });
        }
        self.note_attributes(slot, [(RESULT_ATTRIBUTE, ""), (FLOW_ATTRIBUTE, to.as_str())]);
        self.emit_requested_controls(slot)
    }

    /// Withdraws the request for a flow, whose result may still arrive.
    pub(crate) fn cancel_flow_transfer(&mut self, slot: Slot<Contact>) {
        let controls = self.features.call_controls.by_contact.get_mut(&self.contacts.get(slot).id);
        if let Some(flow) = controls.and_then(|it| it.flow.as_mut()) {
            flow.destination.clear();
        }
    }

    pub(crate) fn finish_flow(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        id: u64,
        result: &Label,
        attributes: &Attributes,
    ) -> Outcome {
        let slot = self
            .find_own_contact(principal, contact)?
            .ok_or_else(|| self.closed_or_unknown(contact))?;
        let controls = self.features.call_controls.by_contact.get_mut(contact);
        let Some(flow) = controls.and_then(|it| it.flow.take_if(|flow| flow.id == id)) else {
            return Ok(Reply::Done);
        };
        let is_erased =
            self.contacts.get(slot).details.as_ref().is_some_and(|it| it.erased.is_some());
        let inputs = attributes
            .items(|name| !is_erased && ![FLOW_ATTRIBUTE, RESULT_ATTRIBUTE].contains(&name));
        self.note_attributes(slot, [(RESULT_ATTRIBUTE, result.as_str())].into_iter().chain(inputs));
        match self.contacts.get(slot).stage {
            Stage::Held { .. } if !flow.destination.is_empty() => self.retrieve(slot),
            _ => Ok(Reply::Done),
        }
    }

    /// Closes a waiting call like an overflow, so that it is not returned as an abandoned call.
    pub(crate) fn leave_queue_by_key(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        key: &Label,
    ) -> Outcome {
        let slot = self
            .find_own_contact(principal, contact)?
            .ok_or_else(|| self.closed_or_unknown(contact))?;
        let contact = self.contacts.get(slot);
        if contact.stage.is_live()
            || contact.waits_as() != crate::channel::Channel::Voice
            || !self.is_customer(slot)
        {
            return Err(self.wrong_state(slot));
        }
        self.note_attributes(slot, [(KEY_ATTRIBUTE, key.as_str())]);
        self.close_before_answer(slot, Ending::WaitedTooLong, OfferEnd::Abandoned);
        Ok(Reply::Done)
    }

    /// Sets the attributes that fit and that leave the customer's identity unchanged.
    fn note_attributes<'a>(
        &mut self,
        slot: Slot<Contact>,
        items: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) {
        for (name, value) in items {
            let patch = Attributes::default().with_appended(name, value);
            if let Ok(Some(changed)) =
                patch.and_then(|it| self.changed_attributes(self.contacts.get(slot), &it))
            {
                self.contacts.get_mut(slot).attributes = changed;
            }
        }
        self.emit_contact_event(slot, ContactEvent::AttributesChanged);
    }
}
