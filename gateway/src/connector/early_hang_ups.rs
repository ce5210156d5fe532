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
use crate::call::PASSED_ON_WITHIN;

/// A hang-up within this time of a transfer request is attributed to the transfer, even a rejected
/// one, since Asterisk does not report the outcome to these phones.
const ASKED_WITHIN: Duration = Duration::from_secs(5);
/// Time allowed for Asterisk to take the customer off hold after the phone hangs up. Until then it
/// cannot send a cause to the other site.
const OFF_HOLD_WITHIN: Duration = Duration::from_secs(1);
/// The Q.850 cause that makes the other site's connector requeue the customer.
const NEEDS_AGENT: u32 = 38;

/// A transfer requested by a phone.
#[derive(Debug)]
struct Asked {
    at: Instant,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    /// The transfer is pending, and the phone is still connected.
    Talks,
    /// The transfer is pending, and the phone has hung up. Holds the channel to the other site.
    HungUp(String),
    Refused,
}

/// What to do with an inter-site channel whose local phone has hung up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    /// The conversation is over.
    Ends,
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
        self.asked.retain(|_, asked| now < asked.at + ASKED_WITHIN + PASSED_ON_WITHIN);
        self.asked.insert(talk, Asked { at: now, stage: Stage::Talks });
    }

    /// Records that a transfer was rejected. Returns the inter-site channel if the phone has
    /// already hung up.
    fn refused(&mut self, talk: &Talk) -> Option<String> {
        let asked = self.asked.get_mut(talk)?;
        match std::mem::replace(&mut asked.stage, Stage::Refused) {
            Stage::HungUp(line) => Some(line),
            Stage::Talks | Stage::Refused => None,
        }
    }

    /// Decides what to do with a channel whose phone has hung up.
    fn hangs_up(&mut self, talk: &Talk, line: &str, now: Instant) -> Fate {
        let is_early = |asked: &&mut Asked| now < asked.at + ASKED_WITHIN;
        match self.asked.get_mut(talk).filter(is_early) {
            None => Fate::Ends,
            Some(Asked { stage: Stage::Refused, .. }) => Fate::NeedsAgent,
            Some(asked) => {
                asked.stage = Stage::HungUp(line.to_owned());
                Fate::Waits
            }
        }
    }
}

impl Connector {
    /// Handles the inter-site channel of a local phone that has hung up.
    pub(super) fn phone_has_left(&mut self, line: &Channel) {
        let now = Instant::now();
        let talk = Talk::of(line);
        let fate = talk.map(|talk| self.transfers.early_hang_ups.hangs_up(&talk, &line.id, now));
        match fate.unwrap_or(Fate::Ends) {
            Fate::Ends => self.ask(Request::go_on(&line.id)),
            Fate::Waits => {
                self.timeline.note(now + PASSED_ON_WITHIN, Due::NeedsAgent(line.id.clone()));
            }
            Fate::NeedsAgent => self.needs_agent_soon(line.id.clone()),
        }
    }

    /// Handles the rejection of a local phone's transfer of a customer hosted by another site.
    pub(super) fn far_transfer_is_refused(&mut self, talk: &Talk) {
        if let Some(line) = self.transfers.early_hang_ups.refused(talk) {
            self.needs_agent_soon(line);
        }
    }

    fn needs_agent_soon(&mut self, line: String) {
        self.timeline.note(Instant::now() + OFF_HOLD_WITHIN, Due::NeedsAgent(line));
    }

    /// Hangs up a channel so that the other site requeues the customer. The channel may have ended
    /// already.
    pub(super) fn needs_agent(&mut self, line: &str) {
        self.ask(Request::hang_up(line, NEEDS_AGENT));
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
        assert_eq!(early.hangs_up(&talk(8), "trunk", asked), Fate::Ends, "it has another customer");
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), Fate::Waits);
        assert_eq!(early.refused(&talk(7)).as_deref(), Some("trunk"));
        assert_eq!(early.refused(&talk(7)), None);
        let later = asked + ASKED_WITHIN;
        assert_eq!(early.hangs_up(&talk(7), "trunk", later), Fate::Ends, "they have talked on");
    }

    #[test]
    fn rejection_before_hang_up_still_requeues_customer() {
        let (mut early, asked) = (EarlyHangUps::default(), Instant::now());
        early.asks(talk(7), asked);
        assert_eq!(early.refused(&talk(7)), None, "the phone is still there");
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), Fate::NeedsAgent);
        // The agent tries again with another number.
        early.asks(talk(7), asked);
        assert_eq!(early.hangs_up(&talk(7), "trunk", asked), Fate::Waits);
    }
}
