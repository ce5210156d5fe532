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
    /// Check with the cluster that the customer may still be dialled for the offer with this token,
    /// and fetch the number. The result goes to [`Call::on_callback_number`] or
    /// [`Call::drop_callback`].
    LookUpNumber(u64),
    /// Look up what to do with the customer when the cluster has assigned them, under the offer
    /// with this token, to an agent who has no channel on this Asterisk. The result goes to
    /// [`Call::on_agentless_customer`].
    LookUpAgentlessHandling(u64),
    /// Query Asterisk whether the phone on this channel has the other party on hold. The result
    /// goes to [`Call::on_phone_hold_state`].
    LookUpPhoneHold(String),
    /// Look up the external number to dial for the consultation with this contact id. The result
    /// goes to [`Call::dial_external_party`].
    LookUpExternalNumber(String),
    /// After an external transfer, link the channels of the customer and the external party, who
    /// are alone in `bridge`, so that a hang-up by either ends both.
    Pair {
        bridge: String,
        /// The customer's and the external party's channels.
        channels: [String; 2],
    },
    /// Look up whether to record a new segment of the conversation (one bridge of customer and
    /// agent). The result goes to `Call::on_recording_decision`.
    LookUpRecording(NewPart),
    /// Notify the connector that the call recording with this name has ended.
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
    /// Remove the call from the connector, because it has ended.
    DropCall,
}

/// The purpose of an ARI request, which tells the call how to handle Asterisk's response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestPurpose {
    /// The call ignores Asterisk's response to the request, since events also report when a channel
    /// or bridge is gone.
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
}

/// A timer set by a call. Timers are never cancelled, so the call checks on expiry whether the
/// timer still applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallTimer {
    /// Fires when the caller has heard ringback for long enough. If the cluster has not responded
    /// to the enqueue command by then, music starts.
    EnqueuePending,
    /// Fires when the next queue announcement is due. Holds the announcement's id, so that stale
    /// timers can be ignored.
    Announce(u32),
    /// Timeout for the agent's phone to start ringing for the offer with this token.
    NoRing(u64),
    /// Timeout for the cluster event that says which phone to ring for the offer with this token.
    NoPhoneEvent(u64),
    /// Timeout for the cluster to complete a transfer after the transferring agent's phone has hung
    /// up. Holds that agent's offer token.
    TransferPending(u64),
    /// Fires shortly after an agent's phone was notified that its transfer was rejected. If the
    /// phone is still connected, the agent keeps the customer. Holds the agent's offer token.
    TransferRejected(u64),
    /// Timeout for the cluster to report what happens to the customer after the agent has hung up.
    /// On expiry, the customer returns to the dial plan.
    AfterConversation,
    /// Repeat the request to stop hold music for the parties to a conversation, since Asterisk may
    /// have ignored the first one.
    MusicStopped,
    /// Fires once the agent's DTMF tone has ended, to play the beeps that confirm a record or pause
    /// request. Holds the number of digits pressed so far, so that stale timers can be ignored.
    Beep(u32),
}
