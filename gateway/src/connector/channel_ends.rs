//! Distinguishes an agent's hang-up from a channel ended by a failed transfer.
//!
//! A phone may ask Asterisk to join its two channels ([`super::transfers`]). Asterisk first takes
//! the customer off hold, then waits half a second for audio from a local channel (`local_call` in
//! `main/core_local.c`). If a bridge or one of the channels ends in that time, the join fails and
//! Asterisk ends the agent's channel to the customer, as if the agent had hung up. The failure may
//! be reported later. So when a channel ends soon after a hold and its phone had a second channel,
//! the event is withheld from the call for a while. The customer hears silence in the meantime.

use std::collections::HashMap;
use std::time::Duration;

use tokio::time::Instant;

use super::{Connector, Scheduled};
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, is_customer_channel};

/// Maximum time from the end of a hold until Asterisk reports an attended transfer. Asterisk itself
/// needs 0.5 s.
const TRANSFER_REPORT_TIMEOUT: Duration = Duration::from_secs(2);

/// A channel recently taken off hold.
#[derive(Debug)]
struct OffHold {
    since: Instant,
    /// Whether the channel has ended and the event is being withheld from its call.
    has_ended: bool,
}

/// Tracks channels that Asterisk may be about to connect in a transfer, so that their ends are not
/// mistaken for hang-ups.
#[derive(Debug, Default)]
pub(super) struct ChannelEnds {
    channels: HashMap<String, OffHold>,
}

impl ChannelEnds {
    /// Records the end of a hold.
    fn record_unhold(&mut self, channel_id: &str, now: Instant) {
        self.channels.retain(|_, channel_id| {
            channel_id.has_ended || now < channel_id.since + TRANSFER_REPORT_TIMEOUT
        });
        if !self.is_withheld(channel_id) {
            self.channels.insert(channel_id.to_owned(), OffHold { since: now, has_ended: false });
        }
    }

    /// Records the end of a channel. Returns the time until which to withhold the event, if any.
    fn withhold(&mut self, channel_id: &str, now: Instant) -> Option<Instant> {
        let channel_id = self.channels.get_mut(channel_id)?;
        let until = channel_id.since + TRANSFER_REPORT_TIMEOUT;
        channel_id.has_ended |= now < until;
        channel_id.has_ended.then_some(until)
    }

    /// Returns whether the end of a channel is being withheld from its call.
    pub fn is_withheld(&self, channel_id: &str) -> bool {
        self.channels.get(channel_id).is_some_and(|channel_id| channel_id.has_ended)
    }

    /// Stops tracking a channel. Returns `true` if its end was being withheld.
    fn release(&mut self, channel_id: &str) -> bool {
        self.channels.remove(channel_id).is_some_and(|channel_id| channel_id.has_ended)
    }
}

impl Connector {
    /// Treats every agent channel in `channels` as just taken off hold, since that event may have
    /// been missed while Asterisk was unreachable.
    pub(super) fn assume_unheld<'a>(&mut self, channels: impl Iterator<Item = &'a Channel>) {
        channels.filter(|line| is_customer_channel(line)).for_each(|line| self.on_unhold(line));
    }

    /// Handles the end of a hold.
    pub(super) fn on_unhold(&mut self, agent_channel: &Channel) {
        if self.can_be_joined(agent_channel) {
            self.transfers.channel_ends.record_unhold(&agent_channel.id, Instant::now());
        }
    }

    /// Returns whether the channel's phone may have a second channel, which a transfer could
    /// connect it to. Assumed for a phone at another site, where only that site's connector knows.
    fn can_be_joined(&self, agent_channel: &Channel) -> bool {
        let call = self.call_for_channel(&agent_channel.id);
        let (Some(call), Some(phone)) = (call, agent_channel.phone()) else { return false };
        call.is_remote_phone(&agent_channel.id)
            || self.phones.other_calls.has_phone(phone)
            || self.calls.values().any(|call| call.is_from_endpoint(phone))
    }

    /// Handles the end of a channel.
    pub(super) fn on_channel_ended(&mut self, channel_id: &str, cause: u32) {
        let call = self.call_for_channel(channel_id);
        let looks_like_goodbye =
            cause == NORMAL && call.is_some_and(|call| call.ends_with(channel_id));
        let withheld_until = match looks_like_goodbye {
            true => self.transfers.channel_ends.withhold(channel_id, Instant::now()),
            false => None,
        };
        match withheld_until {
            Some(until) => {
                self.timeline.schedule(until, Scheduled::DeliverChannelEnd(channel_id.to_owned()))
            }
            None => self.dispatch_channel_end(channel_id, cause),
        }
    }

    /// Delivers a withheld channel end to its call, once the transfer is known or has been ruled
    /// out.
    pub(super) fn deliver_withheld_end(&mut self, channel_id: &str) {
        if self.transfers.channel_ends.release(channel_id) {
            self.dispatch_channel_end(channel_id, NORMAL);
        }
    }

    fn dispatch_channel_end(&mut self, line: &str, cause: u32) {
        self.with_owner(line, |call, line| call.on_channel_gone(line, cause));
        self.owners.remove(line);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn channel_end_after_failed_join_waits_for_report() {
        let (mut ends, start) = (ChannelEnds::default(), Instant::now());
        ends.record_unhold("boryss", start);
        let failed = start + Duration::from_millis(520);
        assert_eq!(ends.withhold("boryss", failed), Some(start + TRANSFER_REPORT_TIMEOUT));
        // Both events arrive twice.
        ends.record_unhold("boryss", failed);
        assert_eq!(ends.withhold("boryss", failed), Some(start + TRANSFER_REPORT_TIMEOUT));
        // Other channels are unaffected.
        ends.record_unhold("lenas", start + TRANSFER_REPORT_TIMEOUT);
        assert!(ends.is_withheld("boryss") && !ends.is_withheld("lenas"));
        assert!(ends.release("boryss"), "the report has arrived");
        assert!(!ends.release("boryss") && !ends.release("lenas"));
    }

    #[test]
    fn channel_end_is_immediate_if_no_join_is_possible() {
        let (mut ends, start) = (ChannelEnds::default(), Instant::now());
        assert_eq!(ends.withhold("annas", start), None);
        ends.record_unhold("annas", start);
        assert_eq!(
            ends.withhold("annas", start + TRANSFER_REPORT_TIMEOUT),
            None,
            "the conversation has continued"
        );
        ends.record_unhold("annas", start);
        assert!(!ends.release("annas"), "the channel is still up");
        assert_eq!(ends.withhold("annas", start), None);
    }
}
