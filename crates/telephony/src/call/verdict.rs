//! Applies the cluster's verdict on a contact after events may have been missed.

use std::time::Duration;

use acd::reply::Verdict;
use client::ClientError;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{BridgeFailed, Bridged, Command};
use proto::stored::v1::contact_event::{Accepted, Event as Happened, OfferEnded, Ring};
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command as work;

use super::arrival::is_final;
use super::customer::Customer;
use super::hold::Hold;
use super::leg::{Leg, LegStage};
use super::pbx_state::ChannelAudio;
use super::{Arrival, Call, CallAction, CallKind, CallTimer, ContactState, PendingConfirmation};
use crate::ari::Request;
use crate::ari::cause::ANSWERED_ELSEWHERE;

/// How long to wait for delayed cluster events after querying a contact's state. The query's
/// response can overtake the events that led to that state.
const LATE_EVENT_TIMEOUT: Duration = Duration::from_secs(1);

impl Call {
    /// Returns the offer token to report when reattaching the call. A customer whose agent's channel
    /// was lost has none, so that the cluster keeps their queue position.
    pub fn claimed_token(&self) -> Option<u64> {
        let is_lost = self.leg.as_ref().is_some_and(|leg| leg.stage == LegStage::Gone);
        self.bridged_token().filter(|_| !is_lost)
    }

    /// Reconciles the call with its contact's authoritative state in the cluster (`verdict`), after
    /// events may have been missed.
    pub fn apply_verdict(&mut self, verdict: Verdict) {
        self.contact_state = self.contact_state.after_response();
        let awaited =
            std::mem::replace(&mut self.pending_confirmation, PendingConfirmation::Nothing);
        let was_left = awaited == PendingConfirmation::VerdictAgentGone;
        let has_talked = was_left || self.has_agent_hung_up();
        match verdict {
            Verdict::Waiting => {
                self.contact_state = ContactState::In;
                if self.is_hang_up_due() {
                    return self.report_hang_up();
                }
                if self.withdraw_if_served() {
                    return;
                }
                self.drop_parallel_legs();
                self.drop_standby_leg();
                self.end_consultations();
                self.drop_leg(ANSWERED_ELSEWHERE);
            }
            Verdict::WithAgent(token) => {
                self.contact_state = ContactState::In;
                self.invalidate_controls();
                if was_left {
                    // The previous connector may have exited before reporting the bridge, in which
                    // case the customer would be offered to another agent.
                    let (contact, token) = (self.contact.clone(), token.0);
                    self.unreported_bridge = Some(token);
                    self.submit(Command::Bridged(Bridged { contact, token }));
                }
                match self.is_customer_alone(&self.contact) {
                    true => self.actions.push(CallAction::LookUpAgentlessHandling(token.0)),
                    false => self.on_assigned_verdict(token.0),
                }
            }
            _ if self.detach_if_talking() => {}
            // The customer is on the line but the cluster does not know the contact, so enqueue it
            // again.
            Verdict::Unknown
                if self.line().is_some() && !has_talked && !self.is_predictive_line() =>
            {
                self.enqueue();
            }
            Verdict::Closed | Verdict::NotYours | Verdict::Unknown => {
                // Another connector may be dialling the rescue of a caller who is still waiting here.
                let is_rescued = verdict == Verdict::NotYours && self.kind == CallKind::Inbound;
                if (verdict == Verdict::Closed || is_rescued) && !has_talked && self.re_enqueue() {
                    return;
                }
                self.drop_agents();
                self.return_to_dialplan("handled");
                self.finish();
            }
        }
    }

    /// Handles the cluster's response to the report of a bridge.
    pub(super) fn on_bridged_result(&mut self, bridged: Bridged, error: Option<ClientError>) {
        let token = bridged.token;
        if error.as_ref().is_some_and(|error| !is_final(error)) {
            // The conversation does not depend on the cluster. Retry until the cluster responds.
            if [self.bridged_token(), self.unreported_bridge].contains(&Some(token))
                || self.asks(token)
            {
                self.submit(Command::Bridged(bridged));
            }
            return;
        }
        self.unreported_bridge.take_if(|unreported| *unreported == token);
        let is_own = bridged.contact == self.contact;
        if error.is_none() && is_own {
            self.mark_served_confirmed();
        } else if error.is_some() && !(is_own && self.withdraw_if_served()) {
            self.actions.push(CallAction::Claim);
        }
    }

    /// Handles a customer whose assigned agent has no channel on this Asterisk. `token` identifies
    /// the agent's offer.
    ///
    /// Transfers the customer to `transfer_target`, if given. There is no target if the agent
    /// simply hung up, or if the agent's phone has not rung yet.
    pub fn on_agentless_customer(&mut self, token: u64, transfer_target: Option<Target>) {
        if self.leg.as_ref().is_some_and(|leg| leg.token != token) {
            return; // The customer has since been offered to another agent, who may be talking.
        }
        match transfer_target.filter(|_| self.is_customer_alone(&self.contact)) {
            Some(transfer_target) => self.transfer_to(transfer_target, token),
            None => self.on_assigned_verdict(token),
        }
    }

    /// Enqueues the caller as a new contact, since the cluster does not reopen a closed contact.
    /// Returns `false` if no inbound caller is on the line.
    pub(super) fn re_enqueue(&mut self) -> bool {
        let Some(line) = self.line().filter(|_| !self.customer.was_dialled()) else { return false };
        self.drop_agents();
        self.reconcile();
        match self.pbx.audio(&line) {
            // The new call assumes that the channel is up, and would otherwise play inaudible
            // music.
            ChannelAudio::Ringback => self.request(Request::answer(&line)),
            // The end of the announcement would also stop the music, which should continue until
            // the new contact starts its own.
            ChannelAudio::Announcement(playback) => self.request(Request::stop_playing(&playback)),
            _ => {}
        }
        self.customer = Customer::Absent;
        let is_recording_paused = self.recording.is_paused;
        let arrival =
            Arrival { announcement: 0, is_recording_paused, ..std::mem::take(&mut self.arrival) };
        self.actions.push(CallAction::Reenqueue { line, arrival });
        true
    }

    /// Marks the call as untracked by the cluster if customer and agent are still talking after the
    /// contact was closed. Returns `true` if so. The call continues until either party hangs up.
    pub(super) fn detach_if_talking(&mut self) -> bool {
        let (has_customer, is_conference) = (self.line().is_some(), self.is_conference());
        // In a conference, the colleague keeps talking after the agent hangs up.
        let is_live = |leg: &Leg| !leg.has_ended() || is_conference;
        let is_talking = |leg: &&mut Leg| has_customer && leg.was_connected() && is_live(leg);
        let Some(leg) = self.leg.as_mut().filter(is_talking) else { return false };
        // A hold could no longer be ended, and no callback must follow.
        leg.hold = Hold::No;
        self.kind = CallKind::Inbound;
        if std::mem::replace(&mut self.contact_state, ContactState::Untracked)
            != ContactState::Untracked
        {
            self.actions.push(CallAction::ReportPhoneInUse);
        }
        true
    }

    /// Returns whether the agent has just hung up on the customer.
    pub(super) fn has_agent_hung_up(&self) -> bool {
        self.leg.as_ref().is_some_and(|leg| leg.stage == LegStage::HungUp)
    }

    fn on_assigned_verdict(&mut self, token: u64) {
        if self.is_hang_up_due() {
            return self.report_hang_up();
        }
        // The conversation began and ended during an outage, and its reports are pending.
        let is_over = self.unreported_bridge == Some(token) && self.customer == Customer::Absent;
        if is_over || self.reconcile_parallel_legs(token) {
            return;
        }
        let is_another = self.leg.as_ref().is_none_or(|leg| leg.token != token);
        if is_another && self.withdraw_if_served() {
            return;
        }
        let contact = self.contact.clone();
        match &self.leg {
            Some(leg) if leg.token == token && leg.was_connected() => {
                // The cluster may not know that the two are bridged.
                self.submit(Command::Bridged(Bridged { contact, token }));
            }
            Some(leg) if leg.token == token => {
                if leg.is_on_line() && !leg.has_accepted() {
                    // `Accept` is idempotent.
                    self.actions.push(CallAction::SubmitWork(work::Command::Accept(
                        work::Accept { contact, token },
                    )));
                }
            }
            _ => {
                self.drop_leg(ANSWERED_ELSEWHERE);
                self.await_offer_event(token, contact);
            }
        }
    }

    /// Starts a timeout for the cluster event that announces the offer `token`. So far, the offer
    /// is known only from a state query. The event may arrive shortly, or may have gone to a
    /// connector that did not handle it.
    pub(super) fn await_offer_event(&mut self, token: u64, contact: String) {
        self.expected_offers.insert(token, contact);
        self.set_timer(LATE_EVENT_TIMEOUT, CallTimer::NoPhoneEvent(token));
    }

    pub(super) fn note_event(&mut self, event: &Happened) {
        match event {
            Happened::Ring(Ring { token, .. })
            | Happened::Accepted(Accepted { token, .. })
            | Happened::OfferEnded(OfferEnded { token, .. }) => self.expected_offers.remove(token),
            _ => None,
        };
    }

    /// Reports the offer `token` as failed if its cluster event has still not arrived. Without that
    /// event, the connector does not know which phone to ring.
    pub(super) fn on_offer_event_timeout(&mut self, token: u64) {
        let Some(contact) = self.expected_offers.remove(&token) else { return };
        // A failure that overtook the report of the bridge would requeue a customer who was served.
        if self.unreported_bridge == Some(token) {
            return self.await_offer_event(token, contact);
        }
        match contact == self.contact && self.is_awaiting_callback() {
            // Without a reason this would count as a failed attempt, although the customer was
            // never dialled.
            true => self.report_offer_failure(&contact, token, stored::BridgeFailure::NoLine),
            false => self.submit(Command::BridgeFailed(BridgeFailed { contact, token })),
        }
    }
}
