//! Callbacks. The agent answers first, then the customer is dialled.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, RequestCallback, WithdrawCallback};

use super::customer::{Customer, CustomerOrigin};
use super::leg::AcceptStage;
use super::outbound::hang_up_cause;
use super::pbx_state::ChannelAudio;
use super::{Call, CallAction, CallKind, RequestPurpose};
use crate::ari::Request;
use crate::ari::cause::ANSWERED_ELSEWHERE;

impl Call {
    /// Handles a DTMF digit from a caller or an agent.
    pub fn on_dtmf(&mut self, channel: &str, digit: &str, duration: Duration) {
        if self.leg.as_ref().is_some_and(|leg| leg.channel == channel) {
            return self.on_agent_dtmf(digit, duration);
        }
        if self.abandoned_channel() == Some(channel) {
            return self.on_abandoned_key(digit);
        }
        if !self.has_customer_channel(channel) {
            return;
        }
        if self.flow.is_active() {
            return self.restart_quiet_time();
        }
        let is_callback_key = self.context.config.waiting.callback_key.as_deref() == Some(digit);
        if self.is_unanswered()
            && !self.is_predictive_line()
            && !self.on_exit_key(digit)
            && is_callback_key
            && self.can_call_back()
        {
            let contact = self.contact.clone();
            self.submit(Command::RequestCallback(RequestCallback { contact, not_before_ms: None }));
        }
    }

    /// Returns whether the customer is queued and not yet talking. An agent's phone may be ringing.
    pub(super) fn is_unanswered(&self) -> bool {
        self.contact_state.is_enqueued() && self.line().is_some() && self.bridged_token().is_none()
    }

    /// Returns whether queue announcements offer the caller a callback. This requires a configured
    /// DTMF key and a dialable number. The offer stops once the queue has rejected the caller's
    /// callback request.
    pub(super) fn offers_callback(&self) -> bool {
        let has_key = self.context.config.waiting.callback_key.is_some();
        has_key
            && self.can_call_back()
            && self.callback_rejected_by.as_ref() != Some(&self.arrival.queue)
    }

    /// Returns whether there is a number and a trunk to call the customer back.
    pub(super) fn can_call_back(&self) -> bool {
        self.arrival.can_be_called_back(&self.context)
    }

    /// Converts the call into a callback, which keeps its queue position, and releases the caller's
    /// channel.
    pub(super) fn convert_to_callback(&mut self) {
        if self.kind == CallKind::Inbound {
            self.kind = CallKind::Callback;
        }
        self.drop_leg(ANSWERED_ELSEWHERE);
        if self.line().is_some() && !self.customer.was_dialled() && !self.can_call_back() {
            // The queue accepts the contact only as a callback, but the customer cannot be dialled.
            let contact = self.contact.clone();
            self.submit(Command::WithdrawCallback(WithdrawCallback { contact }));
            return self.return_to_dialplan("closed");
        }
        self.return_to_dialplan("callback");
    }

    /// Returns whether the customer is off the line and waiting to be called.
    pub fn is_awaiting_callback(&self) -> bool {
        self.kind != CallKind::Inbound && self.customer == Customer::Absent
    }

    /// Returns the token of the agent's current offer if this call is a callback, and otherwise
    /// `None`.
    pub fn callback_token(&self) -> Option<u64> {
        self.leg.as_ref().filter(|_| self.kind.is_callback()).map(|leg| leg.token)
    }

    /// Returns whether the customer awaits a callback but this site has no outbound trunk to dial
    /// them. This happens when the callback was requested at another site.
    pub(super) fn is_trunk_missing(&self) -> bool {
        let is_callback = self.is_awaiting_callback() && self.kind.is_callback();
        is_callback && self.context.config.phones.outside.is_none()
    }

    /// Dials the customer for a callback or outbound call, once the agent is on the line.
    ///
    /// For a callback, the cluster must first confirm the offer. Another connector may have taken
    /// the callback over while this one was partitioned.
    pub(super) fn call_customer(&mut self) {
        let leg = self.leg.as_ref().filter(|leg| leg.is_ready() && self.is_awaiting_callback());
        let Some(leg) = leg else { return };
        let (agent, token) = (leg.channel.clone(), leg.token);
        let is_known = self.kind.is_outbound() && !self.arrival.callback_number().is_empty();
        if leg.acceptance < AcceptStage::DialAllowed && !is_known {
            return self.actions.push(CallAction::LookUpNumber(token));
        }
        if let Err(failure) = self.claim_dial() {
            return self.on_customer_unreachable(failure);
        }
        let config = &self.context.config;
        let number = Some(self.arrival.callback_number()).filter(|number| self.can_dial(number));
        let endpoint = number.and_then(|number| config.phones.external_endpoint(number));
        let Some(endpoint) = endpoint else {
            return self.on_customer_unreachable(stored::BridgeFailure::CustomerWrongNumber);
        };
        let channel = format!("qc-{token}-customer");
        // Set the caller ID as on an inbound channel, so the customer can be identified after the
        // contact closes.
        let who = ("CALLERID(num)", self.arrival.callback_number().to_owned());
        let mut variables = vec![("QC_CONTACT", self.contact.clone()), who];
        variables
            .extend(config.phones.trunk.caller_id_variables(self.outbound_caller_id().as_deref()));
        let application = config.asterisk.application.clone();
        let args = format!("customer,{},{}", self.contact, self.arrival.queue);
        let request =
            Request::create(&channel, &endpoint, &application, &args, Some(&agent), &variables);
        self.actions.push(CallAction::OwnChannel(channel.clone()));
        self.request_with_reply(request, RequestPurpose::CustomerChannel);
        self.customer = Customer::Ringing { channel };
        let tone = ringback_playback_id(token);
        self.stop_audio(&agent, &ChannelAudio::Silence);
        self.request(Request::play(&agent, &tone, &["tone:ring".to_owned()]));
        self.pbx.line(&agent).audio = ChannelAudio::Tone(tone);
    }

    /// Dials the customer after the cluster has confirmed the offer `token`.
    ///
    /// `number` is the callback number stored in the cluster. It takes precedence, so that every
    /// connector dials the same number.
    pub fn on_callback_number(&mut self, token: u64, number: Option<String>) {
        let Some(leg) = self.leg.as_mut().filter(|leg| leg.token == token) else { return };
        leg.acceptance = AcceptStage::DialAllowed;
        if number.is_some() {
            self.arrival.callback = Some(self.number_to_call(number.as_deref()));
        }
        self.call_customer();
    }

    /// Returns the customer's number for a callback or outbound call, preferring `cluster_number`,
    /// the one stored in the cluster.
    pub fn number_to_call(&self, cluster_number: Option<&str>) -> String {
        let cluster_number =
            cluster_number.map(|number| self.context.config.numbers.normalise_caller_id(number));
        cluster_number.unwrap_or_else(|| self.arrival.callback_number().to_owned())
    }

    /// Stores the callback number that was sent to the cluster, such as one found in a CRM. Pass
    /// `None` if the cluster has only the caller ID.
    pub fn set_callback_number(&mut self, number: Option<String>) {
        self.arrival.callback = number;
    }

    /// Abandons the attempt to dial the customer for the offer `token`, because the offer has ended
    /// or the cluster does not confirm it.
    pub fn drop_callback(&mut self, token: u64) {
        if self.is_awaiting_callback() && self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            self.on_customer_unreachable(self.no_line_failure());
        }
    }

    /// Abandons the attempt to dial the customer for the offer `token`, because the customer is
    /// already in another call. For a callback, this does not count towards its attempts.
    pub fn on_customer_moved(&mut self, token: u64) {
        if self.kind.is_outbound() && self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            return self.on_customer_unreachable(stored::BridgeFailure::CustomerBusy);
        }
        self.drop_callback(token);
    }

    /// Withdraws the callback if the customer has already talked to an agent, and returns whether
    /// it did so. The cluster may not know of that conversation, and would have the customer called
    /// again.
    pub(super) fn withdraw_if_served(&mut self) -> bool {
        let is_served = self.kind == CallKind::CallbackServed;
        if is_served {
            let contact = self.contact.clone();
            self.submit(Command::WithdrawCallback(WithdrawCallback { contact }));
        }
        is_served
    }

    /// Marks a callback's connection to an agent as confirmed by the cluster.
    pub(super) fn mark_served_confirmed(&mut self) {
        if self.kind == CallKind::CallbackServed {
            self.kind = CallKind::Callback;
        }
    }

    /// Records that the customer has answered a callback or outbound call.
    pub(super) fn on_customer_answered(&mut self) {
        if let Customer::Ringing { channel } = &self.customer {
            self.customer =
                Customer::OnLine { channel: channel.clone(), by: CustomerOrigin::Outbound };
            self.on_line_answered();
        }
    }

    /// Handles a failed attempt to dial the customer: reports `failure` to the cluster and hangs up
    /// the agent's leg.
    pub(super) fn on_customer_unreachable(&mut self, failure: stored::BridgeFailure) {
        self.customer = Customer::Absent;
        self.on_line_failed(failure);
        if let Some(leg) = self.leg.take() {
            let contact = self.contact.clone();
            self.report_offer_failure(&contact, leg.token, failure);
            self.hang_up_leg(leg, hang_up_cause(failure));
        }
    }
}

/// Returns the playback id of the ringback tone that an agent hears while the customer's phone
/// rings. A restarted connector finds the tone by this id.
pub(super) fn ringback_playback_id(token: u64) -> String {
    format!("qc-{token}-tone")
}
