//! Keeps unread messages and open e-mail from closing without an agent's decision.
//!
//! A conversation that its customer ends unread stays connected, and enters wrap-up only once it is
//! read. The wrap-up timer therefore needs no exception, and the handling timer requeues it.

use super::{Conversation, ConversationSlots, limits};
use crate::apply::Outcome;
use crate::channel::Channel;
use crate::contact::{Contact, Stage};
use crate::level;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    fn answered_conversation(&self, slot: Slot<Contact>) -> Option<&Conversation> {
        let contact = self.contacts.get(slot);
        let applies = !contact.channel.needs_bridging()
            && contact.answered.is_some()
            && self.supports_level(level::RELIABLE_MESSAGES);
        if applies { self.conversation(&contact.id) } else { None }
    }

    /// Returns whether the contact has been answered, and has a customer's message or a failed
    /// reply that no agent has seen.
    pub(super) fn has_unread(&self, slot: Slot<Contact>) -> bool {
        self.answered_conversation(slot).is_some_and(|it| {
            it.failed_seq > 0 || it.customer_seq > it.read_seq.max(it.seen_seq).max(it.replied_seq)
        })
    }

    /// Returns whether a reply has failed since the connected agent last looked at the contact.
    pub(crate) fn has_unseen_failure(&self, slot: Slot<Contact>) -> bool {
        self.answered_conversation(slot).is_some_and(|it| it.failed_seq > 0)
            && matches!(self.contacts.get(slot).stage, Stage::Connected { .. } | Stage::Held { .. })
    }

    /// Returns whether the handling timeout requeues the contact instead of closing it.
    pub(crate) fn is_unfinished_conversation(&self, slot: Slot<Contact>) -> bool {
        let is_mail = self.contacts.get(slot).channel == Channel::Email;
        self.awaits_reply(slot)
            || self.has_unread(slot)
            || is_mail && self.answered_conversation(slot).is_some()
    }

    /// Ends an unread conversation for its customer, and gives its agent the wrap-up time to read it.
    pub(super) fn end_unread(&mut self, slots: ConversationSlots) {
        self.features.conversations.change(slots.conversation).ended_unread = true;
        let contact = self.contacts.get(slots.contact);
        let Some(with) = contact.stage.engagement() else { return };
        let grace = self.wrap_up_time(with.agent, contact.queue).max(limits::UNREAD_GRACE_MIN);
        let until = self.attended_time_after(grace);
        if let Stage::Connected { deadline, .. } | Stage::Held { deadline, .. } =
            &mut self.contacts.get_mut(slots.contact).stage
        {
            *deadline = until.min(*deadline);
        }
    }

    /// Advances the agent's read position, and starts the wrap-up that unread messages postponed.
    pub(super) fn mark_messages_read(&mut self, slots: ConversationSlots, seq: u32) -> Outcome {
        let conversation = self.features.conversations.change(slots.conversation);
        conversation.mark_read(seq);
        let is_due = conversation.ended_unread
            && !conversation.ended_waiting
            && !self.has_unread(slots.contact)
            && !matches!(self.contacts.get(slots.contact).stage, Stage::WrapUp { .. });
        if is_due { self.end_by_customer(slots) } else { Ok(Reply::Done) }
    }
}
