//! Outboxes: the replies that an inbox has yet to deliver.

use alloc::{sync::Arc, vec::Vec};

use proto::stored::v1;

use super::{
    ConversationChange, MessageBody, MessageContent, MessageDelivery, MessageRecord, limits,
};
use crate::asset::Asset;
use crate::codec::stored::{Stored, stored_messages};
use crate::config::limit;
use crate::ids::{ContactId, InboxId, ThreadKey};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::LogTime;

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
}

stored_messages! {
    OutboxEntry { inbox, thread, contact, seq, index, assets; at as at_ms }
}

impl From<&OutboxEntry> for v1::OutboxEntry {
    fn from(entry: &OutboxEntry) -> Self {
        entry.to_stored()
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

    /// Records a reply's delivery result. Does nothing if the reply has already left the outbox.
    pub(super) fn record_delivery(
        &mut self,
        inbox: InboxId,
        contact: ContactId,
        seq: u32,
        failure: Option<Label>,
    ) {
        let found = self.outbox(&inbox).position(|it| it.seq == seq && it.contact == contact);
        let state = &mut self.features.conversations;
        let Some((position, owner)) = found.zip(state.inboxes.get_mut(&inbox)) else { return };
        let thread = Arc::make_mut(&mut owner.outbox).remove(position).thread;
        if let Some(slot) = state.live.find(contact.as_str()) {
            let conversation = state.live.get_mut(slot);
            conversation.deliveries = conversation.deliveries.saturating_add(1);
        }
        state.changes.push(ConversationChange {
            inbox: inbox.clone(),
            thread: thread.clone(),
            contact: contact.clone(),
        });
        let (at, body) = (self.clocks.now, MessageBody::Delivery(MessageDelivery { failure }));
        state.records.push(MessageRecord { contact, seq, inbox, thread, at, body });
    }
}
