//! Supervisors' commands: assigning and closing conversations, and blocking senders.

use alloc::{string::String, vec, vec::Vec};

use super::customer_table::{CustomerEntry, stored_entity};
use super::recipients::mail_sender;
use super::{ConversationRoute, ConversationSlots, limits};
use crate::agent::Agent;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::codec::stored::stored_messages;
use crate::config::limit;
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::ids::{AgentId, ContactId, PrincipalId, QueueId};
use crate::record::{Amended, Amendment, Outcome as Ending, customer};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;
use crate::time::LogTime;

/// A customer whose messages are set aside, and whose chats are rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockedSender {
    /// The contact with which the sender was blocked. The audit log names only this contact.
    pub contact: ContactId,
    /// The canonical customer id.
    pub customer: Label,
    /// The contact's queue.
    pub queue: QueueId,
    /// When the sender was blocked.
    pub since: LogTime,
    /// The canonical address from which the customer wrote. If `None`, the block also covers all
    /// mail that `customer` sends for other authors.
    pub sender: Option<Label>,
}

impl BlockedSender {
    /// Returns whether the block covers a message by `author` that `sender` transmitted.
    fn covers(&self, author: Option<&str>, sender: Option<&str>) -> bool {
        let blocked = Some(self.customer.as_str());
        match &self.sender {
            None => author == blocked || sender == blocked,
            // An author who wrote from their own address is blocked through every sender.
            Some(via) => {
                author == blocked && (*via == self.customer || sender == Some(via.as_str()))
            }
        }
    }
}

stored_messages! { BlockedSender { contact, customer, queue, sender; since as since_ms } }
stored_entity!(BlockedSender by contact);

impl CustomerEntry for BlockedSender {
    fn ids(&self) -> Vec<String> {
        let mut ids = vec![self.customer.as_str().into()];
        let sender = self.sender.as_ref().filter(|it| **it != self.customer);
        ids.extend(sender.map(|it| String::from(it.as_str())));
        ids
    }
}

impl Centre {
    /// Returns whether a conversation is within `scope`. An unknown one is, so that the command's
    /// handler can report it.
    pub(super) fn covers_conversation(&self, scope: &Scope, id: &ContactId) -> bool {
        if let Some(contact) = self.contact(id) {
            self.covers(scope, contact)
        } else if let Some(thread) = self.inactive_contact(id) {
            scope.has_contact(
                &thread.route.queue,
                thread.owner.as_ref().and_then(|id| self.agent(id)),
            )
        } else {
            self.features
                .conversations
                .blocked
                .get(id.as_str())
                .is_none_or(|it| scope.has_queue(&it.queue))
        }
    }

    /// Checks that each contact is the latest of its thread, so that a command from an outdated list
    /// cannot overlook a new message.
    fn check_bulk(&mut self, contacts: &[ContactId]) -> Result<(), Rejection> {
        limit("conversations in one command", contacts.len(), limits::BULK_MAX)?;
        for id in contacts {
            self.find_contact(id);
            if self.conversation(id).is_none() && self.inactive_contact(id).is_none() {
                return Err(Rejection::ConversationTaken { contact: id.clone() });
            }
        }
        Ok(())
    }

    pub(super) fn assign_conversations(
        &mut self,
        principal: &PrincipalId,
        contacts: &[ContactId],
        owner: &AgentId,
    ) -> Outcome {
        self.check_bulk(contacts)?;
        let (agent, is_takeover) = (self.find_agent(owner)?, principal.as_str() == owner.as_str());
        for slots in contacts.iter().filter_map(|id| self.conversation_slots(id)) {
            let Contact { stage, channel, .. } = *self.contacts.get(slots.contact);
            if matches!(stage, Stage::WrapUp { .. } | Stage::Stranded { .. }) {
                return Err(self.wrong_state(slots.contact));
            } else if is_takeover {
                self.check_can_take(agent, channel)?;
            } else if !self.media_waited_for(agent).contains(channel.medium()) {
                return Err(Rejection::AgentUnavailable { agent: owner.as_str().into() });
            }
        }
        for id in contacts {
            if let Some(slots) = self.conversation_slots(id) {
                self.record_reassignment(slots, agent, principal);
                self.reassign_conversation(slots, agent, is_takeover)?;
            } else if let Some(mut thread) = self.inactive_contact(id).cloned() {
                thread.owner = Some(owner.clone());
                self.features.conversations.insert_inactive(thread);
            }
        }
        Ok(Reply::Done)
    }

    /// Records that `supervisor` is taking a conversation from its agent, unless that is `new_agent`.
    fn record_reassignment(
        &mut self,
        slots: ConversationSlots,
        new_agent: Slot<Agent>,
        supervisor: &PrincipalId,
    ) {
        let stage = self.contacts.get(slots.contact).stage;
        if let Some(with) = stage.engagement().filter(|it| stage.is_live() && it.agent != new_agent)
            && self.supports_level(crate::level::WAITING_MESSAGES)
        {
            let conversation = self.features.conversations.change(slots.conversation);
            conversation.reassigned_by = Some(supervisor.clone());
            conversation.reassigned_token = with.token.0;
        }
    }

    fn reassign_conversation(
        &mut self,
        slots: ConversationSlots,
        agent: Slot<Agent>,
        is_takeover: bool,
    ) -> Outcome {
        let Contact { stage, channel, queue, .. } = *self.contacts.get(slots.contact);
        match stage.engagement() {
            Some(with) if with.agent == agent => return Ok(Reply::Done),
            Some(with) if stage.is_live() => self.detach_for_transfer(slots.contact, with, queue),
            Some(with) => self.end_offer(slots.contact, with, OfferEnd::Withdrawn),
            None => self.stop_waiting(slots.contact),
        }
        if is_takeover && self.check_can_take(agent, channel).is_ok() {
            return self.connect_conversation(slots, agent);
        }
        let owner = self.agents.get(agent).id().clone();
        let past_offers = self.contacts.get_mut(slots.contact).past_offers.iter_mut();
        past_offers.filter(|it| it.agent == owner).for_each(|it| it.excluded_until = None);
        let wait = match channel {
            Channel::Chat => self.queues.get(queue).config.preferred_wait,
            _ => limits::ASSIGNED_WAIT_MAX,
        };
        self.set_preferred_agent(slots.contact, owner.clone(), self.now().plus(wait));
        self.features.conversations.change(slots.conversation).owner = Some(owner);
        self.return_to_queue(slots.contact);
        Ok(Reply::Done)
    }

    pub(super) fn close_conversations(&mut self, contacts: &[ContactId]) -> Outcome {
        self.close_conversations_as(contacts, Ending::Removed)
    }

    /// Closes conversations. Those that are waiting or on offer get `outcome`.
    fn close_conversations_as(&mut self, contacts: &[ContactId], outcome: Ending) -> Outcome {
        self.check_bulk(contacts)?;
        for id in contacts {
            if let Some(slots) = self.conversation_slots(id) {
                self.remove_conversation(slots.contact, outcome, OfferEnd::Withdrawn);
            } else if let Some(mut thread) = self.features.conversations.pending.remove(id.as_str())
            {
                (thread.parking, thread.since, thread.deadline) =
                    (None, self.now(), self.recent_until());
                self.features.conversations.insert_inactive(thread);
            }
        }
        Ok(Reply::Done)
    }

    pub(super) fn is_blocked(&self, route: &ConversationRoute) -> bool {
        let blocked = &self.features.conversations.blocked;
        let author = customer(route.channel, &route.attributes);
        let sender = mail_sender(route.channel, &route.attributes);
        let mut candidates = author.iter().chain(&sender).flat_map(|id| blocked.with_id(id));
        candidates.any(|block| block.covers(author.as_deref(), sender.as_deref()))
    }

    /// Blocks the pair of a conversation's sender and author, or with `whole_sender` every message
    /// of its sender, who may be a web form that many customers share.
    pub(super) fn block_sender(&mut self, contact: ContactId, whole_sender: bool) -> Outcome {
        let contacts = [contact.clone()];
        self.check_bulk(&contacts)?;
        let live = self
            .contact(&contact)
            .map(|it| (self.queues.get(it.queue).id(), it.channel, &it.attributes));
        let ended = self
            .inactive_contact(&contact)
            .map(|it| (&it.route.queue, it.route.channel, &it.route.attributes));
        let sender = live.or(ended).and_then(|(queue, channel, all)| {
            let author = customer(channel, all);
            Some((queue.clone(), mail_sender(channel, all).or_else(|| author.clone())?, author))
        });
        let (queue, sender, author) = sender.ok_or_else(super::links::no_customer)?;
        let is_pair = !whole_sender && self.supports_level(crate::level::RELIABLE_INTAKE);
        let (id, sender) = match is_pair {
            true => (author.unwrap_or_else(|| sender.clone()), Some(Label::new(&sender)?)),
            false => (sender, None),
        };
        let (since, blocked) = (self.now(), &mut self.features.conversations.blocked);
        let is_listed = |it: &BlockedSender| {
            it.sender == sender && (sender.is_none() || it.customer.as_str() == id)
        };
        if !blocked.with_id(&id).any(is_listed) {
            limit("blocked senders", blocked.len() + 1, limits::BLOCKED_MAX)?;
            let customer = Label::new(&id)?;
            blocked.insert(BlockedSender { contact, customer, queue, since, sender });
        }
        // `Removed` would count as a lost contact and lower the service level.
        let outcome = match self.supports_level(crate::level::RELIABLE_INTAKE) {
            true => Ending::Discarded,
            false => Ending::Removed,
        };
        let reply = self.close_conversations_as(&contacts, outcome)?;
        // Otherwise the blocked sender would be listed as an unserved customer.
        let [contact] = contacts;
        if self.supports_level(crate::level::UNSERVED_CUSTOMERS)
            && !self.erasures.has_contact(&contact)
        {
            self.history_chunks.push(Amendment { contact, what: Amended::Dismissed });
        }
        Ok(reply)
    }

    /// Narrows the blocks of feature level 6, which cover every author of a sender such as a web form,
    /// to one author: the one of the block's thread if the state still has it, or else the sender.
    pub(crate) fn narrow_blocks(&mut self) {
        for block in self.features.conversations.blocked.remove_where(|it| it.sender.is_none()) {
            let route = self.inactive_contact(&block.contact).map(|thread| &thread.route);
            let author =
                route.and_then(|it| Label::new(&customer(it.channel, &it.attributes)?).ok());
            let (sender, customer) =
                (Some(block.customer.clone()), author.unwrap_or_else(|| block.customer.clone()));
            self.features.conversations.blocked.insert(BlockedSender { customer, sender, ..block });
        }
    }

    pub(super) fn unblock_sender(&mut self, contact: &ContactId) -> Outcome {
        let removed = self.features.conversations.blocked.remove(contact.as_str());
        removed
            .map(|_| Reply::Done)
            .ok_or_else(|| unknown_object("blocked sender", contact.as_str()))
    }
}
