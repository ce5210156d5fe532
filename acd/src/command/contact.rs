//! Reports of front ends about customers.

use alloc::vec::Vec;

use crate::channel::Channel;
use crate::config::{Phone, PhoneNumber, Priority, Requirements};
use crate::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SiteId};
use crate::text::{Attributes, Label};
use crate::time::{LogTime, Millis};

/// Puts a contact in. Idempotent by contact id: a repeat gets the same answer, a different
/// contact under the same id is refused.
#[derive(Clone, Debug, PartialEq)]
pub struct Enqueue {
    /// The id, which is the idempotency key.
    pub contact: ContactId,
    /// The queue it should wait in.
    pub queue: QueueId,
    /// Call, chat, e-mail …
    pub channel: Channel,
    /// Priority, 0–9; the queue says what it is worth.
    pub priority: Priority,
    /// The site where its media is; none: the site of the ingress.
    pub site: Option<SiteId>,
    /// Skills it needs in every step.
    pub requirements: Requirements,
    /// The agent to wait for: the last one, the named one.
    pub preferred: Option<AgentId>,
    /// Longest wait for that agent while busy; none: the queue's `preferred_wait`.
    pub preferred_wait: Option<Millis>,
    /// A scheduled callback waits from then on; only for the channel callback.
    pub not_before: Option<LogTime>,
    /// Attributes for the agent's desktop.
    pub attributes: Attributes,
    /// Hash of what the front end was asked for, if it has added what a CRM said: the CRM may say something else when
    /// the contact is put in again. None: a repeat is the same in everything.
    pub asked_for: Option<u64>,
}

impl Enqueue {
    /// A contact of priority 0 that asks for nothing but its queue.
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

/// A contact that an ingress still has after it re-attached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldContact {
    /// Id of the contact.
    pub contact: ContactId,
    /// The offer by which it is connected, if the ingress thinks it is.
    pub token: Option<OfferToken>,
}

/// Reports of front ends, and supervisors' acts on a waiting contact.
#[derive(Clone, Debug, PartialEq)]
pub enum ContactCommand {
    /// Puts a contact in.
    Enqueue(Enqueue),
    /// The customer is gone: before the conversation an abandon, in it its end.
    HangUp {
        /// The contact whose customer is gone.
        contact: ContactId,
    },
    /// Customer and agent are connected.
    Bridged {
        /// The contact that was accepted.
        contact: ContactId,
        /// The accepted offer.
        token: OfferToken,
    },
    /// They could not be connected: the contact goes back to its place.
    BridgeFailed {
        /// The contact that was accepted.
        contact: ContactId,
        /// The accepted offer.
        token: OfferToken,
    },
    /// The customer wants to be called back instead of waiting; keeps the place.
    RequestCallback {
        /// The contact that waits.
        contact: ContactId,
        /// Not before this time; none: when its turn comes.
        not_before: Option<LogTime>,
    },
    /// Notes where the recording is. It may come long after the contact is closed.
    SetRecording {
        /// The contact that was recorded.
        contact: ContactId,
        /// Reference to the recording, as the recorder understands it.
        reference: Label,
    },
    /// Notes the customer's satisfaction. It may come long after the contact is closed.
    RecordCsat {
        /// The contact that the customer judged.
        contact: ContactId,
        /// Satisfaction, 0–100.
        score: u8,
    },
    /// A stream of this ingress to a node is open.
    Attach {
        /// The ingress that opened it.
        ingress: PrincipalId,
        /// The node it leads to.
        node: NodeId,
    },
    /// That stream is gone.
    Detach {
        /// The ingress that had it.
        ingress: PrincipalId,
        /// The node it led to.
        node: NodeId,
    },
    /// After re-attaching: what the ingress still has. Each gets a verdict.
    Reattach {
        /// At most [`crate::limits::REATTACH_CONTACTS_MAX`].
        contacts: Vec<HeldContact>,
    },
    /// A supervisor moves a waiting contact to another queue; keeps arrival.
    Move {
        /// The contact to move.
        contact: ContactId,
        /// The other queue.
        to: QueueId,
    },
    /// A supervisor removes a contact that nobody will take.
    Remove {
        /// The contact to remove.
        contact: ContactId,
    },
    /// They could not be connected, and the front end knows why.
    BridgeFailedBecause {
        /// The contact that was accepted.
        contact: ContactId,
        /// The accepted offer.
        token: OfferToken,
        /// The reason.
        why: BridgeFailure,
    },
    /// The customer does not want to be called back any more.
    WithdrawCallback {
        /// The contact that was to be called back.
        contact: ContactId,
    },
    /// A supervisor listens to a conversation by phone, and says why.
    Overhear {
        /// The contact that is in conversation.
        contact: ContactId,
        /// The supervisor's phone.
        phone: Phone,
        /// The way in which the supervisor takes part.
        how: Overhearing,
    },
    /// Somebody listens to the recording of a contact by phone, and says why.
    PlayRecording {
        /// The contact, live or long closed.
        contact: ContactId,
        /// The reference to its recording: the site, a colon, and what the connector there knows it by.
        recording: Label,
        /// The listener's phone.
        phone: Phone,
    },
    /// A front end has called the phone of somebody who wants to listen to a conversation or a recording.
    ListenerCalled {
        /// The contact to listen to, live or long closed.
        contact: ContactId,
        /// The listener's phone.
        phone: Phone,
        /// What came of it.
        outcome: ListenerPhone,
    },
    /// A customer is on a line without waiting or talking there: in a menu, in a survey, or with somebody outside. It holds for
    /// [`OPEN_LINE_FOR`](crate::limits::OPEN_LINE_FOR).
    OnTheLine {
        /// The contact that the line had, live or long closed, or any other id of the line.
        contact: ContactId,
        /// The customer's number.
        number: PhoneNumber,
        /// False: they have hung up.
        stays: bool,
    },
}

/// What a front end says of a listener's phone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListenerPhone {
    /// It rings.
    Rings,
    /// It does not ring, as it is in a call.
    Busy,
    /// It does not ring, as it is off, or no line leads to it.
    Unreachable,
}

/// The way in which a supervisor takes part in a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overhearing {
    /// Nobody hears the supervisor.
    Listen,
    /// The agent alone hears the supervisor.
    Whisper,
    /// All hear each other.
    Barge,
}

/// Reason for which customer and agent could not be connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BridgeFailure {
    /// The agent's phone rang, and nobody answered.
    AgentNoAnswer,
    /// The agent's phone is off.
    AgentPhoneOff,
    /// The city of the agent's phone cannot be reached.
    AgentSiteUnreachable,
    /// The customer did not answer.
    CustomerNoAnswer,
    /// The customer is busy.
    CustomerBusy,
    /// The customer's number is wrong.
    CustomerWrongNumber,
    /// No line was free.
    NoLine,
}

impl BridgeFailure {
    /// Whether the customer was called and could not be reached.
    pub fn is_of_customer(self) -> bool {
        matches!(self, Self::CustomerNoAnswer | Self::CustomerBusy | Self::CustomerWrongNumber)
    }

    /// Whether the agent could not be reached: nobody has called the customer.
    pub fn is_of_agent(self) -> bool {
        matches!(self, Self::AgentNoAnswer | Self::AgentPhoneOff | Self::AgentSiteUnreachable)
    }
}
