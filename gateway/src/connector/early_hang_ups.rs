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

use super::far::Talk;
use super::{Connector, Due};
use crate::ari::{Channel, Request};
use crate::call::TRANSFER_TIMEOUT;

/// A hang-up within this time of a transfer request is attributed to the transfer, even a rejected
/// one, since Asterisk does not report the outcome to these phones.
const TRANSFER_HANG_UP_WINDOW: Duration = Duration::from_secs(5);
/// Time allowed for Asterisk to take the customer off hold after the phone hangs up. Until then it
/// cannot send a cause to the other site.
const UNHOLD_DELAY: Duration = Duration::from_secs(1);
/// The Q.850 cause that makes the other site's connector requeue the customer.
const REQUEUE_CAUSE: u32 = 38;

/// A transfer requested by a phone.
#[derive(Debug)]
struct Asked {
    at: Instant,
    stage: HangUpStage,
}

#[derive(Debug)]
enum HangUpStage {
    /// The transfer is pending, and the phone is still connected.
    Talks,
    /// The transfer is pending, and the phone has hung up. Holds the channel to the other site.
    HungUp(String),
    Refused,
}

/// What to do with an inter-site channel whose local phone has hung up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ChannelAction {
    /// The conversation is over.
    EndConversation,
    /// A transfer is pending in the cluster.
    Waits,
    /// The transfer was rejected, and the customer needs another agent.
    NeedsAgent,
}

/// Recent transfers by local phones whose customers are hosted by another site.
#[derive(Debug, Default)]
pub(super) struct EarlyHangUps {
    asked: HashMap<Talk, Asked>,
}

impl EarlyHangUps {
    /// Records a phone's transfer request.
    pub fn asks(&mut self, talk: Talk, now: Instant) {
        // Older transfers have been decided.
        self.asked.retain(|_, asked| now < asked.at + TRANSFER_HANG_UP_WINDOW + TRANSFER_TIMEOUT);
        self.asked.insert(talk, Asked { at: now, stage: HangUpStage::Talks });
    }

    /// Records that a transfer was rejected. Returns the inter-site channel if the phone has
    /// already hung up.
    fn refused(&mut self, talk: &Talk) -> Option<String> {
        let asked = self.asked.get_mut(talk)?;
        match std::mem::replace(&mut asked.stage, HangUpStage::Refused) {
            HangUpStage::HungUp(line) => Some(line),
            HangUpStage::Talks | HangUpStage::Refused => None,
        }
    }

    /// Decides what to do with a channel whose phone has hung up.
    fn hangs_up(&mut self, talk: &Talk, line: &str, now: Instant) -> ChannelAction {
        let is_early = |asked: &&mut Asked| now < asked.at + TRANSFER_HANG_UP_WINDOW;
        match self.asked.get_mut(talk).filter(is_early) {
            None => ChannelAction::EndConversation,
            Some(Asked { stage: HangUpStage::Refused, .. }) => ChannelAction::NeedsAgent,
            Some(asked) => {
                asked.stage = HangUpStage::HungUp(line.to_owned());
                ChannelAction::Waits
            }
        }
    }
}

impl Connector {
    /// Handles the inter-site channel of a local phone that has hung up.
    pub(super) fn on_local_phone_gone(&mut self, line: &Channel) {
        let now = Instant::now();
        let talk = Talk::of(line);
        let fate = talk.map(|talk| self.transfers.early_hang_ups.hangs_up(&talk, &line.id, now));
        match fate.unwrap_or(ChannelAction::EndConversation) {
            ChannelAction::EndConversation => self.ask(Request::go_on(&line.id)),
            ChannelAction::Waits => {
                self.timeline.note(now + TRANSFER_TIMEOUT, Due::NeedsAgent(line.id.clone()));
            }
            ChannelAction::NeedsAgent => self.schedule_requeue_hang_up(line.id.clone()),
        }
    }

    /// Handles the rejection of a local phone's transfer of a customer hosted by another site.
    pub(super) fn on_remote_transfer_rejected(&mut self, talk: &Talk) {
        if let Some(line) = self.transfers.early_hang_ups.refused(talk) {
            self.schedule_requeue_hang_up(line);
        }
    }

    fn schedule_requeue_hang_up(&mut self, line: String) {
        self.timeline.note(Instant::now() + UNHOLD_DELAY, Due::NeedsAgent(line));
    }

    /// Hangs up a channel so that the other site requeues the customer. The channel may have ended
    /// already.
    pub(super) fn hang_up_for_requeue(&mut self, line: &str) {
        self.ask(Request::hang_up(line, REQUEUE_CAUSE));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn talk(token: u64) -> Talk {
        Talk { contact: "pbx2-1.0".into(), token }
    }

    #[test]
    fn channel_is_kept_only_after_recent_transfer_request() {
        let (mut early, asked) = (EarlyHangUps::default(), Instant::now());
        early.asks(talk(7), asked);
        assert_eq!(
            early.hangs_up(&talk(8), "trunk", asked),
            ChannelAction::EndConversation,
            "the agent has another customer"
        );
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), ChannelAction::Waits);
        assert_eq!(early.refused(&talk(7)).as_deref(), Some("trunk"));
        assert_eq!(early.refused(&talk(7)), None);
        let later = asked + TRANSFER_HANG_UP_WINDOW;
        assert_eq!(
            early.hangs_up(&talk(7), "trunk", later),
            ChannelAction::EndConversation,
            "the conversation has continued"
        );
    }

    #[test]
    fn rejection_before_hang_up_still_requeues_customer() {
        let (mut early, asked) = (EarlyHangUps::default(), Instant::now());
        early.asks(talk(7), asked);
        assert_eq!(early.refused(&talk(7)), None, "the phone is still connected");
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), ChannelAction::NeedsAgent);
        // The agent tries again with another number.
        early.asks(talk(7), asked);
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), ChannelAction::Waits);
    }
}
