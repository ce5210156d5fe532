//! Tracks customers on channels that belong to no call: in an IVR menu, in a survey, or with an
//! external party. The cluster is notified so that no site dials them in the meantime.
//!
//! Customers who had a contact are always reported. Other callers on the PBX are reported only when
//! about to be called back, since the cluster has no need to know who calls the company.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use proto::stored::v1::contact_command::{Command, OnTheLine};
use tokio::time::Instant;
use upstream::numbers::is_callback_number;

use super::{Connector, Scheduled};
use crate::ari::Channel;

/// How long to wait after a contact ends before reporting to the cluster that the customer's
/// channel is still up. The dial plan usually hangs up sooner.
const REPORT_DELAY: Duration = Duration::from_millis(500);

/// Tracks customers' channels, including those that belong to no call, such as in an IVR menu or a
/// survey.
#[derive(Debug, Default)]
pub(super) struct CustomerChannels {
    /// The tracked customer channels, by channel id.
    channels: HashMap<String, OpenChannel>,
    /// The ids of customer channels that have ended since Asterisk's channel list was requested.
    /// The list may still include them.
    ended: HashSet<String>,
}

#[derive(Debug)]
struct OpenChannel {
    number: String,
    /// The id of the current or most recent contact of the customer on this channel, if any.
    contact: Option<String>,
    /// The report sent to the cluster that the customer is still connected. It must be withdrawn
    /// when the channel ends.
    report: Option<OnTheLine>,
}

impl CustomerChannels {
    /// Returns the ids of the tracked customer channels, and clears the set of ended ones. Called
    /// when Asterisk's channel list is requested.
    pub fn on_inventory_requested(&mut self) -> Vec<String> {
        self.ended.clear();
        self.channels.keys().cloned().collect()
    }

    fn track(&mut self, channel: &str, number: String, contact: Option<&str>) {
        if self.ended.contains(channel) {
            return;
        }
        let report = self.channels.remove(channel).and_then(|line| line.report);
        self.channels.insert(
            channel.to_owned(),
            OpenChannel { number, contact: contact.map(Into::into), report },
        );
    }

    /// Returns the cluster command that reports the customer as still connected on `channel`, so
    /// that no site dials them. Returns `None` if the channel is not tracked.
    fn report_still_connected(&mut self, channel: &str) -> Option<OnTheLine> {
        let OpenChannel { number, contact, report } = self.channels.get_mut(channel)?;
        let contact = contact.as_deref().unwrap_or(channel).to_owned();
        Some(
            report
                .get_or_insert(OnTheLine { contact, number: number.clone(), stays: true })
                .clone(),
        )
    }

    /// Stops tracking a customer's `channel`. If the customer was reported to the cluster as still
    /// connected, returns the command that withdraws the report.
    fn remove(&mut self, channel: &str) -> Option<OnTheLine> {
        let (channel, line) = self.channels.remove_entry(channel)?;
        self.ended.insert(channel);
        Some(OnTheLine { stays: false, ..line.report? })
    }
}

impl Connector {
    /// Tracks `channel` if it may be a customer's, so that the customer is not dialled while
    /// connected. Only PJSIP channels are tracked, because Asterisk does not report the end of
    /// other channel types.
    pub(super) fn track_customer_channel(&mut self, channel: &Channel) {
        let number = self.context.config.numbers.normalise_caller_id(&channel.caller.number);
        // Channels to agents at other sites carry the customer's number, even before the customer
        // is dialled.
        let is_for_agent = channel.variable("QC_TOKEN").is_some();
        if channel.phone().is_some() && is_callback_number(&number) && !is_for_agent {
            self.customer_channels.track(&channel.id, number, channel.variable("QC_CONTACT"));
        } else {
            self.on_customer_channel_gone(&channel.id);
        }
    }

    /// Handles a customer's channel leaving the Stasis application. Schedules a check of whether
    /// the channel is still up in the dial plan. It may have ended already, since each event
    /// arrives twice.
    pub(super) fn on_stasis_end(&mut self, channel: &Channel) {
        if self.customer_channels.channels.contains_key(&channel.id) {
            self.track_customer_channel(channel);
            self.schedule_channel_check(&channel.id);
        }
    }

    /// Schedules a check of whether a customer's `channel` is still up after leaving its call, for
    /// example for a survey or an external transfer.
    pub(super) fn schedule_channel_check(&mut self, channel: &str) {
        if self.customer_channels.channels.contains_key(channel) {
            self.timeline.schedule(
                Instant::now() + REPORT_DELAY,
                Scheduled::CheckHandOff(channel.to_owned()),
            );
        }
    }

    /// Reports to the cluster that a customer is still connected on `channel` after their contact
    /// ended. Does nothing if the channel has an active contact, or never had one.
    pub(super) fn renew_open_channel(&mut self, channel: &str) {
        let line = self.customer_channels.channels.get(channel);
        if line.is_some_and(|line| line.contact.is_some() || line.report.is_some()) {
            self.report_open_channel(channel);
        }
    }

    /// Returns whether the customer with the phone `number` is connected to this PBX without an
    /// active contact, such as in an IVR menu. If so, notifies the cluster, so that no site dials
    /// them.
    pub(super) fn report_if_connected(&mut self, number: &str) -> bool {
        let lines =
            self.customer_channels.channels.iter().filter(|(_, line)| line.number == number);
        let lines: Vec<String> = lines.map(|(channel, _)| channel.clone()).collect();
        lines.iter().any(|channel| self.report_open_channel(channel))
    }

    /// Reports to the cluster that a customer is connected on `channel`, if the channel has no
    /// active contact. Returns whether a report was sent.
    fn report_open_channel(&mut self, channel: &str) -> bool {
        if self.call_for_channel(channel).is_some_and(|call| call.is_customer_channel(channel)) {
            return false;
        }
        let Some(report) = self.customer_channels.report_still_connected(channel) else {
            return false;
        };
        tracing::debug!(line = report.contact, "customer is still connected without a contact");
        self.submit(Command::OnTheLine(report));
        true
    }

    /// Stops tracking a customer's channel that has ended, and notifies the cluster if the channel
    /// had been reported as connected.
    pub(super) fn on_customer_channel_gone(&mut self, channel: &str) {
        if let Some(end) = self.customer_channels.remove(channel) {
            self.submit(Command::OnTheLine(end));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn channel_end_is_reported_with_original_identifiers() {
        let mut lines = CustomerChannels::default();
        lines.track("1", "+380441234567".into(), None);
        assert_eq!(lines.remove("1"), None, "the cluster never knew the channel");
        lines.track("2", "+380441234567".into(), None);
        let report = lines.report_still_connected("2").unwrap();
        lines.track("2", "+380447654321".into(), Some("later"));
        assert_eq!(lines.report_still_connected("2").as_ref(), Some(&report));
        assert_eq!(lines.remove("2"), Some(OnTheLine { stays: false, ..report }));
        lines.track("2", "+380447654321".into(), Some("later"));
        assert_eq!(
            lines.report_still_connected("2"),
            None,
            "a response from before the channel ended still lists it"
        );
    }
}
