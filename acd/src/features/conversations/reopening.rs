//! The continuation of a thread whose contact may have closed.

use alloc::{string::String, vec::Vec};

use super::opening::INGRESS;
use super::{ConversationRoute, ConversationSlots};
use crate::apply::contacts::enqueue::NewContact;
use crate::channel::Channel;
use crate::codec::stored::stored_messages;
use crate::ids::{InboxId, PrincipalId, QueueId, ThreadKey};
use crate::level;
use crate::output::record::{erasure_identifiers, raw_identifiers};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Attributes;
use crate::time::Millis;

/// The parameters of a contact that continues a closed conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReturnRoute {
    /// The queue. If it no longer takes the channel, another queue is used.
    pub queue: QueueId,
    /// E-mail or message.
    pub channel: Channel,
    /// The earlier contact's attributes, which identify the customer.
    pub attributes: Attributes,
}

impl ReturnRoute {
    /// Creates a route from the earlier contact's properties.
    pub fn new(queue: QueueId, channel: Channel, attributes: Attributes) -> Self {
        Self { queue, channel, attributes }
    }

    /// Returns the customer's identifiers in every form under which they may have been erased.
    pub(super) fn customers(&self) -> Vec<String> {
        let raw = raw_identifiers(self.channel, &self.attributes, None);
        erasure_identifiers(raw, level::RELIABLE_MESSAGES)
    }
}

/// The thread and contact of a recorded message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MessageOrigin {
    /// The message's inbox, which may have been deleted.
    pub inbox: InboxId,
    /// The message's thread.
    pub thread: ThreadKey,
    /// How to open a new contact.
    pub route: ReturnRoute,
    /// The log index of the message's record.
    pub index: u64,
}

impl MessageOrigin {
    /// Creates the origin of the message that was recorded at log `index`.
    pub fn new(inbox: InboxId, thread: ThreadKey, route: ReturnRoute, index: u64) -> Self {
        Self { inbox, thread, route, index }
    }
}

stored_messages! {
    ReturnRoute { queue, channel, attributes }
    MessageOrigin { inbox, thread, route, index }
}

impl Centre {
    /// Returns whether a message's customer was erased after the message was recorded.
    pub(super) fn is_origin_erased(&self, origin: &MessageOrigin) -> bool {
        let Some(key) = self.erasures.key() else { return false };
        let erased_at = |id: &str| self.erasures.of(proto::erased::hashed(key, id));
        origin.route.customers().iter().any(|id| erased_at(id) >= Some(origin.index))
    }

    /// Returns the parameters of a contact for `route`. Fails at the limit of contacts, or if no
    /// queue takes the channel.
    pub(super) fn prepare_reopening(
        &self,
        inbox: &InboxId,
        route: &ReturnRoute,
    ) -> Result<NewContact, Rejection> {
        let ReturnRoute { queue, channel, attributes } = route.clone();
        let suitable = self.queues.iter().filter(|it| it.config.channels.contains(channel));
        let found = suitable.map(|it| it.id()).min_by_key(|id| (**id != queue, id.as_str()));
        let queue = found.cloned().unwrap_or(queue);
        let route = ConversationRoute::new(queue, channel, attributes);
        self.prepare_conversation(&PrincipalId::new(INGRESS)?, inbox, &route)
    }

    /// Returns the thread's open conversation, or enqueues one that has already `waited`.
    pub(super) fn reopen_thread(
        &mut self,
        MessageOrigin { inbox, thread, route, .. }: &MessageOrigin,
        waited: Millis,
    ) -> Result<ConversationSlots, Rejection> {
        let not_taken = || Rejection::ChannelNotTaken { queue: route.queue.as_str().into() };
        // A chat needs its visitor, and is the only channel that a queue can turn away.
        if route.channel == Channel::Chat {
            return Err(not_taken());
        }
        if let Some(slots) = self.find_thread(inbox, thread) {
            return Ok(slots);
        }
        let new = self.prepare_reopening(inbox, route)?;
        self.open_conversation(new, inbox.clone(), thread.clone(), waited).map_err(|_| not_taken())
    }
}
