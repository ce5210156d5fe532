//! Customers' messages, and where they belong.

use alloc::boxed::Box;

use proto::stored::v1::SetAsideReason;

use super::messages::NewMessage;
use super::recipients::mail_sender;
use super::screenshots::misplaced_asset;
use super::{
    CLAIMED_EMAIL_ATTRIBUTE, ConversationRoute, ConversationSlots, InboxProgress, MessageAuthor,
    MessageContent, limits,
};
use crate::apply::Outcome;
use crate::apply::contacts::enqueue::NewContact;
use crate::channel::Channel;
use crate::config::limit;
use crate::ids::{InboxId, PrincipalId, ThreadKey};
use crate::level;
use crate::record::RejectReason;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The id of a conversation's automatic acknowledgement.
const ACKNOWLEDGEMENT_ID: &str = "acknowledgement";

/// The fields of [`Receive`](super::ConversationCommand::Receive).
pub(super) struct InboundMessage {
    pub(super) inbox: InboxId,
    pub(super) thread: ThreadKey,
    pub(super) id: Label,
    pub(super) content: MessageContent,
    pub(super) route: Option<Box<ConversationRoute>>,
    pub(super) progress: Option<InboxProgress>,
}

/// The destination of a validated inbound message.
enum Destination {
    /// A duplicate, or a notice with neither a route nor an open conversation.
    Dropped(Reply),
    Open(ConversationSlots),
    New {
        contact: Box<NewContact>,
        acknowledgement: Option<NewMessage>,
    },
}

impl Centre {
    pub(super) fn receive_message(
        &mut self,
        principal: &PrincipalId,
        mut inbound: InboundMessage,
    ) -> Outcome {
        self.check_inbox_limit(&inbound.inbox)?;
        if let Some(progress) = &inbound.progress {
            self.check_inbox_lease(&inbound.inbox, &progress.holder)?;
        }
        if let Some(route) = inbound.route.as_ref().filter(|route| self.is_blocked(route)) {
            if route.channel == Channel::Chat {
                return Ok(Reply::TurnedAway { why: RejectReason::Full });
            }
            inbound.content = inbound.content.marked_as_blocked()?;
        }
        let route = inbound.route.as_deref_mut();
        let named_queue =
            route.and_then(|route| self.apply_fallback_queue(principal, &inbound.inbox, route));
        let key = self.inbound_key(&inbound.thread, &inbound.id);
        let destination = self.find_destination(principal, &inbound, key)?;

        let InboundMessage { inbox, thread, id, content, route, progress } = inbound;
        let is_mail = route.as_ref().is_some_and(|it| it.channel == Channel::Email)
            && self.supports_level(level::SHARED_INBOX);
        let used = self.use_inbox(principal, &inbox);
        if let Some(progress) = progress {
            used.cursor = Some(progress.cursor);
            used.is_mailbox |= is_mail && used.owner.is_none();
        }
        if let Destination::New { .. } = destination
            && let Some((named, route)) = named_queue.zip(route.as_ref())
        {
            used.record_routing(named, &route.queue);
        }
        let is_notice = route.is_none() || self.is_marked_as_notice(&content);
        let (slots, acknowledgement) = match destination {
            Destination::Dropped(reply) => return Ok(reply),
            Destination::Open(slots) => (slots, None),
            Destination::New { contact, .. } if is_notice => {
                let (author, receipt) = (MessageAuthor::System, Some(key));
                let message = NewMessage { author, id, content, is_outbound: false, receipt };
                return Ok(self.set_message_aside(*contact, inbox, thread, message));
            }
            Destination::New { contact, acknowledgement } => {
                match self.open_conversation(*contact, inbox, thread, self.source_wait(&content)) {
                    Ok(slots) => (slots, acknowledgement),
                    Err(why) => return Ok(Reply::TurnedAway { why }),
                }
            }
        };
        let author = if is_notice { MessageAuthor::System } else { MessageAuthor::Customer };
        // A notice that is not automatic, such as an edit, needs reading like any other message.
        let is_customers_notice =
            self.is_marked_as_notice(&content) && content.set_aside() == SetAsideReason::Other;
        let arrived_at_ms = self.source_arrival(&content);
        let content = content.without_marks(arrived_at_ms).for_level(self.feature_level);
        let screenshot = content.assets().next();
        if author == MessageAuthor::Customer {
            self.renew_presence(slots);
            // A thread's other writers get no id: their export or erasure must not include it.
            let contact = self.contacts.get(slots.contact);
            let claimed = route.and_then(|route| route.attributes.value(CLAIMED_EMAIL_ATTRIBUTE));
            if let Some(address) = mail_sender(contact.channel, &contact.attributes).or(claimed) {
                self.add_customer_id(slots.contact, &address);
            }
        }
        let message = NewMessage { author, id, content, is_outbound: false, receipt: Some(key) };
        let reply = self.post_message(slots, message);
        if let Some(asset) = screenshot {
            self.keep_screenshot(slots, asset)?;
        }
        self.withdraw_replaced_chat(slots);
        if is_customers_notice {
            let conversation = self.features.conversations.live.get_mut(slots.conversation);
            conversation.customer_seq = conversation.last_seq;
        }
        if let Some(acknowledgement) = acknowledgement {
            self.post_message(slots, acknowledgement);
        }
        Ok(reply)
    }

    /// Returns the key of an incoming message's receipt.
    pub(super) fn inbound_key(&mut self, thread: &ThreadKey, id: &Label) -> u128 {
        self.digest.clear();
        self.digest.str("inbound").str(thread.as_str()).str(id.as_str()).finish()
    }

    /// Returns the reply to the first submission of the message whose receipt has `key`.
    pub(super) fn first_reply_to(&self, inbox: &InboxId, key: u128) -> Option<Reply> {
        self.features.conversations.inboxes.get(inbox)?.receipts.reply(key)
    }

    /// Returns when a message reached its source, unless that time is unknown or in the future.
    pub(super) fn source_arrival(&self, content: &MessageContent) -> Option<u64> {
        let is_plausible = |at: &u64| (1..=self.clocks.now.0).contains(at);
        let at = content.arrived_at_ms.filter(is_plausible);
        at.filter(|_| self.supports_level(level::RELIABLE_MESSAGES))
    }

    /// Returns how long a message has waited since it reached its source.
    pub(super) fn source_wait(&self, content: &MessageContent) -> Millis {
        let wait = self.source_arrival(content).map(|at| self.clocks.now.since(LogTime(at)));
        wait.unwrap_or_default().min(limits::SOURCE_WAIT_MAX)
    }

    /// Validates a message whose receipt has `key`, and decides where it belongs.
    fn find_destination(
        &mut self,
        principal: &PrincipalId,
        InboundMessage { inbox, thread, content, route, .. }: &InboundMessage,
        key: u128,
    ) -> Result<Destination, Rejection> {
        if let Some(reply) = self.first_reply_to(inbox, key) {
            return Ok(Destination::Dropped(reply));
        }
        if route.as_ref().is_some_and(|route| self.is_erased_reread(route, content)) {
            return Ok(Destination::Dropped(Reply::Done));
        }
        let acknowledgement = route.as_ref().and_then(|route| route.acknowledgement.clone());
        if acknowledgement.iter().any(|it| it.assets().next().is_some()) {
            return Err(misplaced_asset());
        }
        self.check_inbound_assets(inbox, thread, content)?;
        let is_blocked =
            self.is_marked_as_notice(content) && content.set_aside() == SetAsideReason::Blocked;
        if let Some(slots) = self.find_thread(inbox, thread).filter(|_| !is_blocked) {
            if self.contacts.get(slots.contact).channel == Channel::Chat {
                let count = self.features.conversations.live.get(slots.conversation).last_seq;
                limit("messages in a chat", count as usize + 1, limits::CHAT_MESSAGES_MAX)?;
            }
            return Ok(Destination::Open(slots));
        }
        let Some(route) = route else { return Ok(Destination::Dropped(Reply::Done)) };
        self.fire_overdue_queue(&route.queue);
        let contact = Box::new(self.prepare_conversation(principal, inbox, route)?);
        self.check_demand_limit(&contact)?;
        if self.reread_arrival(route, content).is_some() {
            let acknowledgement = super::restored::possibly_answered_notice();
            return Ok(Destination::New { contact, acknowledgement });
        }
        // Acknowledgements leave half of the outbox to agents' replies.
        let has_room = self.outbox(inbox).len() < limits::OUTBOX_MAX / 2;
        let (author, id) = (MessageAuthor::System, Label::new(ACKNOWLEDGEMENT_ID)?);
        let is_pending = self.inactive_thread(inbox, thread).is_some_and(|it| it.parking.is_some());
        let acknowledgement =
            acknowledgement.filter(|_| has_room && !is_pending).map(|content| NewMessage {
                author,
                id,
                content: content.for_level(self.feature_level),
                is_outbound: true,
                receipt: None,
            });
        Ok(Destination::New { contact, acknowledgement })
    }
}
