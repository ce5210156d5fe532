//! Handles phones that hang up immediately after requesting a transfer, when another site hosts the
//! customer.
//!
//! The other site would take the end of the phone's channel as the end of the conversation. So when
//! a local phone hangs up, the dial plan first passes the inter-site channel to this connector:
//! `Stasis(quorumcall,left)`. If the phone has just requested a transfer, the channel stays up
//! until the cluster has decided and the other site ends it. Any other channel ends immediately.

use std::collections::HashMap;
use std::time::Duration;

use tokio::time::Instant;

use super::remote::Conversation;
use super::{Connector, Scheduled};
use crate::ari::{Channel, Request};
use crate::call::TRANSFER_TIMEOUT;

/// How soon after a transfer request a phone's hang-up counts as part of that transfer, even a
/// rejected one. Applies only when another site hosts the customer. In that case, Asterisk does not
/// notify the phone of the transfer's result.
const TRANSFER_HANG_UP_WINDOW: Duration = Duration::from_secs(5);
/// How long to keep the inter-site channel up after a transferring phone hangs up. Asterisk must
/// first take the customer off hold. Until then, it cannot send the hang-up cause to the customer's
/// site.
const UNHOLD_DELAY: Duration = Duration::from_secs(1);
/// The Q.850 hang-up cause "network out of order". On receiving it, the connector at the customer's
/// site requeues the customer.
const REQUEUE_CAUSE: u32 = 38;

/// A transfer requested by a phone.
#[derive(Debug)]
struct RequestedTransfer {
    at: Instant,
    stage: HangUpStage,
}

#[derive(Debug)]
enum HangUpStage {
    /// The transfer is pending, and the transferring phone is still connected.
    Connected,
    /// The transfer is pending, and the transferring phone has hung up. Holds the id of the channel
    /// to the site that hosts the customer.
    HungUp(String),
    Rejected,
}

/// What to do with an inter-site channel whose local phone has hung up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ChannelAction {
    /// End the conversation, since the phone's hang-up was not part of a pending transfer.
    EndConversation,
    /// Keep the channel to the customer's site up, since the transfer that the phone requested is
    /// pending in the cluster.
    Wait,
    /// Make the customer's site requeue the customer. The agent's phone has hung up, and its
    /// transfer was rejected.
    NeedsAgent,
}

/// Tracks recent transfer requests from local phones, for customers hosted by another site. A phone
/// may hang up straight after its request, and this must not end the customer's call.
#[derive(Debug, Default)]
pub(super) struct EarlyHangUps {
    transfers: HashMap<Conversation, RequestedTransfer>,
}

impl EarlyHangUps {
    /// Records that the local agent's phone in `conversation` has requested a transfer.
    pub fn asks(&mut self, conversation: Conversation, now: Instant) {
        // Older transfers have been decided.
        self.transfers
            .retain(|_, requested| now < requested.at + TRANSFER_HANG_UP_WINDOW + TRANSFER_TIMEOUT);
        self.transfers
            .insert(conversation, RequestedTransfer { at: now, stage: HangUpStage::Connected });
    }

    /// Records that the transfer requested in `conversation` was rejected. If the agent's phone has
    /// already hung up, returns the id of the channel to the site that hosts the customer.
    fn refused(&mut self, conversation: &Conversation) -> Option<String> {
        let requested = self.transfers.get_mut(conversation)?;
        match std::mem::replace(&mut requested.stage, HangUpStage::Rejected) {
            HangUpStage::HungUp(line) => Some(line),
            HangUpStage::Connected | HangUpStage::Rejected => None,
        }
    }

    /// Decides what to do with the inter-site channel `channel_id` after the local agent in
    /// `conversation` has hung up. The channel leads to the site that hosts the customer.
    fn on_hang_up(
        &mut self,
        conversation: &Conversation,
        channel_id: &str,
        now: Instant,
    ) -> ChannelAction {
        let is_early =
            |requested: &&mut RequestedTransfer| now < requested.at + TRANSFER_HANG_UP_WINDOW;
        match self.transfers.get_mut(conversation).filter(is_early) {
            None => ChannelAction::EndConversation,
            Some(RequestedTransfer { stage: HangUpStage::Rejected, .. }) => {
                ChannelAction::NeedsAgent
            }
            Some(requested) => {
                requested.stage = HangUpStage::HungUp(channel_id.to_owned());
                ChannelAction::Wait
            }
        }
    }
}

impl Connector {
    /// Handles a local agent's hang-up in a conversation hosted by another site. Hangs up
    /// `inter_site_channel`, unless the agent's phone has just requested a transfer.
    pub(super) fn on_local_phone_gone(&mut self, inter_site_channel: &Channel) {
        let now = Instant::now();
        let conversation = Conversation::of(inter_site_channel);
        let action = conversation.map(|conversation| {
            self.transfers.early_hang_ups.on_hang_up(&conversation, &inter_site_channel.id, now)
        });
        match action.unwrap_or(ChannelAction::EndConversation) {
            ChannelAction::EndConversation => {
                self.request(Request::return_to_dialplan(&inter_site_channel.id))
            }
            ChannelAction::Wait => {
                self.timeline.schedule(
                    now + TRANSFER_TIMEOUT,
                    Scheduled::HangUpUnattended(inter_site_channel.id.clone()),
                );
            }
            ChannelAction::NeedsAgent => {
                self.schedule_requeue_hang_up(inter_site_channel.id.clone())
            }
        }
    }

    /// Handles a rejected transfer in a conversation hosted by another site. A local agent's phone
    /// had requested the transfer.
    pub(super) fn on_remote_transfer_rejected(&mut self, conversation: &Conversation) {
        if let Some(line) = self.transfers.early_hang_ups.refused(conversation) {
            self.schedule_requeue_hang_up(line);
        }
    }

    fn schedule_requeue_hang_up(&mut self, line: String) {
        self.timeline.schedule(Instant::now() + UNHOLD_DELAY, Scheduled::HangUpUnattended(line));
    }

    /// Hangs up the inter-site channel `channel_id` so that the other site requeues its customer.
    /// The hang-up cause signals the requeue. The channel may have ended already.
    pub(super) fn hang_up_for_requeue(&mut self, channel_id: &str) {
        self.request(Request::hang_up(channel_id, REQUEUE_CAUSE));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conversation(token: u64) -> Conversation {
        Conversation { contact: "pbx2-1.0".into(), token }
    }

    #[test]
    fn channel_is_kept_only_after_recent_transfer_request() {
        let (mut early, requested) = (EarlyHangUps::default(), Instant::now());
        early.asks(conversation(7), requested);
        assert_eq!(
            early.on_hang_up(&conversation(8), "trunk", requested),
            ChannelAction::EndConversation,
            "the agent has another customer"
        );
        assert_eq!(early.on_hang_up(&conversation(7), "trunk", requested), ChannelAction::Wait);
        assert_eq!(early.refused(&conversation(7)).as_deref(), Some("trunk"));
        assert_eq!(early.refused(&conversation(7)), None);
        let later = requested + TRANSFER_HANG_UP_WINDOW;
        assert_eq!(
            early.on_hang_up(&conversation(7), "trunk", later),
            ChannelAction::EndConversation,
            "the conversation has continued"
        );
    }

    #[test]
    fn rejection_before_hang_up_still_requeues_customer() {
        let (mut early, requested) = (EarlyHangUps::default(), Instant::now());
        early.asks(conversation(7), requested);
        assert_eq!(early.refused(&conversation(7)), None, "the phone is still connected");
        assert_eq!(
            early.on_hang_up(&conversation(7), "trunk", requested),
            ChannelAction::NeedsAgent
        );
        // The agent tries again with another number.
        early.asks(conversation(7), requested);
        assert_eq!(early.on_hang_up(&conversation(7), "trunk", requested), ChannelAction::Wait);
    }
}
