//! Commands for contacts, mostly sent by ingresses.

use alloc::vec::Vec;

use crate::channel::Channel;
use crate::config::{Phone, PhoneNumber, Priority, Requirements};
use crate::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SiteId};
use crate::text::{Attributes, Label};
use crate::time::{LogTime, Millis};

/// A request to enqueue a contact.
///
/// Idempotent by contact id: a retry gets the original reply, and a different contact with the same
/// id is rejected.
#[derive(Clone, Debug, PartialEq)]
pub struct Enqueue {
    /// The contact's id, which is the idempotency key.
    pub contact: ContactId,
    /// The queue to wait in.
    pub queue: QueueId,
    /// The contact's channel.
    pub channel: Channel,
    /// Priority from 0 to 9. The queue defines its effect.
    pub priority: Priority,
    /// The site of the contact's media, or `None` for the ingress's site.
    pub site: Option<SiteId>,
    /// Skills required in every routing step.
    pub requirements: Requirements,
    /// The preferred agent, such as the customer's last or named agent.
    pub preferred: Option<AgentId>,
    /// Maximum wait for a busy preferred agent, or `None` for the queue's `preferred_wait`.
    pub preferred_wait: Option<Millis>,
    /// The time at which a scheduled callback starts waiting. Only valid for callbacks.
    pub not_before: Option<LogTime>,
    /// Attributes for the agent's desktop.
    pub attributes: Attributes,
    /// Hash of the original request, if the ingress has added CRM data that may differ on a retry.
    /// If `None`, a retry must be identical.
    pub asked_for: Option<u64>,
}

impl Enqueue {
    /// Creates a request with priority 0 and no requirements.
    pub fn new(contact: ContactId, queue: QueueId, channel: Channel) -> Self {
        Self {
            contact,
            queue,
            channel,
            priority: Priority::default(),
            site: None,
            requirements: Requirements::from([]),
            preferred: None,
            preferred_wait: None,
            not_before: None,
            attributes: Attributes::default(),
            asked_for: None,
        }
    }
}

/// A contact that an ingress still holds after reattaching.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldContact {
    /// Id of the contact.
    pub contact: ContactId,
    /// The offer under which the ingress considers the contact connected, if any.
    pub token: Option<OfferToken>,
}

/// An ingress report or a supervisor action on a contact.
#[derive(Clone, Debug, PartialEq)]
pub enum ContactCommand {
    /// Enqueues a contact.
    Enqueue(Enqueue),
    /// Reports that the customer hung up, which abandons a waiting contact or ends a conversation.
    HangUp {
        /// The customer's contact.
        contact: ContactId,
    },
    /// Reports that customer and agent are bridged.
    Bridged {
        /// The contact that was accepted.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
    },
    /// Reports that bridging failed. The contact is requeued at its position.
    BridgeFailed {
        /// The contact that was accepted.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
    },
    /// Converts a waiting contact to a callback, keeping its queue position.
    RequestCallback {
        /// The waiting contact.
        contact: ContactId,
        /// The earliest time to call, or `None` to call in queue order.
        not_before: Option<LogTime>,
    },
    /// Stores a reference to a recording. May arrive long after the contact has closed.
    SetRecording {
        /// The contact that was recorded.
        contact: ContactId,
        /// The recorder's own reference to the recording.
        reference: Label,
    },
    /// Stores a customer satisfaction (CSAT) score. May arrive long after the contact has closed.
    RecordCsat {
        /// The contact that the customer rated.
        contact: ContactId,
        /// The score, from 0 to 100.
        score: u8,
    },
    /// Reports that an ingress has opened a stream to a node.
    Attach {
        /// The ingress that opened the stream.
        ingress: PrincipalId,
        /// The node that hosts the stream.
        node: NodeId,
    },
    /// Reports that an ingress's stream to a node has closed.
    Detach {
        /// The ingress that had the stream.
        ingress: PrincipalId,
        /// The node that hosted the stream.
        node: NodeId,
    },
    /// Reclaims the contacts that an ingress still holds after reattaching. The reply has a verdict
    /// for each.
    Reattach {
        /// The contacts that the ingress still holds, at most
        /// [`crate::limits::REATTACH_CONTACTS_MAX`].
        contacts: Vec<HeldContact>,
    },
    /// Moves a waiting contact to another queue, keeping its arrival time. Sent by a supervisor.
    Move {
        /// The contact to move.
        contact: ContactId,
        /// The destination queue.
        to: QueueId,
    },
    /// Removes an unanswered contact. Sent by a supervisor.
    Remove {
        /// The contact to remove.
        contact: ContactId,
    },
    /// Reports that bridging failed for a known reason.
    BridgeFailedBecause {
        /// The contact that was accepted.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
        /// The reason why bridging failed.
        why: BridgeFailure,
    },
    /// Cancels a callback at the customer's request.
    WithdrawCallback {
        /// The callback to cancel.
        contact: ContactId,
    },
    /// Lets a supervisor monitor, whisper or barge by phone. Requires a reason.
    Overhear {
        /// The contact that is in conversation.
        contact: ContactId,
        /// The supervisor's phone.
        phone: Phone,
        /// How the supervisor joins the call: monitor, whisper or barge.
        how: MonitorMode,
    },
    /// Plays a contact's recording on a phone. Requires a reason.
    PlayRecording {
        /// The contact, which may be live or closed.
        contact: ContactId,
        /// The recording's reference: the site, a colon, and the id used by that site's connector.
        recording: Label,
        /// The listener's phone.
        phone: Phone,
    },
    /// Reports the result of dialling a listener's phone for monitoring or playback.
    ListenerCalled {
        /// The contact to listen to, which may be live or closed.
        contact: ContactId,
        /// The listener's phone.
        phone: Phone,
        /// The result of dialling the listener's phone.
        outcome: ListenerPhone,
    },
    /// Reports that a customer is on a call without waiting or talking to an agent: in an IVR menu,
    /// in a survey or with an external party. The report is a lease of
    /// [`OPEN_LINE_FOR`](crate::limits::OPEN_LINE_FOR).
    OnTheLine {
        /// The call's contact, which may be live or closed, or any other id for the call.
        contact: ContactId,
        /// The customer's number.
        number: PhoneNumber,
        /// Whether the customer is still on the call.
        stays: bool,
    },
}

/// The result of dialling the phone of a supervisor who is to monitor a call or listen to a
/// recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(alias = "MonitorDialResult")]
pub enum ListenerPhone {
    /// The phone is ringing.
    Rings,
    /// The phone is in another call.
    Busy,
    /// The phone is off or cannot be reached.
    Unreachable,
}

/// How a supervisor takes part in a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MonitorMode {
    /// Silent monitoring: neither party hears the supervisor.
    Listen,
    /// Only the agent hears the supervisor.
    Whisper,
    /// All parties hear each other.
    Barge,
}

/// The reason why customer and agent could not be bridged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BridgeFailure {
    /// The agent's phone was not answered.
    AgentNoAnswer,
    /// The agent's phone is off.
    AgentPhoneOff,
    /// The site of the agent's phone is unreachable.
    AgentSiteUnreachable,
    /// The customer did not answer.
    CustomerNoAnswer,
    /// The customer's line is busy.
    CustomerBusy,
    /// The customer's number is wrong.
    CustomerWrongNumber,
    /// No trunk channel was free.
    NoLine,
}

impl BridgeFailure {
    /// Returns whether the customer was dialled and not reached.
    #[doc(alias = "is_customer_failure")]
    pub fn is_of_customer(self) -> bool {
        matches!(self, Self::CustomerNoAnswer | Self::CustomerBusy | Self::CustomerWrongNumber)
    }

    /// Returns whether the agent could not be reached, in which case the customer was not dialled.
    #[doc(alias = "is_agent_failure")]
    pub fn is_of_agent(self) -> bool {
        matches!(self, Self::AgentNoAnswer | Self::AgentPhoneOff | Self::AgentSiteUnreachable)
    }
}
