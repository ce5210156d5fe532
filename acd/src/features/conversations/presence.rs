//! The presence of chat visitors, and customers who leave.

use super::{Conversation, ConversationSlots, Conversations, limits};
use crate::apply::Outcome;
use crate::channel::Channel;
use crate::config::limit;
use crate::contact::Contact;
use crate::event::OfferEnd;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::{InboxId, ThreadKey};
use crate::level;
use crate::limits::DEADLINES_PER_ENTRY_MAX;
use crate::record::Outcome as Ending;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::{AttendedTime, LogTime};

impl Conversations {
    /// Sets or cancels the timer of a visitor's presence.
    pub(super) fn set_presence(&mut self, slot: Slot<Conversation>, until: Option<AttendedTime>) {
        let conversation = self.live.get_mut(slot);
        if let Some(previous) = core::mem::replace(&mut conversation.present_until, until) {
            self.presence.remove(&(previous, conversation.contact.clone()));
        }
        self.presence.extend(until.map(|until| (until, conversation.contact.clone())));
    }
}

impl Centre {
    /// Extends the presence of a chat's visitor. Other channels have no presence.
    pub(super) fn renew_presence(&mut self, slots: ConversationSlots) {
        if self.contacts.get(slots.contact).channel != Channel::Chat {
            return;
        }
        let until = self.attended_time_after(limits::PRESENCE_DURATION);
        let state = &mut self.features.conversations;
        state.set_presence(slots.conversation, Some(until));
        if state.live.get(slots.conversation).is_disconnected {
            state.change(slots.conversation).is_disconnected = false;
        }
        if state.live.get(slots.conversation).customer_left {
            state.change(slots.conversation).customer_left = false;
        }
        if self.is_stranded_chat(slots.contact) {
            self.resume_chat(slots.contact);
        }
    }

    /// Marks visitors as disconnected. They may be between two pages, so their presence continues.
    pub(super) fn mark_disconnected(&mut self, inbox: &InboxId, threads: &[ThreadKey]) -> Outcome {
        limit("threads in a presence renewal", threads.len(), limits::PRESENCE_BATCH_MAX)?;
        for thread in threads {
            if let Some(slots) = self.find_thread(inbox, thread)
                && self.contacts.get(slots.contact).channel == Channel::Chat
            {
                self.features.conversations.change(slots.conversation).is_disconnected = true;
            }
        }
        Ok(Reply::Done)
    }

    fn keeps_waiting_chats(&self) -> bool {
        self.supports_level(level::WAITING_MESSAGES)
    }

    /// Handles the deadline of a stranded contact: requeues a chat without its visitor, and closes
    /// any other contact.
    pub(crate) fn on_stranded_deadline(&mut self, slot: Slot<Contact>) {
        let slots = self.conversation_slots(&self.contacts.get(slot).id);
        match slots.filter(|_| self.keeps_waiting_chats() && self.is_stranded_chat(slot)) {
            Some(slots) => self.on_customer_left(slots),
            None => self.close_unanswered(slot, Ending::LostIngress),
        }
    }

    /// Marks the visitors whose presence has expired as gone.
    pub(super) fn expire_presence(&mut self) {
        for _ in 0..DEADLINES_PER_ENTRY_MAX {
            let first = self.features.conversations.presence.first();
            let due = first.filter(|(until, _)| *until <= self.clocks.attended());
            let Some(slots) = due.and_then(|(_, id)| self.conversation_slots(id)) else { break };
            match self.is_stranded_chat(slots.contact) && !self.keeps_waiting_chats() {
                true => self.close_unanswered(slots.contact, Ending::LostIngress),
                false => self.on_customer_left(slots),
            }
        }
        self.settle();
        self.schedule_changed();
    }

    /// Ends an open conversation at the customer's request.
    pub(super) fn leave_conversation(&mut self, slots: ConversationSlots) -> Outcome {
        let is_answered = self.contacts.get(slots.contact).stage.is_live();
        let has_unread = self.has_unread(slots.contact);
        self.on_customer_left(slots);
        if !is_answered && self.keeps_waiting_chats() {
            let conversation = self.features.conversations.change(slots.conversation);
            (conversation.ended_unread, conversation.ended_waiting) = (true, true);
        } else if has_unread {
            self.end_unread(slots);
        } else if is_answered {
            return self.end_by_customer(slots);
        }
        Ok(Reply::Done)
    }

    /// Starts the wrap-up of a connected conversation that its customer has ended.
    pub(super) fn end_by_customer(&mut self, slots: ConversationSlots) -> Outcome {
        self.append_history(slots.contact, None, HistoryEvent::Plain(SimpleEvent::HungUp));
        self.end_conversation(slots.contact)
    }

    /// Marks the customer as gone. The conversation keeps its agent or its position in the queue.
    /// Below feature level 7, a waiting one is abandoned unless it was requeued unread.
    fn on_customer_left(&mut self, slots: ConversationSlots) {
        let state = &mut self.features.conversations;
        state.set_presence(slots.conversation, None);
        let conversation = state.change(slots.conversation);
        conversation.customer_left = true;
        conversation.customer_typing_until = LogTime(0);
        if self.keeps_waiting_chats() {
            if self.is_stranded_chat(slots.contact) {
                self.resume_chat(slots.contact);
            }
        } else if !self.contacts.get(slots.contact).stage.is_live()
            && !self.has_unread(slots.contact)
        {
            self.close_before_answer(slots.contact, Ending::Abandoned, OfferEnd::Abandoned);
        }
    }
}
