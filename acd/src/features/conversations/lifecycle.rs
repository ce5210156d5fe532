//! The routing core's rules for conversations, and their reactions to their contacts' events.

use alloc::{boxed::Box, collections::BTreeSet, sync::Arc};

use super::customer_table::ErasedIds;
use super::{ConversationSummary, limits};
use crate::agent::Agent;
use crate::channel::{Channel, Medium};
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, OfferEnd};
use crate::ids::ContactId;
use crate::level;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::{LogTime, Millis};

impl Centre {
    /// Returns whether the contact came from an inbox.
    pub(crate) fn is_conversation(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        !contact.channel.needs_bridging() && self.conversation(&contact.id).is_some()
    }

    /// Returns whether the contact is a conversation that waits until an agent takes it, despite
    /// closures, the maximum wait and its customer's absence. Below feature level 7, a chat does so
    /// only if it was requeued with unread messages.
    pub(crate) fn is_asynchronous_conversation(&self, slot: Slot<Contact>) -> bool {
        let waits = self.contacts.get(slot).channel != Channel::Chat
            || self.supports_level(level::WAITING_MESSAGES);
        waits && self.is_conversation(slot) || self.has_unread(slot)
    }

    /// Returns whether the contact is a conversation whose customer is waiting for a reply.
    pub(super) fn awaits_reply(&self, slot: Slot<Contact>) -> bool {
        self.conversation(&self.contacts.get(slot).id)
            .is_some_and(|it| !it.customer_left && it.customer_seq > it.replied_seq)
    }

    /// Returns how long an answered contact waits for its unreachable agent or ingress.
    pub(crate) fn orphan_timeout(&self, slot: Slot<Contact>) -> Millis {
        match self.contacts.get(slot).channel == Channel::Chat && self.is_conversation(slot) {
            true => self.settings.orphan_after.min(limits::CHAT_ORPHAN_AFTER),
            false => self.settings.orphan_after,
        }
    }

    /// Returns whether `agent` has a conversation and a free phone. Such an agent may place a call
    /// even if inbound calls may not interrupt the conversation.
    pub(crate) fn can_call_from_conversation(&self, agent: &Agent) -> bool {
        let voice = Medium::Voice.index();
        agent.load[voice] < agent.capacity().max[voice]
            && agent.is_phone_available()
            && !agent.is_reserved
            && agent.work.iter().any(|slot| self.is_conversation(*slot))
    }

    /// Rejects an agent's attempt to end a conversation in which a message has arrived unseen.
    pub(crate) fn check_messages_read(&self, slot: Slot<Contact>) -> Result<(), Rejection> {
        let contact = self.contacts.get(slot);
        let has_unread = matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. })
            && !contact.channel.needs_bridging()
            && self
                .conversation(&contact.id)
                .is_some_and(|it| it.customer_seq > it.read_seq.max(it.accepted_seq));
        if has_unread { Err(Rejection::UnreadMessages) } else { Ok(()) }
    }

    /// Removes the conversation of a closing contact, and returns its figures for the record.
    pub(crate) fn close_conversation(
        &mut self,
        contact: &Contact,
        outcome: Ending,
    ) -> Option<Box<ConversationSummary>> {
        if contact.channel.needs_bridging() {
            return None;
        }
        let state = &mut self.features.conversations;
        let slot = state.live.find(contact.id.as_str())?;
        state.set_presence(slot, None);
        let conversation = state.live.remove(slot);
        state.changes.push(conversation.to_change());
        // During wrap-up, the thread may have opened its next conversation.
        let thread = (conversation.inbox.clone(), conversation.thread.clone());
        if state.threads.get(&thread) == Some(&contact.id) {
            state.threads.remove(&thread);
        }
        let is_parked = state.pending.get(contact.id.as_str()).is_some();
        let wrap_up_since = match contact.stage {
            Stage::WrapUp { since, .. } => Some(since),
            _ => None,
        };
        // A block can be undone, so its thread can be reopened.
        let is_blocked = state.blocked.get(contact.id.as_str()).is_some();
        if wrap_up_since.is_none() && (outcome != Ending::Discarded || is_blocked) {
            self.remember_closed_thread(self.to_closed_thread(contact, &conversation));
        }
        let (ended, first_reply) =
            (wrap_up_since.unwrap_or(self.clocks.now), conversation.first_reply);
        let times = self.supports_level(level::SHARED_INBOX).then(|| {
            self.thread_clock(contact, &conversation, ended).to_times(
                first_reply,
                outcome == Ending::Handled,
                is_parked,
            )
        });
        Some(Box::new(ConversationSummary {
            inbox: conversation.inbox,
            messages: conversation.last_seq,
            first_reply,
            ended,
            times,
        }))
    }

    /// Remembers the threads whose wrap-up has begun, according to the events from position `first`
    /// on. The customer's next message may arrive before the contact closes.
    pub(super) fn remember_wrapping_threads(&mut self, first: usize) {
        for at in first..self.events.len() {
            if let Event::Contact { contact: id, what: ContactEvent::WrapUpStarted { .. } } =
                &self.events[at]
                && let Some(conversation) = self.conversation(id)
                && let Some(contact) = self.contact(id)
            {
                self.remember_closed_thread(self.to_closed_thread(contact, conversation));
            }
        }
    }

    /// Updates the conversations whose contacts have events from position `first` on.
    pub(super) fn on_conversation_events(&mut self, first: usize) {
        let tracks_unread = self.supports_level(level::RELIABLE_MESSAGES);
        let state = &mut self.features.conversations;
        for event in &self.events[first..] {
            let Event::Contact { contact, what } = event else { continue };
            let Some(slot) = state.live.find(contact.as_str()) else { continue };
            let conversation = state.change(slot);
            match what {
                ContactEvent::Connected { .. } => {
                    conversation.accepted_seq = conversation.last_seq;
                    conversation.owner = None;
                    // The new agent decides, so that a failure requeues the contact only once.
                    conversation.failed_seq = 0;
                }
                ContactEvent::Transferred { .. } => {
                    if tracks_unread {
                        conversation.seen_seq = conversation.seen_seq.max(conversation.read_seq);
                    }
                    conversation.read_seq = 0;
                    conversation.agent_typing_until = LogTime(0);
                    // Below feature level 7, the chat of a visitor who has left then closes.
                    if conversation.customer_left {
                        state.set_presence(slot, Some(self.clocks.attended().plus(Millis(1))));
                    }
                }
                _ => {}
            }
        }
    }

    /// Closes a conversation in any stage. `outcome` and `end` apply if it is unanswered.
    pub(super) fn remove_conversation(
        &mut self,
        slot: Slot<Contact>,
        outcome: Ending,
        end: OfferEnd,
    ) {
        match self.contacts.get(slot).stage {
            Stage::Connected { .. } | Stage::Held { .. } => {
                self.finish_talk(slot);
                self.close(slot, Ending::Removed);
            }
            Stage::WrapUp { .. } => self.close(slot, Ending::Handled),
            _ => self.close_before_answer(slot, outcome, end),
        }
    }

    /// Removes the pending and closed threads, blocks, links and screenshots of erased customers.
    pub(super) fn erase_thread_data(&mut self, erased: ErasedIds<'_>) {
        let state = &mut self.features.conversations;
        state.pending.erase(erased);
        state.closed.erase(erased);
        state.blocked.erase(erased);
        state.links.erase(erased);
        for screenshot in state.screenshots.erase(erased) {
            state.discard_screenshot(screenshot, self.clocks.now);
        }
    }

    /// Removes the pending and closed threads, blocks, links and screenshots of the customers with an
    /// identifier that matches `is_erased`. Used while restoring a backup.
    pub fn discard_threads_of(&mut self, is_erased: impl Fn(&str) -> bool) {
        self.erase_thread_data(ErasedIds::Matching(&is_erased));
    }

    /// Closes an erased customer's conversations and drops their undelivered replies, so that no
    /// message is recorded or sent after the erasure.
    pub(super) fn erase_conversations(&mut self, contacts: &[ContactId]) {
        for id in contacts {
            if let Some(slots) = self.conversation_slots(id) {
                self.remove_conversation(slots.contact, Ending::Withdrawn, OfferEnd::Abandoned);
            }
        }
        let erased: BTreeSet<_> = contacts.iter().collect();
        let state = &mut self.features.conversations;
        state.records.retain(|record| !erased.contains(&record.contact));
        for inbox in state.inboxes.values_mut() {
            Arc::make_mut(&mut inbox.outbox).retain(|entry| !erased.contains(&entry.contact));
        }
    }
}
