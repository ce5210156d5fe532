//! The customer's side of a call.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp};

use super::causes::customer_failure;
use super::there::ChannelAudio;
use super::{Act, Alarm, Call, Course, Standing};
use crate::ari::Request;
use crate::ari::cause::NORMAL;

/// The state of the customer's leg.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Customer {
    /// Not on the line: the call has ended, or the customer is waiting for a callback.
    Away,
    /// The customer's phone is ringing or about to ring.
    Called {
        /// The channel to the customer's phone.
        channel: String,
    },
    /// The customer is on the line.
    Here { channel: String, by: By },
}

/// How the customer came to be on the line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum By {
    /// The customer called in, and returns to the originating dial plan afterwards.
    Calling,
    /// A third party called on the customer's behalf and then connected them.
    Connected,
    /// The connector dialled the customer.
    Called,
}

impl Customer {
    /// Returns the customer's channel, if any.
    pub fn channel(&self) -> Option<&str> {
        match self {
            Self::Away => None,
            Self::Called { channel } | Self::Here { channel, .. } => Some(channel),
        }
    }

    /// Returns whether the connector dialled the customer.
    pub fn was_called(&self) -> bool {
        matches!(self, Self::Called { .. } | Self::Here { by: By::Called, .. })
    }

    /// Returns whether `line` is ringing the customer's phone.
    pub fn is_called(&self, line: &str) -> bool {
        matches!(self, Self::Called { channel } if channel == line)
    }
}

impl Call {
    /// Returns the customer's channel if the customer is on the line.
    pub fn line(&self) -> Option<String> {
        match &self.customer {
            Customer::Here { channel, .. } => Some(channel.clone()),
            _ => None,
        }
    }

    /// Switches to `line`, which replaces the caller's channel when the caller connects the person
    /// on whose behalf they called.
    pub fn replace_caller_channel(&mut self, line: &str) {
        let Customer::Here { channel, by } = &mut self.customer else { return };
        self.there.replace(channel, line);
        // Any hold was by the original caller's phone.
        self.there.line(line).holds = Some(false);
        line.clone_into(channel);
        if *by == By::Calling {
            *by = By::Connected;
        }
        self.acts.push(Act::Own(line.to_owned()));
        // After a restart, the connector finds the contact by this variable.
        let contact = self.contact.clone();
        self.ask(Request::set(line, "QC_CONTACT", &contact));
    }

    /// Returns whether the call may be answered to play music: it is queued, or has waited long
    /// enough for the cluster.
    pub(super) fn can_play_music(&self) -> bool {
        let rings =
            || self.line().is_some_and(|line| self.there.sound(&line) == ChannelAudio::Ringing);
        match self.standing {
            Standing::Arriving => false,
            Standing::Unknown => !rings(),
            _ => true,
        }
    }

    /// Returns whether the customer hears queue music rather than an announcement.
    pub(super) fn is_playing_queue_music(&self) -> bool {
        self.line().is_some_and(|line| self.there.sound(&line) == ChannelAudio::Music)
    }

    /// Renews the time limit for which the call survives without a connector. Waiting callers also
    /// depend on the cluster, so their limit is not renewed while it is unreachable.
    pub fn renew_time_limit(&mut self, cluster_answers: bool) {
        if self.line().is_some_and(|line| self.there.bridge_of(&line).is_some()) {
            self.end_after(UNATTENDED_TALK_MAX);
        } else if cluster_answers && self.is_playing_queue_music() {
            self.end_after(UNATTENDED_WAIT_MAX);
        }
    }

    pub(super) fn end_after(&mut self, limit: Duration) {
        if let Some(line) = self.line() {
            self.ask(Request::end_after(&line, limit));
            self.there.line(&line).limit = Some(limit);
        }
    }

    /// Returns the customer to the dial plan, which reads the outcome from `QC_OUTCOME`.
    pub(super) fn return_to_dialplan(&mut self, outcome: &str) {
        match std::mem::replace(&mut self.customer, Customer::Away) {
            Customer::Away => {}
            Customer::Called { channel } => self.over.push(Request::cancel(&channel, NORMAL)),
            Customer::Here { channel, by } => {
                if let ChannelAudio::Announcement(playback) = self.there.sound(&channel) {
                    self.over.push(Request::stop_playing(&playback));
                }
                self.there.forget(&channel);
                self.over.extend([
                    Request::stop_music(&channel),
                    Request::end_after(&channel, UNATTENDED_TALK_MAX),
                    Request::set(&channel, "QC_OUTCOME", outcome),
                    match by {
                        By::Calling => Request::go_on(&channel),
                        By::Connected | By::Called => {
                            Request::continue_in_dialplan(&channel, OUTCOME_CONTEXT, outcome)
                        }
                    },
                ]);
            }
        }
    }

    pub(super) fn on_customer_gone(&mut self, cause: u32) {
        if let Customer::Called { .. } = self.customer {
            return self.on_customer_unreachable(customer_failure(cause));
        }
        self.customer = Customer::Away;
        self.drop_agents();
        self.report_hang_up();
    }

    /// Reports the customer's hang-up. The command is retried until the cluster has it.
    pub(super) fn report_hang_up(&mut self) {
        self.tell(Command::HangUp(HangUp { contact: self.contact.clone() }));
    }

    /// Returns whether the customer has hung up and is not waiting for a callback.
    pub(super) fn is_hang_up_due(&self) -> bool {
        self.customer == Customer::Away && self.course == Course::Waits
    }

    /// Returns whether the customer is waiting and no agent's phone is ringing.
    pub(super) fn waits(&self) -> bool {
        self.standing.is_in()
            && self.leg.is_none()
            && matches!(self.customer, Customer::Here { .. })
    }

    /// Handles the cluster not reporting the next step in time after the agent's leg ended. Returns
    /// the customer to the dial plan rather than leaving them in silence.
    pub(super) fn on_release_timeout(&mut self) {
        if self.leg.as_ref().is_none_or(|leg| !leg.is_over()) {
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

    /// Starts the timeout for the cluster to report what follows a conversation.
    pub(super) fn start_release_timer(&mut self) {
        self.wake(RELEASE_TIMEOUT, Alarm::Parted);
    }

    /// Reports to the cluster why an offer failed.
    pub(super) fn report_offer_failure(
        &mut self,
        contact: &str,
        token: u64,
        why: stored::BridgeFailure,
    ) {
        let (contact, why) = (contact.to_owned(), why.into());
        self.tell(Command::BridgeFailedBecause(stored::contact_command::BridgeFailedBecause {
            contact,
            token,
            why,
        }));
    }
}

/// How long a caller hears music after the connector or the cluster stops responding. The dial plan
/// then continues.
pub(super) const UNATTENDED_WAIT_MAX: Duration = Duration::from_secs(600);
/// How long a conversation survives without a connector. Matches the limit in the dial plan.
pub(super) const UNATTENDED_TALK_MAX: Duration = Duration::from_secs(43_200);
/// The dial-plan context with one extension for each outcome.
const OUTCOME_CONTEXT: &str = "quorumcall-outcome";
/// Timeout for the cluster to report what follows a conversation. Long enough for a leader
/// election.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
