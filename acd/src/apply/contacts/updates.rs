//! Changes that integrations make to contacts: updates, annotations and discards.
//!
//! Each command states a result rather than a difference, so a retry changes nothing.

use alloc::boxed::Box;

use crate::apply::contacts::admission::Admission;
use crate::apply::contacts::closing::disposition_event;
use crate::apply::contacts::numbers::number_attribute;
use crate::apply::{Outcome, unknown_object};
use crate::config::Priority;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, OfferEnd, OverflowCause};
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::{Attributes, Label, Notes};

impl Centre {
    /// Changes the priority, queue and attributes of a waiting contact: either all or none.
    pub(super) fn update_contact(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        priority: Option<Priority>,
        queue: Option<&QueueId>,
        patch: &Attributes,
    ) -> Outcome {
        let slot = self.find_own_contact(principal, id)?.ok_or_else(|| self.not_live(id))?;
        let contact = self.contacts.get(slot);
        let priority = priority.filter(|priority| *priority != contact.priority);
        let queue = queue.map(|queue| self.find_queue(queue)).transpose()?;
        let queue = queue.filter(|queue| *queue != contact.queue);
        let attributes = self.changed_attributes(contact, patch)?;
        // A retry succeeds even if an agent has answered in the meantime.
        if priority.is_none() && queue.is_none() && attributes.is_none() {
            return Ok(Reply::Done);
        }
        if contact.stage.is_live() || !self.is_customer(slot) {
            return Err(Rejection::WrongState { contact: id.clone(), state: contact.stage.word() });
        }
        if let Some(queue) = queue {
            self.check_destination(contact, queue)?;
        }

        if let Some(attributes) = attributes {
            self.contacts.get_mut(slot).attributes = attributes;
            self.emit_contact_event(slot, ContactEvent::AttributesChanged);
        }
        if let Some(priority) = priority {
            self.change_priority(slot, priority, queue);
        }
        if let Some(queue) = queue {
            self.move_unanswered(slot, queue, OverflowCause::Moved, Admission::Admitted);
        }
        Ok(Reply::Done)
    }

    /// Returns a contact's attributes after `patch`, or `None` if the patch changes nothing.
    ///
    /// Rejects a change of the customer's identifiers, which would evade erasure, do-not-call
    /// screening and the detection of double calls.
    pub(crate) fn changed_attributes(
        &self,
        contact: &Contact,
        patch: &Attributes,
    ) -> Result<Option<Attributes>, Rejection> {
        let (old, new) = (&contact.attributes, contact.attributes.patched(patch)?);
        let is_identifier = |name: &str| {
            ["customer", "callback", number_attribute(contact.channel)].contains(&name)
                || self.customer_attributes.iter().any(|it| it.as_str() == name)
        };
        if old.items(is_identifier).ne(new.items(is_identifier)) {
            let what = "attributes that identify the customer cannot be changed".into();
            return Err(Rejection::InvalidAttributes { what });
        }
        let is_changed = old.items(|_| true).ne(new.items(|_| true));
        Ok(is_changed.then_some(new))
    }

    /// Checks that `contact` can wait in `queue` itself, rather than overflow from it.
    fn check_destination(&self, contact: &Contact, queue: Slot<Queue>) -> Result<(), Rejection> {
        let config = &self.queues.get(queue).config;
        if !contact.matches_channels(config.channels) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        match self.admit_from(contact.queue, queue, contact.waits_as()) {
            Admission::Admitted => Ok(()),
            _ => Err(self.is_closed(queue)),
        }
    }

    /// Gives a contact the position that it would have if it had arrived with priority `to`, in
    /// its queue or in `next_queue`. A higher priority never moves the contact back, and a lower
    /// one never moves it forward.
    fn change_priority(
        &mut self,
        slot: Slot<Contact>,
        to: Priority,
        next_queue: Option<Slot<Queue>>,
    ) {
        let contact = self.contacts.get(slot);
        let config = &self.queues.get(next_queue.unwrap_or(contact.queue)).config;
        let reached = if next_queue.is_some() { 0 } else { usize::from(contact.step) };
        let steps = config.steps.iter().skip(1).take(reached).map(|step| step.head_start.0);
        let head_start = steps.fold(config.head_start(to).0, u64::saturating_add);
        let position = contact.arrived.0.cast_signed().saturating_sub_unsigned(head_start);
        let (from, is_queued) = (contact.priority, contact.stage == Stage::Queued);
        let effective = match to.get() > from.get() {
            true => position.min(contact.effective),
            false => position.max(contact.effective),
        };
        if is_queued {
            self.stop_waiting(slot);
        }
        let contact = self.contacts.get_mut(slot);
        (contact.priority, contact.effective) = (to, effective);
        self.emit_contact_event(slot, ContactEvent::PriorityChanged { from, to, effective });
        if is_queued {
            self.start_waiting(slot);
        }
    }

    /// Adds notes to a contact and sets its disposition. For a closed contact this only emits the
    /// events that amend its record, which the receiving node has checked.
    pub(super) fn annotate(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        notes: Notes,
        disposition: Option<Label>,
        resolved: Option<bool>,
    ) -> Outcome {
        let slot = self.find_own_contact(principal, id)?;
        let resolution = self.resolution(disposition.as_ref(), resolved);
        let (notes, disposition) = match slot {
            Some(slot) => {
                let old = self.contacts.get(slot).details.as_deref().cloned().unwrap_or_default();
                let mut new = old.clone();
                // Keep no notes about an erased customer.
                let has_notes = new.erased.is_none() && new.add_integration_notes(&notes)?;
                new.disposition = disposition.clone().or(new.disposition);
                new.resolved = resolved.or(new.resolved);
                if new == old {
                    return Ok(Reply::Done);
                }
                let notes = has_notes.then(|| new.all_notes());
                self.contacts.get_mut(slot).details = Some(Box::new(new));
                (notes, disposition_event(disposition, resolution))
            }
            None if self.erasures.has_contact(id) => {
                return Err(unknown_object("contact", id.as_str()));
            }
            None => (notes.written(), disposition_event(disposition, resolution)),
        };
        if notes.is_none() && disposition.is_none() {
            return Ok(Reply::Done);
        }
        let notes = notes.map(|notes| ContactEvent::NotesSet { notes });
        for what in [notes, disposition, Some(ContactEvent::Annotated)].into_iter().flatten() {
            match slot {
                Some(slot) => self.emit_contact_event(slot, what),
                None => self.events.push(Event::Contact { contact: id.clone(), what }),
            }
        }
        Ok(Reply::Done)
    }

    /// Closes a contact that no agent has answered, without counting its wait.
    pub(super) fn discard(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            let is_retry = self.closed.find(id).is_some_and(|it| it.outcome == Ending::Discarded);
            return if is_retry { Ok(Reply::Done) } else { Err(self.not_live(id)) };
        };
        let contact = self.contacts.get(slot);
        let was_answered =
            contact.stage.is_live() || contact.answered.is_some() || contact.transfers > 0;
        if was_answered || !self.is_customer(slot) {
            let state = if was_answered { "answered" } else { contact.stage.word() };
            return Err(Rejection::WrongState { contact: id.clone(), state });
        }
        self.close_before_answer(slot, Ending::Discarded, OfferEnd::Withdrawn);
        Ok(Reply::Done)
    }

    /// Returns the rejection for a change to a contact that is closed or unknown.
    fn not_live(&self, id: &ContactId) -> Rejection {
        match self.closed.find(id) {
            Some(_) => Rejection::WrongState { contact: id.clone(), state: "closed" },
            None => unknown_object("contact", id.as_str()),
        }
    }
}
