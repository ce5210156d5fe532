//! The actions that a call emits, and the responses and timers that it waits for.

use std::time::Duration;

use proto::stored::v1::contact_command::Command;
use proto::stored::v1::work_command::Command as WorkCommand;

#[cfg(doc)]
use super::Call;
use super::{Arrival, NewPart};
use crate::ari::Request;

/// An action that a call requests from the connector.
#[derive(Clone, Debug, PartialEq)]
pub enum CallAction {
    /// Send a request to Asterisk and pass the response to `Call::on_response`.
    SendRequest(Request, RequestPurpose),
    /// Submit a contact command to the cluster and pass the outcome back to the call.
    Submit(Command),
    /// Submit a command on behalf of an agent who acted on the phone, and pass the outcome to
    /// `Call::on_work_result`.
    SubmitWork(WorkCommand),
    /// Call `Call::on_timer` after this delay.
    SetTimer(Duration, CallTimer),
    /// Notify the phone on this channel that its transfer succeeded. The phone then hangs up.
    NotifyTransferred(String),
    /// Route the Asterisk events of the channel with this id to the call.
    OwnChannel(String),
    /// Route the events of this consultation contact to the call.
    RouteContactEvents(String),
    /// Look up the queue position and estimated wait, for [`Call::announce`].
    LookUpEstimate,
    /// Look up whether to dial the customer for this offer, and at which number, for
    /// [`Call::on_callback_number`] or [`Call::drop_callback`].
    LookUpNumber(u64),
    /// Look up how to handle a customer whose agent for this offer has no channel on this Asterisk.
    /// The result goes to [`Call::on_agentless_customer`].
    LookUpAgentlessHandling(u64),
    /// Query whether the agent's or customer's phone on this channel has its peer on hold, for
    /// [`Call::on_phone_hold_state`].
    LookUpPhoneHold(String),
    /// Look up the external number of this consultation, for [`Call::dial_external_party`].
    LookUpExternalNumber(String),
    /// Pair the customer and an external party, the only two left in this bridge, so that either
    /// hanging up ends both channels.
    Pair {
        bridge: String,
        /// The customer's and the external party's channels.
        channels: [String; 2],
    },
    /// Look up whether to record this segment of the conversation. The result goes to
    /// `Call::on_recording_decision`.
    LookUpRecording(NewPart),
    /// The recording with this name has ended.
    RecordingEnded(String),
    /// Ask the cluster for the contact's authoritative state (its verdict), which may differ from
    /// the call's state.
    Claim,
    /// Drop the call and enqueue its caller as a new contact.
    Reenqueue {
        /// The caller's channel.
        line: String,
        /// The details of the inbound call, as captured when it first arrived.
        arrival: Arrival,
    },
    /// Report the agent's phone as in use: the cluster no longer tracks this conversation, but it
    /// continues.
    ReportPhoneInUse,
    /// Drop the call, which has ended.
    DropCall,
}

/// Identifies the request that a response belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestPurpose {
    /// The response is not needed, since events also report when an object is gone.
    Ignored,
    /// Creation of the channel to the agent's phone for this offer.
    AgentChannel(u64),
    /// Bridging of customer and agent for this offer.
    Bridging(u64),
    /// Creation of the customer's channel for a callback.
    CustomerChannel,
    /// Creation of the channel to the phone of the monitoring supervisor with this id.
    ListenerChannel(u32),
    /// The start of a conversation's recording.
    Recording,
}

/// A call's timers. Each is checked when it fires, since the call may have moved on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallTimer {
    /// The cluster has not responded to the enqueue yet, so music should start for the caller.
    EnqueuePending,
    /// An announcement is due. The counter identifies stale timers.
    Announce(u32),
    /// The phone for this offer should have started ringing.
    NoRing(u64),
    /// Timeout for the cluster event that says which phone to ring for the offer with this token.
    NoPhoneEvent(u64),
    /// The cluster should by now have completed the transfer requested by the phone that had this
    /// offer.
    TransferPending(u64),
    /// The phone that had this offer should have hung up, unless it is waiting for the outcome of
    /// its rejected transfer.
    TransferRejected(u64),
    /// The cluster should by now have reported the contact's next step after its conversation
    /// ended.
    AfterConversation,
    /// Repeat the request to stop hold music for the parties to a conversation, since Asterisk may
    /// have ignored the first one.
    MusicStopped,
    /// The agent's DTMF tone should have ended, so confirmation beeps can play. Holds the agent's
    /// digit count, which identifies stale timers.
    Beep(u32),
}
