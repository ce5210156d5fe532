//! Handles Asterisk's events and responses for a call's channels.

use std::time::Duration;

use proto::stored::v1 as stored;

use crate::ari::Request;
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};
use crate::call::customer::Customer;
use crate::call::leg::{AcceptStage, LegStage, PhoneLocation};
use crate::call::{Call, CallTimer, NO_RING_TIMEOUT, RequestPurpose};

/// Maximum time for which an agent's phone rings for an offer. Equals the longest possible offer,
/// 10 minutes.
pub(super) const RING_TIME_MAX: Duration = Duration::from_secs(600);

impl Call {
    /// Handles Asterisk's response, with the HTTP `status`, to an ARI request that this call made
    /// for `purpose`.
    pub fn on_response(&mut self, purpose: RequestPurpose, status: u16) {
        let is_done = (200..300).contains(&status);
        match purpose {
            RequestPurpose::Stereo if !is_done => self.on_stereo_failed(status),
            RequestPurpose::Ignored | RequestPurpose::Stereo => {}
            RequestPurpose::Recording => self.on_record_response(status),
            RequestPurpose::RecorderMute(part) => self.on_recorder_mute_response(part, status),
            RequestPurpose::ControlsProbe { token, probe } => self.on_controls_probed(token, probe),
            // The channel was created before a restart, or requested twice.
            RequestPurpose::AgentChannel(_)
            | RequestPurpose::CustomerChannel
            | RequestPurpose::ListenerChannel(_)
                if status == 409 => {}
            RequestPurpose::AgentChannel(token) if !is_done => self.on_no_channel(token),
            RequestPurpose::CustomerChannel if !is_done => {
                self.on_customer_unreachable(stored::BridgeFailure::NoLine)
            }
            RequestPurpose::Bridging(token) => self.on_bridged(token, is_done),
            RequestPurpose::ListenerChannel(number) if !is_done => {
                self.on_monitor_dial_failed(number)
            }
            RequestPurpose::AgentChannel(_)
            | RequestPurpose::CustomerChannel
            | RequestPurpose::ListenerChannel(_) => {}
        }
    }

    /// Handles the `StasisStart` event of a channel that this call created. Dials the channel, or
    /// hangs it up if it is no longer needed.
    pub fn on_channel_started(&mut self, channel: &str) {
        if !self.owns_channel(channel) {
            return self.request(Request::hang_up(channel, ANSWERED_ELSEWHERE));
        }
        if self.customer.is_ringing_on(channel) {
            let ring_timeout = self.customer_ring_timeout();
            return self.request(Request::dial(channel, ring_timeout));
        }
        if self.is_detector(channel) {
            return self.request(Request::continue_in_dialplan(channel, "quorumcall-amd", "s"));
        }
        if self.on_monitor_started(channel) {
            return;
        }
        self.on_stereo_channel_started(channel);
        self.on_attempt_started(channel);
        let phones = &self.context.config.phones;
        let (ring_for, ring_customers_for) =
            (phones.agent_ring_timeout, phones.customer_ring_timeout);
        let Some(leg) = self.leg_mut(channel).filter(|leg| leg.stage == LegStage::Creating) else {
            return;
        };
        leg.stage = LegStage::Dialled;
        // If answering accepts the offer, the phone rings until the cluster ends the offer.
        let ring_timeout = match leg.external_number() {
            Some(_) => ring_customers_for,
            None if leg.acceptance == AcceptStage::NotAccepted => RING_TIME_MAX,
            None => ring_for,
        };
        let (token, place) = (leg.token, leg.location);
        self.request(Request::dial(channel, ring_timeout));
        if place != PhoneLocation::External {
            self.set_timer(NO_RING_TIMEOUT, CallTimer::NoRing(token));
        }
    }

    /// Handles a channel that starts ringing or is answered.
    pub fn on_channel_state(&mut self, channel: &str, is_up: bool) {
        if self.customer.is_ringing_on(channel) {
            if is_up {
                self.on_customer_answered();
            }
            return;
        }
        self.on_monitor_ringing(channel);
        if is_up && self.on_monitor_answered(channel) {
            return;
        }
        self.on_attempt_state(channel, is_up);
        let Some(leg) = self.leg_mut(channel) else { return };
        if !is_up {
            if leg.stage < LegStage::Ringing {
                leg.stage = LegStage::Ringing;
            }
            return;
        }
        if leg.stage >= LegStage::Up {
            return;
        }
        leg.stage = LegStage::Up;
        self.on_phone_answered(channel);
    }

    /// Handles one of the call's channels ending with the Q.850 `cause`, or leaving the Stasis
    /// application.
    pub fn on_channel_gone(&mut self, channel: &str, cause: u32) {
        if self.withhold_channel_end(channel, cause) {
            return;
        }
        if self.customer.channel() == Some(channel) {
            self.on_customer_gone(cause);
        } else if self.abandoned_channel() == Some(channel) {
            self.end_abandon_message();
        } else if !self.on_monitor_gone(channel, cause) {
            self.on_leg_gone(channel, cause);
        }
        self.pbx.remove(channel);
    }

    /// Handles a hang-up request or `StasisEnd` event for `channel`.
    ///
    /// A customer's channel is treated as ended, because no further event will arrive for it. An
    /// agent's channel is handled later by [`on_channel_gone`](Self::on_channel_gone), when the
    /// hang-up cause is known.
    pub fn left(&mut self, channel: &str) {
        if self.has_customer_channel(channel) {
            self.on_channel_gone(channel, NORMAL);
        }
    }

    /// Returns whether `channel` belongs to a customer who is on the line.
    pub fn has_customer_channel(&self, channel: &str) -> bool {
        matches!(&self.customer, Customer::OnLine { channel: line, .. } if line == channel)
    }
}
