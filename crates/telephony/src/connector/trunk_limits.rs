//! Enforces the trunk's limits, and reports its capacity to the cluster.

use proto::stored::v1::TrunkCapacity;
use proto::stored::v1::campaign_command::ReportTrunk;
use tokio::time::Instant;

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::ari::{Channel, Request};
use crate::call::{Call, RequestPurpose, is_attempt_id};
use crate::trunk::ChannelUse;

/// What the cluster knows of the trunk.
#[derive(Default)]
pub(super) struct CapacityReports {
    pub committed: Option<TrunkCapacity>,
    pub is_pending: bool,
}

impl Connector {
    /// Returns `request` if it can be sent now. A call over the trunk may wait for the call rate, and
    /// a call to a customer fails if the trunk is full.
    pub(super) fn admit_to_trunk(
        &mut self,
        contact: &str,
        request: Request,
        purpose: RequestPurpose,
    ) -> Option<Request> {
        let is_to_customer = purpose == RequestPurpose::CustomerChannel;
        if is_to_customer && self.trunk_usage.is_full() {
            tracing::warn!(contact, "outbound call not dialled: the trunk is full");
            self.report_trunk();
            self.with_call(contact, Call::on_trunk_full);
            return None;
        }
        let template =
            self.context.config.phones.outside.as_ref().and_then(|it| it.split_once("{number}"));
        if let Some((endpoint, (start, end))) = request.created_endpoint().zip(template)
            && (is_to_customer || endpoint.starts_with(start) && endpoint.ends_with(end))
        {
            let is_attempt = is_to_customer && is_attempt_id(contact);
            let used_for =
                if is_attempt { ChannelUse::Campaign } else { ChannelUse::OtherOutbound };
            self.trunk_usage.channels.insert(request.subject().to_owned(), used_for);
        }
        let request = self.trunk_usage.hold_dial(request);
        if request.is_none() {
            self.release_dials();
        }
        request
    }

    pub(super) fn release_dials(&mut self) {
        self.on_dial_due();
        self.schedule_dial();
    }

    pub(super) fn on_dial_due(&mut self) {
        if let Some(request) = self.trunk_usage.release_dial(Instant::now()) {
            self.request(request);
            self.schedule_dial();
        }
    }

    fn schedule_dial(&mut self) {
        if let Some(due) = self.trunk_usage.next_dial() {
            self.timeline.schedule(due, Scheduled::Dial);
        }
    }

    /// Counts `channel` if it is on the trunk, including the PBX's other calls.
    pub(super) fn track_trunk_channel(&mut self, channel: &Channel) {
        if self.trunk.as_ref().is_none_or(|trunk| channel.phone() != Some(trunk.name())) {
            return;
        }
        let is_outbound = channel.id.starts_with("qc-")
            || channel.state == "Down"
            || channel.dialplan.app_name == "AppDial";
        let used_for = match channel.dialplan.app_data.split(',').any(is_attempt_id) {
            true => ChannelUse::Campaign,
            false if is_outbound => ChannelUse::OtherOutbound,
            false => ChannelUse::Inbound,
        };
        self.trunk_usage.channels.entry(channel.id.clone()).or_insert(used_for);
    }

    /// Reports the trunk's capacity if it has changed. Runs with each status poll.
    pub(super) fn report_trunk(&mut self) {
        let can_report = self.unqueued.is_supported && !self.cluster.is_island();
        let Some(trunk) = self.trunk.as_ref().filter(|_| can_report) else { return };
        // The cluster does not count a customer who stays after the contact, as for a message.
        for (id, used_for) in
            self.trunk_usage.channels.iter_mut().filter(|it| *it.1 == ChannelUse::Campaign)
        {
            let call = self.owners.get(id).and_then(|contact| self.calls.get(contact));
            if call.is_none_or(|call| !call.is_customer_channel(id)) {
                *used_for = ChannelUse::OtherOutbound;
            }
        }
        let capacity = Some(self.trunk_usage.capacity(trunk.is_failing(Instant::now())));
        let reports = &mut self.capacity_reports;
        if reports.committed == capacity || std::mem::replace(&mut reports.is_pending, true) {
            return;
        }
        let client = self.cluster.client.clone();
        self.spawn_request(async move {
            let result = client.report_trunk(&ReportTrunk { capacity }).await;
            Some(BackgroundResult::TrunkReported(result.ok().and(capacity)))
        });
    }
}
