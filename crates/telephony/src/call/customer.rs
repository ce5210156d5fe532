//! The customer's side of a call.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp};

use super::causes::customer_failure;
use super::pbx_state::ChannelAudio;
use super::{Call, CallAction, CallKind, CallTimer, ContactState};
use crate::ari::Request;
use crate::ari::cause::NORMAL;

/// The state of the customer's leg.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Customer {
    /// The customer is not on the line: the call has ended, or the customer is waiting for a
    /// callback.
    Absent,
    /// The customer's phone is ringing or about to ring.
    Ringing {
        /// The channel to the customer's phone.
        channel: String,
    },
    /// The customer is on the line.
    OnLine { channel: String, by: CustomerOrigin },
}

/// Who originated the customer's channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CustomerOrigin {
    /// The customer called in, and returns to the originating dial plan afterwards.
    Inbound,
    /// A third party called on the customer's behalf and then connected the customer to the call.
    ThirdParty,
    /// The connector dialled the customer.
    Outbound,
}

impl Customer {
    /// Returns the customer's channel, if any.
    pub fn channel(&self) -> Option<&str> {
        match self {
            Self::Absent => None,
            Self::Ringing { channel } | Self::OnLine { channel, .. } => Some(channel),
        }
    }

    /// Returns whether the connector dialled the customer.
    pub fn was_dialled(&self) -> bool {
        matches!(self, Self::Ringing { .. } | Self::OnLine { by: CustomerOrigin::Outbound, .. })
    }

    /// Returns whether `channel_id` is ringing the customer's phone.
    pub fn is_ringing_on(&self, channel_id: &str) -> bool {
        matches!(self, Self::Ringing { channel } if channel == channel_id)
    }
}

impl Call {
    /// Returns the customer's channel if the customer is on the line.
    pub fn line(&self) -> Option<String> {
        match &self.customer {
            Customer::OnLine { channel, .. } => Some(channel.clone()),
            _ => None,
        }
    }

    /// Replaces the caller's channel with `new_channel`. This happens when a third party calls on a
    /// customer's behalf and then transfers the call to the customer.
    pub fn replace_caller_channel(&mut self, new_channel: &str) {
        let Customer::OnLine { channel, by } = &mut self.customer else { return };
        self.pbx.replace(channel, new_channel);
        // Any hold was by the original caller's phone.
        self.pbx.line(new_channel).is_holding = Some(false);
        new_channel.clone_into(channel);
        if *by == CustomerOrigin::Inbound {
            *by = CustomerOrigin::ThirdParty;
        }
        self.actions.push(CallAction::OwnChannel(new_channel.to_owned()));
        // After a restart, the connector finds the contact by this variable.
        let contact = self.contact.clone();
        self.request(Request::set_variable(new_channel, "QC_CONTACT", &contact));
    }

    /// Returns whether the caller's channel may be answered to play queue music. This is allowed
    /// once the contact is enqueued. It is also allowed if the cluster has not responded by the end
    /// of the ringback period.
    pub(super) fn can_play_music(&self) -> bool {
        let rings =
            || self.line().is_some_and(|line| self.pbx.audio(&line) == ChannelAudio::Ringback);
        match self.contact_state {
            _ if self.is_predictive_line() => false,
            ContactState::Submitted => false,
            ContactState::NotEnqueued => !rings(),
            _ => true,
        }
    }

    /// Returns whether the customer hears queue music rather than an announcement.
    pub(super) fn is_playing_queue_music(&self) -> bool {
        self.is_playing_prompt_music()
            || self.line().is_some_and(|line| self.pbx.audio(&line) == ChannelAudio::Music)
    }

    /// Renews the absolute timeout on the customer's channel. The timeout lets Asterisk end the
    /// call if the connector stops.
    ///
    /// For a waiting caller, it is renewed only while the cluster is reachable, since routing needs
    /// the cluster.
    pub fn renew_time_limit(&mut self, is_cluster_reachable: bool) {
        if self.line().is_some_and(|line| self.pbx.bridge_of(&line).is_some()) {
            self.set_time_limit(UNATTENDED_TALK_MAX);
        } else if is_cluster_reachable && self.is_playing_prompt_music() {
            // The limit is renewed when the music next starts.
            self.prompts.is_time_limit_current = false;
        } else if is_cluster_reachable && self.is_playing_queue_music() {
            self.set_time_limit(UNATTENDED_WAIT_MAX);
        }
    }

    pub(super) fn set_time_limit(&mut self, limit: Duration) {
        if let Some(line) = self.line() {
            self.request(Request::end_after(&line, limit));
            self.pbx.line(&line).time_limit = Some(limit);
        }
    }

    /// Returns the customer to the dial plan, which reads the outcome from `QC_OUTCOME`. An
    /// answered predictive line is abandoned instead.
    pub(super) fn return_to_dialplan(&mut self, outcome: &str) {
        self.abandon_line();
        if self.release_to_flow(outcome) {
            return;
        }
        match std::mem::replace(&mut self.customer, Customer::Absent) {
            Customer::Absent => {}
            Customer::Ringing { channel } => self.deferred.push(Request::cancel(&channel, NORMAL)),
            Customer::OnLine { channel, by } => {
                let has_survey = outcome == "handled" && !self.kind.is_outbound();
                let survey = if has_survey { self.survey_requests(&channel) } else { Vec::new() };
                let leave = match by {
                    CustomerOrigin::Inbound => Request::return_to_dialplan(&channel),
                    CustomerOrigin::ThirdParty | CustomerOrigin::Outbound => {
                        Request::continue_in_dialplan(&channel, OUTCOME_CONTEXT, outcome)
                    }
                };
                let outcome = Request::set_variable(&channel, "QC_OUTCOME", outcome);
                self.release_channel(&channel, survey.into_iter().chain([outcome, leave]));
            }
        }
    }

    /// Stops the audio on the customer's `channel`, which then leaves the call by `requests`.
    pub(super) fn release_channel(
        &mut self,
        channel: &str,
        requests: impl Iterator<Item = Request>,
    ) {
        self.customer = Customer::Absent;
        if let ChannelAudio::Announcement(playback) = self.pbx.audio(channel) {
            self.deferred.push(Request::stop_playing(&playback));
        }
        self.pbx.remove(channel);
        self.deferred.extend([
            Request::stop_music(channel),
            Request::end_after(channel, UNATTENDED_TALK_MAX),
        ]);
        self.deferred.extend(requests);
    }

    pub(super) fn on_customer_gone(&mut self, cause: u32) {
        if let Customer::Ringing { .. } = self.customer {
            return self.on_customer_unreachable(customer_failure(cause));
        }
        if self.is_playing_introduction() {
            self.actions.push(CallAction::ReportGreetingHangUp);
        }
        self.customer = Customer::Absent;
        self.report_flow_end();
        self.end_line();
        self.drop_agents();
        self.report_hang_up();
    }

    /// Reports the customer's hang-up to the cluster. The command is retried until it is delivered.
    pub fn report_hang_up(&mut self) {
        let contact = self.contact.clone();
        self.submit(match self.exit_key.clone() {
            Some(key) => Command::LeaveQueue(stored::contact_command::LeaveQueue { contact, key }),
            None => Command::HangUp(HangUp { contact }),
        });
    }

    /// Returns whether the customer has hung up and is not waiting for a callback.
    pub(super) fn is_hang_up_due(&self) -> bool {
        self.customer == Customer::Absent && self.kind == CallKind::Inbound
    }

    /// Returns whether the customer is waiting and no agent's phone is ringing.
    pub(super) fn is_waiting(&self) -> bool {
        self.contact_state.is_enqueued()
            && !self.is_predictive_line()
            && self.leg.is_none()
            && self.ring_all.legs.is_empty()
            && matches!(self.customer, Customer::OnLine { .. })
    }

    /// Returns the customer to the dial plan when the release timer expires. The agent's leg has
    /// ended, but the cluster has not reported a transfer or the end of the call. The customer
    /// would otherwise be left in silence.
    pub(super) fn on_release_timeout(&mut self) {
        if self.leg.as_ref().is_none_or(|leg| !leg.has_ended()) {
            return;
        }
        // In a conference, the customer and the colleague continue talking.
        if self.is_conference() {
            return self.start_release_timer();
        }
        self.drop_agents();
        self.return_to_dialplan("handled");
        // The agent's `End` may have been rejected because it arrived before the cluster knew of
        // the conversation.
        self.report_hang_up();
    }

    /// Starts the release timer after the agent's leg has ended. It limits how long the customer
    /// waits for the cluster to report a transfer or the end of the call.
    pub(super) fn start_release_timer(&mut self) {
        self.set_timer(RELEASE_TIMEOUT, CallTimer::AfterConversation);
    }

    /// Reports to the cluster why an offer failed.
    pub(super) fn report_offer_failure(
        &mut self,
        contact: &str,
        token: u64,
        failure: stored::BridgeFailure,
    ) {
        let (contact, failure) = (contact.to_owned(), failure.into());
        self.submit(Command::BridgeFailedBecause(stored::contact_command::BridgeFailedBecause {
            contact,
            token,
            why: failure,
        }));
    }
}

/// How long a caller hears music after the connector or the cluster stops responding. The dial plan
/// then continues.
pub(super) const UNATTENDED_WAIT_MAX: Duration = Duration::from_secs(600);
/// How long Asterisk keeps a conversation going after the connector has stopped. Matches the call
/// time limit in the dial plan.
pub const UNATTENDED_TALK_MAX: Duration = Duration::from_secs(43_200);
/// The dial plan context in which a customer's call continues after leaving the connector. It has
/// one extension for each outcome, such as `handled` or `closed`.
pub const OUTCOME_CONTEXT: &str = "quorumcall-outcome";
/// How long to wait, after the agent hangs up, for the cluster to report a transfer or the end of
/// the call. Long enough for a leader election.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
