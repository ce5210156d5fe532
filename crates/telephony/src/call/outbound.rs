//! Outbound calls by agents. Once the agent's phone is up, they proceed like callbacks.

use std::sync::Arc;

use proto::stored::v1 as stored;
use upstream::numbers::is_dialable;

use super::customer::Customer;
use super::leg::{AcceptStage, Leg, LegStage};
use super::{Arrival, Call, CallAction, CallContext, CallKind};
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request};

/// How an agent started an outbound call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OutboundOrigin {
    /// The agent started the call from the desktop, so the agent's phone rings first.
    Desktop,
    /// The agent dialled the number on the phone.
    Phone,
}

impl Call {
    /// Creates an outbound call started from the desktop.
    pub fn desktop_outbound(context: Arc<CallContext>, contact: &str) -> Self {
        let mut call = Self::restore_callback(context, contact);
        call.kind = CallKind::Outbound(OutboundOrigin::Desktop);
        call
    }

    /// Creates an outbound call dialled on an agent's phone, which hears ringback until the
    /// customer answers.
    pub fn phone_outbound(
        context: Arc<CallContext>,
        phone_channel: &Channel,
        agent: &str,
        queue: &str,
        number: &str,
    ) -> Self {
        let mut call = Self::desktop_outbound(context, &phone_channel.id);
        call.kind = CallKind::Outbound(OutboundOrigin::Phone);
        let (queue, number) = (queue.to_owned(), number.to_owned());
        call.arrival = Arrival { queue, number, ..Arrival::default() };
        call.actions.push(CallAction::OwnChannel(phone_channel.id.clone()));
        // Have Asterisk leave the phone's transfers to the connector, as on channels that the
        // connector creates.
        call.request(Request::set_variable(
            &phone_channel.id,
            "PJSIP_TRANSFER_HANDLING()",
            "ari-only",
        ));
        let endpoint = phone_channel.phone().unwrap_or_default().to_owned();
        let leg = Leg { endpoint, ..Leg::new(0, agent, &phone_channel.id) };
        call.standby_leg =
            Some(Leg { acceptance: AcceptStage::Confirmed, stage: LegStage::Dialling, ..leg });
        call
    }

    /// Ends an outbound call that the cluster rejected or did not respond to. If there was no
    /// response, the cluster may still have created the contact.
    pub fn on_outbound_rejected(&mut self) {
        if let Some(phone) = self.standby_leg.take() {
            self.hang_up_leg(phone, BUSY);
        }
        self.kind = CallKind::Inbound;
        self.report_hang_up();
    }

    /// Returns whether the agent dialled this outbound call from the phone, but hung up before the
    /// customer was called.
    pub(super) fn is_outbound_abandoned(&self) -> bool {
        let is_waited_for = self.leg.is_some() || self.standby_leg.is_some();
        self.kind == CallKind::Outbound(OutboundOrigin::Phone)
            && self.customer == Customer::Absent
            && !is_waited_for
    }

    /// Returns whether `number` may be dialled. Callbacks are more restricted than outbound calls,
    /// since caller ID can be spoofed.
    pub(super) fn can_dial(&self, number: &str) -> bool {
        match self.kind {
            CallKind::Outbound(_) => is_dialable(number),
            _ => self.context.config.numbers.may_call_back(number),
        }
    }
}

/// Maps a failure to reach the customer to a Q.850 hang-up cause. The agent's phone displays that
/// cause.
pub(super) fn hang_up_cause(failure: stored::BridgeFailure) -> u32 {
    match failure {
        stored::BridgeFailure::CustomerBusy => BUSY,
        stored::BridgeFailure::CustomerWrongNumber => 1,
        stored::BridgeFailure::CustomerNoAnswer => 19,
        _ => 34,
    }
}
