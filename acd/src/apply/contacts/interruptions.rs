//! Interrupted calls: the customer's call was lost, or may have been lost, with its PBX or site.
//!
//! Such a customer regains their place by a [redial](super::redial) or a
//! [rescue callback](super::rescue). Both need the customer's complete phone number.

use alloc::string::String;

use crate::apply::Outcome;
use crate::apply::calls::transfers::Detachment;
use crate::channel::{Channel, Medium};
use crate::contact::{Contact, Engagement, Stage};
use crate::event::{ContactEvent, OfferEnd};
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::{AgentId, ContactId, PrincipalId};
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::LogTime;
use crate::{level, limits};

/// The number of digits in a complete E.164 number. Shorter numbers are extensions or service
/// codes, which do not identify a customer.
const COMPLETE_DIGITS: core::ops::RangeInclusive<usize> = 8..=15;

/// Returns the value of attribute `name` if it is a complete E.164 number.
pub(crate) fn complete_number_in(attributes: &Attributes, name: &str) -> Option<String> {
    attributes.value(name).filter(|number| {
        number.strip_prefix('+').is_some_and(|digits| {
            COMPLETE_DIGITS.contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
        })
    })
}

/// Returns whether a callback to the customer would dial a complete number.
pub(crate) fn has_callback_number(attributes: &Attributes) -> bool {
    let name = if attributes.value("callback").is_some() { "callback" } else { "from" };
    complete_number_in(attributes, name).is_some()
}

/// Returns the time at which the contact last lost its ingress.
pub(super) fn interrupted_at(contact: &Contact) -> LogTime {
    use SimpleEvent::{Orphaned, Stranded};
    let mut entries = contact.way.entries().iter().rev();
    let last = entries.find(|entry| matches!(entry.what, HistoryEvent::Plain(Stranded | Orphaned)));
    last.map_or(contact.entered_queue, |entry| contact.arrived.plus(entry.after))
}

/// Returns the start of the contact's current interruption, in which a conversation may first be
/// orphaned and then stranded. Returns `None` if the history shows no interruption.
pub(crate) fn interrupted_since(contact: &Contact) -> Option<LogTime> {
    use SimpleEvent::{Adopted, Connected, Orphaned, Resumed, Stranded};
    let (mut since, mut stranded) = (None, None);
    for entry in contact.way.entries().iter().rev() {
        let at = contact.arrived.plus(entry.after);
        match entry.what {
            HistoryEvent::Plain(Stranded) => (since, stranded) = (Some(at), Some(at)),
            HistoryEvent::Plain(Orphaned) => since = Some(at),
            // After a reboot, the agent may reconnect just before the connector reports the loss.
            HistoryEvent::Plain(Adopted)
                if stranded.is_some_and(|lost| lost <= at.plus(limits::RESCUE_GRACE)) => {}
            HistoryEvent::Plain(Adopted | Connected | Resumed)
            | HistoryEvent::Transferred(_)
            | HistoryEvent::Offered { .. }
            | HistoryEvent::OfferEnded(OfferEnd::AgentLost) => break,
            _ => {}
        }
    }
    since
}

impl Centre {
    /// Handles an ingress's report that a call was lost with its PBX. The agent is freed, and the
    /// customer keeps their place for the `stranded_for` period.
    pub(super) fn on_interrupted(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let slot = self.find_own_contact(principal, id)?;
        let Some(slot) = slot.filter(|slot| self.is_customer_on_line(*slot)) else {
            return self.hang_up(principal, id);
        };
        let is_stranded = matches!(self.contacts.get(slot).stage, Stage::Stranded { .. });
        if !is_stranded && !self.is_foreign_contact(slot, principal) {
            self.take_from_agent_or_queue(slot);
            self.strand(slot);
            self.extend_rescue(principal);
        }
        // Another site's connector knows only that the agent's leg has ended.
        if self.contacts.try_get(slot).is_some_and(|contact| contact.ingress == *principal) {
            self.confirm_call_lost(slot);
        }
        self.on_call_interrupted(slot);
        Ok(Reply::Done)
    }

    /// Starts the recovery of a call that has just been interrupted. The contact may close, or may
    /// have closed with its parent.
    pub(crate) fn on_call_interrupted(&mut self, slot: Slot<Contact>) {
        if self.contacts.try_get(slot).is_some() {
            self.schedule_automatic_rescue(slot);
            self.match_early_redial(slot);
        }
    }

    /// Returns whether the contact is a customer's call that is waiting or in conversation, rather
    /// than a pending callback, a consultation or a call in wrap-up.
    pub(super) fn is_customer_on_line(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        contact.channel.medium() == Medium::Voice
            && contact.waits_as() != Channel::Callback
            && !matches!(contact.stage, Stage::WrapUp { .. })
            && self.is_customer(slot)
    }

    /// Returns the agent who was talking to the customer when the call was interrupted.
    pub(super) fn interrupted_agent(&self, slot: Slot<Contact>) -> Option<AgentId> {
        let contact = self.contacts.get(slot);
        if let Stage::Connected { with, .. } | Stage::Held { with, .. } = contact.stage {
            return Some(self.agents.get(with.agent).id().clone());
        }
        contact.interrupted_agent().cloned()
    }

    /// Takes an interrupted call from its queue, offer or conversation. The caller must then strand
    /// or requeue it.
    pub(super) fn take_from_agent_or_queue(&mut self, slot: Slot<Contact>) {
        self.unmark_kept_for_island(slot);
        match self.contacts.get(slot).stage {
            Stage::Queued => self.stop_waiting(slot),
            Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                self.end_offer(slot, with, OfferEnd::IngressLost);
            }
            Stage::Connected { with, .. } | Stage::Held { with, .. } => {
                self.separate_from_agent(slot, with);
            }
            Stage::Stranded { .. } | Stage::Scheduled { .. } | Stage::WrapUp { .. } => {}
        }
    }

    /// Ends the agent's part in a conversation whose ingress is lost, and starts their wrap-up. The
    /// contact stays open, and the caller must strand or requeue it.
    pub(crate) fn separate_from_agent(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        let queue = self.contacts.get(slot).queue;
        // Only a transfer turns an outbound call into a contact that can wait in a queue.
        let cause = match self.supports_level(level::CONTINUITY) && self.is_customer(slot) {
            true => Detachment::Interruption,
            false => Detachment::Transfer,
        };
        self.detach_from_agent(slot, engagement, queue, cause);
        if let Some(last) = self.contacts.get_mut(slot).past_offers.last_mut() {
            last.end = OfferEnd::IngressLost;
        }
    }

    /// Moves a dequeued contact ahead of all waiting contacts of its priority, and makes it prefer
    /// `agent`, who was handling the interrupted conversation.
    pub(super) fn continue_conversation(&mut self, slot: Slot<Contact>, agent: AgentId) {
        let contact = self.contacts.get_mut(slot);
        for offer in contact.past_offers.iter_mut().filter(|offer| offer.agent == agent) {
            offer.excluded_until = None;
        }
        let first = contact.effective.saturating_sub_unsigned(limits::INTERRUPTED_HEAD_START.0);
        self.advance_place(slot, first);
        self.prefer_agent(slot, agent);
    }

    /// Makes a dequeued contact prefer `agent` for its queue's `preferred_wait`.
    pub(super) fn prefer_agent(&mut self, slot: Slot<Contact>, agent: AgentId) {
        let wait = self.queues.get(self.contacts.get(slot).queue).config.preferred_wait;
        self.set_preferred_agent(slot, agent, self.clocks.now.plus(wait));
    }

    /// Gives a dequeued contact the effective arrival time `to`, if that improves its position.
    pub(super) fn advance_place(&mut self, slot: Slot<Contact>, to: i64) {
        let contact = self.contacts.get_mut(slot);
        let (from, step) = (contact.effective, contact.step);
        if to < from {
            contact.effective = to;
            self.emit_contact_event(slot, ContactEvent::PlaceChanged { from, to, step });
        }
    }
}
