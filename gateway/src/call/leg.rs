//! The leg to an agent's phone, and its stages.

use super::hold::Hold;

/// The stages of a leg, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LegStage {
    /// The channel is being created.
    Creating,
    /// The phone was dialled.
    Dialled,
    /// The phone is ringing.
    Ringing,
    /// The phone dialled the customer itself, and hears ringback until they answer.
    Dialling,
    /// The phone was answered.
    Up,
    /// The agent is bridged with the customer, or a colleague with the consulting agent.
    Talking,
    /// The agent hung up. The customer hears silence until the cluster reports the next step.
    HungUp,
    /// The agent's leg is gone. The customer hears music until the cluster reports the next step.
    Gone,
}

/// How far the acceptance of an offer has progressed, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AcceptStage {
    /// The offer has not been accepted yet; answering the phone accepts it.
    NotAccepted,
    /// The agent has accepted the offer on the desktop, and the cluster has not confirmed this yet.
    Unconfirmed,
    /// The cluster has confirmed that the offer is accepted.
    Confirmed,
    /// The cluster has confirmed both the acceptance and that the customer may be dialled for this
    /// offer.
    DialAllowed,
}

/// The location of a phone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PhoneLocation {
    /// On this site's PBX.
    Local,
    /// On another site's PBX.
    Remote,
    /// On the public network, where ringing takes longer to start.
    External,
}

/// The state of a transfer initiated from the phone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PhoneTransfer {
    No,
    /// The phone has requested a transfer and is waiting for the outcome.
    Requested,
    /// The cluster has just rejected the transfer.
    Rejected,
    /// The phone was notified of success, and will hang up.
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
    /// unknown.
    pub endpoint: String,
    pub acceptance: AcceptStage,
    pub location: PhoneLocation,
    pub stage: LegStage,
    pub hold: Hold,
    /// Whether the phone is muted.
    pub is_muted: bool,
    pub transfer: PhoneTransfer,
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
            transfer: PhoneTransfer::No,
        }
    }

    /// Returns whether the agent is on the line.
    pub fn is_on_line(&self) -> bool {
        matches!(self.stage, LegStage::Dialling | LegStage::Up | LegStage::Talking)
    }

    /// Returns whether the agent is on the line and has accepted the contact, so the two can be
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
