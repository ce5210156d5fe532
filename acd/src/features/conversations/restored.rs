//! Conversations after a restore, when inboxes read their sources again from the backup's position.
//!
//! The lost cluster may have answered or erased any message that arrived before the restore.

use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::messages::NewMessage;
use super::{ConversationRoute, MessageContent, OutboxEntry, ReturnRoute, limits};
use crate::channel::Channel;
use crate::contact::Stage;
use crate::ids::ContactId;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The id of the notice that a conversation may have been answered before a restore.
pub const POSSIBLY_ANSWERED_ID: &str = "possibly-answered";
/// For how long after a restore an e-mail without an arrival time counts as read again. Gateways of
/// release 0.1.5 report no arrival times.
const UNDATED_MAIL_WINDOW: Millis = Millis::hours(1);

/// Returns the notice that takes the place of a reread message's acknowledgement.
pub(super) fn possibly_answered_notice() -> Option<NewMessage> {
    let text = "Restored from a backup: this conversation may already have been answered.";
    let (id, content) = (Label::new(POSSIBLY_ANSWERED_ID).ok()?, MessageContent::plain(text).ok()?);
    Some(NewMessage::notice(id, content))
}

impl Centre {
    /// Returns the earliest time at which a message can have arrived, if that precedes the latest
    /// restore.
    pub(super) fn reread_arrival(
        &self,
        route: &ConversationRoute,
        content: &MessageContent,
    ) -> Option<LogTime> {
        let restore = self.last_restore()?;
        let is_catching_up = route.channel == Channel::Email
            && self.now() < LogTime(restore.restored_ms).plus(UNDATED_MAIL_WINDOW);
        let arrived = content.arrived_at_ms.filter(|at| *at > 0);
        let arrived = arrived.or(is_catching_up.then_some(restore.taken_ms))?;
        (arrived <= restore.restored_ms).then_some(LogTime(arrived))
    }

    /// Returns whether a message is read again after a restore, and predates its sender's erasure.
    pub fn is_erased_reread(&self, route: &ConversationRoute, content: &MessageContent) -> bool {
        self.reread_arrival(route, content).is_some_and(|arrived| {
            let sender =
                ReturnRoute::new(route.queue.clone(), route.channel, route.attributes.clone());
            self.erasure_time(&sender.customers()) >= Some(arrived)
        })
    }

    /// Marks the backup's open conversations, and stops the expiry of its replies.
    pub(crate) fn on_conversations_restored(&mut self) {
        for state in self.features.conversations.inboxes.values_mut() {
            Arc::make_mut(&mut state.outbox).iter_mut().for_each(|reply| reply.expires = None);
        }
        let contacts = self.conversations().filter_map(|it| self.contact(&it.contact));
        let open = contacts
            .filter(|it| it.channel != Channel::Chat && !matches!(it.stage, Stage::WrapUp { .. }));
        for id in BTreeSet::from_iter(open.map(|contact| contact.id.clone())) {
            if let Some((slots, notice)) =
                self.conversation_slots(&id).zip(possibly_answered_notice())
            {
                self.post_message(slots, notice);
            }
        }
    }

    /// Gives resumed replies a new expiry, which keeps each outbox in the order of expiry.
    pub(crate) fn restart_reply_expiry(&mut self) {
        let latest = self.now().plus(limits::REPLY_EXPIRES_AFTER);
        for state in self.features.conversations.inboxes.values_mut() {
            let expires = state.outbox.iter().find_map(|reply| reply.expires).unwrap_or(latest);
            for reply in Arc::make_mut(&mut state.outbox) {
                reply.expires.get_or_insert(expires);
            }
        }
    }

    /// Drops the held replies of `contacts`, without returning them to an agent.
    pub(crate) fn discard_held_replies(
        &mut self,
        contacts: &BTreeSet<ContactId>,
    ) -> Result<(), Rejection> {
        let why = Label::new("discarded after a restore; it may have been sent earlier")?;
        let held = self.held_replies().filter(|reply| contacts.contains(&reply.contact));
        for OutboxEntry { inbox, contact, seq, .. } in Vec::from_iter(held.cloned()) {
            let outbox = self.features.conversations.inboxes.get_mut(&inbox);
            let mut replies = outbox.into_iter().flat_map(|it| Arc::make_mut(&mut it.outbox));
            if let Some(reply) = replies.find(|it| it.seq == seq && it.contact == contact) {
                reply.route = None;
            }
            self.report_delivery(&inbox, &contact, seq, Some(why.clone()))?;
        }
        Ok(())
    }
}
