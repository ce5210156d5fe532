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

/// How long to wait for Asterisk to report an attended transfer after it takes the customer off
/// hold. Asterisk itself needs 0.5 s.
const TRANSFER_REPORT_TIMEOUT: Duration = Duration::from_secs(2);

/// The state of an agent's channel just after the phone took a call off hold. This may be the first
/// step of an attended transfer.
#[derive(Debug)]
struct OffHold {
    since: Instant,
    /// Whether the agent's channel has ended without its call being notified yet. The notification
    /// is delayed in case a transfer was the cause.
    has_ended: bool,
}

/// Tracks agents' channels on which an attended transfer may be starting. If such a channel ends,
/// its hang-up event is delayed. This keeps a failed transfer from being mistaken for the agent
/// hanging up.
#[derive(Debug, Default)]
pub(super) struct ChannelEnds {
    channels: HashMap<String, OffHold>,
}

impl ChannelEnds {
    /// Records that the phone on `channel_id` has taken a call off hold. This may be the first step
    /// of an attended transfer.
    fn record_unhold(&mut self, channel_id: &str, now: Instant) {
        self.channels.retain(|_, channel_id| {
            channel_id.has_ended || now < channel_id.since + TRANSFER_REPORT_TIMEOUT
        });
        if !self.is_withheld(channel_id) {
            self.channels.insert(channel_id.to_owned(), OffHold { since: now, has_ended: false });
        }
    }

    /// Records that `channel_id` has ended. If an attended transfer may be the cause, the hang-up
    /// event must be delayed, and this returns the time at which to deliver it.
    fn withhold(&mut self, channel_id: &str, now: Instant) -> Option<Instant> {
        let channel_id = self.channels.get_mut(channel_id)?;
        let until = channel_id.since + TRANSFER_REPORT_TIMEOUT;
        channel_id.has_ended |= now < until;
        channel_id.has_ended.then_some(until)
    }

    /// Returns whether the hang-up event of `channel_id` is being delayed. It is delayed when an
    /// attended transfer may have ended the channel.
    pub fn is_withheld(&self, channel_id: &str) -> bool {
        self.channels.get(channel_id).is_some_and(|channel_id| channel_id.has_ended)
    }

    /// Stops watching `channel_id` for an attended transfer. Returns `true` if the channel has
    /// ended and its call has yet to be notified.
    fn release(&mut self, channel_id: &str) -> bool {
        self.channels.remove(channel_id).is_some_and(|channel_id| channel_id.has_ended)
    }
}

impl Connector {
    /// Assumes that each agent's channel in `channels` may be starting an attended transfer. Such a
    /// transfer begins with an unhold event, which may have been missed while Asterisk was
    /// unreachable.
    pub(super) fn assume_unheld<'a>(&mut self, channels: impl Iterator<Item = &'a Channel>) {
        channels.filter(|line| is_customer_channel(line)).for_each(|line| self.on_unhold(line));
    }

    /// Handles the phone on `agent_channel` taking a call off hold. Records the event if it may be
    /// the first step of an attended transfer.
    pub(super) fn on_unhold(&mut self, agent_channel: &Channel) {
        if self.can_be_joined(agent_channel) {
            self.transfers.channel_ends.record_unhold(&agent_channel.id, Instant::now());
        }
    }

    /// Returns whether the phone on `agent_channel` may have a second call, as needed for an
    /// attended transfer. This is assumed for a phone at another site, since only that site's
    /// connector sees its calls.
    fn can_be_joined(&self, agent_channel: &Channel) -> bool {
        let call = self.call_for_channel(&agent_channel.id);
        let (Some(call), Some(phone)) = (call, agent_channel.phone()) else { return false };
        call.is_remote_phone(&agent_channel.id)
            || self.phones.other_calls.has_phone(phone)
            || self.calls.values().any(|call| call.is_from_endpoint(phone))
    }

    /// Notifies the owning call that `channel_id` has ended with the Q.850 `cause`. An agent's
    /// hang-up is delivered late if it may really be a failed attended transfer.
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

    /// Delivers the delayed hang-up event of `channel_id`, if any, to the channel's call. The event
    /// was delayed in case Asterisk reported an attended transfer.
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
