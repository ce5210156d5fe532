//! Contact events.

use alloc::boxed::Box;

use crate::channel::Channel;
use crate::command::{ListenerPhone, MonitorMode};
use crate::config::{Grade, Phone, PhoneNumber, Priority, Strategy};
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, SiteId};
use crate::record::ContactRecord;
use crate::text::{DtmfDigits, Label, Notes};
use crate::time::{AttendedTime, LogTime, Millis};

/// Why an offer went to a particular site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
#[doc(alias = "SiteSelectionReason")]
pub enum SiteChoice {
    /// The agent's site played no part in the selection, because the routing policy prefers no
    /// site.
    Any = 0,
    /// The agent is at the contact's own site.
    Local = 1,
    /// The offer went to another site, after the wait for an agent at the contact's own site
    /// expired.
    Spilled = 2,
    /// The chosen site was furthest behind its configured share of contacts.
    Share = 3,
    /// The chosen site had the most available agents.
    FreeCapacity = 4,
}

/// The routing criteria that selected an agent for a contact, in comparison order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OfferReason {
    /// Whether the agent was selected as the contact's preferred agent, for whom it was waiting.
    pub preferred: bool,
    /// The earliest routing step that the agent matches, counted from 0.
    pub step: u8,
    /// The agent's grade, that is, their priority for the contact's queue, from 1 (first) to 10.
    pub grade: Grade,
    /// Why the agent's site was chosen.
    pub site: SiteChoice,
    /// The strategy applied among otherwise equal agents.
    pub strategy: Strategy,
    /// The value by which the routing strategy ranked the selected agent: the sequence number from
    /// when they became idle (longest idle), occupancy in parts per million (least occupied), sum
    /// of skill levels (most skilled) or last offer's sequence number (round robin).
    pub key: u64,
}

/// Why an offer, or the agent's participation in the contact, ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum OfferEnd {
    /// The agent declined.
    Declined = 0,
    /// The agent did not answer (RONA).
    Rona = 1,
    /// The agent's session, node or site was lost, or the agent logged out.
    AgentLost = 2,
    /// The ingress could not bridge customer and agent.
    BridgeFailed = 3,
    /// The ingress did not confirm in time that it had connected the customer to the agent.
    BridgeTimeout = 4,
    /// The customer abandoned the contact.
    Abandoned = 5,
    /// The contact's ingress was lost.
    IngressLost = 6,
    /// The offer was withdrawn, for example by a supervisor, a conversion to a callback or a drain.
    Withdrawn = 7,
    /// The agent answered and transferred the contact.
    Transferred = 8,
}

/// Why a contact moved to another queue without an agent's transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum OverflowCause {
    /// The contact's queue was closed.
    Closed = 0,
    /// The contact's queue had reached its maximum length.
    Full = 1,
    /// The contact reached its queue's maximum wait.
    WaitedTooLong = 2,
    /// A supervisor moved the contact.
    Moved = 3,
    /// The contact's queue was deleted.
    Deleted = 4,
    /// The contact's site is being drained.
    Drained = 5,
    /// The contact's site was lost together with its PBX.
    SiteLost = 6,
}

/// An event in a contact's lifecycle.
#[derive(Clone, Debug, PartialEq)]
pub enum ContactEvent {
    /// The contact was enqueued.
    Enqueued {
        /// The queue that the contact entered.
        queue: QueueId,
        /// The contact's channel.
        channel: Channel,
        /// The contact's priority when it was enqueued.
        priority: Priority,
        /// The contact's effective arrival time, which determines its queue position: arrival minus
        /// head starts, in ms of log time. May be negative with strict priority.
        effective: i64,
        /// The site of the contact's media.
        site: SiteId,
        /// The ingress that enqueued and owns the contact.
        ingress: PrincipalId,
    },
    /// The contact started or resumed waiting in a queue.
    Queued {
        /// The queue in which the contact waits.
        queue: QueueId,
    },
    /// The contact is a callback and was scheduled for a later time.
    Scheduled {
        /// Time at which the callback starts waiting in its queue.
        until: LogTime,
    },
    /// The contact has waited long enough to reach the next routing step, which widens the set of
    /// eligible agents.
    StepReached {
        /// The routing step reached, counted from 0.
        step: u8,
    },
    /// A routing step gave the contact a head start, which changed its queue position.
    PlaceChanged {
        /// The contact's effective arrival time before the head start.
        from: i64,
        /// The contact's effective arrival time after the head start.
        to: i64,
        /// The routing step that gave the head start.
        step: u8,
    },
    /// The contact may now be offered to agents at other sites.
    Spilled,
    /// The contact stopped waiting for its preferred agent and may now be offered to other agents.
    PreferredGivenUp {
        /// The preferred agent for whom the contact no longer waits.
        agent: AgentId,
    },
    /// The contact was offered to an agent.
    Offered {
        /// The offer's fencing token.
        token: OfferToken,
        /// The agent who is offered the contact.
        agent: AgentId,
        /// The site the agent works at.
        site: SiteId,
        /// The queue in which the contact waited.
        queue: QueueId,
        /// The time by which the agent must answer the offer, in attended time (log time minus
        /// periods without a quorum).
        deadline: AttendedTime,
        /// Whether the agent's desktop accepts the offer automatically.
        auto_answer: bool,
        /// The routing criteria that selected this agent.
        reason: OfferReason,
    },
    /// The contact's offer to an agent ended, for example because it was declined, missed or
    /// withdrawn.
    OfferEnded {
        /// The offer that ended.
        token: OfferToken,
        /// The agent who had the offer.
        agent: AgentId,
        /// Why the offer ended.
        end: OfferEnd,
    },
    /// The agent accepted, and the ingress must bridge customer and agent.
    Accepted {
        /// The offer that was accepted.
        token: OfferToken,
        /// The agent who accepted.
        agent: AgentId,
    },
    /// Customer and agent are connected, so the contact is answered.
    Connected {
        /// The fencing token of the offer that the agent answered.
        token: OfferToken,
        /// The agent who answered.
        agent: AgentId,
        /// The time that the contact waited in the queue from which it was answered.
        waited: Millis,
    },
    /// The customer was put on hold.
    Held,
    /// The customer was taken off hold.
    Retrieved,
    /// The conversation ended and wrap-up started.
    WrapUpStarted {
        /// The agent in wrap-up.
        agent: AgentId,
    },
    /// The contact was transferred to a queue, either by its agent or automatically because the
    /// agent handling a chat, e-mail or message did not reconnect in time.
    Transferred {
        /// The transferring agent.
        agent: AgentId,
        /// The source queue.
        from: QueueId,
        /// The destination queue.
        to: QueueId,
    },
    /// The contact moved to another queue without an agent's transfer.
    Overflowed {
        /// The source queue.
        from: QueueId,
        /// The destination queue.
        to: QueueId,
        /// Why the contact moved to another queue.
        cause: OverflowCause,
    },
    /// The contact became a callback and keeps its queue position.
    BecameCallback {
        /// Why the contact became a callback, or `None` if the customer requested it.
        cause: Option<OverflowCause>,
    },
    /// The contact's ingress was lost. The contact keeps its queue position.
    Stranded {
        /// The time by which the ingress must reconnect for the contact to resume waiting.
        deadline: AttendedTime,
    },
    /// The ingress of a stranded contact reconnected, so the contact can be offered again.
    Resumed,
    /// The agent or ingress was lost during the conversation.
    Orphaned {
        /// The time by which the lost agent or ingress must reconnect for the conversation to
        /// continue.
        deadline: AttendedTime,
    },
    /// The agent and ingress of an orphaned conversation are both connected again.
    Adopted,
    /// The contact's agent started a consultation with another agent.
    ConsultStarted {
        /// Id of the contact that represents the consultation.
        consult: ContactId,
    },
    /// The contact's disposition code was set, together with whether the customer's issue was
    /// resolved.
    DispositionSet {
        /// The disposition code.
        disposition: Label,
        /// Whether the customer's issue was resolved.
        resolved: bool,
    },
    /// The agent set the disposition code without stating whether the issue was resolved.
    SubjectSet {
        /// The disposition code.
        disposition: Label,
    },
    /// The agent stated whether the issue was resolved, without setting a disposition code.
    ResolvedSet {
        /// Whether the customer's issue was resolved.
        resolved: bool,
    },
    /// A reference to the contact's call recording was stored.
    RecordingSet {
        /// Reference to the recording.
        reference: Label,
    },
    /// A customer satisfaction (CSAT) score arrived for the contact, which may have closed long
    /// ago.
    CsatReceived {
        /// The customer satisfaction score, from 0 to 100.
        score: u8,
    },
    /// The contact closed. Contains the final contact record.
    Closed(Box<ContactRecord>),
    /// The ingress must ring the agent's phone.
    Ring {
        /// The offer's fencing token.
        token: OfferToken,
        /// The agent to ring.
        agent: AgentId,
        /// The agent's phone to ring.
        phone: Phone,
        /// Whether answering the phone accepts the offer. If `false`, the agent has already
        /// accepted it on the desktop.
        answers: bool,
        /// Whether other phones may ring for the same call (ring-all). Such an event is repeated when
        /// the ingress reclaims the call.
        parallel: bool,
    },
    /// A supervisor requested to join the call in monitor, whisper or barge mode.
    Overheard {
        /// The supervisor who joins the call.
        principal: PrincipalId,
        /// The phone on which the monitoring supervisor joins the call.
        phone: Phone,
        /// Whether the supervisor monitors, whispers or barges.
        how: MonitorMode,
    },
    /// A conference started between the customer, the agent and the consulted agent.
    ConferenceStarted {
        /// The id of the consultation contact whose agent joined the conference.
        consult: ContactId,
    },
    /// The agent's softphone has reconnected, so the ingress must replace the agent's leg.
    RingAgain {
        /// The offer's fencing token.
        token: OfferToken,
        /// The softphone's owner.
        agent: AgentId,
        /// The softphone, possibly at another site than before.
        phone: Phone,
        /// Whether answering accepts the offer. If `false`, the agent has already accepted it.
        answers: bool,
    },
    /// The agent was muted or unmuted.
    Muted {
        /// Whether the agent is muted.
        muted: bool,
    },
    /// The agent requested to start or pause the recording of the call.
    RecordingAsked {
        /// `true` to start recording the call, or `false` to pause the recording.
        on: bool,
    },
    /// The agent requested DTMF tones for the other party. Nodes send this event only to the
    /// contact's ingress.
    DtmfRequested {
        /// The tones to send.
        digits: DtmfDigits,
        /// The id of the request, which is the same in a retry.
        id: u64,
    },
    /// The agent transferred the customer to an external number.
    PassedOut {
        /// The transferring agent.
        agent: AgentId,
        /// The external number to which the customer was transferred.
        number: PhoneNumber,
    },
    /// Playback of the contact's recording was requested. The contact may have closed long ago.
    RecordingPlayed {
        /// The ingress that must play the recording.
        ingress: PrincipalId,
        /// The user who listens to the recording.
        principal: PrincipalId,
        /// The phone on which the recording is played.
        phone: Phone,
        /// Reference to the recording.
        recording: Label,
    },
    /// The phone of a user who requested to monitor a call or play a recording was dialled.
    ListenerCalled {
        /// The phone of the user who monitors the call or listens to its recording.
        phone: Phone,
        /// The result of dialling the user who monitors the call or listens to its recording.
        outcome: ListenerPhone,
    },
    /// An agent saved notes on the contact, which may already be closed.
    NotesSet {
        /// The new notes. Empty if they were cleared.
        notes: Notes,
    },
    /// Precedes each [`Self::Ring`] for a redial, so that the ingress can show on the agent's phone
    /// that the caller's identity is unverified.
    UnverifiedCaller,
    /// An integration changed the contact's priority.
    PriorityChanged {
        /// The previous priority.
        from: Priority,
        /// The new priority.
        to: Priority,
        /// The new effective arrival time in ms, which determines the queue position.
        effective: i64,
    },
    /// An integration changed the contact's attributes. The event omits their values, which may be
    /// personal data.
    AttributesChanged,
    /// An integration added notes or set the disposition. The contact may already be closed.
    Annotated,
    /// The customer answered the Net Promoter Score (NPS) question about the contact, which may
    /// have closed long ago.
    NpsReceived {
        /// How likely the customer is to recommend the company, from 0 to 10.
        score: u8,
    },
    /// A review of the contact was scored or disputed, or a dispute was decided. The contact has
    /// usually closed long before.
    Reviewed(Box<proto::stored::v1::ReviewNotice>),
    /// The ingress reported the call's recording, mute and hold state, and must apply this state.
    ControlsRequested(Box<proto::stored::v1::RequestedControls>),
}
