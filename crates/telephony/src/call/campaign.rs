//! Campaign calls.
//!
//! Preview and progressive attempts are outbound calls with the campaign's caller ID. A predictive
//! line dials the customer first, and becomes an ordinary outbound call once it is bridged:
//!
//! ```text
//! confirming → ringing → answered → bridging → (conversation)
//!      └──────────┴→ ended   └──────────┴→ abandoned (message) → ended
//! ```

use std::sync::Arc;
use std::time::Duration;

use acd::PromptId;
use acd::features::campaigns::limits;
use acd::features::channels::ChannelKind;
use client::{ClientError, Committed};
use proto::stored::v1::BridgeFailure;

use super::arrival::is_final;
use super::customer::{Customer, CustomerOrigin, UNATTENDED_TALK_MAX};
use super::leg::{Leg, LegStage};
use super::{Call, CallAction, CallContext, CallKind, CallTimer, RequestPurpose};
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request};

/// The failure of an attempt that this site has certainly not dialled. The cluster defers the row
/// without counting the attempt, and avoids the site for a while.
pub const NOT_DIALLED: BridgeFailure = BridgeFailure::AgentSiteUnreachable;
/// How long a campaign's customer is rung.
pub const RING_TIME: Duration = Duration::from_millis(limits::RING_TIME.0);
/// How long a customer who has answered a predictive line may wait for an agent.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The part of [`CONNECT_TIMEOUT`] that answering-machine detection may take.
const DETECTION_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How long an abandoned call waits for a restarted connector to download the message.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(1);
/// How long after the expected end of its message an abandoned call is ended.
const MESSAGE_MARGIN: Duration = Duration::from_secs(5);

/// The settings of a campaign that apply to one call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CampaignDialling {
    /// The number that the customer sees.
    pub caller_id: String,
    pub abandon_prompt: Option<PromptId>,
    /// The key with which the customer of an abandoned call opts out.
    pub opt_out_key: Option<String>,
    pub detects_machines: bool,
    /// Whether the call is an attempt of the campaign, rather than a callback promised in one.
    pub is_attempt: bool,
}

/// A timer of a predictive line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineTimer {
    /// The customer has waited too long for an agent.
    Connect,
    /// Answering-machine detection should have ended.
    Detection,
    /// The message for abandoned calls should have been downloaded.
    Download,
    /// Asterisk has not reported the end of the message in time.
    MessageOverdue,
}

#[derive(Debug, PartialEq, Eq)]
enum LineStage {
    /// The cluster has yet to confirm that the customer may be dialled.
    Confirming,
    Ringing,
    /// `AMD()` listens to the customer through a snoop channel.
    Detecting,
    /// The customer is waiting for an agent, in silence.
    Answered,
    /// Asterisk has yet to confirm the bridge.
    Bridging,
    /// The customer on `channel` hears the message. The rest of the call treats the customer as
    /// gone, and `is_finished` is whether only the message keeps the call alive.
    Abandoned {
        channel: String,
        is_finished: bool,
    },
    Ended,
}

/// The state of a call that belongs to a campaign.
#[derive(Debug, Default)]
pub(super) struct CampaignState {
    dialling: Option<CampaignDialling>,
    /// Whether this connector process has dialled the customer.
    has_dialled: bool,
    /// The stage of a predictive line that has not become a conversation.
    line: Option<LineStage>,
}

/// Returns whether `contact` has the form of id that the cluster gives to a campaign's attempts.
pub fn is_attempt_id(contact: &str) -> bool {
    let parts = contact.strip_prefix("campaign-").and_then(|rest| rest.split_once('-'));
    parts.is_some_and(|(seq, row)| seq.parse::<u64>().is_ok() && row.parse::<u32>().is_ok())
}

impl Call {
    /// Applies a campaign's settings to the next call to the customer.
    pub fn set_campaign(&mut self, dialling: Option<CampaignDialling>) {
        self.campaign.dialling = dialling;
    }

    fn is_attempt(&self) -> bool {
        self.campaign.dialling.as_ref().is_some_and(|dialling| dialling.is_attempt)
    }

    /// Returns the caller ID that the customer sees.
    pub(super) fn outbound_caller_id(&self) -> Option<String> {
        let of_campaign = self.campaign.dialling.as_ref().map(|it| format!("<{}>", it.caller_id));
        let configured = || self.context.config.phones.caller_id.clone();
        of_campaign.or_else(configured).or_else(|| Some(format!("<{}>", self.centre_number()?)))
    }

    /// Returns the number that the customer dialled, or else a number of the call's queue.
    fn centre_number(&self) -> Option<String> {
        let config = &self.context.config;
        let listing = config.channels.current().unwrap_or_default();
        let of_queue = listing.configs().filter(|it| it.queue == self.arrival.queue);
        let of_queue = of_queue.filter_map(|channel| match &channel.kind {
            Some(ChannelKind::Phone(phone)) => Some(&phone.number),
            _ => None,
        });
        let numbers = [&self.arrival.dialled].into_iter().chain(of_queue);
        numbers.map(|it| config.numbers.normalise_caller_id(it)).find(|it| it.starts_with('+'))
    }

    pub(super) fn customer_ring_timeout(&self) -> Duration {
        if self.is_attempt() { RING_TIME } else { self.context.config.phones.customer_ring_timeout }
    }

    /// Returns whether the call is a campaign's attempt at a site without a trunk.
    pub(super) fn is_attempt_without_trunk(&self) -> bool {
        is_attempt_id(&self.contact) && self.context.config.phones.outside.is_none()
    }

    /// Returns the failure to report if the connector cannot dial the customer now.
    pub(super) fn no_line_failure(&self) -> BridgeFailure {
        if self.is_undialled_attempt() { NOT_DIALLED } else { BridgeFailure::NoLine }
    }

    /// Records that the customer is about to be dialled.
    ///
    /// # Errors
    ///
    /// Fails for a campaign's attempt that has no trunk or may have been dialled before.
    pub(super) fn claim_dial(&mut self) -> Result<(), BridgeFailure> {
        if self.is_attempt() && (!self.is_undialled_attempt() || self.is_attempt_without_trunk()) {
            return Err(self.no_line_failure());
        }
        self.campaign.has_dialled = true;
        Ok(())
    }

    /// Fails the call to the customer, which was not dialled because the trunk is full.
    pub fn on_trunk_full(&mut self) {
        self.campaign.has_dialled = false;
        self.on_customer_unreachable(self.no_line_failure());
    }

    /// Returns whether the call is a predictive line that has not become a conversation.
    pub(super) fn is_predictive_line(&self) -> bool {
        self.campaign.line.is_some()
    }

    /// Returns whether the call is a campaign's attempt that no connector has dialled. A recovered
    /// call is not [`CallKind::Outbound`], since the previous connector may have dialled it.
    pub(super) fn is_undialled_attempt(&self) -> bool {
        self.kind.is_outbound() && is_attempt_id(&self.contact) && !self.campaign.has_dialled
    }

    /// Starts a predictive line, which the cluster closes at the log time `until_ms`.
    pub(super) fn on_line_scheduled(&mut self, until_ms: u64) {
        if !self.is_predictive_line() {
            self.campaign.line = Some(LineStage::Confirming);
            self.actions.push(CallAction::ConfirmLine(until_ms));
        }
    }

    /// Dials the number of a predictive line, or reports why the line is not dialled.
    pub fn on_line_decision(
        &mut self,
        decision: Result<(String, CampaignDialling), BridgeFailure>,
    ) {
        if self.campaign.line == Some(LineStage::Confirming)
            && let Err(failure) = decision.and_then(|(number, it)| self.dial_line(number, it))
        {
            self.on_line_failed(failure);
        }
    }

    fn dial_line(
        &mut self,
        number: String,
        dialling: CampaignDialling,
    ) -> Result<(), BridgeFailure> {
        let prompt = dialling.abandon_prompt.clone().filter(|it| self.find_prompt(it).is_some());
        let Some(prompt) = prompt else {
            let contact = &self.contact;
            tracing::warn!(contact, "predictive line not dialled: its abandon prompt is missing");
            return Err(NOT_DIALLED);
        };
        self.set_campaign(Some(dialling));
        self.claim_dial()?;
        let config = &self.context.config;
        let endpoint =
            config.phones.external_endpoint(&number).ok_or(BridgeFailure::CustomerWrongNumber)?;
        let mut variables = vec![
            ("CALLERID(num)", number.clone()),
            // Asterisk ends the line even if no connector is running.
            ("TIMEOUT(absolute)", (limits::LINE_TIMEOUT.0 / 1_000).to_string()),
        ];
        variables
            .extend(config.phones.trunk.caller_id_variables(self.outbound_caller_id().as_deref()));
        let channel = format!("qc-{}-customer", self.contact);
        let key = self.opt_out_key().map(|key| format!(",{key}")).unwrap_or_default();
        let args = format!("customer,{},,{prompt}{key}", self.contact);
        let application = &config.asterisk.application;
        let request = Request::create(&channel, &endpoint, application, &args, None, &variables);
        self.actions.push(CallAction::OwnChannel(channel.clone()));
        self.request_with_reply(request, RequestPurpose::CustomerChannel);
        self.arrival.number = number;
        self.customer = Customer::Ringing { channel };
        self.campaign.line = Some(LineStage::Ringing);
        Ok(())
    }

    /// Rebuilds an unbridged predictive line from its `channel` and Stasis `args` after a restart. A
    /// ringing line continues. An answered line is abandoned, since its wait so far is unknown.
    pub(super) fn restore_line(
        context: Arc<CallContext>,
        channel: &Channel,
        args: &[String],
    ) -> Option<Self> {
        let [kind, contact, _queue, prompt, key @ ..] = args else { return None };
        let mut call = (kind == "customer").then(|| Self::desktop_outbound(context, contact))?;
        let (opt_out_key, abandon_prompt) = (key.first().cloned(), PromptId::new(prompt).ok());
        let dialling = Some(CampaignDialling {
            opt_out_key,
            abandon_prompt,
            is_attempt: true,
            ..Default::default()
        });
        call.campaign =
            CampaignState { dialling, has_dialled: true, line: Some(LineStage::Ringing) };
        call.arrival.number.clone_from(&channel.caller.number);
        call.actions.push(CallAction::OwnChannel(channel.id.clone()));
        call.customer = Customer::Ringing { channel: channel.id.clone() };
        if channel.is_up() {
            let channel = channel.id.clone();
            call.customer = Customer::OnLine { channel, by: CustomerOrigin::Outbound };
            call.abandon_line();
        }
        Some(call)
    }

    /// Reports a predictive line that was not dialled or not answered.
    pub(super) fn on_line_failed(&mut self, failure: BridgeFailure) {
        if self.end_unanswered_line() {
            self.actions.push(CallAction::ReportLine(Some(failure)));
        }
    }

    /// Ends a predictive line that has not been answered. Returns `false` for any other call.
    pub(super) fn end_unanswered_line(&mut self) -> bool {
        let is_unanswered =
            matches!(self.campaign.line, Some(LineStage::Confirming | LineStage::Ringing));
        if is_unanswered {
            self.campaign.line = Some(LineStage::Ended);
        }
        is_unanswered
    }

    /// Starts the customer's wait for an agent, and any answering-machine detection.
    pub(super) fn on_line_answered(&mut self) {
        let Some(line) = self.line().filter(|_| self.campaign.line == Some(LineStage::Ringing))
        else {
            return;
        };
        self.campaign.line = Some(LineStage::Detecting);
        if self.campaign.dialling.as_ref().is_some_and(|it| it.detects_machines) {
            // Behind NAT, the carrier's audio arrives only after Asterisk has sent some.
            self.request(Request::send_silence(&line));
            let snoop = format!("qc-amd-{}-in", self.contact);
            self.request(Request::spy(
                &line,
                &snoop,
                &self.context.config.asterisk.application,
                "in",
            ));
            self.actions.push(CallAction::OwnChannel(snoop));
            self.set_timer(DETECTION_TIMEOUT, CallTimer::Line(LineTimer::Detection));
        } else {
            self.on_detection(false);
        }
        self.set_timer(CONNECT_TIMEOUT, CallTimer::Line(LineTimer::Connect));
    }

    pub(super) fn is_detector(&self, channel: &str) -> bool {
        self.campaign.line == Some(LineStage::Detecting)
            && channel == format!("qc-amd-{}-in", self.contact)
    }

    /// Requests an agent for a person. A machine hears the message, because it may be a person too.
    pub fn on_detection(&mut self, is_machine: bool) {
        let Some(line) = self.line().filter(|_| self.campaign.line == Some(LineStage::Detecting))
        else {
            return;
        };
        if is_machine {
            self.start_abandon_message(line);
            self.actions.push(CallAction::ReportMachine);
        } else {
            self.campaign.line = Some(LineStage::Answered);
            self.actions.push(CallAction::ReportLine(None));
        }
    }

    /// Handles the cluster's response to [`CallAction::ReportLine`].
    pub fn on_line_report_result(
        &mut self,
        failure: Option<BridgeFailure>,
        result: Result<Committed, ClientError>,
    ) {
        match (failure, result) {
            (Some(_), Err(error)) if !is_final(&error) => {
                self.actions.push(CallAction::ReportLine(failure));
            }
            (Some(_), _) => self.finish(),
            (None, Err(_)) if self.leg.is_none() => self.abandon_line(),
            (None, _) => {}
        }
    }

    /// Prepares the customer's `channel` of a predictive line for its bridge. `QC_CONTACT` is set
    /// only now, so that a restarted connector can distinguish lines from conversations.
    pub(super) fn prepare_line_bridge(&mut self, channel: &str) {
        if self.campaign.line == Some(LineStage::Answered) {
            self.campaign.line = Some(LineStage::Bridging);
            self.set_time_limit(UNATTENDED_TALK_MAX);
            if self.campaign.dialling.as_ref().is_some_and(|it| it.detects_machines) {
                self.request(Request::stop_silence(channel));
            }
            self.request(Request::set_variable(channel, "QC_CONTACT", &self.contact));
        }
    }

    /// Turns a predictive line into an ordinary conversation.
    pub(super) fn on_line_bridged(&mut self) {
        self.campaign.line.take_if(|stage| *stage == LineStage::Bridging);
    }

    /// Notes that the customer of an answered predictive line is gone. As for an inbound caller, no
    /// agent is rung any more, and the hang-up is reported until the cluster confirms it.
    pub(super) fn end_line(&mut self) {
        if self.is_predictive_line() {
            self.campaign.line = Some(LineStage::Ended);
            self.kind = CallKind::Inbound;
        }
    }

    /// Abandons an answered predictive line: plays the campaign's message and reports a hang-up.
    /// Does nothing for any other call.
    pub(super) fn abandon_line(&mut self) {
        let Some(channel) = self.line().filter(|_| self.is_predictive_line()) else { return };
        tracing::info!(contact = self.contact, "predictive call abandoned: no agent was connected");
        self.start_abandon_message(channel);
        self.report_hang_up();
    }

    fn start_abandon_message(&mut self, channel: String) {
        self.end_line();
        self.customer = Customer::Absent;
        self.pbx.remove(&channel);
        self.campaign.line = Some(LineStage::Abandoned { channel, is_finished: false });
        self.drop_agents();
        if !self.play_abandon_message() {
            self.set_timer(DOWNLOAD_TIMEOUT, CallTimer::Line(LineTimer::Download));
        }
    }

    /// Returns the channel of a customer who hears the message for abandoned calls.
    pub(super) fn abandoned_channel(&self) -> Option<&str> {
        match &self.campaign.line {
            Some(LineStage::Abandoned { channel, .. }) => Some(channel),
            _ => None,
        }
    }

    pub(super) fn abandon_playback_id(&self) -> String {
        format!("qc-abandon-{}-{}", self.contact, self.context.started_at)
    }

    /// Starts the message for abandoned calls. Returns `false` if it cannot be played.
    fn play_abandon_message(&mut self) -> bool {
        let dialling = self.campaign.dialling.as_ref();
        let media = dialling.and_then(|it| self.find_prompt(it.abandon_prompt.as_ref()?));
        let Some((channel, media)) = self.abandoned_channel().zip(media) else { return false };
        let (id, limit) = (self.abandon_playback_id(), media.duration + MESSAGE_MARGIN);
        let requests =
            [Request::end_after(channel, limit), Request::play(channel, &id, &[media.uri])];
        self.deferred.extend(requests);
        self.actions.push(CallAction::OwnChannel(id));
        self.set_timer(limit, CallTimer::Line(LineTimer::MessageOverdue));
        true
    }

    fn opt_out_key(&self) -> Option<&str> {
        self.campaign.dialling.as_ref()?.opt_out_key.as_deref()
    }

    pub(super) fn on_abandoned_key(&mut self, key: &str) {
        if self.opt_out_key() == Some(key) {
            self.actions.push(CallAction::OptOut(self.arrival.number.clone()));
            self.end_abandon_message();
        }
    }

    /// Hangs up, unless the customer has [`MESSAGE_MARGIN`] left to press the opt-out key.
    pub(super) fn on_abandon_message_played(&mut self) {
        if self.opt_out_key().is_none() {
            self.end_abandon_message();
        }
    }

    /// Hangs up an abandoned call.
    pub(super) fn end_abandon_message(&mut self) {
        let Some(LineStage::Abandoned { channel, is_finished }) = &self.campaign.line else {
            return;
        };
        let (hang_up, is_finished) = (Request::hang_up(channel, NORMAL), *is_finished);
        self.campaign.line = Some(LineStage::Ended);
        self.request(hang_up);
        if is_finished {
            self.finish();
        }
    }

    /// Postpones the removal of the call until its message has ended. Returns `false` if no message
    /// is playing.
    pub(super) fn finish_after_message(&mut self) -> bool {
        let Some(LineStage::Abandoned { is_finished, .. }) = &mut self.campaign.line else {
            return false;
        };
        *is_finished = true;
        true
    }

    pub(super) fn on_line_timer(&mut self, timer: LineTimer) {
        match timer {
            _ if !self.is_predictive_line() => {}
            // Asterisk's response to the bridge request decides.
            LineTimer::Connect if self.bridged_token().is_some() => {
                self.set_timer(CONNECT_TIMEOUT, CallTimer::Line(timer));
            }
            LineTimer::Connect => {
                // A phone that does not auto-answer must not get the next customer too.
                let is_late =
                    |leg: &&Leg| matches!(leg.stage, LegStage::Dialled | LegStage::Ringing);
                if let Some(token) = self.leg.as_ref().filter(is_late).map(|leg| leg.token) {
                    let contact = self.contact.clone();
                    self.report_offer_failure(&contact, token, BridgeFailure::AgentNoAnswer);
                }
                self.abandon_line();
            }
            LineTimer::Detection if self.campaign.line == Some(LineStage::Detecting) => {
                self.actions.push(CallAction::DetectionTimedOut);
                self.on_detection(false);
            }
            LineTimer::Detection => {}
            LineTimer::Download => {
                if !self.play_abandon_message() {
                    self.end_abandon_message();
                }
            }
            LineTimer::MessageOverdue => self.end_abandon_message(),
        }
    }
}
