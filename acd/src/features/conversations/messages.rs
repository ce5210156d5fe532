//! Numbering and recording of messages, and agents' replies.

use alloc::sync::Arc;

use super::recipients::check_recipients;
use super::{
    Conversation, ConversationSlots, MessageAuthor, MessageBody, MessageContent, MessageRecord,
    OutboxEntry, PostedMessage, ReturnRoute, limits,
};
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::codec::stored::malformed;
use crate::contact::Stage;
use crate::ids::{ContactId, OfferToken, PrincipalId};
use crate::level;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::LogTime;

/// A validated message that is about to be appended to a conversation.
pub(super) struct NewMessage {
    pub(super) author: MessageAuthor,
    pub(super) id: Label,
    pub(super) content: MessageContent,
    /// Whether the message is addressed to the customer.
    pub(super) is_outbound: bool,
    /// The key by which a retry is recognised, if the message can be retried.
    pub(super) receipt: Option<u128>,
}

impl NewMessage {
    /// Creates a message that only agents and supervisors see.
    pub(super) fn notice(id: Label, content: MessageContent) -> Self {
        Self { author: MessageAuthor::System, id, content, is_outbound: false, receipt: None }
    }
}

impl Centre {
    /// Numbers and records a message, and adds it to the outbox if its inbox must deliver it.
    pub(super) fn post_message(&mut self, slots: ConversationSlots, message: NewMessage) -> Reply {
        let NewMessage { author, id, content, is_outbound, receipt } = message;
        let (at, live) = (self.clocks.now, self.contacts.get(slots.contact));
        let is_tracked = self.supports_level(level::RELIABLE_MESSAGES);
        let before = self.features.conversations.live.get(slots.conversation);
        let is_timed = author == MessageAuthor::Agent
            && before.first_reply.is_none()
            && before.clock.is_some();
        let clock = is_timed.then(|| self.thread_clock(live, before, at).with_reply());
        let state = &mut self.features.conversations;
        let conversation = state.change(slots.conversation);
        let seq = conversation.last_seq.saturating_add(1);
        conversation.last_seq = seq;
        match author {
            MessageAuthor::Customer => {
                conversation.customer_seq = seq;
                conversation.customer_typing_until = LogTime(0);
            }
            MessageAuthor::Agent if !content.is_forward => {
                conversation.clock = clock.or(conversation.clock);
                conversation.replied_seq = conversation.replied_seq.max(conversation.read_seq);
                conversation.first_reply.get_or_insert(at);
                conversation.agent_typing_until = LogTime(0);
            }
            MessageAuthor::Agent | MessageAuthor::System => {}
        }
        let Conversation { contact, inbox, thread, .. } = conversation.clone();

        // A chat visitor reads replies from the records.
        let needs_delivery = is_outbound && live.channel != Channel::Chat;
        let queue = self.queues.get(live.queue).id().clone();
        if needs_delivery {
            let Some(owner) = state.inboxes.get_mut(&inbox) else {
                unreachable!("a reply is accepted only if its inbox exists");
            };
            Arc::make_mut(&mut owner.outbox).push(OutboxEntry {
                inbox: inbox.clone(),
                thread: thread.clone(),
                contact: contact.clone(),
                seq,
                index: self.entry.index,
                at,
                assets: content.assets().collect(),
                route: (is_tracked && author == MessageAuthor::Agent).then(|| {
                    ReturnRoute::new(queue.clone(), live.channel, live.attributes.clone())
                }),
                expires: is_tracked.then(|| at.plus(limits::REPLY_EXPIRES_AFTER)),
            });
        }
        if let Some((key, owner)) = receipt.zip(state.inboxes.get_mut(&inbox)) {
            Arc::make_mut(&mut owner.receipts).insert(key, contact.clone(), seq, &mut self.digest);
        }

        let engagement = live.stage.engagement().filter(|_| live.stage.is_live());
        let body = MessageBody::Posted(PostedMessage {
            author,
            agent: engagement.map(|with| self.agents.get(with.agent).id().clone()),
            id,
            content,
            needs_delivery,
            queue,
            channel: live.channel,
            about: live.consultation_subject(),
        });
        state.records.push(MessageRecord {
            contact: contact.clone(),
            seq,
            inbox,
            thread,
            at,
            body,
        });
        Reply::Posted { contact, seq }
    }

    /// Looks up a conversation that `principal` has accepted under offer `token`.
    pub(super) fn find_own_conversation(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        token: OfferToken,
    ) -> Result<ConversationSlots, Rejection> {
        let contact = self.find_contact(id).ok_or_else(|| self.closed_or_unknown(id))?;
        let live = self.contacts.get(contact);
        let with = live.engagement_by_token(token).ok_or_else(|| self.stale_token(contact))?;
        self.check_agent_session(principal, None, with.agent)?;
        if !live.stage.is_live() {
            return Err(self.wrong_state(contact));
        }
        self.conversation_slots(id).ok_or_else(|| unknown_object("conversation", id.as_str()))
    }

    /// Returns the receipt key of an agent's message, and the first reply if the message is a retry.
    pub(super) fn agent_receipt(
        &mut self,
        contact: &ContactId,
        token: OfferToken,
        id: &Label,
    ) -> (u128, Option<Reply>) {
        self.digest.clear();
        let key =
            self.digest.str("reply").str(contact.as_str()).u64(token.0).str(id.as_str()).finish();
        // The contact of a retry may have closed, so its inbox is unknown.
        let mut inboxes = self.features.conversations.inboxes.values();
        (key, inboxes.find_map(|state| state.receipts.reply(key)))
    }

    pub(super) fn send_reply(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        token: OfferToken,
        id: Label,
        content: MessageContent,
        read: Option<u32>,
    ) -> Outcome {
        let (key, first_reply) = self.agent_receipt(contact, token, &id);
        if let Some(reply) = first_reply {
            return Ok(reply);
        }
        let slots = self.find_own_conversation(principal, contact, token)?;
        let live = self.contacts.get(slots.contact);
        let (Stage::Connected { with, .. } | Stage::Held { with, .. }) = live.stage else {
            return Err(self.wrong_state(slots.contact));
        };
        let conversation @ Conversation { inbox, ended_unread, .. } =
            self.features.conversations.live.get(slots.conversation);
        if *ended_unread && !conversation.ended_waiting {
            return Err(self.wrong_state(slots.contact));
        }
        check_recipients(conversation, &content)?;
        if content.is_note && self.supports_level(level::SHARED_INBOX) {
            return Err(malformed("an internal note must be added with AddNote".into()));
        }
        if content.assets().count() != content.attachments.len() {
            return Err(malformed("an attachment of a reply has no content".into()));
        }
        if live.channel != Channel::Chat {
            self.inbox(inbox).ok_or_else(|| unknown_object("inbox", inbox.as_str()))?;
            self.check_outbox_limits(inbox, &content)?;
        } else if !content.attachments.is_empty() {
            return Err(malformed("a chat message cannot have attachments".into()));
        }
        let name = self.agents.get(with.agent).config.name.as_str();
        let content =
            content.without_marks(None).for_level(self.feature_level).with_sender_name(name)?;

        let conversation = self.features.conversations.live.get_mut(slots.conversation);
        conversation.mark_read(read.unwrap_or(u32::MAX));
        let (author, receipt) = (MessageAuthor::Agent, Some(key));
        Ok(self.post_reply(slots, NewMessage { author, id, content, is_outbound: true, receipt }))
    }
}
