//! The actions that a call emits, and the responses and timers that it waits for.

use std::time::Duration;

use proto::stored::v1::BridgeFailure;
use proto::stored::v1::campaign_command::ReportDial;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::work_command::Command as WorkCommand;

#[cfg(doc)]
use super::Call;
use super::{Arrival, LineTimer, NewPart, PromptTimer, ReplacementTimer};
use crate::ari::Request;
use crate::recording_upload::PartEvent;

/// An action that a call requests from the connector.
#[derive(Clone, Debug, PartialEq)]
pub enum CallAction {
    /// Send a request to Asterisk and pass the response to `Call::on_response`.
    SendRequest(Request, RequestPurpose),
    /// Submit a contact command to the cluster and pass the outcome back to the call.
    Submit(Command),
    /// Submit an agent command to the cluster, such as a decline made on the phone. The result goes
    /// to `Call::on_work_result`.
    SubmitWork(WorkCommand),
    /// Start a timer that invokes `Call::on_timer` after the given delay.
    SetTimer(Duration, CallTimer),
    /// Notify the phone on this channel that its transfer succeeded. The phone then hangs up.
    NotifyTransferred(String),
    /// Route the Asterisk events of the channel with this id to the call.
    OwnChannel(String),
    /// Route the cluster's events for the consultation with this contact id to the call.
    RouteContactEvents(String),
    /// Look up the caller's queue position and estimated wait, and pass them to [`Call::announce`].
    LookUpEstimate,
    /// Ask the cluster for the customer's callback number, and for permission to dial it. Holds the
    /// offer token. The result goes to [`Call::on_callback_number`] or [`Call::drop_callback`].
    LookUpNumber(u64),
    /// Request permission to dial a predictive line. Holds the log time, in milliseconds, at which
    /// the cluster closes the line. The result goes to [`Call::on_line_decision`].
    ConfirmLine(u64),
    /// Report that a predictive line has failed or, with `None`, was answered. The result goes to
    /// [`Call::on_line_report_result`].
    ReportLine(Option<BridgeFailure>),
    /// Report an unanswered call to a customer. The result goes to [`Call::on_dial_report_result`].
    ReportDial(ReportDial),
    /// Report that an answering machine has taken the predictive line.
    ReportMachine,
    /// Report that answering-machine detection gave no result in time.
    DetectionTimedOut,
    /// Report that the caller hung up during the introduction, before the call was enqueued.
    ReportGreetingHangUp,
    /// List this number for marketing calls.
    OptOut(String),
    /// Run a flow on the customer's channel. The result goes to [`Call::on_flow_ended`].
    StartFlow(Box<crate::ari::Channel>, proto::stored::v1::FlowTransfer),
    /// End the flow on this channel early.
    CancelFlow(String),
    /// Send this channel, which has left the call, to its flow's exit.
    FollowExit(String, ivr::Exit),
    /// Look up where to transfer a customer who is left without an agent. The cluster has assigned
    /// an agent, but that agent has no channel on this Asterisk.
    ///
    /// Holds the offer token. The result goes to [`Call::on_agentless_customer`].
    LookUpAgentlessHandling(u64),
    /// Query Asterisk whether the phone on this channel has the other party on hold. The result
    /// goes to [`Call::on_phone_hold_state`].
    LookUpPhoneHold(String),
    /// Look up the external number to dial for the consultation with this contact id. The result
    /// goes to [`Call::dial_external_party`].
    LookUpExternalNumber(String),
    /// Resolve the number that the agent entered for a transfer by DTMF keys. The result goes to
    /// [`Call::on_transfer_target`].
    LookUpTransferTarget(super::DialledTarget),
    /// Link the customer's channel to the external party's after an external transfer. When either
    /// party hangs up, the connector hangs up the other. The two are alone in `bridge`.
    Pair {
        bridge: String,
        /// The customer's and the external party's channels.
        channels: [String; 2],
    },
    /// Look up whether to record a new segment of the conversation. A segment lasts as long as one
    /// bridge between customer and agent. The result goes to `Call::on_recording_decision`.
    LookUpRecording(NewPart),
    /// Notify the connector of a change in the call recording with this name.
    Recording(String, PartEvent),
    /// Start and read the key log of the agent's channel. The result goes to `Call::on_key_log`.
    ReadKeyLog(String),
    /// Ask the cluster for the contact's authoritative state, so that the call can be reconciled
    /// with it.
    Claim,
    /// Drop the call and enqueue its caller as a new contact.
    Reenqueue {
        /// The caller's channel.
        line: String,
        /// The details of the inbound call, as captured when it first arrived.
        arrival: Arrival,
    },
    /// Report the agent's phone as in use. Needed when a conversation continues although the
    /// cluster no longer tracks its contact.
    ReportPhoneInUse,
    /// Remove the call from the connector, because it has ended.
    DropCall,
}

/// The purpose of an ARI request, which tells the call how to handle Asterisk's response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestPurpose {
    /// Asterisk's response to the request is ignored. If the request failed because a channel or
    /// bridge is gone, an event reports that too.
    Ignored,
    /// The request creates the channel to the agent's phone for the offer with this token.
    AgentChannel(u64),
    /// The request bridges the customer and the agent for the offer with this token.
    Bridging(u64),
    /// The request creates the channel to the customer's phone for a callback or outbound call.
    CustomerChannel,
    /// The request creates the channel to the phone of the monitoring supervisor with this id.
    ListenerChannel(u32),
    /// The request starts recording a conversation.
    Recording,
    /// The request starts, mutes or unmutes one side of a stereo recording.
    Stereo,
    /// The request mutes or unmutes the call's recording with this sequence number.
    RecorderMute(u32),
    /// The response shows that Asterisk has applied the controls of the offer `token`.
    ControlsProbe { token: u64, probe: u32 },
}

/// A timer set by a call. Timers are never cancelled, so the call checks on expiry whether the
/// timer still applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallTimer {
    /// Ends the initial ringback period of an inbound call. If the cluster has not yet responded to
    /// the enqueue command, the caller then hears music.
    EnqueuePending,
    /// Fires when the next queue announcement is due. Holds the announcement's id, so that stale
    /// timers can be ignored.
    Announce(u32),
    /// Timeout for the agent's phone to start ringing for the offer with this token.
    NoRing(u64),
    /// Timeout for the cluster's `Ring` event, which names the agent's phone for an offer. Holds
    /// the offer token.
    NoPhoneEvent(u64),
    /// Timeout for the cluster to complete a transfer after the transferring agent's phone has hung
    /// up. Holds that agent's offer token.
    TransferPending(u64),
    /// Ends the grace period after a phone's transfer was rejected. If the phone is still
    /// connected, the agent keeps the customer. Holds the agent's offer token.
    TransferRejected(u64),
    /// Timeout for the cluster to report a transfer or the end of the call after the agent has hung
    /// up. On expiry, the customer returns to the dial plan.
    AfterConversation,
    /// Repeat the request to stop hold music for the parties to a conversation, since Asterisk may
    /// have ignored the first one.
    MusicStopped,
    /// Plays the beeps that confirm an agent's request to start or pause recording. Fires after the
    /// agent's DTMF tone has ended. Holds the number of digits pressed so far, which identifies
    /// stale timers.
    Beep(u32),
    /// Repeats a failed request to mute or unmute the recording.
    RetryRecorderMute,
    /// The keypad's tones have ended, unless more were requested meanwhile.
    TonesPlayed,
    /// A timer for the caller's prompts.
    Prompt(PromptTimer),
    /// A timer for a predictive line.
    Line(LineTimer),
    /// Returns the customer from a flow. Holds a number that identifies stale timers.
    FlowReturn(u32),
    /// The winner of a ring-all, with this offer, has stayed on the line.
    Settled(u64),
    /// Advances a transfer by DTMF keys. Holds the transfer's step, which identifies stale timers.
    KeyTransfer(u32),
    /// A timer for the replacement of a softphone's leg.
    Replacement(ReplacementTimer),
}
