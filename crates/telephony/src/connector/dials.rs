//! Passes Asterisk's events about calls to customers to the trunk monitor, and reports the results.

use proto::stored::v1::campaign_command::ReportDial;
use proto::stored::v1::{BridgeFailure, DialCause};
use tokio::time::Instant;

use super::Connector;
use super::background_requests::BackgroundResult;
use super::campaigns::LineResponse;
use crate::ari::Channel;
use crate::call::Call;

impl Connector {
    /// Starts following the customer's channel that the call of `contact` is creating.
    pub(super) fn on_dial_started(&mut self, contact: &str) {
        let (Some(trunk), Some(call)) = (&mut self.trunk, self.calls.get_mut(contact)) else {
            return;
        };
        let Some(channel) = call.dialling_channel().map(str::to_owned) else { return };
        let target = call.dial_target();
        call.set_trunk_suspect(!trunk.is_number_at_fault(&target));
        trunk.on_dial_started(channel, target, Instant::now());
    }

    /// Handles the HTTP `status` of the request that creates a customer's channel.
    pub(super) fn on_dial_response(&mut self, contact: &str, status: u16) {
        let channel = self.calls.get(contact).and_then(Call::dialling_channel);
        if let (Some(trunk), Some(channel), 500..) = (&mut self.trunk, channel, status) {
            self.trunk_usage.channels.remove(channel);
            let result = trunk.on_not_created(channel);
            self.fail_dial(contact, result);
        }
    }

    /// Handles a change of any channel's state, or the start of its early media.
    pub(super) fn on_dial_progress(&mut self, channel: &Channel, has_early_media: bool) {
        let Some(trunk) = &mut self.trunk else { return };
        match has_early_media {
            true => trunk.on_early_media(&channel.id, Instant::now()),
            false if channel.is_up() => trunk.on_answered(&channel.id),
            false if channel.is_ringing() => trunk.on_ringing(&channel.id, Instant::now()),
            false => return,
        }
        if let Some(contact) = self.dialling_contact(&channel.id) {
            self.with_call(&contact, |call| call.set_trunk_suspect(false));
        }
    }

    /// Handles the end of any channel.
    pub(super) fn on_dial_ended(&mut self, channel: &str, sip_status: u32, q850_cause: u32) {
        let contact = self.dialling_contact(channel);
        let Some(trunk) = &mut self.trunk else { return };
        let result =
            trunk.on_ended(channel, (sip_status, q850_cause), contact.is_none(), Instant::now());
        if let Some((contact, result)) = contact.zip(result) {
            self.fail_dial(&contact, result);
        }
    }

    fn dialling_contact(&self, channel: &str) -> Option<String> {
        let call = self.call_for_channel(channel)?;
        (call.dialling_channel() == Some(channel)).then(|| call.contact().to_owned())
    }

    fn fail_dial(&mut self, contact: &str, (failure, cause): (BridgeFailure, DialCause)) {
        self.report_trunk();
        self.with_call(contact, |call| call.on_dial_failed(failure, cause));
    }

    pub(super) fn report_dial(&mut self, report: ReportDial) {
        let (client, contact) = (self.cluster.client.clone(), report.contact.clone());
        if self.cluster.is_island() {
            return self.with_call(&contact, |call| call.report_without_cause(&report));
        }
        self.spawn_request(async move {
            let result = client.report_dial(&report).await;
            Some(BackgroundResult::Line {
                contact,
                response: LineResponse::DialReport(report, result),
            })
        });
    }
}
