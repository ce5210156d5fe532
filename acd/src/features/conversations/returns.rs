//! Returns undelivered replies to agents.
//!
//! While the reply's own conversation is open, the failure counts as unread there. Otherwise a
//! notice joins or opens the thread's next conversation. Nothing is sent automatically, so returns
//! cannot loop.

use alloc::{format, string::String, sync::Arc};

use proto::stored::v1;

use super::messages::NewMessage;
use super::{MessageAuthor, MessageContent, MessageOrigin};
use crate::apply::Outcome;
use crate::config::limit;
use crate::ids::{ContactId, InboxId};
use crate::limits::CONTACTS_MAX;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::Millis;

/// Returns the idempotency key of the notice that reply `seq` of `contact` was not delivered.
pub fn undelivered_notice_id(contact: &str, seq: u32) -> String {
    format!("undelivered {contact} {seq}")
}

impl Centre {
    /// Brings the failure of reply `seq` of `contact` to an agent's attention, once.
    pub(super) fn return_reply(
        &mut self,
        origin: &MessageOrigin,
        contact: &ContactId,
        seq: u32,
        failure: &Label,
    ) -> Outcome {
        let id = Label::new(&undelivered_notice_id(contact.as_str(), seq))?;
        let key = self.inbound_key(&origin.thread, &id);
        if let Some(reply) = self.first_reply_to(&origin.inbox, key) {
            return Ok(reply);
        }
        let content = MessageContent::new(v1::MessageContent {
            text: failure.as_str().into(),
            undelivered_contact: contact.as_str().into(),
            ..Default::default()
        })?;
        let slots = self.reopen_thread(origin, Millis::ZERO)?;
        let state = &mut self.features.conversations;
        let conversation = state.change(slots.conversation);
        // The customer awaits a reply again, even if this contact has none of their messages.
        conversation.customer_seq = conversation.customer_seq.max(1);
        conversation.replied_seq = 0;
        if conversation.contact == *contact {
            conversation.failed_seq = conversation.failed_seq.max(seq);
            if let Some(owner) = state.inboxes.get_mut(&origin.inbox) {
                Arc::make_mut(&mut owner.receipts).insert(
                    key,
                    contact.clone(),
                    seq,
                    &mut self.digest,
                );
            }
            return Ok(Reply::Posted { contact: contact.clone(), seq });
        }
        conversation.failed_seq = conversation.last_seq.saturating_add(1);
        conversation.returned_from = Some(contact.clone());
        let (author, receipt) = (MessageAuthor::System, Some(key));
        Ok(self
            .post_message(slots, NewMessage { author, id, content, is_outbound: false, receipt }))
    }

    /// Records the failure of a reply that was reported as sent, and returns the reply to an agent.
    pub(super) fn report_bounce(
        &mut self,
        origin: MessageOrigin,
        contact: ContactId,
        seq: u32,
        failure: Label,
    ) -> Outcome {
        if self.is_origin_erased(&origin) {
            return Ok(Reply::Done);
        }
        let reply = self.return_reply(&origin, &contact, seq, &failure)?;
        self.record_delivery(origin.inbox, origin.thread, contact, seq, Some(failure));
        Ok(reply)
    }

    /// Checks that a contact can be opened for each agent's reply in the outbox of `inbox`.
    pub(super) fn check_outbox_can_return(&self, inbox: &InboxId) -> Result<(), Rejection> {
        let routes = self.outbox(inbox).filter_map(|entry| entry.route.as_ref());
        for (earlier, route) in routes.enumerate() {
            limit("contacts", self.contacts.len() + earlier + 1, CONTACTS_MAX)?;
            self.prepare_reopening(inbox, route)?;
        }
        Ok(())
    }
}
