//! Commands for contacts, mostly sent by ingresses.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::channel::Channel;
use crate::config::{Phone, PhoneNumber, Priority, Requirements};
use crate::features::ivr::IvrSession;
use crate::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SiteId};
use crate::text::{Attributes, Label, Notes};
use crate::time::{LogTime, Millis};

/// A request to enqueue a contact.
///
/// Idempotent by contact id: a retry gets the original reply, and a different contact with the same
/// id is rejected.
#[derive(Clone, Debug, PartialEq)]
pub struct Enqueue {
    /// The contact's id, which is the idempotency key.
    pub contact: ContactId,
    /// The queue in which the contact is to wait.
    pub queue: QueueId,
    /// The contact's channel.
    pub channel: Channel,
    /// The contact's priority, from 0 (normal) to 9. The queue defines how far each priority
    /// advances a contact.
    pub priority: Priority,
    /// The site that carries the contact's media, such as call audio, or `None` for the ingress's
    /// site.
    pub site: Option<SiteId>,
    /// The skills that an agent must have to be offered the contact, in every routing step.
    pub requirements: Requirements,
    /// The agent to whom the contact should preferably be routed, such as the one who last served
    /// the customer.
    pub preferred: Option<AgentId>,
    /// How long the contact waits for its preferred agent while that agent is busy, or `None` for
    /// the queue's `preferred_wait`.
    pub preferred_wait: Option<Millis>,
    /// The time at which a scheduled callback starts waiting. Only valid for callbacks.
    pub not_before: Option<LogTime>,
    /// Name-value data about the contact, such as the caller's number, for the agent's desktop.
    pub attributes: Attributes,
    /// The hash of the enqueue request before the ingress added CRM data, which may differ between
    /// attempts. It is used to recognise a retry. If `None`, a retry must be identical to the first
    /// request.
    pub asked_for: Option<u64>,
    /// Whether the ingress can ring several phones at once for this call. If not, the call has one
    /// offer at a time, even in a queue with `ring_all`. Ignored below feature level 5.
    pub can_ring_all: bool,
}

impl Enqueue {
    /// Creates an enqueue request with priority 0 and no required skills.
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
            can_ring_all: false,
        }
    }
}

/// A contact that an ingress still carries when it reconnects to the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldContact {
    /// The id of the contact that the reconnected ingress still carries.
    pub contact: ContactId,
    /// The offer token, if the ingress considers the contact connected to an agent.
    pub token: Option<OfferToken>,
}

/// A command about a contact: an ingress's report, such as an arrival or hang-up, or a supervisor's
/// action.
#[derive(Clone, Debug, PartialEq)]
pub enum ContactCommand {
    /// Enqueues a contact.
    Enqueue(Enqueue),
    /// Reports that the customer hung up, which abandons a waiting contact or ends a conversation.
    HangUp {
        /// The contact whose customer hung up.
        contact: ContactId,
    },
    /// Reports that customer and agent are bridged.
    Bridged {
        /// The contact whose customer is now bridged with the agent.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
    },
    /// Reports that the ingress could not bridge the customer and the agent. The contact is
    /// requeued at its previous position.
    BridgeFailed {
        /// The contact whose customer could not be bridged with the agent.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
    },
    /// Converts a waiting contact to a callback, keeping its queue position.
    RequestCallback {
        /// The waiting contact to convert to a callback.
        contact: ContactId,
        /// The earliest time to call the customer back, or `None` to call when the contact reaches
        /// the front of the queue.
        not_before: Option<LogTime>,
    },
    /// Stores a reference to a contact's call recording. The command may arrive long after the
    /// contact has closed.
    SetRecording {
        /// The contact that was recorded.
        contact: ContactId,
        /// The identifier under which the recording system stores the recording.
        reference: Label,
    },
    /// Stores a customer satisfaction (CSAT) score. May arrive long after the contact has closed.
    RecordCsat {
        /// The contact that the customer rated.
        contact: ContactId,
        /// The customer satisfaction score, from 0 to 100.
        score: u8,
    },
    /// Reports that an ingress has opened a stream to a node.
    Attach {
        /// The ingress that opened the stream.
        ingress: PrincipalId,
        /// The node to which the ingress opened the stream.
        node: NodeId,
    },
    /// Reports that an ingress's stream to a node has closed.
    Detach {
        /// The ingress whose stream closed.
        ingress: PrincipalId,
        /// The node to which the ingress's closed stream was connected.
        node: NodeId,
    },
    /// Reclaims the contacts that an ingress still carries after reconnecting to the cluster. The
    /// reply gives each contact's current status.
    Reattach {
        /// The contacts that the reconnected ingress still carries, at most
        /// [`crate::limits::REATTACH_CONTACTS_MAX`].
        contacts: Vec<HeldContact>,
    },
    /// Moves a waiting contact to another queue, keeping its arrival time. Sent by a supervisor.
    Move {
        /// The waiting contact to move to another queue.
        contact: ContactId,
        /// The destination queue.
        to: QueueId,
    },
    /// Dismisses closed contacts from the list of unserved customers. Sent by a supervisor.
    Dismiss {
        /// A queue that all the contacts visited. The receiving node checks this in their records.
        queue: QueueId,
        /// Up to [`DISMISSALS_MAX`](crate::record::DISMISSALS_MAX) closed contacts.
        contacts: Vec<ContactId>,
    },
    /// Removes an unanswered contact. Sent by a supervisor.
    Remove {
        /// The unanswered contact to remove from its queue.
        contact: ContactId,
    },
    /// Reports that the ingress could not bridge the customer and the agent, and gives the cause,
    /// such as a busy line.
    BridgeFailedBecause {
        /// The contact whose customer could not be bridged with the agent.
        contact: ContactId,
        /// The token of the offer that the agent accepted.
        token: OfferToken,
        /// The reason why the customer and the agent could not be bridged.
        why: BridgeFailure,
    },
    /// Cancels a callback at the customer's request.
    WithdrawCallback {
        /// The callback to cancel.
        contact: ContactId,
    },
    /// Lets a supervisor join a call by phone to monitor, whisper or barge. The submission must
    /// give a reason for the audit log.
    Overhear {
        /// The call that the supervisor joins.
        contact: ContactId,
        /// The phone on which the supervisor joins the call.
        phone: Phone,
        /// How the supervisor joins the call: monitor, whisper or barge.
        how: MonitorMode,
    },
    /// Plays a contact's call recording on a user's phone. The submission must give a reason for
    /// the audit log.
    PlayRecording {
        /// The contact whose recording is played. It may be live or closed.
        contact: ContactId,
        /// The recording's reference: the site, a colon, and the id used by that site's connector.
        recording: Label,
        /// The phone to ring and play the recording on.
        phone: Phone,
    },
    /// Reports the result of dialling the phone of a user who asked to monitor a call or listen to
    /// a recording.
    ListenerCalled {
        /// The contact whose call is to be monitored or whose recording is to be played. It may be
        /// live or closed.
        contact: ContactId,
        /// The phone that was dialled so that its user could monitor a call or listen to a
        /// recording.
        phone: Phone,
        /// The result of dialling the phone for call monitoring or playback: ringing, busy or
        /// unreachable.
        outcome: ListenerPhone,
    },
    /// Reports that a customer is on a call but neither queued nor talking to an agent, such as in
    /// an IVR menu, in a survey or with an external party. The report expires after
    /// [`OPEN_LINE_FOR`](crate::limits::OPEN_LINE_FOR) unless it is renewed.
    OnTheLine {
        /// An id for the customer's call: that of its live or closed contact, or any other id if it
        /// has no contact.
        contact: ContactId,
        /// The phone number of the customer who is on the call.
        number: PhoneNumber,
        /// Whether the customer is still on the call.
        stays: bool,
    },
    /// Reports a call that was lost with its PBX, rather than ended by the customer. The agent is
    /// freed, and the caller keeps their place for a redial.
    Interrupted {
        /// The contact whose call was lost.
        contact: ContactId,
    },
    /// Closes a waiting call whose caller has chosen another destination.
    LeaveQueue {
        /// The call's contact.
        contact: ContactId,
        /// The key that the caller pressed.
        key: Label,
    },
    /// Reports the end of the flow to which an agent transferred a call, and retrieves the call.
    FinishFlow {
        /// The call's contact.
        contact: ContactId,
        /// The transfer. A report for any but the latest changes nothing.
        id: u64,
        /// The flow's last step, `cancelled:STEP` or `unavailable`.
        result: Label,
        /// The flow's inputs and lookup results, without sensitive input.
        attributes: Attributes,
    },
    /// Reports a call's recording, mute and hold state. The event `ControlsRequested` follows.
    ReportControls {
        /// The call's contact.
        contact: ContactId,
        /// The offer. A report for any but the current offer changes nothing.
        token: OfferToken,
        /// The state on the PBX, or `None` if it is unknown.
        state: Option<proto::stored::v1::ConfirmedControls>,
    },
    /// Reports a caller who has not reached a queue, as far as the connector knows.
    ReportCaller {
        /// The caller and their state.
        report: Box<crate::features::continuity::CallerReport>,
    },
    /// Releases or withdraws rescue callbacks after their lookup in the do-not-call list. Sent by
    /// the leader.
    ScreenRescues {
        /// The revision of the list's assets at the lookup.
        assets_revision: crate::ids::Revision,
        /// The callbacks that may be dialled.
        allowed: Vec<ContactId>,
        /// The callbacks to listed numbers.
        listed: Vec<ContactId>,
    },
    /// Reports a completed IVR session for the statistics. Idempotent by the session's id.
    ReportIvrSession {
        /// The session's choices and outcome.
        session: Box<IvrSession>,
    },
    /// Reports that an agent has picked up a call that was ringing on a colleague's phone. The
    /// offer is withdrawn, and the call is offered to the agent and accepted.
    PickUp {
        /// The contact that was ringing.
        contact: ContactId,
        /// The token of the offer that was ringing.
        token: OfferToken,
        /// The agent who picked up the call.
        agent: AgentId,
    },
    /// Closes or reopens a queue for the owner of a phone, who has dialled a feature code. The
    /// action is authorised and audited as the owner's.
    SetQueueOpen {
        /// The queue to close or reopen.
        queue: QueueId,
        /// The phone that dialled the feature code.
        phone: Phone,
        /// `true` to reopen the queue, or `false` to close it until it is reopened.
        open: bool,
    },
    /// Changes a waiting contact, which keeps its arrival time. Sent by an integration.
    Update {
        /// The contact to change.
        contact: ContactId,
        /// The new priority, if any.
        priority: Option<Priority>,
        /// The new queue, if any.
        queue: Option<QueueId>,
        /// The attributes to set. An empty value removes the attribute.
        attributes: Attributes,
    },
    /// Adds notes to a contact or sets its disposition. Sent by an integration.
    Annotate {
        /// The contact, which may be live or closed.
        contact: ContactId,
        /// The lines to [merge](Notes::and) into the contact's notes. May be empty.
        notes: Notes,
        /// The new disposition, if any.
        disposition: Option<Label>,
        /// Whether the customer's issue was resolved, if known.
        resolved: Option<bool>,
    },
    /// Closes an unanswered contact, such as spam, without counting it in the statistics.
    Discard {
        /// The contact to discard.
        contact: ContactId,
    },
    /// Stores a customer's answers to a survey. May arrive long after the contact has closed.
    RecordSurvey {
        /// The contact that the customer rated.
        contact: ContactId,
        /// The customer satisfaction (CSAT) score, from 0 to 100.
        csat: Option<u8>,
        /// The answer to the Net Promoter Score (NPS) question, from 0 to 10.
        nps: Option<u8>,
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
    /// No trunk channel was free for the call.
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
