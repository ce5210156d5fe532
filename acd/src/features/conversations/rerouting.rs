//! The fallback queue of a messenger's message whose own queue cannot take it.
//!
//! A messenger discards a message that its adapter or bot does not collect. A mail waits in its
//! folder instead, and a chat's visitor sees the rejection.

use super::{ConversationRoute, Inbox, limits};
use crate::channel::Channel;
use crate::ids::{InboxId, PrincipalId, QueueId};
use crate::level;
use crate::state::centre::Centre;

impl Centre {
    /// Returns the queue that the inbox's recent messages named in vain, until it takes them.
    pub fn rejected_queue<'a>(&self, inbox: &'a Inbox) -> Option<&'a QueueId> {
        let is_recent = self.now() < inbox.rerouted.plus(limits::REROUTING_REPORTED_FOR);
        inbox.rejected_queue.as_ref().filter(|queue| is_recent && !self.takes_messages(queue))
    }

    fn takes_messages(&self, queue: &QueueId) -> bool {
        let queue = self.queues.by_key(queue.as_str());
        queue.is_some_and(|queue| queue.config.channels.contains(Channel::Message))
    }

    /// Replaces a route's unusable queue by the inbox's last usable one, or else by the first within
    /// the sender's scope. Returns the queue that the route named, if the route can have a fallback.
    pub(super) fn apply_fallback_queue(
        &self,
        principal: &PrincipalId,
        inbox: &InboxId,
        route: &mut ConversationRoute,
    ) -> Option<QueueId> {
        if route.channel != Channel::Message || !self.supports_level(level::RELIABLE_INTAKE) {
            return None;
        }
        let named = route.queue.clone();
        let is_allowed = |queue: &QueueId| self.check_ingress_scope(principal, queue).is_ok();
        if is_allowed(&named) && !self.takes_messages(&named) {
            let last = self.inbox(inbox).and_then(|inbox| inbox.last_queue.as_ref());
            let queues = self.queues.iter().map(|queue| queue.id());
            let usable = queues.filter(|queue| self.takes_messages(queue) && is_allowed(queue));
            route.queue = usable.min_by_key(|it| (Some(*it) != last, it.as_str()))?.clone();
        }
        Some(named)
    }
}

impl Inbox {
    /// Records that the message which has just been received named one queue and `used` another, or
    /// the same.
    pub(super) fn record_routing(&mut self, named: QueueId, used: &QueueId) {
        if named == *used {
            self.last_queue = Some(named);
        } else {
            (self.rejected_queue, self.rerouted) = (Some(named), self.used);
        }
    }
}
