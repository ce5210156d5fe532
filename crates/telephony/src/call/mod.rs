//! The state machine for one customer's call.
//!
//! ```text
//!            ┌───────────── the agent's phone: created → rings → up ─────────────┐
//!  arriving → waiting (music, position) ───────── both up, and accepted ─────────┴→ talking → over
//!     │           ▲ └→ callback requested → away → dialled ──────────────────────┘      │
//!     └ cluster   │                                                                     │
//!       timeout:  └────────────── bridge failed, or customer transferred ───────────────┘
//!       back to the dial plan
//! ```
//!
//! A [`Call`] performs no I/O and reads no clock. Its methods take events from Asterisk and the
//! cluster, and [`Call::take_actions`] returns the resulting actions in order. Any event may be
//! delivered twice. After events are lost, [`Call::catch_up`] checks which channels exist and
//! [`Call::apply_verdict`] applies the cluster's verdict.
//!
//! Events change the stages of the customer, the agent legs (`leg`) and the consultations
//! (`consult`). The `reconcile` module derives who hears whom from these stages alone.
//!
//! Two invariants take priority: a cluster outage never ends a conversation, and a caller always
//! hears something.

mod action;
mod announcements;
mod arrival;
mod callback;
mod campaign;
mod causes;
mod conference;
mod consult;
mod controls;
mod customer;
mod dial_result;
mod dtmf;
mod early_media;
mod external;
mod flow_transfer;
mod hold;
mod key_transfer;
mod leg;
mod legs;
mod missed_pause;
mod monitoring;
mod outbound;
mod pause_marker;
mod pbx_state;
mod pickup;
mod prompts;
mod queue_exits;
mod reconcile;
mod recorder_mute;
mod recording;
mod resume;
mod ring_all;
mod stereo;
mod verdict;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::contact_event::Event as Happened;
use proto::stored::v1::work_command::{self as work, Command as WorkCommand};

use crate::ari::Request;
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};
use crate::config::ConnectorConfig;
use crate::prompts::PromptLibrary;
use crate::requester::ListenRequester;

pub use action::{CallAction, CallTimer, RequestPurpose};
pub use announcements::QueueEstimate;
pub use arrival::Arrival;
pub use campaign::{CampaignDialling, NOT_DIALLED, RING_TIME, is_attempt_id};
use campaign::{CampaignState, LineTimer};
use consult::Consult;
use customer::Customer;
pub use customer::{OUTCOME_CONTEXT, UNATTENDED_TALK_MAX};
pub use flow_transfer::FlowEnd;
pub use key_transfer::DialledTarget;
pub use leg::TRANSFER_TIMEOUT;
use leg::{Leg, PhoneLocation, PhoneTransfer};
use legs::{ReplacementTimer, Replacements};
use monitoring::Monitor;
use outbound::OutboundOrigin;
use pbx_state::PbxState;
use prompts::{PromptState, PromptTimer};
pub use recording::NewPart;
use recording::Recording;
pub use resume::Inventory;

/// Placeholder for an unknown hang-up cause. Used when a channel ended, or failed to be created,
/// while Asterisk was unreachable.
const CAUSE_UNOBSERVED: u32 = 0;

/// The state of the call's contact in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ContactState {
    /// The contact is not enqueued in the cluster, as far as this connector knows.
    NotEnqueued,
    /// The enqueue command was just submitted to the cluster. The caller hears ringback.
    Submitted,
    /// The cluster has not responded to the enqueue command yet. The caller hears music.
    Enqueuing,
    /// The cluster has not responded to the enqueue command yet, but events for the contact have
    /// arrived.
    EventsSeen,
    /// The cluster has accepted the contact and is tracking it.
    In,
    /// The cluster no longer tracks the contact, but the conversation continues.
    Untracked,
}

impl ContactState {
    fn is_enqueued(self) -> bool {
        matches!(self, Self::EventsSeen | Self::In | Self::Untracked)
    }

    fn is_enqueuing(self) -> bool {
        matches!(self, Self::Submitted | Self::Enqueuing | Self::EventsSeen)
    }

    /// Returns the contact's state once the enqueue command is no longer pending. The caller must
    /// still apply the command's success or failure.
    fn after_response(self) -> Self {
        match self {
            Self::Submitted | Self::Enqueuing => Self::NotEnqueued,
            Self::EventsSeen => Self::In,
            other => other,
        }
    }
}

/// Whether a call is inbound, a callback or an agent's outbound call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallKind {
    /// An inbound call, with the customer waiting on the line.
    Inbound,
    /// The customer is to be called back.
    Callback,
    /// A callback whose customer has been connected to an agent. The cluster has not confirmed the
    /// connection yet.
    CallbackServed,
    /// An agent's outbound call.
    Outbound(OutboundOrigin),
}

impl CallKind {
    fn is_callback(self) -> bool {
        matches!(self, Self::Callback | Self::CallbackServed)
    }

    fn is_outbound(self) -> bool {
        matches!(self, Self::Outbound(_))
    }
}

/// Whether, and why, a call is waiting for the cluster to confirm its contact's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PendingConfirmation {
    Nothing,
    /// The call is waiting for its contact's authoritative state from the cluster. The cluster was
    /// unreachable, and may have closed the contact in that time.
    Verdict,
    /// The call awaits the contact's authoritative state from the cluster, because the agent hung
    /// up while no connector was running.
    VerdictAgentGone,
}

/// Data shared by all calls of a connector.
pub struct CallContext {
    /// The connector's configuration.
    pub config: ConnectorConfig,
    /// The connector's start time, in seconds since the Unix epoch.
    pub started_at: u32,
    /// The cluster's prompts.
    pub prompts: PromptLibrary,
}

/// One customer's call.
pub struct Call {
    context: Arc<CallContext>,
    /// The id of this call's contact in the cluster.
    contact: String,
    arrival: Arrival,
    customer: Customer,
    contact_state: ContactState,
    pending_confirmation: PendingConfirmation,
    /// The latest bridged offer, until the cluster has responded to the report of its bridge. The
    /// conversation may end first.
    unreported_bridge: Option<u64>,
    kind: CallKind,
    campaign: CampaignState,
    flow: flow_transfer::FlowTransferState,
    /// The key with which the caller has left the queue, if any.
    exit_key: Option<String>,
    /// The bridge in which the agent hears early media.
    early_bridge: Option<String>,
    /// Whether the carrier has yet to show progress on the call to the customer.
    is_trunk_suspect: bool,
    /// The queue that rejected this caller's callback request, if any. Announcements in that queue
    /// no longer offer a callback.
    callback_rejected_by: Option<String>,
    /// The leg to the agent's phone, ringing or talking.
    leg: Option<Leg>,
    /// The agent's site for each of the contact's open offers, by token. Used to find the default
    /// phone of an agent who has none configured.
    offer_sites: BTreeMap<u64, String>,
    /// The offers that are waiting for their cluster event, as a map from offer token to contact
    /// id. The connector learnt of these offers by querying the cluster's state.
    expected_offers: BTreeMap<u64, String>,
    keypad: dtmf::KeypadTones,
    /// The agent's consultations during this call, by each consultation's own contact id.
    consults: BTreeMap<String, Consult>,
    /// A connected leg that is waiting for its offer from the cluster.
    ///
    /// It belongs either to an agent who is dialling out from the phone, or to a consulted
    /// colleague who is the likely transfer target. After a conference, that colleague is already
    /// talking to the customer.
    standby_leg: Option<Leg>,
    pickups: pickup::Pickups,
    ring_all: ring_all::RingAll,
    replacements: Replacements,
    /// The legs of the supervisors who are monitoring the call.
    monitors: Vec<Monitor>,
    recording: Recording,
    /// The customer's channel that has the pause marker, if any. Empty if the marker is unknown.
    marked_channel: Option<String>,
    /// The reports of recording, mute and hold, by offer token.
    controls: BTreeMap<u64, controls::ControlSync>,
    /// The number of the latest probe that precedes such a report.
    probe_counter: u32,
    stereo: Option<stereo::StereoCapture>,
    prompts: PromptState,
    /// The last known state of the call's channels and bridges in Asterisk.
    pbx: PbxState,
    /// ARI requests that must wait until their channels have left the bridge. Each hangs up a
    /// channel or returns it to the dial plan.
    deferred: Vec<Request>,
    /// Counter that keeps bridge and playback ids unique.
    id_counter: u32,
    actions: Vec<CallAction>,
}

impl Call {
    fn new(context: Arc<CallContext>, contact: &str, arrival: Arrival, customer: Customer) -> Self {
        Self {
            context,
            contact: contact.to_owned(),
            recording: Recording::new(arrival.is_recording_paused),
            marked_channel: None,
            arrival,
            customer,
            contact_state: ContactState::NotEnqueued,
            pending_confirmation: PendingConfirmation::Nothing,
            unreported_bridge: None,
            kind: CallKind::Inbound,
            campaign: CampaignState::default(),
            flow: Default::default(),
            exit_key: None,
            early_bridge: None,
            is_trunk_suspect: false,
            callback_rejected_by: None,
            leg: None,
            offer_sites: BTreeMap::new(),
            expected_offers: BTreeMap::new(),
            keypad: dtmf::KeypadTones::default(),
            consults: BTreeMap::new(),
            standby_leg: None,
            pickups: pickup::Pickups::default(),
            ring_all: ring_all::RingAll::default(),
            replacements: Replacements::default(),
            monitors: Vec::new(),
            controls: BTreeMap::new(),
            probe_counter: 0,
            stereo: None,
            prompts: PromptState::default(),
            pbx: PbxState::default(),
            deferred: Vec::new(),
            id_counter: 0,
            actions: Vec::new(),
        }
    }

    /// Returns the id of this call's contact in the cluster.
    pub fn contact(&self) -> &str {
        &self.contact
    }

    /// Reconciles the call's audio state, then removes and returns the actions queued for the
    /// connector.
    pub fn take_actions(&mut self) -> Vec<CallAction> {
        self.reconcile();
        self.probe_controls();
        std::mem::take(&mut self.actions)
    }

    /// Emits the call's outstanding requests to Asterisk, followed by the action that removes the
    /// call from the connector.
    fn finish(&mut self) {
        self.reconcile();
        if !self.finish_after_message() {
            self.actions.push(CallAction::DropCall);
        }
    }

    /// Returns the agent's offer token, if the agent has been bridged with the customer.
    pub fn bridged_token(&self) -> Option<u64> {
        self.leg.as_ref().filter(|leg| leg.was_connected()).map(|leg| leg.token)
    }

    /// Returns whether hanging up `channel_id` would end the conversation. This is true for the
    /// connected agent's channel, unless a transfer is in progress.
    pub fn ends_with(&self, channel_id: &str) -> bool {
        let has_customer = |leg: &Leg| leg.channel == channel_id && leg.was_connected();
        let is_transferring =
            |leg: &Leg| !matches!(leg.transfer, PhoneTransfer::Requested | PhoneTransfer::Rejected);
        self.leg.as_ref().is_some_and(|leg| has_customer(leg) && is_transferring(leg))
    }

    /// Returns whether `channel_id` leads to an agent's phone on another site's PBX.
    pub fn is_remote_phone(&self, channel_id: &str) -> bool {
        self.leg
            .as_ref()
            .is_some_and(|leg| leg.channel == channel_id && leg.location == PhoneLocation::Remote)
    }

    /// Returns whether the customer is on the line and called in through `endpoint`, a phone or
    /// trunk in `pjsip.conf`.
    pub fn is_from_endpoint(&self, endpoint: &str) -> bool {
        matches!(self.customer, Customer::OnLine { .. }) && self.arrival.endpoint == endpoint
    }

    fn request(&mut self, request: Request) {
        self.actions.push(CallAction::SendRequest(request, RequestPurpose::Ignored));
    }

    fn request_with_reply(&mut self, request: Request, asked: RequestPurpose) {
        self.actions.push(CallAction::SendRequest(request, asked));
    }

    fn submit(&mut self, command: Command) {
        self.actions.push(CallAction::Submit(command));
    }

    fn set_timer(&mut self, after: Duration, alarm: CallTimer) {
        self.actions.push(CallAction::SetTimer(after, alarm));
    }

    /// Returns a fresh bridge or playback id. Reused ids can crash Asterisk
    /// (asterisk/asterisk#211).
    fn new_id(&mut self, kind: &str) -> String {
        self.id_counter += 1;
        format!("qc-{kind}-{}-{}", self.contact, self.id_counter)
    }

    // -- Cluster events ---------------------------------------------------------------------------

    /// Handles a cluster event for `contact`, which is this call's contact or one of its
    /// consultations.
    pub fn happened(&mut self, contact: &str, event: Happened) {
        self.note_event(&event);
        if let Happened::ControlsRequested(requested) = &event {
            return self.on_controls_requested(contact, requested);
        }
        if contact != self.contact {
            return self.on_consult_event(contact, event);
        }
        self.note_queue(&event);
        // Any event shows that the cluster has the contact.
        if !self.contact_state.is_enqueued() {
            self.mark_enqueued();
        }
        match event {
            // The verdict that closed the contact can overtake the events of its last offers.
            Happened::Ring(_) | Happened::Accepted(_) | Happened::OfferEnded(_)
                if self.contact_state == ContactState::Untracked
                    && self.claimed_token().is_some() => {}
            Happened::Offered(offered) => {
                self.arrival.queue = offered.queue;
                self.offer_sites.insert(offered.token, offered.site);
            }
            Happened::UnverifiedCaller(_) => self.arrival.is_unverified = true,
            Happened::Ring(ring) => {
                let stored::contact_event::Ring { token, agent, phone, answers, parallel } = ring;
                match phone {
                    Some(phone) if parallel => self.ring_in_parallel(token, &agent, &phone),
                    Some(phone) => self.ring(token, &agent, &phone, answers),
                    None => {}
                }
            }
            Happened::RingAgain(event) => self.on_ring_again(event),
            Happened::Accepted(accepted) => self.on_accepted(accepted.token, &accepted.agent),
            Happened::OfferEnded(ended) => {
                self.on_offer_ended(ended.token, causes::hang_up_cause(ended.end()))
            }
            Happened::Queued(_) => {
                self.drop_parallel_legs();
                self.drop_standby_leg();
                self.end_consultations();
            }
            Happened::Connected(_) => {
                self.on_line_bridged();
                self.mark_served_confirmed();
            }
            Happened::Held(_) => self.on_held(),
            Happened::Retrieved(_) => self.on_retrieved(),
            Happened::Transferred(_) => self.on_transferred(),
            Happened::WrapUpStarted(agent) => self.on_wrap_up_started(&agent),
            Happened::BecameCallback(_) => self.convert_to_callback(),
            Happened::ScheduledUntilMs(until_ms)
                if self.is_predictive_line() || self.is_undialled_attempt() =>
            {
                self.on_line_scheduled(until_ms)
            }
            // A customer who answered after the connect timeout is not kept on the line until the
            // next attempt.
            Happened::ScheduledUntilMs(_) if self.line().is_some() => self.convert_to_callback(),
            Happened::ConsultStarted(consult) => self.on_consult_started(consult),
            Happened::ConferenceStarted(consultation) => self.start_conference(&consultation),
            Happened::Muted(is_muted) => self.mute(contact, is_muted),
            Happened::RecordingAsked(on) => self.on_record_request(on),
            Happened::DtmfRequested(request) => self.send_dtmf(contact, &request),
            Happened::PassedOut(passed_out) => self.transfer_external(&passed_out.number),
            Happened::Overheard(overheard) => self.on_monitor_requested(overheard),
            Happened::Closed(record) => self.on_closed(record.outcome()),
            _ => {}
        }
    }

    /// Handles the cluster closing this call's contact with `outcome`. Normally hangs up the agents
    /// and returns the customer to the dial plan.
    fn on_closed(&mut self, outcome: stored::Outcome) {
        use stored::Outcome as O;
        // The agent or this connector was unreachable for too long, but the two are still talking.
        if matches!(outcome, O::Orphaned | O::Withdrawn | O::LostIngress)
            && self.detach_if_talking()
        {
            return;
        }
        let is_waiting = match outcome {
            O::LostIngress => !self.has_agent_hung_up(),
            // The end of the offer dropped the agent while the report of the bridge was in flight.
            O::Orphaned => {
                self.leg.is_none()
                    && self.pending_confirmation != PendingConfirmation::VerdictAgentGone
            }
            _ => false,
        };
        if is_waiting && self.re_enqueue() {
            return;
        }
        let word = match outcome {
            O::Handled | O::Orphaned | O::Cut => "handled",
            O::TurnedAwayClosed | O::Flushed => "closed",
            O::TurnedAwayFull | O::WaitedTooLong => "full",
            _ => "over",
        };
        self.drop_agents();
        self.leave_queue(word, matches!(outcome, O::Flushed | O::WaitedTooLong));
        self.finish();
    }

    /// Handles the cluster's event that `agent` has started wrap-up. Ends the conversation if that
    /// agent is still connected. After a transfer, the agent's leg is already gone when this event
    /// arrives.
    fn on_wrap_up_started(&mut self, agent: &str) {
        // After a restart, the leg's agent may be unknown.
        let is_theirs = |leg: &Leg| leg.agent == agent || leg.agent.is_empty();
        if self.leg.as_ref().is_some_and(|leg| is_theirs(leg) && leg.was_connected()) {
            self.drop_agents();
            self.return_to_dialplan("handled");
        }
    }

    /// Handles the cluster's event that the customer was transferred. The customer hears music
    /// until the next agent, possibly the consulted colleague, takes over.
    fn on_transferred(&mut self) {
        self.notify_transfer_outcome(true);
        self.keep_standby_leg();
        self.drop_leg(NORMAL);
    }

    /// Hangs up on all agents and monitoring supervisors.
    fn drop_agents(&mut self) {
        self.drop_parallel_legs();
        self.drop_standby_leg();
        self.drop_leg(ANSWERED_ELSEWHERE);
        self.end_consultations();
        self.drop_monitors();
    }

    /// Transfers the customer to an external number. The dial plan dials it, unless the agent is
    /// already consulting that number.
    pub fn transfer_external(&mut self, number: &str) {
        self.notify_transfer_outcome(true);
        if self.complete_external_transfer(number) {
            return;
        }
        self.drop_agents();
        if let Some(line) = self.line() {
            self.request(Request::set_variable(&line, "QC_TRANSFER", number));
            // If the number does not exist, the dial plan returns the caller to this queue.
            let queue = self.arrival.queue.clone();
            self.request(Request::set_variable(&line, "QC_QUEUE", &queue));
        }
        self.return_to_dialplan("transfer");
    }

    /// Transfers the customer to an external `number` that is unknown to the cluster. No transfer
    /// is reported, so the cluster sees the agent as having ended the call.
    pub fn transfer_external_untracked(&mut self, number: &str) {
        let Some(token) = self.leg.as_ref().map(|leg| leg.token) else { return };
        let contact = self.contact.clone();
        self.actions.push(CallAction::SubmitWork(WorkCommand::End(work::End { contact, token })));
        self.transfer_external(number);
    }

    /// Handles an expired timer.
    pub fn on_timer(&mut self, timer: CallTimer) {
        match timer {
            CallTimer::EnqueuePending => self.on_arrival_timeout(),
            CallTimer::Announce(count) => self.on_announcement_due(count),
            CallTimer::NoRing(token) => self.on_ring_timeout(token),
            CallTimer::NoPhoneEvent(token) => self.on_offer_event_timeout(token),
            CallTimer::TransferPending(token) => self.on_transfer_timeout(token),
            CallTimer::TransferRejected(token) => self.keep_with_agent(token),
            CallTimer::AfterConversation => self.on_release_timeout(),
            CallTimer::MusicStopped => self.retry_music_stop(),
            CallTimer::RetryRecorderMute => self.retry_recorder_mute(),
            CallTimer::TonesPlayed => self.on_tones_played(),
            CallTimer::Beep(count) => self.play_pending_beeps(count),
            CallTimer::FlowReturn(timer) => self.on_flow_return_due(timer),
            CallTimer::Settled(token) => _ = self.ring_all.unsettled.take_if(|it| *it == token),
            CallTimer::Line(timer) => self.on_line_timer(timer),
            CallTimer::Prompt(timer) => self.on_prompt_timer(timer),
            CallTimer::KeyTransfer(step) => self.on_key_transfer_timer(step),
            CallTimer::Replacement(timer) => self.on_replacement_timer(timer),
        }
    }

    /// Returns the live legs of agents and consulted parties.
    fn legs(&self) -> impl Iterator<Item = &Leg> {
        let asked = self.consults.values().filter_map(|consult| consult.leg.as_ref());
        let own = self.leg.iter().chain(&self.standby_leg).chain(&self.ring_all.legs);
        own.chain(asked).filter(|leg| !leg.has_ended())
    }

    /// Returns the legs of the agent and the consulted parties, each with its contact id. The
    /// agent's leg has this call's contact id. A consulted party's leg has the consultation's.
    fn offers(&self) -> impl Iterator<Item = (&str, &Leg)> {
        let own =
            self.leg.iter().chain(&self.ring_all.legs).map(|leg| (self.contact.as_str(), leg));
        let asked = self.consults.iter();
        own.chain(asked.filter_map(|(id, asked)| Some((id.as_str(), asked.leg.as_ref()?))))
    }

    fn legs_mut(&mut self) -> impl Iterator<Item = &mut Leg> {
        let asked = self.consults.values_mut().filter_map(|consult| consult.leg.as_mut());
        let own = self.leg.iter_mut().chain(&mut self.standby_leg).chain(&mut self.ring_all.legs);
        own.chain(asked).filter(|leg| !leg.has_ended())
    }

    fn leg_mut(&mut self, channel: &str) -> Option<&mut Leg> {
        self.legs_mut().find(|leg| leg.channel == channel)
    }
}

/// Timeout for a dialled phone to start ringing. After it, the phone is assumed to be off or its
/// site unreachable.
const NO_RING_TIMEOUT: Duration = Duration::from_secs(3);
