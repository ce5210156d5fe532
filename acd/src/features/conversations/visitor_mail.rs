//! E-mail to chat visitors who have left.
//!
//! The visitor's address is unverified, so a mail contains no text that the visitor chose, and each
//! address has a daily limit. The reply stays in the chat too, for the visitor's return.

use alloc::{format, string::String, sync::Arc, vec, vec::Vec};

use proto::stored::v1;

use super::messages::NewMessage;
use super::{
    CLAIMED_EMAIL_ATTRIBUTE, ConversationChange, ConversationSlots, Inbox, MessageBody,
    MessageContent, OutboxEntry, ReturnRoute, is_email_address, limits,
};
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::contact::Contact;
use crate::event::OfferEnd;
use crate::ids::{ContactId, InboxId};
use crate::level;
use crate::record::Outcome as Ending;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

/// The chat attribute that names the widget's mailbox.
pub const REPLY_MAILBOX_ATTRIBUTE: &str = "reply_mailbox";
/// The attribute of an offline message that names the waiting chat whose text it repeats.
pub const REPLACED_CHAT_ATTRIBUTE: &str = "replaces_chat";
/// A mailbox that no gateway has run for this long gets no chat replies.
const MAILBOX_IDLE_MAX: Millis = Millis::hours(1);

/// How a chat's next reply is e-mailed.
struct VisitorMail {
    mailbox: InboxId,
    address: String,
    subject: String,
    /// An unused key of [`quota_keys`].
    quota_key: u128,
    /// Where the reply returns if it fails.
    route: ReturnRoute,
}

/// Returns the keys of the mailbox's receipts that count the mails to `address` on the day of `now`.
fn quota_keys(address: &str, now: LogTime) -> impl Iterator<Item = u128> + use<> {
    let address = address.to_ascii_lowercase();
    let (user, domain) = address.split_once('@').unwrap_or((&address, ""));
    // Subaddresses and dots reach the same person at common providers.
    let user = user.split_once('+').map_or(user, |(user, _)| user).replace('.', "");
    let day = now.0 / Millis::days(1).0;
    let first = Digest::default().str("visitor mail").str(&user).str(domain).u64(day).finish();
    (0..limits::VISITOR_MAILS_PER_DAY_MAX).map(move |number| first ^ u128::from(number))
}

impl Centre {
    /// Returns whether the next reply in the chat of contact `id` is also e-mailed to its visitor.
    pub fn is_reply_mailed(&self, id: &ContactId) -> bool {
        self.visitor_mail(id).is_some()
    }

    fn is_gateway_inbox(&self, id: &InboxId) -> bool {
        self.inbox(id).is_some_and(|inbox| inbox.owner.is_none())
    }

    /// Returns the widget's mailbox, or else the centre's only one. Among several mailboxes, a guess
    /// could send the reply in the name of another brand.
    fn reply_mailbox(&self, chat: &Contact) -> Option<InboxId> {
        let named = chat.attributes.value(REPLY_MAILBOX_ATTRIBUTE);
        let is_usable = |inbox: &&Inbox| {
            // A mailbox in `gateway.toml` is not recognised before its first e-mail.
            let is_wanted = match &named {
                Some(name) => inbox.id.as_str() == name,
                None => self.is_mailbox(&inbox.id),
            };
            is_wanted
                && inbox.owner.is_none()
                && self.now() < inbox.leased_until.plus(MAILBOX_IDLE_MAX)
        };
        match Vec::from_iter(self.inboxes().filter(is_usable))[..] {
            [only] => Some(only.id.clone()),
            _ => None,
        }
    }

    fn visitor_mail(&self, id: &ContactId) -> Option<VisitorMail> {
        let (chat, conversation) = self.contact(id).zip(self.conversation(id))?;
        if !(self.supports_level(level::WAITING_MESSAGES)
            && chat.channel == Channel::Chat
            && (conversation.customer_left || conversation.is_disconnected)
            && self.is_gateway_inbox(&conversation.inbox))
        {
            return None;
        }
        let address = chat.attributes.value(CLAIMED_EMAIL_ATTRIBUTE);
        let address = address.filter(|address| is_email_address(address))?;
        let mailbox = self.reply_mailbox(chat)?;
        let quota_key = quota_keys(&address, self.now())
            .find(|key| self.first_reply_to(&mailbox, *key).is_none())?;
        if self.outbox(&mailbox).len() >= limits::OUTBOX_MAX {
            return None;
        }
        // The host is one of the widget's configured origins; the visitor chooses only the path.
        let page = chat.attributes.value("page").unwrap_or_default();
        let subject = format!("Re: {}", page.split('/').nth(2).unwrap_or(mailbox.as_str()));
        let attributes = chat.attributes.with_appended("from", &address).ok()?;
        let attributes = attributes.with_appended("unverified", "true").ok()?;
        let queue = self.queues.get(chat.queue).id().clone();
        let route = ReturnRoute::new(queue, Channel::Email, attributes);
        Some(VisitorMail { mailbox, address, subject, quota_key, route })
    }

    /// Posts an agent's reply, and also e-mails it if it is for a chat visitor who has left.
    pub(super) fn post_reply(&mut self, slots: ConversationSlots, message: NewMessage) -> Reply {
        let addressed = self.visitor_mail(&self.contacts.get(slots.contact).id).and_then(|mail| {
            let content = MessageContent::new(v1::MessageContent {
                to: vec![mail.address.clone()],
                subject: mail.subject.clone(),
                text: message.content.text.clone(),
                sender_name: message.content.sender_name.clone(),
                ..Default::default()
            });
            Some((content.ok()?, mail))
        });
        let Some((content, mail)) = addressed else { return self.post_message(slots, message) };
        let reply = self.post_message(slots, NewMessage { content, ..message });
        self.enqueue_last_message(mail);
        reply
    }

    /// Adds the message that was recorded last to the outbox of a mailbox.
    fn enqueue_last_message(&mut self, mail: VisitorMail) {
        let VisitorMail { mailbox: inbox, quota_key, route, .. } = mail;
        let state = &mut self.features.conversations;
        let Some((record, mailbox)) = state.records.last_mut().zip(state.inboxes.get_mut(&inbox))
        else {
            unreachable!("the reply has been recorded, and its mailbox exists");
        };
        if let MessageBody::Posted(posted) = &mut record.body {
            posted.needs_delivery = true;
        }
        let (thread, contact, seq) = (record.thread.clone(), record.contact.clone(), record.seq);
        let receipts = Arc::make_mut(&mut mailbox.receipts);
        receipts.insert(quota_key, contact.clone(), seq, &mut self.digest);
        Arc::make_mut(&mut mailbox.outbox).push(OutboxEntry {
            inbox: inbox.clone(),
            thread: thread.clone(),
            contact: contact.clone(),
            seq,
            index: self.entry.index,
            at: record.at,
            assets: Vec::new(),
            route: Some(route),
            expires: Some(record.at.plus(limits::REPLY_EXPIRES_AFTER)),
        });
        // Wakes the mailbox's poll of its outbox.
        state.changes.push(ConversationChange { inbox, thread, contact });
    }

    /// Withdraws the unanswered chat whose text the offline message in `slots` repeats.
    pub(super) fn withdraw_replaced_chat(&mut self, slots: ConversationSlots) {
        let message = self.features.conversations.live.get(slots.conversation);
        if !self.supports_level(level::WAITING_MESSAGES)
            || message.last_seq != 1
            || !self.is_gateway_inbox(&message.inbox)
        {
            return;
        }
        let id = self.contacts.get(slots.contact).attributes.value(REPLACED_CHAT_ATTRIBUTE);
        let chat = id.and_then(|id| self.conversation_slots(&ContactId::new(&id).ok()?));
        let Some(chat) = chat.filter(|chat| chat.contact != slots.contact) else { return };
        let contact = self.contacts.get(chat.contact);
        if contact.channel == Channel::Chat && contact.answered.is_none() {
            self.close_before_answer(chat.contact, Ending::Withdrawn, OfferEnd::Abandoned);
        }
    }
}
