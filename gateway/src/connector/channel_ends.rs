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

/// Maximum time from the end of a hold to the transfer report. Asterisk itself needs 0.5 s.
const TRANSFER_REPORT_TIMEOUT: Duration = Duration::from_secs(2);

/// A channel recently taken off hold.
#[derive(Debug)]
struct OffHold {
    since: Instant,
    /// Whether the channel has ended and the event is being withheld from its call.
    has_ended: bool,
}

/// Channels that Asterisk may be about to join with others.
#[derive(Debug, Default)]
pub(super) struct ChannelEnds {
    channels: HashMap<String, OffHold>,
}

impl ChannelEnds {
    /// Records the end of a hold.
    fn record_unhold(&mut self, line: &str, now: Instant) {
        self.channels
            .retain(|_, line| line.has_ended || now < line.since + TRANSFER_REPORT_TIMEOUT);
        if !self.is_withheld(line) {
            self.channels.insert(line.to_owned(), OffHold { since: now, has_ended: false });
        }
    }

    /// Records the end of a channel. Returns the time until which to withhold the event, if any.
    fn withhold(&mut self, line: &str, now: Instant) -> Option<Instant> {
        let line = self.channels.get_mut(line)?;
        let until = line.since + TRANSFER_REPORT_TIMEOUT;
        line.has_ended |= now < until;
        line.has_ended.then_some(until)
    }

    /// Returns whether the end of `line` is being withheld from its call.
    pub fn is_withheld(&self, line: &str) -> bool {
        self.channels.get(line).is_some_and(|line| line.has_ended)
    }

    /// Stops tracking a channel. Returns `true` if its end was being withheld.
    fn release(&mut self, line: &str) -> bool {
        self.channels.remove(line).is_some_and(|line| line.has_ended)
    }
}

impl Connector {
    /// Treats every agent channel in `lines` as just taken off hold, since that event may have been
    /// missed while Asterisk was unreachable.
    pub(super) fn assume_unheld<'a>(&mut self, lines: impl Iterator<Item = &'a Channel>) {
        lines.filter(|line| is_customer_channel(line)).for_each(|line| self.on_unhold(line));
    }

    /// Handles the end of a hold.
    pub(super) fn on_unhold(&mut self, line: &Channel) {
        if self.can_be_joined(line) {
            self.transfers.channel_ends.record_unhold(&line.id, Instant::now());
        }
    }

    /// Returns whether the channel's phone may have a second channel. Assumed for a phone at
    /// another site, where only the local connector knows.
    fn can_be_joined(&self, line: &Channel) -> bool {
        let call = self.call_for_channel(&line.id);
        let (Some(call), Some(phone)) = (call, line.phone()) else { return false };
        call.is_remote_phone(&line.id)
            || self.phones.other_calls.has_phone(phone)
            || self.calls.values().any(|call| call.is_from_endpoint(phone))
    }

    /// Handles the end of a channel.
    pub(super) fn on_channel_ended(&mut self, line: &str, cause: u32) {
        let call = self.call_for_channel(line);
        let looks_like_goodbye = cause == NORMAL && call.is_some_and(|call| call.ends_with(line));
        let withheld_until = match looks_like_goodbye {
            true => self.transfers.channel_ends.withhold(line, Instant::now()),
            false => None,
        };
        match withheld_until {
            Some(until) => {
                self.timeline.schedule(until, Scheduled::DeliverChannelEnd(line.to_owned()))
            }
            None => self.dispatch_channel_end(line, cause),
        }
    }

    /// Delivers a withheld channel end to its call, once the transfer is known or has been ruled
    /// out.
    pub(super) fn deliver_withheld_end(&mut self, line: &str) {
        if self.transfers.channel_ends.release(line) {
            self.dispatch_channel_end(line, NORMAL);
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
