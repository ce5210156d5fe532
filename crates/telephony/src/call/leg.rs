//! The leg to an agent's phone, and its stages.

use std::time::Duration;

use proto::stored::v1::Phone;

use super::hold::Hold;
use super::key_transfer::KeyTransfer;

/// Timeout for the cluster to complete a transfer requested from an agent's phone. Long enough for
/// a leader election.
///
/// A further limit applies if the customer's call is on another site's PBX. That site's dial plan
/// ends the channel 7 s after the phone hangs up.
pub const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// The stages of a call leg to an agent's phone, in chronological order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LegStage {
    /// Asterisk is creating the channel to the agent's phone.
    Creating,
    /// The agent's phone was dialled, but is not ringing yet.
    Dialled,
    /// The agent's phone is ringing.
    Ringing,
    /// The agent dialled the customer from the phone, and hears ringback until the customer
    /// answers.
    Dialling,
    /// The agent has answered the phone, but is not bridged with anyone yet.
    Up,
    /// The agent is bridged with the customer, or a colleague with the consulting agent.
    Talking,
    /// The agent hung up during the conversation. The customer hears silence until the cluster
    /// reports whether the call ends or is transferred.
    HungUp,
    /// The agent's channel ended other than by a normal hang-up in conversation. It was lost, or it
    /// ended during a transfer or while not bridged with the customer.
    ///
    /// The customer hears music until the cluster reports a transfer or the end of the call.
    Gone,
}

/// The stages of an agent's acceptance of an offer, in chronological order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AcceptStage {
    /// The offer has not been accepted yet; answering the phone accepts it.
    NotAccepted,
    /// The agent has accepted the offer on the desktop, and the cluster has not confirmed this yet.
    Unconfirmed,
    /// The cluster has confirmed that the offer is accepted.
    Confirmed,
    /// The cluster has confirmed the agent's acceptance, and has allowed the connector to dial the
    /// customer.
    DialAllowed,
}

/// The location of an agent's phone, relative to this connector's site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PhoneLocation {
    /// The phone is on this site's PBX.
    Local,
    /// The phone is on another site's PBX.
    Remote,
    /// The phone is on the public telephone network, where ringing takes longer to start.
    External,
}

/// The state of a transfer that an agent initiated from the phone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PhoneTransfer {
    No,
    /// The phone has requested a transfer and is waiting for the outcome.
    Requested,
    /// The cluster has just rejected the transfer.
    Rejected,
    /// The phone was notified that its transfer succeeded, and will hang up by itself.
    Notified,
}

/// The leg to an agent's phone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Leg {
    /// The token of the offer that this leg serves.
    pub token: u64,
    pub agent: String,
    pub channel: String,
    /// The `pjsip.conf` endpoint of the agent's phone, or of the trunk that leads to it. Empty if
    /// unknown. For a local softphone, the phone's name.
    pub endpoint: String,
    pub acceptance: AcceptStage,
    pub location: PhoneLocation,
    pub stage: LegStage,
    pub hold: Hold,
    /// Whether the phone is muted.
    pub is_muted: bool,
    pub is_softphone: bool,
    pub transfer: PhoneTransfer,
    pub key_transfer: KeyTransfer,
    /// The phone that was dialled, or `None` if this connector did not dial it.
    pub phone: Option<Phone>,
}

impl Leg {
    /// Creates a leg, not yet dialled, to a phone at this site.
    pub fn new(token: u64, agent: &str, channel: &str) -> Self {
        Self {
            token,
            agent: agent.to_owned(),
            channel: channel.to_owned(),
            endpoint: String::new(),
            acceptance: AcceptStage::NotAccepted,
            location: PhoneLocation::Local,
            stage: LegStage::Creating,
            hold: Hold::No,
            is_muted: false,
            is_softphone: false,
            transfer: PhoneTransfer::No,
            key_transfer: KeyTransfer::default(),
            phone: None,
        }
    }

    /// Returns whether the agent is on the line.
    pub fn is_on_line(&self) -> bool {
        matches!(self.stage, LegStage::Dialling | LegStage::Up | LegStage::Talking)
    }

    /// Returns whether the agent is on the line and has accepted the offer, so that the leg can be
    /// bridged.
    pub fn is_ready(&self) -> bool {
        self.stage == LegStage::Talking || self.is_on_line() && self.has_accepted()
    }

    /// Returns whether the leg was ever bridged, even if it has since ended.
    pub fn was_connected(&self) -> bool {
        self.stage >= LegStage::Talking
    }

    /// Returns whether the leg has ended after a conversation.
    pub fn has_ended(&self) -> bool {
        self.stage >= LegStage::HungUp
    }

    /// Returns whether the cluster has confirmed that the agent accepted the offer.
    pub fn has_accepted(&self) -> bool {
        self.acceptance >= AcceptStage::Confirmed
    }

    /// Records that the cluster has confirmed the offer's acceptance. Returns `true` on the first
    /// confirmation.
    pub fn accept(&mut self) -> bool {
        let is_new = !self.has_accepted();
        self.acceptance = self.acceptance.max(AcceptStage::Confirmed);
        is_new
    }
}
