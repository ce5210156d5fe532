//! Handles the end of an agent's leg, and transfers initiated from the phone.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command as work;

use crate::ari::Request;
use crate::ari::cause::{BUSY, NORMAL};
use crate::call::causes::CHANNEL_LOST_CAUSES;
use crate::call::customer::Customer;
use crate::call::leg::{AcceptStage, Leg, LegStage, PhoneTransfer, TRANSFER_TIMEOUT};
use crate::call::{Call, CallAction, CallTimer};

/// The grace period after a phone's transfer is rejected. If the agent's phone hangs up within this
/// period, the customer is requeued. The phone is assumed to have hung up without waiting for the
/// transfer's result.
const EARLY_HANG_UP_WINDOW: Duration = Duration::from_secs(2);

impl Call {
    // -- Transfers --------------------------------------------------------------------------------------

    /// Marks the agent's leg on `channel` as having a pending transfer. The phone has requested the
    /// transfer, and the cluster has not responded yet.
    pub fn on_phone_transfer(&mut self, channel: &str) {
        if let Some(leg) = self.leg.as_mut().filter(|leg| leg.channel == channel) {
            leg.transfer = PhoneTransfer::Requested;
        }
    }

    /// Notifies the agent's phone whether the transfer that it requested succeeded. If the transfer
    /// failed and the phone has already hung up, requeues the customer instead.
    pub fn notify_transfer_outcome(&mut self, is_done: bool) {
        let is_transferring = |leg: &&mut Leg| leg.transfer == PhoneTransfer::Requested;
        let Some(leg) = self.leg.as_mut().filter(is_transferring) else { return };
        let is_gone = leg.has_ended();
        leg.transfer = match is_done {
            true => PhoneTransfer::Notified,
            false if is_gone => PhoneTransfer::No,
            false => PhoneTransfer::Rejected,
        };
        let (line, token) = (leg.channel.clone(), leg.token);
        match (is_done, is_gone) {
            (true, false) => self.actions.push(CallAction::NotifyTransferred(line)),
            (false, false) => {
                self.request(Request::report_transfer(&line, false));
                self.set_timer(EARLY_HANG_UP_WINDOW, CallTimer::TransferRejected(token));
            }
            (true, true) => {}
            (false, true) => self.requeue_customer(token),
        }
    }

    /// Requeues the customer, keeping the time waited so far. Used when the agent's phone or site
    /// was lost, or when the transfer target is unknown to the cluster.
    pub(in crate::call) fn requeue_customer(&mut self, token: u64) {
        if let Some(leg) = &mut self.leg {
            leg.stage = LegStage::Gone;
        }
        self.transfer_to(Target::Queue(self.arrival.queue.clone()), token);
    }

    /// Transfers the customer on the agent's behalf.
    pub(in crate::call) fn transfer_to(&mut self, to: Target, token: u64) {
        let to = Some(stored::TransferTarget { target: Some(to) });
        let contact = self.contact.clone();
        self.actions.push(CallAction::SubmitWork(work::Command::Transfer(work::Transfer {
            contact,
            token,
            to,
        })));
    }

    /// Requeues the customer when a transfer times out. The transferring agent's phone has hung up,
    /// but the cluster has not completed the transfer.
    pub(in crate::call) fn on_transfer_timeout(&mut self, token: u64) {
        if self.leg.as_ref().is_some_and(|leg| leg.token == token && leg.has_ended()) {
            self.notify_transfer_outcome(false);
        }
    }

    /// Cancels a rejected transfer, so that the conversation continues with the same agent. Called
    /// if the agent's phone is still connected shortly after the rejection.
    pub(in crate::call) fn keep_with_agent(&mut self, token: u64) {
        let was_refused =
            |leg: &&mut Leg| leg.token == token && leg.transfer == PhoneTransfer::Rejected;
        if let Some(leg) = self.leg.as_mut().filter(was_refused) {
            leg.transfer = PhoneTransfer::No;
        }
    }

    // -- Hang-up ----------------------------------------------------------------------------------

    /// Handles the end of the offer `token`: the agent's phone stops ringing with the Q.850
    /// `cause`, and the customer returns to the queue.
    pub(in crate::call) fn on_offer_ended(&mut self, token: u64, cause: u32) {
        self.pickups.on_offer_ended(token);
        self.offer_sites.remove(&token);
        if let Some(leg) = self.ring_all.take(token) {
            self.hang_up_leg(leg, cause);
        }
        if self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            let rings = matches!(self.customer, Customer::Ringing { .. });
            self.drop_leg(cause);
            if rings {
                // The connect timeout expired first. Without this report the attempt would not
                // count.
                let contact = self.contact.clone();
                self.report_offer_failure(&contact, token, self.dial_timeout_failure());
            }
        }
    }

    pub(in crate::call) fn on_leg_gone(&mut self, channel: &str, cause: u32) {
        if self.standby_leg.take_if(|spare| spare.channel == channel).is_some() {
            return;
        }
        if self.complete_key_transfer(channel) || self.on_parallel_leg_gone(channel, cause) {
            return;
        }
        // In a conference, the colleague keeps the customer.
        let (is_conference, is_talking) = (self.is_conference(), self.talk_bridge().is_some());
        let Some(leg) = self.leg.as_mut().filter(|leg| leg.channel == channel) else {
            return self.on_colleague_gone(channel, cause);
        };
        let (contact, token) = (self.contact.clone(), leg.token);
        let is_lost = leg.transfer == PhoneTransfer::Rejected
            || CHANNEL_LOST_CAUSES.contains(&cause)
            || self.ring_all.unsettled == Some(token);
        match leg.stage {
            LegStage::HungUp | LegStage::Gone => {}
            // The phone did not wait for the outcome of its transfer.
            LegStage::Talking if leg.transfer == PhoneTransfer::Requested && !is_conference => {
                leg.stage = LegStage::Gone;
                self.set_timer(TRANSFER_TIMEOUT, CallTimer::TransferPending(token));
            }
            LegStage::Talking if is_lost && !is_conference => self.requeue_customer(token),
            LegStage::Talking => {
                leg.stage = if is_talking { LegStage::HungUp } else { LegStage::Gone };
                self.actions
                    .push(CallAction::SubmitWork(work::Command::End(work::End { contact, token })));
                self.start_release_timer();
            }
            _ => {
                match self.leg.take() {
                    // The agent hung up before the customer answered.
                    Some(leg) if self.kind.is_outbound() && leg.is_on_line() => {
                        let end = work::End { contact, token };
                        self.actions.push(CallAction::SubmitWork(work::Command::End(end)));
                    }
                    Some(leg) => self.refuse(&contact, leg, cause),
                    None => {}
                }
                // The agent left while the callback was ringing the customer.
                if let Customer::Ringing { .. } = self.customer {
                    self.return_to_dialplan("over");
                }
            }
        }
    }

    /// Reports an unanswered offer to the cluster. If the agent's phone was busy or rejected the
    /// call, the offer counts as declined. Any other `cause` counts as a failure.
    pub(in crate::call) fn refuse(&mut self, contact: &str, leg: Leg, cause: u32) {
        let token = leg.token;
        // Busy or rejected on the phone counts as declining the contact.
        if leg.acceptance == AcceptStage::NotAccepted && matches!(cause, BUSY | 21) {
            let contact = contact.to_owned();
            self.actions.push(CallAction::SubmitWork(work::Command::Decline(work::Decline {
                contact,
                token,
            })));
        } else {
            self.report_offer_failure(contact, token, leg.why(cause));
        }
    }

    /// Hangs up the agent's leg, whether ringing or connected, with the Q.850 `cause`.
    pub(in crate::call) fn drop_leg(&mut self, cause: u32) {
        if let Some(leg) = self.leg.take() {
            // Cancel the callback, or the customer would answer to silence.
            if let Customer::Ringing { channel } = &self.customer {
                self.deferred.push(Request::cancel(channel, NORMAL));
                self.customer = Customer::Absent;
            }
            self.hang_up_leg(leg, cause);
            self.drop_monitors();
            self.reset_recording_choices();
        }
    }

    pub(in crate::call) fn hang_up_leg(&mut self, leg: Leg, cause: u32) {
        let channel = &leg.channel;
        let end = match leg.stage {
            // The phone hangs up by itself.
            _ if leg.transfer == PhoneTransfer::Notified => return,
            LegStage::HungUp | LegStage::Gone => return,
            // The phone's own call is still unanswered, so it displays this cause.
            LegStage::Dialling => Request::hang_up(channel, cause),
            LegStage::Up | LegStage::Talking => Request::hang_up(channel, NORMAL),
            LegStage::Creating | LegStage::Dialled | LegStage::Ringing => {
                Request::cancel(channel, cause)
            }
        };
        self.pbx.remove(channel);
        self.deferred.push(end);
    }
}
