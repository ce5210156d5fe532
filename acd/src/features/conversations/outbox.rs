//! Outboxes: the replies that an inbox has yet to deliver.

use alloc::{sync::Arc, vec::Vec};

use proto::stored::v1;

use super::{
    ConversationChange, Conversations, MessageBody, MessageContent, MessageDelivery, MessageOrigin,
    MessageRecord, ReturnRoute, limits,
};
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::codec::stored::{Stored, stored_messages};
use crate::config::limit;
use crate::ids::{ContactId, InboxId, ThreadKey};
use crate::limits::DEADLINES_PER_ENTRY_MAX;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The delay before another attempt to return an expired reply for which no contact could be opened.
const EXPIRY_RETRY_DELAY: Millis = Millis::seconds(60);

/// A reference to a reply that awaits delivery. Its text is in the records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutboxEntry {
    /// The inbox that delivers the reply.
    pub inbox: InboxId,
    /// The reply's thread.
    pub thread: ThreadKey,
    /// The reply's contact, which may have closed.
    pub contact: ContactId,
    /// The reply's sequence number.
    pub seq: u32,
    /// The log index of the reply's record.
    pub index: u64,
    /// The time of the reply.
    pub at: LogTime,
    /// The attached files.
    pub assets: Vec<Asset>,
    /// Where an agent's reply returns if it fails. `None` for an acknowledgement, and below feature
    /// level 6.
    pub route: Option<ReturnRoute>,
    /// When the reply fails unless a result is reported. `None` below feature level 6.
    pub expires: Option<LogTime>,
}

stored_messages! {
    OutboxEntry { inbox, thread, contact, seq, index, assets, route; at as at_ms, expires as expires_ms }
}

impl From<&OutboxEntry> for v1::OutboxEntry {
    fn from(entry: &OutboxEntry) -> Self {
        entry.to_stored()
    }
}

impl Conversations {
    /// Returns the reply that expires first. Within an outbox, replies expire in order.
    pub(super) fn next_expiring_reply(&self) -> Option<&OutboxEntry> {
        let firsts = self.inboxes.values().filter_map(|state| {
            state.outbox.get(state.outbox.partition_point(|entry| entry.expires.is_none()))
        });
        firsts.min_by_key(|entry| entry.expires)
    }
}

impl Centre {
    /// Iterates over the undelivered replies of `inbox`, oldest first.
    pub fn outbox<'a>(&'a self, inbox: &InboxId) -> core::slice::Iter<'a, OutboxEntry> {
        let state = self.features.conversations.inboxes.get(inbox);
        state.map(|state| state.outbox.iter()).unwrap_or_default()
    }

    /// Returns the number of undelivered replies in all inboxes.
    pub fn outbox_len(&self) -> usize {
        self.features.conversations.inboxes.values().map(|state| state.outbox.len()).sum()
    }

    /// Checks that the outbox of `inbox` has room for `reply`.
    pub(super) fn check_outbox_limits(
        &self,
        inbox: &InboxId,
        reply: &MessageContent,
    ) -> Result<(), Rejection> {
        limit("undelivered replies", self.outbox(inbox).len() + 1, limits::OUTBOX_MAX)?;
        let held = self.outbox(inbox).flat_map(|entry| &entry.assets).copied();
        let bytes: u64 = held.chain(reply.assets()).map(|asset| asset.bytes).sum();
        limit(
            "MiB of undelivered attachments",
            bytes.div_ceil(1 << 20) as usize,
            limits::OUTBOX_MIB_MAX,
        )
    }

    /// Drops the undelivered replies to customers with an identifier that matches `is_erased`, so
    /// that no failure reopens their conversations. Also used while restoring a backup.
    pub fn discard_replies_to(&mut self, is_erased: impl Fn(&str) -> bool) {
        let is_to_erased = |route: &ReturnRoute| route.customers().iter().any(|id| is_erased(id));
        for state in self.features.conversations.inboxes.values_mut() {
            let outbox = Arc::make_mut(&mut state.outbox);
            outbox.retain(|entry| !entry.route.as_ref().is_some_and(is_to_erased));
        }
    }

    /// Fails the replies that no gateway or adapter has delivered in time.
    pub(super) fn expire_replies(&mut self) {
        let now = self.clocks.now;
        for _ in 0..DEADLINES_PER_ENTRY_MAX {
            let next = self.features.conversations.next_expiring_reply();
            let Some(due) = next.filter(|it| it.expires <= Some(now)).cloned() else { break };
            let reported = Label::new("no delivery was reported within 25 hours")
                .and_then(|why| self.report_delivery(&due.inbox, &due.contact, due.seq, Some(why)));
            if reported.is_err()
                && let Some(state) = self.features.conversations.inboxes.get_mut(&due.inbox)
                && let Some(entry) =
                    Arc::make_mut(&mut state.outbox).iter_mut().find(|it| **it == due)
            {
                entry.expires = Some(now.plus(EXPIRY_RETRY_DELAY));
            }
            self.settle();
        }
    }

    /// Removes a reply from the outbox, unless it has left already, and records its result. A
    /// failed reply that cannot return to an agent stays in the outbox.
    pub(super) fn report_delivery(
        &mut self,
        inbox: &InboxId,
        contact: &ContactId,
        seq: u32,
        failure: Option<Label>,
    ) -> Outcome {
        let mut entries = self.outbox(inbox).enumerate();
        let found = entries.find(|(_, it)| it.seq == seq && it.contact == *contact);
        let Some((position, entry)) = found else { return Ok(Reply::Done) };
        let OutboxEntry { inbox, thread, contact, index, route, .. } = entry.clone();
        let reply = match failure.as_ref().zip(route) {
            Some((failure, route)) => {
                let origin = MessageOrigin::new(inbox.clone(), thread.clone(), route, index);
                self.return_reply(&origin, &contact, seq, failure)?
            }
            None => Reply::Done,
        };
        let state = &mut self.features.conversations;
        if let Some(owner) = state.inboxes.get_mut(&inbox) {
            Arc::make_mut(&mut owner.outbox).remove(position);
        }
        if let Some(slot) = state.live.find(contact.as_str()) {
            let conversation = state.live.get_mut(slot);
            conversation.deliveries = conversation.deliveries.saturating_add(1);
        }
        self.record_delivery(inbox, thread, contact, seq, failure);
        Ok(reply)
    }

    /// Records the delivery result of message `seq`, and notifies the conversation's participants.
    pub(super) fn record_delivery(
        &mut self,
        inbox: InboxId,
        thread: ThreadKey,
        contact: ContactId,
        seq: u32,
        failure: Option<Label>,
    ) {
        let state = &mut self.features.conversations;
        state.changes.push(ConversationChange {
            inbox: inbox.clone(),
            thread: thread.clone(),
            contact: contact.clone(),
        });
        let (at, body) = (self.clocks.now, MessageBody::Delivery(MessageDelivery { failure }));
        state.records.push(MessageRecord { contact, seq, inbox, thread, at, body });
    }
}
